"""Runs the containers of the chart on Machines, without Kubernetes. The test plays its API."""
import contextlib
import http.client
import http.server
import json
import os
import re
import socket
import ssl
import subprocess
import threading
import time

from kube_chart import objects_in, render
from kube_machine import SWITCH, Machine, ip
from kube_outside import PATIENT, keys_of, need_driver
from support import Failed, Skipped, wait_until, write_bytes

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
REVISION = "metadata.labels['controller-revision-hash']"


class ApiHandler(http.server.BaseHTTPRequestHandler):
    def answer(self, status, thing=None):
        text = json.dumps(thing or {"kind": "Status", "message": f"status {status}"}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def do_GET(self):
        thing = self.server.things.get(self.path.split("?")[0].rsplit("/", 1)[1])
        self.answer(200 if thing else 404, thing)

    def do_PUT(self):
        thing = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        name = thing["metadata"]["name"]
        if self.server.refused is not None:
            self.server.refused.append(thing)
            self.answer(403)
        elif (name in self.server.things) != (self.command == "PUT"):
            self.answer(404 if self.command == "PUT" else 409)
        else:
            self.server.things[name] = thing
            self.answer(200, thing)

    do_POST = do_PUT

    def log_message(self, *_):
        pass


class Pods:
    """Use it inside a Switch. The machines 0 to 2 are for servers, and 3 is for other pods."""

    def __init__(self, t, *flags, ipv6=False):
        need_driver(t)
        if ipv6 and not os.path.exists("/proc/net/if_inet6"):
            raise Skipped("needs IPv6")
        self.t, self.ipv6, self.servers = t, ipv6, {}
        self.chart = objects_in(render(t, *flags))
        self.api_address = "fd77::1" if ipv6 else SWITCH
        if ipv6:
            ip(f"address add {self.api_address}/64 dev switch nodad")
        self.things = {"persistentvolumeclaims": {"items": []},  # by name
                       "zdfs": {"spec": {"replicas": 3}, "status": {"updateRevision": "first"}}}
        self.start_api()
        self.give("settings", self.chart["ConfigMap", "zdfs-settings"]["data"] | PATIENT)
        self.machines = [self.boot(number) for number in range(4)]

    def start_api(self):
        key, certificate = self.t.path("api.key"), self.t.path("ca.crt")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=a",
                        "-keyout", key, "-out", certificate, "-addext",
                        f"subjectAltName=IP:{self.api_address}"], check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)

        class Server(http.server.ThreadingHTTPServer):
            address_family = socket.AF_INET6 if self.ipv6 else socket.AF_INET
            things = self.things
            refused = None  # a list: it refuses each write, and notes it there
        self.api = Server((self.api_address, 6443), ApiHandler)
        self.api.socket = tls.wrap_socket(self.api.socket, True, do_handshake_on_connect=False)
        threading.Thread(target=self.api.serve_forever, daemon=True).start()
        self.t.at_end(lambda: (self.api.shutdown(), self.api.server_close()))

    def address(self, number):
        return f"fd77::{10 + number}" if self.ipv6 else f"10.77.0.{10 + number}"

    def boot(self, number):
        machine = Machine(self.t, f"node-{number}", number)
        write_bytes(f"{machine.home}/hosts", "".join(
            f"{self.address(n)} zdfs-{n}.zdfs.zdfs.svc.cluster.local\n" for n in range(3)).encode())
        # The folders of the test may be in /tmp, which each pod gets anew.
        machine.boot().sh(f"""set -e; mkdir -p {ACCOUNT} /run/bin /run/test /var/lib/zdfs
            mount --bind "{self.t.bin}" /run/bin; mount --bind "{self.t.directory}" /run/test
            cd {ACCOUNT}; cp /run/test/ca.crt .; echo zdfs >namespace; echo any >token""")
        if self.ipv6:
            machine.sh("ip -4 address flush eth0 && "
                       f"ip address add {self.address(number)}/64 dev eth0 nodad")
        return machine

    def give(self, folder, keys):
        """As kubelet fills a volume."""
        os.makedirs(self.t.path(folder), exist_ok=True)
        for key, value in keys.items():
            write_bytes(self.t.path(f"{folder}/{key}"), value.encode())

    def secret(self, name):
        return keys_of(self.wait(lambda: self.things.get(f"zdfs-{name}"), f"the Secret {name}"))

    def container(self, kind, name):
        return self.chart[kind, name]["spec"]["template"]["spec"]["containers"][0]

    def variables(self, container, number):
        fields = {"metadata.name": f"zdfs-{number}", "spec.nodeName": f"node-{number}",
                  "status.podIP": self.address(number),
                  REVISION: self.things["zdfs"]["status"]["updateRevision"]}

        def value_of(source):
            if "fieldRef" in source:
                return fields[source["fieldRef"]["fieldPath"]]
            return keys_of(self.things[source["secretKeyRef"]["name"]])[
                source["secretKeyRef"]["key"]]
        return {each["name"]: each.get("value") or value_of(each["valueFrom"])
                for each in container.get("env", [])}

    def begin(self, number, command, variables):
        words = [re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], word)
                 .replace("/etc/zdfs-kube", "/run/test") for word in command]
        script = 'mount -t tmpfs tmp /tmp && echo $$ >/run/pid && exec "$@"'
        run = self.machines[number].begin(
            "unshare", "--mount", "sh", "-c", script, "sh", *words, environment=variables | {
                "PATH": "/run/bin:/usr/bin:/bin", "KUBERNETES_SERVICE_PORT": "6443",
                "KUBERNETES_SERVICE_HOST": self.api_address})
        run.variables = variables
        return run

    def run(self, kind, name, number=3):
        container = self.container(kind, name)
        return self.begin(number, container["command"] + container["args"],
                          self.variables(container, number))

    def start(self, *numbers):
        self.servers |= {number: self.run("StatefulSet", "zdfs", number) for number in numbers}

    def terminate(self, number):
        self.machines[number].sh("kill $(cat /run/pid)")
        return self.servers[number]

    def ctl(self, *arguments, wanted=0):
        keys = self.secret("servers")
        run = self.begin(3, ["dfsctl", *arguments], {
            "DFS_BROKER": keys["brokers"], "DFS_CLUSTER_KEY": keys["cluster-key"], "HOME": "/tmp",
            "DFS_TICKET": keys["admin-token"]})
        return run.finish(run.wait() if wanted is None else wanted)

    def get(self, number, path, port=8080, headers=()):
        """The status and the text; 0 without an answer."""
        connection = http.client.HTTPConnection(self.address(number), port, timeout=60)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.request("GET", path, headers=dict(headers))
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        return 0, ""

    def wait(self, condition, what):
        try:
            return wait_until(lambda: condition() or time.sleep(0.2), what, 180)
        except Failed as failure:
            logs = "".join(f"\nzdfs-{n}: {run.err[-1200:]}" for n, run in self.servers.items())
            raise Failed(f"{failure}{logs}") from None

    def wait_settled(self, *numbers):
        self.wait(lambda: all(self.get(n, "/health/settled")[0] == 200 for n in numbers),
                  f"the readiness of {numbers}")

    def wait_said(self, number, words):
        self.wait(lambda: words in self.servers[number].err, f"{words!r} from server {number}")

    def start_all(self):
        self.start(0, 1, 2)
        self.wait_said(0, "the Secrets of the cluster exist")
        self.wait_settled(0, 1, 2)
        self.wait(lambda: len(self.status()["heads"]["heads"]) == 3, "three heads")
        self.wait_settled(0, 1, 2)

    def status(self):
        return self.ctl("--json", "cluster", "status", wanted=None).report
