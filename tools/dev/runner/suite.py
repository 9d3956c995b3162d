# SPDX-License-Identifier: Apache-2.0
"""Builds one preset and runs its tests, without those that passed with the same inputs."""

from __future__ import annotations

import contextlib
import enum
import os
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ctest import Result, Test, Verdict, list_tests, run_tests
from inputs import Inputs
from last_results import LastResults
from phases import Failed, Phases

CORES = len(os.sched_getaffinity(0))
WAITING_TESTS_PER_CORE = 2
SANITIZER_PRESETS = ("asan", "tsan")


class Repeat(enum.Enum):
    """The tests that run."""

    CHANGED = enum.auto()
    FAILED = enum.auto()
    ALL = enum.auto()


@dataclass
class Tally:
    """The tests of a whole run."""

    results: list[Result] = field(default_factory=list)
    unchanged: int = 0

    def count(self, verdict: Verdict) -> int:
        return sum(result.verdict is verdict for result in self.results)


class Kind(enum.Enum):
    """What tests do, in the order in which they run."""

    COMPUTE = "compute"
    WAIT = "wait"
    RUN_ALONE = "run alone"


def kind_of(test: Test) -> Kind:
    if test.runs_alone:
        return Kind.RUN_ALONE
    return Kind.WAIT if "e2e" in test.labels and not test.labels & {"compiles", "sim"} else Kind.COMPUTE


class Suite:
    def __init__(self, root: Path, preset: str, repeat: Repeat, phases: Phases, tally: Tally) -> None:
        self._root, self._preset, self._repeat, self._phases, self._tally = root, preset, repeat, phases, tally
        self._is_configured = False
        self.directory = root / "build" / preset

    def configure(self) -> None:
        """Each run configures anew, which regroups the sources of a unity build."""
        if not self._is_configured:
            self._phases.run(f"Configure {self._preset}", ["cmake", "--preset", self._preset, "-DATOMIX_TESTS=ON"])
            self._is_configured = True

    def build(self, *targets: str) -> None:
        self.configure()
        # One job a core: more only push each other out of the processor's caches.
        jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(CORES)
        self._phases.run(f"Build {self._preset}: {', '.join(targets)}",
                         ["cmake", "--build", "--preset", self._preset, "--parallel", jobs, "--target", *targets])

    def build_for(self, folders: Sequence[str]) -> set[str]:
        """Builds what the tests in these folders of tests/ need. Returns the names of those tests."""
        self.build(*(f"tests/{folder}/all" for folder in folders))
        tests = [test for folder in folders for test in list_tests(self.directory / "tests" / folder)]
        # CMake does not know which programs a script runs.
        if not all(test.command and Path(test.command[0]).is_relative_to(self.directory) for test in tests):
            self.build("all")
        return {test.name for test in tests}

    def test(self, title: str, is_wanted: Callable[[Test], bool], configuration: str | None = None,
             finish_background: Callable[[], None] = lambda: None) -> None:
        """Runs one kind of tests after the other. Raises `Failed` afterwards if one of them failed.

        `finish_background` waits for other work, before the tests that need the machine to themselves.
        """
        last = LastResults(self.directory)
        with self._phases.phase(f"{title}: compare inputs"):
            wanted = [test for test in list_tests(self.directory, configuration) if is_wanted(test)]
            if not wanted:
                print("tools/test: there is no such test", flush=True)
                raise Failed
            due = self._due(wanted, last)
            print(f"{len(due)} of {len(wanted)} tests have to run", flush=True)
        options = ["--preset", self._preset, *(["-C", configuration] if configuration else [])]
        failures = self._tally.count(Verdict.FAILED)
        # With a sanitizer, the servers of one test keep two cores busy.
        waiting = max(1, CORES // 2) if self._preset in SANITIZER_PRESETS else CORES * WAITING_TESTS_PER_CORE
        for kind, jobs in ((Kind.COMPUTE, CORES), (Kind.WAIT, waiting), (Kind.RUN_ALONE, 1)):
            if kind is Kind.RUN_ALONE:
                with contextlib.suppress(Failed):  # its phase has failed, and so the run
                    finish_background()
            chosen = {test: fingerprint for test, fingerprint in due.items() if kind_of(test) is kind}
            if chosen:
                with contextlib.suppress(Failed), self._phases.phase(f"{title}: tests that {kind.value}"):
                    self._run(chosen, [*options, "--parallel", str(jobs)], last)
        if self._tally.count(Verdict.FAILED) > failures:
            raise Failed

    def _due(self, wanted: list[Test], last: LastResults) -> dict[Test, str]:
        """The tests that have to run, each with the fingerprint of its inputs."""
        inputs = Inputs(self._root, self.directory)
        if self._repeat is Repeat.FAILED:
            return {test: inputs.fingerprint(test) for test in wanted if last.has_failed(test)}
        due = {test: inputs.fingerprint(test) for test in wanted}
        if self._repeat is Repeat.CHANGED:
            due = {test: fingerprint for test, fingerprint in due.items() if not last.has_passed(test, fingerprint)}
            self._tally.unchanged += len(wanted) - len(due)
        return due

    def _run(self, fingerprints: dict[Test, str], options: list[str], last: LastResults) -> None:
        failures = self._tally.count(Verdict.FAILED)
        try:
            for result in run_tests(list(fingerprints), options):
                self._tally.results.append(result)
                last.note(result, fingerprints[result.test])
        finally:
            last.save()  # also after Ctrl-C
        if self._tally.count(Verdict.FAILED) > failures:
            raise Failed
