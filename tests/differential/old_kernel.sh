#!/usr/bin/env bash
# Runs a command as root under Linux 6.1, the kernel of Debian 12, and ends with its status.
#
#   old_kernel.sh COMMAND…
#   old_kernel.sh --possible    only says whether this machine can
#
# The kernel is a program (package user-mode-linux). It has one processor and only a loopback
# network. It sees the files of this machine. $TMPDIR is an empty disk with ext4, which ends with
# the command. OLD_KERNEL_SECONDS limits the run; the default is one hour.
set -uo pipefail
PATH=$PATH:/usr/sbin

refuse() {
  echo "old_kernel.sh: $1" >&2
  exit 2
}

(($# > 0)) || refuse "name a command"
((EUID == 0)) || refuse "needs root"
for program in linux.uml busybox mkfs.ext4 ip; do
  command -v "$program" >/dev/null ||
    refuse "needs $program (packages user-mode-linux, busybox-static, e2fsprogs and iproute2)"
done
unshare --pid --fork true 2>/dev/null || refuse "needs a namespace of process numbers"
[[ $1 != --possible ]] || exit 0

# The command line of a kernel takes no spaces, so this folder ignores $TMPDIR.
work=$(mktemp -d /tmp/zdfs-old-kernel-XXXXXX) || exit 2
kernel=
end() {
  [[ -z $kernel ]] || kill -KILL -- "-$kernel" 2>/dev/null
  wait 2>/dev/null
  rm -rf "$work"
}
trap end EXIT
trap 'exit 130' INT TERM HUP

truncate -s 64G "$work/disk"
mkfs.ext4 -q -m 0 -O ^has_journal -E nodiscard,lazy_itable_init=1 "$work/disk" || exit 2
: >"$work/output"
{
  echo '#!/bin/bash'
  export -p
  cat <<END
set -e
mount -t proc none /proc
mount -t sysfs none /sys
mkdir -p /dev/shm /dev/pts
mount -t tmpfs none /dev/shm
mount -t devpts none /dev/pts
mount -t tmpfs none /run
ln -s /proc/self/fd /dev/fd
mkdir /run/disk
mount -o nobarrier,noinit_itable /dev/ubda /run/disk
chmod 1777 /run/disk
ip link set lo up
modules=/usr/lib/uml/modules/\$(uname -r)/kernel
for module in fs/fuse/fuse fs/overlayfs/overlay drivers/block/loop; do
  [[ ! -e \$modules/\$module.ko ]] || busybox insmod "\$modules/\$module.ko"
done
mount -t fusectl none /sys/fs/fuse/connections
cd ${PWD@Q}
set +e
TMPDIR=/run/disk ${*@Q} </dev/null >>$work/output 2>&1
echo \$? >$work/status
busybox poweroff -n -f
END
} >"$work/init"
chmod 700 "$work/init"

# - Each program of the kernel is a process here. They all end with their namespace.
# - They run in turns, which is twice as fast on one processor: the one that this script has now.
# - The memory of the kernel is a file in $TMPDIR.
processor=$(awk '{ print $39 }' /proc/self/stat)
TMPDIR=$work setsid taskset -c "$processor" unshare --pid --fork --kill-child \
  timeout --foreground -s KILL "${OLD_KERNEL_SECONDS:-3600}" linux.uml mem=2G quiet \
  uml_dir="$work" ubda="$work/disk" root=/dev/root rootfstype=hostfs rw init="$work/init" \
  con=null con0=null,fd:1 </dev/null >"$work/console" 2>&1 &
kernel=$!
tail -n +1 -s 0.1 -f --pid="$kernel" "$work/output" &
wait 2>/dev/null
kernel=
[[ ! -s $work/status ]] || exit "$(<"$work/status")"
tail -n 20 "$work/console" >&2
refuse "the kernel has ended before the command"
