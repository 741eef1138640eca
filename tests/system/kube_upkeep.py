"""What the pods of the servers do by themselves: first starts, upgrades, and their Secrets."""
import re

from kube_machine import Switch
from kube_outside import keys_of
from kube_pods import Pods
from marks import mostly_waits
from support import check, check_equal, test

mostly_waits.whole_file(__name__)
GATEWAY, HOOK = ("Deployment", "zdfs-gateway"), ("Job", "zdfs-shrink")


def start_gateway(pods):
    gateway = pods.run(*GATEWAY)
    pods.wait(lambda: not gateway.running() or pods.get(3, "/health/ready")[0] == 200, "a gateway")
    check(gateway.running(), gateway.err)
    return gateway


@test
def the_chart_starts_with_ipv6_alone_and_takes_zones_as_racks(t):
    with Switch():
        pods = Pods(t, "--set", "zoneLabel=a.test/zone", ipv6=True)
        pods.start(0)
        pods.wait_said(0, "cannot tell its zone")
        pods.terminate(0).finish()
        for n in range(3):
            pods.things[f"node-{n}"] = {"metadata": {"labels": {"a.test/zone": f"zone-{n}"}}}
        pods.start_all()
        start_gateway(pods)
        check_equal(pods.get(3, "/", 9000)[0], 403, "the answer of S3")
        pods.machines[3].sh("head -c 2M /dev/urandom >/run/file")
        pods.ctl("put", "/run/file", "/file")
        pods.ctl("get", "/file", "/run/copy")
        pods.machines[3].sh("cmp /run/file /run/copy")
        del pods.things["node-1"]
        pods.things["node-2"]["metadata"]["labels"]["a.test/zone"] = "zone-7"
        for n in (1, 2):
            pods.terminate(n).finish()
            pods.start(n)
            pods.wait_settled(0, 1, 2)
        check_equal(set(re.findall(r"zone-\d", str(pods.status()["nodes"]))),
                    {"zone-0", "zone-1", "zone-7"}, "the racks")


@test
def an_upgrade_of_the_chart_stops_no_second_server(t):
    with Switch():
        pods = Pods(t, "--set", "server.upgradeWaitSeconds=1")
        pods.start_all()
        pods.terminate(0).finish()
        hook = pods.run(*HOOK)
        check(hook.wait() != 0 and "zdfs-0 does not answer" in hook.err, hook.err)

        # The controller deletes a pod before it writes the status.
        pods.things["zdfs"]["metadata"] = {"generation": 2}
        last = pods.terminate(2)
        pods.wait_said(2, "zdfs-0 does not answer, so zdfs-2 must not stop")
        pods.ctl("mkdir", "/meanwhile")
        check(last.running(), "a second server has stopped")
        pods.things["zdfs"]["status"] = {"observedGeneration": 2, "updateRevision": "second"}
        pods.start(0)
        last.finish()

        # The last server does not start, and a further upgrade shall mend it.
        pods.wait(lambda: pods.run(*HOOK).wait() == 0, "a hook that lets the upgrade pass")
        held = pods.terminate(1)
        pods.wait_said(1, "so zdfs-1 must not stop")
        del pods.things["zdfs"]  # as helm uninstall does
        held.finish()
        pods.terminate(0).finish()


def renewed(pods, name, change):
    """The keys of that Secret which get new values after change()."""
    before = pods.secret(name)
    change()
    pods.wait(lambda: pods.secret(name) != before, f"new keys in {name}")
    return {key for key, value in pods.secret(name).items() if value != before.get(key)}


def end_token(pods, label):
    token, = (each for each in pods.ctl("--json", "token", "list").json
              if each.get("label") == label)
    pods.ctl("token", "remove", str(token["session"]))


@test
def ended_keys_in_the_secrets_of_the_chart_are_replaced_and_others_stay(t):
    with Switch():
        pods = Pods(t)
        pods.start(0)
        pods.secret("servers")
        gateway, driver = start_gateway(pods), pods.secret("driver")

        def is_live():
            pods.give("keys", pods.secret("servers"))
            probe = pods.container(*GATEWAY)["livenessProbe"]["exec"]["command"]
            return pods.begin(3, probe, gateway.variables).wait() == 0

        def end_some():
            pods.api.refused = refused = []
            end_token(pods, "gateways of the chart")
            pods.wait(lambda: len(refused) >= 2, "two tries")
            check_equal(keys_of(refused[1]), keys_of(refused[0]), "the second try")
            pods.api.refused = None
        check(is_live(), "the gateway restarts without a reason")
        pods.things["zdfs-servers"]["metadata"]["labels"] = {"kept": "yes"}
        check_equal(renewed(pods, "servers", end_some), {"gateway-key"}, "the new keys")
        check_equal(pods.things["zdfs-servers"]["metadata"]["labels"], {"kept": "yes"}, "labels")
        check_equal(pods.secret("driver"), driver, "the Secret of the driver")
        check(not is_live(), "the gateway keeps a key that has ended")
        gateway.end()
        check_equal(renewed(pods, "driver", lambda: end_token(pods, "mounts of volumes")),
                    {"node-token"}, "the new keys")
        plain, = re.findall(r'"hash":"(\w{12})[^}]*"welcome":(?:1|"server")',
                            pods.ctl("--json", "node", "tokens").out)
        check_equal(renewed(pods, "servers", lambda: pods.ctl("token", "remove", plain)),
                    {"invitation"}, "the new keys")

        pods.ctl("user", "remove", "kubernetes-secrets")  # a cluster of release 0.4.0 lacks it
        check_equal(
            renewed(pods, "servers", lambda: pods.ctl("cluster", "rotate-keys", "--at-once")),
            {"admin-token", "metrics-token", "gateway-key"}, "the new keys")
        check(pods.secret("driver")["controller-token"] != driver["controller-token"], "an old one")
        start_gateway(pods)
        bearer = {"Authorization": "Bearer " + pods.secret("servers")["metrics-token"]}
        check("zdfs_cluster_visible 1" in pods.get(3, "/metrics", headers=bearer)[1], "no metrics")


@test
def lost_secrets_of_the_chart_come_back_and_those_of_a_former_cluster_are_named(t):
    with Switch():
        pods = Pods(t)
        pods.start_all()
        cluster = pods.status()["cluster"]
        before = {name: pods.secret(name) for name in ("admin", "driver", "servers")}

        def lose(*names):
            for name in names:
                del pods.things[f"zdfs-{name}"]

        def lose_disks(*numbers):
            for number in numbers:
                pods.terminate(number).finish()
                pods.machines[number].sh("rm -r /var/lib/zdfs/*")
        lose("admin")
        check_equal(list(pods.secret("admin")), ["keys"], "the Secret of admin")
        lose("driver", "servers")
        for name in ("driver", "servers"):
            check_equal(pods.secret(name), before[name], name)

        lose_disks(0)
        lose(*before)
        pods.start(0)
        pods.wait_settled(0, 1, 2)
        check_equal(pods.status()["cluster"], cluster, "the cluster")

        lose_disks(0, 1, 2)
        pods.start(0, 1, 2)
        pods.wait_said(0, "kubectl delete secret zdfs-admin zdfs-driver zdfs-servers")
        lose(*before)
        pods.wait_settled(0, 1, 2)
        check(pods.status()["cluster"] != cluster, "the former cluster is back")
