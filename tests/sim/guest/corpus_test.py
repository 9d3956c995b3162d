# SPDX-License-Identifier: Apache-2.0
"""A search keeps and extends runs, begins them at checkpoints, and hands what it has learnt to the next search."""

import json
import random
import signal
import subprocess
import sys
import unittest

from systems import BAD_ARGUMENTS, HERE, INVALID, PROGRAM, SIM, VALID, SystemTest

sys.path.insert(0, str(HERE.parents[1] / "tools"))
from cluster import wait_until  # noqa: E402

HEAD = 'time = "2s"\nfaults = "kill"\n'
OPTIONS = 'ready = "^ready"\nnever = "^BUG"'
SLOW_START = "i=0; while [ $i -lt 300 ]; do i=$((i + 1)); echo >/dev/null; done"
COUNTS_LIVES = 'echo >>/data/lives; n=$(wc -l </data/lives); echo ready; echo "life $(echo $n | tr 0-9 a-j)"'
INSTRUMENTED = """#include <dlfcn.h>
#include <stdio.h>
#include <unistd.h>
int main(int count, char** words) {
  int (*take)(long) = dlsym(dlopen("/usr/lib/libvoidstar.so", RTLD_NOW), "notify_coverage");
  puts("ready"), usleep(1500000);
  for (long edge = 0; edge < 50 * (count - 1); ++edge) take(edge), take(edge);
  pause();
}
"""


