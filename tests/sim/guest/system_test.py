# SPDX-License-Identifier: Apache-2.0
"""`atomix sim --system` as a user meets it: workloads, verdicts, mistakes, and aids for debugging."""

import json
import re
import shlex
import subprocess
import unittest

from systems import BAD_ARGUMENTS, HERE, INVALID, PROGRAM, SIM, UNKNOWN, SystemTest

STORE = f"/usr/bin/python3 -S {HERE}/file_store.py"
CRASHES = 'time = "4s"\nfaults = "kill,power-cut,struck"\n'


class System(SystemTest):
    def test_a_failure_is_shrunk_replayed_and_reported(self):
        (self.folder / "run.sh").write_text(f"exec {STORE} register forgets\n")
        self.write("sh run.sh", 'calls = "register"', CRASHES)
        said = self.play("--seeds", "1..20", "--jobs", 2, "--shrink", "--shrink-tries", 60, "--report", "store", code=INVALID)
        self.assertRegex(said, r"shrunk to:\nseed \d+, \S+, 1 node, 1 fault, \d+ calls?\n")
        for command in re.findall(r"(?m)^  atomix (sim .*)", said):
            self.assertEqual(subprocess.run([SIM, *shlex.split(command)], cwd=self.folder, capture_output=True).returncode, INVALID, command)
        self.assertEqual(subprocess.run([SIM, "check", "store/latest/history.edn"], cwd=self.folder, capture_output=True).returncode, INVALID)
        scenario = next(self.folder.glob("db_seed_*.json"))
        self.assertNotIn("has changed", self.play("--replay", scenario, code=INVALID))
        (self.folder / "run.sh").write_text(f"exec {STORE} register\n")
        self.assertIn("this file has changed: run.sh", self.play("--replay", scenario))

    def test_a_scenario_file_is_shrunk_further_or_refused_but_never_passed_over(self):
        self.write("[ -f /data/f ] && echo again; touch /data/f; sync; exec sleep 1000", 'never = "again"', 'time = "5s"\n')
        (self.folder / "plan.toml").write_text('[[step]]\npause = "db"\nfor = "100ms"\n[[step]]\nat = "4s"\nkill = "db"\n')
        self.play("--plan", "plan.toml", "--shrink", "--shrink-tries", 1, code=INVALID)
        scenario = next(self.folder.glob("db_seed_*.json"))
        self.assertEqual(scenario.read_text().count('"kind"'), 2)
        self.play("--replay", scenario, "--shrink", "--shrink-tries", 60, "--out", "less", code=INVALID)
        self.assertEqual(next((self.folder / "less").glob("*.json")).read_text().count('"kind"'), 1)
        scenario.write_text(scenario.read_text().replace('"kill"', '"kiled"'))
        self.assertIn('"kiled"', self.play("--replay", scenario, code=254))

    def test_one_seed_gets_reports_of_the_shrunk_run_and_of_the_whole_one(self):
        self.write("[ -f /data/f ] && echo again; touch /data/f; sync; exec sleep 1000", 'never = "again"', 'time = "5s"\n')
        (self.folder / "plan.toml").write_text('[[step]]\npause = "db"\nfor = "100ms"\nevery = "300ms"\ntimes = 3\n'
                                               '[[step]]\nat = "4s"\nkill = "db"\n')
        said = self.play("--plan", "plan.toml", "--shrink", "--shrink-tries", 60, "--report", "store", code=INVALID)
        small = (self.folder / "store/latest").resolve()
        whole = small.with_name(small.name.removesuffix("-small"))
        self.assertIn(f"{small.name}/timeline.html", said)
        self.assertEqual([(each / "plan").read_text().count("s for ") for each in (whole, small)], [4, 1])
        self.assertIn(f"../{small.name}/timeline.html", (whole / "timeline.html").read_text().replace("\\/", "/"))

    def test_a_guest_that_fails_is_shown_with_its_output(self):
        calls = 'calls = "register"'
        for command, more, expected in (
                ("no-such-program", "", r"guests start(.|\n)*no-such-program: not found"),
                ("echo waiting; sleep 1000", 'ready = "^ready"', r"within 60 s(.|\n)*clock_nanosleep(.|\n)*waiting"),
                ("echo broken; exit 3", "strict = false", r"recover(.|\n)*exits with code 3(.|\n)*broken"),
                ("echo BUG 7; sleep 1000", 'never = "BUG [0-9]"', r"must never come(.|\n)*BUG 7"),
                ("read call; echo {nonsense; sleep 1000", calls, r"answer their calls(.|\n)*{nonsense to {.f.: "),
                ("""while read call; do echo '{"type": "ok", "value": "7"}'; done""", calls, r'"value" must be'),
                ("""while read call; do echo '{"type": "fail"}'; done""", calls, "guests recover"),
                ("sleep 1000", calls + "\nstrict = false", r"guests recover(.|\n)*has not answered"),
                (f"{PROGRAM} abort; sleep 1000", "", r"do not crash(.|\n)*SIGABRT(.|\n)*misbehave"),
                (f"{PROGRAM} deadlock", calls, r"do not deadlock(.|\n)*lock_twice(.|\n)*thread 4")):
            with self.subTest(command):
                self.write(command, more)
                self.assertRegex(self.play(code=INVALID), expected)

    def test_the_crash_of_a_client_fails_a_strict_role(self):
        command = f"{PROGRAM} abort; exec {STORE} register"
        role = 'calls = "register"\nfaults = false\n'
        self.write(command, role + "strict = false", 'time = "4s"\nfaults = "none"\n')
        self.play()
        self.write(command, role, 'time = "4s"\nfaults = "none"\n')
        self.assertRegex(self.play(code=INVALID), r"do not crash(.|\n)*SIGABRT")

    def test_a_thread_that_spins_makes_the_run_unknown(self):
        for loop in ("spin", "count"):
            self.write(f"{PROGRAM} {loop}", 'cpu_limit = "300ms"')
            self.assertRegex(self.play(code=UNKNOWN), rf"without a system call(.|\n)*{loop}_for_ever")

    def test_a_thread_that_spins_for_another_one_lets_it_run_and_the_run_repeats(self):
        self.write(f"{PROGRAM} busy-wait; sleep 1000", 'ready = "has run"')
        self.play("--seeds", "1..5", "--twice")

    def test_many_short_busy_waits_let_time_pass(self):
        self.write(f"{PROGRAM} busy-waits; sleep 1000", 'ready = "has run"', 'faults = "none"\n')
        self.assertRegex(self.play("--seed", "1"), r"busy waits [1-9]\d\d,")

    def test_a_run_in_which_no_write_succeeds_is_unknown(self):
        self.write("""while read call; do case $call in *read*) echo '{"type": "ok"}';; *) exit 1;; esac; done""", 'calls = "register"\nstrict = false', 'time = "5s"\nfaults = "none"\n')
        self.assertRegex(self.play(code=UNKNOWN), r"exits with code 1 by itself(.|\n)*no call that writes has succeeded")

    def test_calls_that_are_not_modelled_are_counted_and_traced(self):
        self.write(f"{PROGRAM} io-uring; cat /absent; sleep 1000")
        said = self.play("--trace-calls")
        self.assertIn("not modelled, and have failed: io_uring_setup 1", said)
        self.assertIn('openat(-100, "/absent", 0, 0) = -1 ENOENT', said)
        self.assertIn(re.search("trace hash.*", said)[0], self.play())

    def test_assertions_of_an_sdk_are_claims(self):
        def assertion(kind, condition):
            fields = {"hit": True, "must_hit": True, "assert_type": kind, "message": "it holds", "condition": condition}
            self.write(f"echo '{json.dumps({'antithesis_assert': fields})}' > $ANTITHESIS_SDK_LOCAL_OUTPUT; sleep 1000")

        assertion("always", True)
        self.assertRegex(self.play("--seeds", "1..2"), "passed +2 +0  it holds")
        assertion("always", False)
        self.assertIn('"it holds" is violated', self.play(code=INVALID))
        assertion("sometimes", False)
        self.assertIn("it holds", self.play("--seeds", "1..2", code=UNKNOWN))

    def test_a_plan_aims_at_a_tag_and_a_stop_ends_in_a_kill(self):
        self.write("trap 'echo asked' TERM; [ $INDEX = 2 ] && echo leads; while :; do sleep 1; done", 'count = 3\ntags.primary = {on = "leads"}', 'time = "14s"\n')
        (self.folder / "plan.toml").write_text('[[step]]\nat = "1s"\nstop = "primary"\nfor = "12s"\n')
        events = re.findall(r"(?m)^(\d+)\S+ (db\d) +log +(asked|is ended by SIGKILL)", self.play("--plan", "plan.toml", "--trace"))
        self.assertEqual(events[:2], [("2", "db2", "asked"), ("12", "db2", "is ended by SIGKILL")])

    def test_gdb_opens_a_core_file(self):
        self.write(f"exec {PROGRAM} count-in-mapping", 'prepare = "printf 0 > /data/count"')
        command = shlex.split(re.search(r"warning: (gdb .*) #", self.play("--cores-at", "1s"))[1])
        self.assertEqual((self.folder / command[-1]).stat().st_mode & 0o777, 0o600)
        self.assertIn("misbehave", subprocess.check_output([*command, "-nx", "-batch", "-ex", "bt"], cwd=self.folder, text=True, stderr=subprocess.STDOUT))

    def test_a_mistake_in_the_file_names_its_line(self):
        for line, expected in (("redy = 'x'", "there is no key 'redy'"), ("ready = '('", "no regular expression"), ("count = '2'", "a whole number"),
                               ("calls = 'map'", "no workload 'map'"), ("data = 'absent'", "cannot find 'absent'"), ("timeout = 3", "a duration"),
                               ("isolation = 'serializable'", "has no calls"), ("ready = ", "")):
            self.write("true", line)
            self.assertRegex(self.play(code=BAD_ARGUMENTS), f"system.toml, line 6: .*{expected}")
        self.write("true", head='faults = "meteor"\n')
        self.assertRegex(self.play(code=BAD_ARGUMENTS), "line 1: .*meteor")
        self.write("true", 'prepare = "echo no luck; false"')
        self.assertRegex(self.play(code=BAD_ARGUMENTS), r"cannot be prepared(.|\n)*no luck")


if __name__ == "__main__":
    unittest.main()
