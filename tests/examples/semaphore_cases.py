# SPDX-License-Identifier: Apache-2.0
"""examples/semaphore and its page, as a part of installed_test.py, which builds it against the installed package."""

import os
import re
import subprocess
import tempfile
import threading
import unittest
import urllib.request
from pathlib import Path

from cluster import PATIENCE, Cluster, Process, call, free_ports, wait_until
from commands import run

SOURCES = Path(os.environ["ATOMIX_SOURCE"], "examples/semaphore")
BUILT = os.path.join(os.environ["ATOMIX_WORK"], "built", "semaphore")
PAGE = Path(os.environ["ATOMIX_SOURCE"], "docs/use/resources/your_own_type.md")
SEMAPHORE = os.path.join(BUILT, "semaphore_app")


def program_of(release):
    return ["env", f"RELEASE={release}", SEMAPHORE]


def semaphore(verb, release, *arguments):
    return subprocess.run([*program_of(release), verb, *map(str, arguments)], capture_output=True, text=True, timeout=PATIENCE, check=False)


class Client(Process):
    """One session."""

    def __init__(self, servers):
        super().__init__(SEMAPHORE, "client", servers)

    def ask(self, line):
        print(line, file=self.process.stdin, flush=True)
        return self.line_with("")

    def usage(self, job):
        """How many permits the job has had, and the last token."""
        return tuple(map(int, self.ask(f"usage {job}").split()))


class Load(threading.Thread):
    """Acquires and releases a permit, again and again."""

    def __init__(self, client):
        super().__init__()
        self.client, self.over, self.done, self.errors = client, threading.Event(), 0, []

    def run(self):
        try:
            self.work()
        except (AssertionError, OSError) as error:
            self.errors.append(error)

    def work(self):
        while not self.over.wait(0.01):
            token = self.client.ask("acquire load")
            released = self.client.ask(f"release {token}")
            self.done += token.isdigit()
            if released != "ok":
                self.errors.append((token, released))

    def end(self):
        self.over.set()
        self.join()


class Replicas(Cluster):
    """Three servers, each of the release that it was started with last."""

    def __init__(self):
        self.releases = {}
        super().__init__()

    def command(self, name):
        return [*program_of(self.releases.get(name, 0)), "server", "--id", name, "--cluster", self.members,
                "--data", os.path.join(self.directory, name), "--segment-size", "1MiB"]

    def run_release(self, release, *names):
        """One member after the other."""
        for name in names:
            self.kill(name)
            self.releases[name] = release
            self.start(name)
            wait_until(lambda: self.call("status", "--timeout", "1s").returncode == 0, f"{name} is back")

    def fetch_snapshot_as(self, release, name):
        """The member is away until the others have dropped the log that it needs. Then it leads."""
        self.kill(name)
        for _ in range(3):
            before = self.newest_snapshot()
            wait_until(lambda: self.fill_log() and self.newest_snapshot() > before, "a snapshot")
        fetched = self.log(name).count("received snapshot")
        self.run_release(release, name)
        wait_until(lambda: self.log(name).count("received snapshot") > fetched, f"{name} fetches a snapshot")
        wait_until(lambda: self.call("leader", "transfer", name).returncode == 0, f"{name} leads")

    def fill_log(self):
        return self.call("value", "set", "filler", "--stdin", input="x" * 400_000).returncode == 0

    def newest_snapshot(self):
        return min(m["snapshot"] or 0 for m in self.status() if m["role"] != "unreachable")

    def await_upgrade_status(self, *lines):
        wanted = "".join(line + "\n" for line in lines)
        wait_until(lambda: self.call("upgrade", "status", "--no-header").stdout.replace("\t-", "\t") == wanted, wanted)


