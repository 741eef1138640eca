"""Leases of mounts: what they save, and that nobody sees an old state because of them."""
import contextlib
import errno
import fcntl
import itertools
import json
import os
import stat

from gateway_client import log_in_administrator
from leasing import (ATTEMPTS, GIT, LONG_SESSIONS, check_entries, counter, earn_lease,
                     earn_write_lease, leases_of, make_repository, make_tree, requests_for,
                     small_cluster, status_of)
from marks import about_failures, keeps_history, mostly_waits, shows, without_packer
from mounting import Mount, as_user, fails_with, opened, token_for_others
from people import add_user, administrator
from s3_client import metric
from support import Failed, check, check_equal, read_bytes, test, wait_until, write_bytes

AT_ONCE = fcntl.LOCK_EX | fcntl.LOCK_NB
TIMELESS = "attributes-last=1h"  # so a slow reading sends the same requests as a quick one
READERS = {"grep -r": "grep -r 00 . > /dev/null", "ls -lR": "ls -lR > /dev/null",
           "git status": f'changed=$({GIT} status --porcelain); test -z "$changed"'}


@test
@without_packer
@keeps_history
def a_mount_copies_a_small_file_with_two_log_entries(t):
    cluster, count = small_cluster(t), 200
    tree = make_tree(t.path("tree"), count)
    cluster.begin_shell(f"tar cf {tree}.tar -C {tree} .").finish()
    compare = f"diff -r {tree} $NEW"
    check_entries(t, cluster, "tar x", 2.2, count,
                  f"mkdir $NEW; tar xf {tree}.tar -C $NEW; {compare}")
    check_entries(t, cluster, "cp -a", 2.2, count, f"cp -a {tree} $NEW; {compare}")
    check_entries(t, cluster, "truncate", 1.2, 40,
                  "mkdir $NEW; cd $NEW; truncate -s 0 $(seq 40); sleep 0.02; : > 39; [ 39 -nt 40 ]")


@test
def attributes_of_a_new_file_end_as_on_a_local_disk_in_each_order(t):
    cluster = small_cluster(t)
    token = token_for_others(cluster)
    mount = Mount(cluster, token)
    calls = [(os.utime, (5, 6)), (os.chown, 7, -1), (os.chown, -1, 8), (os.chmod, 0o751),
             (os.chmod, 0o4710)]
    orders = list(itertools.permutations(calls, 3))
    for folder in (mount / "new", t.path("local")):
        os.mkdir(folder)
        for number, order in enumerate(orders):
            with opened(f"{folder}/{number}") as file:
                os.write(file, b"content")
                for call, *arguments in order:
                    call(file, *arguments)

    def facts(path):
        found = os.stat(path)
        return found.st_mode, found.st_uid, found.st_gid, found.st_atime == 5, found.st_mtime == 6
    other = Mount(cluster, token)
    for number, order in enumerate(orders):
        check_equal(facts(other / f"new/{number}"), facts(t.path(f"local/{number}")), str(order))


@test
@without_packer
@keeps_history
def a_commit_of_sqlite_on_a_mount_needs_six_log_entries(t):
    count = 40
    inserts = write_bytes(t.path("inserts"), b"insert into t values (1);\n" * count)
    check_entries(t, small_cluster(t), "SQLite", 6, count,
                  f"sqlite3 -bail $NEW/db < {inserts}\n"
                  f"test $(sqlite3 $NEW/db 'select count(*) from t') = {count}",
                  prepare="mkdir $NEW; sqlite3 $NEW/db 'create table t (a)'")


@test
@without_packer
@keeps_history
def a_mount_keeps_its_writes_under_a_lock_until_another_mount_writes(t):
    cluster = small_cluster(t)
    token = token_for_others(cluster)
    own, other = Mount(cluster, token, TIMELESS), Mount(cluster, token)
    content = bytearray(os.urandom(40 * 4096))
    write_bytes(own / "db", content)

    def commit(file, *offsets):
        fcntl.lockf(file, fcntl.LOCK_EX)
        check(os.pread(file, len(content), 0) == content, "the content under a new lock")
        for offset in offsets:
            content[offset:offset + 5000] = piece = os.urandom(5000)
            os.pwrite(file, piece, offset)
        fcntl.lockf(file, fcntl.LOCK_UN)

    with opened(own / "db") as first, opened(other / "db") as second:
        def needs_one_request():
            before = status_of(own)["requests"]
            commit(first, 100, 70_000)
            return status_of(own)["requests"] == before + 1
        commit(first, 0)
        wait_until(needs_one_request, "a commit that reads nothing from the heads")
        for turn in range(9):
            commit(first if turn % 3 else second, 1000 * turn, 68_000 + turn)
    check(cluster.get_bytes("/db") == content, "the content in the cluster")


