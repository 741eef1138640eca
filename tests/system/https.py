"""HTTPS with the cluster's own authority, and with a stored certificate."""
import http.client
import os
import shutil
import socket
import ssl
import subprocess
import types
import urllib.parse

from gateway_client import Answer, address_of, basic, log_in_administrator
from marks import about_failures, separate_daemons, shows
from server_farm import Farm, manual_block, welcome_of
from support import Skipped, check, check_equal, read_bytes, test, wait_until

PAGE = "operate/https.md"


def need_programs(*names):
    if missing := [name for name in names if not shutil.which(name, path="/usr/bin")]:
        raise Skipped("needs " + ", ".join(missing))


def shell_on(host, lines, **variables):
    script = "\n".join(["cd", *lines])
    return host.begin("bash", "-ec", script, PATH=f"{host.t.bin}:/usr/bin", **variables).finish()


def plain(address, method, target, headers=None):
    connection = http.client.HTTPConnection(*address, timeout=60)
    connection.request(method, target, headers=headers or {})
    response = connection.getresponse()
    return Answer(response, response.read())


def served(address, authority, name="127.0.0.1"):
    """The certificate of a port; None if a strict client refuses it."""
    context = ssl.create_default_context(cadata=authority)
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    try:
        with context.wrap_socket(socket.create_connection(address, 60),
                                 server_hostname=name) as line:
            return line.getpeercert()
    except ssl.SSLCertVerificationError:
        return None


def pair_of(t, name, *kind):
    chain, key = t.path(f"{name}.pem"), t.path(f"{name}.key")
    subprocess.run(["openssl", "req", "-x509", "-newkey", *kind, "-nodes", "-subj", f"/CN={name}",
                    "-addext", f"subjectAltName=DNS:{name}", "-keyout", key, "-out", chain],
                   check=True, capture_output=True)
    return chain, key


def doors_of(cluster):
    s3 = urllib.parse.urlsplit(cluster.s3_url())
    return address_of(cluster)[1:], (s3.hostname, s3.port)


def one_gateway(t, settings=""):
    return t.cluster(storages=1, replicas=1, gateways=1, secure=True, s3=True,
                     settings="[gateway]\ngateway-threads = 2\n" + settings)


@test
@shows("deploy/manual/operate/https.md")
def one_command_turns_on_https_and_plain_http_gets_a_helpful_answer(t):
    cluster = one_gateway(t, 'trusted-proxy = ["127.0.0.1"]\n')
    web, s3 = doors_of(cluster)
    check("plain HTTP" not in str(cluster.status()["warnings"]), "it warns of loopback")
    earlier = log_in_administrator(cluster)
    check_equal(earlier.api("GET", "tls").json["source"], "none", "TLS at first")
    earlier.api("GET", "tls/authority", wanted=404)
    cluster.ctl("tls", "on", "--name", "https://files.test", wanted=2)
    cluster.ctl("tls", "on", "--name", "Files.test")
    authority = cluster.ctl("tls", "authority").out
    for door in (web, s3):
        check(served(door, authority) and served(door, authority, "files.test"), f"TLS at {door}")
        check(not served(door, authority, "other.test"), "a name that nobody gave")
    earlier.api("POST", "mkdir", "/late", wanted=400)
    answer = plain(web, "GET", "/a%20b?c=d%26")
    check_equal((answer.status, answer.headers["location"]),
                (308, f"https://127.0.0.1:{web[1]}/a%20b?c=d%26"), "the redirect")
    for door in (web, s3):
        answer = plain(door, "GET", "/dav/", basic("admin", "secret"))
        check(answer.status == 400 and f"https://127.0.0.1:{door[1]}".encode() in answer.body,
              str(answer.body))
    check_equal(plain(web, "GET", "/health/ready").status, 200, "a probe")
    check_equal(plain(web, "GET", "/api/v1/tls/authority", {"X-Forwarded-Proto": "https"}).body,
                authority.encode(), "the authority, behind a proxy")
    check("dfsctl tls" in cluster.ctl("settings", "unset", "tls", wanted=2).err, "the way")
    cluster.ctl("tls", "new-authority")
    check(not served(web, authority), "the old authority counts")
    check(served(web, cluster.ctl("tls", "authority").out, "files.test"), "the new authority")
    cluster.ctl("tls", "off")
    log_in_administrator(cluster)


