#!/usr/bin/env python3
"""Measures S3 beside REST, by turns, through one gateway of a secure cluster.

Each figure is the median of its rounds; one more round warms up. The load costs little: curl moves
the large bodies, and small requests are signed before the clock starts.
"""
import argparse
import collections
import json
import os
import re
import selectors
import socket
import statistics
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from gateway_client import log_in_administrator  # noqa: E402
from people import administrator  # noqa: E402
from s3_client import PART_BYTES, SECONDS, Request, Upload, s3_cluster, s3_of  # noqa: E402
from support import MIB, Context, Failed, check, check_equal  # noqa: E402

CONNECTIONS = 16
PARTS_AT_ONCE = 8
PAGE = os.urandom(4096)
FILES = "/api/v1/files/s3"
LENGTH = re.compile(rb"content-length: (\d+)", re.I)


def curl(*arguments):
    """Seconds. What comes is dropped."""
    begun = time.perf_counter()
    subprocess.run(["curl", "--no-progress-meter", "--fail", "--fail-early", "--noproxy", "*",
                    *arguments], stdout=subprocess.DEVNULL, check=True)
    return time.perf_counter() - begun


def is_whole(answer):
    end = answer.find(b"\r\n\r\n")
    if end < 0:
        return False
    if not answer.startswith(b"HTTP/1.1 20"):
        raise Failed(f"the gateway answers {answer[:800]}")
    length = LENGTH.search(answer, 0, end)
    return len(answer) >= end + 4 + (int(length[1]) if length else 0)


def request_rate(address, requests):
    """Per second. Each connection has one request under way, which fits into its buffer."""
    unsent = [each.but({"content-length": len(each.body)}).head() + each.body for each in requests]
    unsent.reverse()
    count = len(unsent)
    heard = {socket.create_connection(address): b"" for _ in range(min(CONNECTIONS, count))}
    with selectors.DefaultSelector() as selector:
        begun = time.perf_counter()
        for connection in heard:
            connection.setblocking(False)
            selector.register(connection, selectors.EVENT_READ)
            connection.sendall(unsent.pop())
        while heard:
            ready = selector.select(SECONDS)
            check(ready, "the gateway does not answer")
            for key, _ in ready:
                connection = key.fileobj
                piece = connection.recv(65536)
                check(piece, "the gateway has ended a connection")
                heard[connection] += piece
                if not is_whole(heard[connection]):
                    continue
                if unsent:
                    heard[connection] = b""
                    connection.sendall(unsent.pop())
                else:
                    del heard[connection]
                    selector.unregister(connection)
                    connection.close()
        return count / (time.perf_counter() - begun)


