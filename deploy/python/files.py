"""Files of a cluster as Python's file objects."""
from __future__ import annotations

import codecs
import io
import os
import posixpath
import tempfile
from typing import IO, Any

from . import zdfs as core
from .lines import SharedClient
from .transfers import DIRECTORY, IS_DIRECTORY, NOT_DIRECTORY, Draft, Version, following, resolved

EXISTS = 301
SPOOL_BYTES = 16 << 20  # a local copy stays in memory up to this size


class _Reader(io.RawIOBase):
    mode = "rb"

    def __init__(self, version: Version, path: str):
        self._version, self.name, self._offset = version, path, 0

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        origins = {io.SEEK_SET: 0, io.SEEK_CUR: self._offset, io.SEEK_END: self._version.size}
        if whence not in origins or origins[whence] + offset < 0:
            raise OSError(22, "cannot seek before the start of the file", self.name)
        self._offset = origins[whence] + offset
        return self._offset

    def readinto(self, buffer: Any) -> int:
        view, count = memoryview(buffer).cast("B"), 0
        for data in self._version.parts(self._offset, self._offset + len(view)):
            view[count:count + len(data)] = data
            count += len(data)
        self._offset += count
        return count

    def readall(self) -> bytes:
        data = self._version.read(self._offset, self._version.size)
        self._offset += len(data)
        return data


class _Writer(io.BufferedIOBase):
    """close() stores the content in one step. An exception in a `with` block stores nothing."""

    def __init__(self, client: SharedClient, path: str, mode: str, stream: bool):
        self.name, self.mode, self._client = path, mode, client
        self._pid: int | None = None  # the process that stores the content, if any does
        self._local = tempfile.SpooledTemporaryFile(SPOOL_BYTES)
        self._condition = {"expected_version": 0 if "x" in mode else core.UNKNOWN}
        self._changed = True
        self._draft, self._streamed = Draft(client, path) if stream else None, 0
        if "w" in mode or "x" in mode:
            self._check_place()
        else:
            self._fetch()
        self._pid = os.getpid()

    def _check_place(self) -> None:
        """So open() fails, and not close() after all the work."""
        try:
            info = self._client.stat(self.name)
        except core.NotFound:
            if self._client.stat(parent := posixpath.dirname(self.name))["type"] != DIRECTORY:
                raise core.Error(NOT_DIRECTORY, f"not a directory: {parent}") from None
            return
        if "x" in self.mode:
            raise core.Exists(EXISTS, f"exists already: {self.name}")
        if info["type"] == DIRECTORY:
            raise core.Error(IS_DIRECTORY, f"is a directory: {self.name}")

    def _fetch(self) -> None:
        try:
            version = Version(self._client, self.name)
        except core.NotFound:
            if "r" in self.mode:
                raise
            self._condition["expected_version"] = 0
            self._check_place()
            return
        for data in version.parts(0, version.size):
            self._local.write(data)
        self._condition = {"expected_version": version.info["version"],
                           "expected_ino": version.info["ino"]}
        self._changed = False
        if "r" in self.mode:
            self._local.seek(0)

    def readable(self) -> bool:
        return "+" in self.mode

    def writable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return self._draft is None

    def read(self, size: int | None = -1) -> bytes:
        return self._copy(self.readable(), "read").read(-1 if size is None else size)

    def read1(self, size: int = -1) -> bytes:
        return self.read(size if size >= 0 else io.DEFAULT_BUFFER_SIZE)

    def readline(self, size: int | None = -1) -> bytes:
        return self._copy(self.readable(), "read").readline(-1 if size is None else size)

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        return self._copy(self.seekable(), "seek").seek(offset, whence)

    def tell(self) -> int:
        return self._streamed if self._draft else self._local.tell()

    def truncate(self, size: int | None = None) -> int:
        local = self._copy(self.seekable(), "truncate")
        size = local.tell() if size is None else size
        self._local.rollover()  # only a real file grows by truncate()
        local.truncate(size)
        self._changed = True
        return size

    def write(self, data: Any) -> int:
        if self._draft:
            self._streamed += (count := self._draft.write(data))
            return count
        if "a" in self.mode:
            self._local.seek(0, io.SEEK_END)
        self._changed = True
        try:
            if self._local.tell() > SPOOL_BYTES:  # a seek has left a gap, which needs no memory
                self._local.rollover()
            return self._local.write(data)
        except OSError:  # the local disk is full: the copy lacks bytes
            self.discard()
            raise

    def _copy(self, possible: bool, what: str) -> IO[bytes]:
        if not possible:
            how = " with stream=True" if self._draft else ""
            raise io.UnsupportedOperation(f"cannot {what} in mode {self.mode}{how}")
        return self._local

    def discard(self) -> None:
        """Closes the file and stores nothing."""
        self._pid = None
        self.close()

    def close(self) -> None:
        if self.closed:
            return
        try:
            if self._pid == os.getpid() and self._changed:
                self._store()
        finally:
            if self._draft:
                self._draft.discard()
            self._local.close()
            super().close()

    def _store(self) -> None:
        if self._draft is None:
            self._draft = Draft(self._client, self.name, size=self._local.seek(0, io.SEEK_END))
            self._local.seek(0)
            while data := self._local.read(core.PART_BYTES):
                self._draft.write(data)
        self._draft.commit(**self._condition)

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind is None:
            self.close()
        else:
            self.discard()


class _TextWriter(io.TextIOWrapper):
    def discard(self) -> None:
        """Closes the file and stores nothing."""
        assert isinstance(self.buffer, _Writer)
        self.buffer.discard()

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind is None:
            self.close()
        else:
            self.discard()


def open_file(client: SharedClient, path: str, mode: str, buffering: int, encoding: str | None,
              errors: str | None, newline: str | None, stream: bool) -> Any:
    """See Client.open()."""
    letters, binary = set(mode), "b" in mode
    if (len(letters) != len(mode) or len(letters & set("rwxa")) != 1 or letters - set("rwxabt+")
            or binary and "t" in mode):
        raise ValueError(f"invalid mode: {mode!r}; it has one of r, w, x and a, and may have b, +")
    if binary and (encoding, errors, newline) != (None, None, None):
        raise ValueError("a binary mode takes no encoding, errors or newline")
    if stream and letters & set("ra+"):
        raise ValueError("stream=True needs the mode w or x, without +")
    codecs.lookup(encoding := encoding or "utf-8")
    file: Any
    if "r" in mode and "+" not in mode:
        file = _Reader(following(client, path, lambda place: Version(client, place)), path)
        if binary and buffering == 0:
            return file
        file = io.BufferedReader(file, buffering if buffering > 1 else core.PART_BYTES)
        return file if binary else io.TextIOWrapper(file, encoding, errors, newline)
    plain_mode = "".join(letter for letter in "rwxab+" if letter in mode + "b")
    file = _Writer(client, resolved(client, path), plain_mode, stream)
    try:
        return file if binary else _TextWriter(file, encoding, errors, newline)
    except BaseException:
        file.discard()
        raise
