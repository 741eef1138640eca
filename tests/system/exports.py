"""Samba and NFS-Ganesha over a mount, with the settings of deploy/manual/use/exports.md."""
import glob
import os
import re
import shutil
import subprocess
import textwrap

from marks import heavy_programs, shows
from mounting import two_mounts
from support import (MANUAL, MIB, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     write_bytes)

SMALL = 3000  # nfs-cp of Debian 12 writes no more over NFS 4, to any file system


def settings_in_page(first_line, share):
    """The indented block that begins with that line, for the directory `share`."""
    page = read_bytes(f"{MANUAL}/use/exports.md").decode()
    block = re.search(rf"^    {re.escape(first_line)}\n(    .*\n)+", page, re.MULTILINE).group()
    return textwrap.dedent(block).replace("/mnt/zdfs/share", share)


def exported(t, *programs):
    """The server's mount and another machine's."""
    for program in programs:
        if not shutil.which(program, path=os.environ["PATH"] + ":/usr/sbin"):
            raise Skipped(f"needs {program}")
    if subprocess.run(["unshare", "--net", "--pid", "--fork", "true"], check=False).returncode:
        raise Skipped("needs namespaces")
    server, other = two_mounts(t, "attributes-last=0")
    server.run("mkdir -m 777 share")
    write_bytes(t.path("sent"), make_bytes(SMALL))
    write_bytes(other / "share/large", make_bytes(3 * MIB))
    return server, other


def run_alone(t, mount, script):
    """On a loopback and a /run of its own. All its processes end with it."""
    path = write_bytes(t.path("script"), f"""set -e; PATH=$PATH:/usr/sbin; cd {t.directory}
        ip link set lo up; mount -t tmpfs none /run
        again() {{ for _ in $(seq 600); do "$@" && return; sleep 0.1; done; return 1; }}
        {script}""".encode())
    return mount.run(f"exec unshare --net --mount --pid --fork --kill-child --mount-proc sh {path}")


def check_files(t, other):
    check(read_bytes(other / "share/f") == make_bytes(SMALL), "what the client has stored")
    check(read_bytes(t.path("large")) == make_bytes(3 * MIB), "what the client has fetched")
    check_equal(read_bytes(t.path("got")), b"second version\n", "what another machine has stored")


@test
@shows("deploy/manual/use/exports.md")
@heavy_programs
def samba_exports_a_mount(t):
    if not glob.glob("/usr/lib/*/samba/vfs/shadow_copy2.so"):
        raise Skipped("needs samba-vfs-modules")
    server, other = exported(t, "smbd", "smbclient")
    places = "".join(f"{name} = /run\n" for name in (
        "private dir", "lock directory", "state directory", "cache directory", "ncalrpc dir"))
    write_bytes(t.path("smb.conf"), (f"[global]\n{places}log file = /run/log\n"
                                     "interfaces = 127.0.0.1\nload printers = no\n"
                                     + settings_in_page("[share]", server / "share")).encode())
    other.run("mkdir share/past; echo monday > share/past/f; echo gone > share/past/removed")
    other.run("mkdir -m 700 share/past/closed")
    other.cluster.ctl("snapshot", "create", "monday", "/share/past")
    other.run("echo tuesday > share/past/f; rm share/past/removed")
    [moment] = os.listdir(other / "share/past/.snapshots/.by-time")
    run_alone(t, server, f"""
        printf 'secret\\nsecret\\n' | smbpasswd -c smb.conf -s -a nobody
        smbd -s smb.conf
        smb() {{ smbclient -s smb.conf //127.0.0.1/share -U nobody%secret -c "$1"; }}
        again smb ls
        smb 'mkdir d; put sent d/new; rename d/new f; rmdir d; get large large'
        echo first > {other / 'share/g'}; smb 'get g got'
        echo second version > {other / 'share/new'}; mv {other / 'share/new'} {other / 'share/g'}
        smb 'get g got'
        smb 'allinfo past/f' > versions
        smb 'ls {moment}/past/*' > names
        smb 'get {moment}/past/f previous; get {moment}/past/removed removed'""")
    check_files(t, other)
    check(moment.encode() in read_bytes(t.path("versions")), "the list of Previous Versions")
    check_equal(sorted(re.findall(rb"^  ([a-z]+) ", read_bytes(t.path("names")), re.MULTILINE)),
                [b"closed", b"f", b"removed"], "the names in a Previous Version")
    check_equal(read_bytes(t.path("previous")) + read_bytes(t.path("removed")), b"monday\ngone\n",
                "two Previous Versions")


@test
@shows("deploy/manual/use/exports.md")
@heavy_programs
def ganesha_exports_a_mount(t):
    server, other = exported(t, "ganesha.nfsd", "nfs-cp")
    write_bytes(t.path("ganesha.conf"), (
        "NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; }\n"
        "NFSV4 { Graceless = true; RecoveryRoot = /run; Only_Numeric_Owners = true; }\n"
        + settings_in_page("EXPORT {", server / "share")).encode())
    other.run("cd share; mkdir -p p/docs; echo secret > p/docs/f; chown -R 1000 p; chmod 700 p")
    other.cluster.ctl("snapshot", "create", "monday", "/share")
    other.run("rm share/p/docs/f; chmod 755 share/p")
    run_alone(t, server, f"""
        ganesha.nfsd -f $PWD/ganesha.conf -L $PWD/ganesha.log -p /run/pid
        at() {{ echo "nfs://127.0.0.1/share$1?version=4"; }}
        again nfs-ls $(at)
        old() {{ nfs-cat "$(at /p/docs/.snapshots/monday/f)&uid=$1&gid=$1"; }}
        old 1000 > of-owner; old 1001 > of-stranger || true
        nfs-cp sent $(at /f); nfs-cat $(at /large) > large
        echo first > {other / 'share/g'}; nfs-cat $(at /g)
        echo second version > {other / 'share/new'}; mv {other / 'share/new'} {other / 'share/g'}
        nfs-cat $(at /g) > got""")
    check_files(t, other)
    check_equal(read_bytes(t.path("of-owner")), b"secret\n", "a snapshot, for its owner")
    check(b"secret" not in read_bytes(t.path("of-stranger")), "a stranger passes a closed way")
