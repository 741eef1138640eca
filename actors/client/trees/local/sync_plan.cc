#include "actors/client/trees/local/sync_plan.h"

#include <algorithm>

#include "cli/parsing/paths.h"

namespace dfs::cli {

namespace {

using Entries = std::vector<SyncEntry>;

std::string below(const std::string& directory, const std::string& name) {
  return directory.empty() ? name : join_path(directory, name);
}

std::string above(const std::string& path) {
  const size_t slash = path.rfind('/');
  return slash == std::string::npos ? "" : path.substr(0, slash);
}

class Planner {
 public:
  Planner(SyncSide& source, SyncSide& target, const SyncRules& rules, const SyncFailed& failed)
      : source_(source), target_(target), rules_(rules), failed_(failed) {}

  SyncPlan plan(bool target_exists) {
    const auto ours = source_.root();
    const auto theirs = target_exists ? target_.root() : Result<SyncEntry>(SyncEntry());
    if (!ours || !theirs) {
      fail("", ours ? theirs.error() : ours.error());
      return {};
    }
    enter("", *ours, target_exists ? &*theirs : nullptr);
    drop_idle_directories();
    return std::move(plan_);
  }

 private:
  // False when it cannot be listed.
  bool list(SyncSide& side, const std::string& directory, Entries& entries) {
    auto listed = side.list(directory);
    if (!listed) return fail(directory, listed.error());
    entries = std::move(*listed);
    std::erase_if(entries, [&](const SyncEntry& entry) {
      return !rules_.filter.takes(below(directory, entry.name), entry.directory());
    });
    std::sort(entries.begin(), entries.end(),
              [](const SyncEntry& a, const SyncEntry& b) { return a.name < b.name; });
    return true;
  }

  bool fail(const std::string& path, const Error& error) {
    ended_ |= !failed_(path, error);
    return false;
  }

  // A directory of both, or of the source alone.
  void enter(const std::string& path, const SyncEntry& entry, const SyncEntry* there) {
    if (there == nullptr) plan_.directories.push_back({path, "new"});
    const size_t steps = changes_;
    compare(path, there != nullptr);
    if (there == nullptr) return;
    const bool same = same_time(path, entry, *there) && same_attributes(entry, *there) &&
                      same_more(path, entry, *there);
    // What changes in a directory changes its time as well.
    const bool closed = there->mode && (*there->mode & 0700) != 0700;
    if (steps != changes_ && closed) plan_.closed.push_back({path});
    if (!same || steps != changes_) {
      plan_.finished.push_back({path, same ? "" : "attributes"});
    }
  }

  void compare(const std::string& directory, bool in_target) {
    Entries ours;
    Entries theirs;
    if (ended_ || !list(source_, directory, ours)) return;
    if (in_target && !list(target_, directory, theirs)) return;
    auto there = theirs.begin();
    for (const SyncEntry& entry : ours) {
      for (; there != theirs.end() && there->name < entry.name; ++there) remove(directory, *there);
      const bool found = there != theirs.end() && there->name == entry.name;
      take(directory, entry, found ? &*there : nullptr);
      if (found) ++there;
      if (ended_) return;
    }
    for (; there != theirs.end(); ++there) remove(directory, *there);
  }

  void take(const std::string& directory, const SyncEntry& entry, const SyncEntry* there) {
    const std::string path = below(directory, entry.name);
    if (entry.kind == SyncEntry::Kind::other) return (void)++plan_.others;
    // Files and links take the place of each other and of devices, as a rename does it.
    if (there != nullptr && entry.directory() != there->directory()) {
      if (!clear(directory, entry, *there)) return;
      there = nullptr;
    }
    if (entry.directory()) {
      if (there == nullptr) ++changes_;
      return enter(path, entry, there);
    }
    const bool same_kind = there != nullptr && there->kind == entry.kind;
    if (entry.kind == SyncEntry::Kind::link) return take_link(path, entry, there, same_kind);
    take_file(path, entry, there, same_kind);
  }

  void take_link(const std::string& path, const SyncEntry& entry, const SyncEntry* there,
                 bool same_kind) {
    const bool same_target = same_kind && there->target == entry.target;
    if (same_target && same_time(path, entry, *there) && same_attributes(entry, *there)) {
      return (void)++plan_.unchanged;
    }
    ++changes_;
    const char* const why = there == nullptr ? "new" : same_target ? "attributes" : "target";
    plan_.links.push_back({path, why, 0, false, false, entry.target});
  }

  void take_file(const std::string& path, const SyncEntry& entry, const SyncEntry* there,
                 bool same_kind) {
    SyncStep step{path, "new", entry.size};
    if (!same_kind) {
      ++changes_;
      step.replaces_other = there != nullptr;
      return plan_.copies.push_back(std::move(step));
    }
    if (rules_.newer && there->modified_ns > entry.modified_ns) return (void)++plan_.unchanged;
    if (entry.size != there->size) {
      ++changes_;
      step.why = "size";
      return plan_.copies.push_back(std::move(step));
    }
    step.same_time = same_time(path, entry, *there);
    step.same_attributes = step.same_time && same_attributes(entry, *there);
    step.compares = rules_.by_checksum || !step.same_time;
    step.compares_more = entry.has_more || there->has_more;
    step.why = rules_.by_checksum                       ? "content"
               : entry.modified_ns > there->modified_ns ? "newer"
                                                        : "older";
    step.ours = entry.crc32c;
    step.theirs = there->crc32c;
    if (step.compares || (step.same_attributes && step.compares_more)) {
      changes_ += step.compares ? 1 : 0;
      plan_.doubts.push_back(std::move(step));
    } else if (step.same_attributes) {
      ++plan_.unchanged;
    } else {
      step.why = "attributes";
      plan_.attributes.push_back(std::move(step));
    }
  }

