# SPDX-License-Identifier: Apache-2.0
"""TLS on real servers: who is refused, files that change, and turning it on."""

import json
import shutil
import ssl
import threading
import unittest

from cluster import Cluster, call, free_ports, wait_until
from raw_client import CLIENT_HELLO, PEER_HELLO, REFUSAL, RESPONSES, RawClient
from secure_cluster import Authority, SecureCluster


class Tls(unittest.TestCase):
    def refused(self, done, words):
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(words, done.stderr)

    def hold_lock(self, cluster, by="root"):
        """A process that ends if its session does."""
        holder = cluster.process("lock", "run", "l", "--", "sh", "-c", "echo held; cat", by=by)
        holder.line_with("held")
        return holder

    def test_strangers_get_nowhere_and_leave_one_line(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        own = cluster.authority
        own.issue("old", "-startdate", "20200101000000Z", "-enddate", "20200102000000Z")
        own.issue("thief")
        own.revoke("thief")
        wait_until(lambda: "TLS files have changed" in cluster.log("n1"), "the list is read")
        foreign = {**Authority(self.addCleanup).env("root"), "ATOMIX_TLS_CA": own.files("root")[2]}
        for env, told, logged in (({}, "requires TLS", "does not use TLS"), (foreign, "unknown ca", "issuer"),
                                  (own.env("old"), "expired", "expired"), (own.env("thief"), "revoked", "revoked")):
            before = len(cluster.log("n1"))
            self.refused(cluster.call("value", "set", "v", "x", by=None, env=env), told)
            [line] = wait_until(lambda: cluster.log("n1")[before:], "a line").splitlines()
            self.assertIn(logged, line)
        before = len(cluster.log("n1"))
        anonymous = RawClient(cluster.ports["n1"], own.context(None))
        self.addCleanup(anonymous.close)
        with self.assertRaisesRegex(ssl.SSLError, "certificate required"):
            anonymous.receive(REFUSAL)
        [line] = wait_until(lambda: cluster.log("n1")[before:], "a line").splitlines()
        self.assertIn("did not return a certificate", line)
        self.assertEqual(cluster.call("value", "get", "v").returncode, 1)

    def test_a_client_checks_the_server(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        self.refused(cluster.call("member", "list", env=Authority(self.addCleanup).env("root")), "is not accepted")
        with Cluster(members=1) as plain:
            self.refused(plain.call("value", "get", "v", env=cluster.authority.env("root")), "does not use TLS")
            self.refused(plain.call("value", "get", "v", "--tls", "require"), "needs a certificate")
        cluster.authority.issue("n1", host="DNS:elsewhere.invalid")
        cluster.restart("n1")
        wait_until(lambda: "mismatch" in cluster.call("value", "get", "v").stderr, "the address is checked")
        self.assertIn("it lacks the subject alternative name 127.0.0.1", cluster.log("n1"))

    def test_versions(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        cluster.call("value", "get", "v")  # no news of the election comes after this
        for highest, expected in ((ssl.TLSVersion.MAXIMUM_SUPPORTED, "TLSv1.3"), (ssl.TLSVersion.TLSv1_2, "TLSv1.2")):
            context = cluster.authority.context("root")
            context.maximum_version = highest
            raw = RawClient(cluster.ports["n1"], context)
            self.addCleanup(raw.close)
            raw.send(CLIENT_HELLO, {})
            raw.request({7: {}})  # status
            self.assertIn(b"leader", raw.receive(RESPONSES))
            self.assertEqual(raw.socket.version(), expected)

    def test_large_values_and_the_bus(self):
        cluster = SecureCluster(self.addCleanup)
        value = cluster.authority.folder / "value"
        value.write_text("".join(map(str, range(150_000))))
        self.assertEqual(cluster.call("value", "set", "v", "--file", value).stderr, "")
        self.assertEqual(cluster.call("value", "get", "v").stdout, value.read_text() + "\n")
        # The time includes a handshake between each two clients.
        figures = json.loads(cluster.call("bench", "type", "bus", "--clients", 2, "--time", "2s", "--warmup", "0s", "-o", "json").stdout)
        self.assertTrue(figures["ops"] > 0 and figures["errors"] == 0, figures)

    def test_a_member_needs_its_own_certificate(self):
        cluster = SecureCluster(self.addCleanup)
        raw = RawClient(cluster.ports["n1"], cluster.authority.context("alice"))
        self.addCleanup(raw.close)
        raw.send(PEER_HELLO, {1: b"atomix", 3: b"n2"})
        self.assertIn(b"'alice' cannot greet as member 'n2'", raw.receive(REFUSAL))
        self.refused(call("server", "--id", "n9", "--cluster", f"n9=127.0.0.1:{free_ports(1)[0]}", "--data",
                          cluster.directory + "/n9", *cluster.authority.flags("alice")), "name is 'alice', not 'n9'")
        cluster.kill("n3")
        cluster.process("server", "--id", "alice", "--cluster", f"alice=127.0.0.1:{cluster.ports['n3']}", "--data",
                        cluster.directory + "/alice", by="alice")
        wait_until(lambda: "the certificate there is that of 'alice'" in cluster.log("n1"), "n1 does not take it for n3")

    def test_an_emptied_disk_takes_its_old_place(self):
        cluster = SecureCluster(self.addCleanup)
        cluster.call("access", "allow", "root", "own", "--all")
        cluster.kill("n3")
        shutil.rmtree(cluster.directory + "/n3")
        cluster.start("n3")
        wait_until(lambda: cluster.call("leader", "transfer", "n3").returncode == 0, "n3 leads")
        self.assertEqual(cluster.call("access", "list", "--no-header").stdout, "root\town\t\tprefix\n")

    def test_certificates_and_ca_change_without_a_lost_session(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        folder, successor = cluster.authority.folder, Authority(self.addCleanup, days=365)
        holder = self.hold_lock(cluster)
        (folder / "n1.crt").write_text("half a file")
        wait_until(lambda: "The old files stay in use" in cluster.log("n1"), "a warning")
        self.assertEqual(cluster.metrics("n1")["atomix_tls_reload_failed"], 1)
        self.assertEqual(cluster.call("lock", "state", "l").returncode, 0)
        successor.issue("n1", "-days", "90")
        for file in (*successor.files("n1"), *successor.files("root")):
            shutil.copy(file, folder)
        wait_until(lambda: cluster.call("lock", "state", "l").returncode == 0, "the new CA is in use")
        self.assertAlmostEqual(cluster.metrics("n1")['atomix_certificate_expiry_seconds{certificate="own"}'] / 86400, 90, 1)
        cluster.restart("n1")  # the holder connects again, with its own new files
        wait_until(lambda: cluster.metrics("n1").get("atomix_client_connections"), "the holder is back")
        holder.close_input()
        self.assertEqual(holder.wait(), 0)

    def test_revocation_ends_open_connections(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        self.hold_lock(cluster, by="alice")
        cluster.authority.revoke("alice")
        wait_until(lambda: "the certificate of 'alice' was revoked" in cluster.log("n1"), "the connection is closed")
        self.assertEqual(cluster.metrics("n1")["atomix_client_connections"], 0)

    def test_is_turned_on_member_by_member(self):
        cluster = SecureCluster(self.addCleanup, mode=None)
        holder, over, outcomes = self.hold_lock(cluster), threading.Event(), []

        def count():
            while not over.is_set():
                outcomes.append(cluster.call("counter", "increment", "c").stderr)

        writer = threading.Thread(target=count)
        writer.start()
        self.addCleanup(over.set)
        for cluster.mode in ("allow", "require"):
            for name in cluster.names:
                cluster.restart(name)
                wait_until(lambda: cluster.get(name, "/readyz")[0] == 200, "it is ready")
            self.assertEqual(cluster.call("lock", "state", "l", by=None).returncode, 0 if cluster.mode == "allow" else 3)
        over.set()
        writer.join()
        self.assertEqual(set(outcomes), {""})
        self.assertEqual(int(cluster.call("counter", "get", "c").stdout), len(outcomes))
        holder.close_input()
        self.assertEqual(holder.wait(), 0)


if __name__ == "__main__":
    unittest.main()
