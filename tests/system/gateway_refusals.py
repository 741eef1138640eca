"""Every route of the gateway, asked by somebody who may not use it. The gateway must live on."""
import itertools
import json
import os
import re
import time
import urllib.parse

from gateway_client import Browser, basic, log_in_administrator
from marks import about_failures
from people import add_user, administrator
from s3_client import element, revoke, s3_cluster, s3_of
from support import ROOT, check, check_equal, read_bytes, test
from webdav import LOCK

about_failures.whole_file(__name__)

INSIDE, OUTSIDE = "/s3/box/in", "/s3/box/out"
# These answer everybody.
PUBLIC = {"show_welcome", "describe_interface", "describe_uploads", "show_metrics", "show_alive",
          "show_ready", "show_settled", "log_out"}
# One body serves all routes that take JSON; each gets the fields of its schema.
FIELDS = {"user": "nobody", "password": "a wrong password",
          "expires_ms": int(time.time() + 30 * 86400) * 1000}
EMPTY = {"string": "", "integer": 0, "boolean": False, "array": [], "object": {}}
# Requests that would work for an administrator.
OF_ADMINISTRATORS = [
    ("GET", "tls", None), ("POST", "tls", {"action": "on"}),
    ("POST", "invitations", {}), ("POST", "nodes/1/maintain", {"action": "begin"}),
    ("GET", "nodes/1/disks", None), ("POST", "nodes/1/disks", {"action": "drain", "path": "/"}),
    ("DELETE", "heads/1", None), ("GET", "pool-choices", None), ("PUT", "pools/new", {}),
    ("POST", "pools/default/retire", None), ("GET", "moves", None),
    ("PATCH", "placement" + OUTSIDE, {"set_pool": True, "pool": "default"}),
    ("PATCH", "placement" + OUTSIDE, {"rule": "never"}),
    ("PATCH", "placement" + OUTSIDE, {"move_now": True}),
    ("POST", "user-import", b"user\neva\n"), ("GET", "settings", None),
    ("PATCH", "settings", {"changes": [{"name": "oidc-label", "values": ["x"]}]}),
    ("POST", "settings/test-log-ins", {}), ("POST", "cluster/keys", None),
    ("POST", "cluster/backup", None), ("GET", "trends", None), ("GET", "doctor", None),
    ("GET", "health", None), ("GET", "health/files", None), ("POST", "health/mute", {"id": "x"}),
    ("POST", "health/accept-loss", {"files": 1}), ("GET", "jobs", None), ("GET", "fsck", None),
    ("POST", "fsck", {}), ("DELETE", "fsck", None), ("POST", "nodes/1/scrub", {"action": "pause"}),
    ("GET", "usage/pools", None), ("GET", "usage/users", None),
    ("PUT", "users/robot", {"service": True}), ("POST", "keys", {"kind": "s3", "user": "admin"}),
    ("GET", "audit", None), ("POST", "vault/kit", {}), ("DELETE", "vault", None)]
# Requests that would work for the owner of the bucket.
BOX, VERSION = "buckets/box", "/version?key=out/file&version=null"
OF_OWNERS = [
    ("GET", BOX, None), ("GET", BOX + "/documents/policy", None), ("GET", BOX + "/versions", None),
    ("GET", BOX + VERSION, None), ("PATCH", BOX, {"versioning": "enabled"}),
    ("PATCH", BOX, {"set_quota": True, "bytes": 1}), ("POST", BOX + "/empty", None),
    ("DELETE", BOX, None), ("DELETE", BOX + VERSION, None), ("POST", BOX + VERSION, None),
    ("PUT", BOX + "/documents/cors", element("CORSConfiguration", element(
        "CORSRule", AllowedOrigin="*", AllowedMethod="GET"))),
    ("POST", "snapshots", {"path": OUTSIDE, "name": "kept"}),
    ("PUT", "snapshot-schedules", {"path": OUTSIDE, "keep": {"days": 7}})]
S3_BODIES = {
    "tagging": element("Tagging", element("TagSet")),
    "delete": element("Delete", element("Object", Key="out/file")),
    "versioning": element("VersioningConfiguration", Status="Enabled"),
    "legal-hold": element("LegalHold", Status="ON"),
    "uploadId": element("CompleteMultipartUpload", element("Part", PartNumber=1, ETag="0" * 32))}


