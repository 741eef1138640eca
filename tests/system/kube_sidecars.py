"""Stands in for the provisioner and the resizer, which no package has. It turns claims into calls
of the controller. A claim with the annotation FROM_SNAPSHOT names a snapshot of the driver."""
import concurrent.futures
import os
import re
import threading
import time

from kube_csi import Refused, capability

DRIVER = "zdfs.csi"
FROM_SNAPSHOT = "zdfs.test/snapshot"
CLAIMS, VOLUMES = "persistentvolumeclaims", "persistentvolumes"


def bytes_in(quantity):
    number, unit = re.fullmatch(r"(\d+)(|Ki|Mi|Gi)", quantity).groups()
    return int(number) << {"": 0, "Ki": 10, "Mi": 20, "Gi": 30}[unit]


def wanted_size(claim):
    return {"required_bytes": bytes_in(claim["spec"]["resources"]["requests"]["storage"])}


def reference_to(claim):
    return {key: claim["metadata"][key] for key in ("name", "namespace", "uid")}


class StandIn:
    def __init__(self, api, controller):
        self.api, self.controller = api, controller
        self.ended, self.calls = threading.Event(), {}
        self.pool = concurrent.futures.ThreadPoolExecutor(16)
        self.looking = self.pool.submit(self._look)

    def end(self):
        self.ended.set()
        self.pool.shutdown(cancel_futures=True)

    def check(self):
        """Raises what has gone wrong on its threads."""
        for call in [self.looking, *self.calls.values()]:
            if call.done():
                call.result()

    def _once(self, key, *work):
        if key not in self.calls:
            self.calls[key] = self.pool.submit(*work)

    def _look(self):
        while not self.ended.wait(0.3):
            for claim in self.api.list(CLAIMS).values():
                uid, spec = claim["metadata"]["uid"], claim["spec"]
                noted = claim["metadata"].get("annotations", {})
                if noted.get("volume.kubernetes.io/storage-provisioner") != DRIVER:
                    continue
                has = claim["status"].get("capacity", {}).get("storage")
                if not spec.get("volumeName"):
                    self._once(("create", uid), self._create, claim)
                elif has and bytes_in(has) < wanted_size(claim)["required_bytes"]:
                    self._once(("expand", uid, str(spec["resources"])), self._expand, claim)
            for name, volume in self.api.list(VOLUMES).items():
                if name.startswith("pvc-") and volume["status"].get("phase") == "Released":
                    self._once(("delete", name), self._delete, volume)

    def _insist(self, name, request, claim=None):
        """As the real one, it gives up only if the claim is gone and no volume can exist."""
        told = None
        while not self.ended.is_set():
            try:
                return self.controller.call(name, request, seconds=60)
            except Refused as refusal:
                about = claim and reference_to(claim)
                if claim and refusal.text != told:
                    self.api.create("events", os.urandom(8).hex(), type="Warning",
                                    reason="ProvisioningFailed", message=str(refusal),
                                    involvedObject=about | {"kind": "PersistentVolumeClaim"})
                told = refusal.text
                goes_on = refusal.code in ("ABORTED", "UNAVAILABLE", "DEADLINE_EXCEEDED")
                if claim and not goes_on and not self.api.get(CLAIMS, about["name"]):
                    break
                time.sleep(0.5)
        return None

    def _create(self, claim):
        own, spec = claim["metadata"], claim["spec"]
        kind = self.api.get("storageclasses", spec["storageClassName"])
        options = kind.get("mountOptions", [])
        request = {"name": "pvc-" + own["uid"], "capacity_range": wanted_size(claim),
                   "volume_capabilities": [capability(options)],
                   "parameters": kind.get("parameters", {}) | {
                       f"csi.storage.k8s.io/pvc/{key}": own[key] for key in ("name", "namespace")}}
        if "dataSource" in spec:
            source = "pvc-" + self.api.get(CLAIMS, spec["dataSource"]["name"])["metadata"]["uid"]
            handle = self.api.get(VOLUMES, source)["spec"]["csi"]["volumeHandle"]
            request["volume_content_source"] = {"volume": {"volume_id": handle}}
        if snapshot := own["annotations"].get(FROM_SNAPSHOT):
            request["volume_content_source"] = {"snapshot": {"snapshot_id": snapshot}}
        if reply := self._insist("CreateVolume", request, claim):
            noted = {"annotations": {"pv.kubernetes.io/provisioned-by": DRIVER}}
            self.api.create(VOLUMES, request["name"], noted, spec={
                "accessModes": spec["accessModes"], "mountOptions": options,
                "capacity": {"storage": reply["volume"]["capacity_bytes"]},
                "claimRef": reference_to(claim),
                "storageClassName": spec["storageClassName"],
                "persistentVolumeReclaimPolicy": "Delete",
                "csi": {"driver": DRIVER, "volumeHandle": reply["volume"]["volume_id"]}})

    def _expand(self, claim):
        name = claim["spec"]["volumeName"]
        handle = self.api.get(VOLUMES, name)["spec"]["csi"]["volumeHandle"]
        request = {"volume_id": handle, "capacity_range": wanted_size(claim)}
        if reply := self._insist("ControllerExpandVolume", request):
            size = {"capacity": {"storage": reply["capacity_bytes"]}}
            self.api.patch(VOLUMES, name, spec=size)
            self.api.patch(CLAIMS, claim["metadata"]["name"] + "/status", status=size)

    def _delete(self, volume):
        request = {"volume_id": volume["spec"]["csi"]["volumeHandle"]}
        if self._insist("DeleteVolume", request) is not None:
            self.api.delete(VOLUMES, volume["metadata"]["name"])
