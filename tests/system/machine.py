"""A machine to install packages on: a file system of its own, over another one that stays as it is.

What is written goes to memory and is gone with the machine. It has its own mounts and, unless it is
`online`, its own network with nothing but the addresses it is given. Needs root."""
import os
import subprocess

from support import Failed, Run, Skipped, check

SETUP = """set -e
mount -t tmpfs tmpfs "$1"
mkdir "$1/changes" "$1/work" "$1/root"
mount -t overlay overlay -o "lowerdir=$2,upperdir=$1/changes,workdir=$1/work" "$1/root"
mount -t proc proc "$1/root/proc"
mount --rbind /dev "$1/root/dev"
mount -t tmpfs tmpfs "$1/root/run"
mkdir "$1/root/run/shared"
mount --bind "$3" "$1/root/run/shared"
ip link set lo up
echo ready
exec cat"""
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


class Machine:
    """`base` is what it starts as; /run/shared on it is the folder `shared` of this one."""

    def __init__(self, t, shared, base="/", online=False):
        if os.geteuid() != 0:
            raise Skipped("needs root, for a file system of its own")
        self.t, directory = t, t.path(f"machine-{len(t.ends)}")
        self.root = os.path.join(directory, "root")
        os.mkdir(directory)
        # It ends, and its mounts with it, when nobody holds the other end of the pipe any more.
        self.keeper = subprocess.Popen(
            ["unshare", "--mount", *([] if online else ["--net"]), "sh", "-c", SETUP, "sh",
             directory, base, shared],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        t.at_end(self.close)
        if self.keeper.stdout.readline() != "ready\n":
            raise Skipped(f"no file system of its own: {self.keeper.stderr.read().strip()}")
        self.inside = ["nsenter", "--root", f"--target={self.keeper.pid}", "--mount", "--net"]

    def close(self):
        self.keeper.communicate()

    def begin(self, *command, user="root", before="", environment=None, stdin=None):
        """Starts a command there; `before` is a script that runs first, outside of its root, with
        mounts that nobody else sees."""
        words = ["unshare", "--mount", "--uts", "sh", "-ec", f'{before}\nexec chroot "$@"', "sh",
                 f"--userspec={user}", self.root, *command]
        return Run([*self.inside, *words], self.t.directory,
                   {"PATH": PATH, "HOME": "/root", "LC_ALL": "C.UTF-8",
                    "DEBIAN_FRONTEND": "noninteractive", **(environment or {})}, stdin=stdin)

    def run(self, *command, wanted=0, seconds=120, stdin=None):
        """Runs it to its end; what it printed."""
        run = self.begin(*command, stdin=stdin)
        if run.wait(seconds) != wanted:
            raise Failed(f"{' '.join(command)} ended with {run.code}: {run.out[-1500:]}{run.err}")
        return run.out

    def has(self, path):
        return self.begin("test", "-e", path).wait() == 0

    def check_mode(self, path, wanted):
        """Mode, owner and group, as `700 zdfs zdfs`."""
        got = self.run("stat", "-c", "%a %U %G", path).strip()
        check(got == wanted, f"{path} is {got}, not {wanted}")
