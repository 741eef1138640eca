"""Two mounts append lines to one file, while programs follow it as `tail -f` does.

The heads choose the order of the lines, so no local folder can give the right result. The file
must have each line once, and those of one mount in their order. A follower must get that file."""
import itertools
import random
from collections.abc import Iterator
from typing import Any

from context import Context
from support import MIB, Failed, wait_until

from .program import Call
from .results import Error, Mismatch, expect
from .rig import MACHINES, WITNESS, Rig
from .runner import Mode, Trial

CALLS = 60
LINE_BYTES = (20, 20, 20, 300, 4096, 5000, 70_000)
WRITER, FOLLOWER = "writer", "follower"  # the two descriptors of each machine


class SharedLogTrial(Trial):
    """Its calls are append(size), fsync(), reopen(flags), follow(size) and catch_up()."""

    def __init__(self, rig: Rig) -> None:
        self._rig, self._folder = rig, rig.new_folder()
        self._lines: dict[str, list[bytes]] = {machine: [] for machine in MACHINES}
        self._followed = {machine: b"" for machine in MACHINES}
        self._numbers = itertools.count(1)
        for machine in MACHINES:
            self._open_writer(machine, "WRONLY")
            self._ask(machine, "open", fd=FOLLOWER, path="log", flags="RDONLY")

    def generate(self, chance: random.Random) -> Iterator[Call]:
        weights = {"append": 5, "follow": 5, "fsync": 2, "reopen": 1}
        # The kernel keeps the appends of a descriptor that may read in its pages.
        choices: dict[str, dict[str, tuple[Any, ...]]] = {
            "append": {"size": LINE_BYTES}, "follow": {"size": (10, 4096, MIB, MIB)},
            "reopen": {"flags": ("WRONLY", "RDWR")}, "fsync": {}}
        for name in chance.choices(list(weights), list(weights.values()), k=CALLS):
            arguments = {key: chance.choice(values) for key, values in choices[name].items()}
            yield Call(chance.choice(MACHINES), name, arguments)
        if chance.random() < 0.1:  # it waits for about a second
            yield Call(chance.choice(MACHINES), "catch_up", {})

    def admits(self, call: Call) -> bool:
        return True

    def perform(self, call: Call) -> None:
        getattr(self, "_" + call.name)(call.by, **call.arguments)

    def _ask(self, machine: str, name: str, **arguments: Any) -> Any:
        result = self._rig.mounted[machine].ask(name, **arguments)
        if isinstance(result, Error):
            raise Mismatch(f"{name} on {machine}: got {result}")
        return result

    def _open_writer(self, machine: str, flags: str) -> None:
        self._ask(machine, "open", fd=WRITER, path="log", flags=f"{flags}|CREAT|APPEND")

    def _append(self, machine: str, size: int) -> None:
        line = f"{machine} {next(self._numbers)} ".ljust(size - 1, machine.lower()).encode() + b"\n"
        expect(self._ask(machine, "write_all", fd=WRITER, pieces=(line,)), (len(line), None))
        self._lines[machine].append(line)

    def _fsync(self, machine: str) -> None:
        self._ask(machine, "fsync", fd=WRITER)

    def _reopen(self, machine: str, flags: str) -> None:
        self._ask(machine, "close", fd=WRITER)
        self._open_writer(machine, flags)

    def _follow(self, machine: str, size: int) -> None:
        self._followed[machine] += self._ask(machine, "read", fd=FOLLOWER, size=size)

    def _catch_up(self, machine: str) -> None:
        """A file that stays open shows the commits of other machines after a while."""
        for each in MACHINES:
            self._fsync(each)
        size = sum(len(line) for lines in self._lines.values() for line in lines)

        def has_all() -> bool:
            self._follow(machine, 4 * MIB)
            return len(self._followed[machine]) >= size

        try:
            wait_until(has_all, f"the follower on {machine} gets all lines")
        except Failed as failure:
            raise Mismatch(str(failure)) from failure

    def finish(self) -> None:
        for machine, fd in itertools.product(MACHINES, (WRITER, FOLLOWER)):
            self._ask(machine, "close", fd=fd)
        self._rig.enter(WITNESS, self._folder)
        log = self._ask(WITNESS, "get", path="log")
        stored = log.splitlines(keepends=True)
        expect(len(stored), sum(map(len, self._lines.values())), "the number of lines")
        for machine in MACHINES:
            own = b"".join(line for line in stored if line.startswith(machine.encode()))
            expect(own, b"".join(self._lines[machine]), f"the lines of {machine}")
            followed = self._followed[machine]
            expect(followed, log[:len(followed)], f"the follower on {machine}")
            expect(self._ask(machine, "get", path="log"), log, f"the file on {machine}")


class SharedLog(Mode):
    name = "shared-log"

    def __init__(self, t: Context, *options: str) -> None:
        self._rig = Rig(t, t.cluster(storages=1, replicas=1), *options)

    def trial(self) -> SharedLogTrial:
        return SharedLogTrial(self._rig)
