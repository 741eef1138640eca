"""Full clusters: how they grow, and how removed files give their space back."""
import os
import time
from collections import Counter
from pathlib import Path

from loop_disk import LoopDisk
from marks import about_failures, keeps_history, mostly_waits, separate_daemons, shows
from support import MIB, check, check_equal, md5_of, test, wait_until

SETTINGS = """
[storage]
capacity = "400M"
segment-size = "256M"
"""
KEPT = "[head]\nhistory-yields-below = 0\n"  # so that nothing goes by itself


def fullness(cluster):
    """Of each node, in percent."""
    return {node["view"]["node"]: 100 * node["heartbeat"]["used_bytes"]
            / max(1, node["heartbeat"]["total_bytes"]) for node in cluster.status()["nodes"]}


def gap(cluster):
    """Between the fullest and the emptiest node, in percent of their size."""
    full = fullness(cluster).values()
    return max(full) - min(full)


def have_equal_shares(cluster):
    """Whether all nodes are members of equally many groups."""
    shares = Counter(node for group in cluster.map()["groups"] for node in group["members"])
    return len(set(shares.values())) == 1


def fill(cluster, source, most=40):
    """Puts files until there is no room; returns their names, and what the last put said."""
    names = []
    while len(names) < most:
        run = cluster.begin("--timeout", "20s", "put", source, f"/full-{len(names)}")
        if run.wait() != 0:
            return names, run.err
        names.append(f"/full-{len(names)}")
    raise AssertionError("the cluster does not fill up")


@test
@mostly_waits
@separate_daemons
def a_full_cluster_grows_by_new_nodes(t):
    """They take new data at once, and what is there follows until all are about equally full."""
    cluster = t.cluster(storages=2, agents=2, replicas=2, settings=SETTINGS)
    filling = t.source(16 * MIB, 1, "filling")
    names, _ = fill(cluster, filling)
    for agent in ("agent-1", "agent-2"):
        cluster.ctl("node", "create", "--host", agent, "--capacity", "400M")
    began = time.monotonic()
    source = t.source(16 * MIB, 2, "new")
    wait_until(lambda: cluster.begin("put", source, "/new").wait() == 0, "a put", 50)
    t.note(f"a put succeeds {time.monotonic() - began:.1f} s after the nodes joined")
    nodes = {node for block in cluster.blocks("/new")["blocks"] for node in block["nodes"]}
    check(nodes & {3, 4}, f"the new data is on {nodes}")
    wait_until(lambda: gap(cluster) < 10 and "rebalance" not in cluster.ctl("tasks").out,
               "nodes within 10 % of each other", 300)
    t.note(f"within {gap(cluster):.0f} % after {time.monotonic() - began:.0f} s")
    # A node that was full gets its groups without data back only when it reports room.
    wait_until(lambda: have_equal_shares(cluster), "each node to get its share of groups")
    # The rebalance does not begin again.
    before = cluster.map()["groups"]
    time.sleep(15)
    check_equal([group["members"] for group in cluster.map()["groups"]],
                [group["members"] for group in before], "the members of groups")
    check(gap(cluster) < 10, f"nodes are no longer equally full: {fullness(cluster)}")
    wanted = md5_of(filling)
    for name in names:
        cluster.ctl("get", name, t.path("got"))
        check_equal(md5_of(t.path("got")), wanted, name)


@test
@shows("deploy/manual/use/history.md")
@keeps_history
def history_forget_frees_a_full_cluster(t):
    cluster = t.cluster(storages=2, replicas=2, settings=SETTINGS + KEPT)
    filling = t.source(16 * MIB, 1, "filling")
    names, said = fill(cluster, filling)
    check("more storage nodes" in said, f"nothing says what would help: {said}")
    cluster.ctl("rm", *names)
    run = cluster.begin("--timeout", "20s", "put", filling, "/after")
    check(run.wait() != 0, "the removed files freed their space before their time")
    check("dfsctl history forget" in run.err, f"the way out is not named: {run.err}")
    shown = cluster.ctl("--json", "df").report
    check_equal(shown["former_bytes"], len(names) * 16 * MIB, "what df says of former versions")
    began = time.monotonic()
    cluster.ctl("history", "forget", "/")
    wait_until(lambda: max(fullness(cluster).values()) < 10, "empty nodes", 30)
    t.note(f"{len(names)} files are free after {time.monotonic() - began:.1f} s")
    cluster.ctl("put", filling, "/after")
    check_equal(cluster.ctl("--json", "df").report["former_bytes"], 0, "former versions")
    refused = cluster.ctl("undelete", names[0], wanted=7)
    check("forgotten" in refused.err, f"undelete says: {refused.err}")


