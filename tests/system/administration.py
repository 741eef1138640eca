"""What an administrator does without a command line: by REST, and in a browser."""
import json
import os
import re
import shutil
import types

from gateway_client import Browser
from loop_servers import LoopServers
from marks import mostly_waits, shows
from outside_servers import (MODULES, PEOPLE, Directory, Provider, group_entry, held_port,
                             person_entry)
from server_farm import manual_block
from support import (MIB, ROOT, Run, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     wait_until, write_bytes)
from vault_sites import second_zdfs

PAGE = "operate/console.md"


def first_server(t, *flags):
    servers = LoopServers(t)
    servers.start(1, "--host", "one", *flags)
    return servers


class Script(Browser):
    """It has a connection for each request, because the gateway closes an idle one."""

    def begin(self, *request):
        self.connection.close()
        return super().begin(*request)


def browser_at(servers, number):
    gateway = types.SimpleNamespace(ready_line=lambda _: servers.url(number, "console"))
    return Script(gateway).log_in("admin", servers.welcome["password"])


def join(servers, line):
    """Starts two more servers with the invitation in that line."""
    servers.welcome["invitation"] = re.fullmatch(
        r"dfsd server --data /var/lib/zdfs --join (\S+)", line)[1]
    servers.start(2, "--host", "<b>two</b>")
    servers.start(3, "--host", "three", "--data", servers.t.path("server-3/second"))


