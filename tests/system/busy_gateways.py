"""A gateway joins the changes that wait at the same time, and keeps hot objects in memory."""
import collections
import concurrent.futures
import contextlib
import socket
import time

from encrypted import SECRET, found_in, secret_bytes
from gateway_client import Browser, log_in_administrator
from marks import about_failures, keeps_history, without_packer
from packing import packing, packs_of
from people import administrator
from s3_client import SECONDS, etag_of, metric, s3_cluster, s3_of
from support import MIB, check, check_equal, make_bytes, test, wait_until

about_failures.whole_file(__name__)

WRITERS = 16


def at_once(work):
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        return list(pool.map(work, range(WRITERS)))


def put_together(cluster, s3, contents):
    """The gateway finds all these requests at once."""
    with contextlib.ExitStack() as stack:
        cluster.freeze("gateway-1")
        lines = [stack.enter_context(socket.create_connection(s3.address, SECONDS))
                 for _ in contents]
        for line, (path, content) in zip(lines, contents.items()):
            request = s3.sign("PUT", path, content).but({"content-length": len(content)})
            line.sendall(request.head() + content)
        cluster.thaw("gateway-1")
        for line in lines:
            check_equal(line.recv(12, socket.MSG_WAITALL), b"HTTP/1.1 200", "the answer")


def sharing_an_entry(cluster, directory):
    """The largest number of events in the directory that one log entry has."""
    events = cluster.ctl("--json", "events", "--since", "0", "--no-follow").json
    entries = collections.Counter(event["index"] for event in events
                                  if event["fields"].get("path", "").startswith(directory + "/"))
    return max(entries.values(), default=0)


def repeat_until_joined(cluster, directory, work):
    """The load decides which changes meet. `work` takes the round and the writer."""
    deadline, turn = time.monotonic() + 90, 0
    while sharing_an_entry(cluster, directory) < 2:
        check(time.monotonic() < deadline, f"no changes in {directory} have shared a log entry")
        at_once(lambda writer: work(turn, writer))
        turn += 1


@test
@keeps_history
@without_packer
def changes_that_wait_together_share_a_log_entry_and_keep_their_answers(t):
    cluster = s3_cluster(t)
    person = administrator(cluster)
    s3 = s3_of(person)
    s3.put("/bucket")
    s3.put("/bucket/taken", b"first")

    def by_s3(turn, writer):
        own, path = s3.another(), f"/bucket/{turn}-{writer}"
        if writer % 4 == 0:
            own.put("/bucket/taken", b"x", {"if-none-match": "*"}, wanted="412 PreconditionFailed")
        content = make_bytes(16_384 if writer % 2 else 100, writer)
        check_equal(own.put(path, content).headers["etag"], etag_of(content), "the ETag")
        own.check_content(path, content)
    repeat_until_joined(cluster, "/s3/bucket", by_s3)
    s3.another().check_content("/bucket/taken", b"first")

    ticket = {"Authorization": "Bearer " + person.ctl("token", "create").out.strip()}
    for door, target in (("rest", "/api/v1/files/rest"), ("dav", "/dav/dav")):
        def put(turn, writer):
            own, path = Browser(cluster), f"{target}/{turn}-{writer}"
            own.ask("PUT", path, path.encode(), ticket, wanted=201)
            check_equal(own.ask("GET", path, None, ticket).body, path.encode(), "the content")
        cluster.ctl("mkdir", "/" + door)
        repeat_until_joined(cluster, "/" + door, put)


@test
def joined_puts_are_applied_once_when_the_leader_dies(t):
    cluster = s3_cluster(t, heads=3)
    s3 = s3_of(administrator(cluster))
    s3.put("/bucket")
    s3.put("/bucket", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
           query={"versioning": ""})
    leader, count = cluster.leader(), 20

    def write(writer):
        own, versions = s3.another(), []
        for number in range(count):
            if (writer, number) == (0, count // 2):
                cluster.kill_at_once([leader])
            content = make_bytes(16_384, writer) if writer % 2 else b"x"
            stored = own.put(f"/bucket/{writer}-{number}", content)
            versions.append(stored.headers["x-amz-version-id"])
        own.check_content(f"/bucket/{writer}-{count // 2}", content)
        return versions
    told = sorted(version for versions in at_once(write) for version in versions)
    listed = s3.another().get("/bucket", query={"versions": ""}).all("Version/VersionId")
    check_equal(sorted(listed), told, "the versions")


@test
def joined_puts_go_straight_into_packs_of_their_pool_or_else_to_the_heads(t):
    cluster = s3_cluster(t, prepare=packing("1h"))
    s3 = s3_of(administrator(cluster))
    s3.put("/bucket")
    cluster.ctl("pool", "create", "safe", "--replicas", "1", "--encrypted")
    cluster.ctl("mkdir", "-m", "777", "/s3/bucket/safe")
    cluster.ctl("setattr", "--pool", "safe", "/s3/bucket/safe")
    written = {}

    def put_into(*directories):
        turn = len(written)
        contents = {f"/bucket/{directories[number % len(directories)]}/{turn}/{number}":
                    secret_bytes(40_000, turn + number) for number in range(WRITERS)}
        put_together(cluster, s3, contents)
        written.update(contents)
        return packs_of(cluster)["members"]

    members = wait_until(lambda: put_into("safe"), "a pack", 120)
    check_equal(found_in(cluster, "", (SECRET,)), set(), "what is readable on the disks")
    wait_until(lambda: put_into("safe", "plain") > members, "a pack beside another pool", 120)
    state = packs_of(cluster)
    check_equal(state["to_rewrite"], 0, "packs with a member that the heads have refused")
    check_equal(state["members"] + state["waiting"], len(written), "small objects")
    cluster.freeze("storage-1")
    check_equal(put_into("late"), state["members"], "members while the node is silent")
    cluster.thaw("storage-1")
    reader = s3.another()
    for path, content in written.items():
        reader.check_content(path, content)


@test
def hot_objects_come_from_memory_and_the_heads_still_decide(t):
    cluster = s3_cluster(t)
    person = administrator(cluster)
    s3, admin = s3_of(person), log_in_administrator(cluster)
    first, second = make_bytes(MIB + 5, 1), make_bytes(MIB + 5, 2)
    s3.put("/bucket")
    s3.put("/bucket/hot", first)
    for _ in range(3):
        s3.check_content("/bucket/hot", first)
    check_equal(metric(admin, "zdfs_gateway_hot_hits_total"), 1, "hits")

    s3.put("/bucket/hot", second)
    for _ in range(2):
        check_equal(admin.api("GET", "files", "/s3/bucket/hot").body, second, "the new content")
    cluster.kill("storage-1")
    s3.check_content("/bucket/hot", second)
    s3.check_content("/bucket/hot", second[7:MIB], headers={"range": f"bytes=7-{MIB - 1}"},
                     wanted=206)
    check_equal(admin.api("GET", "files", "/s3/bucket/hot").body, second, "the content by REST")

    cluster.ctl("mkdir", "/s3/other")
    s3_of(person, "--below", "/s3/other").get("/bucket/hot", wanted="403 AccessDenied")
    cluster.ctl("rm", "/s3/bucket/hot")
    s3.get("/bucket/hot", wanted="404 NoSuchKey")
