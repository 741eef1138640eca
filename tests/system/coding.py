"""What the tests of erasure-coded pools share."""
import glob
import os

from repair import SETTINGS_WITHOUT_BALANCE, wait_whole
from support import check, wait_until

SETTINGS = SETTINGS_WITHOUT_BALANCE + 'scrub-rate = "0"\n'
# Nodes stay members while they are dead, so every read of their shards must decode.
PATIENT = SETTINGS.replace('repair-after = "2s"', 'repair-after = "1h"')


def add_coded_pool(cluster, directory="/", *flags, name="cold", bands=16):
    cluster.ctl("pool", "create", name, "--code", "4+2", "--groups", str(bands), *flags)
    cluster.ctl("mkdir", "-p", directory)
    cluster.ctl("setattr", "--pool", name, directory)
    wait_until(lambda: cluster.status()["health"] == "ok", "that all slots have a node")
    return cluster


def coded_cluster(t, settings=PATIENT, **options):
    """Seven nodes, and all files in a pool with 4+2."""
    return add_coded_pool(t.cluster(storages=7, settings=settings, **options))


def kill_two(cluster):
    names = ["storage-2", "storage-5"]
    cluster.kill_at_once(names)
    return names


def bring_back(cluster, names):
    for name in names:
        cluster.start(name)
    cluster.wait_nodes("up", 7)
    wait_whole(cluster)


def sum_of_heartbeats(cluster, field):
    """Of the nodes that are up, after each has sent a new heartbeat."""
    up = [node for node in cluster.status()["nodes"] if node["view"]["state"] == 1]
    cluster.wait_nodes("up", len(up))
    return sum(node["heartbeat"][field] for node in cluster.status()["nodes"]
               if node["view"]["state"] == 1)


def bytes_on_disks(cluster):
    """Of all segments, without the space that is allocated ahead."""
    total = 0
    for path in glob.glob(f"{cluster.directory}/data/storage-*/**/*.segment", recursive=True):
        with open(path, "rb") as file:
            at = 0
            while True:
                try:
                    begin = os.lseek(file.fileno(), at, os.SEEK_DATA)
                except OSError:
                    break
                at = os.lseek(file.fileno(), begin, os.SEEK_HOLE)
                total += at - begin
    check(total > 0, "the nodes have no segments")
    return total
