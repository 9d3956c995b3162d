#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Builds the programs of promised releases from the history of the repository, each once."""

from __future__ import annotations

import argparse
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
# The commits, and where they are built. The oldest is first.
RELEASES = {"a8c318c": "build/first", "21483d5": "build/second", "d13935c8": "build/third", "827f15fa": "build/fourth",
            "3736c825": "build/fifth"}


def build_release(commit: str, name: str = "atomix") -> Path:
    """The program `name` of that commit."""
    source, build = ROOT / RELEASES[commit] / "source", ROOT / RELEASES[commit] / "build"
    program = build / "tools" / name
    if program.exists():
        return program
    print(f"building {name} of {commit} in {build}", flush=True)
    source.mkdir(parents=True, exist_ok=True)
    files = subprocess.run(["git", "archive", commit], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x", "-C", str(source)], input=files, check=True)
    # -w: a warning is an error there, and an earlier release cannot be corrected.
    subprocess.run(
        ["cmake", "-S", str(source), "-B", str(build), "-G", "Ninja", "-DCMAKE_BUILD_TYPE=Release", "-DATOMIX_TESTS=OFF",
         "-DATOMIX_UNITY=ON", "-DATOMIX_SHARE_OBJECTS=OFF", "-DCMAKE_CXX_FLAGS=-w", "--no-warn-unused-cli"],
        stdout=subprocess.DEVNULL, check=True)
    subprocess.run(["cmake", "--build", str(build), "--target", name], check=True)
    return program


def main() -> None:
    parser = argparse.ArgumentParser(description="Builds the program atomix of the newest promised release.")
    parser.add_argument("--link", type=Path, required=True, metavar="PATH", help="becomes a symbolic link to that program")
    link = parser.parse_args().link
    program = build_release(list(RELEASES)[-1])
    link.unlink(missing_ok=True)
    link.symlink_to(program)


if __name__ == "__main__":
    main()
