"""A machine whose first process is systemd, in namespaces of its own. Needs root.

Its files are those of this machine, under a layer in memory. It starts only the journal and what a
test enables. It sees the tunables of the kernel read-only, no device, and only its own cgroup."""
import os
import random
import signal
import subprocess

from machine import PATH
from support import Failed, Run, Skipped, read_bytes, wait_until

BOOT = r"""set -e
echo $$ >"$2/cgroup.procs"
exec unshare --mount --pid --uts --ipc --cgroup --fork --kill-child sh -ec '
mount -t tmpfs tmpfs "$1"
cd "$1"
mkdir changes work root
mount -t overlay overlay -o lowerdir=/,upperdir=changes,workdir=work root
rm -rf root/etc/systemd/system/* root/lib/systemd/system/*.wants root/etc/fstab
for folder in dev run sys tmp; do mount -t tmpfs -o mode=755 tmpfs root/$folder; done
chmod 1777 root/tmp
for device in null zero full random urandom tty; do cp -a /dev/$device root/dev/; done
mount -t proc proc root/proc
mount --bind -o ro root/proc/sys root/proc/sys
mount -t sysfs -o ro sysfs root/sys
mount -t cgroup2 cgroup2 root/sys/fs/cgroup
mkdir -p root/backup root/former
mount --bind "$2" root/backup
cd root
pivot_root . former
umount --lazy /former
exec setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-sys_rawio,-syslog \
  env -i container=zdfs-test /lib/systemd/systemd --unit=systemd-journald.service' sh "$1" "$3"
"""


def own_cgroup():
    """The folder of this process in the second version of cgroups."""
    mounts = [line.split() for line in read_bytes("/proc/mounts").decode().splitlines()]
    top = next((mount[1] for mount in mounts if mount[2] == "cgroup2"), None)
    if top is None or not os.access(top, os.W_OK):
        raise Skipped("needs a cgroup2 that it may write")
    return top + read_bytes("/proc/self/cgroup").decode().split("0::")[1].strip()


class BootedMachine:
    """It has the network of `host`, a machine of a Farm. Its /backup is the folder `shared`."""

    def __init__(self, host, shared):
        self.t = host.t
        directory = os.path.join(host.home, "machine")
        self.cgroup = os.path.join(own_cgroup(), f"zdfs-test-{random.getrandbits(48):x}")
        os.mkdir(directory)
        os.mkdir(self.cgroup)
        self.first = Run([*host.inside, "sh", "-c", BOOT, "sh", directory, self.cgroup, shared],
                         self.t.directory)
        self.t.at_end(self.cut_power)
        wait_until(self._has_booted, "systemd has started")

    def _pid(self):
        pid = self.first.process.pid
        return read_bytes(f"/proc/{pid}/task/{pid}/children").decode().strip()

    def _has_booted(self):
        if not self.first.running():
            raise Failed(f"the machine has ended: {self.first.err}")
        if not self._pid() or read_bytes(f"/proc/{self._pid()}/comm") != b"systemd\n":
            return False
        return self.begin("systemctl", "is-active", "systemd-journald").wait() == 0

    def begin(self, *command):
        return Run(["nsenter", "--all", f"--target={self._pid()}", *command], self.t.directory,
                   {"PATH": PATH, "HOME": "/root", "LC_ALL": "C.UTF-8"})

    def run(self, *command, wanted=0):
        run = self.begin(*command)
        if run.wait(180) != wanted:
            journal = self.begin("journalctl", "--no-pager", "--lines=30")
            journal.wait()
            raise Failed(f"{' '.join(command)} ended with {run.code}: {run.err}{journal.out}")
        return run.out + run.err

    def cut_power(self):
        if self.first.running():
            if pid := self._pid():
                os.kill(int(pid), signal.SIGKILL)
            self.first.wait()
        if os.path.exists(self.cgroup):
            remove = ["find", self.cgroup, "-depth", "-type", "d", "-delete"]
            wait_until(lambda: not subprocess.run(remove, capture_output=True, check=False).stderr,
                       "its cgroups are gone")
