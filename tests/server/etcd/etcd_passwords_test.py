# SPDX-License-Identifier: Apache-2.0
"""Passwords on etcd's port, and TLS without client certificates."""

import unittest
from pathlib import Path

import etcd3

from cluster import PATIENCE, Process, call, wait_until
from etcd_cluster import EVERYTHING, EtcdCluster, b64

PUT = {"key": b64("bob/1")}


class Passwords(unittest.TestCase):
    def set_password(self, name, line):
        return call("access", "password", "set", name, input=line, env=self.cluster.env("root"))

    def log_in(self, gateway, name, password):
        answer = wait_until(lambda: gateway.post("auth/authenticate", {"name": name, "password": password})[1].get("token"), "a token")
        return {"Authorization": answer}

    def test_optional_certificates_admit_no_caller_without_credentials(self):
        cluster = self.cluster = EtcdCluster(self.addCleanup, 1, "require", ["--etcd-client-certs=optional"])
        nobody = cluster.gateway(by=None)
        self.assertEqual(cluster.gateway().post("kv/put", PUT)[0], 200)
        for path in ("kv/range", "kv/deleterange", "lease/leases", "maintenance/snapshot"):
            self.assertIn("etcdserver: user name is empty", str(cluster.gateway(by=None).post(path, PUT)[1]), path)
        self.assertEqual(nobody.post("kv/range", PUT, {"Authorization": "invented"})[1]["message"], "etcdserver: user name is empty")
        self.assertEqual([nobody.get(path)[0] for path in ("/health", "/readyz", "/metrics")], [200, 200, 400])
        self.assertEqual(self.set_password("ann", "secret").returncode, 0)
        self.assertEqual(nobody.post("kv/range", PUT, self.log_in(nobody, "ann", "secret"))[1]["count"], "1")

    def test_with_tls_and_rules(self):
        cluster = self.cluster = EtcdCluster(self.addCleanup, 3, "require", ["--etcd-client-certs=none"])
        nobody = cluster.gateway(by=None)
        lease = {"ID": nobody.post("lease/grant", {"TTL": 600})[1]["ID"]}
        watch = nobody.watch({"create_request": EVERYTHING})
        next(watch)
        cluster.output("access", "allow", "root", "own", "--all")
        self.assertIn("the keys of a store 'etcd' that begin with 'bob/'", cluster.call("access", "allow", "bob", "write", "etcd:bob/").stderr)
        self.assertEqual(next(watch)["error"]["message"], "etcdserver: user name is empty")
        for path in ("kv/range", "kv/put", "lease/leases", "maintenance/status", "cluster/member/list", "maintenance/alarm"):
            self.assertEqual(nobody.post(path, EVERYTHING)[1]["message"], "etcdserver: user name is empty", path)
        self.assertEqual([nobody.get(path)[0] for path in ("/health", "/version", "/readyz", "/metrics")], [200, 200, 200, 400])

        self.assertIn("no administrator", call("access", "password", "set", "root", input="x", env=cluster.env("bob")).stderr)
        for name, line in (("bob", "\ufeffsé cret\r\n"), ("root", "other\ra second line\r")):
            self.assertEqual(self.set_password(name, line).returncode, 0)
        token = self.log_in(nobody, "bob", "sé cret")
        for name in cluster.names:
            self.assertEqual(cluster.gateway(name, by=None).post("kv/put", PUT, token)[0], 200, name)
        self.assertEqual(nobody.post("lease/keepalive", lease, token)[1]["result"]["TTL"], "600", "it was granted without a name")
        self.assertEqual(nobody.post("lease/revoke", lease, token)[0], 403)
        self.assertEqual(cluster.gateway().post("kv/put", {"key": b64("other")}, token)[0], 403, "a token counts before a certificate")
        self.assertEqual(cluster.etcdctl("--user=bob:sé cret", "get", "bob/1", "--keys-only", by=None), "bob/1")
        python = self.enterContext(etcd3.client("127.0.0.1", cluster.etcd["n2"], ca_cert=cluster.authority.folder / "ca.crt", user="bob", password="sé cret",
                                                timeout=PATIENCE))
        python.put("bob/2", "leased", python.lease(60))
        self.assertIn("invalid user ID or password", cluster.etcdctl("--user=bob:wrong", "get", "bob/1", by=None))

        cluster.urls = cluster.urls.split(",")[0]
        backup = Path(cluster.directory, "backup")
        self.assertIn("permission denied", cluster.etcdctl("--user=bob:sé cret", "snapshot", "save", backup, by=None))
        self.assertIn("Snapshot saved", cluster.etcdctl("--user=root:other", "snapshot", "save", backup, by=None))
        self.assertNotIn("cret".encode(), backup.read_bytes())
        self.assertIn("access rules", call("snapshot", "inspect", backup).stderr)

        watch = nobody.watch({"create_request": PUT}, headers=token)
        next(watch)
        self.set_password("bob", "sé cret")
        self.assertEqual(nobody.post("kv/put", PUT, token)[0], 200, "the same password changes nothing")
        self.assertIn("events", next(watch))
        self.assertIn("wrong password for 'bob'", "".join(map(cluster.log, cluster.names)))
        self.set_password("bob", "changed")
        self.assertEqual(next(watch)["error"]["message"], "etcdserver: invalid auth token")
        self.assertEqual(nobody.post("kv/put", PUT, token)[0], 401)

    def test_on_loopback_without_tls(self):
        cluster = self.cluster = EtcdCluster(self.addCleanup, 1)
        for wrong in ("", "\n", "x" * 1_025, "a\0b"):
            self.assertEqual(self.set_password("ann", wrong).returncode, 2)
        self.assertIn("no access rules", self.set_password("ann", "secret\n").stderr)
        cluster.output("snapshot", "take")
        cluster.restart("n1")
        gateway = cluster.gateway()
        wait_until(lambda: gateway.get("/livez")[0] == 200, "n1 listens")
        self.assertEqual(gateway.post("kv/put", PUT)[0], 400)
        self.assertEqual(cluster.output("access", "password", "list", "--no-header"), "ann\n")
        self.assertEqual(cluster.etcdctl("--user=ann:secret", "put", "k", "value"), "OK")
        self.enterContext(Process(*cluster.etcdctl_command("--user=ann:secret", "watch", "k", "--rev=1"))).line_with("value")
        self.assertEqual([cluster.call("access", "password", "remove", "ann").returncode for _ in range(2)], [0, 1])
        wait_until(lambda: gateway.post("kv/put", PUT)[0] == 200, "the port is open again")


if __name__ == "__main__":
    unittest.main()
