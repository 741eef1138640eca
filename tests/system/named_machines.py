"""Machines have names, probe themselves, and report also without a majority."""
import os
import socket

from loop_servers import PORT, LoopServers
from marks import mostly_waits
from renewals import make_certificate
from support import MIB, check, check_equal, make_bytes, test, wait_until, write_bytes


def wait_finding(cluster, code, wanted=True):
    def is_so():
        findings = cluster.status().get("findings")
        return findings is not None and any(each["code"] == code for each in findings) == wanted
    wait_until(is_so, f"the finding {code} is there: {wanted}", 90)


@test
@mostly_waits
def machines_have_names_and_report_also_without_a_majority(t):
    cluster = LoopServers(t)
    for number, name in enumerate(("ash", "elm", "oak"), 1):
        cluster.start(number, "--host", name, "--ticket-trust", "8s")
    cluster.wait_whole()
    elm = cluster.status()["machines"][1]
    check(elm["version"] and [disk["state"] for disk in elm["disks"]] == ["ok"], str(elm))
    for words in (("node", "list"), ("head", "list"), ("cluster", "status"), ("explain", "elm"),
                  ("node", "info", "elm")):
        told = cluster.ctl(*words).out
        check(f"node 2, head {elm['heads'][0]}" in told, f"{words} says: {told}")
    check_equal(cluster.ctl("--json", "disk", "list", "elm").report["node"], 2, "its node")
    check_equal([cluster.ctl("--json", "head", "transfer", "elm").report["leader"]], elm["heads"],
                "the leader")
    for wrong in ("yew", "0", "4294967298"):
        cluster.ctl("node", "drain", wrong, wanted=2)

    cluster.ctl("put", write_bytes(t.path("planted-file"), bytes(100_000)), "/")
    cluster.ctl("token", "create", "--label", "planted-label", "--lasts", "1h")
    cluster.ctl("settings", "set", f"health-webhook={cluster.url(1, 'console')}/planted-key")
    cluster.ctl("settings", "test-webhook", wanted=1)

    def reporting():
        run = cluster.ctl("--json", "cluster", "report")
        both = run.out + cluster.ctl("cluster", "report").out
        for secret in ("planted", cluster.welcome["password"], cluster.welcome["invitation"],
                       t.directory):
            check(secret not in both, f"the report has {secret}")
        check("storage recovered" in run.out, "the report has no log")
        return sorted(log["machine"] for log in run.report["logs"] if not log["failure"])
    check_equal(reporting(), ["ash", "ash", "elm", "elm", "oak", "oak"], "logs")

    cluster.runs[2].end()
    cluster.runs[3].end()
    wait_until(lambda: cluster.ctl("--timeout", "2s", "stat", "--stale", "/", wanted=None).code,
               "the last head believes no ticket for files")
    status = cluster.ctl("--json", "cluster", "status", wanted=4).report
    check_equal([each["answers"] for each in status["machines"]], [True, False, False], "answers")
    check_equal([each["machines"] for each in status["findings"]], [["elm", "oak"]], "findings")
    check_equal(reporting(), ["ash", "ash"], "logs without a majority")


@test
@mostly_waits
def a_server_finds_its_closed_door_its_broken_disk_and_its_broken_certificate(t):
    cluster, key, chain = LoopServers(t), t.path("key.pem"), t.path("chain.pem")
    make_certificate(key, chain, 90)
    cluster.start(1)  # a first start refuses a port that is taken
    cluster.runs[1].end()
    with socket.create_server((f"{cluster.network}.1", PORT + 7)):
        cluster.start(1, "--probe-period", "1s", "--tls-certificate", chain, "--tls-key", key)
        wait_finding(cluster, "door-closed")
    wait_finding(cluster, "door-closed", False)

    def blocks(probe):
        try:
            os.mkdir(probe)
        except FileExistsError:
            return False
        return True
    for name, cause in (("probe", "/probe"), ("door-probe", "stores nothing")):
        probe = t.path(f"server-1/data/storage/{name}")
        wait_until(lambda: blocks(probe), "the node has removed its probe")
        wait_finding(cluster, "probe-fails")
        check(cause in cluster.status()["reason"], cluster.status()["reason"])
        os.rmdir(probe)
        wait_finding(cluster, "probe-fails", False)

    write_bytes(key, b"no key")
    wait_finding(cluster, "certificate-unloadable")
    status = cluster.status()
    check_equal((status["health"], status["files"]), ("ok", 0), status["reason"])


@test
@mostly_waits
def the_health_warns_of_a_repair_that_would_not_fit(t):
    cluster = LoopServers(t)
    for number in (1, 2, 3):
        cluster.start(number, "--capacity", "100M")
    cluster.wait_whole()
    local = write_bytes(t.path("file"), make_bytes(MIB))
    for number in range(108):
        if number == 60:
            check("repair-would-not-fit" not in cluster.ctl("health").out, "it warns too early")
        cluster.ctl("put", local, f"/{number}")
    wait_finding(cluster, "repair-would-not-fit")
    cluster.start(4, "--capacity", "200M")
    wait_finding(cluster, "repair-would-not-fit", False)
