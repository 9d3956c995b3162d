# SPDX-License-Identifier: Apache-2.0
"""Clients and operators that reach one follower, and no other member."""

import json
import os
import signal
import unittest

from cluster import wait_until
from linked_cluster import RELAYED_CLIENT, LinkedCluster
from raw_client import CLIENT_HELLO, REFUSAL, SERVER_HELLO, RawClient

HOLD = ("--", "sh", "-c", "echo held; cat")
RELAY_REQUEST = 23


class Relays(unittest.TestCase):
    def start(self, mode=None):
        cluster = LinkedCluster(self.addCleanup, mode)
        cluster.let_lead("n1")
        if mode:
            cluster.output("access", "allow", "root", "own", "--all")
            cluster.output("access", "allow", "bob", "write", "app/")
        cluster.leave_only("n3")
        return cluster

    def test_an_operator_can_use_the_verbs(self):
        cluster = self.start("require")
        backup = os.path.join(cluster.directory, "backup")
        done = cluster.call("status")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("n1 cannot be reached from here, and has answered through another member", done.stderr)
        for verb in (("value", "set", "x", "y"), ("member", "list"), ("session", "list"), ("resource", "list"), ("top",),
                     ("quota", "set", "1GiB"), ("upgrade", "finish"), ("snapshot", "take"), ("snapshot", "save", backup),
                     ("access", "list"), ("leader", "transfer", "n2"), ("member", "remove", "n1")):
            cluster.output(*verb)
        self.assertEqual(cluster.output("value", "get", "x"), "y\n")

    def test_a_lock_outlasts_changes_of_the_leader(self):
        cluster = self.start()
        holder = cluster.process("lock", "run", "l", *HOLD)
        holder.line_with("held")
        self.assertEqual(cluster.metrics("n3")['atomix_queue_limit{queue="relayed_clients"}'], 8192)
        for name in ("n2", "n3", "n1"):
            cluster.let_lead(name)
        cluster.kill("n1", signal.SIGSTOP)
        self.assertEqual(cluster.call("lock", "run", "l", "--wait", "7s", "--timeout", "20s", "--", "true").returncode, 1)
        holder.close_input()
        self.assertEqual(holder.wait(), 0, holder.seen)

    def test_a_command_goes_on_when_the_leader_behind_the_relay_freezes(self):
        class PatientThird(LinkedCluster):
            def command(self, name):
                return [*super().command(name), "--heartbeat=80ms", f"--election-timeout={1000 if name == 'n3' else 400}ms"]

        cluster = PatientThird(self.addCleanup, "require")
        cluster.let_lead("n1")
        cluster.leave_only("n3")
        holder = cluster.process("lock", "run", "l", "--session-timeout", "3s", *HOLD)
        holder.line_with("held")
        cluster.kill("n1", signal.SIGSTOP)
        self.assertEqual(cluster.call("lock", "run", "l", "--wait", "3s", "--timeout", "20s", "--", "true").returncode, 1)
        holder.close_input()
        self.assertEqual(holder.wait(), 0, holder.seen)

    def test_a_client_has_its_own_rights(self):
        cluster = self.start("require")
        cluster.output("value", "set", "app/x", "y", by="bob")
        for verb in (("value", "set", "other", "y"), ("leader", "transfer", "n2"), ("access", "allow", "bob", "own", "--all")):
            done = cluster.call(*verb, by="bob")
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn("permission denied: 'bob'", done.stderr)
        holder = cluster.process("lock", "run", "app/l", *HOLD, by="bob")
        holder.line_with("held")
        self.assertIn("bob", str(json.loads(cluster.output("session", "list", "-o", "json"))))
        cluster.authority.revoke("bob")
        self.assertNotEqual(holder.wait(), 0)

    def test_a_client_without_a_name_gets_none_from_the_relay(self):
        cluster = self.start("require")
        cluster.mode = "allow"
        cluster.restart("n3")
        wait_until(lambda: cluster.call("value", "get", "x").returncode < 2, "n3 relays again")
        nameless = RawClient(cluster.inner["n3"])
        self.addCleanup(nameless.close)
        nameless.send(RELAY_REQUEST, {1: b"n1"})
        nameless.send(CLIENT_HELLO, {})
        self.assertIn(b"n1 takes only clients with TLS", nameless.receive(REFUSAL))

    def raw(self, cluster, name, by):
        client = RawClient(cluster.inner[name], cluster.authority.context(by))
        self.addCleanup(client.close)
        return client

    def test_only_a_member_may_say_whom_it_relays(self):
        cluster = self.start("require")
        forger = self.raw(cluster, "n1", "bob")
        forger.send(RELAYED_CLIENT, {1: b"root"})
        self.assertIn(b"only a member may relay", forger.receive(REFUSAL))
        for kind, fields in ((RELAYED_CLIENT, {1: b"root"}), (RELAY_REQUEST, {1: b"n2"})):
            relayed = self.raw(cluster, "n3", "bob")
            relayed.send(RELAY_REQUEST, {1: b"n1"})
            relayed.send(kind, fields)
            self.assertIn(b"malformed", relayed.receive(REFUSAL))
        honest = self.raw(cluster, "n3", "bob")
        honest.send(RELAY_REQUEST, {1: b"n1"})
        honest.send(CLIENT_HELLO, {})
        self.assertIn(b"n1", honest.receive(SERVER_HELLO))

    def test_without_a_leader_status_names_the_voters(self):
        cluster = self.start()
        cluster.kill("n1")
        cluster.kill("n2", signal.SIGKILL)
        wait_until(lambda: "they are: n1 (no answer), n2 (no answer), n3." in cluster.call("status").stderr, "the voters")


if __name__ == "__main__":
    unittest.main()
