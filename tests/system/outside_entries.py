"""People and groups from outside are their entries, and the heads follow what the source says."""
import os
import socket
import subprocess
import uuid

from gateway_client import Browser, basic, log_in_administrator
from marks import about_failures, separate_daemons, shows
from outside_log_ins import member, says, users_of
from outside_servers import BASE, GROUPS, PEOPLE, Directory, group_entry, person_entry
from people import DENIED, Person
from small_servers import RangedDirectory, SmallProvider
from support import CLUSTER_SCRIPT, Skipped, check, check_equal, test, wait_until, write_bytes


def head_section(settings):
    return "[head]\n" + "".join(f'{name} = "{value}"\n' for name, value in settings.items())


def user_named(cluster, name):
    return next(user for user in cluster.ctl("--json", "user", "list").json if user["user"] == name)


def token_of(cluster, name):
    """A function that says whether a new token of this user still works."""
    token = cluster.ctl("token", "create", "--user", name).out.strip()
    return lambda: Browser(cluster).api("GET", "stat", "/home", wanted=None, headers={
        "Authorization": f"Bearer {token}"}).status == 200


def with_lines(entry, *lines):
    return "\n".join([entry.rstrip("\n"), *lines, "", ""])


def with_numbers(entry, uid, gid):
    return with_lines(entry, "objectClass: posixAccount", f"uidNumber: {uid}", f"gidNumber: {gid}",
                      "homeDirectory: /home")


def check_numbers(directory, cluster):
    directory.change(
        with_numbers(person_entry("ada"), 1001, 100) + with_numbers(person_entry("eva"), 1000, 100)
        + with_numbers(person_entry("twin"), 1000, 100)
        + f"dn: cn=all,{GROUPS}\nobjectClass: posixGroup\ngidNumber: 100\n\n"
        + group_entry("staff", "ada"))
    for name, uid in (("ada", 1001), ("eva", 1000)):
        member(cluster, name).login()
        home = cluster.ctl("--json", "stat", f"/home/{name}").report
        check_equal((home["uid"], home["gid"], home["group"]), (uid, 100, "all"), name)
    twin = member(cluster, "twin")
    says(twin.login(wanted=DENIED), "uid 1000 belongs, or belonged, to the user eva")
    cluster.ctl("user", "add", "--source", "ldap", "--uid", "3000", "twin")
    twin.login()
    check("there uid 1000" in cluster.ctl("user", "list").out, "the list tells of the other uid")
    check_equal(twin.ctl("--json", "whoami").report["uid"], 3000, "the uid from beforehand")


def check_names(directory, cluster):
    directory.change(person_entry("Jürgen").replace("mail: Jü", "mail: Ju")
                     + person_entry("4711") + "".join(
        with_lines(person_entry(name), "uid: accounts") for name in ("kim", "lee")))
    for name in ("JÜRGEN", "4711", "kim", "lee"):
        person = member(cluster, name)
        check(f"/home/{name.lower()}" in person.login().out, f"{name} gets a home")
        person.ctl("mkdir", f"/home/{name.lower()}/notes")
    Browser(cluster).ask("PROPFIND", "/dav/home/j%C3%BCrgen/notes/", None,
                         {"Depth": "0", **basic("jürgen", "jürgen's password")}, 207)
    cluster.ctl("chown", "4711", "/home/kim/notes")
    check_equal(cluster.ctl("--json", "stat", "/home/kim/notes").report["owner"], "4711", "chown")

    # The entry of kim moves, and a new one takes its place.
    directory.rename(f"cn=kim,{PEOPLE}", "cn=kimberly")
    directory.modify(f"cn=kimberly,{PEOPLE}", "replace", "uid", "kimberly")
    directory.change(person_entry("kim"))
    says(member(cluster, "kim").login(wanted=DENIED), "another user")
    log_in_administrator(cluster).api("PATCH", "users/kim", body={"name": "kimberly"})
    member(cluster, "kim").login()
    check_equal((cluster.names_in("/home/kim"), cluster.names_in("/home/kimberly")),
                ([], ["notes"]), "the homes")
    cluster.ctl("mkdir", "/home/taken")
    says(cluster.ctl("user", "rename", "lee", "taken", wanted=1), "move it away first")


