"""The ways in which a program reads and copies bytes.

A system call may move fewer bytes than it was asked for. So each function here goes on until it
has all bytes or meets the end of the file."""
import errno
import mmap
import os
from collections.abc import Callable

from .linux import Mapping


def page_aligned(size: int) -> mmap.mmap:
    """A buffer that O_DIRECT accepts."""
    return mmap.mmap(-1, size)


def _repeat(move: Callable[[int], int], size: int) -> int:
    """`move` gets the number of bytes that are done, and returns how many more it has moved."""
    done = 0
    while done < size and (count := move(done)) > 0:
        done += count
    return done


def _sendfile(source: int, offset: int, target: int, at: int, size: int) -> int:
    os.lseek(target, at, os.SEEK_SET)
    return _repeat(lambda done: os.sendfile(target, source, offset + done, size - done), size)


def _copy_file_range(source: int, offset: int, target: int, at: int, size: int) -> int:
    return _repeat(
        lambda done: os.copy_file_range(source, target, size - done, offset + done, at + done),
        size)


def _splice(source: int, offset: int, target: int, at: int, size: int) -> int:
    outlet, inlet = os.pipe()

    def through_pipe(done: int) -> int:
        count = os.splice(source, inlet, size - done, offset_src=offset + done)
        return _repeat(
            lambda out: os.splice(outlet, target, count - out, offset_dst=at + done + out), count)

    try:
        return _repeat(through_pipe, size)
    finally:
        os.close(outlet)
        os.close(inlet)


COPIES = {"sendfile": _sendfile, "splice": _splice, "copy_file_range": _copy_file_range}


def _pread(file: int, offset: int, size: int) -> bytes:
    """One call is enough, because a read of a file is short only at its end."""
    with page_aligned(size) as buffer:
        return buffer[:os.preadv(file, [buffer], offset)]


def _read_by_copy(way: str) -> Callable[[int, int, int], bytes]:
    def read(file: int, offset: int, size: int) -> bytes:
        with open(os.memfd_create("bytes"), "r+b", buffering=0) as scratch:
            count = COPIES[way](file, offset, scratch.fileno(), 0, size)
            return os.pread(scratch.fileno(), count, 0)
    return read


def _read_mapped(file: int, offset: int, size: int) -> bytes:
    mapping = Mapping(file, offset + size, writable=False)
    try:
        size = min(size, os.fstat(file).st_size - offset)
        return mapping.read(offset, size) if size > 0 else b""
    finally:
        mapping.unmap()


def _data_ranges(file: int, offset: int, end: int) -> list[tuple[int, int]]:
    ranges = []
    try:
        while offset < end and (start := os.lseek(file, offset, os.SEEK_DATA)) < end:
            hole = os.lseek(file, start, os.SEEK_HOLE)
            if not offset <= start < hole:
                raise OSError(errno.ERANGE, "SEEK_DATA and SEEK_HOLE do not move forward")
            ranges.append((start, min(hole, end)))
            offset = hole
    except OSError as error:
        if error.errno != errno.ENXIO:
            raise
    return ranges


def _read_around_holes(file: int, offset: int, size: int) -> bytes:
    """Reads as cp does. A hole may pass for data, but data that passes for a hole gives zeros."""
    end = min(offset + size, os.fstat(file).st_size)
    found = bytearray(max(0, end - offset))
    position = os.lseek(file, 0, os.SEEK_CUR)
    for start, stop in _data_ranges(file, offset, end):
        found[start - offset:stop - offset] = os.pread(file, stop - start, start)
    os.lseek(file, position, os.SEEK_SET)
    return bytes(found)


READS = {"pread": _pread, "sendfile": _read_by_copy("sendfile"), "splice": _read_by_copy("splice"),
         "mmap": _read_mapped, "SEEK_DATA": _read_around_holes}
