# SPDX-License-Identifier: Apache-2.0
"""Runs the commands and probes of pods as local processes, with their real host names and ports.

The test gets a network and a file of hosts of its own, in which each pod has an address on the loopback device.
Only [::] and the paths of volumes are replaced. As in the image, there is no program but atomix and the shell.
"""

import contextlib
import http.client
import itertools
import json
import os
import re
import ssl
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from kubernetes_programs import ROOT, SKIPPED

sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import PATIENCE, PROGRAM, Process, environment, wait_until  # noqa: E402

# Reserved for documentation. A server treats 127.0.0.0/8 differently: its admin port has no TLS there.
NETWORK = "192.0.2"
ADDRESSES = (f"{NETWORK}.{number}" for number in itertools.count(1))
IPV6_ADDRESSES = (f"2001:db8::{number}" for number in itertools.count(1))
HOSTS = Path("/etc/hosts")


def main():
    """Runs the tests of the calling file in namespaces of their own."""
    if os.environ.get("LOCAL_PODS_PID") != str(os.getpid()):
        unshare = ["unshare", "--map-root-user", "--mount", "--net"]
        if subprocess.run([*unshare, "true"], check=False).returncode != 0:
            print("skipped: this system allows no user namespaces")
            sys.exit(SKIPPED)
        os.execvpe("unshare", [*unshare, sys.executable, "-B", *sys.argv], os.environ | {"LOCAL_PODS_PID": str(os.getpid())})
    os.environ["PATH"] += ":/usr/sbin"
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    subprocess.run(["ip", "address", "add", f"{NETWORK}.254/24", "dev", "lo"], check=True)
    with tempfile.TemporaryDirectory(prefix="atomix-etc-") as folder:
        for name, text in (("hosts", ""), ("host.conf", "multi on\n"), ("nsswitch.conf", "hosts: files dns\n"),
                           ("resolv.conf", "nameserver 127.0.0.1\n")):
            Path(folder, name).write_text(text)
            subprocess.run(["mount", "--bind", Path(folder, name), Path("/etc", name)], check=True)
        os.environ["LOCAL_PODS_READY"] = "yes"
        unittest.main()


def expanded(text, variables):
    """As the kubelet does it: $$ is $, and an unknown $(NAME) stays."""
    return re.sub(r"\$\$|\$\(([^)]*)\)", lambda m: "$" if m[0] == "$$" else variables.get(m[1], m[0]), text)


def new_address(has_ipv6=False):
    if not has_ipv6:
        return next(ADDRESSES)
    address = next(IPV6_ADDRESSES)
    subprocess.run(["ip", "address", "add", f"{address}/128", "dev", "lo", "nodad"], check=True)
    return address


class Dns:
    def __init__(self):
        if "LOCAL_PODS_READY" not in os.environ:
            raise RuntimeError("this would change the machine's file of hosts: run the test file as a program")
        self.records = {}
        self.publish({})

    def publish(self, records):
        """A record has addresses with spaces between. The file is mounted: one write of a fixed size shows no reader an empty file."""
        self.records = records
        with HOSTS.open("r+b", buffering=0) as file:
            lines = (f"{address} {name}\n" for name, addresses in records.items() for address in addresses.split())
            file.write("".join(lines).ljust(4000, "\n").encode())