  bool same_time(const std::string& path, const SyncEntry& entry, const SyncEntry& there) {
    return entry.modified_ns == there.modified_ns ||
           target_.keeps_as(path, entry.modified_ns, there.modified_ns);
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

  bool same_more(const std::string& path, const SyncEntry& entry, const SyncEntry& there) {
    if (!entry.has_more && !there.has_more) return true;
    const auto ours = source_.more(path);
    const auto theirs = target_.more(path);
    return ours && theirs && *ours == *theirs;
  }

  // Takes away what is of another kind. False when it has to stay, which is told.
  bool clear(const std::string& directory, const SyncEntry& entry, const SyncEntry& there) {
    const size_t before = plan_.removals.size();
    const bool removed = remove(directory, there);
    const auto first = plan_.removals.begin() + static_cast<ptrdiff_t>(before);
    if (removed) plan_.clears.insert(plan_.clears.end(), first, plan_.removals.end());
    plan_.removals.erase(first, plan_.removals.end());
    if (removed || ended_) return removed;
    const std::string has = std::string("the source has a ") +
                            (entry.directory() ? "directory" : "file") +
                            " of this name and the target does not; ";
    return fail(
        below(directory, entry.name),
        Error{entry.directory() ? Code::not_directory : Code::is_directory,
              has + (rules_.remove ? "what is there holds files that are left out, and stays"
                                   : "remove it there first, or use --delete")});
  }

  // True when nothing of it stays.
  bool remove(const std::string& directory, const SyncEntry& entry) {
    if (!rules_.remove || ended_) return false;
    const std::string path = below(directory, entry.name);
    ++changes_;
    if (!entry.directory()) {
      plan_.removals.push_back({path, {}, entry.size});
      return true;
    }
    // Without a filter nothing in it is to stay.
    if (rules_.filter.empty()) {
      plan_.removals.push_back({path, {}, 0, true, true});
      return true;
    }
    auto listed = target_.list(path);
    if (!listed) return fail(path, listed.error());
    bool all = true;
    for (const SyncEntry& inside : *listed) {
      const bool takes = rules_.filter.takes(below(path, inside.name), inside.directory());
      const bool removed = takes && remove(path, inside);
      all &= removed;
    }
    if (all) plan_.removals.push_back({path, {}, 0, true, false});
    return all;
  }

  // Files that --include asks for bring just the directories that they are in.
  void drop_idle_directories() {
    if (rules_.filter.include.empty()) return;
    std::set<std::string> busy = {""};
    for (const auto* steps : {&plan_.copies, &plan_.links, &plan_.doubts}) {
      for (const SyncStep& step : *steps) {
        for (std::string path = above(step.path); busy.insert(path).second;) path = above(path);
      }
    }
    const auto idle = [&](const SyncStep& step) { return !busy.contains(step.path); };
    std::erase_if(plan_.directories, idle);
    std::erase_if(plan_.finished, idle);
  }

  SyncSide& source_;
  SyncSide& target_;
  const SyncRules& rules_;
  const SyncFailed& failed_;
  SyncPlan plan_;
  size_t changes_ = 0;  // of what directories hold
  bool ended_ = false;
};

// Whether the contents differ.
Result<bool> differs(const SyncStep& step, SyncSide& source, SyncSide& target) {
  const auto ours = step.ours ? Result<uint32_t>(*step.ours) : source.crc32c(step.path);
  if (ours.code() == Code::unsupported) return true;
  if (!ours) return ours.error();
  const auto theirs = step.theirs ? Result<uint32_t>(*step.theirs) : target.crc32c(step.path);
  if (theirs.code() == Code::unsupported) return true;
  if (!theirs) return theirs.error();
  return *ours != *theirs;
}

}  // namespace

SyncPlan plan_sync(SyncSide& source, SyncSide& target, bool target_exists, const SyncRules& rules,
                   const SyncFailed& failed) {
  return Planner(source, target, rules, failed).plan(target_exists);
}

void settle_doubts(SyncPlan& plan, SyncSide& source, SyncSide& target, const DoSteps& steps,
                   const SyncFailed& failed) {
  enum class Verdict : uint8_t { failed, same, attributes, copy };
  std::vector<Verdict> verdicts(plan.doubts.size(), Verdict::failed);
  steps(plan.doubts.size(), [&](size_t i) {
    const SyncStep& step = plan.doubts[i];
    const auto other = step.compares ? differs(step, source, target) : Result<bool>(false);
    if (!other) return (void)failed(step.path, other.error());
    if (*other) return (void)(verdicts[i] = Verdict::copy);
    bool same = step.same_attributes;
    if (same && step.compares_more) {
      const auto ours = source.more(step.path);
      const auto theirs = target.more(step.path);
      if (!ours || !theirs) {
        return (void)failed(step.path, ours ? theirs.error() : ours.error());
      }
      same = *ours == *theirs;
    }
    verdicts[i] = same ? Verdict::same : Verdict::attributes;
  });
  for (size_t i = 0; i < verdicts.size(); ++i) {
    SyncStep& step = plan.doubts[i];
    if (verdicts[i] == Verdict::same) ++plan.unchanged;
    if (verdicts[i] == Verdict::attributes) {
      step.why = step.same_time ? "attributes" : "time";
      plan.attributes.push_back(std::move(step));
    } else if (verdicts[i] == Verdict::copy) {
      plan.copies.push_back(std::move(step));
    }
  }
  plan.doubts.clear();
}

}  // namespace dfs::cli
