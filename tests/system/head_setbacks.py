"""Servers whose heads hang on their disks, or return to an older state."""
import contextlib
import os
import shutil
import subprocess

from loop_disk import LoopDisk
from marks import mostly_waits, shows
from people import DENIED
from server_farm import Farm, welcome_of
from server_keys import restore_as_the_manual_says
from support import MIB, Skipped, check, check_equal, make_bytes, test, wait_until


def gather(client, servers):
    """The first server leads afterwards. Each has the node of its place in the list."""
    welcome = welcome_of(servers[0].start().out)
    client.connect(welcome)
    for server in servers[1:]:
        server.start("--join", client.invite())
    client.wait_healthy(3, len(servers))
    client.ctl("head", "transfer", "1")


@contextlib.contextmanager
def frozen(disk):
    if shutil.which("fsfreeze") is None:
        raise Skipped("needs fsfreeze")
    subprocess.run(["fsfreeze", "--freeze", disk.path], check=True)
    try:
        yield
    finally:
        subprocess.run(["fsfreeze", "--unfreeze", disk.path], check=True)


def wait_for_reason(client, words):
    wait_until(lambda: words in (client.status() or {}).get("reason", ""), words, 90)


@test
@mostly_waits
def a_leader_with_a_hanging_disk_hands_over_counts_as_away_and_is_replaced(t):
    client, *servers = Farm(t, "client", "a", "b", "c", "d").hosts
    disk = LoopDisk(t, servers[0].data, 400 * MIB)
    gather(client, servers)
    with frozen(disk):
        client.ctl("--timeout", "90s", "mkdir", "/during")
        wait_for_reason(client, "has stored nothing in time")
        refusal = client.begin("dfsctl", "node", "maintain", "2")
        check(refusal.wait() != 0 and "no majority" in refusal.err, refusal.err)
        doctor = client.begin("dfsctl", "doctor")
        check(doctor.wait() != 0 and "check its disk" in doctor.out, doctor.out + doctor.err)
        client.ctl("settings", "set", "replace-head-after", "15s")
        others = {server.address for server in servers[1:]}
        wait_until(lambda: set(client.heads()) == others, "the spare is a head", 120)
    client.wait_healthy(3, 4)


@test
@mostly_waits
def a_head_from_an_old_copy_catches_up_and_carries_the_majority(t):
    client, *servers = Farm(t, "client", "a", "b", "c").hosts
    gather(client, servers)
    second = servers[1]
    second.stop()
    subprocess.run(["cp", "-a", "--sparse=always", second.data, t.path("old")], check=True)
    second.start()
    client.ctl("mkdir", "/later")
    client.wait_healthy(3, 3)
    second.stop()
    shutil.rmtree(second.data)
    os.rename(t.path("old"), second.data)
    second.start()
    client.ctl("node", "maintain", "3", "--wait", "90s")
    servers[2].stop()
    client.ctl("--timeout", "90s", "mkdir", "/later/after")


def wait_for_rescue(host, files):
    """`files` has the content of each path below /lost+found."""
    for path, content in files.items():
        found = f"/lost+found/{path}"
        wait_until(lambda found=found: host.begin("dfsctl", "stat", found).wait() == 0, found, 120)
        host.check_file(found, content)


def add_user(host, name):
    """Returns the flags with which the user calls dfsctl. The password is in the file `word`."""
    flags = ("--ticket-dir", host.t.path(name))
    first = host.file("first", b"the first password")
    host.ctl("user", "add", name, "--password-file", first)
    host.ctl(*flags, "login", name, "--password-file", first)
    host.ctl(*flags, "passwd", "--password-file",
             host.file("both", b"the first password\na long enough password\n"))
    return flags


def grow_after_snapshot(client, first, others):
    """The first server is off afterwards. The folder `old` has its data from the time alone."""
    first.stop()
    subprocess.run(["cp", "-a", "--sparse=always", first.data, first.t.path("old")], check=True)
    first.start()
    for server in others:
        server.start("--join", client.invite())
    client.wait_healthy(3, 1 + len(others))
    first.stop()


def codes_of_findings(host):
    return {finding["code"] for finding in (host.status() or {}).get("findings", [])}


