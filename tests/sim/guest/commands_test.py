# SPDX-License-Identifier: Apache-2.0
"""The commands of a role beside its guest: actions, upgrades, setup and check. And the workload log."""

import json
import re
import subprocess
import unittest

from systems import BAD_ARGUMENTS, HERE, INVALID, SIM, SystemTest

IDLE = "sleep 1000"
QUIET = 'time = "5s"\nfaults = "none"\n'


def logged(trace, pattern):
    """Returns the time and the node of each matching line of output."""
    return [(float(at), node) for at, node in re.findall(rf"(?m)^(\S+)s (\w+) +log +{pattern}$", trace)]


class Actions(SystemTest):
    def plan(self, step):
        (self.folder / "plan.toml").write_text(f"[[step]]\n{step}\n")
        return "--plan", "plan.toml"

    def test_they_run_beside_the_guest_and_repeat(self):
        self.write(IDLE, 'count = 2\nactions.greet = "echo hello from $NODE"', QUIET)
        said = self.play("--seeds", "1..5", "--twice")
        self.assertRegex(said, r"actions that succeeded \d\d")
        self.assertNotIn("actions that failed", said)

    def test_a_plan_names_the_action_its_node_and_its_time(self):
        self.write(IDLE, 'count = 2\nactions.greet = "echo hello"\nactions.other = "echo other"')
        trace = self.play("--trace", *self.plan('at = "1250ms"\nactions.greet = "db2"'))
        [(at, node)] = logged(trace, "greet: hello")
        self.assertEqual(node, "db2")
        self.assertAlmostEqual(at, 2.25, delta=0.01)
        self.assertNotIn("other: other", trace)
        self.assertIn("no role of 'db1' has that key", self.play(*self.plan('actions.gret = "db1"'), code=BAD_ARGUMENTS))
        self.assertIn("no role of 'db' has that key", self.play(*self.plan('upgrade = "db"'), code=BAD_ARGUMENTS))
        self.assertIn("one action and its nodes", self.play(*self.plan('actions = "db1"'), code=BAD_ARGUMENTS))

    def test_shrinking_keeps_only_the_action_that_matters(self):
        self.write(IDLE, 'actions.harmless = "true"\nactions.harmful = "rm /data/file"\ndata = "data"\ncheck = "cat /data/file"', QUIET)
        (self.folder / "data").mkdir()
        (self.folder / "data/file").write_text("x")
        self.assertIn("No such file", self.play("--seeds", "1..5", "--shrink", code=INVALID))
        [file] = self.folder.glob("*_seed_*.json")
        self.assertEqual([each["action"] for each in json.loads(file.read_text())["faults"]], ["harmful"])
        self.assertIn('"the check passes" is violated', self.play("--replay", file, code=INVALID))

    def test_one_that_fails_or_hangs_is_reported(self):
        plan = self.plan('actions.a = "db1"\nfor = "12s"')
        self.write(IDLE, 'actions.a = "exit 3"')
        self.assertIn("the action a exits with code 3", self.play(*plan))
        self.write(IDLE, 'actions.a = "sleep 100"')
        self.assertIn("the action a is killed after 10 s", self.play(*self.plan('actions.a = "db1"')))
        self.write(IDLE, 'actions.a = "no-such-program"')
        self.assertRegex(self.play(*plan, code=INVALID), "(?s)its action a exits with code 127.*not found")
        self.write(IDLE, 'actions.a = "echo BAD"\nnever = "^BAD"')
        self.assertRegex(self.play(*plan, code=INVALID), r"(?s)must never come.*its command a:\s+BAD")

    def test_one_that_hangs_does_not_keep_its_node_alive(self):
        self.write("echo up; sleep 4; exit 1", 'actions.a = "sleep 100"\nexit_codes = [1]')
        starts = logged(self.play("--trace", *self.plan('actions.a = "db1"\nfor = "3s"')), "up")
        self.assertLess(starts[1][0], 5.2)

    def test_the_search_keeps_them(self):
        self.write(IDLE, 'actions.a = "true"', 'time = "10s"\n')
        self.assertRegex(self.play("--search", "--seeds", "1..30"), r"actions that succeeded \d\d\d")


