"""The web console in a browser, with a real cluster behind it."""
import os
import re
import shutil
import subprocess

from gateway_client import address_of
from people import add_user, administrator
from support import Skipped, alone, check, test

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")
SCRIPT = os.path.join(ROOT, "tests", "console", "run.sh")


def travel(t, browser):
    """The journeys of tests/console, of which one compares the feed with that of dfsctl while
    another head takes over."""
    installed = os.path.isdir(os.path.join(ROOT, "build", "console", "node_modules", "axe-core"))
    if not shutil.which("chromium-headless-shell") or not installed:
        raise Skipped("there is no browser; tests/console/run.sh installs one")
    cluster = t.cluster(heads=3, storages=3, replicas=2, agents=1, gateways=1, secure=True)
    admin = administrator(cluster)
    user = add_user(admin, "ben")
    admin.ctl("user", "sign-up", "open")
    admin.ctl("mkdir", "/home/ben")
    admin.ctl("chown", "ben", "/home/ben")
    with admin.at_terminal():
        environment = dict(
            cluster.environment, ZDFS_URL="{}://{}:{}".format(*address_of(cluster)),
            ZDFS_ADMIN=f"admin:{admin.password}", ZDFS_USER=f"ben:{user.password}",
            ZDFS_HOME="/home/ben", ZDFS_BIG_MIB="1024" if t.full else "64",
            ZDFS_CLUSTER=cluster.directory, ZDFS_BROWSER=browser,
            ZDFS_MANY="50000" if t.full else "2500", ZDFS_DFSCTL=os.path.join(t.bin, "dfsctl"))
    done = subprocess.run([SCRIPT], env=environment, stdout=subprocess.PIPE, text=True,
                          stderr=subprocess.STDOUT, timeout=1800, check=False)
    told = re.search(r"^\d+ passed, \d+ failed", done.stdout, re.M)
    check(done.returncode == 0 and told, done.stdout[-4000:])
    t.note(told.group())
    t.notes.extend(re.findall(r"^figure: (.*)", done.stdout, re.M))


@test
@alone
def people_do_their_work_in_a_browser(t):
    travel(t, "chromium")


@test
@alone
def people_do_their_work_in_firefox(t):
    if not t.full or not shutil.which("firefox-esr"):
        raise Skipped("needs --full and firefox-esr")
    travel(t, "firefox")
