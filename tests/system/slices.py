"""The long layers of deploy/test.sh run in slices, and their record tells the truth."""
import json
import os

from stand_in_tree import DEEP, STAND_INS, Tree
from support import ROOT, check, check_equal, read_bytes, test, wait_until, write_bytes

SYSTEM = ("--deep", "--only", "deep-system")
# In a child of the piece's first process.
HANGS = """(trap ': > build/ended-$name; exit 1' TERM; : > build/hangs-$name
for each in $(seq 3000); do sleep 0.1; done)"""


def steps_that_remain(tree):
    return {name.split("/")[0] for name in tree.last_lines("--deep", "--list")}


def lines_of_record(tree):
    return [json.loads(line) for line in read_bytes(tree.record).splitlines() if line]


def change_entries(tree, **fields):
    lines = lines_of_record(tree)
    for entry in (entry for line in lines for entry in line[1:]):
        for name, value in fields.items():
            entry[{"time": 1, "verdict": 3, "processor_seconds": 4}[name]] = value
    write_bytes(tree.record, "\n".join(map(json.dumps, lines)).encode())


@test
def a_killed_layer_goes_on_and_repeats_only_the_killed_pieces(t):
    tree = Tree(t)
    for name in ("mounts", "vault"):
        tree.write({f"build/{name}": HANGS})
        run = tree.start("--deep")
        try:
            wait_until(lambda: os.path.exists(f"{tree.root}/build/hangs-{name}"), "the piece", 300)
        finally:
            run.end()  # with SIGKILL
        wait_until(lambda: os.path.exists(f"{tree.root}/build/ended-{name}"), "it cleans up")
        tree.write({f"build/{name}": ""})
        write_bytes(tree.record, read_bytes(tree.record) + b'\n["deep-system/vault",["vault",1,')
    check_equal(tree.last_lines("--deep")[0], "0 of 126 pieces remain", "the third call")
    check_equal(tree.take("begun"), sorted([*DEEP, "mounts", "vault"]), "the runs of tests")
    check_equal(tree.last_lines("--deep"),
                ["0 of 126 pieces remain", "0 passed, 0 failed, 0 skipped"], "the fourth call")


@test
def a_changed_source_makes_its_pieces_run_again(t):
    tree = Tree(t)
    tree.write({"tests/system/shell.py": "from locks import one",
                "tests/system/locks.py": "import helper", "tests/system/helper.py": "",
                "tests/system/vault.py": 'read("backup.md")'})
    tree.last_lines("--deep")
    tree.take("begun")
    for path, again in (("tests/system/mounts.py", ["mounts"]), ("backup.md", ["vault"]),
                        ("tests/system/helper.py", ["locks", "shell"])):
        tree.write({path: "# changed"})
        check_equal(tree.last_lines("--deep")[1], f"{2 + len(again)} passed, 0 failed, 0 skipped",
                    f"two builds and the tests after {path}")
        check_equal(tree.take("begun"), again, f"the tests after {path}")
    units = {"clang-tidy", "asan-unit", "asan-unit-computing"}
    seeds, system = {"deep-seeds", "asan-seeds"}, {"deep-system", "old-kernel"}
    for path, steps in (("tests/actors/a_test.cc", units), ("tests/sim/a.cc", units | seeds),
                        ("cli/a.cc", units | system), ("deploy/a.sh", system),
                        ("broker/runtime/a.cc", units | system),
                        ("broker/a.cc", units | seeds | system),
                        ("actors/raft/a.h", units | seeds | system)):
        tree.write({path: ""})
        check_equal(steps_that_remain(tree), steps, f"the steps after {path}")
        os.remove(f"{tree.root}/{path}")
    check_equal(steps_that_remain(tree), set(), "the steps on the former sources")
    tree.write({"tests/sim/archive/a.cc": ""})
    check_equal(set(tree.last_lines("--deep", "--only", "deep-seeds", "--list")),
                {"deep-seeds/archive-11..40", "deep-seeds/codes-11..40"},
                "the seeds after a change of one simulation")


