"""What a submission has changed, and which system tests that concerns."""
import fnmatch
import functools
import os
import random
import subprocess

from system_tests import FOLDER, Batch

HOURS = 6  # a submission has the commits of so many hours, if nothing names its start
# The files of system tests for each folder. Folders that all tests use have no row.
TESTS_OF = {
    "actors/accounts": "users passwords teams outside_* people_* renewals homes rights *log_ins",
    "actors/agent": "node_create new_machines",
    "actors/archive": "archive restore_*",
    "actors/client": "transfers tree* resume cache slow_lines rebuild encrypted codes links",
    "actors/gateway": "gateway* s3_* webdav* http_* rest_page console busy_gateways behind_proxies",
    "actors/lock": "locks",
    "actors/monitor": "names history snapshots space membership jobs packs* cold_data health "
                      "growth cluster_settings maintenance vault*",
    "actors/mount": "mount* exports volumes deep_paths",
    "actors/raft": "head*",
    "actors/replica": "head* full_heads power released*",
    "actors/storage": "repair durability crashes faults power codes new_disks disk_classes",
    "actors/table": "head_disks full_heads power released*",
    "actors/targets": "s3_events",
    "actors/vault": "vault*",
    "actors/volumes": "volumes kube_*",
    "actors/server": "server* new_* maintenance volumes",
    "broker": "hosts addresses secure hostile capture event_* known_heads separate",
    "cli/commands": "*commands habits modes moments self_description transcripts",
    "cli/daemon": "server* new_* maintenance",
    "cli/kube": "kube_*",
    "cli/local": "saved_files secure secrets_kept cache",
    "cli/mount": "mount_keeper mount_options mount_containers mount_shutdown",
    "cli/parsing": "*commands habits odd_names",
    "cli/shell": "shell completion",
    "cli/terminal": "shell transcripts",
    "cli/views": "transcripts health",
    "deploy/cmake": "building packages toolchain",
    "deploy/helm": "kube_*",
    "deploy/manual": "*page* manual_commands transcripts",
    "deploy/packaging": "packages containers server_systemd",
    "deploy/python": "python_*",
    "deploy/release": "tarball* release_files",
    "deploy/systemd": "packages server_systemd",
    "messages": "pages released* python_client hostile building",
    "tests/console": "console",
    "tests/differential": "mount_differential mount_kernels",
    "tests/layers": "test_script slices",
    "tests/released": "released*",
}


def git(*arguments: str) -> str:
    """Empty where there is no such thing, or no history."""
    done = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    return done.stdout.strip() if done.returncode == 0 else ""


@functools.cache
def commit() -> str:
    return git("rev-parse", "HEAD") or "0"


def base() -> str:
    """The last commit before the submission."""
    if named := os.environ.get("DFS_BASE"):
        if not git("rev-parse", "--verify", f"{named}^{{commit}}"):
            raise SystemExit(f"test.sh: DFS_BASE={named} is no commit; correct it or unset it")
        return named
    if (fork := git("merge-base", "HEAD", "origin/HEAD")) not in ("", commit()):
        return fork
    made = int(git("log", "-1", "--format=%ct") or 0)
    return git("rev-list", "-1", f"--min-age={made - HOURS * 3600}", "HEAD") or "HEAD"


def by_concern(batches: list[Batch]) -> list[list[Batch]]:
    """The changed tests, those of the changed folders, and the others. The commit gives the order
    within each list."""
    changed = git("diff", "--name-only", "--no-renames", base(), "--").splitlines()
    patterns = [pattern for folder, row in TESTS_OF.items() for pattern in row.split()
                if any(path.startswith(f"{folder}/") for path in changed)]
    own, near, others = [], [], []
    for batch in random.Random(commit()).sample(batches, len(batches)):
        if f"{FOLDER}/{batch.file}.py" in changed:
            own.append(batch)
        elif any(fnmatch.fnmatch(batch.file, pattern) for pattern in patterns):
            near.append(batch)
        else:
            others.append(batch)
    return [own, near, others]
