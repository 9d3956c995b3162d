# SPDX-License-Identifier: Apache-2.0
"""A failure counts also if the node runs on, and a campaign that has checked too little is unknown."""

import json
import unittest

from systems import HERE, INVALID, UNKNOWN, VALID, SystemTest

PYTHON = "/usr/bin/python3 -S"
IDLE = "exec sleep 1000"
CALM = 'time = "2s"\nfaults = "none"\n'


class Preparation(SystemTest):
    def test_it_is_judged_like_any_other_command(self):
        for command, claim in (("echo BUG", "output that must never come"),
                               ("echo BUG; exit 1", "output that must never come"),
                               ("sh -c 'kill -SEGV $$'; true", "guests do not crash"),
                               ("echo 'SUMMARY: AddressSanitizer: SEGV in main'", "guests do not crash")):
            for flags in ([], ["--seeds", "1..2", "--json", "found.json"]):
                with self.subTest(command=command, flags=flags):
                    self.write(IDLE, f'never = "BUG"\nprepare = {json.dumps(command)}')
                    self.assertIn(claim, self.play(*flags, code=INVALID))

    def test_its_claims_of_sometimes_count(self):
        for holds, code in ((True, VALID), (False, UNKNOWN)):
            fields = {"hit": True, "must_hit": True, "assert_type": "sometimes", "message": "it is filled", "condition": holds}
            (self.folder / "line").write_text(json.dumps({"antithesis_assert": fields}) + "\n")
            self.write(IDLE, 'prepare = "cat line >> $ANTITHESIS_SDK_LOCAL_OUTPUT"')
            self.assertIn("it is filled", self.play("--seeds", "1..2", code=code))


class Gaps(SystemTest):
    def test_a_call_that_never_succeeds_was_not_checked(self):
        command = f"exec {PYTHON} {HERE}/file_store.py register lacks-cas"
        self.write(command, 'calls = "register"\nrate = 50', CALM)
        self.assertRegex(self.play("--seeds", "1..3", code=UNKNOWN), r"(?s)none of the \d+ calls of cas succeeded.*register-without-cas")
        self.write(command, 'calls = "register-without-cas"\nrate = 50', CALM)
        self.assertIn(" 0 failed", self.play("--seeds", "1..3"))

    def test_faults_cannot_test_a_command_that_ends_at_once(self):
        for command, head, code in (("true", "", UNKNOWN),
                                    ("exec echo usage", "", UNKNOWN),
                                    ("true", 'faults = "none"\n', VALID),
                                    ("echo a >/data/f; test -e /data/f", "", VALID),
                                    ("exec sleep 2", "", VALID)):
            with self.subTest(command=command, head=head):
                self.write(command, head=head)
                self.assertEqual("ended at once" in self.play("--seeds", "1..10", code=code), code == UNKNOWN)


if __name__ == "__main__":
    unittest.main()
