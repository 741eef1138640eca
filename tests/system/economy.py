"""How many requests and log entries a command costs, and how much memory a head takes."""
import re
from pathlib import Path

from marks import keeps_history, separate_daemons, without_packer
from support import MIB, check, check_equal, make_bytes, test, wait_until

REQUEST = re.compile(r"(\w+) to (?:monitor|lock)/\d+(?:, (\d+) times)?:")
REPEATED = 20


def requests_of(cluster, *arguments):
    """The names of the requests to heads that the command makes."""
    lines = REQUEST.findall(cluster.ctl("trace", "--", *arguments).err)
    return [name for name, times in lines for _ in range(int(times or 1))]


def entries(cluster):
    """The last entry of the log."""
    return cluster.ctl("--json", "head", "list").report["heads"][0]["commit"]


@test
@without_packer
@keeps_history
def commands_make_few_requests_and_log_entries(t):
    cluster = t.cluster(heads=1, storages=2, replicas=2)
    small, large = t.source(1000, name="small"), t.source(3 * MIB, name="large")
    cluster.ctl("mkdir", "/d")
    got = t.path("got")
    table = (  # the command, and how many requests it may make
        (("put", small, "/d/small"), 2),
        (("put", large, "/d/large"), 2),
        (("get", "/d/large", got), 1),
        (("get", "/d/small", got), 1),
        (("mv", "/d/small", "/d/moved"), 2),
        (("rm", "/d/moved"), 2),
    )
    for command, most in table:
        made = requests_of(cluster, *command)
        check(0 < len(made) <= most, f"{command[0]} makes the requests {made}")

    before = entries(cluster)
    for _ in range(REPEATED):
        cluster.ctl("put", small, "/d/small")
        cluster.ctl("mv", "/d/small", "/d/moved")
        cluster.ctl("rm", "/d/moved")
        cluster.ctl("put", large, "/d/large")
    changes = 4 * REPEATED
    made = entries(cluster) - before
    # The cluster itself makes some, too.
    check(changes <= made < changes + REPEATED, f"{changes} changes made {made} log entries")
    check_equal(cluster.names_in("/d"), ["large"], "what is left")


@test
@separate_daemons
@without_packer
def a_head_with_little_table_memory_moves_small_files_to_its_disk(t):
    """The default write buffer would hold all of these 6 MiB."""
    cluster = t.cluster(storages=1, settings="[head]\ntable-memory = 8M\npacks = false\n")
    source, back = Path(t.path("source")), Path(t.path("back"))
    source.mkdir()
    files = {str(number): make_bytes(4096, number) for number in range(1536)}
    for name, content in files.items():
        (source / name).write_bytes(content)
    cluster.ctl("put", "-r", str(source), "/tree")
    table = Path(cluster.directory, "data", "head-1", "table")
    wait_until(lambda: len(list(table.glob("*/*.blob"))) >= 2, "two flushes of the table")
    cluster.ctl("get", "-r", "/tree", str(back))
    check({path.name: path.read_bytes() for path in back.iterdir()} == files, "the files differ")
