#include "tests/sim/vault/sim_bucket.h"

#include <algorithm>
#include <set>

namespace dfs::sim {

namespace {
constexpr size_t kSimPageNames = 20;  // so that small vaults have several pages
}  // namespace

class SimBucket::Door final : public vault::RemoteBucket {
 public:
  Door(SimBucket& bucket, bool deletes, bool is_direct)
      : bucket_(bucket), deletes_(deletes), is_direct_(is_direct) {}

  Result<void> put(const std::string& name, std::string_view bytes) override {
    DFS_CHECK(admit("PUT " + name));
    bucket_.bytes_put += bytes.size();
    return bucket_.write(name, std::string(bytes));
  }

  Result<std::string> get(const std::string& name) override {
    DFS_CHECK(admit("GET " + name));
    const auto found = bucket_.keys.find(name);
    if (found == bucket_.keys.end()) return Error{Code::not_found, "404 NoSuchKey"};
    return found->second;
  }

  Result<vault::NamePage> list(const std::string& prefix, const std::string& after) override {
    DFS_CHECK(admit("LIST " + prefix));
    const auto most = static_cast<uint64_t>(bucket_.faults.list_lag_ms);
    const uint64_t lag_ms = is_direct_ ? 0 : bucket_.random_.between(0, most);
    return bucket_.list(prefix, after, static_cast<int64_t>(lag_ms));
  }

  Result<void> remove(const std::string& name) override {
    DFS_CHECK(admit("DELETE " + name));
    if (!deletes_) return Error{Code::denied, "403 AccessDenied"};
    return bucket_.write(name, std::nullopt);
  }

  void cancel() override { is_cancelled_ = true; }

 private:
  Result<void> admit(const std::string& request) {
    if (is_cancelled_) return Error{Code::cancelled, "the request was cancelled"};
    return is_direct_ ? Result<void>() : bucket_.admit(request);
  }

  SimBucket& bucket_;
  const bool deletes_;
  const bool is_direct_;
  bool is_cancelled_ = false;
};

std::shared_ptr<vault::RemoteBucket> SimBucket::open(const VaultKey& key) {
  return std::make_shared<Door>(*this, key.access_key != kKeeperKey, false);
}

std::shared_ptr<vault::RemoteBucket> SimBucket::open_directly() {
  return std::make_shared<Door>(*this, false, true);
}

size_t SimBucket::count(const std::string& prefix) const {
  return static_cast<size_t>(
      std::ranges::count_if(keys, [&](const auto& key) { return key.first.starts_with(prefix); }));
}

size_t SimBucket::count_requests(const std::string& beginning) const {
  return static_cast<size_t>(std::ranges::count_if(
      requests, [&](const std::string& request) { return request.starts_with(beginning); }));
}

Result<void> SimBucket::admit(const std::string& request) {
  for (Late& late : std::exchange(late_, {})) {
    late.due_ms <= now_ms() ? apply(late.name, std::move(late.bytes))
                            : late_.push_back(std::move(late));
  }
  if (refuses && refuses(request)) return Error{Code::unavailable, "the bucket does not answer"};
  requests.push_back(request);
  if (random_.chance(faults.lost_request)) return Error{Code::unavailable, "the request is lost"};
  if (random_.chance(faults.slow_down)) return Error{Code::unavailable, "503 SlowDown"};
  return {};
}

Result<void> SimBucket::write(const std::string& name, std::optional<std::string> bytes) {
  if (random_.chance(faults.late_request)) {
    const uint64_t delay_ms = random_.between(0, static_cast<uint64_t>(faults.late_ms_max));
    late_.push_back({now_ms() + static_cast<int64_t>(delay_ms), name, std::move(bytes)});
    return Error{Code::unavailable, "the bucket stalls"};
  }
  apply(name, std::move(bytes));
  if (random_.chance(faults.lost_answer)) return Error{Code::unavailable, "the answer is lost"};
  return {};
}

void SimBucket::apply(const std::string& name, std::optional<std::string> bytes) {
  std::optional<std::string> before;
  if (auto former = keys.extract(name)) before = std::move(former.mapped());
  if (!before && !bytes) return;
  if (bytes) keys.emplace(name, std::move(*bytes));
  while (!recent_.empty() && recent_.front().time_ms < now_ms() - faults.list_lag_ms) {
    recent_.pop_front();
  }
  recent_.push_back({now_ms(), name, before.has_value()});
  if (changed) changed(name, before);
}

vault::NamePage SimBucket::list(const std::string& prefix, const std::string& after,
                                int64_t lag_ms) const {
  std::set<std::string> names;
  for (auto key = keys.lower_bound(prefix); key != keys.end() && key->first.starts_with(prefix);) {
    names.insert(key++->first);
  }
  for (auto change = recent_.rbegin(); change != recent_.rend(); ++change) {
    if (change->time_ms <= now_ms() - lag_ms) break;
    if (!change->name.starts_with(prefix)) continue;
    change->existed ? void(names.insert(change->name)) : void(names.erase(change->name));
  }
  vault::NamePage page;
  for (auto name = names.upper_bound(after); name != names.end() && !page.more; ++name) {
    page.more = page.names.size() == kSimPageNames;
    if (!page.more) page.names.push_back(*name);
  }
  return page;
}

}  // namespace dfs::sim
