#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Builds the program atomix of the last release from the history of the repository, once."""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LAST_RELEASE = "50cddc0a"  # 0.13.0


def build_last_release() -> Path:
    """Returns the program."""
    source = ROOT / "build/last_release" / LAST_RELEASE
    program = source / "build/release/tools/atomix"
    if program.exists():
        return program
    print(f"building atomix of {LAST_RELEASE} in {source}", flush=True)
    archive = subprocess.run(["git", "archive", LAST_RELEASE], cwd=ROOT, stdout=subprocess.PIPE, check=False)
    if archive.returncode != 0:
        sys.exit(f"{ROOT} lacks the commit {LAST_RELEASE}: use a clone with the whole history, or run `git fetch --unshallow`")
    source.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-x", "-C", str(source)], input=archive.stdout, check=True)
    # Without warnings: the compiler may be newer than the release.
    subprocess.run(["cmake", "--preset", "release", "-DATOMIX_TESTS=OFF", "-DCMAKE_CXX_FLAGS=-w"],
                   cwd=source, stdout=subprocess.DEVNULL, check=True)
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(len(os.sched_getaffinity(0)))
    subprocess.run(["cmake", "--build", "--preset", "release", "--parallel", jobs, "--target", "atomix"], cwd=source, check=True)
    return program


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--link", type=Path, required=True, metavar="PATH", help="becomes a symbolic link to that program")
    link = parser.parse_args().link
    program = build_last_release()
    link.unlink(missing_ok=True)
    link.symlink_to(program)


if __name__ == "__main__":
    main()
