"""What people do with events: choose them by time and place, run commands for them, look at the
cluster at work, and ask what became of what failed."""
import datetime
import fcntl
import json
import os
import re
import signal
import struct
import subprocess
import sys
import termios
import time

from marks import about_failures, keeps_history
from people import DENIED, add_user, administrator
from support import (MIB, ROOT, Run, brokers_of, check, check_equal, is_alive, read_bytes, test,
                     wait_until, write_bytes)
from terminal import Terminal

USAGE, UNAVAILABLE = 2, 4
RIGHT = "\x1b[C"


def told(cluster, *arguments):
    """(topic, path) of all events so far, as `events` tells them; of a renaming the new path."""
    events = cluster.ctl("--json", "events", "--no-follow", *arguments).json
    return [(event["topic"], event["fields"].get("path") or event["fields"].get("to"))
            for event in events]


@test
@keeps_history
def events_are_chosen_by_time_and_by_path(t):
    cluster = t.cluster(storages=1, replicas=1)
    cluster.ctl("mkdir", "-p", "/a/sub")
    cluster.put_bytes(b"1", "/a/one")
    time.sleep(1.1)  # moments of people are seconds
    noted = datetime.datetime.now().strftime("%H:%M:%S")
    cluster.put_bytes(b"2", "/a/sub/two")
    cluster.put_bytes(b"3", "/ab")
    cluster.ctl("mv", "/a", "/c")
    later = [("file-committed", "/a/sub/two"), ("file-committed", "/ab"), ("file-renamed", "/c")]
    check_equal(told(cluster, "--since", noted, "file", "removed", "dir"), later, "since a time")
    check_equal(told(cluster, "--since", "1h", "file")[-4:],
                [("file-committed", "/a/one"), *later], "since an age")
    check_equal(told(cluster, "--since", "0", "--path", "/a/sub"),
                [("directory-made", "/a/sub"), later[0], later[2]],
                "at a path, below it, and of the directory above")
    check_equal(told(cluster, "--since", noted, "--path", "/ab"), [later[1]], "of a file")
    for since in ("someday", "2999-01-01"):
        run = cluster.ctl("events", "--since", since, wanted=USAGE)
        check(since in run.err, f"what was said of {since}: {run.err}")
    tap = cluster.begin("--json", "events", "--path", "/new", "-n", "1")

    def is_heard():  # nothing says when the tap has begun
        cluster.put_bytes(b"4", "/other")
        cluster.put_bytes(b"5", "/new")
        return not tap.running()
    wait_until(is_heard, "the tap hears of /new")
    check_equal([event["fields"]["path"] for event in tap.finish().json], ["/new"], "from now on")


@test
@keeps_history
def people_hear_of_what_they_may_see(t):
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    ada = add_user(administrator(cluster), "ada")
    cluster.ctl("chmod", "1777", "/")
    cluster.ctl("mkdir", "/shut")
    cluster.ctl("chmod", "700", "/shut")
    cluster.put_bytes(b"1", "/shut/secret")
    ada.ctl("mkdir", "/ada")
    run = ada.ctl("events", "--since", "0", "--no-follow", wanted=DENIED)
    check("administrator" in run.err, f"what was said: {run.err}")
    with ada.at_terminal():
        heard = told(cluster, "--since", "0", "--path", "/")
    check(("directory-made", "/ada") in heard, f"her own directory is not in {heard}")
    check(not [path for _, path in heard if path == "/shut/secret"], f"a secret in {heard}")
    marks = t.path("marks")
    watch = ada.begin("watch", "/ada", "-n", "1", "--", "sh", "-c", f"echo {{}} > {marks}")

    def is_watched():  # nothing says when the watch has begun
        ada.ctl("put", __file__, "/ada/in")
        return not watch.running()
    wait_until(is_watched, "her command runs")
    watch.finish()
    check_equal(read_bytes(marks), b"/ada/in\n", "what her command was told")


def lines_of(path):
    return read_bytes(path).decode().splitlines() if os.path.exists(path) else []


