#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""After the faults, each confirmed order must be charged exactly once."""

import time
from pathlib import Path

from shop_client import CONFIRMED, call, check

Path(CONFIRMED).touch()
unpaid = set(Path(CONFIRMED).read_text(encoding="utf-8").split())
payments: dict[str, int] = {}
for _ in range(30):
    time.sleep(1)
    if (answer := call("GET")) is not None:
        payments = answer
        unpaid -= set(payments)
        if not unpaid:
            break
repeated = {order: count for order, count in payments.items() if count > 1}
check("always", not repeated, "no order is charged twice", {"payments": repeated})
check("always", not unpaid, "each confirmed order is charged", {"orders": sorted(unpaid)})
