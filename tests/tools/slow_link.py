# SPDX-License-Identifier: Apache-2.0
"""A TCP proxy on loopback that delays frames, and counts what snapshots cost on it. For tests and for tools/benchmarks/run tables."""

from __future__ import annotations

import collections
import contextlib
import queue
import socket
import struct
import threading
import time
from typing import Self

SNAPSHOT_REQUEST, SNAPSHOT_PART, REQUESTS, RESPONSES = 3, 4, 18, 19
LARGE_FRAME_BYTES = 10_000  # only parts of snapshots are larger

Frames = queue.SimpleQueue[tuple[float, int, bytes] | None]  # when it is due, its kind, its bytes; None ends the queue


class SlowLink:
    """Any number of ports that share one delay and one set of counts. Answers are matched with requests in order."""

    def __init__(self, round_trip: float, asks: int, answers: int, bytes_per_second: float | None = None) -> None:
        self.delay, self.asks, self.answers, self.rate = round_trip / 2, asks, answers, bytes_per_second
        self.sockets: list[socket.socket] = []
        self.lock = threading.Lock()
        self.open = threading.Event()  # cleared: answers are held back
        self.open.set()
        self.pending: collections.deque[int] = collections.deque()
        self.round_trips = 0  # the longest chain of requests that each followed an answer
        self.requests = self.answer_bytes = 0
        self.carriers: set[socket.socket] = set()  # connections that carried data of a snapshot
        self.arrivals: list[float] = []  # when large frames of any kind were passed on
        self.longest_wait = 0.0  # of a frame behind others

    def to(self, port: int) -> str:
        """The address of a new port that leads to `port`."""
        listener = socket.create_server(("127.0.0.1", 0))
        self.sockets.append(listener)
        threading.Thread(target=self._accept, args=(listener, port), daemon=True).start()
        return f"127.0.0.1:{listener.getsockname()[1]}"

    def _accept(self, listener: socket.socket, port: int) -> None:
        with contextlib.suppress(OSError):
            while True:
                near = listener.accept()[0]
                try:
                    far = socket.create_connection(("127.0.0.1", port))
                except ConnectionRefusedError:
                    near.close()
                    continue
                self.sockets += [near, far]
                for source, target in ((near, far), (far, near)):
                    target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    frames: Frames = queue.SimpleQueue()
                    threading.Thread(target=self._read, args=(source, frames), daemon=True).start()
                    threading.Thread(target=self._write, args=(frames, target), daemon=True).start()

    def _read(self, source: socket.socket, frames: Frames) -> None:
        free_at = 0.0
        with contextlib.suppress(OSError), source.makefile("rb") as stream:
            while len(header := stream.read(12)) == 12:
                size, kind = struct.unpack("<IB7x", header)
                frame = header + stream.read(size)
                now = time.monotonic()
                free_at = max(free_at, now) + (len(frame) / self.rate if self.rate else 0)
                with self.lock:
                    self.longest_wait = max(self.longest_wait, free_at - now)
                    if kind == self.asks:
                        self.requests += 1
                        self.pending.append(self.round_trips + 1)
                frames.put((free_at + self.delay, kind, frame))
        frames.put(None)

    def _write(self, frames: Frames, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            for due, kind, frame in iter(frames.get, None):
                if (wait := due - time.monotonic()) > 0:
                    time.sleep(wait)
                if kind == self.answers:
                    self._count(frame, target)
                if len(frame) > LARGE_FRAME_BYTES:
                    self.arrivals.append(time.monotonic())
                target.sendall(frame)
            target.shutdown(socket.SHUT_WR)

    def _count(self, frame: bytes, target: socket.socket) -> None:
        if len(frame) > LARGE_FRAME_BYTES:
            self.carriers.add(target)
            self.open.wait()
        with self.lock:
            self.answer_bytes += len(frame)
            if self.pending:
                self.round_trips = max(self.round_trips, self.pending.popleft())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.open.set()
        for one in self.sockets:
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)
            one.close()
