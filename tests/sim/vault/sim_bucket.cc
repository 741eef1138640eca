#include "tests/sim/vault/sim_bucket.h"

#include <algorithm>

namespace dfs::sim {

namespace {

constexpr std::string_view kSimToken = "token:";

Error access_denied() {
  return {Code::denied, "403 AccessDenied"};
}

}  // namespace

BucketHabits BucketHabits::draw(Random& random) {
  BucketHabits habits;
  habits.keeps_markers = random.chance(0.6);
  habits.ignores_after = random.chance(0.1);
  if (!habits.ignores_after && random.chance(0.7)) habits.page_entries = random.between(2, 8);
  habits.hides_missing = random.chance(0.3);
  habits.never_replaces = random.chance(0.25);
  if (random.chance(0.25)) habits.retention_ms = static_cast<int64_t>(random.between(1000, 12'000));
  return habits;
}

std::string BucketHabits::describe() const {
  return "a bucket with pages of " + std::to_string(page_entries) +
         (keeps_markers ? ", delete markers" : "") + (ignores_after ? ", no start-after" : "") +
         (hides_missing ? ", 403 for missing keys" : "") +
         (never_replaces ? ", no replacing" : "") +
         (retention_ms != 0 ? ", a retention of " + std::to_string(retention_ms) + " ms" : "");
}

class SimBucket::Door final : public vault::RemoteBucket {
 public:
  Door(SimBucket& bucket, std::string access_key, bool is_direct)
      : bucket_(bucket), access_key_(std::move(access_key)), is_direct_(is_direct) {}

  Result<void> put(const std::string& name, std::string_view bytes) override {
    DFS_CHECK(admit("PUT " + name));
    if (access_key_ == kReaderKey || bucket_.is_locked(name, true)) return access_denied();
    bucket_.bytes_put += bytes.size();
    return bucket_.write(name, std::string(bytes));
  }

  Result<std::string> get(const std::string& name) override {
    DFS_CHECK(admit("GET " + name));
    const auto found = bucket_.keys.find(name);
    if (found == bucket_.keys.end()) {
      return habits().hides_missing ? access_denied() : Error{Code::not_found, "404 NoSuchKey"};
    }
    if (!is_direct_ && bucket_.archived.contains(name)) {
      return Error{Code::denied, "403 InvalidObjectState", {{"reason", vault::kArchivedKey}}};
    }
    return found->second;
  }

  Result<vault::NamePage> list(const vault::NameQuery& query) override {
    DFS_CHECK(admit("LIST " + query.prefix));
    const auto most = static_cast<uint64_t>(bucket_.faults.list_lag_ms);
    const uint64_t lag_ms =
        is_direct_ || habits().hides_missing ? 0 : bucket_.random_.between(0, most);
    return bucket_.list(query, habits(), static_cast<int64_t>(lag_ms));
  }

  Result<void> remove(const std::string& name) override {
    DFS_CHECK(admit("DELETE " + name));
    const bool deletes = access_key_ != kKeeperKey && access_key_ != kReaderKey;
    if (!deletes || bucket_.is_locked(name, false)) return access_denied();
    return bucket_.write(name, std::nullopt);
  }

  vault::BucketProtection protection() override { return {habits().keeps_markers}; }
  void pause(uint32_t) override {}
  void cancel() override { is_cancelled_ = true; }

 private:
  BucketHabits habits() const { return is_direct_ ? BucketHabits() : bucket_.habits; }

  Result<void> admit(const std::string& request) {
    if (is_cancelled_) return Error{Code::cancelled, "the request was cancelled"};
    return is_direct_ ? Result<void>() : bucket_.admit(request);
  }

  SimBucket& bucket_;
  const std::string access_key_;
  const bool is_direct_;
  bool is_cancelled_ = false;
};

std::shared_ptr<vault::RemoteBucket> SimBucket::open(const VaultKey& key) {
  return std::make_shared<Door>(*this, key.access_key, false);
}

std::shared_ptr<vault::RemoteBucket> SimBucket::open_directly() {
  return std::make_shared<Door>(*this, kKeeperKey, true);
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
  if (random_.chance(faults.slow_down)) return Error{Code::unavailable, "503 SlowDown", {}, 1000};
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

bool SimBucket::is_locked(const std::string& name, bool for_put) const {
  if (!keys.contains(name)) return false;
  if (for_put && habits.never_replaces) return true;
  const auto written = written_ms_.find(name);
  return habits.retention_ms != 0 && written != written_ms_.end() &&
         now_ms() < written->second + habits.retention_ms;
}

void SimBucket::apply(const std::string& name, std::optional<std::string> bytes) {
  if (is_locked(name, bytes.has_value())) return;  // the request is late
  std::optional<std::string> before;
  if (auto former = keys.extract(name)) before = std::move(former.mapped());
  if (!before && !bytes) return;
  written_ms_[name] = now_ms();
  archived.erase(name);
  if (bytes) keys.emplace(name, std::move(*bytes));
  while (!recent_.empty() && recent_.front().time_ms < now_ms() - faults.list_lag_ms) {
    recent_.pop_front();
  }
  recent_.push_back({now_ms(), name, before ? std::optional(before->size()) : std::nullopt});
  if (changed) changed(name, before);
}

vault::NamePage SimBucket::list(const vault::NameQuery& query, const BucketHabits& shown,
                                int64_t lag_ms) const {
  std::string after = shown.ignores_after ? "" : query.after;
  if (!query.token.empty()) after = query.token.substr(kSimToken.size());
  const std::string from = std::max(query.prefix, after + '\0');
  size_t room = query.limit != 0 ? query.limit : shown.page_entries;
  std::map<std::string_view, std::optional<uint64_t>> sizes;  // nothing: the key is not there
  const auto take_from = [&](const auto& map, const auto& size_of) {
    auto each = map.lower_bound(from);
    for (size_t i = 0; i <= room + recent_.size() && each != map.end(); ++i, ++each) {
      sizes[each->first] = size_of(each->second);
    }
  };
  if (shown.keeps_markers) take_from(written_ms_, [](int64_t) { return std::nullopt; });
  take_from(keys, [](const std::string& bytes) { return bytes.size(); });
  for (auto change = recent_.rbegin(); change != recent_.rend(); ++change) {
    if (change->time_ms <= now_ms() - lag_ms) break;
    if (change->name >= from) sizes[change->name] = change->former_size;
  }
  vault::NamePage page;
  if (shown.tells_date) page.now_ms = now_ms() / 1000 * 1000;
  for (const auto& [name, size] : sizes) {
    if (!name.starts_with(query.prefix)) break;
    if (!size && !shown.keeps_markers) continue;
    page.more = room == 0;
    if (page.more) break;
    --room;
    page.token = std::string(kSimToken).append(name);
    if (!size) continue;
    page.names.emplace_back(name);
    page.facts.push_back({size, archived.contains(page.names.back())});
    const auto written = written_ms_.find(page.names.back());
    if (shown.dates_keys && written != written_ms_.end())
      page.facts.back().written_ms = written->second / 1000 * 1000;
  }
  return page;
}

}  // namespace dfs::sim
