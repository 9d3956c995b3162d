# SPDX-License-Identifier: Apache-2.0
"""Measures all tables of docs/operate/performance.md on this machine, with default options. With --docs it writes them there.

It takes about 9 minutes, and needs an idle machine. The comparison with etcd is that of tools/benchmarks/run peers, whose --help
says what to install. `--scale 0.05` tries everything in about a minute.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import restart_times
import snapshot_memory
import transfer_times
from doc_tables import as_markdown, write_table
from peer_systems import Etcd, Missing

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import Failed, exit_on_signals  # noqa: E402

# What a client of each type does most, as `atomix bench type` does it.
WRITES = {
    "map": "`set`",
    "value": "`set`",
    "counter": "`increment_and_get`",
    "set": "`add`",
    "multimap": "`put`",
    "queue": "`offer` and `poll` in turn",
    "group": "`update` of a member's data",
    "topic": "`publish`",
    "tasks": "`submit`",
    "bus": "`send` and the answer, to a consumer in the same process; not through the cluster",
    "lock": "`try_acquire` and `release`: two writes, of 10,000 locks that the run creates",
    "election": "`run` and `resign`: the same",
    "semaphore": "`acquire` and `release`: two writes",
    "shared_lock": "`acquire_shared` and `release`: two writes",
    "barrier": "`count_down`",
    "store": "`put`",
}

Rows = list[list[str]]


def bench(program: str, *arguments: str) -> list[dict[str, float | str]]:
    done = subprocess.run(
        [program, "bench", *arguments, "-o", "json"], stdout=subprocess.PIPE, text=True, check=True)
    return [json.loads(line) for line in done.stdout.splitlines()]


def duration(seconds: float) -> str:
    return f"{max(1, round(1000 * seconds))}ms"


def machine_rows(options: argparse.Namespace) -> Rows:
    etcd = Etcd(options)
    etcd.prepare()
    processor = re.findall(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    ours = subprocess.run([options.program, "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
    return [[f"{len(os.sched_getaffinity(0))} of {processor[0] if processor else os.uname().machine}", f"{memory:.0f} GiB",
             f"{os.getloadavg()[0]:.1f}", ours, etcd.version(), f"{options.scale:g}"]]


def compare_peers(options: argparse.Namespace) -> None:
    """It prints and writes its tables itself."""
    scale = options.scale
    cases = f"write:1,follower:1,write:64,read:64,lock:30,renew:30,txn:30,list:30,pages:30,watch:900,idle:{max(1, round(5000 * scale))}"
    subprocess.run([
        ROOT / "tools/benchmarks/run", "peers", f"--program={options.program}", f"--build={options.build}", f"--etcd={options.etcd}",
        f"--cases={cases}", f"--rounds={max(1, round(3 * scale))}", f"--seconds={max(0.2, scale)}", f"--warmup={0.3 * scale}",
        f"--listed={max(1, round(30_000 * scale))}", *(["--docs"] if options.docs else [])], check=True)


def type_row(program: str, name: str, seconds: float) -> list[str]:
    [figures] = bench(program, "type", name, "--local", "3", "--time", duration(seconds), "--warmup", duration(seconds / 4))
    return [f"`{name}`", WRITES[name], f"{float(figures['rate']):,.0f}", f"{float(figures['p50_us']) / 1000:.1f}"]


def embedded_rows(program: str, seconds: float) -> Rows:
    return [[who, f"{float(figures['rate']):,.0f}", f"{float(figures['p50_us']):,.1f}", f"{float(figures['p99_us']):,.1f}"]
            for who, figures in zip(("the leader", "the replica itself"), bench(program, "embedded", "--time", duration(seconds)))]


def fail_over_rows(program: str, trials: int) -> Rows:
    columns = ("min_ms", "median_ms", "p90_ms", "max_ms")
    return [
        [f"SIG{figures['signal']}", str(trials), *(f"{float(figures[c]):.0f} ms" for c in columns)]
        for signal in ("TERM", "KILL", "STOP")
        for figures in bench(program, "failover", "--signal", signal, "--trials", str(trials))]


def snapshot_row(program: str, members: int, scale: float) -> list[str]:
    """A short run needs small segments, or it would see no snapshot."""
    keys = max(1, round(250_000 * scale))
    [figures] = bench(program, "snapshot", f"--local={members}", f"--keys={keys}", "--size=256", f"--time={duration(max(3, 25 * scale))}",
                      *(["--warmup=0s", "--server-flag=--segment-size=1MiB"] if scale < 1 else []))
    columns = ("p99_us", "snapshot_p99_us", "max_us", "snapshot_max_us")
    return [f"{keys:,} keys of 256 bytes", str(members), *(f"{float(figures[c]) / 1000:.1f} ms" for c in columns)]


def steps_of(options: argparse.Namespace) -> dict[str, Callable[[], None]]:
    program, scale = options.program, options.scale
    seconds = max(0.2, options.seconds * scale)

    def table(name: str, header: list[str], measure: Callable[[], Rows]) -> tuple[str, Callable[[], None]]:
        def step() -> None:
            rows = measure()
            print(*as_markdown(header, rows), "", sep="\n", flush=True)
            if options.docs:
                write_table("operate/performance.md", name, header, rows)

        return name, step

    return dict([
        table("machine", ["cores", "memory", "load average before", "Atomix", "etcd", "`--scale`"], lambda: machine_rows(options)),
        ("peers", lambda: compare_peers(options)),
        table("resource types", ["type", "what", "a second", "p50 ms"], lambda: [type_row(program, name, seconds) for name in WRITES]),
        table("embedded", ["answered by", "a second", "p50 µs", "p99 µs"], lambda: embedded_rows(program, seconds)),
        table("snapshots", ["state", "members", "p99 between snapshots", "p99 during them", "longest write between", "longest during"],
              lambda: [snapshot_row(program, members, scale) for members in (3, 1)]),
        table("snapshot memory", snapshot_memory.HEADER, lambda: snapshot_memory.rows(program, scale)),
        table("transfer", transfer_times.HEADER, lambda: transfer_times.rows(program, scale)),
        table("restart", restart_times.HEADER, lambda: restart_times.rows(program, scale)),
        table("fail-over", ["signal", "trials", "min", "median", "p90", "max"],
              lambda: fail_over_rows(program, max(1, round(options.trials * scale)))),
    ])


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/benchmarks/run tables", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=lambda path: str(Path(path).resolve()), default=str(ROOT / "build/release"), help="as for tools/benchmarks/run peers")
    parser.add_argument("--program", help="default: tools/atomix of --build")
    parser.add_argument("--etcd", default="etcd", help="the program of etcd 3.5")
    parser.add_argument("--seconds", type=float, default=1.5, help="for each type")
    parser.add_argument("--trials", type=int, default=11, help="of the fail-over, for each signal")
    parser.add_argument("--scale", type=float, default=1, help="multiplies times and sizes")
    parser.add_argument("--docs", action="store_true", help="write the tables into docs/operate/performance.md")
    parser.add_argument("--only", metavar="STEP", help="machine, peers, resource types, embedded, snapshots, snapshot memory, transfer, restart or fail-over")
    options = parser.parse_args()
    options.program = options.program or os.path.join(options.build, "tools/atomix")
    if not Path(options.program).exists():
        sys.exit(f"bench_tables: no program {options.program}: build first")
    steps = steps_of(options)
    if options.only not in (None, *steps) or options.scale <= 0:
        parser.error(f"--scale must be positive, and --only one of: {', '.join(steps)}")
    failures = []
    for name in [options.only] if options.only else steps:
        try:
            steps[name]()
        except Missing as reason:
            sys.exit(f"bench_tables: {reason}")
        except (Failed, subprocess.CalledProcessError) as error:
            failures.append(f"bench_tables: {error}\nRepeat that step with --only '{name}'.\n")
    sys.stderr.writelines(failures)
    return 1 if failures else 0


if __name__ == "__main__":
    exit_on_signals("bench_tables")
    sys.exit(main())
