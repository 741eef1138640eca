"""Symbolic links, extended attributes, append and truncate, as people use them."""
import os
import re

from marks import keeps_history, separate_daemons, shares_cluster, shows
from support import MIB, check, check_equal, make_bytes, read_bytes, test, write_bytes


@test
@shows("deploy/manual/use/files.md")
@shares_cluster
def symbolic_links_lead_there_and_stand_for_themselves(t):
    cluster = t.cluster(storages=2)
    ctl = cluster.ctl
    ctl("mkdir", "-p", "/photos/2026/summer")
    cluster.put_bytes(b"sea", "/photos/2026/summer/sea")
    ctl("ln", "-s", "2026/summer", "/photos/latest")
    listed = ctl("ls", "-l", "/photos").out.splitlines()
    check(re.match(r"^lrwxrwxrwx .* latest -> 2026/summer$", listed[1]), listed[1])
    check(ctl("ls", "-l", "/photos/latest").out.endswith("/photos/latest -> 2026/summer\n"),
          "ls -l of the link")
    check_equal(ctl("ls", "/photos/latest").out, "sea\n", "ls goes where it leads")
    told = ctl("--json", "stat", "/photos/latest").report
    check_equal([told["type"], told["target"]], ["link", "2026/summer"], "stat --json")
    check("target    2026/summer" in ctl("stat", "/photos/latest").out, "stat")
    check("latest -> 2026/summer" in ctl("tree", "/photos").out, "tree")
    check_equal(ctl("find", "/photos", "--type", "l").out, "/photos/latest\n", "find --type l")

    # Files come and go through it, small ones, large ones and streams.
    for name, size in (("small", 10), ("large", 3 * MIB)):
        data = make_bytes(size, size)
        cluster.put_bytes(data, f"/photos/latest/{name}")
        check_equal(cluster.get_bytes(f"/photos/2026/summer/{name}"), data, name)
        check_equal(cluster.get_bytes(f"/photos/latest/{name}"), data, f"{name} through the link")
    write_bytes(t.path("stream"), b"from a pipe")
    ctl("put", "-", "/photos/latest/stream", stdin=t.path("stream"))
    check_equal(ctl("cat", "/photos/2026/summer/stream").out, "from a pipe", "a stream")
    ctl("put", t.path("stream"), "/photos/latest")
    check(cluster.exists("/photos/2026/summer/stream"), "put into the directory it leads to")
    ctl("mkdir", "-p", "/photos/latest/a/b")
    ctl("mv", "/photos/latest/small", "/photos/latest/a")
    check(cluster.exists("/photos/2026/summer/a/small"), "mv through the link")

    # What is about names leaves alone what it leads to.
    ctl("ln", "-sn", "x", "/photos/latest", wanted=1)
    ctl("ln", "-sfn", "2026", "/photos/latest")
    check_equal(ctl("--json", "stat", "/photos/latest").report["target"], "2026", "ln -sfn")
    ctl("mv", "/photos/latest", "/photos/newest")
    ctl("rm", "-r", "/photos/newest")
    check(cluster.exists("/photos/2026/summer/sea"), "what the removed link led to")

    ctl("ln", "-s", "b", "/a")
    ctl("ln", "-s", "a", "/b")
    failed = ctl("cat", "/a", wanted=1)
    check("40 symbolic links" in failed.err, failed.err)
    ctl("ln", "nowhere", "/c", wanted=3)
    ctl("ln", "-s", "nowhere", "/dangling")
    ctl("cat", "/dangling", wanted=3)


