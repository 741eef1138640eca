"""The pieces of each layer."""
import dataclasses
import itertools
import platform
import random
import statistics
from pathlib import Path
from typing import Iterable, Iterator

import submission
from backlog import Backlog
from piece import ALONE, BACKGROUND, FUZZERS, LARGE, SYSTEM, UNITS, WAITING, Lane, Piece
from system_tests import SUPPRESSIONS, Batch, batches, is_large, sources_of

KINDS = ("everything vault codes archive mounts buckets cluster foresight locks group "
         "servers").split()
SEEDS_IN_A_PIECE = 50
SEED_HOURS = 2  # of one processor, for all kinds together
ASAN_MINUTES = 30  # likewise, for the unit tests of tests/sim/
# With the folders of their first inputs.
FUZZ_TARGETS = {"decode": ["tests/messages/golden"], "segment": [], "s3_chunks": [],
                "s3_formats": ["tests/fuzz/s3_formats"], "frames": []}
FUZZ_MINUTES = 10
FAILED_LOGS = "build/test-logs/failed"

CODE = ("CMake*", "deploy/cmake/*", "actors/*", "broker/*", "cli/*", "messages/*", "tests/*",
        "!*.md", "!*.py", "!*.sh", "!tests/console/*", "!tests/mutants/*", "!tests/released/*",
        f"!{SUPPRESSIONS}")
SIMULATED_CODE = (*CODE, "!cli/*", "!actors/gateway/*", "!broker/runtime/*", "!*_test.cc",
                  "!tests/sim/vault/proof_rig.h")
SIMULATED_PRODUCT = (*SIMULATED_CODE, "!tests/*")
# The folders of tests/sim/ that only some kinds of simulation run.
USERS_OF_FOLDER = {"archive": ("archive", "codes"), "foresight": ("foresight",),
                   "everything": ("everything", "vault", "foresight"), "group": ("group",),
                   "growth": ("growth",), "servers": ("servers",)}
ALL_BUT_PAGES = ("*", "!*.md")

# These unit tests need no real clock. They compute a lot, and the search for uses after return
# would add a quarter.
COMPUTING = "*tests/messages/*,*/actors/monitor/*,*/actors/mount/*,*/actors/replica/*," \
    "*/actors/raft/*"
# ThreadSanitizer slows a program down, and these tests bear that.
WITH_THREADS = """blocks_are_split directories_rename a_server_restarted the_monitor_restarts
    large_puts_cut events_show blocks_are_encrypted the_actors_of_a_gateway
    a_check_mends_a_vault""".split()
SOAK = "DFS_SOAK=1"  # see tests/histories.h


def build(name: str, preset: str, targets: str) -> Piece:
    script = f"cmake --preset {preset} && exec ninja -C build/{preset} {targets}"
    return Piece(f"build-{name}", "", ("sh", "-c", script), sources=CODE, counts=False, builds=True)


def in_other_debian(step: str, script: str, **rest: object) -> Piece:
    own = platform.freedesktop_os_release().get("VERSION_CODENAME")
    suite = "bookworm" if own == "trixie" else "trixie"
    return Piece(f"{step}-{suite}", "", ("tests/debian/run.sh", suite, "sh", "-c", script),
                 sources=ALL_BUT_PAGES, possible=("tests/debian/run.sh", "--possible"), **rest)


PRODUCT = build("product", "release", "dfsd dfsctl mount.zdfs")  # as in quickstart.sh
TEST_PROGRAMS = "zdfs-kube zdfs dfs_sim dfs_load dfs_unsynced dfs_clock dfs_slow_terminal " \
    "dfs_hostile dfs_tests"
RELEASE = (PRODUCT, build("tests", "release", TEST_PROGRAMS))
BUILDS = {"release": RELEASE,
          "asan": (build("asan", "asan", "dfsd dfs_sim dfs_tests"),),
          "tsan": (build("tsan", "tsan", "dfsd dfsctl dfs_load test_broker"),),
          "fuzz": (build("fuzz", "fuzz", "all"),)}
OTHER_BUILD = in_other_debian(
    "build", "deploy/packages.sh --first && PATH=$(deploy/toolchain.sh):$PATH && "
    f"{PRODUCT.command[-1]} {TEST_PROGRAMS}", counts=False, builds=True)
DIST = Piece("build-dist", "", ("deploy/release.sh", "--no-sources"), sources=("*",), counts=False,
             builds=True, possible=OTHER_BUILD.possible)
USE_DIST = ("tarball", "arm64", "release_files")  # files of system tests

