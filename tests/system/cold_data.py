"""Content moves between pools: by command, by rule and by S3 (operate/cold_data.md)."""
import os

from encrypted import secret_bytes
from marks import about_failures, keeps_history, mostly_waits, shows
from mounting import Mount
from packing import packing, wait_packed, write_files
from people import add_user, administrator
from rebuild import replace_heads
from s3_client import PART_BYTES, Upload, element, s3_cluster, s3_of
from s3_encryption import KEY, headers_for
from s3_habits import set_rules
from support import (MIB, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)

keeps_history.whole_file(__name__)

CLASS = "x-amz-storage-class"
NO_CLASS = "400 InvalidStorageClass"
PAUSED = 2


def add_pool(cluster, name, *options):
    cluster.ctl("pool", "create", name, "--groups", "2", *options)


def pools_of(cluster, *paths):
    """The pools that have blocks of these files."""
    layout = cluster.map()
    names = {pool["id"]: pool["name"] for pool in layout["pools"]}
    blocks = [block for path in paths for block in cluster.blocks(path)["blocks"]]
    pools = {group["group"]: group["pool"] for group in layout["groups"]}
    return {names[pools[block["group"]]] for block in blocks}


def move(cluster, path, pool, **options):
    return cluster.ctl("--json", "pool", "move", "--wait", "--to", pool, path, **options).report


def await_freed(cluster, space_max):
    """Waits until the nodes have only live blocks. They must not take more than this space."""
    def freed():
        summary = cluster.ctl("--json", "fsck").json[-1]
        return not sum(summary[kind]["blocks"] for kind in ("dead", "pending", "stray")) and summary
    space = wait_until(freed, "that the old blocks go", 120)["live"]["bytes"]
    check(space <= space_max, f"the nodes keep {space} bytes, and not {space_max}")


def begin_slow_get(t, cluster, path):
    """A reader that has opened the file, and waits. Returns what reads the rest."""
    pipe = t.path("pipe")
    os.mkfifo(pipe)
    run = cluster.begin_shell(f"{t.bin}/dfsctl --jobs 1 cat --no-cache {path} > {pipe}")
    source = open(pipe, "rb")
    t.at_end(source.close)
    first = source.read(1)
    os.unlink(pipe)

    def finish():
        data = first + source.read()
        check_equal(run.finish().err, "", "what the reader says")
        return data
    return finish


def begin_mounted_read(cluster, path):
    """The same through a mount."""
    mount = Mount(cluster)
    source = open(mount / path[1:], "rb", buffering=0)
    first = source.read(1)

    def finish():
        with source:
            return first + source.readall()
    return finish


@test
@mostly_waits
@shows("deploy/manual/operate/cold_data.md")
def content_of_each_kind_moves_to_a_code_and_back_under_its_readers(t):
    cluster = t.cluster(packing(), storages=3, replicas=2, secure=False)
    add_pool(cluster, "cold", "--code", "2+1")
    add_pool(cluster, "single", "--replicas", "1")
    small = write_files(t.path("tree"), [20_000] * 8)
    cluster.ctl("put", "-r", t.path("tree"), "/d")
    files = {f"/d/{name}": data for name, data in small.items()}
    files |= {"/d/large": make_bytes(12 * MIB + 5, 1), "/d/sliced": make_bytes(5 * MIB, 2)}
    former = make_bytes(100_000, 3)
    cluster.put_bytes(former, "/d/large")
    cluster.ctl("snapshot", "create", "before", "/d")
    for path in ("/d/large", "/d/sliced"):
        cluster.put_bytes(files[path], path, "--block-size", "3M")
    addition = make_bytes(70_000, 4)
    cluster.ctl("append", write_bytes(t.path("addition"), addition), "/d/sliced")
    files["/d/sliced"] += addition
    cluster.ctl("cp", "/d/large", "/copy")
    listing = cluster.ctl("--json", "ls", "-l", "/d").out
    size = sum(map(len, files.values())) + len(former)

    for pool, factor in (("cold", 1.5), ("default", 2), *[("single", 1), ("cold", 1.5)] * t.full):
        readers = [begin_slow_get(t, cluster, "/d/large")]
        if os.geteuid() == 0 and os.path.exists("/dev/fuse"):
            readers.append(begin_mounted_read(cluster, "/d/large"))
        top = "/" if pool == "single" else "/d"  # else /copy would keep its two copies
        check_equal(move(cluster, top, pool)["objects"], 12, f"objects that moved to {pool}")
        await_freed(cluster, 1.02 * factor * size)
        check_equal(pools_of(cluster, "/copy", "/d/sliced", "/d/f0007"), {pool}, "the pools")
        for finish in readers:
            check(finish() == files["/d/large"], f"a reader got other bytes from {pool}")
        for path in ("/d/sliced", "/d/f0003"):
            check(cluster.get_bytes(path) == files[path], f"{path} has other bytes in {pool}")
        cluster.ctl("get", "--at", "snapshot:before", "/d/large", t.path("former"))
        check(read_bytes(t.path("former")) == former, f"the snapshot has other bytes in {pool}")
    check_equal(cluster.ctl("--json", "ls", "-l", "/d").out, listing, "times and versions")


