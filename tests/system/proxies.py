"""nginx and Caddy with the settings of operate/proxy.md. Only addresses and file names differ."""
import os
import re
import shutil
import socket
import subprocess
import textwrap

from gateway_client import address_of
from support import MANUAL, Run, Skipped, check, read_bytes, wait_until, write_bytes

PAGE = f"{MANUAL}/operate/proxy.md"
PREFIX = "/files"
TRIES = 5  # another test may take a port before the proxy does


def block_of(heading):
    """The first indented block below this heading."""
    section = read_bytes(PAGE).decode().split(f"\n## {heading}\n")[1]
    return textwrap.dedent(re.search(r"^    .*\n(?:    .*\n|\n)*", section, re.M).group())


def gateway_settings():
    return "[gateway]\n" + block_of("The gateway")


def free_ports(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def certificate_of(t):
    chain = t.path("chain.pem")
    if not os.path.exists(chain):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=127.0.0.1",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", t.path("key.pem"),
                        "-out", chain], check=True, capture_output=True)
    return chain


class Proxy:
    """Listens on `ports`: first for the console, then for S3."""
    name = ""

    def __init__(self, t, cluster, ports=2):
        self.program = shutil.which(self.name, path=os.environ["PATH"] + ":/usr/sbin")
        if not self.program:
            raise Skipped(f"needs {self.name}")
        self.certificate = certificate_of(t)
        self.directory = t.path(self.name)
        os.mkdir(self.directory)
        self.pid_file = os.path.join(self.directory, "pid")
        ready = read_bytes(os.path.join(cluster.directory, "run", "gateway-1.ready")).decode()
        web = "{1}:{2}".format(*address_of(cluster))
        s3 = cluster.s3_url().split("//")[1] if " s3=" in ready else web
        text = re.sub(r"127\.0\.0\.1:(8080|9000)", lambda old: web if old[1] == "8080" else s3,
                      block_of(self.name.replace("caddy", "Caddy")))
        text = text.replace("/etc/ssl/zdfs", t.directory)
        for _ in range(TRIES):
            self.ports = free_ports(ports)
            if self.start(t, text):
                break
        check(self.run.running(), f"{self.name} does not start: {self.run.err}")
        self.origin, self.s3_url = (f"https://127.0.0.1:{port}" for port in self.ports[:2])
        self.url = self.origin + PREFIX

    def start(self, t, text):
        path = write_bytes(os.path.join(self.directory, "settings"), self.settings(text).encode())
        self.run = Run(self.command(path), self.directory, {"HOME": self.directory})
        t.at_end(self.run.end)
        wait_until(lambda: not self.run.running() or self.listens(), f"the start of {self.name}")
        return self.run.running()


class Nginx(Proxy):
    """With four ports, the last two refuse bodies over 1 MiB: with 413, and with a cut."""
    name = "nginx"

    def settings(self, text):
        web, s3 = re.findall(r"^server \{.*?^\}\n", text, re.M | re.S)
        refusing = web.replace("client_max_body_size 0;", "")
        cutting = refusing.replace("location /", "error_page 413 = @cut;\n"
                                   "location @cut { return 444; }\nlocation /")
        servers = [server.replace("listen 443", f"listen 127.0.0.1:{port}")
                   for server, port in zip((web, s3, refusing, cutting), self.ports)]
        folders = [f"{kind}_temp_path {self.directory}/{kind};\n"
                   for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")]
        # Debian's nginx.conf has `gzip on`.
        return (f"daemon off;\nmaster_process off;\npid {self.pid_file};\nevents {{}}\n"
                f"http {{\naccess_log off;\ngzip on;\n{''.join(folders + servers)}}}\n")

    def command(self, path):
        return [self.program, "-e", "stderr", "-p", self.directory, "-c", path]

    def listens(self):
        return os.path.exists(self.pid_file)


class Caddy(Proxy):
    name = "caddy"

    def settings(self, text):
        for host, port in zip(("files.example", "s3.example"), self.ports):
            text = text.replace(host + " {", f"https://127.0.0.1:{port} {{\n    bind 127.0.0.1")
        # It must open no other port, and ask no authority.
        return "{\n    admin off\n    auto_https off\n    ocsp_stapling off\n}\n" + text

    def command(self, path):
        return [self.program, "run", "--adapter", "caddyfile", "--config", path]

    def listens(self):
        return "serving initial configuration" in self.run.err
