"""Frames with Python, with the clients of the releases, and with their data."""
import importlib.util
import io
import os
import sys
from unittest import mock

import released
import released_5b61899
import released_908af0d
import released_f11e9cd
from cold_data import await_freed
from marks import about_failures, keeps_history, release, separate_daemons
from mounting import Mount
from packing import packing, wait_packed, write_files
from packs_recovery import rebuild
from python_client import module, refusal
from python_package import client_of
from python_packs import released_client
from python_pools import released_package
from repair import fsck, wait_whole
from rolling_upgrade import old_programs
from shrinkable import FORMATS, FRAME, add_pools, logs, mixed, saved_of
from support import (MIB, Skipped, brokers_of, check, check_equal, make_bytes, read_bytes, test,
                     wait_until, write_bytes)

UNSUPPORTED = 102


def need_packages():
    for name in ("cryptography", "zstandard"):
        if not importlib.util.find_spec(name):
            raise Skipped(f"there is no python3-{name}")


def open_pools(t, storages=1):
    need_packages()
    cluster = t.cluster(packing(), storages=storages, replicas=1, secure=False)
    return add_pools(cluster, "--replicas", "1")


def client_from(t, cluster, loaded):
    client = loaded.Client(brokers_of(cluster))
    t.at_end(client.close)
    return client


@test
@about_failures
@keeps_history
def python_and_dfsctl_read_the_frames_of_each_other_also_after_a_rebuild(t):
    cluster = open_pools(t, storages=3)
    add_pools(cluster, formats={"coded": ["--code", "2+1", "--compress"]})
    wait_until(lambda: cluster.status()["health"] == "ok", "that all slots have a node")
    package, single = client_of(t, cluster), client_from(t, cluster, module())
    writers = {"package": lambda data, path: package.put(data, path, block_bytes=2 * MIB),
               "single": lambda data, path: single.put(data, path, block_bytes=2 * MIB),
               "dfsctl": lambda data, path: cluster.put_bytes(data, path, "--block-size", "2M")}
    kinds = {"mixed": mixed(4 * MIB + 7), "noise": make_bytes(2 * (MIB - 2048)),
             "frames": logs(2 * FRAME), "pages": logs(MIB + 1) * 17}
    files = {}
    for pool in (*FORMATS, "coded"):
        for writer, write in writers.items():
            for kind, content in kinds.items():
                write(content, path := f"/{pool}/{writer}-{kind}")
                files[path] = content
                check_equal(saved_of(cluster, path) > 0, pool != "framed" and kind != "noise", path)
        packed = write_files(t.path(pool), [9000, FRAME + 1, MIB], mixed)
        cluster.ctl("put", "-r", t.path(pool), f"/{pool}/packed")
        files |= {f"/{pool}/packed/{name}": data for name, data in packed.items()}
    wait_packed(cluster)
    for path, content in files.items():
        for read in (package.read, single.read, cluster.get_bytes):
            check(read(path) == content, f"{read} gives other bytes of {path}")
        with package.open(path, "rb", buffering=0) as file:
            for offset in (8170, FRAME - 5, MIB - 2050, 16 * MIB - 5, len(content) - 9):
                file.seek(offset)
                check(file.read(50) == content[offset:offset + 50], f"{path} at {offset}")
    fsck(cluster)

    saved, keys = cluster.ctl("--json", "df").report["saved_bytes"], b""
    for pool in ("framed", "both"):
        cluster.ctl("pool", "export-key", pool, "--output", t.path(f"{pool}.keys"))
        keys += read_bytes(t.path(f"{pool}.keys"))
    os.chmod(write_bytes(t.path("keys"), keys), 0o600)
    rebuild(t, cluster, "--keys", t.path("keys"))
    for path, content in files.items():
        check(cluster.get_bytes(path) == content, f"other bytes of {path} after the rebuild")
    check_equal(cluster.ctl("--json", "df").report["saved_bytes"], saved, "what is saved")


@test
def python_readers_go_on_while_their_file_gets_another_format(t):
    cluster, content = open_pools(t), logs(MIB + 1) * 24
    package, single = client_of(t, cluster, jobs=1), client_from(t, cluster, module())
    cluster.put_bytes(content, "/both/file")

    class Sink(io.BytesIO):
        flags = ()

        def write(self, data):
            if self.tell() == 0:
                cluster.ctl("pool", "set", "both", *self.flags)
                cluster.ctl("pool", "move", "--wait", "/both")
                await_freed(cluster, len(content) + MIB)
            return super().write(data)
    for client in (package, single):
        for Sink.flags in (["--no-compress", "--no-frames"], ["--compress"]):
            client.get("/both/file", sink := Sink())
            check(sink.getvalue() == content, f"{client} gives other bytes after {sink.flags}")


