"""Servers, invitations and the doctor when something is wrong; daemons behind published ports."""
import os
import shutil
import subprocess

from clocks import Clock
from marks import shows
from server_farm import Farm, welcome_of
from support import (MIB, Skipped, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)


def check_says(text, *parts):
    check(all(part in text for part in parts), f"{parts} in: {text}")


@test
@shows("deploy/manual/start/servers.md")
def a_wrong_invitation_or_fingerprint_is_refused_and_changes_nothing(t):
    first, second, stranger, newcomer = Farm(t, "a", "b", "stranger", "newcomer").hosts
    welcome = welcome_of(first.start().out)
    foreign = welcome_of(stranger.start().out)
    ended, used = first.invite("--expires", "1ms"), first.invite()
    second.start("--join", used)
    good = first.invite()
    # The address and the key are right, and one bit of the token is not.
    forged = subprocess.run(["/usr/bin/python3", "-c", FORGE, good], capture_output=True, text=True,
                            check=True).stdout.strip()
    for invitation, status, words in ((used, 5, "used up"), (ended, 5, "has ended"),
                                      (forged, 5, "does not know this invitation"),
                                      (good[:-3], 2, "damaged or cut off"),
                                      ("0123456789abcdef", 2, "begins with zdfs1-")):
        check_says(newcomer.refused("--join", invitation, wanted=status), words)
        check(not os.path.exists(newcomer.data), f"a directory after: {words}")
        if invitation.startswith("zdfs1-") and invitation != used:
            check_says(newcomer.ctl("connect", invitation, wanted=status).err, words)
    astray = newcomer.refused("--join", good, "--advertise", f"{stranger.address}:7100", wanted=4)
    check_says(astray, "does not reach itself")
    check_equal(len(first.status()["nodes"]), 2, "nodes")

    password = ("--password-file", newcomer.file("password", welcome["password"].encode()))
    for address in (first.address, good):
        wrong = newcomer.ctl("connect", address, *password, "--fingerprint",
                             foreign["fingerprint"], wanted=5)
        check_says(wrong.err, welcome["fingerprint"], "another cluster")
    check_says(newcomer.ctl("connect", first.address, *password, wanted=2).err,
               welcome["fingerprint"], "--fingerprint")
    check_says(newcomer.ctl("connect", f"{first.address}:7100", wanted=4).err, "no server answers")
    newcomer.ctl("connect", good, "--password-file", newcomer.file("bad", b"not that one"),
                 wanted=5)
    check(not os.path.exists(f"{newcomer.home}/.config"), "settings after a refusal")

    # It keeps the user's other lines, and the flags of another cluster mix with none of them.
    os.makedirs(f"{newcomer.home}/.config/zdfs")
    settings = newcomer.file(".config/zdfs/client.conf", b'jobs = 7\ninsecure = true\n')
    newcomer.connect(welcome, second.address)
    check_says(read_bytes(settings).decode(), "jobs = 7", first.address)
    newcomer.ctl("ls", "/")
    check_says(newcomer.ctl("--insecure", "--print-config").out, "jobs = 4")
    newcomer.start("--join", good)  # connect has not used it up

    second.stop()
    check_says(second.refused("--join", foreign["invitation"], wanted=2), "another cluster")
    second.start("--join", used)


FORGE = """
import base64, struct, sys, crc32c
data = bytearray(base64.urlsafe_b64decode(sys.argv[1][6:] + "==")[:-4])
data[40] ^= 1
data += struct.pack("<I", crc32c.crc32c(bytes(data)))
print("zdfs1-" + base64.urlsafe_b64encode(data).decode().rstrip("="))
"""


@test
def a_server_founds_no_cluster_where_that_would_be_a_mistake(t):
    server, = Farm(t, "a").hosts
    welcome = welcome_of(server.start().out)
    other = f"{server.home}/other"
    taken = server.begin("dfsd", "server", "--data", other).finish(4)
    check_says(taken.err, "cannot listen", "--listen")
    check(not os.path.exists(other), "a directory after the refusal")
    check_says(server.refused(wanted=4), "another process uses it")

    # A second cluster on this machine leaves the settings of dfsctl to the first.
    ports = ("--listen", "tcp://0.0.0.0:7100", "--console-listen", "0.0.0.0:8180", "--s3-listen",
             "0.0.0.0:9100")
    beside = server.says("ready", server.begin("dfsd", "server", "--data", other, *ports))
    check_says(beside.out, f"export DFS_CONFIG={other}/client.conf")
    check_says(server.ctl("--print-config").out, ":7000")
    check_equal(server.ctl("--json", "token", "list").json[-1]["user"], "admin", "the log-in")

    server.stop()
    inside = server.begin("dfsd", "server", "--data", f"{server.data}/storage").finish(2)
    check_says(inside.err, "another daemon")
    state = f"{server.data}/server/state"
    write_bytes(state, b"\xc1")
    check_says(server.refused(wanted=6), "is damaged")
    os.unlink(state)
    check_says(server.refused(wanted=2), "has data of a cluster")
    shutil.rmtree(server.data)
    check(welcome_of(server.start().out)["fingerprint"] != welcome["fingerprint"], "a new key")
    server.ctl("ls", "/")


