# SPDX-License-Identifier: Apache-2.0
"""POST takes an order, and returns its number. GET returns how often each order was charged."""

import json
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from storage import ERRORS, queue, transaction


def take_order() -> object:
    [(order,)] = transaction("INSERT INTO orders DEFAULT VALUES RETURNING id")
    queue.lpush("orders", order)
    return order


def count_payments() -> object:
    return dict(transaction("SELECT order_id, count(*) FROM payments GROUP BY order_id"))


class Api(BaseHTTPRequestHandler):
    def answer(self, work: Callable[[], object]) -> None:
        try:
            code, body = 200, work()
        except ERRORS as error:
            code, body = 503, str(error)
        with suppress(ConnectionError):
            self.send_response(code)
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

    def do_POST(self) -> None:
        self.answer(take_order)

    def do_GET(self) -> None:
        self.answer(count_payments)


ThreadingHTTPServer(("", 8080), Api).serve_forever()
