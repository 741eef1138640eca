"""Data of release f11e9cd, which had packs, codes, the archive and servers, opened by the programs
of today."""
import os
import re
import shutil
import types
from unittest import mock

from gateway_client import Browser
from marks import about_failures, keeps_history, separate_daemons, shows
from network import enter_own_network
from outside_servers import private_file
from packing import wait_packed
from people import DENIED, Person, first_password
from released import manifest_of, unpack
from released_5b61899 import S3OfThen, check_sum, check_told, kept
from repair import wait_whole
from restoring import UNCERTAIN, data_of
from s3_encryption import headers_for
from s3_events import TOKEN, Webhook
from support import Cluster, Run, check, read_bytes, test, wait_until, write_bytes

about_failures.whole_file(__name__)
keeps_history.whole_file(__name__)

VERSION = "f11e9cd"
NODES = 6
CUSTOMER = headers_for(b"the key of a customer, 32 bytes.")
AFTER_THE_BACKUP = "/later/after-the-backup"
# A rebuild gives each file the name that it was written under. These files have no other history.
NEVER_CHANGED = (r"/(plain|secret|cold|vault|moved)/"
                 r"(tree|rewritten|by-the-heads|file|moved|there|blocks|zeros|\d)"
                 r"|/(narrow|wide|fast|ruled)/")


class KeptCluster(Cluster):
    """Each daemon starts with the settings and the ports that it had."""

    def __init__(self, t, version=VERSION):
        super().__init__(t, t.path("cluster"))
        enter_own_network(t)
        self.version = version
        unpack(self, version)
        self.take_conditions(1, "")
        for folder in ("log", "run"):
            os.mkdir(f"{self.directory}/{folder}")
        self.daemons = {}
        t.clusters.append(self)

    def launch(self, name, *flags):
        self.begin_daemon(name, *flags)
        self.wait_ready(name)

    def begin_daemon(self, name, *flags):
        role = name.partition("-")[0]
        if role != "server":
            flags += ("--config", f"{self.directory}/conf/{name}.conf")
        ready = f"{self.directory}/run/{name}.ready"
        run = self.daemons[name] = Run(
            [f"{self.context.bin}/dfsd", role, *flags, "--ready-file", ready],
            self.context.directory, self.environment | self.of_processes)
        self.runs.append(run)

    def wait_ready(self, name):
        run, ready = self.daemons[name], f"{self.directory}/run/{name}.ready"
        wait_until(lambda: os.path.exists(ready) or not run.running(), f"{name} is ready", 120)
        check(run.running(), f"{name} has ended: {run.err}")

    def launch_nodes(self):
        for number in range(1, NODES + 1):
            self.launch(f"storage-{number}")

    def replace_head(self, *flags):
        shutil.rmtree(data_of(self, "head-1"))
        self.launch("head-1", *flags)

    def identity(self):
        return re.search(r"^cluster=(\S+)", kept(self, "data/storage-1/identity"), re.M)[1]

    def log_in(self, password="conf/admin-password"):
        self.ctl("login", "admin", "--password-file", f"{self.directory}/{password}")

    def down(self):
        for run in self.runs:
            run.end()


def open_cluster(t):
    cluster = KeptCluster(t)
    cluster.launch("head-1")
    cluster.launch_nodes()
    cluster.log_in()
    cluster.wait_nodes("up", NODES, 120)
    wait_whole(cluster)  # the nodes run on copies of their disks, so they compare their blocks
    return cluster


def sums_of(pattern, version=VERSION):
    sums = {path: wanted for wanted, path in manifest_of(version) if re.match(pattern, path)}
    check(sums, f"the manifest has nothing like {pattern}")
    return sums


def check_trees(cluster, pattern="/|monday:", without=None):
    sums = sums_of(pattern, cluster.version)
    sums.pop(without, None)
    got = cluster.context.path("got")
    os.makedirs(f"{got}/monday:")
    tops = {re.match("/[^/]+", path)[0] for path in sums if path.startswith("/")}
    cluster.ctl("get", "-r", *sorted(tops), got)
    if any(path.startswith("monday:") for path in sums):
        cluster.ctl("get", "-r", "--at", "snapshot:monday", "/moved", f"{got}/monday:")
    for path, wanted in sums.items():
        check_sum(read_bytes(f"{got}/{path}"), wanted, path)
    shutil.rmtree(got)


