# SPDX-License-Identifier: Apache-2.0
"""etcd's Lock and Election services. The cases of `Alike` run against a real etcd too."""

import base64
import concurrent.futures
import json
import signal
import unittest

import grpc

from cluster import PATIENCE, Process, wait_until
from etcd_cluster import EtcdCluster, b64, start_etcd


class Calls(unittest.TestCase):
    gateway = None

    def grant(self, *leases):
        for each in leases:
            self.gateway.post("lease/grant", {"ID": each, "TTL": 600})

    def begin(self, path, request, gateway=None):
        """Returns the connection, once the call has its place in line."""
        connection = (gateway or self.gateway).connect()
        connection.request("POST", "/v3/" + path, json.dumps(request))
        key = f"{base64.b64decode(request['name']).decode()}/{request['lease']:x}"
        wait_until(lambda: key in self.gateway.keys(), f"{key} is in line")
        return connection

    def lock(self, lease, gateway=None):
        return self.begin("lock/lock", {"name": b64("l"), "lease": lease}, gateway)


class Alike(Calls):
    def setUp(self):
        self.gateway = EtcdCluster(self.addCleanup, 1).gateway()

    def test_waiters_get_the_lock_in_order_and_one_that_leaves_is_skipped(self):
        self.grant(10, 11, 12, 13)
        first, leaving, third, last = map(self.lock, (10, 11, 12, 13))
        key = json.load(first.getresponse())["key"]
        self.assertEqual(key, b64("l/a"))
        leaving.close()
        wait_until(lambda: self.gateway.keys() == ["l/a", "l/c", "l/d"], "the key of a call that has ended is removed")
        released = int(self.gateway.post("lock/unlock", {"key": key})[1]["header"]["revision"])
        granted = json.load(third.getresponse())
        self.assertEqual(granted["key"], b64("l/c"))
        self.assertGreaterEqual(int(granted["header"]["revision"]), released)
        self.gateway.post("lease/revoke", {"ID": 12})
        self.assertEqual(json.load(last.getresponse())["key"], b64("l/d"))

    def test_a_holder_may_ask_again_and_an_unknown_lease_is_refused(self):
        self.grant(10)
        for _ in range(2):
            self.assertEqual(self.gateway.post("lock/lock", {"name": b64("l"), "lease": 10})[1]["key"], b64("l/a"))
        self.assertEqual(self.gateway.post("lock/lock", {"name": b64("l"), "lease": 9})[1]["message"], "etcdserver: requested lease not found")
        self.assertIn("key", self.gateway.post("lock/lock", {"name": b64("without a lease")})[1])

    def test_an_election(self):
        name = {"name": b64("e")}
        self.grant(10, 11)
        self.assertEqual(self.gateway.post("election/leader", name)[1]["message"], "election: no leader")
        first, second = (self.begin("election/campaign", {**name, "lease": lease, "value": b64(value)}) for lease, value in ((10, "a"), (11, "b")))
        leader = {"leader": json.load(first.getresponse())["leader"]}
        self.assertEqual(leader, {"leader": {**name, "key": b64("e/a"), "rev": "2", "lease": "10"}})
        observer = self.gateway.connect()
        observer.request("POST", "/v3/election/observe", json.dumps(name))
        values = (base64.b64decode(json.loads(line)["result"]["kv"]["value"]) for line in observer.getresponse())
        self.assertEqual(next(values), b"a")
        for value in ("a2", "a3"):
            self.gateway.post("election/proclaim", {**leader, "value": b64(value)})
        self.assertEqual([next(values), next(values)], [b"a2", b"a3"])
        self.assertEqual(self.gateway.post("election/leader", name)[1]["kv"]["lease"], "10")
        self.gateway.post("election/resign", leader)
        self.assertEqual(json.load(second.getresponse())["leader"]["key"], b64("e/b"))
        self.assertEqual(next(values), b"b")
        self.assertEqual(self.gateway.post("election/proclaim", leader)[1]["message"], "election: not leader")
        self.assertEqual(self.gateway.post("election/resign")[1]["message"], '"leader" field must be provided')


class AlikeInEtcd(Alike):
    def setUp(self):
        self.gateway = start_etcd(self)


