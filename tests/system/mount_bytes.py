"""Bytes on their way between the kernel and the heads: refusals, sizes, appends and mappings."""
import ctypes
import errno
import fcntl
import mmap
import os
import struct
import subprocess
import sys

from marks import separate_daemons, shows
from mounting import Mount, fails_with, opened, two_mounts
from support import MIB, Skipped, check, check_equal, make_bytes, read_bytes, test, write_bytes

LIBC = ctypes.CDLL(None, use_errno=True)
RWF_NOAPPEND = 0x20
RENAME_EXCHANGE = 2


def mount_with_quota(t, limit):
    cluster = t.cluster(storages=1, replicas=1)
    cluster.ctl("mkdir", "/q")
    cluster.ctl("quota", "set", "--bytes", limit, "/q")
    return Mount(cluster, path="/q")


@test
def mounted_files_are_a_prefix_after_a_refusal(t):
    mount = mount_with_quota(t, "10M")
    data = make_bytes(16 * MIB + 5000)
    source = write_bytes(t.path("source"), data)
    for command in (f"cat {source} >> f", f"cp {source} f", f"dd if={source} of=f bs=1M",
                    f"dd if={source} of=f bs=1M oflag=direct"):
        mount.run(f"rm -f f; {command}", wanted=1)
        check(data.startswith(read_bytes(mount / "f")), f"the file after '{command}'")


@test
def mounted_refusals_reach_the_writer_and_stop_a_rename(t):
    mount = mount_with_quota(t, "1M")
    write_bytes(mount / "published", b"good")
    with opened(mount / "f") as file:
        os.write(file, bytes(2 * MIB))
        with fails_with(errno.EDQUOT):
            os.rename(mount / "f", mount / "published")
        subprocess.run(["true"], pass_fds=[file], check=True)  # it closes the file, and hears
        for change in (lambda: os.pwrite(file, b"x", 100), lambda: os.ftruncate(file, 100),
                       lambda: os.fsync(file)):
            with fails_with(errno.EDQUOT):
                change()
        os.pwrite(file, b"again", 0)
    check_equal((read_bytes(mount / "published"), read_bytes(mount / "f")), (b"good", b"again"),
                "the files")
    mount.run("""big=$(printf %02000000d 0); echo "$big" > tmp || true; ! mv tmp published""")
    check_equal(read_bytes(mount / "published"), b"good", "after a redirection of the shell")


def by_sendfile(file, mount):
    with opened(mount.cluster.context.path("copy")) as copy:
        os.ftruncate(copy, 0)
        while os.sendfile(copy, file, None, MIB) > 0:
            pass
        return os.pread(copy, MIB, 0)


def by_splice(file, _mount):
    (reader, writer), content = os.pipe(), b""
    while count := os.splice(file, writer, 32768):
        content += os.read(reader, count)
    os.close(reader)
    os.close(writer)
    return content


def by_copy_file_range(file, mount):
    with opened(mount / "copy") as copy:
        os.ftruncate(copy, 0)
        while os.copy_file_range(file, copy, MIB) > 0:
            pass
        return os.pread(copy, MIB, 0)


@test
def mounted_copies_in_the_kernel_get_the_present_size(t):
    here, there = two_mounts(t)
    for seed, copy in enumerate((by_sendfile, by_splice, by_copy_file_range)):
        for size in (1000, 50_000, 4097, 300_000):
            data = make_bytes(size, seed)
            write_bytes(here / "f", data)
            with opened(there / "f") as file:
                check(copy(file, there) == data, f"{copy.__name__} of {size} bytes after open")
                write_bytes(here / "f", data * 2)
                fcntl.flock(file, fcntl.LOCK_SH)
                os.lseek(file, 0, os.SEEK_SET)
                check(copy(file, there) == data * 2, f"{copy.__name__} after a lock")


