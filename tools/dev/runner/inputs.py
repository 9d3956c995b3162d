# SPDX-License-Identifier: Apache-2.0
"""What a test depends on, as one hash. tests/inputs.toml describes the rules."""

from __future__ import annotations

import functools
import hashlib
import os
import re
import tomllib
from collections import defaultdict
from collections.abc import Iterable
from fnmatch import fnmatchcase
from pathlib import Path

from ctest import Test

IMPORT = re.compile(r"^\s*(?:from|import) (\w+)", re.M)
# Variables with which a developer makes tests do something else.
VARIABLE = re.compile(r"ATOMIX_|GTEST_|RC_PARAMS$|REWRITE$|\w+SAN_OPTIONS$")
PACKAGES = Path("/var/lib/dpkg/status")
PROGRAMS = ("build/tools/atomix", "build/tools/atomix-sim")


def files_below(path: Path) -> Iterable[Path]:
    return (file for file in (path.rglob("*") if path.is_dir() else [path]) if file.is_file() and "__pycache__" not in file.parts)


class Inputs:
    """Reads each file once: make a new object after a build."""

    def __init__(self, root: Path, build: Path) -> None:
        self._root, self._build = root, build
        table = tomllib.loads((root / "tests/inputs.toml").read_text(encoding="utf-8"))
        groups = table.get("groups", {})
        self._reads: dict[str, list[str]] = {
            names: [path for entry in entries for path in groups.get(entry, [entry])] for names, entries in table["tests"].items()}
        self._modules = defaultdict(list)
        for module in (*root.glob("tests/**/*.py"), *root.glob("tools/**/*.py")):
            self._modules[module.stem].append(module)
        self._hash_of = functools.cache(self._hash_file)
        self._files_of = functools.cache(self._find_files)
        self._imports_of = functools.cache(self._find_imports)

    def fingerprint(self, test: Test) -> str:
        """Changes with the test's command, its environment, its files, and the packages of the machine."""
        variables = sorted(f"{name}={value}" for name, value in os.environ.items() if VARIABLE.match(name))
        files = [(str(file), self._hash_of(file)) for file in sorted(self.files(test))]
        return hashlib.sha256(repr((test.command, test.environment, variables, files)).encode()).hexdigest()

    def files(self, test: Test) -> set[Path]:
        rows = [paths for names, paths in self._reads.items() if fnmatchcase(test.name, names)]
        paths = [path for row in rows for path in row] if rows else self._everything()
        words = (*test.command, *(variable.partition("=")[2] for variable in test.environment))
        # os.path.isfile, because Path.is_file throws for an argument that is too long for a name.
        found = {self._root / word for word in words if os.path.isfile(self._root / word)}
        found.update(*map(self._files_of, paths), files_below(PACKAGES))
        scripts = list(found)
        while scripts:
            imported = self._imports_of(scripts.pop()) - found
            found |= imported
            scripts += imported
        return found

    def unused_paths(self) -> list[str]:
        """The paths of tests/inputs.toml that name no file."""
        return sorted({path for row in self._reads.values() for path in row if not self._files_of(path)})

    def _everything(self) -> list[str]:
        return [*PROGRAMS, *(entry.name for entry in self._root.iterdir() if entry.name not in ("build", ".git", ".cache"))]

    def _find_files(self, path: str) -> set[Path]:
        matches = self._build.glob(path.removeprefix("build/")) if path.startswith("build/") else self._root.glob(path)
        return {file for match in matches for file in files_below(match)}

    def _find_imports(self, file: Path) -> set[Path]:
        """The project's modules that a Python script may import: all that have the name."""
        with open(file, "rb") as opened:
            if file.suffix != ".py" and not re.match(rb"#!.*python", opened.read(64)):
                return set()
        names = IMPORT.findall(file.read_text(encoding="utf-8", errors="replace"))
        return {module for name in names for module in self._modules.get(name, ())}

    @staticmethod
    def _hash_file(file: Path) -> str:
        with open(file, "rb") as opened:
            return hashlib.file_digest(opened, "sha256").hexdigest()
