# SPDX-License-Identifier: Apache-2.0
"""etcd's API on real processes: etcdctl, Python's client, the JSON gateway, failures, limits, TLS and rules."""

import collections
import itertools
import json
import signal
import socket
import unittest

import etcd3

from cluster import PATIENCE, PROGRAM, Process, call, free_ports, wait_until
from etcd_cluster import EVERYTHING, HTTP2_START, EtcdCluster, Gateway, b64, frame, start_etcd

WATCH_ALL = {"create_request": EVERYTHING}
Frame = collections.namedtuple("Frame", "kind flags stream body")


class Clients(unittest.TestCase):
    def test_etcdctl_keeps_its_watch_and_its_lock_while_the_leader_is_killed(self):
        cluster = EtcdCluster(self.addCleanup)
        self.assertEqual(cluster.etcdctl("endpoint", "health", "--cluster").count("is healthy"), 3)
        self.assertEqual(cluster.etcdctl("endpoint", "status").count(", true, "), 1)
        watch = self.enterContext(Process(*cluster.etcdctl_command("watch", "--prefix", "k", "--rev", 1)))
        holder = self.enterContext(Process(*cluster.etcdctl_command("lock", "lock")))
        held = holder.line_with("lock/")
        self.assertIn("SUCCESS", cluster.etcdctl("txn", input='version("k1") = "0"\n\nput k1 a\nput k2 b\n\n\n'))
        watch.line_with("k2")
        cluster.kill(cluster.leader())
        self.assertEqual(cluster.etcdctl("put", "k3", "c"), "OK")
        watch.line_with("k3")
        self.assertEqual([line for line in watch.seen if line.startswith("k")], ["k1", "k2", "k3"])
        self.assertEqual(cluster.etcdctl("get", "--prefix", "lock/", "--keys-only"), held)
        self.assertEqual(cluster.call("store", "get", "etcd", "k3").stdout, "c\n")
        self.assertIn("atomix access", cluster.etcdctl("user", "list"))

    def test_python(self):
        client = self.enterContext(etcd3.client("127.0.0.1", EtcdCluster(self.addCleanup, 1).etcd["n1"], timeout=PATIENCE))
        events, cancel = client.watch_prefix("k")
        lease = client.lease(60)
        client.put("k", "1", lease)
        self.assertEqual(lease.refresh()[0].TTL, 60)
        self.assertFalse(client.replace("k", "0", "2"))
        lease.revoke()
        self.assertEqual([type(next(events)).__name__ for _ in range(2)], ["PutEvent", "DeleteEvent"])
        cancel()

    def test_a_follower_shows_what_it_has_confirmed_after_the_quorum_is_lost(self):
        cluster = EtcdCluster(self.addCleanup, flags=["--heartbeat=300ms", "--election-timeout=1500ms"])
        leader = cluster.leader()
        follower, other = (name for name in cluster.names if name != leader)
        gateway = cluster.gateway(follower)
        gateway.put("k", "confirmed")
        for name in (leader, other):
            cluster.kill(name)
        self.assertEqual(gateway.post("kv/range", {"key": b64("k"), "serializable": True})[1]["kvs"][0]["value"], b64("confirmed"))

    def test_without_a_leader_only_serializable_reads_work(self):
        cluster = EtcdCluster(self.addCleanup)
        gateway, needs_leader = cluster.gateway(), {"Grpc-Metadata-hasleader": "true"}
        gateway.put("k")
        gateway.post("kv/range", EVERYTHING)
        watch = gateway.watch(WATCH_ALL, headers=needs_leader)
        next(watch)
        cluster.kill("n2")
        cluster.kill("n3")
        self.assertEqual(next(watch)["error"], {"grpc_code": 14, "code": 14, "http_code": 503, "http_status": "Service Unavailable", "message": "etcdserver: no leader"})
        self.assertFalse(gateway.is_healthy())
        self.assertEqual(gateway.post("kv/range", {**EVERYTHING, "serializable": True})[1]["count"], "1")
        self.assertEqual(gateway.post("kv/put", {"key": "AA=="}, needs_leader)[1]["error"], "etcdserver: no leader")
        self.assertEqual(gateway.post("kv/range", EVERYTHING)[1]["error"], "etcdserver: request timed out")
        reading = gateway.post("kv/txn", {"success": [{"request_range": {**EVERYTHING, "serializable": True}}]})[1]
        self.assertEqual(reading["responses"][0]["response_range"]["count"], "1")
        self.assertEqual([gateway.get(path)[0] for path in ("/livez", "/health?serializable=true", "/readyz", "/health")], [200, 200, 503, 503])
        checks = ("/livez/serializable_read", "/readyz/serializable_read", "/readyz/data_corruption", "/readyz/linearizable_read")
        self.assertEqual([gateway.get(path)[0] for path in checks], [200, 200, 200, 503])

    def test_a_write_whose_client_has_gone_is_not_sent_later(self):
        cluster = EtcdCluster(self.addCleanup)
        cluster.kill("n2")
        cluster.kill("n3")
        gateway = cluster.gateway()
        wait_until(lambda: not gateway.is_healthy(), "n1 has no leader")
        left = gateway.connect()
        left.request("POST", "/v3/kv/put", json.dumps({"key": b64("given up")}))
        left.close()
        cluster.start("n2")
        wait_until(lambda: gateway.post("kv/put", {"key": b64("later")})[0] == 200, "a write")
        self.assertEqual(gateway.keys(), ["later"])

    def test_a_removed_member_loses_its_url(self):
        cluster = EtcdCluster(self.addCleanup)
        cluster.output("member", "remove", "n3")
        wait_until(lambda: cluster.call("store", "get", "etcd.members", "n3").returncode == 1, "the URL is gone")
        self.assertEqual(cluster.call("store", "get", "etcd.members", "n2").returncode, 0)


