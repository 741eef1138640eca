#include "cli/local/introduction.h"

#include "actors/client/ask.h"
#include "actors/client/session.h"
#include "broker/text_file.h"
#include "cli/local/security_options.h"
#include "cli/parsing/endpoints.h"

namespace dfs::cli {

Result<Invitation> read_invitation(const std::string& text) {
  if (!text.starts_with('@')) return parse_invitation(text);
  const Result<std::string> word = read_text_file(text.substr(1), only_word);
  if (!word) return Error{Code::usage, word.error().text};
  return parse_invitation(*word);
}

Result<ClusterCard> ask_greeter(const std::string& broker, Duration deadline) {
  const std::string greeter = greeter_endpoint_of(broker);
  Result<ClusterCard> card = describe_cluster({{greeter}, {}}, {}, deadline);
  if (card && !card->cluster_keys.empty()) return card;
  return Error{Code::unavailable, "no server answers at " + greeter +
                                      "; check the address and the firewall. For a head without "
                                      "the setting greet, give an invitation or --key"};
}

Result<ClusterCard> describe_cluster(const ClusterCard& known, const DescribeCluster& request,
                                     Duration deadline) {
  SessionSettings settings;
  settings.brokers = known.brokers;
  settings.pool_threads = 1;
  settings.finds_heads = false;
  settings.deadline = deadline;
  DFS_VALUE(settings.security, client_security({known.cluster_keys.empty(), known.cluster_keys}));
  Session session(std::move(settings));
  return session.run<ClusterCard>([&](Client& client) { return ask_monitor(client, request); });
}

}  // namespace dfs::cli
