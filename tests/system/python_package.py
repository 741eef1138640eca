"""The package zdfs of deploy/python: its installation, settings, file objects and threads."""
import concurrent.futures
import importlib.util
import io
import multiprocessing
import os
import pickle
import random
import re
import shutil
import sys
import threading
import time
import zipfile

from marks import about_failures, shows
from mounting import Mount
from people import GOOD_PASSWORD, Person
from python_client import refusal
from support import (MANUAL, MIB, ROOT, Run, Skipped, brokers_of, check, check_equal, key_of,
                     make_bytes, read_bytes, test, wait_until, write_bytes)

SOURCE = os.path.join(ROOT, "deploy", "python")
PYTHON = "/usr/bin/python3"


def package():
    if "zdfs" not in sys.modules:
        spec = importlib.util.spec_from_file_location("zdfs", f"{SOURCE}/__init__.py")
        sys.modules["zdfs"] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules["zdfs"])
    return sys.modules["zdfs"]


def client_of(t, cluster, **options):
    client = package().connect(cluster.environment["DFS_CONFIG"], **options)
    t.at_end(client.close)
    return client


def run(t, *command, environment=None, wanted=0, seconds=120):
    """`wanted` is the exit status, or None for any."""
    ran = Run(list(command), t.directory, environment)
    t.at_end(ran.end)
    return ran.finish(ran.wait(seconds) if wanted is None else wanted, seconds)


def copy_of_source(t):
    """In a tree like ours: pip builds inside the source."""
    target = t.path("repository/deploy/python")
    if not os.path.exists(target):
        shutil.copytree(SOURCE, target,
                        ignore=shutil.ignore_patterns("build", "*.egg-info", "__pycache__"))
    return target


def installed(t, name, source, python=PYTHON):
    """The interpreter of a new virtual environment that has the package from `source`."""
    if Run([python, "-c", "import setuptools, wheel, fsspec, pip"], t.directory).wait() != 0:
        raise Skipped("needs python3-pip, python3-setuptools, python3-wheel and python3-fsspec")
    run(t, python, "-m", "venv", "--without-pip", "--system-site-packages", t.path(name))
    python = t.path(f"{name}/bin/python")
    run(t, python, "-m", "pip", "install", "--no-index", "--no-build-isolation", "--no-cache-dir",
        "--disable-pip-version-check", source)
    return python


USE = """
import importlib.metadata, fsspec, zdfs
with zdfs.connect() as client, client.open("/note", "w") as file:
    file.write(f"{zdfs.__version__} {importlib.metadata.version('zdfs')}")
with fsspec.open("zdfs:///note", "r") as file:
    print(file.read())
"""


@test
def pip_installs_the_python_package_from_a_folder_and_from_git(t):
    source, repository = copy_of_source(t), t.path("repository")
    for words in (["init", "-q"], ["add", "."], ["commit", "-qm", "Add the package"]):
        run(t, "git", "-C", repository, "-c", "user.name=ada", "-c", "user.email=ada@localhost",
            *words)
    cluster = t.cluster(storages=1, replicas=1)
    version = cluster.ctl("--json", "version").report["version"]
    for name, place in (("folder", source),
                        ("git", f"git+file://{repository}#subdirectory=deploy/python")):
        python = installed(t, name, place)
        said = run(t, python, "-c", USE, environment=cluster.environment).out
        check_equal(said.split(), [version, version], f"the versions of the package from {name}")
    listed = run(t, python, "-m", "zdfs", "list", "/", environment=cluster.environment).out
    check("note" in listed.split(), f"python -m zdfs lists {listed}")


