# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of the scripts in this folder."""

from __future__ import annotations

import shlex
import subprocess
from collections.abc import Mapping
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[3]


class Failed(Exception):
    """The text says what failed, for the user."""


def run(*command: str | Path, env: Mapping[str, str] | None = None, shows_output: bool = False, name: str = "") -> str:
    """Returns the command's standard output, unless that is shown as it comes. `name` stands for the command in errors."""
    words = [str(word) for word in command]
    try:
        done = subprocess.run(words, env=env, stdin=subprocess.DEVNULL, capture_output=not shows_output, text=True, check=False)
    except FileNotFoundError as error:
        raise Failed(f"{words[0]} is missing") from error
    if done.returncode != 0:
        output = "" if shows_output else f":\n{done.stdout[-3000:]}{done.stderr[-3000:]}"
        raise Failed(f"{name or shlex.join(words)} ended with {done.returncode}{output}")
    return done.stdout or ""
