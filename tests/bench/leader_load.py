#!/usr/bin/python3
"""Measures what nodes, groups, idle mounts and questions about blocks cost the leader. It then adds
up the load of an idle cluster with 100 nodes, 1,000 mounts and 1 PB. Needs /dev/fuse and pyzmq.
"""
import argparse
import glob
import os
import sys
import time
from typing import Any, Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from context import Context  # noqa: E402
from mounting import Mount  # noqa: E402
from packing import write_files  # noqa: E402
from support import check_equal, read_bytes  # noqa: E402
from wire import OK, Wire  # noqa: E402

JUDGE_BLOCKS, LIST_BLOCKS = 308, 406
IDLE_AFTER = 12  # seconds; a mount is idle after mount-lease
PAGE = 1000  # blocks of one question
RECLAIM_PERIOD = 600
FEW_NODES, MANY_NODES = 2, 12
FEW_GROUPS, MANY_GROUPS = 64, 1024
NODES, MOUNTS, GROUPS, COPIES_OF_BLOCKS = 100, 1000, 1024, 2 * (1 << 50) // (16 << 20)


def used_by(pid: int) -> float:
    """Seconds of processor time, of all threads."""
    return sum(int(read_bytes(path).split()[0]) / 1e9
               for path in glob.glob(f"/proc/{pid}/task/*/schedstat"))


def cost_of(cluster: Any, work: Callable[[], None]) -> float:
    before = used_by(cluster.pid("head-1"))
    work()
    return used_by(cluster.pid("head-1")) - before


def idle(cluster: Any, seconds: float, rest: float = 3) -> float:
    """For each second."""
    time.sleep(rest)
    return cost_of(cluster, lambda: time.sleep(seconds)) / seconds


def idle_mount(cluster: Any, count: int, seconds: float) -> float:
    """Each mount holds a lease."""
    without = idle(cluster, seconds)
    for number in range(count):
        os.mkdir(Mount(cluster) / f"of-{number}")
    return (idle(cluster, seconds, IDLE_AFTER) - without) / count


def judged_block(context: Any) -> float:
    """Each block is of another object, as in the pages of a large node."""
    cluster = context.cluster(storages=1, replicas=1, secure=False,
                              settings="[head]\npacks = false\n")
    write_files(context.path("files"), [5000] * PAGE)
    cluster.ctl("put", "-r", context.path("files"), "/files")
    wire = Wire(context, cluster)
    node = cluster.map()["nodes"][0]
    listed = wire.ask(LIST_BLOCKS, {}, to="storage/1", endpoint=node["endpoint"])[1]["blocks"]
    check_equal(len(listed), PAGE, "blocks on the node")
    blocks = [{key: block[key] for key in ("object", "index", "group")} for block in listed]
    questions = 50

    def ask() -> None:
        for _ in range(questions):
            check_equal(wire.code(JUDGE_BLOCKS, {"blocks": blocks}), OK, "the verdicts")
    cost = cost_of(cluster, ask) / questions / PAGE
    cluster.down()
    return cost


def measure(context: Any, mounts: int, seconds: float) -> dict[str, float]:
    block = judged_block(context)
    many = context.cluster(storages=MANY_NODES, secure=True)
    with_nodes = idle(many, seconds)
    many.ctl("pool", "set", "default", "--groups", str(MANY_GROUPS))
    with_groups = idle(many, seconds)
    many.down()
    few = context.cluster(storages=FEW_NODES, secure=True)
    small = idle(few, seconds)
    node = (with_nodes - small) / (MANY_NODES - FEW_NODES)
    return {"head": small - FEW_NODES * node,
            "node": node,
            "group": (with_groups - with_nodes) / (MANY_GROUPS - FEW_GROUPS),
            "mount": idle_mount(few, mounts, seconds),
            "block": block}


def report(unit: dict[str, float]) -> None:
    rows = [("the head alone", unit["head"], 1.0),
            (f"{NODES} nodes", unit["node"], NODES),
            (f"{GROUPS} groups", unit["group"], GROUPS),
            (f"{MOUNTS} idle mounts", unit["mount"], MOUNTS),
            ("the round over the blocks", unit["block"], NODES * PAGE / RECLAIM_PERIOD)]
    print(f"{'':28}{'one, µs':>10}{'% of a core':>14}")
    for name, cost, count in rows:
        print(f"{name:28}{cost * 1e6:10.1f}{cost * count * 100:14.2f}")
    print(f"{'all':38}{100 * sum(cost * count for _, cost, count in rows):14.2f}")
    print(f"a question about each block of 1 PB: {unit['block'] * COPIES_OF_BLOCKS:.0f} s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin")
    parser.add_argument("--mounts", type=int, default=40)
    parser.add_argument("--seconds", type=float, default=20, help="of each measurement")
    options = parser.parse_args()
    context = Context(options.bin, False)
    try:
        report(measure(context, options.mounts, options.seconds))
    finally:
        context.close(False)


if __name__ == "__main__":
    main()
