"""Each door copies, moves, removes and restores a tree in the same way."""
import os

from gateway_client import Browser
from marks import keeps_history, shows
from people import GOOD_PASSWORD, add_user, administrator
from support import check, check_equal, test, wait_until, write_bytes
from webdav import Dav

keeps_history.whole_file(__name__)

HOME = "/home/ada"
FILES = {"plain": b"plain", "large": b"large" * 9000, "listed": b"listed", "sub/deep/file": b"deep",
         "closed/file": b"closed"}
LONG_AGO = "2001-09-09 01:46:40"


class Command:
    name = "dfsctl"

    def __init__(self, ada):
        self.ada = ada

    def copy(self, source, target):
        self.ada.ctl("cp", "-r", source, target)

    def move(self, source, target):
        self.ada.ctl("mv", source, target)

    def remove(self, path):
        self.ada.ctl("rm", "-r", path)

    def restore(self, path, at):
        self.ada.ctl("restore", "--at", str(at), path)


class Rest:
    name = "rest"

    def __init__(self, cluster):
        self.browser = Browser(cluster).log_in("ada", GOOD_PASSWORD)

    def copy(self, source, target, wanted=201, replace=False, **query):
        order = {"from": source, "to": target, "replace": replace}
        return self.browser.api("POST", "copy", body=order, wanted=wanted, **query)

    def move(self, source, target):
        self.browser.api("POST", "move", body={"from": source, "to": target})

    def remove(self, path):
        self.browser.api("DELETE", "files", path, recursive=1)

    def restore(self, path, at):
        self.browser.api("POST", "restore", path, at=at)


class WebDav:
    name = "dav"

    def __init__(self, cluster):
        self.dav = Dav(cluster, "ada")

    def copy(self, source, target):
        self.dav.do("COPY", source, 201, Destination="/dav" + target)

    def move(self, source, target, wanted=201):
        self.dav.do("MOVE", source, wanted, Destination="/dav" + target)

    def remove(self, path, wanted=204):
        self.dav.do("DELETE", path, wanted)


class Scene:
    def __init__(self, t):
        self.t = t
        self.cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
        self.admin = administrator(self.cluster)
        self.ada = add_user(self.admin, "ada", home=True)
        self.ben = add_user(self.admin, "ben")
        self.ctl = self.ada.ctl
        self.command = Command(self.ada)
        self.rest, self.dav = Rest(self.cluster), WebDav(self.cluster)
        self.doors = (self.command, self.rest, self.dav)

    def plant(self, top):
        """A tree with links, access lists, extended attributes, modes and times."""
        for name, content in FILES.items():
            os.makedirs(os.path.dirname(self.t.path("tree/" + name)), exist_ok=True)
            write_bytes(self.t.path("tree/" + name), content)
        self.ctl("put", "-r", self.t.path("tree"), top)
        self.ctl("mkdir", top + "/empty")
        self.ctl("ln", "-s", "plain", top + "/link")
        self.ctl("ln", "-s", "/nowhere", top + "/sub/dangling")
        self.ctl("acl", "add", "u:ben:rw", top + "/listed")
        self.ctl("acl", "add", "u:ben:rx,d:u:ben:r", top + "/sub")
        for name in ("plain", "sub"):
            self.ctl("xattr", "set", f"{top}/{name}", "user.colour", "blue")
        self.ctl("chmod", "710", top + "/closed")
        self.ctl("touch", "-d", LONG_AGO, top + "/plain", top + "/sub/deep", top + "/sub", top)

    def state(self, top, times=True):
        found = {}
        for entry in self.ctl("--json", "find", top).json:
            path = entry["path"]
            facts = {key: entry.get(key) for key in ("type", "mode", "uid", "gid", "target")}
            if entry["type"] == "file":
                facts |= {"size": entry["size"], "crc32c": entry["crc32c"]}
            if entry["type"] != "link":
                lists = self.ctl("acl", "get", path).out.splitlines()
                facts["acl"] = [line for line in lists if not line.startswith("#")]
                facts["xattrs"] = self.ctl("xattr", "get", path).out
            if times:
                facts["modified_ms"] = entry["modified_ms"]
            found[path[len(top):]] = facts
        return found

    def now(self):
        return self.cluster.status()["applied"]

    def version(self, path):
        return self.ctl("--json", "stat", path).report["version"]


