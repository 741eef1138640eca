#!/usr/bin/env bash
# Installs packages, builds, and runs one layer of the tests. Ends with
# "N passed, N failed, N skipped". Above that line it says why each test was skipped.
#
#   test.sh            unit tests, some seeds of each simulation, a system test for each promise of
#                      the manual, and the lint of scripts
#   test.sh --deep     sanitizers, clang-tidy, more seeds, the other system tests, and Linux 6.1
#   test.sh --release  ThreadSanitizer, fuzzing, 2,000 seeds of each simulation, mutants, upgrades
#                      from the releases, containers, Kubernetes, and all system tests at full size
#   test.sh --quick    the first two layers, without sanitizers and clang-tidy
#   test.sh --nightly  all three layers; --soak is the same
#
# With --no-skips, a skipped test has failed. The output of each step, and the logs of each failed
# system test, are kept in build/test-logs/LAYER/.
set -uo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
cd "$root" || exit 1
layers=() name=first sanitizers=yes skips=yes
for argument in "$@"; do
  case $argument in
    --deep | --release) layers+=("${argument#--}") name=${argument#--} ;;
    --quick) layers=(first deep) name=quick sanitizers=no ;;
    --nightly | --soak) layers=(first deep release) name=nightly ;;
    --no-skips) skips=no ;;
    -h | --help)
      sed -n '2,14s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    *)
      echo "test.sh: unknown argument $argument; see --help" >&2
      exit 2
      ;;
  esac
done
unset DFS_CONFIG DFS_TICKET DFS_TICKET_DIR  # they may be left from quickstart.sh
unset PYTHONDONTWRITEBYTECODE  # each system test imports many files
export ASAN_OPTIONS=detect_stack_use_after_return=1
export UBSAN_OPTIONS=halt_on_error=1:print_stacktrace=1
bin=$root/build/release/bin asan=$root/build/asan/bin logs=$root/build/test-logs/$name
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
  printf '%-28s %6d passed %4d failed  %4d s  %s\n' "$1" "$good" "$bad" "$5" "$note"
  ((bad != 0)) || return 0
  # run.py repeats its failures after "failed:". doctest and the sanitizers report in the middle of
  # a log, all others at its end.
  { sed -n '/^failed:$/,$p' "$logs/$1.log" | grep -a '' ||
    grep -a -m 4 -B 4 -A 12 -E 'ERROR: |runtime error' "$logs/$1.log" ||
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
  ((skipped == 0)) || printf 'skipped:\n%s\n\n' "$(LC_ALL=C sort "$logs/skipped" | sed 's/^/  /')"
  [[ $skips == yes ]] || failed=$((failed + skipped)) skipped=0
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed == 0 ? 0 : 1))
}

system_tests() { # STEP FLAG…
  lines "$1" python3 tests/system/run.py --bin "$bin" --logs "$logs/failed" "${@:2}"
}

