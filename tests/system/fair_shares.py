"""One user fills a limit of a gateway, and another one is still served."""
import re
import select
import socket
import urllib.parse

from gateway_client import SECONDS, Browser, address_of
from marks import separate_daemons, shows
from s3_client import s3_of
from s3_keys import Issuer, OfRole, assume
from s3_policies import DENIED, Scene
from support import MIB, ROOT, check, check_equal, read_bytes, test

CONNECTIONS = 32
SHARE = CONNECTIONS * 3 // 4


def bearer_of(person, *flags):
    token = person.ctl("--json", "token", "create", *flags).report["token"]
    return {"Authorization": "Bearer " + token}


def s3_address(s3):
    parts = urllib.parse.urlsplit(s3.url)
    return parts.hostname, parts.port


class SlowPut:
    """A PUT that the gateway has answered with `status`. It has sent no byte of its body."""

    def __init__(self, address, target, size, headers=None):
        fields = {"Host": f"{address[0]}:{address[1]}", "Content-Length": size,
                  "Expect": "100-continue", **(headers or {})}
        lines = [f"PUT {target} HTTP/1.1", *(f"{name}: {value}" for name, value in fields.items())]
        self.line = socket.create_connection(address, timeout=SECONDS)
        self.answers = self.line.makefile("rb")
        self.status = self.send("\r\n".join([*lines, "", ""]).encode())

    def send(self, data):
        """Returns the next status."""
        self.line.sendall(data)
        status = int(self.answers.readline().split()[1])
        while self.answers.readline().strip():
            pass
        return status


def slow_s3_put(s3, path, size):
    query = {"X-Amz-Security-Token": s3.token} if hasattr(s3, "token") else {}
    put = SlowPut(s3_address(s3), s3.presign("PUT", path, query).target, size)
    check_equal(put.status, 100, f"the beginning of {path}")
    return put


@test
@shows("deploy/manual/operate/fair_shares.md")
@separate_daemons
def one_user_leaves_connections_and_requests_for_others(t):
    scene = Scene(t, settings=f"[gateway]\nconnections-max = {CONNECTIONS}")
    web = address_of(scene.cluster)[1:]
    ada, eva = bearer_of(scene.ada), bearer_of(scene.eva)
    slow = [slow_s3_put(scene.owner, f"/box/{i}", 1) for i in range(SHARE)]
    s3_of(scene.ada).get("/box/file", wanted="503 SlowDown")
    doors = ("/api/v1/files", "/dav")
    slow += [SlowPut(web, f"{doors[i % 2]}/s3/box/web{i}", 1, ada) for i in range(SHARE)]
    for door in doors:
        Browser(scene.cluster).ask("GET", door + "/s3/box/file", None, ada, 429)
    idle = [socket.create_connection(address, timeout=SECONDS)
            for address in (web, s3_address(scene.owner)) for _ in range(CONNECTIONS - SHARE)]
    scene.other.put("/evas")
    for number, door in enumerate(doors):
        Browser(scene.cluster).ask("PUT", f"{door}/s3/evas/{number}", b"x", eva, 201)
    check_equal(idle[0].recv(1), b"", "what an idle connection hears")
    check_equal({put.send(b"x") for put in slow}, {200, 201}, "the ends of the slow puts")
    scene.owner.another().get("/box/file")


@test
def one_user_leaves_memory_and_tables_for_others(t):
    scene, issuer = Scene(t), Issuer(t)
    scene.other.put("/evas")
    eva = bearer_of(scene.eva)
    slow = [slow_s3_put(scene.owner, f"/box/{i}", 2 * MIB) for i in range(9)]  # they take all
    with socket.create_connection(s3_address(scene.owner)) as earlier:
        earlier.sendall(scene.owner.presign("PUT", "/box/more").but(
            {"content-length": 2 * MIB, "expect": "100-continue"}).head())
        slow.append(slow_s3_put(scene.other, "/evas/a", 2 * MIB))
        slow.append(SlowPut(address_of(scene.cluster)[1:], "/dav/s3/evas/b", 2 * MIB, eva))
        check(not select.select([earlier], [], [], 0)[0], "Eva has waited behind Ada")
    check_equal({put.send(bytes(2 * MIB)) for put in slow}, {200, 201}, "the ends of the puts")
    for number in range(1030):
        scene.owner.put(f"/box-{number}")
        scene.owner.get(f"/box-{number}")
    scene.admin.ctl("settings", "set",
                    f"sts-role=job=issuer={issuer.url} audience=zdfs subject=job user=ada")
    token = issuer.key.token({"iss": issuer.url, "aud": "zdfs", "sub": "job"})
    for _ in range(10_100):
        key = OfRole(scene.nobody, "job", token)
        key.connection = scene.owner.connection
        key.get("/box/file")
    for s3 in (scene.other.another(), s3_of(scene.eva)):
        s3.get("/evas/a")
    Browser(scene.cluster).log_in("eva", scene.eva.password)


@test
def the_rule_of_the_manual_takes_subjects_with_numbers(t):
    scene, issuer = Scene(t), Issuer(t)
    page = read_bytes(f"{ROOT}/deploy/manual/use/s3_keys.md").decode()
    rule = re.search(r"issuer=https://token.actions.githubusercontent.com (.*) user=", page)
    check(rule, "the page has no rule for GitHub")
    scene.admin.ctl("settings", "set", f"sts-role=deploy=issuer={issuer.url} {rule[1]} user=ada")
    for name, number, branch, wanted in (("acme@123456/site@456789", "456789", "main", 200),
                                         ("acme/site", "456789", "main", 200),
                                         ("acme@123456/site@456789", "456789", "other", DENIED),
                                         ("acme/site", "7", "main", DENIED)):
        claims = {"iss": issuer.url, "aud": "zdfs", "sub": f"repo:{name}:ref:refs/heads/{branch}",
                  "repository_id": number, "repository_owner_id": "123456"}
        assume(scene.nobody, "deploy", issuer.key.token(claims), wanted)
