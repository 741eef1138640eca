#include "messages/crypto/invitation.h"

#include <sodium.h>

#include <algorithm>
#include <cctype>

#include "messages/crypto/join_token.h"
#include "messages/encoding/crc32c.h"
#include "messages/encoding/hex.h"
#include "messages/encoding/raw_bytes.h"

namespace dfs {

namespace {

constexpr size_t kInvitedKeyBytes = 32;
constexpr size_t kInvitedTokenBytes = 16;
constexpr size_t kInvitationCrcBytes = 4;
constexpr size_t kInvitationBytesMax = 4096;
constexpr size_t kFingerprintDigits = 32;
constexpr int kInvitationBase64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING;
constexpr std::string_view kInvitedScheme = "tcp://";  // left out, to keep the text short

std::string checksum_bytes(std::string_view bytes) {
  const uint32_t crc = crc32c(bytes.data(), bytes.size());
  std::string out;
  for (size_t i = 0; i < kInvitationCrcBytes; ++i) out.push_back(static_cast<char>(crc >> 8 * i));
  return out;
}

std::string_view take_front(std::string_view& bytes, size_t count) {
  const std::string_view front = bytes.substr(0, count);
  bytes.remove_prefix(front.size());
  return front;
}

}  // namespace

std::string invitation_text(const Invitation& invitation) {
  std::string bytes(1, static_cast<char>(invitation.cluster_keys.size()));
  for (const std::string& key : invitation.cluster_keys) bytes += from_hex(key).value_or("");
  bytes += from_hex(invitation.token).value_or("");
  for (const std::string& broker : invitation.brokers) {
    bytes += broker.substr(broker.starts_with(kInvitedScheme) ? kInvitedScheme.size() : 0) + ",";
  }
  bytes += checksum_bytes(bytes);
  std::string text(sodium_base64_encoded_len(bytes.size(), kInvitationBase64), '\0');
  sodium_bin2base64(text.data(), text.size(), bytes_of(bytes), bytes.size(), kInvitationBase64);
  return std::string(kInvitationPrefix) + text.substr(0, text.find('\0'));
}

Result<Invitation> parse_invitation(std::string_view text) {
  if (take_front(text, kInvitationPrefix.size()) != kInvitationPrefix) {
    return Error{Code::usage,
                 "an invitation begins with zdfs1-; make one with: dfsctl cluster invite"};
  }
  const Error damaged{Code::usage, "the invitation is damaged or cut off; copy all of it again"};
  std::vector<unsigned char> buffer(kInvitationBytesMax);
  size_t size = 0;
  if (sodium_base642bin(buffer.data(), buffer.size(), text.data(), text.size(), " \r\n", &size,
                        nullptr, kInvitationBase64) != 0 ||
      size <= kInvitationCrcBytes) {
    return damaged;
  }
  const std::string all(buffer.begin(), buffer.begin() + static_cast<ptrdiff_t>(size));
  std::string_view bytes = std::string_view(all).substr(0, size - kInvitationCrcBytes);
  if (!all.ends_with(checksum_bytes(bytes))) return damaged;
  const size_t keys = static_cast<unsigned char>(take_front(bytes, 1).front());
  if (keys == 0 || bytes.size() <= keys * kInvitedKeyBytes + kInvitedTokenBytes) return damaged;
  Invitation invitation;
  while (invitation.cluster_keys.size() < keys) {
    invitation.cluster_keys.push_back(to_hex(take_front(bytes, kInvitedKeyBytes)));
  }
  invitation.token = to_hex(take_front(bytes, kInvitedTokenBytes));
  while (!bytes.empty()) {
    const std::string_view broker = take_front(bytes, bytes.find(','));
    take_front(bytes, 1);
    // What follows a '#' could switch the encryption off.
    if (broker.empty() || broker.contains('#')) return damaged;
    invitation.brokers.push_back(std::string(kInvitedScheme).append(broker));
  }
  return invitation;
}

std::string fingerprint_of(std::string_view key) {
  const std::string hash = hash_of_token(key);
  std::string text = hash.substr(0, 4);
  for (size_t at = 4; at < kFingerprintDigits; at += 4) text += "-" + hash.substr(at, 4);
  return text;
}

bool has_fingerprint(std::string_view key, std::string_view fingerprint) {
  std::string digits;
  for (const unsigned char letter : fingerprint) {
    if (std::isalnum(letter) != 0) digits.push_back(static_cast<char>(std::tolower(letter)));
  }
  return digits == hash_of_token(key).substr(0, kFingerprintDigits);
}

}  // namespace dfs
