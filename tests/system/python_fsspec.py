"""zdfs:// in fsspec. The abstract tests of fsspec, pandas, pyarrow and Dask need newer packages
than Debian has: $DFS_PYTHON names an interpreter with them (tests/python/README.md)."""
import importlib.util
import os
import pickle
import runpy

from marks import about_failures, release, shows
from python_client import refusal
from python_package import copy_of_source, examples, installed, package, run
from python_pools import cluster_with_pools
from support import (MIB, ROOT, Skipped, check, check_equal, make_bytes, read_bytes, test,
                     write_bytes)


def file_system(t, cluster, **options):
    if importlib.util.find_spec("fsspec") is None:
        raise Skipped("needs python3-fsspec")
    package()
    kind = importlib.import_module("zdfs.filesystem").ZDFSFileSystem
    fs = kind(config=cluster.environment["DFS_CONFIG"], skip_instance_cache=True, **options)
    t.at_end(fs.client.close)
    return fs


@test
@shows("deploy/manual/use/python.md")
def fsspec_reads_and_writes_files(t):
    cluster = t.cluster(storages=1, replicas=1)
    fs, content = file_system(t, cluster), make_bytes(2 * MIB + 9)
    with fs.open("zdfs://new/deep/file", "wb", block_size=MIB) as file:
        file.write(content[:MIB + 1])
        file.write(content[MIB + 1:])
        check(not fs.exists("/new/deep/file"), "half a file is visible")
    check(cluster.get_bytes("/new/deep/file") == content, "dfsctl reads other bytes")
    with pickle.loads(pickle.dumps(fs)).open("zdfs:///new/deep/file", block_size=100) as file:
        file.seek(-MIB - 3, os.SEEK_END)
        check_equal(file.read(7), content[-MIB - 3:][:7], "bytes after a seek")
    ranges = [(0, 0), (5, MIB + 6), (-4, None), (None, -2 * MIB), (3 * MIB, 4 * MIB), (9, 2)]
    got = fs.cat_ranges(["/new/deep/file"] * len(ranges), *map(list, zip(*ranges)))
    check(got == [content[start:end] for start, end in ranges], "ranges have other bytes")
    for mode in ("x", "a"):
        with fs.open("/text", mode) as file:
            file.write(mode)
    check_equal(fs.cat("/text"), b"xa", "appended text")
    refusal(FileExistsError, fs.open, "/text", "xb")
    refusal(FileNotFoundError, fs.open, "/none")
    for mode in ("rb", "wb"):
        refusal(IsADirectoryError, fs.open, "/new", mode)

    def fails_in_file():
        with fs.open("/text", "wb", block_size=10) as file:
            file.write(bytes(5000))
            raise KeyError

    def fails_in_transaction():
        with fs.transaction:
            fs.pipe("/text", b"new")
            raise KeyError
    for fails in (fails_in_file, fails_in_transaction):
        refusal(KeyError, fails)
    with fs.transaction:
        fs.pipe("/text", b"committed")
        check_equal(fs.cat("/text"), b"xa", "before the end of a transaction")
    check_equal(fs.cat("/text"), b"committed", "after it")

    for name, case in runpy.run_path(f"{ROOT}/tests/python/test_names.py").items():
        if name.startswith("test_"):
            case(fs, t.path(name))


@test
@about_failures
def fsspec_handles_trees_links_and_errors(t):
    cluster = t.cluster(storages=1, replicas=1)
    fs = file_system(t, cluster)
    os.makedirs(t.path("tree/a/empty"))
    names = [f"a/{number}.csv" for number in range(12)]
    for name in names:
        write_bytes(t.path(f"tree/{name}"), name.encode() * 1000)
    fs.put(t.path("tree"), "/tree", recursive=True)
    fs.copy("/tree", "/copy", recursive=True)
    ino = fs.info("/copy")["ino"]
    fs.mv("/copy", "/far/moved", recursive=True)
    check_equal(fs.info("/far/moved")["ino"], ino, "the inode after a move")
    fs.get("/far/moved", t.path("back"), recursive=True)
    for name in names:
        check_equal(read_bytes(t.path(f"back/{name}")), name.encode() * 1000, name)
    check(os.path.isdir(t.path("back/a/empty")), "an empty directory is lost")
    refusal(FileNotFoundError, fs.get, ["/none"], [t.path("none")])
    check_equal(fs.glob("/tree/**/1?.csv"), ["/tree/a/10.csv", "/tree/a/11.csv"], "a pattern")
    check_equal(fs.ls("/tree/a/1.csv", detail=False), ["/tree/a/1.csv"], "the list of a file")
    fs.touch("/tree/a/1.csv", truncate=False)
    check_equal(fs.size("/tree/a/1.csv"), 7000, "the size after a touch")

    cluster.ctl("ln", "-s", "/tree", "/far/up")
    cluster.ctl("ln", "-s", "/tree/a/1.csv", "/far/one")
    check_equal([(each["type"], each["islink"]) for each in fs.ls("/far")],
                [("directory", False), ("file", True), ("link", True)], "types")
    check_equal(fs.ls("/far/up", detail=False), ["/far/up/a"], "a list through a link")
    fs.pipe("/far/one", b"through")
    check_equal(fs.cat("/far/up/a/1.csv"), b"through", "a file through links")
    refusal(OSError, fs.rm, "/far")
    fs.rm(["/far/up", "/far"], recursive=True)
    fs.rm("/tree/a/?.csv", glob=True)
    check_equal(cluster.names_in("/tree/a"), ["10.csv", "11.csv", "empty"], "what is left")
    refusal(FileNotFoundError, fs.rm, "/far")
    refusal(FileExistsError, fs.mkdir, "/tree")
    refusal(NotADirectoryError, fs.rmdir, "/tree/a/10.csv")

    remove = fs.client.remove

    def remove_small_trees(path, recursive=False):
        if recursive and path == "/tree":
            raise package().Error(101, "the heads would have to check too many entries")
        remove(path, recursive)
    fs.client.remove = remove_small_trees
    fs.rm("/tree", recursive=True)
    check(not cluster.exists("/tree"), "a large tree is left")

    cluster.kill("head-1")
    fs.client.timeout = 0.1
    refusal(package().Unavailable, fs.exists, "/tree")  # it must not look like a missing file


@test
@release
def fsspec_pandas_pyarrow_and_dask_work_with_a_cluster(t):
    if not os.environ.get("DFS_PYTHON"):
        raise Skipped("needs DFS_PYTHON, an interpreter with fsspec's tests, pandas and Dask")
    python = installed(t, "environment", copy_of_source(t), os.environ["DFS_PYTHON"])
    cluster = cluster_with_pools(t, secure=True)
    said = run(t, python, "-B", "-m", "pytest", "-q", "-p", "no:cacheprovider", "--basetemp",
               t.path("pytest"), os.path.join(ROOT, "tests", "python"),
               environment=cluster.environment, wanted=None, seconds=900)
    check(said.code == 0, said.out[-6000:])
    t.note(said.out.splitlines()[-1])
    write_bytes(t.path("holiday.mkv"), make_bytes(5000))
    run(t, "env", "-C", t.directory, python, "-c", "\n".join(examples()),
        environment=cluster.environment)
