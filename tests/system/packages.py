"""What is installed: the library that programs link, and the Debian packages."""
import glob
import os
import platform
import re
import shutil
import subprocess

from machine import Machine
from marks import release, shows
from people import Person
from server_setup import check_setup
from support import (MIB, ROOT, Failed, Run, Skipped, brokers_of, check, check_equal, key_of,
                     md5_of, read_bytes, test)

EXAMPLE = os.path.join(ROOT, "tests", "example")
DOCUMENTS = {"bash-completion/completions/dfsctl", "zsh/vendor-completions/_dfsctl",
             "fish/vendor_completions.d/dfsctl.fish", "man/man1/dfsctl-put.1.gz",
             "man/man8/dfsd.8.gz", "doc/zdfs-server/manual/deploy/manual/operate/upgrading.md",
             "doc/zdfs-client/manual/README.md", "doc/zdfs-server/manual/deploy/manual/README.md",
             "doc/zdfs-client/manual/deploy/manual/console.png",
             "doc/zdfs-client/manual/deploy/manual/start/concepts.svg",
             "doc/zdfs-client/manual/deploy/manual/use/mount.md",
             "doc/zdfs-dev/changelog.gz", "zdfs/grafana/alerts.yml", "zdfs/grafana/dashboard.json"}
FINDS_FILE_SYSTEM = """from importlib.metadata import entry_points
print(entry_points(group="fsspec.specs")["zdfs"].value)"""


def run(*command, directory=None, seconds=300):
    done = subprocess.run(command, capture_output=True, text=True, timeout=seconds, check=False,
                          cwd=directory)
    if done.returncode != 0:
        raise Failed(f"{' '.join(command)}: {done.stdout[-2000:]}{done.stderr[-2000:]}")
    return done.stdout


def build_directory(t):
    """Of the programs under test, with the library."""
    directory = os.path.dirname(t.bin)
    check(glob.glob(f"{directory}/**/libzdfs.a", recursive=True), "build the target zdfs first")
    return directory


def compiler_of(build):
    with open(f"{build}/CMakeCache.txt", encoding="utf-8") as file:
        return re.search(r"^CMAKE_CXX_COMPILER:\w+=(.+)$", file.read(), re.M).group(1)


def packages_in(t, directory, parts=("client", "dev", "server")):
    """Makes them there. Their files, by name."""
    run("cpack", "--config", f"{build_directory(t)}/CPackConfig.cmake", "-B", directory,
        "-D", "CPACK_DEBIAN_COMPRESSION_TYPE=gzip", "-D", f"CPACK_COMPONENTS_ALL={';'.join(parts)}")
    found = {os.path.basename(path).split("_")[0]: path for path in glob.glob(f"{directory}/*.deb")}
    check_equal(sorted(found), [f"zdfs-{part}" for part in parts], "packages")
    return found


@test
@shows("deploy/manual/start/install.md")
def a_program_links_the_installed_library(t):
    build, prefix, example = build_directory(t), t.path("prefix"), t.path("example")
    run("cmake", "--install", build, "--component", "dev", "--prefix", prefix)
    # Nothing of the tree is in reach, and nothing of it is in the way of a program's own names.
    check(ROOT not in run("grep", "-rh", "INTERFACE", f"{prefix}/lib/cmake"), "a path of the tree")
    names = run("nm", "--demangle", "--defined-only", "--extern-only", f"{prefix}/lib/libzdfs.a")
    strangers = {line for line in re.findall(r"^[0-9a-f]+ [TDB] (.+)$", names, re.M)
                 if "dfs::" not in line}
    check_equal(strangers, set(), "names outside of the namespace dfs")
    run("cmake", "-S", EXAMPLE, "-B", example, "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={prefix}",
        f"-DCMAKE_CXX_COMPILER={compiler_of(build)}", "-DCMAKE_BUILD_TYPE=Debug")
    run("cmake", "--build", example)
    flags = run("env", f"PKG_CONFIG_PATH={prefix}/lib/pkgconfig", "pkg-config", "--cflags",
                "--libs", "zdfs")
    check(os.path.exists(re.search(r"-I(\S+)", flags).group(1) + "/actors/client/session.h"),
          f"what pkg-config says: {flags}")
    headers = glob.glob(f"{prefix}/include/zdfs/**/*.h", recursive=True)
    run(compiler_of(build), "-std=c++20", "-fsyntax-only", f"-I{prefix}/include/zdfs",
        *(f"-include{header}" for header in headers), f"{EXAMPLE}/example.cc")

    cluster = t.cluster(storages=2, secure=True)
    ada = Person(cluster, "ada")
    cluster.ctl("user", "sign-up", "open")
    ada.ctl("signup", "ada", lines=[ada.password, ada.password])
    cluster.ctl("mkdir", "/example")
    cluster.ctl("chown", "ada", "/example")
    source = t.source(2 * MIB + 1)
    secrets = {"ZDFS_KEY": key_of(cluster), "ZDFS_PASSWORD": ada.password}
    ran = Run([f"{example}/example", brokers_of(cluster)[0], source, t.path("copy")], t.directory,
              os.environ | secrets)
    cluster.runs.append(ran)
    ran.finish()
    check_equal(ran.out, "2097153 bytes, 2 copies on stable storage\nfile\n", "what it says")
    check_equal(md5_of(t.path("copy")), md5_of(source), "MD5 of what it got")


