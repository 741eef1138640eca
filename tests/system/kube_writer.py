"""Runs in a pod: kube_writer.py NAME VOLUME REPORT. It appends numbered lines to one file that all
writers share, and holds a lock and a mapping all the time. REPORT has the number of its lines. Any
failed call ends it. After SIGTERM it writes 50 more lines, without fsync."""
import fcntl
import mmap
import os
import signal
import sys
import time

name, volume, report = sys.argv[1:]
stops = []
signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
shared = os.open(f"{volume}/lines", os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o666)
held = os.open(f"{volume}/held-{name}", os.O_RDWR | os.O_CREAT, 0o666)
fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
os.ftruncate(held, 4096)
mapping = mmap.mmap(held, 4096)


def tell(count):
    with open(report + ".new", "w", encoding="ascii") as file:
        file.write(str(count))
    os.rename(report + ".new", report)


count = 0
while not stops:
    fcntl.lockf(shared, fcntl.LOCK_EX)
    os.write(shared, f"{name} {count}\n".encode())
    os.fsync(shared)
    fcntl.lockf(shared, fcntl.LOCK_UN)
    if int.from_bytes(mapping[:8], "little") != count:
        sys.exit(f"the mapping has lost its content at line {count}")
    count += 1
    mapping[:8] = count.to_bytes(8, "little")
    mapping.flush()
    tell(count)
    time.sleep(0.2)
for number in range(count, count + 50):
    os.write(shared, f"{name} {number}\n".encode())
os.close(shared)
with open(f"{volume}/last-{name}", "w", encoding="ascii") as last:
    last.write("its last words")
tell(count + 50)
