"""The programs of two-mounts, with `notify` on all mounts. So echoes race with the calls.

A watcher on a further mount builds the tree from its events. It must end equal to the real one."""
import os

from context import Context
from mounting import Mount, token_for_others

from .doors import BUCKET, Doors
from .results import expect
from .rig import WITNESS, Rig
from .two_mounts import TwoMounts, TwoMountsTrial
from .watcher import Watcher, real_tree

LAST = "the last name"
HEARS_WITHIN = 120  # seconds


class WatchedTrial(TwoMountsTrial):
    def __init__(self, rig: Rig, doors: Doors, mount: Mount) -> None:
        super().__init__(rig, doors)
        self._mount = mount
        self._watcher: Watcher | None = None

    def arrive(self, machine: str) -> None:
        super().arrive(machine)
        self._watcher = self._watcher or Watcher(self._mount / self.folder, LAST)

    def finish(self) -> None:
        super().finish()
        folder = self.rig.mounts[WITNESS] / self.folder
        os.mkdir(os.path.join(folder, LAST))
        assert self._watcher
        heard, real = self._watcher.tree(HEARS_WITHIN), real_tree(folder)
        for path in sorted(heard | real):
            expect(heard.get(path), real.get(path), f"{path}, as the watcher has it")

    def close(self) -> None:
        if self._watcher:
            self._watcher.close()
        super().close()


class Watched(TwoMounts):
    name = "watched"

    def __init__(self, t: Context, *options: str) -> None:
        super().__init__(t, "notify", *options)
        cluster = self._rig.cluster
        # Nothing expires in its caches, so only the echoes can make its `stat` right.
        self._mount = Mount(cluster, "notify", "attributes-last=1h", token_for_others(cluster),
                            path=f"/s3/{BUCKET}")

    def trial(self) -> WatchedTrial:
        return WatchedTrial(self._rig, self._doors, self._mount)
