"""Runs clang-tidy on the named files of a finished build: clang_tidy.py BUILD FILE…

A file that has passed is not checked again until it changes. Headers take most of the time, so the
files that the build has joined into a unit are checked together. With DFS_SOAK it checks all files
again, because a changed header can make an unchanged file wrong.
"""
import concurrent.futures
import functools
import hashlib
import json
import os
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = "clang-tidy-22"
CHECKS = ("use-after-move", "dangling-handle", "infinite-loop", "sizeof-expression",
          "string-constructor", "suspicious-memset-usage", "undefined-memory-manipulation",
          "unused-raii", "unused-return-value", "unhandled-self-assignment")
OPTIONS = ("--quiet", "--warnings-as-errors=*", "--header-filter=.*",
           "--checks=-*," + ",".join("bugprone-" + check for check in CHECKS))
PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "zdfs-clang-tidy"


def units_of(build: str) -> dict[tuple[str, ...], list[str]]:
    """For each command of the compiler, the files that it has read, in that order."""
    entries = json.loads(Path(build, "compile_commands.json").read_bytes())
    commands = {words[words.index("-o") + 1]: tuple(words)
                for words in (shlex.split(entry["command"]) for entry in entries)}
    listed = subprocess.check_output(["ninja", "-C", build, "-t", "deps"], text=True)
    path_of = functools.cache(lambda line: os.path.relpath(os.path.join(build, line.strip())))
    return {commands[target]: [path_of(line) for line in unit.splitlines()[1:]]
            for unit in listed.split("\n\n") if (target := unit.partition(": ")[0]) in commands}


def shares_of(units: dict[tuple[str, ...], list[str]],
              wanted: set[str]) -> dict[tuple[str, ...], list[str]]:
    """Gives each wanted file to one unit. Sources come first, so that headers can join them."""
    shares: dict[tuple[str, ...], set[str]] = {}
    read = {command: wanted.intersection(files) for command, files in units.items()}
    for name in sorted(wanted, key=lambda name: (name.endswith(".h"), name)):
        if having := [command for command in sorted(units) if name in read[command]]:
            own_source = name.removesuffix(".h") + ".cc"
            best = max(having, key=lambda each: (own_source in read[each], each in shares))
            shares.setdefault(best, set()).add(name)
    return {command: sorted(files, key=units[command].index) for command, files in shares.items()}


@functools.cache
def version() -> str:
    return subprocess.check_output([PROGRAM, "--version"], text=True).partition("\n")[0]


@functools.cache
def folder_of(compiler: str) -> Path:
    """There clang finds the C++ library of this GCC."""
    archive = subprocess.check_output([compiler, "-print-libgcc-file-name"], text=True)
    return Path(archive.strip()).parent.resolve()


@functools.cache
def mark_of(name: str) -> Path:
    how = "\0".join([version(), *OPTIONS, name, ""]).encode()
    return PASSED / hashlib.sha256(how + Path(name).read_bytes()).hexdigest()


def check(command: tuple[str, ...], files: list[str], reported: set[str]) -> None:
    """Marks the files if they pass. A source may show a fault in the template of any header."""
    flags = [word for word in command[1:command.index("-o")]
             if not word.startswith(("-W", "--param"))]
    shown = json.dumps([{"name": name} for name in sorted(reported)])
    with tempfile.NamedTemporaryFile("w", suffix=".cc") as unit:
        unit.writelines(f'#include "{os.path.abspath(name)}"\n' for name in files)
        unit.flush()
        done = subprocess.run(
            [PROGRAM, *OPTIONS, f"--line-filter={shown}", unit.name, "--", "-w",
             f"--gcc-install-dir={folder_of(command[0])}", *flags],
            env=os.environ | {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"},  # fewer page faults
            capture_output=True, text=True, check=False)
    if done.returncode != 0:
        print(done.stdout, done.stderr, sep="", flush=True)
        return
    for name in files:
        mark_of(name).touch()


def main(build: str, *names: str) -> int:
    PASSED.mkdir(parents=True, exist_ok=True)
    code = {name for name in names if name.endswith((".cc", ".h")) and os.path.exists(name)}
    if "DFS_SOAK" in os.environ:
        for name in code:
            mark_of(name).unlink(missing_ok=True)
    changed = {name for name in code if not mark_of(name).exists()}
    print(f"{len(changed)} of {len(code)} files have changed since they passed", flush=True)
    units = units_of(build)
    shares = shares_of(units, changed)
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        list(pool.map(lambda each: check(each, shares[each], code.intersection(units[each])),
                      shares))
    for name in sorted(changed.difference(*shares.values())):
        print(f"{name}: the build in {build} did not compile it")
    failed = sum(not mark_of(name).exists() for name in changed)
    print(f"{len(code) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
