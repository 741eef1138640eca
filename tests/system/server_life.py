"""The whole life of one cluster, with the commands of the manual, under a load."""
import itertools
import os
import random
import re
import shlex
import shutil
import subprocess
import threading

from maintenance import follow_page, node_of
from marks import mostly_waits
from outside_servers import BASE, GROUPS, PEOPLE, READER, person_entry
from server_farm import Farm, manual_block, welcome_of
from server_keys import restore_as_the_manual_says
from support import (MANUAL, MIB, Failed, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     wait_until, write_bytes)

FLAGS = ("--segment-size", "256M", "--pack-after", "0s")
SIZES = (100, 3000, 70_000, MIB + 1)


class Writer:
    """Puts new files into both pools, and remembers those that were acknowledged."""

    def __init__(self, t, client):
        self.client, self.acknowledged = client, {}
        self.working, self.ended = threading.Lock(), threading.Event()
        self.thread = threading.Thread(target=self._write)
        self.thread.start()
        t.at_end(self.end)

    def _write(self):
        for number in itertools.count():
            if self.ended.wait(0.3):
                return
            path = f"/{'archive' if number % 2 else 'work'}/{number}"
            content = make_bytes(SIZES[number // 2 % len(SIZES)], seed=number)
            with self.working:
                run = self.client.begin("dfsctl", "--timeout", "3s", "put", "--durability", "all",
                                        self.client.file("next", content), path)
                if run.wait() == 0:
                    self.acknowledged[path] = content

    def wait_progress(self):
        wanted = len(self.acknowledged) + 4
        wait_until(lambda: len(self.acknowledged) >= wanted, "four more files", 120)

    def check_all(self):
        wanted, got = dict(self.acknowledged), f"{self.client.home}/all"
        os.mkdir(got)
        for folder in ("/work", "/archive"):
            paths = [path for path in wanted if path.startswith(folder)]
            self.client.ctl("get", *paths, got)
        wrong = [path for path, content in wanted.items()
                 if read_bytes(f"{got}/{os.path.basename(path)}") != content]
        check_equal(wrong, [], "acknowledged files with other bytes")
        shutil.rmtree(got)

    def end(self):
        self.ended.set()
        self.thread.join()


class Life:
    def __init__(self, t):
        self.t = t
        *self.servers, self.admin = Farm(t, *"abcdefg", "admin").hosts
        self.disks = {server: [server.data] for server in self.servers}
        self.welcome = welcome_of(self.start(self.servers[0]).out)
        self.admin.connect(self.welcome)
        self.keys = t.path("zdfs.keys")
        self.admin.ctl("cluster", "save-keys", self.keys)
        self.admin.ctl("settings", "set", "repair-after=5s", "replace-head-after=20s")
        self.admin.ctl("mkdir", "/work", "/archive")
        self.writer = Writer(t, self.admin)

    def start(self, server, *flags):
        return server.launch("dfsd", "server", "--data", *self.disks[server], *FLAGS, *flags)

    def check_well(self, heads, may_fail):
        """The cluster is whole, says how safe it is, takes files, and has all of them."""
        def is_well():
            for run in (each.server for each in self.servers if each.server):
                if not run.running():
                    raise Failed(f"{run} has ended: {run.err[-1500:]}")
            status = self.admin.status()
            return (status and status["health"] == "ok" and len(status["heads"]["heads"]) == heads
                    and status["may_fail"]["machines"] == may_fail)
        wait_until(is_well, f"health, {heads} heads, and {may_fail} that may fail", 240)
        self.writer.wait_progress()
        self.writer.check_all()

    def check_missed(self, lost):
        """The status names each lost machine, and promises nothing more."""
        def is_told():
            status = self.admin.status()
            return (status and status["health"] == "degraded"
                    and all(f"//{each.address}:7005" in status["reason"] for each in lost)
                    and status["may_fail"]["machines"] < 2)
        wait_until(is_told, "a status that names the lost machines", 90)
        self.writer.check_all()

    def grow(self):
        self.check_well(heads=1, may_fail=0)
        for server in self.servers[1:3]:
            self.start(server, "--join", self.admin.invite())
        self.check_well(heads=3, may_fail=1)
        for server in self.servers[3:]:
            self.start(server, "--join", self.admin.invite())
        page = read_bytes(f"{MANUAL}/operate/erasure.md").decode()
        for line in re.findall(r"^    (dfsctl .*)", page, re.M)[:2]:
            self.admin.begin(*line.split()).finish()
        self.admin.ctl("pool", "set", "default", "--replicas", "3")
        self.check_well(heads=5, may_fail=2)

    def set_up_ldap(self):
        slapd = shutil.which("slapd", path="/usr/sbin")
        if slapd is None:
            raise Skipped("needs slapd")
        os.mkdir(self.t.path("directory"))
        settings = write_bytes(self.t.path("slapd.conf"), "\n".join([
            *(f"include /etc/ldap/schema/{name}.schema"
              for name in ("core", "cosine", "inetorgperson")),
            "modulepath /usr/lib/ldap", "moduleload back_mdb", "database mdb", "dbnosync",
            f"directory {self.t.path('directory')}", f"suffix {BASE}", f"rootdn {READER}",
            "rootpw reader", ""]).encode())
        entries = (f"dn: {BASE}\nobjectClass: dcObject\nobjectClass: organization\no: x\n\n"
                   + "".join(f"dn: {dn}\nobjectClass: organizationalUnit\n\n"
                             for dn in (PEOPLE, GROUPS)) + person_entry("ada"))
        subprocess.run([slapd, "-T", "add", "-f", settings], input=entries.encode(), check=True,
                       capture_output=True)
        url = f"ldap://{self.admin.address}"
        self.admin.says("slapd starting", self.admin.begin(slapd, "-d", "none", "-f", settings,
                                                           "-h", url))
        page = read_bytes(f"{MANUAL}/operate/log_ins.md").decode().replace("\\\n", "")
        line = re.search(r"dfsctl settings set ldap-url=.*", page)[0]
        line = line.replace("ldaps://ldap.example.org", f"{url} ldap-starttls=false")
        line = line.replace("file=-", f"file={self.admin.file('reader', b'reader')}")
        self.admin.begin(*shlex.split(line)).finish()
        self.check_log_in()

    def check_log_in(self):
        self.admin.ctl("--ticket-dir", self.t.path("ada"), "login", "ada", "--password-file",
                       self.admin.file("ada", b"ada's password"))

    def leader(self):
        leader = self.admin.status()["heads"]["leader"]
        return next(each for each in self.servers if self.admin.heads().get(each.address) == leader)

    def maintain_and_replace_a_disk(self):
        server = self.leader()
        follow_page("maintain", self.admin, server, self.disks[server], FLAGS)
        self.check_log_in()  # another head leads now
        larger = f"{server.home}/larger"
        follow_page("replace-disk", self.admin, server, [server.data, None, larger], FLAGS)
        shutil.rmtree(server.data)
        server.data, self.disks[server] = larger, [larger]
        self.check_well(heads=5, may_fail=2)

    def lose_two_for_good(self):
        heads = self.admin.heads()
        leader = self.leader()
        lost = [leader, next(each for each in self.servers
                             if each.address in heads and each is not leader)]
        nodes = [str(node_of(self.admin, each)) for each in lost]
        for server in lost:
            server.server.end()
            shutil.rmtree(server.data)
        self.check_missed(lost)
        spares = {each.address for each in self.servers} - {each.address for each in lost}
        wait_until(lambda: set(self.admin.heads()) == spares, "the spares are heads", 120)
        self.check_log_in()
        for server in lost:
            self.start(server, "--join", self.admin.invite())
        for node in nodes:
            self.admin.ctl("node", "remove", node, "--wait", "2m")
        self.check_well(heads=5, may_fail=2)

    def lose_any_two_for_a_while(self):
        pairs = list(itertools.combinations(self.servers, 2))
        for lost in pairs if self.t.full else [random.choice(pairs)]:
            self.t.note("without " + " and ".join(each.name for each in lost))
            for server in lost:
                server.server.end()
            self.check_missed(lost)
            for server in lost:
                self.start(server)
            self.check_well(heads=5, may_fail=2)

    def change_all_addresses(self):
        for number, server in enumerate(self.servers):
            server.server.end()
            server.move_to(f"10.0.0.{101 + number}")
        check_equal(self.admin.begin("dfsctl", "--timeout", "2s", "cluster", "status").wait(), 4,
                    "the status of a cluster that is away")
        first, *others = self.servers
        for server in others:
            self.start(server)
        line, = manual_block("start/servers.md", "new-addresses", **{
            "/var/lib/zdfs": first.data,
            "10.7.0.2,10.7.0.3": ",".join(each.address for each in others)})
        first.launch(*line.split(), *FLAGS)
        first.says("the cluster has 5 heads")
        self.admin.connect(self.welcome, first.address)
        self.check_well(heads=5, may_fail=2)

    def lose_all_heads(self):
        heads = [each for each in self.servers if each.address in self.admin.heads()]
        with self.writer.working:  # a restore may lose the last seconds
            self.admin.wait_archived()
            for server in heads:
                server.server.end()
        for server in heads:
            for name in ("head", "keys"):
                shutil.rmtree(f"{server.data}/{name}")
        for server in heads[1:]:
            self.start(server)
        ready = self.admin.begin("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}",
                                 f"http://{heads[1].address}:8080/health/ready").finish().out
        check_equal(ready, "503", "the ready check without heads")
        done = restore_as_the_manual_says(heads[0], self.keys, self.welcome, nodes=7)
        check("0 with missing blocks" in done.out, done.out)
        # The puts that failed while two machines were away have left too few shards.
        for path in re.findall(r"(/lost\+found/\S+) is incomplete", done.err):
            self.admin.ctl("rm", path)
            self.admin.ctl("history", "forget", "/lost+found")
        self.check_well(heads=5, may_fail=2)
        self.check_log_in()

    def shrink(self):
        with self.writer.working:
            follow_page("retire-pool", self.admin)
        self.servers, leaving = self.servers[:3], self.servers[3:]
        follow_page("shrink", self.admin, leaving=leaving)
        for server in leaving:
            server.server.finish(5)
            check(not os.path.exists(f"{server.data}/keys"), f"{server.name} has kept the keys")
        self.check_well(heads=3, may_fail=1)


@test
@mostly_waits
def a_cluster_lives_its_whole_life_and_loses_nothing(t):
    life = Life(t)
    life.grow()
    life.set_up_ldap()
    life.maintain_and_replace_a_disk()
    life.lose_two_for_good()
    life.lose_any_two_for_a_while()
    life.change_all_addresses()
    life.lose_all_heads()
    life.shrink()
    life.writer.end()
    life.writer.check_all()
    life.admin.ctl("fsck")
    t.note(f"{len(life.writer.acknowledged)} acknowledged files")
