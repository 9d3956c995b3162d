# SPDX-License-Identifier: Apache-2.0
"""Kubernetes' API server keeps its objects and watches while our leader is killed. Run on request: docs/internals/store.md."""

import json
import unittest

from cluster import Process, free_ports, wait_until
from etcd_cluster import EtcdCluster, Gateway, start_etcd

MAPS = "/api/v1/namespaces/default/configmaps"


class ApiServer(unittest.TestCase):
    def setUp(self):
        self.cluster = EtcdCluster(self.addCleanup)

    def start(self, *flags, urls=None):
        authority, (port,) = self.cluster.authority, free_ports(1)
        certificate, key, ca = authority.files("api")
        self.server = self.enterContext(Process(
            "kube-apiserver", "--etcd-servers", urls or self.cluster.urls, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", f"--secure-port={port}",
            "--tls-cert-file", certificate, "--tls-private-key-file", key, "--client-ca-file", ca, "--endpoint-reconciler-type=none",
            "--service-account-issuer=https://127.0.0.1", "--service-account-key-file", certificate, "--service-account-signing-key-file", key,
            "--service-cluster-ip-range=127.1.0.0/24", *flags))
        self.api = Gateway(self.addCleanup, port, authority.context("root"))
        wait_until(lambda: self.create("first") in (201, 409), "the API server stores an object", 120)

    def request(self, method, path, body=None):
        connection = self.api.connect()
        connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
        return connection.getresponse()

    def create(self, name):
        try:
            return self.request("POST", MAPS, {"metadata": {"name": name}}).status
        except OSError:
            return None

    def watch_through_failures(self):
        wait_until(lambda: self.request("GET", "/readyz").status == 200, "it is ready", 120)
        events = (json.loads(line)["object"]["metadata"]["name"] for line in self.request("GET", MAPS + "?watch=1"))
        self.assertEqual(next(events), "first")
        for name in ("second", "third", "fourth"):
            leader = self.cluster.leader()
            self.cluster.kill(leader)
            wait_until(lambda: self.create(name) in (201, 409), "a write")
            self.assertEqual(next(events), name)
            self.cluster.start(leader)
            wait_until(self.cluster.gateway(leader).is_healthy, "the member is back")
        self.assertEqual(self.create("first"), 409)
        self.assertEqual(json.load(self.request("GET", MAPS + "?limit=1"))["metadata"]["remainingItemCount"], 3)

    def test_with_its_cache(self):
        self.start()
        self.watch_through_failures()

    def test_without_its_cache(self):
        self.start("--watch-cache=false")
        self.watch_through_failures()

    def test_it_moves_in_from_etcd(self):
        old = f"http://127.0.0.1:{start_etcd(self).port}"
        self.start(urls=old)
        self.cluster.output("store", "import", "etcd", "--from-etcd", old)
        self.assertEqual(self.create("second"), 201)
        before = json.load(self.request("GET", MAPS))["items"]
        self.server.end()
        self.cluster.output("store", "import", "etcd", "--from-etcd", old, "--catch-up")
        self.start()
        self.assertEqual(json.load(self.request("GET", MAPS))["items"], before)
        changed = {**before[1], "data": {"moved": "yes"}}
        self.assertEqual([self.request("PUT", MAPS + "/second", changed).status for _ in range(2)], [200, 409])


if __name__ == "__main__":
    unittest.main()
