"""What a program needs that hands out directories as volumes, and runs servers without a person."""
import os
import re
import shutil
import subprocess
import time
import urllib.error
import urllib.request

from loop_servers import LoopServers
from marks import mostly_waits, separate_daemons, shows
from mounting import Mount, need_fuse
from support import (MIB, Run, Skipped, check, check_equal, make_bytes, read_bytes, status_field,
                     test, wait_until, write_bytes)

IDLE_KIB_MAX = 20 * 1024


def check_endless_token(cluster):
    """Returns the flags that use it."""
    cluster.ctl("user", "add", "--service", "--admin", "driver")
    token = cluster.ctl("token", "create", "--user", "driver", "--below", "/volumes",
                        "--lasts", "never")
    check("until removed" in token.err, token.err)
    driver = ("--ticket", "@" + write_bytes(cluster.context.path("token"), token.out.encode()))
    cluster.ctl(*driver, "quota", "set", "--bytes", "3M", "/volumes/b")
    cluster.ctl(*driver, "quota", "set", "--bytes", "3M", "/volumes", wanted=5)
    return driver


def check_libraries(t, mount):
    named = subprocess.run([os.path.join(t.bin, "mount.zdfs"), "--libraries"], check=True,
                           capture_output=True, text=True).stdout.split()
    maps = read_bytes(f"/proc/{mount.pid}/maps").decode()
    mapped = set(re.findall(r" (/\S+\.so\S*)$", maps, re.MULTILINE))
    check_equal(mapped - set(map(os.path.realpath, named)), set(), "libraries that it omits")
    check(any("libcrypto" in each for each in named), f"OpenSSL is not among {named}")
    return any("san.so" in each for each in named)


@test
@separate_daemons
def a_volume_has_a_token_a_quota_a_clone_and_a_small_mount(t):
    need_fuse()
    cluster = t.cluster(storages=1, replicas=1)
    cluster.ctl("mkdir", "-p", "/volumes/a/sub/path", "/volumes/b")
    driver = check_endless_token(cluster)
    mount = Mount(cluster, "cache-size=0", path="/volumes/a")
    is_sanitized = check_libraries(t, mount)
    # All mounts of a machine share the pages of the program and its libraries.
    own_kib = sum(status_field(pid, field) for pid in (mount.keeper, mount.pid)
                  for field in ("RssAnon", "RssShmem", "VmPTE"))
    t.note(f"an idle mount has {own_kib} KiB of its own")
    check(is_sanitized or own_kib < IDLE_KIB_MAX, f"an idle mount has {own_kib} KiB")

    write_bytes(mount / "one", make_bytes(2 * MIB))
    os.link(mount / "one", mount / "sub/two")
    cluster.ctl(*driver, "snapshot", "create", "before", "/volumes/a")
    cluster.ctl(*driver, "cp", "-a", "--at", "snapshot:before", "/volumes/a", "/volumes/b/data")
    check_equal(os.stat(Mount(cluster, path="/volumes/b") / "data/sub/two").st_nlink, 2, "links")

    session = next(each["session"] for each in cluster.ctl("--json", "token", "list", "--all").json
                   if each["user"] == "driver")
    cluster.ctl("token", "remove", str(session))
    wait_until(lambda: cluster.begin(*driver, "ls", "/volumes").wait() == 5, "the end of the token")

    known = os.stat(mount / "sub/path").st_ino
    cluster.freeze("head-1")
    time.sleep(1.5)  # the kernel forgets names and attributes
    check_equal(mount.run("stat -c %i sub/path", seconds=60).out, f"{known}\n", "the last answer")
    cluster.thaw("head-1")


def settled(cluster, number):
    """The word `settled`, or why not."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(cluster.url(number, "console") + "/health/settled") as answer:
            return answer.read().decode().strip()
    except urllib.error.HTTPError as refusal:
        check_equal(refusal.code, 503, "the status")
        return refusal.read().decode()


@test
@mostly_waits
@shows("deploy/manual/start/servers.md")
def a_server_with_an_empty_disk_replaces_its_predecessor(t):
    cluster = LoopServers(t)
    for number in (1, 2, 3):
        cluster.start(number)
    cluster.wait_whole()
    cluster.ctl("put", write_bytes(t.path("file"), make_bytes(3 * MIB)), "/file")
    invited = cluster.ctl("--json", "cluster", "invite", "--expires", "never", "--uses", "9").report
    wait_until(lambda: all(settled(cluster, n) == "settled" for n in (1, 2, 3)), "settled servers")

    cluster.runs[3].end()
    shutil.rmtree(t.path("server-3/data"))
    cluster.start(3, "--join", invited["invitation"])
    wait_until(lambda: "does not answer" in settled(cluster, 3), "a server that lacks its head")
    cluster.stop(3)
    cluster.start(3, "--join", invited["invitation"], "--replace")
    wait_until(lambda: settled(cluster, 3) == "settled", "the replacement", 120)
    status = cluster.status()
    check_equal([node["view"]["node"] for node in status["nodes"]], [1, 2, 4], "the nodes")
    check_equal([head["head"] for head in status["heads"]["heads"]][-1:], [4], "the new head")
    cluster.wait_whole()
    cluster.ctl("get", "/file", t.path("got"))
    check(read_bytes(t.path("got")) == make_bytes(3 * MIB), "the content")

    check(invited["id"] in cluster.ctl("node", "tokens").out, "the list of invitations")
    cluster.ctl("token", "remove", invited["id"])
    cluster.ctl("token", "remove", invited["invitation"], wanted=3)
    cluster.ctl("token", "remove", "nonsense", wanted=2)


@test
def a_first_start_waits_for_its_name(t):
    if subprocess.run(["unshare", "--net", "--mount", "true"], check=False).returncode:
        raise Skipped("needs namespaces")
    hosts = write_bytes(t.path("hosts"), b"127.0.0.1 localhost\n")
    script = (f"ip link set lo up && mount --bind {hosts} /etc/hosts && exec {t.bin}/dfsd server "
              f"--data {t.path('data')} --advertise late.test --found yes")
    home = {name: t.directory for name in ("HOME", "XDG_CONFIG_HOME", "STATE_DIRECTORY")}
    server = Run(["unshare", "--net", "--mount", "sh", "-c", script], t.directory,
                 os.environ | home | {"DFS_PASSWORD_MEMORY": "1M"})
    t.at_end(server.end)
    wait_until(lambda: "waits 2 min for the name" in server.out, "that the server waits", 60)
    with open(hosts, "a", encoding="ascii") as file:
        file.write("127.0.0.1 late.test\n")
    wait_until(lambda: "ready role=server" in server.out, "that the server is ready", 60)
