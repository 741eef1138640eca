"""Tells by a digest whether the sources of a piece have changed.

A piece names its sources by patterns, in which * matches a slash too. A pattern that begins with !
takes files away again.
"""
import fnmatch
import functools
import hashlib
import os
import re

from piece import Piece

NO_SOURCES = {"build", "__pycache__", "node_modules", ".git", ".mypy_cache", ".pytest_cache",
              "record.jsonl"}


def all_files() -> list[str]:
    found = []
    for folder, folders, files in os.walk("."):
        folders[:] = set(folders) - NO_SOURCES
        found += [f"{folder}/{name}"[2:] for name in set(files) - NO_SOURCES]
    return found


@functools.cache
def content_digest(path: str, *_stamp: int) -> str:
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


class Sources:
    """The files below the working directory, at one moment."""

    def __init__(self) -> None:
        self._files: dict[str, str] = {}
        self._changed: dict[str, int] = {}  # when, by path
        self._matches: dict[str, set[str]] = {}
        self._digests: dict[tuple[str, ...], str] = {}
        for path in all_files():
            try:
                status = os.stat(path)
                self._files[path] = content_digest(path, status.st_size, status.st_ctime_ns)
                self._changed[path] = status.st_ctime_ns
            except FileNotFoundError:
                continue  # an editor has removed it meanwhile

    def digest(self, piece: Piece) -> str:
        """It leaves out the seeds, which the name has. So the record can join such pieces."""
        words = (word for word in piece.command if not re.fullmatch(r"\d+\.\.\d+", word))
        return text_digest(self.digest_of(piece.sources), *words)[:10]

    def digest_of(self, patterns: tuple[str, ...]) -> str:
        if patterns not in self._digests:
            self._digests[patterns] = text_digest(
                *(f"{path} {self._files[path]}" for path in sorted(self.files(patterns))))
        return self._digests[patterns]

    def stamps(self, piece: Piece) -> dict[str, int]:
        """Unlike the digest, they also show an edit that was undone."""
        return {path: self._changed[path] for path in self.files(piece.sources)}

    def files(self, patterns: tuple[str, ...]) -> set[str]:
        chosen: set[str] = set()
        for pattern in patterns:
            if pattern.startswith("!"):
                chosen -= self._matching(pattern[1:])
            else:
                chosen |= self._matching(pattern)
        return chosen

    def _matching(self, pattern: str) -> set[str]:
        if pattern in self._files:
            return {pattern}
        if pattern not in self._matches:
            self._matches[pattern] = set(fnmatch.filter(self._files, pattern))
        return self._matches[pattern]


def text_digest(*words: str) -> str:
    return hashlib.sha256(os.fsencode("\0".join(words))).hexdigest()[:24]
