# SPDX-License-Identifier: Apache-2.0
"""Each verb prints and exits as verbs.session says. REWRITE=1 records what the program does. See README.md."""

import os
import re
import shlex
import tempfile
import unittest
from pathlib import Path

import session
import transcript
from cluster import PROGRAM
from session import SESSION
from transcript import Result

VERBS = session.verbs_of(Path(PROGRAM))
HAS_GUESTS = os.environ.get("ATOMIX_HAS_GUESTS") != "OFF"  # other processors than x86-64 have none
ALL_STEPS = transcript.read(SESSION)
STEPS = [step for step in ALL_STEPS if HAS_GUESTS or step.section != "guests"]


def differences(program, steps):
    found = {}
    for step, form, result in session.play(Path(program), VERBS, steps):
        if not transcript.fits(recorded := step.results.get(form, Result()), result):
            name = f"{step.section}: {step.kind} {step.command}"
            lines = ["recorded:", *recorded.written(form), "today:", *result.written(form), ""]
            found[name] = found.get(name, "") + "\n".join(lines)
    return found


def rewrite():
    for step, form, result in session.play(Path(PROGRAM), VERBS, STEPS):
        step.results[form] = transcript.with_masks(step.results.get(form, Result()), result)
    transcript.write(SESSION, ALL_STEPS)


class Output(unittest.TestCase):
    def test_each_verb_prints_and_exits_as_recorded(self):
        if os.environ.get("REWRITE") == "1":
            rewrite()
        elif found := differences(PROGRAM, STEPS):
            self.fail("The output differs. If that is intended, run this test with REWRITE=1, and review the diff.\n"
                      + "".join(f"\n{name}\n{text}" for name, text in found.items()))

    def test_the_session_calls_each_verb(self):
        usage = (2, 254)
        called = {session.verb_of(step.command, VERBS) for step in STEPS
                  if step.kind == "&" or (step.kind == "$" and step.results.get("text", Result()).code not in usage)}
        self.assertEqual(set(VERBS) - called, set())
        self.assertEqual(sum(step.kind == "&" for step in STEPS), sum(step.kind in "<>" for step in STEPS), "each job is compared")


class Controls(unittest.TestCase):
    """The comparison finds changes that would break a script, and lets new fields of JSON pass."""

    def caught(self, cases):
        """The steps of the section `lock` that differ, if these cases of a shell wrap the program."""
        wrapper = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")), "atomix")
        wrapper.write_text(f'#!/bin/bash\nset -o pipefail\nreal={shlex.quote(PROGRAM)}\n'
                           f'case "$*" in\n{cases}\n*) exec "$real" "$@";;\nesac\n')
        wrapper.chmod(0o755)
        return differences(wrapper, [step for step in STEPS if step.section == "lock"])

    def test_a_new_column_is_caught_and_a_new_field_of_json_is_not(self):
        found = self.caught(r"""'lock state'*json*) "$real" "$@" | sed 's/}/,"host":"a"}/';;
                                'lock state'*--no-header*) "$real" "$@" | sed 's/$/\ta/';;
                                'lock state'*) "$real" "$@" | sed '1s/$/  HOST/; 2s/$/  a/';;""")
        self.assertEqual(list(found), ["lock: $ atomix lock state l"])
        self.assertEqual(re.findall(r"today:\n  (\w+)", "".join(found.values())), ["text", "rows"] * 2)

    def test_a_changed_exit_code_is_caught(self):
        found = self.caught("""'lock run'*) "$real" "$@"; code=$?; exit $((code == 1 ? 3 : code));;""")
        self.assertEqual(list(found), ["lock: $ atomix lock run l --wait 0s -- echo never"])

    def test_masks_hide_no_field(self):
        for recorded, right, *wrong in (
                ("<n>  ann", "17   ann", "17  18  ann", "x  ann", "17 ann", "17\tann"), ("<word>\t<n>", "a\t1.5", "a\tb\t1", "a b\t1"),
                ("<words>", "a b", "a  b", "a\tb"),
                ('{"a":"<number>","b":[1]}', '{"c":0,"a":7,"b":[1]}', '{"a":7}',
                 '{"a":"7","b":[1]}', '{"a":7,"b":[1,2]}', '{"a":7,"b":[true]}'),
                ('[1,"<more>"]', "[0,1]", "[0]")):
            self.assertEqual([line for line in (right, *wrong) if transcript.fits(Result([recorded]), Result([line]))], [right])


if __name__ == "__main__":
    unittest.main()
