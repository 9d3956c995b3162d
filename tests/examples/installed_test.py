# SPDX-License-Identifier: Apache-2.0
"""Installs the project into a folder, builds the examples against the package found there, and runs them.

Named by the environment: ATOMIX_BUILD (the project's build directory), ATOMIX_SOURCE, ATOMIX_CXX, and
ATOMIX_WORK (a folder of our own, kept between runs so that a second run is short).
"""

import contextlib
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from commands import run
from precompiled import FAST_COMPILE

BUILD, SOURCE, CXX, WORK = (os.environ[f"ATOMIX_{n}"] for n in ("BUILD", "SOURCE", "CXX", "WORK"))
PREFIX = os.path.join(WORK, "prefix")
BUILT = os.path.join(WORK, "built")
EXAMPLES, DOCUMENTED, USER_PROJECT, SCHEDULER, TUTORIAL = (
    os.path.join(BUILT, name) for name in ("examples", "documented", "user_project", "scheduler", "tutorial"))
ROUNDS = 3

os.environ["ATOMIX_PROGRAM"] = os.path.join(PREFIX, "bin", "atomix")
sys.path.insert(0, os.path.join(SOURCE, "tests", "tools"))
from cluster import Cluster, Process, call, free_ports, wait_until  # noqa: E402
import embedded_cases  # noqa: E402
import libraft_cases  # noqa: E402
import linking_cases  # noqa: E402
import own_system_cases  # noqa: E402
import semaphore_cases  # noqa: E402


def setUpModule():
    shutil.rmtree(PREFIX, ignore_errors=True)
    run("cmake", "--install", BUILD, "--prefix", PREFIX)
    write_documented_project()
    write_tutorial_project()
    write_project("own_system", own_system_cases.project())
    run("cmake", "-S", os.path.join(SOURCE, "tests", "examples", "all_examples"), "-B", BUILT, "-G", "Ninja",
        f"-DCMAKE_CXX_COMPILER={CXX}", f"-DCMAKE_PREFIX_PATH={PREFIX}", f"-DFROM_DOCUMENTS={WORK}", "-DCMAKE_BUILD_TYPE=Release",
        "-DCMAKE_CXX_FLAGS_RELEASE=-O0", f"-DCMAKE_CXX_FLAGS={os.environ.get('ATOMIX_LINK', '')}",
        f"-DCMAKE_CXX_COMPILER_LAUNCHER={FAST_COMPILE}")
    build("all")


def build(target):
    run("cmake", "--build", BUILT, "--parallel", str(os.cpu_count()), "--target", target)


def only_block(document, language):
    with open(os.path.join(SOURCE, document), encoding="utf-8") as file:
        (shown,) = re.findall(rf"^```{language}\n(.*?)^```$", file.read(), re.S | re.M)
    return shown


def write_project(name, texts):
    """Leaves unchanged files alone, so that they are not compiled again."""
    Path(WORK, name).mkdir(exist_ok=True)
    for file, text in texts.items():
        path = Path(WORK, name, file)
        if not path.exists() or path.read_text(encoding="utf-8") != text:
            path.write_text(text, encoding="utf-8")


def write_documented_project():
    """The CMakeLists.txt of docs/learn/testing_types.md, beside the files of examples/ that it names."""
    # examples/ has a target bank_test too.
    renamed = only_block("docs/learn/testing_types.md", "cmake").replace("bank_test ", "documented ").replace("bank_test)", "documented)")
    sources = {name: Path(SOURCE, "examples", name).read_text(encoding="utf-8") for name in ("bank.hpp", "bank.proto", "bank_test.cpp")}
    write_project("documented", {"CMakeLists.txt": f"{renamed}set_target_properties(documented PROPERTIES OUTPUT_NAME bank_test)\n", **sources})


def write_tutorial_project():
    """The files of the tutorial, with the README's program as a second target."""
    page = "docs/learn/tutorial.md"
    second = "add_executable(readme readme.cpp)\ntarget_link_libraries(readme PRIVATE atomix::client)\n"
    write_project("tutorial", {"CMakeLists.txt": only_block(page, "cmake") + second, "main.cpp": only_block(page, "cpp"),
                               "readme.cpp": only_block("README.md", "cpp")})


