"""Data of release 908af0d, which had three servers, stored settings and vaults, opened by the
programs of today."""
import glob
import os
import re
import shutil
import socket
import sys

from marks import shows
from outside_servers import private_file
from packing import packs_of
from people import DENIED, Person
from released_5b61899 import S3OfThen, check_sum, check_told, kept
from released_f11e9cd import AFTER_THE_BACKUP, KeptCluster, check_trees, sums_of
from restoring import UNCERTAIN
from s3_keys import OfRole
from support import Run, check, check_equal, read_bytes, test, wait_until

VERSION = "908af0d"
SERVERS = (1, 2, 3)
NEW_SERVER = 4
REFUSED = "403 AccessDenied"
LOST = 6  # the exit status


class KeptServers(KeptCluster):
    """Its clients use the server `used`."""
    VERSION, PORTS = VERSION, 9520

    def __init__(self, t):
        super().__init__(t, self.VERSION)
        self.use(1)
        self.runs.append(Run([sys.executable, self / "outside.py", self / "bucket", self / "calls"],
                             t.directory))

        def listens():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.PORTS + 50)) == 0
        wait_until(listens, "the bucket of the vaults, and the webhook")

    def __truediv__(self, name):
        return os.path.join(self.directory, name)

    def take_conditions(self, heads, settings):
        """The marks must not override the settings that the cluster has stored."""

    def use(self, number):
        self.used = f"server-{number}"
        self.environment["DFS_CONFIG"] = self / f"{self.used}/client.conf"

    def begin_server(self, number, *flags):
        home, port = self / f"server-{number}", self.PORTS + 10 * number
        os.makedirs(home, exist_ok=True)
        self.begin_daemon(
            f"server-{number}", "--data", f"{home}/data", "--host", f"machine-{number}",
            "--listen", f"tcp://127.0.0.1:{port}", "--console-listen", f"127.0.0.1:{port + 6}",
            "--s3-listen", f"127.0.0.1:{port + 7}", "--client-config", f"{home}/client.conf",
            "--segment-size", "256M", "--password-memory", "4M", *flags)

    def log_in(self, password="admin-password"):
        self.wait_ready(self.used)
        super().log_in(password)

    def lose(self, *folders):
        """On each server."""
        for folder in folders:
            paths = glob.glob(self / f"server-?/{folder}")
            check(paths, f"no server has {folder}")
            for path in paths:
                shutil.rmtree(path)

    def s3(self, whose):
        return S3OfThen(self, f"{whose}-access-key", self.used)


def check_has(text, *patterns):
    for pattern in patterns:
        check(re.search(pattern, text, re.M), f"{pattern} in: {text}")


def check_past(cluster, *at):
    for name, wanted in sums_of("past:", cluster.version).items():
        run = cluster.ctl("cat", *at, name.removeprefix("past:"))
        check_sum(read_bytes(run.out_path), wanted, f"{name} {at}")


def check_settings(cluster):
    """With their sealed secrets."""
    check_told(cluster, "settings get history-retention", "36000 ?d")
    cluster.ctl("settings", "test-webhook")
    check_has(kept(cluster, "calls"), '^Bearer the-token-of-the-webhook .*"test": ?true')
    eva = cluster.s3("eva")
    pod = OfRole(eva, "pods", kept(cluster, "pod-token"))
    pod.send(pod.sign("GET", "/site/reports/one", age=eva.age))
    pod.send(pod.sign("GET", "/site/private", age=eva.age), REFUSED)


def check_users(cluster):
    """The policy names the first ada, who is lovelace now."""
    check_has(cluster.ctl("--json", "user", "list").out,
              '"grace".*5001.*6f1c0c1e-5a52-4b0e-9d0a-000000005001',
              '"linus".*the-subject-of-linus')
    Person(cluster, "lovelace").login(kept(cluster, "ada-password"))
    check_has(cluster.s3("eva").call("GET", "/site?policy").body.decode(),
              "user/lovelace", "group/staff")
    for whose, key, wanted in (("ada", "for-ada", 200), ("ada", "for-staff", REFUSED),
                               ("new-ada", "for-ada", REFUSED), ("narrow", "reports/one", 200),
                               ("narrow", "private", REFUSED)):
        cluster.s3(whose).call("GET", f"/site/{key}", wanted)


