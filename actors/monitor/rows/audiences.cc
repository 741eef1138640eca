#include "actors/monitor/rows/audiences.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string_view>

#include "messages/doors/rights.h"

namespace dfs {

namespace {

constexpr std::array<std::string_view, 8> kChanges = {
    "attributes-set", "directory-made", "file-committed", "file-made",
    "file-renamed",   "link-made",      "name-added",     "removed"};
// Deeper directories would only make an audience smaller, and each costs two look-ups.
constexpr size_t kAudienceDepthMax = 16;

// The name of a list is a kind and an audience; formats.md has them.
constexpr char kRemovalLists = 'r';
constexpr char kOtherChangeLists = 'c';
constexpr const char* kAdministrators = "*";
constexpr const char* kEverybody = "/";

using Audience = std::set<std::string>;

std::string user_audience(uint32_t uid) {
  return "u" + std::to_string(uid);
}

std::string group_audience(uint32_t gid) {
  return "g" + std::to_string(gid);
}

// Everybody who asks for this path, or for one with the same first name: "/home" of "/home/ada".
std::string public_audience(const std::string& path) {
  return path.substr(0, path.find('/', 1));
}

// The owner, and the users and groups to whom the directory gives one of these rights.
Audience holders_of(const InodeRow& directory, uint32_t rights) {
  Audience holders{user_audience(directory.uid)};
  if (directory.acl.empty() && (directory.mode >> 3 & rights) != 0) {
    holders.insert(group_audience(directory.gid));
  }
  for (const AclEntry& entry : directory.acl) {
    if ((entry.rights & rights) == 0) continue;
    if (entry.tag == AclTag::user) holders.insert(user_audience(entry.id));
    if (entry.tag == AclTag::group) holders.insert(group_audience(entry.id));
    if (entry.tag == AclTag::owning_group) holders.insert(group_audience(directory.gid));
  }
  return holders;
}

// What the directories above a name say about its audience.
class WayToName {
 public:
  // The walk ends early where the command has removed a directory.
  Result<void> walk(Rows& rows, const std::string& path) {
    Ino ino = kRootIno;
    for (size_t depth = 0, begin = 1; depth < kAudienceDepthMax; ++depth) {
      DFS_VALUE(last_, rows.require<InodeRow>(keys::inode(ino)));
      const size_t end = path.find('/', begin);
      pass(end == std::string::npos ? kMayRead | kMaySearch : kMaySearch);
      if (end == std::string::npos) break;
      DFS_VALUE(const auto entry,
                rows.get<EntryRow>(keys::entry(ino, path.substr(begin, end - begin))));
      if (!entry || entry->type != FileType::directory) break;
      ino = entry->ino;
      begin = end + 1;
    }
    return {};
  }

  bool is_public() const { return !admitted_; }
  // Of a public name: only those who own or may write its directory.
  Audience audience() const {
    Audience audience = admitted_ ? *admitted_ : holders_of(last_, kMayWrite);
    for (const std::string& user : shut_out_) audience.erase(user);
    return audience;
  }

 private:
  // Whoever has none of these rights to the last directory learns nothing of the name.
  void pass(uint32_t rights) {
    for (const AclEntry& entry : last_.acl) {
      if (entry.tag == AclTag::user && entry.id != last_.uid && (entry.rights & rights) == 0) {
        shut_out_.insert(user_audience(entry.id));
      }
    }
    if ((last_.mode & rights) != 0) return;
    Audience holders = holders_of(last_, rights);
    if (!admitted_ || holders.size() <= admitted_->size()) admitted_ = std::move(holders);
  }

  InodeRow last_;
  std::optional<Audience> admitted_;  // by the closed directory that admits the fewest
  Audience shut_out_;
};

// The lists of one log entry.
class EntryLists {
 public:
  EntryLists(Rows& rows, const std::vector<uint32_t>& involved)
      : rows_(rows), involved_(involved) {}

  Result<void> add(const Event& event) {
    const char kind = event.topic == "removed" ? kRemovalLists : kOtherChangeLists;
    if (kind == kRemovalLists) add(kind, kAdministrators);
    for (const char* const name : {"path", "from", "to"}) {
      const auto field = event.fields.find(name);
      if (field != event.fields.end()) DFS_CHECK(add_path(kind, field->second));
    }
    return {};
  }
  std::vector<std::string> names() const { return {names_.begin(), names_.end()}; }

 private:
  Result<void> add_path(char kind, const std::string& path) {
    WayToName way;
    if (path.size() > 1) {  // everybody knows the root
      // The files of a batch share their directory.
      const std::string directory = path.substr(0, std::max(path.rfind('/'), size_t{1}));
      if (directory != "/" && !walked_.insert(kind + directory).second) return {};
      DFS_CHECK(way.walk(rows_, path));
      for (const std::string& audience : way.audience()) add(kind, audience);
    }
    if (!way.is_public()) return {};
    add(kind, kEverybody);
    add(kind, public_audience(path));
    for (const uint32_t uid : involved_) add(kind, user_audience(uid));
    return {};
  }
  void add(char kind, const std::string& audience) { names_.insert(kind + audience); }

  Rows& rows_;
  const std::vector<uint32_t>& involved_;
  std::set<std::string> walked_;
  std::set<std::string> names_;
};

}  // namespace

bool is_change(const std::string& topic) {
  return std::ranges::contains(kChanges, topic);
}

Result<void> list_for_audience(PendingRows& rows, uint32_t level,
                               const std::vector<uint32_t>& involved) {
  if (rows.events().empty()) return {};
  // Readers trust the lists from their first entry on, so they go on whatever the level says later.
  DFS_VALUE(const bool begun, has_event_lists(rows));
  if (!begun && level < kAudiencesLevel) return {};
  if (!begun) DFS_CHECK(begin_event_lists(rows));
  EntryLists lists(rows, involved);
  for (const Event& event : rows.events()) {
    if (is_change(event.topic)) DFS_CHECK(lists.add(event));
  }
  rows.put_on_lists(lists.names());
  return {};
}

std::vector<std::string> lists_of_reader(const Requester& who, const ReadChanges& request) {
  if (who.admin && !request.removals) return {};
  Audience audiences{kAdministrators};
  if (!who.admin) {
    audiences = {user_audience(who.uid), group_audience(who.gid)};
    for (const uint32_t gid : who.groups) audiences.insert(group_audience(gid));
    if (!request.own) audiences.insert(public_audience(request.path));
  }
  std::vector<std::string> lists;
  for (const std::string& audience : audiences) {
    lists.push_back(kRemovalLists + audience);
    if (!request.removals) lists.push_back(kOtherChangeLists + audience);
  }
  return lists;
}

}  // namespace dfs
