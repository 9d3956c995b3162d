# SPDX-License-Identifier: Apache-2.0
"""Writes scenario files of one release into this folder, with that release's own program. See README.md.

Usage: ATOMIX_PROGRAM=PROGRAM python3 -B make_scenarios.py COMMIT
"""

import shutil
import sys
import tempfile
from pathlib import Path

from make import HERE, call

EXAMPLES = HERE.parents[2] / "examples"
# The program writes a file only for a run that fails, so each run has a bug.
CLUSTER = ("--bug", "retry-applied-twice", "--nodes", 3, "--clients", 1, "--stop-at-first", "--shrink-tries", 0)
RUNS = {
    "cluster": (*CLUSTER, "--time", "5s"),
    "plan": (*CLUSTER, "--plan", EXAMPLES / "plans/power_cut.toml"),
    "guest": ("--system", EXAMPLES / "systems/sqlite_wal_control.toml", "--time", "1s", "--shrink-tries", 1),
}


def main(target: Path) -> None:
    target.mkdir()
    for name, flags in RUNS.items():
        with tempfile.TemporaryDirectory() as out:
            done = call("sim", *flags, "--seeds", "1..200", "--shrink", "--out", out, timeout=None)
            assert done.returncode == 1, f"{name}: no run has failed: {done.stdout}{done.stderr}"
            (written,) = Path(out).glob("*.json")
            shutil.copy(written, target / f"{name}.json")


if __name__ == "__main__":
    main(HERE / sys.argv[1] / "scenarios")
