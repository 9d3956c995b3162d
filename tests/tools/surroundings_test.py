# SPDX-License-Identifier: Apache-2.0
"""What a server and its operator are told about networks, names and file systems that do not fit."""

import json
import os
import signal
import subprocess
import tempfile
import unittest

from cluster import PATIENCE, PROGRAM, Process, call, environment, free_ports

NOBODY = 65534


class Surroundings(unittest.TestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-"))

    def path(self, name):
        return os.path.join(self.directory, name)

    def start(self, name, members, *more):
        server = Process(PROGRAM, "server", "--id", name, "--cluster", members, "--data", self.path(name), *more)
        self.addCleanup(server.end)
        return server

    def stop(self, server):
        server.signal(signal.SIGTERM)
        self.assertEqual(server.wait(), 0)

    def make_read_only(self, top):
        for folder, _, files in os.walk(top):
            for file in files:
                os.chmod(os.path.join(folder, file), 0o444)
            os.chmod(folder, 0o555)

    def test_a_log_is_verified_with_read_access_only(self):
        server = self.start("a", f"a=127.0.0.1:{free_ports(1)[0]}")
        server.line_with("leader is a")
        self.stop(server)
        os.chmod(self.directory, 0o755)
        self.make_read_only(self.path("a"))
        self.addCleanup(os.chmod, self.path("a"), 0o755)
        # Root may write in spite of the modes.
        other = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if os.geteuid() == 0 else {}
        done = subprocess.run([PROGRAM, "log", "verify", self.path("a")], env=environment(), text=True,
                              capture_output=True, timeout=PATIENCE, check=False, cwd="/", **other)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("intact", done.stdout)

    def status(self, *endpoints, code):
        done = call("status", "-o", "json", "--connect", ",".join(f"127.0.0.1:{port}" for port in endpoints))
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(done.stdout), done.stderr

    def test_status_lists_each_member_once_behind_port_mapping(self):
        inside, outside = free_ports(2)
        server = self.start("a", f"a=127.0.0.1:{inside}", "--listen", f"127.0.0.1:{outside}")
        server.line_with("leader is a")
        for endpoints in ([outside], [inside, outside]):
            members, _ = self.status(*endpoints, code=0)
            self.assertEqual([(m["name"], m["endpoint"]) for m in members], [("a", f"127.0.0.1:{outside}")])
        nobody = free_ports(1)[0]
        members, _ = self.status(outside, nobody, code=1)
        self.assertEqual({m["role"] for m in members}, {"leader", "unreachable"})

    def test_names_that_are_not_utf8_are_refused_at_the_start(self):
        latin1 = os.fsdecode(b"caf\xe9")
        port = free_ports(1)[0]
        for name, cluster in ((latin1, "atomix"), ("a", latin1)):
            done = call("server", "--id", name, "--cluster", f"{name}=127.0.0.1:{port}", "--data", self.path("x"),
                        "--cluster-name", cluster)
            self.assertEqual(done.returncode, 2)
            self.assertIn(r"'caf\xe9' is not UTF-8", done.stderr)
            self.assertFalse(os.path.exists(self.path("x")))
        done = call("value", "get", "v", "--connect", f"127.0.0.1:{port}", "--cluster-name", latin1)
        self.assertEqual(done.returncode, 2)
        self.assertIn(r"'caf\xe9' is not UTF-8", done.stderr)
        self.start("café", f"café=127.0.0.1:{port}", "--cluster-name", "Küche").line_with("leader is café")

    def test_a_member_that_only_its_own_machine_can_reach_says_so(self):
        port = free_ports(1)[0]
        # As 127.0.1.1 on Debian, this is a name that the resolver takes for loopback.
        server = self.start("a", f"a=0x7f000001:{port}")
        server.line_with(f"with --listen 0.0.0.0:{port}.")
        server.line_with("leader is a")
        self.stop(server)
        self.assertFalse(any("--listen" in line for line in self.lines_of_a_life(f"a=localhost:{port}")))

    def lines_of_a_life(self, members):
        server = self.start("a", members)
        server.line_with("leader is a")
        self.stop(server)
        return server.seen

    def test_a_member_whose_address_leads_elsewhere_says_so(self):
        ports, wrong = free_ports(3), free_ports(1)[0]
        members = f"a=127.0.0.1:{ports[0]},b=127.0.0.1:{ports[1]},c=127.0.0.1:{wrong}"
        quick = ("--election-timeout", "100ms", "--heartbeat", "20ms")
        others = [self.start(name, members, *quick) for name in "ab"]
        lost = self.start("c", members, "--listen", f"127.0.0.1:{ports[2]}", *quick)
        others[0].line_with(f"no connection to c at 127.0.0.1:{wrong}")
        said = lost.line_with("c hears nothing from")
        self.assertIn(f"looks for c at 127.0.0.1:{wrong}, and it listens at 127.0.0.1:{ports[2]}:", said)


class Exposure(unittest.TestCase):
    """Each server has a network of its own, which nobody else can reach."""

    ISOLATED = ("unshare", "--map-root-user", "--net", "sh", "-c", 'PATH=$PATH:/usr/sbin; ip link set lo up && exec "$@"', "sh")
    ETCD = ("--etcd-listen=0.0.0.0:2379", "--etcd-advertise=localhost:2379")

    def setUp(self):
        if subprocess.run([*self.ISOLATED, "true"], check=False).returncode != 0:
            self.skipTest("needs a namespace of its own")
        self.directory = self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-"))
        self.data = os.path.join(self.directory, "data")
        self.assertEqual(call("cert", "--cluster=a=127.0.0.1", "--dir", self.directory).returncode, 0)
        self.tls = [f"--tls-{flag}={self.directory}/{file}" for flag, file in (("cert", "a.crt"), ("key", "a.key"), ("ca", "ca.crt"))]

    def server(self, *flags, env=None):
        return Process(*self.ISOLATED, PROGRAM, "server", "--id=a", "--cluster=a=127.0.0.1:7001", "--data", self.data, *flags, env=env)

    def test_other_addresses_than_loopback_are_refused_without_tls(self):
        hosts = ("0.0.0.0", "[::]", "0x0", "[::ffff:0.0.0.0]", "192.0.2.1", "[::ffff:192.0.2.1]")
        allowing = (*self.tls, "--tls=allow")
        for flags in (*([f"--listen={host}:7001"] for host in hosts), ["--address=192.0.2.1:7001"], self.ETCD,
                      [*allowing, "--listen=0.0.0.0:7001"], [*allowing, *self.ETCD]):
            with self.subTest(flags), self.server(*flags, env={"ATOMIX_INSECURE": "false"}) as server:
                self.assertRegex(server.line_with("listen"), "does not listen at .* atomix cert.* --insecure")
                self.assertEqual(server.wait(), 2)
                self.assertFalse(os.path.exists(self.data))

    def warnings_of(self, *flags, env=None):
        with self.server(*flags, env=env) as server:
            server.line_with("listens at")
            server.signal(signal.SIGTERM)
            server.line_with("info: stopped")
            return sum("--insecure" in line for line in server.seen)

    def test_loopback_tls_and_the_admin_port_need_no_option(self):
        for flags in (["--listen=localhost:7001", "--etcd-listen=2379"], ["--listen=127.8.9.1:7001", "--admin=0.0.0.0:7080"],
                      [*self.tls, "--tls=allow"], [*self.tls, "--listen=0.0.0.0:7001", *self.ETCD]):
            self.assertEqual(self.warnings_of(*flags), 0, flags)

    def test_beyond_loopback_an_empty_member_waits_for_init(self):
        quick = ("--listen=0.0.0.0:7001", "--insecure", "--election-timeout=50ms", "--heartbeat=20ms")
        with self.server(*quick) as server:
            self.assertIn("run atomix init", server.line_with("a has an empty data directory"))
        with self.server(*quick, "--new-cluster") as server:
            server.line_with("created the new, empty cluster")

    def test_insecure_is_logged_once(self):
        self.assertEqual(self.warnings_of("--listen=0.0.0.0:7001", *self.ETCD, "--insecure"), 1)
        self.assertEqual(self.warnings_of(*self.ETCD, env={"ATOMIX_INSECURE": "true"}), 1)
        self.assertEqual(self.warnings_of("--listen=0.0.0.0:7001", *self.tls, "--tls=allow", "--insecure"), 1)


if __name__ == "__main__":
    unittest.main()
