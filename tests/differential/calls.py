"""The calls of a program, as system calls. The same code runs on a mount and on a local folder."""
import contextlib
import fcntl
import os
import stat
import time
from collections.abc import Iterator
from typing import Any

from support import MIB, read_bytes, write_bytes

from . import linux, transfers
from .program import split_path
from .results import Error, Status, content

MAPPING_BYTES = 4 * MIB
GROWTH_SECONDS = 60
FLOCKS = {"shared": fcntl.LOCK_SH, "exclusive": fcntl.LOCK_EX, "none": fcntl.LOCK_UN}
RANGE_LOCKS = {"shared": fcntl.F_RDLCK, "exclusive": fcntl.F_WRLCK, "none": fcntl.F_UNLCK}
SET_LOCK = {"posix": fcntl.F_SETLK, "ofd": fcntl.F_OFD_SETLK}
GET_LOCK = {"posix": fcntl.F_GETLK, "ofd": fcntl.F_OFD_GETLK}
NODE_TYPES = {"file": stat.S_IFREG, "socket": stat.S_IFSOCK}


class Caller:
    """Each public method is a call. It returns a result that two file systems must agree on, or
    raises OSError. Modes are octal texts, and `data` stands for bytes (results.content)."""

    def __init__(self) -> None:
        self._files: dict[str, int] = {}
        self._mappings: dict[str, linux.Mapping] = {}
        self._mapped_from: dict[str, str] = {}

    def _whole(self, path: str) -> str:
        """For the system calls that take no descriptor of a directory."""
        base, rest = split_path(path)
        return f"/proc/self/fd/{self._files[base]}/{rest}".rstrip("/") if base else path

    def _at(self, path: str) -> tuple[int, str]:
        base, rest = split_path(path)
        return (self._files[base], rest) if base and rest else (linux.AT_FDCWD, self._whole(path))

    def _subject(self, fd: str | None, path: str) -> int | str:
        return self._files[fd] if fd else self._whole(path)

    # --- for the test itself ---

    def enter(self, folder: str) -> None:
        """Drops what an earlier program has left open, and makes paths begin at `folder`."""
        while self._mappings:
            self._mappings.popitem()[1].unmap()
        while self._files:
            with contextlib.suppress(OSError):
                os.close(self._files.popitem()[1])
        os.chdir(folder)

    def proc_path(self, fd: str) -> str:
        return f"/proc/{os.getpid()}/fd/{self._files[fd]}"

    def tree(self, only_opened: bool = False) -> dict[str, Any]:
        """All facts about the folder. `only_opened` leaves out those that may be old after an
        open(2): the attributes of directories, links and sockets."""
        return dict(_facts(".", "directory", only_opened, {}))

    # --- names ---

    def mkdir(self, path: str, mode: str) -> None:
        base, rest = self._at(path)
        os.mkdir(rest, int(mode, 8), dir_fd=base)

    def mknod(self, path: str, way: str) -> None:
        base, rest = self._at(path)
        os.mknod(rest, NODE_TYPES[way] | 0o666, dir_fd=base)

    def symlink(self, path: str, target: str) -> None:
        base, rest = self._at(path)
        os.symlink(target, rest, dir_fd=base)

    def link(self, path: str, new: str) -> None:
        base, rest = split_path(path)
        flags = linux.AT_SYMLINK_FOLLOW if base and not rest else 0
        linux.linkat(*self._at(path), *self._at(new), flags)

    def rename(self, path: str, new: str, flags: str = "") -> None:
        linux.renameat2(*self._at(path), *self._at(new), linux.bits(flags, linux.RENAME_FLAGS))

    def unlink(self, path: str) -> None:
        base, rest = self._at(path)
        os.unlink(rest, dir_fd=base)

    def rmdir(self, path: str) -> None:
        base, rest = self._at(path)
        os.rmdir(rest, dir_fd=base)

    def readlink(self, path: str) -> str:
        base, rest = split_path(path)
        return os.readlink(rest, dir_fd=self._files[base] if base else None)

    def list(self, fd: str | None = None, path: str = "") -> dict[str, str]:
        return _listing(self._subject(fd, path))

    # --- attributes, by descriptor or by path ---

    def stat(self, fd: str | None = None, path: str = "", flags: str = "") -> Status:
        if fd:
            return Status.of(os.fstat(self._files[fd]))
        base, rest = self._at(path)
        return Status.of(os.stat(rest, dir_fd=base, follow_symlinks=flags != "NOFOLLOW"))

    def access(self, path: str, rights: int) -> bool:
        base, rest = self._at(path)
        return os.access(rest, rights, dir_fd=base, effective_ids=True)

    def chmod(self, mode: str, fd: str | None = None, path: str = "") -> None:
        os.chmod(self._subject(fd, path), int(mode, 8))

    def chown(self, uid: int, gid: int, fd: str | None = None, path: str = "") -> None:
        os.chown(self._subject(fd, path), uid, gid)

    def utimes(self, ns: int, fd: str | None = None, path: str = "") -> None:
        os.utime(self._subject(fd, path), ns=(ns + 1, ns))

    def truncate(self, size: int, fd: str | None = None, path: str = "") -> None:
        os.truncate(self._subject(fd, path), size)

    def setxattr(self, key: str, data: int, size: int, flags: str = "", fd: str | None = None,
                 path: str = "") -> None:
        os.setxattr(self._subject(fd, path), key, content(data, size),
                    linux.bits(flags, linux.XATTR_FLAGS))

    def removexattr(self, key: str, fd: str | None = None, path: str = "") -> None:
        os.removexattr(self._subject(fd, path), key)

    def xattrs(self, fd: str | None = None, path: str = "") -> dict[str, bytes]:
        return _xattrs(self._subject(fd, path))

    # --- descriptors ---

    def open(self, fd: str, path: str, flags: str, mode: str = "644") -> None:
        base, rest = self._at(path)
        self._files[fd] = os.open(rest, linux.bits(flags, linux.OPEN_FLAGS), int(mode, 8),
                                  dir_fd=base)

    def close(self, fd: str) -> None:
        os.close(self._files.pop(fd))

    def fsync(self, fd: str) -> None:
        os.fsync(self._files[fd])

    def drop_pages(self, fd: str) -> None:
        os.posix_fadvise(self._files[fd], 0, 0, os.POSIX_FADV_DONTNEED)

    def lseek(self, fd: str, offset: int, way: str) -> int:
        return os.lseek(self._files[fd], offset, getattr(os, way))

    def read(self, fd: str, size: int, offset: int | None = None, way: str = "pread") -> bytes:
        """Without an offset, it reads at the position of the descriptor."""
        if offset is None:
            return os.read(self._files[fd], size)
        return transfers.READS[way](self._files[fd], offset, size)

    def write(self, fd: str, data: int, size: int, offset: int = -1, flags: str = "") -> int:
        """Without an offset, it writes at the position of the descriptor."""
        with transfers.page_aligned(size) as buffer:
            buffer[:] = content(data, size)
            return os.pwritev(self._files[fd], [buffer], offset,
                              linux.bits(flags, linux.WRITE_FLAGS))

    def write_all(self, fd: str, pieces: tuple[bytes, ...]) -> tuple[int, Error | None]:
        """Writes in quick succession, up to the first error. Returns how many bytes went in."""
        done = 0
        try:
            for piece in pieces:
                while piece:
                    count = os.write(self._files[fd], piece)
                    done, piece = done + count, piece[count:]
        except OSError as error:
            return done, Error.of(error)
        return done, None

    def copy(self, fd: str, offset: int, to: str, at: int, size: int, way: str) -> int:
        return transfers.COPIES[way](self._files[fd], offset, self._files[to], at, size)

    def fallocate(self, fd: str, offset: int, size: int, flags: str = "") -> None:
        linux.fallocate(self._files[fd], linux.bits(flags, linux.FALLOCATE_FLAGS), offset, size)

    # --- what dfsctl and S3 do, for the local folder ---

    def put(self, path: str, data: int, size: int) -> None:
        write_bytes(path, content(data, size))

    def get(self, path: str) -> bytes:
        return bytes(read_bytes(path))

    # --- locks; no call waits for one ---

    def lock(self, fd: str, way: str, kind: str, offset: int = 0, size: int = 0) -> None:
        file = self._files[fd]
        if way != "flock":
            linux.lock_range(file, SET_LOCK[way], RANGE_LOCKS[kind], offset, size)
            return
        try:
            fcntl.flock(file, FLOCKS[kind] | fcntl.LOCK_NB)
        except BlockingIOError:
            fcntl.flock(file, fcntl.LOCK_UN)  # a refused conversion may keep or drop the old lock
            raise

    def is_locked(self, fd: str, way: str, kind: str, offset: int = 0, size: int = 0) -> bool:
        found = linux.lock_range(self._files[fd], GET_LOCK[way], RANGE_LOCKS[kind], offset, size)
        return found != fcntl.F_UNLCK

    # --- shared mappings ---

    def map(self, fd: str, mapping: str, writable: bool) -> None:
        self._mappings[mapping] = linux.Mapping(self._files[fd], MAPPING_BYTES, writable)
        self._mapped_from[mapping] = fd

    def load(self, fd: str, offset: int, size: int) -> bytes:
        return self._mappings[fd].read(offset, size)

    def store(self, fd: str, data: int, size: int, offset: int) -> int:
        return self._mappings[fd].write(offset, content(data, size))

    def store_at_end(self, fds: tuple[str, ...], way: str, end: int, last: bytes) -> dict[str, int]:
        """Stores into each mapping as soon as its file has grown to `end`. The descriptor of a
        mapping must have the name of its file. Returns how many bytes each one took."""
        stored: dict[str, int] = {}
        deadline = time.monotonic() + GROWTH_SECONDS
        while len(stored) < len(fds) and time.monotonic() < deadline:
            for fd in sorted(set(fds) - set(stored)):
                path = self._mapped_from[fd]
                if _size_by(way, self._files[path], path) == end:
                    stored[fd] = self._mappings[fd].write(end - len(last), last)
            os.sched_yield()
        return stored

    def msync(self, fd: str) -> None:
        self._mappings[fd].sync()

    def unmap(self, fd: str) -> None:
        if self._mapped_from[fd] not in self._files:
            self.msync(fd)  # no close(2) follows that could make the pages durable
        self._mappings.pop(fd).unmap()


