# SPDX-License-Identifier: Apache-2.0
"""`atomix sim` exits with 0 only if all was checked, shows its progress, and ends at one signal."""

import json
import os
import re
import select
import signal
import subprocess
import unittest
from pathlib import Path
from xml.etree import ElementTree

from systems import BAD_ARGUMENTS, INVALID, PROGRAM, SIM, UNKNOWN, SystemTest

SHORT = 'time = "3s"\n'


def descendants(process):
    children = [int(child) for task in Path(f"/proc/{process}/task").iterdir() for child in (task / "children").read_text().split()]
    return children + [each for child in children for each in descendants(child)]


class Gaps(SystemTest):
    def test_faults_without_effect_are_unknown_in_every_mode(self):
        for more, head in (("", SHORT + 'faults = "halves"\n'), ("faults = false", SHORT)):
            self.write("sleep 1000", more, head)
            for flags in ([], ["--seeds", "1..3"], ["--seeds", "1..3", "--json", "found.json", "--junit", "found.xml"]):
                with self.subTest(more=more, flags=flags):
                    self.assertRegex(self.play(*flags, code=UNKNOWN), r'no fault had any effect\n.*"none"')
                    self.play(*flags, "--faults", "none")

    def test_json_and_junit_have_the_reason_and_the_remedy(self):
        self.write("sleep 1000", "faults = false", SHORT)
        self.play("--json", "found.json", "--junit", "found.xml", code=UNKNOWN)
        found = json.loads((self.folder / "found.json").read_text())
        self.assertEqual((found["verdict"], found["problem"]), ("unknown", "no fault had any effect"))
        self.assertIn('"none"', found["remedy"])
        error = ElementTree.parse(self.folder / "found.xml").find(".//error")
        self.assertEqual((error.get("message"), error.text), (found["problem"], found["remedy"]))

    def test_many_inconclusive_runs_are_unknown_in_a_campaign_and_a_search(self):
        self.write("[ $(od -An -N1 -tu1 /dev/urandom) -lt 170 ] && echo leads; echo up; sleep 1000",
                   'ready = "up"\ntags.primary = {on = "leads"}', 'time = "1s"\n')
        (self.folder / "plan.toml").write_text('[[step]]\nat = "100ms"\npause = "primary"\nfor = "100ms"\n')
        for flags in ([], ["--json", "found.json"]):
            said = self.play("--seeds", "1..40", "--plan", "plan.toml", *flags, code=UNKNOWN)
            self.assertRegex(said, r"of 40 runs are inconclusive, and at most 6 may be. The first: seed \d+: .*primary")

    def test_a_key_without_effect_is_refused(self):
        for line in ("rate = 5", 'setup_timeout = "1s"', "disk_damage = true"):
            self.write("sleep 1000", line)
            self.assertIn(f"system.toml, line 6: {line.split()[0]} has no effect", self.play(code=BAD_ARGUMENTS))
        self.play("--faults", "none")  # the file may be meant for other faults

    def test_a_core_file_that_was_not_written_is_unknown(self):
        self.write("sleep 1000")
        self.assertIn("no core file was written", self.play("--cores-at", "1h", code=UNKNOWN))


class Signals(SystemTest):
    def start(self, *flags):
        started = subprocess.Popen([SIM, "sim", *flags], cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.enterContext(started)
        self.addCleanup(started.kill)
        return started

    def end(self, started, ending, code):
        """Sends one signal. Returns the output, once no process is left."""
        others = [os.pidfd_open(each) for each in descendants(started.pid)]
        started.send_signal(ending)
        said = started.communicate(timeout=30)[0]
        self.assertEqual(started.returncode, code, said)
        for other in others:
            self.addCleanup(os.close, other)
            self.assertEqual(select.select([other], [], [], 30)[0], [other])
        return said

    # All wait for their first line of progress at the same time.
    def test_long_work_shows_its_progress_and_ends_at_one_signal(self):
        self.write(f"{PROGRAM} count", 'cpu_limit = "60s"')
        hanging = ("--system", "system.toml")
        cases = ((hanging, signal.SIGTERM, "0 of 1 seeds, playing seed 1; the run is at 0 s", "it was interrupted"),
                 ((*hanging, "--seeds", "1..9"), signal.SIGINT, "0 of 9 seeds", r"interrupted(.|\n)*\n0 runs"),
                 ((*hanging, "--search"), signal.SIGTERM, "0 runs", r"interrupted(.|\n)*\n0 runs"),
                 (("--time", "240m"), signal.SIGTERM, "playing seed 1", r"seed 1: unknown: it was interrupted(.|\n)* calls"),
                 (("--time", "240m", "--seeds", "1..9"), signal.SIGINT, "0 of 9 seeds", "interrupted after 0 of 9 seeds"))
        for (flags, ending, progress, summary), started in [(case, self.start(*case[0])) for case in cases]:
            with self.subTest(flags):
                self.assertIn(f"atomix: 10 s: {progress}", started.stderr.readline())
                self.assertRegex(self.end(started, ending, UNKNOWN), summary)

    def test_an_interrupted_shrinking_keeps_the_failure(self):
        self.write("[ -e /data/started ] && echo BUG; touch /data/started; sync; sleep 1000",
                   'never = "BUG"', 'time = "60s"\nfaults = "kill"\n')
        started = self.start("--system", "system.toml", "--seeds", "1..99", "--shrink")
        self.assertTrue(any("Shrinking it" in line for line in started.stderr))
        started.send_signal(signal.SIGTERM)
        said = started.communicate(timeout=30)[0]
        self.assertEqual(started.returncode, INVALID, said)
        self.play("--replay", re.search(r"--replay (\S+)", said)[1], code=INVALID)


if __name__ == "__main__":
    unittest.main()
