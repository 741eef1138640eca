#!/usr/bin/env bash
# Installs the packages of Debian 12 or 13 that ZDFS is built from; asks nobody when all are there.
# toolchain.sh provides the compiler, CMake and Node.js.
#
#   packages.sh            what building and running needs
#   packages.sh --kube     what the program zdfs-kube needs besides
#   packages.sh --first    what the first layer of deploy/test.sh needs besides
#   packages.sh --tidy     clang-tidy besides
#   packages.sh --browser  the browser for the tests of the console besides
#   packages.sh --tests    what the deep layer of deploy/test.sh needs besides, but for the browser
#   packages.sh --release  what only the last layer needs besides
#   packages.sh --list     prints the names and installs nothing
set -euo pipefail

build=(
  libc6-dev binutils ninja-build ccache pkg-config ca-certificates
  libzmq3-dev cppzmq-dev libmsgpack-cxx-dev libspdlog-dev libcli11-dev doctest-dev
  librocksdb-dev libisal-dev libssl-dev libsodium-dev libjemalloc-dev libunistring-dev
  libedit-dev libmicrohttpd-dev libgnutls28-dev libexpat1-dev libfuse3-dev fuse3
  libcurl4-gnutls-dev libzstd-dev python3
  libldap-dev libjose-dev libjansson-dev libcsv-dev liboath-dev libqrencode-dev
  dpkg-dev file
)
kube=(libgrpc++-dev libprotobuf-dev protobuf-compiler protobuf-compiler-grpc)
first=(
  git flake8 mypy shellcheck clang-format
  python3-zmq python3-msgpack python3-crc32c python3-cryptography python3-fsspec python3-boto3
  python3-grpcio python3-protobuf python3-pip python3-setuptools python3-wheel python3-zstandard
  acl adduser attr curl e2fsprogs iproute2 libseccomp2 man-db netbase openssl
  procps rsync systemd tzdata unzip zstd slapd ldap-utils oathtool python3-argon2
  patchelf busybox-static
)
tidy=(clang-tidy-22)
browser=(chromium-headless-shell fonts-wqy-microhei)
deeper=(
  g++ clang-22 libclang-rt-22-dev lld-22 llvm-22 lintian patch debootstrap time python3-yaml
  wget xfsprogs btrfs-progs tshark prometheus fio zsh fish default-jdk-headless
  samba samba-vfs-modules smbclient nfs-ganesha nfs-ganesha-vfs libnfs-utils
  inotify-tools syncthing
  awscli s3cmd rclone restic litmus cadaver davfs2 postgresql zbar-tools
  socat nginx caddy user-mode-linux nftables qemu-system-x86 xz-utils
  pebble certbot lego libnss3-tools qemu-user skopeo umoci
)
last=(dbench stress-ng firefox-esr)

wanted=("${build[@]}")
list=no
for argument in "$@"; do
  case $argument in
    --kube) wanted+=("${kube[@]}") ;;
    --first) wanted+=("${kube[@]}" "${first[@]}") ;;
    --tidy) wanted+=("${tidy[@]}") ;;
    --browser) wanted+=("${browser[@]}") ;;
    --tests) wanted+=("${kube[@]}" "${first[@]}" "${tidy[@]}" "${deeper[@]}") ;;
    --release) wanted+=("${last[@]}") ;;
    --list) list=yes ;;
    *)
      echo "packages.sh: unknown argument $argument;" \
        "there are --kube, --first, --tidy, --browser, --tests, --release and --list" >&2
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
# sudo drops the environment, and nobody would see the questions of the first attempt.
install=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive
  apt-get install -y --no-install-recommends "${missing[@]}")
# The package lists may be missing or old: fetch them when the first attempt finds nothing.
if ! "${install[@]}" >/dev/null 2>&1; then
  "${as_root[@]}" apt-get update -q
  "${install[@]}"
fi
