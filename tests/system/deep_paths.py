"""Trees that only a mount can make: paths over 4096 bytes, odd names and special files."""
import contextlib
import io
import os
import stat
import zipfile

from gateway_client import basic, log_in_administrator
from marks import about_failures, keeps_history
from mounting import Mount
from people import add_user, administrator
from rebuild import replace_heads
from s3_client import s3_cluster, s3_of
from support import MIB, check, check_equal, make_bytes, read_bytes, test, write_bytes

GUESSED = 8  # the exit status of a rebuild that could not name every file
NAME = "d" * 199
LEVELS = 80  # with 200 bytes each, just below the 16384 of a mount
DEEP = make_bytes(2 * MIB, 1)
NEAR = {"a": make_bytes(100_000, 2), "z/caf\udce9": b"behind the deep directory"}


@contextlib.contextmanager
def inside(directory, levels):
    """The working directory is so far below. No system call takes such a path at once."""
    with contextlib.chdir(directory):
        for _ in range(levels):
            os.makedirs(NAME, exist_ok=True)
            os.chdir(NAME)
        yield


def make_tree(top):
    os.makedirs(top + "/z")
    for name, content in NEAR.items():
        write_bytes(f"{top}/{name}", content)
    for levels in (0, LEVELS):
        with inside(top, levels):
            os.mkfifo("fifo")
            os.mknod("socket", stat.S_IFSOCK | 0o600)
            os.mknod("device", stat.S_IFCHR | 0o600, os.makedev(240, 1))
    with inside(top, LEVELS):
        write_bytes("large\udcff", DEEP)
        write_bytes("small", b"small")
        os.symlink("small", "link")


def check_near(read, what):
    for name, content in NEAR.items():
        check(read(name) == content, f"{what} has not brought {name!r}")


def check_names_one(run):
    """It names the first directory that is out of its reach, and none below that."""
    told = [line for line in run.err.splitlines() if NAME in line]
    check_equal(len(told), 1, f"the deep entries that {run} names")


@test
@about_failures
def deep_trees_are_listed_counted_and_checked(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster)
    make_tree(mount / "t")
    bottom = "/t" + f"/{NAME}" * LEVELS
    check_equal(cluster.ctl("find", "/t", "--name", "small").out, bottom + "/small\n", "find")
    check(f"{bottom}:\ndevice\nfifo\n" in cluster.ctl("ls", "-R", "/t").out, "ls -R")
    size = len(DEEP) + 2 * len(b"small") + sum(map(len, NEAR.values()))  # the link counts too
    check_equal(cluster.ctl("--json", "du", "/t").report["bytes"], size, "what du counts")
    check_equal(cluster.ctl("--json", "fsck").report["bytes"], len(DEEP) + len(NEAR["a"]), "fsck")
    cluster.kill("storage-1")
    cluster.wait_nodes("down", 1)
    found = cluster.ctl("fsck", "/t", wanted=1).out
    check(any(line.startswith("no-copy") and f"{bottom}/large" in line
              for line in found.splitlines()), "fsck finds no fault with the deep file")
    cluster.ctl("rm", "-r", "/t")
    check_equal(cluster.names_in("/"), [], "what rm -r leaves")


