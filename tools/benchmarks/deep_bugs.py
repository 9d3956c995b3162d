# SPDX-License-Identifier: Apache-2.0
"""The system files of the programs in tests/sim/guest/deep_bugs. Each has one deep bug, and a correct twin."""

from __future__ import annotations

import json
from pathlib import Path

RACES = ("overdraft", "double-release", "torn-read", "lost-wakeup", "aba", "early-publish")
CRASHES = ("compaction", "unsynced-recovery", "crash-in-recovery")
PARTITIONS = ("token", "two-phase-commit", "snapshot-transfer")
CLUSTERS = ("old-term-commit", "epoch-before-log", "diverged-epochs", "truncation-in-memory", "truncation-to-commit", "unsynced-catch-up")
NAMES = (*RACES, *CRASHES, *PARTITIONS, *CLUSTERS)
WITH_CLIENT = ("compaction", "unsynced-recovery")


def role(name: str, program: Path, arguments: str, more: str) -> str:
    command = json.dumps(f"cd /data && exec '{program}' {arguments}")
    return f'[role.{name}]\ncommand = {command}\nshow = {json.dumps([str(program)])}\nready = "^ready"\nnever = "^BUG"\n{more}\n'


def system_file(program: Path, name: str, has_bug: bool) -> str:
    """The nodes of the partitions keep their state in memory, so they must not crash."""
    arguments = f"{name} {'bug' if has_bug else 'correct'}"
    if name in PARTITIONS:
        return 'faults = "halves,isolate,one-way"\n' + role("node", program, arguments, "count = 2")
    if name in CLUSTERS:
        return role("node", program, arguments, "count = 3") + role("observer", program, "observer correct", "faults = false")
    client = role("client", program, "counter-client correct", "faults = false") if name in WITH_CLIENT else ""
    return role("node", program, arguments, "") + client
