#include "actors/client/transfers/client_packs.h"

#include <algorithm>

namespace dfs {

namespace {

// Readers at random seldom hit one part three times within so few reads.
constexpr size_t kMemberReadsRemembered = 8;
constexpr long kNeighboursMin = 2;

}  // namespace

Task<Result<Packing>> ClientPacks::ask() {
  if (!writes_) co_return Packing();
  CallOptions options;
  options.deadline = deadline_;
  const Result<Answer<GetPacking>> answer = DFS_AWAIT(calls_.ask("monitor", GetPacking{}, options));
  if (is_retryable(answer.code())) co_return answer.error();
  // The next request of the caller reports any other error in its own words.
  const Packing state = answer ? answer->message : Packing();
  on_ = state.on;
  asks_again_ = bus_.now() + kAskAgain;
  co_return state;
}

Task<Result<bool>> ClientPacks::are_on() {
  if (!on_ && bus_.now() >= asks_again_) DFS_AWAIT_OK(ask());
  co_return on_;
}

bool ClientPacks::has_read_neighbours(const Read& read) {
  const auto neighbours = std::ranges::count_if(last_reads_, [&](const Read& other) {
    return other.pack == read.pack && other.offset != read.offset &&
           other.offset / kPartBytes == read.offset / kPartBytes;
  });
  last_reads_.push_back(read);
  if (last_reads_.size() > kMemberReadsRemembered) last_reads_.pop_front();
  return neighbours >= kNeighboursMin;
}

MemberRead ClientPacks::read(const std::shared_ptr<RemoteObject>& pack, const PackMember& member,
                             FileRange wanted, bool in_order) {
  last_read_ = bus_.now();
  if (idle_timer_ == 0) free_memory_later();
  const bool has_neighbours = has_read_neighbours({pack->id(), member.offset});
  const bool is_piece = member.length > kSmallWriteBytesMax && wanted.length < member.length;
  // Without frames, each piece needs the whole member.
  const bool whole_parts = is_piece ? in_order || member.frames.empty() : has_neighbours;
  return {bus_, parts_, pack, member, wanted, whole_parts};
}

void ClientPacks::free_memory_later() {
  idle_timer_ = bus_.after(kIdleMax, [this] {
    idle_timer_ = 0;
    bus_.now() - last_read_ < kIdleMax ? free_memory_later() : parts_.drop_all();
  });
}

}  // namespace dfs
