"""Passwords that are lost or changed, and the tokens that end with them."""
import os
import re
import shlex

from context import Context
from gateway_client import Browser
from marks import separate_daemons, shows
from people import DENIED, GOOD_PASSWORD, Person, add_user, administrator
from s3_client import s3_cluster
from support import ROOT, Cluster, Run, check, check_equal, read_bytes, test, write_bytes


def dfsd_password(cluster: Cluster, *arguments: str, wanted: int = 0) -> Run:
    command = [os.path.join(cluster.context.bin, "dfsd"), "password", *arguments]
    return Run(command, cluster.context.directory).finish(wanted)


@test
@shows("deploy/manual/operate/recovery.md")
@separate_daemons
def root_on_a_head_replaces_a_lost_password(t: Context) -> None:
    cluster = t.cluster(heads=3, storages=1, replicas=1, secure=True)
    admin = administrator(cluster)
    leader = cluster.leader()
    admin.ctl("user", "add", "ada")
    admin.ctl("user", "add", "--admin", "eva")
    admin.ctl("user", "lock", "admin")
    follower = next(name for name in ("head-1", "head-2") if name != leader)
    conf = ("--config", os.path.join(cluster.directory, "conf", follower + ".conf"))
    check("admin, eva" in dfsd_password(cluster, *conf, "ada", wanted=3).err, "who there is")
    password = dfsd_password(cluster, *conf).out.split()[-1]
    admin.login(wanted=DENIED)
    admin.login(password)
    admin.ctl("user", "list", wanted=DENIED)  # it is a first password
    admin.ctl("passwd", lines=[password, GOOD_PASSWORD])
    last = [event for event in admin.ctl("--json", "audit").json
            if event["topic"] == "user-changed"][-1]["fields"]
    check_equal((last["user"], last["by"]), ("admin", "(key of the heads)"), "the audit")
    admin.ctl("token", "create", "--label", "old script")
    chosen = write_bytes(t.path("chosen"), b"a chosen password\n")
    said = dfsd_password(cluster, *conf, "--password-file", chosen)
    check("old script" in said.err and "chosen" not in said.out, f"{said.out}{said.err}")
    admin.login("a chosen password")
    # The keys of another cluster do nothing.
    Run([os.path.join(t.bin, "dfsd"), "init", "--dir", t.path("other")], t.directory).finish()
    dfsd_password(cluster, *conf, "--keys", t.path("other"), wanted=DENIED)


def token_of_page(admin: Person, page: str) -> str:
    """Runs the first two commands of a page that make a service user and its token."""
    text = read_bytes(os.path.join(ROOT, page)).decode()
    found = re.search(r"dfsctl (user add --service .*)\n +dfsctl (token create [^|\n]*)", text)
    check(found, f"{page} makes no service user")
    admin.ctl(*shlex.split(found.group(1), comments=True))
    return admin.ctl(*shlex.split(found.group(2))).out.strip()


@test
def passwd_names_what_it_ends_and_the_tokens_of_the_manual_go_on(t: Context) -> None:
    cluster = s3_cluster(t)
    admin = administrator(cluster)
    prometheus = token_of_page(admin, "deploy/manual/operate/monitoring.md")
    mount = write_bytes(t.path("mount"),
                        token_of_page(admin, "deploy/manual/use/mount.md").encode())
    token_of_page(admin, "deploy/manual/use/s3.md")
    admin.ctl("token", "create", "--label", "nightly")
    admin.ctl("token", "create", "--gateway", "--label", "stays")
    key = admin.ctl("--json", "token", "create", "--s3").report["access_key"]
    said = admin.ctl("passwd", lines=[admin.password, GOOD_PASSWORD]).err
    check('token "nightly"' in said and key in said and "stays" not in said, said)
    admin.ctl("token", "create")
    ended = admin.ctl("--json", "passwd", lines=[GOOD_PASSWORD, "a third password"]).report["ended"]
    check_equal([(one["label"], one["token"]) for one in ended], [("", True)], "what ended")
    check_equal(admin.ctl("passwd", lines=["a third password", GOOD_PASSWORD]).err, "", "words")
    add_user(admin, "ada").ctl("token", "create", "--label", "of ada")
    check("of ada" in admin.ctl("user", "password", "ada").err, "user password names it")
    admin.ctl("token", "create", "--for-others", "--user", "ada", wanted=DENIED)
    metrics = Browser(cluster).ask("GET", "/metrics", None,
                                   {"Authorization": f"Bearer {prometheus}"}).body
    check(b"zdfs_cluster_visible 1" in metrics, "Prometheus sees the cluster")
    admin.ctl("--ticket", "@" + mount, "ls", "/")
    owners = {one["user"] for one in admin.ctl("--json", "token", "list", "--all").json}
    check({"prometheus", "mounts", "gateway"} <= owners, f"who has tokens: {owners}")
