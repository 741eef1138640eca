"""Machines in namespaces of their own, on a switch without a route out. To kill the first process
of a machine is a power cut."""
import contextlib
import ctypes
import glob
import os
import random
import shlex
import signal
import subprocess

from mounting import need_fuse
from support import Run, Skipped, check, read_bytes, status_field, wait_until, write_bytes

NEW_NETWORK = 0x40000000
SWITCH = "10.77.0.1"  # the test itself has this address
LIBC = ctypes.CDLL(None, use_errno=True)
SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "kube_machine.sh")
# A process that the test has started ends with the test, also after a kill.
TIED = ("setpriv", "--pdeathsig", "KILL")


def ip(*lines):
    subprocess.run(["ip", "-batch", "-"], input="\n".join(lines), text=True, check=True)


class Switch:
    """A new network namespace. Inside `with`, this thread and its children are in it."""

    def __init__(self):
        need_fuse()
        self.outer = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        if LIBC.unshare(NEW_NETWORK) != 0:
            raise Skipped("needs network namespaces")
        self.inner = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        try:
            ip("link set lo up", "link add switch type bridge", "link set switch up",
               "link set switch address 02:00:00:00:00:01", f"address add {SWITCH}/24 dev switch")
            write_bytes("/proc/sys/net/ipv4/ip_forward", b"1")
        finally:
            self.__exit__()

    def __enter__(self):
        check(LIBC.setns(self.inner, NEW_NETWORK) == 0, "the test cannot enter its network")
        return self

    def __exit__(self, *_):
        check(LIBC.setns(self.outer, NEW_NETWORK) == 0, "the test cannot leave its network")


def own_cgroups():
    """The folder of this process in each hierarchy, by the name of the hierarchy."""
    found = {}
    for line in read_bytes("/proc/self/cgroup").decode().splitlines():
        _, name, path = line.split(":", 2)
        top = "/sys/fs/cgroup/" + (name.removeprefix("name=") or "unified")
        if not name and not os.path.isdir(top):
            top = "/sys/fs/cgroup"
        if os.access(f"{top}{path}/cgroup.procs", os.W_OK):
            found[name or "unified"] = top + path.rstrip("/")
    return found


class Machine:
    def __init__(self, t, name, number, paths=(), only_v2=False):
        """It can write to the folder of `t`, and read `paths`. `only_v2` is about cgroups."""
        self.t, self.name, self.number, self.paths = t, name, number, [t.bin, *paths]
        self.address = f"10.77.0.{10 + number}"
        self.home = t.path(name)
        self.runs, self.first, self.pid = [], None, 0
        own = f"/zdfs-test-{random.SystemRandom().getrandbits(48):x}"
        self.cgroups = {name: path + own for name, path in own_cgroups().items()
                        if name == "unified" or not only_v2}
        if not self.cgroups:
            raise Skipped("needs cgroups of its own")
        os.makedirs(self.home)
        write_bytes(f"{self.home}/hosts", f"127.0.0.1 localhost\n{self.address} {name}\n".encode())
        write_bytes(f"{self.home}/resolv.conf", f"nameserver {SWITCH}\n".encode())
        t.at_end(self.cut_power)

    def _begin(self, command, environment=None):
        joins = "".join(f"echo $$ >{shlex.quote(path)}/cgroup.procs && "
                        for path in self.cgroups.values())
        variables = {"PATH": f"{self.t.bin}:/usr/sbin:/usr/bin:/sbin:/bin", "TMPDIR": "/run/tmp"}
        return Run(["sh", "-c", joins + 'exec "$@"', "sh", *TIED, *command], self.t.directory,
                   variables | (environment or {}))

    def boot(self):
        for path in self.cgroups.values():
            os.mkdir(path)
            for name in ("cpuset.cpus", "cpuset.mems") * path.startswith("/sys/fs/cgroup/cpuset"):
                write_bytes(f"{path}/{name}", read_bytes(f"{path}/../{name}"))
        self.first = self._begin([
            "unshare", "--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup", "--fork",
            "--kill-child", SCRIPT, self.home, self.name, self.t.directory, " ".join(self.cgroups),
            *self.paths])

        def is_up():
            check(self.first.running(), f"{self.name} does not boot: {self.first.err}")
            return "is up" in self.first.out
        wait_until(is_up, f"the boot of {self.name}", 120)
        outer = self.first.process.pid
        self.pid = int(read_bytes(f"/proc/{outer}/task/{outer}/children"))
        port = f"port{self.pid}"
        ip(f"link add {port} type veth peer name eth0 address 02:00:00:00:01:{self.number:02x} "
           f"netns {self.pid}", f"link set {port} master switch up")
        self.sh(f"ip link set lo up && ip address add {self.address}/24 dev eth0 && "
                f"ip link set eth0 up && ip route add default via {SWITCH} && "
                "echo 1 >/proc/sys/net/ipv4/ip_forward")
        return self

    def begin(self, *command, environment=None):
        run = self._begin(["nsenter", f"--target={self.pid}", "--all", "--root", "--wd", *command],
                          environment)
        self.runs.append(run)
        return run

    def sh(self, script, wanted=0):
        return self.begin("sh", "-c", script).finish(wanted).out

    def outside(self, path):
        """The path by which the test reaches a file of the machine."""
        return f"/proc/{self.pid}/root{path}"

    @contextlib.contextmanager
    def cut_off(self):
        ip(f"link set port{self.pid} nomaster")
        try:
            yield
        finally:
            ip(f"link set port{self.pid} master switch")

    def mounts(self):
        """The source of each mount of ZDFS, by its mount point."""
        lines = map(str.split, read_bytes(f"/proc/{self.pid}/mountinfo").decode().splitlines())
        return {each[4]: each[-2] for each in lines if each[-3] == "fuse.zdfs"}

    def members(self, group=""):
        """The processes in that cgroup and below it."""
        top = next(iter(self.cgroups.values()))
        pids = []
        for path in glob.glob(f"{top}/{group}/**/cgroup.procs", recursive=True):
            with contextlib.suppress(OSError):
                pids += map(int, read_bytes(path).split())
        return pids

    def mount_processes(self, handle=""):
        """The keeper and the worker of each mount of that volume."""
        parents = {}
        for pid in self.members("zdfs-mounts"):
            with contextlib.suppress(OSError):
                words = read_bytes(f"/proc/{pid}/cmdline").decode().split("\0")
                if words[0].endswith("mount.zdfs") and any(f"zdfs:{handle}" in w for w in words):
                    parents[pid] = status_field(pid, "PPid")
        return [(parent, pid) for pid, parent in parents.items() if parent in parents]

    def cut_power(self):
        if self.first and self.first.running() and self.pid:
            os.kill(self.pid, signal.SIGKILL)
        for run in [*self.runs, *filter(None, [self.first])]:
            run.end()
        self.runs, self.first, self.pid = [], None, 0

        def are_gone():
            for top in self.cgroups.values():
                for folder, _, _ in os.walk(top, topdown=False):
                    with contextlib.suppress(OSError):
                        os.rmdir(folder)
            return not any(map(os.path.exists, self.cgroups.values()))
        wait_until(are_gone, f"the end of all processes of {self.name}", 120)
