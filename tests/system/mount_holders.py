"""What a program holds stays whole: after a rename over it, a put, or a change of its rights."""
import ctypes
import errno
import fcntl
import os
import shutil
import stat
import subprocess

from marks import separate_daemons
from mounting import Mount, fails_with, opened, token_for_others, two_mounts
from people import add_user, administrator
from support import (MIB, Skipped, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)

LIBC = ctypes.CDLL(None, use_errno=True)
CAPABILITY = bytes([1, 0, 0, 2, 0, 32]) + bytes(14)


def read_to_end(file):
    return b"".join(iter(lambda: os.read(file, 100_000), b""))


@test
def mounted_inodes_stay_whole_under_a_rename(t):
    here, there = two_mounts(t, "attributes-last=0")
    lasting = Mount(here.cluster, "attributes-last=1h")
    for holder, mount in ((here, here), (here, there), (lasting, lasting)):
        holder.run("echo old > f; chmod 640 f; ln -sfn target link; mkdir -p -m 750 d")
        file, directory = (os.open(holder / name, os.O_RDONLY) for name in "fd")
        link = os.open(holder / "link", os.O_PATH | os.O_NOFOLLOW)
        mount.run("echo newer > g; mv g f; ln -s other l; mv -T l link; mkdir e; mv -T e d")
        seen = [(os.fstat(each).st_mode, os.fstat(each).st_nlink)
                for each in (file, directory, link)]
        check_equal(seen, [(stat.S_IFREG | 0o640, 0), (stat.S_IFDIR | 0o750, 0),
                           (stat.S_IFLNK | 0o777, 0)], "modes and links")
        check_equal((read_to_end(file), os.listdir(directory), os.readlink("", dir_fd=link)),
                    (b"old\n", [], "target"), "the contents")
        for each in (file, directory, link):
            os.close(each)
        mount.run("rmdir d")


@test
def mounted_programs_run_on_after_a_rename_over_them(t):
    mount = Mount(t.cluster(storages=1, replicas=1))
    shutil.copy("/bin/bash", mount / "shell")
    mount.run("./shell -c 'cp /bin/true new; mv new shell; cmp /proc/$$/exe /bin/bash && true'")


@test
def mounted_readers_finish_the_version_that_a_put_replaced(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster, "cache-size=0")
    for size in (3 * MIB, 40 * MIB):
        old, new = make_bytes(24 * MIB, size), make_bytes(size, 1)
        cluster.put_bytes(old, "/f")
        reader, copier = (os.open(mount / "f", os.O_RDONLY) for _ in range(2))
        first = os.read(reader, 4096)
        cluster.put_bytes(new, "/f")
        with opened(mount / "copy") as copy:
            while os.copy_file_range(copier, copy, 100 * MIB) > 0:
                pass
        check(read_bytes(mount / "copy") == old, "a copy by a descriptor from before the put")
        check(read_bytes(mount / "f") == new, "a program that opens the file after the put")
        check(first + read_to_end(reader) == old, "a program that opened it before")
        os.close(reader)
        os.close(copier)
        os.unlink(mount / "copy")
    with opened(mount / "f") as file:
        cluster.put_bytes(b"third", "/f")
        check_equal(read_bytes(mount / "f"), b"third", "the third content")
        with fails_with(errno.ESTALE):
            os.write(file, b"belongs to the second")


@test
def mounted_writes_to_replaced_content_fail_right_after_the_put(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster, "attributes-last=1h")
    write_bytes(mount / "f", b"old old old")
    with opened(mount / "f") as file:
        cluster.put_bytes(b"new new new", "/f")
        with fails_with(errno.ESTALE):
            os.pwrite(file, b"xxx", 4)
            os.fsync(file)
    check_equal(cluster.get_bytes("/f"), b"new new new", "the content of the put")


@test
@separate_daemons
def mounted_tail_follows_a_name_through_a_put(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster)
    write_bytes(mount / "log", b"old\n")
    tail = mount.begin("exec tail -s 0.05 -F log")
    wait_until(lambda: tail.out == "old\n", "the first line")
    cluster.put_bytes(b"new content\n", "/log")
    mount.run("echo appended >> log")
    wait_until(lambda: tail.out == "old\nnew content\nappended\n", "the lines after the put")
    tail.end()


@test
@separate_daemons
def mounted_followers_see_what_dfsctl_appends(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster, "attributes-last=0")
    cluster.put_bytes(b"one\n", "/log")
    with opened(mount / "log") as file:
        check_equal(read_to_end(file), b"one\n", "the first line")
        cluster.ctl("append", write_bytes(t.path("more"), b"two\n"), "/log")
        check_equal(read_to_end(file), b"two\n", "the second line")


