"""The system tests: which there are, and which files decide their results."""
import functools
import json
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

FOLDER = "tests/system"
SUPPRESSIONS = "tests/tsan.supp"  # only ThreadSanitizer reads them
# All files count but the pages, the other system tests, and tests of other kinds.
COMMON = ("*", "!*.md", f"!{FOLDER}/*.py", "!tests/actors/*", "!tests/broker/*", "!tests/cli/*",
          "!tests/fuzz/*", "!tests/mutants/*", "!tests/sim/*", "!tests/layers/*", "!*_test.cc",
          "!.ci/*", "!tests/clang_tidy.py", f"!{SUPPRESSIONS}")
# A test whose text matches an expression reads these files too.
READ_TOO = {r"""^(?!@.*shows\().*\.md["']""": ("*.md",),
            r"tests/layers": ("tests/layers/*", ".ci/*"),
            r"tests/mutants": ("tests/mutants/*",),
            r"run\.FILES|differential[/\"]": (f"{FOLDER}/*.py",),  # they import further files
            r"clang_tidy": ("tests/clang_tidy.py",)}
# A file imports another one, or starts it as a program.
USE = re.compile(r"""^ *(?:from|import) (\w+)|(\w+)\.py["']""", re.M)


class Batch(NamedTuple):
    """One test, or the tests of a file that share a cluster."""
    file: str
    tests: list[str]
    layer: str
    lane: str


@functools.cache
def batches() -> list[Batch]:
    listed = subprocess.check_output([f"{FOLDER}/run.py", "--batches"], text=True)
    return [Batch(**json.loads(line)) for line in listed.splitlines()]


@functools.cache
def text_of(name: str) -> str:
    path = Path(FOLDER, f"{name}.py")
    return path.read_text(encoding="utf-8") if path.exists() else ""


def is_large(batch: Batch) -> bool:
    """In the last layer. Most files have one size for all layers."""
    return batch.layer == "release" or re.search(r"\.full\b", text_of(batch.file)) is not None


@functools.cache
def used_by(name: str) -> set[str]:
    return set(filter(text_of, map("".join, USE.findall(text_of(name)))))


@functools.cache
def read_by(name: str) -> list[str]:
    return [pattern for sign, patterns in READ_TOO.items() if re.search(sign, text_of(name), re.M)
            for pattern in patterns]


@functools.cache
def sources_of(file: str) -> tuple[str, ...]:
    used: set[str] = set()
    found = {file, "run"}
    while found:
        used |= found
        found = set().union(*map(used_by, found)) - used
    return (*COMMON, *sorted({pattern for name in used
                              for pattern in (f"{FOLDER}/{name}.py", *read_by(name))}))
