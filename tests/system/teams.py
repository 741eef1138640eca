"""Groups with names, owners by name, e-mail addresses as names, and the import of users."""
import re
from xml.etree import ElementTree

from gateway_client import Browser, basic, log_in_administrator
from marks import shows
from people import DENIED, Person, add_user, administrator
from s3_client import s3_of
from support import check, check_equal, test, write_bytes

USAGE = 2
NOT_FOUND = 3
EXISTS = 1


def members_of(person):
    groups = person.ctl("--json", "group", "list").json
    return {group["group"]: group["members"] for group in groups}


@test
@shows("deploy/manual/use/users.md")
def groups_have_names_and_give_rights(t):
    cluster = t.cluster(storages=1, replicas=1, gateways=1, secure=True)
    admin = administrator(cluster)
    ada = add_user(admin, "ada")
    admin.ctl("group", "add", "3D Lab", "ada")
    admin.ctl("group", "add", "--gid", "100", "users")
    for taken in (["3d lab"], ["ada"], ["--gid", "100", "other"]):
        admin.ctl("group", "add", *taken, wanted=EXISTS)
    admin.ctl("user", "add", "users", wanted=EXISTS)
    admin.ctl("user", "add", "--groups", "missing", "eva", wanted=NOT_FOUND)
    admin.ctl("user", "add", "--groups", "users,3d lab", "eva")
    ada.ctl("group", "add-member", "users", "ada", wanted=DENIED)
    admin.ctl("mkdir", "-m", "770", "/lab", "/other")
    admin.ctl("chown", "eva:3D Lab", "/lab")
    admin.ctl("acl", "add", "g:users:r-x", "/other")
    ada.login()
    ada.ctl("mkdir", "/lab/plans")
    ada.ctl("ls", "/other", wanted=DENIED)
    check_equal(members_of(ada), {"3D Lab": ["ada", "eva"]}, "what ada sees")
    check("in 3D Lab" in ada.ctl("whoami").out, "whoami")

    admin.ctl("group", "rename", "3d lab", "lab")
    listed = ada.ctl("ls", "-l", "/").out
    check(re.search(r" eva +lab ", listed), f"ls -l has the names: {listed}")
    check("group:users:r-x" in admin.ctl("acl", "get", "/other").out, "acl get has the name")
    check("eva,users,lab" in admin.ctl("user", "list").out, "user list has the names")
    admin.ctl("group", "remove-member", "lab", "ada")
    ada.ctl("user", "list", wanted=DENIED)
    ada.login()
    ada.ctl("ls", "/lab", wanted=DENIED)

    browser = log_in_administrator(cluster)
    gid = browser.api("DELETE", "groups/lab").json["group"]["gid"]
    made = browser.api("PUT", "groups/lab", body={"users": ["ada"]}, wanted=201).json["group"]
    check(made["gid"] != gid, "a new group does not inherit the files of a removed one")
    check_equal(admin.ctl("--json", "stat", "/lab").report["group"], str(gid), "the former group")
    browser.api("PATCH", "groups/lab", body={"add": ["eva"]})
    browser.api("PATCH", "groups/lab", body={"add": ["eva"], "name": "x"}, wanted=400)
    browser.api("PATCH", "users/ada", body={"group_names": ["users"]})
    check_equal({group["group"]: group["members"]
                 for group in browser.api("GET", "groups").json["groups"]},
                {"lab": ["eva"], "users": ["ada", "eva"]}, "the groups")


