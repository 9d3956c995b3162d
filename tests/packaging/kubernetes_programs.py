# SPDX-License-Identifier: Apache-2.0
"""Helm and the programs of Kubernetes, from build/kubernetes or else from PATH."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
MANIFEST = ROOT / "packaging/kubernetes/atomix.yaml"
INIT_JOB = ROOT / "packaging/kubernetes/init.yaml"
CHART = ROOT / "packaging/helm/atomix"
SEARCHED = f"{ROOT}/build/kubernetes/bin:{os.environ.get('PATH', '')}"
SKIPPED = 77
AS_MANIFEST = {"tls": {"secret": "atomix-tls"}}
ALL_OPTIONS = {"tls": {"secret": "members", "crl": True}, "access": {"enabled": True}, "backup": {"enabled": True},
               "etcd": {"enabled": True, "clientCerts": "optional"}, "options": {"log-format": "json"},
               "networkPolicy": {"enabled": True, "admin": [{"namespaceSelector": {}}]},
               "serviceAccount": {"create": True}, "commonLabels": {"team": "a"}}


def program(name):
    """ATOMIX_HELM names another Helm."""
    found = os.environ.get(f"ATOMIX_{name.upper()}") or shutil.which(name, path=SEARCHED)
    if not found:
        raise FileNotFoundError(f"{name} is missing: run tools/setup --kubernetes")
    return found


def skip_without_helm():
    try:
        program("helm")
    except FileNotFoundError:
        print("skipped: Helm is missing; tools/setup installs it if there is micromamba")
        sys.exit(SKIPPED)


def helm(*arguments, values=None, kubeconfig=None):
    """Without `kubeconfig`, Helm gets an empty one. It never sees the user's."""
    with tempfile.TemporaryDirectory(prefix="atomix-helm-") as home:
        Path(home, "empty").touch(0o600)
        Path(home, "values.json").write_text(json.dumps(values or {}))
        command = [program("helm"), f"--kubeconfig={kubeconfig or Path(home, 'empty')}", *arguments]
        return subprocess.run([*command, *([f"--values={home}/values.json"] if values else [])], env={"HOME": home},
                              capture_output=True, text=True, timeout=120, check=False)


def objects_in(text):
    """By kind; each kind has a list."""
    found = {}
    for each in filter(None, yaml.safe_load_all(text)):
        found.setdefault(each["kind"], []).append(each)
    return found


def chosen(values):
    """Adds `insecure` to values that do not require TLS."""
    tls = (values or {}).get("tls", {})
    return ({} if tls.get("secret") and tls.get("mode") != "allow" else {"insecure": True}) | (values or {})


def render(values=None, release="atomix", namespace="test"):
    done = helm("template", release, CHART, f"--namespace={namespace}", values=chosen(values))
    if done.returncode != 0:
        raise AssertionError(done.stderr)
    return objects_in(done.stdout)
