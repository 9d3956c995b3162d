# SPDX-License-Identifier: Apache-2.0
"""SQLite, through Python's own module. Arguments: the journal mode, and the setting of synchronous."""

import sqlite3
import sys

from lists import serve

db = sqlite3.connect("/data/lists.db")
db.execute(f"PRAGMA synchronous = {sys.argv[2]}")
db.execute(f"PRAGMA journal_mode = {sys.argv[1]}")
db.execute("PRAGMA wal_autocheckpoint = 50")
db.execute("CREATE TABLE IF NOT EXISTS lists (key BLOB PRIMARY KEY, elements BLOB)")


def get(key: bytes) -> bytes | None:
    rows = db.execute("SELECT elements FROM lists WHERE key = ?", (key,)).fetchall()
    return bytes(rows[0][0]) if rows else None


def commit(changes: dict[bytes, bytes]) -> None:
    with db:
        db.executemany("REPLACE INTO lists VALUES (?, ?)", changes.items())


serve(get, commit)
