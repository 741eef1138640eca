"""Pools that compress, and encrypted pools with frames (operate/compression.md)."""
import glob
import io
import os
import random
import re
import statistics
import subprocess
import zipfile
from concurrent.futures import ThreadPoolExecutor

from coding import bytes_on_disks
from cold_data import move
from gateway_client import log_in_administrator
from marks import keeps_history, separate_daemons, shows
from mount_differential import OneMount, Runner
from mounting import Mount, need_fuse, token_for_others
from packing import packing, wait_packed, write_files
from people import add_user, administrator
from python_package import client_of
from repair import fsck
from s3_client import PART_BYTES, etag_of, metric, s3_cluster, s3_of, upload_of
from s3_encryption import CIPHER, KEYED
from shrinkable import (FORMATS, FRAME, add_pools, barely, database, logs, mixed, saved_of,
                        sources, table)
from support import (MIB, ROOT, Failed, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     wait_until, write_bytes)
from webdav import Dav

PAGE = 4096
ON_HEADS = 512  # a file of up to so many bytes
FREES_AT_ONCE = '[storage]\nreclaim-period = "1s"\nreclaim-grace = "1s"\nreuse-period = "1s"\n'


def pool_named(cluster, name):
    return next(pool for pool in cluster.ctl("--json", "pool", "list").json if pool["name"] == name)


def range_of(offset, length):
    return {"range": f"bytes={offset}-{offset + length - 1}"}


@test
@shows("deploy/manual/operate/compression.md")
@keeps_history
def a_move_compresses_and_each_figure_tells_what_that_saves(t):
    cluster = s3_cluster(t, prepare=packing())
    rest, content = log_in_administrator(cluster), logs(3 * MIB)
    cluster.ctl("mkdir", "/logs")
    cluster.ctl("quota", "set", "--bytes", "1G", "/logs")
    cluster.put_bytes(content, "/logs/old", "--block-size", "1M")
    before = cluster.ctl("--json", "stat", "/logs/old").report
    cluster.ctl("pool", "set", "default", "--compress")
    cluster.put_bytes(content, "/logs/new")
    cluster.put_bytes(content[:30_000], "/logs/packed")
    wait_packed(cluster)
    cluster.ctl("pool", "move", "--wait", "/logs")
    files = cluster.ctl("--json", "stat", "/logs/old", "/logs/new", "/logs/packed").json
    check_equal({key: files[0][key] for key in before}, before, "what the move leaves as it is")
    check(all(file["compressed_bytes"] < file["size"] / 4 for file in files), str(files))
    check_equal(cluster.ctl("--json", "quota", "show", "/logs").report["bytes_used"],
                sum(file["size"] for file in files), "the use of the quota")

    def figures():
        return {pool_named(cluster, "default")["saved_bytes"],
                cluster.ctl("--json", "df").report.get("saved_bytes", 0),
                rest.api("GET", "usage/pools").json["pools"][0]["saved_bytes"],
                metric(rest, 'zdfs_pool_saved_bytes{pool="default"}')}
    check_equal(figures(), {sum(file["saved_bytes"] for file in files)}, "what is saved")
    space = cluster.ctl("--json", "df").report
    check_equal((space["files_bytes"] - space["small_bytes"], space["former_bytes"]),
                (sum(file["compressed_bytes"] for file in files), 0), "files and history in df")
    for command, wanted in (("stat /logs/old", "1 block of .*compression saves"),
                            ("df", "saved .* by compression"), ("pool list", "SAVED.* zstd"),
                            ("packs", "saved by compression")):
        told = cluster.ctl(*command.split()).out
        check(re.search(wanted, told, re.S), f"{command} tells: {told}")
    cluster.ctl("chmod", "600", "/logs/new")
    told = add_user(administrator(cluster), "ada").ctl("stat", "/logs/new").out
    check("compression" not in told, f"a user who may not read it learns: {told}")

    cluster.ctl("pool", "set", "default", "--no-compress", "--no-frames")
    move(cluster, "/logs", "default")
    wait_until(lambda: figures() == {0}, "that nothing is compressed")
    check(cluster.get_bytes("/logs/old") == content, "other bytes after the way back")


