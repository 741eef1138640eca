"""ZIP archives in the hands of other programs."""
import ntpath
import os
import shutil
import zipfile
import zlib

from gateway_client import log_in_administrator
from marks import shares_cluster
from support import MIB, Skipped, check, check_equal, make_bytes, read_bytes, test, write_bytes
from webdav import run

# The name in the cluster, and that in the archive.
NAMES = {b"..\\..\\up": "..%5C..%5Cup", b"C:drive": "C%3Adrive", b".. ": "..%20", b"nul": "%6Eul",
         b"caf\xe9": "caf%E9", b"caf%E9": "caf%25E9", b"50% gr\xc3\xbcn": "50% grün"}
SIZES = (0, 1, 65_535, 65_536, 9 * MIB)
JAVA = b"""
public class Read {
  public static void main(String[] files) throws Exception {
    var in = new java.util.zip.ZipInputStream(new java.io.FileInputStream(files[0]));
    for (java.util.zip.ZipEntry entry; (entry = in.getNextEntry()) != null;) {
      var sum = new java.util.zip.CRC32();
      sum.update(in.readAllBytes());
      System.out.println(sum.getValue());
    }
  }
}
"""


def archives(t):
    """The paths of the gateway's archive and of that of dfsctl, and the content by name."""
    cluster = t.cluster(storages=1, replicas=1, gateways=1)
    files = {name: name for name in NAMES} | {b"%d" % size: make_bytes(size) for size in SIZES}
    os.mkdir(t.path("top"))
    for name, content in files.items():
        write_bytes(t.path("top/" + os.fsdecode(name)), content)
    os.symlink("1", t.path("top/link"))
    cluster.ctl("put", "-r", t.path("top"), "/top")
    write_bytes(t.path("web.zip"), log_in_administrator(cluster).api("GET", "zip", "/top").body)
    cluster.ctl("zip", "/top", "-o", t.path("command.zip"))
    wanted = {"top/" + (NAMES.get(name) or name.decode()): files[name] for name in files}
    return [t.path("web.zip"), t.path("command.zip")], wanted | {"top/": b"", "top/link": b"1"}


@test
@shares_cluster
def no_name_in_a_zip_leaves_the_target_on_windows(t):
    paths, wanted = archives(t)
    for path in paths:
        with zipfile.ZipFile(path) as archive:
            check_equal(sorted(archive.namelist()), sorted(wanted), "the names")
            for entry in archive.infolist():
                name = entry.orig_filename
                check(archive.read(entry) == wanted[name], f"the content of {name}")
                check(ntpath.normpath(ntpath.join("D:\\to", name)).startswith("D:\\to\\top"), name)
                check(entry.compress_type == zipfile.ZIP_DEFLATED or not entry.flag_bits & 8,
                      f"{name} is stored, and has a descriptor")
    run(t, "unzip", "-q", paths[0], "-d", "out")
    check(read_bytes(t.path(f"out/top/{SIZES[-1]}")) == wanted[f"top/{SIZES[-1]}"], "by unzip")


@test
@shares_cluster
def java_reads_a_zip_as_a_stream(t):
    if not shutil.which("javac"):
        raise Skipped("needs a JDK")
    paths, wanted = archives(t)
    write_bytes(t.path("Read.java"), JAVA)
    for path in paths:
        check_equal(sorted(map(int, run(t, "java", "Read.java", path).split())),
                    sorted(map(zlib.crc32, wanted.values())), "the checksums")
