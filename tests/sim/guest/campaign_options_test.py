# SPDX-License-Identifier: Apache-2.0
"""The options of a campaign work for a system file, and in the program that has no cluster."""

import json
import os
import re
import signal
import subprocess
import unittest
from pathlib import Path

from systems import BAD_ARGUMENTS, INVALID, SIM, UNKNOWN, VALID, SystemTest

SIMULATOR = Path(SIM).with_name("atomix-simulator")
SQLITE = Path(__file__).resolve().parents[3] / "examples/systems/sqlite_wal.toml"
SHORT = 'time = "300ms"\nfaults = "none"\n'


def has_children(pid):
    try:
        return bool(Path(f"/proc/{pid}/task/{pid}/children").read_text())
    except OSError:
        return False


class Options(SystemTest):
    def simulator(self, *arguments, code):
        done = subprocess.run([SIMULATOR, *map(str, arguments)], cwd=self.folder, capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_a_campaign_continues_unless_its_programs_have_changed(self):
        script = self.folder / "node.sh"
        script.write_text("exec sleep 1000\n")
        self.write("exec sh node.sh", 'never = "broken"', SHORT)
        campaign = ("--seeds", "1..3", "--progress", "place")
        self.assertNotIn("not played again", self.play(*campaign))
        self.assertRegex(self.play(*campaign), r"(?s)3 runs.*has the results of 3 seeds")
        script.write_text("echo broken; exec sleep 1000\n")
        self.assertIn("the programs have changed", self.play(*campaign, code=INVALID))
        self.play(*campaign, code=INVALID)
        self.write("exec sh node.sh", head=SHORT)
        self.assertIn("belongs to another campaign", self.play(*campaign))
        self.assertIn("group their failures", self.play(*campaign, "--json", "out.json", code=BAD_ARGUMENTS))

    def test_a_run_whose_child_is_killed_is_repeated(self):
        self.write("while sleep 0.01; do :; done", head='time = "5s"\nfaults = "none"\n')
        command = [SIM, "sim", "--system", "system.toml", "--seeds", "1..2"]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, text=True) as campaign:
            children = Path(f"/proc/{campaign.pid}/task/{campaign.pid}/children")
            # The child of a run is the one that has guests of its own.
            while not (runs := [pid for pid in children.read_text().split() if has_children(pid)]):
                self.assertIsNone(campaign.poll())
            os.kill(int(runs[0]), signal.SIGKILL)
            self.assertIn("2 runs", campaign.stdout.read())
        self.assertEqual(campaign.returncode, VALID)

    def test_a_run_that_is_cut_short_is_unknown(self):
        self.write("while sleep 0.01; do :; done", head=SHORT)
        self.assertIn("Leave out --until", self.play("--until", 5, code=UNKNOWN))

    def test_a_correct_store_loses_data_on_lying_disks(self):
        flags = ("--seeds", "1..5", "--time", "3s", "--faults", "power-cut")
        self.assertRegex(self.play(*flags, "--checks", system=SQLITE), r"CHECKED OBJECT\n +[1-9]\d*  ")
        again = re.search(r"all of it:\n  atomix sim --system \S+ (.*)", self.play(*flags, "--lying-disks", system=SQLITE, code=INVALID))
        self.play(*again[1].split(), system=SQLITE, code=INVALID)

    def test_only_so_many_groups_get_a_page(self):
        self.write("sleep 0.1; exit $((3 + $(od -An -N1 -tu1 /dev/urandom) % 2))", head=SHORT)
        said = self.play("--seeds", "1..8", "--report", "store", "--reports-max", 1, "--shrink-tries", 0, code=INVALID)
        self.assertEqual(len(re.findall(r"(?m)^failure in", said)), 2, said)
        self.assertEqual(len({os.path.realpath(page) for page in self.folder.glob("store/*/*/timeline.html")}), 1)

    def test_the_options_of_the_cluster_are_refused(self):
        self.write("exec sleep 1000")
        self.assertIn("--focus", self.play("--focus", "members", code=BAD_ARGUMENTS))

    def test_the_program_without_the_cluster_does_the_same_runs(self):
        self.write("sleep 0.1; exit 3", head=SHORT)
        hash_of = re.compile(r"trace hash: \w+")
        said = self.simulator("sim", "--system", "system.toml", code=INVALID)
        self.assertEqual(hash_of.search(said)[0], hash_of.search(self.play(code=INVALID))[0])
        self.assertIn(f"{SIMULATOR} sim --system system.toml --seed 1", said)
        self.assertIn("give --system FILE", self.simulator("sim", code=BAD_ARGUMENTS))
        (self.folder / "history.edn").write_text("".join(
            f"{{:process 0 :type :{kind} :f :{f} :value 1}}\n" for f in ("write", "read") for kind in ("invoke", "ok")))
        self.simulator("check", "--model", "register", "history.edn", code=VALID)


class SizesOfFaults(SystemTest):
    def lengths_of_faults(self, seed):
        self.play("--seed", seed, "--json", "found.json", "--shrink-tries", 0, code=INVALID)
        (group,) = json.loads((self.folder / "found.json").read_text())["groups"]
        return [each["duration_ns"] / 1e9 for each in json.loads((self.folder / group["scenario_file"]).read_text())["faults"]]

    def test_the_file_limits_the_length_of_faults(self):
        for limit, least, most in (("200ms", 0.1, 0.2), ("50s", 20, 50)):
            self.write("sleep 1.5; echo BUG", 'never = "BUG"', f'time = "60s"\nfaults = "pause"\nlongest_fault = "{limit}"\n')
            longest = max(length for seed in range(1, 13) for length in self.lengths_of_faults(seed))
            self.assertTrue(least < longest <= most, longest)

    def test_the_file_limits_the_steps_of_the_time_of_day(self):
        self.write("exec sleep 1000", head='faults = "clock-jump"\nclock_skew = "300ms"\n')
        said = "".join(self.play("--seed", seed, "--trace") for seed in range(1, 7))
        steps = re.findall(r"has its (.*) by (\d+) ms", said)
        self.assertEqual({words for words, _ in steps}, {"time of day set ahead", "time of day set back"})
        self.assertLessEqual(max(int(size) for _, size in steps), 300)

    def test_sizes_that_cannot_apply_are_refused(self):
        for line, why in (('clock_skew = "1s"', "have no clock-jump"), ('longest_fault = "11s"', "the value of time"),
                          ('longest_fault = "0s"', "from 1 ms")):
            self.write("sleep 1000", head=line + "\n")
            self.assertIn(why, self.play(code=BAD_ARGUMENTS))


if __name__ == "__main__":
    unittest.main()