@test
def mounted_files_keep_the_rights_of_their_open(t):
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    admin = administrator(cluster)
    root = Mount(cluster, token_for_others(cluster))
    root.run("mkdir -m 777 shared; mkdir -m 700 private")
    with add_user(admin, "ada").at_terminal():
        own = Mount(cluster, "cache-size=0", "attributes-last=0", path="/shared")
    below = Mount(cluster, token_for_others(cluster, "--squash-root", "--below", "/shared"),
                  "attributes-last=0", path="/shared")
    data = make_bytes(MIB)
    for mount in (own, below):
        for change, then in (("chmod 0 shared/f", "shared/f"), ("mv shared/f private", "private/f"),
                             ("chown 7 shared/f; chmod 600 shared/f", "shared/f")):
            root.run("rm -f */f; install -m 666 /dev/null shared/f")
            with opened(mount / "f") as file:
                os.write(file, b"small")
                root.run(change)
                os.fsync(file)
                os.write(file, data)
                fcntl.flock(file, fcntl.LOCK_EX)
                os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
                check(os.pread(file, 2 * MIB, 0) == b"small" + data, f"a read after '{change}'")
                check_equal(os.fstat(file).st_size, 5 + MIB, "the size")
                mount.run("cat f", wanted=1)
            check(read_bytes(root / then) == b"small" + data, f"the file after '{change}'")
    root.run("rm -f */f; mkdir shared/d; touch shared/d/a; install -m 666 /dev/null shared/f")
    os.setxattr(root / "shared/f", "security.capability", CAPABILITY)
    write_bytes(own / "f", b"new")
    check_equal((read_bytes(root / "shared/f"), os.listxattr(root / "shared/f")), (b"new", []),
                "a file that had capabilities")
    with os.scandir(own / "d") as listing:
        root.run("chmod 700 shared/d")
        check_equal([entry.name for entry in listing], ["a"], "an open directory")
    file = os.open(own / "f", os.O_WRONLY)
    admin.ctl("user", "remove", "ada")
    wait_until(lambda: own.begin("ls").wait() != 0, "the end of the ticket")
    os.write(file, b"late")
    with fails_with(errno.EKEYEXPIRED):
        os.close(file)


def handle_of(path):
    handle, mount = ctypes.create_string_buffer(b"\x80", 136), ctypes.c_int()
    check_equal(LIBC.name_to_handle_at(-100, os.fsencode(path), handle, ctypes.byref(mount), 0), 0,
                "name_to_handle_at")
    return handle


def open_by_handle(mount, handle):
    root = os.open(mount.directory, os.O_RDONLY)
    file = LIBC.open_by_handle_at(root, handle, os.O_RDONLY)
    os.close(root)
    if file < 0:
        raise OSError(ctypes.get_errno(), "open_by_handle_at")
    return file


@test
def mounted_file_handles_outlive_the_mount(t):
    """A second mount stands for a restart of the NFS server."""
    first, second = two_mounts(t)
    first.run("mkdir -p a/b; echo content > a/b/f; echo > gone")
    file, directory, gone = (handle_of(first / name) for name in ("a/b/f", "a/b", "gone"))
    first.run("mv a moved; rm gone")
    file, directory = open_by_handle(second, file), open_by_handle(second, directory)
    check_equal(read_to_end(file), b"content\n", "the file")
    check_equal(os.readlink(f"/proc/self/fd/{directory}"), second / "moved/b", "the directory")
    os.close(file)
    os.close(directory)
    with fails_with(errno.ESTALE):
        open_by_handle(second, gone)


@test
def mounted_directories_serve_overlayfs_as_upper_layer(t):
    mount = Mount(t.cluster(storages=1, replicas=1))
    if b"overlay" not in read_bytes("/proc/filesystems") or subprocess.run(
            ["unshare", "--mount", "true"], check=False).returncode != 0:
        raise Skipped("needs overlayfs and a mount namespace")
    lower, merged = t.path("lower"), t.path("merged")
    script = write_bytes(t.path("script"), f"""set -e
        mkdir upper work {lower} {lower}/d {merged}; cd {lower}; touch d/hidden
        mkdir -m 777 users; touch users/f
        for name in edited moved removed; do echo $name > $name; done
        mount -t overlay test {merged} \\
          -o lowerdir={lower},upperdir={mount / 'upper'},workdir={mount / 'work'}
        cd {merged}; echo more >> edited; mv moved arrived; rm -r removed d; mkdir d
        (cd users; setpriv --reuid=1000 --regid=1000 --clear-groups sh -ec 'rm f; echo again > f')
        rm -r users
        find . -mindepth 1 | sort; cat edited arrived""".encode())
    check_equal(mount.run(f"unshare --mount sh {script}").out.split(),
                ["./arrived", "./d", "./edited", "edited", "more", "moved"], "the merged tree")
