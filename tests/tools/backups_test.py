# SPDX-License-Identifier: Apache-2.0
"""`atomix snapshot save` and `restore`, and snapshots that are damaged or cross a slow link."""

import glob
import json
import os
import pty
import re
import resource
import shlex
import shutil
import signal
import stat
import subprocess
import types
import unittest

from cluster import PATIENCE, PROGRAM, Cluster, Process, call, environment, free_ports, wait_until
from raw_client import CLIENT_HELLO, RawClient
from slow_link import REQUESTS, RESPONSES, SNAPSHOT_PART, SNAPSHOT_REQUEST, SlowLink

SMALL = ("--segment-size", "1MiB")


class WithCluster(unittest.TestCase):
    def start(self, members=1, megabytes=0, flags=()):
        self.cluster = self.enterContext(Cluster(members=members, flags=flags))
        self.file = self.path("backup")
        self.succeed("value", "set", "v", "saved")
        self.fill(megabytes)

    def fill(self, megabytes):
        with open(self.path("megabyte"), "wb") as out:
            out.write(os.urandom(1_000_000))
        for key in range(megabytes):
            self.succeed("map", "put", "m", key, "--file", self.path("megabyte"))

    def path(self, *names):
        return os.path.join(self.cluster.directory, *names)

    def succeed(self, *arguments):
        done = self.cluster.call(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def refusal(self, *arguments):
        done = self.cluster.call(*arguments)
        self.assertEqual((done.returncode, done.stdout), (1, ""), done.stderr)
        return done.stderr

    def spawn(self, *arguments, **options):
        process = subprocess.Popen([PROGRAM, *arguments], env=environment({"ATOMIX_CONNECT": self.cluster.servers}),
                                   **{"stderr": subprocess.PIPE, **options})
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def serve(self, *arguments):
        return self.enterContext(Process(PROGRAM, "server", *arguments))

    def assert_intact(self, data):
        with open(self.path("received"), "wb") as out:
            out.write(data)
        self.succeed("snapshot", "inspect", self.path("received"))

    def open_snapshots(self):
        folder = f"/proc/{self.cluster.processes['n1'].pid}/fd"
        return [fd for fd in os.listdir(folder) if ".snapshot" in os.path.realpath(os.path.join(folder, fd))]

    def newest_snapshot(self):
        return max(glob.glob(self.path("n1", "*.snapshot")))

    def damage_newest(self):
        with open(self.newest_snapshot(), "r+b") as file:
            file.seek(-1000, os.SEEK_END)
            file.write(b"damage")

    def cut_log(self):
        """After two snapshots of everything, a newcomer cannot be served from the log."""
        for _ in range(2):
            self.succeed("value", "set", "w", "later")
            self.succeed("snapshot", "save", self.file)


class Targets(WithCluster):
    def test_standard_output_gets_the_backup_and_nothing_else(self):
        self.start(megabytes=2)
        for name in ("-", "/dev/stdout"):
            data, errors = self.spawn("snapshot", "save", name, stdout=subprocess.PIPE).communicate(timeout=PATIENCE)
            self.assertEqual(errors, b"")
            self.assert_intact(data)
        outside, terminal = pty.openpty()
        self.addCleanup(os.close, outside)
        self.addCleanup(os.close, terminal)
        refused = self.spawn("snapshot", "save", "-", stdout=terminal)
        self.assertIn(b"is a terminal", refused.communicate(timeout=PATIENCE)[1])
        self.assertEqual(refused.returncode, 1)

    def test_only_the_owner_may_read_data_and_backups(self):
        self.addCleanup(os.umask, os.umask(0))
        self.start()
        os.close(os.open(self.path("again.part"), os.O_CREAT, 0o666))  # as a killed command leaves it
        for name in ("backup", "again"):
            self.succeed("snapshot", "save", self.path(name))
        self.cluster.kill("n1")
        restored = call("snapshot", "restore", self.file, "--data", self.path("new", "r"), "--id", "r", "--address", f"127.0.0.1:{free_ports(1)[0]}")
        self.assertEqual(restored.returncode, 0, restored.stderr)
        folders = [self.path("n1"), self.path("new"), self.path("new", "r")]
        files = [self.file, self.path("again"), *glob.glob(self.path("n1", "*")), *glob.glob(self.path("new", "r", "*"))]
        self.assertEqual({path: oct(stat.S_IMODE(os.stat(path).st_mode)) for path in folders + files},
                         dict.fromkeys(folders, "0o700") | dict.fromkeys(files, "0o600"))

    def test_links_pipes_and_modes_stay(self):
        self.start()
        os.symlink("backup", self.path("link"))
        self.succeed("snapshot", "save", self.path("link"))
        for mode in (0o600, 0o444):
            os.chmod(self.file, mode)
            self.succeed("snapshot", "save", self.path("link"))
            self.assertTrue(os.path.islink(self.path("link")))
            self.assertEqual(stat.S_IMODE(os.stat(self.file).st_mode), mode)
        os.mkfifo(self.path("pipe"))
        saving = self.spawn("snapshot", "save", self.path("pipe"), stdout=subprocess.PIPE)
        with open(self.path("pipe"), "rb") as pipe:
            self.assert_intact(pipe.read())
        self.assertEqual(saving.wait(PATIENCE), 0)
        self.assertTrue(stat.S_ISFIFO(os.stat(self.path("pipe")).st_mode))
        self.assertIn("Is a directory", self.refusal("snapshot", "save", self.cluster.directory))

    def test_an_interrupted_save_leaves_the_old_file_and_nothing_else(self):
        self.start(megabytes=3)
        with open(self.file, "w", encoding="utf-8") as out:
            out.write("old")
        for number in (signal.SIGINT, signal.SIGTERM):
            with SlowLink(0, REQUESTS, RESPONSES) as link:
                link.open.clear()
                saving = self.spawn("snapshot", "save", self.file, "--from", link.to(self.cluster.ports["n1"]),
                                    preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
                wait_until(lambda: link.carriers, "the first part")
                self.assertIn("Another backup", self.refusal("snapshot", "save", self.file))
                self.assertTrue(self.open_snapshots())
                saving.send_signal(number)
                self.assertEqual(saving.wait(PATIENCE), -number)
            wait_until(lambda: not self.open_snapshots(), "the server closes the file")
        full = self.spawn("snapshot", "save", self.file,
                          preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20)))
        self.assertIn(b"Cannot write to", full.communicate(timeout=PATIENCE)[1])
        self.assertEqual(glob.glob(self.file + "*"), [self.file])
        with open(self.file, encoding="utf-8") as kept:
            self.assertEqual(kept.read(), "old")

    def test_a_long_save_shows_progress_on_a_terminal(self):
        self.start(megabytes=2)
        outside, terminal = pty.openpty()
        self.addCleanup(os.close, outside)
        with SlowLink(0, REQUESTS, RESPONSES, bytes_per_second=1_500_000) as link:
            saving = self.spawn("snapshot", "save", self.file, "--from", link.to(self.cluster.ports["n1"]),
                                stdout=subprocess.DEVNULL, stderr=terminal)
            os.close(terminal)
            self.assertEqual(saving.wait(PATIENCE), 0)
        self.assertIn(b"of 2.0 MB", os.read(outside, 4096))


