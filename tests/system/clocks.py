"""Clocks that are wrong: of a head for some seconds, and of whoever asks."""
import os
import signal
import struct
import time

from marks import about_failures, keeps_history, mostly_waits
from network import HostCluster
from people import administrator
from s3_client import S3, s3_cluster, s3_of
from support import check, check_equal, test, wait_until

about_failures.whole_file(__name__)

YEAR_MS = 365 * 86_400_000
MINUTE_MS = 60_000


class Clock:
    """The clock on the wall of processes that are started with environment()."""

    def __init__(self, t, name):
        self.path = os.path.join(t.memory, f"clock-{name}")
        self.library = os.path.join(t.bin, "libdfs_clock.so")
        check(os.path.exists(self.library), f"{self.library} is not built")
        self.set(0)

    def set(self, ahead_ms, suspended_ms=0):
        """How far it is ahead, and for how long the machine was suspended."""
        with open(self.path, "r+b" if os.path.exists(self.path) else "wb") as file:
            file.write(struct.pack("<qq", ahead_ms, suspended_ms))

    def environment(self):
        return {"LD_PRELOAD": self.library, "DFS_CLOCK_FILE": self.path}


def with_clocks(t, cluster):
    """Starts each head again with a clock of its own."""
    clocks = {}
    heads = [name for name in cluster.names if name.startswith("head-")]
    for name in heads:
        clocks[name] = Clock(t, name)
        cluster.stop(name)
        cluster.of_processes.update(clocks[name].environment())
        cluster.start(name)
        cluster.wait_heads(len(heads))
    for variable in ("LD_PRELOAD", "DFS_CLOCK_FILE"):
        del cluster.of_processes[variable]
    return clocks


def modified_ms(cluster, path):
    return cluster.ctl("--json", "stat", path).report["modified_ms"]


def off_ms(cluster, name):
    number = cluster.head_number(name)
    heads = cluster.status()["heads"]["heads"]
    return next(head["clock_off_ms"] for head in heads if head["head"] == number)


def now_ms():
    return time.time() * 1000


@test
@keeps_history
def a_leader_whose_clock_is_a_year_ahead_for_5_s_leaves_nothing_behind(t):
    cluster = t.cluster(heads=3, storages=1, replicas=1)
    clocks = with_clocks(t, cluster)
    cluster.put_bytes(b"kept", "/kept")
    cluster.ctl("rm", "/kept")
    wrong = cluster.leader()
    clocks[wrong].set(YEAR_MS)
    until = time.monotonic() + 5
    number = 0
    while time.monotonic() < until:
        cluster.put_bytes(b"x", f"/made-{number}")
        number += 1
    check(number > 0, "nothing was made meanwhile")
    wait_until(lambda: abs(off_ms(cluster, wrong) - YEAR_MS) < MINUTE_MS, "the status names it")
    wait_until(lambda: cluster.leader() != wrong, "a head whose clock is right leads")
    clocks[wrong].set(0)
    cluster.put_bytes(b"x", "/afterwards")
    for path in [f"/made-{i}" for i in range(number)] + ["/afterwards"]:
        off = modified_ms(cluster, path) - now_ms()
        check(abs(off) < MINUTE_MS, f"{path} is dated {off / 1000:.0f} s off")
    cluster.ctl("undelete", "/kept")
    check_equal(cluster.get_bytes("/kept"), b"kept", "what was removed before")
    wait_until(lambda: abs(off_ms(cluster, wrong)) < 1000, "the clock is right again", 30)


@test
def a_clock_that_is_a_year_behind_matters_as_little(t):
    cluster = t.cluster(heads=3, storages=1, replicas=1)
    clocks = with_clocks(t, cluster)
    wrong = cluster.leader()
    clocks[wrong].set(-YEAR_MS)
    wait_until(lambda: cluster.leader() != wrong, "another head leads")
    cluster.put_bytes(b"x", "/file")
    check(abs(modified_ms(cluster, "/file") - now_ms()) < MINUTE_MS, "the file is dated wrong")


