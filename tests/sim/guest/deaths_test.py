# SPDX-License-Identifier: Apache-2.0
"""Each way to die fails the run, unless a fault explains it. One bug is one group, and two bugs are two."""

import json
import os
import shutil
import subprocess
import unittest

import mortals
from systems import INVALID, PROGRAM, UNKNOWN, VALID, SystemTest

PYTHON = "/usr/bin/python3 -S"
IDLE = "exec sleep 1000"
CALM = 'time = "2s"\nfaults = "none"\n'
# Which node dies, when, and with which process id, varies with the seed.
SOME_TIME = "n=$(od -An -N1 -tu1 /dev/urandom | tr -d ' '); sleep 1.$n; [ $((n % 2)) = 0 ] && /bin/true"


def needs(program):
    return unittest.skipUnless(shutil.which(program), f"needs {program}")


class Mortal(SystemTest):
    def build(self, file, source, *command):
        (self.folder / file).write_text(source)
        if command:
            subprocess.run([*command, file], cwd=self.folder, check=True, env={**os.environ, "CGO_ENABLED": "1", "GOPROXY": "off"})

    def build_c(self, *flags):
        self.build("mortal.c", mortals.C, "cc", "-w", "-fno-builtin", "-o", "mortal", *flags)

    def group_of(self, command, more="", head=CALM):
        self.write(command, f"count = 2\n{more}", head)
        self.play("--seeds", "1..2", "--shrink-tries", 0, "--json", "found.json", code=INVALID)
        groups = json.loads((self.folder / "found.json").read_text())["groups"]
        self.assertEqual([each["runs"] for each in groups], [2], [each["title"] for each in groups])
        return groups[0]


