# SPDX-License-Identifier: Apache-2.0
"""What operators see of sessions, and how they close one."""

import json
import signal
import socket
import time
import unittest

from cluster import wait_until
from secure_cluster import SecureCluster


class WithCluster(unittest.TestCase):
    def start(self, **options):
        self.cluster = SecureCluster(self.addCleanup, **options)
        self.by = "root" if self.cluster.mode else None

    def call(self, *arguments, by=None):
        return self.cluster.call(*arguments, by=by or self.by)

    def rows(self, *arguments, by=None):
        done = self.call(*arguments, "-o", "json", by=by)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def hold(self, lock, *flags, by=None):
        """The process that holds it, and its session."""
        holder = self.cluster.process("lock", "acquire", lock, *flags, by=by or self.by)
        wait_until(lambda: self.call("lock", "state", lock).returncode == 0, "the lock is held")
        return holder, self.rows("lock", "state", lock)[0]["holder"]

    def session(self, number):
        return next((row for row in self.rows("session", "list") if row["session"] == number), None)


class Labels(WithCluster):
    def test_a_label_names_the_process_and_outlives_its_client_and_the_leader(self):
        self.start(mode=None)
        holder, number = self.hold("l", "--session-timeout", "1m")
        label = f"atomix@{socket.gethostname()}:{holder.pid}"
        self.assertEqual(self.call("lock", "state", "l").stdout.split()[3::4], ["LABEL", label])
        self.cluster.kill(self.cluster.leader())
        row = wait_until(lambda: (r := self.session(number))["state"] == "connected" and r["label"] and r, "the next leader knows it")
        self.assertEqual((row["label"], row["timeout_ms"], row["principal"]), (label, 60_000, None))
        self.assertRegex(row["address"], r"^127\.0\.0\.1:\d+$")
        holder.end()
        wait_until(lambda: self.session(number)["state"] == "disconnected", "its connection is gone")
        self.assertEqual(self.rows("lock", "state", "l")[0]["label"], label)

    def test_all_verbs_that_show_holders_end_with_their_labels(self):
        self.start(members=1, mode=None)
        self.call("semaphore", "set", "s", "2")

        def labels(*verb):
            done = self.call(*verb, "-o", "json")
            found = json.loads(done.stdout) if done.returncode == 0 else []
            rows = found if isinstance(found, list) else [found]
            self.assertTrue(all(list(row)[-1] == "label" for row in rows), rows)
            return [row["label"] for row in rows]

        for runs, shown in (
                (("semaphore", "run", "s"), {("semaphore", "state", "s"): (["a"], ["a; b"])}),
                (("shared_lock", "run", "r", "--shared"), {("shared_lock", "state", "r"): (["a"], ["a; b"])}),
                (("group", "join", "g"), {("group", "members", "g"): (["a"], ["a", "b"]), ("group", "leader", "g"): (["a"], ["a"])}),
                (("election", "run", "e"),
                 {("election", "candidates", "e"): (["a"], ["a", "b"]), ("election", "leader", "e"): (["a"], ["a"])})):
            for step, label in enumerate("ab"):
                self.cluster.process(*runs, "--label", label, *(() if runs[0] == "election" else ("--", "cat")), by=None)
                for verb, expected in shown.items():
                    wait_until(lambda verb=verb, wanted=expected[step]: labels(*verb) == wanted, f"{verb} shows {expected[step]}")
        top = json.loads(self.call("top", "-o", "json").stdout)
        self.assertEqual([top[table][0]["label"] for table in ("semaphores", "shared_locks", "groups", "elections")],
                         ["a; b", "a; b", "a", "a"])

    def test_a_label_stays_text(self):
        self.start(members=1, mode=None)
        holder, number = self.hold("l", "--label", "a\n\x1b[2J\tb", "--session-timeout", "1s")
        for verb in (("session", "list"), ("lock", "state", "l"), ("top",), ("session", "list", "--no-header")):
            self.assertIn("a  [2J b", self.call(*verb).stdout)
        holder.end()
        wait_until(lambda: f"session {number} of 'a  [2J b' at 127.0.0.1:" in self.cluster.log("n1"), "its expiry is logged")


