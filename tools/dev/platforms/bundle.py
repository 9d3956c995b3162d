# SPDX-License-Identifier: Apache-2.0
"""The programs of a build with the shared libraries that they need, as the files of an archive or an image."""

from __future__ import annotations

import gzip
import io
import re
import shutil
import tarfile
from collections.abc import Iterable
from pathlib import Path

from commands import SOURCE, Failed, run

# readelf's name of a processor -> Debian's name, and its folder of libraries.
PROCESSORS = {"Advanced Micro Devices X86-64": ("amd64", "x86_64-linux-gnu"), "AArch64": ("arm64", "aarch64-linux-gnu")}
# The parts of the C library. They must match the loader, so an archive takes them from the system that runs it.
OF_C_LIBRARY = re.compile(r"ld-linux.*|lib(c|m|dl|rt|pthread|resolv)\.so.*")
# Libraries that are compiled into the programs.
COMPILED_IN = ("libasio-dev", "libcli11-dev", "libtomlplusplus-dev", "nlohmann-json3-dev")


def cached(build: Path, name: str) -> str:
    found = re.search(rf"^{name}:\w+=(.*)$", (build / "CMakeCache.txt").read_text(encoding="utf-8"), re.M)
    return found[1] if found else ""


class Bundle:
    """`folder` gets bin/, lib/ and share/. The programs find lib/ from their own place."""

    def __init__(self, build: Path, folder: Path) -> None:
        self.folder = folder
        self.version = cached(build, "CMAKE_PROJECT_VERSION")
        self._sysroot = Path(cached(build, "ATOMIX_SYSROOT") or "/")
        self._licences = folder / "share/doc/atomix"
        run("cmake", "--install", build, "--component", "server", "--strip", "--prefix", folder)
        self._programs = sorted((folder / "bin").iterdir())
        processor = re.findall(r"Machine: +(.*)", run("readelf", "--file-header", self._programs[0], env={"PATH": "/usr/bin:/bin"}))[0]
        if processor not in PROCESSORS:
            raise Failed(f"there is no archive for the processor {processor}")
        self.architecture, self._triplet = PROCESSORS[processor]
        self._licences.mkdir(parents=True)
        shutil.copy(SOURCE / "LICENSE", self._licences)
        for package in COMPILED_IN:
            self._add_licence(package)
        self._add_runtime(build)
        self._add_libraries(self._programs, with_c_library=False)
        for program in self._programs:
            # Unlike RUNPATH, RPATH also counts for the libraries' own needs.
            run("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib", program)

    def add_system(self) -> Path:
        """Adds the C library and a shell. Returns the path at which the programs expect the loader."""
        shell = self.folder / "bin/sh"
        shutil.copy(self._find("dash", ("usr/bin", "bin")), shell)
        self._add_licence("dash")
        self._add_libraries([*self._programs, shell], with_c_library=True)
        return Path(run("patchelf", "--print-interpreter", self._programs[0]).strip())

    def _find(self, name: str, folders: Iterable[str]) -> Path:
        for folder in folders:
            if (found := self._sysroot / folder / name).exists():
                return found
        raise Failed(f"the programs need {name}, which is not one of Debian's files below {self._sysroot}")

    def _add_runtime(self, build: Path) -> None:
        """The compiler's libraries, which are newer than Debian's."""
        (self.folder / "lib").mkdir()
        for library in map(Path, cached(build, "ATOMIX_RUNTIME").split(";")):
            run(cached(build, "CMAKE_STRIP"), "--strip-unneeded", "-o", self.folder / "lib" / library.name, library)
        shutil.copy(SOURCE / "packaging/debian/gcc-runtime.copyright", self._licences)

    def _add_libraries(self, files: Iterable[Path], with_c_library: bool) -> None:
        target = self.folder / "lib"
        waiting, seen = list(files), set[str]()
        while waiting:
            for name in sorted(set(run("patchelf", "--print-needed", waiting.pop()).split()) - seen):
                seen.add(name)
                if with_c_library or not OF_C_LIBRARY.fullmatch(name):
                    waiting.append(target / name)
                    self._add_library(name)

    def _add_library(self, name: str) -> None:
        if (target := self.folder / "lib" / name).exists():
            return
        shutil.copy(self._find(name, (f"usr/lib/{self._triplet}", f"lib/{self._triplet}")), target)
        # This machine has the same packages as a sysroot, for its own processor.
        pattern = "*-linux-gnu/" + ("libc.so.6" if OF_C_LIBRARY.fullmatch(name) else name)
        owners = [line.split(":")[0] for line in run("dpkg-query", "--search", pattern).splitlines() if not line.startswith("diversion")]
        self._add_licence(min(owners, key=len))

    def _add_licence(self, package: str) -> None:
        source = run("dpkg-query", "--show", "--showformat=${source:Package} ${source:Version}\n", package).splitlines()[0]
        text = Path("/usr/share/doc", package, "copyright").read_bytes()
        (self._licences / f"{package}.copyright").write_bytes(f"From Debian's source package {source}.\n\n".encode() + text)
        for name in set(re.findall(rb"/usr/share/common-licenses/([\w.-]*\w)", text)):
            if (common := Path("/usr/share/common-licenses", name.decode())).exists():
                shutil.copy(common, self._licences)


def tar_of(root: Path, time: int, owners: dict[str, int] | None = None) -> bytes:
    """All below `root`. The same files give the same bytes. They belong to user 0, unless `owners` names their paths."""
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for path in sorted(root.rglob("*")):
            entry = archive.gettarinfo(path, str(path.relative_to(root)))
            entry.uid = entry.gid = (owners or {}).get(entry.name, 0)
            entry.uname, entry.gname, entry.mtime = "", "", time
            entry.mode = 0o1777 if entry.mode & 0o1000 else 0o755 if entry.mode & 0o100 else 0o644
            archive.addfile(entry, io.BytesIO(path.read_bytes()) if entry.isfile() else None)
    return data.getvalue()


def compressed(data: bytes) -> bytes:
    return gzip.compress(data, compresslevel=6, mtime=0)