class Upgrades(SystemTest):
    def test_nodes_take_the_second_command_one_after_another_and_keep_their_data(self):
        self.write(f"echo old > /data/f; {IDLE}", f'count = 3\nupgrade = "echo new after $(cat /data/f); {IDLE}"', QUIET)
        upgraded = logged(self.play("--trace"), "new after old")
        self.assertCountEqual([node for _, node in upgraded], ["db1", "db2", "db3"])
        self.assertTrue(all(later - earlier > 0.1 for (earlier, _), (later, _) in zip(upgraded, upgraded[1:])), upgraded)

    def test_a_version_that_cannot_start_is_found(self):
        self.write(f"echo ready; {IDLE}", 'ready = "^ready"\nupgrade = "echo unknown format; exit 1"', QUIET)
        self.assertRegex(self.play("--seeds", "1..3", code=INVALID), "(?s)guests recover.*unknown format")


class SetupAndCheck(SystemTest):
    def test_the_setup_runs_on_one_node_until_it_succeeds_and_then_the_faults_begin(self):
        setup = "echo try; test -e /data/tried || { touch /data/tried; exit 1; }; sleep 2; echo done"
        self.write(f"sleep $INDEX; echo ready; {IDLE}", f'count = 2\nready = "^ready"\nsetup = "{setup}"')
        trace = self.play("--trace")
        self.assertEqual([node for _, node in logged(trace, "setup: try")], ["db1", "db1"])
        self.assertRegex(trace, "(?s)db2 +log +ready.*setup: try.*setup: done.*the guests are ready")

    def test_a_setup_that_never_succeeds_shows_its_output(self):
        self.write(IDLE, 'setup = "echo refused; false"')
        self.assertRegex(self.play(code=INVALID), "(?s)setup has not succeeded within 60 s.*exits with code 1.*refused")
        self.write("test -e /data/f || { touch /data/f; echo ready; }", 'ready = "^ready"\nsetup = "true"')
        self.assertIn("only while the node's command runs", self.play(code=INVALID))

    def test_the_check_runs_on_each_node_after_the_faults(self):
        self.write(f"echo ready; {IDLE}", 'count = 3\nready = "^ready"\ncheck = "echo checked"', 'time = "5s"\n')
        checks = logged(self.play("--trace"), "check: checked")
        self.assertCountEqual([node for _, node in checks], ["db1", "db2", "db3"])
        self.assertGreaterEqual(min(checks)[0], 6)

    def test_a_check_fails_the_run_if_it_fails_or_hangs(self):
        self.write(IDLE, 'count = 2\ncheck = "echo it is $NODE; test $INDEX = 1"')
        self.assertRegex(self.play(code=INVALID), "(?s)db2: its check exits with code 1.*it is db2")
        self.write(IDLE, 'check = "echo waiting; sleep 100"')
        self.assertRegex(self.play(code=INVALID), "(?s)has not ended within 25 s.*waiting")

    def test_nobody_waits_for_a_lost_node(self):
        client = f'[role.client]\ncommand = "python3 {HERE}/log_store.py none"\nshow = ["{HERE}"]\nready = "^ready"\ncalls = "log"\nfaults = false'
        self.write(IDLE, f'count = 3\ndisk_damage = true\ncheck = "true"\n{client}', 'time = "3s"\nfaults = "lost-disk"\n')
        self.assertIn("lost-disk", self.play("--seeds", "1..4"))


class LogWorkload(SystemTest):
    def write_store(self, bug):
        self.write(f"exec python3 {HERE}/log_store.py {bug}", 'ready = "^ready"\ncalls = "log"', 'time = "4s"\ndisk = "posix"\n')

    def test_a_correct_log_passes(self):
        self.write_store("none")
        self.play("--seeds", "1..20", "--jobs", 2)

    def test_last_reads_may_take_long_while_they_advance(self):
        self.write(f"exec python3 {HERE}/log_store.py slow", 'ready = "^ready"\ncalls = "log"\nkeys = 1', 'time = "60s"\nfaults = "none"\n')
        self.assertGreater(int(re.search(r"(\d+) simulated seconds", self.play())[1]), 100)

    def test_its_bugs_are_found_and_the_checker_agrees(self):
        for bug, anomaly in (("unsynced", "lost-record|conflicting-records"), ("skips", "skipped-record")):
            with self.subTest(bug):
                self.write_store(bug)
                self.assertRegex(self.play("--seeds", "1..20", "--report", bug, code=INVALID), anomaly)
                [history] = (self.folder / bug).glob("**/history.edn")
                checked = subprocess.run([SIM, "check", history], capture_output=True, text=True, timeout=60)
                self.assertEqual(checked.returncode, INVALID, checked.stderr)
                self.assertRegex(checked.stdout, anomaly)


if __name__ == "__main__":
    unittest.main()
