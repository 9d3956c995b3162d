# SPDX-License-Identifier: Apache-2.0
"""RocksDB or LevelDB, whose C interfaces are alike. Arguments: rocksdb or leveldb; sync or nosync."""

import ctypes
import sys
from ctypes import byref, c_char_p, c_size_t, c_void_p

from lists import serve

ENGINE = sys.argv[1]
library = ctypes.CDLL(f"lib{ENGINE}.so")


def call(name: str, *arguments: object) -> c_void_p:
    function = library[f"{ENGINE}_{name}"]
    function.restype = c_void_p
    return c_void_p(function(*arguments))


def call_or_exit(name: str, *arguments: object) -> c_void_p:
    error = c_char_p()
    result = call(name, *arguments, byref(error))
    if error.value:
        sys.exit(f"{name}: {error.value.decode()}")
    return result


options, reading, writing = call("options_create"), call("readoptions_create"), call("writeoptions_create")
call("options_set_create_if_missing", options, 1)
call("options_set_write_buffer_size", options, c_size_t(64 << 10))
call("writeoptions_set_sync", writing, sys.argv[2] == "sync")
db = call_or_exit("open", options, b"/data")


def get(key: bytes) -> bytes | None:
    size = c_size_t()
    found = call_or_exit("get", db, reading, key, c_size_t(len(key)), byref(size))
    value = ctypes.string_at(found, size.value) if found else None
    call("free", found)
    return value


def commit(changes: dict[bytes, bytes]) -> None:
    batch = call("writebatch_create")
    for key, value in changes.items():
        call("writebatch_put", batch, key, c_size_t(len(key)), value, c_size_t(len(value)))
    call_or_exit("write", db, writing, batch)
    call("writebatch_destroy", batch)


serve(get, commit)
