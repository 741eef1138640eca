"""Mounts as mount(8) and fstab make them, their options, and the end of their processes."""
import errno
import os
import shlex
import signal
import subprocess

from marks import about_failures
from mounting import Mount, as_user, fails_with, need_fuse, token_for_others
from people import add_user, administrator
from support import (Run, Skipped, check, check_equal, is_alive, read_bytes, status_field, test,
                     wait_until, write_bytes)

USAGE = 2
NOBODY = 65534


class Machine:
    """A mount namespace that stands for a machine with the package and with udev's /dev/fuse.
    Scripts run in a directory with the mount point `m`; $O has the options that a mount needs."""

    def __init__(self, t, helpers="mount.zdfs mount.fuse.zdfs"):
        need_fuse()
        if subprocess.run(["unshare", "--mount", "true"], check=False).returncode != 0:
            raise Skipped("needs a mount namespace")
        self.cluster = t.cluster(storages=1, replicas=1, secure=False)
        self.cluster.ctl("chmod", "777", "/")
        self.top = t.path("machine")
        os.chmod(t.directory, 0o711)
        os.mkdir(self.top)
        self.keeper = self.cluster.begin_shell(f"""exec unshare --mount sh -ec '
            mount -t tmpfs none {self.top}; cd {self.top}; mkdir bin sbin
            mount --bind {t.bin} bin; mknod sbin/mount.fuse.zdfs c 0 0  # hides that of a package
            for name in {helpers}; do ln -sf {self.top}/bin/mount.zdfs sbin/$name; done
            mount -t overlay overlay -o lowerdir=sbin:/usr/sbin /usr/sbin
            mknod -m 666 fuse c 10 229; mount --bind fuse /dev/fuse
            touch fuse.conf; mount --bind fuse.conf /etc/fuse.conf
            install -m 644 $DFS_CONFIG conf; install -d -o nobody m home
            echo ready; exec sleep infinity'""")
        wait_until(lambda: "ready" in self.keeper.out or not self.keeper.running(), "the namespace")
        check(self.keeper.running(), self.keeper.err)

    def begin(self, script, uid=0):
        environment = {"PATH": f"{self.top}/bin:/usr/bin:/usr/sbin",
                       "DFS_CONFIG": f"{self.top}/conf", "DFS_TICKET_DIR": f"{self.top}/home",
                       "O": f"config={self.top}/conf,cache-size=0,log-file={self.top}/home/{uid}"}
        run = Run(["nsenter", f"--mount=/proc/{self.keeper.process.pid}/ns/mnt",
                   "setpriv", f"--reuid={uid}", f"--regid={uid}", "--clear-groups",
                   "sh", "-ec", f"cd {self.top}\n{script}"],
                  self.cluster.context.directory, environment)
        self.cluster.runs.append(run)
        return run

    def run(self, script, wanted=0, uid=0):
        return self.begin(script, uid).finish(wanted)

    def table(self, column):
        """What the mount table says of each mount at `m`."""
        told = self.run(f"findmnt -rn -o {column} -M {self.top}/m || true").out
        return [line.encode().decode("unicode_escape") for line in told.splitlines()]

    def check_options(self, what, present="", absent=""):
        (options,) = (set(line.split(",")) for line in self.table("OPTIONS"))
        check(set(present.split()) <= options and not set(absent.split()) & options,
              f"{what} gives {sorted(options)}")

    def listed(self, uid=0):
        return self.run("dfsctl --json mount list m", uid=uid).report


@test
def the_source_of_a_mount_is_no_local_path(t):
    machine = Machine(t)
    odd = "/a b,c\\d"
    machine.cluster.ctl("mkdir", odd)
    for uid, command, path in ((0, "mount -t zdfs zdfs:/", "/"), (0, "mount -t zdfs /", "/"),
                               (0, f"mount -t zdfs {shlex.quote('zdfs:' + odd)}", odd),
                               (NOBODY, f"dfsctl mount {shlex.quote(odd)}", odd)):
        machine.run(f"{command} m -o $O", uid=uid)
        check_equal(machine.table("SOURCE"), ["zdfs:" + path], f"the source after {command}")
        check_equal(machine.listed(uid)["path"], path, "the path in mount list")
        check("zdfs" not in machine.run("findmnt -n -o FSTYPE /").out, "findmnt / names the mount")
        machine.run("dfsctl umount m", uid=uid)
    # An older program wrote the bare path into the table.
    machine.run("exec 3<>/dev/fuse; mount -i --no-canonicalize -t fuse.zdfs /films $PWD/m "
                "-o fd=3,rootmode=40000,user_id=0,group_id=0")
    check_equal(machine.listed()["path"], "/films", "the path of an older mount")


