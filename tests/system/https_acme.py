"""certbot and lego get certificates from pebble, in namespaces that have no way out."""
import json
import os
import ssl

from https import PAGE, need_programs, pair_of, shell_on
from server_farm import Farm, manual_block, welcome_of
from support import check, check_equal, read_bytes, test, wait_until

DOMAIN = "files.example.org"
DIRECTORY = "https://localhost:14000/dir"
ON_443 = ("--console-listen", "0.0.0.0:443")
# Each round uses a new connection, and one that stays open. Any failure ends it.
LOAD = """
import http.client, os, socket, ssl, sys
domain, root, token, stop, *servers = sys.argv[1:]
context = ssl.create_default_context(cafile=root)
def connect(server):
    line = http.client.HTTPSConnection(domain)
    line.auto_open = False
    line.sock = context.wrap_socket(socket.create_connection((server, 443)), server_hostname=domain)
    return line
def ask(line, method, body=None):
    line.request(method, "/api/v1/files/load", body, {"Authorization": "Bearer " + token})
    answer = line.getresponse()
    assert answer.status < 300, answer.read()
    return answer.read()
kept = {server: connect(server) for server in servers}
while not os.path.exists(stop):
    for server in servers:
        content, line = os.urandom(100_000), connect(server)
        ask(kept[server], "PUT", content)
        assert ask(line, "GET") == content
        print(server, line.sock.getpeercert()["serialNumber"], flush=True)
        line.close()
"""


class Pebble:
    """An ACME server and its DNS, on the loopback of the client."""

    def __init__(self, client, welcome):
        self.client = client
        self.chain, key = pair_of(client.t, "localhost", "rsa:2048")
        settings = {"listenAddress": "127.0.0.1:14000", "certificate": self.chain, "httpPort": 80,
                    "managementListenAddress": "127.0.0.1:15000", "privateKey": key, "tlsPort": 443}
        client.begin("pebble-challtestsrv", "-dns01=127.0.0.1:8053", "-management=127.0.0.1:8055",
                     "-http01=", "-https01=", "-tlsalpn01=", "-defaultIPv6=")
        client.begin("pebble", "-dnsserver", "127.0.0.1:8053", "-config",
                     client.file("pebble.json", json.dumps({"pebble": settings}).encode()),
                     PEBBLE_VA_NOSLEEP="1", PEBBLE_WFE_NONCEREJECT="0", PEBBLE_AUTHZREUSE="0")
        self.root = f"{client.home}/root.pem"
        self._ask(DIRECTORY)
        self._ask("-o", self.root, "https://localhost:15000/roots/0")
        client.connect(welcome)
        self.follow("token")
        client.ctl("logout")

    def _ask(self, *words):
        wait_until(lambda: self.client.begin("curl", "-sf", "--cacert", self.chain, *words).wait()
                   == 0, f"an answer of {words[-1]}")

    def point_to(self, server):
        self._ask("-d", json.dumps({"ip": server.address}),
                  "http://127.0.0.1:8055/set-default-ipv4")

    def run(self, lines):
        shell_on(self.client, lines, REQUESTS_CA_BUNDLE=self.chain, LEGO_CA_CERTIFICATES=self.chain)

    def follow(self, block, places=None):
        self.run(manual_block(PAGE, block, **{"/etc/zdfs": self.client.home}, **(places or {})))

    def check_serves(self, server, file):
        """Returns the certificate."""
        end = "-----END CERTIFICATE-----"
        wanted = read_bytes(os.path.join(self.client.home, file)).decode().split(end)[0] + end
        for port in (443, 9000):
            said = shell_on(self.client, [
                f"openssl s_client -connect {server.address}:{port} -CAfile {self.root} "
                f"-verify_hostname {DOMAIN} -verify_return_error < /dev/null"]).out
            check(wanted in said, f"{server.name}:{port} has another certificate")
        return ssl.PEM_cert_to_DER_cert(wanted)


@test
def certbot_renews_for_three_servers_under_load_and_a_fourth_serves_the_certificate(t):
    need_programs("pebble", "certbot")
    *servers, fourth, client = Farm(t, "a", "b", "c", "d", "client").hosts
    welcome = welcome_of(servers[0].start(*ON_443).out)
    for server in servers[1:]:
        server.start("--join", welcome["invitation"], *ON_443)
    servers[0].wait_healthy(heads=3, nodes=3)
    pebble = Pebble(client, welcome)
    certbot = (f"certbot --server {DIRECTORY} --config-dir le --work-dir le --logs-dir le -n "
               "--agree-tos --register-unsafely-without-email")
    live = f"le/live/{DOMAIN}/cert.pem"
    pebble.point_to(servers[2])
    pebble.follow("certbot", {"certbot certonly": certbot + " certonly"})
    token = read_bytes(f"{client.home}/acme-token").decode().strip()
    load = client.begin("/usr/bin/python3", "-c", LOAD, DOMAIN, pebble.root, token,
                        f"{client.home}/stop", *(server.address for server in servers))

    def await_load(certificates):
        def has_seen():
            check(load.running(), f"a request has failed: {load.err}")
            return len(set(load.out.split("\n")[:-1])) == 3 * certificates
        wait_until(has_seen, f"certificate {certificates} at each server")
    await_load(1)
    for number, reached in enumerate(servers[:2], 2):
        pebble.point_to(reached)
        pebble.run([certbot + " renew --force-renewal --no-random-sleep-on-renew"])
        await_load(number)
    client.file("stop", b"")
    t.note(f"{2 * len(load.finish().out.splitlines())} requests")
    fourth.start("--join", welcome["invitation"], *ON_443)
    for server in (*servers, fourth):
        pebble.check_serves(server, live)
    led_to = client.begin("curl", "-so", "/dev/null", "-w", "%{redirect_url}", "-H",
                          f"Host: {DOMAIN}", f"http://{fourth.address}/s/x?y=1").finish().out
    check_equal(led_to, f"https://{DOMAIN}/s/x?y=1", "the redirect of port 80")


@test
def lego_gets_and_renews_a_certificate_from_another_machine(t):
    need_programs("pebble", "lego")
    server, client = Farm(t, "a", "client").hosts
    pebble = Pebble(client, welcome_of(server.start("--tls", *ON_443).out))
    pebble.point_to(server)
    seen = set()
    for step in ("run --run-hook", "renew --days 9999 --no-random-sleep --renew-hook"):
        pebble.follow("lego", {"-- lego": f"-- lego --server {DIRECTORY}", "run --run-hook": step})
        seen.add(pebble.check_serves(server, f".lego/certificates/{DOMAIN}.crt"))
    check_equal(len(seen), 2, "certificates")