class SlowDisk(WithCluster):
    def delay_syncs(self, delay):
        if not shutil.which("strace"):
            self.skipTest("strace is missing")
        tracer = self.enterContext(Process("strace", "-f", "-o", os.devnull, "-e", "trace=fdatasync,fsync", "-e",
                                           f"inject=fdatasync,fsync:delay_exit={delay}", "-p", self.cluster.processes["n1"].pid))
        if "attached" not in (line := tracer.line_with("strace:")):
            self.skipTest(line)

    def test_a_save_outlasts_its_timeout_while_the_snapshot_grows(self):
        self.start(megabytes=16)
        self.delay_syncs("250ms")
        self.succeed("snapshot", "save", self.file, "--timeout", "2s")
        self.assertGreater(os.path.getsize(self.file), 16_000_000)

    def test_a_save_gives_up_if_the_disk_hangs(self):
        self.start(megabytes=3)
        self.succeed("snapshot", "save", self.file)  # the first one writes to the log, to turn snapshots on
        self.succeed("value", "set", "v", "newer")
        self.delay_syncs("60s")
        self.assertIn("did not answer within 1000 ms", self.refusal("snapshot", "save", self.file, "--timeout", "1s"))


class Sources(WithCluster):
    def test_the_chosen_member_sends_it(self):
        self.start(members=3)
        for name in self.cluster.names:
            self.succeed("snapshot", "save", self.file, "--from", name)
            wait_until(lambda: re.search(r"took snapshot .*sent snapshot \d+ \(\d+ bytes\) to client", self.cluster.log(name), re.S),
                  "its log says so")
        self.assertIn("These do: n", self.refusal("snapshot", "save", self.file, "--from", "n9"))

    def test_members_that_cannot_write_are_passed_over(self):
        self.start(members=3)
        followers = [name for name in self.cluster.names if name != self.cluster.leader()]
        plain = types.SimpleNamespace(wrap_socket=lambda connection, **_: connection)
        for name in followers:
            os.mkdir(self.path(name, "taken.snapshot.new"))  # where a snapshot is written first
            # A backup that stalls after its first bytes keeps the member's one copy in memory.
            stalled = RawClient(self.cluster.ports[name], plain)
            self.addCleanup(stalled.close)
            stalled.send(CLIENT_HELLO, {})
            stalled.request({11: {3: 1, 5: 16}})
            self.assertIn(b"ATOMIXSN", stalled.receive(RESPONSES))
        self.succeed("value", "set", "v", "newer than these copies")
        done = self.succeed("snapshot", "save", self.file)
        for name in followers:
            self.assertIn(f"No backup from {name}: a snapshot could not be written", done.stderr)
        self.assertIn("could not be written", self.refusal("snapshot", "save", self.file, "--from", followers[0]))

    def kill_followers(self):
        followers = sorted(set(self.cluster.names) - {self.cluster.leader()})
        for name in followers:
            self.cluster.kill(name)
        wait_until(lambda: not any(m["leader"] for m in self.cluster.status()), "the leader steps down")
        return followers

    def test_it_waits_for_an_election(self):
        self.start(members=3)
        followers = self.kill_followers()
        saving = self.spawn("snapshot", "save", self.file, stdout=subprocess.PIPE)
        self.cluster.start(followers[0])
        errors = saving.communicate(timeout=PATIENCE)[1]
        self.assertEqual(saving.returncode, 0, errors)

    def test_without_a_majority_only_if_asked_for(self):
        self.start(members=3)
        self.kill_followers()
        self.assertIn("add --stale", self.refusal("snapshot", "save", self.file, "--timeout", "1s"))
        done = self.succeed("snapshot", "save", self.file, "--stale", "-o", "json")
        self.assertIn("Acknowledged writes may be missing", done.stderr)
        self.assertTrue(json.loads(done.stdout)["stale"])
        self.assertEqual(json.loads(self.succeed("snapshot", "inspect", self.file, "-o", "json").stdout)[0]["resources"], 1)


