# SPDX-License-Identifier: Apache-2.0
"""Moving in from a real etcd, the mistakes of a move, and the way back."""

import json
import re
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path

import grpc
from etcd3.etcdrpc import KVStub, PutRequest, RangeRequest

from cluster import PATIENCE, Process, call, free_ports, wait_until
from etcd_cluster import EVERYTHING, EtcdCluster, b64, start_etcd

MANUAL = Path(__file__).resolve().parents[3] / "docs/use/etcd.md"


def content_of(gateway):
    """All that programs can see, but the time that leases have left."""
    keys = gateway.post("kv/range", EVERYTHING)[1]
    ids = sorted(each["ID"] for each in gateway.post("lease/leases")[1].get("leases", []))
    leases = [gateway.post("lease/timetolive", {"ID": each, "keys": True})[1] for each in ids]
    return keys["header"]["revision"], keys.get("kvs"), [(each["ID"], each["grantedTTL"], sorted(each.get("keys", []))) for each in leases]


class Move(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.old, self.cluster = start_etcd(self), EtcdCluster(self.addCleanup, 1)
        self.new, self.url = self.cluster.gateway(), f"http://127.0.0.1:{self.old.port}"
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for lease in (7, -8, 9):
            self.old.post("lease/grant", {"ID": lease, "TTL": 600 + lease})
        for part in range(12):
            self.old.post("kv/txn", {"success": [{"request_put": {"key": b64(f"{part}/{i}"), "value": "/w=="}} for i in range(100)]})
        for key, lease in (("zebra", 7), ("mango", -8), ("apple", 7), ("zebra", 7)):
            self.old.post("kv/put", {"key": b64(key), "value": b64("x" * 700_000), "lease": lease})
        self.old.post("kv/deleterange", {"key": b64("3/"), "range_end": b64("30")})

    def etcdctl(self, *arguments):
        subprocess.run(["etcdctl", "--endpoints", self.url, *map(str, arguments)], check=True, capture_output=True, timeout=PATIENCE)

    def copy(self, *arguments, code=0, **options):
        done = self.cluster.call("store", "import", "etcd", *arguments, "--timeout", "20s", **options)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def snapshot(self, name="snapshot.db"):
        self.etcdctl("snapshot", "save", self.folder / name)
        return self.folder / name

    def test_a_copy_keeps_everything_and_catches_up(self):
        self.assertEqual(self.copy("--from-etcd", self.url).stdout, "1103\n")
        self.assertEqual(content_of(self.new), content_of(self.old))
        self.old.post("lease/revoke", {"ID": 7})
        self.old.post("lease/grant", {"ID": 10, "TTL": 600})
        self.old.post("kv/put", {"key": b64("0/1"), "lease": 10})
        self.old.post("kv/deleterange", {"key": b64("5/"), "range_end": b64("50")})
        revision = self.old.put("~last")
        self.assertIn("102. They stay", self.copy("--from-etcd", self.url, "--overwrite").stderr)
        self.assertIn("zebra", self.new.keys())
        self.old.put("1/1", "changed")
        self.assertEqual(self.copy("--from-etcd", self.url, "--catch-up").stdout, "1\n")
        self.assertEqual(content_of(self.new), content_of(self.old))
        self.assertIn("compacted", self.cluster.etcdctl("watch", "k", "--rev", revision + 1))
        self.assertEqual(self.new.put("next"), revision + 2)

    def test_a_snapshot_whose_last_change_is_compacted(self):
        self.etcdctl("compact", "--physical", content_of(self.old)[0])
        self.copy(self.snapshot())
        self.assertEqual(content_of(self.new), content_of(self.old))
        older = self.snapshot("older.db")
        self.old.put("later")
        self.copy("--from-etcd", self.snapshot("later.db"), "--catch-up")
        self.assertEqual(content_of(self.new), content_of(self.old))
        self.assertIn("later copy", self.copy(older, "--overwrite", code=1).stderr)

    def test_a_source_whose_history_differs_at_equal_revisions(self):
        for value, seconds in (("first", 300), ("second", 600)):
            source = start_etcd(self)
            source.post("lease/grant", {"ID": 42, "TTL": seconds})
            source.post("kv/put", {"key": b64("k"), "value": b64(value), "lease": 42})
            self.copy("--from-etcd", f"http://127.0.0.1:{source.port}", "--catch-up", "--replace-source")
            self.assertEqual(content_of(self.new)[1:], content_of(source)[1:])

    def test_a_catch_up_from_another_etcd_is_refused(self):
        self.copy("--from-etcd", self.url)
        other = start_etcd(self)
        while other.put("other") <= int(content_of(self.old)[0]):
            pass
        for flags in (("--overwrite",), ("--catch-up",)):
            self.assertIn("a copy of another etcd", self.copy("--from-etcd", f"http://127.0.0.1:{other.port}", *flags, code=1).stderr)
        self.assertEqual(content_of(self.new), content_of(self.old))
        self.new.put("written here")
        self.assertIn("a copy of another etcd", self.copy("--from-etcd", f"http://127.0.0.1:{other.port}", "--overwrite", code=1).stderr)

    def test_a_snapshot_whose_revision_was_bumped(self):
        """Debian's etcd cannot bump. So its last record becomes the empty one that `etcdutl snapshot restore` adds."""
        last = self.old.put("last")
        pages = bytearray(self.snapshot().read_bytes()[:-32])
        for key in (found.start() for found in re.finditer(re.escape(struct.pack(">QcQ", last, b"_", 0)), bytes(pages))):
            # An element of a leaf has flags, the distance to its key, and the sizes of key and value.
            for element in (at for at in range(key - 16, key - 4096, -1) if struct.unpack_from("<III", pages, at) == (0, key - at, 17)):
                struct.pack_into("<I", pages, element + 12, 0)
                struct.pack_into(">Q", pages, key, 1_000_000)
        (self.folder / "bumped.db").write_bytes(pages)
        self.assertIn("1103 keys and 3 leases, from revision 1000000", self.copy(self.folder / "bumped.db").stderr)

    def test_a_damaged_snapshot_imports_nothing(self):
        whole = self.snapshot().read_bytes()
        for bytes_, words in ((whole[:len(whole) // 2], "cut short"), (whole[:-5], "cut short"),
                              (whole[:50_000] + bytes([whole[50_000] ^ 1]) + whole[50_001:], "checksum is wrong")):
            (self.folder / "bad.db").write_bytes(bytes_)
            self.assertIn(words, self.copy(self.folder / "bad.db", code=1).stderr)
        self.assertEqual(content_of(self.new), ("1", None, []))

    def test_a_source_with_passwords(self):
        self.etcdctl("user", "add", "root:se cret")
        self.etcdctl("auth", "enable")
        self.assertIn("--etcd-user", self.copy("--from-etcd", self.url, code=1).stderr)
        self.assertIn("is wrong", self.copy("--from-etcd", self.url, "--etcd-user", "root", input="other\n", code=1).stderr)
        self.assertEqual(self.copy("--from-etcd", self.url, "--etcd-user", "root", input="se cret\n").stdout, "1103\n")

    def test_a_source_that_changes_is_named(self):
        with Process("sh", "-c", f"while etcdctl --endpoints {self.url} put busy x; do :; done"):
            wait_until(lambda: "has changed during the copy" in self.copy("--from-etcd", self.url, "--catch-up").stderr, "the warning")

    def test_a_full_store_refuses_calls_until_the_import_is_repeated(self):
        self.cluster.output("store", "configure", "etcd", "--quota", "1MiB")
        self.assertIn("repeat it with --catch-up", self.copy("--from-etcd", self.url, code=1).stderr)
        self.assertIn("import into the store is unfinished", self.new.post("kv/range", EVERYTHING)[1]["message"])
        self.assertIn("unfinished", self.cluster.call("store", "status", "etcd").stderr)
        self.cluster.output("store", "configure", "etcd", "--quota", "1GiB")
        status = self.cluster.call("status")
        self.assertEqual((status.returncode, "importing" in status.stdout, "an import is unfinished" in status.stderr), (1, True, True), status)
        wait_until(lambda: "IMPORT UNFINISHED" in self.new.get("/health")[1], "the probe shows it")
        self.assertEqual([self.new.get(path)[0] for path in ("/health", "/readyz", "/livez")], [503, 503, 200])
        self.assertEqual([self.new.get(probe + "/serializable_read")[0] for probe in ("/readyz", "/livez")], [503, 200])
        self.copy("--from-etcd", self.url, "--catch-up")
        self.cluster.output("status")
        wait_until(lambda: self.new.get("/readyz")[0] == 200, "the probe passes again")
        self.assertEqual(content_of(self.new), content_of(self.old))

    def test_a_second_import_needs_overwrite(self):
        self.cluster.output("store", "configure", "etcd", "--quota", "1MiB")
        self.assertIn("The import has stopped", self.copy("--from-etcd", self.url, code=1).stderr)
        self.cluster.output("store", "configure", "etcd", "--quota", "1GiB")
        self.assertEqual(self.copy("--from-etcd", self.url).stdout, "1103\n", "an interrupted import needs no flag")
        self.assertIn("add --overwrite", self.copy("--from-etcd", self.url, code=1).stderr)
        self.cluster.output("store", "put", "etcd", "0/0", "newer")
        self.assertIn("add --overwrite", self.copy("--from-etcd", self.url, code=1).stderr)
        self.assertEqual(self.cluster.output("store", "get", "etcd", "0/0"), "newer\n")

    def test_a_second_import_of_a_snapshot_keeps_newer_values(self):
        snapshot = self.snapshot()
        self.copy(snapshot)
        self.cluster.output("store", "put", "etcd", "0/0", "newer")
        self.assertIn("add --overwrite", self.copy(snapshot, code=1).stderr)
        self.assertEqual(self.cluster.output("store", "get", "etcd", "0/0"), "newer\n")

    def test_an_import_does_not_bring_removed_keys_back(self):
        self.cluster.output("store", "put", "etcd", "0/0", "newer")
        self.cluster.output("store", "remove", "etcd", "0/0")
        self.assertIn("add --overwrite", self.copy("--from-etcd", self.url, code=1).stderr)
        self.assertEqual(self.cluster.output("store", "export", "etcd"), "")

    def test_a_used_store_gets_only_values_and_hears_what_is_lost(self):
        self.new.put("ours")
        self.assertIn("changed nothing", self.copy("--from-etcd", self.url, "--catch-up", code=1).stderr)
        done = self.copy("--from-etcd", self.url, "--overwrite")
        self.assertEqual(done.stdout, "1100\n")
        self.assertIn("versions, the order of creation, leases and their keys are lost", done.stderr)
        self.assertIn("ours", self.new.keys())
        self.assertIn("compacted", self.cluster.etcdctl("watch", "k", "--rev", int(content_of(self.old)[0]) + 1))

    def test_mistakes_are_named(self):
        snapshot = self.snapshot()
        for verb in (["inspect"], ["restore", "--data", self.folder / "restored", "--id", "n1", "--address", "127.0.0.1:1"]):
            self.assertIn("atomix store import etcd FILE", call("snapshot", *verb, snapshot).stderr)
        self.etcdctl("snapshot", "restore", snapshot, "--data-dir", self.folder / "of-etcd")
        for directory in (self.folder / "of-etcd", self.folder / "of-etcd/member", self.folder / "of-etcd/member/snap"):
            refused = call("server", "--id", "n1", "--cluster", f"n1=127.0.0.1:{free_ports(1)[0]}", "--data", directory)
            self.assertIn("is a data directory of etcd", refused.stderr)
            self.assertFalse((directory / "identity").exists())
        self.assertIn("member/snap/db", self.copy(self.folder / "of-etcd", code=2).stderr)
        self.assertIn("no checksum", self.copy(self.folder / "of-etcd/member/snap/db").stderr)

    def test_the_way_back_of_the_manual(self):
        self.copy("--from-etcd", self.url)
        self.new.put("written here", "v")
        target = start_etcd(self)
        revoke, mirror = MANUAL.read_text(encoding="utf-8").partition("## The way back")[2].split("```")[1].splitlines()[1:]
        addresses = {"atomix-1:2379": self.cluster.hosts, "new-etcd:2379": f"127.0.0.1:{target.port}"}
        for shown, real in addresses.items():
            revoke, mirror = revoke.replace(shown, real), mirror.replace(shown, real)
        subprocess.run(revoke, shell=True, check=True, capture_output=True, timeout=PATIENCE)
        with Process(*mirror.split()):
            wait_until(lambda: target.keys() == self.new.keys(), "the mirror is complete")
        ours, theirs = ([(each["key"], each["value"]) for each in content_of(side)[1]] for side in (self.new, target))
        self.assertEqual((ours, len(ours)), (theirs, 1101))


class ClientsOfEtcd(unittest.TestCase):
    def setUp(self):
        self.cluster = EtcdCluster(self.addCleanup, 1)
        self.channel = self.enterContext(grpc.insecure_channel(self.cluster.hosts))

    def test_a_half_closed_stream_ends_with_its_last_watcher(self):
        create, cancel = b"\x0a\x03\x0a\x01k", b"\x12\x00"
        watch = self.channel.stream_stream("/etcdserverpb.Watch/Watch")
        self.assertEqual(len(list(watch(iter([create, cancel]), PATIENCE))), 2)
        goes_on = watch(iter([create]), PATIENCE)
        next(goes_on)
        self.cluster.gateway().put("k", "its value")
        self.assertIn(b"its value", next(goes_on))

    def test_a_page_beyond_the_limit_of_a_range_ends_early(self):
        """`make-mirror` asks for 1,000 keys, whatever their size, and goes on while there are more."""
        channel = self.enterContext(grpc.insecure_channel(self.cluster.hosts, options=[("grpc.max_receive_message_length", -1)]))
        kv = KVStub(channel)
        for number in range(270):
            kv.Put(PutRequest(key=b"%03d" % number, value=bytes(1 << 20)), PATIENCE)
        first = kv.Range(RangeRequest(key=b"\0", range_end=b"\0", limit=1_000), PATIENCE)
        rest = kv.Range(RangeRequest(key=first.kvs[-1].key + b"\0", range_end=b"\0", limit=1_000), PATIENCE)
        self.assertEqual((first.more, first.count, rest.more), (True, 270, False))
        self.assertEqual([each.key for each in (*first.kvs, *rest.kvs)], [b"%03d" % number for number in range(270)])

    def test_base64_may_have_line_breaks(self):
        gateway = self.cluster.gateway()
        gateway.post("kv/txn", json.dumps({"success": [{"request_put": {"key": "a2\r\nV5\n", "value": "dg==\n"}}]}))
        self.assertEqual(gateway.keys(), ["key"])

    def test_the_health_check_knows_no_other_service(self):
        with self.assertRaises(grpc.RpcError) as refused:
            self.channel.unary_unary("/grpc.health.v1.Health/Check")(b"\x0a\x01x", PATIENCE)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.NOT_FOUND)
        self.assertEqual(next(self.channel.unary_stream("/grpc.health.v1.Health/Watch")(b"\x0a\x01x", PATIENCE)), b"\x08\x03")


if __name__ == "__main__":
    unittest.main()
