# SPDX-License-Identifier: Apache-2.0
"""Guests with a classic bug each: `twins.py NAME wrong` has it, and `twins.py NAME correct` does not.

A guest that sees the harm prints a line that begins with BUG.
"""

import os
import select
import socket
import sys
import threading
import time

IS_WRONG = sys.argv[2] == "wrong"


def pass_time(seconds: float) -> None:
    time.sleep(seconds)


def number_at(file: int, offset: int) -> int:
    return int.from_bytes(os.pread(file, 4, offset), "big")


def group_commit() -> None:
    """Calls durable what another thread has written during the sync."""
    log = os.open("/data/log", os.O_RDWR | os.O_APPEND)
    promise = os.open("/data/promise", os.O_RDWR | os.O_DSYNC)
    if os.fstat(log).st_size < number_at(promise, 0):
        print("BUG: acknowledged bytes are lost")

    def append() -> None:
        while True:
            os.write(log, b"x")
            pass_time(0.003)

    threading.Thread(target=append, daemon=True).start()
    while True:
        before = os.fstat(log).st_size
        os.fdatasync(log)
        durable = os.fstat(log).st_size if IS_WRONG else before
        os.pwrite(promise, durable.to_bytes(4, "big"), 0)
        pass_time(0.1)


def synced_header() -> None:
    """Takes a write with O_DSYNC for a sync of the whole file."""
    data, header = os.open("/data/pages", os.O_RDWR), os.open("/data/pages", os.O_RDWR | os.O_DSYNC)
    commit = number_at(header, 0)
    if number_at(data, 8192) < commit - 1:
        print("BUG: a commit lacks its data")
    while True:
        commit += 1
        os.pwrite(data, commit.to_bytes(4, "big"), 8192)
        if not IS_WRONG:
            os.fdatasync(data)
        os.pwrite(header, commit.to_bytes(4, "big"), 0)
        pass_time(0.1)


def short_write() -> None:
    """Ignores the count that a write returns."""
    log, record, size = os.open("/data/log", os.O_WRONLY | os.O_APPEND), bytes(3000), 0
    while os.fstat(log).st_size == size:
        pass_time(0.05)
        try:
            count = os.write(log, record)
        except OSError:
            continue
        if IS_WRONG or count == len(record):
            size += len(record)
        else:
            os.ftruncate(log, size)
    print("BUG: the log has a torn record")


def short_send() -> None:
    """Ignores the count that a send returns."""
    listener = socket.create_server(("127.0.0.1", 0))
    sender, message = socket.create_connection(listener.getsockname()), bytes(500_000)

    def send() -> None:
        sender.setblocking(not IS_WRONG)
        if IS_WRONG:
            sender.send(message)
        else:
            sender.sendall(message)
        sender.close()

    threading.Thread(target=send).start()
    if listener.accept()[0].makefile("rb").read() != message:
        print("BUG: the message is cut")


def answer_before_state() -> None:
    """Answers a request, and only then notes that it takes the next one."""
    requests, answers = socket.socketpair()
    is_busy = False

    def serve() -> None:
        nonlocal is_busy
        is_busy = IS_WRONG
        answers.send(b"x")
        is_busy = False

    for _ in range(10):
        threading.Thread(target=serve).start()
        requests.recv(1)
        if is_busy:
            print("BUG: the next request is refused")


def late_worker() -> None:
    """Takes a worker for dead if it has not answered within 5 ms."""
    own, other = socket.socketpair()
    if os.fork() == 0:
        while other.recv(1):
            other.send(b"x")
    for _ in range(500):
        own.send(b"x")
        if not select.select([own], [], [], 0.005 if IS_WRONG else 1)[0]:
            print("BUG: a living worker counts as dead")
        own.recv(1)


def unsorted_segments() -> None:
    """Replays segments in the order in which the directory lists them."""
    names = [f"{number}.log" for number in range(5)]
    os.mkdir("/data/segments")
    for name in names:
        os.close(os.open(f"/data/segments/{name}", os.O_CREAT))
    found = os.listdir("/data/segments")
    if (found if IS_WRONG else sorted(found)) != names:
        print("BUG: segments are replayed out of order")


def first_start() -> None:
    """Takes its directory for a proof that the files in it are complete."""
    if os.path.isdir("/data/db") and not os.path.exists("/data/db/format"):
        print("BUG: the database is half made")
    folder = "/data/db" if IS_WRONG else "/data/db.new"
    if not os.path.isdir("/data/db"):
        os.makedirs(folder, exist_ok=True)
        for name in ("index", "log", "format"):
            os.fsync(os.open(f"{folder}/{name}", os.O_CREAT | os.O_WRONLY))
        os.sync()
        os.rename(folder, "/data/db")
        os.sync()


def closed_port() -> None:
    """Binds its port without SO_REUSEADDR."""
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, not IS_WRONG)
    listener.bind(("", 7000))
    listener.listen()
    with socket.create_connection(("127.0.0.1", 7000)) as client:
        listener.accept()[0].close()
        client.recv(1)


globals()[sys.argv[1]]()
print("ready")
pass_time(1000)
