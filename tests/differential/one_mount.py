"""One mount must give each result that a local folder gives."""
import errno
import os
import random

from context import Context
from support import Cluster

from .comparison import Comparison
from .generator import DIRECTORY, FILE, NAMES, USERS, Calls, Generator, Move
from .program import ROOT_USER, Call
from .reference import Reference
from .rig import MACHINES, PATIENT_HEADS, Rig
from .runner import Mode

MOVES = 100


class OneMountGenerator(Generator):
    """It adds what only one machine can promise: rights, positions, and names of any type."""

    def __init__(self, chance: random.Random, reference: Reference) -> None:
        super().__init__(chance, reference)
        self.machine = self.one_of(*MACHINES)
        self._share_of_users = self.one_of(0, 0.15, 0.4)

    def moves(self) -> dict[Move, float]:
        return super().moves() | {self.open_path: 2, self.open_nameless: 1, self.name_again: 1,
                                  self.use_position: 4, self.make_socket: 0.3, self.misuse: 1}

    def begin_move(self) -> Calls:
        self.user = self.one_of(*USERS[1:]) if self.sometimes(self._share_of_users) else ROOT_USER
        yield from super().begin_move()

    def name(self, kind: int) -> str:
        return super().name(self.one_of(*NAMES) if self.sometimes(0.1) else kind)

    def subject(self) -> dict[str, str]:
        for handle in self.pick(lambda _: self.sometimes(0.05)):
            return {"path": f"@{handle.name}"}
        return super().subject()

    def open_path(self) -> Calls:
        yield self.call("open", fd=self.new_handle(), path=self.path(self.kind()),
                        flags=self.one_of("PATH", "PATH|NOFOLLOW"))

    def open_nameless(self) -> Calls:
        fd = self.new_handle()
        yield self.call("open", fd=fd, path=self.one_of(".", self.path(DIRECTORY)),
                        flags=self.one_of("RDWR|TMPFILE", "RDWR|TMPFILE", "RDWR|TMPFILE|EXCL"))
        yield self.call("write", fd=fd, data=self.data(), size=self.size())
        if self.sometimes(0.5):
            yield self.call("link", path=f"@{fd}", new=self.any_path(FILE))

    def name_again(self) -> Calls:
        """Reaches a file through its descriptor, also if it has no name."""
        for handle in self.pick(lambda each: not each.is_directory):
            path = f"@{handle.name}"
            yield self.one_of(
                self.call("link", path=path, new=self.any_path(FILE)),
                self.call("open", fd=self.new_handle(), path=path, flags=self.open_flags())
                if handle.is_file else self.call("readlink", path=path))

    def use_position(self) -> Calls:
        for file in self.pick(lambda each: each.is_file and "DIRECT" not in each.flags):
            yield self.one_of(
                self.call("read", fd=file.name, size=self.size()),
                self.call("write", fd=file.name, data=self.data(), size=self.size()),
                self.call("lseek", fd=file.name, offset=self.one_of(0, -1, self.size()),
                          way=self.one_of("SEEK_SET", "SEEK_CUR", "SEEK_END")))

    def make_socket(self) -> Calls:
        yield self.call("mknod", path=self.any_path(FILE), way="socket")

    def misuse(self) -> Calls:
        """Calls that most likely fail."""
        yield self.one_of(
            self.call("rename", path=self.path(self.kind()), new=self.path(self.kind()),
                      flags=self.one_of("", "EXCHANGE")),
            self.call(self.one_of("unlink", "rmdir"), path=self.path(self.kind())),
            self.call("link", path=self.path(self.kind()), new=self.any_path(FILE)),
            self.call("truncate", path=self.path(self.kind()), size=0),
            self.call("mkdir", path="n" * 256, mode="777"))


class OneMountTrial(Comparison):
    def __init__(self, rig: Rig, has_tmpfile: bool) -> None:
        super().__init__(rig)
        self._has_tmpfile = has_tmpfile
        self._machine: str | None = None

    def generate(self, chance: random.Random) -> Calls:
        return OneMountGenerator(chance, self.reference).program(MOVES)

    def admits(self, call: Call) -> bool:
        return super().admits(call) and (self._has_tmpfile or "TMPFILE" not in call.words())

    def perform(self, call: Call) -> None:
        self._machine = call.by
        super().perform(call)

    def finish(self) -> None:
        super().finish()
        if self._machine:
            self.compare_tree(self._machine)


class OneMount(Mode):
    name = "one-mount"

    def __init__(self, t: Context, *options: str, program: str | None = None,
                 cluster: Cluster | None = None, top: str = "/") -> None:
        cluster = cluster or t.cluster(storages=1, replicas=1, settings=PATIENT_HEADS)
        self.rig = Rig(t, cluster, *options, top=top, program=program)
        self._has_tmpfile = has_tmpfile(self.rig.mounts["A"].directory)
        if not self._has_tmpfile:
            t.note("without O_TMPFILE, which this mount or kernel lacks")

    def trial(self) -> OneMountTrial:
        return OneMountTrial(self.rig, self._has_tmpfile)


def has_tmpfile(directory: str) -> bool:
    try:
        os.close(os.open(directory, os.O_RDWR | os.O_TMPFILE))
    except OSError as error:
        return error.errno != errno.EOPNOTSUPP
    return True