@test
@shows("deploy/manual/start/servers.md")
def the_doctor_names_each_fault_and_its_remedy(t):
    farm = Farm(t, "a", "b", "c")
    first, ahead, in_memory = farm.hosts
    key, certificate = t.path("key.pem"), t.path("certificate.pem")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-days", "2",
                    "-subj", "/CN=zdfs", "-keyout", key, "-out", certificate], check=True,
                   capture_output=True)
    first.start("--tls-certificate", certificate, "--tls-key", key)
    check_says(str(first.findings(wanted=0)), "its only head", "keeps one copy", "cluster invite")
    clock = Clock(t, "ahead")
    clock.set(30_000)
    ahead.start("--join", first.invite("--no-head"), **clock.environment())
    in_memory.data = os.path.join(t.memory, "data")
    in_memory.start("--join", first.invite("--no-head"))
    first.ctl("token", "create", "--label", "nightly", "--lasts", "1h")
    first.wait_healthy(heads=1, nodes=3)
    wait_until(lambda: len(first.status()["endings"]) == 2, "the token and the certificate")
    farm.network.part(["b"], ["c"])
    found = first.findings(wanted=1)
    texts = {topic: " ".join(each["text"] for each in found if each["topic"] == topic)
             for topic in ("ports", "clocks", "disks", "expiry")}
    check_says(texts["ports"], "storage/2 cannot connect to tcp://10.0.0.3:7005",
               "storage/3 cannot connect to tcp://10.0.0.2:7005")
    check("storage/1" not in texts["ports"], f"a false alarm: {texts['ports']}")
    check_says(texts["clocks"], "storage/2", "s ahead")
    check_says(texts["disks"], "storage/3", "tmpfs")
    check_says(texts["expiry"], "nightly", "certificate")
    check(all(each["remedy"] for each in found), f"a finding without a remedy: {found}")
    ahead.server.end()
    check_says(first.ctl("doctor", wanted=1).out, "storage/2 at tcp://10.0.0.2:7005 does not")


def publish(proxy, target, ports):
    """Makes the ports of `target` those of `proxy`, 10000 higher."""
    for port in ports:
        proxy.begin("socat", f"TCP-LISTEN:{port + 10000},fork,reuseaddr,nodelay",
                    f"TCP:{target.address}:{port},nodelay")
    wait_until(lambda: all(f":{port + 10000} " in proxy.begin("ss", "-ltn").finish().out
                           for port in ports), "the published ports")


@test
def daemons_listen_on_all_addresses_and_announce_published_ports(t):
    if shutil.which("socat") is None:
        raise Skipped("needs socat")
    farm = Farm(t, "hidden", "proxy", "outside")
    hidden, proxy, outside = farm.hosts
    farm.network.part(["hidden"], ["outside"])
    publish(proxy, hidden, [*range(7000, 7006), 7010, 7011, 7012, 7013, 7020, 7030])
    welcome = welcome_of(hidden.start("--advertise", f"{proxy.address}:17000").out)
    outside.connect(welcome, f"{proxy.address}:17000")

    def daemon(role, port, *flags):
        hidden.says("ready role=", hidden.begin(
            "dfsd", role, "--listen", f"tcp://0.0.0.0:{port}", "--advertise",
            f"{proxy.address}:{port + 10000}", *flags))

    broker = f"tcp://{proxy.address}:17000"
    key = read_bytes(f"{hidden.data}/keys/cluster.pub").decode().split('"')[1]
    node = ("--broker", broker, "--cluster-key", key)
    agent_key = hidden.begin("dfsd", "key", "--dir", t.path("nodes")).finish().out.strip()
    hidden.stop()
    hidden.start("--advertise", f"{proxy.address}:17000", "--admit", f"agent/x={agent_key}")
    daemon("head", 7010, "--data", t.path("head"), "--keys", f"{hidden.data}/keys", "--join",
           broker, "--admit", f"agent/x={agent_key}")
    daemon("storage", 7020, "--data", t.path("node"), *node, "--join-token",
           outside.ctl("node", "token").out.strip())
    daemon("agent", 7030, "--dir", t.path("nodes"), "--host", "x", *node)
    wait_until(lambda: '"x"' in outside.ctl("--json", "node", "agents").out, "the agent")
    made = outside.ctl("--json", "node", "create", "--host", "x").report
    t.at_end(lambda: os.kill(made["pid"], 9))
    wait_until(lambda: outside.status()["health"] == "ok", "health")
    nodes = outside.ctl("--json", "cluster", "map").report["nodes"]
    check_equal([each["endpoint"] for each in nodes],
                [f"tcp://{proxy.address}:{port}#plain" for port in (17005, 17020, 17030)], "nodes")
    heads = outside.ctl("--json", "head", "list").report["heads"]
    check_equal([(each["broker"], each["endpoint"]) for each in heads],
                [(f"tcp://{proxy.address}:{port}", f"tcp://{proxy.address}:{port + 3}")
                 for port in (17000, 17010)], "heads")
    content = make_bytes(3 * MIB)
    outside.ctl("put", "--block-size", "1M", outside.file("file", content), "/")
    outside.ctl("get", "/file", f"{outside.home}/got")
    check_equal(read_bytes(f"{outside.home}/got"), content, "the file")
