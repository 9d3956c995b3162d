# SPDX-License-Identifier: Apache-2.0
"""`atomix lock run`: the command never outlives the lock, whatever happens."""

import os
import signal
import time
import unittest

from cluster import PROGRAM, Cluster, Process, wait_until

LOST = 75


def is_alive(pid):
    """Whether a process runs; one that only waits to be collected does not."""
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
            return file.read().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def parent_of(pid):
    with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
        return int(file.read().rpartition(")")[2].split()[1])


def process_in_shell(cluster, preparation, *arguments):
    """A call of the program by a shell that ran `preparation` before."""
    return Process("sh", "-c", preparation + '; exec "$0" "$@"', PROGRAM, *arguments,
                   env={"ATOMIX_CONNECT": cluster.servers})


class LockRun(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster())

    def run_under(self, name, *command, flags=()):
        return self.cluster.call("lock", "run", name, *flags, "--", *command)

    def start_under(self, name, script, flags=()):
        """Starts a command that prints its process id first."""
        run = self.cluster.process("lock", "run", name, *flags, "--", "sh", "-c", "echo pid=$$; " + script)
        self.addCleanup(run.end)
        return run, int(run.line_with("pid=").split("=")[1])

    def test_the_exit_code_and_the_token_are_the_commands(self):
        first = self.run_under("l", "sh", "-c", "echo $ATOMIX_FENCE; exit 7")
        self.assertEqual(first.returncode, 7)
        second = self.run_under("l", "sh", "-c", "echo $ATOMIX_FENCE")
        self.assertEqual(second.returncode, 0)
        self.assertGreater(int(second.stdout), int(first.stdout))
        self.assertEqual(self.run_under("l", "sh", "-c", "kill -9 $$").returncode, 128 + 9)

    def test_a_held_lock_is_deleted_only_by_force(self):
        run, _ = self.start_under("l", "exec sleep 60")
        refused = self.cluster.call("resource", "delete", "l")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("--force", refused.stderr)
        self.assertNotEqual(self.run_under("l", "true", flags=("--wait", "0s")).returncode, 0)
        self.assertEqual(self.cluster.call("resource", "delete", "l", "--force").returncode, 0)
        self.assertEqual(run.wait(), 75)

    def test_a_command_that_cannot_start_is_named(self):
        directory = self.cluster.directory
        for command, code in (("no-such-program", 127), (directory + "/no/such/program", 127), ("", 127),
                              (directory, 126), ("/etc/passwd", 126)):
            done = self.run_under("l", command)
            self.assertEqual(done.returncode, code, command)
            self.assertIn(f"'{command}'", done.stderr)
            self.assertEqual(self.cluster.call("lock", "state", "l").returncode, 1, "the lock is free")
        script = directory + "/script"
        with open(script, "w", encoding="utf-8") as file:
            file.write("#!/no/such/interpreter\n")
        os.chmod(script, 0o755)
        done = self.run_under("l", script)
        self.assertEqual(done.returncode, 127)
        self.assertIn("interpreter", done.stderr)

    def test_arguments_reach_the_command_as_they_are(self):
        arguments = ["a b", "$HOME", "--", "--help", "*", "", "-n", "-", "--wait", "0s", "--wait=0s", "[a,b]", "[a]", "[]",
                     "[[a,b],[c]]", "['x', \"y\"]", "\1[a]", "\1", "{}", "%%", "%s", "a,b", "++", "run", "acquire", "\\",
                     "'", '"', "`", "line\nend\n", "é", "@file", "/?", " ", ""]
        script = "import os, sys; sys.stdout.buffer.write(b'|'.join(map(os.fsencode, sys.argv[1:])))"
        done = self.run_under("l", "python3", "-c", script, *arguments)
        self.assertEqual(done.stdout, "|".join(arguments))
        for argument in ("[a,b]", "{}", ""):
            self.assertEqual(self.run_under("l", "printf", "<%s>", argument).stdout, f"<{argument}>")
        self.assertEqual(self.run_under("[l,m]", "true").returncode, 0)
        without_dashes = self.cluster.call("lock", "run", "l", "--wait", "0s", "printf", "%s|", "[a,b]", "c")
        self.assertEqual(without_dashes.stdout, "[a,b]|c|")

    def test_the_command_gets_no_connection_of_its_guardian(self):
        done = self.run_under("l", "ls", "-l", "/proc/self/fd")
        self.assertEqual(done.returncode, 0)
        self.assertNotIn("socket:", done.stdout)

    def test_one_at_a_time(self):
        run, pid = self.start_under("l", "read line")
        refused = self.run_under("l", "true", flags=("--wait", "0s"))
        self.assertEqual(refused.returncode, 1)
        waited = self.run_under("l", "true", flags=("--wait", "300ms"))
        self.assertEqual(waited.returncode, 1)
        self.assertTrue(is_alive(pid))
        run.close_input()
        self.assertEqual(run.wait(), 1)  # of `read`, at the end of input
        self.assertEqual(self.run_under("l", "true", flags=("--wait", "0s")).returncode, 0)

    def test_signals_are_passed_on(self):
        run, _ = self.start_under("l", "trap 'exit 9' TERM; echo ready; while :; do read x || sleep 0.1; done")
        run.line_with("ready")
        run.signal(signal.SIGTERM)
        self.assertEqual(run.wait(), 9)
        self.assertEqual(self.cluster.call("lock", "state", "l").returncode, 1, "the lock is free")

    def test_ignored_signals_stay_ignored(self):
        run = process_in_shell(
            self.cluster, "trap '' HUP CHLD INT PIPE", "lock", "run", "l", "--", "sh", "-c",
            "grep SigIgn /proc/$$/status; echo pid=$$; read line; exit 5")
        self.addCleanup(run.end)
        ignored = int(run.line_with("SigIgn").split()[1], 16)
        for number, is_ignored in ((signal.SIGHUP, True), (signal.SIGINT, True), (signal.SIGPIPE, True),
                                   (signal.SIGCHLD, False), (signal.SIGTERM, False), (signal.SIGTSTP, False)):
            self.assertEqual(bool(ignored >> (number - 1) & 1), is_ignored, number)
        run.line_with("pid=")
        run.signal(signal.SIGHUP)
        run.signal(signal.SIGINT)
        run.process.stdin.write("done\n")
        run.process.stdin.flush()
        self.assertEqual(run.wait(), 5)

    def test_the_lock_is_held_until_all_work_has_ended(self):
        script = "(trap '' TERM; echo worker ready; read line; echo worker done) <&3 & wait"
        run, pid = self.start_under("l", "exec 3<&0; " + script)
        run.line_with("worker ready")
        run.signal(signal.SIGTERM)
        wait_until(lambda: not is_alive(pid), "the command is gone")
        self.assertEqual(self.run_under("l", "true", flags=("--wait", "0s")).returncode, 1, "still held")
        run.line_with("the lock is held until that ends")
        run.close_input()
        run.line_with("worker done")
        self.assertEqual(run.wait(), 128 + signal.SIGTERM)
        self.assertEqual(self.run_under("l", "true", flags=("--wait", "0s")).returncode, 0)

    def test_jobs_of_the_command_are_work_and_daemons_are_not(self):
        run, _ = self.start_under("l", "exec 3<&0; setsid sleep 600 & echo daemon=$!; "
                                  "timeout 600 sh -c 'echo job=$$; read line' <&3 &")
        daemon = int(run.line_with("daemon=").split("=")[1])
        self.addCleanup(os.kill, daemon, signal.SIGKILL)
        job = int(run.line_with("job=").split("=")[1])
        self.assertEqual(self.run_under("l", "true", flags=("--wait", "0s")).returncode, 1, "still held")
        self.assertTrue(is_alive(job))
        run.close_input()
        self.assertEqual(run.wait(), 0)
        self.assertTrue(is_alive(daemon))

    def test_the_command_dies_with_its_guardian(self):
        run, pid = self.start_under("l", "exec sleep 600")
        run.signal(signal.SIGKILL)
        wait_until(lambda: not is_alive(pid), "the command is gone")

    def test_the_group_dies_with_its_guardian(self):
        run, pid = self.start_under("l", "sleep 600 & echo background=$!; wait")
        background = int(run.line_with("background=").split("=")[1])
        run.signal(signal.SIGKILL)
        wait_until(lambda: not is_alive(pid) and not is_alive(background), "both are gone")

    def test_the_command_is_killed_when_its_guardian_is_stopped(self):
        run, pid = self.start_under("l", "exec sleep 600", flags=("--session-timeout", "2s"))
        run.signal(signal.SIGSTOP)
        began = time.monotonic()
        wait_until(lambda: not is_alive(pid), "the command is gone")
        self.assertLess(time.monotonic() - began, 2)
        run.signal(signal.SIGCONT)
        self.assertEqual(run.wait(), LOST)

    def test_the_group_dies_with_the_process_that_keeps_the_lock(self):
        for number in (signal.SIGKILL, signal.SIGSTOP):
            run, pid = self.start_under("l", "sleep 600 & echo background=$!; wait", flags=("--session-timeout", "1s"))
            background = int(run.line_with("background=").split("=")[1])
            keeper = parent_of(pid)
            self.assertNotEqual(keeper, run.pid)
            os.kill(keeper, number)
            self.assertEqual(run.wait(), LOST)
            self.assertFalse(is_alive(pid) or is_alive(background))

    def test_it_survives_the_death_of_the_leader(self):
        run, pid = self.start_under("l", "read line; echo line=$line")
        self.cluster.kill(self.cluster.leader())
        self.assertEqual(self.run_under("l", "true", flags=("--wait", "0s")).returncode, 1, "still held")
        self.assertTrue(is_alive(pid))
        run.process.stdin.write("done\n")
        run.process.stdin.flush()
        run.line_with("line=done")
        self.assertEqual(run.wait(), 0)

    def lose_the_cluster(self, script):
        """Runs `script` under the lock and stops all servers; seconds until the command was gone."""
        run, pid = self.start_under("l", script, flags=("--session-timeout", "2s"))
        if "ready" in script:
            run.line_with("ready")
        for name in self.cluster.names:
            self.cluster.kill(name, signal.SIGSTOP)
        began = time.monotonic()
        wait_until(lambda: not is_alive(pid), "the command is gone")
        took = time.monotonic() - began
        self.assertEqual(run.wait(), LOST)
        return took

    def test_the_command_ends_before_the_lock_can_be_lost(self):
        self.assertLess(self.lose_the_cluster("exec sleep 600"), 2)

    def test_a_command_that_ignores_sigterm_is_killed_in_time(self):
        self.assertLess(self.lose_the_cluster("trap '' TERM; echo ready; while :; do sleep 0.1; done"), 2)


