# The processes of local_cluster.sh: whether they run, how they are ended, and which ports are free
# for them. Sourced by it, with $dir set; a process is known by the file of settings it was started
# with.
# shellcheck shell=bash

# The recorded pid of $1, if that process still is what we started: pids are reused.
pid_of() {
  local pid words IFS=$'\n'
  read -r pid 2>/dev/null <"$dir/run/$1.pid" || return 1
  [[ $pid =~ ^[0-9]+$ ]] || return 1
  # A zombie has ended, and has no command line.
  mapfile -d '' words 2>/dev/null <"/proc/$pid/cmdline" || return 1
  [[ $IFS${words[*]}$IFS == *"$IFS$dir/conf/$1.conf$IFS"* ]] || return 1
  echo "$pid"
}
# Whether process $1 is in the state $2 of ps(1).
has_state() {
  local stat
  read -r stat 2>/dev/null <"/proc/$1/stat" && [[ ${stat##*) } == "$2 "* ]]
}

# Lines "PID FOLDER" of the storage nodes that our agents started; they outlive their agents.
agent_nodes() {
  local conf file pid
  [[ /proc/self -ef /proc/$BASHPID ]] || return 0 # /proc has the numbers of another namespace
  for conf in "$dir"/data/agent-*/*/node.conf; do
    [[ -e $conf ]] || continue
    for file in $(grep -lzxF -- "$conf" /proc/[0-9]*/cmdline 2>/dev/null); do
      pid=${file//[!0-9]/}
      # Other programs may have been told of the file.
      [[ $(sed -nz 2p "$file" 2>/dev/null | tr -d '\0') == storage ]] || continue
      has_state "$pid" Z || echo "$pid ${conf%/node.conf}"
    done
  done
}
end_agent_nodes() {
  local pids pid
  pids=$(agent_nodes | cut -d' ' -f1)
  [[ -n $pids ]] || return 0
  kill -TERM $pids 2>/dev/null || true
  kill -CONT $pids 2>/dev/null || true
  for pid in $pids; do
    wait_gone "$pid" 200 && continue
    echo "the node of an agent with pid $pid did not stop within 10 s and is killed" >&2
    kill -KILL "$pid" 2>/dev/null || true
  done
}

# Also when the first thread of $1 is gone others may be on their way out, and hold its files.
is_gone() {
  [[ -d /proc/$1 ]] || return 0
  local threads=("/proc/$1/task"/*)
  has_state "$1" Z && ((${#threads[@]} <= 1))
}
wait_gone() {
  local pid=$1 tries=$2
  while ((tries-- > 0)); do
    is_gone "$pid" && return 0
    sleep 0.05
  done
  return 1
}

# Ends $1 in an orderly way, by force after 10 s.
end_process() {
  local pid
  pid=$(pid_of "$1") || {
    rm -f "$dir/run/$1.pid" "$dir/run/$1.ready"
    return 0
  }
  kill -TERM "$pid" 2>/dev/null || true
  kill -CONT "$pid" 2>/dev/null || true
  if ! wait_gone "$pid" 200; then
    echo "$1 did not stop within 10 s and is killed" >&2
    kill -KILL "$pid" 2>/dev/null || true
    wait_gone "$pid" 100 || fail "$1 (pid $pid) cannot be killed"
  fi
  rm -f "$dir/run/$1.pid" "$dir/run/$1.ready"
}

# Ends the mounts below $dir. The cluster must still run, so that they can commit their writes.
end_mounts() {
  local real listed point type
  real=$(cd "$dir" && pwd -P)
  while read -r _ listed type _; do
    printf -v point '%b' "${listed//\\/\\0}" # the kernel writes a space as \040
    [[ $type =~ ^fuse\.(mount\.)?zdfs$ && $point == "$real"/* ]] || continue
    if [[ -x $bin/dfsctl ]]; then
      "$bin/dfsctl" --config "$dir/client.conf" --quiet umount "$point"
    else
      fusermount3 -u "$point"
    fi || ! grep -qF " $listed fuse." /proc/self/mounts ||
      fail "nothing was stopped or removed; leave $point and try again"
  done <<<"$(tac /proc/self/mounts)"
}

# Claims the hundred ports from $1 on, unless another cluster of this user has. A claim is a link to
# the lock of its cluster. So it ends with the folder, and a stopped process finds its port free.
claim_ports() {
  local claims=/tmp/zdfs-ports-$UID
  mkdir -m 700 "$claims" 2>/dev/null || true
  [[ -O $claims && ! -L $claims ]] || return 0
  (
    flock -w 10 8 || exit 1
    [[ ! -e $claims/$1 ]] && ln -sfn "$dir/.lock" "$claims/$1"
  ) 8<"$claims"
}

# The first of $1 ports in a row that no socket has. They are below the range that the kernel takes
# for connections. The last tries ignore claims, because old folders may hold all of them.
free_ports() {
  local taken tries base port hex
  taken=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '{ sub(/.*:/, "", $2); print $2 }') ||
    true # a kernel without IPv6 lacks the second file
  for ((tries = 200; tries > 0; --tries)); do
    base=$((10000 + 100 * (SRANDOM % (220 - $1 / 100))))
    for ((port = base; port < base + $1; ++port)); do
      printf -v hex %04X "$port"
      [[ $taken != *"$hex"* ]] || continue 2
    done
    for ((port = base; port < base + $1; port += 100)); do
      claim_ports "$port" || ((tries <= 50)) || continue 2
    done
    echo "$base"
    return 0
  done
  fail "no free ports found"
}
