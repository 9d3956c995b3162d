# SPDX-License-Identifier: Apache-2.0
"""tools/dev/sim_coverage on this project. tests/style/sim_coverage_test.py runs it on a tiny one."""

import unittest

from scratch_project import output_of


class ThisProject(unittest.TestCase):
    def test_random_runs_reach_each_layer(self):
        said = output_of("dev/sim_coverage", "--seeds=1..2")
        for folder in ("raft/core", "net", "resources/host", "actors/node", "server/etcd"):
            self.assertRegex(said, rf"\n{folder} +\d+ +[1-9]\d* +[\d.]+ %")


if __name__ == "__main__":
    unittest.main()
