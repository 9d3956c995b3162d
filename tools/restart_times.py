# SPDX-License-Identifier: Apache-2.0
"""How long a server needs after kill -9 until it answers from its whole state. For tools/bench_tables.

A cluster of one, so that no other member can answer for it. Needs 6 GB of disk and 3 GB of memory.
"""

from __future__ import annotations

import json
import re
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HEADER = ["state", "writes before", "entries after the snapshot", "data directory", "most memory at start", "ready after"]
TRIALS = 3


class Server:
    def __init__(self, program: str, directory: Path) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = ("127.0.0.1", free.getsockname()[1])
        self.endpoint = f"127.0.0.1:{self.address[1]}"
        self.program, self.directory = program, directory
        self.start()

    def start(self) -> None:
        """Returns when a linearizable read was answered."""
        command = [self.program, "server", "--id", "n1", "--cluster", f"n1={self.endpoint}", "--data", str(self.directory)]
        self.process = subprocess.Popen(command, stderr=subprocess.DEVNULL)
        # A client would pause longer and longer between its attempts.
        while not self.listens():
            if self.process.poll() is not None:
                sys.exit(f"bench_tables: the server does not start: {' '.join(command)}")
            time.sleep(0.01)
        self.call("map", "size", "bench", "--timeout", "60s")

    def listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(self.address) == 0

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def call(self, *arguments: str) -> str:
        command = [self.program, *arguments, "--connect", self.endpoint]
        return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout

    def write(self, keys: int, size: int, seconds: int) -> None:
        """Each key once, then random keys."""
        self.call("bench", "write", f"--keys={keys}", f"--size={size}", f"--time={seconds}s", "--warmup=0s",
                  "--outstanding=1000", "--threads=1")

    def status(self, field: str) -> int:
        return int(json.loads(self.call("status", "-o", "json"))[0][field] or 0)

    def most_memory(self) -> int:
        status = Path(f"/proc/{self.process.pid}/status").read_text(encoding="utf-8")
        return 1024 * int(re.findall(r"VmHWM:\s*(\d+)", status)[0])


def row(server: Server, state: str) -> list[str]:
    last, snapshot = server.status("last"), server.status("snapshot")
    server.kill()
    on_disk = sum(file.stat().st_size for file in server.directory.iterdir())
    seconds, memory = [], 0
    for _ in range(TRIALS):
        server.kill()
        began = time.monotonic()
        server.start()
        seconds.append(time.monotonic() - began)
        memory = max(memory, server.most_memory())
    return [state, f"{last / 1e6:.1f} million", f"{last - snapshot:,}", f"{on_disk / 1e6:,.0f} MB", f"{memory / 1e6:,.0f} MB",
            f"{min(seconds):.1f} to {max(seconds):.1f} s"]


def long_history(server: Server) -> list[list[str]]:
    while server.status("last") < 20_000_000:
        server.write(keys=10_000, size=100, seconds=5)
    return [row(server, "10,000 keys of 100 bytes")]


def large_state(server: Server) -> list[list[str]]:
    server.write(keys=1_000_000, size=1000, seconds=1)
    backup = server.directory.with_name("backup")
    server.call("snapshot", "save", str(backup))  # makes the server take a snapshot of the whole state
    backup.unlink()
    after_snapshot = row(server, "a million keys of 1,000 bytes")
    server.write(keys=500_000, size=1000, seconds=7)
    return [after_snapshot, row(server, "the same, with a long log")]


def rows(program: str) -> list[list[str]]:
    found = []
    for measure in (long_history, large_state):
        with tempfile.TemporaryDirectory(prefix="atomix-restart-") as directory:
            server = Server(program, Path(directory) / "data")
            try:
                found += measure(server)
            finally:
                server.kill()
    return found
