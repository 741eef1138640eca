"""The Helm chart and the protocol of the driver. No cluster is needed."""
import mmap
import re
import subprocess
import zlib

from kube_csi import protocol_files
from kube_lab import TOOLS, need_kubernetes
from kube_stage import CHART
from support import MANUAL, check, check_equal, read_bytes, test, write_bytes


def render(t, *flags, release="zdfs"):
    need_kubernetes()
    return subprocess.run([f"{TOOLS}/bin/helm", "template", release, CHART, "-n", "zdfs", *flags],
                          env={"HOME": t.directory}, capture_output=True, text=True, check=False)


def objects_in(done):
    import yaml
    check(done.returncode == 0, done.stderr)
    return {(each["kind"], each["metadata"]["name"]): each
            for each in yaml.safe_load_all(done.stdout) if each}


@test
def the_chart_gives_the_same_text_each_time_and_refuses_wrong_values(t):
    check_equal(render(t).stdout, render(t).stdout, "the second text")
    whole, alone = objects_in(render(t)), objects_in(render(t, "--set", "servers=0"))
    check_equal(whole["StatefulSet", "zdfs"]["spec"]["replicas"], 3, "servers")
    check_equal({kind for kind, _ in alone},
                {"CSIDriver", "StorageClass", "DaemonSet", "Deployment", "ServiceAccount",
                 "ClusterRole", "ClusterRoleBinding", "ResourceQuota"}, "the driver alone")
    for flags, wanted in (((), False), (("--api-versions", "snapshot.storage.k8s.io/v1"), True)):
        check_equal("csi-snapshotter" in render(t, *flags).stdout, wanted, "the snapshotter")
    second = objects_in(render(t, "--set", "driver=b.csi,root=/b,storageClass.name=b", release="b"))
    check_equal(set(second) & set(whole), set(), "objects of two releases")
    odd = objects_in(render(t, "--set-json", 'server.settings={"a": "x: $(B)", "b": [  "1", "2"],'
                            '"c": 10000000}', "--set", "gateway.settings.s3-url=$(HOME)"))
    check_equal({key: odd["ConfigMap", "zdfs-settings"]["data"][key] for key in "abc"},
                {"a": "x: $(B)", "b": "1\n2", "c": "10000000"}, "settings")
    check("--s3-url=$$(HOME)" in str(odd["Deployment", "zdfs-gateway"]), "a variable stays text")
    for values, words in (("servers=2", "servers"), ("server=3", "server"), ("severs=3", "severs"),
                          ("root=relative", "root"), ("root=/a/..", "root"),
                          ("server.size=1Gi", "size"), ("vault.restore=true", "needs vault.secret"),
                          ("servers=0,ingress.s3Host=a", "needs the gateways"),
                          ("servers=0,serviceMonitor.enabled=true", "needs the gateways"),
                          ("ingress.s3Host=a,ingress.consoleHost=a", "must differ"),
                          ("serviceMonitor.enabled=true,gateway.tlsSecret=a", "serverName"),
                          ("node.podAnnotations.a=1", "podAnnotations"),
                          ("server.storageClass=zdfs", "another class"),
                          ("storageClass.default=true", "another class")):
        done = render(t, "--set", values)
        check(done.returncode != 0 and words in done.stderr, f"{values}: {done.stderr}")


@test
def the_chart_keeps_a_client_with_one_gateway_and_has_the_quota_that_gke_demands(t):
    usual = objects_in(render(t))
    check_equal(usual["Service", "zdfs-gateway"]["spec"]["sessionAffinity"], "ClientIP", "affinity")
    scope, = usual["ResourceQuota", "zdfs-node"]["spec"]["scopeSelector"]["matchExpressions"]
    pod = usual["DaemonSet", "zdfs-node"]["spec"]["template"]["spec"]
    check_equal(scope["values"], [pod["priorityClassName"]], "the class of the quota")
    check(("ResourceQuota", "zdfs-node") not in objects_in(
        render(t, "--set", "node.priorityClassName=own")), "a quota for another class")
    # helm upgrade --reuse-values from release 0.4.0 has none of these.
    absent = """zoneLabel ingress serviceMonitor storageClass.annotations server.upgradeWaitSeconds
        gateway.sessionAffinity gateway.serviceAnnotations gateway.externalTrafficPolicy
        server.podAnnotations gateway.podAnnotations controller.podAnnotations node.podAnnotations
        """.split()
    check_equal(objects_in(render(t, *(f"--set={name}=null" for name in absent))), usual, "objects")