def saves_the_keys(t, servers, admin):
    for route in ("cluster/keys", "cluster/backup"):
        admin.api("GET", route, wanted=405)
        admin.api("POST", route, headers={"X-CSRF": ""}, wanted=403)
        admin.api("POST", route, headers={"Origin": "https://other.example"}, wanted=403)
    copy = admin.api("POST", "cluster/keys").body.decode()
    check(admin.api("GET", "cluster").json["unsaved_keys"], "a download alone saves nothing")
    for bad in ("", copy[:len(copy) // 2], copy.replace("tcp://", "udp://")):
        admin.api("POST", "cluster/keys/check", body={"copy": bad}, wanted=400)
    admin.api("POST", "cluster/keys/check", body={"copy": copy})
    check(not admin.api("GET", "cluster").json["unsaved_keys"], "the keys are saved")
    servers.ctl("cluster", "save-keys", t.path("keys"))
    check_equal(copy, read_bytes(t.path("keys")).decode(), "the file of both doors")


def makes_pools_and_rules(admin):
    found = admin.api("GET", "pool-choices").json
    check_equal([each["code"] or each["replicas"] for each in found["choices"] if each["fits"]],
                [1, 2, 3, "2+1"], "what fits three machines")
    admin.api("PUT", "pools/wide", body={"code": "4+2"}, wanted=409)
    admin.api("PUT", "pools/odd", body={"code": "four"}, wanted=400)
    admin.api("PUT", "pools/cold", body={"code": "2+1"}, wanted=201)
    admin.api("PUT", "pools/spare", body={"replicas": 3, "encrypted": True}, wanted=201)
    admin.api("POST", "pools/spare/retire")
    admin.api("PUT", "files", "/old/file", bytes(300_000), wanted=201, parents=1)
    rule = {"rule": "move", "move_to": "cold", "move_after_ms": 86_400_000}
    for bad in ({"rule": "move"}, {"rule": "soon"}, {"pool": "cold"}):
        admin.api("PATCH", "placement", "/old", bad, wanted=400)
    admin.api("GET", "placement", "/old/file", wanted=409)
    changed = admin.api("PATCH", "placement", "/old",
                        {"set_pool": True, "pool": "cold", "move_now": True, **rule}).json
    check_equal(changed, {"pool": "cold", **rule}, "the folder")
    moves = admin.api("GET", "moves").json
    check_equal([[each["path"] for each in moves[part]] for part in ("orders", "rules")],
                [["/old"], ["/old"]], "the move and the rule")
    for name in ("never", "inherit"):
        changed = admin.api("PATCH", "placement", "/old", {"rule": name}).json
        check_equal(changed["rule"], name, "the rule")


def imports_users(admin):
    bad = admin.api("POST", "user-import", body=b"user,role\nok,\nno,king\n", wanted=400).json
    check_equal([each["row"] for each in bad["problems"]], [3], "the bad rows")
    admin.api("POST", "user-import", headers={"Content-Length": str(MIB + 1)}, wanted=413)
    sheet = ("user;groups\n" + "".join(f"u{i};lab\n" for i in range(26))).encode("utf-16")
    plan = admin.api("POST", "user-import", body=sheet, dry_run=1).json
    check_equal((len(plan["users"]), plan["new_groups"]), (26, ["lab"]), "the plan")
    parts = [admin.api("POST", "user-import", body=sheet).json for _ in range(3)]
    check_equal([(len(part["users"]), part["more"]) for part in parts],
                [(25, True), (1, False), (0, False)], "the parts of the import")
    check_equal(admin.api("GET", "groups").json["groups"][0]["member_count"], 26, "the members")
    last = parts[1]["users"][0]
    admin.api("GET", "stat", "/home/" + last["user"])
    admin.api("POST", "session", body={"user": last["user"], "password": last["password"]})


def reads_the_audit(servers, admin):
    whole = admin.api("GET", "audit", limit=1000).json["events"]
    paged, until = [], whole[0]["time_ms"]
    while until:
        page = admin.api("GET", "audit", limit=7, until_ms=until).json
        paged, until = paged + page["events"], page["next_ms"]
    check_equal(paged, whole, "the pages of the audit")
    check({"keys-exported", "keys-saved", "user-added"} <= {each["topic"] for each in whole},
          f"the topics: {whole}")
    check_equal(admin.api("GET", "audit", user="u3", since_ms=1).json["events"][::-1],
                servers.ctl("--json", "audit", "--user", "u3").json, "the audit of both doors")
    admin.api("GET", "audit", limit=1001, wanted=400)


def maintains_a_machine_and_a_disk(t, servers, admin):
    servers.wait_whole()
    admin.api("POST", "nodes/3/maintain", body={"action": "begin"})
    admin.api("POST", "nodes/2/maintain", body={"action": "ask"}, wanted=409)
    admin.api("POST", "nodes/3/maintain", body={"action": "end"})
    disk = {"path": t.path("server-3/second")}
    admin.api("POST", "nodes/3/disks", body={"action": "drain", **disk})
    wait_until(lambda: admin.api("GET", "nodes/3/disks").json["disks"][1]["state"] == "drained",
               "the drain of the disk")
    check(admin.api("POST", "nodes/3/disks", body={"action": "remove", **disk}).json["steps"],
          "the steps after the removal")


def keeps_its_trends(servers, admin):
    def written(browser, name="month"):
        answer = browser.api("GET", "trends", range=name, wanted=None)
        return sum(each["bytes_written"] for each in answer.json.get("points", []))

    def is_measured():
        admin.api("PUT", "files", "/measured", bytes(1 << 20), wanted=None)
        points = admin.api("GET", "trends", range="day").json["points"]
        return all(any(each[name] for each in points) for name in ("bytes_written", "requests"))
    wait_until(is_measured, "traffic and requests in the trends")
    admin.api("GET", "trends", range="year", wanted=400)
    first_ms = admin.api("GET", "trends").json["points"][0]["time_ms"] // 30_000
    before = written(admin)
    # The new leader has its own copy, or gets that of the others.
    servers.lead(2)
    other = browser_at(servers, 3)
    wait_until(lambda: written(other) >= before, "the trends at a new leader")
    for number in (1, 2, 3):
        servers.stop(number)
    for number, host in ((1, "one"), (2, "<b>two</b>")):
        servers.begin_start(number, "--host", host)
    wait_until(lambda: servers.status()["health"] != "unknown", "a leader", 120)
    wait_until(lambda: servers.is_ready(2), "the gateway", 120)
    other = browser_at(servers, 2)
    wait_until(lambda: written(other) >= before, "the trends after a restart")
    check_equal(other.api("GET", "trends").json["points"][0]["time_ms"] // 30_000, first_ms,
                "the first step")


def removes_the_head_of_a_stopped_server(servers):
    admin = browser_at(servers, 2)
    head = next(each["head"] for each in servers.status()["heads"]["heads"]
                if ".3:" in each["broker"])
    wait_until(lambda: admin.api("DELETE", f"heads/{head}", wanted=None).status == 200,
               "the removal of the head")
    check(head not in [each["head"] for each in servers.status()["heads"]["heads"]], "it stays")


@test
@mostly_waits
@shows("deploy/manual/" + PAGE)
def a_script_runs_a_cluster_by_rest(t):
    servers = first_server(t)
    admin = browser_at(servers, 1)
    check("invitations" in admin.api("POST", "nodes", body={}, wanted=503).json["text"], "advice")
    token = servers.ctl("token", "create", "--label", "script").out.strip()
    line = "\n".join(manual_block(PAGE, "invite", **{"$API": servers.url(1, "console") + "/api/v1",
                                                     "$TOKEN": token}))
    join(servers, json.loads(Run(["sh", "-c", line], t.directory).finish().out)["command"])
    servers.wait_whole()
    saves_the_keys(t, servers, admin)
    makes_pools_and_rules(admin)
    imports_users(admin)
    reads_the_audit(servers, admin)
    check_equal([(each["topic"], each["severity"]) for each in
                 admin.api("GET", "doctor").json["findings"]],
                [(each["topic"], each["severity"]) for each in
                 servers.ctl("--json", "doctor", wanted=None).json], "the doctor of both doors")
    maintains_a_machine_and_a_disk(t, servers, admin)
    keeps_its_trends(servers, admin)
    removes_the_head_of_a_stopped_server(servers)


@test
def the_downloads_of_the_console_restore_a_server(t):
    servers = first_server(t)
    admin = browser_at(servers, 1)
    content = make_bytes(MIB)
    admin.api("PUT", "files", "/file", content, wanted=201)
    keys, backup = (write_bytes(t.path(name), admin.api("POST", "cluster/" + name).body)
                    for name in ("keys", "backup"))
    servers.stop(1)
    for lost in ("head", "keys", "storage/archive"):
        shutil.rmtree(t.path(f"server-1/data/{lost}"), ignore_errors=True)
    servers.begin_start(1, "--restore", keys, "--restore-from", backup)
    restoring = servers.runs[1]
    wait_until(lambda: "waits to restore" in restoring.out + restoring.err, "the restoring server")
    servers.ctl("restore-heads", "--nodes", "1", "--password-file",
                write_bytes(t.path("password"), servers.welcome["password"].encode()))
    servers.ctl("get", "/file", t.path("got"))
    check(read_bytes(t.path("got")) == content, "the file has other bytes")


def changes_of(settings):
    return [{"name": name, "values": [read_bytes(value).decode() if name.endswith("-file")
                                      and os.path.exists(value) else value]}
            for name, value in settings.items()]


@test
def an_administrator_tests_log_ins_before_saving_them(t):
    directory = Directory(t)
    directory.change(person_entry("ada") + group_entry("Storage Admins", "ada"))
    servers = first_server(t)
    provider = Provider(t, servers.url(1, "console") + "/", {})
    admin = browser_at(servers, 1)
    good = directory.settings() | provider.settings()

    def trial(settings, wanted=200, **person):
        answer = admin.api("POST", "settings/test-log-ins", wanted=wanted,
                           body={"changes": changes_of(settings), **person})
        return answer.json.get("results", answer.json)

    def failures(settings, **person):
        return " | ".join(each["text"] for each in trial(settings, **person) if not each["ok"])

    results = trial(good, user="ada", password="ada's password")
    check_equal([(each["source"], each["ok"]) for each in results],
                [("ldap", True), ("ldap", True), ("oidc", True)], f"the results {results}")
    check("an administrator; groups: Storage Admins" in results[1]["text"], results[1]["text"])
    closed = f"ldap://127.0.0.1:{held_port(t)}"
    for words, wrong in {closed: {"ldap-url": closed},
                         "ldap-bind-dn": {"ldap-bind-password-file": "wrong"},
                         "ldap-user-base": {"ldap-user-base": "ou=no," + PEOPLE},
                         "finds nobody": {"ldap-user-filter": "(title={user})"},
                         "client's secret": {"oidc-client-secret-file": "wrong"}}.items():
        check(words in failures(good | wrong), f"{wrong}: {failures(good | wrong)}")
    check("password is wrong" in failures(good, user="ada", password="no"), "a wrong password")
    for bad in ({}, {"history-retention": "1h"}, {"ldap-url": closed}):
        trial(bad, 400)
    trial(good, 400, user="a" * 1025)
    check(not any(each["source"] == "cluster" for each in
                  admin.api("GET", "settings").json["settings"]), "a test stores nothing")

    admin.api("PATCH", "settings", body={"changes": changes_of(good)})
    check_equal(failures({}), "", "the stored settings")
    check("secret again" in trial({"ldap-url": closed}, 400)["text"], "the secret stays at home")
    told = admin.api("GET", "settings").body.decode() + admin.api("GET", "audit").body.decode()
    check("reader's password" not in told and "100%" not in told, "no secret comes back")
    answer = admin.api("POST", "session", body={"user": "ada", "password": "ada's password"})
    check(answer.json["admin"], "ada is an administrator")


@test
def a_browser_takes_a_new_server_to_a_working_s3_client(t):
    if not shutil.which("chromium-headless-shell") or not os.path.isdir(MODULES + "/node_modules"):
        raise Skipped("there is no browser; tests/console/run.sh installs one")
    if not os.path.exists("/usr/bin/aws"):
        raise Skipped("needs awscli")
    servers, far = first_server(t), second_zdfs(t)
    script = os.path.join(ROOT, "tests", "console", "new_cluster_journey.mjs")
    run = Run(["node", script, MODULES, servers.url(1, "console"), t.directory,
               f"ldap://127.0.0.1:{held_port(t)}"], t.directory,
              {"ZDFS_PASSWORD": servers.welcome["password"], "HOME": t.directory,
               "ZDFS_VAULT": f"{far.url} {far.access_key} {far.secret}"})
    t.at_end(run.end)
    wait_until(lambda: run.out.endswith("\n") or not run.running(), "the line for a machine", 120)
    check(run.running(), run.err)
    join(servers, run.out.strip())
    run.finish(seconds=600)
