"""Who may do what in a bucket with a policy, an ACL or a temporary key."""
import json
import urllib.parse

from gateway_client import log_in_administrator
from marks import shows
from people import DENIED as EXIT_DENIED, add_user, administrator
from s3_client import (S3, Request, Upload, deletion_of, element, revoke, s3_cluster, s3_of, sha256,
                       upload_of)
from support import check, check_equal, test, wait_until

DENIED = "403 AccessDenied"
TAGS = element("Tagging", element("TagSet", element("Tag", Key="level", Value="open")))


class Stranger(S3):
    """Signs nothing."""

    def __init__(self, s3):
        super().__init__(s3.url, "", "")

    def sign(self, *arguments, **options):
        request = super().sign(*arguments, **options)
        del request.headers["authorization"]
        return request


class Temporary(S3):
    """A key from AssumeRole."""

    def __init__(self, s3, statements=None, seconds=3600):
        answer = s3.send(assume_role(s3, statements, seconds))
        key, secret, self.token = (answer.one("AssumeRoleResult/Credentials/" + name)
                                   for name in ("AccessKeyId", "SecretAccessKey", "SessionToken"))
        super().__init__(s3.url, key, secret)

    def sign(self, method, path, body=b"", headers=None, *arguments, **options):
        headers = {"x-amz-security-token": self.token, **(headers or {})}
        return super().sign(method, path, body, headers, *arguments, **options)


def assume_role(s3, statements=None, seconds=3600):
    fields = {"Action": "AssumeRole", "DurationSeconds": seconds}
    if statements:
        fields["Policy"] = json.dumps({"Statement": statements})
    return s3.sign("POST", "/", urllib.parse.urlencode(fields), service="sts")


def statement(effect, who, action="s3:*", resource=("box", "box/*"), **condition):
    made = {"Effect": effect, "Action": action,
            "Resource": ["arn:aws:s3:::" + each for each in resource]}
    if who:
        made["Principal"] = {"AWS": who}
    return made | ({"Condition": condition} if condition else {})


def set_policy(s3, *statements, bucket="/box", wanted=204):
    text = json.dumps({"Version": "2012-10-17", "Statement": statements})
    return s3.put(bucket, text, query={"policy": ""}, wanted=wanted)


def set_blocks(s3, *blocks):
    text = element("PublicAccessBlockConfiguration", **dict.fromkeys(blocks, "true"))
    s3.put("/box", text, query={"publicAccessBlock": ""})


class Scene:
    """Ada owns the bucket box. Eva has no rights in it."""

    def __init__(self, t, **options):
        self.cluster = s3_cluster(t, **options)
        self.admin = administrator(self.cluster)
        self.ada, self.eva = add_user(self.admin, "ada"), add_user(self.admin, "eva")
        self.owner, self.other = s3_of(self.ada), s3_of(self.eva)
        self.nobody = Stranger(self.owner)
        self.owner.put("/box")
        self.owner.put("/box/file", b"content")

    def publicity(self):
        listed = self.admin.ctl("--json", "bucket", "list").json[0]
        shown = log_in_administrator(self.cluster).api("GET", "buckets").json["buckets"][0]
        check_equal((shown["name"], shown["publicity"]), (listed["bucket"], listed["public"]),
                    "what the console gets")
        return listed["public"]


def attempts(s3, upload):
    """By what they need: to read keys, to list them, to write them, or to own the bucket."""
    def sign(method, path, query="", body=b"", headers=None, **more):
        return s3.sign(method, "/box" + path, body, headers, ({query: ""} if query else {}) | more)
    part = upload.part_query(1)
    return {
        "read": [sign("GET", "/file"), sign("HEAD", "/file"), sign("GET", "/file", partNumber=1),
                 sign("GET", "/file", "attributes", headers={"x-amz-object-attributes": "ETag"})],
        "list": [sign("GET", ""), sign("HEAD", ""), sign("GET", "", **{"list-type": 2})],
        "write": [sign("PUT", "/new", body=b"new"), sign("DELETE", "/new"),
                  sign("POST", "", "delete", deletion_of(["new"])), sign("POST", "/big", "uploads"),
                  sign("PUT", "/big", body=b"part", **part)],
        "copy": [sign("PUT", "/copy", headers={"x-amz-copy-source": "box/file",
                                               "x-amz-tagging-directive": "REPLACE"})],
        "describe": [sign("GET", "/file", "tagging"), sign("PUT", "/file", "tagging", TAGS),
                     sign("GET", "/file", "acl"), sign("GET", "", "versioning"),
                     sign("GET", "", "location"), sign("GET", "", "policyStatus")],
        "own": [sign("PUT", "", "versioning",
                     element("VersioningConfiguration", Status="Suspended")),
                sign("PUT", "", "tagging", TAGS),
                sign("PUT", "", "ownershipControls", element(
                    "OwnershipControls", element("Rule", ObjectOwnership="ObjectWriter")))],
    }


