"""Log-ins by LDAP and by OpenID Connect, with real servers."""
import os
import shutil
import subprocess

from gateway_client import Browser, address_of, basic
from gateway_log_ins import client_at
from marks import about_failures, shows
from outside_servers import (GROUPS, MODULES, PEOPLE, Directory, Provider, certificate,
                             group_entry, held_port, person_entry, restart_heads)
from people import DENIED, Person, add_user, administrator
from support import ROOT, Run, Skipped, check, check_equal, test, write_bytes

FAILED = 1
USAGE = 2
UNAVAILABLE = 4


def users_of(cluster):
    return {user["user"]: (user["source"], user["role"], sorted(user["group_names"]))
            for user in cluster.ctl("--json", "user", "list").json}


def member(cluster, name):
    person = Person(cluster, name)
    person.password = name.lower().split("@")[0] + "'s password"
    return person


def says(run, words):
    check(words in run.err, f"{run} does not say '{words}': {run.err}")


@test
@shows("deploy/manual/operate/log_ins.md")
def people_of_a_directory_log_in(t):
    directory = Directory(t)
    directory.change(
        person_entry("Ada", "Ada (Countess) *") + person_entry("ben") + person_entry("eva")
        + person_entry("admin") + group_entry("Storage Admins", "ben", "admin")
        + group_entry("staff", "Ada (Countess) *", "ben") + group_entry("a:b", "ben")
        + f"dn: cn=lab,{GROUPS}\nobjectClass: posixGroup\ngidNumber: 5\nmemberUid: Ada\n")
    settings = directory.settings() | {"ldap-user-filter": "(|(uid={user})(mail={user}))"}
    text = "[head]\n" + "".join(f'{name} = "{value}"\n' for name, value in settings.items())
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True, settings=text)
    admin = administrator(cluster)
    ada = member(cluster, "ADA")
    for wrong in ("another password", "the reader's password"):
        says(ada.login(wrong, wanted=DENIED), "do not fit")
    Browser(cluster).api("POST", "session", body={"user": "ada", "password": ""}, wanted=403)
    Browser(cluster).api("POST", "session", body={"user": "a*", "password": ada.password},
                         wanted=400)
    check_equal(list(users_of(cluster)), ["admin"], "the users after the refusals")

    check("/home/ada" in ada.login().out, "the first log-in makes the home")
    ada.ctl("mkdir", "/home/ada/notes")
    check("as ada " in member(cluster, "ada@example.org").login().out, "the same user by address")
    says(ada.ctl("passwd", lines=[ada.password, "a new password"], wanted=FAILED), "by ldap")
    Browser(cluster).ask("PROPFIND", "/dav/home/ben/", None,
                         {"Depth": "0", **basic("ben", "ben's password")}, 207)
    check_equal(users_of(cluster), {
        "admin": ("", 2, []), "ada": ("ldap", 1, ["lab", "staff"]),
        "ben": ("ldap", 2, ["Storage Admins", "staff"])}, "the users")

    # Local users stay local, and one local administrator stays.
    add_user(admin, "eva")
    for name in ("admin", "eva", "Admin", "eva@example.org"):
        member(cluster, name).login(wanted=DENIED)
        admin.login()
    ben = member(cluster, "ben")
    ben.login()
    says(ben.ctl("user", "remove", "admin", wanted=FAILED), "only administrator")
    for command in (("role", "ada", "admin"), ("password", "ada")):
        says(admin.ctl("user", *command, wanted=FAILED), "by ldap")
    says(admin.ctl("group", "remove-member", "staff", "ada", wanted=FAILED), "from ldap")

    # The next log-in follows the directory, and ends the tickets with the former rights.
    admin.ctl("group", "add", "local", "ben")
    directory.change(f"dn: cn=Storage Admins,{GROUPS}\nchangetype: modify\ndelete: member\n"
                     f"member: cn=ben,{PEOPLE}\n")
    Browser(cluster).log_in("ben", ben.password)
    check_equal(users_of(cluster)["ben"], ("ldap", 1, ["local", "staff"]), "ben")
    ben.ctl("user", "list", wanted=DENIED)
    admin.ctl("user", "lock", "ada")
    says(ada.login(wanted=DENIED), "is locked")


