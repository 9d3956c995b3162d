# SPDX-License-Identifier: Apache-2.0
"""atomix as a part of another project: fetched from a git URL (a file:// of what is here) into user_project/.

The case Subproject looks at what CMake made of it, and compiles two files only: one of the user's and one of ours. The user's program is
linked with the libraries that the build directory has already. The environment is that of installed_test.py.
"""

import json
import os
import re
import shlex
import shutil
import sys
import unittest

from commands import run

BUILD, SOURCE, CXX, WORK = (os.environ[f"ATOMIX_{n}"] for n in ("BUILD", "SOURCE", "CXX", "WORK"))
FLAGS = os.environ.get("ATOMIX_LINK", "")
USER = os.path.join(SOURCE, "tests", "examples", "user_project")
CHECKOUT = os.path.join(WORK, "checkout")
FETCHED = os.path.join(WORK, "fetched")
OURS = "_deps/atomix-build/"

sys.path[:0] = [os.path.join(SOURCE, "tools", "dev"), os.path.join(SOURCE, "tests", "tools")]
from project_files import project_files  # noqa: E402
from cluster import Cluster  # noqa: E402


def check_out() -> str:
    """The files as they are now, as a git repository; its commit. Equal files give an equal one, fetched once."""
    shutil.rmtree(CHECKOUT, ignore_errors=True)
    for path in project_files(SOURCE):
        os.makedirs(os.path.dirname(os.path.join(CHECKOUT, path)), exist_ok=True)
        shutil.copy2(os.path.join(SOURCE, path), os.path.join(CHECKOUT, path))
    run("git", "init", "--quiet", "--initial-branch=main", folder=CHECKOUT)
    run("git", "add", "--all", "--force", folder=CHECKOUT)
    run("env", "GIT_AUTHOR_DATE=@1 +0000", "GIT_COMMITTER_DATE=@1 +0000", "git", "-c", "user.name=test",
        "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false", "commit", "--quiet", "--message=all",
        folder=CHECKOUT)
    return run("git", "rev-parse", "HEAD", folder=CHECKOUT).strip()


COMMIT = check_out()


def configure(build: str, *options: str, source: str = USER) -> None:
    run("cmake", "-S", source, "-B", build, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={CXX}", "-DCMAKE_BUILD_TYPE=Debug",
        f"-DCMAKE_CXX_FLAGS={FLAGS}", f"-DATOMIX_URL=file://{CHECKOUT}", f"-DATOMIX_COMMIT={COMMIT}", *options)


def configure_client() -> str:
    build = os.path.join(WORK, "fetched_client")
    configure(build, source=os.path.join(SOURCE, "tests", "examples", "fetched_client"))
    return build


def setUpModule() -> None:
    configure(FETCHED)


def built_by_default(build: str) -> set[str]:
    """The names of all files that the target `all` needs."""
    return {os.path.basename(path) for path in run("ninja", "-C", build, "-t", "inputs", "all").splitlines()}


