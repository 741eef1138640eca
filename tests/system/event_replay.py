"""The events of the log say all of the namespace: whoever replays them has it, whatever happened to
brokers and heads meanwhile."""
import random

from head_events import Follower
from load import Load
from marks import about_failures, keeps_history
from support import Failed, check, check_equal, test, write_bytes

KILLS_MIN = 3
DIRECTORIES = ("a", "b", "c", "d", "e")


class Replay:
    """What the events tell is there: directories are dicts, files (version, size)."""

    def __init__(self):
        self.root = {}
        self.inside_moves = 0  # of directories that were not empty

    def place(self, path, make=False):
        """The directory that holds the path, and its last name."""
        *above, name = path.strip("/").split("/")
        directory = self.root
        for each in above:
            directory = directory.setdefault(each, {}) if make else directory[each]
        return directory, name

    def take(self, event):
        fields = event["fields"]
        if event["topic"] == "directory-made":
            directory, name = self.place(fields["path"], make=True)
            check(name not in directory, f"{event} makes what is there")
            directory[name] = {}
        elif event["topic"] == "file-committed":
            directory, name = self.place(fields["path"])
            version = int(fields["version"])
            check_equal(version, directory.get(name, (0, 0))[0] + 1, f"the version of {event}")
            directory[name] = (version, int(fields["size"]))
        elif event["topic"] == "file-renamed":
            directory, name = self.place(fields["from"])
            moved = directory.pop(name)
            self.inside_moves += bool(moved) and isinstance(moved, dict)
            directory, name = self.place(fields["to"])
            directory[name] = moved
        elif event["topic"] == "removed":
            directory, name = self.place(fields["path"])
            del directory[name]

    def paths(self, directory=None, above=""):
        """What `find` tells of each path."""
        found = {}
        for name, there in (self.root if directory is None else directory).items():
            path = f"{above}/{name}"
            if isinstance(there, dict):
                found[path] = ("directory",)
                found.update(self.paths(there, path))
            else:
                found[path] = ("file", *there)
        return found


def namespace(cluster):
    return {entry["path"]: ("directory",) if entry["type"] == "directory"
            else ("file", entry["version"], entry["size"])
            for entry in cluster.ctl("--json", "find", "/").json if entry["path"] != "/"}


def churn(number, count):
    """Commands that change a tree in every way, many of which find nothing to change."""
    chance = random.Random(number)
    path = lambda: f"/tree-{number}/" + "/".join(
        chance.choice(DIRECTORIES) for _ in range(chance.randint(1, 3)))
    lines = [f"mkdir /tree-{number}"]
    for _ in range(count):
        kind = chance.randrange(10)
        if kind < 3:
            lines.append(f"mkdir -p {path()}")
        elif kind < 5:
            lines.append(f"touch {path()}/file-{chance.randrange(3)}")
        elif kind < 8:
            lines.append(f"mv {path()} {path()}")
        elif kind < 9:
            lines.append(f"cp -r {path()} {path()}")
        else:
            lines.append(f"rm -rf {path()}/{chance.choice(DIRECTORIES)}")
    return "\n".join(lines) + "\n"


@test
@about_failures
@keeps_history
def a_replay_of_the_events_equals_the_namespace(t):
    changes, lines = (100_000, 500) if t.full else (3000, 400)
    cluster = t.cluster(heads=3, storages=1, replicas=1)
    follower = Follower(cluster, 500)
    follower.begin()
    load = Load(cluster, clients=4, count=changes)
    shells = []

    def begin_shell():
        number = len(shells)
        script = write_bytes(t.path(f"churn-{number}"), churn(number, lines).encode())
        shells.append(cluster.begin("--quiet", "shell", stdin=script))

    begin_shell(), begin_shell()
    chance = random.Random(4)
    kills = {"leader": 0, "follower": 0}
    while (load.run.running() or any(shell.running() for shell in shells)
           or sum(kills.values()) < KILLS_MIN):
        victim = chance.choice(cluster.names[:3])
        kills["leader" if victim == cluster.leader() else "follower"] += 1
        cluster.kill_at_once([victim])
        cluster.start(victim)
        cluster.wait_heads(3)
        follower.step()
        if sum(kills.values()) < KILLS_MIN and not shells[-1].running():
            begin_shell()
    load.finish(stop=False)
    load.check(errors_allowed=True)
    for shell in shells:
        shell.wait()
    follower.finish(cluster.status()["applied"])
    replay = Replay()
    for event in follower.events:
        replay.take(event)
    told, there = replay.paths(), namespace(cluster)
    wrong = {path for path in told.keys() | there.keys() if told.get(path) != there.get(path)}
    if wrong:
        first = sorted(wrong)[0]
        raise Failed(f"{len(wrong)} paths differ; {first} is {there.get(first)}, and "
                     f"{told.get(first)} by the events")
    check(sum(kills.values()) >= KILLS_MIN, f"too few kills: {kills}")
    check(replay.inside_moves > 0, "no directory was moved with what is in it")
    t.note(f"{len(follower.events)} events, {len(there)} paths; killed {kills['leader']} leaders, "
           f"{kills['follower']} others")
