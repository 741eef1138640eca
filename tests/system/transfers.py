"""Files go in and come out the same: sizes, bytes, blocks, memory."""
import itertools
import os
import re

from marks import about_failures, separate_daemons, shares_cluster, shows
from support import (MIB, alone, check, check_equal, make_bytes, md5_of, read_bytes, test,
                     wait_until, write_bytes)

MEMORY_MAX_KIB = 256 * 1024


@test
@shows("README.md")
@shares_cluster
def blocks_are_split_on_upload_and_joined_on_download(t):
    cluster = t.cluster()
    source = t.source(10 * MIB + 1)
    cluster.ctl("put", "--block-size", "1M", source, "/file")
    blocks = cluster.blocks("/file")["blocks"]
    check_equal([block["length"] for block in blocks], [MIB] * 10 + [1], "lengths of the blocks")
    cluster.ctl("get", "/file", t.path("out"))
    check_equal(md5_of(t.path("out")), md5_of(source), "MD5")


@test
@shares_cluster
def eighteen_blocks_over_four_jobs(t):
    cluster = t.cluster()
    source = t.source(18 * MIB)
    put = cluster.ctl("--json", "--jobs", "4", "put", "--block-size", "1M", source, "/file").report
    check_equal(put["blocks"], 18, "blocks")
    for jobs in ("1", "4", "18", "64"):
        cluster.ctl("--jobs", jobs, "get", "/file", t.path("out"))
        check_equal(md5_of(t.path("out")), md5_of(source), f"MD5 with {jobs} jobs")


@test
def many_files_uploaded_many_times(t):
    cluster = t.cluster()
    folder = t.path("many")
    for directory in range(10):
        os.makedirs(f"{folder}/d{directory}/deep")
        for number in range(20):
            size = (number * 977) % 9000
            write_bytes(f"{folder}/d{directory}/deep/f{number}", make_bytes(size, number))
    for upload in (1, 2, 3):
        cluster.ctl("put", "-r", folder, "/many" if upload == 1 else "/")
        check_equal(cluster.ctl("--json", "stat", "/many/d7/deep/f13").report["version"], upload,
                    "version")
    cluster.ctl("get", "-r", "/many", t.path("back"))
    for directory in range(10):
        for number in range(20):
            name = f"d{directory}/deep/f{number}"
            check_equal(read_bytes(t.path(f"back/{name}")), read_bytes(f"{folder}/{name}"), name)
    check_equal(cluster.status()["files"], 200, "files in the cluster")


def round_trip(t, cluster, size):
    """Puts and gets a file; every process stays within its memory."""
    source = t.source(size)
    digest = md5_of(source)
    options = ("--json", "--jobs", "10")
    patient = ("--node-timeout", "1h")  # all nodes share one disk, which may stall
    put = cluster.ctl(*options, "put", *patient, "--block-size", "128M", source, "/film",
                      seconds=300)
    get = cluster.ctl(*options, "get", *patient, "/film", t.path("film"), seconds=300)
    check_equal(md5_of(t.path("film")), digest, "MD5 before and after")
    check_equal(put.err + get.err, "", "what was said on stderr")
    peaks = {"put": put.peak_kib, "get": get.peak_kib}
    peaks.update((name, cluster.peak_kib(name)) for name in cluster.names)
    check(max(peaks.values()) < MEMORY_MAX_KIB, f"peak memory in KiB: {peaks}")
    check(min(peaks.values()) > 0, f"no peak memory: {peaks}")
    for run, word in ((put, "put"), (get, "get")):
        t.note(f"{word} {run.report['bytes_per_second'] / MIB:.0f} MiB/s")
    t.note(f"peak {max(peaks.values()) / 1024:.0f} MiB ({max(peaks, key=peaks.get)})")
    return cluster.blocks("/film")


@test
@alone
@separate_daemons
def large_files_move_in_constant_memory(t):
    """Three blocks of 128 MiB are the fewest that do not fit into MEMORY_MAX_KIB."""
    sizes = {936: 8, 3745: 30} if t.full else {384: 3}
    for storages, (mib, blocks) in itertools.product((4, 3), sizes.items()):
        cluster = t.cluster(storages=storages, replicas=2)
        stat = round_trip(t, cluster, mib * MIB)
        check_equal(len(stat["blocks"]), blocks, "blocks of 128 MiB")
        check_equal(stat["copies_min"], 2, "copies of every block")
        cluster.script("down", "--purge")


@test
@separate_daemons
def a_silent_node_has_failed_only_after_the_node_timeout(t):
    cluster = t.cluster(storages=1, replicas=1)
    source = t.source(3 * MIB)
    for time in ("1s", "1h"):
        cluster.ctl("put", "--node-timeout", time, source, "/file")
    for words in (("put", source, "/file"), ("get", "/file", t.path("out")),
                  ("sync", "zdfs:/", t.path("tree"))):
        for time in ("999ms", "61m", "5"):
            refused = cluster.ctl(*words, "--node-timeout", time, wanted=2)
            check("--node-timeout" in refused.err, f"{words[0]} with {time}: {refused.err}")

    cluster.freeze("storage-1")
    warning = "storage node failed"
    patient, usual = (cluster.begin("get", "--no-cache", *flags, "/file", t.path(name))
                      for name, flags in (("patient", ("--node-timeout", "1h")), ("usual", ())))
    wait_until(lambda: warning in usual.err, "the warning with the default")
    cluster.thaw("storage-1")
    usual.finish()
    check_equal(patient.finish().err, "", "what the patient get says")
    for name in ("patient", "usual"):
        check_equal(md5_of(t.path(name)), md5_of(source), f"MD5 of the {name} get")


