"""Sharing over HTTP: short links, access lists, ZIP archives and the trash."""
import io
import json
import os
import re
import subprocess
import time
import urllib.parse
import zipfile

from gateway_client import Browser, address_of, answers_counted, basic, log_in_administrator
from marks import about_failures, keeps_history, release, separate_daemons, shows
from people import GOOD_PASSWORD
from repair import SETTINGS_OF_A_SHORT_PAST
from support import MIB, check, check_equal, make_bytes, read_bytes, test, wait_until


def with_users(t, *names, **options):
    """A cluster, its administrator and these users. Each has a home, and is logged in."""
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True, **options)
    admin, people = log_in_administrator(cluster), []
    for name in names:
        admin.api("PUT", "users", f"/{name}", {"password": "a first password"}, wanted=201)
        Browser(cluster).log_in(name, "a first password").api(
            "PUT", "session", body={"old_password": "a first password",
                                    "new_password": GOOD_PASSWORD})
        people.append(Browser(cluster).log_in(name, GOOD_PASSWORD))
    return cluster, admin, *people


def put(person, path, content):
    person.api("PUT", "files", path, content, wanted=201, parents=1)


def link_to(person, path, **terms):
    order = {"expires_ms": int(time.time() * 1000) + 3_600_000, **terms}
    return person.api("POST", "link", path, order, wanted=201).json


def unpacked(archive):
    with zipfile.ZipFile(io.BytesIO(archive)) as files:
        return {name: files.read(name) for name in files.namelist()}


@test
@shows("deploy/manual/use/console.md")
@about_failures
@keeps_history
def a_short_link_opens_one_tree_and_tells_nothing_else(t):
    cluster, admin, ada = with_users(t, "ada")
    put(ada, "/home/ada/secret", b"secret")
    put(ada, "/home/ada/trip/day/1.txt", b"former")
    changed = ada.api("PUT", "files", "/home/ada/trip/day/1.txt", b"one")
    before = changed.json["receipt"]["index"] - 1
    cluster.ctl("ln", "-s", "../../secret", "/home/ada/trip/day/out")
    put(ada, "/home/ada/trip/day/2.txt.1f.zdfs-part", b"half")
    link = link_to(ada, "/home/ada/trip", password="open up", visits_max=2)
    url = link["url"]
    check(len(url) <= 32, f"{url} is short")
    visitor = Browser(cluster)
    check(b"<script" in visitor.ask("GET", url, wanted=200).body, "the link is a page")
    visitor.ask("GET", url + "/files/day/1.txt", wanted=403)
    visitor.ask("POST", url + "/visit", {"password": "a guess"}, wanted=403)
    opened = visitor.ask("POST", url + "/visit", {"password": "open up"}, wanted=200)
    visitor.cookie = opened.headers["set-cookie"].split(";")[0]
    cluster.stop("gateway-1")
    cluster.start("gateway-1")
    visitor.connection.close()
    ada.connection.close()
    heard = [opened] + [visitor.ask("GET", url + rest, wanted=wanted) for rest, wanted in (
        ("/list", 200), ("/files/day/1.txt", 200), ("/files/day/out", 403),
        ("/files/none", 404), ("/files/day/2.txt.1f.zdfs-part", 404), ("/list/day", 200),
        ("/files/../secret", 400), ("/files/day", 409), ("/list/day/1.txt", 409))]
    for answer in heard:
        check(not re.search(b"ada|/home|zdfs-part", answer.body), f"{answer.body}")
    check_equal(visitor.ask("GET", f"{url}/files/day/1.txt?at={before}").body, b"one", "no past")
    check_equal(unpacked(visitor.ask("GET", url + "/zip/day").body),
                {"day/": b"", "day/1.txt": b"one"}, "all of it")
    for wanted in (200, 410):
        Browser(cluster).ask("GET", url + "/files/day/1.txt", None, basic("", "open up"), wanted)
    check_equal([(each["url"], each["visits"]) for each in ada.api("GET", "links").json["links"]],
                [(url, 2)], "her links")
    ada.api("DELETE", "links", "/" + link["id"])
    visitor.ask("GET", url + "/list", wanted=404)
    visitor.ask("GET", url[:-3] + "/list", wanted=404)
    admin.connection.close()
    closed = link_to(admin, "/home/ada/secret")["url"]
    check_equal(visitor.ask("GET", closed + "/files").body, b"secret", "a link to one file")