@test
def a_stored_certificate_must_fit_its_key_and_stays_secret(t):
    cluster = one_gateway(t)
    web, s3 = doors_of(cluster)
    admin = log_in_administrator(cluster)
    chain, key = (read_bytes(path).decode() for path in pair_of(t, "rest.test", "ed25519"))
    admin.api("POST", "tls", body={"action": "set", "chain": chain, "key": key})
    check(served(web, chain, "rest.test"), "the certificate of REST")
    for kind in (["rsa:2048"], ["ed25519"], ["ec", "-pkeyopt", "ec_paramgen_curve:P-384"]):
        chain, key = pair_of(t, "files.test", *kind)
        cluster.ctl("tls", "set", chain, key)
        for wrong, words in (((chain, pair_of(t, "other", *kind)[1]), "does not fit"),
                             ((key, chain), "chain is unreadable"), ((chain,), "two files"),
                             ((chain, chain), "key is unreadable")):
            check(words in cluster.ctl("tls", "set", *wrong, wanted=2).err, words)
        for door in (web, s3):
            check(served(door, read_bytes(chain).decode(), "files.test"), f"{kind} at {door}")
    check("files.test" in cluster.ctl("tls", "status").out, "the status lacks the name")
    check("tls-pair" in cluster.ctl("audit").out, "the audit lacks the change")
    secret = read_bytes(key).decode().splitlines()[2]
    found = subprocess.run(["grep", "-rlsF", secret, cluster.directory], capture_output=True)
    check_equal(found.stdout, b"", "the files that have the key")
    cluster.ctl("tls", "unset")
    check(served(web, cluster.ctl("tls", "authority").out), "the cluster signs again")


@test
@separate_daemons
def a_gateway_keeps_the_certificate_of_its_own_files(t):
    chain, key = pair_of(t, "own.test", "ed25519")
    cluster = one_gateway(t, f'tls-certificate = "{chain}"\ntls-key = "{key}"\n')
    web, _ = doors_of(cluster)
    for action in ("on", "off"):
        check("keeps its own" in cluster.ctl("tls", action).err, "no remark")
        check(served(web, read_bytes(chain).decode(), "own.test"), f"after tls {action}")
        check_equal(plain(web, "GET", "/").status, 308, "plain HTTP")


@test
@about_failures
def certificates_renew_themselves_and_a_restart_lets_no_password_in(t):
    cluster = one_gateway(t)
    cluster.ctl("tls", "on", "--lasts", "10s")
    authority = cluster.ctl("tls", "authority").out
    serials = set()

    def is_renewed():
        if certificate := served(doors_of(cluster)[0], authority):
            serials.add(certificate["serialNumber"])
        return len(serials) >= 3
    wait_until(is_renewed, "two renewals")
    cluster.ctl("tls", "on", "--lasts", "30d")
    cluster.kill("head-1")
    cluster.kill("gateway-1")
    cluster.start("gateway-1")
    web, _ = doors_of(cluster)
    check_equal(plain(web, "GET", "/").status, 200, "the console, which tells of the outage")
    password = read_bytes(os.path.join(cluster.directory, "conf", "admin-password")).decode()
    early = http.client.HTTPConnection(*web, timeout=60)
    early.request("MKCOL", "/dav/early", headers=basic("admin", password))
    cluster.start("head-1")
    check(early.getresponse().status in (400, 503, 504), "a password in plain HTTP has counted")
    wait_until(lambda: plain(web, "GET", "/health/ready").status == 200, "the gateway is ready")
    check(served(web, authority) and not cluster.exists("/early"), "TLS after the restart")


@test
def the_status_warns_of_plain_http_until_all_gateways_have_tls(t):
    server, = Farm(t, "a").hosts
    server.start("--probe-period", "1s")

    def warning():
        return " ".join(each for each in server.status()["warnings"] if "plain HTTP" in each)
    wait_until(lambda: "dfsctl tls on" in warning(), "the warning")
    server.wait_healthy(heads=1, nodes=1)
    shell_on(server, manual_block(PAGE, "on"))
    wait_until(lambda: not warning(), "the end of the warning")
    key = read_bytes(f"{server.data}/keys/cluster.pub").decode().split('"')[-2]
    server.says("ready", server.begin("dfsd", "gateway", "--listen", "0.0.0.0:8081",
                                      f"--cluster-key={key}"))
    wait_until(lambda: "s3-ticket" in warning(), "the warning of a gateway without a key")


