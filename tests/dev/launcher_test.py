# SPDX-License-Identifier: Apache-2.0
"""The ports that the launcher of clusters hands out."""

import socket
import sys
import unittest
from pathlib import Path

TOOLS = Path(__file__).resolve().parent.parent / "tools"
sys.path.insert(0, str(TOOLS))
from cluster import Process, free_ports, reserve  # noqa: E402


class Ports(unittest.TestCase):
    def test_a_port_is_reserved_until_its_process_ends(self):
        holds_a_port = "import cluster; print('port', *cluster.free_ports(1), flush=True); input()"
        with Process(sys.executable, "-B", "-c", holds_a_port, env={"PYTHONPATH": str(TOOLS)}) as other:
            port = int(other.line_with("port").split()[1])
            self.assertFalse(reserve(port))
        self.assertTrue(reserve(port))

    def test_a_port_in_use_is_not_reserved(self):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.assertFalse(reserve(listener.getsockname()[1]))

    def test_ports_differ_and_are_not_ephemeral(self):
        low, high = map(int, Path("/proc/sys/net/ipv4/ip_local_port_range").read_text(encoding="ascii").split())
        ports = {*free_ports(20), *free_ports(20)}
        self.assertEqual(len(ports), 40)
        self.assertEqual([port for port in ports if low <= port <= high], [])


if __name__ == "__main__":
    unittest.main()
