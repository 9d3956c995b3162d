# SPDX-License-Identifier: Apache-2.0
"""The last result of each test, kept in the build directory between runs."""

from __future__ import annotations

import json
from pathlib import Path

from ctest import Result, Test, Verdict

FAILED = "failed"


class LastResults:
    def __init__(self, build: Path) -> None:
        self._path = build / "last_results.json"
        self._by_name: dict[str, str] = {}  # FAILED, or the fingerprint with which the test passed
        try:
            self._by_name.update(json.loads(self._path.read_text(encoding="utf-8")))
        except (OSError, TypeError, ValueError):
            pass  # without results, every test runs

    def has_passed(self, test: Test, fingerprint: str) -> bool:
        return self._by_name.get(test.name) == fingerprint

    def has_failed(self, test: Test) -> bool:
        return self._by_name.get(test.name) == FAILED

    def note(self, result: Result, fingerprint: str) -> None:
        if result.verdict is Verdict.SKIPPED:
            self._by_name.pop(result.test.name, None)  # what it lacks may be there next time
        else:
            self._by_name[result.test.name] = fingerprint if result.verdict is Verdict.PASSED else FAILED

    def save(self) -> None:
        written = self._path.with_suffix(".new")
        written.write_text(json.dumps(self._by_name, indent=0), encoding="utf-8")
        written.replace(self._path)