@test
def the_python_client_finds_the_settings_and_the_log_in_of_dfsctl(t):
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    alone = shutil.copy(f"{SOURCE}/zdfs.py", t.path("zdfs.py"))
    home = {"HOME": t.path("home")}

    def stat(wanted=0, single=False, **variables):
        program = [alone] if single else ["-P", "-m", "zdfs"]
        environment = variables | (home if single else with_package(t, home))
        return run(t, PYTHON, *program, "stat", "/", environment=environment, wanted=wanted).err

    def settings(folder, text):
        os.makedirs(t.path(folder))
        return write_bytes(t.path(f"{folder}/client.conf"), text.encode())

    token = cluster.ctl("--quiet", "token", "create").out
    if not os.path.exists("/etc/zdfs/client.conf"):
        check("dfsctl connect" in stat(1), "without settings, it does not say what to do")
        stat(DFS_BROKER=brokers_of(cluster)[0], DFS_CLUSTER_KEY=key_of(cluster), DFS_TICKET=token)
    good = f'\ufeffbroker = "{brokers_of(cluster)[0]}"\r\ncluster-key = "{key_of(cluster)}"\r\n'
    path = settings("home/.config/zdfs", good)
    settings("other/zdfs", "broker = ")
    for single in (False, True):
        stat(single=single, DFS_TICKET=token)
        said = stat(1, single, XDG_CONFIG_HOME=t.path("other"))
        check("other/zdfs/client.conf" in said and "Traceback" not in said, f"a bad file: {said}")
        stat(single=single, XDG_CONFIG_HOME=t.path("other"), DFS_CONFIG=path, DFS_TICKET=token)
    check("error 501" in stat(1), "it is logged in without a ticket")
    check("damaged" in stat(1, DFS_TICKET="no ticket"), "a bad ticket")
    stat(DFS_TICKET="@" + write_bytes(t.path("token"), token.encode()))
    tickets = shutil.copytree(f"{cluster.directory}/tickets", t.path("home/.local/state/zdfs"))
    stat()
    for name in os.listdir(tickets):
        os.chmod(f"{tickets}/{name}", 0o644)
    check("chmod 600" in stat(1), "it uses a ticket that others can read")
    zdfs = package()
    for wrong in ({"broker": "localhost"}, {"broker": "tcp://127.0.0.1:1", "cluster_key": "7d"}):
        check_equal(refusal(zdfs.Error, zdfs.connect, **wrong).code, 602, str(wrong))
    for jobs in (0, 33):
        refusal(ValueError, zdfs.Client, brokers_of(cluster), jobs=jobs)
    zdfs.Client(brokers_of(cluster), jobs=32).close()


@test
def the_python_client_keeps_its_log_in_and_its_upload_alive(t):
    cluster = t.cluster(storages=1, replicas=1, secure=True,
                        settings='[head]\ngrant-lasts = "2s"\nupload-lease = "4s"\n')
    ada = Person(cluster, "ada")
    cluster.ctl("user", "sign-up", "open")
    ada.ctl("signup", "ada", lines=[ada.password, ada.password])
    client = client_of(t, cluster, user="ada", password=GOOD_PASSWORD)
    client._renew_at = 0
    client.stat("/home/ada")
    check(time.time() < client._renew_at - 3600, "the ticket was not renewed")
    client.ticket = b""
    client.stat("/home/ada")  # it logs in again
    content = make_bytes(17 * MIB)
    client.put(content[:MIB], "/home/ada/early")
    early = client.open("/home/ada/early", "rb")
    with client.open("/home/ada/slow", "wb", stream=True) as file:
        file.write(content)
        ends = time.monotonic() + 7
        wait_until(lambda: time.monotonic() > ends, "the end of the first lease")
        file.write(b"end")
    check(client.read("/home/ada/slow") == content + b"end", "the file has other bytes")
    check(early.read() == content[:MIB], "other bytes after the end of a grant")


