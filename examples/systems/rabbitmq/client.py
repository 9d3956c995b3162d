# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of the workload total-queue with a quorum queue. A publish waits for its confirmation."""

import json
import os
import random
import signal
import sys
from typing import Any

import pika  # type: ignore[import]


def expire(*_: object) -> None:
    raise TimeoutError


def connect() -> Any:
    host = random.choice(os.environ["HOSTS_db"].split())
    opened = pika.BlockingConnection(pika.ConnectionParameters(host, socket_timeout=1, stack_timeout=2)).channel()
    opened.confirm_delivery()
    return opened


def answer_to(call: dict[str, Any], channel: Any) -> dict[str, object]:
    if call["f"] == "enqueue":
        channel.basic_publish("", call["key"], str(call["value"]), pika.BasicProperties(delivery_mode=2), mandatory=True)
        return {"type": "ok"}
    delivery, _, body = channel.basic_get(call["key"])
    if delivery is None:
        return {"type": "ok", "value": None}
    channel.basic_ack(delivery.delivery_tag)
    return {"type": "ok", "value": int(body)}


def serve() -> None:
    signal.signal(signal.SIGALRM, expire)
    channel = None
    print("ready")
    for call in map(json.loads, sys.stdin):
        signal.alarm(3)
        try:
            channel = channel or connect()
            answer = answer_to(call, channel)
        except (OSError, pika.exceptions.AMQPError, pika.adapters.utils.connection_workflow.AMQPConnectorException) as error:
            print("error:", repr(error))
            answer = {"type": "fail" if channel is None else "info"}
            channel = None
        signal.alarm(0)
        print(json.dumps(answer))


if "create" in sys.argv:
    connect().queue_declare("k1", durable=True, arguments={"x-queue-type": "quorum"})
else:
    serve()