def allowed_kinds(s3, upload):
    kinds = set()
    for kind, requests in attempts(s3, upload).items():
        answers = [s3.send(request, None) for request in requests]
        refused = [each.status == 403 or b"<Code>AccessDenied<" in each.body for each in answers]
        outcomes = [each.outcome for each in answers]
        check(all(refused) or max(each.status for each in answers) < 300 and not any(refused),
              f"{kind} gives {outcomes}")
        if not any(refused):
            kinds.add(kind)
    return kinds


@test
@shows("deploy/manual/use/s3_access.md")
def each_kind_of_caller_gets_what_the_policy_says(t):
    scene = Scene(t)
    upload = Upload(scene.owner, "/box/big")
    callers = {"owner": scene.owner, "admin": s3_of(scene.admin), "eva": scene.other,
               "eva, read-only": s3_of(scene.eva, "--read-only"), "nobody": scene.nobody,
               "eva, elsewhere": s3_of(scene.eva, "--below", "/s3/other")}
    lent = {"read", "list", "write", "copy", "describe"}
    everything, reading = lent | {"own"}, ["s3:GetObject", "s3:ListBucket"]
    writing = ["s3:PutObject", "s3:DeleteObject"]
    owners = {"owner": everything, "admin": everything}
    readers = ("eva", "eva, read-only", "nobody")
    table = [
        ([], owners),
        ([statement("Allow", "*", reading)], owners | dict.fromkeys(readers, {"read", "list"})),
        ([statement("Allow", "*", writing)], owners | {"eva": {"write"}, "nobody": {"write"}}),
        ([statement("Allow", "arn:aws:iam:::user/eva", reading + writing)],
         owners | {"eva": lent - {"describe"}, "eva, read-only": {"read", "list"}}),
        ([statement("Allow", "*", reading + writing), statement("Deny", "*", "s3:GetObject")],
         dict.fromkeys(owners, everything - {"read", "copy"})
         | {"eva": {"list", "write"}, "nobody": {"list", "write"}, "eva, read-only": {"list"}}),
        ([statement("Allow", "*", reading), statement("Deny", ["eva", "ada"])],
         {"admin": everything, "nobody": {"read", "list"}}),
        ([statement("Allow", "*", reading, IpAddress={"aws:SourceIp": "127.0.0.0/8"}),
          statement("Allow", "*", writing, Bool={"aws:SecureTransport": "true"})],
         owners | dict.fromkeys(readers, {"read", "list"})),
        ([statement("Allow", "*", NotIpAddress={"aws:SourceIp": "127.0.0.1"})], owners),
    ]
    for statements, rights in table:
        set_policy(scene.owner, *statements)
        for name, s3 in callers.items():
            check_equal(allowed_kinds(s3, upload), rights.get(name, set()), f"{name}: {statements}")
    set_policy(scene.owner, statement("Allow", "eva"))
    check_equal(allowed_kinds(scene.other, upload), lent, "the rights by s3:*")
    set_policy(scene.other, statement("Allow", "*"), wanted=DENIED)
    scene.eva.ctl("cat", "/s3/box/file", wanted=EXIT_DENIED)
    revoke(scene.eva, scene.other)
    wait_until(lambda: scene.other.get("/box/file", wanted=None).status == 403, "the key ends")


@test
def links_and_copies_never_lead_out_of_a_public_bucket(t):
    scene = Scene(t)
    owner, nobody = scene.owner, scene.nobody
    owner.put("/secret")
    owner.put("/secret/file", b"secret")
    owner.put("/box/open/file", b"open")
    for name, target in (("out", "/s3/secret/file"), ("up", "../file"), ("folder", "/s3/secret")):
        scene.ada.ctl("ln", "-s", target, "/s3/box/open/" + name)
    set_policy(owner, statement("Allow", "*", resource=["box/open/*"]),
               statement("Allow", "*", "s3:ListBucket", StringLike={"s3:prefix": "open/*"}))
    check_equal(scene.publicity(), "policy", "what bucket list shows")
    check_equal(nobody.keys("/box", "open/"), ["open/file"], "the public keys")
    nobody.get("/box", wanted=DENIED)
    for key in ("out", "up", "folder/file"):
        owner.get("/box/open/" + key)
        nobody.get("/box/open/" + key, wanted="404 NoSuchKey")
        nobody.copy("box/open/" + key, "/box/open/copy", wanted="404 NoSuchKey")
        nobody.put("/box/open/" + key, b"changed", wanted="409 KeyConflict")
    for source in ("secret/file", "box/file", "box//file"):
        nobody.copy(source, "/box/open/copy", wanted=DENIED)
    nobody.copy("box/open/file", "/secret/copy", wanted=DENIED)
    owner.check_content("/secret/file", b"secret")
    scene.other.put("/evas")
    scene.other.copy("box/open/file", "/evas/copy")
    scene.other.copy("evas/copy", "/box/open/back")
    nobody.check_content("/box/open/back", b"open")
    set_policy(owner, statement("Allow", "*", resource=["secret/*"]), wanted="400 MalformedPolicy")
    set_policy(owner, statement("Deny", "*", StringEquals={"aws:SourceVpc": "a"}),
               wanted="400 MalformedPolicy")
    set_policy(owner, statement("Allow", "*", "s3:GetObject",
                                StringEquals={"s3:ExistingObjectTag/level": "open"}))
    nobody.get("/box/file", wanted=DENIED)
    owner.put("/box/file", TAGS, query={"tagging": ""})
    nobody.get("/box/file")
    owner.delete("/box", query={"policy": ""})
    nobody.get("/box/file", wanted=DENIED)


