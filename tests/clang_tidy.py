"""Runs clang-tidy on the named files of a finished build: clang_tidy.py BUILD FILE…

The build joins sources into units. This checks enough units to see each named file once. A unit
that passed is not checked again until one of its files changes.
"""
import concurrent.futures
import functools
import hashlib
import json
import os
import subprocess
import sys
from pathlib import Path

CHECKS = ("use-after-move", "dangling-handle", "infinite-loop", "sizeof-expression",
          "string-constructor", "suspicious-memset-usage", "undefined-memory-manipulation",
          "unused-raii", "unused-return-value", "unhandled-self-assignment")
PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "zdfs-clang-tidy"


def units_of(build: str) -> dict[str, set[str]]:
    """Each compiled source, with all files that the compiler read for it."""
    listed = subprocess.check_output(["ninja", "-C", build, "-t", "deps"], text=True)
    path_of = functools.cache(lambda line: os.path.relpath(os.path.join(build, line.strip())))
    units = ([path_of(line) for line in unit.splitlines()[1:]] for unit in listed.split("\n\n"))
    return {source: set(files) - {source} if source.endswith(".cxx") else set(files)
            for files in units
            for source in [name for name in files if name.endswith((".cxx", ".cc"))][:1]}


def chosen(units: dict[str, set[str]], wanted: set[str]) -> list[str]:
    """Sources come first, because their units bring most headers along."""
    seen: set[str] = set()
    found = []
    for name in sorted(wanted, key=lambda name: (name.endswith(".h"), name)):
        having = [unit for unit, files in units.items() if name in files]
        if having and name not in seen:
            found.append(min(having))
            seen |= units[found[-1]]
    return found


@functools.cache
def digest_of(path: str) -> str:
    return hashlib.sha256(Path(path).read_bytes()).hexdigest()


def passes(build: str, unit: str, files: set[str], wanted: set[str]) -> bool:
    options = ["--quiet", "--warnings-as-errors=*", "--header-filter=.*",
               "--checks=-*," + ",".join("bugprone-" + check for check in CHECKS),
               "--line-filter=" + json.dumps([{"name": name} for name in sorted(files & wanted)])]
    inputs = " ".join(options + sorted(map(digest_of, files)))
    mark = PASSED / hashlib.sha256(inputs.encode()).hexdigest()
    if not mark.exists():
        done = subprocess.run(["clang-tidy", "-p", build, *options, unit], capture_output=True,
                              text=True, check=False)
        if done.returncode != 0:
            print(f"{unit}:\n{done.stdout}{done.stderr}", flush=True)
            return False
        mark.touch()
    return True


def main(build: str, *names: str) -> int:
    PASSED.mkdir(parents=True, exist_ok=True)
    wanted = {name for name in names if name.endswith((".cc", ".h"))}
    units = units_of(build)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        good = list(pool.map(lambda unit: passes(build, unit, units[unit], wanted),
                             chosen(units, wanted)))
    unseen = sorted(wanted.difference(*units.values()))
    for name in unseen:
        print(f"{name}: the build in {build} did not compile it")
    failed = good.count(False) + len(unseen)
    print(f"{good.count(True)} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
