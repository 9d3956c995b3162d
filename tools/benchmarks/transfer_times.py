# SPDX-License-Identifier: Apache-2.0
"""How fast a snapshot crosses a link with a round trip of 150 ms, to a client and to a new member. For tools/benchmarks/run tables.

The link is a proxy on loopback that delays all bytes. It has no limit of bandwidth, and no slow start as TCP has.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests/tools"))
from cluster import Cluster, free_ports, wait_until  # noqa: E402
from slow_link import SNAPSHOT_PART, SNAPSHOT_REQUEST, SlowLink  # noqa: E402

HEADER = ["snapshot", "to a client", "to a member"]
ROUND_TRIP = 0.15  # seconds


class DistantMembers(Cluster):
    """n1, and later n2, which reach each other through the link. Calls go to n1 directly."""

    def __init__(self, program: str, link: SlowLink) -> None:
        self.link = link
        self.addresses: dict[str, str] = {}  # behind the link
        super().__init__(members=1, program=program)

    def command(self, name: str) -> list[str]:
        self.addresses[name] = self.link.to(self.ports[name])
        first = self.addresses["n1"]
        return [self.program, "server", "--id", name, "--data", os.path.join(self.directory, name), "--segment-size", "1MiB",
                "--listen", f"127.0.0.1:{self.ports[name]}", "--address", self.addresses[name],
                *(("--cluster", f"n1={first}") if name == "n1" else ("--join", first))]

    def join(self, name: str) -> None:
        """Returns when the new member has the snapshot."""

        def has_snapshot() -> bool:
            self.check_runs(name)
            return "received snapshot" in self.log(name)

        [self.ports[name]] = free_ports(1)
        self.start(name)
        wait_until(has_snapshot, f"{name} receives the snapshot", 120)


def rate(link: SlowLink, megabytes: int) -> str:
    """From the request for the first part to the last byte, since the last call."""
    parts, link.arrivals = link.arrivals, []
    seconds = parts[-1] - parts[0] + ROUND_TRIP
    return f"{seconds:.1f} s, {megabytes / seconds:.0f} MB/s"


def row(program: str, megabytes: int) -> list[str]:
    with SlowLink(ROUND_TRIP, SNAPSHOT_REQUEST, SNAPSHOT_PART) as link, DistantMembers(program, link) as cluster:
        megabyte, backup = Path(cluster.directory, "megabyte"), Path(cluster.directory, "backup")
        megabyte.write_bytes(os.urandom(1_000_000))
        for key in range(megabytes):
            cluster.output("map", "put", "m", key, "--file", megabyte)
        for _ in range(2):  # then the log is cut, and a new member needs the snapshot
            cluster.output("value", "set", "v", "later")
            cluster.output("snapshot", "save", backup)
        cluster.output("snapshot", "save", backup, "--from", cluster.addresses["n1"])
        to_client = rate(link, megabytes)
        cluster.join("n2")
        return [f"{megabytes} MB", to_client, rate(link, megabytes)]


def rows(program: str, scale: float) -> list[list[str]]:
    return [row(program, megabytes) for megabytes in sorted({max(2, round(size * scale)) for size in (8, 128)})]
