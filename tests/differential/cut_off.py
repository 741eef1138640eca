"""A mount is cut off beyond its session, while calls by path wait in each of their steps.

Each call works on `d/e/f` in a folder of its own. It waits at the first name that its kernel lacks,
or in its last step, or for the lock that another call holds. Meanwhile a rival may work there."""
import itertools
import os
import random
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from context import Context
from mounting import Mount
from support import brokers_of, wait_until

from .cable import Cable
from .program import Call
from .results import Error, Mismatch, expect
from .runner import Mode, Trial

CALLS = 40
HANG_SECONDS = 120
FIRST, OLD_WORK, LATER = b"first", b"old work", b"later work"
MODE, OLD_MODE = 0o644, 0o600
WAY = ("d", "d/e", "d/e/f")


def save(path: Path, content: bytes, directory: int | None = None) -> None:
    file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, MODE, dir_fd=directory)
    try:
        os.write(file, content)
    finally:
        os.close(file)


def save_after_cd(folder: Path) -> None:
    directory = os.open(folder / "d", os.O_PATH)
    try:
        save(Path("e/order"), OLD_WORK, directory)
    finally:
        os.close(directory)


State = tuple[bytes, int] | None  # of a name: content and mode
# With the state of `f` after each.
CHANGES: dict[str, tuple[Callable[[Path], object], State]] = {
    "rename_onto": (lambda at: os.rename(at / "d/e/new", at / "d/e/f"), (OLD_WORK, MODE)),
    "rename_away": (lambda at: os.rename(at / "d/e/f", at / "d/e/away"), None),
    "unlink": (lambda at: os.unlink(at / "d/e/f"), None),
    "truncate": (lambda at: os.truncate(at / "d/e/f", 0), (b"", MODE)),
    "save": (lambda at: save(at / "d/e/f", OLD_WORK), (OLD_WORK, MODE)),
    "chmod": (lambda at: os.chmod(at / "d/e/f", OLD_MODE), (FIRST, OLD_MODE)),
    "cd": (save_after_cd, (FIRST, MODE))}


def replace_file(folder: Path) -> None:
    save(folder / "later", LATER)
    os.rename(folder / "later", folder / "d/e/f")


def replace_directory(folder: Path) -> None:
    os.rename(folder / "d", folder / "done")
    os.makedirs(folder / "d/e")
    save(folder / "d/e/f", LATER)


RIVALS: dict[str, Callable[[Path], None]] = {
    "none": lambda at: None, "write": lambda at: save(at / "d/e/f", LATER),
    "replace": replace_file, "replace_directory": replace_directory}


def state_of(path: Path) -> State:
    return (path.read_bytes(), path.stat().st_mode & 0o777) if path.exists() else None