@test
@keeps_history
def a_link_with_a_ticket_shows_no_more_than_a_short_one(t):
    cluster, _, ada = with_users(t, "ada")
    put(ada, "/home/ada/secret", b"secret")
    put(ada, "/home/ada/trip/1.txt", b"former")
    before = ada.api("PUT", "files", "/home/ada/trip/1.txt", b"one").json["receipt"]["index"] - 1
    cluster.ctl("ln", "-s", "../secret", "/home/ada/trip/out")
    put(ada, "/home/ada/trip/2.txt.1f.zdfs-part", b"half")
    put(ada, "/home/ada/trip/tree.1f.zdfs-part/file", b"half")
    order = {"expires_ms": int(time.time() * 1000) + 3_600_000}
    long = ada.api("POST", "share", "/home/ada/trip", order, wanted=201).json["url"]
    visitor = Browser(cluster)
    heard = [visitor.ask("GET", long + rest, wanted=200) for rest in ("", "/")]
    for url in (long, link_to(ada, "/home/ada/trip")["url"] + "/files"):
        check_equal(visitor.ask("GET", f"{url}/1.txt?at={before}").body, b"one", "no past")
        heard += [visitor.ask("GET", url + rest, None, headers, wanted)
                  for rest, headers, wanted in (
                      ("/out", {}, 403), ("/none", {}, 404), ("/2.txt.1f.zdfs-part", {}, 404),
                      ("/tree.1f.zdfs-part/file", {}, 404), ("/../secret", {}, 400),
                      ("/1.txt/below", {}, 409), ("/1.txt", {"If-Match": '"0-0"'}, 412),
                      ("/1.txt", {"Range": "bytes=9-"}, 416))]
    for answer in heard:
        text = answer.body.replace(long.encode(), b"")
        check(not re.search(b"ada|/home|zdfs-part", text), f"{text}")
    ada.api("PUT", "session", body={"old_password": GOOD_PASSWORD, "new_password": "another one"})
    wait_until(lambda: visitor.ask("GET", long).status == 404, "the end of the link")


@test
@shows("deploy/manual/use/console.md")
def users_share_trees_with_each_other(t):
    _, _, ada, ben = with_users(t, "ada", "ben")
    plan = "/home/ada/team/plan.txt"
    put(ada, plan, b"plan")
    put(ada, "/home/ada/Documents/diary", b"private")

    def grant(right):
        return ada.api("POST", "access", "/home/ada/team", {"user": "ben", "right": right}).json
    ben.api("GET", "files", plan, wanted=403)
    check_equal(grant("read"), {"users": [{"user": "ben", "right": "read"}],
                                "way": ["/home/ada"], "skipped": 0, "groups": []}, "the grant")
    check_equal(ben.api("GET", "files", plan).body, b"plan", "what ben reads")
    ben.api("PUT", "files", plan, b"mine", wanted=403)
    put(ada, "/home/ada/later.txt", b"private")
    for operation, path in (("list", ""), ("list", "/Documents"), ("files", "/Documents/diary"),
                            ("files", "/later.txt")):
        ben.api("GET", operation, "/home/ada" + path, wanted=403)
    ben.api("POST", "access", "/home/ada/team", {"user": "ben", "right": "write"}, wanted=403)
    grant("write")
    ben.api("PUT", "files", plan, b"ours")
    for first, second, name in ((ben, ada, "his"), (ada, ben, "hers")):
        put(first, f"/home/ada/team/{name}/deep/notes", b"new")
        second.api("PUT", "files", f"/home/ada/team/{name}/deep/notes", b"changed")
        put(second, f"/home/ada/team/{name}/deep/more", b"new")
    check_equal(grant("none")["users"], [], "who is left")
    ben.api("PUT", "files", plan, b"late", wanted=403)
    ben.api("GET", "files", plan, wanted=403)
    ada.api("POST", "access", "/home/ada/team/hers", {"user": "ben", "right": "read"})
    ben.api("GET", "files", "/home/ada/team/hers/deep/notes")
    ben.api("GET", "files", plan, wanted=403)
    ada.api("POST", "access", plan, {"user": "nobody", "right": "read"}, wanted=404)