simulations() { # STEP PROGRAM SEEDS FLAG…
  local kind seeds
  for kind in group locks cluster mounts buckets archive codes everything foresight vault; do
    seeds=(--seeds "$3" "${@:4}")
    [[ $kind != foresight || $# -gt 3 ]] || seeds+=(--once)
    lines "$1-$kind" nice -n 19 "$2" --kind "$kind" "${seeds[@]}"
  done
}

# Work with a clock of its own can use the time in which the system tests wait: COMMAND…
in_background() {
  set -m  # it gets a process group, which ends with this script
  "$@" &
  background=$!
  set +m
  trap 'kill -- "-$background" 2>/dev/null' EXIT
}
await_background() {
  wait "$background" || count background 0 1 1 0
  trap - EXIT
}

# Linux 6.1 is the oldest kernel that the manual names.
old_kernel() { # STEP FLAG…
  local why
  if why=$(tests/differential/old_kernel.sh --possible 2>&1); then
    lines "$1" tests/differential/old_kernel.sh /usr/bin/python3 tests/system/run.py --bin "$bin" \
      --logs "$logs/failed" --file mount_kernels "${@:2}" mount_kernels
  else
    skip "$1" "${why#old_kernel.sh: }"
  fi
}

programs=(dfsd dfsctl zdfs-kube zdfs dfs_sim dfs_load dfs_unsynced dfs_clock dfs_slow_terminal
  dfs_hostile)

first_layer() {
  # The lint needs one processor, and so do the last steps of a build.
  lint lint &
  build release "${programs[@]}" dfs_tests || finish
  wait
  units unit "$bin/dfs_tests"
  in_background simulations simulator "$bin/dfs_sim" 1..10
  system_tests system --layer first --jobs 4
  await_background
}

simulated='*tests/messages/*,*/actors/monitor/*,*/actors/mount/*,*/actors/replica/*,*/actors/raft/*'
deep_simulations() {
  simulations deep-simulator "$bin/dfs_sim" 11..40
  [[ $sanitizers == yes ]] || return 0
  # With sanitizers a seed takes 25 times as long. So the seeds of tests/sim/ wait for --release.
  # One seed needs only one processor, so the unit tests run beside it.
  simulations asan-simulator "$asan/dfs_sim" 1..1 --once &
  local simulator=$!
  # These tests compute a lot, and the search for uses after return would add a quarter.
  ASAN_OPTIONS='' at_once=2 units asan-unit-simulated nice -n 19 "$asan/dfs_tests" \
    --source-file="$simulated"
  wait "$simulator"
}

deep_layer() {
  build release "${programs[@]}" || finish
  if [[ $sanitizers == yes ]]; then
    # The lint of C++ sees only what this build compiles, so it has all targets.
    build asan all || finish
    lint lint-code --code
    units asan-unit "$asan/dfs_tests" --source-file-exclude="*tests/sim/*,$simulated"
  fi
  system_tests deep-system-alone --layer deep --alone --jobs 2
  in_background deep_simulations
  # The other journeys through the console are a system test.
  if [[ $browser == yes ]]; then
    lines console tests/console/run.sh troubles
  else
    skip console "there is no browser, see $logs/browser.log"
  fi
  old_kernel old-kernel
  system_tests deep-system --layer deep --no-alone --jobs 4
  await_background
}

release_layer() {
  local target new
  export DFS_SOAK=1  # tests/histories.h
  build release "${programs[@]}" dfs_tests && build asan all || finish
  units full-unit "$bin/dfs_tests"
  units full-asan-unit "$asan/dfs_tests"
  simulations full-simulator "$bin/dfs_sim" 1..2000
  lines full-growth "$bin/dfs_sim" --kind growth --seeds 1..8 --once
  # Each commit explores other histories. A failure names its seed.
  new=$((16#$(git rev-parse --short=7 HEAD 2>/dev/null || echo 0) + 2000))
  simulations new-simulator "$bin/dfs_sim" "$((new + 1))..$((new + 200))"
  simulations full-asan-simulator "$asan/dfs_sim" 1..20 --once
  lines full-asan-groups "$asan/dfs_sim" --kind group --seeds 21..100 --once
  old_kernel full-old-kernel --full
  system_tests full-system --full --jobs 2

  if build tsan dfsd dfsctl dfs_load test_broker; then
    export TSAN_OPTIONS=suppressions=$root/tests/tsan.supp
    units broker-tsan "$root/build/tsan/bin/test_broker"
    # Whole processes, in the tests without limits of time that a slower program would break. A test
    # with a report in the output of any process has failed.
    bin=$root/build/tsan/bin system_tests system-tsan --jobs 3 \
      blocks_are_split directories_rename a_server_restarted the_monitor_restarts large_puts_cut \
      events_show blocks_are_encrypted the_actors_of_a_gateway a_check_mends_a_vault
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
}

"$here/packages.sh" --tests || { echo "test.sh: packages are missing" >&2; exit 1; }
# It brings eslint too.
browser=yes
timeout 300 tests/console/run.sh --install >"$logs/browser.log" 2>&1 </dev/null || browser=no
# Without these programs, the tests on Kubernetes say that they are skipped.
[[ $name == first ]] || timeout 900 tests/system/kube_tools.sh >"$logs/tools.log" 2>&1 </dev/null
for layer in "${layers[@]:-first}"; do "${layer}_layer"; done
finish
