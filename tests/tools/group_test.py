# SPDX-License-Identifier: Apache-2.0
"""Service discovery with `atomix group`: processes register, are listed and watched, and come back after an outage."""

import json
import unittest

from cluster import Cluster, wait_until


class Groups(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster())

    def members(self):
        done = self.cluster.call("group", "members", "web", "-o", "json")
        return {m["member"]: m["data"] for m in json.loads(done.stdout)} if done.returncode == 0 else None

    def join(self, member, data):
        one = self.cluster.process("group", "join", "web", "--member", member, "--data", data, "--", "sleep", "100")
        self.addCleanup(one.end)
        wait_until(lambda: member in (self.members() or {}), f"{member} has joined")
        return one

    def test_members_are_listed_and_watched(self):
        watch = self.enterContext(self.cluster.process("group", "watch", "web", "--count", "4", "-o", "json"))
        watch.line_with("watching")
        one = self.join("a", "host-1:80")
        self.join("b", "host-2:80")
        self.assertEqual(self.members(), {"a": "host-1:80", "b": "host-2:80"})
        one.signal(15)
        self.assertEqual(one.wait(), 128 + 15)
        self.assertEqual(self.members(), {"b": "host-2:80"})
        changes = [json.loads(watch.line_with('"index"')) for _ in range(4)]
        self.assertEqual([(c["change"], c["member"]) for c in changes],
                         [("joined", "a"), ("leader", "a"), ("joined", "b"), ("left", "a")])

    def test_a_member_outlives_its_leader_and_an_outage(self):
        self.join("a", "host-1:80")
        leader = self.cluster.leader()
        self.cluster.kill(leader)
        wait_until(lambda: self.members() == {"a": "host-1:80"}, "the member after a fail-over")
        self.cluster.start(leader)
        # So long that the client gives its session up.
        for name in self.cluster.names:
            self.cluster.kill(name)
        watch = self.enterContext(self.cluster.process("group", "watch", "web", "--count", "1"))
        watch.wait()  # it ends with an error once nobody has answered for its timeout
        for name in self.cluster.names:
            self.cluster.start(name)
        wait_until(lambda: self.members() == {"a": "host-1:80"}, "the member after an outage")

    def test_wrong_use_is_explained(self):
        self.join("a", "host-1:80")
        taken = self.cluster.call("group", "join", "web", "--member", "a", "--", "true")
        self.assertEqual(taken.returncode, 1)
        self.assertIn("has a member 'a'", taken.stderr)
        self.assertEqual(self.cluster.call("map", "size", "web").returncode, 1)
        missing = self.cluster.call("group", "send", "web", "news", "x", "--to", "z")
        self.assertEqual((missing.returncode, "no such member" in missing.stderr), (3, True))


if __name__ == "__main__":
    unittest.main()
