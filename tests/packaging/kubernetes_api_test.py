# SPDX-License-Identifier: Apache-2.0
"""The manifests against a real API server and its controllers, on loopback. No kubelet runs, so no container starts.

Needs etcd, kube-apiserver, kube-controller-manager, kubectl and openssl on PATH. It ignores the user's kubeconfig.
"""

import json
import os
import secrets
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import PATIENCE, Process, free_ports, wait_until  # noqa: E402

MANIFESTS = (ROOT / "packaging/kubernetes/atomix.yaml").read_text()
APPLY = ("apply", "--validate=strict", "--warnings-as-errors", "-f", "-")


class ApiServer(unittest.TestCase):
    def setUp(self):
        self.folder = folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))
        port, *etcd_ports = free_ports(3)
        etcd, peer = (f"http://127.0.0.1:{each}" for each in etcd_ports)
        self.write_credentials(port)
        self.enterContext(Process(
            "etcd", f"--data-dir={folder}/etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
            f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}"))
        self.enterContext(Process(
            "kube-apiserver", f"--etcd-servers={etcd}", f"--cert-dir={folder}", f"--secure-port={port}",
            "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=127.1.0.0/24", "--service-account-issuer=https://127.0.0.1",
            f"--service-account-key-file={folder}/key", f"--service-account-signing-key-file={folder}/key",
            f"--token-auth-file={folder}/tokens", "--authorization-mode=RBAC"))
        wait_until(lambda: self.kubectl("get", "--raw=/readyz", check=False).stdout == "ok", "the API server is ready", 120)
        self.enterContext(Process(
            "kube-controller-manager", f"--kubeconfig={folder}/config", "--secure-port=0", "--leader-elect=false",
            "--controllers=statefulset,disruption,serviceaccount"))
        self.kubectl("create", "namespace", "test")
        self.kubectl("label", "namespace", "test", *(f"pod-security.kubernetes.io/{mode}=restricted" for mode in ("enforce", "warn")))

    def write_credentials(self, port):
        token = secrets.token_hex()
        (self.folder / "tokens").write_text(f"{token},admin,1,system:masters\n")
        subprocess.run(["openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", self.folder / "key"], check=True)
        (self.folder / "config").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{port}", "certificate-authority": "apiserver.crt"}}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": "test"}}]}))

    def kubectl(self, *arguments, text="", check=True):
        done = subprocess.run(["kubectl", f"--kubeconfig={self.folder}/config", *arguments], input=text, text=True,
                              env={"PATH": os.environ["PATH"], "HOME": str(self.folder)}, capture_output=True, timeout=PATIENCE)
        self.assertFalse(check and done.returncode, done.stderr)
        return done

    def field(self, what, path):
        return self.kubectl("get", what, "-o", f"jsonpath={{{path}}}").stdout

    def wait_for_pods(self, count):
        pods = [f"atomix-{i}" for i in range(count)]
        wait_until(lambda: self.field("pods", ".items[*].metadata.name").split() == pods, f"{count} pods")
        self.assertEqual(self.field("pvc", ".items[*].metadata.name").split(), [f"data-{pod}" for pod in pods])
        return pods

    def evict(self, pod):
        eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
        return self.kubectl("create", f"--raw=/api/v1/namespaces/test/pods/{pod}/eviction", "-f", "-", text=eviction, check=False)

    def test_validation_finds_mistakes(self):
        for right, wrong, message in (("periodSeconds", "period", "unknown field"), ("runAsUser: 10001", "runAsUser: 0", "PodSecurity")):
            done = self.kubectl(*APPLY, "--dry-run=server", text=MANIFESTS.replace(right, wrong), check=False)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(message, done.stderr)

    def test_pods_claims_and_budget(self):
        self.kubectl("create", "configmap", "atomix-bootstrap", "--from-literal=new-cluster=yes")
        self.kubectl(*APPLY, text=MANIFESTS)
        pods = self.wait_for_pods(3)
        self.assertEqual(self.field("pod/atomix-0", ".spec.subdomain"), "atomix")
        selector = json.loads(self.field("service/atomix", ".spec.selector"))
        self.assertLessEqual(selector.items(), json.loads(self.field("pod/atomix-0", ".metadata.labels")).items())

        ready = json.dumps({"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})
        for pod in pods:  # in place of the kubelet
            self.kubectl("patch", "pod", pod, "--subresource=status", "-p", ready)
        wait_until(lambda: self.field("pdb/atomix", ".status.disruptionsAllowed") == "1", "one eviction is allowed")
        self.assertEqual(self.evict(pods[0]).returncode, 0)
        self.assertIn("disruption budget", self.evict(pods[1]).stderr)

        self.kubectl("scale", "statefulset", "atomix", "--replicas=5")
        self.wait_for_pods(5)


if __name__ == "__main__":
    unittest.main()