class Semaphore(unittest.TestCase):
    def client(self, servers):
        return self.enterContext(Client(servers))

    def check_refuses_to_start(self, replicas, release, feature):
        replicas.kill("n1")
        replicas.releases["n1"] = release
        replicas.start("n1")
        self.assertEqual(replicas.processes["n1"].wait(PATIENCE), 1)
        self.assertIn(f"'{feature}', which this program does not have", replicas.log("n1").splitlines()[-1])

    def upgrade_and_go_back(self, replicas, ann):
        replicas.fetch_snapshot_as(2, "n3")  # of an old member
        self.assertEqual(ann.usage("held"), (1, 0))
        replicas.run_release(2, "n2")
        replicas.await_upgrade_status("version 1 of semaphore\twaiting\tn1", "version 2 of semaphore\twaiting\tn1")
        refusal = "the cluster cannot use 'version 1 of semaphore' yet: n1 must first run a program that has it"
        self.assertIn(refusal, ann.ask("resize 5"))
        self.assertIn(refusal, replicas.call("upgrade", "finish").stderr)
        wait_until(lambda: replicas.call("leader", "transfer", "n1").returncode == 0, "the old member leads")
        self.assertIn("INVALID_ARGUMENT", ann.ask("resize 5"))
        replicas.run_release(2, "n1")
        wait_until(lambda: "use: atomix upgrade finish" in replicas.call("status").stderr, "finishing is due")
        replicas.fetch_snapshot_as(0, "n3")  # of a new member
        self.assertEqual(ann.usage("held"), (1, 0))
        replicas.run_release(0, "n2", "n1")

    def upgrade_and_finish(self, replicas, ann, held):
        bob = self.client(replicas.servers)
        replicas.run_release(2, "n1", "n2", "n3")
        replicas.await_upgrade_status("version 1 of semaphore\tready\t", "version 2 of semaphore\tready\t")
        self.assertEqual(bob.ask(f"release {ann.ask('acquire other')}"), "ok", "the behaviour of version 0")
        self.assertEqual(ann.ask("resize 5"), "ok")
        self.assertIn("Another session holds", bob.ask(f"release {held}"))
        self.check_refuses_to_start(replicas, 0, "version 1 of semaphore")
        replicas.run_release(1, "n1")
        replicas.run_release(2, "n1")
        replicas.await_upgrade_status("version 2 of semaphore\tready\t")
        self.assertEqual(replicas.call("upgrade", "finish", "--no-header").stdout, "version 2 of semaphore\ton\n")
        self.assertIn("Another session holds", bob.ask(f"release {held}"), "holders are migrated")
        tokens = [int(ann.ask("acquire held")) for _ in range(3)]  # five permits, with those of `held` and the load
        self.assertEqual(ann.usage("held"), (4, tokens[-1]))
        self.check_refuses_to_start(replicas, 1, "version 2 of semaphore")
        replicas.run_release(2, "n1")

    def serve_alone(self, folder, name, address, *options):
        server = Process(*program_of(2), "server", "--data", folder, "--id", name, "--cluster", f"{name}={address}", *options)
        self.enterContext(server).line_with(f"leader is {name}")
        return self.client(address)

    def restore(self, folder):
        """A backup of release 0 in a program of release 2, and not the other way round."""
        address = f"127.0.0.1:{free_ports(1)[0]}"
        refused = semaphore("restore", 0, folder / "refused", "m", address, folder / "new.snapshot")
        self.assertIn("The backup uses 'version 1 of semaphore', 'version 2 of semaphore'", refused.stderr)
        self.assertFalse((folder / "refused").exists())
        self.assertIn("'type semaphore'", call("snapshot", "inspect", folder / "old.snapshot").stderr)
        said = call("snapshot", "restore", folder / "old.snapshot", "--id", "m", "--address", address, "--data", folder / "by_command")
        self.assertEqual(said.returncode, 0, said.stderr)
        self.assertIn("'type semaphore'", said.stderr)
        self.assertNotIn("atomix server", said.stderr)
        other = f"127.0.0.1:{free_ports(1)[0]}"
        done = semaphore("restore", 2, folder / "by_program", "m", other, folder / "old.snapshot")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        for directory, at in (("by_command", address), ("by_program", other)):
            client = self.serve_alone(folder / directory, "m", at)
            self.assertEqual(client.usage("held"), (1, 0))
            self.assertEqual(call("upgrade", "finish", "--connect", at).returncode, 0)
            tokens = [int(client.ask("acquire held")) for _ in range(3)]  # the old sessions have ended
            self.assertEqual(client.usage("held"), (4, tokens[-1]))

    def recover(self, replicas, acquired):
        survivor = replicas.leader()
        for name in replicas.names:
            replicas.kill(name)
        folder = Path(replicas.directory, survivor)
        self.assertIn("Call atomix::recover", call("recover", "--data", folder, "--accept-data-loss").stderr)
        self.assertIn("'version 2 of semaphore'", semaphore("recover", 1, folder).stderr)
        self.assertEqual(semaphore("recover", 2, folder).returncode, 0)
        client = self.serve_alone(folder, survivor, f"127.0.0.1:{replicas.ports[survivor]}")
        self.assertEqual(client.usage("load")[0], acquired)

    def test_it_changes_while_it_runs(self):
        replicas = self.enterContext(Replicas())
        folder, ann = Path(replicas.directory), self.client(replicas.servers)
        held = int(ann.ask("acquire held"))
        self.assertEqual(replicas.call("snapshot", "save", folder / "old.snapshot").returncode, 0)
        watcher = self.enterContext(Process(SEMAPHORE, "watch", replicas.servers))
        watcher.line_with("watching")
        load = Load(self.client(replicas.servers))
        load.start()
        try:
            self.upgrade_and_go_back(replicas, ann)
            self.upgrade_and_finish(replicas, ann, held)
        finally:
            load.end()
        self.assertEqual(load.errors, [])
        self.assertGreater(load.done, 10)
        for name in replicas.names:
            wait_until(lambda: replicas.call("leader", "transfer", name).returncode == 0, f"{name} leads")
            self.assertEqual(ann.usage("load")[0], load.done)
            self.assertNotIn("differs", replicas.log(name))
        # The listener has gone through snapshots, restarts and a migration.
        self.assertEqual(ann.ask(f"release {held}"), "ok")
        freed = [watcher.line_with("freed ").split()[1] for _ in range(load.done + 2)]
        self.assertEqual((freed[-1], len(set(freed))), (str(held), len(freed)))
        self.assertEqual(replicas.call("snapshot", "save", folder / "new.snapshot").returncode, 0)
        self.restore(folder)
        self.recover(replicas, load.done)

    def test_recovery_finds_a_type_that_is_only_in_the_snapshot(self):
        replicas = self.enterContext(Replicas())
        self.assertTrue(self.client(replicas.servers).ask("acquire job").isdigit())
        wait_until(lambda: replicas.fill_log() and replicas.newest_snapshot(), "a snapshot")
        for name in replicas.names:
            replicas.kill(name)
        said = call("recover", "--data", Path(replicas.directory, "n1")).stderr
        self.assertIn("The snapshot uses the resource type 'semaphore'", said)

    def test_its_server_has_probes_metrics_the_dashboard_and_the_etcd_api(self):
        def fetch(port, path, body=None):
            with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", body, PATIENCE) as answer:
                return answer.read().decode()

        member, admin, etcd = free_ports(3)
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()), "data")
        client = self.serve_alone(folder, "m", f"127.0.0.1:{member}", "--admin", admin, "--etcd-listen", etcd)
        self.assertTrue(client.ask("acquire job").isdigit())
        fetch(admin, "/readyz")
        self.assertIn("atomix_resources", fetch(admin, "/metrics"))
        self.assertIn("<title>", fetch(admin, "/"))
        fetch(etcd, "/v3/kv/put", b'{"key": "YQ==", "value": "Yg=="}')
        self.assertIn("Yg==", fetch(etcd, "/v3/kv/range", b'{"key": "YQ=="}'))

    def test_its_own_tests(self):
        self.assertIn("[  PASSED  ] 3 tests.", run(os.path.join(BUILT, "semaphore_test"), folder=BUILT))

    def test_the_smallest_example(self):
        self.assertIn("[  PASSED  ] 1 test.", run(os.path.join(BUILT, "../visits/visits_test"), folder=BUILT))
        self.assertIn("--etcd-listen", run(os.path.join(BUILT, "../visits/visits_server"), "--help"))


class Page(unittest.TestCase):
    def test_the_page_shows_what_is_compiled(self):
        def lines_of(text):
            return "".join(f"\n{line.strip()}" for line in text.splitlines()) + "\n"

        compiled = "".join(lines_of(path.read_text(encoding="utf-8")) for path in SOURCES.iterdir() if path.is_file())
        shown = re.findall(r"^```(?:cpp|cmake|proto)\n(.*?)^```$", PAGE.read_text(encoding="utf-8"), re.S | re.M)
        self.assertGreater(len(shown), 8)
        for block in shown:
            self.assertTrue(lines_of(block) in compiled, block)
