"""The health and the ready checks tell the truth, and a webhook hears each change."""
import http.server
import json
import os
import shutil
import subprocess
import threading
import urllib.error
import urllib.request

from gateway_client import address_of
from loop_servers import LoopServers
from marks import about_failures, mostly_waits, shows
from server_farm import Farm, welcome_of
from support import ROOT, Skipped, check, check_equal, test, wait_until, write_bytes

QUICK = ("unreachable-after=2s", "health-webhook-delay=0s")


class Chat(http.server.ThreadingHTTPServer):
    """A webhook. It refuses the next `refusals` calls."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["content-length"])))
            is_good = (self.headers["authorization"], self.headers["content-type"]) == (
                "Bearer hush", "application/json") and self.server.refusals == 0
            self.server.refusals = max(0, self.server.refusals - 1)
            if is_good:
                self.server.calls.append(body)
            self.send_response(200 if is_good else 500)
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self, t):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.calls, self.refusals = [], 0
        self.url = f"http://127.0.0.1:{self.server_port}/hooks/key"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        t.at_end(self.shutdown)

    def wait_for(self, health):
        wait_until(lambda: self.calls and self.calls[-1]["health"] == health,
                   f"the call that says {health}", 120)
        return self.calls[-1]


def code_of(url):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        return opener.open(url, timeout=30).status
    except urllib.error.HTTPError as refusal:
        return refusal.code


def wait_ready(console, s3, wanted):
    def answers():
        script = subprocess.run(
            [os.path.join(ROOT, "deploy", "container", "server_health.sh")], check=False,
            env={"PATH": os.environ["PATH"], "DFS_CONSOLE_LISTEN": console[len("http://"):]},
            capture_output=True)
        return {code_of(console + "/health/ready"), code_of(s3 + "/minio/health/ready"),
                code_of(s3 + "/minio/health/cluster"), 503 if script.returncode else 200}
    wait_until(lambda: answers() == {wanted}, f"all ready checks of {console} say {wanted}")
    check_equal(code_of(console + "/health/live"), 200, "it lives")


def wait_reason(cluster, words):
    def says():
        status = cluster.status()
        return status and status["health"] == "degraded" and words in status["reason"]
    wait_until(says, f"the health says: {words}", 90)


@test
@mostly_waits
@shows("deploy/manual/operate/monitoring.md")
def a_webhook_hears_each_change_of_the_health_once(t):
    chat, cluster = Chat(t), LoopServers(t)
    for number in (1, 2, 3):
        cluster.start(number)
    cluster.wait_whole()
    check("no webhook" in cluster.ctl("settings", "test-webhook", wanted=3).err, "without one")
    cluster.ctl("settings", "set", *QUICK, f"health-webhook={chat.url}")
    check("status 500" in cluster.ctl("settings", "test-webhook", wanted=1).err, "without a token")
    cluster.ctl("settings", "set", "health-webhook-token-file=-", given=b"hush\n")
    cluster.ctl("settings", "test-webhook")
    check(any(call["test"] and "is a test" in call["text"] for call in chat.calls), "the test")
    doors = cluster.url(1, "console"), cluster.url(1, "s3")
    wait_ready(*doors, 200)

    chat.refusals = 1
    cluster.runs[3].end()
    check(chat.wait_for("degraded")["text"].startswith("ZDFS cluster "), "the text")
    cluster.runs[2].end()
    check("no head leads" in chat.wait_for("unavailable")["reason"], "the reason")
    wait_ready(*doors, 503)
    cluster.runs[1].end()  # it must remember its call
    for number in (1, 2, 3):
        cluster.start(number)
    chat.wait_for("ok")
    told = [(call["previous"], call["health"]) for call in chat.calls if not call["test"]]
    check_equal([health for _, health in told].count("unavailable"), 1, f"such calls in {told}")
    check_equal([call for call in chat.calls if call["previous"] == call["health"]
                 and not (call["test"] or call["began"] or call["ended"])], [],
                "calls without a change")

    cluster.ctl("node", "drain", "1")
    wait_until(lambda: cluster.ctl("node", "remove", "1", wanted=None).code == 0, "the removal")
    wait_ready(*doors, 503)
    wait_reason(cluster, "cannot serve S3: its node was removed")
    wait_ready(cluster.url(2, "console"), cluster.url(2, "s3"), 200)
    cluster.ctl("settings", "set", "forget-gateway-after=0s")
    wait_until(lambda: cluster.status()["health"] == "ok", "the cluster accepts the removal")
    check("its node was removed" in cluster.ctl("cluster", "status").out, "the warning")


@test
@mostly_waits
@about_failures
def only_one_of_the_heads_without_a_majority_calls(t):
    chat, cluster = Chat(t), t.cluster(heads=5, storages=1, replicas=1)
    cluster.ctl("settings", "set", *QUICK, f"health-webhook={chat.url}",
                "health-webhook-token-file=" + write_bytes(t.path("token"), b"hush"))
    dead = ["head-1", "head-3", "head-5"]
    cluster.kill_at_once(dead)
    chat.wait_for("unavailable")
    for name in dead:
        cluster.start(name)
    chat.wait_for("ok")
    check_equal([call["health"] for call in chat.calls].count("unavailable"), 1, str(chat.calls))


@test
@mostly_waits
def all_doors_show_one_finding_and_a_mute_brings_the_heartbeat_back(t):
    beats = []

    class Watcher(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            beats.append(self.path)
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_):
            pass

    watcher, chat, cluster = Chat(t), Chat(t), LoopServers(t)
    watcher.RequestHandlerClass = Watcher
    for number in (1, 2, 3):
        cluster.start(number)
    cluster.wait_whole()
    cluster.ctl("settings", "set", *QUICK, f"health-webhook={chat.url}",
                "health-webhook-token-file=" + write_bytes(t.path("token"), b"hush"))
    cluster.runs[3].end()
    wait_until(lambda: any(name.startswith("machine-down/") for call in chat.calls
                           for name in call["began"]), "the call")
    finding = cluster.status()["findings"][0]
    check_equal(finding["code"], "machine-down", "the first finding")
    for command, code in (("health", 1), ("cluster status", 0), ("doctor", 1)):
        check(finding["cause"] in cluster.ctl(*command.split(), wanted=code).out, command)
    cluster.ctl("settings", "set", f"health-heartbeat={watcher.url}")
    cluster.ctl("health", "mute", "machine-down/nobody", wanted=3)
    cluster.ctl("health", "mute", finding["id"], "--for", "91d", wanted=2)
    check_equal(beats, [], "heartbeats during a problem")
    cluster.ctl("health", "mute", finding["id"], "--for", "90d")
    check("muted until" in cluster.ctl("health").out, "the muted finding")
    wait_until(lambda: beats, "a heartbeat")
    cluster.ctl("health", "unmute", finding["id"])
    cluster.ctl("health", wanted=1)


@test
@mostly_waits
def the_health_names_a_node_behind_a_firewall(t):
    first, second = Farm(t, "a", "b").hosts
    second.start("--join", welcome_of(first.start().out)["invitation"])
    first.wait_healthy(heads=1, nodes=2)
    first.ctl("settings", "set", *QUICK)
    for host, other, words in ((first, second, "storage/2 sends heartbeats, but monitor/1"),
                               (second, first, "storage/1 sends heartbeats, but storage/2")):
        rule = ("to", other.address, "ipproto", "tcp", "dport", "7005", "blackhole")
        host.begin("ip", "rule", "add", *rule).finish()
        host.begin("ss", "--kill", "dst", f"{other.address}:7005").wait()
        wait_reason(first, words)
        check("unreachable" in first.ctl("node", "list").out, "the list of nodes")
        host.begin("ip", "rule", "del", *rule).finish()
        first.wait_healthy(heads=1, nodes=2)


@test
@mostly_waits
@about_failures
def the_health_follows_a_separate_gateway(t):
    cluster = t.cluster(storages=1, replicas=1, s3=True, secure=True)
    cluster.ctl("settings", "set", *QUICK)
    doors = "{}://{}:{}".format(*address_of(cluster)), cluster.s3_url()
    wait_until(lambda: cluster.status()["gateways"], "the gateway reports")
    cluster.stop("gateway-1")
    check_equal(cluster.status()["gateways"], [], "the gateways after a stop")
    cluster.start("gateway-1")
    wait_until(lambda: cluster.status()["gateways"], "the gateway reports")
    cluster.kill("gateway-1")
    wait_reason(cluster, "is silent")
    cluster.start("gateway-1")
    wait_until(lambda: cluster.status()["health"] == "ok", "the gateway is back")
    wait_ready(*doors, 200)
    token = next(each for each in cluster.ctl("--json", "token", "list").json
                 if each["label"] == "gateways")
    cluster.ctl("token", "remove", str(token["session"]))
    wait_reason(cluster, "dfsctl token create --gateway")
    wait_ready(*doors, 503)
    cluster.stop("gateway-1")
    cluster.start("gateway-1")  # now it is a stranger, and strangers do not change the health
    wait_until(lambda: "no valid s3-ticket" in str(cluster.status()["warnings"]), "the warning")
    wait_until(lambda: cluster.status()["health"] == "ok", "the health")


@test
def an_alert_fires_when_the_scraped_gateway_is_gone(t):
    if not shutil.which("promtool"):
        raise Skipped("promtool is missing; install the package prometheus")

    def case(job, up, visible, alerts):
        labels = f'{{job="{job}",instance="gateway"}}'
        return {"interval": "1m", "input_series": [
            {"series": "up" + labels, "values": up},
            {"series": "zdfs_cluster_visible" + labels, "values": visible},
            {"series": 'up{job="other",instance="printer"}', "values": "0x20"}],
            "promql_expr_test": [{
                "expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "15m",
                "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1}
                                for name in alerts]}]}
    both = ["ZdfsGatewayGone", "ZdfsNoMetrics"]
    tests = [case("zdfs", "1x20", "1x20", []), case("zdfs", "0x20", "_", both),
             case("files", "1 1 0x20", "1 1 stale", both),
             case("zdfs", "1 1 stale", "1 1 stale", ["ZdfsNoMetrics"])]
    rules = os.path.join(ROOT, "deploy", "grafana", "alerts.yml")
    path = write_bytes(t.path("test.yml"),
                       json.dumps({"rule_files": [rules], "tests": tests}).encode())
    done = subprocess.run(["promtool", "test", "rules", path], capture_output=True, text=True,
                          check=False)
    check(done.returncode == 0, done.stdout + done.stderr)