class Bench:
    def __init__(self, context, options):
        self.context, self.options = context, options
        self.cluster = s3_cluster(context, heads=options.heads, storages=4, replicas=2)
        self.s3 = s3_of(administrator(self.cluster))
        self.rest = log_in_administrator(self.cluster)
        self.rest_headers = {"host": "{}:{}".format(*self.rest.address),
                             "cookie": self.rest.cookie, "x-csrf": self.rest.csrf}
        self.s3.put("/bench")
        self.verdicts = []

    def by_turns(self, title, subjects, after=None):
        """Each subject takes the number of the round. Prints and returns the medians."""
        figures, order = collections.defaultdict(list), list(subjects)
        for number in range(self.options.rounds + 1):
            for name in order:
                self.s3.connection.close()  # the gateway may have ended them as idle
                self.rest.connection.close()
                figures[name].append(subjects[name](number))
                if after:
                    after()
            order.reverse()
        medians = []
        for name, (_, *values) in figures.items():
            medians.append(statistics.median(values))
            print(f"{title:36} {name:14} {medians[-1]:9.0f}  "
                  f"({min(values):.0f} to {max(values):.0f})", flush=True)
        return medians

    def judge(self, what, value, target, at_most=False):
        met = value <= target if at_most else value >= target
        self.verdicts.append(f"{'met' if met else 'MISSED':7}{what:44} {value:9.2f}  "
                             f"(at {'most' if at_most else 'least'} {target})")

    def remove_large(self):
        """Waits until it is pruned, so that the next turn does not pay for that."""
        self.cluster.ctl("rm", "/s3/bench/large")
        self.cluster.ctl("history", "forget", "/")
        applied, before = self.cluster.status()["applied"], -1
        while applied != before:
            time.sleep(1)
            applied, before = self.cluster.status()["applied"], applied

    def presigned(self, method, query=None):
        return self.s3.url + self.s3.presign(method, "/bench/large", query).target

    def seconds_in_parts(self, part):
        begun = time.perf_counter()
        upload = Upload(self.s3, "/bench/large")
        words = ["--parallel", "--parallel-immediate"]
        for number in range(1, PARTS_AT_ONCE + 1):
            words += ["-T", part, self.presigned("PUT", upload.part_query(number))]
        curl(*words)
        etags = self.s3.get(upload.path, query=upload.query).all("Part/ETag")
        check_equal(len(etags), PARTS_AT_ONCE, "the number of parts")
        upload.etags = dict(enumerate(etags, 1))
        upload.complete()
        return time.perf_counter() - begun

    def large(self):
        mib = self.options.mib
        source = self.context.source(mib * MIB)
        part = self.context.source(mib * MIB // PARTS_AT_ONCE, name="part")
        by_rest = [f"-H{name}: {value}" for name, value in self.rest_headers.items()]
        by_rest.append(f"http://{self.rest_headers['host']}{FILES}/bench/large")
        rest, s3, parts = self.by_turns(f"PUT of {mib} MiB, MiB/s", {
            "REST": lambda _: mib / curl("-T", source, *by_rest),
            "S3": lambda _: mib / curl("-T", source, self.presigned("PUT")),
            "S3, in parts": lambda _: mib / self.seconds_in_parts(part)}, self.remove_large)
        self.judge("large PUT, share of REST", s3 / rest, 0.8)
        self.judge("eight parts at once, share of one stream", parts / s3, 1.0)
        curl("-T", source, self.presigned("PUT"))
        os.unlink(source)
        os.unlink(part)
        rest, s3 = self.by_turns(f"GET of {mib} MiB, MiB/s", {
            "REST": lambda _: mib / curl(*by_rest),
            "S3": lambda _: mib / curl(self.presigned("GET"))})
        self.judge("large GET, share of REST", s3 / rest, 0.95)
        self.remove_large()

    def small_requests(self, method, body, target):
        numbers = range(self.options.small)
        _, s3 = self.by_turns(f"{method} of 4 KiB, {CONNECTIONS} connections, /s", {
            "REST": lambda turn: request_rate(self.rest.address, (
                Request(method, f"{FILES}/bench/rest-{turn}-{number}", self.rest_headers, body)
                for number in numbers)),
            "S3": lambda turn: request_rate(self.s3.address, (
                self.s3.sign(method, f"/bench/s3-{turn}-{number}", body) for number in numbers))})
        self.judge(f"small {method}s a second", s3, target)

    def small(self):
        self.small_requests("PUT", PAGE, 1500)
        self.small_requests("GET", b"", 4000)

    def s3_page(self, after):
        query = {"list-type": 2} | ({"continuation-token": after} if after else {})
        body = self.s3.get("/listed", query=query).body
        token = body.partition(b"<NextContinuationToken>")[2].partition(b"<")[0]
        return body.count(b"<Key>"), token.decode()

    def rest_page(self, after):
        body = self.rest.api("GET", "list", "/s3/listed", limit=1000, after=after).body
        return body.count(b'"name":'), json.loads(re.search(rb'"next": *("[^"]*")', body)[1])

    def listing_rate(self, page):
        begun = time.perf_counter()
        total, after = page("")
        while after:
            count, after = page(after)
            total += count
        check_equal(total, self.options.keys, "the number of keys")
        return total / (time.perf_counter() - begun)

    def listing(self):
        count = self.options.keys
        self.s3.another().put("/listed")
        request_rate(self.s3.address, (self.s3.sign("PUT", f"/listed/key-{number:08}", b"x")
                                       for number in range(count)))
        _, s3 = self.by_turns(f"listing of {count} keys, keys/s", {
            "REST": lambda _: self.listing_rate(self.rest_page),
            "S3": lambda _: self.listing_rate(self.s3_page)})
        self.judge("keys listed a second", s3, 50_000)

    def ms_to_complete(self, turn):
        upload = Upload(self.s3, f"/bench/joined-{turn}")
        for number in range(1, self.options.parts + 1):
            upload.copy(number, f"/bench/source-{number}", 0, PART_BYTES)
        request = upload.completion()
        begun = time.perf_counter()
        self.s3.send(request)
        return 1000 * (time.perf_counter() - begun)

    def complete(self):
        """Each part has an object of its own, as in a real upload. All rounds share these."""
        count, s3, data = self.options.parts, self.s3.another(), os.urandom(PART_BYTES)
        for number in range(1, count + 1):
            s3.send(s3.presign("PUT", f"/bench/source-{number}").but(body=data))
        ms, = self.by_turns(f"Complete of {count} parts, ms", {"S3": self.ms_to_complete})
        self.judge("seconds to complete", ms / 1000, 0.5, at_most=True)


def main():
    measures = {each.__name__: each
                for each in (Bench.large, Bench.small, Bench.listing, Bench.complete)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin")
    parser.add_argument("--heads", type=int, default=3)
    parser.add_argument("--only", action="append", choices=measures, help="repeatable")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--mib", type=int, default=1024, help="of the large object; at least 40")
    parser.add_argument("--small", type=int, default=5000, help="objects of 4 KiB in a round")
    parser.add_argument("--keys", type=int, default=100_000, help="in the listing")
    parser.add_argument("--parts", type=int, default=1000, help="each takes 10 MiB of disk")
    options = parser.parse_args()
    context = Context(options.bin, False)
    try:
        bench = Bench(context, options)
        for name in options.only or measures:
            measures[name](bench)
        print(f"peak memory of the gateway: {bench.cluster.peak_kib('gateway-1') // 1024} MiB")
    finally:
        context.close(False)
    print("", *bench.verdicts, sep="\n")


if __name__ == "__main__":
    main()
