#!/usr/bin/env python3
"""Measures S3 GET of several builds by turns, without hot objects in the gateway.

The first build is the one to compare. Each figure is the median of its rounds; one more warms up.
"""
import argparse
import contextlib
import functools
import glob
import os
import statistics
import subprocess
import sys
from typing import Callable, Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from coding import add_coded_pool  # noqa: E402
from context import Context  # noqa: E402
from measures import wait_calm  # noqa: E402
from people import administrator  # noqa: E402
from s3_client import s3_cluster, s3_of  # noqa: E402
from s3_load import CONNECTIONS, by_turns, curl, request_rate  # noqa: E402
from s3_stores import BUCKET, COPIES, LARGE, NODES  # noqa: E402
from support import MIB  # noqa: E402

READERS = 4
ROUND_KIB_MAX = 128 * 1024  # of the objects of one size in a round
WARM_READS = 3  # a node keeps a part in its page cache from the second read on


def has_flag(folder: str, flag: str, program: str, *command: str) -> bool:
    return flag in subprocess.run([os.path.join(folder, program), *command, "--help"], text=True,
                                  capture_output=True, check=False).stdout


class Build:
    def __init__(self, context: Context, heads: int, coded: bool) -> None:
        self.context = context
        has_hot = has_flag(context.bin, "--hot-memory", "dfsd", "gateway")
        self.cluster = s3_cluster(context, heads=heads, storages=6 if coded else NODES,
                                  replicas=COPIES,
                                  settings="[gateway]\nhot-memory = 0\n" if has_hot else "")
        if coded:
            add_coded_pool(self.cluster, "/s3", bands=64)
        self.s3 = s3_of(administrator(self.cluster))
        self.s3.another().put(BUCKET)
        self.busiest: list[float] = []  # the share of a thread, for each round of many readers

    def small_rate(self, method: str, kib: int, count: int, turn: int) -> float:
        body = os.urandom(kib * 1024) if method == "PUT" else b""
        return request_rate(self.s3.address, (
            self.s3.sign(method, f"{BUCKET}/{kib}-{turn}-{number}", body)
            for number in range(count)))

    def url(self, method: str) -> str:
        return self.s3.url + self.s3.presign(method, LARGE).target

    def put_large(self, mib: int) -> None:
        source = self.context.source(mib * MIB)
        curl("-T", source, self.url("PUT"))
        os.unlink(source)
        curl(*[self.url("GET")] * WARM_READS)

    def thread_times(self) -> dict[str, int]:
        times = {}
        for path in glob.glob(f"/proc/{self.cluster.pid('gateway-1')}/task/*/schedstat"):
            with open(path, encoding="ascii") as file:
                times[path] = int(file.read().split()[0])
        return times

    def rate_of_many(self, mib: int) -> float:
        before = self.thread_times()
        seconds = curl("--parallel", "--parallel-immediate", *[self.url("GET")] * READERS)
        used = [time - before.get(thread, 0) for thread, time in self.thread_times().items()]
        self.busiest.append(100 * max(used) / sum(used))
        return READERS * mib / seconds


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options

    @contextlib.contextmanager
    def builds(self, coded: bool) -> Iterator[dict[str, Build]]:
        with contextlib.ExitStack() as stack:
            builds = {}
            for name, _, folder in (each.partition("=") for each in self.options.builds):
                if coded and not has_flag(folder, "--code", "dfsctl", "pool", "create"):
                    print(f"{name} is left out: it has no erasure coding")
                    continue
                context = Context(folder, False)
                stack.callback(context.close, False)
                builds[name] = Build(context, self.options.heads, coded)
            yield builds

    def compare(self, title: str, builds: dict[str, Build],
                measure: Callable[[Build, int], float]) -> None:
        for build in builds.values():
            wait_calm(build.cluster)
        subjects = {name: functools.partial(measure, build) for name, build in builds.items()}
        (first, own), *others = by_turns(title, subjects, self.options.rounds).items()
        for name, other in others:
            print(f"    {first} is {own / other:.2f} times {name}", flush=True)

    def first_reads(self, builds: dict[str, Build], kib: int) -> None:
        count = min(self.options.small, ROUND_KIB_MAX // kib)
        for build in builds.values():
            for turn in range(self.options.rounds + 1):
                build.small_rate("PUT", kib, count, turn)
        self.compare(f"first GET of {kib} KiB, {CONNECTIONS} connections, /s", builds,
                     lambda build, turn: build.small_rate("GET", kib, count, turn))

    def warm_reads(self, builds: dict[str, Build], pool: str) -> None:
        mib = self.options.mib
        for build in builds.values():
            build.put_large(mib)
        self.compare(f"warm GET of {mib} MiB, {pool}, MiB/s", builds,
                     lambda build, _: mib / curl(build.url("GET")))
        self.compare(f"the same, {READERS} readers, MiB/s", builds,
                     lambda build, _: build.rate_of_many(mib))
        for name, build in builds.items():
            print(f"    the busiest thread of the gateway of {name} has "
                  f"{statistics.median(build.busiest[1:]):.0f} % of its CPU time", flush=True)

    def run(self) -> None:
        only = self.options.only or ("first", "copies", "coded")
        if "first" in only or "copies" in only:
            with self.builds(coded=False) as builds:
                for kib in (self.options.kib or (4, 100, 1024)) if "first" in only else ():
                    self.first_reads(builds, kib)
                if "copies" in only:
                    self.warm_reads(builds, "copies")
        if "coded" in only:
            with self.builds(coded=True) as builds:
                self.warm_reads(builds, "4+2")


def named_folder(text: str) -> str:
    if not os.path.isdir(text.partition("=")[2]):
        raise argparse.ArgumentTypeError("write NAME=DIR, with the folder of dfsd and dfsctl")
    return text


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("builds", nargs="+", type=named_folder, metavar="NAME=DIR")
    add("--only", action="append", choices=("first", "copies", "coded"), help="repeatable")
    add("--kib", type=int, action="append", help="the size for `first`; repeatable")
    add("--small", type=int, default=3000, help="small objects in a round")
    add("--mib", type=int, default=256, help="of the large object")
    add("--heads", type=int, default=3)
    add("--rounds", type=int, default=7)
    Bench(parser.parse_args()).run()


if __name__ == "__main__":
    main()
