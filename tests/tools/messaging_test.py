# SPDX-License-Identifier: Apache-2.0
"""Topics, tasks, queues, multimaps and buses with real processes, through a change of leader and an outage."""

import itertools
import json
import os
import subprocess
import unittest

from cluster import PATIENCE, Cluster, wait_until


class Messaging(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster())

    def start(self, *command, ready):
        one = self.enterContext(self.cluster.process(*command))
        one.line_with(ready)
        return one

    def expect(self, command, output="", code=0):
        done = self.cluster.call(*command.split(" "))
        self.assertEqual((done.returncode, done.stdout.rstrip("\n")), (code, output), f"{command}: {done.stderr}")

    def change_leader(self):
        leader = self.cluster.leader()
        self.cluster.kill(leader)
        self.cluster.start(leader)

    def test_subscribers_outlive_their_leader(self):
        heard = self.start("topic", "subscribe", "news", "--count", "2", "-o", "json", ready="watching")
        self.expect("topic publish news one --wait", "1")
        self.change_leader()
        self.expect("topic publish news two --wait", "1")
        self.assertEqual([json.loads(heard.line_with('"number"'))["value"] for _ in range(2)], ["one", "two"])

    def test_tasks_outlive_their_workers_and_the_leader(self):
        lost = self.start("tasks", "work", "jobs", "--", "sleep", "100", ready="waiting")
        waits = self.enterContext(self.cluster.process("tasks", "submit", "jobs", "build", "--wait"))
        wait_until(lambda: "0        1" in self.cluster.call("tasks", "status", "jobs").stdout, "the task is submitted")
        self.change_leader()
        wait_until(lambda: "0        1" in self.cluster.call("tasks", "status", "jobs").stdout, "the task is being done")
        lost.signal(9)
        self.start("tasks", "work", "jobs", "--", "sh", "-c", "echo try $ATOMIX_TRY: $(cat)", ready="try 2: build")
        wait_until(lambda: "0        0         0" in self.cluster.call("tasks", "status", "jobs").stdout, "no task is left")
        self.assertEqual(waits.wait(), 0)

    def test_a_worker_that_is_asked_to_end_gives_its_task_back(self):
        worker = self.start("tasks", "work", "jobs", "--grace", "10ms", "--", "sleep", "100", ready="waiting")
        self.cluster.call("tasks", "submit", "jobs", "build")
        wait_until(lambda: "0        1" in self.cluster.call("tasks", "status", "jobs").stdout, "the task is being done")
        worker.signal(15)
        self.assertEqual(worker.wait(), 0)
        self.assertIn("1        0", self.cluster.call("tasks", "status", "jobs").stdout)

    def test_who_waits_for_an_element_outlives_the_leader(self):
        waits = self.enterContext(self.cluster.process("queue", "take", "orders", "--wait", "30s"))
        self.expect("queue size orders", "0")
        self.change_leader()
        self.expect("queue offer orders pears", "ok")
        waits.line_with("pears")
        self.assertEqual(waits.wait(), 0)

    def test_an_element_is_not_lost_to_a_client_that_was_interrupted(self):
        waits = self.enterContext(self.cluster.process("queue", "take", "orders"))
        wait_until(lambda: "queue" in self.cluster.call("resource", "list").stdout, "it waits")
        waits.signal(2)
        self.assertEqual(waits.wait(), 128 + 2)
        self.expect("queue offer orders pears", "ok")
        self.expect("queue poll orders", "pears")

    def test_an_element_that_cannot_be_printed_stays(self):
        self.expect("queue offer orders pears", "ok")
        reader, writer = os.pipe()
        os.close(reader)
        with open("/dev/full", "wb") as full, open(writer, "wb") as without_reader:
            for verb, (output, code) in itertools.product(("poll", "take"), ((full, 3), (without_reader, 141))):
                done = subprocess.run([self.cluster.program, "queue", verb, "orders", "--connect", self.cluster.servers],
                                      stdout=output, stderr=subprocess.PIPE, timeout=PATIENCE, check=False)
                self.assertEqual(done.returncode, code, done.stderr)
                self.expect("queue values orders --no-header", "pears")

    def test_collections_outlive_the_leader(self):
        self.expect("multimap put routes /shop host-1", "true")
        self.expect("set add hosts host-1", "true")
        self.change_leader()
        self.expect("multimap put routes /shop host-1", "false", code=1)
        self.expect("multimap get routes /shop --no-header", "host-1")
        self.expect("set contains hosts host-1", "true")

    def test_messages_go_to_consumers_in_turn_without_the_cluster(self):
        for name in ("a", "b"):
            self.start("bus", "serve", "shop", "name", "--", "echo", name, ready="serving")
        answers: set[str] = set()
        for _ in range(40):  # each command is a client of its own, and begins with any consumer
            if len(answers) < 2:
                answers.add(self.cluster.call("bus", "send", "shop", "name", "x").stdout)
        self.assertEqual(answers, {"a\n", "b\n"})
        self.change_leader()
        self.assertIn(self.cluster.call("bus", "send", "shop", "name", "x").stdout, answers)

    def test_a_consumer_is_no_more_open_to_the_network_than_its_cluster(self):
        refused = self.cluster.call("bus", "serve", "shop", "name", "--listen", "0.0.0.0:0", "--", "cat")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("does not listen at 0.0.0.0:0 without TLS", refused.stderr)

    def test_wrong_use_is_explained(self):
        self.expect("queue offer q 1", "ok")
        wrong = self.cluster.call("topic", "publish", "q", "1")
        self.assertEqual((wrong.returncode, "is a queue, not a topic" in wrong.stderr), (1, True), wrong.stderr)
        name = self.cluster.call("queue", "offer", "x" * 2000, "1")
        self.assertEqual((name.returncode, "at most 1024 bytes" in name.stderr), (2, True), name.stderr)


if __name__ == "__main__":
    unittest.main()
