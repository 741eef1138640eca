"""Real Kubernetes with two nodes, from the programs of kube_tools.sh. Use it inside a Switch.

The control plane and DNS are plain processes beside the test. Each node is a Machine.
"""
import json
import os
import shutil
import subprocess
import time

from kube_api import Api
from kube_images import REPOSITORY, write_images
from kube_machine import SWITCH, TIED, Machine, ip, own_cgroups
from support import Run, Skipped, check, wait_until, write_bytes

CACHE = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
TOOLS = os.environ.get("DFS_KUBERNETES") or f"{CACHE}/zdfs-kubernetes"
# A folder with the real sidecars, snapshot-controller and crds/; see system.md.
REAL_SIDECARS = os.environ.get("DFS_SIDECARS")
SERVICES = "10.79.0.0/24"
NAMESPACE = "zdfs"
PATIENCE = 300
HERE = os.path.dirname(os.path.abspath(__file__))

CONTAINERD = """version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{repository}/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {{bin_dir = "{tools}/debian/usr/lib/cni", conf_dir = "{home}/cni"}}
"""
NAMES = """.:53 {{
  bind {switch}
  kubernetes cluster.local {{
    kubeconfig {config} lab
    ttl 1
  }}
  hosts {hosts} test {{
    reload 1s
    ttl 1
  }}
}}
"""


def need_kubernetes():
    if not os.path.exists(f"{TOOLS}/whole") or not shutil.which("nft", path="/usr/sbin"):
        raise Skipped("needs Kubernetes; tests/system/kube_tools.sh installs it")


def write_json(path, value):
    return write_bytes(path, json.dumps(value).encode())


class Node(Machine):
    def __init__(self, lab, number, kubelet_directory):
        super().__init__(lab.t, f"node-{number}", number, [TOOLS, HERE])
        self.lab, self.kubelet_directory = lab, kubelet_directory
        self.use_network(number)
        write_bytes(f"{self.home}/containerd.toml",
                    CONTAINERD.format(repository=REPOSITORY, tools=TOOLS, home=self.home).encode())
        write_json(f"{self.home}/kubelet.json", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"}, "cgroupDriver": "cgroupfs",
            "failSwapOn": False, "oomScoreAdj": 0, "evictionHard": {"memory.available": "1Mi"},
            "imageGCHighThresholdPercent": 100, "makeIPTablesUtilChains": False,
            "localStorageCapacityIsolation": False, "volumePluginDir": "/var/lib/flex",
            "clusterDNS": [SWITCH], "clusterDomain": "cluster.local", "syncFrequency": "5s",
            "volumeStatsAggPeriod": "5s", "crashLoopBackOff": {"maxContainerRestartPeriod": "5s"},
            "featureGates": {"CSIVolumeHealth": True, "KubeletCrashLoopBackOffMax": True}})
        write_json(f"{self.home}/proxy.json", {
            "apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration",
            "clientConnection": {"kubeconfig": lab.config}, "mode": "nftables", "oomScoreAdj": 0,
            "nftables": {"masqueradeAll": True},  # the test reaches Services through one node
            "conntrack": {"maxPerCore": 0, "tcpEstablishedTimeout": "0s",
                          "tcpCloseWaitTimeout": "0s"}})

    def use_network(self, number):
        """The pods that start from now on get their addresses there."""
        network = f"10.78.{number}.0/24"
        ip(f"route replace {network} via {self.address}")
        os.makedirs(f"{self.home}/cni", exist_ok=True)
        write_json(f"{self.home}/cni/pods.conflist", {
            "cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": {
                "type": "host-local", "subnet": network, "dataDir": "/run/addresses",
                "routes": [{"dst": "0.0.0.0/0"}]}}]})

    def tool(self, *command):
        path = f"{TOOLS}/debian/usr/bin:{TOOLS}/debian/usr/sbin:/usr/sbin:/usr/bin"
        return self.begin(*command, environment={"PATH": path, "GOGC": "400"})

    def start(self):
        self.boot()
        containerd = self.tool("containerd", "--config", f"{self.home}/containerd.toml",
                               "--log-level", "warn")
        wait_until(lambda: self.lab.lives(containerd) and os.path.exists(
            self.outside("/run/containerd/containerd.sock")), "containerd", PATIENCE)

    def join(self):
        self.tool(f"{TOOLS}/bin/kubelet", "--config", f"{self.home}/kubelet.json", "--kubeconfig",
                  self.lab.config, "--node-ip", self.address, "--root-dir", self.kubelet_directory,
                  "--cert-dir", "/var/lib/kubelet-keys", "--housekeeping-interval", "1m")
        self.tool(f"{TOOLS}/bin/kube-proxy", "--config", f"{self.home}/proxy.json")


