"""SSE-C, and the default encryption of a bucket."""
import base64
import errno
import hashlib
import io
import os
import zipfile

from encrypted import SECRET, secret_bytes
from gateway_client import basic, log_in_administrator
from leasing import earn_lease
from marks import about_failures, keeps_history, shows
from mounting import Mount, fails_with, need_fuse, token_for_others
from people import DENIED, administrator
from rebuild import replace_heads
from s3_browsers import form, signed_fields
from s3_client import PART_BYTES, S3, Upload, checksum, element, etag_of, s3_cluster, s3_of
from support import MIB, check, check_equal, read_bytes, test, wait_until, write_bytes

CIPHER = "x-amz-server-side-encryption"
OWN = CIPHER + "-customer-"
KEY, OTHER_KEY = hashlib.sha256(b"one").digest(), hashlib.sha256(b"two").digest()
MISFIT, WRONG = "400 InvalidRequest", "400 InvalidArgument"
GUESSED = 8
WITH_SUMS = {"x-amz-checksum-mode": "ENABLED"}


def text_of(data):
    return base64.b64encode(data).decode()


def headers_for(key, prefix=OWN):
    return {prefix + "algorithm": "AES256", prefix + "key": text_of(key),
            prefix + "key-md5": text_of(hashlib.md5(key).digest())} if key else {}


def copying(source, key, target_key):
    prefix = "x-amz-copy-source-server-side-encryption-customer-"
    return {"x-amz-copy-source": source} | headers_for(key, prefix) | headers_for(target_key)


KEYED, OTHER = headers_for(KEY), headers_for(OTHER_KEY)


def check_needs(s3, path, content, key=KEY):
    answer = s3.get(path, headers_for(key))
    check_equal(answer.body, content, f"the content of {path}")
    check_equal((answer.headers.get(OWN + "key-md5"), answer.headers.get(CIPHER)),
                (headers_for(key)[OWN + "key-md5"], None), f"the encryption of {path}")
    s3.get(path, wanted=MISFIT)
    s3.get(path, OTHER if key == KEY else KEYED, wanted=WRONG)


def each_size_needs_its_key(s3):
    for size in (0, 300, MIB + 1):
        data, path = secret_bytes(size), f"/box/{size}"
        sums = {"x-amz-checksum-sha256": checksum("sha256", data)}
        stored = s3.put(path, data, KEYED | sums)
        check(stored.headers["etag"] != etag_of(data), "the ETag is the MD5 sum")
        check_needs(s3, path, data)
        told = s3.ask("HEAD", path, headers=KEYED | WITH_SUMS).headers
        check_equal({name: told[name] for name in sums}, sums, "the checksum")
        s3.ask("HEAD", path, wanted=400)
    s3.check_content(path, data[MIB - 99:], headers=KEYED | {"range": f"bytes={MIB - 99}-"},
                     wanted=206)
    wish, query = {"x-amz-object-attributes": "ObjectSize"}, {"attributes": ""}
    check_equal(s3.get(path, KEYED | wish, query=query).one("ObjectSize"), str(size), "the size")
    s3.get(path, wish, query=query, wanted=MISFIT)
    s3.get(path, query={"tagging": ""})
    fields = {"key": "form", **KEYED}
    fields |= signed_fields(s3, 4, [{name: value} for name, value in fields.items()])
    s3.another().send(form(fields, data), 204)
    check_needs(s3, "/box/form", data)


def bad_keys_store_nothing(s3):
    s3.put("/box/plain", b"plain")
    s3.get("/box/plain", KEYED, wanted=MISFIT)
    for missing in KEYED:
        s3.put("/box/plain", b"x", {k: v for k, v in KEYED.items() if k != missing}, wanted=WRONG)
    for headers, outcome in (
            (headers_for(KEY[1:]), WRONG), (KEYED | {OWN + "key": "?"}, WRONG),
            (KEYED | {OWN + "key": text_of(OTHER_KEY)}, WRONG), (KEYED | {CIPHER: "AES256"}, WRONG),
            (KEYED | {OWN + "algorithm": "AES192"}, "400 InvalidEncryptionAlgorithmError"),
            (copying("/box/300", None, KEY), MISFIT), (copying("/box/300", OTHER_KEY, KEY), WRONG)):
        s3.put("/box/plain", b"", headers, wanted=outcome)
    s3.check_content("/box/plain", b"plain")


