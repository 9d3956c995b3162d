# SPDX-License-Identifier: Apache-2.0
"""Writes what a release prints into COMMIT.session, its names into COMMIT.names, and their uses into COMMIT.uses. See README.md."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

import names  # noqa: E402
import public_names  # noqa: E402
import session  # noqa: E402
import transcript  # noqa: E402


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit")
    parser.add_argument("program", type=Path, help="atomix of that commit, with atomix-sim beside it")
    parser.add_argument("reference", type=Path, help="the folder docs/xml that the target `docs` of that commit has written")
    options = parser.parse_args()
    uses = public_names.read(options.reference).written(options.commit)
    (HERE / f"{options.commit}.uses").write_text("".join(f"{line}\n" for line in uses), encoding="utf-8")
    names_file, session_file = (HERE / f"{options.commit}.{suffix}" for suffix in ("names", "session"))
    found = names.collect(options.program, names.read(names_file))
    names.write(names_file, found)
    steps = transcript.read(session_file)
    for step, form, result in session.play(options.program, names.of_kind("verb", found), steps):
        step.results[form] = transcript.with_masks(step.results.get(form, transcript.Result()), result)
    transcript.write(session_file, steps)


if __name__ == "__main__":
    main()
