# SPDX-License-Identifier: Apache-2.0
"""Reads the commands of a program, with their options, from what it prints for --help."""

from __future__ import annotations

import re
import subprocess
from dataclasses import dataclass, field

# CLI11 prints descriptions from this column on.
COLUMN = 36
OPTION = re.compile(r"(?P<names>-\S+?)(?: (?P<value>[A-Z:/]+)(?:=(?P<default>.+?))?(?P<many> \.\.\.)?)?"
                    r"(?: \(Env:(?P<variable>\w+)\))?(?: Needs: (?P<needs>-.+))?")


@dataclass(frozen=True)
class Option:
    """`-o,--output FORMAT=table (Env:ATOMIX_FORMAT)`."""

    names: tuple[str, ...]
    value: str
    default: str
    variable: str
    text: str

    def choices(self) -> list[str]:
        """The words that a description such as `How to print: table or json` allows."""
        listed = re.search(r"(?:^|: )((?:\w+, )*\w+ or \w+)$", self.text) if self.value else None
        return re.split(r", | or ", listed[1]) if listed else []


@dataclass
class Command:
    """`path` is empty for the program itself."""

    path: tuple[str, ...]
    text: str
    usage: str
    positionals: list[tuple[str, str]] = field(default_factory=list)
    options: list[Option] = field(default_factory=list)
    commands: list[Command] = field(default_factory=list)

    def all(self) -> list[Command]:
        """This one and all below it."""
        return [self, *(below for command in self.commands for below in command.all())]


def read_command(program: str, path: tuple[str, ...] = ()) -> Command:
    """Asks the program itself, so that nothing can be out of date."""
    printed = subprocess.run([program, *path, "--help"], capture_output=True, text=True, check=True).stdout
    parts = re.fullmatch(r"\s*(.*?)\nUsage: \S+(.*?)\n(.*)", printed, re.S)
    if not parts:
        raise ValueError(f"'{' '.join((program, *path))} --help' prints no usage")
    head, usage, rest = parts.groups()
    command = Command(path, head, usage.strip().removeprefix(" ".join(path)).strip())
    for title, lines in re.findall(r"^(\w+):\n((?:  .*\n)+)", rest, re.M):
        for name, text in entries(lines):
            if not text:
                raise ValueError(f"'{' '.join((program, *path))} --help' does not describe {name!r}")
            if title == "Positionals":
                command.positionals.append((name.split()[0], text))
            elif title == "Options":
                command.options.append(read_option(name, text))
            else:
                command.commands.append(read_command(program, (*path, name)))
    return command


def entries(lines: str) -> list[tuple[str, str]]:
    """Names with their descriptions. A long name has a line for itself."""
    found: list[tuple[str, str]] = []
    for line in lines.splitlines():
        name, text = line[:COLUMN].strip(), line[COLUMN:].strip()
        if not name:
            found[-1] = (found[-1][0], f"{found[-1][1]} {text}".strip())
        elif line[COLUMN - 1:COLUMN] not in ("", " ") or text.startswith("(Env:"):
            found.append((line.strip(), ""))
        else:
            found.append((name, text))
    return found


def read_option(name: str, text: str) -> Option:
    name, _, excluded = name.partition(" Excludes: ")
    if excluded:
        text = f"{text} (not with {', '.join(excluded.split())})"
    match = OPTION.fullmatch(re.sub(r" \[(.+?)\] ?", r"=\1", name))  # CLI11 2.2 and later put a default in brackets
    if match is None:
        raise ValueError(f"not understood in --help: {name!r}")
    part = match.groupdict(default="")
    if part["needs"]:
        text = f"{text} (needs {part['needs']})"
    return Option(tuple(part["names"].split(",")), part["value"], part["default"], part["variable"], text)
