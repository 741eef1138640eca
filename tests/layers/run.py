"""Installs packages, builds, and runs a layer of the tests. It ends with
"N passed, N failed, N skipped". Above that line it says why each test was skipped.

Without a flag it runs the first layer: unit tests, some seeds of each simulation, a system test
for each promise of the manual, and the lint of scripts.

The other layers consist of pieces. A record keeps which have passed, and on which sources. A call
takes the others, the stalest first. The output of each piece is in build/test-logs/.
"""
import argparse
import fnmatch
import math
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import catalog
from backlog import Backlog
from piece import Outcome, Piece
from record import Record
from report import Report
from scheduler import Scheduler

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
LOGS = ROOT / "build/test-logs"
RELEASE_TOOLS = CACHE / "zdfs-release-tools"


def minutes(text: str) -> float:
    if not float(text) >= 0:
        raise ValueError(text)
    return float(text)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="test.sh", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    for flags, meaning in {
        "--deep": "sanitizers, clang-tidy, more seeds, the other system tests, and Linux 6.1",
        "--release": "all tests at full size, hours of new seeds, ThreadSanitizer, fuzzers, "
                     "mutants, upgrades, containers, Kubernetes, and both Debian systems",
        "--quick": "the first two layers, without sanitizers and clang-tidy",
        "--nightly --soak": "all three layers",
        "--sample": "the deep system tests, first those of the folders that have changed",
        "--tidy": "add clang-tidy to the first layer",
        "--no-skips": "a skipped test has failed",
        "--no-warnings": "a build that prints a warning has failed",
        "--list": "print the pieces that would run, and end",
    }.items():
        parser.add_argument(*flags.split(), action="store_true", help=meaning)
    parser.add_argument("--minutes", type=minutes, default=math.inf, metavar="N",
                        help="start no piece after N minutes")
    parser.add_argument("--only", action="append", metavar="TEXT",
                        help="only the pieces with this text in their names; * matches anything")
    parser.add_argument("--record", type=Path, default=CACHE / "zdfs-tests/record.jsonl",
                        metavar="FILE", help="default: %(default)s; /dev/null runs all again")
    options = parser.parse_args()
    options.record = options.record.absolute()
    options.deep |= options.quick or options.nightly
    options.release |= options.nightly
    options.long = options.deep or options.release or options.sample
    options.first = options.quick or options.nightly or not options.long
    if options.sample and (options.deep or options.release):
        parser.error("--sample is a part of --deep; give it without another layer")
    if options.first and options.minutes != math.inf:
        parser.error("the first layer always runs in full; give --minutes with --deep or --release")
    return options


def set_environment() -> None:
    for name in ("DFS_CONFIG", "DFS_TICKET", "DFS_TICKET_DIR",  # left from quickstart.sh
                 "PYTHONDONTWRITEBYTECODE"):  # each system test imports many files
        os.environ.pop(name, None)
    os.environ.update(ASAN_OPTIONS="detect_stack_use_after_return=1",
                      UBSAN_OPTIONS="halt_on_error=1:print_stacktrace=1",
                      TSAN_OPTIONS=f"suppressions={ROOT}/tests/tsan.supp")


def offer_release_tools() -> None:
    """The caller's own programs win."""
    os.environ["PATH"] += f":{RELEASE_TOOLS}/bin"
    for name, path in (("DFS_PYTHON", "bin/python"), ("DFS_TERRAFORM_PLUGINS", "plugins")):
        if (tool := RELEASE_TOOLS / "packages" / path).exists():
            os.environ.setdefault(name, str(tool))


