# SPDX-License-Identifier: Apache-2.0
"""Tests in the format of Antithesis: test commands, the library of the SDKs, and a row for each assertion."""

import json
import re
import subprocess
import unittest
from xml.etree import ElementTree

from images import file
from projects import CALM, ProjectTest, script
from systems import INVALID, UNKNOWN

SETUP_COMPLETE = """echo '{"antithesis_setup": {"status": "complete"}}' > $ANTITHESIS_OUTPUT_DIR/sdk.jsonl"""
# It finds the library as the SDKs do.
USES_THE_LIBRARY = r"""
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
int main(int count, char** words) {
  if (access("/usr/lib/libvoidstar.so", R_OK)) return puts("> no library"), pause();
  void* library = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
  const char* names[] = {"fuzz_flush", "init_coverage_module", "notify_coverage", "__sanitizer_cov_trace_pc_guard_init",
                         "__sanitizer_cov_trace_pc_guard_internal"};
  for (int i = 0; i < 5; ++i) ((void (*)(long, long))dlsym(library, names[i]))(0, 0);
  printf("> %lu\n", ((unsigned long (*)(void))dlsym(library, "fuzz_get_random"))());
  for (int i = 1; i < count; ++i) ((void (*)(char*, size_t))dlsym(library, "fuzz_json_data"))(words[i], strlen(words[i]));
  return pause();
}
"""


def assertion(message, kind="always", hit=True, condition=True, must_hit=True):
    return json.dumps({"antithesis_assert": {"message": message, "assert_type": kind, "hit": hit, "condition": condition,
                                             "must_hit": must_hit}})


def rows_in(summary):
    return {claim: result for result, claim in re.findall(r"(?m)^  (\w[\w ,()]*?) +\d+ +\d+  (.*)", summary)}


class Templates(ProjectTest):
    def write_template(self, commands, own=None, start=SETUP_COMPLETE):
        self.write_image("tests",
                         [file(f"opt/antithesis/test/v1/{name}", f"#!/bin/sh\n{text}\n".encode()) for name, text in commands.items()])
        self.write({"db": script(""), "client": script(start, image="tests")}, own or {"time": "5s", "faults": "kill"})

    def events_of(self, seed):
        """Returns the starts and ends of commands, with "faults" and "ready" where those begin."""
        trace = self.play("--seed", seed, "--trace")
        return [(name or mark, verb) for name, verb, mark
                in re.findall(r" log +(\w+) #\d+ (starts|exits|is)|(guests are ready|setup complete)", trace)]

    def test_each_kind_runs_when_its_prefix_says(self):
        kinds = ["first_a", "parallel_driver_b", "serial_driver_c", "singleton_driver_d", "anytime_e", "eventually_f", "finally_g"]
        self.write_template({**{f"main/{name}": "sleep 0.7" for name in kinds}, "main/helper_x": "exit 1"},
                            start=f"sleep 3; {SETUP_COMPLETE}")
        seen, most_parallel = set(), 0
        for seed in range(1, 13):
            events = self.events_of(seed)
            self.assertEqual(events[:4], [("setup complete", ""), ("first_a", "starts"), ("first_a", "exits"), ("guests are ready", "")])
            running = []
            for name, verb in events[4:]:
                running.append(name) if verb == "starts" else running.remove(name)
                drivers = [each for each in running if "driver" in each]
                self.assertTrue(len(drivers) <= 1 or set(drivers) == {"parallel_driver_b"}, events)
                self.assertTrue(len(running) == 1 or not {"eventually_f", "finally_g"} & set(running), events)
                most_parallel = max(most_parallel, len(drivers))
            started = [name for name, verb in events if verb == "starts"]
            self.assertEqual([name for name in started if name in kinds[5:]], started[-1:])
            if "singleton_driver_d" in started:
                self.assertEqual(sum("driver" in name for name in started), 1)
            if started[-1] == "finally_g":
                self.assertNotIn("is", [verb for _, verb in events], "no driver was killed")
            seen |= set(started)
        self.assertEqual(seen, set(kinds))
        self.assertGreater(most_parallel, 1)

    def test_a_run_uses_one_template(self):
        self.write_template({"one/parallel_driver_a": "", "two/parallel_driver_b": ""})
        drivers = {frozenset(name for name, verb in self.events_of(seed) if verb) for seed in range(1, 7)}
        self.assertEqual(drivers, {frozenset(["parallel_driver_a"]), frozenset(["parallel_driver_b"])})

    def test_a_command_that_fails_or_hangs_fails_the_run(self):
        for name in ("first_a", "parallel_driver_a", "anytime_a", "eventually_a", "finally_a"):
            self.write_template({f"main/{name}": "echo it is wrong; exit 3"})
            self.assertRegex(self.play(code=INVALID), f'"the test command main/{name} succeeds" is violated(?s:.*)code 3(?s:.*)it is wrong')
        self.write_template({"main/eventually_a": "sleep 1000"})
        self.assertIn("has not ended within 60 s (test_timeout)", self.play(code=INVALID))

    def test_a_campaign_in_which_a_driver_never_ends_is_unknown(self):
        self.write_template({"main/singleton_driver_a": "sleep 1000", "main/finally_b": "exit 1"})
        self.assertEqual(rows_in(self.play("--seeds", "1..2", code=UNKNOWN)),
                         {"the test command main/singleton_driver_a succeeds": "never true",
                          "the test command main/finally_b succeeds": "never reached"})

    def test_faults_wait_for_setup_complete_unless_that_is_turned_off(self):
        self.write_template({"main/first_a": ""}, start="")
        self.assertIn("set setup_complete to false", self.play(code=INVALID))
        self.write_template({"main/first_a": "", "main/paralel_driver_b": ""}, {**CALM, "setup_complete": False}, start="")
        self.assertIn("main/paralel_driver_b never runs", self.play())

    def test_a_request_to_stop_the_faults_returns_when_they_have_ended(self):
        self.write_template({"main/singleton_driver_a": '"$ANTITHESIS_STOP_FAULTS" 20 && echo quiet'})
        self.assertGreaterEqual(float(re.search(r"(?m)^(\S+)s client .*: quiet", self.play("--trace"))[1]), 5)