@test
def the_chart_has_values_for_an_ingress_metrics_zones_and_annotations(t):
    parts = {"server": ("StatefulSet", "zdfs"), "gateway": ("Deployment", "zdfs-gateway"),
             "controller": ("Deployment", "zdfs-controller"), "node": ("DaemonSet", "zdfs-node")}
    page = read_bytes(f"{MANUAL}/operate/kubernetes.md")
    values = re.search(rb"<!-- tested: values -->\n\n```yaml\n(.*?)```", page, re.S)[1]
    made = objects_in(render(
        t, "-f", write_bytes(t.path("values.yaml"), values),
        "--set=ingress.annotations.a=b,gateway.serviceAnnotations.a=b,storageClass.annotations.a=b",
        *(f"--set={part}.podAnnotations.a={part}" for part in parts)))
    ingress, service, monitor = (made[kind, "zdfs-gateway"]
                                 for kind in ("Ingress", "Service", "ServiceMonitor"))
    for each in (ingress, service, made["StorageClass", "zdfs"]):
        check_equal(each["metadata"]["annotations"]["a"], "b", each["kind"])
    for part, key in parts.items():
        pod = made[key]["spec"]["template"]
        check_equal(pod["metadata"]["annotations"]["a"], part, "the annotation")
        check_equal("kubernetes.io/zone" in str(pod["spec"].get("topologySpreadConstraints")),
                    part in ("server", "gateway"), f"zones for {part}")
    ports = {rule["host"]: rule["http"]["paths"][0]["backend"]["service"]["port"]["name"]
             for rule in ingress["spec"]["rules"]}
    check_equal(ports, {"files.example.org": "console", "s3.example.org": "s3"}, "the hosts")
    check_equal(ingress["spec"]["tls"][0]["hosts"], list(ports), "the hosts with TLS")
    labels = service["metadata"]["labels"]
    check_equal(monitor["spec"]["selector"]["matchLabels"], labels, "what Prometheus looks for")
    check_equal(labels[monitor["spec"]["jobLabel"]], "zdfs", "the job")


def numbers_in(messages, prefix=""):
    """The number and the type of each field, and the number of each value of an enum."""
    found = {}
    for message in messages:
        name = prefix + message.name + "."
        found |= {name + field.name: (field.number, field.type, field.label, field.type_name)
                  for field in message.field}
        found |= {name + value.name: value.number for enum in message.enum_type
                  for value in enum.value}
        found |= numbers_in(message.nested_type, name)
    return found


def calls_in(file):
    return {(service.name, method.name): (method.input_type, method.output_type)
            for service in file.service for method in service.method}


@test
def the_fields_of_the_driver_have_the_numbers_that_kubelet_knows(_t):
    need_kubernetes()
    ours = next(file for file in protocol_files() if file.package == "csi.v1")
    theirs = None
    with (open(f"{TOOLS}/bin/kubelet", "rb") as program,
          mmap.mmap(program.fileno(), 0, prot=mmap.PROT_READ) as data):
        for found in re.finditer(b"\x1f\x8b\x08\x00\x00\x00\x00\x00", data):
            try:
                plain = zlib.decompressobj(31).decompress(data[found.start():found.start() + 99999])
            except zlib.error:
                continue
            if b"\x12\x06csi.v1" in plain[:200]:
                theirs = type(ours).FromString(plain)
    check(theirs, "kubelet has no description of CSI")
    own = numbers_in(ours.message_type) | calls_in(ours)
    known = numbers_in(theirs.message_type) | calls_in(theirs)
    check(len(own) > 100, f"only {len(own)} fields and calls")
    check_equal(own, {name: known.get(name) for name in own}, "fields and calls")
