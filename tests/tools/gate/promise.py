# SPDX-License-Identifier: Apache-2.0
"""The newest promised release, and the exceptions from the promise."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping
from pathlib import Path

HERE = Path(__file__).resolve().parent
RELEASE = "3736c825"
EXCEPTIONS = HERE / "exceptions.toml"
CHANGE_LOG = HERE.parents[2] / "CHANGELOG.md"


def entries(kind: str, release: str, path: Path) -> list[dict[str, str]]:
    return [entry for entry in tomllib.loads(path.read_text(encoding="utf-8")).get(kind, []) if entry["release"] == release]


def exceptions(kind: str, release: str, path: Path = EXCEPTIONS) -> set[str]:
    found = entries(kind, release, path)
    for entry in found:
        if not entry.get("corrects"):
            raise ValueError(f"{path}: say in `corrects` which wrong result '{entry['name']}' corrects")
    return {entry["name"] for entry in found}


def switches(release: str, path: Path = EXCEPTIONS) -> dict[str, str]:
    """The tests of the release that are known breaks, each with the switch that restores the old behaviour."""
    table = CHANGE_LOG.read_text(encoding="utf-8").partition("## Changes that can break a program")[2].partition("\n## ")[0]
    found = {entry["name"]: entry["switch"] for entry in entries("known_breaks", release, path)}
    for name, switch in found.items():
        if f"`{switch}" not in table:
            raise ValueError(f"{path}: '{name}' needs `{switch}`, but the change log's table of breaking changes does not name it")
    return found


def breaks(differences: Mapping[str, str], excepted: set[str]) -> str:
    """Describes the differences that are no exceptions, and the exceptions that make no difference. Empty if there are none."""
    return "".join([*(f"\n{name}\n{text}\n" for name, text in differences.items() if name not in excepted),
                    *(f"\n{name}\nis as in the release: remove it from exceptions.toml\n" for name in sorted(excepted - set(differences)))])
