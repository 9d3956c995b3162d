# SPDX-License-Identifier: Apache-2.0
"""The search finds deep bugs, blames no correct twin, and leaves files that replay."""

import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys
import unittest
from pathlib import Path

from systems import BAD_ARGUMENTS, HERE, INVALID, SIM, VALID, SystemTest

ROOT = HERE.parents[2]
sys.path.insert(0, str(ROOT / "tools/benchmarks"))
import deep_bugs  # noqa: E402

PROGRAM = Path(os.environ["DEEP_BUGS"])
UNTIL_FOUND = ("--search", "--seeds", "1..3000", "--stop-at-first", "--jobs", 2)
OF_ONE_OR_TWO_NODES = [name for name in deep_bugs.NAMES if name not in deep_bugs.CLUSTERS]
NOT_SHRUNK = ("--shrink-tries", 0)
RACE_IN_GO = """package main
import ("fmt"; "math/rand"; "sync/atomic"; "time")
var left, right int64
func rest() { time.Sleep(time.Duration(rand.Intn(100000)) * time.Microsecond) }
func main() {
	go func() { for { rest(); atomic.AddInt64(&left, 1); atomic.AddInt64(&right, 1) } }()
	for fmt.Println("ready"); ; rest() {
		if atomic.LoadInt64(&left) > atomic.LoadInt64(&right) { fmt.Println("BUG: a read is torn") }
	}
}
"""
COUNTING_SPIN_LOCK = """#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <unistd.h>
atomic_flag taken;
volatile long rounds, work;
void* loop(void* unused) {
  for (;; usleep(20000)) {
    while (atomic_flag_test_and_set(&taken)) ++rounds;
    ++work, atomic_flag_clear(&taken);
  }
}
int main(void) { pthread_t other; pthread_create(&other, 0, loop, 0), puts("ready"), loop(0); }
"""


