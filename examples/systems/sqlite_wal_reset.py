# SPDX-License-Identifier: Apache-2.0
"""One process commits rows and counts them, while another makes checkpoints. With --locked they take turns."""

import contextlib
import fcntl
import os
import random
import sqlite3
import sys
import time
from collections.abc import Callable

FIRST_FIXED = (3, 51, 3)


def connect() -> sqlite3.Connection:
    return sqlite3.connect("/data/rows.db", timeout=1, isolation_level=None)


def repeat(step: Callable[[], object]) -> None:
    with open("/data/turn", "w", encoding="ascii") as turn:
        print("ready")
        while True:
            time.sleep(random.uniform(0, 0.06))
            if "--locked" in sys.argv:
                fcntl.flock(turn, fcntl.LOCK_EX)
            with contextlib.suppress(sqlite3.OperationalError):  # the database is busy
                step()
            fcntl.flock(turn, fcntl.LOCK_UN)


def write() -> None:
    db = connect()
    committed = db.execute("SELECT count(*) FROM rows").fetchone()[0]

    def commit_and_count() -> None:
        nonlocal committed
        db.execute("INSERT INTO rows VALUES (?)", [bytes(random.randrange(2000))])
        committed += 1
        db.execute("PRAGMA shrink_memory")  # the next read comes from the files
        if (found := db.execute("SELECT max(rowid) FROM rows").fetchone()[0]) != committed:
            print(f"LOST: {committed} rows were committed, but the last one is {found}")

    repeat(commit_and_count)


def main() -> None:
    if sqlite3.sqlite_version_info >= FIRST_FIXED:
        print(f"SQLite {sqlite3.sqlite_version} has the fix, so there is no race to find. Use a release before 3.51.3.")
        sys.exit(1)
    with contextlib.closing(connect()) as first:
        first.executescript("PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS rows (body)")
    if os.fork() != 0:
        write()
    db = connect()
    repeat(lambda: db.execute("PRAGMA wal_checkpoint").fetchall())


main()
