# SPDX-License-Identifier: Apache-2.0
"""Writes Compose projects as `docker compose config --format json` does, and runs them."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from images import archive_of, docker_files, file, files_of_several, programs
from systems import SIM, VALID

TOOLS = "cat chmod chown flock getent hostname id ln ls mkdir mv rm setpriv sleep stat sync touch".split()
BASE = [*programs("/bin/sh", *(f"/usr/bin/{name}" for name in TOOLS)),
        file("etc/passwd", b"root:x:0:0::/root:/bin/sh\napp:x:70:71::/home/app:/bin/sh\n", 0o644),
        file("etc/group", b"root:x:0:\napp:x:71:\nlogs:x:72:app\n", 0o644)]
CALM = {"time": "100ms", "faults": "none"}


def script(text, **keys):
    """A service that runs the text, and then waits."""
    return {"image": "base", "command": ["sh", "-c", f"{text}\nexec sleep 1000".replace("$", "$$")], **keys}


class ProjectTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cache = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="atomix-images-"))
        cls.enterClassContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=cache))

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-compose-")))
        (self.folder / "images").mkdir()
        self.write_image("base")

    def write_image(self, name, files=(), **config):
        content = files_of_several({f"{name}:latest": docker_files([BASE, list(files)], config)})
        (self.folder / f"images/{name}-image.tar").write_bytes(archive_of(content))

    def write(self, services, own=CALM, **top):
        (self.folder / "compose.json").write_text(json.dumps({"name": "test", "services": services, "x-atomix": own, **top}))

    def play(self, *flags, code=VALID, file="compose.json"):
        done = subprocess.run([SIM, "sim", "--compose", file, "--images", "images", *map(str, flags)], cwd=self.folder,
                              capture_output=True, text=True, timeout=600)
        self.assertEqual(done.returncode, code, (done.stdout + done.stderr)[-4000:])
        return done.stdout + done.stderr

    def said_by(self, node, trace):
        """Returns the lines of the node that begin with "> ", without that."""
        return re.findall(rf"(?m)^\S+ {node} +log +> (.*)", trace)

    def lines_of(self, text, **keys):
        self.write({"db": script(f"{{ {text}\n}} 2>&1 | while read -r line; do echo \"> $line\"; done", **keys)})
        return self.said_by("db", self.play("--trace"))
