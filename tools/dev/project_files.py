# SPDX-License-Identifier: Apache-2.0
"""Lists the files that tools/dev/format and tools/dev/check_style.py look at. As a program, it ends each path with a zero byte."""

from __future__ import annotations

import os
import subprocess
import sys


def listed_by_git(root: str, *options: str) -> list[str]:
    """Empty if there is no git, or no repository."""
    try:
        listed = subprocess.run(["git", "ls-files", "-z", *options], cwd=root, capture_output=True, check=True).stdout
    except (OSError, subprocess.CalledProcessError):
        return []
    return [path for path in os.fsdecode(listed).split("\0") if os.path.isfile(os.path.join(root, path))]


def found_on_disk(root: str) -> list[str]:
    files = []
    for folder, folders, names in os.walk(root):
        folders[:] = [f for f in folders if not f.startswith(".") and f not in ("build", "__pycache__")]
        files += [os.path.relpath(os.path.join(folder, name), root) for name in names if not name.startswith(".")]
    return files


def project_files(root: str) -> list[str]:
    """What git tracks, and new files in the project's folders. Without git, all but hidden files and build folders.

    Other new files are the user's own, such as the tutorial's program or the build folder of an IDE.
    """
    tracked = listed_by_git(root)
    if not tracked:
        return found_on_disk(root)
    folders = tuple({path.split("/")[0] + "/" for path in tracked})
    return tracked + [path for path in listed_by_git(root, "--others", "--exclude-standard") if path.startswith(folders)]


if __name__ == "__main__":
    sys.stdout.buffer.writelines(os.fsencode(path) + b"\0" for path in project_files("."))
