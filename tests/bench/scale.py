"""Shows how time and memory grow with the size of files, with names and with clients."""
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Iterator

from goals import figure, print_table
from support import MIB, make_file
from systems import Ours, Timing

CLAIM = "ten times the work costs at most ten times the time and no more memory"
NOISE = 1.2  # each step runs only once
NOISE_MIB = 4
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


def files(system: Ours, mib: int) -> Works:
    """The source lies on the disk, and the get drops its bytes."""
    source = make_file(system.cluster.context.path("source"), mib * MIB)
    os.sync()
    yield "put", system.put(source, "/file")
    os.unlink(source)
    system.make_cold()
    yield "cold get", system.get("/file", os.devnull)


def names(system: Ours, count: int) -> Works:
    """dfs_bench keeps the time of each create, so its memory says nothing about a client."""
    system.mkdir("/names")
    arguments = system.load_arguments("create", "/names", count, 64)
    yield "create", system.program("dfs_bench", *arguments, "--sessions", 2)
    yield "ls", system.ls("/names")
    yield "find", system.ctl("find", "/names")


def clients(system: Ours, count: int) -> Works:
    """Each client does the same work. All clients share one process and its memory."""
    for title, operation, size, each in (
            ("creates", "create", 0, 300), ("stats", "stat", 0, 300),
            ("puts of 64 KiB", "create", 65536, 50), ("gets of 64 KiB", "read", 65536, 50)):
        if operation == "create":
            system.mkdir(f"/{size}")
        arguments = system.load_arguments(operation, f"/{size}", each * count, count, size)
        done = system.timed(os.path.join(system.bin, "dfs_bench"), *arguments)
        yield f"{each} {title} each", done | {"peak_kib": done["peak_kib"] / count}


# Each group has its work, its unit, its steps, and the steps of --quick.
GROUPS = {"files": (files, "MiB", (128, 1024, 8192), (16, 128)),
          "names": (names, "names", (1000, 10_000, 100_000, 1_000_000), (1000, 10_000)),
          "clients": (clients, "clients", (1, 8, 64), (1, 8))}


def take_peaks(cluster: Any, done: Timing) -> dict[str, float]:
    """Returns the highest peak of each role, and resets the peaks for the next work."""
    peaks = {"client": done["peak_kib"] / 1024} if "peak_kib" in done else {}
    for name in cluster.names:
        role = "head" if name.startswith("head") else "node"
        peaks[role] = max(peaks.get(role, 0), cluster.peak_kib(name) / 1024)
        Path(f"/proc/{cluster.pid(name)}/clear_refs").write_text("5")
    return peaks


def measure(bench: Any, group: str) -> dict[str, list[Step]]:
    """Each step gets a new cluster."""
    works, unit, full, quick = GROUPS[group]
    steps: dict[str, list[Step]] = {}
    for amount in quick if bench.options.quick else full:
        system = Ours(bench.context, bench.options.heads or 1)
        bench.cluster = system.cluster
        take_peaks(system.cluster, {})  # the peak of the start would hide that of the work
        for work, done in works(system, amount):
            step = Step(amount, done["seconds"], take_peaks(system.cluster, done))
            steps.setdefault(work, []).append(step)
            bench.results.add(f"{work}, {amount} {unit}", step.seconds, "s")
            for role, peak in step.peaks.items():
                bench.results.add(f"{work}, {amount} {unit}: {role}", peak, "MiB")
        bench.finish_cluster()
    return steps


def cells_of(step: Step, before: Step | None) -> list[str]:
    cells = [f"{step.amount:,}", figure(step.seconds),
             *(figure(step.peaks.get(role)) for role in ROLES)]
    if before is None:
        return cells + ["", "", ""]
    excesses = ", ".join(step.excesses(before))
    return cells + [figure(step.amount / before.amount), figure(step.seconds / before.seconds),
                    f"MISSED: {excesses}" if excesses else "met"]


def run(bench: Any) -> None:
    missed = False
    for group in bench.options.rows:
        lines = [[work, *cells_of(step, before)] for work, steps in measure(bench, group).items()
                 for step, before in zip(steps, [None, *steps])]
        print_table(["work", GROUPS[group][1], "seconds", *(f"{role}, MiB" for role in ROLES),
                     "work ×", "time ×", "verdict"], lines)
        print()
        missed |= any(line[-1].startswith("MISSED") for line in lines)
    print(f"Each verdict compares a step with the one before. It allows {NOISE - 1:.0%} for noise, "
          f"and {NOISE_MIB} MiB more.")
    print(f"{CLAIM}: {'MISSED' if missed else 'met'}")
