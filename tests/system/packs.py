"""Small files end in packs, from each door, and leave them again (operate/small_files.md)."""
import os
import random
import time
import zipfile

from busy_gateways import WRITERS, put_together
from encrypted import SECRET, found_in, secret_bytes
from marks import about_failures, keeps_history, separate_daemons, shows
from mount_keeper import end_worker, small_cluster
from mounting import Mount, token_for_others
from packing import packing, packs_of, wait_packed, write_files
from people import administrator
from s3_client import s3_cluster, s3_of
from support import (MIB, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)

KIB = 1024
LARGEST = 1008 * KIB  # that a writer packs


def check_tree(t, cluster, remote, files, *options):
    local = t.path(f"got-{time.monotonic_ns()}")
    cluster.ctl("get", "-r", *options, remote, local)
    check_equal(sorted(os.listdir(local)), sorted(files), f"the names in {remote}")
    for name, data in files.items():
        check(read_bytes(os.path.join(local, name)) == data, f"{remote}/{name} has other bytes")


def one_node(t, prepare, **options):
    return t.cluster(prepare, storages=1, replicas=1, **options)


@test
@shows("deploy/manual/operate/small_files.md")
def small_files_of_each_door_end_in_packs_and_each_door_reads_them(t):
    cluster = s3_cluster(t, prepare=packing(), heads=3)
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    mount = Mount(cluster, token_for_others(cluster), path="/s3/box")
    writers = {"s3": lambda name, data: s3.put(f"/box/{name}", data),
               "put": lambda name, data: cluster.put_bytes(data, f"/s3/box/{name}"),
               "mount": lambda name, data: write_bytes(mount / name, data)}
    files = {}
    for door, write in writers.items():
        for size in (512, 513, 4097, 64 * KIB, 64 * KIB + 1):
            files[f"{door}-{size}"] = make_bytes(size, len(files))
            write(f"{door}-{size}", files[f"{door}-{size}"])
    state = wait_packed(cluster)
    check_equal((state["members"], state["member_bytes"]), (9, 3 * (513 + 4097 + 64 * KIB)),
                "what is in packs")
    check_tree(t, cluster, "/s3/box", files)
    cluster.ctl("zip", "/s3/box", "-o", t.path("box.zip"))
    other = Mount(cluster, token_for_others(cluster), path="/s3/box")
    with zipfile.ZipFile(t.path("box.zip")) as archive:
        zipped = {os.path.basename(name): archive.read(name) for name in archive.namelist()}
    for name, data in files.items():
        s3.check_content(f"/box/{name}", data)
        check_equal(bytes(s3.get(f"/box/{name}", {"range": "bytes=7-106"}, wanted=206).body),
                    data[7:107], f"a range of {name}")
        check(read_bytes(other / name) == data == zipped[name], f"{name} by a mount and in a ZIP")


@test
def put_r_and_write_back_write_packs_themselves(t):
    cluster = one_node(t, packing("1h"))
    sizes = [513, LARGEST, LARGEST + 1, 100, *[16 * KIB] * 300, *[100 * KIB] * 20]
    files = write_files(t.path("tree"), sizes)
    cluster.ctl("put", "-r", t.path("tree"), "/put")
    state = packs_of(cluster)
    check_equal((state["members"], state["waiting"], state["packs"]), (322, 0, 2), "after put -r")
    check_tree(t, cluster, "/put", files)

    mount = Mount(cluster, "write-back")
    mount.run(f"cp -r {t.path('tree')} queued; diff -r {t.path('tree')} queued; sync .")
    state = packs_of(cluster)
    check(state["members"] > 322, f"the mount has written no pack: {state}")
    check_tree(t, cluster, "/queued", files)
    with open(mount / "put/f0001", "r+b") as file:
        file.seek(500_000)
        file.write(b"changed")
        file.truncate(600_000)
    old = files["f0001"]
    check(cluster.get_bytes("/put/f0001") == old[:500_000] + b"changed" + old[500_007:600_000],
          "a packed file has other bytes after a write")


@test
@about_failures
def a_successor_writes_the_packs_of_a_killed_worker(t):
    cluster = small_cluster(t)
    files = write_files(t.path("tree"), [*[16 * KIB] * 30, *[300 * KIB] * 10, LARGEST])
    mount = Mount(cluster, "write-back")
    for number in range(40 if t.full else 4):
        copying = mount.begin(f"cp -r {t.path('tree')} {number}")
        time.sleep(number % 4 * 0.02)  # so that the kills hit different steps
        end_worker(mount)
        copying.finish()
        end_worker(mount)
        mount.run("sync .")
        check_tree(t, cluster, f"/{number}", files)


@test
@shows("deploy/manual/operate/small_files.md")
@keeps_history
def half_dead_packs_are_rewritten_and_snapshots_keep_their_members(t):
    cluster = one_node(t, packing())
    files = write_files(t.path("tree"), [16 * KIB] * 600)
    cluster.ctl("put", "-r", t.path("tree"), "/d")
    cluster.ctl("mkdir", "/kept")
    cluster.ctl("cp", "/d/f0000", "/kept/f")
    cluster.ctl("snapshot", "create", "before", "/kept")
    cluster.ctl("rm", "/kept/f")
    cluster.ctl("tasks", "pause", "repack")
    left = {name: files[name] for name in random.Random(1).sample(sorted(files)[1:], 60)}
    cluster.ctl("rm", *(f"/d/{name}" for name in files if name not in left))
    cluster.ctl("history", "forget", "/")
    wait_until(lambda: packs_of(cluster)["members"] == 61, "that the heads forget the files", 120)
    check_equal(packs_of(cluster)["to_rewrite"], 3, "packs that wait for the paused task")
    check("paused" in cluster.ctl("tasks").out, "the task is not shown")
    cluster.ctl("tasks", "limit", "repack", "100M")
    cluster.ctl("tasks", "resume", "repack")
    state = wait_packed(cluster)
    check_equal((state["members"], state["packs"]), (61, 1), "after the rewrite")
    check(state["pack_bytes"] < 1.1 * 61 * 16 * KIB, f"the pack is too large: {state}")
    wait_until(lambda: cluster.status()["nodes"][0]["heartbeat"]["blocks"] == 1,
               "that the old packs leave the node", 120)
    check_tree(t, cluster, "/d", left)
    cluster.ctl("get", "--at", "snapshot:before", "/kept/f", t.path("kept"))
    check(read_bytes(t.path("kept")) == files["f0000"], "the snapshot has other bytes")


