# SPDX-License-Identifier: Apache-2.0
"""The servers of examples/systems and our own pass as guests, and their controls fail.

With GUEST_FULL, PostgreSQL's weaker levels run too, each system gets more seeds, each control is shrunk,
and the tutorial and the demo are played.
"""

import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from systems import HERE, INVALID, SIM, VALID, SystemTest

ROOT = HERE.parents[2]
EXAMPLES = ROOT / "examples/systems"
OWN = Path(os.environ["GUEST_OWN_SERVER"])
TUTORIAL = ROOT / "docs/learn/any_system.md"
IS_FULL = "GUEST_FULL" in os.environ
LOSS = "appends survive|consistency of|linearizability of|guests recover|must never come"
# The system, its control, and what that must show.
SYSTEMS = (
    (OWN / "system.toml", OWN / "control.toml", LOSS),
    ("etcd/etcd.toml", "etcd/etcd_control.toml", "linearizability of"),
    ("redis/single.toml", "redis/sentinel.toml", "acknowledged appends survive"),
    ("postgres/serializable.toml", "postgres/serializable_control.toml", LOSS),
)
WEAKER_LEVELS = (
    ("postgres/repeatable_read.toml", "postgres/repeatable_read_control.toml", "G2-item"),
    ("postgres/read_committed.toml", "postgres/read_committed_control.toml", "G-single|lost-update"),
)
if IS_FULL:
    SYSTEMS += WEAKER_LEVELS


class Servers(SystemTest):
    def test_our_server_passes_under_faults_that_have_an_effect(self):
        said = self.play("--seeds", "2..4", "--time", "6s", system=OWN / "system.toml")
        self.assertRegex(said, r"(?m)^valid\n3 runs, .*\(\d{3,} acknowledged")
        self.assertNotIn("not modelled", said)
        for kinds in ("kill|stop", "blackout|power-cut", "halves|isolated-leader|one-way", "fail-write|slow-disk"):
            self.assertRegex(said, rf"(?m)^  faults:.* ({kinds}) \d")

    def test_each_passes_and_repeats(self):
        for system, _, _ in SYSTEMS[0 if IS_FULL else 1:]:  # the test above plays ours
            with self.subTest(system):
                said = self.play("--seed", 1, "--twice", system=EXAMPLES / system)
                if IS_FULL:
                    said += self.play("--seeds", "2..40", "--jobs", 2, system=EXAMPLES / system)
                self.assertRegex(said, r"\(\d\d+ acknowledged")
                self.assertNotIn("not modelled", said)

    def test_each_control_is_found(self):
        for _, control, finding in SYSTEMS:
            with self.subTest(control):
                said = self.play("--seeds", "1..50", *["--shrink"] * IS_FULL, code=INVALID, system=EXAMPLES / control)
                self.assertRegex(said, finding)
                self.assertEqual("shrunk to" in said, IS_FULL)

    def test_the_logs_pass_without_compactions_and_power_cuts(self):
        for name, old, new in (("etcd/watch.toml", "actions.compact", "#"), ("nats/jetstream.toml", "[role.db]", 'faults = "none"\n[role.db]')):
            with self.subTest(name):
                shutil.copytree((EXAMPLES / name).parent, self.folder, dirs_exist_ok=True)
                (self.folder / "system.toml").write_text((EXAMPLES / name).read_text().replace(old, new))
                self.assertRegex(self.play(*["--twice"] * (IS_FULL or "nats" in name)), r"\(\d\d+ acknowledged")

    def test_nats_loses_records(self):
        self.assertIn("consistency of log", self.play("--seeds", "1..50", code=INVALID, system=EXAMPLES / "nats/jetstream.toml"))

    def test_a_watch_skips_a_deletion_unless_etcd_has_the_fix(self):
        version = re.search(r"(\d+)\.(\d+)\.(\d+)", subprocess.run(["etcd", "--version"], capture_output=True, text=True, check=True).stdout)
        has_bug = tuple(map(int, version.groups())) < (3, 5, 16)
        said = self.play("--seeds", "1..20", code=INVALID if has_bug else VALID, system=EXAMPLES / "etcd/watch.toml")
        self.assertEqual("skipped-record" in said or "lost-record" in said, has_bug)

    def test_the_tutorial_shows_the_example(self):
        shown = re.findall(r"(?ms)^```(?:toml|python|text)\n(.*?)^```$", TUTORIAL.read_text(encoding="utf-8"))
        paths = [each for each in (EXAMPLES / "redis").iterdir() if each.is_file() and each.name != "hunt.toml"]
        files = [re.sub("^# SPDX.*\n", "", each.read_text(encoding="utf-8")) for each in paths]
        self.assertCountEqual(shown, files)

    @unittest.skipUnless(IS_FULL, "it shrinks for minutes")
    def test_the_tutorial_and_the_demo_work(self):
        subprocess.run([ROOT / "tools/demo", "any-system", "--binary", SIM], check=True, timeout=900)
        page = self.folder / "page.md"
        blocks = re.findall(r"(?ms)^```console\n.*?^```\n", TUTORIAL.read_text(encoding="utf-8"))
        page.write_text(f"```console\n$ cp {EXAMPLES}/redis/*.* .\n```\n" + "".join(blocks), encoding="utf-8")
        subprocess.run([sys.executable, "-B", ROOT / "tests/docs/run_readme.py", page, Path(SIM).with_name("atomix")], check=True, timeout=900)
        shutil.copy(EXAMPLES / "redis/client.py", self.folder)
        (self.folder / "system.toml").write_text((EXAMPLES / "redis/single.toml").read_text().replace("always", "no"))
        self.assertRegex(self.play("--search", "--budget", "20s", code=INVALID), "appends survive|consistency of")


if __name__ == "__main__":
    unittest.main()
