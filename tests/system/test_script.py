"""What deploy/test.sh and .ci/run install, run and count."""
import glob
import os
import re
import sys

from stand_in_tree import DEEP, UNITS, Tree
from support import ROOT, Run, check, check_equal, read_bytes, test

SKIPS = 'echo "SKIP           $name  skipped: needs root"; echo 0 passed, 0 failed, 1 skipped; exit'
SOME_CANNOT = {
    "tests/console/run.sh": "echo run.sh: there is no browser >&2; exit 1",
    "tests/differential/old_kernel.sh": "echo old_kernel.sh: needs root >&2; exit 2",
    "tests/lint.sh": "echo lint.sh: the history is short >&2; exit 1",
    "build/release/bin/dfs_tests":
        UNITS % "echo 'TEST CASE:  a clock'; echo 'a.cc:5: MESSAGE: skipped: no namespaces'",
    "build/tour": SKIPS,
    "build/mounts": SKIPS,
}


@test
def test_sh_counts_skipped_tests_and_says_why(t):
    tree = Tree(t)
    check_equal(tree.last_lines(), ["66 passed, 0 failed, 0 skipped"], "the end")
    tree.write(SOME_CANNOT)
    check_equal(tree.last_lines("--quick"),
                ["skipped:",
                 "  console: there is no browser",
                 "  deep-system: mounts: needs root",
                 "  lint: the history is short",
                 "  old-kernel: needs root",
                 "  system: tour: needs root",
                 "  unit: a clock: no namespaces",
                 "3 of 18 pieces remain",
                 "75 passed, 0 failed, 6 skipped"], "the end")
    check_equal(tree.take("installed"), ["--first", "--tests"], "the packages of both calls")


@test
def test_sh_fails_on_unit_tests_that_end_early_and_on_a_failed_build(t):
    tree = Tree(t)
    for ending in ("exit 0", "kill -KILL $$",
                   "echo '[doctest] test cases: 48 | 47 passed | 1 failed'; exit 1"):
        tree.write({"build/release/bin/dfs_tests": UNITS % ending})
        check_equal(tree.last_lines("--only", "unit/", wanted=1),
                    ["49 passed, 1 failed, 0 skipped"], f"the end after {ending}")
    tree.write({"bin/ninja": "exit 1"})
    check_equal(tree.last_lines("--only", "system/", wanted=1), ["0 passed, 1 failed, 0 skipped"],
                "the end without a build")
    check_equal(tree.take("begun"), [], "the tests that ran on old programs")


@test
def test_sh_names_each_failure_again_at_its_end(t):
    tree = Tree(t)
    tree.write({"build/release/bin/dfs_tests": UNITS % "echo ERROR: the cause; seq 200; exit 1"})
    end = tree.start("--only", "unit/").finish(1).out.partition("\nfailed: unit/")[2]
    check("| ERROR: the cause" in end and "| 20" not in end, end)


@test
def test_sh_refuses_flags_without_sense(t):
    tree = Tree(t)
    for flags, status, words in (("--minutes 5", 2, "always runs in full"),
                                 ("--deep --minutes -1", 2, "invalid minutes"),
                                 ("--deep --minutes nan", 2, "invalid minutes"),
                                 ("--deep --sample", 2, "without another layer"),
                                 ("--deep --only nothing", 1, "matches no piece"),
                                 ("--deep --record /", 1, "test.sh: [Errno 21] Is a directory")):
        told = tree.start(*flags.split()).finish(status).err
        check(words in told, f"{flags}: {told}")


@test
def ci_adds_up_both_parts_and_fails_on_a_skip(t):
    tree = Tree(t)
    lines = tree.last_lines(program=".ci/run")
    check_equal((lines[0], lines[-1]), ("5 of 5 deep system tests ran", "78 passed, 0 failed"),
                "the end")
    for name in ("tour", "mounts"):
        tree.write({"build/tour": "", f"build/{name}": SKIPS})
        check_equal(tree.last_lines(program=".ci/run", wanted=1)[-1], "77 passed, 1 failed",
                    f"the end with a skip of {name}")


@test
def a_warning_of_the_compiler_fails_only_ci(t):
    tree = Tree(t)
    tree.write({"bin/ninja": """case "$*" in *dfsd*) echo 'a.cc:1:2: warning: unused'; esac"""})
    check_equal(tree.last_lines(), ["66 passed, 0 failed, 0 skipped"], "the end for a user")
    told = tree.start(program=".ci/run").finish(1).out
    check("| a.cc:1:2: warning: unused" in told and told.endswith("78 passed, 1 failed\n"), told)


@test
def ci_begins_with_the_tests_that_a_submission_concerns(t):
    tree = Tree(t)
    tree.write({"actors/lock/a.cc": ""})
    tree.commit("2020-01-01T10:00:00Z")
    tree.write({"actors/vault/a.cc": ""})
    tree.commit("2020-01-02T10:00:00Z")
    tree.write({"tests/system/webdav.py": "# changed"})
    tree.commit("2020-01-02T11:00:00Z")
    tree.last_lines("--sample")
    order = tree.take("begun")
    check_equal((order[:2], sorted(order)), (["webdav", "vault"], DEEP), "the tests")
    tree.last_lines("--sample")
    check_equal(tree.take("begun"), order, "the order for the same commit")
    check_equal(tree.last_lines("--sample", "--minutes", "0"),
                ["0 of 5 deep system tests ran", "0 passed, 0 failed, 0 skipped"], "without time")


@test
def the_table_of_folders_names_only_folders_and_tests_that_exist(t):
    table = Run([sys.executable, "-c", "import json, submission\n"
                 "print(json.dumps(submission.TESTS_OF))"], t.directory,
                os.environ | {"PYTHONPATH": f"{ROOT}/tests/layers"}).finish().report
    named = [*table, *(f"tests/system/{name}.py" for row in table.values() for name in row.split())]
    check_equal([path for path in named if not glob.glob(path, root_dir=ROOT)], [], "unknown names")


@test
def no_simulation_includes_a_folder_that_its_sources_leave_out(t):
    kinds = Run([sys.executable, "-c", "import catalog, json, os\n"
                 f"os.chdir({ROOT!r})\n"
                 "from sources import Sources\n"
                 "tree = Sources()\n"
                 "print(json.dumps({kind: sorted(tree.files(catalog.code_of(kind)))\n"
                 "                  for kind in [*catalog.KINDS, 'growth']}))"], t.directory,
                os.environ | {"PYTHONPATH": f"{ROOT}/tests/layers"}).finish().report
    for kind, files in kinds.items():
        # The main program includes all kinds, and runs one.
        texts = (read_bytes(f"{ROOT}/{path}").decode() for path in files
                 if path.startswith("tests/sim/") and path != "tests/sim/dfs_sim.cc")
        included = {name for text in texts for name in re.findall('#include "(tests/.*)"', text)}
        check(included, f"{kind} includes nothing")
        check_equal(included - set(files), set(), f"what {kind} includes beside its sources")
