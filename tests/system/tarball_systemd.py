"""`dfsd setup` from the tarball, under a real systemd."""
import glob
import os
import types

from booted_machine import BootedMachine
from marks import mostly_waits, release
from mounting import Mount, need_fuse, token_for_others
from network import enter_network_of
from packages import run
from rolling_upgrade import MountLoad, S3Load, go_on, old_programs
from server_farm import Farm, manual_block, welcome_of
from server_systemd import SMALL, installed, wait_ready
from support import check, check_equal, read_bytes, test, wait_until, write_bytes
from tarball import tarball_in

PAGE = "start/tarball.md"
SETUP = ("/backup/unpacked/dfsd", "setup")
LOG_IN = ("dfsctl", "login", "admin", "--password-file", "/backup/password")
WITH_TOKEN = ("env", "DFS_TICKET=@/backup/token")
INSTALLED, PACKAGED = "/usr/local/bin/dfsd", "/usr/bin/dfsd"


def program_of_server(machine):
    script = "readlink /proc/$(systemctl show --value --property MainPID zdfs-server)/exe"
    return machine.run("sh", "-c", script).strip()


def follow(machine, block, folder, **places):
    lines = [line.removeprefix("sudo ") for line in manual_block(PAGE, block, **places)]
    return machine.run("sh", "-ec", "\n".join([f"cd {folder}", "umask 077", *lines]))


@test
@mostly_waits
def setup_installs_the_tarball_and_the_manual_removes_it(t):
    shared = t.path("shared")
    version = os.path.basename(tarball_in(t, shared)).split("-")[1]
    place, client = Farm(t, "a", "client").hosts
    machine = BootedMachine(place, shared)
    listing = "find /usr/local/*bin /usr/local/lib/[sz]* /usr/local/share /sbin/ -path '*dfs*'"
    before = machine.run("sh", "-c", f"{listing} 2>/dev/null; true")
    follow(machine, "unpack", "/backup", VERSION=version)
    machine.run("sh", "-c", "mv /backup/zdfs-*/ /backup/unpacked")
    client.connect(welcome_of(machine.run(*SETUP, *SMALL)))
    client.ctl("put", client.file("file", b"content"), "/")
    check("has the only head" in machine.run(*SETUP), "a single server waits for its turn")
    machine.run("rm", "-r", "/backup/unpacked")
    machine.run("dfsd", "setup", "--rack", "r1")
    check_equal(program_of_server(machine), INSTALLED, "the program of the server")
    client.check_file("/file", b"content")
    machine.run("setpriv", "--reuid=1000", "--regid=1000", "--clear-groups", "sh", "-ec",
                "/sbin/mount.zdfs --version; test -r /usr/local/share/man/man1/dfsctl.1.gz")
    follow(machine, "remove", "/")
    check_equal(machine.run("sh", "-c", f"{listing} 2>/dev/null; true"), before, "what is left")
    machine.run("test", "-d", "/var/lib/zdfs/head")


def three_packaged_servers(t, places, client, programs):
    shared = t.path("shared")
    run("cpack", "--config", f"{programs}/../CPackConfig.cmake", "-B", shared,
        "-D", "CPACK_DEBIAN_COMPRESSION_TYPE=gzip", "-D", "CPACK_COMPONENTS_ALL=client;server")
    os.mkdir(f"{shared}/unpacked")
    run("tar", "-xf", tarball_in(t, shared), "--strip-components=1", "-C", f"{shared}/unpacked")
    machines = [installed(place, shared, glob.glob(f"{shared}/*.deb")) for place in places]
    welcome = welcome_of(machines[0].run("dfsd", "setup", *SMALL))
    write_bytes(f"{shared}/password", welcome["password"].encode())
    for machine in machines[1:]:
        machine.run("dfsd", "setup", "--join", welcome["invitation"], *SMALL)
    client.connect(welcome)
    client.wait_healthy(heads=3, nodes=3)
    return machines


def start_loads(t, places, client, programs):
    enter_network_of(t, client.farm.network.space(client.name))
    urls = {f"gateway-{at}": f"http://{place.address}:9000" for at, place in enumerate(places)}
    os.mkdir(f"{client.home}/log")
    cluster = types.SimpleNamespace(context=t, directory=client.home, ctl=client.ctl, names=urls,
                                    environment=client.environment, s3_url=urls.get)
    mount = Mount(cluster, token_for_others(cluster), program=f"{programs}/mount.zdfs")
    loads = [MountLoad(t, mount, "/mount"), S3Load(t, cluster)]
    for load in loads:
        load.start()
    go_on(loads, "the start")
    return loads


