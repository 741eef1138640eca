"""A process that makes the calls of one machine.

Each machine needs its own process, because fcntl locks belong to a process. It also keeps the
descriptors of a program away from the dfsctl processes that the test starts."""
import contextlib
import multiprocessing
import os
import signal
import traceback
from multiprocessing.connection import Connection
from typing import Any

from mounting import as_user
from support import Failed

from .calls import Caller
from .program import ROOT_USER, Call
from .results import Error

HANG_SECONDS = 120


class Worker:
    def __init__(self) -> None:
        self._pipe, theirs = multiprocessing.Pipe()
        self._process = multiprocessing.get_context("fork").Process(
            target=_serve, args=(theirs, self._pipe), daemon=True)
        self._process.start()
        theirs.close()

    def perform(self, call: Call) -> Any:
        """The result of the call, or its Error. Raises Failed if the worker is of no more use."""
        try:
            self._pipe.send(call)
            if not self._pipe.poll(HANG_SECONDS):
                raise Failed(f"{call} has not returned within {HANG_SECONDS} s")
            result = self._pipe.recv()
        except (EOFError, ConnectionError) as error:
            raise Failed(f"the process died in {call}") from error
        if isinstance(result, Failed):
            raise result
        return result

    def ask(self, name: str, **arguments: Any) -> Any:
        return self.perform(Call("test", name, arguments))

    def end(self) -> None:
        """It does not wait: a process in a hanging mount ends only with that mount."""
        self._process.kill()
        self._pipe.close()


def _serve(pipe: Connection, of_parent: Connection) -> None:
    of_parent.close()
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent ends its workers
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    os.umask(0o022)
    caller = Caller()
    with contextlib.suppress(EOFError, ConnectionError):
        while True:
            pipe.send(_result_of(caller, pipe.recv()))


def _result_of(caller: Caller, call: Call) -> Any:
    try:
        with contextlib.nullcontext() if call.user == ROOT_USER else as_user(call.user):
            return getattr(caller, call.name)(**call.arguments)
    except OSError as error:
        return Error.of(error)
    except Exception:
        return Failed(f"the test cannot make the call {call}:\n{traceback.format_exc()}")
