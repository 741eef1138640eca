"""The worker of a mount is killed, stopped and upgraded while programs use the mount."""
import contextlib
import ctypes
import errno
import fcntl
import os
import random
import re
import shutil
import signal
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import keeper_work
from marks import about_failures, mostly_waits, release, shows
from mounting import Mount, fails_with, need_fuse, opened, token_for_others
from support import (ROOT, Failed, Skipped, check, check_equal, is_alive, read_bytes, test,
                     wait_until, write_bytes)

sys.path.append(os.path.join(ROOT, "tests"))
from differential.one_mount import OneMount  # noqa: E402
from differential.runner import Runner  # noqa: E402

about_failures.whole_file(__name__)

MODES = {"default": [], "write-back": ["write-back"]}
SECONDS = 300
FULL_KILLS = 100
PTRACE_SEIZE, PTRACE_INTERRUPT = 0x4206, 0x4207
ALL_THREADS = 0x40000000  # __WALL of waitpid(2)


def small_cluster(t, **options):
    """On a slow machine, the session must outlast the pauses of the test."""
    return t.cluster(storages=1, replicas=1, settings="[head]\nmount-lease = 60s\n", **options)


def end_worker(mount, how=signal.SIGKILL):
    """Returns when a successor runs."""
    worker = mount.pid
    os.kill(worker, how)
    wait_until(lambda: worker not in (mount.workers() or [worker]), "a successor", SECONDS)


def own_program(t):
    """A copy of mount.zdfs that a test may replace."""
    os.makedirs(t.path("sbin"), exist_ok=True)
    return shutil.copy(os.path.join(t.bin, "mount.zdfs"), t.path("sbin"))


def install(program, content):
    """As dpkg does it."""
    os.chmod(write_bytes(program + ".new", content), 0o755)
    os.rename(program + ".new", program)


def runs_installed(mount, program):
    with contextlib.suppress(FileNotFoundError):
        return os.path.samefile(f"/proc/{mount.listed()['status']['pid']}/exe", program)
    return False


def upgrade(mount, program):
    install(program, read_bytes(program))
    wait_until(lambda: runs_installed(mount, program), "the new program", SECONDS)


class Work:
    """The programs of keeper_work.py."""

    def __init__(self, t, mount):
        self.mount, self.stop = mount, t.path(f"stop-{mount.keeper}")
        self.top = f"work-{mount.keeper}"
        mount.run(f"mkdir {self.top}; printf 0 > {self.top}/counter")
        self.runs = [mount.begin(f"mkdir {self.top}/{place}; cd {self.top}/{place}; "
                                 f"exec python3 {keeper_work.__file__} {name} {self.stop}")
                     for place, name in enumerate(("appends", "names", "overwrites", "counts",
                                                   "counts"))]

    def rounds(self):
        for run in self.runs:
            check(run.running(), f"a program has ended: {run.err}")
        return [len(run.out.split()) for run in self.runs]

    def wait_for_progress(self):
        """A waiter for the lock may starve, so the two counters count as one."""
        def totals():
            *others, one, other = self.rounds()
            return [*others, one + other]
        before = totals()
        wait_until(lambda: all(map(int.__gt__, totals(), before)), "more rounds", SECONDS)

    def finish(self):
        write_bytes(self.stop, b"")
        lines, _, _, one, other = (len(run.finish(seconds=SECONDS).out.split())
                                   for run in self.runs)
        cluster = self.mount.cluster
        check_equal(int(cluster.get_bytes(f"/{self.top}/counter")), one + other, "the counter")
        check(cluster.get_bytes(f"/{self.top}/0/log")
              == b"".join(map(keeper_work.line, range(lines))), "the appends in the cluster")


