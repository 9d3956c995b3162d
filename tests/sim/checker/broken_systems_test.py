# SPDX-License-Identifier: Apache-2.0
"""For each model of `atomix check`, a correct history gets exit code 0, and those of broken systems do not."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

PROGRAM = os.environ["ATOMIX_PROGRAM"]


def twice(write, arguments, read, empty, results, *, asked="nil", confirmed="nil"):
    """Two changes, each followed by a read. `empty` is what a read of a new object returns."""
    return [step for argument, result in zip(arguments, results)
            for step in ((write, argument, confirmed, confirmed), (read, asked, result, empty))]


def transactions(write, results):
    return [step for n, result in enumerate(results, 1) for step in (
        ("txn", *[f"[[{write} :x {n}]]"] * 3), ("txn", "[[:r :x nil]]", f"[[:r :x {result}]]", "[[:r :x nil]]"))]


def exclusive(acquire, release):
    """A lock that forgets gives the first token again."""
    return [(acquire, "nil", 1, 1), (release, "nil", "nil", "nil"), (acquire, "nil", 2, 1)]


REGISTER = twice("write", (1, 2), "read", "nil", (1, 2))
QUEUE = twice("enqueue", (1, 2), "dequeue", "nil", (1, 2))
SET = twice("add", (1, 2), "read", "[]", ("[1]", "[1 2]"))
BANK = [("read", "nil", "[5 5]", "[5 5]"), *twice("transfer", ("[0 1 1]", "[0 1 2]"), "read", "[5 5]", ("[4 6]", "[2 8]"))]
TEXTS = ('"a"', '"b"')

# The calls of one process: the operation, its argument, its correct result, and the result of a system that stores nothing.
CALLS = {
    "register": REGISTER, "cas-register": REGISTER, "sequential": REGISTER,
    "multi-register": [(f, *(v.replace(":w ", ":write ").replace(":r ", ":read ") for v in rest))
                       for f, *rest in transactions(":w", (1, 2))],
    "rw-register": transactions(":w", (1, 2)),
    "list-append": transactions(":append", ("[1]", "[1 2]")),
    "counter": twice("add", (1, 1), "read", 0, (1, 2)),
    "map": twice("put", ('[1 "a"]', '[1 "b"]'), "get", '""', TEXTS, asked=1),
    "set": SET, "set-full": SET, "queue": QUEUE, "unordered-queue": QUEUE, "bank": BANK, "bank:overdraft": BANK,
    "lock": exclusive("acquire", "release"), "election": exclusive("run", "resign"),
    "total-queue": twice("enqueue", (1, 2), "drain", "[]", ("[1]", "[2]")),
    "counter-bounds": twice("add", (1, 1), "read", 0, (1, 2)),
    "unique-ids": [("generate", "nil", 1, 1), ("generate", "nil", 2, 1)],
    "log": [("append", 7, 0, 0), ("read", 0, "[[0 7]]", "[]"), ("append", 8, 1, 0), ("read", 0, "[[0 7] [1 8]]", "[]")],
    "machine:value": twice("set", TEXTS, "get", "nil", TEXTS, confirmed=":ok"),
    "machine:counter": twice("set", (1, 2), "get", 0, (1, 2), confirmed=":ok"),
    "machine:map": twice("put", ('["a" "x"]', '["b" "x"]'), "get-size", 0, (1, 2)),
    "machine:set": twice("add", TEXTS, "get-size", 0, (1, 2), confirmed="true"),
    "machine:queue": twice("offer", TEXTS, "poll", "nil", TEXTS, confirmed="true"),
    "machine:multimap": twice("put", ('["a" "x"]', '["b" "x"]'), "get-size", 0, (1, 2), confirmed="true"),
}


def event(kind, f, value, process=0):
    return f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n"


def answered(calls):
    return "".join(event("invoke", f, argument) + event("ok", f, result) for f, argument, result, *_ in calls)


def silent_histories(calls):
    return {"has no calls": "",
            "dies at once": event("invoke", *calls[0][:2]),
            "never answers": "".join(event("invoke", f, argument, i) + event("info", f, argument, i)
                                     for i, (f, argument, *_) in enumerate(calls)),
            "refuses all": "".join(event("invoke", f, argument) + event("fail", f, argument) for f, argument, *_ in calls)}


def wrong_histories(calls):
    reads = [call for call in calls if call[:2] == calls[-1][:2]]
    histories = {"stores nothing": answered((f, argument, empty) for f, argument, _, empty in calls),
                 "answers a constant": answered((*call[:2], reads[0][2]) if call in reads else call for call in calls)}
    if reads[0][0] not in ("acquire", "run"):
        histories["answers no read"] = "".join(event("invoke", *call[:2], 1 + i) if call in reads else answered([call])
                                               for i, call in enumerate(calls))
    return histories


def unproved_histories(calls):
    """None has a wrong result, and none shows that a write was kept."""
    reads = [call for call in calls if call[:2] == calls[-1][:2]]
    writes = [call for call in calls if call not in reads]
    if not writes or reads[0][0] in ("acquire", "run"):
        return {}
    empty_read = answered([(*reads[0][:2], reads[0][3])])

    def ended(kind):
        return "".join(event("invoke", *call[:2], i) + event(kind, *call[:2], i) for i, call in enumerate(writes, 1))

    return {"has only writes": answered(writes),
            "reads only at first": empty_read + answered(writes),
            "refuses each write": ended("fail") + empty_read * 2,
            "answers no write": ended("info") + empty_read * 2}


class BrokenSystems(unittest.TestCase):
    def expect(self, model, correct, broken):
        """Checks all histories with one command, which has a line of JSON for each."""
        histories = {"correct": correct, **broken}
        with tempfile.TemporaryDirectory() as folder:
            for name, text in histories.items():
                pathlib.Path(folder, name).write_text(text)
            done = subprocess.run([PROGRAM, "check", *histories, "--model", model, "-o", "json"], cwd=folder,
                                  capture_output=True, text=True, check=False, timeout=60)
        reports = {report["file"]: report for report in map(json.loads, done.stdout.splitlines())}
        self.assertEqual(list(reports), list(histories), done.stderr)
        self.assertEqual([name for name, report in reports.items() if report["verdict"] == "valid"], ["correct"], done.stdout)
        self.assertIn(done.returncode, (1, 2))
        for report in reports.values():
            self.assertEqual("reason" in report, report["verdict"] == "unknown", report)

    def test_no_broken_system_passes(self):
        said = subprocess.run([PROGRAM, "check", "-", "--model", "?"], input=answered(REGISTER),
                              capture_output=True, text=True, check=False).stderr
        models = said.split("use one of ")[1].strip().split(", ")
        self.assertLess(set(CALLS), set(models))
        for model in models:
            with self.subTest(model):
                if model == "mutex":  # it has no results: a broken one grants twice
                    calls = [("acquire", "nil", "nil"), ("release", "nil", "nil")]
                    self.expect(model, answered(calls), {**silent_histories(calls), "stores nothing": answered(calls[:1] * 2)})
                elif model.startswith("machine:") and model not in CALLS:  # changed_result_test.cpp has their wrong results
                    calls = [("end-session", "nil", "nil")]
                    self.expect(model, answered(calls), silent_histories(calls))
                else:
                    calls = CALLS[model]
                    self.expect(model, answered(calls), silent_histories(calls) | wrong_histories(calls) | unproved_histories(calls))

    def test_one_read_of_a_write_is_enough_and_reads_alone_need_none(self):
        for model in ("register", "sequential", "list-append", "rw-register", "set-full", "queue", "counter", "log"):
            write, read = CALLS[model][:2]
            histories = {"only reads": answered([(*read[:2], read[3])]),
                         "a write without an answer is read": event("invoke", *write[:2], 1) + answered([read]),
                         "another key is not read": answered([write, read]).replace("}", ", :key 1}")
                         + answered([write]).replace("}", ", :key 2}")}
            if model in ("set-full", "log"):  # they promise to account for each element
                del histories["another key is not read"]
            for name, text in histories.items():
                with self.subTest(model=model, history=name):
                    done = subprocess.run([PROGRAM, "check", "-", "--model", model], input=text,
                                          capture_output=True, text=True, check=False, timeout=60)
                    self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
