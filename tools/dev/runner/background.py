# SPDX-License-Identifier: Apache-2.0
"""A command that gets only the processor time which the tests leave idle."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

from phases import Failed, Phases

LOWEST_PRIORITY = 19


def lower_own_priority() -> None:
    """Linux first shares the processors among sessions, and servers of tests have their own. So the session's priority falls too."""
    os.nice(LOWEST_PRIORITY)
    with contextlib.suppress(OSError):
        os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text(str(LOWEST_PRIORITY), encoding="ascii")


@contextlib.contextmanager
def in_background(name: str, command: list[str], phases: Phases) -> Iterator[Callable[[], None]]:
    """Starts the command, and yields a function that prints its output and waits for its end.

    That wait is a phase. It has all of the command's CPU time, and raises `Failed` if the command fails.
    A command that is still running when the block ends is killed.
    """
    def finish() -> None:
        with phases.phase(name):
            assert process.stdout is not None
            for line in process.stdout:
                print(line, end="", flush=True)
            if process.wait() != 0:
                print(f"tools/test: `{' '.join(command)}` ended with {process.returncode}", flush=True)
                raise Failed

    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", start_new_session=True, preexec_fn=lower_own_priority) as process:
        # A signal to our process group does not reach the command's own session.
        before = signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
        try:
            yield finish
        finally:
            signal.signal(signal.SIGTERM, before)
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
