# SPDX-License-Identifier: Apache-2.0
"""How long a server needs after kill -9 until it answers from its whole state. For tools/benchmarks/run tables.

A cluster of one, so that no other member can answer for it. Needs 6 GB of disk and 3 GB of memory.
"""

from __future__ import annotations

import json
import re
import socket
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests/tools"))
from cluster import Cluster, wait_until  # noqa: E402

HEADER = ["state", "entries after the snapshot", "data directory", "most memory at start", "ready after"]
TRIALS = 3
NAME = "n1"


class Server(Cluster):
    patience = 60

    def __init__(self, program: str) -> None:
        super().__init__(members=1, program=program)

    def start_and_read(self) -> None:
        """Returns when a linearizable read was answered."""
        self.start(NAME)
        wait_until(self.listens, "the server listens", self.patience)  # a client would pause longer and longer between its attempts
        self.output("map", "size", "bench", "--timeout", "60s", timeout=None)

    def listens(self) -> bool:
        self.check_runs(NAME)
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.ports[NAME])) == 0

    def write(self, keys: int, size: int, seconds: float) -> None:
        """Each key once, then random keys."""
        self.output("bench", "write", f"--keys={keys}", f"--size={size}", f"--time={round(1000 * seconds)}ms", "--warmup=0s",
                    "--outstanding=1000", "--threads=1", timeout=None)

    def index(self, field: str) -> int:
        return int(json.loads(self.output("status", "-o", "json"))[0][field] or 0)

    def most_memory(self) -> int:
        status = Path(f"/proc/{self.processes[NAME].pid}/status").read_text(encoding="utf-8")
        return 1024 * int(re.findall(r"VmHWM:\s*(\d+)", status)[0])


def row(server: Server, state: str) -> list[str]:
    last, snapshot = server.index("last"), server.index("snapshot")
    server.kill(NAME)
    on_disk = sum(file.stat().st_size for file in Path(server.directory, NAME).iterdir())
    seconds, memory = [], 0
    for _ in range(TRIALS):
        server.kill(NAME)
        began = time.monotonic()
        server.start_and_read()
        seconds.append(time.monotonic() - began)
        memory = max(memory, server.most_memory())
    return [state, f"{last - snapshot:,}", f"{on_disk / 1e6:,.0f} MB", f"{memory / 1e6:,.0f} MB",
            f"{statistics.median(seconds):.1f} s"]


def rows(program: str, scale: float) -> list[list[str]]:
    keys = max(2, round(1_000_000 * scale))
    with Server(program) as server:
        server.write(keys, size=1000, seconds=0.1)
        server.output("snapshot", "take", "--timeout", "60s", timeout=None)
        after_snapshot = row(server, f"{keys:,} keys of 1,000 bytes")
        server.write(keys // 2, size=1000, seconds=0.1)
        return [after_snapshot, row(server, "the same, with a long log")]
