// An event names paths. History has the state before its log entry, and the earlier events of that
// entry tell the rest. Together they give the inodes.
#include "actors/monitor/mounts/name_changes.h"

#include <ranges>

#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/rows/audiences.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/replica/event_rows.h"

namespace dfs {

namespace {

constexpr uint32_t kEventsOfNamePage = 200;
constexpr size_t kNamesAboveMax = 64;

using EventFields = std::map<std::string, std::string>;

std::string field_in(const EventFields& fields, const char* name) {
  const auto found = fields.find(name);
  return found == fields.end() ? "" : found->second;
}

// The path of the top of the tree, which follows the renames above it.
class MovingTop {
 public:
  explicit MovingTop(std::string path) : path_(std::move(path)) {}

  const std::string& path() const { return path_; }

  // Takes each event, in their order. True if it tells of the top or of something below it.
  bool follow(const EventFields& fields) {
    const std::string from = field_in(fields, "from");
    const std::string to = field_in(fields, "to");
    if (from.empty()) return fields.contains("path") && is_within(fields.at("path"), path_);
    const bool exchanges = fields.contains("exchange");
    const bool is_second_half = exchanges && !(in_exchange_ = !in_exchange_);
    if (is_second_half) return false;
    if (is_within(path_, from)) {
      path_ = to + path_.substr(from.size());
    } else if (exchanges && is_within(path_, to)) {
      path_ = from + path_.substr(to.size());
    } else {
      return is_within(from, path_) || is_within(to, path_);
    }
    return false;
  }

 private:
  std::string path_;
  bool in_exchange_ = false;
};

// The rights of an asker along a path. With a token that squashes root, a machine acts for any one
// user with any groups.
class PathRights {
 public:
  explicit PathRights(const Requester& who) : who_(who) {}

  bool needs_rights() const { return others_of(who_) != ForOthers::all; }
  bool has(const InodeRow& directory, uint32_t rights) {
    if (others_of(who_) == ForOthers::none) return may(who_, directory, rights);
    const auto grants = [&](int shift) { return (directory.mode >> shift & rights) == rights; };
    if (grants(0) || (grants(3) && (directory.gid != kAdminUid || !directory.acl.empty()))) {
      return true;
    }
    if (!grants(6) || directory.uid == kAdminUid) return false;
    if (!uid_) uid_ = directory.uid;
    return uid_ == directory.uid;
  }

 private:
  const Requester& who_;
  std::optional<uint32_t> uid_;  // the only user who has come so far
};

// Turns the events of one log entry into changes.
class EntryChanges {
 public:
  EntryChanges(Table& table, LogIndex index, LogIndex applied, const Requester& who)
      : before_(table, Moment{index - 1, 0}, applied),
        after_(table, Moment{index, 0}, applied),
        index_(index),
        who_(who) {}

  Result<void> add(const Event& event, const std::string& top) {
    if (event.topic == "file-renamed") return add_move(event.fields, top);
    const std::string path = field_in(event.fields, "path");
    DFS_VALUE(const Spot spot, find_or_make_way(path, top));
    if (event.topic == "attributes-set") {
      if (path == top) return add_attributes_of_top(spot);
      return push(NameDeed::attributes, spot, spot.entry);
    }
    if (event.topic == "removed") {
      set_entry(spot, {});
      return push(NameDeed::removed, spot, spot.entry, {}, event.fields.contains("recursive"));
    }
    const size_t first = changes.size();
    DFS_CHECK(add_inode(event, spot));
    // History shows later commits too, if they have amended the version.
    if (changes.size() > first) {
      const InodeInfo& inode = changes.back().inode;
      const bool is_opened = event.topic == "file-made" && (inode.unfinished || inode.version > 1);
      changes.back().unfinished = is_opened || event.fields.contains("unfinished");
    }
    return {};
  }

  // An entry belongs to one client. It has left its mark in each inode that it has changed.
  Result<bool> is_of(uint64_t writer) {
    for (const NameChange& change : changes) {
      for (const Ino ino : {change.inode.ino, change.at.directory, change.to.directory}) {
        DFS_VALUE(const auto inode, after_.get<InodeRow>(keys::inode(ino)));
        if (!inode || inode->last_change() < index_) continue;
        return writer != 0 && inode->writer == writer && inode->foreign < index_;
      }
    }
    return false;
  }

  std::vector<NameChange> changes;

 private:
  struct Spot {
    Ino parent = 0;  // 0: the path has led nowhere
    std::string name = {};
    EntryRow entry = {};  // number 0: the name is free
    bool is_told = false;
    bool shows_attributes = false;

