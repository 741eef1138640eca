"""Does one piece of work in the current directory and prints its seconds.

It runs on the host of the mount. So neither the way there nor the start of Python is in the figure.
"""
import argparse
import contextlib
import multiprocessing
import os
import random
import sqlite3
import statistics
import subprocess
import time
from typing import Callable

PAGE = os.urandom(4096)
Barrier = Callable[[], None]


def sync_directory() -> None:
    """Does what `sync .` does."""
    directory = os.open(".", os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


def seconds_of(*steps: Callable[[], object]) -> float:
    begun = time.perf_counter()
    for step in steps:
        step()
    return time.perf_counter() - begun


def shell(barrier: Barrier, script: str) -> float:
    return seconds_of(
        lambda: subprocess.run(["sh", "-ec", script], stdout=subprocess.DEVNULL, check=True),
        barrier)


def commits(barrier: Barrier, count: str) -> float:
    with contextlib.closing(sqlite3.connect("rows.db", isolation_level=None)) as database:
        database.execute("PRAGMA journal_mode=DELETE")
        database.execute("PRAGMA synchronous=FULL")
        database.execute("CREATE TABLE rows (number INTEGER PRIMARY KEY, content BLOB)")

        def insert() -> None:
            for number in range(int(count)):
                database.execute("INSERT INTO rows VALUES (?, ?)", (number, PAGE[:100]))
        return seconds_of(insert, barrier)


def make_files(directory: str, count: int) -> None:
    os.mkdir(directory)
    for number in range(count):
        file = os.open(f"{directory}/{number}", os.O_WRONLY | os.O_CREAT, 0o644)
        os.write(file, PAGE)
        os.close(file)


def files(barrier: Barrier, programs: str, count: str) -> float:
    """Each program makes `count` files in a directory of its own."""
    work = [(f"files-{programs}-{each}", int(count)) for each in range(int(programs))]
    with multiprocessing.Pool(len(work)) as pool:
        return seconds_of(lambda: pool.starmap(make_files, work, chunksize=1), barrier)


def fsyncs(_barrier: Barrier, count: str) -> float:
    """Returns the median of one write and its fsync."""
    with open("synced", "wb", buffering=0) as file:
        return statistics.median(seconds_of(lambda: file.write(PAGE), lambda: os.fsync(file))
                                 for _ in range(int(count)))


def random_reads(_barrier: Barrier, count: str) -> float:
    """Reads `count` different pages of the file `large`, always the same ones."""
    with open("large", "rb", buffering=0) as file:
        pages = random.Random(0).sample(range(os.path.getsize("large") // len(PAGE)), int(count))
        return seconds_of(
            lambda: [os.pread(file.fileno(), len(PAGE), page * len(PAGE)) for page in pages])


def random_writes(_barrier: Barrier, count: str) -> float:
    """Overwrites pages of the file `written`, and syncs each."""
    with open("written", "r+b", buffering=0) as file:
        pages = range(os.path.getsize("written") // len(PAGE))

        def write() -> None:
            for page in random.Random(0).choices(pages, k=int(count)):
                os.pwrite(file.fileno(), PAGE, page * len(PAGE))
                os.fsync(file)
        return seconds_of(write)


def main() -> None:
    kinds: dict[str, Callable[..., float]] = {
        "shell": shell, "commits": commits, "files": files, "fsyncs": fsyncs,
        "random_reads": random_reads, "random_writes": random_writes}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--barrier", action="store_true", help="the work ends with `sync .`")
    parser.add_argument("kind", choices=kinds)
    parser.add_argument("arguments", nargs="*")
    options = parser.parse_args()
    barrier = sync_directory if options.barrier else lambda: None
    print(kinds[options.kind](barrier, *options.arguments))


if __name__ == "__main__":
    main()
