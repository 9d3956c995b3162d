# SPDX-License-Identifier: Apache-2.0
"""Measures the time and memory of `atomix check` on valid histories of list-append, in EDN.

Ten clients overlap. A transaction has one to four steps on ten keys, and a key is retired after 32 appends, as in Elle's tests.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Iterator

from doc_tables import as_markdown

ROOT = Path(__file__).resolve().parents[2]
CLIENTS, KEYS_IN_USE, APPENDS_PER_KEY = 10, 10, 32
TRIALS = 3


def events(transactions: int) -> Iterator[str]:
    """Each transaction takes effect when it is called, and returns later."""
    chance = random.Random(1)
    keys = list(range(KEYS_IN_USE))
    lengths = [0] * KEYS_IN_USE
    lists = [" ".join(map(str, range(length))) for length in range(APPENDS_PER_KEY + 1)]
    returns: dict[int, str] = {}
    for number in range(transactions):
        process = chance.randrange(CLIENTS)
        yield returns.pop(process, "")
        asked, told = [], []
        for slot in chance.choices(range(KEYS_IN_USE), k=chance.randint(1, 4)):
            is_read = chance.random() < 0.5
            if not is_read and lengths[slot] == APPENDS_PER_KEY:
                keys[slot], lengths[slot] = keys[slot] + KEYS_IN_USE, 0
            asked.append(f"[:r {keys[slot]} nil]" if is_read else f"[:append {keys[slot]} {lengths[slot]}]")
            told.append(f"[:r {keys[slot]} [{lists[lengths[slot]]}]]" if is_read else asked[-1])
            lengths[slot] += not is_read
        yield f"{{:type :invoke, :f :txn, :value [{' '.join(asked)}], :process {process}, :time {number * 1000}}}\n"
        returns[process] = f"{{:type :ok, :f :txn, :value [{' '.join(told)}], :process {process}}}\n"
    yield from returns.values()


def measure(program: str, file: str) -> tuple[float, int]:
    """Returns the seconds of processor time, and the most bytes of memory."""
    with subprocess.Popen([program, "check", file, "--model", "list-append", "-o", "json"], stdout=subprocess.PIPE) as check:
        output = check.stdout.read() if check.stdout else b""
        _, status, used = os.wait4(check.pid, 0)
        check.returncode = os.waitstatus_to_exitcode(status)
    if check.returncode != 0 or json.loads(output)["strongest_levels"] != ["strict-serializable"]:
        sys.exit(f"bench_checker: the history was not found valid: {output.decode()}")
    return used.ru_utime + used.ru_stime, used.ru_maxrss * 1024


def row(program: str, transactions: int) -> list[str]:
    print(f"{transactions:,} transactions ...", file=sys.stderr)
    with tempfile.NamedTemporaryFile("w", suffix=".edn") as file:
        file.writelines(events(transactions))
        file.flush()
        seconds, memory = min(measure(program, file.name) for _ in range(TRIALS))
        size = os.path.getsize(file.name)
    return [f"{transactions:,}", f"{size / 1e6:,.0f} MB", f"{seconds:.2f} s", f"{round(transactions / seconds, -3):,.0f}", f"{memory / 1e6:,.0f} MB"]


def main() -> None:
    parser = argparse.ArgumentParser(prog="tools/benchmarks/run checker", description=__doc__)
    parser.add_argument("transactions", type=int, nargs="*", default=[100_000, 1_000_000], help="sizes of the histories")
    parser.add_argument("--binary", default=str(ROOT / "build/release/tools/atomix"), help="the program to measure")
    options = parser.parse_args()
    if not os.access(options.binary, os.X_OK):
        parser.error(f"{options.binary} is no program: build it, or name another with --binary")
    rows = [row(options.binary, size) for size in options.transactions]
    print("\n".join(as_markdown(["transactions", "file", "time", "a second", "memory"], rows)))


if __name__ == "__main__":
    main()
