"""Reads and writes of content, with several parts or blocks under way at once."""
from __future__ import annotations

import collections
import contextlib
import functools
import os
import sys
import threading
import weakref
from concurrent.futures import Future
from typing import Any, Callable, Iterator, TypeVar

# Only newer versions of crc32c have types.
# mypy: no-warn-unused-ignores
from crc32c import crc32c  # type: ignore

from . import packs, zdfs as core
from .lines import Fields, SharedClient, in_order

T = TypeVar("T")

RESOLVE_PATH, COMMIT_WRITES, FINISH_VERSION = 220, 322, 324
NOT_DIRECTORY, IS_DIRECTORY, CONFLICT, IS_LINK, CORRUPT = 302, 303, 307, 320, 401
FILE, DIRECTORY, LINK = 1, 2, 3


def resolved(client: SharedClient, path: str) -> str:
    """The same place without symbolic links. Its last names may be missing."""
    return str(client.ask(RESOLVE_PATH, path=path)["path"])


def following(client: SharedClient, path: str, call: Callable[[str], T]) -> T:
    """call(path), and again with the resolved path if a symbolic link is in the way."""
    try:
        return call(path)
    except core.Error as error:
        if error.code != IS_LINK:
            raise
    return call(resolved(client, path))


class Version:
    """The content that a file has now. It stays readable while the history keeps it, also when
    the file is changed, moved or removed. Several threads may read at once. With `at`, it is the
    content of that moment."""

    def __init__(self, client: SharedClient, path: str, at: Fields | None = None):
        self._client, self._path = client, path
        self._at: Fields = at or {}  # now, until the file has changed
        page = self._ask(0)
        self._moment = page["freshness"]["applied"]
        if page["info"]["unfinished"] and not at:  # else its writer would go on under that number
            self._moment = client.ask(FINISH_VERSION, file={"path": path})["receipt"]["index"]
            self._at = {"index": self._moment}
            page = self._ask(0)
        self.info: Fields = page["info"]
        self.size: int = self.info["size"]
        self._known = 0, page  # a page of slices, and the offset where it begins
        self._decrypted = (0, 0), b""  # the last part of an encrypted object, and its place

    def read(self, begin: int, end: int) -> bytes:
        """The bytes from `begin` up to `end`, or up to the end of the file."""
        return b"".join(self.parts(begin, end))

    def parts(self, begin: int, end: int) -> Iterator[bytes]:
        """The same in pieces of at most 1 MiB."""
        end, done, crc, failed_at = min(end, self.size), begin, 0, None
        checks = begin == 0 and end == self.size and self.info["crc32c_known"]
        while done < end:
            first, page = self._known
            if done == failed_at or not first <= done < page["until"]:
                self._known = done, (page := self._page(done))
            until = min(end, page["until"])
            works = self._works(page, done, until)
            alone = until - done <= core.PART_BYTES or self._client.jobs == 1
            try:
                for data in ((work() for work in works) if alone
                             else in_order(self._client._begin, works, self._client.jobs)):
                    done += len(data)
                    crc = crc32c(data, crc) if checks else 0
                    yield data
            except core.Error:  # groups have moved, a grant has expired, or a pack was rewritten
                if failed_at == done:
                    raise
                failed_at = done
        if checks and crc != self.info["crc32c"]:
            raise core.Corrupt(CORRUPT, f"{self._path}: the content does not match its checksum")

    def data_ranges(self, hole_bytes_min: int) -> Iterator[tuple[int, int]]:
        """Where the content begins and ends between the holes of at least that size."""
        begin = end = offset = 0
        while offset < self.size:
            page = self._page(offset)
            for piece in page["slices"]:
                if piece["range"]["offset"] >= end + hole_bytes_min:
                    if end > begin:
                        yield begin, end
                    begin = piece["range"]["offset"]
                end = piece["range"]["offset"] + piece["range"]["length"]
            offset = page["until"]
        if end > begin:
            yield begin, end

    def _ask(self, offset: int) -> Fields:
        return self._client.ask(core.READ_SLICES, file={"path": self._path}, rights=os.R_OK,
                                range={"offset": offset, "length": core.FILE_BYTES_MAX - offset},
                                at=self._at, packs=packs.CAN_DECRYPT, frames=True)

    def _page(self, offset: int) -> Fields:
        if not self._at:
            try:
                page = self._ask(offset)
                if all(page["info"][field] == self.info[field] for field in ("ino", "version")):
                    return page
            except core.Unavailable:
                raise
            except core.Error:  # the name is gone, or belongs to something else
                pass
            self._at = {"index": self._moment}
        return self._ask(offset)

    def _works(self, page: Fields, done: int, end: int) -> Iterator[Callable[[], bytes]]:
        """One call for each piece of a range. Bytes in no slice are zeros."""
        steps = {view["layout"]["object"]: core._part_content(view["seal"])
                 for view in page["objects"]}
        for piece in [*page["slices"], {"range": {"offset": end, "length": 0}}]:
            begin = min(piece["range"]["offset"], end)
            until = min(begin + piece["range"]["length"], end)
            while done < until:
                skip = done - begin
                if skip < 0:
                    length = min(-skip, core.PART_BYTES)
                    yield functools.partial(bytes, length)
                elif piece["object"] == 0:
                    length = until - done
                    yield functools.partial(bytes, piece["bytes"][skip:skip + length])
                elif packs.is_packed(piece):
                    length = until - done
                    yield functools.partial(packs.read_packed, self._client, page, piece, skip,
                                            length)
                elif (step := steps[piece["object"]]) == core.SEALED_BYTES:  # it has no frames
                    number, inside = divmod(piece["object_offset"] + skip, core.SEALED_BYTES)
                    length = min(until - done, core.SEALED_BYTES - inside)
                    yield functools.partial(self._read_sealed, page, (piece["object"], number),
                                            inside, length)
                else:
                    length = min(until - done, step - (piece["object_offset"] + skip) % step)
                    cut = piece | {"range": {"offset": begin, "length": skip + length}}
                    yield functools.partial(self._client._read_part, page, cut, skip)
                done += length

    def _read_sealed(self, page: Fields, place: tuple[int, int], inside: int, length: int) -> bytes:
        """A range of an encrypted part. The next read usually wants the rest, so it stays."""
        known, content = self._decrypted
        if known != place:
            whole = {"object": place[0], "object_offset": place[1] * core.SEALED_BYTES,
                     "range": {"offset": 0, "length": core.SEALED_BYTES}}
            content = self._client._read_part(page, whole, 0)
            self._decrypted = place, content
        return content[inside:inside + length]


