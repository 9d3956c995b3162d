# SPDX-License-Identifier: Apache-2.0
"""What a server reports to the service manager that started it, and how its log is marked for the journal."""

from __future__ import annotations

import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tools"))
from cluster import PATIENCE, PROGRAM, Process, environment, free_ports  # noqa: E402
from notify_socket import NotifySocket  # noqa: E402


class Notify(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="atomix-test-")
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def manager(self, address: str) -> NotifySocket:
        manager = NotifySocket(address)
        self.addCleanup(manager.close)
        return manager

    def command(self, members: int = 1) -> list[str]:
        cluster = ",".join(f"n{i}=127.0.0.1:{port}" for i, port in enumerate(free_ports(members)))
        return [PROGRAM, "server", "--id", "n0", "--cluster", cluster, "--data", os.path.join(self.folder, "data")]

    def start(self, manager_address: str, members: int = 1) -> Process:
        server = Process(*self.command(members), env={"NOTIFY_SOCKET": manager_address})
        self.addCleanup(server.end)
        return server

    def stop(self, server: Process) -> None:
        server.signal(signal.SIGTERM)
        self.assertEqual(server.wait(), 0)

    def test_ready_when_it_listens_and_stopping_at_the_signal(self) -> None:
        for address in (os.path.join(self.folder, "notify"), f"@atomix-test-{os.getpid()}"):
            with self.subTest(address):
                manager = self.manager(address)
                server = self.start(address)
                manager.wait_for("READY=1")
                self.assertNotIn("STOPPING=1", manager.heard)
                self.stop(server)
                manager.wait_for("STOPPING=1")

    def test_a_member_without_majority_is_ready(self) -> None:
        manager = self.manager(os.path.join(self.folder, "notify"))
        self.start(manager.address, members=3)
        manager.wait_for("READY=1")

    def test_sighup_changes_nothing(self) -> None:
        manager = self.manager(os.path.join(self.folder, "notify"))
        server = self.start(manager.address)
        manager.wait_for("READY=1")
        server.signal(signal.SIGHUP)
        server.line_with("leader is n0")
        self.assertNotIn("STOPPING=1", manager.heard)
        self.stop(server)

    def test_a_socket_that_nobody_has_is_named_and_the_server_runs(self) -> None:
        for address, reason in (("/nonexistent/notify", "No such file"), ("relative", "neither a path nor @NAME"),
                                ("/" + "x" * 200, "too long")):
            with self.subTest(address):
                server = self.start(address)
                warning = server.line_with("NOTIFY_SOCKET")
                self.assertIn("warning", warning)
                self.assertIn(address, warning)
                self.assertIn(reason, warning)
                server.line_with("leader is n0")
                self.stop(server)

    def lines_with_journal(self, is_own_stream: bool) -> list[str]:
        """Lines of a server whose standard error is a socket, which JOURNAL_STREAM names or not."""
        ours, its = socket.socketpair()
        with ours, its:
            file = os.fstat(its.fileno())
            stream = f"{file.st_dev}:{file.st_ino if is_own_stream else 1}"
            server = subprocess.Popen(self.command(), env=environment({"JOURNAL_STREAM": stream}), stderr=its)
            its.close()
            ours.settimeout(PATIENCE)
            text = b""
            while b"leader is n0" not in text:
                text += ours.recv(4096)
            server.terminate()
            while piece := ours.recv(4096):
                text += piece
            self.assertEqual(server.wait(PATIENCE), 0)
        return text.decode().splitlines()

    def test_lines_have_a_priority_for_the_journal_only(self) -> None:
        for line in self.lines_with_journal(is_own_stream=True):
            self.assertRegex(line, r"^<6>\d{4}-.*Z info: ")
        for line in self.lines_with_journal(is_own_stream=False):
            self.assertIsNotNone(re.match(r"\d{4}-.*Z info: ", line), line)

    def test_the_reason_for_its_end_is_an_error_in_the_journal(self) -> None:
        with open(os.path.join(self.folder, "log"), "w+b") as log:
            file = os.fstat(log.fileno())
            command = [*self.command()[:-1], os.path.join(self.folder, "log", "data")]
            done = subprocess.run(command, env=environment({"JOURNAL_STREAM": f"{file.st_dev}:{file.st_ino}"}),
                                  stderr=log, timeout=PATIENCE, check=False)
            log.seek(0)
            self.assertEqual(done.returncode, 2)
            self.assertRegex(log.read().decode(), r"(?m)^<3>atomix: ")


if __name__ == "__main__":
    unittest.main()
