"""Whoever speaks HTTP to a gateway: as a browser does, with a cookie, or byte by byte."""
import base64
import http.client
import json
import os
import re
import socket
import ssl
import urllib.parse

from support import check_equal, read_bytes

SECONDS = 30


def address_of(cluster, name="gateway-1"):
    """(scheme, host, port) as the gateway itself says."""
    line = cluster.ready_line(name)
    scheme, host, port = re.search(r"(https?)://([\d.]+):(\d+)", line).groups()
    return scheme, host, int(port)


def basic(user, password):
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


class Answer:
    def __init__(self, response, body):
        self.status = response.status
        self.headers = {name.lower(): value for name, value in response.getheaders()}
        self.body = body

    @property
    def json(self):
        return json.loads(self.body)


class Browser:
    """One person, one connection that is kept open."""

    def __init__(self, cluster, name="gateway-1"):
        scheme, *address = address_of(cluster, name)
        self.address = tuple(address)
        if scheme == "https":
            trusting = ssl._create_unverified_context()  # pylint: disable=protected-access
            self.connection = http.client.HTTPSConnection(*address, timeout=SECONDS,
                                                          context=trusting)
        else:
            self.connection = http.client.HTTPConnection(*address, timeout=SECONDS)
        self.cookie = self.csrf = ""

    def begin(self, method, target, body=None, headers=None):
        """Sends a request and returns what answers, of which nothing has been read."""
        sent = dict(headers or {})
        if self.cookie:
            sent.setdefault("Cookie", self.cookie)
            sent.setdefault("X-CSRF", self.csrf)
        if isinstance(body, dict):
            body = json.dumps(body)
        self.connection.request(method, target, body=body, headers=sent)
        return self.connection.getresponse()

    def ask(self, method, target, body=None, headers=None, wanted=None):
        response = self.begin(method, target, body, headers)
        answer = Answer(response, response.read())
        if wanted is not None:
            check_equal(answer.status, wanted, f"{method} {target}: {answer.body[:300]}")
        return answer

    def api(self, method, operation, path="", body=None, headers=None, wanted=200, **query):
        target = "/api/v1/" + operation + urllib.parse.quote(path)
        if query:
            target += "?" + urllib.parse.urlencode(query)
        return self.ask(method, target, body, headers, wanted)

    def log_in(self, user, password):
        answer = self.api("POST", "session", body={"user": user, "password": password})
        self.cookie = answer.headers["set-cookie"].split(";")[0]
        self.csrf = answer.json["csrf"]
        return self


def log_in_administrator(cluster, name="gateway-1"):
    password = read_bytes(os.path.join(cluster.directory, "conf", "admin-password")).decode()
    return Browser(cluster, name).log_in("admin", password)


def answers_counted(browser, request_type):
    """How many requests of this type each actor has answered, as the metrics say."""
    text = browser.ask("GET", "/metrics", wanted=200).body.decode()
    pattern = rf'^zdfs_request_seconds_count{{actor="([^"]+)",type="{request_type}"}} (\d+)'
    return {actor: int(count) for actor, count in re.findall(pattern, text, re.M)}


def say(address, data, seconds=SECONDS):
    """Everything that is answered to these bytes until the connection ends, or stands still."""
    with socket.create_connection(address, timeout=seconds) as connection:
        connection.sendall(data)
        heard = b""
        try:
            while piece := connection.recv(65536):
                heard += piece
        except (socket.timeout, ConnectionError):
            pass
        return heard
