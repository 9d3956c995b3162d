# SPDX-License-Identifier: Apache-2.0
"""A guest that stores nothing: it answers each call of a workload as a new system would.

Arguments: the workload, and what it does with a call that writes: acknowledges, refuses or ignores.
"""

import json
import sys

WORKLOAD, MANNER = sys.argv[1:]
READS = ("read", "dequeue", "release", "r")


def result_of(f, value):
    if f == "txn":
        own = {}
        for step in value:
            if step[0] == "r":
                step[2] = own.get(step[1])
            else:
                own[step[1]] = step[2] if step[0] == "w" else [*own.get(step[1], []), step[2]]
        return value
    if f == "read":
        return [0] * len(value) if WORKLOAD == "bank" else {"set": [], "log": [], "counter": 0}.get(WORKLOAD.split("-")[0])
    return {"cas": False, "acquire": True, "release": False, "append": value, "generate": 1}.get(f)


for call in map(json.loads, sys.stdin):
    only_reads = all(step[0] in READS for step in (call["value"] if call["f"] == "txn" else [[call["f"]]]))
    if only_reads or MANNER == "acknowledges":
        print(json.dumps({"type": "ok", "value": result_of(call["f"], call["value"])}))
    elif MANNER == "refuses":
        print('{"type": "fail"}')
