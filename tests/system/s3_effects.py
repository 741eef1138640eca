"""A policy knows people by their ids, and judges what a request does. All tests share a cluster."""
import json
import os
import time

from marks import separate_daemons
from mounting import Mount, need_fuse, token_for_others
from people import GOOD_PASSWORD
from s3_browsers import form, signature_v2, signed_fields
from s3_client import S3, Request, Upload, element, query_text, s3_of
from s3_events import listen
from s3_policies import DENIED, TAGS, Scene, Temporary, set_policy, statement
from support import check_equal, test, wait_until, write_bytes

MALFORMED = "400 MalformedPolicy"
EVERYBODY = "http://acs.amazonaws.com/groups/global/AllUsers"
PUBLIC = {"x-amz-acl": "public-read"}
OPEN = {"x-amz-tagging": "level=open"}


def service(scene, name):
    scene.admin.ctl("user", "add", "--service", "--no-home", name)
    made = scene.admin.ctl("--json", "token", "create", "--s3", "--user", name).report
    return S3(scene.owner.url, made["access_key"], made["secret"])


def wait_for(s3, path, outcome):
    wait_until(lambda: s3.get(path, wanted=None).outcome == outcome, f"{outcome} for {path}")


def check_principals(scene):
    owner, first = scene.owner, service(scene, "Bob@Example.org")
    for unknown in ("nobody-here", "arn:aws:iam:::group/staff", "4711"):
        set_policy(owner, statement("Deny", unknown), wanted=MALFORMED)
    set_policy(owner, statement("Allow", "*"), statement("Deny", ["BOB@example.org", "EVA"]))
    for s3 in (first, scene.other):
        s3.get("/box/file", wanted=DENIED)

    home = "/box/bob@example.org/notes"
    uid = first.get("/").one("Owner/ID")
    set_policy(owner, statement("Allow", "bob@example.org", resource=["box/file"]),
               statement("Allow", "*", "s3:ListBucket",
                         StringEquals={"aws:username": "bob@example.org"}),
               statement("Allow", "*", resource=["box/${aws:username}/*"]))
    first.put(home, b"private")
    paths = ("/box/file", "/box", home)
    for path in paths:
        first.get(path)
    scene.admin.ctl("user", "remove", "bob@example.org")
    second = service(scene, "bob@example.org")
    for path in paths:
        second.get(path, wanted=DENIED)
    shown = json.loads(owner.get("/box", query={"policy": ""}).body)["Statement"]
    check_equal(shown[0]["Principal"], {"AWS": "arn:aws:iam:::user/" + uid}, "a removed principal")
    set_policy(owner, *shown)
    for path in paths[:2]:
        second.get(path, wanted=DENIED)

    scene.admin.ctl("group", "add", "staff", "eva")
    scene.admin.ctl("group", "add", "guests")
    set_policy(owner, statement("Allow", "arn:aws:iam:::group/Staff"),
               statement("Deny", "arn:aws:iam:::group/guests"))
    wait_for(scene.other, "/box/file", "200")
    second.get("/box/file", wanted=DENIED)
    scene.admin.ctl("group", "rename", "staff", "crew")
    scene.admin.ctl("group", "add", "staff", "bob@example.org")
    scene.admin.ctl("group", "add-member", "crew", "bob@example.org")
    wait_for(second, "/box/file", "200")
    scene.admin.ctl("group", "add-member", "guests", "bob@example.org")
    wait_for(second, "/box/file", DENIED)
    shown = json.loads(owner.get("/box", query={"policy": ""}).body)["Statement"]
    check_equal(shown[0]["Principal"], {"AWS": "arn:aws:iam:::group/crew"}, "a renamed group")


def check_each_put(s3, headers, allowed):
    """A put, a copy, a form and a multipart upload with these headers."""
    fields = {"key": "new", **headers}
    conditions = [{name: value} for name, value in fields.items()]
    copying = {"x-amz-copy-source": "evas/plain", "x-amz-tagging-directive": "REPLACE"}
    requests = {"put": s3.sign("PUT", "/box/new", b"new", headers),
                "copy": s3.sign("PUT", "/box/new", b"", headers | copying),
                "form": form(fields | signed_fields(s3, 4, conditions), b"new"),
                "upload": s3.sign("POST", "/box/new", b"", headers, {"uploads": ""})}
    for kind, request in requests.items():
        outcome = s3.another().send(request, None).outcome
        check_equal("done" if outcome in ("200", "204") else outcome,
                    "done" if allowed else DENIED, f"a {kind} with {headers}")


