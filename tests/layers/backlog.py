"""Knows which pieces of the long layers have not passed on the present sources."""
from piece import Outcome, Piece
from record import Entry, Record
from sources import Sources


class Backlog:
    def __init__(self, record: Record):
        self._record = record
        self._sources = Sources()  # before the builds

    def _last(self, piece: Piece) -> Entry | None:
        return self._record.last(piece.name, self._sources.digest(piece))

    def digest_of(self, patterns: tuple[str, ...]) -> str:
        return self._sources.digest_of(patterns)

    def seconds_of(self, piece: Piece) -> float | None:
        """The processor time of its first run, so that a second run changes no plan."""
        last = self._last(piece)
        return last.processor_seconds if last else None

    def due(self, pieces: list[Piece]) -> list[Piece]:
        """The stalest come first: those that never ran, then those that ran longest ago."""
        left = [piece for piece in pieces if not ((last := self._last(piece)) and last.has_passed)]
        return sorted(left, key=lambda piece: self._record.last_run(piece.name))

    def note(self, piece: Piece, outcome: Outcome) -> None:
        # After an edit during this call, nothing tells which sources the piece has seen.
        if outcome.failed or Sources().stamps(piece) == self._sources.stamps(piece):
            self._record.add(piece.name, self._sources.digest(piece), outcome)

    def summary(self, pieces: list[Piece]) -> list[str]:
        lines = [f"{last.verdict} on these sources: {last.piece}"
                 for last in map(self._last, pieces)
                 if last and last.verdict in ("failed", "flaky")]
        return [*lines, f"{len(self.due(pieces))} of {len(pieces)} pieces remain"]
