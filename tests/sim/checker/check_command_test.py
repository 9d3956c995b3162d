# SPDX-License-Identifier: Apache-2.0
"""`atomix check` as a user meets it: formats, verdicts, exit codes."""

import json
import os
import shlex
import signal
import subprocess
import tempfile
import unittest

PROGRAM = os.environ["ATOMIX_PROGRAM"]
VALID, INVALID, UNKNOWN, BAD_ARGUMENTS = 0, 1, 2, 254


def op(process, kind, f, value):
    return f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n"


WRITE = op(0, "invoke", "write", 1) + op(0, "ok", "write", 1)
READ = op(1, "invoke", "read", "nil") + op(1, "ok", "read", 1)
# Valid for Knossos, invalid by the strict rules.
NIL_AFTER_WRITE = WRITE + op(1, "invoke", "read", "nil") + op(1, "ok", "read", "nil")
FAILED_CAS = WRITE + op(1, "invoke", "cas", "[1 2]") + op(1, "fail", "cas", "[1 2]")
STRICT = ("--nil", "observed", "--failed-cas", "observed")
KNOSSOS = ("--nil", "unobserved", "--failed-cas", "unobserved")


def call(process, f, argument, result):
    return op(process, "invoke", f, argument) + op(process, "ok", f, result)


def check(history, model, *flags):
    done = subprocess.run(
        [PROGRAM, "check", "-", *(("--model", model) if model else ()), *flags],
        input=history, capture_output=True, text=True, check=False, timeout=60)
    return done.returncode, done.stdout + done.stderr


