#!/usr/bin/env bash
# Installs packages, builds, and runs every test. Ends with "N passed, N failed, N skipped".
# Above that line it says why each test was skipped.
#
#   test.sh            what every change has to pass
#   test.sh --quick    the same without sanitizers
#   test.sh --nightly  also ThreadSanitizer, fuzzing, 2,000 seeds of each simulation, long system
#                      tests, the mutants, and each file compiled by itself; --soak is the same
#
# The output of each step is kept in build/test-logs/.
set -uo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
cd "$root" || exit 1
logs=$root/build/test-logs
mode=default
for argument in "$@"; do
  case $argument in
    --quick) mode=quick ;;
    --nightly | --soak) mode=nightly ;;
    -h | --help)
      sed -n '2,11s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    *)
      echo "test.sh: unknown argument $argument; there are --quick and --nightly" >&2
      exit 2
      ;;
  esac
done
[[ $mode != nightly ]] || export DFS_SOAK=1  # tests/histories.h
unset DFS_CONFIG DFS_TICKET DFS_TICKET_DIR  # they may be left from quickstart.sh
unset PYTHONDONTWRITEBYTECODE  # each system test imports all others
rm -rf "$logs"
mkdir -p "$logs"
: >"$logs/skipped"

skip() { # STEP REASON
  echo "$1: $2" >>"$logs/skipped"
}

count() { # STEP PASSED FAILED STATUS SECONDS
  local note=ok
  local good=$2 bad=$3
  # A step that dies has failed, whatever it had counted; so has one that counted nothing.
  if (($4 != 0 && bad == 0)); then bad=1; fi
  if ((good == 0 && bad == 0)); then bad=1; fi
  ((bad == 0)) || note="FAILED, see $logs/$1.log"
  echo "$good $bad" >>"$logs/counts"  # steps in the background count too
  printf '%-24s %6d passed %4d failed  %4d s  %s\n' "$1" "$good" "$bad" "$5" "$note"
  ((bad != 0)) || return 0
  # doctest and the sanitizers report in the middle of a log, all others at its end.
  { grep -a -m 4 -B 4 -A 12 -E 'ERROR: |runtime error' "$logs/$1.log" ||
    tail -n 120 "$logs/$1.log"; } | sed 's/^/    | /'
}

# A step that passes or fails as a whole: STEP COMMAND…
whole() {
  local step=$1 begun=$SECONDS status=0
  shift
  "$@" >"$logs/$step.log" 2>&1 </dev/null || status=$?
  count "$step" $((status == 0 ? 1 : 0)) $((status == 0 ? 0 : 1)) "$status" $((SECONDS - begun))
  return "$status"
}

# A doctest program, in slices of its cases. Some cases wait, so one slice more runs than there are
# processors. A slice that does not end with "[doctest] test cases: N | …" has died.
units() {
  local step=$1 begun=$SECONDS status=0 slices=48 cases bad skipped
  shift
  cases=$("$@" --count | grep -oE '[0-9]+$' | tail -n 1)
  seq 0 $((slices - 1)) | xargs -P "${at_once:-$(($(nproc) + 1))}" -I{} bash -c '
    first=$(({} * $2 / $1 + 1)) last=$((({} + 1) * $2 / $1)) log=$3-{}.log
    "${@:4}" --duration=true --first="$first" --last="$last" >"$log" 2>&1 </dev/null' \
    slice "$slices" "${cases:-0}" "$logs/$step" "$@" || status=$?
  for ((i = 0; i < slices; ++i)); do cat "$logs/$step-$i.log"; done >"$logs/$step.log"
  # Every slice counts all cases; those that are not its own as passed.
  bad=$(sed 's/\x1b\[[0-9;]*m//g' "$logs/$step.log" |
    awk -F'[:|]' '/^\[doctest\] test cases:/ { bad += $4 } END { print bad + 0 }')
  # A case that cannot run says MESSAGE("skipped: REASON"), and doctest takes it for passed.
  skipped=$(awk -v step="$step" 'sub(/^TEST CASE: +/, "") { name = $0 }
    sub(/.*MESSAGE: skipped: /, "") { print step ": " name ": " $0 }' "$logs/$step.log" |
    tee -a "$logs/skipped" | wc -l)
  count "$step" $((${cases:-0} - bad - skipped)) "$bad" "$status" $((SECONDS - begun))
}

# A program that ends with "N passed, N failed". It may say "SKIP NAME  skipped: REASON".
lines() {
  local step=$1 begun=$SECONDS status=0 line good bad
  shift
  "$@" >"$logs/$step.log" 2>&1 </dev/null || status=$?
  line=$(grep -aE '^[0-9]+ passed, [0-9]+ failed' "$logs/$step.log" | tail -n 1)
  good=$(grep -oE '^[0-9]+' <<<"$line" || echo 0)
  bad=$(grep -oE '[0-9]+ failed' <<<"$line" | grep -oE '[0-9]+' || echo 0)
  sed -nE "s/^SKIP +(.*)  skipped: /$step: \\1: /p" "$logs/$step.log" >>"$logs/skipped"
  count "$step" "$good" "$bad" "$status" $((SECONDS - begun))
}

lint() { # STEP ARGUMENT…
  local step=$1 why
  shift
  if why=$(tests/lint.sh --possible 2>&1); then
    lines "$step" tests/lint.sh "$@"
  else
    skip "$step" "${why#lint.sh: }"
  fi
}

build() { # PRESET TARGET…
  local preset=$1
  shift
  whole "build-$preset" bash -c 'cmake --preset "$0" && cmake --build --preset "$0" --target "$@"' \
    "$preset" "$@"
}