class Candidates(contextlib.AbstractContextManager):
    """The example leader_election, one process per member."""

    def __init__(self):
        self.logs = tempfile.mkdtemp(prefix="atomix-test-")
        self.members = [f"localhost:{p}" for p in free_ports(3)]
        self.running = {}
        for member in self.members:
            self.start(member)

    def start(self, member):
        peers = [m for m in self.members if m != member]
        self.running[member] = Process(os.path.join(EXAMPLES, "leader_election"),
                                       os.path.join(self.logs, member.replace(":", "-")), member, *peers)

    def elected(self):
        """The member whose process has said that it is the leader since it was last asked."""

        def heard():
            for member, process in self.running.items():
                while not process.lines.empty():
                    line = process.lines.get()
                    process.seen.append(line)
                    if line == "Elected leader!":
                        return member
            return None

        return wait_until(heard, "Elected leader!")

    def __exit__(self, *_):
        for process in self.running.values():
            process.end()
        shutil.rmtree(self.logs, ignore_errors=True)


class Examples(unittest.TestCase):
    def test_another_is_elected_when_the_leader_is_gone(self):
        with Candidates() as candidates:
            leader = candidates.elected()
            for _ in range(ROUNDS):
                candidates.running[leader].end()
                del candidates.running[leader]
                successor = candidates.elected()
                self.assertNotEqual(successor, leader)
                candidates.start(leader)
                leader = successor

    def test_shards_move_and_their_counts_go_on(self):
        def counts_of(process, shards):
            """The next count of each shard, once the process has shown so many."""
            seen = {}
            while len(seen) < shards:
                _, shard, _, count = process.line_with(" counts ").split()
                seen.setdefault(shard, int(count))
            return seen

        cluster = self.enterContext(Cluster(1))
        first = self.enterContext(Process(f"{EXAMPLES}/sharded_service", cluster.servers, "first"))
        self.assertEqual(set(counts_of(first, 8).values()), {1})
        second = self.enterContext(Process(f"{EXAMPLES}/sharded_service", cluster.servers, "second"))
        self.assertGreater(min(counts_of(second, 4).values()), 1)
        first.signal(signal.SIGTERM)
        self.assertEqual(first.wait(), 0)
        self.assertGreater(min(counts_of(second, 8).values()), 1)

    def test_a_client_contains_no_server(self):
        of_servers = (r"atomix::raft::\w+", r"atomix::actors::(?:gateway|log_applier|membership|peer_links)\b",
                      r"atomix::resources::(?:session_table::|\w+::machine::apply)")
        server = run("nm", "-C", os.path.join(EXAMPLES, "leader_election"))
        client = run("nm", "-C", os.path.join(EXAMPLES, "distributed_lock"))
        for pattern in of_servers:
            self.assertTrue(re.search(pattern, server), pattern)
            found = set(re.findall(pattern, client)) - {"atomix::raft::file_system"}  # a null pointer has this type
            self.assertEqual(found, set())

    def test_the_library_shares_no_code_with_the_asio_of_a_program(self):
        symbols = run("nm", "-C", "--defined-only", os.path.join(EXAMPLES, "leader_election"))
        self.assertIn("atomix_asio::detail::scheduler", symbols)
        # mold names the slot for the address of the program's handler, which `run` calls if there is one.
        symbols = symbols.replace("asio_signal_handler$got", "")
        # The namespaces that end in _fn hold only empty objects.
        self.assertEqual(set(re.findall(r"(?<![\w:])asio(?:::|_(?!\w+_fn::))\w+", symbols)), set())

    def test_the_clients(self):
        with Candidates() as candidates:
            candidates.elected()
            servers = ",".join(candidates.members)
            shuffled = candidates.members[:]
            random.Random(1).shuffle(shuffled)
            value = run(os.path.join(EXAMPLES, "distributed_value"), servers, "2")
            self.assertEqual(value.count("Value is: "), 2, value)
            words = os.path.join(EXAMPLES, "distributed_map")
            run(words, servers, "one", "two", "two")
            self.assertEqual(run(words, ",".join(shuffled), "one"), "one: 2\ntwo: 2\n")
            first = Process(os.path.join(EXAMPLES, "distributed_lock"), servers)
            second = Process(os.path.join(EXAMPLES, "distributed_lock"), servers)
            for one in (first, second):
                self.addCleanup(one.end)
                one.line_with("Client started!")
            wait_until(lambda: not first.lines.empty() or not second.lines.empty(), "Lock acquired!")
            holder, waiter = (first, second) if not first.lines.empty() else (second, first)
            token = int(holder.line_with("Lock acquired!").split()[-1])
            self.assertTrue(waiter.lines.empty(), "one at a time")
            holder.close_input()
            self.assertGreater(int(waiter.line_with("Lock acquired!").split()[-1]), token)

    def test_members_of_a_group_greet_each_other(self):
        with Candidates() as candidates:
            candidates.elected()
            servers = ",".join(candidates.members)
            first = Process(os.path.join(EXAMPLES, "distributed_group"), servers)
            self.addCleanup(first.end)
            first.line_with("Joined group with member ID: ")
            second = Process(os.path.join(EXAMPLES, "distributed_group"), servers)
            self.addCleanup(second.end)
            member = second.line_with("Joined group with member ID: ").split()[-1]
            first.line_with(f"{member} joined the group!")
            second.line_with("Received message: hello")
            first.line_with("Task complete!")

    def test_tasks_are_done(self):
        with Candidates() as candidates:
            candidates.elected()
            servers = ",".join(candidates.members)
            consumer = Process(os.path.join(EXAMPLES, "task_consumer"), servers)
            self.addCleanup(consumer.end)
            producer = Process(os.path.join(EXAMPLES, "task_producer"), servers)
            self.addCleanup(producer.end)
            self.assertEqual(consumer.line_with("Received "), "Received task 1")
            consumer.line_with("Received task 200")

    def test_a_resource_of_ones_own(self):
        bank = os.path.join(EXAMPLES, "bank")
        members = ",".join(f"127.0.0.1:{p}" for p in free_ports(3))
        with tempfile.TemporaryDirectory(prefix="atomix-test-") as folder:
            for member in members.split(","):
                process = Process(bank, "serve", os.path.join(folder, member.replace(":", "-")), member, members)
                self.addCleanup(process.end)
                process.line_with("Serving")
            self.assertEqual(run(bank, "deposit", members, "alice", "100"), "alice: 100\n")
            self.assertEqual(run(bank, "transfer", members, "alice", "bob", "30"), "bob: 30\n")
            refused = subprocess.run([bank, "transfer", members, "alice", "bob", "71"], capture_output=True, text=True,
                                     check=False)
            self.assertEqual((refused.returncode, refused.stderr), (1, "Not enough money.\n"))
            self.assertEqual(run(bank, "balance", members, "alice"), "alice: 70\n")

    def test_a_project_with_folders_of_the_same_names(self):
        self.assertIn("lock: ", run(os.path.join(USER_PROJECT, "app")))

    def test_a_test_of_a_resource_of_ones_own(self):
        document = os.path.join(SOURCE, "docs", "learn", "testing_types.md")
        with tempfile.TemporaryDirectory(dir=WORK) as folder:
            said = subprocess.run(
                [sys.executable, "-B", os.path.join(SOURCE, "tests", "docs", "run_readme.py"), document,
                 os.path.join(DOCUMENTED, "bank_test")], cwd=folder, capture_output=True, text=True, check=False)
        self.assertEqual(said.returncode, 0, said.stdout + said.stderr)

    def test_a_failure_prints_the_command_that_repeats_it(self):
        command = [os.path.join(DOCUMENTED, "bank_test"), "--gtest_also_run_disabled_tests", "--gtest_filter=*impatient*"]
        with tempfile.TemporaryDirectory(dir=WORK) as folder:
            first = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
            printed = re.search(r".*ATOMIX_REPLAY=.*", first.stdout)[0]
            again = subprocess.run(["sh", "-c", printed], cwd=folder, capture_output=True, text=True, check=False)
        for done in (first, again):
            self.assertEqual((done.returncode, done.stdout.count('"no money comes from nowhere" is violated')), (1, 1))

    def test_what_the_document_shows_is_what_is_compiled(self):
        with open(os.path.join(SOURCE, "docs", "learn", "testing_types.md"), encoding="utf-8") as file:
            shown = re.findall(r"^```cpp\n(.*?)^```$", file.read(), re.S | re.M)
        with open(os.path.join(SOURCE, "examples", "bank_test.cpp"), encoding="utf-8") as file:
            compiled = file.read()
        self.assertGreater(len(shown), 3)
        for piece in shown:
            self.assertIn(piece, compiled)
        lines = only_block("docs/learn/testing_types.md", "cmake")
        with open(os.path.join(SOURCE, "examples", "CMakeLists.txt"), encoding="utf-8") as file:
            self.assertIn(lines[lines.index("add_executable"):], file.read())

    def test_both_worlds_in_one_program_are_refused(self):
        with tempfile.TemporaryDirectory(dir=WORK) as folder:
            with open(os.path.join(folder, "CMakeLists.txt"), "w", encoding="utf-8") as file:
                file.write("cmake_minimum_required(VERSION 4.4)\nproject(both LANGUAGES CXX)\n"
                           "find_package(atomix REQUIRED COMPONENTS client testing)\n"
                           "file(WRITE \"${CMAKE_BINARY_DIR}/main.cpp\" \"int main() {}\")\n"
                           "add_executable(both \"${CMAKE_BINARY_DIR}/main.cpp\")\n"
                           "target_link_libraries(both PRIVATE atomix::client atomix::testing)\n")
            said = subprocess.run(["cmake", "-S", folder, "-B", os.path.join(folder, "build"), "-G", "Ninja",
                                   f"-DCMAKE_CXX_COMPILER={CXX}", f"-DCMAKE_PREFIX_PATH={PREFIX}"],
                                  capture_output=True, text=True, check=False)
        self.assertNotEqual(said.returncode, 0)
        self.assertIn("ATOMIX_WORLD", said.stderr)

    def test_the_installed_headers_are_those_that_headers_test_compiles(self):
        run("diff", "--recursive", os.path.join(BUILD, "include"), os.path.join(PREFIX, "include"))

    def test_the_installed_program(self):
        self.assertIn("atomix ", call("--version").stdout)


