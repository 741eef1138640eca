"""What the kernel counts of processes and disks. A busy machine changes these figures little."""
import contextlib
from pathlib import Path
from typing import Iterable

FLUSHES = 15  # the column in the statistics of a disk


def costs_of(pids: Iterable[int]) -> dict[str, float]:
    """Of the threads that still run."""
    nanoseconds = switches = 0
    for pid in pids:
        for path in Path(f"/proc/{pid}/task").glob("*/schedstat"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                running, _waiting, turns = map(int, path.read_bytes().split())
                nanoseconds += running
                switches += turns
    return {"CPU ms": nanoseconds / 1e6, "context switches": switches}


def disk_flushes() -> int:
    return sum(int(path.read_bytes().split()[FLUSHES])
               for path in Path("/sys/block").glob("*/stat"))
