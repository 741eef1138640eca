#include "tests/sim/foresight/landlord.h"

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "messages/cluster/space.h"
#include "messages/crypto/customer_key.h"
#include "messages/doors/buckets.h"
#include "messages/doors/slices.h"

namespace dfs::sim::foresight {

namespace {

constexpr uint64_t kMiB = 1 << 20;

Done store_bytes(Client& client, std::string path, uint64_t bytes) {
  TransferOptions options;
  options.deadline = std::chrono::seconds(3);
  options.mode = 0666;
  const auto source = std::make_shared<MemorySource>(std::string(bytes, 'f'));
  DFS_AWAIT_OK(client.put(source, path, options));
  co_return Result<void>();
}

}  // namespace

Done Landlord::make_area(std::string path) {
  DFS_AWAIT_OK(client().make_dir(MakeDir{path, false, 0777}));
  co_return Result<void>();
}

// With the room for a queue, or without it.
Done Landlord::limit(std::string directory) {
  SetQuota quota{.path = directory};
  if (directory.empty()) quota.uid = kLocalUsers[random_.below(3)];
  quota.set_bytes = true;
  quota.bytes = random_.chance(0.8) ? random_.between(18, 40) * kMiB : random_.between(1, 4) * kMiB;
  quota.set_files = random_.chance(0.3);
  quota.files = random_.chance(0.8) ? random_.between(2060, 2200) : random_.between(20, 100);
  DFS_AWAIT_OK(client().set_quota(quota));
  if (!directory.empty()) limited_.push_back(directory);
  co_return Result<void>();
}

// The object is empty, so it needs no seal. The heads refuse each write without the key.
Done Landlord::put_with_customer_key(std::string directory) {
  const size_t slash = directory.rfind('/');
  const std::string path = directory + "/" + kSealedName;
  PutKey put{{path.substr(0, slash), path.substr(slash + 1)}, "abc"};
  put.stored.emplace_back().path = put.name.path();
  put.key_check.bytes.assign(kKeyCheckBytes, 'k');
  DFS_AWAIT_OK(ask_monitor(client(), put));
  const SetAttributes open{.path = path, .set_mode = true, .mode = 0666};
  DFS_AWAIT_OK(client().set_attributes(open));
  stage_.count("tree: an object with a customer's key");
  co_return Result<void>();
}

Done Landlord::furnish(std::string area) {
  const std::vector<SetPool>& pools = stage_.scenario.pools;
  if (random_.chance(0.6)) {
    const SetAttributes pool{.path = area, .set_pool = true, .pool = random_.pick(pools).name};
    DFS_AWAIT_OK(client().set_attributes(pool));
  }
  if (random_.chance(0.15)) DFS_AWAIT_OK(limit(area));
  const std::string inner = area + "/inner";
  DFS_AWAIT_OK(make_area(inner));
  for (const std::string& directory : {area, inner}) {
    files_.push_back(directory + "/old");
    DFS_AWAIT_OK(store_bytes(client(), files_.back(), random_.chance(0.5) ? 0 : 3000));
  }
  if (random_.chance(0.4)) DFS_AWAIT_OK(put_with_customer_key(inner));
  if (random_.chance(0.15)) {
    const ChangeBucket versioning{area, BucketAction::set_versioning, {Versioning::enabled}};
    DFS_AWAIT_OK(ask_monitor(client(), versioning));
    stage_.count("tree: a bucket with versions");
  }
  co_return Result<void>();
}

Done Landlord::link_across_areas() {
  const std::string name = random_.pick(areas_) + "/link" + std::to_string(++names_);
  DFS_AWAIT_OK(ask_monitor(client(), AddName{{kRootIno, random_.pick(files_)}, {kRootIno, name}}));
  stage_.count("tree: a hard link");
  co_return Result<void>();
}

Done Landlord::build() {
  others_ = static_cast<ForOthers>(random_.below(3));
  for (const char* path : {"/top", kVolume, "/spare"}) DFS_AWAIT_OK(make_area(path));
  for (const SetPool& pool : stage_.scenario.pools) {
    const SetAttributes its{.path = "/spare/" + pool.name, .set_pool = true, .pool = pool.name};
    DFS_AWAIT_OK(make_area(its.path));
    DFS_AWAIT_OK(client().set_attributes(its));
  }
  if (random_.chance(0.5)) DFS_AWAIT_OK(limit("/top"));
  for (uint64_t i = random_.between(2, 4); i > 0; --i) {
    areas_.push_back(std::string(kVolume) + "/area" + std::to_string(i));
    DFS_AWAIT_OK(make_area(areas_.back()));
    DFS_AWAIT_OK(furnish(areas_.back()));
  }
  for (uint64_t i = random_.below(4); i > 0; --i) DFS_AWAIT_OK(link_across_areas());
  if (random_.chance(0.3)) DFS_AWAIT_OK(limit(""));
  co_return DFS_AWAIT(replace_token());
}

// The mount may learn of the new token only after the old one has ended.
Done Landlord::replace_token() {
  const std::vector<std::string> reaches = {"", "/top", kVolume, kVolume};
  const AddServiceToken token{"", "mount", random_.pick(reaches), false, 86'400'000, others_};
  DFS_AWAIT_VALUE(const TicketReply reply, client().add_service_token(token));
  const uint64_t former = std::exchange(session_, unverified_ticket(reply.ticket.bytes)->session);
  if (former != 0 && random_.chance(0.5)) {
    DFS_AWAIT_OK(client().end_session(former));
    DFS_AWAIT(sleep(client().bus(), std::chrono::milliseconds(random_.below(1500))));
  }
  mount_.set_ticket(reply.ticket.bytes);
  stage_.count(former == 0 ? "others: the first token" : "others: a new token");
  co_return Result<void>();
}

// A hole takes the room at once, and needs no storage node.
Done Landlord::fill_quota() {
  const std::string directory = limited_.empty() ? "/spare" : random_.pick(limited_);
  const Caller owner{true, kLocalUsers[random_.below(3)]};
  DFS_AWAIT_VALUE(const QuotaList all, client().quotas({}));
  uint64_t free = UINT64_MAX;
  for (const QuotaView& quota : all.quotas) {
    const bool counts =
        quota.path.empty() ? quota.uid == owner.uid : is_within(directory, quota.path);
    if (counts) free = std::min(free, quota.bytes - std::min(quota.bytes, quota.bytes_used));
  }
  if (free == UINT64_MAX) co_return Result<void>();
  fillers_.push_back(directory + "/filler" + std::to_string(++names_));
  const At filler{kRootIno, fillers_.back()};
  DFS_AWAIT_OK(ask_monitor(client(), MakeInode{filler, owner}));
  const uint64_t size = free - std::min(free, random_.below(2) * random_.below(kMiB));
  DFS_AWAIT_OK(ask_monitor(client(), CommitWrites{filler, owner, Edit::resize, {{size, 0}}}));
  stage_.count("others: a quota is filled");
  co_return Result<void>();
}

Done Landlord::fill_pool() {
  const std::string directory =
      random_.chance(0.3) ? "/spare" : "/spare/" + random_.pick(stage_.scenario.pools).name;
  while (true) {
    const std::string path = directory + "/filler" + std::to_string(++names_);
    const Result<void> stored = DFS_AWAIT(store_bytes(client(), path, 400'000));
    if (stored.code() == Code::no_space) stage_.count("others: a pool is filled");
    DFS_CO_CHECK(stored);
    fillers_.push_back(path);
  }
}

Done Landlord::free_space() {
  const std::vector<std::string> fillers = std::exchange(fillers_, {});
  for (const std::string& path : fillers) (void)DFS_AWAIT(client().remove(path, false));
  DFS_AWAIT_OK(ask_monitor(client(), ForgetHistory{"/spare"}));
  co_return Result<void>();
}

Done Landlord::change_rules() {
  const std::string area = random_.pick(areas_);
  SetAttributes change{.path = area};
  switch (random_.below(5)) {
    case 0:
      co_return DFS_AWAIT(limit(random_.chance(0.5) ? area : ""));
    case 1:
      co_return DFS_AWAIT(link_across_areas());
    case 2:
      co_return DFS_AWAIT(put_with_customer_key(area));
    case 3:
      change.set_pool = true;
      change.pool = random_.pick(stage_.scenario.pools).name;
      break;
    default:
      change.set_mode = true;
      change.mode = random_.chance(0.5) ? 0755 : 01777;
  }
  DFS_AWAIT_OK(client().set_attributes(change));
  stage_.count("others: new attributes of a directory");
  co_return Result<void>();
}

Done Landlord::act() {
  switch (random_.below(9)) {
    case 0:
    case 1:
      return fill_quota();
    case 2:
      return fill_pool();
    case 3:
    case 4:
    case 5:
      return free_space();
    case 6:
      return replace_token();
    default:
      return change_rules();
  }
}

}  // namespace dfs::sim::foresight
