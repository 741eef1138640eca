"""What is kept on purpose, and what may be there at all: snapshots, retention, quotas."""
from history import cat
from marks import about_failures, keeps_history, separate_daemons, shows
from repair import SETTINGS, SETTINGS_OF_A_SHORT_PAST, fsck
from support import MIB, check, check_equal, md5_of, test, wait_until
from terminal import Terminal


def blocks_of(cluster):
    """As the nodes count them now: each has told twice since."""
    def heartbeats():
        return [node["heartbeat"] for node in cluster.status()["nodes"]]
    before = [beat["sequence"] for beat in heartbeats()]
    wait_until(lambda: all(beat["sequence"] >= told + 2
                           for beat, told in zip(heartbeats(), before)), "news of the nodes")
    return sum(beat["blocks"] for beat in heartbeats())


def forgets(cluster, entry, path):
    """Whether what was at that log entry is gone; has the log's time go on."""
    cluster.put_bytes(b"more", "/time-goes-on")
    run = cluster.begin("stat", "--at", entry, path)
    return run.wait() == 7


def quota(cluster, *arguments):
    return cluster.ctl("--json", "quota", "show", *arguments).json


@test
@shows("deploy/manual/use/history.md")
@separate_daemons
@keeps_history
def a_snapshot_keeps_a_tree_until_it_is_deleted(t):
    cluster = t.cluster(storages=2, settings=SETTINGS_OF_A_SHORT_PAST)
    source = t.source(3 * MIB)
    cluster.ctl("mkdir", "-p", "/project/sub")
    cluster.put_bytes(b"one\n", "/project/notes")
    cluster.ctl("put", "--block-size", "1M", source, "/project/sub/film")
    cluster.ctl("put", "--block-size", "1M", source, "/other")
    terminal = Terminal(cluster, "snapshot", "create", "monday", "/project")
    terminal.expect("--at monday")
    terminal.end()
    before = str(cluster.status()["applied"])
    cluster.ctl("rm", "-r", "/project")
    cluster.ctl("rm", "/other")
    wait_until(lambda: forgets(cluster, before, "/other"), "all else is forgotten", 60)
    wait_until(lambda: blocks_of(cluster) == 6, "and its blocks are reclaimed", 90)

    check_equal(cluster.ctl("ls", "--at", "monday", "/project").out, "notes\nsub\n", "names")
    check_equal(cat(cluster, "--at", "snapshot:monday", "/project/notes"), "one\n", "content")
    found = cluster.ctl("find", "--at", "monday", "/project").out
    check("/project/sub/film" in found, found)
    cluster.ctl("ls", "--at", "monday", "/", wanted=1)
    unknown = cluster.ctl("ls", "--at", "tuesday", "/project", wanted=3).err
    check("no snapshot tuesday" in unknown and "snapshot list" in unknown, unknown)
    listed = cluster.ctl("--json", "snapshot", "list").json
    check_equal([(each["name"], each["path"]) for each in listed], [("monday", "/project")], "list")

    cluster.script("down")
    cluster.script("up", "--storages", "2", "--heads", "1")
    cluster.ctl("restore", "--at", "monday", "/project")
    cluster.ctl("get", "/project/sub/film", t.path("got"))
    check_equal(md5_of(t.path("got")), md5_of(source), "MD5 of what came back")
    fsck(cluster)
    cluster.ctl("snapshot", "delete", "monday")
    cluster.ctl("snapshot", "delete", "monday", wanted=3)
    cluster.ctl("rm", "-r", "/project")
    wait_until(lambda: blocks_of(cluster) == 0, "nothing is kept any more", 90)


@test
@keeps_history
def a_directory_says_how_long_former_content_is_kept(t):
    cluster = t.cluster(storages=2, settings=SETTINGS)
    cluster.ctl("mkdir", "/scratch")
    shown = cluster.ctl("setattr", "--retention", "1s", "/scratch").out
    check("for 1" in shown, shown)
    for path in ("/scratch/f", "/f"):
        cluster.put_bytes(b"one\n", path)
    then = str(cluster.status()["applied"])
    for path in ("/scratch/f", "/f"):
        cluster.put_bytes(b"two, and more\n", path)

    def forgotten():
        cluster.put_bytes(b"more", "/time-goes-on")
        run = cluster.begin("cat", "--at", then, "/scratch/f")
        return run.wait() == 7 and "retention of a directory" in run.err
    wait_until(forgotten, "the content is forgotten", 60)
    check_equal(cluster.ctl("--json", "stat", "--at", then, "/scratch/f").report["size"], 4,
                "its size is still known")
    check_equal(cat(cluster, "--at", then, "/f"), "one\n", "elsewhere it is kept")
    too_long = cluster.ctl("setattr", "--retention", "9999d", "/scratch", wanted=1).err
    check("history-retention" in too_long, too_long)
    inherited = cluster.ctl("setattr", "--retention", "inherit", "/scratch").out
    check("as the directory above says" in inherited, inherited)


@test
@shows("deploy/manual/use/users.md")
@about_failures
def a_quota_refuses_what_is_too_much_and_counts_exactly(t):
    cluster = t.cluster(storages=2, heads=3)
    cluster.ctl("mkdir", "-p", "/q/sub")
    cluster.ctl("put", "--block-size", "1M", t.source(3 * MIB), "/q/film")
    cluster.put_bytes(b"12345", "/q/sub/small")
    cluster.ctl("quota", "set", "--bytes", "4M", "--files", "5", "/q")
    cluster.ctl("quota", "set", "--user", "0", "--files", "1000")

    def counted():
        return not any(each["counting"] for each in quota(cluster))
    wait_until(counted, "what was there is counted", 30)
    check_equal([(each["bytes_used"], each["files_used"]) for each in quota(cluster, "/q/sub")],
                [(3 * MIB + 5, 3)], "used")
    source = t.source(MIB, 1, "more")
    refused = cluster.ctl("put", source, "/q/more", wanted=1).err
    check("quota of /q is 4194304 bytes" in refused, refused)
    check_equal(blocks_of(cluster), 6, "blocks: not one was sent for nothing")
    cluster.ctl("cp", "/q/film", "/q/copy", wanted=1)
    tree = cluster.ctl("mv", "/q/sub", "/sub", wanted=1).err
    check("cp -r" in tree, tree)

    # It is the same on every head, also after the leader died.
    cluster.ctl("rm", "/q/film")
    cluster.kill(cluster.leader())
    wait_until(lambda: cluster.begin("put", source, "/q/more").wait() == 0, "it fits now", 60)
    check_equal([(each["bytes_used"], each["files_used"]) for each in quota(cluster, "/q")],
                [(MIB + 5, 3)], "used after a change of leader")
    cluster.ctl("rm", "-r", "/q/sub")
    wait_until(lambda: quota(cluster, "/q")[0]["files_used"] == 1, "a removed tree is uncounted")
    told = cluster.ctl("quota", "set", "--bytes", "0", "/q").out
    check("sets no limit of bytes" in told, f"what a limit of 0 means: {told}")
    cluster.ctl("quota", "remove", "/q")
    check("no quota holds" in cluster.ctl("quota", "show", "/q").out, "it is gone")
    cluster.ctl("quota", "remove", "/q", wanted=3)
