"""Debian's S3 clients do a day's work. A storage node and the leading head die while they upload.

With --full the work has its real size, and each program has a cluster of its own.
"""
import collections
import glob
import os
import shutil
import signal

from marks import about_failures, keeps_history, release
from people import add_user, administrator
from s3_client import PART_BYTES, REGION, s3_cluster, s3_of
from support import (MIB, ROOT, Run, Skipped, check, check_equal, make_bytes, read_bytes,
                     test, wait_until, write_bytes)

SECONDS_MAX = 3600
RANGE_BYTES = 3 * MIB + 1  # at the end of the big file, across the border of two parts

# Three scripts. `read` restores the tree to "back". If the program keeps a file as a key, it also
# leaves the files "again" (what a second sync sent), "keys", "top" (the listing with a delimiter)
# and "range"; and "url" if it can presign with SigV4.
Program = collections.namedtuple("Program", "bucket needs store read delete")
AWS = "aws --endpoint-url $URL"
BOTO3 = f"python3 {ROOT}/tests/system/s3_boto3.py"
PROGRAMS = [
    Program("awscli", "/usr/bin/aws", f"{AWS} s3 mb s3://awscli; {AWS} s3 sync $TREE s3://awscli",
            f"""{AWS} s3 sync $TREE s3://awscli > again
            {AWS} s3 ls --page-size $PAGE --recursive s3://awscli | cut -c 32- > keys
            {AWS} s3 ls --page-size $PAGE s3://awscli | cut -c 32- > top
            {AWS} s3api get-object --bucket awscli --key big --range bytes=$OFFSET- range
            {AWS} s3 presign s3://awscli/big > url
            {AWS} s3 sync s3://awscli back""",
            f"{AWS} s3 rb --force s3://awscli"),
    Program("s3cmd", "/usr/bin/s3cmd", "s3cmd mb s3://s3cmd; s3cmd sync $TREE/ s3://s3cmd",
            """s3cmd sync $TREE/ s3://s3cmd > again
            s3cmd ls -r s3://s3cmd | sed 's,.*s3://s3cmd/,,' > keys
            s3cmd ls s3://s3cmd | sed 's,.*s3://s3cmd/,,' > top
            head -c $OFFSET $TREE/big > begun; s3cmd get --continue s3://s3cmd/big begun
            tail -c +$((OFFSET + 1)) begun > range; rm begun
            s3cmd info s3://s3cmd/big; mkdir back; s3cmd sync s3://s3cmd back/""",
            "s3cmd rb --recursive --force s3://s3cmd"),
    Program("rclone", "/usr/bin/rclone", "rclone mkdir z:rclone; rclone sync $TREE z:rclone",
            """rclone sync -v --stats 0 $TREE z:rclone 2>&1 | sed '/nothing to transfer/d' > again
            rclone lsf -R --files-only --fast-list z:rclone > keys; rclone lsf z:rclone > top
            rclone cat --offset $OFFSET z:rclone/big > range
            rclone link --expire 1h z:rclone/big > url
            rclone check $TREE z:rclone; rclone sync z:rclone back""",
            "rclone purge z:rclone"),
    Program("restic", "/usr/bin/restic",
            "restic init; head -c 99999 /dev/urandom > passing; restic backup $TREE $PWD/passing",
            """restic backup $TREE
            restic forget --group-by host --keep-last 1 --prune --max-unused 0
            restic check --read-data; restic restore latest --target all; mv all$TREE back""",
            "rclone purge z:restic"),
    Program("boto3", "/usr/lib/python3/dist-packages/boto3",
            f"{BOTO3} store", f"{BOTO3} read", f"{BOTO3} delete"),
]