class Groups(Mortal):
    def check(self, program, table, more=""):
        """A row has a way to die, its location with {} for the function, and a pattern for the report."""
        for way, location, report in table:
            for function in ("apply", "flush"):
                with self.subTest(way=way, function=function):
                    group = self.group_of(f"{SOME_TIME}; {program} {way} {function}", more)
                    self.assertEqual(group["title"], "guests do not crash: db: " + location.format(function))
                    self.assertRegex(group["sentence"], "(?s)" + report.format(function))

    def test_c(self):
        table = (("address", "SIGSEGV in {}", "{}.*main"),
                 ("library", "SIGSEGV in {}", "{}.*main"),
                 ("recursion", "SIGSEGV in {}", "{0}.*{0}"),
                 ("assert", 'SIGABRT in {}: assert(!IS("assert"))', "{}.*main.*Assertion"),
                 ("helper", "SIGABRT in {}", "die.*{}.*main.*broken"),
                 ("handler-exits", "SIGSEGV in {}", "{}.*main"),
                 ("handler-aborts", "SIGSEGV in {}", "{}.*main"),
                 ("recovers", "exit in {}, code 3", "exits with code 3 by itself"),
                 ("exit", "exit in {}", "exit_codes.*{}.*main"),
                 ("message", "# ERROR {} has a gap at #x#", "shutting down"))
        self.build_c()
        self.check("./mortal", table)
        self.build_c("-static")
        self.check("./mortal", table[1:4:2])

    def test_a_sanitizer(self):
        self.build_c("-g", "-fsanitize=address")
        self.check("./mortal", [("overflow", "AddressSanitizer: heap-buffer-overflow in {}", "WRITE of size.*{}.*main.*allocated by")],
                   'environment = {ASAN_OPTIONS = "detect_leaks=0"}')

    def test_cpp(self):
        self.build("mortal.cpp", mortals.CPP, "c++", "-o", "mortal")
        function = "db::(anonymous namespace)::{}(std::vector<int, std::allocator<int> >)"
        self.check("./mortal", [("throws", "SIGABRT in " + function, "{}.*main.*out_of_range")])
        self.build("mortal.cpp", mortals.CPP, "c++", "-O2", "-o", "mortal")
        self.assertRegex(self.group_of("./mortal thread apply")["title"], r"SIGABRT in .*main::\{lambda")

    @needs("go")
    def test_go(self):
        self.build("main.go", mortals.GO, "go", "build", "-o", "mortal")
        self.check("./mortal", (("nil", "panic in main.{}", "nil pointer.*main.{}.*main.main"),
                                ("log", "panic in main.{}", "broken.*main.{}.*main.main"),
                                ("unlock", "fatal error in main.{}", "unlocked mutex.*main.{}"),
                                ("c-assert", "SIGABRT in {}", "main.{}.*main.main")))
        self.check("GOTRACEBACK=crash ./mortal", [("log", "panic in main.{}", "broken.*main.{}")])
        # Some versions of Go report this as a fatal error, and others as a signal.
        for function in ("apply", "flush"):
            self.assertRegex(self.group_of(f"./mortal c-address {function}")["title"], rf"(SIGSEGV in |fatal error in C\.){function}$")

    @needs("rustc")
    def test_rust(self):
        for strategy in ("unwind", "abort"):
            self.build("mortal.rs", mortals.RUST, "rustc", "-C", f"panic={strategy}")
            for function, place in (("apply", "9:30"), ("flush", "10:5")):
                group = self.group_of(f"{SOME_TIME}; ./mortal panic {function}")
                self.assertEqual(group["title"], f"guests do not crash: db: panicked at mortal.rs:{place}")
                self.assertRegex(group["sentence"], "(?s)broken.*mortal::main")
        self.check("./mortal", (("abort", "SIGABRT in mortal::{}", "mortal::main"),
                                ("library", "panic in mortal::{}", "capacity overflow")))

    def test_python(self):
        self.build("mortal.py", mortals.PYTHON)
        statement = 'assert sys.argv[1] != "assert", f"broken {{os.getpid()}}"'
        self.check(f"{PYTHON} mortal.py", [("assert", "AssertionError in {} (mortal.py): " + statement, "Traceback.*in {}.*broken")])
        self.check(f"{PYTHON} mortal.py", [("abort", "SIGABRT: cannot {} entry #", "SIGABRT has ended")])
        self.check(f"2>/data/log {PYTHON} mortal.py", [("library", "json.decoder.JSONDecodeError in {} (mortal.py)", "in {}.*in loads")])

    @needs("javac")
    @unittest.skipUnless(os.environ.get("GUEST_FULL"), "slow")
    def test_java(self):
        self.build("Mortal.java", mortals.JAVA, "javac")
        java = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC Mortal"
        self.check(java, [("uncaught", "java.lang.NumberFormatException in Mortal.{}", "cannot run.*Caused by.*Mortal.{}")])
        self.assertIn("AssertionError in Mortal.main: Mortal.java:6", self.group_of(f"{java} assert")["title"])
        for function in ("apply", "flush"):
            role = f'ready = "^ready"\nupgrade = "{java} logged {function}"\nrecovery_timeout = "3s"'
            title = self.group_of("echo ready; " + IDLE, role)["title"]
            self.assertEqual(title, f'guests recover: db: java.lang.NumberFormatException in Mortal.{function}: For input string: "x#"')

    def test_two_bugs_in_one_function_are_two_groups(self):
        source = "#include <assert.h>\nint main(int n, char **a) { assert(*a[1] != '3'); assert(*a[1] != '4'); }"
        self.build("two.c", source, "cc", "-o", "two")
        source = "import sys\ndef f(n):\n  assert n != '3'\n  assert n != '4'\nf(sys.argv[1])"
        self.build("two.py", source)
        for command, locations in (
            ("./two {}", [f"SIGABRT in main: assert(*a[1] != '{n}')" for n in (3, 4)]),
            (PYTHON + " two.py {}", [f"AssertionError in f (two.py): assert n != '{n}'" for n in (3, 4)]),
            (PYTHON + " - {} <two.py", [f"AssertionError in f (<stdin>): line {n}" for n in (3, 4)]),
            ("exit {}", [f"an exit without a message, code {n}" for n in (3, 4)]),
            ("echo working; exit {}", [f"working, code {n}" for n in (3, 4)]),
            ("echo error: lost $(echo {} | tr 34 xy); echo fatal: cannot continue; exit 1", ["error: lost x", "error: lost y"]),
            ("echo error: no peer; echo fatal: lost $(echo {} | tr 34 xy), cannot continue; exit 1",
             [f"fatal: lost {each}, cannot continue" for each in "xy"]),
        ):
            for bug, location in zip((3, 4), locations):
                with self.subTest(location):
                    self.assertEqual(self.group_of(f"{SOME_TIME}; {command.format(bug)}")["title"], "guests do not crash: db: " + location)

    def test_a_deadlock_is_named_by_a_function_that_waits_for_a_lock(self):
        self.write(f"exec {PROGRAM} deadlock", 'ready = "^ready"')
        self.play("--seeds", "1..2", "--shrink-tries", 0, "--json", "found.json", code=INVALID)
        [group] = json.loads((self.folder / "found.json").read_text())["groups"]
        self.assertRegex(group["title"], "do not deadlock: db: a wait in .*lock_twice")

    def test_a_failed_restart_is_named_by_its_cause(self):
        trace = r"printf 'java.io.IOException: %s\n\tat java.base/java.io.Reader.read(Reader.java:9)\n\tat db.Log.load(Log.java:7)\n'"
        for complaint, location in ((f'{trace} "no snapshot on $NODE"', "java.io.IOException in db.Log.load: no snapshot on #"),
                                    (f'{trace} "empty epoch"', "java.io.IOException in db.Log.load: empty epoch"),
                                    ('echo "$(date +%T) [$$] FATAL: bad page"; echo closing files', "#:#:# [#] FATAL: bad page")):
            with self.subTest(location):
                restart = f"{complaint}; echo ERROR Exiting with code 1; sleep 3; exit 1"
                group = self.group_of("echo ready; " + IDLE, f"ready = '^ready'\nupgrade = {json.dumps(restart)}")
                self.assertEqual(group["title"], "guests recover: db: " + location)


