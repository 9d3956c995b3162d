# SPDX-License-Identifier: Apache-2.0
"""Speaks docs/internals/wire_format.md by hand, to send what the library never does."""

import socket
import struct

from cluster import PATIENCE

PEER_HELLO, CLIENT_HELLO, REQUESTS, RESPONSES, REFUSAL = 1, 16, 18, 19, 20


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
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


def decode(data):
    """{field number: int or bytes} of a Protobuf message that has only such fields. Of a repeated field, the last."""
    rest, fields = iter(data), {}

    def number(first):
        return first if first < 128 else first & 127 | number(next(rest)) << 7

    for first in rest:
        key, value = number(first), number(next(rest))
        fields[key >> 3] = bytes(next(rest) for _ in range(value)) if key & 7 == 2 else value
    return fields


class RawClient:
    def __init__(self, port, context):
        self.socket = context.wrap_socket(socket.create_connection(("127.0.0.1", port), PATIENCE), server_hostname="127.0.0.1")
        self.input = self.socket.makefile("rb")

    def send(self, kind, fields):
        payload = encode(fields)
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
