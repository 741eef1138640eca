"""Disks of a node are replaced, and the status says no more and no less than is wrong."""
import os
import shutil
import subprocess

from context import Context
from marks import about_failures, separate_daemons, shows
from mounts import Disk, is_ready
from repair import Files, blocks_on, fsck, node_status
from support import MIB, Run, check, check_equal, read_bytes, test, wait_until

SMALL = '[storage]\nsegment-size = "256M"\n'


class TwoDisks:
    """The second node of a cluster with keys, which has two data directories."""

    def __init__(self, t: Context, first: str, second: str) -> None:
        self.context = t
        self.cluster = t.cluster(storages=1, replicas=1, secure=True, settings=SMALL)
        self.environment = dict(os.environ, STATE_DIRECTORY=t.path("state"))
        self.flags = ["--config", self.cluster.node_conf, "--listen", "tcp://127.0.0.1:0", "--host",
                      "two", "--segment-size", "256M", "--data", first, "--data", second]
        self.run = self.start("--join-token",
                              self.cluster.ctl("--json", "node", "token").report["token"])
        self.cluster.ctl("pool", "set", "default", "--replicas", "2")
        self.wait_healthy()
        self.files = Files(t, self.cluster, 1, 8 * MIB)
        wait_until(lambda: blocks_on(self.cluster, 2) == 8, "a copy of each block on the node")

    def dfsd(self, *arguments: str) -> Run:
        run = Run([os.path.join(self.context.bin, "dfsd"), *arguments], self.context.directory,
                  self.environment)
        self.cluster.runs.append(run)
        return run

    def start(self, *flags: str) -> Run:
        run = self.run = self.dfsd("storage", *self.flags, *flags)
        wait_until(lambda: is_ready(run) and " joined" in run.err, "the node joins")
        self.cluster.wait_nodes("up", 2)
        return run

    def wait_healthy(self) -> None:
        wait_until(lambda: self.cluster.status()["health"] == "ok", "a healthy cluster", 60)

    def check_one_disk_failed(self) -> None:
        check_equal(node_status(self.cluster, 2)["heartbeat"]["directories_failed"], 1, "failed")
        reason = self.cluster.status()["reason"]
        check("has lost 1 of its 2 disks" in reason and "is full" not in reason, reason)

    def check_healed(self) -> None:
        wait_until(lambda: blocks_on(self.cluster, 2) == 8, "the lost copies are replaced", 60)
        self.wait_healthy()
        fsck(self.cluster)


@test
@shows("deploy/manual/operate/recovery.md")
@separate_daemons
def disks_a_new_one_at_the_old_path_takes_one_command(t: Context) -> None:
    """It is the first disk, where the node made its key."""
    first, second = t.path("first"), t.path("second")
    node = TwoDisks(t, first, second)
    node.run.end()
    shutil.rmtree(first)
    node.start()
    node.check_one_disk_failed()
    check(f"dfsd new-disk --dir {first}" in node.run.err, node.run.err)
    used = node.dfsd("new-disk", "--dir", second).finish(wanted=2)
    check("holds data" in used.err, used.err)
    node.dfsd("new-disk", "--dir", first).finish()
    node.run.end()
    node.start()
    node.check_healed()
    check(not os.path.exists(first + "/new-disk"), "the directory would count as new for ever")


@test
@separate_daemons
def disks_a_new_one_that_is_mounted_takes_no_command(t: Context) -> None:
    disk = Disk(t, "disk")
    data = disk.path + "/zdfs"
    node = TwoDisks(t, t.path("first"), data)
    node.run.end()
    disk.unmount()
    check("not mounted" in node.dfsd("new-disk", "--dir", data).finish(wanted=3).err, "the guard")
    node.start()
    node.check_one_disk_failed()
    check_equal(os.listdir(disk.path), [], "what is written below the mount point")
    node.run.end()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "zdfs-test", disk.path], check=True)
    node.start()
    node.check_healed()
    check(b"node=2" in read_bytes(data + "/identity"), "the new disk is not the node's")


@test
@about_failures
def health_of_a_new_cluster_names_no_refused_connections(t: Context) -> None:
    cluster = t.cluster(heads=3, storages=2, secure=True, settings=SMALL)
    for restarted in (False, True):
        if restarted:
            cluster.kill_at_once(["head-1", "head-2", "head-3"])
            for name in ("head-1", "head-2", "head-3"):
                cluster.start(name)
            cluster.wait_heads(3)
            cluster.wait_nodes("up", 2)
        for head in (1, 2, 3):
            cluster.ctl("head", "transfer", str(head))
            status = cluster.ctl("cluster", "status").out
            check("\nrefused" not in status, status)