def check_tags(scene):
    owner, eva = scene.owner, scene.other
    eva.put("/evas")
    eva.put("/evas/plain", b"plain")
    eva.put("/evas/tagged", b"tagged", OPEN)
    writes = statement("Allow", "eva", "s3:PutObject")
    set_policy(owner, writes)
    check_each_put(eva, {}, True)
    check_each_put(eva, OPEN, False)
    eva.copy("evas/tagged", "/box/new", wanted=DENIED)
    eva.put("/box/new", headers={"x-amz-copy-source": "evas/plain"} | OPEN)
    check_equal(owner.get("/box/new", query={"tagging": ""}).all("TagSet/Tag"), [], "the tags")
    Temporary(owner, [statement("Allow", None, "s3:PutObject")]).put("/box/new", b"", OPEN,
                                                                     wanted=DENIED)
    begun = Upload(owner, "/box/big", OPEN)
    begun.put(1, b"of the owner")
    begun.s3 = eva
    begun.put(1, b"of eva", wanted=DENIED)
    begun.complete(wanted=DENIED)

    only_level = {"ForAllValues:StringEquals": {"s3:RequestObjectTagKeys": ["level"]}}
    set_policy(owner, writes, statement("Allow", "eva", "s3:PutObjectTagging", **only_level))
    check_each_put(eva, OPEN, True)
    check_each_put(eva, {"x-amz-tagging": "level=open&more=1"}, False)
    begun.complete()
    eva.copy("evas/tagged", "/box/new")
    check_equal(owner.head("/box/new")["x-amz-tagging-count"], "1", "the tags of a copy")
    set_policy(owner, statement("Allow", "eva"), statement("Deny", "eva", "s3:GetObjectTagging"),
               statement("Deny", "eva", "s3:PutObject",
                         StringEquals={"s3:RequestObjectTag/level": "open"}))
    eva.copy("box/new", "/evas/copy", wanted=DENIED)
    eva.put("/box/new", headers={"x-amz-copy-source": "evas/tagged", "x-amz-tagging": "level=x"},
            wanted=DENIED)


def check_class_acl_and_source(scene):
    owner, eva = scene.owner, scene.other
    scene.admin.ctl("pool", "create", "fast-1", "--replicas", "1")

    def deny_if(key, value):
        set_policy(owner, statement("Allow", "eva"),
                   statement("Deny", "eva", StringEquals={"s3:x-amz-" + key: value}))
    deny_if("storage-class", "FAST_1")
    check_each_put(eva, {"x-amz-storage-class": "fast-1"}, False)
    check_each_put(eva, {"x-amz-storage-class": "GLACIER"}, True)
    deny_if("storage-class", "STANDARD")
    for headers in ({}, {"x-amz-storage-class": "GLACIER"}):
        check_each_put(eva, headers, False)
    check_each_put(eva, {"x-amz-storage-class": "Fast_1"}, True)

    owner.put("/box/logo", b"logo", PUBLIC)
    deny_if("acl", "public-read")
    check_each_put(eva, {"x-amz-grant-read": f'uri="{EVERYBODY}"'}, False)
    grant = element("Grant", element("Grantee", URI=EVERYBODY), Permission="READ")
    eva.put("/box/file", element("AccessControlPolicy", element("AccessControlList", grant)),
            query={"acl": ""}, wanted=DENIED)

    set_policy(owner, statement("Allow", "*", "s3:PutObject",
                                StringLike={"s3:x-amz-copy-source": "evas/*"}))
    eva.copy("/evas//plain", "/box/new")
    eva.another().send(form({"key": "new", "x-amz-copy-source": "evas/plain"}, b"mine"), DENIED)
    upload = Upload(eva, "/box/big")
    upload.put(1, b"mine", wanted=DENIED)
    upload.copy(1, "evas/plain", 0, 5)
    upload.complete()


def check_retention(scene):
    owner, eva = scene.owner, scene.other
    owner.put("/vault", headers={"x-amz-bucket-object-lock-enabled": "true"})
    owner.put("/vault/file", b"kept")
    too_long = {"s3:object-lock-remaining-retention-days": "1"}
    set_policy(owner, statement("Allow", "eva", resource=["vault/*"]),
               statement("Deny", "*", resource=["vault/*"], NumericGreaterThan=too_long),
               bucket="/vault")
    for hours, wanted in ((48, DENIED), (1, 200)):
        until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + hours * 3600))
        eva.put("/vault/file", element("Retention", Mode="GOVERNANCE", RetainUntilDate=until),
                query={"retention": ""}, wanted=wanted)
        eva.put("/vault/new", b"", {"x-amz-object-lock-mode": "GOVERNANCE",
                                    "x-amz-object-lock-retain-until-date": until}, wanted=wanted)