class Assertions(ProjectTest):
    def write_sender(self, messages, *flags, own=CALM):
        subprocess.run(["cc", "-x", "c", "-", "-o", self.folder / "send", *flags], input=USES_THE_LIBRARY, text=True, check=True,
                       capture_output=True)
        self.write_image("sender", [file("send", (self.folder / "send").read_bytes())])
        self.write({"db": {"image": "sender", "command": ["/send", *messages]}}, own)

    def test_the_library_takes_messages_and_gives_the_random_numbers_of_the_seed(self):
        self.write_sender([assertion("it holds"), '{"order": {"id": 7}}'])
        traces = [self.play("--seed", seed, "--trace") for seed in (1, 1, 2)]
        first, again, other = (self.said_by("db", each) for each in traces)
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)
        self.assertIn('(event) {"order": {"id": 7}}', traces[0])
        self.assertEqual(rows_in(traces[0]), {"it holds": "passed"})

    def test_a_static_program_is_not_offered_a_library_that_it_cannot_load(self):
        self.write_sender([], "-static")
        self.assertEqual(self.said_by("db", self.play("--trace")), ["no library"])

    def test_each_assertion_has_a_row_and_known_excuses_it(self):
        messages = [assertion("missed", hit=False), assertion("rare", "sometimes", condition=False), assertion("<holds>"),
                    assertion("dead code", "reachability", hit=False, must_hit=False), assertion("broken", condition=False),
                    assertion("later")]
        expected = {"broken": "failed", "missed": "never reached", "rare": "never true", "<holds>": "passed",
                    "dead code": "passed, not reached"}
        self.write_sender(messages)
        self.assertLessEqual(expected.items(),
                             rows_in(self.play("--seeds", "1..2", "--junit", "a.xml", "--shrink-tries", 1, code=INVALID)).items())
        cases = ElementTree.parse(self.folder / "a.xml").findall("testsuite")[1]
        self.assertEqual({case.get("name"): [part.tag for part in case] for case in cases if case.get("name") != "later"},
                         {"broken": ["failure"], "missed": ["error"], "rare": ["error"], "<holds>": [], "dead code": []})
        self.write_sender(messages, own={**CALM, "known": ["broken: db"]})
        self.assertIn('no run passed "missed", and 1 more', self.play("--seeds", "1..2", code=UNKNOWN))
        self.write_sender(messages, own={**CALM, "known": ["broken: db", "missed", "rare"]})
        summary = self.play("--seeds", "1..2")
        self.assertEqual(rows_in(summary),
                         {**expected, "later": "passed", **{each: f"{expected[each]} (known)" for each in ("broken", "missed", "rare")}})
        self.assertNotIn("warning", summary)

    def test_a_known_failure_does_not_hide_a_later_one(self):
        self.write_sender([assertion("old", condition=False), assertion("new", condition=False)], own={**CALM, "known": ["old"]})
        self.assertIn('"new" is violated', self.play("--seeds", "1..2", "--shrink-tries", 1, code=INVALID))


if __name__ == "__main__":
    unittest.main()
