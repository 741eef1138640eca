#!/usr/bin/env python3
"""Makes the tarball for any Linux from a build and from the libraries of this Debian."""
import argparse
import hashlib
import os
import re
import shutil
import tempfile
from pathlib import Path

from debian_tools import owners_of, packaged_library, run, table_of
from tar_files import compress, write_tar

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
PROGRAMS = {"dfsd": "bin", "dfsctl": "bin", "mount.zdfs": "sbin"}
PROCESSORS = {"ld-linux-x86-64.so.2": "x86_64", "ld-linux-aarch64.so.1": "aarch64"}  # by loader
# The programs load the first two by themselves. A name service of the machine may load the others,
# which work only with the C library of their own version.
LOADED_LATER = ("libcrypto.so.3", "libcurl-gnutls.so.4", "libnss_compat.so.2", "libdl.so.2",
                "libpthread.so.0", "libresolv.so.2", "librt.so.1")
# A header of each library whose code is inside the programs.
COMPILED_IN = ("CLI/CLI.hpp", "fmt/core.h", "jemalloc/jemalloc.h", "msgpack.hpp", "rocksdb/db.h",
               "spdlog/spdlog.h", "zmq.hpp")


def checksums(folder: Path) -> str:
    """As sha256sum prints them."""
    return "".join(f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.relative_to(folder)}\n"
                   for file in sorted(folder.rglob("*")) if file.is_file())


def needed_by(file: Path) -> list[str]:
    section = run("readelf", "--dynamic", file)
    if "(RUNPATH)" in section:
        raise SystemExit(f"tarball.py: {file} has a RUNPATH, so it would not search the tarball")
    return re.findall(r"\(NEEDED\).*\[(.+)\]", section)


def write_script(target: Path, text: str) -> None:
    target.write_text(text, encoding="utf-8")
    target.chmod(0o755)


class Tarball:
    def __init__(self, build: Path, scratch: Path):
        self._prefix = scratch / "prefix"
        for component in ("server", "client"):
            run("env", f"DESTDIR={self._prefix}", "cmake", "--install", build, "--strip",
                "--component", component, "--prefix", "/usr")
        self._programs = [self._prefix / "usr" / folder / name for name, folder in PROGRAMS.items()]
        self._loader = Path(run("patchelf", "--print-interpreter", self._programs[0]).strip()).name
        self._processor = PROCESSORS[self._loader]
        self._libraries = self._find_libraries()
        cache = (build / "CMakeCache.txt").read_text(encoding="utf-8")
        version, = re.findall(r"^CMAKE_PROJECT_VERSION:\w+=(.+)", cache, re.M)
        self._top = scratch / "content" / f"zdfs-{version}-linux-{self._processor}"

    def _find_libraries(self) -> dict[str, Path]:
        found: dict[str, Path] = {}
        waiting = {self._loader, *LOADED_LATER}.union(*map(needed_by, self._programs))
        while waiting:
            name = waiting.pop()
            found[name] = packaged_library(Path(f"/usr/lib/{self._processor}-linux-gnu", name))
            waiting |= set(needed_by(found[name])) - found.keys()
        return found

    def _add_libraries(self) -> str:
        """Returns the folder into which they will be installed."""
        folder = self._top / "lib"
        folder.mkdir(parents=True)
        for name, file in self._libraries.items():
            shutil.copy(file, folder / name)
        digest = hashlib.sha256(checksums(folder).encode()).hexdigest()
        return f"/usr/local/lib/zdfs/libraries-{digest[:16]}"

    def _add_programs(self, installed_libraries: str) -> None:
        folder = self._top / "libexec"
        folder.mkdir()
        for program in self._programs:
            copy = shutil.copy(program, folder)
            run("patchelf", "--set-interpreter", f"{installed_libraries}/{self._loader}", copy)
            # Unlike a RUNPATH, an RPATH also finds the libraries of libraries.
            run("patchelf", "--force-rpath", "--set-rpath", f"{installed_libraries}:$ORIGIN/../lib",
                copy)
            write_script(self._top / program.name, (HERE / "launcher.sh").read_text("utf-8"))
            (self._top / "lib" / program.name).symlink_to(self._loader)
        installer = (HERE / "install.sh").read_text("utf-8")
        write_script(folder / "install.sh", installer.replace("@LIBRARIES@", installed_libraries))
        for unit in (self._prefix / "lib/systemd/system").iterdir():
            text = unit.read_text("utf-8").replace("/usr/bin/dfsd", "/usr/local/bin/dfsd")
            (folder / unit.name).write_text(text, "utf-8")

    def _add_documents(self) -> None:
        source, share = self._prefix / "usr/share", self._top / "share"
        shutil.copytree(source, share, ignore=shutil.ignore_patterns("doc"))
        shutil.copytree(source / "doc/zdfs-server/manual", share / "doc/zdfs")
        (share / "zsh/vendor-completions").rename(share / "zsh/site-functions")
        (self._top / "README.md").symlink_to("share/doc/zdfs/deploy/manual/start/tarball.md")

    def _add_licences(self) -> None:
        folder = self._top / "share/doc/zdfs/licences"
        shutil.copytree("/usr/share/common-licenses", folder / "common-licenses")
        shutil.copyfile(ROOT / "LICENSE", folder / "zdfs")
        headers = [Path("/usr/include", name) for name in COMPILED_IN]
        packages = owners_of([*self._libraries.values(), *headers])
        for package in packages:
            shutil.copyfile(package.copyright(Path("/")), folder / package.name)
        self.table.write_text(table_of(packages, Path("/")), "utf-8")

    @property
    def table(self) -> Path:
        return self._top / "share/doc/zdfs/licences/LIBRARIES.tsv"

    def write(self, folder: Path) -> Path:
        self._add_programs(self._add_libraries())
        self._add_documents()
        self._add_licences()
        (self._top / "libexec/SHA256SUMS").write_text(checksums(self._top), "utf-8")
        return compress(write_tar(folder / f"{self._top.name}.tar", self._top.parent))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="a folder such as build/release")
    parser.add_argument("folder", type=Path, help="gets the tarball, whose path is printed")
    parser.add_argument("--libraries", type=Path, help="this file gets the list of the libraries")
    options = parser.parse_args()
    os.umask(0o022)
    options.folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="zdfs-tarball-") as scratch:
        tarball = Tarball(options.build, Path(scratch))
        print(tarball.write(options.folder))
        if options.libraries:
            shutil.copyfile(tarball.table, options.libraries)


if __name__ == "__main__":
    main()