@test
@separate_daemons
def mounted_followers_find_appends_where_the_log_put_them(t):
    here, there = two_mounts(t)
    for access in (os.O_WRONLY, os.O_RDWR):
        write_bytes(here / "log", b"start\n")
        own, other = (os.open(at / "log", access | os.O_APPEND) for at in (here, there))
        follower, seen = os.open(here / "log", os.O_RDONLY), b""
        for turn, length in enumerate((10, 10, 5000, 4096, 20_000, 1, 10)):
            os.write(other, bytes([65 + turn]) * 7)
            os.fsync(other)
            os.write(own, bytes([97 + turn]) * length)
            seen += os.read(follower, length)
        for file in (own, other, follower):
            os.close(file)
        check(read_bytes(there / "log").startswith(seen), "what the follower has read")
        check(len(seen) > 29_000, f"the follower has read only {len(seen)} bytes")


@test
def mounted_appends_follow_their_flags(t):
    here, there = two_mounts(t)
    write_bytes(here / "f", b"aaaa")
    file = os.open(here / "f", os.O_WRONLY | os.O_APPEND | os.O_DSYNC)
    try:
        os.write(file, b"b")
        check_equal(read_bytes(there / "f"), b"aaaab", "an append with O_DSYNC")
        os.pwritev(file, [b"XX"], 1, RWF_NOAPPEND)
        there.run("printf c >> f")
        os.pwritev(file, [b"Y"], 0, RWF_NOAPPEND)
        os.write(file, b"d")
    except OSError as error:
        if error.errno == errno.EOPNOTSUPP:
            raise Skipped("needs RWF_NOAPPEND, which came with Linux 6.9") from error
        raise
    finally:
        os.close(file)
    check_equal(read_bytes(there / "f"), b"YXXabcd", "the file")


def set_range(file, kind):
    fcntl.fcntl(file, fcntl.F_OFD_SETLK, struct.pack("hhqqi", kind, 0, 0, 0, 0))


LOCKS = {
    "flock": (lambda file: fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB),
              lambda file: fcntl.flock(file, fcntl.LOCK_UN)),
    "lockf": (lambda file: fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB),
              lambda file: fcntl.lockf(file, fcntl.LOCK_UN)),
    "OFD": (lambda file: set_range(file, fcntl.F_WRLCK),
            lambda file: set_range(file, fcntl.F_UNLCK)),
}


@test
def mounted_mappings_count_wherever_writes_count(t):
    here, there = two_mounts(t)
    write_bytes(here / "f", bytes(4096))
    with opened(here / "f") as one, opened(there / "f") as other, \
            mmap.mmap(one, 0) as first, mmap.mmap(other, 0) as second:
        for lock, unlock in LOCKS.values():
            for file, mapping in ((one, first), (other, second)) * 2:
                lock(file)
                mapping[0] += 1
                unlock(file)
        check_equal(read_bytes(here / "f")[0], 12, "a counter under locks")
        first[1] = 1
        os.utime(one, (5, 5))
        first.flush()
        check_equal(os.fstat(one).st_mtime, 5, "the time that the program set")
        for value, name in enumerate((lambda: os.rename(here / "f", here / "g"),
                                      lambda: os.link(here / "g", here / "h"))):
            first[2] = value + 1
            name()
            check_equal(here.cluster.get_bytes("/g")[2], value + 1, "the content at a new name")
    with opened(here / "sparse") as file:
        os.ftruncate(file, 4 * MIB)
        with mmap.mmap(file, 0) as mapping:
            mapping[3 * MIB] = 1
            here.run("tar -Scf - sparse | tar -xOf - > by-tar")
            mapping[2 * MIB] = 1
            check_equal(os.lseek(file, 0, os.SEEK_DATA), 2 * MIB, "the first data")
    check_equal(read_bytes(here / "by-tar")[3 * MIB], 1, "the copy of tar --sparse")


