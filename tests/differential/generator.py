"""Draws programs. A move is one call, or a few calls that real programs make in a row."""
import itertools
import random
import stat
from collections.abc import Callable, Iterator
from typing import Any

from support import MIB

from . import transfers
from .linux import PAGE_BYTES
from .program import ROOT_USER, Call
from .reference import Handle, Reference
from .results import NOISE_BYTES, SET_TIMES_END_NS

Calls = Iterator[Call]
Move = Callable[[], Calls]

FILE, DIRECTORY, LINK = stat.S_IFREG, stat.S_IFDIR, stat.S_IFLNK
NAMES = {FILE: "abc", DIRECTORY: "de", LINK: "s"}  # few, so that calls collide
LINK_TARGETS = {FILE: ("a", "b", "d/a"), DIRECTORY: ("d", "e")}
MODES = ("644", "666", "600", "444", "000", "755", "777", "700", "1777", "2777", "4777", "6755")
USERS = (ROOT_USER, 1000, 1001)
XATTRS = ("user.x", "user.y")
# A page, the largest write that the heads store, and the largest request of the kernel.
BORDERS = {PAGE_BYTES: 6, 64 * 1024: 3, MIB: 1}  # with their weights
WHOLE = 3 * MIB  # most files are smaller
HANDLES_MAX = 10


