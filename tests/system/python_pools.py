"""Python, and the released clients that know no codes, in coded and in encrypted pools."""
import importlib.util
import io
import os
import subprocess
import sys

from cold_data import move, pools_of
from encrypted import NAME, SECRET, WORDS, found_in, secret_bytes
from marks import about_failures, keeps_history, release, shows
from mounting import Mount
from packing import packing, wait_packed, write_files
from python_client import module, refusal
from python_package import client_of, package, run
from python_packs import released_client
from rebuild import replace_heads
from repair import fsck
from rolling_upgrade import old_programs
from support import (MIB, ROOT, Skipped, brokers_of, check, check_equal, key_of, make_bytes,
                     read_bytes, test, wait_until, write_bytes)

about_failures.whole_file(__name__)
keeps_history.whole_file(__name__)

COMMIT_WRITES, PUT_KEY = 322, 346
NO_REPAIR = '[head]\nrepair-after = "1h"\n'
# Released clients read no frames. compressed_clients.py has pools with them.
POOLS = {"cold": ["--code", "2+2"], "safe": ["--encrypted", "--no-frames"],
         "vault": ["--code", "2+2", "--encrypted", "--no-frames"]}


def released_package(t, commit):
    archive = subprocess.run(["git", "-C", ROOT, "archive", f"{commit}:deploy/python"],
                             capture_output=True, check=False)
    if archive.returncode != 0:
        raise Skipped(f"the history lacks {commit}")
    os.mkdir(folder := t.path(name := "zdfs_" + commit))
    subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    spec = importlib.util.spec_from_file_location(name, f"{folder}/__init__.py")
    sys.modules[name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(sys.modules[name])
    return sys.modules[name]


def cluster_with_pools(t, secure):
    """Each pool has a directory of its name."""
    if not importlib.util.find_spec("cryptography"):
        raise Skipped("there is no python3-cryptography")
    cluster = t.cluster(packing(), storages=4, secure=secure, settings=NO_REPAIR)
    for name, flags in POOLS.items():
        cluster.ctl("pool", "create", name, "--groups", "2", *flags)
        cluster.ctl("mkdir", f"/{name}")
        cluster.ctl("setattr", "--pool", name, f"/{name}")
    wait_until(lambda: cluster.status()["health"] == "ok", "that all slots have a node")
    return cluster


def old_blocks_are_gone(cluster):
    summary = cluster.ctl("--json", "fsck").json[-1]
    return not sum(summary[kind]["blocks"] for kind in ("dead", "pending", "stray"))


@test
@shows("deploy/manual/operate/cold_data.md")
def python_reads_and_writes_each_pool_also_after_a_move_and_with_dead_nodes(t):
    cluster = cluster_with_pools(t, secure=True)
    client, files = client_of(t, cluster), {}

    def plain_client(loaded):
        made = loaded.Client(brokers_of(cluster), key_of(cluster), client.ticket)
        t.at_end(made.close)
        return made
    present = {"package": client, "single": plain_client(module())}
    present["908af0d"] = plain_client(released_package(t, "908af0d"))  # it knows all these pools
    released = {name: plain_client(released_client(name)) for name in ("25df456", "5b61899")}
    released["f11e9cd"] = plain_client(released_package(t, "f11e9cd"))

    def write(path, size, how):
        files[path] = (make_bytes if path.startswith("/cold") else secret_bytes)(size, len(files))
        how(files[path], path)

    def write_by_each_client(label):
        for name, each in (present | released).items():
            for pool in ["cold"] if name in released else POOLS:
                write(f"/{pool}/{NAME * (pool != 'cold')}-{label}-{name}", 3 * MIB + 77,
                      lambda data, path: each.put(data, path, block_bytes=2 * MIB))

    def read_by_each_client():
        for path, data in files.items():
            check(cluster.get_bytes(path) == data, f"dfsctl reads other bytes of {path}")
            for name, each in (present | released if path.startswith("/cold") else present).items():
                if name != "25df456" or "sliced" not in path:
                    check(each.read(path) == data, f"{name} reads other bytes of {path}")

    write_by_each_client("calm")
    for pool in POOLS:
        for size in (100, 5000, 2 * (MIB - 16)):
            write(f"/{pool}/{size}", size, client.put)
        write(f"/{pool}/sliced", MIB + 5, cluster.put_bytes)
        cluster.ctl("append", write_bytes(t.path("tail"), make_bytes(MIB)), f"/{pool}/sliced")
        files[f"/{pool}/sliced"] += make_bytes(MIB)
        packed = write_files(t.path(f"small-{pool}"), [9000, 30_000])
        cluster.ctl("put", "-r", t.path(f"small-{pool}"), f"/{pool}/small")
        files |= {f"/{pool}/small/{name}": data for name, data in packed.items()}
    wait_packed(cluster)
    check_equal(found_in(cluster, "storage", WORDS), set(), "secrets on the nodes")
    for each in released.values():
        error = refusal(Exception, each.read, "/vault/sliced" if each is not released["25df456"]
                        else "/vault/5000")
        check(error.code == 102 and "encrypted pool" in str(error), str(error))

    # Open files go on after their old blocks have gone.
    client.mkdir("/warm")
    opened = {}
    openers = {"/warm/a": client, "/warm/b": released["f11e9cd"], "/safe/c": client}
    for path, opener in openers.items():
        client.put(content := make_bytes(3 * MIB, len(opened)), path)
        opened[path] = opener.open(path, "rb", buffering=0), content
        check(opened[path][0].read(10) == content[:10], f"the start of {path}")
    move(cluster, "/warm", "cold")
    move(cluster, "/safe/c", "vault")
    check_equal(pools_of(cluster, *opened), {"cold", "vault"}, "the pools after the moves")
    wait_until(lambda: old_blocks_are_gone(cluster), "that the old blocks go", 120)
    for path, (file, content) in opened.items():
        check(file.read() == content[10:], f"the rest of {path}")
        for begin in (MIB - 20, 2 * MIB - 40):
            file.seek(begin)
            check(file.read(50) == content[begin:begin + 50], f"a range of {path}")
    client.copy("/warm/a", "/vault/copy")
    check(client.stat("/vault/copy")["encrypted"], "a copy into an encrypted pool is plain")
    files["/vault/copy"] = opened["/warm/a"][1]
    fsck(cluster)

    # The pool with two copies does not promise to survive two nodes.
    files = {path: data for path, data in files.items() if not path.startswith("/safe")}
    cluster.kill_at_once(["storage-1"])
    cluster.wait_nodes("down", 1)
    write("/vault/stormy", 3 * MIB, client.put)
    write("/cold/stormy", 3 * MIB, released["25df456"].put)
    cluster.kill_at_once(["storage-3"])
    cluster.wait_nodes("down", 2)
    read_by_each_client()
    refusal(package().Error, client.put, make_bytes(MIB), "/cold/refused")
    check(not cluster.exists("/cold/refused"), "a write with too few shards is visible")


@test
def a_rebuild_finds_what_python_has_coded_and_encrypted(t):
    cluster = cluster_with_pools(t, secure=False)
    client, files = client_of(t, cluster), {}

    class Stream(io.BytesIO):
        def seekable(self):
            return False
    for pool in ("cold", "vault"):
        for kind in (io.BytesIO, Stream):
            files[path := f"/{pool}/{kind.__name__}"] = make_bytes(2 * MIB + 9, len(files))
            client.put(kind(files[path]), path, block_bytes=MIB)

    # An older gateway and an older mount commit their blocks with other requests.
    def upload(path):
        made = package().zdfs._Upload(client, path, 0o644, len(block := make_bytes(MIB)), 0)
        with client._line() as line:
            made.add(block, *made.store(line, 0, block))
        return made.fields()
    client.ask(PUT_KEY, name={"bucket": "/cold", "key": "key"}, etag="0",
               stored=[upload("/cold/key") | {"path": "/cold/key"}])
    client.put(b"", "/cold/piece")
    client.ask(COMMIT_WRITES, file={"path": "/cold/piece"}, ranges=[{"offset": 0, "length": MIB}],
               objects=[piece := upload("/cold/piece")], crc32c=piece["crc32c"])
    for path in ("/cold/key", "/cold/piece"):
        check(cluster.get_bytes(path) == make_bytes(MIB), f"{path} has other bytes")

    cluster.ctl("pool", "export-key", "vault", "--output", t.path("keys"))
    replace_heads(t, cluster, cluster.status()["cluster"])
    cluster.wait_nodes("up", 4)
    cluster.ctl("rebuild", "--nodes", "4", "--keys", t.path("keys"))
    for path, content in files.items():
        check(cluster.get_bytes(path) == content, f"{path} has other bytes")


@test
def python_finds_a_wrong_tag_and_says_what_it_lacks(t):
    cluster = cluster_with_pools(t, secure=False)
    zdfs = module()
    client, content = zdfs.Client(brokers_of(cluster)), SECRET * 1000
    t.at_end(client.close)
    client.put(content, "/vault/f")
    wait, send, restored, spoiled = client._wait, client._send, [], [1]

    def note_request(endpoint, to, kind, body, *more, **options):
        if kind == zdfs.READ:
            restored.append(body.get("restores", False))
        return send(endpoint, to, kind, body, *more, **options)

    def spoil(*arguments):
        """As a node would that changes the bytes together with their checksum."""
        reply, data = wait(*arguments)
        if data and len(restored) <= spoiled[0]:
            data = bytes([data[0] ^ 1]) + data[1:]
            reply["crc32c"] = zdfs.crc32c(data)
        return reply, data
    client._send, client._wait = note_request, spoil
    check(client.read("/vault/f") == content, "the second node gives other bytes")
    check_equal(restored, [False, True], "which reads came from other shards")
    spoiled[0] = 100
    refusal(zdfs.Corrupt, client.read, "/vault/f")

    t.at_end(lambda was=sys.modules["cryptography.exceptions"]: sys.modules.update(
        {"cryptography.exceptions": was}))
    sys.modules["cryptography.exceptions"] = None
    for error in (refusal(zdfs.Error, client.read, "/vault/f"),
                  refusal(zdfs.Error, client.put, content, "/vault/g")):
        check("cryptography" in str(error), str(error))


@test
@release
def a_frozen_node_stops_neither_python_nor_the_programs_of_an_earlier_release(t):
    old = old_programs("5b61899")
    cluster = cluster_with_pools(t, secure=True)
    client, content = client_of(t, cluster), make_bytes(9 * MIB + 5)
    source = write_bytes(t.path("source"), content)
    mount = Mount(cluster, "attributes-last=0", program=f"{old}/mount.zdfs")

    def old_ctl(*arguments):
        run(t, f"{old}/dfsctl", *arguments, environment=cluster.environment)

    def write_and_read(label, *flags):
        for folder in (f"cold/{label}", f"vault/{label}"):
            old_ctl("put", "--verify", "--block-size", "4M", *flags, source, f"/{folder}-put")
            write_bytes(mount / f"{folder}-mount", content)
            client.put(content, f"/{folder}-python")
            for path in (f"{folder}-put", f"{folder}-mount", f"{folder}-python"):
                old_ctl("get", f"/{path}", got := t.path(path.replace("/", "-")))
                copies = read_bytes(got), read_bytes(mount / path), client.read(f"/{path}")
                check(copies == (content,) * 3, f"a client reads other bytes of {path}")
                check(cluster.get_bytes(f"/{path}") == content, f"dfsctl reads {path} otherwise")

    write_and_read("calm", "--durability", "all")
    cluster.ctl("put", source, "/warm")
    with open(mount / "warm", "rb", buffering=0) as file:
        check(file.read(10) == content[:10], "the start of the open file")
        move(cluster, "/warm", "cold")
        wait_until(lambda: old_blocks_are_gone(cluster), "that the old blocks go", 120)
        check(file.read() == content[10:], "the rest of the open file")
    fsck(cluster)
    cluster.freeze("storage-2")
    check(client.read("/cold/calm-put") == content, "Python reads other bytes")
    write_and_read("frozen")
    cluster.thaw("storage-2")
