"""Prints each failure at once, a line for each step, and the sum at the end."""
import dataclasses
import itertools
import re
import time
from pathlib import Path
from typing import Iterable

from piece import Outcome, Piece

# The seconds and the name of a test, as tests/system/run.py and doctest print them.
TIMED = (re.compile(r"^(?:PASS|FAIL) +([\d.]+) s +(\S+)", re.M),
         re.compile(r"^(\d+\.\d+) s: (.*)", re.M))
FAULT = re.compile(r"^FAIL |FAILED|ERROR: |runtime error| error: ")
WARNING = re.compile(r"^\S+: .*\bwarning: .*", re.M)
EXCERPT_LINES = 120
SUMMARY_LINES = 12
SUMMARY_COLUMNS = 300


@dataclasses.dataclass
class Step:
    begun: float
    ended: float = 0
    passed: int = 0
    failed: int = 0


class Report:
    def __init__(self, logs: Path, *, allows_skips: bool, allows_warnings: bool):
        self._logs = logs
        self._allows_skips = allows_skips
        self._allows_warnings = allows_warnings
        self._expected: dict[str, str] = {}  # the step of each piece that has not ended
        self._steps: dict[str, Step] = {}  # those that have no line yet
        self._passed = self._failed = 0
        self._skipped: list[str] = []
        self._failures: dict[str, list[str]] = {}  # the first lines, by the name of the piece
        self._times: set[tuple[float, str]] = set()

    def log_of(self, piece: Piece) -> Path:
        return self._logs / f"{piece.name}.log"

    def expect(self, pieces: Iterable[Piece]) -> None:
        self._expected.update((piece.name, piece.step) for piece in pieces)

    def add(self, piece: Piece, outcome: Outcome) -> Outcome:
        """The outcome as it counts: a warning may make it a failure."""
        log = self.log_of(piece)
        output = log.read_text(errors="replace") if outcome.seconds else ""
        step = self._steps.setdefault(piece.step, Step(time.monotonic() - outcome.seconds))
        step.ended = time.monotonic()
        if outcome.failed:
            show(f"{piece.name} FAILED, see {log}", excerpt(output))
            self._failures[piece.name] = first_fault(output)
        elif piece.builds and not self._allows_warnings and (warnings := WARNING.findall(output)):
            outcome = dataclasses.replace(outcome, failed=1)
            show(f"{piece.name} has warnings, see {log}", warnings[:EXCERPT_LINES])
        step.passed += outcome.passed
        step.failed += outcome.failed
        self._skipped += [f"{piece.step}: {reason}" for reason in outcome.skipped]
        self._times |= {(float(seconds), name) for form in TIMED
                        for seconds, name in form.findall(output)}
        self._expected.pop(piece.name, None)
        if piece.step not in self._expected.values():
            self._close(piece.step)
        return outcome

    def finish(self, remarks: list[str]) -> int:
        """The exit status."""
        for name in list(self._steps):
            self._close(name)
        # Many systems for CI show only the end of a long output.
        for name, lines in self._failures.items():
            show(f"\nfailed: {name}", lines)
        print("\nthe slowest tests, in seconds:")
        for seconds, name in sorted(self._times, reverse=True)[:10]:
            print(f"  {seconds:.1f} {name}")
        if self._skipped:
            print("\nskipped:", *sorted(self._skipped), sep="\n  ")
        failed, skipped = self._failed, len(self._skipped)
        if not self._allows_skips:
            failed, skipped = failed + skipped, 0
        print("", *remarks, f"{self._passed} passed, {failed} failed, {skipped} skipped", sep="\n")
        return 1 if failed else 0

    def _close(self, name: str) -> None:
        step = self._steps.pop(name)
        self._passed += step.passed
        self._failed += step.failed
        word = "FAILED" if step.failed else "ok" if step.passed else "skipped"
        print(f"{name:<30} {step.passed:6} passed {step.failed:4} failed "
              f"{step.ended - step.begun:5.0f} s  {word}", flush=True)


def excerpt(output: str) -> list[str]:
    """The lines around the first fault, or else the last lines."""
    lines = output.splitlines()
    start = next((number - 6 for number, line in enumerate(lines) if FAULT.search(line)),
                 len(lines) - EXCERPT_LINES)
    return lines[max(start, 0):][:EXCERPT_LINES]


def first_fault(output: str) -> list[str]:
    lines = itertools.dropwhile(lambda line: not FAULT.search(line), output.splitlines())
    return [line[:SUMMARY_COLUMNS] for line in itertools.islice(lines, SUMMARY_LINES)]


def show(title: str, lines: list[str]) -> None:
    print(title, *lines, sep="\n    | ", flush=True)
