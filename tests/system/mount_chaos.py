"""Four mounts, S3 and dfsctl work in one tree, while mounts and leaders are cut off, frozen and
killed. The workers only keep journals. chaos_verdicts.py judges them afterwards."""
import os
import random
import time

from chaos_cluster import LEADER, MOUNTS, ChaosCluster
from chaos_sequences import changes_of, tree_after
from chaos_verdicts import check_calls, check_looks, check_sequences
from chaos_worker import WRITE_BACK, content_of
from linearizable import UNKNOWN, Call, size_of, unexplained
from marks import about_failures, keeps_history, without_keys
from mounting import need_fuse
from support import Failed, check, check_equal, test, write_bytes

FULL_SECONDS = 600
KINDS = ("cut", "freeze", "kill")
# A mount loses its leases after 4 s, and its session after 10 s.
DURATIONS = (0.5, 2, 2, 5.5, 5.5, 12)
FIRST_FAULTS = (
    (1, {WRITE_BACK: "kill", LEADER: "kill"}),
    (5.5, {WRITE_BACK: "freeze", "exact-1": "cut"}),
    (2, {WRITE_BACK: "kill", "default": "kill", LEADER: "cut"}),
    (5.5, {WRITE_BACK: "cut", "exact-2": "freeze"}),
    (1.5, {"exact-1": "kill", LEADER: "freeze"}),
)


def faults_of(chance, seconds):
    """A mount whose lease was broken gets none for long, so many faults are kills."""
    deadline = time.monotonic() + seconds
    yield from FIRST_FAULTS
    while time.monotonic() < deadline:
        victims = chance.sample((*MOUNTS, WRITE_BACK, LEADER, LEADER), chance.randint(1, 2))
        yield (chance.choice(DURATIONS),
               {victim: chance.choice((*KINDS, "kill")) for victim in victims})


@test
@about_failures
@keeps_history
@without_keys
def mounts_and_doors_agree_while_mounts_and_leaders_fail(t):
    need_fuse()
    seed = int(os.environ.get("CHAOS_SEED", random.getrandbits(32)))
    t.note(f"seed {seed}")
    chance, chaos = random.Random(seed), ChaosCluster(t)
    rounds = leases = 0
    try:
        chaos.start(seed)
        chaos.wait_progress()
        for seconds, faults in faults_of(chance, FULL_SECONDS if t.full else 0):
            leases += sum(len(chaos.leases_of(name)) for name in faults if name != LEADER)
            chaos.suffer(seconds, faults, chance)
            rounds += 1
            if t.full:
                chaos.wait_progress()
        chaos.wait_progress()
        records, final = chaos.finish()
    finally:
        chaos.kill_mounts()
    t.note(f"{rounds} rounds of faults (the victims held {leases} leases)")
    calls, sequences, looks = ([record for record in records if record["type"] == each]
                               for each in ("call", "sequence", "look"))
    t.note(check_calls(calls, final))
    t.note(check_sequences(sequences, final))
    t.note(check_looks(looks, chaos.troubles))


@test
def chaos_checker_tells_possible_histories_from_impossible_ones(_t):
    def write(begin, end, value, result=None):
        return Call(begin, end, "a", "write", value, result)

    def call(begin, end, kind, result):
        return Call(begin, end, "b", kind, None, result)

    two_writes = [write(0, 1, "x"), write(2, 9, "y")]
    failed_write = [write(0, 1, "x", UNKNOWN), write(2, 3, "y")]
    for what, possible, calls in (
            ("reads during a write", True,
             [*two_writes, call(3, 4, "read", "x"), call(5, 6, "size", size_of("y"))]),
            ("a stale read", False, [*two_writes, call(10, 11, "read", "x")]),
            ("a stale size", False, [*two_writes, call(10, 11, "size", size_of("x"))]),
            ("a stale absence", False, [*two_writes, call(3, 4, "read", None)]),
            ("a step back", False, [*two_writes, call(3, 4, "read", "y"), call(5, 6, "read", "x")]),
            ("a read of the future", False, [call(0, 1, "read", "x"), write(2, 3, "x", UNKNOWN)]),
            ("a failed write that is late", True, [*failed_write, call(4, 5, "read", "x")]),
            ("a failed write that never comes", True, [*failed_write, call(4, 5, "read", "y")]),
            ("a failed write that comes twice", False,
             [*failed_write, call(1, 1.5, "read", "x"), call(4, 5, "read", "x")]),
            ("two winners", False, [call(0, 3, "raise", True), call(1, 2, "raise", True)]),
            ("one winner", True, [call(0, 3, "raise", False), call(1, 2, "raise", True)]),
            ("a flag that stays", False,
             [call(0, 1, "raise", True), call(2, 3, "lower", True), call(4, 5, "test", True)])):
        check_equal(not unexplained(calls), possible, what)


@test
def chaos_verdicts_find_losses_gaps_and_old_views(t):
    def refuses(verdict, *arguments):
        try:
            verdict(*arguments)
        except Failed:
            return True
        return False

    def stored(tree):
        final = t.path(f"final-{random.getrandbits(32):x}")
        for path, content in tree.items():
            local = os.path.normpath(f"{final}/s/{path}")
            os.makedirs(local) if content is None else write_bytes(local, content)
        return final

    tree = tree_after(changes_of("s")[:40])
    gap = dict(tree)
    del gap[next(path for path in tree if tree[path])]
    for found, durable, begun, bad in ((tree, 30, 50, False), (tree, 50, 50, True),
                                       (tree, 0, 30, True), (gap, 0, 50, True), ({}, 1, 50, True)):
        record = {"path": "s", "durable": durable, "begun": begun}
        check_equal(refuses(check_sequences, [record], stored(found)), bad, f"refusal of {record}")

    written = {"path": "s/r", **Call(0, 1, "a", "write", "x", None)._asdict()}
    for content, bad in ((content_of("x"), False), (content_of("y"), True), (b"x", True)):
        check_equal(refuses(check_calls, [written], stored({".": None, "r": content})), bad,
                    f"refusal of {content[:4]} at the end")

    miss = {"who": WRITE_BACK, "witness": "s3", "path": "s", "since": 5, "end": 6, "wrong": ["f"]}
    check(refuses(check_looks, [miss], [(0, 1)]), "a miss without a fault passes")
    check(not refuses(check_looks, [miss], [(0, 5.5)]), "a miss during a fault counts")
    check(refuses(check_looks, [miss | {"who": "default"}], [(0, 9)]), "a default mount is excused")
