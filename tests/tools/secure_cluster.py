# SPDX-License-Identifier: Apache-2.0
"""Certificates for tests, and a cluster that uses them."""

import os
import shutil
import signal
import ssl
import subprocess
import tempfile
from pathlib import Path

from cluster import PROGRAM, Cluster, Process, free_ports

NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")
SETTINGS = """[ca]
default_ca = test
[test]
database = index
new_certs_dir = .
certificate = ca.crt
private_key = ca.key
rand_serial = yes
unique_subject = no
default_md = sha256
default_days = 30
default_crl_days = 30
copy_extensions = copy
policy = names
[names]
commonName = optional
organizationName = optional
[point]
issuingDistributionPoint = critical, @where
[where]
fullname = URI:http://crl.invalid/1
[delta]
2.5.29.27 = critical,DER:02:01:01
"""


class Authority:
    """A CA in a folder: ca.crt, ca.crl, and NAME.crt with NAME.key."""

    def __init__(self, cleanup, name=None, parent=None, days=30):
        self.folder = Path(tempfile.mkdtemp(prefix="atomix-ca-"))
        cleanup(shutil.rmtree, self.folder)
        (self.folder / "ca.cnf").write_text(SETTINGS)
        (self.folder / "index").touch()
        self.openssl("req", "-x509", *NEW_KEY, "-subj", f"/CN={name or self.folder.name}", "-keyout", "ca.key", "-out", "ca.crt",
                     "-addext", "keyUsage=keyCertSign,cRLSign", "-days", str(days),
                     *(("-CA", parent.folder / "ca.crt", "-CAkey", parent.folder / "ca.key") if parent else ()))
        self.ca("-gencrl", "-out", "ca.crl")

    def openssl(self, *arguments):
        subprocess.run(["openssl", *arguments], cwd=self.folder, check=True, capture_output=True)

    def ca(self, *arguments):
        self.openssl("ca", "-config", "ca.cnf", "-batch", "-notext", *arguments)

    def issue(self, name, *validity, host="IP:127.0.0.1", subject=None, usage="serverAuth,clientAuth"):
        self.openssl("req", *NEW_KEY, "-subj", subject or f"/CN={name}", "-addext", f"subjectAltName={host}", "-addext",
                     f"extendedKeyUsage={usage}", "-keyout", f"{name}.key", "-out", "request")
        self.ca("-in", "request", "-out", f"{name}.crt", *validity)

    def revoke(self, name):
        self.ca("-revoke", f"{name}.crt")
        self.publish(self.list())

    def list(self, *options):
        """A new revocation list, as PEM."""
        self.ca("-gencrl", "-out", "next.crl", *options)
        return (self.folder / "next.crl").read_bytes()

    def publish(self, lists):
        (self.folder / "next.crl").write_bytes(lists)
        os.rename(self.folder / "next.crl", self.folder / "ca.crl")

    def files(self, name):
        """Certificate, key and CA. The certificate is issued on first use."""
        if not (self.folder / f"{name}.crt").exists():
            self.issue(name)
        return [str(self.folder / file) for file in (f"{name}.crt", f"{name}.key", "ca.crt")]

    def flags(self, name):
        return [f"--tls-{what}={file}" for what, file in zip(("cert", "key", "ca"), self.files(name))]

    def env(self, name):
        return dict(zip(("ATOMIX_TLS_CERT", "ATOMIX_TLS_KEY", "ATOMIX_TLS_CA"), self.files(name))) if name else {}

    def context(self, name):
        context = ssl.create_default_context(cafile=self.folder / "ca.crt")
        if name:
            context.load_cert_chain(*self.files(name)[:2])
        return context


class SecureCluster(Cluster):
    """Members with TLS (`mode` None: without) and an admin port. Calls are made as "root" unless they say `by`."""

    def __init__(self, cleanup, members=3, mode="require", admin="", flags=(), authority=None):
        self.authority, self.mode, self.admin_prefix = authority or Authority(cleanup), mode, admin
        self.admin, self.cleanup = {}, cleanup
        super().__init__(members, flags)
        cleanup(self.close)

    def command(self, name):
        if name not in self.admin:
            [self.admin[name]] = free_ports(1)
        tls = [*self.authority.flags(name), f"--tls-crl={self.authority.folder}/ca.crl", f"--tls={self.mode}"]
        return [*super().command(name), f"--admin={self.admin_prefix}{self.admin[name]}", *(tls if self.mode else [])]

    def env(self, by):
        migrating = {"ATOMIX_TLS": "allow"} if by and self.mode != "require" else {}
        return {"ATOMIX_CONNECT": self.servers, **self.authority.env(by), **migrating}

    def call(self, *arguments, by="root", env=None, **options):
        return super().call(*arguments, env={**self.env(by), **(env or {})}, **options)

    def process(self, *arguments, by="root"):
        started = Process(PROGRAM, *arguments, env=self.env(by))
        self.cleanup(started.end)
        return started

    def restart(self, name):
        self.kill(name, signal.SIGTERM)
        self.processes[name].wait()
        self.start(name)

    def get(self, name, path, *flags):
        """HTTP status and body, by curl."""
        done = subprocess.run(
            ["curl", "--silent", "--noproxy", "*", "--max-time", "10", "--write-out", "%{http_code}", "--cacert",
             self.authority.folder / "ca.crt", *flags, f"{self.admin_prefix or 'http://'}127.0.0.1:{self.admin[name]}{path}"],
            capture_output=True, text=True, check=False)
        return int(done.stdout[-3:]), done.stdout[:-3]

    def metrics(self, name):
        status, text = self.get(name, "/metrics")
        samples = (line.rsplit(" ", 1) for line in text.splitlines() if status == 200 and not line.startswith("#"))
        return {key: float(value) for key, value in samples}