@test
@about_failures
@keeps_history
def watch_runs_a_command_for_changes(t):
    cluster = t.cluster(heads=3, storages=1, replicas=1)
    cluster.ctl("mkdir", "/in")
    since = str(cluster.status()["applied"])
    marks, gate = t.path("marks"), t.path("gate")
    tell = 'echo "$DFS_EVENT_TOPIC $DFS_EVENT_PATH $DFS_EVENT_COUNT $0" >> ' + marks
    waits = f"{tell}; while [ ! -e {gate} ]; do sleep 0.05; done"
    watch = cluster.begin("watch", "/in", "--since", since, "--", "sh", "-c", waits, "{}")
    cluster.put_bytes(b"1", "/in/a")
    wait_until(lambda: len(lines_of(marks)) == 1, "the first run")
    # What comes during a run is one more run.
    for name in ("b", "c"):
        cluster.put_bytes(b"1", f"/in/{name}")
    cluster.put_bytes(b"1", "/elsewhere")
    cluster.ctl("rm", "/in/a")
    write_bytes(gate, b"")
    wait_until(lambda: len(lines_of(marks)) == 2, "the second run")
    check_equal(lines_of(marks), ["file-committed /in/a 1 /in/a", "removed /in/a 3 /in/a"],
                "what the command was told")
    # Whichever head leads, and also when none does for a while.
    leader = cluster.leader()
    cluster.kill_at_once(cluster.names[:3])
    for head in cluster.names[:3]:
        cluster.start(head)
    cluster.put_bytes(b"1", "/in/d")
    wait_until(lambda: len(lines_of(marks)) == 3, f"a run after {leader} and the others died")
    # Ctrl-C ends both.
    os.unlink(gate)
    cluster.put_bytes(b"1", "/in/e")
    wait_until(lambda: len(lines_of(marks)) == 4, "the run that is ended")
    children = subprocess.run(["ps", "-o", "pid=", "--ppid", str(watch.process.pid)],
                              capture_output=True, text=True, check=True).stdout.split()
    os.kill(watch.process.pid, signal.SIGINT)
    check_equal(watch.wait(), 130, "the exit status after Ctrl-C")
    check(not any(is_alive(int(pid)) for pid in children), "the command outlived the watch")
    again = re.search(r"--since (\d+)", watch.err).group(1)
    write_bytes(gate, b"")
    each = cluster.ctl("watch", "/in", "--since", again, "-n", "1", "--", "sh", "-c", tell, "{}")
    check_equal(lines_of(marks)[4:], ["file-committed /in/e 1 /in/e"], "what was cut short")
    each = cluster.ctl("watch", "/in", "--each", "--since", since, "-n", "5", "--", "echo", "{}")
    check_equal(each.out.split(), ["/in/a", "/in/b", "/in/c", "/in/a", "/in/d"], "each by itself")
    status = cluster.ctl("watch", "/in", "-e", "--since", since, "--", "false", wanted=1)
    check("false ended with 1" in status.err, f"what is said of a failure: {status.err}")
    missing = cluster.ctl("watch", "/in", "--since", since, "--", "/no/such", wanted=1)
    check("cannot be run" in missing.err, f"what is said of no program: {missing.err}")


@test
@about_failures
def top_shows_the_cluster_at_work(t):
    cluster = t.cluster(storages=2)
    once = cluster.ctl("top", "--once").out
    for word in ("NODE", "WRITTEN", "HEAD", "storage-1", "head 1 leads"):
        check(word in once, f"{word} is not in {once}")
    seen = cluster.ctl("--json", "top", "--once").report
    check_equal([node["state"] for node in seen["nodes"]], ["up", "up"], "states")
    top = Terminal(cluster, "top")
    top.expect("nodes by node")
    top.type("w")
    top.expect("nodes by written")
    top.type(RIGHT)
    top.expect("nodes by read")
    cluster.put_bytes(bytes(1 << 20), "/large")
    top.expect("1 file,")
    # A window of three rows has no heads in it any more.
    fcntl.ioctl(top.file, termios.TIOCSWINSZ, struct.pack("HHHH", 4, 60, 0, 0))
    os.kill(top.pid, signal.SIGWINCH)
    top.expect("nodes by read")
    check(not top.local_modes(), "the terminal is not taken")
    top.type("q")
    top.end(0)
    check(b"\x1b[?1049l" in top.raw, "the terminal is not given back")
    for word, wanted in (("size", USAGE), ("jobs", 0)):
        cluster.ctl("top", "--once", "--sort", word, wanted=wanted)


