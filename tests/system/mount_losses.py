"""What a write-back mount does when the cluster does not take its changes."""
import contextlib
import errno
import os
import signal
import stat

from leasing import ATTEMPTS, LONG_SESSIONS, counter, small_cluster, status_of
from marks import about_failures, mostly_waits, shows
from mounting import Mount, as_user, fails_with, opened, token_for_others
from s3_client import s3_cluster
from support import (Failed, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)

about_failures.whole_file(__name__)

WRITE_BACK = "write-back"


def mount_with_a_refused_change(cluster):
    """The mount must freeze before it sends its batch, which a busy machine may prevent."""
    other = Mount(cluster, "leases=off")
    for attempt in range(ATTEMPTS):
        mount, name = Mount(cluster, WRITE_BACK), f"d{attempt}"
        mount.run(f"mkdir -m 777 {name} {name}/beside; echo kept > {name}/kept; sync .")
        with as_user(1000):
            write_bytes(mount / f"{name}/both", b"from the queue")
        os.rename(mount / f"{name}/both", mount / f"{name}/kept")
        write_bytes(mount / f"{name}/beside/later", b"independent")
        with mount.frozen():
            if sorted(os.listdir(other / name)) == ["beside", "kept"] and \
                    read_bytes(other / f"{name}/kept") == b"kept\n":
                write_bytes(other / f"{name}/both", b"other")
                return mount, name
    raise Failed("the mount never had a queue when it froze")


@test
@mostly_waits
@shows("deploy/manual/use/mount.md")
def a_refusal_costs_only_the_changes_that_depend_on_it_and_their_bytes_are_saved(t):
    cluster = small_cluster(t, settings=LONG_SESSIONS)
    mount, name = mount_with_a_refused_change(cluster)
    check("Input/output error" in mount.run("LC_ALL=C sync .", wanted=1).err, "what sync says")
    for file, content in ("both", b"other"), ("kept", b"kept\n"), ("beside/later", b"independent"):
        check_equal(cluster.get_bytes(f"/{name}/{file}"), content, f"{file} in the cluster")

    status = status_of(mount)
    (copy,) = status["rescued"]
    check(status["failure"] and not copy["is_local"], f"the status: {status}")
    check_equal(cluster.get_bytes(copy["place"]), b"from the queue", "the copy")
    info = os.stat(mount.directory + copy["place"])
    check_equal((info.st_uid, stat.S_IMODE(info.st_mode)), (1000, 0o600), "its owner and mode")
    check(copy["place"] in cluster.ctl("mount", "list", mount.directory).out, "mount list")
    wait_until(lambda: copy["place"].encode() in read_bytes(mount.log), "the place in the log")

    mount.run(f"echo more > {name}/beside/more; sync {name}/beside/more {name}/beside")
    cluster.ctl("mount", "resume", mount.directory)
    check_equal(status_of(mount)["failure"], "", "the failure after resume")
    check_equal(read_bytes(mount / f"{name}/both"), b"other", "the file of the other mount")
    mount.run("sync .")
    cluster.ctl("umount", mount.directory)


@test
@mostly_waits
def a_file_whose_rename_is_refused_is_safe_from_the_next_save(t):
    cluster = small_cluster(t, settings=LONG_SESSIONS)
    other = Mount(cluster, "leases=off")
    for attempt in range(ATTEMPTS):
        mount, name = Mount(cluster, WRITE_BACK), f"d{attempt}"
        mount.run(f"mkdir {name}; echo old > {name}/f; sync .")
        os.rename(write_bytes(mount / f"{name}/draft", b"edited"), mount / f"{name}/f")
        with mount.frozen():
            if read_bytes(other / f"{name}/f") != b"old\n":
                continue
            write_bytes(other / f"{name}/f", b"other")
        wait_until(lambda: status_of(mount)["rescued"], "the rescue")
        write_bytes(mount / f"{name}/draft", b"the next save")
        (copy,) = status_of(mount)["rescued"]
        check_equal(cluster.get_bytes(copy["place"]), b"edited", "the copy")
        check_equal(cluster.get_bytes(f"/{name}/f"), b"other", "the file of the other mount")
        return
    raise Failed("the mount never had a queue when it froze")


@test
def umount_of_a_dead_mount_does_not_say_that_all_has_arrived(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, WRITE_BACK)
    worker = mount.pid
    for pid in mount.keeper, worker:
        os.kill(pid, signal.SIGKILL)
    wait_until(lambda: mount.listed()["state"] == "dead", "the end of the mount")
    check(cluster.begin("umount", mount.directory).wait() != 0, "umount has succeeded")
    check(mount.directory.encode() not in read_bytes("/proc/mounts"), "it is still mounted")


