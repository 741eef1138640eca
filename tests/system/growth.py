"""A pool gets more groups by itself. The simulator has the large clusters."""
from marks import about_failures, keeps_history, without_keys
from packing import write_files
from python_packs import released_client
from rebuild import replace_heads
from support import brokers_of, check, check_equal, test, wait_until


@test
@about_failures
@keeps_history
@without_keys
def a_pool_grows_and_old_clients_and_a_rebuild_find_all_files(t):
    cluster = t.cluster(storages=9, settings="[head]\ngroups = 4\ngroups-per-node = 0\n")
    files = write_files(t.path("tree"), [300_000] * 8)
    cluster.ctl("put", "-r", t.path("tree"), "/old")
    check_equal(len(cluster.map()["groups"]), 4, "groups with groups-per-node = 0")

    cluster.ctl("settings", "set", "groups-per-node=12")
    wait_until(lambda: cluster.status()["groups_healthy"] == 64, "64 healthy groups")
    client = released_client("25df456").Client(brokers_of(cluster))
    t.at_end(client.close)
    client.mkdir("/new")
    for name, data in files.items():
        check(client.read(f"/old/{name}") == data, f"the old client reads other bytes of {name}")
        client.put(data, f"/new/{name}")
    check(any(group["used"] for group in cluster.map()["groups"][4:]), "no new group is in use")

    replace_heads(t, cluster, cluster.status()["cluster"])
    cluster.ctl("rebuild", "--nodes", "9")
    for name, data in files.items():
        for folder in ("old", "new"):
            check(cluster.get_bytes(f"/{folder}/{name}") == data, f"/{folder}/{name} differs")
