"""What calls write and what they return, and how two results differ."""
import dataclasses
import errno
import functools
import os
import random
import stat
from typing import Any

from support import MIB, shorten

SET_TIMES_END_NS = 1_500_000_000 * 10**9  # programs set earlier times, and clocks show later ones
RECENT = "recent"
NOISE_BYTES = 8 * MIB + 1


class Mismatch(Exception):
    """The mount gave a wrong result."""


@dataclasses.dataclass(frozen=True)
class Error:
    name: str

    @staticmethod
    def of(error: OSError) -> "Error":
        return Error(errno.errorcode[error.errno or 0])

    def __repr__(self) -> str:
        return self.name


@dataclasses.dataclass(frozen=True)
class Status:
    """The part of a stat(2) that file systems agree on."""
    ino: int = dataclasses.field(compare=False, repr=False)
    mode: str
    owner: tuple[int, int]
    links: int
    size: int | None  # none for a directory
    atime: int | str
    mtime: int | str

    @staticmethod
    def of(found: os.stat_result) -> "Status":
        size = None if stat.S_ISDIR(found.st_mode) else found.st_size
        atime, mtime = (time if time < SET_TIMES_END_NS else RECENT
                        for time in (found.st_atime_ns, found.st_mtime_ns))
        return Status(found.st_ino, stat.filemode(found.st_mode), (found.st_uid, found.st_gid),
                      found.st_nlink, size, atime, mtime)


@functools.cache
def _noise() -> bytes:
    """Its first half shrinks in a pool that compresses."""
    noise = random.Random(0).randbytes(NOISE_BYTES).replace(b"\0", b"\1")
    half = NOISE_BYTES // 2
    return noise[:half].translate(bytes(range(64, 128)) * 4) + noise[half:]


def content(data: int, size: int) -> bytes:
    """The bytes that `data` stands for. None is zero, so no hole can pass for them."""
    pieces, start = [], data % NOISE_BYTES
    while size > 0:
        pieces.append(_noise()[start:start + size])
        size -= len(pieces[-1])
        start = 0
    return b"".join(pieces)


def describe(result: Any) -> str:
    return f"{len(result)} bytes" if isinstance(result, bytes) else str(shorten(result))


def difference(got: Any, wanted: Any) -> str | None:
    """Describes the first difference, if there is one."""
    if got == wanted:
        return None
    if isinstance(got, Status) and isinstance(wanted, Status):
        return difference(*(vars(each) | {"ino": None} for each in (got, wanted)))
    if isinstance(got, dict) and isinstance(wanted, dict):
        key = min(key for key in got | wanted if got.get(key) != wanted.get(key))
        return f"{key}: {difference(got.get(key), wanted.get(key))}"
    text = f"got {describe(got)}, wanted {describe(wanted)}"
    if isinstance(got, bytes) and isinstance(wanted, bytes):
        at = len(os.path.commonprefix([got, wanted]))
        ours, theirs = (each[at:at + 6].hex() or "the end" for each in (got, wanted))
        text += f"; byte {at} begins {ours}, not {theirs}"
    return text


def expect(got: Any, wanted: Any, what: str = "") -> None:
    found = difference(got, wanted)
    if found:
        raise Mismatch(f"{what}: {found}" if what else found)
