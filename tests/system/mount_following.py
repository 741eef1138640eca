"""A mount follows its cluster through a restore, to other addresses and keys, and a new name."""
import errno
import os
from concurrent.futures import ProcessPoolExecutor

from kube_machine import Switch, ip
from kube_outside import Outside
from leasing import small_cluster, status_of
from marks import about_failures, keeps_history, mostly_waits, without_keys
from mount_fencing import Island
from mounting import Mount, fails_with, opened, token_for_others
from people import add_user, administrator
from rebuild import replace_heads
from restoring import UNCERTAIN, burn_heads, restore_heads, start_restoring
from support import check, check_equal, read_bytes, test, wait_until, write_bytes


@test
@about_failures
@keeps_history
def a_mount_serves_nothing_from_before_a_restore(t):
    cluster = t.cluster(secure=True, storages=1, replicas=1, settings="[head]\narchive = false\n")
    mount, names = Mount(cluster, "attributes-last=1h"), ("open", "closed")
    for name in names:
        write_bytes(mount / name, b"kept")
    cluster.ctl("head", "backup", t.path("backup"))
    for name in names:
        mount.run(f"printf ', lost' >>{name}; cat {name}")
    with opened(mount / "open") as file:
        check_equal(os.pread(file, 99, 0), b"kept, lost", "before the restore")
        session = status_of(mount)["mount"]
        burn_heads(cluster)
        start_restoring(t, cluster, "--restore-from", t.path("backup"))
        restore_heads(cluster)
        cluster.ctl("append", write_bytes(t.path("more"), b", anew"), "/closed")
        wait_until(lambda: status_of(mount)["mount"] != session, "a new session", 90)
        check_equal(read_bytes(mount / "open"), b"kept", "a file that was open")
        check_equal(read_bytes(mount / "closed"), b"kept, anew", "the same version and size")
        with fails_with(errno.EIO):
            os.write(file, b"old")
    write_bytes(mount / "open", b"new")
    check_equal(cluster.get_bytes("/open"), b"new", "a write after the restore")


@test
@about_failures
@without_keys
def a_mount_from_before_a_rebuild_is_fenced(t):
    cluster = small_cluster(t)
    mount = Mount(cluster)
    write_bytes(mount / "file", bytes(range(256)) * 5000)
    replace_heads(t, cluster, cluster.status()["cluster"])
    check(cluster.begin("rebuild", "--nodes", "1").wait(300) in (0, UNCERTAIN), "the rebuild")
    wait_until(lambda: mount.listed()["state"] == "fenced", "the fence", 90)
    with fails_with(errno.EIO):
        read_bytes(mount / "file")


@test
@mostly_waits
def a_mount_follows_new_addresses_and_keys_but_no_other_cluster(t):
    with Switch():
        island = Island(t, f"log-file={t.path('log')}")
        cluster = island.cluster
        # Another process holds the file. A child of this one would close its copy before it
        # becomes the server, and a new worker of the mount answers only when the server runs.
        with ProcessPoolExecutor(1) as holder:
            path = island.machine.outside(f"{island.place}/file")
            file = holder.submit(os.open, path, os.O_RDWR | os.O_CREAT, 0o644).result()

            def restart_and_write(word):
                cluster.stop()
                cluster.start()
                holder.submit(os.write, file, word).result()
                holder.submit(os.fsync, file).result()
            ip("address add 10.77.0.2/24 dev switch")
            island.machine.sh(f"ip route add unreachable {cluster.address}")
            cluster.address = "10.77.0.2"
            restart_and_write(b"moved")
            for step in "--next", "--take-next", "--drop-previous":
                cluster.begin("dfsd", "init", "--dir", f"{cluster.home}/data", step).finish()
                restart_and_write(b"!")
            holder.submit(os.close, file).result()
        check_equal(island.machine.sh(f"cat {island.place}/file"), "moved!!!", "the file")

        cluster.stop()
        other = Outside(t, cluster.address, "other").start()
        settings = "zdfs/client.conf"
        write_bytes(f"{cluster.home}/{settings}", read_bytes(f"{other.home}/{settings}"))
        wait_until(lambda: b"another cluster" in read_bytes(t.path("log")), "the refusal", 90)
        check_equal(other.sessions_of("island"), [], "the mounts of the other cluster")


def works_across(mount, rename):
    """The session stays, and so does a file without a name."""
    os.mkdir(mount / "own")
    with opened(mount / "own/named") as named, opened(mount / "own/gone") as nameless:
        os.unlink(mount / "own/gone")
        for file in named, nameless:
            os.write(file, b"before")
            os.fsync(file)
        rename()
        wait_until(lambda: mount.begin("setfattr -n user.a own").wait() == 0, "the new ticket")
        for file in named, nameless:
            os.write(file, b", after")
            os.fsync(file)
    mount.run("mkdir new; echo queued >new/file; sync .")
    check_equal(mount.cluster.get_bytes("/project/own/named"), b"before, after", "the file")


@test
def a_mount_follows_a_renamed_user(t):
    cluster = small_cluster(t)
    ada = add_user(administrator(cluster), "ada")
    cluster.ctl("mkdir", "-m", "777", "/project")
    with ada.at_terminal():
        mount = Mount(cluster, "write-back", path="/project")

    def rename():
        cluster.ctl("user", "rename", "ada", "lovelace")
        ada.name = "lovelace"
        ada.login()
    works_across(mount, rename)


@test
def a_mount_for_all_users_follows_a_renamed_service_user(t):
    cluster = small_cluster(t)
    cluster.ctl("user", "add", "--service", "--admin", "mounts")
    cluster.ctl("mkdir", "/project")
    option = token_for_others(cluster, "--user", "mounts")

    def rename():
        cluster.ctl("user", "rename", "mounts", "machines")
        new = token_for_others(cluster, "--user", "machines")
        os.rename(*(each.removeprefix("ticket=@") for each in (new, option)))
    works_across(Mount(cluster, option, path="/project"), rename)
