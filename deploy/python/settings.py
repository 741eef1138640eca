"""Finds the cluster and the log-in where dfsctl has them."""
from __future__ import annotations

import base64
import functools
import getpass
import glob
import os
import re
from typing import Any

import msgpack  # type: ignore

from . import zdfs as core
from .client import Client
from .lines import Fields, SharedClient

LOCAL_IO, USAGE = 600, 602


def connect(config: str | None = None, user: str | None = None, *, password: str | None = None,
            broker: str | list[str] | None = None, cluster_key: str | list[str] | None = None,
            ticket: str | bytes | None = None, timeout: float = 30, jobs: int = 4,
            find_heads: bool | None = None) -> Client:
    """A client with the settings of dfsctl. An argument wins over a DFS_ variable, and that over
    the file: `config`, $DFS_CONFIG, ~/.config/zdfs/client.conf or /etc/zdfs/client.conf. With
    `broker` and without `config`, no file and no variable counts.

    `user` logs in, and without `password` the terminal asks for it. `ticket` is what
    `dfsctl token create` prints, or @FILE. Without both, the log-in of `dfsctl login` counts."""
    settings = {} if broker and not config else _settings(config)
    given = {"broker": broker, "cluster-key": cluster_key, "ticket": ticket}
    settings |= {key: value for key, value in given.items() if value}
    brokers = _list_of(settings.get("broker", "tcp://127.0.0.1:7000"))
    keys = _list_of(settings.get("cluster-key", []))
    for address in brokers:
        if not re.fullmatch(r"tcp://[^#\s]+:\d{1,5}", address):
            raise core.Error(USAGE, f"the broker {address} is not tcp://HOST:PORT")
    if not all(re.fullmatch(r"[0-9a-fA-F]{64}", key) for key in keys):
        raise core.Error(USAGE, "cluster-key is not 64 hex digits; copy the line of cluster.pub")
    if password is not None and not user:
        raise core.Error(USAGE, "a password needs a user")
    if find_heads is None:
        find_heads = str(settings.get("find-heads")).lower() not in ("false", "no", "off", "0")
    directory = settings.get("ticket-dir") or core._state_directory()
    client = Client(brokers, keys or "", timeout=timeout, jobs=jobs, find_heads=find_heads,
                    state_directory=directory)
    if user:
        if password is None:
            client.login(user, getpass.getpass(f"Password of {user}: "))
        else:
            client.login(user, password)
            client._log_in_again = functools.partial(_log_in, user, password)
    elif settings.get("ticket"):
        client.ticket = _ticket_of(settings["ticket"])
    elif keys or settings.get("insecure"):  # else a forgotten key would show the ticket to the net
        client._log_in_again = functools.partial(_take_stored_ticket, directory, brokers)
        _take_stored_ticket(directory, brokers, client)
    return client


def _settings(config: str | None) -> Fields:
    names = ("broker", "cluster-key", "ticket", "ticket-dir", "find-heads")
    variables = {key: value for key in names
                 if (value := os.environ.get("DFS_" + key.upper().replace("-", "_")))}
    return core._settings(config, needed="broker" not in variables) | variables


def _list_of(value: Any) -> list[str]:
    text = ",".join(map(str, value)) if isinstance(value, (list, tuple)) else str(value)
    return text.replace(",", " ").split()


def _ticket_of(text: str | bytes) -> bytes:
    if isinstance(text, bytes):
        return text
    if text.startswith("@"):
        with open(text[1:], encoding="utf-8-sig", errors="replace") as file:
            text = file.read()
    if not re.fullmatch(r"[\w-]+", text := text.strip().rstrip("="), re.A) or len(text) % 4 == 1:
        raise core.Error(USAGE, "the ticket is damaged; copy all that dfsctl token create prints")
    return base64.urlsafe_b64decode(text + "==")


def _log_in(user: str, password: str, client: SharedClient) -> None:
    client.login(user, password)


def _take_stored_ticket(directory: str, brokers: list[str], client: SharedClient) -> None:
    """The ticket of `dfsctl login` for the cluster with the client's keys or these brokers."""
    def fit(stored: Fields) -> tuple[bool, bool]:
        return (not set(stored["cluster_keys"]).isdisjoint(client._heads.known["keys"]),
                not set(stored["brokers"]).isdisjoint(brokers))

    tickets = map(_read_stored_ticket, glob.glob(glob.escape(directory) + "/*.ticket"))
    ours = [stored for stored in tickets if any(fit(stored))]
    if ours:
        newest = max(ours, key=lambda stored: (fit(stored), int(stored["got_ms"])))
        client.ticket = newest["ticket"]
        client._renew_at = (newest["got_ms"] + newest["lasts_ms"] / 2) / 1000


def _read_stored_ticket(path: str) -> Fields:
    with open(path, "rb") as file:
        about = os.fstat(file.fileno())
        if about.st_mode & 0o077 or about.st_uid != os.geteuid():
            raise core.Error(LOCAL_IO, f"{path} holds a ticket, and other users can use it; "
                                       f"remove it, or: chmod 600 {path}")
        try:
            stored = {"cluster_keys": []} | msgpack.unpackb(file.read())
            return {key: stored[key]
                    for key in ("ticket", "brokers", "cluster_keys", "got_ms", "lasts_ms")}
        except (ValueError, KeyError, TypeError):
            raise core.Error(LOCAL_IO, f"{path} is damaged; remove it and log in again") from None
