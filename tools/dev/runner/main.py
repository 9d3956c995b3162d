# SPDX-License-Identifier: Apache-2.0
"""Installs missing packages (see tools/setup), builds, and runs the tests.

A test that passed is not repeated until one of its inputs changes (tests/inputs.toml).
Exits with 0 only if everything was built and every check passed.
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import json
import os
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

from background import in_background
from ctest import Test, Verdict
from phases import Failed, Phases
from suite import CORES, Repeat, Suite, Tally

SLOWEST = 10


class Run:
    """One call of tools/test. Each part builds what it needs, and raises `Failed` if it fails."""

    def __init__(self, root: Path, options: argparse.Namespace) -> None:
        self.phases, self.tally = Phases(), Tally()
        self._options = options
        self._suite_of = functools.cache(lambda preset: Suite(root, preset, options.repeat, self.phases, self.tally))
        self._suite = self._suite_of(options.preset)

    def style(self) -> None:
        """layers, sizes, format, public headers, Python types, lint of scripts and clang-tidy"""
        self._test_style()
        self._suite.build("atomix_generated_code")
        self.phases.run("Lint", [*self._lint_command(), "--record"])

    def style_and_product(self) -> None:
        """Both parts, but lint runs while the tests leave a core idle."""
        self._test_style()
        is_wanted = self._build_product(self._suite)
        self._suite.build("atomix_generated_code")
        with in_background("Lint: what the tests left", self._lint_command(), self.phases) as finish_lint:
            self._suite.test(f"Test {self._options.preset}", is_wanted, finish_background=finish_lint)

    def product(self) -> None:
        """what tools/test runs without options"""
        self._test_product(self._options.preset)

    def bugs(self) -> None:
        """random runs must find every planted bug"""
        self.phases.run("Hunt planted bugs", ["tools/dev/bug_zoo", "--binary", self._program(), "--jobs", str(CORES)])

    def seeds(self) -> None:
        """3,000 simulated runs, the same traces in two processes, restarts within each kind of exchange, and long reports"""
        self.phases.run("3,000 seeds", [self._program(), "sim", "--seeds", "1..3000", "--time", "20s", "--jobs", str(CORES)])
        self._suite.build("sim_one_seed", "sim_exchanges_test")
        self._suite.test("Traces", lambda test: "seeds" in test.labels, "Full")

    def compiler(self) -> None:
        """a build with Clang must give the same traces"""
        self._suite.build("sim_one_seed")
        self._suite.test("Second compiler", lambda test: "compiler" in test.labels, "Full")

    def examples(self) -> None:
        """the examples scheduler, semaphore and libraft (2,000 seeds), and a client by FetchContent"""
        self._suite.build("all")
        self._suite.test("Examples", lambda test: "examples" in test.labels, "Full")

    def scripts(self) -> None:
        """the scripts of tools/ whose tests take minutes, and campaigns of guests, our own server among them"""
        self._suite.build("all")
        self._suite.test("Scripts", lambda test: "scripts" in test.labels, "Full")

    def kubernetes(self) -> None:
        """the Helm chart and the manifest against the API server of Kubernetes; needs micromamba"""
        self.phases.run("Kubernetes' programs", ["tools/setup", "--kubernetes"])
        self._suite.configure()
        self._suite.test("Kubernetes", lambda test: "kubernetes" in test.labels, "Full")

    def workflow(self) -> None:
        """the workflow for GitHub, with actionlint; needs micromamba"""
        self.phases.run("actionlint", ["tools/setup", "--workflow"])
        self._suite.configure()
        self._suite.test("Workflow", lambda test: "workflow" in test.labels, "Full")

    def upgrade(self) -> None:
        """a rolling upgrade from the last release, which it builds, and the way back; with and without TLS"""
        command = ["tools/dev/check_upgrade", "--new", self._program()]
        self.phases.run("Upgrade", command)
        self.phases.run("Upgrade with TLS", [*command, "--tls"])

    def search(self) -> None:
        """ten minutes of search in our own server as a guest, half of them with an upgrade from the last release"""
        program = self._program()
        self._suite.build("guest_client", "member_certificates")
        systems = self._suite.directory / "tests/sim/guest/own_server"
        self.phases.run("Last release", ["tools/dev/release_builds.py", "--link", str(systems / "earlier_atomix")])
        for name in ("hunt", "upgrade"):
            self.phases.run(f"Search {name}.toml", [program, "sim", "--system", str(systems / f"{name}.toml"), "--search",
                                                    "--budget", "5m", "--jobs", str(CORES), "--out", str(systems)])

    def dev(self) -> None:
        """each source compiles alone, without a unity build"""
        self._suite_of("dev").build("all")

    def asan(self) -> None:
        """the tests with the address and undefined-behaviour sanitizers"""
        self._test_product("asan")

    def tsan(self) -> None:
        """the tests with the thread sanitizer"""
        self._test_product("tsan")

    def _program(self) -> str:
        self._suite.build("atomix", "atomix-sim")
        return str(self._suite.directory / "tools/atomix")

    def _test_style(self) -> None:
        self._suite.configure()
        self._suite.test("Style", lambda test: "style" in test.labels)

    def _lint_command(self) -> list[str]:
        return ["tools/dev/lint", "--build", str(self._suite.directory)]

    def _test_product(self, preset: str) -> None:
        suite = self._suite_of(preset)
        suite.test(f"Test {preset}", self._build_product(suite))

    def _build_product(self, suite: Suite) -> Callable[[Test], bool]:
        """Builds what the options ask for. The result tells whether they ask for a test."""
        names = None
        if self._options.folders:
            names = suite.build_for(self._options.folders)
        else:
            suite.build("all")
        left_out = {"slow"} if self._options.quick else set()

        def is_wanted(test: Test) -> bool:
            return not test.labels & left_out and ("style" not in test.labels if names is None else test.name in names)

        return is_wanted


PARTS: dict[str, Callable[[Run], None]] = {
    part.__name__: part
    for part in (Run.style, Run.product, Run.bugs, Run.seeds, Run.compiler, Run.examples, Run.scripts,
                 Run.kubernetes, Run.workflow, Run.upgrade, Run.search, Run.dev, Run.asan, Run.tsan)}


def parse_arguments(root: Path, arguments: Sequence[str]) -> argparse.Namespace:
    presets = [p["name"] for p in json.loads((root / "CMakePresets.json").read_bytes())["testPresets"] if not p.get("hidden")]
    parts = "".join(f"\n  {name:<12}{part.__doc__}" for name, part in PARTS.items())
    parser = argparse.ArgumentParser(prog="tools/test", description=__doc__, epilog=f"parts of --full:{parts}",
                                     formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False)
    parser.add_argument("folders", nargs="*", metavar="FOLDER", help="only the tests in this folder of tests/, such as actors")
    parser.add_argument("--preset", choices=presets, default="release", help="default: release; dev rebuilds faster after an edit")
    parser.add_argument("--quick", action="store_true", help="leave out the tests with the label `slow`")
    size = parser.add_mutually_exclusive_group()
    size.add_argument("--style", action="store_true", help="also the style checks and lint, as in continuous integration")
    size.add_argument("--full", nargs="*", choices=PARTS, metavar="PART", help="all parts below, which takes hours; or only these")
    repeat = parser.add_mutually_exclusive_group()
    repeat.add_argument("--failed", dest="repeat", action="store_const", const=Repeat.FAILED, default=Repeat.CHANGED,
                        help="only the tests that failed when they last ran")
    repeat.add_argument("--again", dest="repeat", action="store_const", const=Repeat.ALL,
                        help="also the tests that passed with the same inputs")
    options = parser.parse_args(arguments)
    options.folders = [os.path.normpath(folder).removeprefix("tests/") for folder in options.folders]
    known = sorted(str(path.parent.relative_to(root / "tests")) for path in root.glob("tests/*/**/CMakeLists.txt")
                   if "project(" not in path.read_text(encoding="utf-8"))
    for folder in set(options.folders) - set(known):
        parser.error(f"tests/ has no tests in '{folder}': choose from {', '.join(known)}")
    return options


def summary(run: Run) -> str:
    tally = run.tally
    lines = ["", "== Phases", run.phases.table()]
    if tally.results:
        slowest = sorted(tally.results, key=lambda result: -result.seconds)[:SLOWEST]
        lines += ["", "== Slowest tests", *(f"{result.seconds:7.1f} s  {result.test.name}" for result in slowest)]
    failed = [result.test.name for result in tally.results if result.verdict is Verdict.FAILED]
    if failed:
        lines += ["", "== Failed tests (add --failed to run only these)", *failed]
    lines.append("")
    if tally.unchanged:
        lines.append(f"{tally.unchanged} tests passed earlier with the same inputs (add --again to run them)")
    lines.append(", ".join(f"{tally.count(verdict)} {verdict.value}" for verdict in Verdict))
    if not run.phases.passed():
        lines.append("tools/test: FAILED")
    return "\n".join(lines)


def main(root: Path, arguments: Sequence[str]) -> int:
    options = parse_arguments(root, arguments)
    os.chdir(root)
    os.environ.setdefault("CCACHE_MAXSIZE", "5G")
    if not os.environ.get("HOME"):  # ccache wants a home; a bare container may have none
        os.environ.setdefault("CCACHE_DIR", str(root / "build/ccache"))
    run = Run(root, options)
    try:
        run.phases.run("Packages", ["tools/setup"])
        if options.style:
            run.style_and_product()
        elif options.full is None:
            run.product()
        else:
            # Nobody watches a run of hours: a part that fails does not stop the others.
            for name in options.full or PARTS:
                with contextlib.suppress(Failed):
                    PARTS[name](run)
    except Failed:
        pass
    except KeyboardInterrupt:
        print(f"{summary(run)}\ntools/test: interrupted")
        return 130
    print(summary(run))
    return 0 if run.phases.passed() else 1


if __name__ == "__main__":
    sys.exit(main(Path(__file__).resolve().parents[3], sys.argv[1:]))
