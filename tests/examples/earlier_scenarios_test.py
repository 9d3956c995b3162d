# SPDX-License-Identifier: Apache-2.0
"""A failing scenario of guests that the newest promised commit has stored fails in the same way with today's simulator.

That commit's program finds and stores the failures of its own example systems. Today's program replays them in the same directory.
The first run builds that program. ATOMIX_SIM names today's, and ATOMIX_SOURCE the sources.
"""

import os
import re
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from earlier_examples import PROMISED, exit_unless_there_is_history, write_files
from release_builds import build_release

RELEASE = PROMISED[-1]
INVALID = 1
# Files of examples/systems. Between them they have power cuts on both kinds of disk, crashes in file calls, and faults of the network.
SYSTEMS = ("postgres/serializable_control", "etcd/etcd_control", "redis/sentinel", "leveldb_posix", "lmdb_control", "rocksdb_control",
           "sqlite_journal_control", "sqlite_wal_control")
SHRINK_TRIES = 5  # enough for a file that differs from the seed's scenario


def simulate(program, system, *flags):
    """The exit code, the check that was violated, and the output."""
    done = subprocess.run([program, "sim", "--system", system.name, *map(str, flags)], cwd=system.parent, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", timeout=900, check=False)
    violated = re.search(r'^"(.*)" is violated', done.stdout, re.M)
    return done.returncode, violated and violated[1], done.stdout[-3000:]


class EarlierScenarios(unittest.TestCase):
    def record_and_replay(self, earlier, name):
        with tempfile.TemporaryDirectory(prefix="atomix-test-") as folder:
            write_files(RELEASE, Path(folder), "examples/systems")
            system = Path(folder, "examples/systems", f"{name}.toml")
            code, _, output = simulate(earlier, system, "--seeds", "1..100", "--shrink", "--shrink-tries", SHRINK_TRIES)
            self.assertEqual(code, INVALID, f"{RELEASE} finds no failure:\n{output}")
            (scenario,) = system.parent.glob("*_seed_*.json")
            then, now = (simulate(program, system, "--replay", scenario.name) for program in (earlier, os.environ["ATOMIX_SIM"]))
        self.assertEqual(then[0], INVALID, f"{RELEASE} does not replay its own file:\n{then[2]}")
        self.assertEqual(now[:2], then[:2], f"\n{RELEASE}:\n{then[2]}\ntoday:\n{now[2]}")
        self.assertIsNotNone(now[1], now[2])
        print(f'{name}: {scenario.name} violates "{now[1]}", as with {RELEASE}', flush=True)

    def test_each_stored_failure_keeps_its_verdict(self):
        earlier = build_release(RELEASE, "atomix-sim")
        with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
            replays = {name: pool.submit(self.record_and_replay, earlier, name) for name in SYSTEMS}
        for name, replay in replays.items():
            with self.subTest(name):
                replay.result()


if __name__ == "__main__":
    exit_unless_there_is_history()
    unittest.main()
