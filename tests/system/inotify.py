"""inotify(7), which Python lacks."""
import ctypes
import os
import select
import struct
from typing import NamedTuple

EVENTS = {"MODIFY": 0x2, "ATTRIB": 0x4, "CLOSE_WRITE": 0x8, "MOVED_FROM": 0x40, "MOVED_TO": 0x80,
          "CREATE": 0x100, "DELETE": 0x200, "DELETE_SELF": 0x400, "MOVE_SELF": 0x800,
          "Q_OVERFLOW": 0x4000}
IS_DIRECTORY = 0x40000000
_HEADER = struct.Struct("iIII")
_LIBC = ctypes.CDLL(None, use_errno=True)


class Event(NamedTuple):
    watch: int
    kind: str
    name: str
    cookie: int
    is_directory: bool


class Inotify:
    def __init__(self) -> None:
        self._descriptor = _LIBC.inotify_init1(os.O_CLOEXEC)

    def watch(self, path: str) -> int:
        number = _LIBC.inotify_add_watch(self._descriptor, os.fsencode(path), sum(EVENTS.values()))
        if number < 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), path)
        return int(number)

    def read(self, seconds: float) -> list[Event]:
        """Those that are there, or come first within that time."""
        if not select.select([self._descriptor], [], [], seconds)[0]:
            return []
        raw, at, events = os.read(self._descriptor, 1 << 16), 0, []
        while at < len(raw):
            watch, mask, cookie, length = _HEADER.unpack_from(raw, at)
            at += _HEADER.size + length
            name = os.fsdecode(raw[at - length:at].rstrip(b"\0"))
            events += [Event(watch, kind, name, cookie, bool(mask & IS_DIRECTORY))
                       for kind, bit in EVENTS.items() if mask & bit]
        return events

    def close(self) -> None:
        os.close(self._descriptor)
