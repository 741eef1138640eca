"""Each machine has some files mapped, and the other machine makes them longer.

The two never write the same byte at the same time, so the files must get all bytes of both. Each
call acts on several files, so that it meets the mount's notices to the kernel at several stages."""
import random
from collections.abc import Iterator
from typing import Any

from context import Context

from .linux import PAGE_BYTES
from .program import Call
from .results import Error, Mismatch, content, expect
from .rig import MACHINES, WITNESS, Rig
from .runner import Mode, Trial

ROUNDS = 5
FILES = 8
FIRST_BYTES = 100
SIZES = (1, 30, 1000, PAGE_BYTES - FIRST_BYTES, PAGE_BYTES, PAGE_BYTES + 1, 70_000)
EXTENSIONS = ("append", "append", "pwrite", "truncate", "fallocate")
LOOKS = ("fstat", "fstat", "stat", "list", "SEEK_END", "open", "flock")
OTHER = dict(zip(MACHINES, reversed(MACHINES)))


def paths_of(machine: str) -> list[str]:
    return [f"{machine}{number}" for number in range(FILES)]


def mappings_of(machine: str) -> tuple[str, ...]:
    return tuple(f"mapped {path}" for path in paths_of(machine))


class GrowingMappingsTrial(Trial):
    """Its calls are extend(way, data, size), store(data, size), follow(way, data, size), load()
    and msync(). All files of one machine have the same content."""

    def __init__(self, rig: Rig) -> None:
        self._rig, folder = rig, rig.new_folder()
        rig.enter(WITNESS, folder)
        self._content = {machine: bytearray(content(0, FIRST_BYTES)) for machine in MACHINES}
        self._seen = dict.fromkeys(MACHINES, FIRST_BYTES)  # the size that each machine knows
        for machine in MACHINES:
            for path, mapping in zip(paths_of(machine), mappings_of(machine)):
                self._ask(machine, "put", path=path, data=0, size=FIRST_BYTES)
                self._ask(machine, "open", fd=path, path=path, flags="RDWR")
                self._ask(machine, "map", fd=path, mapping=mapping, writable=True)

    def generate(self, chance: random.Random) -> Iterator[Call]:
        def piece() -> dict[str, Any]:
            return {"data": chance.randrange(1, 10**7), "size": chance.choice(SIZES)}

        for _ in range(ROUNDS):
            machine = chance.choice(MACHINES)
            for _ in range(chance.randint(1, 2)):
                yield Call(OTHER[machine], "extend", {"way": chance.choice(EXTENSIONS), **piece()})
                if chance.random() < 0.5:
                    yield Call(machine, "store", piece())
            zeros = {"data": None} if chance.random() < 0.2 else {}
            yield Call(machine, "follow", {"way": chance.choice(LOOKS), **piece(), **zeros})
            yield from (Call(machine, name, {})
                        for name in ("load", "msync") if chance.random() < 0.5)

    def admits(self, call: Call) -> bool:
        return True

    def perform(self, call: Call) -> None:
        getattr(self, "_" + call.name)(call.by, **call.arguments)

    def _ask(self, machine: str, name: str, **arguments: Any) -> Any:
        result = self._rig.mounted[machine].ask(name, **arguments)
        if isinstance(result, Error):
            raise Mismatch(f"{name} on {machine}: got {result}")
        return result

    def _extend(self, machine: str, way: str, data: int, size: int) -> None:
        """Of the files that the other machine has mapped."""
        wanted = self._content[OTHER[machine]]
        for path in paths_of(OTHER[machine]):
            flags = "WRONLY|APPEND" if way == "append" else "WRONLY"
            self._ask(machine, "open", fd=path, path=path, flags=flags)
            if way == "truncate":
                self._ask(machine, way, fd=path, size=len(wanted) + size)
            elif way == "fallocate":
                self._ask(machine, way, fd=path, offset=len(wanted), size=size)
            else:
                self._ask(machine, "write", fd=path, data=data, size=size, offset=len(wanted))
            self._ask(machine, "close", fd=path)
        wanted += bytes(size) if way in ("truncate", "fallocate") else content(data, size)

    def _store(self, machine: str, data: int, size: int) -> None:
        """Up to the end that the machine knows. The file may be longer already."""
        end = self._seen[machine]
        size = min(size, end)
        for fd in mappings_of(machine):
            expect(self._ask(machine, "store", fd=fd, data=data, size=size, offset=end - size),
                   size, fd)
        self._content[machine][end - size:end] = content(data, size)

    def _follow(self, machine: str, way: str, data: int | None, size: int) -> None:
        """Stores up to the true end, as soon as the machine sees it. No data stands for zeros."""
        end = self._seen[machine] = len(self._content[machine])
        size, fds = min(size, end), mappings_of(machine)
        last = bytes(size) if data is None else content(data, size)
        expect(self._ask(machine, "store_at_end", fds=fds, way=way, end=end, last=last),
               dict.fromkeys(fds, size))
        self._content[machine][end - size:] = last

    def _load(self, machine: str) -> None:
        wanted = bytes(self._content[machine][:self._seen[machine]])
        for fd in mappings_of(machine):
            expect(self._ask(machine, "load", fd=fd, offset=0, size=len(wanted)), wanted, fd)

    def _msync(self, machine: str) -> None:
        for path, mapping in zip(paths_of(machine), mappings_of(machine)):
            self._ask(machine, "msync", fd=mapping)
            expect(self._ask(WITNESS, "get", path=path), bytes(self._content[machine]),
                   f"{path} on {WITNESS}")

    def finish(self) -> None:
        for machine in MACHINES:
            self._msync(machine)
            self._load(machine)
            for path, mapping in zip(paths_of(machine), mappings_of(machine)):
                self._ask(machine, "unmap", fd=mapping)
                self._ask(machine, "close", fd=path)


class GrowingMappings(Mode):
    name = "growing-mappings"

    def __init__(self, t: Context, *options: str, rig: Rig | None = None) -> None:
        self._rig = rig or Rig(t, t.cluster(storages=1, replicas=1), *options)

    def trial(self) -> GrowingMappingsTrial:
        return GrowingMappingsTrial(self._rig)
