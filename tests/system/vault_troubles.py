"""The vault with wrong input, an absent or damaged bucket, and two clusters that want it."""
import glob
import os
import re
import socket
import time

from gateway_client import log_in_administrator
from marks import mostly_waits
from outside_servers import certificate
from people import administrator
from python_package import client_of
from s3_client import metric, s3_of
from support import (MIB, ROOT, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)
from vault_line import LOST_REQUEST, STALL, Line, works
from vault_sites import Site, Vault, await_vault, key_file, newest_point, second_zdfs


def check_says(said, words):
    check(words in said, f"not '{words}', but: {said}")


def finding_on_vault(site, wanted):
    findings = site.ctl("--json", "doctor", wanted=wanted).json
    return next(each["severity"] for each in findings if each["topic"] == "vault")


def wrong_input_makes_no_vault(t, site, vault):
    closed = socket.socket()
    closed.bind(("127.0.0.1", 0))
    t.at_end(closed.close)
    own = s3_of(administrator(site))
    short = write_bytes(t.path("short"), b"short")
    check_says(site.ctl("vault", "status", wanted=3).err, "has no vault")
    for changed, wanted, words in (
            ({"address": "backup/zdfs"}, 1, "s3://BUCKET/PREFIX"),
            ({"address": "s3://missing/zdfs"}, 1, "has no bucket missing"),
            ({"endpoint": "127.0.0.1"}, 1, "http"),
            ({"endpoint": f"http://127.0.0.1:{closed.getsockname()[1]}"}, 1, "does not answer"),
            ({"key_file": short}, 1, "aws_access_key_id"),
            ({"key_file": key_file(t, "wrong", vault.s3.access_key, "wrong")}, 5, "check the key"),
            ({"key_file": key_file(t, "own", own.access_key, own.secret)}, 1, "somewhere else"),
            ({"passphrase_file": short}, 1, "at least 8 characters"),
            ({"kit": short}, 1, "is no kit of this vault"),
            ({"kit": f"{site.directory}/data/server-1/kit"}, 1, "lost with the cluster"),
            ({"keep": "0s"}, 2, "between 1s and 100 years"),
            ({"keep": "12m"}, 2, "365d for 12 months"),
            ({"every": "1h"}, 1, "give a longer --patience")):
        check_says(vault.add(site, wanted, **changed).err, words)
        check_equal(site.status()["vault"]["role"], "", f"the vault after {changed}")
        check(not os.path.exists(vault.kit), f"there is a kit after {changed}")


def wrong_input_restores_nothing(t, vault):
    fresh, passphrase = Site(t), vault.restoring[2:]
    wrong = write_bytes(t.path("wrong-passphrase"), b"another passphrase")
    cut = write_bytes(t.path("cut.kit"), read_bytes(vault.kit)[:-150])
    edited = write_bytes(t.path("edited.kit"), read_bytes(vault.kit).replace(b"s3://", b"s3://a"))
    for flags, wanted, words in (
            (("--from-vault", edited, *passphrase), 2, "with --vault-address"),
            ((*vault.restoring, "--vault-address", "s3://backup/none"), 3, "no vault at"),
            ((*vault.restoring, "--vault-ca-file", certificate(t, "other")), 2, "--vault-ca-file"),
            (("--from-vault", wrong, *passphrase), 2, "this is no kit"),
            (("--from-vault", cut, *passphrase), 6, "damaged or cut off"),
            (("--from-vault", vault.kit, "--passphrase-file", wrong), 5, "does not open this kit"),
            (("--from-vault", vault.kit), 2, "give --passphrase-file"),
            ((*vault.restoring, "--vault-key-file", t.path("wrong")), 5, "check the key"),
            ((*vault.restoring, "--at", "2020-01-01"), 3, "its oldest one is of"),
            ((*vault.restoring, "--found", "yes"), 2, "goes without"),
            (("--rehearse",), 2, "need --from-vault")):
        check_says(fresh.refusal(*flags, wanted=wanted), words)
    check_equal(glob.glob(f"{fresh.directory}/data/*/*"), [], "what the refused starts have left")


