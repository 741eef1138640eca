#!/usr/bin/env python3
"""Breaks consensus and what keeps blocks safe on purpose, and sees that the tests notice.

Each *.patch beside this file is one mutant: a line that says what it breaks, and a unified diff.
This script applies one patch at a time to a copy of the source, builds it, and runs suites until
one fails. A suite is a file of unit tests, or ten seeds of a simulation. A mutant that no suite
notices is a failure, and so is a patch that no longer applies.

    run.py                     all of them
    run.py --list              their names, and what they break
    run.py --only NAME …       some of them
    run.py --suites TEXT …     only the suites with this in their names, such as "seeds of mounts"
    run.py --workshop DIR      keeps the copy and its build there, for the next call
"""
import argparse
import fcntl
import glob
import hashlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
COPIED = ["CMakeLists.txt", "CMakePresets.json", "actors", "broker", "cli", "deploy", "messages",
          "tests"]
SUITE_SECONDS_MAX = 240  # a mutant may well make a test wait for ever
PROGRAMS = ["dfs_tests", "dfs_sim"]
# The tests of the source's form are not among them: they would catch a patch for a long line.
TEST_FOLDERS = ["tests/actors", "tests/broker", "tests/messages", "tests/sim"]
SEEDS = {"foresight": 100, "everything": 100, "codes": 100, "archive": 100, "vault": 100,
         "buckets": 100, "mounts": 200, "locks": 200, "group": 60, "cluster": 200, "servers": 60}


class Suite(NamedTuple):
    name: str
    program: str
    arguments: list[str]


def all_suites() -> list[Suite]:
    paths = [path for folder in TEST_FOLDERS
             for path in glob.glob(f"{folder}/**/*_test.cc", root_dir=ROOT, recursive=True)]
    suites = [Suite(path, "dfs_tests", [f"--source-file=*{path}", "--abort-after=1"])
              for path in sorted(paths)]
    for first in range(1, max(SEEDS.values()), 10):
        seeds = f"{first}..{first + 9}"
        suites += [Suite(f"seeds of {kind} {seeds}", "dfs_sim",
                         ["--kind", kind, "--seeds", seeds, "--once"])
                   for kind, count in SEEDS.items() if first < count]
    return suites


def stems(text: str) -> set[str]:
    return {word[:4] for word in re.findall(r"[a-z0-9]{3,}", text)}


class Mutant:
    def __init__(self, path):
        self.path = path
        self.name = os.path.splitext(os.path.basename(path))[0]
        with open(path, encoding="utf-8") as file:
            self.what = file.readline().strip()
            text = file.read()
        self.files = re.findall(r"^\+\+\+ b/(\S+)", text, re.MULTILINE)
        self.hints = re.findall(r"^Try first: (.+)", text, re.MULTILINE)

    def likeliest_first(self, suites: list[Suite]) -> list[Suite]:
        """First the suites that the patch names, then the unit tests with the most similar path."""
        own = stems(" ".join([self.name, *self.files]))
        part = "/".join(["tests", *self.files[0].split("/")[:2]])  # such as tests/actors/raft
        return sorted(suites, key=lambda suite: (
            not any(hint in suite.name for hint in self.hints),
            suite.program == "dfs_sim", not suite.name.startswith(part),
            -len(own & stems(suite.name))))


def files_in(root: str) -> dict[str, bytes]:
    tops = [pathlib.Path(root, name) for name in COPIED]
    return {str(path.relative_to(root)): path.read_bytes()
            for top in tops for path in (top, *top.rglob("*"))
            if path.is_file() and path.suffix != ".pyc"}


def compile_alone(files: dict[str, bytes], path: str) -> None:
    """Then a patch of this file builds in seconds."""
    folder = os.path.dirname(path)
    while (lists := os.path.join(folder, "CMakeLists.txt")) not in files:
        folder = os.path.dirname(folder)
    files[lists] += (f"set_source_files_properties({os.path.relpath(path, folder)} PROPERTIES\n"
                     '  SKIP_UNITY_BUILD_INCLUSION ON COMPILE_OPTIONS "-Og;-w")\n').encode()


