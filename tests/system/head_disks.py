"""The disks of heads: space comes back, removals always work, and a rotted table is replaced."""
import errno
import glob
import os

from load import Load
from loop_disk import LoopDisk
from marks import about_failures, keeps_history, separate_daemons, shows, without_packer
from mounting import Mount
from support import (MIB, Failed, check, check_equal, flip_in, is_alive, make_bytes, read_bytes,
                     test, wait_until, write_bytes)

without_packer.whole_file(__name__)

SMALL = 60_000  # a mount gives such a file to the heads
NO_CACHE = "cache-size=0"


def data_of(cluster, name="head-1"):
    return os.path.join(cluster.directory, "data", name)


def log_of(cluster, name):
    return read_bytes(os.path.join(cluster.directory, "log", name + ".log")).decode()


def table_files(cluster, pattern, name="head-1"):
    return glob.glob(os.path.join(data_of(cluster, name), "table", "*", pattern))


def table_bytes(cluster, pattern="*"):
    try:
        return sum(map(os.path.getsize, table_files(cluster, pattern)))
    except FileNotFoundError:  # a compaction ended meanwhile
        return table_bytes(cluster, pattern)


def blob_bytes(cluster):
    return table_bytes(cluster, "*.blob")


def on_own_disk(t, size, name="head-1", **options):
    """A cluster in which the data directory of that head is a mount point."""
    disks = []
    cluster = t.cluster(
        prepare=lambda new: disks.append(LoopDisk(t, data_of(new, name), size, kind="tmpfs")),
        storages=1, replicas=1, **options)
    return cluster, disks[0]


def write_files(mount, count, folders=("a",), size=SMALL):
    """File `number` goes into the folders by turns. Returns how many fitted."""
    for folder in folders:
        os.makedirs(mount / folder, exist_ok=True)
    for number in range(count):
        try:
            write_bytes(mount / f"{folders[number % len(folders)]}/{number}",
                        make_bytes(size, number))
        except OSError as error:
            check_equal(errno.errorcode[error.errno], "ENOSPC", "the error of a write")
            return number
    return count


def remove_and_forget(cluster, path):
    cluster.ctl("rm", "-r", path)
    cluster.ctl("history", "forget", path)


def takes_changes(cluster):
    return cluster.begin("mkdir", "-p", "/again").wait() == 0


@test
@about_failures
@keeps_history
def a_head_gives_back_the_space_of_every_second_small_file_and_then_of_all(t):
    cluster = t.cluster(storages=1, replicas=1, settings="[head]\ntable-memory = 8M\n")
    mount = Mount(cluster, NO_CACHE)
    write_files(mount, 300, ("a", "b"))
    wait_until(lambda: blob_bytes(cluster) > 250 * SMALL, "the files on the disk of the head")
    remove_and_forget(cluster, "/a")
    wait_until(lambda: blob_bytes(cluster) < 190 * SMALL, "half of the space is back", 60)
    cluster.kill("head-1")
    cluster.start("head-1")
    for number in range(1, 300, 2):
        check(read_bytes(mount / f"b/{number}") == make_bytes(SMALL, number), f"{number} differs")
    remove_and_forget(cluster, "/b")
    wait_until(lambda: blob_bytes(cluster) < 2 * MIB, "all of the space is back", 60)


@test
@about_failures
@keeps_history
def the_smallest_head_fills_up_says_so_in_df_and_removals_make_room(t):
    cluster, _ = on_own_disk(t, 48 * MIB)
    mount = Mount(cluster, NO_CACHE)
    count = write_files(mount, 1000, ("a", "b"))
    check(24 * MIB < count * SMALL < 48 * MIB, f"{count} files fitted")
    # The head may have room for a few more when it has written its table and cut its log.
    room = os.statvfs(mount.directory)
    check(room.f_bavail * room.f_frsize < 6 * MIB, f"df of the mount: {room}")
    shown = cluster.ctl("--json", "df").report
    check_equal(shown["limit"], "heads", "who is full first")
    check(shown["files_bytes"] >= count * SMALL, f"df of {count} files: {shown}")
    cluster.stop("head-1")
    cluster.start("head-1")
    remove_and_forget(cluster, "/a")
    wait_until(lambda: table_bytes(cluster) < count * SMALL * 2 / 3, "the space is back", 60)
    wait_until(lambda: takes_changes(cluster), "a change", 60)
    check_equal(write_files(mount, 50, ("c",)), 50, "new files that fit")
    check_equal(cluster.get_bytes("/b/1"), make_bytes(SMALL, 1), "a file that stayed")


