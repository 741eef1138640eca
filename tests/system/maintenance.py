"""Runs the commands of operate/maintenance.md on servers, and lets their heads heal."""
import json
import os
import re
import shlex
import shutil
import signal

from marks import mostly_waits, shows
from server_farm import Farm, welcome_of
from support import MANUAL, MIB, check, check_equal, make_bytes, read_bytes, test, wait_until


def node_of(admin, host):
    """The number of the host's node."""
    return next(node["view"]["node"] for node in admin.status()["nodes"]
                if f"//{host.address}:" in node["view"]["endpoint"])


def follow_page(name, admin, host=None, disks=(), flags=(), leaving=()):
    """Runs a tested block. Its `dfsctl` runs on `admin`, and its `sudo` on `host`.

    `disks` stand for /disk1/zdfs and so on. A restart gives the server `flags` too. The nodes of
    the hosts `leaving` stand for 4 5 6 7. Returns what the commands have printed."""
    text = read_bytes(f"{MANUAL}/operate/maintenance.md").decode()
    block = re.search(rf"<!-- tested: {name} -->\n\n((?:    .*\n)+)", text)[1]
    block = block.replace("4 5 6 7", "LEAVING").replace("24h", "2m").replace("10m", "2m")
    if host:
        block = re.sub(r" 3\b", f" {node_of(admin, host)}", block)
    block = block.replace("LEAVING", " ".join(str(node_of(admin, each)) for each in leaving))
    block = re.sub(r"/disk(\d)/zdfs", lambda found: disks[int(found[1]) - 1], block)
    printed = ""
    for line in block.splitlines():
        words = shlex.split(line, comments=True)
        if words[0] == "sudo":
            act_as_root(host, words[1:], disks or [host.data], flags)
        elif words != ["sync"]:  # it would wait for the writes of all other tests
            printed += admin.begin("sh", "-ec", line).finish().out
    return printed


def act_as_root(host, words, disks, flags):
    """The hosts have no systemd."""
    if words[0] == "mv":
        for folder in filter(os.path.exists, words[1:-1]):
            shutil.move(folder, words[-1])
        return
    if host.server.running():
        host.stop()
    if words[:2] == ["dfsd", "setup"]:
        host.launch("dfsd", "server", *words[2:], *flags)
    elif words[:2] == ["systemctl", "restart"]:
        host.launch("dfsd", "server", "--data", *disks, *flags)
    else:
        check_equal(words, ["systemctl", "stop", "zdfs-server"], "the command of the page")


def check_files(host, files):
    for path, content in files.items():
        host.ctl("get", path, f"{host.home}/got")
        check_equal(read_bytes(f"{host.home}/got"), content, path)


def put_files(host, files, directory, count):
    for number in range(count):
        path = f"{directory}/file-{len(files)}"
        files[path] = make_bytes(MIB + 1 if number % 2 else 3000, seed=len(files))
        host.ctl("put", host.file("file", files[path]), path)


def disks_of(host, node):
    lines = host.ctl("--json", "disk", "list", str(node)).out.splitlines()
    return {disk["path"]: disk for disk in map(json.loads, lines)}


@test
@shows("deploy/manual/operate/maintenance.md")
@mostly_waits
def the_page_maintains_and_shrinks_a_cluster_whose_heads_heal(t):
    *servers, admin = Farm(t, "a", "b", "c", "d", "e", "admin").hosts
    a, b, c, d, e = servers
    flags = ("--replace-head-after", "5s", "--repair-after", "2s", "--pack-after", "0s")
    disks = [a.data, f"{a.home}/second", f"{a.home}/larger"]
    welcome = welcome_of(a.start(disks[1], *flags).out)
    for host in (b, c, d):
        host.start("--join", welcome["invitation"], *flags)
        host.says("has 1 head" if host is b else "has 3 heads")
    admin.connect(welcome)
    files = {}
    put_files(admin, files, "", 6)
    admin.wait_healthy(heads=3, nodes=4)
    check("safety   1 machine may fail now" in admin.ctl("cluster", "status").out, "the line")

    admin.ctl("head", "transfer", str(admin.heads()[a.address]))
    asking = [admin.begin("dfsctl", "node", "maintain", node) for node in ("1", "2")]
    codes = [run.wait() for run in asking]
    check(sorted(codes) in ([0, 1], [1, 1]), f"two administrators have heard {codes}")
    for node in ("1", "2"):
        admin.ctl("node", "maintain", node, "--end", "--wait", "1m")
    admin.ctl("node", "maintain", "1", "--wait", "1m")
    check(admin.status()["heads"]["leader"] != admin.heads()[a.address], "the lead has stayed")
    check("is in maintenance until" in admin.ctl("cluster", "status").out, "the status")
    check("is in maintenance" in admin.ctl("node", "maintain", "2", "--dry-run", wanted=1).err,
          "the reason")
    follow_page("maintain", admin, a, disks[:2], flags)
    follow_page("remove-disk", admin, a, disks, flags)
    check(f"mv {a.data}/head {a.data}/keys" in follow_page("replace-disk", admin, a, disks, flags),
          "the advice about the head")
    for gone in disks[:2]:
        shutil.rmtree(gone)
    check_equal(disks_of(admin, 1)[disks[2]]["folders"], ["head", "keys"], "the new disk")
    admin.wait_healthy(heads=3, nodes=4)

    b.server.end()
    check("first bring back" in admin.ctl("node", "maintain", "3", wanted=1).err, "the reason")
    wait_until(lambda: set(admin.heads()) == {a.address, c.address, d.address}, "the spare", 90)
    b.start(*flags)
    wait_until(lambda: not os.path.exists(f"{b.data}/keys/cluster.key"), "the keys are deleted")
    admin.wait_healthy(heads=3, nodes=4)

    e.start("--join", welcome["invitation"], *flags)
    admin.ctl("pool", "create", "cold", "--code", "3+2", "--groups", "2", "--min-copies", "1")
    admin.ctl("pool", "set", "default", "--replicas", "3")
    admin.ctl("mkdir", "/archive")
    admin.ctl("setattr", "--pool", "cold", "/archive")
    admin.wait_healthy(heads=5, nodes=5)
    put_files(admin, files, "/archive", 2)
    wait_until(lambda: admin.status()["may_fail"]["machines"] == 2, "two machines may fail")
    check("/archive" in admin.ctl("pool", "retire", "cold", wanted=1).err, "a pool in use")
    follow_page("retire-pool", admin)
    follow_page("remove-machine", admin, e)
    admin.wait_healthy(heads=3, nodes=4)
    follow_page("shrink", admin, leaving=[c])
    admin.wait_healthy(heads=3, nodes=3)
    check_equal(set(admin.heads()), {a.address, b.address, d.address}, "the heads")
    for host in (c, e):
        host.server.finish(5)
        check(not os.path.exists(f"{host.data}/keys/cluster.key"), f"{host.name} has the keys")
    check_files(admin, files)
    admin.ctl("fsck")


