# SPDX-License-Identifier: Apache-2.0
"""Nine processes of examples/embedded_replica.cpp, of which three vote. installed_test.py runs this."""

import json
import re
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

from cluster import PATIENCE, Process, call, free_ports, wait_until


class Embedded(unittest.TestCase):
    program = ""

    def start_nine(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))
        addresses = {f"n{i}": f"127.0.0.1:{port}" for i, port in enumerate(free_ports(9), 1)}
        members = ",".join(f"{name}={address}" for name, address in addresses.items())
        self.servers = ",".join(addresses.values())
        self.running, self.acknowledged, self.sent = {}, set(), 0
        for name in addresses:
            config = folder / f"{name}.toml"
            config.write_text(f'id = "{name}"\ncluster = "{members}"\ndata = "{folder / name}"\nsegment-size = "1MiB"\n'
                              'quorum-hint = 3\nbackup-count = 1\nreplace-after = "2s"\n', encoding="utf-8")
            self.running[name] = self.enterContext(Process(self.program, config))

    def rows(self, *command):
        return json.loads(call(*command, "--connect", self.servers, "-o", "json").stdout or "[]")

    def send_orders(self):
        for process in self.running.values():
            process.process.stdin.write("".join(f"{self.sent + i}\n" for i in range(200)))
            process.process.stdin.flush()
            self.sent += 200

    def await_orders(self, count):
        for process in self.running.values():
            self.acknowledged.update(process.line_with("Stored ").split()[1] for _ in range(count))

    def balanced_members(self):
        """The running members, if they have all places. Each process stores orders meanwhile."""
        self.send_orders()
        members = [m for m in self.rows("member", "list") if m["name"] in self.running]
        self.await_orders(200)
        expected = 3 * ["active"] + ["passive"] + (len(self.running) - 4) * ["reserve"]
        return sorted(m["kind"] for m in members) == expected and members

    def test_three_voters_die_in_turn_and_nothing_is_lost(self):
        self.start_nine()
        for role in ("leader", "follower", "leader"):
            victim = next(m["name"] for m in wait_until(self.balanced_members, "balance") if m["role"] == role)
            self.send_orders()
            self.await_orders(20)
            self.running.pop(victim).end()
            self.await_orders(180)
        wait_until(self.balanced_members, "balance")
        self.assertGreater(len(self.acknowledged), 9000)
        self.assertEqual(self.acknowledged - {row["value"] for row in self.rows("set", "values", "orders")}, set())

    def test_it_serves_its_admin_port_and_names_one_that_is_taken(self):
        def fetch(path):
            with urllib.request.urlopen(f"http://127.0.0.1:{admin}{path}", timeout=PATIENCE) as answer:
                return answer.read().decode()

        def outcome_of(path):
            try:
                return fetch(path)
            except OSError as error:
                return str(error)

        def configuration(name, port, place=None):
            path = folder / f"{name}.toml"
            place = place or f'cluster = "{name}=127.0.0.1:{port}"\nadmin = "http://127.0.0.1:{admin}"'
            path.write_text(f'id = "{name}"\ndata = "{folder / name}"\n{place}\n', encoding="utf-8")
            return path

        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))
        own, other, admin = free_ports(3)
        first = self.enterContext(Process(self.program, configuration("first", own)))
        print("order", file=first.process.stdin, flush=True)
        first.line_with("Stored order")
        self.assertEqual(fetch("/readyz"), "ok\n")
        self.assertIn("atomix_resources", fetch("/metrics"))
        self.assertIn("orders", fetch("/overview"))
        second = subprocess.run([self.program, configuration("second", other)], input="", capture_output=True, text=True, check=False)
        self.assertIn(f"cannot listen on 127.0.0.1:{admin}", second.stderr)
        self.enterContext(Process(self.program, configuration("third", other, f'join = "127.0.0.1:{own}"\naddress = "127.0.0.1:{other}"')))
        wait_until(lambda: "follower" in call("member", "list", "--connect", f"127.0.0.1:{own}").stdout, "a second voter")
        both = f"127.0.0.1:{own},127.0.0.1:{other}"
        wait_until(lambda: call("member", "remove", "first", "--connect", both).returncode == 0, "a removal")
        wait_until(lambda: "503" in outcome_of("/livez"), "a removed member fails its probe")
        first.process.stdin.close()
        first.process.wait(PATIENCE)

    def test_a_call_fails_if_the_cluster_refuses_the_first_session(self):
        def configuration(name, place):
            files = f'tls-cert = "{folder}/{name}.crt"\ntls-key = "{folder}/{name}.key"\ntls-ca = "{folder}/ca.crt"\n'
            (folder / f"{name}.toml").write_text(f'id = "{name}"\ndata = "{folder / name}"\n{place}\n{files}', encoding="utf-8")
            return folder / f"{name}.toml"

        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))
        first, second = (f"127.0.0.1:{port}" for port in free_ports(2))
        call("cert", "--cluster", f"n1={first},n2={second}", "--client", "root", "--dir", folder)
        self.enterContext(Process(self.program, configuration("n1", f'cluster = "n1={first}"'))).line_with("leader is n1")
        root = ("--tls-cert", folder / "root.crt", "--tls-key", folder / "root.key", "--tls-ca", folder / "ca.crt")
        allowed = call("access", "allow", "root", "own", "--all", "--connect", first, *root)
        self.assertEqual(allowed.returncode, 0, allowed.stderr)
        refused = subprocess.run([self.program, configuration("n2", f'join = "{first}"\naddress = "{second}"')], input="order\n",
                                 capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(refused.returncode, 1, refused.stderr)
        self.assertIn("'n2'", refused.stderr.splitlines()[-1])

    def test_it_reads_every_option_of_a_server(self):
        options = set(re.findall(r"^  --([a-z-]+)", call("server", "--help").stdout, re.M)) - {"config", "print-config"}
        self.assertGreater(len(options), 25)
        with tempfile.NamedTemporaryFile("w") as config:
            for option in (*options, "no-such"):
                Path(config.name).write_text(f'{option} = "1"\n', encoding="utf-8")
                said = subprocess.run([self.program, config.name], capture_output=True, text=True, check=False).stderr
                self.assertEqual("is no option" in said, option == "no-such", said)
