# SPDX-License-Identifier: Apache-2.0
"""An image in the layout of the Open Container Initiative, as one tar file. `docker load` reads it too."""

from __future__ import annotations

import hashlib
import json
from datetime import datetime, timezone
from pathlib import Path

from bundle import Bundle, compressed, tar_of

USER = 10001  # as in packaging/kubernetes
DATA = "var/lib/atomix"
MEDIA = "application/vnd.oci.image"


def digest_of(data: bytes) -> str:
    return f"sha256:{hashlib.sha256(data).hexdigest()}"


def make_layer(bundle: Bundle, root: Path, time: int) -> bytes:
    """Moves the bundle into `root`, as /usr."""
    loader = bundle.add_system()
    root.mkdir()
    bundle.folder.rename(root / "usr")
    for folder in ("dev", "etc", "proc", "sys", "tmp", DATA):
        (root / folder).mkdir(parents=True)
    (root / "tmp").chmod(0o1777)
    (root / "bin").symlink_to("usr/bin")
    (root / loader.parent.name).symlink_to("usr/lib")
    (root / "usr/lib" / loader.name).chmod(0o755)
    (root / "etc/passwd").write_text(f"root:x:0:0::/:/bin/sh\natomix:x:{USER}:{USER}::/{DATA}:/bin/sh\n", encoding="ascii")
    (root / "etc/group").write_text(f"root:x:0:\natomix:x:{USER}:\n", encoding="ascii")
    (root / "etc/nsswitch.conf").write_text("hosts: files dns\n", encoding="ascii")
    return tar_of(root, time, {DATA: USER})


def make_image(bundle: Bundle, scratch: Path, time: int) -> bytes:
    """Uses up the bundle, and writes into the folder `scratch`."""
    layout = scratch / "layout"
    (layout / "blobs/sha256").mkdir(parents=True)

    def add_blob(kind: str, data: bytes) -> dict[str, object]:
        (layout / "blobs" / digest_of(data).replace(":", "/")).write_bytes(data)
        return {"mediaType": f"{MEDIA}.{kind}", "digest": digest_of(data), "size": len(data)}

    def path_of(blob: dict[str, object]) -> str:
        return f"blobs/{blob['digest']}".replace(":", "/")

    files = make_layer(bundle, scratch / "root", time)
    platform: dict[str, object] = {"architecture": bundle.architecture, "os": "linux"}
    created = datetime.fromtimestamp(time, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    process = {"User": f"{USER}:{USER}", "Entrypoint": ["atomix"], "Env": ["PATH=/usr/bin"], "WorkingDir": f"/{DATA}",
               "ExposedPorts": {"7001/tcp": {}, "7080/tcp": {}}, "Labels": {"org.opencontainers.image.version": bundle.version}}
    layer = add_blob("layer.v1.tar+gzip", compressed(files))
    config = add_blob("config.v1+json", json.dumps({
        **platform, "created": created, "config": process, "history": [{"created": created, "created_by": "tools/package"}],
        "rootfs": {"type": "layers", "diff_ids": [digest_of(files)]}}).encode())
    manifest = add_blob("manifest.v1+json", json.dumps({
        "schemaVersion": 2, "mediaType": f"{MEDIA}.manifest.v1+json", "config": config, "layers": [layer]}).encode())
    name = f"atomix:{bundle.version}"
    names = {"org.opencontainers.image.ref.name": bundle.version, "io.containerd.image.name": f"docker.io/library/{name}"}
    documents: dict[str, object] = {"oci-layout": {"imageLayoutVersion": "1.0.0"},
                 "index.json": {"schemaVersion": 2, "manifests": [{**manifest, "platform": platform, "annotations": names}]},
                 "manifest.json": [{"Config": path_of(config), "RepoTags": [name], "Layers": [path_of(layer)]}]}
    for file, document in documents.items():
        (layout / file).write_text(json.dumps(document), encoding="ascii")
    return tar_of(layout, time)
