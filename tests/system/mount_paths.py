"""A call by path acts on what the path names now, whatever the kernel has in its cache."""
import errno
import os
import stat
import subprocess
import sys

from mounting import Mount, as_user, fails_with, opened, two_mounts
from support import check_equal, read_bytes, test, write_bytes

# Each call changes, or depends on, the file d/f.
CALLS = {
    "write": lambda at: write_bytes(at / "d/f", b"written"),
    "truncate": lambda at: os.truncate(at / "d/f", 1),
    "chmod": lambda at: os.chmod(at / "d/f", 0o600),
    "chown": lambda at: os.chown(at / "d/f", 7, 8),
    "utime": lambda at: os.utime(at / "d/f", (5, 5)),
    "setxattr": lambda at: os.setxattr(at / "d/f", "user.a", b"1"),
    "link": lambda at: os.link(at / "d/f", at / "d/g"),
    "unlink": lambda at: os.unlink(at / "d/f"),
    "rename": lambda at: os.rename(at / "d/f", at / "d/g"),
    "create": lambda at: write_bytes(at / "d/g", b"made"),
    "mkdir": lambda at: os.mkdir(at / "d/g"),
    "symlink": lambda at: os.symlink("f", at / "d/g"),
}


def state_of(path):
    """All that the calls may change of a file or a directory. The open makes the view fresh."""
    file = os.open(path, os.O_RDONLY)
    try:
        info = os.fstat(file)
        inside = sorted(os.listdir(file)) if stat.S_ISDIR(info.st_mode) else os.read(file, 100)
        return info.st_mode, info.st_uid, info.st_mtime_ns, info.st_nlink, inside, \
            os.listxattr(file)
    finally:
        os.close(file)


@test
def mounted_calls_by_path_follow_renames_of_other_machines(t):
    here, there = two_mounts(t)
    for held in (False, True):
        for name, call in CALLS.items():
            here.run("rm -rf d d.old f.old; mkdir d; echo old > d/f")
            for change, old in (("mv d d.old; mkdir d", "d.old"), ("mv d/f f.old", "f.old")):
                here.run("rm -rf d/g; echo old > d/f")
                holder = os.open(there / "d/f", os.O_RDONLY)
                if not held:
                    os.close(holder)
                here.run(f"{change}; echo new > d/f")
                watched = [here / old] + ([here / "d.old/f"] if old == "d.old" else [])
                before = [state_of(each) for each in watched]
                call(there)
                check_equal([state_of(each) for each in watched], before,
                            f"{old} after '{change}' and {name}")
                if held:
                    os.close(holder)


@test
def mounted_reads_by_path_follow_renames_and_links(t):
    here, there = two_mounts(t)
    here.run("mkdir d 1 2; echo old > d/gone; echo 1 > 1/f; echo 2 > 2/f; ln -s 1 current\n"
             "echo first > f; echo second > next")
    there.run("cat d/gone current/f f next")
    here.run("mv d d.old; rm d.old/gone; mkdir d; echo new > d/gone; echo new > d/only\n"
             "ln -s 2 fresh; mv -T fresh current; mv next f")
    check_equal(read_bytes(there / "d/gone"), b"new\n", "a name that the old directory lost")
    check_equal(read_bytes(there / "current/f"), b"2\n", "through a replaced link")
    check_equal(read_bytes(there / "f"), b"second\n", "a file that had another cached name")
    with fails_with(errno.ENOENT):
        read_bytes(there / "next")
    here.run("mv d d.older; mkdir d; touch d/third")
    check_equal(os.listdir(there / "d"), ["third"], "the listing")
    here.run("mv d d.oldest; mkdir d; echo fourth > d/fourth")
    check_equal(read_bytes(there / "d/fourth"), b"fourth\n", "a name of the new directory alone")
    for old, made in (("5", "d/fourth"), ("6", "d/sub/deeper")):
        here.run(f"mv d d.{old}; mkdir -p d/sub")
        os.mkdir(there / made)
        check_equal(os.listdir(here / made), [], "a directory whose way the old one did not have")


@test
def mounted_descriptors_stay_with_what_another_machine_renamed(t):
    here, there = two_mounts(t)
    here.run("mkdir d; echo old > d/f")
    directory = os.open(there / "d", os.O_RDONLY)
    with opened(there / "d/f") as file:
        here.run("mv d d.old; mkdir d; echo new > d/f")
        os.fchmod(file, 0o600)
        os.utime(file, (5, 5))
        os.setxattr(file, "user.a", b"1")
        os.fchmod(directory, 0o700)
    os.close(os.open("made", os.O_CREAT | os.O_WRONLY, dir_fd=directory))
    os.close(directory)
    check_equal(read_bytes(there / "d/f"), b"new\n", "the path, after calls by descriptor")
    mode, _, modified, _, _, xattrs = state_of(here / "d.old/f")
    check_equal((stat.S_IMODE(mode), modified, xattrs), (0o600, 5 * 10**9, ["user.a"]), "d.old/f")
    check_equal(sorted(os.listdir(here / "d.old")), ["f", "made"], "d.old")


