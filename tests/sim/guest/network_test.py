# SPDX-License-Identifier: Apache-2.0
"""Guests talk to each other, and the faults of the network hit them."""

import json
import re
import shutil
import subprocess
import unittest

from systems import BAD_ARGUMENTS, HERE, SIM, SystemTest

PEERS = f"exec /usr/bin/python3 {HERE}/peers.py"
RESOLVERS = f"/usr/bin/python3 -B {HERE}/resolvers.py"
IP = shutil.which("ip", path="/usr/sbin:/usr/bin:/sbin")
NETWORK_FAULTS = ("halves", "isolate", "isolated-leader", "one-way", "bridge", "ring", "chain", "star", "leader-sees-few", "partial",
                  "half-open", "clogged", "lossy", "corrupting", "slow-link")


class Network(SystemTest):
    def write_pair(self, server, client, more="", head='time = "5s"\nfaults = "none"\n'):
        other = f'[role.peer]\ncommand = {json.dumps(client)}\nshow = ["{HERE}"]\nnever = "DIFFERENT|Traceback"\n'
        self.write(f"{PEERS} {server}", f'ready = "^ready"\n{other}{more}', head)

    def play_plan(self, step, *flags):
        (self.folder / "plan.toml").write_text(f'time = "7s"\n[[step]]\nat = "500ms"\n{step}\n')
        return self.play("--plan", "plan.toml", "--trace", *flags)

    def test_each_fault_has_an_effect_and_streams_keep_their_bytes(self):
        tag = 'tags.leader = {on = "^ready"}\ncount = 4\nnever = "DIFFERENT|Traceback"\nready = "^ready"'
        self.write(f"{PEERS} echo & {PEERS} compare $HOSTS_db db1.ipv6", tag, 'time = "4s"\n')
        for kind in NETWORK_FAULTS:
            with self.subTest(kind):
                runs = (self.play("--faults", kind, "--seed", seed, "--trace") for seed in range(1, 9))
                said = next((each for each in runs if re.search(rf"\n  faults: {kind} \d", each)), "no effect")
                self.assertIn("log    same", said)


    def test_what_the_other_end_sees_of_a_fault(self):
        for step, options, outcome in (
            ('kill = "db"\nfor = "3s"', "", "outcome: b''"),
            ('kill = "db"\nfor = "3s"', "connect", "Connection refused"),
            ('pause = "db1"\nfor = "2s"', "connect send", "connected(.|\n)*outcome: b'x'"),
            ('power-cut = "db1"\nfor = "100ms"', "", "outcome: timed out"),
            ('power-cut = "db1"\nfor = "100ms"', "send", "Connection reset"),
            ('power-cut = "db1"\nfor = "6s"', "keep-alive", r"\[Errno 110\]"),
            ('isolate = "db1"\nfor = "2s"', "connect", "outcome: timed out"),
            ('isolate = "db1"\nfor = "2s"', "send", r"\n3\.\d+s peer1 +log +outcome: b'x'"),
        ):
            with self.subTest(step=step, options=options):
                self.write_pair("echo", f"{PEERS} watch {options}", 'ready = "^ready"')
                self.assertRegex(self.play_plan(step), outcome)

    def test_a_plan_aims_at_a_tag(self):
        self.write(f"{PEERS} echo & [ $INDEX = 2 ] && echo leads; {PEERS} compare $HOSTS_db", 'count = 3\ntags.primary.on = "leads"')
        self.assertRegex(self.play_plan('isolate = "primary"\nfor = "2s"'), r"FAULT .*: db2 (.|\n)*\n  faults: ")

    def test_datagrams_are_lost_repeated_and_reordered(self):
        for host, sender in (("db1", "::ffff:10.0.0.2"), ("db1.ipv6", "fd00::2")):
            self.write_pair("count_datagrams", f"{PEERS} send_datagrams {host}")
            calm, lossy = ([int(number) for number in re.findall(rf"got (\d+) {sender}\n", self.play("--trace", "--faults", faults, "--seed", 3))]
                           for faults in ("none", "lossy"))
            self.assertEqual(calm[:800], list(range(800)))
            self.assertLess(len(set(lossy)), min(max(lossy), len(lossy)))
            self.assertNotEqual(list(dict.fromkeys(lossy)), sorted(set(lossy)))

    def test_a_datagram_keeps_its_header_and_fits_the_mtu_between_nodes(self):
        self.write_pair("tell_headers", f"{PEERS} send_headers")
        self.assertEqual(re.findall(r"log +seen: (.*)", self.play("--trace")),
                         ["mtu 1500", "Message too long", "1472 bytes to 10.0.0.1 at eth0, TTL 64, TOS 2"])

    @unittest.skipUnless(IP, "it needs ip of iproute2")
    def test_ip_shows_the_interfaces_and_routes_and_changes_nothing(self):
        lines = self.output_of(f"for each in '-br addr' '-br addr show eth0' route '-6 route' 'route get 10.0.0.7' neigh 'link set eth0 down'; "
                               f"do {IP} $each; done")
        self.assertEqual([" ".join(line.split()) for line in lines], [
            "lo UNKNOWN 127.0.0.1/8 ::1/128", "eth0 UP 10.0.0.1/24 fd00::1/64", "eth0 UP 10.0.0.1/24 fd00::1/64",
            "default via 10.0.0.254 dev eth0 src 10.0.0.1", "10.0.0.0/24 dev eth0 proto kernel scope link src 10.0.0.1",
            "default via fd00::fe dev eth0 src fd00::1", "fd00::/64 dev eth0 proto kernel src fd00::1",
            "10.0.0.7 dev eth0 src 10.0.0.1", "cache", "RTNETLINK answers: Operation not permitted"])

    def test_the_name_server_knows_what_etc_hosts_has(self):
        self.assertEqual(self.output_of(f"{RESOLVERS} compare_with_hosts", more="count = 2"),
                         ["localhost", "ip6-localhost", "db1", "db1.ipv6", "db2", "db2.ipv6"])

    def test_the_c_library_asks_the_name_server(self):
        script = "import socket as s; print(s.gethostbyname('db1.')); s.gethostbyname('db9')"  # /etc/hosts has no final dot
        lines = self.output_of(f'/usr/bin/python3 -c "{script}"')
        self.assertEqual(lines[0], "10.0.0.1")
        self.assertIn("Name or service not known", lines[-1])

    def test_the_name_server_survives_damaged_queries(self):
        self.write(f"{RESOLVERS} send_damaged_queries; sleep 1000", 'ready = "^True 0"\nnever = "Traceback|^False"')
        self.play()

    def test_a_fault_makes_the_lookups_of_a_node_fail_for_a_while(self):
        self.write(f"exec {RESOLVERS} print_changes", 'count = 2\nready = "^ready"\nnever = "Traceback"', 'time = "5s"\n')
        for key, outcome in (("dns-outage", "silence"), ("dns-servfail", "SERVFAIL")):
            said = self.play_plan(f'{key} = "db2"')
            self.assertEqual(re.findall(r"db1 +log +gets (.*)", said), ["answer"])
            self.assertEqual(re.findall(r"db2 +log +gets (.*)", said), ["answer", outcome, "answer"])
            self.assertIn("\n  faults: dns-outage 1", said)
        drawn = "".join(self.play("--faults", "dns-outage", "--seed", seed, "--trace") for seed in range(1, 7))
        self.assertEqual(set(re.findall(r"log +gets (.*)", drawn)), {"answer", "silence", "SERVFAIL"})

    def test_an_outage_that_no_query_meets_has_no_effect(self):
        self.write(f"{RESOLVERS} print_changes & exec sleep 1000", 'ready = "^ready"\n[role.idle]\ncommand = "exec sleep 1000"')
        said = self.play_plan('dns-outage = "idle"\n[[step]]\nat = "3s"\ndns-outage = "db"')
        self.assertIn("\n  faults: dns-outage 1", said)

    def test_only_guests_have_the_steps_of_the_name_server(self):
        (self.folder / "plan.toml").write_text('[[step]]\ndns-servfail = "n1"\n')
        done = subprocess.run([SIM, "sim", "--plan", "plan.toml"], cwd=self.folder, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, BAD_ARGUMENTS)
        self.assertIn("this step is for guests", done.stdout + done.stderr)

    def test_a_node_knows_its_addresses_and_reaches_no_other(self):
        script = "import socket as s; print(s.if_nameindex(), s.gethostbyaddr('10.0.0.1')[0]); s.create_connection(('10.0.0.9', 7))"
        lines = self.output_of(f'echo $ADDRESS $ADDRESS6; hostname -I; /usr/bin/python3 -c "{script}"')
        self.assertEqual([line.strip() for line in lines[:3]], ["10.0.0.1 fd00::1", "10.0.0.1 fd00::1", "[(1, 'lo'), (2, 'eth0')] db1"])
        self.assertIn("Network is unreachable", lines[-1])

    def test_a_blocked_write_gets_the_error_of_its_connection(self):
        self.assertEqual(self.output_of(f"{PEERS[5:]} block reset; {PEERS[5:]} block timeout"),
                         ["[Errno 104] Connection reset by peer", "[Errno 110] Connection timed out"])

    def test_a_node_lists_its_sockets(self):
        lines = self.output_of(f"{PEERS[5:]} echo >/dev/null & sleep 0.5; cat /proc/net/tcp6")
        self.assertRegex(lines[1], r"0: 0{32}:0007 0{32}:0000 0A ")

    def test_requests_that_runtimes_insist_on_succeed(self):
        script = ("import fcntl, os, socket, termios, time; termios.tcsetattr(1, termios.TCSANOW, termios.tcgetattr(1)); s = socket.socket(); "
                  "fcntl.ioctl(s, termios.FIOASYNC, b'1111'); fcntl.fcntl(s, fcntl.F_SETOWN, os.getpid()); "
                  "t = time.thread_time(); [os.sched_yield() for _ in range(1000)]; print(0 < time.thread_time() - t < 0.01)")
        self.assertEqual(self.output_of(f'/usr/bin/python3 -c "{script}"'), ["True"])

    def test_the_report_shows_connections_and_their_first_bytes(self):
        self.write_pair("echo", f"{PEERS} compare db1", head='time = "1s"\nfaults = "none"\n')
        self.play("--report", "report")
        page = next((self.folder / "report").rglob("*.html")).read_text()
        for words in (r"connect \d+ to 7", r"accept 7 to \d+", r"\d+ to 7: hello", r"close \d+ to 7"):
            self.assertTrue(re.search(words, page), words)


if __name__ == "__main__":
    unittest.main()
