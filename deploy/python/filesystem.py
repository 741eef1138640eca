"""The file system of fsspec for zdfs://, through which pandas, pyarrow and Dask reach a cluster."""
from __future__ import annotations

import contextlib
import datetime
import errno
import functools
import os
import posixpath
import secrets
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, Callable, Iterator, TypeVar

from fsspec.callbacks import NoOpCallback  # type: ignore
from fsspec.implementations.local import LocalFileSystem  # type: ignore
from fsspec.spec import AbstractBufferedFile, AbstractFileSystem  # type: ignore

from . import zdfs as core
from .client import Client
from .lines import Fields, in_order
from .patterns import MaskedView, has_signs, unmasked
from .settings import connect
from .transfers import DIRECTORY, FILE, LINK, Draft, Version, following, resolved

T = TypeVar("T")

SET_ATTRIBUTES, TIME_OF_CHANGE, TOO_LARGE = 210, -2**63, 101
TYPES = {FILE: "file", DIRECTORY: "directory", LINK: "link"}
ERRNOS = {300: errno.ENOENT, 301: errno.EEXIST, 302: errno.ENOTDIR, 303: errno.EISDIR,
          304: errno.ENOTEMPTY, 306: errno.ELOOP, 400: errno.ENOSPC, 405: errno.EDQUOT,
          500: errno.EACCES, 501: errno.EACCES}
OPTIONS = ("config", "user", "password", "broker", "cluster_key", "ticket", "timeout", "jobs",
           "find_heads")
NO_SUCH_NAME = (100, 300, 302, 305, 306, 500)  # too long, not found, below a file, or forbidden


@contextlib.contextmanager
def _os_errors(path: str) -> Iterator[None]:
    """fsspec expects FileNotFoundError and its kin. Unavailable stays: walk() and glob() skip a
    directory after any OSError, and a data set would silently lack files."""
    try:
        yield
    except core.Error as error:
        if error.code not in ERRNOS:
            raise
        raise OSError(ERRNOS[error.code], str(error).removesuffix(f": {path}"), path) from error


@contextlib.contextmanager
def _hint_at_glob(paths: Any, glob: bool) -> Iterator[None]:
    try:
        yield
    except FileNotFoundError as error:
        if not glob and has_signs(paths):
            error.strerror = f"{error.strerror}; if it is a pattern, add glob=True"
        raise


def _described(path: str, info: Fields) -> Fields:
    return {"name": path, "size": info["size"], "type": TYPES.get(info["type"], "other"),
            "islink": info["type"] == LINK, "created": info["created_ms"] / 1000,
            "mtime": info["modified_ms"] / 1000,
            **{key: info[key] for key in ("mode", "uid", "gid", "ino", "version")}}


def _directories_above(path: str) -> Iterator[str]:
    while path != (path := posixpath.dirname(path)):
        yield path


class _Batch:
    """Runs the files of one put() or get() on threads. Its end waits for all of them."""

    def __init__(self, jobs: int):
        self._jobs, self._pool = jobs, ThreadPoolExecutor(jobs, "zdfs-files")
        self._running: list[Future[None]] = []

    def add(self, work: Callable[[], None]) -> None:
        if len(self._running) >= 2 * self._jobs:
            self._running.pop(0).result()
        self._running.append(self._pool.submit(work))

    def __enter__(self) -> _Batch:
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        self._pool.shutdown(cancel_futures=kind is not None)
        if kind is None:
            for future in self._running:
                future.result()


