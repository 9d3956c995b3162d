# SPDX-License-Identifier: Apache-2.0
"""An operator's mistakes, on real processes: docs/operate/troubleshooting.md."""

import gzip
import json
import os
import resource
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from cluster import PATIENCE, PROGRAM, Process, call, environment, free_ports, wait_until
from slow_link import SNAPSHOT_PART, SNAPSHOT_REQUEST, SlowLink


class Mistakes(unittest.TestCase):
    def setUp(self):
        self.directory = Path(tempfile.mkdtemp(prefix="atomix-test-"))
        self.addCleanup(shutil.rmtree, self.directory, ignore_errors=True)
        self.ports = free_ports(7)
        self.servers = {}

    def at(self, *numbers):
        return ",".join(f"127.0.0.1:{self.ports[n]}" for n in numbers)

    def listed(self, first=1):
        return ",".join(f"n{i + 1}={self.at(first + i)}" for i in range(3))

    def serve(self, data, *flags, name=None):
        with open(self.directory / f"{data}.log", "w", encoding="utf-8") as log:
            server = subprocess.Popen([PROGRAM, "server", "--id", name or data, "--data", self.directory / data, *flags],
                                      env=environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        self.servers[data] = server
        return server

    def kill(self, *names):
        for name in names:
            self.servers[name].kill()
            self.servers[name].wait()

    def log(self, data):
        return (self.directory / f"{data}.log").read_text()

    def logs(self, data, words):
        wait_until(lambda: words in self.log(data), f"{data} logs {words!r}")

    def call(self, *arguments, to=(1, 2, 3)):
        return call(*arguments, env={"ATOMIX_CONNECT": self.at(*to)})

    def succeed(self, *arguments, **options):
        return wait_until(lambda: (done := self.call(*arguments, **options)).returncode == 0 and done, arguments).stdout

    def members(self):
        done = self.call("member", "list", "-o", "json", "--timeout", "2s")
        return sorted((m["name"], m["role"]) for m in json.loads(done.stdout or "[]"))

    def survives_one(self, **options):
        wait_until(lambda: "Healthy. The cluster survives 1" in self.call("status", **options).stderr, "all is well")

    def three(self, *flags):
        for name in ("n1", "n2", "n3"):
            self.serve(name, "--cluster", self.listed(), *flags)
        self.succeed("leader", "transfer", "n1")
        self.succeed("value", "set", "x", "kept")
        self.survives_one()

    def goes_on_without(self, name):
        self.survives_one()
        self.kill(name)
        self.succeed("value", "set", "y", "written")
        self.assertEqual(self.succeed("value", "get", "x"), "kept\n")

    def process(self, *arguments):
        return self.enterContext(Process(*arguments, env={"ATOMIX_CONNECT": self.at(1, 2, 3)}))

    def grow_and_empty_the_founder(self):
        self.serve("n1", "--cluster", f"n1={self.at(1)}")
        self.succeed("value", "set", "x", "kept")
        for i in (2, 3):
            self.serve(f"n{i}", "--address", self.at(i), "--join", self.at(1))
        self.survives_one()
        self.kill("n1")
        shutil.rmtree(self.directory / "n1")

    def test_a_founder_that_must_not_found_takes_its_old_place(self):
        self.grow_and_empty_the_founder()
        self.serve("n1", "--cluster", f"n1={self.at(1)}", "--no-new-cluster")
        self.assertEqual(self.succeed("value", "get", "x", to=[1]), "kept\n")
        self.goes_on_without("n2")

    def test_only_init_creates_a_cluster(self):
        def start(*names):
            for name in names:
                self.serve(name, "--cluster", self.listed(), "--no-new-cluster")
                self.logs(name, "waits for its cluster, or for atomix init")

        def refusal(words):
            wait_until(lambda: words in (done := self.call("init", "--timeout", "300ms", to=[1])).stderr and done.returncode == 1, words)

        start("n1", "n2")
        refusal("needs every member, but n3")
        start("n3")
        wait_until(lambda: "run atomix init" in self.call("status").stderr, "status names the command")
        self.assertNotIn("init asks", self.log("n1"))
        for command in (("value", "get", "x"), ("lock", "run", "l", "true")):
            wait_until(lambda words=command: "waits for atomix init" in self.call(*words[:2], "--timeout", "500ms", *words[2:]).stderr, command)
        self.assertIn("are a new cluster now", self.call("init", to=[2]).stderr)
        self.logs("n1", "created the new, empty cluster")
        self.succeed("value", "set", "x", "kept")
        self.assertIn("exists already", self.call("init").stderr)
        self.assertEqual(self.succeed("value", "get", "x"), "kept\n")

        self.kill("n1", "n2", "n3")
        for name in ("n1", "n2"):
            shutil.rmtree(self.directory / name)
        start("n1", "n2")
        self.serve("n3", "--cluster", self.listed())
        refusal("n3 belongs to a cluster already")
        self.assertNotIn("init asks", self.log("n1") + self.log("n2"))

    def test_simultaneous_inits_make_one_cluster(self):
        for name in ("n1", "n2", "n3"):
            self.serve(name, "--cluster", self.listed(), "--no-new-cluster")
        for command in [self.process(PROGRAM, "init") for _ in range(3)]:
            self.assertRegex(command.line_with("cluster"), "The members were empty, and are a new cluster now|exists already")
            self.assertEqual(command.wait(), 0)
        self.survives_one()
        self.assertEqual(len({member["cluster_uuid"] for member in json.loads(self.succeed("status", "-o", "json"))}), 1)

    def test_empty_servers_beside_a_restored_one_are_told_to_join(self):
        self.three()
        self.succeed("snapshot", "save", self.directory / "backup")
        self.kill("n1", "n2", "n3")
        for name in ("n1", "n2", "n3"):
            shutil.rmtree(self.directory / name)
        self.succeed("snapshot", "restore", self.directory / "backup", "--id", "n1", "--address", self.at(1), "--data", self.directory / "n1")
        for name in ("n1", "n2", "n3"):
            self.serve(name, "--cluster", self.listed(), "--no-new-cluster")
        advice = wait_until(lambda: (said := self.call("status").stderr).count("start it with --join") == 2 and said, "both are told")
        self.assertNotIn("atomix init", advice)
        self.assertNotIn("atomix init", self.call("value", "get", "x", "--timeout", "500ms", to=[2]).stderr)

    def test_fencing_tokens_grow_after_a_wipe(self):
        tokens = []
        for _ in range(2):
            self.serve("n1", "--cluster", f"n1={self.at(1)}", "--no-new-cluster")
            self.succeed("init", to=[1])
            tokens += [int(self.succeed("lock", "run", "l", "--", "sh", "-c", "echo $ATOMIX_FENCE", to=[1])) for _ in range(2)]
            self.kill("n1")
            shutil.rmtree(self.directory / "n1")
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_a_second_cluster_from_init_stops(self):
        self.grow_and_empty_the_founder()
        for name in ("n2", "n3"):
            self.servers[name].send_signal(signal.SIGSTOP)
        founder = self.serve("n1", "--cluster", f"n1={self.at(1)}", "--no-new-cluster")
        self.succeed("init", to=[1])
        for name in ("n2", "n3"):
            self.servers[name].send_signal(signal.SIGCONT)
        self.assertEqual(founder.wait(PATIENCE), 2)
        self.assertIn("has founded a new cluster", self.log("n1"))

    def test_a_second_cluster_stops_and_stays_stopped(self):
        self.grow_and_empty_the_founder()
        for _ in range(2):
            self.assertEqual(self.serve("n1", "--cluster", f"n1={self.at(1)}").wait(PATIENCE), 2)
            self.assertIn("start it with --no-new-cluster", self.log("n1"))
        self.assertNotIn("listens at", self.log("n1"))

    def test_clones_stay_away_from_the_original(self):
        self.three()
        for i in (1, 2, 3):
            self.servers[f"n{i}"].send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, self.servers[f"n{i}"].pid, os.WSTOPPED)
            shutil.copytree(self.directory / f"n{i}", self.directory / f"c{i}")
            self.servers[f"n{i}"].send_signal(signal.SIGCONT)
        # Alone it has no majority, and a restart without the list changes nothing.
        self.serve("c2", "--cluster", f"n2={self.at(5)}", name="n2")
        self.logs("c2", "does not dial")
        self.kill("c2")
        self.serve("c2", "--address", self.at(5), name="n2")
        self.logs("c2", "listens at")
        self.assertNotEqual(self.call("value", "set", "x", "test", "--timeout", "1s", to=[5]).returncode, 0)
        for i in (1, 3):
            self.serve(f"c{i}", "--cluster", self.listed(4), name=f"n{i}")
        self.succeed("value", "set", "x", "test", to=[4, 5, 6])
        self.assertEqual(self.succeed("value", "get", "x"), "kept\n")
        self.assertNotIn("refused a node", self.log("n1") + self.log("n2") + self.log("n3"))

    def test_a_clone_that_reaches_the_original_stops_and_stays_stopped(self):
        self.three()
        self.kill("n3")
        shutil.copytree(self.directory / "n3", self.directory / "c3")
        self.serve("n3", "--cluster", self.listed())
        self.survives_one()
        for _ in range(2):
            self.assertEqual(self.serve("c3", "--cluster", f"n1={self.at(1)},n3={self.at(6)}", name="n3").wait(PATIENCE), 2)
            self.assertIn("this data directory is a copy", self.log("c3"))
        self.assertNotIn("listens at", self.log("c3"))
        self.goes_on_without("n2")

    def test_an_original_gets_its_place_back_from_a_clone(self):
        self.three()
        self.kill("n3")
        shutil.copytree(self.directory / "n3", self.directory / "c3")
        self.serve("c3", "--address", self.at(6), name="n3")
        wait_until(lambda: self.at(6) in self.call("member", "list").stdout, "the clone has the place of n3")
        self.succeed("value", "set", "z", "meanwhile")
        self.assertEqual(self.serve("n3", "--cluster", self.listed()).wait(PATIENCE), 2)
        self.assertIn("If this is the original", self.log("n3"))
        self.kill("c3")
        (self.directory / "n3" / "copy").unlink()
        self.serve("n3", "--cluster", self.listed())
        self.goes_on_without("n2")
        self.assertEqual(self.succeed("value", "get", "z"), "meanwhile\n")

    def test_three_founders_of_five_stop_their_second_cluster(self):
        self.three()
        for i in (4, 5):
            self.serve(f"n{i}", "--address", self.at(i), "--join", self.at(1))
        wait_until(lambda: "survives 2" in self.call("status").stderr, "there are five")
        self.kill("n1", "n2", "n3", "n4", "n5")
        for name in ("n1", "n2", "n3"):
            shutil.rmtree(self.directory / name)
        self.three()
        self.serve("n4", "--address", self.at(4))
        self.assertEqual([self.servers[name].wait(PATIENCE) for name in ("n1", "n2", "n3")], [2, 2, 2])
        self.assertIn("has founded a new cluster", self.log("n1"))

    def test_a_removal_does_not_count_on_a_member_that_has_just_stopped(self):
        self.three("--election-timeout", "2s")
        self.kill("n3")
        self.assertIn("must be running and up to date", self.call("member", "remove", "n2").stderr)
        self.succeed("value", "set", "y", "written")

    def test_a_deleted_directory_is_reported_and_its_data_can_be_saved(self):
        def deleted(folder):
            shutil.rmtree(folder, ignore_errors=True)  # fails if the server adds a file meanwhile
            return not folder.exists()

        self.three()
        wait_until(lambda: all(deleted(self.directory / name) for name in ("n1", "n2", "n3")), "the directories are gone")
        wait_until(lambda: self.call("status").stdout.count("directory_gone") == 3, "status reports it")
        self.logs("n1", "is no data directory any more")
        self.assertNotEqual(self.call("value", "set", "x", "lost", "--timeout", "1s").returncode, 0)
        self.succeed("snapshot", "save", self.directory / "backup", "--stale")
        self.succeed("snapshot", "restore", self.directory / "backup", "--id", "m", "--address", self.at(4), "--data", self.directory / "m")
        self.serve("m", "--cluster", f"m={self.at(4)}")
        self.assertEqual(self.succeed("value", "get", "x", to=[4]), "kept\n")

    def test_no_write_is_acknowledged_once_the_directory_is_gone(self):
        def empty(folder):
            for file in folder.iterdir():
                file.unlink(missing_ok=True)

        def replace(folder):
            shutil.copytree(folder.rename(f"{folder} old"), folder, ignore=shutil.ignore_patterns("*.new", "*.tmp"))

        losses = {"deleted": lambda folder: shutil.rmtree(folder, ignore_errors=True), "emptied": empty,
                  "moved": lambda folder: folder.rename(f"{folder} away"), "replaced": replace}
        for number, (name, lose) in enumerate(losses.items(), 1):
            with self.subTest(name):
                self.serve(name, "--cluster", f"{name}={self.at(number)}")
                self.succeed("value", "set", "x", "kept", to=[number])
                lose(self.directory / name)
                self.assertNotEqual(self.call("value", "set", "x", "lost", "--timeout", "500ms", to=[number]).returncode, 0)

    def test_writes_wait_until_the_members_own_directory_is_back(self):
        def is_reported():
            return "directory_gone" in self.call("status", to=[1]).stdout

        def takes_writes():
            return self.call("value", "set", "x", "early", "--timeout", "1s", to=[1]).returncode == 0

        self.serve("n1", "--cluster", f"n1={self.at(1)}")
        self.succeed("value", "set", "x", "old", to=[1])
        own, away = self.directory / "n1", self.directory / "away"
        own.rename(away)
        wait_until(is_reported, "status reports it")
        self.assertFalse(takes_writes())
        away.rename(own)
        self.succeed("value", "set", "x", "new", to=[1])
        self.kill("n1")
        self.serve("n1", "--cluster", f"n1={self.at(1)}")
        self.assertEqual(self.succeed("value", "get", "x", to=[1]), "new\n")

    def test_a_volume_that_is_mounted_late_keeps_its_data(self):
        command = ("n1", "--cluster", f"n1={self.at(1)}", "--no-new-cluster")
        own, volume = self.directory / "n1", self.directory / "volume"
        self.serve(*command)
        self.succeed("init", to=[1])
        self.succeed("value", "set", "x", "kept", to=[1])
        for runs_init in (True, False):
            self.kill("n1")
            own.rename(volume)
            server = self.serve(*command)
            self.logs("n1", "waits for its cluster, or for atomix init")
            own.rename(self.directory / f"hidden {runs_init}")
            volume.rename(own)
            if runs_init:
                self.assertEqual(self.call("init", "--timeout", "1s", to=[1]).returncode, 1)
            self.assertEqual(server.wait(PATIENCE), 1)
            self.serve(*command)
            self.assertEqual(self.succeed("value", "get", "x", to=[1]), "kept\n")

    def test_a_client_keeps_the_name_of_its_first_cluster(self):
        def serve_cluster(name, *flags):
            self.serve(name, "--cluster", f"n1={self.at(1)}", "--cluster-name", name, *flags, name="n1")
            self.succeed("value", "set", "x", name, to=[1])

        serve_cluster("test")
        watcher = self.enterContext(Process(PROGRAM, "value", "watch", "x", "--resume", "--connect", self.at(1)))
        watcher.line_with("watching")
        self.kill("test")
        serve_cluster("successor", "--cluster-alias", "test")
        watcher.line_with("Watching again")
        self.kill("successor")
        serve_cluster("production")
        watcher.line_with("this is cluster 'production', not 'test'")
        self.assertEqual(watcher.wait(), 1)

    def test_a_client_keeps_the_alias_of_its_first_cluster(self):
        def serve_cluster(name, *flags):
            self.serve(name, "--cluster", f"n1={self.at(1)}", *flags, name="n1")
            self.succeed("value", "set", "x", name, to=[1])

        serve_cluster("test", "--cluster-alias", "atomix.test")
        watcher = self.enterContext(Process(PROGRAM, "value", "watch", "x", "--resume", "--connect", self.at(1)))
        watcher.line_with("watching")
        self.kill("test")
        serve_cluster("without an alias")
        watcher.line_with("Watching again")
        self.kill("without an alias")
        serve_cluster("production", "--cluster-alias", "atomix.production")
        watcher.line_with("not 'atomix.test'")
        self.assertEqual(watcher.wait(), 1)

    def test_backups_refuse_what_would_mislead(self):
        self.serve("n1", "--cluster", f"n1={self.at(1)}")
        self.serve("n2", "--cluster", f"n2={self.at(2)}")
        backup = self.directory / "backup"
        for number in (1, 2):
            self.succeed("snapshot", "save", backup, to=[number])
        for flags in ([], ["--stale"]):
            self.assertIn("Name the servers of one", self.call("snapshot", "save", backup, *flags, to=[1, 2]).stderr)
        (self.directory / "packed").write_bytes(gzip.compress(backup.read_bytes()))
        for file, name, address, code, words in ((self.directory / "packed", "m", self.at(3), 1, "is compressed"),
                                                 ("-", "m", self.at(3), 2, "from a pipe"), (backup, "a,b", self.at(3), 2, "--id"),
                                                 (backup, "m", "0.0.0.0:7001", 2, "--address")):
            done = call("snapshot", "restore", file, "--id", name, "--address", address, "--data", self.directory / "m")
            self.assertEqual((done.returncode, words in done.stderr), (code, True), done.stderr)

    def test_a_server_with_a_used_name_stops(self):
        self.three()
        for i in (1, 3):  # the leader's name, and a follower's
            self.serve(f"twin{i}", "--address", self.at(3 + i), "--join", self.at(2), name=f"n{i}")
        for i in (1, 3):
            self.assertEqual(self.servers[f"twin{i}"].wait(PATIENCE), 2)
            self.assertIn(f"the member n{i} is running at {self.at(i)}", self.log(f"twin{i}"))
        self.goes_on_without("n2")

    def test_a_disk_that_was_put_back_heals(self):
        self.three()
        self.kill("n3")
        shutil.copytree(self.directory / "n3", self.directory / "image")
        self.serve("n3", "--cluster", self.listed())
        self.kill("n2")
        self.succeed("value", "set", "y", "acknowledged by n3")
        self.serve("n2", "--cluster", self.listed())
        self.succeed("leader", "transfer", "n1")
        self.survives_one()
        self.kill("n3")
        shutil.rmtree(self.directory / "n3")
        (self.directory / "image").rename(self.directory / "n3")
        self.serve("n3", "--cluster", self.listed())
        self.logs("n3", "lacks entries that it has acknowledged")
        self.survives_one()
        self.kill("n3")
        self.serve("n3", "--cluster", self.listed())
        self.goes_on_without("n1")
        # It keeps its new number through a recovery.
        self.kill("n2", "n3")
        self.assertEqual(call("recover", "--data", self.directory / "n3", "--accept-data-loss").returncode, 0)
        self.serve("n3", "--address", self.at(3))
        self.assertEqual(self.succeed("value", "get", "y"), "written\n")

    def test_a_replacement_is_no_follower_before_it_has_the_data(self):
        self.three()
        (self.directory / "large").write_bytes(os.urandom(1_000_000))
        self.succeed("value", "set", "large", "--file", self.directory / "large")
        self.kill("n3")
        link = self.enterContext(SlowLink(0, SNAPSHOT_REQUEST, SNAPSHOT_PART, bytes_per_second=400_000))
        self.serve("n4", "--address", link.to(self.ports[4]), "--listen", self.at(4), "--join", self.at(1),
                   "--replace", "n3")
        wait_until(lambda: "n4" in dict(self.members()), "it is taken in")
        roles = dict(self.members())
        self.assertEqual(roles["n3"], "unreachable")
        self.assertNotEqual(roles["n4"], "follower")
        wait_until(lambda: self.members() == [("n1", "leader"), ("n2", "follower"), ("n4", "follower")], "it has the place")

    def test_a_newcomer_with_a_wrong_address_changes_nothing(self):
        self.three()
        self.serve("n4", "--address", self.at(5), "--listen", self.at(4), "--join", self.at(1))
        self.logs("n1", f"n4 is not taken in, because n1 cannot reach it at {self.at(5)}")
        self.assertEqual([name for name, _ in self.members()], ["n1", "n2", "n3"])
        self.kill("n4")
        self.serve("n4", "--address", self.at(4), "--join", self.at(1))
        wait_until(lambda: ("n4", "follower") in self.members(), "it is taken in at the right address")

    def test_a_learner_without_entries_can_be_removed(self):
        self.three()
        link = self.enterContext(SlowLink(0, SNAPSHOT_REQUEST, SNAPSHOT_PART, bytes_per_second=20_000))
        (self.directory / "large").write_bytes(os.urandom(900_000))
        self.succeed("value", "set", "large", "--file", self.directory / "large")
        learner = self.serve("n4", "--address", link.to(self.ports[4]), "--listen", self.at(4), "--join", self.at(1))
        wait_until(lambda: "n4" in dict(self.members()), "it is taken in")
        self.assertEqual(self.call("member", "remove", "n4").stdout, "n4\n")
        self.assertEqual(learner.wait(PATIENCE), 2)
        self.assertIn("removed from the cluster", self.log("n4"))
        self.assertEqual(self.log("n1").count("n4 (catching up)"), 1)

    def test_all_interfaces_are_no_address(self):
        for host in ("0.0.0.0", "[::]"):
            done = call("server", "--id", "n4", "--data", self.directory / "n4", "--join", self.at(1), "--listen",
                        f"{host}:{self.ports[4]}", "--insecure")
            self.assertNotEqual(done.returncode, 0)
            self.assertIn("with --address HOST:PORT", done.stderr)

    def test_a_disk_that_hangs_during_a_snapshot_is_named_and_gives_no_backup(self):
        self.three()
        hung = next(name for name, role in wait_until(self.members, "a leader") if role == "follower")
        tracer = self.process("strace", "-f", "-o", os.devnull, "-e", "trace=fdatasync,fsync", "-e",
                              "inject=fdatasync,fsync:delay_enter=60s", "-p", self.servers[hung].pid)
        if "attached" not in (line := tracer.line_with("strace:")):
            self.skipTest(line)
        self.succeed("value", "set", "y", "1")
        self.call("snapshot", "take", "--timeout", "1s")
        wait_until(lambda: "ms for a sync" in self.call("status").stderr, "the disk is named")
        self.succeed("snapshot", "save", self.directory / "backup")
        self.assertNotIn("sending snapshot", self.log(hung))
        tracer.end()

    def test_slow_disks_keep_their_leader_and_elect_another(self):
        self.three("--election-timeout", "200ms", "--heartbeat", "40ms")
        for server in self.servers.values():
            tracer = self.process("strace", "-f", "-o", os.devnull, "-e", "trace=fdatasync,fsync", "-e",
                                  "inject=fdatasync,fsync:delay_exit=350ms", "-p", server.pid)
            if "attached" not in (line := tracer.line_with("strace:")):
                self.skipTest(line)
        before = {name: len(self.log(name)) for name in self.servers}
        self.succeed("value", "set", "y", "slow")
        for name, seen in before.items():
            self.assertNotIn("handed over", self.log(name)[seen:])
        self.kill(next(name for name, role in wait_until(self.members, "a leader") if role == "leader"))
        self.succeed("value", "set", "y", "written")

    def test_a_restore_ends_old_sessions_and_clients_come_back(self):
        self.three()
        holder = self.process(PROGRAM, "lock", "acquire", "L", "--session-timeout", "10m")
        holder.line_with("")
        self.succeed("snapshot", "save", self.directory / "backup")
        holder.end()
        watcher = self.process(PROGRAM, "value", "watch", "x", "--resume")
        watcher.line_with("watching")
        for name in ("n2", "n3", "n1", "n2"):
            self.succeed("leader", "transfer", name)
        self.succeed("value", "set", "x", "lost")
        watcher.line_with("lost")
        self.kill("n1", "n2", "n3")
        self.succeed("snapshot", "restore", self.directory / "backup", "--id", "n1", "--address", self.at(1), "--data",
                     self.directory / "restored")
        self.serve("restored", "--cluster", f"n1={self.at(1)}", name="n1")
        self.serve("n2", "--cluster", self.listed())
        self.logs("restored", "belongs to another cluster")
        self.assertEqual(self.call("lock", "run", "L", "--wait", "0s", "--", "true", to=[1]).returncode, 0)
        wait_until(lambda: self.succeed("value", "set", "x", "after", to=[1]) and any("after" in line for line in watcher.lines.queue),
              "the watcher is back")

    def test_a_server_without_memory_ends_and_says_why(self):
        server = self.serve("n1", "--cluster", f"n1={self.at(1)}", "--segment-size", "4MiB")
        (self.directory / "large").write_bytes(os.urandom(1_000_000))
        self.succeed("map", "put", "m", "first", "--file", self.directory / "large")
        used = next(int(line.split()[1]) for line in Path(f"/proc/{server.pid}/status").read_text().splitlines()
                    if line.startswith("VmData"))
        if used > 100_000_000:
            self.skipTest("a sanitizer has reserved the address space")
        resource.prlimit(server.pid, resource.RLIMIT_DATA, ((used + 20_000) * 1024,) * 2)
        written = 0
        while written < 300 and self.call("map", "put", "m", written, "--file", self.directory / "large", "--timeout", "2s").returncode == 0:
            written += 1
        self.assertEqual(server.wait(PATIENCE), 1)
        self.assertIn("memory", self.log("n1"))
        self.serve("n1", "--cluster", f"n1={self.at(1)}")
        self.assertGreaterEqual(int(self.succeed("map", "size", "m")), written + 1)


if __name__ == "__main__":
    unittest.main()