@test
def a_worker_loads_its_libraries_at_its_start(t):
    machine = Machine(t)
    machine.run("""echo 'hosts: files [UNAVAIL=return] compat' > nsswitch.conf
        mount --bind nsswitch.conf /etc/nsswitch.conf; mount.zdfs zdfs:/ m -o $O""")
    mapped = read_bytes(f"/proc/{machine.listed()['status']['pid']}/maps").decode()
    machine.run("dfsctl umount m")
    for library in ("libcrypto", "libnss_compat"):
        check(library in mapped, f"the worker has not loaded {library}")


def mount_twice_and_remount(machine, kind):
    for source, more, present, absent in (("zdfs:/", "suid,dev", "", "nosuid nodev"),
                                          ("/", "defaults", "nosuid nodev", "")):
        machine.run(f"""echo {source} $PWD/m zdfs _netdev,x-systemd.automount,{more},$O 0 0 > fstab
            mount -T fstab -a; mount -T fstab -a; ln -sfn m link; mount.zdfs zdfs:/ link -o $O""")
        machine.check_options(more, present, absent)
        check_equal(machine.table("FSTYPE"), [kind], "the type")
        pid = machine.listed()["status"]["pid"]
        for table in ("-T fstab", ""):
            machine.run(f"mount {table} -o remount,ro,noexec $PWD/m")
            machine.check_options(f"remount {table}", present + " ro noexec", absent)
            check("Read-only" in machine.run("touch m/f", 1).err, "a write to a read-only mount")
            machine.run(f"mount {table} -o remount,rw,exec $PWD/m; touch m/f")
            machine.check_options(f"remount {table}", present + " rw", absent + " noexec")
        machine.run("mount -T fstab -o remount,suid,nodev $PWD/m")
        machine.check_options("remount,suid,nodev", "nodev", "nosuid")
        machine.run("dfsctl mount / m -o remount,ro")
        machine.check_options("a remount by dfsctl", "ro nodev", "nosuid")
        check_equal(machine.listed()["status"]["pid"], pid, "the process")
        machine.run("dfsctl umount m")
    check("no mount" in machine.run("mount.zdfs zdfs:/ m -o remount", 3).err, "without a mount")


@test
def mount_all_may_run_twice_and_remounts_keep_the_process(t):
    mount_twice_and_remount(Machine(t), "fuse.zdfs")


@test
def remounts_work_where_only_mount_zdfs_is_installed(t):
    mount_twice_and_remount(Machine(t, "mount.zdfs"), "fuse.mount.zdfs")


@test
def mount_options_reach_the_kernel(t):
    machine = Machine(t)
    for options, present, absent in (
            ("defaults", "nosuid nodev noatime", ""), ("suid", "nodev", "nosuid"),
            ("dev", "nosuid", "nodev"), ("suid,dev,nosuid", "nosuid", "nodev"),
            ("ro,noexec,sync,dirsync", "ro noexec sync dirsync", ""),
            ("lazytime,nosymfollow,nodiratime", "nosymfollow", "lazytime"),
            ("relatime", "noatime", "relatime"),
            ("iversion,silent,loud,mand,nofail,nostrictatime", "rw", ""),
            ("acl,user_xattr,nonempty,big_writes,max_read=131072,attr_timeout=0.5", "rw", "")):
        for command in ("mount -t zdfs", "mount.zdfs"):
            machine.run(f"{command} zdfs:/ m -o $O,{options}; ls m")
            machine.check_options(f"{command} -o {options}", present, absent)
            machine.run("dfsctl umount m")
    machine.run("mount.zdfs zdfs:/ m -o $O,noexec,lazytime,relatime,iversion", uid=NOBODY)
    machine.check_options("the mount of a user", "noexec nosuid nodev", "allow_other")
    check("only root" in machine.run("mount.zdfs / m -o remount,ro", 1, NOBODY).err, "a remount")
    machine.run("dfsctl umount m", uid=NOBODY)
    tried = machine.begin("mount.zdfs zdfs:/ m -o $O,nosymfollow", NOBODY)
    if tried.wait() == 0:  # it depends on the version of fusermount3
        machine.check_options("the mount of a user", "nosymfollow")
        machine.run("dfsctl umount m", uid=NOBODY)
    else:
        check("nosymfollow'; this fusermount3 cannot" in tried.err, tried.err)
    machine.run("""mount.zdfs -f zdfs:/ m -o $O,'context="system_u:object_r:nfs_t:s0:c1,c2"'""")
    told = machine.run("mount.zdfs -o entry_timeout=2,attr_timeout=0.25 --print-config").out
    check("250ms" in told, f"the shortest timeout in {told}")
    for option, words in (("vers=3", "vers"), ("uid=7", "chown"), ("attr_timeout=x", "seconds"),
                          ("strictatime", "access time")):
        refused = machine.run(f"mount.zdfs zdfs:/ m -o $O,{option}", USAGE)
        check(words in refused.err, f"{option}: {refused.err}")
    machine.run("mount -s -t zdfs zdfs:/ m -o $O,vers=3,uid=7,hard,ro")
    machine.check_options("-s", "ro")
    machine.run("dfsctl umount m; mount.zdfs -s zdfs:/ m -o $O,patience=never", USAGE)