def check_second_readings(cluster, whose, make_mount):
    """make_mount() returns a new mount, and the name of a repository in it.

    A mount repeats only its recent requests under a new lease. So a stall of the first reading
    spoils that trial. A fault spoils each one."""
    for program, script in READERS.items():
        def sends_none(script=script):
            mount, name = make_mount()
            mount.run(f"cd {name}; {script}")
            requests = requests_for(mount, f"cd {name}; {script}")
            cluster.ctl("umount", mount.directory)
            return requests == 0
        wait_until(sends_none, f"a second {program} without a request, on a {whose} mount", 300)


@test
@without_packer
@keeps_history
def a_second_reading_of_a_tree_that_the_mount_made_sends_no_request(t):
    cluster = small_cluster(t)
    source = make_repository(cluster, t.path("source"), 60)

    def cloned():
        mount = Mount(cluster, TIMELESS)
        name = os.path.basename(mount.directory)
        mount.run(f"{GIT} clone -q --template= file://{source} {name}")
        return mount, name
    check_second_readings(cluster, "cloned", cloned)


@test
@without_packer
@keeps_history
def a_second_reading_of_a_tree_from_put_sends_no_request(t):
    """The tree has so many directories that one ls sends the requests that earn a lease."""
    cluster = small_cluster(t, secure=True)
    cluster.ctl("put", "-r", make_repository(cluster, t.path("source"), 600), "/tree")
    token = token_for_others(cluster)
    check_second_readings(cluster, "shared", lambda: (Mount(cluster, token, TIMELESS), "tree"))
    with add_user(administrator(cluster), "ada").at_terminal():
        check_second_readings(cluster, "personal", lambda: (Mount(cluster, TIMELESS), "tree"))


@test
@without_packer
@keeps_history
def a_mount_without_leases_takes_none(t):
    cluster = small_cluster(t)
    mount = Mount(cluster, "leases=off")
    mount.run("mkdir d; for i in $(seq 40); do echo $i > d/f; flock d/f cat d/f; done")
    check_equal(counter(cluster, "leases"), 0, "leases")
    check(requests_for(mount, "cat d/f") > 0, "an open asks the heads")


def mode_of(path):
    return stat.S_IMODE(os.stat(path).st_mode)


def names_after_rewind(directory):
    os.lseek(directory, 0, os.SEEK_SET)
    return sorted(os.listdir(directory))


def view_of(folder, names):
    """What stat says of these names, without a listing or an open that could refresh it."""
    view = {}
    for name in names:
        try:
            info = os.stat(os.path.join(folder, name))
            view[name] = info.st_ino, info.st_mode, info.st_size, info.st_mtime_ns
        except FileNotFoundError:
            pass
    return view


CHANGES = ("echo more >> f", "mv f new", "mv g f", "rm f", "chmod 600 f", "touch -d @5 f",
           "echo made > new", "ln f new; chmod 600 new")


@contextlib.contextmanager
def cached_directory(mount, name):
    """A descriptor of a new directory, whose files and listing the mount and its kernel know."""
    mount.run(f"mkdir {name}; cd {name}; echo f > f; echo other > g; sync .")
    earn_lease(mount, name)
    mount.run(f"cd {name}; ls -l; ls -l; cat f g")
    directory = os.open(mount / name, os.O_RDONLY)
    try:
        check_equal(names_after_rewind(directory), ["f", "g"], "the names before")
        yield directory
    finally:
        os.close(directory)


@test
def the_holder_of_a_lease_sees_the_changes_of_others(t):
    """An open sees them at once. The kernel hears of them a little later."""
    cluster = small_cluster(t)
    other = Mount(cluster, "leases=off", "attributes-last=0")
    for mode, options in enumerate(((), ("write-back",))):
        holder = Mount(cluster, *options)
        for number, change in enumerate(CHANGES):
            listed, watched = f"listed-{mode}-{number}", f"watched-{mode}-{number}"
            with cached_directory(holder, listed), cached_directory(holder, watched) as directory:
                other.run(f"cd {watched}; {change}; cd ../{listed}; {change}")
                names = sorted(os.listdir(holder / listed))
                check_equal(names, sorted(os.listdir(other / listed)), f"ls after '{change}'")
                wanted = view_of(other / watched, names)
                wait_until(lambda: view_of(holder / watched, ("f", "g", "new")) == wanted,
                           f"stat shows '{change}' {options}")
                wait_until(lambda: names_after_rewind(directory) == names,
                           f"the rewound directory shows '{change}' {options}")