class Tutorial(unittest.TestCase):
    def test_tickets_survive_the_leader_and_the_program(self):
        def ticket(process):
            return int(process.line_with("ticket ").split()[1])

        cluster = self.enterContext(Cluster())
        first = self.enterContext(Process(f"{TUTORIAL}/tickets", cluster.servers))
        self.assertEqual(ticket(first), 1)
        second = self.enterContext(Process(f"{TUTORIAL}/tickets", cluster.servers))
        second.line_with("waiting for the desk")
        cluster.kill(cluster.leader())
        last = int(cluster.call("counter", "get", "tickets", "--timeout", "20s").stdout) + 3
        for number in range(2, last + 1):
            self.assertEqual(ticket(first), number)
        self.assertTrue(second.lines.empty(), "the lock has survived")
        first.end()
        last += first.lines.qsize()
        self.assertIn(ticket(second), (last + 1, last + 2))
        cluster.close()
        second.line_with("left the desk")

    def test_the_program_of_the_readme(self):
        with Cluster(1) as cluster:
            self.assertRegex(run(f"{TUTORIAL}/readme", cluster.servers), r"^deploying with fencing token \d+\n$")


class Semaphore(semaphore_cases.Semaphore):
    @classmethod
    def setUpClass(cls):
        build("semaphore/all")
        build("visits/all")


