"""The file systems that the mount's benchmark compares. Each is a directory to work in."""
import argparse
import os
import subprocess
import sys
from typing import Any, Sequence

import mount_timer
import peers
from head_rates import heads_label
from kernel_counts import costs_of, disk_flushes
from measures import cpu_of, output_of
from mounting import Mount, has_write_back
from server_cluster import ServerCluster
from support import wait_until
from systems import COPIES, NODES

USUAL = ("default", "write-back", "old", "moosefs", "seaweedfs", "local")
ALL = (*USUAL, "null")
Counts = dict[str, float | None]  # None where a build does not tell


class Subject:
    write_back = False
    keeps_content = True
    pid: int | None = None  # of the process that serves the kernel

    def __init__(self, name: str, directory: str, inside: Sequence[str] = ()) -> None:
        self.name = name
        self.directory = directory
        self.inside = inside  # these words move a command to the host of the mount

    def timed(self, folder: str, *work: object, writes: bool = True) -> float:
        """Runs mount_timer.py in a folder of the subject."""
        barrier = ["--barrier"] if writes and self.write_back else []
        return float(output_of(*self.inside, "env", f"--chdir={self.directory}/{folder}",
                               sys.executable, os.path.abspath(mount_timer.__file__), *barrier,
                               *work))

    def counts(self) -> Counts:
        return {}

    def costs(self) -> Counts:
        """The kernel counts these, so a look at them costs the subject nothing."""
        return {"flushes of all disks": disk_flushes()}

    def cpu_seconds(self) -> float | None:
        return None if self.pid is None else cpu_of(self.pid)


class Zdfs(Subject):
    """A mount of a directory that no other subject uses."""

    def __init__(self, cluster: Any, label: str, mode: str) -> None:
        self.cluster = cluster
        self.remote = "/" + mode
        self.write_back = mode == "write-back"
        cluster.ctl("mkdir", self.remote)
        self.mount = Mount(cluster, *(["write-back"] if self.write_back else []), path=self.remote)
        self.pid = self.mount.pid
        super().__init__(f"{mode}, {label}", self.mount.directory)

    def counts(self) -> Counts:
        return {"requests": self.mount.listed()["status"].get("requests"),
                "log entries": self.cluster.status().get("applied")}

    def costs(self) -> Counts:
        return {**costs_of([self.mount.pid, *map(self.cluster.pid, self.cluster.names)]),
                **super().costs()}


class NullFs(Subject):
    keeps_content = False

    def __init__(self, context: Any, program: str) -> None:
        super().__init__("null", context.path("null"))
        os.mkdir(self.directory)
        process = subprocess.Popen([program, self.directory])
        context.at_end(lambda: (process.terminate(), process.wait()))
        wait_until(lambda: os.path.ismount(self.directory), "the file system that does nothing")
        self.pid = process.pid


def leave_out(name: str, reason: str) -> None:
    print(f"{name} is left out: {reason}", file=sys.stderr)


def start_peers(context: Any, wanted: Sequence[str]) -> list[Subject]:
    found: list[peers.Peer] = []
    if "moosefs" in wanted and peers.can_start("MooseFS", *peers.MOOSE_PROGRAMS):
        found.append(peers.MooseFS(context))
    if "seaweedfs" in wanted and peers.can_start("SeaweedFS", "weed", "curl"):
        found.append(peers.SeaweedFS(context))
    return [Subject(peer.name, peer.mount, peer.inside) for peer in found]


def start_mounts(context: Any, heads: int, modes: Sequence[str], servers: bool) -> list[Subject]:
    """The modes share a cluster, so that fewer idle processes take the processor."""
    if not modes:
        return []
    label = heads_label(heads)
    if servers:
        cluster: Any = ServerCluster(context, context.path(f"servers-{heads}"))
        context.clusters.append(cluster)
        cluster.up(heads).wait_heads(heads)
        label = label.replace("head", "server")
    else:
        cluster = context.cluster(heads=heads, storages=NODES, replicas=COPIES)
    return [Zdfs(cluster, label, mode) for mode in modes]


def start(context: Any, old_context: Any, options: argparse.Namespace) -> list[Subject]:
    wanted = options.subjects
    modes = [mode for mode in ("default", "write-back") if mode in wanted]
    if "write-back" in modes and not has_write_back(context.bin):
        leave_out("write-back", "mount.zdfs --help does not name it")
        modes.remove("write-back")
    others = start_peers(context, wanted)  # first, or their namespaces would hold our mounts
    subjects: list[Subject] = []
    for heads in options.heads:
        subjects += start_mounts(context, heads, modes, options.servers)
        if old_context and "old" in wanted:
            subjects += start_mounts(old_context, heads, ["old"], options.servers)
    subjects += others
    if "local" in wanted:
        os.mkdir(context.path("local"))
        subjects.append(Subject("local disk", context.path("local")))
    if "null" in wanted:
        program = os.path.join(context.bin, "dfs_null_fs")
        if os.access(program, os.X_OK):
            subjects.append(NullFs(context, program))
        else:
            leave_out("null", "build the target dfs_null_fs")
    return subjects
