"""What other users have shared with one, and the newest events, by REST and by dfsctl."""
from gateway_client import Browser
from marks import keeps_history, separate_daemons, shows
from people import GOOD_PASSWORD, Person, add_user, administrator
from released_5b61899 import kept, open_cluster
from support import check_equal, test, wait_until


def shared_with(browser):
    """Reads one entry with each request."""
    found, after = {}, ""
    while True:
        page = browser.api("GET", "shared", limit=1, after=after).json
        found.update((each["path"], (each["owner"], each["right"])) for each in page["entries"])
        if not (after := page["next"]):
            return found


@test
@shows("deploy/manual/use/console.md")
def users_find_what_is_shared_with_them_and_what_happened_last(t):
    cluster = t.cluster(storages=1, gateways=1, secure=True)
    admin = administrator(cluster)
    people = [add_user(admin, name, home=True) for name in ("ada", "ben")]
    ada, ben = (Browser(cluster).log_in(each.name, GOOD_PASSWORD) for each in people)
    check_equal(people[1].ctl("shared").out, "", "an empty list")
    for name in ("work/deep/plan", "letter", "diary"):
        ada.api("PUT", "files", "/home/ada/" + name, b"text", wanted=201, parents=1)
    ada.api("POST", "access", "/home/ada/work", {"user": "ben", "right": "write"})
    ada.api("POST", "access", "/home/ada/letter", {"user": "ben", "right": "read"})
    ben.api("PUT", "files", "/home/ada/work/deep/of ben", b"text", wanted=201)
    wait_until(lambda: not ben.api("GET", "shared").json["indexing"], "the index")
    check_equal(shared_with(ben), {"/home/ada/letter": ("ada", "read"),
                                   "/home/ada/work": ("ada", "write")}, "the list of ben")
    check_equal(shared_with(ada), {}, "the list of ada")

    people[0].ctl("mv", "/home/ada/work", "/home/ada/done")
    ada.api("POST", "access", "/home/ada/letter", {"user": "ben", "right": "none"})
    told = people[1].ctl("--json", "shared").report
    check_equal((told["path"], told["owner"], told["right"]), ("/home/ada/done", "ada", "write"),
                "what dfsctl lists")
    people[0].ctl("acl", "remove", "u:ben", "/home/ada")
    check_equal(shared_with(ben), {}, "the list when the way is closed")
    for wrong in ({"after": "zz"}, {"after": "00"}, {"limit": 0}, {"limit": 201}):
        ben.api("GET", "shared", wanted=400, **wrong)

    for name in "abc":
        ben.api("POST", "mkdir", "/home/ben/" + name, wanted=201)
    ada.api("POST", "mkdir", "/home/ada/unseen", wanted=201)
    first = ben.api("GET", "activity", limit=2, own=1).json
    second = ben.api("GET", "activity", limit=1, own=1, until=first["next"]).json
    check_equal([event["fields"]["path"] for event in first["events"] + second["events"]],
                ["/home/ben/c", "/home/ben/b", "/home/ben/a"], "the newest events")
    ben.api("GET", "activity", wanted=400, limit=101)
    for operation in ("shared", "activity"):
        Browser(cluster).api("GET", operation, wanted=401)


@test
@separate_daemons
@keeps_history
def shares_of_5b61899_get_into_the_list(t):
    eva = Person(open_cluster(t), "eva")
    eva.login(kept(eva.cluster, "eva-password"))

    def is_listed():
        run = eva.begin("shared")  # it fails until the heads have raised their level
        return run.wait() == 0 and " /plain/\n" in run.out
    wait_until(is_listed, "the share of /plain")
