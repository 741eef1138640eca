"""Data directories on disks of their own, which are not always mounted."""
import configparser
import glob
import os
import shutil
import subprocess

from addresses import free_port
from context import Context
from marks import separate_daemons
from support import ROOT, Run, Skipped, check, check_equal, read_bytes, test, wait_until


class Disk:
    """A disk of a test that can be taken away and come back with what it holds."""

    def __init__(self, t: Context, name: str) -> None:
        self.path = t.path(name)
        self.kept = t.path(name + ".kept")
        os.makedirs(self.path)
        os.makedirs(self.kept)
        self._run("mount", "-t", "tmpfs", "-o", "size=64m", "zdfs-test", self.kept)
        t.at_end(lambda: subprocess.run(["umount", "-l", self.kept], check=False))
        t.at_end(lambda: subprocess.run(["umount", "-l", self.path], check=False,
                                        capture_output=True))
        self.mount()

    def _run(self, *command: str) -> None:
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Skipped(f"{' '.join(command)}: {done.stderr.strip()}")

    def mount(self) -> None:
        self._run("mount", "--bind", self.kept, self.path)

    def unmount(self) -> None:
        self._run("umount", self.path)


def is_ready(run: Run) -> bool:
    check(run.running(), f"{run} ended: {run.err}")
    return "ready" in run.out


@test
@separate_daemons
def a_disk_that_is_not_mounted_is_no_new_node(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1)
    token = cluster.ctl("node", "token", "--uses", "2").out.strip()
    environment = dict(os.environ, STATE_DIRECTORY=t.path("state"), DFS_JOIN_TOKEN=token)
    dfsd = os.path.join(t.bin, "dfsd")
    disk, second = Disk(t, "disk"), Disk(t, "second")
    roles = {
        "storage": [dfsd, "storage", "--config", cluster.node_conf, "--listen",
                    "tcp://127.0.0.1:0", "--data", disk.path + "/zdfs"],
        "head": [dfsd, "head", "--insecure", "--listen",
                 f"tcp://127.0.0.1:{free_port()}", "--data", disk.path + "/head", "--bootstrap"],
    }
    for role, command in roles.items():
        first = Run(command, t.directory, environment)
        wait_until(lambda run=first: is_ready(run), f"the first start of a {role}", 60)
        first.process.terminate()
        first.finish()
    number = sum(node["view"]["state"] > 0 for node in cluster.status()["nodes"])
    disk.unmount()
    for role, command in roles.items():
        without = Run(command, t.directory, environment).finish(wanted=3, seconds=30)
        check("not mounted at " + disk.path in without.err, f"{role}: {without.err}")
        check_equal(os.listdir(disk.path), [], f"what a {role} leaves on the system disk")
    check_equal(len(cluster.status()["nodes"]), number, "storage nodes of the cluster")
    disk.mount()
    identity = read_bytes(disk.path + "/zdfs/identity")
    # With a second disk, and then without that.
    both = [*roles["storage"], "--data", second.path + "/zdfs"]
    for missing in (False, True):
        if missing:
            second.unmount()
        run = Run(both, t.directory, environment)
        wait_until(lambda run=run: is_ready(run), "a start with two directories", 60)
        run.process.terminate()
        run.finish()
    check_equal(os.listdir(second.path), [], "what is made where a second disk is missing")
    check(identity.splitlines()[1] in read_bytes(disk.path + "/zdfs/identity"), "another node")


@test
@separate_daemons
def what_a_start_without_the_disk_left_is_not_its_data(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1)
    token = cluster.ctl("node", "token", "--uses", "2").out.strip()
    environment = dict(os.environ, STATE_DIRECTORY=t.path("state"), DFS_JOIN_TOKEN=token)
    disk = Disk(t, "disk")
    data = disk.path + "/zdfs"
    command = [os.path.join(t.bin, "dfsd"), "storage", "--config", cluster.node_conf, "--listen",
               "tcp://127.0.0.1:0", "--data", data]

    def start(what: str) -> None:
        run = Run(command, t.directory, environment)
        wait_until(lambda: is_ready(run), what, 60)
        run.process.terminate()
        run.finish()

    disk.unmount()
    start("a first start without the disk, of which nobody knows yet")
    disk.mount()
    start("a start with it")
    disk.unmount()
    for _ in range(2):
        without = Run(command, t.directory, environment).finish(wanted=3, seconds=30)
        check("not mounted at " + disk.path in without.err, without.err)
    # Somebody moves the data to the disk below, for good.
    shutil.rmtree(data)
    shutil.copytree(disk.kept + "/zdfs", data)
    start("a start with the data in another place")


@test
def services_wait_for_mounts_and_for_what_passes_by_itself(t: Context) -> None:
    units = sorted(glob.glob(os.path.join(ROOT, "deploy", "systemd", "*.service")))
    units.remove(os.path.join(ROOT, "deploy", "systemd", "zdfs-mounts.service"))  # no daemon
    check_equal(len(units), 5, "units")
    for path in units:
        unit = configparser.ConfigParser(strict=False, interpolation=None)
        unit.read(path)
        name = os.path.basename(path)
        check_equal(unit["Unit"]["StartLimitIntervalSec"], "0", f"{name} gives up at some time")
        check_equal(unit["Service"]["Restart"], "on-failure", name)
        ends = unit["Service"]["RestartPreventExitStatus"].split()
        check("2" in ends, f"{name} goes on with wrong settings")
        check(not {"1", "3", "4"} & set(ends), f"{name} does not wait for what comes late: {ends}")
        if name != "zdfs-gateway.service":
            check_equal(unit["Unit"]["RequiresMountsFor"], "/var/lib/zdfs", name)
    t.note(f"{len(units)} units")
