# SPDX-License-Identifier: Apache-2.0
"""Programs run with the newest C library, and their output is seen. Needs root, debootstrap, and the mirror of Debian that apt uses."""

import json
import os
import shutil
import subprocess
import sys
import time
import unittest
from pathlib import Path

from systems import INVALID, SystemTest

ROOT = Path(os.environ["ATOMIX_WORK"]) / "debian-unstable"
PACKAGES = "python3-minimal,gojq"
DAY = 24 * 60 * 60
SKIPPED = 77

C = """
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
static void* work(void* text) { sleep(1); puts(text); return 0; }
int main(void) { pthread_t thread; pthread_create(&thread, 0, work, "BUG in C"); return pause(); }
"""
PYTHON = "import os, time; assert os.isatty(os.openpty()[1]); time.sleep(1); print('BUG in Python'); time.sleep(1000)"


def mirrors():
    if shutil.which("apt-get") is None:
        return []
    return subprocess.check_output(["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian"], text=True).split()


def make_root():
    """The root serves for a day. The namespaces end the mounts and processes of debootstrap with it."""
    if ROOT.exists() and time.time() - ROOT.stat().st_mtime < DAY:
        return
    partial = ROOT.with_name("partial")
    for each in (ROOT, partial):
        shutil.rmtree(each, ignore_errors=True)
    partial.mkdir(parents=True)
    subprocess.run(["unshare", "--mount", "--pid", "--fork", "--kill-child", "debootstrap", "--variant=minbase", f"--include={PACKAGES}",
                    "unstable", partial, mirrors()[0]], check=True)
    partial.rename(ROOT)


class DebianUnstable(SystemTest):
    def finds(self, command, line):
        (self.folder / "system.toml").write_text(
            f'time = "3s"\nfaults = "none"\n[role.db]\nroot = "{ROOT}"\ncommand = {json.dumps(command)}\nnever = "^BUG"\n')
        self.assertRegex(self.play("--trace", "--twice", code=INVALID), rf"log +{line}\n")

    def test_c(self):
        subprocess.run(["cc", "-x", "c", "-", "-o", self.folder / "program"], input=C, text=True, check=True)
        self.finds("exec $FOLDER/program", "BUG in C")

    def test_python(self):
        self.finds(f'exec python3 -c "{PYTHON}"', "BUG in Python")

    def test_go(self):
        self.finds("""sleep 1; gojq -n -r '"BUG in Go: \\(6 * 7)"'; sleep 1000""", "BUG in Go: 42")

    def test_df(self):
        self.finds("sleep 1; echo BUG $(df --output=fstype,target /data /run); sleep 1000", "BUG Type Mounted on ext4 /data tmpfs /run")


if __name__ == "__main__":
    if os.geteuid() != 0 or shutil.which("debootstrap") is None or not mirrors():
        print("skipped: this test needs root, debootstrap, and a mirror of Debian in the lists of apt")
        sys.exit(SKIPPED)
    make_root()
    unittest.main()
