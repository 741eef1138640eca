"""Links, tokens and keys reach only what they were made for. The audit names who has asked."""
import json
import time
import urllib.parse

from administration import browser_at, changes_of, first_server
from gateway_client import Browser, log_in_administrator
from outside_servers import Directory, person_entry
from people import DENIED, add_user
from s3_client import S3, s3_of
from s3_keys import CLUSTER_ISSUER, ENDED, USAGE, OfRole, SigningKey, wait_for
from s3_policies import Scene
from support import check, check_equal, test, wait_until, write_bytes

ELSEWHERE = "127.0.0.77"


def tomorrow():
    return {"expires_ms": int(time.time() + 86_400) * 1000}


@test
def links_and_keys_do_not_open_the_next_persons_files(t):
    scene = Scene(t)
    admin, stranger = scene.admin, Browser(scene.cluster)
    boss = log_in_administrator(scene.cluster)
    diary = write_bytes(t.path("diary"), b"private")
    add_user(admin, "zoe", home=True).ctl("put", diary, "/home/zoe/diary")
    targets = [boss.api("POST", route, path, tomorrow(), wanted=201).json["url"] + rest
               for route, path, rest in (("link", "/home/zoe", "/files/diary"),
                                         ("link", "/home/zoe/diary", "/files/"),
                                         ("share", "/home/zoe", "/diary"),
                                         ("link", "/s3/box", "/files/file"))]
    token = admin.ctl("token", "create", "--below", "/home/zoe").out.strip()
    bearer = {"Authorization": "Bearer " + token}
    key = s3_of(admin, "--below", "/s3/box")
    key.get("/box/file")
    stranger.api("GET", "files/home/zoe/diary", headers=bearer)
    for target in targets:
        stranger.ask("GET", target, wanted=200)

    scene.owner.put("/box/in/a")
    of_prefix = s3_of(scene.ada, "--below", "/s3/box/in")
    scene.owner.delete("/box/in/a")
    scene.owner.put("/box/in/b")
    of_prefix.get("/box/in/b")
    of_reader = s3_of(admin, "--read-only", "--below", "/s3/box/by")
    key.put("/box/by/admin")
    of_later_reader = s3_of(admin, "--read-only", "--below", "/s3/box/by")
    key.delete("/box/by/admin")
    scene.owner.put("/box/by/ada")
    for reader in of_reader, of_later_reader:
        reader.get("/box/by/ada")

    admin.ctl("user", "remove", "zoe")
    add_user(admin, "zoe", home=True).ctl("put", diary, "/home/zoe/diary")
    admin.ctl("rm", "-r", "/s3/box")
    scene.other.put("/box")
    scene.other.put("/box/file", b"private")
    for target in targets:
        stranger.ask("GET", target, wanted=404)
    key.get("/box/file", wanted=ENDED)
    stranger.api("GET", "files/home/zoe/diary", headers=bearer, wanted=401)
    stranger.ask("GET", "/dav/home/zoe/diary", headers=bearer, wanted=401)
    shown = "@" + write_bytes(t.path("token"), token.encode())
    said = admin.ctl("--ticket", shown, "cat", "/home/zoe/diary", wanted=DENIED).err
    check("was replaced" in said, said)


@test
def user_bind_warns_of_a_leaver(t):
    directory = Directory(t)
    servers = first_server(t, "--ldap-follow-period", "500ms")
    browser = browser_at(servers, 1)
    browser.api("PATCH", "settings", body={"changes": changes_of(directory.settings())})
    for name in ("ada", "eva"):
        directory.change(person_entry(name))
        browser.log_in(name, name + "'s password")
    directory.change(person_entry("ada").splitlines()[0] + "\nchangetype: delete\n")
    wait_until(lambda: "left" in servers.ctl("user", "list").out, "ada has left")
    for name in ("ada", "eva"):
        said = servers.ctl("user", "bind", "--source", "ldap", name).err
        check_equal("has left" in said, name == "ada", said)


