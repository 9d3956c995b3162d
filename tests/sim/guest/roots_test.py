# SPDX-License-Identifier: Apache-2.0
"""Roles that run from a root directory or from a container image, and their volumes."""

import gzip
import os
import random
import re
import shlex
import shutil
import subprocess
import tarfile
import unittest
from pathlib import Path
from unittest import mock

from images import archive_of, docker_files, file, files_of_several, files_with_names, link, oci_files, programs, tar_of
from systems import BAD_ARGUMENTS, CALM, INVALID, SIM, SystemTest

SHELL = programs("/bin/sh", "/bin/cat", "/bin/ls", "/bin/sleep", "/bin/sync")
WAITS = {"Entrypoint": ["/bin/sleep", "1000"]}


def says(text):
    return {"Cmd": ["/bin/sh", "-c", f"echo {text}; echo END; sleep 1000"]}


PRINTS_ITS_PLACE = """
#include <stdio.h>
#include <unistd.h>
static char zeros[1 << 20];
char mark[9];
int main(int count, char** words) {
  char path[99] = "";
  readlink("/proc/self/exe", path, sizeof path - 1);
  printf("%s is %s, %d %d\\n", words[0], path, count, zeros[0] + zeros[sizeof zeros - 1]);
  snprintf(mark, sizeof mark, "%s", words[0]);
  return pause();
}
"""


class RootTest(SystemTest):
    def setUp(self):
        super().setUp()
        self.cache = self.folder / "cache/atomix/images"
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.folder / "cache")))

    def write_role(self, keys, head=CALM):
        (self.folder / "system.toml").write_text(f"{head}[role.db]\n{keys}\n")

    def write_image(self, files, keys="", head=CALM):
        (self.folder / "image.tar").write_bytes(archive_of(files))
        self.write_role(f'image = "image.tar"\n{keys}', head)

    def write_layout(self, files):
        for name, content in files.items():
            (self.folder / "layout" / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / "layout" / name).write_bytes(content)

    def lines(self):
        lines = re.findall(r"(?m)^\S+ db1 +log +(.*)", self.play("--trace", "--twice"))
        return lines[1:lines.index("END")]

    def output_in(self, layers, script, keys=""):
        self.write_image(oci_files([SHELL, *layers], {"Entrypoint": ["/bin/sh", "-c", f"{script}; echo END; sleep 1000"]}), f'ready = "^END"\n{keys}')
        return self.lines()


class Roots(RootTest):
    def test_a_program_gets_the_loader_of_its_root(self):
        root = self.folder / "root"
        (root / "lib").mkdir(parents=True)
        shutil.copy("/lib/ld-musl-x86_64.so.1", root / "lib/only-here.so")
        for flags in (["-pie", "-fPIE"], ["-no-pie"]):
            with self.subTest(flags):
                subprocess.run(["musl-gcc", *flags, "-Wl,-dynamic-linker,/lib/only-here.so", "-x", "c", "-", "-o", root / "lib/real"],
                               input=PRINTS_ITS_PLACE, text=True, check=True)
                self.write_role('root = "root"\ncommand = "real $NODE \'two words\'"\nenvironment = {PATH = "/bin:/lib"}')
                self.assertIn("real is /lib/real, 3 0", self.play("--trace"))
                gdb = shlex.split(re.search(r"warning: (gdb .*) #", self.play("--cores-at", "1s"))[1])
                symbol = subprocess.check_output([*gdb, "-nx", "-batch", "-ex", "x/s &mark"], cwd=self.folder, text=True, stderr=subprocess.STDOUT)
                self.assertIn('"real"', symbol)
        (root / "lib/only-here.so").unlink()
        self.assertRegex(self.play(code=INVALID), "(?s)guests start.*the root lacks /lib/only-here.so, the loader of /lib/real")

    def test_mistakes_name_their_line(self):
        (self.folder / "root").mkdir()
        for keys, message in (('command = "a"\nroot = "missing"', "line 5: root: 'missing' is no directory"),
                              ('root = "root"\ncommand = "a | b"', "line 5: command: the root has no /bin/sh.* character [|]"),
                              ('command = "a"\nvolumes = ["/proc/a"]', "line 5: volumes: '/proc/a' cannot lie on the disk"),
                              ('command = "a"\nvolumes = ["var"]', "line 5: volumes: each path begins with /"),
                              ('command = "a"\narguments = "-v"', "line 5: arguments: they follow the entry point"),
                              ('image = "missing.tar"', "line 4: image: .* no such file")):
            with self.subTest(keys):
                self.write_role(keys)
                self.assertRegex(self.play(code=BAD_ARGUMENTS), message)

    def test_a_mount_with_noexec_is_named(self):
        mount = self.folder / "cache"
        mount.mkdir()
        inside = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs -o noexec none cache && exec "$@"', "sh"]
        if subprocess.run([*inside, "true"], cwd=self.folder, capture_output=True).returncode != 0:
            self.skipTest("needs user namespaces")
        self.write_image(oci_files([[file("a")]], WAITS))
        for keys, remedy in (('image = "image.tar"', "Set XDG_CACHE_HOME"), ('root = "cache"\ncommand = "a"', "Put the root")):
            self.write_role(keys)
            done = subprocess.run([*inside, SIM, "sim", "--system", "system.toml"], cwd=self.folder, capture_output=True, text=True, timeout=60)
            self.assertEqual(done.returncode, BAD_ARGUMENTS, done.stdout)
            self.assertIn(f"{mount} is mounted with noexec. {remedy}", done.stderr)


