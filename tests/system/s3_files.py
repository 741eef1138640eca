"""Objects are files: other clients see them, and rights, quotas and pools hold for them."""
import os
import time

from encrypted import SECRET, found_in, secret_bytes
from gateway_client import log_in_administrator
from marks import about_failures, keeps_history, separate_daemons, shows
from mounting import Mount, need_fuse, token_for_others
from packing import packing, packs_of
from people import DENIED as EXIT_DENIED, add_user, administrator
from rebuild import replace_heads
from s3_client import (PART_BYTES, S3, Upload, deletion_of, element, etag_of, revoke, s3_cluster,
                       s3_of, upload_of)
from support import MIB, check, check_equal, make_bytes, read_bytes, test, wait_until, write_bytes

DENIED, OVER_QUOTA = "403 AccessDenied", "403 QuotaExceeded"
DESCRIBED = {"content-type": "text/x-own", "x-amz-meta-colour": "blue", "x-amz-tagging": "a=b",
             "x-amz-checksum-algorithm": "CRC32"}
CIPHER = "x-amz-server-side-encryption"


def put_each_kind(s3, directory, make=make_bytes):
    """Returns the contents by path. The heads keep the tiny one."""
    contents = {f"{directory}/{name}": make(size, size) for name, size in
                (("empty", 0), ("tiny", 300), ("small", 50_000), ("streamed", MIB + 1))}
    for path, content in contents.items():
        s3.put(path, content)
    parts = make(PART_BYTES + 1), make(100, 1)
    upload_of(s3, f"{directory}/joined", *parts).complete()
    return contents | {f"{directory}/joined": b"".join(parts)}


def check_seen_as_object(s3, key, content):
    """Of a .png that another client has written. Returns its ETag."""
    s3.check_content(f"/box/{key}", content)
    headers = s3.head(f"/box/{key}")
    check_equal(headers["content-type"], "image/png", f"the type of {key}")
    left = [name for name in headers if name.startswith(("x-amz-meta", "x-amz-check", "x-amz-tag"))]
    check_equal(left, [], f"what describes the former content of {key}")
    check("-" in headers["etag"], f"the ETag of {key} looks like an MD5 sum")
    check_equal(s3.get("/box", query={"prefix": key}).one("Contents/ETag"), headers["etag"],
                "the ETag in a listing")
    s3.get(f"/box/{key}", {"if-none-match": headers["etag"]}, wanted=304)
    return headers["etag"]


def check_writer(s3, key, write):
    """write(path, content) is that of another client."""
    etags = set()
    for content in (b"first", b"other"):
        write(f"/s3/box/{key}", content)
        etags.add(check_seen_as_object(s3, key, content))
    etags.add(s3.put(f"/box/{key}", b"by S3", DESCRIBED).headers["etag"])
    write(f"/s3/box/{key}", b"again")
    etags.add(check_seen_as_object(s3, key, b"again"))
    check_equal(len(etags), 4, "the number of ETags of four contents")


def dfsctl_rest_and_events_agree(cluster, s3):
    browser = log_in_administrator(cluster)
    s3.put("/box")
    contents = put_each_kind(s3, "/box/a/b")
    check_equal(cluster.names_in("/s3/box/a/b"), sorted(map(os.path.basename, contents)), "ls")
    for path, content in contents.items():
        check_equal(cluster.get_bytes("/s3" + path), content, f"{path} by dfsctl")
        check_equal(browser.api("GET", "files", "/s3" + path).body, content, f"{path} by REST")
        s3.delete(path)
    check(not cluster.exists("/s3/box/a"), "the emptied directories are still there")
    events = cluster.ctl("events", "--since", "0", "--no-follow").out.splitlines()
    for path in contents:
        for kind in ("file-committed", "removed"):
            check_equal(sum(kind in line and "/s3" + path in line for line in events), 1,
                        f"the events {kind} of {path}")
    check_writer(s3, "dfsctl.png", lambda path, data: cluster.put_bytes(data, path))
    check_writer(s3, "rest.png",
                 lambda path, data: browser.api("PUT", "files", path, data, wanted=None))
    s3.put("/box/described", b"kept", DESCRIBED)
    cluster.ctl("mv", "/s3/box/described", "/s3/box/moved")
    headers = s3.head("/box/moved")
    check_equal([headers[name] for name in ("etag", "content-type", "x-amz-meta-colour")],
                [etag_of(b"kept"), "text/x-own", "blue"], "what a renamed file keeps")


