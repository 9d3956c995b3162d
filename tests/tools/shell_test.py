# SPDX-License-Identifier: Apache-2.0
"""The command line keeps the habits of a shell: numbers, exit codes, pipes, files and signals."""

import base64
import json
import os
import signal
import subprocess
import tempfile
import unittest

from cluster import PATIENCE, PROGRAM, Cluster, Process, call, environment, free_ports, wait_until

NO, USAGE, NO_ANSWER = 1, 2, 3
ANY_BYTES = bytes(range(256)) + b"\n"


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


class WithCluster(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(members=1))

    def run_bytes(self, *command, **options):
        return subprocess.run([PROGRAM, *command], env=environment({"ATOMIX_CONNECT": self.cluster.servers}),
                              timeout=PATIENCE, check=False, **{"capture_output": True, **options})

    def expect(self, *command, output="", code=0):
        done = self.cluster.call(*command)
        self.assertEqual((done.returncode, done.stdout.rstrip("\n")), (code, output), f"{command}: {done.stderr}")
        return done

    def test_numbers_are_taken_as_they_are_written_or_refused(self):
        self.expect("counter", "set", "n", "7", output="ok")
        for wrong in ("99999999999999999999", "-9223372036854775809", "", " 1", "1 ", "1.5", "1e3", "many", "--1", "0x"):
            done = self.expect("counter", "set", "n", wrong, code=USAGE)
            self.assertIn("whole number" if wrong != "--1" else "", done.stderr)
        self.expect("counter", "get", "n", output="7")
        for text, number in (("010", "10"), ("-08", "-8"), ("+3", "3"), ("0x1F", "31"),
                             ("-9223372036854775808", "-9223372036854775808")):
            self.expect("counter", "set", "n", text, output="ok")
            self.expect("counter", "get", "n", output=number)
        self.expect("lock", "check", "l", "-1", code=USAGE)
        self.expect("value", "watch", "v", "--count", "-1", code=USAGE)

    def test_any_bytes_go_in_and_come_out(self):
        with tempfile.NamedTemporaryFile() as file:
            file.write(ANY_BYTES)
            file.flush()
            self.expect("value", "set", "bytes", "--file", file.name, output="ok")
        self.assertEqual(self.run_bytes("value", "get", "bytes").stdout, ANY_BYTES + b"\n")
        answer = json.loads(self.run_bytes("value", "get", "bytes", "-o", "json").stdout)
        self.assertEqual(base64.b64decode(answer["value_base64"]), ANY_BYTES)
        self.assertEqual(self.run_bytes("map", "put", "m", "k", "--stdin", input=b"\xff\n").returncode, 0)
        entry = json.loads(self.run_bytes("map", "entries", "m", "-o", "json").stdout)[0]
        self.assertEqual((entry["key"], base64.b64decode(entry["value_base64"])), ("k", b"\xff\n"))
        self.expect("value", "set", "plain", "text", output="ok")
        self.expect("value", "get", "plain", "-o", "json", output='{"value":"text"}')

    def test_one_source_for_a_value(self):
        for arguments in ([], ["x", "--stdin"], ["--file", "/no/such/file"], ["--file", "/"]):
            done = self.expect("value", "set", "v", *arguments, code=USAGE)
            self.assertTrue(done.stderr)

    def test_lists_for_pipes(self):
        self.expect("map", "put", "list", "a key", "1", output="ok")
        self.expect("map", "put", "list", "b", "2", output="ok")
        self.expect("map", "keys", "list", "--no-header", output="a key\nb")
        self.expect("map", "entries", "list", "--no-header", output="a key\t1\nb\t2")
        self.expect("map", "keys", "list", output="KEY\na key\nb")

    def test_resources_are_listed_and_deleted(self):
        self.expect("value", "set", "to delete", "x", output="ok")
        self.expect("counter", "set", "to count", "1", output="ok")
        lines = self.cluster.call("resource", "list", "--no-header").stdout.splitlines()
        self.assertLessEqual({"to delete\tvalue", "to count\tcounter"}, set(lines))
        self.expect("resource", "delete", "to delete", output="ok")
        self.expect("resource", "delete", "to delete", code=NO)
        self.expect("value", "get", "to delete", code=NO)

    def test_output_that_cannot_be_written_is_an_error(self):
        self.expect("value", "set", "full", "x", output="ok")
        for command, code in ((["value", "get", "full"], NO_ANSWER), (["value", "set", "full", "y"], 1),
                              (["map", "keys", "full map"], 1), (["status"], NO_ANSWER), (["--help"], 1),
                              (["check", "--help"], 255)):
            with open("/dev/full", "wb") as full:
                done = self.run_bytes(*command, capture_output=False, stdout=full, stderr=subprocess.PIPE)
            self.assertEqual(done.returncode, code, command)
            self.assertIn(b"No space left on device", done.stderr)

    def test_a_watch_ends_with_its_reader(self):
        watch = subprocess.Popen([PROGRAM, "value", "watch", "seen"], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                 env=environment({"ATOMIX_CONNECT": self.cluster.servers}))
        self.addCleanup(watch.stderr.close)
        self.addCleanup(watch.kill)
        self.assertIn(b"watching", watch.stderr.readline())
        self.expect("value", "set", "seen", "x", output="ok")
        self.assertIn(b"x", watch.stdout.readline())
        watch.stdout.close()
        self.assertEqual(watch.wait(PATIENCE), 0)


