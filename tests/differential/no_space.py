"""Programs write files from start to end, while a quota or the disk of the cluster is full.

The mount may refuse any write then. But write, fsync or close must report the refusal, and the file
must be a prefix of what was written. When there is room again, the work must go on."""
import contextlib
import dataclasses
import os
import random
import shutil
import signal
import threading
from collections.abc import Iterator
from typing import Any

from context import Context
from loop_disk import LoopDisk
from support import MIB, Cluster, Failed, wait_until

from .program import Call
from .results import Error, Mismatch, content, expect
from .rig import MACHINES, WITNESS, Rig
from .runner import Mode, Trial

ROUNDS = 10
FILES = ("a", "b")
# With the least memory, a commit starts after 2 MiB. So small programs have several under way.
MEMORY = "memory=32M"
COMMIT_BYTES = 2 * MIB
LARGE_BYTES = (MIB, COMMIT_BYTES, COMMIT_BYTES)
SMALL_BYTES = (100, 100, 4096, 60_000, 70_000)
QUOTA_BYTES = (1000, 100_000, MIB, MIB, 3 * MIB, 6 * MIB)
DISK_BYTES = 2048 * MIB  # its image is sparse
PAUSE_SECONDS_MAX = 0.2
SETTINGS = """
[head]
heartbeat = "100ms"  # the heads soon hear of a full disk
history-retention = "1s"  # the files of former programs soon free their space
[storage]
segment-size = "256M"
"""


@dataclasses.dataclass
class File:
    machine: str
    written: bytes = b""  # all that write has accepted
    durable_bytes: int = 0  # fsync or close has confirmed so many
    is_open: bool = False
    refused: bool = False  # a write has said so, and no fsync or close has followed


def write_round(chance: random.Random, machine: str, path: str) -> Iterator[Call]:
    """Small writes follow large ones, because they may fit where those did not."""
    yield Call(machine, "open", {"path": path, "flags": chance.choice(("WRONLY|APPEND", "WRONLY"))})
    sizes = (*chance.choices(LARGE_BYTES, k=chance.choice((0, 1, 1, 2))),
             *chance.choices(SMALL_BYTES, k=chance.randint(1, 2)))
    yield Call(machine, "write", {"path": path, "data": chance.getrandbits(20), "sizes": sizes,
                                  "slow_head": chance.random() < 0.6})
    if chance.random() < 0.7:
        yield Call(machine, chance.choice(("fsync", "close")), {"path": path})


