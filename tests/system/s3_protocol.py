"""What S3 clients rely on: checksums, chunks, conditions, multipart, limits, TLS and browsers."""
import base64
import concurrent.futures
import hashlib
import os
import re
import subprocess
import threading
import time

from gateway_client import log_in_administrator
from marks import about_failures, keeps_history, release, separate_daemons, shows
from people import administrator
from s3_client import (ALGORITHMS, CHUNK_BYTES, PART_BYTES, Request, Upload, checksum, deletion_of,
                       etag_of, metric, s3_cluster, s3_of, upload_of)
from support import MIB, check, check_equal, make_bytes, read_bytes, test, wait_until

WRITERS = 12
ORIGIN = "https://app.test"


def checksums_of_objects(s3):
    data = make_bytes(CHUNK_BYTES + 7)
    for algorithm in ALGORITHMS:
        name, right = f"x-amz-checksum-{algorithm}", checksum(algorithm, data)
        for request in (s3.sign("PUT", "/box/sum", data, {name: right}),
                        s3.sign_chunks("/box/sum", data, algorithm),
                        s3.sign_chunks("/box/sum", data, algorithm, signed=False)):
            s3.delete("/box/sum")
            check_equal(s3.send(request).headers[name], right, f"{name} of the PUT")
            s3.put("/box/sum", b"other", {name: right}, wanted="400 BadDigest")
            s3.check_content("/box/sum", data)
            headers = s3.head("/box/sum")
            check_equal((headers[name], headers["etag"], headers.get("content-encoding")),
                        (right, etag_of(data), None), f"{name}, ETag and encoding")


def signed_chunks_of_each_size(s3):
    for size in (0, 1, 4096, 4097, MIB, MIB + 1, 2 * MIB):
        for trailer in (None, "crc32"):
            data = make_bytes(size, trailer or 0)
            s3.send(s3.sign_chunks("/box/chunks", data, trailer))
            s3.check_content("/box/chunks", data)


def checksums_of_parts(s3):
    parts = [make_bytes(PART_BYTES), b"the last part"]
    kinds = [(each, "COMPOSITE") for each in ALGORITHMS if each != "crc64nvme"]
    kinds += [(each, "FULL_OBJECT") for each in ALGORITHMS if each.startswith("crc")]
    for algorithm, kind in kinds:
        name = f"x-amz-checksum-{algorithm}"
        upload = Upload(s3, "/box/sums", {"x-amz-checksum-algorithm": algorithm.upper(),
                                          "x-amz-checksum-type": kind})
        sums = [upload.put(1, parts[0]).headers[name], checksum(algorithm, parts[1])]
        upload.put(2, parts[1], {name: sums[1]})
        upload.put(2, b"other", {name: sums[1]}, "400 BadDigest")
        if kind == "COMPOSITE":
            right = checksum(algorithm, b"".join(map(base64.b64decode, sums))) + "-2"
        else:
            right = checksum(algorithm, b"".join(parts))
        upload.complete({name: sums[1]}, "400 BadDigest")
        told = upload.complete({name: right}).one("Checksum" + algorithm.upper())
        headers = s3.head("/box/sums")
        check_equal((told, headers[name], headers["x-amz-checksum-type"]), (right, right, kind),
                    f"the {algorithm} of a joined object")


def conditional_write(s3, number, content, condition):
    """By turns a PUT, a copy and the end of a multipart upload."""
    if number % 3 == 0:
        return s3.sign("PUT", "/box/lock", content, condition)
    if number % 3 == 1:
        return upload_of(s3, "/box/lock", content).completion(condition)
    s3.put(f"/box/from-{number}", content)
    return s3.sign("PUT", "/box/lock", b"", {"x-amz-copy-source": f"box/from-{number}"} | condition)


