"""System calls on a mount, and what dfsctl sees of them."""
import ctypes
import errno
import fcntl
import mmap
import os
import random
import stat
import subprocess

from encrypted import SECRET, encrypted_cluster, found_in, secret_bytes
from gateway_client import log_in_administrator
from marks import about_failures, keeps_history, separate_daemons, shows
from mounting import Mount, as_user, fails_with, need_fuse, opened, token_for_others
from people import add_user, administrator
from rebuild import replace_heads
from repair import fsck
from support import (MIB, Skipped, check, check_equal, make_bytes, read_bytes, status_field, test,
                     wait_until, write_bytes)

LIBC = ctypes.CDLL(None, use_errno=True)
RENAME_EXCHANGE = 2
PUNCH_HOLE_KEEP_SIZE = 3


def small_cluster(t, **options):
    return t.cluster(storages=2, replicas=2, **options)


def punch(file, offset, length):
    done = LIBC.fallocate(file, PUNCH_HOLE_KEEP_SIZE, ctypes.c_long(offset), ctypes.c_long(length))
    check_equal(done, 0, "fallocate")


def patch(path, content, offset, data):
    """Writes to the file, and to the bytearray that says what the file holds."""
    with opened(path) as file:
        os.pwrite(file, data, offset)
    content.extend(bytes(max(0, offset - len(content))))
    content[offset:offset + len(data)] = data


@test
def mounted_names_of_all_kinds_survive_get_and_put(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, "dev", "suid")
    mount.run("""mkdir tree; cd tree; echo one > a; ln a b; mkfifo fifo; mknod null c 1 3
        ln -s a link; chown 7:8 a; chmod 4750 a; setfacl -m u:9:r a
        setfattr -n user.u -v 1 a; setfattr -n trusted.t -v 2 a""")
    os.utime(mount / "tree/a", ns=(1_000_000_007, 2_000_000_009))
    check_equal(os.stat(mount / "tree/b").st_atime_ns, 1_000_000_007, "atime")
    cluster.ctl("get", "-a", "/tree", t.path("got"))
    cluster.ctl("put", "-a", t.path("got"), "/back")
    for tree in (t.path("got"), mount / "back"):
        a, b = os.stat(f"{tree}/a"), os.stat(f"{tree}/b")
        check_equal((a.st_ino, a.st_nlink, a.st_mtime_ns, a.st_uid, stat.S_IMODE(a.st_mode)),
                    (b.st_ino, 2, 2_000_000_009, 7, 0o4750), f"a in {tree}")
        check_equal(os.getxattr(f"{tree}/b", "trusted.t"), b"2", "an attribute")
        check(stat.S_ISFIFO(os.stat(f"{tree}/fifo").st_mode), "the fifo")
        check_equal(os.stat(f"{tree}/null").st_rdev, os.makedev(1, 3), "the device")
    with as_user(9):
        check_equal(read_bytes(mount / "back/a"), b"one\n", "the access list lets user 9 read")
    with as_user(10), fails_with(errno.EACCES):
        read_bytes(mount / "back/a")
    cluster.ctl("ln", "/tree/a", "/third")
    check_equal(LIBC.renameat2(0, (mount / "third").encode(), 0, (mount / "back").encode(),
                               RENAME_EXCHANGE), 0, "renameat2")
    check_equal(cluster.get_bytes("/back"), b"one\n", "the exchanged file")
    write_bytes(mount / ("n" * 255), b"")
    with fails_with(errno.ENAMETOOLONG):
        write_bytes(mount / ("n" * 256), b"")
    fsck(cluster)


def random_call(file, content, chance):
    offset = chance.randrange(len(content))
    data = chance.randbytes(chance.choice([1, 700, 4096, 70_000, 300_000]))
    inside = min(len(data), len(content) - offset)
    kind = chance.choice(["write", "write", "map", "punch", "copy", "resize", "sync"])
    if kind == "write":
        os.pwrite(file, data, offset)
        content[offset:offset + len(data)] = data
    elif kind == "map":
        with mmap.mmap(file, 0) as mapped:
            mapped[offset:offset + inside] = content[offset:offset + inside] = data[:inside]
    elif kind == "punch":
        punch(file, offset, inside)
        content[offset:offset + inside] = bytes(inside)
    elif kind == "copy":
        copied = os.copy_file_range(file, file, inside, offset, len(content))
        content += content[offset:offset + copied]
    elif kind == "resize":
        size = chance.randrange(4 * MIB, 6 * MIB)
        os.ftruncate(file, size)
        content[:] = content[:size].ljust(size, b"\0")
    else:
        os.fsync(file)
        os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
    check(os.pread(file, MIB, offset) == content[offset:offset + MIB], f"bytes after a {kind}")