@test
@shares_cluster
def every_block_on_distinct_nodes_spread_evenly(t):
    for storages, replicas in ((4, 2), (5, 3)):
        cluster = t.cluster(storages=storages, replicas=replicas)
        source = t.source(240 * MIB)
        cluster.ctl("put", "--block-size", "1M", source, "/file")
        stat = cluster.blocks("/file")
        for block in stat["blocks"]:
            check_equal(len(set(block["nodes"])), replicas, f"nodes of block {block['index']}")
        shares = [share["blocks"] for share in stat["nodes"].values()]
        check_equal(sum(shares), 240 * replicas, "copies")
        even = 240 * replicas / storages
        check(len(shares) == storages and all(abs(n - even) <= even / 4 for n in shares),
              f"{replicas} copies over {storages} nodes: {shares}, even is {even:g}")
        t.note(f"R={replicas}: {sorted(shares)}")
        cluster.down()


@test
@shares_cluster
def time_and_speed_are_printed(t):
    cluster = t.cluster()
    source = t.source(20 * MIB)
    number = r"\d+(\.\d+)? "
    line = rf"20\.0 MiB +in {number}(ms|s) +{number}(M|G)iB/s"
    for arguments in (("put", "-v", source, "/file"), ("get", "-v", "/file", t.path("out"))):
        out = cluster.ctl(*arguments).out
        check(re.search(line, out), f"no size, time and speed in {out!r}")


@test
@shares_cluster
def every_size_around_the_limits(t):
    cluster = t.cluster()
    block = MIB
    sizes = {0, 1, 2, 511, 512, 4095, 4096, 4097, 65535, 65536, 65537}
    for count, offset in itertools.product((1, 2, 3, 17), (-1, 0, 1)):
        sizes.add(count * block + offset)
    for size in sorted(sizes):
        data = make_bytes(size, size)
        report = cluster.put_bytes(data, f"/size-{size}", "--block-size", "1M")
        check_equal(report["bytes"], size, f"bytes reported of {size}")
        check_equal(cluster.get_bytes(f"/size-{size}"), data, f"content of {size} bytes")
        check_equal(cluster.ctl("--json", "stat", f"/size-{size}").report["size"], size, "size")
    check_equal(len(cluster.names_in("/")), len(sizes), "files")


@test
@shares_cluster
def bytes_are_bytes(t):
    cluster = t.cluster()
    contents = {
        "crlf": b"one\r\ntwo\rthree\n\r\n" * 3000,
        "controls": bytes(range(32)) * 1000 + b"\x7f\x1b[2J\x1a\x04",
        "all": bytes(range(256)) * 20000,
        "nul": bytes(2 * MIB + 7),
        "marks": b"\xef\xbb\xbf\xff\xfe END EOF \x00 <<<",
    }
    for name, data in contents.items():
        cluster.put_bytes(data, f"/{name}", "--block-size", "1M")
        check_equal(cluster.get_bytes(f"/{name}"), data, name)


@test
@shows("deploy/manual/reference/semantics.md")
@about_failures
def lost_or_swapped_bytes_never_pass(t):
    cluster = t.cluster(storages=2, replicas=2)
    data = make_bytes(3 * MIB, 5)
    cluster.put_bytes(data, "/file", "--block-size", "1M")
    # One copy of one block goes bad: the other serves, whichever node is asked first.
    cluster.damage("storage-1", data[MIB + 4096:MIB + 4160])
    for name in ("storage-1", "storage-2"):
        run = cluster.ctl("get", "--from", str(cluster.node_of(name)), "/file", t.path("out"))
        check_equal(read_bytes(t.path("out")), data, f"content by way of {name}: {run.err}")
    # The other copy goes bad too: an error, the right exit status, and no file.
    cluster.damage("storage-2", data[MIB + 4096:MIB + 4160])
    failed = cluster.ctl("get", "/file", t.path("bad"), wanted=6)
    check("corrupt" in failed.err or "checksum" in failed.err, f"what is said: {failed.err}")
    left = [name for name in os.listdir(t.directory) if name.startswith("bad")]
    check_equal(left, [], "files left behind")


@test
@separate_daemons
def streams_of_any_size_in_constant_memory(t):
    cluster = t.cluster(storages=2, replicas=2)
    size = (700 if t.full else 384) * MIB
    source = t.source(size)
    digest = md5_of(source)
    with open(source, "rb") as stdin:
        put = cluster.ctl("--jobs", "10", "put", "--block-size", "128M", "-", "/stream",
                          stdin=stdin)
    check_equal(cluster.ctl("--json", "stat", "/stream").report["size"], size, "size")
    cat = cluster.ctl("cat", "/stream", stdout=t.path("cat"))
    check_equal(md5_of(t.path("cat")), digest, "MD5 of cat")
    get = cluster.ctl("get", "/stream", "-", stdout=t.path("cat"))
    check_equal(md5_of(t.path("cat")), digest, "MD5 of get -")
    peaks = {"put": put.peak_kib, "cat": cat.peak_kib, "get": get.peak_kib}
    peaks.update((name, cluster.peak_kib(name)) for name in cluster.names)
    check(max(peaks.values()) < MEMORY_MAX_KIB, f"peak memory in KiB: {peaks}")
    t.note(f"peak {max(peaks.values()) / 1024:.0f} MiB ({max(peaks, key=peaks.get)})")