def parts_and_copies_get_the_key_of_their_target(s3):
    first, last = secret_bytes(PART_BYTES), secret_bytes(300)
    upload = Upload(s3, "/box/joined", OTHER | {"x-amz-checksum-algorithm": "SHA256"})
    upload.put(2, b"x", wanted=MISFIT)
    upload.put(2, b"x", KEYED, wanted=WRONG)
    upload.put(1, first, OTHER)
    upload.etags[2] = s3.put(upload.path, b"", copying("/box/300", KEY, OTHER_KEY),
                             query=upload.part_query(2)).one("ETag")
    check_equal(s3.get(upload.path, OTHER, query=upload.query).all("Part/ChecksumSHA256"),
                [checksum("sha256", first), checksum("sha256", last)], "the sums of the parts")
    upload.complete(wanted=MISFIT)
    check_equal(upload.complete(OTHER).body, upload.complete(OTHER).body, "the repeated answer")
    check_needs(s3, upload.path, first + last, OTHER_KEY)
    part = s3.get(upload.path, OTHER, query={"partNumber": 2}, wanted=206)
    check_equal((part.body, part.headers["x-amz-checksum-sha256"]),
                (last, checksum("sha256", last)), "the second part")
    upload = Upload(s3, "/box/range", OTHER)
    headers = copying("/box/joined", OTHER_KEY, OTHER_KEY)
    headers["x-amz-copy-source-range"] = "bytes=3-9"
    upload.etags[1] = s3.put(upload.path, b"", headers, query=upload.part_query(1)).one("ETag")
    upload.complete()
    check_needs(s3, upload.path, first[3:10], OTHER_KEY)
    s3.put("/box/same", b"", copying("/box/300", KEY, KEY))
    check_needs(s3, "/box/same", last)
    s3.put("/box/same", b"", copying("/box/same", KEY, OTHER_KEY))
    check_needs(s3, "/box/same", last, OTHER_KEY)
    s3.put("/box/turned", b"", copying("/box/plain", None, KEY))
    check_needs(s3, "/box/turned", b"plain")
    s3.put("/box/turned", b"", copying("/box/turned", KEY, None))
    s3.check_content("/box/turned", b"plain")


def versions_keep_their_keys(s3):
    s3.put("/box", element("VersioningConfiguration", Status="Enabled"), query={"versioning": ""})
    first = {"versionId": s3.put("/box/v", b"first", KEYED).headers["x-amz-version-id"]}
    second = {"versionId": s3.put("/box/v", b"second", OTHER).headers["x-amz-version-id"]}
    s3.check_content("/box/v", b"first", headers=KEYED, query=first)
    s3.get("/box/v", OTHER, query=first, wanted=WRONG)
    s3.delete("/box/v", query=second)
    check_needs(s3, "/box/v", b"first")
    s3.delete("/box/v")


def other_doors_refuse_the_bytes(admin, s3):
    cluster, browser = admin.cluster, log_in_administrator(admin.cluster)
    for path in ("/s3/box/300", "/s3/box/joined"):
        check("SSE-C" in admin.ctl("cat", path, wanted=DENIED).err, "cat does not name SSE-C")
        admin.ctl("truncate", "-s", "9", path, wanted=DENIED)
        check(b"SSE-C" in browser.api("GET", "files", path, wanted=403).body, "REST does not")
        browser.ask("GET", "/dav" + path, headers=basic("admin", admin.password), wanted=403)
        cluster.blocks(path)
    archive = zipfile.ZipFile(io.BytesIO(browser.api("GET", "zip", "/s3/box").body))
    with_bytes = [each.filename for each in archive.infolist() if each.file_size]
    check_equal(with_bytes[:-1], ["box/plain", "box/turned"], "the files in the archive")
    check(b"box/joined" in archive.read(with_bytes[-1]), "the archive hides what it left out")
    admin.ctl("snapshot", "create", "before", "/s3/box")
    admin.ctl("mv", "/s3/box/300", "/s3/box/moved")
    admin.ctl("rm", "/s3/box/joined")
    admin.ctl("cp", "--at", "snapshot:before", "/s3/box/300", "/s3/box/back")
    for path in ("/box/moved", "/box/back"):
        check_needs(s3, path, secret_bytes(300))
    report = cluster.ctl("--json", "fsck").report
    check_equal((report["findings"], report["versions"]), (0, 1), "the result of fsck")


