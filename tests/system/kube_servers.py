"""The whole chart on real Kubernetes. It has only two nodes, so two servers share the first one."""
import base64
import os
import re
import shutil
import types

from kube_lab import PATIENCE, TOOLS
from kube_machine import SWITCH
from kube_outside import PATIENT, Outside
from kube_sidecars import CLAIMS, VOLUMES
from kube_stage import Stage, Writers, is_running, on_stage
from kube_volumes import driver_alone
from marks import alone, release
from support import MANUAL, Run, check, check_equal, read_bytes, test, write_bytes

alone.whole_file(__name__)
release.whole_file(__name__)
SETTINGS = PATIENT | {"election-timeout": "3s", "down-after": "10s"}


class Servers(Stage):
    def __init__(self, t):
        super().__init__(t)
        self.disks = {}
        self.api.create("storageclasses", "local", provisioner="kubernetes.io/no-provisioner")
        self.values["server"] = self.values["server"] | {
            "spread": False, "size": "2Gi", "storageClass": "local", "settings": SETTINGS}
        for number in range(3):
            self.new_disk(number)

    def node_of(self, number):
        return self.nodes[number in (2, 4)]

    def new_disk(self, number):
        name, node = self.name("disk"), self.node_of(number)
        self.disks[number] = self.t.path(name)
        os.mkdir(self.disks[number])
        place = {"key": "kubernetes.io/hostname", "operator": "In", "values": [node.name]}
        self.api.create(VOLUMES, name, spec={
            "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "2Gi"},
            "storageClassName": "local", "local": {"path": self.disks[number]},
            "claimRef": {"namespace": "zdfs", "name": f"data-zdfs-{number}"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [place]}]}}})

    def lose_disk(self, number):
        claim = f"data-zdfs-{number}"
        self.api.delete(CLAIMS, claim)
        self.remove(f"zdfs-{number}")
        shutil.rmtree(self.disks[number])
        self.wait(lambda: (self.api.get(CLAIMS, claim) or {}).get("status") == {"phase": "Pending"},
                  "a new claim")
        self.new_disk(number)

    def secret(self, name):
        data = self.wait(lambda: self.api.get("secrets", name), name)["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def ctl(self, *arguments, wanted=0):
        """dfsctl in the pod of server 1."""
        ticket = "DFS_TICKET=" + self.secret("zdfs-servers")["admin-token"]
        return self.kubectl("exec", "zdfs-1", "--", "busybox", "env", ticket, "DFS_CACHE_SIZE=0",
                            "dfsctl", *arguments, wanted=wanted)

    def wait_whole(self, count=3):
        """Returns the id of the cluster."""
        self.wait_part("server", count)

        def is_whole():
            run = self.ctl("--json", "cluster", "status", wanted=None)
            status = run.report if run.code == 0 else {"health": run.err}
            return (status["health"] == "ok" and len(status["nodes"]) == count
                    and len(status["heads"]["heads"]) == 3 and status["cluster"])
        return self.wait(is_whole, "a healthy cluster")

    def s3(self, *arguments):
        """aws, at the Service of the gateways, with the key of the operator."""
        keys = self.secret("zdfs-admin")
        address = self.api.get("services", "zdfs-gateway")["spec"]["clusterIP"]
        return Run(["/usr/bin/aws", "--endpoint-url", f"http://{address}:9000", "s3", *arguments],
                   self.t.directory,
                   {"AWS_ACCESS_KEY_ID": keys["access-key"], "AWS_MAX_ATTEMPTS": "1",
                    "AWS_SECRET_ACCESS_KEY": keys["secret-key"], "HOME": self.t.directory,
                    "AWS_EC2_METADATA_DISABLED": "true"}).finish().out


def whole_chart(t):
    stage = Servers(t)
    stage.helm("install")
    stage.wait_driver()
    stage.cluster_id = stage.wait_whole()
    return stage


def follows_the_manual(stage):
    """Its claim and its static volume, with S3 beside them."""
    stage.wait_part("gateway", 2)
    stage.s3("mb", "s3://photos")
    stage.s3("cp", write_bytes(stage.t.path("cat.jpg"), b"a cat"), "s3://photos/cat.jpg")
    page = read_bytes(f"{MANUAL}/operate/kubernetes.md")
    for name in (b"claim", b"static"):
        text = re.search(rb"<!-- tested: %s -->\n\n```yaml\n(.*?)```" % name, page, re.S)[1]
        stage.kubectl("apply", "-f", write_bytes(stage.t.path("manual.yaml"), text))
    stage.sh(stage.running(stage.pod("shared")), "touch /data/file")
    pod = stage.running(stage.pod("photos"))
    check_equal(stage.sh(pod, "cat /data/cat.jpg && echo a dog >/data/dog.jpg").out, "a cat", "S3")
    check_equal(stage.s3("cp", "s3://photos/dog.jpg", "-"), "a dog\n", "the pod's file")


@test
def the_chart_is_removed_and_installed_again_and_has_the_same_cluster(t):
    with on_stage(t, whole_chart) as stage:
        writers = Writers(stage, stage.claim())
        follows_the_manual(stage)
        secrets = {name: stage.secret(f"zdfs-{name}") for name in ("admin", "driver", "servers")}
        logs = "".join(stage.log_of(pod, "container=" + each["spec"]["containers"][0]["name"])
                       for pod, each in stage.api.list("pods").items())
        hidden = [value for keys in secrets.values() for key, value in keys.items()
                  if key not in ("brokers", "cluster-key")]
        check_equal([value for value in hidden if value in logs], [], "secrets in the logs")
        stage.begin("helm", "uninstall", "zdfs", "-n", "zdfs").finish(seconds=PATIENCE)
        stage.wait(lambda: not any(name.startswith("zdfs-") for name in stage.api.list("pods")),
                   "the end of the release")
        stage.helm("install")
        check_equal(stage.wait_whole(), stage.cluster_id, "the cluster")
        check_equal({name: stage.secret(f"zdfs-{name}") for name in secrets}, secrets, "Secrets")
        stage.wait_driver()
        writers.finish()


@test
def calls_wait_when_a_node_with_a_server_dies_and_when_all_servers_get_new_addresses(t):
    with on_stage(t, whole_chart) as stage:
        first, second = stage.nodes
        writers = Writers(stage, stage.claim(), [first, first])
        stage.wait_part("gateway", 2)
        stage.s3("mb", "s3://bucket")
        second.cut_power()
        writers.go_on()
        stage.wait(lambda: not any(is_running(pod) and pod["spec"]["nodeName"] == second.name
                                   for pod in stage.pods_of("gateway").values()), "a lost gateway")
        stage.wait(lambda: not re.search(r"goto \S+10\.78\.2\.", first.sh("nft list ruleset")),
                   "a Service without it")
        for _ in range(6):
            check("bucket" in stage.s3("ls"), "S3 lacks the bucket")
        second.start()
        second.join()
        stage.wait_whole()
        stage.wait_driver()
        writers.pods.append(writers.add(second))
        writers.go_on()

        def addresses():
            return {pod["status"]["podIP"] for pod in stage.pods_of("server").values()}
        before = addresses()
        stage.remove(*stage.pods_of("server"))
        check_equal(stage.wait_whole(), stage.cluster_id, "the cluster")
        check_equal(addresses() & before, set(), "addresses that have stayed")
        writers.finish()


@test
def servers_restart_with_open_modes_lose_a_disk_and_become_five_and_three(t):
    with on_stage(t, whole_chart) as stage:
        writers = Writers(stage, stage.claim())
        pod = stage.running(stage.pod(writers.claim))
        sums = stage.sh(pod, "cd /data; for i in $(seq 20); do head -c 1100k /dev/urandom >f$i;"
                             "done; md5sum f*").out
        os.chmod(stage.disks[1], 0o700)  # kubelet then gives all files to the fsGroup
        stage.remove("zdfs-1")
        stage.wait_whole()
        stage.lose_disk(0)
        check_equal(stage.wait_whole(), stage.cluster_id, "the cluster after the loss of a disk")
        writers.go_on()

        for number in (3, 4):
            stage.new_disk(number)
        stage.helm("upgrade", servers=5)
        stage.wait_whole(5)
        stage.kubectl("scale", "statefulset", "zdfs", "--replicas=4")
        stage.wait_part("server", 4)
        stage.kubectl("scale", "statefulset", "zdfs", "--replicas=5")
        stage.wait_whole(5)
        stage.ctl("pool", "create", "wide", "--code", "2+2")
        stage.helm("upgrade", wanted=1, servers=3)
        check("the pool wide needs 4" in stage.log_of(*stage.pods_of("shrink")), "the refusal")
        stage.ctl("pool", "retire", "wide", "--wait", "2m")
        stage.helm("upgrade", "--force-conflicts", servers=3)
        check_equal(stage.wait_whole(), stage.cluster_id, "the cluster of three")
        stage.wait(lambda: {name for name in stage.api.list(CLAIMS) if name.startswith("data-")}
                   == {f"data-zdfs-{number}" for number in range(3)}, "three claims")
        stage.ctl("fsck")
        stage.remove(pod)
        stage.ctl("get", "-r", stage.handle_of(writers.claim), "/tmp/volume")
        check_equal(stage.sh("zdfs-1", "cd /tmp/volume; /bin/busybox md5sum f*").out, sums, "files")
        writers.finish()


@test
def kubernetes_restarts_no_second_server_and_all_pods_follow_renewed_secrets(t):
    def in_zones(owner):
        stage = Servers(owner)
        for node in stage.nodes:
            stage.kubectl("label", "node", node.name, f"zone=zone-of-{node.name}")
        stage.helm("install", zoneLabel="zone", ingress={"s3Host": "s3.test"})
        return stage

    with on_stage(t, in_zones) as stage:
        stage.wait_driver()
        stage.wait_whole()
        writers = Writers(stage, stage.claim())
        stage.kubectl("cordon", stage.node_of(0).name)
        stage.remove("zdfs-0")
        stage.helm("upgrade", wanted=1, server={"upgradeWaitSeconds": 1})
        check("zdfs-0 does not answer" in stage.log_of(*stage.pods_of("shrink")), "the refusal")
        stage.kubectl("rollout", "restart", "statefulset/zdfs")
        stage.wait(lambda: "zdfs-2 must not stop" in stage.log_of("zdfs-2"), "a server that stays")
        writers.go_on()
        stage.kubectl("uncordon", stage.node_of(0).name)
        stage.kubectl("rollout", "status", "statefulset/zdfs")
        stage.wait_whole()
        writers.finish()

        pod = stage.running(stage.pod(writers.claim))
        stage.ctl("cluster", "rotate-keys", "--at-once")
        stage.wait(lambda: all(
            is_running(each) and each["status"]["containerStatuses"][0]["restartCount"]
            for each in stage.pods_of("gateway").values()), "gateways with the new key")
        stage.wait(lambda: stage.sh(pod, "echo a >/data/new", wanted=None).code == 0, "a write")
        stage.sh(stage.running(stage.pod(stage.claim())), "touch /data/file")


POSTGRES = """export PATH={tools}/bin:$PATH PGDATA=/data/db PGHOST=/dev/shm
[ -e $PGDATA ] || initdb --data-checksums || exit 1
exec postgres -c listen_addresses= -c unix_socket_directories=/dev/shm"""
BALANCES = """select (select sum(abalance) from pgbench_accounts) = sum(delta)
  and (select sum(bbalance) from pgbench_branches) = sum(delta)
  and (select sum(tbalance) from pgbench_tellers) = sum(delta), count(*) from pgbench_history"""


def postgres_on(stage, claim, node):
    """Returns a function that begins a command beside the database."""
    pod = stage.running(stage.pod(claim, node, ["sh", "-c", POSTGRES.format(tools=TOOLS)],
                                  paths=[TOOLS], securityContext={"runAsUser": 1000}))

    def begin(program, *arguments):
        return stage.begin("kubectl", "-n", "zdfs", "exec", pod, "--", "env",
                           "PGHOST=/dev/shm", "PGDATABASE=postgres", f"{TOOLS}/bin/{program}",
                           *arguments)
    stage.wait(lambda: stage.running(pod) and begin("pg_isready").wait() == 0, "PostgreSQL", 900)
    return types.SimpleNamespace(pod=pod, begin=begin)


def transactions_in(database):
    said = database.begin("psql", "-Atc", BALANCES).finish(seconds=PATIENCE).out.strip()
    check(re.fullmatch(r"t\|\d+|\|0", said), f"the balances differ: {said}")
    return int(said.split("|")[1])


@test
def postgresql_works_through_an_upgrade_and_a_clone_from_that_time_passes_its_checks(t):
    with on_stage(t, whole_chart) as stage:
        claim = stage.claim("1Gi")
        database = postgres_on(stage, claim, stage.nodes[0])
        database.begin("pgbench", "-i").finish(seconds=PATIENCE)
        bench = database.begin("pgbench", "-c", "2", "-R", "20", "-T", "3000")
        before = {name: pod["metadata"]["uid"] for name, pod in stage.pods_of("server").items()}
        stage.helm("upgrade", image={"tag": "next"})
        fewest, snapshot, committed = 3, None, 0

        def have_restarted():
            nonlocal fewest, snapshot, committed
            pods = stage.pods_of("server")
            new = [pod for name, pod in pods.items() if pod["metadata"]["uid"] != before[name]]
            fewest = min(fewest, sum(pod["status"]["phase"] == "Running" and "deletionTimestamp"
                                     not in pod["metadata"] for pod in pods.values()))
            if new and not snapshot:
                committed, snapshot = transactions_in(database), stage.snapshot(claim)
            return len(new) == 3
        stage.wait(have_restarted, "three restarts", 3 * PATIENCE)
        check_equal(fewest, 2, "the fewest servers that ran")
        stage.wait_whole()
        stage.wait_driver()
        stage.wait(lambda: any("ends for an upgrade" in stage.log_of(pod)
                               for pod in stage.pods_of("node")), "the upgrade of the mount")
        last = transactions_in(database)
        stage.wait(lambda: transactions_in(database) > last, "further transactions")
        check(bench.running() and "error" not in bench.err, f"pgbench: {bench.err}")
        log = stage.log_of(database.pod)
        check(not re.search("PANIC|ERROR|could not", log), log[-2000:])

        clone = postgres_on(stage, stage.claim("1Gi", snapshot=snapshot), stage.nodes[1])
        found = transactions_in(clone)
        check(found >= committed > 0, f"the clone has {found} of {committed} transactions")
        clone.begin("pg_amcheck", "--install-missing", "--heapallindexed").finish(seconds=PATIENCE)
        t.note(f"{last} transactions, {found} in the clone")


@test
def log_ins_and_a_vault_come_from_secrets_and_the_cluster_comes_back_from_there(t):
    def with_secrets(owner):
        stage = Servers(owner)
        far = Outside(owner).start()
        far.ctl("bucket", "create", "backup")
        key = far.ctl("--json", "token", "create", "--s3").report
        stage.api.create("secrets", "vault", stringData={
            "address": "s3://backup/zdfs", "endpoint": f"http://{SWITCH}:9000", "every": "2s",
            "access-key": key["access_key"], "secret-key": key["secret"],
            "passphrase": "a long passphrase\n"})
        stage.api.create("secrets", "log-ins", stringData={
            "oidc-issuer": "https://id.test", "oidc-client-id": "zdfs", "oidc-label": 'our "id"',
            "oidc-client-secret-file": "hidden", "oidc-redirect": "https://files.test/",
            "oidc-scope": "profile\ngroups\n"})
        stage.helm("install", vault={"secret": "vault"}, server={"settingsSecrets": ["log-ins"]})
        return stage

    with on_stage(t, with_secrets) as stage:
        stage.wait_driver()
        cluster = stage.wait_whole()
        check('our "id"' in stage.ctl("settings", "get", "oidc-label").out, "the setting")
        claim = stage.claim()
        pod = stage.running(stage.pod(claim))
        stage.sh(pod, "head -c 3M /dev/urandom >/data/file && cd /data && md5sum file >sum")
        stage.remove(pod)
        stage.secret("zdfs-kit")
        stage.api.delete("secrets", "zdfs-kit")  # server 0 makes it again
        kit, password = stage.secret("zdfs-kit")["kit"], stage.secret("zdfs-admin")["password"]
        stage.wait(lambda: stage.ctl("vault", "status", "--wait", wanted=None).code == 0, "a point")

        stage.begin("helm", "uninstall", "zdfs", "-n", "zdfs").finish(seconds=PATIENCE)
        stage.remove(*(f"data-zdfs-{number}" for number in range(3)), plural=CLAIMS)
        for number in range(3):
            shutil.rmtree(stage.disks[number])
            stage.new_disk(number)
        stage.api.delete("secrets", "zdfs-servers")
        stage.helm("install")
        stage.wait(lambda: "Secrets of an earlier cluster" in stage.log_of("zdfs-0"), "a refusal")
        stage.begin("helm", "uninstall", "zdfs", "-n", "zdfs").finish(seconds=PATIENCE)
        stage.wait(lambda: not stage.pods_of("server"), "the end of the servers")
        for name in ("admin", "driver", "kit"):
            stage.api.delete("secrets", f"zdfs-{name}")
        stage.api.patch("secrets", "vault", stringData={"kit": kit, "password": password})
        stage.helm("install", vault={"restore": True})
        check_equal(stage.wait_whole(), cluster, "the restored cluster")
        stage.sh(stage.running(stage.pod(claim)), "cd /data && md5sum -c sum")


@test
def volumes_work_without_systemd_and_with_another_directory_of_kubelet(t):
    with on_stage(t, lambda owner: driver_alone(owner, "/var/lib/k0s/kubelet")) as stage:
        for node in stage.nodes:
            node.sh("! test -e /run/systemd && ! test -e /var/lib/kubelet/plugins")
        Writers(stage, stage.claim()).finish()
