"""Each kind of client learns the heads, and remembers them for its next process."""
import glob
import os
import socket

import msgpack
from crc32c import crc32c

from gateway_client import log_in_administrator
from marks import about_failures, shows
from mounting import Mount
from python_client import PROGRAM
from python_package import PYTHON, client_of, run, with_package
from support import (Run, brokers_of, check, check_equal, key_of, read_bytes, test, wait_until,
                     write_bytes)

about_failures.whole_file(__name__)

VOTER = 2  # messages/raft.h


class LaterHeads:
    """Replaces the only head of a cluster by one with a new address."""

    def __init__(self, t, cluster):
        self.t, self.cluster, self.runs = t, cluster, []
        self.broker = brokers_of(cluster)[0]
        self.address = f"127.{os.getpid() % 250 + 1}.{os.getpid() // 250 % 250}"

    def ctl(self, *arguments):
        return self.cluster.ctl("--broker", self.broker, *arguments)

    def heads(self):
        return self.ctl("--json", "head", "list").report["heads"]

    def add(self):
        number = len(self.runs) + 2
        broker = f"tcp://{self.address}.{number}:9600"
        settings = os.path.join(self.cluster.directory, "conf", "head-1.conf")
        self.runs.append(Run([os.path.join(self.t.bin, "dfsd"), "head", "--config", settings,
                              "--listen", broker, "--data", self.t.path(f"head-{number}"),
                              "--log-file", self.t.path(f"head-{number}.log"),
                              "--join", self.broker], self.t.directory,
                             os.environ | self.cluster.of_processes))
        self.t.at_end(self.runs[-1].end)
        wait_until(lambda: [head["standing"] for head in self.heads()] == [VOTER] * 2, "two heads")
        self.broker = broker

    def remove_older(self):
        older, newer = sorted(head["head"] for head in self.heads())
        self.ctl("head", "transfer", str(newer))
        self.ctl("head", "remove", str(older))
        if len(self.runs) > 1:
            self.runs[-2].end()
        else:
            self.cluster.kill_at_once(["head-1"])


def book_name(broker):
    return f"{crc32c(broker.encode() + b' ')}.heads"


def heads_in(directory):
    """What the books below this directory know."""
    known = set()
    for path in glob.glob(f"{directory}/known-heads/*.heads"):
        with open(path, "rb") as file:
            known.update(msgpack.unpack(file)["heads"])
    return known


def dead_ends(t, silent, refusing):
    """Addresses of sockets that never answer, and of some that do not listen."""
    sockets = [socket.socket() for _ in range(silent + refusing)]
    for number, each in enumerate(sockets):
        t.at_end(each.close)
        each.bind(("127.0.0.1", 0))
        if number < silent:
            each.listen()
    return [f"tcp://127.0.0.1:{each.getsockname()[1]}" for each in sockets]


def readers_of(t, cluster, brokers, name, state=None):
    """dfsctl and both Python clients, by their state directories. Each call is a new process."""
    keys = f'cluster-key = "{key_of(cluster)}"' if cluster.secure else "insecure = true"
    settings = write_bytes(t.path(f"{name}.conf"), f"broker = {brokers}\n{keys}\n".encode())
    token = cluster.ctl("--quiet", "token", "create").out.strip() if cluster.secure else ""
    commands = {"dfsctl": [os.path.join(t.bin, "dfsctl"), "cat", "/f"],
                "single": [PYTHON, PROGRAM, "get", "/f", "-"],
                "package": [PYTHON, "-P", "-m", "zdfs", "get", "/f", "-"]}

    def reader(kind):
        environment = with_package(t, {"DFS_CONFIG": settings, "DFS_TICKET": token,
                                       "DFS_CACHE_SIZE": "0",
                                       "XDG_STATE_HOME": state or t.path(kind)})
        return lambda: run(t, *commands[kind], environment=environment).out
    return {t.path(f"{kind}/zdfs"): reader(kind) for kind in commands}


def check_all_read(readers, content):
    for state, read in readers.items():
        check_equal(read(), content, f"what the client with {state} reads")


