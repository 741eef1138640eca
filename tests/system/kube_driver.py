"""The CSI driver over gRPC, on a machine without Kubernetes. The test plays kubelet."""
import concurrent.futures
import contextlib
import os
import re
import shutil
import signal
import stat
import time

from kube_csi import Plugin, capability
from kube_lab import REAL_SIDECARS
from kube_machine import Machine, Switch
from kube_outside import Outside, keys_of, need_driver
from marks import release, shows
from support import (MIB, check, check_equal, is_alive, make_bytes, read_bytes, status_field, test,
                     wait_until, write_bytes)

KUBELET = "/var/lib/kubelet"
# A container: it has its own cgroup in each hierarchy, and its own mount namespace.
CONTAINER = """for top in $(findmnt -nlo TARGET -t cgroup,cgroup2); do
  [ -w $top ] || continue
  mkdir -p $top/container
  for name in cpus mems; do
    [ ! -e $top/cpuset.$name ] || cat $top/cpuset.$name >$top/container/cpuset.$name
  done
  echo $$ >$top/container/cgroup.procs
done
exec unshare --mount --propagation unchanged "$@" """


class Driver:
    """Both halves, with the server outside. Use it inside a Switch."""

    def __init__(self, t, only_v2=False):
        need_driver(t)
        self.t = t
        self.machine = Machine(t, "node", 1, only_v2=only_v2).boot()
        self.machine.sh(f"mkdir -p {KUBELET}/plugins_registry {KUBELET}/pods")
        self.cluster = Outside(t).start()
        self.program = shutil.copy(f"{t.bin}/mount.zdfs", t.path("mount.zdfs"))
        os.mkdir(t.path("secret"))
        self.controller = Plugin(lambda: t.path("csi.sock"))
        self.node = Plugin(lambda: self.machine.outside(f"{KUBELET}/plugins/zdfs.csi/csi.sock"))
        self.start_controller()
        self.start_node()

    def give_secret(self, **changes):
        for key, value in (keys_of(self.cluster.secret()) | changes).items():
            os.rename(write_bytes(self.t.path("key"), value.encode()), self.t.path(f"secret/{key}"))

    def _start(self, plugin, *command):
        run = self.machine.begin(*command, "--secret-dir", self.t.path("secret"))

        def answers():
            check(run.running(), f"the driver has ended: {run.err}")
            return plugin.attempt("Probe")
        wait_until(answers, "the start of the driver", 120)
        return run

    def start_controller(self):
        self.controlling = self._start(self.controller, "zdfs-kube", "controller", "--socket",
                                       self.t.path("csi.sock"))

    def start_node(self):
        self.serving = self._start(self.node, "sh", "-c", CONTAINER, "sh", "zdfs-kube", "node",
                                   "--node", "node", "--mount-program", self.program)

    def kill_container(self):
        def is_empty():
            members = self.machine.members("container")
            for pid in members:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            return not members
        wait_until(is_empty, "the end of the driver's container")

    @staticmethod
    def order(name, size=64 * MIB, **more):
        return {"name": name, "capacity_range": {"required_bytes": size},
                "volume_capabilities": [capability()]} | more

    def create(self, name, size=64 * MIB, **more):
        order = self.order(name, size, **more)
        reply, = wait_until(lambda: self.controller.attempt("CreateVolume", order), name, 600)
        return reply["volume"]["volume_id"]

    @staticmethod
    def wish(handle, pod, readonly=False, **how):
        return {"volume_id": handle, "target_path": f"{KUBELET}/pods/{pod}", "readonly": readonly,
                "volume_capability": capability(**how)}

    def publish(self, handle, pod, **how):
        """Returns the path by which the test reaches the pod's volume."""
        self.node.call("NodePublishVolume", self.wish(handle, pod, **how))
        return self.machine.outside(f"{KUBELET}/pods/{pod}")

    def unpublish(self, handle, pod):
        self.node.call("NodeUnpublishVolume",
                       {"volume_id": handle, "target_path": f"{KUBELET}/pods/{pod}"})
        check(pod not in os.listdir(self.machine.outside(f"{KUBELET}/pods")), f"{pod} is left")

    def stats(self, handle, pod):
        return self.node.call("NodeGetVolumeStats",
                              {"volume_id": handle, "volume_path": f"{KUBELET}/pods/{pod}"})

    def condition(self, handle, pod):
        return self.stats(handle, pod)["volume_condition"]["message"]


