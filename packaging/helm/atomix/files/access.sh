# SPDX-License-Identifier: Apache-2.0
# Makes the arguments the only access rules. Each rule is a name, a level and a prefix; the first is that of the caller.
# An empty prefix stands for all resources.
set -eu

allow_all() {
  while [ $# -gt 0 ]; do
    if [ -z "$3" ]; then
      atomix access allow --all -- "$1" "$2"
    else
      atomix access allow --prefix -- "$1" "$2" "$3"
    fi
    shift 3
  done
}

is_wanted() {
  while [ $# -gt 0 ]; do
    if [ "$1" = "$name" ] && [ "$3" = "$prefix" ]; then return 0; fi
    shift 3
  done
  return 1
}

allow_all "$@"
rules=$(atomix access list --no-header)
tab=$(printf '\t')
printf '%s\n' "$rules" | while IFS= read -r line; do
  # `read` would skip the field of the empty prefix.
  name=${line%%"$tab"*}
  line=${line%"$tab"*}
  prefix=${line##*"$tab"}
  is_wanted "$@" || atomix access revoke -- "$name" "$prefix"
done
