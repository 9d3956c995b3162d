# SPDX-License-Identifier: Apache-2.0
"""Sends the same random requests to etcd and to Atomix, and compares answers, errors and events.

The requests avoid the differences that docs/use/etcd.md lists. ATOMIX_SEEDS is the number of seeds, and ATOMIX_ETCD another etcd.
"""

import os
import random
import signal
import unittest

from cluster import wait_until
from etcd_cluster import EVERYTHING, EtcdCluster, b64, start_etcd, start_etcd_members

KEYS = ["a", "a/1", "a/2", "b", "b/1", "c", "é"]
FIELDS = {"VERSION": "version", "CREATE": "create_revision", "MOD": "mod_revision", "VALUE": "value", "LEASE": "lease"}


class Requests:
    def __init__(self, seed):
        self.chance = random.Random(seed)
        self.revision = 1
        self.may_fail = self.may_delete = True

    def some(self, share, **fields):
        return {name: value for name, value in fields.items() if self.chance.random() < share}

    def risky(self, share, **fields):
        """At most one option of a request may fail."""
        chosen = dict(list(self.some(share, **fields).items())[:1]) if self.may_fail else {}
        self.may_fail &= not chosen
        return chosen

    def near(self):
        return max(1, self.revision + self.chance.randint(-12, 1))

    def value(self):
        return b64(self.chance.choice(["", "1", "2", "10"]))

    def keys(self):
        return {"key": b64(self.chance.choice(KEYS)), **self.some(0.5, range_end=b64(self.chance.choice([*KEYS, "\0", "\0", "\0"])))}

    def range(self):
        filters = {f"{bound}_{of}_revision": self.near() for bound in ("min", "max") for of in ("mod", "create")}
        request = {**self.keys(), **self.some(0.1, keys_only=True, count_only=True, serializable=True, **filters),
                   **self.some(0.4, limit=self.chance.randint(-1, 3), sort_order=self.chance.randint(1, 2), sort_target=self.chance.randint(0, 4)),
                   **self.risky(0.3, revision=self.near()), **self.risky(0.02, key="")}
        return {"sort_order": 1, **request} if "limit" in request and "sort_target" in request else request

    def put(self):
        return {"key": b64(self.chance.choice(KEYS)), "value": self.value(), **self.some(0.5, prev_kv=True),
                **self.risky(0.3, lease=self.chance.randint(1, 3)), **self.risky(0.05, ignore_value=True, ignore_lease=True, key="")}

    def delete(self):
        return {**self.keys(), **self.some(0.5, prev_kv=True)}

    def compare(self):
        target = self.chance.choice(list(FIELDS))
        operand = self.value() if target == "VALUE" else self.chance.choice([0, 1, 2, self.near()])
        return {**self.keys(), "target": target, "result": self.chance.randint(0, 3), FIELDS[target]: operand}

    def step(self, depth):
        kind = self.chance.randrange(7)
        if kind == 0 and depth < 2:
            return {"request_txn": self.txn(depth + 1)}
        if kind == 1 and depth == 0 and self.may_delete:
            self.may_delete = False
            request = self.delete()
            return {"request_delete_range": {**request, "range_end": b64("ü")} if request.get("range_end") == "AA==" else request}
        return {"request_put": self.put()} if kind < 5 else {"request_range": self.range()}

    def txn(self, depth=0):
        return {"compare": [self.compare() for _ in range(self.chance.randrange(3))],
                **{branch: [self.step(depth) for _ in range(self.chance.randrange(4))] for branch in ("success", "failure")}}

    def lease(self):
        return {"ID": self.chance.randint(1, 3), "TTL": self.chance.choice([3600, 3600, 7200, 9_000_000_001]), "keys": True}

    def next(self):
        self.may_fail = self.may_delete = True
        kinds = [("kv/put", self.put)] * 5 + [("kv/range", self.range), ("kv/txn", self.txn)] * 6 + [("kv/deleterange", self.delete)]
        kinds += [(f"lease/{verb}", self.lease) for verb in ("grant", "grant", "revoke", "keepalive", "timetolive", "leases")]
        path, make = self.chance.choice(kinds)
        return path, make()


def comparable(answer, name=""):
    """Without what depends on the server or on time."""
    if isinstance(answer, list):
        return sorted(map(str, answer)) if name in ("keys", "leases") else [comparable(each) for each in answer]
    if not isinstance(answer, dict):
        return answer
    # Debian's etcd 3.5 has an error's text only as "message".
    left_out = {"error" if "message" in answer else "", "cluster_id", "member_id", "raft_term", "header" if name == "response_txn" else "", "TTL" if "grantedTTL" in answer else ""}
    return {key: comparable(value, key) for key, value in answer.items() if key not in left_out}


def events_until(responses, revision):
    events = []
    while not events or int(events[-1]["kv"]["mod_revision"]) < revision:
        events += next(responses).get("events", [])
    return events


