# SPDX-License-Identifier: Apache-2.0
"""How much memory a snapshot adds to a lone member. For tools/benchmarks/run tables.

Needs 6 GB of disk and 2 GB of memory.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from restart_times import NAME, Server

HEADER = ["state", "snapshots", "memory before", "most memory", "added"]
VALUE_BYTES = 1000


def measure(server: Server, work: Callable[[], None]) -> list[str]:
    # This sets the kernel's record of the most memory to the present amount.
    Path(f"/proc/{server.processes[NAME].pid}/clear_refs").write_text("5", encoding="ascii")
    before = server.most_memory()
    work()
    most = server.most_memory()
    return [f"{before / 2**20:,.0f} MiB", f"{most / 2**20:,.0f} MiB", f"{100 * (most / before - 1):.0f} %"]


def rows(program: str, scale: float) -> list[list[str]]:
    keys = max(2, round(2**20 * scale))
    with Server(program) as server:
        def take_snapshot() -> None:
            server.output("snapshot", "take", "--timeout", "60s", timeout=None)

        def write_twice() -> None:
            """Twice the state in the log makes the member take a snapshot meanwhile."""
            for _ in range(2):
                server.write(keys, VALUE_BYTES, seconds=0.1)
            take_snapshot()

        server.write(keys, VALUE_BYTES, seconds=0.1)
        take_snapshot()
        server.kill(NAME)
        server.start_and_read()
        server.write(1, VALUE_BYTES, seconds=0.1)  # or no new snapshot is needed
        return [[f"{keys:,} keys of 1,000 bytes", "one, at rest", *measure(server, take_snapshot)],
                ["", "while each key is written twice, 1,000 in flight", *measure(server, write_twice)]]
