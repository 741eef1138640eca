#include "tests/sim/everything/name_watch.h"

#include "actors/monitor/mounts/name_changes.h"
#include "actors/replica/replica_rows.h"

namespace dfs::sim::everything {

NameWatch::NameWatch(Stage& stage, CopiesChecker& copies, Process& head) : stage_(stage) {
  Batch all;
  (void)head.table().scan({}, {}, [&](std::string_view key, std::string_view value) {
    all.put(std::string(key), std::string(value));
    return true;
  });
  take(all);
  copies.applied = [this, other = copies.applied](const Batch& batch) {
    other(batch);
    take(batch);
  };
}

void NameWatch::take(const Batch& batch) {
  LogIndex index = 0;
  std::set<std::string> touched;
  for (const auto& [key, value] : batch.changes()) {
    if (value && key == kAppliedKey) index = decode<AppliedRow>(*value)->index;
    if (key.front() == keys::kEntry) touched.insert(key);
  }
  if (index <= applied_) return;
  DFS_ASSERT(table_.write(batch, Durability::synced).ok());
  const LogIndex since = std::exchange(applied_, index);
  if (since == 0) return read_tree(kRootIno);
  const Result<std::vector<NameChange>> changes = changes_since(since);
  if (changes.code() == Code::expired) {
    stage_.count("names: the heads have forgotten changes");
    names_.clear();
    parents_.clear();
    return read_tree(kRootIno);
  }
  if (!changes) return stage_.findings.fault("no changes: " + changes.error().describe());
  for (const NameChange& change : *changes) follow(change, touched);
  for (const std::string& key : touched) compare(key);
}

Result<std::vector<NameChange>> NameWatch::changes_since(LogIndex since) {
  std::vector<NameChange> all;
  for (NameChanges page{{}, since, true}; page.more;) {
    Rows rows(table_);
    DFS_VALUE(page, read_name_changes(rows, applied_, {kRootIno, page.next}, superuser()));
    all.append_range(page.changes);
  }
  return all;
}

void NameWatch::follow(const NameChange& change, std::set<std::string>& touched) {
  stage_.count("names: a watcher hears of a change");
  const Ino ino = change.inode.ino;
  if (change.deed == NameDeed::removed || change.deed == NameDeed::moved) {
    names_.erase(*touched.insert(keys::entry(change.at.directory, change.at.name)).first);
    parents_.erase(ino);
  }
  if (change.deed != NameDeed::made && change.deed != NameDeed::moved) return;
  const ChangedName& name = change.deed == NameDeed::made ? change.at : change.to;
  if (name.directory == 0) return;
  names_[*touched.insert(keys::entry(name.directory, name.name)).first] = ino;
  parents_.erase(change.replaced.ino);
  if (change.inode.type == FileType::directory) parents_[ino] = name.directory;
}

void NameWatch::compare(const std::string& key) {
  if (!is_in_tree(read_u64(key, 1))) return;
  const Ino real = Rows(table_).get<EntryRow>(key)->value_or(EntryRow()).ino;
  const Ino heard = names_.contains(key) ? names_.at(key) : 0;
  if (heard == real) return;
  stage_.findings.fault("after entry " + std::to_string(applied_) + ", the name " +
                        key.substr(1 + sizeof(Ino)) + " leads to inode " + std::to_string(real) +
                        ", and a watcher has heard of " + std::to_string(heard));
}

void NameWatch::read_tree(Ino directory) {
  std::vector<Ino> below;
  const std::string prefix = keys::entries(directory);
  (void)table_.scan(prefix, keys::entries(directory + 1),
                    [&](std::string_view key, std::string_view value) {
                      const EntryRow entry = *decode<EntryRow>(value);
                      names_[std::string(key)] = entry.ino;
                      if (entry.type == FileType::directory) below.push_back(entry.ino);
                      return true;
                    });
  for (const Ino each : below) {
    parents_[each] = directory;
    read_tree(each);
  }
}

bool NameWatch::is_in_tree(Ino directory) const {
  while (parents_.contains(directory)) directory = parents_.at(directory);
  return directory == kRootIno;
}

}  // namespace dfs::sim::everything
