"""Pools that name a class of disks, on nodes with directories of several classes."""
import glob
import os

from context import Context
from marks import separate_daemons, shows
from mounts import is_ready
from repair import fsck, wait_whole
from support import MIB, Run, check, check_equal, make_bytes, read_bytes, test, wait_until

SETTINGS = '[head]\nbalance-within = 0\n[storage]\nsegment-size = "256M"\nclass = "slow"\n'


class Machine:
    """A node with the directories `a` and `b`; `a` is of class slow."""

    def __init__(self, t, cluster, name):
        self.context, self.cluster, self.name = t, cluster, name
        self.run = None

    def path(self, directory):
        return self.context.path(f"{self.name}-{directory}")

    def start(self, class_of_b):
        if self.run:
            self.run.end()
        token = self.cluster.ctl("--json", "node", "token").report["token"]
        self.run = Run(
            [os.path.join(self.context.bin, "dfsd"), "storage", "--config", self.cluster.node_conf,
             "--listen", "tcp://127.0.0.1:0", "--host", self.name, "--join-token", token,
             "--segment-size", "256M", "--capacity", "32M",
             "--data", self.path("a"), "--data", self.path("b"),
             "--class", "slow", "--class", f"{self.path('b')}={class_of_b}"],
            self.context.directory,
            dict(os.environ, STATE_DIRECTORY=self.context.path("state")))
        self.cluster.runs.append(self.run)
        wait_until(lambda: is_ready(self.run) and " joined" in self.run.err, "the node joins", 60)
        return self

    def blocks_in(self, directory, data):
        """How many blocks of 1 MiB of `data` lie in that directory."""
        stored = [read_bytes(path) for path in glob.glob(self.path(directory) + "/segments/*")]
        return sum(any(data[at:at + 64] in segment for segment in stored)
                   for at in range(0, len(data), MIB))


def holders(cluster):
    described = cluster.map()
    hosts = {node["node"]: node["host"] for node in described["nodes"]}
    return {hosts[node] for group in described["groups"] if group["pool"] == 1 and group["used"]
            for node in group["members"] + group["leaving"]}


@test
@shows("deploy/manual/operate/disk_classes.md")
@separate_daemons
def classes_a_pool_keeps_its_blocks_on_its_disks(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, settings=SETTINGS)
    one = Machine(t, cluster, "one").start("fast")
    refusal = cluster.ctl("pool", "create", "quick", "--class", "fast", wanted=4).err
    check("needs 2 nodes with disks of class fast" in refusal and "--class" in refusal, refusal)
    two = Machine(t, cluster, "two").start("fast")
    cluster.ctl("pool", "create", "quick", "--class", "fast", "--groups", "4")
    check("fast,slow" in cluster.ctl("node", "list").out, "node list shows the classes")
    check_equal([line.split()[-1] for line in cluster.ctl("pool", "list").out.splitlines()],
                ["CLASS", "any", "fast"], "the last column of pool list")
    cluster.wait_nodes("up", 3)  # their heartbeats tell their space
    classes = cluster.ctl("--json", "df").report["classes"]
    check_equal((classes[0]["name"], classes[0]["total_bytes"]), ("fast", 32 * MIB), "df")

    cluster.ctl("mkdir", "/quick")
    cluster.ctl("setattr", "--pool", "quick", "/quick")
    data = make_bytes(4 * MIB, 1)
    cluster.put_bytes(data, "/quick/file", "--block-size", "1M")
    wait_whole(cluster)
    for machine in (one, two):
        check_equal((machine.blocks_in("a", data), machine.blocks_in("b", data)), (0, 4),
                    f"blocks on the slow and on the fast disk of {machine.name}")

    # The only other node of the class takes over, and its repair keeps to the class too.
    three = Machine(t, cluster, "three").start("fast")
    one.start("slow")
    wait_until(lambda: holders(cluster) == {"two", "three"}, "the groups leave the first node", 120)
    check_equal((three.blocks_in("a", data), three.blocks_in("b", data)), (0, 4), "repaired blocks")
    check(cluster.get_bytes("/quick/file") == data, "the content of the file")
    fsck(cluster)