def one_conditional_writer_wins(s3):
    start = threading.Barrier(WRITERS)

    def send(request):
        own = s3.another()
        start.wait()
        return own.send(request, None).outcome
    condition = {"if-none-match": "*"}
    for size in (100, 101, 50_000):
        contents = [make_bytes(size, number) for number in range(WRITERS)]
        requests = [conditional_write(s3, *each, condition) for each in enumerate(contents)]
        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            outcomes = list(pool.map(send, requests))
        check_equal(sorted(outcomes), ["200"] + ["412 PreconditionFailed"] * (WRITERS - 1),
                    f"the answers to {condition}")
        s3.check_content("/box/lock", contents[outcomes.index("200")])
        condition = {"if-match": s3.head("/box/lock")["etag"]}


def an_upload_outlives_the_gateway(cluster, s3):
    def restart():
        cluster.kill_at_once(["gateway-1"])
        cluster.start("gateway-1")
        s3.connection.close()
    parts = [make_bytes(PART_BYTES, 1), b"the last part"]
    upload = Upload(s3, "/box/resumed", {"x-amz-meta-from": "before"})
    upload.put(1, parts[0])
    restart()
    check_equal(s3.get(upload.path, query=upload.query).all("Part/ETag"), [etag_of(parts[0])],
                "the parts after a restart")
    upload.put(2, parts[1])
    first = upload.complete()
    joined = hashlib.md5(b"".join(hashlib.md5(part).digest() for part in parts)).hexdigest()
    check_equal(first.one("ETag"), f'"{joined}-2"', "the ETag")
    restart()
    check_equal(upload.complete().body, first.body, "the answer to a repeated Complete")
    s3.check_content(upload.path, b"".join(parts))
    check_equal(s3.head(upload.path)["x-amz-meta-from"], "before", "the metadata")
    s3.put(upload.path, b"newer")
    upload.complete(wanted="404 NoSuchUpload")
    s3.check_content(upload.path, b"newer")


def shifted_copies(s3, path, count):
    """An upload whose part N is a source from its byte N on. Returns it and the source."""
    source, upload = make_bytes(PART_BYTES + count, 2), Upload(s3, path)
    s3.put("/box/source", source)
    for number in range(1, count + 1):
        upload.copy(number, "/box/source", number, PART_BYTES)
    return upload, source


def a_reader_keeps_the_object_that_it_began_with(s3):
    count = 20  # more bytes than the gateway and the sockets hold
    upload, source = shifted_copies(s3, "/box/read", count)
    upload.complete()
    s3.delete("/box/source")
    reader = s3.another()
    response = reader.begin(s3.sign("GET", "/box/read"))
    s3.put("/box/read", b"replaced")
    s3.check_content("/box/read", b"replaced")
    for number in range(1, count + 1):
        check(response.read(PART_BYTES) == source[number:number + PART_BYTES], f"part {number}")
        s3.delete("/box/read")


def copies_move_no_bytes(cluster, s3):
    """They work while the only storage node is away."""
    data = make_bytes(PART_BYTES + MIB, 3)
    s3.put("/box/original", data, {"x-amz-meta-a": "b"})
    s3.put("/other")
    cluster.freeze("storage-1")
    check_equal(s3.copy("/box/original", "/other/copy").one("ETag"), etag_of(data), "the ETag")
    upload = Upload(s3, "/other/turned")
    upload.copy(1, "/box/original", MIB, PART_BYTES)
    upload.copy(2, "/box/original", 0, MIB)
    upload.complete()
    s3.delete("/box/original")
    cluster.thaw("storage-1")
    cluster.wait_nodes("up", 1)
    cluster.ctl("history", "forget", "/")
    s3.check_content("/other/copy", data)
    s3.check_content("/other/turned", data[MIB:] + data[:MIB])
    check_equal(s3.head("/other/copy")["x-amz-meta-a"], "b", "the metadata of the copy")