class Starts(RootTest):
    def test_an_entry_point_gets_all_variables_and_no_shell(self):
        image_variables = ["cluster.name=one", "ANTITHESIS_OUTPUT_DIR=/lost"]
        for entry_point, arguments in ((["env"], None), ([""], ["env"]), ([], ["env"])):
            with self.subTest(entry_point):
                self.write_image(oci_files([[*programs("/usr/bin/env", "/bin/false"), link("bin/sh", "false")]],
                                           {"Entrypoint": entry_point, "Cmd": arguments, "Env": image_variables}), 'environment = {"a-b.c" = "two"}')
                said = self.play("--trace")
                for variable in ("cluster.name=one", "a-b.c=two", "HOSTNAME=db1", "ANTITHESIS_OUTPUT_DIR=/dev/"):
                    self.assertIn(variable, said)

    def test_a_command_gets_such_a_variable_or_is_refused(self):
        self.write("exec env", 'environment = {"a.b" = "one"}')
        self.assertIn("a.b=one", self.play("--trace"))
        self.write("cd /data; exec env", 'environment = {"a.b" = "one"}')
        self.assertRegex(self.play(code=BAD_ARGUMENTS), "command: .* may drop the variable 'a.b'")

    def test_a_command_with_exec_means_what_it_means_in_a_shell(self):
        (self.folder / "script").write_text('echo "<$*>"')
        (self.folder / "script").chmod(0o755)
        for command, printed in (("exec ./script $NODE", "<db1>"), ("exec echo '<' ~ '>'", "< /tmp >"), ("exec echo '<' s[c]ript '>'", "< script >"),
                                 ("exec echo '<>' # more", "<>\n"), ('exec echo "<$0>"', "<sh>"), ('exec echo "<$PWD>"', "</")):
            with self.subTest(command):
                self.write(command)
                self.assertIn(printed, self.play("--trace"))