@test
@separate_daemons
@keeps_history
def packs_of_an_encrypted_pool_have_no_key_in_clear_and_no_file_of_another_pool(t):
    cluster = one_node(t, packing())
    cluster.ctl("pool", "create", "safe", "--replicas", "1", "--encrypted")
    cluster.ctl("mkdir", "-p", "/tree/safe")
    cluster.ctl("setattr", "--pool", "safe", "/tree/safe")
    secret = write_files(t.path("tree/safe"), [20 * KIB] * 10, secret_bytes)
    plain = write_files(t.path("tree/plain"), [20 * KIB] * 10)
    cluster.ctl("sync", t.path("tree"), "zdfs:/tree")
    check_equal(packs_of(cluster)["packs"], 2, "packs for two pools")
    secret["alone"] = secret_bytes(30 * KIB, 99)
    cluster.put_bytes(secret["alone"], "/tree/safe/alone")
    cluster.ctl("rm", "/tree/safe/f0000")
    del secret["f0000"]
    cluster.ctl("history", "forget", "/tree")
    wait_until(lambda: wait_packed(cluster)["members"] == 20, "20 members", 120)
    check_tree(t, cluster, "/tree/safe", secret)
    check_tree(t, cluster, "/tree/plain", plain)
    check(cluster.ctl("--json", "stat", "/tree/safe/f0001").report["encrypted"], "not encrypted")
    check_equal(found_in(cluster, "", (SECRET,)), set(), "what is readable on the disks")


@test
def one_command_turns_packs_on_and_older_small_files_move(t):
    cluster = one_node(t, packing(DFS_PACKS="false"))
    mount = Mount(cluster)
    files = write_files(mount / "d", [100, *[16 * KIB] * 40])
    files["put"] = make_bytes(16 * KIB, 99)
    cluster.put_bytes(files["put"], "/d/put")
    check("packs are off" in cluster.ctl("packs").out, "packs are on")
    check(cluster.ctl("--json", "stat", "/d/put").report["object"], "the heads keep a whole put")
    cluster.ctl("packs", "on")
    check_equal(wait_packed(cluster)["members"], 40, "members")
    check_tree(t, cluster, "/d", files)


@test
@separate_daemons
def small_files_are_resident_within_their_budget_and_tiny_packs_are_merged(t):
    cluster = s3_cluster(t, prepare=packing(DFS_RESIDENT_MAX="128K"))
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    cluster.ctl("pool", "create", "safe", "--replicas", "1", "--encrypted")
    cluster.ctl("setattr", "--pool", "safe", "/s3/box")
    files = {f"f{number:02}": secret_bytes(4 * KIB, number) for number in range(WRITERS)}
    put_together(cluster, s3, {f"/box/{name}": data for name, data in files.items()})
    state = wait_packed(cluster)
    check_equal((state["resident"], state["packs"]), (WRITERS, 0), "within the budget")

    for number in range(32):
        files[f"g{number:02}"] = secret_bytes(4 * KIB, 100 + number)
        s3.put(f"/box/g{number:02}", files[f"g{number:02}"])
    state = wait_packed(cluster)
    check(64 * KIB < state["resident_bytes"] <= 128 * KIB, f"beyond the budget: {state}")
    check_equal(state["resident"] + state["members"], len(files), "the files")

    for number in range(16):
        files[f"h{number:02}"] = secret_bytes(5000, 200 + number)
        s3.put(f"/box/h{number:02}", files[f"h{number:02}"])
        state = wait_packed(cluster)
    check(state["packs"] < 16, f"the tiny packs stay: {state}")
    for name, data in files.items():
        s3.check_content(f"/box/{name}", data)

    size = sum(map(len, files.values()))
    space = cluster.ctl("--json", "df").report
    check_equal((space["files_bytes"], space["small_bytes"], space["largest_directories"]),
                (size, state["resident_bytes"], [{"name": "/s3/box", "bytes": size}]), "df")


@test
@about_failures
def writers_wait_while_the_packer_cannot_write(t):
    cluster = one_node(t, packing("1h", DFS_UNPACKED_MAX="8M"))
    cluster.kill("storage-1")
    mount = Mount(cluster)
    files = write_files(mount / "d", [64 * KIB] * (8 * MIB // (64 * KIB)))
    files["late"] = make_bytes(1000)
    local = write_bytes(t.path("late"), files["late"])
    refused = cluster.begin("--timeout", "1s", "put", local, "/d/late")
    check(refused.wait() != 0 and "wait for a pack" in refused.err, f"at the limit: {refused.err}")
    check_equal(packs_of(cluster)["waiting_bytes"], 8 * MIB, "what the heads hold")
    check("pack" in cluster.ctl("tasks").out, "the task is not shown")
    cluster.put_bytes(b"tiny", "/tiny")
    waiting = cluster.begin("--timeout", "120s", "put", local, "/d/late")
    cluster.start("storage-1")
    waiting.finish()
    check_tree(t, cluster, "/d", files)