def make_tree(top, count, big_bytes):
    """Half of the small files are in directories, and their names need encoding."""
    for number in range(count - 1):
        path = f"{top}/d{number // 20}" + (f"/é +&%{number}" if number % 2 else f"-{number}")
        os.makedirs(os.path.dirname(path), exist_ok=True)
        write_bytes(path, make_bytes(number * 997 % 9000, number))
    with open(f"{top}/big", "wb") as file:  # restic would store repeated bytes only once
        for number in range(big_bytes // MIB):
            file.write(make_bytes(MIB, number))
    return top


def keys_of(home, s3):
    """Returns a whole environment. Nothing in it leads to Amazon or to its metadata address."""
    return {"PATH": "/usr/bin:/bin", "HOME": home, "LANG": "C.UTF-8",
            "AWS_ACCESS_KEY_ID": s3.access_key, "AWS_SECRET_ACCESS_KEY": s3.secret,
            "AWS_DEFAULT_REGION": REGION, "AWS_EC2_METADATA_DISABLED": "true"}


def configure(home, s3, tree, page):
    """Writes the settings of each program, and returns their environment."""
    write_bytes(f"{home}/aws.conf",
                b"[default]\ns3 =\n  multipart_threshold = 5MB\n  multipart_chunksize = 5MB\n")
    write_bytes(f"{home}/.s3cfg", "\n".join([
        "[default]", f"access_key = {s3.access_key}", f"secret_key = {s3.secret}",
        f"host_base = {s3.host}", f"host_bucket = {s3.host}", "use_https = False",
        "multipart_chunk_size_mb = 5"]).encode())
    write_bytes(f"{home}/.rclone.conf", "\n".join([
        "[z]", "type = s3", "provider = Other", f"endpoint = {s3.url}",
        f"access_key_id = {s3.access_key}", f"secret_access_key = {s3.secret}",
        "upload_cutoff = 5M", f"list_chunk = {page}"]).encode())
    return keys_of(home, s3) | {
        "AWS_CONFIG_FILE": f"{home}/aws.conf", "AWS_PAGER": "",
        "RESTIC_REPOSITORY": f"s3:{s3.url}/restic", "RESTIC_PASSWORD": "of the backup",
        "URL": s3.url, "TREE": tree, "PAGE": str(page),
        "OFFSET": str(os.path.getsize(f"{tree}/big") - RANGE_BYTES)}


class Day:
    """The work of one program."""

    def __init__(self, cluster, s3, program, tree):
        self.cluster, self.s3, self.program, self.tree = cluster, s3, program, tree
        self.full = cluster.context.full
        self.bucket = "/" + program.bucket
        self.home = cluster.context.path(program.bucket)
        os.mkdir(self.home)
        self.environment = configure(self.home, s3, tree, 1000 if self.full else 4)
        self.paused = False
        self.storing = self.begin(program.store)

    def begin(self, script):
        run = Run(["bash", "-c", f"set -euo pipefail; cd\n{script}"], self.home, self.environment)
        self.cluster.runs.append(run)
        return run

    def run(self, script):
        self.finish(self.begin(script))

    def finish(self, run):
        check(run.wait(SECONDS_MAX if self.full else 300) == 0,
              f"{run} failed: {run.out[-500:]}{run.err[-1500:]}")

    def uploads(self):
        """Whether it has begun with the big file; with --full, whether it has stored 3 parts."""
        uploads = self.s3.get(self.bucket, query={"uploads": ""}, wanted=None)
        if uploads.status != 200:
            return False
        if self.program.bucket == "restic":
            return bool(self.s3.keys(self.bucket, "data/" if self.full else "locks/"))
        begun = uploads.all("Upload/UploadId")
        if not begun or not self.full:
            return bool(begun)
        parts = self.s3.get(f"{self.bucket}/big", query={"uploadId": begun[0]}, wanted=None)
        return len(parts.all("Part")) >= 3

    def signal(self, number):
        if self.storing.running():
            os.killpg(self.storing.process.pid, number)

    def pause_in_upload(self):
        """A program that was too quick for this meets the failures in the rest of its day."""
        if not self.paused and self.uploads():
            self.signal(signal.SIGSTOP)
            self.paused = True
        return self.paused or not self.storing.running()

    def lines(self, name):
        return sorted(read_bytes(f"{self.home}/{name}").decode().splitlines())

    def check_keys(self):
        keys = sorted(name for name in glob.glob("**", root_dir=self.tree, recursive=True)
                      if os.path.isfile(f"{self.tree}/{name}"))
        top = sorted({"".join(key.partition("/")[:2]) for key in keys})
        for name, wanted in (("again", []), ("keys", keys), ("top", top)):
            check_equal(self.lines(name), wanted, f"{name} of {self.program.bucket}")
        s3 = self.s3.another()
        check_equal(s3.keys(self.bucket), keys, f"the order of the keys in {self.bucket}")
        parts = -(-os.path.getsize(f"{self.tree}/big") // PART_BYTES)
        check_equal(s3.head(f"{self.bucket}/big")["etag"][33:], f'-{parts}"', "the end of the ETag")
        self.run("cmp -i $OFFSET:0 $TREE/big range")
        if self.program.bucket != "s3cmd":  # it presigns only with the old signature
            check(self.lines("url")[0].startswith(s3.url + "/"), "the URL leads elsewhere")
            self.run('curl -fsS "$(cat url)" | cmp - $TREE/big')

    def go_on(self):
        self.finish(self.storing)
        self.run(f"{self.program.read}\ndiff -r $TREE back")
        if self.program.bucket != "restic":
            self.check_keys()
        self.run(self.program.delete)
        shutil.rmtree(self.home)


def work_together(t, programs, tree):
    cluster = s3_cluster(t, heads=3, storages=4, replicas=None)
    s3 = s3_of(add_user(administrator(cluster), "ada"))
    days = [Day(cluster, s3, program, tree) for program in programs]
    wait_until(lambda: all([day.pause_in_upload() for day in days]), "uploads", SECONDS_MAX)
    leader = cluster.leader()
    for day in days:
        day.signal(signal.SIGCONT)
    cluster.kill_at_once([leader, "storage-1"])
    t.note("hit in an upload: " + " ".join(day.program.bucket for day in days if day.paused))
    for day in days:
        day.go_on()
    check_equal(cluster.names_in("/s3"), [], "the buckets that are left")
    cluster.down()
    shutil.rmtree(os.path.join(cluster.directory, "data"))


@test
@about_failures
@keeps_history
def s3_programs_work_while_a_node_and_the_leader_die(t):
    for program in PROGRAMS:
        if not os.path.exists(program.needs):
            raise Skipped(f"needs {program.needs}")
    tree = make_tree(t.path("tree"), *((10_000, 2048 * MIB) if t.full else (12, 11 * MIB)))
    for programs in [[each] for each in PROGRAMS] if t.full else [PROGRAMS]:
        work_together(t, programs, tree)


TERRAFORM = """
terraform {
  backend "s3" {
    bucket                      = "state"
    key                         = "terraform.tfstate"
    endpoints                   = { s3 = "URL" }
    use_path_style              = true
    use_lockfile                = true
    skip_credentials_validation = true
    skip_metadata_api_check     = true
    skip_region_validation      = true
    skip_requesting_account_id  = true
  }
}
resource "terraform_data" "work" {
  provisioner "local-exec" { command = "touch begun; until [ -e go_on ]; do sleep 0.1; done" }
}
"""


@test
@release
@about_failures
def s3_keeps_and_locks_the_state_of_terraform(t):
    """Debian has no Terraform. The test needs version 1.10 or later in PATH."""
    program = shutil.which("terraform")
    if not program:
        raise Skipped("needs terraform")
    cluster = s3_cluster(t, heads=3, storages=4, replicas=None)
    s3, home = s3_of(add_user(administrator(cluster), "ada")), t.path("terraform")
    os.mkdir(home)
    write_bytes(f"{home}/main.tf", TERRAFORM.replace("URL", s3.url).encode())
    environment = keys_of(home, s3) | {"CHECKPOINT_DISABLE": "1"}  # no search for updates

    def terraform(*arguments):
        cluster.runs.append(Run([program, f"-chdir={home}", *arguments], home, environment))
        return cluster.runs[-1]

    s3.put("/state")
    terraform("init").finish()
    applying = terraform("apply", "-auto-approve")
    wait_until(lambda: os.path.exists(f"{home}/begun") or not applying.running(), "the work")
    check(applying.running(), f"apply has ended: {applying.out}{applying.err}")
    cluster.kill_at_once([cluster.leader(), "storage-1"])
    check("PreconditionFailed" in terraform("plan").finish(1).err, "the lock did not stop a plan")
    write_bytes(f"{home}/go_on", b"")
    applying.finish()
    check_equal(terraform("state", "list").finish().out, "terraform_data.work\n", "the state")
    check_equal(s3.another().keys("/state"), ["terraform.tfstate"], "the keys after the work")
