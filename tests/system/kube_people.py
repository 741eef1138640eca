"""Volumes beside the users and the administrators of a cluster."""
import re

from kube_driver import KUBELET, Driver
from kube_machine import Switch
from support import MIB, check, check_equal, test, write_bytes


@test
def new_users_share_no_quota_with_pods_and_earlier_ones_cause_a_warning(t):
    with Switch():
        driver = Driver(t)
        ctl = driver.cluster.ctl

        def limit(name):
            return ctl("quota", "set", "--bytes", "1M", "--user", name).err
        ctl("user", "add", "early")
        check_equal(limit("early"), "", "the warning without Kubernetes")
        for said in (driver.cluster.begin("zdfs-kube", "secret").finish().err, limit("early")):
            check("uid 1000 share the quota" in said, f"no warning: {said}")
        driver.give_secret()
        ctl("user", "add", "ada")
        ctl("user", "add", "--uid", "5000", "chosen")
        ctl("user", "add", "--source", "ldap", "awaited")
        check_equal(limit("ada"), "", "the warning for a new user")
        driver.publish(driver.create("app"), "a")
        driver.machine.sh(f"""cd {KUBELET}/pods/a; for uid in 1001 1002 1003; do
            setpriv --reuid $uid dd if=/dev/zero of=$uid bs=2M count=1 conv=fsync || exit; done""")
        ctl("user", "sign-up", "open")
        driver.cluster.begin("env", f"DFS_TICKET_DIR={t.path('tickets')}", "dfsctl", "signup",
                             "--password-file", write_bytes(t.path("word"), b"a long password 1"),
                             "stranger").finish()
        uids = {each["user"]: each["uid"] for each in ctl("--json", "user", "list").json}
        check_equal({name for name, uid in uids.items() if uid >= 2_100_000_000},
                    {"ada", "awaited", "stranger"}, "users with far numbers")
        check_equal(uids["chosen"], 5000, "a given uid")


@test
def an_administrator_sees_the_claim_of_each_volume(t):
    with Switch():
        driver = Driver(t)
        driver.give_secret()

        def volumes(*flags):
            return driver.cluster.begin("zdfs-kube", "volumes", *flags).finish()
        check("no volume" in volumes().out, "the text for none")
        handle = driver.create("pvc-1", parameters={"csi.storage.k8s.io/pvc/name": "db",
                                                    "csi.storage.k8s.io/pvc/namespace": "shop"})
        bare = driver.create("pvc-2")
        driver.cluster.ctl("mkdir", "/kubernetes/static")
        driver.cluster.ctl("put", write_bytes(t.path("file"), b"12345"), f"{handle}/file")
        driver.cluster.ctl("quota", "remove", bare)
        both = {"bytes": 64 * MIB, "whole": True}
        check_equal(volumes("--json").json,
                    [both | {"claim": "", "path": bare},
                     both | {"claim": "shop/db", "path": handle, "bytes_used": 5}], "the volumes")
        check(re.search(rf"shop/db +5 B +64.* {handle}\n", volumes().out), volumes().out)