def check_password_for_a_change(directory, cluster):
    directory.change(f"dn: cn=policy,{BASE}\nobjectClass: device\nobjectClass: pwdPolicy\n"
                     "pwdAttribute: userPassword\npwdMustChange: TRUE\n\n" + person_entry("new"))
    directory.modify(f"cn=new,{PEOPLE}", "replace", "pwdReset", "TRUE")
    says(member(cluster, "new").login(wanted=DENIED), "only for its change")


def check_following(directory, cluster):
    directory.change(
        person_entry("ben") + group_entry("night", "ben") + "".join(
            with_lines(group_entry(name), f"member: cn={inner},{GROUPS}")
            for name, inner in (("ops", "night"), ("Storage Admins", "ops"))))
    directory.modify(f"cn=night,{GROUPS}", "add", "member", f"cn=ops,{GROUPS}")  # a circle
    member(cluster, "ben").login()
    check_equal(users_of(cluster)["ben"], ("ldap", 2, ["Storage Admins", "night", "ops"]), "ben")
    works = {name: token_of(cluster, name) for name in ("ada", "ben", "eva", "lee", "4711")}
    leader = cluster.head_number(cluster.leader())
    cluster.ctl("head", "transfer", str(leader % 3 + 1))
    directory.modify(f"cn=ops,{GROUPS}", "replace", "member", BASE)
    directory.delete(f"cn=eva,{PEOPLE}")
    directory.modify(f"cn=lee,{PEOPLE}", "replace", "pwdAccountLockedTime", "000001010000Z")
    directory.modify(f"cn=4711,{PEOPLE}", "replace", "sn", "retired")
    directory.rename(f"cn=staff,{GROUPS}", "cn=crew")
    wait_until(lambda: [name for name in works if works[name]()] == ["ada"], "the tokens end")
    check_equal(users_of(cluster)["ben"], ("ldap", 1, ["night"]), "ben")
    wait_until(lambda: users_of(cluster)["ada"][2] == ["all", "crew"], "the new name of the group")
    check(user_named(cluster, "eva")["outside"]["left"], "eva has left")
    says(cluster.ctl("token", "create", "--user", "eva", wanted=DENIED), "has left")
    says(member(cluster, "lee").login(wanted=DENIED), "is disabled")


@test
@shows("deploy/manual/operate/log_ins.md")
@separate_daemons
def people_and_groups_are_their_entries_and_follow_the_directory(t):
    directory = Directory(t, "overlay ppolicy", f"ppolicy_default cn=policy,{BASE}")
    settings = directory.settings() | {"ldap-user-filter": "(&(uid={user})(!(sn=retired)))",
                                       "ldap-follow-period": "300ms"}
    cluster = t.cluster(heads=3, storages=1, replicas=1, gateways=1, secure=True,
                        settings=head_section(settings))
    for part in (check_numbers, check_names, check_password_for_a_change, check_following):
        part(directory, cluster)


def ranged_directory(t, address=("127.0.0.1", 0)):
    """Ada is in five groups, and the last one is in the group of the administrators."""
    names = [f"CN=g{number},{GROUPS}" for number in range(5)]
    entries = {dn: {} for dn in (PEOPLE, f"CN=admins,{GROUPS}", *names)}
    entries[names[-1]] = {"memberOf": [f"CN=admins,{GROUPS}"]}
    for name, groups in (("ada", names), ("ben", []), ("eva", [])):
        entries[f"CN={name},{PEOPLE}"] = {"sAMAccountName": [name], "memberOf": groups}
    for dn, entry in entries.items():
        entry["objectGUID"] = [uuid.uuid5(uuid.NAMESPACE_X500, dn).bytes_le]
    directory = RangedDirectory(t, address, entries)
    return directory, {
        "ldap-url": f"ldap://127.0.0.1:{directory.port}", "ldap-starttls": "false",
        "ldap-user-base": PEOPLE, "ldap-user-filter": "(sAMAccountName={user})",
        "ldap-name-attribute": "sAMAccountName", "ldap-admin-group": f"cn=admins,{GROUPS}",
        "ldap-timeout": "30s", "ldap-follow-period": "100ms"}


