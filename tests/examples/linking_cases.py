# SPDX-License-Identifier: Apache-2.0
"""The installed libraries in plugins, through pkg-config, and beside another CAF. For installed_test.py."""

import os
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

from cluster import Cluster
from commands import run

HERE = Path(__file__).resolve().parent


class Linking(unittest.TestCase):
    built = prefix = ""

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))

    def link(self, package, objects, *options):
        """With nothing but what pkg-config says."""
        flags = run("env", f"PKG_CONFIG_PATH={self.prefix}/lib/pkgconfig", "pkg-config", "--cflags", "--libs", package)
        output = str(self.folder / package)
        run(os.environ["ATOMIX_CXX"], "-std=c++23", *os.environ.get("ATOMIX_LINK", "").split(), *options, *map(str, objects),
            *shlex.split(flags), "-o", output)
        return output

    def objects_of(self, target):
        return sorted(Path(self.built).glob(f"**/CMakeFiles/{target}.dir/**/*.o"))

    def use_plugins(self, *plugins):
        with Cluster(1) as cluster:
            output = run(f"{self.built}/plugin/host", cluster.servers, *plugins)
        self.assertEqual(output.split()[1::2], [str(count + 1) for count in range(2 * len(plugins))])

    def test_two_plugins_are_loaded_used_and_unloaded(self):
        self.use_plugins(f"{self.built}/plugin/libfirst.so", f"{self.built}/plugin/libsecond.so")

    def test_pkg_config_builds_a_plugin(self):
        self.use_plugins(self.link("atomix-client", [HERE / "plugin/plugin.cpp"], "-shared", "-fPIC"))

    def test_pkg_config_links_a_server_and_a_test(self):
        server = self.link("atomix-server", self.objects_of("embedded_replica"))
        self.assertIn("usage", subprocess.run([server], capture_output=True, text=True, check=False).stderr)
        test = self.link("atomix-testing", self.objects_of("simulate"))
        self.assertIn("shrunk to", subprocess.run([test], cwd=self.folder, capture_output=True, text=True, check=False).stdout)

    def test_a_program_without_an_experiment_links_with_the_simulator(self):
        run(f"{self.built}/no_experiment")
        run(self.link("atomix-testing", self.objects_of("no_experiment")))

    def test_cmake_takes_the_files_of_pkg_config(self):
        (self.folder / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 4.4)\nproject(user CXX)\nfind_package(PkgConfig)\n"
            "pkg_check_modules(ours REQUIRED IMPORTED_TARGET atomix-client)\n"
            f'add_executable(user "{self.objects_of("distributed_value")[0]}")\nset_target_properties(user PROPERTIES LINKER_LANGUAGE CXX)\n'
            "target_link_libraries(user PkgConfig::ours)\n", encoding="utf-8")
        run("cmake", "-S", str(self.folder), "-B", str(self.folder), "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={self.prefix}",
            f"-DCMAKE_CXX_COMPILER={os.environ['ATOMIX_CXX']}", f"-DCMAKE_CXX_FLAGS={os.environ.get('ATOMIX_LINK', '')}")
        run("ninja", "-C", str(self.folder))

    def test_mold_leaves_the_server_out_of_a_client(self):
        program = self.link("atomix-client", self.objects_of("distributed_value"), "-fuse-ld=mold")
        self.assertNotIn("atomix::replica::", run("nm", "-C", program))

    def test_a_program_with_a_later_caf_is_refused(self):
        later = self.folder / "later_caf.cpp"
        later.write_text("namespace caf::core { void init_global_meta_objects() {} }\n", encoding="ascii")
        program = self.link("atomix-client", [later, *self.objects_of("distributed_value")])
        done = subprocess.run([program, "127.0.0.1:1"], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("-DATOMIX_OWN_CAF=ON", done.stderr)

    def test_cmake_refuses_another_caf_by_name(self):
        headers = self.folder / "include/caf"
        headers.mkdir(parents=True)
        (headers / "all.hpp").touch()
        (headers / "config.hpp").write_text("#define CAF_VERSION 10100\n", encoding="ascii")
        for source in (HERE / "plugin", HERE.parents[1]):
            done = subprocess.run(["cmake", "-S", source, "-B", self.folder / source.name, f"-DCMAKE_PREFIX_PATH={self.folder};{self.prefix}"],
                                  capture_output=True, text=True, check=False)
            self.assertNotEqual(done.returncode, 0)
            self.assertRegex(" ".join(done.stderr.split()), r"needs CAF 0\.17, but \S+ has CAF 1\.1\.0\. .*ATOMIX_OWN_CAF")
