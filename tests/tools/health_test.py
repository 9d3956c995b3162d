# SPDX-License-Identifier: Apache-2.0
"""`atomix status`, `/readyz`, `atomix top` and the metrics say what is wrong with a cluster."""

import contextlib
import json
import os
import select
import shutil
import signal
import socket
import threading
import unittest
from pathlib import Path

from cluster import PROGRAM, Process, call, free_ports, wait_until
from secure_cluster import SecureCluster


class Link:
    """Forwards connections to a port. Once it is cut, it loses all data."""

    def __init__(self, target):
        self.target, self.is_cut = target, False
        self.closer, self.closed = socket.socketpair()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.thread = threading.Thread(target=self.forward)
        self.thread.start()

    def forward(self):
        other_end = {}
        while self.closed not in (ready := select.select([self.closed, self.listener, *other_end], [], [])[0]):
            for one in ready:
                if one is self.listener:
                    caller = one.accept()[0]
                    try:
                        callee = socket.create_connection(("127.0.0.1", self.target))
                        other_end.update({caller: callee, callee: caller})
                    except OSError:
                        caller.close()
                elif one in other_end and not self.pass_on(one, other_end[one]):
                    other = other_end.pop(one)
                    other_end.pop(other).close()
                    other.close()
        for one in (self.closed, self.listener, *other_end):
            one.close()

    def pass_on(self, source, sink):
        with contextlib.suppress(OSError):
            if data := source.recv(65536):
                if not self.is_cut:
                    sink.sendall(data)
                return True
        return False

    def close(self):
        self.closer.close()
        self.thread.join()


class LinkedCluster(SecureCluster):
    """The others reach n3 through `link`; clients reach it directly."""

    def command(self, name):
        if not hasattr(self, "link"):
            self.link = Link(self.ports["n3"])
            self.cleanup(self.link.close)
            self.members = self.members.replace(f":{self.ports['n3']}", f":{self.link.port}")
        return [*super().command(name), f"--listen=127.0.0.1:{self.ports[name]}"]