def quotas_count_parts_once(cluster, s3):
    s3.put("/tight")
    cluster.ctl("quota", "set", "--bytes", "6M", "/s3/tight")

    def wait_used(size):
        def reached():
            quota = cluster.ctl("--json", "quota", "show", "/s3/tight").report
            return not quota["counting"] and quota["bytes_used"] == size
        wait_until(reached, f"the quota counts {size} bytes")
    wait_used(0)
    upload = upload_of(s3, "/tight/aborted", bytes(PART_BYTES))
    s3.put("/tight/more", bytes(MIB + 1), wanted=OVER_QUOTA)
    s3.delete(upload.path, query=upload.query)
    wait_used(0)
    upload = upload_of(s3, "/tight/full", bytes(PART_BYTES))
    upload.put(2, bytes(MIB + 1), wanted=OVER_QUOTA)
    upload.put(2, bytes(MIB))
    upload.complete()
    wait_used(6 * MIB)
    s3.put("/tight/more", b"x", wanted=OVER_QUOTA)
    s3.copy("/tight/full", "/tight/more", wanted=OVER_QUOTA)
    s3.delete("/tight/full")
    s3.put("/tight/more", b"x")


def encrypted_pools_get_no_plain_bytes(cluster, s3):
    s3.put("/safe")
    s3.put("/plain")
    cluster.ctl("pool", "create", "safe", "--replicas", "1", "--encrypted")
    cluster.ctl("setattr", "--pool", "safe", "/s3/safe")
    wait_until(lambda: cluster.status()["health"] == "ok", "the new pool is ready")
    s3.put("/safe/asked", b"x", {CIPHER: "AES256"})
    contents = put_each_kind(s3, "/safe/new", secret_bytes)
    check_equal(found_in(cluster, "", [SECRET]), set(), "what the disks show")
    for path, content in put_each_kind(s3, "/plain").items():
        s3.copy(path, "/safe" + path)
        contents["/safe" + path] = content
    upload = Upload(s3, "/safe/ranges")
    upload.copy(1, "/plain/joined", 7, PART_BYTES)
    upload.copy(2, "/safe/new/tiny", 7, 50)
    upload.complete()
    contents[upload.path] = (contents["/safe/plain/joined"][7:7 + PART_BYTES]
                             + contents["/safe/new/tiny"][7:57])
    for path, content in contents.items():
        s3.check_content(path, content)
        check_equal(cluster.get_bytes("/s3" + path), content, f"{path} by dfsctl")
        check(not content or s3.head(path).get(CIPHER) == "AES256", f"{path} is not encrypted")


def quotas_and_fsck_see_former_versions(cluster, s3):
    s3.put("/kept")
    s3.put("/kept", element("VersioningConfiguration", Status="Enabled"), query={"versioning": ""})
    cluster.ctl("quota", "set", "--bytes", "100K", "/s3/kept")
    former = make_bytes(70_000, 77)
    version = s3.put("/kept/a", former).headers["x-amz-version-id"]
    s3.put("/kept/a", former, wanted=OVER_QUOTA)
    s3.delete("/kept/a")
    s3.put("/kept/b", former, wanted=OVER_QUOTA)
    cluster.kill("storage-1")
    cluster.wait_nodes("down", 1)
    found = cluster.ctl("--json", "fsck", "/s3/kept", wanted=1).json[0]
    check_equal([found[name] for name in ("finding", "path", "version")],
                ["no-copy", "/s3/kept/a", version], "the finding")
    s3.delete("/kept/a", query={"versionId": version})
    s3.put("/kept/b", b"x")
    check_equal(cluster.ctl("--json", "quota", "show", "/s3/kept").report["bytes_used"], 1, "use")


@test
@about_failures
@keeps_history
def s3_objects_are_files_with_quotas_and_pools(t):
    cluster = s3_cluster(t)
    s3 = s3_of(administrator(cluster))
    encrypted_pools_get_no_plain_bytes(cluster, s3)
    dfsctl_rest_and_events_agree(cluster, s3)
    quotas_count_parts_once(cluster, s3)
    cluster.ctl("fsck")
    quotas_and_fsck_see_former_versions(cluster, s3)