@test
@mostly_waits
@about_failures
def an_encrypted_file_moves_without_its_key_and_survives_a_rebuild(t):
    cluster = t.cluster(storages=2, replicas=2, secure=False)
    add_pool(cluster, "safe", "--replicas", "2", "--encrypted")
    add_pool(cluster, "vault", "--replicas", "1", "--encrypted")
    cluster.ctl("mkdir", "/d")
    plain, secret = make_bytes(MIB, 1), secret_bytes(2 * MIB + 5)
    cluster.put_bytes(plain, "/d/plain")
    cluster.ctl("setattr", "--pool", "safe", "/d")
    cluster.put_bytes(secret, "/d/secret", "--block-size", "1M")
    refusal = cluster.ctl("pool", "move", "--to", "default", "/d", wanted=1).err
    check("only one of the pools safe and default is encrypted" in refusal, refusal)
    told = cluster.ctl("pool", "move", "--wait", "--to", "vault", "/d", wanted=1)
    check("moved 1 object" in told.out and "some files stay" in told.err, str(told))
    check_equal(pools_of(cluster, "/d/secret"), {"vault"}, "the pool of the encrypted file")
    tags = 16 * -(-len(secret) // (8192 - 16))
    await_freed(cluster, 2 * len(plain) + len(secret) + tags)
    cluster.ctl("pool", "export-key", "safe", "--output", t.path("keys"))
    replace_heads(t, cluster, cluster.status()["cluster"])
    cluster.wait_nodes("up", 2)
    keyless = cluster.begin("--json", "rebuild", "--dry-run")
    keyless.wait()
    check("/d/plain" in keyless.out and "/d/secret" not in keyless.out, str(keyless))
    cluster.ctl("rebuild", "--nodes", "2", "--keys", t.path("keys"))
    check(cluster.get_bytes("/d/secret") == secret, "the moved file has other bytes")


def move_task(cluster):
    tasks = cluster.ctl("--json", "tasks").json
    return next((task for task in tasks if task["id"] == "move"), None)


@test
@mostly_waits
@about_failures
def the_task_obeys_pause_and_limit_and_survives_its_leader(t):
    cluster = t.cluster(heads=3, storages=1, replicas=1)
    add_pool(cluster, "cold", "--replicas", "1")
    data = make_bytes(3 * MIB)
    for directory in ("/ordered", "/ruled", "/young"):
        cluster.ctl("mkdir", directory)
        cluster.put_bytes(data, directory + "/f", "--block-size", "1M")
    cluster.ctl("tasks", "pause", "move")
    cluster.ctl("tasks", "limit", "move", "1")
    cluster.ctl("setattr", "--pool", "cold", "/ordered")
    cluster.ctl("pool", "move", "/ordered")
    cluster.ctl("setattr", "--move-to", "cold", "--move-after", "1s", "/ruled")
    shown = cluster.ctl("setattr", "--move-to", "cold", "--move-after", "30d", "/young").out
    check("files move to pool cold after 30 d" in shown, shown)
    check_equal(move_task(cluster)["state"], PAUSED, "the state of the task")
    cluster.ctl("tasks", "resume", "move")
    wait_until(lambda: cluster.ctl("--json", "fsck").json[-1]["pending"]["blocks"],
               "the first block in the new pool")
    check_equal(move_task(cluster)["bytes_done"], MIB, "what the limit lets pass")

    cluster.kill(cluster.leader())
    cluster.ctl("tasks", "limit", "move", "none")
    wait_until(lambda: pools_of(cluster, "/ordered/f", "/ruled/f") == {"cold"}, "both moves", 120)
    wait_until(lambda: not move_task(cluster), "the end of the task")
    check_equal(pools_of(cluster, "/young/f"), {"default"}, "the pool of a young file")
    check_equal([line["state"] for line in cluster.ctl("--json", "pool", "moves").json],
                ["done", "rule", "rule"], "the list of moves")
    check(cluster.get_bytes("/ordered/f") == data, "the file has other bytes")


def classes_in(s3):
    listed = s3.get("/box", query={"versions": ""})
    return list(zip(listed.all("Version/Key"), listed.all("Version/StorageClass")))


@test
@mostly_waits
@shows("deploy/manual/operate/cold_data.md")
def storage_classes_and_transitions_name_pools(t):
    cluster = s3_cluster(t, prepare=packing(), settings="[head]\nlifecycle-day = 1s\n")
    add_pool(cluster, "cold", "--replicas", "1")
    add_pool(cluster, "glacier", "--replicas", "1")
    add_pool(cluster, "safe", "--replicas", "1", "--encrypted")
    s3 = s3_of(add_user(administrator(cluster), "ada"))
    s3.put("/box")
    sizes = {"large": 200_000, "small": 2000, "tiny": 3}
    files = {name: make_bytes(size, size) for name, size in sizes.items()}
    for name, data in files.items():
        s3.put(f"/box/{name}", data, {CLASS: "COLD"})
    files["parts"] = make_bytes(PART_BYTES + 1000, 1)
    upload = Upload(s3, "/box/parts", {CLASS: "COLD"})
    upload.put(1, files["parts"][:PART_BYTES])
    upload.put(2, files["parts"][PART_BYTES:])
    uploads = s3.get("/box", query={"uploads": ""})
    check_equal(uploads.all("Upload/StorageClass"), ["COLD"], "the class of the upload")
    upload.complete()
    wait_packed(cluster)
    for name, data in files.items():
        s3.check_content(f"/box/{name}", data)
        check_equal(s3.head(f"/box/{name}")[CLASS], "COLD", f"the class of {name}")
    check_equal(pools_of(cluster, *(f"/s3/box/{name}" for name in files)), {"cold"}, "the pools")
    for unfit in ("TAPE", "SAFE"):
        s3.put("/box/x", b"x", {CLASS: unfit}, wanted=NO_CLASS)
    for key, wanted in (("large", {CLASS: "STANDARD"}), ("shared", {CLASS: "COLD"}), ("usual", {})):
        source = "/box/large" if key == "large" else "/box/small"
        s3.put(f"/box/{key}", b"", {"x-amz-copy-source": source} | wanted)
    check(CLASS not in s3.head("/box/large"), "a copy onto itself has kept its class")
    check_equal(pools_of(cluster, "/s3/box/large"), {"default"}, "the pool of that copy")

    s3.put("/box", element("VersioningConfiguration", Status="Enabled"), query={"versioning": ""})
    s3.put("/box/large", files["large"][::-1], headers_for(KEY))
    unknown = element("Rule", element("Transition", Days=1, StorageClass="STANDARD_IA"),
                      Status="Enabled")
    s3.put("/box", element("LifecycleConfiguration", unknown), query={"lifecycle": ""},
           wanted=NO_CLASS)
    set_rules(s3, "/box",
              (element("Transition", Days=1, StorageClass="GLACIER"),
               element("Filter", Prefix="pa")),
              (element("Transition", Days=0, StorageClass="COLD"), element("Filter", Prefix="la"),
               element("NoncurrentVersionTransition", NoncurrentDays=1, StorageClass="GLACIER")))
    wanted = [("large", "COLD"), ("large", "GLACIER"), ("parts", "GLACIER"), ("shared", "COLD"),
              ("small", "COLD"), ("tiny", "COLD"), ("usual", "STANDARD")]
    wait_until(lambda: classes_in(s3) == wanted, "the transitions", 120)
    s3.check_content("/box/parts", files["parts"])
    s3.check_content("/box/large", files["large"], query={"versionId": "null"})
    check(s3.get("/box/large", headers_for(KEY)).body == files["large"][::-1], "bytes with SSE-C")
