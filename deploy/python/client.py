"""The client that programs use: that of zdfs.py with threads, file objects and parallel transfers.
"""
from __future__ import annotations

import io
import os
from collections.abc import Iterator
from typing import Any, BinaryIO

from . import zdfs as core
from .copies import copy_file
from .files import open_file
from .lines import Fields, SharedClient
from .transfers import Draft, Version

SET_SNAPSHOT_SCHEDULE, CREATE_SNAPSHOT, DELETE_SNAPSHOT, LIST_SNAPSHOTS = 228, 240, 242, 244


class Client(SharedClient):
    """A connection to a cluster; any of its `brokers` will do. `cluster_key` is the line in
    cluster.pub, or several; without one the connection is plain. `ticket` says who asks, unless
    login() does. Requests are repeated for up to `timeout` seconds. Each transfer keeps `jobs`
    blocks or parts under way. With `find_heads` it also uses the heads that `brokers` lacks, and
    remembers them below `state_directory`.

    Threads and forked processes may share a client. A pickled client contains its ticket."""

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def open(self, path: str | os.PathLike[str], mode: str = "r", buffering: int = -1,
             encoding: str | None = None, errors: str | None = None, newline: str | None = None,
             *, stream: bool = False) -> Any:
        """A file object, like that of the built-in open(). Text is UTF-8 by default.

        A reader fetches what it needs, and keeps the version that it opened. A writer works on a
        local copy, and close() stores that in one step. After an exception in a `with` block, the
        file stays as it was. The modes a and r+ end with Conflict if the file changed meanwhile.
        With `stream`, the modes w and x need no local copy, and cannot seek."""
        return open_file(self, os.fspath(path), mode, buffering, encoding, errors, newline, stream)

    def put(self, source: BinaryIO | bytes, path: str, mode: int = 0o644, block_bytes: int = 0,
            expected_version: int = core.UNKNOWN, modified_ns: int | None = None,
            expected_ino: int = 0) -> Fields:
        """Makes a file of what `source` has, or gives it that as new content, all at once. On
        return it is on stable storage. With `expected_version` Conflict unless the file has that
        one, and with 0 Exists when there is one. Versions count within one file, which
        `expected_ino` names. `mode` is that of a new file."""
        file = io.BytesIO(source) if isinstance(source, (bytes, bytearray, memoryview)) else source
        draft = Draft(self, path, mode, _size_of(file), block_bytes)
        try:
            while data := file.read(core.PART_BYTES):
                draft.write(data)
            given = {} if modified_ns is None else {"set_modified": True,
                                                    "modified_ns": modified_ns}
            return draft.commit(expected_version, given=given, expected_ino=expected_ino)
        finally:
            draft.discard()

    def get(self, path: str, sink: BinaryIO) -> Fields:
        """Writes the content that the file has now to `sink`, and returns what stat() does. After
        an error, what `sink` got is only the beginning, or not the file's."""
        version = Version(self, path)
        for data in version.parts(0, version.size):
            sink.write(data)
        return version.info

    def copy(self, source: str, target: str) -> None:
        """Gives the file `target` the content of `source`. No byte travels if the pool of `target`
        has that content already."""
        copy_file(self, source, target, {})

    def create_snapshot(self, name: str, path: str) -> None:
        """Keeps a directory with all below as it is now. The name is new in the whole cluster."""
        self.ask(CREATE_SNAPSHOT, name=name, path=path)

    def delete_snapshot(self, name: str) -> None:
        """Frees what only that snapshot keeps."""
        self.ask(DELETE_SNAPSHOT, name=name)

    def snapshots(self) -> Iterator[Fields]:
        """Those that this user can read, the oldest first: name, path, created_ms, scheduled, …"""
        yield from (page := self.ask(LIST_SNAPSHOTS))["snapshots"]
        while page["next"]:
            yield from (page := self.ask(LIST_SNAPSHOTS, after=page["next"]))["snapshots"]

    def schedule_snapshots(self, path: str, *, hours: int = 0, days: int = 0, weeks: int = 0,
                           months: int = 0, years: int = 0) -> None:
        """The cluster makes snapshots of the directory, and keeps the first one of so many last
        hours, days and so on. Without any number the schedule ends, and its snapshots stay."""
        keep = {"hours": hours, "days": days, "weeks": weeks, "months": months, "years": years}
        self.ask(SET_SNAPSHOT_SCHEDULE, path=path, keep=keep)

    def restore_file(self, path: str, snapshot: str, target: str | None = None) -> None:
        """Gives the file, or `target`, the content that it has in the snapshot."""
        copy_file(self, path, target or path, {"snapshot": snapshot})


def _size_of(file: BinaryIO) -> int:
    """What is left to read. It helps the cluster to place the blocks."""
    if not hasattr(file, "seekable") or not file.seekable():
        return core.UNKNOWN
    here = file.tell()
    try:
        return max(0, file.seek(0, io.SEEK_END) - here)
    except OSError:  # files of /proc have no end
        return core.UNKNOWN
    finally:
        file.seek(here)
