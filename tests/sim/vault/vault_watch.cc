#include "tests/sim/vault/vault_watch.h"

#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/rows/sealing_row.h"
#include "actors/replica/log/log_record.h"
#include "actors/vault/sealing.h"
#include "tests/sim/sim_disk.h"

namespace dfs::sim {

VaultWatch::VaultWatch(SimBucket& bucket, const std::string& cluster, const SealingKeys& kit,
                       int64_t keep_ms, Findings& findings)
    : bucket_(bucket), keep_ms_(keep_ms), findings_(findings), cluster_(cluster), kit_(kit) {
  bucket_.changed = std::bind_front(&VaultWatch::changed, this);
}

std::vector<VaultPoint> VaultWatch::points() const {
  std::vector<VaultPoint> all;
  all.reserve(needs_.size());
  for (const auto& [name, needed] : needs_) all.push_back(*vault::parse_point_name(name));
  return all;
}

vault::Store VaultWatch::store_with(const SealingKeys& keys) const {
  return {bucket_.open_directly(), "s3://sim", cluster_, keys, false};
}

// The value is the same, and another sealing key has sealed it.
bool VaultWatch::is_sealed_anew(const std::string& name, const std::string& before) const {
  const Result<Payload> now = store_with(kit_).get(name);
  return std::ranges::any_of(kit_.all(), [&](const std::string& key) {
    const auto then = vault::open_value(vault::key_of_vault(key, cluster_), name, before);
    return now && then && then->view() == now->view() && !store_with(key).get(name);
  });
}

Result<void> VaultWatch::check_secrecy(const std::string& name, const vault::Point& point) {
  const std::string bytes = encode(point);
  DFS_VALUE(const auto row, Rows(replay_->table()).get<SealingRow>(keys::kSealing));
  bool is_later = false;  // than the key of this point
  for (const std::string& key : kit_.all()) {
    if (is_later && bytes.find(key) != bytes.npos) return {Code::denied, "it tells a later key"};
    vault::Store thief = store_with(key);
    const bool opens = thief.get(name).ok();
    is_later = is_later || opens;
    if (!row || row->find_retired(sealing_id_of(key)) == nullptr) continue;
    if (opens || thief.get(vault::names_of(point.chain).back()))
      return {Code::denied, "a retired key opens it"};
    ++findings_.tally["vault: a retired key opens no point"];
  }
  return {};
}

void VaultWatch::changed(const std::string& name, const std::optional<std::string>& before) {
  const auto now = bucket_.keys.find(name);
  if (now == bucket_.keys.end()) return key_went(name);
  if (before && *before != now->second && !harmed.contains(name) && !is_sealed_anew(name, *before))
    findings_.fault("the key " + name + " gets other content");
  if (!before && name.starts_with(vault::kPoints)) point_came(name);
}

// Then that point is outside of the kept time.
bool VaultWatch::has_old_point_after(const std::string& name) const {
  const auto later = needs_.upper_bound(name);
  return later != needs_.end() &&
         vault::parse_point_name(later->first)->time_ms <= bucket_.now_ms() - keep_ms_;
}

void VaultWatch::point_came(const std::string& name) {
  if (has_old_point_after(name)) return;
  Result<std::set<std::string>> needed = keys_for(name);
  if (!needed) replay_.reset();
  // The writer cannot know of a harm before its next check.
  const auto is_cause = [&](const std::string& key) {
    return needed.error().text.find(key) != key.npos;
  };
  if (!needed && std::ranges::any_of(harmed, is_cause)) return;
  if (!needed) return findings_.fault("the table of " + name + ": " + needed.error().describe());
  for (const std::string& key : *needed) {
    if (!bucket_.keys.contains(key) && !harmed.contains(key))
      return findings_.fault(name + " comes without " + key);
  }
  ++findings_.tally["vault: a point is whole"];
  needs_[name] = std::move(*needed);
}

void VaultWatch::key_went(const std::string& name) {
  ++findings_.tally["vault: a key is pruned from " + name.substr(0, name.find('/'))];
  if (needs_.contains(name) && !has_old_point_after(name)) {
    findings_.fault(name + " is deleted within the kept time");
  }
  needs_.erase(name);
  for (const auto& [point, needed] : needs_) {
    if (needed.contains(name) && !harmed.contains(point))
      return findings_.fault(name + " is deleted, but " + point + " needs it");
  }
}

// A point mostly continues the one before, so only its new pieces are applied.
Result<void> VaultWatch::build_table(const vault::Point& point) {
  const vault::Chain& chain = point.chain;
  const size_t known = built_.ends.size();
  const bool follows = replay_ && built_.serial == chain.serial && known <= chain.ends.size();
  built_ = chain;
  if (!follows) {
    ++findings_.tally["vault: a base is loaded"];
    const archive::Machinery machinery = machinery_of(MonitorSettings());
    replay_ = std::make_unique<Replay>(std::make_shared<MemTable>(), machinery.make_machine,
                                       machinery.replica);
    SimDisk disk;
    vault::Store store = store_with(kit_);
    return vault::PointReader(store, {}).load(point, kit_, *replay_, disk, "/base");
  }
  const std::vector<std::string> names = vault::names_of(chain);
  for (size_t i = chain.parts + known; i < names.size(); ++i) {
    DFS_VALUE(const Payload piece, store_with(kit_).get(names[i]));
    DFS_VALUE(const LogEntries entries, decode_entries(piece.view()));
    DFS_CHECK(replay_->apply(entries));
  }
  if (replay_->applied().index == point.at.index && replay_->applied().hash == point.at.hash)
    return {};
  return Error{Code::conflict, "it is not the table of the heads"};
}

Result<std::set<std::string>> VaultWatch::keys_for(const std::string& name) {
  DFS_VALUE(const auto point, store_with(kit_).get_as<vault::Point>(name));
  DFS_CHECK(build_table(point));
  DFS_CHECK(check_secrecy(name, point));
  const std::vector<std::string> of_table = vault::names_of(point.chain);
  std::set<std::string> names(of_table.begin(), of_table.end());
  if (point.unreadable != 0) return names;
  DFS_VALUE(const std::vector<NeededObject> objects, needed_objects(replay_->table()));
  for (const NeededObject& object : objects) {
    for (const vault::ChunkName& chunk : object.chunks) names.insert(vault::chunk_name(chunk));
  }
  return names;
}

}  // namespace dfs::sim
