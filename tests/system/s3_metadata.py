"""S3 sends a checksum, an encoding and other metadata only with the content that they describe."""
import os

from gateway_client import log_in_administrator
from marks import keeps_history
from mounting import Mount, need_fuse, token_for_others
from people import administrator
from s3_client import PART_BYTES, Upload, checksum, element, s3_cluster, s3_of
from support import Skipped, check, check_equal, make_bytes, test, write_bytes

DESCRIBED = {"content-encoding": "gzip", "x-amz-meta-md5": "of the old content"}
OLD = b"old content"


def put_described(s3, key, content=OLD, algorithm="crc32"):
    told = DESCRIBED | {f"x-amz-checksum-{algorithm}": checksum(algorithm, content)}
    s3.put("/box/" + key, content, told)
    return told


def description(s3, key):
    return {name: value for name, value in s3.head("/box/" + key).items()
            if name in DESCRIBED or name.startswith("x-amz-checksum-") and "type" not in name}


def check_description(s3, key, wanted):
    check_equal(description(s3, key), wanted, f"the headers of {key}")


def start(t):
    cluster = s3_cluster(t)
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    return cluster, s3


def upload_by_tus(browser, path, content):
    begun = browser.api("POST", "uploads", path, headers={"Upload-Length": str(len(content))},
                        wanted=201)
    browser.ask("PATCH", begun.headers["location"], content, {"Upload-Offset": "0"}, 204)


@test
@keeps_history
def s3_metadata_follows_its_content_through_dfsctl_and_rest(t):
    cluster, s3 = start(t)
    browser, local = log_in_administrator(cluster), t.path("local")
    told = put_described(s3, "first")
    cluster.ctl("snapshot", "create", "before", "/s3/box")
    cluster.ctl("get", "-a", "/s3/box/first", local)
    if "user.s3.content-encoding" not in os.listxattr(local):
        raise Skipped("the temporary directory keeps no extended attributes")
    new = write_bytes(t.path("new"), OLD.upper())
    writers = {"tus": lambda path: upload_by_tus(browser, path, OLD.upper()),
               "rest": lambda path: browser.api("PUT", "files", path, OLD.upper()),
               "put": lambda path: cluster.ctl("put", new, path),
               "append": lambda path: cluster.ctl("append", new, path),
               "truncate": lambda path: cluster.ctl("truncate", "-s", "0", path)}
    for key, write in writers.items():
        cluster.ctl("put", "-a", local, "/s3/box/" + key)
        check_description(s3, key, told)
        write("/s3/box/" + key)
        check_description(s3, key, {})
    # No copy makes stale metadata fresh, and tags work beside it.
    s3.copy("/box/put", "/box/by-s3")
    cluster.ctl("cp", "-a", "/s3/box/put", "/s3/box/by-dfsctl")
    tags = element("Tagging", element("TagSet", element("Tag", Key="a", Value="b")))
    for key in ("by-s3", "by-dfsctl"):
        s3.put("/box/" + key, tags, query={"tagging": ""})
        check_equal(s3.head("/box/" + key).get("x-amz-tagging-count"), "1", "the tags")
        check_description(s3, key, {})
    s3.copy("/box/first", "/box/by-s3")
    cluster.ctl("cp", "/s3/box/first", "/s3/box/by-dfsctl")
    upload_by_tus(browser, "/s3/box/first", b"newer")
    check_description(s3, "first", {})
    cluster.ctl("restore", "--at", "snapshot:before", "/s3/box/first")
    for key in ("by-s3", "by-dfsctl", "first"):
        check_description(s3, key, told)


@test
def s3_metadata_follows_its_content_through_a_mount(t):
    need_fuse()
    cluster, s3 = start(t)
    mount = Mount(cluster, token_for_others(cluster))
    told, other = put_described(s3, "first"), put_described(s3, "other", b"another one", "sha1")
    upload = Upload(s3, "/box/joined", DESCRIBED)
    upload.put(1, make_bytes(PART_BYTES))
    upload.put(2, b"end")
    upload.complete()
    s3.put("/box/plain", b"other bytes")
    unsure = {"x-amz-meta-md5": DESCRIBED["x-amz-meta-md5"]}
    for key, script, wanted in (
            ("copied", "cp -a first copied", told),
            ("synced", "rsync -aX first synced", told),
            ("parts", "cp -a joined parts", DESCRIBED),
            ("parts", "printf x >> parts", {}),
            ("longer", "cp -a first longer; printf x >> longer", {}),
            ("cut", "cp -a first cut; truncate -s 3 cut", {}),
            ("same-size", "rsync -aX first same-size; printf 'OLD CONTENT' > same-size", {}),
            ("edited", "cp -a first edited; printf x | dd conv=notrunc of=edited", unsure),
            ("copied", "cp -a other copied", other),
            ("plain", "cp --attributes-only --preserve=xattr first plain", {}),
            ("own", "echo > own; setfattr -n user.s3.content-encoding -v br own",
             {"content-encoding": "br"}),
            ("first", "setfattr -n user.s3.content-encoding -v br first",
             told | {"content-encoding": "br"})):
        mount.run(f"cd s3/box; {script}")
        check_description(s3, key, wanted)


@test
def s3_metadata_without_a_binding_stays_with_its_object(t):
    """As gateways stored it that knew no binding."""
    need_fuse()
    cluster, s3 = start(t)
    mount = Mount(cluster, token_for_others(cluster))
    for algorithm in ("crc32", "crc32c"):
        told = put_described(s3, algorithm, algorithm=algorithm)
        os.removexattr(mount / f"s3/box/{algorithm}", "user.s3.content")
        check_description(s3, algorithm, told)
        for key, edit in (("longer", "printf x >> longer"), ("empty", ": > empty")):
            mount.run(f"cd s3/box; rm -f {key}; cp -a {algorithm} {key}; {edit}")
            left = set(description(s3, key))
            check(left <= {"x-amz-meta-md5"}, f"{key} after {algorithm} has {left}")
    mount.run("cd s3/box; cp -a crc32c copied")
    check_description(s3, "copied", told)
    upload_by_tus(log_in_administrator(cluster), "/s3/box/crc32", b"newer")
    check_description(s3, "crc32", {})
