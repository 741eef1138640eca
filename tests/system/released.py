"""Data of released versions, opened by the programs of today."""
import hashlib
import os
import re
import subprocess
import time

from clocks import Clock
from locks import holding, interrupt
from marks import about_failures, keeps_history, shows
from mounting import Mount, token_for_others
from network import HostCluster
from repair import wait_whole
from support import ROOT, check, check_equal, read_bytes, test, wait_until, write_bytes

about_failures.whole_file(__name__)
keeps_history.whole_file(__name__)

KEPT = os.path.join(ROOT, "tests", "released")
MADE_IN = re.compile(rb"/tmp/zdfs-released(-[0-9a-f]{7})?")  # paths in its settings begin with that


def extract(cluster, archive, *options):
    os.makedirs(cluster.directory)
    subprocess.run(["tar", "-C", cluster.directory, "--zstd", *options, "-xf",
                    os.path.join(KEPT, archive + ".tar.zst")], check=True)
    # Tickets, events and history expire. So each run takes place a minute after the last write.
    written = max(os.path.getmtime(os.path.join(folder, name))
                  for folder, _, names in os.walk(cluster.directory) for name in names)
    clock = Clock(cluster.context, "then")
    clock.set(int((written + 60 - time.time()) * 1000))
    cluster.of_processes.update(clock.environment())
    cluster.environment.update(clock.environment())


def unpack(cluster, version):
    """The directory of the cluster as the release left it, at another place and on other ports."""
    extract(cluster, version, "--strip-components=1")
    moved = {MADE_IN: cluster.directory.encode(),
             re.compile(rb"^(base_port|bin)=.*\n", re.M): b""}
    folders = filter(os.path.isdir, [cluster.directory, os.path.join(cluster.directory, "conf")])
    for file in (entry for folder in folders for entry in os.scandir(folder) if entry.is_file()):
        text = read_bytes(file.path)
        for old, new in moved.items():
            text = old.sub(lambda _, new=new: new, text)
        write_bytes(file.path, text)


def manifest_of(version):
    """Pairs of a SHA-256 and a path."""
    text = read_bytes(os.path.join(KEPT, version + ".manifest")).decode()
    return [line.split("  ", 1) for line in text.splitlines()]


def check_content(cluster, version):
    """Each file, and what else the release could keep."""
    for wanted, path in manifest_of(version):
        at = ("--at", "monday") if path.startswith("monday:") else ()
        target = os.path.join(cluster.directory, "got")
        cluster.ctl("get", *at, path.removeprefix("monday:"), target)
        check_equal(hashlib.sha256(read_bytes(target)).hexdigest(), wanted, path)
        os.unlink(target)
    for command, wanted in (("acl get /plain", "user:eva:r-x"), ("xattr get /plain/1", "corner"),
                            ("quota show /full", "/full"), ("snapshot list", "monday"),
                            ("user list", "eva"), ("audit", "eva")):
        told = cluster.ctl(*command.split()).out
        check(wanted in told, f"{wanted} in what {command} tells: {told}")


@test
@shows("deploy/manual/operate/upgrading.md")
def data_of_25df456_open_with_one_head(t):
    cluster = t.cluster(prepare=lambda each: unpack(each, "25df456"), heads=1, storages=2,
                        replicas=2, secure=True)
    check_content(cluster, "25df456")
    log = os.path.join(cluster.directory, "log", "head-1.log")
    wait_until(lambda: b"`dfsd lock` is no longer needed" in read_bytes(log), "it is handed over")
    cluster.ctl("put", t.source(5000), "/plain/new")
    cluster.ctl("lock", "run", "/plain", "--", "true")
    cluster.stop("head-1")
    before = len(read_bytes(log))
    cluster.start("head-1")
    wait_until(lambda: cluster.status()["health"] == "ok", "a healthy cluster")
    check_content(cluster, "25df456")
    check(b"handed over" not in read_bytes(log)[before:], "it is handed over once")


def change_through(mount, name):
    """Writes in the middle, makes a hard link and appends through it. Returns the new content."""
    content = bytearray(read_bytes(mount / name))
    middle, tail = len(content) // 2, os.urandom(100_000)
    content[middle:middle + 6] = b"middle"
    with open(mount / name, "r+b") as file:
        file.seek(middle)
        file.write(b"middle")
    os.link(mount / name, mount / f"{name}.link")
    with open(mount / f"{name}.link", "ab") as file:
        file.write(tail)
    check_equal(os.stat(mount / name).st_nlink, 2, f"the links of {name}")
    return content + tail


@test
def data_of_25df456_are_read_and_written_through_a_mount(t):
    cluster = t.cluster(prepare=lambda each: unpack(each, "25df456"), heads=1, storages=2,
                        replicas=2, secure=True)
    mount = Mount(cluster, token_for_others(cluster))
    sums = {path: wanted for wanted, path in manifest_of("25df456")}
    past = [("monday", "/old/notes", sums.pop("monday:/old/notes"))]
    target = os.path.join("/", os.readlink(mount / "link"))
    check_equal(sums[target], sums.pop("/link"), "the target of the link")
    cluster.ctl("snapshot", "create", "before", "/")
    for path, wanted in sums.items():
        check_equal(hashlib.sha256(read_bytes(mount / path[1:])).hexdigest(), wanted, path)
        content = change_through(mount, path[1:])
        for name in (path, path + ".link"):
            check(read_bytes(mount / name[1:]) == content, f"the mount reads {name} wrongly")
            check(cluster.get_bytes(name) == content, f"dfsctl reads {name} wrongly")
        past.append(("before", path, wanted))
    cluster.ctl("umount", mount.directory)
    for snapshot, path, wanted in past:
        cluster.ctl("get", "--at", snapshot, path, t.path("got"))
        check_equal(hashlib.sha256(read_bytes(t.path("got"))).hexdigest(), wanted,
                    f"{path} in the snapshot {snapshot}")
    wait_whole(cluster)
    check_equal(cluster.ctl("--json", "fsck").json[-1]["findings"], 0, "the findings of fsck")


def open_three_heads(t, away):
    """Two of three heads, whose log of users and locks was longer than that of the names."""
    cluster = HostCluster(t, secure=True, away=[away],
                          prepare=lambda each: extract(each, "25df456-heads"))
    last_lock = 93  # it was held when the heads were stopped

    def check_all():
        check_equal(cluster.get_bytes("/d/kept"), b"kept\n", "the file")
        for command, wanted in (("user list", "eva"), ("audit", "lock#12  user-added")):
            told = cluster.ctl(*command.split()).out
            check(wanted in told, f"{wanted} in what {command} tells: {told}")
        run, lock = holding(cluster, "/other")
        interrupt(run)
        check(lock > last_lock, f"the number {lock} was given out before")

    check_all()
    check(str(last_lock) in cluster.ctl("lock", "list").out, "the lock is held for its lease")
    cluster.launch(away)
    cluster.wait_heads(3)
    check_all()
    wait_until(lambda: str(last_lock) not in cluster.ctl("lock", "list").out, "its owner is gone")


@test
def data_of_25df456_open_without_the_first_of_three_heads(t):
    open_three_heads(t, "head-1")


@test
def data_of_25df456_open_without_the_last_of_three_heads(t):
    open_three_heads(t, "head-3")
