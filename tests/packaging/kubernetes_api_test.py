# SPDX-License-Identifier: Apache-2.0
"""The manifest against a real API server and its controllers."""

import json
import unittest

from api_server import ApiServer
from cluster import wait_until
from kubernetes_programs import INIT_JOB, MANIFEST

MANIFESTS = MANIFEST.read_text()
APPLY = ("apply", "--validate=strict", "--warnings-as-errors", "-f", "-")


class Manifest(ApiServer):
    def test_validation_finds_mistakes(self):
        for right, wrong, message in (("periodSeconds", "period", "unknown field"), ("runAsUser: 10001", "runAsUser: 0", "PodSecurity")):
            done = self.kubectl(*APPLY, "--dry-run=server", text=MANIFESTS.replace(right, wrong), check=False)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(message, done.stderr)

    def test_the_job_of_a_search_is_valid(self):
        """Its pods need ptrace, so they need a namespace without the restricted profile."""
        self.kubectl("create", "namespace", "search")
        self.kubectl(*APPLY, "--namespace", "search", "--dry-run=server",
                     text=(MANIFEST.parents[2] / "examples/shards/kubernetes.yaml").read_text())

    def test_pods_claims_and_budget(self):
        self.kubectl(*APPLY, "--dry-run=server", text=INIT_JOB.read_text())
        self.kubectl(*APPLY, text=MANIFESTS)
        pods = self.wait_for_pods(3)
        self.assertEqual(self.field("pod/atomix-0", ".spec.subdomain"), "atomix")
        selector = json.loads(self.field("service/atomix", ".spec.selector"))
        self.assertLessEqual(selector.items(), json.loads(self.field("pod/atomix-0", ".metadata.labels")).items())

        self.make_ready(pods)
        wait_until(lambda: self.field("pdb/atomix", ".status.disruptionsAllowed") == "1", "one eviction is allowed")
        self.assertEqual(self.evict(pods[0]).returncode, 0)
        self.assertIn("disruption budget", self.evict(pods[1]).stderr)

        self.kubectl("scale", "statefulset", "atomix", "--replicas=5")
        self.wait_for_pods(5)


if __name__ == "__main__":
    unittest.main()
