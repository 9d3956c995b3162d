# SPDX-License-Identifier: Apache-2.0
"""A guest for the workload log, with one file for each key. Its argument may name a flaw: unsynced, skips or slow."""

import json
import os
import sys
import time

BUG = sys.argv[1]


def records_of(key):
    with open(f"/data/{key}", "a+b") as file:
        file.seek(0)
        lines = file.read().split(b"\n")[:-1]
    return [[2 * number, int(line)] for number, line in enumerate(lines)]


def append(key, record):
    position = 2 * len(records_of(key))
    with open("/data/new", "w", encoding="ascii") as file:
        file.writelines(f"{each}\n" for each in [*(old for _, old in records_of(key)), record])
        file.flush()
        os.fsync(file.fileno())
    os.rename("/data/new", f"/data/{key}")
    if BUG != "unsynced":
        os.fsync(DIRECTORY)
    return position


def read(key, position):
    first = position + 1 if BUG == "skips" and position else position
    found = [each for each in records_of(key) if each[0] >= first]
    if BUG != "slow":
        return found[:5]
    time.sleep(0.2)
    return found[:1]


DIRECTORY = os.open("/data", os.O_RDONLY)
os.fsync(DIRECTORY)
print("ready")
for call in map(json.loads, sys.stdin):
    print(json.dumps({"type": "ok", "value": (append if call["f"] == "append" else read)(call["key"], call["value"])}))
