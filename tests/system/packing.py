"""What the tests of packs share."""
import os

from support import make_bytes, wait_until, write_bytes


def packing(after="0s", **variables):
    """For t.cluster(prepare=…): the packer of that cluster begins after this time."""
    variables = {"DFS_PACK_AFTER": after, "DFS_RESIDENT_MAX": "0", **variables}
    return lambda cluster: cluster.of_processes.update(variables)


def packs_of(cluster):
    """The counts, without the budget, which follows the settings and the free disk of a head."""
    state = cluster.ctl("--json", "packs").report
    state.pop("resident_bytes_max", None)
    return state


def wait_packed(cluster, seconds=120.0):
    """Returns the counts, when the packer has nothing left to do."""
    def idle():
        state = packs_of(cluster)
        return not (state["searching"] or state["waiting"] or state["to_rewrite"]) and state
    return wait_until(idle, "that the packer is done", seconds)


def write_files(directory, sizes, make=make_bytes):
    """Returns the contents by name."""
    os.makedirs(directory, exist_ok=True)
    files = {f"f{number:04}": make(size, number) for number, size in enumerate(sizes)}
    for name, data in files.items():
        write_bytes(os.path.join(directory, name), data)
    return files
