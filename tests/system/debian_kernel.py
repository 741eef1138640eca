"""A kernel from Debian's archive. It is unpacked into a cache, because its installation would
change how this machine boots."""
import contextlib
import lzma
import os
import re
import subprocess
import tempfile
from pathlib import Path

from support import Skipped

PREFERRED = "linux-image-6.1.0-50-amd64"  # 6.1.176 closes files under the lock of execve(2)
PACKAGES = r"^linux-image-[0-9]+\.[0-9]+\.[0-9]+(-[0-9]+|\+deb[0-9.+]+)-amd64$"
TRIES = 3


def download(folder, *options):
    """The preferred package, or else the oldest one. None if the archive gives none."""
    listed = subprocess.run(["apt-cache", *options, "search", "--names-only", PACKAGES],
                            capture_output=True, text=True, check=False).stdout
    names = sorted((line.split()[0] for line in listed.splitlines()),
                   key=lambda name: (name != PREFERRED, [*map(int, re.findall(r"\d+", name))]))
    for name in names[:TRIES]:
        if subprocess.run(["apt-get", *options, "download", name], cwd=folder, capture_output=True,
                          check=False).returncode == 0:
            return next(folder.glob(f"{name}_*.deb"))
    return None


def download_by_new_lists(folder):
    """The lists of this machine may be missing, or name packages that have left the archive."""
    (folder / "lists/partial").mkdir(parents=True)
    options = ["-o", f"Dir::State::Lists={folder}/lists", "-o", f"Dir::Cache={folder}"]
    subprocess.run(["apt-get", *options, "update"], capture_output=True, check=False)
    return download(folder, *options)


class DebianKernel:
    def __init__(self):
        caches = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
        self._tree = caches / "zdfs-kernel"
        if not self._tree.exists():
            caches.mkdir(parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(dir=caches) as folder:
                self._fetch(Path(folder))
        self.image = next(self._tree.glob("boot/vmlinuz-*"))
        self._modules = {path.name.split(".")[0]: path for path in self._tree.rglob("*.ko*")}

    def _fetch(self, folder):
        package = download(folder) or download_by_new_lists(folder)
        if not package:
            raise Skipped("needs a package linux-image-*-amd64, and apt-get can download none")
        subprocess.run(["dpkg-deb", "--extract", package, folder / "tree"], check=True)
        with contextlib.suppress(OSError):  # another test was faster
            (folder / "tree").rename(self._tree)

    def modules(self, names):
        """Their code by their names, each after those that it needs. The others are built in."""
        found = {}
        for name in filter(self._modules.__contains__, names):
            path = self._modules[name]
            code = lzma.decompress(path.read_bytes()) if path.suffix == ".xz" else path.read_bytes()
            needed = re.search(rb"depends=([\w,-]*)\0", code)[1].decode().split(",")
            found |= self.modules(needed) | {name: code}
        return found
