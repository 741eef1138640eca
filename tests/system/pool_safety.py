"""A file is as safe as its directory says, however it came there (operate/cold_data.md)."""
import os

from crc32c import crc32c

from cold_data import add_pool, move, pools_of
from gateway_client import Browser
from marks import about_failures, keeps_history, mostly_waits, shows
from mounting import Mount
from packing import packing, wait_packed, write_files
from people import DENIED, add_user, administrator
from python_package import client_of, package
from s3_client import PART_BYTES, Upload, s3_cluster, s3_of
from s3_encryption import KEY, KEYED, check_needs, copying
from support import MIB, check, check_equal, make_bytes, test, wait_until
from webdav import Dav

keeps_history.whole_file(__name__)

COMMIT_WRITES = 322


def add_place(cluster, path, pool, *options):
    add_pool(cluster, pool, *options)
    cluster.ctl("mkdir", "-p", path)
    cluster.ctl("setattr", "--pool", pool, path)


def stat(cluster, path):
    return cluster.ctl("--json", "stat", "--durability", path).report


def check_file(cluster, path, data, pool):
    check_equal(pools_of(cluster, path), {pool}, f"the pools of {path}")
    check(cluster.get_bytes(path) == data, f"{path} has other bytes")


def await_followers(cluster):
    wait_until(lambda: all(task["id"] != "move" for task in cluster.ctl("--json", "tasks").json),
               "that all files have followed", 60)


@test
@shows("deploy/manual/operate/cold_data.md")
def a_copy_gets_the_pool_of_its_directory_through_each_door(t):
    cluster = s3_cluster(t, storages=2, replicas=2)
    add_place(cluster, "/s3/thin", "thin", "--replicas", "1")
    cluster.ctl("mkdir", "/s3/keep")
    data = make_bytes(MIB + 5, 1)
    cluster.put_bytes(data, "/s3/thin/f")
    cluster.ctl("snapshot", "create", "before", "/s3/thin")
    cluster.ctl("cp", "/s3/thin/f", "/s3/thin/shared")
    check_equal(stat(cluster, "/s3/thin/shared")["object"], stat(cluster, "/s3/thin/f")["object"],
                "the object of a copy inside of the pool")

    cluster.ctl("cp", "/s3/thin/f", "/s3/keep/cp")
    cluster.ctl("cp", "-r", "/s3/thin", "/s3/keep/tree")
    cluster.ctl("cp", "--at", "snapshot:before", "/s3/thin/f", "/s3/keep/snapshot")
    admin = administrator(cluster)
    browser = Browser(cluster)
    browser.log_in(admin.name, admin.password)
    browser.api("POST", "copy", body={"from": "/s3/thin/f", "to": "/s3/keep/rest"}, wanted=201)
    dav = Dav(cluster, admin.name, admin.password)
    dav.do("COPY", "/s3/thin/f", 201, Destination="/dav/s3/keep/dav")
    client = client_of(t, cluster, ticket=admin.ticket())
    client.copy("/s3/thin/f", "/s3/keep/python")
    client.restore_file("/s3/thin/f", "before", "/s3/keep/restored")
    s3 = s3_of(admin)
    s3.copy("/thin/f", "/keep/s3")
    upload = Upload(s3, "/keep/part")
    upload.copy(1, "/thin/f", 0, len(data))
    upload.complete()
    names = ["cp", "tree/f", "tree/shared", "snapshot", "rest", "dav", "s3", "part", "python",
             "restored"]
    if os.geteuid() == 0 and os.path.exists("/dev/fuse"):
        with open((mount := Mount(cluster)) / "s3/thin/f", "rb") as source:
            with open(mount / "s3/keep/range", "wb") as target:
                while os.copy_file_range(source.fileno(), target.fileno(), PART_BYTES):
                    pass
        names.append("range")
    for name in names:
        check_file(cluster, f"/s3/keep/{name}", data, "default")

    s3.put("/thin/sealed", data, {"x-amz-server-side-encryption": "AES256"})
    s3.put("/thin/tiny", b"tiny", {"x-amz-server-side-encryption": "AES256"})
    for name, content in ("sealed", data), ("tiny", b"tiny"):
        cluster.ctl("cp", f"/s3/thin/{name}", f"/s3/keep/cp-{name}")
        client.copy(f"/s3/thin/{name}", f"/s3/keep/python-{name}")
        for path in f"/s3/keep/cp-{name}", f"/s3/keep/python-{name}":
            check_file(cluster, path, content, "default")
            check(stat(cluster, path)["encrypted"], f"{path} has lost the encryption of S3")

    # Only S3 can have the key of a customer. The other doors say so, and make no file.
    s3.put("/thin/own", data, KEYED)
    names = sorted(cluster.names_in("/s3/keep"))
    refusals = [
        cluster.ctl("cp", "/s3/thin/own", "/s3/keep/own", wanted=DENIED).err,
        browser.api("POST", "copy", body={"from": "/s3/thin/own", "to": "/s3/keep/own"},
                    wanted=403).body.decode(),
        dav.do("COPY", "/s3/thin/own", 403, Destination="/dav/s3/keep/own").body.decode()]
    try:
        client.copy("/s3/thin/own", "/s3/keep/own")
    except package().Denied as error:
        refusals.append(str(error))
    check_equal(["(SSE-C); use S3 and that key" in said for said in refusals], [True] * 4, refusals)
    check_equal(sorted(cluster.names_in("/s3/keep")), names, "the names after the refusals")
    s3.put("/keep/own", b"", copying("/thin/own", KEY, KEY))
    check_needs(s3, "/keep/own", data)
    check_equal(pools_of(cluster, "/s3/keep/own"), {"default"}, "the pools of the copy")


