"""What kernels do differently. deploy/test.sh --deep runs this file under Linux 6.1 too. Each
process is slow to start there, so all checks share one cluster."""
import fcntl
import os
import struct
import sys

from marks import separate_daemons
from mounting import need_fuse, opened
from support import ROOT, Failed, check, check_equal, read_bytes, test, write_bytes

sys.path.append(os.path.join(ROOT, "tests"))
from differential.growing_mappings import GrowingMappings  # noqa: E402
from differential.linux import PAGE_BYTES, SHOWS_SYSTEM_CALLS, Mapping  # noqa: E402
from differential.one_mount import OneMount  # noqa: E402
from differential.rig import PATIENT_HEADS  # noqa: E402
from differential.runner import Runner  # noqa: E402

SEEDS = 2
FULL_SEEDS = 50
DIRTY_PAGES = 5000  # the kernel sends 4096 writes at once
CAPABILITY = struct.pack("<5I", 0x02000000, 1, 0, 0, 0)


def appender(path):
    """Its writes bypass the kernel's pages."""
    return open(path, "ab", buffering=0)


def check_append_after_read(mount, _):
    path = write_bytes(mount / "log", b"one\n")
    read_bytes(path)
    with appender(path) as log:
        log.write(b"two\n")
    check_equal(read_bytes(path), b"one\ntwo\n", "an append between two reads")


def check_overwrite_beside_mapping(mount, other):
    path = write_bytes(mount / "mapped", b"......")
    with opened(path) as file, appender(path) as log:
        mapping = Mapping(file, PAGE_BYTES, writable=True)
        mapping.write(0, b"mmm")
        fcntl.fcntl(log, fcntl.F_SETFL, 0)  # no O_APPEND any more
        os.pwrite(log.fileno(), b"www", 2)
        check_equal(os.pread(file, 9, 0), b"mmwww.", "a write into a dirty page")
        mapping.unmap()
    check_equal(read_bytes(other / "mapped"), b"mmwww.", "that write on another machine")


def check_unlock_after_munmap(mount, other):
    size = 2 * DIRTY_PAGES * PAGE_BYTES
    with opened(mount / "shared") as here, opened(other / "shared") as there:
        os.ftruncate(here, size)
        fcntl.flock(here, fcntl.LOCK_EX)
        mapping = Mapping(here, size, writable=True)
        for offset in range(0, size, 2 * PAGE_BYTES):
            mapping.write(offset, b"x")
        mapping.unmap()
        fcntl.flock(here, fcntl.LOCK_UN)
        fcntl.flock(there, fcntl.LOCK_EX)
        check_equal(os.pread(there, size, 0).count(b"x"), DIRTY_PAGES, "the next holder's pages")


def check_append_to_privileged_program(mount, _):
    with appender(mount / "program") as program:
        os.setxattr(program.fileno(), "security.capability", CAPABILITY)
        program.write(b"other code")
        check(not os.listxattr(program.fileno()), "an append leaves the capabilities")


def check_snapshots(cluster, mount, top):
    mount.run("mkdir kept; echo old > kept/f")
    cluster.ctl("snapshot", "create", top[1:], top + "/kept")
    mount.run(f"""echo new > kept/f; cp kept/.snapshots/{top[1:]}/f kept/f; test $(cat kept/f) = old
        if rm kept/.snapshots/*/f; then exit 1; fi""")
    # The mount must see the call, to tell a new name from a look at the hidden one.
    made = mount.run("mkdir kept/.snapshots", wanted=0 if SHOWS_SYSTEM_CALLS else 1)
    check(SHOWS_SYSTEM_CALLS or "File exists" in made.err, made.err)
    mount.run("rm -r kept")


@test
@separate_daemons
def pages_and_random_calls_are_right_on_this_kernel(t):
    need_fuse()
    cluster = t.cluster(storages=1, replicas=1, settings=PATIENT_HEADS)
    for options in ([], ["write-back"]):
        top = f"/mode-{len(options)}"
        cluster.ctl("mkdir", top)
        mode = OneMount(t, *options, cluster=cluster, top=top)
        for each in (check_append_after_read, check_overwrite_beside_mapping,
                     check_unlock_after_munmap, check_append_to_privileged_program):
            each(mode.rig.mounts["A"], mode.rig.mounts["B"])
        check_snapshots(cluster, mode.rig.mounts["A"], top)
        for kind in (mode, GrowingMappings(t, rig=mode.rig)):
            for seed in range(1, 1 + (FULL_SEEDS if t.full else SEEDS)):
                if failure := Runner(kind).run_seed(seed):
                    raise Failed(f"--mode {kind.name} --seeds {seed}"
                                 f"{' --write-back' * len(options)}\n{failure}")
    t.note(f"Linux {os.uname().release}")
