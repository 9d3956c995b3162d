# SPDX-License-Identifier: Apache-2.0
"""Counts what an operation costs the leader, a follower and the client: system calls, instructions and allocations.

Runs three servers and `atomix bench` on loopback, once under strace and once under callgrind. Each load runs twice, very
briefly and for --seconds, and only the difference counts. With one operation in flight, an operation is one round.
With more, counts depend on the size of batches, and vary by about a tenth. Needs the packages strace and valgrind.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import Iterator, NamedTuple, Sequence

from doc_tables import as_markdown, write_table

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests/tools"))
from cluster import Cluster, Failed, environment, exit_on_signals  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
ROLES = ("leader", "follower", "client")
CALLS, INSTRUCTIONS, ALLOCATIONS = "system calls", "instructions", "allocations"
ALLOCATOR = re.compile(r"(malloc|calloc|realloc|operator new(\[\])?\(.*\))('\d+)?")

Counts = Counter[tuple[str, str]]  # by kind, and by system call or function
Costs = dict[tuple[str, str], float]  # the same for one operation
Server = subprocess.Popen[bytes]


class Case(NamedTuple):
    operation: str
    in_flight: int


def run(command: Sequence[str]) -> str:
    with subprocess.Popen(command, env=environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, start_new_session=True) as child:
        try:
            output, errors = child.communicate(timeout=600)
        finally:
            if child.returncode is None:
                os.killpg(child.pid, signal.SIGKILL)  # strace would leave its program running
    if child.returncode != 0:
        sys.exit(f"count_costs: {' '.join(command)} failed: {errors.strip()}")
    return output


class Strace:
    name = "strace"

    def server_prefix(self, _output: Path) -> list[str]:
        return []

    def prefix(self, output: Path) -> list[str]:
        return ["strace", "-f", "-c", "-U", "calls,name", "-o", str(output)]

    @contextlib.contextmanager
    def watch(self, server: Server, output: Path) -> Iterator[None]:
        with subprocess.Popen([*self.prefix(output), "-p", str(server.pid)], stderr=subprocess.PIPE, text=True) as tracer:
            assert tracer.stderr is not None
            try:
                if "attached" not in (said := tracer.stderr.readline()):
                    sys.exit(f"count_costs: {said.strip()}\nRun it as root, or set kernel.yama.ptrace_scope to 0.")
                yield
            finally:
                tracer.terminate()
                tracer.communicate()

    def parse(self, text: str) -> Counts:
        rows = re.findall(r"^ *(\d+) (\w+)$", text, re.MULTILINE)
        return Counter({(CALLS, name): int(count) for count, name in rows if name != "total"})


class Callgrind:
    name = "valgrind"

    def prefix(self, output: Path) -> list[str]:
        return ["valgrind", "-q", "--tool=callgrind", "--fair-sched=yes", "--compress-strings=no", f"--callgrind-out-file={output}",
                f"--vgdb-prefix={output}-pipe"]

    server_prefix = prefix

    @contextlib.contextmanager
    def watch(self, server: Server, output: Path) -> Iterator[None]:
        run(["vgdb", f"--vgdb-prefix={output}-pipe", f"--pid={server.pid}", "zero"])
        yield
        run(["vgdb", f"--vgdb-prefix={output}-pipe", f"--pid={server.pid}", "dump"])
        next(output.parent.glob(output.name + ".[0-9]*")).replace(output)

    def parse(self, text: str) -> Counts:
        counts: Counts = Counter()
        function = called = ""
        lines = iter(text.splitlines())
        for line in lines:
            if line.startswith("fn="):
                function = line[3:]
            elif line.startswith("cfn="):
                called = line[4:]
            elif line.startswith("calls="):
                next(lines)  # the cost of the called function, which has its own lines
                if ALLOCATOR.fullmatch(called) and not ALLOCATOR.fullmatch(function):
                    counts[ALLOCATIONS, function] += int(line[6:].split()[0])
            elif cost := re.fullmatch(r"[-+*\d]\w* (\d+)", line):
                counts[INSTRUCTIONS, function] += int(cost[1])
        return counts


class CountedCluster(Cluster):
    """Three servers under one tool."""

    patience = 120

    def __init__(self, program: str, tool: Strace | Callgrind) -> None:
        self.tool = tool
        # The tools slow the servers down, so their timers are slowed down too.
        super().__init__(flags=["--heartbeat=500ms", "--election-timeout=3s"], program=program)

    def command(self, name: str) -> list[str]:
        return [*self.tool.server_prefix(self.counts_file(name)), *super().command(name)]

    def counts_file(self, name: str) -> Path:
        return Path(self.directory, name + ".counts")

    def agreed_leader(self) -> str | None:
        """All members must agree: one that is still starting would be counted."""
        named = {member["leader"] for member in self.status()}
        return named.pop() if len(named) == 1 else None

    def load(self, case: Case, milliseconds: int) -> tuple[int, dict[str, Counts]]:
        """The number of operations, and the counts of each process."""
        with contextlib.ExitStack() as stack:
            for name, server in self.processes.items():
                stack.enter_context(self.tool.watch(server, self.counts_file(name)))
            result = json.loads(run([
                *self.tool.prefix(self.counts_file("client")), self.program, "bench", case.operation, f"--connect={self.servers}",
                "--threads=1", f"--outstanding={case.in_flight}", f"--clients={min(case.in_flight, 8)}", "--keys=1000", "--warmup=0s",
                f"--time={milliseconds}ms", "-o", "json"]))
        if result["errors"]:
            sys.exit(f"count_costs: {result['errors']} operations failed. Run it again on a quiet machine.")
        texts = {name: self.counts_file(name).read_text(encoding="utf-8") for name in [*self.names, "client"]}
        return result["ops"], {name: self.tool.parse(text) for name, text in texts.items()}

    def measure(self, case: Case, seconds: float) -> dict[str, Costs]:
        """By role. Of the followers, the mean."""
        leader = self.leader()
        few, fixed = self.load(case, 400)
        many, counts = self.load(case, 400 + round(1000 * seconds))
        if self.leader() != leader or many <= few:
            sys.exit("count_costs: the run was disturbed. Run it again on a quiet machine, or with more --seconds.")
        costs: dict[str, Costs] = {role: {} for role in ROLES}
        for name, counted in counts.items():
            role = {leader: "leader", "client": "client"}.get(name, "follower")
            counted.subtract(fixed[name])
            for item, count in counted.items():
                costs[role][item] = costs[role].get(item, 0) + count / (many - few) / (2 if role == "follower" else 1)
        return costs


def total(costs: Costs, kind: str) -> str:
    counted = [cost for (of, _), cost in costs.items() if of == kind]
    if not counted:
        return ""
    return f"{round(sum(counted), -2):,.0f}" if kind == INSTRUCTIONS else f"{sum(counted):.1f}"


def print_largest(title: str, costs: Costs, count: int) -> None:
    for kind in (CALLS, INSTRUCTIONS, ALLOCATIONS):
        items = sorted(((cost, name) for (of, name), cost in costs.items() if of == kind and cost >= 0.05), reverse=True)[:count]
        if items:
            print(f"{title}: {kind}", *(f"{cost:10.1f}  {name[:160]}" for cost, name in items), "", sep="\n")


def cases_of(text: str) -> list[Case]:
    matches = [re.fullmatch(r"(write|read):([1-9]\d*)", case.strip()) for case in text.split(",")]
    if not all(matches):
        raise argparse.ArgumentTypeError(f"'{text}' is not a list like write:1,read:64")
    return [Case(match[1], int(match[2])) for match in matches if match]


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/benchmarks/run costs", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default=str(ROOT / "build/release/tools/atomix"), help="default: that of the release build")
    parser.add_argument("--cases", type=cases_of, default="write:1,read:1,write:64,read:64", help="default: %(default)s")
    parser.add_argument("--seconds", type=float, default=6, help="for each case and tool; default: %(default)s")
    parser.add_argument("--only", choices=[Strace.name, Callgrind.name], help="use one of the tools")
    parser.add_argument("--largest", type=int, default=0, metavar="N", help="also list the N largest items of each count")
    parser.add_argument("--docs", action="store_true", help="write the table into docs/internals/profiles.md")
    options = parser.parse_args()
    if not 2 <= options.seconds <= 300:
        parser.error("--seconds must be from 2 to 300")
    if options.docs and options.only:
        parser.error("--docs needs both tools: leave out --only")
    if shutil.which(options.program) is None:
        parser.error(f"no program {options.program}: build it with tools/test, or give --program")
    return options


def main() -> None:
    options = parse()
    both: list[Strace | Callgrind] = [Strace(), Callgrind()]
    tools = [tool for tool in both if options.only in (None, tool.name)]
    if missing := [tool.name for tool in tools if shutil.which(tool.name) is None]:
        sys.exit(f"count_costs: not installed: apt-get install {' '.join(missing)}")
    results: dict[tuple[Case, str], Costs] = {}
    for tool in tools:
        with CountedCluster(options.program, tool) as cluster:
            for case in options.cases:
                print(f"{tool.name}: {case.operation}, {case.in_flight} in flight", file=sys.stderr, flush=True)
                for role, costs in cluster.measure(case, options.seconds).items():
                    results.setdefault((case, role), {}).update(costs)
    header = ["operation", "in flight", "process", CALLS, INSTRUCTIONS, ALLOCATIONS]
    rows = []
    for (case, role), costs in results.items():
        print_largest(f"{case.operation}:{case.in_flight}, {role}", costs, max(options.largest, 0))
        rows.append([case.operation, str(case.in_flight), role, *(total(costs, kind) for kind in header[3:])])
    print(*as_markdown(header, rows), sep="\n")
    if options.docs:
        write_table("internals/profiles.md", "counts", header, rows)


if __name__ == "__main__":
    exit_on_signals("count_costs")
    try:
        main()
    except Failed as why:
        sys.exit(f"count_costs: {why}")
