#include "actors/client/trees/local/sync_plan.h"

#include <algorithm>
#include <set>

#include "actors/client/paths.h"
#include "actors/client/trees/pair_walk.h"

namespace dfs::trees {

namespace {

constexpr size_t kOurs = 0;  // the sides of a pair
constexpr size_t kTheirs = 1;

std::string above(const std::string& path) {
  const size_t slash = path.rfind('/');
  return slash == std::string::npos ? "" : path.substr(0, slash);
}

// A file of which only a closer look tells whether it differs.
struct Doubt {
  enum class Verdict : uint8_t { failed, same, attributes, copy };
  SyncStep step;
  std::optional<uint32_t> ours = {};  // checksums, where they are known
  std::optional<uint32_t> theirs = {};
  bool compares = false;  // contents
  bool same_time = false;
  bool same_attributes = false;  // but for what `compares_more` is about
  bool compares_more = false;    // access lists and extended attributes
  Verdict verdict = Verdict::failed;
};

class Planner {
 public:
  Planner(SyncSide& source, SyncSide& target, const SyncRules& rules, const SyncHost& host)
      : source_(source),
        target_(target),
        rules_(rules),
        host_(host),
        walk_(walk_through(source), walk_through(target)) {}

  Task<SyncPlan> plan(bool target_exists) {
    EntryPair roots;
    for (SyncSide* side : std::array{&source_, target_exists ? &target_ : nullptr}) {
      if (side == nullptr) continue;
      const Result<InodeInfo> info = DFS_AWAIT(side->look_at_root());
      if (!info) {
        fail("", info.error());
        co_return SyncPlan();
      }
      roots.sides[side == &source_ ? kOurs : kTheirs] = WalkedEntry{side->root, *info};
    }
    DFS_AWAIT(take(std::move(roots)));
    while (!open_.empty() && !ended_) {
      Result<std::optional<EntryPair>> pair = DFS_AWAIT(walk_.read());
      if (!pair) {
        fail(open_.back().path, pair.error());
        open_.back().emptied = false;
      }
      DFS_AWAIT(pair && *pair ? take(std::move(**pair)) : leave());
    }
    drop_idle_directories();
    if (!ended_) DFS_AWAIT(settle_doubts());
    co_return std::move(plan_);
  }

 private:
  // One name in both trees.
  struct Named {
    std::string path;
    // If only `theirs` is a directory, the walk enters it to remove what the filter takes.
    std::optional<SyncEntry> ours;
    std::optional<SyncEntry> theirs;
    size_t changes_before = 0;
    size_t removals_before = 0;
    bool emptied = true;  // nothing of it stays so far
  };

  TreeWalk walk_through(SyncSide& side) {
    WalkRules rules = host_.walks;
    if (rules_.filter.empty()) return TreeWalk(host_.scope, side.lister(), {}, std::move(rules));
    rules.keep = [this, &side](const WalkedEntry& entry) {
      const std::string path = entry.below(side.root);
      const bool takes = rules_.filter.takes(path, entry.directory());
      if (!takes && &side == &target_ && rules_.remove) spared_.insert(above(path));
      return takes;
    };
    return TreeWalk(host_.scope, side.lister(), {}, std::move(rules));
  }

  void fail(const std::string& path, const Error& error) { ended_ |= !host_.failed(path, error); }

  Task<void> take(EntryPair pair) {
    Named named{pair.path, {}, {}, changes_, plan_.removals.size()};
    if (pair.sides[kOurs]) named.ours = DFS_AWAIT(source_.describe(pair.sides[kOurs]->info));
    if (pair.sides[kTheirs]) named.theirs = DFS_AWAIT(target_.describe(pair.sides[kTheirs]->info));
    if (named.ours && is_special(named.ours->type)) co_return (void)++ plan_.others;
    // Files and links take the place of each other and of devices, as a rename does it.
    const bool in_the_way =
        named.theirs && (!named.ours || named.ours->directory() != named.theirs->directory());
    if (in_the_way) {
      if (!rules_.remove) co_return refuse_if_needed(named);
      ++changes_;
      if (named.theirs->directory() && !rules_.filter.empty()) {
        co_return enter(std::move(named), std::move(pair));
      }
      const bool whole = named.theirs->directory();
      const SyncStep removal{named.path, {}, whole ? 0 : named.theirs->size, whole, whole};
      (named.ours ? plan_.clears : plan_.removals).push_back(removal);
      if (!named.ours) co_return;
      named.theirs.reset();
      pair.sides[kTheirs].reset();
    }
    if (!named.ours->directory()) co_return DFS_AWAIT(take_leaf(named));
    if (!named.theirs) {
      plan_.directories.push_back({named.path, "new"});
      ++changes_;
    }
    enter(std::move(named), std::move(pair));
  }

