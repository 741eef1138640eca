#include "cli/daemon/server_output.h"

#include <iostream>

#include "actors/disk/posix_disk.h"
#include "cli/daemon/server_clients.h"
#include "cli/local/key_copy.h"
#include "cli/parsing/endpoints.h"
#include "cli/terminal/output.h"

namespace dfs::cli {

namespace {

// `console` and `s3` are URLs, or empty. `keys` is their folder.
std::string welcome_text(const server::FoundedCluster& cluster, const std::string& console,
                         const std::string& s3, const std::string& keys) {
  const Invitation& invitation = cluster.invited.invitation;
  const std::string word = invitation_text(invitation);
  std::string text = cluster.is_rebuilt
                         ? "This machine has founded its cluster again, without files."
                         : "This machine has founded a new ZDFS cluster.";
  text += " Keep these lines; it shows them once.\n\n";
  const auto row = [&](const char* name, const std::string& value) { text += name + value + "\n"; };
  if (!console.empty()) row("  console        ", console);
  row("  administrator  ", kAdminName);
  row("  password       ", cluster.password);
  if (!s3.empty()) row("  S3             ", s3);
  row("  access key     ", cluster.s3_key.access_key);
  row("  secret key     ", cluster.s3_key.secret.bytes);
  row("  fingerprint    ", fingerprint_of(invitation.cluster_keys.front()));
  text += "\nAdd up to " + counted(server::kFirstInvitationUses, "machine") + ", until " +
          human_time(cluster.invited.expires_ms) + ":\n";
  row("  dfsd server --data DIR --join ", word);
  text += "Set up a client:\n";
  row("  dfsctl connect ", word);
  if (cluster.is_rebuilt)
    text += "When all other servers have joined again:\n  dfsctl rebuild --nodes N\n";
  return text + "Save the secret keys; only " + printable(keys) +
         " has them, and a restore needs them:\n  dfsctl cluster save-keys FILE\n";
}

Result<void> write_first_secrets(const std::string& folder, const server::FoundedCluster& cluster) {
  DFS_CHECK(make_posix_disk()->make_directories(folder));
  DFS_CHECK(write_secret_file(folder + "/password", cluster.password + "\n"));
  DFS_CHECK(write_secret_file(folder + "/access-key", cluster.s3_key.access_key + "\n"));
  return write_secret_file(folder + "/secret-key", cluster.s3_key.secret.bytes + "\n");
}

}  // namespace

// `address` is where the gateway listens, as "http://0.0.0.0:8080".
std::string ServerOutput::url_of(const std::string& address) const {
  const size_t host = address.find("://") + 3;
  const size_t port = address.rfind(':');
  if (address.empty() || !is_wildcard("tcp://" + address.substr(host))) return address;
  const std::string own = parse_endpoint(plan_.boot.broker).host;
  return address.substr(0, host) + own.substr(own.find("://") + 3) + address.substr(port);
}

Result<void> ServerOutput::tell(const std::string& text) const {
  if (!options_.server.welcome_file.empty())
    return write_secret_file(options_.server.welcome_file, text);
  std::cout << text << std::endl;
  return {};
}

void ServerOutput::tell_client_file(const ClusterCard& card) {
  const std::string file =
      publish_client_settings(options_, plan_.home.path(), card, log_in_ ? &*log_in_ : nullptr);
  log_in_.reset();
  if (!file.empty())
    std::cout << "dfsctl on this machine needs: export DFS_CONFIG=" << file << std::endl;
}

Result<void> ServerOutput::announce_restore(const ClusterCard& card) {
  tell_client_file(card);
  return tell(
      "This server waits to restore the heads of its cluster. Leave the other servers "
      "running, and run here:\n  dfsctl restore-heads --nodes N\n"
      "If no restore is needed, start it without --restore.\n");
}

Result<void> ServerOutput::welcome(const std::optional<server::FoundedCluster>& founded,
                                   const OpenDoors& doors) {
  const std::string console = url_of(doors.console);
  if (!plan_.welcome.empty())
    return tell(plan_.welcome + (console.empty() ? "" : "The console is at " + console));
  if (!founded) return {};
  log_in_ = founded->log_in;
  const ServerOptions& wanted = options_.server;
  if (!wanted.invitation_file.empty()) {
    DFS_CHECK(write_secret_file(wanted.invitation_file,
                                invitation_text(founded->invited.invitation) + "\n"));
  }
  if (!wanted.secrets_directory.empty())
    DFS_CHECK(write_first_secrets(wanted.secrets_directory, *founded));
  std::string text =
      welcome_text(*founded, console, url_of(doors.s3), plan_.home.path() + server::kKeysFolder);
  if (wanted.wants_tls)
    text += "Browsers and S3 clients must trust this file:\n  dfsctl tls authority > zdfs-ca.crt\n";
  return tell(text);
}

Result<void> ServerOutput::announce_ready(const ClusterCard& card, const OpenDoors& doors) {
  tell_client_file(card);
  std::string line = "ready role=server listen=" + plan_.boot.broker;
  if (!doors.console.empty()) line += " console=" + url_of(doors.console);
  if (!doors.s3.empty()) line += " s3=" + url_of(doors.s3);
  line += " fingerprint=" + fingerprint_of(card.cluster_keys.front());
  std::cout << line << std::endl;
  return options_.ready_file.empty() ? Result<void>() : ready_.write(options_.ready_file, line);
}

}  // namespace dfs::cli
