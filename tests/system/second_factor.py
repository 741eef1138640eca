"""The second factor at each door, with the codes of oathtool and the scanner zbarimg."""
import base64
import os
import shutil
import subprocess

from administration import first_server
from gateway_client import Browser
from marks import separate_daemons, shows
from outside_servers import MODULES
from passwords import dfsd_password
from people import DENIED, GOOD_PASSWORD, add_user, administrator
from s3_client import s3_cluster
from support import ROOT, Run, Skipped, check, check_equal, test, write_bytes


def output_of(program, *arguments):
    if not shutil.which(program):
        raise Skipped("needs oathtool and zbar-tools")
    return subprocess.check_output([program, *arguments], text=True).strip()


def code_of(secret, when="now"):
    return output_of("oathtool", "--totp", "--base32", "--now", when, secret)


def add_factor(person):
    """Returns the secret and the codes for recovery."""
    lines = [person.password]
    secret = person.ctl("--json", "factor", "add", person.name, lines=lines).report["secret"]
    person.ctl("factor", "confirm", person.name, lines=[*lines, secret, "12345"], wanted=DENIED)
    lines += [secret, code_of(secret)]
    made = person.ctl("--json", "factor", "confirm", person.name, lines=lines).report
    return secret, made["recovery"]


def holds_at_each_door(admin, ada):
    browser = Browser(admin.cluster)

    def by_webdav(password, wanted):
        basic = "Basic " + base64.b64encode(f"ada:{password}".encode()).decode()
        browser.ask("PROPFIND", "/dav/", None, {"Authorization": basic, "Depth": "0"}, wanted)

    token = ada.ctl("token", "create").out.strip()
    by_webdav(ada.password, 207)
    secret, recovery = add_factor(ada)
    check("second factor" in ada.login(wanted=DENIED).err, "what is missing")
    code = code_of(secret, "30 seconds")
    ada.ctl("login", "ada", lines=[ada.password, code])
    who = {"user": "ada", "password": ada.password}
    for more, reason in (({}, "code-needed"), ({"code": code}, "code"),
                         ({"code": recovery[0], "password": "a wrong one"}, "password")):
        refusal = browser.api("POST", "session", body=who | more, wanted=403).json
        check_equal(refusal["cause"]["reason"], reason, "the reason")
    browser.api("POST", "session", body=who | {"code": recovery[0].upper()})
    for password, wanted in ((ada.password, 401), (ada.password, 401), (token, 207)):
        by_webdav(password, wanted)
    ada.ctl("passwd", lines=[ada.password, "another password"], wanted=DENIED)
    ada.ctl("passwd", lines=[ada.password, "another password", recovery[1]])
    ada.password = "another password"
    ada.ctl("factor", "remove", "ada", lines=[ada.password, recovery[2]])
    ada.login()
    add_factor(ada)
    admin.ctl("user", "rename", "ada", "eva")
    ada.name = "eva"
    ada.login(wanted=DENIED)
    check("second factor" in admin.ctl("user", "list").out, "who has one")
    admin.ctl("factor", "reset", "eva")
    ada.login()


@test
@shows("deploy/manual/use/second_factor.md")
@separate_daemons
def a_second_factor_holds_at_each_door_and_has_a_way_back(t):
    cluster = s3_cluster(t)
    admin = administrator(cluster)
    ada, boss = add_user(admin, "ada"), add_user(admin, "boss")
    holds_at_each_door(admin, ada)
    admin.ctl("user", "role", "boss", "admin")
    boss.login()
    check("yourself" in admin.ctl("factor", "demand", wanted=1).err, "the asker needs one")
    add_factor(admin)
    ada.ctl("factor", "reset", "admin", wanted=DENIED)
    admin.ctl("factor", "demand")
    ada.login()
    boss.ctl("user", "list", wanted=DENIED)
    check("factor add" in boss.login(wanted=DENIED).err, "the next step")
    add_factor(boss)

    settings = os.path.join(cluster.directory, "conf", "head-1.conf")
    first = dfsd_password(cluster, "--config", settings).out.split()[-1]
    admin.login(first)
    admin.ctl("passwd", lines=[first, GOOD_PASSWORD])
    admin.login(GOOD_PASSWORD, wanted=DENIED)
    admin.ctl("factor", "waive")
    admin.login(GOOD_PASSWORD)


@test
def a_scanner_reads_the_qr_code_of_the_terminal(t):
    ada = add_user(administrator(s3_cluster(t)), "ada@example.org")
    *lines, last = ada.ctl("factor", "add", ada.name, lines=[ada.password]).out.splitlines()
    rows = [bytes(0 if dot in dark else 255 for dot in line for _ in range(4))
            for line in lines for dark in ("▀█", "▄█") for _ in range(4)]
    picture = b"P5 %d %d 255\n" % (len(rows[0]), len(rows)) + b"".join(rows)
    uri = output_of("zbarimg", "--nodbus", "-q", "--raw", write_bytes(t.path("qr.pgm"), picture))
    check(uri.startswith("otpauth://totp/") and f"?secret={last.split()[-1]}&" in uri, uri)


@test
def an_administrator_adds_and_demands_a_second_factor_in_a_browser(t):
    if not shutil.which("chromium-headless-shell") or not os.path.isdir(MODULES + "/node_modules"):
        raise Skipped("there is no browser; tests/console/run.sh installs one")
    for program in ("oathtool", "zbarimg"):
        output_of(program, "--version")
    servers = first_server(t)
    first = servers.ctl("--json", "user", "add", "--admin", "--no-home", "boss").report["password"]
    script = os.path.join(ROOT, "tests", "console", "factor_journey.mjs")
    run = Run(["node", script, MODULES, servers.url(1, "console"), servers.welcome["password"],
               first, t.path("qr.png")], t.directory, {"HOME": t.directory})
    t.at_end(run.end)
    run.finish(seconds=300)
