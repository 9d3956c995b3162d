# SPDX-License-Identifier: Apache-2.0
"""A server whose standard error is a full pipe."""

import contextlib
import fcntl
import json
import os
import re
import resource
import signal
import socket
import subprocess
import tempfile
import unittest

from cluster import PATIENCE, PROGRAM, call, environment, free_ports, wait_until
from raw_client import RawSession


class BlockedLog(unittest.TestCase):
    def setUp(self):
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

    def start(self, port=None, is_blocking=True):
        self.port = port or free_ports(1)[0]
        reading, writing = os.pipe()
        self.pipe = self.enterContext(open(reading, encoding="utf-8"))
        os.write(writing, b"\n" * fcntl.fcntl(writing, fcntl.F_SETPIPE_SZ, 4096))
        os.set_blocking(writing, is_blocking)
        self.server = self.enterContext(subprocess.Popen(
            [PROGRAM, "server", "--id=n1", f"--cluster=n1=127.0.0.1:{self.port}", "--log-format=json", "--no-sync",
             "--data", self.enterContext(tempfile.TemporaryDirectory())], env=environment(), stderr=writing))
        self.addCleanup(self.server.kill)
        os.close(writing)

    def delete(self, count):
        """Each deletion is logged, in a line of 4 KiB."""
        wait_until(lambda: call("status", "--connect", f"127.0.0.1:{self.port}", "--timeout=1s").returncode == 0, "it serves")
        with contextlib.closing(RawSession(self.port)) as session:
            for name in (b"%d" % i + b"\1" * 900 for i in range(count)):
                self.assertEqual(session.command(name, session.put(b"k")) + session.command(name, b""), b"")

    def read_to_end(self):
        return [json.loads(line)["message"] for line in self.pipe if line.strip()]

    @staticmethod
    def deleted_in(lines):
        return [int(number) for number in re.findall(r"has deleted '(\d+)", "\n".join(lines))]

    def test_it_serves_and_says_later_how_many_lines_it_has_dropped(self):
        self.start()
        self.delete(600)
        self.server.terminate()
        lines = self.read_to_end()
        [dropped] = map(int, re.findall(r"dropped (\d+) lines", "\n".join(lines)))
        kept = self.deleted_in(lines)
        self.assertEqual(kept, list(range(600 - len(kept), 600)))
        self.assertLess(sum(map(len, lines)), 1 << 20)
        self.assertIn(dropped + len(kept) - 600, range(10), "the others are those of the start")
        self.assertEqual((lines[-1], self.server.wait(PATIENCE)), ("stopped", 0))

    def test_a_late_reader_gets_all_lines_however_it_ends(self):
        for number, is_blocking in ((signal.SIGTERM, False), (signal.SIGABRT, True)):
            with self.subTest(number):
                self.start(is_blocking=is_blocking)
                self.delete(50)
                self.server.send_signal(number)
                self.assertEqual(self.deleted_in(self.read_to_end()), list(range(50)))

    def test_a_late_reader_learns_why_it_cannot_start(self):
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.start(taken.getsockname()[1])
        self.assertIn("in use", self.read_to_end()[-1])

    def test_it_ends_without_a_reader(self):
        for number, code in ((signal.SIGTERM, 0), (signal.SIGABRT, -signal.SIGABRT)):
            with self.subTest(number):
                self.start()
                self.delete(1)
                self.server.send_signal(number)
                self.assertEqual(self.server.wait(PATIENCE), code)


if __name__ == "__main__":
    unittest.main()