class WithoutCluster(unittest.TestCase):
    def setUp(self):
        self.nowhere = f"127.0.0.1:{free_ports(1)[0]}"

    def test_no_and_no_answer_differ(self):
        for command, code in (("election leader e", NO_ANSWER), ("value get v", NO_ANSWER), ("value cas v a b", NO_ANSWER),
                              ("counter cas c 1 2", NO_ANSWER), ("map get m k", NO_ANSWER), ("map contains m k", NO_ANSWER),
                              ("map put-if-absent m k v", NO_ANSWER), ("map replace m k v", NO_ANSWER),
                              ("map remove m k", NO_ANSWER), ("lock state l", NO_ANSWER), ("lock check l 1", NO_ANSWER),
                              ("resource delete r", NO_ANSWER), ("value set v x", 1), ("map size m", 1),
                              ("counter get c", 1), ("lock run l -- true", NO_ANSWER)):
            words = command.split()
            done = call(*words[:3], "--connect", self.nowhere, "--timeout", "100ms", *words[3:])
            self.assertEqual(done.returncode, code, f"{command}: {done.stderr}")

    def test_a_signal_ends_what_still_connects(self):
        for command in ("value watch v", "election run e", "lock acquire l"):
            process = Process(PROGRAM, *command.split(), "--connect", self.nowhere, "--timeout", "1h")
            self.addCleanup(process.end)
            # It has started threads, so that it takes signals as input.
            tasks = f"/proc/{process.pid}/task"
            wait_until(lambda: len(os.listdir(tasks)) >= 2, "a second thread")
            process.signal(signal.SIGINT)
            self.assertEqual(process.wait(), -signal.SIGINT, command)

    def test_a_signal_ends_lock_run_while_it_connects(self):
        process = Process(PROGRAM, "lock", "run", "l", "--connect", self.nowhere, "--timeout", "1h", "--", "true")
        self.addCleanup(process.end)
        # The process that asks for the lock has been started: signals are passed on to it.
        children = f"/proc/{process.pid}/task/{process.pid}/children"
        wait_until(lambda: read(children), "a child process")
        process.signal(signal.SIGINT)
        self.assertEqual(process.wait(), 128 + signal.SIGINT)

    def test_values_that_begin_with_a_dash(self):
        done = call("value", "set", "v", "--x", "--connect", self.nowhere)
        self.assertEqual(done.returncode, USAGE)
        self.assertIn("If '--x' is a value, write -- before all values: atomix value set [OPTIONS] -- ...", done.stderr)
        done = call("value", "set", "--", "v", "--x", "--connect", self.nowhere)
        self.assertEqual(done.returncode, USAGE)
        self.assertIn("write options of `atomix value set` before it", done.stderr)

    def test_unknown_commands_are_named(self):
        for command, words in (("nonsense", ["'nonsense'", "`atomix`", "election"]),
                               ("value gte v", ["'gte'", "`atomix value`", "Did you mean 'get'?"])):
            done = call(*command.split())
            self.assertEqual(done.returncode, USAGE)
            for word in words:
                self.assertIn(word, done.stderr)

    def test_choices_are_named(self):
        done = call("value", "get", "v", "-o", "xml")
        self.assertEqual(done.returncode, USAGE)
        self.assertIn("--output: 'xml' is none of the choices: table, json.", done.stderr)
        self.assertIn("'0' is not a whole number from 1 to 1000", call("bench", "write", "--clients", "0").stderr)
        for command in ("value get", "bench write", "bench failover", "check"):
            self.assertNotRegex(call(*command.split(), "--help").stdout, r"UINT|INT in|\{")

    def test_configuration_files(self):
        def said(text):
            with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
                file.write(text)
                file.flush()
                return call("server", "--config", file.name, "--print-config")

        done = said("; caf\u00e9\u00a0\nID=n1\nElection_Timeout = 2s  # a\u00a0comment\n")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn('id = "n1"', done.stdout)
        self.assertIn('election-timeout = "2s"', done.stdout)
        done = said("id = n1\ncluster-name =\u00a0x\n")
        self.assertEqual(done.returncode, USAGE)
        self.assertIn("line 2, column 15 has an invisible character: no-break space (U+00A0)", done.stderr)


if __name__ == "__main__":
    unittest.main()
