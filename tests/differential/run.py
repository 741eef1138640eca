#!/usr/bin/env python3
"""Runs random programs of system calls on mounts, and prints those that give a wrong result.

It starts its own clusters, and needs root and /dev/fuse.
"""
import argparse
import contextlib
import itertools
import os
import random
import signal
import sys
import time
from collections.abc import Iterator
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path[:1] = [str(TESTS / "system"), str(TESTS)]
from differential.modes import MODES  # noqa: E402
from differential.program import Call, parse  # noqa: E402
from differential.runner import Failure, Mode, Runner  # noqa: E402
from context import Context  # noqa: E402
from marks import Conditions  # noqa: E402
from mounting import need_fuse  # noqa: E402
from support import Failed, Skipped  # noqa: E402

SEEDS_PER_CLUSTER = 200  # a cluster keeps its files and their history, so it grows
TURN_SECONDS = 60  # of one mode, with --minutes


class Session:
    def __init__(self, options: argparse.Namespace) -> None:
        self._options = options
        self._mount_options = ["write-back"] * options.write_back
        self.passed = self.failed = 0

    @contextlib.contextmanager
    def _runner(self, mode: type[Mode]) -> Iterator[Runner]:
        """On a new cluster. A failure of the cluster or a hanging call ends only this block."""
        conditions = Conditions(servers=not mode.needs_separate_daemons)
        context, failed_before = Context(self._options.bin, False, conditions), self.failed
        try:
            try:
                yield Runner(mode(context, *self._mount_options), self._options.without)
                if self.failed > failed_before:
                    print(*(f"# {line}" for line in context.logs()), sep="\n", flush=True)
            except Failed as failure:
                raise Failed("\n".join([str(failure), *context.logs()])) from failure
            finally:
                context.close(self._options.keep)
        except Failed as failure:
            self.failed += 1
            print(f"FAIL {mode.name}: {failure}", flush=True)
        except Skipped as reason:
            print(f"SKIP {mode.name}: {reason}", flush=True)
        for note in context.notes + [f"kept in {context.directory}"] * self._options.keep:
            print(f"{mode.name}: {note}", flush=True)

    def _count(self, runner: Runner, title: str, failure: Failure | None) -> None:
        if failure is None:
            self.passed += 1
            return
        self.failed += 1
        shrunk = runner.shrunk(failure, self._options.shrink_seconds)
        print(f"# FAIL {title}{' --write-back' * self._options.write_back}\n{shrunk}\n", flush=True)

    def _run_on_one_cluster(self, mode: type[Mode], seeds: range, until: float) -> None:
        with self._runner(mode) as runner:
            begun, done = time.monotonic(), 0
            for seed in itertools.takewhile(lambda _: time.monotonic() < until, seeds):
                self._count(runner, f"--mode {mode.name} --seeds {seed}", runner.run_seed(seed))
                done += 1
            print(f"{mode.name}: {done} seeds from {seeds.start}, {runner.calls_made} calls, "
                  f"{time.monotonic() - begun:.1f} s", flush=True)

    def run_seeds(self, mode: type[Mode], seeds: range) -> None:
        for start in range(0, len(seeds), SEEDS_PER_CLUSTER):
            self._run_on_one_cluster(mode, seeds[start:][:SEEDS_PER_CLUSTER], float("inf"))

    def run_new_seeds(self, modes: list[type[Mode]], seconds: float) -> None:
        end = time.monotonic() + seconds
        for mode in itertools.takewhile(lambda _: time.monotonic() < end, itertools.cycle(modes)):
            first = random.randrange(10**9)
            until = min(end, time.monotonic() + min(TURN_SECONDS, seconds / len(modes)))
            self._run_on_one_cluster(mode, range(first, first + SEEDS_PER_CLUSTER), until)

    def replay(self, mode: type[Mode], program: list[Call]) -> None:
        with self._runner(mode) as runner:
            self._count(runner, f"--mode {mode.name} --replay", runner.replay(program))


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def saved_program(path: str) -> list[Call]:
    try:
        program = parse(Path(path).read_text())
    except (OSError, ValueError) as error:
        raise argparse.ArgumentTypeError(str(error)) from error
    if not program:
        raise argparse.ArgumentTypeError(f"{path} has no calls")
    return program


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin", help="folder of dfsd and dfsctl")
    parser.add_argument("--mode", action="append", choices=MODES, help="default: all modes")
    what = parser.add_mutually_exclusive_group()
    what.add_argument("--seeds", type=seed_range, default="1-20", metavar="FIRST[-LAST]",
                      help="default: 1-20")
    what.add_argument("--minutes", type=float, help="run new seeds for this long")
    what.add_argument("--replay", type=saved_program, metavar="FILE",
                      help="run a printed program")
    parser.add_argument("--without", type=lambda text: text.split(","), default=[], metavar="WORDS",
                        help="leave out these calls, flags, ways or callers, such as "
                             "rename,RWF_NOAPPEND,sendfile,S3")
    parser.add_argument("--write-back", action="store_true", help="mount with -o write-back")
    parser.add_argument("--shrink-seconds", type=float, default=60, metavar="N",
                        help="shrink each failing program for at most this long (default: 60)")
    parser.add_argument("--keep", action="store_true", help="leave the folders for inspection")
    options = parser.parse_args()
    if options.replay and len(options.mode or ()) != 1:
        parser.error("--replay needs one --mode")
    if not os.access(os.path.join(options.bin, "dfsctl"), os.X_OK):
        parser.error(f"no dfsctl in {options.bin}; build first or give --bin")
    return options


def interrupt(*_: object) -> None:
    for each in (signal.SIGINT, signal.SIGTERM):  # a second signal must not end the cleaning
        signal.signal(each, lambda *_: None)
    raise KeyboardInterrupt


def main() -> int:
    options = parse_options()
    need_fuse()
    for each in (signal.SIGINT, signal.SIGTERM):
        signal.signal(each, interrupt)
    session, modes = Session(options), [MODES[name] for name in options.mode or MODES]
    try:
        if options.replay:
            session.replay(modes[0], options.replay)
        elif options.minutes:
            session.run_new_seeds(modes, 60 * options.minutes)
        else:
            for mode in modes:
                session.run_seeds(mode, options.seeds)
    finally:
        print(f"{session.passed} passed, {session.failed} failed")
    return 0 if session.passed and not session.failed else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("interrupted")
    except Skipped as reason:
        sys.exit(f"the test {reason}")
