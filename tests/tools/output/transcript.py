# SPDX-License-Identifier: Apache-2.0
"""The file of a recorded session: its steps, and what each printed. README.md has the notation."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import TypeVar

MASKS = {"<n>": r"-?\d+(?:\.\d+)?", "<word>": r"\S+", "<words>": r"\S+(?: \S+)*"}
MORE = "<more>"  # the last line or element of a list that may gain others anywhere
STEP = re.compile(r"([$!?&<>]) (.+)")
OUTPUT = re.compile(r"  (text|rows|json)(?:\|(?: (.*))?| exit (-?\d+))")
NO_NEWLINE = "<no newline>"
LINE_END = "<end>"  # follows a blank at the end of a line, which editors would remove

Item = TypeVar("Item")


@dataclass
class Result:
    lines: list[str] = field(default_factory=list)
    code: int = 0

    @staticmethod
    def of(output: str, code: int) -> Result:
        *lines, rest = output.split("\n")
        lines = [line + LINE_END if line != line.rstrip() else line for line in lines]
        return Result([*lines, rest + NO_NEWLINE] if rest else lines, code)

    def written(self, form: str) -> list[str]:
        return [f"  {form}| {line}".rstrip() for line in self.lines] + ([f"  {form} exit {self.code}"] if self.code else [])


@dataclass(eq=False)
class Step:
    section: str
    kind: str
    command: str
    comments: list[str]  # the lines before it
    results: dict[str, Result] = field(default_factory=dict)  # by form; without one, it printed nothing and exited with 0


def read(path: Path) -> list[Step]:
    steps: list[Step] = []
    comments: list[str] = []
    section = ""
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        if step := STEP.fullmatch(line):
            steps.append(Step(section, step[1], step[2], comments))
            comments = []
        elif steps and (output := OUTPUT.fullmatch(line)):
            result = steps[-1].results.setdefault(output[1], Result())
            if output[3]:
                result.code = int(output[3])
            else:
                result.lines.append(output[2] or "")
        elif not line or line.startswith("#"):
            section = line.removeprefix("## ") if line.startswith("## ") else section
            comments.append(line)
        else:
            raise ValueError(f"{path}:{number}: this is no step, output or comment. See README.md beside it")
    return steps


def write(path: Path, steps: list[Step]) -> None:
    lines = []
    for step in steps:
        lines += [*step.comments, f"{step.kind} {step.command}"]
        lines += [line for form in ("text", "rows", "json") for line in step.results.get(form, Result()).written(form)]
    path.write_text("\n".join(lines) + "\n", encoding="utf-8")


def text_fits(recorded: str, found: str, is_padded: bool = False) -> bool:
    """No mask matches the gap between two columns."""
    def pattern(part: str) -> str:
        return "  +" if is_padded and part.startswith("  ") and not part.strip(" ") else MASKS.get(part) or re.escape(part)

    return re.fullmatch("".join(map(pattern, re.split(f"({'|'.join(MASKS)}|  +)", recorded))), found) is not None


def list_fits(recorded: list[Item], found: list[Item], item_fits: Callable[[Item, Item], bool]) -> bool:
    if recorded[-1:] == [MORE]:
        return all(any(item_fits(item, other) for other in found) for item in recorded[:-1])
    return len(recorded) == len(found) and all(map(item_fits, recorded, found))


def value_fits(recorded: object, found: object) -> bool:
    """Objects may have gained fields."""
    if isinstance(recorded, dict):
        return isinstance(found, dict) and all(key in found and value_fits(value, found[key]) for key, value in recorded.items())
    if isinstance(recorded, list):
        return isinstance(found, list) and list_fits(recorded, found, value_fits)
    if recorded == "<number>":
        return type(found) in (int, float)
    if isinstance(recorded, str):
        return isinstance(found, str) and text_fits(recorded, found)
    return type(recorded) is type(found) and recorded == found


def document(lines: list[str]) -> object:
    """None unless the lines are one JSON object or array."""
    try:
        value = json.loads("\n".join(lines))
    except ValueError:
        return None
    return value if isinstance(value, (dict, list)) else None


def line_fits(recorded: str, found: str, is_padded: bool) -> bool:
    if (value := document([recorded])) is not None:
        return value_fits(value, document([found]))
    return text_fits(recorded, found, is_padded)


def has_masks(result: Result) -> bool:
    """Then the widths of a table's columns vary too. `$N1` stands for an address."""
    return any(mask in line for line in result.lines for mask in (*MASKS, MORE, "$N"))


def fits(recorded: Result, found: Result) -> bool:
    return recorded.code == found.code and list_fits(recorded.lines, found.lines, partial(line_fits, is_padded=has_masks(recorded)))


def list_with_masks(recorded: list[Item], found: list[Item], item_with_masks: Callable[[Item, Item], Item]) -> list[Item]:
    if recorded[-1:] == [MORE]:
        return recorded  # to be extended by hand
    return [*map(item_with_masks, recorded, found), *found[len(recorded):]]


def value_with_masks(recorded: object, found: object) -> object:
    if isinstance(recorded, dict) and isinstance(found, dict):
        return {key: value_with_masks(recorded.get(key), value) for key, value in found.items()}
    if isinstance(recorded, list) and isinstance(found, list):
        return list_with_masks(recorded, found, value_with_masks)
    return recorded if value_fits(recorded, found) else found


def with_masks(recorded: Result, found: Result) -> Result:
    """`found`, with those masks of `recorded` that still fit."""
    def line(old: str, new: str) -> str:
        if (value := document([new])) is not None:
            return json.dumps(value_with_masks(document([old]), value), ensure_ascii=False, separators=(",", ":"))
        return old if line_fits(old, new, has_masks(recorded)) else new

    return Result(list_with_masks(recorded.lines, found.lines, line), found.code)
