"""What the tests on Kubernetes work with: the chart, claims, pods and writers."""
import contextlib
import itertools
import os

from kube_csi import Plugin
from kube_images import REPOSITORY
from kube_lab import HERE, NAMESPACE, PATIENCE, REAL_SIDECARS, Lab, has_condition, write_json
from kube_machine import Switch
from kube_outside import need_driver
from kube_sidecars import CLAIMS, FROM_SNAPSHOT, VOLUMES, StandIn
from support import ROOT, Failed, check, check_equal, read_bytes

CHART = os.path.join(ROOT, "deploy", "helm")


def merged(values, changes):
    return values | {key: merged(values.get(key, {}), value) if isinstance(value, dict) else value
                     for key, value in changes.items()}


class Stage(Lab):
    def __init__(self, t, kubelet_directory="/var/lib/kubelet"):
        super().__init__(t, kubelet_directory)
        self.numbers = itertools.count()
        self.reports = t.path("reports")
        os.mkdir(self.reports)
        os.chmod(self.reports, 0o777)
        few = {"resources": {"requests": {"cpu": "10m", "memory": "16Mi"}}}
        self.values = {
            "image": {"repository": f"{REPOSITORY}/zdfs", "tag": "this", "pullPolicy": "Never"},
            "controller": {"sidecarRepository": REPOSITORY}, "server": few, "gateway": few,
            "node": {"kubeletDirectory": kubelet_directory}}
        self.controller = Plugin(self.controller_socket)
        self.stand_in = None if REAL_SIDECARS else StandIn(self.api, self.controller)
        if self.stand_in:
            t.ends.insert(0, self.stand_in.end)

    def controller_socket(self):
        for pod in self.pods_of("controller").values():
            for node in self.nodes:
                if node.name == pod["spec"].get("nodeName") and is_running(pod):
                    return node.outside(f"{node.kubelet_directory}/pods/{pod['metadata']['uid']}"
                                        "/volumes/kubernetes.io~empty-dir/socket/csi.sock")
        raise FileNotFoundError("no controller runs")

    def wait(self, condition, what, seconds=PATIENCE):
        def holds():
            if getattr(self, "stand_in", None):
                self.stand_in.check()
            return condition()
        return super().wait(holds, what, seconds)

    def helm(self, command, *flags, wanted=0, **changes):
        """Installs or upgrades the release. The changes stay for later calls, if it works."""
        values = merged(self.values, changes)
        run = self.begin("helm", command, "zdfs", CHART, "-n", NAMESPACE, "--timeout", "10m",
                         "-f", write_json(self.t.path("values.json"), values), *flags)
        run.finish(wanted, 700)
        self.values = self.values if wanted else values
        return run

    def pods_of(self, part):
        return self.api.list("pods", f"labelSelector=app.kubernetes.io/component={part}")

    def wait_part(self, part, count):
        """Waits until so many pods of that part of the chart are ready, with the present image."""
        image = "{repository}:{tag}".format(**self.values["image"])

        def are_ready():
            pods = self.pods_of(part).values()
            return len(pods) == count and all(
                is_running(pod) and pod["spec"]["containers"][0]["image"] == image for pod in pods)
        self.wait(are_ready, f"{count} ready pods of {part}")

    def wait_driver(self):
        self.wait_part("node", len(self.nodes))
        self.wait_part("controller", 1)
        self.wait(lambda: all(each["spec"].get("drivers")
                              for each in self.api.list("csinodes").values()), "the registration")

    def name(self, kind):
        return f"{kind}-{next(self.numbers)}"

    def claim(self, size="64Mi", kind="zdfs", snapshot=None, **spec):
        """Makes one, and does not wait."""
        name, noted = self.name("claim"), {}
        if snapshot and REAL_SIDECARS:
            spec["dataSource"] = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot",
                                  "name": snapshot}
        elif snapshot:
            noted = {"annotations": {FROM_SNAPSHOT: snapshot}}
        self.api.create(CLAIMS, name, noted, spec={
            "accessModes": ["ReadWriteMany"], "storageClassName": kind,
            "resources": {"requests": {"storage": size}}} | spec)
        return name

    def static_claim(self, handle, mode="ReadWriteMany"):
        volume = self.name("static")
        self.api.create(VOLUMES, volume, spec={
            "accessModes": [mode], "capacity": {"storage": "1Gi"},
            "csi": {"driver": "zdfs.csi", "volumeHandle": handle}})
        return self.claim(kind="", volumeName=volume, accessModes=[mode])

    def new_class(self, **fields):
        name = self.name("class")
        self.api.create("storageclasses", name, provisioner="zdfs.csi", **fields)
        return name

    def handle_of(self, claim):
        volume = self.wait(lambda: self.api.get(CLAIMS, claim)["spec"].get("volumeName"),
                           f"the volume of {claim}", 2 * PATIENCE)
        return self.api.get(VOLUMES, volume)["spec"]["csi"]["volumeHandle"]

    def snapshot(self, claim):
        name = self.name("snapshot")
        if not REAL_SIDECARS:
            request = {"name": name, "source_volume_id": self.handle_of(claim)}
            self.wait(lambda: self.controller.attempt("CreateSnapshot", request), name)
            return name
        self.api.create("volumesnapshots", name, spec={
            "volumeSnapshotClassName": "zdfs", "source": {"persistentVolumeClaimName": claim}})
        self.wait(lambda: self.api.get("volumesnapshots", name).get("status", {}).get("readyToUse"),
                  name)
        return name

    def pod(self, claim, node=None, command=None, mount=(), paths=(), name=None, **spec):
        """Makes one, and does not wait. It has the claim at /data, and the node's `paths`."""
        name = name or self.name("pod")
        paths = ["/usr", *paths]
        container = {"name": "main", "image": f"{REPOSITORY}/tools:1", "imagePullPolicy": "Never",
                     "command": command, "volumeMounts": [
                         {"name": "data", "mountPath": "/data"} | dict(mount),
                         *({"name": f"p{i}", "mountPath": path} for i, path in enumerate(paths))]}
        volumes = [{"name": f"p{i}", "hostPath": {"path": path}} for i, path in enumerate(paths)]
        self.api.create("pods", name, {"labels": {"test": "yes"}}, spec={
            "containers": [container], "restartPolicy": "Never",
            "nodeSelector": {"kubernetes.io/hostname": node.name} if node else {},
            "automountServiceAccountToken": False, "terminationGracePeriodSeconds": 120,
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}, *volumes]
        } | spec)
        return name

    def running(self, pod):
        def has_started():
            phase = self.api.get("pods", pod)["status"]["phase"]
            check(phase != "Failed", f"{pod} has failed: {phase == 'Failed' and self.log_of(pod)}")
            return phase != "Pending"
        self.wait(has_started, f"the start of {pod}")
        return pod

    def sh(self, pod, script, wanted=0):
        return self.kubectl("exec", pod, "--", "sh", "-c", script, wanted=wanted)

    def log_of(self, pod, query=""):
        return self.api.send("GET", self.api.path("pods", f"{pod}/log?{query}"),
                             harmless=(400, 404, 500)) or ""

    def remove(self, *names, plural="pods"):
        def uids():
            return {each["metadata"]["uid"] for name, each in self.api.list(plural).items()
                    if name in names}
        before = uids()
        for name in names:
            self.api.delete(plural, name)
        self.wait(lambda: not before & uids(), f"the end of {names}")

    def wait_event(self, name, words):
        self.wait(lambda: words in self.api.events(name), f"an event of {name} with {words!r}")

    def clear(self):
        """Removes the pods and claims of a test. No mount may be left then."""
        self.remove(*self.api.list("pods", "labelSelector=test=yes"))
        self.remove(*(name for name in self.api.list(CLAIMS) if name.startswith("claim-")),
                    plural=CLAIMS)
        self.wait(lambda: not any(name.startswith("pvc-") for name in self.api.list(VOLUMES)),
                  "the end of the volumes")
        self.wait(lambda: not any(node.mounts() or node.members("zdfs-mounts")
                                  for node in self.nodes), "the end of the mounts")

    def story(self):
        """For the report of a failure."""
        lines = self.api.events().splitlines()[-25:]
        for name, pod in self.api.list("pods").items():
            lines.append(f"{name} on {pod['spec'].get('nodeName')}: {pod['status']['phase']}, "
                         f"ready: {has_condition(pod, 'Ready')}")
            for container in pod["spec"]["containers"]:
                text = self.log_of(name, f"tailLines=6&container={container['name']}")
                lines += ["  " + line[:400] for line in text.splitlines()]
        return "\n".join(lines)


