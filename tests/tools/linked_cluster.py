# SPDX-License-Identifier: Apache-2.0
"""A cluster in which each member is behind a link that can be long, closed to clients, or forgotten."""

from __future__ import annotations

import contextlib
import itertools
import queue
import socket
import threading
import time
from collections.abc import Callable

from cluster import free_ports
from secure_cluster import SecureCluster

PEER_HELLO, RELAYED_CLIENT, TLS_HANDSHAKE = 1, 24, 22


def is_of_member(first: bytes) -> bool:
    is_tls = first[:2] == bytes([TLS_HANDSHAKE, 3])
    return b"atomix-member" in first if is_tls else first[4] in (PEER_HELLO, RELAYED_CLIENT)


def spawn(work: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


class Link:
    """A port that leads to each of the `targets` in turn."""

    def __init__(self, port: int, *targets: int) -> None:
        self.round_trip = 0.0
        self.admits_clients = True
        self.target_of_clients: int | None = None  # where clients get if they are not admitted; None: they hear nothing
        self.target_of_all: int | None = None  # where new connections get, also those of members; None: the targets
        self.is_last: Callable[[bytes], bool] = lambda _: False  # after such bytes, the target gets no more
        self._is_cut = False
        self._sockets: list[socket.socket] = []
        self._forgotten: set[socket.socket] = set()
        self._listener = socket.create_server(("127.0.0.1", port))
        spawn(self._accept, targets)

    def close_to_clients(self) -> None:
        """Clients are refused at once."""
        self.admits_clients = False
        (self.target_of_clients,) = free_ports(1)

    def forget(self) -> None:
        """Drops all that the open connections carry, and does not close them: as a firewall does after a restart."""
        self._forgotten.update(self._sockets)

    def close(self) -> None:
        for one in (self._listener, *self._sockets):
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)
            one.close()

    def _accept(self, targets: tuple[int, ...]) -> None:
        with contextlib.suppress(OSError):
            for target in itertools.cycle(targets):
                spawn(self._connect, self._listener.accept()[0], self.target_of_all or target)

    def _connect(self, near: socket.socket, target: int) -> None:
        self._sockets.append(near)
        try:
            if not self.admits_clients and not is_of_member(near.recv(65536, socket.MSG_PEEK) or bytes(5)):
                if self.target_of_clients is None:
                    return  # without a word, as a firewall does
                target = self.target_of_clients
            far = socket.create_connection(("127.0.0.1", target))
        except OSError:
            near.close()
            return
        self._sockets.append(far)
        spawn(self._read, far, near, False)
        self._read(near, far, True)

    def _read(self, source: socket.socket, sink: socket.socket, is_inward: bool) -> None:
        line: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()
        spawn(self._write, line, sink)
        opened = time.monotonic() + self.round_trip  # TCP's handshake
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if source not in self._forgotten and not (is_inward and self._is_cut):
                    line.put((max(time.monotonic(), opened) + self.round_trip / 2, data))
                self._is_cut = self._is_cut or (is_inward and self.is_last(data))
        if source not in self._forgotten:
            line.put((0, b""))

    @staticmethod
    def _write(line: queue.SimpleQueue[tuple[float, bytes]], sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for due, data in iter(line.get, (0, b"")):
                time.sleep(max(0, due - time.monotonic()))
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


class LinkedCluster(SecureCluster):
    """The members' addresses are those of `links`. `inner` has the ports behind them."""

    def __init__(self, cleanup, mode=None, members=3, flags=()):
        self.links, self.inner = {}, {}
        super().__init__(cleanup, members, mode, flags=flags)

    def command(self, name):
        if name not in self.links:
            [self.inner[name]] = free_ports(1)
            self.links[name] = Link(self.ports[name], self.inner[name])
            self.cleanup(self.links[name].close)
        return [*super().command(name), f"--listen=127.0.0.1:{self.inner[name]}"]

    def env(self, by):
        return super().env(by if self.mode else None)

    def let_lead(self, name):
        self.output("leader", "transfer", name)

    def leave_only(self, name):
        """From now on clients know one forwarded port, which leads to `name`, and reach no other."""
        self.servers = f"127.0.0.1:{self.inner[name]}"
        for link in self.links.values():
            link.admits_clients = False
