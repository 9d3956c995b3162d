# SPDX-License-Identifier: Apache-2.0
"""The commands, probes and jobs that the chart renders, as local processes: each option, and the procedures of docs/operate/helm.md."""

import json
import shutil
import socket
import subprocess
import unittest
import urllib.error
import urllib.request

import local_pods
from cluster import PATIENCE, wait_until
from kubernetes_programs import ALL_OPTIONS, render, skip_without_helm
from secure_cluster import Authority

ETCD_SERVICE = "atomix-etcd.test.svc.cluster.local"
RUNNING = {"newCluster": False}


class Pods(unittest.TestCase):
    def setUp(self):
        self.dns = local_pods.Dns()

    def release(self, values=None, name="atomix"):
        return local_pods.Installation(self, self.dns, render({"newCluster": True} | (values or {}), name))

    def add_secret(self, pods):
        self.authority = Authority(self.addCleanup)
        self.authority.issue("atomix-member", host=f"DNS:*.{pods.domain},DNS:{ETCD_SERVICE},DNS:localhost")
        files = [*self.authority.files("atomix-member"), self.authority.folder / "ca.crl"]
        for file, key in zip(files, ("tls.crt", "tls.key", "ca.crt", "ca.crl")):
            shutil.copy(file, pods.volume("members") / key)

    def etcdctl(self, *arguments):
        return subprocess.run(["etcdctl", "--dial-timeout=20s", "--command-timeout=20s", *arguments], env={"PATH": "/usr/bin"},
                              capture_output=True, text=True, timeout=PATIENCE, check=False).stdout

    def start_alone(self, pods):
        """One pod has the whole network, so it listens exactly as the chart says."""
        pods.addresses[0] = "::"
        self.dns.publish({pods.host(0): local_pods.new_address(), "localhost": "127.0.0.1"})
        return pods.found()

    def get(self, url, context=None):
        browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
        try:
            with browser.open(url, timeout=PATIENCE) as page:
                return page.status
        except urllib.error.HTTPError as refusal:
            with refusal:
                return refusal.code

    def quota(self, pods):
        return json.loads(pods.execute("quota", "show", "-o", "json").stdout)[0]["quota_bytes"]

    def test_all_ports_take_both_families(self):
        self.start_alone(self.release({"replicas": 1, "etcd": {"enabled": True}}))
        for address in (local_pods.new_address(), local_pods.new_address(has_ipv6=True)):
            for port in (7001, 7080, 2379):
                socket.create_connection((address, port), PATIENCE).close()

    def test_pods_with_ipv6_alone(self):
        pods = self.release({"etcd": {"enabled": True}, "backup": {"enabled": True}})
        pods.addresses = {number: local_pods.new_address(has_ipv6=True) for number in range(3)}
        self.dns.publish({pods.host(number): address for number, address in pods.addresses.items()})
        pods.found().run_job("backup")
        self.assertEqual(self.etcdctl(f"--endpoints=http://{pods.host(1)}:2379", "put", "k", "v"), "OK\n")

    def test_names_have_both_families_while_pods_listen_on_one(self):
        """The Service changes before the pods do."""
        pods = self.release()
        pods.addresses = {number: local_pods.new_address() for number in range(3)}
        self.dns.publish({pods.host(number): f"{local_pods.new_address(has_ipv6=True)} {address}" for number, address in pods.addresses.items()})
        self.assertEqual(len(socket.getaddrinfo(pods.host(0), 7001, type=socket.SOCK_STREAM)), 2)
        self.assertEqual(pods.found().who(), "test")

    def test_the_page_opens_through_a_forwarded_port(self):
        """kubectl port-forward connects to the pod's loopback address."""
        pods = self.start_alone(self.release({"replicas": 1}))
        for path in ("", "overview"):
            self.assertEqual(self.get(f"http://{pods.host(0)}:7080/{path}"), 403)
            for host in ("localhost", "127.0.0.1", "[::1]"):
                self.assertEqual(self.get(f"http://{host}:7080/{path}"), 200, host)

    def test_with_tls_the_page_opens_for_a_client_certificate(self):
        pods = self.release({"replicas": 1, "tls": {"secret": "members"}})
        self.add_secret(pods)
        self.start_alone(pods)
        for url in (f"https://{host}:7080/{path}" for host in ("localhost", pods.host(0)) for path in ("", "overview")):
            self.assertEqual([self.get(url, self.authority.context(name)) for name in ("alice", None)], [200, 403], url)

    def test_only_a_new_cluster_gets_the_automatic_quota(self):
        pods = self.release({"replicas": 1}).found()
        pods.run_job("quota")
        self.assertEqual(self.quota(pods), 256 << 20)
        for own, size in (("700MiB", 700 << 20), ("none", None)):
            pods.execute("quota", "set", own)
            pods.run_job("quota")
            self.assertEqual(self.quota(pods), size)
        pods.execute("quota", "set", "2GiB")
        for number in range(12):
            pods.execute("value", "set", f"data-{number}", "x" * 100_000)
        pods.execute("snapshot", "take")
        wait_until(lambda: json.loads(pods.execute("quota", "show", "-o", "json").stdout)[0]["snapshot_bytes"], "a snapshot")
        pods.run_job("quota")
        self.assertEqual(self.quota(pods), 2 << 30)
        pods.objects = render(RUNNING | {"quota": "100MiB"})
        pods.run_job("quota")
        self.assertEqual(self.quota(pods), 100 << 20)

    def test_five_members_with_a_long_name_shrink_and_replace_a_volume(self):
        pods = self.release({"replicas": 5}, "a" * 53).found()
        pods.stop(4)
        pods.execute("member", "remove", f"{pods.name}-4")
        pods.stop(0)
        shutil.rmtree(pods.volume(f"data-{pods.name}-0"))
        pods.start(0)
        pods.wait_until_healthy()
        self.assertEqual(pods.who(), "test")

    def test_one_member_grows_to_three(self):
        pods = self.release({"replicas": 1}).found()
        pods.objects = render(RUNNING)
        pods.start(1, 2)
        pods.wait_until_ready()
        pods.roll(pods.objects)
        pods.wait_until_healthy()
        self.assertEqual(pods.who(), "test")

    def test_a_new_installation_keeps_the_data_of_old_volumes(self):
        pods = self.release().found()
        pods.stop(0, 1, 2)
        shutil.rmtree(pods.volume("data-atomix-0"))
        pods.objects = render()
        pods.start(0, 1, 2)
        pods.wait_until_healthy()
        self.assertEqual(pods.who(), "test")

    def test_two_releases_do_not_mix(self):
        one, other = self.release({"replicas": 1}, "one").found(), self.release({"replicas": 1}, "other").found()
        self.dns.publish({one.host(0): other.addresses[0]})
        self.assertIn("not 'one-atomix.test'", one.execute("value", "get", "who", "--timeout", "1s", check=False).stderr)

    def test_tls_is_turned_on_in_two_upgrades(self):
        pods = self.release({"etcd": {"enabled": True}}).found()
        self.assertEqual(self.etcdctl(f"--endpoints=http://{pods.host(1)}:2379", "put", "k", "v"), "OK\n")
        self.add_secret(pods)
        for mode in ("allow", "require"):
            pods.roll(render(RUNNING | {"tls": {"secret": "members", "mode": mode}}))
        self.assertEqual(pods.who(), "test")
        without_tls = dict.fromkeys(("ATOMIX_TLS", "ATOMIX_TLS_CERT", "ATOMIX_TLS_KEY", "ATOMIX_TLS_CA"), "")
        self.assertIn("TLS", pods.execute("value", "get", "who", env=without_tls, check=False).stderr)

    def test_all_options_together(self):
        rules = [{"name": "billing", "level": "write", "prefix": "billing/"}, {"name": "patroni", "level": "write", "prefix": "etcd:"},
                 {"name": "-a b", "level": "read", "prefix": " $(DOMAIN) $$ 'x' \"y\" \\n * `z` é"}, {"name": "auditor", "level": "read", "all": True}]
        pods = self.release(ALL_OPTIONS | {"monitoring": {"podMonitor": True, "clientSecret": "prometheus"}})
        (endpoint,) = pods.objects["PodMonitor"][0]["spec"]["podMetricsEndpoints"]
        self.add_secret(pods)
        pods.found()

        def apply(wanted):
            pods.objects = render(ALL_OPTIONS | RUNNING | {"access": {"enabled": True, "rules": wanted}})
            pods.run_job("access")
            expected = [{"name": "atomix-member", "level": "own"}, *wanted]
            self.assertCountEqual(json.loads(pods.execute("access", "list", "-o", "json").stdout),
                                  [{"name": r["name"], "level": r["level"], "prefix": r.get("prefix", ""), "match": "prefix"} for r in expected])

        apply(rules)
        pods.objects = render(ALL_OPTIONS | RUNNING | {"quota": "100MiB"})
        pods.run_job("quota")
        billing = self.authority.env("billing")
        pods.execute("value", "set", "billing/total", "1", env=billing)
        self.assertNotEqual(pods.execute("value", "get", "who", env=billing, check=False).returncode, 0)
        apply(rules[1:2])
        self.assertNotEqual(pods.execute("value", "get", "billing/total", env=billing, check=False).returncode, 0)

        pods.execute("access", "password", "set", "patroni", text="a long password\n")
        self.dns.publish(self.dns.records | {ETCD_SERVICE: pods.addresses[1]})
        login = (f"--endpoints=https://{ETCD_SERVICE}:2379", f"--cacert={self.authority.folder}/ca.crt", "--user=patroni:a long password")
        wait_until(lambda: self.etcdctl(*login, "put", "k", "v") == "OK\n", "a write with the password")
        wait_until(lambda: f"https://{pods.host(2)}:2379" in self.etcdctl(*login, "member", "list"), "the advertised addresses")

        scraper = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.authority.context("prometheus")))
        with scraper.open(f"{endpoint['scheme']}://{endpoint['tlsConfig']['serverName']}:7080/metrics", timeout=PATIENCE) as page:
            self.assertIn(b"atomix_info", page.read())
        pods.run_job("backup")
        pods.start(3)
        pods.wait_until_healthy()

    def test_backups_rotate_and_are_restored(self):
        backup = {"backup": {"enabled": True, "keep": 2}}
        pods = self.release(backup).found()
        folder = pods.volume("atomix-backup")
        pods.run_job("volume")
        for value in ("first", "second", "third"):
            pods.execute("value", "set", "who", value)
            pods.run_job("backup")
        saved = {file.name: file.read_bytes() for file in folder.iterdir()}
        self.assertCountEqual(saved, ["backup-1.snapshot", "backup-2.snapshot", "latest"])
        pods.stop(0, 1, 2)
        self.assertNotEqual(pods.run_job("backup", check=False).returncode, 0)
        self.assertEqual({file.name: file.read_bytes() for file in folder.iterdir()}, saved)

        for file, value in (("latest", "third"), ("backup-2.snapshot", "second")):
            pods.objects = render(backup | {"replicas": 0, "restore": file})
            self.assertNotEqual(pods.run_job("restore", check=False).returncode, 0, "it overwrites no member")
            for number in range(3):
                shutil.rmtree(pods.volume(f"data-atomix-{number}"))
            pods.run_job("restore")
            pods.objects = render(backup | RUNNING)
            pods.start(0, 1, 2)
            pods.wait_until_healthy()
            self.assertEqual(pods.who(), value)
            pods.stop(0, 1, 2)


if __name__ == "__main__":
    skip_without_helm()
    local_pods.main()
