"""The legal differences between a mount and a local file system. README.md lists them all."""
import dataclasses
import stat
from typing import Any

from .calls import MAPPING_BYTES
from .linux import SHOWS_SYSTEM_CALLS
from .program import ROOT_USER, Call
from .reference import Reference
from .results import RECENT, Error, Status

# POSIX does not say whether or when these calls change the time of a file.
VAGUE_ABOUT_MTIME = {"store", "fallocate"}
WRITES = {"write", "store", "copy", "truncate", "fallocate"}


class Tolerance:
    def __init__(self, reference: Reference) -> None:
        self._reference = reference
        self._vague_mtimes: set[int] = set()  # local inode numbers

    def is_defined(self, call: Call) -> bool:
        """Whether POSIX or Linux says what the call does now."""
        handles = self._reference.handles
        if self._drops_set_id_only_in_a_mount(call):
            return False
        if call.name in ("load", "store"):  # the bytes behind the end of a file belong to nobody
            size = handles[call["fd"]].status().st_size
            return bool(call["offset"] + call["size"] <= min(size, MAPPING_BYTES))
        if call.name == "copy" and handles[call["fd"]].ino == handles[call["to"]].ino:
            return bool(abs(call["offset"] - call["at"]) >= call["size"])  # no overlap
        if "SEEK_DATA" in call.words():  # each file system has its own offsets in a directory
            return handles[call["fd"]].is_file
        if not SHOWS_SYSTEM_CALLS and self._looks_like_a_write(call):
            return False
        if "xattr" in call.name and (subject := self._reference.subject(call)):
            kept = any(each.ino == subject.st_ino and (each.readable or each.writable)
                       for each in handles.values())
            return subject.st_nlink > 0 or kept  # deploy/manual/use/mount.md
        return True

    def _drops_set_id_only_in_a_mount(self, call: Call) -> bool:
        """The heads take the user who has opened a file for its writer."""
        if call.name not in WRITES or "fd" not in call.arguments:
            return False
        file = self._reference.handles[call["to" if call.name == "copy" else "fd"]]
        status = file.status()
        linux_keeps_bits = call.user == ROOT_USER or call.name == "store"
        return (linux_keeps_bits and file.user not in (ROOT_USER, status.st_uid)
                and status.st_mode & (stat.S_ISUID | stat.S_ISGID) != 0)

    def _looks_like_a_write(self, call: Call) -> bool:
        """Before a write, the kernel sends the same request as for a chown that changes no id."""
        if call.name != "chown" or (call["uid"], call["gid"]) != (-1, -1):
            return False
        subject = self._reference.subject(call)
        return subject is not None and call.user not in (ROOT_USER, subject.st_uid)

    def note(self, call: Call, wanted: Any) -> None:
        """Learns of a call that the reference has made."""
        if isinstance(wanted, Error) or call.name not in VAGUE_ABOUT_MTIME | {"utimes"}:
            return
        subject = self._reference.subject(call)
        assert subject is not None
        if call.name == "utimes":
            self._vague_mtimes.discard(subject.st_ino)
        else:
            self._vague_mtimes.add(subject.st_ino)

    def adjusted(self, got: Any, wanted: Any) -> Any:
        """The result of the mount, with the wanted value wherever the two may differ."""
        if isinstance(got, dict) and isinstance(wanted, dict):
            return {key: self.adjusted(value, wanted.get(key)) for key, value in got.items()}
        if not isinstance(got, Status) or not isinstance(wanted, Status):
            return got
        if wanted.atime == RECENT:  # a read does not change the access time in a mount
            got = dataclasses.replace(got, atime=RECENT)
        if wanted.ino in self._vague_mtimes:
            got = dataclasses.replace(got, mtime=wanted.mtime)
        return got
