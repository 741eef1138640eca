"""Names that are not UTF-8: each output of JSON leads back to them, and each command takes it."""
import json
import os
import subprocess

from context import Context
from marks import keeps_history, shares_cluster
from support import Cluster, check, check_equal, read_bytes, test, write_bytes

LATIN = b"caf\xe9.txt"
UTF8 = "caf\u00e9.txt".encode()
LATIN_TEXT = "bytes:/enc/caf%E9.txt"


def two_names(t: Context) -> Cluster:
    """A cluster with /enc, where one name is Latin-1 and the other the same in UTF-8."""
    cluster = t.cluster(storages=1)
    folder = os.fsencode(t.path("enc"))
    os.mkdir(folder)
    write_bytes(os.path.join(folder, LATIN), b"I am latin1\n")
    write_bytes(os.path.join(folder, UTF8), b"I am utf8\n")
    cluster.ctl("put", "-r", t.path("enc"), "/")
    return cluster


def paths(cluster: Cluster, *arguments: str) -> list[str]:
    """Of each object that the command prints; its output must be UTF-8."""
    out = read_bytes(cluster.ctl("--json", *arguments).out_path).decode()
    return [json.loads(line)["path"] for line in out.splitlines()]


@test
@keeps_history
def json_leads_back_to_names_that_are_not_utf8(t: Context) -> None:
    cluster = two_names(t)
    for arguments in (["ls", "/enc"], ["find", "/enc", "--type", "f"], ["stat", "/enc/*"],
                      ["checksum", "/enc/*"], ["history", LATIN_TEXT, "/enc/caf\u00e9.txt"]):
        found = paths(cluster, *arguments)
        check_equal(sorted(set(found)), ["/enc/caf\u00e9.txt", LATIN_TEXT], " ".join(arguments))
    sizes = {entry["size"]: entry["path"] for entry in cluster.ctl("--json", "ls", "/enc").json}
    check_equal(sizes[12], LATIN_TEXT, "path of the Latin-1 name")
    cluster.ctl("rm", sizes[12])
    check_equal(paths(cluster, "ls", "/enc"), ["/enc/caf\u00e9.txt"], "what is left")


@test
@keeps_history
def every_command_takes_the_path_that_json_gives(t: Context) -> None:
    cluster = two_names(t)
    path = LATIN_TEXT

    def shown(*arguments: str) -> str:
        return cluster.ctl(*arguments).out

    check_equal(shown("cat", path), "I am latin1\n", "cat")
    check_equal(shown("head", path), "I am latin1\n", "head")
    check_equal(shown("tail", path), "I am latin1\n", "tail")
    cluster.ctl("get", path, t.path("got"))
    check_equal(read_bytes(t.path("got")), b"I am latin1\n", "get")
    os.mkdir(t.path("into"))
    cluster.ctl("get", path, t.path("into"))
    check_equal(os.listdir(os.fsencode(t.path("into"))), [LATIN], "the name that get gives")
    for arguments in (["ls", path], ["stat", path], ["stat", "--blocks", path], ["du", path],
                      ["find", path], ["tree", path], ["explain", path], ["acl", "get", path],
                      ["chmod", "640", path], ["chown", "0", path], ["setattr", path],
                      ["xattr", "set", path, "user.a", "b"], ["xattr", "list", path],
                      ["lock", "list", path], ["quota", "show", path],
                      ["diff", "--from", "0s", path],
                      ["events", "--path", path, "--since", "0", "--no-follow"]):
        run = cluster.begin(*arguments)
        code = run.wait()
        text = run.err + run.out
        check(code == 0 and "not found" not in text and "bytes:/" not in text,
              f"{arguments}: {code} {text}")
    made = cluster.ctl("--json", "cp", path, "bytes:/enc/copy%E9").report
    check_equal((made["path"], made["to"]), (path, "bytes:/enc/copy%E9"), "what cp tells")
    moved = cluster.ctl("--json", "mv", "bytes:/enc/copy%E9", "bytes:/enc/moved%E9").report
    check_equal(moved["to"], "bytes:/enc/moved%E9", "what mv tells")
    cluster.put_bytes(b"new", "bytes:/enc/moved%E9")
    check_equal(shown("cat", "zdfs:bytes:/enc/moved%E9"), "new", "put")
    check_equal(cluster.ctl("--json", "mkdir", "bytes:/enc/dir%E9").report["path"],
                "bytes:/enc/dir%E9", "mkdir")
    cluster.ctl("ln", "-s", "caf\udce9.txt", "bytes:/enc/link%E9")
    link = cluster.ctl("--json", "stat", "bytes:/enc/link%E9").report
    check_equal(link["target"], "bytes:caf%E9.txt", "the target of a link")
    failed = cluster.ctl("--json", "cat", "bytes:/enc/none%E9", wanted=3)
    check_equal(json.loads(failed.err)["path"], "bytes:/enc/none%E9", "the path of an error")
    wrong = cluster.ctl("cat", "bytes:/enc/100%", wanted=2)
    check("%25" in wrong.err, wrong.err)
    events = cluster.ctl("--json", "events", "--path", "/enc", "--since", "0", "--no-follow").json
    told = {event["fields"].get("path") for event in events}
    check(path in told, f"{path} is not among {told}")


@test
@shares_cluster
def a_name_may_begin_like_the_form_of_json(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.put_bytes(b"odd", "/bytes:caf%E9")
    cluster.put_bytes(b"latin", "bytes:/caf%E9")
    entries = cluster.ctl("--json", "ls", "/").json
    check_equal(sorted((entry["path"], entry["name"]) for entry in entries),
                [("/bytes:caf%E9", "bytes:bytes:caf%25E9"), ("bytes:/caf%E9", "bytes:caf%E9")],
                "the two")
    # Names lead back as well as paths, from where they are.
    check_equal(cluster.ctl("cat", "bytes:bytes:caf%25E9").out, "odd", "by the first name")
    check_equal(cluster.ctl("cat", "bytes:caf%E9").out, "latin", "by the second")


@test
@shares_cluster
def md5sum_reads_every_line_of_checksum(t: Context) -> None:
    cluster = t.cluster(storages=1)
    names = [b"plain", b"two words", b"new\nline", b"back\\slash", b"cr\rhere", b"latin\xe9",
             b"*star"]
    root = os.fsencode(t.path("sums"))
    os.mkdir(root)
    for name in names:
        write_bytes(os.path.join(root, name), b"content of " + name)
    cluster.ctl("put", "-r", t.path("sums"), "/")
    listed = cluster.ctl("checksum", "--md5", "/sums/*")
    # The paths are absolute: below the root of the folder that holds sums/.
    lines = read_bytes(listed.out_path).replace(b"  /sums/", b"  sums/")
    write_bytes(t.path("list"), lines)
    done = subprocess.run(["md5sum", "-c", "--strict", "list"], cwd=os.path.dirname(t.path("list")),
                          capture_output=True, check=False)
    check_equal((done.returncode, done.stdout.count(b": OK")), (0, len(names)),
                f"md5sum -c: {done.stderr!r}")