# Seconds and names, of system tests and unit tests.
slowest() {
  sed -nE 's/^(PASS|FAIL) +([0-9.]+) s +([^ ]+).*/\2 \3/p; s/^([0-9.]+) s: (.*)/\1 \2/p' \
    "$logs"/*.log | sort -u | sort -rn | head -n 10 | sed 's/^/  /'
}

finish() {
  local passed failed skipped
  wait
  read -r passed failed < <(awk '{ good += $1; bad += $2 } END { print good, bad }' "$logs/counts")
  printf '\nthe slowest tests, in seconds:\n%s\n\n' "$(slowest)"
  skipped=$(wc -l <"$logs/skipped")
  ((skipped == 0)) || printf 'skipped:\n%s\n\n' "$(sort "$logs/skipped" | sed 's/^/  /')"
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed == 0 ? 0 : 1))
}

"$here/packages.sh" --tests || { echo "test.sh: packages are missing" >&2; exit 1; }

browser=yes
timeout 300 tests/console/run.sh --install >"$logs/browser.log" 2>&1 </dev/null || browser=no
# The lint needs one processor, and so do the last steps of a build.
lint lint &

# With sanitizers the unit tests run once, in their build, which is the slower one and sees more.
programs=(dfsd dfsctl zdfs dfs_sim dfs_load dfs_unsynced dfs_clock dfs_slow_terminal
  dfs_hostile)
[[ $mode == default ]] || programs+=(dfs_tests)
build release "${programs[@]}" || finish
bin=$root/build/release/bin
[[ $mode == default ]] || units unit "$bin/dfs_tests"
if [[ $mode != quick ]]; then
  # The lint of C++ sees only what this build compiles, so it has all targets.
  build asan all || finish
  lint lint-code --code
fi
export ASAN_OPTIONS=detect_stack_use_after_return=1
export UBSAN_OPTIONS=halt_on_error=1:print_stacktrace=1
asan=$root/build/asan/bin

simulated='*tests/sim/*,*tests/messages/*,*/actors/monitor/*,*/actors/mount/*,*/actors/replica/*'
simulated+=',*/actors/raft/*'
simulations() {
  local seeds=(--seeds 1..100)
  local sanitized=({locks,cluster,mounts,buckets,archive,everything,foresight}:1 group:5)
  if [[ $mode == nightly ]]; then
    seeds=(--seeds 1..2000)
    sanitized=({locks,cluster,mounts,buckets,archive,codes,everything,foresight}:20 group:100)
  fi
  for kind in group locks cluster mounts buckets archive codes everything; do
    lines "simulator-$kind" nice -n 19 "$bin/dfs_sim" --kind "$kind" "${seeds[@]}"
  done
  [[ $mode == nightly ]] || seeds=(--seeds 1..30 --once)
  lines simulator-foresight nice -n 19 "$bin/dfs_sim" --kind foresight "${seeds[@]}"
  [[ $mode != quick ]] || return 0
  # With sanitizers a seed takes 25 times as long. The unit tests run more of them.
  for run in "${sanitized[@]}"; do
    lines "simulator-asan-${run%:*}" \
      nice -n 19 "$asan/dfs_sim" --kind "${run%:*}" --seeds "1..${run#*:}" --once
  done
  # These tests compute a lot, and the search for uses after return would add a quarter.
  [[ $mode == nightly ]] || ASAN_OPTIONS=
  at_once=2 units unit-asan-simulated nice -n 19 "$asan/dfs_tests" --source-file="$simulated"
}

# Simulations have a clock of their own. So they can use the time in which the other tests wait.
set -m  # they get a process group, which ends with this script
simulations &
simulating=$!
set +m
trap 'kill -- "-$simulating" 2>/dev/null' EXIT

[[ $mode == quick ]] || units unit-asan "$asan/dfs_tests" --source-file-exclude="$simulated"

# The console in a browser: its other journeys are a system test. Without a network to get one from,
# both are left out.
if [[ $browser == yes ]]; then
  lines console tests/console/run.sh troubles
else
  skip console "there is no browser, see $logs/browser.log"
fi
# Linux 6.1 is the oldest kernel that the manual names.
old_kernel=(/usr/bin/python3 tests/system/run.py --bin "$bin" --file mount_kernels)
[[ $mode != nightly ]] || old_kernel+=(--full)
if why=$(tests/differential/old_kernel.sh --possible 2>&1); then
  lines old-kernel tests/differential/old_kernel.sh "${old_kernel[@]}" mount_kernels
else
  skip old-kernel "${why#old_kernel.sh: }"
fi
system=(--jobs 5)
[[ $mode != nightly ]] || system=(--jobs 2 --full)
lines system python3 tests/system/run.py --bin "$bin" "${system[@]}"
wait "$simulating" || count simulations 0 1 1 0
trap - EXIT
[[ $mode == nightly ]] || finish

if build tsan dfsd dfsctl dfs_load test_broker; then
  export TSAN_OPTIONS=suppressions=$root/tests/tsan.supp
  units broker-tsan "$root/build/tsan/bin/test_broker"
  # Whole processes, in the tests without limits of time that a slower program would break. A test
  # with a report in the output of any process has failed.
  lines system-tsan python3 tests/system/run.py --jobs 3 --bin "$root/build/tsan/bin" \
    blocks_are_split directories_rename a_server_restarted the_monitor_restarts large_puts_cut \
    events_show blocks_are_encrypted
fi
if build fuzz all; then
  for target in "$root"/build/fuzz/bin/fuzz_*; do
    whole "$(basename "$target")" "$target" -max_total_time=600 -max_len=4096 \
      -print_final_stats=1 -artifact_prefix="$logs/" \
      "$root/build/fuzz/corpus" "$root/tests/messages/golden"
  done
fi
# Each file by itself: the other builds join some, and would not miss an #include.
build debug all
lines mutants python3 tests/mutants/run.py
finish
