#!/usr/bin/env bash
# Puts the programs that only the last layer needs into a folder. It needs micromamba.
#
#   release_tools.sh FOLDER
#
# FOLDER/bin has the programs for PATH. FOLDER/packages has the rest: bin/python for DFS_PYTHON,
# and plugins/ for DFS_TERRAFORM_PLUGINS.
set -euo pipefail

tools=${1:?name a folder}
programs=(actionlint garage helm mc minio terraform weed)
wanted=(
  actionlint garage kubernetes-helm minio-client minio-server seaweedfs
  terraform terraform-provider-aws
  "python=3.12" fsspec pandas pyarrow dask-core distributed pytest
  pyzmq msgpack-python crc32c cryptography zstandard pip setuptools wheel
)

mkdir -p "$tools/bin"
exec 9>"$tools.lock"
flock 9
[[ $(cat "$tools/whole" 2>/dev/null) != "${wanted[*]}" ]] || exit 0
if ! command -v micromamba >/dev/null; then
  echo "release_tools.sh: needs micromamba" >&2
  exit 1
fi
micromamba create --yes --prefix "$tools/packages" --channel conda-forge "${wanted[@]}"
ln -sf "${programs[@]/#/../packages/bin/}" "$tools/bin"
echo "${wanted[*]}" >"$tools/whole"
