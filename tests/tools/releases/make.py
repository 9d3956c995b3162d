# SPDX-License-Identifier: Apache-2.0
"""Writes the data of one release into this folder, with that release's own program. See README.md.

Usage: ATOMIX_PROGRAM=PROGRAM python3 -B make.py COMMIT
"""

import contextlib
import subprocess
import sys
import tempfile
import uuid
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from cluster import Cluster, Process, call, free_ports, wait_until  # noqa: E402
from raw_client import CLIENT_HELLO, RESPONSES, SESSION_FLAGS, RawClient, decode, encode  # noqa: E402
from secure_cluster import SecureCluster  # noqa: E402

OPEN, ATTACH, COMMAND = 1, 2, 3  # fields of a Request
OPENED, REPLY = 1, 3  # fields of a Response


def run(cluster: Cluster, command: str) -> None:
    done = cluster.call(*command.split())
    assert done.returncode == 0, f"{command}: {done.stderr}"


def hold(cluster: Cluster, ends: contextlib.ExitStack, command: str, check: str) -> None:
    ends.callback(cluster.process(*command.split()).end)
    wait_until(lambda: cluster.call(*check.split()).returncode == 0, command)


def write_first_types(cluster: Cluster, ends: contextlib.ExitStack, p: str) -> None:
    for command in (f"value set {p}.value kept", f"counter add {p}.counter 7", "counter increment parts",
                    f"map put {p}.map key value", f"map put {p}.map hour stays --ttl 1h", f"map put {p}.map gone x",
                    f"map remove {p}.map gone"):
        run(cluster, command)
    hold(cluster, ends, f"lock acquire {p}.lock --session-timeout 1h", f"lock state {p}.lock")
    hold(cluster, ends, f"election run {p}.election --candidate ann --session-timeout 1h", f"election leader {p}.election")


def write_later_types(cluster: Cluster, ends: contextlib.ExitStack, p: str) -> None:
    for command in (f"set add {p}.set a", f"set add {p}.set b --ttl 1h", f"queue offer {p}.queue first",
                    f"queue offer {p}.queue second", f"multimap put {p}.multimap key a", f"multimap put {p}.multimap key b",
                    f"tasks configure {p}.tasks --tries 1", f"tasks submit {p}.tasks fails",
                    f"tasks work {p}.tasks --count 1 -- false", f"tasks submit {p}.tasks waits",
                    f"access allow {p} read {p}. --prefix"):
        run(cluster, command)
    hold(cluster, ends, f"group join {p}.group --member ann --data here --stays 1h -- cat", f"group leader {p}.group")


def write_newest_types(cluster: Cluster, ends: contextlib.ExitStack, p: str) -> None:
    for command in (f"semaphore set {p}.semaphore 3", f"barrier set {p}.barrier 2 --once", f"store put {p}.store key old",
                    f"tasks submit {p}.schedule repeats --at 2100-01-01T00:00:00Z --every 1h"):
        run(cluster, command)
    lease = cluster.output("store", "lease", "grant", f"{p}.store", "--ttl", "1000h").strip()
    run(cluster, f"store put {p}.store key new --lease {lease}")
    for noun, option in (("semaphore", "--take 2"), ("shared_lock", "--shared")):
        holder = cluster.process(*f"{noun} run {p}.{noun} {option} --session-timeout 1h -- sh -c".split(), "echo held; cat")
        ends.callback(holder.end)
        holder.line_with("held")


def start_etcd(ends: contextlib.ExitStack) -> str:
    """An etcd with a new cluster id, at revision 4. It has one changed key and one that has a lease. Returns its URL."""
    url, peer = (f"http://127.0.0.1:{port}" for port in free_ports(2))
    ends.enter_context(Process("etcd", "--name=e", f"--data-dir={ends.enter_context(tempfile.TemporaryDirectory())}",
                               f"--listen-client-urls={url}", f"--advertise-client-urls={url}", f"--listen-peer-urls={peer}",
                               f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=e={peer}",
                               f"--initial-cluster-token={uuid.uuid4()}"))

    def etcdctl(command: str) -> str:
        return subprocess.run(["etcdctl", f"--endpoints={url}", *command.split()], capture_output=True, text=True, check=False).stdout

    wait_until(lambda: etcdctl("put changed old"), "etcd serves")
    etcdctl("put changed new")
    etcdctl(f"put leased kept --lease {etcdctl('lease grant 3600000').split()[1]}")
    return url