    ChangedName told() const { return is_told ? ChangedName{parent, name} : ChangedName(); }
  };

  Result<EntryRow> entry_of(Ino parent, const std::string& name) {
    const std::string key = keys::entry(parent, name);
    if (const auto changed = entries_.find(key); changed != entries_.end()) return changed->second;
    DFS_VALUE(const auto entry, before_.get<EntryRow>(key));
    return entry.value_or(EntryRow());
  }

  void set_entry(const Spot& spot, EntryRow entry) {
    entries_[keys::entry(spot.parent, spot.name)] = entry;
  }

  Result<bool> allows(PathRights& asker, Ino directory, uint32_t rights) {
    if (!asker.needs_rights()) return true;
    DFS_VALUE(auto inode, after_.get<InodeRow>(keys::inode(directory)));
    if (!inode) {
      DFS_VALUE(inode, before_.get<InodeRow>(keys::inode(directory)));
    }
    return inode && asker.has(*inode, rights);
  }

  Result<Spot> find_spot(const std::string& path, const std::string& top) {
    Spot spot{.entry = {kRootIno, FileType::directory}};
    PathRights asker(who_);
    bool reaches = is_within(path, top) && is_within(path, who_.below);
    for (const auto name : std::string_view(path).substr(1) | std::views::split('/')) {
      if (spot.entry.ino == 0) return Spot();
      if (reaches && spot.parent != 0) {
        DFS_VALUE(reaches, allows(asker, spot.parent, kMaySearch));
      }
      spot.parent = spot.entry.ino;
      spot.name = std::string_view(name);
      DFS_VALUE(spot.entry, entry_of(spot.parent, spot.name));
    }
    if (!reaches) return spot;
    if (path == top || path == who_.below) {
      DFS_VALUE(spot.shows_attributes, path == "/" ? true : allows(asker, spot.parent, kMaySearch));
      return spot;
    }
    DFS_VALUE(spot.is_told, allows(asker, spot.parent, kMayRead));
    DFS_VALUE(spot.shows_attributes, allows(asker, spot.parent, kMayRead | kMaySearch));
    return spot;
  }

  // The directories that a request makes on its way have no events.
  Result<Spot> find_or_make_way(const std::string& path, const std::string& top) {
    DFS_VALUE(Spot spot, find_spot(path, top));
    if (spot.parent != 0) return spot;
    for (size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
      DFS_VALUE(const Spot step, find_spot(path.substr(0, end), top));
      if (step.entry.ino != 0) continue;
      DFS_VALUE(const auto made, after_.get<EntryRow>(keys::entry(step.parent, step.name)));
      if (!made) return spot;
      set_entry(step, *made);
      DFS_CHECK(push(NameDeed::made, step, *made));
    }
    return find_spot(path, top);
  }

  // A kernel caches only files and directories. And the target of a symbolic link may be long.
  Result<InodeInfo> inode_of(const EntryRow& entry, bool with_attributes, bool lost_name) {
    const std::string key = keys::inode(entry.ino);
    const bool has_ended = lost_name && entry.type == FileType::directory;
    DFS_VALUE(auto inode, has_ended ? std::optional<InodeRow>() : after_.get<InodeRow>(key));
    const bool lives = inode.has_value();
    if (!lives) {
      DFS_VALUE(inode, before_.get<InodeRow>(key));
    }
    InodeInfo info{entry.ino, inode ? inode->type : entry.type};
    const bool is_cached = info.type == FileType::file || info.type == FileType::directory;
    if (inode && with_attributes && is_cached) {
      DFS_VALUE(info, full_info_of(lives ? after_ : before_, entry.ino, *inode));
    }
    if (!lives) info.links = 0;
    return info;
  }

  Result<void> push(NameDeed deed, const Spot& at, const EntryRow& entry) {
    return push(deed, at, entry, Spot());
  }
  Result<void> push(NameDeed deed, const Spot& at, const EntryRow& entry, const Spot& to,
                    bool recursive = false) {
    if (entry.ino == 0 || (!at.is_told && !to.is_told)) return {};
    NameChange change{index_, deed, at.told(), {}, to.told(), {}, recursive};
    DFS_VALUE(change.inode, inode_of(entry, at.shows_attributes || to.shows_attributes,
                                     deed == NameDeed::removed));
    if (to.is_told && to.entry.ino != 0) {
      DFS_VALUE(change.replaced, inode_of(to.entry, to.shows_attributes, true));
    }
    changes.push_back(std::move(change));
    return {};
  }