class Health(unittest.TestCase):
    def healthy_cluster(self, kind=SecureCluster, **options):
        cluster = kind(self.addCleanup, mode=None, **options)
        wait_until(lambda: cluster.call("leader", "transfer", "n1").returncode == 0, "n1 leads")
        wait_until(lambda: "Healthy. The cluster survives 1 more failure." in cluster.call("status").stderr, "all is well")
        return cluster

    def failing_status(self, cluster, words, *flags):
        """The health column by name, and the promise, once `status` says `words`."""
        done = wait_until(lambda: (d := cluster.call("status", "-o", "json", *flags)) and words in d.stderr and d, words)
        self.assertEqual(done.returncode, 1)
        rows = json.loads(done.stdout)
        return sorted((row["name"], row["health"]) for row in rows if row["health"] != "ok"), rows[0]["survives"]

    def start(self, *arguments):
        return self.enterContext(Process(*arguments))

    def delay_syncs(self, cluster, name, delay):
        if not shutil.which("strace"):
            self.skipTest("strace is missing")
        tracer = self.start("strace", "-f", "-o", os.devnull, "-e", "trace=fdatasync,fsync", "-e",
                            f"inject=fdatasync,fsync:delay_exit={delay}", "-p", cluster.processes[name].pid)
        if "attached" not in (line := tracer.line_with("strace:")):
            self.skipTest(line)
        return tracer

    def test_the_promise_follows_the_members(self):
        cluster = self.healthy_cluster()
        (uuid,) = {row["cluster_uuid"] for row in cluster.status()}
        done = cluster.call("status")
        self.assertEqual((done.returncode, len(done.stdout.splitlines())), (0, 4))
        self.assertIn(f"Its UUID is {uuid}.", done.stderr)
        self.assertEqual(cluster.metrics("n2")[f'atomix_cluster_info{{uuid="{uuid}"}}'], 1)
        wait_until(lambda: cluster.metrics("n1").get("atomix_failures_survived") == 1, "the metric promises one failure")
        port = cluster.ports["n1"]
        self.assertEqual(len(json.loads(call("status", "-o", "json", "--connect", f"localhost:{port},127.0.0.1:{port}").stdout)), 3)
        cluster.kill("n3")
        self.assertEqual(self.failing_status(cluster, "n3 does not answer"), ([("n3", "silent")], 0))
        self.assertEqual(cluster.get("n2", "/readyz"), (200, "ok\n"))
        cluster.kill("n2")
        self.assertEqual(self.failing_status(cluster, "No member leads")[1], 0)

    def test_a_member_that_is_cut_off(self):
        cluster = self.healthy_cluster(LinkedCluster)
        cluster.link.is_cut = True
        self.assertEqual(self.failing_status(cluster, "is cut off"), ([("n3", "cut_off")], 0))
        self.assertEqual([cluster.get(name, "/readyz")[0] for name in cluster.names], [200, 200, 503])

    def test_a_member_that_takes_no_entries(self):
        cluster = self.healthy_cluster()
        tracer = self.delay_syncs(cluster, "n3", "60s")
        self.assertEqual(cluster.call("value", "set", "v", "x").returncode, 0)
        top = cluster.process("top")
        self.assertEqual(self.failing_status(cluster, "takes no entries"), ([("n3", "takes_no_entries")], 0))
        top.line_with("takes no entries")
        self.assertEqual(top.wait(), 1)
        cluster.metrics("n1")
        status, text = cluster.get("n3", "/readyz")
        self.assertEqual((status, "[-]advancing failed" in text), (503, True))
        wait_until(lambda: 'atomix_problem{problem="takes_no_entries",member="n3"}' in cluster.metrics("n1"), "the metric")
        tracer.end()
        wait_until(lambda: cluster.call("status").returncode == 0 and cluster.get("n3", "/readyz")[0] == 200, "n3 is well again")

    def test_load_and_slow_disks_are_no_problem(self):
        # A long election timeout: the leader stays, although its disk is slow.
        cluster = self.healthy_cluster(flags=["--election-timeout=2s"])
        cluster.process("bench", "write", "--time", "60s")
        wait_until(lambda: cluster.status()[0]["commit"] > 1000, "the load has begun")
        for delay in (None, "700ms"):
            for name in cluster.names if delay else ():
                self.delay_syncs(cluster, name, delay)
            for name in cluster.names:
                done = cluster.call("status")
                self.assertEqual((done.returncode, "survives 1 more" in done.stderr), (0, True), done.stderr)
                self.assertIn("[+]advancing ok", cluster.get(name, "/readyz?verbose")[1])

    def test_a_backup_that_is_restored_on_each_machine(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None)
        backup = Path(cluster.directory, "backup")
        self.assertEqual(cluster.call("snapshot", "save", backup).returncode, 0)
        endpoints = [f"127.0.0.1:{port}" for port in free_ports(3)]
        for number, (name, endpoint) in enumerate(zip("aab", endpoints)):
            place = ["--id", name, "--data", Path(cluster.directory, str(number))]
            done = call("snapshot", "restore", backup, *place, "--address", endpoint)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.start(PROGRAM, "server", *place, "--cluster", f"{name}={endpoint}").line_with("leader is")
        connect = ("--connect", ",".join(endpoints))
        found = self.failing_status(cluster, "3 separate clusters", *connect)
        self.assertEqual(found, ([(name, "several_clusters") for name in "aab"], 0))
        for verb in (["member", "list"], ["member", "remove", "b"], ["leader", "transfer"], ["snapshot", "save", backup]):
            done = call(*verb, *connect)
            self.assertEqual((done.returncode, "3 separate clusters" in done.stderr), (1, True), verb)
        self.assertEqual(call("member", "list", "--connect", endpoints[0]).returncode, 0)

    def test_a_second_server_with_the_name_of_a_member(self):
        cluster = self.healthy_cluster()
        # It has the disk of n3, and a list whose other addresses lead nowhere.
        copy = Path(cluster.directory, "copy")
        cluster.kill("n3", signal.SIGSTOP)
        shutil.copytree(Path(cluster.directory, "n3"), copy)
        cluster.kill("n3", signal.SIGCONT)
        endpoints = [f"127.0.0.1:{port}" for port in free_ports(3)]
        members = ",".join(f"{name}={endpoint}" for name, endpoint in zip(cluster.names, endpoints))
        self.start(PROGRAM, "server", "--id", "n3", "--cluster", members, "--data", copy).line_with("listens at")
        found, _ = self.failing_status(cluster, "has the same name", "--connect", f"{cluster.servers},{endpoints[2]}")
        self.assertIn(("n3", "duplicate"), found)

    def test_a_server_says_what_it_waits_for(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None)
        first, second = (f"127.0.0.1:{port}" for port in free_ports(2))
        self.start(PROGRAM, "server", "--id", "a", "--cluster", f"a={first},b={second}", "--data", Path(cluster.directory, "a"))
        self.failing_status(cluster, "a has an empty data directory and waits for b to connect to it at " + first, "--connect", first)


if __name__ == "__main__":
    unittest.main()
