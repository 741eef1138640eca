# S3 at the gateways of local_cluster.sh. Sourced by it, with what the cluster consists of set.
# shellcheck shell=bash disable=SC2154

# A new cluster serves S3 if it has a gateway and its dfsd knows the setting.
can_serve_s3() {
  ((gateways > 0)) && "$bin/dfsd" gateway --help | grep -e --s3-listen >/dev/null
}

# The ports for S3 follow all other ports.
s3_port_of() { echo $(($(port_of "$1") + gateways)); }

# The lines for the settings of gateway $1.
s3_settings() {
  [[ $s3 == yes ]] || return 0
  echo "s3-listen = \"127.0.0.1:$(s3_port_of "$1")\""
  [[ $secure != yes ]] || echo "s3-ticket = \"@$dir/conf/s3-ticket\""
}

create_token() { "$bin/dfsctl" --config "$dir/client.conf" --quiet token create "$@"; }

# The credential that all gateways show to the heads.
make_s3_ticket() {
  [[ $s3 == yes && $secure == yes && ! -s $dir/conf/s3-ticket ]] || return 0
  (umask 077 && create_token --gateway --label gateways >"$dir/conf/s3-ticket")
}

make_aws_profile() {
  [[ $s3 == yes && ! -s $dir/aws.conf ]] || return 0
  # An insecure cluster takes any key, but clients want one.
  local key=$'aws_access_key_id = anybody\naws_secret_access_key = anything'
  [[ $secure != yes ]] || key=$(create_token --s3 --label aws.conf) || return 1
  (umask 077 && whole_file "$dir/aws.conf") <<TEXT
[profile zdfs]
region = zdfs
endpoint_url = $(address_of gateway-1 s3)
$key
TEXT
}

report_s3() {
  [[ $s3 == yes ]] || return 0
  local i
  for ((i = 1; i <= gateways; ++i)); do
    echo "  $(address_of "gateway-$i" s3)  for S3 clients"
  done
  echo "  export AWS_CONFIG_FILE=$dir/aws.conf"
  echo "  aws --profile zdfs --endpoint-url $(address_of gateway-1 s3) s3 mb s3://first"
}
