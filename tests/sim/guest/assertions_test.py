# SPDX-License-Identifier: Apache-2.0
"""No assertion in the format of the Antithesis SDKs is lost, however and wherever a guest writes it."""

import json
import subprocess
import unittest

from systems import BAD_ARGUMENTS, INVALID, SystemTest

FALLBACK = "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
VIOLATED = '"no debt" is violated'
# It makes the calls that writers of such files make, and never flushes.
WRITES_WITH_STDIO = """
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
int main(int count, char** words) {
  FILE* file = fopen(words[1], "w");
  int f = fileno(file);
  if (fchmod(f, 0644) || chmod(words[1], 0644) || futimens(f, NULL) || ftruncate(f, 0) || fsync(f)
      || flock(f, LOCK_EX) || lseek(f, 0, SEEK_END))
    return perror("no file"), pause();
  fprintf(file, "%s\\n", words[2]);
  return pause();
}
"""


def assertion(**fields):
    usual = {"hit": True, "must_hit": True, "assert_type": "always", "message": "no debt", "condition": False,
             "details": {"text": '}"\\'}}
    return json.dumps({"antithesis_assert": {**usual, **fields}})


class Assertions(SystemTest):
    def setUp(self):
        super().setUp()
        (self.folder / "fails").write_text(assertion())
        (self.folder / "holds").write_text(assertion(condition=True))

    def play_script(self, script, code=INVALID):
        self.write(f"{script}; echo ready; sleep 1000", 'ready = "^ready"')
        return self.play(code=code)

    def test_both_files_take_the_calls_of_a_regular_file(self):
        subprocess.run(["cc", "-x", "c", "-", "-o", self.folder / "writer"], input=WRITES_WITH_STDIO, text=True, check=True)
        for path in ("$ANTITHESIS_SDK_LOCAL_OUTPUT", FALLBACK):
            with self.subTest(path):
                self.write(f'./writer {path} "$(cat fails)"')
                self.assertIn(VIOLATED, self.play(code=INVALID))

    def test_a_script_may_write_in_any_way(self):
        for script in (f"cat fails >> {FALLBACK}",
                       f"mkdir -p $ANTITHESIS_OUTPUT_DIR && touch $ANTITHESIS_OUTPUT_DIR/log {FALLBACK} && cat holds fails >> {FALLBACK}",
                       f"cat fails > {FALLBACK}; : > {FALLBACK}",
                       f"head -c 30 fails >> {FALLBACK}; tail -c +31 fails >> {FALLBACK}",
                       "cat fails >> $ANTITHESIS_OUTPUT_DIR/sdk.json"):
            with self.subTest(script):
                self.assertIn(VIOLATED, self.play_script(script))

    def test_the_parts_that_two_processes_write_do_not_mix(self):
        for first, second, code in (("fails", "holds", INVALID), ("holds", "fails", INVALID), ("holds", "holds", 0)):
            with self.subTest(first=first, second=second):
                said = self.play_script(f'exec 3> {FALLBACK}; printf %s "$(head -c 30 {first})" >&3; (cat {second}; echo) >&3; '
                                        f'printf "%s\\n" "$(tail -c +31 {first})" >&3', code)
                self.assertRegex(said, VIOLATED if code else "passed +2 +0  no debt")

    def test_every_command_is_judged(self):
        fails = json.dumps(f"cat fails >> {FALLBACK}; sleep 1")
        for keys in (f"setup = {fails}", f"check = {fails}", f"prepare = {fails}", f"[role.client]\nfaults = false\ncommand = {fails}"):
            with self.subTest(keys):
                self.write("sleep 1000", keys)
                self.assertIn(VIOLATED, self.play(code=INVALID))

    def test_what_cannot_be_read_fails_the_run(self):
        for text, remedy in (("no debt: false", "on one line"),
                             (json.dumps(json.loads(assertion()), indent=1), "on one line"),
                             (assertion()[:-1], "on one line"),
                             (json.dumps(json.loads(assertion())["antithesis_assert"]), "under the key antithesis_assert"),
                             (assertion().replace("_assert", "_asert"), "its key must be"),
                             (assertion(hit="true"), "hit must be true or false"),
                             (assertion(assert_type="Always"), "assert_type must be")):
            with self.subTest(text):
                (self.folder / "text").write_text(text + "\n")
                self.assertRegex(self.play_script(f"cat text >> {FALLBACK}"), f"(?s)assertions can be read.*{remedy}")

    def test_other_messages_pass(self):
        (self.folder / "text").write_text('{"antithesis_setup": {"status": "complete"}}\r\n\n {"own event": [1]}\n')
        self.assertNotIn("warning", self.play_script(f"cat text >> {FALLBACK}", code=0))

    def test_a_message_without_an_end_is_shown(self):
        self.assertRegex(self.play_script(f"head -c 30 fails >> {FALLBACK}", code=0), "warning: .* not judged.*antithesis_assert")

    def test_a_role_cannot_send_them_elsewhere(self):
        self.write("sleep 1000", 'environment.ANTITHESIS_OUTPUT_DIR = "/tmp"')
        self.assertIn("remove ANTITHESIS_OUTPUT_DIR", self.play(code=BAD_ARGUMENTS))


if __name__ == "__main__":
    unittest.main()
