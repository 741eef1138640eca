#!/bin/bash
# The health check of the image: whether the gateway of dfsd server can serve.
# The address is that of DFS_CONSOLE_LISTEN. The gateway may speak HTTP or HTTPS.
set -eu
listen=${DFS_CONSOLE_LISTEN:-0.0.0.0:8080}
case $listen in 0.0.0.0:* | '[::]:'*) listen=127.0.0.1:${listen##*:} ;; esac
# The certificate has the public name, and the check sends nothing secret.
ask() {
  curl --silent --fail --insecure --noproxy '*' --max-time 4 --output /dev/null \
    "$1://$listen/health/ready"
}
ask http || ask https || exit 1
