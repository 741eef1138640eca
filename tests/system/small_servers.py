"""A directory and a provider of a few lines each. They give answers that slapd and oidc-provider
do not give."""
import base64
import http.server
import json
import socketserver
import subprocess
import threading
import time
import urllib.parse

from gateway_client import Browser

BIND, UNBIND = 0x60, 0x42
TIME_LIMIT, NO_SUCH_OBJECT, WRONG_PASSWORD = 3, 32, 49


def serve(t, server):
    """Returns the port."""
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    t.at_end(server.shutdown)
    t.at_end(server.server_close)
    return server.server_address[1]


def ber(tag, *parts):
    body = b"".join(part.encode() if isinstance(part, str) else part for part in parts)
    return bytes([tag, 0x84]) + len(body).to_bytes(4, "big") + body


def read_element(read):
    """(tag, content), or None at the end."""
    head = read(2)
    if len(head) < 2:
        return None
    size = head[1] if head[1] < 0x80 else int.from_bytes(read(head[1] & 0x7f), "big")
    return head[0], read(size)


def elements(data):
    rest = bytearray(data)

    def read(count):
        taken = bytes(rest[:count])
        del rest[:count]
        return taken
    return list(iter(lambda: read_element(read), None))


def fits(entry, tag, content):
    """Knows and, or, equality and presence."""
    if tag in (0xa0, 0xa1):
        return (all if tag == 0xa0 else any)(fits(entry, *part) for part in elements(content))
    values = {name.lower().encode(): each for name, each in entry.items()}
    if tag == 0x87:
        return content.lower() in (*values, b"objectclass")
    (_, name), (_, value) = elements(content)
    return value in [each.encode() if isinstance(each, str) else each
                     for each in values.get(name.lower(), [])]


class RangedDirectory:
    """Gives memberOf in ranges of two, as Active Directory does above 1500. Each password is
    "right". `entries` has the attributes by DN."""

    def __init__(self, t, address, entries):
        self.entries = entries
        self.gives_later_ranges = True
        self.connections = 0
        directory = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                directory.connections += 1
                while message := read_element(self.rfile.read):
                    (_, number), (tag, content), *_ = elements(message[1])
                    if tag == UNBIND:
                        return
                    self.wfile.write(b"".join(ber(0x30, ber(2, number), answer)
                                              for answer in directory.answers(tag, content)))
        self.port = serve(t, socketserver.ThreadingTCPServer(address, Handler))

    def answers(self, tag, content):
        def done(code):
            return ber(0x61 if tag == BIND else 0x65, ber(0x0a, bytes([code])), ber(4), ber(4))
        fields = elements(content)
        if tag == BIND:
            return [done(0 if fields[2][1] == b"right" else WRONG_PASSWORD)]
        base, below = fields[0][1].decode(), fields[1][1] != b"\0"
        asked = [name.decode() for _, name in elements(fields[7][1])]
        first = int(asked[0].partition(";range=")[2].partition("-")[0] or 0)
        entries = dict(self.entries)
        if first and not self.gives_later_ranges:
            return [done(TIME_LIMIT)]
        if not below and base not in entries:
            return [done(NO_SUCH_OBJECT)]
        return [self.described(dn, entry, first) for dn, entry in entries.items()
                if (dn.endswith(base) if below else dn == base) and fits(entry, *fields[6])
                ] + [done(0)]

    @staticmethod
    def described(dn, entry, first):
        shown = {} if first else dict(entry)
        groups = entry.get("memberOf", [])
        if len(groups) > 2:
            shown.pop("memberOf", None)
            last = "*" if first + 2 >= len(groups) else first + 1
            shown[f"memberOf;range={first}-{last}"] = groups[first:first + 2]
        return ber(0x64, ber(4, dn), ber(0x30, *(
            ber(0x30, ber(4, name), ber(0x31, *(ber(4, value) for value in values)))
            for name, values in shown.items())))


def url_base64(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class SmallProvider:
    """Signs whatever claims a test gives it."""

    def __init__(self, t):
        self.key = t.path("provider.key")
        subprocess.run(["openssl", "genrsa", "-out", self.key, "2048"], check=True,
                       capture_output=True)
        modulus = subprocess.check_output(["openssl", "rsa", "-in", self.key, "-noout", "-modulus"],
                                          text=True).strip().partition("=")[2]
        self.asked = []
        provider = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                provider.asked.append(self.path)
                page = provider.pages[self.path]
                body = json.dumps(page).encode()
                self.wfile.write(b"HTTP/1.0 %d X\r\nContent-Length: %d\r\n\r\n%s"
                                 % (401 if page is None else 200, len(body), body))
            do_POST = do_GET
        port = serve(t, http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        self.issuer = f"http://127.0.0.1:{port}"
        self.pages = {
            "/.well-known/openid-configuration": {
                "issuer": self.issuer, "jwks_uri": f"{self.issuer}/keys",
                **{f"{name}_endpoint": f"{self.issuer}/{name}"
                   for name in ("authorization", "token", "userinfo")}},
            "/keys": {"keys": [{"kty": "RSA", "e": "AQAB",
                                "n": url_base64(bytes.fromhex(modulus))}]}}

    def settings(self):
        return {"oidc-issuer": self.issuer, "oidc-client-id": "zdfs", "oidc-timeout": "30s",
                "oidc-redirect": "http://127.0.0.1/"}

    def log_in(self, cluster, claims, user_info=None, wanted=200):
        """Without `user_info`, that endpoint refuses. Returns the answer of the gateway."""
        browser = Browser(cluster)
        begun = browser.api("POST", "oidc/begin").json
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(begun["url"]).query))
        whole = {"iss": self.issuer, "aud": "zdfs", "exp": time.time() + 600,
                 "nonce": query["nonce"], **claims}
        text = ".".join(url_base64(json.dumps(part).encode()) for part in ({"alg": "RS256"}, whole))
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self.key],
                                            input=text.encode())
        self.pages["/token"] = {"id_token": f"{text}.{url_base64(signature)}", "access_token": "a"}
        self.pages["/userinfo"] = user_info and {"sub": claims["sub"], **user_info}
        self.asked.clear()
        answer = {"code": "c", "state": query["state"], "secret": begun["secret"]}
        return browser.api("POST", "oidc/finish", body=answer, wanted=wanted).json
