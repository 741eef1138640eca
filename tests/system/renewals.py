"""Certificates and tokens end: the cluster warns in time, and takes new ones while it runs."""
import os
import signal
import socket
import ssl
import subprocess
import time

from context import Context
from gateway_client import address_of, log_in_administrator
from marks import about_failures, shows
from mounting import Mount
from s3_client import metric, s3_cluster
from support import Cluster, check, check_equal, read_bytes, test, wait_until

about_failures.whole_file(__name__)

DAY = 86400


def make_certificate(key: str, certificate: str, days: int) -> bytes:
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=zdfs", "-days",
                    str(days), "-keyout", key, "-out", certificate],
                   check=True, capture_output=True)
    return ssl.PEM_cert_to_DER_cert(read_bytes(certificate).decode())


def connect(port: int) -> ssl.SSLSocket:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context.wrap_socket(socket.create_connection(("127.0.0.1", port), timeout=30))


def shown(port: int) -> bytes | None:
    with connect(port) as connection:
        return connection.getpeercert(binary_form=True)


def log_of(cluster: Cluster, name: str) -> str:
    return read_bytes(os.path.join(cluster.directory, "log", name + ".log")).decode()


def warnings(cluster: Cluster, about: str) -> list[str]:
    lines = cluster.ctl("cluster", "status").out.splitlines()
    return [line for line in lines if line.startswith("warning") and about in line]


@test
def a_gateway_takes_a_renewed_certificate_and_the_status_warns_before(t: Context) -> None:
    key, certificate = t.path("key.pem"), t.path("certificate.pem")
    first = make_certificate(key, certificate, 6)
    cluster = s3_cluster(
        t, settings=f'[gateway]\ntls-certificate = "{certificate}"\ntls-key = "{key}"\n')
    ports = [int(address_of(cluster)[2]), int(cluster.s3_url().rsplit(":", 1)[1])]
    wait_until(lambda: warnings(cluster, f"certificate of the gateway at 127.0.0.1:{ports[0]}"),
               "the warning")
    end = metric(log_in_administrator(cluster), "zdfs_gateway_certificate_end_seconds")
    check(abs(end - time.time() - 6 * DAY) < 3600, f"the end in the metrics: {end}")
    with connect(ports[0]) as before:
        second = make_certificate(t.path("next.pem"), certificate, 90)
        wait_until(lambda: "certificate not renewed" in log_of(cluster, "gateway-1"),
                   "words about a key that does not fit")
        check_equal(shown(ports[0]), first, "the certificate until its key is there")
        os.rename(t.path("next.pem"), key)
        wait_until(lambda: [shown(port) for port in ports] == [second] * 2, "the new certificate")
        wait_until(lambda: not warnings(cluster, "certificate"), "the end of the warning")
        third = make_certificate(key, certificate, 90)
        os.kill(cluster.pid("gateway-1"), signal.SIGHUP)
        wait_until(lambda: shown(ports[0]) == third, "the certificate after SIGHUP")
        before.sendall(b"GET /health/live HTTP/1.1\r\nHost: zdfs\r\n\r\n")
        check(before.recv(100).startswith(b"HTTP/1.1 200"), "an open connection goes on")


@test
def sighup_ends_no_daemon(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, agents=1, gateways=1)
    for name in cluster.names:
        os.kill(cluster.pid(name), signal.SIGHUP)
    wait_until(lambda: all("goes on after SIGHUP" in log_of(cluster, name)
                           for name in cluster.names), "the words of each daemon")
    cluster.put_bytes(bytes(100_000), "/file")
    check_equal(cluster.ended(), [], "daemons that ended")


@test
def sighup_ends_no_mount_in_the_background(t: Context) -> None:
    mount = Mount(t.cluster(storages=1, replicas=1))
    worker = mount.pid
    for pid in (mount.keeper, worker):
        os.kill(pid, signal.SIGHUP)
    mount.run("echo still here > file; cat file")
    check_equal(mount.listed()["status"]["pid"], worker, "the process of the mount")


@test
@shows("deploy/manual/operate/monitoring.md")
def the_status_warns_seven_days_before_a_token_ends(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    browser = log_in_administrator(cluster)
    cluster.ctl("token", "create", "--label", "later", "--lasts", "8d")
    browser.api("POST", "share", "/", {"expires_ms": int(time.time() + DAY) * 1000}, wanted=201)
    check_equal((cluster.status()["endings"], metric(browser, "zdfs_tokens_ending")), ([], 0),
                "endings")
    cluster.ctl("token", "create", "--label", "prometheus", "--lasts", "6d")
    cluster.ctl("token", "create", "--s3", "--label", "laptop", "--lasts", "1h")
    status = cluster.status()
    check_equal([(one["kind"], one["name"]) for one in status["endings"]],
                [("access-key", "laptop"), ("token", "prometheus")], "endings")
    check_equal((status["health"], metric(browser, "zdfs_tokens_ending")), ("ok", 2), "the state")
    advice = warnings(cluster, 'token "prometheus" of admin ends in 5 days')[0].split("dfsctl")[-1]
    cluster.ctl(*advice.split())
    check_equal(warnings(cluster, "prometheus"), [], "warnings after the removal")
