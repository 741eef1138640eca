#include "actors/volumes/provisioner.h"

#include "actors/client/ask.h"
#include "actors/client/paths.h"
#include "actors/client/trees/copy.h"
#include "actors/client/trees/remove.h"
#include "actors/client/trees/tree_walk.h"
#include "actors/volumes/volume_snapshots.h"
#include "broker/backoff.h"

namespace dfs::volumes {

namespace {

constexpr uint32_t kHomeMode = 0700;  // other users of the cluster stay out
constexpr uint32_t kDataMode = 0777;
constexpr uint32_t kCopyJobs = 8;
constexpr size_t kFillingsMax = 1000;
constexpr size_t kVolumeNameBytesMax = 200;  // the name of its helper snapshot is longer
// The provisioner of Kubernetes waits a minute. It asks no second time if the claim of the source
// is being deleted, so most copies shall end within one call.
constexpr Duration kFillingAwaited = std::chrono::seconds(45);
constexpr const char* kOfOrigin = "origin";  // a cause of an error
constexpr std::string_view kPartPrefix = "part-";

// A clone copies from this snapshot, so that it gets one state of its source.
std::string helper_snapshot(const std::string& name) {
  return "clone-for-" + name;
}

template <class T>
Result<void> unless(Code harmless, const Result<T>& result) {
  return result || result.code() == harmless ? Result<void>() : result.error();
}

// A repetition would fail in the same way.
bool is_wrong_order(Code code) {
  return code == Code::not_found || code == Code::too_large || code == Code::invalid ||
         code == Code::bad_name;
}

Error too_small(uint64_t needed) {
  return {Code::too_large, "the source has " + std::to_string(needed) +
                               " bytes; ask for a volume of that size at least"};
}

Task<Result<SetQuotaReply>> limit_to(Client& client, std::string handle, uint64_t bytes) {
  return ask_monitor(client, SetQuota{.path = std::move(handle), .set_bytes = true, .bytes = bytes},
                     Links::refused);
}

Task<Result<void>> choose_pool(Client& client, std::string home, std::string pool) {
  const Result<SetAttributesReply> set =
      DFS_AWAIT(client.set_attributes({.path = home, .set_pool = true, .pool = pool}));
  if (set.code() != Code::not_found) co_return unless(Code::ok, set);
  co_return Error{Code::invalid, "the parameter pool of the class is wrong: " + set.error().text};
}

}  // namespace

// The right to work on one volume.
class Provisioner::Turn {
 public:
  Turn(std::shared_ptr<Provisioner> owner, std::string name)
      : owner_(std::move(owner)),
        name_(std::move(name)),
        is_taken_(owner_->at_work_.insert(name_).second) {}
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;
  ~Turn() {
    if (is_taken_) owner_->at_work_.erase(name_);
  }

  Result<void> taken() const {
    if (is_taken_) return {};
    return {Code::busy, "an earlier call still works on the volume " + name_};
  }