@test
def deep_trees_stop_no_copy(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster)
    make_tree(mount / "t")
    for number, command in enumerate((["get", "-r", "/t"], ["get", "-a", "/t"],
                                      ["sync", "zdfs:/t"], ["sync", "-a", "zdfs:/t"])):
        check_names_one(cluster.ctl(*command, t.path(str(number)), wanted=1))
        check_near(lambda name, to=t.path(str(number)): read_bytes(f"{to}/{name}"), command)
    for command in (["cp", "-r", "/t", "/copy"], ["sync", mount / "t", "zdfs:/synced"],
                    ["put", "-r", mount / "t", "/put"]):
        target = "/" + command[-1].split("/")[1]
        run = cluster.begin(*command)
        check(run.wait() != 0, f"{run} says that all went well")
        check_names_one(run)
        check_near(lambda name, to=target: cluster.get_bytes(f"{to}/{name}"), command)
    check_names_one(cluster.ctl("zip", "/t", "-o", t.path("t.zip"), wanted=1))
    with zipfile.ZipFile(t.path("t.zip")) as archive:
        check(archive.read("t/a") == NEAR["a"] and "t/z/" in archive.namelist(), "the archive")
        check(NAME.encode() in archive.read("NOT-IN-THIS-ARCHIVE.txt"), "what it lacks")
    # Here the local paths are short enough.
    with inside(mount / "t", 30):
        write_bytes("large", DEEP)
        write_bytes("small", b"small")
        write_bytes("empty", b"")
        os.setxattr("small", "user.colour", b"blue")
    cluster.ctl("get", "-a", "--exclude", "/".join(11 * [NAME]), "/t" + f"/{NAME}" * 20,
                t.path("part"))
    with inside(t.path("part"), 10):
        check([read_bytes(name) for name in ("large", "small", "empty")] == [DEEP, b"small", b""],
              "the content of deep files")
        check_equal(os.getxattr("small", "user.colour"), b"blue", "the attribute of a deep file")


@test
def deep_entries_beyond_all_reach_are_named(t):
    """A rename takes a tree deeper than any request goes."""
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster)
    make_tree(mount / "t")
    above = f"/{NAME}" * 5
    cluster.ctl("mkdir", "-p", above)
    cluster.ctl("mv", "/t", above)
    for command in ("fsck", "du", "find"):
        run = cluster.ctl(command, "/", wanted=1)
        check_names_one(run)
        check("16384" in run.err, f"{command} does not say why")
    check(f"{above}/t/z/caf" in run.out, "find goes on behind it")


@test
def deep_trees_stop_no_walk_of_the_gateway(t):
    cluster = s3_cluster(t)
    admin = administrator(cluster)
    ada = add_user(admin, "ada")
    s3 = s3_of(admin)
    s3.put("/bucket")
    make_tree(Mount(cluster) / "s3/bucket/t")
    for query, path in (({"list-type": "2"}, "Contents/Key"), ({"versions": ""}, "Version/Key")):
        keys = s3.get("/bucket", query=query | {"encoding-type": "url"}).all(path)
        check_equal([key.upper() for key in keys], ["T/A", "T/Z/CAF%E9"], "the keys")
    browser = log_in_administrator(cluster)
    with zipfile.ZipFile(io.BytesIO(browser.api("GET", "zip", "/s3/bucket/t").body)) as archive:
        check({"t/z/", "NOT-IN-THIS-ARCHIVE.txt"} <= set(archive.namelist()), "the archive")
    headers = basic("admin", admin.password) | {"Destination": "/dav/copy"}
    copied = browser.ask("COPY", "/dav/s3/bucket/t", headers=headers, wanted=400)
    check(NAME.encode() in copied.body, f"COPY names no entry: {copied.body[:200]}")
    check_near(lambda name: cluster.get_bytes("/copy/" + name), "COPY")
    cluster.ctl("chmod", "700", "/s3/bucket/t/z")
    browser.api("POST", "access", "/s3/bucket/t", {"user": "ada", "right": "read"})
    ada.ctl("ls", "/s3/bucket/t/z")


@test
@about_failures
@keeps_history
def deep_trees_stop_no_rebuild(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False)
    identity = cluster.status()["cluster"]
    mount = Mount(cluster)
    make_tree(mount / "t")
    cluster.ctl("umount", mount.directory)
    replace_heads(t, cluster, identity)
    cluster.ctl("rebuild", "--nodes", "1", wanted=GUESSED)
    check(cluster.get_bytes("/t/a") == NEAR["a"], "the file near the root")
    (lost,) = cluster.names_in("/lost+found")
    check(cluster.get_bytes("/lost+found/" + lost) == DEEP, "the deep file")