@test
def python_files_seek_like_local_ones(t):
    cluster = t.cluster(storages=2)
    client, zdfs, dice = client_of(t, cluster), package(), random.Random(1)
    client.put(make_bytes(3 * MIB + 5), "/file", block_bytes=MIB)
    for size in (10, MIB + 7, 70_000):
        cluster.ctl("append", write_bytes(t.path("more"), dice.randbytes(size)), "/file")
    cluster.ctl("truncate", "--size", "6M", "/file")
    cluster.ctl("append", write_bytes(t.path("more"), b"after the hole"), "/file")
    local = write_bytes(t.path("local"), cluster.get_bytes("/file"))
    for mode, buffering in (("rb", -1), ("rb", 0), ("r+b", -1), ("a+b", -1), ("w+b", -1)):
        with client.open("/file", mode, buffering) as ours, open(local, mode, 0) as theirs:
            for _ in range(25):
                size = dice.choice([0, 1, 5000, MIB + 1])
                steps = [("seek", dice.randrange(7 * MIB)), ("read", size), ("tell",),
                         ("seek", 0, io.SEEK_END), ("seek", 3, io.SEEK_CUR), ("read", size)]
                if "+" in mode:
                    steps += [("write", dice.randbytes(size + 1)), ("truncate", 5 * MIB + size)]
                name, *arguments = dice.choice(steps)
                check_equal(getattr(ours, name)(*arguments), getattr(theirs, name)(*arguments),
                            f"{name} in mode {mode}")
        check(cluster.get_bytes("/file") == read_bytes(local), f"other bytes after mode {mode}")

    with client.open("/a.zip", "wb") as file, zipfile.ZipFile(file, "w") as archive:
        archive.writestr("inner", "content")
    cluster.ctl("ln", "-s", "a.zip", "/link")
    with client.open("/link", "rb") as file:
        check_equal(zipfile.ZipFile(file).read("inner"), b"content", "a member of an archive")
        refusal(OSError, file.seek, -1)
    for mode, text in (("x", "Zoë\n"), ("a", "名字\n")):
        with client.open("/text", mode) as file:
            file.write(text)
    check_equal(list(client.open("/text")), ["Zoë\n", "名字\n"], "lines")
    refusal(zdfs.Exists, client.open, "/text", "x")
    for path, mode in (("/none", "r"), ("/none", "r+"), ("/none/file", "w"), ("/none/file", "a")):
        refusal(zdfs.NotFound, client.open, path, mode)
    for mode in ("r", "w"):
        check_equal(refusal(zdfs.Error, client.open, "/", mode).code, 303, "a directory")
    for mode in ("", "rw", "rbt", "ww", "q"):
        refusal(ValueError, client.open, "/text", mode)
    refusal(LookupError, client.open, "/text", "w", encoding="none")
    refusal(ValueError, client.open, "/text", "w", newline="none")

    for mode, stream in (("w", False), ("wb", False), ("wb", True), ("a", False)):
        def fails():
            with client.open("/text", mode, stream=stream) as file:
                file.write(bytes(5000) if "b" in mode else "half")
                raise KeyError
        refusal(KeyError, fails)
    check_equal(client.read("/text").decode(), "Zoë\n名字\n", "after writes that failed")
    late = client.open("/text", "ab")
    late.write(b"late")
    client.put(b"first", "/text")
    refusal(zdfs.Conflict, late.close)
    check_equal(client.read("/text"), b"first", "after a conflict")


@test
def a_python_reader_keeps_the_version_that_it_opened(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False)
    mount, client = Mount(cluster), client_of(t, cluster)
    content = bytearray(80 * MIB)
    with open(mount / "file", "wb", buffering=0) as file:
        file.truncate(len(content))
        for offset in range(3, len(content), 2 * MIB):
            content[offset:offset + 70_000] = data = os.urandom(70_000)
            os.pwrite(file.fileno(), data, offset)
            os.fsync(file.fileno())
        check(client._slices("/file", 0)["until"] < len(content), "one page holds all slices")
        check(client.stat("/file")["unfinished"], "the writer has finished its version")
        first = client.open("/file", "rb")
        os.pwrite(file.fileno(), b"changed", 78 * MIB)
    check(first.read() == content, "the reader sees a later write")
    content[78 * MIB:78 * MIB + 7] = b"changed"
    second = client.open("/file", "rb")
    client.remove("/file")
    second.seek(70 * MIB)
    check(second.read() == content[70 * MIB:], "the reader lost a removed file")


def make_directories(client, prefix):
    random.seed(0)  # as programs do that must be repeatable
    for number in range(10):
        client.mkdir(f"/many/{prefix}-{number}")
    client.put(content := make_bytes(2 * MIB + 1, len(prefix)), f"/{prefix}", block_bytes=MIB)
    check(client.read(f"/{prefix}") == content, f"{prefix} has other bytes")


