"""The vault on real servers: timelines, doubts, its own rehearsal, and the healing of files."""
import glob
import shutil
import subprocess

from gateway_client import log_in_administrator
from marks import mostly_waits, shows
from s3_client import metric
from support import MIB, check, check_equal, make_bytes, test, wait_until
from vault_line import LOST_REQUEST, works
from vault_sites import Site, Vault, await_vault, second_zdfs


@test
@mostly_waits
def a_server_from_the_past_spares_its_vault_and_a_restore_names_the_timelines(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    vault.add(site)
    await_vault(site)
    data = f"{site.directory}/data"
    site.servers[0].end()
    subprocess.run(["cp", "-a", "--sparse=always", data, t.path("snapshot")], check=True)
    site.restart(0)
    site.put_bytes(make_bytes(2 * MIB, 1), "/contract")
    await_vault(site)
    site.servers[0].end()
    shutil.rmtree(data)
    shutil.move(t.path("snapshot"), data)
    site.restart(0)
    site.put_bytes(make_bytes(2 * MIB, 2), "/other")
    wait_until(lambda: "dfsctl vault resume" in site.status()["reason"], "the writer stops")
    site.ctl("vault", "resume")
    check_equal(await_vault(site)["timeline"], 2, "the timeline")
    told = site.ctl("vault", "points").err
    check("it continues timeline 1" in told, f"vault points says: {told}")
    site.burn()
    said = Site(t).refusal(*vault.restoring, wanted=2)
    check("--vault-timeline" in said and "it continues timeline 1" in said, said)
    for timeline, path in ((2, "/other"), (1, "/contract")):
        drill = Site(t).restore(site.password, *vault.restoring, "--rehearse",
                                "--vault-timeline", str(timeline))
        check(f"is of timeline {timeline}. The vault has several" in drill.said, drill.said)
        check_equal(drill.get_bytes(path), make_bytes(2 * MIB, timeline), path)
    for number, status in (("3", 3), ("first", 2)):
        said = Site(t).refusal(*vault.restoring, "--vault-timeline", number, wanted=status)
        check("timeline" in said, said)


def check_doubt(site, doubted):
    findings = site.begin("--json", "doctor")
    findings.wait()
    told = site.ctl("cluster", "status").out
    check_equal({"status": "vault    a restore may fail" in told or "vault    removed" in told,
                 "health": "vault" in site.status()["reason"],
                 "doctor": any('"vault"' in line and '"problem"' in line
                               for line in findings.out.splitlines()),
                 "metric": metric(log_in_administrator(site), "zdfs_vault_in_doubt") == 1},
                dict.fromkeys(("status", "health", "doctor", "metric"), doubted), "the doubt")


@test
@shows("deploy/manual/operate/vault_checks.md")
@mostly_waits
def each_door_tells_of_a_doubt_about_the_vault(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    site.put_bytes(make_bytes(2 * MIB), "/file")
    vault.add(site)
    await_vault(site)
    check(site.ctl("--json", "vault", "check", "--rehearse").report["check"]["rehearsed"], "none")
    check("with success" in site.ctl("vault", "status").out, "the status hides the rehearsal")
    check_doubt(site, False)
    vault.put(vault.keys("objects/")[0], b"")
    vault.line.fault = lambda method, _: LOST_REQUEST if method == "PUT" else None
    site.ctl("vault", "check")
    check_doubt(site, True)
    vault.line.fault = works
    await_vault(site)
    check_doubt(site, False)
    site.ctl("vault", "remove")
    check_doubt(site, True)
    site.ctl("vault", "remove", "--confirm")
    check("vault" not in site.status()["reason"], "a confirmed removal spoils the health")


@test
@mostly_waits
def the_vault_heals_the_files_when_two_of_three_servers_lose_their_blocks(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found(3)
    site.ctl("pool", "create", "cold", "--code", "2+1", "--encrypted")
    site.ctl("mkdir", "/cold")
    site.ctl("setattr", "--pool", "cold", "/cold")
    files = {f"/{seed}": make_bytes(MIB + seed, seed) for seed in range(12)}
    files |= {"/cold/coded": make_bytes(3 * MIB), "/large": make_bytes(20 * MIB)}
    for path, content in files.items():
        site.put_bytes(content, path)
    vault.add(site)
    await_vault(site)
    vault.line.take()
    for number in (1, 2):
        site.servers[number].end()
        folders = glob.glob(f"{site.directory}/data/{site.names[number]}/storage/segments")
        check_equal(len(folders), 1, "the folders with segments")
        shutil.rmtree(folders[0])
    for number in (1, 2):
        site.restart(number)
    wait_until(lambda: any(each.key.startswith("objects/") for each in vault.line.passed),
               "the cluster asks the vault", 120)
    wait_until(lambda: site.status()["health"] == "ok", "a good health", 240)
    for path, content in files.items():
        check_equal(site.get_bytes(path), content, path)