def _size_by(way: str, file: int, path: str) -> int:
    if way == "open":
        os.close(os.open(path, os.O_RDONLY))
    elif way == "list":
        os.listdir()
    elif way == "flock":
        fcntl.flock(file, fcntl.LOCK_SH)
        fcntl.flock(file, fcntl.LOCK_UN)
    elif way == "SEEK_END":
        return os.lseek(file, 0, os.SEEK_END)
    return os.stat(path if way == "stat" else file).st_size


def _listing(directory: int | str) -> dict[str, str]:
    """The type of each name. A name that comes twice has two types."""
    types: dict[str, str] = {}
    with os.scandir(directory) as entries:
        for entry in entries:
            kind = ("link" if entry.is_symlink() else "directory" if entry.is_dir()
                    else "file" if entry.is_file() else "other")
            types[entry.name] = types.get(entry.name, "") + kind
    return types


def _xattrs(subject: int | str) -> dict[str, bytes]:
    """Those of programs. A security module or the S3 gateway may add others."""
    keys = [key for key in os.listxattr(subject)
            if key.startswith("user.") and not key.startswith("user.s3.")]
    return {key: os.getxattr(subject, key) for key in keys}


def _facts(path: str, kind: str, only_opened: bool,
           first_names: dict[int, str]) -> Iterator[tuple[str, Any]]:
    if kind not in ("file", "directory"):
        if not only_opened:
            yield f"status of {path}", Status.of(os.lstat(path))
            yield f"target of {path}", os.readlink(path) if kind == "link" else None
        return
    names = {}
    file = os.open(path, os.O_RDONLY)
    try:
        status = Status.of(os.fstat(file))
        yield f"first name of {path}", first_names.setdefault(status.ino, path)
        if kind == "file" or not only_opened:
            yield f"status of {path}", status
            yield f"xattrs of {path}", _xattrs(file)
        if kind == "file":
            yield f"content of {path}", b"".join(iter(lambda: os.read(file, MIB), b""))
        else:
            names = _listing(file)
            yield f"names in {path}", names
    finally:
        os.close(file)
    for name in sorted(names):
        yield from _facts(f"{path}/{name}", names[name], only_opened, first_names)