class ZDFSFileSystem(AbstractFileSystem):  # type: ignore[misc]
    """zdfs:///data/a.csv and zdfs://data/a.csv both name /data/a.csv of one cluster.

    The options are the arguments of zdfs.connect(). A pickle has only the options, so another
    process finds the rest in its own settings. Writes make missing directories."""

    protocol = "zdfs"
    root_marker = "/"

    def __init__(self, **options: Any):
        super().__init__(**options)
        self._options = {key: options[key] for key in OPTIONS if key in options}

    @functools.cached_property
    def client(self) -> Client:
        """Made at the first use: the scheduler of Dask loads a pickle, and needs no settings."""
        return connect(**self._options)

    @classmethod
    def _strip_protocol(cls, path: Any) -> Any:
        if isinstance(path, list):
            return [cls._strip_protocol(each) for each in path]
        return posixpath.normpath("/" + super()._strip_protocol(path).lstrip("/"))

    def _call(self, path: Any, call: Callable[[str], T]) -> T:
        path = self._strip_protocol(path)
        with _os_errors(path):
            return following(self.client, path, call)

    def _entry(self, path: str) -> str:
        """Follows the links above a name, and not the name itself."""
        parent, name = posixpath.split(self._strip_protocol(path))
        return posixpath.join(resolved(self.client, parent), name)

    def _place(self, path: str) -> str:
        """Where a write to `path` goes. The directories above it exist afterwards."""
        parent = posixpath.dirname(place := resolved(self.client, path))
        try:
            self.client.stat(parent)
        except core.NotFound:
            self.client.mkdir(parent, parents=True)
        return place

    # --- patterns: a name that exists is none ---

    def _has_name(self, path: str) -> bool:
        try:
            self.client.stat(self._entry(path))
        except core.Error as error:
            if error.code not in NO_SUCH_NAME:
                raise
            return False
        return True

    def _view(self, patterns: bool | None = None) -> MaskedView:
        return MaskedView(self, self._has_name, patterns)

    def glob(self, path: str, *arguments: Any, **options: Any) -> Any:
        view = self._view()
        found = view.glob(view.masked(path), *arguments, **options)
        if not isinstance(found, dict):
            return sorted(map(unmasked, found))
        return {name: info | {"name": name} for name, info
                in sorted((unmasked(name), info) for name, info in found.items())}

    def expand_path(self, path: Any, *arguments: Any, **options: Any) -> list[str]:
        if not has_signs(path) or options.get("assume_literal"):
            return list(super().expand_path(path, *arguments, **options))
        return self._expanded(self._view(), path, *arguments, **options)

    def _expanded(self, view: MaskedView, path: Any, *arguments: Any, **options: Any) -> list[str]:
        try:
            return sorted(map(unmasked, view.expand_path(view.masked(path), *arguments, **options)))
        except FileNotFoundError:  # it would show the masks
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path) from None

    def _pairs(self, view: MaskedView, source: Any, target: Any,
               **options: Any) -> list[tuple[str, str]]:
        """What a copy from `view` into this file system would copy, and where to."""
        if isinstance(target, list):
            target, is_directory = self._strip_protocol(target), False
        else:
            is_directory = self.isdir(target)
            target = self._strip_protocol(target) + "/" * os.fspath(target).endswith("/")
        try:
            return view.pairs(source, target, is_directory, **options)
        except FileNotFoundError:  # it would show the masks
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), source) from None

    # --- names ---

    def info(self, path: str, **_: Any) -> Fields:
        path = self._strip_protocol(path)
        info = self._call(path, self.client.stat)
        if info["type"] != LINK:
            return _described(path, info)
        with _os_errors(path):
            info = self.client.stat(resolved(self.client, path))
        return _described(path, info) | {"islink": True}

    def ls(self, path: str, detail: bool = True, **_: Any) -> list[Any]:
        path = self._strip_protocol(path)
        try:
            entries = self._call(path, lambda place: list(self.client.listdir(place)))
        except NotADirectoryError:
            return [self.info(path) if detail else self.info(path)["name"]]
        found = [_described(posixpath.join(path, each["name"]), each["info"]) for each in entries]
        if not detail:
            return [each["name"] for each in found]
        # A link to a directory stays a link, so a walk ends.
        return [self.info(each["name"]) if each["islink"] and self._leads_to_file(each["name"])
                else each for each in found]

    def _leads_to_file(self, link: str) -> bool:
        try:
            return self.isfile(link)
        except OSError:
            return False

    def _type(self, path: str) -> str | None:
        """fsspec would take every error for a missing file."""
        try:
            return str(self.info(path)["type"])
        except (FileNotFoundError, NotADirectoryError):
            return None

    def exists(self, path: str, **_: Any) -> bool:
        return self._type(path) is not None

    def isdir(self, path: str) -> bool:
        return self._type(path) == "directory"

    def isfile(self, path: str) -> bool:
        return self._type(path) == "file"

    def created(self, path: str) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(self.info(path)["created"], datetime.timezone.utc)

    def modified(self, path: str) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(self.info(path)["mtime"], datetime.timezone.utc)

    def mkdir(self, path: str, create_parents: bool = True, **_: Any) -> None:
        if create_parents:
            self.makedirs(self._parent(path), exist_ok=True)
        self._call(path, self.client.mkdir)

    def makedirs(self, path: str, exist_ok: bool = False) -> None:
        if not exist_ok:
            self.mkdir(path)
        elif not self.isdir(path):
            self._call(path, functools.partial(self.client.mkdir, parents=True))

    def touch(self, path: str, truncate: bool = True, **_: Any) -> None:
        if truncate or not self.exists(path):
            self.pipe_file(path, b"")
        else:
            self._call(path, lambda place: self.client.ask(
                SET_ATTRIBUTES, path=place, set_modified=True, modified_ns=TIME_OF_CHANGE))

    def rmdir(self, path: str) -> None:
        if self.info(path)["type"] != "directory":
            raise OSError(errno.ENOTDIR, os.strerror(errno.ENOTDIR), path)
        self.rm_file(path)

    def rm_file(self, path: str) -> None:
        with _os_errors(path):
            self.client.remove(self._entry(path))

    def rm(self, path: str | list[str], recursive: bool = False,
           maxdepth: int | None = None, *, glob: bool = False) -> None:
        """Each path is a name, or with `glob` a pattern, whatever exists."""
        with _hint_at_glob(path, glob):
            self._rm(self._view(glob), path, recursive, maxdepth)

    def _rm(self, view: MaskedView, path: Any, recursive: bool, maxdepth: int | None) -> None:
        if maxdepth is not None:
            self._remove_if_empty(self._expanded(view, path, recursive=recursive,
                                                 maxdepth=maxdepth))
            return
        paths = self._strip_protocol(path if isinstance(path, list) else [path])
        named = {found for each in paths for found in
                 (self._expanded(view, each) if has_signs(view.masked(each)) else [each])}
        for each in sorted(named, reverse=True):  # the entries of a directory before it
            with _os_errors(each):
                self._remove(self._entry(each), recursive)

    def _remove(self, path: str, recursive: bool) -> None:
        try:
            self.client.remove(path, recursive)
        except core.Error as error:
            if error.code != TOO_LARGE or not recursive:  # for the heads to check in one step
                raise
            for entry in list(self.client.listdir(path)):
                self._remove(posixpath.join(path, entry["name"]), recursive)
            self.client.remove(path)

    def copy(self, path1: Any, path2: Any, recursive: bool = False, maxdepth: int | None = None,
             on_error: str | None = None, **options: Any) -> None:
        if not has_signs(path1):
            super().copy(path1, path2, recursive=recursive, maxdepth=maxdepth, on_error=on_error,
                         **options)
            return
        for pair in self._pairs(self._view(), path1, path2, recursive=recursive, maxdepth=maxdepth):
            try:
                self.cp_file(*pair)
            except FileNotFoundError:
                if on_error == "raise" or on_error is None and not recursive:
                    raise

    def cp_file(self, path1: str, path2: str, **_: Any) -> None:
        if self.isdir(path1):
            self.makedirs(path2, exist_ok=True)
            return
        with _os_errors(target := self._strip_protocol(path2)):
            source = self._call(path1, lambda place: resolved(self.client, place))
            self._call(source, self.client.stat)  # before directories are made
            self.client.copy(source, self._place(target))

    def mv(self, path1: Any, path2: Any, recursive: bool = False, maxdepth: int | None = None,
           *, glob: bool = False, **options: Any) -> None:
        """Each source is a name, or with `glob` a pattern, whatever exists. One name moves in one
        step. Of patterns and lists, each file does."""
        with _hint_at_glob(path1, glob):
            self._mv(self._view(glob), path1, path2, recursive, maxdepth)

    def _mv(self, view: MaskedView, path1: Any, path2: Any, recursive: bool,
            maxdepth: int | None) -> None:
        if isinstance(path1, list) and isinstance(path2, list) and len(path1) == len(path2) and (
                maxdepth is None and not has_signs(view.masked(path1))):
            self._move(list(zip(self._strip_protocol(path1), path2)), with_trees=True)
            return
        if isinstance(path1, list) or isinstance(path2, list) or maxdepth is not None or (
                has_signs(view.masked(path1))
                or str(path1).endswith("/") and self.isdir(path2)):
            self._move(self._pairs(view, path1, path2, recursive=recursive, maxdepth=maxdepth))
            return
        source, target = self._strip_protocol(path1), self._strip_protocol(path2)
        if source == target:
            return
        if self.isdir(target) or str(path2).endswith("/") and not self.isdir(source):
            target = posixpath.join(target, posixpath.basename(source))
        with _os_errors(source):
            self.client.stat(source := self._entry(source))  # before directories are made
            self.makedirs(self._parent(target), exist_ok=True)
            self.client.rename(source, self._entry(target))

    def _move(self, pairs: list[tuple[str, str]], with_trees: bool = False) -> None:
        """Renames each file. A directory goes only if nothing is left in it. `with_trees` renames
        a directory too, unless its entries have pairs of their own."""
        parents = {parent for old, _ in pairs for parent in _directories_above(old)}
        directories: dict[str, str] = {}
        files: dict[str, str] = {}
        for old, new in pairs:
            with _os_errors(old):
                if not files.keys().isdisjoint(_directories_above(old)):  # a link moves itself
                    continue
                source, target = self._entry(old), self._entry(new)
                is_directory = self.client.stat(source)["type"] == DIRECTORY
            stays = is_directory and (not with_trees or old in parents)
            (directories if stays else files)[source] = target
        taken = set(files)
        for source, target in files.items():
            if target in taken and target != source:
                raise OSError(errno.EEXIST, "the move would overwrite one of its own files", target)
            taken.add(target)
        for target in directories.values():
            self.makedirs(target, exist_ok=True)
        for parent in {posixpath.dirname(target) for target in files.values()}:
            self.makedirs(parent, exist_ok=True)
        for source, target in files.items():
            with _os_errors(source):
                if source != target:
                    self.client.rename(source, target)
        self._remove_if_empty(sorted(directories.keys() - directories.values()))

    def _remove_if_empty(self, paths: list[str]) -> None:
        for each in reversed(paths):
            try:
                self.rm_file(each)
            except OSError as error:
                if error.errno != errno.ENOTEMPTY:  # it has entries that stay
                    raise

    # --- content ---

    def _open(self, path: str, mode: str = "rb", block_size: int | None = None,
              autocommit: bool = True, cache_options: Fields | None = None, **options: Any) -> Any:
        path = self._strip_protocol(path)
        if mode in ("rb", "wb", "xb"):
            return ZDFSFile(self, path, mode, block_size, autocommit, cache_options=cache_options,
                            **options)
        if not autocommit:
            raise NotImplementedError(f"a transaction takes the modes w and x, not {mode}")
        with _os_errors(path):
            return self.client.open(path if "r" in mode else self._place(path), mode)

    def _version(self, path: str) -> Version:
        return self._call(path, lambda place: Version(self.client, place))

    def cat_file(self, path: str, start: int | None = None, end: int | None = None,
                 **_: Any) -> bytes:
        version = self._version(path)
        with _os_errors(path):
            return version.read(*slice(start, end).indices(version.size)[:2])

    def cat_ranges(self, paths: list[str], starts: Any, ends: Any, max_gap: int | None = None,
                   on_error: str = "return", **_: Any) -> list[Any]:
        starts, ends = (each if isinstance(each, list) else [each] * len(paths)
                        for each in (starts, ends))

        def read(path: str, start: int | None, end: int | None) -> bytes | Exception:
            try:
                return self.cat_file(path, start, end)
            except (OSError, core.Error) as error:
                if on_error != "return":
                    raise
                return error
        works = [functools.partial(read, *each) for each in zip(paths, starts, ends, strict=True)]
        with ThreadPoolExecutor(self.client.jobs, "zdfs-files") as pool:
            return list(in_order(pool.submit, works, 2 * self.client.jobs))

    def pipe_file(self, path: str, value: bytes, mode: str = "overwrite", **_: Any) -> None:
        with self.open(path, "xb" if mode == "create" else "wb") as file:
            file.write(value)

    def put(self, lpath: Any, rpath: Any, recursive: bool = False, callback: Any = None,
            maxdepth: int | None = None, **options: Any) -> None:
        callback = callback or NoOpCallback()
        local = MaskedView(LocalFileSystem(), os.path.lexists)
        sources = lpath if isinstance(lpath, list) else [lpath]
        with _Batch(self.client.jobs) as batch:
            if not has_signs([os.path.abspath(each) for each in sources]):
                super().put(lpath, rpath, recursive=recursive, callback=callback, maxdepth=maxdepth,
                            batch=batch, **options)
                return
            if isinstance(rpath, str) and self.isdir(rpath) and not isinstance(lpath, list) and (
                    os.path.lexists(lpath) and not os.fspath(lpath).endswith("/")):
                # Older versions of fsspec do this for put(), and not for copy().
                rpath = posixpath.join(rpath, os.path.basename(os.path.abspath(lpath)))
                pairs = local.pairs(lpath, rpath, False, recursive=recursive, maxdepth=maxdepth)
            else:
                pairs = self._pairs(local, lpath, rpath, recursive=recursive, maxdepth=maxdepth)
            callback.set_size(len(pairs))
            for source, target in callback.wrap(pairs):
                self.put_file(source, target, batch=batch, **options)

    def put_file(self, lpath: str, rpath: str, callback: Any = None, mode: str = "overwrite",
                 batch: _Batch | None = None, **_: Any) -> None:
        if batch and not self._intrans:
            batch.add(functools.partial(self.put_file, lpath, rpath, callback, mode))
        elif os.path.isdir(lpath):
            self.makedirs(rpath, exist_ok=True)
        else:
            with (open(lpath, "rb") as source,
                  self.open(rpath, "xb" if mode == "create" else "wb") as target):
                _pour(iter(lambda: source.read(core.PART_BYTES), b""), target,
                      os.fstat(source.fileno()).st_size, callback)

    def get(self, rpath: Any, *arguments: Any, **options: Any) -> None:
        with _Batch(self.client.jobs) as batch:
            if has_signs(rpath):
                view = self._view()
                view.get(view.masked(rpath), *arguments, batch=batch, **options)
            else:
                super().get(rpath, *arguments, batch=batch, **options)

    def get_file(self, rpath: str, lpath: Any = None, callback: Any = None, outfile: Any = None,
                 batch: _Batch | None = None, **_: Any) -> None:
        """A local file appears whole or not at all."""
        if batch:
            batch.add(functools.partial(self.get_file, rpath, lpath, callback, outfile))
            return
        outfile = lpath if hasattr(lpath, "write") else outfile
        if outfile is None and self.isdir(rpath):
            os.makedirs(lpath, exist_ok=True)
            return
        version = self._version(rpath)
        with _os_errors(rpath), (_whole_file(os.fspath(lpath)) if outfile is None
                                 else contextlib.nullcontext(outfile)) as target:
            _pour(version.parts(0, version.size), target, version.size, callback)


