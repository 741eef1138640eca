#!/usr/bin/env python3
"""Compares two builds at small changes and at trees. Each has three heads, and they take turns.

    versus.py OLD_BIN NEW_BIN
    versus.py OLD_BIN NEW_BIN --put-kib 16 --put-kib 100

Both folders need dfsd and dfsctl. Without --put-kib, they also need dfs_bench.
"""
import argparse
import os
import statistics
import sys
import time
from collections import defaultdict

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
import support  # noqa: E402
from context import Context  # noqa: E402

COMMANDS = 50  # of each kind in a round
LOCKS = 5_000


class Build:
    """A cluster of one build, and the figures of its rounds."""

    def __init__(self, context: Context) -> None:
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
        self.time_ms("put -r of the tree", "put", "-r", tree, there)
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


def make_tree(tree: str, files: int, file_bytes: int) -> str:
    os.mkdir(tree)
    for number in range(files):
        support.write_bytes(f"{tree}/{number}", support.make_bytes(file_bytes, number))
    os.sync()
    return tree


def measure_puts(builds: list[Build], rounds: int, tree: str, kib: int) -> None:
    for number in range(rounds):
        for build in builds if number % 2 else reversed(builds):
            build.time_ms(f"put -r of {kib} KiB files", "put", "-r", tree, f"/{kib}-{number}")


def measure_all(builds: list[Build], rounds: int, tree: str) -> None:
    for _ in range(rounds * COMMANDS):
        for build in builds:
            build.small_changes(f"{tree}/0")
    for number in range(rounds):
        for build in builds if number % 2 else reversed(builds):
            build.trees(tree, number)
            build.locks()


def print_medians(builds: list[Build]) -> None:
    print(f"{'medians':<32} {'old':>9} {'new':>9} {'old / new':>9}  ranges")
    for label in builds[0].figures:
        old, new = (statistics.median(build.figures[label]) for build in builds)
        ranges = "; ".join(f"{min(build.figures[label]):.0f} to {max(build.figures[label]):.0f}"
                           for build in builds)
        print(f"{label:<32} {old:9.2f} {new:9.2f} {old / new:9.2f}  {ranges}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bins", nargs=2, metavar="BIN")
    parser.add_argument("--runs", type=int, default=7)
    parser.add_argument("--bytes", type=int, default=1000, help="of each file")
    parser.add_argument("--files", type=int, default=10_000, help="in the tree")
    parser.add_argument("--put-kib", type=int, action="append", default=[], metavar="KIB",
                        help="measures only put -r, with files of this size; repeatable")
    options = parser.parse_args()
    contexts = [Context(folder, full=False) for folder in options.bins]
    try:
        builds = [Build(context) for context in contexts]
        for kib in options.put_kib:
            tree = make_tree(contexts[0].path(f"tree-{kib}"), options.files, kib * 1024)
            measure_puts(builds, options.runs, tree, kib)
        if not options.put_kib:
            tree = make_tree(contexts[0].path("tree"), options.files, options.bytes)
            measure_all(builds, options.runs, tree)
        print_medians(builds)
    finally:
        for context in contexts:
            context.close(keep=False)


if __name__ == "__main__":
    main()
