# SPDX-License-Identifier: Apache-2.0
"""The names that scripts use: verbs with their options and variables, metrics with their types and labels, and HTTP routes."""

from __future__ import annotations

import contextlib
import http.client
import json
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import PATIENCE, Cluster, Failed, call, free_ports, wait_until
from secure_cluster import Authority

Names = dict[str, list[str]]  # such as "verb lock run": ["--wait=", ...]
# Requests by the last part of their path, where an empty one gets no answer or is refused.
BODIES = {"put": '{"key": "aw=="}', "watch": '{"create_request": {"key": "aw=="}}',
          "campaign": '{"name": "ZQ=="}', "observe": '{"name": "ZQ=="}'}


def read(path: Path) -> Names:
    lines = (line.partition(":") for line in path.read_text(encoding="utf-8").splitlines() if not line.startswith("#"))
    return {name: words.split() for name, _, words in lines}


def write(path: Path, names: Names) -> None:
    lines = (" ".join((f"{name}:", *words)) for name, words in sorted(names.items()))
    path.write_text("# Written by record.py: see README.md.\n" + "\n".join(lines) + "\n", encoding="utf-8")


def of_kind(kind: str, names: Names) -> Names:
    return {name.removeprefix(f"{kind} "): words for name, words in names.items() if name.startswith(f"{kind} ")}


def missing(recorded: Names, found: Names) -> list[str]:
    return [gone for name, words in recorded.items()
            for gone in ([f"{name}: {word}" for word in words if word not in found[name]] if name in found else [name])]


def options_in(text: str) -> list[str]:
    """An option that takes a value ends with `=`."""
    options = re.findall(r"^  (-[-\w,]+)( [A-Z])?", text, re.M)
    flags = {flag + ("=" if value else "") for spellings, value in options for flag in spellings.split(",")}
    return sorted(flags - {"-h", "--help"} | set(re.findall(r"\(Env:(\w+)\)", text)))


def verbs(program: Path) -> Names:
    found: Names = {}
    level = [""]
    while level:
        with ThreadPoolExecutor(2) as pool:
            texts = dict(zip(level, pool.map(lambda words: call(*words.split(), "--help", program=program).stdout, level)))
        level = []
        for words, text in texts.items():
            below = re.findall(r"^  (\S+)", text.partition("\nSubcommands:")[2], re.M)
            level += [f"{words} {name}".strip() for name in below]
            if not below:
                found[f"verb {words}"] = options_in(text)
    return found


class ClusterWithPorts(Cluster):
    """Two members with certificates, so that there are metrics of a leader, of a follower and of TLS."""

    def __init__(self, program: Path, authority: Authority) -> None:
        self._authority = authority
        self._ports = {name: dict(zip(("admin", "etcd"), free_ports(2))) for name in ("n1", "n2")}
        super().__init__(2, ["--no-sync", "--election-timeout", "2s"], program=program)

    def command(self, name: str) -> list[str]:
        return [*super().command(name), f"--admin={self._ports[name]['admin']}", f"--etcd-listen={self._ports[name]['etcd']}",
                *self._authority.flags(name), "--tls=allow"]

    def ask(self, member: str, route: str) -> tuple[int, str]:
        """`route` is a port, a method and a path. The body of a successful POST is not read: it may be an endless stream."""
        port, method, path = route.split()
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self._ports[member][port], timeout=PATIENCE)) as connection:
            connection.request(method, path, BODIES.get(path.rsplit("/", 1)[1], "{}") if method == "POST" else None)
            response = connection.getresponse()
            return response.status, "" if (method, response.status) == ("POST", 200) else response.read().decode()


def metrics_in(page: str, port: str) -> Names:
    found = {}
    for name, kind in re.findall(r"^# TYPE (\S+) (\S+)", page, re.M):
        samples = "".join(re.findall(rf"^{name}(?:_bucket|_sum|_count)?(\{{.*\}})", page, re.M))
        found[f"metric {port} {name}"] = [kind, *sorted(set(re.findall(r'[{,](\w+=)"', samples)))]
    return found


def answer_of(status: int, body: str) -> list[str]:
    """The status, and the fields of a JSON object. A route of etcd may answer 404 for a lease, so `served` is a word of its own."""
    words = [str(status)] + ([] if "does not serve" in body else ["served"])
    return words + (sorted(json.loads(body)) if status == 200 and body.startswith("{") else [])


def metrics(cluster: ClusterWithPorts, recorded: Names) -> Names:
    """Waits for the recorded ones: some appear only when a member has first judged the cluster's health."""
    found: Names = {}

    def has_all() -> bool:
        for member in cluster.names:
            for port in ("admin", "etcd"):
                for name, words in metrics_in(cluster.ask(member, f"{port} GET /metrics")[1], port).items():
                    found[name] = list(dict.fromkeys(found.get(name, []) + words))
        return not missing(of_kind("metric", recorded), of_kind("metric", found))

    with contextlib.suppress(Failed):  # the caller names what is missing
        wait_until(has_all, "all metrics")
    return found


def metrics_and_routes(program: Path, recorded: Names) -> Names:
    with contextlib.ExitStack() as ends, ClusterWithPorts(program, Authority(ends.callback)) as cluster:
        for member in cluster.names:
            for port in ("admin", "etcd"):
                wait_until(lambda: cluster.ask(member, f"{port} GET /readyz")[0] == 200, f"{member} is ready")
            wait_until(lambda: cluster.ask(member, "etcd POST /v3/kv/put")[0] == 200, f"{member} takes a write")
        cluster.output("snapshot", "take")
        found = metrics(cluster, recorded)
        return found | {f"route {route}": answer_of(*cluster.ask("n1", route)) for route in sorted(of_kind("route", recorded))}


def collect(program: Path, recorded: Names) -> Names:
    """A server does not list its routes, so only the recorded ones are tried."""
    with ThreadPoolExecutor(1) as pool:
        of_servers = pool.submit(metrics_and_routes, program, recorded)
        return verbs(program) | of_servers.result()