@test
@about_failures
def a_directory_that_is_away_refuses_and_changes_nothing(t):
    directory = Directory(t)
    directory.change(person_entry("ada") + person_entry("eva") + group_entry("staff", "ada"))
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin, ada = administrator(cluster), member(cluster, "ada")
    nowhere = f"ldap://127.0.0.1:{held_port(t)}"
    for words, wrong in (
            ("Can't contact", {"ldap-url": nowhere}),
            ("TLS failed", {"ldap-ca-file": certificate(t, "stranger.pem")}),
            ("ldap-bind-dn failed", {"ldap-starttls": "false"})):
        restart_heads(cluster, directory.settings() | wrong)
        says(ada.login(wanted=UNAVAILABLE), words)
    restart_heads(cluster, directory.settings() | {
        "ldap-url": f"{directory.url},{directory.tls_url}", "ldap-timeout": "200ms"})
    with directory.run.paused():
        for _ in range(3):
            run = ada.login(wanted=UNAVAILABLE)
            check_equal(run.err.count("did not answer in time"), 2, run.err)
            Browser(cluster).ask("PROPFIND", "/dav/", None, basic("ada", ada.password), 503)
        admin.login()
    check_equal((list(users_of(cluster)), cluster.names_in("/")), (["admin"], []), "what is there")

    # The second server answers; memberOf has the groups.
    settings = directory.settings() | {"ldap-url": f"{nowhere},{directory.tls_url}",
                                       "ldap-user-group": f"cn=staff,{GROUPS}"}
    del settings["ldap-group-base"]
    restart_heads(cluster, settings)
    ada.login()
    says(member(cluster, "eva").login(wanted=DENIED), "only members of the group staff")
    check_equal(users_of(cluster)["ada"], ("ldap", 1, ["staff"]), "ada")


def cluster_with_provider(t, prefix=""):
    settings = f'[gateway]\npath-prefix = "{prefix}"\n' if prefix else ""
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True, settings=settings)
    provider = Provider(t, "{}://{}:{}{}/".format(*address_of(cluster), prefix), {
        "1": {"preferred_username": "Ada", "groups": ["/staff", "storage-admins"]},
        "2": {"preferred_username": "admin"}, "3": {"preferred_username": "ada"},
        "4": {"preferred_username": "../x", "email": "Eva@example.org", "email_verified": True},
        "5": {"email": "ben@example.org", "email_verified": False}})
    restart_heads(cluster, provider.settings())
    return cluster, provider


@test
@about_failures
def only_a_true_answer_of_the_provider_logs_in(t):
    cluster, provider = cluster_with_provider(t)
    sources = (f"127.0.0.{number}" for number in range(2, 200))
    browser = Browser(cluster)

    def finish(answer, wanted=200):
        return client_at(cluster, next(sources)).api("POST", "oidc/finish", body=answer,
                                                     wanted=wanted).json

    def refused(answer, words, wanted=403):
        text = finish(answer, wanted)["text"]
        check(words in text, f"the refusal does not say '{words}': {text}")

    check_equal(browser.api("GET", "welcome").json["provider"], "Example ID", "the button")
    good, other = provider.answer(browser, "1"), provider.answer(browser, "1")
    refused(good | {"secret": other["secret"]}, "no log-in that this browser began")
    refused(good | {"state": "1" + good["state"]}, "no log-in that this browser began")
    refused(good | {"code": "made up"}, "refuses this code")
    refused(good | {"code": other["code"]}, "refuses this code")
    for words, fault in (
            *(("no valid signature", {"signer": signer})
              for signer in ("stranger", "none", "secret")),
            ("another issuer", {"claims": {"iss": provider.issuer + "/"}}),
            ("another client", {"claims": {"aud": "mail"}}),
            ("another client", {"claims": {"aud": ["zdfs", "mail"], "azp": "mail"}}),
            ("another log-in", {"claims": {"nonce": "old"}}),
            ("has expired", {"claims": {"exp": 1}}),
            ("another person", {"claims": {"sub": "2"}})):
        answer = provider.answer(browser, "1")
        with provider.faulty(**fault):
            refused(answer, words)
    with provider.faulty(status=502):
        refused(good, "cannot ask the provider", 503)
    refused(provider.answer(browser, "2"), "another user of this cluster has the name admin")
    refused(provider.answer(browser, "4"), "cannot be that of a user")
    check_equal(users_of(cluster), {"admin": ("", 2, [])}, "the users after the refusals")
    check_equal(cluster.ctl("--json", "group", "list").json, [], "the groups")

    session = finish(provider.answer(browser, "1"))
    check_equal((session["user"], session["admin"], session["home"], session["source"]),
                ("ada", True, "/home/ada", "oidc"), "the session")
    check_equal(users_of(cluster)["ada"], ("oidc", 2, ["staff", "storage-admins"]), "ada")
    refused(provider.answer(browser, "3"), "another user of this cluster has the name ada")
    Person(cluster, "ada").login(wanted=DENIED)

    # A log-in outlives a restart of the head, works once, and knows the person by the subject.
    provider.people["1"] = {"email": "lovelace@example.org", "groups": ["staff"]}
    provider.tell()
    answer = provider.answer(browser, "1")
    restart_heads(cluster, provider.settings() | {"oidc-name-claim": "email"})
    check_equal(finish(answer)["user"], "ada", "the name")
    refused(answer, "refuses this code")
    check_equal(users_of(cluster)["ada"], ("oidc", 1, ["staff"]), "ada")
    check_equal(finish(provider.answer(browser, "4"))["home"], "/home/eva@example.org", "eva")
    refused(provider.answer(browser, "5"), "has not verified")