def refuses_bad_input(driver):
    refuses, order = driver.controller.refuses, driver.order
    refuses("CreateVolume", order("a"), "UNAUTHENTICATED", "zdfs-kube secret")
    driver.node.refuses("NodePublishVolume", driver.wish("/kubernetes/a/data", "p"),
                        "UNAUTHENTICATED", "lacks the key node-token")
    driver.give_secret(**{"controller-token": "???"})
    refuses("CreateVolume", order("a"), "UNAUTHENTICATED", "is damaged")
    driver.give_secret()
    block = {"block": {}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}
    for more, words in (({"parameters": {"pol": "x"}}, "the only one is pool"),
                        ({"parameters": {"compress": "true"}}, "belongs to a pool"),
                        ({"parameters": {"pool": "none"}}, "parameter pool"),
                        ({"volume_capabilities": [block]}, "volumeMode: Filesystem"),
                        ({"volume_capabilities": [capability(["log-file=/x"])]}, "use write-back"),
                        ({"name": "a/b"}, "no slash"), ({"name": "a" * 201}, "200 bytes")):
        refuses("CreateVolume", order("a") | more, "INVALID_ARGUMENT", words)
    for source in ({"snapshot": {"snapshot_id": "no"}}, {"volume": {"volume_id": "/etc"}}):
        refuses("CreateVolume", order("a", volume_content_source=source), "NOT_FOUND")
    check_equal(driver.cluster.names_in("/kubernetes"), [], "what the refusals have left")
    for handle, words in (("/s3", "below /kubernetes"), ("/kubernetes/../s3", "below /kubernetes"),
                          ("/kubernetes", "below"), ("/kubernetes/no", "make that directory")):
        driver.node.refuses("NodePublishVolume", driver.wish(handle, "p"), "NOT_FOUND", words)
    check_equal(os.listdir(driver.machine.outside(f"{KUBELET}/pods")), [], "mount points")


