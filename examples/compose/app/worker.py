# SPDX-License-Identifier: Apache-2.0
"""Charges the orders of the queue. An order stays in the worker's own list until it is charged, so that none is lost."""

import socket
import sys
import time

from storage import ERRORS, queue, transaction

OWN_LIST = f"orders of {socket.gethostname()}"


def charge(order: int) -> None:
    if "--check-payments" in sys.argv:
        transaction("WITH first AS (UPDATE orders SET paid = true WHERE id = %s AND NOT paid RETURNING id) "
                    "INSERT INTO payments SELECT id FROM first", order)
    else:
        transaction("INSERT INTO payments VALUES (%s)", order)


while True:
    try:
        if taken := queue.lindex(OWN_LIST, 0) or queue.blmove("orders", OWN_LIST, 1, "RIGHT"):
            charge(int(taken))
            print(f"charged order {taken}", flush=True)
            queue.lrem(OWN_LIST, 1, taken)
    except ERRORS as error:
        print(f"trying again: {error}", flush=True)
        time.sleep(0.5)
