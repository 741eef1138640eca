"""The client of ZDFS for Python.

    import zdfs
    with zdfs.connect() as client:  # with the settings and the log-in of dfsctl
        with client.open("/home/ada/notes.txt", "w") as file:
            file.write("content")
        for entry in client.listdir("/home/ada"):
            print(entry["info"]["size"], entry["name"])

Answers are dicts with the field names of the protocol. zdfs.filesystem serves zdfs:// to fsspec."""
# Programs that were written for the single file find all of its names here.
from .zdfs import *  # noqa: F401, F403
from .zdfs import (UNKNOWN, Conflict, Corrupt, Denied, Error, Exists, NotFound,  # noqa: F401
                   Unavailable, __version__)
from .client import Client
from .settings import connect

__all__ = ["UNKNOWN", "Client", "Conflict", "Corrupt", "Denied", "Error", "Exists", "NotFound",
           "Unavailable", "connect"]
