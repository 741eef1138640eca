#include "tests/sim/everything/vault_ordeal.h"

#include "actors/client/ask.h"
#include "actors/client/fsck.h"
#include "actors/client/memory_files.h"

namespace dfs::sim::everything {

using namespace std::chrono_literals;

bool VaultOrdeal::require(bool holds, const std::string& fault) {
  if (!holds) stage_.findings.fault(fault);
  return stage_.findings.good();
}

vault::Store VaultOrdeal::open_store() {
  return {bucket_.open({"owner", {"secret"}}), "s3://sim", drill_.cluster(), stage_.saved_keys,
          false};
}

bool VaultOrdeal::can_restore(const VaultPoint& point, const std::string& promise,
                              bool with_content) {
  vault::Store store = open_store();
  const Result<void> restored = try_restore(store, point, with_content);
  return restored || require(false, promise + ", but " + vault::point_name(point) +
                                        " fails: " + restored.error().text);
}

// The doors say "up to date" in this state.
bool VaultOrdeal::is_claim_true(const VaultStatus& status) {
  if (status.role != kVaultWriter || status.age_ms != 0 || !status.doubt.empty()) return false;
  stage_.count("vault: up to date, and tried");
  const VaultPoint point{status.timeline, status.point_index, status.point_ms};
  return can_restore(point, "the vault is up to date");
}

bool VaultOrdeal::watch_claims(Duration time) {
  const Duration end = stage_.world.now() + time;
  return drill_.await_status("a look at the status", [&](const ClusterStatus& now) {
    return is_claim_true(now.vault) || stage_.world.now() >= end;
  });
}

bool VaultOrdeal::await_true_claim() {
  return drill_.await_status("becoming up to date",
                             [this](const ClusterStatus& now) { return is_claim_true(now.vault); });
}

bool VaultOrdeal::rot(const std::string& name) {
  drill_.watch->harmed.insert(name);
  std::string& bytes = bucket_.keys.at(name);
  const uint64_t form = random_.below(4);
  stage_.tell("bucket", name + " rots in form " + std::to_string(form));
  if (form == 0) bucket_.keys.erase(name);
  if (form == 1) bytes.resize(random_.below(bytes.size() / 2));
  if (form == 2) bytes[random_.below(bytes.size())] ^= 1;
  if (form < 3) return form < 2;
  bucket_.refuses = [name, others = bucket_.refuses, is_curable = random_.chance(0.7),
                     fails = true](const std::string& request) mutable {
    if (request == "PUT " + name && is_curable) fails = false;
    return (others && others(request)) || (fails && request == "GET " + name);
  };
  return false;
}

bool VaultOrdeal::rot_keys() {
  if (!await_true_claim()) return false;
  CheckVault check;
  for (const char* prefix : {vault::kObjects, vault::kObjects, vault::kHeads, vault::kPoints}) {
    const size_t count = bucket_.count(prefix);
    if (count == 0 || random_.chance(0.4)) continue;
    const auto place = static_cast<ptrdiff_t>(random_.below(count));
    const std::string name = std::next(bucket_.keys.lower_bound(prefix), place)->first;
    if (!drill_.watch->harmed.contains(name) && !rot(name)) check.all = true;
  }
  const Result<VaultCheck> found = drill_.check(check);
  if (!found) return require(false, "a bad key stops the check: " + found.error().text);
  stage_.count("vault: a check finds a bad key", found->missing + found->damaged);
  const Result<VaultPoints> listed = stage_.await(ask_monitor(stage_.client(), ListVaultPoints()));
  if (listed && !listed->points.empty()) {
    const VaultPoint oldest = listed->points.front();
    const bool is_pruned = !bucket_.keys.contains(vault::point_name(oldest));
    if (!is_pruned && !can_restore(oldest, "the list has a point", false)) return false;
  }
  return await_true_claim();
}

// The bucket still takes new points.
bool VaultOrdeal::withhold_keys() {
  stage_.tell("bucket", "it withholds its objects");
  auto before = bucket_.refuses;
  bucket_.refuses = [before](const std::string& request) {
    return request.starts_with("GET objects/") || request.starts_with("LIST objects/") ||
           (before && before(request));
  };
  const bool goes_on =
      require(!drill_.check(), "a check passes without any object") && watch_claims(3s);
  bucket_.refuses = std::move(before);
  return goes_on && await_true_claim();
}

bool VaultOrdeal::write_files(uint64_t count) {
  for (; count > 0; --count) {
    std::string bytes(70'000, '\0');  // too large for a pack
    for (char& byte : bytes) byte = static_cast<char>(random_.next());
    const auto source = std::make_shared<MemorySource>(bytes);
    const auto put =
        stage_.await(stage_.client().put(source, stage_.ledger.fresh_name("/late"), {}));
    if (!put) return require(false, "a put fails: " + put.error().text);
  }
  return true;
}

std::vector<Process*> VaultOrdeal::stop_machines() {
  std::vector<Process*> all = stage_.cluster.monitors();
  all.insert(all.end(), stage_.cluster.storages().begin(), stage_.cluster.storages().end());
  std::erase_if(all, [](const Process* each) { return !each->running(); });
  for (Process* each : all) each->kill(Crash::process);
  return all;
}

bool VaultOrdeal::lose_blocks() {
  // The age may not show yet that a job has just written a new pack.
  const auto has_all = [this](const ClusterStatus& now) {
    return now.vault.backlog_objects == 0 && is_claim_true(now.vault);
  };
  if (!drill_.await_status("saving all content", has_all)) return false;
  stage_.tell("fire", "all nodes but one lose their blocks");
  drill_.lose_blocks(stage_.cluster.storages().size() - 1);
  stage_.count("vault: the nodes lose their blocks");
  FsckOptions options;
  options.files_only = true;
  bool is_whole = false;
  options.found = [&](const FsckFinding&) { is_whole = false; };
  return drill_.await_status("the healing", [&](const ClusterStatus& now) {
    is_whole = now.groups_degraded == 0;
    return is_whole && stage_.await(stage_.client().fsck(options)) && is_whole;
  });
}

// The line comes up later than the machines. So the log has passed that of the lost timeline.
bool VaultOrdeal::return_to_past() {
  const auto restart = [this] {
    stage_.cluster.checker().kill(Crash::process);  // it knows a map of the future
    for (Process* broker : stage_.cluster.brokers()) broker->kill(Crash::process);
    stage_.cluster.start_all();
    if (!stage_.ticket.empty()) stage_.client().set_ticket(stage_.ticket);
    return drill_.await_status("the start",
                               [](const ClusterStatus& now) { return now.groups_degraded == 0; });
  };
  if (!write_files(1) || !drill_.await_point()) return false;
  std::vector<std::pair<Process*, DiskImage>> images;
  for (Process* each : stop_machines()) images.emplace_back(each, each->image());
  if (!restart() || !write_files(2) || !drill_.await_point()) return false;
  stop_machines();
  const VaultPoint future = drill_.watch->points().back();
  stage_.tell("fire", "all machines return to the past");
  for (auto& [process, image] : images) process->return_to(image);
  auto before = std::exchange(bucket_.refuses, [](const std::string&) { return true; });
  if (!restart() || !write_files(3)) return false;
  for (int i = 0; i < 50; ++i)
    (void)stage_.await(stage_.client().make_dir(stage_.ledger.fresh_name("/late"), false));
  bucket_.refuses = std::move(before);
  const auto has_decided = [&](const ClusterStatus& now) {
    return now.vault.role == kVaultReplaced || now.vault.point_ms > future.time_ms;
  };
  if (!drill_.await_status("meeting the lost timeline", has_decided)) return false;
  const Result<VaultChanged> resumed = stage_.await(ask_monitor(stage_.client(), ResumeVault()));
  stage_.count("vault: a cluster from the past resumes");
  return require(resumed.ok(), "the writer passes points that its table has not written") &&
         can_restore(future, "the lost timeline has the only copy of two files") &&
         await_true_claim();
}

// A provider refuses each request with a wrong time.
bool VaultOrdeal::set_clocks_back() {
  stage_.tell("fire", "all clocks go back");
  drill_.watch.reset();  // it judges the age of a point by the right clock
  auto before = std::exchange(bucket_.refuses, [](const std::string&) { return true; });
  const auto skew_ms = static_cast<int64_t>(random_.between(100'000, 400'000));
  const auto shift = [this](int64_t ms) {
    for (const auto& process : stage_.world.processes()) process->wall_skew_ms += ms;
  };
  shift(-skew_ms);
  stage_.world.run_for(70s);     // the heads follow their clocks after a minute
  if (!stage_.ticket.empty()) {  // it is from the future now
    const auto fresh =
        stage_.await(stage_.client().log_in({kAdminName, {"a password of our own"}}));
    if (!fresh) return require(false, "the log-in fails: " + fresh.error().text);
    stage_.client().set_ticket(fresh->ticket.bytes);
  }
  if (!write_files(1)) return false;
  stage_.world.run_for(1s);
  const bool goes_on = watch_claims(2s);
  bucket_.refuses = std::move(before);
  if (random_.chance(0.5)) shift(skew_ms);
  stage_.count("vault: the clocks go back");
  return goes_on && await_true_claim();
}

}  // namespace dfs::sim::everything
