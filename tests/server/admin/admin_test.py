# SPDX-License-Identifier: Apache-2.0
"""The admin port, logs and `atomix top`."""

import json
import signal
import unittest

from cluster import call, free_ports, wait_until
from secure_cluster import SecureCluster


class Admin(unittest.TestCase):
    def test_only_readiness_depends_on_a_majority(self):
        cluster = SecureCluster(self.addCleanup, mode=None)
        wait_until(lambda: cluster.get("n1", "/readyz") == (200, "ok\n"), "n1 is ready")
        self.assertIn("[+]caught_up ok", cluster.get("n1", "/readyz?verbose")[1])
        self.assertIn(json.loads(cluster.get("n1", "/version")[1])["version"], call("--version").stdout)
        self.assertEqual(cluster.get("n1", "/other")[0], 404)
        self.assertEqual(cluster.get("n1", "/overview", "--header", "Host: other.invalid")[0], 403)
        cluster.kill("n2")
        cluster.kill("n3")
        wait_until(lambda: cluster.metrics("n1")["atomix_has_leader"] == 0, "n1 has no leader")
        status, text = cluster.get("n1", "/readyz")
        self.assertEqual((status, "[-]leader failed" in text), (503, True))
        self.assertEqual(cluster.get("n1", "/livez"), (200, "ok\n"))

    def test_a_port_in_use_is_an_error(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None)
        done = call("server", "--id", "a", "--cluster", f"a=127.0.0.1:{free_ports(1)[0]}", "--data", cluster.directory + "/a",
                    "--admin", cluster.admin["n1"], "--log-format", "json")
        self.assertEqual(done.returncode, 1)
        self.assertIn("--admin: cannot listen", json.loads(done.stderr)["message"])

    def test_https_needs_a_certificate_except_for_health(self):
        cluster = SecureCluster(self.addCleanup, members=1, admin="https://")

        def overview(name):
            certificate, key, _ = cluster.authority.files(name)
            return cluster.get("n1", "/overview", "--cert", certificate, "--key", key)

        paths = ("/livez", "/readyz", "/", "/overview", "/metrics")
        self.assertEqual([cluster.get("n1", path)[0] for path in paths], [200, 200, 403, 403, 403])
        cluster.call("access", "allow", "root", "own", "--all")
        cluster.process("lock", "run", "l", "--", "sh", "-c", "echo held; cat").line_with("held")
        self.assertEqual([len(json.loads(overview(name)[1])["locks"]) for name in ("root", "bob")], [1, 0])
        cluster.authority.revoke("bob")
        self.assertEqual(overview("bob"), (0, ""))

    def test_with_rules_the_plain_port_names_no_resource(self):
        cluster = SecureCluster(self.addCleanup)
        cluster.process("election", "run", "secret-election", "--candidate", "secret-leader")
        cluster.process("lock", "run", "secret-lock", "--", "sh", "-c", "echo held; cat").line_with("held")
        cluster.output("store", "put", "secret-store", "k", "x" * 100_000)
        cluster.output("store", "configure", "secret-store", "--quota", "100KiB")

        def shows(name, *words):
            text = cluster.get(name, "/overview")[1]
            return all(word in text for word in words)

        for name in cluster.names:
            wait_until(lambda name=name: shows(name, "secret-leader", "secret-lock", "The store 'secret-store'"), "no rules hide anything")
        cluster.output("access", "allow", "root", "own", "--all")
        for name in cluster.names:
            cluster.output("access", "allow", name, "own", "--all")  # as the Helm chart does
        for name in cluster.names:
            wait_until(lambda name=name: shows(name, "A resource has the problem 'store_full'"), "the page shows the health")
            for path in ("/", "/overview", "/metrics", "/readyz?verbose"):
                self.assertNotIn("secret-", cluster.get(name, path)[1], path)

    def test_a_slow_write_names_the_member_that_it_waited_for(self):
        cluster = SecureCluster(self.addCleanup, mode=None, flags=("--log-format=json", "--slow-request=1ms"))
        leader = cluster.leader()
        dead, slow = (name for name in cluster.names if name != leader)
        cluster.kill(dead)
        cluster.process("bench", "write", "--time", "30s", "--outstanding", "1", "--clients", "1", "--keys", "1")

        def stall():
            cluster.kill(slow, signal.SIGSTOP)
            cluster.metrics(leader)  # takes longer than the threshold
            cluster.kill(slow, signal.SIGCONT)
            return [line for line in cluster.log(leader).splitlines() if f"until {slow} " in line and "write" in line]

        line = json.loads(wait_until(stall, "a slow write")[0])
        self.assertEqual((line["level"], line["member"]), ("warning", leader))
        self.assertRegex(line["message"], r"took \d+ ms: \d+ ms waiting, .*local disk: .* ms to apply")

    def test_metrics_follow_the_cluster(self):
        cluster = SecureCluster(self.addCleanup, mode=None)
        old = cluster.leader()
        wait_until(lambda: all(m["leader"] for m in cluster.status()), "all know the leader")
        cluster.kill(old)
        self.assertEqual(cluster.call("value", "set", "v", "x").returncode, 0)
        leader = cluster.leader()
        found = cluster.metrics(leader)
        for name in ("is_leader", "leader_changes_total", f'leader_age_seconds{{leader="{leader}"}}', "log_bytes",
                     f'member_lag_entries{{member="{old}"}}', "write_duration_seconds_sum", "sync_duration_seconds_sum"):
            self.assertGreater(found["atomix_" + name], 0, name)

    def test_top_shows_text_as_text(self):
        cluster = SecureCluster(self.addCleanup, members=1, mode=None)
        cluster.process("lock", "run", "a\x1b[2J\nb", "--", "sh", "-c", "echo held; cat").line_with("held")
        shown = cluster.call("top").stdout
        self.assertRegex(shown, "n1 +leader")
        self.assertIn(r"a\x1b[2J\x0ab", shown)


if __name__ == "__main__":
    unittest.main()
