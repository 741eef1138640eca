"""Knows which pieces of the long layers have not passed on the present sources."""
from piece import Outcome, Piece
from record import Record
from sources import Sources


class Backlog:
    def __init__(self, record: Record):
        self._record = record
        self._sources = Sources()  # before the builds

    def verdict(self, piece: Piece) -> str | None:
        return self._record.verdict(piece.name, self._sources.digest(piece))

    def digest_of(self, patterns: tuple[str, ...]) -> str:
        return self._sources.digest_of(patterns)

    def seconds_of(self, piece: Piece) -> float | None:
        """The processor time of its first run, so that a second run changes no plan."""
        runs = self._record.runs(piece.name, self._sources.digest(piece))
        return runs[0].processor_seconds if runs else None

    def due(self, pieces: list[Piece]) -> list[Piece]:
        """The stalest come first: those that never ran, then those that ran longest ago."""
        return sorted((piece for piece in pieces if self.verdict(piece) != "passed"),
                      key=lambda piece: self._record.last_run(piece.name))

    def note(self, piece: Piece, outcome: Outcome) -> None:
        # After an edit during this call, nothing tells which sources the piece has seen.
        if outcome.failed or Sources().stamps(piece) == self._sources.stamps(piece):
            self._record.add(piece.name, self._sources.digest(piece), outcome)

    def summary(self, pieces: list[Piece]) -> list[str]:
        lines = []
        for piece in pieces:
            runs = self._record.runs(piece.name, self._sources.digest(piece))
            if any(run.verdict == "failed" for run in runs):
                word = "flaky" if runs[-1].verdict == "passed" else "failed"
                lines.append(f"{word} on these sources: {piece.name}")
        return [*lines, f"{len(self.due(pieces))} of {len(pieces)} pieces remain"]
