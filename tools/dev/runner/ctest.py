# SPDX-License-Identifier: Apache-2.0
"""Lists the tests of a build directory, and runs a choice of them, with CTest."""

from __future__ import annotations

import enum
import json
import re
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from phases import Failed

STARTED = re.compile(r"\s+Start +\d+: ")
ENDED = re.compile(r" *\d+/\d+ Test +#(?P<number>\d+): .*?\.*(?P<verdict>   Passed|\*\*\*.*?|Subprocess \w+\*\*\*.*?) +(?P<seconds>[\d.]+) sec$")


@dataclass(frozen=True)
class Test:
    number: int
    name: str
    command: tuple[str, ...] = ()  # empty while its program is not built
    environment: tuple[str, ...] = ()
    labels: frozenset[str] = frozenset()
    runs_alone: bool = False


class Verdict(enum.Enum):
    PASSED = "passed"
    FAILED = "failed"
    SKIPPED = "skipped"


@dataclass(frozen=True)
class Result:
    test: Test
    verdict: Verdict
    seconds: float


def list_tests(directory: Path, configuration: str | None = None) -> list[Test]:
    """The tests in and below this folder of a build directory. Their numbers hold for that folder and configuration."""
    command = ["ctest", "--test-dir", str(directory), "--show-only=json-v1", *(["-C", configuration] if configuration else [])]
    listed = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if listed.returncode != 0:
        raise Failed
    tests = []
    for number, test in enumerate(json.loads(listed.stdout)["tests"], 1):
        properties = {each["name"]: each["value"] for each in test.get("properties", [])}
        tests.append(Test(number, test["name"], tuple(test.get("command", ())), tuple(properties.get("ENVIRONMENT", ())),
                          frozenset(properties.get("LABELS", ())), bool(properties.get("RUN_SERIAL"))))
    return tests


def verdict_of(text: str) -> Verdict:
    if text.strip() == "Passed":
        return Verdict.PASSED
    return Verdict.SKIPPED if text.startswith(("***Skipped", "***Not Run (Disabled)")) else Verdict.FAILED


def run_tests(tests: Sequence[Test], options: Sequence[str]) -> Iterator[Result]:
    """Prints CTest's output, and yields one result for each test as it ends. A test that CTest does not report has failed."""
    waiting = {test.number: test for test in tests}
    command = ["ctest", *options, "-I", ",".join(map(str, (0, 0, 0, *waiting)))]
    has_failure = False
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, errors="replace") as ctest:
        assert ctest.stdout is not None
        for line in ctest.stdout:
            if not STARTED.match(line):
                print(line, end="", flush=True)
            ended = ENDED.match(line)
            # The output of a failed test may quote another CTest: the name must fit too.
            test = waiting.get(int(ended["number"])) if ended else None
            if ended and test and f": {test.name} " in line:
                del waiting[test.number]
                verdict = verdict_of(ended["verdict"])
                has_failure |= verdict is Verdict.FAILED
                yield Result(test, verdict, float(ended["seconds"]))
    yield from (Result(test, Verdict.FAILED, 0) for test in waiting.values())
    if ctest.returncode != 0 and not has_failure:
        raise Failed
