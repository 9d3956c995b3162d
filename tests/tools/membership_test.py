# SPDX-License-Identifier: Apache-2.0
"""Members that come and go, while clients work."""

import json
import os
import shutil
import signal
import subprocess
import unittest

from cluster import PROGRAM, Cluster, environment, free_ports, wait_until


class Membership(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster(members=getattr(self, self.id().rpartition(".")[2]).__func__.__dict__.get("members", 3))
        self.addCleanup(self.cluster.close)

    def folder(self, name):
        return os.path.join(self.cluster.directory, name)

    def run_server(self, name, *flags):
        with open(self.folder(name) + ".log", "a", encoding="utf-8") as log:
            self.cluster.processes[name] = subprocess.Popen(
                [PROGRAM, "server", "--id", name, "--data", self.folder(name), *flags],
                env=environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def join(self, name, *flags):
        port = free_ports(1)[0]
        self.run_server(name, "--address", f"127.0.0.1:{port}", "--join", self.cluster.servers.split(",")[0], *flags)
        self.cluster.servers += f",127.0.0.1:{port}"
        return port

    def members(self):
        """Name -> role, as the leader says."""
        done = self.cluster.call("member", "list", "-o", "json", "--timeout", "2s")
        return {m["name"]: m["role"] for m in json.loads(done.stdout or "[]")}

    def wait_for(self, *names):
        def are_there():
            done = self.cluster.call("member", "list", "-o", "json", "--timeout", "2s")
            rows = json.loads(done.stdout or "[]")
            return [m["name"] for m in rows] == sorted(names) and {m["role"] for m in rows} <= {"leader", "follower"}
        wait_until(are_there, f"the members are {names}")

    def stop(self, name):
        self.cluster.kill(name, signal.SIGTERM)
        self.cluster.processes[name].wait()

    def test_grows_and_shrinks_while_one_client_works(self):
        """1, 3, 5, 3 members, of which none was there at first."""
        load = self.cluster.process("counter", "increment", "total")
        self.assertEqual(load.wait(), 0)
        load.end()
        watcher = self.cluster.process("bench", "write", "--connect", self.cluster.servers, "--time", "12s", "-o", "json")
        self.addCleanup(watcher.end)
        for name in ("n2", "n3"):
            self.join(name)
        self.wait_for("n1", "n2", "n3")
        for name in ("n4", "n5"):
            self.join(name)
        self.wait_for("n1", "n2", "n3", "n4", "n5")
        for name in ("n1", "n2"):
            done = self.cluster.call("member", "remove", name)
            self.assertEqual((done.stdout, done.stderr, done.returncode), (name + "\n", "", 0))
            self.assertEqual(self.cluster.processes[name].wait(), 2)
            self.assertIn("removed from the cluster", self.cluster.log(name))
        self.wait_for("n3", "n4", "n5")
        result = json.loads(watcher.line_with('"errors"'))
        self.assertEqual((result["errors"], watcher.wait()), (0, 0), result)
        self.assertEqual(self.cluster.call("counter", "get", "total").stdout, "1\n")

    test_grows_and_shrinks_while_one_client_works.members = 1

    def test_an_emptied_disk_takes_its_old_place(self):
        self.assertEqual(self.cluster.call("map", "put", "m", "k", "v").returncode, 0)
        self.cluster.kill("n2")
        shutil.rmtree(self.folder("n2"))
        before = len(self.cluster.log("n2"))
        self.cluster.start("n2")
        wait_until(lambda: "leader is n" in self.cluster.log("n2")[before:], "it is back")
        self.wait_for("n1", "n2", "n3")
        self.stop("n1")
        done = self.cluster.call("map", "get", "m", "k")
        self.assertEqual((done.stdout, done.stderr), ("v\n", ""), self.cluster.log("n2")[before:])

    def test_a_new_machine_replaces_a_dead_one(self):
        self.cluster.kill("n3")
        self.join("n7", "--replace", "n3")
        self.wait_for("n1", "n2", "n7")

    def test_without_a_majority_of_disks_the_log_says_what_is_needed(self):
        for name in ("n2", "n3"):
            self.cluster.kill(name)
            shutil.rmtree(self.folder(name))
        for name in ("n2", "n3"):
            self.cluster.start(name)
        wait_until(lambda: "lost the data directory" in self.cluster.log("n1"), "n1 says what is missing")
        self.assertEqual(self.members(), {})

    def test_all_members_move_at_once(self):
        self.assertEqual(self.cluster.call("value", "set", "v", "x").returncode, 0)
        for name in self.cluster.names:
            self.stop(name)
        ports = dict(zip(self.cluster.names, free_ports(3)))
        self.cluster.members = ",".join(f"{n}=127.0.0.1:{p}" for n, p in ports.items())
        self.cluster.servers = ",".join(f"127.0.0.1:{p}" for p in ports.values())
        for name in self.cluster.names:
            self.cluster.start(name)
        self.wait_for("n1", "n2", "n3")
        self.assertEqual(self.cluster.call("value", "get", "v").stdout, "x\n")

    def test_another_list_of_members_is_explained_and_changes_nothing(self):
        self.stop("n3")
        self.run_server("n3", "--cluster", self.cluster.members + ",n4=127.0.0.1:1")
        wait_until(lambda: "the list names n1, n2, n3, n4, which changes nothing" in self.cluster.log("n3"), "it is explained")
        self.wait_for("n1", "n2", "n3")

    def test_founders_begin_although_a_server_waits_to_join(self):
        for name in self.cluster.names:
            self.stop(name)
            shutil.rmtree(self.folder(name))
        self.cluster.start("n1")
        self.join("n4")
        wait_until(lambda: "n4" in self.cluster.log("n1") + self.cluster.log("n4"), "n4 has started")
        self.cluster.start("n2")
        self.cluster.start("n3")
        self.wait_for("n1", "n2", "n3", "n4")

    def test_refusals_say_why(self):
        def refused(*arguments):
            done = self.cluster.call(*arguments)
            self.assertEqual((done.stdout, done.returncode), ("", 1))
            return done.stderr

        self.assertIn("add --if-exists", refused("member", "remove", "n9"))
        again = self.cluster.call("member", "remove", "n9", "--if-exists")
        self.assertEqual((again.stdout, again.returncode), ("", 0), "a removal may be repeated")
        self.assertIn("Nothing to remove: there is no member 'n9'; there are n1, n2, n3.", again.stderr)
        gone = next(n for n in self.cluster.names if n != self.cluster.leader())
        self.cluster.kill(gone)
        alive = next(n for n in self.cluster.names if n not in (gone, self.cluster.leader()))
        wait_until(lambda: self.members().get(gone) == "unreachable", "the leader knows that it is gone")
        self.assertIn("must be running and up to date", refused("member", "remove", alive))
        self.run_server("n8", "--listen", "127.0.0.1:0", "--cluster", f"n8=127.0.0.1:1,{self.cluster.members}")
        wait_until(lambda: "start it with --join to add it" in self.cluster.log("n8"), "the newcomer is told what to do")


if __name__ == "__main__":
    unittest.main()
