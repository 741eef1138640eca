"""The scripts of the build do no more work than a change needs. No cluster is needed."""
import json
import os
import shutil
import sys

from support import ROOT, Run, Skipped, check, check_equal, read_bytes, test, write_bytes

PROJECT = b"""cmake_minimum_required(VERSION 4.4)
project(small CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_UNITY_BUILD ON)
add_library(small a.cc b.cc)
"""
FAULT = b"inline unsigned long odd() { return sizeof(sizeof(int)); }\n"


@test
def the_memory_limits_the_number_of_compilers(t):
    for processors, mib, jobs, spare in ((8, 900, 1, "no"), (8, 3999, 1, "yes"), (8, 4000, 2, "no"),
                                         (2, 4999, 2, "no"), (2, 5000, 2, "yes"),
                                         (8, 64000, 8, "yes")):
        told = Run(["cmake", f"-DDFS_PROCESSORS={processors}", f"-DDFS_MEMORY_MIB={mib}", "-P",
                    f"{ROOT}/deploy/cmake/machine.cmake"], t.directory).finish().out
        check_equal(told, f"-- Compilers at a time: {jobs}; spare memory: {spare}\n",
                    f"{processors} processors with {mib} MiB")


@test
def no_warning_stops_the_build(t):
    units = json.loads(read_bytes(f"{t.bin}/../compile_commands.json"))
    check_equal({"-Werror" in unit["command"] for unit in units}, {False}, "units with -Werror")


@test
def packages_optimize_all_code_and_need_the_archive_of_rocksdb(t):
    def configure(*flags, wanted=0):
        return Run(["cmake", "-S", ROOT, "--preset", "packages", "-B", t.path("build"), *flags],
                   t.directory).finish(wanted)

    configure()
    units = json.loads(read_bytes(t.path("build/compile_commands.json")))
    levels = {word for unit in units if "/tests/" not in unit["file"].removeprefix(t.directory)
              for word in unit["command"].split() if word.startswith("-O")}
    check_equal(levels, {"-O2"}, "the levels of optimization")
    told = configure("-DROCKSDB_ARCHIVE_LINKS=NO", wanted=1).err
    check("librocksdb.a" in told, told)


@test
def a_new_message_changes_only_the_list_of_messages(t):
    output = t.path("type_list.inc")

    def declare(arguments, wanted=0):
        write_bytes(t.path("messages/knock.h"),
                    f"struct Knock {{\n  DFS_NUMBERED_MESSAGE({arguments})\n}};\n".encode())
        return Run(["cmake", f"-DROOT={t.directory}", f"-DOUTPUT={output}", "-P",
                    f"{ROOT}/messages/type_list.cmake"], t.directory).finish(wanted)

    os.mkdir(t.path("messages"))
    shutil.copy(f"{ROOT}/messages/types.h", t.path("messages"))
    declare("Knock, 529")
    lines = read_bytes(output).decode().splitlines()
    check_equal((lines[0], lines[-1]), ("DFS_TYPE(Announce, 100)", "DFS_TYPE(Knock, 529)"), "ends")
    os.utime(output, (1, 1))
    declare("\n      Knock, 529, times")
    check_equal(os.stat(output).st_mtime, 1, "the time of the list after a new field")
    told = declare("Knock, 108", wanted=1).err
    check("Ping and Knock both have the number 108" in told, told)

    units = Run(["ninja", "-C", f"{t.bin}/..", "-t", "deps"], t.directory).finish().out
    check_equal([os.path.basename(unit.partition(":")[0]) for unit in units.split("\n\n")
                 if "type_list.inc" in unit and not unit.startswith("tests/")], ["names.cc.o"],
                "the units of the product that include the list")


@test
def clang_tidy_checks_a_file_until_it_passes_and_again_when_it_changes(t):
    if not shutil.which("clang-tidy-22"):
        raise Skipped("needs clang-tidy-22")

    def tidy(changes, wanted=0):
        for name, content in changes.items():
            write_bytes(t.path(name), content)
        run = Run(["sh", "-ec", 'cd "$0"; cmake -B build -G Ninja >&2; ninja -C build >&2; "$@"',
                   t.directory, sys.executable, f"{ROOT}/tests/clang_tidy.py", "build", "a.cc",
                   "b.cc", "c.h"], t.directory, os.environ | {"XDG_CACHE_HOME": t.path("cache")})
        told = run.finish(wanted).out
        check_equal("[bugprone-sizeof-expression" in told, bool(wanted), f"a finding in {told}")
        return int(told.split()[0]), told.splitlines()[-1]

    good, bad = "3 passed, 0 failed", "2 passed, 1 failed"
    files = {"a.cc": b'#include "c.h"\n', "b.cc": b"", "c.h": b"#pragma once\n"}
    check_equal(tidy({"CMakeLists.txt": PROJECT, **files}), (3, good), "the first run")
    check_equal(tidy({}), (0, good), "the second run")
    for name in ("b.cc", "c.h"):
        check_equal(tidy({name: files[name] + FAULT}, 1), (1, bad), f"a fault in {name}")
        check_equal(tidy({}, 1), (1, bad), "the same fault again")
        check_equal(tidy({name: files[name] + b"// mended\n"}), (1, good), f"{name} is mended")
