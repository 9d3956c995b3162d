# SPDX-License-Identifier: Apache-2.0
"""Real servers on loopback, and calls of the program: for tests, and for the scripts in tools/.

Tests name the program in ATOMIX_PROGRAM.
"""

from __future__ import annotations

import contextlib
import json
import os
import queue
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Self, TypeVar

PROGRAM = os.environ.get("ATOMIX_PROGRAM", str(Path(__file__).resolve().parents[2] / "build/release/tools/atomix"))
# Far more than anything here takes; a test that waits this long has failed.
PATIENCE = 30
FIRST_PORT = 10_000  # above the ports of the manual and of common services

Answer = TypeVar("Answer")


class Failed(AssertionError):
    """An expectation was not met. Tests count it as a failure, and scripts print it."""


def environment(extra: Mapping[str, str] | None = None) -> dict[str, str]:
    clean = {k: v for k, v in os.environ.items() if not k.startswith("ATOMIX_")}
    return {**clean, **(extra or {})}


def exit_on_signals(script: str) -> None:
    """Makes a signal end the script by an exception, so that the script ends its servers too."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
            signal.signal(number, lambda *_: sys.exit(f"{script}: stopped"))


def candidate_ports() -> Iterator[int]:
    """Ports that the kernel never gives to an outgoing connection or to `bind(0)`, if it leaves any."""
    low, high = map(int, Path("/proc/sys/net/ipv4/ip_local_port_range").read_text(encoding="ascii").split())
    ports = [*range(FIRST_PORT, low), *range(max(high + 1, FIRST_PORT), 65536)] or [*range(FIRST_PORT, 65536)]
    first = os.getpid() * 101 % len(ports)  # so that the next test does not reuse the ports of this one
    return iter(ports[first:] + ports[:first])


_candidates = candidate_ports()
_reservations: list[socket.socket] = []


def reserve(port: int) -> bool:
    """Takes the port for this process, unless it is in use or another process has reserved it.

    The reservation is the name of an abstract Unix socket: it is unique on the machine, and ends with the process.
    """
    reservation = socket.socket(socket.AF_UNIX)
    try:
        reservation.bind(f"\0atomix-test-port-{port}")
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
    except OSError:
        reservation.close()
        return False
    _reservations.append(reservation)
    return True


def free_ports(count: int) -> list[int]:
    """Ports that no other caller gets while this process lives, even if nothing listens on them."""
    ports: list[int] = []
    while len(ports) < count:
        if (port := next(_candidates, None)) is None:
            raise Failed("no free port on 127.0.0.1")
        if reserve(port):
            ports.append(port)
    return ports


def call(*arguments: object, env: Mapping[str, str] | None = None, input: str | None = None,
         timeout: float | None = PATIENCE, program: str | Path = PROGRAM) -> subprocess.CompletedProcess[str]:
    """Runs the program to its end."""
    return subprocess.run([program, *map(str, arguments)], env=environment(env), input=input, text=True,
                          capture_output=True, timeout=timeout, check=False)


def wait_until(condition: Callable[[], Answer | None], what: str, patience: float = PATIENCE) -> Answer:
    """Polls `condition`, and returns its first true answer. No other function of the tests may poll or sleep."""
    deadline = time.monotonic() + patience
    while True:
        began = time.monotonic()
        if answer := condition():
            return answer
        now = time.monotonic()
        if now >= deadline:
            raise Failed(f"not within {patience} s: {what}")
        # A costly condition, such as one that starts a process, is polled less often.
        time.sleep(min(max(4 * (now - began), 0.02), 0.1))


class Process:
    """A started program whose output is read line by line."""

    def __init__(self, *command: object, env: Mapping[str, str] | None = None) -> None:
        self.process = subprocess.Popen([str(c) for c in command], env=environment(env), stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.lines: queue.Queue[str] = queue.Queue()
        self.seen: list[str] = []
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def _read(self) -> None:
        assert self.process.stdout
        with self.process.stdout as output:
            for line in output:
                self.lines.put(line.rstrip("\n"))

    @property
    def pid(self) -> int:
        return self.process.pid

    def line_with(self, text: str, patience: float = PATIENCE) -> str:
        """The next line that contains `text`."""
        deadline = time.monotonic() + patience
        while True:
            try:
                line = self.lines.get(timeout=max(0.0, deadline - time.monotonic()))
            except queue.Empty:
                raise Failed(f"no line with {text!r} within {patience} s, but {self.seen}") from None
            self.seen.append(line)
            if text in line:
                return line

    def any_line_with(self, text: str) -> str:
        """An earlier or a later line that contains `text`. Lines of different threads come in any order."""
        return next((line for line in self.seen if text in line), "") or self.line_with(text)

    def signal(self, number: int) -> None:
        self.process.send_signal(number)

    def wait(self, patience: float = PATIENCE) -> int:
        return self.process.wait(patience)

    def end(self) -> None:
        if self.process.poll() is None:
            self.process.kill()
        self.process.wait()
        self.close_input()
        self.reader.join()

    def close_input(self) -> None:
        assert self.process.stdin
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.end()


class Cluster:
    """Members n1, n2, ... as processes. The constructor returns when they have a leader.

    Their data and logs are in a new folder below `parent`. A subclass overrides `command` to start them differently.
    """

    patience: float = PATIENCE  # for the election of a leader

    def __init__(self, members: int = 3, flags: Sequence[str] = (), *, program: str | Path = PROGRAM,
                 parent: str | None = None) -> None:
        self.program = str(program)
        self.directory = tempfile.mkdtemp(prefix="atomix-test-", dir=parent)
        self.flags = list(flags)
        self.names = [f"n{i + 1}" for i in range(members)]
        self.ports = dict(zip(self.names, free_ports(members)))
        self.members = ",".join(f"{n}=127.0.0.1:{p}" for n, p in self.ports.items())
        self.servers = ",".join(f"127.0.0.1:{p}" for p in self.ports.values())
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        try:
            for name in self.names:
                self.start(name)
            wait_until(self._has_started, "a leader", self.patience)
        except BaseException:
            self.close()
            raise

    def _has_started(self) -> bool:
        for name in self.processes:
            self.check_runs(name)
        return self.agreed_leader() is not None

    def command(self, name: str) -> list[str]:
        return [self.program, "server", "--id", name, "--cluster", self.members, "--data",
                os.path.join(self.directory, name), *self.flags]

    def start(self, name: str) -> None:
        with open(os.path.join(self.directory, name + ".log"), "a", encoding="utf-8") as log:
            self.processes[name] = subprocess.Popen(self.command(name), env=environment(), stdin=subprocess.DEVNULL,
                                                    stdout=log, stderr=log)

    def check_runs(self, name: str) -> None:
        if (code := self.processes[name].poll()) is not None:
            raise Failed(f"{name} ended with {code}:\n{self.log(name)[-2000:]}")

    def log(self, name: str) -> str:
        with open(os.path.join(self.directory, name + ".log"), encoding="utf-8") as log:
            return log.read()

    def call(self, *arguments: object, **options: Any) -> subprocess.CompletedProcess[str]:
        options["env"] = {"ATOMIX_CONNECT": self.servers, **options.get("env", {})}
        options.setdefault("program", self.program)
        return call(*arguments, **options)

    def output(self, *arguments: object, **options: Any) -> str:
        """The output of a call that must succeed."""
        done = self.call(*arguments, **options)
        if done.returncode != 0:
            raise Failed(f"'{' '.join(map(str, arguments))}' ended with {done.returncode} and said: {done.stderr}")
        return done.stdout

    def process(self, *arguments: object) -> Process:
        """A call that runs on, to be ended by `end`."""
        return Process(self.program, *arguments, env={"ATOMIX_CONNECT": self.servers})

    def status(self) -> list[dict[str, Any]]:
        members: list[dict[str, Any]] = json.loads(self.call("status", "-o", "json", "--timeout", "1s").stdout or "[]")
        return members

    def agreed_leader(self) -> str | None:
        """The name of the leader, if a majority of the members agree on one."""
        named: list[str] = [m["leader"] for m in self.status() if m["leader"]]
        return named[0] if len(set(named)) == 1 and len(named) > len(self.names) // 2 else None

    def leader(self) -> str:
        """The name of the leader; waits for one."""
        return wait_until(self.agreed_leader, "a leader", self.patience)

    def kill(self, name: str, number: int = signal.SIGKILL) -> None:
        self.processes[name].send_signal(number)
        if number == signal.SIGKILL:
            self.processes[name].wait()

    def close(self) -> None:
        for process in self.processes.values():
            if "ATOMIX_COVERAGE" in os.environ:  # set by tools/dev/sim_coverage: a killed process writes no counters
                process.terminate()
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(5)
            process.kill()
            process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
