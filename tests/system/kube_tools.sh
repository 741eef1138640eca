#!/usr/bin/env bash
# Puts the programs of Kubernetes into a folder, for the system tests. It starts no service.
# The folder is $DFS_KUBERNETES, or ~/.cache/zdfs-kubernetes. It needs micromamba.
set -euo pipefail

tools=${DFS_KUBERNETES:-${XDG_CACHE_HOME:-$HOME/.cache}/zdfs-kubernetes}
# Later versions of kubelet refuse cgroup v1.
from_conda=(kubernetes-{server,node,client}"=1.34" kubernetes-helm etcd coredns postgresql)
# Unpacked, not installed: Debian's containerd would replace that of Docker.
from_debian=(containerd runc containernetworking-plugins)
wanted="${from_conda[*]} ${from_debian[*]}"

mkdir -p "$(dirname "$tools")"
exec 9>"$tools.lock"
flock 9
[[ $(cat "$tools/whole" 2>/dev/null) != "$wanted" ]] || exit 0
if ! command -v micromamba >/dev/null; then
  echo "kube_tools.sh: needs micromamba" >&2
  exit 1
fi
micromamba create --yes --prefix "$tools" --channel conda-forge "${from_conda[@]}"
mkdir -p "$tools/debian"
cd "$tools/debian"
download=(apt-get download "${from_debian[@]}")
"${download[@]}" || { apt-get update -q && "${download[@]}"; }
for package in ./*.deb; do
  dpkg-deb --extract "$package" .
  rm "$package"
done
echo "$wanted" >"$tools/whole"
