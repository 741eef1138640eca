"""Of several writers with one condition, one wins: in each door, and between doors."""
import concurrent.futures
import functools
import re
import threading

from gateway_client import log_in_administrator
from marks import shows
from people import administrator
from s3_client import element, s3_cluster, s3_of, upload_of
from support import check_equal, test
from webdav import Dav

WRITERS = 6
ROUNDS = 10
KEY, FILE = "/box/counter", "/s3/box/counter"


class Race:
    def __init__(self, t):
        self.cluster = s3_cluster(t)
        admin = administrator(self.cluster)
        self.s3 = s3_of(admin)
        self.s3.put("/box")
        token = admin.ctl("token", "create").out.strip()
        self.rest = [log_in_administrator(self.cluster) for _ in range(WRITERS)]
        self.dav = [Dav(self.cluster, "admin", token) for _ in range(WRITERS)]
        self.start = threading.Barrier(WRITERS)

    def winner(self, sends, what):
        """Each function sends the last request of one writer."""
        def run(send):
            self.start.wait()
            return send().status
        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            statuses = list(pool.map(run, sends))
        winners = [number for number, status in enumerate(statuses) if status < 300]
        check_equal(len(winners), 1, f"the winners of {what}, with {statuses}")
        check_equal(set(statuses) - {200, 201, 204, 404, 412}, set(), f"other answers to {what}")
        return winners[0]

    def etag(self):
        return self.rest[0].api("HEAD", "files", FILE).headers["etag"]

    # Each of these prepares a write of `content`, and returns its last request.

    def by_upload(self, number, content, condition):
        headers = {"Upload-Length": str(len(content)), "X-OC-Mtime": "1000000000"} | condition
        url = self.rest[number].api("POST", "uploads", FILE, None, headers, 201).headers["location"]
        return functools.partial(self.rest[number].ask, "PATCH", url, content,
                                 {"Upload-Offset": "0"})

    def by_put(self, number, content, condition):
        return functools.partial(self.rest[number].api, "PUT", "files", FILE, content, condition,
                                 None)

    def by_dav(self, method, number, content, condition, token=""):
        self.dav[number].do("PUT", f"/from-{number}", None, content)
        if "If-Match" in condition:
            headers = {"If": f"</dav{FILE}> ({token} [{condition['If-Match']}])"}
        else:
            headers = {"Overwrite": "F"}
        return functools.partial(self.dav[number].do, method, f"/from-{number}", None,
                                 Destination="/dav" + FILE, **headers)

    def by_s3(self, number, content, condition):
        own = self.s3.another()
        if "If-Match" in condition:
            condition = {"if-match": own.head(KEY)["etag"]}
        else:
            condition = {"if-none-match": "*"}
        request = (upload_of(own, KEY, content).completion(condition) if number % 2
                   else own.sign("PUT", KEY, content, condition))
        return functools.partial(own.send, request, None)

    def write(self, ways, condition, what):
        contents = [f"{what} by {number}".encode() for number in range(WRITERS)]
        sends = [ways[number % len(ways)](number, content, condition)
                 for number, content in enumerate(contents)]
        winner = self.winner(sends, what)
        check_equal(self.s3.get(KEY).body, contents[winner], f"the content after {what}")

    def write_in_rounds(self, ways):
        for turn in range(ROUNDS):
            ways = ways[1:] + ways[:1]
            self.s3.delete(KEY)
            self.write(ways, {"If-None-Match": "*"}, f"creation {turn}")
            self.write(ways, {"If-Match": self.etag()}, f"change {turn}")


@test
@shows("deploy/manual/reference/semantics.md")
def of_resumable_uploads_with_one_condition_one_wins(t):
    race = Race(t)
    race.write_in_rounds([race.by_upload])


@test
def of_writers_with_one_condition_in_all_doors_one_wins(t):
    race = Race(t)
    move, copy = (functools.partial(race.by_dav, method) for method in ("MOVE", "COPY"))
    race.write_in_rounds([race.by_upload, race.by_s3, move, race.by_s3, copy, race.by_put])


@test
def of_webdav_writers_with_one_lock_and_one_entity_tag_one_wins(t):
    race = Race(t)
    for method in ("MOVE", "COPY"):
        for turn in range(ROUNDS):
            race.s3.put(KEY, b"old")
            token = race.dav[0].lock(FILE)
            way = functools.partial(race.by_dav, method, token=token)
            race.write([way], {"If-Match": race.etag()}, f"{method} {turn}")
            race.dav[0].do("UNLOCK", FILE, None, Lock_Token=token)


@test
def of_deletes_with_one_entity_tag_one_wins(t):
    race = Race(t)
    for turn in range(ROUNDS):
        of_s3 = {"if-match": race.s3.put(KEY, b"%d" % turn).headers["etag"]}
        etag = race.etag()
        sends = [functools.partial(race.s3.another().delete, KEY, None, headers=of_s3)
                 for _ in range(WRITERS - 2)]
        sends += [functools.partial(race.dav[0].do, "DELETE", FILE, None, If_Match=etag),
                  functools.partial(race.rest[0].api, "DELETE", "files", FILE, None,
                                    {"If-Match": etag}, None)]
        race.winner(sends, f"deletes {turn}")


@test
def of_changes_of_one_bucket_document_one_wins(t):
    race = Race(t)
    document = "buckets/box/documents/cors"

    def rules(origin):
        return element("CORSConfiguration", element(
            "CORSRule", AllowedOrigin=f"https://{origin}.example", AllowedMethod="GET")).encode()
    for turn in range(ROUNDS):
        for method in ("PUT", "DELETE"):
            condition = {"If-Match": race.rest[0].api("GET", document).headers["etag"]}
            bodies = [rules(f"{turn}-{number}") if method == "PUT" else b""
                      for number in range(WRITERS)]
            winner = race.winner([functools.partial(each.api, method, document, "", body, condition,
                                                    None)
                                  for each, body in zip(race.rest, bodies)], f"{method} {turn}")
            stored = race.rest[0].api("GET", document).body
            check_equal(re.findall(rb"https://[^<]*example", stored),
                        re.findall(rb"https://[^<]*example", bodies[winner]), "the stored rules")


@test
def rest_ignores_no_condition_of_a_change(t):
    race = Race(t)
    browser, stale = race.rest[0], {"If-Match": '"0"'}
    race.s3.put(KEY, b"old")
    for operation in ("move", "copy"):
        browser.api("POST", operation, body={"from": FILE, "to": "/other"}, headers=stale,
                    wanted=400)
        browser.connection.close()
    begun = browser.api("POST", "uploads", FILE, None, {"Upload-Length": "3"}, 201)
    browser.ask("PATCH", begun.headers["location"], b"new", {"Upload-Offset": "0"} | stale, 400)
    check_equal(race.s3.get(KEY).body, b"old", "the file")
    check_equal(race.cluster.exists("/other"), False, "the target")
