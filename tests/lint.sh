#!/usr/bin/env bash
# Checks files that are newer than the first release: scripts with shellcheck, Python with flake8,
# and with mypy unless it is a test, JavaScript with eslint, C++ with clang-format. Older files stay
# as they are. The patch of each mutant must fit the code.
#
#   lint.sh             ends with "N passed, N failed", of files
#   lint.sh --code      C++ with clang-tidy instead, after a build with the preset release
#   lint.sh --possible  only says whether the history tells which files are new
set -uo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1
released=25df456
if ! git cat-file -e "$released^{commit}" 2>/dev/null; then
  echo "lint.sh: the history lacks $released, so nothing tells which files are new" >&2
  exit 1
fi
[[ ${1:-} != --possible ]] || exit 0
# The files of the release, under the names that they have now. A file that has moved stays exempt.
released_files() {
  {
    git ls-tree -r --name-only "$released" | sed 's/^/O\t/'
    git log --reverse --topo-order --format= --name-status -M -l0 --diff-filter=R "$released..HEAD"
    git diff --name-status -M -l0 --diff-filter=R HEAD
  } | awk -F '\t' '$1 == "O" || $2 in old { old[$NF]; print $NF }'
}
mapfile -t files < <(
  comm -23 <(git ls-files --cached --others --exclude-standard | sort -u) \
    <(released_files | sort -u))
[[ ${1:-} != --code ]] || exec python3 tests/clang_tidy.py build/release "${files[@]}"

eslint=build/console/node_modules/.bin/eslint
passed=0 failed=0
check() { # COMMAND… with the files in `chosen`
  local file told
  ((${#chosen[@]} > 0)) || return 0
  # The start of a program takes longest. So only a complaint needs a call for each file.
  if "$@" "${chosen[@]}" >/dev/null 2>&1; then
    passed=$((passed + ${#chosen[@]}))
    return 0
  fi
  for file in "${chosen[@]}"; do
    if told=$("$@" "$file" 2>&1); then
      passed=$((passed + 1))
    else
      failed=$((failed + 1))
      printf '%s:\n%s\n' "$file" "$told"
    fi
  done
}

python=() typed=() mover=() code=() pages=() scripts=()
for file in "${files[@]}"; do
  [[ -f $file ]] || continue
  case $file in
    tests/*.py) python+=("$file") ;;
    deploy/zdfs_move_in/*.py) python+=("$file") mover+=("$file") ;;
    *.py) python+=("$file") typed+=("$file") ;;
    *.cc | *.h) code+=("$file") ;;
    *.js | *.mjs) pages+=("$file") ;;
    *.md | *.json | *.patch | *.txt | *.zst) ;;
    *) [[ $(head -c 20 "$file" | tr -d '\0' | head -n 1) != '#!'*sh ]] || scripts+=("$file") ;;
  esac
done

chosen=("${python[@]}") && check flake8 --max-line-length 100
if command -v clang-format-14 >/dev/null; then
  chosen=("${code[@]}") && check clang-format-14 --dry-run --Werror
else
  echo "SKIP C++  skipped: there is no clang-format-14, and other versions want another form"
fi
chosen=("${scripts[@]}") && check shellcheck --severity=warning
for file in "${typed[@]}"; do
  chosen=("$file") && check mypy --strict --follow-imports=silent --cache-dir=build/mypy
done
chosen=("${mover[@]}") && check mypy --strict --follow-imports=silent --cache-dir=build/mypy
if [[ -x $eslint ]]; then
  chosen=("${pages[@]}") && check "$eslint" --config tests/console/eslint.config.mjs
else
  echo "SKIP JavaScript  skipped: there is no eslint; tests/console/run.sh --install brings it"
fi
for file in tests/mutants/*.patch; do
  chosen=("$file") && check patch -p1 --dry-run --force --input
done

echo "$passed passed, $failed failed"
[[ $failed == 0 ]]
