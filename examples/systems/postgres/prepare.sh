#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Creates the database and its table. The simulator runs this once for a campaign.
set -e
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
initdb --no-sync --no-locale --auth=trust --wal-segsize=1 /data/db
echo "host all all all trust" >> /data/db/pg_hba.conf
cat >> /data/db/postgresql.conf <<END
listen_addresses = '*'
unix_socket_directories = '/tmp'
shared_buffers = 4MB
deadlock_timeout = 10ms
END
echo "CREATE TABLE lists (key text PRIMARY KEY, elements int[])" | postgres --single -D /data/db postgres
