# SPDX-License-Identifier: Apache-2.0
"""What the parts of tools/dev/check_platforms share: systems, copies of the sources, and the programs to compare with."""

from __future__ import annotations

import filecmp
import functools
import re
import shlex
import shutil
import sys
from collections.abc import Callable
from pathlib import Path

from commands import SOURCE, Failed, run
from debian import CODE_NAMES, System

sys.path.append(str(SOURCE / "tests/tools"))
from cluster import Cluster as Cluster  # noqa: E402, PLC0414

SEEDS = range(239, 263)  # those after 250 draw a focus
COMPILERS = (SOURCE / "build/toolchain", SOURCE / "build/arm64-gcc")  # from tools/setup


def files_of(checkout: Path) -> set[str]:
    listed = run("git", "-c", "safe.directory=*", "-C", checkout, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return {name for name in listed.split("\0") if (checkout / name).is_file()}


def trace_hashes(program: Path | str, shell: Callable[[str], str] = lambda script: run("bash", "-ec", script)) -> list[str]:
    """One for each of SEEDS. A run in which too few calls succeed has exit code 2, and a trace too."""
    output = shell("\n".join(f"{shlex.quote(str(program))} sim --seed {seed} --time 8s || [ $? = 2 ]" for seed in SEEDS))
    hashes: list[str] = re.findall(r"trace hash +(\w+)", output)
    if len(hashes) != len(SEEDS):
        raise Failed(f"{program} printed {len(hashes)} trace hashes for {len(SEEDS)} seeds")
    return hashes


class Workplace:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        folder.mkdir(parents=True, exist_ok=True)

    def checkout(self, name: str) -> Path:
        """A repository with the project's files as they are now. Files that have not changed keep their times."""
        copy = self.folder / name / "checkout"
        if not (copy / ".git").exists():
            run("git", "init", "--quiet", copy)
        run("git", "-C", copy, "fetch", "--quiet", "--update-shallow", "--upload-pack=git -c safe.directory=* upload-pack", SOURCE, "HEAD")
        wanted = files_of(SOURCE)
        for file in files_of(copy) - wanted:
            (copy / file).unlink()
        for file in wanted:
            if not (copy / file).exists() or not filecmp.cmp(SOURCE / file, copy / file, shallow=False):
                (copy / file).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(SOURCE / file, copy / file)
        run("git", "-C", copy, "reset", "--quiet", "--mixed", "FETCH_HEAD")
        run("git", "-C", copy, "add", "--intent-to-add", "--all")
        return copy

    def in_debian(self, release: str, script: str, shows_output: bool = True) -> str:
        """Runs `script` in a checkout on a Debian that began with nothing but apt, git, GCC and CMake."""
        name = f"debian-{release}"
        system = System(self.folder / name / "root", release, "minbase", ("git", "ca-certificates"))
        cache = Path(run("ccache", "--get-config", "cache_dir").strip())
        cache.mkdir(parents=True, exist_ok=True)
        # With the path of this checkout, what this machine has compiled is found in the cache.
        mounts = {SOURCE: self.checkout(name), Path("/root/.cache/ccache"): cache, **{folder: folder for folder in COMPILERS}}
        return system.run(f"cd {shlex.quote(str(SOURCE))}\nPATH=$PWD/build/toolchain/bin:$PATH\n{script}", mounts, shows_output)

    @functools.cached_property
    def packages(self) -> Path:
        """The folder that tools/package writes on Debian 12."""
        self.in_debian("12", "rm -rf build/packages\ntools/package")
        return self.folder / "debian-12/checkout/build/packages"

    @functools.cached_property
    def program(self) -> Path:
        """`atomix` of the archive for x86-64."""
        return self.unpack(self.packages, "amd64") / "bin/atomix"

    def unpack(self, packages: Path, architecture: str) -> Path:
        """Returns the archive's only folder."""
        target = self.folder / f"archive-{architecture}"
        shutil.rmtree(target, ignore_errors=True)
        target.mkdir()
        (file,) = packages.glob(f"*-linux-{architecture}.tar.gz")
        run("tar", "-xf", file, "-C", target)
        (folder,) = target.iterdir()
        return folder

    def compare_traces(self, hashes: list[str]) -> None:
        different = [seed for seed, one, other in zip(SEEDS, hashes, trace_hashes(self.program), strict=True) if one != other]
        if different:
            raise Failed(f"the seeds {different} give other runs than on Debian 12. `atomix sim --trace` shows where they differ")
        print(f"{len(SEEDS)} seeds give the same runs as on Debian 12", flush=True)

    @functools.cached_property
    def caf_archive(self) -> Path:
        """CAF's source archive, from Debian's source package."""
        folder = self.folder / "caf"
        archive = folder / "actor-framework_0.17.6.orig.tar.gz"
        if not archive.exists():
            (folder / "lists/partial").mkdir(parents=True, exist_ok=True)
            (folder / "sources.list").write_text(f"deb-src http://deb.debian.org/debian {CODE_NAMES['13']} main\n", encoding="ascii")
            apt = ("env", "-C", str(folder), "apt-get", "-o", f"Dir::Etc::sourcelist={folder}/sources.list", "-o", "Dir::Etc::sourceparts=-",
                   "-o", f"Dir::State::lists={folder}/lists", "-o", f"Dir::Cache={folder}")
            run(*apt, "update")
            run(*apt, "source", "--tar-only", "--download-only", "actor-framework")
        return archive
