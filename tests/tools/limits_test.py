# SPDX-License-Identifier: Apache-2.0
"""The quota, `snapshot take`, `resource prune`, and calls that wait and are given up, with real processes."""

import json
import signal
import subprocess
import unittest
from pathlib import Path

from cluster import PATIENCE, Cluster, wait_until


class Limits(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(flags=["--segment-size", "1MiB"]))

    def expect(self, command, output="", code=0):
        done = self.cluster.call(*command.split(" "))
        self.assertEqual((done.returncode, done.stdout.rstrip("\n")), (code, output), f"{command}: {done.stderr}")

    def put(self, key):
        return self.cluster.call("map", "put", "data", key, "--stdin", input="x" * 100_000)

    def quota(self):
        return json.loads(self.cluster.call("quota", "show", "-o", "json").stdout)[0]

    def test_a_full_cluster_refuses_data_until_some_is_deleted(self):
        self.assertEqual(self.quota()["quota_bytes"], 2 << 30)
        self.assertIn("at least 64 KiB", self.cluster.call("quota", "set", "1KiB").stderr)
        self.expect("quota set 1MiB", "ok")
        stored, refused = next((i, done) for i in range(30) if (done := self.put(i)).returncode != 0)
        self.assertIn("would exceed the quota", refused.stderr)
        self.assertIn(stored, range(9, 13))
        self.expect("map size data", str(stored))
        self.cluster.kill(leader := self.cluster.leader())
        self.cluster.start(leader)
        self.assertIn("would exceed the quota", self.put("more").stderr)
        self.expect("resource delete data", "ok")
        wait_until(lambda: self.put("again").returncode == 0, "data is accepted")
        self.expect("quota set none", "ok")
        self.assertIsNone(self.quota()["quota_bytes"])

    def test_status_reports_a_state_above_its_quota(self):
        self.put("one")
        self.expect("quota set 64KiB", "ok")
        wait_until(lambda: "would exceed the quota" in self.cluster.call("status").stderr, "status reports it")
        self.assertFalse(self.quota()["takes_data"])
        self.expect("queue offer q element", code=1)

    def test_a_poll_works_above_the_quota_and_loses_no_element_that_it_cannot_print(self):
        self.expect("queue offer q first", "ok")
        self.expect("queue offer q second", "ok")
        self.put("one")
        self.expect("quota set 64KiB", "ok")
        wait_until(lambda: not self.quota()["takes_data"], "the cluster is full")
        with open("/dev/full", "wb") as full:
            for verb in ("poll", "take"):
                done = subprocess.run([self.cluster.program, "queue", verb, "q", "--connect", self.cluster.servers],
                                      stdout=full, stderr=subprocess.PIPE, timeout=PATIENCE, check=False)
                self.assertEqual(done.returncode, 3, done.stderr)
                self.expect("queue values q --no-header", "first\nsecond")
        self.expect("queue poll q", "first")

    def test_a_snapshot_on_request_frees_the_log(self):
        for _ in range(35):
            self.put("same")
        taken = self.cluster.call("snapshot", "take", "-o", "json")
        self.assertEqual(sorted(row["name"] for row in json.loads(taken.stdout)), self.cluster.names, taken.stderr)
        for name in self.cluster.names:
            folder = Path(self.cluster.directory, name)
            wait_until(lambda: len([*folder.glob("*.snapshot")]) == 1 and len([*folder.glob("*.log")]) <= 2, "old files are removed")

    def test_prune_removes_only_what_nobody_uses(self):
        for name in ("job/1", "job/2", "other"):
            self.expect(f"lock run {name} -- true")
        self.expect("counter increment job/count", "1")
        self.enterContext(self.cluster.process("topic", "subscribe", "job/news")).line_with("watching")
        self.expect("resource prune job/", "2")
        self.expect("resource list --no-header", "job/count\tcounter\njob/news\ttopic\nother\tlock")

    def test_prune_keeps_totals_and_counts(self):
        self.expect("semaphore run free -- true")
        self.expect("barrier meet met 1")
        self.expect("semaphore set sized 3", "ok")
        self.expect("barrier count-down open", "0")
        self.expect("resource prune", "2")
        self.expect("resource list --no-header", "open\tatomix.barrier\nsized\tatomix.semaphore")

    def test_temporary_semaphores_and_barriers_leave_nothing(self):
        self.expect("semaphore run one --temporary -- true")
        holder = self.enterContext(self.cluster.process("semaphore", "run", "three", "--total", "3", "--", "sh", "-c", "echo held; exec sleep 600"))
        holder.line_with("held")
        self.expect("semaphore run three --total 3 --take 2 --wait 0 -- true")
        other = self.cluster.call("semaphore", "run", "three", "--total", "4", "--", "echo", "ran")
        self.assertEqual(other.stdout, "")
        self.assertIn("has a total of 3, and this call expects 4", other.stderr)
        holder.signal(signal.SIGTERM)
        holder.wait()
        self.expect("barrier meet met 1 --temporary")
        self.expect("barrier wait closed --temporary --wait 50ms", code=1)
        self.expect("resource list --no-header")

    def test_a_count_is_set_once(self):
        self.expect("barrier set start 2 --once", "true")
        self.expect("barrier count-down start", "1")
        self.expect("barrier set start 2 --once", "false", 1)
        self.expect("barrier count-down start", "0")
        self.expect("barrier set start 2 --once", "false", 1)
        self.expect("barrier wait start --temporary --wait 0")
        self.expect("counter increment other", "1")
        self.expect("barrier set other 2 --once", code=3)

    def test_a_take_that_is_interrupted_or_killed_loses_no_element(self):
        for number in (signal.SIGINT, signal.SIGKILL):
            name = f"q{number}"
            taker = self.enterContext(self.cluster.process("queue", "take", name, "--wait", "1m"))
            wait_until(lambda: name in self.cluster.call("resource", "list").stdout, "it waits")
            taker.signal(number)
            self.assertIn(taker.wait(), (128 + number, -number))
            self.expect(f"queue offer {name} element", "ok")
            self.expect(f"queue take {name} --wait 100ms", "element")

    def test_a_watcher_learns_of_a_deletion(self):
        for kind, write in (("value", "set"), ("set", "add"), ("queue", "offer")):
            ends, resumes = (self.enterContext(self.cluster.process(kind, "watch", kind, *more)) for more in ([], ["--resume"]))
            ends.line_with("watching")
            resumes.line_with("watching")
            self.expect(f"resource delete {kind}", "ok")
            ends.line_with("was deleted")
            self.assertEqual(ends.wait(), 1)
            resumes.line_with("Watching again")
            self.cluster.call(kind, write, kind, "later")
            resumes.line_with("later")


if __name__ == "__main__":
    unittest.main()
