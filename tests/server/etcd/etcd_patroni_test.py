# SPDX-License-Identifier: Apache-2.0
"""Patroni keeps its primary while it moves in from etcd and while our leader is killed, and fails over when that primary dies."""

import glob
import json
import os
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from cluster import PATIENCE, Process, free_ports, wait_until
from etcd_cluster import EtcdCluster, Gateway, b64, start_etcd_members

POSTGRES = max(glob.glob("/usr/lib/postgresql/*/bin"))
AS_USER = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] if os.getuid() == 0 else []
LEASE_SECONDS = 20


class Database:
    def __init__(self, test, name, hosts):
        self.folder = Path(test.enterContext(tempfile.TemporaryDirectory()))
        if AS_USER:
            shutil.chown(self.folder, "postgres")
        ports = free_ports(2)
        rest, sql = ({"listen": f"127.0.0.1:{port}", "connect_address": f"127.0.0.1:{port}"} for port in ports)
        (self.folder / "settings.yml").write_text(json.dumps({
            "scope": "test", "name": name, "etcd3": {"hosts": hosts}, "restapi": rest, "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": {"ttl": LEASE_SECONDS, "loop_wait": 1, "retry_timeout": 9}, "initdb": ["no-sync", {"auth": "trust"}]},
            "postgresql": {**sql, "data_dir": f"{self.folder}/data", "bin_dir": POSTGRES, "pgpass": f"{self.folder}/pgpass",
                           "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
                           "basebackup": ["no-sync", {"checkpoint": "fast"}],
                           "parameters": {"unix_socket_directories": str(self.folder), "fsync": "off", "shared_buffers": "16MB"}}}))
        self.start()
        self.rest = Gateway(test.addCleanup, ports[0]).connection
        test.addCleanup(self.crash)

    def start(self):
        self.patroni = Process(*AS_USER, "env", "-C", self.folder, f"HOME={self.folder}", "LC_ALL=C.UTF-8", "patroni", "settings.yml")

    def set_pause(self, is_on):
        self.rest.request("PATCH", "/config", json.dumps({"pause": is_on}))
        self.rest.getresponse().read()
        self.rest.close()

    def postmaster(self):
        return (self.folder / "data/postmaster.pid").read_text().split()[0]

    def is_a(self, role):
        try:
            self.rest.request("GET", "/" + role)
            return self.rest.getresponse().status == 200
        except OSError:
            return False
        finally:
            self.rest.close()

    def move_to(self, hosts):
        settings = json.loads((self.folder / "settings.yml").read_text())
        (self.folder / "settings.yml").write_text(json.dumps({**settings, "etcd3": {"hosts": hosts}}))
        self.start()

    def crash(self):
        self.patroni.process.kill()
        subprocess.run([*AS_USER, f"{POSTGRES}/pg_ctl", "stop", "-m", "immediate", "-D", "data"], cwd=self.folder, capture_output=True, check=False)
        self.patroni.end()


class Patroni(unittest.TestCase):
    def test_a_move_and_failures_of_our_leader_and_of_the_primary(self):
        cluster, ((etcd,), old) = EtcdCluster(self.addCleanup), start_etcd_members(self, 1)
        first = Database(self, "first", f"127.0.0.1:{old.port}")
        wait_until(lambda: first.is_a("primary"), "a primary", 90)
        first.patroni.line_with("the leader with the lock")
        copy = ("store", "import", "etcd", "--from-etcd", f"http://127.0.0.1:{old.port}")
        cluster.output(*copy)
        before, postmaster = old.post("kv/range", {"key": b64("/service/test/leader")})[1]["kvs"][0], first.postmaster()
        first.set_pause(True)
        first.patroni.line_with("PAUSE: no action")
        first.patroni.signal(signal.SIGTERM)
        first.patroni.process.wait(PATIENCE)
        cluster.output(*copy, "--catch-up")
        etcd.end()
        stopped = first.patroni
        first.move_to(cluster.hosts)
        first.patroni.line_with("the leader with the lock")
        first.set_pause(False)
        self.addCleanup(lambda: first.crash() or stopped.end())
        second = Database(self, "second", cluster.hosts)
        wait_until(lambda: second.is_a("replica"), "a replica", 90)
        holder = cluster.call("store", "get", "etcd", "/service/test/leader", "-o", "json").stdout
        self.assertEqual([json.loads(holder)[name] for name in ("value", "created")], ["first", int(before["create_revision"])])

        cluster.kill(cluster.leader())
        lease_is_over = time.monotonic() + LEASE_SECONDS + 1
        wait_until(lambda: first.patroni.line_with("the leader with the lock") and time.monotonic() > lease_is_over,
                   "the primary outlives its lease", 90)
        self.assertEqual(cluster.call("store", "get", "etcd", "/service/test/leader", "-o", "json").stdout, holder)
        self.assertNotIn("demot", str(stopped.seen + first.patroni.seen).lower())
        self.assertEqual(first.postmaster(), postmaster)

        first.crash()
        wait_until(lambda: second.is_a("primary"), "the replica takes over", 90)


if __name__ == "__main__":
    unittest.main()
