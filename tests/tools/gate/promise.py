# SPDX-License-Identifier: Apache-2.0
"""The newest promised release, and the exceptions from its promise."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping
from pathlib import Path

HERE = Path(__file__).resolve().parent
RELEASE = "827f15fa"


def exceptions(kind: str, path: Path = HERE / "exceptions.toml") -> set[str]:
    entries = tomllib.loads(path.read_text(encoding="utf-8")).get(kind, [])
    for entry in entries:
        if not entry.get("corrects"):
            raise ValueError(f"{path}: say in `corrects` which wrong result '{entry['name']}' corrects")
    return {entry["name"] for entry in entries}


def breaks(differences: Mapping[str, str], excepted: set[str]) -> str:
    """Describes the differences that are no exceptions, and the exceptions that make no difference. Empty if there are none."""
    return "".join([*(f"\n{name}\n{text}\n" for name, text in differences.items() if name not in excepted),
                    *(f"\n{name}\nis as in the release: remove it from exceptions.toml\n" for name in sorted(excepted - set(differences)))])
