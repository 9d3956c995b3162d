# SPDX-License-Identifier: Apache-2.0
"""The rules that hold for all verbs. The verbs come from the program's help, so a new one needs a row here."""

import contextlib
import functools
import json
import os
import re
import shlex
import signal
import subprocess
import tempfile
import unittest
import urllib.request
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import PATIENCE, PROGRAM, Cluster, Process, call, environment, free_ports, wait_until

NOBODY = f"127.0.0.1:{free_ports(1)[0]}"
LONG = "x" * 1025
LABEL = r"atomix@\S+:\d+"
RESTORE = f"f --data d --id a --address {NOBODY}"

# verb: (right arguments, exit code without a cluster, wrong arguments ...). None: it is not called without a cluster.
# Options with a number, duration, size or address are also tried with a word: that needs no entry.
ROWS: dict[str, tuple[str, int | None, *tuple[str, ...]]] = {
    "server": (f"--id a --cluster a={NOBODY} --data d", None, "--id a"),
    "cert": ("--cluster a=h", None, "", "--cluster a", "--cluster a=", "--cluster a=0.0.0.0:1", "--cluster a=h:x",
             "--client ca", "--client ../a", "--cluster a=h --client a", "--client a --days 0"),
    "init": ("", 1, "--timeout 0"), "status": ("", 1, "--timeout 0"), "top": ("", 1, "--timeout 0"),
    "access allow": ("a read p", 1, "a all p", "'' read p", f"a read {LONG}"), "access revoke": ("a p", 3, "'' p"),
    "access password set": ("a", None, "''", LONG), "access password remove": ("a", 3, "''"), "access password list": ("", 1),
    "access clear": ("", 1), "access list": ("", 1), "leader transfer": ("", 1, "''"),
    "member list": ("", 1), "member remove": ("a", 1, "''"), "member set": ("a passive", 1, "a idle", "'' passive"),
    "balance show": ("", 1), "balance set": ("3 1", 1, "", "1001", "3 many"),
    "upgrade status": ("", 1), "upgrade finish": ("", 1), "quota show": ("", 1), "quota set": ("1GiB", 1, "0", "1KiB"),
    "session list": ("", 1), "session close": ("7", 1, "0", "x"),
    "value get": ("v", 3, "''", "v --timeout 0", "v --cluster-name caf\udce9"), "value set": ("v x", 1, "v", "v --file large"),
    "value cas": ("v x y", 3), "value get-and-set": ("v x", 1), "value unset": ("v", 1), "value delete": ("v", 1),
    "value watch": ("v", 1),
    "counter get": ("c", 1), "counter set": ("c 1", 1, "c x"), "counter cas": ("c 1 2", 3), "counter add": ("c -1", 1),
    "counter get-and-add": ("c 1", 1), "counter get-and-set": ("c 1", 1), "counter increment": ("c", 1),
    "counter decrement": ("c", 1), "counter delete": ("c", 1), "counter watch": ("c", 1),
    "map get": ("m k", 3), "map contains": ("m k", 3), "map size": ("m", 1), "map keys": ("m", 1), "map entries": ("m", 1),
    "map put": ("m k v", 1), "map get-and-put": ("m k v", 1), "map put-if-absent": ("m k v", 3),
    "map replace": ("m k v", 3), "map remove": ("m k", 3), "map clear": ("m", 1), "map delete": ("m", 1),
    "map watch": ("m", 1),
    "lock run": ("l -- true", 3, "l", f"l --label {LONG} -- true"),
    "lock acquire": ("l", 3), "lock state": ("l", 3), "lock check": ("l 1", 3, "l -1"),
    "election run": ("e", 3), "election leader": ("e", 3), "election candidates": ("e", 1), "election watch": ("e", 1),
    "set add": ("s x", 3, f"{LONG} x"), "set remove": ("s x", 3), "set contains": ("s x", 3), "set size": ("s", 1),
    "set values": ("s", 1), "set clear": ("s", 1), "set delete": ("s", 1), "set watch": ("s", 1, LONG),
    "group join": ("g -- true", 1, f"g --member {LONG} -- true"), "group members": ("g", 1, LONG), "group leader": ("g", 3),
    "group remove": ("g a", 3), "group send": ("g t x", 3, "g t x --to a --next", "g t x --to ''"), "group delete": ("g", 1),
    "group watch": ("g", 1),
    "topic publish": ("t --wait x", 1, f"{LONG} x"), "topic subscribers": ("t", 1), "topic subscribe": ("t", 1),
    "topic delete": ("t", 1),
    "tasks submit": ("t x", 1, "t x --at noon", "t x --every 0", "t x --replace"), "tasks work": ("t -- true", 1, "t --concurrency 0 -- true"),
    "tasks status": ("t", 1, LONG), "tasks list": ("t", 1), "tasks failed": ("t", 1), "tasks cancel": ("t 1", 3, "t 1 --key k"),
    "tasks rewind": ("t", 1), "tasks configure": ("t", 1, "t --tries 0"),
    "tasks retry": ("t --all", 1, "t", "t 0", "t ''", "t 7 --all"), "tasks discard": ("t 7", 1, "t", "t 0", "t ''", "t 0 --all"),
    "tasks reconfigure": ("t", 1, "t --tries 0"), "tasks scheduled": ("t", 1), "tasks delete": ("t", 1),
    "queue offer": ("q x", 3, f"{LONG} x"), "queue poll": ("q", 3), "queue remove": ("q x", 3), "queue clear": ("q", 1),
    "queue configure": ("q", 1, "q --limit 0", "q --limit 1000001"), "queue take": ("q", 3), "queue peek": ("q", 3),
    "queue contains": ("q x", 3), "queue size": ("q", 1), "queue values": ("q", 1), "queue watch": ("q", 1),
    "queue delete": ("q", 1),
    "multimap put": ("m k v", 3, f"{LONG} k v"), "multimap remove": ("m k", 3), "multimap remove-value": ("m v", 1),
    "multimap clear": ("m", 1), "multimap configure": ("m", 1, "m --order random"), "multimap get": ("m k", 3),
    "multimap contains": ("m k", 3), "multimap size": ("m", 1), "multimap entries": ("m", 1), "multimap watch": ("m", 1),
    "multimap delete": ("m", 1),
    "bus serve": ("b t -- true", 1, f"b {LONG} -- true"), "bus send": ("b t x", 3, f"b {LONG} x"),
    "bus routes": ("b", 1, LONG), "bus delete": ("b", 1),
    "semaphore set": ("s 0", 1, "s 1000000001"), "semaphore check": ("s 1", 3), "semaphore state": ("s", 1),
    "semaphore run": ("s -- true", 3, "s --take 0 -- true", "s --total 0 -- true", "s --total 2 --take 3 -- true"),
    "semaphore delete": ("s", 1),
    "shared_lock run": ("l -- true", 3), "shared_lock check": ("l 1", 3), "shared_lock state": ("l", 1),
    "shared_lock delete": ("l", 1),
    "barrier set": ("b 1", 1), "barrier count-down": ("b", 1), "barrier wait": ("b", 3),
    "barrier meet": ("b 2", 3, "b 0", "b 40001"), "barrier state": ("b", 1), "barrier delete": ("b", 1),
    "store get": ("s k", 3, "s ''", "s k --revision -1"), "store put": ("s k v", 1, "s '' v", "s k v --lease ''"),
    "store remove": ("s --all", 3, "s ''", "s '' --prefix", "s --prefix", "s k --all"),
    "store list": ("s", 1), "store watch": ("s", 1, "s --from -1"),
    "store txn": ("s {}", 3, "s [", """s '{"then": [{"put": "a", "value": "1"}, {"remove": "a"}]}'""",
                  """s '{"then": [{"remove": "", "prefix": true}]}'""", """s '{"then": [{"remove": "a", "all": true}]}'"""),
    "store history": ("s", 1), "store status": ("s", 1), "store compact": ("s 1", 1, "s", "s 1 --all"),
    "store lease grant": ("s --ttl 1s", 1, "s --ttl 0s", "s --ttl 9000000001s"), "store lease renew": ("s 1", 3),
    "store lease revoke": ("s 1", 3), "store lease show": ("s 1", 3), "store lease list": ("s", 1, LONG),
    "store configure": ("s --quota 1GiB", 1, "s", "s --quota 0"), "store export": ("s", 1), "store delete": ("s", 1),
    "store import": ("s /dev/null", 1, "s missing", "s /dev/null --etcd-ca large", f"s --from-etcd ftp://{NOBODY}",
                     "s /dev/null --catch-up", "s /dev/null --etcd-user root", "s --from-etcd missing.db",
                     f"s --from-etcd https://{NOBODY} --etcd-ca missing"),
    "resource list": ("", 1), "resource delete": ("r", 3), "resource prune": ("", 1),
    "snapshot save": ("f", 1, "''"), "snapshot inspect": ("f", None, "-"), "snapshot take": ("", 1),
    "snapshot restore": (RESTORE, None, RESTORE.replace("--id a", "--id a,b"), RESTORE + " --above 9007199254740992"),
    "recover": ("--data d", None, "--data d --above -1", "--data d --above 9007199254740992"), "log verify": ("d", None, "''"),
    "bench write": ("", None, "--time 0", "--size 4MiB", "--local 1 --tls require", "--tls require"),
    "bench read": ("", None), "bench mixed": ("", None), "bench type": ("map", None, "tree"), "bench store": ("", None),
    "bench work": ("lock", None, "sleep"),
    "bench crowd": ("", None, "--clients 0", "--time 0"),
    "bench snapshot": ("", None), "bench embedded": ("", None, "--time 0"), "bench failover": ("", None, "--local 2"),
    "sim": ("", None, "--faults nonsense"), "check": ("f", None, "f"), "torture": ("", None, "--servers 100"),
    "sim merge": ("d", None, ""),
}
CODES_OF_JEPSEN = {"sim", "sim merge", "check", "torture"}
# A word behind these flags is meant as an argument, though other verbs have an option of that name.
FLAGS_BEFORE_ARGUMENTS = {("store lease show", "--keys"), ("check", "--order"), ("tasks submit", "--replace")}

