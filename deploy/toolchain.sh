#!/usr/bin/env bash
# Provides GCC 16 and CMake 4.4, which Debian 12 and 13 do not have. It prints a folder for PATH:
#
#   export PATH=$(deploy/toolchain.sh):$PATH
#
#   --node     also provides Node.js 26, for the tests
#   --arm64    also provides the cross compiler, for a release
#
# The script takes the programs of the machine if they are new enough. It installs the others from
# conda-forge into ~/.cache/zdfs-toolchain. That needs micromamba, and no root.
set -euo pipefail

home=${XDG_CACHE_HOME:-~/.cache}/zdfs-toolchain
bin=$home/bin
PATH=$bin:$PATH

has() { # VERSION COMMAND…: whether the command prints this version or a newer one
  [[ $("${@:2}" 2>/dev/null) =~ [0-9]+(\.[0-9]+)* ]] &&
    printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort --version-sort --check=quiet
}

install_package() { # TITLE PACKAGE VERSION
  if ! command -v micromamba >/dev/null; then
    echo "toolchain.sh: ZDFS needs $1 $3 or newer, and PATH has none." \
      "Install it, or install micromamba, with which this script gets it. Then try again." >&2
    exit 1
  fi
  echo "toolchain.sh: installing $1 into $home/$2" >&2
  rm -rf "${home:?}/$2"
  micromamba create --yes --quiet --prefix "$home/$2" --override-channels --channel conda-forge \
    "$2>=$3" >&2
}

install_programs() { # TITLE PACKAGE VERSION PROGRAM…
  local program
  install_package "$1" "$2" "$3"
  for program in "${@:4}"; do
    ln -sf "../$2/bin/$program" "$bin"
  done
}

# The compiler of conda-forge builds for the libraries of conda-forge. A script in front of it
# builds for those of Debian. Debian's C++ library is too old, so each program carries its own.
install_compiler() { # PROCESSOR VERSION NAME…
  local package=gxx_impl_linux-${1#x86_} system=$1-linux-gnu name
  install_package GCC "$package" "$2"
  rm -f "$home/$package"/lib/gcc/*/*/specs # it would write this folder into each program
  for name in "${@:3}"; do
    printf '#!/usr/bin/env bash\nexec %q --sysroot=/ %s %s "$@"\n' \
      "$home/$package/bin/$1-conda-linux-gnu-g++" \
      "-idirafter /usr/include/$system -B/usr/lib/$system" \
      "-Wl,-rpath-link,/usr/lib/$system -static-libstdc++" >"$bin/.new"
    chmod +x "$bin/.new"
    mv "$bin/.new" "$bin/$name"
  done
}

node=no arm64=no
for argument in "$@"; do
  case $argument in
    --node) node=yes ;;
    --arm64) arm64=yes ;;
    -h | --help) exec sed -n '2,10s/^# \{0,1\}//p' "$0" ;;
    *)
      echo "toolchain.sh: unknown argument $argument; there are --node and --arm64" >&2
      exit 2
      ;;
  esac
done

mkdir -p "$bin"
exec 9>"$home/lock"
flock 9
# Each line installs the program that it asks last. So the next call mends a broken installation.
has 16 "${CXX:-c++}" -dumpversion || has 16 c++ -dumpversion ||
  install_compiler "$(uname -m)" 16 g++ c++
has 4.4 cmake --version || install_programs CMake cmake 4.4 cpack ctest cmake
[[ $node == no ]] || has 26 node --version || install_programs Node.js nodejs 26 npm npx node
[[ $arm64 == no ]] || has 15 aarch64-linux-gnu-g++ -dumpversion ||
  install_compiler aarch64 15 aarch64-linux-gnu-g++
echo "$bin"
