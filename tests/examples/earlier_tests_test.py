# SPDX-License-Identifier: Apache-2.0
"""The tests of the newest promised commit, unchanged, pass with today's installed package.

They are its tests of the command line, and those of its C++ tests that include only installed headers.
Exceptions are in tests/tools/gate/exceptions.toml. The environment is that of installed_test.py.
"""

import io
import os
import re
import subprocess
import sys
import tarfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from commands import run
from earlier_examples import PROMISED, exit_unless_there_is_history, git

SOURCE = Path(os.environ["ATOMIX_SOURCE"])
sys.path.insert(0, str(SOURCE / "tests/tools/gate"))
from promise import RELEASE, breaks, exceptions  # noqa: E402

WORK = Path(os.environ["ATOMIX_WORK"], "earlier_tests")
PREFIX, EARLIER, BUILT = WORK / "prefix", WORK / RELEASE, WORK / "built"
CORES = len(os.sched_getaffinity(0))
TIMEOUT = 600  # seconds, for a C++ test or a file of Python tests

# Files of tests/tools. The others are about load, TLS, the simulator, monitoring and data formats.
COMMAND_LINE = ("access", "admin", "all_verbs", "backups", "bench_work", "configuration", "group", "health", "job_control", "kinds",
                "leadership", "membership", "messaging", "mistakes", "recover", "server", "sessions", "shell", "store", "tasks",
                "upgrade", "verbs")
ETCD = ("etcd/etcd", "etcd/etcd_locks")  # with Debian's Python: it has the client library
ALONE = ("lock_run",)  # asserts on elapsed time
# It compares the program's verbs with its own table, so every new verb fails it. tests/tools/gate finds a verb that is gone.
FORBID_ADDITIONS = {"all_verbs_test.py WithoutCluster.test_each_verb_has_a_row"}
# Files of tests/, without `_test.cpp`.
CLIENT = (*(f"actors/{name}" for name in ("between_clients", "client", "cluster", "outage", "stalled_client", "users_process", "worker")),
          *(f"resources/handle/{name}" for name in ("braced_options", "callback_guard", "collection", "future", "handles", "own_calls",
                                                    "undecodable")),
          *(f"resources/{name}/{name}_handle" for name in ("barrier", "bus", "election", "group", "lock", "map", "multimap", "queue",
                                                           "semaphore", "set", "shared_lock", "store", "tasks", "topic")),
          "resources/machine/longest_duration", "resources/map/map_cache", "resources/tasks/tasks_submission")


def attempt(*command, **variables):
    """Whether the test passed, and what it printed."""
    environment = {**os.environ, "ATOMIX_PROGRAM": str(PREFIX / "bin/atomix"), **variables}
    done = subprocess.run(["timeout", str(TIMEOUT), *command], env=environment, cwd=WORK,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    return done.returncode == 0, done.stdout


def run_python(theme):
    """The number of tests, and the output of each that failed."""
    folder = EARLIER / "tests/tools"
    path = folder / f"{theme}_test.py"
    file = path.name
    has_passed, output = attempt("/usr/bin/python3" if theme in ETCD else sys.executable, "-B", path, PYTHONPATH=str(folder))
    failures = {f"{file} {found[1]}": part[-3000:] for part in output.split("=" * 70)
                if (found := re.match(r"\n(?:FAIL|ERROR): \S+ \(__main__\.([\w.]+)\)", part))}
    ran = re.search(r"^Ran ([1-9]\d*) test", output, re.M)
    if not ran or not (has_passed or failures):
        failures[file] = output[-3000:]
    return int(ran[1]) if ran else 0, failures


def run_cpp(program, name):
    has_passed, output = attempt(program, f"--gtest_filter={name}")
    return 1, {} if has_passed and "Running 1 test " in output else {f"{program.name} {name}": output[-3000:]}


def tests_of(program):
    suites = re.findall(r"^(\S+\.)(?: .*)?\n((?:  .*\n)+)", run(str(program), "--gtest_list_tests"), re.M)
    return [suite + line.split()[0] for suite, lines in suites for line in lines.splitlines()]


class EarlierTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        assert RELEASE == PROMISED[-1], "tests/tools/gate must record the newest promised commit"
        run("cmake", "--install", os.environ["ATOMIX_BUILD"], "--prefix", str(PREFIX))
        with tarfile.open(fileobj=io.BytesIO(git("archive", RELEASE, "tests", "examples/plans"))) as archive:
            for member in archive:
                if file := archive.extractfile(member):
                    path = EARLIER / member.name
                    path.parent.mkdir(parents=True, exist_ok=True)
                    path.write_bytes(file.read())
                    os.utime(path, (member.mtime, member.mtime))  # so that it is not compiled again

    def judge(self, results, is_python):
        failures = {name: output for _, each in results for name, output in each.items() if name not in FORBID_ADDITIONS}
        excepted = {name for name in exceptions("tests") if (".py" in name) == is_python}
        count = sum(count for count, _ in results)
        print(f"{count} tests of {RELEASE} in {'Python' if is_python else 'C++'}: {len(failures)} failed, {len(excepted)} are exceptions")
        self.assertGreater(count, 0)
        if broken := breaks(failures, excepted):
            self.fail(broken)

    def test_the_command_line(self):
        with ThreadPoolExecutor(2 * CORES) as pool:  # they mostly wait
            results = list(pool.map(run_python, (*ETCD, *COMMAND_LINE)))
        self.judge([*results, *map(run_python, ALONE)], is_python=True)

    def test_the_client(self):
        run("cmake", "-S", str(SOURCE / "tests/examples/earlier_tests"), "-B", str(BUILT), "-G", "Ninja",
            f"-DCMAKE_CXX_COMPILER={os.environ['ATOMIX_CXX']}", f"-DCMAKE_PREFIX_PATH={PREFIX}", "-DCMAKE_BUILD_TYPE=Release",
            "-DCMAKE_CXX_FLAGS_RELEASE=-O0", f"-DCMAKE_CXX_FLAGS={os.environ.get('ATOMIX_LINK', '')}", f"-DEARLIER={EARLIER}",
            f"-DTESTS={';'.join(CLIENT)}")
        run("cmake", "--build", str(BUILT), "--parallel", os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(CORES))
        tests = [(program, name) for program in (BUILT / "actors_test", BUILT / "resources_test") for name in tests_of(program)]
        with ThreadPoolExecutor(CORES) as pool:
            self.judge(list(pool.map(lambda test: run_cpp(*test), tests)), is_python=False)


if __name__ == "__main__":
    exit_unless_there_is_history()
    unittest.main()
