"""The calls of dfsctl and of an S3 client. In the local folder, system calls stand in for them."""
import os
import stat
from typing import Any

from s3_client import S3
from support import Cluster, Failed

from .program import Call
from .reference import Reference
from .results import Mismatch, content

DOORS = ("dfsctl", "S3")
BUCKET = "box"


class Doors:
    def __init__(self, cluster: Cluster, s3: S3) -> None:
        self._cluster, self._s3 = cluster, s3

    def perform(self, call: Call, folder: str) -> Any:
        """The call must succeed."""
        paths = [f"/{BUCKET}/{folder}/{path}" for path in call.paths()]
        try:
            if call.by == "S3":
                return self._by_s3(call, *paths)
            return self._by_dfsctl(call, ["/s3" + path for path in paths])
        except Failed as failure:
            raise Mismatch(str(failure)) from failure

    def _by_s3(self, call: Call, path: str) -> bytes | None:
        s3 = self._s3.another()  # the gateway closes a connection that is idle
        try:
            if call.name == "get":
                return bytes(s3.get(path).body)
            if call.name == "put":
                s3.put(path, content(call["data"], call["size"]))
            else:
                s3.delete(path)
            return None
        finally:
            s3.connection.close()

    def _by_dfsctl(self, call: Call, paths: list[str]) -> bytes | None:
        if call.name == "get":
            return bytes(self._cluster.get_bytes(paths[0]))
        if call.name == "put":
            self._cluster.put_bytes(content(call["data"], call["size"]), paths[0])
        else:
            self._cluster.ctl({"rename": "mv", "unlink": "rm"}[call.name], *paths)
        return None


def means_the_same(call: Call, reference: Reference) -> bool:
    """Whether the door does what the system call does, and succeeds. The doors have their own
    rules for symbolic links, for missing directories and for directories that become empty."""
    paths, path = reference.paths(), call["path"]
    target = call.paths()[-1]
    parent = os.path.dirname(target)
    if parent and paths.get(parent) != stat.S_IFDIR:
        return False
    if call.name == "put":
        return paths.get(path, stat.S_IFREG) == stat.S_IFREG
    if call.name == "rename":
        return path in paths and target not in paths and not target.startswith(path + "/")
    if call.name == "unlink" and sum(os.path.dirname(each) == parent for each in paths) == 1:
        return False
    return paths.get(path) == stat.S_IFREG