PROJECT = """
cmake_minimum_required(VERSION 3.25)
project(program CXX)
include(FetchContent)
FetchContent_Declare(zdfs GIT_REPOSITORY https://git.invalid/zdfs.git GIT_TAG main)
FetchContent_MakeAvailable(zdfs)
add_executable(example {example}/example.cc)
target_link_libraries(example PRIVATE zdfs::client)
"""


@test
def a_project_that_fetches_the_source_gets_the_client_library_alone(t):
    """With --full it also builds the library."""
    os.mkdir(t.path("program"))
    with open(t.path("program/CMakeLists.txt"), "w", encoding="utf-8") as file:
        file.write(PROJECT.format(example=EXAMPLE))
    build = t.path("program/build")
    run("cmake", "-S", t.path("program"), "-B", build, "-G", "Ninja", "-DCMAKE_UNITY_BUILD=ON",
        f"-DFETCHCONTENT_SOURCE_DIR_ZDFS={ROOT}", "-DCMAKE_BUILD_TYPE=Debug",
        f"-DCMAKE_CXX_COMPILER={compiler_of(build_directory(t))}")
    targets = set(re.findall(r"^(\w+): ", run("ninja", "-C", build, "-t", "targets", "all"), re.M))
    check({"example", "dfs_session"} <= targets, "the program or the library is no target")
    check(not targets & {"dfsd", "dfsctl", "dfs_monitor", "dfs_tests"}, "more than the library")
    part = "CMakeFiles/example.dir/Unity/unity_0_cxx.cxx.o"
    run("ninja", "-C", build, "example" if t.full else part, seconds=3600)


@test
@shows("deploy/manual/start/install.md")
def packages_are_installed_and_removed(t):
    shared = t.path("packages")
    found = packages_in(t, shared)
    machine = Machine(t, shared)
    inside = [f"/run/shared/{os.path.basename(path)}" for path in found.values()]
    machine.run("dpkg", "--install", *inside)
    check_equal(machine.run("dpkg", "--verify", *found), "", "what dpkg finds changed")
    check("dfsd 0." in machine.run("dfsd", "--version"), "dfsd")
    for path in DOCUMENTS:
        check(machine.has(f"/usr/share/{path}"), f"{path} is missing")
    machine.run("man", "--warnings", "-l", "/usr/share/man/man8/dfsd.8.gz")
    check("put" in machine.run("dfsctl", "put", "--help"), "dfsctl")
    page = read_bytes(f"{ROOT}/deploy/manual/use/s3.md").decode()
    command = re.search(r"^ +(\S+) old zdfs", page, re.M)[1]
    check("--compare" in machine.run(command, "--help"), command)
    # mount(8) looks for its helpers in /sbin.
    check("mount -t zdfs" in machine.run("/sbin/mount.zdfs", "--help"), "mount.zdfs")
    check("remount" in machine.run("/sbin/mount.fuse.zdfs", "--help"), "the helper for remounts")
    needs = run("dpkg-deb", "--field", found["zdfs-client"], "Depends")
    names = set(re.split(r"[,\s]+", needs))
    check("fuse3" in names and names & {"libfuse3-3", "libfuse3-4"}, f"the client needs {needs}")
    machine.run("/usr/bin/python3", "-c", "import zdfs; zdfs.Client(['tcp://127.0.0.1:1']).close()")
    machine.run("/usr/bin/python3", "-c", "import zdfs_move_in.objects.traits")
    entry_point = machine.run("/usr/bin/python3", "-c", FINDS_FILE_SYSTEM).strip()
    check(f'zdfs = "{entry_point}"' in read_bytes(f"{ROOT}/deploy/python/pyproject.toml").decode(),
          f"pip and the package have different entry points: {entry_point}")
    machine.run("systemd-analyze", "verify", "/lib/systemd/system/zdfs-head.service")
    for role in ("head", "storage", "agent"):
        machine.run("dfsd", role, "--config", f"/etc/zdfs/{role}.conf", "--print-config")
        check(not machine.has(f"/etc/systemd/system/multi-user.target.wants/zdfs-{role}.service"),
              f"{role} was enabled")
    for path in ("/var/lib/zdfs", "/etc/zdfs/keys"):
        machine.check_mode(path, "700 zdfs zdfs")

    check_setup(machine, shared)

    # What a cluster keeps outlives the package, purged or not.
    as_zdfs = ("runuser", "-u", "zdfs", "--")
    machine.run(*as_zdfs, "dfsd", "init", "--dir", "/etc/zdfs/keys")
    machine.run(*as_zdfs, "touch", "/var/lib/zdfs/block")
    machine.run("dpkg", "--install", *inside)  # an upgrade
    machine.run("dpkg", "--remove", *found)
    check(machine.has("/etc/zdfs/head.conf"), "settings went before the package was purged")
    said = machine.run("dpkg", "--purge", *found)
    check("/var/lib/zdfs is kept" in said, f"what purging says: {said}")
    for path in ("/usr/bin/dfsd", "/usr/bin/dfsctl", "/usr/lib/libzdfs.a", "/etc/zdfs/head.conf",
                 "/usr/share/man/man8/dfsd.8.gz", "/usr/include/zdfs", "/usr/sbin/mount.zdfs",
                 "/usr/lib/python3/dist-packages/zdfs",
                 "/usr/lib/python3/dist-packages/zdfs_move_in"):
        check(not machine.has(path), f"{path} is left")
    check(machine.has("/var/lib/zdfs/block"), "data was deleted")
    check(machine.has("/etc/zdfs/keys/cluster.key"), "keys were deleted")