class NoSpaceTrial(Trial):
    """Its calls are open(path, flags), write(path, data, sizes, slow_head), fsync(path) and
    close(path) of a mount, and set_quota(size), fill_disk() and make_room() of `admin`."""

    def __init__(self, rig: Rig, disk: LoopDisk) -> None:
        self._rig, self._disk, self._folder = rig, disk, rig.new_folder()
        self._files: dict[str, File] = {}
        self._refusals: set[Error] = set()  # the errors for which there is a reason now

    def generate(self, chance: random.Random) -> Iterator[Call]:
        machines = {path: chance.choice(MACHINES) for path in FILES}
        fills_disk = chance.random() < 0.3
        limit_at = chance.randrange(3)
        for step in range(ROUNDS):
            if step == limit_at and fills_disk:
                yield Call("admin", "fill_disk", {})
            elif step == limit_at or chance.random() < 0.1:
                yield Call("admin", "set_quota", {"size": chance.choice(QUOTA_BYTES)})
            path = chance.choice(FILES)
            yield from write_round(chance, machines[path], path)
        yield Call("admin", "make_room", {})
        for path, machine in machines.items():
            yield Call(machine, "write", {"path": path, "data": 0, "sizes": (70_000, 100)})

    def admits(self, call: Call) -> bool:
        if call.by not in MACHINES:
            return True
        file = self._files.get(call["path"], File(call.by))
        return file.machine == call.by and file.is_open != (call.name == "open")

    def perform(self, call: Call) -> None:
        if call.name == "open":
            self._files.setdefault(call["path"], File(call.by))
        getattr(self, "_" + call.name)(**call.arguments)

    # --- the mounts ---

    def _ask(self, of: str, name: str, **arguments: Any) -> Any:
        """A call on the descriptor of a file."""
        return self._rig.mounted[self._files[of].machine].ask(name, fd=of, **arguments)

    def _expect_a_reason(self, error: Error) -> None:
        if error not in self._refusals:
            raise Mismatch(f"got {error}, but the possible refusals are {list(self._refusals)}")

    def _open(self, path: str, flags: str) -> None:
        error = self._ask(path, "open", path=path, flags=flags + "|CREAT")
        if error:
            self._expect_a_reason(error)
            del self._files[path]
            return
        self._files[path].is_open = True
        self._go_to_the_end(path)

    def _go_to_the_end(self, path: str) -> None:
        end = self._ask(path, "lseek", offset=0, way="SEEK_END")
        expect(end, len(self._files[path].written), f"the size of {path}")

    def _write(self, path: str, data: int, sizes: tuple[int, ...], slow_head: bool = False) -> None:
        """With a slow head, the later pieces are in the mount before the first one is refused."""
        file = self._files[path]
        pieces = tuple(content(data + sum(sizes[:i]), size) for i, size in enumerate(sizes))
        with paused(self._rig.cluster.pid("head-1")) if slow_head else contextlib.nullcontext():
            count, error = self._ask(path, "write_all", pieces=pieces)
        file.written += b"".join(pieces)[:count]
        if error:
            self._expect_a_reason(error)
            file.refused = True

    def _fsync(self, path: str) -> None:
        self._judge_commit(path, self._ask(path, "fsync"))
        self._go_to_the_end(path)

    def _close(self, path: str) -> None:
        self._files[path].is_open = False
        self._judge_commit(path, self._ask(path, "close"))

    def _judge_commit(self, path: str, error: Error | None) -> None:
        """After a refusal, the program goes on at the end of what the file has kept."""
        file = self._files[path]
        if error:
            self._expect_a_reason(error)
        stored = self._rig.enter(WITNESS, self._folder).ask("get", path=path)
        if isinstance(stored, bytes) and (error or file.refused):
            file.written = file.written[:max(len(stored), file.durable_bytes)]
        told = "after a refusal" if error or file.refused else "without a refusal"
        expect(stored, file.written, f"{path} {told}")
        own = self._rig.mounted[file.machine].ask("get", path=path)
        expect(own, stored, f"{path} on {file.machine} {told}")
        file.durable_bytes, file.refused = len(stored), False

    # --- the administrator ---

    def _set_quota(self, size: int) -> None:
        self._refusals.add(Error("EDQUOT"))
        self._rig.cluster.ctl("quota", "set", "--bytes", str(size), self._rig.remote(self._folder))

    def _fill_disk(self) -> None:
        self._refusals.add(Error("ENOSPC"))
        self._disk.fill(left=0)

    def _make_room(self) -> None:
        """Afterwards, no call may fail. So each file first hears of its earlier refusals."""
        for path in [path for path, file in self._files.items() if file.is_open]:
            self._fsync(path)
        if Error("EDQUOT") in self._refusals:
            self._rig.cluster.ctl("quota", "remove", self._rig.remote(self._folder))
        try:
            self._clear_disk()
        except Failed as failure:
            raise Mismatch(str(failure)) from failure
        self._refusals.clear()

    def _clear_disk(self) -> None:
        if os.path.exists(self._disk.ballast):
            self._disk.clear()
            wait_for_room(self._rig.cluster)

    def finish(self) -> None:
        for path in [path for path, file in self._files.items() if file.is_open]:
            self._close(path)

    def close(self) -> None:
        for worker in self._rig.mounted.values():
            worker.ask("enter", folder="/")  # closes what a mismatch has left open
        self._clear_disk()
        shutil.rmtree(self._rig.mounts[WITNESS] / self._folder)


@contextlib.contextmanager
def paused(pid: int) -> Iterator[None]:
    """The pause also ends after a while, because the block may wait for the process."""
    timer = threading.Timer(PAUSE_SECONDS_MAX, os.kill, (pid, signal.SIGCONT))
    os.kill(pid, signal.SIGSTOP)
    try:
        timer.start()
        yield
    finally:
        timer.cancel()
        os.kill(pid, signal.SIGCONT)


def wait_for_room(cluster: Cluster) -> None:
    """Two new heartbeats of the node: the first may have left before the disk had room."""
    for _ in range(2):
        cluster.wait_nodes("up", 1)
    source = cluster.context.source(100_000)
    wait_until(lambda: cluster.begin("put", source, "/probe").wait() == 0, "room for a put")


class NoSpace(Mode):
    name = "no-space"
    needs_separate_daemons = True  # it pauses the head

    def __init__(self, t: Context, *options: str) -> None:
        def give_disk(cluster: Cluster) -> None:
            self._disk = LoopDisk(t, os.path.join(cluster.directory, "data", "storage-1"),
                                  DISK_BYTES)

        cluster = t.cluster(give_disk, storages=1, replicas=1, settings=SETTINGS)
        self._rig = Rig(t, cluster, MEMORY, *options)

    def trial(self) -> NoSpaceTrial:
        return NoSpaceTrial(self._rig, self._disk)
