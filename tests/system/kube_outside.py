"""A ZDFS cluster of one server beside the machines, and the Secret for it."""
import base64
import contextlib
import json
import os
import signal

from kube_machine import SWITCH, TIED
from support import Run, Skipped, check, wait_until

# The load of the machine must not end a lock or a session.
PATIENT = {"password-memory": "1M", "down-after": "30s", "mount-lease": "1m", "lock-lease": "1m",
           "segment-size": "256M", "pack-after": "0s"}


def need_driver(t):
    if not os.path.exists(f"{t.bin}/zdfs-kube"):
        raise Skipped("needs zdfs-kube, and so gRPC")


class Outside:
    def __init__(self, t, address=SWITCH, name="outside", settings=None):
        self.settings = PATIENT | (settings or {})
        self.t, self.address, self.home, self.server = t, address, t.path(name), None
        self.environment = {"HOME": self.home, "XDG_CONFIG_HOME": self.home, "DFS_CACHE_SIZE": "0",
                            "PATH": f"{t.bin}:/usr/bin:/bin", "STATE_DIRECTORY": self.home}
        os.mkdir(self.home)
        t.at_end(lambda: self.server and self.server.end())

    def begin(self, *command):
        return Run([*TIED, *command], self.t.directory, self.environment)

    def start(self, *before):
        """`before` is a command that runs dfsd."""
        self.server = self.begin(*before, "dfsd", "server", "--data", f"{self.home}/data",
                                 "--advertise", self.address, "--host", "outside",
                                 *(f"--{name}={value}" for name, value in self.settings.items()))

        def is_ready():
            check(self.server.running(), f"the server has ended: {self.server.err}")
            return "ready role=server" in self.server.out
        wait_until(is_ready, "the server outside", 120)
        return self

    def stop(self):
        self.server.process.terminate()
        self.server.finish()

    @contextlib.contextmanager
    def down(self):
        self.stop()
        try:
            yield
        finally:
            self.start()

    @contextlib.contextmanager
    def frozen(self):
        self.server.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.server.process.send_signal(signal.SIGCONT)

    def ctl(self, *arguments, wanted=0):
        return self.begin("dfsctl", *arguments).finish(wanted, seconds=600)

    def names_in(self, path):
        return sorted(entry["name"] for entry in self.ctl("--json", "ls", path).json)

    def sessions_of(self, host):
        listed = self.ctl("--json", "mount", "list", "--all").json
        return [each["mount"] for each in listed if each["host"] == host]

    def secret(self, *flags):
        return json.loads(self.begin("zdfs-kube", "secret", *flags).finish().out)


def keys_of(secret):
    return {key: base64.b64decode(value).decode() for key, value in secret["data"].items()}
