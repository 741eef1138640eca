"""Fixed seeds of the differential test of the mount (tests/differential/README.md)."""
import os
import sys

from context import Context
from marks import about_failures, mostly_waits, shows
from mounting import need_fuse
from support import ROOT, Failed, test

sys.path.append(os.path.join(ROOT, "tests"))
from differential.cut_off import CutOff  # noqa: E402
from differential.growing_mappings import GrowingMappings  # noqa: E402
from differential.no_space import NoSpace  # noqa: E402
from differential.one_mount import OneMount  # noqa: E402
from differential.runner import Mode, Runner  # noqa: E402
from differential.shared_log import SharedLog  # noqa: E402
from differential.two_mounts import TwoMounts  # noqa: E402
from differential.watched import Watched  # noqa: E402

FULL_FACTOR = 20
SHRINK_SECONDS = 30


def run_seeds(t: Context, mode: type[Mode], count: int, write_back: bool = False) -> None:
    need_fuse()
    seeds = range(1, 1 + count * (FULL_FACTOR if t.full else 1))
    runner = Runner(mode(t, *["write-back"] * write_back))
    for seed in seeds:
        if failure := runner.run_seed(seed):
            shrunk = runner.shrunk(failure, SHRINK_SECONDS)
            flags = f"--mode {mode.name} --seeds {seed}" + " --write-back" * write_back
            raise Failed(f"tests/differential/run.py {flags}\n{shrunk}")
    t.note(f"{len(seeds)} seeds")


@test
@shows("deploy/manual/use/mount.md")
def random_calls_on_a_mount_give_the_results_of_a_local_folder(t: Context) -> None:
    run_seeds(t, OneMount, 20)


@test
def random_calls_of_two_mounts_dfsctl_and_s3_keep_the_promises(t: Context) -> None:
    run_seeds(t, TwoMounts, 15)


@test
def a_watcher_of_random_calls_on_other_mounts_ends_with_the_real_tree(t: Context) -> None:
    run_seeds(t, Watched, 10)


@test
def a_watcher_of_random_calls_with_write_back_ends_with_the_real_tree(t: Context) -> None:
    run_seeds(t, Watched, 5, write_back=True)


@test
@mostly_waits
def random_calls_that_wait_out_a_cut_in_any_step_replace_no_later_work(t: Context) -> None:
    run_seeds(t, CutOff, 2)


@test
def random_appends_of_two_mounts_reach_each_follower_once(t: Context) -> None:
    run_seeds(t, SharedLog, 10)


@test
def random_stores_into_files_that_another_mount_extends_lose_no_byte(t: Context) -> None:
    run_seeds(t, GrowingMappings, 6)


@test
@about_failures
def random_writes_without_room_leave_a_prefix_and_an_error(t: Context) -> None:
    run_seeds(t, NoSpace, 5)


@test
def random_calls_with_write_back_give_the_results_of_a_local_folder(t: Context) -> None:
    run_seeds(t, OneMount, 15, write_back=True)


@test
def random_calls_of_two_mounts_with_write_back_keep_the_promises(t: Context) -> None:
    run_seeds(t, TwoMounts, 8, write_back=True)
