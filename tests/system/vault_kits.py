"""Kits that stay valid or are reported, a second `vault add`, and the clock of the bucket."""
import shutil

from gateway_client import log_in_administrator
from marks import mostly_waits, shows
from outside_servers import certificate
from support import check, check_equal, read_bytes, test, wait_until
from vault_habits import OWNER, AwkwardBucket, ForwardProxy
from vault_line import Line
from vault_providers import closed_port, direct_vault
from vault_sites import Site, Vault, await_vault, key_file, second_zdfs
from vault_troubles import check_says

PASSPHRASE = "far from the fire"
USAGE = 2


def findings_on_kit(site):
    return [each for each in site.status()["findings"] if each["id"] == "kit-outdated"]


def check_kit(site, vault, path, wanted=0):
    return site.ctl("vault", "check-kit", path, *vault.restoring[2:], wanted=wanted)


@test
@mostly_waits
def a_cluster_that_has_lost_its_vault_to_a_drill_gives_the_kit_its_new_sealing_key(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    vault.add(site)
    await_vault(site)
    former = shutil.copy(vault.kit, t.path("former.kit"))
    with site.servers[0].paused():
        drill = Site(t).restore(site.password, *vault.restoring)
        await_vault(drill)
        drill.burn()
    site.ctl("mkdir", "/late")
    wait_until(lambda: site.status()["vault"]["role"] == "replaced", "that the writer stops")
    change = ("cluster", "change-sealing-key", t.path("zdfs.keys"))
    check_says(site.ctl(*change, wanted=USAGE).err, "--kit")
    site.ctl(*change, "--kit", *vault.restoring[1:])
    site.ctl("vault", "resume")
    site.put_bytes(b"new", "/new")

    check_says(check_kit(site, vault, former, 1).err, "lacks the present sealing key")
    refusal = log_in_administrator(site).api("PUT", "vault", wanted=400, body={
        "kit": read_bytes(former).decode(), "passphrase": PASSPHRASE})
    check_says(refusal.body.decode(), "lacks the present sealing key")
    check_equal(await_vault(site)["doubt"], "", "the doubt")
    check_kit(site, vault, vault.kit)
    site.burn()
    check_equal(Site(t).restore(site.password, *vault.restoring).get_bytes("/new"), b"new", "/new")


@test
@mostly_waits
def a_restore_from_another_place_than_that_of_the_kit_asks_for_a_new_kit(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    vault.add(site)
    await_vault(site)
    site.burn()
    moved = Line(t, vault.s3.address).url
    site = Site(t).restore(site.password, *vault.restoring, "--vault-endpoint", moved)
    check_says(await_vault(site)["doubt"], "another way to the bucket")
    check(findings_on_kit(site) and site.status()["health"] != "ok", "the health is silent")
    check_kit(site, vault, vault.kit, 1)
    vault.add(site, endpoint=moved)
    check_equal((await_vault(site)["doubt"], findings_on_kit(site)), ("", []), "with a new kit")


@test
@mostly_waits
def the_new_kit_of_a_cluster_from_the_past_still_opens_its_future(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    vault.add(site)
    await_vault(site)
    site.servers[0].end()
    data = f"{site.directory}/data"
    site.begin_shell(f"cp -a --sparse=always {data} {t.path('snapshot')}").finish()
    site.restart(0)
    site.ctl("cluster", "change-sealing-key", t.path("zdfs.keys"), "--kit", *vault.restoring[1:])
    site.put_bytes(b"future", "/future")
    await_vault(site)
    site.servers[0].end()
    shutil.rmtree(data)
    shutil.move(t.path("snapshot"), data)
    site.restart(0)
    site.put_bytes(b"past", "/past")
    wait_until(lambda: site.status()["vault"]["role"] == "replaced", "that the writer stops")
    site.ctl("vault", "resume")
    vault.add(site)
    check_equal(await_vault(site)["doubt"], "", "the doubt")
    site.burn()
    for timeline, name in (("1", "future"), ("2", "past")):
        drill = Site(t).restore(site.password, *vault.restoring, "--rehearse",
                                "--vault-timeline", timeline)
        check_equal(drill.get_bytes(f"/{name}"), name.encode(), name)


@test
@shows("deploy/manual/operate/vault_providers.md")
def a_second_vault_add_keeps_the_options_that_it_does_not_name(t):
    """Only the proxy leads to the bucket, and only the authority makes it trusted."""
    authority = certificate(t, "authority")
    bucket = AwkwardBucket(t, authority)
    vault, site, proxy = Vault(t, bucket), Site(t).found(), ForwardProxy(t, bucket.address)
    regions = []
    bucket.hears = lambda headers: regions.append(headers["Authorization"].split("/")[2])
    add = ("vault", "add", vault.options["address"], "--kit", *vault.restoring[1:],
           "--key-file", key_file(t, "bucket.key", OWNER, "secret"))
    site.ctl(*add, "--endpoint", f"https://{closed_port(t)}", "--proxy", proxy.url_with_password,
             "--ca-file", authority, "--region", "far-1", "--history", "--keep", "9d",
             "--every", "1s")

    def check_options(history):
        told = await_vault(site)
        check_equal((told["history"], told["keep_ms"], told["doubt"], set(regions)),
                    (history, 9 * 86_400_000, "", {"far-1"}), "the options")
    site.ctl(*add, "--patience", "2h")
    check_options(True)
    admin = log_in_administrator(site)
    kit = admin.api("POST", "vault/kit", body={
        "address": vault.options["address"], "access_key": OWNER, "secret_key": "another",
        "passphrase": PASSPHRASE}).body.decode()
    for more, history in (({}, True), ({"history": False}, False), ({"history": True}, True)):
        admin.api("PUT", "vault", body={"kit": kit, "passphrase": PASSPHRASE, **more})
        check_options(history)
    site.ctl(*add, "--no-history", "--proxy", "none", "--endpoint", bucket.url)
    proxy.far = None
    site.put_bytes(b"direct", "/direct")
    check_options(False)
    check_says(site.ctl(*add, "--ca-file", "none", wanted=1).err, "is not trusted")
    check_options(False)


@test
@mostly_waits
def no_point_is_pruned_before_it_is_old_by_the_date_of_the_bucket(t):
    bucket = AwkwardBucket(t)
    bucket.behind_seconds = 3600
    vault, site = direct_vault(t, bucket), Site(t).found()
    vault.add(site, keep="1s")

    def pruned_points():
        return site.ctl("--json", "vault", "check").report["check"]["deleted_points"]

    def has_old_points():
        site.put_bytes(b"changed", "/file")
        await_vault(site)
        times = [each["time_ms"] for each in site.ctl("--json", "vault", "points").json]
        return sum(time < times[-1] - 2000 for time in times) >= 3
    wait_until(has_old_points, "three points that are older than --keep")
    check_equal(pruned_points(), 0, "the pruned points")
    bucket.behind_seconds = 0
    check(pruned_points() >= 2, "old points stay")