@test
@release
def packages_bring_all_that_a_fresh_machine_needs(t):
    if shutil.which("debootstrap") is None:
        raise Skipped("needs debootstrap")
    shared, base = t.path("packages"), t.path("debian")
    found = packages_in(t, shared)
    suite = platform.freedesktop_os_release()["VERSION_CODENAME"]
    made = subprocess.run(["debootstrap", "--variant=minbase", suite, base], capture_output=True,
                          text=True, timeout=900, check=False)
    if made.returncode != 0:
        raise Skipped(f"no Debian to be had: {made.stderr[-300:] or made.stdout[-300:]}")
    machine = Machine(t, shared, base, online=True)
    shutil.copy("/etc/resolv.conf", f"{base}/etc/resolv.conf")
    machine.run("apt-get", "update", seconds=300)
    machine.run("apt-get", "install", "--yes", *(
        f"/run/shared/{os.path.basename(path)}" for path in found.values()), seconds=600)
    check("dfsd 0." in machine.run("dfsd", "--version"), "dfsd")
    machine.run("/sbin/mount.zdfs", "--help")
    machine.run("/usr/bin/python3", "-c", "import zdfs")
    machine.run("apt-get", "purge", "--yes", *found)


@test
@release
def lintian_finds_no_error_in_the_packages(t):
    if shutil.which("lintian") is None:
        raise Skipped("needs lintian")
    found = packages_in(t, t.path("packages"), ("client", "dev", "kube", "server"))
    done = subprocess.run(["lintian", "--fail-on", "error", *found.values()], check=False,
                          capture_output=True, text=True, timeout=900)
    check_equal(re.findall(r"^E: .*", done.stdout, re.M), [], "errors that lintian finds")
    check(done.returncode == 0, f"lintian ended with {done.returncode}: {done.stderr}")


@test
def all_programs_and_the_manual_name_one_release(t):
    def text_of(path):
        return read_bytes(os.path.join(ROOT, path)).decode()

    version = re.search(r"project\(zdfs VERSION (\S+)", text_of("CMakeLists.txt")).group(1)
    for program in ("dfsd", "dfsctl", "mount.zdfs", "zdfs-kube"):
        check_equal(run(f"{t.bin}/{program}", "--version").split()[:2], [program, version], program)
    check_equal(run("/usr/bin/python3", f"{ROOT}/deploy/python/zdfs.py", "--version").split(),
                ["zdfs.py", version], "the Python client")
    check_equal(re.findall(r"^(?:appV|v)ersion: (.*)", text_of("deploy/helm/Chart.yaml"), re.M),
                [version] * 2, "the chart")
    check(f"| {version} |" in text_of("deploy/manual/operate/upgrading.md"),
          "upgrading.md lacks this release")
