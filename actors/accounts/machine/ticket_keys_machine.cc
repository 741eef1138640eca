// The keys that tickets are signed with, and how one follows the other.
#include <algorithm>

#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

namespace {

struct NumberedKey {
  std::string key;  // of the row
  KeyRow row;
};

Result<std::vector<NumberedKey>> all_keys(Rows& rows) {
  std::vector<NumberedKey> found;
  std::optional<Error> failed;
  const std::string prefix(1, keys::kTicketKey);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    auto row = decode<KeyRow>(value);
    if (row) {
      found.push_back({std::string(key), std::move(*row)});
    } else {
      failed = row.error();
    }
    return !failed;
  }));
  if (failed) return *failed;
  return found;
}

// Of the sessions there are, which are marked by the time at which they end.
Result<int64_t> last_end(PendingRows& rows) {
  int64_t last_ms = 0;
  std::vector<uint64_t> endless;
  const std::string prefix(1, keys::kExpiry);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto) {
    const auto expires_ms = static_cast<int64_t>(read_u64(key, 1));
    if (expires_ms == kNoEndMs) endless.push_back(read_u64(key, 1 + sizeof(int64_t)));
    last_ms = std::max(last_ms, end_of_tickets(rows, expires_ms));
    return true;
  }));
  // Unlike an access key, a token is its one ticket.
  for (const uint64_t number : endless) {
    DFS_VALUE(const SessionRow session, rows.require<SessionRow>(keys::session(number)));
    if (session.access_key.empty()) return kNoEndMs;
  }
  return last_ms;
}

// Without this, an access key would get new tickets.
Result<void> end_access_keys(PendingRows& rows) {
  DFS_VALUE(const auto names, rows.first_keys(keys::access_key(""), SIZE_MAX));
  for (const std::string& name : names) {
    DFS_VALUE(const AccessKeyRow key, rows.require<AccessKeyRow>(name));
    DFS_VALUE(const SessionRow session, rows.require<SessionRow>(keys::session(key.session)));
    DFS_VALUE(UserRow user, rows.require<UserRow>(keys::user(session.user)));
    erase_session(rows, key.session, session);
    --user.sessions;
    rows.put(keys::user(session.user), user);
  }
  return {};
}

bool is_over(const KeyRow& row, int64_t before_ms) {
  return row.ends_ms != 0 && row.ends_ms < before_ms;
}

}  // namespace

Result<RotateTicketKeyReply> add_ticket_key(PendingRows& rows, const AddTicketKey& command) {
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  auto known = all_keys(rows);
  if (!known) return known.error();
  auto ends_ms = last_end(rows);
  if (!ends_ms) return ends_ms.error();
  RotateTicketKeyReply reply;
  for (NumberedKey& old : *known) {
    if (command.at_once) {
      rows.erase(old.key);
      continue;
    }
    // Every ticket there is was signed with a key from before.
    if (old.row.ends_ms == 0) old.row.ends_ms = std::max(*ends_ms, rows.time_ms());
    reply.until_ms = std::max(reply.until_ms, old.row.ends_ms);
    rows.put(old.key, old.row);
  }
  if (command.at_once) DFS_CHECK(end_access_keys(rows));
  reply.key = ++all->key;
  all->version = rows.index();
  rows.put(keys::ticket_key(all->key), KeyRow{command.secret, command.verify_key, rows.time_ms()});
  rows.put(keys::users(), *all);
  auto fields = told(command.origin.user, command.origin);
  fields["key"] = std::to_string(reply.key);
  fields["at_once"] = command.at_once ? "true" : "false";
  rows.note("ticket-key-added", std::move(fields));
  reply.receipt = rows.receipt();
  return reply;
}

Result<uint32_t> forget_ticket_keys(PendingRows& rows, int64_t before_ms) {
  auto known = all_keys(rows);
  if (!known) return known.error();
  uint32_t forgotten = 0;
  for (const NumberedKey& key : *known) {
    if (!is_over(key.row, before_ms)) continue;
    rows.erase(key.key);
    ++forgotten;
  }
  if (forgotten == 0) return forgotten;
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  all->version = rows.index();
  rows.put(keys::users(), *all);
  return forgotten;
}

Result<bool> any_ticket_key_over(Rows& rows, int64_t before_ms) {
  auto known = all_keys(rows);
  if (!known) return known.error();
  return std::any_of(known->begin(), known->end(),
                     [&](const NumberedKey& key) { return is_over(key.row, before_ms); });
}

}  // namespace dfs::lock
