// What all flows of a client share about packs: whether the cluster uses them, and the parts of
// packs that its readers have fetched.
#pragma once

#include <deque>

#include "actors/client/transfers/member_read.h"
#include "messages/doors/packs.h"

namespace dfs {

class ClientPacks {
 public:
  static constexpr uint64_t kMemoryBytes = 12 << 20;
  static constexpr Duration kIdleMax = std::chrono::seconds(5);   // then the memory is free again
  static constexpr Duration kAskAgain = std::chrono::minutes(1);  // while packs are off

  // A client that does not write packs never asks.
  ClientPacks(Bus& bus, Calls& calls, bool writes, Duration deadline)
      : bus_(bus), calls_(calls), writes_(writes), deadline_(deadline) {}
  ~ClientPacks() { bus_.cancel(idle_timer_); }
  ClientPacks(const ClientPacks&) = delete;
  ClientPacks& operator=(const ClientPacks&) = delete;

  // Fails if no head answers.
  Task<Result<Packing>> ask();
  // The same by the last answer, if that still counts.
  Task<Result<bool>> are_on();

  // A reader of several neighbours gets whole parts of the pack. So does one that will
  // probably come again for more of this member.
  MemberRead read(const std::shared_ptr<RemoteObject>& pack, const PackMember& member,
                  FileRange wanted, bool in_order);

 private:
  struct Read {
    ObjectId pack = 0;
    uint64_t offset = 0;
  };
  bool has_read_neighbours(const Read& read);
  void free_memory_later();

  Bus& bus_;
  Calls& calls_;
  const bool writes_;
  const Duration deadline_;
  bool on_ = false;
  Instant asks_again_;
  std::deque<Read> last_reads_;
  Instant last_read_;
  Bus::TimerId idle_timer_ = 0;
  PartCache parts_{bus_, kMemoryBytes, /*of_packs=*/true};
};

}  // namespace dfs
