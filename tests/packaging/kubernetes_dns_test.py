# SPDX-License-Identifier: Apache-2.0
"""The pods of the manifest, while DNS is stale or out."""

import shutil
import socket
import unittest

import local_pods
from cluster import call, wait_until
from kubernetes_programs import INIT_JOB, MANIFEST, objects_in


def manifest():
    """Without TLS, so that only the alias tells two installations apart."""
    objects = objects_in(MANIFEST.read_text().replace(", scheme: HTTPS", ""))
    (container,) = objects["StatefulSet"][0]["spec"]["template"]["spec"]["containers"]
    container["env"] = [each for each in container["env"] if not each["name"].startswith("ATOMIX_TLS")]
    container["env"].append({"name": "ATOMIX_INSECURE", "value": "true"})
    return objects


def manifest_without_alias():
    """As up to version 0.10.0."""
    objects = manifest()
    (container,) = objects["StatefulSet"][0]["spec"]["template"]["spec"]["containers"]
    container["env"] = [each for each in container["env"] if not each["name"].startswith("ATOMIX_CLUSTER_")]
    return objects


class Names(unittest.TestCase):
    def setUp(self):
        self.dns = local_pods.Dns()

    def install(self, namespace, objects=None):
        return local_pods.Installation(self, self.dns, objects or manifest(), namespace).found()

    def test_the_manifest_runs_with_the_certificates_of_the_manual(self):
        pods = local_pods.Installation(self, self.dns, objects_in(MANIFEST.read_text()) | objects_in(INIT_JOB.read_text()))
        certs = pods.folder / "certs"
        made = call("cert", "--cluster", f"atomix-member=*.{pods.domain},atomix-member=localhost", "--client", "root", "--dir", certs)
        self.assertEqual(made.returncode, 0, made.stderr)
        for file, key in (("atomix-member.crt", "tls.crt"), ("atomix-member.key", "tls.key"), ("ca.crt", "ca.crt")):
            shutil.copy(certs / file, pods.volume("atomix-tls") / key)
        root = {"ATOMIX_TLS_CERT": f"{certs}/root.crt", "ATOMIX_TLS_KEY": f"{certs}/root.key"}
        self.assertEqual(pods.found().execute("value", "get", "who", env=root).stdout, "test\n")
        without_tls = dict.fromkeys(("ATOMIX_TLS", "ATOMIX_TLS_CERT", "ATOMIX_TLS_KEY", "ATOMIX_TLS_CA"), "")
        self.assertIn("TLS", pods.execute("value", "get", "who", env=without_tls, check=False).stderr)

    def test_commands_are_not_answered_by_another_installation(self):
        prod, test = self.install("prod"), self.install("test")
        prod.execute("leader", "transfer", "atomix-1")  # a stale name of the leader would make it unreachable
        self.dns.publish(self.dns.records | {prod.host(0): test.addresses[0]})
        self.assertEqual({prod.who() for _ in range(10)}, {"prod"})
        prod.execute("snapshot", "save", prod.folder / "backup")
        prod.stop(0, 1, 2)
        for command in (("value", "set", "who", "prod"), ("member", "remove", "atomix-2"), ("quota", "set", "1MiB"), ("status",),
                        ("snapshot", "save", prod.folder / "foreign"), ("snapshot", "save", prod.folder / "foreign", "--from", f"{prod.host(0)}:7001")):
            done = prod.execute(*command, "--timeout", "1s", check=False)
            self.assertNotEqual(done.returncode, 0, command)
            if command[0] != "value":  # a session reports the last of its three failures
                self.assertIn("with the alias 'atomix.test', not 'atomix.prod'", done.stdout + done.stderr, command)
        test.wait_until_healthy()
        self.assertEqual(test.who(), "test")

    def test_a_pod_with_an_empty_volume_joins_no_other_installation(self):
        test = self.install("test")
        test.stop(2)
        prod = local_pods.Installation(self, self.dns, manifest(), "prod")
        self.dns.publish(self.dns.records | {prod.host(number): test.addresses[number] for number in (0, 1)})
        prod.start(2)
        prod.running[2].any_line_with("has the cluster alias 'atomix.prod'")
        self.assertEqual(prod.probe(2), 503)
        test.start(2)
        test.wait_until_healthy()

    def test_an_installation_without_an_alias_gets_one_and_can_go_back(self):
        pods = self.install("prod", manifest_without_alias())
        pods.roll(manifest())
        pods.stop(1)
        shutil.rmtree(pods.volume("data-atomix-1"))
        pods.start(1)
        pods.wait_until_healthy()
        for name in ("atomix.prod", "atomix", ""):
            self.assertEqual(pods.execute("value", "get", "who", env={"ATOMIX_CLUSTER_NAME": name}).stdout, "prod\n")
        pods.roll(manifest_without_alias())
        self.assertEqual(pods.who(), "prod")

    def test_members_stay_ready_while_dns_is_out(self):
        pods = self.install("prod")
        records = self.dns.records
        self.dns.publish({})
        with self.subTest("no name server listens"):
            self.assertEqual([pods.probe(number) for number in range(3)], [200] * 3)
        with self.subTest("the name server is silent"), socket.socket(type=socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", 53))
            self.assertEqual([pods.probe(number) for number in range(3)], [200] * 3)
            pods.execute("value", "set", "who", "still prod", "--connect", ",".join(f"{each}:7001" for each in records.values()))

    def test_an_outage_of_dns_makes_no_failed_member_ready(self):
        pods = self.install("prod")
        self.dns.publish({})
        pods.stop(2)
        pods.start(2)
        wait_until(lambda: [pods.probe(number) for number in range(3)] == [200, 200, 503], "only the restarted member is not ready")
        pods.stop(1)
        wait_until(lambda: [pods.probe(number) for number in (0, 2)] == [503, 503], "no member is ready without a majority")


if __name__ == "__main__":
    local_pods.main()
