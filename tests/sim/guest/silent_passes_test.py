# SPDX-License-Identifier: Apache-2.0
"""A failure counts also if the node runs on, and a campaign that has checked too little is unknown."""

import json
import shutil
import unittest

from systems import HERE, INVALID, UNKNOWN, VALID, SystemTest

PYTHON = "/usr/bin/python3 -S"
IDLE = "exec sleep 1000"
CALM = 'time = "2s"\nfaults = "none"\n'
PRELUDE = """
import signal, socket, sys, threading, time, traceback
def fail():
    assert False, "bad index"
def convert(first, second):
    try:
        raise first
    except first:
        raise second
def log():
    try:
        fail()
    except AssertionError:
        traceback.print_exc()
def in_thread(work, *arguments):
    thread = threading.Thread(target=work, args=arguments)
    thread.start()
    thread.join()
"""


class Exceptions(SystemTest):
    def script(self, text):
        (self.folder / "script.py").write_text(f"{PRELUDE}{text}\n")
        return f"{PYTHON} script.py"

    def test_an_exception_that_ends_a_thread_or_a_child_fails_a_strict_role(self):
        for text, victim in (("in_thread(fail); time.sleep(1000)", "thread"), ("in_thread(fail)", "thread"), ("fail()", "process")):
            for redirection in ("", "2>&1", "2>/data/log"):
                with self.subTest(text=text, redirection=redirection):
                    self.write(f"{self.script(text)} {redirection}; {IDLE}", head=CALM)
                    self.assertRegex(self.play(code=INVALID), f"(?s)do not crash.*has ended a {victim}: AssertionError: bad index.*in fail")
            self.write(f"{self.script(text)}; {IDLE}", "strict = false", CALM)
            self.assertIn(f"warning: an uncaught exception has ended a {victim} of db1", self.play())

    def test_a_wrapper_that_exits_with_0_hides_nothing(self):
        self.write(f"{self.script('fail()')}; exit 0", head=CALM)
        self.assertIn("has ended a process", self.play(code=INVALID))

    @unittest.skipUnless(shutil.which("node"), "needs node")
    def test_a_child_of_node_js(self):
        self.write(f"echo ready; node -e 'null.index'; {IDLE}", 'ready = "^ready"', 'time = "5s"\nfaults = "none"\n')
        self.assertIn("has ended a process: TypeError", self.play(code=INVALID))

    def test_the_report_of_a_thread_of_java(self):
        report = 'Exception in thread "compactor" java.lang.IllegalStateException: gap\n\tat db.Log.compact(Log.java:7)'
        self.write(f"{self.script(f'in_thread(print, {report!r})')}; {IDLE}", head=CALM)
        self.assertIn("has ended a thread: java.lang.IllegalStateException: gap", self.play(code=INVALID))

    def test_what_is_no_crash(self):
        (self.folder / "old.log").write_text('Exception in thread "x" java.lang.AssertionError\n\tat db.Log.load(Log.java:7)\n')
        at_the_top = "try: fail()\nexcept AssertionError: traceback.print_exc()\n"
        for text, command, more in (
                ("in_thread(log); log(); sys.exit(1)", "{}", ""),
                (at_the_top + "import os; os.system('/bin/false')", "{}; /bin/false", ""),
                ("", "cat old.log", ""),
                ("fail()", "{}", "exit_codes = [1]"),
                ("socket.create_connection(('localhost', 80))", "{}", ""),
                ("import absent", "{}; echo ready", 'ready = "^ready"'),
                ("signal.signal(signal.SIGTERM, lambda *_: (in_thread(fail), fail())); time.sleep(1000)", "exec {}", ""),
                ("fail()", ":", f'check = "! {PYTHON} script.py 2>/data/log"')):
            with self.subTest(text=text, command=command, more=more):
                self.write(f"{command.format(self.script(text))}; {IDLE}", more, CALM)
                self.play()

    def test_a_fault_explains_only_the_last_exception_of_a_chain_and_only_one_about_a_peer(self):
        (self.folder / "plan.toml").write_text('[[step]]\nat = "100ms"\nkill = "db2"\nfor = "100ms"\n')
        for chain, is_excused in (("KeyError, ConnectionResetError", True), ("ConnectionResetError, KeyError", False)):
            with self.subTest(chain):
                script = self.script(f"socket.socket(); time.sleep(4); in_thread(convert, {chain})")
                self.write(f"[ $INDEX = 2 ] || {script}; {IDLE}", "count = 2", 'time = "6s"\n')
                # The thread always fails, so the run without faults shows what the fault has hidden.
                said = self.play("--plan", "plan.toml", code=INVALID)
                self.assertEqual("also fails without faults" in said, is_excused, said)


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