def install(options: argparse.Namespace) -> None:
    begun = time.monotonic()
    flags = ["--tests" if options.long else "--first", *(["--tidy"] if options.tidy else []),
             *(["--release"] if options.release else [])]
    if subprocess.call(["deploy/packages.sh", *flags]) != 0:
        raise SystemExit("test.sh: packages are missing")
    toolchain = subprocess.check_output(["deploy/toolchain.sh", "--node"], text=True)
    os.environ["PATH"] = f"{toolchain.strip()}:{os.environ['PATH']}"
    # A test says that it is skipped if it lacks one of these tools.
    installers = [["tests/console/run.sh", "--install-node"]]
    if options.long:
        installers = [["tests/console/run.sh", "--install"], ["tests/system/kube_tools.sh"],
                      ["tests/system/minio_tools.sh"]]
    if options.release:
        installers.append(["tests/system/release_tools.sh", str(RELEASE_TOOLS)])
    LOGS.mkdir(parents=True, exist_ok=True)
    with open(LOGS / "tools.log", "wb") as log:
        for command in installers:
            if subprocess.call(["timeout", "--foreground", "900", *command],
                               stdin=subprocess.DEVNULL, stdout=log, stderr=log) != 0:
                print(f"{command[0]} could not install its tools, see {log.name}")
    print(f"{'packages and tools':<56} {time.monotonic() - begun:5.0f} s", flush=True)


class Call:
    """Chooses the pieces that the options name, and runs them."""

    def __init__(self, options: argparse.Namespace, deadline: float):
        self._options = options
        self._record = Record(options.record if options.long else Path(os.devnull))
        self._backlog = Backlog(self._record)
        self._recorded: set[str] = set()  # the names of the pieces of long layers
        self._report = Report(LOGS, allows_skips=not options.no_skips,
                              allows_warnings=not options.no_warnings)
        self._scheduler = Scheduler(self._report.log_of, self._ended, deadline)
        self._first = self._wanted(
            list(catalog.first_layer(tidy=options.tidy)) if options.first else [])
        self._sample = list(map(self._wanted, catalog.sample())) if options.sample else []
        if not (self._first or any(self._sample) or self._long()):
            raise SystemExit("test.sh: --only matches no piece; --list shows their names")

    def planned(self) -> list[Piece]:
        return sum([self._first, *self._sample, self._due()], [])

    def run(self) -> int:
        self._report.expect(self.planned())
        self._scheduler.run(self._first)
        for pieces in self._sample:
            self._run_recorded(pieces)
        # The seeds that have run tell how many more fit into their hours.
        while self._scheduler.has_time() and (pieces := self._due()):
            self._run_recorded(pieces)
        self._record.shorten()
        return self._report.finish(self._remarks())

    def _wanted(self, pieces: list[Piece]) -> list[Piece]:
        return [piece for piece in pieces if any(
            fnmatch.fnmatch(piece.name, f"*{text}*") for text in self._options.only or [""])]

    def _long(self) -> list[Piece]:
        pieces: list[Piece] = []
        if self._options.deep:
            pieces += catalog.deep_layer(sanitizers=not self._options.quick)
        if self._options.release:
            pieces += catalog.release_layer(self._backlog)
        return self._wanted(pieces)

    def _due(self) -> list[Piece]:
        return list(filter(self._scheduler.can_run, self._backlog.due(self._long())))

    def _run_recorded(self, pieces: list[Piece]) -> None:
        self._recorded.update(piece.name for piece in pieces)
        self._report.expect(pieces)
        self._scheduler.run(pieces)

    def _ended(self, piece: Piece, outcome: Outcome) -> None:
        outcome = self._report.add(piece, outcome)
        if piece.name in self._recorded:
            self._backlog.note(piece, outcome)

    def _remarks(self) -> list[str]:
        if self._options.sample:
            ran = sum(outcome.passed + outcome.failed for name, outcome
                      in self._scheduler.outcomes.items() if name in self._recorded)
            count = sum(len(batch.tests) for batch in catalog.of_layers("deep"))
            return [f"{ran} of {count} deep system tests ran"]
        # A new backlog sees the edits that were made during this call.
        return Backlog(self._record).summary(self._long()) if self._options.long else []


def main() -> int:
    options = parse_options()
    deadline = time.monotonic() + 60 * options.minutes
    os.chdir(ROOT)
    set_environment()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    if options.minutes > 0 and not options.list:
        install(options)
    if options.release:
        offer_release_tools()
    call = Call(options, deadline)
    if not options.list:
        return call.run()
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # its reader may have seen enough
    for piece in call.planned():
        print(piece.name)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"test.sh: {error}")