class Closing(WithCluster):
    def test_a_holder_that_hears_of_it_ends_and_then_frees_its_lock(self):
        self.start(members=1, mode=None)
        holder, number = self.hold("l", "--session-timeout", "1h", "--label", "job")
        self.assertEqual(self.call("session", "close", number).returncode, 0)
        holder.line_with(f"An administrator has closed session {number}")
        self.assertEqual(holder.wait(), 75)
        wait_until(lambda: self.call("lock", "state", "l").returncode == 1, "the lock is free")
        self.assertIn(f"has closed session {number} of 'job'", self.cluster.log("n1"))
        self.assertEqual(self.cluster.metrics("n1")["atomix_sessions_expired_total"], 0)
        again = self.call("session", "close", number)
        self.assertEqual((again.returncode, "there is no session" in again.stderr), (1, True))

    def test_a_holder_that_cannot_hear_keeps_its_lock_until_the_timeout(self):
        self.start(members=1, mode=None)
        began = time.monotonic()
        holder, number = self.hold("l", "--session-timeout", "4s")
        holder.signal(signal.SIGSTOP)
        for _ in range(2):
            self.assertEqual(self.call("session", "close", number).returncode, 0)
        self.assertEqual(self.session(number)["state"], "closed")
        self.assertEqual(self.call("lock", "run", "l", "--", "true").returncode, 0)
        self.assertGreater(time.monotonic() - began, 4)
        self.assertIn("has expired, as an administrator had closed it", self.cluster.log("n1"))

    def test_the_mark_outlives_the_leader(self):
        self.start(mode=None)
        holder, number = self.hold("l", "--session-timeout", "1h")
        holder.signal(signal.SIGSTOP)
        self.assertEqual(self.call("session", "close", number).returncode, 0)
        self.cluster.kill(self.cluster.leader())
        self.cluster.leader()
        wait_until(lambda: self.session(number)["state"] == "closed", "the next leader has applied the mark")
        self.assertEqual(self.rows("lock", "state", "l")[0]["holder"], number)
        holder.signal(signal.SIGCONT)
        self.assertEqual(holder.wait(), 75)

    def test_a_crowd_that_expires_is_counted_in_few_lines(self):
        self.start(members=1, mode=None)
        crowd = self.cluster.process("bench", "crowd", "--clients", "1100", "--time", "1m", by=None)
        wait_until(lambda: self.cluster.metrics("n1")["atomix_sessions"] >= 1100, "all have sessions")
        crowd.end()
        numbers = [row["session"] for row in self.rows("session", "list")]
        self.assertEqual((len(numbers) >= 1100, numbers), (True, sorted(set(numbers))))
        wait_until(lambda: self.cluster.metrics("n1")["atomix_sessions_expired_total"] == len(numbers), "all are counted")
        self.assertIn(self.cluster.log("n1").count("has expired"), (21, 22))
        self.cluster.restart("n1")
        self.assertEqual(self.call("value", "set", "v", "x").returncode, 0)
        self.assertEqual(self.cluster.metrics("n1")["atomix_sessions_expired_total"], 0, "a replay counts nothing")


class Rights(WithCluster):
    def test_readers_see_labels_and_only_administrators_see_or_close_sessions(self):
        self.start(admin="https://")
        for rule in (("root", "own", "--all"), ("ann", "write", "app/"), ("bob", "read", "app/")):
            self.assertEqual(self.call("access", "allow", *rule).returncode, 0)
        self.call("value", "set", "app/v", "a secret")
        holder, number = self.hold("app/l", "--label", "ann's job", "--session-timeout", "1h", by="ann")
        self.hold("other", "--label", "hidden job")
        self.assertEqual(self.rows("lock", "state", "app/l", by="bob")[0]["label"], "ann's job")
        for verb in (("list",), ("close", number)):
            refused = self.call("session", *verb, by="ann")
            self.assertEqual((refused.returncode, "is no administrator" in refused.stderr), (1, True))
        self.assertEqual(self.session(number)["principal"], "ann")

        def page(member, reader):
            certificate, key, _ = self.cluster.authority.files(reader)
            text = self.cluster.get(member, "/overview", "--cert", certificate, "--key", key)[1]
            self.assertNotIn("a secret", text)
            return json.loads(text)

        for member in self.cluster.names:
            seen = wait_until(lambda member=member: (p := page(member, "bob"))["locks"][0]["label"] and p, "labels")
            self.assertEqual(([lock["label"] for lock in seen["locks"]], seen["sessions"], seen["resources"]), (["ann's job"], [], []))
            seen = wait_until(lambda member=member: (p := page(member, "root"))["sessions"] and p, "sessions")
            self.assertLessEqual({"ann's job", "hidden job"}, {row["label"] for row in seen["sessions"]})
            self.assertEqual(seen["resources"], [{"type": "lock", "count": 2}, {"type": "value", "count": 1}])
            self.assertEqual([row["member"] for row in seen["space"] if row["disk_free_bytes"] > 0], self.cluster.names)
            self.assertEqual({row["version"] for row in seen["versions"]}, {self.call("--version").stdout.split()[1]})
        self.assertEqual(self.call("session", "close", number).returncode, 0)
        self.assertEqual(holder.wait(), 75)
        wait_until(lambda: self.call("lock", "state", "app/l").returncode == 1, "its client has freed the lock")

    def test_a_page_without_certificates_lists_no_sessions_once_there_are_rules(self):
        self.start(members=1)
        self.hold("l")
        self.assertEqual(len(json.loads(self.cluster.get("n1", "/overview")[1])["sessions"]), 1)
        self.call("access", "allow", "root", "own", "--all")
        self.assertEqual(json.loads(self.cluster.get("n1", "/overview")[1])["sessions"], [])


class Traffic(WithCluster):
    def test_reads_and_bytes_are_counted(self):
        self.start(mode=None)
        leader = self.cluster.leader()
        follower = next(name for name in self.cluster.names if name != leader)
        self.call("value", "set", "v", "x" * 100_000)
        for _ in range(3):
            self.call("value", "get", "v")
        self.call("value", "get", "v", "--consistency", "sequential")
        found = self.cluster.metrics(leader)
        self.assertEqual((found["atomix_reads_total"], found["atomix_read_duration_seconds_count"]), (4, 3))
        self.assertGreater(found["atomix_read_duration_seconds_sum"], 0)
        self.assertEqual([found[f"atomix_{name}_bytes_total"] // 100_000 for name in ("client_received", "client_sent", "peer_sent")],
                         [1, 4, 2])
        self.assertEqual(self.cluster.metrics(follower)["atomix_peer_received_bytes_total"] // 100_000, 1)


if __name__ == "__main__":
    unittest.main()
