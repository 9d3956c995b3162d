# SPDX-License-Identifier: Apache-2.0
"""`atomix lock run` as a job of a shell with a terminal: as if the shell had started the command itself."""

import os
import pty
import select
import signal
import time
import unittest

from cluster import PATIENCE, PROGRAM, Cluster, environment, wait_until

CTRL_C, CTRL_Z, CTRL_BACKSLASH = "\x03", "\x1a", "\x1c"
PROMPT = "ready>"


class Terminal:
    """A terminal with a program that was started from it, bash with job control by default."""

    def __init__(self, cluster, *command):
        command = command or ("bash", "--norc", "--noprofile", "-i")
        env = environment({"ATOMIX_CONNECT": cluster.servers, "ATOMIX": PROGRAM, "PS1": PROMPT, "TERM": "dumb"})
        self.pid, self.file = pty.fork()
        if self.pid == 0:
            os.execvpe(command[0], command, env)
        self.text = ""  # since the last match

    def type(self, text):
        os.write(self.file, text.encode())

    def wait_for(self, text):
        """Reads until `text` was printed; what was typed is printed too."""
        deadline = time.monotonic() + PATIENCE
        while text not in self.text:
            if not select.select([self.file], [], [], max(0, deadline - time.monotonic()))[0]:
                raise AssertionError(f"no {text!r} within {PATIENCE} s, but {self.text!r}")
            try:
                self.text += os.read(self.file, 4096).decode(errors="replace")
            except OSError:  # all programs have closed the terminal
                raise AssertionError(f"no {text!r} before the end, but {self.text!r}") from None
        before, _, self.text = self.text.partition(text)
        return before

    def run(self, command):
        """Types a command and waits for the next prompt; what was printed meanwhile."""
        self.type(command + "\n")
        self.wait_for("\n")
        return self.wait_for(PROMPT)

    def continue_job(self):
        """Types `fg`. The shell prints the command before it hands over the terminal, and with it Ctrl-C."""
        self.type("fg\n")
        wait_until(lambda: os.tcgetpgrp(self.file) != self.pid, "the job has the terminal")

    def exit_code(self):
        return int(self.run("echo $?").split()[0])

    def close(self):
        try:
            os.kill(self.pid, signal.SIGKILL)
        finally:
            os.close(self.file)  # hangs up: ends what still runs there
            os.waitpid(self.pid, 0)