class Damage(WithCluster):
    def test_a_backup_makes_an_idle_member_replace_its_snapshot(self):
        self.start(megabytes=3)
        self.succeed("snapshot", "save", self.file)
        newest = self.newest_snapshot()
        for harm in (self.damage_newest, lambda: os.truncate(newest, 2000), lambda: os.truncate(newest, 0),
                     lambda: os.remove(newest)):
            harm()
            self.assertIn("Trying again", self.succeed("snapshot", "save", self.file).stderr)
            self.succeed("snapshot", "inspect", self.file)
            self.succeed("snapshot", "inspect", newest)
        self.assertIn("A new snapshot replaces it", self.cluster.log("n1"))

    def test_a_damaged_stream_fails_and_the_next_one_is_intact(self):
        self.start(megabytes=3)
        self.succeed("snapshot", "save", self.file)
        self.damage_newest()
        first = self.spawn("snapshot", "save", "-", stdout=subprocess.DEVNULL)
        self.assertRegex(first.communicate(timeout=PATIENCE)[1], b"damaged at offset .* repeat the command")
        self.assertEqual(first.returncode, 1)
        self.assert_intact(self.spawn("snapshot", "save", "-", stdout=subprocess.PIPE).communicate(timeout=PATIENCE)[0])

    def test_a_member_reports_it_to_the_leader(self):
        self.start(megabytes=4, flags=SMALL)
        self.cut_log()
        self.damage_newest()
        joiner = self.serve("--id", "n2", "--address", f"127.0.0.1:{free_ports(1)[0]}", "--join", self.cluster.servers,
                            "--data", self.path("n2"))
        self.assertIn("does not match its checksum", joiner.line_with("arrived damaged"))
        joiner.line_with("received snapshot")
        joiner.line_with("installed snapshot")
        self.assertEqual(sum("arrived damaged" in line for line in joiner.seen), 1)
        self.assertRegex(self.cluster.log("n1"), r"(?s)cannot be sent: .*does not match its checksum.*took snapshot.* to n2")