@test
@shows("deploy/manual/use/s3.md")
def s3_objects_are_files_in_a_mount(t):
    need_fuse()
    cluster = s3_cluster(t)
    s3, mount = s3_of(administrator(cluster)), Mount(cluster, token_for_others(cluster))
    s3.put("/box")
    for path, content in put_each_kind(s3, "/box/a").items():
        check_equal(read_bytes(mount / f"s3{path}"), content, f"{path} in the mount")
    check_writer(s3, "mount.png", lambda path, data: write_bytes(mount / path[1:], data))
    data = make_bytes(50_000)
    for key, script, content in (
            ("longer.png", "printf x >> ", data + b"x"), ("cut.png", "truncate -s 9 ", data[:9]),
            ("edited.png", "printf x | dd conv=notrunc of=", b"x" + data[1:])):
        s3.put(f"/box/{key}", data, DESCRIBED)
        check_equal(os.getxattr(mount / f"s3/box/{key}", "user.s3.x-amz-meta-colour"), b"blue",
                    "metadata as an attribute")
        mount.run(f"{script}s3/box/{key}")
        check_seen_as_object(s3, key, content)


def check_cannot_change(s3, upload):
    """Neither the object at the path of another's upload, nor that upload."""
    path = upload.path
    _, bucket, key = path.split("/", 2)
    for size in (1, 50_000, MIB + 1):
        s3.put(path, bytes(size), wanted=DENIED)
        s3.put(path, bytes(size), query=upload.part_query(1), wanted=DENIED)
    s3.copy(path, path + "-copy", wanted=DENIED)
    s3.ask("POST", path, query={"uploads": ""}, wanted=DENIED)
    s3.ask("POST", path, upload.completion().body, query=upload.query, wanted=DENIED)
    for query in ({}, {"tagging": ""}, upload.query):
        s3.delete(path, DENIED, query=query)
    answer = s3.ask("POST", "/" + bucket, deletion_of([key]), query={"delete": ""}, wanted=None)
    check_equal(answer.all("Code") + answer.all("Error/Code"), ["AccessDenied"], "DeleteObjects")
    set_versioning(s3, "/" + bucket, "Enabled", DENIED)
    s3.delete("/" + bucket, DENIED)


def check_cannot_read(s3, own_path):
    for path in ("/adas", "/adas/letter", "/adas/missing"):
        s3.get(path, wanted=DENIED)
    s3.copy("/adas/letter", own_path, wanted=DENIED)
    Upload(s3, own_path).put(1, b"", {"x-amz-copy-source": "/adas/letter"}, DENIED)


def others_need_rights(ada, ben, upload):
    s3 = s3_of(ben)
    s3.put("/bens")
    s3.put("/adas", wanted="409 BucketAlreadyExists")
    check_equal(s3.get("/").all("Buckets/Bucket/Name"), ["bens"], "the buckets of ben")
    check_cannot_read(s3, "/bens/taken")
    check_cannot_change(s3, upload)
    ada.ctl("chmod", "755", "/s3/adas")
    s3.check_content("/adas/letter", b"private")
    check_equal(s3.keys("/adas"), ["letter"], "the keys that ben sees")
    check_cannot_change(s3, upload)
    ada.ctl("mkdir", "-m", "777", "/s3/adas/open")
    for path, content in put_each_kind(s3, "/adas/open").items():
        upload.s3.check_content(path, content)
    ada.ctl("chmod", "700", "/s3/adas/open")
    s3.get("/adas", wanted=DENIED)  # and no listing that leaves keys out


def keys_can_be_limited(ada, upload):
    reader = s3_of(ada, "--read-only")
    reader.check_content("/adas/letter", b"private")
    reader.put("/new", wanted=DENIED)
    check_cannot_change(reader, upload)
    ada.ctl("mkdir", "/s3/adas/in")
    below = s3_of(ada, "--below", "/s3/adas/in")
    below.head("/adas")
    contents = put_each_kind(below, "/adas/in/deep")
    check_equal(["/adas/" + key for key in below.keys("/adas", "in/")], sorted(contents), "keys")
    for path, content in contents.items():
        below.check_content(path, content)
        below.delete(path)
    below.put("/adas/in/again", b"after the directory was empty")
    aborted = upload_of(below, "/adas/in/aborted", b"x")
    below.delete(aborted.path, query=aborted.query)
    for path in ("/adas/inside", "/new"):
        below.put(path, wanted=DENIED)
    below.get(upload.path, query=upload.query, wanted=DENIED)
    check_cannot_read(below, "/adas/in/taken")
    check_cannot_change(below, upload)


