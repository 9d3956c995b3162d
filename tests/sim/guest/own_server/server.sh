#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# server.sh PROGRAM: runs a member. db1 to db3 found the cluster. db4 joins it, and joins again after each removal.
program=$1
serve() {
  "$program" server --id "$NODE" --data /data/atomix --segment-size 64KiB --scrub-interval 2s --listen 0.0.0.0:7001 \
    --etcd-listen 0.0.0.0:2379 --etcd-advertise "https://$NODE:2379" \
    --tls-cert "$NODE/own.pem" --tls-key "$NODE/own.key" --tls-ca "$NODE/ca.pem" "$@"
}
trap : TERM  # the server gets the signal too, and the shell must wait for it
if [ "$NODE" != db4 ]; then
  serve --new-cluster --cluster db1=db1:7001,db2=db2:7001,db3=db3:7001
  exit
fi
serve --address db4:7001 --join db1:7001,db2:7001,db3:7001 --no-new-cluster 2>&1 | (trap "" TERM; exec tee /tmp/server.log)
status=${PIPESTATUS[0]}
if grep -q "was removed from the cluster" /tmp/server.log; then
  rm -rf /data/removed && mv /data/atomix /data/removed && sync
  exit 0  # no fault explains this exit, and the server's code does not tell it from other errors
fi
exit "$status"
