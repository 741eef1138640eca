"""With the option `notify`, inotify reports the changes of other machines and doors."""
import os
import signal
import time

from inotify import Inotify
from leasing import small_cluster, status_of
from marks import about_failures, mostly_waits, shows
from mount_options import NOBODY, USAGE, Machine
from mounting import Mount, opened, token_for_others
from people import add_user, administrator
from s3_client import s3_cluster, s3_of
from support import check, check_equal, read_bytes, test, wait_until, write_bytes


class Listener:
    """Events are texts such as "CREATE d/f", with the label of the watch and the name."""

    def __init__(self, t, **paths):
        self._inotify = Inotify()
        t.at_end(self._inotify.close)
        self._labels = {self._inotify.watch(path): label for label, path in paths.items()}

    def until(self, last):
        """All events up to that one, and those that have come with it."""
        heard, end = [], time.monotonic() + 60
        while last not in heard:
            check(time.monotonic() < end, f"no {last}, only {heard}")
            heard += self.so_far(1)
        return heard

    def so_far(self, seconds=0):
        return [f"{each.kind} {self._labels[each.watch]}/{each.name}".rstrip("/")
                for each in self._inotify.read(seconds)]

    def of(self, cluster, directory, label):
        """All events of the changes so far."""
        name = f"end-{time.monotonic_ns()}"
        cluster.ctl("mkdir", f"{directory}/{name}")
        return [each for each in self.until(f"CREATE {label}/{name}") if "/end-" not in each]


def watching(t, *options, cluster=None):
    """A mount with notify, another machine, and their directory /d."""
    cluster = cluster or small_cluster(t)
    cluster.ctl("mkdir", "/d")
    return cluster, Mount(cluster, "notify", "attributes-last=1h", *options), Mount(cluster)


@test
@shows("deploy/manual/use/mount.md")
def a_watcher_hears_of_each_change_of_another_machine_and_finds_the_new_state(t):
    cluster, here, there = watching(t)
    listener = Listener(t, d=here / "d")
    for script, wanted in (
            ("echo one > f", ["CREATE d/f", "MODIFY d/f", "CLOSE_WRITE d/f"]),
            ("echo three >> f", ["MODIFY d/f", "CLOSE_WRITE d/f"]),
            ("chmod 600 f", ["ATTRIB d/f"]),
            ("mv f g", ["MOVED_FROM d/f", "MOVED_TO d/g"]),
            ("ln -s g link; mkdir sub", ["CREATE d/link", "CREATE d/sub"]),
            ("mv g ../away", ["MOVED_FROM d/g"]),
            ("mv ../away back", ["MOVED_TO d/back"]),
            ("rm back link; rmdir sub", ["DELETE d/back", "DELETE d/link", "DELETE d/sub"])):
        there.run(f"cd d; {script}")
        check_equal(listener.of(cluster, "/d", "d"), wanted, script)
        look = "cd d; for name in f g link sub back; do stat -c '%n %s %a' $name || true; done"
        check_equal(here.run(look).out, there.run(look).out, f"stat after {script}")


@test
def a_watcher_hears_of_s3_and_of_its_own_machine_once(t):
    cluster = s3_cluster(t)
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    here = Mount(cluster, "notify", token_for_others(cluster), path="/s3/box")
    listener = Listener(t, box=here.directory)
    s3.put("/box/key", b"content")
    check_equal(listener.of(cluster, "/s3/box", "box"),
                ["CREATE box/key", "MODIFY box/key", "CLOSE_WRITE box/key"], "a put")
    here.run("echo own > f; mv f g; rm g")
    check_equal(listener.of(cluster, "/s3/box", "box"),
                ["CREATE box/f", "MODIFY box/f", "CLOSE_WRITE box/f", "MOVED_FROM box/f",
                 "MOVED_TO box/g", "DELETE box/g"], "the changes of this machine")
    cluster.ctl("mv", "/s3/box", "/moved")
    cluster.ctl("rm", "/moved/key")
    check_equal(listener.of(cluster, "/moved", "box"), ["DELETE box/key"], "below a new name")


