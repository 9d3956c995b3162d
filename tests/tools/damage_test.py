# SPDX-License-Identifier: Apache-2.0
"""Bits flip in the files of real servers. No other member gets the damage, and no acknowledged write is lost."""

import os
import re
import shutil
import signal
import unittest
import urllib.request
from pathlib import Path

from cluster import PATIENCE, Cluster, call, free_ports, wait_until

WRITTEN, DAMAGED = b"balance=100", b"balance=900"
OFTEN = ("--scrub-interval", "200ms")


class Growing(Cluster):
    """Members that are added later join the first ones."""

    wrapper = ()  # a command that runs the server

    def command(self, name):
        if name in self.members:
            return [*self.wrapper, *super().command(name)]
        return [self.program, "server", "--id", name, "--data", str(Path(self.directory, name)), "--join", self.servers,
                "--address", f"127.0.0.1:{self.ports[name]}", *self.flags]

    def add(self, name):
        (self.ports[name],) = free_ports(1)
        self.start(name)


class Damage(unittest.TestCase):
    def begin(self, members=3, flags=()):
        self.cluster = self.enterContext(Growing(members, ("--election-timeout", "1s", *flags)))
        self.cluster.output("value", "set", "account", WRITTEN.decode())
        for name in self.cluster.names:
            wait_until(lambda: (self.folder(name) / "cluster").exists() and self.read(name) == WRITTEN, f"{name} has the value")

    def folder(self, name):
        return Path(self.cluster.directory, name)

    def files(self, name):
        return {path.name: path.read_bytes() for path in self.folder(name).iterdir() if path.name != "lock"}

    def flip(self, name, pattern="*.log", old=WRITTEN, new=DAMAGED):
        path = max(path for path in self.folder(name).glob(pattern) if old in path.read_bytes())
        with path.open("r+b") as file:
            file.seek(path.read_bytes().index(old))
            file.write(new)
        return path

    def stop(self, *names):
        for name in names:
            self.cluster.kill(name, signal.SIGTERM)
            self.assertEqual(self.cluster.processes[name].wait(PATIENCE), 0)

    def read(self, name):
        address = f"127.0.0.1:{self.cluster.ports[name]}"
        value = self.cluster.call("value", "get", "account", "--read-from", address, "--timeout", "2s").stdout.strip().encode()
        self.assertNotEqual(value, DAMAGED)
        return value

    def logs(self, name, text, times=1):
        wait_until(lambda: self.cluster.log(name).count(text) >= times, f"{name} logs '{text}'")

    def row(self, name):
        return next((row for row in self.cluster.status() if row["name"] == name), {})

    def is_whole(self):
        wait_until(lambda: self.cluster.call("status").returncode == 0 and self.row("n1")["survives"] == 1, "all members count")
        for name in self.cluster.names:
            self.assertEqual(self.read(name), WRITTEN)

    def test_a_leader_passes_no_damaged_entry_on(self):
        self.begin(1)
        self.stop("n1")
        self.cluster.start("n1")
        wait_until(lambda: self.read("n1") == WRITTEN, "the log is applied")
        damaged = self.flip("n1")
        for name in ("n2", "n3"):
            self.cluster.add(name)
        for name in ("n2", "n3"):
            self.logs(name, "installed snapshot")
            wait_until(lambda: self.read(name) == WRITTEN, f"{name} has the value")
        self.logs("n1", "the damage is mended")
        self.assertIn(f"a file is damaged: {damaged} at offset", self.cluster.log("n1"))
        self.assertFalse(damaged.exists())

    def test_a_damaged_last_record_is_no_torn_write(self):
        self.begin()
        self.stop("n3")
        self.cluster.output("value", "set", "last", "acknowledged")
        self.stop("n2", "n1")
        log = self.folder("n2") / "0000000000000001.log"
        seal_bytes = 48
        last = (len(log.read_bytes().rstrip(b"\0")) + 7) // 8 * 8 + 8 - seal_bytes - 24
        with log.open("r+b") as file:
            file.seek(last)
            file.write(bytes([log.read_bytes()[last] ^ 1]))
        before = self.files("n2")
        self.cluster.start("n2")
        self.cluster.start("n3")
        wait_until(lambda: self.row("n2").get("health") == "damaged", "status names the damage")
        status = self.cluster.call("status")
        self.assertEqual(status.returncode, 1)
        self.assertIn(f"n2 has a damaged file: {log} at offset", status.stderr)
        self.assertNotEqual(self.cluster.call("value", "get", "last", "--timeout", "3s").returncode, 0, "n3 alone elects nobody")
        self.assertEqual(self.files("n2"), before)
        self.cluster.start("n1")
        self.is_whole()
        self.assertEqual(self.cluster.output("value", "get", "last"), "acknowledged\n")
        self.assertEqual(self.files("n2")[log.name + ".damaged"], before[log.name])
        self.assertIn("n2 has mended a damaged file", self.cluster.call("status").stderr)

    def test_a_truncated_log_is_no_torn_write(self):
        self.begin()
        self.stop("n3")
        self.cluster.output("value", "set", "last", "acknowledged")
        self.stop("n2", "n1")
        log = self.folder("n2") / "0000000000000001.log"
        os.truncate(log, log.read_bytes().index(b"acknowledged"))
        self.cluster.start("n2")
        self.cluster.start("n3")
        wait_until(lambda: self.row("n2").get("health") == "damaged", "status names the damage")
        self.cluster.start("n1")
        self.is_whole()
        self.assertEqual(self.cluster.output("value", "get", "last"), "acknowledged\n")

    def test_damage_does_not_undo_a_removal(self):
        self.begin()
        self.cluster.add("n4")
        wait_until(lambda: (self.folder("n4") / "cluster").exists() and self.row("n4").get("role") == "follower", "n4 votes")
        self.stop("n4")
        self.cluster.output("member", "remove", "n4")
        self.flip("n4", "identity", b"node", b"nude")
        self.cluster.start("n4")
        self.assertEqual(self.cluster.processes["n4"].wait(PATIENCE), 2)
        self.assertNotIn("n4", self.cluster.output("member", "list"))

    def recover_and_read(self, name):
        self.assertEqual(call("recover", "--data", self.folder("n1"), "--accept-data-loss").returncode, 0)
        self.cluster.start("n1")
        wait_until(lambda: self.read("n1") == WRITTEN, "the earlier value is there")
        return self.cluster.call("value", "get", name).stdout

    def test_recovery_keeps_what_follows_damage_that_a_snapshot_covers(self):
        self.begin(1)
        self.cluster.output("snapshot", "take")
        self.cluster.output("value", "set", "later", "kept")
        self.stop("n1")
        self.flip("n1")
        self.assertEqual(self.recover_and_read("later"), "kept\n")

    def test_recovery_needs_no_intact_identity(self):
        self.begin(1)
        self.cluster.output("value", "set", "later", "kept")
        self.stop("n1")
        self.flip("n1", "identity", b"uuid ", b"uuid_")
        self.assertEqual(self.recover_and_read("later"), "kept\n")

    def test_members_mend_each_kind_of_file_at_their_start(self):
        self.begin()
        self.flip_and_restart("n1", "identity", b"node n1", b"node n9")
        self.flip_and_restart("n2", "*.log", WRITTEN, DAMAGED)
        self.cluster.output("snapshot", "take")
        self.flip_and_restart("n3", "*.snapshot", WRITTEN, DAMAGED)

    def flip_and_restart(self, name, *where):
        self.stop(name)
        self.flip(name, *where)
        self.cluster.start(name)
        self.logs(name, "the damage is mended")
        self.is_whole()

    def test_the_scrubber_finds_each_kind_of_file(self):
        (port,) = free_ports(1)
        self.begin(1, (*OFTEN, "--admin", str(port)))
        cases = [("*.log", WRITTEN, DAMAGED), ("*.snapshot", WRITTEN, DAMAGED), ("identity", b"node", b"nude"), ("cluster", b"name", b"game")]
        for count, case in enumerate(cases, 1):
            self.flip("n1", *case)
            self.logs("n1", "the damage is mended", count)
        max(self.folder("n1").glob("*.snapshot")).unlink()
        self.logs("n1", "the damage is mended", 5)
        row = self.row("n1")
        self.assertEqual((row["health"], row["damaged_files"], row["mended_files"]), ("ok", 0, 5))
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics") as answer:
            metrics = answer.read().decode()
        for line in ("atomix_damaged_files_total 5\n", "atomix_damaged_files 0\n", "\natomix_scrub_age_seconds "):
            self.assertIn(line, metrics)
        self.stop("n1")
        self.assertEqual(call("log", "verify", self.folder("n1")).returncode, 0)
        self.cluster.start("n1")
        wait_until(lambda: self.read("n1") == WRITTEN, "the value is there")

    def test_a_member_mends_an_entry_that_it_has_not_applied(self):
        self.begin()
        self.stop("n1", "n2", "n3")
        self.cluster.start("n1")
        wait_until(lambda: self.row("n1").get("role") not in (None, "unreachable"), "n1 has read its log")
        self.flip("n1")
        self.cluster.start("n2")
        self.cluster.start("n3")
        self.logs("n1", "the damage is mended")
        self.is_whole()

    def test_a_member_whose_log_was_deleted_writes_to_files_that_exist(self):
        self.begin(1, ("--segment-size", "64KiB", "--scrub-interval", "2s"))
        self.cluster.output("value", "set", "filler", "x" * 40_000)
        wait_until(lambda: len(list(self.folder("n1").glob("*.log"))) == 2 or not self.cluster.output("value", "set", "filler", "x" * 500),
                   "the next segment is prepared")
        for path in self.folder("n1").glob("*.log"):
            path.unlink()
        self.logs("n1", "has replaced 0000000000000001.log")
        self.cluster.output("value", "set", "later", "kept")
        self.stop("n1")
        self.cluster.start("n1")
        wait_until(lambda: self.read("n1") == WRITTEN, "the value is there")
        self.assertEqual(self.cluster.output("value", "get", "later"), "kept\n")

    def test_a_write_finds_out_that_its_segment_is_gone(self):
        self.begin(1)
        harms = (Path.unlink, lambda path: os.truncate(path, 0), lambda path: os.replace(shutil.copy(path, self.folder("copy")), path))
        for number, harm in enumerate(harms, 1):
            harm(max(self.folder("n1").glob("*.log")))
            wait_until(lambda n=number: self.cluster.output("value", "set", "later", n)
                       and self.cluster.log("n1").count("the damage is mended") >= n, "the segment is replaced")
            self.cluster.kill("n1")
            self.cluster.start("n1")
            wait_until(lambda: self.read("n1") == WRITTEN, "the value is there")
            self.assertEqual(self.cluster.output("value", "get", "later"), f"{number}\n")

    def test_a_segment_that_is_truncated_under_a_member_is_mended(self):
        self.begin()
        self.stop("n1", "n2", "n3")
        self.cluster.start("n1")
        wait_until(lambda: self.row("n1").get("role") not in (None, "unreachable"), "n1 has read its log")
        os.truncate(self.folder("n1") / "0000000000000001.log", 0)
        # As a follower, n1 first applies the entries that it has mapped. A leader would read the file again.
        self.cluster.kill("n1", signal.SIGSTOP)
        self.cluster.start("n2")
        self.cluster.start("n3")
        wait_until(lambda: self.read("n2") == WRITTEN, "the others have a leader")
        self.cluster.kill("n1", signal.SIGCONT)
        wait_until(lambda: self.cluster.check_runs("n1") or "the damage is mended" in self.cluster.log("n1"), "n1 is mended")
        self.is_whole()

    def start_with_read_error(self, name, file):
        """The first read of the file fails, in each thread."""
        self.cluster.wrapper = ["strace", "-D", "-f", "--seccomp-bpf", "-o", os.devnull, "-P", str(self.folder(name) / file),
                                "-e", "trace=pread64", "-e", "inject=pread64:error=EIO:when=1"]
        self.cluster.start(name)
        self.cluster.wrapper = []
        self.logs(name, "Input/output error")

    def test_a_read_error_at_a_start_is_mended_like_other_damage(self):
        self.begin()
        self.stop("n1")
        self.start_with_read_error("n1", "0000000000000001.log")
        self.logs("n1", "has got the data from the others")
        self.is_whole()

    def test_members_read_again_if_a_majority_had_a_read_error(self):
        self.begin()
        self.stop("n1", "n2", "n3")
        for name in ("n1", "n2"):
            self.start_with_read_error(name, "0000000000000001.log")
        wait_until(lambda: self.read("n1") == WRITTEN, "the value is there")
        self.assertIn("The files were intact when they were read again", self.cluster.log("n2"))

    def fill_segments_and_take_a_snapshot(self):
        for _ in range(3):
            self.cluster.output("value", "set", "filler", "x" * 12_000)
        self.cluster.output("snapshot", "take")

    def test_members_read_again_if_a_majority_could_not_read_its_snapshots(self):
        self.begin(3, ("--segment-size", "16KiB"))
        for _ in range(2):
            self.fill_segments_and_take_a_snapshot()
        for name in ("n1", "n2"):
            wait_until(lambda: not (self.folder(name) / "0000000000000001.log").exists(), f"{name} needs a snapshot")
        self.stop("n1", "n2", "n3")
        tracers = []
        for name in ("n1", "n2"):
            snapshots = [f"--trace-path={path}" for path in self.folder(name).glob("*.snapshot")]
            self.cluster.wrapper = ["strace", "-D", "-I1", "-f", "-o", os.devnull, *snapshots, "-e", "trace=pread64", "-e", "inject=pread64:error=EIO"]
            self.cluster.start(name)
            self.logs(name, "Input/output error")
            process = Path(f"/proc/{self.cluster.processes[name].pid}/status").read_text(encoding="utf-8")
            tracers.append(int(re.search(r"TracerPid:\s+([1-9]\d*)", process)[1]))
        self.cluster.wrapper = []
        self.cluster.start("n3")
        wait_until(lambda: self.row("n3").get("last"), "n3 answers")
        advice = wait_until(lambda: (said := self.cluster.call("status").stderr).count("reads its files again") == 2 and said, "both wait")
        self.assertNotIn("atomix recover", advice)
        for tracer in tracers:
            os.kill(tracer, signal.SIGTERM)  # the server goes on, and its reads work again
        self.is_whole()

    def test_files_that_cannot_be_removed_are_logged(self):
        self.begin(1, ("--segment-size", "16KiB"))
        self.cluster.output("snapshot", "take")
        self.stop("n1")
        kept = [min(self.folder("n1").glob(pattern)) for pattern in ("*.log", "*.snapshot")]
        self.cluster.wrapper = ["strace", "-D", "-f", "--seccomp-bpf", "-o", os.devnull, *(f"--trace-path={path}" for path in kept),
                                "-e", "trace=/^unlink", "-e", "inject=/^unlink:error=EPERM"]
        self.cluster.start("n1")
        for _ in range(3):
            self.fill_segments_and_take_a_snapshot()
        self.logs("n1", f"old log segments stay on the disk: Cannot remove {kept[0]}")
        self.logs("n1", f"old snapshots stay on the disk: Cannot remove {kept[1]}")

    def test_a_stale_backup_advises_the_intact_member(self):
        self.begin()
        self.stop("n1", "n2", "n3")
        for name in ("n1", "n2"):
            self.flip(name)
        for name in self.cluster.names:
            self.cluster.start(name)
        wait_until(lambda: [row["health"] for row in self.cluster.status()].count("damaged") == 2 and self.row("n3").get("last"), "all answer")
        advice = self.cluster.call("snapshot", "save", self.folder("backup"), "--stale").stderr
        self.assertIn("n3 has had no leader", advice)
        self.assertIn("A damaged log may still hold more", advice)

    def test_recovery_needs_no_intact_header(self):
        self.begin(1)
        self.cluster.output("value", "set", "later", "kept")
        self.stop("n1")
        self.flip("n1", old=b"ATOMIXWL", new=b"ATOMIXWM")
        self.assertEqual(self.recover_and_read("later"), "kept\n")

    def test_a_damaged_member_joins_no_other_cluster(self):
        self.begin()
        self.stop("n1", "n2", "n3")
        self.flip("n1")
        for name in self.cluster.names:
            self.folder(name).rename(self.folder(name + ".first"))
            self.cluster.start(name)
        self.cluster.output("value", "set", "other", "cluster")
        self.stop("n1")
        self.folder("n1").rename(self.folder("n1.second"))
        self.folder("n1.first").rename(self.folder("n1"))
        before = self.files("n1")
        self.cluster.start("n1")
        self.logs("n1", "belongs to another cluster")
        self.assertEqual(self.files("n1"), before)

    def test_a_lone_member_refuses_to_start_and_is_recovered_up_to_the_damage(self):
        self.begin(1)
        self.cluster.output("value", "set", "later", "lost-for-good")
        self.stop("n1")
        self.flip("n1", old=b"lost-for-good", new=b"lost-for-food")
        self.cluster.start("n1")
        self.assertEqual(self.cluster.processes["n1"].wait(PATIENCE), 1)
        self.assertIn("fewer than three voters. Keep its data directory", self.cluster.log("n1"))
        self.assertNotIn("from the others", self.cluster.log("n1"))
        before = self.files("n1")
        asked = call("recover", "--data", self.folder("n1"))
        self.assertIn("is used only up to the damage", asked.stderr)
        self.assertEqual((asked.returncode, self.files("n1")), (1, before))
        self.assertEqual(self.recover_and_read("later"), "")


if __name__ == "__main__":
    unittest.main()
