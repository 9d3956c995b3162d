# SPDX-License-Identifier: Apache-2.0
"""Types the commands of a resource's page into a shell, against real servers, and compares what they print.

Usage: resource_pages_test.py PAGE; the program is named by ATOMIX_PROGRAM.
"""

import os
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tools"))

from cluster import PROGRAM, Cluster  # noqa: E402
from run_readme import Shell, commands_of  # noqa: E402


def main() -> int:
    page = Path(sys.argv[1]).read_text(encoding="utf-8")
    wrong = count = 0
    cluster = Cluster()
    with tempfile.TemporaryDirectory(prefix="atomix-page-") as folder:
        shell = Shell(folder, f"{os.path.dirname(os.path.abspath(PROGRAM))}:{os.environ['PATH']}")
        try:
            shell.run(f"export ATOMIX_CONNECT={cluster.servers}")
            for command, expected in commands_of(page):
                count += 1
                wrong += not shell.check(command, expected)
        finally:
            shell.end()
            cluster.close()
    print(f"{count} commands, {wrong} not as documented")
    return 1 if wrong or count == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