@test
@shows("deploy/manual/use/mount.md")
def programs_notice_neither_kills_nor_upgrades_of_the_worker(t):
    cluster, program = small_cluster(t, secure=True), own_program(t)
    kills = FULL_KILLS if t.full else 4
    for options in MODES.values():
        mount = Mount(cluster, token_for_others(cluster), *options, program=program)
        work = Work(t, mount)
        for kill in range(kills):
            if kill % 4 != 3:  # else the successor dies while it takes over
                work.wait_for_progress()
            end_worker(mount)
        work.wait_for_progress()
        if options or t.full:
            upgrade(mount, program)
        work.finish()
        status = mount.listed()["status"]
        check(status["restarts"] >= kills, f"the status counts {status['restarts']} restarts")
        version = cluster.ctl("--version").out.split()[1]
        check_equal(status["version"], version, "the version")
        check_equal(cluster.ctl("mount", "list", mount.directory).out.splitlines()[1].split()[-2],
                    version, "the version in the table")
        cluster.ctl("umount", mount.directory)
        check(not is_alive(mount.keeper), "the keeper has ended")


@test
@mostly_waits
def the_keeper_stops_a_silent_worker_before_it_kills_it(t):
    """A debugger holds the worker. So the signals that it gets stay pending, also after its end."""
    mount = Mount(small_cluster(t))
    worker, ptrace = mount.pid, ctypes.CDLL(None).ptrace
    threads = sorted(map(int, os.listdir(f"/proc/{worker}/task")), key=worker.__eq__)
    for thread in threads:
        if ptrace(PTRACE_SEIZE, thread, None, None) != 0:
            raise Skipped("needs the right to trace a process")
        ptrace(PTRACE_INTERRUPT, thread, None, None)
    wait_until(lambda: worker not in (mount.workers() or [worker]), "a successor", SECONDS)
    pending = re.search(rb"ShdPnd:\s*(\w+)", read_bytes(f"/proc/{worker}/status")).group(1)
    for thread in threads:
        while os.WIFSTOPPED(os.waitpid(thread, ALL_THREADS)[1]):
            pass
    check(int(pending, 16) >> (signal.SIGSTOP - 1) & 1, "the worker got no SIGSTOP")
    mount.run("echo served > f")
    check(b"the worker was silent" in read_bytes(mount.log), "the log does not say why")


@test
@mostly_waits
def the_successor_of_a_stopped_worker_has_its_locks_writes_and_directories(t):
    cluster = small_cluster(t)
    mount, other = Mount(cluster), Mount(cluster, "leases=off")
    names = [f"{number:0200}" for number in range(400)]  # more than one read of the directory
    mount.run("mkdir d gone; echo old > d/z; cd d; xargs touch <<END\n" + "\n".join(names)
              + "\nEND")
    with opened(mount / "f") as held, opened(other / "f") as rival, \
            os.scandir(mount / "d") as listing, open(mount / "d/z", "rb", buffering=0) as reader:
        gone = os.open(mount / "gone", os.O_RDONLY)
        t.at_end(lambda: os.close(gone))
        os.rmdir(mount / "gone")
        path_only = os.open(write_bytes(mount / "path-only", b"12345"), os.O_PATH)
        t.at_end(lambda: os.close(path_only))
        seen = [next(listing).name]
        os.unlink(mount / f"d/{names[0]}")
        cluster.put_bytes(b"replaced", "/d/z")
        check_equal(read_bytes(mount / "d/z"), b"replaced", "the new content")
        fcntl.flock(held, fcntl.LOCK_EX)
        os.write(held, b"not committed")
        end_worker(mount, signal.SIGSTOP)
        check_equal(seen + [entry.name for entry in listing], [*names, "z"], "the listing")
        check_equal(reader.read(), b"old\n", "the content from before the put")
        check_equal(os.fstat(gone).st_nlink, 0, "the links of the removed directory")
        os.unlink(mount / "path-only")
        end_worker(mount)
        check_equal(os.fstat(path_only).st_size, 5, "the size of the removed file")
        with fails_with(errno.EAGAIN):
            fcntl.flock(rival, fcntl.LOCK_EX | fcntl.LOCK_NB)
        fcntl.flock(held, fcntl.LOCK_UN)
        fcntl.flock(rival, fcntl.LOCK_EX | fcntl.LOCK_NB)
        check_equal(os.pread(rival, 99, 0), b"not committed", "what the next holder reads")