class Installation:
    """The objects of one manifest or release. Assign `objects` to apply others; running pods keep theirs."""

    def __init__(self, test, dns, objects, namespace="test"):
        self.test, self.dns, self.objects, self.namespace = test, dns, objects, namespace
        self.folder = Path(test.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))
        (self.folder / "bin").mkdir()
        (self.folder / "bin/atomix").symlink_to(Path(PROGRAM).resolve())
        self.name = objects["StatefulSet"][0]["metadata"]["name"]
        self.domain = f"{objects['StatefulSet'][0]['spec']['serviceName']}.{namespace}.svc.cluster.local"
        self.addresses, self.specs, self.running = {}, {}, {}

    def host(self, number):
        return f"{self.name}-{number}.{self.domain}"

    def volume(self, name):
        """The folder of a claim or a Secret."""
        (self.folder / name).mkdir(exist_ok=True)
        return self.folder / name

    def container(self, spec, pod, address="::"):
        """The command, and the variables."""
        (container,) = spec["containers"]
        sources = {"data": f"data-{pod}"} | {
            each["name"]: each["secret"]["secretName"] if "secret" in each else each["persistentVolumeClaim"]["claimName"]
            for each in spec.get("volumes", [])}
        places = {each["mountPath"]: str(self.volume(sources[each["name"]])) for each in container.get("volumeMounts", [])}
        places["[::]"] = f"[{address}]" if ":" in address else address
        variables = {}
        for each in container["env"]:
            match each:
                case {"value": str(text)}:
                    variables[each["name"]] = expanded(text, variables)
                case {"valueFrom": {"fieldRef": {"fieldPath": field}}}:
                    variables[each["name"]] = {"metadata.name": pod, "metadata.namespace": self.namespace}[field]
                case _:
                    self.test.fail(f"unknown source of a variable: {each}")

        def local(text):
            return re.sub("|".join(map(re.escape, places)), lambda m: places[m[0]], text)

        command = [local(expanded(each, variables)) for each in container["command"]]
        return command, {name: local(value) for name, value in variables.items()} | {"PATH": str(self.folder / "bin")}

    def start(self, *numbers):
        for number in numbers:
            if number not in self.addresses:
                self.addresses[number] = new_address()
                self.dns.publish(self.dns.records | {self.host(number): self.addresses[number]})
        for number in numbers:
            self.specs[number] = self.objects["StatefulSet"][0]["spec"]["template"]["spec"]
            command, variables = self.container(self.specs[number], f"{self.name}-{number}", self.addresses[number])
            self.running[number] = self.test.enterContext(Process(*command, env=variables))
        for number in numbers:
            self.running[number].line_with("listens at")
            self.test.assertEqual(self.probe(number, "liveness"), 200)

    def stop(self, *numbers):
        for number in numbers:
            server = self.running.pop(number)
            server.process.terminate()
            self.test.assertEqual(server.wait(self.specs[number]["terminationGracePeriodSeconds"]), 0)

    def roll(self, objects):
        """As the StatefulSet's controller does it."""
        self.objects = objects
        for number in sorted(self.running, reverse=True):
            self.stop(number)
            self.start(number)
            self.wait_until_ready()

    def probe(self, number, kind="readiness"):
        """The HTTP status, or None without an answer. The kubelet has no certificate, and checks none."""
        (container,) = self.specs[number]["containers"]
        probe = container[f"{kind}Probe"]
        (port,) = (each["containerPort"] for each in container["ports"] if each["name"] == probe["httpGet"]["port"])
        place = {"host": self.addresses[number], "port": port, "timeout": probe["timeoutSeconds"]}
        if probe["httpGet"].get("scheme") == "HTTPS":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            connection = http.client.HTTPSConnection(**place, context=context)
        else:
            connection = http.client.HTTPConnection(**place)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.request("GET", probe["httpGet"]["path"])
            return connection.getresponse().status
        return None

    def execute(self, *arguments, check=True, env=None, text=None):
        """As kubectl exec in the first pod."""
        variables = self.container(self.specs[0], f"{self.name}-0")[1] | (env or {})
        return self._run(["atomix", *arguments], variables, check, text)

    def run_job(self, task, check=True):
        specs = [each["spec"] for each in self.objects.get("Job", [])]
        specs += [each["spec"]["jobTemplate"]["spec"] for each in self.objects.get("CronJob", [])]
        (pod,) = (s["template"] for s in specs if s["template"]["metadata"]["labels"]["app.kubernetes.io/component"] == task)
        return self._run(*self.container(pod["spec"], task), check)

    def _run(self, command, variables, check, text=None):
        done = subprocess.run(command, env=environment(variables), input=text, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.test.assertFalse(check and done.returncode, done.stderr)
        return done

    def wait_until_ready(self):
        wait_until(lambda: all(self.probe(number) == 200 for number in self.running), "all pods are ready")

    def wait_until_healthy(self):
        def has_all_members():
            done = self.execute("status", "-o", "json", check=False)
            return done.returncode == 0 and [m["health"] for m in json.loads(done.stdout)] == ["ok"] * len(self.running)

        self.wait_until_ready()
        wait_until(has_all_members, "the running pods are the members")

    def found(self):
        """Starts the pods, creates the cluster, and stores the namespace as the value "who"."""
        self.start(*reversed(range(self.objects["StatefulSet"][0]["spec"]["replicas"])))
        if "Job" in self.objects:
            self.run_job("init")
        else:
            self.execute("init")
        self.wait_until_healthy()
        self.execute("value", "set", "who", self.namespace)
        return self

    def who(self):
        return self.execute("value", "get", "who").stdout.strip()
