"""A small client for the API of Kubernetes. Objects are dicts."""
import http.client
import json
import ssl

from support import Failed

GROUPS = {"daemonsets": "apps/v1", "deployments": "apps/v1", "statefulsets": "apps/v1",
          "storageclasses": "storage.k8s.io/v1", "csinodes": "storage.k8s.io/v1",
          "volumesnapshots": "snapshot.storage.k8s.io/v1"}
KINDS = {"pods": "Pod", "persistentvolumes": "PersistentVolume", "secrets": "Secret",
         "persistentvolumeclaims": "PersistentVolumeClaim", "storageclasses": "StorageClass",
         "namespaces": "Namespace", "events": "Event", "volumesnapshots": "VolumeSnapshot"}
WITHOUT_NAMESPACE = ("nodes", "namespaces", "persistentvolumes", "storageclasses", "csinodes")


class Api:
    def __init__(self, address, token, authority, namespace):
        self.address, self.token, self.namespace = address, token, namespace
        self.trust = ssl.create_default_context(cafile=authority)

    def send(self, method, path, body=None, harmless=()):
        """None if the status is one of `harmless`."""
        kind = "merge-patch+json" if method == "PATCH" else "json"
        connection = http.client.HTTPSConnection(self.address, timeout=120, context=self.trust)
        try:
            connection.request(method, path, body and json.dumps(body),
                               {"Authorization": f"Bearer {self.token}",
                                "Content-Type": f"application/{kind}"})
            answer = connection.getresponse()
            text = answer.read().decode(errors="replace")
        finally:
            connection.close()
        if answer.status in harmless:
            return None
        if answer.status >= 300:
            raise Failed(f"{method} {path}: {answer.status} {text[:600]}")
        return json.loads(text) if "json" in answer.headers.get("Content-Type", "") else text

    def path(self, plural, name=""):
        group = f"/apis/{GROUPS[plural]}" if plural in GROUPS else "/api/v1"
        space = "" if plural in WITHOUT_NAMESPACE else f"/namespaces/{self.namespace}"
        return f"{group}{space}/{plural}" + (f"/{name}" if name else "")

    def get(self, plural, name):
        return self.send("GET", self.path(plural, name), harmless=(404,))

    def list(self, plural, query=""):
        """By name."""
        items = self.send("GET", f"{self.path(plural)}?{query}")["items"]
        return {each["metadata"]["name"]: each for each in items}

    def create(self, plural, name, metadata=(), **fields):
        return self.send("POST", self.path(plural), {
            "apiVersion": GROUPS.get(plural, "v1"), "kind": KINDS[plural],
            "metadata": {"name": name} | dict(metadata)} | fields)

    def patch(self, plural, name, **fields):
        return self.send("PATCH", self.path(plural, name), fields)

    def delete(self, plural, name, query=""):
        self.send("DELETE", f"{self.path(plural, name)}?{query}", harmless=(404,))

    def events(self, name=""):
        """The texts of the events about that object, or about all."""
        events = self.list("events", f"fieldSelector=involvedObject.name={name}" * bool(name))
        in_order = sorted(events.values(), key=lambda e: int(e["metadata"]["resourceVersion"]))
        return "\n".join(f"{e['involvedObject']['name']}: {e['reason']}: {e.get('message')}"
                         for e in in_order)
