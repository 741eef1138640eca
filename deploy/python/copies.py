"""Copies of files. The bytes travel only if the heads do not let the copy share them."""
from __future__ import annotations

import contextlib
import posixpath
import secrets

from . import zdfs as core
from .lines import Fields, SharedClient
from .transfers import COMMIT_WRITES, Draft, Version

SET_ATTRIBUTES, COPY_FILE, GET_XATTRS = 210, 216, 224
RESIZE = 5
HOLE_BYTES_MIN = 1 << 20  # a shorter hole becomes zeros, so that the copy needs few objects


def copy_file(client: SharedClient, source: str, target: str, at: Fields) -> None:
    """The copy appears at once and whole. `at` is the moment of the source."""
    try:
        client.ask(COPY_FILE, **{"from": source, "to": target}, at=at)
        return
    except core.Conflict as refusal:
        encrypts = "server_key" in refusal.cause
    _ByteCopy(client, source, at, encrypts).store(target)


class _ByteCopy:
    def __init__(self, client: SharedClient, source: str, at: Fields, encrypts: bool):
        self._client, self._encrypts = client, encrypts
        self._source = Version(client, source, at)
        self._mode = self._source.info["mode"] & ~self._source.info["list_bits"] & 0o777
        self._xattrs = {"set_xattrs": True,
                        "xattrs": client.ask(GET_XATTRS, path=source, at=at)["xattrs"]}

    def store(self, target: str) -> None:
        if self._source.info.get("holes", 0) >= HOLE_BYTES_MIN:
            self._store_with_holes(target)
        else:
            self._draft(target, 0, self._source.size).commit(given=self._xattrs)

    def _draft(self, path: str, begin: int, end: int, ino: int = 0) -> Draft:
        draft = Draft(self._client, path, self._mode, end - begin, encrypts=self._encrypts,
                      piece=(ino, begin) if ino else None)
        try:
            for data in self._source.parts(begin, end):
                draft.write(data)
        except BaseException:
            draft.discard()
            raise
        return draft

    def _store_with_holes(self, target: str) -> None:
        """No single commit can replace a file with many ranges. So they grow under another name,
        in the same pool, and the copy shares them."""
        client = self._client
        part = posixpath.join(posixpath.dirname(target), f"copy.{secrets.randbits(63)}.zdfs-part")
        ino = Draft(client, part, 0o600).commit(expected_version=0, given=self._xattrs)["ino"]
        try:
            for begin, end in self._source.data_ranges(HOLE_BYTES_MIN):
                self._draft(part, begin, end, ino).commit_piece()
            client.ask(COMMIT_WRITES, file={"path": part}, edit=RESIZE,
                       ranges=[{"offset": self._source.size, "length": 0}])
            client.ask(SET_ATTRIBUTES, path=part, set_mode=True, mode=self._mode)
            client.ask(COPY_FILE, **{"from": part, "to": target})
        finally:
            with contextlib.suppress(core.Error):  # the first error tells more
                client.remove(part)
