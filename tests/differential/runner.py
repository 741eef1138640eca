"""Runs the programs of a mode, and shrinks those that fail."""
import abc
import contextlib
import dataclasses
import random
from collections.abc import Iterable, Iterator

from context import Context

from .program import Call, text_of
from .results import Mismatch
from .shrinker import shrink

AT_THE_END = "the end"


class Trial(abc.ABC):
    """One run of one program in a new folder. A wrong result raises Mismatch."""

    @abc.abstractmethod
    def generate(self, chance: random.Random) -> Iterator[Call]:
        """Each call runs before the next one is drawn, so a call can build on the former ones."""

    @abc.abstractmethod
    def admits(self, call: Call) -> bool:
        """Whether the call has a defined result now. So any part of a program is a program."""

    @abc.abstractmethod
    def perform(self, call: Call) -> None:
        """Makes the call and judges its result."""

    @abc.abstractmethod
    def finish(self) -> None:
        """Closes all that is open, and judges what is left."""

    def close(self) -> None:
        """Cleans up, also after a mismatch."""


class Mode(abc.ABC):
    """A kind of programs, with the cluster that they run on."""
    name: str
    needs_separate_daemons = False

    @abc.abstractmethod
    def __init__(self, t: Context, *options: str) -> None:
        """Starts a cluster that ends with the context. Each mount gets the options."""

    @abc.abstractmethod
    def trial(self) -> Trial:
        """Prepares the next run."""


@dataclasses.dataclass
class Failure:
    program: list[Call]
    place: str  # the name of the last call, or AT_THE_END
    problem: str

    def __str__(self) -> str:
        where = "When all is closed" if self.place == AT_THE_END else "The last call"
        return f"{text_of(self.program)}# {where}: {self.problem}"


class Runner:
    """It leaves out each call that has one of the words `without` (Call.words)."""

    def __init__(self, mode: Mode, without: Iterable[str] = ()) -> None:
        self._mode, self._without = mode, set(without)
        self.calls_made = 0

    def run_seed(self, seed: int) -> Failure | None:
        with contextlib.closing(self._mode.trial()) as trial:
            return self._run(trial, trial.generate(random.Random(seed)))

    def replay(self, program: list[Call]) -> Failure | None:
        with contextlib.closing(self._mode.trial()) as trial:
            return self._run(trial, program)

    def shrunk(self, failure: Failure, seconds: float) -> Failure:
        """The shortest program found in that time that fails in the same kind of call."""
        def failing_part(program: list[Call]) -> list[Call] | None:
            nonlocal failure
            again = self.replay(program)
            if again is None or again.place != failure.place:
                return None
            failure = again
            return again.program

        shrink(failure.program, failing_part, seconds)
        return failure

    def _run(self, trial: Trial, calls: Iterable[Call]) -> Failure | None:
        made: list[Call] = []
        place = AT_THE_END
        try:
            for call in calls:
                if self._without.isdisjoint(call.words()) and trial.admits(call):
                    made.append(call)
                    place = call.name
                    trial.perform(call)
            place = AT_THE_END
            trial.finish()
        except Mismatch as mismatch:
            return Failure(made, place, str(mismatch))
        finally:
            self.calls_made += len(made)
        return None
