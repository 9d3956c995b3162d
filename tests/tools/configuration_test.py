# SPDX-License-Identifier: Apache-2.0
"""What comes from outside: configuration files, users' text, and requests to the admin port."""

import json
import os
import resource
import signal
import socket
import tempfile
import tomllib
import unittest
from pathlib import Path

from cluster import PATIENCE, Cluster, call, free_ports, wait_until
from secure_cluster import SecureCluster

NASTY = "a\nb\x1b[2J\u202e"
SHOWN = r"a\x0ab\x1b[2J\xe2\x80\xae"


class Files(unittest.TestCase):
    def read(self, content):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "server.toml").write_bytes(content if isinstance(content, bytes) else content.encode())
            return call("server", "--config", Path(folder, "server.toml"), "--print-config")

    def test_toml_and_ini(self):
        for content, key, value in (
                ('data = "/srv/disk#2" # comment', "data", "/srv/disk#2"),
                ('data = "a\\"b\\\\c\\u00e9"', "data", 'a"b\\c\u00e9'),
                ("data = 'C:\\temp'", "data", "C:\\temp"),
                ('cluster = [\n  "a=h:1", # one\n  "b=h:2",\n]', "cluster", "a=h:1,b=h:2"),
                ("id = 0x10", "id", "0x10"),
                ("admin = 7080", "admin", "7080"),
                ('\ufeffid = "n1"\r\nno-sync = true\r\n', "no-sync", True),
                ('id = "n\u00e9"\r\n'.encode("utf-16"), "id", "n\u00e9"),
                ('# the first member\rid = "n1"\r', "id", "n1"),
                ("; the first member\rid = n1\rno-sync", "id", "n1"),
                ("[default]\n; comment\nElection_Timeout = 900ms # comment", "election-timeout", "900ms"),
                ("data = state ; on the fast disk", "data", "state"),
                ("data = a;b\t;comment", "data", "a;b"),
                ("no-sync ; for tests", "no-sync", True),
                ("cluster = [a=h:1, b=h:2] ; two", "cluster", "a=h:1,b=h:2"),
                ("listen = [::1]:7001", "listen", "[::1]:7001"),
                ("cluster = a=h:1,b=h:2", "cluster", "a=h:1,b=h:2"),
                ("no-sync\nid = n1", "no-sync", True),
                ('id = n1\ndata = "/srv/disk#2"', "data", "/srv/disk#2")):
            done = self.read(content)
            self.assertEqual(done.stderr, "", content)
            self.assertEqual(tomllib.loads(done.stdout)[key], value)

    def test_a_path_that_exists_with_its_comment_must_be_quoted(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()), "state ; fast")
        folder.mkdir()
        done = self.read(f"id = n1\ndata = {folder}")
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, "line 2, .* Put the value in quotes")
        self.assertEqual(tomllib.loads(self.read(f'id = n1\ndata = "{folder}"').stdout)["data"], str(folder))

    def test_wrong_files(self):
        for content, words in (('id = "a"\nid = "b"', "line 2, was given in line 1"),
                               ("heartbeat = 50ms\n\nHEARTBEAT = 60ms", "line 3, was given in line 1"),
                               *((f"data = {path}", "Put the value in quotes") for path in ("vol#1/n1", "e; fast", "e // fast")),
                               ('id = "a', "line 1 has a quote"), ('id = ["a", "b"]', "only one value"),
                               ('[server]\nid = "a"', "'server.id'"), ("tls.cert = 'a'", "has a table"),
                               (b'id = "n1"\n# caf\xe9', "server.toml', line 2, column 6: byte 16 is not valid UTF-8"),
                               ('\nheartbeat = "soon"', "line 2, has a wrong value")):
            done = self.read(content)
            self.assertEqual(done.returncode, 2, content)
            self.assertIn(words, done.stderr)

    def test_a_restart_would_not_help(self):
        with Cluster() as cluster:
            self.assertEqual(cluster.call("member", "remove", "n3").stderr, "")
            self.assertEqual(cluster.processes["n3"].wait(PATIENCE), 2)
            cluster.start("n3")
            self.assertEqual(cluster.processes["n3"].wait(PATIENCE), 2)
            command = cluster.command("n3")[1:]
            for wrong in (("--admin", "x y"), ("--tls-cert", "absent"), ("--cluster-name", "other")):
                self.assertEqual(call(*command, *wrong).returncode, 2, wrong)
            self.assertEqual(call(*command, "--admin", cluster.ports["n1"]).returncode, 1, "the port may become free")

    def test_wrong_paths_and_ports_need_no_restart(self):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "file").touch()
            Path(folder, "loop").symlink_to("loop")
            for name in ("file", "file/below", "loop", "x" * 300):
                done = call("server", "--id", "a", "--cluster", "a=127.0.0.1:1", "--listen", "127.0.0.1:0", "--data", Path(folder, name))
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn("Correct the path", done.stderr)
            [port] = free_ports(1)
            for admin in (port, f"localhost:{port}"):
                done = call("server", "--id", "a", "--cluster", f"a=127.0.0.1:{port}", "--data", Path(folder, "data"), "--admin", admin)
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(f"the member itself listens at port {port}", done.stderr)