@test
@mostly_waits
def wrong_addresses_keys_kits_and_buckets_of_a_vault_get_clear_errors(t):
    vault, site, other = Vault(t, second_zdfs(t)), Site(t).found(), Site(t).found()
    wrong_input_makes_no_vault(t, site, vault)
    authority = certificate(t, "authority")
    secure = Line(t, vault.s3.address, authority).url
    check_says(vault.add(site, 1, endpoint=secure).err, "--ca-file")
    vault.add(site, endpoint=secure, ca_file=authority)
    await_vault(site)
    check_says(vault.add(site, 1, address="s3://backup/second").err, "vault remove")
    check_says(vault.add(other, 1, kit=t.path("other.kit")).err, "needs a prefix of its own")
    wrong_input_restores_nothing(t, vault)


@test
@mostly_waits
def an_absent_vault_delays_nothing_fills_no_disk_and_spoils_the_health(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    admin, passphrase = log_in_administrator(site), "far from the fire"
    kit = admin.api("POST", "vault/kit", body={
        "address": vault.options["address"], "endpoint": vault.line.url, "passphrase": passphrase,
        "access_key": vault.s3.access_key, "secret_key": vault.s3.secret}).body.decode()
    admin.api("PUT", "vault", body={"kit": kit, "passphrase": "another one"}, wanted=400)
    admin.api("PUT", "vault", body={"kit": kit, "passphrase": passphrase, "every_ms": 1000})
    await_vault(site)
    check_equal(finding_on_vault(site, 0), "ok", "the doctor")
    known = admin.ask("GET", "/metrics", wanted=200).body.decode()
    for path in glob.glob(f"{ROOT}/deploy/grafana/*"):
        for name in re.findall(r"zdfs_vault_\w+", read_bytes(path).decode()):
            check(f"\n{name} " in known, f"{path} asks for {name} in vain")

    vault.add(site, patience="2s")
    for fault in (STALL, LOST_REQUEST):
        vault.line.fault = lambda method, key, fault=fault: fault
        site.put_bytes(make_bytes(20 * MIB), "/passing")
        wait_until(lambda: "the vault is" in site.status()["reason"], "a bad health")
        check_equal(finding_on_vault(site, 1), "problem", "the doctor")
        check(metric(log_in_administrator(site), "zdfs_vault_age_seconds") > 2, "the age")
        site.ctl("rm", "/passing")
        site.ctl("history", "forget", "/")
        wait_until(lambda: site.status()["nodes"][0]["heartbeat"]["blocks"] == 0,
                   "the node deletes the blocks", 120)
    vault.line.fault = works
    await_vault(site)
    wait_until(lambda: site.status()["health"] == "ok", "a good health")
    check_equal(vault.keys("objects/"), [], "the content that no point needs")
    log_in_administrator(site).api("DELETE", "vault")
    site.ctl("vault", "status", wanted=3)


@test
@mostly_waits
def a_check_mends_a_vault_and_a_restore_names_what_it_lacks(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    site.ctl("pool", "create", "scratch", "--replicas", "1", "--vault", "off")
    site.ctl("mkdir", "/scratch")
    site.ctl("setattr", "--pool", "scratch", "/scratch")
    for seed, path in enumerate(("/first", "/second", "/third", "/scratch/file")):
        site.put_bytes(make_bytes(2 * MIB, seed), path)
    vault.add(site)
    await_vault(site)
    first, second, _ = vault.keys("objects/")
    good = vault.damage(first)
    vault.delete(second)
    found = site.ctl("--json", "vault", "check", "--all").report["check"]
    check_equal((found["damaged"], found["missing"]), (1, 1), "the damaged and the missing keys")
    before = newest_point(site)
    check_equal(vault.get(first), good, "the mended key")
    site.ctl("mkdir", "/late")
    await_vault(site)
    site.burn()

    vault.damage(first)
    vault.damage(vault.keys("points/")[-1])
    advice = Site(t).refusal(*vault.restoring, wanted=6)
    check_says(advice, "is damaged")
    check_says(advice, "go back to an earlier point with --at")
    site = Site(t).restore(site.password, *vault.restoring, "--at", before)
    lost = site.ctl("--json", "vault", "status", "--wait", wanted=6).json
    check_equal({each["lost"] for each in lost if "lost" in each}, {"/first", "/scratch/file"},
                "the lost files")
    check_says(site.ctl("cat", "/first", wanted=6).err, "could not bring this content back")
    check_equal(site.get_bytes("/second"), make_bytes(2 * MIB, 1), "a good file")
    site.ctl("rm", "/scratch/file")
    site.ctl("history", "forget", "/")
    vault.put(first, good)
    checking = site.begin("vault", "check")
    checking.wait()
    check_says(checking.out, " keys listed")
    check_equal(site.get_bytes("/first"), make_bytes(2 * MIB, 0), "the file after the repair")


@test
@mostly_waits
def a_restore_calls_no_file_lost_that_a_dead_node_holds(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    site.put_bytes(make_bytes(2 * MIB), "/damaged")
    vault.add(site)
    await_vault(site)
    site.burn()
    vault.damage(vault.keys("objects/")[0])
    site = Site(t).restore(site.password, *vault.restoring)

    def check_lost_files(wanted):
        run = site.ctl("--json", "vault", "status", "--wait", wanted=wanted, seconds=600)
        check_equal([each["lost"] for each in run.json if "lost" in each], ["/damaged"],
                    "the lost files")
        return run.out + run.err

    def has_two_nodes():
        return sum(node["view"]["state"] == 1 and node["groups"] > 0
                   for node in site.status()["nodes"]) == 2
    check_lost_files(6)
    site._start_server("--join", site.ctl("cluster", "invite").out.strip())
    wait_until(has_two_nodes, "a second node", 240)
    site.ctl("pool", "create", "single", "--replicas", "1")
    site.ctl("mkdir", "/single")
    site.ctl("setattr", "--pool", "single", "/single")
    for seed in range(24):  # so many, that each node gets some
        site.put_bytes(make_bytes(2 * MIB, seed), f"/single/{seed}")
    check_lost_files(6)
    site.servers[1].end()
    check_says(check_lost_files(4), "does not answer, so some files cannot be checked")
    site.restart(1)
    wait_until(has_two_nodes, "the return of the node", 240)
    check_lost_files(6)


@test
@mostly_waits
def a_rehearsal_only_reads_a_vault_and_a_restore_takes_it_over_and_prunes(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    for seed, path in enumerate(("/read", "/unread")):
        site.put_bytes(make_bytes(2 * MIB, seed), path)
    vault.add(site)
    await_vault(site)
    own_line = Line(t, vault.s3.address)
    drill = Site(t).restore(site.password, *vault.restoring, "--rehearse", "--vault-endpoint",
                            own_line.url)
    check(drill.fingerprint() != site.fingerprint(), "a rehearsal has the key of the cluster")
    check(drill.status()["cluster"] != site.status()["cluster"], "a rehearsal has its id")
    # A reader waits beyond its deadline while the content comes.
    own_line.fault = lambda _, key: time.sleep(3) if key.startswith("objects/") else None
    reader = client_of(t, drill, ticket=administrator(drill).ticket(), timeout=1)
    check_equal(reader.read("/read"), make_bytes(2 * MIB, 0), "a file in the rehearsal")
    drill.put_bytes(make_bytes(2 * MIB, 2), "/new")
    drill.servers[0].end()
    check_says(drill.refusal(*vault.restoring, "--rehearse", "--at", "1s ago", wanted=2),
               "has a rehearsal already, from the point of")
    drill.restart(0)
    check_says(drill.ctl("vault", "prune", wanted=5).err, "does not write the vault")
    check_equal(drill.status()["vault"]["away_objects"], 1, "the objects that nobody has read")
    check_equal({each.method for each in own_line.take()}, {"GET"}, "the requests of a rehearsal")

    check_says(Site(t).refusal(*vault.restoring, wanted=2), "still runs")
    with site.servers[0].paused():
        restored = Site(t).restore(site.password, *vault.restoring)
    site.ctl("mkdir", "/too-late")
    wait_until(lambda: "has taken the vault" in site.status()["reason"], "the former one stops")
    site.ctl("vault", "prune", wanted=5)
    site.ctl("vault", "remove")

    await_vault(restored)
    vault.add(restored, keep="1s")
    restored.ctl("rm", "/read")
    restored.ctl("history", "forget", "/")

    def is_pruned():
        restored.ctl("touch", "/unread")
        await_vault(restored)
        restored.ctl("vault", "prune")
        return len(vault.keys("objects/")) == 1
    wait_until(is_pruned, "the vault deletes a dead object", 120)
    restored.burn()
    last = Site(t).restore(site.password, *vault.restoring)
    check_equal(last.names_in("/"), ["s3", "unread"], "the names after the pruning")
    check_equal(last.get_bytes("/unread"), make_bytes(2 * MIB, 1), "the file after the pruning")