LINT = Piece("lint", "", ("tests/lint.sh",), BACKGROUND, possible=("tests/lint.sh", "--possible"))
# clang-tidy sees only what the build has compiled.
TIDY = Piece("clang-tidy", "", ("tests/lint.sh", "--code"), BACKGROUND,
             (*CODE, "tests/clang_tidy.py", "tests/lint.sh"),
             (*RELEASE, build("rest", "release", "all")), LINT.possible)


def read_by_sanitizer(preset: str) -> tuple[str, ...]:
    return (SUPPRESSIONS,) if preset == "tsan" else ()


def units(step: str, preset: str, slices: int, *flags: str, lane: Lane = UNITS,
          program: str = "dfs_tests", env: tuple[str, ...] = ()) -> Iterator[Piece]:
    for number in range(1, slices + 1):
        yield Piece(step, str(number),
                    ("env", *env, "tests/layers/units.sh", str(number), str(slices),
                     f"build/{preset}/bin/{program}", *flags), lane,
                    (*CODE, *read_by_sanitizer(preset)), BUILDS[preset])


def code_of(kind: str) -> tuple[str, ...]:
    unused = (folder for folder, users in USERS_OF_FOLDER.items() if kind not in users)
    return (*SIMULATED_CODE, *(f"!tests/sim/{folder}/*" for folder in unused))


def seeds(step: str, preset: str, kind: str, first: int, last: int) -> Piece:
    # Elsewhere each tenth seed runs twice, and must give the same history.
    once = ("--once",) if preset == "asan" or kind in ("foresight", "growth") else ()
    return Piece(step, f"{kind}-{first}..{last}",
                 (f"build/{preset}/bin/dfs_sim", "--jobs", "1", "--kind", kind, "--seeds",
                  f"{first}..{last}", *once), BACKGROUND, code_of(kind), BUILDS[preset])


def new_seeds(kind: str, backlog: Backlog) -> Iterator[Piece]:
    """As many as fit into the kind's share of the hours. The pieces that have run tell how long
    the others take."""
    left = SEED_HOURS * 3600 / len(KINDS)
    known: list[float] = []
    code = int(backlog.digest_of(SIMULATED_PRODUCT)[:7], 16)
    for first in itertools.count((code + 1) * 10**6, SEEDS_IN_A_PIECE):
        piece = seeds("new-seeds", "release", kind, first, first + SEEDS_IN_A_PIECE - 1)
        yield piece
        if (seconds := backlog.seconds_of(piece)) is not None:
            known.append(max(seconds, 1))
        elif not known:
            return
        left -= statistics.fmean(known) if seconds is None else known[-1]
        if left <= 0:
            return


def sanitized_simulations(backlog: Backlog) -> Iterator[Piece]:
    """As many as fit into their minutes. Each change of the code draws others. Some take much
    longer than the rest, so only a few are planned ahead."""
    pieces = list(units("full-asan-unit", "asan", 48, "--source-file=*tests/sim/*"))
    random.Random(backlog.digest_of(CODE)).shuffle(pieces)
    left, ahead = ASAN_MINUTES * 60.0, 2 * UNITS.slots
    for piece in pieces:
        if left <= 0 or ahead == 0:
            return
        yield piece
        if (seconds := backlog.seconds_of(piece)) is None:
            ahead -= 1
        else:
            left -= seconds


def system_command(preset: str, file: str, *flags: str) -> tuple[str, ...]:
    return ("tests/system/run.py", "--bin", f"build/{preset}/bin", "--logs", FAILED_LOGS,
            "--file", file, *flags)


def system(step: str, chosen: Iterable[Batch], *flags: str, preset: str = "release",
           lane: Lane | None = None, sanitizers: bool = False) -> Iterator[Piece]:
    lanes = {"alone": ALONE, "usual": lane or SYSTEM, "waiting": lane or WAITING}
    for batch in chosen:
        needs, env = BUILDS[preset], ()
        if batch.file == "two_systems":
            needs += (OTHER_BUILD,)
        if batch.file in USE_DIST and batch.layer == "release":
            needs += (DIST,)
        if batch.file == "gateway_refusals" and sanitizers:
            needs, env = needs + BUILDS["asan"], ("env", "DFS_SANITIZED=build/asan/bin/dfsd")
        yield Piece(step, f"{batch.file}/{batch.tests[0]}",
                    (*env, *system_command(preset, batch.file, *flags, "--exact", *batch.tests)),
                    lanes[batch.lane], (*sources_of(batch.file), *read_by_sanitizer(preset)), needs)


def of_layers(*layers: str) -> list[Batch]:
    return sorted((batch for batch in batches() if batch.layer in layers),
                  key=lambda batch: batch.lane != "alone")


