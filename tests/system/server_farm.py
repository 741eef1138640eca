"""Machines for `dfsd server`: network namespaces, each with its own home and data directory."""
import json
import os
import re
import shutil
import signal
import types

from network import Network, ip
from support import MANUAL, Run, check, read_bytes, wait_until, write_bytes
from terminal import Terminal

VOTER = 2  # messages/raft.h


class Host:
    def __init__(self, farm, name):
        self.farm, self.t, self.name = farm, farm.t, name
        self.home = self.t.path(name)
        self.data = os.path.join(self.home, "data")
        self.address = farm.network.addresses[name]
        os.mkdir(self.home)
        self.environment = {
            "PATH": f"{self.t.bin}:{os.environ['PATH']}", "HOME": self.home, "LC_ALL": "C.UTF-8",
            "XDG_CONFIG_HOME": f"{self.home}/.config", "STATE_DIRECTORY": self.home,
            "DFS_PASSWORD_MEMORY": "1M", "DFS_CACHE_SIZE": "0"}
        self.inside = [shutil.which("nsenter"), f"--net=/run/netns/{farm.network.space(name)}"]
        self.server = None

    def begin(self, *command, **variables):
        run = Run([*self.inside, *command], self.t.directory, self.environment | variables)
        self.farm.runs.append(run)
        return run

    def ctl(self, *arguments, wanted=0):
        return self.begin("dfsctl", *arguments).finish(wanted)

    def terminal(self, *command):
        stand_in = types.SimpleNamespace(environment=self.environment, context=self.t)
        return Terminal(stand_in, *self.inside[1:], *command, program=self.inside[0])

    def file(self, name, content):
        return write_bytes(os.path.join(self.home, name), content)

    def says(self, text, run=None):
        """Waits until its server, or another daemon, has printed that."""
        run = run or self.server

        def said():
            running = run.running()
            found = text in run.out + run.err
            check(found or running, f"{run} has ended with {run.code}: {run.err[-1500:]}")
            return found
        wait_until(said, f"{self.name} says: {text}", 90)
        return run

    def launch(self, *command, **variables):
        self.server = self.begin(*command, **variables)
        return self.says("ready role=server")

    def start(self, *flags, **variables):
        return self.launch("dfsd", "server", "--data", self.data, *flags, **variables)

    def refused(self, *flags, wanted):
        """The words with which a server refuses to start."""
        return self.begin("dfsd", "server", "--data", self.data, *flags).finish(wanted).err

    def stop(self):
        self.server.process.send_signal(signal.SIGTERM)
        self.server.finish()

    def move_to(self, address):
        """Gives the machine another address, or none."""
        space = self.farm.network.space(self.name)
        ip("-n", space, "addr", "flush", "dev", "eth0")
        if address:
            ip("-n", space, "addr", "add", f"{address}/24", "dev", "eth0")
            self.address = self.farm.network.addresses[self.name] = address

    def wait_archived(self):
        """Waits until each copy of the archive has all changes so far.

        The status tells only of the newest copy."""
        applied = self.status()["applied"]

        def is_archived():
            archive = self.status()["archive"]
            if archive["index"] < applied or len(archive["nodes"]) != archive["copies_wanted"]:
                return False
            copies = self.begin("dfsctl", "--json", "head", "backup", "--check")
            return copies.wait() == 0 and all(each["index"] >= applied for each in copies.json)
        wait_until(is_archived, "a fresh archive")

    def check_file(self, path, content):
        self.ctl("get", path, f"{self.home}/got")
        check(read_bytes(f"{self.home}/got") == content, f"{path} has other bytes")

    def connect(self, welcome, address=None):
        password = self.file("password", welcome["password"].encode())
        return self.ctl("connect", address or welcome["invitation"], "--password-file", password,
                        "--fingerprint", welcome["fingerprint"])

    def invite(self, *flags):
        return self.ctl("cluster", "invite", *flags).out.strip()

    def status(self):
        run = self.begin("dfsctl", "--json", "cluster", "status")
        return run.report if run.wait() == 0 else None

    def heads(self):
        """The voting heads, as numbers by address."""
        heads = self.ctl("--json", "head", "list").report["heads"]
        return {re.search(r"//(.*):", head["broker"])[1]: head["head"] for head in heads
                if head["standing"] == VOTER}

    def wait_healthy(self, heads, nodes):
        """A node that has just joined shows its disks only with its first heartbeat."""
        def healthy():
            status = self.status()
            return (status and status["health"] == "ok" and len(status["nodes"]) == nodes
                    and all(node["heartbeat"]["boot"] for node in status["nodes"])
                    and len(self.heads()) == heads)
        wait_until(healthy, f"a healthy cluster of {heads} heads and {nodes} nodes", 120)

    def s3(self, welcome, server, method, path, *flags):
        """What curl gets from the S3 port of `server`."""
        key = f"{welcome['access key']}:{welcome['secret key']}"
        return self.begin(
            "curl", "--silent", "--show-error", "--fail-with-body", "--aws-sigv4",
            "aws:amz:us-east-1:s3", "--user", key, "--request", method, "--header",
            "x-amz-content-sha256: UNSIGNED-PAYLOAD", *flags,
            f"http://{server.address}:9000{path}").finish().out

    def findings(self, wanted):
        """What the doctor finds, without the lines that say `ok`."""
        lines = self.ctl("--json", "doctor", wanted=wanted).out.splitlines()
        return [each for each in map(json.loads, lines) if each["severity"] != "ok"]


def welcome_of(text):
    """The values that a first start prints, by their names."""
    values = dict(re.findall(r"^  (\S+(?: key)?) {2,}(\S+)$", text, re.M))
    return values | {"invitation": re.search(r"--join (zdfs1-\S+)", text)[1]}


def manual_block(page, name, **places):
    """The lines below `<!-- tested: NAME -->` of a page, with `places` put in for their words."""
    text = read_bytes(f"{MANUAL}/{page}").decode()
    block = re.search(rf"<!-- tested: {name} -->\n\n((?:    .*\n)+)", text)[1]
    for word, value in places.items():
        check(word in block, f"{word} is not in the block {name} of {page}")
        block = block.replace(word, str(value))
    return [line.split(" #")[0].strip() for line in block.splitlines()]


class Farm:
    def __init__(self, t, *names):
        self.t, self.runs = t, []
        self.network = Network(names)
        t.at_end(self.close)
        self.hosts = [Host(self, name) for name in names]

    def close(self):
        for run in self.runs:
            run.end()
        self.network.close()
