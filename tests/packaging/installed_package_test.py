# SPDX-License-Identifier: Apache-2.0
"""The life of the Debian packages in a clean Debian 12: install, configure, serve, build against, upgrade, remove, purge.

The first run makes that system from Debian's archive; it is kept in ATOMIX_WORK.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import unittest

from clean_debian import CleanDebian, missing
from notify_socket import NotifySocket
from packages import SOURCE, WORK, configure, make_packages, start_command

os.environ.setdefault("ATOMIX_PROGRAM", "atomix")
sys.path.insert(0, str(SOURCE / "tests/tools"))
from cluster import PATIENCE, free_ports  # noqa: E402

UNIT = "/lib/systemd/system/atomix.service"
SETTINGS = "/etc/atomix/server.toml"
DATA = "/var/lib/atomix"
TOOLCHAIN = SOURCE / "build/toolchain"
CLIENT = """\
cmake_minimum_required(VERSION 4.4)
project(client LANGUAGES CXX)
find_package(atomix REQUIRED COMPONENTS client)
add_executable(client /usr/share/doc/libatomix-dev/examples/distributed_value.cpp)
target_link_libraries(client PRIVATE atomix::client)
"""


@unittest.skipIf(missing(), missing())
class InstalledPackage(unittest.TestCase):
    def setUp(self) -> None:
        out = WORK / "packages"
        shutil.rmtree(out, ignore_errors=True)
        self.addCleanup(shutil.rmtree, out)
        self.packages = make_packages(out)
        again = make_packages(out / "again")
        for name, file in self.packages.items():
            self.assertEqual(file.read_bytes(), again[name].read_bytes(), f"{name} is not reproducible")
        self.debian = CleanDebian(WORK)
        self.addCleanup(self.debian.close)

    def test_life(self) -> None:
        for step in (self.install, self.check_the_unit, self.start_without_configuration, self.serve, self.read_the_manual,
                     self.complete, self.upgrade, self.remove, self.purge):
            print(step.__name__.replace("_", " "), flush=True)
            step()

    def test_the_simulator_alone_finds_the_lost_write_of_redis(self) -> None:
        file = self.packages["atomix-simulator"]
        shutil.copy(file, self.debian.path("/tmp"))
        self.apt("update")
        self.apt("install", f"/tmp/{file.name}", "redis-server", "python3-redis")
        system = "/usr/share/doc/atomix-simulator/examples/systems/redis/sentinel.toml"
        said = self.debian.run("atomix", "sim", "--system", system, "--search", "--budget", "10m", "--stop-at-first",
                               "--shrink-tries", "0", "--out", "/tmp", code=1)
        self.assertIn('"acknowledged appends survive" is violated', said)
        # The server's package takes the name over, and keeps it when the simulator is upgraded.
        shutil.copy(self.packages["atomix-server"], self.debian.path("/tmp"))
        self.apt("install", f"/tmp/{self.packages['atomix-server'].name}")
        self.debian.run("dpkg", "--install", f"/tmp/{file.name}")
        self.assertIn("lock", self.debian.run("atomix", "--help"))

    def apt(self, *command: str) -> str:
        return self.debian.run("apt-get", "-q", "-y", "--no-install-recommends", *command)

    def install(self) -> None:
        for file in self.packages.values():
            shutil.copy(file, self.debian.path("/tmp"))
        self.apt("update")
        said = self.apt("install", *(f"/tmp/{file.name}" for file in self.packages.values()))
        self.assertIn(f"Set id and cluster in {SETTINGS}", said)
        self.assertEqual(self.debian.run("systemctl", "is-enabled", "atomix", code=1), "disabled\n")

    def check_the_unit(self) -> None:
        self.assertNotIn("atomix", self.debian.run("systemd-analyze", "verify", UNIT))

    def start_command(self) -> list[str]:
        """What systemd would run, as whom."""
        user = ("setpriv", "--reuid=atomix", "--regid=atomix", "--init-groups", "--no-new-privs", "--bounding-set=-all")
        return self.debian.command(*user, *start_command(self.debian.path(UNIT)))

    def start_without_configuration(self) -> None:
        done = subprocess.run(self.start_command(), capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 2)
        self.assertIn(f"--id is missing, also in '{SETTINGS}'", done.stderr)

    def serve(self) -> None:
        port = free_ports(1)[0]
        configure(self.debian.path(SETTINGS), id="n1", cluster=f"n1=127.0.0.1:{port}")
        # As StateDirectory= does.
        self.debian.run("install", "-d", "-o", "atomix", "-g", "atomix", "-m", "0700", DATA)
        manager = NotifySocket(f"@atomix-test-{os.getpid()}")
        self.addCleanup(manager.close)
        server = subprocess.Popen(self.start_command(), env={**os.environ, "NOTIFY_SOCKET": manager.address})
        try:
            manager.wait_for("READY=1")
            self.build_a_client(f"127.0.0.1:{port}")
        finally:
            self.debian.run("sh", "-c", "kill -TERM $(pidof atomix)")
            self.assertEqual(server.wait(PATIENCE), 0)
        manager.wait_for("STOPPING=1")

    def build_a_client(self, server: str) -> None:
        folder = self.debian.path("/tmp/client")
        folder.mkdir()
        (folder / "CMakeLists.txt").write_text(CLIENT, encoding="utf-8")
        subprocess.run([SOURCE / "tools/setup", "--toolchain"], check=True)
        self.debian.share(TOOLCHAIN)
        cmake = str(TOOLCHAIN / "bin/cmake")
        self.debian.run(cmake, "-S", "/tmp/client", "-B", "/tmp/client/build", f"-DCMAKE_CXX_COMPILER={TOOLCHAIN}/bin/g++")
        self.debian.run(cmake, "--build", "/tmp/client/build")
        self.assertIn("Value is: ", self.debian.run("/tmp/client/build/client", server, "1"))

    def read_the_manual(self) -> None:
        for name in ("atomix", "atomix-sim"):
            self.assertIn("atomix lock run", self.debian.run("man", "-P", "cat", name))
        self.assertIn("atomix (1)", self.debian.run("apropos", "atomix"))

    def complete(self) -> None:
        """bash-completion finds the file by the program's name."""
        script = ("source /usr/share/bash-completion/bash_completion; _completion_loader atomix; complete -p atomix")
        self.assertIn("_atomix atomix", self.debian.run("bash", "-c", script))

    def upgrade(self) -> None:
        settings = self.debian.path(SETTINGS).read_text(encoding="utf-8")
        self.debian.run("systemctl", "enable", "atomix")
        folder = "/tmp/next"
        self.debian.run("dpkg-deb", "--raw-extract", f"/tmp/{self.packages['atomix-server'].name}", folder)
        control = self.debian.path(f"{folder}/DEBIAN/control")
        control.write_text(re.sub(r"(?m)^Version: .*", "Version: 99.0-1", control.read_text(encoding="utf-8")), encoding="utf-8")
        self.debian.run("dpkg-deb", "--build", "-Znone", folder, "/tmp/next.deb")
        said = self.apt("install", "/tmp/next.deb")
        self.assertNotIn("Set id and cluster", said)
        self.assertEqual(self.debian.path(SETTINGS).read_text(encoding="utf-8"), settings)
        self.assertEqual(self.debian.run("systemctl", "is-enabled", "atomix"), "enabled\n")
        self.assertIn("intact", self.debian.run("atomix", "log", "verify", DATA))

    def remove(self) -> None:
        self.apt("remove", "atomix-server")
        self.assertFalse(self.debian.path("/usr/bin/atomix").exists())
        self.assertTrue(self.debian.path(SETTINGS).exists())
        self.assertTrue(self.debian.path(DATA).exists())

    def purge(self) -> None:
        said = self.apt("purge", "atomix-server")
        self.assertIn(f"stay in {DATA}", said)
        self.assertTrue(any(self.debian.path(DATA).iterdir()))
        self.assertFalse(self.debian.path("/etc/atomix").exists())
        left = self.debian.run("find", "/etc/systemd", "/var/lib/systemd", "-name", "*atomix*")
        self.assertEqual(left, "")


if __name__ == "__main__":
    unittest.main(verbosity=2)