class Workshop:
    """A copy of the source with a build of its own."""

    def __init__(self, jobs, kept):
        self.jobs = jobs
        self.kept = kept
        self.directory = os.path.abspath(kept) if kept else tempfile.mkdtemp(prefix="zdfs-mutants-")
        os.makedirs(self.directory, exist_ok=True)
        fcntl.flock(os.open(self.directory, os.O_RDONLY), fcntl.LOCK_EX)  # until this process ends
        self.source = os.path.join(self.directory, "source")
        self.build = os.path.join(self.source, "build", "release")
        self.sound = os.path.join(self.directory, "sound")  # the programs without a mutant
        self.passed = set()  # names of the suites that these programs have passed
        # A suite has the same size here, whoever calls this script.
        self.environment = {name: text for name, text in os.environ.items() if name != "DFS_SOAK"}

    def remove(self):
        if not self.kept:
            shutil.rmtree(self.directory, ignore_errors=True)

    def run(self, command, seconds=None):
        """(status, output); the status of what took too long is None."""
        process = subprocess.Popen(command, cwd=self.directory, env=self.environment,
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT, start_new_session=True)
        try:
            output, _ = process.communicate(timeout=seconds)
            return process.returncode, output.decode(errors="replace")
        except subprocess.TimeoutExpired:
            return None, f"it was not done after {seconds} s"
        finally:
            if process.poll() is None:
                # ninja ends its compilers when it is asked to end.
                process.terminate()
                try:
                    process.communicate(timeout=10)
                except subprocess.TimeoutExpired:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.communicate()

    def must(self, what, command, seconds=None):
        status, output = self.run(command, seconds)
        if status != 0:
            raise SystemExit(f"run.py: {what} failed:\n{tail(output, 40)}")

    def prepare(self, mutants):
        """It also takes out a mutant that a killed call has left in the copy."""
        wanted, present = files_in(ROOT), files_in(self.source)
        for path in sorted({path for mutant in mutants for path in mutant.files}):
            compile_alone(wanted, path)
        for name in present.keys() - wanted.keys():
            os.remove(os.path.join(self.source, name))
        digest = hashlib.sha256()
        for name, content in sorted(wanted.items()):
            digest.update(name.encode() + content)
            if present.get(name) != content:
                target = pathlib.Path(self.source, name)
                target.parent.mkdir(parents=True, exist_ok=True)
                target.write_bytes(content)
        whole = pathlib.Path(self.sound, digest.hexdigest())
        if whole.exists():
            return
        shutil.rmtree(self.sound, ignore_errors=True)
        self.must("configuring", ["cmake", "-S", self.source, "--preset", "release",
                                  "-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld -B/usr/lib/llvm-22/bin"])
        self.must("building", self.ninja(*PROGRAMS))
        shutil.copytree(os.path.join(self.build, "bin"), self.sound)
        whole.touch()

    def ninja(self, *programs):
        return ["ninja", "-C", self.build, "-j", str(self.jobs), *programs]

    def failure_of(self, suite: Suite) -> str | None:
        """The output of the suite, if it fails with the mutant and passes without it."""
        program = os.path.join(self.build, "bin", suite.program)
        status, output = self.run([program, *suite.arguments], SUITE_SECONDS_MAX)
        if status == 0:
            return None
        if suite.name not in self.passed:
            self.must(f"{suite.name} without a mutant",
                      [os.path.join(self.sound, suite.program), *suite.arguments],
                      SUITE_SECONDS_MAX)
            self.passed.add(suite.name)
        return output

    def apply(self, mutant, *options):
        return self.run(["patch", "-p1", "--batch", "--no-backup-if-mismatch", "--reject-file=-",
                         "-d", self.source, "-i", mutant.path] + list(options))


