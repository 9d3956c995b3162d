# SPDX-License-Identifier: Apache-2.0
"""The procedures of docs/operate/kubernetes.md, with local processes in place of pods.

Command, environment and probes come from the manifest. Only addresses and the volumes' paths are replaced.
On loopback the admin port has no TLS; kubernetes_dns_test.py probes it with TLS.
"""

import contextlib
import http.client
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import PATIENCE, PROGRAM, Process, call, environment, free_ports, wait_until  # noqa: E402

OBJECTS = {each["kind"]: each for each in yaml.safe_load_all((ROOT / "packaging/kubernetes/atomix.yaml").read_text())}
SET = OBJECTS["StatefulSet"]
POD = SET["spec"]["template"]["spec"]
(CONTAINER,) = POD["containers"]
PORTS = {each["name"]: each["containerPort"] for each in CONTAINER["ports"]}
*FOUNDERS, ADDED = PODS = [f"{SET['metadata']['name']}-{i}" for i in range(SET["spec"]["replicas"] + 1)]
DOMAIN = f"{OBJECTS['Service']['metadata']['name']}.test.svc.cluster.local"


class Pods(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))
        places = [(pod, port) for pod in PODS for port in PORTS.values()]
        self.ports = dict(zip(places, free_ports(len(places))))
        self.running = {}
        secret = self.folder / "secret"
        self.assertEqual(call("cert", "--cluster", "atomix-member=127.0.0.1", "--dir", secret).returncode, 0)
        for suffix in ("crt", "key"):
            (secret / f"atomix-member.{suffix}").rename(secret / f"tls.{suffix}")

    def localized(self, pod, value):
        """Fails for an address that neither the service nor the pod has."""
        hosts = {f"{each}.{DOMAIN}": each for each in PODS} | {"[::]": pod}
        value = re.sub(r"([\w.-]+|\[::\]):(\d+)", lambda m: f"127.0.0.1:{self.ports[hosts[m[1]], int(m[2])]}", value)
        data, secret = (each["mountPath"] for each in CONTAINER["volumeMounts"])
        return value.replace(data, str(self.folder / pod)).replace(secret, str(self.folder / "secret"))

    def variables(self, pod):
        found = {}
        for each in CONTAINER["env"]:
            match each:
                case {"value": text}:
                    value = re.sub(r"\$\((\w+)\)", lambda m: found[m[1]], text)
                case {"valueFrom": {"fieldRef": {"fieldPath": field}}}:
                    value = {"metadata.name": pod, "metadata.namespace": "test"}[field]
                case _:
                    self.fail(f"unknown source of a variable: {each}")
            found[each["name"]] = value
        return {name: self.localized(pod, value) for name, value in found.items()} | {"PATH": os.path.dirname(PROGRAM)}

    def probe(self, pod, kind):
        """The HTTP status, or None without an answer."""
        probe = CONTAINER[f"{kind}Probe"]
        port = self.ports[pod, PORTS[probe["httpGet"]["port"]]]
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=probe["timeoutSeconds"])
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.request("GET", probe["httpGet"]["path"])
            return connection.getresponse().status
        return None

    def start(self, *pods):
        for pod in pods:
            (self.folder / pod / "lost+found").mkdir(parents=True, exist_ok=True)
            self.running[pod] = self.enterContext(Process(*CONTAINER["command"], env=self.variables(pod)))
            wait_until(lambda: self.probe(pod, "liveness") == 200, f"{pod} is live")

    def stop(self, *pods):
        for pod in pods:
            server = self.running.pop(pod)
            server.process.terminate()
            self.assertEqual(server.wait(POD["terminationGracePeriodSeconds"]), 0)

    def execute(self, *arguments, check=True):
        """As kubectl exec in the first pod."""
        done = subprocess.run(["atomix", *arguments], env=environment(self.variables(PODS[0])), capture_output=True, timeout=PATIENCE)
        self.assertFalse(check and done.returncode, done.stderr)
        return done

    def wait_until_ready(self):
        wait_until(lambda: all(self.probe(pod, "readiness") == 200 for pod in self.running), "all pods are ready")

    def assert_healthy(self):
        def has_all_members():
            done = self.execute("status", "-o", "json", check=False)
            return done.returncode == 0 and [m["health"] for m in json.loads(done.stdout)] == ["ok"] * len(self.running)

        self.wait_until_ready()
        wait_until(has_all_members, "the running pods are the members")
        self.assertEqual(self.execute("value", "get", "greeting").stdout, b"hello\n")

    def bootstrap(self):
        self.start(*FOUNDERS)
        self.execute("init")
        self.wait_until_ready()
        self.execute("value", "set", "greeting", "hello")

    def test_empty_volumes_wait_for_init(self):
        self.start(*FOUNDERS)
        self.assertNotEqual(self.execute("value", "set", "greeting", "early", "--timeout", "2s", check=False).returncode, 0)
        self.assertEqual({self.probe(pod, "readiness") for pod in FOUNDERS}, {503})
        self.stop(*FOUNDERS)
        self.bootstrap()
        self.assert_healthy()

    def test_rolling_and_full_restart(self):
        self.bootstrap()
        for pod in reversed(FOUNDERS):
            self.stop(pod)
            self.start(pod)
            self.assert_healthy()
        self.stop(*FOUNDERS)
        self.start(*FOUNDERS)
        self.assert_healthy()

    def test_scaling(self):
        self.bootstrap()
        self.start(ADDED)
        self.assert_healthy()
        self.stop(ADDED)
        self.execute("member", "remove", ADDED)
        self.assert_healthy()

    def test_a_lost_volume(self):
        self.bootstrap()
        self.running.pop(PODS[0]).process.kill()
        wait_until(lambda: self.probe(PODS[0], "liveness") is None, "the pod is gone")
        shutil.rmtree(self.folder / PODS[0])
        self.start(PODS[0])
        self.assert_healthy()

    def test_backup_and_restore(self):
        self.bootstrap()
        backup = self.folder / "backup.snapshot"
        backup.write_bytes(self.execute("snapshot", "save", "-").stdout)
        self.stop(*FOUNDERS)
        for pod in FOUNDERS:
            shutil.rmtree(self.folder / pod)
        first = self.variables(PODS[0])
        self.execute("snapshot", "restore", backup, "--data", first["ATOMIX_DATA"], "--id", PODS[0], "--address", first["ATOMIX_ADDRESS"])
        self.start(*FOUNDERS)
        self.assert_healthy()


if __name__ == "__main__":
    unittest.main()
