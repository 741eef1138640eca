// The monitor's state machine and moments of its past; and random changes with random looks at what
// was, compared with a simple model.
#pragma once

#include <memory>
#include <random>
#include <set>

#include "actors/monitor/history/operations.h"
#include "messages/doors/mounts.h"
#include "tests/actors/monitor/machine.h"
#include "tests/actors/monitor/tree_model.h"

namespace dfs {

struct Past : TestMachine {
  explicit Past(std::unique_ptr<Table> its_table) : TestMachine(std::move(its_table)) {
    join('1', "tcp://host:1");
    SetGroups command;
    for (GroupId group = 0; group < 8; ++group) command.groups.push_back({group, {1}});
    REQUIRE(tell(command).ok());
  }
  Past() : Past(std::make_unique<MemTable>()) {}

  void raise_level() {
    REQUIRE(tell(ChangeMembers{{Member{1, "", "", ""}}, 1, kFeatureLevel}).ok());
  }

  template <class Answer>
  auto at(const Moment& moment, const std::string& path, const Answer& answer) {
    Rows rows(*table);
    return answer_at(rows, moment, path, index, answer);
  }
  Result<InodeInfo> stat_at(Moment moment, const std::string& path) {
    auto reply = at(moment, path, [&](Rows& rows) { return dfs::stat(rows, Stat{path}, asker()); });
    if (!reply) return reply.error();
    return reply->info;
  }
  Result<OpenFileReply> open_at(Moment moment, const std::string& path) {
    return at(moment, path, [&](Rows& rows) {
      return open_file(rows, machine.cluster(), OpenFile{path}, asker());
    });
  }
  Result<ListReply> list_at(Moment moment, const std::string& path, const std::string& after = {},
                            uint32_t limit = kListEntriesMax) {
    return at(moment, path, [&](Rows& rows) {
      return dfs::list(rows, List{path, after, limit}, asker());
    });
  }
  Result<HistoryList> history(const std::string& path, LogIndex after = 0,
                              uint32_t limit = kListEntriesMax, Moment moment = {}) {
    Rows now(*table);
    return at(moment, path, [&](Rows& rows) {
      return dfs::history(now, rows, GetHistory{path, after, limit}, asker());
    });
  }
  Result<CopyFileReply> copy(const std::string& from, const std::string& to, Moment moment = {}) {
    CopyFile request;
    request.from = from;
    request.to = to;
    request.at = moment;
    return ask(request);
  }
  Result<CopyFilesReply> copy_whole(const std::string& from, const std::string& to,
                                    Moment moment = {}) {
    CopyFiles request;
    request.copies = {{from, to}};
    request.at = moment;
    request.whole = true;
    return ask(request);
  }
  Pruned expire(int64_t before_ms, uint32_t limit = 256) {
    return *tell<Pruned>(ExpireHistory{before_ms, limit});
  }
  void expire_all(int64_t before_ms = INT64_MAX) {
    while (expire(before_ms).more) {
    }
  }
  Code create_snapshot(const std::string& name, const std::string& path) {
    return ask(CreateSnapshot{name, path}).code();
  }
  Code set_retention(const std::string& path, uint64_t retention_ms) {
    SetAttributes request;
    request.path = path;
    request.set_retention = true;
    request.retention_ms = retention_ms;
    return ask(request).code();
  }
  // Nothing is named any more, and nothing of the past is kept.
  void forget_everything() {
    for (const std::string& name : names("/")) remove("/" + name, true);
    prune();
    expire_all();
  }
  std::optional<ObjectRow> object(ObjectId id) {
    Rows rows(*table);
    return *rows.get<ObjectRow>(keys::object(id));
  }
  bool lives(ObjectId id) { return object(id) && object(id)->state == ObjectState::live; }
  uint64_t live() {
    Rows rows(*table);
    return rows.get<ContentRow>(keys::content())->value_or(ContentRow()).live;
  }
};

inline Moment after(LogIndex index) {
  return Moment{index, 0, {}};
}
inline Moment of(int64_t time_ms) {
  return Moment{0, time_ms, {}};
}
inline Moment of(const std::string& snapshot) {
  return Moment{0, 0, snapshot};
}

// Random changes, and random looks at what was. Of each log entry it remembers the tree and time.
class PastWalk {
 public:
  explicit PastWalk(uint64_t seed) : random_(seed) { remember(); }

