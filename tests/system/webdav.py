"""WebDAV: the test suite litmus, Debian's clients, and locks beside those of the cluster."""
import os
import re
import shutil
import subprocess
import xml.etree.ElementTree as xml

from gateway_client import Browser, address_of, basic
from locks import holding, interrupt
from marks import about_failures, keeps_history, shows
from people import GOOD_PASSWORD, add_user, administrator
from support import (MIB, Skipped, check, check_equal, make_bytes, read_bytes, test, wait_until,
                     write_bytes)

LOCK = (b"<lockinfo xmlns='DAV:'><lockscope><exclusive/></lockscope><locktype><write/></locktype>"
        b"<owner>Writer</owner></lockinfo>")


class Dav(Browser):
    def __init__(self, cluster, user, password=GOOD_PASSWORD):
        super().__init__(cluster)
        self.credentials = basic(user, password)

    def do(self, method, path, wanted, body=None, **headers):
        sent = {name.replace("_", "-"): value for name, value in headers.items()}
        return self.ask(method, "/dav" + path, body, {**self.credentials, **sent}, wanted)

    def lock(self, path, wanted=200, **headers):
        return self.do("LOCK", path, wanted, LOCK, **headers).headers.get("lock-token")

    def hrefs(self, path):
        answer = self.do("PROPFIND", path, 207, Depth="1")
        return [each.text for each in xml.fromstring(answer.body).findall("*/{DAV:}href")]


def cluster_with_ada(t, **options):
    cluster = t.cluster(gateways=1, secure=True, **options)
    admin = administrator(cluster)
    add_user(admin, "ada")
    admin.ctl("mkdir", "-p", "/home/ada")
    admin.ctl("chown", "ada", "/home/ada")
    return cluster, admin, "{}://{}:{}/dav/home/ada/".format(*address_of(cluster))


