#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Places a few orders."""

import random
import time

from shop_client import CONFIRMED, call, check

for _ in range(random.randint(1, 8)):
    order = call("POST")
    check("sometimes", order is not None, "an order is confirmed")
    check("sometimes", order is None, "an order fails")
    if order is not None:
        with open(CONFIRMED, "a", encoding="utf-8") as file:
            print(order, file=file)
    time.sleep(random.random() / 2)
