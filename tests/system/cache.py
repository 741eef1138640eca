"""The client's cache of content: what it saves, what it must never do."""
import os
import random
import signal
import stat
import time

from marks import about_failures, keeps_history, shows
from support import (MIB, check, check_equal, make_bytes, make_file, md5_of, read_bytes, test,
                     wait_until, write_bytes)
from terminal import Terminal


def caching_cluster(t, size, **options):
    """A cluster whose clients have a cache of so many bytes."""
    cluster = t.cluster(**options)
    cluster.environment.update(DFS_CACHE_SIZE=str(size),
                               DFS_CACHE_DIR=os.path.join(t.memory, "cache"))
    return cluster


def cat(cluster, t, remote, *options):
    """The content, and what the closing line says of it."""
    path = os.path.join(t.memory, "shown")
    run = cluster.ctl("--json", "cat", *options, remote, stdout=path)
    return path, run.err


def said(text):
    """A number of the JSON line that closes a transfer."""
    return int(text.split('"bytes_cached":')[1].split(",")[0].split("}")[0])


@test
@about_failures
def second_cat_moves_no_block_and_sees_a_new_version(t):
    cluster = caching_cluster(t, 2048 * MIB, storages=2)
    source = t.source(256 * MIB)
    cluster.ctl("put", source, "/film")
    path, err = cat(cluster, t, "/film")
    check_equal([md5_of(path), said(err)], [md5_of(source), 0], "the first cat")
    path, err = cat(cluster, t, "/film")
    check_equal([md5_of(path), said(err)], [md5_of(source), 256 * MIB], "the second cat")
    # Another client, that knows nothing of this one's cache.
    other = make_bytes(5 * MIB, seed=9)
    cluster.put_bytes(other, "/film")
    path, err = cat(cluster, t, "/film")
    check(read_bytes(path) == other, "the new version is seen at once")
    check_equal(said(err), 0, "bytes of the old version used for the new one")
    # With no storage node left, nothing can come from one.
    for name in ("storage-1", "storage-2"):
        cluster.kill(name)
    path, err = cat(cluster, t, "/film")
    check(read_bytes(path) == other, "the content without any storage node")
    cluster.ctl("--timeout", "1s", "cat", "--no-cache", "/film", wanted=4)
    served = cluster.ctl("--json", "cache", "status").report["bytes_served"]
    check_equal(served, 261 * MIB, "bytes that the cache has served")


@test
def a_client_killed_while_it_fills_the_cache_leaves_no_wrong_byte(t):
    cluster = caching_cluster(t, 512 * MIB, storages=2)
    source = t.source(48 * MIB)
    wanted = md5_of(source)
    cluster.ctl("put", source, "/film")
    begun = time.monotonic()
    path, _ = cat(cluster, t, "/film")
    lasts = time.monotonic() - begun
    chance = random.Random(5)
    partly = 0
    rounds = 100 if t.full else 8
    for number in range(rounds):
        if number % 2 == 0:
            cluster.ctl("cache", "clear")
        run = cluster.begin("cat", "/film", stdout="/dev/null")
        time.sleep(chance.random() * lasts)
        if run.running():
            os.killpg(run.process.pid, signal.SIGKILL)
        run.wait()
        path, err = cat(cluster, t, "/film")
        check_equal(md5_of(path), wanted, f"the content after kill {number + 1}")
        partly += 0 < said(err) < 48 * MIB
    t.note(f"{rounds} kills, {partly} of them with a part of the file in the cache")
    path, err = cat(cluster, t, "/film")
    check_equal([md5_of(path), said(err)], [wanted, 48 * MIB], "the cache in the end")


