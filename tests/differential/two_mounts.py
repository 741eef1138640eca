"""Two mounts, dfsctl and S3 share a folder. They must keep the promises of use/mount.md."""
import random
from typing import Any

from context import Context
from people import administrator
from s3_client import s3_cluster, s3_of

from .comparison import Comparison
from .doors import BUCKET, DOORS, Doors, means_the_same
from .generator import DIRECTORY, FILE, NAMES, WHOLE, Calls, Generator, Move
from .linux import SHOWS_SYSTEM_CALLS
from .program import Call
from .promises import Promise, Promises
from .reference import Reference
from .results import Error, Status, expect
from .rig import MACHINES, PATIENT_HEADS, Rig
from .runner import Mode

MOVES = 70
CHANGE_ATTRIBUTES = {"chmod", "chown", "utimes", "setxattr", "removexattr"}


def is_error_of_cached_name(call: Call, got: Any, wanted: Any) -> bool:
    """The kernel derives some errors from its cached names and modes, and does not ask the mount.
    These errors may be `attributes-last` old.

    The programs avoid most of them: only root calls, each name keeps its type (generator.NAMES),
    and all symbolic links of a program lead to one type. One case is left: the new name exists,
    and the kernel does not know yet that the old one is gone."""
    return call.name in ("link", "rename") and (got, wanted) == (Error("EEXIST"), Error("ENOENT"))


def is_exchange_with_itself(call: Call, got: Any, wanted: Any) -> bool:
    """It changes nothing. The kernel answers from its cached names, and does not ask the mount."""
    same = "EXCHANGE" in call.words() and call["path"] == call["new"]
    return same and (got, wanted) == (None, Error("ENOENT"))