def no_disk_or_log_has_a_secret(cluster):
    data = secret_bytes(300)
    secrets = [SECRET, KEY, text_of(KEY).encode(), KEYED[OWN + "key-md5"].encode(),
               etag_of(data).strip('"').encode(), checksum("sha256", data).encode()]
    for folder, _, files in os.walk(cluster.directory):
        for path in filter(os.path.isfile, (os.path.join(folder, name) for name in files)):
            held = read_bytes(path)
            check_equal([each for each in secrets if each in held], [], f"the secrets in {path}")


@test
@shows("deploy/manual/use/s3_encryption.md")
@about_failures
@keeps_history
def s3_objects_with_a_customer_key_open_with_it_alone(t):
    cluster = s3_cluster(t, settings="[gateway]\ns3-access-log = true\n")
    admin = administrator(cluster)
    s3 = s3_of(admin)
    s3.put("/box")
    each_size_needs_its_key(s3)
    bad_keys_store_nothing(s3)
    parts_and_copies_get_the_key_of_their_target(s3)
    versions_keep_their_keys(s3)
    other_doors_refuse_the_bytes(admin, s3)
    cluster.kill_at_once(["head-1", "storage-1"])
    no_disk_or_log_has_a_secret(cluster)


@test
def a_mount_names_the_missing_customer_key(t):
    need_fuse()
    cluster = s3_cluster(t)
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    s3.put("/box/a", b"secret", KEYED)
    mount = Mount(cluster, token_for_others(cluster), "write-back")
    earn_lease(mount, "s3/box")
    path = mount / "s3/box/a"
    for flags in os.O_RDONLY, os.O_WRONLY:
        with fails_with(errno.ENOKEY):
            os.open(path, flags)
    with fails_with(errno.ENOKEY):
        read_bytes(path)
    with fails_with(errno.ENOKEY), open(path, "ab") as file:
        file.write(b"x")
    check_needs(s3, "/box/a", b"secret")
    os.remove(path)
    write_bytes(path, b"plain")
    s3.check_content("/box/a", b"plain")


@test
@shows("deploy/manual/use/s3_encryption.md")
@about_failures
@keeps_history
def the_default_encryption_keeps_plain_objects_out(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False, s3=True)
    s3, query = S3(cluster.s3_url(), "anybody", "anything"), {"encryption": ""}
    setting = element("ServerSideEncryptionConfiguration", element(
        "Rule", element("ApplyServerSideEncryptionByDefault", SSEAlgorithm="AES256")))
    s3.put("/box")
    s3.put("/box", setting, query=query, wanted="501 NotImplemented")
    cluster.ctl("pool", "create", "safe", "--replicas", "1", "--encrypted")
    cluster.ctl("setattr", "--pool", "safe", "/s3/box")
    wait_until(lambda: cluster.status()["health"] == "ok", "the new pool is ready")
    s3.put("/box", setting.replace("AES256", "aws:kms"), query=query, wanted="501 NotImplemented")
    s3.put("/box", setting, query=query)
    check_equal(s3.put("/box/a", b"x").headers[CIPHER], "AES256", "the encryption")
    s3.put("/box/a", b"secret", KEYED)
    check_needs(s3, "/box/a", b"secret")
    cluster.ctl("setattr", "--pool", "default", "/s3/box")
    check_equal(s3.get("/box", query=query).one("Rule/*/SSEAlgorithm"), "AES256", "the setting")
    s3.put("/box/b", b"x", wanted="501 NotImplemented")
    s3.ask("POST", "/box/b", query={"uploads": ""}, wanted="501 NotImplemented")
    s3.put("/box/b", b"secret", KEYED)
    s3.delete("/box", query=query)
    s3.get("/box", query=query, wanted="404 ServerSideEncryptionConfigurationNotFoundError")
    s3.put("/box/c", b"x")
    replace_heads(t, cluster, cluster.status()["cluster"])
    cluster.wait_nodes("up", 1)
    cluster.ctl("rebuild", "--nodes", "1", wanted=GUESSED)  # the encrypted pool hid its paths
    check_needs(s3.another(), "/box/b", b"secret")