class SemaphorePage(semaphore_cases.Page):
    pass


class Embedded(embedded_cases.Embedded):
    program = os.path.join(EXAMPLES, "embedded_replica")


class OwnSystem(own_system_cases.OwnSystem):
    built = os.path.join(BUILT, "own_system")


class Linking(linking_cases.Linking):
    built, prefix = BUILT, PREFIX


class Libraft(libraft_cases.Libraft):
    program = os.path.join(BUILT, "libraft", "libraft_test")

    @classmethod
    def setUpClass(cls):
        build("libraft/all")


class LibraftCampaign(libraft_cases.Campaign):
    program = Libraft.program

    @classmethod
    def setUpClass(cls):
        build("libraft/all")


class Scheduler(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        build("scheduler/all")

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(dir=WORK))

    def experiment(self, name, **variables):
        command = [os.path.join(SCHEDULER, "scheduler_test"), "--gtest_also_run_disabled_tests", f"--gtest_filter=*{name}"]
        return subprocess.run(command, cwd=self.folder, env={**os.environ, **variables}, capture_output=True, text=True, check=False).stdout

    def test_three_processes(self):
        members = [f"{name}=127.0.0.1:{port}" for name, port in zip("abc", free_ports(3))]
        running = [self.enterContext(Process(os.path.join(SCHEDULER, "scheduler"), name, f"{self.folder}/{name}", *members)) for name in "abc"]
        for each in running:
            each.line_with("did job")

    def test_the_correct_program_passes(self):
        self.assertIn("[  PASSED  ] 1 test", self.experiment("survives_faults", ATOMIX_RUNS="30"))

    def test_each_bug_is_found_and_shrunk(self):
        for name, claim in (("leadership", "a former leader plans nothing"), ("missing_sync", "reported work is on disk"),
                            ("repeated_submit", "each job is one task")):
            self.assertRegex(self.experiment(name), f'(?s)"{claim}" is violated.*shrunk to')

    def test_one_plan_in_both_worlds(self):
        plan = os.path.join(PREFIX, "share", "atomix", "plans", "leader_cut_off.toml")
        for world in ("simulated", "real"):
            said = self.experiment("survives_faults", ATOMIX_RUNS="3", ATOMIX_PLAN=plan, ATOMIX_WORLD=world)
            self.assertRegex(said, f"(?s){world} seconds.*faults: cut.*PASSED  . 1 test")


if __name__ == "__main__":
    # These cases take minutes, and run only if they are named.
    cases = {name for name, value in globals().items() if isinstance(value, type) and issubclass(value, unittest.TestCase)}
    unittest.main(defaultTest=sorted(cases - {"Scheduler", "Semaphore", "Libraft", "LibraftCampaign"}))
