# SPDX-License-Identifier: Apache-2.0
"""Puts the same load on this project, etcd and ZooKeeper, one after the other, on this machine.

Three servers of one system at a time, on loopback, with fsync on. `atomix` is our own client. `atomix-etcd` is our port for
etcd's clients: it and etcd get their load from one program, through etcd's Go client. Each round runs every system once;
the tables show medians over the rounds. A case is one of these, with N in flight:

  write:N, read:N  of random keys. Reads are linearizable. ZooKeeper has only these two
  follower:N       writes through one follower. Our own client always writes to the leader
  lock:N           all contend for one lock, and release it at once
  renew:N          each renews a lease of its own
  txn:N            each writes a key of its own, if that is unchanged
  list:N, pages:N  each reads --listed keys: in one call, or in pages of 500
  watch:N          one write at a time, until N watchers of its key have the event
  idle:N           N clients hold a lock each, in a session of 5 s. Only in the first round, and for six times --seconds

From lock to watch there are 30 connections, spread over the members, and values of 100 bytes.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import resource
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

import machine_floor
from doc_tables import as_markdown, write_table
from peer_systems import (BUILD_FOR_ZOOKEEPER, COORDINATION, GO_PACKAGES, PLAIN, ROOT, SYSTEMS, Case, Etcd, Figures, Missing, Ours,
                          OursAsEtcd, System, note)

sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import Failed, exit_on_signals  # noqa: E402

CASES = "write:1,follower:1,write:64,read:64,lock:30,renew:30,txn:30,list:30,pages:30,watch:900,idle:5000"
PACKAGES = f"""What it needs, on Debian:
  etcd's client  {GO_PACKAGES}
  etcd 3.5       Debian 13's etcd-server. On Debian 12, unpack that package with dpkg-deb -x FILE build/etcd,
                 and give --etcd build/etcd/usr/bin/etcd
  ZooKeeper      {BUILD_FOR_ZOOKEEPER}
A system that lacks something is left out."""
TITLES = {
    "write": "writes, {n} in flight",
    "follower": "writes through a follower, {n} in flight",
    "read": "reads, {n} in flight",
    "lock": "one lock, {n} contenders",
    "renew": "renewals of leases, {n} in flight",
    "txn": "guarded transactions, {n} in flight",
    "list": "lists of {listed:,} keys, {n} in flight",
    "pages": "the same lists in pages of 500, {n} in flight",
    "watch": "writes to a key with {n} watchers",
    "idle": "{n:,}",
}

Row = list[str]


class Results:
    """The figures of all runs, and the tables that they make."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.runs: dict[tuple[Case, str], list[Figures]] = {}
        self.floors: list[machine_floor.Floor] = []
        self.failures = 0

    def median(self, case: Case, system: str, figure: str) -> float:
        """0 if it was not measured."""
        return statistics.median([run.get(figure) or 0 for run in self.runs.get((case, system), [{}])])

    def by_etcd(self, case: Case, system: str, figure: str) -> str:
        theirs = self.median(case, Etcd.name, figure)
        return f"**{self.median(case, system, figure) / theirs:.2f}**" if theirs and system != Etcd.name else ""

    def lines(self, ops: Sequence[str]) -> Iterator[tuple[Case, str, Row]]:
        """Each case and system, with the first two cells of its row."""
        for case in (case for case in self.options.cases if case.op in ops):
            title = TITLES[case.op].format(n=case.number, listed=self.options.listed)
            for system in (system for system in SYSTEMS if (case, system) in self.runs):
                yield case, system, [title, system]
                title = ""

    def rates(self, ops: Sequence[str]) -> list[Row]:
        rows = [["load", "system", "a second", "p50 ms", "p99 ms", "CPU µs each", "rate ÷ etcd's", "CPU ÷ etcd's"]]
        for case, system, first in self.lines(ops):
            rate, p50, p99, cpu = (self.median(case, system, f) for f in ("rate", "p50_us", "p99_us", "server_cpu_us_per_op"))
            rows.append([*first, f"{rate:,.0f}", f"{p50 / 1000:,.1f}", f"{p99 / 1000:,.1f}", f"{cpu:,.0f}",
                         self.by_etcd(case, system, "rate"), self.by_etcd(case, system, "server_cpu_us_per_op")])
        return rows

    def idle(self) -> list[Row]:
        rows = [["idle clients", "system", "locks lost", "CPU, % of a core", "memory MiB", "CPU ÷ etcd's", "memory ÷ etcd's"]]
        for case, system, first in self.lines(["idle"]):
            figures = ("server_cores", "server_memory_bytes")
            cores, memory = (self.median(case, system, figure) for figure in figures)
            rows.append([*first, f"{self.median(case, system, 'errors'):,.0f}", f"{100 * cores:.1f}", f"{memory / 2**20:,.0f}",
                         *(self.by_etcd(case, system, f) for f in figures)])
        return rows

    def floor(self) -> list[Row]:
        floor = machine_floor.Floor(statistics.median(each.sync_us for each in self.floors),
                                    statistics.median(each.round_trip_us for each in self.floors))
        times = {"one sync": floor.sync_us, "one round trip": floor.round_trip_us, "the floor: one sync and two round trips": floor.write_us}
        rows = [["what", "µs", "÷ the floor"], *([what, f"{time_us:,.0f}", ""] for what, time_us in times.items())]
        for (case, system) in self.runs:
            if case.op == "lock" or case == Case("write", 1):
                what, time_us = "a hand-over of the lock" if case.op == "lock" else "a lone write", 1e6 / self.median(case, system, "rate")
                rows.append([f"{what}, {system}", f"{time_us:,.0f}", f"{time_us / floor.write_us:.1f}"])
        return rows[:4] + sorted(rows[4:])

    def tables(self) -> dict[str, list[Row]]:
        """Those that have figures, each with its header."""
        tables = {"peers": self.rates(PLAIN), "coordination": self.rates(COORDINATION), "idle": self.idle(), "floor": self.floor()}
        return {name: rows for name, rows in tables.items() if len(rows) > 1}