  void enter(Named directory, EntryPair pair) {
    open_.push_back(std::move(directory));
    walk_.enter(std::move(pair));
  }

  Task<void> leave() {
    Named left = std::move(open_.back());
    open_.pop_back();
    if (!left.ours || !left.ours->directory()) co_return DFS_AWAIT(leave_emptied(std::move(left)));
    if (!left.theirs) co_return;
    bool same = DFS_AWAIT(same_time(left));
    same = same && same_attributes(*left.ours, *left.theirs);
    if (same && (left.ours->has_more || left.theirs->has_more)) {
      const Result<bool> same_lists = DFS_AWAIT(same_more(left.path));
      same = same_lists && *same_lists;
    }
    // What changes in a directory changes its time as well.
    const bool changed = left.changes_before != changes_;
    const bool closed = left.theirs->mode && (*left.theirs->mode & 0700) != 0700;
    if (changed && closed) plan_.closed.push_back({left.path});
    if (changed || !same) plan_.finished.push_back({left.path, same ? "" : "attributes"});
  }

  // The source has no directory of this name. It may have a file, which needs the place first.
  Task<void> leave_emptied(Named left) {
    const bool emptied = left.emptied && !spared_.contains(left.path);
    if (emptied) plan_.removals.push_back({left.path, {}, 0, true, false});
    if (!emptied) open_.back().emptied = false;
    if (!left.ours) co_return;
    const auto first = plan_.removals.begin() + static_cast<ptrdiff_t>(left.removals_before);
    if (emptied) plan_.clears.insert(plan_.clears.end(), first, plan_.removals.end());
    plan_.removals.erase(first, plan_.removals.end());
    if (!emptied) co_return refuse_if_needed(left);
    const Named fresh{left.path, left.ours, std::nullopt};
    DFS_AWAIT(take_leaf(fresh));
  }

  // What the target has stays. That is a failure if the source needs the name.
  void refuse_if_needed(const Named& named) {
    if (!named.ours) return;
    const bool directory = named.ours->directory();
    const std::string has = std::string("the source has a ") + (directory ? "directory" : "file") +
                            " of this name and the target does not; ";
    fail(named.path,
         Error{directory ? Code::not_directory : Code::is_directory,
               has + (rules_.remove ? "what is there holds files that are left out, and stays"
                                    : "remove it there first, or use --delete")});
  }

  Task<void> take_leaf(const Named& named) {
    const bool same_kind = named.theirs && named.theirs->type == named.ours->type;
    return named.ours->type == FileType::link ? take_link(named, same_kind)
                                              : take_file(named, same_kind);
  }

  Task<void> take_link(const Named& named, bool same_kind) {
    const SyncEntry& entry = *named.ours;
    const bool same_target = same_kind && named.theirs->target == entry.target;
    if (same_target && same_attributes(entry, *named.theirs)) {
      const bool same = DFS_AWAIT(same_time(named));
      if (same) co_return (void)++ plan_.unchanged;
    }
    ++changes_;
    const char* const why = !named.theirs ? "new" : same_target ? "attributes" : "target";
    plan_.links.push_back({named.path, why, 0, false, false, entry.target});
  }

  Task<void> take_file(const Named& named, bool same_kind) {
    const SyncEntry& entry = *named.ours;
    SyncStep step{named.path, "new", entry.size};
    if (!same_kind) {
      ++changes_;
      step.replaces_other = named.theirs.has_value();
      co_return plan_.copies.push_back(std::move(step));
    }
    const SyncEntry& there = *named.theirs;
    if (rules_.newer && there.modified_ns > entry.modified_ns) co_return (void)++ plan_.unchanged;
    if (entry.size != there.size) {
      ++changes_;
      step.why = "size";
      co_return plan_.copies.push_back(std::move(step));
    }
    step.why = rules_.by_checksum                      ? "content"
               : entry.modified_ns > there.modified_ns ? "newer"
                                                       : "older";
    Doubt doubt{std::move(step), entry.crc32c, there.crc32c};
    doubt.same_time = DFS_AWAIT(same_time(named));
    doubt.same_attributes = doubt.same_time && same_attributes(entry, there);
    doubt.compares = rules_.by_checksum || !doubt.same_time;
    doubt.compares_more = entry.has_more || there.has_more;
    if (doubt.compares || (doubt.same_attributes && doubt.compares_more)) {
      changes_ += doubt.compares ? 1 : 0;
      doubts_.push_back(std::move(doubt));
    } else if (doubt.same_attributes) {
      ++plan_.unchanged;
    } else {
      doubt.step.why = "attributes";
      plan_.attributes.push_back(std::move(doubt.step));
    }
  }

