# SPDX-License-Identifier: Apache-2.0
"""Certificates as people have them, on real servers: purposes, names, chains, renewals and revocation lists."""

import datetime
import json
import os
import shutil
import socket
import ssl
import tempfile
import threading
import unittest
from pathlib import Path

from cluster import Cluster, call, free_ports, wait_until
from secure_cluster import Authority, SecureCluster


class Certificates(unittest.TestCase):
    def refused(self, done, words):
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(words, done.stderr)

    def logs(self, cluster, words, change):
        """Makes a change, and waits for a new line of n1 with these words."""
        before = len(cluster.log("n1"))
        change()
        wait_until(lambda: words in cluster.log("n1")[before:], words)

    def test_the_certificate_of_a_client_makes_no_member(self):
        cluster = SecureCluster(self.addCleanup)
        cluster.kill("n3")
        for wrong, words in (({"usage": "clientAuth"}, "not for servers"), ({"host": "DNS:laptop.invalid"}, "lacks the subject")):
            cluster.authority.issue("laptop", subject="/CN=n3", **wrong)
            impostor = cluster.process("server", "--id", "n3", "--address", f"127.0.0.1:{free_ports(1)[0]}", "--join",
                                       cluster.servers.split(",")[0], "--data", cluster.directory + "/" + words, by="laptop")
            self.assertIn(words, impostor.line_with("is not that of a member"))
            impostor.end()
        cluster.start("n3")
        wait_until(lambda: cluster.call("leader", "transfer", "n3").returncode == 0, "n3 leads")

    def test_one_certificate_for_all_members(self):
        authority = Authority(self.addCleanup)
        shared = "spiffe://example.org/atomix"
        authority.issue("n1", subject="/O=SPIRE", host=f"IP:127.0.0.1,URI:{shared}")
        for name in ("n2", "n3", "n4"):
            for ending in ("crt", "key"):
                shutil.copy(authority.folder / f"n1.{ending}", authority.folder / f"{name}.{ending}")
        alone = call("server", "--id", "n1", "--cluster", "n1=127.0.0.1:1", "--data", authority.folder / "data", *authority.flags("n1"))
        self.assertEqual(alone.returncode, 2)
        self.assertIn("--tls-shared-name", alone.stderr)
        cluster = SecureCluster(self.addCleanup, authority=authority, flags=["--tls-shared-name", shared])
        self.assertEqual(cluster.call("access", "allow", "root", "own", "--all").stderr, "")
        cluster.process("server", "--id", "n4", "--address", f"127.0.0.1:{free_ports(1)[0]}", "--join", cluster.servers, "--data",
                        cluster.directory + "/n4", "--tls-shared-name", shared, by="n4")
        wait_until(lambda: cluster.call("leader", "transfer", "n4").returncode == 0, "n4 leads")

    def test_names_without_a_common_name(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        cluster.authority.issue("uri", subject="/O=x", host="DNS:first.invalid,URI:spiffe://example.org/billing")
        cluster.authority.issue("dns", subject="/O=x", host="DNS:billing.invalid,DNS:second.invalid")
        cluster.authority.issue("nameless", subject="/O=x")
        cluster.call("access", "allow", "root", "own", "--all")
        for by, name in (("uri", "spiffe://example.org/billing"), ("dns", "billing.invalid")):
            self.refused(cluster.call("value", "set", "v", "x", by=by), f"'{name}' has no access rule")
            cluster.call("access", "allow", name, "write", "v")
            self.assertEqual(cluster.call("value", "set", "v", "x", by=by).stderr, "")
        self.refused(cluster.call("value", "get", "v", by="nameless"), "or none and a URI or DNS name")

    def test_an_intermediate_ca_is_the_only_anchor(self):
        root = Authority(self.addCleanup)
        ours, theirs = Authority(self.addCleanup, parent=root, days=10), Authority(self.addCleanup, parent=root)
        cluster = SecureCluster(self.addCleanup, members=1, authority=ours)
        self.assertEqual(cluster.call("value", "set", "v", "x").stderr, "")
        with open(theirs.files("root")[0], "a", encoding="ascii") as chain:
            chain.write((theirs.folder / "ca.crt").read_text())
        self.refused(cluster.call("value", "get", "v", env={**theirs.env("root"), "ATOMIX_TLS_CA": ours.files("root")[2]}), "unknown ca")
        self.assertAlmostEqual(cluster.metrics("n1")['atomix_certificate_expiry_seconds{certificate="own"}'] / 86400, 10, 1)

    def test_clients_send_the_name_of_the_server(self):
        authority, names = Authority(self.addCleanup), []
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*authority.files("proxy")[:2])
        context.sni_callback = lambda _, name, __: names.append(name)
        with socket.create_server(("127.0.0.1", 0)) as listener:
            def greet():
                with listener.accept()[0] as connection, self.assertRaises(OSError):
                    context.wrap_socket(connection, server_side=True)  # the client refuses the name
            proxy = threading.Thread(target=greet)
            proxy.start()
            call("value", "get", "v", "--connect", f"localhost:{listener.getsockname()[1]}", *authority.flags("root"))
            proxy.join()
        self.assertEqual(names, ["localhost"])

    def test_a_renewal_that_cannot_work_is_not_taken(self):
        cluster = SecureCluster(self.addCleanup, members=1, admin="https://")
        own = cluster.authority
        for wrong, words in (({"usage": "serverAuth"}, "not for clients"), ({"usage": "clientAuth"}, "not for servers"),
                             ({"host": "DNS:n1.invalid"}, "lacks the subject"), ({"subject": "/CN=n2"}, "its name is 'n2'")):
            self.logs(cluster, words, lambda wrong=wrong: own.issue("n1", **wrong))
            self.assertEqual(cluster.call("value", "set", "v", "x").stderr, "")
        self.logs(cluster, "has expired", lambda: own.issue("n1", "-startdate", "20200101000000Z", "-enddate", "20200102000000Z"))

    def test_health_and_revocation_go_on_while_the_certificate_is_broken(self):
        cluster = SecureCluster(self.addCleanup, admin="https://")
        own = cluster.authority
        root = ("--cert", own.files("root")[0], "--key", own.files("root")[1])
        own.issue("thief")
        for name in cluster.names:
            (own.folder / f"{name}.crt").write_text("half a file")
        for name in cluster.names:
            wait_until(lambda name=name: "The old files stay in use" in cluster.log(name), "a warning")
            wait_until(lambda name=name: cluster.get(name, "/readyz")[0] == 200, "it is ready")
            self.assertIn("Healthy", cluster.get(name, "/overview", *root)[1])
        own.revoke("thief")
        wait_until(lambda: "revoked" in cluster.call("value", "get", "v", by="thief").stderr, "the list is in force")

    def test_revocation_never_fails_open(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        own = cluster.authority
        namesake, stranger = Authority(self.addCleanup, name=own.folder.name), Authority(self.addCleanup)
        own.issue("thief")
        empty, delta = own.list(), own.list("-crlexts", "delta")
        own.revoke("thief")
        full, with_point = own.list(), own.list("-crlexts", "point")
        own.openssl("crl", "-in", "next.crl", "-outform", "DER", "-out", "binary.crl")
        wait_until(lambda: "TLS files have changed" in cluster.log("n1"), "the list is read")
        taken = "in use now"
        for lists, words in ((full + delta, taken), (with_point, taken), (empty + full + namesake.list(), taken),
                             ((own.folder / "binary.crl").read_bytes(), taken), (b"", "no revocation list"),
                             (empty + full[:200], "damaged"), (delta, "only a delta list"),
                             (namesake.list(), "not signed with the key"), (stranger.list(), "no longer has the list")):
            self.logs(cluster, words, lambda lists=lists: own.publish(lists))
            self.refused(cluster.call("value", "get", "v", by="thief"), "revoked")
            self.assertEqual(cluster.call("value", "set", "v", "x").stderr, "")

    def test_a_list_that_is_older_or_left_out_undoes_nothing(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        own = cluster.authority
        below, old = Authority(self.addCleanup, parent=own), own.list("-crl_lastupdate", "20200101000000Z")
        with open(below.files("thief")[0], "a", encoding="ascii") as chain:
            chain.write((below.folder / "ca.crt").read_text())
        below.revoke("thief")
        own.issue("thief")
        self.logs(cluster, "in use now", lambda: own.revoke("thief"))
        for lists in (own.list() + below.list(), old):
            self.logs(cluster, "in use now", lambda lists=lists: own.publish(lists))
            self.refused(cluster.call("value", "get", "v", env={**below.env("thief"), "ATOMIX_TLS_CA": own.files("root")[2]}), "revoked")
            self.refused(cluster.call("status", by="thief"), "runs, but TLS fails")

    def test_connections_of_a_removed_ca_end(self):
        cluster, other = SecureCluster(self.addCleanup, members=1), Authority(self.addCleanup)
        trusted = cluster.authority.folder / "ca.crt"
        alone = trusted.read_text()
        self.logs(cluster, "in use now", lambda: trusted.write_text(alone + (other.folder / "ca.crt").read_text()))
        for file in other.files("guest")[:2]:
            shutil.copy(file, trusted.parent)
        watcher = cluster.process("value", "watch", "v", by="guest")
        watcher.line_with("watching")
        trusted.write_text(alone)
        self.assertIn("unknown ca", watcher.line_with("refuses this client"))

    def test_clients_outlive_the_certificate_of_their_leader(self):
        cluster = SecureCluster(self.addCleanup)
        watcher = cluster.process("value", "watch", "v", "--tls-crl", cluster.authority.folder / "ca.crl")
        watcher.line_with("watching")
        leader = cluster.leader()
        cluster.authority.revoke(leader)
        wait_until(lambda: "revoked" in cluster.log(leader), "the others refuse it")
        wait_until(lambda: cluster.call("value", "set", "v", "afterwards").returncode == 0, "another member leads")
        watcher.line_with("afterwards")

    def test_a_connection_ends_with_its_certificate(self):
        cluster = SecureCluster(self.addCleanup, members=1)
        end = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=4)
        holders = {}
        for name in ("lapsed", "renewed"):
            cluster.authority.issue(name, "-enddate", end.strftime("%Y%m%d%H%M%SZ"))
            holders[name] = cluster.process("lock", "run", name, "--", "sh", "-c", "echo held; cat", by=name)
            holders[name].line_with("held")
        cluster.authority.issue("renewed")
        self.assertIn("expired", holders["lapsed"].line_with("refuses this client"))
        self.assertEqual(holders["lapsed"].wait(), 75)
        wait_until(lambda: cluster.call("lock", "state", "lapsed").returncode == 1, "the other session would have ended too")
        holders["renewed"].close_input()
        self.assertEqual(holders["renewed"].wait(), 0)


class CertifiedCluster(Cluster):
    """Members with the files of `atomix cert`. Calls are made as "root" unless they say `by`."""

    def files(self, name):
        certs = Path(self.directory, "certs")
        if not certs.exists():
            call("cert", "--cluster", self.members, "--client", "root", "--dir", certs).check_returncode()
        return {"cert": f"{certs}/{name}.crt", "key": f"{certs}/{name}.key", "ca": f"{certs}/ca.crt"}

    def command(self, name):
        return [*super().command(name), *(f"--tls-{what}={file}" for what, file in self.files(name).items())]

    def call(self, *arguments, by="root", **options):
        return super().call(*arguments, env={f"ATOMIX_TLS_{what.upper()}": file for what, file in self.files(by).items()}, **options)


class CertCommand(unittest.TestCase):
    def setUp(self):
        self.certs = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")), "certs")

    def cert(self, *arguments):
        return call("cert", "--dir", self.certs, *arguments)

    def contents(self):
        return {path.name: path.read_bytes() for path in self.certs.iterdir()}

    def test_a_cluster_with_rules_runs_on_its_files(self):
        cluster = self.enterContext(CertifiedCluster())
        self.assertEqual(call("cert", "--client", "alice,bob", "--dir", Path(cluster.directory, "certs")).returncode, 0)
        cluster.output("access", "allow", "root", "own", "--all")
        cluster.output("access", "allow", "alice", "read", "v")
        cluster.output("value", "set", "v", "1")
        self.assertEqual(cluster.output("value", "get", "v", by="alice"), "1\n")
        self.assertIn("'alice' may not write", cluster.call("value", "set", "v", "2", by="alice").stderr)
        wait_until(lambda: cluster.call("status").returncode == 0, "all members are connected")

    def test_strict_peers_accept_each_host_of_a_member_and_no_client_as_server(self):
        hosts = "m=[::1]:7001,m=10.0.0.1,m=db.invalid.:7001,m=*.pods.test.invalid"
        self.assertEqual(self.cert("--cluster", hosts, "--client", "c").returncode, 0)

        def handshake(server_name, host):
            client, server = ssl.create_default_context(cafile=self.certs / "ca.crt"), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            client.verify_flags |= ssl.VERIFY_X509_STRICT
            server.load_cert_chain(self.certs / f"{server_name}.crt", self.certs / f"{server_name}.key")
            up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
            ends = client.wrap_bio(down, up, server_hostname=host), server.wrap_bio(up, down, server_side=True)
            for end in ends:
                self.assertRaises(ssl.SSLWantReadError, end.do_handshake)
            ends[0].do_handshake()

        for host in ("::1", "10.0.0.1", "db.invalid", "a.pods.test.invalid"):
            handshake("m", host)
        self.assertRaises(ssl.SSLCertVerificationError, handshake, "m", "127.0.0.1")
        self.assertRaises(ssl.SSLCertVerificationError, handshake, "c", "c")

    def test_files_are_private_and_never_overwritten(self):
        self.addCleanup(os.umask, os.umask(0))
        self.assertIn("There is no CA", self.cert("--client", "c").stderr)
        self.assertEqual(self.cert("--cluster", "m=h", "--client", "c").returncode, 0)
        self.assertEqual([path.stat().st_mode & 0o777 for path in (self.certs, *self.certs.iterdir())], [0o700] + [0o600] * 6)
        before = self.contents()
        again = self.cert("--client", "b,c")
        self.assertEqual((again.returncode, "c.crt exists" in again.stderr, self.contents()), (1, True, before))
        shutil.copy(self.certs / "c.key", self.certs / "ca.key")
        self.assertIn("holds no CA with the key", self.cert("--client", "b").stderr)
        (self.certs / "ca.key").unlink()
        self.assertIn("ca.key: No such file", self.cert("--cluster", "n=h").stderr)
        self.assertEqual(set(self.contents()), set(before) - {"ca.key"})
        (self.certs / "ca.crt").unlink()
        self.assertIn("has certificates, but not their CA", self.cert("--cluster", "n=h").stderr)

    def test_no_certificate_outlives_its_ca(self):
        authority = Authority(self.addCleanup, days=30)
        [row] = json.loads(call("cert", "--dir", authority.folder, "--client", "c", "-o", "json").stdout)
        self.assertAlmostEqual((datetime.date.fromisoformat(row["expires"]) - datetime.date.today()).days, 30, delta=1)


if __name__ == "__main__":
    unittest.main()
