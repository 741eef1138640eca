"""What the tests of leases and of write-back share: counters, trees to work on, attempts."""
import contextlib
import os
import time

from mounting import Mount
from support import check, make_bytes, wait_until, write_bytes

ATTEMPTS = 4
FILES_PER_DIRECTORY = 20
HELD_BACK_S = 0.05  # kHeldBack: a commit waits so long for further attributes
ATTRIBUTE_CHANGES = 4  # kAttributeChangesMax: so many may follow such a commit one by one
BATCH_DELAY_S = 0.25  # kBatchDelay: write-back waits so long for further changes
LONG_SESSIONS = "[head]\nmount-lease = 1m\n"  # so a frozen mount loses only its leases
# git(1) makes index.lock for a status unless it is told not to.
GIT = ("GIT_OPTIONAL_LOCKS=0 GIT_CONFIG_GLOBAL=/dev/null git -c safe.directory='*' "
       "-c user.name=Ada -c user.email=ada@example.org -c gc.auto=0")


def small_cluster(t, **options):
    return t.cluster(storages=1, replicas=1, **options)


def counter(cluster, name):
    """leases, recalls, breaks or batches."""
    return cluster.status()["mounts"][name]


def status_of(mount):
    return mount.listed()["status"]


def leases_of(mount):
    return {(lease["kind"], lease["path"]) for lease in status_of(mount)["leases"]}


def has_lease(mount, path, kinds=("read", "write")):
    """On the directory or above it."""
    return any(kind in kinds and os.path.commonpath([held, path]) == held
               for kind, held in leases_of(mount) if held)


def earn_lease(mount, name):
    """Looks for a missing name in the directory until the mount has a lease there."""
    def earned():
        for _ in range(40):
            os.path.lexists(mount / f"{name}/missing")
        return has_lease(mount, "/" + name)
    wait_until(earned, f"a lease on {name}", 90)


def earn_write_lease(mount, name):
    def earned():
        for _ in range(10):
            os.unlink(write_bytes(mount / f"{name}/scratch", b""))
        return has_lease(mount, "/" + name, ("write",))
    wait_until(earned, f"a write lease on {name}", 90)


@contextlib.contextmanager
def through_the_queue(mount, name):
    """The changes of the block use write-back in this directory. After a recall above it, the heads
    grant no lease for a while, so the block begins when the mount has one."""
    earn_write_lease(mount, name)
    mount.run("sync .")
    batches = counter(mount.cluster, "batches")
    yield
    mount.run("sync .")
    check(counter(mount.cluster, "batches") > batches, "nothing was queued")


def make_tree(path, count):
    """Small files with old times, so that git trusts its index."""
    for number in range(count):
        folder = os.path.join(path, f"d{number // FILES_PER_DIRECTORY}")
        os.makedirs(folder, exist_ok=True)
        text = make_bytes(100 + number % 7 * 300, number).hex() + "\n"
        os.utime(write_bytes(os.path.join(folder, f"f{number}"), text.encode()), (10**9, 10**9))
    return path


def make_repository(cluster, path, count):
    make_tree(path, count)
    cluster.begin_shell(f"set -e; cd {path}; {GIT} init -q --template=; {GIT} add .\n"
                        f"{GIT} commit -qm first; {GIT} repack -adq").finish()
    return path


def entries_for(mount, script):
    """The log entries that the script costs, with those of the queue, and its seconds."""
    mount.run("sync .")
    before, begun = mount.cluster.status()["applied"], time.monotonic()
    mount.run(f"{script}\nsync {mount.directory}", seconds=600)
    seconds = time.monotonic() - begun
    return mount.cluster.status()["applied"] - before, seconds


def requests_for(mount, script):
    """Under a new lease, a mount repeats its last requests. The script begins after those."""
    def is_quiet():
        sent = status_of(mount)["requests"]
        mount.cluster.ctl("mount", "list", "--all")  # the head answers an earlier request first
        return status_of(mount)["requests"] == sent
    wait_until(is_quiet, "a mount without requests")
    before = status_of(mount)["requests"]
    mount.run(script)
    return status_of(mount)["requests"] - before


def check_entries(t, cluster, what, limit, units, script, *options, prepare=":", path="/"):
    """Runs the script in a new mount. $NEW is the first word of `what`.

    Each unit of work may cost `limit` entries. If the program stalls, a timer of the mount cuts a
    commit short. The mount counts these, so a slow machine cannot break the bound."""
    mount, name = Mount(cluster, *options, path=path), f"NEW={what.split()[0]}"
    mount.run(f"{name}; {prepare}; sync {mount.directory}", seconds=600)
    before = status_of(mount)["timed_commits"]
    entries, seconds = entries_for(mount, f"{name}; {script}")
    timed = status_of(mount)["timed_commits"] - before
    cluster.ctl("umount", mount.directory)
    queues = "write-back" in options
    delay, cost = (BATCH_DELAY_S, 1) if queues else (HELD_BACK_S, ATTRIBUTE_CHANGES)
    excused = cost * min(timed, int(seconds / delay))
    check(entries - excused <= limit * units,
          f"{what}: {entries} entries for {units}, wanted {limit} each and {excused} by the timer")
    t.note(f"{what}: {entries / units:.3g} of {limit}, {timed} timed")


def attributes_in(top):
    """All that stat says below the directory, by path."""
    found = {}
    for folder, directories, files in os.walk(top):
        for path in (os.path.join(folder, name) for name in directories + files):
            info = os.lstat(path)
            found[os.path.relpath(path, top)] = {
                field: getattr(info, "st_" + field) for field in
                ("ino", "mode", "uid", "gid", "nlink", "size", "atime_ns", "mtime_ns", "ctime_ns")}
    return found
