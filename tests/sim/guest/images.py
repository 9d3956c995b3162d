# SPDX-License-Identifier: Apache-2.0
"""Writes container images for tests. A layer is a list of entries or a tar file, and the files of an image are a dictionary."""

import gzip
import hashlib
import io
import json
import re
import subprocess
import tarfile
from pathlib import Path


def file(name, content=b"", mode=0o755):
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode = len(content), mode
    return entry, content


def link(name, target, kind=tarfile.SYMTYPE):
    entry = tarfile.TarInfo(name)
    entry.type, entry.linkname = kind, target
    return entry, b""


def programs(*paths):
    """Returns the programs of this computer at their paths, with their libraries."""
    libraries = re.findall(r"(/\S+) \(0x", subprocess.run(["ldd", *paths], capture_output=True, text=True, check=True).stdout)
    return [file(path[1:], Path(path).read_bytes()) for path in {*paths, *libraries}]


def tar_of(entries):
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as tar:
        for entry, content in entries:
            tar.addfile(entry, io.BytesIO(content))
    return data.getvalue()


def archive_of(files):
    return tar_of(file(name, content) for name, content in files.items())


def digits_of(data):
    return hashlib.sha256(data).hexdigest()


def configuration_of(tars, process, architecture):
    rootfs = {"type": "layers", "diff_ids": [f"sha256:{digits_of(each)}" for each in tars]}
    return json.dumps({"architecture": architecture, "os": "linux", "config": process, "rootfs": rootfs}).encode()


def oci_files(layers, process, architectures=("amd64",)):
    """An index for several processors, inside the index of the layout."""
    files = {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}'}

    def blob(data):
        files[f"blobs/sha256/{digits_of(data)}"] = data
        return {"digest": f"sha256:{digits_of(data)}", "size": len(data)}

    tars = [each if isinstance(each, bytes) else tar_of(each) for each in layers]
    stored = [blob(gzip.compress(each, 1, mtime=0)) for each in tars]
    manifests = [{**blob(json.dumps({"config": blob(configuration_of(tars, process, name)), "layers": stored}).encode()),
                  "platform": {"architecture": name, "os": "linux"}} for name in architectures]
    files["index.json"] = json.dumps({"manifests": [blob(json.dumps({"manifests": manifests}).encode())]}).encode()
    return files


def docker_files(layers, process, architecture="amd64"):
    """The format of `docker save` up to Docker 24."""
    tars = [each if isinstance(each, bytes) else tar_of(each) for each in layers]
    configuration = configuration_of(tars, process, architecture)
    files = {f"{number}/layer.tar": each for number, each in enumerate(tars)}
    manifest = [{"Config": f"{digits_of(configuration)}.json", "Layers": list(files)}]
    return {**files, manifest[0]["Config"]: configuration, "manifest.json": json.dumps(manifest).encode()}


def files_with_names(layer, process, name_of_layer):
    """The format of `docker save` as other tools write it: with names of their own, and a compressed layer."""
    manifest = [{"Config": "config.json", "Layers": [name_of_layer]}]
    return {"config.json": configuration_of([layer], process, "amd64"), name_of_layer: gzip.compress(layer, 1),
            "manifest.json": json.dumps(manifest).encode()}


def files_of_several(images):
    """Joins the files of images of one format. The keys of `images` become their tags."""
    files = {name: content for each in images.values() for name, content in each.items()}
    if "manifest.json" in files:
        entries = [{**json.loads(each["manifest.json"])[0], "RepoTags": [tag]} for tag, each in images.items()]
        return {**files, "manifest.json": json.dumps(entries).encode()}
    entries = [{**json.loads(each["index.json"])["manifests"][0], "annotations": {"org.opencontainers.image.ref.name": tag}}
               for tag, each in images.items()]
    return {**files, "index.json": json.dumps({"manifests": entries}).encode()}
