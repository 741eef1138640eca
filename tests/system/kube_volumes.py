"""Volumes on real Kubernetes with two nodes. The chart has only the driver."""
import os
import signal
import time

from kube_lab import REAL_SIDECARS
from kube_machine import SWITCH, ip
from kube_outside import Outside
from kube_sidecars import CLAIMS, VOLUMES, bytes_in
from kube_stage import Stage, Writers, on_stage
from marks import alone, release, shares_cluster
from support import MIB, check, check_equal, is_alive, test, write_bytes

alone.whole_file(__name__)
shares_cluster.whole_file(__name__)
SUB_PATH = {"subPath": "part"}
NAME = "zdfs.outside.test"


class NamedOutside(Outside):
    """It has a name in the DNS of Kubernetes, and the same name in its own /etc/hosts."""

    def __init__(self, stage):
        super().__init__(stage.t, NAME)
        self.stage, self.hosts = stage, stage.t.path("outside-hosts")
        self.move_to(SWITCH)

    def move_to(self, address):
        write_bytes(self.hosts, f"127.0.0.1 localhost\n{address} {NAME}\n".encode())
        self.stage.name_hosts({NAME: address})

    def begin(self, *command):
        return super().begin("unshare", "--mount", "sh", "-c",
                             f'mount --bind {self.hosts} /etc/hosts && exec "$@"', "sh", *command)


def give_secret(stage):
    secret = stage.cluster.secret()
    stage.api.delete("secrets", "zdfs-driver")
    stage.api.create("secrets", secret["metadata"]["name"], data=secret["data"])


def driver_alone(t, kubelet_directory="/var/lib/kubelet"):
    stage = Stage(t, kubelet_directory)
    stage.cluster = NamedOutside(stage).start()
    give_secret(stage)
    stage.helm("install", servers=0)
    stage.wait_driver()
    return stage


def restart_driver(stage):
    stage.remove(*stage.pods_of("node"))
    stage.wait_driver()


def workers_of(stage, handle):
    return {pair for node in stage.nodes for pair in node.mount_processes(handle)}


def without_driver(stage):
    stage.api.delete("daemonsets", "zdfs-node")
    stage.wait(lambda: not stage.pods_of("node"), "the end of the driver")


def with_driver(stage, **changes):
    stage.helm("upgrade", **changes)
    stage.wait_driver()


def kill_workers(stage, handle):
    before = workers_of(stage, handle)
    check_equal(len(before), 2, "mounts")
    for _, worker in before:
        os.kill(worker, signal.SIGKILL)


@test
def no_call_fails_when_the_driver_is_restarted_upgraded_or_deleted(t):
    with on_stage(t, driver_alone) as stage:
        claim = stage.claim()
        both = Writers(stage, claim), Writers(stage, claim, mount=SUB_PATH)
        handle = stage.handle_of(claim)
        before = workers_of(stage, handle)
        check_equal(len(before), 2, "mounts of four pods on two nodes")
        restart_driver(stage)
        without_driver(stage)
        for writers in both:
            writers.go_on()
        check_equal(workers_of(stage, handle), before, "the processes without a driver")
        tag = "next" if stage.values["image"]["tag"] == "this" else "this"
        with_driver(stage, image={"tag": tag})

        def are_upgraded():
            now = workers_of(stage, handle)
            return dict(now).keys() == dict(before).keys() and not now & before
        stage.wait(are_upgraded, "new workers under the same keepers")
        for writers in both:
            writers.finish()


@test
@release
def a_mount_keeps_its_network_and_dns_when_the_driver_gets_a_new_sandbox(t):
    with on_stage(t, driver_alone) as stage:
        writers = Writers(stage, stage.claim())
        restart_driver(stage)
        without_driver(stage)
        other = "10.77.0.2"
        with stage.cluster.down():
            ip(f"address add {other}/24 dev switch")
            stage.cluster.move_to(other)
            for node in stage.nodes:
                node.sh(f"ip rule add to {SWITCH} ipproto tcp dport 7000-7005 unreachable")
        writers.go_on()
        for node in stage.nodes:
            node.sh(f"ip rule delete to {SWITCH} ipproto tcp dport 7000-7005 unreachable")
        with_driver(stage)
        writers.finish()


