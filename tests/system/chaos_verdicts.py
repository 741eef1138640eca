"""Judges the journals of the chaos test. `final` is a local copy of the tree at the end."""
import collections
import math
import os

from chaos_sequences import changes_of, prefixes_that_leave, tree_after, tree_in
from chaos_worker import FLAG, WRITE_BACK, value_of
from linearizable import UNKNOWN, Call, unexplained
from support import Failed, check, read_bytes, shorten

# The heads break a lease 4 s after its recall. Each look recalls what the mount holds around the
# sequence. So nothing is broken in a shorter time than this after the look before.
TRUSTED_SECONDS = 3


def check_calls(records, final):
    """The final state counts as one more read, so an acknowledged write cannot get lost."""
    histories = collections.defaultdict(list)
    for record in records:
        histories[record["path"]].append(Call(*(record[field] for field in Call._fields)))
    for path, calls in histories.items():
        local = os.path.join(final, path)
        exists = os.path.exists(local)
        kind, result = (("test", exists) if os.path.basename(path) == FLAG else
                        ("read", value_of(read_bytes(local) if exists else None)))
        around = unexplained([*calls, Call(math.inf, math.inf, "the end", kind, None, result)])
        check(not around, f"no order explains the calls on {path}:\n" + "\n".join(
            f"  {call.begin:.4f} to {call.end:.4f} {call.who}: {call.kind} {call.value or ''}"
            f" -> {call.result}" for call in around))
    failed = sum(record["result"] == UNKNOWN for record in records)
    return f"{len(records)} calls on {len(histories)} names ({failed} failed)"


def check_sequences(records, final):
    cut = 0
    for record in records:
        path, durable, begun = record["path"], record["durable"], record["begun"]
        changes, found = changes_of(path), tree_in(os.path.join(final, path))
        lengths = prefixes_that_leave(found, changes)
        if not lengths:
            nearest = min(range(len(changes) + 1), key=lambda length: len(
                tree_after(changes[:length]).items() ^ found.items()))
            different = dict(tree_after(changes[:nearest]).items() ^ found.items())
            raise Failed(f"{path} is no prefix of its {begun} changes; it differs from the first "
                         f"{nearest} in {shorten(sorted(different))}")
        check(any(durable <= length <= begun for length in lengths),
              f"{path} has {lengths} changes, but {durable} were durable and {begun} had begun")
        cut += len(changes) not in lengths
    return f"{len(records)} sequences ({cut} cut short)"


def check_looks(records, troubles):
    """`troubles` has the begin and end of each fault of the write-back mount. A busy machine can
    stall that mount as a fault does, so a look that took long may miss changes too."""
    def is_excused(record):
        since, end = record["since"], record["end"]
        return record["who"] == WRITE_BACK and (
            end - since > TRUSTED_SECONDS
            or any(first <= end and since <= last for first, last in troubles))

    binding = [record for record in records if not is_excused(record)]
    for record in binding:
        check(not record["wrong"], f"{record['witness']} did not see what {record['who']} had "
                                   f"done in {record['path']}: {shorten(record['wrong'])}")
    of_write_back = sum(record["who"] == WRITE_BACK for record in binding)
    return (f"{len(binding)} looks ({of_write_back} at write-back; "
            f"{len(records) - len(binding)} more did not count)")