@test
def dfsctl_and_rest_switch_the_format_of_a_pool(t):
    cluster = s3_cluster(t)
    rest = log_in_administrator(cluster)

    def check_format(name, *wanted):
        pool = pool_named(cluster, name)
        check_equal((pool["compress"], pool["frames"]), wanted, f"the format of {name}")
    cluster.ctl("pool", "create", "one", "--replicas", "1", "--encrypted")
    check_format("one", False, True)
    for flag, *wanted in (("--no-frames", False, False), ("--frames", False, True),
                          ("--compress", True, True), ("--no-compress", False, True)):
        cluster.ctl("pool", "set", "one", flag)
        check_format("one", *wanted)
    for other in ("--no-compress", "--no-frames"):
        cluster.ctl("pool", "set", "one", "--compress", other, wanted=2)
    rest.api("PUT", "pools/two", body={"replicas": 1, "compress": "on"}, wanted=201)
    for wrong in ({"frames": "off"}, {"compress": "no"}, {"compress": False}):
        rest.api("PATCH", "pools/two", body=wrong, wanted=400)
    rest.api("PATCH", "pools/two", body={"min_copies": 1})
    check_format("two", True, True)
    rest.api("PATCH", "pools/two", body={"compress": "off", "frames": "off"})
    check_format("two", False, False)


def size_by_zstd(t, *contents):
    frames = (each[at:at + FRAME] for each in contents for at in range(0, len(each), FRAME))
    pieces = [write_bytes(t.path(f"piece-{number}"), frame) for number, frame in enumerate(frames)]
    return len(subprocess.run(["zstd", "-1", "-c", *pieces], capture_output=True,
                              check=True).stdout)


@test
@separate_daemons
def the_disks_hold_little_more_than_zstd_makes(t):
    cluster = t.cluster(storages=6)
    kinds = {"logs": logs(16 * MIB), "csv": table(8 * MIB), "sources": sources(),
             "sqlite": database(8 * MIB)}
    limits = {kind: (size_by_zstd(t, content), 1.15) for kind, content in kinds.items()}
    kinds["random"], limits["random"] = make_bytes(15 * MIB), (15 * MIB, 1.01)
    cluster.put_bytes(make_bytes(MIB), "/first")
    for shape, factor in ((["--replicas", "2"], 2), (["--code", "4+2"], 1.5)):
        pools = {f"{name}-{shape[0][2:]}": FORMATS[name] for name in ("small", "both")}
        add_pools(cluster, *shape, formats=pools)
        wait_until(lambda: cluster.status()["health"] == "ok", "that all slots have a node")
        for pool in pools:
            shares = {}
            for kind, content in kinds.items():
                before = bytes_on_disks(cluster)
                cluster.put_bytes(content, f"/{pool}/{kind}", "--durability", "all")
                size, most = limits[kind]
                shares[kind] = round((bytes_on_disks(cluster) - before) / factor / size, 4)
                check(0.9 < shares[kind] <= most, f"{pool} takes {shares}")
            t.note(f"{pool}: {shares}")
    for path in (f"/{pool}/{kind}" for pool in pools for kind in kinds):
        check(cluster.get_bytes(path) == kinds[os.path.basename(path)], f"other bytes of {path}")


@test
@separate_daemons
def a_tree_of_small_sources_takes_little_more_than_zstd_makes(t):
    """The heads merge small packs, so the space settles after the put."""
    paths = glob.glob(f"{ROOT}/actors/**/*.[ch]*", recursive=True)
    contents = [each for each in map(read_bytes, sorted(paths)) if len(each) > ON_HEADS]
    # The last files may be too few for a pack. Only short ones then wait on the heads for one.
    contents.sort(key=lambda content: len(content) < 1500)
    write_files(t.path("tree"), map(len, contents), lambda size, number: contents[number])
    size = size_by_zstd(t, *contents)

    def measure(nodes, factor, *flags):
        cluster = t.cluster(packing(), storages=nodes, settings=FREES_AT_ONCE)
        add_pools(cluster, formats={"tree": flags})
        wait_until(lambda: cluster.status()["health"] == "ok", "that all slots have a node")
        cluster.ctl("put", "-r", "--durability", "all", t.path("tree"), "/tree/")
        check_equal(wait_packed(cluster)["members"], len(contents), "the packed files")

        def small_share():
            share = bytes_on_disks(cluster) / factor / size
            return share <= 1.15 and share
        share = wait_until(small_share, f"little space with {flags}", 60)
        t.note(f"{' '.join(flags)}: {share:.3f}")
    for name in ("small", "both"):
        measure(2, 2, "--replicas", "2", *FORMATS[name])
        measure(6, 1.5, "--code", "4+2", *FORMATS[name])


@test
def a_move_compresses_content_whose_period_hides_it_from_even_samples(t):
    cluster = t.cluster(storages=1, replicas=1)
    cluster.put_bytes((make_bytes(FRAME) + logs(FRAME)) * 32, "/image")
    cluster.ctl("pool", "set", "default", "--compress")
    cluster.ctl("pool", "move", "--wait", "/")
    check(saved_of(cluster, "/image") > MIB, "it is not compressed")


