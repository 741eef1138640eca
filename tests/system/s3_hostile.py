"""Requests that S3 must refuse. Each gets the right code, is counted, and changes nothing."""
import http.client
import socket
from email.utils import formatdate

from gateway_client import log_in_administrator
from marks import keeps_history, separate_daemons
from people import add_user, administrator
from s3_client import (CHUNK_BYTES, S3, SECONDS, UNSIGNED, Answer, Request, checksum, date_text,
                       deletion_of, element, metric, revoke, s3_cluster, s3_of, sha256)
from support import MIB, check, check_equal, make_bytes, test, wait_until, write_bytes

BUCKET, KEY = "/fort", "/fort/kept"
OLD, NEW = b"the old content", b"the new content"
MISMATCH, DENIED = "403 SignatureDoesNotMatch", "403 AccessDenied"
UNKNOWN, SKEWED = "403 InvalidAccessKeyId", "403 RequestTimeTooSkewed"
BAD_ARGUMENT, BAD_REQUEST = "400 InvalidArgument", "400 InvalidRequest"
UNSUPPORTED = "501 NotImplemented"
CUT_OFF = "connection ended"
ENDLESS_MIB = 256  # twice what a gateway drops before it ends the connection
GROWTH_MIB_MAX = 100


class Table:
    def __init__(self, cluster, s3):
        self.s3, self.browser = s3, log_in_administrator(cluster)
        self.lines, self.wrong = [], []

    def row(self, name, wanted, request, send=None, code=None):
        """`code` names the counter, if `wanted` does not."""
        code = code or wanted.split()[1]
        counter = f'zdfs_gateway_s3_errors_total{{code="{code}"}}'
        before = metric(self.browser, counter)
        got = (send or self.send)(request)
        if got == wanted:
            wait_until(lambda: metric(self.browser, counter) > before, f"{name} is counted")
        counted = metric(self.browser, counter) - before
        self.lines.append(f"{name:46} {got:35} {code} +{counted:g}")
        if (got, counted) != (wanted, 1):
            self.wrong.append(f"{name}: got {got}, counted {counted:g} times; wanted {wanted}")
        check_equal((self.s3.keys(BUCKET), self.s3.get(KEY).body), (["kept"], OLD), f"after {name}")

    def send(self, request):
        answer = self.s3.another().send(request, None)
        if answer.status >= 400:
            check_equal(answer.one("RequestId"), answer.headers["x-amz-request-id"], "the id")
        return answer.outcome

    def announce(self, request):
        """The answer must come before the body."""
        with socket.create_connection(self.s3.address, SECONDS) as connection:
            connection.sendall(request.but({"expect": "100-continue"}).head())
            response = http.client.HTTPResponse(connection)
            response.begin()
            return Answer(response, response.read()).outcome

    def flood(self, request):
        """Sends the body, and then more and more."""
        pieces = [request.body or b"1"] + [b"1" * MIB] * ENDLESS_MIB
        with socket.create_connection(self.s3.address, SECONDS) as connection:
            connection.sendall(request.but({"transfer-encoding": "chunked"}).head())
            try:
                for piece in pieces:
                    connection.sendall(b"%x\r\n%b\r\n" % (len(piece), piece))
            except ConnectionError:
                return CUT_OFF
        return f"took {ENDLESS_MIB} MiB"


