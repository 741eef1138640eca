"""Erasure-coded pools on a bad day (deploy/manual/operate/erasure.md)."""
import os
import random
import shutil
import time

from coding import (SETTINGS, add_coded_pool, bring_back, bytes_on_disks, coded_cluster, kill_two,
                    sum_of_heartbeats)
from crashes import check_alive, with_drivers
from marks import about_failures, keeps_history, mostly_waits, shows
from packing import packing, wait_packed, write_files
from packs import KIB, check_tree
from packs_recovery import rebuild
from power import Mains
from repair import Files, findings, fsck, is_whole, node_status, wait_whole
from restoring import await_archive, await_health, burn_heads, restore_heads, start_restoring
from support import (MIB, check, check_equal, make_bytes, md5_of, read_bytes, test, wait_until,
                     write_bytes)

about_failures.whole_file(__name__)

BORDERS = (4097, 16 * KIB + 1, MIB - 1, MIB + 1, 4 * MIB - 1, 4 * MIB, 4 * MIB + 1, 9 * MIB + 5)
CLIENT_KIB_MAX = 256 * KIB


def put_borders(cluster, directory=""):
    files = {f"{directory}/size-{size}": make_bytes(size, size) for size in BORDERS}
    for name, data in files.items():
        cluster.put_bytes(data, name, "--verify")
    return files


def check_files(cluster, files):
    for name, data in files.items():
        check(cluster.get_bytes(name) == data, f"{name} has other bytes")


