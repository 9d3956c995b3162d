# SPDX-License-Identifier: Apache-2.0
"""Handing leadership over: on request, and when the leader stops."""

import json
import re
import signal
import unittest

from cluster import Cluster, wait_until


class Leadership(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())

    def term(self):
        return max(m["term"] for m in self.cluster.status() if m["term"])

    def others(self):
        return [name for name in self.cluster.names if name != self.cluster.leader()]

    def test_a_named_member_takes_over_in_the_next_term(self):
        for _ in range(3):
            term, successor = self.term(), self.others()[0]
            done = self.cluster.call("leader", "transfer", successor)
            self.assertEqual((done.stdout, done.stderr, done.returncode), (successor + "\n", "", 0))
            self.assertEqual((self.cluster.leader(), self.term()), (successor, term + 1))

    def test_without_a_name_the_cluster_chooses(self):
        others = self.others()
        done = self.cluster.call("leader", "transfer", "-o", "json")
        self.assertIn(json.loads(done.stdout)["leader"], others)

    def test_the_leader_itself_stays(self):
        leader, term = self.cluster.leader(), self.term()
        done = self.cluster.call("leader", "transfer", leader)
        self.assertEqual((done.stdout, done.returncode), (leader + "\n", 0))
        self.assertEqual(self.term(), term)

    def test_errors_say_why_nobody_took_over(self):
        done = self.cluster.call("leader", "transfer", "n9")
        self.assertEqual((done.stdout, done.returncode), ("", 1))
        self.assertIn("there is no member 'n9'; there are n1, n2, n3", done.stderr)
        gone = self.others()[0]
        self.cluster.kill(gone)
        self.addCleanup(self.cluster.start, gone)
        done = wait_until(lambda: self.refusal_of(gone), "the leader knows that it is gone")
        self.assertIn(f"{gone} cannot take over: it is not connected", done.stderr)

    def refusal_of(self, name):
        done = self.cluster.call("leader", "transfer", name)
        return done if "not connected" in done.stderr else None

    def test_calls_go_on_while_leadership_moves(self):
        writer = self.cluster.process("bench", "write", "--connect", self.cluster.servers, "--time", "2s", "-o", "json")
        self.addCleanup(writer.end)
        for _ in range(5):
            self.assertEqual(self.cluster.call("leader", "transfer").returncode, 0)
        figures = json.loads(writer.line_with('"errors"'))
        self.assertEqual(figures["errors"], 0)
        self.assertGreater(figures["ops"], 0)

    def test_a_leader_that_stops_hands_over(self):
        leader, term = self.cluster.leader(), self.term()
        self.cluster.kill(leader, signal.SIGTERM)
        self.assertEqual(self.cluster.processes[leader].wait(10), 0)
        self.addCleanup(self.cluster.start, leader)
        log = self.cluster.log(leader)
        self.assertRegex(log.rsplit("stopping", 1)[1], re.escape(f"term {term + 1}: leader is n"))


if __name__ == "__main__":
    unittest.main()
