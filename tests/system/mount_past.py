"""The past in a mount: the hidden .snapshots, and `mount --at`. Schedules of snapshots."""
import errno
import os
import re
import shutil
import signal

from marks import keeps_history, shows
from mounting import Mount, as_user, fails_with, need_fuse, opened, token_for_others
from people import add_user, administrator
from python_package import client_of
from support import (MIB, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)

ADA = 1000
CONFLICT = 1  # the status of dfsctl
MANY = 1100  # more than one page of a listing
TREE = f"""mkdir -p p/sub p/many p/closed/deep; echo old > p/notes; ln p/notes p/sub/second
    ln -s notes p/link; mkfifo p/fifo; truncate -s 9M p/sparse; echo end >> p/sparse
    echo secret > p/closed/deep/f; chmod 700 p/closed; echo secret > p/private; chmod 600 p/private
    cp /bin/true p/program; cp /bin/true p/set-id; chmod u+s p/set-id
    (cd p/many; seq {MANY} | xargs touch)"""
LISTING = "find . ! -type d -printf '%p %y %m %n %s %T@ %l\\n' | sort"


def check_hidden(mount):
    check(".snapshots" not in os.listdir(mount / "p"), "a listing shows it")
    check_equal(mount.run("find p -name '*snapshots*'").out, "", "what find sees")
    check(not os.path.exists(mount / ".snapshots"), "a directory that is in no snapshot has it")
    check_equal(os.listdir(mount / "p/sub/.snapshots"), ["monday", "tuesday"], "the snapshots")
    check_equal(mount.run("cd p/.snapshots/monday/sub; /bin/pwd").out,
                mount / "p/.snapshots/monday/sub\n", "the working directory")
    mount.run("mkdir -p own/.snapshots/mine; rmdir own/.snapshots/mine own/.snapshots own")


def check_content(t, mount, then, listed):
    """`then` is the directory p of Monday."""
    check_equal(mount.run(f"cd {then}; {LISTING}").out, listed, "the files")
    check(read_bytes(f"{then}/film") == make_bytes(3 * MIB), "the content of a large file")
    check_equal(os.getxattr(f"{then}/sub/second", "user.color"), b"red", "an extended attribute")
    with open(f"{then}/sparse", "rb") as sparse:
        check_equal(os.lseek(sparse.fileno(), 0, os.SEEK_DATA), 9 * MIB, "the end of a hole")
    mount.run(f"""{then}/program; flock {then}/notes true
        cp -a {then} {t.path("copy")}; cd {t.path("copy")}; test notes -ef sub/second
        test "$(cat link)" = old; rm -r {t.path("copy")}""")
    for change in (lambda: write_bytes(f"{then}/notes", b""), lambda: os.mkdir(f"{then}/new"),
                   lambda: os.unlink(f"{then}/notes"), lambda: os.chmod(f"{then}/notes", 0),
                   lambda: os.rename(f"{then}/notes", f"{then}/new")):
        with fails_with(errno.EROFS):
            change()
    for secret in ("private", "closed/deep/f"):
        read_bytes(f"{then}/{secret}")  # the kernel has it in its caches
        with as_user(ADA), fails_with(errno.EACCES):
            read_bytes(f"{then}/{secret}")


def check_way_of_then(mount):
    check_equal(read_bytes(mount / "p/closed/deep/.snapshots/monday/f"), b"secret\n", "for root")
    with as_user(ADA):
        check_equal(os.listdir(mount / "p/closed/deep/.snapshots"), ["tuesday"], "for a user")
        with fails_with(errno.ENOENT):
            read_bytes(mount / "p/closed/deep/.snapshots/monday/f")
    mount.run("p/.snapshots/monday/set-id", wanted=126)


def check_inode_numbers(t, mount):
    numbers = {os.stat(mount / f"p/{place}/film").st_ino
               for place in (".", ".snapshots/monday", ".snapshots/tuesday")}
    check_equal(len(numbers), 3, "numbers of an unchanged file")
    mount.run("cp p/.snapshots/monday/notes p/notes; test $(cat p/sub/second) = old")
    if shutil.which("rsync"):
        copy = f"rsync -aHi p/.snapshots/monday/ {t.path('synced')}"
        mount.run(f"{copy}; cd {t.path('synced')}; test notes -ef sub/second")
        check_equal(mount.run(copy).out, "", "what a second rsync copies")


