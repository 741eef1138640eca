"""A small S3 client. It signs and sends in two steps, so a test can change a request in between."""
import base64
import dataclasses
import hashlib
import hmac
import http.client
import re
import ssl
import time
import urllib.parse
import zlib
from xml.etree import ElementTree

import gateway_client
from support import MIB, Failed, check, check_equal

REGION = "zdfs"
SIGV4 = "AWS4-HMAC-SHA256"
UNSIGNED = "UNSIGNED-PAYLOAD"
PART_BYTES = 5 * MIB  # the least for each part but the last
CHUNK_BYTES = 64 * 1024
SECONDS = 120
ALGORITHMS = ("crc32", "crc32c", "crc64nvme", "sha1", "sha256")
CRCS = {"crc32c": (0x82f63b78, 4), "crc64nvme": (0x9a6c9329ac4bc9b5, 8)}  # polynomial, bytes


def crc(data, polynomial, size):
    table = list(range(256))
    for _ in range(8):
        table = [value >> 1 ^ (polynomial if value & 1 else 0) for value in table]
    value = ones = (1 << 8 * size) - 1
    for byte in data:
        value = table[value & 255 ^ byte] ^ value >> 8
    return (value ^ ones).to_bytes(size, "big")


def checksum(algorithm, data):
    """In base64, as headers have it."""
    if algorithm == "crc32":
        digest = zlib.crc32(data).to_bytes(4, "big")
    elif algorithm in CRCS:
        digest = crc(data, *CRCS[algorithm])
    else:
        digest = hashlib.new(algorithm, data).digest()
    return base64.b64encode(digest).decode()


def sha256(data):
    return hashlib.sha256(data).hexdigest()


def etag_of(data):
    return f'"{hashlib.md5(data).hexdigest()}"'


def element(name, *children, **fields):
    """XML. It escapes nothing."""
    inside = [*children, *(f"<{field}>{value}</{field}>" for field, value in fields.items())]
    return f"<{name}>{''.join(inside)}</{name}>"


def deletion_of(keys):
    return element("Delete", *(element("Object", Key=key) for key in keys))


def query_text(query):
    pairs = sorted(query.items(), key=lambda pair: pair[0])
    return urllib.parse.urlencode(pairs, quote_via=urllib.parse.quote)


def date_text(age):
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(time.time() - age))


def scope_of(date, service="s3"):
    return f"{date[:8]}/{REGION}/{service}/aws4_request"


@dataclasses.dataclass
class Request:
    method: str
    target: str
    headers: dict
    body: bytes = b""

    def but(self, headers=None, **fields):
        """A changed request with the same signature."""
        return dataclasses.replace(self, headers=self.headers | (headers or {}), **fields)

    def head(self):
        """The bytes before the body."""
        lines = [f"{self.method} {self.target} HTTP/1.1"]
        lines += [f"{name}: {value}" for name, value in self.headers.items()]
        return "\r\n".join([*lines, "", ""]).encode()


class Answer(gateway_client.Answer):
    def all(self, path):
        """The texts of the elements at a path such as Contents/Key."""
        anywhere = "/".join("{*}" + name for name in path.split("/"))
        return [each.text or "" for each in ElementTree.fromstring(self.body).findall(anywhere)]

    def one(self, path):
        texts = self.all(path)
        check_equal(len(texts), 1, f"the number of {path} in {self.body[:300]}")
        return texts[0]

    @property
    def outcome(self):
        """Such as "200" or "404 NoSuchKey"."""
        failed = self.status >= 400 and self.body
        code = "Error/Code" if b"<ErrorResponse" in self.body[:100] else "Code"  # of STS
        return f"{self.status} {self.one(code)}" if failed else str(self.status)


