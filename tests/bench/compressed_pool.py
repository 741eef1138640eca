"""What compression costs and gains: logs and random bytes, next to a plain pool."""
import os
import random
import time

import measures
from mounting import Mount
from shrinkable import add_pools, logs
from support import MIB

POOLS = {"plain": [], "compressed": ["--compress"]}
FLOORS = {"logs": 1.0, "random bytes": 0.95}
PIECE_MIB = 16  # frames know nothing of each other, so a repeated piece does not flatter
PAGE, RANDOM_READS = 4096, 2000


def rate_of_random_reads(path):
    pages = random.Random(0).sample(range(os.path.getsize(path) // PAGE), RANDOM_READS)
    with open(path, "rb", buffering=0) as file:
        begun = time.monotonic()
        for page in pages:
            os.pread(file.fileno(), PAGE, page * PAGE)
        return RANDOM_READS / (time.monotonic() - begun)


def run(bench):
    context, size = bench.context, bench.options.large // 2
    sources = {"logs": os.path.join(context.memory, "logs"),
               "random bytes": context.source(size, name="large")}
    piece, target = logs(PIECE_MIB * MIB), os.path.join(context.memory, "back")
    with open(sources["logs"], "wb") as file:
        for offset in range(0, size, len(piece)):
            file.write(piece[:size - offset])
    for turn in range(bench.options.runs):
        bench.cluster = add_pools(context.cluster(storages=4, replicas=2), formats=POOLS)
        for kind, source in sources.items():
            for pool in sorted(POOLS, reverse=turn % 2 == 1):
                put = bench.transfer("put", source, f"/{pool}/{kind}")
                how = "cold get" if measures.drop_caches() else "get"
                get = bench.transfer("get", f"/{pool}/{kind}", target)
                os.unlink(target)
                for what, timed in (("put", put), (how, get)):
                    bench.results.add(f"{what} of {kind}, {pool}", measures.rate(timed), "MiB/s")
        if os.geteuid() == 0:
            mount = Mount(bench.cluster, "cache-size=0")
            for pool in POOLS:
                bench.results.add(f"random reads of 4 KiB in logs, {pool}",
                                  rate_of_random_reads(mount / f"{pool}/logs"), "/s")
            mount.end()
        bench.finish_cluster()
    for source in sources.values():
        os.unlink(source)


def verdicts(results):
    for kind, floor in FLOORS.items():
        for row in (f"put of {kind}", f"cold get of {kind}"):
            if f"{row}, plain" in results.samples:
                share = results.median(f"{row}, compressed") / results.median(f"{row}, plain")
                yield f"{row}, compressed, share of: plain", share, floor