@test
def a_mount_names_each_option_that_it_does_not_obey(t):
    machine = Machine(t)
    ignored = "relatime lazytime mand auto_unmount max_read=4096 fsname=x kernel_cache".split()
    told = machine.run(f"mount.zdfs zdfs:/ m -o $O,write-back,{','.join(ignored)}").err
    check_equal([line.split()[4] for line in told.splitlines()],
                [option.partition("=")[0] + ":" for option in ignored], told)
    check("keeps its options" in machine.run("mount.zdfs zdfs:/ m -o $O,notify").err, "a second")
    check("patience" in machine.run("mount.zdfs / m -o remount,patience=9s").err, "a remount")
    check("write-back" in machine.run("mount.zdfs / m -o remount,dirsync", USAGE).err, "dirsync")
    machine.run("dfsctl umount m")
    obeyed = "defaults,noatime,acl,_netdev"
    check_equal(machine.run(f"mount.zdfs -f / m -o $O,{obeyed}").err, "", obeyed)
    check("strictatime" in machine.run("mount.zdfs -sf / m -o $O,strictatime").err, "with -s")


@test
def a_personal_mount_lets_others_in_only_as_the_modes_say(t):
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    ada = add_user(administrator(cluster), "ada")
    cluster.ctl("chmod", "777", "/")
    ada.ctl("mkdir", "/ada")
    with ada.at_terminal():
        alone, shared = Mount(cluster, path="/ada"), Mount(cluster, "allow_other", path="/ada")
        risky = cluster.ctl("mount", "/ada", t.memory, "-o", "allow_other,suid", wanted=USAGE)
    check("leave out suid" in risky.err, risky.err)
    for name, mode in (("open", 0o644), ("secret", 0o600), ("listed", 0o644)):
        os.chmod(write_bytes(shared / name, b"text"), mode)
    shared.run("setfacl -m u:4000:- listed")
    only_root = Mount(cluster, token_for_others(cluster), "allow_root", path="/ada")
    with as_user(4000):
        check_equal(read_bytes(shared / "open"), b"text", "what all may read")
        for forbidden in (lambda: read_bytes(alone / "open"), lambda: read_bytes(shared / "secret"),
                          lambda: read_bytes(shared / "listed"),
                          lambda: read_bytes(only_root / "open"),
                          lambda: write_bytes(shared / "open", b""),
                          lambda: os.unlink(shared / "open"), lambda: os.mkdir(shared / "new")):
            with fails_with(errno.EACCES):
                forbidden()
        with fails_with(errno.EPERM):
            os.chmod(shared / "secret", 0o666)


@test
def a_user_shares_a_mount_if_the_machine_allows_it(t):
    machine = Machine(t)
    refused = machine.run("dfsctl mount / m -o $O,allow_other", 1, NOBODY)
    check("user_allow_other" in refused.err, refused.err)
    machine.run("echo user_allow_other > fuse.conf")
    for option, stranger in (("allow_other", 0), ("allow_root", 1)):
        machine.run(f"dfsctl mount / m -o $O,{option}; echo text > m/f", uid=NOBODY)
        machine.check_options(option, "allow_other default_permissions")
        machine.run("cat m/f")
        machine.run("cat m/f", stranger, uid=4000)
        machine.run("dfsctl umount m", uid=NOBODY)


def end_old_mount(machine, uid, how, newer):
    """A program keeps the old mount alive after a lazy umount. Then its process gets a signal."""
    machine.run("mount.zdfs zdfs:/ m -o $O,patience=5s", uid=uid)
    old = machine.listed(uid)["status"]["pid"]
    keeper = status_field(old, "PPid")
    holder = machine.begin("cd m; echo in; exec sleep infinity", uid)
    wait_until(lambda: "in" in holder.out, "a program in the old mount")
    machine.run(f"dfsctl umount --lazy m; {newer}; echo text > m/f", uid=uid)
    os.kill(old, how)
    if how == signal.SIGSTOP:  # its successor then ends the mount
        os.kill(keeper, signal.SIGTERM)
    wait_until(lambda: not is_alive(old) and not is_alive(keeper), "the end of the old mount")
    check_equal(machine.run("cat m/f", uid=uid).out, "text\n", f"{newer} after {how.name}")
    holder.end()


@test
@about_failures
def the_end_of_a_mount_process_unmounts_only_its_own_mount(t):
    machine = Machine(t)
    for uid in (0, NOBODY):
        for how in (signal.SIGTERM, signal.SIGSTOP):
            end_old_mount(machine, uid, how, "mount.zdfs zdfs:/ m -o $O")
            os.kill(machine.listed(uid)["status"]["pid"], signal.SIGTERM)
            wait_until(lambda: not machine.table("SOURCE"), "a mount unmounts itself")
    end_old_mount(machine, 0, signal.SIGTERM, "mount -t tmpfs none m")
