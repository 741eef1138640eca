"""The load of s3.py. It costs little: curl moves the large bodies, and small requests are signed
before the clock starts."""
import collections
import contextlib
import re
import selectors
import socket
import statistics
import subprocess
import time
from typing import Any, Callable, Iterable

from s3_client import SECONDS, Request
from support import MIB, Failed, check

CONNECTIONS = 16
LENGTH = re.compile(rb"content-length: (\d+)", re.I)


def curl(*arguments: str) -> float:
    """Seconds. What comes is dropped."""
    begun = time.perf_counter()
    subprocess.run(["curl", "--no-progress-meter", "--fail", "--fail-early", "--noproxy", "*",
                    *arguments], stdout=subprocess.DEVNULL, check=True)
    return time.perf_counter() - begun


class Exchange:
    """The answer to one request, of which only the head is kept."""

    def __init__(self) -> None:
        self.head = b""
        self.missing: int | None = None  # bytes of the body

    def ends_with(self, piece: memoryview) -> bool:
        if self.missing is not None:
            self.missing -= len(piece)
            return self.missing <= 0
        self.head += piece
        end = self.head.find(b"\r\n\r\n")
        if end < 0:
            return False
        if not self.head.startswith(b"HTTP/1.1 20"):
            raise Failed(f"the server answers {self.head[:800]!r}")
        length = LENGTH.search(self.head, 0, end)
        self.missing = end + 4 + (int(length[1]) if length else 0) - len(self.head)
        return self.missing <= 0


def request_rate(address: tuple[str, int], requests: Iterable[Request]) -> float:
    """Per second. Each connection has one request under way."""
    unsent = [each.but({"content-length": len(each.body)}).head() + each.body for each in requests]
    unsent.reverse()
    count, buffer = len(unsent), memoryview(bytearray(MIB))
    with selectors.DefaultSelector() as selector, contextlib.ExitStack() as stack:
        connections = [stack.enter_context(socket.create_connection(address))
                       for _ in range(min(CONNECTIONS, count))]
        under_way = {}
        begun = time.perf_counter()
        for connection in connections:
            selector.register(connection, selectors.EVENT_READ, connection)
            connection.sendall(unsent.pop())
            under_way[connection] = Exchange()
        while under_way:
            ready = selector.select(SECONDS)
            check(ready, "the server does not answer")
            for key, _ in ready:
                connection = key.data
                # Garage sends the body only after the ACK for the head, which would take 40 ms.
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
                size = connection.recv_into(buffer)
                check(size, "the server has ended a connection")
                if not under_way[connection].ends_with(buffer[:size]):
                    continue
                if unsent:
                    connection.sendall(unsent.pop())
                    under_way[connection] = Exchange()
                else:
                    del under_way[connection]
                    selector.unregister(connection)
        return count / (time.perf_counter() - begun)


def by_turns(title: str, subjects: dict[str, Callable[[int], float]], rounds: int,
             after: Callable[[str], Any] = lambda name: None) -> dict[str, float]:
    """Each subject takes the number of the round. Prints and returns the medians."""
    figures, order = collections.defaultdict(list), list(subjects)
    for number in range(rounds + 1):
        for name in order:
            figures[name].append(subjects[name](number))
            after(name)
        order.reverse()
    medians = {}
    for name, (_, *values) in figures.items():
        medians[name] = statistics.median(values)
        print(f"{title:40} {name:14} {medians[name]:9.0f}  "
              f"({min(values):.0f} to {max(values):.0f})", flush=True)
    return medians
