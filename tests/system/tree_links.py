"""A restore or a copy of a tree writes through no symbolic link, whichever door it takes."""
import os

from gateway_client import Browser, log_in_administrator
from marks import keeps_history
from people import administrator
from support import check, check_equal, test, write_bytes

FILES = {"file": b"old", "large": b"old" * 9000, "deep/er/file": b"old", "dir/file": b"old",
         "dir/sub/file": b"old", "zone/new/file": b"old"}
OUTSIDE = {"file": b"other", "dir/file": b"other", "dir/sub/other": b"other"}


class Trees:
    """/t as it was, in the snapshot `before` and in /source; and /outside, which must stay."""

    def __init__(self, t):
        self.cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
        self.ctl = self.cluster.ctl
        for top, files in (("t", FILES), ("outside", OUTSIDE)):
            for name, content in files.items():
                os.makedirs(os.path.dirname(t.path(f"{top}/{name}")), exist_ok=True)
                write_bytes(t.path(f"{top}/{name}"), content)
        self.local = t.path("t")
        os.symlink("/outside/dir", t.path("t/was-link"))
        os.symlink("nowhere", t.path("t/dir/link"))
        self.ctl("put", "-r", self.local, t.path("outside"), "/")
        self.ctl("ln", "-s", "file", "/outside/dir/link")
        self.ctl("cp", "-r", "/t", "/source")
        self.ctl("snapshot", "create", "before", "/t")
        self.outside = self.state_outside()

    def state_outside(self):
        return self.ctl("--json", "ls", "-R", "/outside").out

    def plant(self, links):
        for name, target in links.items():
            self.ctl("rm", "-rf", "/t/" + name)
            self.ctl("ln", "-s", target, "/t/" + name)

    def plant_for_files(self):
        self.plant({"file": "/outside/file", "large": "/outside/missing",
                    "deep/er/file": "../../../outside/dir"})

    def check_outside(self, after):
        check_equal(self.state_outside(), self.outside, f"/outside after {after}")

    def check_back(self, after, names=FILES):
        self.check_outside(after)
        for name in names:
            check_equal(self.cluster.get_bytes("/t/" + name), FILES[name], f"{name} after {after}")


def restore(browser, path, wanted=200, **query):
    browser.api("POST", "restore", path, at="snapshot:before", wanted=wanted, **query)


@test
@keeps_history
def a_restore_by_rest_writes_through_no_link(t):
    trees = Trees(t)
    browser = log_in_administrator(trees.cluster)
    trees.plant_for_files()
    trees.plant({"dir": "/outside/dir", "zone/new": "/outside/missing"})
    trees.ctl("rm", "/t/was-link")
    trees.ctl("mkdir", "/t/was-link")
    for path in ("/t/dir/file", "/t/dir/sub", "/t/dir/sub/file", "/t/dir/link"):
        restore(browser, path, 409, parents=1)
        trees.check_outside(f"a restore of {path}")
    # As with dfsctl, a link in the place of a directory stops only what is below it.
    restore(browser, "/t", 409)
    trees.check_back("a restore that fails in part", ["file", "large", "deep/er/file"])
    check_equal(trees.cluster.names_in("/t/was-link"), [], "the directory that replaced a link")
    restore(browser, "/t/dir", 409)
    trees.ctl("rm", "-r", "/t/dir", "/t/zone/new", "/t/was-link")
    restore(browser, "/t")
    trees.check_back("a restore of the tree")
    trees.plant({"file": "/outside/file"})
    restore(browser, "/t/file")
    trees.check_back("a restore of a file")
    # A link that was there at that moment is a part of the address.
    trees.ctl("ln", "-s", "/t", "/alias")
    moment = trees.cluster.put_bytes(b"", "/mark")["receipt"]["index"]
    trees.ctl("rm", "-r", "/t/dir")
    browser.api("POST", "restore", "/alias/dir", at=moment)
    trees.check_back("a restore by another address")
    token = administrator(trees.cluster).ctl("token", "create", "--below", "/t").out.strip()
    trees.plant_for_files()
    restore(Browser(trees.cluster), "/t", headers={"Authorization": "Bearer " + token})
    trees.check_back("a restore with a token for the tree")


@test
@keeps_history
def the_tree_commands_of_dfsctl_write_through_no_link(t):
    trees = Trees(t)
    commands = [("restore", "--at", "snapshot:before", "/t"), ("put", "-r", trees.local, "/"),
                ("cp", "-r", "/copies/t", "/"), ("cp", "-a", "/copies/t", "/"),
                ("sync", trees.local, "zdfs:/t")]
    trees.ctl("mkdir", "/copies")
    trees.ctl("mv", "/source", "/copies/t")
    for command in commands:
        trees.plant_for_files()
        trees.ctl(*command)
        trees.check_back(command)
    trees.plant({"dir": "/outside/dir"})
    commands += [("restore", "--at", "snapshot:before", "/t/dir/" + name)
                 for name in ("file", "sub", "sub/file", "link")]
    for command in [*commands, ("undelete", "/t/dir/sub/file")]:
        check(trees.cluster.begin(*command).wait() != 0, f"{command} must fail")
        trees.check_outside(command)
    # The link stops only what is below it.
    trees.ctl("rm", "-r", "/t/zone")
    check(trees.cluster.begin(*commands[0]).wait() != 0, "the restore must fail")
    trees.check_back("a restore that fails in part", ["zone/new/file"])


@test
def a_copy_by_webdav_replaces_a_link(t):
    trees = Trees(t)
    browser = Browser(trees.cluster)
    token = administrator(trees.cluster).ctl("token", "create").out.strip()
    for name, target in (("file", "/outside/file"), ("file", "/outside/missing"),
                         ("dir", "/outside/dir"), ("dir", "/outside/missing")):
        trees.plant({name: target})
        answer = browser.ask("COPY", "/dav/source/" + name, headers={
            "Authorization": "Bearer " + token, "Destination": "/dav/t/" + name})
        check(answer.status in (201, 204), f"COPY over a link to {target}: {answer.body}")
        trees.check_back(f"COPY over a link to {target}")