def _pour(parts: Iterator[bytes], target: Any, size: int, callback: Any) -> None:
    if callback:
        callback.set_size(size)
    for data in parts:
        target.write(data)
        if callback:
            callback.relative_update(len(data))


@contextlib.contextmanager
def _whole_file(path: str) -> Iterator[Any]:
    os.makedirs(folder := os.path.dirname(os.path.abspath(path)), exist_ok=True)
    if os.path.exists(path) and not os.path.isfile(path):  # a device or a pipe stays what it is
        with open(path, "wb") as file:
            yield file
        return
    part = os.path.join(folder, f".zdfs-part-{secrets.token_hex(8)}")
    try:
        with open(part, "xb") as file:
            with contextlib.suppress(OSError):  # a private file stays private
                os.chmod(part, os.stat(path).st_mode & 0o777)
            yield file
        os.replace(part, path)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(part)


class ZDFSFile(AbstractBufferedFile):  # type: ignore[misc]
    """A reader keeps the version that it opened. A writer sends its blocks as they fill, and the
    file changes in one step at close(), or at the end of a transaction."""

    def __init__(self, fs: ZDFSFileSystem, path: str, mode: str, block_size: int | None,
                 autocommit: bool, **options: Any):
        if mode == "rb":
            self._version = fs._version(path)
            self._details = _described(path, self._version.info)
            options["size"] = self._version.size
        else:
            if (kind := fs._type(path)) == "directory" or kind and mode == "xb":
                number = errno.EEXIST if mode == "xb" else errno.EISDIR
                raise OSError(number, os.strerror(number), path)
            with _os_errors(path):
                self._draft = Draft(fs.client, fs._place(path))
            self._expected_version = 0 if mode == "xb" else core.UNKNOWN
        # Older versions of fsspec know no xb.
        super().__init__(fs, path, mode.replace("x", "w"), block_size, autocommit, **options)

    def _fetch_range(self, start: int, end: int) -> bytes:
        with _os_errors(self.path):
            return self._version.read(start, end)

    def _upload_chunk(self, final: bool = False) -> bool:
        with _os_errors(self.path):
            self._draft.write(self.buffer.getvalue())
        if final and self.autocommit:
            self.commit()
        return True

    def commit(self) -> None:
        with _os_errors(self.path):
            self._draft.commit(self._expected_version)

    def discard(self) -> None:
        self._draft.discard()
        self.closed = True

    def __exit__(self, kind: object, *_: object) -> None:
        if kind is not None and self.writable():
            self.discard()
        self.close()

    def __del__(self) -> None:
        if not self.closed and (self.mode == "rb" or self._draft.is_open):
            self.close()