@test
@shows("deploy/manual/reference/semantics.md")
def each_door_makes_the_same_copy_of_a_tree(t):
    scene = Scene(t)
    top = HOME + "/top"
    scene.plant(top)
    source = scene.state(top)
    for door in scene.doors:
        door.copy(top, f"{HOME}/{door.name}")
    wanted = scene.state(HOME + "/dfsctl", times=False)
    check_equal(wanted.keys(), source.keys(), "the names of the copy")
    check_equal(wanted["/sub/dangling"]["target"], "/nowhere", "a link")
    check_equal(wanted["/plain"]["xattrs"], "user.colour=blue\n", "an attribute")
    for door in scene.doors[1:]:
        check_equal(scene.state(f"{HOME}/{door.name}", times=False), wanted, f"by {door.name}")
    check_equal(scene.state(top), source, "the source")

    before = scene.now()
    scene.ctl("rm", top + "/plain")
    scene.ctl("touch", top + "/new", HOME + "/rest/own")
    scene.rest.copy(top, HOME + "/rest", wanted=409)
    scene.rest.copy(top, HOME + "/missing/below", wanted=404)
    scene.rest.copy(top, top, wanted=400, replace=True)
    scene.rest.copy(top + "/large", top + "/sub", wanted=409, replace=True)
    check("new" not in scene.cluster.names_in(HOME + "/rest"), "a refused copy has copied")
    scene.rest.copy(top, HOME + "/rest", wanted=200, replace=True)
    check({"new", "own"} <= set(scene.cluster.names_in(HOME + "/rest")), "a copy that merges")
    scene.rest.copy(top, HOME + "/then", at=before)
    check_equal(scene.state(HOME + "/then", times=False), wanted, "a copy of the past")
    scene.rest.copy(top, top + "/sub/inside")
    check_equal(scene.cluster.names_in(top + "/sub/inside/sub"), ["dangling", "deep"], "in itself")


@test
@shows("deploy/manual/reference/semantics.md")
def each_door_moves_a_tree_and_its_sharing_in_the_same_way(t):
    scene = Scene(t)
    scene.ctl("mkdir", HOME + "/shared")
    scene.rest.browser.api("POST", "access", HOME + "/shared", {"user": "ben", "right": "read"})
    scene.ctl("ln", "-s", "shared", HOME + "/alias")
    states = []
    for door in scene.doors:
        own, shared = f"{HOME}/{door.name}", f"{HOME}/shared/{door.name}"
        scene.plant(own)
        scene.ctl("chmod", "600", own + "/large")
        door.move(own, f"{HOME}/alias/{door.name}")
        scene.ben.ctl("checksum", shared + "/large", shared + "/closed/file")
        inside = scene.state(shared)
        door.move(shared, own)
        check(scene.ben.begin("cat", own + "/large").wait() != 0, f"{door.name} leaves it shared")
        states.append([{name: facts | {"modified_ms": 0} for name, facts in state.items()}
                       for state in (inside, scene.state(own))])
    for door, state in zip(scene.doors[1:], states[1:]):
        check_equal(state, states[0], f"moved by {door.name}")


@test
@shows("deploy/manual/reference/semantics.md")
def each_door_removes_and_restores_a_tree_in_the_same_way(t):
    scene = Scene(t)
    top = HOME + "/top"
    scene.plant(top)
    wanted, moment = scene.state(top), scene.now()
    for remover, restorer in zip(scene.doors, (scene.rest, scene.command, scene.rest)):
        remover.remove(top)
        check_equal(scene.cluster.names_in(HOME), [], f"after {remover.name}")
        restorer.restore(top, moment)
        check_equal(scene.state(top), wanted, f"restored by {restorer.name}")
    for door in (scene.command, scene.rest):
        scene.ctl("ln", "-sfn", "large", top + "/link")
        scene.ctl("put", t.path("tree/large"), top + "/listed")
        scene.ctl("acl", "remove", "u:ben,d:u:ben", top + "/sub")
        scene.ctl("xattr", "set", top + "/sub", "user.colour", "red")
        scene.ctl("rm", "-r", top + "/sub/deep")
        scene.ctl("chmod", "600", top + "/large")
        scene.ctl("touch", "-m", top + "/closed/file")
        scene.ctl("xattr", "set", top + "/plain", "user.colour", "red")
        version = scene.version(top + "/large")
        door.restore(top, moment)
        check_equal(scene.state(top), wanted, f"mended by {door.name}")
        check_equal(scene.version(top + "/large"), version, "the version of an unchanged file")
    scene.ctl("acl", "add", "u:ben:r", top + "/large")
    for changes in (1, 0):
        steps = scene.ctl("--json", "restore", "--at", str(moment), top + "/large").json
        check_equal(len(steps), changes, "the steps of a restore of one file")
    check_equal(scene.state(top), wanted, "after the restore of one file")


