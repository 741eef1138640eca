#!/usr/bin/python3
"""A client of ZDFS in one file, over the protocol that messages/README.md describes.

    client = zdfs.Client(["tcp://127.0.0.1:7000"], cluster_key="7d3f…")
    client.login("ada", "correct horse battery")
    client.put(b"content", "/home/ada/notes.txt")

Answers are dicts with the field names of the protocol. A client belongs to one thread. It needs the
packages python3-zmq, python3-msgpack and python3-crc32c; for encrypted pools and for a missed
change of keys also python3-cryptography; for compressed files python3-zstandard.
`zdfs.py --help` tells of the program."""
from __future__ import annotations

import argparse
import base64
import contextlib
import functools
import getpass
import io
import itertools
import json
import os
import re
import secrets
import stat
import struct
import sys
import time
import tomllib
from typing import Any, BinaryIO, Callable, Iterator

import msgpack
import zmq
from crc32c import crc32c

__version__ = "0.5.0"
PART_BYTES = 1 << 20  # in which blocks travel
TAG_BYTES = 16  # at the end of each part in an encrypted pool
SEALED_BYTES = PART_BYTES - TAG_BYTES  # the content of such a part
UNIT_BYTES = 8192  # in a framed object, so many stored bytes end with a tag
FRAME_BYTES = 1 << 16  # of content; they are compressed together
PAGE_FRAMES, PAGE_BYTES = 256, 524  # of a full page of their index
KNOWN_PAGES_MAX = 256  # of one object
ZSTD = 1
AES_GCM, CHACHA20 = 1, 2
INLINE_BYTES = 4096  # of a file that needs no blocks
FILE_BYTES_MAX = 1 << 50
WINDOW = 4  # parts sent ahead of their answers
ATTEMPTS = 8  # to store one block
SILENCE, WRITE_SILENCE = 3.0, 15.0  # seconds until another server is asked; likewise for disks
SEARCH_AFTER = 0.5  # seconds of silence until all brokers get a ping
SEARCHED_MAX = 64  # at once
HEADS_FILES_MAX = 256  # in a folder of known heads
ENDORSEMENTS_MAX = 32
GREETER_PORT = 4  # its distance from the broker
UNKNOWN = 2**64 - 1  # size of a stream

ERROR, STAT, LIST, MAKE_DIR, RENAME, REMOVE, LOG_IN = 1, 200, 202, 204, 206, 208, 701
PLAN, COMMIT, RENEW, READ_SLICES, WRITE, READ = 300, 302, 306, 320, 400, 402
READ_EVENTS, RENEW_TICKET = 501, 703
PING, PONG, DESCRIBE_CLUSTER, HEADS_NEWS = 108, 109, 151, 314


class Error(Exception):
    """What was refused or failed. `code` is a number of the protocol, `cause` says more of it."""

    def __init__(self, code: int, text: str, cause: dict[str, str] | None = None, wait_ms: int = 0):
        super().__init__(text)
        self.code, self.cause, self.wait_ms = code, cause or {}, wait_ms


class Unavailable(Error):
    """Nobody could answer in time. A change that failed so may have happened, or may still."""


class NotFound(Error):
    """There is nothing at that path."""


class Exists(Error):
    """There is something at that path already."""


class Conflict(Error):
    """The file has another version than was expected."""


class Denied(Error):
    """Not allowed; or nobody is logged in, or no longer."""


class Corrupt(Error):
    """Checksums disagree. No wrong byte was handed out as good."""


KINDS = {300: NotFound, 301: Exists, 307: Conflict, 401: Corrupt, 500: Denied, 501: Denied,
         **dict.fromkeys(range(200, 206), Unavailable)}
STALE_MAP = 204  # the one of them that the same request would meet again
BUSY = 201
NODE_FAILED = (200, 202, 205, 400, 402)  # a block goes elsewhere: silence, no space, a bad disk


def _state_directory() -> str:
    return (os.environ.get("XDG_STATE_HOME") or os.path.expanduser("~/.local/state")) + "/zdfs"


def _is_private(folder: str) -> bool:
    """Another user must not choose the addresses that this one connects to."""
    about = os.lstat(folder)
    return stat.S_ISDIR(about.st_mode) and about.st_uid == os.geteuid() and not about.st_mode & 0o22


def _make_own_folders(folder: str) -> None:
    """Under sudo, HOME may be that of another user. It must get no folder of root."""
    if not os.path.exists(folder):
        _make_own_folders(os.path.dirname(folder))
        with contextlib.suppress(FileExistsError):
            os.mkdir(folder, 0o700)
    elif (about := os.stat(folder)).st_uid != os.geteuid() and not about.st_mode & stat.S_ISVTX:
        raise PermissionError(folder)


def _successors(card: dict, trusted: list[str]) -> list[str]:
    """The new keys of a greeter's card to which endorsements lead (broker/security.md)."""
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
    reached, prime = set(trusted), 2**255 - 19
    for text in card["endorsements"][:ENDORSEMENTS_MAX]:
        with contextlib.suppress(InvalidSignature, ValueError, struct.error):
            signer, successor, signature = struct.unpack("32s32s64s", bytes.fromhex(text))
            Ed25519PublicKey.from_public_bytes(signer).verify(
                signature, b"zdfs next cluster key 1 " + successor)
            y = int.from_bytes(signer, "little") % 2**255
            former = (1 + y) * pow(1 - y, -1, prime) % prime  # RFC 7748, section 4.1
            if former.to_bytes(32, "little").hex() in reached:
                reached.add(successor.hex())
    return sorted(reached.intersection(card["cluster_keys"]).difference(trusted))


