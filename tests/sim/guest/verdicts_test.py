# SPDX-License-Identifier: Apache-2.0
"""Crashes and hangs of guests are seen, correct guests are not blamed, and no setting is ignored."""

import os
import re
import subprocess
import unittest

from systems import HERE, INVALID, PROGRAM, SIM, SystemTest

STORE = f"/usr/bin/python3 -S {HERE}/file_store.py register"
GO_PANIC = "echo 'panic: index out of range'; echo 'goroutine 1 [running]:'"
RUST_PANIC = "echo \"thread 'main' panicked at src/main.rs:2:5:\""


class Crashes(SystemTest):
    def test_the_report_of_a_sanitizer_fails_the_run(self):
        for report in ("SUMMARY: AddressSanitizer: SEGV in main", "db.c:7:12: runtime error: signed integer overflow"):
            self.write(f"echo '{report}'; sleep 1000")
            self.assertRegex(self.play(code=INVALID), r"do not crash(.|\n)*a sanitizer reports")

    def test_a_report_is_seen_in_colour_and_in_a_file(self):
        self.write(r"printf '\033[1mdb.c:7:12:\033[1m\033[31m runtime error: \033[0msigned integer overflow\n'; sleep 1000")
        self.assertIn("a sanitizer reports: db.c:7:12: runtime error", self.play(code=INVALID))
        self.write("/usr/bin/python3 -c 'exit(\"SUMMARY: ThreadSanitizer: data race\")' 2>/data/log; sleep 1000")
        self.assertIn("a sanitizer reports", self.play(code=INVALID))

    def test_a_panic_fails_the_run_only_if_it_ends_its_process(self):
        for panic, code in ((GO_PANIC, 2), (RUST_PANIC, 101)):
            self.write(f"({panic}; exit {code}); sleep 1000")
            self.assertRegex(self.play(code=INVALID), r"do not crash(.|\n)*a panic has ended")
            self.write(f"({panic}); (exit 1); sleep 1000")
            self.play()
        self.write("echo 'fatal error: no such file'; (exit 2); sleep 1000")
        self.play()


class Hangs(SystemTest):
    def test_a_timeout_that_no_fault_explains_warns_or_fails(self):
        command = f"[ -f /data/once ] && exec {STORE}; touch /data/once; sleep 1000"
        role = 'calls = "register"\ntimeout = "500ms"\n'
        self.write(command, role + "strict = false", 'time = "5s"\nfaults = "none"\n')
        self.assertRegex(self.play(), r"without a fault to explain it(.|\n)*clock_nanosleep")
        self.write(command, role, 'time = "5s"\n')
        self.assertIn("within 500 ms (timeout), although no fault explains it", self.play("--faults", "none", code=INVALID))
        (self.folder / "plan.toml").write_text('[[step]]\nat = "10ms"\npause = "db"\nfor = "100ms"\n')
        self.assertNotIn("explain", self.play("--plan", "plan.toml"))

    def test_a_loop_that_works_and_polls_is_not_slowed_to_a_halt(self):
        program = "import select\nfor _ in range(10000): select.select([], [], [], 0)"
        self.assertEqual(self.output_of(f"timeout 1 /usr/bin/python3 -S -c '{program}'; echo $?"), ["0"])

    def test_a_spin_in_the_final_stop_leaves_the_verdict(self):
        self.write(f"trap 'exec {PROGRAM} count' TERM; sleep 1000 & wait", 'cpu_limit = "300ms"')
        self.assertIn("in the final stop, a thread of db1 runs on and on", self.play())


class Starts(SystemTest):
    def test_a_wrong_command_is_shown_after_ten_starts(self):
        self.write("echo wrong option; exit 1", 'ready = "^ready"\ncount = 3')
        self.assertRegex(self.play(code=INVALID), r"guests start(.|\n)*at each start(.|\n)*wrong option(.|\n)*starts (2\d|30)\b")

    def test_a_role_may_run_after_the_faults(self):
        self.write("sleep 1000", '[role.check]\ncommand = "echo checked"\nafter_faults = true')
        self.assertRegex(self.play("--trace"), r"check1 +log +checked")

    def test_a_client_may_fail_until_its_server_is_ready(self):
        self.write("[ $INDEX = 1 ] && sleep 20; [ $(date +%s) -ge 1577836820 ] || exit 1; echo ready; sleep 1000", 'ready = "^ready"\ncount = 2')
        self.play()


class Damage(SystemTest):
    ROLE = 'count = 3\nprepare = "echo precious > /data/log"\ndisk_damage = true\n'

    def test_the_default_faults_damage_a_disk(self):
        self.write("cat /data/log; exec sleep 1000", self.ROLE + 'never = "Input/output error"', "")
        self.assertIn("must never come", self.play("--seeds", "1..50", code=INVALID))

    def test_damage_hits_a_minority_which_may_refuse_to_start(self):
        self.write("[ $(cat /data/log) = precious ] || exit 1; echo ready; exec sleep 1000", self.ROLE + 'ready = "^ready"', 'faults = "bit-rot"\n')
        for seed in (1, 2, 3):
            said = self.play("--seed", seed, "--trace")
            damaged = {re.search(r"db\d", line)[0] for line in said.splitlines() if "flipped bit" in line}
            self.assertEqual(len(damaged), 1, seed)
            self.assertIn(f"{damaged.pop()} refuses to start", said)


class Settings(SystemTest):
    def test_a_pattern_means_the_same_in_all_kinds_of_quotes(self):
        for quoted in (r'"\bPANIC\b"', r"'\bPANIC\b'", '"""\nFATAL\n\\bPANIC\\b\n"""'):
            self.write("echo a PANIC: bad page; sleep 1000", f"never = {quoted}")
            self.play(code=INVALID)
            self.write("echo PANICKY; sleep 1000", f"never = {quoted}")
            self.play()

    def test_only_the_files_of_the_simulator_are_hidden(self):
        self.write("echo wrong; sleep 1000", 'never = "wrong"')
        self.play("--shrink", "--shrink-tries", 1, code=INVALID)
        self.write("sleep 1000")
        self.play("--cores-at", "10ms")
        self.assertTrue(list(self.folder.glob("db_seed_*.json")) and list(self.folder.glob("*.core")))
        own = ["db1-99.core", "db_seed_77.json", "db_seed_data.json", "org.example.core"]
        for name in own:
            (self.folder / name).write_text('{"users": []}')
        self.assertEqual(self.output_of("ls -1 $OLDPWD"), [*own, "system.toml"])


class Campaigns(SystemTest):
    def test_a_file_that_is_overwritten_does_not_fill_the_memory(self):
        self.write("while dd if=/dev/zero of=/data/cache bs=1M count=1 conv=notrunc status=none; do sleep 0.1; done", head='time = "60s"\nfaults = "none"\n')
        without_quarantine = {**os.environ, "ASAN_OPTIONS": "quarantine_size_mb=0"}  # else the sanitizer keeps freed memory
        # The peak of the process itself, which holds the simulated disks.
        done = subprocess.run(["/usr/bin/python3", "-c", "import resource, subprocess, sys; subprocess.run(sys.argv[1:], check=True);"
                               "print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)", SIM, "sim", "--system", "system.toml"],
                              cwd=self.folder, env=without_quarantine, capture_output=True, text=True, check=True)
        self.assertLess(int(done.stdout.split()[-1]), 400_000, "KiB, for 600 MiB of writes")


if __name__ == "__main__":
    unittest.main()
