# SPDX-License-Identifier: Apache-2.0
"""A Debian 12 of our own in a folder, for tests that install packages. Needs root, debootstrap and overlayfs.

The system is made once below `cache` and never changed again: each use writes into a layer of its own, which is
removed at the end, with all processes that run inside.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

# What a developer and an administrator have; the packages under test bring everything else.
TOOLS = ("build-essential", "systemd", "man-db", "bash-completion")
ENVIRONMENT = {"DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C.UTF-8", "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
               "HOME": "/root", **{name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}}


def missing() -> str:
    """Why there can be no such system here; empty if there can."""
    if os.geteuid() != 0:
        return "needs root, to mount and to install packages into a folder"
    if shutil.which("debootstrap") is None:
        return "needs debootstrap: apt-get install debootstrap"
    return ""


class CleanDebian:
    """Runs commands in the system. `root` is its root folder, as seen inside and, for files, from outside."""

    def __init__(self, cache: Path) -> None:
        self.cache = cache
        self.base = cache / "debian-12"
        if not self.base.exists():
            self._make_base()
        self.layer = Path(tempfile.mkdtemp(prefix="layer-", dir=cache))
        for name in ("changes", "work", "root"):
            (self.layer / name).mkdir()
        try:
            self._enter(self.base, self.layer)
        except BaseException:
            shutil.rmtree(self.layer)
            raise

    def _enter(self, base: Path, layer: Path | None) -> None:
        """Mounts, in a namespace that lives as long as its first process, and all others in it no longer."""
        root = layer / "root" if layer else base
        layers = f"lowerdir={base},upperdir={layer}/changes,workdir={layer}/work"
        mounts = f"mount -t overlay -o {layers} overlay {root} && " if layer else ""
        self.keeper = subprocess.Popen(
            ["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c",
             f"{mounts}mount -t proc proc {root}/proc && echo mounted && exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        if self.keeper.stdout.readline() != "mounted\n":
            raise RuntimeError(f"cannot mount {root}")
        self.root = root
        children = Path(f"/proc/{self.keeper.pid}/task/{self.keeper.pid}/children").read_text(encoding="ascii")
        self.first = int(children.split()[0])
        shutil.copy("/etc/resolv.conf", self.path("/etc/resolv.conf"))

    def _make_base(self) -> None:
        partial = self.cache / "partial"
        shutil.rmtree(partial, ignore_errors=True)
        self.cache.mkdir(parents=True, exist_ok=True)
        checked(["debootstrap", "--variant=minbase", "bookworm", str(partial)])
        self._enter(partial, None)
        try:
            self.run("apt-get", "-q", "-y", "--no-install-recommends", "install", *TOOLS)
            self.run("apt-get", "clean")
        finally:
            self._leave()
        partial.rename(self.base)

    def path(self, inside: str) -> Path:
        """A file of the system, to be read and written from outside."""
        return Path(f"/proc/{self.first}/root{self.root}{inside}")

    def share(self, folder: Path) -> None:
        """Makes a folder of this machine readable inside, under the same path."""
        self.path(str(folder)).mkdir(parents=True)
        checked(["nsenter", f"--target={self.first}", "--mount", "--pid",
                 "mount", "--bind", "--read-only", str(folder), f"{self.root}{folder}"])

    def command(self, *command: str) -> list[str]:
        """The same command from outside."""
        return ["nsenter", f"--target={self.first}", "--mount", "--pid", "chroot", str(self.root), *command]

    def run(self, *command: str, code: int = 0) -> str:
        """What the command prints; it must end with `code`."""
        return checked(self.command(*command), code)

    def _leave(self) -> None:
        self.keeper.stdin.close()
        self.keeper.wait()
        self.keeper.stdout.close()

    def close(self) -> None:
        self._leave()
        shutil.rmtree(self.layer)


def checked(command: list[str], code: int = 0) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, text=True,
                          env=ENVIRONMENT, check=False)
    if done.returncode != code:
        raise AssertionError(f"{' '.join(command)}\nended with {done.returncode}, not {code}:\n{done.stdout[-4000:]}")
    return done.stdout