def signatures(row, s3):
    good = s3.sign("PUT", KEY, NEW)
    header = good.headers["authorization"]
    row("no signature", DENIED, Request("PUT", KEY, {}, NEW))
    row("wrong secret", MISMATCH, S3(s3.url, s3.access_key, "wrong").sign("PUT", KEY, NEW))
    row("unknown access key", UNKNOWN, S3(s3.url, "ZDFSNOBODY", s3.secret).sign("PUT", KEY, NEW))
    for digits in (63, 32, 0):
        row(f"signature shortened to {digits} digits", MISMATCH,
            good.but({"authorization": header[:digits - 64]}))
    row("wrong signature of version 2", MISMATCH,
        good.but({"authorization": f"AWS {s3.access_key}:eA",
                  "x-amz-date": formatdate(usegmt=True)}))
    row("signature of version 4A", BAD_REQUEST,
        good.but({"authorization": header.replace("HMAC", "ECDSA-P256")}))
    row("signed for another service", "400 AuthorizationHeaderMalformed",
        good.but({"authorization": header.replace("/s3/", "/iam/")}))
    row("signed 20 minutes ahead", SKEWED, s3.sign("PUT", KEY, NEW, age=-1200))
    old = s3.sign("PUT", KEY, NEW, age=960)
    row("replayed after 16 minutes", SKEWED, old)
    now = date_text(0)
    renewed = old.headers["authorization"].replace(old.headers["x-amz-date"][:8], now[:8])
    row("replayed with a new date", MISMATCH,
        old.but({"x-amz-date": now, "authorization": renewed}))
    row("replayed for another key", MISMATCH, s3.sign("PUT", "/fort/other", NEW).but(target=KEY))
    row("replayed with another method", MISMATCH, s3.sign("GET", KEY).but(method="DELETE"))
    row("replayed with another query", MISMATCH,
        s3.sign("DELETE", KEY, query={"tagging": ""}).but(target=KEY))
    row("replayed with another host", MISMATCH, good.but({"host": "other.test"}))
    row("replayed with another body", "400 XAmzContentSHA256Mismatch", good.but(body=b"x"))
    row("replayed with another body and its hash", MISMATCH,
        good.but({"x-amz-content-sha256": sha256(b"x")}, body=b"x"))
    row("unsigned x-amz header", DENIED, good.but({"x-amz-meta-added": "later"}))


def presigned_urls(row, s3):
    good, ended = s3.presign("GET", KEY), s3.presign("PUT", KEY, lasts=60, age=61)
    check_equal(s3.send(good).body, OLD, "what a good URL gives")
    row("URL after its end", DENIED, ended)
    row("URL with a later end", MISMATCH,
        ended.but(target=ended.target.replace("Expires=60", "Expires=6000")))
    row("URL for over 7 days", DENIED, s3.presign("PUT", KEY, lasts=7 * 86400 + 1))
    row("URL for GET used to PUT", MISMATCH, good.but(method="PUT", body=NEW))
    row("URL for PUT used to copy", DENIED,
        s3.presign("PUT", "/fort/copy").but({"x-amz-copy-source": KEY}))


def flipped(request, mark):
    """Changes the byte of the body that follows the last `mark`."""
    before, _, after = request.body.rpartition(mark)
    return request.but(body=before + mark + (b"1" if after[:1] == b"0" else b"0") + after[1:])


def bodies(row, s3):
    for kind, size in (("small", CHUNK_BYTES), ("large", 2 * MIB)):  # the large one is streamed
        data = make_bytes(size) + b"the end."
        good = s3.sign_chunks(KEY, data, "crc32")
        row(f"{kind} body: changed chunk", MISMATCH, flipped(good, b"the end"))
        row(f"{kind} body: bad chunk signature", MISMATCH,
            flipped(s3.sign_chunks(KEY, data), b"chunk-signature="))
        row(f"{kind} body: bad trailer signature", MISMATCH, flipped(good, b"trailer-signature:"))
        row(f"{kind} body: no last chunk", "400 IncompleteBody",
            good.but(body=good.body.rpartition(b"0;chunk-signature")[0]))
        row(f"{kind} body: wrong checksum in the trailer", "400 BadDigest",
            flipped(s3.sign_chunks(KEY, data, "crc32", signed=False), b"crc32:"))
        row(f"{kind} body: wrong Content-MD5", "400 BadDigest",
            s3.sign("PUT", KEY, data, {"content-md5": checksum("md5", NEW)}))


