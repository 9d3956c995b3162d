# SPDX-License-Identifier: Apache-2.0
"""The manual page: `atomix.1` beside this file, with all commands and options put in place of @COMMANDS@."""

from __future__ import annotations

import re
from collections import Counter

from help_text import Command, Option

# Options that so many commands share are explained once.
SHARED = 10


def roff(text: str) -> str:
    """As plain text of a paragraph."""
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq").replace("`", "\\(ga")
    return re.sub(r"(?m)^\.", r"\\&.", text)


def item(option: Option) -> str:
    names = ", ".join(f"\\fB{roff(name)}\\fR" for name in option.names)
    value = f" \\fI{roff(option.value)}\\fR" if option.value else ""
    remarks = [f"Default: {option.default}."] if option.default not in ("", "0ms") else []
    remarks += [f"Environment: {option.variable}."] if option.variable else []
    text = option.text if option.text.endswith(".") else f"{option.text}."
    return f".TP\n{names}{value}\n{roff(' '.join([text, *remarks]))}\n"


def section(command: Command, explained: set[Option]) -> str:
    usage = " ".join(f"\\fI{roff(word)}\\fR" for word in command.usage.split() if word != "[OPTIONS]")
    positionals = [f".TP\n\\fI{roff(name)}\\fR\n{roff(text)}.\n" for name, text in command.positionals
                   if text != "Name of the resource"]
    options = [item(option) for option in command.options if option not in explained]
    text = command.text if command.text.endswith(".") else f"{command.text}."
    return f".SS \"atomix {' '.join(command.path)} {usage}\"\n{roff(text)}\n{''.join(positionals + options)}"


def manual(program: Command, template: str) -> str:
    verbs = [command for command in program.all() if "SUBCOMMAND" not in command.usage.split()]
    often = Counter(option for command in verbs for option in command.options)
    shared = [option for option, count in often.items() if count >= SHARED]
    return (template.replace("@COMMANDS@\n", "".join(section(command, set(shared)) for command in verbs))
            .replace("@SHARED@\n", "".join(map(item, shared))))
