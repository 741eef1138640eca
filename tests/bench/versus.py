#!/usr/bin/env python3
"""Compares two builds at small changes and at trees. Each has three heads, and they take turns.

    versus.py OLD_BIN NEW_BIN

Both folders need dfsd, dfsctl and dfs_bench.
"""
import argparse
import os
import statistics
import sys
import time
from collections import defaultdict

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
import support  # noqa: E402

COMMANDS = 50  # of each kind in a round
TREE_FILES = 10_000
LOCKS = 5_000


class Build:
    """A cluster of one build, and the figures of its rounds."""

    def __init__(self, context: support.Context) -> None:
        self.context = context
        self.cluster = context.cluster(heads=3, storages=2)
        self.figures: dict[str, list[float]] = defaultdict(list)

    def time_ms(self, label: str, *arguments: str) -> None:
        """Times a whole dfsctl process. Cluster.ctl() polls, which would hide a millisecond."""
        program = os.path.join(self.context.bin, "dfsctl")
        begun = time.perf_counter()
        pid = os.posix_spawn(program, [program, "--quiet", *arguments], self.cluster.environment)
        support.check_equal(os.waitpid(pid, 0)[1], 0, f"status of {arguments}")
        self.figures[label + ", ms"].append(1000 * (time.perf_counter() - begun))

    def small_changes(self, file: str) -> None:
        self.time_ms("put of a small file", "put", file, "/a")
        self.time_ms("mv", "mv", "/a", "/b")
        self.time_ms("rm", "rm", "/b")

    def trees(self, tree: str, number: int) -> None:
        there, here = f"/tree-{number}", self.context.path(f"got-{number}")
        self.time_ms(f"put -r of {TREE_FILES} files", "put", "-r", tree, there)
        self.time_ms("get -r of them", "get", "-r", there, here)
        self.time_ms("sync to the cluster", "sync", tree, f"zdfs:/synced-{number}")
        self.time_ms("sync from the cluster", "sync", "zdfs:" + there, here + "-synced")
        self.time_ms("sync without a change", "sync", tree, "zdfs:" + there)

    def locks(self) -> None:
        command = [os.path.join(self.context.bin, "dfs_bench"),
                   ",".join(support.brokers_of(self.cluster)), "lock", "/locks",
                   "--count", str(LOCKS), "--clients", "16"]
        run = support.Run(command, self.context.directory, self.cluster.environment).finish()
        self.figures["lock operation, 16 clients, µs"].append(1e6 / (2 * run.report["per_second"]))


def compare(builds: list[Build], rounds: int, file_bytes: int) -> None:
    tree = builds[0].context.path("tree")
    os.mkdir(tree)
    for number in range(TREE_FILES):
        support.write_bytes(f"{tree}/{number}", support.make_bytes(file_bytes, number))
    os.sync()
    for _ in range(rounds * COMMANDS):
        for build in builds:
            build.small_changes(f"{tree}/0")
    for number in range(rounds):
        for build in builds if number % 2 else reversed(builds):
            build.trees(tree, number)
            build.locks()
    print(f"{'medians':<32} {'old':>9} {'new':>9} {'old / new':>9}")
    for label in builds[0].figures:
        old, new = (statistics.median(build.figures[label]) for build in builds)
        print(f"{label:<32} {old:9.2f} {new:9.2f} {old / new:9.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bins", nargs=2, metavar="BIN")
    parser.add_argument("--runs", type=int, default=7)
    parser.add_argument("--bytes", type=int, default=1000, help="of each file")
    options = parser.parse_args()
    contexts = [support.Context(folder, full=False) for folder in options.bins]
    try:
        compare([Build(context) for context in contexts], options.runs, options.bytes)
    finally:
        for context in contexts:
            context.close(keep=False)


if __name__ == "__main__":
    main()
