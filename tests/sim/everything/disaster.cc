#include "tests/sim/everything/disaster.h"

#include "actors/client/ask.h"
#include "actors/client/recovery/restore_heads.h"
#include "messages/cluster/space.h"

namespace dfs::sim::everything {

namespace {

constexpr const char* kBackupFile = "/safe/heads.backup";

}  // namespace

void Disaster::strike(const std::string& cluster_id, const std::string& backup) {
  Cluster& cluster = stage_.cluster;
  Process& first = *cluster.monitors().front();
  from_backup_ = !backup.empty();
  stage_.tell("disaster", "all heads are lost");
  cluster.restores = cluster_id;
  for (Process* head : cluster.monitors()) {
    head->kill(Crash::machine);
    head->out_of_service = true;
    if (head != &first || from_backup_ || random_.chance(0.7)) cluster.replace_disk(*head);
  }
  cluster.hand_out(stage_.saved_keys);
  if (!from_backup_) return;
  for (Process* node : cluster.storages()) lose_archive(*node);
  cluster.restores.clear();
  cluster.restores_from = kBackupFile;
  DFS_ASSERT(first.disk().make_directories("/safe").ok());
  DFS_ASSERT(write_file_atomically(first.disk(), kBackupFile, backup).ok());
}

void Disaster::lose_archive(Process& node) {
  node.kill(Crash::process);
  const std::string directory = Cluster::storage_directory(0) + "/archive";
  const Result<std::vector<std::string>> names = node.disk().list(directory);
  if (!names) return;
  for (const std::string& name : *names) {
    if (!name.ends_with(".base") && !name.ends_with(".log")) continue;
    DFS_ASSERT(node.disk().remove(directory + "/" + name).ok());
  }
  DFS_ASSERT(node.disk().sync_directory(directory).ok());
}

bool Disaster::restore() {
  Cluster& cluster = stage_.cluster;
  cluster.monitors().front()->out_of_service = false;
  cluster.start_all();
  stage_.world.run_for(std::chrono::seconds(2));
  RestoreOptions options{.nodes = stage_.options.storages};
  options.missing = [this](const std::string& path) { missing_.insert(path); };
  int64_t state_ms = 0;
  options.loaded = [&](const RestoreState& state) {
    state_ms = state_ms != 0 ? state_ms : state.time_ms;
  };
  Result<RestoreSummary> done = stage_.await(restore_heads(stage_.client(), options));
  // It says "run this again" while a node still joins.
  for (int again = 0; again < 2 && done.code() == Code::unavailable; ++again) {
    stage_.count("restores: the command runs again");
    stage_.world.run_for(std::chrono::seconds(2));
    done = stage_.await(restore_heads(stage_.client(), options));
  }
  cluster.restores = cluster.restores_from = "";
  if (!done) {
    stage_.findings.fault("the restore fails: " + done.error().describe());
    return false;
  }
  stage_.tell("disaster", "restored: " + to_json(done->state));
  stage_.count("restores: from the " + done->state.source);
  stage_.count("restores: a file is in /lost+found", done->found);
  stage_.count("restores: a changed file is missing", missing_.size());
  stage_.count("restores: moved content is found", done->moved);
  for (const LeftObject& left : done->left) stage_.left_alone.insert(left.object);
  stage_.count("restores: an object is left alone", done->left.size());
  stage_.ledger.go_back_to(state_ms);
  const auto is_missed = [this](const Promise& promise) {
    return promise.kind == Promise::Kind::name && promise.is_certain() &&
           missing_.contains(promise.path());
  };
  for (const PromisePointer& promise : stage_.ledger.promises(is_missed)) {
    stage_.findings.fault("the restore misses " + promise->path() + ", which nobody has changed");
    return false;
  }
  if (!from_backup_ && done->missing > 0) {
    stage_.findings.fault("a restore from the archive misses " +
                          (missing_.empty() ? "former content" : *missing_.begin()));
  }
  for (Process* head : cluster.monitors()) head->out_of_service = false;
  cluster.start_all();
  return stage_.findings.good();
}

Done Disaster::clear_rubble() {
  // A node may have begun to delete what is in /lost+found now.
  missing_.insert(kLostAndFound);
  for (const std::string& path : missing_) {
    Ledger::Claim claim(stage_.ledger, {path});
    stage_.ledger.will_remove(claim, path);
    const Result<RemoveReply> removed = DFS_AWAIT(stage_.client().remove(path, true));
    if (!removed && removed.code() != Code::not_found) co_return removed.error();
  }
  if (from_backup_) {
    DFS_AWAIT_OK(delete_unpromised_snapshots());
    DFS_AWAIT_OK(delete_unpromised_versions());
  }
  Ledger::Claim claim(stage_.ledger, {});
  stage_.ledger.will_forget_history(claim);
  DFS_AWAIT_OK(ask_monitor(stage_.client(), ForgetHistory{"/"}));
  claim.end(Ledger::End::done);
  co_return Result<void>();
}

Done Disaster::delete_unpromised_snapshots() {
  DFS_AWAIT_VALUE(const SnapshotList list, stage_.client().snapshots(0));
  for (const SnapshotView& snapshot : list.snapshots) {
    const auto is_of_it = [&](const Promise& each) { return each.at.snapshot == snapshot.name; };
    if (!stage_.ledger.promises(is_of_it).empty()) continue;
    DFS_AWAIT_OK(stage_.client().delete_snapshot(snapshot.name));
  }
  co_return Result<void>();
}

Done Disaster::delete_unpromised_versions() {
  DFS_AWAIT_VALUE(const std::vector<KeyName> versions, list_versions(stage_.client(), kVersioned));
  for (const KeyName& name : versions) {
    // The keys that one log entry has stored share the id of their versions.
    const auto is_it = [&](const Promise& each) {
      return each.version == name.version &&
             std::ranges::count(each.places, name.bucket + "/" + name.key) > 0;
    };
    if (!stage_.ledger.promises(is_it).empty()) continue;
    const Result<KeyView> view = DFS_AWAIT(ask_monitor(stage_.client(), OpenKey{name}));
    if (view && !view->entry.latest) DFS_AWAIT_OK(ask_monitor(stage_.client(), DeleteKey{name}));
  }
  co_return Result<void>();
}

Task<Result<std::vector<KeyName>>> list_versions(Client& client, std::string bucket) {
  std::vector<KeyName> names;
  ListKeys request{bucket, Listed::versions};
  while (true) {
    DFS_AWAIT_VALUE(const KeyList page, ask_monitor(client, request));
    for (const KeyEntry& entry : page.entries) {
      if (!entry.key.ends_with('/')) names.push_back({bucket, entry.key, entry.version});
    }
    if (!page.more) co_return names;
    request.from = page.from;
    request.after_version = page.after_version;
  }
}

}  // namespace dfs::sim::everything
