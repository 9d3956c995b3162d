# SPDX-License-Identifier: Apache-2.0
"""A real API server and its controllers, on loopback. No kubelet runs, so no container starts.

`tools/setup --kubernetes` installs the programs. The user's kubeconfig is ignored.
"""

import json
import os
import secrets
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from kubernetes_programs import ROOT, program

sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import PATIENCE, Process, free_ports, wait_until  # noqa: E402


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
            program("kube-apiserver"), f"--etcd-servers={etcd}", f"--cert-dir={folder}", f"--secure-port={port}",
            "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=127.1.0.0/24", "--service-account-issuer=https://127.0.0.1",
            f"--service-account-key-file={folder}/key", f"--service-account-signing-key-file={folder}/key",
            f"--token-auth-file={folder}/tokens", "--authorization-mode=RBAC"))
        wait_until(lambda: self.kubectl("get", "--raw=/readyz", check=False).stdout == "ok", "the API server is ready", 120)
        self.enterContext(Process(
            program("kube-controller-manager"), f"--kubeconfig={folder}/config", "--secure-port=0", "--leader-elect=false",
            "--controllers=statefulset,disruption,serviceaccount,job,garbagecollector,pvc-protection"))
        self.kubectl("create", "namespace", "test")
        self.kubectl("label", "namespace", "test", *(f"pod-security.kubernetes.io/{mode}=restricted" for mode in ("enforce", "warn")))

    def write_credentials(self, port):
        token = secrets.token_hex()
        (self.folder / "tokens").write_text(f"{token},admin,1,system:masters\n")
        subprocess.run(["openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", self.folder / "key"], check=True)
        (self.folder / "config").touch(0o600)
        (self.folder / "config").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{port}", "certificate-authority": "apiserver.crt"}}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": "test"}}]}))

    def kubectl(self, *arguments, text="", check=True):
        done = subprocess.run([program("kubectl"), f"--kubeconfig={self.folder}/config", *arguments], input=text, text=True,
                              env={"PATH": os.environ["PATH"], "HOME": str(self.folder)}, capture_output=True, timeout=PATIENCE)
        self.assertFalse(check and done.returncode, done.stderr)
        return done

    def field(self, what, path):
        return self.kubectl("get", what, "-o", f"jsonpath={{{path}}}").stdout

    def names(self, *what):
        return self.kubectl("get", *what, "-o", "jsonpath={.items[*].metadata.name}").stdout.split()

    def wait_for_pods(self, count, name="atomix"):
        pods = [f"{name}-{i}" for i in range(count)]
        wait_until(lambda: self.names("pods", f"--selector=app.kubernetes.io/name={name}") == pods, f"{count} pods")
        self.assertLessEqual({f"data-{pod}" for pod in pods}, set(self.names("pvc")))
        return pods

    def make_ready(self, pods):
        """In place of the kubelet."""
        ready = json.dumps({"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})
        for pod in pods:
            self.kubectl("patch", "pod", pod, "--subresource=status", "-p", ready)

    def evict(self, pod):
        eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
        return self.kubectl("create", f"--raw=/api/v1/namespaces/test/pods/{pod}/eviction", "-f", "-", text=eviction, check=False)
