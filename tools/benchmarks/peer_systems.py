# SPDX-License-Identifier: Apache-2.0
"""The systems that tools/benchmarks/run peers measures: how their servers start, and which program loads them."""

from __future__ import annotations

import argparse
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import Cluster, Failed, free_ports  # noqa: E402

NODES = range(3)
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))
GO_PACKAGES = "apt-get install golang-go golang-etcd-server-dev"
GO_PATH = "/usr/share/gocode"  # where Debian has etcd's client
# The import paths of etcd's client. The generator's sources name that of etcd 3.4 (Debian 12); etcd 3.5 (Debian 13) has the second.
GO_CLIENTS = ("go.etcd.io/etcd/clientv3", "go.etcd.io/etcd/client/v3")
BUILD_FOR_ZOOKEEPER = ("apt-get install zookeeper default-jre-headless libzookeeper-st-dev && cmake --preset release "
                       "-DATOMIX_PEERS=ON && cmake --build --preset release --target zookeeper_load")
PLAIN = ("write", "follower", "read")
COORDINATION = ("lock", "renew", "txn", "list", "pages", "watch")
CONNECTIONS, VALUE_BYTES = 30, 100  # of coordination

Figures = dict[str, float]


class Case(NamedTuple):
    op: str
    number: int  # of operations in flight; for `watch` of watchers, and for `idle` of clients


class Load(NamedTuple):
    """What the generators of all systems are told."""

    case: Case
    connections: int
    keys: int
    value_bytes: int
    seconds: float
    warmup: float

    @staticmethod
    def of(case: Case, options: argparse.Namespace) -> Load:
        if case.op in PLAIN:
            return Load(case, options.connections, options.keys, options.value_bytes, options.seconds, options.warmup)
        if case.op == "idle":  # renewals come in waves, so this takes longer
            return Load(case, case.number, 1, VALUE_BYTES, 6 * options.seconds, 6 * options.warmup)
        return Load(case, min(CONNECTIONS, case.number), options.listed, VALUE_BYTES, options.seconds, options.warmup)

    def run(self, *command: object) -> Figures:
        words = [str(word) for word in command]
        done = subprocess.run(words, capture_output=True, text=True, timeout=self.seconds + self.warmup + 120, check=False)
        lines = [line for line in done.stdout.splitlines() if line.startswith("{")]
        if done.returncode != 0 or not lines:
            raise Failed(f"{' '.join(words)}\nexited with {done.returncode}: {done.stderr.strip()[-500:]}")
        result: Figures = json.loads(lines[-1])
        if result.get("errors"):
            note(f"   {result['errors']} calls failed, or idle clients lost their locks. {done.stderr.strip()[:200]}")
        return result


class Missing(Exception):
    """A system that cannot be run here, with what to do about it."""


