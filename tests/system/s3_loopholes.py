"""Requests that try to get around a policy or an ACL, and requests that these must not hinder."""
import time

from people import DENIED as EXIT_DENIED
from s3_browsers import signature_v2
from s3_client import Request, Upload, element, query_text, s3_of, sha256
from s3_policies import DENIED, Scene, Temporary, set_policy, statement
from support import check_equal, test, wait_until, write_bytes


def tags(level):
    return element("Tagging", element("TagSet", element("Tag", Key="level", Value=level)))


@test
def a_bucket_stops_lending_what_its_owner_has_lost(t):
    scene = Scene(t)
    scene.admin.ctl("user", "groups", "ada", "5000")
    scene.ada.login()
    scene.admin.ctl("put", write_bytes(t.path("ours"), b"ours"), "/s3/box/ours")
    scene.admin.ctl("chgrp", "5000", "/s3/box/ours")
    scene.admin.ctl("chmod", "640", "/s3/box/ours")
    set_policy(s3_of(scene.ada), statement("Allow", "*"))
    scene.nobody.get("/box/ours")
    scene.admin.ctl("user", "groups", "ada", "6000")
    wait_until(lambda: scene.nobody.get("/box/ours", wanted=None).outcome == DENIED, "a refusal")
    scene.nobody.get("/box/file")


@test
def the_right_to_write_publishes_nothing(t):
    scene = Scene(t)
    scene.owner.put("/box/logo", b"logo", {"x-amz-acl": "public-read"})
    set_policy(scene.owner, statement("Allow", "eva", "s3:PutObject"))
    mine = {"x-amz-grant-full-control": "id=" + scene.other.get("/").one("Owner/ID")}
    scene.other.put("/box/new", b"new", mine, wanted=DENIED)
    scene.ada.ctl("acl", "add", "u:eva:--x", "/s3/box")
    scene.ada.ctl("acl", "add", "u:eva:-w-", "/s3/box/file")
    forge = ("xattr", "set", "/s3/box/file", "user.s3.grants",
             sha256(b"/s3/box/file")[:16] + " READ:everybody")
    scene.eva.ctl(*forge, wanted=EXIT_DENIED)
    scene.nobody.get("/box/file", wanted=DENIED)
    scene.ada.ctl(*forge)
    scene.nobody.get("/box/file")
    maker = Temporary(scene.owner, [statement("Allow", None, "s3:CreateBucket", ["*"])])
    maker.put("/open", headers={"x-amz-acl": "public-read"}, wanted=DENIED)
    maker.put("/locked", headers={"x-amz-bucket-object-lock-enabled": "true"}, wanted=DENIED)
    maker.put("/plain", headers={"x-amz-acl": "private"})


@test
def a_condition_judges_only_what_has_an_effect(t):
    scene = Scene(t)
    owner, eva = scene.owner, scene.other
    set_policy(owner, statement("Allow", "eva", StringLike={"s3:prefix": "pub/*"}))
    eva.get("/box", query={"prefix": "pub/"})
    eva.get("/box/file", query={"prefix": "pub/"}, wanted=DENIED)

    set_policy(owner, statement("Allow", "eva", "s3:PutObject", Null={"s3:if-none-match": "false"}))
    eva.put("/box/file", b"other", {"if-none-match": '"x"'}, wanted=DENIED)
    eva.put("/box/once", b"once", {"if-none-match": "*"})

    level = {"s3:RequestObjectTag/level": "open"}
    set_policy(owner, statement("Allow", "eva"),
               statement("Deny", "eva", "s3:PutObjectTagging", StringEquals=level))
    decoy = {"x-amz-tagging": "level=closed"}
    eva.put("/box/file", tags("open"), decoy, query={"tagging": ""}, wanted=DENIED)
    eva.put("/box/new", b"new", {"x-amz-tagging": "level=open"}, wanted=DENIED)
    eva.put("/box/file", tags("closed"), query={"tagging": ""})
    scene.nobody.put("/box/file", tags("closed"), query={"tagging": ""}, wanted=DENIED)


@test
def no_other_spelling_gets_around_a_deny_or_a_signature(t):
    scene = Scene(t)
    owner = scene.owner
    for key in ("sé", "/logs/a"):
        owner.put("/box/" + key, b"1")
    set_policy(owner, statement("Deny", "*", "s3:GetObject", ["box/file", "box/s?", "box//logs/*"]))
    owner.get("/box/file", query={"versionId": "null"}, wanted=DENIED)
    for key in ("sé", "/logs/a", "logs/a"):
        owner.get("/box/" + key, wanted=DENIED)

    enabled = element("VersioningConfiguration", Status="Enabled")
    owner.put("/box", enabled, query={"versioning": ""})
    old = owner.put("/box/key", b"old").headers["x-amz-version-id"]
    owner.put("/box/key", b"new")
    end = str(int(time.time()) + 600)
    text = f"GET\n\n\n{end}\n/box/key?response-content-type=a&b&versionId={old}"
    signed = {"AWSAccessKeyId": owner.access_key, "Expires": end,
              "Signature": signature_v2(owner, text)}

    def get(query, wanted):
        url = "/box/key?" + query_text(signed | query)
        return scene.nobody.send(Request("GET", url, {}), wanted)
    check_equal(get({"response-content-type": "a&b", "versionId": old}, 200).body, b"old", "bytes")
    get({"response-content-type": f"a&b&versionId={old}"}, "400 InvalidArgument")


@test
def a_wide_network_is_the_public(t):
    scene = Scene(t)
    for network, shown in (("10.0.0.0/8", "no"), ("::ffff:64.0.0.0/98", "policy"),
                           ("2000::/8", "policy"), ("2001:db8::/32", "no"), ("::/64", "policy")):
        set_policy(scene.owner, statement("Allow", "*", IpAddress={"aws:SourceIp": network}))
        check_equal(scene.publicity(), shown, network)
    closed = Scene(t, settings="[gateway]\ns3-public = false\n")
    set_policy(closed.owner, statement("Allow", "*", IpAddress={"aws:SourceIp": "127.0.0.0/8"}))
    closed.nobody.get("/box/file", wanted=DENIED)
    closed.other.get("/box/file")


@test
def a_policy_does_not_hinder_what_it_allows(t):
    scene = Scene(t)
    owner, eva = scene.owner, scene.other
    acl = {"x-amz-acl": "bucket-owner-full-control"}
    set_policy(owner, statement("Allow", "eva", StringEquals={"s3:x-amz-acl": acl["x-amz-acl"]}))
    eva.send(eva.sign("POST", "/box/big", query={"uploads": ""}), DENIED)
    upload = Upload(eva, "/box/big", acl)
    upload.put(1, b"part")
    upload.complete()
    check_equal(owner.get("/box/big").body, b"part", "the object of a multipart upload")

    owner.delete("/box", query={"policy": ""})
    scene.ada.ctl("acl", "add", "u:eva:rwx", "/s3/box")
    eva.put("/box/dir/mine", b"1")
    set_policy(owner, statement("Allow", "eva"))
    eva.put("/box/dir/mine", b"2")

    scene.ada.ctl("ln", "-s", "file", "/s3/box/latest")
    set_policy(owner, statement("Allow", "*", StringEquals={"s3:ExistingObjectTag/a": "b"}))
    for reader in (owner, eva):
        check_equal(reader.get("/box/latest").body, b"content", "the content behind a link")
