"""`dfsctl settings`: the cluster stores settings for all its heads and gateways."""
import os

from gateway_client import Browser, address_of
from loop_servers import LoopServers
from marks import about_failures, separate_daemons, shows, without_keys
from outside_servers import Directory, Provider, group_entry, person_entry, private_file
from people import DENIED
from restoring import await_archive, await_health, burn_heads, restore_heads, start_restoring
from s3_client import S3
from s3_events import TOKEN, Webhook, rules_for
from s3_policies import set_policy, statement
from support import check, check_equal, read_bytes, test, wait_until

USAGE = 2


def assignments(settings):
    return [f"{name}={value}" for name, value in settings.items()]


def states(cluster):
    return {each["name"]: each for each in cluster.ctl("--json", "settings", "list").json}


def findings(cluster, wanted):
    lines = cluster.ctl("--json", "doctor", wanted=None).json
    found = [each for each in lines if each["topic"] == "settings" and each["severity"] != "ok"]
    check_equal([each["severity"] for each in found], wanted, f"the findings {found}")
    return " ".join(each["text"] for each in found)


def log_in(t, cluster, wanted=0):
    cluster.ctl("--ticket-dir", t.path("ada"), "login", "ada", "--password-file", "-",
                given=b"ada's password\n", wanted=wanted)


def check_refusals(cluster):
    before = states(cluster)
    for words, said in (
            (["repair-after=1h", "fills-per-node=65"], "65 is not 1 to 64"),
            (["history-retension=1h"], "did you mean history-retention?"),
            (["listen=tcp://127.0.0.1:1"], "cannot store listen"),
            (["block-size=1500K"], "multiple of 1M"),
            (["ldap-admin-group=cn=x"], "need ldap-url"),  # only the file of one head has that
            (["oidc-issuer=https://127.0.0.1/"], "needs oidc-client-id"),
            (["health-webhook=ftp://127.0.0.1/hush"], "no address such as"),
            (["s3-webhook=a=http://[hush"], "no address such as"),
            (["s3-webhook-token=a=hush"], "NAME=@FILE"),
            (["ldap-bind-password-file=hush"], "names no file")):
        told = cluster.ctl("settings", "set", *words, wanted=USAGE).err
        check(said in told and "hush" not in told, f"{words}: {told}")
    check_equal(states(cluster), before, "the settings after the refusals")


def check_gateways(t, cluster):
    hook = Webhook(t, "hook")
    cluster.lead(1)  # a new leader knows no gateway yet
    cluster.ctl("settings", "set", "s3-webhook", hook.setting, "s3-webhook-token=hook=@-",
                f"s3-webhook-ca={hook.certificate}", "s3-public=false", given=TOKEN.encode())
    os.unlink(hook.certificate)
    public = statement("Allow", "*", "s3:GetObject")
    for number in (3, 2, 4, 1):
        if number == 4:
            cluster.start(4)
        s3 = S3(cluster.url(number, "s3"), cluster.welcome["access key"],
                cluster.welcome["secret key"])
        s3.put("/box", wanted=None)
        set_policy(s3, public, wanted="403 AccessDenied")
        s3.put("/box", rules_for("hook"), query={"notification": ""})
    s3.put("/box/key")
    hook.wait_for("Put key")
    cluster.ctl("settings", "unset", "s3-public", "s3-webhook=hook", "s3-webhook-token=hook")
    set_policy(s3, public)
    s3.put("/box", rules_for("hook"), query={"notification": ""}, wanted="400 InvalidArgument")


def check_secrets_are_kept(t, cluster):
    audit = cluster.ctl("--json", "audit")
    check(("ldap-bind-password-file", "admin") in [
        (each["fields"]["name"], each["fields"]["by"]) for each in audit.json
        if each["topic"] == "setting-set"], "the audit names the setting and the user")
    places = {"the audit": audit.out.encode(), "the list": str(states(cluster)).encode()}
    for number, run in cluster.runs.items():
        places[f"the log of {number}"] = (run.out + run.err).encode()
        run.end()
        for folder, _, names in os.walk(t.path(f"server-{number}/data/head")):
            places |= {f"{folder}/{name}": read_bytes(f"{folder}/{name}") for name in names}
    check(any(b"ou=people" in data for name, data in places.items() if "/head/" in name),
          "the search sees the data of the heads")
    check_equal([name for name, data in places.items()
                 if b"the reader's password" in data or TOKEN.encode() in data], [], "leaks")