class Corpus(SystemTest):
    def write_system(self, end="", head=HEAD):
        self.write(f"{COUNTS_LIVES}; {end or ':'}; exec sleep 1000", OPTIONS, head)

    def search(self, runs, *flags, code=VALID):
        self.said = self.play("--search", "--seeds", f"1..{runs}", "--shrink-tries", 0, "--json", "found.json", *flags, code=code)
        return json.loads((self.folder / "found.json").read_text())

    def corpus(self, directory="kept"):
        return json.loads((self.folder / directory / "corpus.json").read_text())

    def test_the_next_search_goes_on_with_the_kept_runs_and_new_seeds(self):
        self.write_system()
        first = self.search(20, "--corpus", "kept")
        before = self.corpus()
        self.assertEqual((before["used_seeds"], len(before["runs"])), (20, first["kept_runs"]))
        second = self.search(20, "--corpus", "kept")
        after = self.corpus()
        self.assertEqual(after["used_seeds"], 40)
        self.assertGreaterEqual(second["known_places"], first["known_places"])
        self.assertLessEqual(set(before["features"]), set(after["features"]))
        self.assertGreater(sum(each["uses"] for each in after["runs"]), sum(each["uses"] for each in before["runs"]))

    def test_kept_runs_do_not_bring_back_a_fault_that_the_file_has_lost(self):
        end = "[ $n = 1 ] || echo BUG: it has crashed"
        self.write_system()
        self.search(20, "--corpus", "kept")
        self.assertTrue(any('"kill"' in each["scenario"] for each in self.corpus()["runs"]))
        self.write_system(end, HEAD.replace("kill", "pause"))
        self.search(40, "--corpus", "kept")

    def test_what_a_new_build_does_not_reach_is_dropped(self):
        self.write_system()
        self.search(20, "--corpus", "kept")
        self.write("echo ready; while sleep 0.3; do echo other; done", OPTIONS, HEAD)
        for _ in range(5):
            self.search(40, "--corpus", "kept")
        self.assertNotIn("life", json.dumps([each["at"] for each in self.corpus()["places"]]))
        self.assertNotIn('"life', "".join(each["scenario"] for each in self.corpus()["runs"]))

    def test_edges_of_an_instrumented_build_are_features(self):
        (self.folder / "edges.c").write_text(INSTRUMENTED)
        subprocess.run(["cc", "-w", "edges.c", "-o", "edges"], cwd=self.folder, check=True)
        counts = []
        for number, words in enumerate(("", "many edges")):
            self.write(f"exec ./edges {words}", OPTIONS, 'time = "2s"\nfaults = "none"\n')
            self.play("--search", "--seeds", "1..1", "--corpus", number, code=2)
            counts.append(len(self.corpus(str(number))["features"]))
        self.assertEqual(counts, [0, 100])

    def test_a_damaged_corpus_is_refused_or_harmless(self):
        self.write_system()
        self.search(12, "--corpus", "kept")
        file = self.folder / "kept/corpus.json"
        whole, draw = file.read_bytes(), random.Random(1)
        for damaged in (b"", whole[:-1], b"[]", whole.replace(b'"format":1', b'"format":2')):
            file.write_bytes(damaged)
            self.assertIn("kept/corpus.json is damaged", self.play("--search", "--corpus", "kept", code=BAD_ARGUMENTS))
            self.assertEqual(file.read_bytes(), damaged)
        for at in draw.sample(range(len(whole)), 8):
            file.write_bytes(whole[:at] + draw.choice([b"0", b"9", b'"', b"-", b"{"]) + whole[at + 1:])
            command = [SIM, "sim", "--system", "system.toml", "--search", "--seeds", "1..8", "--corpus", "kept"]
            done = subprocess.run(command, cwd=self.folder, capture_output=True)
            self.assertIn(done.returncode, (VALID, BAD_ARGUMENTS), done)

    def test_the_merge_joins_what_the_shards_have_learnt(self):
        self.write_system()
        for part in ("1/2", "2/2"):
            self.search(24, "--corpus", "kept", "--out", "out", "--shard", part)
        self.assertFalse((self.folder / "kept").exists())
        subprocess.run([SIM, "sim", "merge", "out", "--corpus", "kept"], cwd=self.folder, check=True, capture_output=True)
        parts = [self.corpus(f"out/shard-{number}-of-2") for number in (1, 2)]
        self.assertEqual(set(self.corpus()["features"]), {*parts[0]["features"], *parts[1]["features"]})
        self.assertEqual(self.corpus()["used_seeds"], 24)

    def test_a_merge_loses_nothing_of_the_corpus_and_keeps_its_verdict(self):
        self.write_system()
        self.search(24, "--corpus", "kept")
        before = self.corpus()
        self.search(12, "--corpus", "mistyped", "--out", "out", "--shard", "1/1")
        for has_warning in (False, True):
            done = subprocess.run([SIM, "sim", "merge", "out", "--corpus", "kept"], cwd=self.folder, capture_output=True, text=True)
            self.assertEqual((done.returncode, "the corpus is unchanged" in done.stdout), (VALID, has_warning))
            self.assertLessEqual(set(before["features"]), set(self.corpus()["features"]))
            self.assertEqual(self.corpus()["used_seeds"], 24)
            (self.folder / "out/shard-1-of-1/corpus.json").write_text("{")

    def test_searches_of_a_broken_build_keep_the_places(self):
        self.write_system()
        self.search(20, "--corpus", "kept")
        before = self.corpus()["places"]
        self.write("exit 127", OPTIONS, HEAD)
        for _ in range(6):
            self.play("--search", "--corpus", "kept", code=INVALID)
        self.assertEqual(self.corpus()["places"], before)

    def test_guests_do_not_see_the_corpus(self):
        self.write_system("[ ! -e kept ] || echo BUG")
        self.search(12, "--corpus", "kept")

    def test_failures_of_branches_replay_and_do_not_depend_on_the_jobs(self):
        bug = '[ $n -lt 3 ] || echo "BUG: $(od -An -N1 -a /dev/urandom)"'
        self.write(f"[ -e /data/lives ] || {{ {SLOW_START}; }}; {COUNTS_LIVES}; {bug}; exec sleep 1000", OPTIONS, HEAD)
        results = []
        for jobs in (1, 3):
            found = self.search(40, "--jobs", jobs, "--report", "report", code=INVALID)
            groups = [(each["title"], each["runs"], (self.folder / each["scenario_file"]).read_text()) for each in found["groups"]]
            results.append((found["branches"], groups))
        self.assertEqual(results[0], results[1])
        self.assertGreater(found["branches"], 15)
        self.assertEqual(len({each["report"] for each in found["groups"]}), len(groups))
        for group in found["groups"]:
            self.assertIn(group["sentence"], self.play("--replay", group["scenario_file"], code=INVALID))

    def test_guests_that_cannot_be_forked_start_in_each_run(self):
        self.write(f"cd /data; {SLOW_START}; cp /bin/sleep own.new; mv own.new own; echo ready; exec ./own 1000", OPTIONS, HEAD)
        self.assertEqual(self.search(16)["branches"], 0)
        self.assertIn("cannot be forked: a guest has a private mapping", self.said)

    def test_no_process_outlives_a_killed_search(self):
        self.write(f"cd /data; exec {PROGRAM} keep-state", OPTIONS, HEAD)
        search = subprocess.Popen([SIM, "sim", "--system", "system.toml", "--search", "--jobs", "2"], cwd=self.folder,
                                  start_new_session=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(search.wait)
        self.addCleanup(search.kill)

        def living():
            rows = subprocess.run(["ps", "-o", "stat=", "-s", str(search.pid)], capture_output=True, text=True).stdout.split()
            return [each for each in rows if not each.startswith("Z")]

        wait_until(lambda: len(living()) > 16, "a checkpoint has branches")
        search.send_signal(signal.SIGKILL)
        wait_until(lambda: not living(), "all processes have ended")


if __name__ == "__main__":
    unittest.main()
