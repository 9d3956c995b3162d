# SPDX-License-Identifier: Apache-2.0
"""Scripts of the last release turn no feature on during an upgrade, so the members can still go back.

The steps of the recorded session run with today's program, on the data directory that the release has written.
"""

import re
import sys
import unittest
from pathlib import Path

import transcript
from cluster import PROGRAM
from session import RELEASES, SESSION, Session, verbs_of

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tools/dev"))
from release_builds import LAST_RELEASE  # noqa: E402

VERBS = verbs_of(Path(PROGRAM))
# `upgrade finish` is meant to turn features on. The other sections do not use the session's server.
OTHER_SECTIONS = ("upgrade", "certificates", "mistakes", "local bench", "checker", "simulator", "guests")
# Patterns for the steps that the last release cannot run, because it lacks a verb or an option. They match `SECTION: COMMAND`.
NEW_STEPS = (r": atomix init$",)
STEPS = [step for step in transcript.read(SESSION) if step.section not in OTHER_SECTIONS
         and not any(re.search(new, f"{step.section}: {step.command}") for new in NEW_STEPS)]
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


class WayBack(unittest.TestCase):
    maxDiff = None

    def test_the_verbs_of_the_last_release_turn_nothing_on(self):
        self.assertEqual(features_turned_on(LAST_RELEASE, STEPS), {})

    def test_a_verb_that_turns_a_feature_on_is_caught(self):
        """The data of d13935c8 lacks a feature that a step needs."""
        later = [step for step in STEPS if "atomix balance" in step.command]
        self.assertEqual(features_turned_on("d13935c8", later), {"$ atomix balance set 1 0": ["goal of balancing"]})


if __name__ == "__main__":
    unittest.main()
