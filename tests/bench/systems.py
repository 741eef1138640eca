"""Every measured system offers the same kinds of work. This file has them for ZDFS."""
import abc
import json
import os
from typing import Any, Sequence

from head_rates import heads_label
from measures import cpu_of, output_of, wait_calm
from support import brokers_of

Timing = dict[str, float]  # the line that dfs_limits or dfs_bench prints
NODES = 4
COPIES = 2


class System(abc.ABC):
    """A running file system. Remote paths begin at its root."""

    def __init__(self, context: Any, name: str, directory: str) -> None:
        self.bin: str = context.bin
        self.name = name
        self.directory = directory  # the servers keep their files in its folder "data"
        self.inside: Sequence[str] = ()  # these words move a command to the client's host
        self.environment: dict[str, str] | None = None

    def run(self, *command: object) -> str:
        return output_of(*self.inside, *command, environment=self.environment)

    def program(self, name: str, *arguments: object) -> Timing:
        return dict(json.loads(self.run(os.path.join(self.bin, name), *arguments)))

    def timed(self, *command: object, count: int = 1) -> Timing:
        """Measures a whole process. Python as its parent would add to its time and memory."""
        return self.program("dfs_limits", "run", count, *command)

    def make_cold(self) -> None:
        """Drops the files of the servers from the page cache. The programs stay there."""
        for folder, _, names in os.walk(os.path.join(self.directory, "data")):
            for name in names:
                try:
                    with open(os.path.join(folder, name), "rb") as file:
                        if os.fstat(file.fileno()).st_size >= 1 << 20:
                            os.fdatasync(file)
                            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
                except OSError:
                    continue  # the server has removed the file, or a link leads nowhere

    @abc.abstractmethod
    def cpu_seconds(self) -> float:
        """Tells what the lasting processes have used so far."""

    @abc.abstractmethod
    def put(self, local: str, remote: str) -> Timing:
        """Stores a file durably."""

    @abc.abstractmethod
    def get(self, remote: str, local: str) -> Timing:
        """Fetches a file from the servers."""

    @abc.abstractmethod
    def remove(self, remote: str) -> None:
        """Removes a file and frees its space."""

    @abc.abstractmethod
    def mkdir(self, remote: str) -> None:
        """Makes a directory."""

    @abc.abstractmethod
    def ls(self, remote: str, count: int = 1) -> Timing:
        """Starts the listing command `count` times."""

    @abc.abstractmethod
    def load(self, operation: str, folder: str, count: int, clients: int, size: int = 0) -> Timing:
        """Shares `count` calls of create, read, stat or names among the clients."""


class Ours(System):
    """ZDFS works through dfsctl and the client library."""

    def __init__(self, context: Any, heads: int, cluster: Any = None) -> None:
        self.cluster = cluster or context.cluster(heads=heads, storages=NODES, replicas=COPIES)
        super().__init__(context, heads_label(heads), self.cluster.directory)
        self.environment = self.cluster.environment
        self.brokers = ",".join(brokers_of(self.cluster))

    def ctl(self, *arguments: str, count: int = 1) -> Timing:
        return self.timed(os.path.join(self.bin, "dfsctl"), *arguments, count=count)

    def cpu_seconds(self) -> float:
        return sum(cpu_of(self.cluster.pid(name)) for name in self.cluster.names)

    def put(self, local: str, remote: str) -> Timing:
        return self.ctl("put", local, remote)

    def get(self, remote: str, local: str) -> Timing:
        return self.ctl("get", remote, local)

    def remove(self, remote: str) -> None:
        self.ctl("rm", remote)
        self.ctl("history", "forget", "/")
        wait_calm(self.cluster)

    def mkdir(self, remote: str) -> None:
        self.ctl("mkdir", remote)

    def ls(self, remote: str, count: int = 1) -> Timing:
        return self.ctl("ls", remote, count=count)

    def load_arguments(self, operation: str, folder: str, count: int, clients: int,
                       size: int = 0) -> list[object]:
        return [self.brokers, operation, folder, "--count", count, "--clients", clients,
                "--bytes", size]

    def load(self, operation: str, folder: str, count: int, clients: int, size: int = 0) -> Timing:
        return self.program("dfs_bench",
                            *self.load_arguments(operation, folder, count, clients, size))
