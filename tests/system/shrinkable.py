"""Content that compression shrinks, and pools for it."""
import glob
import random
import sqlite3

from support import ROOT, make_bytes, read_bytes

FRAME = 64 * 1024
FORMATS = {"small": ["--compress"], "framed": ["--encrypted"],
           "both": ["--compress", "--encrypted"]}


def add_pools(cluster, *flags, top="", formats=None):
    """Each pool has a directory of its name."""
    for name, own in (formats or FORMATS).items():
        cluster.ctl("pool", "create", name, "--groups", "2", *own, *flags)
        cluster.ctl("mkdir", "-p", f"{top}/{name}")
        cluster.ctl("setattr", "--pool", name, f"{top}/{name}")
    return cluster


def saved_of(cluster, path):
    return cluster.ctl("--json", "stat", path).report.get("saved_bytes", 0)


def lines(size, seed, line):
    chance, text = random.Random(seed), bytearray()
    while len(text) < size:
        text += line(len(text), chance.randrange).encode()
    return bytes(text[:size])


def logs(size, seed=0):
    return lines(size, seed, lambda at, below: (
        f'10.0.{below(4)}.{below(250)} - - [{1_700_000_000 + at // 900}] "GET /shop/item/'
        f'{below(5000)} HTTP/1.1" 200 {below(9000)} "-" "Mozilla/5.0 (X11; Linux x86_64)"\n'))


def table(size):
    return lines(size, 0, lambda at, below: (
        f"{at},2024-{1 + below(12):02}-{1 + below(28):02},store {below(40)},{below(900)}.99,EUR\n"))


def sources():
    return b"".join(map(read_bytes, sorted(glob.glob(f"{ROOT}/actors/**/*.cc", recursive=True))))


def database(size):
    base = sqlite3.connect(":memory:")
    base.execute("CREATE TABLE sales (id INTEGER PRIMARY KEY, day, store, price, currency)")
    base.executemany("INSERT INTO sales VALUES (?, ?, ?, ?, ?)",
                     (line.split(",") for line in table(size).decode().splitlines()[:-1]))
    return base.serialize()


def mixed(size, seed=0):
    """Frames that shrink, frames that do not, and one that has both kinds of bytes."""
    text = size * 2 // 3
    return make_bytes(text, seed).hex().encode()[:text] + make_bytes(size - text, seed)


def barely(size):
    """Its frames are nearly the longest that count as compressed."""
    return make_bytes(size).translate(bytes(range(128)) * 2)
