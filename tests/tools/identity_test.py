# SPDX-License-Identifier: Apache-2.0
"""An address or a number is no identity: strangers at learnt addresses, load balancers, and clusters that are wiped."""

import json
import os
import unittest

from cluster import Cluster, free_ports
from linked_cluster import Link, LinkedCluster


class Identity(unittest.TestCase):
    def test_a_client_follows_no_redirect_into_another_cluster(self):
        cluster, stranger = LinkedCluster(self.addCleanup), self.enterContext(Cluster(1))
        cluster.let_lead("n1")
        cluster.leave_only("n3")
        cluster.links["n1"].target_of_clients = stranger.ports["n1"]
        cluster.output("value", "set", "order", "17")
        self.assertEqual(stranger.call("value", "get", "order").returncode, 1)
        self.assertEqual(cluster.output("value", "get", "order"), "17\n")

    def test_a_relay_leads_into_no_other_cluster(self):
        cluster, stranger = LinkedCluster(self.addCleanup), self.enterContext(Cluster(1))
        cluster.let_lead("n1")
        cluster.output("value", "set", "order", "16")
        stranger.output("value", "set", "own", "1")
        cluster.servers = f"127.0.0.1:{cluster.inner['n3']}"
        cluster.links["n1"].target_of_all = stranger.ports["n1"]
        cluster.call("value", "set", "order", "17", "--timeout", "3s")
        self.assertEqual(stranger.call("value", "get", "order").returncode, 1)

    def test_a_stranger_at_an_address_does_not_hide_a_missing_member(self):
        cluster, stranger = LinkedCluster(self.addCleanup), self.enterContext(Cluster(1))
        cluster.let_lead("n1")
        stranger.output("value", "set", "foreign", "1")
        cluster.kill("n3")
        cluster.servers = f"127.0.0.1:{cluster.ports['n1']}"
        cluster.links["n3"].target_of_all = stranger.ports["n1"]
        taken = cluster.call("snapshot", "take")
        self.assertEqual(taken.returncode, 1)
        self.assertIn("a server of another cluster answers there", taken.stderr)
        self.assertIn("Members up: 2 of 3", cluster.call("top").stdout)

    def test_commands_reach_their_member_behind_a_load_balancer(self):
        cluster = LinkedCluster(self.addCleanup)
        cluster.let_lead("n1")
        for link in cluster.links.values():
            link.close_to_clients()
        (port,) = free_ports(1)
        self.addCleanup(Link(port, *cluster.inner.values()).close)
        cluster.servers = f"127.0.0.1:{port}"
        for name in ("n2", "n3", "n1", "n3"):
            self.assertEqual(cluster.output("leader", "transfer", name), f"{name}\n")
            taken = json.loads(cluster.output("snapshot", "take", "-o", "json"))
            self.assertEqual(sorted(row["name"] for row in taken), cluster.names)
            cluster.output("session", "list")
            cluster.output("snapshot", "save", os.path.join(cluster.directory, "backup"), "--from", name)

    def test_clusters_with_the_same_history_have_other_lease_ids(self):
        ids = []
        for _ in range(2):
            with Cluster(1) as cluster:
                ids += [int(cluster.output("store", "lease", "grant", "s", "--ttl", "1m")) for _ in range(3)]
                cluster.output("store", "lease", "renew", "s", ids[-1])
                cluster.output("store", "lease", "renew", "s", f"{ids[-1]:016x}")
        self.assertGreater(min(abs(first - second) for first in ids[:3] for second in ids[3:]), 1_000)
        self.assertLess(max(ids), 2**53)


if __name__ == "__main__":
    unittest.main()
