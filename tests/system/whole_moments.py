"""A moment is that moment, or it is refused: by each command and door that reads the past."""
import os
import re

from gateway_client import log_in_administrator
from marks import keeps_history, shows
from mounting import Mount, need_fuse, opened
from python_client import refusal
from python_package import client_of, package
from support import check, check_equal, read_bytes, test, wait_until, write_bytes

keeps_history.whole_file(__name__)

CONFLICT = 1  # the status of dfsctl
DATABASE = "/shop/data/orders"


class Shop:
    """A program has had /shop/data/orders open, and has synced the contents 1, 22, 333 and 4444."""

    def __init__(self, t, *options, **cluster_options):
        need_fuse()
        self.cluster = t.cluster(storages=1, replicas=1, gateways=1, **cluster_options)
        self.ctl = self.cluster.ctl
        self.mount = Mount(self.cluster, *options)
        self.mount.run("mkdir -p shop/data quiet; echo calm > quiet/notes; echo old > shop/about")
        self.cluster.put_bytes(b"0", DATABASE)
        self.moments = {}
        with opened(self.mount / DATABASE[1:]) as orders:
            for number in range(1, 5):
                os.pwrite(orders, b"%d" % number * number, 0)
                os.fsync(orders)
                self.moments[number] = self.mark(number)
        # The end of 10 minutes may have made one of them whole.
        self.torn = next(number for number in (1, 2) if not self.is_whole(number))
        self.at = self.moments[self.torn]

    def mark(self, name):
        return str(self.ctl("--json", "mkdir", f"/mark-{name}").report["receipt"]["index"])

    def is_whole(self, number):
        reading = self.cluster.begin("cat", "--at", self.moments[number], DATABASE)
        if reading.wait() == CONFLICT:
            return False
        check_equal(self.cat(self.moments[number]), str(number) * number, "the content of then")
        return True

    def cat(self, at, path=DATABASE):
        return self.ctl("cat", "--at", str(at), path).out

    def refused(self, *command):
        said = self.ctl(*command, wanted=CONFLICT).err
        check("nearest whole moments" in said, f"{command}: {said}")
        return said


@test
@shows("deploy/manual/use/history.md")
def no_command_shows_later_content_at_a_moment(t):
    shop = Shop(t)
    at = ("--at", shop.at)
    shop.cluster.put_bytes(b"new", "/shop/about")
    os.mkdir(here := t.path("here"))
    write_bytes(f"{here}/own", b"own")
    for command in (("cat", DATABASE), ("cat", "--stale", DATABASE),
                    ("get", DATABASE, here), ("get", "-r", "/shop", here),
                    ("sync", "--delete", "zdfs:/shop", here), ("zip", "/shop", f"{here}/a.zip"),
                    ("cp", DATABASE, "/copy"), ("cp", "-r", "/shop", "/copy"),
                    ("restore", DATABASE), ("restore", "/shop"), ("stat", DATABASE),
                    ("ls", "-l", "/shop/data"), ("du", "/shop"), ("tree", "/shop"),
                    ("--json", "find", "/shop"), ("mount", "--mkdir", "/shop", t.path("then"))):
        said = shop.ctl(*command, *at, wanted=CONFLICT)
        check("nearest whole moments" in said.err + said.out, f"{command}: {said.err}")
    shop.refused("diff", "--from", shop.at, "/shop")
    check_equal(os.listdir(here), ["own"], "what the refused commands have left here")
    check(not shop.cluster.exists("/copy"), "a refused copy has begun")
    check_equal(shop.cluster.get_bytes("/shop/about"), b"new", "a file beside a refused restore")

    before, after = re.findall(r"entry:\d+", shop.refused("cat", *at, DATABASE))[:2]
    check(shop.cat(before) in ("0", "1"), "the content before the version")
    check(int(before[6:]) < int(shop.at) < int(after[6:]), f"{before} and {after}")
    check(len(shop.cat(after)) > shop.torn, "the content at the end of the version")
    shop.refused("cat", "--at", str(int(before[6:]) + 1), DATABASE)
    shop.refused("cat", "--at", str(int(after[6:]) - 1), DATABASE)

    check_equal(shop.cat(shop.at, "/shop/about"), "old\n", "another file at that moment")
    shop.ctl("cp", "-r", *at, "/quiet", "/copy")
    check_equal(shop.cat(shop.moments[4]), "4444", "the moment after the last commit")


