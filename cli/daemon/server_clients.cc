#include "cli/daemon/server_clients.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "broker/log.h"
#include "broker/text_file.h"
#include "cli/local/client_file.h"
#include "cli/local/ticket_store.h"
#include "cli/parsing/time_text.h"
#include "cli/terminal/output.h"
#include "messages/ticket.h"

namespace dfs::cli {

namespace {

constexpr std::string_view kKeptBy = "# dfsd server keeps this file up to date. Its data is in ";

std::string client_file_of(const DaemonOptions& server) {
  if (!server.server.client_config.empty()) return server.server.client_config;
  const bool for_all_users = ::geteuid() == 0 && std::getenv("XDG_CONFIG_HOME") == nullptr;
  return for_all_users ? kSystemClientFile : user_client_file();
}

// A server takes over the file of another server only if the data of that one is gone.
bool claim_client_file(const std::string& file, const std::string& home, const ClusterCard& card) {
  std::error_code unknown;
  if (!std::filesystem::exists(file, unknown)) return !file.empty() && !unknown;
  const Result<std::string> text = read_text_file(file);
  if (!text) return false;
  for (const std::string& key : card.cluster_keys) {
    if (text->contains(key)) return true;
  }
  if (!text->starts_with(kKeptBy)) return false;
  const std::string owner = text->substr(kKeptBy.size(), text->find('\n') - kKeptBy.size());
  if (owner == home) return true;
  return !std::filesystem::exists(owner + "/server", unknown) && !unknown &&
         std::filesystem::remove(file, unknown);
}

void keep_log_in(const TicketReply& log_in, const ClusterCard& card) {
  const Result<Ticket> ticket = unverified_ticket(log_in.ticket.bytes);
  if (!ticket) return;
  // If this fails, dfsctl asks for a log-in.
  (void)TicketStore(TicketStore::default_directory())
      .save({log_in.ticket, ticket->cluster, log_in.user, card.brokers, wall_ms(), log_in.lasts_ms,
             false, card.cluster_keys});
}

}  // namespace

std::string publish_client_settings(const DaemonOptions& server, const std::string& home,
                                    const ClusterCard& card, const TicketReply* log_in) {
  const std::string comment = std::string(kKeptBy) + printable(home);
  std::string own = home + "/client.conf";
  if (const Result<void> written = write_client_file(own, card, comment); !written) {
    log_event(Level::warn, "server", "no settings for dfsctl", {{"why", written.error().text}});
  }
  if (log_in != nullptr && server.server.welcome_file.empty()) keep_log_in(*log_in, card);
  const std::string usual = client_file_of(server);
  const bool is_found =
      claim_client_file(usual, home, card) && write_client_file(usual, card, comment);
  return is_found ? std::string() : own;
}

}  // namespace dfs::cli