@test
def a_user_copies_a_read_only_file_with_holes_into_another_pool(t):
    cluster = s3_cluster(t, storages=2, replicas=2)
    admin = administrator(cluster)
    ada = add_user(admin, "ada")
    add_place(cluster, "/thin", "thin", "--replicas", "1")
    add_place(cluster, "/secret", "secret", "--encrypted", "--compress")
    cluster.ctl("mkdir", "/plain")
    cluster.ctl("chmod", "0777", "/thin", "/secret", "/plain")
    client = client_of(t, cluster, ticket=ada.ticket())
    data = bytearray(12 * MIB)
    client.put(b"", "/thin/f")
    ada.ctl("truncate", "--size", str(len(data)), "/thin/f")
    for offset, size in (2 * MIB, 3000), (5 * MIB, 60_000), (5 * MIB + 70_000, 60_000):
        data[offset:offset + size] = content = make_bytes(size, offset)
        client.ask(COMMIT_WRITES, file={"path": "/thin/f"}, content=content, crc32c=crc32c(content),
                   ranges=[{"offset": offset, "length": size}])
    ada.ctl("xattr", "set", "/thin/f", "user.colour", "red")
    ada.ctl("chmod", "0440", "/thin/f")
    for place in "/plain", "/secret":
        client.copy("/thin/f", f"{place}/python")
        ada.ctl("cp", "/thin/f", f"{place}/cp")
        ada.ctl("cp", "-a", "/thin/f", f"{place}/whole")
        check_equal(sorted(cluster.names_in(place)), ["cp", "python", "whole"], "the names")
        for name in cluster.names_in(place):
            source, copy = stat(cluster, "/thin/f"), stat(cluster, f"{place}/{name}")
            for field in ("size", "mode", "uid", "xattrs"):
                check_equal(copy[field], source[field], f"{field} of {place}/{name}")
            check_equal(copy.get("holes"), len(data) - 3000 - 130_000, f"the holes of {name}")
            check_equal(copy["encrypted"], place == "/secret", f"the encryption of {name}")
            check(cluster.get_bytes(f"{place}/{name}") == data, f"{name} has other bytes")


@test
def a_copy_with_its_own_bytes_keeps_attributes_and_holes(t):
    cluster = t.cluster(storages=2, replicas=2)
    add_place(cluster, "/thin", "thin", "--replicas", "1")
    add_place(cluster, "/secret", "secret", "--encrypted")
    add_place(cluster, "/small", "small", "--compress")
    text = b"all work and no play\n" * 20_000
    files = {"tiny": b"tiny", "text": text, "sparse": text + bytes(8 * MIB)}
    for name, data in files.items():
        cluster.put_bytes(data[:len(text)], f"/thin/{name}")
    cluster.ctl("truncate", "--size", str(len(files["sparse"])), "/thin/sparse")
    for name in files:
        cluster.ctl("xattr", "set", f"/thin/{name}", "user.colour", "red")
        cluster.ctl("chmod", "0440", f"/thin/{name}")
        cluster.ctl("chown", "1234:5678", f"/thin/{name}")
    for place in ("secret", "small"):
        cluster.ctl("cp", "-a", "/thin", f"/{place}/copy")
        check_equal(sorted(cluster.names_in(f"/{place}/copy")), sorted(files), "the names")
        for name, data in files.items():
            source, copy = stat(cluster, f"/thin/{name}"), stat(cluster, f"/{place}/copy/{name}")
            for field in ("size", "mode", "uid", "gid", "modified", "xattrs", "holes"):
                check_equal(copy.get(field, 0), source.get(field, 0), f"{field} of {place}/{name}")
            check_equal(copy["encrypted"], place == "secret", f"the encryption of {name}")
            check(cluster.get_bytes(f"/{place}/copy/{name}") == data, f"{name} has other bytes")
    check(stat(cluster, "/small/copy/text")["saved_bytes"] > len(text) / 2, "it is not compressed")

    cluster.ctl("snapshot", "create", "before", "/thin")
    cluster.ctl("setattr", "--pool", "default", "/thin")
    cluster.ctl("rm", "/thin/text")
    cluster.put_bytes(b"other bytes", "/thin/sparse")
    cluster.ctl("restore", "--at", "snapshot:before", "/thin")
    for name in ("text", "sparse"):
        check_file(cluster, f"/thin/{name}", files[name], "default")


