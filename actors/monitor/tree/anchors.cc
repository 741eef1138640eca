#include "actors/monitor/tree/anchors.h"

#include <algorithm>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/former_homes.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kFormerOccupantsMax = 256;

// Fills `way`. Returns the key of the first entry that is missing, or an empty one.
Result<std::string> walk_to_place(Rows& rows, std::string_view path, std::vector<Ino>& way) {
  way.push_back(kRootIno);
  for (size_t from = 1; from < path.size();) {
    const size_t until = std::min(path.find('/', from), path.size());
    std::string key = keys::entry(way.back(), path.substr(from, until - from));
    DFS_VALUE(const auto entry, rows.get<EntryRow>(key));
    if (!entry) return key;
    way.push_back(entry->ino);
    from = until + 1;
  }
  return std::string();
}

// What an empty place had last, as far as history knows. A token could read it there.
Result<std::optional<Occupant>> last_occupant_of(Rows& rows, const std::string& path) {
  std::vector<Ino> way;
  DFS_VALUE(const std::string missing, walk_to_place(rows, path, way));
  const std::string prefix = keys::history_of(missing);
  DFS_VALUE(const auto former, rows.first_keys(prefix, kFormerOccupantsMax));
  if (former.empty()) return std::optional<Occupant>();
  const LogIndex ended = read_u64(former.back(), prefix.size());
  PastRows then(rows.table(), Moment{.index = ended - 1}, ended);
  Result<std::optional<Occupant>> last = occupant_of(then, path);
  return last ? *last : std::nullopt;  // some of its rows may have expired
}

bool needs_anchor(const lock::SessionRow& session) {
  return session.below.size() > 1 && session.anchor.empty();
}

// A token for others outlives a new owner, because its own programs may call chown.
Result<bool> is_made_for(Rows& rows, const lock::SessionRow& session, const Occupant& now) {
  const bool is_anchored = !session.anchor.empty();
  if (is_anchored && !now.is_at(session.anchor.front())) return false;
  if (is_anchored && now.anchor.owner == session.anchor.front().owner) return true;
  if (session.others != ForOthers::none) return true;
  DFS_VALUE(const auto user, rows.get<lock::UserRow>(kLockRows + lock::keys::user(session.user)));
  if (!user) return false;
  if (is_anchored) return now.anchor.owner == user->uid;
  // The directory of the token may lie in the home of a successor.
  Occupant above = now;
  for (const Ino ino : now.way) {
    DFS_VALUE(above.directory, rows.require<InodeRow>(keys::inode(ino)));
    if (above.is_of_successor(user->uid, session.began_ms)) return false;
    if (ino == now.anchor.directory) break;
  }
  return true;
}

}  // namespace

bool Occupant::is_at(const Anchor& former) const {
  return former.is_file == anchor.is_file && std::ranges::contains(way, former.directory);
}

bool Occupant::is_of_successor(uint32_t uid, int64_t since_ms) const {
  return directory.created_ms > since_ms && directory.uid != uid && directory.uid != kAdminUid;
}

Result<std::optional<Occupant>> occupant_of(Rows& rows, const std::string& path) {
  Occupant found;
  DFS_VALUE(const std::string missing, walk_to_place(rows, path, found.way));
  if (!missing.empty()) return std::optional<Occupant>();
  size_t step = found.way.size() - 1;
  DFS_VALUE(found.directory, rows.require<InodeRow>(keys::inode(found.way[step])));
  found.anchor.owner = found.directory.uid;
  found.anchor.is_file = found.directory.type != FileType::directory;
  while (step > 0 && (found.directory.type != FileType::directory || found.directory.by_put)) {
    --step;
    DFS_VALUE(found.directory, rows.require<InodeRow>(keys::inode(found.way[step])));
  }
  found.anchor.directory = found.way[step];
  // A prefix of S3 belongs to its first writer only by accident.
  if (!found.anchor.is_file) found.anchor.owner = found.directory.uid;
  return std::optional(std::move(found));
}

Result<void> check_anchor(Table& table, uint64_t session, const std::string& below) {
  if (below.size() <= 1) return {};
  Rows rows(table);
  DFS_VALUE(const auto row, rows.get<lock::SessionRow>(kLockRows + lock::keys::session(session)));
  // The ticket that the owner of a bucket lends has the session of a gateway.
  if (!row || row->below.empty()) return {};
  DFS_VALUE(std::optional<Occupant> now, occupant_of(rows, below));
  if (!now) {
    DFS_VALUE(now, last_occupant_of(rows, below));
  }
  if (!now) return {};
  DFS_VALUE(const bool fits, is_made_for(rows, *row, *now));
  if (fits) return {};
  return Error{Code::login_needed,
               shown(below) +
                   " was replaced or has another owner, so this token or key does not open it; "
                   "make a new one with: dfsctl token create",
               {{"reason", reason::kRevoked}}};
}

Result<void> anchor_new_sessions(Table& table, Batch& of_lock) {
  Rows rows(table);
  Batch anchored;
  for (const auto& [key, value] : of_lock.changes()) {
    if (key[0] != lock::keys::kSession || !value) continue;
    DFS_VALUE(lock::SessionRow session, decode<lock::SessionRow>(*value));
    if (!needs_anchor(session)) continue;
    DFS_VALUE(const std::optional<Occupant> now, occupant_of(rows, session.below));
    if (!now) continue;
    session.anchor.push_back(now->anchor);
    anchored.put(key, encode_row(session));
  }
  of_lock.append(std::move(anchored));
  return {};
}

Result<void> anchor_stored_sessions(VersionedRows& rows) {
  DFS_VALUE(const auto all,
            rows.first_keys(kLockRows + std::string(1, lock::keys::kSession), SIZE_MAX));
  for (const std::string& key : all) {
    DFS_VALUE(lock::SessionRow session, rows.require<lock::SessionRow>(key));
    if (!needs_anchor(session)) continue;
    DFS_VALUE(const std::optional<Occupant> now, occupant_of(rows, session.below));
    if (!now) continue;
    DFS_VALUE(const bool fits, is_made_for(rows, session, *now));
    session.anchor.push_back(fits ? now->anchor : Anchor());
    rows.put_encoded(key, encode_row(session));
  }
  return {};
}

}  // namespace dfs
