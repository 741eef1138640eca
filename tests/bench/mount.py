#!/usr/bin/env python3
"""Measures mounts of ZDFS, other file systems and the local disk by turns, in one run.

Needs root and the targets dfsd, dfsctl and mount.zdfs. Each figure is the median of its rounds.
"""
import argparse
import dataclasses
import contextlib
import os
import shutil
import signal
import sys
from typing import Any, Callable, Sequence

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
import mount_large  # noqa: E402
import mount_subjects  # noqa: E402
from context import Context  # noqa: E402
from marks import QUIET  # noqa: E402
from mount_figures import Figures  # noqa: E402
from mount_inputs import Inputs  # noqa: E402
from mount_rows import Row, measure, rows_of  # noqa: E402
from mount_subjects import Subject, Zdfs, leave_out  # noqa: E402
from mounting import need_fuse  # noqa: E402
from support import MIB, Failed, Skipped  # noqa: E402

USUAL_ROWS = ("tar", "grep", "make", "rm", "clone", "status", "cp", "rsync", "npm", "sqlite",
              "files")
ALL_ROWS = (*USUAL_ROWS, "files-1", "fsync", "unlink", "writes", "idle", "large", "status-many")


def can_run(label: str, programs: Sequence[str]) -> bool:
    missing = [program for program in programs if not shutil.which(program)]
    if missing:
        leave_out(label, f"it needs {', '.join(missing)}")
    return not missing


class Benchmark:
    def __init__(self, context: Any, subjects: list[Subject], options: argparse.Namespace) -> None:
        self.context = context
        self.subjects = subjects
        self.options = options
        self.inputs = Inputs(context.memory, options.headers)
        self.figures = Figures([subject.name for subject in subjects])
        self.failed = False

    def run(self) -> None:
        options = self.options
        rows = rows_of(self.inputs, options)
        chosen = [name for name, row in rows.items()
                  if name in options.only and can_run(row.label, row.programs)]
        needed = {rows[name].after for name in chosen}
        source = self.context.source(options.mib * MIB) if "large" in options.only else None
        for number in range(options.rounds):
            print(f"round {number + 1} of {options.rounds}", file=sys.stderr)
            folder = f"round-{number}"
            first = number % len(self.subjects)  # no subject always begins
            turns = self.subjects[first:] + self.subjects[:first]
            for subject in turns:
                subject.timed(".", "shell", f"mkdir {folder}")
            for name, row in rows.items():
                if name in chosen or name in needed:
                    self.run_row(row, turns, folder, measured=name in chosen)
            if source:
                self.run_large(turns, folder, source)
        ours = [subject for subject in self.subjects if isinstance(subject, Zdfs)]
        if "status-many" in options.only and can_run("git status of many files", ["git"]):
            mount_large.large_status(ours, str(self.inputs.large_repository(options.git_files)),
                                     options.git_files, options.rounds, self.figures)

    def run_row(self, row: Row, turns: list[Subject], folder: str, measured: bool) -> None:
        for subject in turns:
            if row.needs_content and not subject.keeps_content:
                continue
            try:
                if measured:
                    measure(row, subject, folder, self.figures)
                else:
                    subject.timed(folder, *row.work().command)
            except Failed as failure:  # the other figures of a long run are still of use
                print(f"{row.label} failed on {subject.name}: {failure}", file=sys.stderr)
                self.failed = True

    def run_large(self, turns: list[Subject], folder: str, source: str) -> None:
        for subject in turns:
            mount_large.large_file(subject, folder, source, self.figures)
            if isinstance(subject, Zdfs) and subject.remote == "/default":
                mount_large.large_file_by_dfsctl(subject, folder, source, self.figures)


def some_of(*choices: object) -> Callable[[str], list[Any]]:
    """Parses a list with commas, or `all`."""
    known = {str(choice): choice for choice in choices}

    def parse(text: str) -> list[Any]:
        words = list(known) if text == "all" else text.split(",")
        if not set(words) <= set(known):
            raise argparse.ArgumentTypeError(f"choose all, or some of {','.join(known)}")
        return [known[word] for word in dict.fromkeys(words)]
    return parse


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--bin", default="build/release/bin")
    add("--old-bin", metavar="DIR", help="an older build; its default mode is the subject `old`")
    add("--only", type=some_of(*ALL_ROWS), default=USUAL_ROWS, metavar="ROW,…",
        help=f"all, or some of {', '.join(ALL_ROWS)}; by default up to files")
    add("--subjects", type=some_of(*mount_subjects.ALL), default=mount_subjects.USUAL,
        metavar="NAME,…",
        help=f"all, or some of {', '.join(mount_subjects.ALL)}; by default without null")
    add("--heads", type=some_of(1, 3, 5), default=(1, 3), metavar="N,…", help="by default 1,3")
    add("--secure", action="store_true", help="clusters with keys")
    add("--servers", action="store_true", help="one `dfsd server` for each head, up to three")
    add("--rounds", type=positive, default=3)
    add("--headers", type=positive, default=1181, help="files in the tree")
    add("--commits", type=positive, default=200, help="of the rows sqlite and fsync")
    add("--small-files", type=positive, default=250, help="for each of the 8 programs")
    add("--mib", type=positive, default=1024, help="of the row large")
    add("--git-files", type=positive, default=50000, help="of the row status-many")
    options = parser.parse_args()
    if options.servers and max(options.heads) > 3:
        parser.error("--servers starts one or three servers; give --heads 1,3")
    return options


def main() -> int:
    options = parse_options()
    need_fuse()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with contextlib.ExitStack() as stack:
        def context_of(bin_directory: str) -> Any:
            conditions = dataclasses.replace(QUIET, keys=options.secure or options.servers)
            context = Context(bin_directory, False, conditions)
            stack.callback(context.close, False)
            return context

        context = context_of(options.bin)
        old_context = context_of(options.old_bin) if options.old_bin else None
        subjects = mount_subjects.start(context, old_context, options)
        if not subjects:
            raise Failed("no subject is left")
        benchmark = Benchmark(context, subjects, options)
        stack.callback(benchmark.figures.print)
        benchmark.run()
    return int(benchmark.failed)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Failed, Skipped) as problem:
        sys.exit(f"mount.py: {problem}")
    except KeyboardInterrupt:
        sys.exit("interrupted")