@test
@mostly_waits
def a_successor_returns_a_lease_on_locks_that_the_heads_have_broken(t):
    cluster = small_cluster(t)
    mount, other = Mount(cluster), Mount(cluster, "leases=off")
    write_bytes(other / "f", b"")
    with opened(mount / "f") as here, opened(other / "f") as there:
        fcntl.lockf(here, fcntl.LOCK_EX, 1, 0)
        with mount.frozen():
            with contextlib.suppress(BlockingIOError):  # the broken lease locks the whole file
                fcntl.lockf(there, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, 1)
            os.kill(mount.pid, signal.SIGKILL)

        def gets_another_byte():
            with contextlib.suppress(BlockingIOError):
                return fcntl.lockf(there, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, 1) is None
            return False
        wait_until(gets_another_byte, "a lock beside the held one", 60)
        with fails_with(errno.EAGAIN):
            fcntl.lockf(there, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, 0)


@test
def a_successor_takes_back_what_the_kernel_keeps_under_a_lease(t):
    cluster = small_cluster(t)
    mount = Mount(cluster)
    mount.run("mkdir d; echo one > d/f; echo two > d/g; ls -l d")
    end_worker(mount)
    cluster.put_bytes(b"longer than before", "/d/f")
    cluster.ctl("rm", "/d/g")
    wait_until(lambda: os.stat(mount / "d/f").st_size == 18 and not os.path.exists(mount / "d/g"),
               "the changes of another client", 60)


@test
@mostly_waits
def changes_that_were_at_the_heads_when_the_worker_died_apply_once(t):
    cluster = small_cluster(t)
    plain, queued = (Mount(cluster, "attributes-last=1h", mode)
                     for mode in ("leases=off", "write-back"))
    go = t.path("go")
    pause = f"echo ready; until test -e {go}; do sleep 0.02; done"
    plain.run("mkdir a b; touch b/f")
    runs = [
        plain.begin(f"""exec python3 -c '
import os, time
file = os.open("log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
os.write(file, b"on")
print("ready", flush=True)
while not os.path.exists("{go}"):
    time.sleep(0.02)
os.write(file, b"ce")
os.fsync(file)'"""),
        plain.begin(f"cd b; ls f; {pause}; unlink f"),
        queued.begin(f"mkdir q; cd q; echo first > log; {pause}; mv log moved; "
                     "echo second >> moved; sync .")]
    victim = plain.begin(f"cd a; {pause}; exec mkdir d")
    wait_until(lambda: all("ready" in run.out for run in [*runs, victim]), "the programs", SECONDS)
    cluster.freeze("head-1")
    write_bytes(go, b"")
    for mount, calls in ((plain, 3), (queued, 1)):
        wait_until(lambda mount=mount, calls=calls:
                   len(mount.listed()["status"]["waits"]) >= calls, "the calls", 60)
    end_worker(plain)
    end_worker(queued)
    os.kill(victim.process.pid, signal.SIGKILL)
    victim.wait(60)  # although the successor waits for the heads
    cluster.thaw("head-1")
    for run in runs:
        run.finish()
    check_equal(cluster.get_bytes("/log"), b"once", "the append")
    check_equal(cluster.get_bytes("/q/moved"), b"first\nsecond\n", "the queued changes")


@test
@mostly_waits
def a_successor_repeats_ftruncate_with_the_rights_of_its_descriptor(t):
    cluster = small_cluster(t, secure=True)
    mount = Mount(cluster, token_for_others(cluster), "attributes-last=1h", "leases=off")
    go = t.path("go")
    run = mount.begin(f"""exec python3 -c '
import os, time
file = os.open("f", os.O_WRONLY | os.O_CREAT, 0o600)
os.write(file, b"lo")
print("ready", flush=True)
while not os.path.exists("{go}"):
    time.sleep(0.02)
os.write(file, b"nger")  # the truncation waits for this commit
os.setuid(1000)
os.ftruncate(file, 4)'""")
    wait_until(lambda: "ready" in run.out, "the program", SECONDS)
    cluster.freeze("head-1")
    write_bytes(go, b"")
    wait_until(lambda: mount.listed()["status"]["waits"], "the call", 60)
    end_worker(mount)
    cluster.thaw("head-1")
    run.finish()
    check_equal(cluster.get_bytes("/f"), b"long", "the file")