class Search(SystemTest):
    def write_twin(self, name, has_bug=True, program=PROGRAM):
        (self.folder / "system.toml").write_text(deep_bugs.system_file(program, name, has_bug))

    def search(self, *flags, code=INVALID, system="system.toml"):
        self.said = self.play(*flags, "--json", "found.json", code=code, system=system)
        return json.loads((self.folder / "found.json").read_text())

    def test_each_bug_is_found_and_replays_from_its_file(self):
        for name in (*OF_ONE_OR_TWO_NODES, "epoch-before-log", "truncation-in-memory"):
            with self.subTest(name):
                self.write_twin(name)
                (group,) = self.search(*UNTIL_FOUND, *NOT_SHRUNK)["groups"]
                self.assertIn("BUG: ", group["title"])
                self.assertIn(group["sentence"], self.play("--replay", group["scenario_file"], code=INVALID))

    def test_no_twin_is_blamed(self):
        for name in (*OF_ONE_OR_TWO_NODES, deep_bugs.CLUSTERS[0]):  # the clusters have one twin
            with self.subTest(name):
                self.write_twin(name, has_bug=False)
                found = self.search("--search", "--seeds", "1..60", "--jobs", 2, code=VALID)
                self.assertEqual((found["runs"], found["groups"]), (60, []))
                self.assertGreater(found["hit_places"], 0)

    def test_blind_seeds_miss_a_race_without_a_system_call(self):
        self.write_twin("torn-read")
        self.assertEqual(self.search("--seeds", "1..60", "--jobs", 2, code=VALID)["known_places"], 0)

    def test_the_runs_do_not_depend_on_the_jobs(self):
        self.write_twin("overdraft")
        results = []
        for jobs in (1, 2, 5):
            found = self.search("--search", "--seeds", "1..100", "--jobs", jobs, *NOT_SHRUNK)
            groups = [(each["runs"], each["first"]["runs"], (self.folder / each["scenario_file"]).read_text()) for each in found["groups"]]
            results.append((found["known_places"], found["hit_places"], groups))
        self.assertEqual(results[1:], results[:-1])

    def test_a_race_shrinks_to_one_place_and_the_report_begins_with_its_stack(self):
        self.write_twin("double-release")
        (group,) = self.search(*UNTIL_FOUND)["groups"]
        self.assertRegex(self.said, r"^cause:\n(.*\n)?.* on node1, .* was held for .*\n(.*\n)*.*release_twice")
        placed = json.loads((self.folder / group["scenario_file"]).read_text())["placed_faults"]
        self.assertEqual(len({(each["place"], each["offset"]) for each in placed}), 1)
        self.assertIn(group["cause"], self.play("--replay", group["scenario_file"], code=INVALID))

    def test_the_cause_of_a_lost_write_names_the_power_cut_and_the_file(self):
        self.write_twin("unsynced-recovery")
        (group,) = self.search(*UNTIL_FOUND)["groups"]
        self.assertRegex(group["cause"], r"node1 was killed (.|\n)*a power cut of node1 lost writes:\n.*log")

    def test_a_fault_at_a_line_hits_the_victims_that_its_scenario_names(self):
        self.write_twin("truncation-in-memory")
        (group,) = self.search(*UNTIL_FOUND, *NOT_SHRUNK)["groups"]
        file = self.folder / group["scenario_file"]
        scenario = json.loads(file.read_text())
        kill = {"effect": "kill", "start_ns": 0, "skip": 0, "after_ns": 0, "length_ns": 10**8, "at": "line", "place": "ready"}
        restart = {"kind": "kill", "start_ns": 10**9, "duration_ns": 10**8, "target": 0, "group": 1, "detail": 0, "aim": "hosts"}
        file.write_text(json.dumps({**scenario, "faults": [restart], "placed_faults": [{**kill, "node": 0, "victims": 0b100}]}))
        self.assertEqual(re.findall(r"FAULT +kill: (node\d)", self.play("--replay", file, "--trace", code=VALID)), ["node1", "node3"])
        file.write_text(json.dumps({**scenario, "placed_faults": [{**kill, "node": 0, "victims": 0b10000}]}))
        self.assertIn("placed_faults[0].victims", self.play("--replay", file, code=BAD_ARGUMENTS))

    def test_a_stripped_program_is_held(self):
        stripped = shutil.copy(PROGRAM, self.folder)
        subprocess.run(["strip", stripped], check=True)
        self.write_twin("lost-wakeup", program=Path(stripped))
        self.assertIn("was held", self.search(*UNTIL_FOUND, *NOT_SHRUNK)["groups"][0]["cause"])

    def test_a_stripped_program_in_go_is_held(self):
        (self.folder / "main.go").write_text(RACE_IN_GO)
        environment = {**os.environ, "GOCACHE": str(self.folder / "cache")}
        subprocess.run(["go", "build", "-ldflags=-s -w", "-o", "race", "main.go"], cwd=self.folder, check=True, env=environment)
        self.write("exec ./race", 'ready = "^ready"\nnever = "^BUG"', 'faults = "none"\n')
        self.assertIn("a read is torn", self.search(*UNTIL_FOUND, *NOT_SHRUNK)["groups"][0]["title"])

    @unittest.skipUnless("GUEST_FULL" in os.environ, "compiles the runtime of Go once more")
    def test_a_program_in_go_has_places_also_with_cgo_and_pie(self):
        (self.folder / "main.go").write_text(RACE_IN_GO.replace("package main", 'package main\nimport "C"'))
        environment = {**os.environ, "GOCACHE": str(self.folder / "cache"), "CGO_ENABLED": "1"}
        subprocess.run(["go", "build", "-buildmode=pie", "-ldflags=-s -w", "-o", "race", "main.go"], cwd=self.folder, check=True, env=environment)
        self.write("exec ./race", 'ready = "^ready"', 'faults = "none"\n')
        self.assertGreater(self.search("--search", "--seeds", "1..4", code=VALID)["known_places"], 100)
        self.assertNotRegex(self.said, "warning: .*race")

    def test_a_spin_at_the_lock_of_a_held_thread_does_not_wait_for_the_cpu_limit(self):
        (self.folder / "spin.c").write_text(COUNTING_SPIN_LOCK)
        subprocess.run(["cc", "-O1", "-w", "-pthread", "spin.c", "-o", "spin"], cwd=self.folder, check=True)
        self.write("exec ./spin", 'ready = "^ready"\ncpu_limit = "1m"', 'time = "2s"\nfaults = "pause"\n')
        # Linux kills a guest that spins for a third of its limit, and the search then fails.
        command = ["prlimit", "--cpu=20", SIM, "sim", "--system", "system.toml", "--search", "--seeds", "1..12", "--json", "found.json"]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, VALID, done.stdout + done.stderr)
        self.assertGreater(json.loads((self.folder / "found.json").read_text())["inconclusive"], 0)

    def test_only_the_faults_of_the_file_are_aimed(self):
        self.write_twin("crash-in-recovery")
        system = self.folder / "system.toml"
        system.write_text('faults = "pause"\n' + system.read_text())
        self.search("--search", "--seeds", "1..60", "--jobs", 2, code=VALID)
        self.assertNotRegex(self.said, "killed|power")

    def test_the_example_finds_the_race_of_sqlite_or_says_that_it_is_fixed(self):
        example = ROOT / "examples/systems/sqlite_wal_reset.toml"
        if sqlite3.sqlite_version_info >= (3, 51, 3):
            self.assertIn("has the fix", self.play("--search", code=INVALID, system=example))
        elif "GUEST_FULL" in os.environ:
            self.assertRegex(self.search(*UNTIL_FOUND, system=example)["groups"][0]["cause"], "was held .*libsqlite3")
        else:
            self.assertGreater(self.search("--search", "--seeds", "1..1", code=VALID, system=example)["known_places"], 1000)

    def test_the_benchmark_prints_its_table(self):
        command = [ROOT / "tools/benchmarks/run", "search", "--build", Path(SIM).parents[1], "--trials", "1", "--budget", "3s", "overdraft"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=300)
        self.assertTrue(re.search(r"(?m)^\| overdraft \| .* \| not found \| passes \|$", done.stdout), done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