# Two configurations of each type, of which only the first counts. The limits of a store can be changed.
CONFIGURATIONS = {"queue": ("--limit 5", "--limit 6"), "multimap": ("--order natural", "--order insertion"),
                  "tasks": ("--tries 2", "--tries 3")}
# What makes a verb start its command, if anything is needed.
TRIGGERS = {"tasks work": ("waiting", "tasks submit {} x"), "bus serve": ("serving", "bus send {} t x")}
# type: (calls that use it, calls that go on, the rest of its line in `top`). Each resource is named after its type.
HOLD = "-- cat"
IN_TOP = {
    "value": (["set {} abc"], [], "3 +0"), "counter": (["increment {}"], [], "0"), "map": (["put {} k v"], [], "1"),
    "set": (["add {} x"], [], "1"), "multimap": (["put {} k a", "put {} k b"], [], "1 +2"),
    "queue": (["offer {} abc"], [], "1 +3 +0"), "tasks": (["submit {} x"], [], "1 +0 +0 +0"),
    "store": (["put {} k v"], [], r"2 +1 +0 +\d+"), "topic": ([], ["subscribe {}"], "1"), "bus": ([], ["serve {} t -- cat"], "1"),
    "lock": ([], [f"run {{}} {HOLD}"] * 2, rf"session \d+ +\d+ +1 +{LABEL}"),
    "election": ([], ["run {} --candidate me"], rf"me +\d+ +1 +{LABEL}"),
    "group": ([], [f"join {{}} --member me {HOLD}"], f"me +1 +me +{LABEL}"),
    "semaphore": (["set {} 2"], [f"run {{}} {HOLD}"] * 3, rf"2 +2 +1 +session \d+; session \d+ +{LABEL}; {LABEL}"),
    "shared_lock": ([], [f"run {{}} {HOLD}"] * 2, rf"0 +1 +1 +session \d+ +{LABEL}"),
    "barrier": ([], ["meet {} 7"] * 6, r"1 +0 +7 +6 +(session \d+; ){5}\.\.\. +" + LABEL + "; .*"),
}


