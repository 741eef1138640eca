"""What compression costs and gains: logs and random bytes, next to a plain pool."""
import os

import measures
from shrinkable import add_pools, logs
from support import MIB

POOLS = {"plain": [], "compressed": ["--compress"]}
FLOORS = {"logs": 1.0, "random bytes": 0.95}
PIECE_MIB = 16  # frames know nothing of each other, so a repeated piece does not flatter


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
        bench.finish_cluster()
    for source in sources.values():
        os.unlink(source)


def verdicts(results):
    for kind, floor in FLOORS.items():
        for row in (f"put of {kind}", f"cold get of {kind}"):
            if f"{row}, plain" in results.samples:
                share = results.median(f"{row}, compressed") / results.median(f"{row}, plain")
                yield f"{row}, compressed, share of: plain", share, floor
