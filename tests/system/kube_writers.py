"""A volume for one node or one pod has one writer. The test plays kubelet on two nodes."""
import copy
import errno
import glob
import os
import signal

from kube_csi import Plugin
from kube_driver import KUBELET, Driver
from kube_machine import Machine, Switch, ip
from marks import mostly_waits
from mounting import children_of, fails_with, opened, send
from support import MIB, Skipped, check, check_equal, read_bytes, test, wait_until, write_bytes

ONE_POD, ONE_NODE = {"mode": "SINGLE_NODE_SINGLE_WRITER"}, {"mode": "SINGLE_NODE_MULTI_WRITER"}


def two_nodes(t):
    first = Driver(t)
    first.give_secret()
    second = copy.copy(first)
    second.machine = Machine(t, "second", 2).boot()
    second.machine.sh(f"mkdir -p {KUBELET}/plugins_registry {KUBELET}/pods")
    second.node = Plugin(lambda: second.machine.outside(f"{KUBELET}/plugins/zdfs.csi/csi.sock"))
    second.start_node()
    return first, second


def check_is_fenced(driver, volume, pod, top):
    with fails_with(errno.EIO):
        os.mkdir(f"{top}/late")
    check("delete the pod" in driver.condition(volume, pod), f"the condition of {pod}")


@test
@mostly_waits
def a_new_publish_fences_the_former_writer_of_a_volume(t):
    with Switch():
        first, second = two_nodes(t)
        volume = first.create("for-a-node")
        a, b = (first.publish(volume, pod, **ONE_NODE) for pod in "ab")
        reader = second.publish(volume, "reader", readonly=True, **ONE_NODE)
        write_bytes(f"{a}/file", b"a")
        write_bytes(f"{b}/file", b"b")
        with first.machine.cut_off():
            c = second.publish(volume, "c", **ONE_NODE)
            write_bytes(f"{c}/file", b"c")
        check_is_fenced(first, volume, "a", a)
        first.node.refuses("NodePublishVolume", first.wish(volume, "a", **ONE_NODE),
                           "PERMISSION_DENIED", "sole writer")
        check_equal(read_bytes(f"{reader}/file"), b"c", "what a reader sees")
        check_equal(read_bytes(first.publish(volume, "d", **ONE_NODE) + "/file"), b"c", "the file")
        check_is_fenced(second, volume, "c", c)

        volume = first.create("for-a-pod")
        forced = first.publish(volume, "forced", flags=["write-back"], **ONE_POD)
        first.publish(volume, "forced", flags=["write-back"], **ONE_POD)
        os.mkdir(f"{forced}/own")
        write_bytes(f"{forced}/own/file", b"closed")
        successor = first.publish(volume, "successor", **ONE_POD)
        check_is_fenced(first, volume, "forced", forced)
        first.unpublish(volume, "forced")
        check_equal(read_bytes(f"{successor}/own/file"), b"closed", "the last file of the pod")


@test
@mostly_waits
def old_and_new_pods_follow_the_address_in_the_secret(t):
    with Switch():
        driver = Driver(t)
        driver.give_secret()
        volume = driver.create("site")
        with opened(driver.publish(volume, "old") + "/file") as file:
            with driver.cluster.down():
                ip("address add 10.77.0.2/24 dev switch")
                driver.machine.sh(f"ip route add unreachable {driver.cluster.address}")
                driver.cluster.address = "10.77.0.2"
            driver.give_secret()
            new = driver.publish(volume, "new")
            os.write(file, b"moved")
        check_equal(read_bytes(f"{new}/file"), b"moved", "what the new pod reads")


class Database:
    """PostgreSQL in a pod. Its processes have a namespace of their own, so one kill ends all."""

    def __init__(self, driver, volume, pod):
        programs = glob.glob("/usr/lib/postgresql/*/bin/pgbench")
        if not programs:
            raise Skipped("needs the package postgresql")
        self.driver, self.volume, self.pod, self.server = driver, volume, pod, None
        driver.publish(volume, pod, **ONE_POD)
        self.environment = {"PATH": os.path.dirname(max(programs)) + ":/usr/bin:/bin",
                            "PGDATA": f"{KUBELET}/pods/{pod}/data", "PGHOST": "127.0.0.1",
                            "PGDATABASE": "postgres"}

    def begin(self, *command, before=()):
        user = "setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"
        return self.driver.machine.begin(*before, *user, *command, environment=self.environment)

    def run(self, *command):
        return self.begin(*command).finish(seconds=900).out.strip()

    def count(self, query):
        return int(self.run("psql", "-Atc", query))

    def start(self):
        self.server = self.begin("postgres", "-k", "", "-c", "shared_buffers=2MB",
                                 before=("unshare", "--pid", "--ipc", "--fork"))

        def is_ready():
            check(self.server.running(), f"PostgreSQL has ended: {self.server.err}")
            return "ready to accept connections" in self.server.err
        wait_until(is_ready, "the start of PostgreSQL", 900)

    def kill(self):
        for launcher in children_of(self.server.process.pid):
            send(children_of(launcher), signal.SIGKILL)
        self.server.wait(300)

    def transactions(self):
        return self.count("select count(*) from pgbench_history")

    def check_books(self):
        total = self.count("select coalesce(sum(delta), 0) from pgbench_history")
        for table in "accounts", "tellers", "branches":
            check_equal(self.count(f"select sum({table[0]}balance) from pgbench_{table}"), total,
                        f"the sum of the {table}")
        self.run("pg_amcheck", "--install-missing", "--heapallindexed", "--table=pgbench_*")


def move(former, driver, pod, by_force):
    """A pod that was deleted by force still runs when its node is back."""
    before = former.transactions()
    load = former.begin("pgbench", "--no-vacuum", "--client=2", "--time=3000")
    wait_until(lambda: former.transactions() > before + 50, "transactions", 600)
    confirmed = former.transactions()
    with former.driver.machine.cut_off():
        if not by_force:
            former.kill()
            former.driver.unpublish(former.volume, former.pod)
        successor = Database(driver, former.volume, pod)
        successor.start()
        check(successor.transactions() >= confirmed, "confirmed transactions are missing")
        successor.run("pgbench", "--no-vacuum", "--client=2", "--transactions=50")
    if by_force:
        load.wait(300)
        former.kill()
        former.driver.unpublish(former.volume, former.pod)
    wait_until(lambda: not former.driver.machine.mount_processes(), "the former mount's end", 300)
    confirmed = successor.transactions()
    successor.kill()
    successor.start()
    check("automatic recovery" in successor.server.err, "PostgreSQL has made no crash recovery")
    check_equal(successor.transactions(), confirmed, "the transactions after the recovery")
    successor.check_books()
    return successor


@test
@mostly_waits
def postgresql_moves_five_times_between_nodes_that_are_cut_off(t):
    with Switch():
        nodes = two_nodes(t)
        database = Database(nodes[0], nodes[0].create("db", 1024 * MIB), "pod-0")
        database.run("initdb", "--data-checksums", "--wal-segsize=1", "--no-sync")
        database.start()
        database.run("pgbench", "--initialize", "--quiet")
        for number in range(1, 6):
            database = move(database, nodes[number % 2], f"pod-{number}", by_force=number % 2 == 0)
        t.note(f"5 moves, {database.transactions()} transactions")