@test
def the_ended_key_of_a_role_stays_ended(t):
    signer = SigningKey(t, "first")
    keys = "sts-role-keys=job=@" + write_bytes(t.path("jwks"), json.dumps(signer.public).encode())
    rule = f"sts-role=job=issuer={CLUSTER_ISSUER} audience=zdfs subject=a user=robot"
    servers = first_server(t, "--" + rule, "--" + keys)
    servers.ctl("user", "add", "--service", "robot")

    def ends_by(*steps):
        token = signer.token({"iss": CLUSTER_ISSUER, "aud": "zdfs", "sub": "a"})
        key = OfRole(S3(servers.url(1, "s3"), "", ""), "job", token)
        servers.ctl("settings", "set", "ticket-lasts=11h")
        key.get("/")
        for step in steps:
            if step[0] == "restart":
                servers.stop(1)
                servers.start(1, *step[1:])
                key.connection.close()
            else:
                servers.ctl(*step)
        wait_for(key, "/", ENDED)

    store = ("settings", "set", rule, keys)
    ends_by(("user", "lock", "robot"), ("user", "unlock", "robot"))
    ends_by(("restart",), ("restart", "--" + rule, "--" + keys))
    ends_by(("restart",), store)
    ends_by(("settings", "unset", "sts-role=job", "sts-role-keys=job"), store)
    ends_by(("settings", "set", rule.replace("subject=a", "subject=b")), store)


@test
def a_misspelt_or_empty_limit_is_refused(t):
    scene = Scene(t)
    boss = log_in_administrator(scene.cluster)
    before = scene.admin.ctl("token", "list").out
    for slip in ({"readonly": True}, {"Policy": "{}"}, {"policy": ""}, {"below": ""}, {"user": ""},
                 {"below": None}, {"read_only": None}, {"lasts_ms": None}):
        said = boss.api("POST", "keys", body={"kind": "s3"} | slip, wanted=400).json["text"]
        check(next(iter(slip)) in said, said)
    for method, route, body in (
            ("POST", "keys", '{"kind":"s3","read_only":false,"read_only":true}'),
            ("POST", "keys?read_only=1", {"kind": "s3"}),
            ("POST", "link/s3", tomorrow() | {"password": ""}),
            ("POST", "link/s3", tomorrow() | {"max_visits": 1}),
            ("POST", "share/s3", tomorrow() | {"password": "a secret one"}),
            ("POST", "invitations", {"allow_head": False}),
            ("POST", "access/s3", {"user": "eva", "right": "read", "until": 1}),
            ("PUT", "quotas", {"path": "/s3", "byte": 1}),
            ("PUT", "buckets/new", {"objectLock": True}),
            ("PATCH", "buckets/box", {"set_quota": True, "size": 1}),
            ("PATCH", "users/eva", {"role": "user", "locked": True}),
            ("PUT", "snapshot-schedules", {"path": "/s3", "keep": {"hours": 1, "day": 1}})):
        boss.api(method, route, body=body, wanted=400)
    for flag in ("--policy", "--below", "--lasts", "--user"):
        scene.admin.ctl("token", "create", "--s3", flag, "", wanted=USAGE)
    scene.admin.ctl("token", "policy", scene.owner.access_key, "--set", "", wanted=USAGE)
    for slip in ({"Policy": ""}, {"policy": "{}"}, {"DurationSeconds": ""}, {"Duration": 1}):
        form = urllib.parse.urlencode({"Action": "AssumeRole"} | slip)
        scene.owner.send(scene.owner.sign("POST", "/", form, service="sts"), "400 ValidationError")
    check_equal(scene.admin.ctl("token", "list").out, before, "the tokens")


@test
def the_audit_has_the_address_of_the_client(t):
    scene = Scene(t)
    boss, s3 = Browser(scene.cluster), S3(scene.owner.url, scene.owner.access_key, "wrong")
    boss.connection.source_address = s3.connection.source_address = (ELSEWHERE, 0)
    boss.api("POST", "session", body={"user": "admin", "password": "a wrong one"}, wanted=403)
    boss.log_in("admin", scene.admin.password)
    boss.api("POST", "keys", body={"kind": "token"}, wanted=201)
    boss.api("PATCH", "users/eva", body={"state": "locked"})
    boss.api("PATCH", "settings", body={"changes": changes_of({"ticket-lasts": "11h"})})
    s3.get("/box/file", wanted="403 SignatureDoesNotMatch")
    boss.connection.close()
    boss.connection.source_address = ("127.0.0.78", 0)
    boss.api("DELETE", "users/eva")

    def topics_from(address):
        return {event["topic"] for event in scene.admin.ctl("--json", "audit").json
                if event["fields"].get("source", "").startswith(address + " via ")}

    wanted = {"login-failed", "login", "token-made", "user-changed", "setting-set", "denied"}
    wait_until(lambda: topics_from(ELSEWHERE) == wanted, "the audit names the client")
    check_equal(topics_from("127.0.0.78"), {"user-removed"}, "the same cookie from elsewhere")
