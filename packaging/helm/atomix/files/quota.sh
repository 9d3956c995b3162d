# SPDX-License-Identifier: Apache-2.0
# Arguments: the quota, and "always" or "if-new". A new release may find old volumes, so "if-new" asks the cluster.
set -eu
if [ "$2" = if-new ]; then
  shown=$(atomix quota show --no-header --timeout 1m)
  set -- "$1" $shown
  if [ "$2" != 2147483648 ] || [ "$3" -gt 1048576 ]; then
    echo "The cluster has data or a quota of its own. Its quota stays."
    exit 0
  fi
fi
exec atomix quota set "$1" --timeout 1m
