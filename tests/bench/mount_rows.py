"""The rows of the mount's benchmark that work with small files, and how one is measured."""
import argparse
import dataclasses
import os
import time
from typing import Callable, Sequence

from mount_figures import Figures
from mount_inputs import GIT, Inputs
from mount_subjects import Subject

CACHE_SECONDS = 1.2  # the kernel keeps the names and attributes of each mount for a second
IDLE_SECONDS = 5


@dataclasses.dataclass(frozen=True)
class Work:
    command: Sequence[object]  # for mount_timer.py
    count: int  # of files or commits
    before: str = ""  # a script that is not measured


@dataclasses.dataclass(frozen=True)
class Row:
    label: str
    work: Callable[[], Work]
    programs: Sequence[str] = ()
    after: str = ""  # the row that makes the files for this one
    unit: str = "s"  # or "per s" or "ms"
    again: bool = False  # it only reads, and has run once before
    needs_content: bool = True


def rows_of(inputs: Inputs, options: argparse.Namespace) -> dict[str, Row]:
    """The rows by their names on the command line. They run in this order."""
    def on_tree(script: str, before: str = "") -> Work:
        return Work(("shell", script), len(inputs.headers), before)

    def files(programs: int, count: int) -> Work:
        return Work(("files", programs, count), programs * count)

    status = f"{GIT} -C clone status"
    return {
        "tar": Row("tar x", lambda: on_tree(f"tar xf {inputs.archive}"), ["tar"]),
        "grep": Row("grep -r again", lambda: on_tree("grep -rc define tree"), ["tar", "grep"],
                    after="tar", again=True),
        "make": Row("make with nothing to do",
                    lambda: on_tree("make", f"cp {inputs.makefile} .; mkdir objects; make; "
                                            "make -q"),
                    ["tar", "make"], after="tar", again=True),
        "rm": Row("rm -rf", lambda: on_tree("rm -rf tree"), ["tar"], after="tar"),
        "clone": Row("git clone",
                     lambda: on_tree(f"{GIT} clone -q file://{inputs.repository} clone"), ["git"]),
        # Git reads each file that is as new as its index, until it has written a later index.
        "status": Row("git status again",
                      lambda: on_tree(status, f"sleep {CACHE_SECONDS}; {status}"), ["git"],
                      after="clone", again=True),
        "cp": Row("cp -a", lambda: on_tree(f"cp -a {inputs.tree} copied")),
        "rsync": Row("rsync -a", lambda: on_tree(f"rsync -a {inputs.tree}/ mirrored"), ["rsync"]),
        "npm": Row("npm install",
                   lambda: on_tree(f"cd project; {inputs.npm_install}",
                                   f"mkdir project; cp {inputs.package_json} project"), ["npm"]),
        "sqlite": Row("SQLite commits", lambda: Work(("commits", options.commits), options.commits),
                      unit="per s"),
        "files": Row("4 KiB files by 8 programs", lambda: files(8, options.small_files),
                     unit="per s", needs_content=False),
        "files-1": Row("4 KiB files by 1 program", lambda: files(1, 2 * options.small_files),
                       unit="per s", needs_content=False),
        "fsync": Row("write 4 KiB and fsync",
                     lambda: Work(("fsyncs", options.commits), options.commits), unit="ms",
                     needs_content=False),
        "unlink": Row("unlink of empty files",
                      lambda: Work(("shell", "rm empty/*"), options.headers,
                                   f"mkdir empty; cd empty; seq {options.headers} | xargs touch"),
                      unit="per s"),
        "writes": Row("random write and fsync",
                      lambda: Work(("random_writes", options.commits), options.commits,
                                   "head -c 16M /dev/urandom > written"), unit="per s"),
        "idle": Row("idle, for each second",
                    lambda: Work(("shell", f"sleep {IDLE_SECONDS}"), IDLE_SECONDS)),
    }


def measure(row: Row, subject: Subject, folder: str, figures: Figures) -> None:
    work = row.work()
    if work.before:
        subject.timed(folder, "shell", work.before)
    if row.again:
        subject.timed(folder, *work.command)
        time.sleep(CACHE_SECONDS)
    os.sync()  # what the last turn left in the page cache must not slow this one
    before = subject.counts() | subject.costs()
    seconds = subject.timed(folder, *work.command, writes=not row.again)
    after = subject.costs() | subject.counts()
    value = {"s": seconds, "ms": 1000 * seconds, "per s": work.count / seconds}[row.unit]
    figures.add(f"{row.label}, {row.unit}", subject.name, value)
    for name, first in before.items():
        last = after[name]
        each = None if first is None or last is None else (last - first) / work.count
        figures.add(row.label, subject.name, each, table=f"{name} per file or commit")
