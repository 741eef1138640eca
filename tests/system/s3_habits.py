"""What the clients of Amazon and MinIO do without a thought, and lifecycle rules."""
import email.utils
import os
import time

from leasing import earn_lease
from marks import about_failures, keeps_history, release, separate_daemons, shows
from mounting import Mount
from people import add_user, administrator
from s3_client import (PART_BYTES, Answer, Request, Upload, deletion_of, element, s3_cluster, s3_of,
                       upload_of)
from support import check, check_equal, make_bytes, status_field, test, wait_until

VERSIONING = element("VersioningConfiguration", Status="Enabled")


def box_of(t, **options):
    cluster = s3_cluster(t, **options)
    ada = add_user(administrator(cluster), "ada")
    s3 = s3_of(ada)
    s3.put("/box")
    return ada, s3


def versions_in(s3, bucket="/box"):
    page = s3.get(bucket, query={"versions": ""})
    return page.all("Version/Key"), page.all("DeleteMarker/Key")


@test
@shows("deploy/manual/use/s3_buckets.md")
@keeps_history
def s3_ignores_what_has_no_meaning_and_accepts_what_is_so(t):
    _, s3 = box_of(t)
    idle = {"x-amz-acl": "private", "x-amz-storage-class": "STANDARD_IA", "x-amz-later": "1"}
    s3.put("/box//a b", b"content", idle, query={"trace": "1"})
    s3.check_content("/box/a b", b"content", headers=idle, query={"12345": ""})
    s3.get("/box//", wanted="404 NoSuchKey")
    s3.delete("/box//", wanted="400 InvalidArgument")
    check_equal(s3.keys("/box", "/"), [], "the keys with the prefix /")
    s3.copy("box/a+b", "/box/a+b")
    s3.copy("box/a%2Bb", "/box/c")
    listing = s3.get("/box", query={"list-type": 2, "metadata": "true", "prefix": "/c"})
    modified = email.utils.parsedate_to_datetime(s3.head("/box/c")["last-modified"])
    check_equal(listing.one("Contents/LastModified"), modified.strftime("%Y-%m-%dT%H:%M:%S.000Z"),
                "the time in a listing")
    for setting in ("policy", "lifecycle", "cors", "website", "encryption", "publicAccessBlock"):
        s3.delete("/box", query={setting: ""})
    s3.put("/box", "<NotificationConfiguration/>", query={"notification": ""})
    s3.put("/box", element("BucketLoggingStatus", "<LoggingEnabled/>"), query={"logging": ""},
           wanted="501 NotImplemented")
    s3.delete("/box", query={"futureSetting": ""}, wanted="501 NotImplemented")
    uid = s3.get("/").one("Owner/ID")
    s3.get("/box/c", {"x-amz-expected-bucket-owner": uid})
    s3.get("/box/c", {"x-amz-expected-bucket-owner": uid + "0"}, wanted="403 AccessDenied")
    too_far = s3.get("/box/c", {"range": "bytes=7-"}, wanted="416 InvalidRange")
    check_equal(too_far.one("ActualObjectSize"), "7", "the size in the error")
    for name in ("live", "ready", "cluster"):
        s3.send(Request("GET", "/minio/health/" + name, {}))
    s3.put("/box", VERSIONING, query={"versioning": ""})
    version = s3.put("/box/c").headers["x-amz-version-id"]
    for made in (Upload(s3, "/box/big").query["uploadId"], version):
        check(made[-1] > "f", f"the id {made} may look like a number")


@test
def s3_reads_parts_and_deletes_on_conditions(t):
    _, s3 = box_of(t)
    parts = [make_bytes(PART_BYTES, 1), make_bytes(PART_BYTES + 1, 2), b"end"]
    upload_of(s3, "/box/big", *parts).complete()
    s3.copy("box/big", "/box/copy")
    for number, part in enumerate(parts, 1):
        answer = s3.get("/box/copy", query={"partNumber": number}, wanted=206)
        check_equal(answer.body, part, f"part {number}")
        check_equal(answer.headers["x-amz-mp-parts-count"], "3", "the number of parts")
    s3.get("/box/big", query={"partNumber": 4}, wanted="400 InvalidPart")
    told = s3.get("/box/big", {"x-amz-object-attributes": "ObjectParts"}, query={"attributes": ""})
    check_equal(told.all("ObjectParts/Part/Size"), [str(len(part)) for part in parts], "the sizes")
    s3.put("/box/big", b"small")
    s3.check_content("/box/big", b"small", query={"partNumber": 1}, wanted=206)
    for name, value in (("if-match", '"0"'), ("x-amz-if-match-size", 4),
                        ("x-amz-if-match-last-modified-time", "Thu, 01 Jan 2015 00:00:00 GMT")):
        s3.delete("/box/big", "412 PreconditionFailed", headers={name: value})
        s3.delete("/box/missing", "412 PreconditionFailed" if name == "if-match" else 204,
                  headers={name: value})
    s3.put("/box/missing", headers={"if-match": "*"}, wanted="404 NoSuchKey")
    s3.delete("/box/big", headers={"x-amz-if-match-size": 5})
    s3.ask("POST", "/box", deletion_of(["/copy"]), query={"delete": ""})
    check_equal(s3.keys("/box"), [], "the keys that are left")


@test
def a_delete_prunes_only_the_directories_that_puts_have_made(t):
    ada, s3 = box_of(t)
    ada.ctl("mkdir", "-p", "/s3/box/drop/in")
    for key in ("/box/drop/in/a/b/c", "/box/x/y"):
        s3.put(key, b"content")
        s3.delete(key)
    check_equal(s3.keys("/box"), ["drop/in/"], "the keys that are left")
    ada.ctl("ln", "-s", "v1", "/s3/box/drop/in/latest")
    message = s3.delete("/box", "409 BucketNotEmpty").one("Message")
    check("link" in message and "drop/in/latest" in message, message)