class SameAnswers(unittest.TestCase):
    def setUp(self):
        self.maxDiff = None
        self.servers = [start_etcd(self), EtcdCluster(self.addCleanup, 1).gateway()]

    def both(self, path, request):
        theirs, ours = (comparable(list(each.post(path, request))) for each in self.servers)
        theirs[0] = 400 if theirs[0] == 412 else theirs[0]
        self.assertEqual(theirs, ours, (path, request))
        return ours[1]

    def watch_both(self, requests, start):
        create = {"key": b64(requests.chance.choice(KEYS[:4])), "range_end": b64(requests.chance.choice("\0cd")), "start_revision": start,
                  **requests.some(0.5, prev_kv=True), **requests.some(0.2, filters=["NODELETE"])}
        streams = [each.watch({"create_request": create}) for each in self.servers]
        self.assertEqual(*(comparable(next(each)) for each in streams))
        return streams

    def test_random_requests(self):
        outcomes = set()
        for seed in range(int(os.environ.get("ATOMIX_SEEDS", "6"))):
            requests = Requests(seed)
            first = requests.revision = int(self.both("kv/range", EVERYTHING)["header"]["revision"])
            watches = [self.watch_both(requests, start) for start in (0, first + 5)]
            for _ in range(400):
                answer = self.both(*requests.next())
                requests.revision = int(answer.get("header", {}).get("revision", requests.revision))
                outcomes.add(answer.get("message"))
            last = int(self.both("kv/put", {"key": b64("b/1")})["header"]["revision"])
            for streams in (*watches, self.watch_both(requests, first + 1)):
                self.assertEqual(*(events_until(each, last) for each in streams), f"seed {seed}")
            for revision in (last + 1, last - 2, last - 2):
                self.both("kv/compaction", {"revision": revision, "physical": True})
        self.assertGreaterEqual(len(outcomes), 9, outcomes)

    def test_limits_of_requests(self):
        for count in (128, 129):
            self.both("kv/txn", {"success": [{"request_put": {"key": b64(str(i))}} for i in range(count)]})
        self.both("kv/put", {"key": b64("large"), "value": b64("x" * 1_700_000)})
        self.both("lease/grant", {"ID": 9, "TTL": -1})
        self.both("auth/authenticate", {"name": "root"})

    def test_malformed_json(self):
        """Only what etcd 3.4 and 3.5 agree on. The texts of errors come from the parsers."""
        key = '"key": "YQ=="'
        for body in ("", "{", "[1]", "nonsense", '{"key": ', '{"key": 1}', '{"key": "!!"}', '{"key": ["YQ=="]}', '{"Key": "YQ=="}', "{'key': 'YQ=='}",
                     f"{{{key},}}", f"{{{key}}} more", f' \n{{{key}}}\n', '{key: "YQ=="}',
                     *(f"{{{key}, {field}}}" for field in ('"limit": "1"', '"limit": null', '"limit": 1.5', '"limit": "one"', '"limit": true', '"limit": {}',
                                                           f'"limit": {2**63}', '"keys_only": "true"', '"keys_only": 1', '"keysOnly": true',
                                                           '"sort_order": "DESCEND"', '"sort_order": 2', '"other": {"a": [1]}'))):
            theirs, ours = ((status, answer.get("code")) for status, answer in (each.post("kv/range", body) for each in self.servers))
            self.assertEqual(theirs, ours, body)
        theirs, ours = (each.post("kv/txn", f'{{"success": {{"request_put": {{{key}}}}}}}')[0] for each in self.servers)
        self.assertEqual((theirs, ours), (400, 400))


class LostQuorum(unittest.TestCase):
    @staticmethod
    def answers_of(gateway):
        needs_leader, serializable = {"Grpc-Metadata-hasleader": "true"}, {**EVERYTHING, "serializable": True}
        wait_until(lambda: "leader" not in gateway.post("maintenance/status")[1], "the member has no leader")
        wait_until(lambda: gateway.post("kv/range", serializable, needs_leader)[0] == 503, "it says so")
        past = gateway.watch({"create_request": {**EVERYTHING, "start_revision": 2}})
        return comparable([
            *gateway.post("kv/range", serializable), *gateway.post("kv/txn", {"success": [{"request_range": serializable}]}),
            *gateway.post("kv/put", {"key": b64("k")}, needs_leader), gateway.post("maintenance/status")[1]["errors"],
            len(gateway.post("cluster/member/list")[1]["members"]), gateway.is_healthy(),
            next(gateway.watch({"create_request": EVERYTHING})), next(past), events_until(past, 3)])

    def compare(self, mode):
        ours = EtcdCluster(self.addCleanup, 3, mode)
        processes, theirs = start_etcd_members(self, 3, mode and ours.authority)
        gateways = [theirs, ours.gateway()]
        for each in gateways:
            each.put("a")
            each.put("b")
            each.post("kv/range", EVERYTHING)
        for process, name in zip(processes[1:], ("n2", "n3")):
            process.signal(signal.SIGKILL)
            ours.kill(name)
        self.maxDiff = None
        self.assertEqual(gateways[1].post("kv/range", EVERYTHING)[0], 503)  # this takes longer than a member trusts its rules
        self.assertEqual(*map(self.answers_of, gateways))

    def test_without_tls(self):
        self.compare(None)

    def test_with_tls(self):
        self.compare("require")


if __name__ == "__main__":
    unittest.main()