@test
@about_failures
def explain_tells_of_tasks_and_what_became_of_a_failure(t):
    cluster = t.cluster(heads=3, storages=1, replicas=1)
    check("nothing to repair" in cluster.ctl("explain", "repair").out, "of a task")
    check("node drain" in cluster.ctl("explain", "drain/1").out, "of a task that there is not")
    check("has failed here" in cluster.ctl("explain").out, "before anything failed")
    cluster.ctl("explain", "deadbeef", wanted=USAGE)
    # Two of three heads stand still: what was asked may be done later, or never.
    leader = cluster.leader()
    others = [name for name in cluster.names[:3] if name != leader]
    for name in others:
        cluster.freeze(name)
    run = cluster.ctl("--timeout", "2s", "mkdir", "/late", wanted=UNAVAILABLE)
    number = re.search(r"dfsctl explain ([0-9a-f]{8})\)", run.err).group(1)
    for name in others:
        cluster.thaw(name)
    cluster.wait_heads(3)
    happened = cluster.exists("/late")
    said = cluster.ctl("explain", number).out
    check("dfsctl mkdir /late" in said, f"which command: {said}")
    wanted = "it took effect all the same: directory-made" if happened else "it changed nothing"
    check(wanted in said, f"/late is {'' if happened else 'not '}there: {said}")
    check_equal(cluster.ctl("explain").out.splitlines()[0], said.splitlines()[0], "the last one")
    check_equal(cluster.ctl("--json", "explain", number).report["took_effect"], happened, "JSON")
    t.note("it took effect" if happened else "it did not take effect")


@test
def the_example_of_a_tap_in_python_works_as_it_is_documented(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False)  # it has no keys
    page = read_bytes(os.path.join(ROOT, "messages", "README.md")).decode()
    example = re.search(r"```python\n(.*?)```", page, re.S).group(1)
    program = t.path("tap.py")
    write_bytes(program, example.encode())
    python = "/usr/bin/python3" if os.path.exists("/usr/bin/python3") else sys.executable
    cluster.ctl("mkdir", "/before")
    tap = Run([python, program, brokers_of(cluster)[0], "0"], t.directory)
    cluster.runs.append(tap)
    wait_until(lambda: "/before" in tap.out, "an event of the past")
    cluster.put_bytes(b"1", "/now")
    wait_until(lambda: "/now" in tap.out, "an event of now")
    events = [json.loads(line) for line in tap.out.splitlines()]
    check_equal(events, sorted(events, key=lambda event: event["index"]), "their order")
    tap.end()


@test
def a_command_shows_where_its_time_went(t):
    cluster = t.cluster(heads=3, storages=3, replicas=2)
    run = cluster.ctl("trace", "--", "put", "-v", "--block-size", "1M", t.source(4 * MIB), "/film")
    check("/film" in run.out, f"what the command itself says: {run.out}")
    for part in (r"PlanFile to monitor/\d: [\d.]+ ms; on the way",
                 r"\n  \+[\d.]+ ms  WriteBlock to storage/\d", "on disk", "CommitFile to monitor/"):
        check(re.search(part, run.err), f"{part!r} is not in {run.err}")
    spans = [json.loads(line) for line in
             cluster.ctl("--json", "trace", "stat", "/film").err.splitlines()]
    sides = {(span["asked"], span["actor"].split("/")[0]) for span in spans}
    check_equal(sides, {(True, "client"), (False, "monitor")}, "who noted what")
    check(all(span["took_us"] >= 0 for span in spans), f"a request without an answer: {spans}")
    cluster.ctl("trace", "stat", "/nothing", wanted=3)