@test
def python_gives_no_wrong_byte_of_a_damaged_frame_or_index(t):
    need_packages()
    zdfs, content = module(), logs(300) * 300
    compressor = zdfs._Compressor()
    stored = compressor.take(content, True)

    def read(data):
        def fetch(begin, end):
            return data[begin:end]
        offsets = zdfs._read_index("f", fetch, compressor.compression, 0)
        return zdfs._read_frames("f", fetch, offsets, len(content), 0, len(content))
    check(read(stored) == content, "other bytes without damage")
    for at, bit in ((at, bit) for at in range(len(stored)) for bit in range(8)):
        try:
            got = read(stored[:at] + bytes([stored[at] ^ 1 << bit]) + stored[at + 1:])
        except zdfs.Corrupt:
            continue
        check(got == content, f"other bytes with a wrong bit {bit} at {at}")
    refusal(zdfs.Corrupt, zdfs._expand, "f", compressor._zstd.compress(bytes(MIB)), FRAME)


@test
def python_clients_that_cannot_expand_say_so_and_still_write(t):
    cluster, content = open_pools(t), logs(2 * MIB)
    for pool in FORMATS:
        cluster.put_bytes(content, f"/{pool}/new")
    old = {name: released_client(name) for name in ("25df456", "5b61899")}
    old |= {name: released_package(t, name) for name in ("f11e9cd", "908af0d")}
    clients = {name: client_from(t, cluster, loaded) for name, loaded in old.items()}

    def check_client(client, pool, advice):
        error = refusal(Exception, client.read, f"/{pool}/new")
        check(error.code == UNSUPPORTED and advice in str(error), str(error))
        client.put(content, f"/{pool}/own")
        check(client.read(f"/{pool}/own") == cluster.get_bytes(f"/{pool}/own") == content, pool)
    for name, client in clients.items():
        for pool in FORMATS if name == "908af0d" else ["small"]:
            check_client(client, pool, "upgrade the client")
    with mock.patch.dict(sys.modules, zstandard=None):
        check_client(client_from(t, cluster, module()), "small", "package zstandard")
    for pool in FORMATS:
        cluster.ctl("pool", "set", pool, "--no-compress", "--no-frames")
        cluster.ctl("pool", "move", "--wait", f"/{pool}")
        for client in clients.values() if pool == "small" else [clients["908af0d"]]:
            check(client.read(f"/{pool}/new") == content, f"{pool} after the way back")


@test
@release
def programs_of_908af0d_refuse_frames_and_still_write(t):
    old, cluster, content = old_programs("908af0d"), open_pools(t), logs(2 * MIB)
    mount = Mount(cluster, "attributes-last=0", program=f"{old}/mount.zdfs")
    for pool in FORMATS:
        cluster.put_bytes(content, f"/{pool}/new")
        run = cluster.begin_shell(f"{old}/dfsctl cat /{pool}/new")
        check(run.wait() != 0 and not run.out and "upgrade the client" in run.err, run.err)
        refusal(OSError, read_bytes, mount / f"{pool}/new")
        cluster.ctl("snapshot", "create", pool, f"/{pool}")
        saved = mount / f"{pool}/.snapshots/{pool}/new"
        check_equal(os.path.getsize(saved), len(content), "the size in the snapshot")
        refusal(OSError, read_bytes, saved)
        write_bytes(mount / f"{pool}/own", content)
        run = cluster.begin_shell(f"{old}/dfsctl cat /{pool}/own").finish()
        check(run.out.encode() == cluster.get_bytes(f"/{pool}/own") == content, pool)


def there_and_back(t, cluster, check_content):
    cluster.ctl("tasks", "resume", "move")
    for flags in (["--compress"], ["--no-compress", "--no-frames"]):
        for pool in cluster.map()["pools"]:
            cluster.ctl("pool", "set", pool["name"], *flags)
        t.note(cluster.ctl("pool", "move", "--wait", "/").out.strip())
        saved = sum(pool["saved_bytes"] for pool in cluster.status()["savings"])
        check(saved > 4 * MIB if flags == ["--compress"] else saved == 0, f"{flags} saves {saved}")
        check_content()
        wait_whole(cluster)
        cluster.ctl("fsck")


@test
@separate_daemons
@keeps_history
def data_of_25df456_move_into_frames_and_back(t):
    cluster = t.cluster(prepare=lambda each: released.unpack(each, "25df456"), heads=1, storages=2,
                        replicas=2, secure=True)
    there_and_back(t, cluster, lambda: released.check_content(cluster, "25df456"))


@test
@separate_daemons
@keeps_history
def data_of_5b61899_move_into_frames_and_back(t):
    cluster = released_5b61899.open_cluster(t)
    there_and_back(t, cluster, lambda: (released_5b61899.check_files(t, cluster),
                                        released_5b61899.check_buckets(cluster)))


@test
@separate_daemons
@keeps_history
def data_of_f11e9cd_move_into_frames_and_back(t):
    cluster = released_f11e9cd.open_cluster(t)
    there_and_back(t, cluster, lambda: released_f11e9cd.check_trees(cluster))


@test
def data_of_908af0d_move_into_frames_and_back(t):
    cluster = released_908af0d.open_cluster(t)
    there_and_back(t, cluster, lambda: (released_f11e9cd.check_trees(cluster, "/"),
                                        released_908af0d.check_past(cluster, "--at", "monday"),
                                        released_908af0d.check_buckets(cluster)))
