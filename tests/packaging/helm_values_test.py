# SPDX-License-Identifier: Apache-2.0
"""What the chart renders, and which values it refuses."""

import re
import tarfile
import tempfile
import unittest
from pathlib import Path

import yaml

from kubernetes_programs import ALL_OPTIONS, CHART, MANIFEST, ROOT, helm, objects_in, render, skip_without_helm

RULES = ROOT / "packaging/monitoring/alerts.yml"


def member_pod(values):
    return render(values)["StatefulSet"][0]["spec"]["template"]


class Values(unittest.TestCase):
    def test_lint(self):
        for values in (None, ALL_OPTIONS, {"replicas": 0, "restore": "latest"}):
            done = helm("lint", "--strict", CHART, values=values)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_manifest_is_the_chart_with_its_defaults(self):
        def specs(objects):
            return {kind: (each["metadata"]["name"], each["spec"]) for kind, (each,) in objects.items() if kind != "ConfigMap"}

        self.maxDiff = None
        self.assertEqual(specs(render()), specs(objects_in(MANIFEST.read_text())))

    def test_scaling_rules_and_backups_restart_no_member(self):
        tls = {"tls": {"secret": "members"}}
        for values in ({"replicas": 0}, {"replicas": 5}, {"newCluster": False}, {"backup": {"enabled": True}}, {"access": {"enabled": True}}):
            self.assertEqual(member_pod(tls | values), member_pod(tls), values)

    def test_long_and_odd_names_stay_short_and_distinct(self):
        names = set()
        releases = ("a" * 52 + "1", "a" * 52 + "2", "a" * 38, "a.b", "a-b", "123")
        for release in releases:
            objects = render(ALL_OPTIONS, release)
            names.add(objects["StatefulSet"][0]["metadata"]["name"])
            for each in sum(objects.values(), []):
                self.assertRegex(each["metadata"]["name"], "^[a-z][-a-z0-9]*[a-z0-9]$")
                self.assertLessEqual(len(each["metadata"]["name"]), 52 if each["kind"] in ("CronJob", "StatefulSet") else 63)
        self.assertEqual(len(names), len(releases))

    def test_mistakes_are_refused(self):
        for values, saying in (
                ({"replicaCount": 3}, "replicaCount"), ({"replicas": 2}, "survive no failure"), ({"replicas": -1}, "replicas"),
                ({"tls": {"enabled": True}}, "enabled"), ({"tls": {"crl": True}}, "need tls.secret"), ({"storage": {"size": "10GB"}}, "size"),
                ({"backup": {"keep": 0}}, "keep"), ({"restore": "latest"}, "needs replicas=0"), ({"options": {"cluster-name": "x"}}, "the chart decides"),
                ({"access": {"enabled": True}}, "needs tls.secret"), ({"access": {"rules": [{"name": "a", "level": "read"}]}}, "prefix"),
                ({"access": {"rules": [{"name": "a", "level": "read", "prefix": ""}]}}, "would be ignored"),
                ({"options": {"election-timout": "1s"}}, "no option of the server"),
                ({"tls": {"secret": "s"}, "access": {"enabled": True, "rules": [{"name": "atomix-member", "level": "read", "prefix": ""}]}},
                 "must stay an administrator"),
                ({"tls": {"secret": "s"}, "monitoring": {"podMonitor": True}}, "monitoring.clientSecret")):
            done = helm("template", "atomix", CHART, values=values)
            self.assertNotEqual(done.returncode, 0, values)
            self.assertIn(saying, done.stderr)

    def test_each_option_of_the_manual_is_known(self):
        manual = (ROOT / "docs/operate/server_options.md").read_text(encoding="utf-8")
        checks = (CHART / "templates/checks.yaml").read_text(encoding="utf-8")
        decided, known = re.search(r'regexMatch "(\^\(id.*?)"', checks)[1], re.search(r'\$known := "(.*?)"', checks)[1]
        options = {name for name in re.findall(r"^\| `--([a-z-]+)", manual, re.MULTILINE) if not re.match(decided, name)}
        self.assertEqual(options - {"config", "print-config", "help"}, set(known.split()))

    def test_a_large_number_stays_a_number(self):
        variables = member_pod({"options": {"segment-size": 4194304}})["spec"]["containers"][0]["env"]
        self.assertIn({"name": "ATOMIX_SEGMENT_SIZE", "value": "4194304"}, variables)

    def test_the_chart_and_its_package_have_the_alert_rules(self):
        objects = render({"monitoring": {"rules": True, "podMonitor": True, "labels": {"release": "prometheus"}}})
        self.assertEqual(objects["PrometheusRule"][0]["spec"], yaml.safe_load(RULES.read_text()))
        self.assertEqual(objects["PodMonitor"][0]["metadata"]["labels"]["release"], "prometheus")
        self.assertEqual(objects["PodMonitor"][0]["spec"]["selector"], objects["StatefulSet"][0]["spec"]["selector"])
        with tempfile.TemporaryDirectory() as folder:
            helm("package", CHART, "--destination", folder)
            with tarfile.open(next(Path(folder).glob("*.tgz"))) as package:
                self.assertEqual(package.extractfile("atomix/files/alerts.yml").read(), RULES.read_bytes())


if __name__ == "__main__":
    skip_without_helm()
    unittest.main()
