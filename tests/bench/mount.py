#!/usr/bin/env python3
"""Measures a mount beside dfsctl, tmpfs and a FUSE file system that does nothing, in one run.

Needs root and the targets dfsd, dfsctl and dfs_null_fs. Each figure is the median of its rounds.
"""
import argparse
import collections
import multiprocessing
import os
import statistics
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from mounting import Mount  # noqa: E402
from support import MIB, Context, read_bytes, wait_until  # noqa: E402

PAGE = os.urandom(4096)
FIGURES = collections.defaultdict(lambda: collections.defaultdict(list))  # by row and subject


def seconds_of(function, *arguments, **options):
    begun = time.perf_counter()
    function(*arguments, **options)
    return time.perf_counter() - begun


def processor_seconds(pid):
    fields = read_bytes(f"/proc/{pid}/stat").split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def dd(source, target, *flags):
    subprocess.run(["dd", f"if={source}", f"of={target}", "bs=1M", "status=none", *flags],
                   check=True)


def large_file(subject, pid, source, path):
    mib = os.path.getsize(source) / MIB

    def measure(row, *arguments):
        before = processor_seconds(pid)
        FIGURES[f"{row}, MiB/s"][subject].append(mib / seconds_of(dd, *arguments))
        used = processor_seconds(pid) - before
        FIGURES[f"{row}, CPU s/GiB"][subject].append(used * 1024 / mib)
    measure("write and fsync", source, path, "conv=fsync")
    dd(path, "/dev/null", "iflag=nocache", "count=0")
    measure("read cold", path, "/dev/null")
    measure("read again", path, "/dev/null")
    dd(path, "/dev/null", "iflag=nocache", "count=0")


def large_file_by_others(cluster, source, name):
    """Like the mount, which fills the page cache, the get leaves the file in memory."""
    mib = os.path.getsize(source) / MIB
    copy = source + ".got"
    for row, command in (("write and fsync", ["put", source, name]),
                         ("read cold", ["get", name, copy])):
        FIGURES[f"{row}, MiB/s"]["dfsctl"].append(mib / seconds_of(cluster.ctl, *command))
    FIGURES["read again, MiB/s"]["tmpfs"].append(mib / seconds_of(dd, copy, "/dev/null"))
    os.unlink(copy)


def make_files(directory, count):
    os.mkdir(directory)
    for number in range(count):
        file = os.open(f"{directory}/{number}", os.O_WRONLY | os.O_CREAT, 0o644)
        os.write(file, PAGE)
        os.close(file)


def small_files(subject, prefix):
    for programs, count in ((1, 1500), (8, 750)):
        with multiprocessing.Pool(programs) as pool:
            work = [(f"{prefix}-{programs}-{each}", count) for each in range(programs)]
            rate = programs * count / seconds_of(pool.starmap, make_files, work)
        FIGURES[f"files of 4 KiB per s, {programs} at a time"][subject].append(rate)
    file = os.open(prefix + "-synced", os.O_WRONLY | os.O_CREAT)
    times = [seconds_of(lambda: (os.write(file, PAGE), os.fsync(file))) for _ in range(1000)]
    os.close(file)
    FIGURES["write 4 KiB and fsync, p50 in ms"][subject].append(1000 * statistics.median(times))


def git_status(context, mount, files):
    """The repository is made on tmpfs and put. The first status then reads every file."""
    tree = os.path.join(context.memory, "tree")
    for number in range(files // 20):
        os.makedirs(f"{tree}/{number // 50}", exist_ok=True)
        make_files(f"{tree}/{number // 50}/{number % 50}", 20)
    git = "git -c user.name=a -c user.email=a@localhost"
    subprocess.run(f"git init -q; git add .; {git} commit -qm all", shell=True, cwd=tree,
                   check=True)
    mount.cluster.ctl("put", "-r", tree, "/tree")
    for row in ("first", "again", "again", "again"):
        time.sleep(2)  # the kernel forgets all attributes
        took = seconds_of(mount.run, "git -C tree status", seconds=600)
        FIGURES[f"git status of {files} files {row}, s"]["mount"].append(took)


def measure(context, options):
    cluster = context.cluster(heads=options.heads, storages=4, replicas=2)
    mount = Mount(cluster)
    nothing = context.path("nothing")
    os.mkdir(nothing)
    null_fs = subprocess.Popen([os.path.join(context.bin, "dfs_null_fs"), nothing])
    context.at_end(lambda: (null_fs.terminate(), null_fs.wait()))
    wait_until(lambda: os.path.ismount(nothing), "the file system that does nothing")
    subjects = (("mount", mount.pid, mount.directory), ("nothing", null_fs.pid, nothing))
    for number in range(options.rounds):
        for subject, _, directory in subjects:
            small_files(subject, f"{directory}/small-{number}")
    source = context.source(options.mib * MIB)
    for number in range(options.rounds if options.mib else 0):
        large_file_by_others(cluster, source, f"/put-{number}")
        for subject, pid, directory in subjects:
            large_file(subject, pid, source, f"{directory}/large-{number}")
    os.unlink(source)
    if options.git_files:
        git_status(context, mount, options.git_files)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin")
    parser.add_argument("--heads", type=int, default=3)
    parser.add_argument("--secure", action="store_true", help="a cluster with keys")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--mib", type=int, default=1024, help="of the large file; 0: none")
    parser.add_argument("--git-files", type=int, default=50000, help="0: no repository")
    options = parser.parse_args()
    context = Context(options.bin, False, options.secure)
    try:
        measure(context, options)
    finally:
        context.close(False)
    for row, subjects in FIGURES.items():
        medians = {subject: statistics.median(values) for subject, values in subjects.items()}
        own = medians.pop("mount")
        others = [f"{subject} {value:.2f} (ratio {own / value:.2f})"
                  for subject, value in medians.items() if value]
        print(f"{row:38} {own:9.2f}  ", ", ".join(others))


if __name__ == "__main__":
    main()
