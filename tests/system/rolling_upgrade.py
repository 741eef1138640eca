"""An upgrade from an earlier release as operate/upgrading.md describes it, one daemon after the
other, while a mount and S3 are in use. It builds the old programs unless $DFS_OLD_BIN has them."""
import contextlib
import fcntl
import os
import random
import re
import shutil
import subprocess
import threading
import traceback

from marks import about_failures, keeps_history, release
from mounting import Mount, need_fuse, token_for_others
from repair import wait_whole
from s3_client import PART_BYTES, S3, s3_cluster, upload_of
from support import (MIB, ROOT, Failed, Skipped, check, check_equal, read_bytes, test, wait_until,
                     write_bytes)

release.whole_file(__name__)
about_failures.whole_file(__name__)
keeps_history.whole_file(__name__)

LEVELS = {"5b61899": 3, "f11e9cd": 10, "908af0d": 11}  # the feature level of each release
SIZES = (0, 100, 5000, 70_000, MIB + 3)  # in the heads, and on storage nodes
NAMES = 12  # that one load writes again and again
ROUNDS = 2  # of each load after each step
# Up to 0.4.0, a leader calls it an error if one of its own commands meets a planned handover.
FALSE_ALARM = 'error="busy: leadership is being handed over'


def old_programs(commit):
    if os.environ.get("DFS_OLD_BIN"):
        return os.path.abspath(os.environ["DFS_OLD_BIN"])
    if subprocess.run(["git", "-C", ROOT, "cat-file", "-e", commit], capture_output=True,
                      check=False).returncode != 0:
        raise Skipped(f"needs {commit} in the history")
    folder = os.path.join(ROOT, "build", commit)
    os.makedirs(folder, exist_ok=True)
    script = f"""set -eo pipefail
        if [ ! -d src ]; then
          mkdir -p unpacked
          git -C "$0" archive {commit} | tar -x -C unpacked
          mv unpacked src
        fi
        # The releases were built with Debian's compiler.
        CXX=/usr/bin/g++ cmake -S src -B . -G Ninja \\
          -DCMAKE_UNITY_BUILD=ON -DCMAKE_UNITY_BUILD_BATCH_SIZE=24
        ninja -j2 dfsd dfsctl mount.zdfs"""
    with open(f"{folder}/lock", "wb") as lock:  # two tests need the same build
        fcntl.flock(lock, fcntl.LOCK_EX)
        built = subprocess.run(["bash", "-c", script, ROOT], cwd=folder, capture_output=True,
                               text=True, timeout=3600, check=False)
    check(built.returncode == 0, f"the build of {commit}: {built.stdout[-2000:]}{built.stderr}")
    return f"{folder}/bin"


class Load(threading.Thread):
    """Calls round() until it is stopped. It repeats no call: the first failure ends it."""

    def __init__(self, t, folder):
        super().__init__(daemon=True)
        self.folder, self.dice = folder, random.Random(folder)
        self.files = {}  # what each name in the folder must have
        self.rounds, self.failure, self.stopping = 0, None, threading.Event()
        t.at_end(self.stopping.set)

    def run(self):
        try:
            while not self.stopping.wait(0.05):
                self.round(f"file-{self.dice.randrange(NAMES)}",
                           self.dice.randbytes(self.dice.choice(SIZES)))
                self.rounds += 1
        except Exception:  # pylint: disable=broad-except
            self.failure = traceback.format_exc()

    def reached(self, rounds):
        if self.failure:
            raise Failed(f"a call in {self.folder} failed: {self.failure}")
        return self.rounds >= rounds

    def stop(self):
        self.stopping.set()
        self.join(120)
        check(self.reached(0) and not self.is_alive(), f"a call in {self.folder} hangs")


