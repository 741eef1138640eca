"""What deploy/test.sh says at its end. A copy of it runs in a tree of stand-ins."""
import os
import shutil

from support import ROOT, Run, check_equal, test, write_bytes

UNITS = """case "$*" in
  *--count) echo "[doctest] unskipped test cases passing the current filters: 3" ;;
  *"--first=1 --last=1") %s ;;
esac"""
ALL_RUN = {
    "deploy/packages.sh": "",
    "bin/cmake": "",
    "tests/system/kube_tools.sh": "",
    "tests/console/run.sh": "echo 2 passed, 0 failed",
    "tests/differential/old_kernel.sh": "echo 1 passed, 0 failed",
    "tests/lint.sh": "echo 4 passed, 0 failed",
    "build/release/bin/dfs_sim": "echo 1 passed, 0 failed",
    "build/release/bin/dfs_tests": UNITS % "true",
    "build/asan/bin/dfs_sim": "echo 1 passed, 0 failed",
    "build/asan/bin/dfs_tests": UNITS % "true",
    "bin/python3": "echo 7 passed, 0 failed",
}
SOME_CANNOT = {
    "tests/console/run.sh": "exit 1",
    "tests/differential/old_kernel.sh": "echo old_kernel.sh: needs root >&2; exit 2",
    "tests/lint.sh": "echo lint.sh: the history is short >&2; exit 1",
    "build/release/bin/dfs_tests":
        UNITS % "echo 'TEST CASE:  a clock'; echo 'a.cc:5: MESSAGE: skipped: no namespaces'",
    "bin/python3": "echo 'SKIP           a_mount  skipped: needs root'\n"
                   "echo 6 passed, 0 failed, 1 skipped",
}


def last_lines(t, stand_ins, *command, wanted=0):
    root = t.path("tree")
    for name, script in stand_ins.items():
        os.makedirs(os.path.dirname(f"{root}/{name}"), exist_ok=True)
        os.chmod(write_bytes(f"{root}/{name}", f"#!/bin/sh\n{script}\n".encode()), 0o755)
    os.makedirs(f"{root}/.ci", exist_ok=True)
    for script in ("deploy/test.sh", ".ci/run"):
        shutil.copy(os.path.join(ROOT, script), f"{root}/{script}")
    environment = dict(os.environ, PATH=f"{root}/bin:{os.environ['PATH']}")
    told = Run([f"{root}/{command[0]}", *command[1:]], t.directory, environment).finish(wanted).out
    return [line.replace(root, "") for line in told.split("in seconds:")[-1].split("\n") if line]


@test
def test_sh_counts_skipped_tests_and_says_why(t):
    check_equal(last_lines(t, ALL_RUN, "deploy/test.sh"), ["25 passed, 0 failed, 0 skipped"],
                "the end")
    check_equal(last_lines(t, ALL_RUN | SOME_CANNOT, "deploy/test.sh", "--quick"),
                ["skipped:",
                 "  console: there is no browser, see /build/test-logs/quick/browser.log",
                 "  deep-system-alone: a_mount: needs root",
                 "  deep-system: a_mount: needs root",
                 "  lint: the history is short",
                 "  old-kernel: needs root",
                 "  system: a_mount: needs root",
                 "  unit: a clock: no namespaces",
                 "42 passed, 0 failed, 7 skipped"], "the end")


@test
def ci_adds_up_both_layers_and_fails_on_a_skip(t):
    check_equal(last_lines(t, ALL_RUN, ".ci/run")[-1], "74 passed, 0 failed", "the end")
    lacking = {"tests/differential/old_kernel.sh": "exit 2"}
    check_equal(last_lines(t, ALL_RUN | lacking, ".ci/run", wanted=1)[-1], "73 passed, 1 failed",
                "the end with a skip")
