"""The gateway behind nginx and Caddy, as deploy/manual/operate/proxy.md sets them up."""
import http.client
import os
import re
import socket
import ssl
import subprocess
import urllib.parse
import xml.etree.ElementTree as xml

from gateway_client import SECONDS, Browser, basic
from marks import separate_daemons, shows
from people import GOOD_PASSWORD
from proxies import PREFIX, Caddy, Nginx, gateway_settings
from support import MIB, Skipped, check, check_equal, make_bytes, test
from webdav import LOCK, cluster_with_ada, run

ODD = "/home/ada/50% #1? a+b é"
CLIENT = "127.0.0.9"  # no trusted proxy


class Visitor(Browser):
    """Comes through the proxy from an address of its own, and claims another one."""

    def __init__(self, cluster, proxy, source=CLIENT):
        super().__init__(cluster)
        self.origin = proxy.origin
        self.connection = http.client.HTTPSConnection(
            "127.0.0.1", proxy.ports[0], timeout=SECONDS, source_address=(source, 0),
            context=ssl.create_default_context(cafile=proxy.certificate))

    def begin(self, method, target, body=None, headers=None):
        target = PREFIX + target if target.startswith("/api/") else target
        claims = {"Origin": self.origin, "X-Forwarded-For": "192.0.2.1"}
        return super().begin(method, target, body, {**claims, **(headers or {})})


def open_page(visitor, target):
    page = visitor.ask("GET", target, wanted=200).body.decode()
    addresses = re.findall(r'(?:src|href)="([^"]+)"', page)
    check_equal(len(addresses), 4, "what the page names")
    for address in addresses:
        visitor.ask("GET", urllib.parse.urljoin(target, address), wanted=200)


def use_the_console(cluster, proxy):
    ada = Visitor(cluster, proxy)
    check(ada.ask("GET", PREFIX).headers["location"].endswith(PREFIX + "/"), "the last slash")
    open_page(ada, PREFIX + "/")
    password = {"user": "ada", "password": GOOD_PASSWORD}
    Visitor(cluster, proxy).api("POST", "session", body=password, wanted=403,
                                headers={"Origin": "https://a.example"})
    cookie = ada.api("POST", "session", body=password).headers["set-cookie"]
    check("; Path=/files/;" in cookie and "; Secure" in cookie, cookie.split(";", 1)[1])
    ada.log_in("ada", GOOD_PASSWORD)
    check_equal(ada.api("GET", "openapi.json").json["servers"][0]["url"], PREFIX, "the server")

    listener = Visitor(cluster, proxy).log_in("ada", GOOD_PASSWORD)
    events = listener.begin("GET", "/api/v1/events")
    content = make_bytes(3 * MIB)
    location = ada.api("POST", "uploads", ODD, headers={"Upload-Length": len(content)},
                       wanted=201).headers["location"]
    check(location.startswith(PREFIX + "/api/v1/uploads/"), location)
    ada.ask("PATCH", location, content, {"Upload-Offset": 0}, wanted=204)
    check(ada.api("GET", "files", ODD).body == content, "the upload")
    check(any(b"file-renamed" in line for line in events), "the proxy holds no event back")
    listener.connection.close()

    order = {"expires_ms": ada.api("GET", "session").json["expires"]}
    link = ada.api("POST", "link", ODD, order, wanted=201).json["url"]
    stranger = Visitor(cluster, proxy)
    open_page(stranger, link)
    got = stranger.ask("GET", link + "/files", wanted=200)
    cookie = got.headers["set-cookie"]
    check(got.body == content and f"; Path={link};" in cookie and "; Secure" in cookie, link)
    long = ada.api("POST", "share", "/home/ada", order, wanted=201).json["url"]
    listed = re.search(r'href="([^"]+)"', stranger.ask("GET", long, wanted=200).body.decode())
    stranger.ask("HEAD", listed[1], wanted=200)
    as_person = {"Accept": "text/html", "Upgrade-Insecure-Requests": "1"}
    open_page(stranger, stranger.ask("GET", long, None, as_person, 303).headers["location"])
    ada.api("DELETE", "files", ODD)
    cookie = ada.api("DELETE", "session", wanted=204).headers["set-cookie"]
    check("; Path=/files/;" in cookie, cookie)


