"""Mounts and nodes in a namespace of process numbers, with a /proc of their own or of the host."""
import contextlib
import errno
import os
import signal
import subprocess
import time

from marks import about_failures
from mounting import Mount, children_of, fails_with, need_fuse, opened
from support import Skipped, check, check_equal, is_alive, read_bytes, test, wait_until, write_bytes

KEEPER_LOOKS_SECONDS = 1.0  # the keeper looks at its worker several times in so long


class Container:
    """It has the mounts and the /proc of the host. All its processes end with it."""

    def __init__(self, t, cluster):
        run = cluster.begin_shell("exec unshare --pid --fork sleep infinity")
        (self.init,) = wait_until(lambda: children_of(run.process.pid), "the container")
        self.prefix = ["nsenter", f"--pid=/proc/{self.init}/ns/pid"]
        self._cluster, self._dfsctl = cluster, os.path.join(t.bin, "dfsctl")

    def report(self, arguments):
        command = f"{' '.join(self.prefix)} {self._dfsctl} --json {arguments}"
        return self._cluster.begin_shell(command).finish().report


def check_children_of_process_2(t, cluster, other):
    """They are no threads of the kernel, so the kernel repeats their calls after ESTALE."""
    place = t.path("inside")
    os.mkdir(place)
    script = write_bytes(t.path("start"), f"""test $$ = 2
        {t.bin}/dfsctl mount / {place} -o attributes-last=1h,log-file={place}.log
        echo old > {other / "log"}; cat {place}/log; mv {other / "log"} {other / "log.1"}
        echo new | tee {place}/log
        {t.bin}/dfsctl umount {place}""".encode())
    cluster.begin_shell(f"unshare --pid --fork --mount-proc sh -c 'sh -e {script}; exit'").finish()
    check_equal(read_bytes(other / "log.1"), b"old\n", "the file that was renamed away")


def check_keeper(mount):
    check_equal(mount.listed()["status"]["pid"], mount.pid, "the worker, as the host numbers it")
    time.sleep(KEEPER_LOOKS_SECONDS)
    check_equal(mount.listed()["status"]["restarts"], 0, "the restarts beside a living worker")
    os.kill(mount.pid, signal.SIGKILL)
    check_equal(read_bytes(write_bytes(mount / "f", b"text")), b"text", "a file of the successor")
    check_equal(mount.listed()["status"]["restarts"], 1, "the restarts after a kill")


def check_calls_from_outside(cluster, mount, other):
    """The kernel gives the mount no number for this program, so /proc tells nothing of it."""
    def replace(directory):
        os.mkdir(other / directory, 0o755)
        os.symlink("../f", other / f"{directory}/link")
        os.stat(mount / directory)
        os.rename(other / directory, other / f"{directory}.1")
        os.mkdir(other / directory, 0o755)

    replace("modes")
    os.chmod(mount / "modes", 0o700)
    check_equal([os.stat(other / name).st_mode & 0o777 for name in ("modes", "modes.1")],
                [0o700, 0o755], "the modes of a directory and of the one that it has replaced")
    replace("links")
    with fails_with(errno.ENOENT):
        read_bytes(mount / "links/link")
    os.stat(write_bytes(mount / "saved", b"old"))
    os.rename(other / "saved", other / "moved")
    write_bytes(other / "saved", b"new")
    os.rename(mount / "saved", mount / "moved")  # to the kernel, both names lead to the old file
    check_equal(read_bytes(other / "moved"), b"new", "the file after a rename over the moved one")
    os.chmod(mount / "f", 0o4755)
    os.chown(mount / "f", -1, -1)
    check_equal(os.stat(mount / "f").st_mode & 0o7777, 0o755, "the mode after a chown")

    os.mkdir(mount / "small")
    cluster.ctl("quota", "set", "--bytes", "1", "/small")
    with opened(mount / "small/f") as file:
        os.write(file, b"too much")
        with contextlib.suppress(OSError):  # as a child does that has inherited the descriptor
            os.close(os.dup(file))
        with fails_with(errno.EDQUOT):
            os.fsync(file)


def check_node(t, container):
    first, again = (container.report(f"node add --dir {t.path('node')} --capacity 1G")
                    for _ in range(2))
    check_equal((again["pid"], again["was_running"]), (first["pid"], True), "the node")


@test
@about_failures
def containers_confuse_neither_the_mount_nor_its_keeper(t):
    need_fuse()
    if subprocess.run(["unshare", "--pid", "--fork", "true"], check=False).returncode != 0:
        raise Skipped("needs a namespace of process numbers")
    cluster = t.cluster(storages=1, replicas=1, secure=False)
    other = Mount(cluster, "attributes-last=0", "leases=off")
    check_children_of_process_2(t, cluster, other)
    container = Container(t, cluster)
    mount = Mount(cluster, "attributes-last=1h", prefix=container.prefix)
    check_keeper(mount)
    check_calls_from_outside(cluster, mount, other)
    check_equal(container.report(f"mount list {other.directory}")["status"]["keeper"], 0,
                "the number of a keeper outside the container")
    cluster.ctl("umount", mount.directory)
    check(not is_alive(mount.keeper), "umount has not waited for the keeper")
    check_node(t, container)
