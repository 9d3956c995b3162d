# SPDX-License-Identifier: Apache-2.0
"""Guests see the rules of Linux, and nothing of the real world."""

import os
import re
import signal
import socket
import subprocess
import sys
import unittest
from pathlib import Path

from systems import CALM, HERE, INVALID, PROGRAM, SIM, SystemTest

sys.path.insert(0, str(HERE.parents[1] / "tools"))
os.environ.setdefault("ATOMIX_PROGRAM", SIM)
from cluster import wait_until  # noqa: E402

GO = """package main
import ("fmt"; "math/rand"; crypto "crypto/rand"; "os"; "os/exec"; "runtime"; "sync"; "time")
func main() {
	var all sync.WaitGroup
	for i := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
		all.Add(1)
		go func(i int) { time.Sleep(time.Duration(rand.Intn(5)) * time.Millisecond); runtime.GC(); fmt.Println("worker", i); all.Done() }(i)
	}
	all.Wait()
	bytes := make([]byte, 8)
	crypto.Read(bytes)
	os.WriteFile("f", []byte("stored"), 0600)
	text, _ := exec.Command("cat", "f").Output()
	fmt.Println(string(text), time.Now().Year(), bytes)
	defer func() { fmt.Println(recover()) }()
	var nothing *int
	fmt.Println(*nothing)
}
"""


