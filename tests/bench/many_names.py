#!/usr/bin/env python3
"""Measures a head with many names: how long its operations take, and how much memory it needs.

Needs the targets dfsd, dfsctl and dfs_bench. Ends with status 1 if a head needs too much memory.
"""
import argparse
import contextlib
import os
import shutil
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from checks import Failed  # noqa: E402
from context import Context  # noqa: E402
from restoring import burn_heads, data_of, start_restoring  # noqa: E402
from support import (MIB, ROLE_FOLLOWER, Run, brokers_of, check_equal, status_field,  # noqa: E402
                     wait_until, write_bytes)

MEMORY_MAX_MIB = 300
NAMES_PER_FOLDER = 100_000
PATIENCE = 3600.0  # seconds, for one step


class Bench:
    """One head, and the peak memory of all head processes so far."""

    def __init__(self, context, names):
        self.context = context
        self.names = names
        # The log must not reach back to the beginning, even with few names.
        settings = "[head]\nraft-log-kept = 4M\n" if names < 1_000_000 else ""
        self.cluster = context.cluster(heads=1, storages=3, settings=settings)
        self.peak_mib = 0.0

    def note_memory(self, pid=None):
        """Must be called before a head ends."""
        peak = status_field(pid or self.cluster.pid("head-1"), "VmHWM") / 1024
        self.peak_mib = max(self.peak_mib, peak)
        return peak

    def report(self, step, seconds, pid=None):
        print(f"{step:44} {seconds:8.2f} s {self.note_memory(pid):6.0f} MiB", flush=True)

    def creates(self, folder, count, clients):
        self.cluster.ctl("mkdir", folder)
        return [os.path.join(self.context.bin, "dfs_bench"), ",".join(brokers_of(self.cluster)),
                "create", folder, "--count", str(count), "--clients", str(clients),
                "--sessions", "2", "--bytes", "0"]

    def begin(self, command):
        run = Run(command, self.context.directory)
        self.cluster.runs.append(run)
        return run

    def start_head(self):
        """The script may give up before a large head is ready. The head goes on all the same."""
        with contextlib.suppress(Failed):
            self.cluster.start("head-1")
        wait_until(lambda: self.cluster.begin("stat", "/names-0").wait() == 0, "a read", PATIENCE)


def create(bench):
    """Further full folders are copies of the first one, because a copy is faster."""
    begun = time.monotonic()
    for done in range(0, bench.names, NAMES_PER_FOLDER):
        count = min(NAMES_PER_FOLDER, bench.names - done)
        if done > 0 and count == NAMES_PER_FOLDER:
            bench.cluster.begin("cp", "-r", "/names-0", f"/names-{done}").finish(0, PATIENCE)
        else:
            bench.begin(bench.creates(f"/names-{done}", count, 64)).finish(0, PATIENCE)
    bench.report(f"create {bench.names:,} names", time.monotonic() - begun)
    check_equal(bench.cluster.status()["files"], bench.names, "files")
    table = bench.cluster.ctl("--json", "df").report["heads_table_bytes"]
    print(f"{'the table takes':44} {table / MIB:8.0f} MiB", flush=True)


def start(bench):
    """Until the first read is answered. After a kill the head replays the end of its log."""
    for step, end in (("start after kill -9", bench.cluster.kill),
                      ("start after a stop", bench.cluster.stop)):
        bench.note_memory()
        end("head-1")
        begun = time.monotonic()
        bench.start_head()
        bench.report(step, time.monotonic() - begun)


def catch_up(bench):
    """Until the new head votes and has applied the log, while 16 clients create names."""
    cluster = bench.cluster
    load = bench.begin(bench.creates("/meanwhile", max(bench.names, 1_000_000), 16))
    port = free_ports(5)
    settings = write_bytes(bench.context.path("new-head.conf"), b"insecure = true\n")
    begun = time.monotonic()
    head = bench.begin([os.path.join(bench.context.bin, "dfsd"), "head", "--config", settings,
                        "--data", bench.context.path("new-head"), "--listen",
                        f"tcp://127.0.0.1:{port}", "--join", brokers_of(cluster)[0]])

    def others():
        listed = cluster.ctl("--json", "head", "list").report
        return [each for each in listed["heads"] if each["head"] != listed["leader"]]

    def caught_up():
        check_equal(head.running() or head.err, True, "the new head runs")
        return any(each["role"] == ROLE_FOLLOWER and each["applied"] + 1000 >= each["match"]
                   for each in others())
    wait_until(caught_up, "the new head has caught up", PATIENCE)
    bench.report("catch-up of a new head, under load", time.monotonic() - begun, head.process.pid)
    load.end()
    bench.note_memory()
    cluster.ctl("head", "remove", str(others()[0]["head"]))
    head.end()


def free_ports(count):
    """The first of so many ports in a row."""
    script = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "deploy",
                          "local_processes.sh")
    command = ["bash", "-c", f'source "$0" && free_ports {count}', script]
    return int(subprocess.run(command, check=True, capture_output=True).stdout)


def base(bench):
    """The nodes lose the archive, so the head writes a base to each of them and reads it back."""
    cluster = bench.cluster
    bench.note_memory()
    cluster.stop("head-1")
    nodes = [name for name in cluster.names if name.startswith("storage-")]
    for name in nodes:
        cluster.stop(name)
        shutil.rmtree(os.path.join(data_of(cluster, name), "archive"))
    begun = time.monotonic()
    bench.start_head()
    for name in nodes:
        cluster.start(name)
    wait_until(lambda: len(cluster.status()["archive"]["nodes"]) == 3, "three bases", PATIENCE)
    bench.report("a base on three nodes", time.monotonic() - begun)


def restore(bench):
    """From the start of an empty head to the end of restore-heads, which checks all files."""
    cluster = bench.cluster
    before = cluster.status()
    wait_until(lambda: cluster.status()["archive"]["index"] >= before["applied"], "the archive")
    bench.note_memory()
    burn_heads(cluster)
    begun = time.monotonic()
    head = start_restoring(bench.context, cluster, "--restore", before["cluster"])
    cluster.begin("restore-heads", "--nodes", "3").finish(0, PATIENCE)
    bench.report("a restore", time.monotonic() - begun, head.process.pid)
    check_equal(cluster.status()["files"], before["files"], "files")


# Each step but the last leaves one running head, head-1.
STEPS = [create, start, catch_up, base, restore]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin")
    parser.add_argument("--names", type=int, default=10_000_000)
    options = parser.parse_args()
    context = Context(options.bin, False)
    try:
        bench = Bench(context, options.names)
        for step in STEPS:
            step(bench)
    finally:
        context.close(False)
    print(f"peak memory of a head: {bench.peak_mib:.0f} MiB of at most {MEMORY_MAX_MIB}")
    return 0 if bench.peak_mib < MEMORY_MAX_MIB else 1


if __name__ == "__main__":
    sys.exit(main())
