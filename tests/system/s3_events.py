"""The events of buckets reach webhooks and listeners."""
import http.server
import json
import os
import socket
import ssl
import subprocess
import threading

from gateway_client import Browser
from marks import about_failures, separate_daemons, shows
from mounting import Mount, need_fuse
from s3_client import element, etag_of, metric, revoke, s3_of
from s3_policies import DENIED, Scene, set_policy, statement
from support import check, check_equal, test, wait_until, write_bytes
from webdav import Dav

ALL = ("s3:ObjectRemoved:*", "s3:ObjectCreated:*")  # not sorted, as mc signs them
NOTIFICATION = {"notification": ""}
TOKEN = "a-secret-token"


class Webhook(http.server.ThreadingHTTPServer):
    """Speaks HTTPS with a certificate of its own. It answers with `status`."""

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["content-length"])))
            status = self.server.status
            if self.headers["authorization"] != f"Bearer {TOKEN}":
                status = 401
            (self.server.taken if status == 200 else self.server.refused).extend(body["Records"])
            self.send_response(status)
            self.send_header("content-length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self, t, name):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.status, self.taken, self.refused = 200, [], []
        key, self.certificate = t.path(name + ".key"), t.path(name + ".pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:prime256v1", "-nodes", "-subj", f"/CN={name}", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", self.certificate],
                       check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.setting = f"{name}=https://127.0.0.1:{self.server_port}/in"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        t.at_end(self.shutdown)

    def handle_error(self, *_):
        """A gateway that stops breaks its connection."""

    def events(self):
        """Each one once, in the order of their first arrival."""
        objects = [(each["eventName"], each["s3"]["object"]) for each in self.taken]
        once = {(told["sequencer"], told["key"]): name for name, told in objects}
        check_equal(list(once), sorted(once), "the order of the sequencers")
        return [f"{name.split(':')[1]} {key}" for (_, key), name in once.items()]

    def wait_for(self, last):
        wait_until(lambda: last in self.events(), f"the event {last}")


class Pairs(list):
    """A query that may have a name several times."""

    def items(self):
        return self


def rules_for(*targets):
    events = [element("Event", name) for name in ALL]
    return element("NotificationConfiguration", *(
        element("QueueConfiguration", *events, Id=name, Queue=f"arn:minio:sqs::{name}:webhook")
        for name in targets))


def listen(s3, prefix="", wanted=200):
    """Yields "NAME KEY" for each event, until the stream ends."""
    query = Pairs([("events", name) for name in ALL] + [("prefix", prefix), ("ping", 1)])
    s3 = type(s3)(s3) if not s3.access_key else s3.another()
    if wanted != 200:
        return s3.get("/box", query=query, wanted=wanted)
    response = s3.begin(s3.sign("GET", "/box", query=query))
    check_equal(response.status, 200, "the status of a listener")

    def events():
        silent = 0
        for line in response:
            records = json.loads(line)["Records"] or []
            silent = 0 if records else silent + 1
            check(silent < 30, "the listener gets only pings")
            for record in records:
                yield f"{record['eventName']} {record['s3']['object']['key']}"
    return events()


def check_listeners(scene):
    owner, ada = scene.owner, scene.ada
    listen(scene.other, wanted=DENIED)
    listen(scene.nobody, wanted=DENIED)
    may_listen = statement("Allow", "*", "s3:ListenBucketNotification")
    set_policy(owner, may_listen)
    listen(scene.nobody, wanted=DENIED)
    set_policy(owner, may_listen,
               statement("Allow", "*", "s3:ListBucket", StringEquals={"s3:prefix": "open/"}))
    listen(scene.nobody, wanted=DENIED)
    ada.ctl("chmod", "755", "/s3/box")
    ada.ctl("mkdir", "-m", "700", "/s3/box/closed")
    key = s3_of(scene.eva)
    of_owner, of_eva, of_nobody = listen(owner), listen(key), listen(scene.nobody, "open/")
    owner.put("/box/closed/a")
    owner.put("/box/open/b c")
    owner.delete("/box/open/b c")
    check_equal(next(of_owner), "s3:ObjectCreated:Put closed/a", "the first event of the owner")
    for events in (of_owner, of_eva, of_nobody):
        check_equal([next(events), next(events)],
                    ["s3:ObjectCreated:Put open/b c", "s3:ObjectRemoved:Delete open/b c"], "events")
    owner.delete("/box", query={"policy": ""})
    revoke(scene.eva, key)
    for events in (of_eva, of_nobody):
        check_equal(list(events), [], "the events after the end of the right")
    more = [listen(owner) for _ in range(31)]
    listen(owner, wanted="503 SlowDown")
    more.append(listen(s3_of(scene.eva)))
    owner.put("/box/for all")
    check_equal({next(events) for events in more}, {"s3:ObjectCreated:Put for all"}, "their events")


@test
@shows("deploy/manual/use/s3_events.md")
@about_failures
def the_events_of_all_doors_reach_a_webhook_in_order_and_listeners_by_their_rights(t):
    need_fuse()
    hook, forged = Webhook(t, "hook"), Webhook(t, "forged")
    mute = socket.create_server(("127.0.0.1", 0))
    t.at_end(mute.close)
    token = write_bytes(t.path("token"), TOKEN.encode() + b"\n")
    os.chmod(token, 0o600)
    urls = [hook.setting, forged.setting, f"mute=http://127.0.0.1:{mute.getsockname()[1]}"]
    scene = Scene(t, gateways=2, settings=(
        f'[gateway]\ns3-webhook = {json.dumps(urls)}\ns3-webhook-token = "hook=@{token}"\n'
        f's3-webhook-ca = "{hook.certificate}"\n'))
    cluster, s3 = scene.cluster, scene.owner
    s3.put("/box", rules_for("unknown"), query=NOTIFICATION, wanted="400 InvalidArgument")
    scene.other.put("/box", rules_for("hook"), query=NOTIFICATION, wanted=DENIED)
    s3.put("/box", rules_for("mute", "forged", "hook"), query=NOTIFICATION)
    check_equal(s3.get("/box", query=NOTIFICATION).all("QueueConfiguration/Id"),
                ["mute", "forged", "hook"], "the stored rules")

    s3.put("/box/d/a b+ü", b"first")
    Dav(cluster, "ada").do("PUT", "/s3/box/d/dav", 201, b"by WebDAV")
    Mount(cluster, path="/s3/box").run("echo mounted > d/mount; mv d e; touch e/empty")
    hook.wait_for("Put e/empty")
    names = ["a+b%2B%C3%BC", "dav", "mount"]
    expected = [f"{how}/{name}" for how in ("Put d", "Put e", "Delete d") for name in names]
    check_equal(hook.events(), expected + ["Put e/empty"], "the events of three doors")
    first = hook.taken[0]
    check_equal((first["userIdentity"]["principalId"], first["s3"]["bucket"]["name"],
                 first["s3"]["object"]["size"], f'"{first["s3"]["object"]["eTag"]}"'),
                ("ada", "box", 5, etag_of(b"first")), "the first record")

    hook.status = 503
    s3.put("/box/late")
    s3.delete("/box/late")
    wait_until(lambda: len(hook.refused) >= 2, "a second attempt")
    for name in ("gateway-1", "gateway-2"):
        cluster.stop(name)
    cluster.put_bytes(b"no gateway runs", "/s3/box/late")
    hook.status = 200
    cluster.start("gateway-1")
    scene.owner.connection.close()
    s3.put("/box/last")
    hook.wait_for("Put last")
    check_equal(hook.events()[len(expected) + 1:],
                ["Put late", "Delete late", "Put late", "Put last"], "the events after the restart")

    browser = Browser(cluster)
    wait_until(lambda: metric(browser, 'zdfs_gateway_webhook_failures_total{target="forged"}'),
               "a failure of the webhook with an unknown certificate")
    check_equal(forged.taken + forged.refused, [], "what that webhook got")
    check(metric(browser, 'zdfs_gateway_webhook_events_total{target="hook"}') >= 3, "the count")
    check_listeners(scene)


@test
@separate_daemons
def a_gateway_trusts_what_the_file_of_authorities_has_now(t):
    former, hook = Webhook(t, "former"), Webhook(t, "hook")
    scene = Scene(t, settings=(
        f'[gateway]\ns3-webhook = "{hook.setting}"\ns3-webhook-ca = "{former.certificate}"\n'))
    scene.owner.put("/box", rules_for("hook"), query=NOTIFICATION)
    scene.owner.put("/box/key")
    browser = Browser(scene.cluster)
    wait_until(lambda: metric(browser, 'zdfs_gateway_webhook_failures_total{target="hook"}'),
               "a failure with an unknown certificate")
    check_equal(hook.refused, [], "what the webhook got")
    os.replace(hook.certificate, former.certificate)
    wait_until(lambda: hook.refused, "a call, which has no token", 120)