  Task<bool> same_time(const Named& named) {
    const int64_t wanted = named.ours->modified_ns;
    if (wanted == named.theirs->modified_ns) co_return true;
    co_return DFS_AWAIT(target_.keeps_as(named.path, wanted, named.theirs->modified_ns));
  }

  bool same_attributes(const SyncEntry& entry, const SyncEntry& there) const {
    const bool same_owner =
        entry.owner.empty() || there.owner.empty() || entry.owner == there.owner;
    if (!same_owner && rules_.gives_owners) return false;
    const bool have_modes = entry.mode && there.mode && entry.mode_known;
    // Setuid and setgid of a file are not passed on to another owner.
    const uint32_t kept = same_owner || entry.directory() ? 07777 : 01777;
    return !have_modes || ((*entry.mode ^ *there.mode) & kept) == 0;
  }

  Task<Result<bool>> same_more(std::string path) {
    DFS_AWAIT_VALUE(const std::string ours, source_.more(path));
    DFS_AWAIT_VALUE(const std::string theirs, target_.more(path));
    co_return ours == theirs;
  }

  // Files that a filter includes bring just the directories that they are in.
  void drop_idle_directories() {
    if (rules_.filter.include.empty()) return;
    std::set<std::string> busy = {""};
    const auto note = [&](const SyncStep& step) {
      for (std::string path = above(step.path); busy.insert(path).second;) path = above(path);
    };
    std::ranges::for_each(plan_.copies, note);
    std::ranges::for_each(plan_.links, note);
    std::ranges::for_each(doubts_, note, &Doubt::step);
    const auto idle = [&](const SyncStep& step) { return !busy.contains(step.path); };
    std::erase_if(plan_.directories, idle);
    std::erase_if(plan_.finished, idle);
  }

  // A checksum that nobody knows counts as another one.
  Task<Result<bool>> same_content(Doubt& doubt) {
    for (SyncSide* side : std::array{&source_, &target_}) {
      std::optional<uint32_t>& known = side == &source_ ? doubt.ours : doubt.theirs;
      if (known) continue;
      const Result<uint32_t> read = DFS_AWAIT(side->crc32c(doubt.step.path));
      if (read.code() == Code::unsupported) co_return false;
      if (!read) co_return read.error();
      known = *read;
    }
    co_return doubt.ours == doubt.theirs;
  }

  Task<void> judge(Doubt& doubt) {
    Result<bool> same = true;
    if (doubt.compares) same = DFS_AWAIT(same_content(doubt));
    if (same && !*same) co_return (void)(doubt.verdict = Doubt::Verdict::copy);
    if (same) same = doubt.same_attributes;
    if (same && *same && doubt.compares_more) same = DFS_AWAIT(same_more(doubt.step.path));
    if (!same) co_return fail(doubt.step.path, same.error());
    doubt.verdict = *same ? Doubt::Verdict::same : Doubt::Verdict::attributes;
  }

  Task<void> settle_doubts() {
    DFS_AWAIT(host_.each(doubts_.size(), [this](size_t i) { return judge(doubts_[i]); }));
    for (Doubt& doubt : doubts_) {
      if (doubt.verdict == Doubt::Verdict::same) ++plan_.unchanged;
      if (doubt.verdict == Doubt::Verdict::copy) {
        plan_.copies.push_back(std::move(doubt.step));
      } else if (doubt.verdict == Doubt::Verdict::attributes) {
        doubt.step.why = doubt.same_time ? "attributes" : "time";
        plan_.attributes.push_back(std::move(doubt.step));
      }
    }
  }

  SyncSide& source_;
  SyncSide& target_;
  const SyncRules& rules_;
  const SyncHost& host_;
  std::set<std::string> spared_;  // directories of the target with entries that the filter leaves
  PairWalk walk_;
  std::vector<Named> open_;  // the directories that the walk is in
  std::vector<Doubt> doubts_;
  SyncPlan plan_;
  size_t changes_ = 0;  // of what directories hold
  bool ended_ = false;
};

}  // namespace

std::string SyncSide::path_of(const std::string& relative) const {
  return relative.empty() ? root : join_path(root, relative);
}

Task<bool> SyncSide::keeps_as(std::string, int64_t, int64_t) {
  co_return false;
}

Task<SyncPlan> plan_sync(SyncSide& source, SyncSide& target, bool target_exists, SyncRules rules,
                         SyncHost host) {
  Planner planner(source, target, rules, host);
  co_return DFS_AWAIT(planner.plan(target_exists));
}

}  // namespace dfs::trees