@test
@release
def files_and_mappings_outlive_a_killed_worker_also_without_a_driver(t):
    with on_stage(t, driver_alone) as stage:
        writers = Writers(stage, stage.claim())
        handle = stage.handle_of(writers.claim)
        kill_workers(stage, handle)
        writers.go_on()
        without_driver(stage)
        kill_workers(stage, handle)
        writers.go_on()
        with_driver(stage)
        writers.finish()


@test
@release
def a_dead_mount_shows_in_an_event_and_the_next_pod_gets_a_new_one(t):
    with on_stage(t, driver_alone) as stage:
        claim, (first, second) = stage.claim(), stage.nodes
        writers = Writers(stage, claim, [second])
        old = [stage.running(stage.pod(claim, first, mount=how)) for how in ({}, SUB_PATH)]
        both, = first.mount_processes(stage.handle_of(claim))
        for kind in (signal.SIGSTOP, signal.SIGKILL):
            for pid in both:
                os.kill(pid, kind)
        stage.wait_event(old[0], "both processes of the mount have ended")
        writers.pods.append(writers.add(first))
        writers.go_on()
        stage.remove(*old)
        writers.finish()


@test
@release
def a_slow_cluster_makes_the_driver_delete_no_file(t):
    with on_stage(t, driver_alone) as stage:
        writers = Writers(stage, stage.claim())
        other = stage.claim()
        staying, leaving = (stage.running(stage.pod(claim, stage.nodes[0]))
                            for claim in (writers.claim, other))
        stage.sh(leaving, "mkdir /data/a && echo kept >/data/a/file")
        before = workers_of(stage, stage.handle_of(writers.claim))
        with stage.cluster.frozen():
            stage.wait_event(staying, "VolumeConditionAbnormal")
            stage.remove(staying, leaving)
        check_equal(stage.cluster.ctl("cat", stage.handle_of(other) + "/a/file").out, "kept\n",
                    "the file")
        check(all(is_alive(keeper) for keeper, _ in before), "the driver has ended a slow mount")
        writers.finish()


@test
@release
def a_pod_waits_for_its_mount_also_after_a_restart_of_its_node(t):
    with on_stage(t, driver_alone) as stage:
        first, second = stage.nodes
        handle = "/kubernetes/" + stage.name("late")
        writers = Writers(stage, stage.claim(), [first])
        notes = 'echo $(findmnt -no SOURCE /data) >>/data/starts; trap exit TERM; sleep 1d & wait'
        claims = stage.static_claim(handle), writers.claim
        pods = [stage.pod(claim, second, ["sh", "-c", notes], restartPolicy="Always")
                for claim in claims]
        stage.wait_event(pods[0], "make that directory")
        check_equal(stage.api.get("pods", pods[0])["status"]["phase"], "Pending", "the pod")
        stage.cluster.ctl("mkdir", handle)

        def starts(claim):
            run = stage.cluster.begin("dfsctl", "cat", stage.handle_of(claim) + "/starts")
            run.wait()
            return run.out

        def have_started(times):
            return all(starts(claim) == f"zdfs:{stage.handle_of(claim)}\n" * times
                       for claim in claims)
        stage.wait(lambda: have_started(1), "pods that write into their volumes")
        second.cut_power()
        second.start()
        second.join()
        stage.wait(lambda: have_started(2), "the same after the restart")
        stage.wait_driver()
        writers.finish()


@test
@release
def the_last_bytes_of_a_drained_node_arrive_also_with_write_back(t):
    with on_stage(t, driver_alone) as stage:
        first, second = stage.nodes
        kinds = "zdfs", stage.new_class(mountOptions=["write-back"])
        both = [Writers(stage, stage.claim(kind=kind), [second]) for kind in kinds]
        stage.kubectl("drain", second.name, "--force", "--ignore-daemonsets",
                      "--delete-emptydir-data")
        second.cut_power()
        for writers in both:
            writers.pods = [writers.add(first)]
            writers.finish()
        second.start()
        second.join()
        stage.kubectl("uncordon", second.name)
        stage.wait_driver()