@test
def an_echo_asks_the_heads_nothing_and_changes_nothing(t):
    cluster, here, there = watching(t, "leases=off")
    there.run("mkdir d/known unknown; echo text > d/f; setfacl -m u:7:r d/f")
    here.run("ls -l d d/known")
    listener = Listener(t, d=here / "d")
    listener.of(cluster, "/d", "d")
    requests = status_of(here)["requests"]
    there.run("""for i in $(seq 50); do echo $i > unknown/$i; echo $i > d/known/$i; done
        echo more >> d/f; mv d/known d/renamed; ln d/f d/g; rm d/f""")
    cluster.ctl("mkdir", "/d/last")
    tree = cluster.ctl("--json", "ls", "-lR", "/").json
    listener.until("CREATE d/last")
    check_equal(status_of(here)["requests"], requests, "the requests")
    check_equal(cluster.ctl("--json", "ls", "-lR", "/").json, tree, "the tree")
    check_equal(read_bytes(here / "d/g"), b"text\nmore\n", "the file")


@test
def watches_of_files_and_of_evicted_directories_hear_of_their_end(t):
    cluster, here, there = watching(t)
    there.run("mkdir -p tree/a/b; echo 1 > tree/a/b/file; echo 1 > d/saved")
    listener = Listener(t, d=here / "d", b=here / "tree/a/b", file=here / "tree/a/b/file",
                        saved=here / "d/saved")
    listener.of(cluster, "/d", "d")
    here.evict_names()
    there.run("echo 2 >> tree/a/b/file; mv tree/a tree/moved; mkdir tree/moved/b/new")
    there.run("echo 2 > d/new; mv d/new d/saved")
    heard = listener.of(cluster, "/d", "d")
    for event in "MODIFY file", "CLOSE_WRITE b/file", "CREATE b/new", "DELETE_SELF saved":
        check(event in heard, f"no {event} in {heard}")
    os.stat(here / "tree/moved/b/file")
    cluster.ctl("rm", "-r", "/tree")
    heard = listener.of(cluster, "/d", "d")
    for event in "DELETE b/file", "DELETE_SELF file", "DELETE_SELF b":
        check(event in heard, f"no {event} in {heard}")


@test
def a_late_echo_leaves_alone_what_programs_use_already(t):
    cluster, here, there = watching(t)
    listener = Listener(t, d=here / "d")
    with opened(here / "d/log") as log:
        listener.of(cluster, "/d", "d")
        os.getxattr(here.directory, "system.zdfs.drain")  # the echoes pause
        there.run("cd d; mkdir again point; rmdir again; echo new > file; echo line >> log")
        here.run("cd d; mkdir again; mount -t tmpfs none point; touch point/inside")
        with opened(here / "d/file") as file:
            heard = listener.of(cluster, "/d", "d")
            check_equal(os.readlink(f"/proc/self/fd/{file}"), here / "d/file", "the open file")
        check_equal(os.pread(log, 99, 0), b"line\n", "the file that stays open")
    check({"CREATE d/point", "CREATE d/file", "MODIFY d/log"} <= set(heard), heard)
    check_equal([each for each in heard if "again" in each][-1], "CREATE d/again", heard)
    here.run("test -f d/point/inside; umount d/point; touch d/again/lives")


@test
def a_program_enters_a_new_directory_only_after_its_echo(t):
    cluster, of_one_user, there = watching(t)
    of_all_users = Mount(cluster, "notify", "attributes-last=1h", "allow_other")
    for number, here in enumerate(3 * [of_one_user, of_all_users]):
        listener = Listener(t, d=here / "d")
        listener.of(cluster, "/d", "d")
        os.makedirs(there / f"d/made-{number}/below")
        os.stat(here / f"d/made-{number}")
        here.run(f"cd d/made-{number}/below")
        check_equal(listener.so_far(), [f"CREATE d/made-{number}"], "the events before chdir ends")


@test
def a_working_directory_keeps_its_path_when_it_moves_out_of_sight(t):
    cluster, here, there = watching(t)
    there.run("mkdir -p d/work far/and/away; echo beside > far/and/away/file")
    listener = Listener(t, d=here / "d")
    listener.of(cluster, "/d", "d")
    moved = t.path("moved")
    program = here.begin(f"cd d/work; touch ../entered; until test -e {moved}; do sleep 0.1; done;"
                         " /bin/pwd -P; cat ../file")
    listener.until("CLOSE_WRITE d/entered")
    there.run("mv d/work far/and/away/done")
    check("MOVED_FROM d/work" in listener.of(cluster, "/d", "d"), "the event")
    write_bytes(moved, b"")
    check_equal(program.finish().out.split(), [here / "far/and/away/done", "beside"], "the place")


