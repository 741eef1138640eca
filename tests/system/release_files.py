"""What deploy/release.sh has made, as the programs of others read it."""
import glob
import json
import os
import shutil
import subprocess

from containers import instructions
from foreign_root import ForeignRoot, with_debian
from marks import release
from mounting import need_fuse
from network import enter_own_network
from packages import run
from support import ROOT, Run, Skipped, check, check_equal, read_bytes, test, write_bytes
from tarball import released_file

DIST = f"{ROOT}/build/dist"
PARTS = ("client", "dev", "kube", "server")
USER_OF_IMAGES = 100  # it owns the volume, whichever way the image was made


def version_of(t):
    return run(f"{t.bin}/dfsd", "--version").split()[1]


def need(*programs):
    for program in programs:
        if not shutil.which(program):
            raise Skipped(f"needs {program} in PATH")


@test
def release_sh_refuses_an_unknown_system_a_changed_checkout_and_a_wrong_tag(t):
    tree = t.path("tree")
    for name in ("CMakeLists.txt", "deploy/release.sh"):
        os.makedirs(os.path.dirname(f"{tree}/{name}"), exist_ok=True)
        shutil.copy(f"{ROOT}/{name}", f"{tree}/{name}")

    def refusal(*arguments):
        command = ["env", "DFS_TAG=v0.0.1", f"{tree}/deploy/release.sh", *arguments]
        return Run(command, t.directory).finish(2).err
    check("unknown system" in refusal("bookworm", "sid"), "an unknown system")
    run("git", "init", tree)
    run("git", "add", ".", directory=tree)
    check("deploy/release.sh" in refusal(), "a file that is not committed")
    run("git", "-c", "user.name=Ada", "-c", "user.email=ada@example.org", "commit", "-m", "Begin",
        directory=tree)
    check(f"has the version {version_of(t)}" in refusal(), "another tag")
    check(not os.path.exists(f"{tree}/build"), "a refused run has left files")


@test
@release
def a_release_has_each_file_with_its_checksum_and_lists_its_libraries(t):
    summed = run("sha256sum", "--check", released_file("SHA256SUMS"), directory=DIST)
    version = version_of(t)
    wanted = [f"zdfs-{part}_{version}+deb{debian}_{processor}.deb" for part in PARTS
              for debian in (12, 13) for processor in ("amd64", "arm64")]
    wanted += [f"zdfs-{version}-{ending}" for ending in (
        "linux-x86_64.tar.gz", "linux-aarch64.tar.gz", "py3-none-any.whl", "chart.tgz",
        "image.tar")]
    wanted += glob.glob("*-library-sources.tar", root_dir=DIST)
    check_equal(sorted(summed.replace(": OK", "").split()), sorted([*wanted, "LIBRARIES.tsv"]),
                "the files with a checksum")
    rows = [row.split("\t") for row in read_bytes(f"{DIST}/LIBRARIES.tsv").decode().splitlines()]
    check_equal([row[0] for row in rows if row[1] == "libc6" and "LGPL" in row[4]],
                ["amd64-image", "amd64-tarball", "arm64-image", "arm64-tarball"], "the C library")


@test
@release
def pip_helm_and_actionlint_take_the_wheel_the_chart_and_the_workflow(t):
    need("helm", "actionlint")
    run("actionlint", f"{ROOT}/.github/workflows/release.yml")
    objects = run("helm", "template", "zdfs", released_file("*-chart.tgz"))
    check(f"zdfs:{version_of(t)}" in objects, "the chart names another image")
    run("/usr/bin/python3", "-m", "pip", "install", "--no-index", "--no-deps", "--target",
        t.path("python"), released_file("*.whl"))
    printed = run("/usr/bin/python3", "-c", "import zdfs; print(zdfs.__version__, zdfs.__file__)",
                  directory=t.path("python"))
    check_equal(printed.split(), [version_of(t), t.path("python/zdfs/__init__.py")], "the module")


def unpack_image(t, processor):
    """Its root and its settings."""
    need("skopeo", "umoci")
    layout = t.path(f"layout-{processor}") + ":one"
    run("skopeo", "--override-arch", processor, "copy",
        f"oci-archive:{released_file('*-image.tar')}", f"oci:{layout}")
    run("umoci", "unpack", "--image", layout, t.path(processor))
    config = json.loads(run("skopeo", "inspect", "--config", "--raw", f"oci:{layout}"))
    check_equal(config["architecture"], processor, "the processor")
    return t.path(f"{processor}/rootfs"), config["config"]


@test
@release
def the_image_runs_a_healthy_server_as_that_of_the_dockerfile_does(t):
    need_fuse()
    folder, config = unpack_image(t, "amd64")
    described = dict(instructions()[-1])
    check_equal([config["User"], config["Entrypoint"], config["Cmd"]],
                [described["USER"], *(json.loads(described[key]) for key in ("ENTRYPOINT", "CMD"))],
                "the settings")
    user = json.loads(read_bytes(f"{folder}/../config.json"))["process"]["user"]["uid"]
    check_equal(user, USER_OF_IMAGES, "the user")
    enter_own_network(t)
    root = ForeignRoot(t, folder)
    root.environment |= dict(each.split("=") for each in config["Env"])
    probe = config["Healthcheck"]["Test"][1:]
    root.run(*probe, user=user, wanted=1)
    root.start_server(*config["Entrypoint"], *config["Cmd"], user=user)
    root.run(*probe, user=user)
    write_bytes(root / "/token", root.run("dfsctl", "token", "create", user=user).out.encode())
    said = root.run("sh", "-ec", "dfsctl --quiet --ticket @/token mount --mkdir / /mnt; "
                    "zdfs-kube --version >/mnt/file; cat /mnt/file; umount /mnt", user=0).out
    check(version_of(t) in said, f"the file has: {said}")


@test
@release
def each_program_of_the_image_for_arm64_starts(t):
    need("qemu-aarch64")
    folder, _ = unpack_image(t, "arm64")
    for program in ("bin/dfsd", "bin/dfsctl", "bin/zdfs-kube", "sbin/mount.zdfs"):
        said = run("qemu-aarch64", "-L", folder, f"{folder}/usr/{program}", "--version")
        check(version_of(t) in said, f"{program} says: {said}")


def check_packages(t, suite, number):
    need_fuse()
    released_file(pattern := f"*+deb{number}_amd64.deb")
    root = ForeignRoot(t, with_debian(t.path("root"), suite))
    for package in glob.glob(f"{DIST}/{pattern}"):
        shutil.copy(package, root / "/tmp")
    subprocess.run(["cp", "-L", "/etc/hosts", root / "/etc"], check=True)
    root.begin("sh", "-c", "apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y "
               "--no-install-recommends /tmp/*.deb", user=0).finish(seconds=900)
    enter_own_network(t)
    root.start_server("dfsd", "server", "--data", "/home/data")
    root.run("dfsctl", "put", "/etc/debian_version", "/")
    check(root.run("dfsctl", "cat", "/debian_version").out.startswith(f"{number}."), "the file")
    return root


@test
@release
def a_fresh_debian_12_installs_its_released_packages(t):
    root = check_packages(t, "bookworm", 12)
    check_equal(int(root.run("id", "-u", "zdfs").out), USER_OF_IMAGES, "the Dockerfile's user")


@test
@release
def a_fresh_debian_13_installs_its_released_packages(t):
    check_packages(t, "trixie", 13)
