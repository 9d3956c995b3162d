# SPDX-License-Identifier: Apache-2.0
"""The least time that a replicated write can take on this machine: one sync and two round trips. For tools/benchmarks/run peers."""

from __future__ import annotations

import os
import socket
import statistics
import tempfile
import time
from collections.abc import Callable
from typing import NamedTuple

MESSAGE = bytes(256)
TRIALS = 500


class Floor(NamedTuple):
    sync_us: float
    round_trip_us: float

    @property
    def write_us(self) -> float:
        """From the client to the leader and back, from there to a follower and back, and the follower's sync."""
        return self.sync_us + 2 * self.round_trip_us


def median_us(act: Callable[[], object]) -> float:
    times = []
    for _ in range(TRIALS):
        began = time.perf_counter()
        act()
        times.append(time.perf_counter() - began)
    return 1e6 * statistics.median(times)


def sync_us(folder: str) -> float:
    """Writes into a file that has its blocks already, as a log does."""
    with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
        file.write(MESSAGE * TRIALS)
        os.fsync(file.fileno())
        file.seek(0)

        def append() -> None:
            file.write(MESSAGE)
            os.fdatasync(file.fileno())

        return median_us(append)


def round_trip_us() -> float:
    """To another process, over loopback."""
    with socket.create_server(("127.0.0.1", 0)) as listener, socket.create_connection(listener.getsockname()) as near:
        with listener.accept()[0] as far:
            if (echo := os.fork()) == 0:
                try:
                    near.close()
                    while received := far.recv(len(MESSAGE)):
                        far.sendall(received)
                finally:
                    os._exit(0)

        def ask() -> None:
            near.sendall(MESSAGE)
            near.recv(len(MESSAGE), socket.MSG_WAITALL)

        result = median_us(ask)
    os.waitpid(echo, 0)
    return result


def measure(folder: str) -> Floor:
    return Floor(sync_us(folder), round_trip_us())
