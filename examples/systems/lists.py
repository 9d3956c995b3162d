# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of the workload list-append, for any store with atomic commits."""

import json
import sys
from typing import Callable

# Large values make a store split pages, flush tables and compact them.
PADDING = b" " * 3000


def serve(get: Callable[[bytes], bytes | None], commit: Callable[[dict[bytes, bytes]], None]) -> None:
    print("ready")
    for line in sys.stdin:
        steps = json.loads(line)["value"]
        changes: dict[bytes, bytes] = {}
        for step in steps:
            f, key, element = step[0], step[1].encode(), step[2]
            elements = json.loads(changes.get(key) or get(key) or b"[]")
            if f == "append":
                changes[key] = json.dumps([*elements, element]).encode() + PADDING
            else:
                step[2] = elements
        if changes:
            commit(changes)
        print(json.dumps({"type": "ok", "value": steps}))
