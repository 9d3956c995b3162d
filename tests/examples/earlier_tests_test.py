# SPDX-License-Identifier: Apache-2.0
"""The tests of promised commits, unchanged, pass with today's installed package.

They are the tests of the command line, and the C++ tests that include only installed headers.
Exceptions and known breaks are in tests/tools/gate/exceptions.toml. The environment is that of installed_test.py.
"""

import json
import os
import re
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from commands import run
from earlier_examples import PROMISED, exit_unless_there_is_history, write_files
from precompiled import CORES, FAST_COMPILE

SOURCE = Path(os.environ["ATOMIX_SOURCE"])
WORK = Path(os.environ["ATOMIX_WORK"], "earlier_tests")
PREFIX, PROJECT = WORK / "prefix", SOURCE / "tests/examples/earlier_tests"
TIMEOUT = 600  # seconds, for a C++ test or a file of Python tests

os.environ["ATOMIX_PROGRAM"] = str(PREFIX / "bin/atomix")
sys.path[:0] = [str(SOURCE / "tests/tools/gate"), str(SOURCE / "tests/tools")]
import names  # noqa: E402
from promise import HERE as GATE, RELEASE, breaks, exceptions, switches  # noqa: E402

ALONE = "lock_run"  # asserts on elapsed time


def attempt(*command, **variables):
    """Whether the test passed, and what it printed."""
    done = subprocess.run(["timeout", str(TIMEOUT), *command], env={**os.environ, **variables}, cwd=WORK,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    return done.returncode == 0, done.stdout


def tests_of(program):
    suites = re.findall(r"^(\S+\.)(?: .*)?\n((?:  .*\n)+)", run(str(program), "--gtest_list_tests"), re.M)
    return [suite + line.split()[0] for suite, lines in suites for line in lines.splitlines()]


def setUpModule():
    assert RELEASE == PROMISED[-1] == Newest.release, "the gate and this test must have the newest promised commit"
    run("cmake", "--install", os.environ["ATOMIX_BUILD"], "--prefix", str(PREFIX))


class Release827f15fa(unittest.TestCase):
    release = "827f15fa"
    paths = ("tests", "examples/plans")
    # Files of tests/tools. The others are about load, TLS, the simulator, monitoring and data formats.
    command_line = ("etcd/etcd", "etcd/etcd_locks", "access", "admin", "all_verbs", "backups", "bench_work", "configuration", "group",
                    "health", "job_control", "kinds", "leadership", "membership", "messaging", "mistakes", "recover", "server",
                    "sessions", "shell", "store", "tasks", "upgrade", "verbs")
    # Files of tests/, without `_test.cpp`.
    client = (*(f"actors/{name}" for name in ("between_clients", "client", "cluster", "outage", "stalled_client", "users_process", "worker")),
              *(f"resources/handle/{name}" for name in ("braced_options", "callback_guard", "collection", "future", "handles", "own_calls",
                                                        "undecodable")),
              *(f"resources/{name}/{name}_handle" for name in ("barrier", "bus", "election", "group", "lock", "map", "multimap", "queue",
                                                               "semaphore", "set", "shared_lock", "store", "tasks", "topic")),
              "resources/machine/longest_duration", "resources/map/map_cache", "resources/tasks/tasks_submission")

    @classmethod
    def setUpClass(cls):
        cls.files = WORK / cls.release
        write_files(cls.release, cls.files, *cls.paths)

    def run_python(self, theme):
        """The number of tests, and the output of each that failed."""
        folder = self.files / "tests/tools"
        path = folder / f"{theme}_test.py"
        python = "/usr/bin/python3" if theme.startswith("etcd/") else sys.executable  # Debian's has the client library
        script = [path]
        if theme == "all_verbs":
            script = [PROJECT / "with_own_flags.py", json.dumps(names.of_kind("verb", names.read(GATE / f"{self.release}.names")))]
        elif (self.release, theme) == ("827f15fa", "mistakes"):
            script = [PROJECT / "with_repeated_deletion.py"]
        has_passed, output = attempt(python, "-B", *script, PYTHONPATH=str(folder))
        failures = {f"{path.name} {found[1]}": part[-3000:] for part in output.split("=" * 70)
                    if (found := re.match(r"\n(?:FAIL|ERROR): \S+ \(\w+\.([\w.]+)\)", part))}
        ran = re.search(r"^Ran ([1-9]\d*) test", output, re.M)
        if not ran or not (has_passed or failures):
            failures[path.name] = output[-3000:]
        return int(ran[1]) if ran else 0, failures

    def judge(self, results, is_python):
        failures = {name: output for _, each in results for name, output in each.items()}
        excepted = {name for name in exceptions("tests", self.release) if (".py" in name) == is_python}
        count = sum(count for count, _ in results)
        print(f"{count} tests of {self.release} in {'Python' if is_python else 'C++'}: {len(failures)} failed, {len(excepted)} are exceptions")
        self.assertGreater(count, 0)
        if broken := breaks(failures, excepted):
            self.fail(broken)

    def test_the_command_line(self):
        with ThreadPoolExecutor(2 * CORES) as pool:  # they mostly wait
            results = list(pool.map(self.run_python, self.command_line))
        self.judge([*results, self.run_python(ALONE)], is_python=True)

    def test_the_client(self):
        def run_cpp(name):
            variables = {"ATOMIX_SWITCH": switched[name]} if name in switched else {}
            program, test = name.split()
            has_passed, output = attempt(built / program, f"--gtest_filter={test}", **variables)
            return 1, {} if has_passed and "Running 1 test " in output else {name: output[-3000:]}

        built, switched = WORK / f"{self.release}-built", switches(self.release)
        run("cmake", "-S", str(PROJECT), "-B", str(built), "-G", "Ninja",
            f"-DCMAKE_CXX_COMPILER={os.environ['ATOMIX_CXX']}", f"-DCMAKE_PREFIX_PATH={PREFIX}", "-DCMAKE_BUILD_TYPE=Release",
            "-DCMAKE_CXX_FLAGS_RELEASE=-O0", f"-DCMAKE_CXX_FLAGS={os.environ.get('ATOMIX_LINK', '')}", f"-DEARLIER={self.files}",
            f"-DTESTS={';'.join(self.client)}", f"-DCMAKE_CXX_COMPILER_LAUNCHER={FAST_COMPILE}")
        run("cmake", "--build", str(built), "--parallel", os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(CORES))
        tests = [f"{program} {name}" for program in ("actors_test", "resources_test") for name in tests_of(built / program)]
        self.assertLessEqual(set(switched), set(tests), "each known break names a test")
        for name, switch in switched.items():
            print(f"{name} is a known break, and runs with {switch}")
        with ThreadPoolExecutor(CORES) as pool:
            self.judge(list(pool.map(run_cpp, tests)), is_python=False)


class Newest(Release827f15fa):
    release = "3736c825"
    paths = (*Release827f15fa.paths, "docs/use/etcd.md")
    command_line = (*Release827f15fa.command_line, "etcd/etcd_move", "operator_reports", "relays")
    client = (*Release827f15fa.client, "actors/leading", "actors/signals", "resources/handle/fencing")


if __name__ == "__main__":
    exit_unless_there_is_history()
    unittest.main()
