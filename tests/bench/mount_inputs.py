"""What the rows of the mount's benchmark read: one tree of C headers, in several forms.

Each form is made at its first use. All are in memory, so that only the subject uses the disk.
"""
import functools
import io
import json
import os
import shutil
import sys
import tarfile
from pathlib import Path

from measures import output_of
from mount_timer import make_files
from support import MIB, Failed

INCLUDE = Path("/usr/include")
MODIFIED = 1_600_000_000
HEADERS_PER_OBJECT = 12
HEADERS_PER_PACKAGE = 30
# The settings of the machine and of its user must not change the work.
GIT = ("env GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 git -c gc.auto=0 "
       "-c maintenance.auto=false -c user.name=bench -c user.email=bench@localhost")


def first_headers(count: int) -> list[Path]:
    """The kernel's headers come first, because every machine has them. The rest follow by path."""
    found = [Path(folder, name).relative_to(INCLUDE) for folder, _, names in os.walk(INCLUDE)
             for name in names if name.endswith(".h") and not Path(folder, name).is_symlink()]
    if not found:
        raise Failed(f"there are no headers in {INCLUDE}; install libc6-dev")
    return sorted(found, key=lambda path: (path.parts[0] != "linux", path.parts))[:count]


def groups_of(paths: list[Path], size: int) -> list[list[Path]]:
    return [paths[first:first + size] for first in range(0, len(paths), size)]


def commit_all(directory: Path) -> None:
    output_of("sh", "-ec", f"cd {directory}; {GIT} init -q; {GIT} add .; {GIT} commit -qm all; "
                           f"{GIT} repack -adq")


class Inputs:
    def __init__(self, directory: str, count: int) -> None:
        self.directory = Path(directory)
        self.count = count

    @functools.cached_property
    def headers(self) -> list[Path]:
        headers = first_headers(self.count)
        size = sum((INCLUDE / header).stat().st_size for header in headers)
        print(f"The tree has {len(headers)} headers in {len({each.parent for each in headers})} "
              f"directories, {size / MIB:.1f} MiB.", file=sys.stderr)
        return headers

    @functools.cached_property
    def tree(self) -> Path:
        tree = self.directory / "tree"
        for header in self.headers:
            (tree / header).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(INCLUDE / header, tree / header)
            os.utime(tree / header, (MODIFIED, MODIFIED))
        return tree

    @functools.cached_property
    def archive(self) -> Path:
        """It unpacks to the directory `tree`."""
        path = self.directory / "tree.tar"
        with tarfile.open(path, "w", format=tarfile.GNU_FORMAT) as archive:
            archive.add(self.tree, "tree")
        return path

    @functools.cached_property
    def repository(self) -> Path:
        path = self.directory / "repository"
        shutil.copytree(self.tree, path)
        commit_all(path)
        return path

    @functools.cached_property
    def makefile(self) -> Path:
        """It makes empty files in `objects`. Each depends on some headers in `tree`."""
        groups = groups_of(self.headers, HEADERS_PER_OBJECT)
        lines = ["all: " + " ".join(f"objects/{number}.o" for number in range(len(groups)))]
        for number, group in enumerate(groups):
            lines += [f"objects/{number}.o: " + " ".join(f"tree/{header}" for header in group),
                      "\ttouch $@"]
        path = self.directory / "Makefile"
        path.write_text("\n".join(lines) + "\n")
        return path

    @property
    def npm_install(self) -> str:
        return ("npm install --offline --no-audit --no-fund --no-update-notifier --ignore-scripts "
                f"--cache {self.directory}/npm-cache")

    @functools.cached_property
    def package_json(self) -> Path:
        """It depends on tarballs, which share the headers. A first install fills npm's cache."""
        groups = groups_of(self.headers, HEADERS_PER_PACKAGE)
        dependencies = {f"part-{number}": f"file:{self.package(f'part-{number}', group)}"
                        for number, group in enumerate(groups)}
        path = self.directory / "project" / "package.json"
        path.parent.mkdir(exist_ok=True)
        path.write_text(json.dumps({"private": True, "dependencies": dependencies}))
        output_of("sh", "-ec", f"cd {path.parent}; {self.npm_install}")
        return path

    def package(self, name: str, headers: list[Path]) -> Path:
        path = self.directory / f"{name}.tgz"
        description = json.dumps({"name": name, "version": "1.0.0"}).encode()
        entry = tarfile.TarInfo("package/package.json")
        entry.size = len(description)
        with tarfile.open(path, "w:gz", compresslevel=1) as archive:
            archive.addfile(entry, io.BytesIO(description))
            for header in headers:
                archive.add(self.tree / header, f"package/{header}")
        return path

    def large_repository(self, files: int) -> Path:
        """Has files of 4 KiB, 20 in each directory."""
        path = self.directory / "large-repository"
        for number in range(max(1, files // 20)):
            (path / str(number // 50)).mkdir(parents=True, exist_ok=True)
            make_files(f"{path}/{number // 50}/{number % 50}", 20)
        commit_all(path)
        return path
