# SPDX-License-Identifier: Apache-2.0
"""`atomix sim --report` as a user meets it: what is written, what is said, and what `atomix check` thinks of it."""

import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import unittest

SIM = os.environ.get("ATOMIX_SIM", "atomix-sim")
FILES = {"history.edn", "results.edn", "trace", "timeline.html", "plan"}
BUG = ("--bug", "retry-applied-twice", "--time", "20s")


class SimTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-sim-")))
        self.reports = self.folder / "reports"

    def atomix(self, *arguments, code):
        done = subprocess.run([SIM, *map(str, arguments)], capture_output=True, text=True, timeout=600, cwd=self.folder)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def sim(self, *arguments, code):
        return self.atomix("sim", *arguments, "--report", self.reports, code=code)

    def runs(self):
        return sorted(p.name for p in (self.reports / "atomix-sim").iterdir() if not p.is_symlink())


class Reports(SimTest):
    def failing_seed(self):
        done = self.sim("--seeds", "1..200", *BUG, "--stop-at-first", code=1)
        self.assertIn("report", done.stdout)
        return self.runs()[0].removeprefix("seed-")

    def test_a_valid_run(self):
        done = self.sim("--seed", 3, "--focus", "none", "--time", "20s", code=0)
        page = self.reports / "atomix-sim" / "seed-3" / "timeline.html"
        self.assertIn(str(page), done.stdout)
        self.assertEqual({p.name for p in page.parent.iterdir()}, FILES)
        self.assertEqual((self.reports / "latest").resolve(), page.parent.resolve())
        self.assertTrue((page.parent / "results.edn").read_text().startswith("{:valid? true"))
        checked = self.atomix("check", page.parent / "history.edn", "--ignore", "no-model", code=0)
        for model in ("counter", "lock", "election", "map", "cas-register", "machine:set"):
            self.assertIn(f"{model}: valid", checked.stdout)

    def test_a_chosen_focus_is_part_of_the_command_that_repeats_the_run(self):
        said = self.atomix("sim", "--seed", 1, "--time", "2s", "--focus", "members", code=0).stdout
        self.assertRegex(said, r"focus +members\n")
        self.assertIn("atomix sim --seed 1 --time 2s --focus members", said)
        self.assertIn("one-type", self.atomix("sim", "--focus", "weather", code=254).stderr)

    def test_a_campaign_counts_the_runs_of_each_conditional_check(self):
        said = self.atomix("sim", "--seeds", "1..2", "--time", "1s", "--nodes", 3, "--clients", 2, "--faults", "none", code=0).stdout
        self.assertRegex(said, r"checked runs event-order 2, .*; never: .*changed-state")

    def test_faults_that_never_happen_are_named_and_make_the_verdict_unknown(self):
        for seeds in (("--seed", 1), ("--seeds", "1..2")):
            said = self.atomix("sim", *seeds, "--time", "4s", "--nodes", 1, "--clients", 1, "--faults", "lost-file", code=2).stdout
            self.assertIn("these faults never happened: lost-file.", said)
            self.assertRegex(said, r"unknown: no fault had any effect\n  remedy ")

    def test_lost_files_bring_no_other_damage(self):
        said = self.atomix("sim", "--seeds", "1..4", "--time", "6s", "--nodes", 3, "--clients", 1, "--faults", "lost-file", code=0).stdout
        self.assertRegex(said, r"faults +\d+ lost-file \(\d+ mattered\)\n")

    def test_a_crash_names_its_seed(self):
        endless = [SIM, "sim", "--seed", "7", "--time", "240m", "--trace"]
        with subprocess.Popen(endless, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as run:
            run.stdout.readline()
            run.send_signal(signal.SIGSEGV)
            said = run.communicate(timeout=600)[1]
        self.assertEqual(said, "The simulator was running seed 7\n")
        self.assertEqual(run.returncode, -signal.SIGSEGV)

    def test_recording_does_not_change_the_run(self):
        with_report = self.sim("--seed", 7, "--time", "5s", code=0).stdout
        without = self.atomix("sim", "--seed", 7, "--time", "5s", code=0).stdout
        hash_of = lambda text: [line for line in text.splitlines() if "trace hash" in line]
        self.assertEqual(hash_of(with_report), hash_of(without))

    def test_shrink_adds_the_small_run_and_replay_reports_too(self):
        seed = self.failing_seed()
        self.sim("--seed", seed, *BUG, "--shrink", "--shrink-tries", 30, code=1)
        self.assertEqual(self.runs(), [f"seed-{seed}", f"seed-{seed}-small"])
        page = (self.reports / "atomix-sim" / f"seed-{seed}" / "timeline.html").read_text()
        self.assertIn(f"../seed-{seed}-small/timeline.html", page)
        small = self.reports / "latest" / "repro.json"
        self.assertIn(f"seed-{seed}-small", str(small.resolve()))
        self.reports = self.folder / "again"
        done = self.sim("--replay", small.resolve(), code=1)
        self.assertIn("again", done.stdout)

    def test_a_campaign_reports_the_first_few_failures(self):
        done = self.sim("--seeds", "1..12", *BUG, "--reports-max", 1, code=1)
        self.assertEqual(len(self.runs()), 1)
        self.assertEqual(done.stdout.count("timeline.html"), 1)
        self.assertRegex(done.stdout, r"of the first 1 of \d+ failures")

    def test_a_campaign_that_stopped_at_a_failure_begins_with_it_again(self):
        campaign = ("sim", "--seeds", "1..100", *BUG, "--progress", "place", "--stop-at-first")
        first, second = (self.atomix(*campaign, code=1).stdout for _ in range(2))
        seed = re.search(r"seed (\d+): VIOLATION", first)[1]
        self.assertTrue(second.startswith(f"seed {seed}: VIOLATION"), second)

    def test_a_campaign_that_continues_names_the_seeds_that_failed_before(self):
        campaign = ("sim", "--seeds", "1..10", *BUG, "--progress", "place")
        first, second = (self.atomix(*campaign, code=1).stdout for _ in range(2))
        seed = re.search(r"seed (\d+): VIOLATION", first)[1]
        self.assertRegex(second, rf"failed seeds {seed}\b")

    def test_a_campaign_names_the_seeds_that_show_nothing(self):
        settings = ("--faults", "clients-cut", "--time", "10s", "--nodes", 1, "--clients", 1)
        said = self.atomix("sim", "--seeds", "1..30", *settings, code=2).stdout
        seed = re.search(r"too few successful calls.*\n +seeds (\d+)", said)[1]
        self.assertIn("unknown: no call succeeded", self.atomix("sim", "--seed", seed, *settings, code=2).stdout)

    def test_the_default_campaign_fails_if_many_runs_or_a_check_show_nothing(self):
        campaign = ("sim", "--seeds", "1..1", "--time", "20s", "--progress", "place")
        self.atomix(*campaign, code=0)
        settings, sums, rest = (self.folder / "place").read_text().split("\n", 2)
        # One run does not apply each check, so the file says that all have applied.
        (self.folder / "place").write_text("\n".join([settings, json.dumps(json.loads(sums) | {"runs": 1000}), rest]))
        idle = re.search(r"these checks applied in no run: (.*)", self.atomix(*campaign, code=2).stdout)[1].split(", ")
        sums = json.loads(sums)
        sums["tables"]["checked_runs"] |= dict.fromkeys(idle, 1)
        for inconclusive, code in ((10, 0), (50, 2)):
            counted = sums | {"runs": 1000, "inconclusive": inconclusive, "inconclusive_seeds": [7]}
            (self.folder / "place").write_text("\n".join([settings, json.dumps(counted), rest]))
            said = self.atomix(*campaign, code=code).stdout
            self.assertIn("seeds 7 and more", said)
            self.assertEqual("runs are inconclusive, and at most 35 may be" in said, code == 2)

    def test_a_shrink_that_is_interrupted_writes_what_it_has(self):
        found = self.atomix("sim", "--seeds", "1..100", *BUG, "--stop-at-first", code=1).stdout
        seed = re.search(r"seed (\d+): VIOLATION", found)[1]
        command = [SIM, "sim", "--seed", seed, *BUG, "--shrink"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, cwd=self.folder) as run:
            self.assertIn("VIOLATION", run.stdout.readline())  # it is flushed when shrinking begins
            run.send_signal(signal.SIGINT)
            said = run.stdout.read()
        self.assertEqual(run.returncode, 1)
        self.assertIn(f"continue with atomix sim --replay ./seed_{seed}.json --shrink", said)
        self.atomix("sim", "--replay", f"seed_{seed}.json", code=1)

    def test_a_flag_without_effect_is_refused(self):
        for flags, error in ((("--replay", "any.json", "--nodes", 3), "--nodes has no effect with --replay"),
                             (("--seeds", "1..2", "--trace"), "--trace has no effect with --seeds"),
                             (("--progress", "place"), "--progress has no effect without --seeds")):
            self.assertIn(error, self.atomix("sim", *flags, code=254).stderr)

    def test_a_campaign_of_the_cluster_groups_its_failures(self):
        said = self.atomix("sim", "--seeds", "1..6", *BUG, "--json", "groups.json", "--shrink-tries", 5, code=1).stdout
        result = json.loads((self.folder / "groups.json").read_text())
        self.assertEqual(result["verdict"], "invalid")
        self.atomix("sim", "--replay", result["groups"][0]["scenario_file"], code=1)
        self.assertRegex(said, r"6 runs, \d+ simulated seconds: [1-9]\d* calls")

    def test_a_campaign_that_continues_shows_and_shrinks_its_first_failure(self):
        campaign = ("sim", "--seeds", "1..6", *BUG, "--progress", "place")
        first = re.search(r"seed (\d+): VIOLATION", self.atomix(*campaign, code=1).stdout)
        said = self.atomix(*campaign, "--shrink", "--shrink-tries", 2, code=1).stdout
        self.assertIn(first[0], said)
        self.assertIn(f"seed_{first[1]}.json", said)
        self.assertIn("cannot write absent/place: No such", self.atomix(*campaign[:-1], "absent/place", code=254).stderr)

    def test_a_damaged_progress_file_is_called_damaged(self):
        (self.folder / "place").write_text("x")
        done = self.atomix("sim", "--seeds", "1..1", "--time", "5s", "--progress", "place", code=0)
        self.assertIn("place is damaged. Starting from the beginning", done.stderr)
        self.assertEqual((self.folder / "place.old").read_text(), "x")

    def test_an_edited_plan_does_not_get_the_verdict_of_the_old_one(self):
        campaign = ("sim", "--seeds", "1..2", "--plan", "plan.toml", "--progress", "place")
        for seconds, code in ((1, 0), (6, 2)):
            (self.folder / "plan.toml").write_text(f'time = "6s"\n[[step]]\nat = "0s"\nkill = "servers"\nfor = "{seconds}s"\n')
            self.atomix(*campaign, code=code)

    def test_a_campaign_with_other_options_has_the_same_limit(self):
        campaign = ("sim", "--seeds", "1..1", "--time", "5s", "--faults", "none", "--progress", "place")
        self.atomix(*campaign, code=0)
        settings, sums, rest = (self.folder / "place").read_text().split("\n", 2)
        for inconclusive, code in ((8, 0), (9, 2)):
            counted = json.loads(sums) | {"runs": 100, "inconclusive": inconclusive}
            (self.folder / "place").write_text("\n".join([settings, json.dumps(counted), rest]))
            self.atomix(*campaign, code=code)

    def test_a_range_may_end_with_the_largest_seed(self):
        said = self.atomix("sim", "--seeds", f"{2**64 - 2}..{2**64 - 1}", "--time", "1s", "--faults", "none", code=0)
        self.assertIn("2 seeds, 0 with", said.stdout)
        self.assertIn("valid even if no call succeeds", said.stderr)

    def test_the_command_that_repeats_a_run_gives_its_verdict(self):
        said = self.atomix("sim", "--seed", 1, "--time", "5s", "--until", 10, code=2).stdout
        self.atomix(*re.search(r"repeat with  atomix (.*)", said)[1].split(), code=2)

    def test_the_report_of_a_run_that_was_cut_short_is_not_valid(self):
        self.sim("--seed", 1, "--time", "5s", "--until", 500, code=2)
        self.assertIn(":valid? :unknown", (self.reports / "atomix-sim/seed-1/results.edn").read_text())

    def test_exchanges_cannot_be_interrupted_in_a_cluster_of_one(self):
        (self.folder / "plan.toml").write_text('[[step]]\nat = "1s"\nrandom = "interrupted-exchange"\n')
        self.assertIn("hits nobody", self.atomix("sim", "--plan", "plan.toml", "--nodes", 1, code=254).stderr)

    def test_what_is_in_the_way_is_told_before_anything_runs(self):
        self.reports.write_text("a file")
        done = self.sim("--seed", 1, "--time", "5s", code=254)
        self.assertEqual(done.stdout, "")
        self.assertIn(str(self.reports), done.stderr)

    def test_check_wants_a_model_if_the_history_names_none(self):
        history = self.folder / "h.edn"
        history.write_text("{:process 0, :type :invoke, :f :read, :value nil}")
        self.assertIn("--model", self.atomix("check", history, code=254).stderr)


class LongCampaigns(SimTest):
    def test_a_bug_is_as_invalid_to_check_as_to_sim(self):
        self.sim("--seeds", "1..80", *BUG, "--reports-max", 32, code=1)
        explained = 0
        for run in self.runs():
            place = self.reports / "atomix-sim" / run
            self.assertTrue((place / "results.edn").read_text().startswith("{:valid? false"))
            history = (place / "history.edn").read_text()
            self.assertIn(":process :nemesis", history)
            page = (place / "timeline.html").read_text()
            self.assertIn(f"atomix sim --seed {run.removeprefix('seed-')} --time 20s --bug retry-applied-twice", page)
            checked = subprocess.run([SIM, "check", place / "history.edn"], capture_output=True, text=True, timeout=600)
            explained += checked.returncode == 1 and "<- impossible" in checked.stdout
        # Some of what the simulator finds, such as a refusal without reason, is in no history.
        self.assertGreater(explained, 2)

    def test_a_campaign_that_was_interrupted_goes_on_where_it_was(self):
        campaign = ("sim", "--seeds", "1..20", *BUG, "--progress", "place")
        with subprocess.Popen([SIM, *campaign], stdout=subprocess.PIPE, text=True, cwd=self.folder) as run:
            self.assertIn("VIOLATION", run.stdout.readline())
            run.send_signal(signal.SIGINT)
            said = run.communicate(timeout=600)[0]
        self.assertRegex(said, r"interrupted after \d+ of 20 seeds; the same command continues here")
        sums = lambda text: [line for line in text.splitlines() if re.match("  (clients|focus|faults|probes) ", line)]
        whole = self.atomix(*campaign[:-2], code=1).stdout
        self.assertEqual(sums(self.atomix(*campaign, code=1).stdout), sums(whole))


if __name__ == "__main__":
    unittest.main()
