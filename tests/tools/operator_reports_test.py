# SPDX-License-Identifier: Apache-2.0
"""What operators are told: about lost locks, backups and names; and on a narrow terminal."""

import contextlib
import fcntl
import json
import os
import pty
import signal
import struct
import subprocess
import termios
import unittest

from cluster import PROGRAM, Cluster, environment
from secure_cluster import SecureCluster


class Reports(unittest.TestCase):
    def test_an_expired_lock_is_not_called_deleted(self):
        cluster = self.enterContext(Cluster(1))
        for verb, rest in (("acquire", ()), ("run", ("--", "sh", "-c", "echo held; cat"))):
            with cluster.process("lock", verb, "l", "--session-timeout", "1s", *rest) as holder:
                holder.line_with("")
                holder.signal(signal.SIGSTOP)
                cluster.output("lock", "run", "l", "--", "true")
                holder.signal(signal.SIGCONT)
                self.assertNotEqual(holder.wait(), 0)
                holder.reader.join()
                self.assertRegex(str(holder.lines.queue), "session is over|stopped for too long")
                self.assertNotIn("deleted", str(holder.lines.queue))

    def test_inspect_gives_date_and_version(self):
        cluster = self.enterContext(Cluster(1))
        backup = os.path.join(cluster.directory, "backup")
        cluster.output("snapshot", "save", backup)
        os.utime(backup, (86400, 86400))
        version = cluster.output("--version").split()[1]
        shown = json.loads(cluster.output("snapshot", "inspect", backup, "-o", "json"))[0]
        self.assertEqual((shown["modified"], shown["needs_version"]), ("1970-01-02T00:00:00Z", version))
        self.assertIn(f"1970-01-02T00:00:00Z. It needs version {version}", cluster.call("snapshot", "inspect", backup).stderr)

    def test_status_fits_a_terminal(self):
        cluster = self.enterContext(Cluster(3))
        screen, terminal = pty.openpty()
        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 40, 120, 0, 0))
        subprocess.run([PROGRAM, "status", "--connect", cluster.servers], stdout=terminal, stderr=subprocess.DEVNULL,
                       env=environment(), check=False)
        os.close(terminal)
        lines = []
        with open(screen, encoding="utf-8") as shown, contextlib.suppress(OSError):
            lines.extend(line.rstrip() for line in shown)
        self.assertEqual(len(lines), 4)
        self.assertLessEqual(max(map(len, lines)), 120)
        self.assertIn("health", lines[0].lower())
        self.assertGreater(len(cluster.output("status").splitlines()[0].split()), len(lines[0].split()))

    def test_a_name_with_a_final_dot_works_with_tls(self):
        class Named(SecureCluster):
            def command(self, name):
                self.authority.issue(name, host="DNS:localhost,IP:127.0.0.1")
                return super().command(name)

        cluster = Named(self.addCleanup, members=1)
        hosts = os.path.join(cluster.directory, "hosts")
        with open(hosts, "w", encoding="ascii") as file:
            file.write("127.0.0.1 localhost localhost.\n")
        done = subprocess.run(["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && echo mounted && exec "$@"',
                               hosts, PROGRAM, "status", "--connect", f"localhost.:{cluster.ports['n1']}"],
                              env=environment(cluster.authority.env("root")), capture_output=True, text=True, check=False)
        if "mounted" not in done.stdout:
            self.skipTest("needs a namespace of its own")
        self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    unittest.main()