RACER = """
import os, sys
for _ in range(int(sys.argv[2])):
    os.close(os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | int(sys.argv[3])))
    try:
        os.unlink(sys.argv[1])
    except FileNotFoundError:
        pass
"""


@test
def mounted_opens_with_create_win_each_race(t):
    mounts = two_mounts(t)
    racers = [subprocess.Popen([sys.executable, "-c", RACER, mount / "f", "300", str(flag)])
              for mount in mounts for flag in (os.O_APPEND, os.O_TRUNC)]
    check_equal([racer.wait(300) for racer in racers], [0] * 4, "the statuses")


@test
def mounted_files_can_begin_without_a_name(t):
    cluster = t.cluster(storages=1, replicas=1)
    cluster.ctl("mkdir", "-m", "777", "/q")
    cluster.ctl("quota", "set", "--bytes", "1M", "/q")
    mount = Mount(cluster)
    with as_user(1234):
        file = os.open(mount / "q", os.O_TMPFILE | os.O_RDWR, 0o640)
    os.write(file, b"x" * 700_000)
    check_equal((os.fstat(file).st_nlink, os.listdir(mount / "q")), (0, []), "names")
    own = os.open("/proc/self/fd", os.O_RDONLY)
    os.link(str(file), mount / "q/f", src_dir_fd=own)
    os.close(own)
    check_equal(cluster.get_bytes("/q/f"), b"x" * 700_000, "the content, before the close")
    os.close(file)
    info = os.stat(mount / "q/f")
    check_equal((info.st_nlink, info.st_uid, stat.S_IMODE(info.st_mode)), (1, 1234, 0o640), "f")
    file = os.open(mount / "q", os.O_TMPFILE | os.O_RDWR)
    os.write(file, b"x" * 700_000)
    with fails_with(errno.EDQUOT):
        os.close(file)


@test
def mounted_calls_that_the_kernel_prepares_from_old_names_act_on_the_new_ones(t):
    here, there = two_mounts(t)
    there.run("echo old > f; cat f")
    here.run("mv f moved; echo new > f")
    os.rename(there / "f", there / "f")
    check_equal(read_bytes(there / "moved"), b"old\n", "the moved file")
    check_equal(read_bytes(there / "f"), b"new\n", "the file after a rename to itself")

    with opened(there / "f") as held:
        here.run("rm f; echo newer > f")
        os.ftruncate(held, 1)  # its answer tells the kernel that the file has no name
        os.link(there / "f", there / "linked")
    check_equal(read_bytes(here / "linked"), b"newer\n", "the linked file")

    for script in ("mkdir d/d", f"mkdir {there / 'd/d'}", "ln -s f d/d", "ln f d/d"):
        there.run("rm -rf d; mkdir d e")
        here.run("mv -T e d")
        there.run(script)
        check_equal(os.listdir(here / "d"), ["d"], script)


@test
def mounted_links_find_the_name_that_another_machine_has_just_replaced(t):
    here, there = two_mounts(t)
    for top, source in (("a", "d/f"), ("b", "d/./f"), ("c", "other")):
        there.run(f"mkdir -p {top}/d; cd {top}; echo new > next; echo old > d/f; touch other")
        name = there / f"{top}/d/f"
        with opened(there / f"{top}/next"), opened(name):
            os.rename(here / f"{top}/next", here / f"{top}/d/f")
            with fails_with(errno.EEXIST):
                os.link(there / f"{top}/{source}", name)
        check_equal(read_bytes(name), b"new\n", f"after a link of {source}")


@test
def mounted_renames_move_a_directory_that_another_machine_has_just_moved(t):
    here, there = two_mounts(t)
    for target in ("y", "e/y"):  # the rename holds the lock of the former directory, or does not
        there.run("rm -rf d e y; mkdir -p d e x/inside")
        os.rename(here / "x", here / "d/x")
        os.rename(there / "d/x", there / target)
        check_equal(os.listdir(there / target), ["inside"], target)


@test
def mounted_chown_drops_the_setuid_bit_that_another_machine_has_just_set(t):
    here, there = two_mounts(t)
    write_bytes(here / "f", b"program")
    with opened(here / "f") as one, opened(there / "f") as other:
        os.chmod(other, 0o4777)
        os.chown(one, 0, 0)
    check_equal(stat.S_IMODE(state_of(there / "f")[0]), 0o777, "the mode")


@test
def mounted_chown_without_owner_and_group_drops_the_setuid_bit(t):
    mount = Mount(t.cluster(storages=1, replicas=1))
    path = write_bytes(mount / "f", b"program")
    os.chmod(path, 0o6777)
    with as_user(1000), fails_with(errno.EPERM):
        os.chown(path, -1, -1)
    os.chown(path, -1, -1)
    check_equal(stat.S_IMODE(os.stat(path).st_mode), 0o777, "the mode")
