"""The storage nodes keep the data of the heads, and a restore brings everything back."""
import glob
import os
import shutil
import subprocess
import time

from gateway_client import log_in_administrator
from head_members import dfsd_head, words_of
from marks import about_failures, keeps_history, shows, without_keys
from mounting import Mount, token_for_others
from people import DENIED, Person, administrator
from restoring import (UNCERTAIN, await_archive, await_health, burn_heads, data_of, heads_of,
                       restore_heads, start_restoring)
from s3_client import metric, s3_cluster, s3_of
from s3_files import put_locked, set_versioning, version_in
from support import (MIB, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)

about_failures.whole_file(__name__)
keeps_history.whole_file(__name__)

LOCAL_WORK = """
    mkdir -p work/deep; head -c 3000000 /dev/urandom > work/large; echo small > work/small
    dd if=/dev/urandom of=work/large bs=1000 count=5 seek=700 conv=notrunc status=none
    ln work/large work/deep/second; ln -s ../small work/deep/link; mkfifo work/pipe
    chown 7:8 work/small; setfacl -m u:9:r work/large; setfattr -n user.a -v b work/small
    mv work/deep work/moved; echo gone > work/gone; rm work/gone"""
LOCAL_VIEW = """
    find work -printf '%p %y %m %U %G %n %s %i %T@ %l\\n' | sort
    find work -type f | sort | xargs sha256sum; getfacl -R work; getfattr -R -d work"""


def archive_files(cluster, pattern):
    return sorted(glob.glob(os.path.join(data_of(cluster, "storage-*"), "archive", pattern)))