class JobControl(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())

    def setUp(self):
        self.lock = self.id().rpartition(".")[2]
        self.run_under = f'"$ATOMIX" lock run --session-timeout 2s {self.lock} -- '

    def shell(self):
        terminal = Terminal(self.cluster)
        self.addCleanup(terminal.close)
        terminal.wait_for(PROMPT)
        return terminal

    def is_held(self):
        return self.cluster.call("lock", "state", self.lock).returncode == 0

    def test_a_background_job_leaves_the_terminal_to_the_shell(self):
        shell = self.shell()
        shell.run(self.run_under + "sleep 600 &")
        wait_until(self.is_held, "the lock is held")
        self.assertIn("the shell lives", shell.run("echo the shell lives"))
        self.assertIn("Running", shell.run("jobs"))
        shell.run("kill %1; wait %1")
        self.assertEqual(shell.exit_code(), 128 + signal.SIGTERM)

    def test_a_stopped_job_keeps_the_lock_and_goes_on(self):
        shell = self.shell()
        shell.type(self.run_under + "sh -c 'echo be''gun; read line; echo got $line; exit 7'\n")
        shell.wait_for("begun")
        shell.type(CTRL_Z)
        self.assertIn("Stopped", shell.wait_for(PROMPT))
        # Longer than the session of a process that is stopped would last.
        deadline = time.monotonic() + 3
        wait_until(lambda: time.monotonic() > deadline or not self.is_held(), "time has passed")
        self.assertTrue(self.is_held())
        shell.type("fg\n")
        shell.wait_for("lock run")
        shell.type("a line\n")
        shell.wait_for("got a line")
        shell.wait_for(PROMPT)
        self.assertEqual(shell.exit_code(), 7)
        self.assertFalse(self.is_held())

    def test_a_stopped_job_does_not_outlive_the_lock(self):
        cluster = self.enterContext(Cluster())
        shell = Terminal(cluster)
        self.addCleanup(shell.close)
        shell.wait_for(PROMPT)
        shell.type(self.run_under + "sh -c 'echo pid=$$.; read line; echo wor''king'\n")
        shell.wait_for("pid=")
        shell.wait_for("pid=")
        pid = int(shell.wait_for("."))
        shell.type(CTRL_Z)
        self.assertIn("Stopped", shell.wait_for(PROMPT))
        for name in cluster.names:
            cluster.kill(name, signal.SIGSTOP)
        wait_until(lambda: not os.path.exists(f"/proc/{pid}"), "the command is gone")
        self.assertNotIn("working", shell.run("fg"))
        self.assertEqual(shell.exit_code(), 75)

    def test_a_job_that_the_shell_stops_from_outside_goes_on(self):
        shell = self.shell()
        shell.run(self.run_under + "sh -c 'while [ ! -e /proc/self/nothing ]; do sleep 0.1; done' &")
        wait_until(self.is_held, "the lock is held")
        shell.run("kill -STOP %1")
        deadline = time.monotonic() + 3
        wait_until(lambda: time.monotonic() > deadline or not self.is_held(), "time has passed")
        self.assertTrue(self.is_held())
        shell.run("bg %1")
        self.assertIn("Running", shell.run("jobs"))
        self.assertTrue(self.is_held())
        shell.run("kill %1; wait %1")
        self.assertEqual(shell.exit_code(), 128 + signal.SIGTERM)

    def test_a_background_job_that_reads_the_terminal_waits_for_its_turn(self):
        shell = self.shell()
        shell.run(self.run_under + "sh -c 'read line; echo got $line' &")
        wait_until(lambda: "Stopped" in shell.run("jobs"), "the job is stopped")
        shell.type("fg\n")
        shell.wait_for("lock run")
        shell.type("a line\n")
        shell.wait_for("got a line")
        shell.wait_for(PROMPT)
        self.assertEqual(shell.exit_code(), 0)

    def test_a_pipeline_shares_the_terminal(self):
        shell = self.shell()
        shell.type(self.run_under + "echo from the command | sh -c 'cat; read line </dev/tty; echo got $line'\n")
        shell.wait_for("\nfrom the command")
        shell.type("a line\n")
        shell.wait_for("got a line")
        shell.wait_for(PROMPT)

    def test_ctrl_c_reaches_the_command_once_and_ends_it(self):
        shell = self.shell()
        shell.type(self.run_under + "python3 -c '" + "import signal, time; c = []; "
                   "signal.signal(signal.SIGINT, lambda *_: c.append(1)); print(\"be\" + \"gun\", flush=True); "
                   "[time.sleep(0.01) for _ in iter(lambda: len(c), 1)]; time.sleep(0.5); print(\"count\", len(c))'\n")
        shell.wait_for("begun")
        shell.type(CTRL_C)
        shell.wait_for("count 1")
        shell.wait_for(PROMPT)
        self.assertEqual(shell.exit_code(), 0)
        shell.type(self.run_under + "sh -c 'echo be''gun; exec sleep 600'\n")
        shell.wait_for("begun")
        shell.type(CTRL_C)
        shell.wait_for(PROMPT)
        self.assertEqual(shell.exit_code(), 128 + signal.SIGINT)
        self.assertFalse(self.is_held())

    def test_ctrl_c_ends_a_script_too(self):
        shell = self.shell()
        shell.type(f"bash -c 'while :; do {self.run_under} sh -c \"echo be\"\"gun; exec sleep 600\"; done'\n")
        shell.wait_for("begun")
        shell.type(CTRL_C)
        shell.wait_for(PROMPT)
        self.assertEqual(shell.exit_code(), 128 + signal.SIGINT)

    def test_the_wait_for_the_lock_can_be_stopped_and_ended(self):
        shell = self.shell()
        shell.run(self.run_under + "sleep 600 &")
        wait_until(self.is_held, "the lock is held")
        shell.type(self.run_under + "echo never\n")
        wait_until(lambda: self.cluster.call("lock", "state", self.lock).stdout.split()[-2] == "1", "one waits")
        shell.type(CTRL_Z)
        self.assertIn("Stopped", shell.wait_for(PROMPT))
        shell.continue_job()
        shell.wait_for("echo never\r\n")
        shell.type(CTRL_C)
        self.assertNotIn("never", shell.wait_for(PROMPT))
        self.assertEqual(shell.exit_code(), 128 + signal.SIGINT)
        shell.run("kill %1; wait %1")

    def test_a_terminal_without_a_shell_cannot_stop_the_job(self):
        terminal = Terminal(self.cluster, PROGRAM, "lock", "run", self.lock, "--", "sh", "-c",
                            "echo begun; read line; echo got $line")
        self.addCleanup(terminal.close)
        terminal.wait_for("begun")
        terminal.type(CTRL_Z + "a line\n")
        terminal.wait_for("got a line")

    def test_the_end_of_the_terminal_ends_the_command(self):
        terminal = Terminal(self.cluster, PROGRAM, "lock", "run", self.lock, "--", "sh", "-c", "echo begun; sleep 600")
        terminal.wait_for("begun")
        self.assertTrue(self.is_held())
        os.close(terminal.file)
        os.waitpid(terminal.pid, 0)
        wait_until(lambda: not self.is_held(), "the lock is free")

    def test_a_lock_held_in_the_background_ignores_what_is_typed(self):
        shell = self.shell()
        shell.run(f'"$ATOMIX" lock acquire {self.lock} &')
        wait_until(self.is_held, "the lock is held")
        for _ in range(20):
            shell.run("echo typed")
        self.assertTrue(self.is_held())
        shell.type("fg\n")
        shell.wait_for("lock acquire")
        shell.type("\n")
        shell.wait_for(PROMPT)
        wait_until(lambda: not self.is_held(), "the lock is free")


if __name__ == "__main__":
    unittest.main()