  void step() {
    const std::string path = some_path();
    const std::string other = some_path();
    const bool flag = random_() % 2 == 0;
    TreeModel next = *states_.back().tree;
    next.now_ms = machine.time_ms + 1000;
    Code expected = Code::ok;
    Code actual = Code::ok;
    switch (random_() % 16) {
      case 0:
      case 1:
        expected = next.make_dir(path, flag);
        actual = machine.make_dir(path, flag).code();
        break;
      case 2:
      case 3:
      case 4:
        put(next, path, flag);
        return;
      case 5:
        expected = next.remove(path, flag);
        actual = machine.remove(path, flag);
        break;
      case 6:
        REQUIRE(machine.tell<Pruned>(PruneOrphans{static_cast<uint32_t>(random_() % 4 + 1)}).ok());
        break;
      case 7:
      case 8: {
        const auto [moment, then] = some_moment();
        actual = flag ? machine.copy(path, other, moment).code()
                      : machine.copy_whole(path, other, moment).code();
        const bool forgotten = forgets_content_ && actual == Code::expired;
        expected = forgotten ? actual : next.copy(*then, path, other, !flag);
        break;
      }
      case 9:
        if (random_() % 10 == 0) forget();
        break;
      case 10:
        return snapshot(path);
      case 11:
        if (random_() % 10 == 0 && next.is_directory(path)) {
          actual = machine.set_retention(path, random_() % 3 * 20'000);
          forgets_content_ = true;
        }
        break;
      case 12:
      case 13: {
        const Facts given = some_facts();
        const std::string content = std::to_string(random_() % 1000);
        expected = flag ? next.give(path, given) : next.put(path, content, given.mode, given);
        actual = flag ? machine.give(path, given.mode, given.modified_ns)
                      : machine.put_given(path, content, given.mode, given.modified_ns).code();
        break;
      }
      default:
        expected = next.rename(path, other, flag);
        actual = machine.rename(path, other, flag);
        break;
    }
    REQUIRE(actual == expected);
    remember(std::move(next));
  }

  // From now on, snapshots are in the index. With `names`, directories know their names.
  void upgrade(bool names) {
    machine.raise_level();
    if (names) REQUIRE(machine.ask(OpenMount{}).ok());
    remember(*states_.back().tree);
  }

  // One path, or the whole tree.
  void look(bool all) {
    const Then then = some_moment();
    const Moment& moment = then.moment;
    const TreeModel* const tree = then.tree;
    CAPTURE(moment.index);
    CAPTURE(moment.time_ms);
    if (all) return compare_all(moment, *tree);
    compare_one(moment, *tree, some_path());
  }

  // What a snapshot keeps is whole, however old it is, and nothing else is read at it.
  void look_at_snapshot(bool all) {
    if (snapshots_.empty()) return;
    const Kept& kept = snapshots_[random_() % snapshots_.size()];
    CAPTURE(kept.name);
    CAPTURE(kept.path);
    const Moment moment = random_() % 2 == 0 ? of(kept.name) : after(kept.index);
    for (const auto& [path, content] : kept.tree->paths) {
      if (all && is_within(path, kept.path)) compare_one(moment, *kept.tree, path, true);
    }
    const std::string path = some_path();
    if (is_within(path, kept.path)) return compare_one(moment, *kept.tree, path, true);
    CHECK(machine.stat_at(of(kept.name), path).code() == Code::invalid);
  }
  void delete_snapshots() {
    for (const Kept& kept : snapshots_) REQUIRE(machine.ask(DeleteSnapshot{kept.name}).ok());
  }

  // Of the moments before, something may be missing, and so they are refused.
  void look_too_early() {
    if (kept_from_ == 0) return;
    for (const Kept& kept : snapshots_) {
      if (kept.index == kept_from_ - 1) return;
    }
    CHECK(machine.stat_at(after(kept_from_ - 1), "/").code() == Code::expired);
  }

  Past machine;

 private:
  struct State {
    std::shared_ptr<const TreeModel> tree;  // after the entry
    int64_t time_ms = 0;
  };

  struct Kept {
    std::string name;
    std::string path;
    LogIndex index = 0;
    std::shared_ptr<const TreeModel> tree;
  };

  // Makes one of that directory, or deletes one.
  void snapshot(const std::string& path) {
    const TreeModel now = *states_.back().tree;
    if (random_() % 4 != 0) {
      const bool deletes = snapshots_.size() > 20 || random_() % 3 == 0;
      if (deletes && !snapshots_.empty()) {
        const size_t which = random_() % snapshots_.size();
        REQUIRE(machine.ask(DeleteSnapshot{snapshots_[which].name}).ok());
        snapshots_.erase(snapshots_.begin() + static_cast<std::ptrdiff_t>(which));
      }
      return remember(now);
    }
    const std::string name = "s" + std::to_string(machine.index);
    Code expected = now.way(path);
    if (expected == Code::ok && !now.exists(path)) expected = Code::not_found;
    if (expected == Code::ok && !now.is_directory(path)) expected = Code::not_directory;
    REQUIRE(machine.create_snapshot(name, path) == expected);
    remember(now);
    if (expected == Code::ok) {
      snapshots_.push_back({name, path, machine.index, states_.back().tree});
    }
  }

  // Files with a block and files without.
  void put(TreeModel& next, const std::string& path, bool block) {
    if (!block) {
      const std::string content = std::to_string(random_() % 1000);
      const Code expected = next.put(path, content);
      REQUIRE(machine.put(path, content).code() == expected);
      return remember(std::move(next));
    }
    Rows rows(*machine.table);
    const ObjectId object = rows.require<ClusterRow>(keys::cluster())->next_object;
    next.now_ms += 1000;  // that is reserved first
    const Code expected = next.put(path, "object " + std::to_string(object));
    REQUIRE(machine.put_block(path, 0, {1}).code() == expected);
    remember(std::move(next));
  }

  void forget() {
    // Not so much that nothing of the past is left to be looked at.
    const auto back = static_cast<int64_t>(random_() % 200 + 100) * 1000;
    const int64_t before_ms = machine.time_ms - back;
    while (machine.expire(before_ms, 7).more) {
    }
    Rows rows(*machine.table);
    const auto kept = rows.get<KeptRow>(keys::kept());
    kept_from_ = kept->value_or(KeptRow()).history_index;
    kept_from_ms_ = kept->value_or(KeptRow()).history_ms;
  }

  // Several entries may have been applied since; those in between changed no names.
  void remember(std::optional<TreeModel> tree = std::nullopt) {
    std::shared_ptr<const TreeModel> now;
    if (!tree) {
      now = std::make_shared<TreeModel>();
    } else if (tree->is_like(*states_.back().tree)) {
      now = states_.back().tree;
    } else {
      now = std::make_shared<TreeModel>(std::move(*tree));
    }
    const State before = states_.empty() ? State{now, 0} : states_.back();
    while (states_.size() < machine.index) {
      const auto behind = static_cast<int64_t>(machine.index - states_.size());
      states_.push_back({before.tree, machine.time_ms - behind * 1000});
    }
    if (states_.size() == machine.index) states_.push_back({now, machine.time_ms});
  }

  struct Then {
    Moment moment;
    const TreeModel* tree;
  };
  Then some_moment() {
    const auto last = static_cast<LogIndex>(states_.size() - 1);
    LogIndex first = std::max<LogIndex>(first_, kept_from_);
    while (states_[first].time_ms < kept_from_ms_) ++first;
    const LogIndex index = first + random_() % (last - first + 1);
    const TreeModel* const tree = states_[index].tree.get();
    if (random_() % 2 == 0) return {after(index), tree};
    return {of(states_[index].time_ms + static_cast<int64_t>(random_() % 1000)), tree};
  }

  // `whole`: content too is there for certain.
  void compare_one(const Moment& moment, const TreeModel& tree, const std::string& path,
                   bool whole = false) {
    CAPTURE(path);
    const auto info = machine.stat_at(moment, path);
    const Code way = tree.way(path);
    if (way != Code::ok || !tree.exists(path)) {
      REQUIRE(info.code() == (way == Code::ok ? Code::not_found : way));
      return;
    }
    REQUIRE(info.ok());
    REQUIRE((info->type == FileType::directory) == tree.is_directory(path));
    REQUIRE(facts_of(*info) == tree.facts.at(path));
    if (tree.is_directory(path)) return compare_names(moment, tree, path);
    const auto opened = machine.open_at(moment, path);
    if (!whole && forgets_content_ && opened.code() == Code::expired) return;
    REQUIRE(opened.ok());
    const std::string& content = *tree.paths.at(path);
    if (opened->info.object == 0) {
      REQUIRE(opened->content.bytes == content);
    } else {
      REQUIRE(content == "object " + std::to_string(opened->info.object));
      REQUIRE(machine.lives(opened->info.object));
    }
  }

  void compare_names(const Moment& moment, const TreeModel& tree, const std::string& path) {
    std::set<std::string> names;
    for (const std::string& child : tree.children(path)) {
      names.insert(child.substr(TreeModel::below(path).size()));
    }
    std::string behind;
    for (bool more = true; more;) {
      const auto page = machine.list_at(moment, path, behind, 2);
      REQUIRE(page.ok());
      for (const ListEntry& entry : page->entries) {
        REQUIRE(entry.name > behind);
        REQUIRE(names.erase(entry.name) == 1);
        behind = entry.name;
      }
      more = page->more;
    }
    REQUIRE(names.empty());
  }

  void compare_all(const Moment& moment, const TreeModel& tree) {
    for (const auto& [path, content] : tree.paths) compare_one(moment, tree, path);
  }

  // Also of times before 1970, and with every bit of a mode.
  Facts some_facts() {
    return {static_cast<uint32_t>(random_() % 010000), static_cast<int64_t>(random_()) / 4};
  }

  std::string some_path() {
    std::string path;
    const size_t depth = random_() % 4;
    for (size_t i = 0; i < depth; ++i) path += "/" + std::string(1, "abc"[random_() % 3]);
    return path.empty() ? "/" : path;
  }

  std::mt19937_64 random_;
  std::vector<State> states_;  // by log entry
  LogIndex first_ = machine.index;
  LogIndex kept_from_ = 0;
  int64_t kept_from_ms_ = 0;
  std::vector<Kept> snapshots_;
  bool forgets_content_ = false;  // some directory has, or had, a retention
};

}  // namespace dfs