@test
@about_failures
@keeps_history
def a_head_whose_disk_others_have_filled_starts_removes_and_gives_space_back(t):
    cluster, disk = on_own_disk(t, 128 * MIB)
    count = write_files(Mount(cluster, NO_CACHE), 600, ("a", "b", "b"))
    check_equal(count, 600, "files that fit")
    disk.fill(left=0)
    remove_and_forget(cluster, "/b")
    wait_until(lambda: table_bytes(cluster) < 300 * SMALL, "the space is back", 60)
    wait_until(lambda: takes_changes(cluster), "a change", 60)
    wait_until(lambda: os.path.exists(os.path.join(disk.path, "reserve")), "a new reserve")
    cluster.stop("head-1")
    disk.fill(left=0)
    cluster.start("head-1")
    remove_and_forget(cluster, "/a")
    wait_until(lambda: table_bytes(cluster) < 4 * MIB, "the rest of the space is back", 60)


@test
@separate_daemons
def a_new_head_refuses_a_disk_that_is_too_small(t):
    try:
        on_own_disk(t, 32 * MIB)
    except Failed as failure:
        check("a head needs at least 48 MiB" in str(failure), f"it says {failure}")
    else:
        raise Failed("the head started")


@test
@about_failures
def a_head_on_a_mount_point_catches_up_by_a_snapshot_under_load(t):
    cluster, _ = on_own_disk(t, 256 * MIB, "head-3", heads=3,
                             settings="[head]\nraft-log-kept = 4M\n")
    cluster.wait_heads(3)
    cluster.stop("head-3")
    known = [path for name in ("head-1", "head-2")
             for path in glob.glob(os.path.join(data_of(cluster, name), "*.log"))]
    mount = Mount(cluster, NO_CACHE)
    write_files(mount, 200)

    # The leader keeps its log for a head that it has heard lately, and cuts it only as it grows.
    def log_is_cut():
        write_files(mount, 40)
        return not any(map(os.path.exists, known))
    wait_until(log_is_cut, "a log without the entries that head-3 needs", 60)
    load = Load(cluster, clients=4)
    cluster.start("head-3")
    wait_until(lambda: "snapshot installed" in log_of(cluster, "head-3"), "a snapshot", 60)
    cluster.wait_heads(3, 60)
    load.check()
    check_equal(sorted(os.listdir(os.path.dirname(data_of(cluster)))),
                ["head-1", "head-2", "head-3", "storage-1"], "what is beside the directories")


def with_files_on_disk(t, heads, settings=""):
    """Returns the cluster, and the content of /first, which is in a file of each head's table."""
    cluster = t.cluster(heads=heads, storages=1, replicas=1,
                        settings="[head]\ntable-memory = 8M\npacks = false\n" + settings)
    source = t.path("files")
    os.mkdir(source)
    for number in range(800):
        write_bytes(os.path.join(source, str(number)), make_bytes(4000, number))
    cluster.put_bytes(make_bytes(4000, 1000), "/first")
    cluster.ctl("put", "-r", source, "/files")
    wanted = make_bytes(4000, 1000)
    for number in range(1, heads + 1):
        wait_until(lambda: any(wanted in read_bytes(path) for path in
                               table_files(cluster, "*.blob", f"head-{number}")), "a flush")
    return cluster, wanted


def rot(cluster, name, content):
    flipped = sum(flip_in(path, content) for path in table_files(cluster, "*.blob", name))
    check_equal(flipped, 1, "bytes that were changed")


