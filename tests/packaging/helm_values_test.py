# SPDX-License-Identifier: Apache-2.0
"""What the chart renders, and which values it refuses."""

import re
import shutil
import tarfile
import tempfile
import unittest
from pathlib import Path

import yaml

from kubernetes_programs import ALL_OPTIONS, AS_MANIFEST, CHART, MANIFEST, ROOT, chosen, helm, objects_in, render, skip_without_helm

RULES = ROOT / "packaging/monitoring/alerts.yml"

NODES = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "fast", "operator": "Exists"}]}]}}


def pods_in(objects):
    """The templates of all pods; the members' is the first."""
    specs = [each["spec"] for each in objects["StatefulSet"] + objects.get("Job", [])]
    return [spec["template"] for spec in specs + [each["spec"]["jobTemplate"]["spec"] for each in objects.get("CronJob", [])]]


def quota_of(values):
    commands = [pod["spec"]["containers"][0]["command"] for pod in pods_in(render({"newCluster": True} | values))]
    return next((command[-2] for command in commands if "quota" in command), None)


def member_pod(values):
    return render(values)["StatefulSet"][0]["spec"]["template"]


class Values(unittest.TestCase):
    def test_lint(self):
        for values in (None, ALL_OPTIONS, {"replicas": 0, "restore": "latest"}):
            done = helm("lint", "--strict", CHART, values=chosen(values))
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_manifest_is_the_chart_with_its_defaults(self):
        def specs(objects):
            return {(each["kind"], each["metadata"]["name"]): each["spec"] for each in sum(objects.values(), [])
                    if each["kind"] != "Job" and each["metadata"]["name"] != "atomix-jobs"}

        self.maxDiff = None
        self.assertEqual(specs(render(AS_MANIFEST)), specs(objects_in(MANIFEST.read_text())))

    def test_only_an_explicit_value_creates_a_cluster(self):
        self.assertNotIn("Job", render())
        self.assertIn("atomix init", str(render({"newCluster": True})["Job"]))
        for values in ({"newCluster": "auto"}, {"newCluster": True, "replicas": 0, "restore": "latest"}):
            self.assertIn("newCluster", helm("template", "atomix", CHART, values=chosen(values)).stderr)

    def test_members_run_without_tls_only_by_choice(self):
        allowing = {"tls": {"secret": "s", "mode": "allow"}}
        for values, saying in ((None, "atomix cert.*insecure=true"), (allowing, "needs insecure=true"),
                               (AS_MANIFEST | {"insecure": True}, "tls.mode=allow first")):
            self.assertRegex(helm("template", "atomix", CHART, "--is-upgrade", values=values).stderr, saying)
        for values, is_insecure in (({"insecure": True}, True), (allowing | {"insecure": True}, True), (AS_MANIFEST, False)):
            self.assertEqual({"name": "ATOMIX_INSECURE", "value": "true"} in member_pod(values)["spec"]["containers"][0]["env"], is_insecure)

    def test_scaling_rules_and_backups_restart_no_member(self):
        tls = {"tls": {"secret": "members"}}
        for values in ({"replicas": 0}, {"replicas": 5}, {"newCluster": True}, {"backup": {"enabled": True}}, {"access": {"enabled": True}},
                       {"quota": "100MiB"}, {"networkPolicy": {"enabled": False}}):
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
                ({"access": {"enabled": True}}, "needs tls.secret"),
                *(({"tls": {"secret": "s"}, "access": {"enabled": True, "rules": [{"name": "a", "level": "own", **names}]}}, "either a prefix")
                  for names in ({}, {"prefix": ""}, {"all": False}, {"prefix": "a", "all": True})),
                ({"access": {"rules": [{"name": "a", "level": "read", "all": True}]}}, "would be ignored"),
                ({"quota": "257MiB"}, "at most 256MiB, or the memory in resources to at least 1028Mi"), ({"quota": "1GB"}, "quota"),
                ({"quota": "1GiB", "resources": {"limits": {"memory": "2G"}}}, "does not fit into a member's memory of 2G"),
                ({"extraEnv": [{"name": "ATOMIX_TLS_CA", "value": "x"}]}, "decides the variable"),
                ({"extraEnv": [{"name": "DOMAIN"}]}, "decides the variable"),
                ({"extraEnv": [{"name": "ATOMIX_LOG_FORMAT"}], "options": {"log-format": "json"}}, "Remove one of them"),
                ({"commonLabels": {"app.kubernetes.io/name": "x"}}, "decides the label"),
                ({"podLabels": {"app.kubernetes.io/name": "x"}}, "decides the label"),
                ({"serviceAccount": {"annotations": {"a": "b"}}}, "serviceAccount.create=true"),
                ({"service": {"ipFamilyPolicy": "Both"}}, "ipFamilyPolicy"),
                ({"monitoring": {"podMonitor": True}}, "would block Prometheus"),
                ({"options": {"election-timout": "1s"}}, "no option of the server"),
                ({"tls": {"secret": "s"}, "access": {"enabled": True, "rules": [{"name": "atomix-member", "level": "read", "all": True}]}},
                 "must stay an administrator"),
                ({"tls": {"secret": "s"}, "monitoring": {"podMonitor": True}}, "monitoring.clientSecret")):
            done = helm("template", "atomix", CHART, values=chosen(values))
            self.assertNotEqual(done.returncode, 0, values)
            self.assertIn(saying, done.stderr)

    def test_each_option_of_the_manual_is_known(self):
        manual = (ROOT / "docs/operate/server_options.md").read_text(encoding="utf-8")
        checks = (CHART / "templates/checks.yaml").read_text(encoding="utf-8")
        decided, known = re.search(r'\$decided := "(.*?)"', checks)[1], re.search(r'\$known := "(.*?)"', checks)[1]
        options = {name for name in re.findall(r"^\| `--([a-z-]+)", manual, re.MULTILINE) if not re.match(decided, name)}
        self.assertEqual(options - {"config", "print-config", "help"}, set(known.split()))

    def test_services_have_both_families_unless_told_otherwise(self):
        for service, wanted in (({}, ("PreferDualStack", None)),
                                ({"ipFamilyPolicy": "SingleStack", "ipFamilies": ["IPv6"]}, ("SingleStack", ["IPv6"]))):
            specs = [each["spec"] for each in render(ALL_OPTIONS | {"service": service})["Service"]]
            self.assertEqual([(spec["ipFamilyPolicy"], spec.get("ipFamilies")) for spec in specs], [wanted] * 2)

    def test_labels_reach_all_objects_but_no_field_that_cannot_change(self):
        labels = {"commonLabels": {"team": "1", "tier": "all"}, "podLabels": {"tier": "member"}, "jobPodLabels": {"tier": "job"}}
        monitoring = {"monitoring": {"rules": True, "labels": {"tier": "rules"}}}
        for more in ({}, {"replicas": 0, "restore": "latest"}):
            objects = render(ALL_OPTIONS | labels | monitoring | more)
            for each in sum(objects.values(), []):
                found = each["metadata"]["labels"]
                self.assertEqual((found["team"], found["tier"]), ("1", "rules" if each["kind"] == "PrometheusRule" else "all"))
            members, *jobs = ((pod["metadata"]["labels"]["team"], pod["metadata"]["labels"]["tier"]) for pod in pods_in(objects))
            self.assertEqual((members, set(jobs)), (("1", "member"), {("1", "job")}))
        spec = objects["StatefulSet"][0]["spec"]
        self.assertEqual(spec["selector"], {"matchLabels": {"app.kubernetes.io/name": "atomix"}})
        self.assertEqual(spec["volumeClaimTemplates"], [
            {"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "10Gi"}}}}])

    def test_further_variables_come_last(self):
        variables, sources = [{"name": "ATOMIX_SLOW_REQUEST", "value": "1s"}, {"name": "WHERE", "value": "$(DOMAIN)"}], [{"secretRef": {"name": "s"}}]
        (container,) = member_pod({"extraEnv": variables, "extraEnvFrom": sources})["spec"]["containers"]
        self.assertEqual((container["env"][-2:], container["envFrom"]), (variables, sources))

    def test_members_may_run_a_program_of_the_user(self):
        (container,) = member_pod({"program": "/opt/quota"})["spec"]["containers"]
        self.assertEqual(container["command"][-1].count("exec /opt/quota server "), 2)
        self.assertNotIn("exec atomix", container["command"][-1])

    def test_affinity_adds_to_one_pod_per_node(self):
        required = "requiredDuringSchedulingIgnoredDuringExecution"
        affinity = {"nodeAffinity": NODES, "podAntiAffinity": {required: [{"topologyKey": "zone"}]}}
        members, job = (pod["spec"]["affinity"] for pod in pods_in(render({"affinity": affinity, "quota": "100MiB"})))
        self.assertEqual([rule["topologyKey"] for rule in members["podAntiAffinity"][required]], ["zone", "kubernetes.io/hostname"])
        self.assertEqual((members["nodeAffinity"], job), (NODES, {"nodeAffinity": NODES}))
        self.assertEqual(member_pod({"affinity": affinity, "onePodPerNode": False})["spec"]["affinity"], affinity)
        self.assertNotIn("affinity", member_pod({"onePodPerNode": False})["spec"])

    def test_all_pods_use_the_service_account_without_its_token(self):
        for account, name in (({}, None), ({"name": "ours"}, "ours"), ({"create": True, "annotations": {"a": "b"}}, "atomix"),
                              ({"create": True, "name": "ours"}, "ours")):
            objects = render(ALL_OPTIONS | {"serviceAccount": account})
            self.assertEqual({(pod["spec"].get("serviceAccountName"), pod["spec"]["automountServiceAccountToken"]) for pod in pods_in(objects)},
                             {(name, False)})
            self.assertEqual([(each["metadata"]["name"], each["metadata"].get("annotations")) for each in objects.get("ServiceAccount", [])],
                             [(name, account.get("annotations"))] if account.get("create") else [])

    def test_the_network_policy_admits_only_the_named_pods(self):
        def selects(selector, labels):
            return selector.get("matchLabels", {}).items() <= labels.items()

        def open_ports(policy, labels):
            rules = [rule for rule in policy["ingress"] if not rule["from"] or any(selects(each["podSelector"], labels) for each in rule["from"])]
            return {each["port"] for rule in rules for each in rule["ports"]}

        self.assertIn("NetworkPolicy", render())
        self.assertNotIn("NetworkPolicy", render({"networkPolicy": {"enabled": False}}))
        client, scraper = {"app": "client"}, {"app": "prometheus"}
        named = {"clients": [{"podSelector": {"matchLabels": client}}], "admin": [{"podSelector": {"matchLabels": scraper}}]}
        for values, wanted in (({}, [{7001, 2379}] * 3), ({"clients": []}, [set()] * 3), (named, [{7001, 2379}, {7080}, set()])):
            objects = render(ALL_OPTIONS | {"networkPolicy": {"enabled": True} | values})
            of_members, of_jobs = (each["spec"] for each in objects["NetworkPolicy"])
            self.assertEqual([open_ports(of_members, labels) for labels in (client, scraper, {})], wanted)
            member, *jobs = (pod["metadata"]["labels"] for pod in pods_in(objects))
            for labels in (member, *jobs):
                (own,) = (policy for policy in (of_members, of_jobs) if selects(policy["podSelector"], labels))
                self.assertIn(7001, open_ports(of_members, labels))
                self.assertTrue(selects(own["egress"][0]["to"][0]["podSelector"], member))
                self.assertEqual({each["port"] for rule in own["egress"] for each in rule["ports"]}, {7001, 53})

    def test_the_quota_fits_the_memory(self):
        self.assertEqual(quota_of({}), "256MiB")
        for memory, quota in (("1.5Gi", "402MiB"), ("2G", "508MiB"), (1 << 30, "256MiB"), ("1e9", "235MiB"), ("128Mi", "8MiB"), ("8Gi", None)):
            self.assertEqual(quota_of({"resources": {"limits": {"memory": memory}}}), quota, memory)
        for values in ({"newCluster": False}, {"quota": ""}, {"replicas": 0, "newCluster": False, "quota": "100MiB"}, {"resources": {"requests": None}}):
            self.assertIsNone(quota_of(values), values)
        self.assertEqual(quota_of({"quota": "4Gi", "newCluster": False, "resources": {"requests": {"memory": "16Gi"}}}), "4096MiB")

    def test_an_upgrade_may_reuse_the_values_of_chart_0_1(self):
        """With --reuse-values, Helm ignores the defaults of the new chart."""
        with tempfile.TemporaryDirectory() as folder:
            chart = shutil.copytree(CHART, Path(folder, "atomix"))
            values = yaml.safe_load((chart / "values.yaml").read_text())
            for key in "extraEnv extraEnvFrom quota affinity serviceAccount commonLabels podLabels jobPodLabels service networkPolicy insecure program".split():
                del values[key]
            (chart / "values.yaml").write_text(yaml.safe_dump(values))
            for more in ({"newCluster": False}, ALL_OPTIONS | {"newCluster": False}):
                done = helm("template", "atomix", chart, "--namespace=test", values=chosen(more))
                self.assertEqual(objects_in(done.stdout), render(more), done.stderr)

    def test_a_large_number_stays_a_number(self):
        variables = member_pod({"options": {"segment-size": 4194304}})["spec"]["containers"][0]["env"]
        self.assertIn({"name": "ATOMIX_SEGMENT_SIZE", "value": "4194304"}, variables)

    def test_the_chart_and_its_package_have_the_alert_rules(self):
        objects = render({"monitoring": {"rules": True, "podMonitor": True, "labels": {"release": "prometheus"}},
                          "networkPolicy": ALL_OPTIONS["networkPolicy"]})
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
