# SPDX-License-Identifier: Apache-2.0
"""What happens to clients that wait, when their rule or certificate is revoked; and the ways back from rules."""

import json
import unittest

from cluster import PROGRAM, Process, call, free_ports, wait_until
from secure_cluster import SecureCluster

HOLD = ("--", "sh", "-c", "echo held; cat")


class Revocation(unittest.TestCase):
    def start(self, members=1):
        self.cluster = SecureCluster(self.addCleanup, members)
        self.ok("access", "allow", "root", "own", "--all")
        self.ok("access", "allow", "bob", "write", "app/")

    def ok(self, *command, by="root"):
        done = self.cluster.call(*command, by=by)
        self.assertEqual((done.stderr, done.returncode), ("", 0), command)
        return done.stdout

    def field(self, name, *command):
        shown = json.loads(self.ok(*command, "-o", "json"))
        return (shown[0] if isinstance(shown, list) else shown)[name]

    def started(self, words, *command, by="bob"):
        process = self.cluster.process(*command, by=by)
        process.line_with(words)
        return process

    def start_waiting(self):
        """Bob's processes that wait for something, each with its exit code after a failure."""
        self.holder = self.started("held", "lock", "run", "app/lock", *HOLD, by="root")
        self.started("elected", "election", "run", "app/election", by="root")
        waiting = [(self.cluster.process("queue", "take", "app/queue", by="bob"), 3),
                   (self.cluster.process("lock", "run", "app/lock", *HOLD, by="bob"), 3),
                   (self.started("candidate", "election", "run", "app/election"), 1),
                   (self.started("waiting for tasks", "tasks", "work", "app/tasks", "--", "true"), 1),
                   (self.started("serving", "bus", "serve", "app/bus", "topic", "--", "cat"), 1)]
        wait_until(lambda: self.field("waiting", "lock", "state", "app/lock") == 1, "bob waits for the lock")
        wait_until(lambda: "app/queue" in self.ok("resource", "list"), "bob waits for an element")
        return waiting

    def assert_ends(self, process, code, words):
        process.line_with(words)
        self.assertEqual(process.wait(), code, process.seen)
        process.reader.join()
        self.assertNotIn("out of reach", str(process.seen) + str(process.lines.queue))

    def test_waiting_calls_end_and_nothing_is_lost(self):
        for rule, verb in ((("allow", "bob", "read", "app/"), "write"), (("revoke", "bob", "app/"), "read")):
            self.start()
            waiting = self.start_waiting()
            member = self.started("held", "group", "join", "app/group", *HOLD)
            self.ok("access", *rule)
            for process, code in waiting:
                self.assert_ends(process, code, f"'bob' may no longer {verb}")
            member.line_with(f"may no longer {verb}")
            self.assertEqual(self.ok("group", "members", "app/group", "--no-header"), "")
            self.assertEqual(self.ok("bus", "routes", "app/bus", "--no-header"), "")
            self.assertEqual(self.field("waiting", "lock", "state", "app/lock"), 0)
            self.assertEqual(self.field("workers", "tasks", "status", "app/tasks"), 0)
            self.ok("queue", "offer", "app/queue", "element")
            self.assertEqual(self.ok("queue", "poll", "app/queue"), "element\n")

    def test_a_consumer_takes_only_the_messages_of_writers(self):
        self.start()
        self.ok("access", "allow", "bob", "read", "app/")
        self.started("serving", "bus", "serve", "app/bus", "topic", "--", "cat", by="root")
        send = ("bus", "send", "app/bus", "topic", "hello")
        refused = self.cluster.call(*send, by="bob")
        self.assertEqual((refused.stdout, refused.returncode), ("", 3))
        self.assertIn("need the level 'write'", refused.stderr)
        self.ok("access", "allow", "bob", "write", "app/")
        self.assertEqual(self.ok(*send, by="bob"), "hello\n")

    def test_a_running_task_goes_back_without_losing_a_try(self):
        self.start()
        self.ok("tasks", "submit", "app/tasks", "content")
        worker = self.started("begun", "tasks", "work", "app/tasks", "--", "sh", "-c", "echo begun; exec tail -f /dev/null")
        self.ok("access", "revoke", "bob", "app/")
        self.assert_ends(worker, 1, "permission denied")
        done = self.cluster.call("tasks", "work", "app/tasks", "--count", "1", "--", "sh", "-c", "echo $ATOMIX_TRY $(cat)")
        self.assertEqual(done.stdout, "1 content\n")

    def test_a_watch_ends_at_once_and_only_without_read(self):
        self.start()
        watchers = [self.started("watching", "value", "watch", "app/v", *flags) for flags in ((), ("--resume",))]
        self.ok("access", "allow", "bob", "read", "app/")
        self.ok("value", "set", "app/v", "public")
        for watcher in watchers:
            watcher.line_with("public")
        self.ok("access", "revoke", "bob", "app/")
        for watcher in watchers:
            self.assert_ends(watcher, 1, "may no longer read 'app/v'")

    def test_a_holder_without_rules_learns_that_its_lock_is_deleted(self):
        self.start()
        holder = self.started("held", "lock", "run", "app/lock", *HOLD)
        self.ok("access", "revoke", "bob", "app/")
        self.ok("lock", "state", "app/lock")
        self.ok("resource", "delete", "app/lock", "--force")
        self.assert_ends(holder, 75, "as it was deleted")

    def test_a_reader_claims_no_name(self):
        self.start()
        self.ok("access", "allow", "bob", "read", "app/")
        wrong, right = (self.started("watching", "value", "watch", name) for name in ("app/counter", "app/value"))
        self.assertEqual(self.ok("resource", "list", "--no-header"), "")
        self.assertEqual(self.ok("counter", "get", "app/counter"), "0\n")
        self.ok("snapshot", "take")
        self.cluster.restart("n1")
        self.assertEqual(self.ok("counter", "increment", "app/counter"), "1\n")
        wrong.line_with("was deleted")
        self.ok("value", "set", "app/value", "first")
        right.line_with("first")
        self.assertEqual(self.ok("resource", "list", "--no-header"), "app/counter\tcounter\napp/value\tvalue\n")

    def test_a_revoked_certificate_is_no_outage(self):
        self.start(members=3)
        waiting = self.start_waiting()
        waiting += [(self.started("watching", "map", "watch", "app/map", "--resume"), 1),
                    (self.started("held", "lock", "run", "app/own", *HOLD), 75),
                    (self.started("held", "lock", "acquire", "app/other"), 75)]
        self.cluster.authority.revoke("bob")
        for process, code in waiting:
            self.assert_ends(process, code, "certificate revoked")

    def test_a_refusal_needs_no_timeout_while_a_member_is_down(self):
        self.start(members=3)
        self.cluster.authority.issue("thief")
        self.cluster.authority.revoke("thief")
        self.cluster.kill(self.cluster.leader())
        wait_until(lambda: "revoked" in self.cluster.call("value", "get", "v", by="thief").stderr, "the list is read")
        for by, words in (("thief", "revoked"), ("stranger", "has no access rule")):
            done = self.cluster.call("value", "get", "v", "--timeout", "1h", by=by)
            self.assertIn(words, done.stderr)
            self.assertNotIn("majority", done.stderr)

    def test_an_administrator_turns_the_rules_off(self):
        self.start()
        self.assertIn("no administrator", self.cluster.call("access", "clear", by="bob").stderr)
        self.ok("access", "clear")
        self.ok("value", "set", "v", "x", by="stranger")
        self.cluster.mode = None
        self.cluster.restart("n1")
        # While it replays its log, a member applies the rules that it has reached.
        wait_until(lambda: self.cluster.get("n1", "/readyz")[0] == 200, "n1 is ready")
        self.assertEqual(self.ok("value", "get", "v", by=None), "x\n")

    def test_a_restore_keeps_or_drops_the_rules(self):
        self.start()
        self.ok("value", "set", "v", "x")
        backup = self.cluster.directory + "/backup"
        self.ok("snapshot", "save", backup)
        self.assertIn("certificate for 'root'", call("snapshot", "inspect", backup).stderr)
        for flags, said in (((), "admits nobody"), (("--drop-rules",), "are dropped")):
            address = f"127.0.0.1:{free_ports(1)[0]}"
            member = ("--id", "m", "--address", address, "--data", f"{self.cluster.directory}/m{len(flags)}")
            self.assertIn(said, call("snapshot", "restore", backup, *member, *flags).stderr)
            with Process(PROGRAM, "server", *member) as server:
                done = call("value", "get", "v", "--connect", address, "--timeout", "20s")
                self.assertEqual(done.stdout, "x\n" if flags else "", done.stderr)
                if not flags:
                    server.line_with("admits no client")


if __name__ == "__main__":
    unittest.main()
