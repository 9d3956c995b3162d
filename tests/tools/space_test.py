# SPDX-License-Identifier: Apache-2.0
"""Members on small disks: what `status` and the metrics say, and backups while the disks are full."""

import contextlib
import json
import os
import resource
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from cluster import Process, free_ports, wait_until
from secure_cluster import SecureCluster

UNSHARE = ["unshare", "--map-root-user", "--mount"]
MAY_MOUNT = "SPACE_TEST_MAY_MOUNT" in os.environ
FLAGS = ("--segment-size", "1MiB")


class ClusterOnDisks(SecureCluster):
    def __init__(self, cleanup, disk):
        self.disks, self.disk = {}, disk
        super().__init__(cleanup, mode=None, flags=FLAGS)

    def command(self, name):
        self.disks[name] = self.disk("60m")
        os.symlink(self.disks[name] / "data", Path(self.directory, name))
        return super().command(name)


class Space(unittest.TestCase):
    def disk(self, size):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "none", folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", folder], check=True)
        (folder / "data").mkdir()
        return folder

    def fill(self, cluster, megabytes):
        file = Path(cluster.directory, "megabyte")
        file.write_bytes(os.urandom(1_000_000))
        for key in range(megabytes):
            cluster.output("map", "put", "m", key, "--file", file, by=None)

    def join(self, cluster, data, *flags):
        joiner = Process(cluster.program, "server", "--id", "new", "--address", f"127.0.0.1:{free_ports(1)[0]}",
                         "--join", cluster.servers, "--data", data, *FLAGS, *flags)
        self.addCleanup(joiner.end)

    def check_backup(self, cluster, *flags):
        """It has the last write."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        cluster.output("snapshot", "save", folder / "backup", *flags, by=None)
        address = f"127.0.0.1:{free_ports(1)[0]}"
        cluster.output("snapshot", "restore", folder / "backup", "--data", folder / "data", "--id", "r", "--address", address, by=None)
        with Process(cluster.program, "server", "--id", "r", "--cluster", f"r={address}", "--data", folder / "data"):
            self.assertEqual(cluster.output("value", "get", "v", "--connect", address, by=None), "last\n")

    def test_a_reserve_exports_no_lag(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None)
        self.join(cluster, Path(cluster.directory, "new"), "--kind", "reserve")
        wait_until(lambda: "reserve" in cluster.output("member", "list", by=None), "it has joined")
        found = cluster.metrics("n1")
        self.assertEqual([name for name in found if 'member="new"' in name and "problem" not in name], ['atomix_member_up{member="new"}'])

    def test_refused_writes_are_counted(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None)
        cluster.output("quota", "set", "64KiB", by=None)
        wait_until(lambda: cluster.call("value", "set", "v", "x" * 100_000, by=None).returncode == 1, "a write is refused")
        found = cluster.metrics("n1")
        self.assertEqual([found[f'atomix_refused_writes_total{{reason="{why}"}}'] for why in ("quota", "disk")], [1, 0])

    def test_a_backup_is_sent_from_memory_after_the_snapshot_could_not_be_written(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None, flags=FLAGS)
        self.fill(cluster, 8)
        resource.prlimit(cluster.processes["n1"].pid, resource.RLIMIT_FSIZE, (6 << 20, resource.RLIM_INFINITY))
        cluster.output("value", "set", "v", "last", by=None)
        self.check_backup(cluster)
        self.assertIn("could not be written", cluster.call("snapshot", "take", by=None).stderr)

    @unittest.skipUnless(MAY_MOUNT, "needs user namespaces")
    def test_a_backup_works_with_all_disks_full(self):
        cluster = ClusterOnDisks(self.addCleanup, self.disk)
        self.fill(cluster, 6)
        cluster.output("value", "set", "v", "last", by=None)

        def are_full():
            for disk in cluster.disks.values():  # again, after the members have given up their reserves
                with contextlib.suppress(OSError), open(disk / "junk", "ab", buffering=0) as junk:
                    while junk.write(bytes(1 << 20)):
                        pass
            return not any((disk / "data/reserve").exists() or os.statvfs(disk).f_bavail for disk in cluster.disks.values())

        wait_until(are_full, "all disks are full")
        self.check_backup(cluster)
        self.check_backup(cluster, "--from", cluster.leader())
        self.check_backup(cluster, "--stale")

    @unittest.skipUnless(MAY_MOUNT, "needs user namespaces")
    def test_status_names_a_disk_that_is_too_small_for_the_snapshot(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None, flags=FLAGS)
        self.fill(cluster, 12)
        cluster.output("snapshot", "take", by=None)
        disk = self.disk("9m")
        self.join(cluster, disk / "data")
        said = wait_until(lambda: "too small" in (s := cluster.call("status", "-o", "json", by=None)).stderr and s, "it is named")
        self.assertRegex(said.stderr, r"new at \S+ has a disk that is too small for the snapshot: that needs 12 MiB, and \d MiB are free")
        self.assertEqual({m["name"]: m["health"] for m in json.loads(said.stdout)}, {"n1": "ok", "new": "no_space"})
        subprocess.run(["mount", "-o", "remount,size=100m", disk], check=True)
        wait_until(lambda: cluster.call("status", by=None).returncode == 0, "a larger disk helps")


if __name__ == "__main__":
    if not MAY_MOUNT and subprocess.run([*UNSHARE, "true"], check=False).returncode == 0:
        os.execvpe("unshare", [*UNSHARE, sys.executable, "-B", *sys.argv], os.environ | {"SPACE_TEST_MAY_MOUNT": "1"})
    unittest.main()