class Lab:
    def __init__(self, t, kubelet_directory):
        need_kubernetes()
        if "memory" not in own_cgroups():
            raise Skipped("needs cgroup v1")
        self.t, self.runs = t, []
        t.at_end(lambda: [run.end() for run in self.runs])
        self.start_api()
        self.nodes = [Node(self, number, kubelet_directory) for number in (1, 2)]
        ip(f"route add {SERVICES} via {self.nodes[0].address}")
        images = write_images(t.path("images.tar"), t.bin, REAL_SIDECARS)
        for node in self.nodes:
            node.start()
        for run in [node.tool("ctr", "-n", "k8s.io", "images", "import", images)
                    for node in self.nodes]:
            run.finish(seconds=PATIENCE)
        self.wait(self.is_api_ready, "the API")
        self.api.create("namespaces", NAMESPACE)
        self.start_controllers()
        for node in self.nodes:
            node.join()
        self.wait(lambda: len(self.ready_nodes()) == 2, "two nodes")

    def begin(self, program, *arguments):
        home = self.t.directory
        return Run([*TIED, os.path.join(TOOLS, "bin", program), *arguments], home,
                   {"HOME": home, "KUBECONFIG": self.t.path("kubeconfig"), "GOGC": "400",
                    "PATH": f"{TOOLS}/bin:/usr/bin:/bin"})

    def start_api(self):
        key, certificate = self.t.path("api.key"), self.t.path("api.crt")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=lab", "-keyout", key,
                        "-out", certificate, "-addext", f"subjectAltName=IP:{SWITCH},IP:10.79.0.1"],
                       check=True, capture_output=True)
        token = os.urandom(16).hex()
        users = write_bytes(self.t.path("users"), f"{token},admin,1,system:masters\n".encode())
        self.api = Api(f"{SWITCH}:6443", token, certificate, NAMESPACE)
        self.config = write_json(self.t.path("kubeconfig"), {
            "apiVersion": "v1", "kind": "Config", "current-context": "lab",
            "clusters": [{"name": "lab", "cluster": {"server": f"https://{SWITCH}:6443",
                                                     "certificate-authority": certificate}}],
            "users": [{"name": "lab", "user": {"token": token}}],
            "contexts": [{"name": "lab", "context": {"cluster": "lab", "user": "lab"}}]})
        os.chmod(self.config, 0o600)
        self.runs += [
            self.begin("etcd", "--data-dir", f"{self.t.memory}/etcd", "--log-level", "error"),
            self.begin("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
                       f"--advertise-address={SWITCH}", "--allow-privileged",
                       f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}",
                       f"--token-auth-file={users}", "--authorization-mode=RBAC",
                       "--service-account-issuer=https://lab.test",
                       f"--service-account-key-file={certificate}",
                       f"--service-account-signing-key-file={key}",
                       f"--service-cluster-ip-range={SERVICES}",
                       "--kubelet-preferred-address-types=InternalIP",
                       "--enable-priority-and-fairness=false")]

    def is_api_ready(self):
        try:
            return self.api.send("GET", "/readyz", harmless=(401, 403, 500, 503))
        except ConnectionError:
            return False

    def start_controllers(self):
        common = (f"--kubeconfig={self.config}", "--leader-elect=false", "--secure-port=0")
        self.name_hosts({})
        names = NAMES.format(switch=SWITCH, config=self.config, hosts=self.t.path("names"))
        self.runs += [
            self.begin("kube-controller-manager", *common, "--kube-api-qps=200",
                       f"--root-ca-file={self.t.path('api.crt')}",
                       "--pvclaimbinder-sync-period=5s"),
            # It may miss that a pod fits now, and would look again only after five minutes.
            self.begin("kube-scheduler", *common, "--pod-max-in-unschedulable-pods-duration=5s"),
            self.begin("coredns", "-conf", write_bytes(self.t.path("Corefile"), names.encode()))]
        if REAL_SIDECARS:
            self.kubectl("create", "-f", f"{REAL_SIDECARS}/crds")
            self.runs.append(self.begin(f"{REAL_SIDECARS}/snapshot-controller", common[0]))

    def name_hosts(self, addresses):
        text = "".join(f"{address} {name}\n" for name, address in addresses.items())
        write_bytes(self.t.path("names"), text.encode())

    def ready_nodes(self):
        return [name for name, node in self.api.list("nodes").items()
                if not node["spec"].get("taints") and has_condition(node, "Ready")]

    @staticmethod
    def lives(run):
        check(run.running(), f"{run} has ended: {run.err[-1500:]}")
        return True

    def wait(self, condition, what, seconds=PATIENCE):
        """As wait_until(). Each question costs the API much more than the test."""
        def holds():
            for run in self.runs:
                self.lives(run)
            return condition() or time.sleep(0.2)
        return wait_until(holds, what, seconds)

    def kubectl(self, *arguments, wanted=0):
        """With `wanted` None, any status is right."""
        run = self.begin("kubectl", "-n", NAMESPACE, *arguments)
        status = run.wait(PATIENCE)
        return run.finish(status if wanted is None else wanted)


def has_condition(thing, name):
    return any(each["type"] == name and each["status"] == "True"
               for each in thing.get("status", {}).get("conditions", []))