class OneMember(unittest.TestCase):
    def setUp(self):
        self.cluster = EtcdCluster(self.addCleanup, 1)
        self.gateway = self.cluster.gateway()

    def test_requests_of_a_watch_are_answered_in_order(self):
        revision = self.gateway.put("k")
        chosen = {"create_request": {"key": b64("k"), "watch_id": 7, "start_revision": revision}}
        empty = {"create_request": {"key": b64("b"), "range_end": b64("a")}}
        watch = self.gateway.watch(WATCH_ALL, chosen, chosen, empty, {"cancel_request": {"watch_id": 9}}, {"cancel_request": {}}, {"progress_request": {}})
        seen = [next(watch) for _ in range(7)]
        self.assertEqual([(each.get("watch_id"), "created" in each, "canceled" in each) for each in seen if "events" not in each],
                         [(None, True, False), ("7", True, False), ("-1", True, True), ("-1", True, True), (None, False, True), ("-1", False, False)])
        self.assertNotIn("events", seen[-1])

    def test_a_slow_watcher_catches_up_and_a_large_revision_comes_in_fragments(self):
        watch = self.gateway.watch({"create_request": {**EVERYTHING, "prev_kv": True, "fragment": True}})
        next(watch)
        written = [self.gateway.put(str(i), "x" * 900_000) for i in range(30)]
        self.assertEqual([int(next(watch)["events"][0]["kv"]["mod_revision"]) for _ in written], written)
        self.gateway.post("kv/deleterange", EVERYTHING)
        self.assertEqual([next(watch).get("fragment") for _ in range(15)], [True] * 14 + [None])

    def test_a_deletion_that_is_larger_than_the_history_cancels_no_other_watcher(self):
        self.cluster.output("store", "configure", "etcd", "--history", "1MiB")
        for i in range(20):
            self.gateway.put(f"old/{i}", "x" * 1_000_000)
        idle = self.gateway.watch({"create_request": {"key": b64("config")}})
        next(idle)
        self.gateway.post("kv/deleterange", {"key": b64("old/"), "range_end": b64("old0")})
        self.gateway.put("heartbeat")
        revision = self.gateway.put("config")
        self.assertEqual(next(idle)["events"][0]["kv"]["mod_revision"], str(revision))

    def test_a_watcher_from_a_deleted_store_is_told(self):
        saved = [self.gateway.put("k") for _ in range(5)][-1]
        self.cluster.output("store", "delete", "etcd")
        self.cluster.output("snapshot", "take")
        self.cluster.restart("n1")
        wait_until(self.gateway.is_healthy, "n1 serves")
        resumed = self.gateway.watch({"create_request": {**EVERYTHING, "start_revision": saved + 1}})
        next(resumed)
        self.assertGreater(self.gateway.put("k"), saved)
        self.assertIn("compact_revision", next(resumed))

    def test_many_long_ranges_at_once_are_all_answered(self):
        call("store", "import", "etcd", "--overwrite", "--connect", self.cluster.servers, input="\n".join(f'{{"key": "{i}", "value": ""}}' for i in range(20_000)))
        connections = [self.gateway.connect() for _ in range(12)]
        for each in connections:
            each.request("POST", "/v3/kv/range", json.dumps({**EVERYTHING, "limit": 1}))
        self.assertEqual({json.load(each.getresponse())["count"] for each in connections}, {"20000"})

    def test_wrong_requests_get_clear_answers(self):
        for status, words, request in ((429, "larger than max", ("kv/put", {"key": "A" * 4_000_000})), (400, "Base64", ("kv/put", {"key": "not this"})),
                                       (501, "atomix member", ("cluster/member/add",)), (404, "does not serve", ("other",)),
                                       (403, "Origin", ("kv/range", EVERYTHING, {"Origin": "http://example.invalid"}))):
            got, answer = self.gateway.post(*request)
            self.assertEqual((got, words in answer["error"]), (status, True), answer)
        with socket.create_connection(("127.0.0.1", self.gateway.port), PATIENCE) as raw, raw.makefile() as answers:
            raw.sendall(b"GET /version HTTP/1.1\r\n\r\nnonsense\r\n\r\n")
            self.assertRegex(answers.read(), "(?s)200 OK.*3.5.24.*400 Bad Request")

    def test_an_unknown_condition_is_refused_and_an_unknown_field_is_not(self):
        write = {"success": [{"request_put": {"key": b64("k"), "comment": [{"a": 1}]}}], "other": None}
        for condition in ({"result": "NOTEQUAL"}, {"target": "MOD_REVISION"}, {"result": 7}, {"target": 9}):
            self.assertEqual(self.gateway.post("kv/txn", {"compare": [{"key": b64("k"), **condition}], **write})[0], 400, condition)
        self.assertEqual(self.gateway.keys(), [])
        self.assertTrue(self.gateway.post("kv/txn", {"compare": [{"key": b64("k"), "target": "MOD", "modRevision": 0}], **write})[1]["succeeded"])

    def test_the_command_line_takes_the_lease_ids_of_etcdctl(self):
        for number in (10, 16):
            self.gateway.post("lease/grant", {"ID": number, "TTL": 600})
        self.cluster.output("store", "lease", "revoke", "etcd", f"{16:016x}")
        self.assertEqual(self.gateway.post("lease/leases")[1]["leases"], [{"ID": "10"}])
        self.assertEqual([self.cluster.call("store", "lease", "renew", "etcd", each).returncode for each in (f"{10:016x}", "0xa", "10", "a")], [0, 0, 0, 2])

    def test_a_large_event_is_held_once_for_all_watchers(self):
        watches = [self.gateway.watch(WATCH_ALL) for _ in range(600)]
        for each in watches:
            next(each)
        self.gateway.put("k", "x" * 1_000_000)
        self.assertEqual({len(next(each)["events"][0]["kv"]["value"]) for each in watches}, {1_333_336})

    def test_an_error_without_a_response_is_one_frame(self):
        path, grpc = b"/etcdserverpb.KV/Other", b"application/grpc"
        head = bytes([0x83, 4, len(path)]) + path + bytes([0x0f, 0x10, len(grpc)]) + grpc
        first = next(each for each in self.frames_after(frame(1, 5, 1, head)) if each.stream == 1)
        self.assertEqual((first.kind, first.flags), (1, 5))  # headers, which end the stream

    def test_a_refusal_in_json_waits_for_the_request(self):
        frames = self.frames_after(frame(1, 4, 1, b"\x83\x04\x06/other") + frame(1, 5, 3, b"\x82\x04\x08/version"))
        self.assertEqual(next(each.stream for each in frames if each.stream), 3)
        self.assertIn(b"does not serve", next(each.body for each in frames if each.stream == 1 and each.kind == 0))

    def test_head_gets_no_body_in_http2(self):
        first = next(each for each in self.frames_after(frame(1, 5, 1, b"\x02\x04HEAD\x04\x06/livez")) if each.stream == 1)
        self.assertEqual((first.kind, first.flags), (1, 5))

    def test_a_large_range_takes_turns_with_other_calls(self):
        for i in range(30):
            self.gateway.put(f"{i:02}", "x" * 1_000_000)
        path, window = b"/v3/kv/range", (1 << 30).to_bytes(4, "big")
        frames = self.frames_after(frame(4, 0, 0, b"\0\4" + window) + frame(8, 0, 0, window) + frame(1, 4, 1, bytes([0x83, 4, len(path)]) + path)
                                   + frame(0, 1, 1, json.dumps(EVERYTHING).encode()))
        next(each for each in frames if each.stream == 1)
        self.raw.sendall(frame(1, 5, 3, b"\x82\x04\x08/version"))
        self.assertEqual(next(each.stream for each in frames if each.kind == 0 and each.flags & 1), 3)

    def frames_after(self, sent):
        """What the server sends on a new connection of HTTP/2."""
        self.raw = self.enterContext(socket.create_connection(("127.0.0.1", self.gateway.port), PATIENCE))
        self.raw.sendall(HTTP2_START + sent)
        answers = self.enterContext(self.raw.makefile("rb"))
        return (Frame(head[3], head[4], int.from_bytes(head[5:], "big"), answers.read(int.from_bytes(head[:3], "big")))
                for head in iter(lambda: answers.read(9), b""))

    def test_a_full_cluster_takes_puts_after_the_usual_remedy(self):
        self.cluster.call("quota", "set", "10MiB")
        keys = map(str, itertools.count())
        refusal = wait_until(lambda: self.gateway.post("kv/put", {"key": b64(next(keys)), "value": "A" * 1_400_000})[1].get("error"), "it is full")
        self.assertEqual(refusal, "etcdserver: mvcc: database space exceeded")
        wait_until(lambda: "NOSPACE" in self.gateway.get("/health")[1], "the health shows it")
        self.gateway.post("kv/compaction", {"revision": self.gateway.post("kv/deleterange", EVERYTHING)[1]["header"]["revision"]})
        self.gateway.post("maintenance/defragment")
        wait_until(lambda: self.gateway.post("kv/put", {"key": "AA==", "value": "A" * 1_400_000})[0] == 200, "there is room")
        wait_until(self.gateway.is_healthy, "the alarm ends")

    def test_many_cancelled_streams_keep_their_connection(self):
        path = b"/etcdserverpb.Watch/Watch"
        calls = [frame(1, 4, i, bytes([0x83, 4, len(path)]) + path) + frame(3, 0, i, bytes([0, 0, 0, 8])) for i in range(1, 6000, 2)]
        with socket.create_connection(("127.0.0.1", self.gateway.port), PATIENCE) as raw:
            raw.sendall(HTTP2_START + b"".join(calls) + frame(1, 5, 6001, b"\x82\x04\x08/version"))
            self.assertTrue(any(b"3.5.24" in seen for seen in itertools.accumulate(iter(lambda: raw.recv(4096), b""))))

    def test_stalled_readers_give_way_to_one_that_reads(self):
        for i in range(50):
            self.gateway.put(f"{i:02}", "x" * 1_000_000)
        for _ in range(10):
            stalled = self.gateway.connect()
            stalled.request("POST", "/v3/kv/range", json.dumps({**EVERYTHING, "limit": 39}))
            stalled.sock.recv(1)
        self.assertEqual(len(self.gateway.post("kv/range", EVERYTHING)[1]["kvs"]), 50)
        self.assertIn("exceed 512 MiB", self.cluster.log("n1"))

    def test_only_a_member_publishes_its_url(self):
        def published():
            return json.loads(self.cluster.call("store", "get", "etcd.members", "n1", "-o", "json").stdout)

        first = published()
        address, port = free_ports(2)
        self.enterContext(Process(PROGRAM, "server", "--id=n1", f"--address=127.0.0.1:{address}", "--join", self.cluster.servers,
                                  "--data", self.cluster.directory + "/second", "--etcd-listen", port)).line_with("etcd's API")
        self.cluster.call("store", "put", "etcd.members", "n1", "wrong")
        wait_until(lambda: published()["value"] == first["value"], "the member corrects it")
        self.assertEqual(published()["version"], first["version"] + 2)

    def test_streams_hear_of_a_shutdown(self):
        watch = self.gateway.watch(WATCH_ALL)
        next(watch)
        self.cluster.kill("n1", signal.SIGTERM)
        self.assertEqual(next(watch)["error"]["message"], "etcdserver: server stopped")
        self.assertEqual(self.cluster.processes["n1"].wait(PATIENCE), 0)

    def test_wrong_options(self):
        for flag, words in (("--etcd-listen=0.0.0.0:1", "--etcd-advertise"), ("--etcd-listen=https://127.0.0.1:1", "--tls-cert")):
            done = call(*self.cluster.command("n1")[1:-1], flag)
            self.assertEqual((done.returncode, words in done.stderr), (2, True), done.stderr)


