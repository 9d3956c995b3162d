# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of the workload set on a cluster of Valkey. It follows redirections, and never sends a write twice."""

import json
import os
import random
import sys
from typing import Any

import redis  # type: ignore[import]

HOSTS = os.environ["HOSTS_db"].split()
servers: dict[str, Any] = {}
owners: dict[str, str] = {}


def ask(command: str, key: str, *arguments: int) -> Any:
    for _ in range(3):
        host = owners.setdefault(key, random.choice(HOSTS))
        try:
            return servers.setdefault(host, redis.Redis(host, socket_timeout=0.5)).execute_command(command, key, *arguments)
        except redis.ResponseError as error:
            if not str(error).startswith("MOVED"):
                raise
            owners[key] = str(error).split()[2].split(":")[0]
    raise redis.ResponseError("too many redirections")


print("ready")
for call in map(json.loads, sys.stdin):
    answer: dict[str, object] = {"type": "ok"}
    try:
        if call["f"] == "add":
            ask("SADD", call["key"], call["value"])
        else:
            answer["value"] = sorted(int(each) for each in ask("SMEMBERS", call["key"]))
    except redis.RedisError as error:
        print("error:", error)
        owners.pop(call["key"], None)
        answer = {"type": "fail" if isinstance(error, redis.ResponseError) else "info"}
    print(json.dumps(answer))