def check_takeover(mount, then):
    with open(f"{then}/film", "rb", buffering=0) as film, os.scandir(f"{then}/many") as listing:
        names = [next(listing).name]
        worker = mount.pid
        os.kill(worker, signal.SIGSTOP)
        wait_until(lambda: worker not in (mount.workers() or [worker]), "a successor", 300)
        os.posix_fadvise(film.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        check(film.readall() == make_bytes(3 * MIB), "an open file after a takeover")
        names += [entry.name for entry in listing]
    check_equal(sorted(map(int, names)), list(range(1, MANY + 1)), "a listing across a takeover")


def check_backup_program(t, cluster):
    """restic reads only the files whose number, size or times have changed."""
    if not shutil.which("restic"):
        return
    restic = f"RESTIC_PASSWORD=x restic --no-cache -r {t.path('restic')}"
    place = t.path("backed-up")
    cluster.begin_shell(f"{restic} init").finish()
    for day in ("monday", "tuesday"):
        mount = Mount(cluster, f"at={day}", path="/p")
        said = mount.run(f"""mkdir -p {place}; unshare --mount sh -c 'mount --bind . {place}
            {restic} backup {place}/film {place}/notes'""").out
    check("0 new, 1 changed, 1 unmodified" in " ".join(said.split()), said)


@test
@keeps_history
@shows("deploy/manual/use/history.md")
def a_mount_shows_snapshots_and_moments(t):
    need_fuse()
    cluster = t.cluster(storages=1, replicas=1, settings="[head]\nmount-lease = 60s\n")
    mount = Mount(cluster, "write-back", "suid")
    mount.run(TREE)
    write_bytes(mount / "p/film", make_bytes(3 * MIB))
    os.setxattr(mount / "p/notes", "user.color", b"red")
    listed = mount.run(f"cd p; {LISTING}").out
    entry = cluster.ctl("--json", "snapshot", "create", "monday", "/p").report["receipt"]["index"]
    mount.run("echo new > p/notes; rm -r p/many p/link; chmod 755 p/closed; chmod 644 p/private")
    cluster.ctl("snapshot", "create", "tuesday", "/p")

    check_hidden(mount)
    check_content(t, mount, mount / "p/.snapshots/monday", listed)
    check_way_of_then(mount)
    check_inode_numbers(t, mount)
    check_takeover(mount, mount / "p/.snapshots/monday")
    check(not os.path.exists(Mount(cluster, "snapshots=no") / "p/.snapshots"), "snapshots=no")

    whole = Mount(cluster, flags=("--at", str(entry)))
    check_content(t, whole, whole / "p", listed)
    check_takeover(whole, whole / "p")
    check_equal(whole.listed()["at"]["index"], entry, "the moment in the list of mounts")
    cluster.ctl("mount", "--at", str(entry), "/", whole.directory)
    cluster.ctl("mount", "/", whole.directory, wanted=1)
    check_backup_program(t, cluster)
    for flags, status in (("--at", "sunday"), 3), (("--at", "monday", "-o", "write-back"), 2):
        cluster.ctl("mount", "--mkdir", *flags, "/p", t.path("refused"), wanted=status)

    cluster.ctl("snapshot", "delete", "monday")
    with fails_with(errno.ENOENT):
        os.listdir(mount / "p/.snapshots/monday")
    whole.run("cat p/notes")  # history still has it


@test
@shows("deploy/manual/use/history.md")
def a_user_schedules_snapshots_and_finds_them_in_a_mount(t):
    need_fuse()
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    admin = administrator(cluster)
    ada, ben = add_user(admin, "ada", home=True), add_user(admin, "ben")
    client = client_of(t, cluster, ticket=ada.ticket())
    client.put(b"old", "/home/ada/notes")
    schedule = ("snapshot", "schedule", "/home/ada")
    ben.ctl(*schedule, "--keep", "24h", wanted=5)
    ada.ctl(*schedule, "--keep", "24", wanted=2)
    ada.ctl(*schedule, "--keep", "30d,12m,24h")
    made = wait_until(lambda: list(client.snapshots()), "the first snapshot")[0]
    check(made["scheduled"] and made["name"] in ada.ctl("snapshot", "list", "/home").out, str(made))
    check("24h,30d,12m" in ada.ctl("snapshot", "schedule").out, "the list of schedules")
    check_equal(ben.ctl("--json", "snapshot", "schedule").json, [], "what another user sees")
    client.schedule_snapshots("/home/ada", years=1)
    check_equal(ada.ctl("--json", *schedule).report["keep"]["years"], 1, "the new schedule")
    ada.ctl(*schedule, "--remove")

    client.put(b"new", "/home/ada/notes")
    client.create_snapshot("a/b", "/home/ada")
    own = write_bytes(t.path("token"), ada.ctl("token", "create").out.encode())
    for ticket in f"ticket=@{own}", token_for_others(cluster, "--below", "/home/ada"):
        mount = Mount(cluster, ticket, path="/home/ada")
        check_equal(mount.run("cat .snapshots/auto-*/notes .snapshots/entry:*/notes").out[-6:],
                    "oldnew", "the two versions")
    client.restore_file("/home/ada/notes", made["name"])
    client.delete_snapshot(made["name"])
    check_equal(read_bytes(mount / "notes"), b"old", "the restored file")


@test
@keeps_history
def a_moment_stays_as_it_is_while_a_program_writes_on(t):
    need_fuse()
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster)
    mount.run("mkdir shop quiet")
    with opened(mount / "shop/orders") as orders, opened(mount / "shop/payments") as payments:
        def sell(number):
            """Returns the moment after it."""
            for file in orders, payments:
                os.pwrite(file, b"%d" % number, 0)
                os.fsync(file)
            return str(cluster.ctl("--json", "mkdir", f"/sold-{number}").report["receipt"]["index"])

        then = Mount(cluster, f"at={sell(1)}", path="/shop")
        second = sell(2)
        check_equal(then.run("cat orders payments").out, "11", "the mount of a moment")
        cluster.ctl("ls", "--at", second, "/shop")
        moments = {number: sell(number) for number in (3, 4, 5, 6)}
        check_equal(cluster.ctl("cat", "--at", second, "/shop/orders").out, "2", "a later read")

        # The end of 10 minutes may have made one of them whole.
        amended = next(at for at in moments.values()
                       if cluster.begin("cat", "--at", at, "/shop/orders").wait() == CONFLICT)
        said = cluster.ctl("mount", "--mkdir", "--at", amended, "/shop", t.path("refused"),
                           wanted=CONFLICT).err
        Mount(cluster, f"at={amended}", path="/quiet")
        sell(7)
        offered = Mount(cluster, "at=" + re.findall(r"entry:\d+", said)[-1], path="/shop")
        check_equal(offered.run("cat orders payments").out, "66", "the moment in the refusal")