@test
@shows("deploy/manual/use/mount.md")
@keeps_history
def mounted_writes_anywhere_reach_every_reader(t):
    cluster = small_cluster(t, gateways=1, secure=True)
    cluster.environment.update(DFS_CACHE_SIZE="1G", DFS_CACHE_DIR=t.path("cache"))
    first = make_bytes(5 * MIB)
    cluster.ctl("mkdir", "/d")
    cluster.put_bytes(first, "/d/f")
    cluster.ctl("snapshot", "create", "before", "/d")
    mount, content, chance = Mount(cluster, path="/d"), bytearray(first), random.Random(1)
    with opened(mount / "f") as file:
        for _ in range(20_000 if t.full else 400):
            random_call(file, content, chance)
    cluster.ctl("cp", "/d/f", "/copy")
    cluster.ctl("cache", "pin", "/copy")
    for path in ("/d/f", "/copy"):
        check(cluster.get_bytes(path) == content, f"get {path}")
    mount.run(f"dd if=f of={t.path('direct')} iflag=direct bs=1M")
    check(read_bytes(t.path("direct")) == content, "O_DIRECT")
    check(log_in_administrator(cluster).api("GET", "files", "/d/f").body == content, "the gateway")
    cluster.ctl("get", "--at", "before", "/d/f", t.path("then"))
    check(read_bytes(t.path("then")) == first, "the snapshot")
    fsck(cluster)


@test
def mounted_files_have_holes_and_stay_open_without_a_name(t):
    cluster = small_cluster(t)
    mount = Mount(cluster)
    with opened(mount / "f") as file:
        os.pwrite(file, b"x" * MIB, 1 << 40)
        check_equal(os.lseek(file, 0, os.SEEK_DATA), 1 << 40, "the first data")
        cluster.ctl("rm", "/f")
        os.pwrite(file, b"y", (1 << 50) - 1)
        with fails_with(errno.EFBIG):
            os.pwrite(file, b"y", 1 << 50)
        os.fsync(file)
        os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
        check_equal(os.pread(file, 3, (1 << 40) - 1), b"\0xx", "bytes of a removed file")
        check_equal((os.fstat(file).st_nlink, os.listdir(mount.directory)), (0, []), "names")


@test
def mounted_directories_list_each_name_once_while_they_shrink(t):
    mount = Mount(small_cluster(t))
    names = [f"{i:04}" for i in range(1100)]
    for name in names:
        os.mknod(mount / name)
    seen = []
    for entry in os.scandir(mount.directory):
        seen.append(entry.name)
        os.unlink(entry.path)
    check_equal(seen, names, "names")


@test
def mounted_locks_of_a_file_have_a_limit(t):
    with opened(Mount(small_cluster(t)) / "f") as file:
        for i in range(2048):
            fcntl.lockf(file, fcntl.LOCK_EX, 1, 2 * i)
        with fails_with(errno.ENOLCK):
            fcntl.lockf(file, fcntl.LOCK_EX, 1, 5000)
        fcntl.lockf(file, fcntl.LOCK_EX)  # merges them all


@test
def mounted_quotas_show_in_df_and_each_handle_hears_a_failure_once(t):
    cluster = small_cluster(t)
    cluster.ctl("mkdir", "/q")
    cluster.ctl("quota", "set", "--bytes", "1M", "/q")
    mount = Mount(cluster, path="/q")
    room = os.statvfs(mount.directory)
    check_equal(room.f_blocks * room.f_frsize, MIB, "the size in df")
    with opened(mount / "f") as one, opened(mount / "f") as other:
        os.pwrite(one, bytes(MIB), 0)
        os.fsync(one)
        os.pwrite(one, b"x", MIB)
        for file in (one, other):
            with fails_with(errno.EDQUOT):
                os.fsync(file)
            os.fsync(file)
    check_equal(len(read_bytes(mount / "f")), MIB, "the size")


@test
@separate_daemons
def mounted_writes_to_an_encrypted_pool_say_nothing_on_disks(t):
    cluster = encrypted_cluster(t, storages=2)
    mount, content = Mount(cluster), bytearray()
    for offset, size in ((0, 5 * MIB), (77, 100), (MIB + 1, 200_000), (6 * MIB, 5000)):
        patch(mount / "safe/f", content, offset, secret_bytes(size, offset))
    check(cluster.get_bytes("/safe/f") == content, "get")
    check(read_bytes(Mount(cluster) / "safe/f") == content, "another mount")
    write_bytes(mount / "plain", make_bytes(MIB))
    mount.run("cp plain safe/copy; cmp plain safe/copy")
    check_equal(found_in(cluster, "", [SECRET]), set(), "plain bytes on disks")
    fsck(cluster)


@test
@about_failures
@keeps_history
def mounted_files_come_back_in_a_rebuild(t):
    cluster = small_cluster(t, secure=False)
    mount, content = Mount(cluster), bytearray()
    patch(mount / "f", content, 0, make_bytes(9 * MIB))
    patch(mount / "f", content, 3 * MIB + 5, make_bytes(2 * MIB, 1))
    mount.end()
    identity = cluster.status()["cluster"]
    replace_heads(t, cluster, identity)
    cluster.wait_nodes("up", 2)
    cluster.ctl("rebuild", "--nodes", "2", wanted=8)  # small writes may be missing, it says
    check(read_bytes(Mount(cluster) / "f") == content, "the file")