def kill_while_it_waits(machine):
    machine.run("sh", "-c", '''"$@" >/tmp/said 2>&1 &
                until grep -q "waiting up to" /tmp/said; do sleep 0.1; done
                kill -9 $!''', "sh", *SETUP)


def wait_while_another_is_away(machine, other):
    other.run("systemctl", "stop", "zdfs-server")
    check("may not stop" in machine.run(*SETUP, "--wait", "1s", wanted=1), "a short wait")
    kill_while_it_waits(machine)
    upgrade = machine.begin(*SETUP)
    wait_until(lambda: "waiting up to 1h" in upgrade.out, "that setup waits")
    machine.run("test", "!", "-e", INSTALLED)
    check_equal(program_of_server(machine), PACKAGED, "the program before its turn")
    check("another dfsd setup" in machine.run(*SETUP, wanted=4), "a second run")
    machine.run("sh", "-c", """echo 'log-level = "info"' >>/etc/zdfs/server.conf""")
    other.run("systemctl", "start", "zdfs-server")
    wait_ready(other, "the other server")
    check("has changed during" in upgrade.finish(1, 300).err, "an edit during the wait")


def refuse_without_room_in_run(machine):
    machine.run("ln", "-s", "/dev/full", "/run/zdfs-setup.turn")
    check("make room in /run" in machine.run(*SETUP, wanted=1), "a turn that it cannot note")
    check_equal(program_of_server(machine), PACKAGED, "the program after the refusal")


def upgrade_with_a_failed_start(machine):
    fault = "/etc/systemd/system/zdfs-server.service.d/fault.conf"
    machine.run("sh", "-c", f"printf '[Service]\\nExecStartPre=/bin/false\\n' >{fault}")
    machine.run(*SETUP, wanted=4)
    machine.run("rm", fault)
    check("not in maintenance any more" in machine.run(*SETUP), "the turn of the failed run")


def check_upgrade(t, programs):
    """S3 leaves a gateway out while its server may restart, as behind a load balancer."""
    need_fuse()
    *places, client = Farm(t, "a", "b", "c", "client").hosts
    first, *others = machines = three_packaged_servers(t, places, client, programs)
    loads = _, s3 = start_loads(t, places, client, programs)
    check("dfsctl login admin" in first.run(*SETUP, wanted=5), "setup without a log-in")
    first.run(*LOG_IN)
    write_bytes(t.path("shared") + "/token", client.ctl("token", "create").out.encode())
    with s3.without("gateway-0"), s3.without("gateway-1"):
        wait_while_another_is_away(first, others[0])
        refuse_without_room_in_run(first)
        check_equal(client.status()["maintenance"]["nodes"], [], "turns of runs that gave up")
        upgrade_with_a_failed_start(first)
    go_on(loads, "the first upgrade")
    with s3.without("gateway-1"), s3.without("gateway-2"):
        for upgrade in [machine.begin(*WITH_TOKEN, *SETUP) for machine in others]:
            upgrade.finish(seconds=300)
    with s3.without("gateway-0"):
        follow(first, "leave-packages", "/backup/unpacked")
    go_on(loads, "all upgrades")
    check_equal(list(map(program_of_server, machines)), [INSTALLED] * 3, "the programs")
    first.run("sh", "-ec", "systemctl is-enabled zdfs-server; /sbin/mount.zdfs --version")
    for load in loads:
        load.stop()
    s3.complete_upload()
    for at, load in enumerate(loads):
        client.ctl("get", "-r", load.folder, got := t.path(f"got-{at}"))
        check({name: read_bytes(f"{got}/{name}") for name in os.listdir(got)} == load.files,
              f"{load.folder} has other files")
    client.wait_healthy(heads=3, nodes=3)
    check_equal(client.status()["maintenance"]["nodes"], [], "machines in maintenance")
    t.note(f"{sum(load.rounds for load in loads)} rounds")


@test
@mostly_waits
def each_setup_of_the_tarball_waits_for_its_turn_and_no_request_fails(t):
    check_upgrade(t, t.bin)


@test
@release
def the_tarball_upgrades_the_packages_of_908af0d_and_no_request_fails(t):
    check_upgrade(t, old_programs("908af0d"))
