# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of the workload log with the events of etcd's watches. A position is a revision.

An odd record is the put of a key, and an even record its deletion. With the argument compact, it compacts the history and ends.
With tls, it uses the certificates in /data.
"""

import base64
import http.client
import json
import os
import random
import ssl
import sys
from contextlib import closing
from typing import Any

TLS = ssl.create_default_context(cafile="/data/ca.pem") if "tls" in sys.argv else None
if TLS:
    TLS.load_cert_chain("/data/own.pem", "/data/own.key")


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def send(path: str, request: object, timeout: float) -> http.client.HTTPConnection:
    host = random.choice(os.environ["HOSTS_db"].split())
    server = http.client.HTTPSConnection(host, 2379, timeout=timeout, context=TLS) if TLS else http.client.HTTPConnection(host, 2379, timeout)
    server.request("POST", f"/v3/{path}", json.dumps(request).encode())
    return server


def response_of(server: http.client.HTTPConnection) -> http.client.HTTPResponse:
    response = server.getresponse()
    if response.status != 200:
        raise http.client.HTTPException(response.read().decode())
    return response


def revision_after(path: str, **request: object) -> int:
    with closing(send(f"kv/{path}", request, timeout=1)) as server:
        return int(json.load(response_of(server))["header"]["revision"])


def append(log: str, record: int) -> int:
    key = encoded(f"{log}/{record}")
    revision = revision_after("put", key=key)
    return revision if record % 2 else revision_after("deleterange", key=key)


def records_in(events: list[Any]) -> list[tuple[int, int]]:
    found = []
    for event in events:
        record = int(base64.b64decode(event["kv"]["key"]).split(b"/")[1])
        if (event.get("type") == "DELETE") == (record % 2 == 0):
            found.append((int(event["kv"]["mod_revision"]), record))
    return found


def read(log: str, position: int) -> object:
    """Returns the first records that a new watch gets, or none if it stays silent."""
    watch = {"key": encoded(f"{log}/"), "range_end": encoded(f"{log}0"), "start_revision": max(position, 1)}
    with closing(send("watch", {"create_request": watch}, timeout=0.3)) as server:
        response = response_of(server)
        try:
            for line in response:
                result = json.loads(line).get("result", {})
                if "compact_revision" in result:
                    return {"compacted": int(result["compact_revision"])}
                if records := records_in(result.get("events", [])):
                    return records
        except TimeoutError:
            return []
    raise http.client.HTTPException("the watch has ended")


def compact() -> None:
    try:
        revision_after("compaction", revision=revision_after("range", key=encoded("any")))
    except http.client.HTTPException as error:
        if "has been compacted" not in str(error):
            raise


def answer_calls() -> None:
    print("ready")
    for call in map(json.loads, sys.stdin):
        try:
            answer = {"type": "ok", "value": (append if call["f"] == "append" else read)(call["key"], call["value"])}
        except (OSError, ValueError, http.client.HTTPException) as error:
            print("error:", error)
            answer = {"type": "info" if call["f"] == "append" else "fail"}
        print(json.dumps(answer))


if "compact" in sys.argv:
    compact()
else:
    answer_calls()
