# SPDX-License-Identifier: Apache-2.0
"""`atomix tasks` with real processes: signals, what a command leaves behind, and exit codes."""

import json
import os
import signal
import unittest
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cluster import PROGRAM, Cluster, Process, wait_until

# Prints the id of a process that outlives its shell, unless it is signalled too.
LEAVES_A_CHILD = "sleep 100 & echo child $!; wait"


def runs(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rsplit(") ", 1)[1][0] != "Z"
    except OSError:
        return False


class Tasks(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster(members=1))

    def tasks(self, verb: str, *arguments: str, code: int = 0) -> str:
        done = self.cluster.call("tasks", verb, "jobs", *arguments)
        self.assertEqual(done.returncode, code, done.stderr)
        return str(done.stdout.strip())

    def start(self, verb: str, *arguments: str) -> Process:
        return self.enterContext(self.cluster.process("tasks", verb, "jobs", *arguments))

    def listed(self, *keys: str, flags: tuple[str, ...] = ()) -> list[tuple[object, ...]]:
        return [tuple(row[key] for key in keys) for row in json.loads(self.tasks("list", "-o", "json", *flags))]

    def busy_worker(self, *flags: str, script: str = LEAVES_A_CHILD) -> tuple[Process, int]:
        self.tasks("submit", "build")
        worker = self.start("work", *flags, "--", "sh", "-c", script)
        return worker, int(worker.line_with("child").split()[1])

    def test_a_task_may_finish_within_the_grace_period(self) -> None:
        worker, child = self.busy_worker("--grace", "1h")
        worker.signal(signal.SIGTERM)
        worker.line_with("to finish")
        os.kill(child, signal.SIGTERM)
        self.assertEqual(worker.wait(), 0)
        self.assertEqual(self.listed("stage"), [])

    def test_after_the_grace_period_it_goes_back_without_using_a_try(self) -> None:
        worker, child = self.busy_worker("--grace", "10ms")
        worker.signal(signal.SIGTERM)
        self.assertEqual(worker.wait(), 0)
        self.assertFalse(runs(child))
        self.assertEqual(self.listed("stage", "tries"), [("waiting", 0)])

    def test_a_try_lasts_until_all_that_it_started_has_ended(self) -> None:
        worker, child = self.busy_worker("--count", "1", script="sleep 100 & echo child $!; exit 7")
        worker.line_with("but not what it started")
        self.assertEqual(self.listed("stage"), [("assigned",)])
        os.kill(child, signal.SIGTERM)
        worker.line_with("failed (exit code 7), try 1")

    def test_nothing_outlives_a_worker_that_is_killed_or_stopped(self) -> None:
        for number in (signal.SIGKILL, signal.SIGSTOP):
            worker, child = self.busy_worker("--session-timeout", "2s")
            worker.signal(number)
            wait_until(lambda pid=child: not runs(pid), "the child is killed")

    def test_a_stranger_that_exits_while_the_processes_are_listed_harms_no_task(self) -> None:
        """Its file in /proc can still be opened, but no longer be read. strace does that to the file of this test's process."""
        self.tasks("submit", "build")
        failing_reads = ("strace", "-f", "-P", f"/proc/{os.getpid()}/stat", "-e", "trace=read", "-e", "inject=read:error=ESRCH")
        worker = self.enterContext(Process(*failing_reads, PROGRAM, "tasks", "work", "jobs", "--connect", self.cluster.servers, "--count", "1",
                                           "--", "sh", "-c", "sleep 100 & echo child $!", env={"ASAN_OPTIONS": "detect_leaks=0"}))
        child = int(worker.line_with("child ").split()[-1])
        worker.any_line_with("(INJECTED)")
        os.kill(child, signal.SIGTERM)
        self.assertEqual(worker.wait(), 0)
        self.assertEqual(self.listed("stage"), [], worker.seen)

    def test_the_time_limit_ends_a_command_that_ignores_sigterm(self) -> None:
        self.tasks("configure", "--tries", "1", "--time-limit", "300ms")
        _, child = self.busy_worker(script="trap '' TERM; " + LEAVES_A_CHILD)
        wait_until(lambda: self.listed("stage", "reason") == [("failed", "The try exceeded its time limit.")], "it fails")
        self.assertFalse(runs(child))

    def test_cancel_ends_one_of_several_commands(self) -> None:
        worker, first = self.busy_worker("--concurrency", "2")
        number = self.tasks("submit", "another")
        second = int(worker.line_with("child").split()[1])
        self.assertEqual(self.tasks("cancel", number), "true")
        worker.line_with("was cancelled")
        self.assertEqual((runs(first), runs(second)), (True, False))
        self.assertEqual(self.tasks("cancel", number, code=1), "false")

    def test_submit_waits_beyond_the_timeout_and_tells_failure_from_no_answer(self) -> None:
        self.tasks("configure", "--tries", "1")
        self.start("work", "--count", "1", "--", "sh", "-c", "sleep 1.5; exit 7")
        self.assertEqual(self.start("submit", "slow", "--wait", "--timeout", "1s").wait(), 1)
        waits = self.start("submit", "never", "--wait")
        wait_until(lambda: len(self.listed("stage")) == 2, "it is submitted")
        self.cluster.kill("n1")
        self.assertEqual(waits.wait(), 3)
        self.tasks("cancel", "1", "--timeout", "100ms", code=3)

    def test_times_keys_and_pages(self) -> None:
        first = self.tasks("submit", "a", "--at", "2100-01-01T00:00:00Z", "--key", "k")
        self.assertEqual(self.tasks("submit", "again", "--key", "k"), first)
        self.tasks("submit", "b", "--at", "2000-01-01T00:00:00+02:00")
        self.tasks("submit", "c", "--delay", "1h")
        stages = [("a", "delayed"), ("b", "waiting"), ("c", "delayed")]
        wait_until(lambda: self.listed("value", "stage") == stages, "the cluster's clock has made only b due")
        self.assertEqual(self.listed("value", flags=("--after", first, "--limit", "1")), [("b",)])
        self.tasks("submit", "d", "--at", "tomorrow", code=2)
        self.tasks("reconfigure", "--pause", "soon", code=2)

    def test_an_outage_does_not_postpone_a_time_of_day(self) -> None:
        due = datetime.now(UTC) + timedelta(seconds=3)
        self.tasks("submit", "a", "--at", due.isoformat())
        self.cluster.kill("n1")
        wait_until(lambda: datetime.now(UTC) > due, "the time has passed")
        self.cluster.start("n1")
        self.cluster.leader()
        wait_until(lambda: self.listed("stage") == [("waiting",)], "the task is due at once", patience=2)

    def test_a_task_repeats_until_it_is_cancelled(self) -> None:
        number = self.tasks("submit", "a", "--every", "50ms")
        self.assertEqual(self.tasks("work", "--count", "3", "--", "sh", "-c", "echo $ATOMIX_TASK").split(), [number] * 3)
        self.assertEqual(self.tasks("cancel", number), "true")
        self.tasks("submit", "b", "--at", "2100-01-01T02:00:00+02:00", "--every", "24h", "--key", "k")
        self.assertEqual(self.tasks("scheduled", "--no-header").split()[1:], ["delayed", "2100-01-01T00:00:00Z", "24h", "k", "b"])

    def test_submit_says_what_became_of_the_task_with_its_key(self) -> None:
        def again(*flags: str) -> tuple[int, str, str]:
            done = self.cluster.call("tasks", "submit", "jobs", "a", "--key", "k", *flags)
            return done.returncode, done.stdout.strip(), done.stderr.strip()

        self.tasks("configure", "--tries", "1")
        _, number, remark = again()
        self.assertEqual(remark, "")
        known = f"atomix: Nothing was added: task {number} has this key, and"
        self.assertEqual(again(), (0, number, f"{known} is waiting."))
        self.tasks("work", "--count", "1", "--", "false")
        self.assertEqual(again("--wait"), (1, "", f"{known} has failed (last failure: exit code 1).\natomix: exit code 1"))
        self.tasks("retry", "--all")
        self.tasks("work", "--count", "1", "--", "true")
        self.assertEqual(again("--wait"), (0, "ok", f"{known} is done."))
        self.assertEqual(json.loads(again("-o", "json")[1]), {"value": int(number), "known": True, "state": "done"})
        self.assertEqual(json.loads(again("--wait", "-o", "json")[1]), {"ok": True, "known": True, "state": "done"})

    def test_wrong_arguments_need_no_cluster(self) -> None:
        self.cluster.kill("n1")
        for wrong in (("configure", "--tries", "0"), ("reconfigure", "--tries", "0"), ("submit", "a", "--every", "0"),
                      ("submit", "a", "--key", "k" * 257), ("submit", "a", "--at", "1960-01-01T06:00:00Z"), ("submit", "a", "--wait", "--every", "often")):
            self.tasks(*wrong, code=2)

    def test_a_configure_fails_only_if_a_given_value_differs(self) -> None:
        for flags in (("--tries", "3", "--pause", "2s"), ("--tries", "3"), ("--pause", "2s")):
            self.assertEqual(self.tasks("configure", *flags), "3")
        for flags in (("--tries", "4"), ("--pause", "5s")):
            self.tasks("configure", *flags, code=1)

    def test_retry_and_discard_fail_for_a_task_that_has_not_failed(self) -> None:
        self.tasks("configure", "--tries", "1")
        number = self.tasks("submit", "a")
        for verb in ("retry", "discard"):
            self.tasks(verb, number, code=1)
            self.assertEqual(self.tasks(verb, "--all"), "0")
            self.tasks("work", "--count", "1", "--", "false")
            self.assertEqual(self.tasks(verb, number), "1")


if __name__ == "__main__":
    unittest.main()
