"""deploy/python/zdfs.py: a client in another language, from the protocol's description alone."""
import importlib.util
import io
import os
import re
import time

from marks import about_failures, shows
from mounting import Mount
from people import GOOD_PASSWORD, Person
from support import (MIB, ROOT, Run, brokers_of, check, check_equal, key_of, make_bytes, md5_of,
                     test, wait_until, write_bytes)

PROGRAM = os.path.join(ROOT, "deploy", "python", "zdfs.py")


def module():
    spec = importlib.util.spec_from_file_location("zdfs", PROGRAM)
    loaded = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(loaded)
    return loaded


class SlowSink(io.BytesIO):
    """Takes a second for each part."""

    def write(self, data):
        ends = time.monotonic() + 1
        wait_until(lambda: time.monotonic() > ends, "the end of a second")
        return super().write(data)


def refusal(kind, function, *arguments, **options):
    """The error of that kind which a call ends with."""
    try:
        result = function(*arguments, **options)
    except kind as error:
        return error
    check(False, f"{function.__name__} returned {result} instead of {kind.__name__}")


@test
@about_failures
def a_python_client_over_the_open_protocol(t):
    cluster = t.cluster(storages=3, replicas=2, secure=False)

    def begin(*arguments, **options):
        run = Run(["/usr/bin/python3", PROGRAM, *arguments], t.directory, cluster.environment,
                  **options)
        cluster.runs.append(run)
        return run

    tap = begin("watch", "0")
    large = t.source(37 * MIB + 123)
    small = write_bytes(t.path("small"), make_bytes(1000))
    begin("put", large, "/large").finish()
    begin("put", small, "/small").finish()
    for name, local in (("/large", large), ("/small", small)):
        cluster.ctl("get", name, t.path("ours"))
        check_equal(md5_of(t.path("ours")), md5_of(local), f"{name} put by Python, got by dfsctl")
    check_equal(cluster.blocks("/large")["copies_min"], 2, "copies of what Python put")
    cluster.ctl("put", "--block-size", "1M", large, "/ours")
    begin("get", "/ours", t.path("theirs")).finish()
    check_equal(md5_of(t.path("theirs")), md5_of(large), "put by dfsctl, got by Python")
    check_equal(begin("list", "/").finish().out.split()[1::2], ["large", "ours", "small"], "list")
    begin("mkdir", "/dir").finish()
    begin("mv", "/small", "/dir/small").finish()
    begin("rm", "/dir/small").finish()
    check_equal(begin("stat", "/dir").finish().report["links"], 2, "links of a directory")

    cluster.kill("storage-1")
    begin("get", "/large", t.path("theirs")).finish()
    check_equal(md5_of(t.path("theirs")), md5_of(large), "got by Python with a server dead")
    with open(large, "rb") as source:
        begin("put", "-", "/stream", stdin=source).finish()
    check_equal(cluster.ctl("checksum", "--md5", "/stream").out.split()[0], md5_of(large),
                "put by Python with a server dead")

    refused = begin("get", "/nothing", t.path("x"))
    check_equal(refused.wait(), 1, "exit status of a refusal")
    check("error 300" in refused.err, f"what it said: {refused.err}")
    check(not [name for name in os.listdir(t.directory) if name.startswith("x")],
          "half a file was left")
    # What was read from the log at different times is the same.
    wait_until(lambda: tap.out.count('"file-committed"') == 4, "four commits")
    after = next(event["index"] for event in tap.json if event["topic"] == "directory-made")
    rest = begin("watch", str(after))
    wait_until(lambda: rest.out.count('"file-committed"') == 1, "the commit since then")
    check(tap.out.endswith(rest.out), "the events since then are others")