@test
def an_open_file_of_an_exact_mount_shows_each_commit_at_once(t):
    cluster = small_cluster(t)
    exact, other = Mount(cluster, "attributes-last=0"), Mount(cluster)
    content = bytearray(b"....")
    write_bytes(other / "f", content)
    with open(exact / "f", "rb", 0) as reader, open(other / "f", "r+b", 0) as writer:
        for number in range(400):
            offset, piece = (len(content) if number % 2 else 0), b"%04d" % number
            os.pwrite(writer.fileno(), piece, offset)
            os.fsync(writer.fileno())
            content[offset:offset + 4] = piece
            check_equal(os.pread(reader.fileno(), 4, offset), piece, f"the bytes at {offset}")
        check_equal(reader.read(), bytes(content), "the whole file")


@test
@shows("deploy/manual/use/mount.md")
def an_exact_mount_sees_each_change_at_once(t):
    cluster = small_cluster(t)
    exact = Mount(cluster, "attributes-last=0")
    for mode, options in enumerate(((), ("write-back",))):
        other = Mount(cluster, *options)
        for number, change in enumerate(CHANGES):
            name = f"d{mode}-{number}"
            with cached_directory(exact, name) as directory:
                before = view_of(exact / name, ("f", "g", "new"))
                other.run(f"cd {name}; {change}")
                seen = view_of(exact / name, ("f", "g", "new"))
                check_equal(names_after_rewind(directory), sorted(seen), f"names after '{change}'")
            check(seen != before, f"stat does not show '{change}' {options}")
            check_equal(seen, view_of(other / name, os.listdir(other / name)), f"after '{change}'")
        for number in range(5):  # now the other mount has the lease
            name = f"made-{mode}-{number}"
            check(not os.path.exists(exact / name), "a directory that nobody has made")
            os.mkdir(other / name)
            write_bytes(other / f"{name}/f", b"new")
            check_equal(os.stat(exact / f"{name}/f").st_size, 3, "the size of a new file")
    check(counter(cluster, "recalls") > 0, "no lease was in the way")


@test
def a_loop_that_removes_while_it_reads_a_directory_skips_no_name(t):
    cluster = small_cluster(t)
    names = sorted(f"{number:04}-{'n' * 200}" for number in range(400))  # several buffers
    maker = Mount(cluster, "write-back")
    for folder in ("default", "write-back"):
        os.mkdir(maker / folder)
        for name in names:
            write_bytes(maker / f"{folder}/{name}", b"")
    cluster.ctl("umount", maker.directory)
    for folder, options in (("default", ()), ("write-back", ("write-back",))):
        mount = Mount(cluster, *options)
        earn_lease(mount, folder)
        for _ in range(3):  # then the kernel has the listing
            check_equal(sorted(os.listdir(mount / folder)), names, "the listing")
        removed = []
        with os.scandir(mount / folder) as entries:
            for entry in entries:
                os.unlink(entry.path)
                removed.append(entry.name)
        check_equal(sorted(removed), names, f"what the loop removed in {folder}")
        check_equal(cluster.names_in("/" + folder), [], "what is left")
        cluster.ctl("umount", mount.directory)


@test
@mostly_waits
@about_failures
def a_frozen_holder_of_several_leases_delays_others_once(t):
    cluster = small_cluster(t, settings=LONG_SESSIONS)
    holder, other = Mount(cluster), Mount(cluster, "leases=off")
    holder.run("for d in a b c; do mkdir $d; echo old > $d/f; done; ls -lR; cat */f")
    check_equal(leases_of(holder), {("read", "/a"), ("read", "/b"), ("read", "/c")}, "leases")
    with holder.frozen():
        write_bytes(other / "a/f", b"newer")
        first = cluster.status()["mounts"]
        check_equal((first["recalls"], first["breaks"], first["leases"]), (1, 3, 0),
                    "recalls, broken leases, and leases left")
        write_bytes(other / "b/f", b"newer")
        cluster.put_bytes(b"newer", "/c/f")
        check_equal(cluster.status()["mounts"], first, "the counters after more changes")
    for name in ("a/f", "b/f"):
        wait_until(lambda: os.stat(holder / name).st_size == 5, f"the new size of {name}")
    for name in ("a/f", "b/f", "c/f"):
        check_equal(read_bytes(holder / name), b"newer", name)


def keeps_locks(mount):
    return ("locks", "") in leases_of(mount)


