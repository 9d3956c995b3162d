# SPDX-License-Identifier: Apache-2.0
"""Runs the build commands of the tests in this folder."""

import subprocess


def run(*command: str, folder: str | None = None) -> str:
    """Returns the command's output. If the command fails, the test fails with the end of that output."""
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(command)}\n{done.stdout[-3000:]}\n{done.stderr[-3000:]}")
    return done.stdout
