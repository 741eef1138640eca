"""`dfsd server` and `dfsctl connect`: the first hour of an operator."""
import os
import re
import shlex
import shutil
import subprocess

from marks import shows
from mounting import need_fuse
from network import ip
from server_farm import Farm, welcome_of
from support import MIB, ROOT, check, check_equal, make_bytes, read_bytes, test, wait_until


def readme_commands():
    """The commands of the first section. Those before them must build as quickstart.sh does."""
    section = read_bytes(os.path.join(ROOT, "README.md")).decode().split("\n## ")[1]
    lines = [line.split("#")[0].strip() for line in re.findall(r"^    (.*)", section, re.M)]
    packages, configure, build, path, *commands = lines
    check(os.access(os.path.join(ROOT, packages), os.X_OK), f"{packages} is no script")
    script = read_bytes(os.path.join(ROOT, "deploy/quickstart.sh")).decode()
    for line in (os.path.basename(packages), configure, f"{build}\n"):
        check(line in script, f"quickstart.sh does not run {line}")
    check_equal(path, "export PATH=$PWD/build/release/bin:$PATH", "the way to the programs")
    return commands


def words_on(host, line, invitation=""):
    line = line.replace("~/zdfs-data", host.data).replace("~", host.home)
    return shlex.split(line.replace("INVITATION", invitation))


def grown(*hosts):
    """Founds a cluster on the first host, and lets the others join. Returns the welcome."""
    welcome = welcome_of(hosts[0].start().out)
    for host in hosts[1:]:
        host.start("--join", welcome["invitation"])
    return welcome


@test
@shows("README.md")
def the_commands_of_the_readme_make_a_cluster_that_outlives_each_machine(t):
    need_fuse()
    found, join, connect, mount = readme_commands()
    *servers, client = Farm(t, "a", "b", "c", "client").hosts
    welcome = welcome_of(servers[0].launch(*words_on(servers[0], found)).out)
    lines = [words_on(servers[0], found)]
    lines += [words_on(host, join, welcome["invitation"]) for host in servers[1:]]
    check_equal(welcome["console"], "http://10.0.0.1:8080", "the address of the console")
    files = {"early": make_bytes(MIB + 1)}
    servers[0].ctl("put", servers[0].file("early", files["early"]), "/")  # with one copy
    servers[1].launch(*lines[1])
    servers[0].says("has 1 head and keeps 2 copies")
    servers[2].launch(*lines[2])
    for server in servers:
        server.says("has 3 heads and keeps 2 copies")
    check("zdfs1-" not in read_bytes(f"/proc/{servers[1].server.process.pid}/cmdline").decode(),
          "other users can read the invitation")

    terminal = client.terminal(*words_on(client, connect, welcome["invitation"]))
    terminal.answer("user [admin]:", "")
    terminal.answer("password of admin", welcome["password"])
    terminal.end()
    mounted = os.path.join(client.home, "zdfs")
    t.at_end(lambda: subprocess.run(["fusermount3", "-uzq", mounted], check=False))
    client.begin(*words_on(client, mount)).finish()
    client.wait_healthy(heads=3, nodes=3)
    check(client.status()["secure"] and client.status()["authentication"], "keys and users")
    client.ctl("cluster", "save-keys", f"{client.home}/zdfs.keys")
    wait_until(lambda: ["plain HTTP" in str(each) for each in client.findings(wanted=0)] == [True],
               "the doctor finds only plain HTTP")
    audit = client.ctl("--json", "audit").json
    check_equal(sorted(event["fields"]["source"] for event in audit
                       if event["topic"] == "head-keys-given"), ["10.0.0.2", "10.0.0.3"],
                "the machines that got the keys of the heads")
    client.s3(welcome, servers[2], "PUT", "/bucket")

    for number, victim in enumerate(servers):
        victim.server.end()
        other = servers[(number + 1) % 3]
        name = f"without-{victim.name}"
        files[name] = make_bytes(MIB, seed=number + 1)
        client.begin("cp", client.file(name, files[name]), mounted).finish()
        for each, content in files.items():
            check_equal(read_bytes(f"{mounted}/{each}"), content, f"{each} in the mount")
            client.ctl("get", f"/{each}", f"{client.home}/got")
            check_equal(read_bytes(f"{client.home}/got"), content, f"{each} by dfsctl")
        client.s3(welcome, other, "PUT", f"/bucket/{name}", "--upload-file",
                  f"{client.home}/{name}")
        client.s3(welcome, other, "GET", f"/bucket/{name}", "--output", f"{client.home}/got")
        check_equal(read_bytes(f"{client.home}/got"), files[name], "the object")
        page = client.begin("curl", "-sf", f"http://{other.address}:8080/").finish().out
        check("<html" in page, f"the console of {other.name}")
        check("password" not in victim.launch(*lines[number]).out, "a second founding")
        client.wait_healthy(heads=3, nodes=3)
    client.ctl("umount", mounted)