class Distance(WithCluster):
    def test_a_backup_takes_few_round_trips_on_one_connection(self):
        self.start(megabytes=16)
        with SlowLink(0.15, REQUESTS, RESPONSES) as link:
            self.succeed("snapshot", "save", self.file, "--from", link.to(self.cluster.ports["n1"]))
        self.assertLessEqual(link.round_trips, 6, "two of them ask for the status")
        self.assertEqual(len(link.carriers), 1)
        self.assertLess(link.answer_bytes, os.path.getsize(self.file) + 10_000)
        self.assertEqual(self.open_snapshots(), [])

    def test_a_member_gets_each_byte_once_in_few_round_trips(self):
        self.start(megabytes=16, flags=SMALL)
        link = self.enterContext(SlowLink(0.15, SNAPSHOT_REQUEST, SNAPSHOT_PART))
        first, port = link.to(self.cluster.ports["n1"]), free_ports(1)[0]
        self.cluster.kill("n1", signal.SIGTERM)
        self.cluster.processes["n1"].wait()
        self.serve("--id", "n1", "--address", first, "--listen", self.cluster.servers, "--data", self.path("n1"), *SMALL)
        self.cut_log()
        joiner = self.serve("--id", "n2", "--address", link.to(port), "--listen", f"127.0.0.1:{port}", "--join", first,
                            "--data", self.path("n2"))
        joiner.line_with("installed snapshot")
        self.assertLess(link.answer_bytes, os.path.getsize(self.file) + 50_000)
        self.assertLessEqual(link.round_trips, 30, "one part at a time would take 245")


class ClusterName(WithCluster):
    def test_a_restore_keeps_it_unless_another_is_chosen(self):
        self.start(flags=("--cluster-name", "production"))
        self.succeed("snapshot", "save", self.file)
        self.assertEqual(json.loads(self.succeed("snapshot", "inspect", self.file, "-o", "json").stdout)[0]["cluster_name"], "production")
        for name, flags, words in (("production", (), "keeps its name 'production'"),
                                   ("test", ("--cluster-name", "test"), "refuses clients of 'production'")):
            address = f"127.0.0.1:{free_ports(1)[0]}"
            member = ("--id", "r", "--address", address, "--data", self.path(name))
            said = self.succeed("snapshot", "restore", self.file, *member, *flags).stderr
            self.assertIn(words, said)
            self.assertIn(f"--cluster-name {name}", said)
            self.serve(*member, "--cluster-name", name)
            self.assertEqual(self.succeed("value", "get", "v", "--connect", address, "--cluster-name", name).stdout, "saved\n")
            self.succeed("snapshot", "save", self.path("again"), "--connect", address)
            self.assertIn(f"from the cluster '{name}'", self.succeed("snapshot", "inspect", self.path("again")).stderr)


class Restore(WithCluster):
    def setUp(self):
        self.start(megabytes=2)
        self.succeed("snapshot", "save", self.file)
        self.address = f"127.0.0.1:{free_ports(1)[0]}"
        self.data = self.path("it's a $volume")
        self.restore = ("snapshot", "restore", self.file, "--id", "r", "--address", self.address, "--data", self.data)

    def assert_refused(self, words):
        self.assertIn(words, self.refusal("log", "verify", self.data))
        self.assertIn(words, self.refusal("recover", "--data", self.data, "--accept-data-loss"))
        started = call("server", "--id", "r", "--cluster", f"r={self.address}", "--data", self.data)
        self.assertNotEqual(started.returncode, 0)
        self.assertIn(words, started.stderr)

    def test_a_failed_one_never_starts_and_can_be_repeated(self):
        failed = self.spawn(*self.restore, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20)))
        self.assertNotEqual(failed.wait(PATIENCE), 0)
        self.assert_refused("Repeat the restore")
        self.succeed(*self.restore)
        self.assertIn("not empty", self.refusal(*self.restore))
        os.truncate(glob.glob(glob.escape(self.data) + "/*.snapshot")[0], 1 << 20)
        self.assert_refused("Repeat the restore")
        self.succeed(*self.restore)
        self.serve("--id", "r", "--cluster", f"r={self.address}", "--data", self.data)
        self.assertEqual(self.succeed("value", "get", "v", "--connect", self.address).stdout, "saved\n")

    def test_the_printed_commands_start_a_cluster_on_fresh_volumes(self):
        for volume in (self.data, self.path("joiner")):
            os.makedirs(os.path.join(volume, "lost+found"))
        self.assertIn("holds no log", call("log", "verify", self.data).stderr)
        self.assertIn("not a data directory", self.refusal("recover", "--data", self.data))
        said = self.succeed(*self.restore, "--cluster-name", "the test").stderr
        self.assertIn("ONE machine only", said)
        self.assertRegex(said, "has the name 'the test', and refuses clients of 'atomix'")
        start, join = re.findall(r"^  atomix (server .* --no-new-cluster.*)$", said, re.M)
        for word, value in (("NAME", "j"), ("DIR", self.path("joiner")), ("HOST:PORT", f"127.0.0.1:{free_ports(1)[0]}")):
            join = join.replace(word, value)
        for command in (start, join):
            self.addCleanup(Process("sh", "-c", f"exec {shlex.quote(PROGRAM)} {command}").end)
        wait_until(lambda: call("leader", "transfer", "j", "--connect", self.address).returncode == 0, "j leads")
        self.assertEqual(self.succeed("value", "get", "v", "--connect", self.address).stdout, "saved\n")
        self.assertEqual(os.listdir(os.path.join(self.data, "lost+found")), [])


