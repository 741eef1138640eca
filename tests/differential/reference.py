"""The local folder that gives the right results, and what is open in it."""
import dataclasses
import os
import shutil
import stat
from typing import Any

from .program import Call, split_path
from .results import Error
from .rig import make_open_folder
from .worker import Worker


@dataclasses.dataclass(eq=False)
class Handle:
    """A descriptor or a mapping of the program."""
    name: str
    machine: str
    user: int  # who has opened it
    flags: set[str]
    pin: int  # an O_PATH descriptor of the test for the same local file
    mapped_from: "Handle | None" = None

    def __post_init__(self) -> None:
        self.ino = self.status().st_ino
        self.is_file = stat.S_ISREG(self.status().st_mode)
        self.is_directory = stat.S_ISDIR(self.status().st_mode)

    def status(self) -> os.stat_result:
        return os.fstat(self.pin)

    @property
    def path(self) -> str:
        return f"/proc/self/fd/{self.pin}"

    @property
    def readable(self) -> bool:
        return self.is_file and not self.flags.isdisjoint({"RDONLY", "RDWR"})

    @property
    def writable(self) -> bool:
        return self.is_file and not self.flags.isdisjoint({"WRONLY", "RDWR"})


class Reference:
    """The generator and the rules look only at this folder. A look at the mount would refresh its
    caches, and so hide faults."""

    def __init__(self, folder: str, workers: dict[str, Worker]) -> None:
        self.folder, self._workers = folder, workers
        self.handles: dict[str, Handle] = {}
        make_open_folder(folder)
        for worker in workers.values():
            worker.ask("enter", folder=folder)

    def perform(self, call: Call) -> Any:
        worker = self._workers[call.by]
        result = worker.perform(call)
        if isinstance(result, Error):
            return result
        if call.name == "open":
            pin = os.open(worker.ask("proc_path", fd=call["fd"]), os.O_PATH)
            flags = set(call["flags"].split("|"))
            self.handles[call["fd"]] = Handle(call["fd"], call.by, call.user, flags, pin)
        elif call.name == "map":
            file, name = self.handles[call["fd"]], call["mapping"]
            flags = {"RDWR" if call["writable"] else "RDONLY"}
            self.handles[name] = Handle(name, call.by, file.user, flags, os.dup(file.pin), file)
        elif call.name in ("close", "unmap"):
            os.close(self.handles.pop(call["fd"]).pin)
        return result

    def local_path(self, path: str) -> str:
        base, rest = split_path(path)
        return os.path.join(self.handles[base].path if base else self.folder, rest).rstrip("/")

    def status(self, path: str, follow: bool = True) -> os.stat_result | None:
        of_descriptor = split_path(path)[1] == ""
        try:
            return os.stat(self.local_path(path), follow_symlinks=follow or of_descriptor)
        except OSError:
            return None

    def subject(self, call: Call) -> os.stat_result | None:
        """The file whose content or attributes the call changes or shows, if it exists."""
        if "path" in call.arguments:
            return self.status(call["path"], follow=call.name not in ("rename", "link", "unlink"))
        return self.handles[call["to" if call.name == "copy" else "fd"]].status()

    def paths(self, below: str = "") -> dict[str, int]:
        """The type (S_IFMT) of each path. Each file system gives them in the same order."""
        found = {}
        for name in sorted(os.listdir(os.path.join(self.folder, below))):
            path = os.path.join(below, name)
            found[path] = stat.S_IFMT(os.lstat(self.local_path(path)).st_mode)
            if found[path] == stat.S_IFDIR:
                found |= self.paths(path)
        return found

    def remove(self) -> None:
        while self.handles:
            os.close(self.handles.popitem()[1].pin)
        shutil.rmtree(self.folder)