@test
def a_client_of_the_first_machine_finds_the_later_heads(t):
    need_fuse()
    first, second, third, client = Farm(t, "a", "b", "c", "client").hosts
    welcome = grown(first)
    terminal = client.terminal("dfsctl", "connect", first.address, "--user", "admin")
    terminal.expect(welcome["fingerprint"])
    terminal.answer("[yes/no]", "yes")
    terminal.answer("password of admin", welcome["password"])
    terminal.end()
    mounted, log = f"{client.home}/zdfs", f"{client.home}/mount.log"
    t.at_end(lambda: subprocess.run(["fusermount3", "-uzq", mounted], check=False))
    client.ctl("mount", "--mkdir", "/", mounted, "-o", f"log-level=info,log-file={log}")
    for host in (second, third):
        host.start("--join", welcome["invitation"])
    client.wait_healthy(heads=3, nodes=3)
    wait_until(lambda: read_bytes(log).count(b"broker added") == 2, "the mount knows all heads")
    client.ctl("login", "admin", "--password-file", client.file("p", welcome["password"].encode()))
    first.server.end()
    client.begin("sh", "-c", f"echo text > {mounted}/file").finish()
    check_equal(client.ctl("cat", "/file").out, "text\n", "the file")
    client.ctl("umount", mounted)


@test
@shows("deploy/manual/start/servers.md")
def a_spare_server_replaces_a_head_if_its_invitation_allows_it(t):
    first, second, humble, third, spare = Farm(t, "a", "b", "humble", "c", "spare").hosts
    welcome = grown(first, second)
    humble.start("--join", first.invite("--no-head"))
    humble.says("has 1 head")
    first.s3(welcome, humble, "PUT", "/bucket")
    third.start("--join", welcome["invitation"])
    first.wait_healthy(heads=3, nodes=4)
    spare.start("--join", first.invite())
    spare.says("has 3 heads")
    check(not os.path.exists(f"{spare.data}/keys"), "a spare server has the keys of the heads")
    second.server.end()
    first.ctl("head", "remove", str(first.heads()[second.address]))
    spare.says("this server is a head now")
    wait_until(lambda: set(first.heads()) == {first.address, third.address, spare.address},
               "three heads")
    check(not os.path.exists(f"{humble.data}/keys"), "--no-head has not kept the keys away")


