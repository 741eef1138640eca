"""The gateway while parts of the cluster, or the other side, fail."""
import json
import socket
import threading
import time

from gateway_client import Browser, log_in_administrator
from marks import about_failures, keeps_history, separate_daemons
from support import MIB, alone, check, check_equal, make_bytes, status_field, test, wait_until

CONNECTIONS = 1000
RSS_KIB_MAX = 200 * 1024


def sent_slowly(content, pause, at_half):
    """The pieces of an upload, with something that happens in the middle of it."""
    for offset in range(0, len(content), MIB):
        if offset == len(content) // 2 // MIB * MIB:
            at_half()
        time.sleep(pause)
        yield content[offset:offset + MIB]


@test
@about_failures
@keeps_history
def uploads_and_downloads_outlive_a_head_and_a_node(t):
    cluster = t.cluster(storages=3, heads=3, gateways=1, secure=True)
    admin = log_in_administrator(cluster)
    content = make_bytes(48 * MIB + 5)
    leader = cluster.leader()
    pieces = sent_slowly(content, 0.02, lambda: cluster.kill(leader))
    admin.api("PUT", "files", "/film", pieces, wanted=201)
    response = admin.begin("GET", "/api/v1/files/film")
    heard = response.read(4 * MIB)
    cluster.kill("storage-1")
    heard += response.read()
    check(heard == content, f"{len(heard)} of {len(content)} bytes, or others, came back")


@test
@about_failures
@keeps_history
def the_feed_misses_nothing_when_the_leader_changes(t):
    cluster = t.cluster(storages=1, heads=3, replicas=1, gateways=1, secure=True)
    admin = log_in_administrator(cluster)
    reader = Browser(cluster)
    reader.cookie = admin.cookie
    heard = []

    def listen():
        response = reader.begin("GET", "/api/v1/events?since=0")
        while line := response.readline():
            if line.startswith(b"data: "):
                heard.append(json.loads(line[6:]))
                if heard[-1]["fields"].get("path") == "/last":
                    return

    listener = threading.Thread(target=listen)
    listener.start()
    for i in range(30):
        if i == 10:
            cluster.kill(cluster.leader())
        admin.api("PUT", "files", f"/f{i}", b"x", wanted=201)
    admin.api("PUT", "files", "/last", b"x", wanted=201)
    listener.join(30)
    check(not listener.is_alive(), f"the last event did not come; {len(heard)} did")
    told = cluster.ctl("--json", "events", "--since", "0", "--no-follow").json
    end = next(i for i, each in enumerate(told) if each["fields"].get("path") == "/last")
    check_equal([(each["index"], each["topic"]) for each in heard],
                [(each["index"], each["topic"]) for each in told[:end + 1]], "what the feed told")


@test
@alone
@keeps_history
def a_thousand_idle_connections_and_a_reader_who_stopped_harm_nobody(t):
    cluster = t.cluster(storages=2, gateways=1, secure=True)
    admin = log_in_administrator(cluster)
    content = make_bytes(64 * MIB)
    admin.api("PUT", "files", "/large", content, wanted=201)
    idle = [socket.create_connection(admin.address) for _ in range(CONNECTIONS)]
    stopped = Browser(cluster)
    stopped.cookie = admin.cookie
    response = stopped.begin("GET", "/api/v1/files/large")
    response.read(10)
    begun = time.monotonic()
    for _ in range(50):
        admin.api("GET", "stat", "/large")
    check_equal(admin.api("GET", "files", "/large").body, content, "beside them")
    t.note(f"{time.monotonic() - begun:.1f} s beside {CONNECTIONS} idle connections")
    for connection in idle:
        connection.close()
    response.close()
    stopped.connection.close()
    wait_until(lambda: b"zdfs_gateway_downloads 0\n" in admin.ask("GET", "/metrics").body,
               "the end of what nobody reads")


@test
@alone
@separate_daemons
@keeps_history
def many_transfers_at_once_need_little_memory(t):
    cluster = t.cluster(storages=2, gateways=1, secure=True)
    admin = log_in_administrator(cluster)
    content = make_bytes(24 * MIB)
    failures = []

    def transfer(number):
        person = Browser(cluster)
        person.cookie, person.csrf = admin.cookie, admin.csrf
        try:
            person.api("PUT", "files", f"/m{number}", content, wanted=201)
            if person.api("GET", "files", f"/m{number}").body != content:
                failures.append(f"/m{number} changed")
        except Exception as problem:  # pylint: disable=broad-except
            failures.append(repr(problem))

    threads = [threading.Thread(target=transfer, args=(i,)) for i in range(64)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    check_equal(failures, [], "of 64 transfers")
    peak = status_field(cluster.pid("gateway-1"), "VmHWM")
    t.note(f"peak {peak // 1024} MiB")
    if "asan" not in t.bin:
        check(peak < RSS_KIB_MAX, f"the gateway grew to {peak} KiB")
