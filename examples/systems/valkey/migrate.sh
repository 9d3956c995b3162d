#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Moves the slot of one key from this node to another. The server refuses if the slot is not its own.
ask() { installed/bin/valkey-cli --raw cluster "$@"; }
for key in k1 k2 k3; do
  slot=$(ask keyslot $key)
  target=$(ask nodes | grep master | grep -v myself | shuf -n 1 | cut -d' ' -f1)
  [ "$(ask migrateslots slotsrange "$slot" "$slot" node "$target")" = OK ] && echo "$key goes to $target" && break
done
exit 0
