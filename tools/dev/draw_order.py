# SPDX-License-Identifier: Apache-2.0
"""Finds random draws whose order C++ leaves to the compiler. With them, a seed means another run in each build.

The arguments of a call have no order, and neither have the operands of most operators. A draw is a call of a
generator's method, or a call that gets a generator as an argument. A copy of a generator, by a parameter or a lambda,
counts as a draw too. Draws that a function hides are not found.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

GENERATOR = re.compile(r"\bprng&? +(\w+)|\b(?!fork\b)(\w+)(?:\(\))?(?:\.|->)(?:below\(|between\(|chance\([^)]|fork\()")
TAKES_A_COPY = re.compile(r"\b(\w+)\([^()]*\bprng \w+[,)]")
TOKEN = re.compile(r"\w+(?:\(\))?(?:(?:\.|->)(?:next|below|between|chance(?!\(\))|fork)\()?|&&|\|\||::|[<>=!]=|\S")
ORDERING = {";", ",", "&&", "||", "?", ":", "="}  # C++ evaluates one side before the other
CLOSING = {"(": ")", "[": "]", "{": "}"}


@dataclass
class Brackets:
    """What has been read within a pair of brackets."""

    opening: str
    preceded_by: str = ""
    has_statements: bool = False
    next_body_copies: bool = False  # after the `[=` of a lambda
    # Names of generators:
    mentioned: set[str] = field(default_factory=set)
    drawn: set[str] = field(default_factory=set)  # within the brackets, or by the call that they belong to
    by_arguments: set[str] = field(default_factory=set)
    by_earlier_arguments: set[str] = field(default_factory=set)
    by_earlier_operands: set[str] = field(default_factory=set)

    def draw(self, names: set[str]) -> set[str]:
        """Notes a draw. Returns the generators for which it has no order with an earlier one."""
        unordered = names & (self.by_earlier_arguments | self.by_earlier_operands)
        for noted in (self.drawn, self.by_arguments, self.by_earlier_operands):
            noted |= names
        return unordered

    def close(self, inner: Brackets) -> set[str]:
        """Notes the draws of nested brackets. Returns what `draw` returns."""
        self.mentioned |= inner.mentioned
        if inner.has_statements and self.next_body_copies:
            self.next_body_copies = False
            return self.draw(inner.mentioned)
        if inner.has_statements or inner.preceded_by in ("if", "while", "switch"):
            self.by_earlier_operands.clear()
            return set()
        return self.draw(inner.drawn)


def functions_that_copy(code: str) -> set[str]:
    """The names of the functions that take a generator by value."""
    return set(TAKES_A_COPY.findall(code))


def unordered_draws(code: str, copying: set[str]) -> Iterator[tuple[int, str]]:
    """The line and the generator of each such draw.

    `code` has neither comments nor literals. `copying` has the result of `functions_that_copy` for all sources.
    """
    generators = {declared or drawn for declared, drawn in GENERATOR.findall(code)}
    stack, before = [Brackets("")], ""
    for match in TOKEN.finditer(code):
        token, inner = match[0], stack[-1]
        generator, unordered = generators & {re.split(r"\W", token)[0]}, set[str]()
        inner.mentioned |= generator
        if token[-1] in CLOSING:
            stack.append(Brackets(token[-1], before, drawn=generator))
        elif token == CLOSING.get(inner.opening):
            stack.pop()
            unordered = stack[-1].close(inner)
        elif token == "=" and before == "[":
            stack[-2].next_body_copies = True
        elif token == "," and inner.opening == "(":
            inner.by_earlier_arguments |= inner.by_arguments
        elif token in ORDERING:
            inner.by_earlier_operands.clear()
            inner.has_statements |= token == ";"
        elif before in ("(", "[", ",") and inner.opening != "{":
            inner.drawn |= generator
            if inner.preceded_by in copying:
                unordered = inner.draw(generator)
        for name in sorted(unordered):
            yield code.count("\n", 0, match.start()) + 1, name
        before = "(" if token[-1] == "(" else token
