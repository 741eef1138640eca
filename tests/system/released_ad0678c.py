"""Data of release ad0678c, which had frames, second factors, named policies and a changed sealing
key, opened by the programs of today."""
import base64
import glob
import hmac
import os
import ssl
import urllib.request

from gateway_client import Browser, address_of
from marks import shows
from outside_servers import private_file
from people import DENIED, Person
from released_5b61899 import check_sum, check_told, kept
from released_908af0d import (NEW_SERVER, REFUSED, SERVERS, KeptServers, check_all_blocks,
                              check_clean, check_has, check_past, check_totals, open_cluster,
                              rebuild, restore, start_from_vault)
from released_f11e9cd import AFTER_THE_BACKUP, check_trees, sums_of
from s3_encryption import headers_for
from support import check, check_equal, read_bytes, test, wait_until

VERSION = "ad0678c"
CODE_SECONDS = 30
NO_CHECK_OF_TIME = 0x200000  # a flag of OpenSSL; the clocks of the cluster are set back


class ServersOfAd0678c(KeptServers):
    VERSION, PORTS = VERSION, 9620


def log_in_with_code(cluster, user, files, code=None, wanted=0):
    """Without `code`, that of an app. The clocks of the cluster are set back."""
    if not code:
        step = int(cluster.begin_shell("date +%s").finish().out) // CODE_SECONDS
        secret = kept(cluster, f"{files}-factor")
        mac = hmac.digest(base64.b32decode(secret + "=" * (-len(secret) % 8)),
                          step.to_bytes(8, "big"), "sha1")
        start = mac[-1] % 16
        code = f"{int.from_bytes(mac[start:start + 4], 'big') % 2**31 % 10**6:06}"
    person = Person(cluster, user)
    person.ctl("login", user, lines=[kept(cluster, f"{files}-password"), code], wanted=wanted)
    return person


def check_factors(cluster):
    """Ada has used her first code for recovery. Ben's factor has the later sealing key."""
    used, fresh, *_ = kept(cluster, "ada-recovery").split()
    Person(cluster, "ada").login(kept(cluster, "ada-password"), wanted=DENIED)
    log_in_with_code(cluster, "ada", "ada", used, DENIED)
    ada = log_in_with_code(cluster, "ada", "ada", fresh)
    check_equal(ada.ctl("--json", "factor", "status").report["recovery_left"], 8, "ada's codes")
    for user in ("ada", "ben"):
        log_in_with_code(cluster, user, user)


def await_s3(cluster, whose):
    s3 = cluster.s3(whose)
    wait_until(lambda: s3.call("HEAD", "/site", None).status == 200, "that S3 serves", 120)
    return s3


def check_buckets(cluster):
    eva = await_s3(cluster, "eva")
    for name, wanted in sums_of("s3:", VERSION).items():
        check_sum(eva.call("GET", name).body, wanted, name)
    for name, wanted in sums_of("customer:", VERSION).items():
        request = eva.sign("GET", name.removeprefix("customer:"), headers=headers_for(b"5" * 32),
                           age=eva.age)
        check_sum(eva.send(request).body, wanted, name)
    for path in ("/sealed/before", "/sealed/after"):
        check_equal(eva.call("HEAD", path).headers["x-amz-server-side-encryption"], "AES256", path)
    check_has(eva.call("GET", "/brought?versions").body.decode(), "<DeleteMarker>",
              "marker-of-minio", "2019-05-06T07:08:09", "0123456789abcdef0123456789abcdef-2")


def check_policies(cluster):
    """The first kim is kimberly now."""
    for whose, key, wanted in (
            ("eva-after", "private", 200), ("reader", "reports/two", 200),
            ("reader", "private", REFUSED), ("reader", "public", 200),
            ("barred", "reports/one", 200), ("barred", "reports/two", REFUSED),
            ("only", "private", 200), ("only", "public", REFUSED),
            ("kim", "home/kim/note", 200), ("new-kim", "home/kim/note", REFUSED)):
        cluster.s3(whose).call("GET", f"/site/{key}", wanted)
    check_told(cluster, "--json policy holders", 'cn=staff,ou=groups.*"reports"',
               '"oidc".*"readonly"')


def check_anchors(cluster):
    """Another directory has replaced the second one."""
    for name, status in (("stays", 0), ("replaced", DENIED)):
        cluster.ctl("--ticket", "@" + cluster / f"{name}-token", "cat", f"/anchored/{name}/paper",
                    wanted=status)
        shared = Browser(cluster, cluster.used).ask(
            "GET", kept(cluster, f"{name}-link") + "/files/paper")
        check_equal(shared.status // 100, 4 if status else 2, f"the link to {name}")


def check_ranges(cluster):
    """Small reads use the index of frames and the sums of pages."""
    browser, token = Browser(cluster, cluster.used), kept(cluster, "keeper-token")
    for path, first, end in (("/all/mixed", 65_000, 132_000), ("/all/sliced", 65_000, 132_000),
                             ("/moved/compressed", 65_000, 132_000), ("/both/tree/f4", 8000, 8400),
                             ("/logs/two-pages-of-index", 16_777_000, 16_778_000),
                             ("/plain/long-block", 4_400_000, 4_404_000)):
        part = browser.ask("GET", f"/api/v1/files{path}", wanted=206, headers={
            "Authorization": f"Bearer {token}", "Range": f"bytes={first}-{end - 1}"})
        check(part.body == cluster.get_bytes(path)[first:end], f"a range of {path}")


def check_whole(cluster, without=None):
    """All that the heads know, however they came back."""
    check_trees(cluster, "/", without)
    check_totals(cluster)
    for moment in ("snapshot:monday", kept(cluster, "earlier-point")):
        check_past(cluster, "--at", moment)
    check_buckets(cluster)
    check_ranges(cluster)
    cluster.ctl("settings", "test-webhook")
    check_has(kept(cluster, "calls"), "^Bearer the-token-of-the-webhook ")
    check_factors(cluster)
    check_policies(cluster)
    check_anchors(cluster)
    check_told(cluster, "--json vault restores", "/back/tree", '"incomplete"')


def check_certificates(cluster):
    """It turns TLS on."""
    _, host, port = address_of(cluster, cluster.used)

    def is_trusted(name):
        context = ssl.create_default_context(cafile=cluster / f"{name}.crt")
        context.verify_flags |= NO_CHECK_OF_TIME
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                             urllib.request.HTTPSHandler(context=context))
        try:
            return opener.open(f"https://{host}:{port}/health/live", timeout=30).status == 200
        except OSError:
            return False
    for command, name in (("on", "stored"), ("unset", "authority")):
        cluster.ctl("tls", command)
        wait_until(lambda name=name: is_trusted(name), f"HTTPS with {name}.crt", 120)