class _Heads:
    """Where the heads are, by the settings and by what they have told. dfsctl keeps that in the
    same file (broker/README.md). Threads share it, so `known` is replaced and never changed."""

    def __init__(self, brokers: list[str], keys: list[str], follows: bool, directory: str):
        self.follows = follows and bool(brokers)
        self.known: dict[str, Any] = {"configured": list(brokers), "keys": [k for k in keys if k],
                                      "cluster": "", "stamp": 0, "heads": [], "first": "",
                                      "learned_keys": []}
        self._former: set[str] = set()  # brokers of the settings that were heads, and are none now
        self._folders = [os.path.abspath(directory or _state_directory()) + "/known-heads",
                         f"/var/tmp/zdfs-{os.geteuid()}"]
        self._name = f"{crc32c(''.join(each + ' ' for each in brokers).encode())}.heads"
        self._has_file = False
        self.load()

    def addresses(self) -> list[str]:
        """Without keys, only the settings prove which cluster is meant. They stay in front."""
        known = self.known
        found = list(dict.fromkeys(known["configured"] + known["heads"]))
        if (first := known["first"]) in found:
            found.remove(first)
            found.insert(0 if known["keys"] or first in known["configured"]
                         else len(known["configured"]), first)
        return found

    def keys(self) -> list[str]:
        """Those that this client trusts now."""
        return self.known["learned_keys"] or self.known["keys"]

    def take_card(self, body: bytes) -> list[str]:
        """Returns the endpoints that a greeter's answer adds. Anybody may have written it."""
        try:
            found = _successors(msgpack.unpackb(body), self.keys())
        except (ImportError, ValueError, KeyError, TypeError):
            return []
        if found and self.follows:
            self._save(self.known | {"learned_keys": found + self.keys(), "stamp": 0})
        return [f"{address}#{key}" for key in found for address in self.addresses()]

    def endpoints(self, before: list[str]) -> list[str]:
        """All brokers with each key. Those of `before` keep their order."""
        if before and not self.follows:
            return before
        wanted = dict.fromkeys(f"{address}#{key}" for key in self.keys() or ["plain"]
                               for address in self.addresses())
        return list(dict.fromkeys([each for each in before if each in wanted] + list(wanted)))

    def header(self, endpoint: str) -> list:
        """The elements of a header that follow the ticket."""
        cluster = "" if self._decides(endpoint) else self.known["cluster"]
        return ["", 0, self.known["stamp"] or 1, cluster] if self.follows else []

    def _decides(self, endpoint: str) -> bool:
        """The settings say which cluster is meant. Other addresses must lead to the known one."""
        address = endpoint.partition("#")[0]
        return address in self.known["configured"] and address not in self._former

    def learn(self, endpoint: str, news: dict) -> None:
        known = self.known
        is_other = known["cluster"] not in ("", news["cluster"])
        if news["stamp"] == known["stamp"] or is_other and not self._decides(endpoint):
            return
        heads = [each for each in news["brokers"] if each.startswith("tcp://") and "#" not in each]
        were = set() if is_other else self._former | set(known["heads"])
        self._former = were.intersection(known["configured"]).difference(heads)
        if known["keys"] and news.get("keys"):  # the settings may have the next key first
            keys = news["keys"] + [key for key in known["keys"]
                                   if key not in news["keys"] + news["former_keys"]]
            known = known | {"learned_keys": [] if set(keys) == set(known["keys"]) else keys}
        self._save(known | {"cluster": news["cluster"], "stamp": news["stamp"], "heads": heads})

    def prefer(self, endpoint: str) -> None:
        """The next process need not search for this broker again."""
        if self.follows and (address := endpoint.partition("#")[0]) != self.known["first"]:
            self._save(self.known | {"first": address})

    def load(self) -> None:
        """Takes the newest file that fits the settings."""
        own, files = self.known, []
        for folder in self._folders if self.follows else []:
            with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
                with open(path := f"{folder}/{self._name}", "rb") as file:
                    stored = {"learned_keys": []} | msgpack.unpackb(file.read())
                fits = (set(stored["keys"] + stored["learned_keys"]) & set(own["keys"])
                        or stored["keys"] == own["keys"])
                is_whole = all(isinstance(stored[key], type(own[key])) for key in own) and all(
                    re.fullmatch("tcp://[^#]+", head) for head in stored["heads"]) and all(
                    re.fullmatch("[0-9a-f]{64}", key) for key in stored["learned_keys"])
                if (fits and is_whole and stored["configured"] == own["configured"]
                        and _is_private(folder) and self._keeps_cluster(stored)):
                    files.append((os.stat(path).st_mtime_ns, path, stored))
        if files:
            _, path, stored = max(files)
            self._has_file = True
            with contextlib.suppress(OSError):
                os.utime(path)  # it is in use
            if stored["keys"] != own["keys"]:
                self._save(stored | {key: own[key] for key in ("keys", "learned_keys", "stamp")})
            else:
                self.known = stored

    def _keeps_cluster(self, stored: dict) -> bool:
        return self.known["cluster"] in ("", stored["cluster"])

    def _save(self, known: dict) -> None:
        self.known = known
        self._has_file |= self.addresses() != known["configured"] or bool(known["learned_keys"])
        for folder in self._folders if self._has_file else []:
            with contextlib.suppress(OSError):
                _make_own_folders(folder)
                if _is_private(folder):
                    return self._write(folder, known)

    def _write(self, folder: str, known: dict) -> None:
        fresh = f"{folder}/{self._name}.{secrets.token_hex(4)}"
        try:
            with open(fresh, "xb") as file:
                file.write(msgpack.packb(known))
                file.flush()
                os.fsync(file.fileno())
            os.replace(fresh, f"{folder}/{self._name}")
        finally:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(fresh)
        by_age = sorted(os.scandir(folder), key=lambda each: each.stat().st_mtime_ns)
        for old in by_age[:-HEADS_FILES_MAX]:
            os.unlink(old)


