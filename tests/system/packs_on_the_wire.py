"""The key of a pack passes the plain data port only wrapped (deploy/manual/operate/security.md)."""
import contextlib
import os
import select
import socket
import socketserver
import threading

from busy_gateways import WRITERS, put_together
from head_members import dfsd_head
from marks import about_failures, keeps_history, mostly_waits
from mounting import Mount, need_fuse
from packing import packing, packs_of, wait_packed, write_files
from packs import KIB, check_tree
from packs_recovery import GET_NODE_PASS, LIST_BLOCKS, OPEN_PACK, READ_HINTS, forget, put_tree
from people import GOOD_PASSWORD, administrator, first_password
from rebuild import lose_heads
from repair import wait_whole
from s3_client import s3_cluster, s3_of
from support import check, check_equal, make_bytes, read_bytes, test, wait_until, write_bytes
from wire import Wire


class Passage(socketserver.BaseRequestHandler):
    """One connection to a node. It keeps the bytes of each direction."""

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(self.server.node) as node:
            ways = {self.request: (node, bytearray()), node: (self.request, bytearray())}
            self.server.streams += [kept for _, kept in ways.values()]
            while True:
                for source in select.select(list(ways), [], [])[0]:
                    sink, kept = ways[source]
                    data = source.recv(1 << 16)
                    if not data:
                        return
                    kept += data
                    sink.sendall(data)


def record_node(t, cluster, name, streams):
    """From now on, all others reach this node through the test."""
    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Passage)
    server.daemon_threads, server.streams = True, streams
    server.node = ("127.0.0.1", int(cluster.setting(name, "listen").rsplit(":", 1)[1]))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    t.at_end(server.server_close)
    t.at_end(server.shutdown)
    address = f"127.0.0.1:{server.server_address[1]}"
    path = os.path.join(cluster.directory, "conf", name + ".conf")
    cluster.stop(name)
    write_bytes(path, f'advertise = "{address}"\n'.encode() + read_bytes(path))
    cluster.start(name)
    wait_until(lambda: any(address in node["endpoint"] for node in cluster.map()["nodes"]),
               "the new address of the node")


def keys_of_packs(t, cluster, name):
    wire = Wire(t, cluster, administrator(cluster).ticket())
    number = cluster.node_of(name)
    [endpoint] = [node["endpoint"] for node in cluster.map()["nodes"] if node["node"] == number]
    inside = {"to": f"storage/{number}", "endpoint": endpoint,
              "ticket": wire.ask(GET_NODE_PASS, {})[1]["pass"]}
    blocks = wire.ask(LIST_BLOCKS, {}, **inside)[1]["blocks"]
    hints = wire.ask(READ_HINTS, {"blocks": blocks}, **inside)[1]["hints"]
    return [wire.ask(OPEN_PACK, {"object": hint["object"], "key": hint["file"]["sealed_path"]})
            [1]["key"] for hint in hints]


def rebuild_with_another_sealing_key(t, cluster, node):
    identity = cluster.status()["cluster"]
    lose_heads(cluster)
    cluster.kill_at_once([name for name in cluster.names if not name.startswith("head-")])
    dfsd = os.path.join(t.bin, "dfsd")
    cluster.begin_shell(f"{dfsd} init --dir {t.path('new-keys')}").finish()
    os.replace(t.path("new-keys/sealing.key"), os.path.join(cluster.directory, "keys/sealing.key"))
    dfsd_head(t, cluster, "head-1", "--rebuild", identity)
    lines = f"{first_password(cluster)}\n{GOOD_PASSWORD}\n".encode()
    passwords = write_bytes(t.path("passwords"), lines)
    cluster.ctl("login", "admin", "--password-file", passwords)
    cluster.ctl("passwd", "--password-file", passwords)
    token = cluster.ctl("node", "token").out
    write_bytes(os.path.join(cluster.directory, "conf", "join-token"), token.encode())
    cluster.start(node)
    cluster.wait_nodes("up", 1)
    return cluster.ctl("--json", "rebuild", "--dry-run").json[-1]


@test
@mostly_waits
@about_failures
@keeps_history
def no_writer_and_no_repair_shows_the_key_of_a_pack_and_a_rebuild_needs_no_key(t):
    need_fuse()
    cluster = s3_cluster(t, prepare=packing(), storages=2, replicas=2,
                         settings="[head]\nmin-copies = 1\n")
    streams = []
    for name in ("storage-1", "storage-2"):
        record_node(t, cluster, name, streams)
    wait_whole(cluster)

    rewritten = forget(cluster, "/put", put_tree(t, cluster, "/put", 12), ["f0003"])
    cluster.put_bytes(make_bytes(5000), "/by-the-heads")
    queued = write_files(t.path("tree"), [16 * KIB] * 40)
    mount = Mount(cluster, "write-back")
    mount.run(f"cp -r {t.path('tree')} queued; sync .")
    mount.end()
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    put_together(cluster, s3, {f"/box/{i}": make_bytes(40_000, i) for i in range(WRITERS)})
    wait_packed(cluster)
    cluster.stop("storage-2")
    cluster.wait_nodes("down", 1)
    repaired = put_tree(t, cluster, "/repaired", 12)
    cluster.start("storage-2")
    cluster.wait_nodes("up", 2)
    wait_whole(cluster)
    for remote, files in (("/put", rewritten), ("/queued", queued), ("/repaired", repaired)):
        check_tree(t, cluster, remote, files)

    keys, packs = keys_of_packs(t, cluster, "storage-2"), packs_of(cluster)["packs"]
    passed = b"".join(streams)
    check(len(keys) >= packs >= 4 and passed.count(b"ZPK1") > packs, "too few packs have passed")
    check_equal({len(key) for key in keys}, {32}, "the sizes of the keys")
    check_equal(sum(key in passed for key in keys), 0, "keys that have passed in clear")

    summary = rebuild_with_another_sealing_key(t, cluster, "storage-2")
    check_equal(summary["packs_unread"], 0, "packs that the rebuild cannot open")
    cluster.ctl("rebuild", "--nodes", "1")
    check_tree(t, cluster, "/repaired", repaired)
