// Takes over what lock actors with a log of their own had.
#include <set>

#include "actors/lock/command_table.h"

namespace dfs::lock {

namespace {

Result<void> replace_rows(PendingRows& rows, const HandOver& part) {
  std::set<std::string, std::less<>> gone;
  DFS_CHECK(rows.scan(part.from.bytes, part.until.bytes, [&](auto key, auto) {
    gone.emplace(key);
    return true;
  }));
  for (const HandedRow& row : part.rows) {
    gone.erase(row.key.bytes);
    rows.put_encoded(row.key.bytes, row.value.bytes);
  }
  for (const std::string& key : gone) rows.erase(key);
  return {};
}

// Whether the administrator still has the first password, which `password` replaces unless it is
// empty.
Result<bool> renew_first_password(PendingRows& rows, const PasswordHash& password) {
  auto admin = rows.get<UserRow>(keys::user(kAdminName));
  if (!admin) return admin.error();
  if (!*admin || !(*admin)->must_change || (*admin)->login_ms != 0) return false;
  if (password.empty()) return true;
  (*admin)->password = password;
  (*admin)->password_index = rows.index();
  rows.put(keys::user(kAdminName), **admin);
  return true;
}

}  // namespace

Result<HandOverReply> take_over(PendingRows& rows, const HandOver& part) {
  const auto numbers = rows.get<NumbersRow>(keys::numbers());
  if (!numbers) return numbers.error();
  if (*numbers) {
    const auto unused = renew_first_password(rows, part.first_password);
    if (!unused) return unused.error();
    return HandOverReply{true, *unused};
  }
  DFS_CHECK(replace_rows(rows, part));
  if (!part.last) return HandOverReply{};
  const LogIndex ahead = part.numbers > rows.index() ? part.numbers - rows.index() : 0;
  rows.put(keys::numbers(), NumbersRow{ahead});
  return HandOverReply{true, false};
}

}  // namespace dfs::lock
