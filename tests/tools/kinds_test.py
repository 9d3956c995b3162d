# SPDX-License-Identifier: Apache-2.0
"""Passive members and reserves, reads at them, and members in memory."""

import json
import signal
import unittest

from cluster import PROGRAM, Cluster, call, wait_until


class InMemory(Cluster):
    def command(self, name):
        first = [] if name in self.processes else ["--new-cluster"]
        return [PROGRAM, "server", "--id", name, "--cluster", self.members, "--storage", "memory", *first]


def kinds(cluster):
    return {m["name"]: m["kind"] for m in json.loads(cluster.call("member", "list", "-o", "json").stdout or "[]")}


def await_health(cluster):
    wait_until(lambda: cluster.call("status").returncode == 0, "a healthy cluster")


class Kinds(unittest.TestCase):
    def test_a_passive_member_answers_without_a_leader_and_a_reserve_does_not(self):
        cluster = self.enterContext(Cluster())

        def read(name, level):
            return cluster.call("value", "get", "v", "--consistency", level, "--timeout", "3s",
                                "--read-from", f"127.0.0.1:{cluster.ports[name]}")

        rows = cluster.output("member", "list", "--no-header").splitlines()
        self.assertEqual([row.split("\t")[3:] for row in rows], 3 * [["active"]])
        for name, kind in (("n2", "passive"), ("n3", "reserve")):
            self.assertEqual(cluster.call("member", "set", name, kind).stderr, "")
        self.assertIn("last voter", cluster.call("member", "set", "n1", "passive").stderr)
        self.assertEqual(kinds(cluster), {"n1": "active", "n2": "passive", "n3": "reserve"})
        cluster.call("value", "set", "v", "hello")
        await_health(cluster)
        self.assertEqual([read(name, "atomic").stdout for name in cluster.names], 3 * ["hello\n"])
        cluster.kill("n1")
        self.assertEqual([read("n2", level).stdout for level in ("sequential", "local")], 2 * ["hello\n"])
        self.assertEqual([read("n2", "atomic").returncode, read("n3", "local").returncode], [3, 3])
        cluster.kill("n2")
        cluster.kill("n3")
        self.assertIn("n3 is a reserve", call("recover", "--data", f"{cluster.directory}/n3").stderr)

    def test_voters_that_stop_in_order_are_replaced_at_once(self):
        cluster = self.enterContext(Cluster(5, ["--quorum-hint", "3"]))
        wait_until(lambda: list(kinds(cluster).values()).count("reserve") == 2, "two reserves")
        for _ in range(2):
            leader = cluster.leader()
            cluster.kill(leader, signal.SIGTERM)
            self.assertEqual(cluster.processes[leader].wait(), 0)
            self.assertEqual(kinds(cluster)[leader], "reserve")
        self.assertIn("--quorum-hint", cluster.call("member", "set", leader, "passive").stderr)
        cluster.kill(cluster.leader())
        self.assertEqual(cluster.call("counter", "increment", "c").stdout, "1\n")

    def test_the_goal_is_the_clusters_and_not_one_members(self):
        cluster = self.enterContext(Cluster(3, ["--quorum-hint", "3"]))

        def goal():
            return list(json.loads(cluster.output("balance", "show", "-o", "json"))[0].values())

        await_health(cluster)
        cluster.kill("n1")
        cluster.flags = ["--quorum-hint", "1"]
        cluster.start("n1")
        wait_until(lambda: cluster.call("leader", "transfer", "n1").returncode == 0, "n1 leads")
        await_health(cluster)
        self.assertIn("disagree (n1: --quorum-hint 1", cluster.call("status").stderr)
        self.assertEqual((goal(), set(kinds(cluster).values())), ([3, 0, "options"], {"active"}))

        cluster.output("balance", "set", 2, 1)
        self.assertEqual(goal(), [2, 1, "command"])
        wait_until(lambda: sorted(kinds(cluster).values()) == ["active", "active", "passive"], "a passive member")
        self.assertIn("are ignored (n1: --quorum-hint 1", cluster.call("status").stderr)

        cluster.output("balance", "set", 5)
        wait_until(lambda: "2 of 5 voters are missing: only n1, n2, n3 vote" in cluster.call("status").stderr, "3 voters")
        self.assertEqual(cluster.call("status").returncode, 1)
        self.assertIn("needs voters", cluster.call("balance", "set", 0, 1).stderr)
        cluster.output("balance", "set", 0)
        cluster.output("member", "set", "n3", "passive")
        await_health(cluster)

    def test_members_in_memory_keep_the_data_through_restarts_in_turn(self):
        cluster = self.enterContext(InMemory())
        cluster.call("value", "set", "v", "hello")
        for name in cluster.names:
            await_health(cluster)
            cluster.kill(name)
            cluster.start(name)
        self.assertEqual(cluster.call("value", "get", "v").stdout, "hello\n")

    def test_options_that_contradict_each_other(self):
        for flags, words in (("", "needs --new-cluster"), ("--data d", "leave out --data"),
                             ("--new-cluster --backup-count 1", "needs --quorum-hint"),
                             ("--new-cluster --quorum-hint 3 --kind passive", "leave out --kind")):
            done = call("server", "--id", "n1", "--cluster", "n1=127.0.0.1:1", "--storage", "memory", *flags.split())
            self.assertEqual(done.returncode, 2)
            self.assertIn(words, done.stderr)


if __name__ == "__main__":
    unittest.main()
