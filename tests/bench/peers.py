"""Starts MooseFS, GlusterFS and SeaweedFS, if they are installed. This needs root.

    apt-get install --no-install-recommends moosefs-master moosefs-chunkserver moosefs-client
    apt-get install --no-install-recommends glusterfs-server glusterfs-client

SeaweedFS is the one program `weed`, which must be on PATH.

Each peer gets its own namespaces for network, mounts and processes. The first process there reads
a pipe from the benchmark. When the pipe closes, the kernel removes all servers and mounts.
"""
import contextlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import gfapi_stream
from measures import cpu_of
from support import MIB, Failed, wait_until
from systems import COPIES, NODES, System, Timing

ADDRESS = "10.0.0.1"  # MooseFS and GlusterFS refuse 127.0.0.1
VOLUME = "bench"
MOOSE_PROGRAMS = ("mfsmaster", "mfschunkserver", "mfsmount")
GLUSTER_PROGRAMS = ("glusterd", "gluster", "glusterfs")
CACHE_SECONDS = 1.1  # the mounts remember names and attributes for a second
FIRST_PROCESS = f"""
ip link set lo up
ip link add eth0 type bridge
ip address add {ADDRESS}/24 dev eth0
ip link set eth0 up
mount -t tmpfs none /run
echo ready
cat
exit
"""


class Peer(System):
    """A peer works through its mount."""

    def __init__(self, context: Any, name: str) -> None:
        super().__init__(context, name, os.path.abspath(context.path(name)))
        self.mount = self.folder("mount")
        self.holder = subprocess.Popen(
            ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec",
             FIRST_PROCESS], stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)
        context.at_end(self.holder.communicate)
        if not self.holder.stdout or self.holder.stdout.readline() != b"ready\n":
            raise Failed(f"{name} got no namespaces; try --no-peers")
        self.inside = ["nsenter", f"--target={self.holder.pid}", "--net", "--mount",
                       f"--pid=/proc/{self.holder.pid}/ns/pid_for_children"]

    def folder(self, name: str) -> str:
        path = os.path.join(self.directory, name)
        os.makedirs(path, exist_ok=True)
        return path

    def cpu_seconds(self) -> float:
        proc, seconds = f"/proc/{self.holder.pid}/root/proc", 0.0
        for pid in filter(str.isdigit, os.listdir(proc)):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                seconds += cpu_of(pid, proc)
        return seconds

    def put(self, local: str, remote: str) -> Timing:
        return self.timed("dd", f"if={local}", f"of={self.mount}{remote}", "bs=1M", "conv=fsync")

    def get(self, remote: str, local: str) -> Timing:
        source = f"if={self.mount}{remote}"
        self.run("dd", source, "iflag=nocache", "count=0")  # empties the client's page cache
        return self.timed("dd", source, f"of={local}", "bs=1M")

    def remove(self, remote: str) -> None:
        self.run("rm", self.mount + remote)

    def mkdir(self, remote: str) -> None:
        self.run("mkdir", self.mount + remote)

    def ls(self, remote: str, count: int = 1) -> Timing:
        return self.timed("ls", self.mount + remote, count=count)

    def load(self, operation: str, folder: str, count: int, clients: int, size: int = 0) -> Timing:
        if operation in ("read", "stat"):
            time.sleep(CACHE_SECONDS)
        return self.program("dfs_limits", "files", operation, self.mount + folder, count, clients,
                            size)


class MooseFS(Peer):
    """The chunk servers sync their data. The master does not sync its log."""

    def __init__(self, context: Any) -> None:
        super().__init__(context, "MooseFS")
        Path(self.folder("master"), "metadata.mfs").write_text("MFSM NEW")
        exports = self.write("exports", "* / rw,alldirs,admin,maproot=0:0")
        self.serve("mfsmaster", "master", f"EXPORTS_FILENAME = {exports}")
        for node in range(NODES):
            disks = self.write(f"disks-{node}", self.folder(f"data/{node}"))
            self.serve("mfschunkserver", f"node-{node}", f"HDD_CONF_FILENAME = {disks}",
                       f"MASTER_HOST = {ADDRESS}", f"CSSERV_LISTEN_PORT = {9500 + node}",
                       "HDD_FSYNC_BEFORE_CLOSE = 1")
        self.run("mfsmount", self.mount, "-H", ADDRESS, "-o", "mfsnice=0")
        self.run("mfssetgoal", COPIES, self.mount)
        self.run("mfssettrashtime", 0, self.mount)
        wait_until(lambda: round(self.room_in(self.mount) / self.room_in(self.directory)) >= NODES,
                   "all chunk servers offer their space")

    def room_in(self, path: str) -> int:
        return int(self.run("df", "--output=avail", path).split()[-1])

    def write(self, name: str, *lines: str) -> Path:
        path = Path(self.directory, name + ".cfg")
        path.write_text("\n".join(lines) + "\n")
        return path

    def serve(self, program: str, name: str, *settings: str) -> None:
        path = self.write(name, "WORKING_USER = root", "WORKING_GROUP = root", "NICE_LEVEL = 0",
                          f"DATA_PATH = {self.folder(name)}", *settings)
        self.run(program, "-c", path, "start")


