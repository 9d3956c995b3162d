# SPDX-License-Identifier: Apache-2.0
# Arguments: the folder, and how many backups to keep.
# The image has no rm and no date, so each backup replaces the oldest of a ring of files. The file "latest" names the newest.
set -eu
cd "$1"
last=
[ ! -f latest ] || read -r last <latest || true
last=${last#backup-}
last=${last%.snapshot}
case "$last" in "" | 0* | *[!0-9]*) last=0 ;; esac
file=backup-$((last % $2 + 1)).snapshot
atomix snapshot save "$file"
echo "$file" >latest