@test
def a_failed_piece_never_counts_as_passed(t):
    tree = Tree(t)
    failed = ["failed on these sources: deep-system/shell/shell", "1 of 5 pieces remain"]
    for ending in ("echo 0 passed, 1 failed; exit 1", "echo 1 passed, 1 failed; exit 0", "exit 0",
                   "echo 1 passed, 0 failed; kill -KILL $$", "echo 0 passed, 0 failed; exit 0"):
        tree.write({"build/shell": ending})
        check_equal(tree.last_lines(*SYSTEM, wanted=1)[:2], failed, f"the end after {ending}")
    tree.write({"build/shell": ""})
    check_equal(tree.last_lines(*SYSTEM)[:2],
                ["flaky on these sources: deep-system/shell/shell", "0 of 5 pieces remain"],
                "the end after a pass")
    change_entries(tree, time=2**40, verdict="passed")  # on a machine with a wrong clock
    tree.write({"build/shell": "exit 1"})
    tree.last_lines("--sample", wanted=1)
    check_equal(tree.last_lines(*SYSTEM, "--minutes", "0")[:2], failed, "a failure after a pass")


@test
def a_piece_does_not_count_if_its_sources_change_meanwhile(t):
    tree = Tree(t)
    tree.write({"build/locks": "echo '# edit' >> tests/system/vault.py"})
    check_equal(tree.last_lines(*SYSTEM)[0], "1 of 5 pieces remain", "the end")
    tree.write({"tests/system/vault.py": ""})
    check_equal(tree.last_lines(*SYSTEM, "--list"), ["deep-system/vault/vault"], "without the edit")
    tree.write({"build/vault": "mv tests/system/vault.py build; mv build/vault.py tests/system"})
    check_equal(tree.last_lines(*SYSTEM)[0], "1 of 5 pieces remain", "after an undone edit")


@test
def the_stalest_pieces_come_first_also_on_another_machine(t):
    here, there = Tree(t), Tree(t, "another tree")
    for tree, name in ((here, "vault"), (there, "mounts"), (here, "locks")):
        tree.last_lines("--deep", "--only", f"deep-system/{name}")
    joined = write_bytes(t.path("joined"), read_bytes(there.record) + read_bytes(here.record))
    check_equal(there.last_lines(*SYSTEM, "--record", joined, "--minutes", "0")[0],
                "2 of 5 pieces remain", "with both records")
    there.take("begun")
    there.write({"broker/a.cc": ""})
    there.last_lines(*SYSTEM, "--record", joined)
    check_equal(there.take("begun"), ["shell", "webdav", "vault", "mounts", "locks"], "the order")


@test
def a_copy_of_the_record_in_the_tree_makes_no_piece_run_again(t):
    tree = Tree(t)
    tree.write({"tests/system/vault.py": 'read("tests/layers")'})  # so it depends on .ci/ too
    tree.last_lines(*SYSTEM)
    os.rename(tree.record, copy := f"{tree.root}/.ci/record.jsonl")
    check_equal(tree.last_lines(*SYSTEM, "--record", copy, "--list"), [], "with the copy")
    check_equal(len(tree.last_lines(*SYSTEM, "--list")), len(DEEP), "without it")


@test
def the_last_layer_runs_small_tests_together_and_not_beside_large_ones(t):
    tree = Tree(t)
    meets_three = """[ -e build/large-ended ] || exit 1
        timeout 60 sh -c 'until [ $(wc -l < build/begun) -ge 5 ]; do sleep 0.1; done' || exit 1"""
    tree.write({f"build/{name}": meets_three for name in ("tour", *DEEP)})
    tree.write({"tests/system/run.py": STAND_INS["tests/system/run.py"].replace("alone", "usual"),
                "tests/system/vault.py": "t.full", "build/vault": ": > build/large-ended"})
    check_equal(tree.last_lines("--release", "--only", "full-system")[0], "0 of 6 pieces remain",
                "the end")


@test
def a_slice_ends_when_its_time_is_up(t):
    tree = Tree(t)
    tree.write({"bin/ninja": "[ ! -e build/slow ] || exec sleep 600"})
    tree.write({f"build/{name}": "sleep 3" for name in DEEP})
    remain = tree.last_lines(*SYSTEM, "--minutes", "0.05")[0]
    check((remain, tree.take("begun")) in (("4 of 5 pieces remain", ["locks"]),
                                           ("5 of 5 pieces remain", [])), remain)
    tree.write({"build/slow": ""})
    check_equal(tree.last_lines(*SYSTEM, "--minutes", "0.05"),
                [remain, "0 passed, 0 failed, 0 skipped"], "the end during a build")