@test
def mounted_streams_stay_within_their_memory(t):
    mount = Mount(t.cluster(storages=1, replicas=1), "memory=32M", "cache-size=0")
    mount.run("dd if=/dev/zero of=f bs=1M count=400 conv=fsync\n"
              "dd if=f of=/dev/null bs=1M iflag=direct")
    peak = status_field(mount.pid, "VmHWM") // 1024
    check(peak < 32 + 96, f"the mount needed {peak} MiB")
    t.note(f"{peak} MiB")


@test
def mounted_callers_get_the_rights_of_their_ticket(t):
    cluster = small_cluster(t, secure=True)
    mount = Mount(cluster, token_for_others(cluster))
    mount.run("mkdir -m 1777 shared; echo secret > private; chmod 600 private")
    with as_user(1234):
        write_bytes(mount / "shared/of-1234", b"")
    squashed = Mount(cluster, token_for_others(cluster, "--squash-root"))
    with add_user(administrator(cluster), "ada").at_terminal():
        personal = Mount(cluster)
    for limited, uid in ((squashed, 65534), (personal, 1000)):
        write_bytes(limited / f"shared/of-{uid}", b"")
        with fails_with(errno.EACCES):
            read_bytes(limited / "private")
        limited.run("rm -f shared/of-1234", wanted=1)
        limited.run(f"setfattr -n trusted.t -v 1 shared/of-{uid}", wanted=1)
        limited.run(f"setfattr -n security.s -v 1 shared/of-{uid}", wanted=1)
        limited.run("mknod shared/disk b 8 0", wanted=1)
    for uid in (1234, 65534, 1000):
        check_equal(os.stat(mount / f"shared/of-{uid}").st_uid, uid, "the owner")
    with fails_with(errno.EROFS):
        write_bytes(Mount(cluster, "ro") / "new", b"")


@test
def mounted_tickets_can_be_replaced(t):
    cluster = small_cluster(t, secure=True)
    ada = add_user(administrator(cluster), "ada")
    with ada.at_terminal():
        mount = Mount(cluster)
    ada.ctl("logout")
    wait_until(lambda: mount.begin("ls").wait() != 0, "the end of the ticket")
    ada.login()
    wait_until(lambda: mount.begin("ls").wait() == 0, "the use of the new ticket")
    old = token_for_others(cluster, "--read-only")
    mount = Mount(cluster, old)
    cluster.ctl("mkdir", "/only")
    new = token_for_others(cluster, "--below", "/only")
    os.replace(new.split("@")[1], old.split("@")[1])
    wait_until(lambda: mount.begin("ls").wait() != 0, "the use of the new token")


@test
@shows("deploy/manual/use/mount.md")
def mounted_and_unmounted_by_commands(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, "defaults", "_netdev", "x-systemd.automount")
    cluster.ctl("mount", "/", mount.directory)  # as a second `mount -a`
    check_equal(len(cluster.ctl("--json", "mount", "list", "--all").json), 1, "sessions")
    with opened(mount / "busy"):
        check(cluster.begin("umount", mount.directory).wait() != 0, "a busy mount stays")
    cluster.ctl("umount", mount.directory)
    wait_until(lambda: not cluster.ctl("--json", "mount", "list", "--all").json, "no session")
    cluster.ctl("mount", "/missing", mount.directory, wanted=3)
    cluster.ctl("mount", "/", t.path("missing"), wanted=3)
    for option in ("unknown", "memory=1M", "patience=soon", "ticket=in-the-clear"):
        cluster.ctl("mount", "/", mount.directory, "-o", option, wanted=2)
    check(not os.path.ismount(mount.directory), "a refused mount leaves nothing")


@test
def mounted_from_fstab_and_by_a_user(t):
    """A mount namespace stands for a machine with the package, and with udev's /dev/fuse."""
    need_fuse()
    if subprocess.run(["unshare", "--mount", "true"], check=False).returncode != 0:
        raise Skipped("needs a mount namespace")
    cluster = small_cluster(t, secure=False)
    os.chmod(t.directory, 0o711)
    top = t.path("machine")
    script = write_bytes(t.path("script"), f"""set -e
        mkdir {top}; mount -t tmpfs none {top}; cd {top}; mkdir bin all
        trap 'umount -lq all own || true' EXIT
        mount --bind {t.bin} bin; mount --bind bin /usr/sbin; install -m 644 $DFS_CONFIG conf
        echo "/ {top}/all zdfs _netdev,x-systemd.automount,config={top}/conf 0 0" > fstab
        HOME={top} mount --fstab fstab -a; echo root > all/f; chmod 666 all/f

        mknod -m 666 fuse c 10 229; mount --bind fuse /dev/fuse; install -d -o nobody own home
        setpriv --reuid=nobody --regid=nogroup --clear-groups \\
          env -i PATH={top}/bin:/usr/bin DFS_CONFIG={top}/conf DFS_TICKET_DIR={top}/home \\
          sh -ec 'dfsctl mount / own; echo user >> own/f; dfsctl umount own'
        umount all""".encode())
    cluster.begin_shell(f"unshare --mount sh {script}").finish()
    check_equal(cluster.get_bytes("/f"), b"root\nuser\n", "the file")
