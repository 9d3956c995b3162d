# SPDX-License-Identifier: Apache-2.0
"""Prometheus and Chromium read a real cluster. With ATOMIX_SCREENSHOTS=DIR pictures of the page are kept."""

import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import unittest
import urllib.parse
from pathlib import Path

from cluster import Process, free_ports, wait_until
from secure_cluster import SecureCluster

ROOT = Path(__file__).resolve().parents[3]
FILES = ROOT / "packaging/monitoring"
sys.path.insert(0, str(ROOT / "tests/sim/report"))
from webdriver import Browser  # noqa: E402


def query(port, expression):
    """The values, without those that are not a number."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
    connection.request("GET", "/api/v1/query?" + urllib.parse.urlencode({"query": expression}))
    answer = json.load(connection.getresponse())
    connection.close()
    return [series for series in answer["data"]["result"] if series["value"][1] != "NaN"]


class ClusterWithEtcdPorts(SecureCluster):
    def __init__(self, cleanup):
        self.etcd = dict(zip(("n1", "n2", "n3"), free_ports(3)))
        super().__init__(cleanup)

    def command(self, name):
        return [*super().command(name), f"--etcd-listen={self.etcd[name]}"]

    def etcd_call(self, name, path, body):
        """The HTTP status."""
        connection = http.client.HTTPSConnection("127.0.0.1", self.etcd[name], timeout=10, context=self.authority.context("root"))
        with contextlib.closing(connection):
            connection.request("POST", "/v3/" + path, json.dumps(body))
            return connection.getresponse().status


class Monitoring(unittest.TestCase):
    def promtool(self, *arguments, text=None):
        done = subprocess.run(["promtool", *arguments], input=text, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_rule_passes_a_unit_test_in_which_it_fires(self):
        tests = ROOT / "tests/packaging/alerts_test.yml"
        self.promtool("test", "rules", tests)
        self.assertEqual(set(re.findall(r"- alert: (\w+)", (FILES / "alerts.yml").read_text())),
                         set(re.findall(r"- alertname: (\w+)", tests.read_text())))

    def test_rules_dashboard_and_manual_match_the_metrics(self):
        cluster = ClusterWithEtcdPorts(self.addCleanup)
        text = wait_until(lambda: "atomix_healthy" in (t := cluster.get(cluster.leader(), "/metrics")[1]) and t, "all metrics")
        self.promtool("check", "rules", FILES / "alerts.yml")
        self.promtool("check", "metrics", text=text)
        manual = (ROOT / "docs/operate/monitoring.md").read_text()
        self.assertEqual([name for name in re.findall(r"# TYPE (\w+)", text) if f"`{name}`" not in manual], [])

        targets = [f"127.0.0.1:{port}" for port in cluster.admin.values()]
        settings, port = Path(cluster.directory, "prometheus.yml"), free_ports(1)[0]
        settings.write_text(json.dumps({
            "global": {"scrape_interval": "500ms", "evaluation_interval": "500ms"}, "rule_files": [str(FILES / "alerts.yml")],
            "scrape_configs": [{"job_name": "test", "static_configs": [{"targets": targets}]}]}))
        prometheus = Process("prometheus", f"--config.file={settings}", f"--web.listen-address=127.0.0.1:{port}",
                             f"--storage.tsdb.path={cluster.directory}/tsdb")
        self.addCleanup(prometheus.end)
        prometheus.line_with("ready to receive")
        wait_until(lambda: len(query(port, "atomix_info")) == 3, "all members are scraped")
        cluster.call("value", "set", "v", "x")
        panels = json.loads((FILES / "dashboard.json").read_text())["panels"]
        expressions = [target["expr"] for panel in panels for target in panel["targets"]]
        expressions += re.findall(r"\b(?:atomix|process)_\w+", (FILES / "alerts.yml").read_text())
        wait_until(lambda: query(port, "atomix_failures_survived == 1"), "all is well")
        first, second = (name for name in cluster.names if name != cluster.leader())
        cluster.kill(first)
        for alert in ('"AtomixSurvivesNoFailure"', f'"AtomixUnhealthy",member="{first}",problem="silent"'):
            wait_until(lambda: query(port, f"ALERTS{{alertname={alert}}}"), alert)
        cluster.call("value", "get", "v")
        wait_until(lambda: cluster.etcd_call(second, "kv/range", {"key": "aw=="}) == 200, "a call of etcd's API")
        self.assertEqual(cluster.etcd_call(second, "kv/range", {"key": ""}), 400)
        for expression in expressions:
            wait_until(lambda: query(port, expression.replace("$job", "test").replace("$__rate_interval", "1m")), expression)
        cluster.kill(second)
        for alert in ("AtomixNoLeader", "AtomixServerDown"):
            wait_until(lambda: query(port, f'ALERTS{{alertname="{alert}"}}'), alert)
        self.assertEqual(query(port, 'ALERTS{alertname="AtomixSeveralClusters"}'), [])
        cluster.members = f"{first}=127.0.0.1:{free_ports(1)[0]}"
        shutil.rmtree(Path(cluster.directory, first))
        cluster.start(first)
        wait_until(lambda: query(port, 'ALERTS{alertname="AtomixSeveralClusters"}'), "a second cluster is noticed")
        for name in cluster.names:
            cluster.kill(name)
        wait_until(lambda: query(port, 'ALERTS{alertname="AtomixAllServersDown"}'), "the outage is noticed")

    def test_the_page_follows_the_cluster(self):
        cluster, browser = SecureCluster(self.addCleanup), Browser()
        self.addCleanup(browser.close)

        def shows(element, text):
            wait_until(lambda: text in browser.script("return document.getElementById(arguments[0]).textContent", element), text)

        browser.open(f"http://127.0.0.1:{cluster.admin['n1']}/")
        shows("summary", "3 of 3")
        shows("verdict", "Healthy. The cluster survives 1 more failure.")
        markup = "<img src=x onerror=alert(1)>" + "long" * 20
        cluster.process("lock", "run", markup, "--", "cat", by="alice")
        cluster.process("election", "run", "scheduler", "--candidate", "host-7")
        for member in ("web-1", "<b>web-2</b>"):
            cluster.process("group", "join", "web", "--member", member, "--", "cat")
        shows("locks", markup + "alice, session")
        shows("elections", "host-7")
        shows("groups", "<b>web-2</b>")
        self.assertEqual(browser.script("return document.querySelectorAll('img, b').length"), 0)
        cluster.kill("n3")
        shows("members", "n3unreachable")
        shows("verdict", "Not healthy. The cluster survives 0 more failures.")
        shows("findings", "Start it, or replace it")
        for width in (1100, 360):
            browser.size(width, 1000)
            self.assertLessEqual(browser.script("return document.documentElement.scrollWidth"), width)
            if folder := os.environ.get("ATOMIX_SCREENSHOTS"):
                browser.screenshot(f"{folder}/page-{width}.png")
        self.assertEqual(browser.complaints(), [])

    def test_the_page_tells_the_truth_in_an_outage(self):
        cluster, browser = SecureCluster(self.addCleanup), Browser()
        self.addCleanup(browser.close)

        def shows(element, text):
            wait_until(lambda: text in browser.text(element), text)

        leader = cluster.leader()
        own, other = (name for name in cluster.names if name != leader)
        browser.open(f"http://127.0.0.1:{cluster.admin[own]}/")
        shows("#verdict", "Healthy.")
        self.assertIn(f"as {own} sees it", browser.text("h1"))

        cluster.kill(leader)
        wait_until(lambda: browser.script("return ['leader', 'unreachable'].every(role => document.querySelector(`[data-role=${role}]`))"),
                   "another leader")
        self.assertEqual(browser.text("[data-role=unreachable] [data-label=lag]"), "–")

        cluster.kill(other)
        shows("#verdict", "Not healthy. No leader answers")

        cluster.kill(own, signal.SIGSTOP)
        shows("#verdict", f"Unknown. No data from {own} (127.0.0.1:{cluster.admin[own]}): its answer is late")
        self.assertIn("The tables are old", browser.text("#summary"))
        cluster.kill(own, signal.SIGCONT)
        shows("#verdict", "Not healthy.")

        cluster.kill(own)
        shows("#verdict", "it does not answer")
        self.assertIn(", ".join(sorted((leader, other))) + ": atomix top --connect", browser.text("#findings"))


if __name__ == "__main__":
    unittest.main()