class Subproject(unittest.TestCase):
    def test_it_builds_only_what_is_linked_and_installs_nothing(self) -> None:
        needed = built_by_default(FETCHED)
        self.assertEqual({"libatomix_actors.a", "libatomix_resources.a"} - needed, set())
        self.assertEqual({"libatomix_actors_sim.a", "libatomix_service.a", "lock_run.cpp.o"} & needed, set())
        self.assertIn("Total Tests: 0", run("ctest", "-N", folder=FETCHED))
        for folder, _, names in os.walk(os.path.join(FETCHED, OURS)):
            if "cmake_install.cmake" in names:
                with open(os.path.join(folder, "cmake_install.cmake"), encoding="utf-8") as file:
                    self.assertNotIn("file(INSTALL", file.read(), folder)

    def test_its_names_are_its_own(self) -> None:
        """Targets, of which the user has one that is called atomix, and variables of the cache."""
        made = re.findall(rf"^{OURS}\S*/([^/\s]+\.a): ", run("ninja", "-C", FETCHED, "-t", "targets", "all"), re.M)
        self.assertGreater(len(made), 10)
        self.assertEqual([name for name in made if not name.startswith("libatomix_")], [])
        with open(os.path.join(FETCHED, "CMakeCache.txt"), encoding="utf-8") as file:
            names = re.findall(r"^(\w+):(?!INTERNAL|STATIC)", file.read(), re.M)
        # CMake's own, and those of the packages that find_package(atomix) looks for as well. A replica has toml++ compiled in.
        known = r"ATOMIX_|atomix_DIR|CMAKE_|FETCHCONTENT_|GIT_|ICU_|OPENSSL_|PKG_CONFIG_|pkgcfg_lib__OPENSSL|Protobuf_|protobuf_|absl_DIR"
        known += "|nlohmann_json_DIR|tomlplusplus_DIR"
        self.assertEqual([name for name in names if not re.match(known, name)], [])
        self.assertNotIn("CMAKE_INSTALL_LIBDIR", names)

    def test_flags_are_the_users(self) -> None:
        with open(os.path.join(FETCHED, "compile_commands.json"), encoding="utf-8") as file:
            commands = [each["command"] for each in json.load(file)]
        ours = [each for each in commands if OURS in each.split(" -o ")[1]]
        self.assertGreater(len(ours), 50)
        for command in ours:
            self.assertIn(" -w ", command)
            self.assertNotIn("-Wshadow", command)
            self.assertNotIn(f"-I{USER} ", command)
        for command in set(commands) - set(ours):
            self.assertNotIn(" -w ", command)
            self.assertNotRegex(command, r"-I\S*atomix-src")
        self.assertNotIn("-fuse-ld", run("ninja", "-C", FETCHED, "-t", "commands", "app"))

    def test_folders_of_the_same_name_do_not_meet(self) -> None:
        """Ours and the user's have a resources/handle/handle.hpp each."""
        run("ninja", "-C", FETCHED, f"{OURS}resources/CMakeFiles/atomix_handles_common.dir/handle/handle.cpp.o",
            "CMakeFiles/app.dir/Unity/unity_0_cxx.cxx.o")
        link = run("ninja", "-C", FETCHED, "-t", "commands", "app").splitlines()[-1]
        run("sh", "-c", link.replace(f" {OURS}", f" {shlex.quote(BUILD)}/"), folder=FETCHED)
        self.assertIn("lock: ", run(os.path.join(FETCHED, "app")))

    def test_programs_and_installation_on_request(self) -> None:
        build = os.path.join(WORK, "fetched_all")
        configure(build, "-DATOMIX_PROGRAMS=ON", "-DATOMIX_INSTALL=ON")
        self.assertEqual({"lock_run.cpp.o", "testing.cpp.o"} - built_by_default(build), set())
        with open(os.path.join(build, OURS, "tools", "cmake_install.cmake"), encoding="utf-8") as file:
            self.assertIn("tools/atomix\"", file.read())

    def test_a_client_only_needs_no_server(self) -> None:
        needed = built_by_default(configure_client())
        self.assertIn("libatomix_client.a", needed)
        self.assertEqual({f"libatomix_{name}.a" for name in ("actors", "core", "storage", "resources", "net")} & needed, set())


class FetchedClient(unittest.TestCase):
    def test_it_is_built_and_runs(self) -> None:
        build = configure_client()
        run("cmake", "--build", build, "--parallel", str(os.cpu_count()))
        with Cluster(1, program=os.path.join(BUILD, "tools", "atomix")) as cluster:
            self.assertEqual(run(os.path.join(build, "client"), cluster.servers), "the counter is 1\n")


if __name__ == "__main__":
    unittest.main(defaultTest="Subproject")  # FetchedClient takes minutes, and runs only if it is named
