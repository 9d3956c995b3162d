# SPDX-License-Identifier: Apache-2.0
"""The examples of earlier releases, read from the history of the repository."""

import io
import os
import subprocess
import sys
import tarfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "tools"))
from release_builds import RELEASES  # noqa: E402

# Programs that were written for these commits must keep working: docs/operate/versions.md. The oldest is first.
PROMISED = tuple(RELEASES)
SKIPPED = 77  # SKIP_RETURN_CODE of the tests


def git(*arguments: str) -> bytes:
    return subprocess.run(["git", "-C", os.environ["ATOMIX_SOURCE"], *arguments], capture_output=True, check=True).stdout


def exit_unless_there_is_history() -> None:
    """A source archive or a shallow clone lacks the commits. Then the test is skipped."""
    for commit in PROMISED:
        try:
            git("cat-file", "-e", f"{commit}^{{commit}}")
        except (FileNotFoundError, subprocess.CalledProcessError):
            print(f"Skipped: git cannot read the commit {commit} in {os.environ['ATOMIX_SOURCE']}. "
                  "This test needs git, and a clone with the whole history.")
            sys.exit(SKIPPED)


def has_libraft() -> bool:
    """The example needs the version of Debian 12."""
    return subprocess.run(["pkg-config", "--exact-version=0.15.0", "raft"], check=False).returncode == 0


def write_files(commit: str, folder: Path, *paths: str) -> None:
    """Writes these paths of the commit below `folder`, with the commit's time, so that they are not compiled again."""
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "--extract", "--no-same-owner", "--directory", folder], input=git("archive", commit, *paths), check=True)


def write_examples(commit: str, folder: Path) -> None:
    """Makes `folder` equal to examples/ of the commit. Equal files are left alone, so that they are not compiled again."""
    with tarfile.open(fileobj=io.BytesIO(git("archive", f"{commit}:examples"))) as archive:
        files = {folder / member.name: file.read() for member in archive if (file := archive.extractfile(member))}
    if not has_libraft():
        print(f"{commit}: examples/libraft, if it exists, is left out: this system does not have libraft 0.15.0.")
        files = {path: content for path, content in files.items() if not path.is_relative_to(folder / "libraft")}
    for path in [path for path in folder.rglob("*") if path.is_file() and path not in files]:
        path.unlink()
    for path, content in files.items():
        if not path.exists() or path.read_bytes() != content:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)
