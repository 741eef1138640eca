"""Data of release 5b61899, which had mounts, S3 and WebDAV, opened by the programs of today."""
import hashlib
import os
import re
import stat
import time
import urllib.parse

from gateway_client import Browser, basic
from marks import about_failures, keeps_history, separate_daemons, shows
from mounting import Mount, token_for_others
from people import DENIED, Person
from released import change_through, manifest_of, unpack
from repair import wait_whole
from s3_client import S3
from support import check, check_equal, make_bytes, read_bytes, test

keeps_history.whole_file(__name__)

VERSION = "5b61899"


def open_cluster(t):
    return t.cluster(prepare=lambda each: unpack(each, VERSION), heads=1, storages=2, replicas=2,
                     secure=True, s3=True)


def kept(cluster, name):
    """A password or a key that lies in the archive."""
    return read_bytes(os.path.join(cluster.directory, name)).decode().strip()


def sums_of(prefix):
    """The SHA-256 of each name in the manifest that begins so."""
    sums = {path: wanted for wanted, path in manifest_of(VERSION) if path.startswith(prefix)}
    check(sums, f"the manifest has nothing with {prefix}")
    return sums


def check_sum(content, wanted, what):
    check_equal(hashlib.sha256(content).hexdigest(), wanted, what)


def check_told(cluster, command, *patterns):
    told = cluster.ctl(*command.split()).out
    for pattern in patterns:
        check(re.search(pattern, told, re.M), f"{pattern} in what {command} tells: {told}")


def check_files(t, cluster):
    for path, wanted in sums_of("/").items():
        check_sum(cluster.get_bytes(path), wanted, path)
    for name, wanted in sums_of("monday:").items():
        cluster.ctl("get", "--at", "snapshot:monday", name.removeprefix("monday:"), t.path("got"))
        check_sum(read_bytes(t.path("got")), wanted, name)
    wait_whole(cluster)
    cluster.ctl("fsck")


def check_attributes(t, cluster):
    tiny = cluster.ctl("--json", "stat", "/posix/tiny").report
    check_equal((tiny["uid"], tiny["gid"], tiny["mode"]), (4321, 2002, "4751"), "/posix/tiny")
    cluster.ctl("get", "/posix/tiny", t.path("tiny"))
    check_equal(os.stat(t.path("tiny")).st_mtime_ns, 1_234_567_890_123_456_789, "its time")
    check_told(cluster, "ls -l /posix", "^p.* fifo$", "^c.*240, *77.* device$", "^s.* socket$")
    check_told(cluster, "ls -l /link", "link -> plain/4097")
    check_told(cluster, "--json stat /posix/other/second-name", '"links":3[,}]')
    check_told(cluster, "xattr get /posix/small user.shop", "^corner$")
    check_told(cluster, "xattr get /posix/small trusted.mark", "^for root$")
    binary = cluster.ctl("xattr", "get", "/posix/small", "user.binary")
    check_equal(read_bytes(binary.out_path), bytes(range(256)), "an attribute with all bytes")
    check_told(cluster, "acl get /plain", "user:eva:r-x")
    check_told(cluster, "quota show", "/full", "eva")
    check_told(cluster, "snapshot list", "monday")
    check_told(cluster, "--json pool list", '"name":"secret"[^}]*"encrypted":true')
    refused = cluster.begin("cp", "/full/most", "/full/again")
    check(refused.wait() != 0 and "quota" in refused.err, f"a copy over the quota: {refused.err}")


def check_users(cluster):
    eva, ada, otto = (Person(cluster, name) for name in ("eva", "ada", "otto"))
    for person, wanted in ((eva, 0), (ada, 0), (otto, DENIED)):
        person.login(kept(cluster, f"{person.name}-password"), wanted)
    check(eva.ctl("cat", "/team/plan").out.startswith("/team/plan 0"), "eva reads by her group")
    ada.ctl("cat", "/team/plan", wanted=DENIED)


@test
@shows("deploy/manual/operate/upgrading.md")
@about_failures
def data_of_5b61899_open_and_take_changes(t):
    cluster = open_cluster(t)
    check_files(t, cluster)
    check_attributes(t, cluster)
    check_users(cluster)
    # The nodes write into a segment that is in its second use.
    new = make_bytes(600_000)
    cluster.put_bytes(new, "/plain/new")
    cluster.stop("head-1")
    cluster.start("head-1")
    cluster.wait_nodes("up", 2)
    check_files(t, cluster)
    cluster.put_bytes(new, "/posix/third-name")
    before = cluster.get_bytes("/posix/many-slices")
    cluster.ctl("append", t.source(5000), "/posix/many-slices")
    for path, wanted in (("/plain/new", new), ("/posix/first-name", new),
                         ("/posix/many-slices", before + read_bytes(t.source(5000)))):
        check(cluster.get_bytes(path) == wanted, f"the content of {path}")
    wait_whole(cluster)
    cluster.ctl("fsck")


