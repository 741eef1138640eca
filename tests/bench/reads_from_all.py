"""Reads from the leader alone and from all three heads, by turns.

All heads share the cores of this machine, so the rate cannot grow here. The CPU time of the busiest
head shows what they can do on machines of their own.
"""
from typing import Any, Iterator

from measures import cpu_of
from support import brokers_of

CLIENTS = 64
NAMES = 1000


def run(bench: Any) -> None:
    cluster = bench.cluster = bench.context.cluster(heads=3, storages=1, replicas=1)
    brokers = ",".join(brokers_of(cluster))
    heads = [cluster.pid(name) for name in cluster.names if name.startswith("head")]
    cluster.ctl("mkdir", "/names")
    bench.program("dfs_bench", brokers, "create", "/names", "--count", NAMES, "--bytes", 0)
    for _ in range(bench.options.runs):
        for operation, passes in (("stat", bench.options.small // 40), ("list", 1)):
            for who, spread in (("leader", 0), ("all heads", 1)):
                before = [cpu_of(pid) for pid in heads]
                done = bench.program("dfs_bench", brokers, operation, "/names", "--count", NAMES,
                                     "--passes", passes, "--clients", CLIENTS, "--sessions", 8,
                                     "--spread", spread)
                busiest = max(cpu_of(pid) - used for pid, used in zip(heads, before))
                bench.results.add(f"{operation}, {who}", done["per_second"], "/s")
                bench.results.add(f"{operation}, {who}: CPU of the busiest head",
                                  1e6 * busiest / (NAMES * passes), "µs")
    bench.finish_cluster()


def verdicts(results: Any) -> Iterator[tuple[str, float, float]]:
    for operation in ("stat", "list"):
        alone, spread = (f"{operation}, {who}: CPU of the busiest head"
                         for who in ("leader", "all heads"))
        if alone in results.samples:
            yield (f"{operation}: three heads can answer this many times as much",
                   results.median(alone) / results.median(spread), 1.5)
