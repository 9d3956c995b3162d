# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of the workload list-append. The argument is PostgreSQL's level of isolation."""

import json
import sys
import time
from typing import Any

import psycopg2  # type: ignore[import]

APPEND = "INSERT INTO lists VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET elements = lists.elements || excluded.elements"


def transact(sql: Any, steps: list[list[Any]]) -> None:
    for step in steps:
        f, key, element = step
        if f == "append":
            sql.execute(APPEND, (key, [element]))
        else:
            sql.execute("SELECT elements FROM lists WHERE key = %s", (key,))
            step[2] = (sql.fetchone() or [[]])[0]
        time.sleep(0.01)  # so that the transactions of the clients overlap


db: Any = None
print("ready")
for line in sys.stdin:
    steps = json.loads(line)["value"]
    answer = {"type": "fail", "value": steps}
    try:
        if db is None or db.closed:
            db = psycopg2.connect(host="db1", dbname="postgres", user="guest", connect_timeout=2, keepalives_idle=1, keepalives_interval=1)
            db.set_session(isolation_level=sys.argv[1])
        with db, db.cursor() as sql:
            transact(sql, steps)
            answer["type"] = "info"  # the commit follows
        answer["type"] = "ok"
    except psycopg2.extensions.TransactionRollbackError:
        answer["type"] = "fail"
    except psycopg2.Error as error:
        print("error:", error)
    print(json.dumps(answer))
