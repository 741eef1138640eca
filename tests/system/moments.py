"""Moments, sizes and durations as people write them; snapshots that are named like a moment."""
import subprocess
import time

from context import Context
from marks import keeps_history
from support import Cluster, check, check_equal, test
from terminal import Terminal

USAGE = 2


def two_versions(t: Context) -> tuple[Cluster, str]:
    """/s/f is "new" now and "old" in the snapshot that has the name of today."""
    cluster = t.cluster(storages=1)
    cluster.ctl("mkdir", "/s")
    cluster.put_bytes(b"old", "/s/f")
    day = time.strftime("%Y-%m-%d")
    cluster.ctl("snapshot", "create", day, "/s")
    cluster.put_bytes(b"new", "/s/f")
    return cluster, day


@test
@keeps_history
def a_snapshot_named_like_a_day_is_what_at_means(t: Context) -> None:
    cluster, day = two_versions(t)
    read = cluster.ctl("cat", "--at", day, "/s/f")
    check_equal(read.out, "old", f"--at {day}")
    check("snapshot" in read.err and f"time:{day}" in read.err, read.err)
    check_equal(cluster.ctl("cat", "--at", f"time:{day}", "/s/f").out, "new", "the moment")
    quiet = cluster.ctl("--quiet", "cat", "--at", f"snapshot:{day}", "/s/f")
    check_equal((quiet.out, quiet.err), ("old", ""), "the snapshot by its mark")
    # What the snapshot does not hold is read as of the moment, which is said.
    cluster.put_bytes(b"other", "/other")
    other = cluster.ctl("cat", "--at", day, "/other")
    check_equal(other.out, "other", "outside of the snapshot")
    check("means the moment" in other.err, other.err)
    check(cluster.ctl("diff", "--from", day, "/s", wanted=1).out.count("~") == 1, "diff")
    cluster.ctl("restore", "--at", day, "/s")
    check_equal(cluster.ctl("cat", "/s/f").out, "old", "what was restored")
    cluster.ctl("snapshot", "delete", f"snapshot:{day}")
    check_equal(cluster.ctl("snapshot", "list", "--json").out, "", "snapshots left")


@test
def what_snapshot_create_advises_works_as_it_is_typed(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.ctl("mkdir", "/s")
    for name in ["monday", "2026-12-22", "4711", "2h", "yesterday", "two words", "it's", "-x",
                 "a;b", "snapshot:a", "time:2h", "$HOME", "caf\u00e9", "new\nline", "0", "5M"]:
        cluster.put_bytes(name.encode(), "/s/f")
        terminal = Terminal(cluster, "snapshot", "create", "--", name, "/s")
        terminal.expect("read it with ")
        advice = terminal.expect("\n")
        terminal.end()
        cluster.put_bytes(b"later", "/s/f")
        read = subprocess.run(["bash", "-c", f"'{t.bin}/dfsctl' cat {advice} /s/f"],
                              env=cluster.environment, capture_output=True, text=True, timeout=60,
                              check=False)
        check_equal(read.stdout, name, f"after {advice}: {read.stderr}")


@test
@keeps_history
def one_parser_reads_moments_sizes_and_durations(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.put_bytes(b"x" * 2000, "/f")
    for text in ["now", "0s", "today", time.strftime("%b %d %Y"), "1 ms ago",
                 time.strftime("%Y-%m-%d %H:%M:%S %z")]:
        check_equal(cluster.ctl("ls", "--at", text, "/f").out, "/f\n", f"--at {text}")
    for text in ["yesterday", "5 min ago", "1w", "1 hour"]:
        run = cluster.begin("ls", "--at", text, "/f")
        check(run.wait() in (3, 7), f"--at {text}: {run.code} {run.err}")
    unclear = cluster.ctl("ls", "--at", "03/04/2026", "/f", wanted=USAGE).err
    check("2026-04-03" in unclear and "2026-03-04" in unclear, unclear)
    future = cluster.ctl("ls", "--at", "31/12/2999", "/f", wanted=USAGE).err
    check("still to come" in future, future)
    for option, texts in {"--newer": ["1 hour ago", "yesterday", "1w"],
                          "--size": ["+1 KB", "+1k", "-1 GiB"]}.items():
        for text in texts:
            check_equal(cluster.ctl("find", "/", option, text, "--type", "f").out, "/f\n",
                        f"find {option} {text}")
    for text in ["yesterday", "2 hours ago", "1w"]:
        cluster.ctl("events", "--since", text, "--no-follow")
    cluster.ctl("--timeout", "1 min", "ls")
    cluster.ctl("truncate", "--size", "1 kb", "/f")
    check_equal(cluster.ctl("--json", "stat", "/f").report["size"], 1024, "size after truncate")


@test
def touch_sets_the_very_time_that_it_is_given(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.ctl("touch", "-d", "2026-01-31 10:15:30.123456789Z", "/f")

    def time_of(path: str) -> str:
        return cluster.ctl("--json", "stat", path).report["modified"]

    check_equal(time_of("/f"), "2026-01-31T10:15:30.123456789Z", "touch -d")
    cluster.ctl("touch", "-d", time_of("/f"), "/g")
    cluster.ctl("touch", "-r", "/f", "/h")
    check_equal((time_of("/g"), time_of("/h")), (time_of("/f"),) * 2, "what stat told, and -r")
    for day in ("9999-12-31", "0001-01-01"):
        refused = cluster.ctl("touch", "-d", day, "/f", wanted=USAGE)
        check("1678 to 2262" in refused.err, refused.err)
    check_equal(time_of("/h"), time_of("/f"), "after what was refused")