@test
@shows("deploy/manual/operate/upgrading.md")
def data_of_ad0678c_open_and_its_vault_and_kit_go_on(t):
    cluster = open_cluster(t, kind=ServersOfAd0678c)
    check_all_blocks(cluster)  # first, because a reader would mend a bad copy
    check_whole(cluster)
    check_clean(cluster)
    cluster.ctl("cluster", "check-keys", cluster / "zdfs.keys")
    check_told(cluster, "vault status --wait", "up to date")
    check_told(cluster, "vault check --all --rehearse", " 0 missing, 0 damaged")
    for kit, status in (("former.kit", 1), ("log.kit", 1), ("base.kit", 0)):
        cluster.ctl("vault", "check-kit", cluster / kit, "--passphrase-file",
                    cluster / "passphrase", wanted=status)
    check_certificates(cluster)


@test
def a_server_joins_those_of_ad0678c_and_reads_without_each_of_them(t):
    """Its invitation is older than the change of the keys."""
    cluster = open_cluster(t, kind=ServersOfAd0678c)
    cluster.begin_server(NEW_SERVER, "--join", "@" + cluster / "invitation")
    cluster.use(NEW_SERVER)
    cluster.wait_ready(cluster.used)
    for number in SERVERS:
        with cluster.daemons[f"server-{number}"].paused():
            wait_until(lambda: cluster.begin("ls", "-d", "/plain").wait() == 0, "a leader", 120)
            check_trees(cluster, "/")


@test
def the_single_server_of_ad0678c_keeps_plain_http_its_mute_and_its_demand_for_a_factor(t):
    cluster = ServersOfAd0678c(t)
    cluster.lose("")
    os.rename(cluster / "single", cluster / f"server-{NEW_SERVER}")
    cluster.begin_server(NEW_SERVER)
    cluster.use(NEW_SERVER)
    cluster.wait_ready(cluster.used)
    check_equal(address_of(cluster, cluster.used)[0], "http", "the scheme of the console")
    check_sum(await_s3(cluster, "single").call("GET", "/site/file").body,
              sums_of("single:", VERSION)["single:/site/file"], "/site/file")
    Person(cluster, "admin").login(kept(cluster, "single-password"), wanted=DENIED)
    admin = log_in_with_code(cluster, "admin", "single")
    findings = admin.ctl("--json", "cluster", "status").json[0]["findings"]
    check_equal([each["muted_until_ms"] for each in findings if each["id"] == "keys-unsaved"],
                [int(kept(cluster, "mute").split()[1])], "the end of the mute")


@test
def the_archive_of_ad0678c_restores_the_heads(t):
    cluster = ServersOfAd0678c(t)
    restore(cluster, "archive")
    check_whole(cluster)
    check_certificates(cluster)


@test
def a_backup_of_ad0678c_restores_the_heads(t):
    cluster = ServersOfAd0678c(t)
    cluster.lose("data/storage/archive")
    restore(cluster, "backup", "--restore-from", cluster / "heads.backup")
    check_whole(cluster, AFTER_THE_BACKUP)


@test
def frames_and_packs_of_ad0678c_come_back_in_a_rebuild(t):
    cluster = ServersOfAd0678c(t)
    keys = b"".join(map(read_bytes, glob.glob(cluster / "*.pool-keys")))
    rebuild(cluster, private_file(t.path("pool.keys"), keys))
    check_trees(cluster, "(?!.*/(resident|sliced|written-back|copy-of-moved|past/small))"
                         "/(logs|secret|both|cold|all|framed|former|moved|plain)/")


def restore_from_vault(t, kit, without=None):
    cluster = ServersOfAd0678c(t)
    start_from_vault(cluster, kit)
    check_whole(cluster, without)
    check_told(cluster, "vault status --wait", "up to date")


@test
def the_log_in_a_vault_of_ad0678c_restores_the_cluster(t):
    restore_from_vault(t, "log.kit", AFTER_THE_BACKUP)


@test
def the_base_in_a_vault_of_ad0678c_restores_the_cluster(t):
    restore_from_vault(t, "base.kit")


def rehearse_before_the_new_keys(t, kit):
    cluster = ServersOfAd0678c(t)
    start_from_vault(cluster, kit, "--rehearse", "--at", kept(cluster, "earlier-point"))
    check_past(cluster)
    for name, wanted in sums_of("earlier:", VERSION).items():
        check_sum(cluster.get_bytes(name.removeprefix("earlier:")), wanted, name)


@test
def the_former_kit_of_ad0678c_opens_a_point_before_the_new_keys(t):
    rehearse_before_the_new_keys(t, "former.kit")


@test
def the_later_kit_of_ad0678c_opens_a_point_before_the_new_keys(t):
    rehearse_before_the_new_keys(t, "log.kit")
