#!/usr/bin/env python3
"""Measures the space that many small files take on the heads and on the storage nodes.

It writes the files through a mount, and as many through S3. Then it removes a random 90 %.
"""
import argparse
import concurrent.futures
import os
import random
import subprocess
import sys
import time
from collections.abc import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from context import Context  # noqa: E402
from mounting import Mount, token_for_others  # noqa: E402
from packing import packing, packs_of, wait_packed  # noqa: E402
from people import administrator  # noqa: E402
from s3_load import request_rate  # noqa: E402
from s3_client import s3_cluster, s3_of  # noqa: E402
from support import Cluster, check, read_bytes, write_bytes  # noqa: E402

SIZE = 16 * 1024
PER_DIRECTORY = 1000
WRITERS = 16
WAIT = 300.0  # seconds until a figure counts
RANDOM = os.urandom(1 << 24)


def content_of(name: str) -> bytes:
    start = random.Random(name).randrange(len(RANDOM) - SIZE)
    return RANDOM[start:start + SIZE]


def on_disk(cluster: Cluster, name: str, part: str) -> int:
    path = os.path.join(cluster.directory, "data", name, part)
    return int(subprocess.run(["du", "-sB1", path], capture_output=True,
                              check=False).stdout.split()[0])


def settle(what: str, figure: Callable[[], float], limit: float, wait: float = WAIT) -> bool:
    """Prints the figure when it is within its limit, or when the time is over."""
    begun = time.monotonic()
    while (value := figure()) > limit and time.monotonic() - begun < wait:
        time.sleep(5)
    print(f"{what}: {value:.2f} after {time.monotonic() - begun:.0f} s (limit {limit})", flush=True)
    return value <= limit


def measure(context: Context, options: argparse.Namespace) -> bool:
    cluster = s3_cluster(context, prepare=packing("1m"), heads=options.heads)
    s3 = s3_of(administrator(cluster))
    s3.put("/box")
    mount = Mount(cluster, token_for_others(cluster), *["write-back"] * options.write_back,
                  path="/s3/box")
    names = {door: [f"{door}/{number // PER_DIRECTORY}/{number}" for number in range(options.files)]
             for door in ("mount", "s3")}
    begun = time.monotonic()
    for name in names["mount"][::PER_DIRECTORY]:
        os.makedirs(os.path.dirname(mount / name))
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(lambda name: write_bytes(mount / name, content_of(name)), names["mount"]))
    print(f"mount: {options.files / (time.monotonic() - begun):.0f} files/s", flush=True)
    begun = time.monotonic()
    for first in range(0, options.files, PER_DIRECTORY):
        request_rate(s3.address, [s3.sign("PUT", f"/box/{name}", content_of(name))
                                  for name in names["s3"][first:first + PER_DIRECTORY]])
    print(f"S3: {options.files / (time.monotonic() - begun):.0f} files/s", flush=True)

    everything = names["mount"] + names["s3"]
    heads = [name for name in cluster.names if name.startswith("head")]
    small = settle("bytes of the largest table of a head, for each file",
                   lambda: max(on_disk(cluster, head, "table") for head in heads) / len(everything),
                   1024)
    print(wait_packed(cluster, WAIT), flush=True)

    random.shuffle(everything)
    live, dead = everything[:len(everything) // 10], everything[len(everything) // 10:]
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(lambda name: os.unlink(mount / name), dead))
    mount.run("sync -f .", seconds=WAIT)
    cluster.ctl("history", "forget", "/", seconds=WAIT)
    # A node keeps freed space for five minutes.
    tight = settle("bytes of the node's segments, for each live byte",
                   lambda: on_disk(cluster, "storage-1", "segments") / (len(live) * SIZE), 2.2,
                   3 * WAIT)
    print(packs_of(cluster), flush=True)
    for name in live:
        check(read_bytes(mount / name) == content_of(name), f"{name} has other bytes")
    print(f"{len(live)} files have their bytes")
    return small and tight


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin", help="folder of dfsd and dfsctl")
    parser.add_argument("--files", type=int, default=200_000, help="for each of the two doors")
    parser.add_argument("--heads", type=int, default=1)
    parser.add_argument("--write-back", action="store_true", help="the mode of the mount")
    options = parser.parse_args()
    context = Context(options.bin, False)
    try:
        return 0 if measure(context, options) else 1
    finally:
        context.close(False)


if __name__ == "__main__":
    sys.exit(main())
