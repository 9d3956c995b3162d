# SPDX-License-Identifier: Apache-2.0
"""With default settings, each workload passes a correct system, and none of a table of broken ones."""

import json
import re
import unittest

from systems import BAD_ARGUMENTS, HERE, INVALID, UNKNOWN, VALID, SystemTest

PYTHON = f"exec /usr/bin/python3 -S {HERE}"
WRONG_ANSWERS = r"linearizability of|consistency of|acknowledged \w+ survive"
NO_WRITE = "no call that writes has succeeded"
CONSTANTS = [{"type": "fail"}, *({"type": "ok", "value": each} for each in (None, 0, True, []))]


def role(name, command, **keys):
    keys = {"command": command, "show": [str(HERE)], **keys}
    return f"[role.{name}]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items())


def store(command, workload, **keys):
    """Only a second node can show that a lock is wrong."""
    return role("db", command, **{"calls": workload, "count": 2 if workload == "lock" else 1, **keys})


def correct_system(workload, **keys):
    if workload == "lock":
        return role("server", f"{PYTHON}/lock_service.py server") + store(f"{PYTHON}/lock_service.py", workload, faults=False, **keys)
    return store(f"{PYTHON}/log_store.py correct" if workload == "log" else f"{PYTHON}/file_store.py {workload}", workload, **keys)


class Workloads(SystemTest):
    def judge(self, system, *flags, code):
        (self.folder / "system.toml").write_text(system)
        return self.play(*flags, code=code)

    def choices(self, **keys):
        """The program lists them when it refuses another name."""
        said = self.judge(role("db", "true", **keys), code=BAD_ARGUMENTS)
        return re.search(r"use one of ([a-z, -]+)", said)[1].split(", ")

    def workloads(self):
        names = self.choices(calls="none")
        self.assertIn("register", names)
        return names

    def with_levels(self):
        """Each workload with its default model, and with each isolation level if it takes one."""
        levels = self.choices(calls="list-append", isolation="none")
        self.assertIn("read-committed", levels)
        for workload in self.workloads():
            yield workload, {}
            for level in levels if workload in ("list-append", "rw-register") else ():
                yield workload, {"isolation": level}

    def test_a_correct_system_passes(self):
        """The default level implies all others."""
        for workload in self.workloads():
            with self.subTest(workload):
                self.assertRegex(self.judge(correct_system(workload), code=VALID), r"\(\d\d+ acknowledged")

    def test_random_faults_leave_time_for_calls(self):
        """The server needs a second to start, so overlapping faults would keep it down for whole runs."""
        system = correct_system("lock", rate=5).replace('"exec ', '"sleep 1; exec ', 1)
        self.assertNotIn("inconclusive", self.judge('faults = "kill,blackout,isolate"\n' + system, "--seeds", "1..20", code=VALID))

    def test_a_system_that_stores_nothing_fails(self):
        for workload, level in self.with_levels():
            with self.subTest(workload, **level):
                system = store(f"{PYTHON}/empty_store.py {workload} acknowledges", workload, **level)
                self.assertRegex(self.judge(system, code=INVALID), WRONG_ANSWERS)

    def test_a_system_that_forgets_at_a_crash_fails(self):
        """A release with an unknown outcome excuses a lock that was forgotten."""
        for workload in sorted(set(self.workloads()) - {"lock"}):
            with self.subTest(workload):
                system = correct_system(workload).replace("exec ", "rm -f /data/*; exec ", 1)
                self.assertRegex(self.judge(system, "--seeds", "1..20", code=INVALID), WRONG_ANSWERS)

    def test_a_system_that_answers_a_constant_fails(self):
        for workload in self.workloads():
            for constant in map(json.dumps, CONSTANTS):
                with self.subTest(workload, constant=constant):
                    said = self.judge(store(f"while read call; do echo '{constant}'; done", workload), code=INVALID)
                    self.assertRegex(said, WRONG_ANSWERS + '|"value" must be|guests recover')

    def test_a_system_that_never_answers_or_dies_at_once_fails(self):
        for workload in self.workloads():
            for command in ("exec sleep 1000", "exit 0", "exit 1"):
                with self.subTest(workload, command=command):
                    self.assertRegex(self.judge(store(command, workload), code=INVALID), "guests (start|recover|answer|do not crash)")

    def test_a_system_that_refuses_each_write_is_unknown(self):
        for workload in self.workloads():
            with self.subTest(workload):
                # The last calls of these two write, and must succeed.
                code, cause = (INVALID, "guests recover") if workload in ("lock", "unique-ids") else (UNKNOWN, NO_WRITE)
                self.assertIn(cause, self.judge(store(f"{PYTHON}/empty_store.py {workload} refuses", workload), code=code))

    def test_the_writes_of_one_workload_do_not_count_for_another(self):
        system = correct_system("register") + role("other", f"{PYTHON}/empty_store.py set refuses", calls="set")
        self.assertIn(f"{NO_WRITE} in a run of the workload set", self.judge(system, code=UNKNOWN))

    def test_a_write_that_hangs_for_the_whole_run_is_unknown(self):
        (self.folder / "plan.toml").write_text('[[step]]\nat = "9s"\nkill = "db"\nfor = "100ms"\n')
        system = store(f"{PYTHON}/empty_store.py register ignores", "register", timeout="20s")
        self.assertIn(NO_WRITE, self.judge(system, "--plan", "plan.toml", code=UNKNOWN))

    def test_a_lock_with_one_node_is_unknown(self):
        system = store(f"{PYTHON}/empty_store.py lock acknowledges", "lock", count=1)
        self.assertIn("count of 2 or more", self.judge(system, code=UNKNOWN))

    def test_a_weaker_workload_allows_what_its_strict_twin_forbids(self):
        for weak, strict, manner in (("set-full", "set", "lags"), ("total-queue", "queue", "reorders"),
                                     ("counter-bounds", "counter", "wavers")):
            with self.subTest(weak):
                self.judge(store(f"{PYTHON}/file_store.py {weak} {manner}", weak), code=VALID)
                self.assertIn("linearizability of", self.judge(store(f"{PYTHON}/file_store.py {weak} {manner}", strict), code=INVALID))

    def test_a_bank_that_makes_money_fails(self):
        self.assertIn("wrong-total", self.judge(store(f"{PYTHON}/file_store.py bank mints", "bank"), code=INVALID))


if __name__ == "__main__":
    unittest.main()
