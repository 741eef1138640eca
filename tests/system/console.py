"""The web console in a browser, with a real cluster behind it."""
import os
import re
import shutil
import subprocess

from gateway_client import address_of
from marks import keeps_history, release, separate_daemons
from people import add_user, administrator
from proxies import PREFIX, Nginx, gateway_settings
from support import Skipped, alone, check, test

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")
SCRIPT = os.path.join(ROOT, "tests", "console", "run.sh")


def travel(t, browser):
    """The journeys of tests/console, of which one compares the feed with that of dfsctl while
    another head takes over. They go through nginx, with TLS and under a sub-path."""
    installed = os.path.isdir(os.path.join(ROOT, "build", "console", "node_modules", "axe-core"))
    if not shutil.which("chromium-headless-shell") or not installed:
        raise Skipped("there is no browser; tests/console/run.sh installs one")
    cluster = t.cluster(heads=3, storages=3, replicas=2, agents=1, gateways=1, secure=True,
                        settings=gateway_settings())
    proxy = Nginx(t, cluster, ports=4)
    admin = administrator(cluster)
    user = add_user(admin, "ben")
    admin.ctl("user", "sign-up", "open")
    admin.ctl("mkdir", "/home/ben")
    admin.ctl("chown", "ben", "/home/ben")
    with admin.at_terminal():
        environment = dict(
            cluster.environment, ZDFS_URL=proxy.url, NODE_EXTRA_CA_CERTS=proxy.certificate,
            ZDFS_NARROW_URLS=" ".join(f"https://127.0.0.1:{port}{PREFIX}"
                                      for port in proxy.ports[2:]),
            ZDFS_ADMIN=f"admin:{admin.password}", ZDFS_USER=f"ben:{user.password}",
            ZDFS_HOME="/home/ben", ZDFS_BIG_MIB="1024" if t.full else "64",
            ZDFS_CLUSTER=cluster.directory, ZDFS_BROWSER=browser,
            ZDFS_MANY="50000" if t.full else "2500", ZDFS_DFSCTL=os.path.join(t.bin, "dfsctl"))
    # These come first, because a later journey leaves a link behind.
    direct = dict(environment, ZDFS_URL="{}://{}:{}".format(*address_of(cluster)))
    run_journeys(t, direct, "sends_a_folder|uploads_a_large_file")
    run_journeys(t, environment)


def run_journeys(t, environment, names=""):
    done = subprocess.run([SCRIPT, names], env=environment, stdout=subprocess.PIPE, text=True,
                          stderr=subprocess.STDOUT, timeout=1800, check=False)
    told = re.search(r"^\d+ passed, \d+ failed", done.stdout, re.M)
    check(done.returncode == 0 and told, done.stdout[-4000:])
    t.note(told.group())
    t.notes.extend(re.findall(r"^figure: (.*)", done.stdout, re.M))


@test
@alone
@separate_daemons
@keeps_history
def people_do_their_work_in_a_browser(t):
    travel(t, "chromium")


@test
@alone
@release
@separate_daemons
@keeps_history
def people_do_their_work_in_firefox(t):
    if not shutil.which("firefox-esr"):
        raise Skipped("needs firefox-esr")
    travel(t, "firefox")