@test
@mostly_waits
def umount_fails_without_the_heads_and_the_last_files_stay_on_this_machine(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, WRITE_BACK, "patience=2s", "rescue-dir=" + t.path("rescued"))
    for attempt in range(ATTEMPTS):
        mount.run(f"mkdir d{attempt}; echo first > d{attempt}/first; sync .")
        cluster.kill("head-1")
        try:
            write_bytes(mount / f"d{attempt}/report", b"precious")
            break
        except OSError:  # a busy machine has let the trust in the lease run out
            cluster.start("head-1")
    said = cluster.begin("--timeout", "1s", "umount", mount.directory)
    check(said.wait() != 0 and "have not reached the cluster" in said.err, said.err)
    wait_until(lambda: not mount.workers(), "the end of the mount")
    copies = [os.path.join(folder, name)
              for folder, _, names in os.walk(t.path("rescued")) for name in names]
    check_equal([read_bytes(copy) for copy in copies], [b"precious"], "the copies")
    check(copies[0].encode() in read_bytes(mount.log), "the log does not name the copy")


@test
@mostly_waits
def a_pool_without_nodes_delays_only_its_own_files(t):
    cluster, data = t.cluster(storages=2, replicas=2), make_bytes(300_000)
    cluster.ctl("packs", "on")
    cluster.ctl("pool", "create", "strict", "--replicas", "2", "--min-copies", "2")
    cluster.ctl("mkdir", "/strict")
    cluster.ctl("setattr", "--pool", "strict", "/strict")
    cluster.stop("storage-2")
    cluster.wait_nodes("down", 1)
    mount = Mount(cluster, WRITE_BACK)
    os.mkdir(mount / "strict/d")
    write_bytes(mount / "strict/d/queued", data)
    mount.run("mkdir healthy; echo text > healthy/f; sync healthy")
    check_equal(cluster.get_bytes("/strict/d/queued"), data, "the file that the queue had accepted")

    writer = mount.begin("head -c 2M /dev/zero > strict/d/waiting")
    wait_until(lambda: "writes wait for the pool strict" in cluster.ctl("mount", "list").out,
               "that mount list names the pool")
    mount.run("echo more > healthy/g; sync healthy/g healthy")
    cluster.start("storage-2")
    writer.finish()


@test
def tokens_for_one_directory_end_and_change_while_a_mount_queues(t):
    cluster, data = s3_cluster(t), make_bytes(100_000)
    cluster.ctl("packs", "on")
    cluster.ctl("mkdir", "/volume")
    token = token_for_others(cluster, "--below", "/volume")
    mount = Mount(cluster, WRITE_BACK, token, path="/volume")
    for number in range(20):
        write_bytes(mount / str(number), data)
    mount.run("mkdir d; sync .")
    check(counter(cluster, "batches") > 0, "nothing was queued")
    check_equal(status_of(mount)["troubles"], [], "the troubles with a token for the directory")

    (first,) = (each for each in cluster.ctl("--json", "token", "list").json
                if each.get("label") == "mount")
    cluster.ctl("token", "remove", str(first["session"]))
    closed = []

    def is_refused():
        try:
            write_bytes(mount / f"d/{len(closed)}", b"text")
            closed.append(len(closed))
            with opened(mount / "d/0") as file:
                os.fsync(file)
        except OSError as error:
            check_equal(errno.errorcode[error.errno], "EKEYEXPIRED", "the error")
            return True
        return False
    wait_until(is_refused, "the end of the token")
    with fails_with(errno.EKEYEXPIRED):
        os.rename(mount / "d", mount / "e")
    os.rename(token_for_others(cluster).partition("@")[2], token.partition("@")[2])
    wait_until(lambda: mount.begin("echo new > new; sync .").wait() == 0, "the new token")
    for name in closed:
        check_equal(cluster.get_bytes(f"/volume/d/{name}"), b"text", "a closed file")
    check_equal(cluster.get_bytes("/volume/19"), data, "a file above 64 KiB")


@test
def sync_of_a_directory_commits_the_files_that_are_open(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, WRITE_BACK)
    os.mkdir(mount / "d")
    os.mkdir(mount / "elsewhere")
    file = os.open(mount / "d/open", os.O_WRONLY | os.O_CREAT)
    directory = os.open(mount / "elsewhere", os.O_RDONLY)
    os.write(file, b"written")
    os.fsync(directory)
    mount.kill()
    for descriptor in file, directory:
        with contextlib.suppress(OSError):
            os.close(descriptor)
    check_equal(cluster.get_bytes("/d/open"), b"written", "the file after a crash")
