# SPDX-License-Identifier: Apache-2.0
"""The parts of tools/dev/check_platforms that build the project with other compilers and libraries."""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

from commands import SOURCE, Failed, run
from workplace import Cluster, Workplace, trace_hashes

CONDA_PACKAGES = ("gxx_linux-64", "libprotobuf", "libabseil", "asio", "cli11", "cpp-httplib", "icu", "isa-l", "libnghttp2",
                  "nlohmann_json", "openssl", "tomlplusplus", "pkg-config")
CLIENT = SOURCE / "tests/examples/fetched_client"
JOBS = str(os.cpu_count())


def debian_12(work: Workplace) -> None:
    """tools/demo, tools/test and tools/package on a new Debian 12"""
    work.in_debian("12", "tools/demo\ntools/test\ntools/package")


def debian_13(work: Workplace) -> None:
    """the same on Debian 13; seeds give the same runs"""
    work.in_debian("13", "tools/demo\ntools/test\ntools/package")
    work.compare_traces(trace_hashes("build/release/tools/atomix", lambda script: work.in_debian("13", script, shows_output=False)))


def conda(work: Workplace) -> None:
    """conda-forge's newest GCC, Protobuf and Abseil: no warning, the demo, the same runs, a client"""
    folder = work.folder / "conda"
    tools, build, parser = folder / "env", folder / "build", folder / "http-parser"
    action = "update" if (tools / "conda-meta").exists() else "create"
    run("micromamba", action, "--yes", "--prefix", tools, "--override-channels", "--channel", "conda-forge", *CONDA_PACKAGES)
    print(*re.findall(r"(?:gxx_linux-64|libprotobuf|libabseil) +\S+", run("micromamba", "list", "--prefix", tools)), sep="\n", flush=True)
    # conda-forge has neither CAF nor a parser for HTTP/1.
    for file, place in (("/usr/include/http_parser.h", "include"), ("/usr/lib/x86_64-linux-gnu/libhttp_parser.a", "lib")):
        (parser / place).mkdir(parents=True, exist_ok=True)
        shutil.copy2(file, parser / place)
    environment = {**os.environ, "PATH": f"{tools}/bin:{os.environ['PATH']}"}

    def make(source: Path, target: Path, *options: str) -> None:
        run("cmake", "-S", source, "-B", target, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={tools}/bin/x86_64-conda-linux-gnu-g++",
            f"-DCMAKE_MAKE_PROGRAM={shutil.which('ninja')}", f"-DCMAKE_PREFIX_PATH={tools};{parser};{folder}/prefix",
            "-DCMAKE_IGNORE_PREFIX_PATH=/usr;/usr/local;/", *options, env=environment)
        run("cmake", "--build", target, "--parallel", JOBS, env=environment, shows_output=True)

    make(SOURCE, build, "--preset=release", "-DATOMIX_OWN_CAF=ON", f"-DATOMIX_CAF_ARCHIVE={work.caf_archive}")  # with -Werror
    program = build / "tools/atomix"
    run(SOURCE / "tools/demo", "--binary", program, shows_output=True)
    work.compare_traces(trace_hashes(program))
    run("cmake", "--install", build, "--component", "dev", "--prefix", folder / "prefix")
    make(SOURCE / "tests/examples/plugin", folder / "plugin")
    with Cluster(1, program=work.program) as cluster:
        run(folder / "plugin/host", cluster.servers, folder / "plugin/libfirst.so", folder / "plugin/libsecond.so", shows_output=True)


def strong_symbols(*arguments: str | Path) -> set[str]:
    """Without the weak ones: those are the standard library's templates, which every object may have."""
    return set(re.findall(r"^\w+ [BDRT] (\S+)$", run("nm", "--defined-only", *arguments), re.M))


def own_caf(work: Workplace) -> None:
    """with ATOMIX_OWN_CAF, a program that uses Debian's CAF is a client too"""
    build = work.folder / "own-caf"
    run("cmake", "-S", CLIENT, "-B", build, "-G", "Ninja", f"-DFETCHCONTENT_SOURCE_DIR_ATOMIX={SOURCE}", "-DWITH_OWN_ACTORS=ON",
        "-DCMAKE_CXX_COMPILER_LAUNCHER=ccache", "-DATOMIX_OWN_CAF=ON", f"-DATOMIX_CAF_ARCHIVE={work.caf_archive}")
    run("cmake", "--build", build, "--parallel", JOBS, shows_output=True)
    (copy,) = build.rglob("libatomix_caf.a")
    if shared := strong_symbols(copy) & strong_symbols("--dynamic", "/usr/lib/x86_64-linux-gnu/libcaf_core.so"):
        raise Failed(f"both copies of CAF define {sorted(shared)[:10]}")
    for library in build.rglob("libatomix_*.a"):
        if found := re.search(r"^.*\bcaf::.*$", run("nm", "--demangle", library), re.M):
            raise Failed(f"{library.name} has a symbol of the namespace caf: {found[0]}")
    with Cluster(1, program=work.program) as cluster:
        output = run(build / "client", cluster.servers)
    if output != "the actor says 42\nthe counter is 1\n":
        raise Failed(f"the client printed: {output}")
    print(output, end="", flush=True)
