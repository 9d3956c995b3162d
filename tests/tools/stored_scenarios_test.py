# SPDX-License-Identifier: Apache-2.0
"""Scenario files that releases have written replay with their faults and calls, under today's rules. See releases/README.md."""

import json
import os
import re
import tempfile
import unittest
from pathlib import Path

from cluster import call

HERE = Path(__file__).resolve().parent
SQLITE = HERE.parents[1] / "examples/systems/sqlite_wal.toml"
# The files of 0.13.0 have the second name that these faults had.
RENAMED = {"power-loss": "power-cut", "client-stalled": "stall", "failed-sync": "fail-sync"}


class Release50cddc0a(unittest.TestCase):
    def read(self, name):
        """Without the planted bug for which the release wrote the file."""
        return json.loads((HERE / f"releases/50cddc0a/scenarios/{name}.json").read_bytes()) | {"bug": ""}

    def replay(self, scenario, *flags):
        """The output of a valid run, with its trace."""
        file = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")), "scenario.json")
        file.write_text(json.dumps(scenario), encoding="utf-8")
        done = call("sim", *flags, "--replay", file, "--trace", timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr)
        self.assertRegex(done.stdout, r"(?m)^(seed \d+: )?valid$")
        self.assertTrue("written by version 0.13.0 or earlier" in done.stdout + done.stderr, "the replay names no version")
        return done.stdout

    def check_calls(self, scenario, key, said, *flags):
        """A run makes its last reads also without the file's calls."""
        without = self.replay(scenario | {key: []}, *flags)
        made, last_reads = (int(re.search(r"(\d+) calls(?::| \()", output)[1]) for output in (said, without))
        self.assertGreater(made, last_reads)

    def check_cluster(self, scenario):
        """Returns the line of the summary with the faults that happened."""
        said = self.replay(scenario)
        planned = re.findall(r"(?m)^([\d.]+)s for ([\d.]+)s  (\S+)", said)
        self.assertEqual(len(planned), len(scenario["faults"]))
        for (start, duration, kind), fault in zip(planned, scenario["faults"]):
            self.assertEqual(kind, RENAMED.get(fault["kind"], fault["kind"]))
            self.assertAlmostEqual(float(start), fault["start_ns"] / 1e9, delta=2e-6)
            self.assertAlmostEqual(float(duration), fault["duration_ns"] / 1e9, delta=2e-6)
        self.check_calls(scenario, "calls", said)
        return re.search(r"(?m)^  faults +(.*)", said)[1]

    def test_a_cluster_with_random_faults(self):
        self.assertNotEqual(self.check_cluster(self.read("cluster")), "none")

    def test_a_cluster_that_ran_without_repair(self):
        scenario = self.read("plan")
        self.assertEqual(scenario["scrub_ms"], 0)
        self.assertIn("3 power-cut", self.check_cluster(scenario))

    @unittest.skipIf(os.environ.get("ATOMIX_HAS_GUESTS") == "OFF", "this processor has no guests")
    def test_a_guest(self):
        """The file is that of an SQLite that does not sync. This one does."""
        scenario = self.read("guest")
        said = self.replay(scenario, "--system", SQLITE)
        self.assertEqual(said.count("db1 loses power"), len(scenario["faults"]))
        self.check_calls(scenario, "node_calls", said, "--system", SQLITE)


if __name__ == "__main__":
    unittest.main()