def check_signatures_and_listings(scene):
    owner, nobody = scene.owner, scene.nobody
    set_policy(owner, statement("Allow", "*", "s3:GetObject"),
               statement("Deny", "*", NumericGreaterThan={"s3:signatureAge": 600_000}),
               statement("Deny", "*", "s3:PutObject", StringEquals={"s3:authType": "POST"}),
               statement("Deny", "*", NumericGreaterThan={"s3:max-keys": 10}))
    typed = {"response-content-type": "text/html"}
    nobody.send(owner.presign("GET", "/box/file", typed, age=60))
    nobody.send(owner.presign("GET", "/box/file", age=1200), DENIED)
    end = str(int(time.time()) + 600)
    signed = {"AWSAccessKeyId": owner.access_key, "Expires": end,
              "Signature": signature_v2(owner, f"GET\n\n\n{end}\n/box/file")}
    nobody.send(Request("GET", "/box/file?" + query_text(signed), {}), DENIED)
    nobody.get("/box/file")
    nobody.get("/box/file", query=typed, wanted="400 InvalidRequest")
    owner.another().send(form({"key": "new"} | signed_fields(owner, 4, [{"key": "new"}]), b""),
                         DENIED)
    owner.get("/box", query={"max-keys": 10})
    for query in ({}, {"uploads": "", "max-keys": 10}):
        owner.get("/box", query=query, wanted=DENIED)


def check_end_of_listeners(scene):
    set_policy(scene.owner, statement("Allow", "eva"))
    by_policy = listen(scene.other)
    scene.owner.delete("/box", query={"policy": ""})
    scene.owner.put("/box/after")
    check_equal(list(by_policy), [], "the events after the end of the policy")
    scene.ada.ctl("chmod", "755", "/s3/box")
    by_mode = listen(scene.other)
    scene.ada.ctl("chmod", "700", "/s3/box")
    check_equal(list(by_mode), [], "the events after the end of the right")


def check_owners(scene):
    app = service(scene, "app")
    for s3, bucket in ((app, "media"), (scene.other, "evas")):
        s3.put("/" + bucket)
        s3.put(f"/{bucket}/logo", b"logo")
        set_policy(s3, statement("Allow", "*", "s3:GetObject", [bucket + "/*"]),
                   bucket="/" + bucket)
    scene.admin.ctl("user", "password", "eva", lines=[GOOD_PASSWORD + " 2"])
    for bucket in ("media", "evas"):
        scene.nobody.check_content(f"/{bucket}/logo", b"logo")
    scene.admin.ctl("user", "lock", "app")
    wait_for(scene.nobody, "/media/logo", DENIED)


@test
@separate_daemons
def a_policy_knows_people_by_id_and_judges_the_effect_of_a_request(t):
    scene = Scene(t)
    for step in (check_principals, check_tags, check_class_acl_and_source, check_retention,
                 check_signatures_and_listings, check_end_of_listeners, check_owners):
        step(scene)


@test
def an_acl_and_a_tag_end_with_the_content_at_each_door(t):
    need_fuse()
    scene = Scene(t)
    owner, cluster = s3_of(scene.admin), scene.cluster
    set_policy(owner, statement("Allow", "*", "s3:GetObject",
                                StringEquals={"s3:ExistingObjectTag/level": "open"}))
    mount, local = Mount(cluster, token_for_others(cluster)), write_bytes(t.path("new"), b"new")
    path = "/s3/box/offer"
    writers = {"a write": lambda: mount.run("printf x | dd conv=notrunc of=s3/box/offer"),
               "an editor": lambda: mount.run(
                   "cd s3/box; printf new > next; cp --attributes-only --preserve=xattr offer next;"
                   "mv next offer"),
               "put": lambda: cluster.ctl("put", local, path),
               "append": lambda: cluster.ctl("append", local, path)}
    for name, write in writers.items():
        mount.run("rm -f s3/box/offer; printf old > s3/box/offer")
        owner.put("/box/offer", headers=PUBLIC, query={"acl": ""})
        owner.put("/box/offer", TAGS, query={"tagging": ""})
        scene.nobody.check_content("/box/offer", b"old")
        wait_until(lambda: "user.s3.tags" in os.listxattr(mount / "s3/box/offer"), "the tags")
        write()
        check_equal(scene.nobody.get("/box/offer", wanted=None).outcome, DENIED, f"after {name}")
    with open(mount / "s3/box/own", "wb", buffering=0) as file:
        file.write(b"tagged before the close")
        os.setxattr(file.fileno(), "user.s3.tags", b"level=open")
    scene.nobody.get("/box/own")