def write_plans_and_import(cluster: Cluster, etcd: str, p: str) -> None:
    plan = f"tasks submit {p}.plans"
    for command in (f"{plan} daily --at 2100-01-01T06:00:00Z --every 24h --key report",
                    f"{plan} hourly --at 2100-01-01T07:00:00Z --every 1h --key report --replace",
                    f"{plan} cancelled --at 2100-01-01T08:00:00Z --key other", f"tasks cancel {p}.plans --key other",
                    f"tasks rewind {p}.plans", f"store import {p}.imported --from-etcd {etcd}"):
        run(cluster, command)


def write_settings(cluster: SecureCluster) -> None:
    run(cluster, "quota set 1GiB")
    run(cluster, "balance set 1 0")
    done = call("access", "password", "set", "ann", env=cluster.env("root"), input="a password for tests\n")
    assert done.returncode == 0, done.stderr


def listen(cluster: SecureCluster, p: str) -> int:
    """A session of one hour follows a map, subscribes to a topic, and consumes on a bus. Returns its number."""
    token = p.encode().ljust(16)
    with contextlib.closing(RawClient(cluster.ports["n1"], cluster.authority.context("root"))) as raw:
        def answer(kind: int) -> dict[int, int | bytes]:
            while kind not in (response := decode(decode(raw.receive(RESPONSES))[1])):
                pass
            return decode(response[kind])

        raw.send(CLIENT_HELLO, SESSION_FLAGS)
        raw.request({OPEN: {1: token, 2: {1: {1: token, 2: 3_600_000}}}})
        session = int(answer(OPENED)[2])
        raw.request({ATTACH: {1: session, 2: 1, 4: 1}})
        operations = {"map": b"\x09" + encode({1: 1}), "topic": b"\x01" + encode({1: 2}),
                      "bus": b"\x00" + encode({1: b"price", 2: b"127.0.0.1:1", 3: 3})}
        for sequence, (kind, operation) in enumerate(operations.items(), 1):
            entry = {2: {1: session, 2: sequence, 3: f"{p}.{kind}".encode(), 4: kind.encode(), 5: operation}}
            raw.request({COMMAND: {1: session, 2: sequence, 3: entry}})
            assert 4 not in (reply := answer(REPLY)), reply
    return session


def write_with_snapshot(ends: contextlib.ExitStack, target: Path) -> Cluster:
    cluster = SecureCluster(ends.callback, members=1)
    assert cluster.call("access", "allow", "root", "own", "--all").returncode == 0
    etcd = start_etcd(ends)
    write_settings(cluster)
    for part in ("snapshot", "log"):
        write_newest_types(cluster, ends, part)
        write_plans_and_import(cluster, etcd, part)
        write_first_types(cluster, ends, part)
        write_later_types(cluster, ends, part)
        (target / f"{part}.session").write_text(f"{listen(cluster, part)}\n", encoding="utf-8")
        run(cluster, f"value set {part}.brief x --ttl 10s")
        if part == "snapshot":
            run(cluster, f"snapshot save {target / 'backup.snapshot'}")
    run(cluster, "value get snapshot.brief")  # its timer has not fired
    return cluster


def keep(cluster: Cluster, name: str, folder: Path) -> None:
    cluster.kill(name)
    folder.mkdir(parents=True)
    for file in Path(cluster.directory, name).iterdir():
        content = file.read_bytes()
        if file.suffix == ".log":
            content = content[:(len(content.rstrip(b"\0")) // 4096 + 1) * 4096]
        if file.suffix in (".log", ".snapshot") or file.name == "identity":
            (folder / file.name).write_bytes(content)


def main(target: Path) -> None:
    target.mkdir()
    with contextlib.ExitStack() as ends:
        keep(write_with_snapshot(ends, target), "n1", target / "data")


if __name__ == "__main__":
    main(HERE / sys.argv[1])