@test
@separate_daemons
def a_small_read_of_each_door_moves_at_most_80_kib(t):
    cluster = add_pools(s3_cluster(t), "--replicas", "1", top="/s3")
    s3, rest = s3_of(administrator(cluster)), log_in_administrator(cluster)
    mount, python = Mount(cluster, token_for_others(cluster)), client_of(t, cluster)
    text, noise = barely(20 * MIB), make_bytes(20 * MIB)
    files = {f"/{pool}/text": text for pool in FORMATS} | {"/small/noise": noise}
    for path, content in files.items():
        s3.put(path, content)
    s3.put("/small/sealed", files.setdefault("/small/sealed", noise), {CIPHER: "AES256"})
    check(saved_of(cluster, "/s3/both/text") > 0, "the text is not compressed")

    def by_mount(path, offset):
        with open(mount / f"s3{path}", "rb", buffering=0) as file:
            return os.pread(file.fileno(), PAGE, offset)

    def by_python(path, offset):
        with python.open(f"/s3{path}", "rb", buffering=0) as file:
            file.seek(offset)
            return file.read(PAGE)
    doors = {"mount": by_mount, "python": by_python,
             "s3": lambda path, offset: s3.get(path, range_of(offset, PAGE), wanted=206).body,
             "rest": lambda path, offset: rest.api("GET", "files", f"/s3{path}", None,
                                                   range_of(offset, PAGE), 206).body}
    port = re.search(r":(\d+)", cluster.map()["nodes"][0]["endpoint"])[1]

    def sent_by_node():
        sockets = cluster.begin_shell(f"ss -HOtin sport = :{port}").finish().out
        return {peer: int(sent) for peer, sent in
                re.findall(rf":{port} +(\S+).* bytes_sent:(\d+)", sockets)}
    offsets = [PAGE * page for page in random.Random(1).sample(range(300, 5000), 6)]
    for door, read in doors.items():
        most = {}
        for path, offset in ((path, offset) for path in files for offset in offsets):
            before = sent_by_node()
            check(read(path, offset) == files[path][offset:offset + PAGE], f"{door}: {path}")
            moved = sum(sent - before.get(peer, 0) for peer, sent in sent_by_node().items())
            most[path] = max(most.get(path, 0), moved)
        t.note(f"{door}: {most}")
        check(all(PAGE <= moved <= 80 * 1024 for moved in most.values()), f"{door} moves {most}")