@test
def locks_that_a_mount_keeps_exclude_other_mounts(t):
    cluster = small_cluster(t)
    one, other = Mount(cluster), Mount(cluster)
    for lock in (fcntl.flock, fcntl.lockf):
        name = lock.__name__
        with opened(one / name) as here, opened(other / name) as there:
            lock(here, fcntl.LOCK_EX)
            os.write(here, b"first")
            with fails_with(errno.EAGAIN):
                lock(there, AT_ONCE)
            lock(here, fcntl.LOCK_UN)
            lock(there, AT_ONCE)
            check_equal(os.pread(there, 10, 0), b"first", "what the last holder wrote")
            with fails_with(errno.EAGAIN):
                lock(here, AT_ONCE)
    with opened(one / "free") as here, opened(other / "free") as there:
        fcntl.flock(here, fcntl.LOCK_EX)
        fcntl.flock(here, fcntl.LOCK_UN)
        fcntl.flock(there, AT_ONCE)
    with opened(one / "ranges") as here, opened(other / "ranges") as there:
        fcntl.lockf(here, fcntl.LOCK_EX, 10, 0)
        fcntl.lockf(here, fcntl.LOCK_SH, 10, 10)
        fcntl.lockf(there, AT_ONCE, 10, 20)
        fcntl.lockf(there, fcntl.LOCK_SH | fcntl.LOCK_NB, 10, 10)
        for start in (9, 10):
            with fails_with(errno.EAGAIN):
                fcntl.lockf(there, AT_ONCE, 1, start)
    check(counter(cluster, "recalls") > 0, "no mount kept a lock")


@test
@mostly_waits
@about_failures
def a_frozen_mount_keeps_the_lock_that_its_program_holds(t):
    cluster = small_cluster(t, settings=LONG_SESSIONS)
    other = Mount(cluster)
    write_bytes(other / "f", b"")
    holder = Mount(cluster)
    with opened(holder / "f") as here, opened(other / "f") as there:
        fcntl.flock(here, fcntl.LOCK_EX)
        with holder.frozen(), fails_with(errno.EAGAIN):
            fcntl.flock(there, AT_ONCE)
        check_equal(counter(cluster, "recalls"), 1, "recalls")
        os.write(here, b"kept")
        fcntl.flock(here, fcntl.LOCK_UN)
        other.run("flock f true")
        check_equal(read_bytes(other / "f"), b"kept", "the write under the lock")


@test
@mostly_waits
@about_failures
def the_kept_lock_of_a_frozen_mount_ends_with_its_session(t):
    cluster = small_cluster(t, settings="[head]\nmount-lease = 5s\n")
    holder, other = Mount(cluster), Mount(cluster)
    holder.run("flock f true")
    with holder.frozen():
        waiter = other.begin(f"exec flock f sh -c 'echo locked; "
                             f"until test -e {t.path('go')}; do sleep 0.1; done'")
        wait_until(lambda: "locked" in waiter.out, "the lock", 50)
    holder.run("flock -n -E 7 f true", wanted=7)
    write_bytes(t.path("go"), b"")
    waiter.finish()
    holder.run("flock f true")


@test
def mount_list_explain_and_the_metrics_show_leases(t):
    cluster = small_cluster(t, secure=True, gateways=1)
    token = token_for_others(cluster)
    reader, writer = Mount(cluster, token), Mount(cluster, token, "write-back")
    reader.run("mkdir read")
    number = reader.listed()["status"]["mount"]
    check(f"{reader.directory}: a read lease on /read" in cluster.ctl("mount", "list").out, "list")
    check(f"mount {number}: a read lease on /read" in cluster.ctl("mount", "list", "--all").out,
          "list --all")

    def holders(path):
        text = cluster.ctl("--json", "explain", path).out  # a small file gets a plain sentence
        lines = [json.loads(line) for line in text.splitlines() if line.startswith("{")]
        return {(line["lease"]["directory"], line["lease"]["kind"], line["lease"]["path"])
                for line in lines if line.get("what") == "lease"}

    check_equal(holders("/read"), {(reader.directory, "read", "/read")}, "explain")
    # A write lease and kept locks end when they are idle.
    for attempt in range(ATTEMPTS):
        name = f"write-{attempt}"
        writer.run(f"mkdir {name}; flock {name}/f touch {name}/g; sync .")
        if holders(f"/{name}/f") == {(writer.directory, "write", f"/{name}"),
                                     (writer.directory, "locks", f"/{name}/f")}:
            break
    else:
        raise Failed(f"explain shows {holders(f'/{name}/f')}")
    cluster.ctl("mkdir", "/read/recalled")

    def agree():
        browser, counters = log_in_administrator(cluster), cluster.status()["mounts"]
        shown = {name: metric(browser, f"zdfs_mount_{name}_total")
                 for name in ("recalls", "breaks", "batches")}
        shown["leases"] = metric(browser, "zdfs_mount_leases")
        return shown == counters and all(shown[name] for name in ("leases", "recalls", "batches"))
    wait_until(agree, "metrics that agree with the status")