@test
def no_door_shows_later_content_at_a_moment(t):
    shop = Shop(t, "write-back")
    browser = log_in_administrator(shop.cluster)
    time = "%dms" % browser.api("GET", "stat", f"/mark-{shop.torn}").json["modified_ms"]
    for at in shop.at, time:
        for method, operation, path, body in (
                ("GET", "files", DATABASE, None), ("GET", "stat", DATABASE, None),
                ("GET", "list", "/shop/data", None), ("GET", "zip", "/shop", None),
                ("POST", "restore", "/shop", None),
                ("POST", "copy", "", {"from": DATABASE, "to": "/copy"})):
            refused = browser.api(method, operation, path, body, wanted=409, at=at).json
            browser.api("GET", "files", DATABASE, at=refused["cause"]["whole_before"])
            browser.api("GET", "files", DATABASE, at=refused["cause"]["whole_after"])
        check_equal(browser.api("GET", "files", "/shop/about", at=at).body, b"old\n", at)
    client = client_of(t, shop.cluster)
    refusal(package().Conflict, package().transfers.Version, client, DATABASE,
            {"index": int(shop.at)})
    check_equal(shop.cluster.get_bytes(DATABASE), b"4444", "the file after all refusals")


@test
def the_moments_of_history_and_of_snapshots_stay_readable(t):
    shop = Shop(t)
    with opened(shop.mount / DATABASE[1:]) as orders:
        def sell(content):
            os.pwrite(orders, content, 0)
            os.fsync(orders)
        sell(b"5" * 5)
        sell(b"6" * 6)
        listed = shop.ctl("--json", "history", DATABASE).json
        sell(b"7" * 7)
        sell(b"8" * 8)
        shop.ctl("snapshot", "create", "eight", "/shop")
        sell(b"9" * 9)
        sell(b"9" * 10)
    check("removed" not in shop.ctl("history", DATABASE).out, "history shows a gap")
    last = shop.mark("last")
    shop.ctl("mv", DATABASE, DATABASE + ".old")
    check_equal(listed[-1]["size"], 6, "the last version in the list")
    for version in listed + shop.ctl("--json", "history", DATABASE).json:
        check_equal(len(shop.cat(version["since"])), version["size"], f"the size of {version}")
    check_equal(shop.cat("eight"), "8" * 8, "the snapshot")
    check_equal(shop.cat(last), "9" * 10, "a moment before a rename")
    shop.ctl("rm", "-r", "/shop")
    shop.ctl("undelete", "/shop")
    check_equal(shop.cluster.get_bytes(DATABASE + ".old"), b"9" * 10, "the undeleted file")


@test
def a_tree_is_judged_also_when_the_events_are_forgotten(t):
    shop = Shop(t, settings="[head]\nevents-kept = 100\n")
    shop.ctl("mkdir", *(f"/many-{number}" for number in range(300)))
    wait_until(lambda: shop.cluster.begin("events", "--no-follow", "--since", shop.at).wait() != 0,
               "forgotten events", 120)
    shop.refused("cp", "-r", "--at", shop.at, "/shop", "/copy")
    check(not shop.cluster.exists("/copy"), "a refused copy has begun")
    then = Mount(shop.cluster, f"at={shop.at}", path="/quiet")
    check_equal(read_bytes(then / "notes"), b"calm\n", "a tree without such a file")


@test
def a_stale_read_refuses_a_time_that_has_not_ended(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    cluster.put_bytes(b"so far", "/notes")
    said = cluster.ctl("cat", "--stale", "--at", "today", "/notes", wanted=CONFLICT).err
    known = re.search(r"entry:\d+", said).group()
    check_equal(cluster.ctl("cat", "--stale", "--at", known, "/notes").out, "so far", known)
