# SPDX-License-Identifier: Apache-2.0
"""Runs each C++ example of the documents against real servers: once as shown, and once while all its calls fail.

Named by the environment: ATOMIX_PROGRAM, and ATOMIX_EXAMPLES, the program made from the examples.
"""

import itertools
import os
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tools"))

from cluster import PATIENCE, Cluster  # noqa: E402
from write_examples import blocks, client_blocks  # noqa: E402


class Examples(unittest.TestCase):
    def results(self, block, cluster, client):
        """The status of each call that the example keeps, by the name of its variable."""
        done = subprocess.run([os.environ["ATOMIX_EXAMPLES"], block.name, cluster.servers, client],
                              capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return dict(line.split(": ", 1) for line in done.stdout.splitlines())

    def test_each_example_runs(self):
        examples = client_blocks()[1:]  # each of them begins with the first
        self.assertGreater(len(examples), 10)
        # A cluster for each document, because two of them may use one name for different types.
        for _, of_document in itertools.groupby(examples, lambda block: block.document):
            with Cluster() as cluster:
                for block in of_document:
                    with self.subTest(block.name, client="open"):
                        results = self.results(block, cluster, "open")
                        self.assertEqual(set(results.values()), {"OK"}, results)
                    with self.subTest(block.name, client="closed"):
                        results = self.results(block, cluster, "closed")
                        self.assertNotIn("client", results)
                        self.assertNotIn("OK", results.values(), results)

    def test_no_result_is_used_before_it_is_checked(self):
        # Also in listeners that no run calls, such as those of an outage.
        for block in blocks():
            with self.subTest(block.name):
                self.assertNotRegex(block.code, r"\.get\(\)\s*->|\.value\(\)|[(=:,]\s*\*\w[^;{]*\.get\(\)",
                                    "this ends the program if the call fails: name the result, and test ok()")


if __name__ == "__main__":
    unittest.main()