def endless_bodies(table, s3):
    row, unsigned = table.row, {"x-amz-content-sha256": UNSIGNED}
    put = s3.sign("PUT", KEY, headers=unsigned)
    xml = s3.sign("POST", BUCKET, headers=unsigned, query={"delete": ""})
    row("body of 5 GiB and a byte", "400 EntityTooLarge",
        put.but({"content-length": (5 << 30) + 1}), table.announce)
    row("XML of 4 MiB and a byte", "400 MaxMessageLengthExceeded",
        xml.but({"content-length": 4 * MIB + 1}), table.announce)
    row("body without a length", "411 MissingContentLength",
        put.but({"transfer-encoding": "chunked"}), table.announce)
    chunks = s3.sign_chunks(KEY, NEW, "crc32")
    for name, request, code in (("body without a signature", Request("PUT", KEY, {"host": s3.host}),
                                 "AccessDenied"),
                                ("XML", xml, "MissingContentLength"),
                                ("size of a chunk", chunks.but(body=b""), "IncompleteBody"),
                                ("trailer", chunks, "IncompleteBody")):
        row(f"endless {name}", CUT_OFF, request, table.flood, code)
    row("headers of 17 KiB", BAD_REQUEST, put.but({"filler": "x" * 17 * 1024}))


def names(row, s3):
    for key in ("..", "../escaped", "a/../kept", "./kept", "/", "a//b", ".uploads/x"):
        row(f"key {key}", BAD_ARGUMENT, s3.sign("PUT", f"{BUCKET}/{key}", NEW))
    row("key %2e%2e%2fescaped", BAD_ARGUMENT,
        s3.sign("PUT", "/fort/../escaped", NEW).but(target="/fort/%2e%2e%2fescaped"))
    row("bucket ..", "400 InvalidBucketName", s3.sign("PUT", "/../escaped", NEW))
    row("copy from a key with ..", BAD_ARGUMENT,
        s3.sign("PUT", "/fort/copy", headers={"x-amz-copy-source": "/fort/../fort/kept"}))
    row("upload id ..", "404 NoSuchUpload", s3.sign("DELETE", KEY, query={"uploadId": ".."}))
    row("key with NUL", BAD_REQUEST, s3.sign("PUT", KEY + "\0.txt", NEW))
    for end in ("%", "%4", "%zz", "%u002e"):
        row(f"key that ends with {end}", BAD_REQUEST, s3.sign("PUT", KEY).but(target=KEY + end))
    for name, key in (("Latin-1", b"caf\xe9"), ("overlong UTF-8", b"\xc0\xae\xc0\xae/x"),
                      ("half a surrogate pair", b"\xed\xa0\x80")):
        row(f"key with {name}", "400 InvalidURI", s3.sign("PUT", b"/fort/" + key, NEW))
    row("key below an object", "409 KeyConflict", s3.sign("PUT", KEY + "/x", NEW))
    row("line break for a header of the answer", BAD_ARGUMENT,
        s3.sign("GET", KEY, query={"response-content-type": "a\r\nSet-Cookie: b"}))


def xml_bombs(row, s3, local_file):
    entities = "".join(f'<!ENTITY e{i + 1} "{f"&e{i};" * 10}">' for i in range(9))
    for name, text in {
        "a billion entities": f'<!DOCTYPE d [<!ENTITY e0 "x">{entities}]>' + deletion_of(["&e9;"]),
        "an entity from a file":
            f'<!DOCTYPE d [<!ENTITY e SYSTEM "file://{local_file}">]>' + deletion_of(["&e;"]),
        "100,000 levels": element("Delete", "<a>" * 100_000, "</a>" * 100_000),
        "a million elements": element("Delete", "<a/>" * 1_000_000),
        "1001 keys to delete": deletion_of(["kept"] * 1001),
        "no end": deletion_of(["kept"])[:-3],
    }.items():
        row(f"XML with {name}", "400 MalformedXML",
            s3.sign("POST", BUCKET, text, query={"delete": ""}))


