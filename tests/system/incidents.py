"""Incidents on real servers, as an administrator sees them in Chromium.

The pictures go to build/console/incident-*.png."""
import itertools
import json
import os
import re
import shutil
import subprocess
import time

from administration import browser_at
from head_setbacks import frozen
from health import Chat
from loop_disk import LoopDisk
from loop_servers import LoopServers
from marks import mostly_waits
from outside_servers import MODULES
from support import (MIB, ROOT, Run, Skipped, check, check_equal, make_bytes, test, wait_until,
                     write_bytes)
from vault_line import BUSY
from vault_sites import Vault, second_zdfs

NAMES = {1: "alder", 2: "birch", 3: "cedar", 4: "damson"}
TICKET_TRUST_SECONDS = 60
AUTHORITY = b"""[ca]
default_ca = own
[own]
database = index
serial = serial
new_certs_dir = .
default_md = sha256
policy = names
[names]
commonName = supplied
"""


class Scene:
    """Servers, and an administrator who is logged in at the first one."""

    def __init__(self, t, *flags):
        if not shutil.which("chromium-headless-shell") or not os.path.isdir(
                MODULES + "/node_modules"):
            raise Skipped("there is no browser; tests/console/run.sh installs one")
        self.t, self.servers = t, LoopServers(t)
        self.start(1, *flags)
        self.admin = browser_at(self.servers, 1)

    def start(self, number, *flags):
        self.servers.start(number, "--host", NAMES[number], *flags)

    def has(self, code, *machines):
        health = self.admin.api("GET", "health", wanted=None).json
        if "findings" not in health or health["led"] and health["troubled_files"]["counting"]:
            return False
        return any(each["code"] == code and all(NAMES[n] in each["cause"] for n in machines)
                   for each in health["findings"][:1])

    def look(self, name, code, effect, machines, step, red=False):
        """Both first screens must name the effect, the machines and the step, in this order."""
        wait_until(lambda: self.has(code, *machines), f"the first finding is {code}", 300)
        run = Run(["node", os.path.join(ROOT, "tests", "console", "incident_screen.mjs"), MODULES,
                   self.servers.url(1, "console"), name, code], self.t.directory,
                  {"ZDFS_COOKIE": self.admin.cookie.split("=", 1)[1], "HOME": self.t.directory})
        self.t.at_end(run.end)
        seen = json.loads(run.finish(seconds=400).out)
        wanted = ".*".join([f"({effect})", *(NAMES[n] for n in machines), f"({step})"])
        for screen in (seen["landing"], seen["overview"]):
            text = " ".join(screen["text"].split())
            check(re.search(wanted, text), f"{name}: {wanted} is not in: {text}")
            check(len(re.findall(r"[.!?](?: |$)", text)) <= 3, f"over three sentences: {text}")
            check(not re.search(r"tcp:|(monitor|storage)/\d|group \d", text), f"jargon: {text}")
            check_equal((screen["in_sight"], screen["red"]), (True, red), f"{name}: in sight, red")
        self.t.note(text)
        return seen


@test
@mostly_waits
def incident_one_machine_is_down_then_two_then_the_majority(t):
    scene = Scene(t)
    for number in (2, 3):
        scene.start(number)
    scene.servers.wait_whole()
    scene.start(4)
    scene.servers.ctl("settings", "set", "repair-after=1h")
    wait_until(lambda: [node["groups"] > 0 for node in scene.servers.status()["nodes"]]
               == [True] * 4, "each node has groups", 120)
    paths = (f"/file-{number}" for number in itertools.count())

    def partner_of_the_fourth():
        path = next(paths)
        scene.admin.api("PUT", "files", path, make_bytes(MIB), wanted=201)
        nodes = set(map(int, scene.admin.api("GET", "blocks", path).json["nodes"]))
        return nodes in ({2, 4}, {3, 4}) and min(nodes)
    second = wait_until(partner_of_the_fourth, "a file on two machines that may stop", 120)
    scene.servers.wait_whole()
    chat = Chat(t)
    scene.servers.ctl("settings", "set", f"health-webhook={chat.url}", "health-webhook-delay=0s",
                      "health-webhook-token-file=" + write_bytes(t.path("token"), b"hush"))
    scene.servers.runs[4].end()
    scene.look("one-down", "machine-down", "one more failure may stop", [4], "Start it")
    scene.servers.runs[second].end()
    scene.look("two-down", "files-unreadable", r"\d+ files? cannot be read", [second, 4], "Start",
               red=True)
    wait_until(lambda: scene.admin.api("GET", "health/files").json["files"], "the list of files")
    wait_until(lambda: any("files-unreadable" in call["began"] for call in chat.calls), "the call")
    check(all("machine-down/damson" not in call["ended"] for call in chat.calls), f"{chat.calls}")

    scene.servers.runs[5 - second].end()
    time.sleep(TICKET_TRUST_SECONDS + 5)  # then the last head refuses other requests with a ticket
    seen = scene.look("no-majority", "no-leader", "Nobody", [2, 3], "Start", red=True)
    check_equal([row.split()[0] for row in seen["roll"] if "does not" not in row], [NAMES[1]],
                "the machines that answer")


@test
@mostly_waits
def incident_a_disk_hangs(t):
    scene = Scene(t)
    disk = LoopDisk(t, t.path("second"), 400 * MIB)
    scene.start(2, "--data", os.path.join(disk.path, "data"))
    scene.start(3)
    scene.servers.wait_whole()
    with frozen(disk):
        wait_until(lambda: any(each["id"] == "disk-hangs/" + NAMES[2] for each in
                               scene.servers.status().get("findings", [])), "a disk hangs", 300)
        # The node soon gives the disk up, and that state lasts.
        scene.look("hanging-disk", "disk-failed", "can go on working.*/second/data", [2], "replace")


@test
def incident_the_cluster_is_full(t):
    scene = Scene(t, "--capacity", "40M")
    statuses = (scene.admin.api("PUT", "files", f"/{number}", make_bytes(MIB, number),
                                wanted=None).status for number in range(100))
    check(507 in statuses, "the cluster does not get full")
    scene.look("full", "disk-full", "[Nn]ew files", [1], "Add a disk")


@test
@mostly_waits
def incident_a_certificate_has_ended(t):
    scene = Scene(t)
    for name, content in {"index": b"", "serial": b"01\n", "ca.conf": AUTHORITY}.items():
        write_bytes(t.path(name), content)
    end = time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + 30))
    for line in ("req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem "
                 "-out request -subj /CN=files",
                 "ca -batch -notext -config ca.conf -selfsign -keyfile key.pem -in request "
                 f"-out chain.pem -enddate {end}"):
        subprocess.run(["openssl", *line.split()], cwd=t.directory, check=True, capture_output=True)
    scene.start(2, "--tls-certificate", t.path("chain.pem"), "--tls-key", t.path("key.pem"))
    scene.look("certificate", "certificate-ended", "refuse to connect", [2], "Renew")


@test
def incident_the_vault_fails(t):
    scene, vault = Scene(t), Vault(t, second_zdfs(t))
    vault.add(scene.servers, patience="2s")
    wait_until(lambda: scene.servers.status()["vault"]["point_index"], "a first point", 120)
    vault.line.fault = lambda *_: BUSY
    scene.admin.api("PUT", "files", "/late", make_bytes(MIB), wanted=201)
    scene.look("vault", "vault-behind", "no backup", [1], "Check the provider")
