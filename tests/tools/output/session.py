# SPDX-License-Identifier: Apache-2.0
"""Plays the steps of a recorded session with a program, against a server of its own."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import PATIENCE, Failed, call, environment, free_ports, wait_until
from secure_cluster import Authority
from transcript import Result, Step

Verbs = Mapping[str, Sequence[str]]  # the options of each verb
Outcome = tuple[Step, str, Result]  # with the form of the output
FLAGS = {"rows": "--no-header", "json": "--output json"}
SESSION = Path(__file__).resolve().with_name("verbs.session")
PORTS = ("N1", "N2", "N3")
RELEASES = Path(__file__).resolve().parents[1] / "releases"
NO_TLS = "env -u ATOMIX_TLS_CERT -u ATOMIX_TLS_KEY -u ATOMIX_TLS_CA"
WITHOUT_ROWS = ("bench embedded",)  # each call computes for six seconds


def verbs_of(program: Path) -> Verbs:
    """The verbs that the program's help lists, such as `lock run`."""
    found = {}
    level = [""]
    while level:
        texts = {words: call(*words.split(), "--help", program=program).stdout for words in level}
        level = []
        for words, text in texts.items():
            below = re.findall(r"^  (\S+)", text.partition("\nSubcommands:")[2], re.M)
            level += [f"{words} {name}".strip() for name in below]
            if not below or "[SUBCOMMAND]" in text:
                found[words] = [flag for spellings in re.findall(r"^  (-[-\w,]+)", text, re.M) for flag in spellings.split(",")]
    return found


def verb_of(command: str, verbs: Verbs) -> str | None:
    """That of the first call of `atomix` in the command."""
    found = re.search(r"\batomix((?: [a-z][a-z_-]*)+)", command)
    words = found[1].split() if found else []
    return next((verb for count in (3, 2, 1) if (verb := " ".join(words[:count])) in verbs), None)


def in_form(command: str, form: str, verbs: Verbs) -> str | None:
    """The command that prints this form, if its verb has it."""
    if form == "text":
        return command
    verb, flag = verb_of(command, verbs), FLAGS[form].split()[0]
    if not verb or (form == "rows" and verb in WITHOUT_ROWS) or flag in command.split():
        return None
    if flag not in verbs[verb]:
        return None
    return command.replace(f"atomix {verb}", f"atomix {verb} {FLAGS[form]}", 1)