@functools.cache
def help_by_verb() -> dict[str, str]:
    found = {}
    level = [""]
    while level:
        with ThreadPoolExecutor(4) as pool:
            texts = list(pool.map(lambda words: call(*words.split(), "--help").stdout, level))
        below = []
        for words, text in zip(level, texts):
            if names := re.findall(r"^  (\S+)", text.partition("\nSubcommands:")[2], re.MULTILINE):
                below += [f"{words} {name}".strip() for name in names]
            if not names or "[SUBCOMMAND]" in text:
                found[words] = text
        level = below
    return found


def options_of(verb: str) -> dict[str, str]:
    """The type of each option's value; empty for a flag."""
    return dict(re.findall(r"^  (?:\S+,)?(--[a-z-]+)(?: ([A-Z][A-Z:]+)\b)?", help_by_verb()[verb], re.MULTILINE))


def with_options(arguments: str, options: str) -> str:
    """Puts `options` before `--`, in place of an option of the same name."""
    own, dashes, command = arguments.partition(" -- ")
    return re.sub(rf"{options.split()[0]} \S+", "", own) + f" {options}{dashes}{command}"


class WithoutCluster(unittest.TestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-"))
        Path(self.directory, "large").write_bytes(bytes((4 << 20) + 1))
        self.input, writer = os.pipe()  # `lock acquire` needs an open one
        self.addCleanup(os.close, self.input)
        self.addCleanup(os.close, writer)

    def run_line(self, verb, arguments):
        if "--timeout" in options_of(verb) and "--timeout" not in arguments:
            arguments = "--timeout 20ms " + arguments
        return subprocess.run([PROGRAM, *shlex.split(f"{verb} {arguments}")], env=environment({"ATOMIX_CONNECT": NOBODY}),
                              cwd=self.directory, stdin=self.input, capture_output=True, text=True, errors="replace",
                              timeout=PATIENCE, check=False)

    def expect(self, cases: Iterable[tuple[str, str, int, str]]):
        """Each case is a verb, its arguments, the exit code, and a part of the message."""
        cases = list(cases)
        self.assertTrue(cases)
        with ThreadPoolExecutor(4) as pool:
            results = list(pool.map(lambda case: self.run_line(*case[:2]), cases))
        wrong = [f"{verb} {arguments[:80]!a}: {done.returncode}, expected {code}: {done.stderr[:200]}"
                 for (verb, arguments, code, words), done in zip(cases, results)
                 if done.returncode != code or words not in done.stderr or not (done.stderr or done.stdout)]
        self.assertFalse(wrong, "\n" + "\n".join(wrong))

    def test_each_verb_has_a_row(self):
        self.assertEqual(set(help_by_verb()), set(ROWS))

    def test_no_cluster_is_never_taken_for_no(self):
        for verb, text in help_by_verb().items():
            if verb.endswith(" run") or (re.search(r"; exit code 1 (if|after)", text) and verb not in ("status", "tasks submit")):
                self.assertEqual(ROWS[verb][1], 3, verb)
        self.expect((verb, row[0], row[1], "") for verb, row in ROWS.items() if row[1] is not None)

    def test_a_flag_beats_the_environment(self):
        other = f"127.0.0.2:{free_ports(1)[0]}"
        verbs = [verb for verb, row in ROWS.items() if row[1] is not None and "--connect" in options_of(verb)]
        with ThreadPoolExecutor(4) as pool:
            results = pool.map(lambda verb: self.run_line(verb, with_options(ROWS[verb][0], f"--connect {other}")), verbs)
        self.assertEqual([verb for verb, done in zip(verbs, results) if NOBODY in done.stdout + done.stderr], [])

    def test_wrong_arguments(self):
        self.expect((verb, wrong, 254 if verb in CODES_OF_JEPSEN else 2, "") for verb, row in ROWS.items() for wrong in row[2:])

    def test_an_oversized_input_is_not_read_to_its_end(self):
        for verb, how in ((("value", "set"), "--stdin"), (("value", "set"), "--file=/dev/stdin"), (("store", "txn"), "--stdin")):
            with self.subTest(verb=verb, how=how), Process(PROGRAM, *verb, "name", how, "--connect", NOBODY) as reader:
                with self.assertRaises(BrokenPipeError):
                    for _ in range(64):
                        os.write(reader.process.stdin.fileno(), bytes(1 << 20))
                reader.line_with("exceeds the limit")
                self.assertEqual(reader.wait(), 2)

    def test_wrong_options(self):
        cases = []
        # The verbs of a type share their options, so each is tried once. Each verb still gets one.
        tried: set[tuple[str, tuple[str, str]]] = set()
        for verb, (right, *_) in ROWS.items():
            code = 254 if verb in CODES_OF_JEPSEN else 2
            options = options_of(verb)
            wrong = [(f"{name} nonsense", "nonsense") for name, kind in options.items()
                     if kind in ("DURATION", "NUMBER", "SIZE", "HOST:PORT", "ID", "REVISION") and name != "--timeout"]
            if "--session-timeout" in options:
                wrong.append(("--session-timeout 1ms", "session timeout"))
            if "--tls-cert" in options:
                wrong.append(("--tls-cert missing --tls-key missing --tls-ca missing", "missing"))
            if (noun := verb.split()[0]) in IN_TOP:
                wrong = [each for each in wrong if (noun, each) not in tried] or wrong[-1:]
                tried |= {(noun, each) for each in wrong}
            cases += [(verb, with_options(right, text), code, words) for text, words in wrong or [("--nonsense", "nonsense")]]
        self.expect(cases)

    def test_a_flag_does_not_turn_a_duration_into_a_value(self):
        valued = {name for verb in ROWS for name, kind in options_of(verb).items() if kind}
        flags = {(verb, name) for verb in ROWS for name, kind in options_of(verb).items() if not kind and name in valued}
        self.assertLessEqual({("topic publish", "--wait"), ("tasks submit", "--wait")}, flags)
        self.expect((verb, arguments, code, "takes no duration") for verb, flag in flags - FLAGS_BEFORE_ARGUMENTS
                    for arguments, code in ((f"r {flag} 10s", 2), (f"r x {flag}=10s", 2), (f"{flag} 1.5m r", 2)))
        self.expect([("topic publish", "t --wait 0", 1, "takes no duration"), ("topic publish", "t 10s --wait", 1, "no session"),
                     ("topic publish", "t --wait -- 10s", 1, "no session")])


class WithCluster(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        (cls.admin,) = free_ports(1)
        cls.cluster = cls.enterClassContext(Cluster(1, ["--admin", str(cls.admin)]))

    def test_a_configure_may_be_repeated_but_fails_with_other_values(self):
        self.assertEqual({verb.split()[0] for verb in help_by_verb() if verb.endswith(" configure")}, {*CONFIGURATIONS, "store"})
        for noun, (one, other) in CONFIGURATIONS.items():
            first, second, again = (self.cluster.call(noun, "configure", f"configured-{noun}", *each.split()) for each in (one, other, one))
            self.assertEqual((first.returncode, first.stderr), (0, ""), noun)
            self.assertEqual((second.returncode, second.stdout), (1, ""), noun)
            self.assertIn("Nothing was changed", second.stderr, noun)
            self.assertEqual((again.returncode, again.stdout), (0, first.stdout), noun)
        first, again = (self.cluster.call("store", "configure", "configured-store", "--quota", "1GiB") for _ in range(2))
        self.assertEqual((first.returncode, first.stderr, again.returncode, again.stdout), (0, "", 0, first.stdout))
        self.assertIn("Nothing was changed", again.stderr)

    def test_an_argument_that_only_the_call_finds_wrong_gives_2(self):
        done = self.cluster.call("map", "put", "m", "k" * 1000, "--stdin", input="x" * (4 << 20))
        self.assertEqual((done.returncode, "exceeds the limit" in done.stderr), (2, True), done.stderr)

    def test_no_consumer_and_its_error_are_answers(self):
        self.assertEqual(self.cluster.call("bus", "send", "answers", "t", "x").returncode, 1)
        self.enterContext(self.cluster.process("bus", "serve", "answers", "t", "--", "false")).line_with("serving")
        done = self.cluster.call("bus", "send", "answers", "t", "x")
        self.assertEqual((done.returncode, "exit code 1" in done.stderr), (1, True), done.stderr)

    def test_commands_get_the_signal_mask_of_the_start_and_no_socket(self):
        self.addCleanup(signal.pthread_sigmask, signal.SIG_SETMASK, signal.pthread_sigmask(signal.SIG_SETMASK, {signal.SIGUSR1}))
        # No shell, which may change the mask. `bus serve` takes standard output for the answer.
        # The thread sanitizer leaves the pipes to its symbolizer open.
        left_out = "pipe:" if "TSAN_OPTIONS" in os.environ else "nothing"
        script = ("import os, signal, sys; print('found', [s.name for s in signal.pthread_sigmask(signal.SIG_BLOCK, [])], "
                  "[f for f in range(3, 256) if os.path.exists(path := f'/proc/self/fd/{f}') "
                  f"and not os.readlink(path).startswith('{left_out}')], file=sys.stderr)")
        verbs = [verb for verb, text in help_by_verb().items() if "COMMAND..." in text]
        self.assertLessEqual({"lock run", *TRIGGERS}, set(verbs))
        for verb in verbs:
            name = "mask-" + verb.split()[0]
            more = ROWS[verb][0].split()[1:-1]
            with self.subTest(verb), self.cluster.process(*verb.split(), name, *more, "python3", "-Sc", script) as started:
                if verb in TRIGGERS:
                    started.line_with(TRIGGERS[verb][0])
                    self.cluster.output(*TRIGGERS[verb][1].format(name).split())
                self.assertEqual(started.line_with("found"), "found ['SIGUSR1'] []")
                if verb in TRIGGERS:
                    started.signal(signal.SIGTERM)
                self.assertEqual(started.wait(), 0)

    def test_everything_after_a_command_belongs_to_it(self):
        own = ["--label", "test", "-h", "--timeout", "soon", "-o", "json", "--", "--wait", "5s", "[a,b]"]
        script = "import sys; print('found', sys.argv[1:], file=sys.stderr)"
        verbs = [verb for verb, text in help_by_verb().items() if "COMMAND..." in text]
        self.assertLessEqual({"lock run", *TRIGGERS}, set(verbs))
        for verb in verbs:
            name = "options-" + verb.split()[0]
            ours = ["--label", "ours", name, *ROWS[verb][0].split()[1:-2], "--timeout=20s", "-o", "table"]
            with self.subTest(verb), self.cluster.process(*verb.split(), *ours, "python3", "-Sc", script, *own) as started:
                if verb in TRIGGERS:
                    started.line_with(TRIGGERS[verb][0])
                    self.cluster.output(*TRIGGERS[verb][1].format(name).split())
                self.assertEqual(started.line_with("found"), f"found {own}")
                if verb in TRIGGERS:
                    started.signal(signal.SIGTERM)
                self.assertEqual(started.wait(), 0)
        self.assertIn("COMMAND...", self.cluster.output("lock", "run", "name", "-h"))

    def test_top_and_the_page_show_every_type(self):
        types = {verb.split()[0] for verb, text in help_by_verb().items() if "Name of the resource" in text} - {"resource"}
        self.assertEqual(types, set(IN_TOP))
        with contextlib.ExitStack() as running:
            for noun, (calls, lasting, _) in IN_TOP.items():
                for each in calls:
                    self.cluster.output(noun, *each.format(f"a-{noun}").split())
                for each in lasting:
                    running.enter_context(self.cluster.process(noun, *each.format(f"a-{noun}").split()))
            for noun, (*_, rest) in IN_TOP.items():
                line = re.compile(rf"^{noun.upper()} .*\n(.+\n)*a-{noun} +{rest}$", re.MULTILINE)
                wait_until(lambda line=line: line.search(self.cluster.call("top").stdout), f"top shows the {noun}")
            shown = json.loads(self.cluster.call("top", "-o", "json").stdout)
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{self.admin}/overview") as page:
                served = json.load(page)
        self.assertEqual(shown["others"], [])
        for view in (shown, served):
            rows = [row for table in view.values() if isinstance(table, list) for row in table]
            self.assertEqual({noun for noun in IN_TOP for row in rows if row.get(noun) == f"a-{noun}"}, types)


if __name__ == "__main__":
    unittest.main()
