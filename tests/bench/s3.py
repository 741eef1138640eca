#!/usr/bin/env python3
"""Measures S3 through one gateway of a secure cluster, by turns: beside REST, and beside an older
build, MinIO, SeaweedFS and Garage.

Each figure is the median of its rounds; one more round warms up.
"""
import argparse
import contextlib
import functools
import json
import os
import re
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from context import Context  # noqa: E402
from gateway_client import log_in_administrator  # noqa: E402
from s3_client import PART_BYTES, Request, Upload  # noqa: E402
from s3_load import CONNECTIONS, by_turns, curl, request_rate  # noqa: E402
from s3_stores import BUCKET, LARGE, Zdfs, enter_bench_network, start_peers  # noqa: E402
from support import MIB, check_equal  # noqa: E402

PARTS_AT_ONCE = 8
PAGE = os.urandom(4096)
FILES = "/api/v1/files/s3"
COMPARED_KIB = (4, 16, 100, 1024)
ROUND_KIB_MAX = 128 * 1024  # of the objects of one size in a round
HOT_OBJECTS = 16
OWN, OLD = "ZDFS", "ZDFS, old"


class Bench:
    def __init__(self, context, options):
        self.context, self.options = context, options
        self.has_network = enter_bench_network(context)
        self.store = Zdfs(context, options.heads)
        self.cluster, self.s3 = self.store.cluster, self.store.s3
        self.rest = log_in_administrator(self.cluster)
        self.rest_headers = {"host": "{}:{}".format(*self.rest.address),
                             "cookie": self.rest.cookie, "x-csrf": self.rest.csrf}
        self.verdicts = []

    def by_turns(self, title, subjects, after=None):
        def after_turn(_):
            self.s3.connection.close()  # the gateway may end them as idle
            self.rest.connection.close()
            if after:
                after()
        return by_turns(title, subjects, self.options.rounds, after_turn).values()

    def judge(self, what, value, target, at_most=False):
        met = value <= target if at_most else value >= target
        self.verdicts.append(f"{'met' if met else 'MISSED':7}{what:64} {value:9.2f}  "
                             f"(at {'most' if at_most else 'least'} {target})")

    def presigned(self, method, query=None):
        return self.s3.url + self.s3.presign(method, LARGE, query).target

    def seconds_in_parts(self, part):
        begun = time.perf_counter()
        upload = Upload(self.s3, LARGE)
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
            "S3, in parts": lambda _: mib / self.seconds_in_parts(part)},
            self.store.remove_large)
        self.judge("large PUT, share of REST", s3 / rest, 0.8)
        self.judge("eight parts at once, share of one stream", parts / s3, 1.0)
        curl("-T", source, self.presigned("PUT"))
        os.unlink(source)
        os.unlink(part)
        rest, s3 = self.by_turns(f"GET of {mib} MiB, MiB/s", {
            "REST": lambda _: mib / curl(*by_rest),
            "S3": lambda _: mib / curl(self.presigned("GET"))})
        self.judge("large GET, share of REST", s3 / rest, 0.95)
        self.store.remove_large()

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

    def compare(self, stores, title, measure, after=lambda name: None):
        """`measure` takes the client of a store and the number of the round."""
        subjects = {name: functools.partial(measure, store.s3) for name, store in stores.items()}
        medians = by_turns(title, subjects, self.options.rounds, after)
        own, old, work = medians.pop(OWN), medians.pop(OLD, None), title.rpartition(",")[0]
        if old:
            print(f"    {own / old:.2f} times the old build")
        if medians:
            best = max(medians, key=medians.get)
            self.judge(f"{work}, times {best}", own / medians[best], 1.3)

    def compare_small(self, stores, kib):
        count, body = min(self.options.small, ROUND_KIB_MAX // kib), os.urandom(kib * 1024)

        def rate(method, objects, s3, turn):
            def request(number):
                # Garage would store equal bodies only once.
                own = b"%8d%8d" % (turn, number) + body[16:] if method == "PUT" else b""
                return s3.sign(method, f"{BUCKET}/{kib}-{turn}-{number % objects}", own)
            return request_rate(s3.address, map(request, range(count)))
        what = f"of {kib} KiB, {CONNECTIONS} connections, /s"
        self.compare(stores, f"PUT {what}", functools.partial(rate, "PUT", count))
        self.compare(stores, f"GET {what}", functools.partial(rate, "GET", count))
        self.compare(stores, f"hot GET {what}", functools.partial(rate, "GET", HOT_OBJECTS))

    def compare_large(self, stores):
        mib = self.options.mib

        def rate(method, s3, turn):
            source = [] if method == "GET" else ["-T", self.context.source(mib * MIB, turn)]
            return mib / curl(*source, s3.url + s3.presign(method, LARGE).target)
        self.compare(stores, f"PUT of {mib} MiB, MiB/s", functools.partial(rate, "PUT"),
                     after=lambda name: stores[name].remove_large())
        for store in stores.values():
            rate("PUT", store.s3, self.options.rounds + 1)
        self.compare(stores, f"GET of {mib} MiB, MiB/s", functools.partial(rate, "GET"))
        self.store.remove_large()

    def stores(self):
        """The other stores run only during this measure."""
        with contextlib.ExitStack() as stack:
            others = Context(self.options.old_bin or self.options.bin, False)
            stack.callback(others.close, False)
            stores = {OWN: self.store}
            if self.options.old_bin:
                stores[OLD] = Zdfs(others, self.options.heads)
            stores |= start_peers(others, self.has_network)
            for kib in self.options.kib or COMPARED_KIB:
                self.compare_small(stores, kib)
            if not self.options.kib:
                self.compare_large(stores)


def main():
    measures = {each.__name__: each
                for each in (Bench.large, Bench.small, Bench.stores, Bench.listing,
                             Bench.complete)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin")
    parser.add_argument("--old-bin", help="another build, which `stores` measures too")
    parser.add_argument("--kib", type=int, action="append",
                        help="`stores` measures only objects of this size; repeatable")
    parser.add_argument("--heads", type=int, default=3)
    parser.add_argument("--only", action="append", choices=measures, help="repeatable")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--mib", type=int, default=1024, help="of the large object; at least 40")
    parser.add_argument("--small", type=int, default=5000, help="small objects in a round")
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
