# SPDX-License-Identifier: Apache-2.0
"""Measures the CPU time until `atomix sim` finds each of 18 deep bugs, with --search and without.

It also searches the correct twin of each program. Exits with 1 if the search misses a bug, or blames a twin.
"""

from __future__ import annotations

import argparse
import json
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from deep_bugs import CLUSTERS, NAMES, system_file
from doc_tables import as_markdown

ROOT = Path(__file__).resolve().parents[2]


def time_to_failure(build: Path, name: str, has_bug: bool, flags: list[str]) -> float | None:
    """Returns CPU seconds, or None if no run has failed."""
    with tempfile.TemporaryDirectory(prefix="atomix-bench-search-") as folder:
        Path(folder, "system.toml").write_text(system_file(build / "tests/sim/guest/deep_bugs", name, has_bug))
        command = [str(build / "tools/atomix-sim"), "sim", "--system", "system.toml", "--stop-at-first", "--shrink-tries", "0", "--json", "found.json"]
        done = subprocess.run([*command, *flags], cwd=folder, capture_output=True, text=True, check=False)
        groups = json.loads(Path(folder, "found.json").read_text())["groups"] if done.returncode in (0, 1) else []
        if (done.returncode != 0 and not groups) or any("BUG" not in group["title"] for group in groups):
            sys.exit(f"tools/benchmarks/run search: {name} has ended in an unexpected way:\n{done.stdout}{done.stderr}")
        return float(groups[0]["first"]["cpu_seconds"]) if groups else None


def summary(times: list[float | None]) -> str:
    found = [each for each in times if each is not None]
    if not found:
        return "not found"
    return f"{statistics.median(found):.1f} s" + ("" if len(found) == len(times) else f", in {len(found)} of {len(times)} trials")


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/benchmarks/run search", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"only these of: {', '.join(NAMES)}")
    parser.add_argument("--build", type=Path, default=ROOT / "build/release", help="default: build/release")
    parser.add_argument("--budget", default="10s", help="of each campaign; default: 10s")
    parser.add_argument("--cluster-budget", default="2m", help="the same for the bugs of clusters; default: 2m")
    parser.add_argument("--trials", type=int, default=3, help="campaigns with other seeds, whose median counts; default: 3")
    given = parser.parse_args()
    if unknown := set(given.names) - set(NAMES):
        parser.error(f"there is no program {', '.join(sorted(unknown))}")
    if given.trials < 1:
        parser.error("--trials must be at least 1")
    build = given.build.resolve()
    if not (build / "tests/sim/guest/deep_bugs").is_file():
        parser.error(f"build it first: cmake --build {build} --target atomix-sim deep_bugs")
    rows: list[list[str]] = []
    is_good = True
    for name in given.names or NAMES:
        budget = given.cluster_budget if name in CLUSTERS else given.budget
        trials = [["--budget", budget, "--seed", str(1 + trial * 1_000_000)] for trial in range(given.trials)]
        aimed = [time_to_failure(build, name, True, ["--search", *flags]) for flags in trials]
        blind = [time_to_failure(build, name, True, flags) for flags in trials]
        twin_passes = time_to_failure(build, name, False, ["--search", *trials[0]]) is None
        is_good &= twin_passes and any(each is not None for each in aimed)
        rows.append([name, summary(aimed), summary(blind), "passes" if twin_passes else "is blamed"])
        print(": ".join(rows[-1]), file=sys.stderr)
    print("\n".join(as_markdown(["bug", "with `--search`", "without", "its correct twin"], rows)))
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
