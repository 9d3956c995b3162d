# SPDX-License-Identifier: Apache-2.0
"""Helm installs, upgrades and uninstalls the chart at a real API server, under the Pod Security level "restricted"."""

import shutil
import unittest

from api_server import ApiServer
from cluster import wait_until
from kubernetes_programs import ALL_OPTIONS, AS_MANIFEST, CHART, MANIFEST, chosen, helm

CLAIMS = [f"data-atomix-{number}" for number in range(3)]


class Chart(ApiServer):
    def helm(self, *arguments, values=None, refusal=None):
        done = helm(*arguments, values=values, kubeconfig=self.folder / "config")
        if refusal:
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(refusal, done.stderr)
        else:
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertNotRegex(done.stderr, "PodSecurity|unknown field")
        return done.stdout

    def upgrade(self, values=None, refusal=None, chart=CHART):
        return self.helm("upgrade", "--install", "--reset-values", "atomix", chart, values=chosen(values), refusal=refusal)

    def wait_until_ready(self):
        self.make_ready(self.wait_for_pods(3))
        wait_until(lambda: self.field("statefulset/atomix", ".status.readyReplicas") == "3", "three ready pods")

    def may_found(self):
        return any("-init-" in name for name in self.names("jobs"))

    def pod_ids(self):
        return [self.field(f"pod/atomix-{number}", ".metadata.uid") for number in range(3)]

    def test_the_life_of_a_release(self):
        notes = self.upgrade({"newCluster": True})
        self.assertIn("A job creates the cluster", notes)
        self.assertIn("port-forward pod/atomix-0 7080", notes)
        self.assertTrue(self.may_found())
        self.wait_until_ready()
        pods = self.pod_ids()
        newer = shutil.copytree(CHART, self.folder / "newer")
        (newer / "Chart.yaml").write_text((CHART / "Chart.yaml").read_text().replace("version: 0.", "version: 9."))
        self.assertNotIn("A job creates", self.upgrade({"replicas": 5}, chart=newer))
        wait_until(lambda: not self.names("jobs"), "no job creates a cluster, or changes the quota of a running one")
        self.wait_for_pods(5)
        self.upgrade(refusal="Shrink by one pod at a time")
        for count in (4, 3):
            self.upgrade({"replicas": count})
            self.wait_for_pods(count)
            self.upgrade({"replicas": count - 1 if count > 3 else 1}, refusal="could lose the majority")
            self.kubectl("delete", "pvc", f"data-atomix-{count}")
        self.assertEqual(self.pod_ids(), pods)

        self.upgrade({"tls": {"secret": "members"}}, refusal="tls.mode=allow first")
        self.upgrade({"image": "atomix:next"})
        wait_until(lambda: self.field("pods", ".items[*].spec.containers[0].image").split() == ["atomix:local"] * 2 + ["atomix:next"], "one new pod")
        self.helm("rollback", "atomix")
        self.assertEqual(self.field("statefulset/atomix", ".spec.template.spec.containers[0].image"), "atomix:local")

        volumes = self.field("pvc", ".items[*].metadata.uid")
        self.helm("uninstall", "atomix")
        wait_until(lambda: not self.names("pods,statefulsets,services,pdb"), "only the claims are left")
        self.upgrade()
        self.wait_for_pods(3)
        self.assertEqual(self.field("pvc", ".items[*].metadata.uid"), volumes)

    def test_all_options_and_a_restore(self):
        self.upgrade(ALL_OPTIONS | {"newCluster": True})
        self.kubectl("create", "job", "now", "--from=cronjob/atomix-backup")
        wait_until(lambda: len(self.names("pods", "--selector=app.kubernetes.io/component")) == 5, "the pods of five jobs")
        self.wait_until_ready()
        wait_until(lambda: self.field("pdb/atomix", ".status.disruptionsAllowed") == "1", "the budget ignores the jobs")
        (job,) = (name for name in self.names("jobs") if "access" in name)
        self.upgrade(ALL_OPTIONS | {"access": {"enabled": True, "rules": [{"name": "a", "level": "read", "all": True}]}})
        wait_until(lambda: [name != job for name in self.names("jobs") if "access" in name] == [True], "a new job for the new rules")

        stopped = ALL_OPTIONS | {"replicas": 0}
        self.upgrade(stopped)
        self.upgrade(stopped | {"restore": "latest"}, refusal="still holds the old cluster")
        self.kubectl("delete", "pvc", *CLAIMS)
        self.upgrade(stopped | {"restore": "latest"})
        wait_until(lambda: self.names("pods", "--selector=app.kubernetes.io/component=restore"), "the pod that restores")
        restored = self.field(f"pvc/{CLAIMS[0]}", ".metadata.uid")
        self.upgrade(ALL_OPTIONS)
        self.wait_for_pods(3)
        self.assertEqual((self.field(f"pvc/{CLAIMS[0]}", ".metadata.uid"), self.may_found()), (restored, False))

        self.helm("uninstall", "atomix")
        self.assertEqual(self.names("pvc"), ["atomix-backup", *CLAIMS])
        self.upgrade(ALL_OPTIONS)

    def test_the_manifest_is_taken_over_beside_a_release_with_the_longest_name(self):
        self.kubectl("apply", "-f", MANIFEST)
        self.wait_until_ready()
        pods = self.pod_ids()
        is_helm_3 = self.helm("version", "--short").startswith("v3")
        self.helm("install", "atomix", CHART, "--take-ownership", *([] if is_helm_3 else ["--server-side=false"]), values=AS_MANIFEST)
        self.helm("install", "1." + "x" * 51, CHART, values=ALL_OPTIONS)
        (name,) = set(self.names("statefulsets")) - {"atomix"}
        self.wait_for_pods(3, name)
        self.assertEqual((self.pod_ids(), self.may_found()), (pods, False))
        self.upgrade(AS_MANIFEST | {"image": "atomix:next", "replicas": 4})

    def test_running_members_get_a_network_policy_only_by_choice(self):
        self.upgrade({"networkPolicy": {"enabled": False}})
        self.upgrade(refusal="set networkPolicy.enabled=true")
        self.upgrade({"networkPolicy": {"enabled": True}})
        self.upgrade()
        self.assertIn("atomix", self.names("networkpolicies"))


if __name__ == "__main__":
    unittest.main()