@test
@about_failures
def a_person_logs_in_at_the_provider_in_a_browser(t):
    if not shutil.which("chromium-headless-shell"):
        raise Skipped("there is no browser; tests/console/run.sh installs one")
    _, provider = cluster_with_provider(t, "/files")
    script = os.path.join(ROOT, "tests", "console", "provider_journey.mjs")
    run = Run(["node", script, MODULES, provider.console], t.directory)
    t.at_end(run.end)
    run.finish(seconds=300)


@test
def a_head_refuses_settings_of_log_ins_that_cannot_work(t):
    here = f"127.0.0.1:{held_port(t)}"
    empty = write_bytes(t.path("empty"), b"\n")
    public = write_bytes(t.path("public"), b"a secret")
    os.chmod(public, 0o644)
    ldap = {"ldap-url": f"ldap://{here}", "ldap-user-base": PEOPLE}
    oidc = {"oidc-issuer": f"https://{here}", "oidc-client-id": "zdfs",
            "oidc-redirect": f"https://{here}/files/"}
    for words, settings in (
            ("need --ldap-url", {"ldap-user-base": PEOPLE}),
            ("needs --ldap-user-base", {"ldap-url": f"ldap://{here}"}),
            ("is not ldap://", ldap | {"ldap-url": here}),
            ("more than three", ldap | {"ldap-url": ",".join([f"ldap://{here}"] * 4)}),
            ("no distinguished name", ldap | {"ldap-admin-group": "admins"}),
            ("no filter with {user}", ldap | {"ldap-user-filter": "(uid=%s)"}),
            ("no filter with {user}", ldap | {"ldap-user-filter": "(&(uid={user})"}),
            ("no filter with {dn}", ldap | {"ldap-group-filter": "(cn=*)"}),
            ("go together", ldap | {"ldap-bind-dn": PEOPLE}),
            ("is empty", ldap | {"ldap-bind-dn": PEOPLE, "ldap-bind-password-file": empty}),
            ("no certificate", ldap | {"ldap-ca-file": empty}),
            ("need --oidc-issuer", {"oidc-client-id": "zdfs"}),
            ("needs https://", oidc | {"oidc-issuer": "http://id.invalid"}),
            ("must end before", oidc | {"oidc-issuer": f"https://{here}/.well-known/x"}),
            ("needs --oidc-client-id", oidc | {"oidc-client-id": ""}),
            ("is no address", oidc | {"oidc-redirect": "/files/"}),
            ("'/' at its end", oidc | {"oidc-redirect": f"https://{here}/files"}),
            ("--oidc-client-secret-file", oidc | {"oidc-client-secret-file": t.path("missing")}),
            ("chmod 600", oidc | {"oidc-client-secret-file": public}),
            ("1 to 64 bytes", oidc | {"oidc-label": "x" * 65})):
        flags = [word for name, value in settings.items() for word in (f"--{name}", value)]
        done = subprocess.run(
            [os.path.join(t.bin, "dfsd"), "monitor", "--insecure", "--bootstrap", "--data",
             t.path("data"), "--broker", f"tcp://{here}", "--raft-listen", f"tcp://{here}", *flags],
            capture_output=True, text=True, timeout=60, check=False)
        check(done.returncode == USAGE and words in done.stderr, f"{settings}: {done.stderr}")
    check(not os.path.exists(t.path("data")), "a refused start makes no directory")
