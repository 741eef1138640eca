"""Mounts for tests and measurements. Each ends with its test, whatever state it is in."""
import contextlib
import ctypes
import errno
import glob
import os
import random
import signal
import subprocess

from support import (Failed, Run, Skipped, check_equal, is_alive, read_bytes, status_field,
                     wait_until, write_bytes)

MNT_FORCE = 1
CLONE_NEWNS = 0x20000
MS_REMOUNT, MS_REC, MS_SLAVE = 0x20, 0x4000, 0x80000


def hide_mounts_from_other_tests():
    """A new mount namespace copies each mount that it sees, and `ip netns exec` makes one. Such a
    copy in another test would keep a mount of this process alive after its unmount."""
    libc = ctypes.CDLL(None)
    if libc.unshare(CLONE_NEWNS) == 0:  # else the other tests cannot make a namespace either
        libc.mount(None, b"/", None, ctypes.c_ulong(MS_REC | MS_SLAVE), None)


def need_fuse():
    if os.geteuid() != 0:
        raise Skipped("needs root, to mount for all users")
    try:
        os.close(os.open("/dev/fuse", os.O_RDWR))
    except OSError as error:
        raise Skipped(f"needs /dev/fuse: {error.strerror}") from error


def has_write_back(bin_directory):
    """Whether the mount of this build has the option."""
    command = [os.path.join(bin_directory, "mount.zdfs"), "--help"]
    return b"write-back" in subprocess.run(command, capture_output=True, check=True).stdout


def token_for_others(cluster, *flags):
    """The mount option that names a new token."""
    token = cluster.ctl("token", "create", "--label", "mount", "--for-others", *flags).out
    path = cluster.context.path(f"token.{random.getrandbits(32):x}")
    return "ticket=@" + write_bytes(path, token.encode())


def children_of(parent):
    found = []
    for name in glob.glob("/proc/[0-9]*/stat"):
        with contextlib.suppress(OSError, IndexError):
            if int(read_bytes(name).rpartition(b")")[2].split()[1]) == parent:
                found.append(int(name.split("/")[2]))
    return found


def send(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Mount:
    """`mount / "a"` is the local path of a. `prefix` goes before the command, and `flags` behind
    it. `program` is a mount.zdfs that runs in place of dfsctl."""

    def __init__(self, cluster, *options, path="/", prefix=(), program=None, flags=()):
        need_fuse()
        self.cluster = cluster
        context = cluster.context
        os.chmod(context.directory, 0o711)  # for programs of other users
        name = f"mount-{random.getrandbits(32):x}"
        self.directory = context.path(name)
        os.mkdir(self.directory)
        self.keeper = None
        context.at_end(self.end)
        self.log = os.path.join(cluster.directory, "log", name + ".log")
        command = [program] if program else [os.path.join(context.bin, "dfsctl"), "mount"]
        Run([*prefix, *command, *flags, path, self.directory,
             "-o", ",".join([f"log-file={self.log}", *options])],
            context.directory, cluster.environment).finish()
        status = self.listed()["status"]
        # In an earlier release, the parent of the worker only watches it.
        self.keeper = status.get("keeper") or status_field(status["pid"], "PPid")

    def workers(self):
        """The children of the keeper that are alive."""
        return [pid for pid in children_of(self.keeper) if is_alive(pid)]

    @property
    def pid(self):
        """The worker."""
        return wait_until(self.workers, "a worker")[-1]

    def __truediv__(self, name):
        return os.path.join(self.directory, name)

    def listed(self):
        return self.cluster.ctl("--json", "mount", "list", self.directory).report

    def begin(self, script):
        """A shell in the mount, which stops at the first command that fails."""
        return self.cluster.begin_shell(f"set -e; cd {self.directory}\n{script}")

    def run(self, script, wanted=0, seconds=120.0):
        return self.begin(script).finish(wanted, seconds)

    def evict_names(self):
        """The kernel evicts all unused names, as when it lacks memory. A remount does that for
        this mount alone. It also clears flags such as `ro` and `nosuid`."""
        libc = ctypes.CDLL(None, use_errno=True)
        if libc.mount(None, self.directory.encode(), None, ctypes.c_ulong(MS_REMOUNT), None) != 0:
            raise Failed(f"the remount: {os.strerror(ctypes.get_errno())}")

    @contextlib.contextmanager
    def frozen(self):
        """Like a machine that stands still: the keeper does too."""
        keeper = self.keeper
        send([keeper], signal.SIGSTOP)
        workers = self.workers()
        send(workers, signal.SIGSTOP)
        try:
            yield
        finally:
            send([*workers, keeper], signal.SIGCONT)

    def kill(self):
        """Like a crash of the machine: no successor comes."""
        keeper = self.keeper
        if keeper is None or not is_alive(keeper):
            return
        send([keeper], signal.SIGSTOP)
        workers, self.keeper = self.workers(), None
        send(workers, signal.SIGKILL)
        for name in glob.glob(f"/proc/{keeper}/fd/*"):  # a thread may wait for its own mount
            with contextlib.suppress(OSError):
                if os.readlink(name).endswith("/abort"):
                    write_bytes(name, b"1")
        send([keeper], signal.SIGKILL)
        wait_until(lambda: not any(map(is_alive, [keeper, *workers])), "the end of the mount")
        if any(status_field(worker, "Threads") > 1 for worker in workers):
            self.abort()

    def abort(self):
        """For a machine without /sys/fs/fuse/connections. The open place keeps it mounted."""
        with contextlib.suppress(OSError):
            place = os.open(self.directory, os.O_PATH)
            ctypes.CDLL(None).umount2(self.directory.encode(), MNT_FORCE)
            os.close(place)

    def end(self):
        self.kill()
        subprocess.run(["fusermount3", "-uzq", self.directory], check=False)


def two_mounts(t, lasts="attributes-last=1h"):
    """Two machines on a new cluster. By default their caches outlast the test."""
    cluster = t.cluster(storages=1, replicas=1)
    return Mount(cluster, lasts), Mount(cluster, lasts)


@contextlib.contextmanager
def fails_with(number):
    try:
        yield
    except OSError as error:
        check_equal(errno.errorcode[error.errno], errno.errorcode[number], "the error")
    else:
        raise Failed(f"no {errno.errorcode[number]}")


@contextlib.contextmanager
def as_user(uid, groups=()):
    """The block calls the kernel as that user, whose group has the same number."""
    before = os.getgroups()
    os.setgroups(groups)
    os.setegid(uid)
    os.seteuid(uid)
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(0)
        os.setgroups(before)


@contextlib.contextmanager
def opened(path):
    """A descriptor for reading and writing. The file is made if it is missing."""
    file = os.open(path, os.O_RDWR | os.O_CREAT, 0o644)
    try:
        yield file
    finally:
        os.close(file)