@test
def one_machine_with_one_copy_drains_a_disk_across_a_crash(t):
    server, = Farm(t, "a").hosts
    second = f"{server.home}/second"
    server.start("--pack-after", "0s")
    files = {}
    put_files(server, files, "", 8)
    check("last disk" in server.ctl("disk", "drain", "1", server.data, wanted=1).err, "one disk")
    check("the only head" in server.ctl("node", "maintain", "1", wanted=1).err, "one head")
    server.stop()
    server.start(second)
    server.ctl("disk", "drain", "1", server.data)
    server.server.process.send_signal(signal.SIGKILL)
    server.server.wait()
    server.start(second)
    wait_until(lambda: server.begin("dfsctl", "disk", "list", "1").wait() == 0, "the node")
    put_files(server, files, "", 2)
    server.ctl("disk", "remove", "1", server.data, "--wait", "1m")
    server.ctl("head", "backup", "--check")
    server.stop()
    for folder in ("head", "keys"):
        shutil.move(f"{server.data}/{folder}", second)
    server.launch("dfsd", "server", "--data", second)
    server.wait_healthy(heads=1, nodes=1)
    check_files(server, files)
    server.ctl("fsck")


@test
@mostly_waits
def other_nodes_take_the_blocks_that_have_no_place_in_the_node(t):
    first, second = Farm(t, "a", "b").hosts
    slow, fast = f"{first.home}/slow", f"{first.home}/fast"
    flags = ("--reclaim-period", "1s", "--reclaim-grace", "0s", "--block-size", "1M")
    welcome = welcome_of(first.start(slow, fast, "--capacity", "96M", "--class", "hdd",
                                     "--class", f"{fast}=ssd", *flags).out)
    files = {}
    for pool, disks in (("fast", "ssd"), ("large", "hdd")):
        first.ctl("pool", "create", pool, "--replicas", "1", "--groups", "8", "--class", disks)
        first.ctl("mkdir", f"/{pool}")
        first.ctl("setattr", "--pool", pool, f"/{pool}")
        path = f"/{pool}/file"
        files[path] = make_bytes((44 if pool == "large" else 4) * MIB, seed=len(files))
        first.ctl("put", first.file("file", files[path]), path)
    check("of class ssd" in first.ctl("disk", "drain", "1", fast, wanted=1).err, "the class")
    first.ctl("tasks", "pause", "rebalance")
    second.start(f"{second.home}/fast", "--join", welcome["invitation"], "--capacity", "256M",
                 "--class", "hdd", "--class", f"{second.home}/fast=ssd", *flags)
    for disk in (fast, slow):
        wait_until(lambda at=disk: first.begin("dfsctl", "disk", "drain", "1", at).wait() == 0,
                   "the drain begins")
    wait_until(lambda: "has room" in disks_of(first, 1)[slow]["trouble"], "the drain waits")
    check_files(first, files)
    first.ctl("tasks", "resume", "rebalance")
    for disk in (fast, slow):
        first.ctl("disk", "remove", "1", disk, "--wait", "1m")
    first.wait_healthy(heads=1, nodes=2)
    check_files(first, files)
    # The rebalance goes on after the drain, and fsck names each group that it moves.
    wait_until(lambda: first.begin("dfsctl", "fsck").wait() == 0, "fsck finds nothing")
