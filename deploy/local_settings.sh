# The settings of the processes of local_cluster.sh, a file for each. Sourced by it, with $dir, $bin
# and what the cluster consists of set.
# shellcheck shell=bash

# The brokers of all heads but $1, separated by commas.
brokers() {
  local i list=()
  for ((i = 1; i <= heads; ++i)); do
    [[ head-$i == "${1:-}" ]] || list+=("tcp://127.0.0.1:$(port_of "head-$i")")
  done
  local IFS=,
  echo "${list[*]}"
}
quoted() { sed 's/[^,]\{1,\}/"&"/g; s/,/, /g' <<<"$1"; }

# Lines of the --config file for a role: those before any [section] and those in its own.
extra_settings() {
  [[ -f $dir/extra.conf ]] || return 0
  awk -v role="$1" '/^[ \t]*\[/ { gsub(/[][ \t]/, ""); section = $0; next }
                    section == "" || section == role' "$dir/extra.conf"
}

# Standard input as a file that is never there by half: dfsctl may be reading it.
whole_file() {
  local content
  content=$(cat)
  printf '%s\n' "$content" >"$1.new" && mv "$1.new" "$1"
}

write_settings() {
  local each role
  mkdir -p "$dir/conf" "$dir/run" "$dir/log" "$dir/data"
  [[ $secure != yes || -e $dir/keys ]] || "$bin/dfsd" init --dir "$dir/keys" >/dev/null
  for each in $(all_names); do
    role=$(role_of "$each")
    {
      echo "log-file = \"$dir/log/$each.log\""
      if [[ $role == agent ]]; then
        echo "dir = \"$dir/data/$each\""
        echo "storage-config = \"$dir/conf/of_agents.conf\""
      elif [[ $role == gateway ]]; then
        echo "listen = \"127.0.0.1:$(port_of "$each")\""
        echo "broker = [$(quoted "$(brokers)")]"
        s3_settings "$each"
      else
        echo "listen = \"tcp://127.0.0.1:$(port_of "$each")\""
        echo "data = \"$dir/data/$each\""
      fi
      case $role in
        head)
          echo "replicas = $replicas"
          echo "first-password-file = \"$dir/conf/first-password\""
          ((heads == 1)) || echo "broker = [$(quoted "$(brokers "$each")")]"
          ;;
        storage | agent)
          echo "broker = [$(quoted "$(brokers)")]"
          # Each process stands for a machine.
          echo "host = \"$each\""
          ;;
      esac
      security_settings "$role"
      extra_settings "$role"
    } | whole_file "$dir/conf/$each.conf"
  done
  extra_settings storage | whole_file "$dir/conf/of_agents.conf"
  {
    echo "broker = [$(quoted "$(brokers)")]"
    security_settings agent
  } | whole_file "$dir/node.conf"
  {
    cat "$dir/node.conf"
    [[ $secure != yes ]] || echo "ticket-dir = \"$dir/tickets\""
  } | whole_file "$dir/client.conf"
}
