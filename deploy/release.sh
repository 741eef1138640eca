#!/usr/bin/env bash
# Makes all files of a release in build/dist/, from a clean checkout.
# It needs root, debootstrap and micromamba.
#
#   release.sh            everything
#   release.sh SYSTEM…    only the files of these systems, and those that fit all machines:
#                         bookworm, bookworm-arm64, trixie, trixie-arm64
#   --no-sources          as the first argument: leaves out the source of the libraries. This is
#                         for tests; their licences forbid to publish such a release.
#
# release/README.md lists the files.
set -euo pipefail
umask 022

refuse() {
  echo "release.sh: $1" >&2
  exit 2
}

sources=yes
if [[ ${1:-} == --no-sources ]]; then
  sources=no
  shift
fi
all=(bookworm bookworm-arm64 trixie trixie-arm64)
for argument in "$@"; do
  [[ $argument != -h && $argument != --help ]] || exec sed -n '2,11s/^# \{0,1\}//p' "$0"
  [[ " ${all[*]} " == *" $argument "* ]] || refuse "unknown system $argument; there are: ${all[*]}"
done
(($# > 0)) || set -- "${all[@]}"

cd "$(dirname "$0")/.."
changes=$(git status --porcelain) || refuse "needs a checkout of git"
[[ -z $changes ]] || refuse "commit or remove these changes first:"$'\n'"$changes"
version=$(sed -n 's/^project(zdfs VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)
[[ ${DFS_TAG:-v$version} == "v$version" ]] ||
  refuse "the tag is $DFS_TAG, but CMakeLists.txt has the version $version"
tests/debian/run.sh --possible

mkdir -p build
exec 9>build/dist.lock
flock --nonblock 9 || refuse "another release.sh runs in this checkout"
work=$PWD/build/dist.parts
cache=${CCACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/ccache}
rm -rf "$work"
mkdir -p "$work"/{dist,image,libraries} "$cache"
[[ $sources == no ]] || mkdir "$work/sources"
trap 'rm -rf "$work"' EXIT

inside() { # SYSTEM SCRIPT ARGUMENT…
  printf '\n== %s in %s\n' "$2" "$1"
  tests/debian/run.sh --bind "$work" --bind "$cache" "$1" env CCACHE_DIR="$cache" \
    SOURCE_DATE_EPOCH="$(git log -1 --format=%ct)" "deploy/release/$2" "$work" "$version" "${@:3}"
}

for system in "$@"; do
  inside "$system" build.sh "$system"
done
inside "$1" finish.sh

# A run that fails leaves the former release whole.
rm -rf build/dist
mv "$work/dist" build/dist
ls -sh1 build/dist