def die_before_the_answer(t, mount, call, has_applied, undo):
    """The heads apply the call while the worker stands still. Another machine then undoes it.
    Returns the result of the call. None: the thawed head was not ready for the request."""
    cluster, go = mount.cluster, t.path(f"go-{random.getrandbits(32):x}")
    run = mount.begin(f"""exec python3 -c '
import os, time
file = os.open("f", os.O_RDWR)
print("ready", flush=True)
while not os.path.exists("{go}"):
    time.sleep(0.02)
print(os.{call})'""")
    wait_until(lambda: "ready" in run.out, "the program", SECONDS)
    cluster.freeze("head-1")
    write_bytes(go, b"")
    wait_until(lambda: mount.listed()["status"]["waits"], "the call", 60)
    with mount.frozen():
        cluster.thaw("head-1")
        is_undone = False
        with contextlib.suppress(Failed):
            is_undone = wait_until(has_applied, "the change", 3)
        if is_undone:
            undo()
            os.kill(mount.pid, signal.SIGKILL)
    result = run.finish().out.split()[-1]
    if not is_undone:
        undo()
    return result if is_undone else None


@test
@mostly_waits
def a_successor_repeats_no_change_that_another_machine_has_undone(t):
    cluster = small_cluster(t)
    mount, other = (Mount(cluster, "leases=off", f"attributes-last={lasts}")
                    for lasts in ("1h", "0"))

    def state():
        return read_bytes(other / "f"), os.stat(other / "f").st_mode & 0o777

    def undo():
        os.chmod(write_bytes(other / "f", b"0123456789"), 0o644)

    undo()
    first = state()
    for call, result in (("ftruncate(file, 2)", "None"), ("posix_fallocate(file, 0, 20)", "None"),
                         ("copy_file_range(file, file, 3, 0, 5)", "3"),
                         ("fchmod(file, 0o600)", "None")):
        got = wait_until(lambda call=call: die_before_the_answer(
            t, mount, call, lambda: state() != first, undo), f"a death in {call}", SECONDS)
        check_equal((got, state()), (result, first), f"the result of {call}, and the file")


@test
def a_successor_commits_what_is_left_after_an_umount(t):
    cluster = small_cluster(t)
    mount = Mount(cluster)
    head = cluster.pid("head-1")
    with opened(mount / "f") as file:  # a child process would commit the file
        os.write(file, b"left")
        os.kill(head, signal.SIGSTOP)
        os.kill(mount.keeper, signal.SIGTERM)
        wait_until(lambda: mount.directory not in read_bytes("/proc/mounts").decode(), "umount")
        end_worker(mount)
        os.kill(head, signal.SIGCONT)
        wait_until(lambda: not is_alive(mount.keeper), "the end of the mount", SECONDS)
        check_equal(cluster.get_bytes("/f"), b"left", "the file")
        os.dup2(os.open(os.devnull, os.O_RDONLY), file)  # a close would fail


@test
@mostly_waits
def no_successor_runs_beside_a_worker_that_has_not_taken_its_signal_yet(t):
    mount = Mount(small_cluster(t))
    write_bytes(mount / "f", b"kept")
    worker = mount.pid
    os.kill(worker, signal.SIGSTOP)
    t.at_end(lambda: is_alive(worker) and os.kill(worker, signal.SIGKILL))
    wait_until(lambda: b"State:\tT" in read_bytes(f"/proc/{worker}/status"), "the worker stops")
    os.kill(worker, signal.SIGQUIT)  # it stays pending
    check_equal(read_bytes(mount / "f"), b"kept", "the file")
    check_equal(mount.listed()["status"]["restarts"], 1, "the restarts")
    wait_until(lambda: not is_alive(worker), "the end of the old worker")