def limits_hold_exactly(s3):
    def tagged(text):
        return s3.sign("PUT", "/box/limit", headers={"x-amz-tagging": text})
    for most, refusal, request_with in (
        (63, "400 InvalidBucketName", lambda n: s3.sign("PUT", "/" + "b" * n)),
        (255, "400 InvalidArgument", lambda n: s3.sign("PUT", "/box/" + "n" * n)),
        (1024, "400 KeyTooLongError", lambda n: s3.sign("PUT", "/box/" + ("deeper/" * n)[:n])),
        (2048, "400 MetadataTooLarge",
         lambda n: s3.sign("PUT", "/box/limit", headers={"x-amz-meta-m": "v" * (n - 1)})),
        (10, "400 InvalidTag", lambda n: tagged("&".join(f"t{i}=v" for i in range(n)))),
        (128, "400 InvalidTag", lambda n: tagged("t" * n + "=v")),
        (256, "400 InvalidTag", lambda n: tagged("t=" + "v" * n)),
        (7 * 86400, "403 AccessDenied", lambda n: s3.presign("GET", "/box/limit", lasts=n)),
    ):
        s3.send(request_with(most))
        s3.send(request_with(most + 1), refusal)
    upload = upload_of(s3, "/box/limit", bytes(PART_BYTES - 1))
    for number in (0, 10_001):
        upload.put(number, b"x", wanted="400 InvalidArgument")
    upload.put(10_000, b"x")
    upload.complete(wanted="400 EntityTooSmall")
    upload.put(1, bytes(PART_BYTES))
    upload.complete()
    s3.check_content(upload.path, b"x", headers={"range": f"bytes={PART_BYTES}-"}, wanted=206)
    s3.get(upload.path, {"range": f"bytes={PART_BYTES + 1}-"}, wanted="416 InvalidRange")


def a_page_and_a_deletion_have_1000_keys(s3):
    keys = [f"{number:04}" for number in range(1001)]
    s3.put("/many")
    for key in keys:
        s3.put("/many/" + key)
    check_equal(s3.get("/many", query={"max-keys": 1001}).all("Contents/Key"), keys[:-1], "a page")
    check_equal(s3.keys("/many"), keys, "both pages")
    s3.ask("POST", "/many", deletion_of(keys[:-1]), query={"delete": ""})
    check_equal(s3.keys("/many"), keys[-1:], "what is left")


def with_bucket(cluster, **options):
    s3 = s3_of(administrator(cluster), **options)
    s3.put("/box")
    return s3


@test
def s3_checks_sums_conditions_and_limits(t):
    s3 = with_bucket(s3_cluster(t))
    checksums_of_objects(s3)
    signed_chunks_of_each_size(s3)
    checksums_of_parts(s3)
    one_conditional_writer_wins(s3)
    limits_hold_exactly(s3)
    a_page_and_a_deletion_have_1000_keys(s3)


@test
@about_failures
@keeps_history
def s3_joins_and_copies_outlive_gateways_and_sources(t):
    cluster = s3_cluster(t)
    s3 = with_bucket(cluster)
    an_upload_outlives_the_gateway(cluster, s3)
    a_reader_keeps_the_object_that_it_began_with(s3)
    copies_move_no_bytes(cluster, s3)
    cluster.ctl("fsck")


def join_many_parts(t, count):
    cluster = s3_cluster(t, heads=3)
    s3 = with_bucket(cluster)
    upload, source = shifted_copies(s3, "/box/huge", count)
    begun = time.monotonic()
    check_equal(upload.complete().one("ETag")[33:], f'-{count}"', "the end of the ETag")
    t.note(f"joined in {time.monotonic() - begun:.2f} s")
    s3.delete("/box/source")
    cluster.ctl("history", "forget", "/")
    check_equal(int(s3.head(upload.path)["content-length"]), count * PART_BYTES, "the size")
    for number in range(1, count):
        border = number * PART_BYTES
        wanted = source[number + PART_BYTES - 8:number + PART_BYTES] + source[number + 1:number + 9]
        s3.check_content(upload.path, wanted, wanted=206,
                         headers={"range": f"bytes={border - 8}-{border + 7}"})
    cluster.ctl("fsck")


@test
@release
@keeps_history
def s3_joins_10000_parts(t):
    join_many_parts(t, 10_000)


