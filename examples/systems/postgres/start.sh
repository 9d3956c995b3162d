#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Starts the server, with further options if there are any.
# A crash can leave the lock file empty, and then PostgreSQL never starts again.
[ -s /data/db/postmaster.pid ] || rm -f /data/db/postmaster.pid
exec /usr/lib/postgresql/*/bin/postgres -D /data/db "$@"