class RestoreOnEachHost(WithCluster):
    def test_only_one_becomes_a_cluster(self):
        self.start(members=3)
        cluster = self.cluster
        self.succeed("snapshot", "save", self.file)
        for name in cluster.names:
            cluster.kill(name)
            shutil.rmtree(self.path(name))
            os.remove(self.path(name + ".log"))
            self.succeed("snapshot", "restore", self.file, "--id", name, "--address", f"127.0.0.1:{cluster.ports[name]}",
                         "--data", self.path(name))
        cluster.start("n1")
        wait_until(lambda: "waits for a majority of its list" in cluster.log("n1"), "n1 asks the others")
        self.assertNotEqual(cluster.call("value", "get", "v", "--timeout", "500ms").returncode, 0)
        cluster.kill("n1", signal.SIGSTOP)  # so that n2 and n3 meet only each other
        cluster.start("n2")
        cluster.start("n3")
        stopped = wait_until(lambda: [name for name in ("n2", "n3") if cluster.processes[name].poll()], "a restored member stops")
        self.assertIn("two restores or recoveries", cluster.log(stopped[0]))
        for name in cluster.names:
            cluster.kill(name)
            self.assertNotIn(f"leader is {name}", cluster.log(name))

        for name in ("n2", "n3"):
            shutil.rmtree(self.path(name))
        cluster.start("n1")
        for name in ("n2", "n3"):
            self.serve(*cluster.command(name)[2:], "--join", f"127.0.0.1:{cluster.ports['n1']}")
        wait_until(lambda: cluster.call("leader", "transfer", "n3").returncode == 0, "n3 has joined")
        self.assertEqual(self.succeed("value", "get", "v").stdout, "saved\n")

    def test_the_printed_commands_make_one_cluster(self):
        def printed(name, address, data):
            said = self.succeed("snapshot", "restore", self.file, "--id", name, "--address", address, "--data", data).stderr
            return [shlex.split(command) for command in re.findall(r"^  atomix server (.*)$", said, re.M)]

        self.start(members=3)
        cluster = self.cluster
        self.succeed("snapshot", "save", self.file)
        self.assertIn("n2=127.0.0.1:1,n1=HOST:PORT,n3=HOST:PORT", printed("n2", "127.0.0.1:1", self.path("moved"))[0])
        self.assertIn("m=127.0.0.1:1,NAME=HOST:PORT,NAME=HOST:PORT", printed("m", "127.0.0.1:1", self.path("renamed"))[0])
        addresses = {name: f"127.0.0.1:{cluster.ports[name]}" for name in cluster.names}
        for name in cluster.names:
            cluster.kill(name)
            shutil.rmtree(self.path(name))
        commands = {name: printed(name, addresses[name], self.path(name)) for name in ("n1", "n2")}
        both = [self.serve(*start) for start, _ in commands.values()]
        stopped = wait_until(lambda: [server for server in both if server.process.poll()], "a restored member stops")
        stopped[0].line_with("two restores or recoveries")
        for server in both:
            server.end()

        start, join = commands["n1"]
        self.serve(*start)
        self.serve(*({"NAME": "n3", "DIR": self.path("n3"), "HOST:PORT": addresses["n3"]}.get(word, word) for word in join))
        wait_until(lambda: cluster.call("leader", "transfer", "n3").returncode == 0, "n3 has joined")
        self.assertEqual(self.succeed("value", "get", "v").stdout, "saved\n")

    def test_addresses_to_join_are_asked_too(self):
        self.start()
        self.succeed("snapshot", "save", self.file)
        a, b = (f"127.0.0.1:{port}" for port in free_ports(2))
        members = [("--id", name, "--address", address, "--data", self.path(name)) for name, address in (("a", a), ("b", b))]
        for member in members:
            self.succeed("snapshot", "restore", self.file, *member)
        self.serve(*members[0], "--join", a).line_with("leader is a")
        second = self.serve(*members[1], "--join", f"{a},{b}")
        second.line_with("two restores or recoveries")
        self.assertNotEqual(second.wait(), 0)


if __name__ == "__main__":
    unittest.main()
