# SPDX-License-Identifier: Apache-2.0
"""Speaks docs/internals/wire_format.md by hand, to send what the library never does."""

import functools
import os
import socket
import struct

from cluster import PATIENCE

PEER_HELLO, CLIENT_HELLO, SERVER_HELLO, REQUESTS, RESPONSES, REFUSAL = 1, 16, 17, 18, 19, 20
SESSION_FLAGS = {3: 1}  # what the hello of a client needs for a session: hears_denials
CRC_OF_BYTE = [functools.reduce(lambda crc, _: crc >> 1 ^ 0x82F63B78 * (crc & 1), range(8), byte) for byte in range(256)]


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc = crc >> 8 ^ CRC_OF_BYTE[crc & 255 ^ byte]
    return crc ^ 0xFFFFFFFF


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(fields):
    """A Protobuf message of {field number: int, bytes or such a dict}."""
    out = b""
    for number, value in fields.items():
        if isinstance(value, int):
            out += varint(number << 3) + varint(value)
        else:
            data = encode(value) if isinstance(value, dict) else value
            out += varint(number << 3 | 2) + varint(len(data)) + data
    return out


def fields_of(data):
    """(field number, int or bytes) for each field of a Protobuf message that has only such fields."""
    rest = iter(data)

    def number(first):
        return first if first < 128 else first & 127 | number(next(rest)) << 7

    for first in rest:
        key, value = number(first), number(next(rest))
        yield key >> 3, bytes(next(rest) for _ in range(value)) if key & 7 == 2 else value


def decode(data):
    """{field number: int or bytes}. Of a repeated field, the last."""
    return dict(fields_of(data))


class RawClient:
    def __init__(self, port, context=None):
        plain = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.socket = context.wrap_socket(plain, server_hostname="127.0.0.1") if context else plain
        self.input = self.socket.makefile("rb")

    def send(self, kind, fields):
        payload = encode(fields) if isinstance(fields, dict) else fields
        header = struct.pack("<IBB", len(payload), kind, 1)
        header += struct.pack("<H", crc32c(header) & 0xFFFF)
        self.socket.sendall(header + struct.pack("<I", crc32c(header + payload)) + payload)

    def request(self, fields):
        self.send(REQUESTS, {1: fields})

    def receive(self, kind):
        """The payload of the next frame of this kind."""
        while True:
            size, found = struct.unpack("<IB7x", self.input.read(12))
            payload = self.input.read(size)
            if found == kind:
                return payload

    def close(self):
        self.input.close()
        self.socket.close()


class RawSession(RawClient):
    """A session at the leader, for commands of stores."""

    def __init__(self, port):
        super().__init__(port)
        token, self.sequence = os.urandom(16), 0
        self.send(CLIENT_HELLO, SESSION_FLAGS)
        self.request({1: {1: token, 2: {1: {1: token, 2: 60_000}}}})
        self.session = self.response(1)[2]
        self.request({2: {1: self.session, 2: 1, 4: 1}})

    def response(self, kind):
        """The next response of this kind. The rest of its frame is skipped."""
        while True:
            for _, each in fields_of(self.receive(RESPONSES)):
                if kind in (found := decode(each)):
                    return decode(found[kind])

    @staticmethod
    def put(key):
        return b"\0" + encode({1: key})

    def command(self, store, operation):
        """Returns the error; empty if there is none. An empty operation deletes the store."""
        self.sequence += 1
        entry = {2: {1: self.session, 2: self.sequence, 3: store, 4: b"atomix.store", 5: operation}}
        self.request({3: {1: self.session, 2: self.sequence, 3: entry}})
        return self.response(3).get(5, b"")