class Cluster(Calls):
    def setUp(self):
        self.cluster = EtcdCluster(self.addCleanup)
        self.leader = self.cluster.leader()
        self.others = [name for name in self.cluster.names if name != self.leader]
        self.gateway = self.cluster.gateway(self.others[0])

    def test_one_holder_at_a_time_while_the_leader_is_killed(self):
        def count(lease):
            gateway = self.cluster.gateway(self.others[lease % 2])
            for turn in range(20):
                key = gateway.post("lock/lock", {"name": b64("l"), "lease": lease})[1]["key"]
                (read,) = gateway.post("kv/range", {"key": b64("sum")})[1]["kvs"]
                if (lease, turn) == (1, 5):
                    self.cluster.kill(self.leader)
                gateway.put("sum", str(int(base64.b64decode(read["value"])) + 1))
                gateway.post("lock/unlock", {"key": key})

        leases = range(1, 7)
        self.grant(*leases)
        self.gateway.put("sum", "0")
        with concurrent.futures.ThreadPoolExecutor(len(leases)) as threads:
            list(threads.map(count, leases))
        self.assertEqual(self.cluster.output("store", "get", "etcd", "sum").strip(), "120")

    def test_a_waiter_whose_lease_has_ended_gets_no_lock(self):
        """etcd 3.5 agrees. etcd 3.4 grants the lock."""
        self.grant(10, 11)
        _, waiter = map(self.lock, (10, 11))
        self.gateway.post("lease/revoke", {"ID": 11})
        self.gateway.post("lease/revoke", {"ID": 10})
        self.assertIn("session is expired", json.load(waiter.getresponse())["message"])

    def test_a_waiter_ends_when_another_call_with_its_lease_leaves(self):
        self.grant(10, 11)
        _, waiter, twin = map(self.lock, (10, 11, 11))
        wait_until(lambda: self.gateway.post("kv/range", {"key": b64("l/b")})[1]["kvs"][0]["version"] == "2", "both calls wait")
        twin.close()
        wait_until(lambda: "l/b" not in self.gateway.keys(), "the second call has left")
        self.gateway.post("lease/revoke", {"ID": 10})
        self.assertEqual(json.load(waiter.getresponse())["message"], "mutex: session is expired")

    def test_a_waiter_whose_key_is_removed_ends_also_after_a_fail_over(self):
        self.grant(10, 11)
        _, waiter = map(self.lock, (10, 11))
        self.cluster.kill(self.leader)
        wait_until(lambda: self.gateway.post("lock/unlock", {"key": b64("l/b")})[0] == 200, "the unlock")
        self.assertEqual(json.load(waiter.getresponse())["message"], "mutex: session is expired")
        self.assertEqual(self.gateway.keys(), ["l/a"])

    def test_a_waiter_hears_of_a_shutdown(self):
        self.grant(10, 11)
        _, waiter = map(self.lock, (10, 11))
        self.gateway.put("after the reply to the waiter's write")
        self.cluster.kill(self.others[0], signal.SIGTERM)
        self.assertEqual(json.load(waiter.getresponse())["message"], "etcdserver: server stopped")
        wait_until(lambda: "l/b" not in self.cluster.gateway(self.leader).keys(), "the waiter has left")

    def test_a_waiter_that_gives_up_in_a_long_outage_leaves_the_line(self):
        self.grant(10, 11)
        _, waiter = map(self.lock, (10, 11))
        self.gateway.put("after the reply to the waiter's write")
        gone = (self.leader, self.others[1])
        for name in gone:
            self.cluster.kill(name)
        waiter.close()
        self.assertEqual(self.gateway.post("kv/range", {"key": b64("k")})[0], 503)  # the port's sessions end meanwhile
        for name in gone:
            self.cluster.start(name)
        wait_until(lambda: [each for each in self.gateway.keys() if each.startswith("l/")] == ["l/a"], "the waiter has left")

    def test_the_service_waits_for_a_lock_of_etcdctl(self):
        holder = self.enterContext(Process(*self.cluster.etcdctl_command("lock", "l")))
        holder.line_with("l/")
        self.grant(10)
        channel = self.enterContext(grpc.insecure_channel(f"127.0.0.1:{self.gateway.port}", [("grpc.enable_http_proxy", 0)]))
        self.assertEqual(next(channel.unary_stream("/grpc.health.v1.Health/Watch")(b"", PATIENCE)), b"\x08\x01")
        lock, request = channel.unary_unary("/v3lockpb.Lock/Lock"), b"\x0a\x01l\x10\x0a"
        self.assertEqual(lock.future(request, 0.5).code(), grpc.StatusCode.DEADLINE_EXCEEDED)
        waiting = lock.future(request, PATIENCE)
        holder.signal(signal.SIGINT)
        self.assertTrue(waiting.result().endswith(b"l/a"))
        self.assertEqual(self.gateway.keys(), ["l/a"])


class Rules(Calls):
    def test_a_waiter_that_loses_its_rule_leaves_the_line(self):
        cluster = EtcdCluster(self.addCleanup, 1, "require")
        cluster.output("access", "allow", "root", "own", "--all")
        cluster.output("access", "allow", "bob", "write", "etcd:l/")
        self.gateway, bob = cluster.gateway(), cluster.gateway(by="bob")
        self.grant(10)
        bob.post("lease/grant", {"ID": 11, "TTL": 600})
        self.lock(10)
        waiter = self.lock(11, bob)
        cluster.output("access", "revoke", "bob", "etcd:l/")
        self.assertEqual(waiter.getresponse().status, 403)
        wait_until(lambda: self.gateway.keys() == ["l/a"], "the waiter has left")


if __name__ == "__main__":
    unittest.main()
