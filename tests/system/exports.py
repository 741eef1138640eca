"""Samba and NFS-Ganesha over a mount, with the settings of deploy/manual/use/exports.md."""
import glob
import os
import re
import shutil
import subprocess
import textwrap

from marks import heavy_programs, shows
from mounting import Mount, token_for_others
from people import administrator
from s3_client import s3_cluster, s3_of
from support import (MANUAL, MIB, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     wait_until, write_bytes)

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
    cluster = s3_cluster(t)
    options = re.search(r"`-o (\S+)`", read_bytes(f"{MANUAL}/use/exports.md").decode())[1]
    server = Mount(cluster, options, token_for_others(cluster), path="/s3")
    other = Mount(cluster, "attributes-last=0", token_for_others(cluster), path="/s3")
    server.run("mkdir -m 777 share")
    write_bytes(t.path("sent"), make_bytes(SMALL))
    write_bytes(other / "share/large", make_bytes(3 * MIB))
    return server, other


def begin_alone(t, mount, script):
    """On a loopback and a /run of its own. All its processes end with it."""
    path = write_bytes(t.path("script"), f"""set -e; PATH=$PATH:/usr/sbin; cd {t.directory}
        ip link set lo up; mount -t tmpfs none /run
        again() {{ for _ in $(seq 600); do "$@" && return; sleep 0.1; done; return 1; }}
        {script}""".encode())
    alone = "unshare --net --mount --pid --fork --kill-child --mount-proc"
    return mount.begin(f"exec {alone} sh {path}")


def run_alone(t, mount, script):
    return begin_alone(t, mount, script).finish()


def check_files(t, other):
    check(read_bytes(other / "share/f") == make_bytes(SMALL), "what the client has stored")
    check(read_bytes(t.path("large")) == make_bytes(3 * MIB), "what the client has fetched")
    check_equal(read_bytes(t.path("got")), b"second version\n", "what another machine has stored")


def samba(t):
    """The two mounts, and the lines of a script that start Samba and define `smb`."""
    if not glob.glob("/usr/lib/*/samba/vfs/shadow_copy2.so"):
        raise Skipped("needs samba-vfs-modules")
    server, other = exported(t, "smbd", "smbclient")
    places = "".join(f"{name} = /run\n" for name in (
        "private dir", "lock directory", "state directory", "cache directory", "ncalrpc dir"))
    write_bytes(t.path("smb.conf"), (f"[global]\n{places}log file = /run/log\n"
                                     "interfaces = 127.0.0.1\nload printers = no\n"
                                     + settings_in_page("[share]", server / "share")).encode())
    return server, other, """
        printf 'secret\\nsecret\\n' | smbpasswd -c smb.conf -s -a nobody
        smbd -s smb.conf
        smb() { stdbuf -oL smbclient -s smb.conf //127.0.0.1/share -U nobody%secret -c "$1"; }
        again smb ls"""


@test
@shows("deploy/manual/use/exports.md")
@heavy_programs
def samba_exports_a_mount(t):
    server, other, start = samba(t)
    other.run("mkdir share/past; echo monday > share/past/f; echo gone > share/past/removed")
    other.run("mkdir -m 700 share/past/closed")
    other.cluster.ctl("snapshot", "create", "monday", "/s3/share/past")
    other.run("echo tuesday > share/past/f; rm share/past/removed")
    [moment] = os.listdir(other / "share/past/.snapshots/.by-time")
    run_alone(t, server, f"""{start}
        smb 'mkdir d; put sent d/new; rename d/new f; rmdir d; get large large'
        echo '[ZoneTransfer]' > zone; smb 'put zone f:Zone.Identifier; get f:Zone.Identifier stream'
        echo first > {other / 'share/g'}; smb 'get g got'
        echo second version > {other / 'share/new'}; mv {other / 'share/new'} {other / 'share/g'}
        smb 'get g got'
        smb 'allinfo past/f' > versions
        smb 'ls {moment}/past/*' > names
        smb 'get {moment}/past/f previous; get {moment}/past/removed removed'""")
    check_files(t, other)
    check_equal(read_bytes(t.path("stream")), b"[ZoneTransfer]\n", "a stream")
    check(moment.encode() in read_bytes(t.path("versions")), "the list of Previous Versions")
    check_equal(sorted(re.findall(rb"^  ([a-z]+) ", read_bytes(t.path("names")), re.MULTILINE)),
                [b"closed", b"f", b"removed"], "the names in a Previous Version")
    check_equal(read_bytes(t.path("previous")) + read_bytes(t.path("removed")), b"monday\ngone\n",
                "two Previous Versions")


def put_until_heard(cluster, program):
    """No program tells when it has begun to watch. So each round puts a new key."""
    s3, keys = s3_of(administrator(cluster)), []

    def heard():
        check(program.running(), program.out + program.err)
        keys.append(f"from-s3-{len(keys)}.txt")
        s3.put(f"/share/{keys[-1]}", b"content")
        return any(key in program.out for key in keys)
    wait_until(heard, "the news of a key", 90)


@test
def a_client_of_samba_hears_of_a_put_by_s3(t):
    server, _, start = samba(t)
    put_until_heard(server.cluster, begin_alone(t, server, f"{start} >/dev/null; smb 'notify /'"))


@test
def syncthing_finds_a_put_by_s3_without_a_scan(t):
    server, _ = exported(t, "syncthing", "curl")
    os.mkdir(t.path("home"))
    write_bytes(t.path("home/config.xml"), f"""<configuration version="36">
        <folder id="share" path="{server / 'share'}" rescanIntervalS="0" fsWatcherEnabled="true"
                fsWatcherDelayS="1"/>
        <gui enabled="true"><address>127.0.0.1:8384</address><apikey>key</apikey></gui>
        <options><listenAddress>tcp://127.0.0.1:22000</listenAddress><natEnabled>false</natEnabled>
        <globalAnnounceEnabled>false</globalAnnounceEnabled><relaysEnabled>false</relaysEnabled>
        <localAnnounceEnabled>false</localAnnounceEnabled><urAccepted>-1</urAccepted>
        <autoUpgradeIntervalH>0</autoUpgradeIntervalH>
        <crashReportingEnabled>false</crashReportingEnabled></options></configuration>""".encode())
    server.run("mkdir share/.stfolder")
    syncthing = begin_alone(t, server, """
        HOME=$PWD/home syncthing serve --home home --no-browser --no-restart >log 2>&1 &
        ask() { curl -sf -H 'X-API-Key: key' "http://127.0.0.1:8384/rest/db/$1?folder=share"; }
        idle() { ask browse | grep -q large && ask status | grep -q '"state": "idle"'; }
        again idle; echo scanned
        for _ in $(seq 1000); do ask browse; sleep 0.2; done""")
    wait_until(lambda: "scanned" in syncthing.out or not syncthing.running(), "the first scan", 90)
    put_until_heard(server.cluster, syncthing)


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
    other.cluster.ctl("snapshot", "create", "monday", "/s3/share")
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