def check_pools_and_jobs(cluster):
    check_told(cluster, "pool list", r"^cold .* 4\+2", r"^narrow .* hdd .* 2\+1", r"^wide .* 2\+4",
               r"^vault .* yes .* 4\+2", "^secret .* yes", "^fast .* ssd")
    for path in ("/moved/sliced", "/moved/tree/f2", "/secret/moved", "/ruled/file"):
        check_told(cluster, f"stat --blocks {path}", r"4\+2")
    check_told(cluster, "pool moves", "/ruled .*cold.* 30 ?d", "/later/to-move .*cold")
    check_told(cluster, "tasks", "repack.*paused", "move.*paused")
    check_told(cluster, "--json packs", '"on":true', '"to_rewrite":1[,}]')


def check_groups(cluster):
    check_told(cluster, "group list", "staff.*eva.*zoe@example.org", "lab.*ada")
    ada, zoe = Person(cluster, "ada"), Person(cluster, "zoe@example.org")
    for person in (ada, zoe):
        person.login(kept(cluster, f"{person.name}-password"))
    check(zoe.ctl("cat", "/team/plan").out.startswith("/team/plan 0"), "zoe reads by her group")
    ada.ctl("cat", "/team/plan", wanted=DENIED)
    check("/plain/lent" in ada.ctl("shared").out, "ada's list of shares")


def check_buckets(cluster):
    eva, ada = S3OfThen(cluster, "eva-access-key"), S3OfThen(cluster, "ada-access-key")
    for name, wanted in sums_of("s3:").items():
        check_sum(eva.call("GET", name).body, wanted, name)
    for name, wanted in sums_of("customer:").items():
        request = eva.sign("GET", name.removeprefix("customer:"), headers=CUSTOMER, age=eva.age)
        check_sum(eva.send(request).body, wanted, name)
    for target, pattern in {
            "/site?policy": '"Sid": ?"kept"', "/site?cors": "https://app.example.*777",
            "/site?notification": "new-photos.*hook:webhook.*>.jpg<",
            "/locked?publicAccessBlock": "<BlockPublicPolicy>true",
            "/locked?ownershipControls": "BucketOwnerEnforced", "/sealed?encryption": "AES256",
            "/aging?lifecycle": ">colder<.*<StorageClass>WIDE",
            "/aging?versions": ">FAST<.*>COLD<.*>WIDE<"}.items():
        told = eva.call("GET", target).body.decode()
        check(re.search(pattern, told, re.S), f"{pattern} in {target}: {told}")
    ada.call("GET", "/site/for-ada")
    ada.call("GET", "/site/private", "403 AccessDenied")
    stranger = Browser(types.SimpleNamespace(ready_line=cluster.s3_url))
    for key, wanted in {"public/page": 200, "by-acl": 200, "public/hidden": 403, "private": 403,
                        "for-ada": 403}.items():
        stranger.ask("GET", f"/site/{key}", wanted=wanted)
    eva.call("PUT", "/site/second.jpg")


@test
@shows("deploy/manual/operate/upgrading.md")
@separate_daemons
def data_of_f11e9cd_open_and_its_jobs_go_on(t):
    cluster = open_cluster(t)
    with mock.patch.dict(os.environ, cluster.of_processes):  # its certificate is of that day too
        webhook = Webhook(t, "hook")
    cluster.launch("gateway-1", "--s3-webhook", webhook.setting, "--s3-webhook-ca",
                   webhook.certificate, "--s3-webhook-token",
                   "hook=@" + private_file(t.path("token"), TOKEN.encode()))
    check_trees(cluster)
    cluster.ctl("fsck")
    check_pools_and_jobs(cluster)
    check_groups(cluster)
    check_buckets(cluster)
    webhook.wait_for("Put second.jpg")
    for task in ("repack", "move"):
        cluster.ctl("tasks", "resume", task)
    cluster.ctl("pool", "move", "--wait", "--to", "wide", "/cold/tree")
    cluster.ctl("pool", "move", "--wait", "--to", "secret", "/vault")
    wait_until(lambda: "4+2" in cluster.ctl("stat", "--blocks", "/later/to-move").out,
               "the move that the release left", 120)
    wait_packed(cluster)
    check_trees(cluster)