def _part_content(seal: dict) -> int:
    """How much content of an object one read gives at most."""
    if not seal["cipher"] or seal.get("compression"):
        return PART_BYTES
    return PART_BYTES - TAG_BYTES * (PART_BYTES // UNIT_BYTES if seal.get("framed") else 1)


def _expand(path: str, frame: bytes, size: int) -> bytes:
    """No frame decides how much memory it gets."""
    try:
        import zstandard
    except ImportError:
        raise Error(102, f"{path} is compressed, which needs the Python package zstandard; "
                         "install it with pip or apt") from None
    with contextlib.suppress(zstandard.ZstdError):
        header = zstandard.get_frame_parameters(frame)
        if header.has_checksum and header.content_size in (size, zstandard.CONTENTSIZE_UNKNOWN):
            content = zstandard.ZstdDecompressor().decompress(frame, max_output_size=size)
            if len(content) == size:
                return content
    raise Corrupt(401, f"{path}: a compressed frame does not expand to its content")


def _read_frames(path: str, fetch: Callable[[int, int], bytes], offsets: list[int], size: int,
                 begin: int, end: int) -> bytes:
    """A range of `size` bytes of content, whose frames begin and end at `offsets`.
    fetch(begin, end) reads the bytes of frames."""
    pieces = []
    for number in range(begin // FRAME_BYTES, -(-end // FRAME_BYTES)):
        start, (first, last) = number * FRAME_BYTES, offsets[number:number + 2]
        length = min(FRAME_BYTES, size - start)
        wanted = slice(max(begin - start, 0), min(end - start, length))
        if last - first == length:  # a plain frame need not be whole
            first, last, length = first + wanted.start, first + wanted.stop, 0
        pieces.append((first, last, length, wanted))
    stored, content = io.BytesIO(fetch(pieces[0][0], pieces[-1][1])), []
    for first, last, length, wanted in pieces:
        frame = stored.read(last - first)
        content.append(_expand(path, frame, length)[wanted] if length else frame)
    return b"".join(content)


def _read_index(path: str, fetch: Callable[[int, int], bytes], compression: dict,
                number: int) -> list[int]:
    """The offsets in one page of the index (messages/README.md, "Compression")."""
    if compression["method"] != ZSTD:
        raise Error(102, f"{path} has a compression that this client lacks; use a newer one")
    frames = -(-compression["plain_bytes"] // FRAME_BYTES)
    frames_end = compression["bytes"] - 2 * frames - 12 * -(-frames // PAGE_FRAMES)
    begin = frames_end + number * PAGE_BYTES
    page = fetch(begin, min(begin + PAGE_BYTES, compression["bytes"]))
    first, *lengths, crc = struct.unpack(f">Q{(len(page) - 12) // 2}HI", page)
    offsets = list(itertools.accumulate((length + 1 for length in lengths), initial=first))
    if crc != crc32c(page[:-4], number) or offsets[-1] > frames_end:
        raise Corrupt(401, f"{path}: the index of a compressed object is damaged")
    return offsets


class _Compressor:
    """Turns the content of one object into frames and their index."""

    def __init__(self) -> None:
        import zstandard
        self._zstd = zstandard.ZstdCompressor(level=1, write_checksum=True)
        self.size, self.crc = 0, 0  # of the content
        self.compression: dict[str, int] = {}  # for the seal, after the end
        self._rest, self._pages, self._stored = bytearray(), [], 0

    def take(self, data: bytes, is_last: bool) -> bytes:
        """The next bytes of the object."""
        self.size, self.crc = self.size + len(data), crc32c(data, self.crc)
        self._rest += data
        made = []
        while len(self._rest) >= (1 if is_last else FRAME_BYTES):
            made.append(self._frame(bytes(self._rest[:FRAME_BYTES])))
            del self._rest[:FRAME_BYTES]
        if is_last and self._stored < self.size:  # else it is an ordinary object
            made.append(b"".join(page + crc32c(page, number).to_bytes(4)
                                 for number, page in enumerate(self._pages)))
            self.compression = {"method": ZSTD, "plain_bytes": self.size,
                                "bytes": self._stored + len(made[-1])}
        return b"".join(made)

    def _frame(self, content: bytes) -> bytes:
        frame = self._zstd.compress(content)
        if len(frame) >= len(content) - len(content) // 16:
            frame = content
        if not self._pages or len(self._pages[-1]) == PAGE_BYTES - 4:
            self._pages.append(self._stored.to_bytes(8))
        self._pages[-1] += (len(frame) - 1).to_bytes(2)
        self._stored += len(frame)
        return frame


class _Seal:
    """Encrypts and decrypts the parts of one object (messages/README.md, "Encrypted pools")."""

    def __init__(self, path: str, cipher: int, key: bytes, number: int, framed: bool):
        try:
            from cryptography.exceptions import InvalidTag
            from cryptography.hazmat.primitives.ciphers import aead
        except ImportError:
            raise Error(102, f"{path} is in an encrypted pool, which needs the Python package "
                             "cryptography; install it with pip or apt") from None
        if cipher not in (AES_GCM, CHACHA20):
            raise Error(102, f"{path} has a cipher that this client lacks; use a newer one")
        self._cipher = (aead.AESGCM if cipher == AES_GCM else aead.ChaCha20Poly1305)(key)
        self._path, self._number, self._wrong_tag = path, number, InvalidTag
        self._framed, self._unit = framed, UNIT_BYTES if framed else PART_BYTES
        self._step = self._unit - TAG_BYTES
        self.part_content = PART_BYTES // self._unit * self._step

    def stored_size(self, size: int) -> int:
        return size + -(-size // self._step) * TAG_BYTES

    def place(self, begin: int, end: int, stored_size: int) -> tuple[int, int, slice]:
        """The stored range whose tags prove a range, and where that lies after the decryption."""
        first, skip = divmod(begin, self._step)
        last = min(-(-end // self._step) * self._unit, stored_size)
        return first * self._unit, last, slice(skip, skip + end - begin)

    def _run(self, how: Callable[..., bytes], index: int, part: int, first: int, data: bytes,
             step: int) -> bytes:
        place = struct.pack(">II", index, part)
        context = b"zdfs part 1:" + self._number.to_bytes(8) + place
        starts = enumerate(range(0, len(data), step), first + 1 if self._framed else 0)
        return b"".join(how(place + number.to_bytes(4), data[start:start + step], context)
                        for number, start in starts)

    def encrypt_block(self, index: int, content: bytes) -> bytes:
        starts = range(0, len(content), self.part_content)
        return b"".join(self._run(self._cipher.encrypt, index, part, 0,
                                  content[start:start + self.part_content], self._step)
                        for part, start in enumerate(starts))

    def decrypt(self, index: int, part: int, offset: int, stored: bytes) -> bytes:
        """`offset` counts in the part."""
        try:
            return self._run(self._cipher.decrypt, index, part, offset // self._unit, stored,
                             self._unit)
        except self._wrong_tag:
            raise Corrupt(401, f"{self._path}: a node sent other bytes than were encrypted in "
                               f"block {index}") from None


class Client:
    """A connection to a cluster; any of its `brokers` will do. `cluster_key` is the line in
    cluster.pub, or several; without one the connection is plain. `ticket` says who asks, unless
    login() does. Requests are repeated for up to `timeout` seconds. With `find_heads` it also uses
    the heads that `brokers` lacks, and remembers them below `state_directory`."""

    def __init__(self, brokers: list[str], cluster_key: str | list[str] = "", ticket: bytes = b"",
                 timeout: float = 30, *, find_heads: bool = True, state_directory: str = ""):
        keys = [cluster_key] if isinstance(cluster_key, str) else cluster_key
        self._heads = _Heads(brokers, keys, find_heads, state_directory)
        self.brokers = self._heads.endpoints([])
        self.ticket, self.timeout = ticket, timeout
        self.name = f"client/{secrets.randbits(64):016x}"
        self._context, self._keys = zmq.Context(), zmq.curve_keypair()
        self._sockets: dict[str, zmq.Socket] = {}
        self._answers: dict[int, Any] = {}  # by request; None while there is none
        self._silent: set[int] = set()  # nodes that once did not answer

    def close(self) -> None:
        """Ends all connections."""
        self._context.destroy(linger=0)

    def login(self, user: str, password: str, code: str = "") -> dict:
        """Asks as this user from now on. The answer has `must_change` when the password is a first
        one: `dfsctl passwd` changes it, and nothing else is allowed before."""
        reply = self.ask(LOG_IN, "lock", user=user, password=password.encode(), code=code)
        self.ticket = reply["ticket"]
        return reply

    def renew_ticket(self) -> dict:
        """Makes a log-in last longer; it ends `lasts_ms` after the answer that told so."""
        self.ticket = (reply := self.ask(RENEW_TICKET, "lock"))["ticket"]
        return reply

    def stat(self, path: str) -> dict:
        """What is known of a file or directory: type (1: file, 2: directory), size, version, …"""
        return self.ask(STAT, path=path)["info"]

    def listdir(self, path: str) -> Iterator[dict]:
        """The entries of a directory in the order of their names, each with `name` and `info`."""
        yield from (page := self.ask(LIST, path=path, after=""))["entries"]
        while page["more"]:
            page = self.ask(LIST, path=path, after=page["entries"][-1]["name"])
            yield from page["entries"]

    def mkdir(self, path: str, parents: bool = False) -> None:
        """Makes a directory; with `parents` also those above it, and one that is there is fine."""
        self.ask(MAKE_DIR, path=path, parents=parents)

    def rename(self, old: str, new: str, replace: bool = True) -> None:
        """Like rename(2). Without `replace`, Exists when there is something at `new`."""
        self.ask(RENAME, **{"from": old, "to": new, "replace": replace})

    def remove(self, path: str, recursive: bool = False) -> None:
        """Removes a file or an empty directory; with `recursive` a directory and all in it."""
        self.ask(REMOVE, path=path, recursive=recursive)

    def watch(self, since: int = 0, prefix: str = "") -> Iterator[tuple[int, list[dict]]]:
        """What changes, as pairs of a number and the events of one change, for ever. None is
        missed or told twice; `since` = the last number goes on after it. 0 begins with the oldest
        that is kept. `prefix` is that of the topics wanted, such as "file-"."""
        news = self._context.socket(zmq.SUB)
        news.subscribe(b"event/" + prefix.encode())
        for broker in self.brokers:
            self._connect(news, re.sub(r"\d+(?=#)", lambda port: str(int(port[0]) + 2), broker))
        with contextlib.closing(news):
            while True:
                page = self.ask(READ_EVENTS, since=since, prefix=prefix)
                for index, events in itertools.groupby(page["events"], lambda e: e["index"]):
                    yield index, list(events)
                since = page["next"]
                if not page["more"]:
                    news.poll(1000)  # publications may be lost, so they only wake
                while news.poll(0):
                    news.recv_multipart()

    def put(self, source: BinaryIO | bytes, path: str, mode: int = 0o644, block_bytes: int = 0,
            expected_version: int = UNKNOWN, modified_ns: int | None = None,
            expected_ino: int = 0) -> dict:
        """Makes a file of what `source` has, or gives it that as new content, all at once. On
        return it is on stable storage. With `expected_version` Conflict unless the file has that
        one, and with 0 Exists when there is one. Versions count within one file, which
        `expected_ino` names. `mode` is that of a new file."""
        file = io.BytesIO(source) if isinstance(source, (bytes, bytearray)) else source
        start = file.read(INLINE_BYTES + 1)
        given = {} if modified_ns is None else {"set_modified": True, "modified_ns": modified_ns}
        commit = {"path": path, "mode": mode, "expected_version": expected_version, "given": given,
                  "expected_ino": expected_ino}
        if len(start) <= INLINE_BYTES:
            return self.ask(COMMIT, **commit, size=len(start), crc32c=crc32c(start), content=start)
        size = UNKNOWN
        if file.seekable():
            here = file.tell()
            size = len(start) + file.seek(0, io.SEEK_END) - here
            file.seek(here)
        upload = _Upload(self, path, mode, size, block_bytes)
        for data in itertools.chain([start], iter(lambda: file.read(PART_BYTES), b""), [b""]):
            for index, block in upload.cut(data, is_last=not data):
                upload.add(block, *upload.store(self, index, block))
        upload.finish(self)
        return self.ask(COMMIT, **commit, **upload.fields())

    def get(self, path: str, sink: BinaryIO) -> dict:
        """Writes the content to `sink` and returns what stat() does. After an error, what `sink`
        got is only the beginning, or not the file's."""
        page, crc, done, failed_at = self._slices(path, 0), 0, 0, None
        info = page["info"]
        while done < info["size"]:
            page = page or self._slices(path, done)
            if any(page["info"][field] != info[field] for field in ("ino", "version")):
                raise Conflict(307, f"{path} got new content while it was read")
            try:
                for data in self._parts(page, done):
                    sink.write(data)
                    crc, done = crc32c(data, crc), done + len(data)
            except Error:  # groups have moved, or a grant has expired
                if failed_at == done:
                    raise
                failed_at = done
            page = {}
        if info["crc32c_known"] and crc != info["crc32c"]:
            raise Corrupt(401, f"{path}: the content does not match its checksum")
        return info

    def read(self, path: str) -> bytes:
        """The whole content."""
        self.get(path, sink := io.BytesIO())
        return sink.getvalue()

    def _slices(self, path: str, offset: int) -> dict:
        """One page of the list that says where the bytes are."""
        return self.ask(READ_SLICES, file={"path": path}, rights=os.R_OK, frames=True,
                        range={"offset": offset, "length": FILE_BYTES_MAX - offset})

    def _parts(self, page: dict, done: int) -> Iterator[bytes]:
        """The content from `done` to the end of the page. Bytes in no slice are zeros."""
        last = {"range": {"offset": min(page["until"], page["info"]["size"]), "length": 0}}
        for piece in page["slices"] + [last]:
            begin = piece["range"]["offset"]
            while done < begin + piece["range"]["length"]:
                data = (bytes(min(PART_BYTES, begin - done)) if done < begin
                        else piece["bytes"] or self._read_part(page, piece, done - begin))
                done += len(data)
                yield data

    def _read_part(self, page: dict, piece: dict, skip: int) -> bytes:
        """The next bytes of a slice, from the first copy that has good ones."""
        view = next(v for v in page["objects"] if v["layout"]["object"] == piece["object"])
        start, wanted = piece["object_offset"] + skip, piece["range"]["length"] - skip
        step = _part_content(view["seal"])
        length = min(step - start % step, wanted)
        fetch = functools.partial(self._read_decrypted, page, view)
        if not (compression := view["seal"].get("compression")):
            return fetch(start, start + length)
        number, inside = divmod(start, PAGE_FRAMES * FRAME_BYTES)
        known = view.setdefault("index", {})
        if not (offsets := known.get(number)):
            if len(known) >= KNOWN_PAGES_MAX:
                known.clear()
            offsets = known[number] = _read_index(page["path"], fetch, compression, number)
        rest = compression["plain_bytes"] - (start - inside)
        return _read_frames(page["path"], fetch, offsets, rest, inside, inside + length)

    def _read_decrypted(self, page: dict, view: dict, begin: int, end: int) -> bytes:
        """A range of the bytes that an object had before any encryption."""
        how, seal, wanted = view["seal"], None, slice(None)
        if how["cipher"]:
            number = how.get("made_for") or view["layout"]["object"]
            seal = _Seal(page["path"], how["cipher"], how["key"], number, how.get("framed", False))
            begin, end, wanted = seal.place(begin, end, view["size"])
        cuts = [begin, *range(begin - begin % PART_BYTES + PART_BYTES, end, PART_BYTES), end]
        return b"".join(self._read_stored(page, view, first, last - first, seal)
                        for first, last in itertools.pairwise(cuts))[wanted]

    def _read_stored(self, page: dict, view: dict, start: int, length: int,
                     seal: _Seal | None = None) -> bytes:
        """A range of an object. In a coded pool, the node joins it from the shards."""
        layout = view["layout"]
        index, offset = divmod(start, layout["block_bytes"])
        moved = {override["index"]: override["group"] for override in layout["overrides"]}
        part = {"object": layout["object"], "index": index, "offset": offset, "length": length,
                "group": moved.get(index, layout["groups"][index % len(layout["groups"])]),
                "grant": view["grant"]}
        why: Error = Unavailable(200, f"no node has block {index}")
        members = next(r["members"] for r in page["routes"] if r["group"] == part["group"])
        for member in sorted(members, key=lambda m: (m["node"] in self._silent, not m["up"],
                                                     not m["complete"])):
            try:
                endpoint, to = member["endpoint"], f"storage/{member['node']}"
                reply, data = self._wait(endpoint, self._send(endpoint, to, READ, part))
                if crc32c(data) == reply["crc32c"] and len(data) == part["length"]:
                    part["restores"] = True  # a wrong tag may come from one shard
                    return seal.decrypt(index, *divmod(offset, PART_BYTES), data) if seal else data
                why = Corrupt(401, f"node {member['node']} sent damaged bytes")
            except Error as error:
                why = error
                if isinstance(error, Unavailable):
                    self._silent.add(member["node"])
        raise why

    def ask(self, kind: int, service: str = "monitor", **body: Any) -> dict:
        """One request of the protocol, by its number. It is repeated under the same id, through
        one broker after the other, and so done once at most."""
        request, deadline = secrets.randbits(63) + 1, time.monotonic() + self.timeout
        while True:
            broker, silent_at = self.brokers[0], time.monotonic() + SILENCE
            try:
                self._send(broker, service, kind, body, request=request)
                if other := self._search(broker, silent_at):
                    self._sockets.pop(broker).close()
                    self.brokers.remove(other)
                    self.brokers.insert(0, other)
                    self._heads.prefer(other)
                    broker, silent_at = other, time.monotonic() + SILENCE
                    self._send(broker, service, kind, body, request=request)
                return self._wait(broker, request, silent_at - time.monotonic())[0]
            except Unavailable as error:
                pause = error.wait_ms / 1000 or 0.1
                if error.cause.get("reason") == "fetching":  # the content comes from the vault
                    deadline = time.monotonic() + self.timeout
                if error.code == STALE_MAP or time.monotonic() + pause > deadline:
                    raise
                self.brokers.append(self.brokers.pop(0))
                time.sleep(pause)

    def _search(self, broker: str, until: float) -> str | None:
        """While `broker` is silent: another one that reaches the leading head."""
        if self._sockets[broker].poll(SEARCH_AFTER * 1000):
            return None
        self._heads.load()  # another program may know more by now
        self.brokers = self._heads.endpoints(self.brokers)
        with self._context.socket(zmq.DEALER) as greeter:
            self._ask_greeter(greeter, broker)
            while (left := until - time.monotonic()) > 0:
                if greeter.poll(0):
                    added = self._heads.take_card(greeter.recv_multipart()[-1])
                    self.brokers = list(dict.fromkeys(self.brokers + added))
                others = [each for each in self.brokers if each != broker]
                seconds = SEARCH_AFTER if len(others) > SEARCHED_MAX else 2 * SEARCH_AFTER
                for begin in range(0, len(others) or 1, SEARCHED_MAX):
                    found = self._ping(others[begin:begin + SEARCHED_MAX], self._sockets[broker],
                                       seconds if others else min(left, SEARCH_AFTER))
                    if found or self._sockets[broker].poll(0):
                        return found
        return None

    def _ask_greeter(self, socket: zmq.Socket, broker: str) -> None:
        """A broker with another key is silent too. The greeter beside it can prove that key."""
        if parts := re.fullmatch(r"(.*:)(\d+)#\w{64}", broker):
            header = [1, DESCRIBE_CLUSTER, 1, 0, int(SILENCE * 1000), "client/0", "greeter", b""]
            with contextlib.suppress(zmq.ZMQError):
                self._connect(socket, f"{parts[1]}{int(parts[2]) + GREETER_PORT}")
                socket.send_multipart([msgpack.packb(header), msgpack.packb({})], zmq.NOBLOCK)

    def _ping(self, endpoints: list[str], asked: zmq.Socket, seconds: float) -> str | None:
        """The first endpoint that answers, unless the socket `asked` has something before."""
        poller, pinged, deadline = zmq.Poller(), {}, time.monotonic() + seconds
        poller.register(asked, zmq.POLLIN)
        with contextlib.ExitStack() as sockets:
            for endpoint in endpoints:
                socket = sockets.enter_context(self._context.socket(zmq.DEALER))
                with contextlib.suppress(zmq.ZMQError):  # it is no address
                    self._connect(socket, endpoint)
                    header = [1, PING, 1 + secrets.randbits(63), 0, int(SILENCE * 1000),
                              f"client/{secrets.randbits(64):016x}", "monitor", b""]
                    socket.send_multipart([msgpack.packb(header + self._heads.header(endpoint)),
                                           msgpack.packb({})], zmq.NOBLOCK)
                    poller.register(socket, zmq.POLLIN)
                    pinged[socket] = endpoint
            while ready := dict(poller.poll(max(0, deadline - time.monotonic()) * 1000)):
                if asked in ready:
                    break
                for socket in ready:
                    if msgpack.unpackb(socket.recv_multipart()[0])[1] == PONG:
                        return pinged[socket]
        return None

    def _connect(self, socket: zmq.Socket, endpoint: str) -> None:
        """An endpoint is tcp://HOST:PORT#KEY, of a key of 64 hex digits, or …#plain."""
        address, _, key = endpoint.partition("#")
        if key not in ("", "plain"):
            socket.curve_serverkey = bytes.fromhex(key)
            socket.curve_publickey, socket.curve_secretkey = self._keys
        socket.linger = 0
        socket.connect(address)

    def _send(self, endpoint: str, to: str, kind: int, body: dict, payload: bytes | None = None,
              request: int = 0) -> int:
        if endpoint not in self._sockets:
            self._sockets[endpoint] = self._context.socket(zmq.DEALER)
            self._connect(self._sockets[endpoint], endpoint)
        request = request or secrets.randbits(63) + 1
        # Block traffic shows grants; a ticket is for services alone.
        ticket = b"" if to.startswith("storage/") else self.ticket
        header = [1, kind, request, 0, int(WRITE_SILENCE * 1000), self.name, to, ticket]
        if not to.startswith("storage/"):
            header += self._heads.header(endpoint)
        # Names are bytes that need not be UTF-8; surrogateescape brings them through unchanged.
        frames = [msgpack.packb(header), msgpack.packb(body, unicode_errors="surrogateescape")]
        self._answers[request] = None
        self._sockets[endpoint].send_multipart(frames + ([payload] if payload else []))
        return request

    def _wait(self, endpoint: str, request: int, silence: float = SILENCE) -> tuple[dict, bytes]:
        deadline, socket = time.monotonic() + silence, self._sockets[endpoint]
        while self._answers[request] is None:
            if not socket.poll(max(0, deadline - time.monotonic()) * 1000):
                del self._answers[request]
                self._sockets.pop(endpoint).close()  # with all that was not sent
                raise Unavailable(202, f"{endpoint.partition('#')[0]} does not answer")
            header, *frames = socket.recv_multipart()
            _, kind, answered, _, _, sender, *_ = msgpack.unpackb(header)
            if kind == HEADS_NEWS and sender.startswith("monitor/") and endpoint in self.brokers:
                self._heads.learn(endpoint, msgpack.unpackb(frames[0]))
                self.brokers = self._heads.endpoints(self.brokers)
            if answered in self._answers:
                self._answers[answered] = kind, frames
        kind, frames = self._answers.pop(request)
        body = msgpack.unpackb(frames[0], unicode_errors="surrogateescape")
        if kind == ERROR:
            code = body["code"]
            raise KINDS.get(code, Error)(code, body["text"], body["cause"], body["retry_after_ms"])
        return body, frames[1] if len(frames) > 1 else b""


class _Upload:
    """The blocks of one put, on their way to storage nodes. `encrypts`: also in a plain pool."""

    def __init__(self, client: Client, path: str, mode: int, size: int, block_bytes: int,
                 encrypts: bool = False):
        self.client, self.path, self.encrypts, self.size, self.crc = client, path, encrypts, 0, 0
        key = secrets.token_bytes(32)  # in case the pool is encrypted
        self.plan = client.ask(PLAN, path=path, size=size, block_bytes=block_bytes, key=key,
                               frames=True, encrypts=encrypts)
        self.block_bytes, self.grant = self.plan["block_bytes"], self.plan["grant"]
        self.hint = {"size": size, "block_bytes": self.block_bytes, "mode": mode,
                     "written_ms": time.time_ns() // 1_000_000}
        self.seal: _Seal | None = None
        self.sealed: dict[str, Any] = {}  # the seal of the protocol, without its checksum
        self.stored_crc = 0  # after the encryption; `size` and `crc` are from before it
        if self.plan["wrapped_key"]:
            self._encrypt(key)
        self.compressor: _Compressor | None = None
        if self.plan.get("compress"):
            with contextlib.suppress(ImportError):  # the pool takes ordinary objects too
                self.compressor = _Compressor()
        self._uncut, self._blocks, self._first = bytearray(), 0, b""
        self.renewed = time.monotonic()
        self.overrides: list[dict] = []
        self.writes: dict[int, dict] = {}  # by group
        self.avoided: set[int] = set()  # nodes that failed

    def _encrypt(self, key: bytes) -> None:
        """Storage nodes see no content. A block then holds less of it."""
        framed = self.plan.get("frames", False)
        self.seal = _Seal(self.path, AES_GCM, key, self.plan["object"], framed)
        self.sealed = {"cipher": AES_GCM, "key": self.plan["wrapped_key"], "framed": framed}
        self.block_bytes = self.block_bytes // PART_BYTES * self.seal.part_content

    def _names(self) -> dict:
        """What the first block tells a rebuild."""
        size = self.size if self.compressor else self.hint["size"]
        if self.seal and size != UNKNOWN:
            size = self.seal.stored_size(size)
        hint = self.hint | {"size": size, "seal": self.sealed}
        if not self.seal or self.encrypts:  # only the key of a pool hides the path
            return {"path_hint": self.path, "file_hint": hint}
        return {"file_hint": hint | {"sealed_path": self.plan.get("sealed_path", b"")}}

    def cut(self, data: bytes, is_last: bool = False) -> Iterator[tuple[int, bytes]]:
        """Takes content, and yields the blocks for store() and add(), each with its index."""
        if self.compressor:
            self.renew()  # much content may fit into one block
            data = self.compressor.take(data, is_last)
        self._uncut += data
        while len(self._uncut) >= (1 if is_last else self.block_bytes):
            block, index = bytes(memoryview(self._uncut)[:self.block_bytes]), self._blocks
            del self._uncut[:len(block)]
            self._blocks += 1
            if self.compressor and index == 0:
                self._first = block
                self._count(block, self.seal.encrypt_block(0, block) if self.seal else block)
            else:
                yield index, block

    def finish(self, sender: Client) -> None:
        """After the last add(). A compressed first block has waited for the final sizes."""
        if self.compressor:
            if self.compressor.compression:
                self.sealed["compression"] = self.compressor.compression
            self._place(0, *self.store(sender, 0, self._first)[:2])

    def fields(self) -> dict:
        """What the commit says about the blocks that were added."""
        layout = {"object": self.plan["object"], "block_bytes": self.plan["block_bytes"],
                  "groups": [route["group"] for route in self.plan["groups"]],
                  "overrides": sorted(self.overrides, key=lambda each: each["index"])}
        writes = [write | {"nodes": sorted(write["nodes"])} for write in self.writes.values()]
        content = self.compressor or self
        seal = self.sealed | {"crc32c": self.stored_crc} if self.sealed else {}
        return {"size": content.size, "crc32c": content.crc, "grant": self.grant, "layout": layout,
                "writes": writes, "seal": seal}

    def store(self, sender: Client, index: int, block: bytes) -> tuple[dict, set[int], bytes]:
        """Stores a block over the sockets of `sender`. Returns its route, who holds it, and the
        bytes that they hold. An index must never get other content, because of the nonces."""
        block = self.seal.encrypt_block(index, block) if self.seal else block
        route = self.plan["groups"][index % len(self.plan["groups"])]
        patience = time.monotonic() + self.client.timeout  # with nodes that are busy
        for attempt in itertools.count(1):
            chain = [{"node": m["node"], "endpoint": m["endpoint"]} for m in route["members"]
                     if m["up"] and not m["leaving"] and m["node"] not in self.avoided]
            try:
                return route, self._write(sender, route, chain, index, block), block
            except Error as error:
                denied = isinstance(error, Denied) and error.cause.get("reason") != "expired"
                may_wait = error.code == BUSY and time.monotonic() < patience
                if denied or attempt >= ATTEMPTS and not may_wait:
                    raise
                if error.code in NODE_FAILED and chain:
                    self.avoided.add(int(error.cause.get("node", chain[0]["node"])))
                time.sleep(max(error.wait_ms / 1000, 0.1))
            again = self.client.ask(PLAN, path=self.path, size=self.hint["size"], grant=self.grant,
                                    block_bytes=self.hint["block_bytes"],
                                    object=self.plan["object"], avoid=sorted(self.avoided))
            self.grant, route = again["grant"], again["groups"][index % len(again["groups"])]

    def add(self, block: bytes, route: dict, nodes: set[int], stored: bytes) -> None:
        """Makes a stored block the next one of the file."""
        self._place(self.size // self.block_bytes, route, nodes)
        self._count(block, stored)

    def _count(self, block: bytes, stored: bytes) -> None:
        self.size, self.crc = self.size + len(block), crc32c(block, self.crc)
        self.stored_crc = crc32c(stored, self.stored_crc) if self.seal else self.crc

    def _place(self, index: int, route: dict, nodes: set[int]) -> None:
        group = route["group"]
        if group != self.plan["groups"][index % len(self.plan["groups"])]["group"]:
            self.overrides.append({"index": index, "group": group})
        write = self.writes.setdefault(
            group, {"group": group, "epoch": route["epoch"], "nodes": nodes})
        write["epoch"] = min(write["epoch"], route["epoch"])
        write["nodes"] &= nodes

    def _write(self, sender: Client, route: dict, chain: list, index: int, block: bytes) -> set:
        """Sends the block to the first of the chain, which hands it on; returns who holds it."""
        if not chain:
            raise Unavailable(200, f"no node of group {route['group']} can be written to")
        endpoint, to = chain[0]["endpoint"], f"storage/{chain[0]['node']}"
        body = {"object": self.plan["object"], "index": index, "group": route["group"],
                "epoch": route["epoch"], "upload": secrets.randbits(63) + 1,
                "capacity": len(block), "chain": chain[1:]}
        if index == 0:  # of which the namespace can be made anew when all heads are lost
            body |= self._names()
        waiting: list[int] = []
        try:
            for offset in range(0, len(block), PART_BYTES):
                self.renew()
                part, last = block[offset:offset + PART_BYTES], offset + PART_BYTES >= len(block)
                message = body | {"offset": offset, "last": last, "crc32c": crc32c(part),
                                  "grant": self.grant}
                waiting.append(sender._send(endpoint, to, WRITE, message, part))
                while len(waiting) >= WINDOW or (last and waiting):
                    reply, _ = sender._wait(endpoint, waiting.pop(0), WRITE_SILENCE)
        finally:
            for request in waiting:
                del sender._answers[request]
        if not reply["durable"] or reply["crc32c"] != crc32c(block):
            raise Corrupt(401, f"{self.path}: block {index} was not stored as it was sent")
        return set(reply["nodes"])

    def renew(self) -> None:
        """Tells that the upload goes on, in time: one that is silent is given up."""
        if time.monotonic() - self.renewed < self.plan["lease_ms"] / 3000:
            return
        reply = self.client.ask(RENEW, objects=[self.plan["object"]], grants=[self.grant])
        if reply["lost"]:
            raise Error(308, f"{self.path}: the cluster has given this upload up; start it again")
        self.grant = reply["grants"][0] if reply["grants"] else self.grant
        self.renewed = time.monotonic()


def _settings(config: str | None, needed: bool = True) -> dict:
    home = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    usual = filter(os.path.exists, [f"{home}/zdfs/client.conf", "/etc/zdfs/client.conf"])
    if not (path := config or os.environ.get("DFS_CONFIG") or next(usual, None)) and needed:
        raise Error(602, "no cluster is known; run dfsctl connect ADDRESS, or set DFS_CONFIG")
    with open(path or os.devnull, encoding="utf-8-sig") as file:
        try:
            return tomllib.loads(file.read())
        except ValueError as error:
            raise Error(602, f'{path}: {error}; write each setting as key = "value"') from None


def connect(config: str | None = None, user: str | None = None) -> Client:
    """A client with the settings of dfsctl: in `config`, $DFS_CONFIG, ~/.config/zdfs or /etc/zdfs.
    `user` logs in on the terminal; else DFS_TICKET has a ticket of `dfsctl token create`."""
    settings = _settings(config)
    brokers = settings.get("broker", "tcp://127.0.0.1:7000")
    client = Client([brokers] if isinstance(brokers, str) else brokers,
                    settings.get("cluster-key", ""),
                    base64.urlsafe_b64decode(os.environ.get("DFS_TICKET", "").strip() + "=="),
                    find_heads=settings.get("find-heads", True),
                    state_directory=settings.get("ticket-dir", ""))
    if user:
        client.login(user, getpass.getpass(f"Password of {user}: "))
    return client


def _get(client: Client, remote: str, local: str) -> None:
    """To a file that is there whole or not at all."""
    if local == "-":
        client.get(remote, sys.stdout.buffer)
        return
    part = f"{local}.zdfs-part"
    try:
        with open(part, "wb", opener=lambda *how: os.open(*how, 0o600)) as file:
            info = client.get(remote, file)
        time_ns = info["modified_ms"] * 1_000_000 + info.get("modified_ns", 0)
        os.umask(umask := os.umask(0o077))
        allowed = ~info.get("list_bits", 0) & (0o777 if info.get("mode_known") else 0o777 & ~umask)
        with contextlib.suppress(PermissionError):  # on a share all files may belong to root
            os.chmod(part, info["mode"] & allowed)
            os.utime(part, ns=(time_ns, time_ns))
        os.replace(part, local)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(part)


def _put(client: Client, local: str, remote: str) -> None:
    with sys.stdin.buffer if local == "-" else open(local, "rb") as file:
        about = os.fstat(file.fileno())
        kept = () if local == "-" else (about.st_mode & 0o777, 0, UNKNOWN, about.st_mtime_ns)
        client.put(file, remote, *kept)


def _list(client: Client, path: str) -> None:
    for entry in client.listdir(path):
        print(f"{entry['info']['size']:>15}  {entry['name']}{'/' * (entry['info']['type'] == 2)}")


def _watch(client: Client, since: str) -> None:
    for _, events in client.watch(int(since)):
        print(*map(json.dumps, events), sep="\n", flush=True)


COMMANDS = {  # name: what it does, of which arguments, for people
    "list": (_list, ["PATH"], "print the entries of a directory"),
    "put": (_put, ["LOCAL", "REMOTE"], "store a file; - is stdin"),
    "get": (_get, ["REMOTE", "LOCAL"], "fetch a file; - is stdout"),
    "stat": (lambda client, path: print(json.dumps(client.stat(path))), ["PATH"],
             "print what is known of a file or directory, as JSON"),
    "mkdir": (Client.mkdir, ["PATH"], "make a directory"),
    "rm": (Client.remove, ["PATH"], "remove a file or an empty directory"),
    "mv": (Client.rename, ["OLD", "NEW"], "rename, replacing a file that has the new name"),
    "watch": (_watch, ["SINCE"], "print all changes after that of index SINCE, as JSON, for ever"),
}


def main(connect: Callable[[str | None, str | None], Client] = connect) -> None:
    sys.stdout.reconfigure(errors="surrogateescape")
    parser = argparse.ArgumentParser(description="Files of a ZDFS cluster, without dfsctl.")
    parser.add_argument("--version", action="version", version=f"zdfs.py {__version__}")
    parser.add_argument("--config", help="settings of dfsctl; by default those that dfsctl finds")
    parser.add_argument("--user", help="log in as this user; else $DFS_TICKET says who asks")
    commands = parser.add_subparsers(required=True, metavar="COMMAND", dest="command")
    for name, (_, words, about) in COMMANDS.items():
        command = commands.add_parser(name, help=about, description=about)
        for word in words:
            command.add_argument(word)
    options = vars(parser.parse_args())
    run, words, _ = COMMANDS[options["command"]]
    try:
        with contextlib.closing(connect(options["config"], options["user"])) as client:
            run(client, *(options[word] for word in words))
    except (Error, OSError) as error:
        sys.exit(f"zdfs.py: {f'error {error.code}: ' if isinstance(error, Error) else ''}{error}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
