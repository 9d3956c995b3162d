# SPDX-License-Identifier: Apache-2.0
"""Compares the CPU time for an input with that for a tenth of it, and makes inputs of a given size."""

import resource
import time

from cluster import Failed

# Linear work grows tenfold, and somewhat more once it outgrows the caches. Quadratic work grows a hundredfold.
GROWTH_MAX = 30
NOISE_S = 0.02


def repeated(head, part, tail, size):
    return head + part * ((size - len(head) - len(tail)) // len(part)) + tail


def numbered(head, pattern, tail, size):
    """As `repeated`, with another number in each part."""
    return head + "".join(pattern % i for i in range((size - len(head) - len(tail)) // len(pattern % 0))) + tail


def cpu_time(act, pid=None):
    """The seconds that the process uses during `act`. Without a `pid`, those of the children that end meanwhile."""
    def used():
        # Linux encodes the id of a process's CPU clock like this.
        return time.clock_gettime(~pid << 3 | 2) if pid else sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])

    before = used()
    act()
    return used() - before


def expect_linear(send, limit, pid=None):
    """`send` takes a size. Other work of the process can spoil a measurement, so there are three tries."""
    for _ in range(3):
        fixed, tenth, whole = (cpu_time(lambda: send(size), pid) for size in (limit // 100, limit // 10, limit))
        # Without the fixed cost, the two steps are 9 and 90 hundredths of the limit.
        # The start of a program varies by more than a quarter, and that can hide the first step.
        hidden = 0 if pid else fixed / 4
        if whole - tenth <= GROWTH_MAX * (max(tenth - fixed, 0) + hidden) + NOISE_S:
            return
    raise Failed(f"a size of {limit} takes {whole:.3f} s, a tenth of it {tenth:.3f} s, and a hundredth {fixed:.3f} s")
