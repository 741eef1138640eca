"""What a system test expects, and how it waits for it."""
import time


class Failed(Exception):
    """A test's expectation that did not hold."""


class Skipped(Exception):
    """This machine, or this run, does not have what a test needs."""


def check(condition, what):
    if not condition:
        raise Failed(what)


def check_equal(got, wanted, what):
    if got != wanted:
        raise Failed(f"{what}: got {shorten(got)}, wanted {shorten(wanted)}")


def shorten(value):
    text = repr(value)
    return text if len(text) <= 300 else text[:300] + "…"


def wait_until(condition, what, seconds=30.0):
    """Polls until condition() is true and returns what it returned; fails after `seconds`.

    Most questions start a program: a quarter of the time goes to asking, the rest to what is waited
    for, and to the tests beside this one."""
    deadline = time.monotonic() + seconds
    while True:
        asked = time.monotonic()
        value = condition()
        if value:
            return value
        now = time.monotonic()
        if now > deadline:
            raise Failed(f"not within {seconds:g} s: {what}")
        time.sleep(min(1.0, 0.01 + 3 * (now - asked)))


def quickest(action, limit):
    """The seconds that action() takes. A delay of the program comes each time, and one of a busy
    machine does not. So it has three tries to stay below `limit`."""
    times = []
    while len(times) < 3 and min(times, default=limit) >= limit:
        begun = time.monotonic()
        action()
        times.append(time.monotonic() - begun)
    return min(times)
