"""Programs for mount_keeper.py. Each checks the result of every call, and prints a line for each
round. Usage: keeper_work.py NAME STOP; it works in the current directory until STOP exists."""
import fcntl
import mmap
import os
import random
import sys

LARGE = 300_000


def line(number):
    return b"%d %s\n" % (number, b"x" * (LARGE if number % 16 == 15 else number % 97))


def read(path):
    with open(path, "rb") as file:
        return file.read()


def appends(rounds):
    """A write that is lost or done twice shows in the file."""
    file, done = os.open("log", os.O_WRONLY | os.O_CREAT | os.O_APPEND), 0
    for number in rounds:
        assert os.write(file, line(number)) == len(line(number))
        if number % 3 == 0:
            os.fsync(file)
        done += 1
    os.close(file)
    assert read("log") == b"".join(map(line, range(done)))


def names(rounds):
    """Each of these calls fails if it is done twice."""
    for number in rounds:
        os.mkdir(f"{number}")
        with open(f"{number}/a", "xb") as file:
            file.write(line(number))
            os.fchmod(file.fileno(), 0o600)
        os.link(f"{number}/a", f"{number}/b")
        os.rename(f"{number}/a", f"{number}/c")
        os.symlink("c", f"{number}/d")
        os.unlink(f"{number}/b")
        if number % 4 == 0:
            os.setxattr(f"{number}/c", "user.k", b"v", os.XATTR_CREATE)
        assert sorted(os.listdir(f"{number}")) == ["c", "d"]
        assert read(f"{number}/d") == line(number)
        assert os.stat(f"{number}/c").st_mode & 0o777 == 0o600
        if number % 2 == 0:
            for name in "cd":
                os.unlink(f"{number}/{name}")
            os.rmdir(f"{number}")


def overwrites(rounds):
    """In a file without a name, by write(2) and through a mapping."""
    chance, wanted = random.Random(1), bytearray(2 * LARGE)
    file = os.open("gone", os.O_RDWR | os.O_CREAT)
    os.unlink("gone")
    os.ftruncate(file, len(wanted))
    mapping = mmap.mmap(file, len(wanted))
    for number in rounds:
        at, data = chance.randrange(LARGE), chance.randbytes(chance.choice([9, 5000, LARGE]))
        wanted[at:at + len(data)] = data
        if number % 5 == 0:
            mapping[at:at + len(data)] = data
            mapping.flush()
        else:
            os.pwrite(file, data, at)
        if number % 4 == 0:
            os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
            assert os.pread(file, 3 * LARGE, 0) == wanted


def counts(rounds):
    """Several of these share a counter, under a lock."""
    for _ in rounds:
        with open("../counter", "r+b", buffering=0) as file:
            fcntl.lockf(file, fcntl.LOCK_EX)
            os.pwrite(file.fileno(), b"%d" % (int(file.read()) + 1), 0)


def until_stopped():
    number = 0
    while not os.path.exists(sys.argv[2]):
        yield number
        print(number, flush=True)
        number += 1


if __name__ == "__main__":
    globals()[sys.argv[1]](until_stopped())
