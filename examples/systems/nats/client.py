# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of the workload log with one stream of JetStream. Each key is a subject, and a position is a sequence number.

With the argument create, it creates the stream and ends.
"""

import base64
import json
import os
import random
import socket
import sys
from typing import Any

NOT_FOUND = (10037, 10059)  # the message, or the whole stream


class Connection:
    """Sends one request at a time, in the text protocol of NATS. It is of no use after an OSError."""

    def __init__(self) -> None:
        host = random.choice(os.environ["HOSTS_db"].split())
        self.stream = socket.create_connection((host, 4222), timeout=1).makefile("rwb")
        self.inbox = f"inbox{random.getrandbits(64)}"
        self.requests = 0
        self.send(f'CONNECT {{"verbose": false}}\r\nSUB {self.inbox}.* 1')

    def send(self, text: str) -> None:
        self.stream.write(f"{text}\r\n".encode())
        self.stream.flush()

    def request(self, subject: str, body: object) -> Any:
        self.requests += 1
        reply_to, text = f"{self.inbox}.{self.requests}", json.dumps(body)
        self.send(f"PUB {subject} {reply_to} {len(text)}\r\n{text}")
        while words := self.stream.readline().decode().split():
            if words[0] == "PING":
                self.send("PONG")
            if words[0] == "MSG":
                payload = self.stream.read(int(words[-1]) + 2)
                if words[1] == reply_to:
                    return json.loads(payload)
        raise ConnectionError("the server has closed the connection")


def checked(answer: Any) -> Any:
    if "error" in answer:
        raise OSError(answer["error"])
    return answer


def read(server: Connection, key: str, position: int) -> list[tuple[int, int]]:
    records: list[tuple[int, int]] = []
    while len(records) < 8:
        answer = server.request("$JS.API.STREAM.MSG.GET.logs", {"seq": max(position, 1), "next_by_subj": f"log.{key}"})
        if answer.get("error", {}).get("err_code") in NOT_FOUND:
            break
        message = checked(answer)["message"]
        records.append((message["seq"], int(base64.b64decode(message["data"]))))
        position = message["seq"] + 1
    return records


def answer_calls() -> None:
    server = None
    print("ready")
    for call in map(json.loads, sys.stdin):
        answer: dict[str, object]
        try:
            server = server or Connection()
            if call["f"] == "append":
                answer = {"type": "ok", "value": checked(server.request(f"log.{call['key']}", call["value"]))["seq"]}
            else:
                answer = {"type": "ok", "value": read(server, call["key"], call["value"])}
        except (OSError, ValueError) as error:
            print("error:", error)
            answer = {"type": "info" if call["f"] == "append" else "fail"}
            server = None
        print(json.dumps(answer))


if "create" in sys.argv:
    checked(Connection().request("$JS.API.STREAM.CREATE.logs", {"name": "logs", "subjects": ["log.*"], "num_replicas": 3, "storage": "file"}))
else:
    answer_calls()
