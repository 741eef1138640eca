"""The sockets and threads of a client, which its callers share."""
from __future__ import annotations

import collections
import contextlib
import copyreg
import os
import sys
import time
import weakref
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, Callable, Generator, Iterable, Iterator, TypeVar

from . import zdfs as core

T = TypeVar("T")
Fields = dict[str, Any]  # of a message

JOBS_MAX = 32  # threads of one client, and its idle lines
LOGIN_NEEDED = 501
RENEW_PAUSE = 5.0  # seconds after a renewal of the ticket that failed


def _reduce_error(error: core.Error) -> Any:
    return type(error), (error.code, str(error), error.cause, error.wait_ms)


# Dask and multiprocessing send errors to other processes.
for _kind in (core.Error, *core.Error.__subclasses__()):
    copyreg.pickle(_kind, _reduce_error)


def _close(pid: int, idle: list[core.Client], pool: ThreadPoolExecutor) -> None:
    if pid == os.getpid():
        pool.shutdown(wait=False)
        with contextlib.suppress(IndexError):
            while True:
                idle.pop().close()


class _Process:
    """What a client has in one process. A fork inherits neither threads nor usable sockets."""

    def __init__(self) -> None:
        self.pid = os.getpid()
        self.idle: list[core.Client] = []
        self.pool = ThreadPoolExecutor(JOBS_MAX, "zdfs")
        # This keeps the lines from the garbage collector. It would hide their sockets from pyzmq,
        # which then waits for them for ever.
        self.close = weakref.finalize(self, _close, self.pid, self.idle, self.pool)


class SharedClient(core.Client):
    """A client for many threads. Each call borrows a line: a plain client with its own sockets.

    A line has its own address too, so a broker knows which socket gets an answer. Lines belong
    to no thread, because pyarrow calls from threads that lose their local data after each call."""

    def __init__(self, brokers: list[str], cluster_key: str | list[str] = "", ticket: bytes = b"",
                 timeout: float = 30, jobs: int = 4, *, find_heads: bool = True,
                 state_directory: str = ""):
        if isinstance(brokers, str) or not brokers:
            raise ValueError('brokers must be a list, such as ["tcp://127.0.0.1:7000"]')
        if not 1 <= jobs <= JOBS_MAX:
            raise ValueError(f"jobs is {jobs}; it must be between 1 and {JOBS_MAX}")
        super().__init__(brokers, cluster_key, ticket, timeout, find_heads=find_heads,
                         state_directory=state_directory)
        super().close()  # only lines have sockets
        self.jobs = jobs
        self._renew_at = float("inf")  # of the ticket, by the wall clock
        self._log_in_again: Callable[[SharedClient], object] | None = None
        self._process: _Process | None = None

    def __getstate__(self) -> Fields:
        kept = ("brokers", "ticket", "timeout", "jobs", "_heads", "_renew_at", "_log_in_again")
        return {name: getattr(self, name) for name in kept}

    def __setstate__(self, state: Fields) -> None:
        SharedClient.__init__(self, state["brokers"], find_heads=False)
        vars(self).update(state)

    def close(self) -> None:
        """Ends all connections and threads."""
        process, self._process = self._process, None
        if process:
            process.close()

    def login(self, user: str, password: str, code: str = "") -> Fields:
        """Asks as this user from now on. The client renews the log-in while it is in use."""
        reply = super().login(user, password, code)
        self._log_in_again = None  # it might bring back another user
        return self._note_ticket(reply)

    def renew_ticket(self) -> Fields:
        """Makes a log-in last longer. Each call of the client does this when it is time."""
        return self._note_ticket(super().renew_ticket())

    def ask(self, kind: int, service: str = "monitor", **body: Any) -> Fields:
        """One request of the protocol, by its number. The cluster executes it once at most."""
        if kind in (core.LOG_IN, core.RENEW_TICKET):
            return self._ask(kind, service, body)
        if time.time() > self._renew_at:
            self._renew_at = time.time() + RENEW_PAUSE
            with contextlib.suppress(core.Denied):  # the request itself will say why
                self.renew_ticket()
        ticket = self.ticket
        try:
            return self._ask(kind, service, body)
        except core.Denied as error:
            if error.code == LOGIN_NEEDED and (again := self._log_in_again):
                try:
                    again(self)
                except core.Denied:  # an old password must not get its user locked out
                    self._log_in_again = None
                    raise
                self._log_in_again = again
            if error.code != LOGIN_NEEDED or self.ticket == ticket:
                raise
        return self._ask(kind, service, body)

    def watch(self, since: int = 0, prefix: str = "") -> Iterator[tuple[int, list[Fields]]]:
        """What changes, as pairs of a number and the events of one change, for ever. None is
        missed or told twice; `since` = the last number goes on after it. 0 begins with the oldest
        that is kept. `prefix` is that of the topics wanted, such as "file-"."""
        with contextlib.closing(core.Client([])) as listener:
            listener.brokers = self.brokers
            setattr(listener, "ask", self.ask)
            yield from listener.watch(since, prefix)

    def _note_ticket(self, reply: Fields) -> Fields:
        self._renew_at = time.time() + reply["lasts_ms"] / 2000
        return reply

    def _ask(self, kind: int, service: str, body: Fields) -> Fields:
        with self._line() as line:
            try:
                return line.ask(kind, service, **body)
            finally:
                # The one that answered is first. Another line may have learned newer heads.
                self.brokers = self._heads.endpoints(line.brokers)

    def _read_part(self, page: Fields, piece: Fields, skip: int) -> bytes:
        with self._line() as line:
            return line._read_part(page, piece, skip)

    def _here(self) -> _Process:
        process = self._process
        if process is None or process.pid != os.getpid():
            process = self._process = _Process()
        return process

    @contextlib.contextmanager
    def _line(self) -> Iterator[core.Client]:
        process = self._here()
        try:
            line = process.idle.pop()
        except IndexError:
            line = core.Client([])
        line.brokers, line.ticket, line.timeout = list(self.brokers), self.ticket, self.timeout
        line._silent, line._heads = self._silent, self._heads
        try:
            yield line
        finally:
            if len(process.idle) < JOBS_MAX and process.close.alive and not sys.is_finalizing():
                process.idle.append(line)
            else:
                line.close()

    def _begin(self, work: Callable[[], T]) -> Future[T]:
        """Runs `work` on a thread. It must not wait for other work of this client."""
        try:
            return self._here().pool.submit(work)
        except RuntimeError:  # the interpreter ends, and starts no thread
            done: Future[T] = Future()
            done.set_result(work())
            return done


def in_order(begin: Callable[..., Future[Any]], works: Iterable[Callable[[], T]],
             window: int) -> Generator[T, None, None]:
    """The results of `works`, of which up to `window` run at once."""
    running: collections.deque[Future[T]] = collections.deque()
    try:
        for work in works:
            running.append(begin(work))
            if len(running) >= window:
                yield running.popleft().result()
        while running:
            yield running.popleft().result()
    finally:
        for future in running:
            future.cancel()
