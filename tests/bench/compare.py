"""Measures ZDFS, the installed peers and the machine's limits by turns, and judges each goal."""
import functools
import mmap
import os
import sys
import time
from pathlib import Path
from typing import Any, Iterator, Sequence, TypeVar

import goals
import peers
from far_clients import LINK_BITS, TRIP_SECONDS, FarCluster
from support import MIB, Skipped
from systems import COPIES, Ours, System, Timing

KIB = 1 << 10
GIB = 1 << 30
T = TypeVar("T")


class Comparison:
    """Each group of rows is a method that measures one round. Systems start on first use."""

    def __init__(self, bench: Any) -> None:
        self.bench, self.context, self.options = bench, bench.context, bench.options
        self.heads = [self.options.heads] if self.options.heads else [1, 3]
        self.table: dict[goals.Row, goals.Medians] = {}
        self.round = 0  # round 0 is small, and only warms the systems up

    @functools.cached_property
    def systems(self) -> list[System]:
        mounts = [] if self.options.no_peers else peers.start_mounts(self.context)
        return [*(Ours(self.context, heads) for heads in self.heads), *mounts]

    @functools.cached_property
    def libraries(self) -> list[System]:
        return [] if self.options.no_peers else peers.start_libraries(self.context)

    @functools.cached_property
    def far_clusters(self) -> list[FarCluster]:
        return [FarCluster(self.context, heads) for heads in self.heads]

    def turns(self, subjects: Sequence[T]) -> Iterator[T]:
        """Reverses the order in each round. No subject pays for the writes of another."""
        for subject in subjects if self.round % 2 else reversed(subjects):
            os.sync()
            yield subject

    def amount(self, full: int, system: System | None = None) -> int:
        """Shrinks the work of small rounds. Peers get fewer calls, because they need longer."""
        share = 16 if self.options.quick or self.round == 0 else 1
        return full // share // (4 if isinstance(system, peers.Peer) else 1)

    def add(self, row: goals.Row, who: str, value: float) -> None:
        if self.round > 0:
            name = f"{row.work}: {who}"
            self.bench.results.add(name, value, row.unit)
            self.table.setdefault(row, {})[who] = self.bench.results.median(name)

    def limit(self, *arguments: object) -> Timing:
        return dict(self.bench.program("dfs_limits", *arguments))

    def folder(self, system: System, name: str) -> str:
        path = f"/{name}-{self.round}"
        system.mkdir(path)
        return path

    def large(self) -> None:
        size, disk = self.amount(GIB), self.context.directory
        for row, name, arguments in (
                (goals.PUT, "direct write", ("direct", disk, size * COPIES, COPIES)),
                (goals.PUT, goals.REWRITE, ("rewrite", disk, size * COPIES, COPIES)),
                (goals.GET_COLD, "direct read", ("read", disk, size, COPIES)),
                (goals.GET_WARM, "ZeroMQ stream", ("zmq", size))):
            self.add(row, name, self.limit(*arguments)["seconds"] * GIB / size)
        source = self.context.source(size)
        self.add(goals.GET_WARM, "local copy", self.local_copy(source, size) * GIB / size)
        for system in self.turns(self.systems + self.libraries):
            self.large_turn(system, source, size)
        os.unlink(source)

    def local_copy(self, source: str, size: int) -> float:
        """Returns the seconds that the kernel needs to write what a get writes."""
        target = Path(self.context.memory, "back")
        touch_memory(2 * size)
        done = self.limit("run", 1, "dd", f"if={source}", f"of={target}", "bs=1M")
        target.unlink()
        return done["seconds"]

    def large_turn(self, system: System, source: str, size: int) -> None:
        remote, target = f"/large-{self.round}", Path(self.context.memory, "back")
        for row, cpu_row in ((goals.PUT, goals.PUT_CPU), (goals.GET_COLD, None),
                             (goals.GET_WARM, goals.GET_CPU)):
            if row is goals.GET_COLD:
                system.make_cold()
            if row is goals.GET_WARM:
                for _ in range(3):  # a node caches a part at its second read, and copies take turns
                    system.get(remote, os.devnull)
            touch_memory(2 * size)
            before = system.cpu_seconds()
            done = (system.put(source, remote) if row is goals.PUT
                    else system.get(remote, str(target)))
            cpu = system.cpu_seconds() - before + done["cpu_seconds"]
            self.add(row, system.name, done["seconds"] * GIB / size)
            if cpu_row:
                self.add(cpu_row, system.name, cpu * GIB / size)
            target.unlink(missing_ok=True)
        system.remove(remote)

    def small(self) -> None:
        tree = Path(self.context.memory, "tree")
        tree.mkdir(exist_ok=True)
        for number in range(self.amount(1600)):
            (tree / str(number)).write_bytes(os.urandom(64 * KIB))
        for row, size in ((goals.PUT_64K, 64 * KIB), (goals.PUT_4K, 4 * KIB)):
            local = self.context.path(f"local-{size}-{self.round}")
            os.mkdir(local)
            done = self.limit("files", "create", local, self.amount(800), 8, size)
            self.add(row, "local synced files", done["per_second"])
        for system in self.turns(self.systems):
            folder, count = self.folder(system, "64k"), self.amount(1600, system)
            rate = system.load("create", folder, count, 8, 64 * KIB)["per_second"]
            self.add(goals.PUT_64K, system.name, rate)
            got = system.load("read", folder, count, 8, 64 * KIB)
            self.add(goals.GET_64K, system.name, got["per_second"])
            if isinstance(system, Ours):  # a peer keeps its rate: cp -r would not sync
                rate = count / system.ctl("put", "-r", str(tree), folder)["seconds"]
            self.add(goals.PUT_TREE, system.name, rate)
            put = system.load("create", self.folder(system, "4k"), 2 * count, 8, 4 * KIB)
            self.add(goals.PUT_4K, system.name, put["per_second"])

    def names(self) -> None:
        for row, clients in ((goals.CREATE, 16), (goals.STAT, 8)):
            done = self.limit("requests", self.amount(16_000), clients)
            self.add(row, "ZeroMQ requests", done["per_second"])
        for mode in ("append", "overwrite"):
            done = self.limit(mode, self.context.directory, self.amount(500))
            self.add(goals.CREATE_ONE, f"synced {mode}", done["p50_us"] / 1000)
        stats = {system.name: self.names_turn(system) for system in self.turns(self.systems)}
        one, three = goals.OURS
        if one in stats and three in stats:
            self.add(goals.STAT_GROWTH, three, stats[three] / stats[one])

    def names_turn(self, system: System) -> float:
        """Returns the rate of stats."""
        if self.round == 0:
            system.mkdir("/listed")
            system.load("create", "/listed", 1000, 8)
        folder, count = self.folder(system, "many"), self.amount(8000, system)
        self.add(goals.CREATE, system.name, system.load("create", folder, count, 16)["per_second"])
        stats = system.load("stat", folder, count, 8)["per_second"]
        self.add(goals.STAT, system.name, stats)
        alone = system.load("create", self.folder(system, "one"), self.amount(400, system), 1)
        self.add(goals.CREATE_ONE, system.name, alone["p50_us"] / 1000)
        listed = system.load("names", "/listed", self.amount(160, system), 1)
        self.add(goals.LIST, system.name, listed["per_second"])
        if isinstance(system, Ours):
            listed = system.load("list", "/listed", self.amount(160), 1)
            self.add(goals.LIST_LONG, system.name, listed["per_second"])
        return stats

    def start(self) -> None:
        count = max(5, self.amount(20))
        self.add(goals.START, "empty program", self.limit("run", count, "true")["p50_us"] / 1000)
        for system in self.turns(self.systems):
            if isinstance(system, Ours):
                started = system.ctl("--version", count=count)
                self.add(goals.START, system.name, started["p50_us"] / 1000)
            self.add(goals.LS, system.name, system.ls("/", count)["p50_us"] / 1000)

    def link(self) -> None:
        size, remote = self.amount(64 * MIB), f"/link-{self.round}"
        source, target = self.context.source(size), os.path.join(self.context.memory, "back")
        ideal = size * 8 / LINK_BITS
        bare = 4 * self.far_clusters[0].bare_tcp_seconds(size // 4)
        for row in (goals.LINK_PUT, goals.LINK_GET):
            self.add(row, goals.BARE_TCP, 100 * ideal / bare)
        for cluster in self.turns(self.far_clusters):
            client = cluster.client("narrow")
            for row, done in ((goals.LINK_PUT, client.put(source, remote)),
                              (goals.LINK_GET, client.get(remote, target))):
                self.add(row, client.name, 100 * ideal / done["seconds"])
            os.unlink(target)

    def trips(self) -> None:
        """A command runs near and far. The difference of the times tells its round trips."""
        for cluster in self.turns(self.far_clusters):
            for row, size in ((goals.TRIPS_LS, 0), (goals.TRIPS_4K, 4 * KIB),
                              (goals.TRIPS_64K, 64 * KIB)):
                source, seconds = self.context.source(size), {}
                for host in ("near", "far"):
                    client, remote = cluster.client(host), f"/{host}-{size}-{self.round}"
                    done = client.put(source, remote) if size else client.ls("/")
                    seconds[host] = done["seconds"]
                trips = (seconds["far"] - seconds["near"]) / TRIP_SECONDS
                self.add(row, client.name, round(trips, 1))


GROUPS = {each.__name__: each for each in (Comparison.large, Comparison.small, Comparison.names,
                                           Comparison.start, Comparison.link, Comparison.trips)}


def touch_memory(size: int) -> None:
    """Works like measures.touch_free_memory, but touches only what one transfer needs."""
    mmap.mmap(-1, size, mmap.MAP_PRIVATE | mmap.MAP_POPULATE).close()


def run(bench: Any) -> None:
    comparison = Comparison(bench)
    try:
        for name in dict.fromkeys(bench.options.rows):
            begun = time.monotonic()
            try:
                for comparison.round in range(bench.options.runs + 1):
                    GROUPS[name](comparison)
                print(f"{name} took {time.monotonic() - begun:.0f} s", file=sys.stderr)
            except Skipped as reason:
                print(f"{name} is left out: {reason}", file=sys.stderr)
    finally:
        goals.show(comparison.table)
    if bench.options.quick:
        print("\n--quick does a sixteenth of the work. Its verdicts prove nothing.")