@test
def only_a_canned_acl_or_a_grant_opens_an_object(t):
    scene = Scene(t)
    owner, nobody, public = scene.owner, scene.nobody, {"x-amz-acl": "public-read"}
    check_equal(scene.publicity(), "no", "a new bucket")
    owner.put("/box/open", b"open", public)
    upload = Upload(owner, "/box/joined", public)
    upload.put(1, b"open")
    upload.complete()
    owner.copy("box/open", "/box/copy")
    scene.ada.ctl("cp", "-p", "/s3/box/open", "/s3/box/kept")
    check_equal({key: nobody.get("/box/" + key, wanted=None).status
                 for key in ("open", "joined", "file", "copy", "kept", "missing", "")},
                {"open": 200, "joined": 200, "file": 403, "copy": 403, "kept": 403, "missing": 403,
                 "": 403}, "what everybody reads")
    check_equal(scene.publicity(), "objects", "what bucket list shows")
    upload_of(owner, "/box/joined", b"closed").complete()
    nobody.get("/box/joined", wanted=DENIED)
    uid = scene.other.get("/").one("Owner/ID")
    owner.put("/box/file", headers={"x-amz-grant-read": f'id="{uid}"'}, query={"acl": ""})
    scene.other.get("/box/file")
    nobody.get("/box/file", wanted=DENIED)
    owner.put("/box", headers={"x-amz-acl": "public-read-write"}, query={"acl": ""})
    nobody.put("/box/gift", b"gift")
    nobody.get("/box/missing", wanted="404 NoSuchKey")
    nobody.put("/box/gift", headers={"x-amz-object-lock-legal-hold": "ON"}, wanted=DENIED)
    set_policy(owner, statement("Allow", "*", "s3:GetObject"))
    set_blocks(owner, "BlockPublicAcls", "BlockPublicPolicy")
    owner.put("/box/open", b"open", public, wanted=DENIED)
    set_policy(owner, statement("Allow", "*"), wanted=DENIED)
    nobody.get("/box/open")
    set_blocks(owner, "IgnorePublicAcls", "RestrictPublicBuckets")
    for request in (nobody.sign("GET", "/box/open"), nobody.sign("PUT", "/box/gift")):
        nobody.send(request, DENIED)
    check_equal(scene.publicity(), "no", "a bucket with blocks")
    owner.put("/enforced", headers={"x-amz-object-ownership": "BucketOwnerEnforced"})
    owner.put("/enforced/open", b"", public, wanted="400 AccessControlListNotSupported")


@test
def an_administrator_can_forbid_public_buckets(t):
    scene = Scene(t, settings="[gateway]\ns3-public = false\n")
    set_policy(scene.owner, statement("Allow", "*"), wanted=DENIED)
    for path in ("/box/file", "/new"):
        scene.owner.put(path, headers={"x-amz-acl": "public-read"}, wanted=DENIED)
    set_policy(scene.owner, statement("Allow", "eva"))
    scene.other.get("/box/file")


@test
@shows("deploy/manual/use/s3_access.md")
def a_temporary_key_has_no_more_rights_than_its_maker_and_its_policy(t):
    scene = Scene(t)
    owner = scene.owner
    Temporary(owner).put("/box/other", b"other")
    scene.ada.ctl("ln", "-s", "other", "/s3/box/file-link")
    reader = Temporary(owner, [statement("Allow", None, "s3:GetObject", ["box/file*"])])
    reader.check_content("/box/file", b"content")
    reader.get("/box/file-link", wanted="404 NoSuchKey")
    for method, path in (("GET", "/box/other"), ("PUT", "/box/file"), ("GET", "/"),
                         ("PUT", "/new")):
        reader.ask(method, path, wanted=DENIED)
    unknown = "403 InvalidAccessKeyId"
    reader.send(assume_role(reader), "403 InvalidClientTokenId")
    S3(owner.url, reader.access_key, reader.secret).get("/box/file", wanted=unknown)
    reader.get("/box/other", {"x-amz-security-token": Temporary(owner).token}, wanted=unknown)
    Temporary(scene.other, [statement("Allow", None)]).get("/box/file", wanted=DENIED)
    changed = assume_role(owner).but(body=b"Action=AssumeRole")
    owner.send(changed, "403 SignatureDoesNotMatch")
    owner.send(changed.but({"x-amz-content-sha256": sha256(changed.body)}),
               "403 SignatureDoesNotMatch")
    owner.send(Request("POST", "/", {}, changed.body), DENIED)
    short = Temporary(owner, seconds=1)
    wait_until(lambda: short.get("/box/file", wanted=None).outcome == unknown, "its time ends")
    revoke(scene.ada, owner)
    wait_until(lambda: reader.get("/box/file", wanted=None).status == 403, "the end of its maker")