def check_rights_of_a_user(mount, top):
    """The callers of the mount are neither root nor in a group of `top`, which RIGHTS_TREE made."""
    def at(name):
        return mount / f"{top}/{name}"

    for refused in (lambda: os.listdir(at("closed")), lambda: os.stat(at("closed/f")),
                    lambda: os.stat(at("closed/missing")), lambda: os.listdir(at("unlisted")),
                    lambda: read_bytes(at("private")), lambda: write_bytes(at("public"), b""),
                    lambda: read_bytes(at("denied")), lambda: os.mkdir(at("fixed/new")),
                    lambda: os.unlink(at("fixed/f")), lambda: write_bytes(at("fixed/new"), b""),
                    lambda: os.rename(at("public"), at("fixed/new"))):
        with fails_with(errno.EACCES):
            refused()
    for refused in (lambda: os.unlink(at("sticky/f")), lambda: os.chmod(at("public"), 0o666),
                    lambda: os.rename(at("sticky/f"), at("sticky/g")),
                    lambda: os.rename(at("public"), at("sticky/f")),
                    lambda: os.utime(at("public"), (5, 5)), lambda: os.chown(at("public"), 7, 7)):
        with fails_with(errno.EPERM):
            refused()
    check_equal(read_bytes(at("unlisted/f")), b"text\n", "a file in a directory without a listing")
    os.unlink(write_bytes(at("sticky/own"), b"own"))
    for folder in ("setgid", "inherits"):
        os.mkdir(at(f"{folder}/d"))
        write_bytes(at(f"{folder}/d/new"), b"new")
    check_equal((mode_of(at("inherits/d")), mode_of(at("inherits/d/new"))), (0o770, 0o660), "modes")
    check(mode_of(at("setgid/d")) & stat.S_ISGID, "the setgid bit of a new directory")
    with opened(at("own")) as file:
        os.chmod(at("own"), 0)
        os.write(file, b"after chmod")
        os.ftruncate(file, 5)
        check_equal(os.pread(file, 20, 0), b"after", "the open file")
        with fails_with(errno.EACCES):
            read_bytes(at("own"))
    os.mkdir(at("mine"))
    write_bytes(at("mine/f"), b"mine")
    os.chmod(at("mine"), 0)
    with fails_with(errno.EACCES):
        read_bytes(at("mine/f"))


RIGHTS_TREE = """
    for d in closed unlisted fixed sticky setgid inherits; do mkdir $d; echo text > $d/f; done
    for f in private public denied; do echo text > $f; done
    chown -R 4321:4321 .; chmod 777 . inherits; chmod 700 closed; chmod 711 unlisted
    chmod 755 fixed; chmod 1777 sticky; chmod 2777 setgid; chmod 600 private
    setfacl -m u:1000:-,u:1234:-,u:65534:- denied
    setfacl -d -m u::rwx,u:77:rwx,g::rx,o::- inherits"""


@test
def a_mount_checks_rights_under_a_lease_as_the_heads_do(t):
    cluster = small_cluster(t, secure=True)
    root = Mount(cluster, token_for_others(cluster), "leases=off")
    squashed = token_for_others(cluster, "--squash-root")
    ada = add_user(administrator(cluster), "ada")
    for options in ((), ("write-back",)):
        for kind, uid in (("personal", 1000), ("squashed", 65534), ("shared", 1234)):
            top = "-".join((kind, *options))
            root.run(f"umask 022; mkdir {top}; cd {top}\n{RIGHTS_TREE}")
            if kind == "personal":
                with ada.at_terminal():
                    mount = Mount(cluster, *options)
            elif kind == "squashed":
                mount = Mount(cluster, squashed, *options)
            else:
                mount = Mount(cluster, token_for_others(cluster), *options)
            (earn_write_lease if options else earn_lease)(mount, top)
            if kind == "shared":
                mount.run(f"ls -lR {top}; grep -r text {top}")  # memory has what only root may see
            with as_user(uid if kind == "shared" else 0):
                check_rights_of_a_user(mount, top)
            cluster.ctl("umount", mount.directory)
            made = os.stat(root / f"{top}/setgid/d/new")
            check_equal((made.st_uid, made.st_gid), (uid, 4321), f"owner and group in {top}")
            check_equal(read_bytes(root / f"{top}/own"), b"after", f"the open file in {top}")
            root.run(f"getfacl -n {top}/inherits/d/new | grep -q '^user:77:rwx'")
