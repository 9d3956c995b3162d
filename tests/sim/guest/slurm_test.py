# SPDX-License-Identifier: Apache-2.0
"""examples/shards/slurm.sh on Debian's Slurm, which is unpacked and not installed. It needs root, for a network of its own."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from shards_test import TWO_BUGS, ShardTest, wait_until
from systems import HERE, INVALID, SIM, UNKNOWN, VALID

SCRIPT = HERE.parents[2] / "examples/shards/slurm.sh"
PACKAGES = "libhwloc15 liblua5.1-0 libmunge2 slurm-wlm-basic-plugins slurm-client slurmctld slurmd".split()
CONFIGURATION = """ClusterName=test
SlurmctldHost=localhost
AuthType=auth/none
CredType=cred/none
SlurmUser=root
PluginDir={root}/usr/lib/x86_64-linux-gnu/slurm-wlm
StateSaveLocation={root}/state
SlurmdSpoolDir={root}/spool
SlurmctldPidFile={root}/controller.pid
SlurmdPidFile={root}/node.pid
ProctrackType=proctrack/pgid
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
MailProg=/bin/true
NodeName=localhost CPUs=4
PartitionName=all Nodes=ALL Default=YES
"""


class Slurm(ShardTest):
    def setUp(self):
        super().setUp()
        root = self.folder / "slurm"
        (root / "state").mkdir(parents=True)
        for package in Path(os.environ["SLURM_PACKAGES"]).glob("*.deb"):
            subprocess.run(["dpkg", "-x", package, root], check=True)
        (root / "usr/bin/atomix").symlink_to(SIM)
        (root / "slurm.conf").write_text(CONFIGURATION.format(root=root))
        libraries = f"{root}/usr/lib/x86_64-linux-gnu"
        self.enterContext(mock.patch.dict(os.environ, SLURM_CONF=f"{root}/slurm.conf", PATH=f"{root}/usr/bin:{os.environ['PATH']}",
                                          LD_LIBRARY_PATH=f"{libraries}:{libraries}/slurm-wlm"))
        for command in (["slurmctld-wlm", "-D"], ["slurmd-wlm", "-D", "-d", root / "usr/sbin/slurmstepd-wlm"]):
            daemon = self.enterContext(subprocess.Popen([root / "usr/sbin" / command[0], *command[1:]]))
            self.addCleanup(daemon.terminate)
        wait_until(lambda: "idle" in subprocess.run(["sinfo"], capture_output=True, text=True).stdout, "the node is ready")

    def submit(self, out, *flags):
        return subprocess.Popen([SCRIPT, "4", out, "--system", "system.toml", "--search", *flags], cwd=self.folder,
                                stdout=subprocess.PIPE, text=True)

    def expect(self, script, code, words):
        said = script.communicate(timeout=300)[0]
        self.assertEqual(script.returncode, code, said)
        self.assertIn(words, said)

    def test_four_shards_merge_and_a_killed_one_makes_the_result_unknown(self):
        self.write_system(TWO_BUGS)
        self.expect(self.submit("bugs", "--seeds", "1..20", "--shrink-tries", "3"), INVALID, "of 20 runs")
        self.write_system()
        self.expect(self.submit("clean", "--seeds", "1..20"), VALID, "20 runs")
        script = self.submit("killed", "--budget", "10s")
        wait_until((self.folder / "killed/shard-2-of-4/shard.json").exists, "the second shard has begun")
        job = subprocess.run(["squeue", "--noheader", "--format=%F"], capture_output=True, text=True, check=True).stdout.split()[0]
        subprocess.run(["scancel", "--signal=KILL", "--full", f"{job}_2"], check=True)
        self.expect(script, UNKNOWN, "shard-2-of-4 has not run to its end")


if __name__ == "__main__":
    if "SLURM_PACKAGES" not in os.environ:
        with tempfile.TemporaryDirectory() as downloads:
            subprocess.run(["apt-get", "-qq", "download", *PACKAGES], cwd=downloads, check=True)
            # Slurm resolves names only if the machine has an address beside 127.0.0.1.
            start = 'ip link set lo up && ip address add 10.0.0.1 dev lo && hostname localhost && exec "$0" -B "$1"'
            sys.exit(subprocess.call(["unshare", "--net", "--uts", "sh", "-c", start, sys.executable, __file__],
                                     env={**os.environ, "SLURM_PACKAGES": downloads}))
    unittest.main()
