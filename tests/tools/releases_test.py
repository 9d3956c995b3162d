# SPDX-License-Identifier: Apache-2.0
"""Data directories and a backup of earlier releases, with every type, open whole. See releases/README.md."""

import contextlib
import json
import shutil
import unittest
from pathlib import Path

from cluster import call, wait_until
from raw_client import CLIENT_HELLO, RESPONSES, SESSION_FLAGS, RawClient
from releases.make import start_etcd
from secure_cluster import SecureCluster

RELEASES = Path(__file__).resolve().parent / "releases"
ATTACH = 2  # field of a Request
FIRST_TYPES = ("value", "counter", "map", "lock", "election")
LATER_TYPES = ("set", "queue", "multimap", "tasks", "group", "topic", "bus")


class Reopened(SecureCluster):
    """One member, whose data directory `prepare` makes."""

    def __init__(self, cleanup, prepare):
        self.prepare = prepare
        super().__init__(cleanup, members=1)

    def start(self, name):
        if not (folder := Path(self.directory, name)).exists():
            self.prepare(folder, f"127.0.0.1:{self.ports[name]}")
        super().start(name)


class Releases(unittest.TestCase):
    def open(self, release):
        self.cluster = Reopened(self.addCleanup, lambda folder, _: shutil.copytree(RELEASES / release / "data", folder))

    def answer(self, command):
        done = self.cluster.call(*command.split())
        self.assertEqual(done.returncode, 0, f"{command}: {done.stderr}")
        return done.stdout

    def rows(self, command, *keys):
        found = json.loads(self.answer(f"{command} -o json"))
        return [tuple(row[key] for key in keys) for row in (found if isinstance(found, list) else [found])]

    def check_data(self, parts, types):
        self.assertEqual(self.answer("counter get parts"), f"{len(parts)}\n")
        self.assertLessEqual({(f"{p}.{t}", t) for p in parts for t in types}, set(self.rows("resource list", "name", "type")))
        for p in parts:
            self.assertEqual(self.answer(f"value get {p}.value"), "kept\n")
            self.assertEqual(self.answer(f"counter get {p}.counter"), "7\n")
            self.assertEqual(self.answer(f"map entries {p}.map --no-header"), "hour\tstays\nkey\tvalue\n")
            if types == FIRST_TYPES:
                continue
            self.assertEqual(self.answer(f"set values {p}.set --no-header"), "a\nb\n")
            self.assertEqual(self.answer(f"queue values {p}.queue --no-header"), "first\nsecond\n")
            self.assertEqual(self.answer(f"multimap entries {p}.multimap --no-header"), "key\ta\nkey\tb\n")
            self.assertEqual(self.rows(f"tasks status {p}.tasks", "waiting", "failed"), [(1, 1)])
            self.assertIn("fails", self.answer(f"tasks failed {p}.tasks"))
            self.assertEqual(self.rows(f"group members {p}.group", "member", "data"), [("ann", "here")])
            self.assertIn(f"{p}\tread\t{p}.\tprefix\n", self.answer("access list --no-header"))
            self.assertEqual(self.cluster.call("value", "get", f"{p}.value", by=p).stdout, "kept\n")
            self.assertIn("may not", self.cluster.call("counter", "get", "parts", by=p).stderr)

    def check_sessions(self, parts, types):
        for p in parts:
            self.answer(f"lock state {p}.lock")
            self.assertIn("ann", self.answer(f"election leader {p}.election"))
            if types != FIRST_TYPES:
                self.assertEqual(self.answer(f"topic subscribers {p}.topic"), "1\n")
                self.assertEqual(self.answer(f"bus routes {p}.bus --no-header"), "price\t127.0.0.1:1\n")

    def check_timers_fire(self, parts):
        for p in parts:
            self.assertIn((f"{p}.brief",), self.rows("resource list", "name"))
            wait_until(lambda: self.cluster.call("value", "get", f"{p}.brief").returncode == 1, "the value expires")

    def check_map_is_followed(self, release, p):
        session = int((RELEASES / release / f"{p}.session").read_text(encoding="utf-8"))
        with contextlib.closing(RawClient(self.cluster.ports["n1"], self.cluster.authority.context("root"))) as raw:
            raw.send(CLIENT_HELLO, SESSION_FLAGS)
            raw.request({ATTACH: {1: session, 2: 4, 4: 2}})
            self.answer(f"map put {p}.map key followed")
            while b"followed" not in raw.receive(RESPONSES):  # fails after a timeout
                pass

    def check_through_the_upgrade(self, parts, types, feature):
        """Before and after it is finished, and after a start from a snapshot of this program."""
        def check():
            self.check_data(parts, types)
            self.check_sessions(parts, types)

        check()
        self.assertIn((feature, "ready"), self.rows("upgrade status", "feature", "state"))
        self.assertIn((feature, "on"), self.rows("upgrade finish", "feature", "state"))
        check()
        self.answer(f"snapshot save {self.cluster.directory}/saved")
        self.cluster.restart("n1")
        check()
        self.check_timers_fire(parts)

    def test_the_log_of_a8c318c(self):
        self.open("a8c318c")
        self.check_through_the_upgrade(["log"], FIRST_TYPES, "format 2")

    def test_the_snapshot_and_log_of_21483d5(self):
        self.open("21483d5")
        (snapshot,) = (RELEASES / "21483d5/data").glob("*.snapshot")
        self.assertEqual(self.rows("status", "snapshot"), [(int(snapshot.stem),)])
        self.check_through_the_upgrade(["snapshot", "log"], FIRST_TYPES + LATER_TYPES, "learners replace voters")
        for part in ("snapshot", "log"):
            self.check_map_is_followed("21483d5", part)

    def test_the_backup_of_21483d5(self):
        def restore(folder, address):
            done = call("snapshot", "restore", RELEASES / "21483d5/backup.snapshot", "--id", "n1", "--address", address,
                        "--data", folder)
            self.assertIn("atomix server --id n1", done.stderr)
            self.assertRegex(done.stderr, "does not record the name .* has the name 'atomix'.* --cluster-name NAME")

        self.cluster = Reopened(self.addCleanup, restore)
        self.check_data(["snapshot"], FIRST_TYPES + LATER_TYPES)
        self.answer("upgrade finish")
        self.check_data(["snapshot"], FIRST_TYPES + LATER_TYPES)
        self.assertEqual(self.answer("lock run snapshot.lock -- echo mine"), "mine\n", "the old sessions have ended")
        self.assertEqual(self.answer("topic subscribers snapshot.topic"), "0\n")
        self.check_timers_fire(["snapshot"])

    def check_stores_of_d13935c8(self):
        """Returns a new revision."""
        self.assertEqual(self.answer("store export etcd"), (RELEASES / "d13935c8/etcd.jsonl").read_text(encoding="utf-8"))
        self.assertEqual(len(self.rows("store lease list etcd", "id")), 1)
        self.assertIn("bob\twrite\tetcd:bob/\tprefix\n", self.answer("access list --no-header"))
        self.answer("store put etcd later x")
        self.answer("store remove etcd later")
        return self.rows("store status etcd", "revision")[0][0]

    def check_long_revisions_go_on(self):
        revisions = [10**15, self.check_stores_of_d13935c8()]
        self.assertIn(("version 1 of atomix.store", "on"), self.rows("upgrade finish", "feature", "state"))
        revisions.append(self.check_stores_of_d13935c8())
        self.answer("snapshot take")
        self.cluster.restart("n1")
        revisions.append(self.check_stores_of_d13935c8())
        self.answer("store delete etcd")
        revisions.append(int(self.answer("store put etcd k v")))
        self.assertEqual(revisions, sorted(set(revisions)))

    def test_a_restored_store_of_d13935c8(self):
        self.open("d13935c8")
        self.assertEqual(self.rows("store history etcd changed", "value"), [("in the snapshot",), ("in the log",)])
        self.check_long_revisions_go_on()

    def test_the_backup_of_d13935c8(self):
        def restore(folder, address):
            done = call("snapshot", "restore", RELEASES / "d13935c8/backup.snapshot", "--id", "n1", "--address", address, "--data", folder)
            self.assertIn("The backup has access rules", done.stderr)

        self.cluster = Reopened(self.addCleanup, restore)
        self.check_long_revisions_go_on()

    def check_data_of_827f15fa(self, parts):
        self.check_data(parts, FIRST_TYPES + LATER_TYPES)
        self.assertEqual(self.rows("quota show", "quota_bytes"), [(1 << 30,)])
        self.assertEqual(self.answer("access password list --no-header"), "ann\n")
        for p in parts:
            self.assertEqual(self.rows(f"semaphore state {p}.semaphore", "permits"), [(3,)])
            self.assertEqual(self.rows(f"barrier state {p}.barrier", "count"), [(2,)])
            self.assertEqual(self.rows(f"tasks scheduled {p}.schedule", "next", "every"), [("2100-01-01T00:00:00Z", "1h")])
            ((lease,),) = self.rows(f"store lease list {p}.store", "id")
            self.assertEqual(self.rows(f"store list {p}.store", "key", "value", "version", "lease"), [("key", "new", 2, lease)])

    def check_data_of_3736c825(self, parts):
        self.check_data_of_827f15fa(parts)
        for p in parts:
            self.assertEqual(self.rows(f"tasks scheduled {p}.plans", "next", "every"), [("2100-01-01T07:00:00Z", "1h")])
            ((lease,),) = self.rows(f"store lease list {p}.imported", "id")
            self.assertEqual(self.rows(f"store list {p}.imported", "key", "value", "modified", "version", "lease"),
                             [("changed", "new", 3, 2, None), ("leased", "kept", 4, 1, lease)])

    def check_snapshot_and_log(self, release, check_data):
        parts = ["snapshot", "log"]

        def check():
            check_data(parts)
            self.check_sessions(parts, FIRST_TYPES + LATER_TYPES)
            self.assertEqual(self.rows("balance show", "voters", "passive"), [(1, 0)])
            for p in parts:
                self.assertEqual(self.rows(f"semaphore state {p}.semaphore", "held"), [(2,)])
                self.assertEqual(self.rows(f"shared_lock state {p}.shared_lock", "readers"), [(1,)])
                self.assertEqual(self.rows(f"store history {p}.store key", "value"), [("old",), ("new",)])

        self.open(release)
        check()
        self.answer("upgrade finish")
        self.answer("snapshot take")
        self.cluster.restart("n1")
        check()
        self.check_timers_fire(parts)
        for part in parts:
            self.check_map_is_followed(release, part)

    def check_backup(self, release, check_data):
        def restore(folder, address):
            done = call("snapshot", "restore", RELEASES / release / "backup.snapshot", "--id", "n1", "--address", address, "--data", folder)
            self.assertEqual(done.returncode, 0, done.stderr)

        self.cluster = Reopened(self.addCleanup, restore)
        check_data(["snapshot"])
        self.assertEqual(self.answer("semaphore run snapshot.semaphore --take 3 -- echo mine"), "mine\n", "the old sessions have ended")
        self.check_timers_fire(["snapshot"])

    def test_the_snapshot_and_log_of_827f15fa(self):
        self.check_snapshot_and_log("827f15fa", self.check_data_of_827f15fa)

    def test_the_backup_of_827f15fa(self):
        self.check_backup("827f15fa", self.check_data_of_827f15fa)

    def test_the_snapshot_and_log_of_3736c825(self):
        self.check_snapshot_and_log("3736c825", self.check_data_of_3736c825)
        for p in ("snapshot", "log"):
            self.answer(f"tasks cancel {p}.plans --key report")

    def test_the_backup_of_3736c825(self):
        self.check_backup("3736c825", self.check_data_of_3736c825)

    def check_sources_are_known(self, parts):
        with contextlib.ExitStack() as ends:
            other = start_etcd(ends)
            for p in parts:
                refused = self.cluster.call("store", "import", f"{p}.imported", "--from-etcd", other, "--overwrite")
                self.assertIn("a copy of another etcd", refused.stderr)

    def test_the_snapshot_and_log_of_50cddc0a(self):
        self.check_snapshot_and_log("50cddc0a", self.check_data_of_3736c825)
        self.check_sources_are_known(["snapshot", "log"])

    def test_the_backup_of_50cddc0a(self):
        self.check_backup("50cddc0a", self.check_data_of_3736c825)
        self.check_sources_are_known(["snapshot"])


if __name__ == "__main__":
    unittest.main()
