# SPDX-License-Identifier: Apache-2.0
"""The connections of the shop."""

import os
from contextlib import closing
from typing import Any

import psycopg2
import redis

ERRORS = (psycopg2.Error, redis.RedisError)
queue = redis.Redis(os.environ["QUEUE"], socket_timeout=2, decode_responses=True)


def transaction(statement: str, *values: object) -> list[Any]:
    """Commits one statement, and returns its rows."""
    with closing(psycopg2.connect(os.environ["DATABASE"])) as connection, connection, connection.cursor() as cursor:
        cursor.execute(statement, values)
        return list(cursor) if cursor.description else []
