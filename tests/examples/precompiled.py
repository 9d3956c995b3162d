# SPDX-License-Identifier: Apache-2.0
"""Checks of syntax that read common headers only once."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from commands import run

FAST_COMPILE = os.path.join(os.environ["ATOMIX_BUILD"], "fast_compile")
CORES = len(os.sched_getaffinity(0))


class Precompiled:
    """Lists of headers, each precompiled. A list serves only a source that includes all of it anyway, so it hides no missing include."""

    def __init__(self, compiler: Sequence[str], lists: Sequence[Sequence[str]], folder: Path) -> None:
        self._compiler = (FAST_COMPILE, *compiler)
        folder.mkdir(exist_ok=True)
        paths = [folder / f"precompiled_{number}.hpp" for number, _ in enumerate(lists)]
        with ThreadPoolExecutor(CORES) as pool:
            self._files_of = dict(zip(paths, pool.map(self._precompile, paths, lists)))

    def check(self, source: Path) -> tuple[str, set[str]]:
        """What the compiler says if it rejects the source, or else the empty text; and all files that the source includes."""
        done = self._compile("-M", str(source))
        files = files_in(done.stdout)
        if done.returncode == 0:
            usable = [path for path, held in self._files_of.items() if held <= files]
            largest = ["-include", str(max(usable, key=lambda path: len(self._files_of[path])))] if usable else []
            done = self._compile(*largest, "-fsyntax-only", str(source))
        return f"exit code {done.returncode}\n{done.stderr[:3000]}" if done.returncode else "", files

    def _compile(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self._compiler, *arguments], capture_output=True, text=True, check=False)

    def _precompile(self, path: Path, names: Sequence[str]) -> set[str]:
        path.write_text("".join(f"#include <{name}>\n" for name in names), encoding="utf-8")
        run(*self._compiler, "-x", "c++-header", str(path), "-o", f"{path}.gch", "-MD", "-MF", f"{path}.d")
        return files_in(Path(f"{path}.d").read_text(encoding="utf-8")) - {str(path)}


def files_in(rule: str) -> set[str]:
    """The dependencies of a rule for make."""
    return {os.path.normpath(word) for word in rule.split()[1:] if word != "\\"}
