#!/usr/bin/env bash
# Process 1 of User-mode Linux. The test copies this script into a folder WORK.
#
# It becomes systemd, which gets only the units in WORK/units. The root is that of the machine
# outside, and read-only. WORK becomes /run/work, and the links WORK/bin and WORK/tree lead to what
# becomes /run/bin and /run/tree.
set -euo pipefail
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
work=$(dirname "$0")

mount -t proc none /proc
mount -t tmpfs -o mode=755 none /run
mkdir /run/{work,bin,tree,nothing}
mount -t hostfs -o "$work" none /run/work
for folder in bin tree; do mount --bind "$work/$folder/" "/run/$folder"; done
mount -o nobarrier,noinit_itable /dev/ubda /tmp
mount -t tmpfs none /var
ip link set lo up
busybox insmod "/usr/lib/uml/modules/$(uname -r)/kernel/fs/fuse/fuse.ko"
export SYSTEMD_UNIT_PATH=/run/work/units:/run/systemd/transient SYSTEMD_GENERATOR_PATH=/run/nothing
# The root may have the marks of a container. An empty value says that this is none.
container='' exec /lib/systemd/systemd --unit=trial.service --log-target=console
