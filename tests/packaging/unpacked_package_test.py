# SPDX-License-Identifier: Apache-2.0
"""The Debian packages, unpacked but not installed: what is in them, and whether the server runs as its unit says.

What only an installation shows is in installed_package_test.py.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
import tarfile
import unittest
from pathlib import Path

from notify_socket import NotifySocket
from packages import BUILD, SOURCE, WORK, configure, make_packages, start_command

FOLDER = WORK / "unpacked"
SERVER, LIBRARY = FOLDER / "atomix-server", FOLDER / "libatomix-dev"
os.environ["ATOMIX_PROGRAM"] = str(SERVER / "usr/bin/atomix")
sys.path.insert(0, str(SOURCE / "tests/tools"))
from cluster import Process, call, free_ports  # noqa: E402


def run(*command: str | Path) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


def setUpModule() -> None:
    shutil.rmtree(FOLDER, ignore_errors=True)
    for name, file in make_packages(FOLDER).items():
        run("dpkg-deb", "--raw-extract", file, FOLDER / name)


def tearDownModule() -> None:
    shutil.rmtree(FOLDER)


def field(package: Path, name: str) -> str:
    control = (package / "DEBIAN/control").read_text(encoding="utf-8")
    return next(line.split(": ", 1)[1] for line in control.splitlines() if line.startswith(f"{name}: "))


class Contents(unittest.TestCase):
    def test_the_libraries_bring_what_their_cmake_package_looks_for(self) -> None:
        wanted = field(LIBRARY, "Depends")
        for library in ("absl", "asio", "caf", "icu", "isal", "protobuf", "ssl"):
            self.assertIn(f"lib{library}-dev", wanted)
        config = (LIBRARY / "usr/lib/cmake/atomix/atomixConfig.cmake").read_text(encoding="utf-8")
        # One for each of those, and Threads, which is the C library's.
        self.assertEqual(config.count("find_dependency("), 8)

    def test_the_simulator_has_neither_raft_nor_a_resource_type(self) -> None:
        symbols = run("nm", "--demangle", BUILD / "tools/atomix-simulator")
        self.assertIn("atomix::guest::", symbols)
        for name in ("atomix::raft::core", "atomix::raft::log::", "atomix::resources::lock", "atomix::wire::", "atomix::sim::cluster"):
            self.assertFalse(name in symbols, name)
        self.assertIn("--system", run(FOLDER / "atomix-simulator/usr/bin/atomix", "sim", "--help"))

    def test_the_programs_use_the_runtime_of_their_package(self) -> None:
        """That of Debian is too old."""
        for package in (SERVER, FOLDER / "atomix-simulator"):
            for library in ("libstdc++.so.6", "libgcc_s.so.1"):
                self.assertIn(f"{library} => {package}/", run("ldd", package / "usr/bin/atomix"))

    def test_the_server_checks_before_an_upgrade(self) -> None:
        self.assertTrue(os.access(SERVER / "DEBIAN/preinst", os.X_OK))

    def test_the_archive_has_all_but_the_c_library(self) -> None:
        (archive,) = FOLDER.glob("atomix-*.tar.gz")
        run("tar", "-xf", archive, "-C", FOLDER, "--one-top-level=archive")
        for program in ("atomix", "atomix-sim"):
            (path,) = FOLDER.glob(f"archive/*/bin/{program}")
            of_system = {line.split()[0] for line in run("ldd", path).splitlines() if "=>" in line and str(FOLDER) not in line}
            self.assertEqual(of_system - {"libpthread.so.0", "libdl.so.2"}, {"libc.so.6", "libm.so.6"})  # some name those parts too
        for package in ("libssl*", "libasio-dev"):
            self.assertTrue(any(FOLDER.glob(f"archive/*/share/doc/atomix/{package}.copyright")), package)
        self.assertIn("seed 1: valid", run(path.with_name("atomix"), "sim", "--time", "1s"))

    def test_the_image_has_the_program_and_another_user_than_root(self) -> None:
        (file,) = FOLDER.glob("atomix-*.oci.tar")
        with tarfile.open(file) as image:
            (manifest,) = json.load(image.extractfile("manifest.json"))
            self.assertEqual(json.load(image.extractfile(manifest["Config"]))["config"]["User"], "10001:10001")
            with tarfile.open(fileobj=image.extractfile(manifest["Layers"][0])) as layer:
                self.assertEqual({"usr/bin/atomix", "usr/bin/sh", "usr/lib/libc.so.6"} - set(layer.getnames()), set())
                self.assertEqual(layer.getmember("var/lib/atomix").uid, 10001)

    def test_no_file_names_the_folder_of_the_build(self) -> None:
        for file in FOLDER.rglob("*"):
            if file.suffix in (".cmake", ".hpp", ".service", ".toml", ".fish", ".pc"):
                self.assertNotIn(str(SOURCE), file.read_text(encoding="utf-8"), file)

    def test_the_configuration_is_a_conffile_with_the_options_that_the_server_has(self) -> None:
        self.assertEqual((SERVER / "DEBIAN/conffiles").read_text(encoding="ascii"), "/etc/atomix/server.toml\n")
        settings = FOLDER / "all.toml"
        text = (SERVER / "etc/atomix/server.toml").read_text(encoding="utf-8")
        settings.write_text("\n".join(line.removeprefix("#") for line in text.splitlines() if " = " in line), encoding="utf-8")
        printed = call("server", "--config", settings, "--print-config")
        self.assertEqual(printed.returncode, 0, printed.stderr)
        self.assertIn(f'cluster-name = "atomix"  # {settings}', printed.stdout)

    def test_the_unit_is_sound_and_confined(self) -> None:
        if shutil.which("systemd-analyze") is None:
            self.skipTest("needs systemd-analyze: apt-get install systemd")
        unit = SERVER / "lib/systemd/system/atomix.service"
        # In an installed system /lib is /usr/lib, and later versions of systemd look only there.
        shutil.copytree(SERVER / "lib", SERVER / "usr/lib", dirs_exist_ok=True)
        said = run("systemd-analyze", "verify", f"--root={SERVER}", "--man=no", "--recursive-errors=no", unit.name)
        self.assertNotIn("atomix", said)
        # 0 is perfect, 100 is no protection at all.
        run("systemd-analyze", "security", "--offline=yes", "--threshold=15", unit)


class Documents(unittest.TestCase):
    def test_the_manual_has_every_command_and_no_error(self) -> None:
        page = SERVER / "usr/share/man/man1/atomix.1.gz"
        done = subprocess.run(["man", "--warnings", "-E", "UTF-8", "-l", "-P", "cat", str(page)], capture_output=True,
                              text=True, env={**os.environ, "MANWIDTH": "100", "LC_ALL": "C.UTF-8"}, check=True)
        self.assertEqual(done.stderr, "")
        for command in ("atomix server", "atomix map put NAME KEY [VALUE]", "atomix lock run", "atomix sim [SUBCOMMAND]",
                        "atomix sim merge"):
            self.assertIn(f"\n   {command}", done.stdout)

    def completed(self, *words: str) -> list[str]:
        """What bash offers after these words."""
        script = ('source "$1"; shift; compopt() { :; }; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _atomix; '
                  'printf "%s\\n" "${COMPREPLY[@]}"')
        completion = SERVER / "usr/share/bash-completion/completions/atomix"
        return run("bash", "-c", script, "bash", completion, "atomix", *words).split()

    def test_bash_completes_commands_options_choices_and_files(self) -> None:
        self.assertEqual(self.completed("ma"), ["map"])
        self.assertIn("put-if-absent", self.completed("map", ""))
        self.assertEqual(self.completed("map", "put", "get", "--c"), ["--connect", "--cluster-name"])
        self.assertEqual(self.completed("map", "put", "--output", ""), ["table", "json"])
        self.assertEqual(self.completed("server", "--config", f"{SERVER}/et"), [f"{SERVER}/etc"])
        self.assertEqual(self.completed("log", "verify", f"{SERVER}/et"), [f"{SERVER}/etc"])

    def test_fish_and_zsh_read_theirs(self) -> None:
        share = SERVER / "usr/share"
        if shutil.which("fish"):
            said = run("fish", "-c", f"source {share}/fish/vendor_completions.d/atomix.fish; complete -C 'atomix map pu'")
            self.assertEqual([line.split("\t")[0] for line in said.splitlines()], ["put", "put-if-absent"])
        if shutil.which("zsh"):
            run("zsh", "-n", share / "zsh/vendor-completions/_atomix")


class Server(unittest.TestCase):
    def setUp(self) -> None:
        self.settings = SERVER / "etc/atomix/server.toml"
        self.data = FOLDER / "data"
        program, *arguments = start_command(SERVER / "lib/systemd/system/atomix.service")
        self.assertEqual(program, "/usr/bin/atomix")
        self.assertEqual(arguments[:2], ["server", "--config"])
        self.arguments = [*arguments[:2], f"{SERVER}{arguments[2]}", *arguments[3:]]

    def test_without_configuration_it_says_what_is_missing(self) -> None:
        done = call(*self.arguments)
        # The unit does not repeat a start that ends with this code.
        self.assertEqual(done.returncode, 2)
        self.assertIn(f"--id is missing, also in '{self.settings}'", done.stderr)

    def test_with_a_name_and_a_cluster_it_serves(self) -> None:
        original = self.settings.read_text(encoding="utf-8")
        self.addCleanup(self.settings.write_text, original, encoding="utf-8")
        port = free_ports(1)[0]
        configure(self.settings, id="n1", cluster=f"n1=127.0.0.1:{port}", data=str(self.data))
        manager = NotifySocket(f"@atomix-test-{os.getpid()}")
        self.addCleanup(manager.close)
        server = Process(os.environ["ATOMIX_PROGRAM"], *self.arguments, env={"NOTIFY_SOCKET": manager.address})
        self.addCleanup(server.end)
        manager.wait_for("READY=1")
        self.assertEqual(call("value", "set", "v", "1", "--connect", f"127.0.0.1:{port}").stdout, "ok\n")
        server.signal(signal.SIGTERM)
        self.assertEqual(server.wait(), 0)


if __name__ == "__main__":
    unittest.main()