@test
def webdav_moves_a_folder_out_of_a_quota_and_into_one(t):
    scene = Scene(t)
    for name, limit in (("limited", "1G"), ("tight", "10K")):
        scene.ctl("mkdir", f"{HOME}/{name}")
        scene.admin.ctl("quota", "set", "--bytes", limit, f"{HOME}/{name}")
    wait_until(lambda: "counting" not in scene.admin.ctl("quota", "show").out, "counted quotas")
    inside, outside = HOME + "/limited/top", HOME + "/top"
    scene.plant(inside)
    wanted = scene.state(inside)
    scene.dav.move(inside, outside)
    check_equal(scene.state(outside), wanted, "outside the quota")
    check_equal(scene.cluster.names_in(HOME + "/limited"), [], "what stays")
    scene.dav.move(outside, HOME + "/tight/top", wanted=507)
    check_equal(scene.cluster.names_in(HOME + "/tight"), [], "what a refused move leaves")
    scene.admin.ctl("quota", "set", "--bytes", "1G", outside + "/sub")
    scene.dav.move(outside, inside, wanted=409)
    scene.admin.ctl("quota", "remove", outside + "/sub")
    scene.dav.move(outside, inside)
    check_equal(scene.state(inside), wanted, "inside the quota")
    check_equal(scene.cluster.names_in(HOME), ["limited", "tight"], "the home")


@test
def a_move_across_a_quota_is_whole_or_leaves_all_as_it_was(t):
    scene = Scene(t)
    limited, source, target = HOME + "/limited", HOME + "/limited/top", HOME + "/top"
    scene.ctl("mkdir", limited)
    scene.admin.ctl("quota", "set", "--bytes", "1G", limited)
    wait_until(lambda: "counting" not in scene.admin.ctl("quota", "show").out, "a counted quota")
    for top in (source, target):
        scene.plant(top)
    scene.ctl("touch", target + "/own")
    scene.ctl("chmod", "555", source + "/sub", source + "/sub/deep")

    def check_refused(why):
        before = scene.state(HOME, times=False)
        scene.dav.move(source, target, wanted=403)
        check_equal(scene.state(HOME, times=False), before, why)

    scene.ctl("chmod", "555", target + "/sub")
    check_refused("a destination that cannot be removed")
    scene.ctl("chmod", "755", target + "/sub")
    scene.admin.ctl("chown", "admin", source + "/sub/deep")
    check_refused("a directory of another user")
    scene.admin.ctl("chown", "ada", source + "/sub/deep")
    scene.admin.ctl("touch", source + "/secret")
    scene.admin.ctl("chmod", "600", source + "/secret")
    scene.dav.move(source, target, wanted=403)
    scene.dav.dav.do("COPY", source, 403, Destination="/dav" + target)
    check_equal(scene.cluster.names_in(HOME), ["limited", "top"], "after a file that is closed")
    scene.admin.ctl("rm", source + "/secret")

    wanted = scene.state(source)
    scene.dav.move(source, target, wanted=204)
    check_equal(scene.state(target), wanted, "a tree with read-only directories")
    check_equal(scene.cluster.names_in(limited), [], "what stays")
    check_equal(scene.cluster.names_in(HOME), ["limited", "top"], "the home")


@test
def each_door_removes_more_entries_than_the_heads_check_at_once(t):
    scene = Scene(t)
    os.makedirs(t.path("many/sub"))
    for number in range(1700):
        write_bytes(t.path(f"many/{number}"), b"")
    scene.ctl("mkdir", HOME + "/big", HOME + "/big/inner")
    scene.ctl("put", "-r", t.path("many"), HOME + "/many")
    for number in range(10):
        scene.ctl("cp", "-r", HOME + "/many", f"{HOME}/big/inner/{number}")
    scene.ctl("ln", "-s", HOME + "/many", HOME + "/big/link")
    for door in scene.doors:
        scene.ctl("cp", "-r", HOME + "/big", HOME + "/doomed")
        door.remove(HOME + "/doomed")
        check_equal(scene.cluster.names_in(HOME), ["big", "many"], f"after {door.name}")
    check_equal(len(scene.cluster.names_in(HOME + "/many")), 1701, "what a link led to")
    # The parts need the same rights as the whole.
    scene.admin.ctl("put", t.path("many/0"), HOME + "/big/inner/9/sub/theirs")
    scene.admin.ctl("chown", "admin", HOME + "/big/inner/9/sub")
    scene.admin.ctl("chmod", "755", HOME + "/big/inner/9/sub")
    scene.dav.remove(HOME + "/big", wanted=403)
    scene.ctl("stat", HOME + "/big/inner/9/sub/theirs")
