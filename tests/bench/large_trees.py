"""Trees of small files, and a directory with very many."""
import os
import shutil
import subprocess
import time

import support

FOLDERS = 100


def run(bench):
    bench.cluster = bench.context.cluster(heads=3, storages=3, replicas=2)
    trees(bench)
    large_directory(bench)
    bench.finish_cluster()


def trees(bench):
    """Files of 4 KiB, FOLDERS folders of them, in and out."""
    count = bench.options.small * 10
    source = os.path.join(bench.context.memory, "tree")
    back = os.path.join(bench.context.memory, "back")
    for number in range(count):
        folder = os.path.join(source, str(number % FOLDERS))
        os.makedirs(folder, exist_ok=True)
        with open(os.path.join(folder, str(number)), "wb") as file:
            file.write(os.urandom(4096))
    for round_number in range(bench.options.runs + 1):
        put = bench.transfer("put", "-r", source, "/tree").run.report
        get = bench.transfer("get", "-r", "--no-cache", "/tree", back).run.report
        shutil.rmtree(back)
        bench.cluster.ctl("rm", "-r", "/tree")
        bench.wait_calm()
        if round_number > 0:
            bench.results.add("put -r, files of 4 KiB", put["files_per_second"], "/s")
            bench.results.add("get -r, files of 4 KiB", get["files_per_second"], "/s")
    shutil.rmtree(source)


def large_directory(bench):
    count = bench.options.small * 500
    bench.cluster.ctl("mkdir", "/many")
    bench.program("dfs_bench", ",".join(support.brokers_of(bench.cluster)), "create", "/many",
                  "--count", count, "--clients", 16, "--bytes", 0)
    for round_number in range(bench.options.runs + 1):
        for command in ("ls", "find"):
            first, seconds, peak_kib, lines = listed(bench.cluster, command, "/many")
            # find names the directory too.
            if lines not in (count, count + 1):
                raise support.Failed(f"{command} printed {lines} of {count} entries")
            if round_number > 0:
                label = f"{command} of a large directory"
                bench.results.add(f"{label}: first line", first, "s")
                bench.results.add(label, count / seconds, "/s")
                bench.results.add(f"{label}: peak memory of the client", peak_kib / 1024, "MiB")


def listed(cluster, *arguments):
    """Seconds to the first line and to the last, memory, and how many lines there were."""
    command = [os.path.join(cluster.context.bin, "dfsctl"), *arguments]
    begun = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.PIPE, env=cluster.environment) as child:
        lines = child.stdout.read(1).count(b"\n")
        first = time.monotonic() - begun
        while piece := child.stdout.read(1 << 20):
            lines += piece.count(b"\n")
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode != 0:
        raise support.Failed(f"{arguments} ended with {child.returncode}")
    return first, time.monotonic() - begun, usage.ru_maxrss, lines


def verdicts(results):
    if "put -r, files of 4 KiB" not in results.samples:
        return
    for name, floor in (("put -r, files of 4 KiB", 4000), ("get -r, files of 4 KiB", 4000),
                        ("find of a large directory", 100000)):
        yield f"{name}, of {floor}/s", results.median(name) / floor, 1
    yield ("ls of a large directory: first line, 1 s over it",
           1 / results.median("ls of a large directory: first line"), 1)
    yield ("ls of a large directory: 100 MiB over its memory",
           100 / results.median("ls of a large directory: peak memory of the client"), 1)