def check_partial_directory(directory, cluster):
    def pass_a_round():
        wanted = directory.connections + 2
        wait_until(lambda: directory.connections >= wanted, "a whole round")

    for name in ("ada", "ben", "eva"):
        Person(cluster, name).login("right")
    whole = ("ldap", 2, ["admins", "g0", "g1", "g2", "g3", "g4"])
    check_equal(users_of(cluster)["ada"], whole, "ada")
    check_equal(user_named(cluster, "ada")["outside"]["id"],
                str(uuid.uuid5(uuid.NAMESPACE_X500, f"CN=ada,{PEOPLE}")), "her id")
    works = [token_of(cluster, name) for name in ("ada", "ben", "eva")]
    directory.gives_later_ranges = False
    Person(cluster, "ada").login("right")
    pass_a_round()
    entries, directory.entries = directory.entries, {PEOPLE: directory.entries[PEOPLE]}
    pass_a_round()
    says(cluster.ctl("token", "create", "--user", "ben", wanted=DENIED), "nor the others")
    check_equal(([each() for each in works], users_of(cluster)["ada"]), ([True] * 3, whole), "all")
    entries[f"CN=ben,{PEOPLE}"]["userAccountControl"] = ["514"]
    del entries[f"CN=eva,{PEOPLE}"]
    directory.entries = entries
    wait_until(lambda: [each() for each in works] == [True, False, False], "two tokens end")
    says(Person(cluster, "ben").login("right", wanted=DENIED), "is disabled")


def check_partial_provider(provider, cluster):
    kim = {"sub": "1", "preferred_username": "kim", "posix": {"uid": "7000"}}
    refusal = provider.log_in(cluster, {"sub": "1", "preferred_username": "kim"}, wanted=403)
    check("status 401" in refusal["text"], f"a new user needs the claim of the uid: {refusal}")
    provider.log_in(cluster, kim | {"realm": {"other": 1}}, {"realm": {"roles": ["in", "lab"]}})
    check_equal(user_named(cluster, "kim")["uid"], 7000, "the uid from the claim")
    works = token_of(cluster, "kim")
    provider.log_in(cluster, kim | {"realm": {"roles": ["in", "lab"]}})
    check("/userinfo" not in provider.asked, "a whole token needs no user info")
    provider.log_in(cluster, kim)
    provider.log_in(cluster, kim | {"_claim_names": {"realm": "far"}}, {"email": "x"})
    check_equal((works(), users_of(cluster)["kim"][2]), (True, ["in", "lab"]), "after the gaps")
    provider.log_in(cluster, kim | {"sub": "2", "preferred_username": "lee"}, wanted=403)
    provider.log_in(cluster, kim, {"email": "x"}, wanted=403)
    wait_until(lambda: not works(), "a clear no ends her token")


@test
@separate_daemons
def answers_in_parts_are_joined_and_a_missing_part_locks_out_no_one(t):
    directory, settings = ranged_directory(t)
    provider = SmallProvider(t)
    settings |= provider.settings() | {"oidc-groups-claim": "realm.roles", "oidc-user-group": "in",
                                       "oidc-uid-claim": "posix.uid"}
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True,
                        settings=head_section(settings))
    check_partial_directory(directory, cluster)
    check_partial_provider(provider, cluster)


@test
@about_failures
def the_heads_try_each_address_of_a_directory(t):
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "true"], check=False).returncode:
        raise Skipped("needs root and a mount namespace, to give a name two addresses")
    # The first address takes connections, and never answers.
    silent = socket.create_server(("127.0.0.1", 0))
    t.at_end(silent.close)
    directory, settings = ranged_directory(t, ("127.0.0.3", silent.getsockname()[1]))
    settings |= {"ldap-url": f"ldap://two.test:{directory.port}", "ldap-timeout": "2s"}
    cluster = t.cluster(storages=1, replicas=1, secure=True, settings=head_section(settings))
    hosts = write_bytes(t.path("hosts"), b"127.0.0.1 localhost two.test\n127.0.0.3 two.test\n")
    cluster.stop("head-1")
    subprocess.run(["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"',
                    hosts, CLUSTER_SCRIPT, "start", "head-1", "--dir", cluster.directory],
                   env=os.environ | cluster.of_processes, check=True, capture_output=True)
    ada = Person(cluster, "ada")
    wait_until(lambda: ada.begin("login", "ada", lines=["right"]).wait() == 0, "a log-in")
    silent.setblocking(False)
    silent.accept()[0].close()  # the head has tried the first address
