#include "cli/kube/common/credentials.h"

#include <algorithm>
#include <iterator>
#include <sstream>

#include "broker/text_file.h"
#include "cli/local/security_options.h"
#include "messages/crypto/ticket_text.h"

namespace dfs::kube {

namespace {

constexpr Duration kClusterAnswers = std::chrono::seconds(15);  // the sidecars wait longer

Result<std::string> read_key(const SecretFolder& folder, const char* key) {
  const Result<std::string> text = read_text_file(folder.path + "/" + key);
  const std::string value = text ? with_commas(words_in(*text)) : "";
  if (!value.empty()) return value;
  return Error{Code::login_needed,
               "the Secret " + folder.name + " is missing, or lacks the key " + key +
                   "; for a cluster outside, make it with zdfs-kube secret; else see the log of "
                   "server 0"};
}

}  // namespace

std::string with_commas(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : ",") + word;
  return text;
}

std::vector<std::string> words_in(const std::string& list) {
  std::string spaced = list;
  std::replace(spaced.begin(), spaced.end(), ',', ' ');
  std::istringstream in(spaced);
  return {std::istream_iterator<std::string>(in), {}};
}

Result<Credentials> read_credentials(const SecretFolder& folder, const char* token_key) {
  Credentials credentials;
  DFS_VALUE(credentials.token, read_key(folder, token_key));
  DFS_VALUE(credentials.brokers, read_key(folder, kBrokersKey));
  DFS_VALUE(credentials.cluster_keys, read_key(folder, kClusterKeyKey));
  const Result<SessionSettings> usable = session_settings(credentials);
  if (usable) return credentials;
  return Error{Code::login_needed, "the Secret " + folder.name +
                                       " is damaged: " + usable.error().text +
                                       "; make it again with zdfs-kube secret"};
}

Result<SessionSettings> session_settings(const Credentials& credentials) {
  SessionSettings settings;
  settings.brokers = words_in(credentials.brokers);
  settings.pool_threads = 1;
  settings.deadline = kClusterAnswers;
  settings.state_directory = "/tmp/zdfs";
  DFS_VALUE(settings.security, cli::client_security({false, words_in(credentials.cluster_keys)}));
  if (!credentials.token.empty()) {
    DFS_VALUE(settings.ticket, ticket_of_text(credentials.token));
  }
  return settings;
}

}  // namespace dfs::kube
