"""The Python clients read packed files: by themselves, or through a head."""
import importlib.util
import io
import subprocess
import sys
import types

from marks import keeps_history
from packing import packing, wait_packed, write_files
from packs import KIB, LARGEST, one_node
from python_client import module
from python_package import client_of, package
from support import (ROOT, Skipped, brokers_of, check, check_equal, make_bytes, test, wait_until,
                     write_bytes)

SIZES = [513, LARGEST, 100 * KIB, *[16 * KIB] * 5]  # one member crosses the first MiB of the pack


def packed_cluster(t):
    cluster = one_node(t, packing(), secure=False)
    files = write_files(t.path("tree"), SIZES)
    cluster.ctl("put", "-r", t.path("tree"), "/d")
    check_equal(wait_packed(cluster)["members"], len(SIZES), "members")
    return cluster, files


def check_reads(client, files, who):
    for name, data in files.items():
        check(client.read(f"/d/{name}") == data, f"{who} reads other bytes of {name}")


def note_parts(client):
    """The list gets an entry for each part that the client reads from a node."""
    parts, read_part = [], client._read_part
    client._read_part = lambda *arguments: parts.append(1) or read_part(*arguments)
    return parts


@test
@keeps_history
def the_python_package_reads_packs_by_itself(t):
    if not importlib.util.find_spec("cryptography"):
        raise Skipped("there is no python3-cryptography")
    cluster, files = packed_cluster(t)
    client = client_of(t, cluster)
    parts = note_parts(client)
    check_reads(client, files, "the package")
    check_equal(len(parts), len(SIZES) + 1, "parts that came from the node")

    tail = make_bytes(700, 99)
    cluster.ctl("append", write_bytes(t.path("tail"), tail), "/d/f0002")
    wait_packed(cluster)
    with client.open("/d/f0002", "rb", buffering=0) as file:
        # The reader knows the old pack, which leaves the node.
        cluster.ctl("rm", "/d/f0001")
        cluster.ctl("history", "forget", "/d/f0001")
        wait_packed(cluster)
        wait_until(lambda: cluster.ctl("--json", "fsck").json[-1]["dead"]["blocks"] == 0,
                   "that the old pack is gone", 120)
        file.seek(-1000, io.SEEK_END)
        check(file.read() == files["f0002"][-300:] + tail, "a range of two members differs")


def released_client(release):
    shown = subprocess.run(["git", "-C", ROOT, "show", f"{release}:deploy/python/zdfs.py"],
                           capture_output=True, check=False)
    if shown.returncode != 0:
        raise Skipped(f"the history lacks {release}")
    loaded = types.ModuleType("zdfs_" + release)
    exec(shown.stdout, vars(loaded))
    return loaded


@test
@keeps_history
def python_clients_that_cannot_decrypt_get_packed_bytes_from_a_head(t):
    cluster, files = packed_cluster(t)
    package()
    packs = sys.modules["zdfs.packs"]
    t.at_end(lambda was=packs.CAN_DECRYPT: setattr(packs, "CAN_DECRYPT", was))
    packs.CAN_DECRYPT = False
    # Each client has its own files, so the head answers `busy` to each.
    names = sorted(files)
    client = client_of(t, cluster)
    parts = note_parts(client)
    check_reads(client, {name: files[name] for name in names[2::4]}, "the package")
    check_equal(parts, [], "parts that came from the node")
    for first, load in ((0, module), (1, lambda: released_client("25df456")),
                        (3, lambda: released_client("5b61899"))):
        single = load().Client(brokers_of(cluster))
        t.at_end(single.close)
        its = {name: files[name] for name in names[first::4]}
        check_reads(single, its, type(single).__module__)
