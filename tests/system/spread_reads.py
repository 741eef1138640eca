"""With spread-reads, all heads answer reads, and each answer has all acknowledged changes."""
from gateway_client import answers_counted, log_in_administrator
from marks import about_failures
from support import check_equal, test, wait_until

HEADS = {"monitor/1", "monitor/2", "monitor/3"}
READS = 100  # each head gets 32 in a row


def spreading_cluster(t):
    return t.cluster(heads=3, storages=1, replicas=1, gateways=1, secure=True,
                     settings="[gateway]\nspread-reads = true\n")


def write_and_read(browser):
    for number in range(READS):
        content = b"version %d" % number
        browser.api("PUT", "files", "/file", body=content, wanted=None)
        check_equal(browser.api("GET", "files", "/file").body, content, "the content")


@test
def all_heads_answer_the_reads_of_a_gateway_and_of_dfsctl(t):
    cluster = spreading_cluster(t)
    admin = log_in_administrator(cluster)
    write_and_read(admin)
    wait_until(lambda: set(answers_counted(admin, "OpenFile")) == HEADS, "opens on all heads")
    cluster.ctl("mkdir", "-p", *(f"/tree/{number}" for number in range(READS)))
    found = cluster.ctl("--spread-reads", "find", "/tree").out.split()
    check_equal(len(found), READS + 1, "directories found")
    wait_until(lambda: set(answers_counted(admin, "List")) == HEADS, "lists on all heads")


@test
@about_failures
def spread_reads_go_on_while_a_head_is_frozen_or_dead(t):
    cluster = spreading_cluster(t)
    admin = log_in_administrator(cluster)
    leader = cluster.leader()
    follower = next(f"head-{i}" for i in (3, 2) if f"head-{i}" != leader)
    cluster.freeze(follower)
    write_and_read(admin)
    cluster.thaw(follower)
    cluster.kill(leader)
    write_and_read(admin)
