"""The machines of the chaos test, and the faults that they can suffer."""
import contextlib
import json
import os
import signal
import sys
import time

import chaos_worker
from chaos_doors import TREE
from chaos_worker import EXACT, WITNESSES, WRITE_BACK
from mounting import Mount, has_write_back
from network import HostCluster
from support import Run, check, is_alive, read_bytes, wait_until, write_bytes

MOUNTS = (*EXACT, "default", WRITE_BACK)
LEADER = "leader"
DOORS = "doors"  # the host of the storage node, the gateway, dfsctl and the workers
SECONDS = 180  # for what must happen at all


class ChaosCluster:
    """Three heads and four mounts, each on a host of its own, and the workers."""

    def __init__(self, context):
        self.context = context
        self.cluster = HostCluster(context, clients=(DOORS, *MOUNTS), settings="replicas = 1\n")
        self.network = self.cluster.network
        self.folder = context.path("chaos")
        os.mkdir(self.folder)
        self.options = {name: ["attributes-last=0"] for name in EXACT}
        if has_write_back(context.bin):
            self.options[WRITE_BACK] = ["write-back"]
        else:
            context.note("this build has no write-back: a default mount takes its place")
        self.mounts, self.workers = {}, {}
        self.troubles = []  # the begin and end of each fault of the write-back mount

    def on(self, host):
        """Unlike `ip netns exec`, this shares the mounts of the test."""
        return ["nsenter", f"--net=/run/netns/{self.network.space(host)}"]

    def start(self, seed):
        cluster, address = self.cluster, self.network.addresses[DOORS]
        self.serve("storage", f"--listen=tcp://{address}:7100",
                   f"--data={cluster.directory}/data/storage")
        wait_until(lambda: cluster.status()["health"] == "ok", "a healthy cluster", SECONDS)
        cluster.ctl("mkdir", "-p", *(f"{TREE}/{name}" for name in ("shared", *MOUNTS)))
        self.serve("gateway", "--listen=127.0.0.1:8000", "--s3-listen=127.0.0.1:9000")
        for name in MOUNTS:
            self.mount(name)
        settings = {"seed": seed, "s3": "http://127.0.0.1:9000",
                    "dfsctl": os.path.join(self.context.bin, "dfsctl")}
        write_bytes(f"{self.folder}/settings", json.dumps(settings).encode())
        for job, doors in (("share", WITNESSES), ("sequence", MOUNTS)):
            for door in doors:
                run = Run([*self.on(DOORS), sys.executable, chaos_worker.__file__, self.folder, job,
                           door], self.context.directory, cluster.environment,
                          stdout=f"{self.folder}/{job}-{door}.errors")
                cluster.runs.append(run)
                self.workers[f"{job}-{door}"] = run

    def serve(self, role, *flags):
        cluster = self.cluster
        run = cluster.processes[role] = Run(
            [*self.on(DOORS), os.path.join(self.context.bin, "dfsd"), role, *flags,
             "--config", cluster.environment["DFS_CONFIG"],
             "--log-file", f"{cluster.directory}/log/{role}.log",
             "--ready-file", f"{cluster.directory}/run/{role}.ready"], self.context.directory)
        cluster.await_start(run, role)

    def mount(self, name):
        mount = Mount(self.cluster, *self.options.get(name, []), path=TREE, prefix=self.on(name))
        self.mounts[name] = mount
        os.symlink(mount.directory, f"{self.folder}/link")
        os.replace(f"{self.folder}/link", f"{self.folder}/{name}")

    def check_running(self):
        for name, run in (self.workers | self.cluster.processes).items():
            check(run.running(), f"{name} has ended with {run.code}: {run.err[-2000:]}")
        for name, mount in self.mounts.items():
            check(is_alive(mount.keeper), f"the mount {name} has ended by itself")

    def clear_mark(self, worker, what):
        path = f"{self.folder}/{worker}.{what}"
        with contextlib.suppress(FileNotFoundError):
            os.unlink(path)
        return path

    def wait_progress(self):
        """Waits until each worker has finished a burst without an error."""
        for name, path in [(name, self.clear_mark(name, "progress")) for name in self.workers]:
            wait_until(lambda: self.check_running() or os.path.exists(path),
                       f"progress of the worker {name}", SECONDS)

    def leases_of(self, name):
        return self.mounts[name].listed()["status"].get("leases", [])

    def suffer(self, seconds, faults, chance):
        """Has the faults at once, and then repairs all. `faults` has a kind for each victim."""
        cluster = self.cluster
        cluster.wait_heads(3, SECONDS)
        leader = wait_until(self.leader, "a leader", SECONDS)
        if WRITE_BACK in faults:
            self.wait_midway()
        begin = time.monotonic()
        with contextlib.ExitStack() as repairs:
            for victim, kind in faults.items():
                host = leader if victim == LEADER else victim
                if kind == "freeze" and victim != LEADER:
                    repairs.enter_context(self.mounts[victim].frozen())
                elif kind == "freeze":
                    pid = cluster.pid(leader)
                    os.kill(pid, signal.SIGSTOP)
                    repairs.callback(os.kill, pid, signal.SIGCONT)
                elif kind == "cut":
                    # A leader may lose only the other heads, so that clients still reach it.
                    only_heads = victim == LEADER and chance.random() < 0.5
                    others = cluster.names if only_heads else self.network.addresses
                    self.network.part([host], [other for other in others if other != host])
                elif victim == LEADER:
                    cluster.processes[leader].end()
                else:
                    self.mounts[victim].end()
            time.sleep(seconds)
        if "cut" in faults.values():
            self.network.heal()
        if faults.get(LEADER) == "kill":
            os.unlink(f"{cluster.directory}/run/{leader}.ready")
            cluster.launch(leader)
        for name in MOUNTS:
            if faults.get(name) == "kill":
                cluster.wait_heads(3, SECONDS)
                self.mount(name)
        if WRITE_BACK in faults:
            self.troubles.append((begin, time.monotonic()))
        self.check_running()

    def leader(self):
        """None during an election."""
        run = self.cluster.begin("--json", "head", "list")
        if run.wait() != 0:
            return None
        brokers = [head["broker"] for head in run.report["heads"]
                   if head["head"] == run.report["leader"]]
        return next((name for name in self.cluster.names if self.cluster.broker(name) in brokers),
                    None)

    def wait_midway(self):
        """Gives the write-back mount a moment to get into a sequence, where a fault tests most."""
        path = self.clear_mark(f"sequence-{WRITE_BACK}", "midway")
        deadline = time.monotonic() + 5
        while not os.path.exists(path) and time.monotonic() < deadline:
            time.sleep(0.005)

    def kill_mounts(self):
        """This also releases the workers that wait for a mount."""
        for mount in self.mounts.values():
            mount.kill()

    def finish(self):
        """Returns the records of all workers and a local copy of the tree. The mounts die first, so
        the copy has only what is durable."""
        self.kill_mounts()
        write_bytes(f"{self.folder}/stop", b"")
        for run in self.workers.values():
            run.finish(seconds=SECONDS)
        # A request of a dead mount may still arrive. So the copy is of one log entry.
        self.cluster.ctl("mkdir", "/end")
        final = os.path.join(self.context.memory, "final")
        self.cluster.ctl("get", "-r", "--at", str(self.cluster.status()["applied"]), TREE, final,
                         seconds=900)
        return [json.loads(line) for name in self.workers
                for line in read_bytes(f"{self.folder}/{name}.journal").splitlines()], final
