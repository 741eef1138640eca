#include "tests/sim/everything/set_up.h"

#include <algorithm>

#include "tests/sim/content.h"

namespace dfs::sim::everything {

namespace {

Done make_area(Stage& stage, std::string path, std::string pool) {
  const bool of_s3 = is_bucket(path);
  Ledger::Claim claim(stage.ledger, {path});
  stage.ledger.will_make_directory(claim, path, !of_s3 || path == kVersioned);
  if (of_s3) {
    DFS_AWAIT_OK(ask_monitor(stage.client(), ChangeBucket{path}));
  } else {
    DFS_AWAIT_OK(stage.client().make_dir(path, false));
  }
  claim.end(Ledger::End::done);
  if (pool.empty()) co_return Result<void>();
  DFS_AWAIT_OK(stage.client().set_attributes({.path = path, .set_pool = true, .pool = pool}));
  co_return Result<void>();
}

}  // namespace

Done log_in_as_administrator(Stage& stage) {
  Client& client = stage.client();
  while (stage.cluster.first_password.empty()) {
    DFS_AWAIT(sleep(client.bus(), std::chrono::milliseconds(100)));
  }
  const Blob password{stage.cluster.first_password};
  DFS_AWAIT_VALUE(const TicketReply first, client.log_in({kAdminName, password}));
  client.set_ticket(first.ticket.bytes);
  DFS_AWAIT_VALUE(const TicketReply second,
                  client.change_password({password, {"a password of our own"}}));
  stage.ticket = second.ticket.bytes;
  client.set_ticket(stage.ticket);
  co_return Result<void>();
}

Done make_pools(Stage& stage) {
  const std::vector<SetPool>& pools = stage.scenario.pools;
  for (size_t i = 0; i < pools.size() - (stage.scenario.late_pool ? 1 : 0); ++i) {
    DFS_AWAIT_OK(stage.client().set_pool(pools[i]));
  }
  co_return Result<void>();
}

Done make_tree(Stage& stage, Operator& administrator) {
  const Scenario& scenario = stage.scenario;
  DFS_AWAIT_OK(make_area(stage, kWork, ""));
  DFS_AWAIT_OK(make_area(stage, kLimited, ""));
  DFS_AWAIT_OK(make_area(stage, kArchive, scenario.pools.front().name));
  DFS_AWAIT_OK(make_area(stage, kBallast, ""));
  const auto encrypted = std::ranges::find_if(scenario.pools, &SetPool::encrypted);
  if (encrypted != scenario.pools.end()) DFS_AWAIT_OK(make_area(stage, kSecret, encrypted->name));
  const std::vector<std::string> buckets = {kVersioned, "/s3/logs", "/s3/trash"};
  for (const std::string& bucket : buckets) {
    DFS_AWAIT_OK(make_area(stage, bucket, ""));
    DFS_AWAIT_OK(administrator.set_lifecycle(bucket));
  }
  const ChangeBucket versioning{kVersioned, BucketAction::set_versioning, {Versioning::enabled}};
  DFS_AWAIT_OK(ask_monitor(stage.client(), versioning));
  if (scenario.quota_bytes == 0) co_return Result<void>();
  SetQuota quota{.path = kLimited, .set_bytes = true, .bytes = scenario.quota_bytes};
  DFS_AWAIT_OK(stage.client().set_quota(quota));
  quota.path = kVersioned;
  DFS_AWAIT_OK(stage.client().set_quota(quota));
  co_return Result<void>();
}

Task<Result<Seat>> make_seat(Stage& stage, Seat::Way way) {
  Random& random = stage.world.random();
  Seat seat{way, way == Seat::Way::s3 ? kBucketsRoot : "/"};
  if (!stage.options.log_ins) co_return seat;
  if (way != Seat::Way::s3 && random.chance(0.5))
    seat.top = random.chance(0.5) ? kWork : kBucketsRoot;
  const AddServiceToken token{"", "user", seat.top == "/" ? "" : seat.top, false,
                              30 * 86'400'000ULL};
  DFS_AWAIT_VALUE(const TicketReply reply, stage.client().add_service_token(token));
  seat.ticket = reply.ticket.bytes;
  co_return seat;
}

Task<Result<bool>> add_ballast(Stage& stage, uint64_t bytes_max) {
  constexpr uint64_t kFileBytes = 12'000;
  const std::unique_ptr<Door> door = make_client_door(stage.client(), stage.world.random().fork());
  for (uint64_t bytes = 0; bytes < bytes_max;) {
    std::vector<NewFile> files(10);
    for (NewFile& file : files) {
      file = {stage.ledger.fresh_name(std::string(kBallast) + "/f"), std::string(kFileBytes, '\0')};
      Content{stage.world.random().next()}.fill(0, reinterpret_cast<uint8_t*>(file.bytes.data()),
                                                kFileBytes);
      bytes += kFileBytes;
    }
    Ledger::Claim claim(stage.ledger, {kBallast});
    stage.ledger.will_store(claim, files);
    const Result<void> stored = DFS_AWAIT(door->store(files));
    if (stored.code() == Code::no_space) co_return true;
    DFS_CO_CHECK(stored);
    claim.end(Ledger::End::done);
  }
  co_return false;
}

}  // namespace dfs::sim::everything
