# SPDX-License-Identifier: Apache-2.0
"""tools/compare_peers, with our servers and etcd's.

The real load generators need gRPC, which the project does not require. A script stands in for that of etcd.
"""

import json
import os
import unittest

from scratch_project import output_of, scratch_project

# Writes one key through each endpoint.
ETCD_LOAD = """#!/usr/bin/env python3
import http.client, json, sys
endpoints = sys.argv[sys.argv.index("--endpoints") + 1].split(",")
for endpoint in endpoints:
    connection = http.client.HTTPConnection(endpoint, timeout=30)
    connection.request("POST", "/v3/kv/put", json.dumps({"key": "aw==", "value": "dg=="}))
    assert int(json.load(connection.getresponse())["header"]["revision"]) > 1
print(json.dumps({"rate": len(endpoints)}))
"""


class ComparePeers(unittest.TestCase):
    def test_one_round(self):
        build = scratch_project(self, (), {"tools/competitors/etcd_load": ETCD_LOAD})
        (build / "tools/atomix").symlink_to(os.environ["ATOMIX_PROGRAM"])
        said = output_of("compare_peers", "--systems=atomix,atomix-etcd,etcd", "--cases=write:1", "--rounds=1", "--seconds=1",
                         "--warmup=0", "--keys=10", "--connections=1", "--build", build, "--data", build / "data",
                         "--json", build / "results")
        rates = {row.split()[0]: int(row.split()[4]) for row in said.splitlines()[1:4]}
        self.assertGreater(rates.pop("atomix"), 0, said)
        self.assertEqual(rates, {"atomix-etcd": 3, "etcd": 3}, "the layout with the higher rate: all three servers")
        results = [json.loads(line) for line in (build / "results").read_text(encoding="utf-8").splitlines()]
        self.assertEqual([result["server_memory_bytes"] > 0 for result in results], [True] * 3)
        self.assertEqual(os.listdir(build / "data"), [])


if __name__ == "__main__":
    unittest.main()
