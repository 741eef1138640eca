"""A gateway has several actors behind each port, and streams its downloads."""
import contextlib
import json
import socket

from gateway_client import Browser, log_in_administrator
from marks import keeps_history
from people import administrator
from s3_client import S3, SECONDS, metric, s3_cluster, s3_of, upload_of
from server_cluster import PORT
from support import MIB, check, check_equal, make_bytes, test, wait_until

THREADS = 3
NODE_PORT = PORT + 5
TIME_WAIT, LISTEN = "06", "0A"  # in /proc/net/tcp
SETTINGS = f"[gateway]\ngateway-threads = {THREADS}\n"
LOCK = (b'<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope>'
        b"<locktype><write/></locktype></lockinfo>")
PUBLIC = json.dumps({"Version": "2012-10-17", "Statement": [{
    "Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
    "Resource": "arn:aws:s3:::box/*"}]})


def on_each_actor(make):
    """Clients whose connections are open together. So each actor has at least one of them."""
    clients = [make() for _ in range(2 * THREADS)]
    for client in clients:
        client.connection.connect()
    return clients


def status_without_signature(s3: S3, path):
    s3.connection.request("GET", path)
    response = s3.connection.getresponse()
    response.read()
    return response.status


@test
@keeps_history
def the_actors_of_a_gateway_share_its_state(t):
    cluster = s3_cluster(t, settings=SETTINGS)
    person = administrator(cluster)
    owner, admin = s3_of(person), log_in_administrator(cluster)
    owner.put("/box")
    clients = on_each_actor(owner.another)
    content = make_bytes(200_000)
    for number, client in enumerate(clients):
        client.put(f"/box/{number}", content)
    sessions = metric(admin, "zdfs_gateway_sessions")
    for client in clients:
        client.check_content("/box/0", content)
    check_equal(metric(admin, "zdfs_gateway_hot_hits_total"), len(clients) - 2, "hits")
    check_equal(metric(admin, "zdfs_gateway_sessions"), sessions, "sessions")
    for name in ("sent", "received"):
        check_equal(metric(admin, f'zdfs_bucket_{name}_bytes_total{{bucket="box"}}'),
                    len(clients) * len(content), f"bytes {name}")

    def strangers_get(status):
        check_equal({status_without_signature(client, "/box/0") for client in clients}, {status},
                    "what each actor answers")
    owner.put("/box", PUBLIC, query={"policy": ""}, wanted=204)
    strangers_get(200)
    owner.delete("/box", query={"policy": ""})
    strangers_get(403)
    owner.put("/box", PUBLIC, query={"policy": ""}, wanted=204)
    cluster.ctl("settings", "set", "s3-public", "false")
    strangers_get(403)

    browsers = on_each_actor(lambda: Browser(cluster))
    ticket = {"Authorization": "Bearer " + person.ctl("token", "create").out.strip()}
    token = browsers[0].ask("LOCK", "/dav/locked", LOCK, ticket, wanted=201).headers["lock-token"]
    for browser in browsers:
        browser.ask("PUT", "/dav/locked", b"no", ticket, wanted=423)
        browser.ask("PUT", "/dav/locked", b"yes", ticket | {"If": f"({token})"}, wanted=204)
        browser.cookie, browser.csrf = admin.cookie, admin.csrf
        browser.api("GET", "session")
    browsers[1].api("DELETE", "session", wanted=None)
    for browser in browsers:
        browser.api("GET", "session", wanted=401)


def sockets_at(address):
    """The states of the TCP sockets with this local address."""
    wanted = f"{socket.inet_aton(address[0])[::-1].hex().upper()}:{address[1]:04X}"
    with open("/proc/net/tcp", encoding="ascii") as file:
        return {row[3] for row in map(str.split, file) if row[1] == wanted}


def read_answer(stream):
    head = b"".join(iter(stream.readline, b"\r\n")).lower()
    check(head.startswith(b"http/1.1 200") and head.count(b"content-length") == 1, head)
    return stream.read(int(head.partition(b"content-length:")[2].split()[0]))


@test
@keeps_history
def downloads_stream_from_the_own_node_and_keep_their_connections(t):
    cluster = s3_cluster(t, settings=SETTINGS)
    s3, admin = s3_of(administrator(cluster)), log_in_administrator(cluster)
    s3.put("/box")
    parts = [make_bytes(12 * MIB + 5, 1), make_bytes(12 * MIB + 7, 2)]
    content = b"".join(parts)
    upload_of(s3, "/box/large", *parts).complete()

    with contextlib.ExitStack() as stack:
        for stopped in on_each_actor(s3.another) + on_each_actor(s3.another):
            stack.callback(stopped.connection.close)
            stack.enter_context(stopped.begin(s3.sign("GET", "/box/large"))).read(10)
        for client in on_each_actor(s3.another)[:THREADS]:
            first = client.connection.sock
            client.check_content("/box/large", content)
            client.check_content("/box/large", content[7:-7], wanted=206,
                                 headers={"range": f"bytes=7-{len(content) - 8}"})
            check(client.connection.sock is first, "the client needed another connection")
        for browser in on_each_actor(lambda: Browser(cluster))[:THREADS]:
            browser.cookie = admin.cookie
            check_equal(browser.api("GET", "files", "/s3/box/large").body, content, "by REST")
    wait_until(lambda: metric(admin, "zdfs_gateway_downloads") == 0, "the end of the downloads")

    request = s3.sign("GET", "/box/large").head()
    with socket.create_connection(s3.address, SECONDS) as line, line.makefile("rb") as stream:
        for sent in (2 * request, b"", request, request):
            line.sendall(sent)
            check_equal(read_answer(stream), content, "an answer to requests in a row")

    host = cluster.ready_line("gateway-1").partition("tcp://")[2].partition(":")[0]
    # The leader's probe of the node connects for a moment. A link would stay.
    wait_until(lambda: sockets_at((host, NODE_PORT)) - {TIME_WAIT} == {LISTEN},
               "that nobody is connected to the node")
