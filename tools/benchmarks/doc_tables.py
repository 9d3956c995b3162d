# SPDX-License-Identifier: Apache-2.0
"""Tables of the documents that are written by the programs that measure them.

A table stands directly below a comment that names it: `<!-- table: fail-over -->`.
"""

from __future__ import annotations

from pathlib import Path
from typing import Sequence

DOCS = Path(__file__).resolve().parents[2] / "docs"


def as_markdown(header: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    lines = [header, ["---"] * len(header), *rows]
    return ["| " + " | ".join(cell.replace("|", "\\|") for cell in line) + " |" for line in lines]


def with_table(text: str, name: str, table: Sequence[str]) -> str:
    """`text` with `table` in place of the one of that name."""
    lines = text.split("\n")
    marker = f"<!-- table: {name} -->"
    if lines.count(marker) != 1:
        raise ValueError(f"the document needs one line '{marker}', and has {lines.count(marker)}")
    begin = end = lines.index(marker) + 1
    while end < len(lines) and lines[end].startswith("|"):
        end += 1
    return "\n".join([*lines[:begin], *table, *lines[end:]])


def write_table(page: str, name: str, header: Sequence[str], rows: Sequence[Sequence[str]]) -> None:
    """Replaces a table of `docs/PAGE`."""
    path = (DOCS / page).resolve()
    path.write_text(with_table(path.read_text(encoding="utf-8"), name, as_markdown(header, rows)), encoding="utf-8")
    print(f"written: table '{name}' of {path.relative_to(DOCS.parent)}")