def usable(options: argparse.Namespace) -> list[System]:
    found = []
    for system in (SYSTEMS[name](options) for name in options.systems):
        try:
            system.prepare()
            found.append(system)
        except Missing as reason:
            if options.docs and system.name in (Ours.name, OursAsEtcd.name, Etcd.name):
                raise Failed(f"--docs needs {system.name}: {reason}") from None
            note(f"{system.name} is left out: {reason}")
    return found


def measure(systems: Sequence[System], options: argparse.Namespace) -> Results:
    """The systems take turns, so that a busy minute hits all alike."""
    results, deadline = Results(options), time.monotonic() + 60 * options.minutes
    for number in range(1, options.rounds + 1):
        note(f"round {number}: the machine's load is {os.getloadavg()[0]:.1f}")
        for system in systems:
            if results.runs and time.monotonic() > deadline:
                note(f"The time is over: round {number} is not complete.")
                return results
            results.floors.append(machine_floor.measure(options.data))
            try:
                for case, figures in system.round([case for case in options.cases if case.op != "idle" or number == 1]):
                    note(f"round {number}: {system.name:12} {case.op}:{case.number}: {figures['rate']:.0f}/s")
                    results.runs.setdefault((case, system.name), []).append(figures)
            except (Failed, subprocess.TimeoutExpired) as error:
                note(f"round {number}: {system.name} failed: {error}")
                results.failures += 1
    return results


def cases_of(text: str) -> list[Case]:
    matches = [re.fullmatch(rf"({'|'.join(TITLES)}):([1-9]\d*)", case.strip()) for case in text.split(",")]
    if not all(matches):
        raise argparse.ArgumentTypeError(f"'{text}' is not a list like write:64,lock:30")
    return [Case(match[1], int(match[2])) for match in matches if match]


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/benchmarks/run peers", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter, epilog=PACKAGES)
    parser.add_argument("--systems", type=lambda text: text.split(","), default=",".join(SYSTEMS), help="default: %(default)s")
    parser.add_argument("--cases", type=cases_of, default=CASES, help="default: %(default)s")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=2, help="measured, for each case")
    parser.add_argument("--warmup", type=float, default=0.5, help="seconds before that")
    parser.add_argument("--connections", type=int, default=8, help="for write and read, as the next three")
    parser.add_argument("--keys", type=int, default=10000)
    parser.add_argument("--value-bytes", type=int, default=256)
    parser.add_argument("--layout", choices=("best", "leader", "all"), default="best", help="where connections go; best: a trial decides")
    parser.add_argument("--listed", type=int, default=30000, help="keys, for list and pages")
    parser.add_argument("--minutes", type=float, default=20, help="no new run is started after this")
    parser.add_argument("--build", type=lambda path: str(Path(path).resolve()), default=str(ROOT / "build/release"), help="where the generators are, or are built")
    parser.add_argument("--program", help="default: tools/atomix of --build")
    parser.add_argument("--etcd", default="etcd", help="the server's program")
    parser.add_argument("--data", type=lambda path: str(Path(path).resolve()), default=str(ROOT / "build/peers"), help="must be on a disk, not in memory")
    parser.add_argument("--docs", action="store_true", help="write the tables into docs/operate/performance.md")
    parser.add_argument("--json", help="file for all results, one line each")
    options = parser.parse_args()
    if unknown := [name for name in options.systems if name not in SYSTEMS]:
        parser.error(f"no system {', '.join(unknown)}; there are {', '.join(SYSTEMS)}")
    if options.rounds < 1 or options.seconds <= 0:
        parser.error("--rounds and --seconds must be positive")
    options.program = options.program or os.path.join(options.build, "tools/atomix")
    return options


def main() -> None:
    options = parse()
    if not (systems := usable(options)):
        raise Failed("nothing to compare")
    os.makedirs(options.data, exist_ok=True)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)  # for idle clients
    results = measure(systems, options)
    if options.json:
        lines = (json.dumps({**run, "op": case.op, "system": system}) + "\n" for (case, system), runs in results.runs.items() for run in runs)
        Path(options.json).write_text("".join(lines), encoding="utf-8")
    for name, (header, *rows) in results.tables().items():
        print(*as_markdown(header, rows), "", sep="\n")
        if options.docs:
            write_table("operate/performance.md", name, header, rows)
    if results.failures:
        raise Failed(f"{results.failures} runs failed, so the tables lack figures: see above")


if __name__ == "__main__":
    exit_on_signals("compare_peers")
    try:
        main()
    except Failed as error:
        sys.exit(f"compare_peers: {error}")
