// What the driver needs to reach its cluster. A Secret has it, and kubelet shows each key of the
// Secret as a file.
#pragma once

#include <string>
#include <vector>

#include "actors/client/session.h"

namespace dfs::kube {

// The keys of the Secret.
inline constexpr const char* kBrokersKey = "brokers";
inline constexpr const char* kClusterKeyKey = "cluster-key";
inline constexpr const char* kControllerTokenKey = "controller-token";
inline constexpr const char* kNodeTokenKey = "node-token";

struct Credentials {
  std::string brokers;       // with commas
  std::string cluster_keys;  // likewise
  std::string token;         // as text
  bool operator==(const Credentials&) const = default;
};

struct SecretFolder {
  std::string path;
  std::string name;  // of the Secret, for messages
};

// `login_needed` if a file is missing or empty. The error says what to do.
Result<Credentials> read_credentials(const SecretFolder& folder, const char* token_key);
// An empty token gives a session without a log-in.
Result<SessionSettings> session_settings(const Credentials& credentials);

std::string with_commas(const std::vector<std::string>& words);
// Commas and white space separate the words.
std::vector<std::string> words_in(const std::string& list);

}  // namespace dfs::kube