@test
@keeps_history
def the_only_head_is_not_misled_for_a_moment_either(t):
    cluster = t.cluster(heads=1, storages=1, replicas=1)
    clock = with_clocks(t, cluster)["head-1"]
    cluster.put_bytes(b"kept", "/kept")
    cluster.ctl("rm", "/kept")
    clock.set(YEAR_MS)
    cluster.put_bytes(b"x", "/file")
    time.sleep(5)  # as long as the clock is wrong
    cluster.put_bytes(b"x", "/file")
    clock.set(0)
    check(abs(modified_ms(cluster, "/file") - now_ms()) < MINUTE_MS, "the file is dated wrong")
    cluster.ctl("undelete", "/kept")


@test
def a_client_whose_clock_is_wrong_need_not_log_in_again(t):
    """Its ticket is judged by the time of the heads."""
    cluster = t.cluster(heads=1, storages=1, replicas=1, secure=True)
    clock = Clock(t, "client")
    cluster.environment.update(clock.environment())
    for ahead in (0, YEAR_MS, -YEAR_MS):
        clock.set(ahead)
        cluster.ctl("ls", "/")
        cluster.put_bytes(b"x", "/file")
        check_equal(cluster.get_bytes("/file"), b"x", f"with a clock that is {ahead} ms ahead")


@test
def s3_answers_503_while_the_heads_doubt_their_clock(t):
    cluster = s3_cluster(t)
    s3 = s3_of(administrator(cluster))
    s3.put("/bucket")
    head, gateway = with_clocks(t, cluster)["head-1"], Clock(t, "gateway")
    cluster.stop("gateway-1")
    cluster.of_processes.update(gateway.environment())
    cluster.start("gateway-1")
    s3 = S3(cluster.s3_url(), s3.access_key, s3.secret)
    wrong = S3(s3.url, s3.access_key, "not the secret")

    def outcome(client, age_ms=0):
        answer = client.send(client.sign("GET", "/bucket", age=age_ms // 1000), None)
        return answer.status

    check_equal((outcome(s3), outcome(s3, 60 * MINUTE_MS)), (200, 403), "with right clocks")
    # All machines wake up after days. The heads follow their clock only after a minute.
    for ahead in (YEAR_MS, 3 * 24 * 60 * MINUTE_MS, -YEAR_MS):
        head.set(ahead)
        gateway.set(ahead)
        check_equal((outcome(s3, -ahead), outcome(wrong, -ahead)), (503, 403), f"{ahead} ms ahead")
        check_equal(outcome(s3), 503, "for a client whose clock did not move")
    head.set(0)
    gateway.set(0)
    wait_until(lambda: (outcome(s3), outcome(s3, 60 * MINUTE_MS)) == (200, 403), "right clocks")


@test
@mostly_waits
def a_leader_that_was_suspended_answers_nothing_old(t):
    cluster = HostCluster(t)
    clocks = {name: Clock(t, name) for name in cluster.names}
    for name, clock in clocks.items():
        cluster.stop(name)
        cluster.of_processes = clock.environment()
        cluster.launch(name)
        cluster.wait_heads(3)
    for attempt in range(3):
        leader = cluster.leader()
        cluster.network.part([leader], [name for name in clocks if name != leader])
        process = cluster.processes[leader].process
        process.send_signal(signal.SIGSTOP)
        begun = time.monotonic()
        cluster.ctl("mkdir", f"/new-{attempt}")  # another head leads
        asked = cluster.begin("--broker", cluster.broker(leader), "--find-heads=false",
                              "--timeout", "2s", "stat", f"/new-{attempt}")
        time.sleep(0.3)
        # By a clock that stood still, it leads for some moments yet.
        clocks[leader].set(0, int((time.monotonic() - begun) * 1000))
        process.send_signal(signal.SIGCONT)
        check_equal(asked.wait(30), 4, f"the status of an answer that nobody can know: {asked.out}")
        cluster.network.heal()
        cluster.wait_heads(3)