def sanitized_cluster(t):
    """Its gateway has AddressSanitizer, if DFS_SANITIZED names such a dfsd."""
    cluster = s3_cluster(t)
    if "DFS_SANITIZED" in os.environ:
        sanitized = os.path.abspath(os.environ["DFS_SANITIZED"])
        folder = t.path("sanitized")
        os.mkdir(folder)
        os.symlink(sanitized, os.path.join(folder, "dfsd"))
        os.symlink(os.path.join(t.bin, "dfsctl"), os.path.join(folder, "dfsctl"))
        cluster.stop("gateway-1")
        cluster.script("start", "gateway-1", "--bin", folder)
        check(os.path.samefile(f"/proc/{cluster.pid('gateway-1')}/exe", sanitized), "it runs")
    t.note("with AddressSanitizer" if "DFS_SANITIZED" in os.environ else "no sanitized build")
    for directory in (INSIDE, OUTSIDE):
        cluster.ctl("mkdir", "-p", directory)
        cluster.put_bytes(b"secret", directory + "/file")
    return cluster


def check_unharmed(cluster):
    Browser(cluster).ask("GET", "/health/live", wanted=200)
    check_equal(cluster.names_in(OUTSIDE), ["file"], "the names outside")
    check_equal(cluster.get_bytes(OUTSIDE + "/file"), b"secret", "the file outside")


def status_of(cluster, method, target, body, headers):
    """Reads no body, because that of the events has no end."""
    connection = Browser(cluster).connection
    try:
        connection.request(method, target, body, headers)
        return connection.getresponse().status
    finally:
        connection.close()


def token_of(admin, label, *flags):
    return admin.ctl("token", "create", "--label", label, *flags).out.strip()


def ended_token(admin):
    """The gateway still has a session for it."""
    token = token_of(admin, "ended")
    Browser(admin.cluster).api("GET", "stat", "/", headers=bearer(token))
    listed = admin.ctl("--json", "token", "list").json
    admin.ctl("token", "remove", *(str(one["session"]) for one in listed
                                   if one["label"] == "ended"))
    return token


def bearer(token):
    return {"Authorization": "Bearer " + token}


def rest_requests(route, operation, path, code):
    """(target, body): without a query, with each parameter, and with all of them."""
    target = route.replace("/{path}", path).replace("{code}", code).replace("{link}", code)
    target = re.sub(r"\{\w+\}", "1", target)
    body = None
    if "requestBody" in operation:
        fields = operation["requestBody"]["content"]["application/json"]["schema"]["properties"]
        known = FIELDS | {"from": path, "to": path + ".new", "path": path}
        body = json.dumps({name: known.get(name, EMPTY[kind["type"]])
                           for name, kind in fields.items()})
    values = {each["name"]: path if each["name"] == "path" else "1"
              for each in operation["parameters"] if each["in"] == "query"}
    queries = [{}, *({name: value} for name, value in values.items()), values]
    for query in sorted({urllib.parse.urlencode(each) for each in queries}):
        yield target + ("?" + query if query else ""), body


def check_only_administrators(cluster, admin, below):
    keys = log_in_administrator(cluster).api("POST", "cluster/keys").body.decode()
    user, reader = token_of(add_user(admin, "ben"), "own"), token_of(admin, "reads", "--read-only")
    requests = [*OF_ADMINISTRATORS, ("POST", "cluster/keys/check", {"copy": keys})]
    for method, target, body in requests:
        for token in (user, below) if method == "GET" else (user, below, reader):
            Browser(cluster).api(method, target, body=body, headers=bearer(token), wanted=403)
    for method, target, body in OF_OWNERS:
        for token in (user, below) if method == "GET" else (user, below, reader):
            Browser(cluster).api(method, target, body=body, headers=bearer(token), wanted=403)
        Browser(cluster).api(method, target, body=body, wanted=401)
    for token in (below, reader):
        for method, target, body in (("PUT", "buckets/new", {}), ("POST", "keys", {"kind": "s3"}),
                                     ("POST", "keys", {"kind": "token"})):
            Browser(cluster).api(method, target, body=body, headers=bearer(token), wanted=403)