 private:
  const std::shared_ptr<Provisioner> owner_;
  const std::string name_;
  const bool is_taken_;
};

bool is_nearly_full(uint64_t bytes, uint64_t bytes_free) {
  constexpr uint64_t kWriteBytes = 1 << 20;
  return bytes > 0 && bytes_free <= std::min(kWriteBytes, bytes / 8);
}

bool Provisioner::is_filling(const std::string& name) const {
  const auto found = fillings_.find(name);
  return found != fillings_.end() && !found->second->outcome;
}

Task<Result<uint64_t>> Provisioner::create(Order order) {
  if (bad_name(order.name) != nullptr || order.name.size() > kVolumeNameBytesMax) {
    co_return Error{Code::invalid, "the name of a volume has 1 to 200 bytes, and no slash"};
  }
  const Turn turn(shared_from_this(), order.name);
  DFS_CO_CHECK(turn.taken());
  // A failed copy may have removed the home. Its caller must hear why.
  Record record = order.record;
  if (!fillings_.contains(order.name)) {
    DFS_AWAIT_VALUE(record, open_home(order));
  }
  if (!record.whole) {
    DFS_AWAIT_OK(await_filling(order.name, record));
    DFS_AWAIT_VALUE(record, open_home(order));
  }
  if (!record.whole) DFS_AWAIT_OK(finish(order.name, record.bytes));
  if (!record.origin.volume.empty())
    DFS_AWAIT_OK(drop_snapshot(client_, places_, helper_snapshot(order.name)));
  co_return record.bytes;
}

// Only a call marks a volume as whole, and no copy in the background. So the sweep finds a copy
// whose caller has given up.
Task<Result<void>> Provisioner::finish(const std::string& name, uint64_t bytes) {
  const Result<SetQuotaReply> limited =
      DFS_AWAIT(limit_to(client_, places_.handle_of(name), bytes));
  if (limited.code() == Code::not_found)
    co_return Error{Code::busy, "the volume was removed meanwhile; ask again"};
  DFS_CO_CHECK(limited);
  co_return DFS_AWAIT(mark_whole(client_, places_.home_of(name)));
}

// One request makes the directory and its record.
Task<Result<Record>> Provisioner::open_home(const Order& order) {
  const std::string home = places_.home_of(order.name);
  Result<Record> found = DFS_AWAIT(read_record(client_, home));
  if (found.code() == Code::not_found) {
    MakeDir request{home, false, kHomeMode};
    request.given.set_xattrs = true;
    request.given.xattrs = attributes_of(order.record);
    const Result<MakeDirReply> made = DFS_AWAIT(client_.make_dir(request, Links::refused));
    if (made) co_return order.record;
    if (made.code() != Code::exists) co_return made.error();
    found = DFS_AWAIT(read_record(client_, home));
  }
  if (!found) co_return found;
  const Record& wanted = order.record;
  const bool fits = found->bytes >= wanted.bytes && found->bytes <= order.bytes_max;
  if (fits && found->pool == wanted.pool && found->origin == wanted.origin) co_return found;
  co_return Error{Code::exists, home + " exists with another size, pool or source"};
}

Task<Result<void>> Provisioner::await_filling(std::string name, Record record) {
  if (!fillings_.contains(name)) {
    if (fillings_.size() >= kFillingsMax)
      std::erase_if(fillings_, [](const auto& each) { return each.second->outcome.has_value(); });
    if (fillings_.size() >= kFillingsMax) {
      co_return Error{Code::busy, "the driver makes too many volumes at once; this one follows"};
    }
    fillings_[name] = std::make_shared<Filling>();
    client_.scope().spawn(fill_behind(shared_from_this(), name, record, fillings_[name]));
  }
  const std::shared_ptr<Filling> filling = fillings_[name];
  const Instant end = client_.bus().now() + kFillingAwaited;
  Backoff pauses(std::chrono::milliseconds(2), std::chrono::milliseconds(50));
  while (!filling->outcome && client_.bus().now() < end) {
    DFS_AWAIT(sleep(client_.bus(), pauses.next()));
  }
  if (filling->outcome) {
    fillings_.erase(name);
    co_return *filling->outcome;
  }
  const trees::Counts& counts = filling->tracker.counts;
  co_return Error{Code::busy, "the volume is not whole yet; it has " +
                                  std::to_string(counts.files + counts.links) + " files and " +
                                  std::to_string(counts.directories) + " directories so far"};
}

Task<void> Provisioner::fill_behind(std::shared_ptr<Provisioner> self, std::string name,
                                    Record record, std::shared_ptr<Filling> filling) {
  Result<void> outcome = DFS_AWAIT(self->fill(name, record, filling->tracker));
  // A late request of another controller may have removed the home, or the copy.
  if (outcome.code() == Code::not_found && !outcome.error().cause.contains(kOfOrigin))
    outcome.error().code = Code::busy;
  if (is_wrong_order(outcome.code())) {
    // This removal is not recursive. So it fails if another process has finished the volume.
    const Result<RemoveReply> removed =
        DFS_AWAIT(self->client_.remove(self->places_.home_of(name), false));
    Result<void> cleared = unless(Code::not_found, removed);
    if (cleared)
      cleared = DFS_AWAIT(drop_snapshot(self->client_, self->places_, helper_snapshot(name)));
    // The caller gives up after a wrong order, so it must first ask again.
    if (!cleared) outcome = Error{Code::unavailable, outcome.error().text};
  }
  filling->outcome = std::move(outcome);
}

Task<Result<void>> Provisioner::fill(const std::string& name, const Record& record,
                                     trees::Tracker& tracker) {
  const std::string home = places_.home_of(name);
  const std::string handle = places_.handle_of(name);
  if (!record.pool.empty()) DFS_AWAIT_OK(choose_pool(client_, home, record.pool));
  if (record.origin.is_given()) {
    DFS_AWAIT_OK(clear_parts(name));
    const Result<InodeInfo> data = DFS_AWAIT(client_.stat(handle));
    DFS_CO_CHECK(unless(Code::not_found, data));
    if (!data) {
      const Result<void> copied = DFS_AWAIT(copy_origin(name, record, tracker));
      DFS_AWAIT_OK(clear_parts(name));
      DFS_CO_CHECK(copied);
    }
  } else {
    MakeDir request{handle, false, kDataMode};
    request.given.set_mode = true;
    const Result<MakeDirReply> made = DFS_AWAIT(client_.make_dir(request, Links::refused));
    DFS_CO_CHECK(unless(Code::exists, made));
  }
  co_return Result<void>();
}

// Each attempt copies into a directory of its own, and then renames the copy. So a process that was
// thought dead never writes into a volume that a pod has.
Task<Result<void>> Provisioner::copy_origin(const std::string& name, const Record& record,
                                            trees::Tracker& tracker) {
  const Origin& origin = record.origin;
  Result<VolumeSnapshot> found =
      DFS_AWAIT(origin.volume.empty()
                    ? find_snapshot(client_, places_, origin.snapshot)
                    : take_snapshot(client_, places_, helper_snapshot(name), origin.volume));
  if (!found) found.error().cause[kOfOrigin] = "";
  DFS_CO_VALUE(const VolumeSnapshot source, std::move(found));
  if (source.bytes > record.bytes) co_return too_small(source.bytes);
  const std::string part = join_path(
      places_.home_of(name), std::string(kPartPrefix) + std::to_string(client_.bus().random()));
  DFS_AWAIT_VALUE(const MakeDirReply made,
                  client_.make_dir(MakeDir{part, false, kHomeMode}, Links::refused));
  const trees::Copy order{.from = source.volume,
                          .to = join_path(part, "copy"),
                          .at = {.snapshot = source.name},
                          .existing = trees::Existing::refuse,
                          .whole = true,
                          .jobs = kCopyJobs};
  DFS_AWAIT_OK(trees::copy(client_, order, tracker));
  if (source.bytes == 0 && tracker.counts.bytes > record.bytes)
    co_return too_small(tracker.counts.bytes);
  // A copy makes missing directories. So it may end well although another process has cleared it.
  DFS_AWAIT_VALUE(const InodeInfo own, client_.stat(part));
  if (own.ino != made.ino) co_return Error{Code::busy, "another process makes this volume too"};
  const Result<RenameReply> renamed =
      DFS_AWAIT(client_.rename(order.to, places_.handle_of(name), false));
  co_return unless(Code::exists, renamed);
}

Task<Result<void>> Provisioner::clear_parts(const std::string& name) {
  const std::string home = places_.home_of(name);
  DFS_AWAIT_VALUE(const ListReply inside, client_.list(home, "", kListEntriesMax));
  for (const ListEntry& entry : inside.entries) {
    if (!entry.name.starts_with(kPartPrefix)) continue;
    const Result<RemoveReply> removed =
        DFS_AWAIT(trees::remove(client_, {join_path(home, entry.name), true}));
    DFS_CO_CHECK(unless(Code::not_found, removed));
  }
  co_return Result<void>();
}

Task<Result<uint64_t>> Provisioner::expand(std::string handle, uint64_t bytes) {
  const std::optional<std::string> name = places_.name_in(handle);
  if (!name) {
    co_return Error{places_.contains(handle) ? Code::exists : Code::not_found,
                    "the driver has not made " + handle + "; change it with dfsctl quota set"};
  }
  const Turn turn(shared_from_this(), *name);
  DFS_CO_CHECK(turn.taken());
  const std::string home = places_.home_of(*name);
  DFS_AWAIT_VALUE(const Record record, read_record(client_, home));
  if (!record.whole) co_return Error{Code::busy, handle + " is not whole yet"};
  bytes = std::max(bytes, record.bytes);
  DFS_AWAIT_OK(limit_to(client_, handle, bytes));
  DFS_AWAIT_OK(write_size(client_, home, bytes));
  co_return bytes;
}

Task<Result<void>> Provisioner::remove(std::string handle) {
  if (!places_.contains(handle)) co_return Result<void>();
  const std::optional<std::string> name = places_.name_in(handle);
  const Error foreign{Code::exists,
                      "the driver has not made " + handle +
                          ", so it deletes nothing there; give the volume the policy Retain"};
  if (!name) {
    const Result<InodeInfo> there = DFS_AWAIT(client_.stat(handle));
    co_return there ? Result<void>(foreign) : unless(Code::not_found, there);
  }
  const Turn turn(shared_from_this(), *name);
  DFS_CO_CHECK(turn.taken());
  if (is_filling(*name)) co_return Error{Code::busy, handle + " is still being copied"};
  const Result<Record> record = DFS_AWAIT(read_record(client_, places_.home_of(*name)));
  if (record.code() == Code::exists) co_return foreign;
  if (!record) co_return unless(Code::not_found, record);
  co_return DFS_AWAIT(erase(*name));
}

// The record goes last, because only it leads to the snapshot.
Task<Result<void>> Provisioner::erase(const std::string& name) {
  fillings_.erase(name);
  DFS_AWAIT_OK(drop_snapshot(client_, places_, helper_snapshot(name)));
  const Result<RemoveReply> removed =
      DFS_AWAIT(trees::remove(client_, {places_.home_of(name), true}));
  co_return unless(Code::not_found, removed);
}

// Each attempt to fill a volume changes its home. So the time of that change tells the last call.
Task<Result<uint64_t>> Provisioner::sweep() {
  DFS_AWAIT_VALUE(TreeWalk walk, walk_from(client_, places_.root(), {}, {.depth_max = 1}));
  const int64_t before_ms =
      client_.bus().wall_ms() - kAbandonedAfter / std::chrono::milliseconds(1);
  for (uint64_t removed = 0;;) {
    DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
    if (!entry) co_return removed;
    const InodeInfo& info = entry->info;
    const bool is_old = std::max(info.changed_ms, info.modified_ms) < before_ms;
    if (entry->depth == 0 || !entry->directory() || !info.has_xattrs || !is_old) continue;
    const std::string name = entry->name();
    const Turn turn(shared_from_this(), name);
    if (!turn.taken() || is_filling(name)) continue;
    const Result<Record> record = DFS_AWAIT(read_record(client_, entry->path));
    if (!record || record->whole) continue;
    DFS_AWAIT_OK(erase(name));
    ++removed;
  }
}

Task<Result<std::vector<FullVolume>>> Provisioner::full_volumes() {
  std::vector<FullVolume> full;
  ListQuotas request{"", {}, places_.root()};
  do {
    DFS_AWAIT_VALUE(const QuotaList page, client_.quotas(request));
    for (const QuotaView& quota : page.quotas) {
      const uint64_t free = quota.bytes - std::min(quota.bytes, quota.bytes_used);
      if (!is_nearly_full(quota.bytes, free) || !places_.name_in(quota.path)) continue;
      const Result<Record> record = DFS_AWAIT(read_record(client_, parent_path(quota.path)));
      if (record) full.push_back({quota.path, *record});
    }
    request.after = page.next;
  } while (!request.after.bytes.empty());
  co_return full;
}

}  // namespace dfs::volumes
