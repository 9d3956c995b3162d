# SPDX-License-Identifier: Apache-2.0
"""The guests of network_test.py that ask the name server. The first argument names the function."""

import ipaddress
import random
import socket
import struct
import sys
from pathlib import Path

from peers import pass_time

A, PTR, MX, AAAA = 1, 12, 15, 28
NOERROR, FORMERR, SERVFAIL, NXDOMAIN, NOTIMP, REFUSED = range(6)
SERVER = (Path("/etc/resolv.conf").read_text().split()[1], 53)


def packed(name):
    return b"".join(bytes([len(label)]) + label.encode() for label in [*name.split("."), ""])


def query_for(name, kind):
    return struct.pack("!6H", 77, 0x100, 1, 0, 0, 0) + packed(name) + struct.pack("!2H", kind, 1)


def with_size(message):
    return struct.pack("!H", len(message)) + message


def next_reply(stream):
    return stream.recv(int.from_bytes(stream.recv(2, socket.MSG_WAITALL), "big"), socket.MSG_WAITALL)


def over_udp(query):
    with socket.socket(type=socket.SOCK_DGRAM) as port:
        port.settimeout(0.1)
        port.connect(SERVER)
        port.send(query)
        return port.recv(1 << 16)


def over_tcp(query):
    with socket.create_connection(SERVER, 0.1) as stream:
        for byte in with_size(query):
            stream.send(bytes([byte]))
        return next_reply(stream)


def look_up(transport, name, kind):
    """Returns the code of the reply, and the value of its record."""
    query = query_for(name, kind)
    reply = transport(query)
    assert reply[:2] == query[:2] and reply[12:len(query)] == query[12:], reply
    return reply[3] & 15, reply[len(query) + 12:]


def compare_with_hosts():
    own = socket.socket(type=socket.SOCK_DGRAM)
    own.bind(("", 53))  # the name server leaves this port to guests
    for line in Path("/etc/hosts").read_text().splitlines():
        text, name = line.split()[:2]
        address = ipaddress.ip_address(text)
        kind, other = (A, AAAA) if address.version == 4 else (AAAA, A)
        for transport in (over_udp, over_tcp):
            assert look_up(transport, name, kind) == look_up(transport, name.upper(), kind) == (NOERROR, address.packed), name
            assert look_up(transport, name, other) == look_up(transport, name, MX) == (NOERROR, b""), name
            assert look_up(transport, address.reverse_pointer, PTR) == (NOERROR, packed(name)), name
            assert look_up(transport, name + ".example", kind) == (NXDOMAIN, b""), name
        print(name)
    with socket.create_connection(SERVER) as stream:
        stream.sendall(with_size(query_for("db1", A)) * 2000)
        stream.shutdown(socket.SHUT_WR)
        assert {next_reply(stream)[-4:] for _ in range(2000)} == {bytes([10, 0, 0, 1])} and not stream.recv(1)
    assert look_up(over_udp, "9.0.0.10.in-addr.arpa", PTR) == (NXDOMAIN, b"")


def send_damaged_queries():
    chance = random.Random(1)
    codes = set()
    for _ in range(1500):
        query = bytearray(query_for("db1", A) + chance.randbytes(chance.choice((0, 0, 9, 300))))
        for _ in range(chance.choice((1, 2, 20))):
            query[chance.randrange(len(query))] = chance.choice((0, 12, 63, 0xC0, chance.randrange(256)))
        query = query[:chance.choice((None, chance.randrange(len(query))))]
        try:
            reply = over_udp(query)
        except TimeoutError:
            assert len(query) < 12 or query[2] & 0x80, query
        else:
            assert reply[:2] == query[:2] and reply[2] & 0x80 and len(reply) <= 512, (query, reply)
            codes.add(reply[3] & 15)
    with socket.create_connection(SERVER) as stream:
        stream.sendall(chance.randbytes(300_000))
    print(codes == {NOERROR, FORMERR, NXDOMAIN, NOTIMP, REFUSED}, look_up(over_tcp, "db1", A)[0])


def print_changes():
    print("ready")
    last = None
    while True:
        outcomes = []
        for transport in (over_udp, over_tcp):
            try:
                outcomes.append({NOERROR: "answer", SERVFAIL: "SERVFAIL"}[look_up(transport, "db1", A)[0]])
            except TimeoutError:
                outcomes.append("silence")
        if outcomes[0] == outcomes[1] != last:
            print("gets", last := outcomes[0])
        pass_time(0.2)


globals()[sys.argv[1]](*sys.argv[2:])
