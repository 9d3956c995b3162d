#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Loses data of Valkey on a real kernel, in a network namespace of its own. It needs root and nft. See ../findings.md.
# Usage: lost_slot.sh DIRECTORY [deleted|rolled-back], where DIRECTORY has bin/valkey-server. Exits with 1 if the write is lost.
[ "${3:-}" = inside ] || exec unshare --net timeout 120 bash "$0" "${1:?the directory of Valkey}" "${2:-deleted}" inside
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

# cut_bus NODE: it hears nothing on the cluster bus. Migrations use the port of clients.
cut_bus() {
  nft 'add table t; add chain t c { type filter hook input priority 0; }' || exit 2
  for end in saddr daddr; do
    for port in sport dport; do nft "add rule t c ip $end 127.0.0.$1 tcp $port 16379 drop"; done
  done
}

start() {
  mkdir -p "$data/$1"
  valkey-server --dir "$data/$1" --bind "127.0.0.$1" --bind-source-addr "127.0.0.$1" --protected-mode no \
    --cluster-enabled yes --appendonly yes --appendfsync always >>"$data/$1.log" &
  servers[$1]=$!
}

for node in 1 2 3; do start $node; done
sleep 3
valkey-cli --cluster create 127.0.0.{1,2,3}:6379 --cluster-yes >/dev/null
sleep 4

# The slot of k1 is 12706, on node 3. That of k2 is 449, on node 1.
case $2 in
  deleted)  # Node 3 gets a higher epoch than node 2 knows of, and moves the slot to node 2.
    key=k1
    [ "$(on 3 set $key precious)" = OK ] || exit 2
    move 1 2 100
    sleep 2
    cut_bus 2
    move 1 3 200
    move 3 2 12706
    ;;
  rolled-back)  # Node 1 crashes before it learns that the slot has moved. Another migration gives it the highest epoch.
    key=k2
    [ "$(on 1 set $key old)" = OK ] || exit 2
    cut_bus 1
    move 1 3 449
    [ "$(on 3 set $key precious)" = OK ] || exit 2
    kill -KILL "${servers[1]}"
    wait "${servers[1]}" 2>/dev/null
    start 1
    sleep 3
    move 3 1 12706
    ;;
  *) echo "there is no case $2: choose deleted or rolled-back" >&2 && exit 2 ;;
esac
nft delete table t
sleep 25

grep -h 'dirty slot' "$data"/?.log
echo "keys on all nodes: $(($(on 1 dbsize) + $(on 2 dbsize) + $(on 3 dbsize)))"
values=$(for node in 1 2 3; do on "$node" get "$key"; done)
echo "the nodes answer: $values"
[[ $values = *precious* ]]