@test
@about_failures
def a_long_copy_keeps_its_connection_alive(t):
    ada, s3 = box_of(t)
    s3.put("/box/a", b"content")
    ada.cluster.freeze("head-1")
    try:
        response = s3.begin(s3.sign("PUT", "/box/b", headers={"x-amz-copy-source": "box/a"}))
    finally:
        ada.cluster.thaw("head-1")
    check_equal(response.status, 200, "the early status")
    answer = Answer(response, response.read())
    check(answer.all("ETag") or answer.all("Code") == ["SlowDown"], answer.body)


def set_rules(s3, bucket, *rules):
    text = "".join(element("Rule", *rule, Status="Enabled") for rule in rules)
    s3.put(bucket, element("LifecycleConfiguration", text), query={"lifecycle": ""})


@test
@shows("deploy/manual/use/s3_buckets.md")
@keeps_history
def lifecycle_rules_remove_what_they_name_and_nothing_else(t):
    ada, s3 = box_of(t, settings="[head]\nlifecycle-day = 1s\n")
    soon = element("Expiration", Days=1)
    for key in ("logs/a/b", "logs.txt", "small", "tagged"):
        tags = "kind=a%20b" if key == "tagged" else "kind=a"
        s3.put("/box/" + key, b"1", {"x-amz-tagging": tags})
    s3.put("/box/large", b"1234")
    ada.ctl("mkdir", "/s3/box/logs/mine")
    Upload(s3, "/box/logs/big")
    Upload(s3, "/box/big")
    set_rules(s3, "/box",
              (soon, element("Filter", Prefix="logs/"),
               element("AbortIncompleteMultipartUpload", DaysAfterInitiation=1)),
              (soon, element("Filter", element("Tag", Key="kind", Value="a b"))),
              (soon, element("Filter", ObjectSizeGreaterThan=3)),
              (element("Expiration", Days=100_000), element("Filter")))
    check("expiry-date" in s3.head("/box/small")["x-amz-expiration"], "the header")
    s3.put("/vault", headers={"x-amz-bucket-object-lock-enabled": "true"})
    until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))
    s3.put("/vault/held", b"1", {"x-amz-object-lock-legal-hold": "ON"})
    s3.put("/vault/locked", b"1", {"x-amz-object-lock-mode": "GOVERNANCE",
                                   "x-amz-object-lock-retain-until-date": until})
    for key in ("free", "free", "removed"):
        s3.put("/vault/" + key, b"1")
    ada.ctl("rm", "/s3/vault/removed")
    set_rules(s3, "/vault", (soon, element("NoncurrentVersionExpiration", NoncurrentDays=1)))
    wait_until(lambda: versions_in(s3, "/vault") == (["held", "locked"], ["held", "locked"]),
               "only the locked versions are left")
    wait_until(lambda: s3.get("/box", query={"uploads": ""}).all("Upload/Key") == ["big"],
               "the end of an upload")
    check_equal(s3.keys("/box"), ["logs.txt", "logs/mine/", "small"], "the keys that are left")


@test
@keeps_history
def a_lifecycle_rule_recalls_the_lease_of_a_mount(t):
    ada, s3 = box_of(t, settings="[head]\nlifecycle-day = 1s\n")
    mount = Mount(ada.cluster)
    administrator(ada.cluster).ctl("tasks", "pause", "lifecycle")
    set_rules(s3, "/box", (element("Expiration", Days=1), element("Filter")))
    mount.run("cd s3/box; mkdir -m 777 cache; echo old > cache/f; cat cache/f; ls cache")
    earn_lease(mount, "s3/box/cache")
    administrator(ada.cluster).ctl("tasks", "resume", "lifecycle")
    wait_until(lambda: "cache/f" not in s3.keys("/box"), "that the rule removes the file")
    check_equal(os.listdir(mount / "s3/box/cache"), [], "what the mount lists")


@test
@release
@separate_daemons
@keeps_history
def a_lifecycle_pass_over_a_million_keys_takes_no_more_memory_at_its_end(t):
    ada, s3 = box_of(t, settings="[head]\nlifecycle-day = 1s\ntable-memory = 8M\n")
    mount = Mount(ada.cluster, "write-back")
    for directory in range(100):
        os.mkdir(mount / f"s3/box/{directory:02}")
        for file in range(10_000):
            os.mknod(mount / f"s3/box/{directory:02}/{file}", 0o644)
    mount.run(f"chown {os.stat(mount / 's3/box').st_uid} s3/box/* && sync .", seconds=600)
    s3 = s3_of(ada)  # the gateway has closed the idle connection
    set_rules(s3, "/box", (element("Expiration", Days=1), element("Filter")))
    head = ada.cluster.pid("head-1")
    peaks = []
    for last in range(9, 100, 10):
        query = {"list-type": 2, "prefix": f"{last:02}/", "max-keys": 2}
        wait_until(lambda: len(s3.get("/box", query=query).all("Contents/Key")) < 2,
                   f"the expiry of {query['prefix']}", 900)
        peaks.append(status_field(head, "VmHWM") // 1024)
    t.note(f"most MiB of the head after each 100,000 keys: {peaks}")
    check(peaks[-1] - peaks[1] <= 16, f"the memory grew: {peaks}")
    wait_until(lambda: all(key.endswith("/") for key in s3.keys("/box")), "the last keys", 60)
