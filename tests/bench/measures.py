"""What the parts of the benchmark share: rates, and a machine in the same state before each run."""
import os
import subprocess
import time
from typing import Any

from loop_disk import LoopDisk
from support import MIB, Failed

FREE_MIB = 6 << 10   # of memory, for page caches and what is got
DISK_MIB = 15 << 10  # what three clusters write in a round, and more
TICKS = os.sysconf("SC_CLK_TCK")


def output_of(*words: object, environment: dict[str, str] | None = None) -> str:
    """Runs a command, which must succeed."""
    command = [str(word) for word in words]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=600, check=False, env=environment)
    if done.returncode != 0:
        raise Failed(f"{' '.join(command)}: {done.stdout}{done.stderr}")
    return done.stdout


def cpu_of(pid: int | str, proc: str = "/proc") -> float:
    with open(f"{proc}/{pid}/stat", encoding="ascii", errors="replace") as file:
        fields = file.read().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def wait_calm(cluster: Any) -> None:
    """Waits until the heads have pruned what was removed. The next turn must not pay for that."""
    applied, before = cluster.status()["applied"], -1
    while applied != before:
        time.sleep(1)
        applied, before = cluster.status()["applied"], applied


def rate(timed):
    return timed.run.report["bytes"] / MIB / timed.run.report["seconds"]


def compare(bench, places_of):
    """Rates of large files into and out of places that differ in one thing.

    places_of() begins clusters and returns a label, a cluster and a folder for each place. That is
    done anew in each round, and within it all take turns, so that they see the same machine. Blocks
    are kept in memory: a disk that is shared with others is a quarter faster in one place than in
    the next, which hides what is asked here; and where disks take no time, that of the processors
    counts in full.
    """
    context = bench.context
    source = context.source(bench.options.large // 2, name="large")
    room = free_mib() - FREE_MIB
    if room < DISK_MIB:
        raise Failed(f"this takes {(DISK_MIB + FREE_MIB) >> 10} GiB of free memory")
    home = context.directory
    disk = LoopDisk(context, os.path.join(home, "memory"), room * MIB, in_memory=True)
    context.directory = disk.path  # where clusters begin
    try:
        for round_number in range(bench.options.runs):
            places = places_of()
            places = places[round_number % len(places):] + places[:round_number % len(places)]
            for name in ("warm-up", "first", "second", "third"):
                places.reverse()  # who follows whom changes too
                for label, bench.cluster, folder in places:
                    put, get = there_and_back(bench, source, os.path.join(folder, name))
                    if name != "warm-up":
                        bench.results.add(f"put R=2, {label}", put, "MiB/s")
                        bench.results.add(f"get R=2, {label}", get, "MiB/s")
            for bench.cluster in list(context.clusters):
                bench.finish_cluster()
    finally:
        context.directory = home
    os.unlink(source)


def there_and_back(bench, source, name):
    """Rates. What counts is the third get: the second one fills the storages' page caches."""
    target = os.path.join(bench.context.memory, "back")
    put = bench.transfer("put", source, name)
    for _ in range(2):
        bench.transfer("get", name, target)
    touch_free_memory(target)
    get = bench.transfer("get", name, target)
    os.unlink(target)
    return rate(put), rate(get)


def shares(results, plain, floors):
    """Verdicts on the rates of places, of that of the plain one."""
    for what in ("put", "get"):
        if f"{what} R=2, {plain}" not in results.samples:
            continue
        for label, floor in floors:
            share = results.median(f"{what} R=2, {label}") / results.median(f"{what} R=2, {plain}")
            yield f"{what} R=2, {label}, share of: {plain}", share, floor


def drop_caches():
    try:
        os.sync()
        with open("/proc/sys/vm/drop_caches", "w", encoding="ascii") as file:
            file.write("3\n")
        return True
    except OSError:
        return False


def touch_free_memory(path):
    """A virtual machine may have given free memory back to its host, and then the next to use it
    waits for it: here a get takes between one and three times as long as without that."""
    with open(path, "wb") as file:
        for _ in range(free_mib() - 512):
            file.write(bytes(MIB))
    os.unlink(path)


def free_mib():
    return os.sysconf("SC_AVPHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // MIB
