# SPDX-License-Identifier: Apache-2.0
"""The connections of the shop."""

import os
from typing import Any

import psycopg2
import redis

ERRORS = (psycopg2.Error, redis.RedisError)
queue = redis.Redis(os.environ["QUEUE"], socket_timeout=2, decode_responses=True)
idle: list[Any] = []  # connections to the database


def transaction(statement: str, *values: object) -> list[Any]:
    """Commits one statement, and returns its rows."""
    try:
        connection = idle.pop()
    except IndexError:
        connection = psycopg2.connect(os.environ["DATABASE"])
    with connection, connection.cursor() as cursor:
        cursor.execute(statement, values)
        rows = list(cursor) if cursor.description else []
    idle.append(connection)
    return rows