@test
def mounted_files_that_another_machine_has_cut_get_no_zeros_at_their_end(t):
    here, there = two_mounts(t)
    libc = ctypes.CDLL(None)
    libc.mmap.restype = ctypes.c_void_p
    libc.mmap.argtypes = [ctypes.c_void_p, ctypes.c_size_t] + [ctypes.c_int] * 3 + [ctypes.c_long]
    short = make_bytes(70_000)  # too long to come with the open
    for name in ("mapped", "read"):
        write_bytes(here / name, make_bytes(4 * MIB))
        write_bytes(there / name, short)
    with opened(here / "read") as file:
        check(os.pread(file, 3 * MIB, 0) == short, "a read inside the former size has other bytes")
    with opened(here / "mapped") as file:
        # The module mmap calls fstat, which would tell the kernel the size.
        address = libc.mmap(None, MIB, mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_SHARED, file, 0)
        ctypes.memmove(address + len(short) - 1, b"!", 1)
        libc.munmap(ctypes.c_void_p(address), ctypes.c_size_t(MIB))
        os.fsync(file)
    check(read_bytes(there / "mapped") == short[:-1] + b"!", "the mapped file has other bytes")


@test
@shows("deploy/manual/use/mount.md")
def mounted_content_is_durable_before_any_new_name(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster)
    mount.run("mkdir d; touch d/f other; ln d/f a; ln d/f b")

    def exchange(first, second):
        check_equal(LIBC.renameat2(0, first.encode(), 0, second.encode(), RENAME_EXCHANGE), 0,
                    "renameat2")

    with opened(mount / "d/f") as file:
        for turn, (give, old, new, then) in enumerate((
                (os.rename, "a", "c", "/c"), (os.rename, "b", "a", "/a"),
                (os.rename, "d", "e", "/e/f"), (exchange, "other", "a", "/other"))):
            os.pwrite(file, bytes([turn]), 0)
            give(mount / old, mount / new)
            check_equal(cluster.get_bytes(then), bytes([turn]), f"{then} after its rename")


@test
def mounted_locks_are_free_when_close_has_returned(t):
    here, there = two_mounts(t)
    for lock, unlock in LOCKS.values():
        for _ in range(30):
            with opened(there / "f") as other:
                with opened(here / "f") as one:
                    lock(one)
                lock(other)
                unlock(other)
    with opened(here / "f") as one, opened(there / "f") as other:
        fcntl.flock(one, fcntl.LOCK_EX)
        subprocess.run([sys.executable, "-c", ""], pass_fds=[one], check=True)
        with fails_with(errno.EAGAIN):
            fcntl.flock(other, fcntl.LOCK_EX | fcntl.LOCK_NB)


APPENDER = """
import os, sys
file = os.open(sys.argv[1], int(sys.argv[2]) | os.O_APPEND)
for turn in range(150):
    os.write(file, b"x" * int(sys.argv[3]))
    if turn % 3 == 0:
        os.fsync(file)
"""


@test
def mounted_appenders_that_may_read_do_not_wait_for_each_other(t):
    """Each such append drops pages, and a drop waits for the writer of the page."""
    here, there = two_mounts(t)
    names = [f"log-{number}" for number in range(4)]
    here.run("touch " + " ".join(names))
    script = write_bytes(t.path("appender.py"), APPENDER.encode())
    runs = [mount.begin(f"{sys.executable} {script} {name} {access} {length}") for name in names
            for mount, access, length in ((here, os.O_RDWR, 10_000), (there, os.O_WRONLY, 100))]
    for run in runs:
        run.finish()
    check_equal([len(read_bytes(here / name)) for name in names], [150 * 10_100] * 4, "the sizes")


@test
def mounted_directories_commit_a_file_that_another_machine_moved_in(t):
    here, there = two_mounts(t)
    here.run("mkdir from to")
    with opened(here / "from/f") as file:
        os.write(file, b"content")
        os.rename(there / "from/f", there / "to/f")
        os.rename(here / "to", here / "published")
        check_equal(read_bytes(there / "published/f"), b"content", "the file under its new name")