class Images(RootTest):
    def test_files_may_have_any_names_but_a_layer_must_match_its_digest(self):
        for name in ("app.tar.gz", f"{'0' * 64}/layer.tar"):
            with self.subTest(name):
                files = files_with_names(tar_of(SHELL), says("intact"), name)
                self.write_image(files, 'ready = "^END"')
                self.assertEqual(self.lines(), ["intact"])
                self.write_image({**files, name: gzip.compress(tar_of([file("other")]))})
                self.assertIn(f"{name} does not match its digest", self.play(code=BAD_ARGUMENTS))

    def test_a_directory_is_unpacked_again_when_only_its_contents_change(self):
        self.write_role('image = "layout"\nready = "^END"')
        for text in ("first", "second"):
            self.write_layout(files_with_names(tar_of([*SHELL, file("note", text.encode())]), says("$(cat /note)"), "layer"))
            self.assertEqual(self.lines(), [text])

    def test_a_name_chooses_one_of_several_images(self):
        for files_of in (docker_files, oci_files):
            self.write_image(files_of_several({"docker.io/library/app:1": files_of([SHELL], says("one")), "db:latest": files_of([SHELL], says("two"))}))
            self.assertRegex(self.play(code=BAD_ARGUMENTS), "it holds 2 images.* db:latest, docker.io/library/app:1")
            for name, text in (("app:1", "one"), ("db", "two"), ("@1", "two")):
                with self.subTest(files_of.__name__, name=name):
                    self.write_role(f'image = "image.tar:{name}"\nready = "^END"')
                    self.assertEqual(self.lines(), [text])
            self.write_role('image = "image.tar:app:2"')
            self.assertRegex(self.play(code=BAD_ARGUMENTS), "no such image.* db:latest")

    def test_a_sparse_file_keeps_its_size_and_its_holes_take_no_space(self):
        with (self.folder / "sparse").open("wb") as sparse:
            sparse.seek(1 << 30)
            sparse.write(b"middle\n")
            sparse.truncate(2 << 30)
        for form in ("gnu", "posix"):
            with self.subTest(form):
                layer = subprocess.check_output(["tar", "--sparse", f"--format={form}", "-c", "sparse"], cwd=self.folder)
                script = f"wc -c < /sparse; tail -c {1 << 30} /sparse | head -c 7"
                self.assertEqual(self.output_in([programs("/bin/wc", "/bin/tail", "/bin/head"), layer], script, 'image_limit = "64MiB"'), [str(2 << 30), "middle"])

    def test_each_format_runs_with_its_entry_point_variables_and_directory(self):
        process = {"Entrypoint": ["sh", "-c", 'echo "$0 $1 $A $B $PWD"; cat $FOLDER/own; echo END; sleep 1000'], "Cmd": ["a b", "$C"],
                   "Env": ["PATH=/bin", "A=image", "B=image", "NODE=image", "FOLDER=image"], "WorkingDir": "/work"}
        (self.folder / "own").write_text("own file\n")
        oci = oci_files([SHELL], process, ("arm64", "amd64"))
        self.write_layout(oci)
        (self.folder / "oci.tar").write_bytes(archive_of(oci))
        (self.folder / "docker.tar.gz").write_bytes(gzip.compress(archive_of(docker_files([SHELL], process)), 1))
        for name in ("layout", "oci.tar", "docker.tar.gz"):
            with self.subTest(name):
                self.write_role(f'image = "{name}"\nready = "^END"\nenvironment = {{B = "role"}}')
                self.assertEqual(self.lines(), ["a b $C image role /work", "own file"])
        self.write_role('image = "oci.tar"\nready = "^END"\narguments = "$NODE 2"')
        self.assertEqual(self.lines()[0], "db1 2 image image /work")
        self.assertNotIn("unpacking", self.play())

    def test_later_layers_replace_and_delete(self):
        lower = [file("a/kept"), file("a/gone"), file("a/new", b"old\n"), file("b/old"), file("b/c/old"), link("l", "/a")]
        upper = [file("a/.wh.gone"), file("l/new", b"new\n"), link("a/same", "a/new", tarfile.LNKTYPE), file("b/c/ü"), file("b/.wh..wh..opq")]
        self.assertEqual(self.output_in([lower, upper], "ls -m /a; cat /a/same; ls /b; ls /b/c | cat; test -e /usr/bin/python3 || echo hidden"),
                         ["kept, new, same", "new", "c", "ü", "hidden"])

    def test_a_whiteout_may_follow_the_new_files_of_its_directory(self):
        self.assertEqual(self.output_in([[file("c/old")], [file("c/new"), file(".wh.c")]], "ls /c"), ["new"])

    def test_layers_may_be_empty_lack_their_padding_or_link_to_a_pipe(self):
        unpadded = tar_of([file("last", b"whole\n")])[:512 + 6]
        links = [link("pipe", "", tarfile.FIFOTYPE), link("same", "pipe", tarfile.LNKTYPE), link("last", "last", tarfile.LNKTYPE)]
        self.assertEqual(self.output_in([b"", unpadded, links], "cat /last"), ["whole"])

    def test_a_replay_tells_the_files_of_an_image_from_those_of_the_host(self):
        other_cat = file("usr/bin/cat", Path("/bin/ls").read_bytes())
        self.write_image(oci_files([SHELL, [other_cat]], {"Cmd": ["/bin/sh", "-c", "/usr/bin/cat /; sleep 1000"]}),
                         'check = "false"\n[role.other]\ncommand = "cat /dev/null; sleep 1000"')
        self.play("--shrink", code=INVALID)
        self.assertNotIn("has changed", self.play("--replay", *self.folder.glob("*_seed_*.json"), code=INVALID))

    def test_no_entry_lands_outside(self):
        outside = self.folder / "outside"
        outside.mkdir()
        (outside / "file").write_text("intact")
        up = "../" * 30 + str(outside)
        layers = [[link("absolute", str(outside)), link("relative", up), link("last", f"{outside}/file")],
                  [file("absolute/file"), file("relative/new"), file("last"), file("absolute/.wh.file"), file("relative/.wh..wh..opq")]]
        self.output_in(layers, "true")
        for entry in (file(f"{up}/file"), link("hard", f"{up}/file", tarfile.LNKTYPE), link("hard", f"{outside}/other", tarfile.LNKTYPE),
                      file(".wh..."), file(".wh.."), file(".wh.")):
            with self.subTest(entry[0].name):
                self.write_image(docker_files([[entry]], WAITS))
                self.assertIn("cannot use 'image.tar'", self.play(code=BAD_ARGUMENTS))
        self.assertEqual([(each.name, each.read_text()) for each in outside.iterdir()], [("file", "intact")])

    def test_bad_images_get_a_clear_error_and_leave_nothing(self):
        good = docker_files([[file("big", bytes(1 << 20))]], WAITS)
        flipped = {**good, "0/layer.tar": good["0/layer.tar"][:999] + b"x" + good["0/layer.tar"][1000:]}
        for data, message in ((archive_of(flipped), "damaged: 0/layer.tar does not match its digest"),
                              (archive_of(good)[:9999], "it is damaged"),
                              (b"text\n" * 200, "no tar file"),
                              (archive_of({**good, "manifest.json": b"[" * 9999}), "damaged"),
                              (tar_of([file("bin/sh")]), "use the key root"),
                              (archive_of(docker_files([], WAITS, "arm64")), "it is for linux/arm64, and guests need linux/amd64"),
                              (archive_of(oci_files([], WAITS, ("arm64", "s390x"))), "it is for linux/arm64 and linux/s390x"),
                              (archive_of(oci_files([[file("big", bytes(3 << 20))]], WAITS)), "unpacks to more than 2MiB")):
            with self.subTest(message):
                (self.folder / "image.tar").write_bytes(data)
                self.write_role('image = "image.tar"\nimage_limit = "2MiB"')
                self.assertIn(message, self.play(code=BAD_ARGUMENTS))
                self.assertEqual(list(self.cache.iterdir()), [])

    def test_mutated_descriptions_never_crash(self):
        rng = random.Random(1)
        for files in [docker_files([[file("a")]], WAITS), oci_files([[file("a")]], WAITS)] * 40:
            name = "manifest.json" if "manifest.json" in files else "index.json"
            tokens = re.findall(rb'"[^"]*"|[^"]', files[name])
            tokens[rng.randrange(len(tokens))] = rng.choice([b"", b"null", b"7", b"[]", b"{}", b'""', b'"../.."', rng.choice(tokens)])
            self.write_image({**files, name: b"".join(tokens)})
            done = subprocess.run([SIM, "sim", "--system", "system.toml"], cwd=self.folder, capture_output=True, timeout=60)
            self.assertIn(done.returncode, (INVALID, BAD_ARGUMENTS), (b"".join(tokens), done.stderr))