class CutOffTrial(Trial):
    """`known`: so many names of the path are in the kernel. `behind`: another call locks `e`.
    With the call freeze(), the mount stands still. Else its network fails."""

    def __init__(self, mode: "CutOff") -> None:
        self._mode = mode
        self._freezes = False
        self._calls: dict[str, Call] = {}  # by folder

    def generate(self, chance: random.Random) -> Iterator[Call]:
        if chance.random() < 0.3:
            yield Call("A", "freeze", {})
        for name in chance.choices(list(CHANGES), k=CALLS):
            yield Call("A", name, {"known": 0 if name == "cd" else chance.randint(0, len(WAY)),
                                   "behind": chance.random() < 0.3,
                                   "rival": chance.choice(list(RIVALS))})

    def admits(self, call: Call) -> bool:
        return True

    def perform(self, call: Call) -> None:
        if call.name == "freeze":
            self._freezes = True
            return
        folder = self._mode.new_name()
        self._calls[folder] = call
        os.makedirs(self._mode.island / f"{folder}/d/e")
        for name, content in ("f", FIRST), ("new", OLD_WORK), ("held", b""):
            save(Path(self._mode.island / f"{folder}/d/e/{name}"), content)

    def _fill_caches(self) -> None:
        self._mode.island.evict_names()
        for folder, call in self._calls.items():
            for path in ["", *WAY[:call["known"]], *["d/e/held"] * self._is_behind(call)]:
                os.stat(self._mode.island / f"{folder}/{path}")

    @staticmethod
    def _is_behind(call: Call) -> bool:
        return bool(call["behind"] and call["known"] >= 2)

    def _begin(self, pool: ThreadPoolExecutor, work: Callable[[Path], object],
               folder: str) -> Future[Error | None]:
        """Returns when the call waits in the kernel."""
        thread: Future[int] = Future()

        def run() -> Error | None:
            thread.set_result(threading.get_native_id())
            try:
                work(Path(self._mode.island / folder))
            except OSError as error:
                return Error.of(error)
            return None

        outcome = pool.submit(run)
        place = Path(f"/proc/self/task/{thread.result()}/wchan")
        wait_until(lambda: outcome.done() or "futex" not in place.read_text(), "its start")
        return outcome

    def finish(self) -> None:
        mode = self._mode
        self._fill_caches()
        session = mode.session_of_island()
        with ThreadPoolExecutor(2 * CALLS) as pool:
            with mode.island.frozen() if self._freezes else mode.cable.cut():
                for folder, call in self._calls.items():
                    if self._is_behind(call):
                        self._begin(pool, lambda at: os.unlink(at / "d/e/held"), folder)
                outcomes = {folder: self._begin(pool, CHANGES[call.name][0], folder)
                            for folder, call in self._calls.items()}
                wait_until(lambda: session not in mode.sessions(), "the end of the session", 90)
                for folder, call in self._calls.items():
                    RIVALS[call["rival"]](Path(mode.rival / folder))
            errors = {folder: outcome.result(HANG_SECONDS) for folder, outcome in outcomes.items()}
        for folder, call in self._calls.items():
            try:
                self._judge(call, errors[folder], Path(mode.rival / folder))
            except Mismatch as mismatch:
                raise Mismatch(f"{call}: {mismatch}") from mismatch

    def _judge(self, call: Call, error: Error | None, folder: Path) -> None:
        has_rival = call["rival"] != "none"
        wanted = (LATER, MODE) if has_rival else CHANGES[call.name][1]
        expect(state_of(folder / "d/e/f"), wanted, "f")
        if call["rival"] == "replace_directory":
            expect({name: state_of(folder / "done/e" / name) for name in ("f", "order")},
                   {"f": (FIRST, MODE), "order": None}, "the directory that has moved")
        if call.name == "cd":
            expect((error, state_of(folder / "d/e/order")), (None, (OLD_WORK, MODE)), "the order")
        else:
            expect(error is not None, has_rival, f"whether the call fails ({error})")


class CutOff(Mode):
    name = "cut-off"

    def __init__(self, t: Context, *options: str) -> None:
        os.umask(0o022)
        self._cluster = t.cluster(storages=1, replicas=1, settings="[head]\nmount-lease = 6s\n")
        self.cable = Cable(brokers_of(self._cluster)[0])
        t.at_end(self.cable.end)
        # Under a lease, a call may end before the mount knows of the cut.
        self.island = Mount(self._cluster, "attributes-last=1h", "leases=off", "find-heads=no",
                            flags=("--broker", self.cable.address))
        self.rival = Mount(self._cluster, "attributes-last=0", *options)
        self._numbers = itertools.count(1)

    def new_name(self) -> str:
        return f"call-{next(self._numbers)}"

    def sessions(self) -> list[int]:
        listed = self._cluster.ctl("--json", "mount", "list", "--all").json
        return [each["mount"] for each in listed]

    def session_of_island(self) -> int:
        def living() -> int:
            number = self.island.listed()["status"]["mount"]
            return int(number) if number in self.sessions() else 0
        return int(wait_until(living, "a session of the mount", 90))

    def trial(self) -> CutOffTrial:
        return CutOffTrial(self)