def grows_copies_and_deletes(driver):
    call, refuses = driver.controller.call, driver.controller.refuses
    driver.cluster.ctl("pool", "create", "other", "--replicas", "1", "--compress")
    first = driver.create("first", 8 * MIB, parameters={"pool": "other"})
    check_equal(driver.create("first", 8 * MIB, parameters={"pool": "other"}), first, "again")
    refuses("CreateVolume", driver.order("first", 9 * MIB), "ALREADY_EXISTS")
    top = driver.publish(first, "a")
    driver.machine.sh(f"seq 300000 > {KUBELET}/pods/a/numbers")
    check(driver.cluster.ctl("--json", "stat", f"{first}/numbers").report["saved_bytes"] > MIB,
          "the pool of the class does not compress")
    driver.machine.sh(f"rm {KUBELET}/pods/a/numbers")
    driver.machine.sh(f"cd {KUBELET}/pods/a; setpriv --reuid 7 --regid 7 --clear-groups touch own")
    write_bytes(f"{top}/file", make_bytes(7 * MIB + MIB // 2))
    os.link(f"{top}/file", f"{top}/link")
    wait_until(lambda: "is full" in driver.condition(first, "a"), "a full volume")
    call("ControllerExpandVolume",
         {"volume_id": first, "capacity_range": {"required_bytes": 32 * MIB}})
    wait_until(lambda: driver.stats(first, "a")["usage"][0]["total"] == str(32 * MIB), "its growth")
    check_equal(driver.condition(first, "a"), "connected", "the condition")

    made = call("CreateSnapshot", {"name": "before", "source_volume_id": first})["snapshot"]
    check_equal((made["size_bytes"], made["ready_to_use"]), (str(32 * MIB), True), "the snapshot")
    write_bytes(f"{top}/later", b"later")
    clone = driver.create("clone", volume_content_source={"volume": {"volume_id": first}})
    refuses("CreateSnapshot", {"name": "before", "source_volume_id": clone}, "ALREADY_EXISTS")
    driver.unpublish(first, "a")
    for _ in range(2):
        call("DeleteVolume", {"volume_id": first})
    source = {"snapshot": {"snapshot_id": "before"}}
    refuses("CreateVolume", driver.order("small", MIB, volume_content_source=source),
            "OUT_OF_RANGE")
    restored = driver.create("restored", volume_content_source=source)
    for handle, names in ((clone, {"later"}), (restored, set())):
        top = driver.publish(handle, "b")
        check_equal(set(os.listdir(top)), names | {"file", "link", "own"}, f"the files of {handle}")
        check(read_bytes(f"{top}/link") == make_bytes(7 * MIB + MIB // 2), "the content")
        check_equal((os.stat(f"{top}/file").st_nlink, os.stat(f"{top}/own").st_uid), (2, 7),
                    "links and owner")
        driver.unpublish(handle, "b")
        call("DeleteVolume", {"volume_id": handle})
    check_equal(call("ListSnapshots")["entries"], [{"snapshot": made}], "the snapshots")
    call("DeleteSnapshot", {"snapshot_id": "before"})
    check_equal((call("ListSnapshots"), driver.cluster.names_in("/kubernetes")), ({}, []), "rests")


def keeps_what_is_not_its_own(driver):
    ctl = driver.cluster.ctl
    ctl("mkdir", "-p", "/kubernetes/static/data", "/private")
    ctl("ln", "-s", "/private", "/kubernetes/static/link")
    ctl("snapshot", "create", "foreign", "/private")
    for handle in ("/kubernetes/static", "/kubernetes/static/data"):
        driver.controller.refuses("DeleteVolume", {"volume_id": handle}, "FAILED_PRECONDITION",
                                  "Retain")
    driver.controller.refuses("CreateVolume", driver.order("static"), "ALREADY_EXISTS")
    driver.controller.call("DeleteVolume", {"volume_id": "/private"})
    driver.controller.call("DeleteSnapshot", {"snapshot_id": "foreign"})
    ctl("ls", "--at", "snapshot:foreign", "/private")
    ctl("stat", "/private")
    driver.node.refuses("NodePublishVolume", driver.wish("/kubernetes/static/link", "s"),
                        "NOT_FOUND", "correct the volumeHandle")
    check_equal(sorted(os.listdir(driver.publish("/kubernetes/static", "s"))), ["data", "link"],
                "a static volume")
    ctl("mv", "/kubernetes/static", "/kubernetes/former")
    ctl("mkdir", "/kubernetes/static")
    check_equal(os.listdir(driver.publish("/kubernetes/static", "later")), [], "its successor")
    for pod in ("s", "later"):
        driver.unpublish("/kubernetes/static", pod)
    driver.machine.sh(f"mkdir {KUBELET}/pods/full && touch {KUBELET}/pods/full/file")
    driver.node.refuses("NodeUnpublishVolume", {"volume_id": "/kubernetes/static",
                                                "target_path": f"{KUBELET}/pods/full"},
                        "INTERNAL", "not empty")


def gives_each_pod_its_view(driver):
    handle = driver.create("shared")
    top = driver.publish(handle, "writer")
    os.makedirs(f"{top}/a/b", 0o700)
    os.chmod(write_bytes(f"{top}/a/b/program", b"#!/bin/sh\n"), 0o4700)
    outside = write_bytes(driver.t.path("outside-file"), b"")
    os.symlink(outside, f"{top}/a/link")
    before = os.stat(outside)
    driver.publish(handle, "grouped", group="2000")
    found = {name: os.stat(f"{top}/{name}") for name in (".", "a/b", "a/b/program")}
    check_equal({name: (each.st_gid, stat.S_IMODE(each.st_mode)) for name, each in found.items()},
                {".": (2000, 0o2777), "a/b": (2000, 0o2770), "a/b/program": (2000, 0o4760)},
                "groups")
    check_equal(os.stat(outside), before, "the file behind a link")
    for _ in range(2):
        driver.publish(handle, "reader", readonly=True, flags=["noexec"])
    driver.node.refuses("NodePublishVolume", driver.wish(handle, "reader"), "ALREADY_EXISTS")
    driver.machine.sh(f"cd {KUBELET}/pods; ! touch reader/no && ! reader/a/b/program && "
                      "writer/a/b/program && touch writer/yes && test -e reader/yes")
    check_equal(len(driver.machine.mount_processes(handle)), 1, "mounts of one volume")
    for pod in ("writer", "grouped", "reader", "reader"):
        driver.unpublish(handle, pod)
    check_equal(driver.machine.mounts(), {}, "mounts")
    wait_until(lambda: not driver.machine.members("zdfs-mounts"), "the end of the mounts")


@test
@shows("deploy/manual/operate/kubernetes.md")
def the_driver_makes_copies_and_mounts_volumes_over_grpc(t):
    with Switch():
        driver = Driver(t)
        socket = driver.machine.outside(f"{KUBELET}/plugins_registry/zdfs.csi.sock")
        registry = Plugin(lambda: socket)
        info, = wait_until(lambda: registry.attempt("GetInfo"), "the registration")
        check_equal(info["endpoint"], f"{KUBELET}/plugins/zdfs.csi/csi.sock", "the socket")
        refuses_bad_input(driver)
        grows_copies_and_deletes(driver)
        keeps_what_is_not_its_own(driver)
        gives_each_pod_its_view(driver)


def csi_sanity_finds_no_fault(t):
    with Switch():
        driver = Driver(t)
        driver.give_secret()
        program = shutil.copy(f"{REAL_SIDECARS}/csi-sanity", t.path("csi-sanity"))
        run = driver.machine.begin(
            program, "--ginkgo.no-color", f"--csi.endpoint={KUBELET}/plugins/zdfs.csi/csi.sock",
            f"--csi.controllerendpoint={t.path('csi.sock')}",
            f"--csi.mountdir={KUBELET}/pods/mount", f"--csi.stagingdir={KUBELET}/pods/staging")
        check(run.wait(900) == 0, run.out[-8000:] + run.err)
        t.note(re.search(r"\d+ Passed.*", run.out)[0])


if REAL_SIDECARS:
    test(release(csi_sanity_finds_no_fault))


def outlives_its_driver(driver):
    driver.give_secret()
    handle, machine = driver.create("kept"), driver.machine
    driver.publish(handle, "a", flags=["write-back"])
    os.mkfifo(orders := driver.t.path("orders"))
    holder = machine.begin("sh", "-ec", f"""exec 3>{KUBELET}/pods/a/file; flock 3; echo open
        for _ in 1 2; do cat {orders} >&3; sync /dev/fd/3; echo written; done""")

    def write(text):
        before = holder.out
        write_bytes(orders, text.encode())
        wait_until(lambda: holder.out != before or not holder.running(), "a write", 90)
        check_equal(holder.err, "", "the error of the write")
    wait_until(lambda: holder.out, "an open file")
    (keeper, worker), = machine.mount_processes(handle)
    own_kib = sum(status_field(pid, field) for pid in (keeper, worker)
                  for field in ("RssAnon", "VmPTE"))
    check(own_kib < 20 * 1024, f"an idle mount has {own_kib} KiB")
    seen = {line.split()[4] for line in read_bytes(f"/proc/{keeper}/mountinfo").decode()
            .splitlines()} - {"/sys/fs/fuse/connections"}
    check_equal(seen, {"/", "/proc", "/sys", "/rescued", "/volume", "/volume/mount"}, "its view")
    driver.kill_container()
    os.kill(worker, signal.SIGSTOP)  # the keeper replaces it
    write("without a driver")
    driver.start_node()
    wait_until(lambda: "a new worker continues" in driver.serving.err, "the log of the mount")
    second = machine.mount_processes(handle)

    driver.kill_container()
    with open(driver.program, "ab") as program:
        program.write(b"the next release")
    with driver.cluster.down():
        driver.start_node()
        wait_until(lambda: "keep their program" in driver.serving.err, "a driver that waits", 90)
        check_equal(machine.mount_processes(handle), second, "the worker without heads")
        check("a new worker" not in driver.serving.err, "the log has an old line again")
    wait_until(lambda: "ends for an upgrade" in driver.serving.err, "the upgrade", 90)
    write(", and after an upgrade")
    holder.finish()
    check_equal([each for each, _ in machine.mount_processes(handle)], [keeper], "the keeper")
    driver.unpublish(handle, "a")
    check_equal(driver.cluster.ctl("cat", f"{handle}/file").out,
                "without a driver, and after an upgrade", "the file")


@test
def a_mount_outlives_its_driver_under_cgroup_v2(t):
    with Switch():
        outlives_its_driver(Driver(t, only_v2=True))


@test
def an_encrypted_volume_is_cloned_with_its_holes_and_encrypts_a_plain_source(t):
    with Switch():
        driver = Driver(t)
        driver.give_secret()
        driver.cluster.ctl("pool", "create", "safe", "--replicas", "1", "--encrypted")
        safe = {"parameters": {"pool": "safe"}}
        first, plain = driver.create("first", **safe), driver.create("plain")
        os.truncate(write_bytes(driver.publish(first, "a") + "/hole", b""), MIB)
        source = {"volume": {"volume_id": first}}
        clone = driver.create("clone", volume_content_source=source, **safe)
        hole = driver.publish(clone, "b") + "/hole"
        with open(hole, "r+b") as file:
            file.write(b"secret")
        check(read_bytes(hole) == b"secret".ljust(MIB, b"\0"), "the content")
        check(driver.cluster.ctl("--json", "stat", f"{clone}/hole").report["encrypted"], "plain")
        write_bytes(driver.publish(plain, "c") + "/file", b"plain")
        copy = driver.create("copy", volume_content_source={"volume": {"volume_id": plain}}, **safe)
        check(driver.cluster.ctl("--json", "stat", f"{copy}/file").report["encrypted"], "plain")
        check_equal(driver.cluster.ctl("cat", f"{copy}/file").out, "plain", "the content")
        check_equal(driver.cluster.names_in("/kubernetes"), ["clone", "copy", "first", "plain"],
                    "volumes")
        check_equal(driver.controller.call("ListSnapshots"), {}, "snapshots")


@test
def a_running_mount_takes_a_new_token(t):
    with Switch():
        driver = Driver(t)
        driver.give_secret()
        handle = driver.create("first")
        top = driver.publish(handle, "a")
        tokens = driver.cluster.ctl("--json", "token", "list", "--all").json
        old = [each["session"] for each in tokens if each["user"] == "kubernetes"]
        check_equal(len(old), 2, "tokens")
        driver.give_secret()
        for session in old:
            driver.cluster.ctl("token", "remove", str(session))
        wait_until(lambda: driver.machine.begin("mkdir", "-p", f"{KUBELET}/pods/a/new").wait() == 0,
                   "a mount that works")
        write_bytes(f"{top}/new/file", b"with the new token")
        check_equal(driver.cluster.ctl("cat", f"{handle}/new/file").out, "with the new token", "it")
        driver.publish(driver.create("second"), "b")


@test
def the_driver_says_when_a_mount_cannot_leave_its_cgroup(t):
    with Switch():
        driver = Driver(t, only_v2=True)
        driver.give_secret()
        driver.machine.sh("mount -o remount,bind,ro /sys/fs/cgroup")
        handle = driver.create("tied")
        driver.publish(handle, "a")
        for text in (driver.condition(handle, "a"), driver.serving.err):
            check("ends with the driver's pod" in text, text)


@test
def the_driver_replaces_a_dead_mount_and_never_a_slow_one(t):
    with Switch(), concurrent.futures.ThreadPoolExecutor() as pool:
        driver = Driver(t)
        driver.give_secret()
        slow, other = driver.create("slow"), driver.create("other")
        write_bytes(driver.publish(slow, "a") + "/file", b"content")
        both, = driver.machine.mount_processes(slow)
        for pid in both:
            os.kill(pid, signal.SIGSTOP)
        waiting = pool.submit(driver.node.refuses, "NodePublishVolume", driver.wish(slow, "b"),
                              "UNAVAILABLE", "does not answer")
        driver.publish(other, "c")
        waiting.result()
        check(all(map(is_alive, both)), "the driver has ended a slow mount")
        for pid in both:
            os.kill(pid, signal.SIGKILL)
        wait_until(lambda: "delete the pod" in driver.condition(slow, "a"), "a dead mount")
        check_equal(read_bytes(driver.publish(slow, "b") + "/file"), b"content", "a new mount")
        driver.unpublish(slow, "a")
        with driver.cluster.down():
            wait_until(lambda: "waits for the ZDFS" in driver.condition(slow, "b"), "a wait", 90)
            for handle, pod in ((slow, "b"), (other, "c")):
                driver.unpublish(handle, pod)
            check_equal(driver.machine.mounts(), {}, "mounts")
            driver.node.refuses("NodePublishVolume", driver.wish(slow, "d"), "UNAVAILABLE",
                                "check that its servers run")
            check_equal(os.listdir(driver.machine.outside(f"{KUBELET}/pods")), [], "mount points")


@test
def each_call_of_the_node_may_be_repeated_after_a_kill(t):
    with Switch(), concurrent.futures.ThreadPoolExecutor() as pool:
        driver = Driver(t)
        driver.give_secret()
        handle = driver.create("volume")
        for number in range(40 if t.full else 6):
            for step in (driver.publish, driver.unpublish):
                begun = pool.submit(step, handle, "a")
                time.sleep(0.01 * 1.7 ** (number % 8))
                driver.kill_container()
                begun.exception()
                driver.start_node()
                top = step(handle, "a")
                if top:
                    write_bytes(f"{top}/{number}", b"")
                check_equal(len(driver.machine.mounts()), 2 if top else 0, "mounts")
            check(str(number) in driver.cluster.names_in(handle), "a file is on the node's disk")
        wait_until(lambda: not driver.machine.members("zdfs-mounts"), "the end of the mounts", 60)