class LockAcquire(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())

    def acquire(self):
        return self.enterContext(self.cluster.process("lock", "acquire", "l"))

    def test_an_input_that_has_ended_holds_nothing(self):
        for closed in ("</dev/null", "<&-", "</etc/passwd"):
            done = self.enterContext(process_in_shell(self.cluster, f"exec {closed}", "lock", "acquire", "l"))
            self.assertEqual(done.wait(), 3, closed)
            done.line_with("input had ended")
            self.assertEqual(self.cluster.call("lock", "state", "l").returncode, 1, "the lock is free")

    def test_an_input_that_ends_during_the_wait_holds_nothing(self):
        first, second = self.acquire(), None
        first.line_with("held")
        second = self.acquire()
        wait_until(lambda: self.cluster.call("lock", "state", "l").stdout.split()[-2] == "1", "one waits")
        second.close_input()
        first.close_input()
        self.assertEqual(first.wait(), 0)
        second.line_with("input had ended")
        self.assertEqual(second.wait(), 3)

    def test_a_line_or_a_later_end_releases(self):
        for release in ("line", "end", "signal"):
            holder = self.acquire()
            holder.line_with("held")
            self.assertEqual(self.cluster.call("lock", "state", "l").returncode, 0)
            if release == "line":
                holder.process.stdin.write("\n")
                holder.process.stdin.flush()
            elif release == "end":
                holder.close_input()
            else:
                holder.signal(signal.SIGTERM)
            self.assertEqual(holder.wait(), 0)
            self.assertEqual(self.cluster.call("lock", "state", "l").returncode, 1, "the lock is free")


if __name__ == "__main__":
    unittest.main()