@test
def a_name_opens_when_the_kernel_has_a_removed_file_and_another_old_name(t):
    cluster, here, there = watching(t, "allow_other", "leases=off")
    listener = Listener(t, d=here / "d")
    for number, change in enumerate(("mv w/next w/saved", "mv w/next w/saved; mv w moved")):
        there.run(f"mkdir -p {number}/w; cd {number}/w; echo old > saved; echo new > next")
        listener.of(cluster, "/d", "d")
        directory = os.open(here / f"{number}/w", os.O_PATH)
        for name in ("saved", "next")[:2 - number]:
            os.stat(name, dir_fd=directory)
        there.run(f"chmod 600 {number}/w/saved")  # the kernel keeps the name without attributes
        listener.of(cluster, "/d", "d")
        os.getxattr(here.directory, "system.zdfs.drain")  # the echoes pause
        there.run(f"cd {number}; {change}")
        file = os.open("saved", os.O_RDONLY, dir_fd=directory)
        check_equal(os.read(file, 9), b"new\n", change)
        os.close(file)
        os.close(directory)


@test
def a_watcher_hears_of_the_directories_that_a_request_makes_on_its_way(t):
    cluster, here, _ = watching(t)
    listener = Listener(t, d=here / "d")
    cluster.ctl("mkdir", "-p", "/d/a/b/c")
    check_equal(listener.of(cluster, "/d", "d"), ["CREATE d/a"], "the events")


@test
def a_file_that_was_opened_before_the_echo_of_its_rename_keeps_its_path(t):
    cluster, here, there = watching(t)
    listener = Listener(t, d=here / "d")
    for name in "abc":
        write_bytes(there / "d/new", b"content")
        os.rename(there / "d/new", there / f"d/{name}")
        with open(here / f"d/{name}", "rb") as file:
            check(f"MOVED_TO d/{name}" in listener.of(cluster, "/d", "d"), "the event")
            check_equal(os.readlink(f"/proc/self/fd/{file.fileno()}"), here / f"d/{name}", "path")


@test
def the_watcher_of_a_file_hears_when_its_name_leads_to_it_no_more(t):
    cluster, here, there = watching(t)
    there.run("cd d; echo one > f; echo one > g; ln g ../h")
    Listener(t, d=here / "d").of(cluster, "/d", "d")
    listener = Listener(t, d=here / "d", g=here / "d/g")
    os.remove(there / "d/g")
    check("ATTRIB g" in listener.of(cluster, "/d", "d"), "the end of one of two names")
    write_bytes(t.path("next"), b"two\n")
    with open(here / "d/f", "rb") as file:
        listener = Listener(t, f=here / "d/f")
        cluster.ctl("put", t.path("next"), "/d/f")
        heard = listener.until("ATTRIB f")
        check_equal((file.read(), read_bytes(here / "d/f")), (b"one\n", b"two\n"), "the contents")
    if "DELETE_SELF f" not in heard:  # newer kernels wait for the close
        listener.until("DELETE_SELF f")
    listener = Listener(t, f=here / "d/f")
    cluster.ctl("put", t.path("next"), "/d/f")
    listener.until("CLOSE_WRITE f")


@test
@mostly_waits
def a_file_that_was_synced_and_closed_gets_its_close_write(t):
    _, here, there = watching(t)
    listener = Listener(t, d=here / "d")
    there.run("echo text | dd of=d/f conv=fsync status=none")
    check_equal(listener.until("CLOSE_WRITE d/f"), ["CREATE d/f", "MODIFY d/f", "CLOSE_WRITE d/f"],
                "the events")


@test
def a_watcher_hears_no_name_that_its_ticket_may_not_list(t):
    cluster = small_cluster(t, secure=True)
    ada = add_user(administrator(cluster), "ada")
    cluster.ctl("mkdir", "-m", "755", "/d")
    cluster.ctl("mkdir", "-m", "711", "/d/closed")
    with ada.at_terminal():
        personal = Mount(cluster, "notify")
    for mount in personal, Mount(cluster, "notify", token_for_others(cluster, "--squash-root")):
        listener = Listener(t, d=mount / "d", closed=mount / "d/closed")
        listener.of(cluster, "/d", "d")
        cluster.put_bytes(b"x", "/d/closed/secret")
        cluster.ctl("mv", "/d/closed/secret", "/d/public")
        cluster.ctl("mv", "/d/public", "/d/closed/secret")
        cluster.ctl("rm", "/d/closed/secret")
        check_equal(listener.of(cluster, "/d", "d"), ["MOVED_TO d/public", "MOVED_FROM d/public"],
                    "the events")


