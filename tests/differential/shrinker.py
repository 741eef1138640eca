"""Makes a failing program short."""
import time
from collections.abc import Callable

from .program import Call


def shrink(program: list[Call], failing_part: Callable[[list[Call]], list[Call] | None],
           seconds: float) -> list[Call]:
    """Takes out ever shorter runs of calls, until each call is needed or the time is over.

    `failing_part` runs a program. It returns the calls that ran if the program failed."""
    deadline = time.monotonic() + seconds
    length = max(1, len(program) // 2)
    while True:
        before = len(program)
        end = before  # from the end, because later calls need earlier ones
        while end > 0 and time.monotonic() < deadline:
            start = max(0, end - length)
            shorter = failing_part(program[:start] + program[end:])
            if shorter is not None:
                program = shorter
            end = min(start, len(program))
        if length == 1 and len(program) == before:
            return program
        length = max(1, min(length, len(program)) // 2)
