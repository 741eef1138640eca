// Access keys for S3, a part of the conversation "users". The lock actor answers.
//
// An access key is a service token with a name and a secret. A gateway never gets the secret. It
// shows a signature to the heads, and gets the signing key of that day and a ticket of the user.
#pragma once

#include <string>

#include "messages/users.h"

namespace dfs {

inline constexpr int64_t kNoEndMs = 253'402'214'400'000;  // the last day of the year 9999
inline constexpr int64_t kAccessTicketMs = 24 * 3'600'000LL;
inline constexpr size_t kSignedTextBytesMax = 32 * 1024;  // the policy of a form is such a text
inline constexpr size_t kSessionPolicyBytesMax = 2048;
inline constexpr size_t kKeyPolicyBytesMax = 6144;
inline constexpr int64_t kTemporaryMsMax = 7 * kAccessTicketMs;

// Says why `name` cannot be that of an access key, or returns nullptr.
const char* bad_access_key(const std::string& name);

struct AccessKeyReply {
  std::string user;
  uint64_t session = 0;  // for EndSession
  int64_t expires_ms = 0;
  Receipt receipt = {};
  DFS_MESSAGE(AccessKeyReply, user, session, expires_ms, receipt)
};
// Stores an access key. Errors: those of AddServiceToken, and `exists`.
struct AddAccessKey {
  std::string access_key;
  Blob secret;
  std::string user = {};  // these four as in AddServiceToken
  std::string label = {};
  std::string below = {};
  bool read_only = false;
  int64_t lasts_ms = 0;  // 0: no end
  bool gateway = false;  // it opens other keys, and no file; only administrators make one
  // JSON without principals. The key may do only what both its user and this policy may. Gateways
  // read it, and refuse each request of a key whose policy is wrong. So check it first, with
  // `check_key_policy()` of actors/gateway/s3/policies/key_policy.h. It needs feature level 11.
  std::string policy = {};
  using Reply = AccessKeyReply;
  const char* invalid() const;
  DFS_MESSAGE(AddAccessKey, access_key, secret, user, label, below, read_only, lasts_ms, gateway,
              policy)
};

struct OpenedAccessKey {
  Blob signing_key;  // empty with Signature Version 2
  Blob ticket;  // lasts between half of kAccessTicketMs and all of it, unless the key ends earlier
  int64_t until_ms = 0;  // these two of a temporary key; the gateway must obey them
  std::string policy = {};
  DFS_MESSAGE(OpenedAccessKey, signing_key, ticket, until_ms, policy)
};
// Checks a signature for a gateway. `denied` with reason "gateway", "access-key" or "signature".
struct OpenAccessKey {
  std::string gateway;  // its own key, as NAME:SECRET
  std::string access_key;
  int64_t signed_ms = 0;  // at most eight days ago
  std::string region = {};
  std::string text = {};  // the "string to sign"
  std::string signature = {};
  bool version2 = false;
  std::string session_token = {};  // of a temporary key
  using Reply = OpenedAccessKey;
  const char* invalid() const;
  DFS_MESSAGE(OpenAccessKey, gateway, access_key, signed_ms, region, text, signature, version2,
              session_token)
};

// The heads store nothing of it. Its token is the wrapped rest.
struct TemporaryKey {
  std::string access_key;
  std::string secret;
  std::string session_token;
  int64_t until_ms = 0;
  DFS_MESSAGE(TemporaryKey, access_key, secret, session_token, until_ms)
};
// Makes a key with the rights of the one that has signed a request to the service "sts". It ends
// with that key at the latest. Errors: those of OpenAccessKey.
struct IssueTemporaryKey {
  OpenAccessKey asker;
  int64_t lasts_ms = 0;
  std::string policy = {};
  using Reply = TemporaryKey;
  const char* invalid() const;
  DFS_MESSAGE(IssueTemporaryKey, asker, lasts_ms, policy)
};

}  // namespace dfs
