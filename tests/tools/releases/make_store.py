# SPDX-License-Identifier: Apache-2.0
"""Writes a restored store of one release into this folder, with that release's own program. See README.md.

Usage: ATOMIX_PROGRAM=PROGRAM python3 -B make_store.py COMMIT
"""

import contextlib
import shutil
import sys
from pathlib import Path

from make import HERE, SecureCluster, keep, run


def main(target: Path) -> None:
    target.mkdir()
    with contextlib.ExitStack() as ends:
        cluster = SecureCluster(ends.callback, members=1)
        data, first = Path(cluster.directory, "n1"), Path(cluster.directory, "first")
        for arguments in (("access", "allow", "root", "own", ""), ("access", "allow", "bob", "write", "etcd:bob/"),
                          ("store", "put", "etcd", "old", "before the restore"), ("snapshot", "save", first)):
            cluster.output(*arguments)
        cluster.kill("n1")
        shutil.rmtree(data)
        run(cluster, f"snapshot restore {first} --id n1 --address {cluster.servers} --data {data}")
        cluster.start("n1")
        lease = cluster.output("store", "lease", "grant", "etcd", "--ttl", "1000h", by="bob").strip()
        cluster.output("store", "put", "etcd", "bob/1", "leased", "--lease", lease, by="bob")
        cluster.output("store", "put", "etcd", "changed", "in the snapshot")
        run(cluster, "store put etcd removed x")
        run(cluster, "snapshot take")
        cluster.output("store", "put", "etcd", "changed", "in the log")
        run(cluster, "store remove etcd removed")
        (target / "etcd.jsonl").write_text(cluster.output("store", "export", "etcd"), encoding="utf-8")
        keep(cluster, "n1", target / "data")
        cluster.start("n1")
        cluster.leader()
        run(cluster, f"snapshot save {target}/backup.snapshot")


if __name__ == "__main__":
    main(HERE / sys.argv[1])