@test
def the_cache_has_a_limit_and_lets_go_of_old_content(t):
    cluster = caching_cluster(t, 32 * MIB, storages=2)
    files = {f"/f{number}": make_bytes(3 * MIB, seed=number) for number in range(14)}
    for name, content in files.items():
        cluster.put_bytes(content, name)
    folder = cluster.environment["DFS_CACHE_DIR"]
    for name, content in files.items():
        path, err = cat(cluster, t, name)
        check(read_bytes(path) == content and said(err) == 0, f"the first cat of {name}")
        status = cluster.ctl("--json", "cache", "status").report
        check(status["bytes"] <= 32 * MIB, f"within the limit: {status}")
    check_equal(said(cat(cluster, t, "/f13")[1]), 3 * MIB, "the newest is there")
    check_equal(said(cat(cluster, t, "/f0")[1]), 0, "the oldest is gone")
    check_equal(stat.S_IMODE(os.stat(folder).st_mode), 0o700, "mode of the directory")
    modes = {stat.S_IMODE(os.stat(os.path.join(folder, name)).st_mode)
             for name in os.listdir(folder)}
    check_equal(modes, {0o600}, "modes of the files")

    # A file that is fetched to this machine is looked for here, and not kept twice.
    cluster.ctl("cache", "clear")
    local = t.path("local")
    got = cluster.ctl("--json", "get", "/f13", local)
    check_equal(said(got.out), 0, "bytes that get took from the cache")
    check_equal(cluster.ctl("--json", "cache", "status").report["files"], 0, "files kept by get")
    cat(cluster, t, "/f13")
    got = cluster.ctl("--json", "get", "/f13", local)
    check_equal(said(got.out), 3 * MIB, "bytes that get took from the cache")
    check(read_bytes(local) == files["/f13"], "what get took from the cache")

    pinned = cluster.ctl("--json", "cache", "pin", "/f1", "/f2")
    check_equal([line["path"] for line in pinned.json], ["/f1", "/f2"], "lines of pin")
    for name in files:
        cat(cluster, t, name)
    check_equal([said(cat(cluster, t, name)[1]) for name in ("/f1", "/f2")], [3 * MIB] * 2,
                "what is pinned stays")
    shown = cluster.ctl("cache", "status").out
    check("/f1\n" in shown and "/f2\n" in shown, f"cache status: {shown}")
    cluster.ctl("cache", "unpin", "/f1")
    cluster.ctl("cache", "unpin", "/f1", wanted=3)
    cluster.ctl("cache", "clear")
    check_equal(cluster.ctl("--json", "cache", "status").report["pins"], [], "pins after clear")

    # Where no cache can be, there is none, and nothing fails.
    write_bytes(t.path("file"), b"")
    for place in (t.path("file") + "/below", "/proc/nowhere"):
        cluster.environment["DFS_CACHE_DIR"] = place
        for _ in range(2):
            path, err = cat(cluster, t, "/f3")
            check(read_bytes(path) == files["/f3"] and said(err) == 0, f"cat without {place}")
        cluster.ctl("cache", "pin", "/f3", wanted=1)


@test
@shows("deploy/manual/use/files.md")
@keeps_history
def cached_content_is_used_as_long_as_it_is_the_newest(t):
    cluster = caching_cluster(t, 256 * MIB, storages=2, secure=True)
    lines = b"".join(b"line %d\n" % number for number in range(300_000))  # 3.6 MB
    cluster.put_bytes(lines, "/log")
    rows = lines.decode().splitlines(keepends=True)
    ctl = cluster.ctl
    for _ in range(2):
        check_equal(ctl("head", "-n", "3", "/log").out, "".join(rows[:3]), "head")
        check_equal(ctl("tail", "-n", "3", "/log").out, "".join(rows[-3:]), "tail")
    served = ctl("--json", "cache", "status").report["bytes_served"]
    check(served > 0, "head and tail take from the cache")
    cat(cluster, t, "/log")
    check(said(cat(cluster, t, "/log")[1]) == len(lines), "the whole is there")
    entry = ctl("--json", "history", "/log").json[-1]["since"]
    cluster.put_bytes(lines + b"more\n", "/log")
    check_equal(ctl("tail", "-n", "1", "/log").out, "more\n", "the new end, at once")
    path, err = cat(cluster, t, "/log", "--at", str(entry))
    check(read_bytes(path) == lines and said(err) == len(lines), "the past, from the cache")
    # Moved, it is still the same; removed, it is gone, whatever is kept here.
    cat(cluster, t, "/log")
    ctl("mv", "/log", "/moved")
    check_equal(said(cat(cluster, t, "/moved")[1]), len(lines) + 5, "from the cache after mv")
    ctl("rm", "/moved")
    ctl("cat", "/moved", wanted=3)


@test
def a_shell_that_trusts_events_sees_what_others_change(t):
    """How often it asks is counted by the unit tests."""
    cluster = t.cluster(storages=1, replicas=1)
    cluster.put_bytes(b"one", "/news")
    terminal = Terminal(cluster, "shell", "--trust-events")
    terminal.prompt()
    for _ in range(3):
        check(terminal.command("cat /news").startswith("one"), "what is there")
    cluster.put_bytes(b"two", "/news")
    wait_until(lambda: terminal.command("cat /news").startswith("two"), "the news", 30)
    # What was written here is read here, at once.
    own = write_bytes(t.path("own"), b"three")
    terminal.command(f"put {own} /news")
    check(terminal.command("cat /news").startswith("three"), "what was put from here")
    cluster.ctl("mv", "/news", "/olds")
    wait_until(lambda: "not found" in terminal.command("cat /news"), "the file to be gone", 30)
    terminal.line("exit")
    terminal.end()
