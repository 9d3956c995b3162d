# SPDX-License-Identifier: Apache-2.0
"""Each limit of a guest is a key of its role, which its message names. The simulator's own delays do not count."""

import re
import unittest

from systems import BAD_ARGUMENTS, HERE, INVALID, VALID, SystemTest

IDLE = "exec sleep 1000"
READY = 'ready = "^ready"\n'
KILL = '[[step]]\nat = "100ms"\nkill = "db1"\nfor = "100ms"\n'
# 20,000 calls take 20 ms, and about 40 times as long in a run with the most late threads.
WORK = "dd if=/dev/zero of=/dev/null bs=1 count=10000 status=none"


def slow_restart(work):
    return f"[ -f /data/f ] && {work}; touch /data/f; echo ready; {IDLE}"


class Limits(SystemTest):
    def plan(self, steps):
        (self.folder / "plan.toml").write_text(steps)
        return "--plan", "plan.toml"

    def cases(self, work):
        """Yields each key with its default, a role that does the work within it, flags, and the verdict if it is too short."""
        action = '[[step]]\nat = "10ms"\nactions.a = "db1"\n'
        yield "start_timeout", 60, f"{work}; echo ready; {IDLE}", READY, (), INVALID
        yield "setup_timeout", 60, IDLE, f'setup = "{work}"', (), INVALID
        yield "recovery_timeout", 25, slow_restart(work), READY, self.plan(KILL), INVALID
        yield "check_timeout", 25, IDLE, f'check = "{work}"', (), INVALID
        yield "check_timeout", 25, IDLE, f'[role.last]\ncommand = "{work}"\nafter_faults = true', (), INVALID
        yield "action_timeout", 10, IDLE, f'actions.a = "{work}"', self.plan(action), VALID
        yield "stop_timeout", 10, f"trap '{work}; exit 0' TERM; sleep 1000 & wait", "", (), VALID

    def write_role(self, command, more, flags):
        self.write(command, more, 'time = "300ms"\n' + ("" if flags else 'faults = "none"\n'))

    def late_seed(self):
        """Returns a seed in which the work takes over 600 ms."""
        self.write(f"{WORK}; echo ready; {IDLE}", READY)
        for seed in range(1, 30):
            if float(re.search(r"(\S+)s db1 +log +ready", self.play("--seed", seed, "--trace"))[1]) > 0.6:
                return seed
        self.fail("no seed delays the work")

    def test_each_is_named_and_can_be_raised(self):
        for key, default, command, more, flags, code in self.cases("sleep 90"):
            with self.subTest(key=key, more=more):
                self.write_role(command, more, flags)
                self.assertIn(f" {default} s ({key})", self.play(*flags, code=code))
                self.write_role(command, f'{more}\n{key} = "100s"', flags)
                self.assertNotIn(key, self.play(*flags))

    def test_late_threads_do_not_count(self):
        seed = self.late_seed()
        for key, _, command, more, flags, _ in self.cases(WORK):
            with self.subTest(key=key, more=more):
                self.write_role(command, f'{more}\n{key} = "400ms"', flags)
                self.assertNotIn(key, self.play("--seed", seed, *flags))
        store = f"/usr/bin/python3 -S {HERE}/file_store.py register"
        role = READY + 'calls = "register"\ntimeout = "400ms"\nrate = 100\nkeys = 1'
        self.write(f"echo ready; (read -r call; {WORK}; echo \"$call\"; exec cat) | {store}", role, 'time = "2s"\nfaults = "none"\n')
        self.assertNotIn("timed out", self.play("--seed", seed))

    def test_a_pause_does_not_count(self):
        self.write(IDLE, 'actions.a = "sleep 1; sleep 1"\naction_timeout = "3s"', 'time = "8s"\n')
        steps = '[[step]]\nat = "10ms"\nactions.a = "db1"\n[[step]]\nat = "500ms"\npause = "db1"\nfor = "5s"\n'
        self.assertIn("actions that succeeded 1", self.play(*self.plan(steps)))

    def test_a_guest_that_only_syncs_still_reaches_its_limit(self):
        self.write(IDLE, 'check = "dd if=/dev/zero of=/data/f bs=1 oflag=sync"\ncheck_timeout = "200ms"')
        self.assertIn("200 ms (check_timeout)", self.play(code=INVALID))

    def test_a_client_waits_for_the_limit_of_its_server(self):
        connects = "[ $(date +%s) -lt 1577836900 ] && exit 1"
        client = f'[role.client]\ncommand = "{connects}; echo ready; {IDLE}"\n{READY}'
        self.write(f"sleep 99; echo ready; {IDLE}", f'{READY}start_timeout = "2m"\n{client}')
        self.play()

    def test_a_wrong_value_is_refused(self):
        for line in ('stop_timeout = "0s"', 'start_timeout = "2h"', "exit_codes = [0]", 'exit_codes = ["1"]'):
            self.write(IDLE, line)
            self.assertIn(f"line 6: {line.split()[0]}", self.play(code=BAD_ARGUMENTS))


if __name__ == "__main__":
    unittest.main()
