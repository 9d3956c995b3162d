# SPDX-License-Identifier: Apache-2.0
"""What a failed test of atomix::testing prints, pasted into a shell, replays that test and no other.
A test that dies names its seed.

The environment names the program, of failing_experiments.cpp and dying_experiments.cpp: ATOMIX_FAILING.
"""

import os
import pathlib
import re
import resource
import select
import shutil
import signal
import subprocess
import tempfile
import unittest

PROGRAM = os.environ["ATOMIX_FAILING"]
ENVIRONMENT = {k: v for k, v in os.environ.items() if not k.startswith(("ATOMIX_", "GTEST_"))}
# With the thread sanitizer, no signal handler runs after the stack has overflowed.
SEES_OVERFLOWS = os.environ.get("SANITIZER") != "thread"
CLAIMS = {
    "shop.opens": ["it opens"],
    "shop.opens_and_closes": ["it closes", "it opens once more"],
    "shop.counts_and_pays": ["it pays"],
    "shop.DISABLED_sells": ["it sells"],
    "all/customers.pay/0": ["number 1 pays"],
    "all/customers.pay/1": ["number 2 pays"],
}


def claims_in(text: str) -> list[str]:
    return re.findall(r'^"(.*)" is violated with seed', text, re.M)


class InAFolder(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="atomix-test-")
        self.addCleanup(folder.cleanup)
        # As bad as a path gets.
        self.work = pathlib.Path(folder.name) / "it's $HOME = \"here\"; # ü"
        self.work.mkdir()
        self.program = self.work / "a test=1"
        try:
            os.link(PROGRAM, self.program)
        except OSError:  # another disk
            shutil.copy2(PROGRAM, self.program)

    def start(self, *options: str, **more: str) -> subprocess.Popen[str]:
        return subprocess.Popen([self.program, *options], cwd=self.work, env={**ENVIRONMENT, **more}, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


class Replay(InAFolder):
    def paste(self, line: str) -> str:
        """Into a shell that is somewhere else by now."""
        done = subprocess.run(["bash"], input=line + "\n", cwd="/", env=ENVIRONMENT, text=True, capture_output=True,
                              check=False)
        self.assertEqual(done.returncode, 1, line + done.stdout + done.stderr)
        return done.stdout

    def test_each_command_replays_its_own_test(self) -> None:
        text = self.start("--gtest_also_run_disabled_tests", "--gtest_shuffle", "--gtest_filter=-*dying*").communicate()[0]
        for test, claims in CLAIMS.items():
            ran = re.search(rf"^\[ RUN      \] {re.escape(test)}\n(.*?)^\[  FAILED  \] {re.escape(test)}", text, re.S | re.M)
            self.assertIsNotNone(ran, text)
            self.assertEqual(claims_in(ran[1]), claims)
            commands = re.findall(r"^  (env .*ATOMIX_(?:REPLAY|SEED)=.*)$", ran[1], re.M)
            self.assertEqual(len(commands), 2 * len(claims), ran[1])
            for command in (commands[0], commands[1]):
                again = self.paste(command)
                self.assertEqual(re.findall(r"^\[ RUN      \] (.*)$", again, re.M), [test])
                self.assertEqual(claims_in(again)[0], claims[0])

    def test_failures_do_not_overwrite_each_others_files(self) -> None:
        """Nor do two programs at once; and a test that fails again replaces its own file."""
        other = self.work / "another test"
        os.link(self.program, other)
        both = [self.start(), subprocess.Popen([other], cwd=self.work, env=ENVIRONMENT, stdout=subprocess.PIPE,
                                               stderr=subprocess.DEVNULL, text=True)]
        named = [name for each in both for name in re.findall(r"ATOMIX_REPLAY=(\S+)", each.communicate()[0])]
        files = sorted(self.work.glob("pay_seed_1*.json"))
        self.assertEqual(len(files), 2 * 6)
        self.assertEqual(sorted(named), sorted(f"./{file.name}" for file in files))
        self.assertIn(self.work / "pay_seed_1.json", files)
        claims = [re.search(r'"check": "(.*)"', file.read_text())[1] for file in files]
        self.assertEqual(sorted(set(claims)), sorted(c for t, cs in CLAIMS.items() if "DISABLED" not in t for c in cs))
        before = {file: file.read_text() for file in files}
        self.start().communicate()
        self.assertEqual({file: file.read_text() for file in self.work.glob("*.json")}, before)
        self.assertEqual(sorted(self.work.glob("*.json*")), files)

    def test_a_replay_that_fails_tells_itself(self) -> None:
        text = self.start("--gtest_filter=shop.opens").communicate()[0]
        first = re.search(r"^  (env .*ATOMIX_REPLAY=.*)$", text, re.M)[1]
        again = re.findall(r"^  (env .*)$", self.paste(first), re.M)
        self.assertEqual(again, [first])

    def test_reports_do_not_meet(self) -> None:
        self.start("--gtest_filter=shop.*", ATOMIX_REPORT="store").communicate()
        runs = sorted(each.name for each in (self.work / "store" / "pay").iterdir() if not each.is_symlink())
        self.assertEqual(runs, ["seed-1", "seed-1-2", "seed-1-3", "seed-1-4"])


class Dying(InAFolder):
    def setUp(self) -> None:
        super().setUp()
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

    def doom(self, test: str, death: object, **more: str) -> subprocess.Popen[str]:
        number = death.value if isinstance(death, signal.Signals) else death
        started = self.start("--gtest_also_run_disabled_tests", f"--gtest_filter=*dying.{test}", DEATH=str(number), **more)
        self.addCleanup(started.__exit__, None, None, None)
        self.addCleanup(started.kill)
        return started

    def read_until(self, started: subprocess.Popen[str], words: str) -> str:
        text = ""
        while words not in text:
            line = started.stdout.readline()
            self.assertTrue(line, text)
            text += line
        return text

    def play_again(self, text: str, death: object) -> str:
        command = re.search(r"to play it again:\n    (env .*)", text)[1]
        return subprocess.run(["bash"], input=command + "\n", cwd="/", env={**ENVIRONMENT, "DEATH": str(death)}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False).stdout

    def test_each_crash_names_its_seed_once(self) -> None:
        deaths = {each: each.name for each in (signal.SIGSEGV, signal.SIGABRT, signal.SIGFPE, signal.SIGILL, signal.SIGBUS)}
        for death, words in {**deaths, "overflow": "SIGSEGV", "terminate": "std::terminate", "exit": "exit()"}.items():
            if death == "overflow" and not SEES_OVERFLOWS:
                continue
            with self.subTest(death):
                started = self.doom("in_check", death)
                text = started.stdout.read()
                told = re.findall(r"^atomix: the test (.*) while it played seed 41$", text, re.M)
                self.assertEqual(len(told), 1, text)
                self.assertIn(words, told[0])
                self.assertRegex(text, r"server1 was running, at 0\.3\d+s.*\n  stack:\n    #0 ")
                self.assertNotIn("[  PASSED  ]", text)
                if death in deaths and "Sanitizer" not in text:
                    self.assertEqual(started.wait(), -death)
                if death == "exit":
                    self.assertEqual(started.wait(), 1)

    def test_the_command_crashes_again(self) -> None:
        for test in ("in_check", "in_run", "in_rapidcheck"):
            with self.subTest(test):
                text = self.doom(test, "terminate").stdout.read()
                told = re.search(r"^atomix: the test .* seed \d+$", text, re.M)[0]
                self.assertIn(told + "\n", self.play_again(text, "terminate"))

    def test_a_crash_while_shrinking_names_the_first_seed(self) -> None:
        text = self.doom("while_shrinking", "terminate").stdout.read()
        self.assertRegex(text, r'(?s)atomix: seed 41 violates "it works".*ATOMIX_SEED=41 .*dying in process'
                               r".*while it shrank the failure of seed 41\n.*ATOMIX_SEED=41 ")

    def test_an_exception_names_its_seed(self) -> None:
        self.assertIn("threw an exception while it played seed 41", self.doom("by_an_exception", "").stdout.read())

    def test_an_earlier_handler_runs_afterwards(self) -> None:
        started = self.doom("with_a_handler", signal.SIGFPE)
        self.assertIn("while it played seed 41", started.stdout.read())
        self.assertEqual(started.wait(), 77)

    def test_a_hang_names_seed_node_and_function_and_so_does_an_interrupt(self) -> None:
        for interrupt in (signal.SIGINT, signal.SIGTERM):
            # A shell starts a job in the background with SIGINT ignored.
            before = signal.signal(signal.SIGINT, signal.default_int_handler)
            started = self.doom("in_check", "loop", ATOMIX_HANG_MS="200")
            signal.signal(signal.SIGINT, before)
            text = self.read_until(started, "loop_for_ever")
            self.assertRegex(text, r"(?s)stuck in one step .* seed 41\n.*server1 was running")
            started.send_signal(interrupt)
            self.assertIn(f"interrupted by {interrupt.name} while it played seed 41", started.stdout.read())
            self.assertEqual(started.wait(), -interrupt)

    def test_a_wait_without_an_end_and_a_loop_of_sleeps_name_their_seed(self) -> None:
        for test, death, said in (("in_check", "wait", "stuck in one step"), ("in_check", "sleeps", "stuck in one step"),
                                  ("by_polling", "", "hardly let simulated time pass")):
            with self.subTest(death):
                started = self.doom(test, death, ATOMIX_HANG_MS="300")
                self.assertRegex(self.read_until(started, "was running"), rf"(?s){said} .* seed 41\n.*server1 was running")
                started.kill()

    def test_a_crash_names_its_own_thread_and_an_interrupt_all(self) -> None:
        for death, seeds in (("terminate", ["41"]), (signal.SIGTERM, ["41", "7"])):
            text = self.doom("beside_another_thread", death).stdout.read()
            self.assertEqual(sorted(re.findall(r"while it played seed (\d+)", text)), seeds, text)

    def test_with_jobs_a_death_is_shrunk(self) -> None:
        for death, claim, words in ((signal.SIGSEGV, "crash", "SIGSEGV"), ("overflow", "crash", "overflow_the_stack"),
                                    ("exit", "crash", "called exit()"), (signal.SIGKILL, "crash", "killed by signal 9"),
                                    ("loop", "endless loop", "loop_for_ever"), ("wait", "endless loop", "no other thread"),
                                    ("expect", "test assertion", "GoogleTest")):
            if death == "overflow" and not SEES_OVERFLOWS:
                continue
            with self.subTest(death):
                started = self.doom("in_check", death, ATOMIX_JOBS="2", ATOMIX_HANG_MS="300" if death in ("loop", "wait") else "")
                text = started.stdout.read()
                self.assertEqual(started.wait(), 1, text)
                self.assertEqual(claims_in(text), [claim], text)
                self.assertIn(words, text.partition("which shows:")[2])
                self.assertIn(f'"check": "{claim}"', (self.work / "server_seed_41.json").read_text())

    def test_the_file_and_the_report_of_a_crash_show_it(self) -> None:
        text = self.doom("in_check", "terminate", ATOMIX_JOBS="all", ATOMIX_REPORT="store").stdout.read()
        self.assertRegex(text, r"standard error:\n    dying in process")
        page = self.work / re.search(r"^report: (.*)$", text, re.M)[1]
        self.assertIn("std::terminate", page.read_text())
        again = self.doom("in_check", "terminate", ATOMIX_JOBS="2", ATOMIX_REPLAY="server_seed_41.json")
        self.assertRegex(again.stdout.read(), rf"process {again.pid}\n\n.*std::terminate while it played server_seed_41.json")

    def test_children_end_with_the_test(self) -> None:
        for end in (signal.SIGTERM, signal.SIGKILL):
            started = self.doom("in_check", "block", ATOMIX_JOBS="2")
            children = [os.pidfd_open(int(self.read_until(started, "dying in process").split()[-1])) for _ in range(2)]
            started.send_signal(end)
            for child in children:
                self.addCleanup(os.close, child)
                self.assertEqual(select.select([child], [], [], 30)[0], [child])
            if end == signal.SIGTERM:
                self.assertIn("while it played seed 41", started.stdout.read())


if __name__ == "__main__":
    unittest.main()