@test
@mostly_waits
def a_mount_survives_a_bad_program_and_four_crashes_but_not_five(t):
    program = own_program(t)
    mount = Mount(small_cluster(t), program=program)
    write_bytes(mount / "f", b"kept")
    install(program, read_bytes("/bin/false"))
    wait_until(lambda: mount.listed()["status"]["restarts"] >= 2, "the earlier program", SECONDS)
    for _ in range(4):
        check_equal(read_bytes(mount / "f"), b"kept", "the file")
        end_worker(mount, signal.SIGUSR2)
    check_equal(read_bytes(mount / "f"), b"kept", "the file after four crashes")
    os.kill(mount.pid, signal.SIGUSR2)
    wait_until(lambda: not is_alive(mount.keeper), "the end after five crashes", SECONDS)
    check_equal(mount.listed()["state"], "dead", "the state")


def torment(t, mount, program, work):
    """Repeats `work` until the worker has had its kills and an upgrade."""
    def kill_and_upgrade():
        chance = random.Random(1)
        for kill in range(FULL_KILLS):
            time.sleep(chance.choice([0.02, 0.2, 0.4, 0.8]))
            end_worker(mount)
            if kill == FULL_KILLS // 2:
                upgrade(mount, program)

    with ThreadPoolExecutor() as pool:
        kills, rounds = pool.submit(kill_and_upgrade), 0
        while not kills.done():
            rounds += 1
            work(rounds)
        kills.result()
    status = mount.listed()["status"]
    check("was silent" not in read_bytes(mount.log).decode(), "the keeper has missed a death")
    mode = "write-back" if status["write_back"] else "default"
    t.note(f"{mode}: {status['restarts']} restarts in {rounds} rounds")


def torment_script(t, needed, script):
    if not shutil.which(needed):
        raise Skipped(f"needs {needed}")
    cluster, program = t.cluster(heads=3, storages=3, secure=True), own_program(t)
    for options in MODES.values():
        mount = Mount(cluster, token_for_others(cluster), *options, program=program)
        torment(t, mount, program, lambda _, mount=mount: mount.run(
            f"mkdir round; cd round\n{script}\ncd ..; rm -r round", seconds=1800))
        cluster.ctl("umount", mount.directory)


@test
@release
def fio_verifies_while_the_worker_is_killed(t):
    torment_script(t, "fio", """fio --size=24M --verify=crc32c --verify_fatal=1 \
        --verify_state_save=0 --fallocate=none --name=stream --rw=write --bs=1m \
        --name=random --rw=randwrite --bsrange=4k-256k --fsync=32 \
        --name=direct --rw=randwrite --bs=64k --direct=1 --ioengine=libaio --iodepth=8 \
        --name=mapped --rw=randwrite --bs=16k --size=4M --ioengine=mmap""")


@test
@release
def a_build_succeeds_while_the_worker_is_killed(t):
    torment_script(t, "cmake", r"""
        for n in $(seq 24); do
          printf '#include <cstdio>\nint f%d() { return %d; }\n' $n $n > f$n.cc
          echo "int f$n();" >> all.h; sum="$sum + f$n()"
        done
        printf '#include "all.h"\nint main() { return %s != 300; }\n' "$sum" > main.cc
        echo 'cmake_minimum_required(VERSION 3.20)
              project(sum CXX)
              file(GLOB parts f*.cc)
              add_library(parts ${parts})
              add_executable(sum main.cc)
              target_link_libraries(sum parts)' > CMakeLists.txt
        export TMPDIR=$PWD CCACHE_DISABLE=1
        cmake -B build -G Ninja; ninja -C build -j 3; build/sum
        ninja -C build | grep 'no work to do'""")


@test
@release
def random_calls_give_the_same_results_while_the_worker_is_killed(t):
    need_fuse()
    program = own_program(t)
    for options in MODES.values():
        mode = OneMount(t, *options, program=program)
        runner = Runner(mode)

        def run_seed(seed, runner=runner):
            if failure := runner.run_seed(seed):
                raise Failed(f"seed {seed}: {failure}")
        torment(t, mode.rig.mounts["A"], program, run_seed)
