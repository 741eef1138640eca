"""How a function becomes a system test, and when run.py runs it."""

TESTS = []  # every function marked @test, in the order of their files
ALONE = set()  # names of those that no other test runs beside
WAITING = set()  # names of those that run in addition to --jobs


def test(function):
    TESTS.append(function)
    return function


def alone(function):
    """For a test whose figures another one would be part of, or that fills the machine."""
    ALONE.add(function.__name__)
    return function


def mostly_waits(function):
    """For a test that takes long and needs little processor time."""
    WAITING.add(function.__name__)
    return function
