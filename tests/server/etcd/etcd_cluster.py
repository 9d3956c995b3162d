# SPDX-License-Identifier: Apache-2.0
"""Members that serve etcd's API, a real etcd, and a client for the JSON gateway of both."""

import base64
import http.client
import json
import os
import subprocess
import tempfile

from cluster import PATIENCE, Process, free_ports, wait_until
from secure_cluster import SecureCluster

EVERYTHING = {"key": "AA==", "range_end": "AA=="}


def b64(text):
    return base64.b64encode(text.encode()).decode()


def frame(kind, flags, stream, body=b""):
    """Of HTTP/2."""
    return len(body).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + body


HTTP2_START = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0)


class Gateway:
    def __init__(self, cleanup, port, tls=None):
        self.cleanup, self.port, self.tls = cleanup, port, tls
        self.connection = self.connect()

    def connect(self):
        made = (http.client.HTTPSConnection("127.0.0.1", self.port, timeout=PATIENCE, context=self.tls) if self.tls
                else http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE))
        self.cleanup(made.close)
        return made

    def post(self, path, request=None, headers=None):
        """The HTTP status, and the answer. A text is sent as it is."""
        self.connection.request("POST", "/v3/" + path, request if isinstance(request, str) else json.dumps(request or {}), headers or {})
        response = self.connection.getresponse()
        return response.status, json.load(response)

    def get(self, path):
        """The HTTP status, and the text. The status is 0 if there is no connection."""
        try:
            self.connection.request("GET", path)
            response = self.connection.getresponse()
            return response.status, response.read().decode()
        except OSError:
            self.connection.close()
            return 0, ""

    def keys(self):
        return [base64.b64decode(each["key"]).decode() for each in self.post("kv/range", EVERYTHING)[1].get("kvs", [])]

    def put(self, key, value=""):
        return int(self.post("kv/put", {"key": b64(key), "value": b64(value)})[1]["header"]["revision"])

    def watch(self, *requests, headers=None):
        """The responses, one after the other."""
        connection = self.connect()
        connection.request("POST", "/v3/watch", "".join(map(json.dumps, requests)), headers or {})
        return (each.get("result", each) for each in map(json.loads, connection.getresponse()))

    def is_healthy(self):
        try:
            self.connection.request("GET", "/health")
            return json.load(self.connection.getresponse())["health"] == "true"
        except OSError:
            self.connection.close()
            return False


class EtcdCluster(SecureCluster):
    def __init__(self, cleanup, members=3, mode=None, flags=()):
        self.etcd = {}
        super().__init__(cleanup, members, mode, flags=flags)
        self.hosts = ",".join(f"127.0.0.1:{port}" for port in self.etcd.values())
        self.urls = ",".join(("https://" if mode else "http://") + host for host in self.hosts.split(","))
        for name in self.names:
            wait_until(self.gateway(name).is_healthy, f"{name} serves")

    def command(self, name):
        usual = [each for each in super().command(name) if not each.startswith("--admin")]
        return [*usual, f"--etcd-listen={self.etcd.setdefault(name, self.admin[name])}"]

    def env(self, by):
        return super().env(by if self.mode else None)

    def gateway(self, name="n1", by="root"):
        return Gateway(self.cleanup, self.etcd[name], self.authority.context(by) if self.mode else None)

    def etcdctl_command(self, *arguments, by="root"):
        files = zip(("cert", "key", "cacert"), self.authority.files(by)) if by else [("cacert", self.authority.folder / "ca.crt")]
        tls = [f"--{flag}={file}" for flag, file in files] if self.mode else []
        return ["etcdctl", "--endpoints", self.urls, "--command-timeout=20s", "--dial-timeout=20s", *tls, *map(str, arguments)]

    def etcdctl(self, *arguments, by="root", input=None):
        return subprocess.run(self.etcdctl_command(*arguments, by=by), input=input, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=PATIENCE, check=False).stdout.strip()


def start_etcd_members(test, count, authority=None):
    """A real etcd: the program that ATOMIX_ETCD names, or Debian's. Returns the processes, and the gateway of the first."""
    ports = free_ports(2 * count)
    peers = {f"m{i}": f"http://127.0.0.1:{port}" for i, port in enumerate(ports[count:])}
    tls = ["--client-cert-auth", *(f"--{flag}-file={file}" for flag, file in zip(("cert", "key", "trusted-ca"), authority.files("etcd")))] if authority else []
    processes = []
    for (name, peer), port in zip(peers.items(), ports):
        url = f"{'https' if authority else 'http'}://127.0.0.1:{port}"
        folder = test.enterContext(tempfile.TemporaryDirectory())
        processes.append(test.enterContext(Process(
            os.environ.get("ATOMIX_ETCD", "etcd"), "--name", name, "--data-dir", folder, "--listen-client-urls", url, "--advertise-client-urls", url,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", ",".join(map("=".join, peers.items())), *tls)))
    gateway = Gateway(test.addCleanup, ports[0], authority and authority.context("root"))
    wait_until(gateway.is_healthy, "etcd serves")
    return processes, gateway


def start_etcd(test):
    return start_etcd_members(test, 1)[1]