def keys_move_in_from_another_store(t, ada, ben):
    def flags(secret):
        return ["--access-key", "FORMERSTORE", "--secret",
                "@" + write_bytes(t.path("secret"), secret.encode() + b"\n")]
    former, renewed = (S3(ada.cluster.s3_url(), "FORMERSTORE", secret)
                       for secret in ("a/former+secret", "a/renewed+secret"))
    s3_of(ada, *flags(former.secret))
    taken = ben.begin("token", "create", "--s3", *flags("the-secret-of-ben"))
    check(taken.wait() != 0, "two users have the same access key")
    former.check_content("/adas/letter", b"private")
    check(former.secret not in ada.ctl("--json", "token", "list").out, "token list shows a secret")
    revoke(ada, former)
    s3_of(ada, *flags(renewed.secret))
    renewed.check_content("/adas/letter", b"private")
    former.get("/adas/letter", wanted="403 SignatureDoesNotMatch")
    ben.ctl("token", "create", "--gateway", wanted=EXIT_DENIED)
    ben.ctl("token", "create", "--s3", "--user", "ada", wanted=EXIT_DENIED)


def dfsctl_makes_and_removes_buckets(ada, ben, s3):
    ada.ctl("bucket", "create", "No_Name", wanted=2)
    ada.ctl("bucket", "create", "short")
    check_equal([each["bucket"] for each in ada.ctl("--json", "bucket", "list").json], ["short"],
                "the buckets")
    s3.put("/short/a/b", b"x")
    check("not empty" in ada.ctl("bucket", "remove", "short", wanted=1).err, "the reason")
    s3.delete("/short/a/b")
    upload_of(s3, "/short/unfinished", b"goes with the bucket")
    ben.ctl("bucket", "remove", "short", wanted=EXIT_DENIED)
    ada.ctl("bucket", "remove", "short")
    s3.get("/short", wanted="404 NoSuchBucket")


@test
@shows("deploy/manual/use/s3.md")
@separate_daemons
def s3_rights_are_those_of_the_files_and_the_key(t):
    admin = administrator(s3_cluster(t))
    ada, ben = add_user(admin, "ada"), add_user(admin, "ben")
    s3 = s3_of(ada)
    dfsctl_makes_and_removes_buckets(ada, ben, s3)
    s3.put("/adas")
    s3.put("/adas/letter", b"private")
    upload = upload_of(s3, "/adas/letter", b"a new letter")
    others_need_rights(ada, ben, upload)
    keys_can_be_limited(ada, upload)
    keys_move_in_from_another_store(t, ada, ben)
    upload.complete()
    s3.check_content("/adas/letter", b"a new letter")
    # A client that sends more than the sockets hold before it reads must get the refusal too.
    s3_of(ben).put("/adas/letter", bytes(16 * MIB), wanted=DENIED)


def set_versioning(s3, bucket, status, wanted=200):
    s3.put(bucket, element("VersioningConfiguration", Status=status), query={"versioning": ""},
           wanted=wanted)


def version_in(answer):
    """As a query."""
    return {"versionId": answer.headers["x-amz-version-id"]}


def in_days(days):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + days * 86400))


def forget_history(cluster, live):
    """Waits until the heads keep only `live` objects. One more shows that they have pruned."""
    cluster.put_bytes(make_bytes(50_000), "/passing")
    cluster.ctl("rm", "/passing")
    cluster.ctl("history", "forget", "/")

    def objects():
        small = packs_of(cluster)
        whole = cluster.status()["content"]["live"] - small["packs"]
        return whole + small["waiting"] + small["members"]
    wait_until(lambda: objects() == live, f"{live} objects are left", 60)


def versions_stay_until_they_are_deleted(cluster, s3):
    path, contents = "/kept/a/key", [make_bytes(50_000, seed) for seed in range(3)]
    s3.put("/kept")
    s3.put(path, contents[0])
    set_versioning(s3, "/kept", "Enabled")
    versions = [{"versionId": "null"}, *(version_in(s3.put(path, each)) for each in contents[1:])]
    marker = version_in(s3.delete(path))
    s3.get(path, wanted="404 NoSuchKey")
    check(not cluster.exists("/s3" + path), "a deleted key is still a file")
    listed = s3.get("/kept", query={"versions": ""})
    check_equal(listed.all("DeleteMarker/VersionId") + listed.all("Version/VersionId"),
                [each["versionId"] for each in (marker, *reversed(versions))], "the versions")
    s3.delete("/kept", "409 BucketNotEmpty")
    forget_history(cluster, 3)
    s3.delete(path, query=marker)
    while versions:
        s3.check_content(path, contents[-1], query=versions[-1])
        check_equal(cluster.get_bytes("/s3" + path), contents.pop(), "the file that came back")
        s3.delete(path, query=versions.pop())
    s3.delete("/kept")


