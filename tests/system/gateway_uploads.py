"""Uploads that are continued (tus), and sessions that outlive their gateway."""
import socket
import subprocess

from gateway_client import Browser, address_of, log_in_administrator
from marks import about_failures, keeps_history, mostly_waits, separate_daemons, shows
from people import GOOD_PASSWORD, add_user, administrator
from support import MIB, check, check_equal, make_bytes, test, wait_until, write_bytes


def begin(person, path, length, mtime="1000000000"):
    headers = {"Upload-Length": str(length), **({"X-OC-Mtime": mtime} if mtime else {})}
    answer = person.api("POST", "uploads", path, None, headers, wanted=201, parents=1)
    return answer.headers["location"], int(answer.headers["upload-offset"])


def send(person, url, offset, content, wanted=204):
    answer = person.ask("PATCH", url, content, {"Upload-Offset": str(offset)}, wanted)
    if wanted != 204:
        person.connection.close()
    return answer


def offset_of(person, url):
    return int(person.ask("HEAD", url, wanted=200).headers["upload-offset"])


@test
@shows("deploy/manual/use/console.md")
@about_failures
@keeps_history
def an_upload_goes_on_after_its_gateway_died(t):
    cluster = t.cluster(storages=2, gateways=1, secure=True)
    admin = log_in_administrator(cluster)
    admin.api("PUT", "files", "/film", b"old", {"X-ZDFS-Mode": "0600"}, wanted=201)
    content = make_bytes(24 * MIB + 5)
    url, _ = begin(admin, "/film", len(content))
    with socket.create_connection(admin.address) as line:
        line.sendall(f"PATCH {url} HTTP/1.1\r\nHost: x\r\nCookie: {admin.cookie}\r\n"
                     f"X-CSRF: {admin.csrf}\r\nUpload-Offset: 0\r\n"
                     f"Content-Length: {len(content)}\r\n\r\n".encode() + content[:13 * MIB])
        wait_until(lambda: offset_of(admin, url) == 12 * MIB, "the whole pieces")
        cluster.kill("gateway-1")
    check_equal(cluster.get_bytes("/film"), b"old", "the file meanwhile")
    cluster.start("gateway-1")
    admin.connection.close()
    check_equal(begin(admin, "/film", len(content)), (url, 12 * MIB), "the same upload")
    send(admin, url, 0, b"too early", wanted=409)
    write_bytes(t.path("film"), content)
    subprocess.run(["curl", "-sSf", "--noproxy", "*", "-b", admin.cookie,
                    "-H", f"X-CSRF: {admin.csrf}", "-X", "PATCH", "-C", str(12 * MIB),
                    "-H", f"Upload-Offset: {12 * MIB}", "-T", t.path("film"),
                    "{}://{}:{}".format(*address_of(cluster)) + url], check=True)
    check(cluster.get_bytes("/film") == content, "the new content")
    about = admin.api("GET", "stat", "/film").json
    check_equal((about["mode"], about["modified_ms"]), ("0600", 10 ** 12), "mode and time")
    check_equal(cluster.names_in("/"), ["film"], "what is left")
    check_equal(len(admin.api("GET", "history", "/film").json["versions"]) > 1, True, "history")
    check_equal(offset_of(admin, url), len(content), "the offset of the complete upload")


@test
def an_upload_is_complete_only_when_it_has_its_name(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    person = log_in_administrator(cluster)
    name = "/d/" + "é" * 127
    url, _ = begin(person, name, 5)
    check(begin(person, name, 5, "")[0] != begin(person, name, 5, "")[0], "without a time")
    send(person, url, 0, b"too long", wanted=413)
    send(person, url, 0, b"he")
    cluster.ctl("mkdir", name)
    send(person, url, 2, b"llo", wanted=409)
    check_equal(offset_of(person, url), 4, "the offset while the name is taken")
    cluster.ctl("rm", "-r", name)
    send(person, url, 4, b"o")
    check_equal(cluster.get_bytes(name), b"hello", "the file")
    begin(person, "/empty", 0)
    check_equal(person.api("GET", "files", "/empty", headers={"Range": "bytes=0-"}).body, b"",
                "a range of an empty file")
    url, _ = begin(person, "/e/given-up", 5)
    person.ask("DELETE", url, wanted=204)
    check_equal(cluster.names_in("/e"), [], "what is left")
    person.api("DELETE", "uploads", "/empty", wanted=404)
    person.api("POST", "uploads", "/x", wanted=400)


@test
@mostly_waits
@separate_daemons
def a_cookie_follows_its_ticket_and_ends_with_the_log_out(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=2, secure=True,
                        settings='[head]\nticket-lasts = "10s"\n')
    admin = log_in_administrator(cluster)
    first = admin.cookie
    renewed = wait_until(lambda: admin.api("GET", "session").headers.get("set-cookie"), "a renewal")
    elsewhere = Browser(cluster, "gateway-2")
    elsewhere.cookie, elsewhere.csrf = renewed.split(";")[0], admin.csrf
    check(elsewhere.cookie != first, "the cookie has the new ticket")
    elsewhere.api("POST", "mkdir", "/a", wanted=201)
    elsewhere.api("DELETE", "session", wanted=204)
    wait_until(lambda: admin.api("GET", "session", wanted=None).status == 401, "the end")
    check_equal(admin.api("GET", "welcome").json["logged_in"], False, "the first page")


@test
@mostly_waits
@about_failures
def a_log_out_removes_the_cookie_even_if_no_head_answers(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = log_in_administrator(cluster)
    cluster.kill("head-1")
    answer = admin.api("DELETE", "session", wanted=503)
    check_equal(answer.headers["set-cookie"].split(";")[0].split("=")[1], "", "the cookie")


@test
def an_upload_does_not_continue_in_the_partial_file_of_another_user(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = administrator(cluster)
    for name in ("ada", "bob"):
        add_user(admin, name)
    admin.ctl("mkdir", "/drop")
    admin.ctl("chmod", "777", "/drop")
    ada = Browser(cluster).log_in("ada", GOOD_PASSWORD)
    begin(ada, "/drop/letter", 5)
    partial = "/drop/" + cluster.names_in("/drop")[0]
    admin.ctl("chmod", "666", partial)
    admin.ctl("chown", "bob", partial)
    refused = ada.api("POST", "uploads", "/drop/letter", None,
                      {"Upload-Length": "5", "X-OC-Mtime": "1000000000"}, wanted=403)
    check("is not your upload" in refused.json["text"], refused.body)
