"""deploy/container: each compose file is run, by as much of a container engine as it needs. The
image is a machine with the packages, and with what the last stage of the Dockerfile adds."""
import json
import os
import re
import shlex

from machine import Machine
from marks import about_failures, release
from packages import packages_in
from support import ROOT, check, check_equal, read_bytes, test, wait_until, write_bytes

FOLDER = os.path.join(ROOT, "deploy", "container")


def instructions():
    """The Dockerfile as pairs, by stage."""
    text = read_bytes(os.path.join(FOLDER, "Dockerfile")).decode()
    lines = re.sub(r"\\\n", "", re.sub(r"^#.*\n", "", text, flags=re.M)).splitlines()
    stages = []
    for line in filter(None, lines):
        word, _, rest = line.partition(" ")
        if word == "FROM":
            stages.append([])
        stages[-1].append((word, rest))
    return stages


class Engine:
    """Containers of the services of a compose file. They share one network."""

    def __init__(self, t, machine, file):
        import yaml
        self.t, self.machine = t, machine
        self.services = yaml.safe_load(read_bytes(os.path.join(FOLDER, file)))["services"]
        self.running, self.environment, self.variables = {}, {}, {}
        t.at_end(self.stop)
        addresses = [self.address(name) for name in self.services]
        machine.begin("true", before="; ".join(f"ip address add {a}/24 dev lo" for a in addresses)
                      ).finish()
        for word, rest in instructions()[-1]:
            self.build(word, rest)

    def build(self, word, rest):
        if word == "COPY" and not rest.startswith("--from"):
            source, target = rest.split()
            target += os.path.basename(source)
            with open(os.path.join(ROOT, source), "rb") as file:
                self.machine.run("tee", target, stdin=file)
            self.machine.run("chmod", "755", target)
        elif word == "RUN":
            for command in rest.split("&&"):
                if command.split()[0] == "install":
                    self.machine.run(*shlex.split(command))
        elif word == "USER":
            self.user = rest
        elif word == "ENTRYPOINT":
            self.entrypoint = json.loads(rest)
        elif word == "CMD":
            self.command = json.loads(rest)
        elif word == "ENV":
            self.environment.update([rest.split("=")])
        elif word == "HEALTHCHECK":
            self.probe = ["CMD", *json.loads(rest.partition(" CMD ")[2])]

    def address(self, name):
        return self.services[name]["networks"]["cluster"]["ipv4_address"]

    def begin(self, name, *command):
        """Starts a command in the container of a service: its mounts, name and environment."""
        service, root = self.services[name], self.machine.root
        script = [f"hostname {name}", f"echo {self.address(name)} {name} > {root}/run/hosts-{name}",
                  f"mount --bind {root}/run/hosts-{name} {root}/etc/hosts"]
        for volume in service["volumes"]:
            volume, path, *mode = volume.split(":")
            kept = f"{root}/volumes/{volume}"
            # A new volume begins as what the image has there, owner and all.
            script += [f"mkdir -p {root}/volumes", f"[ -d {kept} ] || cp -a {root}{path} {kept}",
                       f"mount --bind {kept} {root}{path}"]
            script += [f"mount -o remount,bind,ro {root}{path}"] * (mode == ["ro"])
        variables = self.environment | service.get("environment", {}) | self.variables.get(name, {})
        return self.machine.begin(*command, user=self.user, before="\n".join(script),
                                  environment=variables)

    def up(self, name):
        service = self.services[name]
        for other, wanted in service.get("depends_on", {}).items():
            if wanted != {"condition": "service_started"}:
                check_equal(wanted, {"condition": "service_healthy"}, "what is waited for")
                self.wait_healthy(other)
        words = service.get("entrypoint", self.entrypoint) + service.get("command", self.command)
        self.running[name] = self.begin(name, *(word.replace("$$", "$") for word in words))

    def wait_healthy(self, name):
        kind, *probe = self.services[name].get("healthcheck", {"test": self.probe})["test"]
        check_equal(kind, "CMD", "kind of health check")
        probe = [word.replace("$$", "$") for word in probe]

        def healthy():
            run = self.running[name]
            check(run.running(), f"{name} ended: {run.out[-1500:]}{run.err}")
            return self.begin(name, *probe).wait() == 0
        wait_until(healthy, f"{name} is healthy")

    def stop(self):
        for run in self.running.values():
            if run.running():
                run.process.terminate()
        for run in self.running.values():
            run.wait()


