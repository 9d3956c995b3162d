# SPDX-License-Identifier: Apache-2.0
"""The Debian package refuses the upgrade of a member that would not start. The script runs on a root directory of its own."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import PATIENCE, PROGRAM  # noqa: E402

OPEN = 'id = "a"\ncluster = ["b=127.0.0.1:7002", "a=192.0.2.1:7001"]\n'
LOCAL = 'id = "a"\ncluster = "a=127.0.0.1:7001,b=192.0.2.1:7001"\n'
DROP_IN = "etc/systemd/system/atomix.service.d/override.conf"


class Upgrade(unittest.TestCase):
    def refusal(self, settings, service="", files=None, env=None, arguments=("upgrade", "0.13.0-1")):
        """Empty if the upgrade may go on."""
        with tempfile.TemporaryDirectory(prefix="atomix-test-") as root:
            unit = (ROOT / "packaging/debian/atomix.service").read_text()
            every = {"lib/systemd/system/atomix.service": unit,
                     "etc/atomix/server.toml": settings, DROP_IN: f"[Service]\n{service}",
                     "usr/bin/systemctl": f"#!/bin/sh\ncat {root}/run/systemd/system/variables\n"}
            for name, text in (every | (files or {})).items():
                Path(root, name).parent.mkdir(parents=True, exist_ok=True)
                Path(root, name).write_text(text)
            Path(root, "usr/bin/systemctl").chmod(0o700)
            Path(root, "usr/bin/atomix").symlink_to(Path(PROGRAM).resolve())
            done = subprocess.run([ROOT / "packaging/debian/preinst", *arguments], capture_output=True, text=True, timeout=PATIENCE,
                                  check=False, env={"DPKG_ROOT": root, "PATH": f"{root}/usr/bin:/usr/bin:/bin"} | (env or {}))
        self.assertEqual(done.returncode, 1 if done.stderr else 0, done.stderr)
        return done.stderr

    def test_a_member_that_is_open_to_the_network_is_not_upgraded(self):
        self.assertRegex(self.refusal(OPEN), "(?s)listens at 192.0.2.1:7001.*Environment=ATOMIX_INSECURE=true.*atomix cert")
        for more in ('listen = "[::]:1"', 'address = "192.0.2.1:1"', 'etcd-listen = "http://0.0.0.0:1/"',
                     'listen = "0.0.0.0:1"\ntls-cert = "a.crt"\ntls = "allow"'):
            self.assertIn("does not require TLS", self.refusal(LOCAL + more), more)

    def test_other_members_are_upgraded(self):
        for settings in ((ROOT / "packaging/debian/server.toml").read_text(), LOCAL, LOCAL + "etcd-listen = 2379",
                         OPEN + 'tls-cert = "a.crt"',
                         *(OPEN + f'listen = "{host}:1"' for host in ("localhost", "[::1]", "127.1.2.3", "[::ffff:127.0.0.1]"))):
            self.assertEqual(self.refusal(settings), "", settings)
        for arguments in (["install"], ["upgrade", "0.14.0-1"], ["abort-upgrade", "0.13.0-1"]):
            self.assertEqual(self.refusal(OPEN, arguments=arguments), "", arguments)

    def test_the_variables_of_the_service_count(self):
        allowing = "Environment=ATOMIX_INSECURE=true\n"
        for service in (allowing, 'Environment="A=b c" \\\n  "ATOMIX_INSECURE=1"', "Environment=ATOMIX_TLS_CERT=a.crt"):
            self.assertEqual(self.refusal(OPEN, service), "", service)
        for service in ("#" + allowing, allowing + "Environment=", allowing + "Environment=ATOMIX_INSECURE=false"):
            self.assertIn("192.0.2.1", self.refusal(OPEN, service), service)
        self.assertIn("0.0.0.0", self.refusal(LOCAL, "Environment=ATOMIX_LISTEN=0.0.0.0:1"))
        from_file = "EnvironmentFile=-/etc/absent\nEnvironmentFile=/etc/default/atomix\n"
        self.assertEqual(self.refusal(OPEN, from_file, {"etc/default/atomix": 'ATOMIX_INSECURE="true"'}), "")
        self.assertIn("192.0.2.1", self.refusal(OPEN, from_file + allowing, {"etc/default/atomix": "ATOMIX_INSECURE=false\n"}))
        self.assertEqual(self.refusal(OPEN, files={"run/systemd/system/variables": "ATOMIX_INSECURE=true\n"}), "")

    def test_the_variable_of_the_installer_counts_only_without_systemd(self):
        self.assertEqual(self.refusal(OPEN, env={"ATOMIX_INSECURE": "true"}), "")
        self.assertIn("192.0.2.1", self.refusal(OPEN, files={"run/systemd/system/variables": ""}, env={"ATOMIX_INSECURE": "true"}))

    def test_the_command_of_the_service_counts(self):
        command = "ExecStart=\nExecStart=/usr/bin/atomix server --id a "
        self.assertEqual(self.refusal(OPEN, command + "--cluster a=127.0.0.1:1"), "")
        self.assertIn("0.0.0.0", self.refusal(LOCAL, command + "--listen '0.0.0.0:1'"))
        for service in (command + "$FLAGS", "ExecStart=\nExecStart=/usr/local/bin/wrapper"):
            self.assertIn("cannot tell", self.refusal(LOCAL, service))
        self.assertIn("does not find %l", self.refusal(OPEN, "Environment=ATOMIX_ID=%l"))
        self.assertIn("does not accept its configuration", self.refusal(LOCAL + "colour = 1"))


if __name__ == "__main__":
    if not shutil.which("dpkg"):
        print("skipped: this system has no dpkg")
        sys.exit(77)
    unittest.main()
