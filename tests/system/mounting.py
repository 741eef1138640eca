"""Mounts for tests and measurements. Each ends with its test, whatever state it is in."""
import contextlib
import errno
import os
import random
import signal
import subprocess

from support import Failed, Run, Skipped, check_equal, is_alive, wait_until, write_bytes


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


class Mount:
    """`mount / "a"` is the local path of a. `prefix` goes before the command."""

    def __init__(self, cluster, *options, path="/", prefix=()):
        need_fuse()
        self.cluster = cluster
        context = cluster.context
        os.chmod(context.directory, 0o711)  # for programs of other users
        name = f"mount-{random.getrandbits(32):x}"
        self.directory = context.path(name)
        os.mkdir(self.directory)
        self.pid = None
        context.at_end(self.end)
        log = os.path.join(cluster.directory, "log", name + ".log")
        Run([*prefix, os.path.join(context.bin, "dfsctl"), "mount", path, self.directory,
             "-o", ",".join([f"log-file={log}", *options])],
            context.directory, cluster.environment).finish()
        self.pid = self.listed()["status"]["pid"]

    def __truediv__(self, name):
        return os.path.join(self.directory, name)

    def listed(self):
        return self.cluster.ctl("--json", "mount", "list", self.directory).report

    def begin(self, script):
        """A shell in the mount, which stops at the first command that fails."""
        return self.cluster.begin_shell(f"set -e; cd {self.directory}\n{script}")

    def run(self, script, wanted=0, seconds=120.0):
        return self.begin(script).finish(wanted, seconds)

    @contextlib.contextmanager
    def frozen(self):
        os.kill(self.pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(self.pid, signal.SIGCONT)

    def kill(self):
        pid, self.pid = self.pid, None
        if pid is not None and is_alive(pid):
            os.kill(pid, signal.SIGKILL)
            wait_until(lambda: not is_alive(pid), "the end of the mount")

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
