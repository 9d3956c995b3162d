# SPDX-License-Identifier: Apache-2.0
"""The parts of tools/dev/check_platforms that run the archives and images of tools/package."""

from __future__ import annotations

import json
import shlex
import shutil
from collections.abc import Sequence
from pathlib import Path

from commands import SOURCE, Failed, run
from debian import CODE_NAMES, System
from workplace import Cluster, Workplace, trace_hashes


def write_script(path: Path, command: Sequence[str | Path]) -> Path:
    """A program that passes its arguments to `command`."""
    path.write_text(f'#!/bin/sh\nexec {shlex.join(map(str, command))} "$@"\n', encoding="utf-8")
    path.chmod(0o755)
    return path


def unpack_image(work: Workplace, packages: Path, architecture: str) -> Path:
    """Returns the folder with the image's config.json and rootfs. The tools that read it check all digests."""
    folder = work.folder / f"image-{architecture}"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    (file,) = packages.glob(f"*-linux-{architecture}.oci.tar")
    for transport in ("docker-archive", "oci-archive"):
        found = json.loads(run("skopeo", "inspect", f"{transport}:{file}"))["Architecture"]
        if found != architecture:
            raise Failed(f"{file} is for {found}")
    run("skopeo", "--insecure-policy", "copy", f"oci-archive:{file}", f"oci:{folder}/layout:checked")
    run("umoci", "unpack", "--image", f"{folder}/layout:checked", folder / "bundle")
    return folder / "bundle"


def check_image(work: Workplace) -> None:
    """Runs the image's process as a container runtime would, with its user, folder and environment."""
    bundle = unpack_image(work, work.packages, "amd64")
    process = json.loads((bundle / "config.json").read_bytes())["process"]
    user = process["user"]
    if user["uid"] == 0:
        raise Failed("the image runs as root")
    enter = ("env", "-i", *process["env"], "/usr/bin/unshare", f"--root={bundle}/rootfs", f"--wd={process['cwd']}",
             f"--setuid={user['uid']}", f"--setgid={user['gid']}")
    program = write_script(bundle / "atomix", (*enter, *process["args"]))

    class InImage(Cluster):
        def command(self, name: str) -> list[str]:
            return [str(program), "server", "--id", name, "--cluster", self.members, "--data", name]

    with InImage(3, program=work.program) as cluster:
        # Through the shell, as the manifest for Kubernetes starts it.
        run(*enter, "/bin/sh", "-c", f"atomix value set v stored --connect {cluster.servers}")
        if cluster.output("value", "get", "v").strip() != "stored":
            raise Failed("the servers of the image have lost a write")
    print(f"three servers and a client ran in the image, as user {user['uid']}", flush=True)


def archive(work: Workplace) -> None:
    """the archive passes the demo on a bare Debian 12 and 13; its image runs without root"""
    mounts = {Path("/opt/atomix"): work.program.parents[1], Path("/srv/tools"): SOURCE / "tools"}
    for release in CODE_NAMES:
        bare = System(work.folder / f"bare-{release}", release, "essential")
        bare.run("/srv/tools/demo --binary /opt/atomix/bin/atomix\n/opt/atomix/bin/atomix sim --time 1s", mounts)
    check_image(work)


def check_data_move(writer: Path, reader: Path) -> None:
    """`reader` opens a snapshot, the log after it and a backup, all of which `writer` has written."""
    expected = {"before": "in the snapshot", "after": "in the log"}

    def check_content(cluster: Cluster) -> None:
        cluster.start("n1")
        cluster.leader()
        found = {each["key"]: each["value"] for each in json.loads(cluster.output("map", "entries", "m", "-o", "json"))}
        if found != expected or cluster.output("counter", "get", "c").strip() != "1":
            raise Failed(f"{reader} reads {found}")
        cluster.kill("n1")

    with Cluster(1, program=writer) as cluster:
        backup, data = Path(cluster.directory, "backup"), Path(cluster.directory, "n1")
        cluster.output("map", "put", "m", "before", expected["before"])
        cluster.output("counter", "increment", "c")
        cluster.output("snapshot", "take")
        cluster.output("map", "put", "m", "after", expected["after"])
        cluster.output("snapshot", "save", backup)
        cluster.kill("n1")
        cluster.program = str(reader)
        check_content(cluster)
        shutil.rmtree(data)
        run(reader, "snapshot", "restore", backup, "--data", data, "--id", "n1", "--address", cluster.servers)
        check_content(cluster)


def arm64(work: Workplace) -> None:
    """the archive for arm64 under qemu: the demo, the same runs; its data open on x86-64, and back"""
    work.in_debian("12", "rm -rf build/packages-arm64\ntools/package --arch arm64 --out build/packages-arm64")
    packages = work.folder / "debian-12/checkout/build/packages-arm64"
    programs = work.unpack(packages, "arm64") / "bin"
    # The image has the C library for this processor.
    emulator: tuple[str | Path, ...] = ("qemu-aarch64", "-L", unpack_image(work, packages, "arm64") / "rootfs")
    program = write_script(work.folder / "atomix-arm64", (*emulator, programs / "atomix"))
    run(SOURCE / "tools/demo", "--binary", program, shows_output=True)
    check_data_move(program, work.program)
    check_data_move(work.program, program)
    print("a directory and a backup of each processor open on the other", flush=True)
    # Under qemu, atomix cannot start another program for arm64.
    work.compare_traces(trace_hashes(write_script(work.folder / "atomix-sim-arm64", (*emulator, programs / "atomix-sim"))))
