#!/usr/bin/env bash
# Runs a command as root in a minimal Debian system, in this checkout, and ends with its status.
#
#   run.sh [--bind DIR]… SUITE COMMAND…    SUITE is bookworm (Debian 12) or trixie (Debian 13);
#                                          with the ending -arm64, it is a second such system
#   run.sh --possible                      only says whether this machine can
#
# The first call makes the system. README.md says what the command sees.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin

refuse() {
  echo "run.sh: $1" >&2
  exit 2
}

make_system() {
  echo "run.sh: making $suite in $root" >&2
  rm -rf --one-file-system "$root"
  mkdir -p "$root/etc/dpkg/dpkg.cfg.d"
  echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/unsafe-io"
  # The mounts of debootstrap end with its namespace, also after a kill.
  if ! unshare --mount "${clean[@]}" debootstrap --variant=minbase --include=ca-certificates \
    "${suite%-arm64}" "$root" >"$root.log" 2>&1; then
    tail "$root.log" >&2
    refuse "debootstrap failed; see $root.log"
  fi
  printf '#!/bin/sh\n# No package starts a service.\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod +x "$root/usr/sbin/policy-rc.d"
  touch "$root/.whole"
}

copy_network_settings() {
  local file certificates=/usr/local/share/ca-certificates
  for file in /etc/resolv.conf /etc/hosts; do
    [[ ! -e $file ]] || cmp -s "$file" "$root$file" || cp --remove-destination "$file" "$root$file"
  done
  if [[ -d $certificates ]] && ! diff -r "$certificates" "$root$certificates" &>/dev/null; then
    rm -rf "${root:?}$certificates"
    cp -rL "$certificates" "$root$certificates"
    "${clean[@]}" chroot "$root" update-ca-certificates &>>"$root.log"
  fi
}

# Runs in a new mount namespace. After a chroot the kernel would refuse user namespaces.
enter() {
  local folder
  mount --bind "$root" "$root"
  for folder in /dev /proc /sys; do
    mount --rbind "$folder" "$root$folder"
  done
  mount -t tmpfs -o mode=755 none "$root/run"
  mkdir -m 1777 "$root/run/lock"
  mount --mkdir --bind "$checkout" "$root$checkout"
  mount --bind "$checkout/build/$suite" "$root$checkout/build"
  for folder in "${binds[@]}"; do
    mount --mkdir --bind "$folder" "$root$folder"
  done
  cd "$root"
  pivot_root . .
  hash -r
  umount --lazy .
  cd "$checkout"
  exec "${clean[@]}" "$@"
}

((EUID == 0)) || refuse "needs root"
command -v debootstrap >/dev/null || refuse "needs debootstrap"
micromamba=$(command -v micromamba) || refuse "needs micromamba, which brings the compiler"
unshare --mount true 2>/dev/null || refuse "needs a mount namespace"
[[ ${1:-} != --possible ]] || exit 0

checkout=$(realpath "$(dirname "$0")/../..")
suite=
binds=()
while (($# > 0)); do
  if [[ $1 == --bind ]]; then
    [[ -d ${2:-} ]] || refuse "--bind takes a folder"
    binds+=("$(realpath --no-symlinks "$2")")
    [[ $checkout/ != "${binds[-1]%/}"/* ]] || refuse "--bind $2 would hide the checkout"
    shift
  elif [[ -z $suite ]]; then
    suite=$1
  else
    break
  fi
  shift
done
[[ $suite =~ ^(bookworm|trixie)(-arm64)?$ ]] || refuse "name a suite: bookworm or trixie"
(($# > 0)) || refuse "name a command"

clean=(
  env -i HOME=/root USER=root LANG=C.UTF-8 "TERM=${TERM:-dumb}"
  PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt PYTHONDONTWRITEBYTECODE=1
)
for name in http_proxy https_proxy no_proxy; do
  [[ -z ${!name:-} ]] || clean+=("$name=${!name}")
done

umask 022
root=$(realpath -m "${XDG_CACHE_HOME:-$HOME/.cache}/zdfs-debian/$suite")
mkdir -p "${root%/*}" "$checkout/build/$suite"
{
  flock 9
  [[ -e $root/.whole ]] || make_system
  copy_network_settings
  install --compare "$micromamba" "$root/usr/local/bin/micromamba"
} 9>"$root.lock"

exec unshare --mount --propagation private bash -euc \
  "$(declare -p root checkout suite binds clean && declare -f enter); enter \"\$@\"" run.sh "$@"
