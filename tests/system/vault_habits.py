"""A bucket with the awkward habits of several providers at once, and a forward proxy."""
import base64
import http.server
import select
import socket
import time
import urllib.parse

from s3_client import element
from vault_line import LocalServer

OWNER, READER = "owner", "reader"  # access keys
PAGE_ENTRIES = 3


def error(status, code):
    return status, element("Error", Code=code).encode()


class QuietHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class BucketRequest(QuietHandler):
    is_kept = False

    def date_time_string(self, _timestamp=None):
        return super().date_time_string(time.time() - self.server.behind_seconds)

    def serve(self):
        bucket, url = self.server, urllib.parse.urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        key = url.path.removeprefix("/backup").lstrip("/")
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        bucket.hears(self.headers)
        if self.command != "GET" and f"={READER}/" in self.headers["Authorization"]:
            return self.answer(*error(403, "AccessDenied"))
        answer = bucket.interferes(self.command, key, query) or (
            bucket.about_key(self.command, key, body) if key else bucket.page(query))
        self.close_connection = self.is_kept and self.command == "PUT"
        self.is_kept = True
        if not self.close_connection:
            self.answer(*answer)

    do_GET = do_PUT = do_DELETE = serve


class AwkwardBucket(LocalServer):
    """It replaces no key, says 403 for a missing one, and lists only below zdfs/. Delete markers
    fill its pages. It applies a PUT on a kept connection, and hangs up without an answer."""
    access_key, secret = OWNER, "secret"

    def __init__(self, t, certificate=None):
        self.keys = {}  # None is a delete marker
        self.interferes = lambda method, key, query: None  # or an answer
        self.hears = lambda headers: None
        self.behind_seconds = 0  # its clock
        super().__init__(t, BucketRequest, certificate)
        self.address = self.server_address

    def about_key(self, method, key, body):
        present = self.keys.get(key)
        if method == "GET":
            return error(403, "AccessDenied") if present is None else (200, present)
        if method == "PUT" and present is not None:
            return error(409, "ObjectLockedByBucketPolicy")
        self.keys[key] = body if method == "PUT" else None
        return 200, b""

    def page(self, query):
        if not query.get("prefix", "").startswith("zdfs/"):
            return error(403, "AccessDenied")
        after = query.get("continuation-token", query.get("start-after", "")).removeprefix("+= ")
        rest = sorted((key, value) for key, value in self.keys.copy().items()
                      if key > after and key.startswith(query["prefix"]))
        entries = rest[:int(query.get("max-keys", PAGE_ENTRIES))]
        more = {"NextContinuationToken": "+= " + entries[-1][0]} if entries != rest else {}
        contents = [element("Contents", Key=urllib.parse.quote_plus(key), Size=len(value))
                    for key, value in entries if value is not None]
        return 200, element("ListBucketResult", *contents, EncodingType="url",
                            IsTruncated=str(bool(more)).lower(), **more).encode()


class Tunnel(QuietHandler):
    def do_CONNECT(self):
        proxy, self.close_connection = self.server, True
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"me:p@ss").decode():
            return self.answer(407)
        with socket.create_connection(proxy.far) as far:
            self.answer(200)
            other = {far: self.connection, self.connection: far}
            while True:
                source = select.select(list(other), [], [])[0][0]
                if not (data := source.recv(1 << 16)):
                    return
                other[source].sendall(data)


class ForwardProxy(LocalServer):
    """It wants a password, and leads each tunnel to `far`."""

    def __init__(self, t, far):
        self.far = far
        super().__init__(t, Tunnel)
        self.url_with_password = self.url.replace("//", "//me:p%40ss@")
