"""Calls on a mount that must give the right result, or fail."""
import errno
import os
import sqlite3
import subprocess
import time

from leasing import small_cluster
from marks import about_failures, mostly_waits
from mount_bytes import mount_with_quota
from mounting import Mount, fails_with, opened, two_mounts
from support import MIB, Skipped, check, check_equal, read_bytes, test, wait_until, write_bytes

RWF_NOAPPEND = 0x20


@test
@mostly_waits
@about_failures
def only_a_look_gets_the_last_answer(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, "patience=1h", "leases=off")
    mount.run("mkdir inbox gone")
    mount.evict_names()
    cluster.ctl("mv", "/inbox", "/done")
    cluster.ctl("mkdir", "/inbox")
    cluster.ctl("rm", "-r", "/gone")
    cluster.freeze("head-1")
    wait_until(lambda: not mount.listed()["status"]["connected"], "the outage", 60)
    mount.run("stat inbox gone; stat -f inbox; ls -ld inbox", seconds=60)
    jobs = [mount.begin("cd inbox; echo pay > order"), mount.begin("exec mkdir gone")]
    wait_until(lambda: len(mount.listed()["status"]["waits"]) == len(jobs), "the jobs", 60)
    cluster.thaw("head-1")
    for job in jobs:
        job.finish()
    check_equal([cluster.names_in(path) for path in ("/inbox", "/done", "/gone")],
                [["order"], [], []], "the directories")


def lose_write(mount, name):
    """The program ends without a word of the loss. It has written behind the quota."""
    mount.run(f"""/usr/bin/python3 -c 'import os
os.pwrite(os.open("{name}", os.O_WRONLY | os.O_CREAT), b"x", {2 * MIB}); os._exit(0)'""")


@test
def the_next_fsync_reports_a_lost_write_through_any_descriptor(t):
    mount = mount_with_quota(t, "1M")
    for stays_open in False, True:
        for flags in os.O_RDONLY, os.O_WRONLY:
            name = f"f-{stays_open}-{flags}"
            with open(write_bytes(mount / (name if stays_open else "another"), b""), "rb"):
                lose_write(mount, name)
                file = os.open(mount / name, flags)
                with fails_with(errno.EDQUOT):
                    os.fsync(file)
                os.fsync(file)
                os.close(file)


@test
def fsync_of_a_directory_reports_the_lost_write_of_a_closed_file_with_write_back(t):
    cluster = mount_with_quota(t, "1M").cluster
    mount = Mount(cluster, "write-back", path="/q")
    lose_write(mount, "f")
    wait_until(lambda: mount.listed()["status"]["open_files"] == 0, "the release of the file")
    mount.run("sync .", wanted=1)
    mount.run("sync .; ! sync f; sync f")


@test
def a_rename_after_the_second_try_of_a_stat_takes_the_present_file(t):
    cluster = small_cluster(t)
    here, there = Mount(cluster, "attributes-last=1h", "leases=off"), Mount(cluster)
    there.run("mkdir d; echo old > next; echo x > d/f")
    for name in "d", "next":
        os.stat(here / name)
    there.run("mv d moved; mkdir d; echo y > d/f; mv next saved; echo new > next")
    os.stat(here / "d/f")
    os.rename(here / "next", here / "saved")
    check_equal(cluster.get_bytes("/saved"), b"new\n", "the target")


@test
def appends_by_a_flag_of_two_machines_all_arrive(t):
    one, other = two_mounts(t)
    lines = [f"line {number}\n".encode() for number in range(20)]
    with opened(one / "log") as here, opened(other / "log") as there:
        for number, line in enumerate(lines):
            file = there if number % 3 else here
            os.pwritev(file, [line], 0, os.RWF_APPEND)
            os.fsync(file)
    check_equal(read_bytes(one / "log"), b"".join(lines), "the log")


@test
def a_write_against_o_append_stays_at_the_known_end(t):
    one, other = two_mounts(t)
    with open(write_bytes(one / "f", b"12"), "ab", buffering=0) as file:
        other.run("printf 3456 >> f")
        try:
            os.pwritev(file.fileno(), [b"x"], 2, RWF_NOAPPEND)
        except OSError as error:
            raise Skipped("needs RWF_NOAPPEND, which came with Linux 6.9") from error
    check_equal(read_bytes(other / "f"), b"12x456", "the file")


@test
def a_database_in_wal_mode_serves_one_machine_at_a_time(t):
    one, other = two_mounts(t)
    first = sqlite3.connect(one / "shop.db", isolation_level=None)
    first.executescript("pragma journal_mode=wal; create table orders(n); "
                        "insert into orders values (1)")
    insert = "import sqlite3; sqlite3.connect('shop.db', 0, isolation_level=None)" \
        ".execute('insert into orders values (2)')"
    one.run(f'/usr/bin/python3 -c "{insert}"')
    refused = other.run(f'/usr/bin/python3 -c "{insert}"', wanted=1).err
    check("lock" in refused, refused)
    first.close()
    other.run(f'/usr/bin/python3 -c "{insert}"')
    again = sqlite3.connect(one / "shop.db")
    check_equal(again.execute("select n from orders").fetchall(), [(1,), (2,), (2,)], "the rows")
    again.close()


@test
def fallocate_fails_where_the_file_cannot_fit(t):
    mount = Mount(small_cluster(t))
    room = os.statvfs(mount.directory)
    with opened(mount / "f") as file:
        with fails_with(errno.ENOSPC):
            os.posix_fallocate(file, 0, 2 * room.f_blocks * room.f_frsize)
        os.posix_fallocate(file, 0, 20 * MIB)
        check_equal(os.fstat(file).st_size, 20 * MIB, "the size")


@test
def statx_has_the_birth_time(t):
    if [int(part) for part in os.uname().release.split(".")[:2]] < [6, 6]:
        raise Skipped("needs Linux 6.6, where FUSE passes statx on")
    one, other = two_mounts(t)
    before = int(time.time())
    one.run("echo tune > song; mkdir album; mknod device c 300 70000; touch -d 2001-02-03 *")
    one.cluster.ctl("snapshot", "create", "then", "/")
    for name in "song", "album", "device", ".snapshots/then/song":
        born = subprocess.check_output(["stat", "--cached=never", "-c", "%W", other / name])
        check(before <= int(born) <= time.time(), f"{name} was born at {born}")
    basic = "'%n %s %b %f %u %g %h %i %t %T %x %y %z'"
    check_equal(other.run(f"stat --cached=never -c {basic}%W * | sed 's/..........$//'").out,
                one.run(f"stat --cached=never -c {basic} *").out, "the other fields")