class Excuses(Mortal):
    def plan(self, step):
        (self.folder / "plan.toml").write_text(f'[[step]]\nat = "100ms"\n{step}\n')
        return "--plan", "plan.toml"

    def test_a_role_names_the_exits_that_it_accepts(self):
        command = f"[ -f /data/f ] && {IDLE}; touch /data/f; sleep 1; exit 3"
        for more, code in (("", INVALID), ("exit_codes = [4]", INVALID), ("exit_codes = [3]", VALID), ("strict = false", VALID)):
            self.write(command, more, CALM)
            self.play(code=code)

    def test_a_start_that_fails_only_once_is_found(self):
        self.write(f"[ -f /data/f ] || {{ touch /data/f; echo no luck; exit 1; }}; echo ready; {IDLE}", 'ready = "^ready"')
        self.assertRegex(self.play(code=INVALID), "(?s)do not crash.*exits with code 1 by itself.*no luck")

    def test_a_fault_explains_only_an_exit_that_it_can_cause(self):
        online = "socket.socket()"
        for start, ending, victim, is_excused in ((online, "sys.exit(1)", "db2", True),
                                                  (online, "raise ConnectionResetError", "db2", True),
                                                  (online, "assert False", "db2", False),
                                                  (online, "sys.exit(1)", "db1", False),
                                                  ("", "sys.exit(1)", "db2", False)):
            with self.subTest(start=start, ending=ending, victim=victim):
                self.build("once.py", f"import socket, sys, time\n{start}\ntime.sleep(4)\nopen('/data/f', 'w')\n{ending}")
                self.write(f"[ $INDEX = 2 -o -f /data/f ] && {IDLE}; exec {PYTHON} once.py", "count = 2", 'time = "6s"\n')
                # The program always exits, so the run without faults shows what the fault has hidden.
                said = self.play(*self.plan(f'kill = "{victim}"\nfor = "100ms"'), code=INVALID)
                self.assertEqual("also fails without faults" in said, is_excused, said)

    def test_a_watchdog_may_end_a_program_after_a_pause(self):
        self.write("while :; do t=$(date +%s); sleep 0.2; [ $(date +%s) -lt $((t + 2)) ] || exit 1; done", head='time = "5s"\n')
        self.assertIn("exits with code 1 by itself", self.play(*self.plan('pause = "db1"\nfor = "3s"')))

    def test_a_disk_error_excuses_giving_up_but_no_wrong_address(self):
        self.build_c()
        panic = r"printf 'panic: %b\ngoroutine 1 [running]:\n'"
        for ending, code in (("exit 1", VALID),
                             ("./mortal assert apply", VALID),
                             (f"({panic} 'write failed'; exit 2)", VALID),
                             ("./mortal address apply", INVALID),
                             ("./mortal handler-aborts apply", INVALID),
                             (rf"({panic} 'nil\n[signal SIGSEGV: segmentation violation]'; exit 2)", INVALID),
                             ("echo 'SUMMARY: AddressSanitizer: SEGV in main'", INVALID)):
            with self.subTest(ending):
                self.write(f"while head -c 9000 /dev/zero >>/data/f; do sleep 0.1; done; echo gives up; {ending}", head='time = "2s"\n')
                self.assertIn("gives up", self.play("--trace", *self.plan('full-disk = "db1"\nfor = "1s"'), code=code))


class MissingCalls(Mortal):
    def test_a_missing_call_that_ends_a_guest_is_named_and_no_crash(self):
        self.build_c()
        for command, more in (("./mortal needs-call apply", ""),
                              ("./mortal lacks-call apply", 'ready = "^ready"'),
                              (IDLE, 'check = "./mortal lacks-call apply"')):
            with self.subTest(command=command, more=more):
                self.write(command, more, CALM)
                said = self.play(code=UNKNOWN)
                self.assertIn("needs a system call that the simulator does not model: bpf", said)
                self.assertNotIn("is violated", said)

    def test_a_call_that_a_program_does_without_excuses_nothing(self):
        self.build_c()
        self.write("./mortal probes apply", head=CALM)
        self.assertIn("SIGABRT has ended", self.play(code=INVALID))


if __name__ == "__main__":
    unittest.main()
