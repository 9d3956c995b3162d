# SPDX-License-Identifier: Apache-2.0
"""Long links, firewalls that forget, slow members and wrong clocks."""

import datetime
import os
import signal
import subprocess
import tempfile
import threading
import time
import unittest

from cluster import wait_until
from linked_cluster import LinkedCluster
from raw_client import decode
from secure_cluster import SecureCluster

HOLD = ("--", "sh", "-c", "echo held; cat")
RAFT_MESSAGE, TIMEOUT_NOW = 2, 7
MONTH = 30 * 86400
# No dlsym: it may allocate, and the allocator of the address sanitizer reads the clock.
WRONG_CLOCK = f"""#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t which, struct timespec* t) {{
  int result = syscall(SYS_clock_gettime, which, t);
  if (which == CLOCK_REALTIME) t->tv_sec += {MONTH};
  return result;
}}"""


def has_timeout_now(data):
    while len(data) >= 12:
        end = 12 + int.from_bytes(data[:4], "little")
        if data[4] == RAFT_MESSAGE and end <= len(data) and TIMEOUT_NOW in decode(data[12:end]):
            return True
        data = data[end:]
    return False


class Links(unittest.TestCase):
    def test_a_client_keeps_its_lock_at_a_round_trip_of_a_second(self):
        cluster = LinkedCluster(self.addCleanup, "require", members=1)
        cluster.links["n1"].round_trip = 1
        cluster.output("lock", "run", "l", "--", "sleep", "8")

    def test_a_distant_member_is_ready(self):
        cluster = LinkedCluster(self.addCleanup, flags=("--election-timeout", "3s"))
        cluster.let_lead("n1")
        cluster.links["n1"].round_trip = 1
        for _ in range(3):
            wait_until(lambda: cluster.get("n2", "/readyz")[0] == 200, "n2 is ready")

    def test_locks_are_kept_when_a_firewall_forgets_all_connections(self):
        cluster = LinkedCluster(self.addCleanup, flags=("--election-timeout", "1s"))
        holder = cluster.process("lock", "run", "l", *HOLD)
        holder.line_with("held")
        for link in cluster.links.values():
            link.forget()
        cluster.output("value", "set", "x", "y", "--timeout", "4s")
        self.assertEqual(cluster.call("lock", "run", "l", "--wait", "6s", "--", "true").returncode, 1)
        holder.close_input()
        self.assertEqual(holder.wait(), 0, holder.seen)

    def test_a_transfer_fails_if_another_member_wins(self):
        class PatientFirst(LinkedCluster):
            def command(self, name):
                return [*super().command(name), "--heartbeat=80ms", f"--election-timeout={20 if name == 'n1' else 1}s"]

        cluster = PatientFirst(self.addCleanup)
        cluster.let_lead("n1")
        cluster.links["n2"].is_last = has_timeout_now
        done = cluster.call("leader", "transfer", "n2", "--timeout", "20s")
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn("n3 has won the election, not n2", done.stderr)

    def test_a_throttled_member_delivers_a_large_map(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None, flags=("--election-timeout", "1s"))
        for key in range(9):
            cluster.output("map", "put", "large", key, "--stdin", "--timeout", "15s", by=None, input="x" * 4_000_000)
        done = threading.Event()

        def throttle():
            while not done.wait(0.015):
                cluster.kill("n1", signal.SIGSTOP)
                done.wait(0.085)
                cluster.kill("n1", signal.SIGCONT)

        limit = threading.Thread(target=throttle)
        limit.start()
        self.addCleanup(limit.join)
        self.addCleanup(done.set)
        self.assertEqual(cluster.output("map", "entries", "large", "--no-header", "--timeout", "60s", by=None, timeout=70).count("\n"), 9)


class ClusterWithClocks(SecureCluster):
    def __init__(self, cleanup, members, wrong):
        self.wrong, folder = wrong, tempfile.TemporaryDirectory()
        cleanup(folder.cleanup)
        self.library = os.path.join(folder.name, "clock.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", self.library], input=WRONG_CLOCK, text=True, check=True)
        super().__init__(cleanup, members, mode=None)

    def command(self, name):
        preload = ["env", f"LD_PRELOAD={self.library}", "ASAN_OPTIONS=verify_asan_link_order=0"]
        return [*(preload if name == self.wrong else []), *super().command(name)]

    def env(self, by):
        return super().env(None)


class Clocks(unittest.TestCase):
    def work(self, cluster):
        worker = cluster.process("tasks", "work", "jobs", "--", "sh", "-c", "echo ran $(cat) >&2")
        cluster.output("tasks", "submit", "jobs", "often", "--every", "200ms")
        worker.line_with("ran often")
        return worker

    def test_one_wrong_clock_is_named_and_does_no_harm(self):
        cluster = ClusterWithClocks(self.addCleanup, 3, "n2")
        cluster.output("leader", "transfer", "n2")
        next_week = datetime.datetime.fromtimestamp(time.time() + 7 * 86400, datetime.UTC)
        cluster.output("tasks", "submit", "jobs", "next week", "--at", f"{next_week:%Y-%m-%dT%H:%M:%SZ}")
        worker = self.work(cluster)
        wait_until(lambda: "The clock of n2 is 7" in cluster.call("status").stderr, "a note")
        self.assertAlmostEqual(cluster.metrics("n2")["atomix_clock_offset_seconds"], MONTH, delta=5)
        self.assertAlmostEqual(cluster.metrics("n1")["atomix_clock_offset_seconds"], 0, delta=5)
        wait_until(lambda: "ahead of the other voters" in cluster.log("n2"), "a warning")
        cluster.output("leader", "transfer", "n1")
        for _ in range(worker.lines.qsize() + 3):
            worker.line_with("ran often")
        self.assertNotIn("ran next week", worker.seen)

    def test_a_list_that_saw_a_wrong_time_is_rewound(self):
        cluster = ClusterWithClocks(self.addCleanup, 1, "n1")
        worker = self.work(cluster)
        cluster.wrong = None
        cluster.restart("n1")
        self.assertEqual(cluster.output("tasks", "rewind", "jobs"), "1\n")
        for _ in range(worker.lines.qsize() + 3):
            worker.line_with("ran often")


if __name__ == "__main__":
    unittest.main()
