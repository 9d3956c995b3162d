# SPDX-License-Identifier: Apache-2.0
"""The phases of a test run: their headings, their times, and the table at the end."""

from __future__ import annotations

import contextlib
import os
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass


class Failed(Exception):
    """A phase failed. Its output says why."""


@dataclass(frozen=True)
class Phase:
    name: str
    seconds: float
    cpu_seconds: float
    passed: bool


def minutes(seconds: float) -> str:
    return "{}:{:02}".format(*divmod(round(seconds), 60))


def cpu_seconds() -> float:
    """The CPU time of this process, and of all children that have ended."""
    return sum(os.times()[:4])


class Phases:
    def __init__(self) -> None:
        self._start = time.monotonic()
        self._ended: list[Phase] = []

    @contextlib.contextmanager
    def phase(self, name: str) -> Iterator[None]:
        """Measures the block. An exception marks the phase as failed, and goes on to the caller."""
        start, cpu_start, passed = time.monotonic(), cpu_seconds(), False
        print(f"\n== {name} ({minutes(start - self._start)} since the start)", flush=True)
        try:
            yield
            passed = True
        finally:
            self._ended.append(Phase(name, time.monotonic() - start, cpu_seconds() - cpu_start, passed))

    def run(self, name: str, *commands: list[str]) -> None:
        """Runs the commands as one phase. Raises `Failed` at the first one that fails."""
        with self.phase(name):
            for command in commands:
                code = subprocess.run(command, check=False).returncode
                if code != 0:
                    print(f"tools/test: `{' '.join(command)}` ended with {code}", flush=True)
                    raise Failed

    def passed(self) -> bool:
        return all(phase.passed for phase in self._ended)

    def table(self) -> str:
        total = Phase("all", time.monotonic() - self._start, cpu_seconds(), self.passed())
        width = max(len(phase.name) for phase in (*self._ended, total))
        rows = [f"{p.name:<{width}} {minutes(p.seconds):>7} {minutes(p.cpu_seconds):>7}{'' if p.passed else '  FAILED'}"
                for p in (*self._ended, total)]
        return "\n".join([f"{'':<{width}} {'TIME':>7} {'CPU':>7}", *rows])