def use_webdav(cluster, proxy):
    client = Visitor(cluster, proxy)
    folder = PREFIX + "/dav/home/ada/"

    def do(method, name, wanted, body=None, **headers):
        return client.ask(method, folder + name, body, {**basic("ada", GOOD_PASSWORD), **headers},
                          wanted)

    do("PUT", "a%20b", 201, make_bytes(2 * MIB))
    locked = do("LOCK", "a%20b", 200, LOCK)
    check_equal(xml.fromstring(locked.body).findtext(".//{DAV:}lockroot/{DAV:}href"),
                folder + "a%20b", "the root of the lock")
    target = proxy.origin + folder + "c"
    do("MOVE", "a%20b", 423, Destination=target)
    do("MOVE", "a%20b", 201, Destination=target,
       If=f"<{proxy.origin}{folder}a%20b> ({locked.headers['lock-token']})")
    do("COPY", "c", 201, Destination=folder + "d")
    do("COPY", "c", 502, Destination="https://a.example" + folder + "e")
    found = xml.fromstring(do("PROPFIND", "", 207, Depth="1").body)
    check_equal([each.text for each in found.findall("*/{DAV:}href")],
                [folder, folder + "c", folder + "d"], "the hrefs")
    for name in "cd":
        do("DELETE", name, 204)


def use_s3(admin, proxy):
    try:
        import boto3
    except ImportError:
        raise Skipped("needs boto3") from None
    key = admin.ctl("--json", "token", "create", "--s3").report
    s3 = boto3.session.Session(key["access_key"], key["secret"], region_name="zdfs").client(
        "s3", endpoint_url=proxy.s3_url, verify=proxy.certificate)
    where = {"Bucket": proxy.name, "Key": "50% a+b/é?"}
    content = make_bytes(2 * MIB)
    s3.create_bucket(Bucket=proxy.name)
    s3.put_object(**where, Body=content, Metadata={"with_underscore": "kept"})
    got = s3.get_object(**where)
    check(got["Body"].read() == content, "the object")
    check_equal([name.lower() for name in got["Metadata"]], ["with_underscore"], "its metadata")
    s3.put_bucket_policy(Bucket=proxy.name, Policy=POLICY % (proxy.name, CLIENT))
    for source, wanted in ((CLIENT, 200), ("127.0.0.10", 403)):
        reader = Visitor(admin.cluster, proxy, source)
        reader.connection.port = proxy.ports[1]
        reader.ask("HEAD", urllib.parse.quote("/{Bucket}/{Key}".format(**where)), None,
                   {"X-Forwarded-For": CLIENT}, wanted)


POLICY = """{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
  "Action": "s3:GetObject", "Resource": "arn:aws:s3:::%s/*", "Condition": {
  "IpAddress": {"aws:SourceIp": "%s"}, "Bool": {"aws:SecureTransport": "true"}}}]}"""


@test
@shows("deploy/manual/operate/proxy.md")
@separate_daemons
def the_page_of_proxies_works_with_nginx_and_caddy(t):
    cluster, admin, _ = cluster_with_ada(t, storages=1, s3=True, settings=gateway_settings())
    proxies = [Nginx(t, cluster), Caddy(t, cluster)]
    for proxy in proxies:
        use_the_console(cluster, proxy)
        use_webdav(cluster, proxy)
        use_s3(admin, proxy)
    told = run(t, "litmus", proxies[0].url + "/dav/home/ada/", "ada", GOOD_PASSWORD)
    counts = re.findall(r"of (\d+) tests run: \1 passed", told)  # with TLS, it skips one test
    check(len(counts) == 5 and "WARNING" not in told, told)
    t.note(f"litmus: {sum(map(int, counts))} passed")

    # Without the proxy, the same headers change nothing.
    direct = Browser(cluster)
    direct.connection.source_address = (CLIENT, 0)
    claims = {"X-Forwarded-Proto": "https", "X-Forwarded-Host": "a.example",
              "X-Forwarded-Prefix": "/a"}
    password = {"user": "ada", "password": GOOD_PASSWORD}
    cookie = direct.api("POST", "session", body=password, headers=claims).headers["set-cookie"]
    check("; Path=/;" in cookie and "Secure" not in cookie, cookie.split(";", 1)[1])
    refused = direct.api("POST", "session", body=password, wanted=403,
                         headers={**claims, "Origin": "https://a.example"})
    check("trusted-proxy" in refused.json["text"], refused.json["text"])


@test
def wrong_settings_for_a_proxy_are_refused(t):
    silent = socket.create_server(("127.0.0.1", 0))
    t.at_end(silent.close)
    broker = f"tcp://127.0.0.1:{silent.getsockname()[1]}"
    for name, value in (("--trusted-proxy", "proxy.example"), ("--path-prefix", "/dav")):
        done = subprocess.run([os.path.join(t.bin, "dfsd"), "gateway", "--insecure", name, value,
                               "--broker", broker, "--listen", "127.0.0.1:0"],
                              capture_output=True, text=True, timeout=SECONDS, check=False)
        check(done.returncode == 2 and name in done.stderr, done.stderr)
