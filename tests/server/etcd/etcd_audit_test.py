# SPDX-License-Identifier: Apache-2.0
"""What administrators change is logged once, with their principal, at either port."""

import json
import re
import signal
import unittest

from cluster import PROGRAM, Process, call, free_ports, wait_until
from etcd_cluster import EtcdCluster


class Audit(unittest.TestCase):
    def start(self, members, mode, *flags):
        self.cluster, self.seen = EtcdCluster(self.addCleanup, members, mode, flags), []

    def logs(self):
        return "".join(map(self.cluster.log, self.cluster.names))

    def trail(self):
        """The lines of all members, without numbers of entries and addresses. The address of a relayed client names its relay."""
        lines = re.findall(r"^\S+ info: ((?:an administrator|a client|the server|the request) .*)\.$", self.logs(), re.MULTILINE)
        return sorted(re.sub(r" at 127\.0\.0\.1:\d+( via n\d)?| \(entry \d+\)", "", line) for line in lines)

    def expect(self, *lines):
        """Only these lines have been added."""
        self.seen = sorted([*self.seen, *lines])
        wait_until(lambda: len(self.trail()) >= len(self.seen), f"the log has {lines}")
        self.assertEqual(self.trail(), self.seen)

    def twice(self, *arguments, by="root"):
        """The second call changes nothing."""
        self.cluster.output(*arguments, by=by)
        self.cluster.call(*arguments, by=by)

    def test_rules_passwords_and_resources(self):
        self.start(3, "require")
        cluster, root = self.cluster, "an administrator (root) has "
        self.twice("access", "allow", "root", "own", "--all")
        self.twice("access", "allow", "bob", "own", "bob/")
        self.expect(root + "set the rule of 'root' for the prefix '' to own", root + "set the rule of 'bob' for the prefix 'bob/' to own")
        call("access", "password", "set", "bob", input="open sesame", env=cluster.env("root"))
        self.twice("access", "password", "remove", "bob")
        self.expect(root + "set the password of 'bob'", root + "removed the password of 'bob'")
        self.assertNotIn("sesame", self.logs())

        for name in ("bob/v", "other"):
            cluster.output("value", "set", name, "x")
        cluster.output("store", "configure", "bob/s", "--quota=1MiB", by="bob")
        self.twice("resource", "delete", "bob/v", by="bob")
        self.expect("a client (bob) has set limits of the store 'bob/s': quota_bytes=1048576", "a client (bob) has deleted 'bob/v' of type 'value'")

        for refused in (("access", "clear"), ("quota", "set", "1GiB"), ("resource", "delete", "other")):
            self.assertNotEqual(cluster.call(*refused, by="bob").returncode, 0)
        self.assertIn("last administrator", cluster.call("access", "revoke", "root", "").stderr)
        self.twice("access", "revoke", "bob", "bob/")
        self.twice("access", "clear")
        self.expect(root + "revoked the rule of 'bob' for the prefix 'bob/'", root + "removed all access rules")

        for name in cluster.names:
            cluster.kill(name)
        for name in cluster.names:
            cluster.start(name)
        cluster.output("resource", "delete", "other")
        self.expect("a client (root) has deleted 'other' of type 'value'")

    def test_members_quotas_goals_and_sessions(self):
        self.start(3, "require")
        cluster, root = self.cluster, "an administrator (root) asks to "
        self.twice("quota", "set", "1GiB")
        self.expect(root + "set the quota to 1073741824 bytes")
        self.enterContext(Process(PROGRAM, "server", "--id=n4", f"--address=127.0.0.1:{free_ports(1)[0]}", "--join", cluster.servers,
                                  "--data", cluster.directory + "/n4", *cluster.authority.flags("n4")))
        self.expect("the server 'n4' joins the cluster")
        self.twice("member", "set", "n4", "passive")
        self.twice("member", "remove", "n4")
        self.twice("balance", "set", "3", "1")
        self.expect(root + "make the member 'n4' passive", root + "remove the member 'n4'", root + "set the goal of balancing to 3 active and 1 passive")

        holder = cluster.process("lock", "acquire", "l", "--label=idle", "--session-timeout=1h", by="bob")
        [number] = wait_until(lambda: [each["session"] for each in json.loads(cluster.output("session", "list", "-o", "json")) if each["label"] == "idle"], "a session")
        holder.signal(signal.SIGSTOP)  # so that its session is still there for the second call
        self.twice("session", "close", number)
        self.expect(f"an administrator (root) has closed session {number} of 'idle' (bob)")

    def test_etcds_port_names_its_caller(self):
        self.start(3, "require", "--etcd-client-certs=optional")
        cluster = self.cluster
        call("access", "password", "set", "ann", input="secret", env=cluster.env("root"))
        nobody, leader = cluster.gateway(by=None), cluster.leader()
        token = wait_until(lambda: nobody.post("auth/authenticate", {"name": "ann", "password": "secret"})[1].get("token"), "a token")
        members = cluster.gateway().post("cluster/member/list")[1]["members"]
        target = next(each for each in members if each["name"] != leader)
        self.assertEqual(nobody.post("maintenance/transfer-leadership", {"targetID": target["ID"]}, {"Authorization": token})[0], 200)
        self.expect("an administrator (root) has set the password of 'ann'", f"an administrator (ann) asks to hand leadership over to '{target['name']}'")

    def test_names_stay_text_and_a_failure_is_logged_too(self):
        self.start(1, None)
        name = "a' of type 'b'.\n2026-01-01T00:00:00.000Z info: a client \x1b[2J\\x0a"
        self.cluster.output("value", "set", name, "x")
        self.cluster.output("resource", "delete", name)
        self.expect(r"a client has deleted 'a\x27 of type \x27b\x27.\x0a2026-01-01T00:00:00.000Z info: a client \x1b[2J\x5cx0a' of type 'value'")
        self.assertNotEqual(self.cluster.call("member", "remove", "n1").returncode, 0)
        self.assertRegex(self.logs(), r"asks to remove the member 'n1'\.\n.* the request to remove the member 'n1' has ended with an error: ")


if __name__ == "__main__":
    unittest.main()
