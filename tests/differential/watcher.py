"""Builds a tree from the events of inotify. It lists a directory only when it first meets it."""
import contextlib
import dataclasses
import os
import stat
import threading
from typing import NamedTuple

from inotify import Event, Inotify

from .results import Mismatch

LOSES_NAME = {"DELETE", "MOVED_FROM"}


class Seen(NamedTuple):
    """The size and the time of a directory change without an event."""
    ino: int
    mode: int
    uid: int
    size: int
    modified_ns: int

    @staticmethod
    def of(status: os.stat_result) -> "Seen":
        ino = status.st_ino & (1 << 48) - 1  # without the generation
        if stat.S_ISDIR(status.st_mode):
            return Seen(ino, status.st_mode, status.st_uid, 0, 0)
        return Seen(ino, status.st_mode, status.st_uid, status.st_size, status.st_mtime_ns)


def real_tree(folder: str) -> dict[str, Seen]:
    return {os.path.relpath(path, folder): Seen.of(os.lstat(path))
            for parent, directories, files in os.walk(folder)
            for path in (os.path.join(parent, name) for name in directories + files)}


@dataclasses.dataclass
class Directory:
    descriptor: int  # so a later rename above it cannot mislead the watcher
    entries: dict[str, Seen] = dataclasses.field(default_factory=dict)


class Watcher:
    """A thread follows the events until the folder has a name `last`."""

    def __init__(self, folder: str, last: str) -> None:
        self._inotify, self._last = Inotify(), last
        self._by_watch: dict[int, Directory] = {}
        self._by_ino: dict[int, Directory] = {}
        self._failure: Exception | None = None
        self._stops = threading.Event()
        self._top = self._enter(os.open(folder, os.O_PATH))
        self._thread = threading.Thread(target=self._follow, daemon=True)
        self._thread.start()

    def _enter(self, descriptor: int) -> Directory:
        ino, path = os.fstat(descriptor).st_ino, f"/proc/self/fd/{descriptor}"
        if ino in self._by_ino:
            os.close(descriptor)
            return self._by_ino[ino]
        directory = self._by_ino[ino] = Directory(descriptor)
        self._by_watch[self._inotify.watch(path)] = directory
        for name in os.listdir(path):
            self._look_at(directory, name)
        return directory

    def _look_at(self, directory: Directory, name: str) -> None:
        """If the name has gone again, a later event tells of that."""
        try:
            inode = os.open(name, os.O_PATH | os.O_NOFOLLOW, dir_fd=directory.descriptor)
        except OSError:
            directory.entries.pop(name, None)
            return
        with contextlib.suppress(OSError):
            seen = directory.entries[name] = Seen.of(os.fstat(inode))
            if stat.S_ISDIR(seen.mode):
                self._enter(os.dup(inode))
        os.close(inode)

    def _hear(self, event: Event) -> None:
        if event.kind == "Q_OVERFLOW":
            raise Mismatch("the queue of inotify has overflowed")
        if event.name and event.kind in LOSES_NAME:
            self._by_watch[event.watch].entries.pop(event.name, None)
        elif event.name:
            self._look_at(self._by_watch[event.watch], event.name)

    def _follow(self) -> None:
        try:
            while self._last not in self._top.entries and not self._stops.is_set():
                for event in self._inotify.read(0.05):
                    self._hear(event)
        except Exception as failure:
            self._failure = failure

    def tree(self, seconds: float) -> dict[str, Seen]:
        """Waits for the name `last`."""
        self._thread.join(seconds)
        if self._failure or self._thread.is_alive():
            raise Mismatch(f"the watcher has not heard of {self._last}: {self._failure}")
        return self._tree_of(self._top, "", ())

    def _tree_of(self, directory: Directory, prefix: str, way: tuple[int, ...]) -> dict[str, Seen]:
        tree = {prefix + name: seen for name, seen in directory.entries.items()}
        for name, seen in directory.entries.items():
            if seen.ino in self._by_ino and seen.ino not in way:
                tree |= self._tree_of(self._by_ino[seen.ino], f"{prefix}{name}/", (*way, seen.ino))
        return tree

    def close(self) -> None:
        self._stops.set()
        self._thread.join()
        self._inotify.close()
        for directory in self._by_ino.values():
            os.close(directory.descriptor)
