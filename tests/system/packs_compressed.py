"""Packs in pools that compress (actors/monitor/packs.md)."""
import os

from busy_gateways import WRITERS, put_together
from marks import about_failures, keeps_history, separate_daemons
from mounting import Mount, token_for_others
from packing import packing, packs_of, wait_packed, write_files
from packs import KIB, LARGEST, check_tree, one_node
from packs_recovery import READ_SLICES, blocks_on_nodes, forget, put_tree, rebuild
from people import administrator
from repair import findings
from s3_client import s3_cluster, s3_of
from support import check, check_equal, make_bytes, test, wait_until
from wire import OK, Wire

UNSUPPORTED = 102


def hex_text(size, seed):
    """It shrinks to about a half."""
    return make_bytes(size, seed).hex().encode()[:size]


def check_shrunk(state, what):
    check(0 < state["pack_bytes"] < 0.6 * state["member_bytes"], f"{what}: {state}")


@test
@separate_daemons
def each_writer_of_packs_compresses_the_members(t):
    cluster = s3_cluster(t, prepare=packing())
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    cluster.ctl("pool", "create", "small", "--replicas", "1", "--encrypted", "--compress")
    cluster.ctl("setattr", "--pool", "small", "/s3/box")
    cluster.put_bytes(hex_text(30 * KIB, 1), "/s3/box/alone")
    check_shrunk(wait_packed(cluster), "the packer")
    puts = {f"/box/{number}": hex_text(30 * KIB, number) for number in range(WRITERS)}
    put_together(cluster, s3, puts)
    check_shrunk(wait_packed(cluster), "the gateway")
    for path, data in puts.items():
        s3.check_content(path, data)

    files = write_files(t.path("tree"), [LARGEST, 513, 64 * KIB, 64 * KIB + 1], hex_text)
    cluster.ctl("put", "-r", t.path("tree"), "/s3/box/put")
    check_shrunk(packs_of(cluster), "put -r")
    mount = Mount(cluster, token_for_others(cluster), "write-back", path="/s3/box")
    mount.run(f"cp -r {t.path('tree')} queued; sync .")
    check_shrunk(wait_packed(cluster), "the mount")
    for name in ("put", "queued"):
        check_tree(t, cluster, f"/s3/box/{name}", files)
    with open(mount / "put/f0000", "rb") as file:
        for offset in (700_000, 64 * KIB - 9, LARGEST - 5):
            check(os.pread(file.fileno(), 4096, offset) == files["f0000"][offset:offset + 4096],
                  f"other bytes at {offset}")


@test
def members_take_the_format_of_their_pool_and_old_clients_get_a_refusal(t):
    cluster = one_node(t, packing(), secure=False)
    cluster.ctl("pool", "create", "small", "--replicas", "1", "--compress")
    files = put_tree(t, cluster, "/d", 12, hex_text)
    wire = Wire(t, cluster)
    old = {"file": {"path": "/d/f0000"}, "packs": True, "range": {"length": KIB}}
    cluster.ctl("pool", "move", "--wait", "--to", "small", "/d")
    check_shrunk(wait_packed(cluster), "after the move")
    check_tree(t, cluster, "/d", files)
    check_equal(wire.code(READ_SLICES, old), UNSUPPORTED, "a client without frames")
    relayed = {**old, "packs": False, "frames": True}
    wait_until(lambda: wire.code(READ_SLICES, relayed) == OK, "that the head has the member")
    check(wire.ask(READ_SLICES, relayed)[1]["slices"][0]["bytes"] == files["f0000"], "the relay")
    cluster.ctl("pool", "move", "--wait", "--to", "default", "/d")
    check_equal(wire.code(READ_SLICES, old), OK, "that client after the way back")
    check_tree(t, cluster, "/d", files)


@test
@about_failures
@keeps_history
def compressed_members_pass_a_rewrite_and_a_rebuild(t):
    cluster = one_node(t, packing(), secure=False)
    cluster.ctl("pool", "set", "default", "--compress")
    files = forget(cluster, "/d", put_tree(t, cluster, "/d", 12, hex_text), ["f0003"])
    wait_until(lambda: packs_of(cluster)["members"] == 11, "that the heads forget the file")
    before = wait_packed(cluster)
    check_shrunk(before, "after the rewrite")
    wait_until(lambda: blocks_on_nodes(cluster)["dead"] == 0, "that the old pack is gone", 120)
    rebuild(t, cluster)
    check_tree(t, cluster, "/d", files)
    check_equal(packs_of(cluster), before, "the counts of packs")
    check_equal(findings(cluster), [], "findings of fsck")