class MountLoad(Load):
    """Also keeps one file open and locked from its start to its end."""

    def __init__(self, t, mount, folder):
        super().__init__(t, folder)
        self.local = mount / folder[1:]
        os.mkdir(self.local)
        self.files["log"] = b""

    def run(self):
        with open(f"{self.local}/log", "ab", buffering=0) as self.log:
            fcntl.flock(self.log, fcntl.LOCK_EX)
            super().run()

    def round(self, name, data):
        os.mkdir(f"{self.local}/work")
        os.rename(write_bytes(f"{self.local}/work/new", data), f"{self.local}/{name}")
        os.rmdir(f"{self.local}/work")
        with open(f"{self.local}/{name}", "r+b") as file:
            file.seek(len(data) // 2)
            file.write(patch := self.dice.randbytes(3000))
        self.files[name] = data[:len(data) // 2] + patch + data[len(data) // 2 + len(patch):]
        self.log.write(line := f"{self.rounds}\n".encode())
        os.fsync(self.log.fileno())
        self.files["log"] += line
        other = self.dice.choice(sorted(self.files))
        check(read_bytes(f"{self.local}/{other}") == self.files[other], f"{other} has other bytes")
        check_equal(sorted(os.listdir(self.local)), sorted(self.files), "names")


class S3Load(Load):
    """Takes the gateways in turn, as a load balancer does."""

    def __init__(self, t, cluster):
        super().__init__(t, "/s3/bucket")
        key = cluster.ctl("--json", "token", "create", "--s3").report
        self.gateways = {name: S3(cluster.s3_url(name), key["access_key"], key["secret"])
                         for name in cluster.names if name.startswith("gateway-")}
        self.busy = threading.Lock()
        self.pick().put("/bucket")
        # One gateway begins this upload before the upgrade, and another ends it afterwards.
        self.first_part = self.dice.randbytes(PART_BYTES)
        self.upload = upload_of(self.pick(), "/bucket/parts", self.first_part)

    def pick(self):
        return self.gateways[self.dice.choice(sorted(self.gateways))]

    @contextlib.contextmanager
    def without(self, name):
        with self.busy:
            client = self.gateways.pop(name)
            client.connection.close()
        yield
        with self.busy:
            self.gateways[name] = client

    def round(self, name, data):
        with self.busy:
            for client in self.gateways.values():
                client.connection.close()  # the gateway ends connections that were idle for long
            if self.rounds % 3 == 0:
                upload_of(self.pick(), "/bucket/new", data or b"part").complete()
            else:
                self.pick().put("/bucket/new", data or b"part")
            self.pick().copy("/bucket/new", f"/bucket/{name}")
            self.pick().delete("/bucket/new")
            self.files[name] = data or b"part"
            other = self.dice.choice(sorted(self.files))
            self.pick().check_content(f"/bucket/{other}", self.files[other])
            check_equal(self.pick().keys("/bucket"), sorted(self.files), "keys")

    def complete_upload(self):
        self.upload.s3 = self.pick().another()
        self.upload.put(2, b"last")
        self.upload.complete()
        self.files["parts"] = self.first_part + b"last"


def go_on(loads, after):
    wanted = [load.rounds + ROUNDS for load in loads]
    wait_until(lambda: all([load.reached(rounds) for load, rounds in zip(loads, wanted)]),
               f"calls after {after}", 120)


def wait_for_health(cluster):
    """Old storage nodes cannot keep the archive, so the status may complain about that."""
    def healthy():
        status = cluster.status()
        return status["health"] == "ok" or status["reason"].startswith("the archive of the heads")
    cluster.wait_nodes("up", 3, 120)
    wait_until(healthy, "a healthy cluster", 120)


def levels(cluster):
    return [head["level"] for head in cluster.ctl("--json", "head", "list").report["heads"]]


def errors_of(cluster, name):
    log = read_bytes(f"{cluster.directory}/log/{name}.log").decode(errors="replace")
    return re.findall(r"^\S+ error .*", log, re.M)


def upgrade(t, commit, leader_first):
    need_fuse()
    new, t.bin = t.bin, old_programs(commit)
    cluster = s3_cluster(t, heads=3, storages=3, replicas=2, gateways=2, agents=1)
    check_equal(levels(cluster), [LEVELS[commit]] * 3, f"the feature levels in {t.bin}")
    old_mount = Mount(cluster, token_for_others(cluster))
    loads = [MountLoad(t, old_mount, "/old-mount"), s3 := S3Load(t, cluster)]
    for load in loads:
        load.start()
    go_on(loads, "the start")
    t.bin = new  # the packages are installed, so dfsctl is the new one
    false_alarms = {}  # of the old programs

    def restart(name):
        cluster.stop(name)
        false_alarms[name] = [line for line in errors_of(cluster, name) if FALSE_ALARM in line]
        go_on(loads, f"the stop of {name}")
        cluster.script("start", name, "--bin", new)
        check(os.path.samefile(f"/proc/{cluster.pid(name)}/exe", f"{new}/dfsd"), f"{name} is old")
        if name.startswith("head-"):
            cluster.wait_heads(3, 120)
        wait_for_health(cluster)
        go_on(loads, f"the start of {name}")

    heads = [name for name in cluster.names if name.startswith("head-")]
    while heads:
        leader = cluster.leader()
        restart(name := max(heads, key=lambda each: (each == leader) == leader_first))
        heads.remove(name)
        if leader_first and len(heads) == 2:  # a new head leads old ones
            cluster.ctl("head", "transfer", str(cluster.head_number(name)))
            go_on(loads, "the transfer of the lead")
    for name in cluster.names:
        if name.startswith("gateway-"):
            with s3.without(name):
                restart(name)
        elif not name.startswith("head-"):
            restart(name)

    source = read_bytes(f"{ROOT}/messages/feature_levels.h").decode()
    level = max(map(int, re.findall(r"Level = (\d+);", source)))
    wait_until(lambda: levels(cluster) == [level] * 3, f"feature level {level} on all heads")
    new_mount = Mount(cluster, token_for_others(cluster))
    loads.append(MountLoad(t, new_mount, "/new-mount"))
    loads[-1].start()
    go_on(loads, "the new mount")
    for load in loads:
        load.stop()
    s3.complete_upload()
    # The heads take a policy and an invitation only after the cluster has raised its level.
    s3.pick().put("/bucket", POLICY, query={"policy": ""}, wanted=204)
    cluster.ctl("cluster", "invite")
    for load in loads:
        cluster.ctl("get", "-r", load.folder, t.path("got"))
        for folder in (t.path("got"), old_mount / load.folder[1:], new_mount / load.folder[1:]):
            check_equal(sorted(os.listdir(folder)), sorted(load.files), f"names in {folder}")
            for name, data in load.files.items():
                check(read_bytes(f"{folder}/{name}") == data, f"{folder}/{name} has other bytes")
        shutil.rmtree(t.path("got"))
    wait_whole(cluster)
    cluster.ctl("fsck")
    wait_until(lambda: cluster.status()["archive"]["nodes"], "a node that keeps the archive", 120)
    wait_until(lambda: cluster.status()["health"] == "ok", "a healthy cluster", 120)
    for name in cluster.names:
        check_equal(errors_of(cluster, name), false_alarms[name], f"errors in the log of {name}")
    check_equal(cluster.ended(), [], "processes that have ended")
    t.note(f"{sum(load.rounds for load in loads)} rounds")


POLICY = """{"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*",
    "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::bucket/*"}]}"""


@test
def no_call_fails_in_an_upgrade_with_the_leader_first(t):
    upgrade(t, "5b61899", leader_first=True)


@test
def no_call_fails_in_an_upgrade_with_the_leader_last(t):
    upgrade(t, "5b61899", leader_first=False)


@test
def no_call_fails_in_an_upgrade_of_f11e9cd_with_the_leader_first(t):
    upgrade(t, "f11e9cd", leader_first=True)


@test
def no_call_fails_in_an_upgrade_of_f11e9cd_with_the_leader_last(t):
    upgrade(t, "f11e9cd", leader_first=False)


@test
def no_call_fails_in_an_upgrade_of_908af0d_with_the_leader_first(t):
    upgrade(t, "908af0d", leader_first=True)


@test
def no_call_fails_in_an_upgrade_of_908af0d_with_the_leader_last(t):
    upgrade(t, "908af0d", leader_first=False)
