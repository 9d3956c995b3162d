# SPDX-License-Identifier: Apache-2.0
"""LMDB, which reads through a mapping. Arguments: sync or nosync; with writemap it also writes through it."""

import sys

import lmdb  # type: ignore[import]

from lists import serve

db = lmdb.open("/data", map_size=4 << 20, sync=sys.argv[1] == "sync", writemap="writemap" in sys.argv)


def get(key: bytes) -> bytes | None:
    with db.begin() as transaction:
        found: bytes | None = transaction.get(key)
        return found


def commit(changes: dict[bytes, bytes]) -> None:
    with db.begin(write=True) as transaction:
        for key, value in changes.items():
            transaction.put(key, value)


serve(get, commit)
