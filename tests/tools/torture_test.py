# SPDX-License-Identifier: Apache-2.0
"""Real servers under faults from a seed: their clients were not lied to; and a server that lies is found out."""

import os
import re
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from cluster import free_ports, wait_until
from linked_cluster import Link
from secure_cluster import Authority

PROGRAM = os.environ["ATOMIX_PROGRAM"]
VALID, INVALID, UNKNOWN, BAD_ARGUMENTS = 0, 1, 2, 254
PATIENCE = 110
PLANS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "examples", "plans")


def torture(*arguments, directory=None):
    command = [PROGRAM, "torture", *map(str, arguments)]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=PATIENCE, cwd=directory)
    assert "list-append" not in done.stderr, "the summary belongs on standard output"
    return done.returncode, done.stdout + done.stderr


class Torture(unittest.TestCase):
    def setUp(self):
        self.place = self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-"))

    def check_valid(self, *arguments):
        code, said = torture(*arguments, directory=self.place)
        print(said, end="")
        self.assertEqual(code, VALID, said)
        self.assertGreater(int(re.search(r"(\d+) acknowledged", said)[1]), 20, said)
        self.assertIn("entries checked", said)
        self.assertEqual(os.listdir(self.place), [], "nothing is left behind")
        return said

    def test_members_that_are_killed(self):
        said = self.check_valid("--seed", 1, "--time", "10s", "--faults", "kill")
        self.assertRegex(said, r"\d kill\b")
        self.assertRegex(said, r"list-append +\d+ transactions committed, [1-9]\d* of them through etcd's port")

    def test_all_kinds_of_faults(self):
        self.check_valid("--seed", 5, "--time", "12s")

    def test_with_tls_a_cut_between_members_deposes_the_leader(self):
        authority = Authority(self.addCleanup)
        plan = authority.folder / "plan.toml"
        plan.write_text('time = "6s"\n[[step]]\nat = "1s"\nisolate = "leader"\nfor = "3s"\n')
        logs = authority.folder / "logs"
        (logs / "n1").mkdir(parents=True)
        (logs / "n1/identity").write_text("of a real member")
        self.check_valid("--plan", plan, "--dir", logs, *authority.flags("all"))
        self.assertEqual((logs / "n1/identity").read_text(), "of a real member")
        leaders = [log.name for log in logs.glob("atomix-local-*/*.log") if "is leader)" in log.read_text()]
        self.assertGreater(len(leaders), 1)
        authority.issue("client", usage="clientAuth")
        code, said = torture(*authority.flags("client"))
        self.assertEqual(code, BAD_ARGUMENTS)
        self.assertIn("must also suit servers", said)
        other_ca = Authority(self.addCleanup).flags("all")[2]
        self.assertEqual(torture(*authority.flags("all")[:2], other_ca)[0], BAD_ARGUMENTS)

    def test_other_clients_may_write_until_the_end(self):
        server, address = Path(self.place, "server"), Path(self.place, "server.n1")
        server.write_text('#!/bin/sh\necho "$7" >"$0.$3"\nexec "$ATOMIX_PROGRAM" "$@"\n')  # $3 is the name, $7 the address
        server.chmod(0o755)
        with ThreadPoolExecutor() as pool:
            run = pool.submit(torture, "--time", "3s", "--faults", "none", "--server", server, directory=self.place)
            wait_until(lambda: address.exists() and address.read_text(), "a server starts")
            load = [PROGRAM, "bench", "write", "--connect", address.read_text().strip(), "--size", "1B", "--time", f"{PATIENCE}s"]
            with subprocess.Popen(load) as writer:
                try:
                    code, said = run.result()
                finally:
                    writer.kill()
        self.assertIn("linearizable,", said)
        if code == VALID:
            self.assertGreater(int(re.search(r"log of (\d+) entries", said)[1]), 500, "the other client has written")
        else:
            self.assertEqual(code, UNKNOWN, said)
            self.assertIn("begins at index", said)  # it has written so much that the log was cut

    def test_a_step_hits_a_leader_that_answers_slowly(self):
        server, address, plan = (Path(self.place, name) for name in ("server", "server.n1", "plan.toml"))
        [inner] = free_ports(1)
        server.write_text(f'#!/bin/bash\necho "$7" >"$0.$3"\nexec "$ATOMIX_PROGRAM" "${{@:1:6}}" 127.0.0.1:{inner} "${{@:8}}"\n')
        server.chmod(0o755)
        plan.write_text('time = "3s"\n[[step]]\nat = "1s"\npause = "leader"\nfor = "100ms"\n')
        with ThreadPoolExecutor() as pool:
            run = pool.submit(torture, "--plan", plan, "--servers", 1, "--server", server, directory=self.place)
            outer = wait_until(lambda: address.exists() and address.read_text(), "the server starts")
            link = Link(int(outer.split(":")[1]), inner)
            self.addCleanup(link.close)
            link.round_trip = 0.06  # A question on a new connection takes two of them.
            code, said = run.result()
        self.assertEqual(code, VALID, said)
        self.assertIn("1 pause", said)

    def test_a_reserve_is_no_violation(self):
        with mock.patch.dict(os.environ, ATOMIX_QUORUM_HINT="3"):
            code, said = torture("--time", "3s", "--faults", "none", "--servers", 4, directory=self.place)
        self.assertEqual(code, UNKNOWN, said)
        self.assertIn("is a reserve, and has no log", said)

    def test_a_server_that_applies_retries_again_is_found_out(self):
        flags = ["--time", "15s", "--bug", "retry-applied-twice", "--faults", "lossy,kill,isolated-leader"]
        for seed in (1, 2, 3):
            code, said = torture("--seed", seed, *flags, directory=self.place)
            if code == INVALID:
                break
        print(said, end="")
        self.assertEqual(code, INVALID, said)
        kept = re.search(r"in (.+)", said.split("kept")[1])[1]
        page = re.search(r"report +(.+)", said)[1]
        self.assertTrue(page.startswith(kept), said)
        self.assertEqual(
            set(os.listdir(os.path.dirname(page))),
            {"history.edn", "plan", "results.edn", "timeline.html", "trace"})

    def test_a_plan(self):
        self.assertIn("3 stop", self.check_valid("--plan", f"{PLANS}/rolling_restart.toml"))
        code, said = torture("--plan", f"{PLANS}/power_cut.toml")
        self.assertEqual(code, BAD_ARGUMENTS)
        self.assertIn("line 2: only the simulator can inject 'power-cut'", said)

    def test_the_simulator_plays_all_plans(self):
        for plan in os.listdir(PLANS):
            subprocess.run([PROGRAM, "sim", "--seeds", "1..5", "--plan", f"{PLANS}/{plan}"], check=True)

    def test_a_run_without_successes_is_unknown_in_both_worlds(self):
        plan = f"{self.place}/plan.toml"
        with open(plan, "w", encoding="utf-16") as file:
            file.write('time = "6s"\r\n[[step]]\r\nat = "0s"\r\nisolate = "clients"\r\nfor = "6s"\r\n')
        for world in ("sim", "torture"):
            done = subprocess.run([PROGRAM, world, "--plan", plan], capture_output=True, text=True, check=False, cwd=self.place)
            self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
            self.assertIn("no call succeeded", done.stdout)

    def test_a_step_that_does_nothing_says_so_in_both_worlds(self):
        plan = f"{self.place}/plan.toml"
        with open(plan, "w", encoding="utf-8") as file:
            file.write('time = "3s"\n[[step]]\nat = "1s"\nkill = "n1"\n[[step]]\nat = "2s"\npause = "n1"\nfor = "500ms"\n')
        for command in (["sim"], ["sim", "--seeds", "1..2"], ["torture"]):
            said = subprocess.check_output([PROGRAM, *command, "--plan", plan], text=True, cwd=self.place)
            self.assertRegex(said, r"a step did nothing: pause at 2\.\d+s: n1 was down")
        for fault in ("isolate", "slow-link", "full-disk"):
            with open(plan, "w", encoding="utf-8") as file:
                file.write(f'[[step]]\nat = "1s"\nkill = "n1"\n[[step]]\nat = "2s"\n{fault} = "n1"\nfor = "500ms"\n')
            self.assertIn("n1 was down", subprocess.check_output([PROGRAM, "sim", "--plan", plan], text=True))

    def test_bad_arguments(self):
        for flags in (["--time", "soon"], ["--faults", "clock-jump"], ["--bug", "nonsense"]):
            self.assertEqual(torture(*flags)[0], BAD_ARGUMENTS)


if __name__ == "__main__":
    unittest.main()