def spoil(path):
    with open(path, "r+b") as file:
        file.seek(os.path.getsize(path) // 2)
        file.write(b"rot")


def restore_everything(t, heads):
    cluster = s3_cluster(t, heads=heads, storages=3, replicas=2)
    admin, ada = administrator(cluster), Person(cluster, "ada")
    admin.ctl("user", "add", "ada", lines=[ada.password])
    mount = Mount(cluster, token_for_others(cluster), "attributes-last=0")
    mount.run(LOCAL_WORK)
    s3 = s3_of(admin)
    cluster.ctl("bucket", "create", "--object-lock", "vault")
    locked = put_locked(s3, "/vault/key", b"evidence", "COMPLIANCE")
    s3.put("/kept")
    set_versioning(s3, "/kept", "Enabled")
    contents = [make_bytes(size, size) for size in (10, 200_000, 50_000)]
    versions = [version_in(s3.put("/kept/key", content)) for content in contents]
    s3.delete("/kept/key")
    cluster.put_bytes(contents[1], "/file")
    cluster.ctl("snapshot", "create", "monday", "/")
    cluster.put_bytes(b"second version", "/file")
    cluster.ctl("quota", "set", "/work", "--bytes", "1G")

    def view():
        asked = (["ls", "-l", "/"], ["history", "/file"], ["snapshot", "list"],
                 ["quota", "show", "/work"])
        return [mount.run(LOCAL_VIEW).out, s3.get("/kept", query={"versions": ""}).body,
                [(each["user"], each["uid"]) for each in admin.ctl("--json", "user", "list").json],
                *(cluster.ctl("--json", *words).out for words in asked)]
    wait_until(lambda: "count" not in cluster.ctl("quota", "show", "/work").out,
               "the count of the quota")
    before, identity = view(), cluster.status()["cluster"]
    await_archive(cluster)
    burn_heads(cluster)

    restoring = start_restoring(t, cluster, "--restore", identity)
    check("restore-heads" in cluster.status()["reason"], "the status says what to do")
    planned = restore_heads(cluster, "--dry-run").report
    done = restore_heads(cluster).report
    check_equal((done["index"], done["source"], done["missing"], done["lost_and_found"]),
                (planned["index"], "archive", 0, 0), "the restore")
    # Under a lease, the mount opens files from its cache until it hears of the restore.
    wait_until(lambda: b"the cluster was restored" in read_bytes(mount.log), "that the mount knows")
    check_equal(view(), before, "all that users see")  # the mount and the gateway ran on
    for version, content in zip(versions, contents):
        check_equal(s3.get("/kept/key", query=version).body, content, "a version")
    check_equal(s3.get("/vault/key").body, b"evidence", "the locked object")
    s3.delete("/vault/key", "403 AccessDenied", query=locked)
    check_equal(cluster.ctl("cat", "--at", "monday", "/file").out.encode(errors="surrogateescape"),
                contents[1], "the snapshot")
    ada.login()
    ada.ctl("mkdir", "/forbidden", wanted=DENIED)

    restoring.end()
    for name in heads_of(cluster):
        cluster.start(name)
    cluster.wait_heads(heads)
    mount.run("echo more >> work/small; head -c 200000 /dev/urandom > work/new")
    await_health(cluster)
    cluster.ctl("fsck")
    cluster.ctl("head", "backup", "--check")


@test
@shows("deploy/manual/operate/backup.md")
@without_keys
def everything_comes_back_after_the_loss_of_the_only_head(t):
    restore_everything(t, 1)


@test
@without_keys
def everything_comes_back_after_the_loss_of_three_heads(t):
    restore_everything(t, 3)


def restore_under_load(t, heads):
    """Each writer replaces one file again and again, and adds one. So nodes delete blocks too."""
    cluster = t.cluster(secure=True, heads=heads, storages=3,
                        settings="[head]\nhistory-retention = 1s\n")
    source = t.source(100_000)
    loop = """set -e; PATH={2}:$PATH; dfsctl mkdir /{0}; i=0
        while true; do i=$((i + 1))
            (echo $i; cat {1}) | dfsctl put --quiet - /{0}/latest
            echo $i | dfsctl put --quiet - /{0}/$i
            echo $i $(date +%s.%N)
        done"""
    writers = {name: cluster.begin_shell(loop.format(name, source, t.bin)) for name in "ab"}
    identity = cluster.status()["cluster"]

    def has_worked(run):
        check(run.running(), f"a writer has ended: {run.err}")
        return run.out and float(run.out.split("\n")[0].split()[1]) < time.time() - 12
    wait_until(lambda: all(has_worked(run) for run in writers.values()), "12 s of work", 120)
    archived = {name: run.out.count("\n") for name, run in writers.items()}
    begun = time.monotonic()
    await_archive(cluster)
    t.note(f"archived after {time.monotonic() - begun:.1f} s")
    rounds = writers["a"].out.count("\n")
    wait_until(lambda: writers["a"].out.count("\n") > rounds + 5, "work beyond the archive", 120)
    lost_at = time.time()
    burn_heads(cluster)
    for run in writers.values():
        run.end()
    start_restoring(t, cluster, "--restore", identity)
    check_equal(restore_heads(cluster).report["missing"], 0, "files that lack blocks")
    for name, run in writers.items():
        acknowledged = {int(line.split()[0]): float(line.split()[1])
                        for line in run.out.split("\n")[:-1]}
        numbers = sorted(int(each) for each in cluster.names_in(f"/{name}") if each != "latest")
        check_equal(numbers, list(range(1, len(numbers) + 1)), "a state without gaps")
        lost = [at for number, at in acknowledged.items() if number not in numbers]
        check(len(numbers) >= archived[name], f"{len(numbers)} of {archived[name]} archived files")
        first, rest = cluster.get_bytes(f"/{name}/latest").split(b"\n", 1)
        check(int(first) - len(numbers) in (0, 1), f"version {first} beside {len(numbers)} files")
        check_equal(rest, read_bytes(source), "the replaced file")
        t.note(f"lost {lost_at - min(lost, default=lost_at):.1f} s")
    await_health(cluster)


@test
@shows("deploy/manual/operate/backup.md")
def a_busy_head_loses_nothing_that_the_archive_has(t):
    restore_under_load(t, 1)


@test
def three_busy_heads_lose_nothing_that_the_archive_has(t):
    restore_under_load(t, 3)


@test
@without_keys
def one_disk_of_three_heads_restores_them_and_the_others_do_no_harm(t):
    cluster = t.cluster(heads=3, storages=2, settings="[head]\narchive = false\n")
    cluster.put_bytes(b"before", "/before")
    cluster.wait_heads(3)
    identity, survivor = cluster.status()["cluster"], cluster.leader()
    others = [name for name in heads_of(cluster) if name != survivor]
    cluster.kill_at_once([survivor])
    refusal = dfsd_head(t, cluster, survivor, "--restore", identity).finish(2).err
    check("some of its heads live" in refusal, refusal)
    cluster.kill_at_once(others)
    start_restoring(t, cluster, "--restore", identity, name=survivor)
    check_equal(restore_heads(cluster).report["source"], "disk", "the source")
    cluster.put_bytes(make_bytes(MIB, 1), "/after")
    for name in others:
        cluster.start(name)
    for name in others:
        log = os.path.join(cluster.directory, "log", name + ".log")
        wait_until(lambda: b"restored without this head" in read_bytes(log), f"{name} steps back")
    for _ in range(6):
        check_equal(cluster.names_in("/"), ["after", "before"], "the names")
    check_equal(cluster.get_bytes("/after"), make_bytes(MIB, 1), "the new file")


@test
@without_keys
def an_old_copy_of_a_head_changes_nothing_until_it_is_restored(t):
    cluster = t.cluster(storages=2)
    identity, data = cluster.status()["cluster"], data_of(cluster, "head-1")
    cluster.stop("head-1")
    subprocess.run(["cp", "-a", data, t.path("copy")], check=True)
    cluster.start("head-1")
    cluster.put_bytes(make_bytes(MIB, 1), "/later")
    for number in range(10):
        cluster.ctl("mkdir", f"/{number}")
    await_archive(cluster)
    cursor = cluster.status()["applied"]
    burn_heads(cluster)
    os.rename(t.path("copy"), data)
    for _ in range(2):  # it remembers
        cluster.start("head-1")
        refusal = cluster.ctl("mkdir", "/refused", wanted=DENIED).err
        check(f"--restore {identity}" in refusal, refusal)
        await_health(cluster, "unavailable")
        cluster.stop("head-1")
    start_restoring(t, cluster, "--restore", identity)
    done = restore_heads(cluster).report
    check_equal(cluster.get_bytes("/later"), make_bytes(MIB, 1), "what the copy did not have")
    cluster.ctl("events", "--since", str(cursor), "--no-follow")
    undone = cluster.ctl("events", "--since", str(done["index"] + 1), "--no-follow", wanted=7).err
    check("restored" in undone, undone)


@test
def a_backup_alone_shows_what_was_lost_and_found_since(t):
    cluster = t.cluster(secure=True, storages=3, settings="[head]\narchive = false\n")
    kept, gone, later = (make_bytes(MIB, seed) for seed in range(3))
    cluster.put_bytes(kept, "/kept")
    cluster.put_bytes(gone, "/gone")
    cluster.put_bytes(b"a small secret", "/small")
    backup = t.path("heads.backup")
    cluster.ctl("head", "backup", backup)
    check(b"a small secret" not in read_bytes(backup), "the backup is encrypted")
    cluster.ctl("head", "backup", t.path("no/such/folder"), wanted=1)

    def blocks():
        return sum(each["heartbeat"]["blocks"] for each in cluster.status()["nodes"])
    wait_until(lambda: blocks() == 4, "the heartbeats tell of all blocks")
    cluster.ctl("rm", "/gone")
    cluster.ctl("history", "forget", "/")
    wait_until(lambda: blocks() == 2, "the nodes delete the blocks")
    cluster.put_bytes(later, "/later")
    burn_heads(cluster)
    cut = write_bytes(t.path("cut"), read_bytes(backup)[:-10])
    failing = start_restoring(t, cluster, "--restore-from", cut)
    check("end is missing" in restore_heads(cluster, wanted=3).err, "a backup that was cut off")
    failing.end()
    check("--restore" in dfsd_head(t, cluster, "head-1").finish(2).err, "a plain start")

    start_restoring(t, cluster, "--restore-from", backup)
    lines = restore_heads(cluster, wanted=UNCERTAIN).json
    check_equal([each["missing"] for each in lines[:-1] if "missing" in each], ["/gone"], "missing")
    [found] = [each for each in lines if "found" in each]
    check_equal((found["written_to"], cluster.get_bytes(found["found"])), ("/later", later),
                "found")
    check_equal(cluster.get_bytes("/kept"), kept, "a file of the backup")
    status = cluster.status()
    check("1 file lacks blocks" in status["reason"], status["reason"])
    cluster.ctl("rm", "/gone")
    await_health(cluster)


@test
def a_restore_names_the_rest_of_a_failed_upload(t):
    cluster = t.cluster(secure=True, storages=2)
    cluster.ctl("pool", "create", "other")
    put = cluster.begin("put", "--block-size", "1M", "--bwlimit", "500K",
                        write_bytes(t.path("large"), make_bytes(128 * MIB)), "/large")
    wait_until(lambda: any(each["heartbeat"]["blocks"] for each in cluster.status()["nodes"]),
               "its first block")
    put.end()
    await_archive(cluster)
    identity = cluster.status()["cluster"]
    burn_heads(cluster)
    start_restoring(t, cluster, "--restore", identity)
    done = restore_heads(cluster)
    path = done.json[0]["found"]
    check(f"{path} is incomplete" in done.err, done.err)
    check_equal((done.json[-1]["missing"], done.json[-1]["incomplete"]), (0, 1), "the summary")
    cluster.ctl("pool", "move", "--to", "other", "/")
    wait_until(lambda: "dfsctl fsck names the file" in cluster.ctl("pool", "moves").out,
               "the move says why it waits")
    cluster.ctl("rm", path)
    cluster.ctl("history", "forget", "/lost+found")
    cluster.ctl("pool", "move", "--wait", "--to", "other", "/")
    cluster.ctl("fsck")


@test
def a_restore_without_a_node_needs_a_word_from_the_head(t):
    cluster = t.cluster(secure=True, storages=3)
    cluster.put_bytes(make_bytes(MIB, 1), "/file")
    await_archive(cluster)
    cluster.ctl("head", "backup", "--check")
    identity = cluster.status()["cluster"]
    burn_heads(cluster)
    cluster.kill_at_once(["storage-3"])
    for path in archive_files(cluster, "*.base")[:1]:
        spoil(path)
    start_restoring(t, cluster, "--restore", identity)
    asking = ["restore-heads", "--nodes", "2"]
    check("--confirm" in cluster.ctl(*asking, "--confirm", "guess", wanted=DENIED).err, "the hint")
    word = read_bytes(os.path.join(data_of(cluster, "head-1"), "restoring")).decode().strip()
    cluster.ctl(*asking, "--confirm", word, wanted=UNCERTAIN)
    check_equal(cluster.get_bytes("/file"), make_bytes(MIB, 1), "the file")
    cluster.start("storage-3")
    await_health(cluster)


@test
def a_restore_with_other_keys_says_so(t):
    cluster = t.cluster(secure=True, storages=1, replicas=1)
    await_archive(cluster)
    identity = cluster.status()["cluster"]
    burn_heads(cluster)
    subprocess.run([os.path.join(t.bin, "dfsd"), "init", "--dir", t.path("keys")], check=True,
                   capture_output=True)
    shutil.copy(t.path("keys/sealing.key"), os.path.join(cluster.directory, "keys"))
    start_restoring(t, cluster, "--restore", identity)
    check("sealing.key" in restore_heads(cluster, wanted=3).err, "the reason")


@test
def the_check_of_the_archive_finds_damage_and_the_heads_mend_it(t):
    cluster = t.cluster(storages=4)
    await_archive(cluster)
    cluster.put_bytes(b"small", "/file")
    copies = cluster.ctl("--json", "head", "backup", "--check").json
    check_equal([each["fault"] for each in copies], ["", "", ""], "three good copies")
    check("archive  " in cluster.ctl("cluster", "status").out + cluster.ctl("df").out, "the lines")
    for pattern in ("*.base", "*.log"):
        cluster.ctl("mkdir", "-p", f"/{pattern}")
        cluster.ctl("head", "backup", "--check")
        spoil(archive_files(cluster, pattern)[-1])
        check("FAILED" in cluster.ctl("head", "backup", "--check", wanted=6).out, pattern)
        wait_until(lambda: cluster.begin("head", "backup", "--check").wait() == 0, "a new base")


@test
def health_says_when_the_archive_is_old_and_deletions_go_on(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1,
                        settings="[head]\narchive-patience = 3s\n")
    cluster.put_bytes(make_bytes(MIB, 1), "/file")
    await_archive(cluster)
    shelf = os.path.join(data_of(cluster, "storage-1"), "archive")
    os.rename(shelf, shelf + ".away")
    write_bytes(shelf, b"in the way")
    cluster.ctl("rm", "/file")
    cluster.ctl("history", "forget", "/")
    await_health(cluster, "degraded")
    check("the archive of the heads is" in cluster.status()["reason"], "the reason")
    wait_until(lambda: cluster.status()["nodes"][0]["heartbeat"]["blocks"] == 0, "the deletion")
    check(metric(log_in_administrator(cluster), "zdfs_archive_age_seconds") > 3, "the metric")
    os.unlink(shelf)
    await_health(cluster)
    cluster.ctl("head", "backup", "--check")


@test
@without_keys
def a_rebuild_names_the_archive_and_goes_past_a_restore(t):
    cluster = t.cluster(storages=2)
    cluster.put_bytes(make_bytes(MIB, 1), "/file")
    await_archive(cluster)
    identity = cluster.status()["cluster"]
    burn_heads(cluster)
    first = start_restoring(t, cluster, "--restore", identity)
    restore_heads(cluster)
    await_archive(cluster)
    first.end()
    shutil.rmtree(data_of(cluster, "head-1"))
    second = start_restoring(t, cluster, "--rebuild", identity)
    wait_until(lambda: "have an archive" in cluster.ctl("rebuild", wanted=2).err, "the warning")
    cluster.ctl("rebuild", "--nodes", "2")
    cluster.put_bytes(b"works", "/new")
    await_archive(cluster)
    check_equal(cluster.status()["incarnation"], 2, "the incarnation")
    check("later entries" not in words_of(cluster, "head-1", second), "it is no old copy")
