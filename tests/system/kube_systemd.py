"""The driver on a node that systemd has booted, with cgroup v2 alone. The node is User-mode Linux,
and runs this file as its one service."""
import glob
import os
import shutil
import subprocess
import tempfile
import types

from kube_csi import Plugin, protocol_files
from kube_driver import KUBELET, Driver
from kube_lab import HERE
from kube_machine import TIED
from kube_outside import Outside, keys_of, need_driver
from support import (ROOT, Run, Skipped, check, check_equal, is_alive, read_bytes, test, wait_until,
                     write_bytes)

TRIAL = b"""[Unit]
DefaultDependencies=no
[Service]
ExecStart=/usr/bin/python3 -uB /run/tree/tests/system/kube_systemd.py
ExecStopPost=busybox poweroff -f
StandardOutput=append:/run/work/output
"""
# As the runtime of kubelet asks systemd for it.
CONTAINER = ("systemd-run", "--scope", "--collect", "--unit=driver", "-pDelegate=yes",
             "-pMemoryMax=512M", "-pTasksMax=1000", "--slice=kubepods-burstable-pod1.slice",
             "unshare", "--cgroup", "--mount", "--propagation=unchanged")
LAST_WORDS = "the mount has outlived its driver"


def systemctl(*arguments):
    subprocess.run(["systemctl", *arguments], check=True)


def members_of(group):
    return sorted(int(pid) for path in glob.glob(f"/sys/fs/cgroup/{group}/**/cgroup.procs",
                                                 recursive=True)
                  for pid in read_bytes(path).split())


def on_the_node():
    check_equal(read_bytes("/proc/1/comm"), b"systemd\n", "process 1")
    line, = (each for each in read_bytes("/proc/mounts").splitlines() if b"cgroup" in each)
    check(b" cgroup2 " in line and b"nsdelegate" in line, f"the cgroups: {line}")
    t = types.SimpleNamespace(bin="/run/bin", directory="/tmp", path="/tmp/{}".format,
                              at_end=lambda _: None)
    cluster, handle = Outside(t, "127.0.0.1").start(), "/kubernetes/kept"
    for folder in ("/tmp/secret", f"{KUBELET}/plugins_registry", f"{KUBELET}/pods"):
        os.makedirs(folder)
    for key, value in keys_of(cluster.secret()).items():
        write_bytes(f"/tmp/secret/{key}", value.encode())
    cluster.ctl("mkdir", handle)
    node = Plugin(lambda: f"{KUBELET}/plugins/zdfs.csi/csi.sock")

    def start_driver():
        run = cluster.begin(*CONTAINER, "zdfs-kube", "node", "--node=node",
                            "--secret-dir=/tmp/secret", "--mount-program=/run/bin/mount.zdfs")
        wait_until(lambda: not run.running() or node.attempt("Probe"), "the driver", 300)
        check(run.running(), run.err)
        return run
    driver = start_driver()
    node.call("NodePublishVolume", Driver.wish(handle, "a"))
    mount = members_of("zdfs-mounts")
    check_equal(len(mount), 2, f"processes that have left the container ({driver.err})")
    check_equal(members_of("kubepods.slice"), [driver.process.pid], "the container")
    with open(f"{KUBELET}/pods/a/file", "wb", buffering=0) as file:
        for step in ("kill --signal=KILL driver.scope", "stop kubepods.slice", "daemon-reload",
                     "daemon-reexec"):
            systemctl(*step.split())
            driver.wait()
            file.write(b"x")
            os.fsync(file.fileno())
            check_equal(members_of("zdfs-mounts"), mount, f"the mount after {step}")
    wait_until(lambda: cluster.begin("systemctl", "show").wait() == 0, "systemd", 120)
    start_driver()
    node.call("NodeUnpublishVolume", {"volume_id": handle, "target_path": f"{KUBELET}/pods/a"})
    wait_until(lambda: not any(map(is_alive, mount)), "the end of the mount", 120)
    check_equal(cluster.ctl("cat", f"{handle}/file").out, "xxxx", "the file")
    print(LAST_WORDS)


@test
def a_mount_outlives_its_driver_on_a_node_with_systemd_and_cgroup_v2(t):
    need_driver(t)
    protocol_files()
    possible = Run([f"{ROOT}/tests/differential/old_kernel.sh", "--possible"], t.directory)
    if possible.wait() != 0 or not os.path.exists("/lib/systemd/systemd"):
        raise Skipped(possible.err.strip() or "needs systemd")
    # The command line of a kernel takes no spaces, so this folder ignores $TMPDIR.
    with tempfile.TemporaryDirectory(prefix="zdfs-systemd-", dir="/tmp") as work:
        os.mkdir(f"{work}/units")
        write_bytes(f"{work}/units/trial.service", TRIAL)
        os.symlink(t.bin, f"{work}/bin")
        os.symlink(ROOT, f"{work}/tree")
        output = write_bytes(f"{work}/output", b"")
        Run(["/usr/sbin/mkfs.ext4", "-O", "^has_journal", f"{work}/disk", "16G"], work).finish()
        kernel = Run([*TIED, "unshare", "--pid", "--fork", "--kill-child", "timeout", "-sKILL",
                      "900", "linux.uml", "mem=1G", "quiet", f"uml_dir={work}", f"ubda={work}/disk",
                      "root=/dev/root", "rootfstype=hostfs", "ro", "con=null", "con0=null,fd:1",
                      "init=" + shutil.copy(f"{HERE}/kube_systemd.sh", work)], t.directory,
                     {"PATH": "/usr/bin:/bin", "TMPDIR": work, "HOME": work})
        t.at_end(kernel.end)
        kernel.wait(1000)
        said = read_bytes(output).decode()
        check(LAST_WORDS in said, f"{said}\n{kernel.out[-2000:]}{kernel.err[-500:]}")


if __name__ == "__main__":
    on_the_node()