@test
@shows("deploy/manual/use/python.md")
def the_python_client_logs_in_and_encrypts(t):
    cluster = t.cluster(storages=2, secure=True, settings='[head]\ngrant-lasts = "2s"\n')
    zdfs, ada = module(), Person(cluster, "ada")
    cluster.ctl("user", "sign-up", "open")
    ada.ctl("signup", "ada", lines=[ada.password, ada.password])
    plain = zdfs.Client(brokers_of(cluster), timeout=1)
    refusal(zdfs.Unavailable, plain.stat, "/")
    client = zdfs.Client(brokers_of(cluster), key_of(cluster))
    t.at_end(plain.close)
    t.at_end(client.close)
    check_equal(refusal(zdfs.Denied, client.stat, "/").code, 501, "without a ticket")
    refusal(zdfs.Denied, client.login, "ada", "guessed wrongly")
    client.login("ada", GOOD_PASSWORD)
    client.renew_ticket()

    content = make_bytes(3 * MIB + 5)
    check_equal(client.put(content, "/home/ada/file", block_bytes=MIB)["version"], 1, "version")
    check_equal(client.read("/home/ada/file"), content, "the content")
    refusal(zdfs.Exists, client.put, b"new", "/home/ada/file", expected_version=0)
    refusal(zdfs.Conflict, client.put, b"new", "/home/ada/file", expected_version=7)
    refusal(zdfs.Denied, client.put, b"new", "/file")
    refusal(zdfs.NotFound, client.read, "/home/ada/other")
    client.mkdir("/home/ada/a/b", parents=True)
    refusal(zdfs.Exists, client.mkdir, "/home/ada/a")
    client.remove("/home/ada/a", recursive=True)
    check_equal([entry["name"] for entry in client.listdir("/home/ada")], ["file"], "names")

    sink = SlowSink()
    client.get("/home/ada/file", sink)
    check_equal(sink.getvalue(), content, "the content, when its grant ended meanwhile")
    text = ada.ctl("login", "ada", "--print-ticket", lines=[ada.password]).out.strip()
    command = ["/usr/bin/python3", PROGRAM, "stat", "/home/ada/file"]
    run = Run(command, t.directory, dict(cluster.environment, DFS_TICKET=text)).finish()
    check(re.search(r'"size": 3145733\b', run.out), f"stat with a ticket: {run.out}")


@test
def the_python_client_keeps_modes_and_times(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False)
    moment = 1_234_567_890_123_456_789
    for name, size in (("small", 10), ("large", MIB)):
        path = write_bytes(t.path(name), make_bytes(size))
        os.chmod(path, 0o600)
        os.utime(path, ns=(moment, moment))
        for arguments in (("put", path, "/" + name), ("get", "/" + name, path + ".back")):
            run = Run(["/usr/bin/python3", PROGRAM, *arguments], t.directory, cluster.environment)
            cluster.runs.append(run)
            run.finish()
        check_equal(int(cluster.ctl("--json", "stat", "/" + name).report["mode"], 8), 0o600,
                    name)
        back = os.stat(path + ".back")
        check_equal((back.st_mode & 0o7777, back.st_mtime_ns), (0o600, moment), f"{name} is back")


@test
def the_python_client_reads_appended_files(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False)
    client = module().Client(brokers_of(cluster))
    t.at_end(client.close)
    client.put(b"", "/file")
    check_equal(client.read("/file"), b"", "an empty file")
    content = make_bytes(5 * MIB + 3)
    client.put(content, "/file", block_bytes=MIB)
    for size in (10, MIB + 7):
        content += (more := os.urandom(size))
        cluster.ctl("append", write_bytes(t.path("more"), more), "/file")
    check(client.stat("/file")["sliced"], "the file has no slices")
    check(client.read("/file") == content, "the file has other bytes")


@test
def the_python_client_reads_what_a_mount_wrote(t):
    cluster = t.cluster(storages=1, replicas=1, secure=False)
    mount, zdfs = Mount(cluster), module()
    client = zdfs.Client(brokers_of(cluster))
    t.at_end(client.close)
    content = bytearray(90 * MIB)  # it begins and ends with a hole
    writes = [(MIB + 1, 3 * MIB), (2 * MIB + 5, 100), (3 * MIB - 9, 70_000)]
    writes += [(offset * MIB + 3, 70_000) for offset in range(6, 86, 2)]
    with open(mount / "file", "wb", buffering=0) as file:
        file.truncate(len(content))
        for offset, size in writes:
            content[offset:offset + size] = data = os.urandom(size)
            os.pwrite(file.fileno(), data, offset)
            os.fsync(file.fileno())
    check(client._slices("/file", 0)["until"] < len(content), "one page holds all slices")
    check(client.read("/file") == content, "the file has other bytes")
    mount.run("printf one > small; truncate -s 5 small; printf two >> small; mkfifo pipe")
    check_equal(client.read("/small"), b"one\0\0two", "a small file")
    for path in ("/pipe", "/"):
        refusal(zdfs.Error, client.read, path)

    class ChangingSink(io.BytesIO):
        def write(self, data):
            if self.tell() == 0:
                mount.run("printf new | dd of=file conv=notrunc")
            return super().write(data)

    refusal(zdfs.Conflict, client.get, "/file", ChangingSink())
