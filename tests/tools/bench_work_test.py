# SPDX-License-Identifier: Apache-2.0
"""`atomix bench work` against a user's cluster: it leaves nothing there, and refuses what it cannot measure."""

import signal
import unittest
from pathlib import Path

from cluster import Cluster, wait_until

SMALL = ("--clients", 2, "--outstanding", 2, "--warmup", "0s")


class Work(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(1))

    def has_store(self):
        return "bench-work/" in self.cluster.output("resource", "list")

    def test_an_interrupted_run_removes_its_store(self):
        for kind, number in (("txn", signal.SIGINT), ("list", signal.SIGTERM)):
            with self.cluster.process("bench", "work", kind, *SMALL, "--keys", 200, "--time", "10m") as run:
                wait_until(self.has_store, "the store of the run")
                run.signal(number)
                self.assertEqual(run.wait(), 1)
            self.assertFalse(self.has_store())

    def test_large_values_are_written_in_small_batches(self):
        self.cluster.output("bench", "work", "pages", *SMALL, "--size", "64KiB", "--keys", 100, "--time", "100ms")

    def test_a_run_that_is_too_short_says_so(self):
        done = self.cluster.call("bench", "write", *SMALL, "--size", "3MiB", "--keys", 1, "--time", "1ms")
        self.assertEqual(done.returncode, 1)
        self.assertIn("give a longer --time", done.stderr)

    def test_local_servers_leave_the_files_of_a_real_member_alone(self):
        parent = Path(self.cluster.directory)
        identity = (parent / "n1/identity").read_bytes()
        self.cluster.output("bench", "write", *SMALL, "--keys", 1, "--time", "500ms", "--local", 1, "--dir", parent)
        self.assertEqual((parent / "n1/identity").read_bytes(), identity)
        self.assertEqual([left.name for left in parent.glob("atomix-local-*/*")], ["n1.log"])

    def test_wrong_arguments(self):
        for wrong in (("lock", "--clients", 1, "--outstanding", 2), ("renew", "--pids", 99_999_999)):
            self.assertEqual(self.cluster.call("bench", "work", *wrong).returncode, 2)


if __name__ == "__main__":
    unittest.main()