@test
@separate_daemons
def a_small_read_in_a_plain_pool_takes_at_most_16_kib_from_the_disk(t):
    cluster = t.cluster(storages=1, replicas=1)
    files = {"small": make_bytes(3 * MIB), "large": make_bytes(40 * MIB)}
    for name, content in files.items():
        cluster.put_bytes(content, f"/{name}")
    mount, node = Mount(cluster), cluster.pid("storage-1")

    def read_from_disk():
        return int(re.search(rb"read_bytes: (\d+)", read_bytes(f"/proc/{node}/io"))[1])

    def cost_of(name, offset):
        for path in glob.glob(f"{cluster.directory}/data/storage-1/segments/*"):
            with open(path, "rb") as segment:
                os.posix_fadvise(segment.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        before = read_from_disk()
        with open(mount / name, "rb", buffering=0) as file:
            got = os.pread(file.fileno(), PAGE, offset)
        check(got == files[name][offset:offset + PAGE], f"other bytes of {name} at {offset}")
        return read_from_disk() - before
    for name, content in files.items():
        pages = random.Random(1).sample(range(100, len(content) // PAGE, 50), 12)
        costs = [cost_of(name, PAGE * page) for page in pages]
        t.note(f"{name}: {costs}")
        if not any(costs):
            raise Skipped("the folder of the tests is on no disk")
        # The counter also has the pages of the program that the kernel loads meanwhile.
        check(statistics.median(costs) <= 16 * 1024, f"the reads of {name} take {costs}")


@test
@separate_daemons
@keeps_history
def every_door_writes_and_reads_frames(t):
    cluster = add_pools(s3_cluster(t, prepare=packing()), "--replicas", "1", top="/s3")
    cluster.ctl("chmod", "777", *(f"/s3/{pool}" for pool in FORMATS))
    add_user(admin := administrator(cluster), "ada")
    s3, dav, rest = s3_of(admin), Dav(cluster, "ada"), log_in_administrator(cluster)
    mount = Mount(cluster, token_for_others(cluster), "attributes-last=0")
    writers = {
        "s3": s3.put,
        "sse": lambda path, data: s3.put(path, data, {CIPHER: "AES256"}),
        "parts": lambda path, data: upload_of(s3, path, data[:PART_BYTES],
                                              data[PART_BYTES:]).complete(),
        "dav": lambda path, data: dav.do("PUT", f"/s3{path}", 201, data),
        "rest": lambda path, data: rest.ask("PUT", f"/api/v1/files/s3{path}", data),
        "mount": lambda path, data: write_bytes(mount / f"s3{path}", data),
        "dfsctl": lambda path, data: cluster.put_bytes(data, f"/s3{path}", "--verify")}
    files = {}
    for pool in FORMATS:
        for door, write in writers.items():
            path = f"/{pool}/{door}"
            files[path] = mixed(PART_BYTES * (door == "parts") + 2 * MIB + 77, len(files))
            write(path, files[path])
            check_equal(saved_of(cluster, f"/s3{path}") > MIB / 2, pool != "framed", path)
        content = files[f"/{pool}/s3"]
        check_equal(s3.head(f"/{pool}/s3")["etag"], etag_of(content), "the ETag")
        s3.put(f"/{pool}/keyed", content, KEYED)
        s3.check_content(f"/{pool}/keyed", content, headers=KEYED)
        s3.check_content(f"/{pool}/keyed", content[MIB - 9:MIB + 9], wanted=206,
                         headers=KEYED | range_of(MIB - 9, 18))
        s3.put(f"/{pool}/hot", files.setdefault(f"/{pool}/hot", logs(200_000)))
        for _ in range(4):
            s3.check_content(f"/{pool}/hot", files[f"/{pool}/hot"])
        with open(mount / f"s3/{pool}/s3", "rb") as source, \
                open(mount / f"s3/{pool}/rest", "r+b") as target:
            count = os.copy_file_range(source.fileno(), target.fileno(), MIB, 70_001, 5)
        former = files[f"/{pool}/rest"]
        files[f"/{pool}/rest"] = former[:5] + content[70_001:70_001 + count] + former[5 + count:]
        check("all is well" in cluster.ctl("explain", f"/s3/{pool}/s3").out, "what explain says")
        check_equal(cluster.blocks(f"/s3/{pool}/rest")["copies_min"], 1, "the copies")
    cluster.ctl("chmod", "644", *(f"/s3{path}" for path in files))
    cluster.ctl("snapshot", "create", "then", "/s3")
    archive = zipfile.ZipFile(io.BytesIO(rest.api("GET", "zip", "/s3").body))
    readers = {
        "s3": lambda path: s3.get(path).body,
        "dav": lambda path: dav.do("GET", f"/s3{path}", 200).body,
        "rest": lambda path: rest.api("GET", "files", f"/s3{path}").body,
        "zip": lambda path: archive.read(f"s3{path}"),
        "mount": lambda path: read_bytes(mount / f"s3{path}"),
        "snapshot": lambda path: read_bytes(mount / f"s3/.snapshots/then{path}"),
        "dfsctl": lambda path: cluster.get_bytes(f"/s3{path}")}
    for door, read in readers.items():
        check_equal([path for path in files if read(path) != files[path]], [], f"wrong by {door}")
    for path, content in files.items():
        for offset, length in ((FRAME - 1, 2), (8000, MIB), (len(content) - 3, 9)):
            asked, wanted = range_of(offset, length), content[offset:offset + length]
            check(s3.get(path, asked, wanted=206).body == wanted, f"S3: {path} {asked}")
            check(dav.do("GET", f"/s3{path}", 206, **asked).body == wanted, f"DAV: {path} {asked}")
    fsck(cluster)


@test
def random_calls_amid_moves_between_formats_give_the_results_of_a_local_folder(t):
    need_fuse()
    cluster = t.cluster(packing(), storages=1, replicas=1)
    cluster.ctl("pool", "set", "default", "--compress")
    runner, seeds = Runner(OneMount(t, cluster=cluster)), 100 if t.full else 12
    savings = set()
    for seed in range(1, seeds + 1):
        if seed == seeds // 2:
            cluster.ctl("pool", "set", "default", "--encrypted")
        with ThreadPoolExecutor(1) as beside:
            calls = beside.submit(runner.run_seed, seed)
            for flag in ("--no-compress", "--compress"):
                cluster.ctl("pool", "set", "default", flag)
                cluster.ctl("pool", "move", "--wait", "/")
                savings.add(pool_named(cluster, "default")["saved_bytes"])
        if failure := calls.result():
            raise Failed(f"seed {seed}: {failure}")
    check(max(savings) > 0, "nothing was compressed")