@test
@shows("deploy/manual/use/heads.md")
def each_client_outlives_all_heads_that_it_was_given(t):
    def prepare(cluster):
        cluster.of_processes["STATE_DIRECTORY"] = t.path("gateway")
    cluster = t.cluster(prepare, storages=1, replicas=1, gateways=1, agents=1, secure=True)
    cluster.put_bytes(b"kept", "/f")
    readers = readers_of(t, cluster, brokers_of(cluster), "client")
    lasting, heads = client_of(t, cluster), LaterHeads(t, cluster)
    daemons = [t.path("gateway"), *(f"{cluster.directory}/data/{name}"
                                    for name in ("storage-1", "agent-1"))]
    for _ in range(2):
        heads.add()
        check_all_read(readers, "kept")
        lasting.stat("/f")
        cluster.ctl("ls", "/")
        wait_until(lambda: all(heads.broker in heads_in(each) for each in daemons),
                   "that the idle daemons learn the new head")
        heads.remove_older()
    check_all_read(readers, "kept")
    for state in readers:
        check_equal(heads_in(state), {heads.broker}, f"the heads in {state}")
    check_equal(lasting.read("/f"), b"kept", "what a Python client reads that has run all the time")
    check(heads.broker in cluster.ctl("--timeout", "60s", "cluster", "status").out, "the status")
    alone = cluster.begin("ls", "/", "--find-heads=false")
    check_equal(alone.wait(), 4, "the status of a client that must not use other heads")

    for name in ("gateway-1", "storage-1", "agent-1"):
        cluster.stop(name)
        cluster.start(name)
    content = bytes(1 << 17)
    log_in_administrator(cluster).ask("PUT", "/api/v1/files/new", content, wanted=201)
    check(cluster.get_bytes("/new") == content, "the restarted node has other bytes")
    cluster.ctl("node", "create", "--host", "agent-1")


@test
def a_mount_and_clients_without_a_home_follow_the_heads(t):
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    cluster.put_bytes(b"kept", "/f")
    [first] = brokers_of(cluster)
    mount, heads = Mount(cluster, "attributes-last=0"), LaterHeads(t, cluster)
    homeless = readers_of(t, cluster, [first], "client", write_bytes(t.path("no-folder"), b""))
    dfsctl, single, _ = homeless.values()
    t.at_end(lambda: os.unlink(f"/var/tmp/zdfs-{os.geteuid()}/{book_name(first)}"))
    # Each one reads what the other has learned.
    for learns in (dfsctl, single):
        heads.add()
        learns()
        check_equal(read_bytes(mount / "f"), b"kept", "what the mount reads")
        heads.remove_older()
    check_all_read(homeless, "kept")
    write_bytes(mount / "new", b"new")
    check_equal(heads.ctl("cat", "/new").out, "new", "what the mount has written")


@test
def a_client_finds_its_cluster_among_many_wrong_addresses(t):
    cluster, other = (t.cluster(storages=1, replicas=1, secure=True) for _ in range(2))
    cluster.put_bytes(b"own", "/f")
    other.put_bytes(b"other", "/f")
    own = brokers_of(cluster)
    # One after the other, the silent ones alone would take longer than a client waits.
    readers = readers_of(t, cluster, brokers_of(other) + dead_ends(t, 100, 150) + own, "many")
    check_all_read(readers, "own")
    for state in readers:
        [book] = glob.glob(f"{state}/known-heads/*")
        with open(book, "rb") as file:
            check_equal([msgpack.unpack(file)["first"]], own, "where the next command begins")
    check_all_read(readers, "own")


@test
def a_learned_address_that_another_cluster_has_taken_is_not_used(t):
    cluster, other = (t.cluster(storages=1, replicas=1, secure=False) for _ in range(2))
    cluster.put_bytes(b"own", "/f")
    other.put_bytes(b"other", "/f")
    # The settings name only a dead head, and the book has the other cluster before the own one.
    readers = readers_of(t, cluster, gone := dead_ends(t, 0, 1), "client")
    book = {"configured": gone, "keys": [], "cluster": cluster.status()["cluster"], "stamp": 2,
            "heads": brokers_of(other) + brokers_of(cluster), "first": brokers_of(other)[0]}
    for state in readers:
        os.makedirs(f"{state}/known-heads", 0o700, exist_ok=True)
        write_bytes(f"{state}/known-heads/{book_name(gone[0])}", msgpack.packb(book))
    check_all_read(readers, "own")
    for state in readers:
        check_equal(heads_in(state), set(brokers_of(cluster)), f"the heads in {state}")
