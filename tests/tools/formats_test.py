# SPDX-License-Identifier: Apache-2.0
"""Data directories of earlier releases open whole: `formats/N` was written in format N, by a cluster of one member.

In format 3 its log begins behind a snapshot. The zeros at the end of its log are left out. Each holds a value, an entry of a map, a counter and a lock that was released.
"""

import os
import shutil
import signal
import tempfile
import unittest

from cluster import PROGRAM, Process, call, free_ports

FORMATS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "formats")


class Formats(unittest.TestCase):
    def start(self, folder, port):
        server = Process(PROGRAM, "server", "--id", "a", "--cluster", f"a=127.0.0.1:{port}", "--data", folder)
        self.addCleanup(server.end)
        server.line_with("leader is a")
        return server

    def check(self, number, port):
        def answer(*command):
            done = call(*command[:2], "--connect", f"127.0.0.1:{port}", *command[2:])
            self.assertEqual((done.stderr, done.returncode), ("", 0))
            return done.stdout

        self.assertEqual(answer("value", "get", "v"), f"kept since format {number}\n")
        self.assertEqual(answer("map", "get", "m", "key"), "value\n")
        self.assertEqual(answer("counter", "get", "c"), "7\n")
        self.assertEqual(answer("lock", "run", "l", "--", "echo", "mine"), "mine\n")

    def test_each_opens_whole_again_and_again(self):
        for number in sorted(os.listdir(FORMATS)):
            with self.subTest(format=number), tempfile.TemporaryDirectory() as parent:
                folder = os.path.join(parent, "data")
                shutil.copytree(os.path.join(FORMATS, number), folder)
                for _ in range(2):
                    port = free_ports(1)[0]
                    server = self.start(folder, port)
                    self.check(number, port)
                    server.signal(signal.SIGTERM)
                    self.assertEqual(server.wait(), 0)
                with open(os.path.join(folder, "identity"), encoding="utf-8") as file:
                    self.assertIn(f"format {number}", file.read(), "the earlier release can still open it")


if __name__ == "__main__":
    unittest.main()