@test
@shares_cluster
def links_are_kept_in_trees_and_lead_nobody_out_of_them(t):
    cluster = t.cluster(storages=2)
    ctl = cluster.ctl
    folder = t.path("tree")
    os.makedirs(f"{folder}/d")
    write_bytes(f"{folder}/d/f", b"content")
    os.symlink("d/f", f"{folder}/link")
    os.symlink("/etc", f"{folder}/out")
    os.mkdir(t.path("back"))
    ctl("mkdir", "/r", "/elsewhere")
    ctl("put", "-r", folder, "/r")
    targets = {entry["name"]: entry.get("target") for entry in ctl("--json", "ls", "/r/tree").json}
    check_equal(targets, {"d": None, "link": "d/f", "out": "/etc"}, "links that were put")
    ctl("get", "-r", "/r/tree", t.path("back"))
    check_equal(os.readlink(t.path("back/tree/link")), "d/f", "a link that was fetched")
    check_equal(read_bytes(t.path("back/tree/link")), b"content", "what it leads to")
    ctl("cp", "-r", "/r/tree", "/copy")
    check_equal(ctl("--json", "stat", "/copy/out").report["target"], "/etc", "a link copied")

    # Where a link is, here or there, a directory of that name is not written through it.
    ctl("rm", "/r/tree/out")
    ctl("mkdir", "/r/tree/out")
    cluster.put_bytes(b"hostile", "/r/tree/out/zdfs-was-here")
    failed = ctl("get", "-r", "/r/tree", t.path("back"), wanted=1)
    check("symbolic link" in failed.err, failed.err)
    check(not os.path.exists("/etc/zdfs-was-here"), "a file outside of the target")
    ctl("rm", "-r", "/r/tree/d")
    ctl("ln", "-s", "/elsewhere", "/r/tree/d")
    failed = ctl("put", "-r", folder, "/r", wanted=1)
    check("symbolic link" in failed.err, failed.err)
    check_equal(cluster.names_in("/elsewhere"), [], "files put through a link")

    # sync makes both sides alike, links included.
    ctl("sync", "--delete", folder, "zdfs:/synced")
    ctl("sync", "--delete", "zdfs:/synced", t.path("synced"))
    check_equal(os.readlink(t.path("synced/link")), "d/f", "a link synced")
    os.unlink(f"{folder}/link")
    os.symlink("d", f"{folder}/link")
    ctl("sync", folder, "zdfs:/synced")
    check_equal(ctl("--json", "stat", "/synced/link").report["target"], "d", "a link that changed")
    again = ctl("--json", "sync", folder, "zdfs:/synced").json[-1]
    check_equal([again["copied"], again["failed"]], [0, 0], "sync again")


@test
@separate_daemons
@keeps_history
def links_lock_what_they_lead_to_and_belong_to_the_past(t):
    cluster = t.cluster(storages=2)
    ctl = cluster.ctl
    cluster.put_bytes(b"one", "/file")
    ctl("ln", "-s", "file", "/link")
    holder = cluster.begin("lock", "run", "/file", "--", "sleep", "60")
    try:
        for _ in range(200):
            if ctl("lock", "list").out.count("/file"):
                break
        failed = ctl("put", "--wait", "100ms", __file__, "/link", wanted=1)
        check("locked" in failed.err or "lock" in failed.err, failed.err)
    finally:
        holder.end()
    entry = ctl("--json", "history", "/link").json[0]["since"]
    ctl("ln", "-sfn", "other", "/link")
    check_equal(ctl("cat", "--at", str(entry), "/link").out, "one", "through the link of then")
    ctl("restore", "--at", str(entry), "/link")
    check_equal(ctl("--json", "stat", "/link").report["target"], "file", "the link restored")
    ctl("rm", "/link")
    ctl("undelete", "/link")
    check_equal(ctl("cat", "/link").out, "one", "the link that was removed")


@test
@shows("deploy/manual/use/files.md")
@keeps_history
def extended_attributes(t):
    cluster = t.cluster(storages=2)
    ctl = cluster.ctl
    cluster.put_bytes(b"x", "/f")
    ctl("xattr", "set", "/f", "user.colour", "blue")
    ctl("xattr", "set", "/f", "user.shape", "round")
    check_equal(ctl("xattr", "get", "/f", "user.colour").out, "blue", "one value")
    check_equal(ctl("xattr", "get", "/f").out, "user.colour=blue\nuser.shape=round\n", "all")
    check_equal(ctl("xattr", "list", "/f").out, "user.colour\nuser.shape\n", "names")
    check("user.colour user.shape" in ctl("stat", "/f").out, "stat")
    check_equal(ctl("--json", "stat", "/f").report["xattrs"], ["user.colour", "user.shape"],
                "stat --json")
    value = ctl("--json", "xattr", "get", "/f", "user.colour").report
    check_equal([value["name"], value["value"], value["bytes"]], ["user.colour", "blue", 4],
                "xattr --json")
    failed = ctl("xattr", "set", "/f", "colour", "blue", wanted=2)
    check("try user.colour" in failed.err, failed.err)
    ctl("xattr", "get", "/f", "user.none", wanted=3)
    write_bytes(t.path("value"), make_bytes(65536))
    ctl("xattr", "set", "/f", "user.large", "--from", t.path("value"), wanted=1)
    ctl("xattr", "remove", "/f", "user.shape")
    ctl("cp", "/f", "/g")
    check_equal(ctl("xattr", "get", "/g").out, "user.colour=blue\n", "those of the copy")
    entry = ctl("--json", "history", "/f").json[-1]["since"]
    ctl("xattr", "set", "/f", "user.colour", "red")
    check_equal(ctl("xattr", "get", "--at", str(entry), "/f", "user.colour").out, "blue", "--at")
    ctl("xattr", "set", "/g", "user.large", "--from", t.path("value"), wanted=1)
    ctl("xattr", "remove", "/g", "user.colour")
    ctl("xattr", "set", "/g", "user.large", "--from", t.path("value"))
    ctl("xattr", "get", "/g", "user.large", stdout=t.path("back"))
    check_equal(read_bytes(t.path("back")), make_bytes(65536), "64 KiB of any bytes")