@test
def chromium_aws_and_curl_accept_a_cluster_that_was_founded_with_tls(t):
    need_programs("aws", "certutil", "chromium-headless-shell")
    first, second, client = Farm(t, "a", "b", "client").hosts
    welcome = welcome_of(first.start("--tls").out)
    check_equal(welcome["console"], f"https://{first.address}:8080", "the console")
    second.start("--join", welcome["invitation"])
    client.connect(welcome)
    client.ctl("bucket", "create", "photos")
    client.ctl("logout")
    shell_on(client, manual_block(PAGE, "authority"))
    for server in (first, second):
        said = shell_on(client, manual_block(PAGE, "clients", HOST=server.address),
                        AWS_ACCESS_KEY_ID=welcome["access key"], AWS_DEFAULT_REGION="us-east-1",
                        AWS_SECRET_ACCESS_KEY=welcome["secret key"],
                        AWS_EC2_METADATA_DISABLED="true").out
        check("ready" in said and "photos" in said, said)

    def opens_console():
        browser = client.begin(
            "chromium-headless-shell", "--no-sandbox", "--disable-background-networking",
            "--dump-dom", f"http://{second.address}:8080/")
        return browser.wait() == 0 and "<title>ZDFS" in browser.out
    check(not opens_console(), "Chromium trusts a stranger")
    shell_on(client, manual_block(PAGE, "chromium"))
    check(opens_console(), "Chromium refuses the cluster")
    first.ctl("tls", "off")
    first.stop()
    first.start("--tls")
    wait_until(lambda: client.begin("curl", "-s", f"http://{first.address}:8080/api/v1/welcome")
               .finish().out.startswith("{"), "tls off wins over the flag")


@test
@about_failures
def the_authority_outlives_a_new_sealing_key_and_the_founder(t):
    first, second, third = Farm(t, "a", "b", "c").hosts
    welcome = welcome_of(first.start("--tls").out)
    for server in (second, third):
        server.start("--join", welcome["invitation"])
    first.wait_healthy(heads=3, nodes=3)
    authority = second.file("ca", first.ctl("tls", "authority").out.encode())
    first.ctl("cluster", "change-sealing-key", f"{first.home}/zdfs.keys")
    first.server.end()
    third.server.end()
    third.start()
    asking = ("curl", "-sf", "--cacert", authority, f"https://{third.address}:8080/health/ready")
    wait_until(lambda: second.begin(*asking).wait() == 0, "a certificate of the new leader", 90)


@test
def the_ready_settings_make_clients_trust_the_cluster(t):
    need_programs("aws", "rclone", "restic")
    cluster = one_gateway(t)
    cluster.ctl("bucket", "create", "photos")
    cluster.put_bytes(b"x", "/s3/photos/seen.txt")
    cluster.ctl("tls", "on")
    admin = log_in_administrator(types.SimpleNamespace(
        directory=cluster.directory,
        ready_line=lambda name: cluster.ready_line(name).replace("http:", "https:")))
    check(admin.api("GET", "keys").json["own_authority"], "the console offers no certificate")
    key = admin.api("POST", "keys", body={"kind": "s3", "bucket": "photos"}, wanted=201).json
    for each in key["clients"]:
        home = t.path(each["client"])
        file = each["file"] or "~/unused"
        script = (f"mkdir -p $(dirname {file}); cat > {file}\n"
                  "mc() { openssl x509 -in ~/.mc/certs/CAs/zdfs-ca.crt; }\n" + each["commands"])
        done = subprocess.run(["bash", "-ec", script], input=each["settings"], text=True,
                              env={"HOME": home, "PATH": "/usr/bin", "RESTIC_PASSWORD": "x",
                                   "AWS_EC2_METADATA_DISABLED": "true"}, capture_output=True)
        check(done.returncode == 0 and (not each["file"] or "seen.txt" in done.stdout), str(done))
    check(cluster.exists("/s3/photos/restic/config"), "restic has made no repository")
