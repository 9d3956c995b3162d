#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks what a compiler cannot see: layers, bans, sizes, words and documents.

Usage: tools/dev/check_style.py [--verbose] [--root DIR]
Prints `file:line: rule: what, use X instead`; exits with 1 if anything was found.
The tables below are the rules. If correct code breaks a rule, mend the rule. An entry of EXCEPTIONS is for code that is still to
be corrected, and is an error once it no longer applies.
"""

import argparse
import ast
import fnmatch
import os
import re
import sys
from collections import namedtuple
from collections.abc import Iterator

from draw_order import functions_that_copy, unordered_draws
from project_files import project_files

Finding = namedtuple("Finding", "path line rule text")
Ban = namedtuple("Ban", "rule where allowed pattern instead")

# --- The tables -------------------------------------------------------------------------------------------

# Who may include whom: folder -> (folders of this project, other libraries). `std` is the C++ library,
# `posix` the C headers of the system. The longest path that matches counts.
ANY = ("",)
# What the general simulator may know of the product: no Raft, no messages of our protocol, no log, no resource type.
INTERFACES = ("instrumentation/", "raft/base/", "actors/base/", "actors/program/", "actors/history/", "resources/handle/",
              "net/address.hpp", "net/datagrams.hpp", "net/frame.hpp", "net/transport.hpp", "raft/storage/file_system.hpp")
PRODUCT = ("instrumentation/", "raft/", "net/", "resources/", "actors/")
# The wings of the simulator: path -> (what it may use, its folders). Each folder may also use those before it.
WINGS = {
    "sim/world/": (INTERFACES, ("engine/", "record/", "recording/", "network/", "disk/", "hosts/", "plans/", "faults/", "nodes/")),
    "sim/guest/": ((*INTERFACES, "actors/config/", "sim/world/", "sim/checker/"), ("",)),
    "sim/service/": (
        (*PRODUCT, "server/", "sim/world/", "sim/checker/", "sim/run/"),
        ("counts/", "resources/", "wire/", "damage/", "history/", "invariants/", "cluster/", "faults/", "operator/context/",
         "operator/requests/", "operator/mistakes/", "operator/invariants/", "operator/disaster/", "operator/access/", "operator/", "epilogues/",
         "workload/", "scenario/", "run/", "etcd/"),
    ),
    "sim/": ((*INTERFACES, "actors/config/", "sim/world/", "sim/checker/"), ("report/", "run/")),
}
# What `atomix-simulator` is made of. An experiment may name machines, so their interfaces are there too.
ANY_SYSTEM = (*INTERFACES, "actors/config/", "resources/machine/", "resources/host/", "sim/world/", "sim/checker/", "sim/guest/",
              "sim/report/", "sim/run/", "sim/testing/")
LAYERS = {
    "instrumentation/": (("instrumentation/",), ("std", "absl/")),
    "raft/base/": (("raft/base/",), ("std", "absl/")),
    "raft/base/crc32c.cpp": (("raft/base/",), ("std", "absl/", "isa-l/", "nmmintrin.h")),
    **{f"raft/base/{name}": (("raft/base/",), ("std", "absl/", "unicode/")) for name in ("text.cpp", "utf8.hpp")},
    **{f"raft/base/{name}.cpp": (("raft/base/",), ("std", "absl/", "posix")) for name in ("forks", "threads")},
    "raft/core/": (("instrumentation/", "raft/base/", "raft/core/"), ("std", "absl/")),
    "raft/storage/": (("instrumentation/", "raft/base/", "raft/core/", "raft/storage/"), ("std", "absl/", "posix", "zstd.h")),
    "net/": (
        ("instrumentation/", "raft/base/", "raft/core/", "net/"),
        ("std", "absl/", "posix", "asio", "openssl/", "google/protobuf/"),
    ),
    "resources/": (("instrumentation/", "raft/base/", "resources/"), ("std", "absl/", "google/protobuf/", "cxxabi.h")),
    "actors/": (("instrumentation/", "raft/", "net/", "resources/", "actors/"), ANY),
    "actors/launch/": (("actors/client.hpp", "actors/admin/administration.hpp", "actors/launch/"), ("std", "absl/", "posix")),
    "command_line/": (("raft/base/", "actors/config/", "command_line/"), ("std", "absl/", "posix", "CLI/", "nlohmann/")),
    "server/": ((*PRODUCT, "command_line/", "server/"), ANY),
    "sim/checker/": (("instrumentation/", "raft/base/", "resources/", "actors/history/", "sim/checker/"), ANY),
    "sim/real/": ((*PRODUCT, "sim/world/", "sim/checker/", "sim/report/", "sim/run/", "sim/service/", "sim/real/"), ANY),
    "sim/testing/": (ANY_SYSTEM, ANY),
    "sim/testing/checked_machine.hpp": ((*ANY_SYSTEM, "sim/service/resources/user_type.hpp"), ANY),
    "sim/testing/cluster/": ((*PRODUCT, "sim/"), ANY),
    "tools/": (ANY, ANY),
    "tools/sim/": ((*ANY_SYSTEM, "command_line/", "tools/sim/"), ANY),
    "tools/sim/cluster/": (ANY, ANY),
    "tests/": (ANY, ANY),
    "examples/": (("examples/", "atomix/"), ("std", "absl/", "atomix/", "caf/", "google/protobuf/", "gtest/", "rapidcheck", "raft.h", "asio")),
}

for wing, (outside, folders) in WINGS.items():
    for place, folder in enumerate(folders, 1):
        LAYERS[wing + folder] = ((*outside, *(wing + other for other in folders[:place])), ANY)
# The record of a run holds calls as the checker reads them.
LAYERS["sim/world/record/"] = ((*LAYERS["sim/world/record/"][0], "sim/checker/history/"), ANY)

# Inside of these folders: subfolder -> the other subfolders that it may use. "" stands for the files at the top,
# "*" for all subfolders that are not named here. A subfolder may use the top only if it lists "", or for Protobuf messages.
REPLICA_ACTORS = ("node", "peers", "gateway", "applier", "snapshots")
SUBFOLDERS: dict[str, dict[str, tuple[str, ...]]] = {
    "actors/": {
        "base": (), "config": ("base",), "health": ("base",), "runtime": ("base",), "session": ("base",), "rules": ("base",),
        "state": ("base", "rules"), "messages": ("base", "rules", "state"), "history": (), "launch": ("", "admin"),
        "admin": ("base", "runtime"), "program": ("base", "session", "history"),
        **{actor: ("base", "rules", "state", "messages") for actor in REPLICA_ACTORS},
        "assembly": ("base", "runtime", "rules", "state", "messages", *REPLICA_ACTORS),
        "": ("base", "config", "runtime", "admin", "session", "history", "program", "rules", "state", "assembly"),
    },
    "resources/": {
        "state": (), "machine": ("state",), "host": ("state", "machine"), "handle": ("machine",),
        "local": ("state", "machine", "host", "handle"),
        "access": ("state", "machine", "host", "handle"),
        "leadership": ("handle", "*"),
        "*": ("state", "machine", "handle"),
        "": ("state", "machine", "host", "*"),
    },
    "sim/guest/": {
        "base": (), "tracing": ("base",), "files": ("base",), "ip": ("base",), "sockets": ("base", "files", "ip"),
        "kernel": ("base", "tracing", "files", "ip", "sockets"), "calls": ("base", "tracing", "files", "kernel", "sockets"),
        "scheduler": ("base", "tracing", "files", "kernel", "calls"),
        "images": ("base", "tracing"), "workloads": (), "settings": ("base", "ip", "images", "workloads"),
        "roles": ("base", "files", "ip", "kernel", "scheduler", "images", "workloads", "settings"),
    },
    "sim/checker/": {
        "history": (), "formats": ("history",), "models": ("history",), "search": ("history", "models"),
        "transactions": ("history",), "workloads": ("history", "models"),
        "": ("history", "formats", "models", "search", "transactions", "workloads"),
    },
    "server/": {"http": (), "etcd": ("http",), "admin": ("http",), "": ("admin", "etcd")},
    "tools/cli/": {
        "os": (), "": ("os",), "import": ("",), "jobs": ("os", ""), "bench": ("os", ""),
        "cluster": ("os", "", "import"), "resources": ("os", "", "jobs", "import"),
    },
    "tools/sim/": {"": (), "check": ("",), "cluster": ("",)},
    "tools/": {
        "": (), "cli": (), "sim": ("cli",), "benchmarks/competitors": ("cli",),
    },
}

# Headers of the public face, and what they reach, must not need CAF.
PUBLIC_HEADERS = ("actors/client.hpp", "actors/replica.hpp", "resources/*.hpp", "resources/*/*.hpp")

# Places are the beginnings of paths; `*` stands for any text.
EVERYWHERE = ("",)
PURE = ("raft/core/", "resources/")
# What one actor owns; this also covers the files that a machine includes from its folder.
# Handles are not here: the threads of the user, of the session and of callbacks share them.
ONE_THREAD = ("raft/core/", "resources/host/", "resources/state/", "resources/machine/", "resources/*/machine")
# Code that has the real world as its job, and hands time and chance to the rest.
REAL_WORLD = ("actors/runtime/", "actors/history/history_file", "net/tcp", "net/udp", "command_line/", "server/", "tools/",
              "actors/launch/", "actors/admin/member_search.cpp", "sim/real/")
TEST_TIME = "tests/real_time.hpp"
# Code that defines the functions of the standard library for users' nodes, and its tests.
STANDARD_LIBRARY = ("sim/testing/standard_library/", "tests/sim/testing/standard_library_test.cpp", "tests/sim/testing/own_time_test.cpp")
BANS = [
    Ban("random", EVERYWHERE, STANDARD_LIBRARY, r"(?<![\w:])s?rand\(|std::rand\b|std::uniform_|std::mt19937|std::default_random_engine",
        "raft/base/prng.hpp, seeded from outside"),
    Ban("random", EVERYWHERE, ("actors/runtime/runtime.cpp", *STANDARD_LIBRARY), r"std::random_device",
        "the seed of the process, which is logged"),
    Ban("time", PURE, (), r"_clock::now\b|(?<![\w:.>])time\(|clock_gettime|gettimeofday|std::time\b",
        "the time that the input carries"),
    Ban("threads", ONE_THREAD, (),
        r"std::(recursive_|shared_|timed_)*mutex|std::j?thread\b|std::atomic|std::condition_variable"
        r"|std::(unique|shared|scoped)_lock|std::lock_guard|\bthread_local\b|absl::Mutex",
        "plain members: state belongs to one actor"),
    Ban("unordered", PURE, (), r"\bunordered_(multi)?(map|set)\b|absl::(flat|node)_hash_(map|set)",
        "std::map, std::set or a sorted vector: order must not depend on a hash"),
    Ban("floating-point", PURE, (), r"\b(float|double)\b", "integers, with the unit in the name"),
    # `task<> sleep(...)` declares a coroutine, which waits for a timer.
    Ban("sleep", EVERYWHERE, ("server/admin/", "tools/", "actors/launch/", "sim/real/", TEST_TIME, *STANDARD_LIBRARY,
                              "tests/sim/guest/deep_bugs/twin.hpp"),
        r"\bsleep_(for|until)\b|absl::SleepFor|(?<![\w.>])(?<!\w::)(?<!task<> )(u|nano)?sleep\(\s*[^)\s]",
        "a timer or an event"),
    Ban("poll", ("tests/",), (TEST_TIME,),
        r"this_thread::yield\b|\bsched_yield\b|\b(while|for) \(.*(\bstopwatch\b|\.elapsed\(\))",
        f"an event, or wait_until of {TEST_TIME}"),
    Ban("clock", EVERYWHERE, (*REAL_WORLD, TEST_TIME, *STANDARD_LIBRARY, "sim/testing/campaign/real_stopwatch.hpp", "sim/guest/"), r"_clock::now\b|clock_gettime|gettimeofday",
        "the clock that the world hands in"),
    Ban("json-callback", EVERYWHERE, (), r"\bparse_event_t\b|\bparser_callback_t\b",
        "actors/config/json_shape.hpp: with a callback, the parser's cost is quadratic"),
    Ban("stream-iterator", EVERYWHERE, ("tests/",), r"\bistreambuf_iterator\b",
        "std::getline or `<< file.rdbuf()`: with the iterator, a failed read throws"),
    Ban("stoppable-wait", EVERYWHERE, (), r"\bcondition_variable_any\b",
        "absl::Notification: with a stop token, libstdc++ may report a stop as a timeout"),
    Ban("cout", EVERYWHERE, ("command_line/", "tools/", "examples/"), r"std::cout\b", "a returned text, or a sink that is handed in"),
]
# The functions of the Python tests that may sleep: the one that polls, those whose job is to delay, and that of a guest.
MAY_SLEEP = {"tests/tools/cluster.py": "wait_until", "tests/tools/slow_link.py": "_write", "tests/tools/linked_cluster.py": "_write",
             "tests/tools/distance_test.py": "throttle", "tests/sim/guest/peers.py": "pass_time", "tests/sim/guest/twins.py": "pass_time",
             "tests/sim/guest/log_store.py": "read"}

# Lines: (warn, fail) by kind of file; functions separately; documents only warn.
SIZES = {".cpp": (300, 400), ".hpp": (200, 300)}
FUNCTION_LINES = (50, 70)
SOFT_SIZES = {"tests/scripts/*.txt": 150, "*README.md": 60, "docs/*.md": 180}

NAMES_BANNED = ("util", "utils", "common", "helper", "helpers", "misc", "manager")
WORD_BANNED = "FIX" + "ME"

# Folders whose README.md is their parent's: many of one shape, described once.
README_OF_PARENT = ("actors/*", "resources/*", "server/*", "tools/*", "sim/*", "tests/*", "examples/*")

# (file, rule) -> reason; for the rules `size` and `function-size` the reason starts with the allowed number.
EXCEPTIONS: dict[tuple[str, str], str] = {}

# --- Reading C++ ------------------------------------------------------------------------------------------

TOKENS = re.compile(
    r'//[^\n]*|/\*.*?\*/|R"(?P<d>[^()\\\s]{0,16})\(.*?\)(?P=d)"|"(?:\\.|[^"\\\n])*"'
    r"|(?<![0-9a-fA-F])'(?:\\.|[^'\\\n])+'", re.S)
INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')


def without_texts(source):
    """The source with comments and literals blanked, line numbers kept."""

    def blank(match):
        text = match.group(0)
        lines = "\n" * text.count("\n")
        return '""' + lines if text[0] in 'R"' else " " + lines

    lines = []
    for raw in source.split("\n"):  # an include is not a string literal
        lines.append(raw.replace('"', "\x01") if INCLUDE.match(raw) else raw)
    return TOKENS.sub(blank, "\n".join(lines)).replace("\x01", '"')


def includes(source):
    for number, line in enumerate(source.split("\n"), 1):
        match = INCLUDE.match(line)
        if match:
            yield number, match.group(1), match.group(2)


def functions(code):
    """(first line, last line) of each function body that is not inside another one."""
    code = re.sub(r"^\s*#.*?(?<!\\)$", "", code, flags=re.M)
    stack, head, line, start = [], "", 1, 0
    for char in code:
        line += char == "\n"
        if char == "{":
            inside = "function" in stack
            if inside or re.search(r"\b(namespace|class|struct|union|enum|concept)\b[^()]*$", head):
                kind = "other"
            elif re.search(r"\)[^()]*:[^:]*\w\s*$", head) and "?" not in head:
                kind = "initialiser"
            elif "(" in head and not re.search(r"[=,(]\s*$", head):
                kind, start = "function", line
            else:
                kind = "other"
            stack.append(kind)
            if kind != "initialiser":
                head = ""
        elif char == "}" and stack:
            kind = stack.pop()
            if kind == "function":
                yield start, line
            if kind != "initialiser":
                head = ""
        elif char == ";":
            head = ""
        else:
            head += char


# --- The checks -------------------------------------------------------------------------------------------


class tree:
    """The files of the project and their texts."""

    def __init__(self, root, files):
        self.root, self.files = root, sorted(files)
        self.texts = {}

    def text(self, path):
        if path not in self.texts:
            with open(os.path.join(self.root, path), encoding="utf-8", errors="replace") as file:
                self.texts[path] = file.read()
        return self.texts[path]

    def cpp(self):
        return [f for f in self.files if f.endswith((".cpp", ".hpp"))]

    def exists(self, path):
        return os.path.exists(os.path.join(self.root, path))


def kind_of(name):
    """`std`, `posix` or the name itself."""
    if "/" not in name and "." not in name:
        return "std"
    if name.startswith(("sys/", "netinet/", "arpa/", "net/if", "linux/")) or name in (
            "fcntl.h", "unistd.h", "dirent.h", "errno.h", "signal.h", "poll.h", "netdb.h", "pthread.h"):
        return "posix"
    return name


def check_layers(t):
    for path in t.cpp():
        folder = max((f for f in LAYERS if path.startswith(f)), key=len, default=None)
        if folder is None:
            yield Finding(path, 1, "layers", "no layer has this folder, put it into one of DESIGN's or into LAYERS")
            continue
        own, others = LAYERS[folder]
        for line, quote, name in includes(t.text(path)):
            if quote == '"' and "/" not in name and folder == "examples/":
                continue  # a project of its own: its root is that folder
            if quote == '"' and "/" not in name and not name.endswith(".pb.h"):
                yield Finding(path, line, "include-root", f'"{name}" is relative, use the path from the root instead')
            elif quote == '"' and not name.startswith(own):
                yield Finding(path, line, "layers", f'{folder} must not see "{name}", use what is in {", ".join(own)} instead')
            elif quote == "<" and not kind_of(name).startswith(others):
                yield Finding(path, line, "layers", f"{folder} must not see <{name}>, use {', '.join(others)} instead")


def subfolder_of(path: str, top: str) -> str:
    first, slash, _ = path[len(top):].partition("/")
    if not slash:
        return ""
    if (nested := os.path.dirname(path[len(top):])) in SUBFOLDERS[top]:
        return nested
    return first if first in SUBFOLDERS[top] else "*"


def folder_of_type(path: str) -> str:
    """Such as resources/store, also for the files of its subfolders."""
    return "/".join(path.split("/")[:2])


def check_subfolders(t: "tree") -> Iterator[Finding]:
    for top, arrows in SUBFOLDERS.items():
        for path in (p for p in t.cpp() if p.startswith(top)):
            here = subfolder_of(path, top)
            if here not in arrows:
                yield Finding(path, 1, "layers", "no layer has this folder, put it into SUBFOLDERS")
                continue
            for line, _, name in includes(t.text(path)):
                if not name.startswith(top) or name.endswith(".pb.h") or os.path.dirname(name) == os.path.dirname(path):
                    continue
                is_of_same_part = subfolder_of(name, top) == here and (here != "*" or folder_of_type(name) == folder_of_type(path))
                if not is_of_same_part and subfolder_of(name, top) not in arrows[here]:
                    allowed = ", ".join(top + folder for folder in arrows[here]) or "its own folder"
                    yield Finding(path, line, "layers", f'must not see "{name}", use what is in {allowed} instead')


def check_public(t):
    """No path of includes leads from a public header to CAF."""
    for path in t.cpp():
        if not path.endswith(".hpp") or not any(fnmatch.fnmatch(path, p) for p in PUBLIC_HEADERS):
            continue
        seen, todo = {path}, [path]
        while todo:
            current = todo.pop()
            for line, _, name in includes(t.text(current)):
                if name.startswith("caf/"):
                    yield Finding(current, line, "public", f"{path} reaches <{name}>, use a plain interface instead")
                elif name in t.files and name not in seen:
                    seen.add(name)
                    todo.append(name)


def is_in(path: str, places: tuple[str, ...]) -> bool:
    return any(fnmatch.fnmatch(path, f"{place}*") for place in places)


def parts_of_machines(t: "tree") -> set[str]:
    """The headers of its own folder that a machine includes, directly or not, and their sources."""
    parts, todo = set(), fnmatch.filter(t.cpp(), "resources/*/machine*")
    while todo:
        path = todo.pop()
        for _, _, name in includes(t.text(path)):
            if folder_of_type(name) == folder_of_type(path) and name not in parts:
                found = [f for f in (name, name.removesuffix(".hpp") + ".cpp") if f in t.files]
                parts.update(found)
                todo += found
    return parts


def check_bans(t):
    parts = parts_of_machines(t)
    for path in t.cpp():
        bans = [b for b in BANS if (is_in(path, b.where) or b.where is ONE_THREAD and path in parts) and not is_in(path, b.allowed)]
        for number, line in enumerate(without_texts(t.text(path)).split("\n"), 1):
            for ban in bans:
                match = re.search(ban.pattern, line)
                if match:
                    yield Finding(path, number, ban.rule, f"{match.group(0)} is banned here, use {ban.instead} instead")


def check_draws(t: "tree") -> Iterator[Finding]:
    sources = {path: without_texts(t.text(path)) for path in t.cpp()}
    copying = {name for code in sources.values() for name in functions_that_copy(code)}
    for path, code in sources.items():
        for line, generator in unordered_draws(code, copying):
            yield Finding(path, line, "draw-order",
                          f"the compiler chooses the order of two draws or copies of `{generator}`, use a statement for each instead")


def python_waits(module: ast.Module) -> Iterator[tuple[int, str]]:
    """The lines that sleep or poll, each with a description."""
    events = {last_name(name) for node in ast.walk(module) if isinstance(node, ast.Assign) and "Event()" in ast.unparse(node.value)
              for target in node.targets for name in (target.elts if isinstance(target, ast.Tuple) else [target])}
    for node in ast.walk(module):
        if isinstance(node, (ast.Attribute, ast.Name, ast.alias)) and last_name(node) in ("sleep", "sched_yield"):
            yield node.lineno, last_name(node)
        elif isinstance(node, ast.Attribute) and node.attr == "wait" and ast.unparse(node.value).endswith("Event()"):
            yield node.lineno, "a wait for an event that nothing can set"
        elif isinstance(node, ast.Expr) and (wait := re.match(r"[\w.]*?(\w+)\.wait\([^)]", ast.unparse(node))) and wait[1] in events:
            yield node.lineno, "a timed wait whose result is ignored"
        elif isinstance(node, ast.Call) and ast.unparse(node).startswith("select.select([], [], []"):
            yield node.lineno, "a select on no file"
        elif isinstance(node, ast.While) and any(map(compares_time, ast.walk(node))):
            yield node.lineno, "a loop that watches the clock"


def last_name(node: ast.AST) -> str:
    """`c` for `a.b.c`, and for `c as d` in an import."""
    return node.name if isinstance(node, ast.alias) else ast.unparse(node).rpartition(".")[2]


def compares_time(node: ast.AST) -> bool:
    is_comparison = isinstance(node, ast.Compare) or isinstance(node, ast.Call) and last_name(node.func).startswith("assert")
    return is_comparison and re.search(r"\btime\.(monotonic|time|perf_counter)\(", ast.unparse(node)) is not None


def check_python_waits(t: "tree") -> Iterator[Finding]:
    for path in (p for p in t.files if p.startswith("tests/") and p.endswith(".py")):
        module = ast.parse(t.text(path), path)
        allowed = [range(f.lineno, f.end_lineno + 1) for f in ast.walk(module)
                   if isinstance(f, ast.FunctionDef) and f.name == MAY_SLEEP.get(path)]
        for line, what in python_waits(module):
            if not any(line in lines for lines in allowed):
                yield Finding(path, line, "sleep", f"{what} is banned here, use an event, or wait_until of tests/tools/cluster.py instead")


def check_sizes(t, exceptions):
    for path in t.cpp():
        warn, fail = SIZES[os.path.splitext(path)[1]]
        count = t.text(path).count("\n")
        limit = allowed_number(exceptions, path, "size", fail)
        if count > warn:
            rule = "size" if count > limit else "warn-size"
            yield Finding(path, count, rule, f"{count} lines (aim below {warn}, fails at {fail}), move the second idea out instead")
        warn, fail = FUNCTION_LINES
        limit = allowed_number(exceptions, path, "function-size", fail)
        for first, last in functions(without_texts(t.text(path))):
            lines = last - first + 1
            if lines > warn:
                rule = "function-size" if lines > limit else "warn-function-size"
                yield Finding(path, first, rule, f"a function of {lines} lines (fails at {fail}), use smaller ones instead")
    for path in t.files:
        for pattern, warn in SOFT_SIZES.items():
            if fnmatch.fnmatch(path, pattern) and t.text(path).count("\n") > warn:
                yield Finding(path, 1, "warn-size", f"more than {warn} lines, use a shorter text instead")


def allowed_number(exceptions, path, rule, otherwise):
    reason = exceptions.get((path, rule))
    return int(reason.split()[0]) if reason else otherwise


def check_words(t):
    for path in t.files:
        stem = os.path.basename(path).split(".")[0]
        if set(re.split(r"[_-]", stem)) & set(NAMES_BANNED):
            yield Finding(path, 1, "file-name", f"'{stem}' says nothing, use the name of the one idea in it instead")
        if path.endswith((".cpp", ".hpp", ".proto", ".py", ".cmake", ".md", ".txt")) or "/" in path and "." not in stem:
            for number, line in enumerate(t.text(path).split("\n"), 1):
                if WORD_BANNED in line:
                    yield Finding(path, number, "words", f"{WORD_BANNED} does not merge, use an issue or do it instead")
    for path in t.cpp():
        if not t.text(path).startswith("// SPDX-License-Identifier: Apache-2.0\n"):
            yield Finding(path, 1, "spdx", "no licence line, use `// SPDX-License-Identifier: Apache-2.0` as the first line")
        if path.endswith(".hpp") and "#pragma once" not in t.text(path):
            yield Finding(path, 1, "pragma-once", "a header without guard, use `#pragma once`")


def check_docs(t):
    for folder in sorted({os.path.dirname(f) for f in t.cpp()}):
        shared = any(fnmatch.fnmatch(folder, p) for p in README_OF_PARENT)
        readme = os.path.join(os.path.dirname(folder) if shared else folder, "README.md")
        while shared and readme not in t.files and os.path.dirname(readme):
            readme = os.path.join(os.path.dirname(os.path.dirname(readme)), "README.md")
        if readme not in t.files or readme == "README.md":
            yield Finding(folder, 1, "readme", "a folder that nobody explains, write its README.md")
    for path in t.files:
        if path.endswith(".md"):
            yield from check_document(t, path)


def check_document(t, path):
    titles, fence = 0, None
    for number, line in enumerate(t.text(path).split("\n"), 1):
        if line.lstrip().startswith("```"):
            fence = None if fence is not None else line.strip()[3:]
        elif fence is None:
            titles += line.startswith("# ")
            for target in re.findall(r"\]\(([^)#\s]+)[^)]*\)", re.sub(r"`[^`]*`", "", line)):
                if "://" not in target and not t.exists(os.path.join(os.path.dirname(path), target)):
                    yield Finding(path, number, "link", f"{target} does not exist, use a path that does instead")
        elif fence == "sh":
            command = re.match(r"\s*(tools/[\w./-]+)", line)
            if command and not t.exists(command.group(1)):
                yield Finding(path, number, "command", f"{command.group(1)} does not exist, use a command that does instead")
    if titles != 1:
        yield Finding(path, 1, "title", f"{titles} titles, use exactly one line that starts with `# ` instead")


def check_tables(files):
    """Entries of the tables above that match no file any more."""
    entries = [*PUBLIC_HEADERS, *(f"{folder}*" for folder in LAYERS), *SOFT_SIZES, *MAY_SLEEP]
    entries += [f"{place}*" for ban in BANS for place in (*ban.where, *ban.allowed)]
    for entry in entries:
        if not any(fnmatch.fnmatch(path, entry) for path in files):
            yield Finding("tools/dev/check_style.py", 1, "table", f"no file matches '{entry}', correct or remove the entry")


# --- Exceptions and the front door ------------------------------------------------------------------------


def check(root, files, exceptions):
    """All findings; those that only warn have a rule that starts with `warn-`."""
    t = tree(root, files)
    checks = (check_layers, check_subfolders, check_public, check_bans, check_draws, check_python_waits, check_words, check_docs)
    findings = [f for c in checks for f in c(t)]
    findings += check_sizes(t, exceptions)
    used = {(f.path, f.rule) for f in findings}
    kept = [f for f in findings if (f.path, f.rule) not in exceptions or f.rule in ("size", "function-size")]
    for (path, rule), reason in exceptions.items():
        if (path, rule) not in used and not number_still_needed(t, path, rule, reason):
            kept.append(Finding(path, 1, "exception", f"the exception from '{rule}' no longer applies, remove it"))
    return sorted(set(kept))


def number_still_needed(t, path, rule, reason):
    """An exception from a size holds exactly what is there: it shrinks with the file."""
    if path not in t.files or rule not in ("size", "function-size"):
        return False
    if rule == "size":
        actual, fail = t.text(path).count("\n"), SIZES[os.path.splitext(path)[1]][1]
    else:
        fail = FUNCTION_LINES[1]
        actual = max((b - a + 1 for a, b in functions(without_texts(t.text(path)))), default=0)
    return actual > fail and actual == int(reason.split()[0])


def main():
    parser = argparse.ArgumentParser(description="Checks layers, bans, sizes, words and documents.")
    parser.add_argument("--root", default=os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
    parser.add_argument("--verbose", action="store_true", help="print warnings too")
    options = parser.parse_args()
    files = project_files(options.root)
    findings = [*check(options.root, files, EXCEPTIONS), *check_tables(files)]
    errors = [f for f in findings if not f.rule.startswith("warn-")]
    for f in findings if options.verbose else errors:
        print(f"{f.path}:{f.line}: {f.rule}: {f.text}")
    warnings = len(findings) - len(errors)
    print(f"{len(files)} files, {len(errors)} errors, {warnings} warnings, {len(EXCEPTIONS)} exceptions")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
