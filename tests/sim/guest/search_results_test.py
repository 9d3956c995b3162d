# SPDX-License-Identifier: Apache-2.0
"""A campaign for CI goes on after a failure, groups failures, accepts known ones, and writes its results."""

import json
import os
import signal
import subprocess
import sys
import unittest
from xml.etree import ElementTree

from systems import BAD_ARGUMENTS, HERE, INVALID, PROGRAM, SIM, UNKNOWN, VALID, SystemTest

sys.path[:0] = [str(HERE.parent / "report"), str(HERE.parents[1] / "tools")]
from cluster import wait_until  # noqa: E402
from webdriver import Browser  # noqa: E402

# A third of the runs fail in each of two ways. The lines have a number that varies, and markup.
TWO_BUGS = r"""echo ready; sleep 1.01; echo working; n=$(od -An -N2 -tu2 /dev/urandom | tr -d ' ')
case $((n % 3)) in 0) echo "BUG: shallow $n";; 1) printf 'BUG: <script>deep</script> & \001\377 %s\n' $n;; esac; sleep 1000"""
HEAD = 'time = "100ms"\nfaults = "pause"\n'
RUNS = ("--search", "--seeds", "1..30")


class Results(SystemTest):
    def write_bugs(self, known=None):
        self.write(TWO_BUGS, 'ready = "^ready"\nnever = "^BUG"', HEAD + (f"known = {json.dumps(known)}\n" if known else ""))

    def result(self):
        return json.loads((self.folder / "found.json").read_text())

    def test_it_goes_on_and_groups_by_claim_and_place(self):
        self.write_bugs()
        said = self.play(*RUNS, "--json", "found.json", code=INVALID)
        found = self.result()
        self.assertEqual((found["verdict"], found["runs"], len(found["groups"])), ("invalid", 30, 2))
        self.assertIn("output that must never come: db: BUG: shallow #", [each["title"] for each in found["groups"]])
        for group in found["groups"]:
            self.assertGreater(group["runs"], 2)
            self.assertIn(f"failure in {group['runs']} of 30 runs", said)
            self.assertIn(group["sentence"], self.play("--replay", group["scenario_file"], code=INVALID))

    def test_a_known_failure_is_counted_and_hides_no_other(self):
        self.write_bugs(["shallow"])
        self.play(*RUNS, "--stop-at-first", "--json", "found.json", code=INVALID)
        self.assertIn("deep", self.result()["groups"][-1]["title"])
        self.write_bugs(["shallow", "deep", "fixed long ago"])
        said = self.play("--seeds", "1..30", "--faults", "none", code=VALID)
        self.assertEqual(said.count("known failure in"), 2)
        self.assertIn("no failure matches the known pattern 'fixed long ago'", said)

    def test_a_campaign_of_only_known_failures_is_not_valid(self):
        self.write("echo ready; sleep 0.01; echo BUG; sleep 1000", 'ready = "^ready"\nnever = "^BUG"', HEAD + 'known = ["BUG"]\n')
        self.assertIn("no run has passed", self.play("--seeds", "1..3", code=UNKNOWN))

    def write_lines(self, lines, known):
        """Each run prints the line that the shell's `case` gives it, by a random number and a random word."""
        chance = "n=$(od -An -N2 -tu2 /dev/urandom | tr -d ' '); word=$(echo $n | tr 0-9 g-p)"
        command = f"echo ready; sleep 0.01; {chance}; case $((n % 8)) in {lines} esac; sleep 1000"
        self.write(command, 'ready = "^ready"\nnever = "^BUG"', HEAD + f"known = {json.dumps(known)}\n")

    def groups_of(self, seeds):
        self.play("--seeds", seeds, "--jobs", 2, "--shrink-tries", 0, "--json", "found.json", code=INVALID)
        return {each["title"]: each for each in self.result()["groups"]}

    def test_a_known_pattern_may_have_numbers_or_be_a_whole_title(self):
        title = "output that must never come: db: BUG: f(x+#)"
        self.write_lines("0|1) echo BUG: error 404;; 2|3) echo BUG: error 500;; 4|5) echo 'BUG: f(x+1)';;", ["error 404", title])
        groups = self.groups_of("1..40")
        self.assertEqual({each for each in groups if groups[each]["known"]}, {"error 404", title})
        self.assertIn("error 500", groups["output that must never come: db: BUG: error #"]["sentence"])

    def test_a_pasted_title_accepts_its_group_alone(self):
        title = "output that must never come: db: {}".format
        for line, other in (("BUG in flush", "BUG in flush_index"), ("BUG in flush", "BUG in flush again"), ("BUG | db", "BUG"),
                            ("BUG: a.b", "BUG: a_b"), ("BUG: f(x[", "BUG: f"), ("BUG: *p?", "BUG:")):
            with self.subTest(line=line, other=other):
                self.write_lines(f"0|2|4|6) echo '{line}';; *) echo '{other}';;", [title(line)])
                self.assertEqual({name: each["known"] for name, each in self.groups_of("1..6").items()}, {title(line): True, title(other): False})

    def test_a_pattern_matches_whole_words(self):
        for pattern in ("flush", "f.ush|none", "\nflush\n", "^output.*: BUG flush", " flush"):
            for other in ("BUG flush_index", "BUG reflush"):
                with self.subTest(pattern=pattern, other=other):
                    self.write_lines(f"0|2|4|6) echo 'BUG flush: x';; *) echo '{other}';;", [pattern])
                    groups = self.groups_of("1..6")
                    self.assertTrue(groups.pop(pattern)["known"])
                    self.assertEqual(list(groups), [f"output that must never come: db: {other}"])

    def test_the_summary_shows_the_different_messages_of_a_group(self):
        self.write_lines('0|2|4|6) echo "BUG 404 at 10000$n";; *) echo "BUG 500 at 10000$n";;', [])
        said = self.play("--seeds", "1..6", "--shrink-tries", 0, "--json", "found.json", code=INVALID)
        self.assertRegex(said, r"in 6 of 6 runs: .*\n  \d with db: BUG 404 at #\n  \d with db: BUG 500 at #\n")
        self.assertEqual(sum(self.result()["groups"][0]["messages"].values()), 6)

    def write_store(self, workload, mistake, complaint, known):
        """The store is killed once. After its restart, and some calls, it prints the complaint."""
        (self.folder / "plan.toml").write_text('[[step]]\nat = "1s"\nkill = "db"\nfor = "100ms"\n')
        command = f"[ -f /data/f ] && (sleep 1; echo {complaint} >&2) & sleep 0.01; touch /data/f; exec /usr/bin/python3 -S {HERE}/file_store.py {workload} {mistake}"
        self.write(command, f'calls = "{workload}"\nnever = "^BUG"', f'time = "4s"\nknown = {json.dumps(known)}\n')
        return "--plan", "plan.toml", "--seeds", "1..2", "--json", "found.json"

    def test_a_known_failure_hides_no_wrong_answer_before_it(self):
        said = self.play(*self.write_store("set", "forgets", "BUG", ["BUG"]), "--shrink-tries", 8, code=INVALID)
        [group] = self.result()["groups"]
        self.assertRegex(group["title"], "^linearizability of")
        self.assertNotIn("no failure matches", said)
        self.assertIn(f'"{group["claim"]}" is violated', self.play("--replay", group["scenario_file"], code=INVALID))
        self.assertIn(f"another failure: {group['claim']}", self.play("--plan", "plan.toml", code=INVALID))
        self.play(*self.write_store("set", "forgets", "BUG", [group["title"]]), "--shrink-tries", 0, code=INVALID)
        self.assertEqual([each["claim"] for each in self.result()["groups"]], ["output that must never come"])

    def test_a_history_that_a_known_failure_cuts_short_is_no_violation(self):
        """A bank may answer with old balances, except in its last read. To the checker, a forgetful one does that."""
        for workload, mistake in (("set", ""), ("list-append", ""), ("bank", "forgets")):
            with self.subTest(workload):
                self.assertIn("all have known failures", self.play(*self.write_store(workload, mistake, "BUG", ["BUG"]), code=UNKNOWN))

    def test_a_list_of_known_failures_hides_no_exit_that_a_fault_excuses_by_chance(self):
        (self.folder / "plan.toml").write_text('[[step]]\nat = "100ms"\npause = "db"\nfor = "2s"\n')
        self.write("[ -f /data/f ] && exec sleep 1000; touch /data/f; sleep 2; exit 1", head='time = "3s"\nknown = ["BUG"]\n')
        self.assertIn("also fails without faults", self.play("--plan", "plan.toml", "--seeds", "1..2", "--shrink-tries", 0, code=INVALID))

    def test_known_failures_with_random_words_take_no_room_from_new_ones(self):
        self.write_lines("0) ;; 1) echo BUG: data lost $word;; *) echo BUG: slow client $word;;", ["slow client"])
        groups = self.groups_of("1..60")
        self.assertGreater(groups.pop("slow client")["runs"], 20)
        self.assertTrue(all("data lost" in each for each in groups), groups.keys())

    def test_crashes_in_functions_whose_names_differ_by_a_digit_are_two_groups(self):
        source = "int *p; void v1() { *p = 1; } void v2() { *p = 2; } int main(int n, char **a) { n == 1 ? v1() : v2(); }"
        subprocess.run(["cc", "-x", "c", "-o", "crash", "-"], input=source, text=True, cwd=self.folder, check=True)
        self.write_lines("0|1|2) ./crash;; 3|4|5) ./crash again;;", [])
        self.assertEqual(set(self.groups_of("1..20")), {f"guests do not crash: db: SIGSEGV in v{each}" for each in (1, 2)})

    def test_a_search_with_nothing_to_aim_at_is_not_valid(self):
        self.write("sleep 1000")
        self.assertIn("no place to aim at", self.play("--search", "--seeds", "1..3", code=UNKNOWN))

    def test_junit_has_a_case_for_each_group(self):
        self.write_bugs(["shallow"])
        self.play(*RUNS, "--junit", "new folder/found.xml", code=INVALID)
        suite = ElementTree.parse(self.folder / "new folder/found.xml").find("testsuite")
        self.assertEqual([suite.get(each) for each in ("tests", "failures", "errors", "skipped")], ["3", "1", "0", "1"])
        self.assertIn("<script>deep</script> &", suite.find("testcase[failure]").get("name"))
        self.assertIn("--replay", suite.find("testcase/failure").text)

    def test_the_page_lists_the_groups_and_leads_to_their_runs(self):
        self.write_bugs(["shallow"])
        self.play(*RUNS, "--report", "report", code=INVALID)
        browser = Browser()
        self.addCleanup(browser.close)
        browser.open((self.folder / "report/index.html").as_uri())
        self.assertEqual(browser.text("h1"), "system.toml: invalid")
        self.assertRegex(browser.text("table"), r"<script>deep</script> .* new \d+")
        self.assertRegex(browser.text("table"), r"shallow known \d+")
        self.assertEqual(browser.script("return [document.scripts.length, document.querySelectorAll('svg circle').length]"), [0, 2])
        self.assertTrue(browser.shown("svg polyline"))
        browser.size(400, 800)
        self.assertLessEqual(browser.script("return document.documentElement.scrollWidth"), 400)
        browser.click("a[href$='timeline.html']")
        self.assertIn("output that must never come", browser.text("#selection"))
        self.assertEqual(browser.complaints(), [])

    def test_the_budget_ends_a_campaign(self):
        self.write("sleep 1000")
        self.play("--budget", "200ms", "--json", "found.json")
        self.assertGreaterEqual(self.result()["seconds"], 0.2)

    def end_search(self, ending, after, *flags):
        """Sends the signal when the search has printed this text. Returns its exit code."""
        command = [SIM, "sim", "--system", "system.toml", "--search", "--jobs", "2", "--json", "found.json", *flags]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, start_new_session=True) as search:
            self.assertTrue(any(after in line for line in search.stderr))
            os.killpg(search.pid, ending)
            search.communicate(timeout=60)
        return search.returncode

    def test_an_interrupt_keeps_the_failures(self):
        self.write_bugs()
        for after, flags in (("has failed", ["--budget", "5m"]), ("shrinking", ["--stop-at-first"])):
            self.assertEqual(self.end_search(signal.SIGINT, after, *flags), INVALID)
            self.assertEqual({"BUG" in group["title"] for group in self.result()["groups"]}, {True})

    def test_a_search_that_is_cut_short_does_not_pass(self):
        self.write_bugs(["shallow", "deep"])
        self.assertEqual(self.end_search(signal.SIGTERM, "known failure", "--budget", "5m"), UNKNOWN)
        self.assertEqual(self.result()["verdict"], "unknown")

    def test_an_interrupt_does_not_wait_for_a_run(self):
        self.write(f"{PROGRAM} count", 'cpu_limit = "60s"')
        command = [SIM, "sim", "--system", "system.toml", "--search", "--json", "found.json"]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL) as search:
            wait_until(lambda: (self.folder / "found.json").exists() or None, "the start of the search")
            search.terminate()
            self.assertEqual(search.wait(timeout=30), UNKNOWN)

    def test_a_search_that_is_killed_leaves_its_failures_so_far(self):
        self.write_bugs()
        self.end_search(signal.SIGKILL, " runs, ", "--budget", "5m")
        found = self.result()
        self.assertEqual((found["verdict"], found["problem"], len(found["groups"])), ("invalid", "the search has not ended", 2))

    def test_mistakes_are_refused_before_the_first_run(self):
        self.write_bugs()
        for flags, error in (
            (["--budget", "soon"], "--budget"),
            (["--budget", "0s"], "budget"),
            (["--json", "system.toml/x"], "system.toml"),
            (["--trace"], "is not for campaigns that group"),
            (["--out", "system.toml"], "system.toml"),
            (["--json", "same", "--junit", "same"], "a file each"),
        ):
            with self.subTest(flags):
                self.assertIn(error, self.play("--search", *flags, code=BAD_ARGUMENTS))
        for pattern in ("(", "a) b"):
            self.write_bugs([pattern])
            self.assertIn("known", self.play("--search", code=BAD_ARGUMENTS))


if __name__ == "__main__":
    unittest.main()
