"""Servers whose addresses change, come late, or are several."""
import shutil

from marks import mostly_waits, shows
from network import ip
from server_farm import Farm, manual_block, welcome_of
from servers import grown
from support import MIB, check, check_equal, make_bytes, test, wait_until


def announced(client):
    """The addresses of all nodes, as the cluster has them."""
    run = client.begin("dfsctl", "--timeout", "3s", "--json", "cluster", "map")
    nodes = run.report["nodes"] if run.wait() == 0 else []
    return sorted(node["endpoint"].split(":")[1][2:] for node in nodes)


@test
@mostly_waits
@shows("deploy/manual/start/servers.md")
def two_servers_follow_their_addresses_without_a_command(t):
    first, second = Farm(t, "a", "b").hosts
    welcome = grown(first, second)
    second.connect(welcome)
    first.wait_healthy(heads=1, nodes=2)
    content = make_bytes(MIB)
    first.ctl("put", "--durability", "all", first.file("file", content), "/")

    second.move_to("10.0.0.22")
    wait_until(lambda: announced(first) == ["10.0.0.1", "10.0.0.22"], "the new address of a node")
    first.move_to("10.0.0.11")  # the only head, which the other server must find again
    second.says("has found a head at tcp://10.0.0.11:7000")
    wait_until(lambda: announced(second) == ["10.0.0.11", "10.0.0.22"], "both new addresses")

    second.server.end()
    second.move_to(None)
    second.server = second.begin("dfsd", "server", "--data", second.data)
    second.says("the server waits")
    second.move_to("10.0.0.23")
    wait_until(lambda: announced(first) == ["10.0.0.11", "10.0.0.23"], "the late address")
    second.wait_healthy(heads=1, nodes=2)
    second.check_file("/file", content)


@test
@mostly_waits
def three_servers_with_new_addresses_need_one_flag_on_one_of_them(t):
    servers = Farm(t, "a", "b", "c", "spare").hosts
    grown(*servers)
    first = servers[0]
    first.wait_healthy(heads=3, nodes=4)
    content = make_bytes(MIB)
    first.ctl("put", first.file("file", content), "/")
    for number, server in enumerate(servers):
        server.server.end()
        server.move_to(f"10.7.0.{number + 1}")
    line, = manual_block("start/servers.md", "new-addresses", **{"/var/lib/zdfs": first.data})
    check("10.7.0.2,10.7.0.3" in line, f"the addresses of the page: {line}")
    for server in servers[1:]:
        server.start()
    first.launch(*line.replace("10.7.0.3", "10.7.0.3,10.7.0.4").split())
    wait_until(lambda: announced(first) == [server.address for server in servers], "all nodes", 90)
    first.wait_healthy(heads=3, nodes=4)
    check_equal(sorted(first.heads()), [server.address for server in servers[:3]], "the heads")
    first.check_file("/file", content)


@test
def a_server_announces_the_network_that_it_shares_with_the_next_one(t):
    farm = Farm(t, "a", "b")
    first, second = farm.hosts
    for host in farm.hosts:  # as in virtual machines behind NAT
        inside = ("-n", farm.network.space(host.name))
        ip(*inside, "link", "add", "nat", "up", "type", "veth", "peer", "name", "nat-end")
        ip(*inside, "link", "set", "nat-end", "up")
        ip(*inside, "addr", "add", "10.0.2.15/24", "dev", "nat")
        ip(*inside, "route", "add", "default", "via", "10.0.2.2")
    welcome = welcome_of(first.start().out)
    check_equal(announced(first), ["10.0.2.15"], "the address of the default route")
    check("--advertise" in second.ctl("connect", welcome["invitation"], wanted=4).err, "a client")
    second.start("--join", welcome["invitation"])
    first.wait_healthy(heads=1, nodes=2)
    first.stop()
    first.start()
    check_equal(announced(first), ["10.0.0.1", "10.0.0.2"], "the addresses after a restart")


@test
def no_second_cluster_begins_by_accident(t):
    first, second, newcomer = Farm(t, "a", "b", "c").hosts
    check("join is empty" in newcomer.refused("--join", "", wanted=2), "an empty flag")
    settings = newcomer.file("server.conf", b'join = ""\n')
    check("join is empty" in newcomer.refused("--config", settings, wanted=2), "an empty setting")
    run = newcomer.begin("dfsd", "server", "--data", newcomer.data, DFS_JOIN="").finish(2)
    check("DFS_JOIN" in run.err, f"an empty variable: {run.err}")
    check("--found yes" in newcomer.refused("--found", "no", wanted=2), "the setting found")

    grown(first, second)
    second.stop()
    second.start("--join", "")  # a member needs no invitation
    second.says("has 1 head")
    first.server.end()
    shutil.rmtree(first.data)
    check(f"{second.address} calls this machine" in first.refused(wanted=2), "a wiped server")
    check("has founded" in first.start("--found", "yes").out, "a new cluster on purpose")