@test
def threads_forks_and_pickles_share_a_python_client(t):
    cluster = t.cluster(storages=2)
    client = client_of(t, cluster)
    client.mkdir("/many")
    make_directories(client, "first")
    make_directories(client, "again")
    unfinished = client.open("/unfinished", "wb")
    forks = [multiprocessing.get_context("fork").Process(
        target=lambda n=n: (make_directories(client, f"fork{n}"), unfinished.close()))
        for n in range(2)]
    for fork in forks:
        fork.start()
        t.at_end(fork.kill)
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        list(pool.map(make_directories, [client] * 6, ["t" * n for n in range(1, 7)]))
    with pickle.loads(pickle.dumps(client)) as copy:
        make_directories(copy, "pickled")
    for fork in forks:
        fork.join(120)
        check_equal(fork.exitcode, 0, "the exit status of a fork")
    check_equal(len(cluster.names_in("/many")), 110, "directories")
    whole_pages = client.ask
    client.ask = lambda kind, **body: whole_pages(kind, limit=7, **body)
    check_equal([entry["name"] for entry in client.listdir("/many")], cluster.names_in("/many"),
                "a list of many pages")
    del client.ask
    check(not cluster.exists("/unfinished"), "a fork has stored the file of its parent")
    unfinished.discard()
    error = refusal(package().NotFound, client.stat, "/none")
    loaded = pickle.loads(pickle.dumps(error))
    check_equal((type(loaded), loaded.code, str(loaded)), (type(error), 300, str(error)), "error")


FORGETS = """
import gc, os, sys, zdfs
client = zdfs.connect()
client.itself = client
client.stat("/")
del client
gc.collect()
client = zdfs.connect()
client.itself = client
small, large = client.open("/small", "w"), client.open("/large", "wb")
small.write("text")
large.write(bytes(5000))
if os.fork() == 0:
    sys.exit(client.stat("/")["type"] - 2)
sys.exit(os.wait()[1])
"""


def with_package(t, environment):
    if not os.path.exists(t.path("site")):
        os.mkdir(t.path("site"))
        os.symlink(SOURCE, t.path("site/zdfs"))
    return environment | {"PYTHONPATH": t.path("site"), "PYTHONDONTWRITEBYTECODE": "1"}


@test
def a_python_program_that_closes_nothing_ends_and_has_its_files(t):
    cluster = t.cluster(storages=1, replicas=1)
    ran = run(t, PYTHON, "-c", FORGETS, environment=with_package(t, cluster.environment))
    check_equal(ran.err, "", "what it says")
    check_equal([cluster.get_bytes("/small"), cluster.get_bytes("/large")], [b"text", bytes(5000)],
                "the files")


def meets(kind, name, count):
    """Makes the first `count` calls of a method wait for each other. Returns the undoing."""
    barrier, plain, calls = threading.Barrier(count, timeout=60), getattr(kind, name), []

    def waiting(*arguments):
        calls.append(mark := object())
        if calls.index(mark) < count:
            barrier.wait()
        return plain(*arguments)
    setattr(kind, name, waiting)
    return lambda: setattr(kind, name, plain)


@test
@about_failures
def python_transfers_run_in_parallel_and_outlive_a_node(t):
    cluster = t.cluster(storages=3, replicas=2)
    client, core = client_of(t, cluster, jobs=3), package().zdfs
    t.at_end(meets(core._Upload, "store", 3))
    t.at_end(meets(core.Client, "_read_part", 3))
    content = make_bytes(9 * MIB + 1)

    class Trickle(io.BytesIO):
        def read(self, size=-1):
            return super().read(min(size, 300_001))

    client.put(Trickle(content), "/file", block_bytes=MIB)
    check(cluster.get_bytes("/file") == content, "dfsctl reads other bytes")
    check_equal(cluster.blocks("/file")["copies_min"], 2, "copies")
    cluster.kill("storage-1")
    check(client.read("/file") == content, "other bytes with a dead node")
    client.put(content, "/second", block_bytes=MIB)
    client.copy("/second", "/third")
    check(cluster.get_bytes("/third") == content, "other bytes were put with a dead node")
    check("/file" in str(next(client.watch(prefix="file-committed"))), "the first event")


def examples():
    with open(f"{MANUAL}/use/python.md", encoding="utf-8") as page:
        return re.findall(r"^```python\n(.*?)^```$", page.read(), re.M | re.S)


@test
@shows("deploy/manual/use/python.md")
def the_examples_of_the_python_page_run(t):
    cluster = t.cluster(storages=1, replicas=1)
    write_bytes(t.path("holiday.mkv"), make_bytes(5000))
    plain = [each for each in examples() if not re.search("fsspec|pandas", each)]
    check(plain, "the page has no example")
    run(t, "env", "-C", t.directory, PYTHON, "-c", "\n".join(plain),
        environment=with_package(t, cluster.environment))
