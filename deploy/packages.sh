#!/usr/bin/env bash
# Installs the Debian 12 packages that ZDFS is built from; asks nobody when all are there.
#
#   packages.sh            what building and running needs
#   packages.sh --kube     what the program zdfs-kube needs besides
#   packages.sh --tests    what deploy/test.sh needs besides
#   packages.sh --list     prints the names and installs nothing
set -euo pipefail

build=(
  g++ cmake ninja-build ccache pkg-config
  libzmq3-dev cppzmq-dev libmsgpack-cxx-dev libspdlog-dev libcli11-dev doctest-dev
  librocksdb-dev libisal-dev libssl-dev libsodium-dev libjemalloc-dev libunistring-dev
  libedit-dev libmicrohttpd-dev libgnutls28-dev libexpat1-dev libfuse3-dev fuse3
  libcurl4-gnutls-dev libzstd-dev python3
  libldap-dev libjose-dev libjansson-dev libcsv-dev
  dpkg-dev file
)
kube=(libgrpc++-dev libprotobuf-dev protobuf-compiler protobuf-compiler-grpc)
tests=(
  python3-zmq python3-msgpack python3-crc32c python3-cryptography python3-yaml
  python3-fsspec python3-pip python3-setuptools python3-wheel lintian
  iproute2 man-db patch rsync acl wget curl xfsprogs btrfs-progs tshark clang libclang-rt-14-dev
  prometheus flake8 mypy shellcheck clang-tidy clang-format lld git zstd
  openssl attr fio samba samba-vfs-modules smbclient nfs-ganesha nfs-ganesha-vfs libnfs-utils
  awscli s3cmd rclone restic python3-boto3 litmus cadaver davfs2 unzip systemd zsh fish
  openjdk-17-jdk-headless
  socat nginx caddy slapd ldap-utils user-mode-linux busybox-static e2fsprogs
  python3-grpcio python3-protobuf nftables libseccomp2
)

wanted=("${build[@]}")
list=no
for argument in "$@"; do
  case $argument in
    --kube) wanted+=("${kube[@]}") ;;
    --tests) wanted+=("${kube[@]}" "${tests[@]}") ;;
    --list) list=yes ;;
    *)
      echo "packages.sh: unknown argument $argument; there are --kube, --tests and --list" >&2
      exit 2
      ;;
  esac
done
if [[ $list == yes ]]; then
  printf '%s\n' "${wanted[@]}"
  exit 0
fi

installed() {
  [[ $(dpkg-query -W -f='${db:Status-Status}' "$1" 2>/dev/null) == installed ]]
}

missing=()
for package in "${wanted[@]}"; do
  installed "$package" || missing+=("$package")
done
if ((${#missing[@]} == 0)); then
  echo "packages: all ${#wanted[@]} are installed"
  exit 0
fi

as_root=()
if ((EUID != 0)); then
  if ! command -v sudo >/dev/null; then
    echo "packages.sh: not root and no sudo; install these yourself: ${missing[*]}" >&2
    exit 1
  fi
  as_root=(sudo)
fi
echo "packages: installing ${missing[*]}"
export DEBIAN_FRONTEND=noninteractive
install=("${as_root[@]}" apt-get install -y --no-install-recommends "${missing[@]}")
# The package lists may be missing or old: fetch them when the first attempt finds nothing.
if ! "${install[@]}" >/dev/null 2>&1; then
  "${as_root[@]}" apt-get update -q
  "${install[@]}"
fi
