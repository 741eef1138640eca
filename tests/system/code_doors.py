"""Each door writes and reads coded files, also while two nodes are dead."""
import os
import shutil
import signal

from coding import PATIENT, add_coded_pool, bring_back, coded_cluster, kill_two
from gateway_client import log_in_administrator
from marks import about_failures, keeps_history, release
from mount_differential import OneMount, Runner
from mounting import Mount, need_fuse, token_for_others
from packing import packing, wait_packed, write_files
from packs import KIB, check_tree
from people import add_user, administrator
from repair import fsck
from s3_client import metric, s3_cluster, s3_of
from s3_programs import PROGRAMS, Day, make_tree
from support import (MIB, Failed, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     wait_until, write_bytes)
from webdav import Dav


def is_coded(cluster, path):
    blocks = cluster.blocks(path)["blocks"]
    return bool(blocks) and all(block.get("code") == "4+2" for block in blocks)


@test
@about_failures
@keeps_history
def every_door_writes_and_reads_coded_files(t):
    cluster = s3_cluster(t, prepare=packing(), storages=7, replicas=3, settings=PATIENT)
    add_coded_pool(cluster, "/s3", "--min-copies", "1")
    add_coded_pool(cluster, "/s3/secret", "--encrypted", "--min-copies", "1", name="secret")
    cluster.ctl("chmod", "777", "/s3/secret")
    ada = add_user(administrator(cluster), "ada")
    s3, dav, rest = s3_of(ada), Dav(cluster, "ada"), log_in_administrator(cluster)
    mount = Mount(cluster, token_for_others(cluster), "attributes-last=0")
    s3.put("/box")
    writers = {
        "s3": lambda path, data: s3.put(path.removeprefix("/s3"), data),
        "dav": lambda path, data: dav.do("PUT", path, 201, data),
        "rest": lambda path, data: rest.ask("PUT", "/api/v1/files" + path, data),
        "mount": lambda path, data: write_bytes(mount / path[1:], data),
        "dfsctl": lambda path, data: cluster.put_bytes(data, path)}
    readers = {
        "s3": lambda path: s3.get(path.removeprefix("/s3")).body,
        "dav": lambda path: dav.do("GET", path, 200).body,
        "rest": lambda path: rest.ask("GET", "/api/v1/files" + path, wanted=200).body,
        "mount": lambda path: read_bytes(mount / path[1:]),
        "dfsctl": cluster.get_bytes}
    files = {}

    def write_by_each_door(label):
        for door, write in writers.items():
            for bucket, size in (("box", 20 * KIB), ("box", 5 * MIB + 3), ("secret", MIB + 77)):
                path = f"/s3/{bucket}/{label}-{door}-{size}"
                files[path] = make_bytes(size, len(files))
                write(path, files[path])

    write_by_each_door("calm")
    tree = write_files(t.path("tree"), [30 * KIB] * 40)
    cluster.ctl("put", "-r", t.path("tree"), "/s3/secret/tree")
    wait_packed(cluster)
    check_equal([path for path in files if not is_coded(cluster, path)], [], "files without a code")
    cluster.ctl("snapshot", "create", "before", "/s3")
    changed = f"/s3/box/calm-mount-{5 * MIB + 3}"
    former = files[changed]
    dead = kill_two(cluster)
    with open(mount / changed[1:], "r+b") as file:
        file.seek(MIB - 5)
        file.write(b"x" * 2 * MIB)
    files[changed] = former[:MIB - 5] + b"x" * 2 * MIB + former[3 * MIB - 5:]
    write_by_each_door("stormy")
    for door, read in readers.items():
        check_equal([path for path in files if read(path) != files[path]], [], f"wrong by {door}")
    check_tree(t, cluster, "/s3/secret/tree", tree)
    cluster.ctl("get", "--at", "snapshot:before", changed, t.path("former"))
    check(read_bytes(t.path("former")) == former, "the snapshot has other bytes")
    ranged = s3.get(changed.removeprefix("/s3"), headers={"range": "bytes=4194300-4200000"},
                    wanted=206)
    check(ranged.body == files[changed][4194300:4200001], "a range has other bytes")
    bring_back(cluster, dead)
    fsck(cluster)
    check_equal(metric(rest, 'zdfs_pool_nodes{pool="cold",to="store"}'), 6, "the metric")


@test
@about_failures
@keeps_history
def restic_works_on_a_coded_pool_while_two_nodes_are_killed(t):
    [restic] = [program for program in PROGRAMS if program.bucket == "restic"]
    if not os.path.exists(restic.needs):
        raise Skipped(f"needs {restic.needs}")
    cluster = add_coded_pool(s3_cluster(t, storages=7, replicas=3, settings=PATIENT), "/s3")
    tree = make_tree(t.path("tree"), *((2000, 512 * MIB) if t.full else (12, 11 * MIB)))
    day = Day(cluster, s3_of(add_user(administrator(cluster), "ada")), restic, tree)
    wait_until(day.pause_in_upload, "an upload", 600)
    day.signal(signal.SIGCONT)
    kill_two(cluster)
    day.go_on()


@test
@about_failures
def random_calls_on_a_coded_pool_give_the_right_results_while_two_nodes_are_killed(t):
    need_fuse()
    cluster = coded_cluster(t, prepare=packing())
    runner = Runner(OneMount(t, cluster=cluster))
    seeds = 100 if t.full else 6
    for seed in range(1, seeds + 1):
        if seed == seeds // 3:
            cluster.begin_shell(f"kill -9 {cluster.pid('storage-2')} {cluster.pid('storage-5')}")
        if failure := runner.run_seed(seed):
            raise Failed(f"seed {seed}: {failure}")
    cluster.wait_nodes("down", 2)


@test
@release
@about_failures
def fsx_passes_on_a_coded_pool_while_two_nodes_are_killed(t):
    if not (fsx := shutil.which("fsx")):
        raise Skipped("needs fsx of xfstests")
    cluster = coded_cluster(t, prepare=packing("2s"))
    mount = Mount(cluster)
    run = mount.begin(f"{fsx} -q -c 20 -l {12 * MIB} -o {3 * MIB} -N {5000 if t.full else 300} "
                      f"-P {t.directory} file")
    wait_until(lambda: cluster.status()["content"]["live"] >= 10 or not run.running(), "objects")
    check(run.running(), f"fsx has ended early: {run.out[-800:]}{run.err}")
    kill_two(cluster)
    t.note(run.finish(seconds=3600).out.splitlines()[-1])
