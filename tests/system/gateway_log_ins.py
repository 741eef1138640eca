"""Passwords and tokens at a gateway: failures of others, other keyboards, short fields."""
import http.client

from gateway_client import SECONDS, Browser, basic
from marks import shows
from people import GOOD_PASSWORD, add_user, administrator, ticket_of
from support import check, check_equal, test, write_bytes
from webdav import run


def client_at(cluster, source):
    browser = Browser(cluster)
    browser.connection = http.client.HTTPConnection(*browser.address, timeout=SECONDS,
                                                    source_address=(source, 0))
    return browser


def look(browser, user, password, wanted=None):
    return browser.ask("PROPFIND", "/dav/", None, {"Depth": "0", **basic(user, password)}, wanted)


@test
@shows("deploy/manual/operate/security.md")
def wrong_passwords_of_one_client_keep_nobody_else_out(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = administrator(cluster)
    for name in ("ada", "ben"):
        add_user(admin, name)
    stale, guesser, other = (client_at(cluster, f"127.0.0.{number}") for number in (2, 3, 4))
    for _ in range(40):
        look(stale, "ada", "an old password", 401)
    look(stale, "ada", GOOD_PASSWORD, 207)
    guesses = (look(guesser, "ada", f"guess {number}") for number in range(20))
    refused = next(answer for answer in guesses if answer.status != 401)
    check_equal((refused.status, "retry-after" in refused.headers), (429, True), "the refusal")
    look(guesser, "ben", GOOD_PASSWORD, 207)
    look(other, "ada", GOOD_PASSWORD, 207)
    other.log_in("ben", GOOD_PASSWORD)
    admin.login()  # from the address of the gateway


@test
def a_password_works_however_the_keyboard_writes_it(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    ada = add_user(administrator(cluster), "ada", password="cafe\u0301\u00a0au lait")
    for typed in (ada.password, "caf\u00e9 au lait", "caf\u00e9\u3000au lait"):
        ada.login(typed)
        Browser(cluster).log_in("ada", typed)
        look(Browser(cluster), "ada", typed, 207)
    look(Browser(cluster), "ada", "cafe au lait", 401)


@test
def a_token_is_short_enough_for_cadaver(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = administrator(cluster)
    below = "/projects/" + "p" * 50
    admin.ctl("mkdir", "-p", below + "/seen", below + "/" + "q" * 50)
    token = admin.ctl("token", "create", "--below", below, "--read-only", "--lasts", "365d").out
    token = token.strip()
    check(len(token) <= 255, f"the token has {len(token)} characters")
    check("seen" in admin.ctl("--ticket", "@" + write_bytes(t.path("token"), token.encode()),
                              "ls", below).out, "dfsctl takes it")
    check_equal(ticket_of(token)[0], 0xc1, "the mark of the short form")
    said = admin.ctl("token", "create", "--below", below + "/" + "q" * 50).err
    check("only 255" in said, f"the warning for a long path: {said}")
    write_bytes(t.path(".netrc"), f'machine 127.0.0.1 login any password "{token}"'.encode())
    told = run(t, "cadaver", "http://{}:{}/dav".format(*Browser(cluster).address) + below + "/",
               input="ls\n")
    check("seen" in told, told)