@test
def shards_of_f11e9cd_give_the_files_without_each_pair_of_nodes(t):
    cluster = open_cluster(t)
    for first in range(1, NODES, 2):
        pair = [cluster.daemons[f"storage-{number}"] for number in (first, first + 1)]
        with pair[0].paused(), pair[1].paused():
            check_trees(cluster, "/cold|/wide|/moved|monday:")


def restore(cluster, source):
    """The data have no ticket. So the first call loads the users, and the second one goes on."""
    cluster.launch_nodes()
    first = cluster.begin("restore-heads", "--nodes", str(NODES))
    first.wait()
    cluster.log_in()
    second = cluster.ctl("restore-heads", "--nodes", str(NODES))
    told = first.out + first.err + second.out + second.err
    check(f"from the {source}" in told and "works again" in told, told)


@test
@separate_daemons
def the_archive_of_f11e9cd_restores_the_heads(t):
    cluster = KeptCluster(t)
    cluster.replace_head("--restore", cluster.identity())
    restore(cluster, "archive")
    check_trees(cluster)


@test
@separate_daemons
def a_backup_of_f11e9cd_restores_the_heads(t):
    cluster = KeptCluster(t)
    for number in range(1, NODES + 1):
        shutil.rmtree(data_of(cluster, f"storage-{number}/archive"), ignore_errors=True)
    cluster.replace_head("--restore-from", f"{cluster.directory}/heads.backup")
    restore(cluster, "backup")
    check_trees(cluster, without=AFTER_THE_BACKUP)


@test
@separate_daemons
def packs_and_shards_of_f11e9cd_come_back_in_a_rebuild(t):
    cluster = KeptCluster(t)
    cluster.replace_head("--rebuild", cluster.identity())
    passwords = f"{first_password(cluster)}\n{kept(cluster, 'conf/admin-password')}\n"
    write_bytes(f"{cluster.directory}/passwords", passwords.encode())
    cluster.log_in("passwords")
    cluster.ctl("passwd", "--password-file", f"{cluster.directory}/passwords")
    token = cluster.ctl("node", "token", "--uses", str(NODES)).out
    write_bytes(f"{cluster.directory}/conf/join-token", token.encode())
    cluster.launch_nodes()
    keys = f"{cluster.directory}/pool.keys"
    run = cluster.begin("rebuild", "--nodes", str(NODES), "--keys", keys)
    check(run.wait() in (0, UNCERTAIN), f"the rebuild: {run.err}")
    check_trees(cluster, NEVER_CHANGED)


@test
@separate_daemons
def servers_of_f11e9cd_start_and_serve_their_objects(t):
    cluster = KeptCluster(t)
    for number, port in ((1, 9500), (2, 9510)):
        home = f"{cluster.directory}/server-{number}"
        cluster.launch(f"server-{number}", "--data", f"{home}/data", "--host", f"machine-{number}",
                       "--listen", f"tcp://127.0.0.1:{port}", "--segment-size", "256M",
                       "--console-listen", "127.0.0.1:0", "--s3-listen", "127.0.0.1:0",
                       "--client-config", f"{home}/client.conf")
    cluster.environment["DFS_CONFIG"] = f"{home}/client.conf"
    cluster.log_in("server-password")
    cluster.wait_nodes("up", 2, 120)
    check_told(cluster, "node list", "^ *1 +up +machine-1", "^ *2 +up +machine-2")
    for server in cluster.daemons:
        s3 = S3OfThen(cluster, "server-access-key", server)
        for name, wanted in sums_of("server:").items():
            check_sum(s3.call("GET", name.removeprefix("server:")).body, wanted, name)
