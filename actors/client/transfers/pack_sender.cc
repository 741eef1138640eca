#include "actors/client/transfers/pack_sender.h"

#include <algorithm>
#include <numeric>

#include "actors/client/transfers/pack_writer.h"

namespace dfs {

namespace {

// All files of one directory have the same pool.
std::string_view directory_of_candidate(const PackCandidate& candidate) {
  return candidate.path.substr(0, candidate.path.rfind('/'));
}

Task<Result<void>> keep_written(WrittenPack pack, std::optional<WrittenPack>* written) {
  *written = std::move(pack);
  co_return Result<void>();
}

Task<void> write_for(Transfer* attempt, PackOrder order) {
  const Result<TransferReport> report =
      DFS_AWAIT(write_pack(attempt->bench, std::move(order), attempt->options));
  report ? attempt->changed.notify() : attempt->fail(report.error());
}

Task<void> end_if_slow(Transfer* attempt, Duration limit) {
  DFS_AWAIT(sleep(attempt->bench.bus, limit));
  attempt->fail({Code::unavailable, "the storage nodes are slow"});
}

}  // namespace

bool PackSender::Fill::is_same_pool(const PackCandidate& next) const {
  if (members_ == 0) return true;
  return next.top == top_ && (!by_directory_ || directory_of_candidate(next) == directory_);
}

bool PackSender::Fill::has_room_for(const PackCandidate& next) const {
  return members_ < kPackedFilesMax && bytes_ + next.bytes <= kPackBytes &&
         path_bytes_ + next.path.size() <= kPackPathBytesMax;
}

void PackSender::Fill::add(const PackCandidate& next) {
  if (members_ == 0) {
    directory_ = directory_of_candidate(next);
    top_ = next.top;
  }
  ++members_;
  bytes_ += next.bytes;
  path_bytes_ += next.path.size();
}

std::deque<std::vector<size_t>> PackSender::spread(std::span<const PackCandidate> all,
                                                   bool by_directory) {
  std::vector<size_t> order(all.size());
  std::iota(order.begin(), order.end(), size_t{0});
  if (by_directory) {
    std::ranges::stable_sort(order, {}, [all](size_t i) { return directory_of_candidate(all[i]); });
  }
  std::deque<std::vector<size_t>> packs;
  Fill fill;
  for (const size_t i : order) {
    if (packs.empty() || !fill.has_room_for(all[i]) || !fill.is_same_pool(all[i])) {
      packs.emplace_back();
      fill = Fill(by_directory);
    }
    packs.back().push_back(i);
    fill.add(all[i]);
  }
  return packs;
}

bool PackSender::pays(const Fill& fill) const {
  return fill.members_ >= rules_.members_min &&
         fill.bytes_ >= rules_.bytes_min + (rules_.repeats_paths ? fill.path_bytes_ : 0);
}

bool PackSender::pays(std::span<const PackCandidate> all) const {
  Fill fill;
  for (const PackCandidate& each : all) fill.add(each);
  return pays(fill);
}

Task<Result<TransferReport>> PackSender::send(Workbench bench, PackOrder order,
                                              TransferOptions options) const {
  if (rules_.silence_max) options.deadline = *rules_.silence_max;
  return write_pack(std::move(bench), std::move(order), std::move(options));
}

Task<Result<WrittenPack>> PackSender::store(Workbench bench, PackOrder order) const {
  std::optional<WrittenPack> written;
  order.commit = [&written](WrittenPack pack) { return keep_written(std::move(pack), &written); };
  TransferOptions options;
  options.trace = bench.bus.random();
  Transfer attempt(std::move(bench), std::move(options));
  attempt.scope.spawn(write_for(&attempt, std::move(order)));
  attempt.scope.spawn(end_if_slow(&attempt, rules_.store_max));
  DFS_AWAIT(attempt.until([&written] { return written.has_value(); }));
  attempt.scope.clear();
  if (!written) co_return attempt.error();
  co_return std::move(*written);
}

bool PackSender::is_paused(const std::string& pool, Instant now) const {
  const auto failure = failures_.find(pool);
  return failure != failures_.end() && now < failure->second.tries_again;
}

void PackSender::note_failure(const std::string& pool, const Error& why, Instant now) {
  failures_[pool] = {why.text, now + rules_.pause};
}

}  // namespace dfs
