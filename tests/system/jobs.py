"""What the leader does by itself keeps all copies, and gives space back (operate/jobs.md)."""
import os
import re

from cold_data import add_pool, pools_of
from gateway_client import log_in_administrator
from marks import about_failures, keeps_history, mostly_waits, shows
from mounting import Mount
from packing import packing, packs_of, wait_packed, write_files
from packs import check_tree
from people import administrator
from s3_client import element
from s3_habits import box_of, set_rules
from support import MIB, check, check_equal, make_bytes, test, wait_until

KIB = 1024


def nodes_of(capacity):
    return f'[head]\ngroups = 8\n[storage]\nsegment-size = "256M"\ncapacity = "{capacity}"\n'


def job(cluster, name):
    return next(task for task in cluster.ctl("--json", "tasks", "--all").json if task["id"] == name)


def blocks_on_nodes(cluster):
    return sum(node["heartbeat"]["blocks"] for node in cluster.status()["nodes"])


def takes(cluster, *arguments):
    return cluster.begin("--timeout", "3s", "put", *arguments).wait() == 0


@test
@shows("deploy/manual/operate/jobs.md")
@about_failures
@keeps_history
def no_job_replaces_two_copies_by_one(t):
    cluster = t.cluster(packing(), storages=2)
    files = write_files(t.path("tree"), [50 * KIB] * 20)
    cluster.ctl("put", "-r", t.path("tree"), "/d")
    files["sliced"] = bytearray(make_bytes(3 * MIB))
    cluster.put_bytes(files["sliced"], "/d/sliced")
    mount = Mount(cluster)
    wait_packed(cluster)
    cluster.stop("storage-2")
    cluster.wait_nodes("down", 1)

    gone = sorted(files)[:15]
    cluster.ctl("rm", *(f"/d/{name}" for name in gone))
    cluster.ctl("history", "forget", "/d")
    files = {name: data for name, data in files.items() if name not in gone}
    files["late"] = make_bytes(9 * KIB)
    cluster.put_bytes(files["late"], "/d/late")
    # These small writes stay on the heads. The mount then wants to rewrite the whole chunk.
    with open(mount / "d/sliced", "r+b", buffering=0) as file:
        for at in range(0, 300 * 8 * KIB, 8 * KIB):
            os.pwrite(file.fileno(), b"x", at)
            os.fsync(file.fileno())
            files["sliced"][at] = ord("x")
    mount.end()
    wait_until(lambda: all("is down" in job(cluster, name)["trouble"]
                           for name in ("pack", "repack")), "that both jobs say why they wait")

    cluster.kill("storage-1")
    cluster.start("storage-2")
    second = cluster.node_of("storage-2")
    wait_until(lambda: [node["node"] for node in cluster.map()["nodes"] if node["state"] == 1]
               == [second], "that only the second node is up")
    check_tree(t, cluster, "/d", files)
    cluster.start("storage-1")
    wait_packed(cluster)
    check_equal(job(cluster, "repack")["deleted"], 1, "old packs that were deleted")
    check_tree(t, cluster, "/d", files)


@test
@mostly_waits
@keeps_history
def a_cluster_that_is_full_of_small_files_frees_its_packs(t):
    cluster = t.cluster(packing("1h"), storages=2, settings=nodes_of("40M"))
    files = write_files(t.path("tree"), [100 * KIB] * 10)
    trees = 0
    while takes(cluster, "-r", t.path("tree"), f"/t{trees}"):
        trees += 1
        check(trees < 40, "the cluster does not get full")
    cluster.ctl("rm", "--glob", "/t*/f000[1-9]")
    cluster.ctl("history", "forget", "/")
    large = t.source(8 * MIB)
    wait_until(lambda: takes(cluster, large, "/large"), "that the space comes back", 120)
    for tree in (0, trees - 1):
        check_tree(t, cluster, f"/t{tree}", {"f0000": files["f0000"]})