@test
@about_failures
@keeps_history
def a_node_overwrites_deleted_blocks_or_frees_them_later(t):
    cluster = t.cluster(storages=1, settings='[storage]\nsegment-size = "256M"\n')
    folder = Path(cluster.directory, "data", "storage-1", "segments")

    def heartbeat():
        return cluster.status()["nodes"][0]["heartbeat"]

    def delete(remote):
        wait_until(lambda: heartbeat()["blocks"] > 0, "a heartbeat with the blocks", 30)
        cluster.ctl("rm", remote)
        cluster.ctl("history", "forget", "/")
        wait_until(lambda: heartbeat()["blocks"] == 0, "a node without blocks", 30)

    cluster.ctl("put", t.source(40 * MIB, 1, "old"), "/old")
    paths = [folder / "00000001.segment", folder / "00000002.segment"]
    wait_until(paths[1].exists, "the spare segment", 30)
    # No other file can get their inodes.
    with open(paths[0], "rb") as first, open(paths[1], "rb") as spare:
        delete("/old")
        # Each heartbeat counts one job of its own, which asks for the free space.
        wait_until(lambda: heartbeat()["jobs_queued"] <= 1, "a node that has cut the file", 30)
        source = t.source(84 * MIB, 2, "new")  # more than the spare holds
        cluster.ctl("put", source, "/new")
        check_equal([path.stat().st_ino for path in sorted(folder.iterdir())],
                    [os.fstat(file.fileno()).st_ino for file in (spare, first)],
                    "the files of the segments")
    cluster.kill("storage-1")
    with open(Path(cluster.directory, "conf", "storage-1.conf"), "a", encoding="utf-8") as conf:
        conf.write('reuse-period = "1s"\n')
    cluster.start("storage-1")
    cluster.wait_nodes("up", 1)
    cluster.ctl("get", "/new", t.path("got"))
    check_equal(md5_of(t.path("got")), md5_of(source), "the file in the reused segment")
    delete("/new")
    wait_until(lambda: not os.listdir(folder), "the end of the last segment", 30)


@test
@separate_daemons
def a_head_and_nodes_share_a_small_disk(t):
    """Nodes preallocate and leave the head its room; removed files free theirs soon."""
    disks = []

    def prepare(cluster):
        path = os.path.join(cluster.directory, "data")
        disks.append(LoopDisk(t, path, 450 * MIB, kind="tmpfs"))
    cluster = t.cluster(prepare=prepare, storages=2, replicas=2)
    source = t.source(60 * MIB, 1, "source")
    cluster.ctl("setattr", "--retention", "1s", "/")
    for turn in range(2):
        cluster.ctl("put", source, f"/one-{turn}")
        cluster.ctl("put", source, f"/two-{turn}")
        check(disks[0].free() > 450 * MIB // 16, f"a head has {disks[0].free()} bytes left")
        cluster.ctl("rm", f"/one-{turn}", f"/two-{turn}")
        began = time.monotonic()
        wait_until(lambda: max(fullness(cluster).values()) < 30, "free space", 60)
        t.note(f"there is space {time.monotonic() - began:.1f} s after the removal")


@test
@mostly_waits
@keeps_history
def the_oldest_former_versions_go_first_when_space_is_short(t):
    cluster = t.cluster(storages=2, replicas=2, settings=SETTINGS)
    source = t.source(16 * MIB, 1, "version")
    cluster.ctl("mkdir", "/kept")
    cluster.ctl("put", source, "/kept/file")
    cluster.ctl("snapshot", "create", "monday", "/kept")
    cluster.ctl("rm", "/kept/file")
    # More than twice what there is room for, without a pause: a put waits while the nodes free
    # blocks, and none is refused.
    for _ in range(60):
        cluster.ctl("put", source, "/file")
    events = cluster.ctl("events", "--since", "0", "--no-follow").out
    check("history-yielded" in events, "no event tells of it")
    out = t.path("got")
    cluster.ctl("get", "--at", "monday", "/kept/file", out)
    check_equal(md5_of(out), md5_of(source), "what the snapshot keeps")
    os.unlink(out)
