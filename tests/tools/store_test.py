# SPDX-License-Identifier: Apache-2.0
"""The store on real processes: watches and leases through failures, restores, imports, and rules by key."""

import json
import signal
import unittest
from pathlib import Path

from cluster import PROGRAM, Cluster, Process, call, free_ports, wait_until
from secure_cluster import SecureCluster


class Store(unittest.TestCase):
    def start(self, members=1):
        self.cluster = self.enterContext(Cluster(members))
        self.folder = Path(self.cluster.directory)

    def ok(self, *command, **options):
        done = self.cluster.call("store", *command, **options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def test_one_long_value_does_not_widen_the_other_rows_of_a_list(self):
        self.start()
        for key, value in (("a", "v" * 10_000), ("b", "v"), ("c", "v")):
            self.ok("put", "s", key, value)
        self.assertLess(len(self.ok("list", "s")), 11_000)

    def test_a_watch_has_no_gap_through_a_new_leader_and_an_expired_session(self):
        self.start(3)
        watch = self.enterContext(self.cluster.process("store", "watch", "s", "k/", "--prefix", "--count", "5"))
        watch.line_with("watching")
        self.ok("put", "s", "k/1", "a")
        self.ok("put", "s", "k/2", "b", "--lease", self.ok("lease", "grant", "s", "--ttl", "8s"))
        self.cluster.kill(self.cluster.leader())
        self.ok("put", "s", "k/3", "c")
        watch.line_with("k/3")
        watch.signal(signal.SIGSTOP)
        wait_until(lambda: self.cluster.call("store", "get", "s", "k/2").returncode == 1, "the lease ends, after the session")
        self.ok("put", "s", "other", "d")
        self.ok("remove", "s", "k/1")
        watch.signal(signal.SIGCONT)
        watch.line_with("removed  k/1")
        self.assertEqual([line.split()[0] for line in watch.seen if "k/" in line], ["2", "3", "4", "5", "7"])
        self.assertEqual(watch.wait(), 0)

    def test_a_restore_repeats_no_revision(self):
        self.start()
        self.ok("put", "s", "k", "saved")
        self.assertEqual(self.cluster.call("snapshot", "save", self.folder / "backup").returncode, 0)
        lost = {name: int(self.ok("put", name, "k", "lost")) for name in ("s", "later")}
        self.cluster.servers = f"127.0.0.1:{free_ports(1)[0]}"
        member = ("--id", "r", "--address", self.cluster.servers, "--data", self.folder / "restored")
        self.assertEqual(call("snapshot", "restore", self.folder / "backup", *member).returncode, 0)
        self.enterContext(Process(PROGRAM, "server", *member))
        self.assertEqual(self.ok("get", "s", "k"), "saved")
        self.assertIn("compacted", self.cluster.call("store", "watch", "s", "--from", lost["s"] + 1).stderr)
        for name, revision in lost.items():
            self.assertTrue(revision < int(self.ok("put", name, "k", "new")) < 10**14)
            self.assertIn("compacted", self.cluster.call("store", "watch", name, "--from", revision + 1).stderr)
        self.ok("compact", "s", "--all")
        self.assertEqual(json.loads(self.ok("status", "s", "-o", "json"))["history_bytes"], 0)

    def test_import_takes_files_as_editors_save_them_and_export_loses_no_byte(self):
        self.start()
        for wrong, words in (('[{"key": "k", "value": "v"}]', "JSON array"), ('{"key": "k", "value": "edited", "value_base64": "gA=="}', "differ")):
            self.assertIn(words, self.cluster.call("store", "import", "s", input=wrong).stderr)
        lines = '{"key": "é", "value": "a\\nb"}\r\n\r\n{"key_base64": "/wA=", "value_base64": "gA=="}'
        for encoding in ("utf-8-sig", "utf-16"):
            (self.folder / "in").write_bytes(lines.encode(encoding))
            self.assertEqual(self.ok("import", encoding, self.folder / "in"), "2")
        (self.folder / "in").write_bytes(lines.replace("\n", "").encode())
        self.assertEqual(self.ok("import", "carriage-returns", self.folder / "in"), "2")
        (self.folder / "in").write_bytes(lines.encode("latin-1"))
        refused = self.cluster.call("store", "import", "s", self.folder / "in")
        self.assertIn("in, line 1, column 10: byte 10 is not valid UTF-8", refused.stderr)
        exported = self.ok("export", "utf-16")
        self.assertEqual(json.loads(exported.splitlines()[1])["key_base64"], "/wA=")
        self.ok("import", "copy", input=exported)
        self.assertEqual(self.ok("export", "copy"), exported)

    def test_an_import_into_a_used_store_needs_overwrite(self):
        self.cluster = SecureCluster(self.addCleanup, 1)
        self.cluster.output("access", "allow", "root", "own", "--all")
        line = '{"key": "bob/k", "value": "old"}'
        for name, by, change in (("a", "root", ("put", "a", "bob/k", "new")), ("b", "root", ("remove", "b", "bob/k")),
                                 ("c", "bob", ("put", "c", "bob/k", "new"))):
            self.cluster.output("access", "allow", "bob", "write", f"{name}:bob/")
            self.ok("import", name, input=line, by=by)
            self.ok(*change)
            before = self.ok("export", name)
            refused = self.cluster.call("store", "import", name, input=line, by=by)
            self.assertEqual((refused.returncode, "add --overwrite" in refused.stderr), (1, True), refused.stderr)
            self.assertEqual(self.ok("export", name), before)
            self.ok("import", name, "--overwrite", input=line, by=by)
            self.assertEqual(self.ok("get", name, "bob/k"), "old")

    def test_wrong_input_changes_nothing(self):
        self.start()
        done = self.cluster.call("store", "import", "s", input='{"key": "a", "value": ""}\n{"key": "b", "value": 1}')
        self.assertEqual((done.returncode, "line 2" in done.stderr), (2, True))
        for when in ('"if": []', '"when": [], "when": []', '"when": [{"key": "a"}]', '"when": [{"key": "a", "version": 0, "lease": 1}]', '"when": ['):
            self.assertEqual(self.cluster.call("store", "txn", "s", f'{{{when}, "then": [{{"put": "a", "value": ""}}]}}').returncode, 2, when)
        self.assertEqual(self.ok("export", "s"), "")

    def test_all_keys_are_removed_on_request(self):
        self.start()
        for removal in (("remove", "s", "--all"), ("remove", "s", "--all", "--in-parts"),
                        ("txn", "s", '{"then": [{"remove": "", "all": true}]}')):
            for key in ("a", "b"):
                self.ok("put", "s", key, "v")
            self.ok(*removal)
            self.assertEqual(self.ok("export", "s"), "", removal)

    def test_more_keys_than_a_transaction_takes_are_removed_in_parts(self):
        self.start()
        self.ok("import", "s", input="\n".join(f'{{"key": "k{i}", "value": ""}}' for i in range(100_001)))
        self.assertIn("--in-parts", self.cluster.call("store", "remove", "s", "k", "--prefix").stderr)
        self.assertEqual(len(set(self.ok("list", "s", "--keys-only", "--no-header").split())), 100_001)
        self.assertEqual(self.ok("remove", "s", "k", "--prefix", "--in-parts"), "100001")

    def test_narrowing_a_rule_keeps_the_leases_of_its_principal(self):
        self.cluster = SecureCluster(self.addCleanup, 1)
        self.cluster.output("access", "allow", "root", "own", "--all")
        self.cluster.output("access", "allow", "bob", "write", "s")
        lease = self.ok("lease", "grant", "s", "--ttl", "1h", by="bob")
        for name in ("bob", "eve"):
            self.cluster.output("access", "allow", name, "write", f"s:{name}/")
        self.cluster.output("access", "revoke", "bob", "s")
        self.ok("lease", "renew", "s", lease, by="bob")
        self.ok("put", "s", "bob/1", "", "--lease", lease, by="bob")
        self.assertIn("permission denied", self.cluster.call("store", "lease", "renew", "s", lease, by="eve").stderr)

    def test_rules_by_key(self):
        self.cluster = SecureCluster(self.addCleanup, 1)
        self.cluster.call("access", "allow", "root", "own", "--all")
        self.cluster.call("access", "allow", "bob", "write", "s:bob/")
        self.ok("put", "s", "bob/1", "", "--lease", self.ok("lease", "grant", "s", "--ttl", "1h", by="bob"), by="bob")
        foreign = self.ok("lease", "grant", "s", "--ttl", "1h")
        for command in (("list", "s"), ("get", "s", "bob"), ("compact", "s", "2"), ("lease", "revoke", "s", foreign), ("delete", "s")):
            self.assertIn("permission denied", self.cluster.call("store", *command, by="bob").stderr, command)
        watch = self.cluster.process("store", "watch", "s", "bob/", "--prefix", "--from", "1", by="bob")
        watch.line_with("bob/1")
        self.cluster.call("access", "revoke", "bob", "s:bob/")
        watch.line_with("permission denied")


if __name__ == "__main__":
    unittest.main()