@test
def each_door_names_the_owners(t):
    cluster = t.cluster(storages=1, replicas=1, s3=True, secure=True)
    admin = administrator(cluster)
    name = "o'neil+x@example.org"
    neil = add_user(admin, "O'Neil+x@Example.org", home=True)
    admin.ctl("group", "add", "R&D <1>", name)
    admin.ctl("bucket", "create", "plans")
    cluster.put_bytes(b"x", "/s3/plans/a")
    admin.ctl("chown", "-R", f"{neil.name}:r&d <1>", "/s3/plans")
    wanted = (name, "R&D <1>")
    for command in (("stat", "/s3/plans/a"), ("ls", "/s3/plans"), ("find", "/s3/plans/a")):
        entry = admin.ctl("--json", *command).report
        check_equal((entry["owner"], entry["group"]), wanted, command)
    check(name in admin.ctl("bucket", "list").out, "bucket list")

    browser = log_in_administrator(cluster)
    for entry in (browser.api("GET", "stat", "/s3/plans/a").json,
                  browser.api("GET", "list", "/s3/plans").json["entries"][0]):
        check_equal((entry["owner"], entry["group"]), wanted, "REST")
    check_equal(browser.api("GET", "buckets").json["buckets"][0]["owner"], name, "the buckets")
    found = browser.api("GET", "find", "/s3", name="a").json["entries"]
    check_equal(found[0]["owner"], name, "the search")
    own = Browser(cluster).log_in(neil.name, neil.password).api("GET", "session").json
    check_equal(own["home"], f"/home/{name}", "the home")

    asked = '<propfind xmlns="DAV:"><prop><owner/><group/></prop></propfind>'
    found = Browser(cluster).ask("PROPFIND", "/dav/s3/plans/", asked,
                                 {"Depth": "1", **basic("admin", admin.password)}, 207)
    properties = [(each.findtext("{DAV:}owner"), each.findtext("{DAV:}group"))
                  for each in ElementTree.fromstring(found.body).iter("{DAV:}prop")]
    check_equal(properties, [wanted] * 2, "WebDAV")

    s3 = s3_of(admin)
    check_equal(s3.ask("GET", "/plans").one("Contents/Owner/DisplayName"), name, "the listing")
    check_equal(s3.ask("GET", "/plans", query={"acl": ""}).one("Owner/DisplayName"), name, "ACL")


@test
@shows("deploy/manual/use/users.md")
def an_import_is_all_or_nothing_and_can_be_repeated(t):
    cluster = t.cluster(storages=1, replicas=1, secure=True)
    admin = administrator(cluster)
    admin.ctl("user", "add", "--uid", "2000", "--no-home", "gone")
    admin.ctl("user", "remove", "gone")
    rows = ["Our staff;;;", "", "Full Name;E-Mail;ROLE;Groups;UID;Password",
            'Ada L.;Ada@Example.org;Admin;"Büro; lab";;', ";;;", "Eva;eva;;LAB;1000;from the file"]

    def run(lines, *flags, wanted=0):
        path = write_bytes(t.path("staff.csv"), "\r\n".join(lines).encode("utf-16"))
        return admin.ctl("user", "import", *flags, path, wanted=wanted)

    def state():
        users = {user["user"]: (user["uid"], user["role"])
                 for user in admin.ctl("--json", "user", "list").json}
        return users, members_of(admin), cluster.names_in("/")

    before = state()
    bad = ["x;a b", "x;ben;boss", "x;ben;;;2000", "x;eva;;;1005", "x;admin;user", "x;tom;;eva"]
    refusal = run(rows + bad, wanted=USAGE).err
    named = [int(row) for row in re.findall(r"staff.csv: row (\d+)", refusal)]
    check_equal(named, list(range(7, 13)), refusal)
    check("2 new users" in run(rows, "--dry-run").out, "the dry run tells")
    check_equal(state(), before, "the cluster after a bad file and a dry run")

    password = re.search(r"ada@example.org.*first password: (\w+)", run(rows).out).group(1)
    after = state()
    check_equal(after, ({"admin": (0, 2), "ada@example.org": (1001, 2), "eva": (1000, 1)},
                        {"Büro": ["ada@example.org"], "lab": ["ada@example.org", "eva"]}, ["home"]),
                "the cluster")
    check_equal(cluster.names_in("/home"), ["ada@example.org", "eva"], "the homes")
    check("0 new users, 0 with changes, 2 as before" in run(rows).out, "the repetition")
    check_equal(state(), after, "the cluster after the repetition")
    Person(cluster, "ada@example.org").login(password)
    Person(cluster, "eva").login("from the file")
    check_equal([(line["action"], line["joins"])
                 for line in run(["user,role,group", "EVA,admin,büro"], "--json").json],
                [("change", ["Büro"])], "a changed file")
