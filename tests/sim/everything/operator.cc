#include "tests/sim/everything/operator.h"

#include <algorithm>

#include "actors/client/recovery/backup.h"
#include "actors/client/sealing_change.h"
#include "messages/cluster/jobs.h"
#include "messages/cluster/moves.h"
#include "messages/cluster/space.h"
#include "messages/crypto/join_token.h"
#include "tests/sim/vault/operator_kit.h"

namespace dfs::sim::everything {

namespace {

// The scenario or the tree has nothing that fits the action.
Result<void> left_out() {
  return {Code::cancelled, "left out"};
}

}  // namespace

const Operator::Action Operator::kActions[] = {
    {"order a move", 8, &Operator::order_move},
    {"abort the moves", 2, &Operator::abort_moves},
    {"set a move rule", 4, &Operator::set_move_rule},
    {"give a directory a pool", 2, &Operator::set_pool_of_directory},
    {"make a pool", 3, &Operator::make_late_pool},
    {"pause or limit a task", 2, &Operator::steer_task},
    {"change a lifecycle", 3, &Operator::change_lifecycle},
    {"make a bucket", 2, &Operator::make_bucket},
    {"delete a version", 1, &Operator::delete_version},
    {"make a snapshot", 3, &Operator::make_snapshot},
    {"delete a snapshot", 2, &Operator::delete_snapshot},
    {"forget history", 5, &Operator::forget_history},
    {"back up the heads", 4, &Operator::back_up_if_needed},
};

void Operator::begin() {
  flows_.spawn(run());
  flows_.spawn(keep_changing_key());
  if (stage_.scenario.formats) flows_.spawn(keep_switching_formats());
}

// A change waits for all heads, so it has a flow of its own. The end of an era may cut it off.
Task<void> Operator::keep_changing_key() {
  for (int change = 0; change < 3; ++change) {
    DFS_AWAIT(sleep(stage_.client().bus(), random_.between(Duration(0), stage_.scenario.work / 2)));
    stage_.saved_keys.use(hash_of_token(std::to_string(random_.next())));
    Result<void> done;
    if (stage_.scenario.vault) done = DFS_AWAIT(show_kit(stage_.client(), stage_.saved_keys));
    if (done) done = DFS_AWAIT(change_sealing_key(stage_.client(), stage_.saved_keys));
    stage_.tell("operator", "a new sealing key: " + (done ? "done" : done.error().describe()));
    if (!done) continue;
    stage_.count("operator: change the sealing key");
    const std::string path = stage_.ledger.fresh_name("/sealed") + "-anew";
    for (const std::string& key : stage_.saved_keys.others()) stage_.hidden_from.emplace(key, path);
    (void)DFS_AWAIT(stage_.client().make_dir(path, false));
  }
}

Task<void> Operator::keep_switching_formats() {
  while (true) {
    DFS_AWAIT(sleep(stage_.client().bus(), random_.between(Duration(0), std::chrono::seconds(5))));
    const std::string path = random_.chance(0.3) ? kSecret : kWork;
    SetPool change{.name = some_pool(path)};
    change.compress = random_.chance(0.5) ? PoolSwitch::on : PoolSwitch::off;
    if (change.compress == PoolSwitch::off && random_.chance(0.5)) change.frames = PoolSwitch::off;
    const Result<void> done = DFS_AWAIT(ask(change));
    if (done) stage_.count("operator: switch a format");
    if (!stage_.scenario.move_orders || random_.chance(0.5)) continue;
    const MovePath order{path, ""};
    (void)DFS_AWAIT(ask(order));
  }
}

Task<void> Operator::run() {
  std::vector<const Action*> lots;
  for (const Action& action : kActions) lots.insert(lots.end(), action.weight, &action);
  while (true) {
    DFS_AWAIT(sleep(stage_.client().bus(), random_.between(Duration(0), std::chrono::seconds(1))));
    const Action& action = *random_.pick(lots);
    const Result<void> done = DFS_AWAIT((this->*action.run)());
    if (done) stage_.count(std::string("operator: ") + action.name);
  }
}

Done Operator::ask_under(Ledger::Claim& claim, Done request) {
  const Result<void> answer = co_await request;
  claim.end(answer ? Ledger::End::done : Ledger::End::unknown);
  co_return answer;
}

// Empty if there is none.
std::string Operator::some_directory(bool bucket) {
  const std::vector<PromisePointer> all = stage_.ledger.promises([&](const Promise& promise) {
    return !promise.content && promise.is_certain() && promise.path() != kBallast &&
           (!bucket || is_bucket(promise.path()));
  });
  return all.empty() ? "" : random_.pick(all)->path();
}

// Content never moves between a plain and an encrypted pool.
std::string Operator::some_pool(const std::string& path) {
  const bool encrypted = is_within(path, kSecret);
  std::vector<std::string> names;
  for (const SetPool& pool : stage_.scenario.pools) {
    if (pool.encrypted == encrypted) names.push_back(pool.name);
  }
  if (!encrypted || names.empty()) names.emplace_back("default");
  return random_.pick(names);
}

// ---- pools and moves

Done Operator::order_move() {
  if (!stage_.scenario.move_orders) co_return left_out();
  const std::string path = random_.chance(0.2) ? kBucketsRoot : some_directory();
  co_return DFS_AWAIT(ask(MovePath{path, random_.chance(0.15) ? "" : some_pool(path)}));
}

Done Operator::abort_moves() {
  DFS_AWAIT_OK(order_move());
  DFS_AWAIT(sleep(stage_.client().bus(), random_.between(Duration(0), std::chrono::seconds(1))));
  co_return DFS_AWAIT(ask(ControlTask{kMoveTask, TaskAction::abort}));
}

Done Operator::set_move_rule() {
  if (!stage_.scenario.move_rules) co_return left_out();
  const std::string path = some_directory();
  const SetMoveRule rule{path, some_pool(path), random_.between(500, 6000), random_.chance(0.15)};
  co_return DFS_AWAIT(ask(rule));
}

Done Operator::set_pool_of_directory() {
  const std::string path = some_directory();
  co_return DFS_AWAIT(ask(SetAttributes{.path = path, .set_pool = true, .pool = some_pool(path)}));
}

// A backup may be older than this pool.
Done Operator::make_late_pool() {
  if (!stage_.scenario.late_pool) co_return left_out();
  co_return DFS_AWAIT(ask(stage_.scenario.pools.back()));
}

Done Operator::steer_task() {
  const bool is_any = random_.chance(0.4);
  const JobKind* kind = random_.pick(job::kAll);
  while (!is_any && !kind->moves_bytes) kind = random_.pick(job::kAll);
  const std::string task = kind->id;
  if (kind->moves_bytes && random_.chance(0.5)) {
    const uint64_t limit = random_.chance(0.5) ? 0 : random_.between(50'000, 500'000);
    co_return DFS_AWAIT(ask(ControlTask{task, TaskAction::limit, limit}));
  }
  DFS_AWAIT_OK(ask(ControlTask{task, TaskAction::pause}));
  DFS_AWAIT(sleep(stage_.client().bus(), random_.between(Duration(0), std::chrono::seconds(1))));
  co_return DFS_AWAIT(ask(ControlTask{task, TaskAction::resume}));
}

// ---- buckets

Done Operator::set_lifecycle(std::string bucket) {
  if (bucket.empty() || !stage_.ledger.is_free(bucket)) co_return left_out();
  const bool has_versions = bucket == kVersioned;
  LifecycleRule rule{.id = "rule", .enabled = true};
  if (random_.chance(0.3)) rule.filter.prefix = random_.chance(0.5) ? "f" : "d";
  if (random_.chance(has_versions ? 0.4 : 0.9)) rule.days = random_.chance(0.6) ? 1 : 2;
  if (has_versions) rule.former_days = random_.chance(0.6) ? 1 : 2;
  rule.upload_days = 2;
  if (stage_.scenario.transitions) {
    const std::string& pool = stage_.scenario.pools.front().name;
    const bool former = has_versions && random_.chance(0.5);
    rule.transitions.push_back({.former = former, .storage_class = "COLD", .pool = pool});
  }
  ChangeBucket change{bucket, BucketAction::set_documents};
  change.documents[document::kLifecycle] = encode(Lifecycle{{rule}});
  stage_.tell("operator", bucket + " gets the rule " + to_json(rule));
  Ledger::Claim claim(stage_.ledger, {bucket});
  stage_.ledger.will_set_expiry(claim, bucket, {rule.filter.prefix, rule.days, rule.former_days});
  co_return DFS_AWAIT(ask_under(claim, ask(change)));
}

Done Operator::change_lifecycle() {
  return set_lifecycle(some_directory(true));
}

Done Operator::make_bucket() {
  const std::string bucket = stage_.ledger.fresh_name("/s3/bucket");
  {
    Ledger::Claim claim(stage_.ledger, {bucket});
    stage_.ledger.will_make_directory(claim, bucket);
    DFS_AWAIT_OK(ask_under(claim, ask(ChangeBucket{bucket})));
  }
  co_return DFS_AWAIT(set_lifecycle(bucket));
}

// The version may be the file. Then the one before it becomes the file, which nobody was promised.
Done Operator::delete_version() {
  const std::vector<PromisePointer> all = stage_.ledger.promises([&](const Promise& promise) {
    return promise.kind == Promise::Kind::version && stage_.ledger.is_free(promise.path());
  });
  if (all.empty()) co_return left_out();
  const PromisePointer version = random_.pick(all);
  KeyName name = key_of(version->path());
  name.version = version->version;
  stage_.ledger.give_up([&](const Promise& promise) { return &promise == version.get(); });
  Ledger::Claim claim(stage_.ledger, version->places);
  stage_.ledger.will_remove(claim, version->path());
  co_return DFS_AWAIT(ask_under(claim, ask(DeleteKey{name})));
}

// ---- the past

Done Operator::make_snapshot() {
  const CreateSnapshot request{stage_.ledger.fresh_name("snapshot"), some_directory()};
  if (request.path.empty() || !stage_.ledger.is_free(request.path)) co_return left_out();
  Ledger::Claim claim(stage_.ledger, {request.path});
  stage_.ledger.will_snapshot(claim, request.name, request.path);
  co_return DFS_AWAIT(ask_under(claim, ask(request)));
}

Done Operator::delete_snapshot() {
  const std::vector<PromisePointer> all = stage_.ledger.promises(
      [](const Promise& promise) { return promise.kind == Promise::Kind::snapshot; });
  if (all.empty()) co_return left_out();
  const std::string name = random_.pick(all)->at.snapshot;
  stage_.ledger.give_up([&](const Promise& promise) { return promise.at.snapshot == name; });
  co_return DFS_AWAIT(ask(DeleteSnapshot{name}));
}

Done Operator::forget_history() {
  const std::string path = random_.chance(0.5) ? "/" : some_directory();
  Ledger::Claim claim(stage_.ledger, {});
  stage_.ledger.will_forget_history(claim);
  co_return DFS_AWAIT(ask_under(claim, ask(ForgetHistory{path})));
}

Done Operator::back_up() {
  const auto disk = std::make_shared<SimDisk>();
  DFS_CO_CHECK(disk->make_directories("/safe"));
  DFS_AWAIT_VALUE(const SavedBackup saved, save_backup(stage_.client(), disk, "/safe/backup"));
  DFS_CO_VALUE(std::string file, dfs::read_file(*disk, "/safe/backup", saved.bytes + 1));
  backups.push_back(std::move(file));
  stage_.tell("operator", "backup at entry " + std::to_string(saved.index));
  co_return Result<void>();
}

Done Operator::back_up_if_needed() {
  if (std::ranges::count(stage_.scenario.rescues, Rescue::backup) == 0) co_return left_out();
  co_return DFS_AWAIT(back_up());
}

}  // namespace dfs::sim::everything