def put_locked(s3, path, content, mode):
    return version_in(s3.put(path, content, {"x-amz-object-lock-mode": mode,
                                             "x-amz-object-lock-retain-until-date": in_days(2)}))


def only_governance_can_be_bypassed(s3):
    path, bypass = "/vault/mode", {"x-amz-bypass-governance-retention": "true"}
    version = put_locked(s3, path, b"x", "GOVERNANCE")
    s3.delete(path, DENIED, query=version)
    s3.delete(path, headers=bypass, query=version)
    version = put_locked(s3, path, b"x", "COMPLIANCE")
    s3.delete(path, DENIED, headers=bypass, query=version)
    for fields, wanted in (({}, DENIED),
                           ({"Mode": "COMPLIANCE", "RetainUntilDate": in_days(1)}, DENIED),
                           ({"Mode": "GOVERNANCE", "RetainUntilDate": in_days(3)}, DENIED),
                           ({"Mode": "COMPLIANCE", "RetainUntilDate": in_days(3)}, 200)):
        s3.put(path, element("Retention", **fields), bypass, query=version | {"retention": ""},
               wanted=wanted)
    set_versioning(s3, "/vault", "Suspended", "409 InvalidBucketState")


def locked_versions_survive_dfsctl(cluster, s3):
    contents = {f"/vault/{key}": make_bytes(50_000, key)
                for key in ("removed", "replaced", "moved", "cut", "tree/leaf")}
    versions = {path: put_locked(s3, path, data, "COMPLIANCE") for path, data in contents.items()}
    cluster.ctl("rm", "/s3/vault/removed")
    cluster.put_bytes(b"other", "/s3/vault/replaced")
    cluster.ctl("mv", "/s3/vault/moved", "/moved")
    cluster.ctl("rm", "/moved")
    cluster.ctl("truncate", "--size", "0", "/s3/vault/cut")
    cluster.ctl("rm", "-r", "/s3/vault/tree")
    for command in (["rm", "-r", "/s3/vault"], ["rm", "-r", "/s3"], ["mv", "/s3/vault", "/away"],
                    ["mv", "/s3", "/away"]):
        said = cluster.ctl(*command, wanted=1).err
        check("keeps versions" in said, f"{command} says: {said}")
    forget_history(cluster, len(contents))
    for path, content in contents.items():
        s3.delete(path, DENIED, query=versions[path])
        s3.check_content(path, content, query=versions[path])
    s3.check_content("/vault/replaced", b"other")


@test
@shows("deploy/manual/use/s3_buckets.md")
@keeps_history
def s3_versions_stay_and_locks_hold_against_administrators(t):
    cluster = s3_cluster(t, prepare=packing())
    s3 = s3_of(administrator(cluster))
    versions_stay_until_they_are_deleted(cluster, s3)
    cluster.ctl("bucket", "create", "--object-lock", "vault")
    only_governance_can_be_bypassed(s3)
    locked_versions_survive_dfsctl(cluster, s3)
    check_equal(cluster.ctl("--json", "fsck").report["findings"], 0, "the findings of fsck")


@test
@about_failures
@keeps_history
def s3_objects_and_parts_come_back_in_a_rebuild(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False, s3=True)
    s3, large = S3(cluster.s3_url(), "anybody", "anything"), make_bytes(PART_BYTES)
    s3.put("/box")
    s3.put("/box/d/whole", large)
    upload_of(s3, "/box/d/joined", large, b"end").complete()
    replace_heads(t, cluster, cluster.status()["cluster"])
    cluster.wait_nodes("up", 1)
    cluster.ctl("rebuild", "--nodes", "1")
    s3 = s3.another()
    s3.check_content("/box/d/whole", large)
    parts = [s3.get("/box/" + key).body for key in s3.keys("/box", ".rebuilt/")]
    check(parts == [large, b"end"], "the parts")