@test
@shows("deploy/manual/operate/cluster_settings.md")
def stored_settings_reach_each_head_and_gateway(t):
    directory = Directory(t)
    directory.change(person_entry("ada") + group_entry("Storage Admins", "ben"))
    ldap = directory.settings()
    cluster = LoopServers(t)
    cluster.start(1, *("--" + each for each in assignments(ldap)), "--history-retention=2h")
    check_refusals(cluster)
    cluster.start(2)
    cluster.start(3)
    cluster.wait_whole()
    cluster.lead(1)
    log_in(t, cluster)
    said = findings(cluster, ["problem"])
    check("ldap-url" in said and "monitor/1 against monitor/2 and monitor/3" in said, said)
    state = states(cluster)["history-retention"]
    check_equal((state["source"], state["differs"], state["local"]), ("local", True, [
        {"daemon": "monitor/1", "value": "2h", "source": "flag --history-retention"}]), "a flag")

    authority = private_file(t.path("copy.pem"), read_bytes(directory.authority))
    done = cluster.ctl("settings", "set", "history-retention=3d", *assignments(
        ldap | {"ldap-bind-password-file": "-", "ldap-ca-file": authority}),
        given=b"the reader's password\n")
    check_equal(done.err, "", "warnings")
    os.unlink(authority)
    check_equal(cluster.ctl("settings", "get", "history-retention", "ldap-bind-password-file").out,
                "3d\n***\n", "the values")
    check("overrides another value of monitor/1" in findings(cluster, ["warning"]), "the flag")
    cluster.stop(3)
    cluster.start(3)
    cluster.wait_whole()
    for number in (2, 3):
        cluster.lead(number)
        log_in(t, cluster)
    cluster.ctl("--ticket-dir", t.path("ada"), "settings", "list", wanted=DENIED)
    check_gateways(t, cluster)
    cluster.ctl("settings", "unset", "ldap-*")
    cluster.lead(2)
    log_in(t, cluster, wanted=DENIED)
    check_secrets_are_kept(t, cluster)


@test
@separate_daemons
@without_keys
def separate_daemons_take_stored_settings_and_outlive_a_bad_one(t):
    cluster = t.cluster(storages=1, replicas=1, s3=True)
    cluster.put_bytes(b"old", "/file")
    cluster.put_bytes(b"new", "/file")
    cluster.ctl("settings", "set", "history-retention=0s", "s3-cors=*", "down-after=20s")
    wait_until(lambda: len(cluster.ctl("--json", "history", "/file").json) == 1,
               "the old version expires")
    answer = S3(cluster.s3_url(), "any", "any").get("/", headers={"origin": "http://page"})
    check_equal(answer.headers.get("access-control-allow-origin"), "http://page", "s3-cors")
    cluster.stop("head-1")
    cluster.of_processes["DFS_HEARTBEAT"] = "11s"
    cluster.start("head-1")

    def is_named():
        doctor = cluster.begin("doctor")
        return doctor.wait() == 1 and "cannot apply all stored settings: down-after" in doctor.out
    wait_until(is_named, "the doctor names the value")
    check_equal(states(cluster)["history-retention"]["value"], "0", "after the restart")


@test
@about_failures
def a_stored_provider_logs_people_in_after_a_restore(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    provider = Provider(t, "{}://{}:{}/".format(*address_of(cluster)),
                        {"1": {"preferred_username": "ada"}})
    cluster.ctl("settings", "set", *assignments(provider.settings()))
    os.unlink(provider.secret_file)

    def log_in_there():
        browser = Browser(cluster)
        browser.api("POST", "oidc/finish", body=provider.answer(browser, "1"))
    log_in_there()
    cluster_id = cluster.status()["cluster"]
    await_archive(cluster)
    burn_heads(cluster)
    t.at_end(start_restoring(t, cluster, "--restore", cluster_id).end)
    restore_heads(cluster)
    await_health(cluster)
    log_in_there()