class TwoMountsGenerator(Generator):
    """It adds moves in which one machine changes what the other has cached."""

    def __init__(self, chance: random.Random, reference: Reference, promises: Promises) -> None:
        super().__init__(chance, reference)
        self._promises = promises
        self.links_lead_to = [self.one_of(FILE, DIRECTORY)]
        self._favourite: str | None = None  # the path of the next move on a file
        self._alone: str | None = None  # while it is set, only this machine calls

    def program(self, length: int) -> Calls:
        """One machine begins alone. So the first recall finds caches and a queue that are full."""
        self._alone, alone = self.one_of(*MACHINES), self.one_of(0, length // 4, length // 2)
        if alone:
            yield from super().program(alone)
        self._alone = None
        yield from super().program(length - alone)

    def moves(self) -> dict[Move, float]:
        if self._alone:
            return super().moves()
        return super().moves() | {self.rewrite_elsewhere: 10, self.move_elsewhere: 5,
                                  self.take_turns: 3, self.use_s3: 3, self.use_dfsctl: 0.5,
                                  self.replace_under_reader: 1}

    def write_flags(self, against_open: str) -> str:
        """Only the system call tells the mount of RWF_APPEND and RWF_NOAPPEND."""
        return super().write_flags(against_open if SHOWS_SYSTEM_CALLS else "")

    def begin_move(self) -> Calls:
        """Few promises hold for a file that was replaced or has uncommitted writes. So neither
        state lasts long."""
        for handle in list(self.reference.handles.values()):
            self.machine, view = handle.machine, self._promises.view(handle.name)
            if view.replaced and self.sometimes(0.3):
                yield self.call("unmap" if handle.mapped_from else "close", fd=handle.name)
            elif view.uncommitted and self.sometimes(0.4):
                yield self.call("msync" if handle.mapped_from else "fsync", fd=handle.name)
        self.machine = self._alone or self.one_of(*MACHINES)
        yield from super().begin_move()

    def kind(self) -> int:
        return FILE if self._favourite else super().kind()

    def path(self, kind: int) -> str:
        return self._favourite if self._favourite and kind == FILE else super().path(kind)

    def switch(self) -> None:
        self.machine = MACHINES[1 - MACHINES.index(self.machine)]

    def rewrite_elsewhere(self) -> Calls:
        """A machine reads a file before and after the other one writes it."""
        path = self.path(FILE)
        yield from self.read_whole(path)
        self.switch()
        yield from self.one_of(self.save, self.append)(path)
        self.switch()
        yield from self.one_of(self.read_whole, self.read_whole, self.copy_whole)(path)

    def append(self, path: str) -> Calls:
        fd = self.new_handle()
        yield self.call("open", fd=fd, path=path, flags="WRONLY|CREAT|APPEND")
        yield self.call("write", fd=fd, data=self.data(), size=self.size(), offset=0)
        yield self.call("close", fd=fd)

    def move_elsewhere(self) -> Calls:
        """A machine uses a path before and after the other one gives it to a new file."""
        path = self.path(FILE)
        yield from self.read_whole(path)
        self.switch()
        parent = path.rpartition("/")[0]
        if parent.endswith(tuple(NAMES[DIRECTORY])) and self.sometimes(0.6):
            yield self.call("rename", path=parent, new=self.any_path(DIRECTORY))
            yield self.call("mkdir", path=parent, mode="777")
        else:
            yield self.call("rename", path=path, new=self.any_path(FILE))
        if self.sometimes(0.8):
            yield from self.save(path)
        self.switch()
        self._favourite = path
        yield from self.one_of(self.read_whole, self.open_file, self.truncate, self.link,
                               self.change_attributes, self.change_xattr, self.rename,
                               self.remove)()
        self._favourite = None

    def take_turns(self) -> Calls:
        """Both machines keep a file open, and read and write it under a lock."""
        path, way = self.path(FILE), self.one_of("flock", "posix", "ofd")
        files = {machine: self.new_handle() for machine in MACHINES}
        mappings = {machine: self.new_handle("m") for machine in MACHINES if self.sometimes(0.5)}
        for self.machine, fd in files.items():
            yield self.call("open", fd=fd, path=path, flags="RDWR|CREAT")
            if self.machine in mappings:
                yield self.call("map", fd=fd, mapping=mappings[self.machine], writable=True)
        for _ in range(3):
            self.switch()
            fd, mapping = files[self.machine], mappings.get(self.machine, "")
            yield self.call("lock", fd=fd, way=way, kind="exclusive")
            if mapping in self.reference.handles:
                yield from self.touch(self.reference.handles[mapping], stores=False)
                yield from self.touch(self.reference.handles[mapping], stores=True)
            else:
                yield self.call("read", fd=fd, offset=0, size=WHOLE, way="pread")
                yield self.call("write", fd=fd, data=self.data(), size=self.size(), offset=0)
            yield (self.call("lock", fd=fd, way=way, kind="none") if self.sometimes(0.8)
                   else self.call("close", fd=fd))

    def put(self, door: str, path: str) -> Call:
        return Call(door, "put", {"path": path, "data": self.data(), "size": self.size()})

    def use_s3(self) -> Calls:
        path = {"path": self.path(FILE)}
        yield self.one_of(self.put("S3", path["path"]), Call("S3", "get", path),
                          Call("S3", "get", path), Call("S3", "unlink", path))

    def use_dfsctl(self) -> Calls:
        kind, path = self.one_of(FILE, DIRECTORY), {"path": self.path(FILE)}
        yield self.one_of(
            self.put("dfsctl", path["path"]), Call("dfsctl", self.one_of("get", "unlink"), path),
            Call("dfsctl", "rename", {"path": self.path(kind), "new": self.any_path(kind)}))

    def replace_under_reader(self) -> Calls:
        path, fd = self.path(FILE), self.new_handle()
        yield self.call("open", fd=fd, path=path, flags="RDONLY")
        yield self.call("read", fd=fd, offset=0, size=self.size(), way="pread")
        yield self.put(self.one_of("S3", "S3", "S3", "dfsctl"), path)
        if self.sometimes(0.5):
            yield from self.read_whole(path)  # so the mount learns of the new content
        yield self.call("read", fd=fd, offset=0, size=WHOLE, way=self.one_of("pread", "sendfile"))


class TwoMountsTrial(Comparison):
    def __init__(self, rig: Rig, doors: Doors) -> None:
        super().__init__(rig)
        self._doors, self._promises = doors, Promises(self.reference)

    def generate(self, chance: random.Random) -> Calls:
        return TwoMountsGenerator(chance, self.reference, self._promises).program(MOVES)

    def admits(self, call: Call) -> bool:
        if call.by in DOORS and not means_the_same(call, self.reference):
            return False
        if not SHOWS_SYSTEM_CALLS and self._may_pass_for_call_on_descriptor(call):
            return False
        return super().admits(call) and self._promises.allows(call)

    def _may_pass_for_call_on_descriptor(self, call: Call) -> bool:
        """The old name may lead to any open file of the machine."""
        has_open = any(each.machine == call.by for each in self.reference.handles.values())
        return call.name in CHANGE_ATTRIBUTES and "path" in call.arguments and has_open

    def in_local_folder(self, call: Call) -> Any:
        return self._promises.perform(call)

    def in_cluster(self, call: Call) -> Any:
        if call.by in DOORS:
            self.need_folder()
            return self._doors.perform(call, self.folder)
        got = super().in_cluster(call)
        if call.name == "rename" and got == Error("ESTALE") and self._finds_directory(call):
            return super().in_cluster(call)
        return got

    def _finds_directory(self, rename: Call) -> bool:
        """During a rename the kernel cannot move a directory that it holds under a former name.
        deploy/manual/use/mount.md says to call stat on both paths, and to repeat the rename."""
        found = [super(TwoMountsTrial, self).in_cluster(Call(rename.by, "stat", {"path": path}))
                 for path in (rename["path"], rename["new"])]
        return any(isinstance(each, Status) and each.size is None for each in found)

    def perform(self, call: Call) -> None:
        promise = self._promises.promise(call)
        got, wanted = self.on_both(call)
        if is_error_of_cached_name(call, got, wanted) or is_exchange_with_itself(call, got, wanted):
            return
        if not SHOWS_SYSTEM_CALLS and call.paths() and isinstance(got, Error) and got != wanted:
            got = self.in_cluster(call)  # the error may come from a directory that has moved
        if promise is Promise.OLD_CONTENT:
            self._expect_old_content(call, got)
        elif promise is Promise.SAME or promise is Promise.NO_ERROR and isinstance(got, Error):
            self.compare(got, wanted)

    def _expect_old_content(self, call: Call, got: Any) -> None:
        """A read that meets ESTALE on its way is short. The next read must not claim the end."""
        old = self._promises.view(call["fd"]).old_content or b""
        wanted = old[call["offset"]:][:call["size"]]
        if isinstance(got, bytes) and 0 < len(got) < len(wanted) and wanted.startswith(got):
            rest = {"offset": call["offset"] + len(got), "size": call["size"] - len(got)}
            again = Call(call.by, call.name, call.arguments | rest)
            self._expect_old_content(again, self.in_cluster(again))
        elif got != Error("ESTALE"):
            expect(got, wanted, Promise.OLD_CONTENT.value)

    def finish(self) -> None:
        super().finish()
        for machine in MACHINES:
            self.compare_tree(machine, only_opened=True)


class TwoMounts(Mode):
    name = "two-mounts"

    def __init__(self, t: Context, *options: str) -> None:
        cluster = s3_cluster(t, settings=PATIENT_HEADS)
        s3 = s3_of(administrator(cluster))
        s3.put(f"/{BUCKET}")
        self._rig = Rig(t, cluster, *options, top=f"/s3/{BUCKET}", doors=DOORS)
        self._doors = Doors(cluster, s3)

    def trial(self) -> TwoMountsTrial:
        return TwoMountsTrial(self._rig, self._doors)