def unsupported(row, s3):
    for name, value in {"x-amz-write-offset-bytes": "15", "x-amz-checksum-md6": "eA==",
                        "x-amz-server-side-encryption": "aws:kms",
                        "content-range": "bytes 0-14/30"}.items():
        row(name, UNSUPPORTED, s3.sign("PUT", KEY, NEW, {name: value}))
    row("SSE-C without its algorithm", BAD_ARGUMENT,
        s3.sign("PUT", KEY, NEW, {"x-amz-server-side-encryption-customer-key": "eA=="}))
    row("unknown ACL", BAD_ARGUMENT, s3.sign("PUT", KEY, NEW, {"x-amz-acl": "public-ready"}))
    row("unknown storage class", "400 InvalidStorageClass",
        s3.sign("PUT", KEY, NEW, {"x-amz-storage-class": "TAPE"}))
    for method, path, name in (("PUT", BUCKET, "replication"), ("PUT", BUCKET, "website"),
                               ("DELETE", BUCKET, "metrics"), ("POST", KEY, "restore"),
                               ("PUT", KEY, "renameObject"), ("DELETE", KEY, "retention")):
        row(f"{method} {path}?{name}", UNSUPPORTED, s3.sign(method, path, query={name: ""}))


def credentials(row, admin, ada):
    used, unused = s3_of(ada), s3_of(ada)
    used.check_content(KEY, OLD)
    revoke(ada, unused)
    row("revoked key", UNKNOWN, unused.sign("PUT", KEY, NEW))
    revoke(ada, used)
    wait_until(lambda: used.get(KEY, wanted=None).status == 403, "the key is revoked")
    row("revoked key that the gateway knew", UNKNOWN, used.sign("PUT", KEY, NEW))
    row("URL of a revoked key", UNKNOWN, used.presign("GET", KEY))
    made = admin.ctl("--json", "token", "create", "--gateway").report
    row("credential of a gateway as access key", UNKNOWN,
        S3(used.url, made["access_key"], made["secret"]).sign("PUT", KEY, NEW))


def check_odd_keys_come_back(s3):
    keys = ["".join(map(chr, range(1, 32))), "\x7f", "a\r\nb: c", "%2e%2e", "a+b c", "...", "..\\x",
            "<&>\"'", "?#;=", "\u00e9", "e\u0301", "\U0001f600/\u202e", " "]
    s3.put("/odd")
    for key in keys:
        s3.put("/odd/" + key, key)
    check_equal(s3.keys("/odd"), sorted(keys), "the odd keys")
    for key in keys:
        s3.check_content("/odd/" + key, key.encode())
        s3.delete("/odd/" + key)
    s3.delete("/odd")


@test
@separate_daemons
@keeps_history
def s3_refuses_and_counts_hostile_requests(t):
    cluster = s3_cluster(t)
    admin = administrator(cluster)
    ada = add_user(admin, "ada")
    s3 = s3_of(ada)
    s3.put(BUCKET)
    s3.put(KEY, OLD)
    table, peak = Table(cluster, s3), cluster.peak_kib("gateway-1")
    try:
        endless_bodies(table, s3)
        growth = (cluster.peak_kib("gateway-1") - peak) // 1024
        for group in (signatures, presigned_urls, bodies, names, unsupported):
            group(table.row, s3)
        xml_bombs(table.row, s3, write_bytes(t.path("entity"), b"kept"))
        credentials(table.row, admin, ada)
    finally:
        print("\n".join(table.lines))
    check(not table.wrong, "\n".join(table.wrong))
    check(growth < GROWTH_MIB_MAX, f"endless bodies took {growth} MiB of the gateway's memory")
    check_odd_keys_come_back(s3)
    check_equal(cluster.names_in("/s3"), ["fort"], "what is beside the bucket")
    t.note(f"{len(table.lines)} requests refused")
