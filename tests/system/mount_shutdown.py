"""The order in which systemd stops mounts and daemons. It is the reverse of their start."""
import glob
import os
import re
import shutil
import subprocess

from support import MANUAL, ROOT, Skipped, check, read_bytes, test, write_bytes

SYSTEMD = "/lib/systemd/systemd"
GENERATOR = "/lib/systemd/system-generators/systemd-fstab-generator"
NOBODY = 65534
NETWORK_DISK = "/dev/sdz /var/lib/zdfs ext4 _netdev 0 0\n"


def start_plan(units, wanted):
    """For each unit that systemd would start: the units that it waits for."""
    write_bytes(f"{units}/machine.target", f"[Unit]\nWants={wanted}\n".encode())
    plan = subprocess.run([SYSTEMD, "--test", "--system", "--no-pager", "--unit=machine.target"],
                          env={"SYSTEMD_UNIT_PATH": f"{units}:/lib/systemd/system"},
                          user=NOBODY if os.geteuid() == 0 else None,
                          capture_output=True, text=True, check=True)
    check("cycle" not in plan.stderr, plan.stderr)
    started = set(re.findall(r"Action: (\S+) -> start", plan.stdout))
    return {part.split(":")[0]: set(re.findall(r"^\s*After: (\S+)", part, re.M)) & started
            for part in plan.stdout.split("-> Unit ")[1:]}


def waits_for(plan, unit):
    found, left = set(), [unit]
    while left:
        new = plan[left.pop()] - found
        found |= new
        left += new
    return found


@test
def the_daemons_of_a_machine_stop_after_its_mounts(t):
    if not os.path.exists(GENERATOR):
        raise Skipped("needs systemd")
    units = t.path("units")
    os.mkdir(units)
    os.chmod(t.directory, 0o711)
    for unit in glob.glob(f"{ROOT}/deploy/systemd/*.service"):
        shutil.copy(unit, units)
    line = re.search(r"zdfs:/ .*_netdev.*\n", read_bytes(f"{MANUAL}/use/mount.md").decode())[0]
    fstab = write_bytes(t.path("fstab"), (line + NETWORK_DISK).encode())
    subprocess.run([GENERATOR, units, units, units], env={"SYSTEMD_FSTAB": fstab}, check=True)
    for role in ("server", "head", "storage", "agent"):
        daemon = f"zdfs-{role}.service"
        plan = start_plan(units, f"{daemon} mnt-zdfs.mount remote-fs.target")
        for later in ("mnt-zdfs.mount", "zdfs-mounts.service", "remote-fs.target"):
            check(daemon in waits_for(plan, later), f"{daemon} may stop before {later}")
