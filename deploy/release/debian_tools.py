"""Asks Debian's tools about packages and their licences."""
import functools
import re
import subprocess
from pathlib import Path
from typing import Iterable, NamedTuple

FIELDS = "${Package} ${Version} ${source:Package}=${source:Version}"
# The licences of the libraries whose copyright files no program can read, by source package.
IN_PROSE = {"gcc-12": "GPL-3+ with GCC Runtime Library Exception", "glibc": "LGPL-2.1+",
            "gnutls28": "LGPL-2.1+", "krb5": "MIT", "libtasn1-6": "LGPL-2.1+",
            "rtmpdump": "LGPL-2.1+"}


def run(*command: str | Path) -> str:
    """The output of a program that must succeed."""
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


class Package(NamedTuple):
    name: str
    version: str
    source: str  # as apt-get source takes it

    def copyright(self, root: Path) -> Path:
        return root / "usr/share/doc" / self.name / "copyright"

    def licences(self, root: Path) -> str:
        """Those of all files of its source, as far as the copyright file names them."""
        text = self.copyright(root).read_text(encoding="utf-8", errors="replace")
        if not text.startswith("Format:"):
            return IN_PROSE.get(self.source.partition("=")[0], "see its copyright file")
        return "; ".join(dict.fromkeys(re.findall(r"^License: *(\S.*\S)", text, re.M)))


def package_in(deb: Path) -> Package:
    return Package(*run("dpkg-deb", "--show", "--showformat", FIELDS, deb).split())


@functools.cache
def packaged_names(folder: Path) -> set[str]:
    lines = run("dpkg-query", "--search", f"*/{folder.name}/*.so*").splitlines()
    return {Path(line).name for line in lines}


def packaged_library(link: Path) -> Path:
    """Debian's file of this library. The link may lead to a newer one, of another compiler."""
    packaged = packaged_names(link.parent)
    files = [link.resolve(), *link.parent.glob(f"{link.name}.*")]
    for file in files:
        if file.name in packaged:
            return file
    raise SystemExit(f"{link} belongs to no package, so its licence and its source are unknown")


def owners_of(files: Iterable[Path]) -> set[Package]:
    """The installed packages with these files. dpkg may know /usr/lib as /lib."""
    patterns = ["*" + str(file.resolve()).removeprefix("/usr") for file in files]
    lines = run("dpkg-query", "--search", *patterns).splitlines()
    names = {name for line in lines if not line.startswith("diversion ")
             for name in line.partition(": ")[0].split(", ")}
    shown = run("dpkg-query", "--show", "--showformat", FIELDS + "\n", *names)
    return {Package(*line.split()) for line in shown.splitlines()}


def table_of(packages: Iterable[Package], root: Path) -> str:
    return "".join("\t".join([*each, each.licences(root)]) + "\n" for each in sorted(packages))