class Check(unittest.TestCase):
    def test_a_read_of_what_was_written_is_valid(self):
        code, said = check(WRITE + op(1, "invoke", "read", "nil") + op(1, "ok", "read", 1), "register")
        self.assertEqual(code, VALID, said)

    def test_a_stale_read_is_named_and_drawn(self):
        history = WRITE + op(0, "invoke", "write", 2) + op(0, "ok", "write", 2)
        code, said = check(history + op(7, "invoke", "read", "nil") + op(7, "ok", "read", 1), "register")
        self.assertEqual(code, INVALID, said)
        self.assertIn("by process 7", said)
        self.assertIn("<- impossible", said)

    def test_a_write_that_never_returned_may_count_or_not(self):
        lost = op(0, "invoke", "write", 5) + op(0, "info", "write", 5)
        for seen in (5, 1):
            code, said = check(WRITE + lost + call(1, "read", "nil", seen), "register")
            self.assertEqual(code, VALID, said)

    def test_what_the_register_holds_at_first(self):
        read = op(1, "invoke", "read", "nil") + op(1, "ok", "read", 0)
        code, said = check(read, "cas-register")
        self.assertEqual(code, INVALID)
        self.assertIn("It is valid if 0 was there at first: --init '0'", said)
        self.assertEqual(check(read, "cas-register", "--init", "0")[0], VALID)

    def test_what_many_registers_hold_at_first(self):
        history = op(1, "invoke", "txn", "[[:read :x nil]]") + op(1, "ok", "txn", "[[:read :x 0]]")
        code, said = check(history, "multi-register")
        self.assertEqual(code, INVALID)
        self.assertIn("--init '0'", said)

    def test_console_logs(self):
        lines = ["0\t:invoke\t:cas\t[1 2]", "0\t:fail\t:cas\t[1 2]", "1\t:invoke\t:read\tnil", "1\t:ok\t:read\tnil",
                 "0\t:invoke\t:write\t3", "0\t:ok\t:write\t3", "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t3"]
        log = "".join(f"INFO  jepsen.util - {line}\n" for line in lines)
        self.assertEqual(check("something else\n" + log, "cas-register")[0], VALID)
        self.assertEqual(check(log, "cas-register", "--init", "1")[0], INVALID)

    def test_json(self):
        code, said = check(op(1, "invoke", "read", "nil") + op(1, "ok", "read", 3), "register", "-o", "json")
        self.assertEqual((code, json.loads(said)["verdict"]), (INVALID, "invalid"))

    def test_what_is_suggested_can_be_pasted(self):
        read = op(1, "invoke", "read", "nil") + op(1, "ok", "read", '"it\'s $HOME"')
        _, said = check(read, "register")
        pasted = shlex.split(said[said.index("--init"):].splitlines()[0])
        self.assertEqual(check(read, "register", *pasted)[0], VALID, pasted)

    def test_jepsens_edn_is_read_by_the_rules_of_knossos(self):
        for history, flags in ((NIL_AFTER_WRITE, ("--nil", "unobserved")), (FAILED_CAS, ())):
            code, said = check(history, "cas-register", *flags)
            self.assertEqual(code, VALID, said)
            self.assertIn("It is invalid with " + " ".join(STRICT), said)
            self.assertIn("by process 1", said)
            report = json.loads(check(history, "cas-register", *flags, "-o", "json")[1])
            self.assertEqual((report["verdict"], report["invalid_with"]), ("valid", " ".join(STRICT)))
            self.assertIn("by process 1", report["invalid_because"])

    def test_a_verdict_that_depends_on_the_meaning_of_nil_is_unknown(self):
        code, said = check(NIL_AFTER_WRITE, "register")
        self.assertEqual(code, UNKNOWN, said)
        self.assertRegex(said, "valid with --nil unobserved.*invalid with --nil observed.*by process 1")
        nil_first = call(1, "read", "nil", "nil") + WRITE
        self.assertEqual(check(nil_first + READ, "register")[0], VALID)
        self.assertEqual(check(nil_first + call(1, "read", "nil", 2), "register")[0], INVALID)

    def test_our_files_are_read_strictly(self):
        for history in (NIL_AFTER_WRITE, FAILED_CAS):
            ours = history.replace("}", ", :model :cas-register}")
            for model in ("cas-register", None):
                code, said = check(ours, model)
                self.assertEqual(code, INVALID, said)
                self.assertIn(f"It is valid with {' '.join(KNOSSOS)}, as Knossos judges.", said)
                self.assertEqual(json.loads(check(ours, model, "-o", "json")[1])["valid_with"], " ".join(KNOSSOS))
                self.assertEqual(check(ours, model, *KNOSSOS)[0], VALID)

    def test_each_flag_sets_one_rule(self):
        self.assertEqual(check(NIL_AFTER_WRITE, "cas-register", "--nil", "observed")[0], INVALID)
        self.assertEqual(check(FAILED_CAS, "cas-register", "--nil", "observed")[0], VALID)
        self.assertEqual(check(NIL_AFTER_WRITE, "cas-register", "--failed-cas", "observed", "--nil", "unobserved")[0], VALID)
        self.assertEqual(check(FAILED_CAS, "cas-register", "--failed-cas", "observed")[0], INVALID)

    def test_no_remark_if_both_readings_agree(self):
        mismatch = WRITE + op(1, "invoke", "cas", "[3 2]") + op(1, "fail", "cas", "[3 2]")
        code, said = check(mismatch, "cas-register")
        self.assertEqual((code, len(said.splitlines())), (VALID, 1), said)
        code, said = check(mismatch + op(1, "invoke", "read", "nil") + op(1, "ok", "read", 2), "cas-register", *STRICT)
        self.assertEqual((code, "Knossos" in said), (INVALID, False), said)

    def test_the_other_reading_of_a_long_history(self):
        pairs = "".join(op(0, "invoke", "cas", f"[{i} {i + 1}]") + op(0, "ok", "cas", f"[{i} {i + 1}]")
                        for i in range(1, 120_000))
        failed = op(1, "invoke", "cas", "[120000 0]") + op(1, "fail", "cas", "[120000 0]")
        code, said = check(WRITE + pairs + failed, "cas-register")
        self.assertEqual((code, "It is invalid with" in said), (VALID, True), said)

    def test_deep_nesting_is_refused_with_its_place(self):
        code, said = check("#_" * 24000 + "x", "register")
        self.assertEqual((code, "line 1, column 403: " in said), (BAD_ARGUMENTS, True), said)

    @unittest.skipIf(os.environ.get("ATOMIX_SANITIZER"), "sanitizers need memory of their own")
    def test_a_long_list_takes_a_small_multiple_of_its_memory(self):
        size = 10_000_000
        with tempfile.NamedTemporaryFile("w", suffix=".edn") as file:
            file.write(WRITE + READ + "{:process 0, :type :invoke, :f :write, :value [" + "1 " * (size // 2) + "]}")
            file.flush()
            child = subprocess.Popen([PROGRAM, "check", file.name, "--model", "register"], stdout=subprocess.DEVNULL)
            _, status, used = os.wait4(child.pid, 0)
            child.returncode = os.waitstatus_to_exitcode(status)
        self.assertEqual(child.returncode, VALID)
        self.assertLess(used.ru_maxrss * 1024, 12 * size)

    def test_nothing_is_not_valid(self):
        code, said = check("", "register")
        self.assertEqual(code, UNKNOWN, said)
        self.assertIn("nothing to judge", said)
        for ending in ("info", "fail"):
            code, said = check(op(0, "invoke", "write", 1) + op(0, ending, "write", 1), "register")
            self.assertEqual((code, "No operation succeeded" in said), (UNKNOWN, True), said)

    def test_no_result_is_ignored(self):
        # Before each call, these calls have succeeded. No result that follows can be right.
        cases = [("set", call(0, "add", 1, 1), "contains", 1, [0, '"false"', "[]", "false"]),
                 ("set", call(0, "add", 1, 1), "read", "nil", [1, '"[1]"', "{1 2}", "#{}"]),
                 ("counter", call(0, "add", 1, 1), "add-and-get", 1, ['"99"', "[99]", 99.5, 99]),
                 ("counter", call(0, "add", 1, 1), "read", "nil", ['"99"', "[99]", "true"]),
                 ("queue", call(0, "enqueue", 1, 1), "drain", "nil", ["#{7}", 7, '"7"', "nil"]),
                 ("unordered-queue", call(0, "enqueue", 1, 1), "drain", "nil", ["#{1 7}", 7, "{7 7}"]),
                 ("cas-register", WRITE, "cas", "[1 2]", ['"false"', 0, "[7 8]", "false"]),
                 ("register", "", "write", 1, [7, "false"]),
                 ("map", "", "put", '"a" :key 1', ['"b" :key 1']),
                 ("multi-register", "", "txn", "[[:read :x nil]]", ["7", "[[:read :y 7]]", "{:x 7}"])]
        for model, before, f, argument, results in cases:
            for result in results:
                with self.subTest(model=model, f=f, result=result):
                    code, said = check(before + call(1, f, argument, result), model)
                    self.assertIn(code, (INVALID, BAD_ARGUMENTS), said)

    def test_a_long_fork_in_the_format_of_jepsen(self):
        writes = op(0, "invoke", "write", "[[:w 0 1]]") + op(1, "invoke", "write", "[[:w 1 1]]")
        reads = "".join(call(2, "read", "[[:r 0 nil] [:r 1 nil]]", seen) for seen in ("[[:r 0 1] [:r 1 nil]]", "[[:r 0 nil] [:r 1 1]]"))
        history = writes + reads + op(0, "ok", "write", "[[:w 0 1]]") + op(1, "ok", "write", "[[:w 1 1]]")
        self.assertEqual(check(history, "multi-register")[0], INVALID)
        code, said = check(history, "rw-register", "--isolation", "snapshot-isolation", "-o", "json")
        self.assertEqual((code, json.loads(said)["anomalies"][0]["name"]), (INVALID, "G-nonadjacent"))
        code, said = check(history, "rw-register", "--isolation", "READ COMMITTED")
        self.assertEqual((code, "valid (4 transactions" in said), (VALID, True), said)

    def test_times_and_indexes_that_contradict_the_lines(self):
        def numbered(history, field, *numbers):
            return "".join(f"{line[:-1]}, :{field} {n}}}\n" for line, n in zip(history.splitlines(), numbers, strict=True))

        fresh, early = WRITE + call(1, "read", "nil", 1), call(1, "read", "nil", 1) + WRITE
        for field, unit in (("time", 1), ("time", 0.5), ("time", 10**9), ("index", 1)):
            self.assertEqual(check(numbered(fresh, field, *(n * unit for n in (1, 2, 3, 4))), "register")[0], VALID)
            for history, by_lines in ((fresh, VALID), (early, INVALID)):
                swapped = numbered(history, field, *(n * unit for n in (3, 4, 1, 2)))
                code, said = check(swapped, "register", "-o", "json")
                self.assertEqual(code, UNKNOWN, said)
                self.assertRegex(json.loads(said)["reason"], f"line 3: the :{field} is lower than .* in line 2.*--ignore times")
                self.assertEqual(check(swapped, "register", "--ignore", "times")[0], by_lines)

        # A client has taken its time a little before it wrote its line. Both orders give one verdict.
        late = [n * 10**9 for n in (1, 3, 2, 4)]
        code, said = check(numbered(fresh, "time", *late), "register")
        self.assertEqual((code, "warning" in said), (VALID, True), said)
        lists = call(0, "txn", "[[:append :x 1]]", "[[:append :x 1]]") + call(1, "txn", "[[:r :x nil]]", "[[:r :x [1]]]")
        for times, expected in ((late, VALID), ([n * 10**9 for n in (3, 4, 1, 2)], UNKNOWN)):
            with tempfile.NamedTemporaryFile("w") as file:
                file.write(numbered(lists, "time", *times))
                file.flush()
                done = subprocess.run([PROGRAM, "check", file.name, "--model", "list-append"], capture_output=True, check=False)
            self.assertEqual(done.returncode, expected, done.stdout)
            self.assertEqual(check(numbered(lists, "time", *times), "list-append", "--isolation", "serializable")[0], VALID)

    def test_a_mistyped_line_does_not_pass(self):
        start = "0 :invoke :write 1\n0 :ok :write 1\n2 :invoke :read nil\n2 :ok :read 1\n"
        returns = ("1 :ok:read 2", "1:ok :read 2", "1 :ok,:read 2", "1 :OK :READ 2", "1 :okread 2", ":ok :read 2", "l :ok :read 2")
        for lines in (*(f"1 :invoke :read nil\n{line}" for line in returns), "1 invoke read nil\n1 ok read 2", "1 :invoke:read nil\n1 :ok:read 2"):
            with self.subTest(lines):
                code, said = check(start + lines, "register")
                self.assertEqual((code in (UNKNOWN, BAD_ARGUMENTS), "line " in said), (True, True), said)
        self.assertEqual(check(start + "1 :ok:read 2", "register", "--ignore", "times,stray-lines")[0], VALID)
        results = "INFO [12:00:01] jepsen.core - {:ok-count 1,\n :op {:process 0, :type :ok, :f :write},\n :ok \"#{1}\",\n :valid? true}\n"
        self.assertEqual(check(start + results, "register")[0], VALID)

    def test_operations_without_a_model_make_the_verdict_unknown(self):
        history = (WRITE + READ).replace("}", ", :model :register}") + call(1, "read", "nil", 2).replace("}", ", :modle :register}")
        code, said = check(history, None)
        self.assertEqual(code, UNKNOWN, said)
        self.assertRegex(said, "1 of 3 operations name no model.*line 5.*--ignore no-model")
        self.assertEqual(check(history, None, "--ignore", "no-model")[0], VALID)

    def test_a_false_cas_is_not_judged_as_sequential(self):
        history = WRITE + call(0, "read", "nil", 1) + call(0, "cas", "[1 2]", "false")
        code, said = check(history, "sequential")
        self.assertEqual((code, "--ignore false-cas" in said), (UNKNOWN, True), said)
        self.assertEqual(check(history, "sequential", "--ignore", "false-cas")[0], VALID)

    def test_no_setting_is_ignored(self):
        registers, ids = WRITE.replace("}", ", :model :register}"), call(0, "generate", "nil", 1).replace("}", ", :model :unique-ids}")
        for history, *flags in ((registers, "--isolation", "serializable"), (registers, "--independent"), (ids, "--order"),
                                (ids, "--nil", "unobserved"), (registers, "--ignore", "all")):
            code, said = check(history, None, *flags)
            self.assertEqual((code, flags[0] in said), (BAD_ARGUMENTS, True), said)
        for seen, expected in ((0, VALID), ("nil", INVALID)):
            self.assertEqual(check(call(0, "read", "nil", seen).replace("}", ", :init 0}"), "register", *STRICT)[0], expected)

    def test_the_json_has_the_order_and_the_suggestions(self):
        overlapping = op(1, "invoke", "read", "nil") + WRITE + op(1, "ok", "read", 1)
        [order] = json.loads(check(overlapping, "register", "--order", "-o", "json")[1])["order"]
        self.assertEqual([(each["process"], each["f"], each["line"]) for each in order["operations"]], [("0", "write", 2), ("1", "read", 1)])
        self.assertEqual([each["text"] for each in order["operations"]], [line.strip() for line in check(overlapping, "register", "--order")[1].splitlines()[1:]])
        report = json.loads(check(call(1, "read", "nil", 0), "register", "-o", "json")[1])
        self.assertEqual((report["valid_with_init"], "<- impossible" in report["drawing"]), ("0", True))

    def test_a_long_check_shows_progress_and_ends_at_one_sigterm(self):
        with subprocess.Popen([PROGRAM, "check", "-", "--model", "register"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as running:
            self.assertRegex(running.stderr.readline(), r"standard input: still reading after 1\d s")
            running.terminate()
            self.assertEqual(running.stderr.read(), "", "the pipe closes when all processes of the check have ended")
            self.assertEqual(running.wait(), UNKNOWN)

    def test_a_signal_keeps_the_verdicts_so_far_and_names_the_rest(self):
        with tempfile.TemporaryDirectory() as folder:
            first, pipe = os.path.join(folder, "first"), os.path.join(folder, "pipe")
            os.mkfifo(pipe)
            for ending, seen, verdict, code in ((signal.SIGTERM, 1, "valid", UNKNOWN), (signal.SIGTERM, 2, "invalid", INVALID),
                                                (signal.SIGINT, 2, "invalid", INVALID)):
                with open(first, "w") as file:
                    file.write(WRITE + call(1, "read", "nil", seen))
                command = [PROGRAM, "check", first, pipe, first, "--model", "register", "-o", "json"]
                # The pipe opens when its check begins.
                with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as running, open(pipe, "w"):
                    running.send_signal(ending)
                    reports = [json.loads(line) for line in running.stdout]
                self.assertEqual((running.returncode, [each["verdict"] for each in reports]), (code, [verdict, "unknown", "unknown"]))
                self.assertIn("interrupted", reports[1]["reason"])

    def test_a_console_log_loses_no_event(self):
        log = "INFO a b - {0}\t:invoke\t:write\t1\nINFO a b - {0}\t{1}\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\tnil\n"
        for process in ("0", ":p1", "worker-3", '"c1"'):
            self.assertEqual(check(log.format(process, ":ok\t:write") + "WARN expected :ok :read\n", "register")[0], INVALID, process)
        for mistake in (":okay\t:write", ":OK\t:write", "ok\t:write", ":ok\twrite"):
            code, said = check(log.format(0, mistake), "register")
            self.assertEqual((code, "line 2: process 0 has" in said), (BAD_ARGUMENTS, True), said)

    def test_noise_in_a_console_log_changes_no_verdict(self):
        lines = [f"0 :{kind} :write {n}" for n in (1, 2) for kind in ("invoke", "ok")] + ["1 :invoke :read nil", "1 :ok :read 1"]
        code, said = check("\n".join(["INFO app.client :invoke :write 1", *lines]), "register")
        self.assertEqual((code, "line 1: this line was skipped" in said), (INVALID, True), said)
        coloured = "".join(f"\x1b[1;32m{line}\x1b[0m\n" for line in lines[2:4] + ["1 :invoke :read nil", "1 :ok :read 2"])
        self.assertEqual(check(coloured, "register")[0], VALID)
        code, said = check("c0 :invoke :write 1\nc0 :ok :write 1\nc0 :invok :read nil\nc0 :ok :read 2\n", "register")
        self.assertEqual((code, "line 4: process c0 returns" in said), (BAD_ARGUMENTS, True), said)

    def test_a_comment_above_json_is_named(self):
        for comment in ("// of a test", "# of a test", "/* of a test */"):
            code, said = check(comment + '\n{"process": 0, "type": "invoke", "f": "read", "value": null}\n', "register")
            self.assertEqual((code, "line 1" in said and "JSON has no comments" in said), (BAD_ARGUMENTS, True), said)

    def test_a_command_of_a_machine_is_judged_by_nil_and_by_its_argument(self):
        offered, written = call(0, "offer", '"a"', '"a"'), call(0, "set", '"a"', ":ok")
        for model, start, f, argument, wrong in (("machine:queue", offered, "poll", "nil", "nil"), ("machine:value", written, "get-and-set", '"b"', '"b"')):
            for right in ('"a"', '{:value "a"}'):
                self.assertEqual(check(start + call(0, f, argument, right), model, *STRICT)[0], VALID, right)
            code, said = check(start + call(0, f, argument, wrong), model, *STRICT)
            self.assertEqual(code, INVALID, said)
            self.assertRegex(said, f"(returned|with its result) {wrong}")
            code, said = check(start + call(0, f, argument, wrong), model)
            self.assertEqual((code, "It is invalid with --nil observed" in said), (UNKNOWN, True), said)

    def test_a_level_is_only_for_transactions(self):
        self.assertEqual(check(WRITE, "register", "--isolation", "serializable")[0], BAD_ARGUMENTS)
        code, said = check(WRITE, "list-append", "--isolation", "cursor-stability")
        self.assertEqual((code, "read-committed, snapshot-isolation" in said), (BAD_ARGUMENTS, True), said)

    @unittest.skipIf(os.environ.get("ATOMIX_SANITIZER"), "sanitizers need memory of their own")
    def test_a_check_that_exceeds_the_memory_is_unknown(self):
        history = WRITE * 200_000 + READ
        code, said = check(history, "register", "--memory-limit", "20MiB")
        self.assertEqual((code, "--memory-limit" in said), (UNKNOWN, True), said)
        self.assertEqual(check(history, "register", "--memory-limit", "500MiB")[0], VALID)

    def test_bad_input_is_told_with_its_place(self):
        for history, model in (("{:process", "register"), (WRITE, "queue")):
            code, said = check(history, model)
            self.assertEqual(code, BAD_ARGUMENTS, said)
            self.assertIn("standard input", said) if model == "register" else self.assertIn("write", said)
        self.assertEqual(check(WRITE, "nonsense")[0], BAD_ARGUMENTS)
        code, said = check(WRITE, "machine:lock")
        self.assertEqual((code, "'write' is no operation of a machine:lock" in said), (BAD_ARGUMENTS, True), said)
        done = subprocess.run([PROGRAM, "check", "/", "--model", "set"], capture_output=True, check=False)
        self.assertEqual((done.returncode, b"is a folder" in done.stderr), (BAD_ARGUMENTS, True))
        done = subprocess.run([PROGRAM, "check", "no such file", "--model", "set"], capture_output=True, check=False)
        self.assertEqual(done.returncode, BAD_ARGUMENTS)


if __name__ == "__main__":
    unittest.main()
