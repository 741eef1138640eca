"""The system calls and flags that Python lacks, or that it wraps in further calls."""
import ctypes
import fcntl
import mmap
import os
import struct
from pathlib import Path

PAGE_BYTES = mmap.PAGESIZE
SHOWS_SYSTEM_CALLS = os.path.exists("/proc/self/syscall")  # user-mode Linux does not
IS_USER_MODE = "User Mode Linux" in Path("/proc/cpuinfo").read_text()
AT_FDCWD = -100
AT_SYMLINK_FOLLOW = 0x400
OPEN_FLAGS = {name[2:]: getattr(os, name) for name in dir(os) if name.startswith("O_")}
WRITE_FLAGS = {"RWF_DSYNC": 0x2, "RWF_APPEND": 0x10, "RWF_NOAPPEND": 0x20}
RENAME_FLAGS = {"NOREPLACE": 1, "EXCHANGE": 2}
FALLOCATE_FLAGS = {"KEEP_SIZE": 0x1, "PUNCH_HOLE": 0x2, "ZERO_RANGE": 0x10}
XATTR_FLAGS = {"CREATE": os.XATTR_CREATE, "REPLACE": os.XATTR_REPLACE}

_MS_SYNC = 4
_FLOCK = struct.Struct("hhqqi4x")  # struct flock
_LIBC = ctypes.CDLL(None, use_errno=True)
_LIBC.mmap.restype = ctypes.c_ssize_t


def bits(flags: str, table: dict[str, int]) -> int:
    """The number for a text such as "RDWR|CREAT"."""
    value = 0
    for name in filter(None, flags.split("|")):
        value |= table[name]
    return value


def _checked(result: int) -> int:
    if result == -1:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def renameat2(base: int, path: str, new_base: int, new: str, flags: int) -> None:
    _checked(_LIBC.renameat2(base, path.encode(), new_base, new.encode(), flags))


def linkat(base: int, path: str, new_base: int, new: str, flags: int) -> None:
    _checked(_LIBC.linkat(base, path.encode(), new_base, new.encode(), flags))


def fallocate(file: int, flags: int, offset: int, size: int) -> None:
    _checked(_LIBC.fallocate(file, flags, ctypes.c_long(offset), ctypes.c_long(size)))


def lock_range(file: int, command: int, kind: int, offset: int, size: int) -> int:
    """A lock command of fcntl(2). Returns the kind of lock that the kernel answers with."""
    answer = fcntl.fcntl(file, command, _FLOCK.pack(kind, os.SEEK_SET, offset, size, 0))
    return int(_FLOCK.unpack(answer)[0])


class Mapping:
    """A shared mapping from the start of a file.

    Unlike Python's mmap, it keeps no descriptor and may reach beyond the end of the file. The
    kernel copies its bytes, so a page that is not there ends the copy and sends no SIGBUS."""

    def __init__(self, file: int, size: int, writable: bool) -> None:
        rights = mmap.PROT_READ | (mmap.PROT_WRITE if writable else 0)
        self._size, self._writable = ctypes.c_size_t(size), writable
        self._address = _checked(
            _LIBC.mmap(None, self._size, rights, mmap.MAP_SHARED, file, ctypes.c_long(0)))

    def _window(self, offset: int, size: int) -> memoryview:
        if offset + size > self._size.value:
            raise ValueError("the range is outside the mapping")
        return memoryview((ctypes.c_char * size).from_address(self._address + offset))

    def read(self, offset: int, size: int) -> bytes:
        with open(os.memfd_create("bytes"), "r+b", buffering=0) as scratch:
            count = os.write(scratch.fileno(), self._window(offset, size))
            return os.pread(scratch.fileno(), count, 0)

    def write(self, offset: int, data: bytes) -> int:
        # When user-mode Linux copies into a page that it is writing back, it may lose a byte.
        if IS_USER_MODE and self._writable:
            count = len(self.read(offset, len(data)))
            ctypes.memmove(self._address + offset, data, count)
            return count
        with open(os.memfd_create("bytes"), "r+b", buffering=0) as scratch:
            scratch.write(data)
            return os.preadv(scratch.fileno(), [self._window(offset, len(data))], 0)

    def sync(self) -> None:
        _checked(_LIBC.msync(ctypes.c_void_p(self._address), self._size, _MS_SYNC))

    def unmap(self) -> None:
        _checked(_LIBC.munmap(ctypes.c_void_p(self._address), self._size))
