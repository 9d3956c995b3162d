# SPDX-License-Identifier: Apache-2.0
"""Snapshots on real servers: taken, sent, saved and restored, while members are killed."""

import os
import random
import resource
import signal
import threading
import time
import unittest

from cluster import Cluster, Process, PROGRAM, call, free_ports, wait_until

SMALL = ("--segment-size", "1MiB")  # a snapshot is due that often
KILLS = int(os.environ.get("ATOMIX_TEST_KILLS", "12"))


class Writer(threading.Thread):
    """Adds to a counter, and puts entries of 120 kB into a map, until it is told to stop."""

    def __init__(self, cluster):
        super().__init__()
        self.cluster, self.over = cluster, threading.Event()
        self.added = self.tried = 0

    def run(self):
        value = "x" * 120_000
        while not self.over.is_set():
            self.tried += 1
            self.added += self.cluster.call("counter", "increment", "sum", "--timeout", "10s").returncode == 0
            self.cluster.call("map", "put", "m", f"k{self.tried % 8}", value, "--timeout", "10s")


class Snapshots(unittest.TestCase):
    def snapshot_of(self, cluster, name):
        return next((m["snapshot"] or 0 for m in cluster.status() if m["name"] == name), 0)

    def test_nothing_is_lost_by_kills(self):
        chance = random.Random(3)
        with Cluster(flags=SMALL) as cluster:
            writer = Writer(cluster)
            writer.start()
            try:
                for _ in range(KILLS):
                    victim = chance.choice(cluster.names)
                    cluster.kill(victim, signal.SIGKILL)
                    back = time.monotonic() + chance.uniform(0, 1.5)
                    wait_until(lambda: time.monotonic() > back, "a random time has passed")
                    cluster.start(victim)
                    cluster.leader()
                wait_until(lambda: all(self.snapshot_of(cluster, n) for n in cluster.names), "a snapshot on each member")
            finally:
                writer.over.set()
                writer.join()
            total = int(cluster.call("counter", "get", "sum").stdout)
            self.assertGreaterEqual(total, writer.added, "an acknowledged addition is lost")
            self.assertLessEqual(total, writer.tried)
            print(f"{KILLS} kills, {writer.added} of {writer.tried} additions acknowledged, the sum is {total}")

    def test_a_member_far_behind_gets_a_snapshot(self):
        with Cluster(flags=SMALL) as cluster:
            away = next(n for n in cluster.names if n != cluster.leader())
            cluster.kill(away, signal.SIGKILL)
            written = cluster.call("bench", "write", "--size", "16KiB", "--keys", "50", "--time", "2s", "--warmup", "0s",
                                   "--connect", cluster.servers)
            self.assertEqual(written.returncode, 0, written.stderr)
            cluster.call("value", "set", "last", "word")
            wait_until(lambda: self.snapshot_of(cluster, cluster.leader()), "the leader's log is cut")
            cluster.start(away)
            wait_until(lambda: all(m["lag"] is not None and m["lag"] < 5 for m in cluster.status()), "in sync")
            self.assertGreater(self.snapshot_of(cluster, away), 0)

    def test_a_snapshot_without_room_is_tried_again(self):
        def write_until(condition, what):
            def attempt():
                done = cluster.call("bench", "write", "--size", "16KiB", "--keys", "400", "--time", "100ms", "--warmup", "0s",
                                    "--outstanding", "4")
                self.assertNotIn("session", done.stderr)
                return condition()
            wait_until(attempt, what)

        with Cluster(members=1, flags=SMALL) as cluster:
            server, unlimited = cluster.processes["n1"].pid, resource.RLIM_INFINITY
            resource.prlimit(server, resource.RLIMIT_FSIZE, (6 << 20, unlimited))
            write_until(lambda: "a snapshot could not be written" in cluster.log("n1"), "a warning")
            wait_until(lambda: not os.path.exists(os.path.join(cluster.directory, "n1", "taken.snapshot.new")), "no draft is left")
            before = self.snapshot_of(cluster, "n1")
            resource.prlimit(server, resource.RLIMIT_FSIZE, (unlimited, unlimited))
            write_until(lambda: self.snapshot_of(cluster, "n1") > before, "a snapshot")

    def test_a_backup_is_whole_or_refused(self):
        with Cluster(flags=SMALL) as cluster:
            cluster.call("value", "set", "v", "saved")
            file = os.path.join(cluster.directory, "backup")
            saved = cluster.call("snapshot", "save", file)
            self.assertEqual(saved.returncode, 0, saved.stderr)
            cluster.call("value", "set", "v", "later")
            with open(file, "rb") as whole:
                content = whole.read()
            harmed = os.path.join(cluster.directory, "harmed")
            for wrong in (content[:-1], content[:100] + b"?" + content[101:]):
                with open(harmed, "wb") as out:
                    out.write(wrong)
                refused = call("snapshot", "restore", harmed, "--id", "r", "--address", "127.0.0.1:1", "--data",
                               os.path.join(cluster.directory, "none"))
                self.assertEqual(refused.returncode, 1)
                self.assertIn("at offset", refused.stderr)
            port = free_ports(1)[0]
            data = os.path.join(cluster.directory, "restored")
            done = call("snapshot", "restore", file, "--id", "r", "--address", f"127.0.0.1:{port}", "--data", data)
            self.assertEqual(done.returncode, 0, done.stderr)
            server = Process(PROGRAM, "server", "--id", "r", "--cluster", f"r=127.0.0.1:{port}", "--data", data)
            self.addCleanup(server.end)
            server.line_with("leader is r")
            self.assertEqual(call("value", "get", "v", "--connect", f"127.0.0.1:{port}").stdout, "saved\n")


if __name__ == "__main__":
    unittest.main()
