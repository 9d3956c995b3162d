# SPDX-License-Identifier: Apache-2.0
"""Builds and runs the project on other systems, toolchains and processors. All parts take about two hours on two cores.

It needs root on Debian 12 for x86-64, Debian's mirror, and micromamba.
A part keeps its files, so a second run builds only what has changed. Exits with 0 only if every part passed.
"""

from __future__ import annotations

import argparse
import os
import platform
import sys
import time
from collections.abc import Callable
from pathlib import Path

import downloads
import toolchains
from commands import SOURCE, Failed, run
from debian import this_release
from workplace import Workplace

PARTS: dict[str, Callable[[Workplace], None]] = {
    "debian-12": toolchains.debian_12, "debian-13": toolchains.debian_13, "conda": toolchains.conda, "own-caf": toolchains.own_caf,
    "archive": downloads.archive, "arm64": downloads.arm64}


def parse_arguments() -> argparse.Namespace:
    parts = "".join(f"\n  {name:<11}{part.__doc__}" for name, part in PARTS.items())
    parser = argparse.ArgumentParser(prog="tools/dev/check_platforms", description=__doc__, epilog=f"parts:{parts}",
                                     formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False)
    parser.add_argument("parts", nargs="*", metavar="PART", help="default: all")
    parser.add_argument("--work", type=Path, default=SOURCE / "build/platforms", metavar="DIR",
                        help="for the systems and builds, about 15 GB; default: build/platforms")
    options = parser.parse_args()
    for name in set(options.parts) - set(PARTS):
        parser.error(f"there is no part '{name}': choose from {', '.join(PARTS)}")
    return options


def main() -> int:
    options = parse_arguments()
    if os.geteuid() != 0 or this_release() != "12" or platform.machine() != "x86_64":
        raise Failed("this needs root on Debian 12 for x86-64: it installs and enters Debian systems in folders")
    for option in ("--toolchain", "--platforms"):
        run(SOURCE / "tools/setup", option, shows_output=True)
    work = Workplace(options.work.resolve())
    verdicts = {}
    for name in options.parts or PARTS:
        print(f"== {name}: {PARTS[name].__doc__}", flush=True)
        began = time.monotonic()
        try:
            PARTS[name](work)
            verdict = "passed"
        except (Failed, AssertionError, OSError) as error:
            print(error, flush=True)
            verdict = "FAILED"
        verdicts[name] = (verdict, time.monotonic() - began)
    print("\n== Platforms")
    for name, (verdict, seconds) in verdicts.items():
        print(f"{name:<11}{verdict}  {seconds / 60:5.1f} min")
    return 0 if all(verdict == "passed" for verdict, _ in verdicts.values()) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Failed as failure:
        sys.exit(f"tools/dev/check_platforms: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
