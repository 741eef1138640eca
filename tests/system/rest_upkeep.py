"""The routes behind the console's health, checks, use, service users and list of buckets."""
import os
import re

from administration import browser_at, first_server
from gateway_client import answers_counted
from s3_client import S3
from support import MIB, check, check_equal, make_bytes, test, wait_until


def service_user(servers, admin, name):
    """Its uid, and a client of S3 with its key."""
    uid = admin.api("PUT", "users/" + name, body={"service": True}, wanted=201).json["user"]["uid"]
    key = admin.api("POST", "keys", body={"kind": "s3", "user": name}, wanted=201).json
    return uid, S3(servers.url(1, "s3"), key["access_key"], key["secret"])


@test
def upkeep_by_rest_needs_no_shell(t):
    servers = first_server(t)
    admin = browser_at(servers, 1)
    admin.api("PUT", "users/robot", body={"service": True, "password": "a long one"}, wanted=400)
    uid, s3 = service_user(servers, admin, "robot")
    admin.api("GET", "stat", "/home/robot", wanted=404)
    s3.put("/box")
    s3.put("/box/a", make_bytes(3 * MIB))
    ada = admin.api("PUT", "users/ada", body={"password": "a first one 1"}, wanted=201).json["user"]
    admin.api("PUT", "files", "/home/ada/note", b"12345", wanted=201)
    users = {each["uid"]: each for each in admin.api("GET", "usage/users").json["users"]}
    check_equal((users[uid]["bucket_bytes"], users[ada["uid"]]["home_bytes"]), (3 * MIB, 5), "use")
    use = admin.api("GET", "buckets").json["buckets"][0]["use"]
    check_equal((use["objects"], use["bytes"]), (1, 3 * MIB), "the use of the bucket")
    wait_until(lambda: admin.api("GET", "cluster").json["nodes"][0]["heartbeat"]["total_bytes"],
               "the first heartbeat, which tells the free space")
    pool = admin.api("GET", "usage/pools").json["pools"][0]
    check(3 * MIB <= pool["content_bytes"] < 4 * MIB and pool["free_bytes"] > 0, f"{pool}")

    key, = admin.api("GET", "keys", user="robot").json["keys"]
    admin.api("GET", "keys", user="*", wanted=400)
    admin.api("DELETE", "keys/" + key["id"])
    check_equal(admin.api("GET", "keys", user="robot").json["keys"], [], "the keys after the end")

    admin.api("POST", "fsck", body={"path": "/missing"}, wanted=404)
    admin.api("POST", "fsck", body={"path": "/s3"})
    wait_until(lambda: admin.api("GET", "fsck").json["state"] != "running", "the end of fsck")
    fsck = admin.api("GET", "fsck").json
    check_equal((fsck["state"], fsck["files"], fsck["faults"]), ("done", 1, []), "fsck")
    passes = admin.api("POST", "nodes/1/scrub", body={"action": "pause"}).json["pass"]
    admin.api("POST", "nodes/1/scrub", body={"action": "start"})
    wait_until(lambda: admin.api("GET", "nodes/1/scrub").json["pass"] > passes, "a pass", 120)
    admin.api("GET", "nodes/9/scrub", wanted=404)
    jobs = {each["task"]["id"]: each["takes_limit"]
            for each in admin.api("GET", "jobs").json["jobs"]}
    check_equal((jobs["pack"], jobs["history"]), (True, False), "jobs, and their limits")

    def muted():
        return [each["id"] for each in admin.api("GET", "health").json["findings"]
                if each["muted_until_ms"]]
    admin.api("POST", "health/mute", body={"id": "keys-unsaved", "for_ms": 3_600_000})
    wait_until(lambda: muted() == ["keys-unsaved"], "a muted finding")
    admin.api("POST", "health/test-webhook", wanted=404)
    accepted = admin.api("POST", "health/accept-loss", body={"files": 3}).json
    check_equal(accepted["files"], 0, "the accepted files, while none is lost")


@test
def upkeep_lists_of_buckets_ask_nothing_for_each_bucket(t):
    servers = first_server(t)
    admin = browser_at(servers, 1)
    names = [f"box-{number:05}" for number in range(10_000 if t.full else 1200)]
    for name in names:
        os.makedirs(t.path("many/" + name), 0o700)
    os.chmod(t.path("many"), 0o1777)
    servers.ctl("rm", "-r", "/s3")
    servers.ctl("put", "-r", "--preserve", t.path("many"), "/s3")
    servers.ctl("chmod", "755", "/s3/box-01100")
    _, s3 = service_user(servers, admin, "robot")
    check_equal(re.findall(r"<Name>(.*?)<", s3.get("/").body.decode()), ["box-01100"], "by S3")
    listed, page = [], {"next": ""}
    while not listed or page["next"]:
        page = admin.api("GET", "buckets", after=page["next"], limit=500).json
        listed += [each["name"] for each in page["buckets"]]
    check_equal(listed, names, "by REST")
    page = admin.api("GET", "buckets", prefix="box-0110").json
    check_equal([each["name"] for each in page["buckets"]], names[1100:1110], "with a prefix")
    for limit in (0, 1001):
        admin.api("GET", "buckets", limit=limit, wanted=400)

    def asked(*types):
        return sum(sum(answers_counted(admin, each).values()) for each in types)
    wait_until(lambda: asked("DescribeBuckets") >= 2 * len(names) // 250, "the counts of the head")
    check(asked("GetBucket", "OpenBucket") < 100, "the lists ask about single buckets")
