"""Shows how time and memory grow with the size of files, with names and with clients."""
import os
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Any, Iterator

from goals import figure, print_table
from support import MIB, make_file
from systems import Ours, Timing

CLAIM = "ten times the work costs at most ten times the time and no more memory"
NOISE = 1.2
NOISE_MIB = 4
FILLING_NAMES = 500_000
FILLING_NAMES_QUICK = 2000
NEW_HEAD, FULL_HEAD = "new head", "head with full caches"
ROLES = ("client", "head", "node")
Works = Iterator[tuple[str, Timing]]


@dataclass
class Step:
    amount: int
    seconds: float
    peaks: dict[str, float]  # MiB by role

    def excesses(self, before: "Step") -> list[str]:
        """Names what grew too much since the step before."""
        slow = self.seconds / before.seconds > NOISE * self.amount / before.amount
        return ["time"] * slow + [f"{role} memory" for role, peak in self.peaks.items()
                                  if peak > NOISE * before.peaks[role] + NOISE_MIB]


Samples = dict[str, dict[str, dict[int, list[Step]]]]  # by group, work and amount


def files(system: Ours, mib: int) -> Works:
    """The source lies on the disk, and the get drops its bytes."""
    source = make_file(system.cluster.context.path("source"), mib * MIB)
    os.sync()
    yield "put", system.put(source, f"/file-{mib}")
    os.unlink(source)
    system.make_cold()
    yield "cold get", system.get(f"/file-{mib}", os.devnull)


def names(system: Ours, count: int) -> Works:
    """dfs_bench keeps the time of each create, so its memory says nothing about a client."""
    folder = f"/names-{count}"
    system.mkdir(folder)
    arguments = system.load_arguments("create", folder, count, 64)
    yield "create", system.program("dfs_bench", *arguments, "--sessions", 2)
    yield "ls", system.ls(folder)
    yield "find", system.ctl("find", folder)
    yield "du", system.ctl("du", folder)


def clients(system: Ours, count: int) -> Works:
    """Each client does the same work. All clients share one process and its memory."""
    for title, operation, size, each in (
            ("creates", "create", 0, 300), ("stats", "stat", 0, 300),
            ("puts of 64 KiB", "create", 65536, 50), ("gets of 64 KiB", "read", 65536, 50)):
        folder = f"/clients-{count}-{size}"
        if operation == "create":
            system.mkdir(folder)
        arguments = system.load_arguments(operation, folder, each * count, count, size)
        done = system.timed(os.path.join(system.bin, "dfs_bench"), *arguments)
        yield f"{each} {title} each", done | {"peak_kib": done["peak_kib"] / count}


# Each group has its work, its unit, its steps, and the steps of --quick.
# Files come last: the buffers that they leave in the nodes would hide growth in other groups.
GROUPS = {"names": (names, "names", (1000, 10_000, 100_000, 1_000_000), (1000, 10_000)),
          "clients": (clients, "clients", (1, 8, 64), (1, 8)),
          "files": (files, "MiB", (128, 1024, 8192), (16, 128))}


def take_peaks(cluster: Any, done: Timing) -> dict[str, float]:
    """Returns the highest peak of each role, and resets the peaks for the next work."""
    peaks = {"client": done["peak_kib"] / 1024} if "peak_kib" in done else {}
    for name in cluster.names:
        role = "head" if name.startswith("head") else "node"
        peaks[role] = max(peaks.get(role, 0), cluster.peak_kib(name) / 1024)
        Path(f"/proc/{cluster.pid(name)}/clear_refs").write_text("5")
    return peaks


def fill_caches(bench: Any, system: Ours) -> None:
    """A new head grows until its caches are full, whatever the size of each piece of work."""
    def note(name: str) -> None:
        bench.results.add(name, take_peaks(system.cluster, {})["head"], "MiB")

    take_peaks(system.cluster, {})  # the peak of the start would hide that of the work
    note(NEW_HEAD)
    list(names(system, FILLING_NAMES_QUICK if bench.options.quick else FILLING_NAMES))
    note(FULL_HEAD)


def measure_round(bench: Any, samples: Samples) -> None:
    """The steps of a round share a new cluster, so memory that a step keeps shows in the next."""
    system = Ours(bench.context, bench.options.heads or 1)
    bench.cluster = system.cluster
    fill_caches(bench, system)
    for group in bench.options.rows:
        works, unit, full, quick = GROUPS[group]
        for amount in quick if bench.options.quick else full:
            for work, done in works(system, amount):
                step = Step(amount, done["seconds"], take_peaks(system.cluster, done))
                samples[group][work][amount].append(step)
                bench.results.add(f"{work}, {amount} {unit}", step.seconds, "s")
                for role, peak in step.peaks.items():
                    bench.results.add(f"{work}, {amount} {unit}: {role}", peak, "MiB")
    bench.finish_cluster()


def median_of(rounds: list[Step]) -> Step:
    return Step(rounds[0].amount, median(step.seconds for step in rounds),
                {role: median(step.peaks[role] for step in rounds) for role in rounds[0].peaks})


def cells_of(step: Step, before: Step | None) -> list[str]:
    cells = [f"{step.amount:,}", figure(step.seconds),
             *(figure(step.peaks.get(role)) for role in ROLES)]
    if before is None:
        return cells + ["", "", ""]
    excesses = ", ".join(step.excesses(before))
    return cells + [figure(step.amount / before.amount), figure(step.seconds / before.seconds),
                    f"MISSED: {excesses}" if excesses else "met"]


def run(bench: Any) -> None:
    samples: Samples = {group: defaultdict(lambda: defaultdict(list))
                        for group in bench.options.rows}
    for _ in range(bench.options.runs):
        measure_round(bench, samples)
    new, full = (figure(bench.results.median(name)) for name in (NEW_HEAD, FULL_HEAD))
    print(f"A new head needs {new} MiB. Before the steps, it fills its caches: {full} MiB.\n")
    missed = False
    for group, works in samples.items():
        lines = []
        for work, by_amount in works.items():
            steps = [median_of(rounds) for rounds in by_amount.values()]
            lines += [[work, *cells_of(*pair)] for pair in zip(steps, [None, *steps])]
        print_table(["work", GROUPS[group][1], "seconds", *(f"{role}, MiB" for role in ROLES),
                     "work ×", "time ×", "verdict"], lines)
        print()
        missed |= any(line[-1].startswith("MISSED") for line in lines)
    print(f"Each verdict compares a step with the one before. It allows {NOISE - 1:.0%} for noise, "
          f"and {NOISE_MIB} MiB more.")
    print(f"{CLAIM}: {'MISSED' if missed else 'met'}")