def old_kernel(step: str, *flags: str) -> Piece:
    """Linux 6.1 is the oldest kernel that the manual names."""
    script = "tests/differential/old_kernel.sh"
    return Piece(step, "", (script, "/usr/bin/python3",
                            *system_command("release", "mount_kernels", *flags, "mount_kernels")),
                 LARGE, sources_of("mount_kernels"), RELEASE, (script, "--possible"))


def first_layer(*, tidy: bool) -> Iterator[Piece]:
    yield from TIDY.needs if tidy else RELEASE
    yield from system("system", of_layers("first"))
    yield from units("unit", "release", 48)
    if tidy:
        yield TIDY
    yield LINT
    yield from (seeds("seeds", "release", kind, 1, 10) for kind in KINDS)


def sample() -> list[list[Piece]]:
    """The deep system tests in rounds, by how much the submission concerns them."""
    return [list(system("deep-system", chosen))
            for chosen in submission.by_concern(of_layers("deep"))]


def deep_layer(*, sanitizers: bool) -> Iterator[Piece]:
    if sanitizers:
        yield TIDY
        yield from units("asan-unit", "asan", 48, f"--source-file-exclude=*tests/sim/*,{COMPUTING}")
    yield from system("deep-system", of_layers("deep"), sanitizers=sanitizers)
    # The other journeys through the console are a system test.
    yield Piece("console", "", ("tests/console/run.sh", "troubles"), LARGE,
                ("tests/console/*", "actors/gateway/*", "!*.md"),
                possible=("tests/console/run.sh", "--possible"))
    yield old_kernel("old-kernel")
    yield from (seeds("deep-seeds", "release", kind, 11, 40) for kind in KINDS)
    if sanitizers:
        # With sanitizers a seed takes 25 times as long. So tests/sim/ waits for the last layer.
        yield from (seeds("asan-seeds", "asan", kind, 1, 1) for kind in KINDS)
        yield from units("asan-unit-computing", "asan", 48, f"--source-file={COMPUTING}",
                         lane=BACKGROUND, env=("ASAN_OPTIONS=",))


def release_layer(backlog: Backlog) -> Iterator[Piece]:
    yield from sanitized_simulations(backlog)
    yield from units("full-unit", "release", 48, env=(SOAK,))
    every = of_layers("first", "deep", "release")
    for batch in sorted(every, key=is_large, reverse=True):
        yield from system("full-system", [batch], "--full", lane=LARGE if is_large(batch) else None,
                          sanitizers=True)
    yield old_kernel("full-old-kernel", "--full")
    yield dataclasses.replace(TIDY, step="full-clang-tidy", command=("env", SOAK, *TIDY.command))
    for kind in KINDS:
        yield from new_seeds(kind, backlog)
        yield from (seeds("full-asan-seeds", "asan", kind, first, first + 1)
                    for first in range(1, 100 if kind == "group" else 20, 2))
    yield from (seeds("growth-seeds", "release", "growth", seed, seed) for seed in range(1, 9))

    yield from units("tsan-unit", "tsan", 8, program="test_broker")
    threaded = [batch._replace(tests=[name]) for batch in of_layers("first", "deep")
                for name in batch.tests if any(part in name for part in WITH_THREADS)]
    yield from system("tsan-system", threaded, preset="tsan", lane=LARGE)
    for minute, target in itertools.product(range(1, FUZZ_MINUTES + 1), FUZZ_TARGETS):
        yield Piece("fuzz", f"{target}-{minute}",
                    (f"build/fuzz/bin/fuzz_{target}", "-max_total_time=60", "-max_len=4096",
                     "-print_final_stats=1", "-artifact_prefix=build/test-logs/",
                     f"build/fuzz/corpus/{target}", *FUZZ_TARGETS[target]),
                    FUZZERS, CODE, BUILDS["fuzz"], counts=False)
    yield in_other_debian(
        "quickstart", "deploy/quickstart.sh && exec deploy/quickstart.sh --stop",
        needs=(OTHER_BUILD,), counts=False)
    # Only the lint may skip something there, and only its name has no slash.
    yield in_other_debian(
        "first-layer", "deploy/test.sh --only lint && exec deploy/test.sh --no-skips --only /",
        needs=(OTHER_BUILD,))
    # Each file by itself: the other builds join some, and would not miss an #include.
    yield build("debug", "debug", "all")
    yield from mutants()


def mutants() -> Iterator[Piece]:
    command = ("tests/mutants/run.py", "--workshop", "build/mutants")
    workshop = Piece("build-mutants", "", (*command, "--prepare"), counts=False, builds=True)
    for patch in sorted(Path("tests/mutants").glob("*.patch")):
        yield Piece("mutants", patch.stem, (*command, "--only", patch.stem),
                    sources=(*CODE, str(patch), command[0]), needs=(workshop,))
