"""Keeps how each piece has last ended, and on which sources.

A line is a list in JSON: a folder of names, and then an entry for each of its pieces. Of two
entries for a piece, the later one counts. So `cat` joins the records of two machines.
"""
import contextlib
import fcntl
import itertools
import json
import os
import re
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from piece import Outcome

SEEDS = re.compile(r"(.*-)(\d+)\.\.(\d+)")


class Entry(NamedTuple):
    piece: str
    time: float
    sources: str
    verdict: str  # as in Outcome, or "flaky": it has failed on these sources, and then passed
    processor_seconds: float  # of its first run on these sources
    pieces: int = 1  # in the file, one entry stands for neighbouring pieces of seeds

    @property
    def has_passed(self) -> bool:
        return self.verdict in ("passed", "flaky")


class Record:
    def __init__(self, path: Path):
        self._path = path
        self._entries: dict[str, Entry] = {}
        self._latest = 0.0
        path.parent.mkdir(parents=True, exist_ok=True)
        self._read()

    def last(self, piece: str, sources: str) -> Entry | None:
        """None if the last run was on other sources."""
        entry = self._entries.get(piece)
        return entry if entry and entry.sources == sources else None

    def last_run(self, piece: str) -> float:
        """When the piece last ran, on any sources."""
        return self._entries[piece].time if piece in self._entries else 0

    def add(self, piece: str, sources: str, outcome: Outcome) -> None:
        # A new entry is the latest, also if another machine's clock was ahead.
        entry = Entry(piece, round(max(time.time(), self._latest + 0.01), 2), sources,
                      outcome.verdict, round(outcome.processor_seconds, 1))
        self._remember(entry)
        with locked(self._path), open(self._path, "a", encoding="utf-8") as file:
            file.write("\n" + text_of([entry]))  # a kill may have cut the line before

    def shorten(self) -> None:
        """Leaves one entry for each piece."""
        if not self._path.is_file():
            return
        with locked(self._path):
            self._read()  # another call may have added entries
            new = self._path.with_name(self._path.name + ".new")
            new.write_text("\n" + text_of(joined(self._entries.values())), encoding="utf-8")
            new.replace(self._path)

    def _read(self) -> None:
        self._entries.clear()
        with open(self._path, "a+", encoding="utf-8", errors="replace") as file:
            file.seek(0)
            entries = [each for line in file for each in entries_of(line)]
        for entry in sorted(entries, key=lambda each: each.time):
            self._remember(entry)

    def _remember(self, entry: Entry) -> None:
        if former := self.last(entry.piece, entry.sources):
            entry = entry._replace(processor_seconds=former.processor_seconds)
            if former.verdict in ("failed", "flaky"):
                entry = entry._replace(verdict="flaky" if entry.has_passed else "failed")
        self._entries[entry.piece] = entry
        self._latest = entry.time


@contextlib.contextmanager
def locked(path: Path) -> Iterator[None]:
    """The lock is on the folder, because a new file replaces the record."""
    folder = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX)
        yield
    finally:
        os.close(folder)


def seeds_of(piece: str) -> tuple[str, range]:
    """The start of its name, and its seeds. Other pieces have none."""
    found = SEEDS.fullmatch(piece)
    return (found[1], range(int(found[2]), int(found[3]) + 1)) if found else (piece, range(0))


def joined(entries: Iterable[Entry]) -> list[Entry]:
    def place(entry: Entry) -> tuple[str, int]:
        name, seeds = seeds_of(entry.piece)
        return name, seeds.start

    result: list[Entry] = []
    for entry in sorted(entries, key=place):
        last = result[-1] if result else entry
        (name, seeds), (last_name, last_seeds) = seeds_of(entry.piece), seeds_of(last.piece)
        if (seeds and (name, seeds.start) == (last_name, last_seeds.stop)
                and len(seeds) * last.pieces == len(last_seeds)
                and (entry.sources, entry.verdict) == (last.sources, last.verdict)):
            result[-1] = Entry(f"{name}{last_seeds[0]}..{seeds[-1]}", max(last.time, entry.time),
                               last.sources, last.verdict,
                               last.processor_seconds + entry.processor_seconds, last.pieces + 1)
        else:
            result.append(entry)
    return result


def parts_of(entry: Entry) -> Iterator[Entry]:
    name, seeds = seeds_of(entry.piece)
    if entry.pieces == 1:
        yield entry
        return
    width = len(seeds) // entry.pieces
    for first in seeds[::width]:
        yield entry._replace(piece=f"{name}{first}..{first + width - 1}", pieces=1,
                             processor_seconds=entry.processor_seconds / entry.pieces)


def text_of(entries: Iterable[Entry]) -> str:
    def fields_of(entry: Entry) -> list[object]:
        return [os.path.basename(entry.piece), entry.time, entry.sources, entry.verdict,
                round(entry.processor_seconds, 1), *[entry.pieces] * (entry.pieces > 1)]

    folders = itertools.groupby(entries, lambda entry: os.path.dirname(entry.piece))
    return "".join(json.dumps([folder, *map(fields_of, its)], separators=(",", ":")) + "\n"
                   for folder, its in folders)


def entries_of(line: str) -> list[Entry]:
    """A damaged line has none. Its pieces run again."""
    try:
        folder, *listed = json.loads(line)
        return [part for name, when, sources, verdict, seconds, *pieces in listed
                for part in parts_of(Entry(os.path.join(folder, name), float(when), sources,
                                           verdict, float(seconds), *pieces))]
    except (ValueError, TypeError, ZeroDivisionError):
        return []