def note(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def need(program: str | Path, remedy: str) -> None:
    if shutil.which(program) is None:
        raise Missing(f"no program {program}: {remedy}")


class System:
    name: str

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options

    def prepare(self) -> None:
        """Raises `Missing` unless the system can run."""
        need(self.options.program, "cmake --preset release && cmake --build --preset release")

    def round(self, cases: Sequence[Case]) -> Iterator[tuple[Case, Figures]]:
        """Measures those cases that the system has."""
        raise NotImplementedError


class Ours(System):
    """Our own client. `atomix bench --local 3` starts and stops the servers."""

    name = "atomix"

    def round(self, cases: Sequence[Case]) -> Iterator[tuple[Case, Figures]]:
        for load in (Load.of(case, self.options) for case in cases if case.op != "follower"):
            op = load.case.op
            with tempfile.TemporaryDirectory(dir=self.options.data) as folder:
                yield load.case, load.run(
                    self.options.program, "bench", *([op] if op in PLAIN else ["work", op]), "--local", 3, "--dir", folder,
                    "--outstanding", load.case.number, "--clients", load.connections, "--threads", 1, "--size", load.value_bytes,
                    "--keys", load.keys, "--warmup", f"{load.warmup:g}s", "--time", f"{load.seconds:g}s", "-o", "json")


class Servers(Cluster):
    """Three processes of one system. `system` says how they start, and which of them leads."""

    patience = 60

    def __init__(self, system: Peer) -> None:
        self.system = system
        self.peer_ports, self.election_ports = free_ports(len(NODES)), free_ports(len(NODES))
        super().__init__(len(NODES), parent=system.options.data)

    def command(self, name: str) -> list[str]:
        return self.system.command(self, self.names.index(name))

    def agreed_leader(self) -> str | None:
        node = self.system.leader(self)
        return None if node is None else self.names[node]

    def folder(self, node: int) -> str:
        return os.path.join(self.directory, self.names[node])

    def client_port(self, node: int) -> int:
        return self.ports[self.names[node]]

    def endpoints(self, layout: str) -> str:
        if layout == "all":
            return self.servers
        leader = self.leader()
        name = leader if layout == "leader" else next(name for name in self.names if name != leader)
        return f"127.0.0.1:{self.ports[name]}"

    def pids(self) -> list[int]:
        return [process.pid for process in self.processes.values()]

    def resident_bytes(self) -> int:
        pages = sum(int(Path(f"/proc/{pid}/statm").read_text(encoding="ascii").split()[1]) for pid in self.pids())
        return pages * os.sysconf("SC_PAGE_SIZE")


class Peer(System):
    """A system that gets its load from a generator of tools/benchmarks/competitors."""

    generator_name: str
    ops: Sequence[str]
    faster_layout: str | None = None

    @property
    def generator(self) -> Path:
        return Path(self.options.build, "tools/benchmarks/competitors", self.generator_name)

    def command(self, servers: Servers, node: int) -> list[str]:
        raise NotImplementedError

    def leader(self, servers: Servers) -> int | None:
        """The node that says it leads, once all three agree on one."""
        raise NotImplementedError

    def load(self, servers: Servers, load: Load, layout: str) -> Figures:
        op = "write" if load.case.op == "follower" else load.case.op
        result = load.run(
            self.generator, "--op", op, "--endpoints", servers.endpoints(layout), "--outstanding", load.case.number,
            "--connections", load.connections, "--keys", load.keys, "--value-bytes", load.value_bytes, "--seconds", load.seconds,
            "--warmup", load.warmup, "--pids", ",".join(map(str, servers.pids())))
        return {"server_memory_bytes": servers.resident_bytes(), **result}

    def layout(self, servers: Servers, load: Load) -> str:
        """For plain calls, the faster of two short trials."""
        if load.case.op not in PLAIN:
            return "all"
        if load.case.op == "follower":
            return "follower"
        if self.options.layout == "best" and self.faster_layout is None:
            trial = load._replace(case=Case("write", 64))
            rates = {layout: self.load(servers, trial, layout)["rate"] for layout in ("leader", "all")}
            self.faster_layout = max(rates, key=rates.__getitem__)
            note(f"{self.name}: " + ", ".join(f"{to} {rate:.0f}/s" for to, rate in rates.items()) + f": {self.faster_layout} it is")
        return self.faster_layout or str(self.options.layout)

    def round(self, cases: Sequence[Case]) -> Iterator[tuple[Case, Figures]]:
        """Plain calls, coordination and idle clients each get a fresh cluster."""
        for group in (PLAIN, COORDINATION, ("idle",)):
            loads = [Load.of(case, self.options) for case in cases if case.op in group and case.op in self.ops]
            if not loads:
                continue
            with Servers(self) as servers:
                self.load(servers, loads[0]._replace(case=Case("fill", 64), connections=1, seconds=0, warmup=0), "leader")
                for load in loads:
                    yield load.case, self.load(servers, load, self.layout(servers, load))


class Etcd(Peer):
    name, generator_name, ops = "etcd", "etcd_load", (*PLAIN, *COORDINATION, "idle")

    def prepare(self) -> None:
        need(self.options.etcd, "give --etcd; tools/benchmarks/run peers --help says where to get it")
        self.build_generator()

    def build_generator(self) -> None:
        sources = ROOT / "tools/benchmarks/competitors" / self.generator_name
        if self.generator.exists() and all(file.stat().st_mtime <= self.generator.stat().st_mtime for file in sources.iterdir()):
            return
        need("go", GO_PACKAGES)
        client = next((path for path in GO_CLIENTS if Path(GO_PATH, "src", path).is_dir()), None)
        if client is None:
            raise Missing(f"no client for etcd in {GO_PATH}: {GO_PACKAGES}")
        note(f"building {self.generator}")
        self.generator.parent.mkdir(parents=True, exist_ok=True)
        settings = {"GO111MODULE": "off", "GOPATH": GO_PATH, "CGO_ENABLED": "0"}
        with tempfile.TemporaryDirectory() as copy:
            for file in sources.glob("*.go"):
                Path(copy, file.name).write_text(file.read_text(encoding="utf-8").replace(GO_CLIENTS[0], client), encoding="utf-8")
            command = ["go", "build", "-o", str(self.generator.resolve())]
            if subprocess.run(command, cwd=copy, env={**os.environ, **settings}, check=False).returncode != 0:
                raise Failed(f"{sources} does not compile")
        self.generator.touch()

    def version(self) -> str:
        return subprocess.run([self.options.etcd, "--version"], capture_output=True, text=True, check=True).stdout.split()[2]

    def command(self, servers: Servers, node: int) -> list[str]:
        client, peer = (f"http://127.0.0.1:{port}" for port in (servers.client_port(node), servers.peer_ports[node]))
        members = ",".join(f"n{n + 1}=http://127.0.0.1:{servers.peer_ports[n]}" for n in NODES)
        return [self.options.etcd, "--name", f"n{node + 1}", "--data-dir", servers.folder(node), "--log-level", "error", "--logger", "zap",
                "--listen-client-urls", client, "--advertise-client-urls", client,
                "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                "--initial-cluster", members, "--initial-cluster-state", "new"]

    def leader(self, servers: Servers) -> int | None:
        answers = []
        for node in NODES:
            request = urllib.request.Request(f"http://127.0.0.1:{servers.client_port(node)}/v3/maintenance/status", b"{}")
            try:
                with WITHOUT_PROXY.open(request, timeout=2) as response:
                    answers.append(json.load(response))
            except (OSError, ValueError):
                return None
        leaders = {answer.get("leader", "0") for answer in answers}
        if len(leaders) != 1:
            return None
        return next((n for n in NODES if answers[n]["header"]["member_id"] in leaders), None)


class OursAsEtcd(Etcd):
    """Our servers, with etcd's protocol and its load generator."""

    name = "atomix-etcd"

    def prepare(self) -> None:
        System.prepare(self)
        self.build_generator()

    def command(self, servers: Servers, node: int) -> list[str]:
        members = ",".join(f"n{n + 1}=127.0.0.1:{servers.peer_ports[n]}" for n in NODES)
        return [self.options.program, "server", "--id", f"n{node + 1}", "--data", servers.folder(node),
                "--cluster", members, "--etcd-listen", str(servers.client_port(node))]


class ZooKeeper(Peer):
    name, generator_name, ops = "zookeeper", "zookeeper_load", ("write", "read")
    jars = [f"/usr/share/java/{jar}.jar" for jar in ("zookeeper", "slf4j-log4j12", "log4j-1.2")]

    def prepare(self) -> None:
        need("java", BUILD_FOR_ZOOKEEPER)
        need(self.generator, BUILD_FOR_ZOOKEEPER)
        if not os.path.exists(self.jars[0]):
            raise Missing(f"no {self.jars[0]}: {BUILD_FOR_ZOOKEEPER}")

    def configure(self, servers: Servers, node: int) -> None:
        os.makedirs(os.path.join(servers.folder(node), "data"))
        files = {
            "data/myid": str(node + 1),
            "zoo.cfg": "tickTime=2000\ninitLimit=10\nsyncLimit=5\nadmin.enableServer=false\n"
                       f"dataDir={servers.folder(node)}/data\nclientPort={servers.client_port(node)}\n"
                       "clientPortAddress=127.0.0.1\n" + "".join(
                           f"server.{n + 1}=127.0.0.1:{servers.peer_ports[n]}:{servers.election_ports[n]}\n" for n in NODES),
            "log4j.properties": "log4j.rootLogger=WARN, A\nlog4j.appender.A=org.apache.log4j.ConsoleAppender\n"
                                "log4j.appender.A.layout=org.apache.log4j.SimpleLayout\n",
        }
        for name, text in files.items():
            Path(servers.folder(node), name).write_text(text, encoding="utf-8")

    def command(self, servers: Servers, node: int) -> list[str]:
        self.configure(servers, node)
        return ["java", "-Xmx1000m", "-cp", ":".join([servers.folder(node), *self.jars]),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain", os.path.join(servers.folder(node), "zoo.cfg")]

    def leader(self, servers: Servers) -> int | None:
        modes = [self.mode(servers, node) for node in NODES]
        return modes.index("leader") if "leader" in modes and None not in modes else None

    def mode(self, servers: Servers, node: int) -> str | None:
        try:
            with socket.create_connection(("127.0.0.1", servers.client_port(node)), 2) as connection:
                connection.sendall(b"srvr")
                with connection.makefile() as answer:
                    lines = answer.read().splitlines()
        except OSError:
            return None
        return next((line.split(": ")[1] for line in lines if line.startswith("Mode: ")), None)


SYSTEMS: dict[str, type[System]] = {system.name: system for system in (Ours, OursAsEtcd, Etcd, ZooKeeper)}
