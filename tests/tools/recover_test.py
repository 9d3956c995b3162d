# SPDX-License-Identifier: Apache-2.0
"""`atomix recover`, after a majority of the members is lost."""

import json
import os
import re
import shlex
import shutil
import signal
import tempfile
import unittest

from cluster import PATIENCE, PROGRAM, Cluster, Process, call, free_ports, wait_until

FORMATS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "formats")


class Recover(unittest.TestCase):
    def refusal(self, *arguments):
        done = call("recover", "--data", *arguments)
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        return done.stderr

    def test_the_survivor_becomes_a_new_cluster(self):
        with Cluster() as cluster:
            data = os.path.join(cluster.directory, "n1")
            wait_until(lambda: cluster.call("leader", "transfer", "n1").returncode == 0, "n1 leads")
            cluster.call("value", "set", "v", "kept")
            self.assertIn("in use", self.refusal(data, "--accept-data-loss"))
            cluster.kill("n1")
            self.assertIn("n2 is running", self.refusal(data, "--accept-data-loss"))
            cluster.call("value", "set", "v", "lost")
            highest = max(m["last"] or 0 for m in cluster.status())
            cluster.kill("n2")
            cluster.kill("n3")
            before = sorted(os.listdir(data))
            self.assertIn("Later writes will be lost", self.refusal(data))
            self.assertEqual(sorted(os.listdir(data)), before)

            done = call("recover", "--data", data, "--accept-data-loss", "-o", "json")
            self.assertGreater(json.loads(done.stdout)["index"], highest)
            cluster.start("n1")
            cluster.start("n2")
            wait_until(lambda: "another cluster" in cluster.log("n1"), "a member of the old cluster is refused")
            cluster.kill("n2")
            self.assertIn("waits for a majority of its list", cluster.log("n1"))
            self.assertFalse(any(m["leader"] for m in cluster.status()))

            joiner = Process(PROGRAM, "server", "--id", "n4", "--address", f"127.0.0.1:{free_ports(1)[0]}", "--join",
                             cluster.servers, "--data", os.path.join(cluster.directory, "n4"))
            self.addCleanup(joiner.end)
            wait_until(lambda: cluster.call("leader", "transfer", "n4").returncode == 0, "n4 leads")
            self.assertEqual(cluster.call("value", "get", "v").stdout, "kept\n")
            token = cluster.call("lock", "run", "l", "--", "printenv", "ATOMIX_FENCE").stdout
            self.assertGreater(int(token), json.loads(done.stdout)["index"])

    def test_a_second_recovery_stops(self):
        with Cluster() as cluster:
            cluster.output("value", "set", "v", "kept")
            first = cluster.leader()
            second = next(name for name in cluster.names if name != first)
            wait_until(lambda: all(m["commit"] for m in cluster.status()), "all members have a log")
            for name in cluster.names:
                cluster.kill(name)
            for name in (first, second):
                said = cluster.call("recover", "--data", os.path.join(cluster.directory, name), "--accept-data-loss").stderr
                self.assertCountEqual(re.search(r"^  atomix server .* --cluster (\S+)", said, re.M)[1].split(","),
                                      (f"{member}=127.0.0.1:{port}" for member, port in cluster.ports.items()))
            with Process(PROGRAM, "server", "--id", first, "--cluster", f"{first}=127.0.0.1:{cluster.ports[first]}",
                         "--data", os.path.join(cluster.directory, first)) as alone:
                alone.line_with(f"leader is {first}")
                cluster.start(second)
                self.assertNotEqual(cluster.processes[second].wait(PATIENCE), 0)
                self.assertIn("two restores or recoveries", cluster.log(second))
                self.assertEqual(cluster.output("value", "get", "v"), "kept\n")

    def test_a_copy_gets_its_own_identity_while_the_original_runs(self):
        with Cluster(flags=("--cluster-name", "the original")) as cluster:
            cluster.call("value", "set", "v", "both")
            name = cluster.leader()
            cluster.kill(name, signal.SIGKILL)
            copy = shutil.copytree(os.path.join(cluster.directory, name), os.path.join(cluster.directory, "a copy"))
            cluster.start(name)
            self.assertIn("--copy", self.refusal(copy, "--accept-data-loss"))
            self.assertEqual(call("recover", "--data", copy, "--accept-data-loss", "--copy").returncode, 2)
            address = f"127.0.0.1:{free_ports(1)[0]}"
            done = call("recover", "--data", copy, "--accept-data-loss", "--copy", "--address", address)
            self.assertEqual(done.returncode, 0, done.stderr)
            start = re.search(r"^  atomix (server .* --no-new-cluster.*)$", done.stderr, re.M)[1]
            self.addCleanup(Process(PROGRAM, *shlex.split(start)).end)
            self.assertEqual(call("value", "get", "v", "--connect", address).stdout, "both\n")
            self.assertEqual(call("value", "set", "v", "copy", "--connect", address).returncode, 0)
            self.assertEqual(cluster.call("value", "get", "v").stdout, "both\n")
            members = json.loads(call("member", "list", "--connect", address, "-o", "json").stdout)
            self.assertEqual([m["address"] for m in members], [address])

    def test_every_format_can_be_recovered(self):
        for number in sorted(os.listdir(FORMATS)):
            with self.subTest(format=number), tempfile.TemporaryDirectory() as parent:
                data = shutil.copytree(os.path.join(FORMATS, number), os.path.join(parent, "data"))
                done = call("recover", "--data", data, "--accept-data-loss")
                self.assertEqual(done.returncode, 0, done.stderr)
                address = f"127.0.0.1:{free_ports(1)[0]}"
                for expected in ("8\n", "9\n"):
                    server = Process(PROGRAM, "server", "--id", "a", "--address", address, "--data", data)
                    answer = call("counter", "increment", "c", "--connect", address)
                    server.end()
                    self.assertEqual(answer.stdout, expected, list(server.lines.queue))

    def test_another_directory_is_left_alone(self):
        with tempfile.TemporaryDirectory() as folder:
            self.assertIn("not a data directory", self.refusal(folder, "--accept-data-loss"))
            self.assertEqual(os.listdir(folder), [])


if __name__ == "__main__":
    unittest.main()
