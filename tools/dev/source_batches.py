#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Sources that a compiler can read together, as one that includes them all.

Much of the time of clang-tidy and of a compiler goes into headers, which a batch reads once. No source of a batch
mentions a name that belongs to another one.

As a program, for CMake: reads names of sources as arguments, and prints a number for each, separated by semicolons.
"""

from __future__ import annotations

import re
import sys
from dataclasses import dataclass, field

BATCH = 48  # sources; g++ takes up to 2.8 GB for such a batch
PER_FILE = re.compile(r" -o \S+| -c \S+")
COMMENT_OR_STRING = re.compile(r'//.*|"(?:[^"\\\n]|\\.)*"')
# A name behind `.`, `->` or `std::` is not looked up in a namespace of the project.
WORD = re.compile(r"(?<![\w.])(?<!->)(?<!std::)[A-Za-z_]\w*")
NAMESPACE = re.compile(r"^namespace ([\w:]+) \{$", re.M)
UNNAMED_NAMESPACE = re.compile(r"^namespace \{\n(.*?)^\}(?=  // namespace$)", re.M | re.S)
ALIAS = re.compile(r"^(?:using|namespace|#define) (\w+)(?: =|\()", re.M)
# Lines that start at the left margin and declare something: nothing in a namespace is indented.
DECLARATION = re.compile(r"^[A-Za-z[].*?(?= final\b| : |[(={;]|\[\]|$)", re.M)
# Functions of different actors are overloads: they may have the same name.
ACTOR_FUNCTION = re.compile(r"^[A-Za-z[][^(\n]*?(\w+)\(\s*(\w+_self) self\b", re.M)
LAST_NAME = re.compile(r"(?<!::)\b(?!(?:TEST|TEST_F|TEST_P|RC_GTEST_PROP)\b)(\w+)\s*$")


@dataclass
class Batch:
    """Sources with the same compile options."""

    options: str
    files: list[str] = field(default_factory=list)
    owned: set[str] = field(default_factory=set)
    mentioned: set[str] = field(default_factory=set)

    def can_take(self, options: str, owned: set[str], mentioned: set[str]) -> bool:
        return self.options == options and not self.owned & mentioned and not self.mentioned & owned


def owned_names(text: str) -> set[str]:
    """The names that only this source knows: in an unnamed namespace, aliases, macros, and `main`."""
    unnamed = "".join(UNNAMED_NAMESPACE.findall(text))
    overloads = {f"{name}({actor})" for name, actor in ACTOR_FUNCTION.findall(unnamed)}
    found = (LAST_NAME.search(line) for line in DECLARATION.findall(ACTOR_FUNCTION.sub("", unnamed)))
    mains = {"main"} if "\nint main(" in text else set()
    return {match[1] for match in found if match} | overloads | mains | set(ALIAS.findall(text))


def names_of(text: str) -> tuple[set[str], set[str]]:
    """The names that a source owns, and all that it may refer to, each with its namespace."""
    namespaces = NAMESPACE.findall(text)
    first = NAMESPACE.search(text)
    start = first.start() if first and len(set(namespaces)) == 1 and "#define" not in text else len(text)
    end = max(start, text.rfind("}  // namespace ")) if "}  // namespace " in text else len(text)
    owned = {f"::{name}" for name in owned_names(text[:start] + text[end:])}
    owned |= {f"{namespaces[0]}::{name}" for name in owned_names(text[start:end])}
    scopes = {""} | {name.rsplit("::", up)[0] for name in namespaces for up in range(name.count("::") + 1)}
    words = set(WORD.findall(COMMENT_OR_STRING.sub("", text)))
    words |= {f"{word}({actor})" for actor in words if actor.endswith("_self") for word in words}
    return owned, {f"{scope}::{word}" for scope in scopes for word in words}


def batches_of(sources: dict[str, str], commands: dict[str, str], size: int = BATCH) -> list[Batch]:
    """Puts each source (path -> text) into the first batch that can take it."""
    batches: list[Batch] = []
    # Each batch with CLI11 pays seconds for it: its users come first, and so share few batches.
    for path, text in sorted(sources.items(), key=lambda source: "CLI::" not in source[1]):
        owned, mentioned = names_of(text)
        options = PER_FILE.sub("", commands[path])
        batch = next((b for b in batches if len(b.files) < size and b.can_take(options, owned, mentioned)), None)
        if batch is None:
            batch = Batch(options)
            batches.append(batch)
        batch.files.append(path)
        batch.owned |= owned
        batch.mentioned |= mentioned
    return batches


def write_source(batch: Batch, path: str) -> None:
    """Writes the source that includes the batch."""
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(f'#include "{name}"  // NOLINT\n' for name in batch.files)


def main() -> None:
    sources = {}
    for path in sys.argv[1:]:
        with open(path, encoding="utf-8") as file:
            sources[path] = file.read()
    batches = batches_of(sources, dict.fromkeys(sources, ""))
    number = {path: i for i, batch in enumerate(batches) for path in batch.files}
    print(";".join(str(number[path]) for path in sources), end="")


if __name__ == "__main__":
    main()