def _keep_alive(upload: weakref.ref[core._Upload], ended: threading.Event, pause: float) -> None:
    """The cluster gives a silent upload up, and a writer may compute for long between writes."""
    while not ended.wait(pause) and (alive := upload()):
        try:
            alive.renew()
        except core.Error:  # the writer meets a lasting error with its next block
            pass
        del alive


class Draft:
    """The next content of a file. Its blocks leave as they fill, and commit() makes it visible.

    It holds up to `jobs` + 1 blocks in memory, and one more if it compresses. After an error it
    takes no further call.

    With `encrypts`, the content gets the encryption of S3 in a plain pool. With `piece`, it goes
    into the file that has this inode number, at this offset, and needs commit_piece()."""

    def __init__(self, client: SharedClient, path: str, mode: int = 0o644,
                 size: int = core.UNKNOWN, block_bytes: int = 0, *, encrypts: bool = False,
                 piece: tuple[int, int] | None = None):
        self._client, self._path, self._mode = client, path, mode
        self._size_hint, self._block_bytes = size, block_bytes
        self._encrypts, self._piece = encrypts, piece
        self._buffer = b""  # until the content needs blocks
        self._upload: core._Upload | None = None
        self._running: collections.deque[tuple[bytes, Future[Any]]] = collections.deque()
        self._ended, self._pid = threading.Event(), os.getpid()

    @property
    def is_open(self) -> bool:
        """Not after commit(), discard() or an error, and not in a forked child."""
        return not self._ended.is_set() and self._pid == os.getpid()

    def write(self, data: bytes | bytearray | memoryview) -> int:
        """Adds bytes at the end. Returns their number."""
        self._check_open()
        view = memoryview(data).cast("B")
        try:
            for offset in range(0, len(view), core.PART_BYTES):
                self._buffer += view[offset:offset + core.PART_BYTES]
                if not self._upload and (self._encrypts or len(self._buffer) > core.INLINE_BYTES):
                    self._upload = self._plan()
                if self._upload:
                    self._send_blocks(self._upload)
        except BaseException:
            self.discard()
            raise
        return len(view)

    def commit(self, expected_version: int = core.UNKNOWN, **more: Any) -> Fields:
        """Returns when the content is on stable storage. `more` has fields of CommitFile."""
        self._check_open()
        try:
            return self._client.ask(core.COMMIT, path=self._path, mode=self._mode,
                                    expected_version=expected_version, **more | self._finish())
        finally:
            self.discard()

    def commit_piece(self) -> None:
        """Likewise. The rest of the file stays."""
        self._check_open()
        assert self._piece
        try:
            stored = self._finish()
            write = {"ranges": [{"offset": self._piece[1], "length": stored.pop("size")}],
                     "crc32c": stored.pop("crc32c")}
            write |= {"objects": [stored]} if self._upload else stored
            self._client.ask(COMMIT_WRITES, file={"path": self._path}, **write)
        finally:
            self.discard()

    def discard(self) -> None:
        """Leaves the file as it is. The cluster frees the blocks when the upload has ended."""
        if self.is_open:
            self._ended.set()
            while self._running:
                self._running.pop()[1].cancel()
            self._buffer, self._upload = b"", None

    def _check_open(self) -> None:
        if not self.is_open:
            raise ValueError(f"{self._path}: this write has ended, or belongs to another process")

    def _finish(self) -> Fields:
        """Stores the rest, and returns what a commit says of the content."""
        if not (upload := self._upload):
            content = self._buffer
            return {"size": len(content), "crc32c": crc32c(content), "content": content}
        self._send_blocks(upload, is_last=True)
        self._wait_for_blocks(upload, 0)
        with self._client._line() as line:
            upload.finish(line)
        return upload.fields()

    def _plan(self) -> core._Upload:
        upload = core._Upload(self._client, self._path, self._mode, self._size_hint,
                              self._block_bytes, self._encrypts)
        if self._piece:
            upload.hint |= {"ino": self._piece[0], "file_offset": self._piece[1]}
        if (lease_ms := upload.plan["lease_ms"]) and not sys.is_finalizing():
            keeper = threading.Thread(target=_keep_alive, name="zdfs-upload", daemon=True,
                                      args=(weakref.ref(upload), self._ended, lease_ms / 8000))
            with contextlib.suppress(RuntimeError):  # the interpreter ends: the commit follows
                keeper.start()
        return upload

    def _send_blocks(self, upload: core._Upload, is_last: bool = False) -> None:
        def store(index: int, block: bytes) -> Any:
            with self._client._line() as line:
                return upload.store(line, index, block)
        data, self._buffer = self._buffer, b""
        for index, block in upload.cut(data, is_last):
            self._wait_for_blocks(upload, self._client.jobs - 1)
            stored = self._client._begin(functools.partial(store, index, block))
            self._running.append((block, stored))

    def _wait_for_blocks(self, upload: core._Upload, left: int) -> None:
        while len(self._running) > left:
            block, stored = self._running.popleft()
            upload.add(block, *stored.result())
