# SPDX-License-Identifier: Apache-2.0
"""tools/benchmarks/run peers: every kind of work, briefly, with our own client, on our port and on etcd."""

import json
import os
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "dev"))
from scratch_project import output_of, run_script, scratch_project  # noqa: E402

SYSTEMS = ("atomix", "atomix-etcd", "etcd")
CASES = "write:1,follower:1,read:2,lock:3,renew:3,txn:3,list:2,pages:2,watch:6,idle:5"
BUILD = Path(os.environ["ATOMIX_PROGRAM"]).parents[1]  # the generator stays there: Go takes half a minute


class ComparePeers(unittest.TestCase):
    def test_one_round(self):
        folder = scratch_project(self, (), {})
        # A virtual disk can stall for 0.2 s, and each load must finish an operation.
        said = output_of("benchmarks/run", "peers", "--systems", ",".join(SYSTEMS), "--cases", CASES, "--rounds=1", "--seconds=0.4",
                         "--warmup=0.01", "--keys=10", "--listed=600", "--connections=1", "--build", BUILD,
                         "--program", os.environ["ATOMIX_PROGRAM"], "--data", folder / "data", "--json", folder / "results")
        results = [json.loads(line) for line in (folder / "results").read_text(encoding="utf-8").splitlines()]
        ops = [case.split(":")[0] for case in CASES.split(",")]
        self.assertEqual([(result["system"], result["op"]) for result in results],
                         [(system, op) for system in SYSTEMS for op in ops if (system, op) != ("atomix", "follower")])
        self.assertRegex(said, r"\| writes through a follower, 1 in flight \| atomix-etcd \| .* \| \*\*[\d.]+\*\* \|")
        for result in results:
            self.assertEqual((result["errors"], result["ops"] > 0), (0, result["op"] != "idle"), result)
            self.assertGreater(result["server_memory_bytes"], 0, result)
        self.assertRegex(said, r"\| one lock, 3 contenders \| atomix \| .* \| \*\*[\d.]+\*\* \|")
        self.assertRegex(said, r"\| the floor: .* \| [1-9][\d,]* \|")
        self.assertRegex(said, r"\| a hand-over of the lock, etcd \| [\d,]+ \| [\d.]+ \|")
        self.assertEqual(os.listdir(folder / "data"), [])

    def test_the_page_is_not_written_without_etcd(self):
        done = run_script("benchmarks/run", "peers", "--docs", "--systems=etcd", "--etcd=no-such-program")
        self.assertEqual(done.returncode, 1)
        self.assertIn("--docs needs etcd: no program no-such-program", done.stderr)


if __name__ == "__main__":
    unittest.main()
