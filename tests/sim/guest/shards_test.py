# SPDX-License-Identifier: Apache-2.0
"""The shards of a campaign merge into the result of the whole, and never into a pass if a part is missing."""

import json
import random
import re
import shlex
import shutil
import signal
import subprocess
import sys
import unittest
from xml.etree import ElementTree

from systems import BAD_ARGUMENTS, HERE, INVALID, SIM, UNKNOWN, VALID, SystemTest

sys.path.insert(0, str(HERE.parents[1] / "tools"))
from cluster import wait_until  # noqa: E402

HEAD = 'time = "2s"\nfaults = "pause"\n'
DRAW = "echo ready; sleep 1.01; echo working; n=$(od -An -N2 -tu2 /dev/urandom | tr -d ' ')"
TWO_BUGS = DRAW + '; case $((n % 4)) in 0) echo "BUG: shallow $n";; 1) echo "BUG: deep $n";; esac; sleep 1000'
SEEDS = ("--seeds", "1..10", "--shrink-tries", "3")


class ShardTest(SystemTest):
    def write_system(self, command=DRAW + "; sleep 1000", head=HEAD):
        self.write(command, 'ready = "^ready"\nnever = "^BUG"', head)

    def sim(self, *flags):
        return subprocess.run([SIM, "sim", *flags], cwd=self.folder, capture_output=True, text=True, timeout=300)

    def shard(self, part, *flags):
        done = self.sim("--system", "system.toml", "--out", "out", "--shard", part, *(flags or SEEDS))
        self.assertIn(done.returncode, (VALID, INVALID, UNKNOWN), done.stderr)
        return done.returncode

    def merge(self, *flags, code, directory="out"):
        done = self.sim("merge", directory, *flags)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr


class Shards(ShardTest):
    def test_shards_find_what_the_whole_campaign_finds_also_after_a_move(self):
        self.write_system(TWO_BUGS)
        self.play(*SEEDS, "--json", "whole.json", code=INVALID)
        for part in ("1/3", "2/3", "3/3"):
            self.shard(part)
        (self.folder / "out").rename(self.folder / "it's moved")
        said = self.merge("--json", "merged.json", "--junit", "merged.xml", code=INVALID, directory="it's moved")
        whole, merged = (json.loads((self.folder / name).read_text()) for name in ("whole.json", "merged.json"))
        counts = [(each["runs"], {group["title"]: group["runs"] for group in each["groups"]}) for each in (whole, merged)]
        self.assertEqual(counts[0], counts[1])
        self.assertEqual(len(ElementTree.parse(self.folder / "merged.xml").findall(".//failure")), 2)
        for group, command in zip(merged["groups"], re.findall(r"see it again:\n  \S+ sim (.*)", said), strict=True):
            self.assertIn(group["sentence"], self.sim(*shlex.split(command)).stdout)
        links = re.findall(r'href="(\./[^"]+)"', (self.folder / "it's moved/index.html").read_text())
        self.assertEqual([(self.folder / "it's moved" / each).is_file() for each in links], [True, True])

    def test_only_all_shards_of_one_campaign_pass(self):
        self.write_system()
        self.shard("1/2")
        self.assertIn("shards are missing: shard-2-of-2", self.merge(code=UNKNOWN))
        self.shard("2/2", "--seeds", "1..4")
        self.assertIn("differ in their options", self.merge(code=UNKNOWN))
        self.shard("2/2", *SEEDS, "--jobs", "2")
        self.assertIn("10 runs", self.merge(code=VALID))
        shutil.copytree(self.folder / "out/shard-1-of-2", self.folder / "out/shard-copy")
        self.assertIn("is a copy", self.merge(code=UNKNOWN))
        self.assertIn("has no shard", self.merge(code=UNKNOWN, directory="."))

    def test_a_shard_with_other_programs_does_not_count(self):
        self.write_system(f". ./script; {DRAW}; sleep 1000")
        for part in ("1/2", "2/2"):
            (self.folder / "script").write_text(f"# {part}\n")
            self.shard(part)
        self.assertIn("have read another script", self.merge(code=UNKNOWN))

    def test_a_shard_that_is_ended_early_makes_the_result_unknown(self):
        self.write_system()
        for how in (signal.SIGKILL, signal.SIGTERM):
            shutil.rmtree(self.folder / "out", ignore_errors=True)
            flags = ("--system", "system.toml", "--out", "out", "--shard", "1/1", "--budget", "10m")
            with subprocess.Popen([SIM, "sim", *flags], cwd=self.folder, stdout=subprocess.DEVNULL) as running:
                wait_until((self.folder / "out/shard-1-of-1/shard.json").exists, "the shard has begun")
                running.send_signal(how)
            self.assertIn("shard-1-of-1 has not run to its end", self.merge(code=UNKNOWN))

    def test_some_shard_must_reach_each_assertion(self):
        claim = {"assert_type": "sometimes", "message": "rare", "hit": True, "must_hit": True, "condition": False}
        line = shlex.quote(json.dumps({"antithesis_assert": claim}))
        self.write_system(f"echo {line} >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl; {DRAW}; sleep 1000")
        self.assertEqual([self.shard(part) for part in ("1/2", "2/2")], [VALID, VALID])
        self.assertIn('no run passed "rare"', self.merge(code=UNKNOWN))

    def test_known_failures_pass(self):
        self.write_system(TWO_BUGS, HEAD + 'known = ["shallow", "deep"]\n')
        for part in ("1/2", "2/2"):
            self.shard(part, "--seeds", "1..20")
        self.assertIn("known failure in", self.merge(code=VALID))

    def test_wrong_arguments_are_refused(self):
        self.write_system()
        for flags in (("--shard", "0/2"), ("--shard", "3/2"), ("--shard", "1"), ("--shard", "1/2"), ("--shard", "1/3", "--seeds", "1..2")):
            self.assertIn("--shard", self.play("--out", "out", *flags, code=BAD_ARGUMENTS))
        self.assertIn("cannot read missing", self.merge(code=BAD_ARGUMENTS, directory="missing"))
        self.assertIn("--search has no effect", self.sim("--search", "merge", ".").stderr)

    def test_a_mutated_record_never_crashes_the_merge(self):
        self.write_system(TWO_BUGS)
        self.shard("1/1")
        path = self.folder / "out/shard-1-of-1/shard.json"
        text, rng = path.read_text(), random.Random(1)
        for _ in range(100):
            changed = part = json.loads(text)
            while isinstance(inner := part[key := rng.choice(list(part) if isinstance(part, dict) else range(len(part)))], dict | list) \
                    and inner and rng.random() < 0.7:
                part = inner
            part[key] = rng.choice([None, -1, 0, 2**64 - 1, 1.5, True, "", "\0", [], [[]], {}])
            path.write_text(json.dumps(changed)[:rng.choice([None, None, None, 200])])
            self.assertIn(self.sim("merge", "out").returncode, (INVALID, UNKNOWN), changed)


if __name__ == "__main__":
    unittest.main()
