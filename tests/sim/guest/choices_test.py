# SPDX-License-Identifier: Apache-2.0
"""Guests meet what Linux may do: each classic bug is found, and its correct twin passes."""

import json
import re
import unittest

from systems import CALM, HERE, INVALID, UNKNOWN, SystemTest

FILES = 'prepare = "cd /data; touch log; head -c 12288 /dev/zero | tee promise >pages"\n'
POWER_CUTS = 'time = "3s"\nfaults = "power-cut,struck"\n'
KILL = '[[step]]\nat = "100ms"\nkill = "db1"\nfor = "100ms"\n'
POWER_CUT = '[[step]]\nat = "500ms"\npower-cut = "db1"\nfor = "100ms"\n'


def twin(name, variant):
    return f"exec /usr/bin/python3 -S {HERE}/twins.py {name} {variant}"


class Twins(SystemTest):
    def compare(self, name, head=CALM, more=FILES, seeds=20):
        self.write(twin(name, "wrong"), f'never = "^BUG"\n{more}', head)
        self.assertIn("BUG: ", self.play("--seeds", f"1..{seeds}", code=INVALID))
        self.write(twin(name, "correct"), f'never = "^BUG"\n{more}', head)
        self.play("--seeds", f"1..{seeds}")

    def test_a_sync_does_not_cover_what_is_written_during_it(self):
        self.compare("group_commit", POWER_CUTS)

    def test_a_synced_write_covers_only_its_own_pages(self):
        self.compare("synced_header", POWER_CUTS)

    def test_a_write_may_be_short(self):
        for fault in ("full-disk", "fail-write"):
            self.compare("short_write", f'time = "5s"\nfaults = "{fault}"\n', seeds=10)

    def test_a_send_may_be_short(self):
        self.compare("short_send")

    def test_another_thread_may_run_before_a_call_returns(self):
        self.compare("answer_before_state")

    def test_a_thread_may_be_late(self):
        self.compare("late_worker")

    def test_a_directory_is_not_sorted(self):
        self.compare("unsorted_segments")

    def test_only_a_strict_role_crashes_in_its_first_start(self):
        head = 'time = "100ms"\nfaults = "kill,power-cut"\n'
        self.compare("first_start", head, 'ready = "^ready"', 100)
        self.write(twin("first_start", "wrong"), 'never = "^BUG"\nready = "^ready"\nstrict = false', head)
        self.assertIn("no fault had any effect", self.play("--seeds", "1..100", code=UNKNOWN))

    def test_a_crash_in_a_first_start_is_shrunk_and_replayed(self):
        command = "[ -f /data/begun ] && [ ! -f /data/done ] && exit 1; touch /data/begun; sync; sync; touch /data/done; echo ready; sleep 1000"
        self.write(f"({command}) || sleep 1000", 'ready = "^ready"', 'time = "1s"\nfaults = "kill"\n')
        said = self.play("--seeds", "1..200", "--shrink", code=INVALID)
        self.assertRegex(said, r"guests recover(.|\n)*after a crash in a first start(.|\n)*in a file call of its first start")
        self.assertIn("after a crash in a first start", self.play("--replay", *self.folder.glob("*.json"), code=INVALID))


class Restarts(SystemTest):
    def restart(self, command, plan, more=""):
        self.write(command, more, 'time = "1s"\n')
        (self.folder / "plan.toml").write_text(plan)
        return self.play("--plan", "plan.toml", "--trace")

    def test_process_ids_go_on_until_a_power_cut(self):
        ids = re.findall(r"log +id (\d+)", self.restart("echo id $$; exec sleep 1000", KILL + POWER_CUT))
        self.assertEqual(ids, ["2", "3", "2"])

    def test_recovery_waits_for_a_port_in_time_wait(self):
        said = self.restart(twin("closed_port", "wrong"), KILL, 'ready = "^ready"')
        self.assertIn("cannot bind port 7000", said)
        self.assertRegex(said, r"(?m)^6\d\.\S+ db1 +log +ready")
        self.assertNotIn("cannot bind", self.restart(twin("closed_port", "correct"), KILL, 'ready = "^ready"'))

    def test_a_power_cut_frees_a_port(self):
        self.assertNotIn("cannot bind", self.restart(twin("closed_port", "wrong"), POWER_CUT, 'ready = "^ready"'))


class Folders(SystemTest):
    def checkout(self, path, command):
        folder = self.folder / path / "tests"
        folder.mkdir(parents=True)
        (folder / "../beside.txt").write_text("beside\n")
        (folder / "system.toml").write_text(f'{CALM}[role.db]\ncommand = {json.dumps(command)}\nnever = "^failed"\n')
        return folder / "system.toml"

    def test_a_run_is_the_same_in_each_checkout(self):
        command = "pwd; realpath ../beside.txt; stat -c '%i %Y' ../beside.txt; cd .. && cat beside.txt; sleep 1000"
        one, other = (self.play("--trace", system=self.checkout(path, command)) for path in ("a", "some/longer/path"))
        self.assertRegex(one, r"log +beside\n")
        self.assertEqual(*(re.search("trace hash: .*", said)[0] for said in (one, other)))

    def test_a_file_has_one_identity_by_all_its_paths(self):
        command = f"[ . -ef ../tests ] && [ . -ef {self.folder}/a/tests ] && [ $(realpath ../tests) = $(pwd) ] || echo failed; sleep 1000"
        self.play(system=self.checkout("a", command))

    def test_two_dots_lead_to_no_file_of_the_real_kernel(self):
        up = "../" * (len(self.folder.parts) + 1)
        self.assertRegex(self.play("--trace", system=self.checkout("a", f"cat {up}proc/version; sleep 1000")), r"log .*#1 simulated")


if __name__ == "__main__":
    unittest.main()
