# SPDX-License-Identifier: Apache-2.0
"""Executes the `console` blocks of a document in one shell and compares what they print.

Usage: run_readme.py DOCUMENT BINARY
Lines that start with `$ ` are typed; what follows is expected to the letter. The program that the document says is built
is BINARY. If the document starts servers, the ports 7001 to 7006 must be free.
`...` stands for any text within a line, or alone for any lines. A command with the comment `# exit code N` must end so,
and one with `# after a moment` is repeated until it prints what is expected.
"""

import os
import re
import signal
import socket
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tools"))
from cluster import Failed, wait_until  # noqa: E402

MARK = "--- end of command ---"
MOMENT_SECONDS = 60


def commands_of(text):
    """(command, expected output) for each typed line."""
    for block in re.findall(r"^```console\n(.*?)^```$", text, re.S | re.M):
        command, expected = None, []
        for line in block.splitlines():
            if line.startswith("$ "):
                if command is not None:
                    yield command, expected
                command, expected = line[2:], []
            else:
                expected.append(line)
        if command is not None:
            yield command, expected


def matches(printed, expected):
    pattern = "".join(r"(?:.*\n)*" if line == "..." else ".*".join(map(re.escape, line.split("..."))) + "\n"
                      for line in expected)
    return re.fullmatch(pattern, "".join(f"{line}\n" for line in printed)) is not None


def wait_for_servers(shell):
    """Servers of the document need a moment until one leads: asks until a call gets through."""
    shell.run("for i in 1 2 3 4 5 6 7 8 9 10; do atomix counter get readiness --timeout 2s >/dev/null 2>&1 && break; done")


class Shell:
    def __init__(self, folder, path):
        environment = {k: v for k, v in os.environ.items() if not k.startswith("ATOMIX_")}
        self.exit_code = 0  # of the last command
        self.process = subprocess.Popen(["bash"], cwd=folder, env={**environment, "PATH": path}, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True)

    def run(self, command):
        """What the command prints, as lines."""
        self.process.stdin.write(f"{command}\nprintf '\\n%s%d\\n' '{MARK}' $?\n")
        self.process.stdin.flush()
        lines = []
        for line in self.process.stdout:
            if line.startswith(MARK):
                self.exit_code = int(line[len(MARK):])
                return lines[:-1] if lines and lines[-1] == "" else lines
            lines.append(line.rstrip("\n"))
        raise SystemExit(f"the shell ended at: {command}")

    def check(self, command, expected):
        """Whether the command does what the document says. Prints the difference."""
        print(f"$ {command}", flush=True)
        code = re.search(r"# exit code (\d+)", command)
        printed = []

        def is_as_documented():
            printed[:] = self.run(command)
            return matches(printed, expected) and (code is None or int(code[1]) == self.exit_code)

        try:
            return wait_until(is_as_documented, command, MOMENT_SECONDS if command.endswith("# after a moment") else 0)
        except Failed:
            print(f"  printed {printed} with exit code {self.exit_code}, but the document says {expected}")
            return False

    def end(self):
        os.killpg(self.process.pid, signal.SIGTERM)
        self.process.stdin.close()
        self.process.stdout.read()  # its end: the servers are gone too, and their ports are free
        self.process.wait(10)


def main():
    document, binary = sys.argv[1:3]
    with open(document, encoding="utf-8") as file:
        text = file.read()
    for port in range(7001, 7007) if ":7001" in text else ():
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            probe.bind(("127.0.0.1", port))
    failures = count = 0
    with tempfile.TemporaryDirectory(prefix="atomix-readme-") as folder:
        shell = Shell(folder, f"{os.path.dirname(os.path.abspath(binary))}:{os.environ['PATH']}")
        try:
            for command, expected in commands_of(text):
                count += 1
                failures += not shell.check(command, expected)
                if command.startswith("export ATOMIX_CONNECT"):
                    wait_for_servers(shell)
        finally:
            shell.end()
    print(f"{count} commands, {failures} not as documented")
    return 1 if failures or count == 0 else 0


if __name__ == "__main__":
    signal.alarm(1000 if "-fsanitize" in os.environ.get("ATOMIX_LINK", "") else 100)  # campaigns are ten times as slow there
    sys.exit(main())
