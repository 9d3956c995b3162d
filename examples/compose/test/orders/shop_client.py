# SPDX-License-Identifier: Apache-2.0
"""What the test commands share. An SDK would write the same assertions."""

import json
import os
from http.client import HTTPConnection, HTTPException
from typing import Any

CONFIRMED = "/tmp/confirmed"  # the orders that the API has confirmed, one on each line


def call(method: str) -> Any:
    """Returns None if the API gives no answer."""
    try:
        connection = HTTPConnection("api", 8080, timeout=3)
        connection.request(method, "/")
        response = connection.getresponse()
        return json.load(response) if response.status == 200 else None
    except (OSError, HTTPException, ValueError):
        return None


def send(message: dict[str, object]) -> None:
    with open(os.environ["ANTITHESIS_OUTPUT_DIR"] + "/sdk.jsonl", "a", encoding="utf-8") as file:
        file.write(json.dumps(message) + "\n")


def check(kind: str, condition: bool, message: str, details: object = None) -> None:
    """`kind` is "always" or "sometimes"."""
    send({"antithesis_assert": {"assert_type": kind, "message": message, "condition": condition, "details": details,
                                "hit": True, "must_hit": True}})


if __name__ == "__main__":
    import signal
    import time

    while call("GET") is None:
        time.sleep(0.5)
    send({"antithesis_setup": {"status": "complete"}})
    signal.pause()