class SeaweedFS(Peer):
    """The filer has its built-in store. By default, neither it nor the volume servers sync."""

    def __init__(self, context: Any) -> None:
        super().__init__(context, "SeaweedFS")
        master, filer = f"{ADDRESS}:9333", f"{ADDRESS}:8888"
        copies = f"00{COPIES - 1}"  # further copies in the same rack
        self.serve("master", "master", f"-ip={ADDRESS}", "-mdir=.", "-peers=none",
                   "-telemetry=false", f"-defaultReplication={copies}", "-volumeSizeLimitMB=1024")
        for node in range(NODES):
            self.serve("volume", f"data/{node}", f"-ip={ADDRESS}", f"-port={9500 + node}",
                       f"-master={master}", "-dir=.", "-max=32")
        self.serve("filer", "filer", f"-ip={ADDRESS}", f"-master={master}",
                   "-localSocket=/run/filer.sock")
        wait_until(lambda: self.page(f"{master}/dir/status").count('"Url"') == NODES,
                   "all volume servers have joined", 120)
        wait_until(lambda: self.page(filer), "the filer answers", 120)
        self.serve("mount", "cache", f"-filer={filer}", f"-dir={self.mount}", "-cacheDir=.",
                   f"-replication={copies}", "-localSocket=/run/mount.sock")
        wait_until(lambda: self.mount in self.run("cat", "/proc/mounts"), "weed has mounted", 120)
        wait_until(self.has_volumes, "the master has made its volumes", 120)

    def has_volumes(self) -> bool:
        """Writes make them. A new master makes one, and then stalls writes for about 15 s."""
        self.run("dd", "if=/dev/zero", f"of={self.mount}/first", "count=8", "conv=fsync")
        return len(list(Path(self.directory).glob("data/*/*.dat"))) > COPIES

    def page(self, address: str) -> str:
        """Empty while the server does not answer."""
        try:
            return self.run("curl", "--silent", "--fail", "--noproxy", "*", f"http://{address}")
        except Failed:
            return ""

    def serve(self, role: str, folder: str, *flags: str) -> None:
        place, command = shlex.quote(self.folder(folder)), shlex.join(["weed", role, *flags])
        self.run("sh", "-ec", f"cd {place}; {command} >weed.log 2>&1 &")


class GlusterFS(Peer):
    """The volume has its default settings."""

    def __init__(self, context: Any, name: str = "GlusterFS") -> None:
        super().__init__(context, name)
        self.run("mount", "--bind", self.folder("log"), "/var/log/glusterfs")
        self.run("mount", "--bind", self.folder("state"), "/var/lib/glusterd")
        self.run("glusterd")
        bricks = [f"{ADDRESS}:{self.folder(f'data/{node}')}" for node in range(NODES)]
        volume = ("gluster", "--mode=script", "volume")
        self.run(*volume, "create", VOLUME, "replica", COPIES, *bricks, "force")
        self.run(*volume, "start", VOLUME)
        self.run("glusterfs", f"--volfile-server={ADDRESS}", f"--volfile-id={VOLUME}", self.mount)


class Libgfapi(GlusterFS):
    """Large files go through the library of GlusterFS.

    That favours the peer: it touches no local file, and its clock leaves the connecting out.
    """

    def __init__(self, context: Any) -> None:
        super().__init__(context, "libgfapi")
        self.mib: dict[str, int] = {}

    def stream(self, direction: str, remote: str) -> Timing:
        return dict(json.loads(self.run(sys.executable, gfapi_stream.__file__, ADDRESS, VOLUME,
                                        direction, remote, self.mib[remote])))

    def put(self, local: str, remote: str) -> Timing:
        self.mib[remote] = os.path.getsize(local) // MIB
        return self.stream("write", remote)

    def get(self, remote: str, local: str) -> Timing:
        return self.stream("read", remote)


def can_start(name: str, *programs: str) -> bool:
    needs = [each for each in ("unshare", "nsenter", "ip", *programs) if not shutil.which(each)]
    if os.geteuid() != 0 or not os.path.exists("/dev/fuse"):
        needs.append("root and /dev/fuse")
    if needs:
        print(f"{name} is left out: it needs {', '.join(needs)}", file=sys.stderr)
    return not needs


def start_mounts(context: Any) -> list[System]:
    found: list[System] = []
    if can_start("MooseFS", *MOOSE_PROGRAMS):
        found.append(MooseFS(context))
    if can_start("GlusterFS", *GLUSTER_PROGRAMS):
        found.append(GlusterFS(context))
    return found


def start_libraries(context: Any) -> list[System]:
    return [Libgfapi(context)] if can_start("libgfapi", *GLUSTER_PROGRAMS) else []
