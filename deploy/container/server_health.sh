#!/bin/bash
# The health check of the image: whether the gateway of dfsd server reaches its cluster.
# The port is that of DFS_CONSOLE_LISTEN.
# With DFS_TLS_CERTIFICATE, it checks only that the port is open.
set -eu
port=${DFS_CONSOLE_LISTEN:-8080}
exec 3<>"/dev/tcp/127.0.0.1/${port##*:}"
[[ -z ${DFS_TLS_CERTIFICATE:-} ]] || exit 0
printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3
read -r _ status _ <&3
[[ $status == 200 ]]
