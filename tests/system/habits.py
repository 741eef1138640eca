"""What people type by habit from cp, ls, find, chmod and setfacl; what cron and pipes see."""
import os
import re
import shlex
import shutil
import subprocess

from context import Context
from marks import keeps_history, shares_cluster
from shell import shell
from support import check, check_equal, test, write_bytes
from terminal import CTRL_C, Terminal

USAGE = 2


@test
@shares_cluster
def flags_of_ls_find_and_chmod(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.ctl("mkdir", "-pv", "/a/empty")
    cluster.put_bytes(b"one\ntwo\nthree\n", "/a/.hidden.txt")
    cluster.put_bytes(b"", "/a/zero")

    def out(*arguments: str) -> str:
        return cluster.ctl(*arguments).out

    check_equal(out("ls", "-a", "-1", "/a"), ".hidden.txt\nempty\nzero\n", "ls -a -1")
    check(re.fullmatch(r"drwx\S+ .* /a/\n", out("ls", "-la", "-d", "-1", "/a")), "ls -la -d -1")
    check_equal(out("ls", "-F", "/a"), ".hidden.txt\nempty/\nzero\n", "ls -F")
    check(re.search(r"^ +\d+  -rw.*zero$", out("ls", "-lai", "/a"), re.M), "ls -lai")
    check(re.search(r":\d\d\.\d{9} [+-]\d{4}  zero$", out("ls", "--full-time", "/a"), re.M),
          "ls --full-time")
    check_equal(out("find", "/a", "-type", "f", "-name", "*.txt"), "/a/.hidden.txt\n", "find")
    check_equal(out("find", "-type", "d", "-empty", "-print0"), "/a/empty\0", "find -empty")
    check_equal(out("find", "-type", "f", "-empty"), "/a/zero\n", "find -type f -empty")
    check_equal(out("find", "/", "-mtime", "-1", "-mindepth", "2", "-size", "+1c"),
                "/a/.hidden.txt\n", "find -mtime")
    check_equal(out("find", "/", "-mmin", "+60"), "", "find -mmin")
    check("xargs" in cluster.ctl("find", "/", "-exec", "rm", "{}", wanted=USAGE).err, "find -exec")
    check_equal(out("head", "-2", "/a/.hidden.txt"), "one\ntwo\n", "head -2")
    check_equal(out("tail", "-1", "/a/.hidden.txt"), "three\n", "tail -1")

    def mode(path: str) -> str:
        return cluster.ctl("--json", "stat", path).report["mode"]

    cluster.ctl("chmod", "u=rwx,g=u,o=", "/a/zero")
    check_equal(mode("/a/zero"), "0770", "g=u")
    cluster.ctl("chmod", "-x", "/a/zero")
    check_equal(mode("/a/zero"), "0660", "chmod -x")
    cluster.ctl("chmod", "-R", "a+rX", "/a")
    check_equal((mode("/a/zero"), mode("/a/empty")), ("0664", "0755"), "a+rX")
    check_equal(out("mv", "-v", "/a/zero", "/a/nil"), "moved /a/zero to /a/nil\n", "mv -v")
    cluster.ctl("mv", "-n", "/a/nil", "/a/.hidden.txt", wanted=1)
    cluster.ctl("rmdir", "/a", wanted=1)
    cluster.ctl("rmdir", "/a/nil", wanted=1)
    check_equal(out("rmdir", "-v", "/a/empty"), "removed /a/empty\n", "rmdir -v")
    check_equal(out("ls", "/a"), ".hidden.txt\nnil\n", "what is left")


@test
def one_entry_leaves_an_access_list(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.ctl("mkdir", "/d")
    cluster.put_bytes(b"", "/d/file")
    cluster.ctl("acl", "add", "-R", "u:1001:rX,u:1002:rwX,d:u:1001:rX", "/d")

    def entries(path: str) -> list[str]:
        return [line for line in cluster.ctl("acl", "get", path).out.splitlines() if line[0] != "#"]

    check("user:1001:r-x" in entries("/d") and "default:user:1001:r-x" in entries("/d"),
          f"X for a directory: {entries('/d')}")
    check("user:1001:r--" in entries("/d/file"), f"X for a file: {entries('/d/file')}")
    cluster.ctl("acl", "remove", "-R", "u:1002", "/d")
    check(not any("1002" in entry for entry in entries("/d")), "the one that was removed")
    check("user:1001:r-x" in entries("/d"), "the one that stays")
    cluster.ctl("acl", "remove", "u:1001,d:u:1001", "/d")
    check_equal(entries("/d")[:3], ["user::rwx", "group::r-x", "other::r-x"], "the list of /d")
    cluster.ctl("acl", "remove", "u:1001", "/d", wanted=3)
    cluster.ctl("acl", "remove", "o", "/d", wanted=USAGE)


@test
@keeps_history
def cron_sends_no_mail_and_a_pipe_that_closes_is_no_failure(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.put_bytes(b"content\n", "/f")
    for arguments in (["cat", "/f"], ["get", "/f", "-"]):
        read = cluster.ctl(*arguments)
        check_equal((read.out, read.err), ("content\n", ""), " ".join(arguments))
    tree = os.path.join(t.memory, "many")
    os.mkdir(tree)
    write_bytes(os.path.join(tree, "first"), b"1")
    made = cluster.ctl("snapshot", "create", "daily", "/")
    check("snapshot daily keeps /" in made.out, f"what a pipe gets: {made.out}")
    # A pipe gets the closing line, unless the script asks for silence.
    for words, told in (("restore --at daily /f", "had the content already"),
                        ("put /etc/hostname /f", "put /f"),
                        (f"get /f '{t.path('got')}'", "get /f"),
                        (f"put -r '{tree}' /", "put /many"),
                        (f"get -r /many '{t.path('many')}'", "get /many"),
                        (f"sync '{tree}' zdfs:/many", "unchanged"),
                        ("cp -r /many /copy", "cp /copy"), ("append /etc/hostname /f", "append /f"),
                        ("truncate --size 3 /f", "truncate /f")):
        run = cluster.ctl(*shlex.split(words))
        check(told in run.out and not run.err, f"{words}: {run.out!r}, {run.err!r}")
        run = cluster.ctl("--quiet", *shlex.split(words))
        check_equal((run.out, run.err), ("", ""), f"--quiet {words}")
    check("is deleted" in cluster.ctl("snapshot", "delete", "daily").out, "what a pipe gets")
    run = cluster.ctl("history", "forget", "/f")
    check_equal((run.out, run.err), ("", ""), "history forget")
    # A person sees what became of it, and a file that takes the results does not.
    for words, told in (("get /f -", "crc32c="), ("history forget /f", "/f: ")):
        terminal = Terminal(cluster, "-c", f"'{t.bin}/dfsctl' {words} > /dev/null",
                            program=shutil.which("bash"))
        terminal.expect(told)
        terminal.end()
    for number in range(2000):
        write_bytes(os.path.join(tree, f"a-name-that-is-long-enough-for-a-pipe-{number}"), b"")
    cluster.ctl("put", "-r", tree, "/")
    for command in ("cat /f", "find /", "ls /many", "tree /", "du /many"):
        script = f"'{t.bin}/dfsctl' {command} | head -n 1; echo ${{PIPESTATUS[0]}}"
        done = subprocess.run(["bash", "-c", script], env=cluster.environment, capture_output=True,
                              text=True, timeout=60, check=False)
        check_equal((done.stdout.splitlines()[-1], done.stderr), ("0", ""), command)


@test
@shares_cluster
def ctrl_c_at_an_empty_prompt_keeps_the_shell(t: Context) -> None:
    cluster = t.cluster(storages=1)
    terminal = shell(cluster)
    for _ in range(3):
        terminal.type(CTRL_C)
        terminal.prompt()
    check("/" in terminal.command("pwd"), "the shell goes on")
    terminal.line("exit")
    terminal.end()


@test
@keeps_history
def man_shows_a_page_and_zdfs_marks_a_path(t: Context) -> None:
    cluster = t.cluster(storages=1)
    for words in (["ls"], ["cluster", "status"], []):
        page = cluster.ctl("man", *words).out
        check("dfsctl" in page.lower() and "options" in page.lower(), f"man {words}: {page[:200]}")
    check(not os.path.exists("ls"), "man ls makes no directory")
    cluster.ctl("put", __file__, "zdfs:/f")
    cluster.ctl("cp", "zdfs:/f", "zdfs:/g")
    cluster.ctl("mv", "zdfs:/g", "zdfs:/h")
    check_equal(cluster.ctl("ls", "zdfs:/").out, "f\nh\n", "names")
    cluster.ctl("get", "zdfs:/h", t.path("got"))
    for command in (["cat"], ["stat"], ["du"], ["find"], ["tree"], ["checksum"], ["history"],
                    ["chmod", "600"], ["rm"]):
        cluster.ctl(*command, "zdfs:/h")
    check_equal(cluster.ctl("ls").out, "f\n", "what is left")


@test
@shares_cluster
def a_variable_that_is_not_set_is_no_path(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.ctl("mkdir", "/d")
    cluster.put_bytes(b"content", "/d/f")
    for command in (["put", "", "/d"], ["put", "-r", "", "/d"], ["put", "-n", "", "/new"],
                    ["get", "/d/f", ""], ["get", "-rn", "/d", ""], ["sync", "-n", "zdfs:/d", ""],
                    ["sync", "--delete", "", "zdfs:/d"]):
        refused = cluster.ctl(*command, wanted=USAGE)
        check("an empty local path" in refused.err, f"{command}: {refused.err}")
        check_equal(refused.out, "", f"what {command} tells")
    check_equal(cluster.ctl("find", "/").out, "/\n/d\n/d/f\n", "what is there")


@test
@shares_cluster
def a_file_is_put_from_a_directory_that_is_gone(t: Context) -> None:
    cluster = t.cluster(storages=1)
    write_bytes(t.path("file"), b"content")
    script = ("mkdir gone && cd gone && rmdir ../gone && "
              f"'{t.bin}/dfsctl' put - /f < '{t.path('file')}' && "
              f"'{t.bin}/dfsctl' put '{t.path('file')}' /g; '{t.bin}/dfsctl' put file /h; echo $?")
    done = subprocess.run(["bash", "-c", script], cwd=t.directory, env=cluster.environment,
                          capture_output=True, text=True, timeout=60, check=False)
    check_equal(done.stdout.splitlines()[-1], "1", f"a relative name: {done.stderr}")
    check("cannot open file" in done.stderr, done.stderr)
    check_equal(cluster.get_bytes("/g"), b"content", "by its whole name")


@test
@shares_cluster
def find_never_lists_what_was_to_be_left_out(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.ctl("mkdir", "/d")
    for name in ("keep", "tmp", "!"):
        cluster.put_bytes(b"", "/d/" + name)
    for tests in (["!", "-name", "keep"], ["(", "-name", "tmp", ")"], ["-older", ""],
                  ["--newer", ""]):
        refused = cluster.ctl("find", "/d", *tests, wanted=USAGE)
        check_equal(refused.out, "", f"what find /d {tests} hands to rm")
        check("all" in refused.err or "empty" in refused.err or "--exclude" in refused.err,
              f"what helps: {refused.err}")
    check_equal(cluster.ctl("find", "/d", "-type", "f", "--exclude", "keep").out, "/d/!\n/d/tmp\n",
                "--exclude")


@test
@shares_cluster
def files_of_one_name_do_not_replace_each_other(t: Context) -> None:
    cluster = t.cluster(storages=1)
    cluster.ctl("mkdir", "-p", "/all")
    for name in ("a", "b"):
        os.mkdir(t.path(name))
        write_bytes(t.path(f"{name}/report"), name.encode())
        cluster.ctl("put", "-r", t.path(name), "/")
    sources = [t.path("none/report"), t.path("a/report"), t.path("a/report"), t.path("b/report")]
    refused = cluster.ctl("put", *sources, "/all", wanted=1)
    check(sources[1] + " has just been put there" in refused.err, refused.err)
    check_equal(cluster.get_bytes("/all/report"), b"a", "the first of that name")
    os.mkdir(t.path("got"))
    refused = cluster.ctl("get", "/[ab]/report", t.path("got"), wanted=1)
    check("/a/report has just been put there" in refused.err, refused.err)
    with open(t.path("got/report"), "rb") as file:
        check_equal(file.read(), b"a", "the first that was fetched")
    check_equal(cluster.ctl("get", "/[ab]/report", "-").out, "ab", "to stdout")
    cluster.ctl("rm", "/all/report")
    cluster.ctl("cp", "/a/report", "/b/report", "/all", wanted=1)
    check_equal(cluster.get_bytes("/all/report"), b"a", "the first that was copied")
    cluster.ctl("mv", "/a/report", "/b/report", "/all", wanted=1)
    check_equal(cluster.get_bytes("/b/report"), b"b", "what mv leaves where it is")
