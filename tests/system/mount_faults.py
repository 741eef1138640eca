"""Mounts on several hosts, and mounts whose cluster or process fails."""
import errno
import fcntl
import os
import re
import signal

from marks import about_failures, mostly_waits, shows
from mounting import Mount, fails_with, opened
from network import HostCluster
from support import MIB, check, check_equal, make_bytes, read_bytes, test, wait_until, write_bytes

about_failures.whole_file(__name__)

AT_ONCE = fcntl.LOCK_EX | fcntl.LOCK_NB


@test
@shows("deploy/manual/use/mount.md")
def mounted_on_two_hosts_files_locks_and_appends_agree(t):
    cluster = HostCluster(t)
    one, other = (
        Mount(cluster, prefix=["nsenter", f"--net=/run/netns/{cluster.network.space(host)}"])
        for host in cluster.clients)
    for seed in range(20):
        data = make_bytes(5000 + seed % 3, seed)
        write_bytes(one / ("new" if seed % 2 else "f"), data)
        if seed % 2:
            os.rename(one / "new", one / "f")
        check(read_bytes(other / "f") == data, f"version {seed} on the other host")
    for lock in (fcntl.flock, fcntl.lockf):
        with opened(one / "f") as here, opened(other / "f") as there:
            lock(here, fcntl.LOCK_EX)
            with fails_with(errno.EAGAIN):
                lock(there, AT_ONCE)
            lock(here, fcntl.LOCK_UN)
            lock(there, AT_ONCE)
    write_bytes(one / "count", b"0")
    runs = [mount.begin(f"""for i in $(seq 300); do echo "line $i of host {name}" >> log; done
        for i in $(seq 20); do flock f sh -c 'n=$(cat count); echo $((n + 1)) > count'; done""")
            for name, mount in zip("ab", (one, other))]
    for run in runs:
        run.finish()
    lines = [f"line {i + 1} of host {name}" for i in range(300) for name in "ab"]
    check_equal(sorted(read_bytes(one / "log").decode().splitlines()), sorted(lines), "lines")
    check_equal(read_bytes(other / "count"), b"40\n", "increments under a lock")


@test
@mostly_waits
def mounted_programs_can_end_while_the_cluster_is_away(t):
    cluster = t.cluster(storages=1, replicas=1)
    patient, impatient = Mount(cluster, "patience=1h"), Mount(cluster, "patience=5s")
    write_bytes(patient / "f", b"kept")
    cluster.freeze("head-1")
    victim, survivor = patient.begin("exec mkdir d"), patient.begin("exec cat f")
    with fails_with(errno.EIO):
        read_bytes(impatient / "f")
    patient.run("df .; ls -l ..")
    check(not patient.listed()["status"]["connected"], "mount list tells of the outage")
    os.kill(victim.process.pid, signal.SIGKILL)
    victim.wait(60)
    cluster.thaw("head-1")
    check_equal(survivor.finish().out, "kept", "what the waiting program read")


@test
@mostly_waits
def a_directory_has_its_last_answer_after_the_kernel_has_evicted_it(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster, "patience=1h", "leases=off")
    mount.run("mkdir -p kept/below renamed removed moved replaced")
    wanted = mount.run("stat -c %i kept/below renamed moved").out
    mount.evict_names()
    cluster.ctl("mv", "/moved", "/moved-there")
    cluster.ctl("rm", "-r", "/replaced")
    cluster.put_bytes(b"", "/replaced")
    mount.run("mv renamed renamed-here; rmdir removed; test -d moved-there; test -f replaced")
    mount.evict_names()
    cluster.freeze("head-1")
    former = [mount.begin(f"exec test -d {name}")
              for name in ("renamed", "removed", "moved", "replaced")]
    wait_until(lambda: not mount.listed()["status"]["connected"], "the outage", 60)
    for _ in range(2):  # the kernel also evicts what it has from a last answer
        got = mount.run("stat -c %i kept/below renamed-here moved-there", seconds=60).out
        check_equal(got, wanted, "the last answers")
        mount.evict_names()
    cluster.thaw("head-1")
    for run in former:
        run.finish(1)


