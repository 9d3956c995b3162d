# SPDX-License-Identifier: Apache-2.0
"""Crowds, slow links, and addresses that lead to the wrong server."""

import json
import socket
import unittest
from pathlib import Path

from cluster import PATIENCE, Cluster, call, wait_until
from secure_cluster import SecureCluster
from slow_link import REQUESTS, RESPONSES, SlowLink


class Crowds(unittest.TestCase):
    def test_a_crowd_keeps_its_locks_when_the_leader_is_killed(self):
        cluster = SecureCluster(self.addCleanup)
        crowd = cluster.process("bench", "crowd", "--clients", 60, "--time", "6s", "--output", "json")
        crowd.line_with("60 clients hold a lock", patience=120)
        cluster.kill(cluster.leader())
        self.assertEqual(json.loads(crowd.line_with('"kept"'))["kept"], 60)

    def test_a_client_keeps_its_place_at_a_server_that_does_not_answer_the_handshake(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        with socket.create_server(("127.0.0.1", 0)) as busy:
            done = cluster.call("value", "get", "v", "--timeout", "3s", env={"ATOMIX_CONNECT": f"127.0.0.1:{busy.getsockname()[1]}"})
            self.assertIn("does not answer", done.stderr)
            busy.setblocking(False)
            busy.accept()[0].close()
            self.assertRaises(BlockingIOError, busy.accept)


class SlowLinks(unittest.TestCase):
    def test_an_answer_arrives_that_takes_longer_than_the_session_timeout(self):
        with Cluster(1) as cluster, SlowLink(0.01, REQUESTS, RESPONSES, bytes_per_second=500_000) as link:
            value = Path(cluster.directory, "value")
            value.write_bytes(b"a" * 1_000_000)
            for key in "abc":
                cluster.output("map", "put", "m", key, "--file", value)
            done = call("map", "entries", "m", "--no-header", "--timeout", "60s", "--connect", link.to(cluster.ports["n1"]))
            self.assertEqual(len(done.stdout.splitlines()), 3, done.stderr)
            self.assertLess(link.answer_bytes, 3_100_000, "it was sent once")


class WrongAddresses(unittest.TestCase):
    def start_with_peer_at(self, cluster, address):
        """Restarts n1 with this address for n2, which is down."""
        for name in cluster.names:
            cluster.kill(name)
            cluster.processes[name].wait()
        cluster.members = f"n1=127.0.0.1:{cluster.ports['n1']},n2={address}"
        cluster.start("n1")

    def test_a_member_that_reaches_itself_says_so_and_dials_again(self):
        with Cluster(2) as cluster, SlowLink(0, REQUESTS, RESPONSES) as link:
            self.start_with_peer_at(cluster, link.to(cluster.ports["n1"]))
            wait_until(lambda: "leads to this member itself" in cluster.log("n1"), "the warning")
            wait_until(lambda: len(link.sockets) > 3, "a second connection")

    def test_a_member_leaves_a_server_that_never_answers(self):
        with Cluster(2) as cluster, socket.create_server(("127.0.0.1", 0)) as stranger:
            self.start_with_peer_at(cluster, f"127.0.0.1:{stranger.getsockname()[1]}")
            stranger.settimeout(PATIENCE)
            with stranger.accept()[0], stranger.accept()[0]:
                wait_until(lambda: "does not answer as a member" in cluster.log("n1"), "n1 leaves it")


if __name__ == "__main__":
    unittest.main()