def check_buckets(cluster):
    eva = cluster.s3("eva")
    wait_until(lambda: eva.call("HEAD", "/site", None).status == 200, "that S3 serves", 120)
    for name, wanted in sums_of("s3:", VERSION).items():
        check_sum(eva.call("GET", name).body, wanted, name)
    for path in ("/site/asked", "/sealed/10"):
        check_equal(eva.call("HEAD", path).headers["x-amz-server-side-encryption"], "AES256", path)
    check_has(eva.call("GET", "/locked?versions").body.decode(),
              "<DeleteMarker>", "<Size>120000<.*<Size>3000<")
    eva.call("DELETE", f"/locked/deed?versionId={kept(cluster, 'locked-version')}", REFUSED)


def check_volume(cluster):
    driver = ("--ticket", "@" + cluster / "driver-token")
    check_has(cluster.ctl(*driver, "xattr", "get", "/volumes/pvc-1").out, "user.volume.whole",
              "user.volume.bytes.*1073741824", "user.volume.claim.*web/uploads")
    cluster.ctl(*driver, "ls", "/plain", wanted=DENIED)
    check_told(cluster, "quota show", "/volumes/pvc-1/data")
    for top in ("/volumes/pvc-1/data", "/volumes/clone"):
        one, two = cluster.ctl("--json", "stat", f"{top}/one", f"{top}/sub/two").json
        check_equal(one["ino"], two["ino"], f"the hard link in {top}")


def check_totals(cluster):
    for name, wanted in sums_of("sum:", cluster.version).items():
        told = cluster.ctl("--json", "du", "-d", "0", name.removeprefix("sum:")).json[0]
        check_equal(f"{told['bytes']}:{told['files']}", wanted, name)


def check_whole(cluster, files="/", without=None):
    """All that the heads know, however they came back."""
    check_trees(cluster, files, without)
    check_totals(cluster)
    for moment in ("snapshot:monday", kept(cluster, "earlier-point")):
        check_past(cluster, "--at", moment)
    check_told(cluster, "pool list", "^cold ", "^secret .* yes", "^scratch ")
    check(packs_of(cluster)["resident"] > 0, "no file is resident")
    check_told(cluster, "tasks", "repack.*paused")
    check_told(cluster, "snapshot schedule", "24h,30d,12m .*/plain/past")
    check_told(cluster, "snapshot list", "monday", "snapshot-1", "auto-")
    check_buckets(cluster)
    check_settings(cluster)
    check_users(cluster)
    check_volume(cluster)


def check_all_blocks(cluster):
    since = int(cluster.begin_shell("date +%s%3N").finish().out)
    cluster.ctl("scrub", "start")

    def scrubbed():
        nodes = cluster.ctl("--json", "scrub", "status").json
        return all(node["last_finished_ms"] >= since for node in nodes) and nodes
    nodes = wait_until(scrubbed, "that the nodes have read all blocks", 120)
    check_equal([node["bad_found"] + node["bad_now"] for node in nodes], [0, 0, 0], "bad blocks")


def check_clean(cluster):
    def is_clean():
        run = cluster.begin("fsck")
        return run.wait() == 0 and re.search("^clean", run.out, re.M)
    wait_until(is_clean, "a clean fsck", 120)


def open_cluster(t, *flags, kind=KeptServers):
    cluster = kind(t)
    for number in SERVERS:
        cluster.begin_server(number, *flags)
    for name in cluster.daemons:
        cluster.wait_ready(name)
    cluster.log_in()
    cluster.wait_nodes("up", len(SERVERS), 120)
    wait_until(lambda: cluster.status()["health"] == "ok", "a healthy cluster", 120)
    return cluster


def pack_all(cluster):
    def is_packed():
        packs = packs_of(cluster)
        return packs["waiting"] == packs["resident"] == 0
    cluster.ctl("settings", "set", "pack-after=1s", "resident-max=0")
    wait_until(is_packed, "that the heads keep no content", 120)


@test
@shows("deploy/manual/operate/upgrading.md")
def data_of_908af0d_open_and_its_packer_and_vault_go_on(t):
    cluster = open_cluster(t)
    check_all_blocks(cluster)  # first, because a reader would mend a bad copy
    check_whole(cluster)
    check_clean(cluster)
    cluster.ctl("cluster", "check-keys", cluster / "zdfs.keys")
    check_told(cluster, "pool list", r"^cold .* 2\+1")
    check_told(cluster, "stat --blocks /moved/file", r"2\+1")
    pack_all(cluster)
    check_told(cluster, "vault check --all", " 0 missing, 0 damaged")
    check_told(cluster, "vault status --wait", "up to date", "left out +scratch")


