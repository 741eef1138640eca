"""Homes: the cluster makes them, for the user whose name they have."""
import uuid

from context import Context
from gateway_client import Browser
from marks import shows
from people import DENIED, GOOD_PASSWORD, Person, add_user, administrator
from support import check, check_equal, test, wait_until


@test
@shows("deploy/manual/use/users.md")
def nobody_makes_the_home_of_another(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = administrator(cluster)
    admin.ctl("user", "sign-up", "open")
    bob = Person(cluster, "bob")
    bob.ctl("signup", "bob", lines=[GOOD_PASSWORD])
    bob.ctl("mkdir", "/home/bob/ada")
    # As in a cluster whose /home was made by an earlier version.
    for mode in ("755", "1777"):
        admin.ctl("chmod", mode, "/home")
        for command in (("mkdir", "/home/ada"), ("mkdir", "-p", "/home/ada/x"),
                        ("put", __file__, "/home/ada"), ("ln", "-s", "/home/bob", "/home/ada"),
                        ("mv", "/home/bob/ada", "/home/ada"), ("mv", "/home/bob", "/home/ada"),
                        ("cp", "-r", "/home/bob/ada", "/home/ada")):
            bob.ctl(*command, wanted=DENIED)
    ada = Person(cluster, "ada")
    made = ada.ctl("signup", "ada", lines=[GOOD_PASSWORD])
    check("/home/ada" in made.out, f"ada hears of a home: {made.out}")
    home = ada.ctl("--json", "stat", "/home/ada").report
    check_equal((home["uid"], int(home["mode"], 8)), (1001, 0o700), "the owner and the mode")
    bob.ctl("ls", "/home/ada", wanted=DENIED)
    # Over HTTP it is the same.
    person = Browser(cluster)
    person.api("POST", "users", body={"user": "carl", "password": GOOD_PASSWORD})
    check_equal(admin.ctl("--json", "stat", "/home/carl").report["uid"], 1002, "the home of carl")


def log_in_first(admin: Person, name: str, password: str = "a first password") -> Person:
    person = Person(admin.cluster, name)
    person.login(password)
    person.ctl("passwd", lines=[password, GOOD_PASSWORD])
    return person


@test
def users_are_added_with_or_without_a_home(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    admin = administrator(cluster)
    eva = add_user(admin, "eva", home=True)
    # A script that makes the home itself goes on.
    admin.ctl("mkdir", "/home", "/home/eva")
    eva.ctl("mkdir", "/home/eva", wanted=1)
    eva.ctl("put", __file__, "/home/eva/")
    for path in ("/home", "/home/eva"):
        admin.ctl("mkdir", path, wanted=1)
    home = eva.ctl("--json", "stat", "/home/eva").report
    check_equal((home["uid"], home["gid"], int(home["mode"], 8)), (1000, 1000, 0o700), "the home")
    admin.ctl("user", "add", "eva", wanted=1)
    admin.ctl("user", "add", "--no-home", "ben", lines=["a first password"])
    ben = log_in_first(admin, "ben")
    ben.ctl("ls", "/home/ben", wanted=3)
    check("--home" in admin.ctl("user", "add", "ben", wanted=1).err, "the advice")
    admin.ctl("user", "add", "--home", "ben")
    ben.ctl("put", __file__, "/home/ben/")  # his session goes on
    # What the administrator prepared stays.
    admin.ctl("mkdir", "-p", "/home/carl/welcome")
    check("chown" in admin.ctl("user", "add", "carl").err, "the advice")
    check_equal(cluster.names_in("/home/carl"), ["welcome"], "what was prepared")


@test
def a_name_that_is_used_again_gets_an_empty_home(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = administrator(cluster)
    admin.ctl("user", "sign-up", "open")
    eva = add_user(admin, "eva", home=True)
    eva.ctl("put", __file__, "/home/eva/diary")
    eva.ctl("mv", "-n", "/home/eva", "/home/eva~1", wanted=DENIED)

    def add_after_a_handover() -> None:
        admin.ctl("chown", "-R", "admin", "/home/eva")
        said = admin.ctl("user", "add", "eva", lines=["a first password"]).err
        check("/home/eva~0" in said, f"what is said: {said}")
        log_in_first(admin, "eva")

    def sign_up_by_http() -> None:
        Browser(cluster).api("POST", "users", body={"user": "eva", "password": GOOD_PASSWORD})
        eva.login()

    for former, come in ((1000, lambda: add_user(admin, "eva", home=True)),
                         (1001, lambda: eva.ctl("signup", "eva", lines=[GOOD_PASSWORD])),
                         (1002, sign_up_by_http), (0, add_after_a_handover)):
        admin.ctl("user", "remove", "eva")
        come()
        check_equal(eva.ctl("ls", "/home/eva").out, "", f"the home after uid {former}")
        check_equal(cluster.names_in(f"/home/eva~{former}"), ["diary"], "the former home")
        eva.ctl("cat", f"/home/eva~{former}/diary", wanted=DENIED)
        eva.ctl("put", __file__, "/home/eva/diary")
    # Nobody moves a directory by taking its name.
    admin.ctl("mkdir", "/home/projects")
    other = Person(cluster, "projects")
    other.ctl("signup", "projects", lines=[GOOD_PASSWORD])
    other.ctl("mv", "-n", "/home/projects", "/home/projects~0", wanted=DENIED)


@test
def user_add_and_signup_finish_when_they_are_repeated(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    admin = administrator(cluster)
    admin.ctl("user", "sign-up", "open")
    admin.ctl("mkdir", "/home/x")
    admin.ctl("quota", "set", "--files", "1", "/home")
    wait_until(lambda: admin.begin("mkdir", f"/home/{uuid.uuid4()}").wait() != 0, "a full /home")
    ben = Person(cluster, "ben")
    for stopped in (admin.begin("user", "add", "ada"),
                    ben.begin("signup", "ben", lines=[GOOD_PASSWORD])):
        check(stopped.wait() != 0 and "again" in stopped.err, f"what is said: {stopped.err}")
    admin.ctl("quota", "set", "--files", "1000", "/home")
    password = admin.ctl("--json", "user", "add", "ada").report["password"]
    log_in_first(admin, "ada", password).ctl("put", __file__, "/home/ada/")
    ben.ctl("signup", "ben", lines=["not his password"], wanted=1)
    ben.ctl("signup", "ben", lines=[GOOD_PASSWORD])
    ben.ctl("put", __file__, "/home/ben/")
    ben.ctl("signup", "ben", lines=[GOOD_PASSWORD], wanted=1)
