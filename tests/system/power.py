"""The power fails: every process dies at once, and with it all that no disk was told to keep."""
import os
import random
import sys
import time
import types

from crashes import check_alive, with_drivers
from marks import about_failures, shows
from server_farm import Farm
from support import ROOT, check, check_equal, read_bytes, test, wait_until

sys.path.insert(0, os.path.join(ROOT, "tests", "powercut"))
from power_cut import undo  # noqa: E402  pylint: disable=wrong-import-position

CUTS = 6
CUTS_FULL = 100
WORST_LUCK = types.SimpleNamespace(choice=lambda _: "lost", randrange=lambda _: 0)


class Mains:
    """What a cluster's processes write and do not sync is lost when cut() is called."""

    def __init__(self, cluster, seed):
        self.cluster = cluster
        self.random = random.Random(seed)
        self.root = os.path.join(cluster.directory, "data")
        self.notes = os.path.join(cluster.context.memory, "unsynced")
        self.lost = {}
        library = os.path.join(cluster.context.bin, "libdfs_unsynced.so")
        check(os.path.exists(library), f"{library} is not built")
        os.makedirs(self.root)
        os.makedirs(self.notes)
        cluster.of_processes.update(LD_PRELOAD=library, DFS_UNSYNCED_ROOT=self.root,
                                    DFS_UNSYNCED_NOTES=self.notes)

    def cut(self):
        self.cluster.kill_at_once(self.cluster.names)
        for fate, count in undo(self.root, self.notes, self.random).items():
            self.lost[fate] = self.lost.get(fate, 0) + count


@test
@shows("deploy/manual/reference/semantics.md")
@about_failures
def the_power_is_cut_at_random_moments(t):
    mains = []
    cluster = t.cluster(prepare=lambda c: mains.append(Mains(c, seed=6)), storages=3, heads=3,
                        replicas=2)
    moments = random.Random(6)
    cuts = CUTS_FULL if t.full else CUTS

    def harm(drivers):
        for _ in range(cuts):
            done = sum(d.acknowledged for d in drivers)
            wait_until(lambda: check_alive(drivers) or sum(d.acknowledged for d in drivers)
                       >= done + 6, "six more acknowledged requests", 60)
            time.sleep(moments.random() * 0.3)  # the random moment
            mains[0].cut()
            cluster.script("up", "--storages", "3", "--heads", "3")
            cluster.wait_nodes("up", 3)

    drivers = with_drivers(cluster, 4, harm)
    lost = mains[0].lost
    check(lost.get("lost", 0) > 0 and lost.get("names", 0) > 0, f"nothing was lost: {lost}")
    t.note(f"{cuts} cuts, {sum(d.acknowledged for d in drivers)} acknowledged, "
           f"{sum(d.unknown for d in drivers)} unknown, "
           f"writes lost {lost['lost']}, torn {lost.get('torn', 0)}, names lost {lost['names']}")


@test
def the_first_password_and_invitation_outlive_a_power_cut(t):
    host, = Farm(t, "a").hosts
    told, notes = t.path("told"), t.path("notes")
    os.mkdir(told)
    os.mkdir(notes)
    host.start("--welcome-file", f"{told}/welcome", "--invitation-file", f"{told}/invitation",
               LD_PRELOAD=os.path.join(t.bin, "libdfs_unsynced.so"), DFS_UNSYNCED_ROOT=told,
               DFS_UNSYNCED_NOTES=notes)
    before = {name: read_bytes(f"{told}/{name}") for name in ("welcome", "invitation")}
    host.server.end()
    undo(told, notes, WORST_LUCK)
    check_equal({name: read_bytes(f"{told}/{name}") for name in os.listdir(told)}, before, "files")
