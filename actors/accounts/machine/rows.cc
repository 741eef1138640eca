#include "actors/accounts/machine/rows.h"

#include "messages/users.h"

namespace dfs::lock::keys {

namespace {

std::string with_text(char kind, std::string_view text) {
  return std::string(1, kind).append(text);
}

// Names have no NUL, so nobody's marks run into another's.
std::string of_user(char kind, std::string_view user) {
  std::string key = with_text(kind, user);
  key.push_back('\0');
  return key;
}

std::string with_u64(std::string key, uint64_t number) {
  append_u64(key, number);
  return key;
}

std::string with_u32(std::string key, uint32_t number) {
  append_u32(key, number);
  return key;
}

}  // namespace

std::string user(std::string_view name) {
  return with_text(kUser, name);
}
std::string uid(uint32_t uid) {
  return with_u32(std::string(1, kUid), uid);
}
std::string user_group(const std::string& name) {
  return with_text(kUserGroup, folded_name(name));
}
std::string gid(uint32_t gid) {
  return with_u32(std::string(1, kGid), gid);
}
std::string subject(std::string_view subject) {
  return with_text(kSubject, subject);
}
std::string group_id(std::string_view id) {
  return with_text(kGroupId, id);
}
std::string session(uint64_t session) {
  return with_u64(std::string(1, kSession), session);
}
std::string sessions_of(std::string_view user) {
  return of_user(kSessionOfUser, user);
}
std::string session_of(std::string_view user, uint64_t session) {
  return with_u64(sessions_of(user), session);
}
// Logged times are never negative, so that bytewise order is theirs.
std::string expiry(int64_t expires_ms, uint64_t session) {
  return with_u64(with_u64(std::string(1, kExpiry), static_cast<uint64_t>(expires_ms)), session);
}
std::string revocations_of(std::string_view user) {
  return of_user(kRevocation, user);
}
std::string revocation(std::string_view user, uint64_t session) {
  return with_u64(revocations_of(user), session);
}
std::string ticket_key(uint32_t number) {
  return with_u32(std::string(1, kTicketKey), number);
}
std::string access_key(std::string_view name) {
  return with_text(kAccessKey, name);
}
std::string factor(uint32_t uid) {
  std::string key(1, kFactor);
  append_u64(key, uid);
  return key;
}

std::string users() {
  return "all-users";
}
std::string numbers() {
  return "numbers";
}

}  // namespace dfs::lock::keys
