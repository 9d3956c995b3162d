# SPDX-License-Identifier: Apache-2.0
"""The guests of network_test.py. The first argument names the function."""

import contextlib
import itertools
import random
import socket
import sys
import threading
import time

# Python has no names for these.
IP_PKTINFO, IP_MTU_DISCOVER, IP_RECVTTL, IP_MTU = 8, 10, 12, 14
IP_PMTUDISC_DO = 2


def pass_time(seconds):
    """The time of a guest is simulated, so this costs nothing, and no machine is too slow for it."""
    time.sleep(seconds)


def echo():
    def serve(connection):
        with connection, contextlib.suppress(OSError):
            while data := connection.recv(1 << 16):
                connection.sendall(data)

    listener = socket.create_server(("::", 7), family=socket.AF_INET6, dualstack_ipv6=True)
    print("ready")
    while True:
        connection, peer = listener.accept()
        print("accepted", peer[0])
        threading.Thread(target=serve, args=(connection,), daemon=True).start()


def compare(*hosts):
    """Sends more than the buffers hold, half-closes, and expects the same bytes back."""

    def send(connection, data):
        with contextlib.suppress(OSError):
            connection.sendall(data)
            connection.shutdown(socket.SHUT_WR)

    print("ready")
    for host in itertools.cycle(hosts):
        data = random.randbytes(random.choice((1, 999, 70_000, 3_000_000)))
        with contextlib.suppress(OSError), socket.create_connection((host, 7)) as connection:
            connection.sendall(b"hello")
            pass_time(0.3)
            threading.Thread(target=send, args=(connection, data), daemon=True).start()
            pass_time(0.05)
            answer, expected = connection.makefile("rb").read(), b"hello" + data
            print("same" if answer == expected else "cut short" if expected.startswith(answer) else "DIFFERENT")


def watch(*options):
    """Holds a connection, and says what it does from the second 2 on."""
    pass_time(0.1)
    connection = socket.create_connection(("db1", 7))
    if "keep-alive" in options:
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT):
            connection.setsockopt(socket.IPPROTO_TCP, option, 1)
    print("ready")
    pass_time(2)
    try:
        if "connect" in options:
            connection = socket.create_connection(("db1", 7), timeout=0.5)
            print("connected")
        if "send" in options:
            connection.sendall(b"x")
        connection.settimeout(3)
        print("outcome:", connection.recv(1))
    except OSError as error:
        print("outcome:", error)
    pass_time(1000)


def block(how):
    """Writes to an own socket that nobody reads, until the connection ends."""
    listener = socket.create_server(("127.0.0.1", 8))
    writer = socket.create_connection(("127.0.0.1", 8))
    if how == "reset":
        threading.Timer(1, listener.close).start()
    else:
        writer.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 300)
    try:
        writer.sendall(bytes(9_000_000))
    except OSError as error:
        print(error)


def count_datagrams():
    port = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    port.bind(("::", 9))
    print("ready")
    while True:
        data, sender = port.recvfrom(99)
        print("got", data.decode(), sender[0])


def send_datagrams(host):
    family, kind, _, _, address = socket.getaddrinfo(host, 9, type=socket.SOCK_DGRAM)[0]
    port = socket.socket(family, kind)
    pass_time(0.5)
    for number in itertools.count():
        port.sendto(str(number).encode(), address)
        pass_time(0.005)


def tell_headers():
    port = socket.socket(type=socket.SOCK_DGRAM)
    for option in (IP_PKTINFO, IP_RECVTTL, socket.IP_RECVTOS):
        port.setsockopt(socket.IPPROTO_IP, option, 1)
    port.bind(("", 9))
    print("ready")
    while True:
        data, controls, _, _ = port.recvmsg(2000, 200)
        info, ttl, tos = (value for _, _, value in controls)
        print(f"seen: {len(data)} bytes to {socket.inet_ntoa(info[8:])} at {socket.if_indextoname(info[0])}, TTL {ttl[0]}, TOS {tos[0]}")


def send_headers():
    pass_time(2)
    port = socket.socket(type=socket.SOCK_DGRAM)
    port.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DO)
    port.connect(("db1", 9))
    print("seen: mtu", port.getsockopt(socket.IPPROTO_IP, IP_MTU))
    for size in (1473, 1472):
        try:
            port.sendmsg([bytes(size)], [(socket.IPPROTO_IP, socket.IP_TOS, bytes([2]))])
        except OSError as error:
            print("seen:", error.strerror)
    pass_time(1000)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
