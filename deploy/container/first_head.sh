#!/bin/sh
# The first head of separate.yaml: `dfsd head` with the arguments given. Once in the life of the
# cluster it makes the keys and founds it. That is noted beside the keys and not beside the data, so
# a head that lost its data never founds a second cluster: it joins the others.
set -eu
keys=/etc/zdfs/keys

if [ ! -e $keys/founded ]; then
  [ -e $keys/cluster.key ] || dfsd init --dir $keys
  cp $keys/cluster.pub /etc/zdfs/public/
  if [ ! -e /var/lib/zdfs/head/identity ]; then
    unset DFS_JOIN
    set -- "$@" --bootstrap
  fi
  rm -f /tmp/ready
  set -- "$@" --ready-file /tmp/ready
  (
    until [ -e /tmp/ready ]; do
      kill -0 $$ || exit  # the head has failed
      sleep 0.1
    done
    touch $keys/founded
  ) &
fi
exec dfsd head "$@"
