"""What deploy/manual/use/mount.md promises when several machines use a file.

The local folder shows each change at once. A mount need not: it may keep writes until a close, and
an open file may show an old state. This model knows when the two must agree."""
import dataclasses
import enum
from pathlib import Path
from typing import Any

from .program import Call
from .reference import Handle, Reference
from .results import Error

WRITES_LATER = {"write", "store", "copy"}  # they may wait in the mount
WRITES_AT_ONCE = {"truncate", "fallocate", "put"}
NEED_A_CURRENT_FILE = {"store", "copy", "fallocate"}  # they build on its bytes or its size
CHANGE_NOTHING = {"read", "load", "stat", "access", "readlink", "xattrs", "list", "is_locked",
                  "get"}
MAY_BE_OLD_BY_PATH = {"stat", "access", "readlink", "xattrs"}


class Promise(enum.Enum):
    SAME = "the result of the local folder"
    NO_ERROR = "an old result"
    OLD_CONTENT = "the content before the put, or ESTALE"
    NOTHING = "any result"


@dataclasses.dataclass
class View:
    """What a descriptor and its mappings must show, and what they owe to other machines."""
    has_content: bool
    has_attributes: bool
    uncommitted: bool = False
    locks: set[str] = dataclasses.field(default_factory=set)  # their ways
    replaced: bool = False  # by a put
    old_content: bytes | None = None  # if the descriptor had it at the put


def changes_content(call: Call) -> bool:
    return call.name in WRITES_LATER | WRITES_AT_ONCE or "TRUNC" in call.words()


def is_removed_directory(handle: Handle) -> bool:
    return handle.is_directory and handle.status().st_nlink == 0


class Promises:
    def __init__(self, reference: Reference) -> None:
        self._reference = reference
        self._views: dict[Handle, View] = {}  # by descriptor, also a closed one with a mapping

    def view(self, name: str) -> View:
        handle = self._reference.handles[name]
        return self._views[handle.mapped_from or handle]

    def _own(self, machine: str, ino: int) -> list[View]:
        return [view for handle, view in self._views.items()
                if handle.ino == ino and handle.machine == machine]

    def _others(self, machine: str, ino: int) -> list[View]:
        return [view for handle, view in self._views.items()
                if handle.ino == ino and handle.machine != machine]

    def waits_elsewhere(self, machine: str, ino: int) -> bool:
        """Whether another machine has writes to the file that it may commit at any moment."""
        return any(view.uncommitted for view in self._others(machine, ino))

    def allows(self, call: Call) -> bool:
        """Whether the state after the call is defined."""
        views = [self.view(name) for name in call.handles()]
        if any(view.replaced for view in views):
            return call.name in ("read", "close", "unmap")
        if any(is_removed_directory(self._reference.handles[name]) for name in call.handles()):
            return call.name == "close"
        if call.name in NEED_A_CURRENT_FILE and not all(view.has_content for view in views):
            return False
        if changes_content(call) or call.name in ("utimes", "get"):
            subject = self._reference.subject(call)
            return subject is None or not self.waits_elsewhere(call.by, subject.st_ino)
        return True

    def promise(self, call: Call) -> Promise:
        """Of a call that is about to run."""
        if call.name not in CHANGE_NOTHING or call.name == "is_locked":
            return Promise.SAME
        if "fd" not in call.arguments:
            return Promise.NOTHING if call.name in MAY_BE_OLD_BY_PATH else Promise.SAME
        view = self.view(call["fd"])
        by_pages = not call.words().isdisjoint({"load", "mmap"})  # a missing page is an error
        if view.replaced:
            exact = view.old_content is not None and call.words().isdisjoint({"mmap", "SEEK_DATA"})
            return Promise.OLD_CONTENT if exact else Promise.NOTHING
        if view.has_content if call.name in ("read", "load") else view.has_attributes:
            return Promise.SAME
        return Promise.NOTHING if by_pages else Promise.NO_ERROR

    def perform(self, call: Call) -> Any:
        """Makes the call in the local folder, notes its effects and returns its result."""
        before = [self._reference.subject(call)]
        if "EXCHANGE" in call.words():
            before.append(self._reference.status(call["new"], follow=False))
        view = self.view(call.handles()[0]) if call.handles() else None
        if call.name == "put" and before[0]:
            self._note_put(call, before[0].st_ino)
        result = self._reference.perform(call)
        if call.name == "lock" and view and before[0]:
            self._note_lock(call, view, before[0].st_ino, granted=result is None)
        if isinstance(result, Error):
            return result
        if call.name == "open":
            self._note_open(call)
        if call.name not in CHANGE_NOTHING and call.words() != {call.by, "open", "RDONLY"}:
            self._age_attributes(call.by)
        for ino in [status.st_ino for status in before if status]:
            self._note_content(call, view, ino)
        self._forget_closed()
        return result

    def _note_open(self, call: Call) -> None:
        """An open sees all that any machine has closed before."""
        handle = self._reference.handles[call["fd"]]
        current = not self.waits_elsewhere(call.by, handle.ino)
        self._views[handle] = View(has_content=current, has_attributes=current and handle.is_file)

    def _note_put(self, call: Call, ino: int) -> None:
        for view in self._others(call.by, ino):
            if view.has_content and not view.replaced:
                view.old_content = Path(self._reference.local_path(call["path"])).read_bytes()
            view.replaced = True

    def _note_lock(self, call: Call, view: View, ino: int, granted: bool) -> None:
        """The next holder of a lock sees the writes of the last."""
        way, own = call["way"], self._own(call.by, ino)
        if granted and call["kind"] != "none":
            is_new = not any(each.locks for each in own)
            view.has_content |= is_new and not self.waits_elsewhere(call.by, ino)
            view.locks.add(way)
        elif granted and not call.arguments.get("size") and not call.arguments.get("offset"):
            view.uncommitted &= way not in view.locks
            for each in own if way == "posix" else [view]:
                each.locks.discard(way)
        elif way == "flock":  # Caller.lock() drops it
            view.locks.discard(way)

    def _note_content(self, call: Call, view: View | None, ino: int) -> None:
        if changes_content(call):
            for other in self._others(call.by, ino):
                other.has_content = False
        if call.name in WRITES_LATER:
            writer = self.view(call["to" if call.name == "copy" else "fd"])
            writer.uncommitted |= call.words().isdisjoint({"RWF_DSYNC"})
        elif call.name in ("fsync", "msync", "close") and view:
            view.uncommitted = False
        elif call.name in ("rename", "link") and self._gave_a_name(call):
            for own in self._own(call.by, ino):  # no file gets a new name before its content
                own.uncommitted = False
        if call.name == "close":
            for own in self._own(call.by, ino):
                own.locks.discard("posix")

    def _gave_a_name(self, call: Call) -> bool:
        """A rename between two names of one file does nothing."""
        old, new = (self._reference.status(path, follow=False) for path in call.paths())
        return call.name == "link" or not (old and new and old.st_ino == new.st_ino)

    def _age_attributes(self, machine: str) -> None:
        for handle, view in self._views.items():
            view.has_attributes &= handle.machine == machine

    def _forget_closed(self) -> None:
        used = {handle.mapped_from or handle for handle in self._reference.handles.values()}
        self._views = {handle: view for handle, view in self._views.items() if handle in used}
