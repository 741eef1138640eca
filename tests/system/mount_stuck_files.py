"""Calls that wait for a dead storage node stop no other file of the mount. They wait for ten
minutes, so a call behind them fails its test."""
import os
import sys

from marks import about_failures
from mounting import Mount
from support import MIB, check, check_equal, make_bytes, read_bytes, test, wait_until, write_bytes

# Each second page, so that the kernel sends each one alone.
SCATTERED_READS = """
import os, sys
file = os.open(sys.argv[1], os.O_RDWR)
for offset in range(0, os.fstat(file).st_size, 8192):
    os.posix_fadvise(file, offset, 4096, os.POSIX_FADV_WILLNEED)
print("asked", flush=True)
os.read(file, 1)
"""


def cluster_with_weak_pool(t, copies):
    """The pool of /weak needs storage-2, and all others do not."""
    cluster = t.cluster(storages=2, replicas=2)
    cluster.ctl("pool", "create", "weak", "--replicas", str(copies), "--min-copies", str(copies))
    cluster.ctl("mkdir", "/weak", "/healthy")
    cluster.ctl("setattr", "--pool", "weak", "/weak")
    return cluster


def put_on_second_node(cluster, data, path):
    node = cluster.node_of("storage-2")

    def lies_there():
        cluster.put_bytes(data, path)
        return list(cluster.blocks(path)["nodes"]) == [str(node)]
    wait_until(lies_there, "a file on storage-2", 120)


def waits_in(mount, call):
    return [wait for wait in mount.listed()["status"]["waits"] if wait["call"] == call]


def check_healthy_files(here, there):
    """These calls need notices about pages and appends, reads, uploads and memory."""
    here.run("echo one > healthy/notes; cat healthy/notes")
    there.run("echo two >> healthy/notes; head -c 3M /dev/urandom > healthy/large")
    done = here.run("""cd healthy; exec 3<> notes; flock 3; cat notes; flock -u 3
        echo three >> notes; tail -n 1 notes
        dd if=large of=copy bs=128K conv=fsync; mkdir old; mv old new; sync .""")
    check_equal(done.out.split(), ["one", "two", "three"], "the notes")
    there.run("cmp healthy/large healthy/copy")


@test
@about_failures
def reads_that_wait_for_a_dead_node_stop_no_other_file(t):
    cluster, data = cluster_with_weak_pool(t, 1), make_bytes(3 * MIB)
    put_on_second_node(cluster, data, "/weak/0")
    names = [f"weak/{number}" for number in range(12)]
    for name in names[1:]:
        cluster.ctl("cp", "/weak/0", f"/{name}")
    here, there = Mount(cluster, "write-back"), Mount(cluster)
    cluster.stop("storage-2")
    cluster.wait_nodes("down", 1)
    readers = [here.begin(f"head -c 3M {name} > {t.path(name[5:])}") for name in names[1:]]
    wait_until(lambda: len({wait["ino"] for wait in waits_in(here, "read")}) == len(readers),
               "that all readers wait")
    readers.append(here.begin(f"{sys.executable} -c '{SCATTERED_READS}' weak/0"))
    wait_until(lambda: "asked" in readers[-1].out, "that the kernel takes 384 reads of one file")
    there.run("for file in weak/*; do echo more >> $file; done")
    readers += [here.begin(f": < {name}") for name in names]  # each one waits for a notice

    check_healthy_files(here, there)
    listed = here.run("ls weak > /dev/null; touch weak/new; stat -c %s weak/1")
    check_equal(int(listed.out), len(data + b"more\n"), "the size of a file with a waiting read")
    check(readers[0].running(), "a reader has not waited")
    cluster.start("storage-2")
    for reader in readers:
        reader.finish()
    check_equal(read_bytes(t.path("1")), data, "what a waiting reader gets")


@test
@about_failures
def writes_that_wait_for_a_dead_node_stop_no_other_file(t):
    """The writers fill the memory for writes, and all places for uploads."""
    cluster, data = cluster_with_weak_pool(t, 2), make_bytes(2 * MIB)
    source = write_bytes(t.path("source"), data)
    here, there = Mount(cluster, "memory=64M"), Mount(cluster)
    cluster.freeze("storage-2")
    writers = [here.begin(f"dd if={source} of=weak/{number} bs=1M") for number in range(40)]
    cluster.wait_nodes("down", 1)
    wait_until(lambda: len(os.listdir(there / "weak")) == len(writers) and waits_in(here, "write"),
               "that writers wait for memory")

    check_healthy_files(here, there)
    check(all(writer.running() for writer in writers), "a writer has not waited")
    cluster.thaw("storage-2")
    for number, writer in enumerate(writers):
        writer.finish()
        check_equal(read_bytes(there / f"weak/{number}"), data, "the file of a waiting writer")