class Generator:
    """The moves that the modes share. It looks at the reference, so most calls succeed."""

    def __init__(self, chance: random.Random, reference: Reference) -> None:
        self.chance, self.reference = chance, reference
        self.machine, self.user = "A", ROOT_USER
        self.links_lead_to = [FILE, DIRECTORY]
        self._numbers = itertools.count(1)
        self._focus = 0  # the file of the last handle; faults need several calls on one file

    def moves(self) -> dict[Move, float]:
        """Each move with its weight."""
        return {self.open_file: 8, self.open_directory: 2, self.close: 3, self.save: 2,
                self.save_by_rename: 2, self.read_whole: 3, self.copy_whole: 1,
                self.read: 8, self.write: 12, self.copy: 3, self.truncate: 3, self.fallocate: 2,
                self.sync: 2, self.map: 3, self.use_mapping: 6, self.store_then: 2,
                self.lock: 6, self.mkdir: 3, self.make_node: 2, self.link: 3, self.rename: 5,
                self.remove: 4, self.look: 8, self.change_attributes: 4, self.change_xattr: 2}

    def write_flags(self, against_open: str) -> str:
        return self.one_of("", "", against_open, "RWF_DSYNC")

    def begin_move(self) -> Calls:
        """Keeps some handles open, but not too many."""
        if len(self.handles()) > HANDLES_MAX:
            yield from self.close()
        if self.sometimes(0.5 ** len(self.handles())):
            yield from self.open_and_write()

    def program(self, length: int) -> Calls:
        """Each program favours other moves, which leads it further than an even mix would."""
        moves = self.moves()
        weights = [weight * self.chance.choice((0.2, 1, 1, 3)) for weight in moves.values()]
        for move in [self.mkdir, self.save, *self.chance.choices(list(moves), weights, k=length)]:
            yield from self.begin_move()
            yield from move()
            if self.sometimes(0.2):
                yield from self.check_handle()

    # --- arguments ---

    def call(self, name: str, **arguments: Any) -> Call:
        given = {key: value for key, value in arguments.items() if value != ""}
        return Call(self.machine, name, given, self.user)

    def sometimes(self, share: float) -> bool:
        return self.chance.random() < share

    def one_of(self, *choices: Any) -> Any:
        return self.chance.choice(choices)

    def new_handle(self, letter: str = "f") -> str:
        return f"{letter}{next(self._numbers)}"

    def size(self) -> int:
        if self.sometimes(0.35):
            return self.chance.randint(1, 300)
        border = self.chance.choices(list(BORDERS), list(BORDERS.values()))[0]
        return int(border + self.one_of(-1, 0, 1, self.chance.randint(-border // 2, border // 2)))

    def data(self) -> int:
        return self.chance.randrange(NOISE_BYTES)

    def time(self) -> int:
        return self.chance.randrange(SET_TIMES_END_NS - 1)

    def offset(self, handle: Handle) -> int:
        end = handle.status().st_size
        return int(self.one_of(0, end, self.chance.randint(0, end), self.size()))

    def span(self, handle: Handle) -> dict[str, int]:
        offset, size = self.offset(handle), self.size()
        if "DIRECT" in handle.flags:
            offset, size = offset - offset % PAGE_BYTES, size + -size % PAGE_BYTES
        return {"offset": offset, "size": size}

    def handles(self) -> list[Handle]:
        return [each for each in self.reference.handles.values() if each.machine == self.machine]

    def pick(self, fits: Callable[[Handle], object], mapping: bool = False) -> list[Handle]:
        """One descriptor or mapping of this machine, or none."""
        found = [each for each in self.handles()
                 if bool(each.mapped_from) == mapping and fits(each)]
        if not found:
            return []
        focused = [each for each in found if each.ino == self._focus]
        handle = self.chance.choice(focused if focused and self.sometimes(0.6) else found)
        self._focus = handle.ino
        return [handle]

    def name(self, kind: int) -> str:
        return self.chance.choice(NAMES[kind])

    def _stands_for(self, kind: int, found: int) -> bool:
        return found == kind or found == LINK and kind in self.links_lead_to and self.sometimes(0.3)

    def any_path(self, kind: int) -> str:
        """A path that may or may not exist."""
        for base in self.pick(lambda each: each.is_directory and self.sometimes(0.25)):
            return f"@{base.name}/{self.name(kind)}"
        parents = [path + "/" for path, found in self.reference.paths().items()
                   if path.count("/") < 2 and self._stands_for(DIRECTORY, found)]
        return f"{self.one_of('', *parents)}{self.name(kind)}"

    def path(self, kind: int) -> str:
        """A path that most likely exists."""
        found = [path for path, its in self.reference.paths().items()
                 if its == kind or kind == FILE and self._stands_for(FILE, its)]
        focused = [path for path in found
                   if (status := self.reference.status(path)) and status.st_ino == self._focus]
        if focused and self.sometimes(0.4):
            return self.chance.choice(focused)
        return self.chance.choice(found) if found and self.sometimes(0.8) else self.any_path(kind)

    def kind(self) -> int:
        return int(self.one_of(FILE, FILE, FILE, FILE, DIRECTORY, DIRECTORY, LINK))

    def subject(self) -> dict[str, str]:
        """A descriptor or a path."""
        for handle in self.pick(lambda _: self.sometimes(0.3)):
            return {"fd": handle.name}
        return {"path": self.path(self.kind())}

    def open_flags(self) -> str:
        flags = [self.one_of("RDONLY", "WRONLY", "RDWR", "RDWR")]
        shares = {"CREAT": 0.5, "EXCL": 0.05, "NOFOLLOW": 0.05}
        if flags != ["RDONLY"]:
            shares |= {"TRUNC": 0.15, "SYNC": 0.05, "APPEND": 0.25}
        flags += [flag for flag, share in shares.items() if self.sometimes(share)]
        if "APPEND" not in flags and self.sometimes(0.08):
            flags.append("DIRECT")
        return "|".join(flags)

    # --- moves on whole files ---

    def save(self, path: str = "") -> Calls:
        fd = self.new_handle()
        yield self.call("open", fd=fd, path=path or self.any_path(FILE), flags="WRONLY|CREAT|TRUNC")
        yield self.call("write", fd=fd, data=self.data(), size=self.size(), offset=0)
        yield self.call("close", fd=fd)

    def save_by_rename(self) -> Calls:
        """As an editor or `sed -i` does."""
        path, draft = self.path(FILE), self.any_path(FILE)
        yield from self.save(draft)
        yield self.call("rename", path=draft, new=path)

    def read_whole(self, path: str = "") -> Calls:
        fd = self.new_handle()
        yield self.call("open", fd=fd, path=path or self.path(FILE), flags="RDONLY")
        if self.sometimes(0.2):
            yield self.call("stat", fd=fd)
        yield self.call("read", fd=fd, offset=0, size=WHOLE, way=self.one_of(*transfers.READS))
        if self.sometimes(0.7):
            yield self.call("close", fd=fd)

    def copy_whole(self, path: str = "") -> Calls:
        fd, to = self.new_handle(), self.new_handle()
        yield self.call("open", fd=fd, path=path or self.path(FILE), flags="RDONLY")
        yield self.call("open", fd=to, path=self.any_path(FILE), flags="WRONLY|CREAT")
        yield self.call("copy", fd=fd, offset=0, to=to, at=0, size=WHOLE,
                        way=self.one_of(*transfers.COPIES))
        yield self.call("close", fd=to)
        yield self.call("close", fd=fd)

    # --- moves on descriptors and mappings ---

    def open_file(self) -> Calls:
        yield self.call("open", fd=self.new_handle(), path=self.path(FILE), flags=self.open_flags(),
                        mode=self.one_of("", "", "666", self.one_of(*MODES)))

    def open_and_write(self) -> Calls:
        fd = self.new_handle()
        yield self.call("open", fd=fd, path=self.path(FILE),
                        flags=self.one_of("RDWR|CREAT", "RDWR|CREAT", "RDWR|CREAT|APPEND"))
        yield self.call("write", fd=fd, data=self.data(), size=self.size(), offset=0)

    def check_handle(self) -> Calls:
        for handle in self.pick(lambda _: True):
            yield self.call("stat", fd=handle.name)
            if handle.readable:
                yield self.call("read", fd=handle.name, offset=0, size=WHOLE, way="pread")

    def open_directory(self) -> Calls:
        yield self.call("open", fd=self.new_handle(), path=self.path(DIRECTORY),
                        flags="RDONLY|DIRECTORY")

    def close(self) -> Calls:
        if self.handles():
            handle = self.one_of(*self.handles())
            yield self.call("unmap" if handle.mapped_from else "close", fd=handle.name)

    def read(self) -> Calls:
        for file in self.pick(lambda each: each.readable):
            way = "pread" if "DIRECT" in file.flags else self.one_of("pread", *transfers.READS)
            yield self.call("read", fd=file.name, **self.span(file), way=way)

    def write(self) -> Calls:
        for file in self.pick(lambda each: each.writable):
            against = "RWF_NOAPPEND" if "APPEND" in file.flags else "RWF_APPEND"
            flags = "" if "DIRECT" in file.flags else self.write_flags(against)
            yield self.call("write", fd=file.name, data=self.data(), **self.span(file), flags=flags)

    def copy(self) -> Calls:
        sources = self.pick(lambda each: each.readable and "DIRECT" not in each.flags)
        targets = self.pick(lambda each: each.writable and not {"DIRECT", "APPEND"} & each.flags)
        for source, target in zip(sources, targets):
            yield self.call("copy", fd=source.name, **self.span(source), to=target.name,
                            at=self.offset(target), way=self.one_of(*transfers.COPIES))

    def truncate(self) -> Calls:
        files = self.pick(lambda each: each.writable and self.sometimes(0.5))
        subject = {"fd": files[0].name} if files else {"path": self.path(FILE)}
        yield self.call("truncate", **subject, size=self.one_of(0, self.size(), self.size()))

    def fallocate(self) -> Calls:
        flags = self.one_of("", "KEEP_SIZE", "PUNCH_HOLE|KEEP_SIZE", "PUNCH_HOLE|KEEP_SIZE",
                            "ZERO_RANGE", "ZERO_RANGE|KEEP_SIZE")
        for file in self.pick(lambda each: each.writable):
            yield self.call("fallocate", fd=file.name, **self.span(file), flags=flags)

    def sync(self) -> Calls:
        for handle in self.pick(lambda _: True):
            yield self.call(self.one_of("fsync", "drop_pages"), fd=handle.name)

    def map(self) -> Calls:
        for file in self.pick(lambda each: each.readable and "DIRECT" not in each.flags):
            yield self.call("map", fd=file.name, mapping=self.new_handle("m"),
                            writable=file.writable)
            yield from self.use_mapping()

    def use_mapping(self) -> Calls:
        for mapping in self.pick(lambda each: each.status().st_size > 0, mapping=True):
            yield from self.touch(mapping, mapping.writable and self.sometimes(0.6))
            if self.sometimes(0.1):
                yield self.call("msync", fd=mapping.name)

    def store_then(self) -> Calls:
        """Pages that are dirty in a mapping count wherever written bytes count."""
        for file in self.pick(lambda each: "RDWR" in each.flags and "DIRECT" not in each.flags):
            mapping = self.new_handle("m")
            yield self.call("truncate", fd=file.name, size=file.status().st_size + self.size())
            yield self.call("map", fd=file.name, mapping=mapping, writable=True)
            if mapping in self.reference.handles:
                yield from self.touch(self.reference.handles[mapping], stores=True)
            whole = self.call("read", fd=file.name, offset=0, size=WHOLE, way="SEEK_DATA")
            times = self.call("utimes", fd=file.name, ns=self.time())
            yield from self.one_of([whole], [times], self.copy(), self.rename(), self.link())

    def touch(self, mapping: Handle, stores: bool) -> Calls:
        end = mapping.status().st_size
        if end > 0:
            offset = self.one_of(0, self.chance.randrange(end))
            span = {"offset": offset, "size": min(self.size(), end - offset)}
            yield (self.call("store", fd=mapping.name, data=self.data(), **span) if stores
                   else self.call("load", fd=mapping.name, **span))

    def lock(self) -> Calls:
        way, kind = self.one_of("flock", "posix", "ofd"), self.one_of("shared", "exclusive")
        span = {} if way == "flock" else {"offset": self.one_of(0, 0, 5, 10),
                                          "size": self.one_of(0, 5, 10)}
        for file in self.pick(lambda each: each.readable or each.writable):
            if span and self.sometimes(0.3):
                yield self.call("is_locked", fd=file.name, way=way, kind=kind, **span)
            else:
                yield self.call("lock", fd=file.name, way=way,
                                kind=self.one_of(kind, kind, "none"), **span)

    # --- moves on names and attributes ---

    def mkdir(self) -> Calls:
        yield self.call("mkdir", path=self.any_path(DIRECTORY), mode=self.one_of("777", "1700"))

    def make_node(self) -> Calls:
        if self.sometimes(0.7):
            target = self.one_of(*LINK_TARGETS[self.one_of(*self.links_lead_to)])
            yield self.call("symlink", path=self.any_path(LINK), target=target)
        else:
            yield self.call("mknod", path=self.any_path(FILE), way="file")

    def link(self) -> Calls:
        yield self.call("link", path=self.path(FILE), new=self.any_path(FILE))

    def rename(self) -> Calls:
        kind, flags = self.kind(), self.one_of("", "", "", "EXCHANGE", "NOREPLACE")
        new = self.path(kind) if flags == "EXCHANGE" or self.sometimes(0.4) else self.any_path(kind)
        yield self.call("rename", path=self.path(kind), new=new, flags=flags)

    def remove(self) -> Calls:
        kind = self.kind()
        yield self.call("rmdir" if kind == DIRECTORY else "unlink", path=self.path(kind))

    def look(self) -> Calls:
        directories = [{"fd": each.name} for each in self.pick(lambda each: each.is_directory)]
        yield self.one_of(
            self.call("stat", **self.subject()),
            *(self.call("stat", fd=each.name) for each in self.pick(lambda _: True) * 2),
            self.call("stat", path=self.path(self.kind()), flags="NOFOLLOW"),
            self.call("access", path=self.path(self.kind()), rights=self.chance.randrange(8)),
            self.call("readlink", path=self.path(LINK)),
            self.call("xattrs", **self.subject()),
            self.call("list", path=self.one_of(".", self.path(DIRECTORY))),
            *(self.call("list", **each) for each in directories))

    def change_attributes(self) -> Calls:
        subject = self.subject()
        yield self.one_of(
            self.call("chmod", **subject, mode=self.one_of(*MODES)),
            self.call("chown", **subject, uid=self.one_of(-1, *USERS), gid=self.one_of(-1, *USERS)),
            self.call("utimes", **subject, ns=self.time()))

    def change_xattr(self) -> Calls:
        subject, key = self.subject(), self.one_of(*XATTRS)
        if self.sometimes(0.3):
            yield self.call("removexattr", **subject, key=key)
        else:
            yield self.call("setxattr", **subject, key=key, data=self.data(),
                            size=self.one_of(0, 1, 300),
                            flags=self.one_of("", "", "CREATE", "REPLACE"))
