"""A program that mounts twice, and tries what depends on the locks and pages of the kernel. It
imports little, because it also runs in an emulator.

    kernel_cases.py MOUNT_PROGRAM CONFIG EMPTY_FOLDER

The cluster has a directory /full with a quota of 1 KiB."""
import contextlib
import errno
import fcntl
import os
import select
import signal
import subprocess
import sys
import time

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
from differential.linux import PAGE_BYTES, Mapping  # noqa: E402

HANGS_AFTER = 60
ROUNDS = 6


def is_refused(call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        assert error.errno == errno.EDQUOT, error
        return True
    return False


def lose_writes(path):
    """A descriptor with O_CLOEXEC that has yet to report the loss."""
    file = os.open(path, os.O_WRONLY | os.O_CREAT)
    os.write(file, bytes(2000))
    fcntl.flock(file, fcntl.LOCK_EX)  # it commits
    assert is_refused(os.write, file, b"x"), "the quota takes the bytes"
    return file


def check_start(who, prepare=lambda: None):
    child = os.fork()
    if child == 0:
        try:
            prepare()
            os.execv("/bin/true", ["true"])
        finally:
            os._exit(1)
    if not select.select([os.pidfd_open(child)], [], [], HANGS_AFTER)[0]:
        os.kill(child, signal.SIGKILL)
    assert os.waitpid(child, 0)[1] == 0, f"{who} cannot start a program"


def check_programs_after_lost_writes():
    file = lose_writes("here/full/of-parent")
    check_start("the child of a writer")
    assert is_refused(os.close, os.dup(file)), "the child has taken the report of the loss"
    assert not is_refused(os.close, file), "the close of the writer does not count as a report"
    check_start("a writer", lambda: lose_writes("here/full/of-child"))


def check_growing_mapping():
    """The page at the former end is dirty each time. A listing tells the kernel the size too."""
    file = os.open("here/mapped", os.O_RDWR | os.O_CREAT)
    mapping, wanted = Mapping(file, ROUNDS * PAGE_BYTES, writable=True), b""
    for number in range(ROUNDS):
        with open("there/mapped", "ab") as other:
            other.write(b"a" * 1500)
        wanted += b"a" * 1499 + b"m"
        deadline = time.monotonic() + HANGS_AFTER
        while os.fstat(file).st_size < len(wanted):
            assert time.monotonic() < deadline, "the new size does not arrive"
            if number % 2:
                os.listdir("here")
        mapping.write(len(wanted) - 1, b"m")
    mapping.sync()
    mapping.unmap()
    os.close(file)
    with open("there/mapped", "rb") as other:
        assert other.read() == wanted, "the file lacks bytes of the mapping or of the appends"


def main(program, config, folder):
    os.chdir(folder)
    with contextlib.ExitStack() as ends:
        for name in ("here", "there"):
            os.mkdir(name)
            options = f"config={config},cache-size=0,log-file={folder}/{name}.log," \
                f"rescue-dir={folder}/rescued"
            subprocess.run([program, "zdfs:/", name, "-o", options], check=True,
                           env=dict(os.environ, XDG_STATE_HOME=folder))
            ends.callback(subprocess.run, ["umount", "--lazy", name], check=False)
        check_programs_after_lost_writes()
        check_growing_mapping()
    with open("here.log", encoding="utf-8") as log:
        assert "/proc does not answer" not in log.read(), "the mount has waited for /proc"
    print("all cases are right on Linux", os.uname().release)


if __name__ == "__main__":
    main(*sys.argv[1:])
