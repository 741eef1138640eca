"""Conditions, ranges and times over HTTP, as curl, wget and programs use them."""
import os
import re
import subprocess
import threading

from context import Context
from gateway_client import Browser, SECONDS, address_of, log_in_administrator, say
from marks import shares_cluster, shows
from support import MIB, check, check_equal, make_bytes, read_bytes, test, write_bytes


def curl(t: Context, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["curl", "--silent", "--show-error", "--max-time", str(SECONDS),
                           *arguments], cwd=t.directory, capture_output=True, text=True,
                          check=False)


def url_of(cluster, path: str) -> str:
    scheme, host, port = address_of(cluster)
    return f"{scheme}://{host}:{port}/api/v1/files{path}"


def log_in_of(cluster) -> list[str]:
    """Flags for curl and wget."""
    return ["--header", "Authorization: Bearer " + cluster.ctl("token", "create").out.strip()]


@test
@shares_cluster
def a_part_of_a_file_does_not_replace_it(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    target = [*log_in_of(cluster), url_of(cluster, "/film")]
    content = make_bytes(2 * MIB)
    write_bytes(t.path("film"), content)
    curl(t, "--fail", "-T", "film", *target)
    for size in (100, MIB + 5):
        resumed = curl(t, "-C", str(size), "-T", "film", "-w", "%{http_code}", *target)
        check_equal(resumed.stdout[-3:], "400", "a PUT of the rest alone")
        check("Content-Range" in resumed.stdout, f"the answer says why: {resumed.stdout}")
    check_equal(cluster.get_bytes("/film"), content, "the file afterwards")


@test
@shares_cluster
def a_download_that_goes_on_never_mixes_versions(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    user = log_in_administrator(cluster)
    old, new = make_bytes(MIB + 100), make_bytes(MIB + 100, seed=1)
    for path, one, other in (("/large", old, new), ("/small", old[:99], new[:99])):
        user.api("PUT", "files", path, one, wanted=201)
        begun = user.api("GET", "files", path, headers={"Range": "bytes=0-9"}, wanted=206)
        etag, date = begun.headers["etag"], begun.headers["last-modified"]
        goes_on = {"Range": "bytes=10-"}
        for validator in (etag, date):
            rest = user.api("GET", "files", path, headers=goes_on | {"If-Range": validator},
                            wanted=206)
            check_equal(begun.body + rest.body, one, f"both parts, by {validator}")
        user.api("GET", "files", path, headers=goes_on | {"If-Range": "W/" + etag}, wanted=200)
        user.api("PUT", "files", path, other)
        for validator in (etag, date):
            whole = user.api("GET", "files", path, headers=goes_on | {"If-Range": validator},
                             wanted=200)
            check_equal(whole.body, other, f"the whole new file, by {validator}")
        for condition in ({"If-Match": etag}, {"If-Match": f'"x", {etag}'}):
            user.api("GET", "files", path, headers=goes_on | condition, wanted=412)
    # wget has the whole file already, and is to see that.
    write_bytes(t.path("large"), new)
    again = subprocess.run(["wget", "-c", *log_in_of(cluster), url_of(cluster, "/large")],
                           cwd=t.directory, capture_output=True, text=True, check=False)
    check("416" in again.stderr and "fully retrieved" in again.stderr, f"wget: {again.stderr}")
    check_equal(read_bytes(t.path("large")), new, "what wget leaves")


@test
@shows("deploy/manual/use/rest.md")
@shares_cluster
def conditions_hold_for_all_methods(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    user = log_in_administrator(cluster)
    early, late = "Sat, 01 Jan 2000 00:00:00 GMT", "Friday, 01-Jan-60 00:00:00 GMT"
    etag = user.api("PUT", "files", "/x", b"one", wanted=201).headers["etag"]
    target = "/api/v1/files/x"
    for method in ("GET", "HEAD"):
        for headers, status in (({"If-None-Match": f'"a", W/{etag}'}, 304),
                                ({"If-None-Match": "*"}, 304),
                                ({"If-None-Match": '"a"', "If-Modified-Since": late}, 200),
                                ({"If-Modified-Since": late}, 304),
                                ({"If-Modified-Since": early}, 200),
                                ({"If-Modified-Since": "Sat Jan  1 00:00:00 2000"}, 200),
                                ({"If-Unmodified-Since": early}, 412),
                                ({"If-Match": etag, "If-Unmodified-Since": early}, 200),
                                ({"If-Match": "W/" + etag}, 412)):
            answer = user.ask(method, target, headers=headers)
            check_equal(answer.status, status, f"{method} with {headers}")
            if status != 412:
                check_equal(answer.headers["etag"], etag, "the entity tag")
                check_equal(answer.headers["accept-ranges"], "bytes", "Accept-Ranges")
                check("last-modified" in answer.headers, "Last-Modified is missing")
                check_equal(answer.headers.get("content-length", "3"), "3", f"size of {status}")
    refused = ({"If-Match": '"other"'}, {"If-None-Match": etag}, {"If-None-Match": "*"},
               {"If-Unmodified-Since": early})
    for method in ("PUT", "DELETE"):
        for headers in refused:
            user.ask(method, target, b"no" if method == "PUT" else None, headers, wanted=412)
        user.ask(method, target, b"no" if method == "PUT" else None, {"If-Match": "x"}, wanted=400)
    check_equal(user.api("GET", "files", "/x").body, b"one", "after all that was refused")
    user.api("PUT", "files", "/new", b"", headers={"If-Match": "*"}, wanted=412)
    # Section 13.2.1: without the condition it would be 404, so the condition is ignored.
    user.api("DELETE", "files", "/new", headers={"If-Match": "*"}, wanted=404)
    user.api("PUT", "files", "/x", b"two", headers={"If-Unmodified-Since": late})
    user.api("DELETE", "files", "/x", headers={"If-Match": etag}, wanted=412)
    etag = user.api("GET", "stat", "/x").json["etag"]
    cluster.ctl("chmod", "600", "/x")
    check_equal(user.api("GET", "stat", "/x").json["etag"], etag, "the entity tag after chmod")
    user.api("DELETE", "files", "/x", headers={"If-Match": etag})
    # The same name, and the first version again: another file.
    user.api("PUT", "files", "/x", b"one", wanted=201)
    user.api("PUT", "files", "/x", b"no", headers={"If-Match": etag}, wanted=412)


@test
@shows("deploy/manual/reference/semantics.md")
@shares_cluster
def of_many_who_change_the_same_version_one_does(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    admin = log_in_administrator(cluster)
    etag = admin.api("PUT", "files", "/x", b"0", wanted=201).headers["etag"]
    for method in ("PUT", "DELETE"):
        statuses = []

        def change(number: int, method: str = method, etag: str = etag,
                   statuses: list[int] = statuses) -> None:
            person = Browser(cluster)
            person.cookie, person.csrf = admin.cookie, admin.csrf
            answer = person.ask(method, "/api/v1/files/x", str(number) if method == "PUT" else None,
                                {"If-Match": etag})
            statuses.append(answer.status)

        threads = [threading.Thread(target=change, args=(i,)) for i in range(8)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        late = 412 if method == "PUT" else 404  # section 13.2.1: nothing is there any more
        check_equal(sorted(statuses), [200] + [late] * 7, f"what {method} with If-Match answers")
        if method == "PUT":
            etag = admin.api("GET", "stat", "/x").json["etag"]


@test
def answers_have_the_headers_that_http_demands(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = log_in_administrator(cluster)
    content = make_bytes(3 * MIB)
    etag = admin.api("PUT", "files", "/Größe", content, wanted=201).headers["etag"]
    _, *address = address_of(cluster)
    for target in ("/api/v1/files/Gr%C3%B6%C3%9Fe", "/index.html"):
        tag = etag if "files" in target else admin.ask("GET", target).headers["etag"]
        known = say(tuple(address), (f"GET {target} HTTP/1.1\r\nHost: x\r\nCookie: {admin.cookie}"
                                     f"\r\nIf-None-Match: {tag}\r\nConnection: close\r\n\r\n"
                                     ).encode())
        check(known.startswith(b"HTTP/1.1 304"), f"{known}")
        check(b"Content-Length: 0" not in known, f"304 says that the file is empty: {known}")
        check_equal(known.partition(b"\r\n\r\n")[2], b"", "the body of 304")
    stranger = Browser(cluster)
    for headers in ({}, {"Authorization": "Bearer x"}, {"Authorization": "Basic eDp5"}):
        answer = stranger.api("GET", "list", "/", headers=headers, wanted=401)
        check(answer.headers["www-authenticate"].startswith("Bearer"), f"{answer.headers}")
    beyond = admin.api("GET", "files", "/Größe", headers={"Range": "bytes=99999999-"}, wanted=416)
    check_equal(beyond.headers["content-range"], f"bytes */{len(content)}", "the size")
    about = admin.ask("HEAD", "/api/v1/files/Gr%C3%B6%C3%9Fe", headers={"Range": "bytes=0-1"},
                      wanted=200)
    check_equal(about.headers["content-length"], str(len(content)), "HEAD knows no ranges")
    parts = admin.api("GET", "files", "/Größe", wanted=206,
                      headers={"Range": f"bytes=5-6, {MIB - 2}-{2 * MIB}, -1"})
    boundary = parts.headers["content-type"].partition("boundary=")[2].encode()
    found = [part.partition(b"\r\n\r\n") for part in parts.body.split(b"\r\n--" + boundary)[1:-1]]
    check_equal([body for _, _, body in found],
                [content[5:7], content[MIB - 2:2 * MIB + 1], content[-1:]], "three ranges")
    check(f"Content-Range: bytes 5-6/{len(content)}".encode() in found[0][0], f"{found[0][0]}")
    name = admin.api("GET", "files", "/Größe").headers["content-disposition"]
    check(re.search(r"filename=\"Gr__e\"; filename\*=UTF-8''Gr%C3%B6%C3%9Fe$", name), name)
    curl(t, "--fail", "-OJ", "-H", f"Cookie: {admin.cookie}", url_of(cluster, "/Gr%C3%B6%C3%9Fe"))
    check(os.path.exists(t.path("Gr__e")), f"curl -OJ made {os.listdir(t.directory)}")


@test
@shares_cluster
def modes_and_times_travel_over_http(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    user = log_in_administrator(cluster)
    for path, content in (("/small", b"x"), ("/large", make_bytes(2 * MIB))):
        exact = {"X-ZDFS-Mtime": "1234567890.123456789", "X-OC-Mtime": "5", "X-ZDFS-Mode": "0640"}
        made = user.api("PUT", "files", path, content, headers=exact, wanted=201)
        check_equal(made.headers["x-oc-mtime"], "accepted", "what ownCloud's clients wait for")
        for method in ("GET", "HEAD"):
            told = user.ask(method, "/api/v1/files" + path, wanted=200).headers
            check_equal([told[name] for name in ("x-zdfs-mtime", "x-oc-mtime", "x-zdfs-mode",
                                                 "last-modified")],
                        ["1234567890.123456789", "1234567890", "0640",
                         "Fri, 13 Feb 2009 23:31:30 GMT"], f"what {method} tells")
        kept = cluster.ctl("--json", "stat", path).report
        check_equal((kept["mode"], kept["modified_ms"]), ("0640", 1234567890123), "stat")
        user.api("PUT", "files", path, b"new")
        told = user.api("GET", "files", path).headers
        check_equal(told["x-zdfs-mode"], "0640", "the mode of content that was replaced")
        check(int(told["x-oc-mtime"]) > 1234567890, "its time is that of the change")
        curl(t, "--fail", "-R", "-o", "got", *log_in_of(cluster), url_of(cluster, path))
        check_equal(str(int(os.stat(t.path("got")).st_mtime)), told["x-oc-mtime"], "curl -R")
    for name, value in (("X-OC-Mtime", "yesterday"), ("X-ZDFS-Mtime", "1e99"),
                        ("X-ZDFS-Mode", "rw-"), ("X-ZDFS-Mode", "17777")):
        refused = user.api("PUT", "files", "/bad", b"x", headers={name: value}, wanted=400)
        check(name.lower() in refused.json["text"].lower(), f"unclear: {refused.json}")
    user.api("POST", "mkdir", "/d", headers={"X-ZDFS-Mode": "0700"}, wanted=201)
    check_equal(user.api("GET", "stat", "/d").json["mode"], "0700", "the mode of a directory")


@test
@shares_cluster
def names_that_are_not_utf8_lead_back_over_http(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    user = log_in_administrator(cluster)
    for name, content in (("caf%E9", b"latin"), ("caf%C3%A9", b"utf-8"), ("caf%25E9", b"percent")):
        user.ask("PUT", f"/api/v1/files/{name}", content, wanted=201)
    entries = user.api("GET", "list", "/").json["entries"]
    check_equal(len({entry["path"] for entry in entries}), 3, f"different paths in {entries}")
    found = {entry["path"]: user.api("GET", "files", entry["path"]).body for entry in entries}
    check_equal(found, {"bytes:/caf%E9": b"latin", "/caf\u00e9": b"utf-8", "/caf%E9": b"percent"},
                "what the paths of the list lead to")
    page = user.api("GET", "list", "/", limit=2).json
    rest = user.api("GET", "list", "/", limit=2, after=page["next"]).json
    check_equal(len(rest["entries"]), 1, "the second page")
    user.api("POST", "move", body={"from": "bytes:/caf%E9", "to": "bytes:/%FF"})
    user.api("DELETE", "files", "bytes:/%FF")
    check_equal([entry["path"] for entry in user.api("GET", "list", "/").json["entries"]],
                ["/caf%E9", "/caf\u00e9"], "what is left")
