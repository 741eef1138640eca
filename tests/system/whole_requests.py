"""A request that has begun ends whole, and each door obeys the settings of a bucket."""
import http.client
import io
import time
import zipfile

import gateway_uploads
from fair_shares import SlowPut, bearer_of, slow_s3_put
from gateway_client import Browser, address_of, log_in_administrator
from marks import mostly_waits
from s3_client import element, s3_of, upload_of
from s3_files import set_versioning
from s3_keys import ENDED, Issuer, OfRole, policy_file, wait_for
from s3_policies import DENIED, Scene, set_policy, statement
from support import MIB, check, check_equal, make_bytes, test, wait_until

CIPHER = "x-amz-server-side-encryption"
DOORS = ("/api/v1/files", "/dav")
LARGE = 48 * MIB  # more than sockets and windows hold
SKEW_SECONDS = 30  # the heads take a ticket for so long after its end


def rest_of(response):
    check_equal(response.status, 200, "the status of a download")
    try:
        return response.read()
    except http.client.IncompleteRead as cut:
        return cut.partial


def begin_get(s3, path):
    return s3.another().begin(s3.sign("GET", path))


@test
@mostly_waits
def a_request_outlives_its_key_but_not_the_locking_of_its_user(t):
    scene, issuer, data = Scene(t), Issuer(t), make_bytes(MIB, 1) * (LARGE // MIB)
    scene.other.put("/evas")
    for s3, path in ((scene.owner, "/box/big"), (scene.other, "/evas/big")):
        upload_of(s3, path, data[:LARGE // 2], data[LARGE // 2:]).complete()
    set_policy(scene.owner, statement("Allow", "eva", "s3:GetObject"))
    scene.admin.ctl("settings", "set", *(
        f"sts-role={user}=issuer={issuer.url} audience=zdfs subject=job user={user}"
        for user in ("ada", "eva")))
    token = issuer.key.token({"iss": issuer.url, "aud": "zdfs", "sub": "job"})
    bearer = bearer_of(scene.ada, "--lasts", "10s")
    keys = [s3_of(scene.ada, "--lasts", "10s"),
            OfRole(scene.nobody, "ada", token, DurationSeconds=10)]
    gets = [Browser(scene.cluster).begin("GET", door + "/s3/box/big", None, bearer)
            for door in DOORS] + [begin_get(key, "/box/big") for key in keys]
    puts = [SlowPut(address_of(scene.cluster)[1:], "/dav/s3/box/late", 2 * MIB, bearer),
            *(slow_s3_put(key, "/box/late", 2 * MIB) for key in keys)]
    feed = Browser(scene.cluster).begin("GET", "/api/v1/events?path=/s3/box", None, bearer)
    of_eva = [OfRole(scene.nobody, "eva", token, DurationSeconds=each) for each in (10, 3600)]
    cut = [begin_get(key, "/evas/big") for key in of_eva] + [begin_get(scene.other, "/box/big")]
    refused = slow_s3_put(of_eva[1], "/evas/late", 1)
    wait_for(of_eva[0], "/evas/none", ENDED)
    scene.admin.ctl("user", "lock", "eva")
    time.sleep(SKEW_SECONDS + 2)
    rest_of(feed)  # it has ended with its token
    Browser(scene.cluster).ask("GET", "/dav/s3/box/file", None, bearer, 401)
    for key in keys:
        key.get("/box/file", wanted=ENDED)
    check_equal([put.send(data[:2 * MIB]) for put in puts], [201, 200, 200], "the ends of puts")
    check_equal([rest_of(get) == data for get in gets], [True] * 4, "which downloads are whole")
    check_equal([len(rest_of(get)) < LARGE for get in cut], [True] * 3, "which ones are cut")
    check_equal(refused.send(b"x"), 403, "the put of the locked user")


@test
def a_download_of_unchanged_files_needs_no_history(t):
    scene, data = Scene(t), make_bytes(MIB, 2) * (LARGE // MIB)
    scene.admin.ctl("settings", "set", "history-retention=1s")
    admin, bearer = log_in_administrator(scene.cluster), bearer_of(scene.admin)
    for path, content in (("/films/a", data), ("/films/z/b", b"b"), ("/replaced", data)):
        admin.api("PUT", "files", path, content, wanted=201, parents=1)
    targets = [door + "/films/a" for door in DOORS] + ["/api/v1/zip/films", "/dav/replaced"]
    *gets, archive, replaced = (Browser(scene.cluster).begin("GET", target, None, bearer)
                                for target in targets)
    admin.ask("DELETE", "/dav/replaced", None, bearer, 204)
    stored = admin.api("PUT", "files", "/replaced", bytes(LARGE), wanted=201)
    index = stored.json["receipt"]["index"]

    def has_passed():
        scene.owner.put("/box/file", b"other work")
        return admin.api("GET", "files", "/films/z/b", wanted=None, at=index).status == 410
    wait_until(has_passed, "history has passed the beginning of the downloads")
    check_equal([rest_of(get) == data for get in gets], [True] * 2, "which downloads are whole")
    files = zipfile.ZipFile(io.BytesIO(rest_of(archive)))
    check((files.read("films/a"), files.read("films/z/b")) == (data, b"b"), "the archive differs")
    check(data.startswith(rest_of(replaced)), "a download has bytes of another file")


@test
def a_default_encryption_spares_begun_uploads_and_binds_each_door(t):
    scene, data = Scene(t), make_bytes(5 * MIB, 3)
    s3 = scene.owner
    parts = upload_of(s3, "/box/parts", data)
    puts = {size: slow_s3_put(s3, f"/box/{size}", size) for size in (9, 30_000, MIB, 2 * MIB)}
    s3.put("/box", element("ServerSideEncryptionConfiguration", element("Rule", element(
        "ApplyServerSideEncryptionByDefault", SSEAlgorithm="AES256"))), query={"encryption": ""})
    parts.put(2, b"end")
    check(CIPHER not in parts.complete().headers, "plain parts are called encrypted")
    s3.check_content("/box/parts", data + b"end")
    for size, put in puts.items():
        check_equal(put.send(data[:size]), 200, f"the end of a put of {size} bytes")
        s3.check_content(f"/box/{size}", data[:size])

    def check_encrypted(key, content):
        check_equal(s3.head("/box/" + key).get(CIPHER), "AES256", f"the encryption of {key}")
        s3.check_content("/box/" + key, content)
    upload_of(s3, "/box/later", data, b"end").complete()
    check_encrypted("later", data + b"end")
    ada, bearer = Browser(scene.cluster).log_in("ada", scene.ada.password), bearer_of(scene.ada)
    scene.admin.ctl("ln", "-s", "/s3/box", "/link")
    for number, place in enumerate(("/api/v1/files/s3/box", "/dav/s3/box", "/api/v1/files/link")):
        for size in (9, 30_000, 2 * MIB):
            ada.ask("PUT", f"{place}/{number}-{size}", data[:size], bearer, 201)
            check_encrypted(f"{number}-{size}", data[:size])
    url, _ = gateway_uploads.begin(ada, "/s3/box/d/continued", 2 * len(data) + 3)
    gateway_uploads.send(ada, url, 0, data * 2)
    gateway_uploads.send(ada, url, 2 * len(data), b"end")
    check_encrypted("d/continued", data * 2 + b"end")
    s3.put("/plain")
    ada.api("PUT", "files", "/s3/plain/a", b"a", wanted=201)
    check(CIPHER not in s3.head("/plain/a"), "a bucket without a default encrypts")


@test
def a_reader_of_an_object_reads_its_latest_version_by_id(t):
    scene = Scene(t)
    set_versioning(scene.owner, "/box", "Enabled")
    former, latest = ({"versionId": scene.owner.put("/box/a", text).headers["x-amz-version-id"]}
                      for text in (b"former", b"latest"))
    program = s3_of(scene.ada, "--policy", policy_file(t, statement("Allow", None, "s3:GetObject")))
    scene.other.get("/box/a", query=latest, wanted=DENIED)
    public = statement("Allow", "*", "s3:GetObject")
    set_policy(scene.owner, public)
    readers = (program, scene.other, scene.nobody)
    for reader in readers:
        reader.check_content("/box/a", b"latest", query=latest)
        reader.check_content("/box/file", b"content", query={"versionId": "null"})
        reader.get("/box/a", query=former, wanted=DENIED)
        reader.delete("/box/a", query=latest, wanted=DENIED)
    scene.other.put("/evas")
    scene.other.copy("/box/a?versionId=" + latest["versionId"], "/evas/a")
    scene.other.copy("/box/a?versionId=" + former["versionId"], "/evas/a", wanted=DENIED)
    scene.owner.delete("/box/a")
    set_policy(scene.owner, public, statement("Deny", "*", "s3:GetObject", ["box/file"]))
    for reader in readers:
        reader.get("/box/a", query=latest, wanted=DENIED)
        reader.get("/box/file", query={"versionId": "null"}, wanted=DENIED)