@test
def a_pool_that_takes_no_packs_leaves_room_on_the_heads_for_the_others(t):
    cluster = t.cluster(packing(DFS_UNPACKED_MAX="8M"), storages=1, replicas=1)
    add_pool(cluster, "wide", "--replicas", "2", "--min-copies", "2")
    cluster.ctl("mkdir", "/wide")
    cluster.ctl("setattr", "--pool", "wide", "/wide")
    source = t.source(64 * KIB)
    for number in range(96):
        cluster.ctl("put", source, f"/wide/{number}")
    refused = cluster.begin("--timeout", "1s", "put", source, "/wide/more")
    check(refused.wait() != 0 and "wait for a pack" in refused.err, refused.err)
    for number in range(48):
        cluster.ctl("put", source, f"/{number}")
    wait_until(lambda: packs_of(cluster)["members"] == 48, "the packs of the default pool")
    check_equal(packs_of(cluster)["waiting"], 96, "the small files of the other pool")


@test
@mostly_waits
@shows("deploy/manual/operate/jobs.md")
def a_move_writes_only_what_fits_and_an_aborted_one_leaves_nothing(t):
    cluster = t.cluster(storages=2, settings=nodes_of("40M"))
    add_pool(cluster, "other")
    large, small = make_bytes(20 * MIB, 1), make_bytes(4 * MIB, 2)
    cluster.put_bytes(large, "/large", "--block-size", "1M")
    cluster.put_bytes(small, "/small", "--block-size", "1M")
    wait_until(lambda: blocks_on_nodes(cluster) == 48, "the heartbeats")
    cluster.ctl("pool", "move", "--to", "other", "/large")
    wait_until(lambda: "lacks space" in job(cluster, "move")["trouble"], "that the move says why")
    check_equal(job(cluster, "move")["bytes_done"], 0, "what the move has written")

    cluster.ctl("tasks", "limit", "move", "1")
    cluster.ctl("pool", "move", "--to", "other", "/small")
    wait_until(lambda: blocks_on_nodes(cluster) == 50, "the first block in the other pool")
    cluster.ctl("tasks", "abort", "move")
    wait_until(lambda: blocks_on_nodes(cluster) == 48, "that this block goes", 120)
    wait_until(lambda: job(cluster, "move")["idle"], "the end of the task")
    check_equal(pools_of(cluster, "/large", "/small"), {"default"}, "the pools of the files")
    check(cluster.get_bytes("/large") == large and cluster.get_bytes("/small") == small,
          "the files have other bytes")


@test
@keeps_history
def tasks_and_metrics_tell_what_a_lifecycle_rule_has_deleted(t):
    ada, s3 = box_of(t, settings="[head]\nlifecycle-day = 1s\n")
    cluster = administrator(ada.cluster)
    cluster.ctl("tasks", "pause", "lifecycle")
    for key in "abc":
        s3.put(f"/box/{key}", b"12345")
    set_rules(s3, "/box", (element("Expiration", Days=1), element("Filter")))
    check_equal(job(cluster, "lifecycle")["deleted"], 0, "what a paused job has deleted")
    cluster.ctl("tasks", "resume", "lifecycle")
    wait_until(lambda: job(cluster, "lifecycle")["deleted"] == 3, "that the rule deletes the keys")
    check_equal(s3.keys("/box"), [], "the keys that are left")
    shown = cluster.ctl("tasks").out
    check(re.search(r"^lifecycle .* ago .* 3 versions$", shown, re.M), shown)
    check("deleted 3 versions" in cluster.ctl("explain", "lifecycle").out, "explain")
    metrics = log_in_administrator(ada.cluster).ask("GET", "/metrics", wanted=200).body.decode()
    for wanted in ('zdfs_job_deleted_total{task="lifecycle"} 3',
                   'zdfs_job_last_pass_timestamp_seconds{task="history"} 1'):
        check(wanted in metrics, f"the metrics lack {wanted}")