  Result<void> add_inode(const Event& event, const Spot& spot) {
    EntryRow entry{std::strtoull(field_in(event.fields, "ino").c_str(), nullptr, 10)};
    if (event.topic == "directory-made") entry.type = FileType::directory;
    if (entry.ino != spot.entry.ino) {
      set_entry(spot, entry);
      DFS_CHECK(push(NameDeed::removed, spot, spot.entry));
      DFS_CHECK(push(NameDeed::made, spot, entry));
    }
    return event.topic == "file-committed" ? push(NameDeed::written, spot, entry) : Result<void>();
  }

  Result<void> add_attributes_of_top(const Spot& spot) {
    if (!spot.shows_attributes || spot.entry.ino == 0) return {};
    DFS_VALUE(InodeInfo top, inode_of(spot.entry, true, false));
    changes.push_back({index_, NameDeed::attributes, {}, std::move(top)});
    return {};
  }

  // An exchange becomes three moves, with a stop outside the tree.
  Result<void> add_move(const EventFields& fields, const std::string& top) {
    DFS_VALUE(Spot from, find_spot(fields.at("from"), top));
    DFS_VALUE(Spot to, find_or_make_way(fields.at("to"), top));
    const EntryRow moved = std::exchange(from.entry, {});
    const EntryRow other = fields.contains("exchange") ? std::exchange(to.entry, {}) : EntryRow();
    set_entry(from, other);
    set_entry(to, moved);
    const Spot freed{to.parent, to.name, {}, to.is_told, to.shows_attributes};
    DFS_CHECK(push(NameDeed::moved, freed, other));
    DFS_CHECK(push(NameDeed::moved, from, moved, to));
    DFS_CHECK(add_names_above(moved, to, fields.at("to"), top));
    DFS_CHECK(push(NameDeed::moved, {}, other, from));
    return add_names_above(other, from, fields.at("from"), top);
  }

  // To the move that was pushed last.
  Result<void> add_names_above(const EntryRow& moved, const Spot& to, std::string path,
                               const std::string& top) {
    if (moved.ino == 0 || moved.type != FileType::directory || !to.is_told) return {};
    std::vector<ChangedName>& above = changes.back().above;
    while (above.size() < kNamesAboveMax && path.rfind('/') != 0) {
      path.resize(path.rfind('/'));
      DFS_VALUE(const Spot spot, find_spot(path, top));
      if (!spot.is_told) break;
      above.push_back(spot.told());
    }
    return {};
  }

  PastRows before_;
  PastRows after_;
  const LogIndex index_;
  const Requester& who_;
  std::map<std::string, EntryRow> entries_;  // that the events so far have changed
};

// The asker never gets this path. The rights to each name are checked by themselves.
Result<std::string> path_of_top(Rows& rows, LogIndex applied, const ReadNameChanges& request,
                                const Requester& who) {
  DFS_VALUE(const auto kept, rows.get<KeptRow>(keys::kept()));
  if (kept && request.since < kept->history_index) return no_longer_kept(*kept);
  PastRows then(rows.table(), Moment{request.since, 0}, applied);
  DFS_VALUE(Located top, locate(then, At{request.top}, with_all_rights(who)));
  return std::move(top.path);
}

}  // namespace

Result<NameChanges> read_name_changes(Rows& rows, LogIndex applied, const ReadNameChanges& request,
                                      const Requester& who) {
  if (request.since >= applied) return NameChanges{{}, request.since};
  DFS_VALUE(const std::string path, path_of_top(rows, applied, request, who));
  MovingTop top(path);
  std::vector<std::string> tops;  // for each event of the page
  const auto wanted = [&](const EventRow& row) {
    if (!is_change(row.topic) || !top.follow(row.fields)) return false;
    tops.push_back(top.path());
    return true;
  };
  DFS_VALUE(const ReadEventsReply page,
            read_events(rows, applied, {request.since, kEventsOfNamePage}, EventChoice{wanted}));
  NameChanges reply{{}, page.next, page.more};
  for (size_t at = 0; at < page.events.size();) {
    const LogIndex index = page.events[at].index;
    EntryChanges entry(rows.table(), index, applied, who);
    for (; at < page.events.size() && page.events[at].index == index; ++at) {
      DFS_CHECK(entry.add(page.events[at], tops[at]));
    }
    DFS_VALUE(const bool is_own, entry.is_of(request.writer));
    if (!is_own) reply.changes.append_range(entry.changes | std::views::as_rvalue);
  }
  return reply;
}

}  // namespace dfs
