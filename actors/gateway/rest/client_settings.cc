#include "actors/gateway/rest/client_settings.h"

#include <algorithm>

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/call.h"

namespace dfs::gateway {

namespace {

struct HostAndPort {
  std::string host;
  std::string port;  // may be empty
};

// Of "HOST:PORT", with or without a scheme before it.
HostAndPort host_and_port_in(std::string_view text) {
  if (const size_t scheme = text.find("://"); scheme != text.npos) text.remove_prefix(scheme + 3);
  const size_t colon = text.rfind(':');
  if (colon == text.npos || text.ends_with(']')) return {std::string(text), ""};
  return {std::string(text.substr(0, colon)), std::string(text.substr(colon + 1))};
}

std::string list_as_word(const std::vector<std::string>& items) {
  std::string list;
  for (const std::string& item : items) list += (list.empty() ? "" : ",") + item;
  return shell_word(list);
}

S3Address s3_url_for(const HttpRequest& request, const Listening& listening,
                     const std::string& stated) {
  if (!stated.empty() && s3::bad_url(stated) == nullptr) {
    return {stated.substr(0, stated.find_last_not_of('/') + 1)};
  }
  if (listening.s3.empty()) return {};
  const HostAndPort own = host_and_port_in(listening.s3);
  const HostAndPort console = host_and_port_in(listening.console);
  const HostAndPort asked = host_and_port_in(
      request.forwarded_host.empty() ? request.header("host") : request.forwarded_host);
  const bool secure = listening.s3.starts_with("https:");
  const std::string usual_port = secure ? "443" : "80";
  const bool is_direct = (asked.port.empty() ? usual_port : asked.port) == console.port &&
                         !request.headers.contains("x-forwarded-for") &&
                         request.forwarded_host.empty();
  const bool same_host = own.host == console.host || own.host == "0.0.0.0" || own.host == "[::]";
  const std::string url = (secure ? "https://" : "http://") + asked.host + ":" + own.port;
  if (same_host && s3::bad_url(url) == nullptr) return {url, !is_direct};
  return {listening.s3, same_host || !is_direct || own.host.starts_with("127.")};
}

// Of the two files, that of aws cannot name a path below ~, and that of rclone no authority.
std::string trust_commands(const std::string& client, const std::string& authority) {
  const std::string folder = client == "mc" ? "~/.mc/certs/CAs" : "~/.config/zdfs";
  const std::string file = folder + "/zdfs-ca.crt";
  std::string text = "mkdir -p " + folder + "\ncat > " + file + " <<'END'\n" + authority + "END\n";
  if (client == "aws") text += "aws configure set ca_bundle " + file + " --profile zdfs\n";
  if (client == "rclone") text += "export RCLONE_CA_CERT=" + file + "\n";
  return text;
}

}  // namespace

// A proxy shows its own certificate.
S3Address s3_address_for(const HttpRequest& request, const Listening& listening,
                         const std::string& stated) {
  S3Address address = s3_url_for(request, listening, stated);
  const bool has_proxy = request.headers.contains("x-forwarded-for") && !stated.empty();
  if (!has_proxy && !address.url.starts_with("http:")) address.authority = listening.authority;
  return address;
}

std::string shell_word(std::string_view text) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("/.:_-,").contains(c);
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain)) return std::string(text);
  const bool is_text = is_plain_text(text);
  std::string word = is_text ? "'" : "$'";
  for (const char c : text) {
    if (is_text ? c != '\'' : is_plain(c)) {
      word += c;
    } else if (is_text) {
      word += "'\\''";
    } else {
      const auto byte = static_cast<unsigned char>(c);
      word += '\\';
      for (const int shift : {6, 3, 0}) word += static_cast<char>('0' + (byte >> shift & 7));
    }
  }
  return word + "'";
}

// The files have only the address and the key, whose letters need no quotes.
std::vector<ClientSetting> settings_for_s3(const S3Credentials& key) {
  const std::string region = s3::kRegion;
  const std::string url = shell_word(key.url);
  const std::string inside = key.place.empty() ? "" : key.place + "/";
  const std::string repository =
      "s3:" + key.url + "/" + encoded_path(inside.empty() ? "BUCKET/" : inside) + "restic";
  const char* const cacert = key.authority.empty() ? "" : " --cacert ~/.config/zdfs/zdfs-ca.crt";
  std::vector<ClientSetting> all = {
      {"aws", "~/.aws/config",
       "[profile zdfs]\nregion = " + region + "\nendpoint_url = " + key.url +
           "\naws_access_key_id = " + key.access_key + "\naws_secret_access_key = " + key.secret +
           "\ns3 =\n  addressing_style = path\n",
       "aws --profile zdfs --endpoint-url " + url + " s3 ls " + shell_word("s3://" + inside) +
           "\n"},
      {"rclone", "~/.config/rclone/rclone.conf",
       "[zdfs]\ntype = s3\nprovider = Other\nendpoint = " + key.url + "\nregion = " + region +
           "\nforce_path_style = true\naccess_key_id = " + key.access_key +
           "\nsecret_access_key = " + key.secret + "\n" +
           (key.is_narrow ? "no_check_bucket = true\n" : ""),
       "rclone lsf " + shell_word("zdfs:" + inside) + "\n"},
      {"mc", "", "",
       "mc alias set zdfs " + url + " " + key.access_key + " " + shell_word(key.secret) +
           " --api S3v4 --path on\nmc ls " + shell_word("zdfs/" + inside) + "\n"},
      {"restic", "", "",
       "export AWS_ACCESS_KEY_ID=" + key.access_key + "\nexport AWS_SECRET_ACCESS_KEY=" +
           shell_word(key.secret) + "\nexport AWS_DEFAULT_REGION=" + region +
           "\nexport RESTIC_REPOSITORY=" + shell_word(repository) + "\nrestic" + cacert +
           " init\n"}};
  for (ClientSetting& each : all) {
    if (!key.authority.empty()) each.commands.insert(0, trust_commands(each.client, key.authority));
  }
  return all;
}

ClientSetting settings_for_mount(const ClusterCard& cluster, const std::string& token,
                                 const std::string& path) {
  return {"mount", "", "",
          "export DFS_BROKER=" + list_as_word(cluster.brokers) + "\nexport DFS_CLUSTER_KEY=" +
              list_as_word(cluster.cluster_keys) + "\nexport DFS_TICKET=" + shell_word(token) +
              "\ndfsctl mount --mkdir " + shell_word(path) + " ~/zdfs\n"};
}

}  // namespace dfs::gateway