@test
@shares_cluster
def appends_at_the_same_time_all_arrive_whole(t):
    cluster = t.cluster(storages=2)
    ctl = cluster.ctl
    begun = b"begun\n" * 1000  # more than travels with the name
    cluster.put_bytes(begun, "/log")
    runs = []
    for number in range(8):
        write_bytes(t.path(f"line{number}"), f"line {number}\n".encode())
        options = ["--no-lock"] if number % 2 else []
        runs.append(cluster.begin("append", *options, t.path(f"line{number}"), "/log"))
    for run in runs:
        run.finish()
    got = cluster.get_bytes("/log")
    check(got.startswith(begun), "the beginning")
    check_equal(sorted(got[len(begun):].splitlines()),
                [f"line {number}".encode() for number in range(8)], "the lines")
    write_bytes(t.path("piped"), b"from a pipe\n")
    said = ctl("--json", "append", "-", t.path("line0"), "/new", stdin=t.path("piped")).report
    check_equal((said["size"], said["version"]), (19, 1), "what append says")
    check_equal(cluster.get_bytes("/new"), b"from a pipe\nline 0\n", "two sources, a new file")
    ctl("append", t.path("piped"), "/no/such/directory/file", wanted=3)


@test
@keeps_history
def trees_are_copied_and_brought_back_through_links(t):
    cluster = t.cluster(storages=1, replicas=1)
    ctl = cluster.ctl
    ctl("mkdir", "-p", "/disk/home/ada/deep", "/source/deep")
    cluster.put_bytes(b"1", "/disk/home/ada/deep/one")
    cluster.put_bytes(b"2", "/source/deep/two")
    ctl("ln", "-s", "disk/home", "/people")
    ctl("ln", "-s", "/source", "/disk/home/back")
    ctl("cp", "-r", "/source", "/people")
    ctl("cp", "-r", "/source", "/people/copy")
    for name in ("source", "copy"):
        check_equal(cluster.get_bytes(f"/disk/home/{name}/deep/two"), b"2", name)
    ctl("cp", "-r", "/source", "/people/back/inside")  # into itself, by another name
    check_equal(cluster.names_in("/source/inside"), ["deep"], "what is copied into itself")
    entry = str(ctl("--json", "head", "list").report["heads"][0]["applied"])
    for command in (["undelete"], ["restore", "--at", entry]):
        ctl("rm", "-r", "/people/ada")
        ctl(*command, "/people/ada")
        check_equal(cluster.get_bytes("/disk/home/ada/deep/one"), b"1", command[0])
        check_equal(ctl("--json", "stat", "/people").report["type"], "link", "the link stays")
    # Directories are named through links wherever a command is about one.
    ctl("snapshot", "create", "adas", "/people/ada")
    ctl("quota", "set", "--bytes", "1G", "/people/ada")
    for path in ("/people/ada", "/disk/home/ada/deep"):
        check("/disk/home/ada" in ctl("quota", "show", path).out, f"the quota of {path}")
    ctl("history", "forget", "/people/ada")


@test
@shares_cluster
def truncate_cuts_and_fills_with_zeros(t):
    cluster = t.cluster(storages=2)
    ctl = cluster.ctl
    data = make_bytes(3 * MIB + 5)
    cluster.put_bytes(data, "/f")
    ctl("truncate", "-s", "-5", "/f")
    check_equal(cluster.get_bytes("/f"), data[:3 * MIB], "-s -5")
    ctl("truncate", "-s", "+1M", "/f")
    check_equal(cluster.get_bytes("/f"), data[:3 * MIB] + bytes(MIB), "-s +1M")
    told = ctl("--json", "truncate", "-s", "10", "/f").report
    check_equal([told["size"], told["version"]], [10, 4], "--json")
    check_equal(cluster.get_bytes("/f"), data[:10], "-s 10")
    ctl("truncate", "-c", "-s", "10", "/none")
    check(not cluster.exists("/none"), "-c")
    ctl("truncate", "-s", "10", "/new")
    check_equal(cluster.get_bytes("/new"), bytes(10), "a new file")
    ctl("truncate", "-s", "many", "/f", wanted=2)
    ctl("truncate", "-s", "0", "/", wanted=1)
