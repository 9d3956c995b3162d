# SPDX-License-Identifier: Apache-2.0
"""Debian systems in folders: whole ones to run commands in, and the libraries of another processor to link with."""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path

from commands import SOURCE, Failed, run

CODE_NAMES = {"12": "bookworm", "13": "trixie"}

# The arguments are the root, pairs of a folder and its place in the root, "--" and the command.
# pivot_root, since a process below chroot may not make user namespaces.
ENTER = """set -e
root=$1; shift
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
for folder in dev sys; do mount --rbind /$folder "$root/$folder"; done
while [ "$1" != -- ]; do mkdir -p "$root$2"; mount --bind "$1" "$root$2"; shift 2; done
shift
cd "$root"
pivot_root . mnt
if command -v umount >/dev/null; then umount -l /mnt; fi  # a bare system has none
cd /
exec "$@"
"""


def this_release() -> str:
    """Such as "12"; empty if this is no Debian."""
    text = Path("/etc/os-release").read_text(encoding="utf-8")
    found = re.search(r'^VERSION_ID="(\d+)"$', text, re.M)
    return found[1] if found and re.search("^ID=debian$", text, re.M) else ""


def bootstrap(folder: Path, release: str, *options: str) -> None:
    """Makes `folder` unless it is there with these options. It has this machine's settings for reaching Debian's mirror."""
    stamp, wanted = folder / ".options", " ".join((release, *options))
    if stamp.exists() and stamp.read_text(encoding="utf-8") == wanted:
        return
    print(f"Fetching Debian {release} into {folder} ...", flush=True)
    shutil.rmtree(folder, ignore_errors=True)
    folder.parent.mkdir(parents=True, exist_ok=True)
    settings = [f"--aptopt={line}" for line in run("apt-config", "dump", "Acquire").splitlines() if re.search("::(Proxy|Check-)", line)]
    run("mmdebstrap", "--quiet", *settings, *options, CODE_NAMES[release], folder)
    stamp.write_text(wanted, encoding="utf-8")


def make_sysroot(folder: Path, architecture: str) -> None:
    """Unpacks the libraries of packaging/debian-build.txt for another processor, from this machine's release."""
    release = this_release()
    if release not in CODE_NAMES:
        raise Failed("a build for another processor needs Debian 12 or 13")
    lines = (SOURCE / "packaging/debian-build.txt").read_text(encoding="utf-8").splitlines()
    choices = [line.replace(" ", "").split("|") for line in lines if line.endswith("-dev")]
    packages = [next((name for name in names if run("apt-cache", "madison", name)), names[-1]) for names in choices]
    mode = "root" if os.geteuid() == 0 else "chrootless"
    bootstrap(folder, release, f"--mode={mode}", "--variant=extract", "--skip=check/qemu", f"--architectures={architecture}",
              f"--include={','.join(packages)},dash")  # the shell of the image
    # An absolute link, such as libm.so, would lead out of the folder. The linker would then take the static library.
    for link in folder.glob("usr/lib/*/*.so"):
        if link.is_symlink() and (target := link.readlink()).is_absolute():
            link.unlink()
            link.symlink_to(os.path.relpath(folder / target.relative_to("/"), link.parent))


class System:
    """A Debian of its own. It starts no services, and its processes and mounts end with each command."""

    def __init__(self, folder: Path, release: str, variant: str, packages: Sequence[str] = ()) -> None:
        self.folder = folder
        bootstrap(folder, release, f"--variant={variant}", *(f"--include={name}" for name in packages))
        policy = folder / "usr/sbin/policy-rc.d"
        policy.write_text("#!/bin/sh\nexit 101\n", encoding="ascii")
        policy.chmod(0o755)
        for name in ("etc/resolv.conf", "etc/hosts"):
            shutil.copy(f"/{name}", folder / name)

    def run(self, script: str, mounts: Mapping[Path, Path], shows_output: bool = True) -> str:
        """`mounts` maps places inside to folders of this machine."""
        pairs = [path for place, folder in mounts.items() for path in (folder, place)]
        proxies = [f"{name}={value}" for name, value in os.environ.items() if name.lower().endswith("_proxy")]
        # The shell stays the first process, and so collects those whose parents have ended.
        return run("unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", ENTER, "sh", self.folder, *pairs, "--",
                   "env", "-i", "HOME=/root", "LANG=C.UTF-8", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", *proxies,
                   "bash", "-ec", f"{script}\nexit", shows_output=shows_output, name=f"{script!r} in {self.folder}")