@test
@mostly_waits
@shows("deploy/manual/operate/machines.md")
def a_first_server_from_a_snapshot_gets_the_table_anew_and_its_owners_get_their_files(t):
    farm = Farm(t, "client", "a", "b", "c")
    client, first, *others = farm.hosts
    client.connect(welcome_of(first.start().out))
    password = first.file("word", b"a long enough password")
    ann, bob = add_user(client, "ann"), add_user(client, "bob")
    client.ctl("mkdir", "/team")
    client.ctl("chmod", "777", "/team")
    grow_after_snapshot(client, first, others)
    later = make_bytes(3 * MIB, 1)
    client.ctl("--timeout", "60s", "put", client.file("later", later), "/team/large")

    shutil.rmtree(first.data)
    os.rename(t.path("old"), first.data)
    farm.network.part(["a"], ["b", "c"])
    first.start()
    first.ctl(*ann, "login", "ann", "--password-file", password)
    files = {"large": make_bytes(3 * MIB, 2), "small": b"small", "packed": make_bytes(20_000, 3)}
    for name, content in files.items():
        first.ctl(*ann, "put", first.file(name, content), f"/team/{name}")
    farm.network.part(["client"], ["b", "c"])
    refusal = client.begin("dfsctl", "--timeout", "3s", "stat", "/team/small")
    check(refusal.wait() != 0 and "the only one" in refusal.err, f"it knows more: {refusal.err}")
    eve = add_user(first, "eve")
    first.ctl(*eve, "ls", "/team")
    farm.network.heal()

    wait_for_rescue(client, {f"ann/team/{name}": content for name, content in files.items()})
    client.wait_healthy(3, 3)
    check({"table-differed", "files-rescued"} <= codes_of_findings(client), "no findings")
    client.ctl("head", "transfer", "1")
    check_equal(client.ctl("ls", "/team").out.split(), ["large"], "the names")
    client.check_file("/team/large", later)
    client.ctl("fsck")
    check("log" in first.ctl(*eve, "ls", "/team", wanted=DENIED).err, "a user of the lost timeline")
    client.ctl(*ann, "login", "ann", "--password-file", password)
    check_equal(client.ctl(*ann, "cat", "/lost+found/ann/team/small").out, "small", "for its owner")
    refusal = client.ctl(*bob, "cat", "/lost+found/ann/team/small", wanted=DENIED).err
    check("/lost+found/ann" in refusal and "denied" in refusal, refusal)


@test
@mostly_waits
def a_first_server_from_a_snapshot_brings_its_files_although_its_head_was_replaced(t):
    farm = Farm(t, "client", "a", "b", "c", "d")
    client, first, *others = farm.hosts
    client.connect(welcome_of(first.start().out))
    grow_after_snapshot(client, first, others)
    client.ctl("--timeout", "60s", "settings", "set", "replace-head-after", "15s")
    wait_until(lambda: first.address not in client.heads(), "the spare is a head", 120)
    shutil.rmtree(first.data)
    os.rename(t.path("old"), first.data)
    farm.network.part(["a"], ["client", "b", "c", "d"])
    first.start()
    content = make_bytes(MIB, 1)
    first.ctl("put", first.file("file", content), "/file")
    farm.network.heal()
    wait_for_rescue(client, {"admin/file": content})
    first.says("no head any more")
    wait_until(lambda: client.begin("dfsctl", "fsck").wait() == 0, "its node serves again", 120)
    client.wait_healthy(3, 4)


@test
@mostly_waits
def former_heads_bring_the_files_that_they_have_taken_beside_a_restore(t):
    farm = Farm(t, "a", "b", "c")
    first, second, third = farm.hosts
    welcome = welcome_of(first.start().out)
    for server in (second, third):
        server.start("--join", welcome["invitation"])
    first.wait_healthy(3, 3)
    second.connect(welcome)
    first.ctl("cluster", "save-keys", t.path("zdfs.keys"))
    first.wait_archived()
    first.stop()
    farm.network.part(["a"], ["b", "c"])
    files = {"large": make_bytes(3 * MIB, 1), "small": b"small"}
    for name, content in files.items():
        second.ctl("--timeout", "60s", "put", second.file(name, content), f"/{name}")
    restore_as_the_manual_says(first, t.path("zdfs.keys"), welcome, nodes=1, wanted=8)
    farm.network.heal()
    wait_for_rescue(first, {f"admin/{name}": content for name, content in files.items()})
    for server in (second, third):
        server.says("no head any more")
    check_equal(first.ctl("ls", "/lost+found/admin").out.split(), sorted(files), "each file once")
    wait_until(lambda: "files-rescued" in codes_of_findings(first), "the finding")
