# SPDX-License-Identifier: Apache-2.0
"""Scripts of an earlier release turn no feature on during an upgrade, so the members can still go back.

The steps of the recorded session run with today's program, on the data directory that the release has written.
"""

import re
import unittest
from pathlib import Path

import names
import transcript
from cluster import PROGRAM
from promise import HERE, RELEASE
from session import RELEASES, Session

VERBS = names.of_kind("verb", names.read(HERE / f"{RELEASE}.names"))
# `upgrade finish` is meant to turn features on. The other sections do not use the session's server.
OTHER_SECTIONS = ("upgrade", "mistakes", "local bench", "checker", "simulator", "guests")
# The steps that a release could not run, because it lacked a verb or an option. They are matched as `SECTION: COMMAND`.
NEW_IN_3736C825 = (r"atomix tasks \w+ plans", "^etcd import:")
LACKED = {
    "3736c825": (),
    "827f15fa": NEW_IN_3736C825,
    "d13935c8": (*NEW_IN_3736C825, "^session:", "atomix balance", "atomix access password", "atomix bench (work|crowd)", "atomix tasks scheduled",
                 "--once", "--temporary", "--total", "--every"),
}
# After a read, the member has applied its whole log.
STATUS = "atomix counter get probe >/dev/null && atomix upgrade status --no-header"


def features_turned_on(release, steps):
    """By step. Says too which steps ended with another exit code than on a new cluster: those prove nothing."""
    found = {}
    with Session(Path(PROGRAM), VERBS, RELEASES / release / "data") as session:
        def pending():
            done = session.run(STATUS)
            done.check_returncode()
            return {line.split("\t")[0] for line in done.stdout.splitlines()}

        before, log = pending(), session.folder / "n1.err"
        if not before:
            return found  # today's program has no feature that could be turned on
        if "goal of balancing" not in before:
            session.run("atomix balance set 0 0").check_returncode()  # the data has a goal, and the steps expect none
        announced = 0
        for step in steps:
            notes = [f"exit code {result.code}" for _, form, result in session.play(step, "text")
                     if result.code != step.results.get(form, transcript.Result()).code]
            # The log costs less than a call after each step.
            if (count := log.read_text(encoding="utf-8").count("the cluster now uses")) > announced or step is steps[-1]:
                announced, now = count, pending()
                notes, before = notes + sorted(before - now), now
            if notes:
                found[f"{step.kind} {step.command}"] = notes
    return found


def steps_of(release):
    return [step for step in transcript.read(HERE / f"{RELEASE}.session") if step.section not in OTHER_SECTIONS
            and not any(re.search(lacked, f"{step.section}: {step.command}") for lacked in LACKED[release])]


class WayBack(unittest.TestCase):
    maxDiff = None

    def test_the_verbs_of_each_release_turn_nothing_on(self):
        self.assertIn(RELEASE, LACKED)
        for release in LACKED:
            with self.subTest(release):
                self.assertEqual(features_turned_on(release, steps_of(release)), {})

    def test_a_verb_that_turns_a_feature_on_is_caught(self):
        later = [step for step in steps_of(RELEASE) if "atomix balance" in step.command]
        self.assertEqual(features_turned_on("d13935c8", later), {"$ atomix balance set 1 0": ["goal of balancing"]})


if __name__ == "__main__":
    unittest.main()