class Kernel(SystemTest):
    maxDiff = None

    def compare_with_linux(self, part):
        (self.folder / part).mkdir()
        real = subprocess.check_output([PROGRAM, part], cwd=self.folder / part, stdin=subprocess.DEVNULL, text=True, timeout=30).splitlines()
        self.assertGreater(len(real), 5)
        for seed in (1, 2, 3):
            self.assertEqual(self.output_of(f"{PROGRAM} {part}", "--seed", seed), real)

    def test_programs_print_the_same_as_on_linux(self):
        for part in ("files", "names", "locks", "mappings", "processes", "signals", "threads", "pipes", "polls", "timers", "tcp", "udp", "unix",
                     "named-pipes", "terminals", "memory-files", "process-files", "closed-ports", "lock-cycles",
                     "memory-rules", "asynchronous-io", "terminal-modes", "system-facts"):
            with self.subTest(part):
                self.compare_with_linux(part)

    def test_ipv6_is_as_on_linux(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this computer has no IPv6 to compare with")
        self.compare_with_linux("ipv6")

    def test_no_answer_depends_on_the_kernel_of_the_host(self):
        self.assertEqual(self.output_of(f"{PROGRAM} recent-features"), [
            "populate = EINVAL", "guard = EINVAL", "huge pages hint = 0", "merge hint = 0", "freed byte = 0",
            "droppable = EINVAL", "huge pages = ENOMEM", "page zero = EPERM", "beyond 47 bits = ENOMEM", "a terabyte = 0", "byte of code = 0",
            "gap above a large mapping = 0", "gap above a moved mapping = 0", "real vDSO = EINVAL", "extended state = EINVAL",
            "bytes of the vector = 336", "bytes of its buffer = 416", "end of the highest mapping = 7ffff7fff000"])

    def test_the_output_is_a_terminal_for_a_new_c_library(self):
        program = "import fcntl; m = fcntl.ioctl(1, 0x802c542a, bytes(44)); fcntl.ioctl(1, 0x402c542b, m); print(int.from_bytes(m[40:], 'little'))"
        self.assertEqual(self.output_of(f'/usr/bin/python3 -S -c "{program}"; chmod 644 /dev/stdout'), ["38400"])

    def test_an_asynchronous_write_is_durable_when_its_event_comes(self):
        (self.folder / "plan.toml").write_text('[[step]]\nat = "50ms"\npower-cut = "db1"\nfor = "10ms"\n')

        def losses(part):
            """How many acknowledged writes, and how many submitted ones, each seed loses."""
            self.write(f"exec {PROGRAM} {part}", 'ready = "^found"\nprepare = "head -c 4096 /dev/zero > /data/count"', 'time = "100ms"\n')
            for seed in range(1, 9):
                before, found = re.search(r"(?s)log +found 0\n(.*?)log +found (\d+)", self.play("--plan", "plan.toml", "--trace", "--seed", seed)).groups()
                yield [int(re.findall(rf"log +{word} (\d+)", before)[-1]) - int(found) for word in ("done", "submitted")]

        direct, buffered, unsynced = (list(losses(part)) for part in ("aio-direct", "aio-buffered", "aio-unsynced"))
        self.assertEqual([max(column) for column in zip(*direct)], [0, 1])
        self.assertEqual([max(column) for column in zip(*buffered)], [0, 0])
        self.assertGreater(max(done for done, _ in unsynced), 0)

    def test_the_event_of_an_asynchronous_write_has_the_error_of_the_disk(self):
        for part, fault in (("aio-direct", "fail-sync"), ("aio-buffered", "fail-sync"), ("aio-direct", "fail-write")):
            with self.subTest(part=part, fault=fault):
                self.write(f"exec {PROGRAM} {part}", 'never = "^event has EIO"\nprepare = "head -c 4096 /dev/zero > /data/count"', f'time = "2s"\nfaults = "{fault}"\n')
                self.assertIn("event has EIO", self.play("--seeds", "1..10", code=INVALID))

    def test_df_shows_each_file_system(self):
        lines = self.output_of("head -c 1M /dev/zero > file; df --output=fstype,used,target /data /tmp /proc /usr; df > /dev/null; cut -d' ' -f2 /proc/1/mounts | xargs")
        self.assertEqual([line.split() for line in lines[1:5]], [["ext4", "1024", "/data"], ["tmpfs", "0", "/tmp"], ["proc", "0", "/proc"], ["ext4", "0", "/"]])
        self.assertEqual(lines[5:], ["/ /data /dev /dev/antithesis /dev/shm /proc /sys /tmp /var/tmp"])

    def test_the_seed_decides_all_chance_and_the_order_of_threads(self):
        first, again, other = (self.output_of(f"{PROGRAM} chance", "--seed", seed) for seed in (1, 1, 2))
        self.assertEqual(first, again)
        self.assertTrue(first[1].startswith("avx 0,"), first)
        self.assertTrue(all(one != two for one, two in zip(first[0].split()[1:], other[0].split()[1:])), (first, other))
        self.assertGreater(len({self.output_of(f"{PROGRAM} chance", "--seed", seed)[2] for seed in range(1, 6)}), 2)

    def test_a_program_in_go(self):
        (self.folder / "main.go").write_text(GO)
        subprocess.run(["go", "build", "-o", "go", "main.go"], cwd=self.folder, check=True, env={**os.environ, "GOCACHE": str(self.folder / "cache")})
        lines = self.output_of(f"{self.folder}/go", "--twice")
        self.assertEqual(sorted(lines[:4]), [f"worker {i}" for i in range(1, 5)])
        self.assertRegex(lines[4] + lines[5], "^stored 2020 .*nil pointer")
        self.assertEqual(lines, self.output_of(f"{self.folder}/go"))

    def test_a_loop_of_clock_reads_ends_with_few_stops(self):
        self.write(f"{PROGRAM} poll-clock; sleep 1000", 'ready = "have passed"')
        said = self.play()
        reads, stops = (int(re.search(name + r" (\d+)", said)[1]) for name in ("clock reads", "stops for the clock"))
        self.assertGreater(reads, 100 * stops)

    def test_a_kill_keeps_dirty_pages_and_a_power_cut_may_lose_them(self):
        self.write(f"{PROGRAM} count-in-mapping", 'ready = "start"\nprepare = "printf 0 > /data/count"', 'time = "2s"\n')
        seen = {}
        for fault in ("kill", "power-cut"):
            (self.folder / "plan.toml").write_text(f'[[step]]\nat = "1s"\n{fault} = "db1"\nfor = "100ms"\n')
            seen[fault] = {re.findall(r"start (.)", self.play("--plan", "plan.toml", "--trace", "--seed", seed))[-1] for seed in range(1, 13)}
        self.assertEqual(seen, {"kill": {"2"}, "power-cut": {"1", "2"}})

    def test_only_a_power_cut_empties_tmp(self):
        self.write("echo x >> /tmp/lives; echo lives $(cat /tmp/lives); sleep 1000", head='time = "3s"\n')
        (self.folder / "plan.toml").write_text('[[step]]\nat = "1s"\nkill = "db1"\nfor = "100ms"\n[[step]]\nat = "2s"\npower-cut = "db1"\nfor = "100ms"\n')
        self.assertEqual(re.findall(r"log +lives (.*)", self.play("--plan", "plan.toml", "--trace")), ["x", "x x", "x"])

    def test_a_guest_reaches_nothing_outside_its_node(self):
        bystander = self.enterContext(subprocess.Popen(["cat"], stdin=subprocess.PIPE))
        (self.folder / "kept").write_text("kept")
        (self.folder / "db_seed_1.json").write_text('{\n  "format": 1\n}')
        attempts = [f"echo x > {self.folder}/kept", f"rm {self.folder}/kept", f"ln -s {self.folder}/kept soft; echo x > soft", f"chmod 0 {self.folder}/kept",
                    f"mv {self.folder}/kept here", f"touch {self.folder}/new", f"kill {bystander.pid}", f"cat {self.folder}/db_seed_1.json"]
        lines = self.output_of("; ".join(f"({each}) 2>/dev/null || echo refused" for each in attempts) + f"; echo x > /tmp/{self.folder.name}.leak")
        self.assertEqual(lines, ["refused"] * len(attempts))
        self.assertEqual((sorted(os.listdir(self.folder)), (self.folder / "kept").read_text()), (["db_seed_1.json", "kept", "system.toml"], "kept"))
        self.assertEqual((bystander.poll(), os.path.exists(f"/tmp/{self.folder.name}.leak")), (None, False))

    def test_no_guest_outlives_a_killed_simulator(self):
        def descendants(parent):
            children = Path(f"/proc/{parent}/task/{parent}/children").read_text().split()
            return [each for child in children for each in (child, *descendants(child))]

        def is_gone(process):
            try:
                return ") Z " in Path(f"/proc/{process}/stat").read_text()
            except OSError:
                return True

        self.write(f"sleep 1000 & setsid sleep 1000 & sleep 1; exec {PROGRAM} count")
        for flags, least in (([], 3), (["--seeds", "1..2"], 4)):
            with subprocess.Popen([SIM, "sim", "--system", "system.toml", *flags], cwd=self.folder, stdout=subprocess.DEVNULL) as simulator:
                guests = []

                def spins():
                    try:
                        guests[:] = descendants(simulator.pid)
                        return any(Path(f"/proc/{each}/cmdline").read_text().endswith("\0count\0") for each in guests)
                    except OSError:
                        return False

                wait_until(spins, "the guest runs")
                simulator.send_signal(signal.SIGKILL)
            self.assertGreaterEqual(len(guests), least)
            wait_until(lambda: all(map(is_gone, guests)), "all guests have ended")

    def test_a_node_knows_its_name_its_date_and_its_first_data(self):
        (self.folder / "first/inner").mkdir(parents=True)
        (self.folder / "first/inner/file").write_text("given\n")
        more = 'count = 2\ndata = "first"\nprepare = "echo $NODE prepared > /data/made"\nenvironment = {WORD = "é"}'
        lines = self.output_of("echo $INDEX $HOSTS_db $WORD $(hostname) $(date +%F) $(nproc); cat inner/file made", more=more, head=CALM + "date = 2031-05-06\n")
        self.assertRegex(lines[0], "1 db1 db2 é db1 2031-05-0[56] 2")
        self.assertEqual(lines[1:], ["given", "db1 prepared"])

    def test_proc_has_what_ps_reads(self):
        lines = self.output_of("ps -o user=,nlwp=,comm= -p $$; ps aux >/dev/null && cut -d' ' -f1 /proc/stat | xargs")
        self.assertEqual(lines[0].split(), ["guest", "1", "sh"])
        self.assertEqual(lines[1:], ["cpu cpu0 cpu1 intr ctxt btime processes procs_running procs_blocked"])

    def test_proc_has_the_first_process(self):
        self.assertEqual(self.output_of("ps -o user=,ppid=,comm= -p 1")[0].split(), ["root", "0", "init"])

    def test_proc_lists_the_sockets_of_udp(self):
        program = "import socket; s = socket.socket(type=2); s.bind(('', 4096)); print(open('/proc/net/udp').readlines()[1].split()[1:4])"
        self.assertEqual(self.output_of(f'/usr/bin/python3 -c "{program}"'), ["['00000000:1000', '00000000:0000', '07']"])

    def test_a_loop_that_only_polls_lets_time_pass(self):
        program = "import select, time\nend = time.time() + 1\nwhile time.time() < end: select.select([], [], [], 0)"
        self.write(f"/usr/bin/python3 -S -c '{program}'; echo over; sleep 1000", 'ready = "^over"')
        self.assertLess(int(re.search(r"stops (\d+)", self.play())[1]), 40_000)

    def test_proc_has_the_environment_of_a_program(self):
        self.assertEqual(self.output_of("env -i A=1 B=2 sort -z /proc/self/environ | xargs -0 echo"), ["A=1 B=2"])


if __name__ == "__main__":
    unittest.main()
