#!/usr/bin/env bash
# Builds the files of one system. ../release.sh runs it as root in a minimal Debian of its own.
#
#   build.sh WORK VERSION SYSTEM
set -euo pipefail

work=$1 version=$2 system=$3
suite=${system%-arm64}
processor=amd64
[[ $system == "$suite" ]] || processor=arm64
export DEBIAN_FRONTEND=noninteractive

# A release carries libraries, so it needs their security updates and their sources.
update_system() {
  local mirror kind
  read -r _ mirror _ </etc/apt/sources.list
  for kind in deb deb-src; do
    echo "$kind $mirror $suite main"
    echo "$kind $mirror-security $suite-security main"
  done >/etc/apt/sources.list
  dpkg --add-architecture "$processor"
  apt-get update -qq --error-on=any
  apt-get dist-upgrade -qq >/dev/null
}

install_packages() {
  local package wanted=(gcc patchelf)
  [[ $processor == amd64 ]] || wanted+=(crossbuild-essential-arm64 qemu-user)
  for package in $(deploy/packages.sh --kube --list); do
    if [[ $package == *-dev && $(apt-cache show "$package") != *"Architecture: all"* ]]; then
      package+=:$processor
    fi
    wanted+=("$package")
  done
  apt-get install -qq --no-install-recommends "${wanted[@]}" >/dev/null
}

install_toolchain() {
  local flags=()
  [[ $processor == amd64 ]] || flags=(--arm64)
  PATH=$(deploy/toolchain.sh "${flags[@]}"):$PATH
}

build_programs() {
  local flags=()
  [[ $processor == amd64 ]] || flags=(--toolchain "$PWD/deploy/cmake/arm64.cmake")
  cmake --preset packages "${flags[@]}"
  cmake --build --preset packages --target dfsd dfsctl mount.zdfs zdfs-kube zdfs
}

make_packages() {
  CC=$(dpkg-architecture --host-arch "$processor" --query DEB_HOST_GNU_TYPE 2>/dev/null)-gcc \
    dpkg-architecture --host-arch "$processor" --command \
    cpack --config build/packages/CPackConfig.cmake -B "$work/$system" \
    -D "CPACK_COMPONENTS_ALL=server;client;dev;kube" \
    -D CPACK_DEBIAN_PACKAGE_ARCHITECTURE="$processor" \
    -D CPACK_DEBIAN_PACKAGE_VERSION="$version+deb$(cut -d . -f 1 /etc/debian_version)"
  cp "$work/$system"/*.deb "$work/dist"
}

# The tarball and the image have the libraries of Debian 12, which run on the most kernels.
make_bundles() {
  local lists=$work/libraries/$processor
  deploy/release/tarball.py build/packages "$work/dist" --libraries "$lists-tarball"
  deploy/release/image.py layer "$work/image/$processor" --libraries "$lists-image" \
    "$work/$system"/zdfs-{server,client,kube}_*.deb
  [[ -d $work/sources ]] || return 0
  cut -f 3 "$lists"-* | sort -u |
    env --chdir "$work/sources" xargs apt-get source -qq --download-only --only-source >/dev/null
}

update_system
install_packages
install_toolchain
build_programs
make_packages
[[ $suite != bookworm ]] || make_bundles
