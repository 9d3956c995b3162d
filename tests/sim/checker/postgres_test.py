# SPDX-License-Identifier: Apache-2.0
"""`atomix check` finds in PostgreSQL's transactions what each of its levels allows, and nothing else.

One thread sends the statements of all clients, in a seeded order, so each run has the same history. With statements that run at
the same time, PostgreSQL 15.18 commits a real G2-item cycle at SERIALIZABLE in about one of a hundred such runs.
"""

import glob
import itertools
import json
import os
import random
import shutil
import subprocess
import tempfile
import unittest
from contextlib import closing

import psycopg2
import psycopg2.errors

PROGRAM = os.environ["ATOMIX_PROGRAM"]
POSTGRES = max(glob.glob("/usr/lib/postgresql/*/bin"))
AS_USER = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] if os.getuid() == 0 else []
SEED, CLIENTS, TRANSACTIONS = 1, 8, 2000
KEYS_IN_USE, TRANSACTIONS_PER_KEY = 8, 10
APPEND = "INSERT INTO lists VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET elements = lists.elements || excluded.elements"
WRITE = "INSERT INTO registers VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET content = excluded.content"


class Postgres(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        if AS_USER:
            shutil.chown(cls.folder, "postgres")
        cls.control("initdb", "-o", "--no-sync --auth=trust --username=postgres --no-locale")
        # No other client moves while one waits for a lock. Autovacuum would change the plans, and with them the conflicts.
        cls.control("start", "-l", "log", "-o", f"-c listen_addresses= -k {cls.folder} -c fsync=off -c lock_timeout=1ms -c autovacuum=off")
        cls.addClassCleanup(cls.control, "stop", "-m", "immediate")

    @classmethod
    def control(cls, *arguments):
        subprocess.run([*AS_USER, f"{POSTGRES}/pg_ctl", "-s", "-D", "data", *arguments], cwd=cls.folder, check=True, timeout=60)

    def connect(self, level):
        connection = psycopg2.connect(host=self.folder, user="postgres")
        connection.set_session(isolation_level=level)
        return closing(connection)

    def transact(self, connection, process, steps):
        """Yields after each step."""
        self.events.append({"process": process, "type": "invoke", "value": steps})
        results = []
        try:
            with connection, connection.cursor() as sql:
                for f, key, element in steps:
                    if f == "r":
                        sql.execute(self.read, (key,))
                    else:
                        sql.execute(*((APPEND, (key, [element])) if f == "append" else (WRITE, (key, element))))
                    results.append([f, key, (sql.fetchone() or [None])[0] if f == "r" else element])
                    yield True
        except (psycopg2.extensions.TransactionRollbackError, psycopg2.errors.LockNotAvailable):
            self.events.append({"process": process, "type": "fail", "value": steps})
        else:
            self.events.append({"process": process, "type": "ok", "value": results})

    def draw_steps(self, chance, key, fresh):
        """Half of the writes of registers are blind."""
        if chance.random() >= 0.5:
            return [["r", key, None]]
        if self.model == "list-append":
            return [["append", key, fresh]]
        return [["w", key, fresh]] if chance.random() < 0.5 else [["r", key, None], ["w", key, fresh]]

    def client(self, level, process, numbers):
        chance = random.Random(process)
        with self.connect(level) as connection:
            while (number := next(numbers)) < TRANSACTIONS:
                keys = chance.choices(range(KEYS_IN_USE), k=chance.randint(2, 4))
                keys = [key + number // TRANSACTIONS_PER_KEY for key in keys]
                steps = [step for i, key in enumerate(keys) for step in self.draw_steps(chance, key, 10 * number + i)]
                yield from self.transact(connection, process, steps)
                yield True

    def record(self, level, model="list-append"):
        self.events, self.model = [], model
        self.read = "SELECT elements FROM lists WHERE key = %s" if model == "list-append" else "SELECT content FROM registers WHERE key = %s"
        with self.connect(level) as connection:
            with connection, connection.cursor() as sql:
                sql.execute("DROP TABLE IF EXISTS lists; CREATE TABLE lists (key int PRIMARY KEY, elements int[])")
                sql.execute("DROP TABLE IF EXISTS registers; CREATE TABLE registers (key int PRIMARY KEY, content int)")
            numbers, chance = itertools.count(), random.Random(SEED)
            clients = [self.client(level, process, numbers) for process in range(CLIENTS)]
            while clients:
                if not next(client := chance.choice(clients), False):
                    clients.remove(client)
            last_reads = [["r", key, None] for key in range(TRANSACTIONS // TRANSACTIONS_PER_KEY + KEYS_IN_USE)]
            list(self.transact(connection, CLIENTS, last_reads))
        self.assertGreater(sum(event["type"] == "ok" for event in self.events), TRANSACTIONS // 10)

    def anomalies(self, isolation):
        done = subprocess.run([PROGRAM, "check", "-", "--model", self.model, "--isolation", isolation, "-o", "json"],
                              input=json.dumps(self.events), capture_output=True, text=True, check=False, timeout=60)
        self.assertIn(done.returncode, (0, 1), done.stdout + done.stderr)
        report = json.loads(done.stdout)
        return {anomaly["name"] for anomaly in report["anomalies"]}

    def test_read_committed(self):
        self.record("READ COMMITTED")
        self.assertEqual(self.anomalies("read-committed"), set())
        self.assertLessEqual({"G-single", "lost-update"}, self.anomalies("serializable"))

    def test_repeatable_read(self):
        self.record("REPEATABLE READ")
        self.assertEqual(self.anomalies("snapshot-isolation"), set())
        self.assertEqual(self.anomalies("serializable"), {"G2-item"})

    def test_registers_with_blind_writes(self):
        self.record("REPEATABLE READ", "rw-register")
        self.assertEqual(self.anomalies("strong-snapshot-isolation"), set())
        self.assertEqual(self.anomalies("serializable"), {"G2-item"})

    def test_serializable(self):
        self.record("SERIALIZABLE")
        self.assertEqual(self.anomalies("serializable"), set())


if __name__ == "__main__":
    unittest.main()
