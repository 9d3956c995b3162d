# SPDX-License-Identifier: Apache-2.0
"""Files, frames and requests to the admin port cost linear work up to their limits."""

import contextlib
import pathlib
import signal
import socket
import struct
import tempfile
import unittest

from cluster import PATIENCE, call
from growth import expect_linear, numbered, repeated
from raw_client import CLIENT_HELLO, REQUESTS, SERVER_HELLO, RawClient, RawSession, encode
from secure_cluster import SecureCluster

KIB, MIB = 1 << 10, 1 << 20


class Files(unittest.TestCase):
    """Imports, histories and scenarios have no limit."""

    def setUp(self):
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "input"

    def check(self, command, size, cases):
        """Each case has what the program must say, and the arguments of `repeated` or `numbered`."""
        for said, head, part, tail in cases:
            def read(size):
                self.file.write_text((numbered if "%" in part else repeated)(head, part, tail, size))
                done = call(*command, self.file)
                self.assertIn(said, done.stdout + done.stderr)

            with self.subTest(head + part + tail):
                expect_linear(read, size)

    def test_a_configuration(self):
        self.check(["server", "--print-config", "--config"], MIB, [
            ("is no option", "", 'k%07d = "a"\n', ""),
            ("is no option", "", "k%07d = a b c d e f g h i j k l m\n", ""),
            ("line 1", "a", ".a", " = 1"),
            ("is no option", "[" + "a" * 5_000 + "]", "\n" * 10, "id = 1"),
            ("a,a", "cluster = [", '"a",', "]")])

    def test_a_long_name_of_a_section(self):
        def read(size):
            self.file.write_text("[" + "a" * (size // 2) + "]" + "\n" * (size // 2))
            self.assertEqual(call("server", "--print-config", "--config", self.file).returncode, 0)

        expect_linear(read, 64 * KIB)

    def test_a_configuration_has_a_limit(self):
        self.file.write_text("\n" * (MIB + 1))
        self.assertIn("more than 1 MiB", call("server", "--print-config", "--config", self.file).stderr)

    def test_an_import(self):
        self.check(["store", "import", "s"], MIB // 2, [
            ("must be given", '{"key": [', "{},", "{}]}"),
            ("not one of the fields", "{", '"%07d": {},', '"a": 1}'),
            ("nested too deeply", '{"key": ', "[", ""),
            ("is not JSON", "", '{"key": "%07d", "value": ""}\n', "x")])

    def test_a_transaction(self):
        def read(size):
            self.assertIn("a step needs", call("store", "txn", "s", repeated('{"then": [', "{},", "{}]}", size)).stderr)

        expect_linear(read, 127 * KIB)  # the system's limit for an argument

    def test_a_name_that_is_given_twice(self):
        self.assertIn('"put" is given twice', call("store", "txn", "s", '{"then": [{"put": "a", "value": [{"put": 1}], "put": "b"}]}').stderr)

    def test_a_history(self):
        write = "{:process 0 :type :invoke :f :write :value "
        read = "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 1}"
        self.check(["check", "--model=register"], MIB, [
            ("valid", "", write + "1} {:process 0 :type :ok :f :write :value 1}\n", read),
            ("nothing to judge", write + "#{", ":k%07d ", "}}"),
            ("nothing to judge", write + "1 ", ":k%07d 1 ", "}"),
            ("valid", '{"p": 0, "f": "read", "call": 1, "ret": 2, ', '"k%07d": {}, ', '"k": null}'),
            ("nothing to judge", "", "[1%06d :invoke :read nil]\n", ""),
            ("nothing to judge", "", "x [ {\n", "0 :invoke :read nil\n")])

    def test_a_plan(self):
        self.check(["sim", "--plan"], 64 * KIB, [
            ("has no key 'x'", "", '[[step]]\nat = "1s"\nstop = "leader"\n', "[[step]]\nx = 1"),
            ("line 1", "a", ".a", " = 1")])

    def test_a_key_cannot_be_deeper_than_the_stack(self):
        self.file.write_text("a" + ".a" * 30_000 + " = 1")
        for option in ("--plan", "--system"):
            self.assertIn("more than 10,000 dots", call("sim", option, self.file).stderr)

    def test_a_scenario(self):
        def read(size):
            self.file.write_text('{"faults": [' + "1," * (size // 4) + "{}," * (size // 6) + "1]}")
            self.assertIn("format is missing", call("sim", "--replay", self.file).stderr)

        expect_linear(read, MIB // 2)
        self.check(["sim", "--replay"], MIB, [("format is missing", "{", '"%07d": {},', '"a": 1}'), ("nested too deeply", "", "[", "")])


class Ports(unittest.TestCase):
    def setUp(self):
        self.cluster = SecureCluster(self.addCleanup, 1, None)
        self.port, self.pid = self.cluster.ports["n1"], self.cluster.processes["n1"].pid

    def test_a_hello(self):
        def send(size):
            with contextlib.closing(RawClient(self.port)) as client:
                client.send(CLIENT_HELLO, encode({99: 0}) * (size // 3))
                client.receive(SERVER_HELLO)

        expect_linear(send, 16 * KIB, self.pid)

    def test_a_frame_of_many_requests(self):
        session = self.enterContext(contextlib.closing(RawSession(self.port)))

        def send(count):
            session.send(REQUESTS, encode({1: {8: {}}}) * count)  # pings
            session.command(b"s", session.put(b"k"))

        expect_linear(send, 262_000, self.pid)

    def test_a_command(self):
        session = self.enterContext(contextlib.closing(RawSession(self.port)))

        def send(size):
            self.assertIn(b"at most 128", session.command(b"s", b"\1" + encode({2: {2: {1: b"k" * 20}}}) * (size // 26)))

        expect_linear(send, 8 * MIB - KIB, self.pid)

    def test_a_transaction_with_most_steps(self):
        session = self.enterContext(contextlib.closing(RawSession(self.port)))

        def send(count):
            branches = b"".join(encode({branch: {2: {1: b"%0100d" % i}}}) for branch in (2, 3) for i in range(count))
            self.assertEqual(session.command(b"s", b"\1" + branches + encode({1000: 4096})), b"")

        expect_linear(send, 4096, self.pid)

    def test_headers_at_the_admin_port(self):
        def send(size):
            with socket.create_connection(("127.0.0.1", self.cluster.admin["n1"]), PATIENCE) as raw:
                raw.sendall(repeated(b"GET /livez HTTP/1.1\r\n", b"a: b\r\n", b"\r\n", size))
                self.assertIn(b"200 OK", raw.recv(100))

        expect_linear(send, 31 * KIB, self.pid)


class Probes(unittest.TestCase):
    def test_slow_pages_leave_threads_for_the_probe(self):
        cluster = SecureCluster(self.addCleanup, 3, None)
        leader = cluster.leader()
        cluster.kill(next(name for name in cluster.names if name != leader), signal.SIGSTOP)  # each page waits for it
        for _ in range(80):
            with socket.create_connection(("127.0.0.1", cluster.admin[leader]), PATIENCE) as raw:
                raw.sendall(b"GET /overview HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n\r\n")
                raw.recv(1)
                raw.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # a reset frees the connection
        self.assertNotIn("Too many", cluster.get(leader, "/readyz")[1])


if __name__ == "__main__":
    unittest.main()
