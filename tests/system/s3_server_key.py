"""SSE-S3 in plain pools."""
import os

from cold_data import add_pool, pools_of
from encrypted import SECRET, found_in, secret_bytes
from marks import about_failures, keeps_history, shows
from packing import packing, wait_packed
from people import GOOD_PASSWORD, administrator, first_password
from rebuild import dfsd_head, lose_heads
from s3_browsers import form, signed_fields
from s3_client import PART_BYTES, Upload, element, s3_cluster, s3_of
from support import MIB, check, check_equal, make_bytes, test, wait_until, write_bytes

CIPHER = "x-amz-server-side-encryption"
ASKS = {CIPHER: "AES256"}
SIZES = (0, 100, 3000, 50_000, 2 * MIB)  # on the heads, in a pack and in blocks, if it were plain


def check_encrypted(s3, contents):
    for path, content in contents.items():
        answer = s3.get(path)
        check_equal((answer.headers.get(CIPHER), answer.body), ("AES256", content), path)


def put_in_each_way(s3, bucket, headers):
    contents = {f"{bucket}/{size}": secret_bytes(size) for size in SIZES}
    for path, content in contents.items():
        check_equal(s3.put(path, content, headers).headers[CIPHER], "AES256", f"the put of {path}")
    s3.put(f"{bucket}/copy", b"", {"x-amz-copy-source": f"{bucket}/3000"} | headers)
    s3.put(f"{bucket}/turned", b"", {"x-amz-copy-source": "/open/plain"} | headers)
    upload = Upload(s3, f"{bucket}/parts", headers)
    upload.put(1, secret_bytes(PART_BYTES))
    upload.copy(2, "/open/plain", 1, 10)
    upload.complete()
    return contents | {f"{bucket}/copy": secret_bytes(3000), f"{bucket}/turned": make_bytes(2000),
                       upload.path: secret_bytes(PART_BYTES) + make_bytes(2000)[1:11]}


def rebuild(t, cluster):
    """The heads lose all but their keys."""
    identity = cluster.status()["cluster"]
    lose_heads(cluster)
    cluster.kill_at_once([name for name in cluster.names if not name.startswith("head-")])
    dfsd_head(t, cluster, "head-1", "--rebuild", identity)
    lines = f"{first_password(cluster)}\n{GOOD_PASSWORD}\n".encode()
    passwords = write_bytes(t.path("passwords"), lines)
    cluster.ctl("login", "admin", "--password-file", passwords)
    cluster.ctl("passwd", "--password-file", passwords)
    token = cluster.ctl("node", "token", "--uses", "2").out
    write_bytes(os.path.join(cluster.directory, "conf", "join-token"), token.encode())
    for name in ("storage-1", "storage-2"):
        cluster.start(name)
    cluster.ctl("rebuild", "--nodes", "2")


@test
@shows("deploy/manual/use/s3_encryption.md")
@about_failures
@keeps_history
def s3_encrypts_in_a_plain_pool_and_a_rebuild_needs_no_export(t):
    cluster = s3_cluster(t, storages=2, prepare=packing())
    admin = administrator(cluster)
    s3 = s3_of(admin)
    for bucket in ("/open", "/box"):
        s3.put(bucket)
    check(CIPHER not in s3.put("/open/plain", make_bytes(2000)).headers, "a plain put")
    contents = put_in_each_way(s3, "/open", ASKS)
    s3.put("/box", element("ServerSideEncryptionConfiguration", element(
        "Rule", element("ApplyServerSideEncryptionByDefault", SSEAlgorithm="AES256"))),
        query={"encryption": ""})
    contents |= put_in_each_way(s3, "/box", {})
    s3.send(form({"key": "form"} | signed_fields(s3, 4, [{"key": "form"}]), SECRET), 204)
    contents["/box/form"] = SECRET
    check_encrypted(s3, contents)
    check_equal(cluster.get_bytes("/s3/box/3000"), secret_bytes(3000), "what dfsctl reads")

    admin.ctl("pool", "set", "default", "--replicas", "2")
    add_pool(cluster, "cold", "--replicas", "1")
    contents["/open/cold"] = secret_bytes(700)
    s3.put("/open/cold", secret_bytes(700), ASKS | {"x-amz-storage-class": "COLD"})
    for name, change in (("sum", {"x-amz-checksum-algorithm": "SHA256"}),
                         ("class", {"x-amz-storage-class": "COLD"})):
        s3.put(f"/open/{name}", b"", {"x-amz-copy-source": "/box/3000"} | change)
        contents[f"/open/{name}"] = secret_bytes(3000)
    admin.ctl("pool", "move", "/s3/box", "--to", "cold")
    for path in ("/open/cold", "/box/100", "/box/parts"):
        wait_until(lambda: pools_of(cluster, "/s3" + path) == {"cold"}, f"{path} is cold")
    wait_packed(cluster)
    wait_until(lambda: cluster.status()["health"] == "ok", "the second copies")
    check_encrypted(s3, contents)
    check_equal(found_in(cluster, "", [SECRET]), set(), "what the disks show")

    rebuild(t, cluster)
    for path in ("/open/100", "/open/cold", f"/open/{2 * MIB}", "/box/form"):
        check_equal(cluster.get_bytes("/s3" + path), contents[path], f"{path} after the rebuild")