@test
def notify_works_for_a_user_and_on_a_read_only_mount_of_root(t):
    machine = Machine(t)
    watch = "inotifywait -m -e create --format %f m"
    for uid, options in (NOBODY, "notify"), (0, "notify,ro,noexec"):
        machine.run(f"mount.zdfs zdfs:/ m -o $O,{options}", uid=uid)
        watcher = machine.begin(f"exec {watch}", uid)
        wait_until(lambda run=watcher: "established" in run.err, "the watch")
        machine.cluster.ctl("mkdir", f"/for-{uid}")
        wait_until(lambda run=watcher, name=f"for-{uid}": name in run.out, "the event")
        watcher.end()
        if uid == 0:
            machine.check_options(options, "ro noexec nosuid nodev noatime allow_other")
            check("Read-only" in machine.run("touch m/f", 1).err, "a write")
            check("notify" in machine.run("mount.zdfs / m -o remount,ro", USAGE).err, "a remount")
        machine.run("dfsctl umount m", uid=uid)
    for options in "notify,ro", "notify,default_permissions":
        check("only root" in machine.run(f"mount.zdfs / m -o $O,{options}", USAGE, NOBODY).err,
              options)
    check("past" in machine.run("mount.zdfs / m -o $O,notify,at=1", USAGE).err, "the past")


@test
def an_echo_never_reaches_the_file_system_that_hides_its_mount(t):
    cluster, here, there = watching(t)
    there.run("echo real > d/f")
    listener = Listener(t, d=here / "d")
    listener.of(cluster, "/d", "d")
    cover = f"mount -t tmpfs none {here.directory}; cd {here.directory}; mkdir d; echo local > d/f"
    cluster.begin_shell(cover).finish()
    try:
        there.run("rm d/f")
        wait_until(lambda: b"an echo has failed" in read_bytes(here.log), "the word in the log")
        check_equal(read_bytes(here / "d/f"), b"local\n", "the local file")
    finally:
        cluster.begin_shell(f"umount {here.directory}").finish()
    listener.until("DELETE d/f")


@test
@about_failures
def workers_die_amid_echoes_and_no_echo_becomes_real(t):
    cluster, here, there = watching(t)
    listener = Listener(t, d=here / "d")
    names = [f"f{number}" for number in range(300)]
    work = there.begin("cd d; for name in " + " ".join(names) + """; do
        mkdir $name; rmdir $name; echo 1 > $name; mv $name other; echo 2 > $name; done""")
    heard = set()
    for name in names[20::40]:
        heard.update(listener.until(f"MOVED_FROM d/{name}") if f"MOVED_FROM d/{name}" not in heard
                     else ())
        os.kill(here.pid, signal.SIGKILL)
    work.finish()
    heard.update(listener.of(cluster, "/d", "d"))
    check_equal([name for name in names if f"CLOSE_WRITE d/{name}" not in heard], [], "not heard")
    check_equal({read_bytes(there / f"d/{name}") for name in names}, {b"2\n"}, "the files")
    check_equal(len(cluster.names_in("/d")), len(names) + 2, "the names")


@test
@mostly_waits
def a_watcher_hears_of_all_names_when_the_heads_have_forgotten_changes(t):
    settings = "[head]\nevents-kept = 1\nevents-kept-for = 1s\n"
    cluster, here, there = watching(t, cluster=small_cluster(t, settings=settings))
    write_bytes(there / "d/removed", b"")
    listener = Listener(t, d=here / "d")
    listener.of(cluster, "/d", "d")
    os.stat(here / "d/removed")
    since = str(cluster.status()["applied"])
    with here.frozen():
        cluster.ctl("rm", "/d/removed")
        cluster.put_bytes(b"new", "/d/made")
        cluster.ctl("mkdir", "/later")
        wait_until(lambda: cluster.begin("events", "--since", since, "--no-follow").wait() != 0,
                   "that the heads forget the events", 120)
    check("CREATE d/made" in listener.until("DELETE d/removed"), "the new file")