class S3:
    """One access key and one connection. A path is /BUCKET/KEY, not yet encoded."""

    def __init__(self, url, access_key, secret, certificate=None):
        self.url, self.access_key, self.secret = url.rstrip("/"), access_key, secret
        self.certificate = certificate
        parts = urllib.parse.urlsplit(url)
        self.host, self.address = parts.netloc, (parts.hostname, parts.port)
        if parts.scheme == "https":
            self.connection = http.client.HTTPSConnection(
                self.host, timeout=SECONDS, context=ssl.create_default_context(cafile=certificate))
        else:
            self.connection = http.client.HTTPConnection(self.host, timeout=SECONDS)

    def another(self):
        """The same key on a new connection."""
        return S3(self.url, self.access_key, self.secret, self.certificate)

    def signature_of_text(self, date, text, service="s3"):
        key = b"AWS4" + self.secret.encode()
        for step in [*scope_of(date, service).split("/"), text]:
            key = hmac.digest(key, step.encode(), "sha256")
        return key.hex()

    def _signature(self, kind, date, *lines, service="s3"):
        text = "\n".join([SIGV4 + kind, date, scope_of(date, service), *lines])
        return self.signature_of_text(date, text, service)

    def _request_signature(self, date, method, path, query, headers, service="s3"):
        names = sorted(headers)
        lines = [method, urllib.parse.quote(path), query_text(query),
                 *(f"{name}:{headers[name]}" for name in names), "", ";".join(names),
                 headers.get("x-amz-content-sha256", UNSIGNED)]
        return self._signature("", date, sha256("\n".join(lines).encode()), service=service)

    def sign(self, method, path, body=b"", headers=None, query=None, age=0, service="s3"):
        """Names of headers are in small letters. `age` is in seconds."""
        body = body.encode() if isinstance(body, str) else body
        date = date_text(age)
        headers = {"host": self.host, "x-amz-date": date, "x-amz-content-sha256": sha256(body),
                   **(headers or {})}
        signature = self._request_signature(date, method, path, query or {}, headers, service)
        headers["authorization"] = (
            f"{SIGV4} Credential={self.access_key}/{scope_of(date, service)}, "
            f"SignedHeaders={';'.join(sorted(headers))}, Signature={signature}")
        target = urllib.parse.quote(path) + ("?" + query_text(query) if query else "")
        return Request(method, target, headers, body)

    def presign(self, method, path, query=None, lasts=3600, age=0):
        date, headers = date_text(age), {"host": self.host}
        query = {"X-Amz-Algorithm": SIGV4, "X-Amz-Date": date, "X-Amz-Expires": lasts,
                 "X-Amz-Credential": f"{self.access_key}/{scope_of(date)}",
                 "X-Amz-SignedHeaders": "host", **(query or {})}
        query["X-Amz-Signature"] = self._request_signature(date, method, path, query, headers)
        return Request(method, f"{urllib.parse.quote(path)}?{query_text(query)}", headers)

    def sign_chunks(self, path, data, trailer=None, signed=True):
        """A PUT in aws-chunked. `trailer` is the algorithm of a checksum."""
        form = f"STREAMING-{SIGV4 if signed else 'UNSIGNED'}-PAYLOAD"
        headers = {"x-amz-content-sha256": form + ("-TRAILER" if trailer else ""),
                   "content-encoding": "aws-chunked", "x-amz-decoded-content-length": len(data)}
        if trailer:
            headers["x-amz-trailer"] = f"x-amz-checksum-{trailer}"
        request = self.sign("PUT", path, headers=headers)
        date, last = request.headers["x-amz-date"], request.headers["authorization"][-64:]
        lines = []
        for offset in [*range(0, len(data), CHUNK_BYTES), len(data)]:
            chunk = data[offset:offset + CHUNK_BYTES]
            last = self._signature("-PAYLOAD", date, last, sha256(b""), sha256(chunk))
            extension = f";chunk-signature={last}" if signed else ""
            lines += [f"{len(chunk):x}{extension}".encode(), *([chunk] if chunk else [])]
        if trailer:
            lines.append(f"x-amz-checksum-{trailer}:{checksum(trailer, data)}".encode())
        if trailer and signed:
            last = self._signature("-TRAILER", date, last, sha256(lines[-1] + b"\n"))
            lines.append(f"x-amz-trailer-signature:{last}".encode())
        return request.but(body=b"\r\n".join([*lines, b"", b""]))

    def begin(self, request):
        """Returns the response, whose body is still to read."""
        self.connection.request(request.method, request.target, request.body or None,
                                request.headers)
        return self.connection.getresponse()

    def send(self, request, wanted=200):
        """`wanted` is an outcome, or None for any."""
        response = self.begin(request)
        answer = Answer(response, response.read())
        if wanted is not None and answer.outcome != str(wanted):
            raise Failed(f"{request.method} {request.target[:200]}: got {answer.outcome}, "
                         f"wanted {wanted}: {answer.body[:400]}")
        return answer

    def ask(self, method, path, body=b"", headers=None, query=None, wanted=200):
        return self.send(self.sign(method, path, body, headers, query), wanted)

    def put(self, path, body=b"", headers=None, **options):
        return self.ask("PUT", path, body, headers, **options)

    def get(self, path, headers=None, **options):
        return self.ask("GET", path, b"", headers, **options)

    def head(self, path):
        """The headers, with checksums."""
        return self.ask("HEAD", path, headers={"x-amz-checksum-mode": "ENABLED"}).headers

    def delete(self, path, wanted=204, **options):
        return self.ask("DELETE", path, wanted=wanted, **options)

    def copy(self, source, path, **options):
        return self.put(path, headers={"x-amz-copy-source": source}, **options)

    def keys(self, bucket, prefix=""):
        keys, query = [], {"list-type": 2, "encoding-type": "url", "prefix": prefix}
        while True:
            page = self.get(bucket, query=query)
            keys += map(urllib.parse.unquote_plus, page.all("Contents/Key"))
            if page.one("IsTruncated") == "false":
                return keys
            query["continuation-token"] = page.one("NextContinuationToken")

    def check_content(self, path, content, **options):
        check_equal(self.get(path, **options).body, content, f"the content of {path!r}")


