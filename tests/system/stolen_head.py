"""After a stolen head: `dfsctl cluster change-sealing-key`, and what the old keys still open."""
import glob
import os
import re
import shutil

from marks import about_failures, mostly_waits, separate_daemons, shows
from people import DENIED, administrator
from restoring import await_archive, await_health, burn_heads, restore_heads, start_restoring
from s3_client import s3_of
from server_farm import manual_block
from support import MIB, check, check_equal, make_bytes, read_bytes, test, wait_until
from vault_sites import Site, Vault, await_vault, newest_point, second_zdfs

USAGE, DAMAGED = 2, 6
SSE = {"x-amz-server-side-encryption": "AES256"}


def sealing_keys(cluster):
    files = glob.glob(f"{cluster.directory}/**/keys/sealing.key", recursive=True)
    return {re.search(rb'secret = "(\w+)"', read_bytes(file))[1] for file in files}


def put_files(cluster, name):
    files = {f"{folder}/{name}-{size}": make_bytes(size)
             for folder in ("", "/secret") for size in (100, 30_000, 2 * MIB)}
    for path, content in files.items():
        cluster.put_bytes(content, path)
    return files


def put_first_files(cluster):
    cluster.ctl("pool", "create", "secret", "--encrypted")
    cluster.ctl("mkdir", "/secret")
    cluster.ctl("setattr", "--pool", "secret", "/secret")
    return put_files(cluster, "old")


def check_files(cluster, files):
    for path, content in files.items():
        check(cluster.get_bytes(path) == content, f"{path} has other bytes")


def changes_in_audit(cluster):
    return sum(each["topic"] == "sealing-key-changed"
               for each in cluster.ctl("--json", "audit").json)


@test
@mostly_waits
@shows("deploy/manual/operate/stolen_head.md")
def the_old_kit_opens_nothing_new_and_the_new_kit_opens_all(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found(3)
    old = put_first_files(site)
    vault.add(site)
    before = newest_point(site)
    passphrase = vault.restoring[2:]
    stolen = ("--from-vault", shutil.copy(vault.kit, t.path("stolen.kit")), *passphrase)
    former = sealing_keys(site)
    change, *rest = (line.split()[1:] for line in manual_block(
        "operate/stolen_head.md", "stolen-head", **{"/backup": t.directory}))
    check("--kit" in site.ctl(*change[:3], wanted=USAGE).err, "without the kit")

    starts = [server.out.count("ready role=server") for server in site.servers]
    site.ctl(*change, *passphrase)
    present = sealing_keys(site)
    check(len(present) == 1 and present != former, "the heads have not all one new key")
    check(not site.status()["unsaved_keys"], "the status asks for a copy of the keys")
    new = put_files(site, "new")
    await_vault(site)
    await_health(site)
    check_equal([server.out.count("ready role=server") for server in site.servers], starts,
                "the starts of the servers")
    for line in rest:
        site.ctl(*line, seconds=600)
    check_equal(sealing_keys(site), present, "the sealing key after the change of the others")
    site.burn()

    said = Site(t).refusal(*stolen, "--rehearse", wanted=DAMAGED)
    check("older than a change of the sealing key" in said, said)
    advised = re.search(r"--at (\S+Z)", said)[1]
    for kit, at, changes in ((stolen, advised, 0), (vault.restoring, before, 1)):
        past = Site(t).restore(site.password, *kit, "--rehearse", "--at", at)
        check_files(past, old)
        wait_until(lambda: changes_in_audit(past) == changes, "the log names the key of the kit")
        past.burn()
    restored = Site(t).restore(site.password, *vault.restoring)
    check_files(restored, old | new)
    check_equal(sealing_keys(restored), present, "the sealing key after the restore")


@test
@separate_daemons
@about_failures
def old_keys_restore_no_archive_and_new_keys_open_all_secrets(t):
    cluster = t.cluster(heads=3, storages=2, replicas=2, s3=True, secure=True)
    folder = os.path.dirname(glob.glob(f"{cluster.directory}/**/sealing.key", recursive=True)[0])
    files, s3 = put_first_files(cluster), s3_of(administrator(cluster))
    s3.put("/box")
    s3.put("/box/old", b"old", SSE)
    cluster.ctl("settings", "set", "health-webhook=http://127.0.0.1:1/hush")
    stolen = shutil.copytree(folder, t.path("stolen"))
    await_archive(cluster)

    change = ("cluster", "change-sealing-key", t.path("zdfs.keys"))
    cluster.kill("head-3")
    refused = cluster.begin(*change)
    check(refused.wait() != 0 and "is away" in refused.err, f"without a head: {refused.err}")
    check(not os.path.exists(change[2]), "a refused change has made a key")
    cluster.start("head-3")
    await_health(cluster)
    for _ in range(2):
        cluster.ctl(*change)
    files |= put_files(cluster, "new")
    s3.put("/box/new", b"new", SSE)
    cluster_id = cluster.status()["cluster"]
    await_archive(cluster)
    burn_heads(cluster)

    os.rename(folder, t.path("present"))
    os.rename(stolen, folder)
    thief = start_restoring(t, cluster, "--restore", cluster_id)
    said = restore_heads(cluster, wanted=DENIED)
    check("the sealing key has changed" in said.out + said.err, said.out + said.err)
    thief.end()
    shutil.rmtree(folder)
    os.rename(t.path("present"), folder)
    t.at_end(start_restoring(t, cluster, "--restore", cluster_id).end)
    restore_heads(cluster)
    await_health(cluster)
    check_files(cluster, files)
    for name in ("old", "new"):
        check_equal(s3.another().get(f"/box/{name}").body, name.encode(), "an object with SSE-S3")
    check_equal(cluster.ctl("settings", "set", "repair-after=1h").err, "", "troubles of settings")
