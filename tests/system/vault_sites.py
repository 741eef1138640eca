"""What the tests of the vault share: a building with servers, and a bucket somewhere else."""
import os
import re
import secrets
import shutil
import socket

from people import administrator
from s3_client import REGION, S3, s3_cluster, s3_of
from server_cluster import ServerCluster
from server_farm import VOTER, welcome_of
from support import Run, Skipped, check, read_bytes, wait_until, write_bytes
from vault_line import Line

BUCKET, PREFIX = "/backup", "zdfs/"
SMALL = ("--segment-size", "256M", "--s3-listen", "127.0.0.1:0")


def second_zdfs(t):
    """A client of a store that has the bucket."""
    s3 = s3_of(administrator(s3_cluster(t)))
    s3.put(BUCKET)
    return s3


def minio(t, locks=True):
    """The same with MinIO. Its region is not the usual one. `locks`: the bucket has object lock."""
    if not shutil.which("minio"):
        raise Skipped("needs minio in PATH")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    s3 = S3(f"http://{address}", "owner", secrets.token_hex(16))
    server = Run(["minio", "server", "--quiet", "--address", address, t.path("minio")], t.directory,
                 {"PATH": os.environ["PATH"], "HOME": t.directory, "MINIO_SITE_REGION": REGION,
                  "MINIO_ROOT_USER": s3.access_key, "MINIO_ROOT_PASSWORD": s3.secret,
                  "MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "MINIO_CALLHOME_ENABLE": "off"})
    t.at_end(server.end)

    def has_bucket():
        check(server.running(), f"MinIO has ended: {server.err}")
        try:
            locked = {"x-amz-bucket-object-lock-enabled": str(locks).lower()}
            return s3.another().put(BUCKET, headers=locked, wanted=None).status == 200
        except ConnectionError:
            return False
    wait_until(has_bucket, "MinIO makes a bucket", 120)
    return s3


def key_file(t, name, access_key, secret):
    lines = f"aws_access_key_id = {access_key}\naws_secret_access_key = {secret}\n"
    return write_bytes(t.path(name), lines.encode())


class Vault:
    def __init__(self, t, s3):
        self.s3, self.line, self.kit = s3, Line(t, s3.address), t.path("zdfs.kit")
        passphrase = write_bytes(t.path("passphrase"), b"far from the fire")
        self.options = {"address": f"s3:/{BUCKET}/{PREFIX}", "endpoint": self.line.url,
                        "key_file": key_file(t, "bucket.key", s3.access_key, s3.secret),
                        "kit": self.kit, "passphrase_file": passphrase, "every": "1s"}
        self.restoring = ("--from-vault", self.kit, "--passphrase-file", passphrase)

    def add(self, cluster, wanted=0, **changed):
        options = self.options | changed
        address = options.pop("address")
        flags = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
        return cluster.ctl("vault", "add", address, *flags, wanted=wanted)

    def keys(self, prefix=""):
        return [key[len(PREFIX):] for key in self.s3.another().keys(BUCKET, PREFIX + prefix)]

    def get(self, key):
        return self.s3.another().get(f"{BUCKET}/{PREFIX}{key}").body

    def put(self, key, value):
        self.s3.another().put(f"{BUCKET}/{PREFIX}{key}", value)

    def delete(self, key):
        self.s3.another().delete(f"{BUCKET}/{PREFIX}{key}")

    def damage(self, key):
        """Returns the good value."""
        value = self.get(key)
        self.put(key, value[:-1] + bytes([value[-1] ^ 1]))
        return value


def await_vault(cluster):
    """The status, when the vault has all changes so far and all content is home."""
    return cluster.ctl("--json", "vault", "status", "--wait", seconds=900).report["vault"]


def newest_point(cluster):
    """For --at, after all changes so far."""
    await_vault(cluster)
    return cluster.ctl("--json", "vault", "points").report["time"]


class Site(ServerCluster):
    """Any number of servers, which can burn."""

    def __init__(self, t):
        super().__init__(t, t.path(f"site-{len(t.clusters) + 1}"))
        t.clusters.append(self)
        self.take_conditions(1, "")
        self._make_folders()
        self.password = self.said = ""

    def found(self, servers=1):
        self.password = welcome_of(self._start_server("--found", "yes", *SMALL).out)["password"]
        self._log_in(self.password)
        return self.grow(servers)

    def grow(self, servers):
        while len(self.servers) < servers:
            self._start_server("--join", self.ctl("cluster", "invite").out.strip(), *SMALL)

        def is_grown():
            status = self.status()
            voters = [head for head in status["heads"]["heads"] if head["standing"] == VOTER]
            return (status["health"] == "ok" and len(voters) >= (3 if servers >= 3 else 1)
                    and sum(node["groups"] > 0 for node in status["nodes"]) == servers)
        wait_until(is_grown, f"a healthy cluster of {servers} servers", 240)
        return self

    def restore(self, password, *flags):
        self.password, self.said = password, self._start_server(*flags, *SMALL).out
        self._log_in(password)
        return self

    def refusal(self, *flags, wanted):
        """What its first server says if it does not start with these flags."""
        return self._begin_server("server-1", *flags, *SMALL).finish(wanted).err

    def restart(self, number):
        """After kill -9, with the same command."""
        name, former = self.names[number], self.servers[number]
        former.end()
        os.remove(self._file(f"run/{name}.ready"))
        self.servers[number] = Run(former.command, self.context.directory, self._variables())
        self._await_ready(name, self.servers[number])

    def restart_leader(self):
        heads = self.ctl("--json", "head", "list").report
        broker = next(head["broker"] for head in heads["heads"] if head["head"] == heads["leader"])
        self.restart(next(number for number, run in enumerate(self.servers)
                          if broker in run.command))

    def fingerprint(self):
        return re.findall(r"[0-9a-f]{64}", read_bytes(self.environment["DFS_CONFIG"]).decode())

    def burn(self):
        self.end_all()
        self.servers = []
        for folder in ("data", "run"):
            shutil.rmtree(self._file(folder))