class Volumes(RootTest):
    def test_they_begin_with_the_files_of_the_image_and_read_only_spares_them(self):
        layer = [file("var/lib/db/first", b"first\n"), file("run/db/x"), file("tmp/t", b"temporary\n"), link("var/run", "/run"), link("db", "var/lib/db")]
        script = "cat /db/first /tmp/t; echo a > /var/lib/db/a; echo b > /var/run/db/pid; cat /db/a /run/db/pid; echo c > /var/lib/c"
        lines = self.output_in([layer], script, 'volumes = ["/db"]\nread_only = true')
        self.assertEqual(lines[:4], ["first", "temporary", "a", "b"])
        self.assertIn("Read-only file system", lines[4])

    def test_a_power_cut_loses_only_what_was_not_synced(self):
        script = "cd /tmp/db; test -e done && ! test -s file && echo LOST; echo a >> file; SYNC; : >> done; sync done .; sleep 1000"
        for sync, code in (("sync", 0), ("true", INVALID)):
            process = {"Entrypoint": ["/bin/sh", "-c", script.replace("SYNC", sync)], "Volumes": {"/tmp/db": {}, "/sys/fs/cgroup": {}}}
            self.write_image(oci_files([SHELL], process), 'never = "LOST"', 'faults = "power-cut"\ndisk = "posix"\n')
            self.play("--seeds", "1..20", code=code)

    def test_a_start_that_fails_names_the_path_to_add(self):
        self.write_image(oci_files([SHELL, [file("var/log/old")]], {"Cmd": ["/bin/sh", "-c", "echo a > /var/log/db"]}), 'ready = "^ready"\nread_only = true')
        self.assertRegex(self.play(code=INVALID), "could not write /var/log/db.* volumes")


if __name__ == "__main__":
    unittest.main()