def check_mended(cluster, name, content):
    wait_until(lambda: "snapshot installed" in log_of(cluster, name), "a new table", 60)
    check("the table is damaged" in log_of(cluster, name), "the log does not report the damage")
    wait_until(lambda: cluster.status()["health"] == "ok", "a healthy cluster")
    cluster.wait_heads(3)
    cluster.ctl("head", "transfer", str(cluster.head_number(name)))
    check_equal(cluster.leader(), name, "the leader")
    check_equal(cluster.get_bytes("/first"), content, "what the new table has")


@test
@shows("deploy/manual/operate/recovery.md")
@separate_daemons
def a_leader_whose_table_has_rotted_hands_over_and_fetches_a_good_one(t):
    cluster, content = with_files_on_disk(t, 3)
    leader = cluster.leader()
    pid = cluster.pid(leader)
    rot(cluster, leader, content)
    check_equal(cluster.get_bytes("/first"), content, "what is read")
    check(cluster.leader() != leader, "it leads on")
    check_mended(cluster, leader, content)
    check_equal(cluster.pid(leader), pid, "its process")


@test
@separate_daemons
@keeps_history
def a_head_that_cannot_apply_a_change_to_its_rotted_table_fetches_a_good_one(t):
    cluster, content = with_files_on_disk(t, 3)
    leader = cluster.leader()
    rot(cluster, leader, content)
    cluster.ctl("rm", "/first")
    cluster.ctl("undelete", "/first")
    check_mended(cluster, leader, content)


@test
@separate_daemons
def the_scrub_finds_rot_in_the_table_of_a_follower(t):
    cluster, content = with_files_on_disk(t, 3, 'scrub-period = "1s"\n')
    follower = "head-2" if cluster.leader() != "head-2" else "head-3"
    rot(cluster, follower, content)
    check_mended(cluster, follower, content)


@test
@about_failures
def a_head_whose_table_does_not_open_fetches_a_good_one(t):
    cluster, content = with_files_on_disk(t, 3)
    cluster.stop("head-2")
    for path in table_files(cluster, "MANIFEST-*", "head-2"):
        write_bytes(path, make_bytes(os.path.getsize(path), 1))
    cluster.start("head-2")
    check_mended(cluster, "head-2", content)


@test
@separate_daemons
def the_only_head_reports_rot_serves_the_rest_and_ends_when_it_cannot_go_on(t):
    cluster, content = with_files_on_disk(t, 1, 'scrub-period = "1s"\n')
    pid = cluster.pid("head-1")
    rot(cluster, "head-1", content)
    wait_until(lambda: cluster.status()["health"] == "degraded", "a health that is not ok")
    check("the table of head 1 is damaged" in cluster.status()["reason"], "the reason")
    check_equal(cluster.get_bytes("/files/7"), make_bytes(4000, 7), "another file")
    check(cluster.begin("--timeout", "2s", "rm", "/first").wait() != 0, "a change")
    wait_until(lambda: not is_alive(pid), "the end of the head")
    said = read_bytes(os.path.join(cluster.directory, "log", "head-1.out")).decode()
    check("dfsd head: this head stops: cannot read the table" in said, f"it says {said}")


@test
@separate_daemons
def a_rotted_table_makes_room_for_the_good_one_on_a_small_disk(t):
    cluster, disk = on_own_disk(t, 64 * MIB, "head-3", heads=3,
                                settings='[head]\nscrub-period = "1s"\nraft-log-kept = 4M\n')
    write_files(Mount(cluster, NO_CACHE), 400)
    wait_until(lambda: sum(map(os.path.getsize, table_files(cluster, "*.blob", "head-3")))
               > 350 * SMALL, "the files on the disk of head 3")
    disk.fill(left=12 * MIB)
    rot(cluster, "head-3", make_bytes(SMALL, 0))
    wait_until(lambda: "snapshot installed" in log_of(cluster, "head-3"), "a new table", 60)
    check("snapshot not installed" in log_of(cluster, "head-3"), "the snapshot fitted at once")
    cluster.wait_heads(3)
    cluster.ctl("head", "transfer", str(cluster.head_number("head-3")))
    check_equal(cluster.get_bytes("/a/0"), make_bytes(SMALL, 0), "what the new table has")
