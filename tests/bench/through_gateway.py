"""Files through the gateway, beside the same by dfsctl."""
import os
import subprocess
import time

from gateway_client import address_of
from measures import rate
from support import MIB, Failed, status_field

CONNECTIONS = 200
SMALL_BYTES = 4096


def run(bench):
    """By turns, in one cluster."""
    size = bench.options.large
    source = bench.context.source(size, name="large")
    bench.cluster = bench.context.cluster(storages=4, replicas=2, gateways=1)
    files = "{}://{}:{}/api/v1/files".format(*address_of(bench.cluster))
    for round_number in range(bench.options.runs + 1):
        rates = {
            "put 1 file, dfsctl": rate(bench.transfer("put", source, "/large")),
            "get 1 file, dfsctl": rate(bench.transfer("get", "--no-cache", "/large", "/dev/null")),
            "put 1 file, gateway": size / MIB / curl("-T", source, f"{files}/large-too"),
            "get 1 file, gateway": size / MIB / curl(f"{files}/large-too"),
        }
        bench.cluster.ctl("rm", "/large", "/large-too")
        bench.wait_calm()
        if round_number > 0:
            for name, value in rates.items():
                bench.results.add(name, value, "MiB/s")
    small_files(bench, files)
    peak = status_field(bench.cluster.pid("gateway-1"), "VmHWM")
    bench.results.add("peak memory of a gateway", peak / 1024, "MiB")
    bench.finish_cluster()
    os.unlink(source)


def small_files(bench, files):
    count = bench.options.small
    folder = os.path.join(bench.context.memory, "small")
    os.makedirs(folder)
    for number in range(count):
        with open(os.path.join(folder, str(number)), "wb") as file:
            file.write(os.urandom(SMALL_BYTES))
    bench.cluster.ctl("put", "-r", folder, "/small")
    for round_number in range(bench.options.runs + 1):
        seconds = curl("--parallel", "--parallel-max", str(CONNECTIONS),
                       f"{files}/small/[0-{count - 1}]")
        if round_number > 0:
            bench.results.add(f"4 KiB files got, {CONNECTIONS} connections", count / seconds, "/s")


def curl(*arguments):
    """Seconds. What comes is dropped."""
    begun = time.monotonic()
    done = subprocess.run(["curl", "--silent", "--show-error", "--fail", "--output", "/dev/null",
                           *arguments], stderr=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise Failed(f"curl {' '.join(arguments)}: {done.stderr}")
    return time.monotonic() - begun


def verdicts(results):
    if "put 1 file, gateway" not in results.samples:
        return
    for what, goal in (("put", 0.8), ("get", 0.95)):
        share = (results.median(f"{what} 1 file, gateway")
                 / results.median(f"{what} 1 file, dfsctl"))
        yield f"{what} through the gateway, share of dfsctl's rate", share, goal
    name = f"4 KiB files got, {CONNECTIONS} connections"
    yield f"{name}, of 5000/s", results.median(name) / 5000, 1
