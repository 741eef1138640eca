"""Mounts under a kernel of Debian in QEMU, for what user-mode Linux cannot show. Emulation is
slow, so only the mounts and the programs of kernel_cases.py run there."""
import os
import platform
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from debian_kernel import DebianKernel
from marks import separate_daemons, without_packer
from mounting import need_fuse
from support import ROOT, Run, Skipped, check, test

QEMU = "qemu-system-x86_64"
OWN_LOOPBACK = "10.0.2.2"  # as QEMU shows it to its guest
MODULES = ("virtio_pci", "virtio_net", "9pnet_virtio", "9p", "fuse")
HANGS_AFTER = 900
INIT = """#!/busybox sh
for module in {modules}; do /busybox insmod /$module.ko; done
/busybox ip link set lo up
/busybox ip link set eth0 up
/busybox ip address add 10.0.2.15/24 dev eth0
/busybox mount -t 9p -o ro,trans=virtio,cache=loose,msize=262144 outside /outside
/busybox mount -t proc proc /outside/proc
/busybox mount -t sysfs sys /outside/sys
/busybox mount -t devtmpfs dev /outside/dev
/busybox mount -t tmpfs scratch /outside{scratch}
PATH=/usr/sbin:/usr/bin /busybox chroot /outside {command}
/busybox poweroff -f
"""


def boot(t, command, scratch):
    """Returns the console. The guest reads the files of this machine, and has its own `scratch`."""
    kernel, start = DebianKernel(), Path(t.path("start"))
    (start / "outside").mkdir(parents=True)
    shutil.copy(shutil.which("busybox"), start)
    modules = kernel.modules(MODULES)
    for name, code in modules.items():
        (start / f"{name}.ko").write_bytes(code)
    (start / "init").write_text(INIT.format(modules=" ".join(modules), scratch=shlex.quote(scratch),
                                            command=shlex.join(command)))
    (start / "init").chmod(0o755)
    subprocess.run(["busybox", "cpio", "-o", "-H", "newc", "-F", t.path("initrd")], cwd=start,
                   input="\n".join(os.listdir(start)).encode(), capture_output=True, check=True)
    guest = Run([QEMU, "-accel", "tcg", "-cpu", "max", "-m", "1G", "-nodefaults", "-no-reboot",
                 "-display", "none", "-serial", "stdio", "-nic", "user,model=virtio,ipv6=off",
                 "-virtfs", "local,path=/,mount_tag=outside,readonly=on,security_model=none,"
                 "multidevs=remap", "-kernel", str(kernel.image), "-initrd", t.path("initrd"),
                 "-append", "console=ttyS0 quiet panic=-1 mitigations=off cryptomgr.notests"],
                t.directory)
    t.at_end(guest.end)
    return guest.finish(seconds=HANGS_AFTER).out


def prepare_cases(t, address):
    """The command, and its folder. The heads keep all bytes, since a guest reaches no node."""
    cluster = t.cluster(storages=1, replicas=1)
    cluster.ctl("mkdir", "/full")
    cluster.ctl("quota", "set", "--bytes", "1K", "/full")
    config, scratch = Path(t.path("cases.conf")), t.path("scratch")
    config.write_text(
        Path(cluster.environment["DFS_CONFIG"]).read_text().replace("127.0.0.1", address))
    os.mkdir(scratch)
    return [sys.executable, "-BS", os.path.join(ROOT, "tests/system/kernel_cases.py"),
            os.path.join(t.bin, "mount.zdfs"), str(config), scratch], scratch


def check_cases(t, output):
    passed = re.search(r"all cases are right on (Linux \S+)", output)
    check(passed, output)
    t.note(passed[1])


@test
@separate_daemons
@without_packer
def programs_start_and_mappings_grow_under_a_kernel_of_debian(t):
    if platform.machine() != "x86_64" or not all(map(shutil.which, (QEMU, "busybox", "apt-get"))):
        raise Skipped("needs Debian on x86-64, with qemu-system-x86 and busybox-static")
    check_cases(t, boot(t, *prepare_cases(t, OWN_LOOPBACK)))


@test
@separate_daemons
@without_packer
def programs_start_and_mappings_grow_under_this_kernel(t):
    need_fuse()
    cases = Run(prepare_cases(t, "127.0.0.1")[0], t.directory)
    t.at_end(cases.end)
    check_cases(t, cases.finish(seconds=HANGS_AFTER).out)