def tail(text, lines):
    return "\n".join("    | " + line for line in text.splitlines()[-lines:])


def reason(output):
    """The line that tells best what a suite noticed."""
    for pattern in (r"^(?:TEST CASE|fault):\s*(.*)$", r"^\s*fault: (.*)$",
                    r"(assertion failed: .*)$", r"^(.*FAILED.*)$"):
        found = re.search(pattern, output, re.MULTILINE)
        if found:
            return found.group(1).strip()
    lines = output.strip().splitlines()
    return lines[-1] if lines else "it ended without a word"


def judge(workshop: Workshop, mutant: Mutant, suites: list[Suite]) -> tuple[str, str]:
    """The verdict on the source as it is now, and its reason."""
    built = set()
    for suite in mutant.likeliest_first(suites):
        if suite.program not in built:
            status, output = workshop.run(workshop.ninja(suite.program))
            if status != 0:
                return "BROKEN", "it does not build:\n" + tail(output, 20)
            built.add(suite.program)
        if (failure := workshop.failure_of(suite)) is not None:
            return "caught", f"{suite.name}: {reason(failure)}"
    return "SURVIVED", mutant.what


def try_one(workshop: Workshop, mutant: Mutant, suites: list[Suite]) -> tuple[str, str]:
    status, output = workshop.apply(mutant, "--forward", "--dry-run")
    if status != 0:
        return "BROKEN", "the patch does not apply any more:\n" + tail(output, 10)
    # `patch --reverse` may put a deleted line back at another place.
    paths = [pathlib.Path(workshop.source, name) for name in mutant.files]
    originals = {path: path.read_bytes() for path in paths}
    workshop.apply(mutant, "--forward")
    verdict = judge(workshop, mutant, suites)
    for path, content in originals.items():
        path.write_bytes(content)
    return verdict


def run_all(workshop, mutants, suites):
    failed = 0
    for mutant in sorted(mutants, key=lambda mutant: mutant.files):
        begun = time.monotonic()
        verdict, why = try_one(workshop, mutant, suites)
        failed += verdict != "caught"
        print(f"{mutant.name:<38} {verdict:<8} {time.monotonic() - begun:6.1f} s  {why}",
              flush=True)
    print(f"{len(mutants) - failed} passed, {failed} failed")
    return 1 if failed else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true", help="print the mutants and do nothing")
    parser.add_argument("--only", metavar="NAME", nargs="+", help="try these mutants alone")
    parser.add_argument("--suites", metavar="TEXT", nargs="+", default=[""],
                        help="use only the suites that have such a text in their names")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 2,
                        help="compilers to run at the same time")
    parser.add_argument("--workshop", metavar="DIR", help="keep the copy and its build there")
    parser.add_argument("--prepare", action="store_true", help="only build the workshop")
    options = parser.parse_args()
    every = mutants = [Mutant(path) for path in sorted(glob.glob(os.path.join(HERE, "*.patch")))]
    if options.list:
        for mutant in mutants:
            print(f"{mutant.name:<32} {mutant.what}")
        return 0
    if options.only:
        unknown = set(options.only) - {mutant.name for mutant in mutants}
        if unknown:
            parser.error("there is no mutant called " + ", ".join(sorted(unknown)))
        mutants = [mutant for mutant in mutants if mutant.name in options.only]
    for name in ("cmake", "ninja", "patch"):
        if shutil.which(name) is None:
            raise SystemExit(f"run.py: {name} is missing; deploy/packages.sh --tests installs it")
    # What is told to stop clears up first.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    suites = [suite for suite in all_suites() if any(text in suite.name for text in options.suites)]
    if not suites:
        parser.error('no suite has such a name; try "actors/raft" or "seeds of mounts"')
    workshop = Workshop(options.jobs, options.workshop)
    try:
        workshop.prepare(every if options.workshop else mutants)
        return 0 if options.prepare else run_all(workshop, mutants, suites)
    finally:
        workshop.remove()


if __name__ == "__main__":
    sys.exit(main())
