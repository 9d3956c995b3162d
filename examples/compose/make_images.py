#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Assembles the images of compose.yaml from the Debian packages of this machine. It needs no Docker and no network.

Usage: make_images.py DIRECTORY
Packages: postgresql, python3-packaging, python3-psycopg2, python3-redis and redis-server.
"""

import glob
import hashlib
import io
import json
import os
import re
import subprocess
import sys
import tarfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
USERS = "root:x:0:0::/root:/bin/sh\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\napp:x:1001:1001::/app:/bin/sh\n"
GROUPS = "root:x:0:\npostgres:x:999:\napp:x:1001:\n"
PYTHON = ["/usr/bin/python3", os.path.realpath("/usr/bin/python3").replace("/bin/", "/lib/")]
UNUSED = re.compile(r"/(config-3[^/]*|test|lib2to3|bitcode|llvmjit\.so)$")


def add_bytes(tar: tarfile.TarFile, name: str, content: bytes) -> None:
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    tar.addfile(entry, io.BytesIO(content))


class Image:
    """An image with one layer. All its files belong to root."""

    def __init__(self, *patterns: str) -> None:
        self.sources: dict[str, str] = {}  # by their paths in the image
        for pattern in (*patterns, "/etc/ld.so.cache"):
            if not (paths := glob.glob(pattern)):
                sys.exit(f"make_images.py: {pattern} is missing.\n{__doc__}")
            for path in paths:
                self.install(path)

    def install(self, path: str) -> None:
        """Adds a path of this machine, the links on the way to it, and the libraries that it needs."""
        for part in [*reversed(Path(path).parents), Path(path)]:
            if part.is_symlink() and (link := str(part.parent.resolve() / part.name)) not in self.sources:
                self.sources[link] = link
                target = os.path.normpath(Path(link).parent / part.readlink())
                self.install(os.path.join(target, os.path.relpath(path, part)))
        real = os.path.realpath(path)
        if real not in self.sources and os.path.exists(real) and not UNUSED.search(real):
            self.copy(Path(real), real)

    def copy(self, source: Path, path: str) -> "Image":
        self.sources[path] = str(source)
        if source.is_dir():
            for each in source.iterdir():
                if str(source) == path:
                    self.install(str(each))
                else:
                    self.copy(each, f"{path}/{each.name}")
        elif ".so" in source.name or os.access(source, os.X_OK):
            listed = subprocess.run(["ldd", source], capture_output=True, text=True, check=False).stdout
            for library in re.findall(r"(/\S+) \(0x", listed):
                self.install(library)
        return self

    def layer(self) -> bytes:
        data = io.BytesIO()
        with tarfile.open(fileobj=data, mode="w") as tar:
            for path, source in sorted(self.sources.items()):
                entry = tar.gettarinfo(source, path)
                entry.uid, entry.gid, entry.uname, entry.gname = 0, 0, "", ""
                tar.addfile(entry, io.BytesIO(Path(source).read_bytes()) if entry.isreg() else None)
            temporary = tarfile.TarInfo("tmp")
            temporary.type, temporary.mode = tarfile.DIRTYPE, 0o1777
            tar.addfile(temporary)
            add_bytes(tar, "etc/passwd", USERS.encode())
            add_bytes(tar, "etc/group", GROUPS.encode())
        return data.getvalue()

    def save(self, directory: Path, name: str, **config: object) -> None:
        """Writes what `docker save` would write."""
        layer = self.layer()
        rootfs = {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}
        described = {"architecture": "amd64", "os": "linux", "config": config, "rootfs": rootfs}
        manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]
        file = directory / (re.sub("[/:]", "_", name.removesuffix(":latest")) + ".tar")
        with tarfile.open(file, "w") as tar:
            add_bytes(tar, "layer.tar", layer)
            add_bytes(tar, "config.json", json.dumps(described).encode())
            add_bytes(tar, "manifest.json", json.dumps(manifest).encode())
        print(f"wrote {file}")


def make_images(directory: Path) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    server = max(glob.glob("/usr/lib/postgresql/*"), default="/usr/lib/postgresql/*")
    tools = [f"/usr/bin/{name}" for name in ("chown", "id", "mv", "rm", "setpriv", "sync", "locale")]
    database = Image("/bin/sh", *tools, *(f"{server}/{name}" for name in ("bin/initdb", "bin/postgres", "bin/pg_isready", "lib")),
                     server.replace("/lib/", "/share/"), "/usr/share/zoneinfo/UTC")
    database.copy(HERE / "db/start-db", "/usr/local/bin/start-db").save(
        directory, "shop-db:latest", Entrypoint=["start-db"], StopSignal="SIGINT", Env=[f"PATH={server}/bin:/usr/local/bin:/usr/bin"])
    Image("/usr/bin/redis-server", "/usr/bin/redis-cli").save(directory, "shop-queue:latest", Entrypoint=["redis-server"])
    modules = [f"/usr/lib/python3/dist-packages/{name}*" for name in ("packaging", "psycopg2", "redis")]
    modules += glob.glob("/usr/lib/python3/dist-packages/async_timeout")
    Image(*PYTHON, *modules).copy(HERE / "app", "/app").save(directory, "shop-app:latest", WorkingDir="/app", User="app")
    Image(*PYTHON).copy(HERE / "test", "/opt/antithesis/test/v1").save(
        directory, "shop-test:latest", Cmd=["python3", "/opt/antithesis/test/v1/orders/shop_client.py"])


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    make_images(Path(sys.argv[1]))