class Text(unittest.TestCase):
    def test_text_is_shown_and_values_are_exact(self):
        with Cluster(members=1) as cluster, cluster.process("map", "watch", "m") as watcher:
            watcher.line_with("watching")
            cluster.call("map", "put", "m", NASTY, NASTY)
            cluster.call("value", "set", NASTY, "x")
            self.assertEqual(watcher.line_with(SHOWN).count(SHOWN), 2)
            self.assertEqual(cluster.call("map", "entries", "m").stdout.splitlines()[1].split(), [SHOWN, SHOWN])
            self.assertIn(SHOWN, cluster.call("resource", "list").stdout)
            self.assertIn(SHOWN, cluster.call("counter", "get", NASTY).stderr)
            self.assertIn(SHOWN, cluster.call("map", "entries", "m", "-o", NASTY).stderr)
            self.assertEqual(cluster.call("map", "get", "m", NASTY).stdout, NASTY + "\n")
            self.assertEqual(cluster.call("map", "entries", "m", "--no-header").stdout, f"{NASTY}\t{NASTY}\n")
            self.assertEqual(json.loads(cluster.call("map", "entries", "m", "-o", "json").stdout), [{"key": NASTY, "value": NASTY}])


class AdminPort(unittest.TestCase):
    def setUp(self):
        self.cluster = SecureCluster(self.addCleanup, members=1, mode=None)

    def connect(self):
        connection = socket.create_connection(("127.0.0.1", self.cluster.admin["n1"]), timeout=PATIENCE)
        self.addCleanup(connection.close)
        return connection

    def test_a_request_is_limited_in_size_and_time(self):
        large, slow = self.connect(), self.connect()
        large.sendall(b"GET /livez HTTP/1.1\r\n" + b"X: y\r\n" * 7000)
        self.assertIn(b" 431 ", large.recv(100))
        slow.sendall(b"GET /livez HTTP/1.1\r\n")
        slow.settimeout(0.5)

        def is_closed():
            try:
                slow.sendall(b"X: y\r\n")
                return slow.recv(1) == b""
            except TimeoutError:
                return False
            except OSError:
                return True

        wait_until(is_closed, "a request that never ends is dropped")

    def test_requests_as_people_type_them(self):
        for request in (b"GET /readyz HTTP/1.0\n\n", b"\r\nGET /readyz HTTP/1.1\nHost: a\n\n",
                        b"OPTIONS /readyz HTTP/1.0\r\n\r\n", b"GET http://localhost/livez HTTP/1.1\r\n\r\n",
                        b"GET /readyz?x=1&verbose=1 HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n"):
            connection = self.connect()
            connection.sendall(request)
            connection.shutdown(socket.SHUT_WR)  # as netcat does
            with connection.makefile("rb") as answer:
                self.assertRegex(answer.read(), rb"(?s)^HTTP/1.1 200 .*\nok\n$")

    def test_a_refused_body_does_not_destroy_the_answer(self):
        connection = self.connect()
        connection.sendall(b"POST /livez HTTP/1.1\r\nContent-Length: 4000000\r\n\r\n" + b"x" * 4_000_000)
        self.assertIn(b" 405 ", connection.recv(100))

    def test_a_burst_of_requests_is_answered(self):
        self.cluster.kill("n1", signal.SIGSTOP)
        burst = [self.connect() for _ in range(200)]
        for each in burst:
            each.sendall(b"GET /metrics HTTP/1.1\r\n\r\n")
        self.cluster.kill("n1", signal.SIGCONT)
        self.assertEqual({each.recv(12) for each in burst}, {b"HTTP/1.1 200"})

    def test_silent_clients_keep_nobody_out(self):
        for _ in range(200):
            self.connect()
        self.assertEqual(self.cluster.get("n1", "/livez", "--max-time", "3")[0], 200)

    def test_the_port_survives_a_lack_of_descriptors(self):
        pid = self.cluster.processes["n1"].pid
        limits = resource.prlimit(pid, resource.RLIMIT_NOFILE)
        in_use = {int(name) for name in os.listdir(f"/proc/{pid}/fd")}
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (min(set(range(len(in_use) + 1)) - in_use) - 3, limits[1]))
        self.assertEqual(self.cluster.get("n1", "/livez", "--max-time", "1")[0], 0)
        wait_until(lambda: "admin port: cannot accept connections" in self.cluster.log("n1"), "a warning")
        resource.prlimit(pid, resource.RLIMIT_NOFILE, limits)
        self.assertEqual(self.cluster.get("n1", "/livez")[0], 200)


if __name__ == "__main__":
    unittest.main()
