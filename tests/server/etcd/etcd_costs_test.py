# SPDX-License-Identifier: Apache-2.0
"""What requests cost etcd's port: linear work up to their limits, and little before a login."""

import itertools
import random
import socket
import unittest

import grpc

from cluster import PATIENCE, call, wait_until
from etcd_cluster import HTTP2_START, EtcdCluster, b64, frame
from growth import cpu_time, expect_linear, numbered, repeated
from raw_client import encode

JSON_BYTES_MAX, GRPC_BYTES_MAX = 3 << 20, 2 << 20


class Costs(unittest.TestCase):
    def setUp(self):
        self.cluster = EtcdCluster(self.addCleanup, 1)
        self.gateway, self.pid = self.cluster.gateway(), self.cluster.processes["n1"].pid
        self.channel = self.enterContext(grpc.insecure_channel(self.cluster.hosts, [("grpc.enable_http_proxy", 0)]))

    def connect(self, sent):
        raw = self.enterContext(socket.create_connection(("127.0.0.1", self.gateway.port), PATIENCE))
        raw.sendall(sent)
        return raw

    def await_text(self, raw, text, count=1):
        self.assertTrue(any(seen.count(text) >= count for seen in itertools.accumulate(iter(lambda: raw.recv(1 << 20), b""))))

    def open_calls(self, count):
        """Calls of one connection, whose requests never come."""
        heads = b"".join(frame(1, 4, 2 * i + 1, b"\x83\x04\x0c/v3/kv/range") for i in range(count))
        self.await_text(self.connect(HTTP2_START + heads + frame(6, 0, 0, b"the ping")), b"the ping")

    def test_json(self):
        for answer, head, part, tail in [
                ("too many operations", '{"success": [', "{},", "{}]}"),
                ("header", '{"unknown": [', "{},", "{}]}"),
                ("header", "{", '"%07d": {},', '"a": 1}'),
                ("header", '{"compare": [{"key": "', r"\u0041" * 4, '"}]}'),
                ("wrong type", '{"success": ' + "[" * 90, "1,", "1" + "]" * 90 + "}"),
                ("nested too deeply", '{"a": ', "[", "}")]:
            def send(size):
                self.assertIn(answer, str(self.gateway.post("kv/txn", (numbered if "%" in part else repeated)(head, part, tail, size))))

            with self.subTest(head + part + tail):
                expect_linear(send, JSON_BYTES_MAX, self.pid)

    def test_brackets_in_a_text_are_no_nesting(self):
        self.assertEqual(self.gateway.post("kv/txn", {"unknown": '\\"' + "[{" * 200})[0], 200)

    def test_grpc(self):
        for depth in (0, 45):
            def send(size):
                request = encode({2: {}}) * (size // 2)
                for _ in range(depth):
                    request = encode({2: {4: request}})
                with self.assertRaisesRegex(grpc.RpcError, "too many operations"):
                    self.channel.unary_unary("/etcdserverpb.KV/Txn")(request, PATIENCE)

            with self.subTest(depth):
                expect_linear(send, GRPC_BYTES_MAX - 1_000, self.pid)

    def test_the_cluster_gets_no_transaction_that_no_store_would_accept(self):
        def log_index():
            return int(self.gateway.post("maintenance/status")[1]["raftIndex"])

        before = log_index()
        request = encode({2: {2: {1: b"k"}}}) * 8_193
        for _ in range(100):
            with self.assertRaisesRegex(grpc.RpcError, "too many operations"):
                self.channel.unary_unary("/etcdserverpb.KV/Txn")(request, PATIENCE)
        self.assertLess(log_index() - before, 100)

    def test_http(self):
        probe = b"GET /livez HTTP/1.1\r\n"
        chunked = b"POST /v3/kv/txn HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n"
        for limit, *parts in [(79 << 10, probe, b"a: b\r\n", b"\r\n"), (JSON_BYTES_MAX, chunked, b"1\r\n \r\n", b"1\r\n}\r\n0\r\n\r\n")]:
            expect_linear(lambda size: self.await_text(self.connect(repeated(*parts, size)), b"200 OK"), limit, self.pid)
        expect_linear(lambda count: self.await_text(self.connect((probe + b"\r\n") * count), b"200 OK", count), 2_800, self.pid)
        expect_linear(self.open_calls, 10_000, self.pid)

    def test_requests_of_one_watch(self):
        def send(count):
            requests = [{"create_request": {"key": b64(str(i % 100))}} for i in range(count)] + [{"progress_request": {}}] * count
            self.assertEqual(len(list(itertools.islice(self.gateway.watch(*requests), 2 * count))), 2 * count)

        expect_linear(send, 30_000, self.pid)

    def test_renewals_of_one_stream(self):
        self.gateway.post("lease/grant", {"ID": 7, "TTL": 600})

        def send(count):
            answers = self.channel.stream_stream("/etcdserverpb.Lease/LeaseKeepAlive")(iter([encode({1: 7})] * count), PATIENCE)
            self.assertEqual(len(list(answers)), count)

        expect_linear(send, 2_000, self.pid)

    def test_the_filters_of_a_watcher_do_not_slow_its_events(self):
        def cost_of_events(prefix, filters):
            watch = self.gateway.watch({"create_request": {"key": b64(prefix + "0"), "range_end": b64(prefix + "a"), "filters": [1] * filters}})
            next(watch)
            puts = {"success": [{"request_put": {"key": b64(f"{prefix}{i}")}} for i in range(128)]}
            return cpu_time(lambda: [(self.gateway.post("kv/txn", puts), next(watch)) for _ in range(20)], self.pid)

        self.assertLess(cost_of_events("many", 1_000_000), 4 * cost_of_events("one", 1))

    def test_steps_collide_as_if_each_pair_were_compared(self):
        chance = random.Random(1)

        def branch(depth):
            """Its steps, its writes as (first key, end, is a put), and whether two of them collide."""
            steps, writes, collides = [], [], False
            for _ in range(chance.randrange(4)):
                key, kind = chance.randrange(10, 30), chance.randrange(3 if depth else 2)
                end = key + (chance.randrange(-1, 4) if kind else 1)
                added = [(key, end, kind == 0)]
                if kind == 2:
                    (success, first, one), (failure, second, other) = branch(depth - 1), branch(depth - 1)
                    added, collides = first + second, collides or one or other
                    steps.append({"request_txn": {"success": success, "failure": failure}})
                else:
                    steps.append({"request_delete_range": {"key": b64(str(key)), "range_end": b64(f"{end:02}")}} if kind else {"request_put": {"key": b64(str(key))}})
                pairs = [*itertools.product(writes, added), *itertools.product(added, writes)]
                collides = collides or any(is_put and begin <= put < end for (put, _, is_put), (begin, end, _) in pairs)
                writes += added
            return steps, writes, collides

        cases = [branch(3) for _ in range(1_000)]
        self.assertGreater(sum(collides for _, _, collides in cases), 50)
        for steps, _, collides in cases:
            self.assertEqual("duplicate key" in str(self.gateway.post("kv/txn", {"failure": steps})), collides, steps)

    def test_little_is_parsed_before_a_login(self):
        name, password = "\1" * 1_024, "\2" * 1_024
        self.assertEqual(call("access", "password", "set", name, input=password, env=self.cluster.env(None)).returncode, 0)
        wait_until(lambda: "token" in self.gateway.post("auth/authenticate", {"name": name, "password": password})[1], "the longest login works")
        large = repeated('{"unknown": [', "1,", "not JSON", 2 * JSON_BYTES_MAX)
        self.assertIn("invalid user ID or password", self.gateway.post("auth/authenticate", large)[1]["message"])
        self.assertIn("user name is empty", self.gateway.post("kv/txn", large)[1]["message"])
        for path in ("/livez", "/health", "/version", "/metrics"):
            self.gateway.connection.request("GET", path, large)
            answer = self.gateway.connection.getresponse()
            self.assertEqual(answer.status, 200, answer.read())
        self.assertEqual(self.channel.unary_unary("/grpc.health.v1.Health/Check")(b"\xff" * 1_000_000, PATIENCE), encode({1: 1}))

    def test_probes_are_answered_at_the_limit_of_calls(self):
        for _ in range(10):
            self.open_calls(10_000)
        self.assertIn("too many requests", self.gateway.post("kv/txn")[1]["message"])
        for path in ("/livez", "/readyz", "/health", "/health?serializable=true", "/version"):
            self.assertEqual(self.gateway.get(path)[0], 200, path)
        self.assertEqual(self.channel.unary_unary("/grpc.health.v1.Health/Check")(b"", PATIENCE), encode({1: 1}))


if __name__ == "__main__":
    unittest.main()
