"""Homes: the cluster makes them, for the user whose name they have."""
from gateway_client import Browser
from people import DENIED, GOOD_PASSWORD, Person, add_user, administrator
from support import Context, check, check_equal, test


@test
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


@test
def users_are_added_with_or_without_a_home(t: Context) -> None:
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    admin = administrator(cluster)
    add_user(admin, "ben").ctl("ls", "/home/ben", wanted=3)
    admin.ctl("mkdir", "-p", "/home/ben")
    admin.ctl("user", "add", "--home", "eva", lines=["a first password"])
    eva = Person(cluster, "eva")
    eva.login("a first password")
    eva.ctl("passwd", lines=["a first password", GOOD_PASSWORD])
    eva.ctl("put", __file__, "/home/eva/")
    home = eva.ctl("--json", "stat", "/home/eva").report
    check_equal((home["uid"], home["gid"], int(home["mode"], 8)), (1001, 1001, 0o700), "the home")
    # Another eva gets neither the number nor the files of the first.
    admin.ctl("user", "remove", "eva")
    again = admin.ctl("user", "add", "--home", "eva", lines=["a first password"])
    check("/home/eva" in again.err and "chown" in again.err, f"what is said: {again.err}")
    check_equal(admin.ctl("--json", "stat", "/home/eva").report["uid"], 1001, "the first owner")
