# SPDX-License-Identifier: Apache-2.0
"""Runs all_verbs_test.py of an earlier release, which must be on PYTHONPATH, with the verbs and flags of that release.

That test makes its cases from the program's help, so it would try flags that no program of its time could use.
Usage: with_own_flags.py VERBS, where VERBS is a JSON object with the options of each verb.
"""

import functools
import importlib
import json
import re
import sys
import unittest
from collections.abc import Mapping, Sequence

OPTION = re.compile(r"^  (?:\S+,)?(--[a-z-]+).*\n", re.M)


def without_additions(help_by_verb: Mapping[str, str], verbs: Mapping[str, Sequence[str]]) -> dict[str, str]:
    def own_help(verb: str) -> str:
        known = {"--help", *(option.removesuffix("=") for option in verbs[verb])}
        return OPTION.sub(lambda line: line[0] if line[1] in known else "", help_by_verb[verb])

    return {verb: own_help(verb) for verb in help_by_verb if verb in verbs}


def main() -> None:
    test = importlib.import_module("all_verbs_test")
    todays_help = test.help_by_verb
    setattr(test, "help_by_verb", functools.cache(lambda: without_additions(todays_help(), json.loads(sys.argv[1]))))
    unittest.main(test, argv=sys.argv[:1])


if __name__ == "__main__":
    main()
