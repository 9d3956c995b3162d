# SPDX-License-Identifier: Apache-2.0
"""A bit flips in the memory of a member, and no client writes afterwards."""

import os
import re
import time
import unittest
from pathlib import Path

from cluster import Cluster, wait_until

RIGHT = "the balance of this account is 100 euros"
WRONG = RIGHT.replace("100", "900")


def replace_in_memory(pid, old, new):
    """Overwrites each copy of `old` in the heap of a process. Files that it has mapped stay as they are."""
    region_bytes_max = 128 << 20  # larger ones belong to sanitizers
    with open(f"/proc/{pid}/mem", "r+b", buffering=0) as memory:
        for line in Path(f"/proc/{pid}/maps").read_text(encoding="utf-8").splitlines():
            addresses, rights, _, _, inode = line.split()[:5]
            begin, end = (int(each, 16) for each in addresses.split("-"))
            if rights != "rw-p" or inode != "0" or end - begin > region_bytes_max:
                continue
            try:
                region = os.pread(memory.fileno(), end - begin, begin)
            except OSError:  # it was unmapped meanwhile
                continue
            for match in re.finditer(re.escape(old), region):
                if os.pread(memory.fileno(), len(old), begin + match.start()) == old:
                    os.pwrite(memory.fileno(), new, begin + match.start())


def await_quiet(cluster):
    """Returns the index that all members have applied, once it has stood for longer than the pause between two comparisons."""
    first_seen = {}

    def quiet_index():
        applied = {member["applied"] for member in cluster.status()}
        if len(applied) != 1:
            return None
        index = applied.pop()
        return index if time.monotonic() - first_seen.setdefault(index, time.monotonic()) > 2.5 else None

    return wait_until(quiet_index, "the log stops growing")


class QuietStates(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)

    def check_that_a_flip_stops(self, choose):
        cluster = self.cluster
        index = await_quiet(cluster)
        name = choose()
        try:
            replace_in_memory(cluster.processes[name].pid, RIGHT.encode(), WRONG.encode())
        except PermissionError:
            self.skipTest("the memory of a child process cannot be written here")
        wait_until(lambda: cluster.processes[name].poll() is not None, f"{name} stops")
        self.assertRegex(cluster.log(name), rf"resource 'accounts' on {name} differs from that on n\d and n\d after entry {index},",
                         "no entry was written to find it")
        self.assertTrue(Path(cluster.directory, name, "wrong-state").exists())
        self.assertEqual(cluster.output("map", "get", "accounts", "z").strip(), RIGHT)
        for other in set(cluster.names) - {name}:
            cluster.check_runs(other)

    def test_a_leader_stops_for_a_flip_in_the_last_slice(self):
        for key in "abcdef":
            self.cluster.output("map", "put", "accounts", key, key * 100_000)
        self.cluster.output("map", "put", "accounts", "z", RIGHT)
        self.check_that_a_flip_stops(self.cluster.leader)

    def test_a_follower_stops(self):
        self.cluster.output("map", "put", "accounts", "z", RIGHT)
        self.check_that_a_flip_stops(lambda: min(set(self.cluster.names) - {self.cluster.leader()}))


if __name__ == "__main__":
    unittest.main()