class Security(unittest.TestCase):
    def test_certificates_and_rules_hold(self):
        cluster = EtcdCluster(self.addCleanup, 3, "require")
        cluster.call("access", "allow", "root", "own", "--all")
        cluster.call("access", "allow", "bob", "write", "etcd:bob/")
        cluster.restart("n1")
        wait_until(cluster.gateway().is_healthy, "a member needs no rule")
        self.assertEqual(cluster.etcdctl("put", "bob/1", "x", by="bob"), "OK")
        for by, command in (("bob", "put other x"), ("bob", "get --prefix b"), ("bob", "get other --consistency s"), ("bob", "compaction 2"),
                            ("eve", "get bob/1"), ("n1", "put bob/1 x")):
            self.assertIn("permission denied", cluster.etcdctl(*command.split(), by=by), (by, command))
        self.assertIn("requires TLS", Gateway(self.addCleanup, cluster.etcd["n1"]).post("kv/range")[1]["error"])
        self.assertFalse(cluster.gateway(by=None).is_healthy())

        bob, leader = cluster.gateway(by="bob"), cluster.leader()
        follower = next(each for each in bob.post("cluster/member/list")[1]["members"] if each["name"] != leader)
        self.assertEqual(bob.post("maintenance/transfer-leadership", {"targetID": follower["ID"]})[0], 403)
        self.assertEqual(cluster.gateway().post("maintenance/transfer-leadership", {"targetID": follower["ID"]})[0], 200)
        wait_until(lambda: cluster.leader() == follower["name"], "the new leader")

        watch = bob.watch(WATCH_ALL, {"create_request": {"key": b64("bob/1")}})
        self.assertEqual([next(watch).get("cancel_reason") for _ in range(2)], ["etcdserver: permission denied", None])
        cluster.call("access", "revoke", "bob", "etcd:bob/")
        self.assertEqual(next(watch)["cancel_reason"], "etcdserver: permission denied")
        cluster.authority.revoke("bob")
        wait_until(lambda: not bob.is_healthy(), "the connection of a revoked certificate ends")


if __name__ == "__main__":
    unittest.main()