class Session(contextlib.ExitStack):
    """A folder in which `atomix` is `program`, and the member n1 with TLS. It begins empty, or with a copy of `data`."""

    def __init__(self, program: Path, verbs: Verbs, data: Path | None = None) -> None:
        super().__init__()
        self._verbs = verbs
        self._jobs: dict[str, tuple[subprocess.Popen[bytes], bool]] = {}
        with contextlib.ExitStack() as ends:
            authority = Authority(ends.callback)
            self.folder = authority.folder
            for name in ("n1", "n2"):
                authority.issue(name)
            (self.folder / "bin").mkdir()
            (self.folder / "bin/atomix").symlink_to(program.resolve())
            if data:
                shutil.copytree(data, self.folder / "n1")
            self._addresses = {name: f"127.0.0.1:{port}" for name, port in zip(PORTS, free_ports(len(PORTS)))}
            self._variables = environment({**self._addresses, **authority.env("root"), "ATOMIX_CONNECT": self._addresses["N1"],
                                           "ATOMIX_LABEL": "test", "TMPDIR": str(self.folder), "LC_ALL": "C",
                                           "RELEASES": str(RELEASES), "NO_TLS": NO_TLS,
                                           "PATH": f"{self.folder}/bin:{os.environ['PATH']}"})
            ends.callback(self._kill_jobs)
            self._start("n1", "atomix server --id n1 --cluster n1=$N1 --data n1 --tls-cert n1.crt --tls-key n1.key "
                        "--election-timeout 2s --no-sync", True)
            self._wait_for("atomix status")
            self.push(ends.pop_all())

    def run(self, command: str) -> subprocess.CompletedProcess[str]:
        with subprocess.Popen(["bash", "-o", "pipefail", "-c", command], cwd=self.folder, env=self._variables, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True) as shell:
            try:
                output, errors = shell.communicate(timeout=2 * PATIENCE)
            except subprocess.TimeoutExpired:
                os.killpg(shell.pid, signal.SIGKILL)
                raise Failed(f"'{command}' has not ended within {2 * PATIENCE} s") from None
        return subprocess.CompletedProcess(command, shell.returncode, output, errors)

    def play(self, step: Step, form: str) -> Iterator[Outcome]:
        """`form` is text or json. With text, a verb that has --no-header is called a second time with that."""
        if step.kind == "$":
            command = in_form(step.command, form, self._verbs)
            done = self._call(command or step.command)
            if command:
                yield step, form, self._result(done.stdout, done.returncode)
            if form == "text" and (command := in_form(step.command, "rows", self._verbs)):
                done = self._call(command)
                yield step, "rows", self._result(done.stdout, done.returncode)
        elif step.kind == "!":
            if (done := self.run(step.command)).returncode != 0:
                raise Failed(f"'{step.command}' ended with {done.returncode} and said: {done.stderr}")
        elif step.kind == "?":
            self._wait_for(step.command)
        elif step.kind == "&":
            name, plain = step.command.split(" ", 1)
            command = in_form(plain, form, self._verbs)
            self._start(name, command or plain, command is not None)
        else:
            yield from self._finish(step, form)

    def _call(self, command: str) -> subprocess.CompletedProcess[str]:
        """On a busy machine, a benchmark may ask for more time than $TIME."""
        for time in ("50ms", "1s", "20s"):
            done = self.run(command.replace("$TIME", time))
            if "$TIME" not in command or "give a longer --time" not in done.stderr:
                break
        return done

    def _wait_for(self, command: str) -> None:
        try:
            wait_until(lambda: self.run(command).returncode == 0, command)
        except Failed as why:
            raise Failed(f"{why}\n{self.run(f'{command}; tail -n 3 *.err').stdout}") from None

    def _start(self, name: str, command: str, has_form: bool) -> None:
        with open(self.folder / f"{name}.out", "wb") as output, open(self.folder / f"{name}.err", "wb") as errors:
            self._jobs[name] = (subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=self.folder, env=self._variables,
                                                 stdin=subprocess.PIPE, stdout=output, stderr=errors, start_new_session=True), has_form)

    def _finish(self, step: Step, form: str) -> Iterator[Outcome]:
        job, has_form = self._jobs[step.command]
        if step.kind == ">":
            job.terminate()
            job.wait(PATIENCE)
        job.communicate(timeout=PATIENCE)  # closes its input
        del self._jobs[step.command]
        if has_form:
            yield step, form, self._result((self.folder / f"{step.command}.out").read_text(encoding="utf-8"), job.returncode)

    def _result(self, output: str, code: int) -> Result:
        for name, text in (*self._addresses.items(), ("PWD", str(self.folder))):
            output = output.replace(text, f"${name}")
        return Result.of(output, code)

    def _kill_jobs(self) -> None:
        for job, _ in self._jobs.values():
            if job.poll() is None:
                os.killpg(job.pid, signal.SIGKILL)
            job.communicate()


def play(program: Path, verbs: Verbs, steps: Sequence[Step]) -> list[Outcome]:
    """Plays the steps twice, side by side: once for text, and once for JSON."""
    def outcomes(session: Session, form: str) -> list[Outcome]:
        sections = {step.section for step in steps if in_form(step.command, form, verbs)}
        return [outcome for step in steps if step.section in sections for outcome in session.play(step, form)]

    with Session(program, verbs) as first, Session(program, verbs) as second, ThreadPoolExecutor(2) as pool:
        found = [outcome for each in pool.map(outcomes, (first, second), ("text", "json")) for outcome in each]
    return found
