# SPDX-License-Identifier: Apache-2.0
"""Scripts that were written for the promised release keep working. See README.md."""

import os
import re
import shlex
import tempfile
import unittest
from pathlib import Path

import names
import public_names
import session
import transcript
from cluster import PROGRAM
from promise import HERE, RELEASE, breaks, exceptions, switches
from transcript import Result

NAMES = names.read(HERE / f"{RELEASE}.names")
VERBS = names.of_kind("verb", NAMES)
HAS_GUESTS = os.environ.get("ATOMIX_HAS_GUESTS") != "OFF"  # other processors than x86-64 have none
STEPS = [step for step in transcript.read(HERE / f"{RELEASE}.session") if HAS_GUESTS or step.section != "guests"]


def differences(program, steps):
    found = {}
    for step, form, result in session.play(Path(program), VERBS, steps):
        if not transcript.fits(recorded := step.results.get(form, Result()), result):
            name = f"{step.section}: {step.kind} {step.command}"
            lines = [f"{RELEASE}:", *recorded.written(form), "today:", *result.written(form), ""]
            found[name] = found.get(name, "") + "\n".join(lines)
    return found


class Output(unittest.TestCase):
    def test_each_verb_prints_and_exits_as_in_the_release(self):
        if broken := breaks(differences(PROGRAM, STEPS), exceptions("steps", RELEASE)):
            self.fail(f"A script for {RELEASE} would break:\n{broken}")

    def test_the_session_calls_each_verb_of_the_release(self):
        usage = (2, 254)
        called = {session.verb_of(step.command, VERBS) for step in STEPS
                  if step.kind == "&" or (step.kind == "$" and step.results.get("text", Result()).code not in usage)}
        self.assertEqual(set(VERBS) - called, set())
        self.assertEqual(sum(step.kind == "&" for step in STEPS), sum(step.kind in "<>" for step in STEPS), "each job is compared")


class Names(unittest.TestCase):
    def test_no_verb_option_metric_or_route_is_gone(self):
        self.assertEqual(names.missing(NAMES, names.collect(Path(PROGRAM), NAMES)), [])

    def test_each_public_template_has_a_use(self):
        """The build compiles and links the uses."""
        by_hand = "".join(path.read_text(encoding="utf-8") for path in HERE.glob("uses/*.cpp"))
        self.assertEqual(public_names.unused_templates((HERE / f"{RELEASE}.uses").read_text(encoding="utf-8"), by_hand), [])


class Controls(unittest.TestCase):
    """The gate finds the breaks that it is made for, and lets additions pass."""

    def caught(self, cases):
        """The steps of the section `lock` that differ, if these cases of a shell wrap the program."""
        wrapper = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")), "atomix")
        wrapper.write_text(f'#!/bin/bash\nset -o pipefail\nreal={shlex.quote(PROGRAM)}\ncase "$*" in\n{cases}\n*) exec "$real" "$@";;\nesac\n')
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
                ('{"a":"<number>","b":[1]}', '{"c":0,"a":7,"b":[1]}', '{"a":7}', '{"a":"7","b":[1]}', '{"a":7,"b":[1,2]}', '{"a":7,"b":[true]}'),
                ('[1,"<more>"]', "[0,1]", "[0]")):
            self.assertEqual([line for line in (right, *wrong) if transcript.fits(Result([recorded]), Result([line]))], [right])

    def test_a_name_that_is_gone_is_caught(self):
        recorded = {"verb a": ["--x", "--y="], "verb b": [], "metric admin m": ["gauge"]}
        self.assertEqual(names.missing(recorded, {"verb a": ["--x=", "--y=", "--z"], "verb c": [], "metric admin m": ["counter"]}),
                         ["verb a: --x", "verb b", "metric admin m: gauge"])

    def test_an_exception_needs_a_wrong_result_and_a_difference(self):
        self.assertEqual(breaks({"a": "differs"}, {"a"}), "")
        self.assertIn("differs", breaks({"a": "differs"}, set()))
        self.assertIn("remove it", breaks({}, {"a"}))
        with tempfile.NamedTemporaryFile("w") as file, self.assertRaisesRegex(ValueError, "which wrong result"):
            print('[[steps]]\nrelease = "r"\nname = "a"', file=file, flush=True)
            exceptions("steps", "r", Path(file.name))

    def test_a_known_break_needs_a_switch_that_the_change_log_names(self):
        self.assertEqual(list(switches("827f15fa").values()), ["block_signals_in_callbacks"])
        with tempfile.NamedTemporaryFile("w") as file, self.assertRaisesRegex(ValueError, "does not name it"):
            print('[[known_breaks]]\nrelease = "r"\nname = "a"\nswitch = "unknown_switch"', file=file, flush=True)
            switches("r", Path(file.name))

    def test_a_template_without_a_use_is_caught(self):
        recorded = "".join(f"{public_names.BY_HAND}{name}\n" for name in ("future::then", "resources::decode", "part::operator<"))
        self.assertEqual(public_names.unused_templates(recorded, "f.future::then(a); resources::decode_all(b); p.part::operator<=(c);"),
                         ["resources::decode", "part::operator<"])


if __name__ == "__main__":
    unittest.main()