@test
@release
def one_pod_ends_while_the_next_starts_50_times(t):
    with on_stage(t, driver_alone) as stage:
        first, second = stage.nodes
        writers = Writers(stage, stage.claim(), [second])
        pod = None
        for number in range(50):
            if pod:
                stage.api.delete("pods", pod)
            pod = stage.pod(writers.claim, first, ["sh", "-c", f"echo {number} >>/data/turns"])
            stage.wait(lambda: stage.running(pod) and
                       stage.api.get("pods", pod)["status"]["phase"] == "Succeeded", pod)
        check_equal(stage.cluster.ctl("cat", stage.handle_of(writers.claim) + "/turns").out.split(),
                    list(map(str, range(50))), "the turns")
        stage.wait(lambda: not first.mounts(), "the end of the last mount")
        writers.finish()


@test
@release
def a_pod_ends_while_the_cluster_is_down_also_with_a_sub_path(t):
    with on_stage(t, driver_alone) as stage:
        writers = Writers(stage, stage.claim())
        pods = [stage.pod(claim, node, mount=how)
                for claim, node in zip((writers.claim, stage.claim()), stage.nodes)
                for how in ({}, SUB_PATH)]
        for pod in pods:
            stage.running(pod)
        with stage.cluster.down():
            begun = time.monotonic()
            stage.remove(*pods)
            t.note(f"gone after {time.monotonic() - begun:.0f} s")
        writers.finish()


@test
@release
def a_pod_with_an_fs_group_starts_again_and_no_file_is_touched(t):
    with on_stage(t, driver_alone) as stage:
        claim, ctl = stage.claim("1Gi"), stage.cluster.ctl
        handle = stage.handle_of(claim)
        context = {"securityContext": {"runAsUser": 1000, "runAsGroup": 1000, "fsGroup": 2000}}
        writers = Writers(stage, claim, **context)
        os.mkdir(t.path("files"))
        for number in range(1000):
            os.chmod(write_bytes(t.path(f"files/{number}"), b""), 0o644)
        ctl("put", "-r", t.path("files"), f"{handle}/0")
        for number in range(1, 100):
            ctl("cp", "-r", f"{handle}/0", f"{handle}/{number}")
        # The group may not write these files, so each walk would change them.
        pod = stage.running(stage.pod(claim, stage.nodes[0], **context))
        counts = stage.sh(pod, "find /data -mindepth 2 -printf '%m\\n' | uniq -c; stat -c %g /data")
        check_equal(counts.out.split(), ["100000", "644", "2000"], "files, modes and the group")
        writers.finish()


@test
@release
def a_pod_that_is_not_root_writes_into_a_new_volume(t):
    with on_stage(t, driver_alone) as stage:
        user = {"runAsUser": 1234, "runAsGroup": 1234}
        Writers(stage, stage.claim(), securityContext=user).finish()
        times = []
        for _ in range(5):
            begun = time.monotonic()
            stage.running(stage.pod(stage.claim(), securityContext=user))
            times.append(time.monotonic() - begun)
        t.note("from a claim to a running pod: " + " ".join(f"{each:.1f}" for each in times) + " s")


@test
@release
def only_the_writer_can_write_beside_pods_that_only_read(t):
    with on_stage(t, driver_alone) as stage:
        writers = Writers(stage, stage.claim())
        only_read = stage.static_claim(stage.handle_of(writers.claim), "ReadOnlyMany")
        for claim, how in ((writers.claim, {"readOnly": True}), (only_read, {})):
            pod = stage.running(stage.pod(claim, stage.nodes[0], mount=how))
            stage.sh(pod, "grep -q writer /data/lines")
            for script in ("touch /data/new", "echo >>/data/lines"):
                said = stage.sh(pod, f"! ({script})").err
                check("Read-only file system" in said, said)
        writers.finish()


@test
@release
def a_full_volume_tells_its_claim_and_grows_while_it_is_in_use(t):
    with on_stage(t, driver_alone) as stage:
        writers, claim = Writers(stage, stage.claim()), stage.claim("8Mi")
        pod = stage.running(stage.pod(claim))
        fill = "dd if=/dev/urandom of=/data/file bs=256k count=48 oflag=sync"
        said = stage.sh(pod, fill, wanted=1).err
        check("Disk quota exceeded" in said, said)
        stage.wait_event(claim, "raise spec.resources.requests.storage")
        stage.api.patch(CLAIMS, claim, spec={"resources": {"requests": {"storage": "32Mi"}}})
        stage.wait(lambda: bytes_in(stage.api.get(CLAIMS, claim)["status"]["capacity"]["storage"])
                   == 32 * MIB, "the new size of the claim")
        stage.wait(lambda: str(32 * MIB) in stage.sh(pod, "df -B1 /data").out, "that size in df")
        stage.sh(pod, fill)
        writers.finish()