def trailers_come_in_http_chunks(s3):
    """As newer SDKs send them over TLS."""
    data = make_bytes(2 * MIB + 1)
    request = s3.sign_chunks("/box/a/b", data, "crc32", signed=False)
    pieces = [request.body[at:at + 50_001] for at in range(0, len(request.body), 50_001)]
    s3.send(request.but(body=pieces))
    s3.check_content("/box/a/b", data)
    check_equal(s3.head("/box/a/b")["x-amz-checksum-crc32"], checksum("crc32", data), "the sum")


def the_host_names_the_bucket(s3):
    host = {"host": f"with.dots.s3.test:{s3.address[1]}"}
    s3.put("/", headers=host)
    s3.put("/box/key", b"by host", host)
    check_equal(s3.get("/", host).all("Contents/Key"), ["box/key"], "the keys")
    s3.check_content("/with.dots/box/key", b"by host", headers={"host": "s3.test"})


def only_named_origins_may_ask(s3):
    allowed = "access-control-allow-origin"
    preflight = Request("OPTIONS", "/box/page", {
        "origin": ORIGIN, "access-control-request-method": "PUT",
        "access-control-request-headers": "content-type"})
    headers = s3.send(preflight).headers
    check_equal((headers[allowed], headers["access-control-allow-headers"]),
                (ORIGIN, "content-type"), "what the preflight allows")
    check("PUT" in headers["access-control-allow-methods"], "PUT is not allowed")
    s3.send(preflight.but({"origin": ORIGIN + ".other.test"}), "403 AccessDenied")
    of_no_bytes = {"x-amz-checksum-crc32": "AAAAAA=="}  # as the SDK for JavaScript presigns
    s3.send(s3.presign("PUT", "/box/page", of_no_bytes).but(body=b"<script>"))
    check_equal(s3.get("/box/page").headers["content-security-policy"], "sandbox", "the policy")
    for origin, wanted in ((ORIGIN, ORIGIN), ("https://other.test", None)):
        for answer in (s3.send(s3.presign("PUT", "/box/page").but({"origin": origin}, body=b"x")),
                       s3.get("/box/none", {"origin": origin}, wanted="404 NoSuchKey")):
            check_equal((answer.headers.get(allowed), answer.headers["vary"]), (wanted, "Origin"),
                        f"the answer to {origin}")


def requests_are_logged_and_counted(cluster, s3):
    request = s3.presign("DELETE", "/box/two\nlines")
    number = s3.send(request, 204).headers["x-amz-request-id"]
    path = os.path.join(cluster.directory, "log", "gateway-1.log")
    line = wait_until(lambda: re.search(f".*{number}.*\n", read_bytes(path).decode()), "a line")[0]
    for word in ("admin", "DeleteObject", "box", "lines", "204", "127.0.0.1"):
        check(word in line, f"{word} is not in {line}")
    for secret in (s3.secret, re.search(r"Signature=(\w+)", request.target)[1]):
        check(secret.encode() not in read_bytes(path), "a secret or a signature is in the log")
    counter = 'zdfs_gateway_requests_total{operation="S3 DeleteObject",status="204"}'
    check_equal(metric(log_in_administrator(cluster), counter), 1, counter)


@test
@shows("deploy/manual/use/s3.md")
@separate_daemons
def s3_has_tls_virtual_hosts_cors_and_an_access_log(t):
    key, certificate = t.path("key.pem"), t.path("certificate.pem")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=zdfs",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate],
                   check=True, capture_output=True)
    cluster = s3_cluster(t, settings="\n".join([
        "[gateway]", f'tls-certificate = "{certificate}"', f'tls-key = "{key}"',
        's3-domain = "s3.test"', f's3-cors = ["{ORIGIN}"]', "s3-access-log = true", ""]))
    s3 = with_bucket(cluster, certificate=certificate)
    check(s3.url.startswith("https://"), f"S3 is at {s3.url}")
    trailers_come_in_http_chunks(s3)
    the_host_names_the_bucket(s3)
    only_named_origins_may_ask(s3)
    requests_are_logged_and_counted(cluster, s3)