@test
def every_rest_route_refuses_strangers_and_the_gateway_lives_on(t):
    cluster = sanitized_cluster(t)
    admin, browser = administrator(cluster), log_in_administrator(cluster)
    routes = browser.api("GET", "openapi.json").json["paths"]
    link = browser.api("POST", "link", OUTSIDE, {"expires_ms": FIELDS["expires_ms"]},
                       wanted=201).json
    browser.api("DELETE", "links/" + link["id"])
    browser.api("DELETE", "session", wanted=None)
    ended, below = ended_token(admin), token_of(admin, "below", "--below", INSIDE)
    check_only_administrators(cluster, admin, below)
    strangers = {"no ticket": {}, "an ended token": bearer(ended),
                 "an ended cookie": {"Cookie": browser.cookie, "X-CSRF": browser.csrf},
                 "a token for one directory": bearer(below)}
    operations = [(method.upper(), route, operation) for route, methods in routes.items()
                  for method, operation in methods.items()]
    operations += [("HEAD", *rest) for method, *rest in operations if method == "GET"]
    # A log-out ends the token, and so do some removals.
    operations.sort(key=lambda each: (each[2]["operationId"] == "log_out", each[0] == "DELETE"))
    count = 0
    for (method, route, operation), (who, shown) in itertools.product(operations,
                                                                      strangers.items()):
        limited = below in shown.get("Authorization", "")
        paths = [OUTSIDE, OUTSIDE + "/file"] + ([INSIDE + "/file", INSIDE] if limited else [])
        codes = [link["url"].split("/")[-1], ended]
        requests = {each: path for path, code in itertools.product(paths, codes)
                    for each in rest_requests(route, operation, path, code)}
        for (target, body), path in requests.items():
            headers = {"Upload-Length": "1", "Upload-Offset": "0", **shown}
            status = status_of(cluster, method, target, body, headers)
            what = f"{method} {target} with {who} got {status}"
            check(status < 500, what)
            may = operation["operationId"] in PUBLIC or limited and (
                path.startswith(INSIDE) or OUTSIDE not in f"{target} {body}")
            check(may or status >= 400, what)
            count += 1
    check(len(operations) > 60, f"only {len(operations)} operations")
    t.note(f"{count} requests")
    check_unharmed(cluster)


@test
def every_webdav_method_refuses_strangers_and_the_gateway_lives_on(t):
    cluster = sanitized_cluster(t)
    admin = administrator(cluster)
    ended, below = ended_token(admin), token_of(admin, "below", "--below", INSIDE)
    allowed = Browser(cluster).ask("OPTIONS", "/dav/", headers=bearer(below)).headers["allow"]
    methods = sorted(set(allowed.split(", ")) - {"OPTIONS"}, key=lambda m: (m == "DELETE", m))
    check("PROPFIND" in methods, f"the methods: {methods}")
    bodies = {"PUT": b"new", "LOCK": LOCK, "PROPPATCH":
              b"<propertyupdate xmlns='DAV:'><set><prop><a>b</a></prop></set></propertyupdate>"}
    strangers = [({}, False), (bearer(ended), False), (basic("admin", ended), False),
                 (bearer(below), True), (basic("admin", below), True)]
    paths = [top + name for top in (OUTSIDE, INSIDE) for name in ("/file", "/new", "")]
    for method, (shown, limited), path in itertools.product(methods, strangers, paths):
        headers = {"Destination": f"/dav{OUTSIDE}/copy", "Lock-Token": "<opaquelocktoken:0>",
                   "Timeout": "Second-1", "Depth": "0" if method == "PROPFIND" else "infinity"}
        status = status_of(cluster, method, "/dav" + path, bodies.get(method), headers | shown)
        may = limited and path.startswith(INSIDE)
        check(status < 500 and (may or status >= 400), f"{method} {path} {shown} got {status}")
    check_unharmed(cluster)


def s3_operations():
    """(name, method, target, selectors). S3 has no description, so this reads the table."""
    table = read_bytes(os.path.join(ROOT, "actors/gateway/s3/operations.cc")).decode()
    rows = re.findall(r'\{"(\w+)", "([A-Z]+)", (?:k|Target::)(\w+), "([^"]*)"', table)
    check_equal(len(rows), table.count('\n    {"'), "the rows that were understood")
    return rows


@test
def every_s3_operation_refuses_strangers_and_the_gateway_lives_on(t):
    cluster = sanitized_cluster(t)
    admin = administrator(cluster)
    ended, below = s3_of(admin), s3_of(admin, "--below", INSIDE)
    ended.head("/box/out/file")
    revoke(admin, ended)
    operations = s3_operations()
    for (name, method, target, selectors), key in itertools.product(operations, ("out", "in")):
        path = {"Object": f"/box/{key}/file", "Bucket": "/box", "service": "/"}[target]
        words = selectors.split()
        query = {word: {"uploadId": "1", "list-type": "2"}.get(word, "") for word in words
                 if not word.startswith("x-amz-")}
        if name.startswith("UploadPart"):
            query["partNumber"] = "1"
        headers = {word: "/box/out/file" for word in words if word.startswith("x-amz-")}
        body = S3_BODIES.get("".join(words[:1]), "") if method in ("PUT", "POST") else ""
        limited = below.sign(method, path, body, headers, query)
        requests = {"no key": limited.but(), "an ended key": ended.sign(method, path, body,
                                                                        headers, query),
                    "a key for one directory": limited}
        del requests["no key"].headers["authorization"]
        for who, request in requests.items():
            answer = below.another().send(request, wanted=None)
            what = f"{name} of {path} with {who} got {answer.outcome}"
            may = request is limited and (target != "Object" or key == "in")
            check(answer.status < 500 and (may or answer.status >= 400), what)
    t.note(f"{len(operations)} operations")
    check_unharmed(cluster)
