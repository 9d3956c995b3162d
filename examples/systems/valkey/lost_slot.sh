#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Loses a slot of Valkey on a real kernel, in a network namespace of its own. It needs root and nft. See ../findings.md.
# Usage: lost_slot.sh DIRECTORY, where bin/valkey-server is. Exits with 1 if the key is lost.
[ "${2:-}" = inside ] || exec unshare --net timeout 120 bash "$0" "${1:?the directory of Valkey}" inside
PATH=$1/bin:$PATH
data=$(mktemp -d)
trap 'kill $(jobs -p); wait; rm -rf "$data"' EXIT
ip link set lo up

on() { valkey-cli --raw -h "127.0.0.$1" "${@:2}"; }

# move FROM TO SLOT
move() {
  on "$1" cluster migrateslots slotsrange "$3" "$3" node "$(on "$2" cluster myid)" >/dev/null
  for _ in {1..100}; do
    on "$2" cluster nodes | grep myself | grep -qw "$3" && return
    sleep 0.05
  done
}

for node in 1 2 3; do
  mkdir "$data/$node"
  valkey-server --dir "$data/$node" --bind 127.0.0.$node --bind-source-addr 127.0.0.$node --protected-mode no \
    --cluster-enabled yes --appendonly yes --appendfsync always >"$data/$node.log" &
done
sleep 3
valkey-cli --cluster create 127.0.0.{1,2,3}:6379 --cluster-yes >/dev/null
sleep 4
[ "$(on 3 set k1 precious)" = OK ] || exit 2  # its slot is 12706
move 1 2 100
sleep 2

# Node 2 hears nothing on the cluster bus. Meanwhile node 3 gets a higher epoch, and moves the slot to node 2.
nft 'add table t; add chain t c { type filter hook input priority 0; }' || exit 2
for end in saddr daddr; do
  for port in sport dport; do nft "add rule t c ip $end 127.0.0.2 tcp $port 16379 drop"; done
done
move 1 3 200
move 3 2 12706
nft delete table t
sleep 25

grep -h 'dirty slot 12706' "$data"/?.log
keys=$(($(on 1 dbsize) + $(on 2 dbsize) + $(on 3 dbsize)))
echo "keys on all nodes: $keys"
[ "$keys" != 0 ]