def is_running(pod):
    return has_condition(pod, "Ready") and "deletionTimestamp" not in pod["metadata"]


class Writers:
    """A kube_writer.py on each node, on one claim."""

    def __init__(self, stage, claim, nodes=None, **how):
        self.stage, self.claim, self.how, self.names = stage, claim, how, []
        self.pods = [self.add(node) for node in nodes or stage.nodes]
        self.go_on()

    def add(self, node):
        name = self.stage.name("writer")
        self.names.append(name)
        command = ["/usr/bin/python3", f"{HERE}/kube_writer.py", name, "/data",
                   f"{self.stage.reports}/{name}"]
        return self.stage.pod(self.claim, node, command, name=name,
                              paths=[HERE, self.stage.reports], **self.how)

    def count(self, name):
        path = f"{self.stage.reports}/{name}"
        return int(read_bytes(path)) if os.path.exists(path) else 0

    def go_on(self):
        """Each writer appends further lines, and none has met a failed call."""
        for pod in self.pods:
            wanted = self.count(pod) + 3
            self.stage.wait(lambda: self.stage.running(pod) and self.count(pod) >= wanted,
                            f"further lines of {pod}")

    def finish(self, lost=()):
        """Ends the writers, and checks the file. Those in `lost` have had no orderly end."""
        stage = self.stage
        self.go_on()
        reader = stage.running(stage.pod(self.claim, stage.nodes[0], **self.how))
        stage.sh(reader, " && ".join(f"! flock -n /data/held-{pod} true" for pod in self.pods))
        stage.remove(*self.pods)
        found = {name: [] for name in self.names}
        for name, number in map(str.split, stage.sh(reader, "cat /data/lines").out.splitlines()):
            found[name].append(int(number))
        for name, numbers in found.items():
            unsure = name in lost and len(numbers) == self.count(name) + 1
            check_equal(numbers, list(range(self.count(name) + unsure)), f"the lines of {name}")
        ended = [name for name in self.names if name not in lost]
        check_equal(stage.sh(reader, "cat " + " ".join(f"/data/last-{name}" for name in ended)).out,
                    "its last words" * len(ended), "what the writers wrote at their end")
        stage.remove(reader)


@contextlib.contextmanager
def on_stage(t, make):
    """make(context) gives a Stage with the chart. The tests of a file may share it."""
    def begin(owner):
        need_driver(owner)
        switch = Switch()
        with switch:
            return switch, make(owner)
    switch, stage = t.lender.keep(t, make, begin) if t.lender else begin(t)
    with switch, told_failures(stage):
        yield stage
        if t.lender:
            stage.clear()


@contextlib.contextmanager
def told_failures(stage):
    try:
        yield
    except Failed as failure:
        with contextlib.suppress(Failed, OSError):
            failure.args = (f"{failure}\n{stage.story()}",)
        raise
