# SPDX-License-Identifier: Apache-2.0
"""A guest that answers all workloads from one file. Arguments: the workload, and perhaps a mistake."""

import json
import os
import random
import sys

WORKLOAD, MISTAKE = (*sys.argv[1:], "")[:2]
WORKLOAD = {"set-full": "set", "total-queue": "queue", "counter-bounds": "counter", "unique-ids": "counter"}.get(WORKLOAD, WORKLOAD)
state = json.load(open("/data/state")) if os.path.exists("/data/state") and MISTAKE != "forgets" else {}


def answer(f, key, value):
    if f == "txn":
        for step in value:
            if step[0] == "r":
                step[2] = json.loads(json.dumps(state.get(step[1])))
            else:
                state[step[1]] = step[2] if step[0] == "w" else [*state.get(step[1], []), step[2]]
        return value
    if WORKLOAD == "bank":
        if f == "read":
            return [state.get(account, 0) for account in value]
        state[value["to"]] = state.get(value["to"], 0) + value["amount"]
        state[value["from"]] = state.get(value["from"], 0) - value["amount"] * (MISTAKE != "mints")
        return None
    key = key or "ids"
    old = state.get(key, {"set": [], "queue": [], "counter": 0}.get(WORKLOAD))
    state[key], result = {
        "read": lambda: (old, old),
        "write": lambda: (value, None),
        "cas": lambda: (value[1], True) if old == value[0] else (old, False),
        "add": lambda: (old + (value if WORKLOAD == "counter" else [value]), None),
        "generate": lambda: (old + 1, old),
        "enqueue": lambda: ([value] + old if MISTAKE == "reorders" else old + [value], None),
        "dequeue": lambda: (old[1:], (old or [None])[0]),
        "acquire": lambda: (True, not old),
        "release": lambda: (False, bool(old)),
    }[f]()
    return result


def sync(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


sync("/data")  # a kill may have come between a rename and its sync
for call in map(json.loads, sys.stdin):
    if MISTAKE == "lacks-cas" and call["f"] == "cas":
        print('{"type": "fail"}')
        continue
    if MISTAKE == "lags" and call["f"] == "read" and random.random() < 0.5:
        print('{"type": "ok", "value": []}')
        continue
    if MISTAKE == "wavers" and call["f"] == "add" and not state.get("has wavered"):
        state["has wavered"] = call["key"]
        print('{"type": "info"}')
        continue
    result = answer(call["f"], call.get("key"), call["value"])
    if MISTAKE == "wavers" and call["f"] == "read" and state.get("has wavered") == call["key"]:
        result += random.randint(0, 1)  # as replicas that disagree on the add without an outcome
    with open("/data/new", "w") as file:
        json.dump(state, file)
    sync("/data/new")
    os.rename("/data/new", "/data/state")
    sync("/data")
    print(json.dumps({"type": "ok", "value": result}))