@test
@release
def nothing_stays_behind_of_a_claim_that_is_deleted_while_it_is_cloned(t):
    with on_stage(t, driver_alone) as stage:
        writers, ctl = Writers(stage, stage.claim()), stage.cluster.ctl
        before = set(stage.cluster.names_in("/kubernetes"))
        source = stage.claim()
        handle = stage.handle_of(source)
        ctl("mkdir", "-p", *(f"{handle}/{number % 50}/{number}" for number in range(1500)))
        clones = [stage.claim(dataSource={"kind": "PersistentVolumeClaim", "name": source})
                  for _ in range(2)]
        stage.wait(lambda: len(stage.cluster.names_in("/kubernetes")) == len(before) + 3, "copies")
        stage.remove(clones[0], source, plural=CLAIMS)
        pod = stage.running(stage.pod(clones[1]))
        check_equal(stage.sh(pod, "find /data | wc -l").out, "1551\n", "the other clone")
        stage.remove(pod)
        stage.remove(clones[1], plural=CLAIMS)
        stage.wait(lambda: set(stage.cluster.names_in("/kubernetes")) == before, "no rest")
        check("clone-for-" not in ctl("snapshot", "list").out, "a snapshot is left")
        writers.finish()


@test
@release
def two_hundred_claims_at_once_need_no_mount(t):
    with on_stage(t, driver_alone) as stage:
        writers = Writers(stage, stage.claim())
        before = [node.mounts() for node in stage.nodes]
        claims = [stage.claim() for _ in range(200)]
        check_equal(len(set(map(stage.handle_of, claims))), 200, "volumes")
        check_equal([node.mounts() for node in stage.nodes], before, "mounts")
        writers.finish()


@test
@release
def a_claim_and_a_pod_tell_what_is_wrong_and_what_to_do(t):
    with on_stage(t, driver_alone) as stage:
        for fields, words in (({"parameters": {"pol": "x"}}, "the only one is pool"),
                              ({"parameters": {"pool": "none"}}, "parameter pool"),
                              ({"mountOptions": ["uid=5"]}, "use write-back")):
            stage.wait_event(stage.claim(kind=stage.new_class(**fields)), words)
        bound = stage.claim()
        stage.handle_of(bound)
        with stage.cluster.down():
            waiting = stage.claim(), stage.pod(bound)
            for name in waiting:
                stage.wait_event(name, "check that its servers run")
        stage.handle_of(waiting[0])
        stage.remove(stage.running(waiting[1]))
        stage.api.delete("secrets", "zdfs-driver")
        stage.remove(*stage.pods_of("node"), *stage.pods_of("controller"))
        stage.wait_driver()
        waiting = stage.claim(), stage.pod(bound)
        for name in waiting:
            stage.wait_event(name, "make it with zdfs-kube secret")
        give_secret(stage)
        stage.handle_of(waiting[0])
        stage.running(waiting[1])


@test
@release
def a_snapshot_outlives_its_volume(t):
    with on_stage(t, driver_alone) as stage:
        claim = stage.claim()
        pod = stage.running(stage.pod(claim))
        stage.sh(pod, "echo before >/data/file")
        snapshot = stage.snapshot(claim)
        stage.sh(pod, "echo after >/data/file")
        volume = stage.api.get(CLAIMS, claim)["spec"]["volumeName"]
        stage.remove(pod)
        stage.remove(claim, plural=CLAIMS)
        stage.wait(lambda: not stage.api.get(VOLUMES, volume), "the end of the volume")
        pod = stage.running(stage.pod(stage.claim(snapshot=snapshot)))
        check_equal(stage.sh(pod, "cat /data/file").out, "before\n", "the file")
        if REAL_SIDECARS:
            stage.remove(snapshot, plural="volumesnapshots")
            stage.wait(lambda: not stage.cluster.ctl("--json", "snapshot", "list").json, "its end")