@test
def the_image_copies_only_files_that_exist(_t):
    for stage in instructions():
        for word, rest in stage:
            if word == "COPY" and not rest.startswith("--from"):
                for source in rest.split()[:-1]:
                    check(os.path.exists(os.path.join(ROOT, source)), f"COPY of no file: {source}")


def engine_for(t, file):
    shared = t.path("packages")
    found = packages_in(t, shared, ("client", "kube", "server"))
    machine = Machine(t, shared)
    machine.run("dpkg", "--install", *(f"/run/shared/{os.path.basename(path)}"
                                       for path in found.values()))
    return Engine(t, machine, file), shared


@test
@release
@about_failures
def the_containers_of_servers_make_a_cluster(t):
    engine, _ = engine_for(t, "compose.yaml")
    check_equal(engine.services["server-1"]["ports"], ["8080:8080", "9000:9000"], "published ports")
    for number, name in enumerate(engine.services):  # in one network, each needs its own ports
        engine.variables[name] = {
            "DFS_LISTEN": f"tcp://{engine.address(name)}:7000",
            "DFS_CONSOLE_LISTEN": f"0.0.0.0:{8080 + number}",
            "DFS_S3_LISTEN": f"0.0.0.0:{9000 + number}"}
    check_equal(engine.services["server-1"]["command"][:3], engine.command, "the image's command")
    for _ in range(2):
        for name in engine.services:
            engine.up(name)
        for name in engine.services:
            engine.wait_healthy(name)
        wait_until(lambda: "has 3 heads and keeps 2" in engine.running["server-1"].out, "growth")
        engine.begin("server-1", "dfsctl", "put", "/usr/bin/dfsctl", "/file").finish()
        check_equal(engine.begin("server-1", "id", "-un").finish().out, "zdfs\n", "the user")
        engine.stop()
    check(engine.begin("server-1", "server_health.sh").wait() != 0, "a dead server is healthy")


@test
@release
@about_failures
def the_containers_make_a_cluster(t):
    engine, shared = engine_for(t, "separate.yaml")
    for name in engine.services:
        engine.up(name)
    for name in engine.services:
        engine.wait_healthy(name)

    def ctl(*arguments):
        return engine.begin("head-1", "dfsctl", *arguments).finish()

    password = "/etc/zdfs/keys/first-password"
    wait_until(lambda: engine.begin("head-1", "test", "-s", password).wait() == 0, "a password")
    first = engine.begin("head-1", "cat", password).finish().out.strip()
    write_bytes(f"{shared}/passwords", f"{first}\ncorrect horse battery\n".encode())
    ctl("login", "admin", "--password-file", password)
    ctl("passwd", "--password-file", "/run/shared/passwords")
    wait_until(lambda: ctl("--json", "cluster", "status").report["health"] == "ok", "health")
    status = ctl("--json", "cluster", "status").report
    check_equal(len(status["nodes"]), 3, "storage nodes")
    check_equal(len(ctl("--json", "head", "list").report["heads"]), 3, "heads")
    ctl("put", "/usr/bin/dfsctl", "/file")

    # The first head founds nothing again: that it did is noted beside the keys.
    noted = engine.begin("head-1", "test", "-e", "/etc/zdfs/keys/founded")
    check_equal(noted.wait(), 0, "the note")
    engine.stop()
    for name in engine.services:
        engine.up(name)
    wait_until(lambda: engine.begin("head-1", "dfsctl", "stat", "/file").wait() == 0, "the file")