@test
def a_server_joins_those_of_908af0d_and_reads_without_each_of_them(t):
    cluster = open_cluster(t)
    pack_all(cluster)
    cluster.begin_server(NEW_SERVER, "--join", "@" + cluster / "invitation")
    cluster.use(NEW_SERVER)
    cluster.wait_ready(cluster.used)
    for number in SERVERS:
        with cluster.daemons[f"server-{number}"].paused():
            wait_until(lambda: cluster.begin("ls", "-d", "/plain").wait() == 0, "a leader", 120)
            check_trees(cluster, "/(plain|cold|secret|moved|later)/")


def restore(cluster, source, *flags):
    cluster.lose("data/head", "data/keys")
    cluster.begin_server(1, "--restore", cluster / "zdfs.keys", *flags)
    for number in SERVERS[1:]:
        cluster.begin_server(number)
    run = cluster.ctl("restore-heads", "--nodes", str(len(SERVERS)),
                      "--password-file", cluster / "admin-password")
    check_has(run.out + run.err, f"from the {source}", "works again")
    cluster.log_in()


@test
def the_archive_of_908af0d_restores_the_heads(t):
    cluster = KeptServers(t)
    restore(cluster, "archive")
    check_whole(cluster)


@test
def a_backup_of_908af0d_restores_the_heads(t):
    cluster = KeptServers(t)
    cluster.lose("data/storage/archive")
    restore(cluster, "backup", "--restore-from", cluster / "heads.backup")
    check_whole(cluster, without=AFTER_THE_BACKUP)


def rebuild(cluster, pool_keys):
    """Only a rebuild reads the tables of packs, and the keys that the nodes have."""
    t = cluster.context
    cluster.lose("data/head", "data/keys")
    cluster.begin_server(1, "--rebuild", cluster / "zdfs.keys", "--welcome-file",
                         cluster / "welcome", "--invitation-file", t.path("invitation"))
    cluster.wait_ready(cluster.used)
    password = re.search(r"^ *password +(.*)", kept(cluster, "welcome"), re.M)[1]
    private_file(cluster / "new-password", password.encode())
    cluster.log_in("new-password")
    for number in SERVERS[1:]:
        cluster.begin_server(number, "--join", "@" + t.path("invitation"))
    run = cluster.begin("rebuild", "--nodes", str(len(SERVERS)), "--keys", pool_keys)
    check(run.wait() in (0, UNCERTAIN), f"the rebuild: {run.err}")


@test
def packs_and_shards_of_908af0d_come_back_in_a_rebuild(t):
    cluster = KeptServers(t)
    rebuild(cluster, cluster / "pool.keys")
    check_trees(cluster, "/(plain|secret|cold|moved)/"
                         "(tree|by-the-heads|file|two-chunks|noise|was-resident)")


def start_from_vault(cluster, kit, *flags):
    """All servers are lost. One new machine has the kit."""
    cluster.lose("")
    cluster.begin_server(NEW_SERVER, "--from-vault", cluster / kit,
                         "--passphrase-file", cluster / "passphrase", *flags)
    cluster.use(NEW_SERVER)
    cluster.log_in()


def restore_from_vault(t, kit, without=None):
    cluster = KeptServers(t)
    start_from_vault(cluster, kit)
    check_whole(cluster, "/(?!scratch/)", without)
    run = cluster.ctl("vault", "status", "--wait", wanted=LOST)
    check_has(run.out + run.err, "^lost: /scratch/left-out", "lacks the content of 1 file")
    run = cluster.begin("vault", "check", "--all")
    run.wait()
    check_has(run.out + run.err, " 0 damaged")


@test
def the_log_in_a_vault_of_908af0d_restores_the_cluster(t):
    restore_from_vault(t, "log.kit", without=AFTER_THE_BACKUP)


@test
def the_base_in_a_vault_of_908af0d_restores_the_cluster(t):
    restore_from_vault(t, "base.kit")


@test
def a_rehearsal_opens_an_earlier_point_in_a_vault_of_908af0d(t):
    cluster = KeptServers(t)
    start_from_vault(cluster, "log.kit", "--rehearse", "--at", kept(cluster, "earlier-point"))
    check_past(cluster)
    check_trees(cluster, "/(?!plain/past|plain/written-back|cold/sliced)(plain|secret|cold|moved)/")