@test
def the_seeds_of_a_release_fill_their_hours_and_are_new_after_a_change_of_the_code(t):
    tree = Tree(t)
    seeds = ("--release", "--only", "new-seeds/vault")
    tree.commit("2020-01-01T10:00:00Z")
    [first] = tree.last_lines(*seeds, "--list")
    tree.last_lines("--release", "--only", first)
    for seconds, further in ((100, 6), (400, 1), (655, 0)):  # each of 11 kinds has 655 s
        change_entries(tree, processor_seconds=seconds)
        check_equal(len(set(tree.last_lines(*seeds, "--list")) - {first}), further,
                    f"the further pieces if one takes {seconds} s")
    tree.write({"README.md": ""})
    tree.commit("2020-01-01T11:00:00Z")
    check_equal(tree.last_lines(*seeds, "--list"), [], "the pieces after a commit of a page")
    tree.write({"tests/sim/a.cc": ""})
    check_equal(tree.last_lines(*seeds, "--list"), [first], "the pieces for another simulator")
    tree.write({"actors/vault/a.cc": ""})
    [other] = tree.last_lines(*seeds, "--list")
    check(other != first, f"both versions of the code have {first}")


@test
def the_simulations_with_sanitizers_stop_after_their_minutes(t):
    tree = Tree(t)
    units = ("--release", "--only", "full-asan-unit")
    first = tree.last_lines(*units, "--list")
    tree.last_lines("--release", *(word for name in first for word in ("--only", name)))
    change_entries(tree, processor_seconds=1)
    check(tree.last_lines(*units, "--list"), "no further piece after short ones")
    change_entries(tree, processor_seconds=30 * 60)
    check_equal(tree.last_lines(*units, "--list"), [], "the pieces after 30 minutes")
    tree.write({"broker/a.cc": ""})
    check(set(tree.last_lines(*units, "--list")) != set(first), "other code has the same pieces")


@test
def the_record_keeps_one_entry_for_a_piece_and_joins_seeds(t):
    tree = Tree(t)
    for change in "ab":
        tree.write({"broker/a.cc": change})
        tree.last_lines(*SYSTEM)
    check_equal([entry[0] for line in lines_of_record(tree) for entry in line[1:]], DEEP, "entries")
    os.remove(tree.record)
    seeds = ("--release", "--only", "full-asan-seeds/vault")
    tree.write({"build/asan/bin/dfs_sim":
                'case "$*" in *" 7..8 "*) exit 1; esac; echo 2 passed, 0 failed'})
    tree.last_lines(*seeds, wanted=1)
    check_equal([(entry[0], entry[3]) for entry in lines_of_record(tree)[0][1:]],
                [("vault-1..6", "passed"), ("vault-7..8", "failed"), ("vault-9..20", "passed")],
                "the ranges")
    check_equal(tree.last_lines(*seeds, "--list"), ["full-asan-seeds/vault-7..8"], "what remains")
    check(os.path.getsize(f"{ROOT}/.ci/record.jsonl") < 300_000, "the record of the tree is large")


@test
def the_last_layer_installs_its_tools_and_its_tests_find_them(t):
    tree = Tree(t)
    tree.environment |= {"DFS_TERRAFORM_PLUGINS": "own"}
    tree.environment.pop("DFS_PYTHON", None)
    tree.write({"tests/system/release_tools.sh": 'mkdir -p "$1"; cd "$1"\n'
                "mkdir -p bin packages/bin packages/plugins\n"
                "ln -s /bin/env bin/a-tool; ln -s /bin/echo packages/bin/python",
                "build/vault": 'a-tool "$DFS_PYTHON" "$DFS_TERRAFORM_PLUGINS" > build/found'})
    tree.last_lines("--release", "--only", "full-system/vault")
    check_equal(tree.take("installed"), ["--tests --release"], "the packages")
    check_equal(tree.take("found"), ["own"], "what the test found")
