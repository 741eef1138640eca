"""Decides whether the calls on one name can be put in one order, each between its begin and its
end. The search is that of Wing and Gong, as in tests/sim/linearizability.h.

A name is a register, which a call can write, read or ask for its size. Or it is a flag, which a
call can raise (mkdir), lower (rmdir) or test. A name that does not exist has the state None.
"""
import collections
import zlib

UNKNOWN = "unknown"  # the result of a call that failed; it may take effect at any later time
IMPOSSIBLE = object()
READS = ("read", "size", "test")
Call = collections.namedtuple("Call", "begin end who kind value result")


def size_of(value):
    """The size of a register with this value. Few values share one."""
    return None if value is None else 40 + zlib.crc32(value.encode()) % 4000


def state_after(call, state):
    if call.kind == "write":
        return call.value
    if call.kind in ("raise", "lower"):
        after = True if call.kind == "raise" else None
        return after if call.result in (UNKNOWN, state != after) else IMPOSSIBLE
    seen = (size_of(state) if call.kind == "size" else
            state is not None if call.kind == "test" else state)
    return state if call.result == seen else IMPOSSIBLE


def unexplained(calls):
    """Returns nothing if there is an order. Else the calls around the furthest point of any."""
    calls = sorted(calls, key=lambda call: call.begin)
    answered = [call for call in calls if call.result != UNKNOWN]
    seen = {call.result for call in answered if call.kind in ("read", "size")}
    # A failed write that nobody saw explains nothing, and would double the search.
    failed = [call for call in calls if call.result == UNKNOWN and call.kind not in READS
              and (call.kind != "write" or seen & {call.value, size_of(call.value)})]
    start = (0, 0, None)  # a bit for each answered and each failed call that is done; the state
    stack, tried, furthest = [start], {start}, 0
    while stack:
        done, used, state = stack.pop()
        first = (~done & done + 1).bit_length() - 1
        if first == len(answered):
            return []
        furthest = max(furthest, first)
        steps, horizon = [], answered[first].end
        for index in range(first, len(answered)):
            call = answered[index]
            if call.begin > horizon:
                break
            if not done >> index & 1:
                horizon = min(horizon, call.end)
                steps.append((done | 1 << index, used, state_after(call, state)))
        for index, call in enumerate(failed):
            if call.begin <= horizon and not used >> index & 1:
                after = state_after(call, state)
                if after != state:
                    steps.append((done, used | 1 << index, after))
        for step in reversed(steps):
            if step[2] is not IMPOSSIBLE and step not in tried:
                tried.add(step)
                stack.append(step)
    stuck = answered[furthest]
    before = [call for call in calls if call.begin < stuck.begin and call.kind not in READS]
    meanwhile = [call for call in calls if call.begin <= stuck.end and call.end >= stuck.begin]
    return list(dict.fromkeys(before[-4:] + meanwhile[:12] + [stuck]))