@test
def a_server_comes_back_with_a_new_address_and_without_its_first_disk(t):
    farm = Farm(t, "a", "b", "c")
    first, second, third = farm.hosts
    welcome = grown(first, second)
    disks = (f"{third.home}/second-disk", "--join", welcome["invitation"])
    third.start(*disks)
    first.wait_healthy(heads=3, nodes=3)
    second.stop()
    for change, address in (("del", second.address), ("add", "10.0.0.77")):
        ip("-n", farm.network.space("b"), "addr", change, f"{address}/24", "dev", "eth0")
    second.start()
    wait_until(lambda: "10.0.0.77" in first.heads(), "the head at its new address")
    first.wait_healthy(heads=3, nodes=3)

    lost = first.heads()[third.address]
    third.stop()
    check(f"{disks[0]} has blocks" in third.refused(wanted=2), "a start without the second disk")
    shutil.rmtree(f"{third.data}/head")
    shutil.rmtree(f"{third.data}/keys")
    shutil.rmtree(f"{third.data}/server")
    third.start(disks[0])  # the second disk knows the cluster
    third.says(f"dfsctl head remove {lost}")
    first.ctl("head", "remove", str(lost))
    third.says("this server is a head now")
    first.wait_healthy(heads=3, nodes=3)


@test
def the_only_head_goes_on_when_its_node_is_lost(t):
    server, = Farm(t, "a").hosts
    welcome = grown(server)
    server.stop()
    shutil.rmtree(f"{server.data}/storage")
    server.start()
    server.says("its head goes on")
    invitation = server.invite()
    server.stop()
    server.start("--join", invitation)
    check_equal(len(server.status()["nodes"]), 2, "the lost node and the new one")
    server.s3(welcome, server, "PUT", "/bucket")


@test
def a_server_ends_when_its_node_is_removed(t):
    first, second, leaving = Farm(t, "a", "b", "c").hosts
    grown(first, second)
    leaving.start("--join", first.invite("--no-head"))
    first.ctl("node", "drain", "3")
    wait_until(lambda: first.begin("dfsctl", "node", "remove", "3").wait() == 0, "the removal", 90)
    check("delete each folder storage" in leaving.server.finish(5).err, leaving.server.err)


@test
def a_new_machine_takes_the_place_of_the_only_head(t):
    first, second = Farm(t, "a", "b").hosts
    welcome = grown(first, second)
    content = make_bytes(MIB)
    first.wait_healthy(heads=1, nodes=2)
    first.ctl("put", "--durability", "all", first.file("file", content), "/")
    cluster = first.status()["cluster"]
    wait_until(lambda: len(first.status()["archive"]["nodes"]) == 2, "two copies of the archive")
    first.wait_archived()
    first.stop()
    for name in ("head", "storage", "server"):
        shutil.rmtree(f"{first.data}/{name}")
    shutil.rmtree(f"{first.home}/.config")
    first.server = first.begin("dfsd", "server", "--data", first.data, "--restore", cluster)
    wait_until(lambda: os.path.exists(f"{first.home}/.config/zdfs/client.conf"), "the settings")
    restore = ("restore-heads", "--nodes", "1")
    check("--confirm" in first.ctl(*restore, wanted=5).err, "it knows that a node is missing")
    first.ctl(*restore, "--confirm", read_bytes(f"{first.data}/head/restoring").decode().strip(),
              wanted=8)
    invitation = first.invite()
    first.stop()
    first.start("--join", invitation)
    first.ctl("get", "/file", f"{first.home}/got")
    check_equal(read_bytes(f"{first.home}/got"), content, "the file")
    first.s3(welcome, first, "PUT", "/bucket")


@test
def a_server_restores_the_heads_from_its_own_node(t):
    server, = Farm(t, "a").hosts
    grown(server)
    content = make_bytes(MIB)
    server.ctl("put", server.file("file", content), "/")
    applied = server.status()["applied"]
    wait_until(lambda: server.status()["archive"]["index"] >= applied, "the archive has the file")
    cluster = server.status()["cluster"]
    server.stop()
    shutil.rmtree(f"{server.data}/head")
    check("the only head" in server.refused(wanted=3), "a start without the head")
    server.start("--restore", cluster)
    server.ctl("restore-heads", "--nodes", "1")
    server.stop()
    server.start()
    server.ctl("get", "/file", f"{server.home}/got")
    check_equal(read_bytes(f"{server.home}/got"), content, "the file")
