# SPDX-License-Identifier: Apache-2.0
"""`atomix upgrade`, on three members that begin with data directories of format 1. tools/dev/check_upgrade mixes programs."""

import json
import shutil
import unittest
from pathlib import Path

from cluster import wait_until
from secure_cluster import SecureCluster

DATA = Path(__file__).resolve().parent / "releases/a8c318c/three_members"


class Upgraded(SecureCluster):
    def __init__(self, cleanup):
        super().__init__(cleanup, mode=None)

    def start(self, name):
        if not (folder := Path(self.directory, name)).exists():
            shutil.copytree(DATA / name, folder)
        super().start(name)

    def call(self, *arguments, **options):
        return super().call(*arguments, by=None, **options)

    def pending(self):
        return {row["feature"]: row["state"] for row in json.loads(self.call("upgrade", "status", "-o", "json").stdout)}

    def formats(self):
        return {"format 1" if "format 1" in Path(self.directory, name, "identity").read_text() else "later" for name in self.names}


class Upgrade(unittest.TestCase):
    def setUp(self):
        self.cluster = Upgraded(self.addCleanup)
        wait_until(lambda: set(self.cluster.pending().values()) == {"ready"}, "all members have the new features")
        self.assertEqual(self.cluster.call("counter", "increment", "c").stdout, "8\n")
        self.assertEqual(self.cluster.formats(), {"format 1"})

    def await_later_format(self):
        wait_until(lambda: self.cluster.formats() == {"later"}, "all members leave format 1")

    def test_finish_turns_all_features_on(self):
        cluster, leader, pending = self.cluster, self.cluster.leader(), self.cluster.pending()
        self.assertLessEqual({"format 2", "snapshots", "type set"}, set(pending))
        status = wait_until(lambda: (done := cluster.call("status")).returncode == 0 and done, "it is healthy")
        self.assertIn("use: atomix upgrade finish", status.stderr)
        self.assertIn("use: atomix upgrade finish", cluster.log(leader))
        self.assertEqual(cluster.metrics(leader)["atomix_pending_features"], len(pending))

        done = cluster.call("upgrade", "finish", "-o", "json")
        self.assertEqual({row["feature"]: row["state"] for row in json.loads(done.stdout)}, dict.fromkeys(pending, "on"))
        self.await_later_format()
        self.assertEqual(cluster.pending(), {})
        self.assertNotIn("upgrade", cluster.call("status").stderr)
        again = cluster.call("upgrade", "finish", "--no-header")
        self.assertEqual((again.returncode, again.stdout), (0, ""))
        for name in cluster.names:
            wait_until(lambda: cluster.metrics(name)["atomix_pending_features"] == 0, "no feature is pending")
            metrics = cluster.metrics(name)
            self.assertEqual((metrics["atomix_machine_exceptions_total"], metrics["atomix_state_differences"]), (0, 0))

    def test_a_counter_stops_wrapping_around_only_when_the_upgrade_is_finished(self):
        call = self.cluster.call
        self.assertEqual(call("counter", "add", "c", str(2**63 - 8)).stdout, f"{-2**63}\n")
        self.assertEqual(self.cluster.pending()["version 1 of counter"], "ready")
        self.assertEqual(call("upgrade", "finish").returncode, 0)
        self.assertIn("does not fit into 64 bits", call("counter", "decrement", "c").stderr)
        self.assertEqual(call("counter", "get", "c").stdout, f"{-2**63}\n")

    def test_an_exact_rule_is_refused_and_does_not_turn_its_version_on(self):
        refused = self.cluster.call("access", "allow", "ann", "read", "app1")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("--prefix", refused.stderr)
        self.assertEqual(self.cluster.pending()["version 3 of $access"], "ready")

    def test_in_format_1_all_members_must_run(self):
        away = next(name for name in self.cluster.names if name != self.cluster.leader())
        self.cluster.kill(away)
        wait_until(lambda: "waiting" in self.cluster.pending().values(), "the leader misses a member")
        refused = self.cluster.call("upgrade", "finish")
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))
        self.assertIn(away, refused.stderr)
        self.assertEqual(self.cluster.formats(), {"format 1"})

    def test_a_new_type_turns_them_on(self):
        self.assertEqual(self.cluster.call("set", "add", "s", "element").returncode, 0)
        self.await_later_format()

    def test_a_backup_turns_them_on(self):
        file = Path(self.cluster.directory, "backup")
        saved = self.cluster.call("snapshot", "save", file)
        self.assertEqual(saved.returncode, 0, saved.stderr)
        self.assertEqual(json.loads(self.cluster.call("snapshot", "inspect", file, "-o", "json").stdout)[0]["resources"], 1)
        self.await_later_format()


if __name__ == "__main__":
    unittest.main()
