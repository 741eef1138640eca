"""Steps that the tests of the archive share: lose the heads, and start one that restores them."""
import os
import shutil

from context import Context
from head_members import dfsd_head
from support import Cluster, Run, wait_until

UNCERTAIN = 8  # the exit status of restore-heads when files lack blocks, or nodes are absent


def heads_of(cluster: Cluster) -> list[str]:
    return [name for name in cluster.names if name.startswith("head-")]


def data_of(cluster: Cluster, name: str) -> str:
    return os.path.join(cluster.directory, "data", name)


def await_archive(cluster: Cluster) -> None:
    """Waits until all copies exist, and the newest has all changes up to now."""
    def is_whole() -> bool:
        archive = cluster.status()["archive"]
        return bool(0 < len(archive["nodes"]) == archive["copies_wanted"])
    wait_until(is_whole, "all copies of the archive")
    applied = cluster.status()["applied"]
    wait_until(lambda: cluster.status()["archive"]["index"] >= applied, "a current archive")


def burn_heads(cluster: Cluster, spare: str = "") -> None:
    """Kills all heads, and deletes their directories but for that of `spare`."""
    cluster.kill_at_once(heads_of(cluster))
    for name in heads_of(cluster):
        if name != spare:
            shutil.rmtree(data_of(cluster, name))


def start_restoring(t: Context, cluster: Cluster, *flags: str, name: str = "head-1") -> Run:
    run = dfsd_head(t, cluster, name, *flags)
    wait_until(lambda: "ready" in run.out or not run.running(), "the restoring head")
    assert run.running(), run.err
    return run


def restore_heads(cluster: Cluster, *flags: str, wanted: int = 0) -> Run:
    nodes = sum(name.startswith("storage-") for name in cluster.names)
    return cluster.ctl("--json", "restore-heads", "--nodes", str(nodes), *flags, wanted=wanted)


def await_health(cluster: Cluster, wanted: str = "ok") -> None:
    def reached() -> bool:
        run = cluster.begin("--json", "cluster", "status")
        return run.wait() == 0 and bool(run.report["health"] == wanted)
    wait_until(reached, f"health {wanted}", 60)
