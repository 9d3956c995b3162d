# SPDX-License-Identifier: Apache-2.0
"""A correct system for the workload lock. With the argument server, it keeps the holders in a file. Otherwise it is a client."""

import json
import os
import socket
import sys

SERVER = ("server1", 7000)


def save(state):
    with open("/data/new", "w", encoding="ascii") as file:
        json.dump(state, file)
        file.flush()
        os.fsync(file.fileno())
    os.rename("/data/new", "/data/state")
    sync_names()


def sync_names():
    directory = os.open("/data", os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


def serve(port):
    sync_names()  # a kill may have come between a rename and its sync
    holders, numbers = json.load(open("/data/state", encoding="ascii")) if os.path.exists("/data/state") else ({}, {})
    port.bind(("", SERVER[1]))
    while True:
        request, client = port.recvfrom(1000)
        node, number, f, key = json.loads(request)
        if number <= numbers.get(node, -1):  # it was repeated or overtaken
            continue
        numbers[node] = number
        holder = holders.setdefault(key, node) if f == "acquire" else holders.get(key)
        if f == "release" and holder == node:
            del holders[key]
        save([holders, numbers])
        port.sendto(json.dumps([number, holder == node]).encode(), client)


def ask(port, number, call):
    try:
        port.sendto(json.dumps([os.environ["NODE"], number, call["f"], call["key"]]).encode(), SERVER)
        while (reply := json.loads(port.recv(1000)))[0] != number:
            pass
    except OSError:
        return {"type": "info"}
    return {"type": "ok", "value": reply[1]}


def answer_calls(port):
    port.settimeout(0.5)
    for number, line in enumerate(sys.stdin):
        print(json.dumps(ask(port, number, json.loads(line))))


(serve if "server" in sys.argv else answer_calls)(socket.socket(type=socket.SOCK_DGRAM))
