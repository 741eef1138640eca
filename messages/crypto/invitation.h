// The one word that a new machine needs: where the cluster is, its public key, and a join token.
//
// Its text is "zdfs1-" and then, in base64url: the keys, the token, the brokers, and a CRC-32C.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/result.h"

namespace dfs {

inline constexpr std::string_view kInvitationPrefix = "zdfs1-";

struct Invitation {
  std::vector<std::string> brokers;
  std::vector<std::string> cluster_keys;  // 64 hex digits each
  std::string token;                      // of make_join_token()
};

std::string invitation_text(const Invitation& invitation);
// `usage` if the text is no invitation, or was not copied whole.
Result<Invitation> parse_invitation(std::string_view text);

// What people compare to recognize a public key: 128 bits of its hash, as "3f9a-…".
std::string fingerprint_of(std::string_view key);
// It ignores separators and letter case in `fingerprint`.
bool has_fingerprint(std::string_view key, std::string_view fingerprint);

}  // namespace dfs
