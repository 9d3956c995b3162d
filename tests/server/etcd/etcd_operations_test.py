# SPDX-License-Identifier: Apache-2.0
"""etcd's port for operators: backups, metrics, a full store, settings, and status with rules in an outage."""

import json
import re
import subprocess
import unittest
from pathlib import Path

from cluster import PROGRAM, Process, call, free_ports, wait_until
from etcd_cluster import EVERYTHING, EtcdCluster, Gateway, b64
from secure_cluster import SecureCluster


def samples_of(gateway):
    return {name: float(value) for name, value in re.findall(r"(?m)^([^#\s]\S*) (\S+)$", gateway.get("/metrics")[1])}


def puts(count):
    return {"success": [{"request_put": {"key": b64(str(i))}} for i in range(count)]}


class Operations(unittest.TestCase):
    def test_a_backup_of_etcdctl_is_restored_with_short_revisions(self):
        cluster = EtcdCluster(self.addCleanup)
        folder = Path(cluster.directory)
        last = [cluster.gateway().put(f"k{i}", "x" * 900_000) for i in range(5)][-1]
        follower = next(name for name in cluster.names if name != cluster.leader())
        cluster.urls = f"http://127.0.0.1:{cluster.etcd[follower]}"
        self.assertIn("Snapshot saved", cluster.etcdctl("snapshot", "save", folder / "backup"))
        address, port = free_ports(2)
        member = ("--id", "r", "--address", f"127.0.0.1:{address}", "--data", folder / "restored")
        (folder / "cut").write_bytes((folder / "backup").read_bytes()[:-1])
        self.assertIn("damaged", call("snapshot", "restore", folder / "cut", *member).stderr)
        self.assertEqual(call("snapshot", "restore", folder / "backup", *member).returncode, 0)
        self.enterContext(Process(PROGRAM, "server", *member, "--etcd-listen", port))
        restored = Gateway(self.addCleanup, port)
        wait_until(restored.is_healthy, "the restored member serves")
        self.assertEqual(restored.keys(), [f"k{i}" for i in range(5)])
        of_other_restore = restored.watch({"create_request": {**EVERYTHING, "start_revision": 18 * 10**14}})
        self.assertIn("compact_revision", [next(of_other_restore) for _ in range(2)][1])
        first = restored.put("k")
        call("store", "delete", "etcd", "--connect", f"127.0.0.1:{address}")
        self.assertTrue(last < first < restored.put("k") < 10**14)

    def test_a_full_store_shows_everywhere_until_it_has_room(self):
        cluster = EtcdCluster(self.addCleanup, 1)
        gateway = cluster.gateway()
        cluster.output("store", "configure", "etcd", "--quota", "1MiB")
        for i in range(10):
            gateway.put(str(i), "x" * 100_000)
        self.assertEqual(gateway.post("kv/put", {"key": b64("more"), "value": b64("x" * 100_000)})[0], 429)
        status = cluster.call("status")
        self.assertEqual((status.returncode, "store_full" in status.stdout, "The store 'etcd' is full" in status.stderr), (1, True, True), status)
        self.assertIn("alarm:NOSPACE", cluster.etcdctl("alarm", "list"))
        self.assertIn("alarm:NOSPACE", cluster.etcdctl("endpoint", "status"))
        self.assertEqual(json.loads(gateway.get("/health")[1]), {"health": "false", "reason": "ALARM NOSPACE"})
        self.assertEqual([gateway.get(path)[0] for path in ("/health?exclude=NOSPACE", "/readyz", "/livez")], [200] * 3)
        for check in ("linearizable_read", "serializable_read", "data_corruption", "non_learner"):
            self.assertEqual(gateway.get("/readyz/" + check), (200, "ok\n"), check)
        samples = samples_of(gateway)
        self.assertGreater(samples["etcd_mvcc_db_total_size_in_bytes"] / samples["etcd_server_quota_backend_bytes"], 0.95)
        gateway.post("kv/deleterange", EVERYTHING)
        wait_until(gateway.is_healthy, "the store has room")
        self.assertEqual((cluster.call("status").returncode, cluster.etcdctl("alarm", "list")), (0, ""))

    def test_watchers_that_are_older_than_the_first_write_share_its_query(self):
        [port] = free_ports(1)
        cluster = SecureCluster(self.addCleanup, members=1, mode=None, flags=[f"--etcd-listen={port}"])
        gateway = Gateway(self.addCleanup, port)
        wait_until(gateway.is_healthy, "it serves")
        watches = [gateway.watch({"create_request": EVERYTHING}) for _ in range(100)]
        self.assertTrue(all(next(each)["created"] for each in watches))
        before = cluster.metrics("n1")["atomix_reads_total"]
        gateway.put("k", "v")
        self.assertEqual({next(each)["events"][0]["kv"]["value"] for each in watches}, {b64("v")})
        self.assertLess(cluster.metrics("n1")["atomix_reads_total"] - before, len(watches) // 2)

    def test_the_admin_port_counts_calls_and_watchers(self):
        [port] = free_ports(1)
        cluster = SecureCluster(self.addCleanup, members=1, mode=None, flags=[f"--etcd-listen={port}"])
        gateway = Gateway(self.addCleanup, port)
        wait_until(gateway.is_healthy, "it serves")
        gateway.put("k", "v")
        gateway.post("kv/put", {"key": b64("k"), "lease": 7})
        watching = gateway.connect()
        watching.request("POST", "/v3/watch", json.dumps({"create_request": {"key": b64("k")}}))
        names = ('atomix_etcd_calls_total{method="KV/Put",code="OK"}', 'atomix_etcd_calls_total{method="KV/Put",code="NotFound"}',
                 'atomix_etcd_open_calls{method="Watch/Watch"}', "atomix_etcd_watchers")
        wait_until(lambda: list(map(cluster.metrics("n1").get, names)) == [1, 1, 1, 1], "all are counted")
        watching.close()
        wait_until(lambda: list(map(cluster.metrics("n1").get, names)) == [1, 1, 0, 0], "the watcher has gone")

    def test_metrics_follow_the_cluster(self):
        cluster = EtcdCluster(self.addCleanup)
        gateway = cluster.gateway()
        gateway.put("k")
        gateway.post("kv/put")
        subprocess.run(["promtool", "check", "metrics"], input=re.sub(r"(?m)^.*(_committed|_applied|_keys)_total.*\n", "", gateway.get("/metrics")[1]),
                       text=True, check=True)
        samples = samples_of(gateway)
        put = 'grpc_server_handled_total{{grpc_code="{}",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"}}'
        self.assertEqual([samples[put.format(code)] for code in ("OK", "InvalidArgument", "Unavailable")], [1, 1, 0])
        self.assertGreater(samples["etcd_disk_wal_fsync_duration_seconds_count"], 0)
        self.assertEqual(sum(samples_of(cluster.gateway(name))["etcd_server_is_leader"] for name in cluster.names), 1)
        cluster.kill("n2")
        cluster.kill("n3")
        wait_until(lambda: samples_of(gateway)["etcd_server_has_leader"] == 0, "the metric shows the outage")
        cluster.urls = cluster.urls.split(",")[0]
        self.assertIn("--stale", cluster.etcdctl("snapshot", "save", cluster.directory + "/backup"))

    def test_a_stall_of_all_disks_shows_in_the_health_and_ends_no_lease(self):
        cluster = EtcdCluster(self.addCleanup, 1)
        gateway = cluster.gateway()
        lease = gateway.post("lease/grant", {"TTL": 3})[1]["ID"]
        delay = ("-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_exit=6s:when=1")
        with Process("strace", "-f", "-o", "/dev/null", *delay, "-p", cluster.processes["n1"].pid) as stall:
            stall.line_with("attached")
            gateway.connect().request("POST", "/v3/lease/keepalive", json.dumps({"ID": lease}))
            wait_until(lambda: "NOT COMMITTING" in gateway.get("/health")[1], "the health shows the stall")
            renewal = wait_until(lambda: gateway.post("lease/keepalive", {"ID": lease})[1].get("result"), "a renewal")
        self.assertEqual(renewal.get("TTL"), "3")

    def test_settings(self):
        flags = ("--etcd-max-request-bytes=3MiB", "--etcd-max-txn-ops=2000", "--etcd-progress-interval=100ms")
        cluster = EtcdCluster(self.addCleanup, 1, flags=flags)
        gateway = cluster.gateway()
        self.assertEqual([gateway.post("kv/txn", puts(count))[0] for count in (2_000, 2_001)], [200, 400])
        self.assertEqual([gateway.post("kv/put", {"key": "AA==", "value": b64("x" * size)})[0] for size in (3_100_000, 3_200_000)], [200, 400])
        watch = gateway.watch({"create_request": {**EVERYTHING, "progress_notify": True}})
        self.assertEqual([list(next(watch)) for _ in range(12)][1:], [["header"]] * 11)  # at the default, this would time out
        self.assertEqual(EtcdCluster(self.addCleanup, 1).gateway().post("kv/txn", {**puts(129), "steps_max": 200})[0], 400)
        for flag in ("--etcd-max-request-bytes=5MiB", "--etcd-max-txn-ops=0", "--etcd-progress-interval=1ms"):
            done = call("server", "--id=n1", "--cluster", cluster.members, "--data", cluster.directory + "/other", "--etcd-listen=1", flag)
            self.assertEqual((done.returncode, flag.split("=")[0] in done.stderr), (2, True), done.stderr)

    def test_status_and_members_need_no_leader_with_rules_either(self):
        cluster = EtcdCluster(self.addCleanup, 3, "require")
        cluster.output("access", "allow", "root", "own", "--all")
        gateway = cluster.gateway()
        revision = gateway.put("k")
        wait_until(lambda: all("clientURLs" in each for each in gateway.post("cluster/member/list")[1]["members"]), "all have published")
        cluster.kill("n2")
        cluster.kill("n3")
        wait_until(lambda: gateway.post("kv/range", {**EVERYTHING, "serializable": True})[0] == 503, "the member no longer trusts its rules")
        status = gateway.post("maintenance/status")[1]
        self.assertEqual((status["header"]["revision"], status["errors"]), (str(revision), ["etcdserver: no leader"]))
        self.assertEqual([len(each["clientURLs"]) for each in gateway.post("cluster/member/list")[1]["members"]], [1, 1, 1])


if __name__ == "__main__":
    unittest.main()