@test
def sharing_follows_moves_and_takes_nothing_from_the_owner(t):
    _, admin, ada, ben = with_users(t, "ada", "ben")
    for name in ("team/plan", "private/tax", "private/deep/a", "report"):
        put(ada, "/home/ada/" + name, b"of ada")

    def grant(right, wanted=200):
        ada.api("POST", "access", "/home/ada/team", {"user": "ben", "right": right}, wanted=wanted)

    def move(source, target, ben_gets, below=""):
        ada.api("POST", "move", body={"from": "/home/ada/" + source, "to": "/home/ada/" + target})
        ben.api("GET", "files", f"/home/ada/{target}{below}", wanted=ben_gets)
    put(admin, "/home/ada/notice", b"for ada")
    grant("write", 403)
    ben.api("GET", "files", "/home/ada/notice", wanted=403)
    admin.api("DELETE", "files", "/home/ada/notice")
    grant("write")
    move("private/tax", "tax", 403)
    move("report", "team/report", 200)
    move("private/deep", "team/deep", 200, "/a")
    ben.api("PUT", "files", "/home/ada/team/deep/a", b"of both")
    move("team/deep", "deep", 403, "/a")

    length = {"Upload-Length": "1", "X-OC-Mtime": "1000"}
    ben.api("POST", "uploads", "/home/ada/team/plan", None, length, wanted=403)
    url = ben.api("POST", "uploads", "/home/ada/team/sealed", None,
                  length | {"X-ZDFS-Mode": "0444"}, wanted=201).headers["location"]
    ben.ask("PATCH", url, b"x", {"Upload-Offset": "0"}, 204)
    check_equal(ada.api("GET", "stat", "/home/ada/team/sealed").json["mode"], "0444", "its mode")
    ben.api("POST", "uploads", "/home/ada/team/sealed", None, length, wanted=403)

    ben.api("DELETE", "files", "/home/ada/team/sealed")
    grant("none")
    check_equal(ada.api("GET", "access", "/home/ada").json["users"], [], "who may pass")


@test
def folders_and_selections_come_as_zip(t):
    cluster, admin, ada = with_users(t, "ada")
    files = {"a/四 + b.txt": b"four", "a/empty": b"", "a/large": make_bytes(17 * MIB), "c": b"c"}
    for name, content in files.items():
        put(ada, "/home/ada/" + name, content)
    ada.api("PUT", "files", "/home/ada/c", b"c", {"X-OC-Mtime": "1000000000", "X-ZDFS-Mode": "750"})
    admin.api("PUT", "files", "/home/ada/a/closed", b"x", {"X-ZDFS-Mode": "600"}, wanted=201)
    cluster.ctl("ln", "-s", "c", "/home/ada/link")
    coming = ada.begin("GET", "/api/v1/zip/home/ada")
    admin.api("DELETE", "files", "/home/ada/a/large")  # the archive shows one moment
    with open(t.path("a.zip"), "wb") as archive:
        archive.write(coming.read())
    subprocess.run(["unzip", "-q", t.path("a.zip"), "-d", t.path("out")], check=True,
                   env={**os.environ, "LC_ALL": "C.UTF-8"})
    for name, content in files.items():
        check(read_bytes(t.path("out/ada/" + name)) == content, name)
    about = os.stat(t.path("out/ada/c"))
    check_equal((about.st_mtime, about.st_mode & 0o777), (10 ** 9, 0o750), "time and mode")
    check_equal(os.readlink(t.path("out/ada/link")), "c", "the link")
    check(b"ada/a/closed" in read_bytes(t.path("out/NOT-IN-THIS-ARCHIVE.txt")), "what is missing")

    def selection(*names, wanted=200):
        form = urllib.parse.urlencode([("name", name) for name in names])
        return ada.api("POST", "zip", "/home/ada", form, {"X-CSRF": ""}, wanted).body
    check_equal(unpacked(selection("c", "a/四 + b.txt")), {"c": b"c", "a/四 + b.txt": b"four"},
                "a selection")
    selection("../ben", wanted=400)
    selection("none", wanted=404)
    cluster.ctl("zip", "/home/ada/a", "/home/ada/c", "-o", t.path("b.zip"))
    check_equal(sorted(unpacked(read_bytes(t.path("b.zip")))),
                ["a/", "a/closed", "a/empty", "a/四 + b.txt", "c"], "the archive of dfsctl")