@test
@shows("deploy/manual/operate/erasure.md")
def a_coded_pool_is_read_and_written_while_two_nodes_are_killed(t):
    size = (2048 if t.full else 136) * MIB
    cluster = coded_cluster(t)
    refused = cluster.ctl("pool", "create", "wide", "--code", "6+2", wanted=4)
    check("8 hosts" in refused.err and "has 7" in refused.err, refused.err)
    check("such as 4+2" in cluster.ctl("pool", "create", "x", "--code", "4", wanted=2).err, "help")
    source = t.source(size)
    cluster.ctl("put", source, "/calm")
    share = bytes_on_disks(cluster) / size
    check(1.5 <= share <= 1.52, f"the file takes {share} times its size")
    check_equal(cluster.blocks("/calm")["copies_min"], 3, "what six shards are worth")
    files = put_borders(cluster)

    put = cluster.begin("put", source, "/stormy")
    put.wait_io("rchar", size // 8)
    with put.paused():
        dead = kill_two(cluster)
    put.finish(seconds=600)
    peaks = [put.peak_kib]
    for name in ("/calm", "/stormy"):
        peaks.append(cluster.ctl("get", name, t.path("got"), seconds=600).peak_kib)
        check_equal(md5_of(t.path("got")), md5_of(source), f"MD5 of {name}")
    check_files(cluster, files)
    cluster.wait_nodes("down", 2)
    check("shards are missing" in cluster.ctl("explain", "/calm").out, "explain names no shards")
    check_equal({line["finding"] for line in findings(cluster)} - {"group"}, {"too-few-copies"},
                "findings")
    check(max(peaks) < CLIENT_KIB_MAX, f"the client took {peaks} KiB")

    bring_back(cluster, dead)
    get = cluster.begin("get", "/stormy", t.path("got"))
    get.wait_io("wchar", size // 8)
    with get.paused():
        cluster.kill_at_once(["storage-1", "storage-7"])
    get.finish(seconds=600)
    check_equal(md5_of(t.path("got")), md5_of(source), "MD5 with two other nodes")
    t.note(f"{share:.4f} times the size on the disks; the client took {max(peaks) // KIB} MiB")


@test
@shows("deploy/manual/operate/erasure.md")
def three_dead_nodes_give_an_error_and_no_wrong_byte(t):
    cluster = coded_cluster(t)
    data = make_bytes(4 * MIB, 1)
    cluster.put_bytes(data, "/f")
    [block] = cluster.blocks("/f")["blocks"]
    dead = [cluster.name_of(node) for node in block["nodes"][:3]]
    cluster.kill_at_once(dead)
    failed = cluster.ctl("--timeout", "2s", "get", "/f", t.path("got"), wanted=4)
    check("too few good shards" in failed.err, failed.err)
    check(not os.path.exists(t.path("got")), "the get has left a file")
    cluster.wait_nodes("down", 3)
    [lost] = [line for line in findings(cluster) if line["finding"] == "no-copy"]
    check("has 3 of 6 shards, and needs 4" in lost["text"], lost["text"])
    cluster.start(dead[0])
    check_files(cluster, {"/f": data})


@test
@mostly_waits
def the_shards_of_a_lost_disk_and_damaged_shards_are_made_anew(t):
    cluster = coded_cluster(t, SETTINGS)
    files = Files(t, cluster, *((8, 256 * MIB, "64M") if t.full else (3, 16 * MIB, "4M")))
    small = put_borders(cluster)
    victim = cluster.node_of("storage-3")
    held = sum(cluster.blocks(name)["nodes"].get(str(victim), {"bytes": 0})["bytes"]
               for name in [*files.sums, *small])
    cluster.ctl("tasks", "pause", "repair")
    cluster.kill("storage-3")
    shutil.rmtree(os.path.join(cluster.directory, "data", "storage-3"))
    cluster.wait_nodes("down", 1)
    before = [sum_of_heartbeats(cluster, field) for field in ("bytes_read", "bytes_written")]
    cluster.ctl("tasks", "resume", "repair")
    wait_whole(cluster, without=[victim])
    read = sum_of_heartbeats(cluster, "bytes_read") - before[0]
    written = sum_of_heartbeats(cluster, "bytes_written") - before[1]
    check_equal(written, held, "the bytes that the repair wrote")
    check(read <= 4.08 * written, f"the repair read {read} bytes to write {written}")
    cluster.ctl("node", "remove", str(victim))
    fsck(cluster)

    # Three nodes have damage at once, each in another block.
    for number, name in enumerate(("storage-1", "storage-2", "storage-4")):
        shard = make_bytes(256 * KIB, 50 + number)
        small[f"/damaged-{number}"] = data = shard * 4  # each data shard has the pattern
        for _ in range(200):
            cluster.put_bytes(data, f"/damaged-{number}")
            first = cluster.blocks(f"/damaged-{number}")["blocks"][0]["group"]
            slots = cluster.map()["groups"][first:first + 4]
            if [cluster.node_of(name)] in [slot["members"] for slot in slots]:
                break
        cluster.damage(name, shard[1000:1064])
    cluster.ctl("scrub", "start")
    wait_until(lambda: sum_of_heartbeats(cluster, "losses") == 3, "that the scrub finds all")
    wait_until(lambda: sum_of_heartbeats(cluster, "blocks_bad") == 0 and is_whole(cluster),
               "new shards", 120)
    fsck(cluster)
    cluster.kill_at_once(["storage-5", "storage-6"])  # so that the new shards are needed
    files.verify()
    check_files(cluster, small)
    t.note(f"the repair read {read / written:.3f} times the {written // MIB} MiB that it wrote")


@test
def a_put_is_verified_before_the_heads_know_of_a_dead_node(t):
    cluster = add_coded_pool(t.cluster(storages=6, settings='[head]\ndown-after = "1h"\n'))
    put = cluster.begin("put", t.source(24 * MIB), "/checked", "--verify", "--block-size", "1MiB",
                        "--bwlimit", "12M", "--timeout", "5s")
    put.wait_io("rchar", 12 * MIB)
    with put.paused():  # the node stays a complete member of the bands that are written
        cluster.kill("storage-3")
    put.finish()


@test
@mostly_waits
@keeps_history
def files_of_zeros_survive_a_reclaim_and_a_drain(t):
    cluster = coded_cluster(t, SETTINGS)
    files = {f"/zeros-{size}": bytes(size) for size in (200_000, 4 * MIB, 9 * MIB)}
    for name, data in files.items():
        cluster.put_bytes(data, name, "--block-size", "4M")
    cluster.put_bytes(bytes(4 * MIB), "/gone")
    shards = 6 * (1 + 1 + 3)
    cluster.ctl("rm", "/gone")
    cluster.ctl("history", "forget", "/")
    wait_until(lambda: sum_of_heartbeats(cluster, "blocks") == shards, "that the dead shards go")
    drained = cluster.blocks(f"/zeros-{9 * MIB}")["blocks"][0]["nodes"][0]
    cluster.ctl("node", "drain", str(drained))
    wait_until(lambda: node_status(cluster, drained)["heartbeat"]["blocks"] == 0, "the drain", 120)
    wait_whole(cluster, without=[drained])
    check_equal(sum_of_heartbeats(cluster, "blocks"), shards, "shards on all nodes")
    fsck(cluster)
    check_files(cluster, files)


@test
def a_coded_pool_loses_nothing_when_the_power_is_cut(t):
    mains = []
    cluster = coded_cluster(t, prepare=lambda c: mains.append(Mains(c, seed=7)))
    moments = random.Random(7)
    cuts = 50 if t.full else 3

    def harm(drivers):
        for _ in range(cuts):
            done = sum(d.acknowledged for d in drivers)
            wait_until(lambda: check_alive(drivers) or sum(d.acknowledged for d in drivers)
                       >= done + 6, "six more acknowledged requests", 120)
            time.sleep(moments.random() * 0.3)  # the random moment
            mains[0].cut()
            cluster.script("up", "--storages", "7")
            cluster.wait_nodes("up", 7)

    drivers = with_drivers(cluster, 3, harm)
    check(mains[0].lost.get("lost", 0) > 0, f"nothing was lost: {mains[0].lost}")
    wait_whole(cluster)
    fsck(cluster)
    t.note(f"{cuts} cuts, {sum(d.acknowledged for d in drivers)} acknowledged")


def fill_for_recovery(t, **options):
    """Returns the cluster, and what it has in a coded pool, in packs, and with copies."""
    cluster = t.cluster(packing(), storages=7, settings=SETTINGS, secure=False, **options)
    add_coded_pool(cluster, "/cold")
    files = put_borders(cluster, "/cold")
    files["/cold/blocks"] = make_bytes(11 * MIB, 1)
    cluster.put_bytes(files["/cold/blocks"], "/cold/blocks", "--block-size", "3M")
    files["/plain"] = make_bytes(2 * MIB, 2)
    cluster.put_bytes(files["/plain"], "/plain")
    tree = write_files(t.path("tree"), [20 * KIB + i for i in range(12)])
    cluster.ctl("put", "-r", t.path("tree"), "/cold/tree")
    wait_packed(cluster)
    return cluster, files, tree


@test
@mostly_waits
@keeps_history
def a_rebuild_finds_coded_files_although_a_node_is_lost_too(t):
    cluster, files, tree = fill_for_recovery(t)
    lost = cluster.name_of(cluster.blocks("/cold/blocks")["blocks"][0]["nodes"][0])
    cluster.kill(lost)
    cluster.names.remove(lost)
    _, summary = rebuild(t, cluster)
    check_equal((summary["certain"], summary["packs_unread"]), (len(files) + len(tree), 0), "files")
    pools = cluster.ctl("--json", "pool", "list").json
    check_equal([(pool["name"], pool["code"]["data"]) for pool in pools],
                [("default", 0), ("code-4+2", 4)], "pools")
    check_files(cluster, files)
    check_tree(t, cluster, "/cold/tree", tree)
    wait_whole(cluster)
    fsck(cluster)


@test
@mostly_waits
@keeps_history
def the_archive_of_the_heads_brings_a_coded_pool_back(t):
    cluster, files, tree = fill_for_recovery(t)
    await_archive(cluster)
    identity = cluster.status()["cluster"]
    burn_heads(cluster)
    start_restoring(t, cluster, "--restore", identity)
    restore_heads(cluster)
    await_health(cluster)
    fsck(cluster)
    kill_two(cluster)
    del files["/plain"]
    check_files(cluster, files)
    check_tree(t, cluster, "/cold/tree", tree)
    write_bytes(t.path("new"), make_bytes(MIB, 3))
    cluster.ctl("put", t.path("new"), "/cold/new")
    check(cluster.get_bytes("/cold/new") == read_bytes(t.path("new")), "the new file differs")
