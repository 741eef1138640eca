"""Keeps fsspec from taking a name that exists for a pattern.

fsspec expands each path that has *, ? or [, and some versions expand the matches again. So its
functions get a view of the files in which these signs of real names are masked."""
from __future__ import annotations

import glob
import os
import re
from typing import Any, Callable

from fsspec.spec import AbstractFileSystem  # type: ignore

from .lines import Fields

# No name has these surrogates: those of bytes that are not UTF-8 begin at 0xDC80.
MASKS = {ord(sign): 0xD800 + ord(sign) for sign in "*?["}
SIGNS = {mask: sign for sign, mask in MASKS.items()}
TARGET = "/\ud800"  # stands for the target of a copy, which may be in another file system


def has_signs(paths: Any) -> bool:
    return any(glob.has_magic(str(each)) for each in _list_of(paths))


def unmasked(path: str) -> str:
    return path.translate(SIGNS)


def _list_of(paths: Any) -> list[Any]:
    return list(paths) if isinstance(paths, (list, tuple, set)) else [paths]


def _masked_pattern(pattern: str) -> str:
    """[[] and [*] match one sign of a name, and so does a [ that nothing closes."""
    return re.sub(r"\[([^/]+?)\]|\[", lambda found: f"[{found[1].translate(MASKS)}]" if found[1]
                  else found[0].translate(MASKS), pattern)


class MaskedView(AbstractFileSystem):  # type: ignore[misc]
    """The names of `fs`. `has_name` says whether a path exists, also as a link to nothing.

    With `patterns` True, a path with signs is a pattern, and with False a name, whatever exists."""

    cachable = False
    root_marker = "/"

    def __init__(self, fs: AbstractFileSystem, has_name: Callable[[str], bool],
                 patterns: bool | None = None):
        super().__init__()
        self._fs, self._has_name = fs, has_name
        self._is_name = has_name if patterns is None else lambda _: not patterns
        self._pairs: list[tuple[str, str]] = []
        self._target_is_directory = False

    def masked(self, path: Any) -> Any:
        """Masks the names of a path from the root on, as far as they are names. Takes lists too."""
        if isinstance(path, (list, tuple, set)):
            return [self.masked(each) for each in path]
        slash = "/" if os.fspath(path).endswith("/") else ""
        names = self._fs._strip_protocol(path).rstrip("/").split("/")
        literal = 0
        while literal < len(names) and (not glob.has_magic(names[literal])
                                        or self._is_name("/".join(names[:literal + 1]))):
            literal += 1
        return "/".join([*(name.translate(MASKS) for name in names[:literal]),
                         *map(_masked_pattern, names[literal:])]) + slash

    def pairs(self, source: Any, target: Any, target_is_directory: bool,
              *arguments: Any, **options: Any) -> list[tuple[str, str]]:
        """Each source with its target, as copy() of fsspec chooses them."""
        self._pairs, self._target_is_directory = [], target_is_directory
        if isinstance(target, list):
            self.copy(self.masked(source), target, *arguments, **options)
            return self._pairs
        self.copy(self.masked(source), TARGET + "/" * target.endswith("/"), *arguments, **options)
        return [(old, target.rstrip("/") + new.removeprefix(TARGET)) for old, new in self._pairs]

    def cp_file(self, path1: str, path2: str, **_: Any) -> None:
        self._pairs.append((unmasked(path1), unmasked(path2)))

    def get_file(self, rpath: str, lpath: Any, **options: Any) -> None:
        self._fs.get_file(unmasked(rpath), unmasked(lpath) if isinstance(lpath, str) else lpath,
                          **options)

    def ls(self, path: str, detail: bool = True, **_: Any) -> list[Any]:
        found = [each | {"name": each["name"].translate(MASKS)}
                 for each in self._fs.ls(unmasked(path), detail=True)]
        return found if detail else [each["name"] for each in found]

    def info(self, path: str, **_: Any) -> Fields:
        info: Fields = self._fs.info(unmasked(path))
        return info | {"name": info["name"].translate(MASKS)}

    def exists(self, path: str, **_: Any) -> bool:
        return self._has_name(unmasked(path))

    def isfile(self, path: str) -> bool:
        return bool(self._fs.isfile(unmasked(path)))

    def isdir(self, path: str) -> bool:
        if path.rstrip("/") == TARGET:
            return self._target_is_directory
        return bool(self._fs.isdir(unmasked(path)))