@test
@release
@separate_daemons
@keeps_history
def a_zip_has_large_files_and_many_names(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    os.makedirs(t.path("big/z"))
    for number in range(66_000):
        os.mknod(t.path(f"big/z/{number}"))
    cluster.ctl("put", "-r", t.path("big"), "/big", seconds=600)
    cluster.put_bytes(b"the end", "/big/m")
    cluster.ctl("truncate", "-s", str(2 ** 32 + 5), "/big/a")
    subprocess.run(["curl", "-sSf", "--noproxy", "*", "-o", t.path("big.zip"),
                    "--cookie", log_in_administrator(cluster).cookie,
                    "{}://{}:{}/api/v1/zip/big".format(*address_of(cluster))], check=True)
    subprocess.run(["unzip", "-tq", t.path("big.zip")], check=True, stdout=subprocess.DEVNULL)
    with zipfile.ZipFile(t.path("big.zip")) as archive:
        check_equal((len(archive.namelist()), archive.getinfo("big/a").file_size,
                     archive.read("big/m")), (66_004, 2 ** 32 + 5, b"the end"), "the archive")
    peak = cluster.peak_kib("gateway-1") // 1024
    check(peak < 100, f"the gateway grew to {peak} MiB")
    t.note(f"peak {peak} MiB")


def trash_of(person):
    page, entries = {"next": ""}, {}
    while page["next"] != 0:
        page = person.api("GET", "trash", "/", until=page["next"]).json
        entries.update((entry["path"], entry["at"]) for entry in page["entries"])
    return entries


@test
@shows("deploy/manual/use/console.md")
@keeps_history
def the_trash_has_what_can_come_back(t):
    _, _, ada, ben = with_users(t, "ada", "ben")
    names = ["/home/ada/tree/deep/a", "/home/ada/tree/b", "/home/ada/again", "/home/ada/gone"]
    for name in names:
        put(ada, name, make_bytes(5000))
    for name in ("tree/deep/a", "tree", "again", "gone"):
        ada.api("DELETE", "files", "/home/ada/" + name, recursive=1)
    put(ada, "/home/ada/again", b"new")
    trash = trash_of(ada)
    check_equal(list(trash), ["/home/ada/gone", "/home/ada/tree", names[0]], "the newest first")
    check_equal(trash_of(ben), {}, "what another user sees")
    ben.api("DELETE", "history", names[3], at=trash[names[3]], wanted=403)
    ada.api("DELETE", "history", names[3], at=trash[names[3]])
    ada.api("POST", "restore", names[3], at=trash[names[3]], wanted=410)
    ada.api("POST", "restore", names[0], at=trash[names[0]], parents=1)
    check_equal(ada.api("GET", "files", names[0]).body, make_bytes(5000), "what came back")
    check_equal(list(trash_of(ada)), [names[1]], "the rest of a directory that exists again")
    for number in range(205):
        put(ben, f"/home/ben/{number}", b"x")
        ben.api("DELETE", "files", f"/home/ben/{number}")
    check_equal(len(trash_of(ben)), 205, "a trash of two pages")


@test
@keeps_history
def the_trash_ends_where_the_history_ends(t):
    _, _, ada = with_users(t, "ada", settings=SETTINGS_OF_A_SHORT_PAST)
    for number in range(120):
        last = ada.api("POST", "mkdir", f"/home/ada/{number}", wanted=201).json["receipt"]["index"]
    wait_until(lambda: ada.api("GET", "list", "/home/ada", at=last - 1, wanted=None).status == 410,
               "the end of the history")
    check_equal(trash_of(ada), {}, "the trash")


def activity_of(person, **query):
    body = person.api("GET", "events", since="1h", follow=0, **query).body
    return [json.loads(line[6:])["fields"]["path"] for line in body.splitlines()
            if line.startswith(b"data: ")]


@test
@keeps_history
def trash_and_activity_do_not_read_what_others_did(t):
    _, admin, ada, ben = with_users(t, "ada", "ben")
    put(ada, "/home/ada/letter", b"text")
    ada.api("DELETE", "files", "/home/ada/letter")
    for number in range(120):
        for person, directory in ((ben, "/home/ben"), (admin, "/public")):
            put(person, f"{directory}/{number}", b"x")
            person.api("DELETE", "files", f"{directory}/{number}")

    def reads():
        return sum(answers_counted(admin, "ReadChanges").values())

    page = ada.api("GET", "trash", "/").json
    check_equal(([entry["path"] for entry in page["entries"]], page["next"]),
                (["/home/ada/letter"], 0), "the first page of the trash")
    check_equal(activity_of(ada, own=1)[-2:], ["/home/ada/letter"] * 2, "the activity page")
    wait_until(lambda: reads() >= 2, "the counts of the head")
    check_equal(reads(), 2, "pages of events that the heads were asked for")
    check("/public/119" in activity_of(ada), "a program hears of all that the user may see")
    public = ada.api("GET", "trash", "/public").json["entries"]
    check_equal([entry["path"] for entry in public],
                [f"/public/{number}" for number in reversed(range(120))], "the trash of /public")
