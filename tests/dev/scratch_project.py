# SPDX-License-Identifier: Apache-2.0
"""Runs the scripts of tools/: in this project, or in a tiny one if they build it or write into it."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# With the real presets and compiler options.
CMAKE_HEAD = """cmake_minimum_required(VERSION 4.4)
project(tiny CXX)
include(cmake/AtomixOptions.cmake)
"""


def run_script(name, *arguments, root=ROOT):
    environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1"}
    if root != ROOT:
        environment["CCACHE_DISABLE"] = "1"
    return subprocess.run([root / "tools" / name, *map(str, arguments)], env=environment, capture_output=True, text=True, check=False)


def output_of(name, *arguments, root=ROOT):
    """What a script prints that must succeed."""
    done = run_script(name, *arguments, root=root)
    if done.returncode != 0:
        raise AssertionError(f"tools/{name} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def scratch_project(test, copies, files):
    """A folder that lasts as long as the test: with `copies` of this project's files, and `files`, as path and text."""
    root = Path(test.enterContext(tempfile.TemporaryDirectory(prefix="atomix-scratch-"))).resolve()
    for path in (*copies, *files):
        (root / path).parent.mkdir(parents=True, exist_ok=True)
    for path in copies:
        shutil.copy(ROOT / path, root / path)
    for path, text in files.items():
        (root / path).write_text(text, encoding="utf-8")
        if text.startswith("#!"):
            (root / path).chmod(0o755)
    return root


def cmake_project(test, script, targets, files):
    """A scratch project with one script of tools/, whose CMakeLists.txt ends with `targets`."""
    copies = (f"tools/{script}", "CMakePresets.json", "cmake/AtomixOptions.cmake", "cmake/AtomixLauncher.cmake", "cmake/clang.cmake")
    return scratch_project(test, copies, {"CMakeLists.txt": CMAKE_HEAD + targets, **files})