class S3OfThen(S3):
    """Signs with the time of the cluster, whose clocks are set back."""

    def __init__(self, cluster, key, gateway="gateway-1"):
        super().__init__(cluster.s3_url(gateway), *kept(cluster, key).split(":"))
        self.age = time.time() - int(cluster.begin_shell("date +%s").finish().out)

    def call(self, method, target, wanted=200):
        path, _, query = target.removeprefix("s3:").partition("?")
        query = dict(urllib.parse.parse_qsl(query, keep_blank_values=True))
        return self.send(self.sign(method, path, query=query, age=self.age), wanted)


def check_buckets(cluster):
    s3 = S3OfThen(cluster, "eva-access-key")
    for name, wanted in sums_of("s3:").items():
        check_sum(s3.call("GET", name).body, wanted, name)
    for path, headers in {
            "/things/described": {"x-amz-meta-colour": "deep blue", "content-type": "text/x-kept",
                                  "etag": f'"{kept(cluster, "described-etag")}"'},
            "/things/parts": {"x-amz-meta-made": "in parts", "etag": '"[0-9a-f]{32}-3"'},
            "/vault/compliance": {"x-amz-object-lock-mode": "COMPLIANCE",
                                  "x-amz-object-lock-retain-until-date": "2099-01-01.*"}}.items():
        told = s3.call("HEAD", path).headers
        for name, pattern in headers.items():
            check(re.fullmatch(pattern, told.get(name, "")), f"{name} of {path}: {told}")
    tags = s3.call("GET", "/things/described?tagging")
    check_equal((tags.one("TagSet/Tag/Key"), tags.one("TagSet/Tag/Value")), ("shelf", "top"), "tag")
    check_equal(s3.call("GET", "/things?list-type=2").all("Contents/Key"),
                ["deep/down/tiny", "described", "parts"], "the keys")
    check_equal(s3.call("GET", "/versions?versioning").one("Status"), "Enabled", "versioning")
    check_equal(s3.call("HEAD", "/versions/deleted", 404).headers["x-amz-delete-marker"], "true",
                "the marker")
    versions = s3.call("GET", "/versions?versions")
    check_equal((versions.all("Version/Key"), versions.all("DeleteMarker/Key")),
                (["deleted"] + 4 * ["notes"], ["deleted"]), "the versions")
    for name in sums_of("s3:/vault/"):
        s3.call("DELETE", name, "403 AccessDenied")
    reader = S3OfThen(cluster, "eva-reading-key")
    reader.call("GET", "/things/described")
    reader.call("DELETE", "/things/described", "403 AccessDenied")
    reader.call("GET", "/versions/notes", "403 AccessDenied")


@test
@separate_daemons
def data_of_5b61899_are_served_by_the_gateway(t):
    cluster = open_cluster(t)
    check_buckets(cluster)
    browser = Browser(cluster)
    admin = basic("admin", kept(cluster, "conf/admin-password"))
    found = browser.ask("PROPFIND", "/dav/dav/paper", headers=admin | {"Depth": "0"}, wanted=207)
    check(re.search("author[^>]*>Zoë 名字<", found.body.decode()), f"the property: {found.body}")
    link = kept(cluster, "shared-link").split()[0] + "/files"
    shared = browser.ask("GET", link, headers=basic("", "open sesame"), wanted=200)
    check_sum(shared.body, sums_of("/dav/")["/dav/paper"], "the shared file")
    browser.ask("GET", link, wanted=403)


@test
@separate_daemons
def data_of_5b61899_are_read_and_written_through_a_mount(t):
    cluster = open_cluster(t)
    mount = Mount(cluster, token_for_others(cluster))
    for path, wanted in sums_of("/").items():
        check_sum(read_bytes(mount / path[1:]), wanted, path)
    tiny = os.stat(mount / "posix/tiny")
    check_equal((tiny.st_mode, tiny.st_atime_ns), (stat.S_IFREG | 0o4751, 1111111111222333444),
                "mode and access time")
    check_equal(os.stat(mount / "posix/device").st_rdev, os.makedev(240, 77), "the device")
    for name in ("posix/small", "posix/many-slices", "posix/sparse", "posix/copied", "old/sliced",
                 "sealed/mounted-small", "sealed/mounted-sliced"):
        content = change_through(mount, name)
        check(read_bytes(mount / name) == content, f"the mount reads {name} wrongly")
        check(cluster.get_bytes("/" + name) == content, f"dfsctl reads {name} wrongly")
    check_sum(read_bytes(mount / "posix/sliced"), sums_of("/")["/posix/sliced"], "what was copied")
    cluster.ctl("umount", mount.directory)
    for name, wanted in sums_of("monday:").items():
        cluster.ctl("get", "--at", "snapshot:monday", name.removeprefix("monday:"), t.path("got"))
        check_sum(read_bytes(t.path("got")), wanted, name)
    wait_whole(cluster)
    cluster.ctl("fsck")