@test
@mostly_waits
def a_directory_that_may_be_gone_has_no_last_answer(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount = Mount(cluster, "patience=1h", "leases=off", "attributes-last=10s")
    mount.run("mkdir -p a/d b/d b/e full/d held; ! rmdir full")
    held = os.open(mount / "held", os.O_RDONLY)
    t.at_end(lambda: os.close(held))
    cluster.ctl("rm", "-r", "/held")
    wait_until(lambda: os.fstat(held).st_nlink == 0, "the news of the removal", 60)
    mount.run("stat a/d b/d b/e")  # without cached names, the changes would wait in their look-ups
    cluster.freeze("head-1")

    def waiting():
        return sorted(each["call"] for each in mount.listed()["status"]["waits"])
    # The kernel looks up the target of any other rename first.
    exchange = "import ctypes; ctypes.CDLL(None).renameat2(-100, b'b/d', -100, b'b/e', 2)"
    changes = [mount.begin("exec rmdir a/d"),
               mount.begin(f'exec /usr/bin/python3 -I -c "{exchange}"')]
    wait_until(lambda: waiting() == ["rename", "rmdir"], "the changes at the heads", 60)
    for run in changes:
        run.process.kill()
        run.wait(60)
    mount.evict_names()
    doubted = [mount.begin(f"exec test -d {name}") for name in ("a/d", "b/d", "b/e", "held")]
    wait_until(lambda: not mount.listed()["status"]["connected"], "the outage", 60)
    mount.run("test -d full", seconds=60)  # the heads have refused its removal
    wait_until(lambda: waiting() == ["lookup"] * len(doubted), "the look-ups", 60)
    mount.evict_names()
    mount.run("test -d full/d", seconds=60)
    check(all(run.running() for run in doubted), "a name in doubt has got an answer")
    cluster.thaw("head-1")


@test
@mostly_waits
def mounted_programs_are_released_when_the_mount_freezes(t):
    cluster = t.cluster(storages=1, replicas=1)
    mount, data = Mount(cluster, "patience=5s"), make_bytes(5 * MIB)
    write_bytes(mount / "f", data)
    os.kill(mount.pid, signal.SIGSTOP)
    cluster.begin_shell(f"cmp {mount / 'f'} {write_bytes(t.path('f'), data)}").finish()
    check(cluster.get_bytes("/f") == data, "the closed file")


@test
@mostly_waits
def mounted_writes_under_a_lost_lock_never_arrive(t):
    cluster = t.cluster(storages=1, replicas=1, settings="[head]\nmount-lease = 3s\n")
    one, other = Mount(cluster), Mount(cluster)
    holder = one.begin(f"""exec python3 -c '
import fcntl, os, time
file = os.open("f", os.O_RDWR | os.O_CREAT)
fcntl.flock(file, fcntl.LOCK_EX)
print("locked", flush=True)
while not os.path.exists("{t.path('go')}"):
    time.sleep(0.05)
os.write(file, b"late")
os.fsync(file)'""")
    wait_until(lambda: "locked" in holder.out, "the lock")
    with one.frozen():
        other.run("flock f sh -c 'echo next > f'")
    write_bytes(t.path("go"), b"")
    check(f"Errno {errno.EIO}" in holder.finish(1).err, f"the holder says {holder.err}")
    check_equal(read_bytes(one / "f"), b"next\n", "the file")


@test
def a_busy_mount_moves_to_the_broker_of_the_leader(t):
    cluster = t.cluster(heads=3, storages=1, replicas=1, secure=True)
    mount = Mount(cluster, "leases=off")  # so each look-up is a request
    cluster.ctl("head", "transfer", str(cluster.head_number("head-3")))

    def bytes_to_leader():
        address = cluster.setting(cluster.leader(), "listen").removeprefix("tcp://")
        sockets = cluster.begin_shell(f"ss -HOtinp dst {address}").finish().out
        return sum(map(int, re.findall(rf"pid={mount.pid},.*bytes_sent:(\d+)", sockets)))

    def requests_go_there():
        before = bytes_to_leader()
        for number in range(200):
            check(not os.path.exists(mount / f"{number % 2}"), "a file that nobody made")
        return bytes_to_leader() - before > 200 * 100

    wait_until(requests_go_there, "requests at the broker of the leader")
