# SPDX-License-Identifier: Apache-2.0
"""Each check that the simulator may name in a report has words there."""

import pathlib
import re
import unittest

SIM = pathlib.Path(__file__).resolve().parents[3] / "sim"
WORDS = (SIM / "report/page/words.js").read_text()
# Checks are named where they object: the first text of a finding or a violation, or a constant `..._check`.
NAMED = re.compile(
    r'(?:\b(?:add|object|add_state|check|report)\(|(?<![.>])\bfail(?:_for)?\(|\bviolation_by_call\(\s*book_,|\bviolation_by_replicas\(|\bhistory_violation(?: o)?|(?<!gaps\.)(?<!gaps_\.)\bpush_back\(|_check =)'
    r'\s*(?:atomic \? )?\{?\s*"([a-z][a-z ,-]*)"(?: : "([a-z]+)")?[,;]')


def known(table):
    """The names in one of the tables of words.js."""
    text = re.search(rf"^const {table} = \{{$(.*?)^\}};$", WORDS, re.M | re.S)[1]
    return set(re.findall(r"^  '([^']+)':", text, re.M))


def checks():
    sources = [p.read_text() for p in (*SIM.rglob("*.cpp"), *SIM.glob("run/*.hpp"), *SIM.glob("service/workload/*.hpp"),
                                       *SIM.glob("service/operator/*/*.hpp"), SIM / "testing/campaign/outcome.hpp",
                                       SIM / "run/calls/workload_verdict.hpp", SIM / "world/record/marks.hpp", *SIM.glob("world/nodes/*.hpp"),
                                       *SIM.glob("guest/roles/**/*.hpp"), *SIM.glob("service/run/*.hpp"),
                                       SIM / "service/resources/specified_machine.hpp", *SIM.glob("service/resources/queue/*.hpp"))
               # The checker names anomalies, and etcd's clients name HTTP headers.
               if not p.is_relative_to(SIM / "checker") and not p.is_relative_to(SIM / "service/etcd")]
    return {name for text in sources for names in NAMED.findall(text) for name in names if name}


class Words(unittest.TestCase):
    def test_each_check_has_words(self):
        self.assertEqual(known("CHECK_WORDS"), checks())


if __name__ == "__main__":
    unittest.main()
