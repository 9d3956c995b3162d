# SPDX-License-Identifier: Apache-2.0
"""Writes the C++ blocks of README.md and docs/ as functions, which example_runner.cpp calls.

Usage: write_examples.py OUTPUT
Each function begins with the first block of docs/use/client.md, which connects. A block that begins with `struct` stands
before the functions. What the test examples.installed runs is left out: excerpts of examples/, the page about
examples/semaphore, and the complete programs of the README and the tutorial.
"""

import re
import sys
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
DOCUMENTED_SERVERS = '"127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003"'
PAGE_OF_A_PROJECT = ROOT / "docs/use/resources/your_own_type.md"
PAGE_THAT_CONNECTS = "docs/use/client.md"
PAGES_WITH_A_PROGRAM = ("README.md", "docs/learn/tutorial.md")
INCLUDE = re.compile(r"^#include.*$", re.M)
# A variable that a block declares outside any braces.
DECLARATION = re.compile(r"^\w[\w:<>, ]* (\w+) =", re.M)


class Block(NamedTuple):
    document: str
    line: int
    code: str

    @property
    def name(self) -> str:
        return f"{self.document}:{self.line}"

    @property
    def is_definition(self) -> bool:
        return self.code.startswith("struct ")

    @property
    def is_program(self) -> bool:
        return self.document in PAGES_WITH_A_PROGRAM and "int main(" in self.code

    def at_its_place(self) -> str:
        """The code without includes. Compilers and sanitizers name the line of the document."""
        return f'#line {self.line} "{self.document}"\n{INCLUDE.sub("", self.code)}'


def blocks() -> list[Block]:
    found = []
    for path in [ROOT / "README.md", *sorted(set(ROOT.glob("docs/**/*.md")) - {PAGE_OF_A_PROJECT})]:
        text = path.read_text(encoding="utf-8")
        for match in re.finditer(r"^```cpp\n(.*?)^```$", text, re.S | re.M):
            found.append(Block(str(path.relative_to(ROOT)), text.count("\n", 0, match.start(1)) + 1, match[1]))
    return found


def without_layout(code: str) -> str:
    return "".join(re.sub(r"//.*", "", code).split())


def compiled_blocks() -> list[Block]:
    sources = [ROOT / "examples/bank_test.cpp", ROOT / "examples/embedded_replica.cpp", ROOT / "tests/sim/testing/documented_test.cpp",
               ROOT / "tests/sim/guest/command_test.cpp", *ROOT.glob("examples/primary_backup/*pp"), *ROOT.glob("examples/scheduler/*.cpp")]
    simulated = without_layout("".join(path.read_text(encoding="utf-8") for path in sources))
    return [block for block in blocks() if without_layout(block.code) not in simulated and not block.is_program]


def client_blocks() -> list[Block]:
    """The blocks that become functions, after the one that connects."""
    statements = [block for block in compiled_blocks() if not block.is_definition]
    return sorted(statements, key=lambda block: block.document != PAGE_THAT_CONNECTS)


def function_of(block: Block, connect: str) -> str:
    results = "".join(f'  run.note("{name}", {name});\n' for name in DECLARATION.findall(block.code))
    return (f'{{"{block.name}", [](atomix::documents::example_run& run) {{\n{connect}run.begin(*client);\n'
            f"{{\n{block.at_its_place()}{results}}}\n}}}},\n")


def program() -> str:
    first, *others = client_blocks()
    if DOCUMENTED_SERVERS not in first.code:
        raise SystemExit(f"{first.name}: the first example must connect to {DOCUMENTED_SERVERS}")
    connect = first.at_its_place().replace(DOCUMENTED_SERVERS, "run.servers()")
    definitions = "".join(block.at_its_place() for block in compiled_blocks() if block.is_definition)
    includes = sorted({line for block in (first, *others) for line in INCLUDE.findall(block.code)})
    return ("\n".join(includes) + '\n#include "tests/docs/example_run.hpp"\n'
            "using namespace std::chrono_literals;\nusing namespace atomix::documents::reader;\n"
            + definitions + "atomix::documents::example_table atomix::documents::examples() {\nreturn {\n"
            + "".join(function_of(block, connect) for block in others) + "};\n}\n")


if __name__ == "__main__":
    output, source = Path(sys.argv[1]), program()
    if not output.exists() or output.read_text(encoding="utf-8") != source:
        output.write_text(source, encoding="utf-8")
