# SPDX-License-Identifier: Apache-2.0
"""Access rules on real servers."""

import json
import unittest
from pathlib import Path

from cluster import free_ports, wait_until
from raw_client import CLIENT_HELLO, REFUSAL, RESPONSES, SESSION_FLAGS, RawClient, encode
from secure_cluster import SecureCluster

ATTACH, COMMAND, QUERY, KEEP_ALIVE, CLOSE = 2, 3, 4, 5, 6  # fields of a Request
SESSION_GONE = 7  # field of a Response


class Access(unittest.TestCase):
    def start(self, members=1):
        self.cluster = SecureCluster(self.addCleanup, members)
        for rule in (("root", "own", "--all"), ("alice", "write", "app/"), ("bob", "read", "app/")):
            self.ok("root", "access", "allow", *rule)

    def ok(self, by, *command):
        done = self.cluster.call(*command, by=by)
        self.assertEqual((done.stderr, done.returncode), ("", 0), command)
        return done.stdout

    def refused(self, words, by, *command):
        done = self.cluster.call(*command, by=by)
        self.assertIn(words, done.stderr, command)
        self.assertNotIn("unknown whether", done.stderr)
        self.assertNotEqual(done.returncode, 0)

    def test_a_rule_opens_only_what_it_names(self):
        self.start()
        names, keys = ("app1", "app10"), ("/pg", "/pgadmin")
        for name, key in zip(names, keys):
            self.ok("root", "value", "set", name, "secret")
            self.ok("root", "store", "put", "s", key, "secret")

        def opened():
            reads = [("value", "get", name) for name in names] + [("store", "get", "s", key) for key in keys]
            return [read[-1] for read in reads if self.cluster.call(*read, by="bob").stdout == "secret\n"]

        for text in ("app1", "s:/pg"):
            self.ok("root", "access", "allow", "bob", "read", text)
        self.assertEqual(opened(), ["app1", "/pg"])
        self.refused("permission denied", "bob", "store", "list", "s", "/pg")
        for text in ("app1", "s:/pg"):
            self.cluster.output("access", "allow", "bob", "read", text, "--prefix")
        self.assertEqual(opened(), [*names, *keys])
        self.ok("root", "access", "allow", "bob", "read", "app1")
        self.ok("root", "snapshot", "take")
        self.cluster.restart("n1")
        self.assertIn("bob\tread\tapp1\texact\nbob\tread\ts:/pg\tprefix\n", self.ok("root", "access", "list", "--no-header"))
        self.assertEqual(opened(), ["app1", *keys])
        self.ok("root", "access", "revoke", "bob", "app1")
        self.assertEqual(opened(), [*keys])

    def session_holding(self, lock, by):
        self.cluster.process("lock", "run", lock, "--", "sh", "-c", "echo held; cat", by=by).line_with("held")
        return json.loads(self.ok("root", "lock", "state", lock, "-o", "json"))[0]["holder"]

    def test_an_empty_name_grants_nothing(self):
        self.start()
        before = self.ok("root", "access", "list")
        for resource in ([""], ["", "--prefix"], [], ["--prefix"], ["app/", "--all"]):
            done = self.cluster.call("access", "allow", "eve", "own", *resource)
            self.assertEqual((done.returncode, "--all" in done.stderr), (2, True), done.stderr)
        self.assertEqual(self.ok("root", "access", "list"), before)

    def test_nobody_is_locked_out(self):
        self.cluster = SecureCluster(self.addCleanup, 1, mode="allow")
        for by in (None, "root"):
            self.refused("need TLS", by, "access", "allow", "root", "own", "--all")
        self.cluster = SecureCluster(self.addCleanup, 1)
        self.refused("first rule", "root", "access", "allow", "alice", "own", "--all")
        self.ok("anybody", "value", "set", "v", "x")
        self.ok("root", "access", "allow", "root", "own", "--all")
        self.refused("has no access rule", "anybody", "value", "get", "v")
        self.refused("last administrator", "root", "access", "revoke", "root", "")
        self.refused("last administrator", "root", "access", "allow", "root", "write", "--all")
        self.ok("root", "access", "allow", "alice", "own", "--all")
        self.ok("root", "access", "revoke", "root", "")
        self.assertEqual(self.ok("alice", "access", "list", "--no-header"), "alice\town\t\tprefix\n")

    def test_levels_and_prefixes(self):
        self.start()
        self.ok("root", "value", "set", "other", "x")
        self.ok("alice", "value", "set", "app/v", "allowed-content")
        self.assertEqual(self.ok("bob", "value", "get", "app/v"), "allowed-content\n")
        self.refused("'bob' may not write 'app/v'", "bob", "value", "set", "app/v", "refused-content")
        self.refused("may not write", "alice", "value", "set", "other", "refused-content")
        self.refused("may not delete", "alice", "resource", "delete", "app/v")
        self.refused("may not read", "bob", "value", "watch", "other")
        for level in ("atomic", "sequential", "local"):
            self.refused("may not read", "bob", "value", "get", "other", "--consistency", level)
        self.assertEqual(self.ok("bob", "resource", "list", "--no-header"), "app/v\tvalue\n")
        self.session_holding("hidden", "root")
        self.ok("root", "value", "set", "hidden-value", "x")
        self.assertIn("app/v", self.ok("bob", "top"))
        self.assertNotIn("hidden", self.ok("bob", "top"))
        self.assertNotIn("$access", self.ok("root", "top"))
        self.assertRegex(self.ok("root", "top"), "hidden +root, session")
        log = b"".join(file.read_bytes() for file in Path(self.cluster.directory, "n1").glob("*.log"))
        self.assertEqual((b"allowed-content" in log, b"refused-content" in log), (True, False))
        self.ok("root", "access", "allow", "alice", "own", "app/")
        self.ok("alice", "resource", "delete", "app/v")

    def test_events_end_with_the_rule(self):
        self.start()
        watcher = self.cluster.process("value", "watch", "app/v", by="bob")
        numbers = iter(range(10_000))
        wait_until(lambda: self.ok("alice", "value", "set", "app/v", f"seen{next(numbers)}") and "seen" in str(watcher.lines.queue),
              "an event")
        self.ok("root", "access", "revoke", "bob", "app/")
        self.ok("alice", "value", "set", "app/v", "secret")
        self.assertEqual(watcher.wait(), 1)
        watcher.reader.join()
        self.assertNotIn("secret", str(watcher.lines.queue))

    def test_a_lock_can_be_released_after_a_revocation(self):
        self.start()
        holder = self.cluster.process("lock", "run", "app/l", "--", "sh", "-c", "echo held; cat", by="alice")
        holder.line_with("held")
        self.ok("root", "access", "revoke", "alice", "app/")
        holder.close_input()
        self.assertEqual((holder.wait(), self.cluster.metrics("n1")["atomix_denied_total"]), (0, 0))

    def test_a_node_that_is_no_member_goes_with_the_first_rule(self):
        self.cluster = SecureCluster(self.addCleanup, 1)
        self.ok("root", "value", "set", "v", "x")
        waiter = self.cluster.process("server", "--id", "n4", "--address", f"127.0.0.1:{free_ports(1)[0]}", "--replace", "n1",
                                      "--join", self.cluster.servers, "--data", self.cluster.directory + "/n4", by="n4")
        wait_until(lambda: "n4 has to wait" in self.cluster.log("n1"), "it is connected")
        self.ok("root", "access", "allow", "root", "own", "--all")
        waiter.line_with("only administrators may join")

    def test_sessions_belong_to_their_principal(self):
        self.start()
        victim, own = self.session_holding("l", "root"), self.session_holding("app/l", "alice")

        def attached_to(session, attempt):
            raw = RawClient(self.cluster.ports["n1"], self.cluster.authority.context("alice"))
            self.addCleanup(raw.close)
            raw.send(CLIENT_HELLO, SESSION_FLAGS)
            raw.request({ATTACH: {1: session, 2: 100, 4: attempt}})
            return raw

        raw = attached_to(victim, 1000)
        self.assertIn(encode({SESSION_GONE: {1: victim}}), raw.receive(RESPONSES))
        raw.request({QUERY: {1: victim, 2: 1, 6: {1: b"app/l", 2: b"lock", 3: b"\0"}}})
        self.assertIn(b"does not own this session", raw.receive(RESPONSES))
        closing = {4: {1: victim}}
        command = {2: {1: victim, 2: 2, 3: b"app/l", 4: b"lock", 5: b"\1"}}
        deletion = {2: {1: own, 2: 2, 3: b"l", 4: b"lock"}}
        forged = ({COMMAND: {1: own, 2: 100, 3: command}}, {COMMAND: {1: own, 2: 100, 3: closing}},
                  {KEEP_ALIVE: {1: own, 2: deletion}}, {CLOSE: {1: own, 2: closing}})
        for attempt, request in enumerate(forged, 1000):
            raw = attached_to(own, attempt)
            raw.request(request)
            self.assertIn(b"another session or kind", raw.receive(REFUSAL))
        self.ok("root", "lock", "state", "l")

    def test_only_administrators_administer(self):
        self.start(members=3)
        backup = self.cluster.directory + "/backup"
        for command in (("access", "allow", "alice", "own", "--all"), ("access", "list"), ("leader", "transfer"),
                        ("member", "remove", "n3")):
            self.refused("'alice' is no administrator", "alice", *command)
        self.ok("root", "snapshot", "save", backup)
        self.refused("'alice' is no administrator", "alice", "snapshot", "save", backup)
        joiner = self.cluster.process("server", "--id", "n4", "--address", f"127.0.0.1:{free_ports(1)[0]}", "--join",
                                      self.cluster.servers.split(",")[0], "--data", self.cluster.directory + "/n4", by="n4")
        joiner.line_with("only administrators may join")
        self.ok("root", "access", "allow", "n4", "own", "--all")
        wait_until(lambda: self.cluster.call("leader", "transfer", "n4").returncode == 0, "n4 leads")
        self.ok("root", "access", "revoke", "n4", "")
        self.refused("may not write", "bob", "value", "set", "app/v", "x")

    def test_rules_and_principals_survive_snapshots_and_restarts(self):
        self.start(members=3)
        holder = self.cluster.process("lock", "run", "app/l", "--session-timeout", "60s", "--", "sh", "-c", "echo held; cat", by="alice")
        holder.line_with("held")
        self.ok("root", "snapshot", "save", self.cluster.directory + "/backup")
        for name in self.cluster.names:
            self.cluster.kill(name)
        for name in self.cluster.names:
            self.cluster.start(name)
        for name in self.cluster.names:
            self.refused("may not write", "bob", "value", "set", "app/v", "x")
            wait_until(lambda: self.cluster.call("leader", "transfer", name).returncode == 0, f"{name} leads")
        holder.close_input()
        self.assertEqual(holder.wait(), 0)
        self.assertEqual(self.cluster.call("lock", "state", "app/l").returncode, 1, "its session has released it")


if __name__ == "__main__":
    unittest.main()
