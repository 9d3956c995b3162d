# SPDX-License-Identifier: Apache-2.0
# Arguments: the folder of the backups, a file in it or "latest", and the options of atomix snapshot restore.
set -eu
cd "$1"
file=$2
shift 2
[ "$file" != latest ] || read -r file <latest
exec atomix snapshot restore "./$file" "$@"
