# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of the workload register, through the JSON gateway of etcd.

With the argument serializable, reads need no quorum. With tls, the client uses the certificates in /data.
"""

import base64
import http.client
import json
import os
import random
import ssl
import sys
from typing import Any

SERIALIZABLE = "serializable" in sys.argv


def connect() -> http.client.HTTPConnection:
    host = random.choice(os.environ["HOSTS_db"].split())
    if "tls" not in sys.argv:
        return http.client.HTTPConnection(host, 2379, timeout=1)
    tls = ssl.create_default_context(cafile="/data/ca.pem")
    tls.load_cert_chain("/data/own.pem", "/data/own.key")
    return http.client.HTTPSConnection(host, 2379, timeout=1, context=tls)


def encoded(value: object) -> str:
    return base64.b64encode(str(value).encode()).decode()


def post(server: http.client.HTTPConnection, path: str, **request: object) -> Any:
    server.request("POST", f"/v3/kv/{path}", json.dumps(request).encode())
    with server.getresponse() as response:
        if response.status != 200:
            raise http.client.HTTPException(response.read().decode())
        return json.load(response)


def perform(server: http.client.HTTPConnection, f: str, key: str, value: Any) -> object:
    if f == "read":
        found = post(server, "range", key=key, serializable=SERIALIZABLE).get("kvs")
        return int(base64.b64decode(found[0]["value"])) if found else None
    if f == "write":
        post(server, "put", key=key, value=encoded(value))
        return None
    condition = {"key": key, "target": "VALUE", "value": encoded(value[0])}
    put = {"request_put": {"key": key, "value": encoded(value[1])}}
    return post(server, "txn", compare=[condition], success=[put]).get("succeeded", False)


server = connect()
print("ready")
for line in sys.stdin:
    call = json.loads(line)
    try:
        answer = {"type": "ok", "value": perform(server, call["f"], encoded(call["key"]), call["value"])}
    except (OSError, http.client.HTTPException) as error:
        print("error:", error)
        answer = {"type": "fail" if isinstance(error, ConnectionRefusedError) else "info"}
        server.close()
        server = connect()
    print(json.dumps(answer))
