#!/usr/bin/env bash
# Tests of the web console in a browser: each journey of a user and of an administrator.
#
#   tests/console/run.sh                    all, with a server in memory
#   tests/console/run.sh NAME               those whose name matches NAME
#   tests/console/run.sh troubles           those in which the server has troubles on demand
#   tests/console/run.sh --install          none: only installs what is missing
#   tests/console/run.sh --install-node     likewise, without the browser
#   tests/console/run.sh --possible         only says whether all is installed
#   ZDFS_URL=http://127.0.0.1:8080 … run.sh  with a gateway that runs; README.md says more
#
# Installs what is missing: Node.js, Debian's headless Chromium (as root, or with sudo) and, in
# build/console, packages of npm (the pictures go there, too).
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
out=$(cd "$here/../.." && pwd)/build/console
mkdir -p "$out"

if [ "${1:-}" = --possible ]; then
  command -v chromium-headless-shell > /dev/null && [ -d "$out/node_modules/playwright-core" ] &&
    exit 0
  echo "run.sh: there is no browser; tests/console/run.sh --install brings it" >&2
  exit 2
fi

PATH=$("$here/../../deploy/toolchain.sh" --node):$PATH
# oidc-provider is the provider for log-ins by OpenID Connect.
# Firefox ESR needs an older Playwright: later versions send commands that it does not know.
wanted=(playwright-core@1.66.1 playwright-for-firefox@npm:playwright-core@1.64.1
  axe-core@4.14.2 oidc-provider@9.17.0 eslint@10.17.0 @eslint/js@10.0.1 globals@17.16.0)
if [ "$(cat "$out/installed" 2> /dev/null)" != "${wanted[*]}" ]; then
  npm install --prefix "$out" --no-audit --no-fund --silent "${wanted[@]}"
  echo "${wanted[*]}" > "$out/installed"
fi
[ "${1:-}" != --install-node ] || exit 0

command -v chromium-headless-shell > /dev/null || "$here/../../deploy/packages.sh" --browser
[ "${1:-}" != --install ] || exit 0

node --test "$here"/*_test.mjs
exec node "$here/journeys.mjs" "$out" "$@"