class Upload:
    """A multipart upload."""

    def __init__(self, s3, path, headers=None):
        self.s3, self.path = s3, path
        begun = s3.ask("POST", path, headers=headers, query={"uploads": ""})
        self.query = {"uploadId": begun.one("UploadId")}
        self.etags = {}

    def part_query(self, number):
        return self.query | {"partNumber": number}

    def put(self, number, data, headers=None, wanted=200):
        answer = self.s3.put(self.path, data, headers, query=self.part_query(number), wanted=wanted)
        if answer.status == 200:
            self.etags[number] = answer.headers["etag"]
        return answer

    def copy(self, number, source, offset, length):
        headers = {"x-amz-copy-source": source,
                   "x-amz-copy-source-range": f"bytes={offset}-{offset + length - 1}"}
        answer = self.s3.put(self.path, b"", headers, query=self.part_query(number))
        self.etags[number] = answer.one("ETag")

    def completion(self, headers=None):
        parts = [element("Part", PartNumber=number, ETag=etag)
                 for number, etag in sorted(self.etags.items())]
        return self.s3.sign("POST", self.path, element("CompleteMultipartUpload", *parts), headers,
                            self.query)

    def complete(self, headers=None, wanted=200):
        return self.s3.send(self.completion(headers), wanted)


def upload_of(s3, path, *parts):
    """An upload that has its parts and is not yet complete."""
    upload = Upload(s3, path)
    for number, part in enumerate(parts, 1):
        upload.put(number, part)
    return upload


def s3_cluster(t, **options):
    cluster = t.cluster(secure=True, s3=True, **({"storages": 1, "replicas": 1} | options))
    cluster.ctl("mkdir", "-p", "-m", "1777", "/s3")
    return cluster


def s3_of(person, *flags, certificate=None):
    """A client with a new access key of that person."""
    made = person.ctl("--json", "token", "create", "--s3", *flags).report
    return S3(person.cluster.s3_url(), made["access_key"], made["secret"], certificate)


def revoke(person, s3):
    tokens = person.ctl("--json", "token", "list").json
    numbers = [each["session"] for each in tokens if each["access_key"] == s3.access_key]
    check(numbers, f"token list does not show {s3.access_key}")
    person.ctl("token", "remove", str(numbers[0]))


def metric(browser, name):
    """`name` includes the labels. A missing line counts as 0."""
    text = browser.ask("GET", "/metrics", wanted=200).body.decode()
    found = re.search(rf"^{re.escape(name)} (\S+)$", text, re.M)
    return float(found.group(1)) if found else 0