@test
@mostly_waits
@about_failures
def a_renamed_tree_follows_under_a_new_leader_and_the_checks_know_it_until_then(t):
    cluster = t.cluster(packing(), heads=3, storages=2, replicas=2)
    add_place(cluster, "/thin", "thin", "--replicas", "1")
    files = write_files(t.path("tree"), [20_000, 20_000, MIB])
    cluster.ctl("put", "-r", t.path("tree"), "/thin/d")
    wait_packed(cluster)
    cluster.ctl("tasks", "pause", "move")
    cluster.ctl("mv", "/thin/d", "/d")
    for name in files:
        told = stat(cluster, f"/d/{name}")
        copies = [told["durability"][field] for field in ("complete", "copies", "copies_wanted")]
        check_equal(copies, [False, 1, 2], f"the copies of {name}")
        check_equal(told["following"]["pool"], "default", "where the file goes")
    said = cluster.ctl("fsck", "/d", wanted=1).out
    check_equal(said.count("1 of 2 copies: the file still moves to the pool default"), 3, said)
    check("no machine may fail now" in (said := cluster.ctl("cluster", "status").out), said)

    cluster.kill(cluster.leader())
    cluster.ctl("tasks", "resume", "move")
    await_followers(cluster)
    for name, data in files.items():
        check_file(cluster, f"/d/{name}", data, "default")
        check(stat(cluster, f"/d/{name}")["durability"]["complete"], f"{name} lacks a copy")
    cluster.ctl("fsck", "/d")


@test
def a_file_that_follows_gets_the_encryption_of_its_pool_and_never_loses_its_own(t):
    cluster = t.cluster(packing(), storages=2, replicas=2)
    add_place(cluster, "/secret", "secret", "--replicas", "1", "--encrypted")
    files = {"tiny": b"tiny", "packed": make_bytes(20_000, 1), "large": make_bytes(3 * MIB, 2)}
    cluster.ctl("mkdir", "/d")
    for name, data in files.items():
        cluster.put_bytes(data, f"/d/{name}")
    cluster.put_bytes(files["large"], "/d/sparse")
    cluster.ctl("truncate", "--size", str(9 * MIB), "/d/sparse")
    files["sparse"] = files["large"] + bytes(6 * MIB)
    cluster.ctl("cp", "/d/large", "/plain")
    before = {name: stat(cluster, f"/d/{name}") for name in files}
    for source, target, pool in ("/d", "/secret/d", "secret"), ("/secret/d", "/d", "default"):
        wait_packed(cluster)
        cluster.ctl("mv", source, target)
        await_followers(cluster)
        wait_packed(cluster)
        for name, data in files.items():
            now = stat(cluster, f"{target}/{name}")
            check(now["encrypted"], f"{name} is plain in {target}")
            for field in ("version", "modified", "holes"):
                check_equal(now.get(field, 0), before[name].get(field, 0), f"{field} of {name}")
            check(cluster.get_bytes(f"{target}/{name}") == data, f"{name} has other bytes")
        check_equal(pools_of(cluster, *(f"{target}/{name}" for name in files)), {pool}, "the pools")
    check(not stat(cluster, "/plain")["encrypted"], "another file has got a key")
    check_file(cluster, "/plain", files["large"], "default")


@test
def a_move_takes_no_copy_from_other_files(t):
    cluster = t.cluster(packing(), storages=2, replicas=2)
    add_pool(cluster, "thin", "--replicas", "1")
    files = write_files(t.path("tree"), [20_000, MIB])
    cluster.ctl("put", "-r", t.path("tree"), "/keep")
    wait_packed(cluster)
    cluster.ctl("cp", "-r", "/keep", "/trial")
    check_equal(move(cluster, "/trial", "thin")["objects"], 2, "the objects that moved")
    wait_packed(cluster)
    for name, data in files.items():
        check_file(cluster, f"/trial/{name}", data, "thin")
        check_file(cluster, f"/keep/{name}", data, "default")
    cluster.ctl("fsck")

    if os.geteuid() == 0 and os.path.exists("/dev/fuse"):
        Mount(cluster).run("ln keep/f0001 trial/link")
        said = cluster.ctl("pool", "move", "--wait", "--to", "thin", "/trial", wanted=1).err
        check("other names or files need their content in a safer pool" in said, said)
        check_file(cluster, "/keep/f0001", files["f0001"], "default")