def run(t, *command, **options):
    if not shutil.which(command[0]):
        raise Skipped(f"{command[0]} is not installed")
    done = subprocess.run(command, cwd=t.directory, env={"PATH": os.environ["PATH"],
                                                         "HOME": t.directory},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", timeout=300, check=False, **options)
    check(done.returncode == 0, f"{command[0]} ended with {done.returncode}: {done.stdout[-3000:]}")
    return done.stdout


def pass_litmus(t, url):
    told = run(t, "litmus", url, "ada", GOOD_PASSWORD)
    counts = re.findall(r"of (\d+) tests run: (\d+) passed", told)
    check(len(counts) == 5 and all(ran == passed for ran, passed in counts), told)
    check("WARNING" not in told and "SKIPPED" not in told, told)
    t.note(f"litmus: {sum(int(ran) for ran, _ in counts)} passed")


def work_with_cadaver(t, cluster, url):
    write_bytes(t.path(".netrc"),
                f'machine 127.0.0.1 login ada password "{GOOD_PASSWORD}"'.encode())
    write_bytes(t.path("letter"), b"Dear all\n")
    told = run(t, "cadaver", url, input="mkcol post\nput letter post/a\nlock post/a\n"
               "put letter post/a\nunlock post/a\npropset post/a colour red\ncopy post/a post/b\n"
               "move post/b post/c\npropget post/c colour\ndelete post/a\nget post/c back\n")
    check("failed" not in told and "is: red" in told, told)
    check_equal(cluster.names_in("/home/ada/post"), ["c"], "what cadaver left")
    check_equal(read_bytes(t.path("back")), b"Dear all\n", "what cadaver got")


def make_tree(t):
    tree = t.path("tree")
    os.makedirs(f"{tree}/deep er/empty")
    for number in range(60):
        write_bytes(f"{tree}/deep er/Größe #{number}? 50%+&.txt", make_bytes(number * 997, number))
    write_bytes(f"{tree}/large", make_bytes(12 * MIB))
    return tree


@test
@about_failures
def webdav_clients_work_while_a_node_and_the_leader_die(t):
    cluster, _, url = cluster_with_ada(t, heads=3, storages=3)
    tree = make_tree(t)
    secret = run(t, "rclone", "obscure", GOOD_PASSWORD).strip()
    rclone = ["rclone", "--config", "/dev/null", "--webdav-url", url, "--webdav-user", "ada",
              "--webdav-pass", secret, "--webdav-vendor", "owncloud", "--retries", "1"]
    with subprocess.Popen([*rclone, "--bwlimit", "6M", "sync", tree, ":webdav:tree"]) as syncing:
        wait_until(lambda: cluster.exists("/home/ada/tree/deep er"), "the first files")
        cluster.kill_at_once([cluster.leader(), "storage-1"])
    check_equal(syncing.returncode, 0, "the status of rclone sync")
    run(t, *rclone, "check", "--download", tree, ":webdav:tree")
    again = run(t, *rclone, "-v", "sync", tree, ":webdav:tree")
    check("nothing to transfer" in again, f"the times were kept: {again}")
    work_with_cadaver(t, cluster, url)
    pass_litmus(t, url)


@test
@about_failures
@keeps_history
def webdav_is_mounted_by_davfs2_while_a_node_and_the_leader_die(t):
    if os.geteuid() != 0 or not os.path.exists("/dev/fuse") or not shutil.which("mount.davfs"):
        raise Skipped("needs root, /dev/fuse and davfs2")
    cluster, _, url = cluster_with_ada(t, heads=3, storages=3)
    tree, place = make_tree(t), t.path("mounted")
    os.mkdir(place)
    os.chmod(t.directory, 0o755)  # davfs2 gives up the rights of root
    write_bytes(t.path("davfs.conf"), f"delay_upload 0\ncache_dir {t.path('cache')}\n".encode())
    os.mkdir(t.path("cache"))
    shutil.chown(t.path("cache"), group="davfs2")
    os.chmod(t.path("cache"), 0o770)
    run(t, "mount.davfs", url, place, "-o", "conf=" + t.path("davfs.conf"),
        input=f"ada\n{GOOD_PASSWORD}\n")
    t.at_end(lambda: subprocess.run(["umount", "-il", place], capture_output=True, check=False))
    shutil.copytree(f"{tree}/deep er", f"{place}/tree/deep er")
    cluster.kill_at_once([cluster.leader(), "storage-1"])
    shutil.copy(f"{tree}/large", f"{place}/large.tmp")
    os.rename(f"{place}/large.tmp", f"{place}/tree/large")
    run(t, "umount", "-i", place)
    stored = Dav(cluster, "ada")
    wait_until(lambda: stored.do("HEAD", "/home/ada/tree/large", None).headers["content-length"]
               == str(12 * MIB), "the last file", 60)
    cluster.ctl("get", "-r", "/home/ada/tree", t.path("back"))
    run(t, "diff", "-r", tree, t.path("back"))


@test
@shows("deploy/manual/use/webdav.md")
@about_failures
def webdav_locks_are_those_of_the_cluster(t):
    cluster, admin, _ = cluster_with_ada(t, storages=1, replicas=1)
    ada, root = Dav(cluster, "ada"), Dav(cluster, "admin", admin.password)
    text = "/home/ada/text"
    token = ada.lock(text, 201)
    check("WebDAV" in cluster.ctl("lock", "list").out, "dfsctl lists the lock")
    putting = cluster.begin("put", "--wait", "0s", t.source(10), text)
    check(putting.wait() != 0 and "lock" in putting.err, f"dfsctl put: {putting.err}")
    root.do("PUT", text, 423, b"by a stolen token", If=f"({token})")
    root.do("UNLOCK", text, 403, Lock_Token=token)
    root.do("DELETE", "/home", 423)
    ada.do("PUT", text, 204, b"hers", If=f"({token})")
    number = cluster.ctl("--json", "lock", "list").json[0]["lock"]
    cluster.ctl("lock", "break", str(number))
    wait_until(lambda: ada.do("LOCK", text, None, If=f"({token})").status == 412, "its end")

    holder, _ = holding(cluster, text)
    ada.lock(text, 423)
    ada.do("PUT", text, 423, b"past the lock of dfsctl")
    ada.do("MOVE", text, 423, Destination="/dav/home/ada/away")
    interrupt(holder)
    wait_until(lambda: ada.lock(text, None, Timeout="Second-1"), "a lock")
    wait_until(lambda: "WebDAV" not in cluster.ctl("lock", "list").out, "the timeout")
    check_equal(cluster.get_bytes(text), b"hers", "the file")

    admin.ctl("put", t.source(10), "/home/ada/of-another")
    ada.lock("/home/ada/of-another", 403)
    ada.lock("/home", 403)


@test
def webdav_refuses_what_is_wrong_and_loses_nothing(t):
    cluster, admin, _ = cluster_with_ada(t, storages=1, replicas=1)
    asked = Browser(cluster).ask("PROPFIND", "/dav/", headers={"Depth": "0"}, wanted=401)
    check(asked.headers["www-authenticate"].startswith("Basic"), "a client learns how to log in")
    check_equal(Browser(cluster).ask("OPTIONS", "/", wanted=200).headers["dav"], "1, 2", "DAV")
    Dav(cluster, "ada", "a wrong one").do("PUT", "/home/ada/x", 401, make_bytes(4 * MIB))
    ada = Dav(cluster, "ada")
    ada.do("MKCOL", "/home/ada/kept", 201)
    ada.do("PUT", "/home/ada/kept/x", 201, b"x")
    admin.ctl("mkdir", "/theirs")
    admin.ctl("ln", "-s", "kept", "/home/ada/link")
    admin.ctl("ln", "-s", "nowhere", "/home/ada/dangling")
    for source, target, wanted in (("/theirs", "/dav/home/ada/kept", 403),
                                   ("/home/ada/kept", "/dav/theirs", 403),
                                   ("/home/ada/kept", "/dav/home/ada", 403),
                                   ("/home/ada/kept", "/dav/home/ada/kept/in", 403),
                                   ("/home/ada/kept", "/dav/home/ada/../x", 400),
                                   ("/home/ada/kept", "/api/v1/files/x", 400),
                                   ("/home/ada/kept", "http://other.example/dav/x", 502)):
        ada.do("MOVE", source, wanted, Destination=target)
    check_equal(ada.hrefs("/home/ada"), ["/dav/home/ada/", "/dav/home/ada/kept/",
                                         "/dav/home/ada/link/"], "the home")
    check_equal(ada.do("GET", "/home/ada/link/x", 200).body, b"x", "the file")
    ada.do("PROPFIND", "/home", 403, Depth="infinity")
    ada.do("PROPFIND", "/home", 413, b" " * 65537, Depth="0")
    ada.do("PUT", "/home/ada/x", 403, b"x", Origin="http://evil.example")

    ada.do("PROPPATCH", "/home/ada/kept/x", 207,
           b"<propertyupdate xmlns='DAV:' xmlns:Z='urn:schemas-microsoft-com:'><set><prop>"
           b"<Z:Win32LastModifiedTime>Sun, 09 Sep 2001 01:46:40 GMT</Z:Win32LastModifiedTime>"
           b"</prop></set></propertyupdate>")
    check_equal(cluster.ctl("--json", "stat", "/home/ada/kept/x").report["modified_ms"], 10 ** 12,
                "the time that Windows sets")
    admin.ctl("touch", *(f"/theirs/{number}" for number in range(1001)))
    check_equal(len(set(ada.hrefs("/theirs"))), 1002, "a listing of two pages")
    token = admin.ctl("token", "create", "--read-only").out.strip()
    Dav(cluster, "anybody", token).do("PROPFIND", "/theirs", 207, Depth="0")
    admin.ctl("user", "lock", "ada")
    wait_until(lambda: ada.do("GET", "/home/ada/kept/x", None).status == 401, "the lock-out")


@test
def a_move_over_a_tree_that_cannot_be_removed_leaves_both_trees(t):
    cluster, admin, _ = cluster_with_ada(t, storages=1, replicas=1)
    ada = Dav(cluster, "ada")
    for folder in ("new", "old"):
        ada.do("MKCOL", f"/home/ada/{folder}", 201)
        ada.do("PUT", f"/home/ada/{folder}/x", 201, folder.encode())
    admin.ctl("chown", "admin", "/home/ada/old")
    admin.ctl("chmod", "755", "/home/ada/old")
    ada.do("MOVE", "/home/ada/new", 403, Destination="/dav/home/ada/old")
    check_equal(cluster.names_in("/home/ada"), ["new", "old"], "the home")
    for folder in ("new", "old"):
        check_equal(cluster.get_bytes(f"/home/ada/{folder}/x"), folder.encode(), "the file")
