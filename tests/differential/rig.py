"""A cluster with the mounts and processes on which programs run."""
import functools
import itertools
import os
import subprocess
import tempfile

from context import Context
from loop_disk import LoopDisk
from mounting import Mount, token_for_others
from support import MIB, Cluster

from .results import expect
from .worker import Worker

EXT4_MAGIC = b"ef53"
REQUESTS_FOR_LEASE = 32  # actors/mount/heads/lease_wishes.h
# A mount that a slow machine keeps waiting must not lose its locks and its deleted open files.
PATIENT_HEADS = "[head]\nmount-lease = 60s\n"
MACHINES = ("A", "B")
WITNESS = "C"  # it first looks at a folder when all is closed, so it has nothing in its caches

# A keeps what it has cached for longer than a program runs, however slow the machine is.
# B has the default, so its caches also expire.
OPTIONS: dict[str, list[str]] = {"A": ["attributes-last=1m"], "B": [], WITNESS: []}


class Rig:
    """Each program gets a new folder below `top`, and a local twin of that folder."""

    def __init__(self, t: Context, cluster: Cluster, *options: str, top: str = "/",
                 doors: tuple[str, ...] = (), program: str | None = None) -> None:
        self._context, self.cluster, self._top = t, cluster, top
        self.mounted = {name: self._worker() for name in OPTIONS}
        self.local = {name: self._worker() for name in (*MACHINES, *doors)}
        ticket = [token_for_others(cluster)] if cluster.secure else []
        self.mounts = {name: Mount(cluster, *own, *options, *ticket, path=top, program=program)
                       for name, own in OPTIONS.items()}
        self._numbers = itertools.count(1)

    def _worker(self) -> Worker:
        worker = Worker()
        self._context.at_end(worker.end)
        return worker

    @functools.cached_property
    def local_top(self) -> str:
        """A folder on ext4. Other file systems lack some calls, or count links differently."""
        t = self._context
        top = tempfile.mkdtemp(dir=t.directory)  # a test may have several rigs
        os.chmod(top, 0o755)
        if subprocess.check_output(["stat", "-f", "-c", "%t", top]).strip() == EXT4_MAGIC:
            return top
        return str(LoopDisk(t, os.path.join(top, os.path.basename(top)), 512 * MIB).path)

    def new_name(self) -> str:
        return f"program-{next(self._numbers)}"

    def make_folder(self, machine: str, name: str) -> None:
        """A new directory is born with a lease of the machine that makes it."""
        make_open_folder(self.mounts[machine] / name)

    def ask_for_lease(self, machine: str, folder: str) -> None:
        """A mount asks for a read lease where it sends many requests."""
        for _ in range(REQUESTS_FOR_LEASE):
            os.path.lexists(self.mounts[machine] / f"{folder}/missing")

    def new_folder(self) -> str:
        """Moves the workers of A and B into a new folder of the cluster, and returns its name."""
        name = self.new_name()
        self.make_folder("A", name)
        for machine in MACHINES:
            self.enter(machine, name)
        return name

    def enter(self, machine: str, folder: str) -> Worker:
        worker = self.mounted[machine]
        expect(worker.ask("enter", folder=self.mounts[machine] / folder), None, "chdir")
        return worker

    def remote(self, folder: str) -> str:
        """The path by which dfsctl knows the folder."""
        return os.path.join(self._top, folder)


def make_open_folder(path: str) -> None:
    os.mkdir(path)
    os.chmod(path, 0o777)
