# SPDX-License-Identifier: Apache-2.0
"""How fast a snapshot crosses a link with a round trip of 150 ms, to a client and to a new member. For tools/bench_tables.

The link is a proxy on loopback that delays all bytes. It has no limit of bandwidth, and no slow start as TCP has.
"""

from __future__ import annotations

import contextlib
import os
import queue
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path

HEADER = ["snapshot", "to a client", "to a member"]
ROUND_TRIP = 0.15  # seconds


class Link:
    def __init__(self) -> None:
        self.parts: list[float] = []  # when large pieces arrived

    def to(self, port: int) -> str:
        """The address of a new port that leads to `port`."""
        listener = socket.create_server(("127.0.0.1", 0))
        in_background(self.accept, listener, port)
        return f"127.0.0.1:{listener.getsockname()[1]}"

    def accept(self, listener: socket.socket, port: int) -> None:
        while True:
            near = listener.accept()[0]
            with contextlib.suppress(ConnectionRefusedError):
                far = socket.create_connection(("127.0.0.1", port))
                in_background(self.carry, near, far)
                in_background(self.carry, far, near)

    def carry(self, source: socket.socket, target: socket.socket) -> None:
        delayed: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()
        in_background(self.deliver, delayed, target)
        while data := source.recv(1 << 20):
            delayed.put((time.monotonic() + ROUND_TRIP / 2, data))

    def deliver(self, delayed: queue.SimpleQueue[tuple[float, bytes]], target: socket.socket) -> None:
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while True:
            due, data = delayed.get()
            time.sleep(max(0.0, due - time.monotonic()))
            target.sendall(data)
            if len(data) > 10_000:
                self.parts.append(time.monotonic())

    def rate(self, megabytes: int) -> str:
        """From the request for the first part to the last byte, since the last call."""
        parts, self.parts = self.parts, []
        seconds = parts[-1] - parts[0] + ROUND_TRIP
        return f"{seconds:.1f} s, {megabytes / seconds:.0f} MB/s"


def in_background(work: Callable[..., None], *arguments: object) -> None:
    def until_closed() -> None:
        with contextlib.suppress(OSError):
            work(*arguments)
    threading.Thread(target=until_closed, daemon=True).start()


def row(program: str, folder: Path, megabytes: int, servers: contextlib.ExitStack) -> list[str]:
    link = Link()

    def serve(name: str, awaited: str, *flags: str) -> tuple[str, str]:
        """Its address, and that behind the link. Returns when it has logged `awaited`."""
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        near, far = f"127.0.0.1:{port}", link.to(port)
        command = [program, "server", "--id", name, "--data", str(folder / name), "--listen", near, "--address", far]
        server = servers.enter_context(subprocess.Popen(
            [*command, *(flags or ("--cluster", f"{name}={far}")), "--segment-size", "1MiB"], stderr=subprocess.PIPE, text=True))
        servers.callback(server.kill)
        if not any(awaited in line for line in server.stderr or ()):
            raise RuntimeError(f"{name} has ended before it logged '{awaited}'")
        return near, far

    def call(*arguments: str) -> None:
        subprocess.run([program, *arguments, "--connect", near], stdout=subprocess.DEVNULL, check=True)

    near, far = serve("n1", "leader")
    (folder / "megabyte").write_bytes(os.urandom(1_000_000))
    for key in range(megabytes):
        call("map", "put", "m", str(key), "--file", str(folder / "megabyte"))
    for _ in range(2):  # then the log is cut, and a new member needs the snapshot
        call("value", "set", "v", "later")
        call("snapshot", "save", str(folder / "backup"))
    call("snapshot", "save", str(folder / "backup"), "--from", far)
    to_client = link.rate(megabytes)
    serve("n2", "received snapshot", "--join", far)
    return [f"{megabytes} MB", to_client, link.rate(megabytes)]


def rows(program: str) -> list[list[str]]:
    found = []
    for megabytes in (8, 32, 128):
        with tempfile.TemporaryDirectory(prefix="atomix-transfer-") as folder, contextlib.ExitStack() as servers:
            found.append(row(program, Path(folder), megabytes, servers))
    return found
